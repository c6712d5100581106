//! Budgets that are applied apart from their pods. No rule sees the two together, so none tells whether drains go on once both
//! are accepted.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use super::run::starts_pods;
use crate::cluster::{always_lets_one_go, guards};
use crate::lint::File;
use crate::lint::worlds::Worlds;
use crate::model::{Body, Object};
use crate::report::{Diagnostic, ObjectName};

/// With how many workloads of its namespace a budget is compared.
const MOST: usize = 1000;

const APART: &str = "a budget and its pods are applied apart, and may block drains once both are accepted";

/// The kind, the namespace and the name of an object.
type Name<'o> = (&'o str, &'o str, &'o str);

/// Leaves it to a person to mend the refusal of either.
pub(super) fn settle(diagnostics: &mut [Diagnostic], worlds: &Worlds, files: &[Option<&File>]) {
    let at_stake = LazyCell::new(|| at_stake(worlds, files));
    let mends =
        |it: &&mut Diagnostic| it.finding.repair.is_some() && (starts_pods(it.rule) || it.rule.id == "pdb-rejected");
    for diagnostic in diagnostics.iter_mut().filter(mends) {
        let built = diagnostic.built.iter().flat_map(|built| &built.roots).filter_map(|root| root.object.as_ref());
        let is_at_stake = |it: &ObjectName| at_stake.contains(&(&it.kind, &it.namespace, &it.name));
        if built.chain(&diagnostic.object).any(is_at_stake) {
            diagnostic.drop_repair();
            diagnostic.finding.by_hand = Some(APART);
        }
    }
}

/// Such budgets and their workloads, where the amount may leave none to spare, or the pods have another budget.
fn at_stake<'o>(worlds: &'o Worlds, files: &[Option<&'o File>]) -> BTreeSet<Name<'o>> {
    let plain = files.iter().flatten().filter(|file| worlds.fate(file.id).is_none() && !file.is_template());
    let built = worlds.built().map(|world| world.file.objects.iter().collect());
    let together: Vec<Vec<&Object>> = built.chain([plain.flat_map(|file| &file.objects).collect()]).collect();
    let mut workloads: BTreeMap<Option<&str>, Vec<(usize, &Object)>> = BTreeMap::new();
    for (number, objects) in together.iter().enumerate() {
        for object in objects.iter().filter(|it| matches!(it.body, Body::Workload(_))) {
            workloads.entry(object.namespace()).or_default().push((number, object));
        }
    }
    let name = |it: &'o Object| (it.kind.as_str(), it.namespace().unwrap_or(""), it.name());
    let mut found = BTreeSet::new();
    for (number, objects) in together.iter().enumerate().filter(|_| together.len() > 1) {
        for budget in objects.iter().filter(|it| matches!(it.body, Body::Budget(_))) {
            let near = workloads.get(&budget.namespace()).into_iter().flatten().take(MOST);
            let guarded: Vec<_> = near.filter(|(_, workload)| guards(budget, workload)).collect();
            if guarded.iter().any(|(own, _)| *own == number) {
                continue;
            }
            for (other, workload) in guarded {
                let has_budget = || together.get(*other).into_iter().flatten().any(|it| guards(it, workload));
                if !always_lets_one_go(budget) || has_budget() {
                    found.extend([name(budget), name(workload)]);
                }
            }
        }
    }
    found
}
