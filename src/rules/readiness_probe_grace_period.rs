use crate::cluster::{Cluster, Grace};
use crate::finding::Finding;
use crate::repair::Repair;

const FIELD: &str = "terminationGracePeriodSeconds";

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers_and_sidecars() {
        let Some(probe) = &container.readiness else { continue };
        let Some(place) = probe.grace_period.place() else { continue };
        let grace = cluster.grace_of(container.workload).map_or(0, |grace| grace.seconds);
        let is_for_pod = probe.grace_period.known().is_some_and(|seconds| *seconds >= Grace::LONG && *seconds > grace);
        out.push(
            Finding::at(
                place,
                format!(
                    "the API server rejects {}: a readiness probe never stops container `{}`, so it has no grace period",
                    container.workload.title(),
                    container.name()
                ),
            )
            .label("not allowed in a readinessProbe")
            .help(if is_for_pod {
                "move the line to the pod's spec, if the program needs that long to stop; else remove it"
            } else if cluster.has_hook(container) {
                "remove the line; in the livenessProbe or the pod's spec it has to leave time for the preStop hook"
            } else {
                "remove the line, or move it to the livenessProbe or the pod's spec"
            })
            .repair(Repair::safe(format!("remove `{FIELD}`")).risky_if(is_for_pod).remove(probe.block.span, &[FIELD]))
            .about(container.subject()),
        );
    }
}
