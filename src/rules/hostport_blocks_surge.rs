use crate::cluster::{Cluster, RolloutNumbers, Topology};
use crate::finding::{Finding, Severity};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let mut ports = cluster.obstacles(workload).into_iter();
        let Some(port) = ports.find_map(|obstacle| obstacle.port_of_node()) else { continue };
        let number = port.value;
        let stuck = cluster.surges_on_nodes(workload);
        let nodes = cluster.nodes_with_port_for(workload).filter(|_| !cluster.has_to_share_a_node(workload));
        let has_to_wait = |it: &RolloutNumbers| it.has_to_surge() && nodes < Some(it.replicas + it.surge);
        let mut waiting = cluster.rollouts_of(workload).filter(has_to_wait);
        let fewest = waiting.next().map(|numbers| numbers.replicas);
        let waits = fewest.is_some();
        let title = workload.title();
        let keeps_old = cluster.strategy_of(workload).keeps_old_pods();
        let rolling = workload.strategy.rolling.as_ref().filter(|_| !keeps_old);
        let written = rolling.and_then(|rolling| rolling.max_surge.place().or_else(|| rolling.max_unavailable.place()));
        let place = written.unwrap_or_else(|| port.place());
        let (help, repair) = cluster.free_port(workload, fewest.unwrap_or(1));
        let finding = if stuck {
            Finding::at(
                place,
                format!("an update of {title} never ends: the new pod needs port {number} of the node, which the old one holds until the new one is ready"),
            )
            .label("a second pod on the same node")
            .help(help)
            .repair(repair)
        } else if waits && cluster.is_kept_on_one_node(workload) {
            Finding::at(
                place,
                format!(
                    "an update of {title} never ends: all its pods run on one node, and the old one holds port {number}"
                ),
            )
            .label("no second pod fits on the node")
            .help(help)
            .repair(repair)
        } else if waits {
            // Whoever keeps its pods apart has a spare node for that already.
            let is_wanted = workload.gives_up_none()
                && cluster.keeps_apart(workload).is_some_and(|(topology, _)| topology == Topology::Node)
                || cluster.expects_spare_node(workload);
            Finding::at(
                place,
                format!("an update of {title} needs a spare node: each pod takes port {number} of its node, and no old one goes first"),
            )
            .label("waits for a node with a free port")
            .help(help)
            .repair(repair)
            .severity(if is_wanted { Severity::Info } else { Severity::Warning })
        } else {
            continue;
        };
        let finding = finding.about(workload.subject());
        out.push(if written.is_some() {
            finding.because(port.place(), format!("port {number} of the node"))
        } else {
            finding
        });
    }
}
