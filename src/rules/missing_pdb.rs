use crate::cluster::{Cluster, Floor, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::words::{all_pods, count};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads().filter(WorkloadRef::is_replicated) {
        let exposure = cluster.exposure_of(workload);
        let replicas = cluster.replicas_of(workload);
        let Some(lowest) = replicas.lowest.filter(|lowest| *lowest >= 2) else { continue };
        // Without clients, of several that elect a leader only one has something to do.
        let are_members =
            || workload.is_stateful() && !cluster.elects_leader(workload) && !cluster.only_works_off(workload);
        if (exposure.is_none() && !are_members()) || !cluster.lacks_budget(workload) {
            continue;
        }
        // Whoever may let one member go stops the group with it, and where one is Ready a budget lets none go.
        let needs_all = cluster.quorum_of(workload).is_some_and(|quorum| quorum.needs_all());
        if needs_all || cluster.has_only_leader_ready(workload) {
            continue;
        }
        let (help, repair) = cluster.guard(workload);
        let takes = match cluster.only_node_of(workload) {
            Some((node, pods)) => format!("draining `{node}` takes {} at once", all_pods(pods)),
            None => format!("draining several nodes may take {} at once", all_pods(lowest)),
        };
        let mut finding = Finding::at(
            workload.replicas.place().unwrap_or_else(|| workload.head()),
            format!("no PodDisruptionBudget guards {}: {takes}", workload.title()),
        )
        .label(match workload.replicas.known() {
            Some(written) if *written != lowest => "its pods may be evicted together".to_owned(),
            _ => format!("{} that may be evicted together", count(lowest, "pod")),
        })
        .help(help)
        .repair(repair)
        .about(workload.subject());
        if let Floor::Autoscaler(autoscaler) = replicas.floor {
            finding = finding.because(autoscaler.object.title(), format!("the autoscaler keeps at least {lowest}"));
        }
        if let Some(exposure) = exposure {
            finding = finding.because(exposure.service.object.title(), "clients reach it here");
        }
        out.push(if cluster.has_budget_maker() { finding.severity(Severity::Info) } else { finding });
    }
}
