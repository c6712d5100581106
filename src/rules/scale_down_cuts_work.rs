use crate::cluster::{Cluster, ContainerRef, DEFAULT_GRACE_PERIOD, Grace, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::Action;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads().filter(WorkloadRef::is_replicated) {
        let Some((autoscaler, trigger)) = cluster.queue_of(workload) else { continue };
        // Where pods go in the middle of their work at every turn, to write the default or less, or to sleep, changes nothing.
        let is_usual = trigger.ignores_work.is_some();
        let is_unchosen =
            |grace: &Grace| grace.written.is_none_or(|written| is_usual && written <= DEFAULT_GRACE_PERIOD);
        let Some(grace) = cluster.grace_of(workload).filter(is_unchosen) else { continue };
        let only_sleeps = |container: ContainerRef<'_>| match container.pre_stop() {
            Some(Action::Exec { .. }) => cluster.hook_only_sleeps(container),
            other => matches!(other, Some(Action::Sleep { .. })),
        };
        if cluster.containers(workload).any(|it| cluster.has_hook(it) && !(is_usual && only_sleeps(it))) {
            continue;
        }
        let title = workload.title();
        let given = format!("gives each {} s to finish its message", grace.seconds);
        let finding = match &trigger.ignores_work {
            Some(place) => Finding::at(
                place.place(),
                format!("{} does not count messages that are worked on: it removes pods of {title} while they work, and {given}", autoscaler.title()),
            )
            .label("only waiting messages count")
            .help("remove the line, and set `terminationGracePeriodSeconds` to the time of the longest message")
            .because(workload.object.title(), "works on the messages")
            .severity(Severity::Warning),
            None => Finding::at(
                workload.object.title(),
                format!("{} removes pods of {title} while they work, and {given}", autoscaler.title()),
            )
            .label("no terminationGracePeriodSeconds")
            .help("set `terminationGracePeriodSeconds` to the time of the longest message, or let a ScaledJob do the work")
            .because(trigger.place.span, "scales by the length of a queue"),
        };
        out.push(finding.about(workload.subject()));
    }
}
