use crate::cluster::{Cluster, Floor, Need, Purpose};
use crate::finding::{Finding, Severity};
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let replicas = cluster.replicas_of(workload);
        if replicas.lowest != Some(1) || !workload.is_replicated() || cluster.has_running_peer(workload) {
            continue;
        }
        let exposed_by = cluster.exposure_of(workload).map(|exposure| exposure.service);
        let Some(service) = exposed_by.or_else(|| cluster.looked_up_by(workload)) else { continue };
        if cluster.is_written_by_program(workload) || cluster.may_have_unread_peer(workload) {
            continue;
        }
        // The autoscaler or the field that just misses it is the one to mend.
        if cluster.has_stray_autoscaler(workload) || cluster.has_misspelled_replicas(workload) {
            continue;
        }
        let (place, said) = match replicas.floor {
            Floor::Written(place) => (place, "has 1 replica"),
            Floor::Default => (workload.head(), "has 1 replica, the default"),
            Floor::Autoscaler(_) | Floor::Unknown => continue,
        };
        let when = cluster.what_stops_only_pod(workload);
        let on = cluster.nodes_of([workload].into_iter()).first().map_or(String::new(), |node| format!(", on {node}"));
        let finding = Finding::at(
            place,
            format!("{} {said}{on}: {when} stops all requests to {}", workload.title(), service.title()),
        )
        .label("one pod is all there is")
        .because(service.object.title(), "clients reach it here")
        .about(workload.subject());
        let subject = workload.subject();
        let enough = cluster.fewest_to_lose_one(workload);
        let set = format!("set `replicas: {enough}`");
        let help = cluster.several_advice(workload);
        let conditional = format!("if several may run at once, and none keeps state in memory, {help}");
        out.push(match cluster.may_run_twice(workload).obstacle() {
            // The second pod would go with the first one.
            None if cluster.has_to_share_a_node(workload) => {
                finding.help("let it run on any node first, then add a second pod").severity(Severity::Info)
            }
            // What is there to be tried has one pod on purpose.
            None if cluster.purpose_of(workload.object) != Purpose::Use => finding.help(conditional),
            // Nothing says that two have ever run, and many programs keep their sessions in memory.
            None if cluster.wish_for_several(subject).is_none() && cluster.public_way_to(subject).is_some() => {
                finding.help(conditional)
            }
            // Somebody else may have set a higher number, which the next sync would lower.
            None if cluster.ignores_in_vain(workload) => finding.help(conditional),
            // A second pod where one was meant may do harm.
            None => finding.help(conditional).repair(workload.set_in_spec(Repair::risky(set), "replicas", enough)),
            Some(obstacle) => {
                let finding = finding.help(format!("{}, {help}", obstacle.condition()));
                match obstacle.need {
                    Need::Volume if !cluster.is_never_two(workload) => finding,
                    // Each update stops it, as `Recreate` does.
                    Need::Data | Need::Name | Need::Turn
                        if !cluster.keeps_data(workload) && cluster.wish_for_several(subject).is_some() =>
                    {
                        finding
                    }
                    _ if workload.is_stateful() => finding.severity(Severity::Info),
                    _ => finding.because(obstacle.place, obstacle.why).severity(Severity::Info),
                }
            }
        });
    }
}
