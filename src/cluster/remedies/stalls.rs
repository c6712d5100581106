//! What has to come with a budget, or with strict spreading, so that drains still end.

use crate::cluster::platform::pin::Tie;
use crate::cluster::{Cluster, Feature, Lack, Of, Topology, Unspread, WorkloadRef};
use crate::finding::Finding;
use crate::model::Budget;
use crate::repair::Repair;

impl Cluster<'_> {
    /// Advice that puts the pods of some workloads under a budget, with what that takes. Then it is left to a person.
    pub(super) fn minding_waits<'c>(
        &self,
        workloads: impl IntoIterator<Item = WorkloadRef<'c>>,
        advice: (String, Option<Repair>),
    ) -> (String, Option<Repair>) {
        with_step(advice, workloads.into_iter().find_map(|it| self.step_before_budget(it)))
    }

    /// The same for a finding whose help lets a budget hold pods that it does not hold today.
    pub fn minding_stalls(&self, budget: Of<'_, Budget>, mut finding: Finding) -> Finding {
        let is_untried =
            budget.max_unavailable.is_unknown() || self.workloads_of_budget(budget).any(|it| self.has_open_count(it));
        finding.repair = finding.repair.map(|repair| repair.risky_if(is_untried));
        let uncountable = self.uncountable(budget).filter(|_| !self.guards_only_daemons(budget));
        let counting =
            uncountable.map(|it| format!("{}: else it allows no eviction", self.counting_advice(budget, it)));
        let step = counting.or_else(|| self.step_for_selected(budget));
        let step = step.or_else(|| self.workloads_of_budget(budget).find_map(|it| self.step_before_budget(it)));
        let step = step.or_else(|| self.workloads_of_budget(budget).find_map(|it| self.step_for_missing_pods(it)));
        let keeps_amount = || self.budget_refusal(budget).is_some() && !self.would_block_once_valid(budget);
        let step = step
            .or_else(|| self.step_for_placeholder(budget, self.workloads_of_budget(budget)).filter(|_| keeps_amount()));
        match step.zip(finding.help.clone()) {
            Some((step, help)) => finding.help(format!("{help}; {step}")).repair(None),
            None => finding,
        }
    }

    /// What to do first about pods that a budget selects, and that no workload near it makes.
    pub(super) fn step_for_selected(&self, budget: Of<'_, Budget>) -> Option<String> {
        let stranger = self.stranger_in_the_way(budget)?;
        let has_others = self.workloads_of_budget(budget).next().is_some();
        let step = if has_others { "first let it select no pods of" } else { "but mind that it selects those of" };
        Some(format!("{step} {}: {}", stranger.title, stranger.harm()))
    }

    /// What would let a drain wait for ever once a budget holds the pods of a workload.
    pub(super) fn step_before_budget(&self, workload: WorkloadRef<'_>) -> Option<String> {
        self.step_for_spread(workload).or_else(|| self.step_for_lead(workload))
    }

    /// What to do first where some pods of a workload are never Ready, or cannot go to another node.
    pub(super) fn step_for_missing_pods(&self, workload: WorkloadRef<'_>) -> Option<String> {
        let pods = self.replicas_of(workload).lowest.filter(|pods| *pods > 1)?;
        let first = if self.is_never_ready(workload) {
            "mend the probe that never succeeds"
        } else if self.has_to_share_a_node(workload) {
            "let its pods run on several nodes"
        } else if self.lacks_of(workload).iter().any(Lack::is_overdrawn) {
            "make room for all its pods in their ResourceQuota"
        } else if self.may_lack_places(workload, pods) {
            "see that each of its pods has a place"
        } else if matches!(self.tie_of(workload), Some(Tie::Company)) {
            "see that the pods which its `podAffinity` requires run on several nodes"
        } else {
            return None;
        };
        Some(format!("but first {first}, or it blocks a drain"))
    }

    pub(super) fn step_for_lead(&self, workload: WorkloadRef<'_>) -> Option<String> {
        const LEADING: &str =
            "first make sure that pods which do not lead get Ready, too, or no drain takes the leader";
        self.may_ask_for_lead(workload).then(|| LEADING.to_owned())
    }

    /// What to check before a budget counts whose minimum is filled in later, or the number of its pods.
    pub(super) fn step_for_placeholder<'c>(
        &self,
        budget: Of<'_, Budget>,
        workloads: impl IntoIterator<Item = WorkloadRef<'c>>,
    ) -> Option<String> {
        let is_open = budget.min_available.is_unknown()
            || !budget.min_available.is_absent() && workloads.into_iter().any(|it| self.has_open_count(it));
        let step = "first see that there are always more pods than `minAvailable` asks for, or it blocks every drain";
        (is_open && budget.max_unavailable.is_absent()).then(|| step.to_owned())
    }

    /// Whether a budget has no other pods than those which a drain passes by.
    pub fn guards_only_daemons(&self, budget: Of<'_, Budget>) -> bool {
        let mut all = self.workloads_of_budget(budget).peekable();
        all.peek().is_some() && all.all(|workload| workload.is_per_node())
    }

    /// What pods may wait for once strict spreading counts them.
    pub fn wait_once_spread(&self, workload: WorkloadRef<'_>, spread: &Unspread<'_>) -> Option<String> {
        let spec = &self.template_of(workload)?.spec;
        if !spec.affinity.anti_required.is_empty() {
            let keeps_all =
                spec.spread.is_empty() && self.rollouts_of(workload).any(|it| it.replicas > 1 && it.unavailable == 0);
            let update = if keeps_all { ", and an update needs a place more, or `maxUnavailable: 1`" } else { "" };
            Some(format!("each pod then waits until it can be apart from all others{update}"))
        } else if self.counts_closed_domains(workload) && spec.affinity.with_required.is_empty() {
            Some("pods then wait for zones or nodes that count, though they may not run there".to_owned())
        } else if self.counts_on_domains(workload) {
            Some("pods then wait where there are fewer zones or nodes than `minDomains`".to_owned())
        } else if self.held_claims(workload).next().is_some() || !spec.affinity.with_required.is_empty() {
            Some("pods then wait where their volume or their affinity keeps them together".to_owned())
        } else if workload.claim_templates > 0 {
            Some("if it runs already, write `whenUnsatisfiable: ScheduleAnyway` with it: its volumes stay where they are".to_owned())
        } else if self.counts_tainted_nodes(workload, spread) && self.has(Feature::SpreadNodeTaintsPolicy) {
            Some(
                "write `nodeTaintsPolicy: Honor` with it, or an update may wait for a node that takes no pod"
                    .to_owned(),
            )
        } else {
            self.budgets_of(workload).next().and_then(|_| self.step_for_spread(workload))
        }
    }

    /// What has to be so before a workload gets a budget: a pod that never starts would use it up.
    pub(super) fn room_for_budget(&self, workload: WorkloadRef<'_>) -> Option<&'static str> {
        let pods = self.replicas_of(workload).lowest?;
        if self.may_lack_places(workload, pods) {
            Some("each of them has a place apart from the others: while one is Pending, it allows no eviction")
        } else if self.lacks_of(workload).iter().any(Lack::is_overdrawn) {
            Some("their ResourceQuota has room for all: while one is missing, it allows no eviction")
        } else {
            self.has_quota_of_budgets(workload).then_some("the ResourceQuota allows one more")
        }
    }

    /// Whether some of so many pods of a workload may find no node.
    fn may_lack_places(&self, workload: WorkloadRef<'_>, pods: i64) -> bool {
        let usual_places = || match self.keeps_apart(workload).filter(|_| self.places_for(workload).is_none())?.0 {
            Topology::Node => None,
            Topology::Zone => Some(3),
            Topology::Region => Some(1),
        };
        self.most_that_fit(workload).into_iter().chain(usual_places()).any(|places| places < pods)
            || self.competes_for_nodes(workload)
    }

    /// Also for a constraint that misses the pods today: the next fix mends that.
    fn step_for_spread(&self, workload: WorkloadRef<'_>) -> Option<String> {
        self.stalling_constraints(workload).next()?;
        let has_policy = self.has(Feature::SpreadNodeTaintsPolicy);
        let field = if has_policy { "nodeTaintsPolicy: Honor" } else { "whenUnsatisfiable: ScheduleAnyway" };
        let harm = "the drain of a node with two pods may never end";
        Some(format!("write `{field}` in `topologySpreadConstraints` with it, or {harm}"))
    }
}

/// Advice with a step that has to come with it, if there is one. Then it is left to a person.
pub(super) fn with_step((help, repair): (String, Option<Repair>), step: Option<String>) -> (String, Option<Repair>) {
    match step {
        Some(step) => (format!("{help}; {step}"), None),
        None => (help, repair),
    }
}
