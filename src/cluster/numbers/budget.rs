//! What a PodDisruptionBudget comes to.
//! Source: kubernetes `pkg/controller/disruption/disruption.go`, `getExpectedPodCount` and `updatePdbStatus`.

use super::arithmetic::{Round, resolve};
use crate::cluster::{Cluster, Feature, Floor, Of, RolloutNumbers, WorkloadRef};
use crate::model::{Amount, Body, Budget, Object, Selector, Spanned, WorkloadKind};
use crate::source::Span;

/// The limit that a budget sets.
#[derive(Copy, Clone, Debug)]
pub enum Limit<'c> {
    /// `minAvailable`
    MinAvailable(&'c Spanned<Amount>),
    /// `maxUnavailable`
    MaxUnavailable(&'c Spanned<Amount>),
    /// Neither field: the controller allows no eviction.
    Neither,
    /// Both fields, or one that is only known later.
    Unknown,
}

/// What a budget comes to for the pods that it guards.
pub struct BudgetNumbers<'c> {
    /// The workloads, each with the fewest pods that it has.
    pub matched: Vec<Matched<'c>>,
    /// How many pods the controller expects.
    pub expected: i64,
    /// How many must stay healthy.
    pub desired: i64,
    /// How many evictions it allows at a time while all are healthy.
    pub allowed: i64,
}

impl BudgetNumbers<'_> {
    /// Whether they count the pods of a workload, and not those of another manifest for it.
    pub fn are_of(&self, workload: WorkloadRef<'_>) -> bool {
        self.matched.iter().any(|matched| matched.workload.id == workload.id)
    }

    /// How many evictions it allows at a time while `healthy` pods are ready; more than usual during a rolling update.
    pub fn allowed_with(&self, healthy: i64) -> i64 {
        if self.expected <= 0 { 0 } else { (healthy - self.desired).max(0) }
    }
}

/// A workload that a budget guards.
#[derive(Copy, Clone)]
pub struct Matched<'c> {
    /// The workload.
    pub workload: WorkloadRef<'c>,
    /// How many pods it counts for.
    pub pods: i64,
    /// Where that number comes from.
    pub floor: Floor<'c>,
}

