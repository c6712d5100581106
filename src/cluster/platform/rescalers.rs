//! Programs that decide about replicas while they apply a manifest, and whose work is not built here: ytt, Garden, Karmada
//! and kapp.

use crate::cluster::signs::values_of;
use crate::cluster::{Cluster, WorkloadRef};
use crate::yaml;

/// What such a program is told about some workloads. A list without items stands for any.
#[derive(Clone)]
pub(crate) struct Rescaler {
    effect: Effect,
    kinds: Vec<String>,
    names: Vec<String>,
    namespaces: Vec<String>,
}

#[derive(Copy, Clone, PartialEq, Eq)]
enum Effect {
    /// It writes a number, which may not be known.
    Writes(Option<i64>),
    /// It leaves the number that they have in the cluster.
    Leaves,
}

impl Cluster<'_> {
    /// Whether such a program may give a workload another number than its own.
    pub(in crate::cluster) fn is_rescaled_on_apply(&self, workload: WorkloadRef<'_>) -> bool {
        self.effects_on(workload).any(|it| matches!(it, Effect::Writes(number) if number != workload.replicas.or(1)))
    }

    /// Whether its own number only counts when it is created.
    pub(in crate::cluster) fn is_rebased(&self, workload: WorkloadRef<'_>) -> bool {
        self.effects_on(workload).any(|it| it == Effect::Leaves)
    }

    fn effects_on(&self, WorkloadRef { object, .. }: WorkloadRef<'_>) -> impl Iterator<Item = Effect> {
        let has = |all: &[String], own: &str| all.is_empty() || all.iter().any(|it| it == own);
        let means_it = move |it: &&Rescaler| {
            has(&it.names, object.name())
                && has(&it.kinds, &object.kind)
                && object.namespace().is_none_or(|own| has(&it.namespaces, own))
        };
        self.owner.rescalers.iter().filter(means_it).map(|it| it.effect)
    }
}

impl Rescaler {
    /// Those in the text of a file.
    pub(in crate::cluster) fn all_in(text: &str) -> impl Iterator<Item = Self> {
        const MARKS: [&str; 4] = [OVERLAY, "patchResources", "overriders", "rebaseRules"];
        let may_have = text.contains("replicas") && MARKS.iter().any(|mark| text.contains(mark));
        let documents = if may_have { yaml::documents(text) } else { Vec::new() };
        let all = documents.into_iter().filter_map(|range| {
            let mut above = text.get(..range.start as usize)?.lines().rev().take_while(|it| it.starts_with(['#', '-']));
            Self::of(above.find(|it| it.starts_with(OVERLAY)), text.get(range.start as usize..range.end as usize)?)
        });
        // Nothing tells to which files a patch for all is applied.
        all.flatten().filter(|it| it.effect == Effect::Leaves || !it.names.is_empty())
    }

    /// Sources: <https://carvel.dev/ytt/docs/latest/ytt-overlays/>, <https://carvel.dev/kapp/docs/latest/hpa-deployment-rebase/>,
    /// <https://docs.garden.io/reference/action-types/deploy/kubernetes>, karmada `pkg/apis/policy/v1alpha1/override_types.go`.
    fn of(overlay: Option<&str>, document: &str) -> Option<Vec<Self>> {
        let writes = |patch: &str| values_of("replicas", patch).next().map(|it| Effect::Writes(it.parse().ok()));
        if let Some(matcher) = overlay {
            Some(vec![Self::new(writes(document)?, matcher)])
        } else if let Some((_, patches)) = document.split_once(" patchResources:") {
            Some(items(patches).iter().filter_map(|it| Some(Self::new(writes(it)?, it))).collect())
        } else if let Some((_, rules)) = document.split_once("\nrebaseRules:") {
            let leaves = |rule: &&String| {
                let first = rule.split_once("sources:").map(|(_, all)| all.trim_start_matches([' ', '[', '-', '\n']));
                rule.contains("replicas") && first.is_some_and(|first| first.starts_with("existing"))
            };
            Some(items(rules).iter().filter(leaves).map(|it| Self::new(Effect::Leaves, it)).collect())
        } else {
            let (_, selectors) = document.split_once(" resourceSelectors:")?;
            let overrides = values_of("path", document).any(|path| path == "/spec/replicas");
            overrides.then(|| items(selectors).iter().map(|it| Self::new(Effect::Writes(None), it)).collect())
        }
    }

    fn new(effect: Effect, target: &str) -> Self {
        let [kinds, names, namespaces] =
            ["kind", "name", "namespace"].map(|key| values_of(key, target).map(str::to_owned).collect());
        Self { effect, kinds, names, namespaces }
    }
}

/// How the line above an overlay of ytt's begins.
const OVERLAY: &str = "#@overlay/match ";

/// The items of the list that begins behind a key, without their comments.
fn items(behind: &str) -> Vec<String> {
    let mut lines =
        behind.lines().skip(1).filter(|it| !it.trim().is_empty() && !it.trim_start().starts_with('#')).peekable();
    let column = lines.peek().map_or(0, |line| yaml::indentation(line));
    let begins = |line: &str| yaml::indentation(line) == column && line.trim_start().starts_with("- ");
    let lines: Vec<&str> = lines.take_while(|line| begins(line) || yaml::indentation(line) > column).collect();
    lines.chunk_by(|_, next| !begins(next)).map(|item| item.join("\n")).collect()
}
