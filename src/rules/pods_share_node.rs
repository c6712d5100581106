use crate::cluster::Cluster;
use crate::finding::Finding;
use crate::words::{all_pods, kubectl, resource};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for (workload, exposure) in cluster.exposed_workloads() {
        let Some((node, pods)) = cluster.only_node_of(workload) else { continue };
        if cluster.has_to_share_a_node(workload) {
            continue;
        }
        let (kubectl, resource) = (kubectl(workload.object), resource(workload.object));
        out.push(
            Finding::at(
                workload.object.title(),
                format!(
                    "{} of {} run on `{node}`: when that is lost, nothing answers {}",
                    all_pods(pods),
                    workload.title(),
                    exposure.service.title()
                ),
            )
            .label("one node for all")
            .because(exposure.service.object.title(), "clients reach it here")
            .help(format!(
                "restart it: the scheduler prefers nodes without a pod of it\n  {kubectl} rollout restart {resource}"
            ))
            .about(workload.subject()),
        );
    }
}
