use std::time::Duration;

use crate::cluster::{Cluster, ContainerRef};
use crate::finding::{Finding, Severity};
use crate::words::seconds;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.containers_with_hooks() {
        let (Some(hook), Some(grace)) = (cluster.hook_of(container), cluster.grace_of(container.workload)) else {
            continue;
        };
        if hook.ineffective.is_some() || hook.duration.lower < grace.duration() {
            continue;
        }
        // Then the graceful stop begins in the hook, and not behind it.
        if hook.stops_within(grace.duration()) || cluster.begins_lame_duck(container) {
            continue;
        }
        let takes = hook.duration.lower;
        let does = if takes == Duration::MAX { "never ends".to_owned() } else { format!("takes {}", seconds(takes)) };
        let own = cluster.grace_after(container, takes.as_secs().try_into().unwrap_or(i64::MAX));
        // All containers of the pod have one grace period.
        let is_late =
            |it: &ContainerRef<'_>| cluster.hook_of(*it).is_some_and(|it| it.duration.lower >= grace.duration());
        let others = cluster.containers(container.workload).filter(is_late);
        let enough = others.filter_map(|it| cluster.grace_beyond_default(it)).fold(own, i64::max).unsigned_abs();
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!(
                "the preStop hook of container `{}` {does}, but the grace period ends after {} s: the process gets 2 s instead of a graceful stop",
                container.name(),
                grace.seconds
            ),
        )
        .label(does)
        .about(container.subject());
        finding = match grace.span {
            Some(span) => finding.because(span, format!("SIGKILL follows when these {} s are over", grace.seconds)),
            None => finding,
        };
        finding = if takes.as_secs() > 24 * 3600 {
            finding.help("let the hook end before the grace period does: SIGTERM comes only behind it")
        } else if cluster.outlives_its_client(container) {
            let or = if container.native { "" } else { "make it a native sidecar, or " };
            finding.help(format!("{or}shorten the delay: with a longer grace period the pod stays for all of it"))
        } else if let Some(shorter) = cluster.spot_advice(container.workload, enough) {
            finding.help(shorter)
        } else {
            let is_worker = cluster.worker_word(container).is_some()
                && cluster.hook_only_sleeps(container)
                && cluster.exposure_of(container.workload).is_none();
            let or = if is_worker { "remove the delay, during which it takes new jobs" } else { "shorten the delay" };
            // The delay is then waited out to its end.
            let repair = cluster.raise_grace(container.workload, enough);
            let and = if cluster.is_behind_shell(container) {
                "; and start the program by `exec`, or its shell keeps SIGTERM from it all the same"
            } else {
                ""
            };
            finding
                .help(format!("set `terminationGracePeriodSeconds: {enough}` in the pod's spec, or {or}{and}"))
                .repair(repair.map(|repair| repair.risky_if(cluster.minds_a_slow_stop(container.workload))))
        };
        // Who waits for ever and allows an hour wants the process to go on for all of that time. So does whoever
        // lets a proxy outlive the delay of its only client, or gives a drain exactly the time that there is.
        let is_for_drain = takes == grace.duration() && cluster.hook_begins_drain(container);
        let is_meant =
            takes == Duration::MAX && grace.seconds >= 3600 || is_for_drain || cluster.outlives_its_client(container);
        if is_meant || cluster.serves_through_grace(container) {
            finding = finding.severity(Severity::Info);
        }
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}
