use crate::cluster::{Cluster, Obstacle};
use crate::finding::{Finding, Severity};
use crate::model::WorkloadKind;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(grace) = cluster.grace_of(workload) else { continue };
        let (Some(written), Some(span)) = (grace.written.filter(|written| *written <= 0), grace.span) else { continue };
        // An agent of its node's network hands over to the next one, which cannot start before it is gone.
        let is_agent = cluster.is_node_agent(workload) || cluster.is_network_plugin(workload);
        let meant = written == 0 && is_agent && cluster.exposure_of(workload).is_none();
        if meant || cluster.only_waits(workload) {
            continue;
        }
        let harm = if written == 0 {
            "makes every deletion a forced one: the Pod object is gone at once, and its processes get about a second"
        } else {
            "is read as 1 s: every deletion kills the process about a second later"
        };
        let finding = Finding::at(span, format!("a grace period of {written} {harm}"))
            .label("no graceful stop")
            .about(workload.subject());
        let needed = cluster.containers(workload).filter_map(|container| cluster.grace_beyond_default(container)).max();
        let mut finding = match needed {
            Some(needed) => finding
                .help(format!(
                    "write `terminationGracePeriodSeconds: {needed}` or more: the default is too short for it to stop"
                ))
                .repair(cluster.raise_grace(workload, needed.unsigned_abs()).map(|repair| repair.risky_if(true))),
            None => finding
                .help("remove the line (30 s is the default), or write `terminationGracePeriodSeconds: 30` or more")
                .repair(cluster.template_of(workload).and_then(|template| {
                    let spec = template.spec.block.as_ref()?.span;
                    let repair = Repair::safe("remove `terminationGracePeriodSeconds`");
                    // A StatefulSet waits for the old pod before it makes the new one, and an agent for its update.
                    let waited_for = workload.kind != WorkloadKind::Deployment || cluster.minds_a_slow_stop(workload);
                    let short = cluster.containers(workload).any(|container| cluster.is_ingress_controller(container));
                    Some(repair.risky_if(waited_for || short).remove(spec, &["terminationGracePeriodSeconds"]))
                })),
        };
        if cluster.containers(workload).any(|container| cluster.hook_may_cost_data(container)) {
            finding.help = finding.help.map(|help| format!("{help}; see first what its hook does when it has time"));
            finding.repair = None;
        }
        // 0 may be meant for what nobody calls, or only the API server, and for a tool of one pod. A StatefulSet's next pod may
        // start beside the one that is not yet gone, on its volume.
        let is_tool = cluster.replicas_of(workload).lowest == Some(1) && cluster.reliance_on(workload).is_none();
        let has_files = || cluster.obstacles(workload).iter().any(Obstacle::harms);
        let unseen = !workload.is_stateful() && cluster.exposure_of(workload).is_none()
            || is_tool && !(workload.is_stateful() && has_files())
            || cluster.serves_only_webhooks(workload);
        out.push(match workload.is_long_running() {
            // A Job has no clients, and most end by themselves.
            false => finding.severity(Severity::Info),
            true if written == 0 && unseen => finding.severity(Severity::Warning),
            true => finding,
        });
    }
}
