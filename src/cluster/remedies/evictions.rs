//! What to do about budgets that let no pod go, in words.

use super::stalls::with_step;
use crate::cluster::numbers::arithmetic::{Round, resolve};
use crate::cluster::numbers::countable::is_counted;
use crate::cluster::{
    BudgetNumbers, Cluster, DEFAULT_GRACE_PERIOD, Floor, Limit, Matched, Of, StrategyKind, Uncountable, WorkloadRef,
};
use crate::model::{Amount, Budget, Selector, Spanned, WorkloadKind};
use crate::repair::Repair;

/// What follows the amount that a budget is to have instead.
pub(crate) const FOR_MINIMUM: &str = " in place of `minAvailable`";

/// How values take back the `minAvailable` of a chart, behind what they write in its place.
pub(crate) const NO_MINIMUM: &str = " and `minAvailable: null`";

/// Whether the pods of a workload hold jobs, queries, calls or games, by a part of its name. `runner-api` hands them out.
fn is_busy(workload: WorkloadRef<'_>) -> bool {
    const BUSY: &[&str] = &[
        "asterisk",
        "coturn",
        "executor",
        "freeswitch",
        "gameserver",
        "jvb",
        "livekit",
        "runner",
        "runners",
        "taskmanager",
        "trino",
    ];
    let name = workload.object.name();
    (name.split('-').any(|part| BUSY.contains(&part)) || name.contains("game-server")) && !name.ends_with("-api")
}

