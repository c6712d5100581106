use crate::cluster::{Cluster, PortUser};
use crate::finding::Finding;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers() {
        let (Some(liveness), Some(readiness)) = (&container.liveness, &container.readiness) else { continue };
        let after = [liveness, readiness].map(|probe| probe.fails_unanswered_after());
        let [Some(restarts), Some(unready)] = after else { continue };
        if restarts > unready || !container.workload.is_long_running() || !container.asks_the_same(liveness, readiness)
        {
            continue;
        }
        if cluster.only_works_off(container.workload) && !cluster.is_exposed(container) {
            continue;
        }
        // A probe without its port never runs.
        if cluster.unknown_ports(container).iter().any(|it| it.user == PortUser::Liveness) {
            continue;
        }
        let enough = failures_for(unready.saturating_mul(3), liveness.seconds_between_unanswered().unwrap_or(1));
        let order = if restarts < unready { "before" } else { "when" };
        let finding = Finding::at(
            liveness.block.place(),
            format!(
                "under overload container `{}` is restarted after {restarts} s, {order} it would stop getting requests: both probes ask the same",
                container.name()
            ),
        )
        .label(format!("restarts after {restarts} s of failure"))
        .because(readiness.block.place(), format!("takes it out of service after {unready} s"))
        .about(container.subject());
        out.push(if unready >= LONG {
            // A process that hangs has to be restarted some time.
            finding.help("let the readinessProbe fail within a minute or so, and the livenessProbe later")
        } else {
            let set = format!("set `failureThreshold: {enough}`");
            let repair = Repair::risky(&set).set(liveness.block.span, &["failureThreshold"], enough);
            finding
                .help(format!("{set} in the livenessProbe, or let it ask for less than the readinessProbe"))
                .repair(repair)
        });
    }
}

/// From how many seconds on a readiness probe is too patient to be a measure: whoever has stretched it so waits for a slow
/// start.
const LONG: i64 = 120;

fn failures_for(window: i64, period: i64) -> i64 {
    let period = period.max(1);
    window.saturating_add(period - 1) / period
}
