//! Budgets and autoscalers that are applied apart from their pods. No rule sees them together, so none tells what a fix of one
//! does to the others.

mod meetings;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use self::meetings::{All, Meeting, Placed};
use super::Project;
use super::run::starts_pods;
use crate::cluster::always_lets_one_go;
use crate::lint::built::ASK_FOR_BUDGET;
use crate::lint::worlds::Worlds;
use crate::model::{Body, WorkloadKind};
use crate::report::Diagnostic;
use crate::words::noted;

const BUDGET: &str = "PodDisruptionBudget";

const MAY_BLOCK: &str =
    "pods are applied apart from a budget or an autoscaler, and may block drains once all are accepted";

const MAY_OVERLAP: &str = "pods that it may select then have a budget that is applied apart from them";

/// What an object is built in, if in anything, and its kind, namespace and name.
type Name<'o> = (Option<&'o str>, &'o str, &'o str, &'o str);

/// Leaves it to a person to make such a fix.
pub(super) fn settle(diagnostics: &mut [Diagnostic], worlds: &Worlds, project: &Project<'_>) {
    let stakes = LazyCell::new(|| Stakes::new(&All::new(worlds, project)));
    for diagnostic in diagnostics.iter_mut().filter(|it| !it.is_live) {
        let rule = diagnostic.rule;
        if ASK_FOR_BUDGET.contains(&rule.id) || rule.id == "spread-counts-drained-nodes" {
            // No pod with two budgets is evicted.
            let Some(other) = names(diagnostic).find_map(|name| stakes.guarded.get(&name)) else { continue };
            let note = format!("no second budget where `{other}` is applied");
            diagnostic.finding.help = diagnostic.finding.help.as_deref().map(|help| noted(help, &note));
            diagnostic.drop_repair();
        } else if let Some(why) = diagnostic.has_repair().then(|| obstacle(diagnostic, &stakes)).flatten() {
            diagnostic.drop_repair();
            diagnostic.finding.by_hand = Some(why);
        }
    }
}

/// What speaks against the fix of a finding.
fn obstacle<'o>(
    diagnostic: &Diagnostic,
    stakes: &LazyCell<Stakes<'o>, impl FnOnce() -> Stakes<'o>>,
) -> Option<&'static str> {
    let rule = diagnostic.rule;
    let is_budget = diagnostic.object.as_ref().is_some_and(|it| it.kind == BUDGET);
    let spells_budget = is_budget && rule.id == "misspelled-field";
    let lets_count = starts_pods(rule) || rule.id == "pdb-rejected" || spells_budget;
    if lets_count && names(diagnostic).any(|name| stakes.fragile.contains(&name)) {
        return Some(MAY_BLOCK);
    }
    let would_overlap = |(unit, _, namespace, _): Name<'_>| {
        let mut beside = stakes.guarded.keys().filter(|it| (it.0, it.2) == (unit, namespace));
        // A selector that misses a workload names it.
        beside.any(|(.., name)| spells_budget || diagnostic.finding.message.contains(&format!("`{name}`")))
    };
    ((spells_budget || rule.id == "pdb-selects-nothing") && names(diagnostic).any(would_overlap)).then_some(MAY_OVERLAP)
}

/// The object of a finding, in all that it is built in.
fn names(diagnostic: &Diagnostic) -> impl Iterator<Item = Name<'_>> {
    let roots = diagnostic.built.iter().flat_map(|built| &built.roots);
    let built = roots.filter_map(|root| Some((Some(root.name.as_str()), root.object.as_ref()?)));
    let plain = diagnostic.object.iter().filter(|_| diagnostic.built.is_none()).map(|object| (None, object));
    built.chain(plain).map(|(unit, it)| (unit, it.kind.as_str(), it.namespace.as_str(), it.name.as_str()))
}

/// The objects that fixes have to mind.
#[derive(Default)]
struct Stakes<'o> {
    /// Workloads that may have a budget elsewhere, and where.
    guarded: BTreeMap<Name<'o>, &'o str>,
    /// All that may be part of a block.
    fragile: BTreeSet<Name<'o>>,
}

impl<'o> Stakes<'o> {
    fn new(all: &All<'o>) -> Self {
        let name = |it: &Placed<'o>| -> Name<'o> {
            (it.unit, it.object.kind.as_str(), it.object.namespace().unwrap_or(""), it.object.name())
        };
        let mut stakes = Self::default();
        for meeting in all.meetings() {
            let Meeting { workload, budgets, autoscalers, apart } = &meeting;
            let budget = apart.iter().find(|it| it.is_budget());
            stakes.guarded.extend(budget.map(|budget| (name(workload), budget.source.path.as_str())));
            if may_block(&meeting) {
                stakes.fragile.extend(budgets.iter().chain(autoscalers).chain([workload]).map(name));
            }
        }
        stakes
    }
}

/// Whether there are two budgets or two autoscalers, or a budget whose amount may leave no pod to spare.
fn may_block(Meeting { workload, budgets, autoscalers, .. }: &Meeting<'_>) -> bool {
    let are_several = |all: &[Placed<'_>]| all.array_windows().any(|[a, b]| a.object.name() != b.object.name());
    let is_counted = matches!(&workload.object.body, Body::Workload(it) if !matches!(
        it.kind,
        WorkloadKind::CronJob | WorkloadKind::DaemonSet | WorkloadKind::Job | WorkloadKind::Pod
    ));
    are_several(budgets)
        || are_several(autoscalers)
        || budgets.iter().any(|budget| !(is_counted && always_lets_one_go(budget.object)))
}