impl Cluster<'_> {
    /// Whether a budget stands among workloads, and nothing near it makes others.
    pub fn has_all_pods_near(&self, budget: Of<'_, Budget>) -> bool {
        self.neighbours_of(budget.object).next().is_some() && self.custom_resource_near(budget.object).is_none()
    }

    /// What a budget comes to when every workload has its fewest pods, but one at least where an autoscaler starts them on
    /// demand: without pods there is nothing to evict. `None` when a number is not known, the budget
    /// guards nothing here, or the controller cannot count its pods at all.
    pub fn budget_at_minimum<'c>(&'c self, budget: Of<'c, Budget>) -> Option<BudgetNumbers<'c>> {
        self.budget_numbers(budget, |workload| self.fewest_in_use(workload))
    }

    /// Whether a budget would allow no eviction with another limit, when every workload has its fewest pods.
    pub fn would_block(&self, budget: Of<'_, Budget>, limit: Limit<'_>) -> bool {
        let numbers = || self.numbers_under(budget, limit, |workload| self.fewest_in_use(workload));
        limit.blocks_always() || numbers().is_some_and(|numbers| numbers.expected > 0 && numbers.allowed == 0)
    }

    /// How many evictions at a time it would allow then.
    pub fn would_allow(&self, budget: Of<'_, Budget>, limit: Limit<'_>) -> Option<i64> {
        Some(self.numbers_under(budget, limit, |workload| self.fewest_in_use(workload))?.allowed)
    }

    /// Whether a budget would allow no eviction if it selected the pods of a workload and no others.
    pub fn would_block_pods_of(&self, budget: Of<'_, Budget>, workload: WorkloadRef<'_>) -> bool {
        let pods = || self.fewest_in_use(workload).filter(|pods| *pods > 0);
        let keeps_all =
            |amount| pods().is_some_and(|pods| resolve(amount, pods, Round::Up).is_some_and(|kept| kept >= pods));
        budget.blocks_always()
            || match budget.limit() {
                Limit::MinAvailable(amount) => keeps_all(&amount.value),
                // Of pods without a controller none is expected.
                Limit::MaxUnavailable(_) => workload.kind == WorkloadKind::Pod,
                Limit::Neither => true,
                Limit::Unknown => false,
            }
    }

    /// Whether a budget selects no workload here, and its labels are those of pods that a program makes for a piece of work.
    pub fn is_for_jobs_elsewhere(&self, budget: Of<'_, Budget>) -> bool {
        const OF_WORK: &[&str] = &[
            "job",
            "jobs",
            "prow",
            "tekton",
            "workflow",
            "workflows",
            "runner",
            "spark",
            "batch",
            "busy",
            "executor",
            "evict",
            "build",
            "builds",
            "pull",
            "task",
            "tasks",
            "session",
            "actions",
        ];
        /// Labels of the agents of Jenkins, of Tekton's tasks and of Dagster's runs.
        const OF_BUILDS: &[(&str, &str)] = &[
            ("jenkins", "agent"),
            ("jenkins", "slave"),
            ("app.kubernetes.io/managed-by", "tekton-pipelines"),
            ("app.kubernetes.io/component", "run_worker"),
        ];
        /// How the keys of such labels begin, also of Airflow's and Prefect's.
        const OF_RUNS: &[&str] = &["dagster/", "jenkins/", "kubernetes_pod_operator", "prefect.io/flow-run"];
        let labels = budget.body.selector.iter().flat_map(|selector| &selector.labels.entries);
        // `jobs-api` is a server.
        let wanted = budget.body.selector.iter().flat_map(Selector::wanted);
        let is_of_builds = budget.body.selector.iter().flat_map(Selector::wanted).any(|it| OF_BUILDS.contains(&it));
        let values = wanted.filter_map(|(_, value)| value.rsplit('-').next());
        let expressions = budget.body.selector.iter().flat_map(|selector| &selector.expressions);
        let keys = labels.map(|label| &label.key).chain(expressions.filter_map(|expression| expression.key.known()));
        let is_of_runs = keys.clone().any(|key| OF_RUNS.iter().any(|start| key.starts_with(start)));
        let mut words = keys.flat_map(|key| key.split(['-', '_', '.', '/'])).chain(values);
        self.workloads_of_budget(budget).next().is_none()
            && (is_of_builds
                || is_of_runs
                || words.any(|word| OF_WORK.contains(&word))
                || self.has_job_maker_near(budget.object))
    }

    /// Whether a budget would let all pods of a workload go at once, too, if it selected them: then it changes nothing.
    pub fn would_keep_none_of(&self, budget: Of<'_, Budget>, workload: WorkloadRef<'_>) -> bool {
        if matches!(budget.limit(), Limit::MinAvailable(amount) if amount.value == Amount::Count(0)) {
            return true;
        }
        let pods = self.fixed_replicas(workload).filter(|_| !self.would_block_pods_of(budget, workload));
        pods.is_some_and(|pods| match budget.limit() {
            Limit::MinAvailable(amount) => resolve(&amount.value, pods, Round::Up) == Some(0),
            Limit::MaxUnavailable(amount) => resolve(&amount.value, pods, Round::Up).is_some_and(|gone| gone >= pods),
            Limit::Neither | Limit::Unknown => false,
        })
    }

    /// Whether a budget that the API server refuses would allow no eviction once its amount was valid.
    pub fn would_block_once_valid(&self, budget: Of<'_, Budget>) -> bool {
        match budget.limit() {
            _ if self.held_under(budget).is_some() => true,
            Limit::MinAvailable(amount) => self.would_block(budget, Limit::MinAvailable(&as_meant(amount))),
            Limit::MaxUnavailable(amount) => self.would_block(budget, Limit::MaxUnavailable(&as_meant(amount))),
            Limit::Neither => true,
            Limit::Unknown => false,
        }
    }

    /// Whether a budget allows no eviction even with as many pods as autoscalers may ask for.
    pub fn blocks_at_maximum(&self, budget: Of<'_, Budget>) -> bool {
        let most = self.budget_numbers(budget, |workload| Some(self.most_replicas(workload)?.0));
        most.is_some_and(|numbers| numbers.allowed == 0)
    }

    /// What a budget comes to when every workload has its declared replicas, or its autoscaler's minimum where that is more.
    pub fn budget_as_declared<'c>(&'c self, budget: Of<'c, Budget>) -> Option<BudgetNumbers<'c>> {
        self.budget_numbers(budget, |workload| {
            let replicas = self.replicas_of(workload);
            Some(replicas.declared?.max(replicas.lowest?))
        })
    }

    /// The rolling updates of a workload, each with the evictions that a budget of its own allows at that many pods. None
    /// when the budget guards others as well, or allows nothing at the workload's fewest pods.
    pub fn rollouts_under<'c>(
        &'c self,
        budget: Of<'c, Budget>,
        workload: WorkloadRef<'c>,
    ) -> Vec<(RolloutNumbers, i64)> {
        // To add up the pods of all for each of them would take long.
        let is_other =
            |other: WorkloadRef<'_>| other.is_long_running() && other.object.name() != workload.object.name();
        if self.workloads_of_budget(budget).any(is_other) {
            return Vec::new();
        }
        let Some(least) = self.budget_at_minimum(budget).filter(|least| least.allowed > 0) else { return Vec::new() };
        if least.matched.len() > 1 {
            return Vec::new();
        }
        let declared = self.budget_as_declared(budget);
        let at = |pods: i64| {
            let numbers = [Some(&least), declared.as_ref()].into_iter().flatten();
            numbers.filter(|numbers| numbers.expected == pods).map(|numbers| numbers.allowed).next()
        };
        self.rollouts_of(workload).filter_map(|rollout| Some((rollout, at(rollout.replicas)?))).collect()
    }

    /// Whether a budget certainly guards no pod of these manifests, nor any that they could bring about.
    pub fn guards_nothing(&self, budget: Of<'_, Budget>) -> bool {
        let everything = budget.selector.as_ref().is_some_and(Selector::is_empty) && !budget.v1beta1;
        let later = |selector: &Selector| self.may_be_selected_later(budget.object, selector);
        !everything
            && !self.may_lack_pods(budget.id)
            && self.selection_is_certain(budget.id)
            && self.workloads_of_budget(budget).next().is_none()
            && !self.counts_unread_pods(budget)
            && !budget.selector.as_ref().is_some_and(later)
    }

    /// Whether a budget may keep a node from being drained for the sake of pods that are not Ready: it says nothing about
    /// them, and does guard some. In a group that votes, a pod that is not Ready may hold data that others need.
    /// Source: kubernetes `pkg/registry/core/pod/storage/eviction.go`, KEP-3017.
    pub fn keeps_unhealthy_pods(&self, budget: Of<'_, Budget>) -> bool {
        self.has(Feature::UnhealthyPodEvictionPolicy)
            && !budget.v1beta1
            && budget.unhealthy_policy.is_absent()
            && matches!(budget.limit(), Limit::MinAvailable(_) | Limit::MaxUnavailable(_))
            && !budget.blocks_always()
            && budget.selects()
            && !self.guards_nothing(budget)
            && self.budget_refusal(budget).is_none()
            && !self.workloads_of_budget(budget).any(|workload| self.may_vote(workload))
    }

    /// A budget for some of the same pods as another one that is valid, or is to be mended first.
    pub fn rival_of<'c>(&'c self, budget: Of<'c, Budget>) -> Option<Of<'c, Budget>> {
        self.workloads_of_budget(budget).find_map(|workload| {
            self.budgets_of(workload).find(|other| {
                other.object.name() != budget.object.name()
                    && self.share_namespace(other.object, budget.object)
                    && (other.id < budget.id || self.budget_refusal(*other).is_none())
            })
        })
    }

    pub(in crate::cluster) fn fewest_in_use(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        let replicas = self.replicas_of(workload);
        match replicas.floor {
            // The pause sets another number, and nobody knows for how long.
            Floor::Autoscaler(autoscaler) if autoscaler.is_paused() => None,
            Floor::Autoscaler(autoscaler) => autoscaler.minimum_in_use(),
            _ => replicas.lowest,
        }
    }

    fn budget_numbers<'c>(
        &'c self,
        budget: Of<'c, Budget>,
        pods: impl Fn(WorkloadRef<'c>) -> Option<i64>,
    ) -> Option<BudgetNumbers<'c>> {
        let has_more = self.counts_unread_pods(budget)
            || budget.selector.as_ref().is_some_and(|selector| self.may_select_more(budget.object, selector));
        let numbers = self.numbers_under(budget, budget.limit(), &pods).filter(|_| !has_more)?;
        if numbers.matched.iter().all(|it| self.former_pods(it.workload) == 0) {
            return Some(numbers);
        }
        // Somebody may have stopped these by hand, so that only what holds with and without them is certain.
        let with_former = self.numbers_under(budget, budget.limit(), |it| Some(pods(it)? + self.former_pods(it)))?;
        let verdict = |it: &BudgetNumbers<'_>| (it.allowed == 0, it.desired == 0);
        (verdict(&numbers) == verdict(&with_former)).then_some(numbers)
    }

    /// The `replicas` of the Deployment behind a Rollout's `workloadRef`, if Argo Rollouts leaves them running.
    /// Source: argo-rollouts `docs/migrating.md`, "Reference Deployment From Rollout".
    fn former_pods(&self, workload: WorkloadRef<'_>) -> i64 {
        let referred = self.relations.templates.targets_of(workload.id).first().filter(|_| !workload.stops_referred);
        referred.and_then(|&id| self.workload_body(id)?.replicas.known().copied()).unwrap_or(0)
    }

    fn numbers_under<'c>(
        &'c self,
        budget: Of<'c, Budget>,
        limit: Limit<'_>,
        pods: impl Fn(WorkloadRef<'c>) -> Option<i64>,
    ) -> Option<BudgetNumbers<'c>> {
        if !self.selection_is_certain(budget.id) {
            return None;
        }
        let mut matched = Vec::new();
        // What ends by itself is no longer Ready then, and does not count. Only a number of its own lets the controller do
        // without the number of a Job's pods.
        let is_count = matches!(limit, Limit::MinAvailable(amount) if matches!(amount.value, Amount::Count(_)));
        let counts = |workload: &WorkloadRef<'_>| workload.is_long_running() || (workload.is_job() && !is_count);
        for workload in self.workloads_under(budget).into_iter().filter(counts) {
            let pods = pods(workload)?;
            matched.push(Matched { workload, pods, floor: self.replicas_of(workload).floor });
        }
        if matched.is_empty() {
            return None;
        }
        let scalable = |matched: &&Matched<'_>| matched.workload.kind != WorkloadKind::Pod;
        let scale: i64 = matched.iter().filter(scalable).map(|matched| matched.pods).sum();
        let all: i64 = matched.iter().map(|matched| matched.pods).sum();
        let (expected, desired) = match limit {
            Limit::Unknown => return None,
            Limit::Neither => (0, 0),
            Limit::MaxUnavailable(amount) => (scale, (scale - resolve(amount, scale, Round::Up)?).max(0)),
            Limit::MinAvailable(amount) => match amount.value {
                // The controller counts the pods themselves, whoever owns them.
                Amount::Count(count) => (all, count),
                _ => (scale, resolve(amount, scale, Round::Up)?),
            },
        };
        if desired > all && budget.selector.as_ref().is_some_and(|it| self.selects_unseen_pods(budget.object, it)) {
            return None;
        }
        let numbers = BudgetNumbers { matched, expected, desired, allowed: 0 };
        Some(BudgetNumbers { allowed: numbers.allowed_with(all), ..numbers })
    }
}

