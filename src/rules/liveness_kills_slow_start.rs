use crate::cluster::Cluster;
use crate::finding::Finding;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers() {
        let (Some(liveness), Some(readiness), None) = (&container.liveness, &container.readiness, &container.startup)
        else {
            continue;
        };
        let killed = container.held_at_start().and_then(|held| liveness.gives_up_behind(held));
        let (Some(killed), Some(ready)) = (killed, readiness.starts_after()) else { continue };
        // Another command may succeed long before the server answers, and a file may come long after.
        let looks_aside = (liveness.runs_a_command() || readiness.asks_no_server())
            && !container.asks_the_same(liveness, readiness)
            || cluster.passes_early(container, liveness);
        if killed > ready || looks_aside || liveness.asks_less_than(readiness) || liveness.action.is_none() {
            continue;
        }
        let waits = readiness.initial_delay.place().unwrap_or_else(|| readiness.block.place());
        let period = liveness.seconds_between().unwrap_or(1).max(1);
        let failures = startup_failures(ready, period);
        let timeout = liveness.timeout.known().filter(|seconds| **seconds > 1);
        let timeout = timeout.map_or_default(|seconds| format!(" `timeoutSeconds: {seconds}`,"));
        out.push(
            Finding::at(
                liveness.block.place(),
                format!(
                    "container `{}` is killed when it does not answer {killed} s after its start, but nobody expects it to be ready before {ready} s",
                    container.name()
                ),
            )
            .label(format!("gives up after {killed} s"))
            .because(waits, format!("the readiness probe waits for {ready} s"))
            .help(format!(
                "add a `startupProbe` with the liveness probe's check,{timeout} `periodSeconds: {period}` and `failureThreshold: {failures}`"
            ))
            .about(container.subject()),
        );
    }
}

/// Twice the time that the readiness probe allows.
fn startup_failures(ready: i64, period: i64) -> i64 {
    ready.saturating_mul(2).saturating_add(period - 1) / period
}
