//! What to change: the repairs that several rules want, in terms of the fields of a manifest.

mod budgets;
mod claims;
pub(super) mod costly;
pub(super) mod delays;
mod dropped;
pub(super) mod evictions;
mod exec;
mod mended;
pub(super) mod readiness;
mod room;
pub(super) mod selector;
mod stalls;
pub(super) mod updates;
mod whole;
pub(super) mod woken;

use super::relations::release::all_last;
use std::time::Duration;

use crate::cluster::numbers::sibling::is_for_work;
use crate::cluster::platform::alone::is_manager;
use crate::cluster::{Cluster, ContainerRef, Feature, Of, StrategyKind, WorkloadRef, whole_seconds};
use crate::model::{
    Action, Amount, Autoscaler, AutoscalerKind, Expression, Field, Operator, Selector, Spanned, Storage, WorkloadKind,
};
use crate::repair::{Repair, Value};
use crate::source::Span;

/// The field of the grace period.
pub(crate) const GRACE: &str = "terminationGracePeriodSeconds";

/// Whether that field stands at a place of a text.
pub(crate) fn is_grace(text: &str, place: Span) -> bool {
    text.get(place.start as usize..).is_some_and(|rest| rest.starts_with(GRACE))
}

impl Cluster<'_> {
    /// A longer grace period. Safe, except where it would not be granted, or no pod takes new work for minutes.
    pub fn raise_grace(&self, workload: WorkloadRef<'_>, seconds: u64) -> Option<Repair> {
        const MINUTES: i64 = 2 * 60;
        let seconds = i64::try_from(seconds).ok()?;
        let halts = seconds > MINUTES && self.strategy_of(workload) == StrategyKind::Recreate;
        self.with_grace(Repair::safe(format!("set `{GRACE}: {seconds}`")).risky_if(halts), workload, seconds)
    }

    /// A preStop delay for a container that has no hook, and the grace period that it needs.
    pub fn add_delay(&self, container: ContainerRef<'_>, delay: i64) -> Option<Repair> {
        if self.has_hook(container) || self.may_be_deposed(container) || self.suffers_from_delay(container.workload) {
            return None;
        }
        // A proxy that outlasts its application answers with errors. One that clients reach, too, has a fix of its own, which
        // comes first.
        if self.application_behind(container).is_some_and(|it| self.is_exposed(it) && self.stops_too_early(it)) {
            return None;
        }
        // A member hands over what it leads at SIGTERM, and may lose its name in DNS when it is deleted.
        let workload = container.workload;
        let may_lead = workload.is_stateful() && (workload.claim_templates > 0 || self.store_of(workload).is_some());
        let repair = Repair::safe(format!("add a preStop delay of {delay} s"))
            .risky_if(may_lead || self.minds_a_slow_stop(workload));
        self.with_enough_grace(self.let_wait(repair, container, delay)?, container, delay)
    }

    /// Whether it may cost something that an old pod stays longer: all have to be gone before an update goes on, or the new one
    /// has its files meanwhile, or does its work.
    pub fn minds_a_slow_stop(&self, workload: WorkloadRef<'_>) -> bool {
        self.suffers_from_delay(workload)
            || workload.is_stateful() && self.is_never_two(workload)
            || self.overlaps_at_work(workload)
            || self.may_await_its_room(workload)
            || workload.strategy.kind.is_unknown()
    }

    /// Whether clients may go unanswered for as long as an old pod takes to stop: the next one waits for its end, or for its
    /// port on the node.
    pub fn keeps_clients_waiting(&self, workload: WorkloadRef<'_>) -> bool {
        let has_to_wait = || self.is_unserved_while_stopping(workload) || self.listens_on_node(workload);
        self.is_reached_by_node(workload) && self.containers(workload).any(|it| it.ports.iter().any(is_for_work))
            || self.exposure_of(workload).is_some() && has_to_wait()
    }

    /// Whether they do so for all of its grace period, as a container never hears that it is to stop.
    pub fn would_wait_out_grace(&self, workload: WorkloadRef<'_>) -> bool {
        self.keeps_clients_waiting(workload) && self.containers(workload).any(|it| self.ignores_stop_signal(it))
    }

    /// Whether that may be an outage: the gap of each update gets longer, or the new pod finds its files locked, or its work done twice.
    fn suffers_from_delay(&self, workload: WorkloadRef<'_>) -> bool {
        self.strategy_of(workload) == StrategyKind::Recreate
            || self.overlaps_on_files(workload)
            || self.hands_over_work(workload)
    }

    /// A first delay, at least as long as another delay.
    pub fn add_delay_for(&self, container: ContainerRef<'_>, least: Duration) -> Option<Repair> {
        self.add_delay(container, self.thresholds.recommended_delay.max(whole_seconds(least)))
    }

    /// A new hook, or a longer delay where the hook does nothing but wait.
    pub fn lengthen_delay(&self, container: ContainerRef<'_>, delay: i64) -> Option<Repair> {
        if !self.has_hook(container) {
            return self.add_delay(container, delay);
        }
        if self.suffers_from_delay(container.workload) {
            return None;
        }
        let repair = Repair::safe(format!("raise the preStop delay to {delay} s"))
            .risky_if(self.minds_a_slow_stop(container.workload));
        self.with_enough_grace(self.let_wait(repair, container, delay)?, container, delay)
    }

    /// A repair by which a container waits as well: by a new hook, or by a longer one where it does nothing else.
    fn let_wait(&self, repair: Repair, container: ContainerRef<'_>, delay: i64) -> Option<Repair> {
        match container.pre_stop() {
            None if self.has_hook(container) || self.has_misplaced_field(container) || self.has_hook_maker() => None,
            None => {
                let native = self.may_sleep(container);
                let action = if native { sleep(delay) } else { exec(self.wait_command(container, delay)) };
                // Whether the image has a `sleep` is often only known to those who built it.
                let repair = repair.risky_if(!native).set(container.span, &["lifecycle", "preStop"], action);
                (native || !self.lacks_sleep(container) && !is_manager(container.container)).then_some(repair)
            }
            Some(Action::Sleep { seconds }) if self.has(Feature::NativeSleep) => {
                Some(repair.set(seconds.set()?.span, &[], delay))
            }
            Some(Action::Exec { command }) => {
                let (index, word) = lengthened(&self.hook_words(container), delay)?;
                Some(repair.splice(command.span, index..index + 1, vec![word.into()]))
            }
            Some(_) => None,
        }
    }

    /// The kubelet's own sleep in place of a hook that cannot run, by the name of its handler.
    pub fn sleep_in_place_of(&self, container: ContainerRef<'_>, handler: &str, meant: Duration) -> Option<Repair> {
        let delay = Some(whole_seconds(meant)).filter(|delay| *delay > 0 && self.may_sleep(container))?;
        let hook = container.lifecycle.as_ref()?.pre_stop.as_ref()?;
        let seconds = Value::map([("seconds", delay.into())]);
        let repair = Repair::safe(format!("let the kubelet wait {delay} s"))
            .risky_if(!self.hook_only_sleeps(container) || self.minds_a_slow_stop(container.workload))
            .replace(hook.block.span, &[handler], "sleep", seconds);
        self.with_enough_grace(repair, container, delay)
    }

    /// A command that waits, in place of a native sleep.
    pub fn exec_in_place_of_sleep(&self, container: ContainerRef<'_>, delay: i64) -> Option<Repair> {
        let hook = container.lifecycle.as_ref()?.pre_stop.as_ref().filter(|_| !self.lacks_sleep(container))?;
        let words = self.wait_command(container, delay);
        let program = words.first().map_or("sleep", String::as_str);
        let repair = Repair::risky(format!("run `{program}` in the container"));
        Some(repair.replace(hook.block.span, &["sleep"], "exec", command(words)))
    }

    /// Other words in place of some of a container's preStop command.
    pub fn rewrite_hook(
        &self,
        repair: Repair,
        container: ContainerRef<'_>,
        words: std::ops::Range<usize>,
        by: Vec<Value>,
    ) -> Option<Repair> {
        let Some(Action::Exec { command }) = container.pre_stop() else { return None };
        (self.ineffective(container).is_none() || !self.hook_may_cost_data(container))
            .then(|| repair.splice(command.span, words, by))
    }

    /// Whether a hook does more than to sleep in a pod with data: it may leave its cluster, or tidy up. No fix lets such a one run
    /// for the first time.
    pub fn hook_may_cost_data(&self, container: ContainerRef<'_>) -> bool {
        !self.hook_only_sleeps(container) && self.has_data(container.workload)
    }

    fn has_data(&self, workload: WorkloadRef<'_>) -> bool {
        let mut volumes = self.template_of(workload).into_iter().flat_map(|template| &template.spec.volumes);
        self.keeps_data(workload)
            || volumes.any(|it| matches!(it.storage, Storage::Claim | Storage::Disk | Storage::Other))
    }

    /// A repair that leaves time after a delay also where a probe has the container stopped, and has a grace period of its
    /// own for that.
    fn with_grace_of_probes(&self, repair: Repair, container: ContainerRef<'_>, delay: i64) -> Repair {
        let probes = [&container.container.liveness, &container.container.startup].into_iter().flatten();
        let graces = probes.filter_map(|probe| probe.grace_period.set());
        let short = graces.filter(|grace| grace.value > 0 && grace.value <= delay);
        let enough = self.grace_after(container, delay);
        short.fold(repair, |repair, grace| set_here(repair, grace, enough))
    }

    /// A repair that makes a container wait, with a grace period that leaves the process time after the delay. The
    /// siblings that it may need wait with it.
    fn with_enough_grace(&self, repair: Repair, container: ContainerRef<'_>, delay: i64) -> Option<Repair> {
        let workload = container.workload;
        if self.cut_short_on_spot(container, delay).is_some() || self.leave_spot(workload, delay).is_some() {
            return None;
        }
        let repair = self.with_grace_of_probes(repair, container, delay);
        let repair = self.with_company(repair, container, delay)?;
        self.grace_of(workload)?;
        match self.short_grace(container, delay) {
            Some(enough) => self.with_grace(repair, workload, enough),
            None => Some(repair),
        }
    }

    /// A repair that makes a container wait, and the others of its pod with it. One that is to stop later has to go on doing so.
    fn with_company(&self, repair: Repair, container: ContainerRef<'_>, delay: i64) -> Option<Repair> {
        let may_be_missed = self.doubtful_siblings(container).next().is_some();
        let repair = repair.risky_if(may_be_missed || self.has_sibling_stopped_before(container, delay));
        let mut repair = self.with_proxy(repair, container, delay);
        for sibling in self.gone_before(container, Duration::from_secs(delay.unsigned_abs())) {
            repair = match self.let_wait(repair.clone(), sibling, delay) {
                Some(both) => both,
                None => repair.risky_if(true),
            };
        }
        let notice = self.spot_of(container.workload).map_or(i64::MAX, |spot| spot.notice);
        self.caught_up(container, delay)
            .try_fold(repair, |repair, (sibling, due)| self.let_wait(repair, sibling, due).filter(|_| due < notice))
    }

    /// The siblings that have to wait longer once a container waits for so long, each with its delay.
    fn waiting_with<'c>(
        &'c self,
        container: ContainerRef<'c>,
        delay: i64,
    ) -> impl Iterator<Item = (ContainerRef<'c>, i64)> {
        let early = self.gone_before(container, Duration::from_secs(delay.unsigned_abs()));
        early.map(move |sibling| (sibling, delay)).chain(self.caught_up(container, delay))
    }

    /// A repair, with a grace period. A spot node does not wait for a longer one, nor does Cluster Autoscaler; the
    /// next pod may have to.
    fn with_grace(&self, repair: Repair, workload: WorkloadRef<'_>, seconds: i64) -> Option<Repair> {
        let spec = self.template_of(workload)?.spec.block.as_ref()?.span;
        if self.would_wait_out_grace(workload) {
            return None;
        }
        let cut_off = self.spot_of(workload).is_some_and(|spot| spot.notice < seconds);
        let too_long = seconds > self.thresholds.autoscaler_grace_limit;
        Some(repair.risky_if(cut_off || too_long || self.keeps_clients_waiting(workload)).set(spec, &[GRACE], seconds))
    }
}