impl<'c> Of<'c, Budget> {
    /// The limit that it sets.
    pub fn limit(&self) -> Limit<'c> {
        let (min, max) = (&self.body.min_available, &self.body.max_unavailable);
        match (min.set(), max.set()) {
            (Some(min), None) if max.is_absent() => Limit::MinAvailable(min),
            (None, Some(max)) if min.is_absent() => Limit::MaxUnavailable(max),
            (None, None) if min.is_absent() && max.is_absent() => Limit::Neither,
            _ => Limit::Unknown,
        }
    }

    /// The place of its amount, if it has just one.
    pub fn amount_place(&self) -> Option<Span> {
        match self.limit() {
            Limit::MinAvailable(amount) | Limit::MaxUnavailable(amount) => Some(amount.place()),
            Limit::Neither | Limit::Unknown => None,
        }
    }

    /// Whether it has a selector that selects anything at all.
    pub fn selects(&self) -> bool {
        self.selector.as_ref().is_some_and(|selector| !(selector.is_empty() && self.v1beta1))
    }

    /// Whether it allows no eviction whatever it guards: `maxUnavailable: 0`, `0%`, `minAvailable: 100%`.
    pub fn blocks_always(&self) -> bool {
        self.limit().blocks_always()
    }

    /// Whether it lets all pods be evicted at once, however many there are: `minAvailable: 0`, `maxUnavailable: 100%`.
    pub fn spares_none(&self) -> bool {
        match self.limit() {
            Limit::MinAvailable(amount) => matches!(amount.value, Amount::Count(0) | Amount::Percent(0)),
            Limit::MaxUnavailable(amount) => matches!(amount.value, Amount::Percent(100)),
            Limit::Neither | Limit::Unknown => false,
        }
    }

    /// With how many pods at least it allows an eviction; `None` where no number is enough, or that is not known.
    pub fn fewest_to_spare(&self) -> Option<i64> {
        let Limit::MinAvailable(amount) = self.limit() else { return None };
        // 99 % of 100 pods leaves one.
        (1..=100).find(|pods| resolve(&amount.value, *pods, Round::Up).is_some_and(|kept| kept < *pods))
    }
}

