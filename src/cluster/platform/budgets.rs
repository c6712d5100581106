//! Budgets that are no PodDisruptionBudget of the manifests: those of other kinds, and those that a policy makes.

use crate::cluster::{Cluster, Distance, WorkloadRef};

/// Kinds for which a webhook refuses evictions.
/// Source: grafana/rollout-operator `README.md`; openkruise.io, "PodUnavailableBudget".
const KINDS: &[&str] = &["PodUnavailableBudget", "ZoneAwarePodDisruptionBudget"];

impl Cluster<'_> {
    /// Whether a policy of the project makes budgets. For which pods is not read.
    pub fn has_budget_maker(&self) -> bool {
        self.owner.budget_maker.is_some()
    }

    /// Whether one of another kind is near a workload. Which pods it selects is not read.
    pub(in crate::cluster) fn may_have_other_budget(&self, workload: WorkloadRef<'_>) -> bool {
        let all = self.other_budgets.get_or_init(|| {
            let is_one = |id: &u32| self.object(*id).is_some_and(|it| KINDS.contains(&it.kind.as_str()));
            self.relations.custom.iter().copied().filter(is_one).collect()
        });
        let mut all = all.iter().filter_map(|&id| self.object(id));
        all.any(|it| self.share_namespace(it, workload.object) && self.distance(it, workload.object) <= Distance::Near)
    }
}

/// Whether a text has such a policy, for Kyverno.
pub(crate) fn makes_budgets(text: &str) -> bool {
    ["kyverno.io/", "generate:", "kind: PodDisruptionBudget"].iter().all(|word| text.contains(word))
}