impl Of<'_, Autoscaler> {
    /// How it would leave some replicas at low load, two or more: in words, and as a change where no other bound is in
    /// the way.
    pub fn keep(&self, least: i64) -> (String, Option<Repair>) {
        let (field, max) = match self.kind {
            AutoscalerKind::Horizontal => ("minReplicas", "maxReplicas"),
            AutoscalerKind::ScaledObject => ("minReplicaCount", "maxReplicaCount"),
            AutoscalerKind::HttpScaledObject => return (format!("set `replicas.min: {least}` or more"), None),
        };
        let Some(spec) = self.spec.as_ref().map(|spec| spec.span) else {
            return (format!("set `{field}: {least}` or more"), None);
        };
        if let Some(most) = self.max.known().filter(|most| **most < least) {
            return (format!("raise `{max}`, which is {most}, and set `{field}: {least}` or more"), None);
        }
        let low = !self.min.is_unknown() && self.min.known().is_none_or(|min| *min < least);
        let raise = format!("set `{field}: {least}`");
        // KEDA wants fewer idle replicas than the minimum, or no such number.
        let idle = "remove `idleReplicaCount`";
        if self.idle.is_absent() {
            (format!("{raise} or more"), Some(Repair::risky(raise).set(spec, &[field], least)))
        } else if low {
            let both = format!("{idle}, and {raise}");
            let repair = Repair::risky(both.as_str()).remove(spec, &["idleReplicaCount"]).set(spec, &[field], least);
            (format!("{both} or more"), Some(repair))
        } else {
            (idle.to_owned(), Some(Repair::risky(idle).remove(spec, &["idleReplicaCount"])))
        }
    }
}

