//! What a hook does once a mistake in how it is written is mended, and what else it needs then.

use std::time::Duration;

use super::GRACE;
use crate::cluster::{Cluster, ContainerRef, whole_seconds};
use crate::hook::{Hook, Ineffective, behind_delay};
use crate::repair::Repair;

impl Cluster<'_> {
    /// A step by which a hook comes to run as it was meant, with what it needs then: in words, and as a change.
    pub fn mend_hook(
        &self,
        container: ContainerRef<'_>,
        step: String,
        repair: Option<Repair>,
    ) -> (String, Option<Repair>) {
        let runs_more = matches!(
            self.ineffective(container),
            Some(Ineffective::ShellSyntaxWithoutShell { .. } | Ineffective::SplitScript { .. })
        );
        let step = if runs_more && self.hook_may_cost_data(container) {
            format!("if all of it may run at every stop without harm to the pod's data, {step}")
        } else {
            step
        };
        let Some((words, meant)) = self.ineffective(container).and_then(|why| self.meant_hook(container, why)) else {
            return (step, repair);
        };
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let stops_early = meant.stops.is_some() && meant.delay.upper.is_some();
        if stops_early && self.native_sidecars(container.workload).any(|it| it.index == container.index) {
            return (
                "remove the hook: once it runs, it stops the sidecar before the containers that need it".to_owned(),
                None,
            );
        }
        let delay = meant.finite_delay();
        if self.lacks_sleep(container)
            && self.hook_only_sleeps(container)
            && !delay.is_zero()
            && let Some(advice) = self.sleep_instead(container, delay)
        {
            return (
                format!("its image has no `sleep`, so {advice}"),
                self.sleep_in_place_of(container, "exec", delay),
            );
        }
        if words.first() == Some(&"sh") && self.lacks_sh(container) {
            return (
                "its image has no shell: call one program that it has, or take a variant with `sh`".to_owned(),
                None,
            );
        }
        let due = self.due_delay(container);
        if self.would_refuse_requests(container, &meant)
            && let Some(command) = behind_delay(&words, due)
        {
            let step = format!("let it wait before it stops the server: `{command}`");
            return self.with_time_for_hook(container, due, step, None);
        }
        if meant.delay.lower.is_zero() && meant.delay.upper.is_none() && self.hook_only_sleeps(container) {
            let help = format!("{step}, and make sure that the grace period is longer than its sleep");
            return (help, repair.map(|repair| repair.risky_if(true)));
        }
        self.with_time_for_hook(container, whole_seconds(delay), step, repair)
    }

    fn would_refuse_requests(&self, container: ContainerRef<'_>, hook: &Hook) -> bool {
        hook.stops.is_some()
            && hook.delay.upper == Some(Duration::ZERO)
            && self.is_exposed(container)
            && !self.stands_alone(container.workload)
            && !self.serves_as_member(container)
            && !self.lacks_sleep(container)
    }

    fn with_time_for_hook(
        &self,
        container: ContainerRef<'_>,
        delay: i64,
        step: String,
        repair: Option<Repair>,
    ) -> (String, Option<Repair>) {
        if delay <= 0 {
            return (step, repair);
        }
        let step = self.with_siblings(step, container, delay);
        let repair = repair.map(|repair| repair.risky_if(self.minds_a_slow_stop(container.workload)));
        let with_company = |repair: Option<Repair>| self.with_company(repair?, container, delay);
        let Some(enough) = self.short_grace(container, delay) else { return (step, with_company(repair)) };
        let (raise, workload) = (format!("set `{GRACE}: {enough}`"), container.workload);
        if let Some(left @ 1..) = self.grace_of(workload).map(|grace| grace.seconds.saturating_sub(delay))
            && self.caught_up(container, delay).next().is_none()
            && self.usual_stop_time(container).is_none()
        {
            return (
                format!("{step}; if the program needs more than the {left} s that this leaves, {raise}"),
                with_company(repair),
            );
        }
        let repair = repair.filter(|_| !self.minds_a_slow_stop(workload));
        (format!("{step}, and {raise}"), repair.and_then(|repair| self.with_enough_grace(repair, container, delay)))
    }
}
