use std::time::Duration;

use crate::cluster::{Cluster, ContainerRef, LEAST_STOP_SECONDS, WorkloadRef, whole_seconds};
use crate::finding::{Finding, Severity};
use crate::words::seconds;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads().filter(|workload| !cluster.only_waits(*workload)) {
        let Some(grace) = cluster.grace_of(workload).filter(|grace| grace.written.is_none_or(|written| written > 0))
        else {
            continue;
        };
        let Some((container, delay)) = longest_delay(cluster, workload) else { continue };
        let left = grace.duration().saturating_sub(delay);
        let least = Duration::from_secs(cluster.thresholds().minimum_drain.unsigned_abs());
        if left.is_zero() || left >= least {
            continue;
        }
        let spent = if delay.is_zero() {
            format!("a grace period of {} s", grace.seconds)
        } else {
            format!("a preStop delay of {} in a grace period of {} s", seconds(delay), grace.seconds)
        };
        // What the program itself waits begins after the hook.
        let waits = delay.saturating_add(cluster.stays_for(container).unwrap_or_default());
        // The delay that it lacks has to fit in, too.
        let is_early =
            cluster.is_exposed(container) && !cluster.has_hook(container) && cluster.stops_too_early(container);
        let waits = whole_seconds(waits).max(if is_early { cluster.due_delay(container) } else { 0 });
        let enough = waits.saturating_add(cluster.thresholds().recommended_drain).unsigned_abs();
        let hook = container.hook_place();
        let granted = Duration::from_secs(LEAST_STOP_SECONDS.unsigned_abs());
        let is_least = left < granted;
        let left = seconds(left.max(granted));
        let label = match (is_least, delay.is_zero()) {
            (true, _) => format!("{left}, the least that the kubelet gives"),
            (false, true) => format!("{left} in all"),
            (false, false) => format!("{left} left after the delay"),
        };
        let mut finding = Finding::at(
            grace.span.or(hook).unwrap_or_else(|| container.title()),
            format!("{spent} leaves container `{}` {left} to finish its requests", container.name()),
        )
        .label(label)
        .about(container.subject());
        finding = match cluster.spot_advice(workload, enough).filter(|_| !delay.is_zero()) {
            Some(shorter) => finding.help(shorter),
            None if delay.is_zero() && cluster.keeps_clients_waiting(workload) => finding.help(format!(
                "if it stops on SIGTERM, set `terminationGracePeriodSeconds: {enough}`; else the gap of each update lasts that long, as the next pod waits for this one"
            )),
            None => finding
                .help(format!("set `terminationGracePeriodSeconds: {enough}`"))
                .repair(cluster.raise_grace(workload, enough)),
        };
        if let (Some(_), Some(hook)) = (grace.span, hook.filter(|_| !delay.is_zero())) {
            finding = finding.because(hook, format!("takes {} of it", seconds(delay)));
        }
        // Then they are finished during the delay.
        if delay >= least
            && cluster.hook_begins_drain(container)
            && cluster.hook_of(container).is_some_and(|it| it.stops.is_none())
        {
            finding = finding.severity(Severity::Info);
        }
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}

/// The container that waits longest before it is told to stop, among those with a hook and those that clients reach.
fn longest_delay<'c>(cluster: &'c Cluster, workload: WorkloadRef<'c>) -> Option<(ContainerRef<'c>, Duration)> {
    let candidates =
        cluster.containers(workload).filter(|it| !cluster.outlives_its_client(*it)).filter_map(|container| {
            let hook = cluster.hook_of(container).filter(|hook| hook.ineffective.is_none());
            // Once the hook has stopped the server, it finishes its requests while the hook goes on.
            let waits = hook.map_or(Duration::ZERO, |hook| hook.delay.lower);
            // Agents leave their node at once on purpose, and have a hook to tidy it up: those of Cilium get 1 s for it.
            let is_agent = cluster.is_node_agent(workload)
                || workload.is_per_node() && container.ports.is_empty() && !cluster.is_exposed(container);
            let may_have_requests = !is_agent && (cluster.has_hook(container) || cluster.is_exposed(container));
            (!waits.is_zero() || may_have_requests).then_some((container, waits))
        });
    candidates.max_by_key(|(container, waits)| (*waits, std::cmp::Reverse(container.index)))
}
