use crate::cluster::{Cluster, ProbeOf};
use crate::finding::Finding;
use crate::model::Action;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    // That one has the probe that its maker has published: the answer only fails without any connection.
    let is_tunnel = |image: &str| image.contains("cloudflare/cloudflared");
    let containers = cluster.all_containers().filter(|container| container.workload.is_long_running());
    for container in containers.filter(|container| !container.named_image().is_some_and(is_tunnel)) {
        for (of, probe) in container.judging_probes() {
            let Some(timeout) = cluster.only_chance(probe) else { continue };
            let harm = match of {
                ProbeOf::Readiness if cluster.is_exposed(container) => "takes its pod out of the Service",
                ProbeOf::Readiness => continue,
                ProbeOf::Liveness => "restarts it",
            };
            let place = probe.failure_threshold.place().unwrap_or_else(|| probe.block.place());
            let step = match probe.action.as_ref().map(|action| &action.value) {
                // A script may ask for a restart so, or tell that its pod is busy.
                Some(Action::Exec { .. }) => {
                    "set `timeoutSeconds: 5`, and `failureThreshold: 3` unless it fails on purpose"
                }
                _ => "set `failureThreshold: 3` and `timeoutSeconds: 5`",
            };
            out.push(
                Finding::at(
                    place,
                    format!("one answer of container `{}` that takes longer than {timeout} s {harm}", container.name()),
                )
                .label("no second try")
                .help(format!("{step}: under load all pods are slow at the same time"))
                .about(container.subject()),
            );
        }
    }
}
