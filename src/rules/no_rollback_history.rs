use crate::cluster::Cluster;
use crate::finding::Finding;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(limit) = workload.revision_history_limit.set().filter(|limit| limit.value == 0) else { continue };
        out.push(
            Finding::at(
                limit.place(),
                format!(
                    "{} keeps no old revision, so `kubectl rollout undo` cannot take back a broken update",
                    workload.title()
                ),
            )
            .label("nothing to go back to")
            .help("remove the line: 10 revisions are the default")
            .repair(workload.spec.as_ref().filter(|_| !cluster.is_delivered()).map(|spec| {
                // Older API servers refuse to change it in a StatefulSet.
                let repair = Repair::safe("remove `revisionHistoryLimit: 0`").risky_if(workload.is_stateful());
                repair.remove(spec.span, &["revisionHistoryLimit"])
            }))
            .about(workload.subject()),
        );
    }
}
