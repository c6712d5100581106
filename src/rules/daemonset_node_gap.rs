use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::model::Spanned;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(gap) = cluster.node_gap(workload) else { continue };
        let strategy = &workload.strategy;
        let rolling = strategy.rolling.as_ref();
        let place = rolling
            .and_then(|rolling| rolling.max_unavailable.place().or_else(|| rolling.max_surge.place()))
            .or_else(|| strategy.block.as_ref().map(Spanned::place))
            .unwrap_or_else(|| workload.head());
        let (policy, written) = gap.policy;
        let traffic = if policy == "externalTrafficPolicy" {
            "what still reaches that node from outside"
        } else {
            "a node's traffic"
        };
        let finding = Finding::at(
            place,
            format!(
                "each update of {} leaves every node without it for a while, and {} sends {traffic} nowhere else",
                workload.title(),
                gap.service.title()
            ),
        )
        .label("the old pod goes before the new one starts")
        .because(written, format!("`{policy}: Local` keeps traffic on its node"))
        .about(workload.subject());
        out.push(if let Some(obstacle) = gap.obstacle {
            finding
                .because(obstacle.place, format!("{}, so that two cannot run side by side", obstacle.why))
                .help(format!("remove `{policy}: Local`, or update node by node after a drain with `type: OnDelete`"))
                .severity(Severity::Info)
        } else {
            // Two pods on one node need twice the memory, and may want the same files.
            let repair = Repair::risky("start the new pod before the old one stops");
            let (numbers, repair) = workload.start_new_first(repair);
            let is_doubtful = repair.as_ref().is_some_and(|repair| !cluster.bears(repair));
            let doubt = if is_doubtful { ", if each node has room for two pods, and they may run at once" } else { "" };
            finding.help(format!("set {numbers} in `updateStrategy.rollingUpdate`{doubt}")).repair(repair)
        });
    }
}