impl WorkloadRef<'_> {
    /// A repair that sets numbers of the rolling update, where the kind keeps them; `None` where they do not count.
    pub fn set_rolling(&self, repair: Repair, numbers: &[(&str, impl Into<Value> + Clone)]) -> Option<Repair> {
        if self.routes_canary() {
            return None;
        }
        let numbers = Value::map(numbers.iter().map(|(key, value)| (*key, value.clone().into())));
        if let Some(rolling) = &self.strategy.rolling {
            return Some(repair.set(rolling.block.span, &[], numbers));
        }
        let strategy = match self.kind {
            WorkloadKind::Deployment => "strategy",
            WorkloadKind::StatefulSet | WorkloadKind::DaemonSet => "updateStrategy",
            _ => return None,
        };
        Some(repair.set(self.spec.as_ref()?.span, &[strategy, "rollingUpdate"], numbers))
    }

    /// The numbers by which a DaemonSet starts the new pod of a node first, on as many nodes at once as now; in words, too.
    pub fn start_new_first(&self, repair: Repair) -> (String, Option<Repair>) {
        let pace = self.strategy.rolling.as_ref().and_then(|rolling| rolling.max_unavailable.known());
        self.trade(repair, pace.unwrap_or(&Amount::Count(1)), &Amount::Count(0))
    }

    /// The same, for one that stops the old pod first.
    pub fn stop_old_first(&self, repair: Repair) -> (String, Option<Repair>) {
        let pace = self.strategy.rolling.as_ref().and_then(|rolling| rolling.max_surge.known());
        // As many as may be started at once may be all that there are.
        let pace = pace.filter(|pace| matches!(pace, Amount::Percent(..=25)));
        self.trade(repair, &Amount::Count(0), pace.unwrap_or(&Amount::Count(1)))
    }

    fn trade(&self, repair: Repair, surge: &Amount, unavailable: &Amount) -> (String, Option<Repair>) {
        let value = |amount: &Amount| match amount {
            Amount::Count(count) => Value::from(*count),
            Amount::Percent(_) | Amount::Text(_) => Value::from(amount.to_string()),
        };
        let numbers = [("maxSurge", value(surge)), ("maxUnavailable", value(unavailable))];
        let words = format!("`maxSurge: {surge}` and `maxUnavailable: {unavailable}`");
        (words, self.set_rolling(repair, &numbers))
    }

    /// A repair that sets a field of `spec`; `None` where a kustomization does, which would win.
    pub fn set_in_spec(&self, repair: Repair, key: &str, value: impl Into<Value>) -> Option<Repair> {
        Some(repair.set(self.spec_that_holds(key)?, &[key], value))
    }

    /// A repair that removes a field of `spec`; `None` where a kustomization sets it again.
    pub fn remove_from_spec(&self, repair: Repair, key: &str) -> Option<Repair> {
        Some(repair.remove(self.spec_that_holds(key)?, &[key]))
    }

    fn spec_that_holds(&self, key: &str) -> Option<Span> {
        let spec = self.spec.as_ref()?.span;
        let elsewhere = key == "replicas" && self.replicas.place().is_some_and(|place| place.source != spec.source);
        (!elsewhere).then_some(spec)
    }

    /// The labels that the workload itself selects its pods by, if they are known.
    pub fn own_labels(&self) -> Option<Value> {
        plain_labels(self.body.selector.as_ref()?)
    }

    /// The same, unless one changes with every release: a copy of that would soon select nothing.
    pub(crate) fn lasting_own_labels(&self) -> Option<Value> {
        let labels = &self.body.selector.as_ref()?.labels;
        self.own_labels().filter(|_| all_last(labels))
    }
}