impl Limit<'_> {
    fn blocks_always(self) -> bool {
        match self {
            Self::MaxUnavailable(amount) => matches!(amount.value, Amount::Count(0) | Amount::Percent(0)),
            Self::MinAvailable(amount) => matches!(amount.value, Amount::Percent(100)),
            Self::Neither | Self::Unknown => false,
        }
    }
}

/// Whether a budget allows an eviction however many pods there are, once its amount is valid.
pub(crate) fn always_lets_one_go(budget: &Object) -> bool {
    let Body::Budget(budget) = &budget.body else { return false };
    let is_some = |amount| matches!(as_meant(amount).value, Amount::Count(1..) | Amount::Percent(1..));
    budget.min_available.is_absent() && budget.max_unavailable.set().is_some_and(is_some)
}

/// An amount without what makes it invalid: a number without its quotes, no more than all, no less than one.
fn as_meant(amount: &Spanned<Amount>) -> Spanned<Amount> {
    let value = match &amount.value {
        Amount::Text(text) => text.trim().parse().map_or_else(|_| amount.value.clone(), Amount::Count),
        Amount::Percent(percent) => Amount::Percent((*percent).min(100)),
        Amount::Count(count) if *count < 0 => Amount::Count(1),
        Amount::Count(_) => amount.value.clone(),
    };
    Spanned { value, ..*amount }
}
