use crate::cluster::{Cluster, WorkloadRef, whole_seconds};
use crate::finding::Finding;
use crate::words::seconds;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers().filter(|container| container.workload.is_long_running()) {
        let Some(stop) = cluster.stop_time(container) else { continue };
        let Some(grace) = cluster.grace_of(container.workload) else { continue };
        let ends = cluster.stops_after(container, &stop);
        let begins = ends.saturating_sub(stop.time);
        // A hook that takes all of it, and a grace period of 0 or less, are defects of their own.
        let fits = ends < grace.duration() || ends == grace.duration() && !stop.serves_on && !stop.saves_last;
        if fits || begins >= grace.duration() || grace.written.is_some_and(|written| written <= 0) {
            continue;
        }
        let left = grace.duration().saturating_sub(begins);
        let enough = cluster.grace_for(container, &stop);
        let place = if stop.elsewhere { grace.span.unwrap_or_else(|| container.title()) } else { stop.place };
        let (name, time, left) = (container.name(), seconds(stop.time), seconds(left));
        let message = if stop.serves_on {
            format!("container `{name}` is told to serve for {time} after SIGTERM, but is killed after {left}")
        } else {
            let unsaved =
                if stop.saves_last { ", before it has put unfinished jobs back into their queue" } else { "" };
            format!(
                "{} in container `{name}` may take {time} to finish its work, but is killed after {left}{unsaved}",
                stop.program
            )
        };
        let mut finding = Finding::at(place, message)
            .label(if stop.elsewhere { format!("{} s", grace.seconds) } else { seconds(stop.time) })
            .about(container.subject());
        let later = cluster.grace_once_delayed(container).filter(|more| more.unsigned_abs() > enough);
        let later = later.map_or(String::new(), |more| format!("; with a preStop delay it needs {more}"));
        finding = match cluster.leave_spot(container.workload, whole_seconds(ends)) {
            Some(elsewhere) => finding.help(format!("{elsewhere}; there set `terminationGracePeriodSeconds: {enough}`")),
            None if cluster.would_wait_out_grace(container.workload) => finding.help(format!(
                "first let SIGTERM reach the program, or the gap of each update lasts the whole grace period; then set `terminationGracePeriodSeconds: {enough}`"
            )),
            None if cluster.keeps_clients_waiting(container.workload) && !stop.serves_on => finding.help(format!(
                "let it take less time, or set `terminationGracePeriodSeconds: {enough}` if the gap of each update may last that long: the next pod waits for this one"
            )),
            None => finding
                .help(format!("set `terminationGracePeriodSeconds: {enough}`, or let it take less time{later}"))
                .repair(cluster.raise_grace(container.workload, enough)),
        };
        if stop.elsewhere {
            finding = finding.because(stop.place, format!("{} reads {} here", stop.program, seconds(stop.time)));
        } else if let Some(span) = grace.span {
            finding = finding.because(span, "the grace period is here");
        }
        if let Some(hook) = container.hook_place().filter(|_| !begins.is_zero()) {
            finding = finding.because(hook, format!("takes {} of the grace period first", seconds(begins)));
        }
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
    out.extend(cluster.workloads().filter(WorkloadRef::is_long_running).filter_map(|it| of_dapr(cluster, it)));
}

/// Its sidecar is in no manifest, and has no hook.
fn of_dapr(cluster: &Cluster, workload: WorkloadRef<'_>) -> Option<Finding> {
    let (time, place) = cluster.stop_time_of_dapr(workload)?;
    let grace = cluster.grace_of(workload).filter(|grace| grace.written.is_none_or(|written| written > 0))?.seconds;
    let enough = u64::from(time) + 5;
    let message =
        format!("Dapr in {} may take {time} s to finish its work, but is killed after {grace} s", workload.title());
    let finding = Finding::at(place, message)
        .label(format!("{time} s"))
        .help(format!("set `terminationGracePeriodSeconds: {enough}`, or let it take less time"))
        .repair(cluster.raise_grace(workload, enough));
    (grace < i64::from(time)).then(|| finding.about(workload.subject()))
}
