use crate::cluster::Cluster;
use crate::finding::Finding;
use crate::model::WorkloadKind;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        if !matches!(workload.kind, WorkloadKind::ReplicaSet | WorkloadKind::ReplicationController)
            || workload.is_versioned_by_spinnaker()
        {
            continue;
        }
        let is_alone = cluster.may_run_twice(workload).obstacle().is_some_and(|obstacle| obstacle.harms());
        let strategy = if is_alone { " and `strategy: {type: Recreate}`" } else { "" };
        // A Deployment takes a ReplicaSet over that has the labels of its pods itself, and no other kind.
        let old = match workload.kind {
            WorkloadKind::ReplicaSet if is_alone => "; delete the ReplicaSet first",
            WorkloadKind::ReplicaSet => "; then delete the ReplicaSet, if it keeps its pods",
            _ if is_alone => ", and its pods' labels as `selector.matchLabels`; delete the old controller first",
            _ => ", and its pods' labels as `selector.matchLabels`; then delete the old controller",
        };
        out.push(
            Finding::at(
                workload.object.kind.place(),
                format!("{} never updates its pods: a changed template holds for new ones only", workload.title()),
            )
            .label("no rolling update")
            .help(format!("write `kind: Deployment` with `apiVersion: apps/v1`{strategy}{old}"))
            .about(workload.subject()),
        );
    }
}