impl Cluster<'_> {
    /// What to write for a budget that allows no eviction at some number of pods.
    pub fn eviction_advice(&self, budget: Of<'_, Budget>, numbers: Option<&BudgetNumbers<'_>>) -> String {
        let Some(numbers) = numbers else {
            let is_known = self.workloads_of_budget(budget).next().is_some();
            let unless = if is_known { "" } else { ", unless a program makes its pods for work that is to finish" };
            return format!("write `maxUnavailable: 1`{}{unless}", self.without_minimum(budget));
        };
        if numbers.matched.iter().all(|matched| matched.workload.kind == WorkloadKind::Pod) {
            return "put the pods into a Deployment with 2 replicas or more, or delete the budget".to_owned();
        }
        // The amount that never blocks needs a number of pods, which nobody knows here.
        if !self.counts_pods(budget) {
            return match numbers.expected {
                1 if self.workloads_of_budget(budget).any(is_counted) => self.one_at_a_time_advice(budget),
                1 => "delete the budget: it can only keep the node from being drained".to_owned(),
                pods => format!("write `minAvailable: {}`", pods - 1),
            };
        }
        if let Some(advice) = self.held_under(budget) {
            return advice;
        }
        if self.keeps_webhook_alive(budget) {
            return format!(
                "let its pod start without its own webhook, then write `maxUnavailable: 1`{}: so far none would follow it",
                self.without_minimum(budget)
            );
        }
        let only = if let [only] = numbers.matched.as_slice() { Some(only) } else { None };
        if self.workloads_of_budget(budget).any(|it| self.writes_to_all(it)) {
            return format!(
                "keep more copies than `min.insync.replicas` asks for, then write `maxUnavailable: 1`{}: so far `acks=all` needs every broker",
                self.without_minimum(budget)
            );
        }
        if let Some(only) = only.filter(|_| self.guards_all_that_vote(budget)) {
            return format!(
                "give {} a third member, then write `maxUnavailable: 1`{}: of two, none may go",
                only.workload.title(),
                self.without_minimum(budget)
            );
        }
        let amount = format!(
            "`maxUnavailable: {}`{}",
            self.share_to_spare(budget).unwrap_or(Amount::Count(1)),
            self.without_minimum(budget)
        );
        if only.is_some_and(|only| self.store_in_pod(only.workload).is_some()) {
            return format!(
                "first save its data and keep them on a volume, then write {amount}: so far they go with the pod"
            );
        }
        if let Some(condition) = self.condition_for_evictions(budget) {
            return format!("write {amount}, once {condition}");
        }
        match only.and_then(|only| Some((self.more_pods(budget, only)?, only.workload))) {
            Some((more, workload)) => {
                // What nobody calls looks for its work by itself.
                let unless = match self.exposure_of(workload) {
                    _ if self.elects_leader(workload) => "",
                    None => ", if two do not do the same work twice",
                    Some(_) if self.most_replicas(workload).is_some_and(|(most, _)| most > 1) => "",
                    Some(_) => ", if several may run at once",
                };
                format!("write {amount}, or {more} for {}{unless}{}", workload.title(), self.room_in_quota(workload))
            }
            None if numbers.expected == 1 && only.is_some_and(|it| self.may_lose_data(it.workload)) => format!(
                "write {amount}, which lets the only pod go; but if it holds data that you need, first save them and keep them on a volume"
            ),
            None if numbers.expected == 1 => format!("write {amount}: that never blocks, and lets the only pod go"),
            None if self.workloads_of_budget(budget).any(|it| self.has_data_in_pods(it)) => {
                format!("write {amount}, if other pods have a copy of the data of each: these go with the pod")
            }
            None if self.workloads_of_budget(budget).any(|it| self.may_have_only_copy(it)) => {
                format!("write {amount}, once the others can do without each pod: so far its data may be nowhere else")
            }
            None if self.workloads_of_budget(budget).any(|it| self.has_fixed_primary(it)) => {
                format!(
                    "write {amount}, once another pod can become the primary: so far writes fail while the first moves"
                )
            }
            None if numbers.matched.len() > 1 && self.guards_only_copy(budget) => {
                format!("write {amount}, which never blocks, but also lets a pod go whose data no other one has")
            }
            None => format!("write {amount}: that never blocks"),
        }
    }

    /// What has to be so before a budget lets pods go that it holds for a reason.
    pub fn condition_for_evictions(&self, budget: Of<'_, Budget>) -> Option<&'static str> {
        self.workloads_of_budget(budget).find_map(|workload| {
            let has_no_time = || self.grace_of(workload).is_some_and(|it| it.seconds <= DEFAULT_GRACE_PERIOD);
            if budget.blocks_always() && is_busy(workload) && has_no_time() {
                Some("its pods finish their work within `terminationGracePeriodSeconds`: an eviction cuts off the rest")
            } else {
                self.is_ready_when_sealed(workload)
                    .then_some("a sealed pod is not Ready: else drains go on until all of them are sealed")
            }
        })
    }

    /// What follows a `maxUnavailable` that is advised for a budget: one with both amounts is refused.
    pub(in crate::cluster) fn without_minimum(&self, budget: Of<'_, Budget>) -> &'static str {
        match budget.limit() {
            Limit::MinAvailable(_) if self.is_of_chart(budget.object) => NO_MINIMUM,
            Limit::MinAvailable(_) => FOR_MINIMUM,
            _ => "",
        }
    }

    /// How a budget that blocks comes to let a pod go, and under an autoscaler no fewer than it does.
    pub fn unblock(&self, budget: Of<'_, Budget>) -> Option<Repair> {
        let Some(share) = self.share_to_spare(budget).filter(|_| !self.keeps_webhook_alive(budget)) else {
            return self.one_at_a_time(Repair::safe("write `maxUnavailable: 1`"), budget);
        };
        // Both are rounded up, so that at some numbers one more pod may go than so far.
        let repair = Repair::risky(format!("write `maxUnavailable: {share}`"));
        Some(repair.replace(budget.spec.as_ref()?.span, &["minAvailable"], "maxUnavailable", share.to_string()))
    }

    /// What a share in `minAvailable` leaves, where an autoscaler may make several pods of that.
    fn share_to_spare(&self, budget: Of<'_, Budget>) -> Option<Amount> {
        let Limit::MinAvailable(&Spanned { value: Amount::Percent(kept), .. }) = budget.limit() else { return None };
        let share = Amount::Percent(100 - kept.clamp(0, 100));
        let spares_several = |workload| {
            let most = self.most_replicas(workload).filter(|_| !self.may_vote(workload));
            most.is_some_and(|(most, _)| resolve(&share, most, Round::Down) > Some(1))
        };
        (kept >= 50 && self.counts_pods(budget) && self.workloads_of_budget(budget).any(spares_several))
            .then_some(share)
    }

    /// Whether a budget guards a group that stops when any of its members goes.
    pub fn guards_all_that_vote(&self, budget: Of<'_, Budget>) -> bool {
        self.workloads_of_budget(budget)
            .any(|it| self.quorum_of(it).is_some_and(|quorum| quorum.needs_all()) || self.writes_to_all(it))
    }

    /// Whether a budget guards data that may be nowhere else: in the pods themselves, or those of one pod, so that all that
    /// needs them is out while it moves.
    pub fn guards_only_copy(&self, budget: Of<'_, Budget>) -> bool {
        let only = self.only_pod_of(budget).map(|it| it.id);
        let is_alone = |it: &WorkloadRef<'_>| {
            only == Some(it.id) || self.fewest_in_use(*it) == Some(1) && !self.has_running_peer(*it)
        };
        self.workloads_of_budget(budget)
            .any(|it| self.has_data_in_pods(it) || self.may_have_only_copy(it) || self.may_lose_files(it))
            || self.workloads_of_budget(budget).any(|it| self.has_fixed_primary(it))
            || self.workloads_under(budget).into_iter().filter(is_alone).any(|it| {
                self.keeps_data(it)
                    || self.held_claims(it).next().is_some()
                    || self.unknown_claim(it).is_some()
                    || self.sign_of_state(it).is_some()
            })
    }

    /// Whether the data of a pod may be missing while it moves, though others run beside it.
    fn may_have_only_copy(&self, workload: WorkloadRef<'_>) -> bool {
        // Of two members a write mostly needs both, or one is the primary for good.
        let is_untried = || match self.fewest_in_use(workload) {
            Some(1) => true,
            _ if self.store_of(workload).is_some_and(|store| store.expendable) => false,
            pods => pods == Some(2) || !self.keeps_copies(workload),
        };
        self.keeps_data(workload) && (self.spares_no_copy(workload) || is_untried() && !self.has_running_peer(workload))
    }

    /// Whether a budget guards the only pod of a webhook, without which the next one cannot start.
    pub(super) fn keeps_webhook_alive(&self, budget: Of<'_, Budget>) -> bool {
        self.only_pod_of(budget).is_some_and(|it| self.blocks_itself(it))
    }

    /// The workload of the one pod that a budget guards, if there is no other.
    fn only_pod_of<'c>(&'c self, budget: Of<'c, Budget>) -> Option<WorkloadRef<'c>> {
        let mut all = self.workloads_under(budget).into_iter().filter(|it| self.fewest_in_use(*it) != Some(0));
        all.next().filter(|it| self.fewest_in_use(*it) == Some(1) && all.next().is_none())
    }

    /// What to do where a drain would wait for ever under any budget that keeps one of several pods of a workload.
    fn held_by_any_budget(&self, workload: WorkloadRef<'_>) -> Option<String> {
        self.replicas_of(workload).lowest.filter(|pods| *pods > 1)?;
        let first = if self.has_only_leader_ready(workload) {
            "get Ready without leading"
        } else {
            self.has_to_share_a_node(workload).then_some("run on several nodes")?
        };
        let title = workload.title();
        Some(format!(
            "let the pods of {title} {first} first, or keep them out of budgets: until then any that guards them blocks a drain"
        ))
    }

    /// The same for the pods of a budget.
    pub(in crate::cluster) fn held_under(&self, budget: Of<'_, Budget>) -> Option<String> {
        self.workloads_of_budget(budget).find_map(|workload| self.held_by_any_budget(workload))
    }

    /// Whether a budget forbids any eviction of one pod that has to stop before the next one starts: that is mostly meant.
    pub fn keeps_the_only_one(&self, budget: Of<'_, Budget>) -> bool {
        let stops_first = |it: WorkloadRef<'_>| it.is_stateful() || self.strategy_of(it) == StrategyKind::Recreate;
        budget.blocks_always() && self.only_pod_of(budget).is_some_and(stops_first)
    }

    /// How a budget that lets all pods go comes to keep some: in words, and as a change.
    pub fn tighten(&self, budget: Of<'_, Budget>) -> (String, Option<Repair>) {
        if let Some(advice) = self.held_under(budget) {
            return (advice, None);
        }
        let step = self.step_for_selected(budget).filter(|_| self.counts_pods(budget));
        let step = step.or_else(|| self.workloads_of_budget(budget).find_map(|it| self.step_for_missing_pods(it)));
        self.minding_waits(self.workloads_of_budget(budget), with_step(self.few_at_a_time(budget), step))
    }

    /// How a budget comes to let one pod go at a time, or a tenth of so many that drains would crawl.
    fn few_at_a_time(&self, budget: Of<'_, Budget>) -> (String, Option<Repair>) {
        const MANY: i64 = 20;
        let has_many = |it: WorkloadRef<'_>| {
            let most = self.most_replicas(it).map(|(most, _)| most).max(self.replicas_of(it).declared);
            most >= Some(MANY) && !it.is_stateful() && !self.may_vote(it)
        };
        let write = "write `maxUnavailable: 10%`";
        if self.workloads_of_budget(budget).map(has_many).min() == Some(true)
            && let Some(tenth) = self.at_a_time("10%", Repair::risky(write), budget)
        {
            return (format!("{write}{}", self.without_minimum(budget)), Some(tenth));
        }
        (self.one_at_a_time_advice(budget), self.one_at_a_time(Repair::risky("write `maxUnavailable: 1`"), budget))
    }

    /// Whether an eviction may cost the pods of a workload more than requests: work that takes long, or what they keep.
    pub fn minds_eviction(&self, workload: WorkloadRef<'_>) -> bool {
        self.grace_of(workload).is_some_and(|grace| grace.seconds > self.thresholds.autoscaler_grace_limit)
            || workload.takes_work()
            || is_busy(workload)
            || self.may_need_turns(workload)
    }

    /// How a budget that guards nothing gets the pods of a workload, by a step that does no more than that, and lets one of
    /// them go: in words, and as a change.
    pub fn guard_with(
        &self,
        budget: Of<'_, Budget>,
        workload: WorkloadRef<'_>,
        (step, repair): (String, Option<Repair>),
    ) -> (String, Option<Repair>) {
        if let Some(advice) = self.held_by_any_budget(workload) {
            return (advice, None);
        }
        let apart = self.step_for_job(budget, workload).or_else(|| self.step_for_strangers(workload));
        let apart = apart.map(|how| format!("but select the pods {how}"));
        let first = apart.or_else(|| self.step_for_missing_pods(workload));
        let (step, repair) = self.minding_waits([workload], with_step((step, repair), first));
        if !self.would_block_pods_of(budget, workload) {
            return match self.step_for_placeholder(budget, [workload]) {
                Some(first) => (format!("{step}; {first}"), None),
                None => (step, repair),
            };
        }
        if !is_counted(workload) {
            return (
                "delete the budget: with these pods it could only keep their nodes from being drained".to_owned(),
                None,
            );
        }
        let place = if let Limit::MinAvailable(_) = budget.limit() { FOR_MINIMUM } else { "" };
        let amount = "`maxUnavailable: 1`";
        let both = repair.map(|repair| Repair { title: format!("{}, and write {amount}", repair.title), ..repair });
        (
            format!("{step}; write {amount}{place} with it, or it blocks every drain"),
            both.and_then(|repair| self.one_at_a_time(repair, budget)),
        )
    }

    /// With how many pods of a workload of one the budget as it is would let one go, and where to write that; `None` where
    /// no number helps, or two may not run at once on two nodes.
    fn more_pods(&self, budget: Of<'_, Budget>, matched: &Matched<'_>) -> Option<String> {
        let is_alone =
            self.has_to_share_a_node(matched.workload) || self.may_run_twice(matched.workload).obstacle().is_some();
        if matched.pods != 1 || is_alone {
            return None;
        }
        let enough = budget.fewest_to_spare()?.max(self.fewest_to_lose_one(matched.workload));
        Some(at_least(matched.floor, enough))
    }

    /// What to do about two budgets over the same pods.
    pub fn overlap_advice(&self, first: Of<'_, Budget>, second: Of<'_, Budget>) -> String {
        if let Some((name, own)) =
            [first, second].into_iter().find_map(|it| Some((it.object.name(), self.unguarded_eponym(it.object)?)))
        {
            return format!("let `{name}` select the pods of {}, which it is called after, and no others", own.title());
        }
        let is_outside = |workload: WorkloadRef<'_>, other: Of<'_, Budget>| {
            self.budgets_of(workload).all(|budget| budget.id != other.id)
        };
        let has_more = |one, other| self.workloads_of_budget(one).any(|it| is_outside(it, other));
        let (wide, narrow) = (second.object.name(), first.object.name());
        // The same number is then asked of fewer pods.
        let would_block = |one: Of<'_, Budget>, other: Of<'_, Budget>| {
            let mut left = self.workloads_of_budget(one).filter(|it| is_outside(*it, other));
            let pods = left.try_fold(0, |pods: i64, it| Some(pods.saturating_add(self.replicas_of(it).lowest?)));
            pods.zip(one.fewest_to_spare()).is_some_and(|(pods, enough)| (1..enough).contains(&pods))
        };
        let advice = match (has_more(second, first), has_more(first, second)) {
            (false, false) => format!("delete `{wide}` or `{narrow}`, or narrow a selector"),
            (true, false) => {
                format!("narrow the selector of `{wide}`, which guards other pods, too, or delete `{narrow}`")
            }
            (_, true) => "narrow a selector: to delete a budget would leave other pods without one".to_owned(),
        };
        if would_block(first, second) || would_block(second, first) {
            return format!(
                "{advice}; with fewer pods write `maxUnavailable: 1` in place of `minAvailable`, or it blocks every drain"
            );
        }
        advice
    }

    /// With how many pods at least the budgets that are for a workload alone let one go.
    pub fn fewest_for_budgets(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        let own = self.budgets_of(workload).filter(|budget| self.guards_only(*budget, workload));
        own.filter_map(|budget| budget.fewest_to_spare()).max()
    }

    /// What to do about a budget whose pods cannot be counted.
    pub fn counting_advice(&self, budget: Of<'_, Budget>, uncountable: Uncountable<'_>) -> String {
        let (Uncountable::Owner(workload) | Uncountable::Passing(workload) | Uncountable::NoController(workload)) =
            uncountable;
        let alone = self.guards_only(budget, workload);
        let instead = if budget.max_unavailable.is_absent() { "" } else { " in place of `maxUnavailable`" };
        let least = format!("write `minAvailable` as an integer{instead}");
        match uncountable {
            Uncountable::NoController(_) => format!(
                "let a Deployment make the pods, or {least} if some may be lost: nothing recreates an evicted one"
            ),
            Uncountable::Owner(workload) if alone && workload.is_per_node() => {
                "delete the budget: a drain leaves the pods of a DaemonSet alone".to_owned()
            }
            _ if alone => least,
            _ => {
                let title = workload.title();
                let how = if workload.is_job() {
                    ", as by `matchExpressions: [{key: job-name, operator: DoesNotExist}]`"
                } else {
                    ""
                };
                format!(
                    "narrow the selector so that it leaves out {title}{how}, or {least}, one below the number of the other pods"
                )
            }
        }
    }

    /// What to mind before a workload gets more pods, behind other advice; or nothing.
    fn room_in_quota(&self, workload: WorkloadRef<'_>) -> &'static str {
        if self.is_under_quota(workload) { "; its ResourceQuota needs room for them, and for one more" } else { "" }
    }

    /// How many pods to ask for so that one may go, and to guard them unless a budget does.
    pub fn several_advice(&self, workload: WorkloadRef<'_>) -> String {
        let is_guarded = self.budgets_of(workload).next().is_some();
        let guard = if is_guarded { "" } else { ", and guard them with a PodDisruptionBudget" };
        let room = self.room_in_quota(workload);
        let is_wary = self.strategy_of(workload) == StrategyKind::Recreate && self.may_have_one_ready(workload);
        let first = if is_wary || self.has_only_leader_ready(workload) || self.may_ask_for_lead(workload) {
            "; first make sure that pods which do not lead get Ready, too"
        } else if self.migrates(workload) {
            "; first make sure that only one migrates at a time"
        } else {
            ""
        };
        let pods = self.fewest_to_lose_one(workload);
        let takes_all = self.strategy_of(workload) == StrategyKind::Recreate
            || self.rollout_at(workload, pods).is_some_and(|numbers| numbers.available() == 0);
        let update = if takes_all { "; its strategy then has to keep one running" } else { "" };
        format!("{}{guard}{update}{room}{first}", at_least(self.replicas_of(workload).floor, pods))
    }

    /// How the only pod of a workload gets company.
    pub fn company_advice(&self, workload: WorkloadRef<'_>) -> String {
        let help = self.several_advice(workload);
        match self.may_run_twice(workload).obstacle() {
            None => help,
            Some(obstacle) => format!("{}, {help}", obstacle.condition()),
        }
    }
}

impl Of<'_, Budget> {
    /// Whether it selects pods of Strimzi's, whose Drain Cleaner needs a budget that blocks in its legacy mode.
    /// Source: <https://github.com/strimzi/drain-cleaner>
    pub fn is_for_strimzi(&self) -> bool {
        self.selector.iter().flat_map(Selector::wanted).any(|(key, _)| key.starts_with("strimzi.io/"))
    }
}

/// What to write for so many pods at all times.
fn at_least(floor: Floor<'_>, pods: i64) -> String {
    match floor {
        Floor::Autoscaler(autoscaler) => autoscaler.keep(pods).0,
        _ => format!("set `replicas: {pods}` or more"),
    }
}
