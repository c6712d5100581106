use crate::cluster::Cluster;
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
        let has_files = || cluster.has_files_on_node(workload).then(|| "its files are on that node".to_owned());
        let reason = if pin.bypasses_scheduler { need.clone().or_else(has_files) } else { None };
        let finding = Finding::at(pin.place, message)
            .label("one node by name")
            .help(match reason {
                Some(reason) => {
                    format!("write `nodeSelector: {{kubernetes.io/hostname: {node}}}` in its place: {reason}; its pods then have to tolerate the taints of that node")
                }
                None if need.is_some() => "once another node has what it needs, select both by a label".to_owned(),
                None if cluster.has_files_on_node(workload) => {
                    "once its files are on a volume that other nodes can mount, too, remove it".to_owned()
                }
                None => match cluster.condition_for_moving(workload) {
 Some(condition) => format!("{condition}, remove it"),
 None => "remove it, or select nodes by a label that several of them have".to_owned(),
},
            })
            .about(workload.subject());
        let is_meant = need.is_some() || !pin.bypasses_scheduler && cluster.has_node_local_claim(workload);
        out.push(match (pin.bypasses_scheduler, is_meant) {
            (true, false) if cluster.reliance_on(workload).is_some() => finding,
            (true, _) | (false, false) => finding.severity(Severity::Warning),
            (false, true) => finding.severity(Severity::Info),
        });
    }
}
