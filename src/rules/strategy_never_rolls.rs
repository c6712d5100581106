use crate::cluster::{Cluster, Obstacle, after_saving};
use crate::finding::Finding;
use crate::model::WorkloadKind;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        if !matches!(workload.kind, WorkloadKind::ReplicaSet | WorkloadKind::ReplicationController)
            || workload.is_versioned_by_spinnaker()
        {
            continue;
        }
        let obstacle = cluster.may_run_twice(workload).obstacle();
        let is_alone = obstacle.as_ref().is_some_and(Obstacle::harms);
        let needs_room =
            obstacle.as_ref().is_some_and(Obstacle::is_of_each_pod) || cluster.keeps_apart(workload).is_some();
        let strategy = match (is_alone, needs_room) {
            (true, _) => " and `strategy: {type: Recreate}`",
            (false, true) => " and `strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}`",
            (false, false) => "",
        };
        // A Deployment takes a ReplicaSet over that has the labels of its pods itself, and no other kind.
        let (selector, old, unless) = match workload.kind {
            WorkloadKind::ReplicaSet => ("", "the ReplicaSet", ", if it keeps its pods"),
            _ => (", and its pods' labels as `selector.matchLabels`", "the old controller", ""),
        };
        let then = match (is_alone, needs_room) {
            (true, _) => format!("delete {old} first"),
            (false, true) => format!("then scale {old} down one by one{unless}: the new ones wait for their places"),
            (false, false) => format!("once the new pods are Ready, delete {old}{unless}"),
        };
        let scaled = cluster.autoscalers_of(workload).next().map_or("", |_| ", and both in its autoscaler's target");
        let step = format!("write `kind: Deployment` with `apiVersion: apps/v1`{scaled}{strategy}{selector}; {then}");
        out.push(
            Finding::at(
                workload.object.kind.place(),
                format!("{} never updates its pods: a changed template holds for new ones only", workload.title()),
            )
            .label("no rolling update")
            .help(if cluster.store_in_pod(workload).is_some() { after_saving(&step) } else { step })
            .about(workload.subject()),
        );
    }
}
