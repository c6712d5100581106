//! How pods get a budget that lets one of them go at a time.

use super::plain_labels;
use super::stalls::with_step;
use crate::cluster::numbers::arithmetic::{Round, resolve};
use crate::cluster::numbers::rollout::DEFAULT_PERCENT;
use crate::cluster::platform::flagger::PRIMARY;
use crate::cluster::platform::pin::Tie;
use crate::cluster::relations::release::lasting;
use crate::cluster::relations::select::{Match, matches};
use crate::cluster::{Cluster, Distance, Feature, Limit, Of, TooOld, WorkloadRef, budget};
use crate::model::{Amount, Budget, Object, Selector, SpreadConstraint, WorkloadKind};
use crate::repair::{Repair, Value};

impl Cluster<'_> {
    /// How a workload without a budget gets one: in words, and as a change.
    pub fn guard(&self, workload: WorkloadRef<'_>) -> (String, Option<Repair>) {
        self.minding_waits([workload], self.plain_guard(workload))
    }

    /// The same, once a spread constraint no longer keeps its pods from other nodes.
    pub fn guard_once_free(&self, workload: WorkloadRef<'_>, freed: &SpreadConstraint) -> (String, Option<Repair>) {
        let is_the_last = self.stalling_constraints(workload).all(|other| std::ptr::eq(other, freed));
        let step = if is_the_last { self.step_for_lead(workload) } else { self.step_before_budget(workload) };
        with_step(self.plain_guard(workload), step)
    }

    fn plain_guard(&self, workload: WorkloadRef<'_>) -> (String, Option<Repair>) {
        let amount = self.pace_of(workload);
        let help = format!("add a PodDisruptionBudget with `maxUnavailable: {amount}` that selects its pods");
        // An operator that may not create one would fail at it, and do nothing else any more.
        if let Some(recipe) = self.packed_by(workload.object) {
            let who = format!("`{recipe}` puts these files into an image, and whatever applies them from there");
            return (format!("{help}: {who} has to be allowed to create one"), None);
        }
        if self.has_only_leader_ready(workload) {
            return (
                format!("{help}, once pods that do not lead get Ready, too: else no drain takes the leader"),
                None,
            );
        }
        // Two budgets over one pod refuse every eviction.
        if self.has_unread_budget(workload) {
            return (format!("{help}, unless a template makes one for them"), None);
        }
        if let Some(file) = &self.owner.budget_maker {
            return (format!("{help}, unless the policy in `{file}` makes one for them"), None);
        }
        if self.has_canary(workload.object, workload.object.name()) {
            return (format!("{help} as Flagger labels those that serve, with `{PRIMARY}` behind the name"), None);
        }
        // A canary with a narrower selector is advised to get one.
        let terms = |it: WorkloadRef<'_>| it.body.selector.as_ref().map(|selector| selector.wanted().count());
        let gets_one =
            |other: WorkloadRef<'_>| terms(other) > terms(workload) && self.replicas_of(other).lowest > Some(1);
        let has_own = |other: WorkloadRef<'_>| {
            other.object.name() != workload.object.name()
                && (self.budgets_of(other).next().is_some() || gets_one(other))
        };
        let other = self.selected_with(workload).find(|other| other.is_job() || has_own(*other));
        let of_jobs =
            || self.has_job_maker_near(workload.object).then(|| "the jobs and workflows beside it".to_owned());
        if let Some(whose) = other.map(|it| it.title()).or_else(of_jobs) {
            let is_twice = other.is_some_and(|it| !it.is_job());
            let harm = if is_twice { "under two budgets no pod may go" } else { "with them it allows no eviction" };
            return (format!("{help}, {}", by_other_label(&whose, harm)), None);
        }
        if let Some(step) = self.step_for_strangers(workload) {
            return (format!("{help}, {step}"), None);
        }
        if let Some(room) = self.room_for_budget(workload) {
            return (format!("{help}, once {room}"), None);
        }
        // While an evicted pod has nowhere to start, its budget lets no other one go.
        let local = if self.may_get_folders_of_nodes(workload) && self.keeps_apart(workload).is_none() {
            "; where their volumes are folders of nodes, as this project has them, first give each a node to itself, or the \
             drain of a node with two of them never ends"
        } else {
            ""
        };
        match self.tie_of(workload) {
            None if !local.is_empty() => (format!("{help}{local}"), None),
            None => (format!("{help}, unless there is only one node"), self.new_budget(workload, &amount)),
            Some(Tie::Volumes { apart: true }) => {
                let waits = "each drain then waits until the node before is back, with the volume on it";
                (format!("{help}: {waits}"), self.new_budget(workload, &amount))
            }
            Some(Tie::Volumes { apart: false }) => {
                let ends = "their volumes do not move, so it would block the drain of a node with two of them";
                (format!("{help}, once each of them has a node to itself: {ends}"), None)
            }
            Some(Tie::Company) => {
                (format!("{help}, but only if the pods that its `podAffinity` requires run on several nodes"), None)
            }
            Some(Tie::Label(label)) => {
                let ends = "a single node could never be drained";
                (format!("{help}, but only if several nodes have the label `{label}`: {ends}{local}"), None)
            }
        }
    }

    /// The workloads near by whose pods the selector of a workload may match.
    fn selected_with<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = WorkloadRef<'c>> {
        let selected = workload.body.selector.iter().flat_map(move |it| self.neighbours_selected(workload.object, it));
        selected.map(|(other, ..)| other)
    }

    /// How a budget that is to get the pods of a workload keeps off those of a Job nearby, which it could not count.
    pub(super) fn step_for_job(&self, budget: Of<'_, Budget>, workload: WorkloadRef<'_>) -> Option<String> {
        let is_count = matches!(budget.min_available.known(), Some(Amount::Count(_)));
        if is_count && !self.would_block_pods_of(budget, workload) {
            return None;
        }
        let label = |of: WorkloadRef<'_>, key: &str| self.template_of(of)?.labels.value(key).map(str::to_owned);
        let is_left_out = |job: WorkloadRef<'_>| {
            let mut wanted = budget.body.selector.iter().flat_map(Selector::wanted);
            wanted.any(|(key, _)| label(workload, key).is_some_and(|own| label(job, key) != Some(own)))
        };
        let job = self.selected_with(workload).find(|other| other.is_job() && !is_left_out(*other))?;
        Some(by_other_label(&job.title(), "with them it allows no eviction"))
    }

    /// A budget that always lets one pod go, and never two; `None` where its pods cannot be counted or replaced, so that a drain
    /// would wait all the same, and where the only one is meant to stay.
    pub fn one_at_a_time(&self, repair: Repair, budget: Of<'_, Budget>) -> Option<Repair> {
        self.at_a_time(1, repair, budget)
    }

    /// The same for any amount.
    pub(super) fn at_a_time(&self, pods: impl Into<Value>, repair: Repair, budget: Of<'_, Budget>) -> Option<Repair> {
        let helps = self.counts_pods(budget)
            && self.held_under(budget).is_none()
            && !self.keeps_the_only_one(budget)
            && !self.keeps_webhook_alive(budget);
        let spec = budget.spec.as_ref().filter(|_| helps)?.span;
        match budget.limit() {
            Limit::MinAvailable(_) => Some(repair.replace(spec, &["minAvailable"], "maxUnavailable", pods)),
            Limit::MaxUnavailable(_) | Limit::Neither => Some(repair.set(spec, &["maxUnavailable"], pods)),
            Limit::Unknown => None,
        }
    }

    /// How many pods a new budget lets go: one, or as many as an update stops at once, up to a half. With fewer it would
    /// promise what each update breaks.
    fn pace_of(&self, workload: WorkloadRef<'_>) -> Amount {
        let rollouts: Vec<_> = self.rollouts_of(workload).collect();
        let is_brisk = rollouts.iter().any(|it| it.unavailable > 1)
            && rollouts.iter().all(|it| 2 * it.unavailable <= it.replicas)
            && workload.kind == WorkloadKind::Deployment
            && !self.may_vote(workload);
        let written = workload.strategy.rolling.as_ref().and_then(|rolling| rolling.max_unavailable.known());
        // An update rounds a share down, a budget up.
        let is_small =
            |share| rollouts.iter().all(|it| resolve(share, it.replicas, Round::Up) <= Some(it.replicas / 2));
        match written.unwrap_or(&DEFAULT_PERCENT) {
            _ if !is_brisk => Amount::Count(1),
            share @ Amount::Percent(_) if is_small(share) => share.clone(),
            _ => Amount::Count(rollouts.iter().map(|it| it.unavailable).min().unwrap_or(1).max(1)),
        }
    }

    /// A budget behind a workload, for the pods that the workload selects; `None` where that selects the pods of
    /// others, too: they would share the budget, or a Job would keep it from being counted.
    fn new_budget(&self, workload: WorkloadRef<'_>, pace: &Amount) -> Option<Repair> {
        let selector = workload.body.selector.as_ref()?;
        let written = plain_labels(selector)?;
        // A workload that does not select its own pods is refused, and a budget like it would guard nothing.
        if matches(selector, &self.template_of(workload)?.labels) != Match::Yes {
            return None;
        }
        if !self.has(Feature::PolicyV1)
            || workload.object.name().is_empty()
            || workload.object.metadata.namespace.is_unknown()
            || self.selects_others(workload, selector)
        {
            return None;
        }
        let name = self.budget_name(workload)?;
        // The next release has other labels, and the budget would guard its pods no more. What is called `…-v2` runs beside
        // other versions, which have budgets of their own.
        let is_version = |word: &str| word.strip_prefix('v').is_some_and(|number| number.parse::<u32>().is_ok());
        let is_one_of_several = workload.object.name().split(['-', '.']).any(is_version);
        let lasting = Some(lasting(selector)).filter(|it| !is_one_of_several && self.selects_only(workload, it));
        let labels = lasting.as_ref().and_then(plain_labels).unwrap_or(written);
        let mut metadata = vec![("name".to_owned(), Value::from(name))];
        metadata.extend(workload.object.namespace().map(|namespace| ("namespace".to_owned(), namespace.into())));
        let amount = match pace {
            Amount::Count(pods) => (*pods).into(),
            share => share.to_string().into(),
        };
        let mut spec = vec![("maxUnavailable", amount)];
        let may_be_old = || self.too_old_for(workload.object) == Some(TooOld::Kubernetes);
        if self.has(Feature::UnhealthyPodEvictionPolicy) && !self.may_vote(workload) && !may_be_old() {
            spec.push(("unhealthyPodEvictionPolicy", "AlwaysAllow".into()));
        }
        spec.push(("selector", Value::map([("matchLabels", labels)])));
        let budget = Value::map([
            ("apiVersion", "policy/v1".into()),
            ("kind", "PodDisruptionBudget".into()),
            ("metadata", Value::Map(metadata)),
            ("spec", Value::map(spec)),
        ]);
        let repair = Repair::risky(format!("add a PodDisruptionBudget for {}", workload.title()));
        Some(repair.append(workload.object.span, budget))
    }

    /// A name for a workload's budget: its own, with its kind where a workload of another kind has the same. None if a
    /// budget near by has that name: of two, the one that is applied last replaces the other.
    fn budget_name(&self, workload: WorkloadRef<'_>) -> Option<String> {
        let own = workload.object;
        let is_beside =
            |other: &Object| self.share_namespace(other, own) && self.distance(other, own) <= Distance::Near;
        let is_namesake = |other: WorkloadRef<'_>| other.kind != workload.kind && is_beside(other.object);
        let name = if self.workloads_named(own.name()).any(is_namesake) {
            format!("{}-{}", own.name(), own.kind.value.to_lowercase())
        } else {
            own.name().to_owned()
        };
        let mut budgets = self.linked(self.lookup().named(&name), budget);
        let is_taken = budgets.any(|budget| budget.object.name() == name && is_beside(budget.object));
        (!is_taken).then_some(name)
    }

    /// Whether a workload's selector may match pods of others near by. Not of its own variants, which take its place.
    pub(super) fn selects_others(&self, workload: WorkloadRef<'_>, selector: &Selector) -> bool {
        self.neighbours_selected(workload.object, selector).any(|(other, ..)| !other.is_called_as(workload))
    }

    /// Whether it matches no pods of operators either, nor of Jobs elsewhere.
    pub(crate) fn selects_only(&self, workload: WorkloadRef<'_>, selector: &Selector) -> bool {
        !self.selects_others(workload, selector) && self.strangers(workload.object, selector).next().is_none()
    }

    /// Whether a selector would match the pods of another workload, too, with the value that those of one have for a key.
    /// Those that share the name of their application are its versions.
    pub fn would_select_others(&self, workload: WorkloadRef<'_>, selector: &Selector, key: &str) -> bool {
        let Some(own) = self.template_of(workload).and_then(|pods| pods.labels.get(key)) else { return false };
        let mut mended = selector.clone();
        mended.labels.entries.iter_mut().filter(|label| label.key == key).for_each(|label| label.clone_from(own));
        !matches!(key.rsplit(['/', '-']).next(), Some("app" | "name")) && self.selects_others(workload, &mended)
    }

    /// How a budget for the pods of a workload leaves out those of an operator, or of a Job elsewhere.
    pub(super) fn step_for_strangers(&self, workload: WorkloadRef<'_>) -> Option<String> {
        let stranger = self.strangers(workload.object, workload.body.selector.as_ref()?).next()?;
        Some(by_other_label(&stranger.title, stranger.harm()))
    }
}

/// How a budget leaves out the pods of something else, and why.
fn by_other_label(whose: &str, harm: &str) -> String {
    format!("by a label that those of {whose} lack, if need be a new one: {harm}")
}
