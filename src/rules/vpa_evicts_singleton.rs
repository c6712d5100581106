use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::repair::Repair;

const IN_PLACE: &str = "; one pod is then only resized in place if the updater has `--in-place-skip-disruption-budget`";

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for vertical in cluster.vertical_autoscalers() {
        let Some(workload) = cluster.workload_of_vertical(vertical) else { continue };
        let Some(least) = vertical.min_replicas.set().filter(|least| least.value <= 1) else { continue };
        let Some(when) = vertical.evicts_when() else { continue };
        let replicas = cluster.replicas_of(workload);
        if replicas.lowest != Some(1) || !workload.is_replicated() {
            continue;
        }
        let help = match cluster.may_run_twice(workload).obstacle() {
            None => "remove the line (2 live pods are the default), or run 2 replicas",
            Some(_) => "remove the line: 2 live pods are the default, so that the only one stays",
        };
        // Source: autoscaler `vertical-pod-autoscaler/pkg/updater/restriction/pods_restriction_factory.go`, `GetCreatorMaps`.
        let resizes = vertical.update_mode.known().is_some_and(|mode| mode == "InPlaceOrRecreate");
        let in_place = if resizes { IN_PLACE } else { "" };
        let policy = vertical.policy.as_ref().filter(|_| !resizes);
        let finding = Finding::at(
            least.place(),
            format!("{} may evict the only pod of {} whenever {when}", vertical.title(), workload.title()),
        )
        .label("evicts a single pod")
        .because(workload.object.title(), "1 replica")
        .help(format!("{help}{in_place}"))
        .repair(policy.map(|policy| Repair::risky("remove `minReplicas`").remove(policy.span, &["minReplicas"])))
        .about(vertical.subject());
        out.push(if cluster.has_modest_owner() && cluster.reliance_on(workload).is_none() {
            finding.severity(Severity::Info).repair(None)
        } else {
            finding
        });
    }
}
