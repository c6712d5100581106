use crate::cluster::{Cluster, Need, RolloutNumbers};
use crate::finding::{Finding, Severity};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let on_node = cluster.rollout_at(workload, 1).filter(|_| workload.is_per_node());
        let numbers = cluster.rollouts_of(workload).chain(on_node).find(RolloutNumbers::has_to_surge);
        let Some(numbers) = numbers.filter(|_| !cluster.strategy_of(workload).keeps_old_pods()) else { continue };
        for obstacle in cluster.obstacles(workload) {
            let Need::Device(device) = obstacle.need else { continue };
            let name = &device.value;
            let node = if workload.is_per_node() { "each" } else { "a" };
            let slicer = cluster.slicer_of(name);
            let unless =
                slicer.map(|it| format!("leave it where `{it}` slices the GPU, and its memory holds two pods; else "));
            let finding =
                Finding::at(
                    workload.replicas.place().unwrap_or_else(|| workload.head()),
                    format!(
                        "an update of {} never ends unless {node} node has a spare `{name}`: the new pod waits for one, and the old pod keeps its own until then",
                        workload.title()
                    ),
                )
                .label("no old pod goes first")
                .because(obstacle.place, "each pod takes it for itself")
                .help(unless.unwrap_or_default() + &cluster.device_advice(workload, numbers.replicas))
                .about(workload.subject());
            let is_shared = slicer.is_some() || obstacle.is_mostly_shared() || cluster.asks_for_shared_gpu(workload);
            let is_wanted = is_shared || workload.doubles_on_purpose() || cluster.expects_spare_node(workload);
            out.push(if is_wanted { finding.severity(Severity::Info) } else { finding });
        }
    }
}