/// One of `matchExpressions` that asks for a certain value; `None` where it does not list those that it wants.
pub fn allow(repair: Repair, expression: &Expression, value: &str) -> Option<Repair> {
    let lists = expression.operator.known() == Some(&Operator::In);
    lists.then(|| repair.set(expression.place.span, &["values"], Value::List(vec![value.into()])))
}

/// A number in quotes without them.
pub fn unquoted(field: &str, value: Span, text: &str) -> Option<Repair> {
    let number: i64 = text.trim().parse().ok()?;
    Some(Repair::safe(format!("write `{field}: {number}`")).set(value, &[], number))
}

/// The number that a mapping or a field holds.
pub fn set_here<T>(repair: Repair, field: &Spanned<T>, value: impl Into<Value>) -> Repair {
    repair.set(field.span, &[], value)
}

fn plain_labels(selector: &Selector) -> Option<Value> {
    let labels = &selector.labels;
    if labels.incomplete || labels.entries.is_empty() || !selector.expressions.is_empty() {
        return None;
    }
    let pair = |label: &crate::model::Label| Some((label.key.clone(), Value::from(label.value.known()?.as_str())));
    labels.entries.iter().map(pair).collect::<Option<_>>().map(Value::Map)
}

fn sleep(delay: i64) -> Value {
    Value::map([("sleep", Value::map([("seconds", delay.into())]))])
}

fn exec(words: Vec<String>) -> Value {
    Value::map([("exec", command(words))])
}

fn command(words: Vec<String>) -> Value {
    Value::map([("command", Value::List(words.into_iter().map(Value::from).collect()))])
}

/// Of a command that only sleeps, alone or as a shell's whole script, the word to change and what it becomes.
fn lengthened(words: &[&str], delay: i64) -> Option<(usize, String)> {
    let is_sleep = |word: &str| word.rsplit('/').next() == Some("sleep");
    let is_number = |word: &str| !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit());
    match words {
        [program, number] if is_sleep(program) && is_number(number) => Some((1, delay.to_string())),
        [_, "-c", script] => {
            let (program, number) = script.trim().split_once(' ')?;
            (is_sleep(program) && is_number(number.trim())).then(|| (2, format!("{program} {delay}")))
        }
        _ => None,
    }
}

impl<T> Field<T> {
    /// Where the value alone is written, if it is known.
    pub fn value_place(&self) -> Option<Span> {
        self.set().map(|value| value.span)
    }
}
