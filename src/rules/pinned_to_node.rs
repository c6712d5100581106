use crate::cluster::{Cluster, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::WorkloadKind;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let moves = workload.is_long_running() && !workload.is_per_node() && workload.kind != WorkloadKind::Pod;
        if !moves || cluster.is_written_by_program(workload) || cluster.replicas_of(workload).lowest == Some(0) {
            continue;
        }
        let Some(pin) = cluster.pin_of(workload) else { continue };
        let Some(node) = pin.node.filter(|node| !node.is_empty()) else { continue };
        let title = workload.title();
        let message = if pin.bypasses_scheduler {
            format!(
                "{title} runs on node `{node}` past the scheduler: what replaces a pod while it is drained starts there as well, and ends with it"
            )
        } else {
            format!("{title} runs on node `{node}` only: while it is drained or lost, no pod of it runs anywhere")
        };
        let need = cluster.need_of_node(workload);
        let help = advice(cluster, workload, pin.bypasses_scheduler.then_some(node));
        let finding = Finding::at(pin.place, message).label("one node by name").help(help).about(workload.subject());
        let is_meant = need.is_some() || !pin.bypasses_scheduler && cluster.has_node_local_claim(workload);
        out.push(match (pin.bypasses_scheduler, is_meant) {
            (true, false) if cluster.reliance_on(workload).is_some() => finding,
            (true, _) | (false, false) => finding.severity(Severity::Warning),
            (false, true) => finding.severity(Severity::Info),
        });
    }
}

/// `forced` is the node of a `nodeName`.
fn advice(cluster: &Cluster, workload: WorkloadRef<'_>, forced: Option<&str>) -> String {
    let (need, has_files) = (cluster.need_of_node(workload), cluster.has_files_on_node(workload));
    let reason = need.as_deref().or(has_files.then_some("its files are on that node"));
    if let Some((node, reason)) = forced.zip(reason) {
        let taints = "its pods then have to tolerate the taints of that node";
        format!("write `nodeSelector: {{kubernetes.io/hostname: {node}}}` in its place: {reason}; {taints}")
    } else if need.is_some() {
        "once another node has what it needs, select both by a label".to_owned()
    } else if has_files {
        "once its files are on a volume that other nodes can mount, too, and these can run it, remove it".to_owned()
    } else if let Some(condition) = cluster.condition_for_moving(workload) {
        format!("{condition}, remove it")
    } else {
        "remove it, if all nodes can run its images and reach what it calls; or select nodes by a label that several of them have".to_owned()
    }
}
