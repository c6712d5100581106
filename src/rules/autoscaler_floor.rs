use crate::cluster::{Cluster, Purpose};
use crate::finding::{Finding, Severity};
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for autoscaler in cluster.autoscalers() {
        let Some(workload) = cluster.workload_of_autoscaler(autoscaler) else { continue };
        let (Some(exposure), Some(minimum)) = (cluster.exposure_of(workload), autoscaler.minimum()) else { continue };
        if minimum > 1
            || !cluster.decides(autoscaler)
            || cluster.buffers_requests(autoscaler)
            || cluster.has_running_peer(workload)
        {
            continue;
        }
        let (written, field) = autoscaler.minimum_field();
        let default = if written.is_none() && !autoscaler.goes_by_resources() {
            format!(", the default of `{field}`")
        } else {
            String::new()
        };
        let place = written
            .or_else(|| autoscaler.spec.as_ref().map(|spec| spec.key))
            .unwrap_or_else(|| autoscaler.object.title());
        let (mut help, mut repair) = autoscaler.keep(cluster.fewest_to_lose_one(workload));
        if let Some(obstacle) = cluster.may_run_twice(workload).obstacle() {
            (help, repair) = (format!("{}, {help}", obstacle.condition()), None);
        } else if cluster.has_to_share_a_node(workload) {
            help = format!("let it run on any node first, then {help}");
        } else if cluster.replicas_of(workload).declared < Some(2) {
            // An autoscaler that never had to add a pod proves nothing.
            help = format!("if several may run at once, {help}");
        }
        // No pod at night is a choice, and so is one pod for what is there to be tried, or has data of its own.
        if minimum == 0 && written.is_some()
            || cluster.purpose_of(workload.object) != Purpose::Use
            || cluster.keeps_data(workload)
        {
            repair = None;
        }
        if cluster.lacks_budget(workload) {
            help.push_str(", and guard its pods with a PodDisruptionBudget");
        }
        let when = cluster.what_stops_only_pod(workload);
        // As for any other update that stops the only pod first.
        let has_gap = minimum == 1 && cluster.replaces_in_place(workload);
        let severity = cluster.gap_severity(workload, 1).filter(|_| has_gap).unwrap_or(Severity::Info);
        let harm = match minimum {
            0 if autoscaler.goes_by_clock() => {
                help = format!("unless it is meant to be off then: {help}");
                format!("outside of its hours requests to {} fail", exposure.service.title())
            }
            0 => format!("after a quiet time requests to {} fail until a pod has started", exposure.service.title()),
            _ => format!("at low load {when} stops all requests to {}", exposure.service.title()),
        };
        out.push(
            Finding::at(
                place,
                format!(
                    "{} may leave {} {}{default}: {harm}",
                    autoscaler.title(),
                    workload.title(),
                    count(minimum, "replica")
                ),
            )
            .label(format!("{} at low load", count(minimum, "pod")))
            .because(workload.object.title(), "this is what it scales")
            .help(help)
            .repair(repair)
            .severity(severity)
            .about(workload.subject()),
        );
    }
}
