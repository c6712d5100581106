use crate::cluster::{AUTO_MODE_GATE, Cluster, DirectTarget, GATE};
use crate::finding::Finding;
use crate::repair::Repair;
use crate::words::list;

/// In so many seconds a load balancer has registered and checked a pod, by the defaults of its controller.
const TO_REGISTER: i64 = 60;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    if cluster.namespaces().next().is_none() {
        return; // To look through all workloads takes time.
    }
    // A gate is only injected into a pod that the Service selects from its start.
    let is_gated = |workload, it: &DirectTarget<'_>| it.aws && !cluster.is_switched_late(it.service, workload);
    let direct: Vec<_> = cluster
        .all_workloads()
        .filter(|workload| !cluster.has_readiness_gate(*workload) && cluster.fixed_replicas(*workload) != Some(0))
        .filter(|workload| workload.min_ready_seconds.known() < Some(&TO_REGISTER))
        .filter(|workload| !(workload.is_replicated() && cluster.is_never_two(*workload)))
        .filter_map(|workload| Some((workload, cluster.direct_targets(workload).find(|it| is_gated(workload, it))?)))
        .collect();
    let doubtful: Vec<_> =
        cluster.all_workloads().filter(|workload| cluster.may_fail_health_check(*workload)).collect();
    for namespace in cluster.namespaces() {
        let labels = &namespace.object.metadata.labels;
        // An Ingress does not say which of the two controllers reads it.
        let mut written = [GATE, AUTO_MODE_GATE].into_iter().filter_map(|key| labels.get(key));
        if labels.incomplete || written.any(|label| label.value.known().is_none_or(|value| value == "enabled")) {
            continue;
        }
        let workloads: Vec<_> = direct.iter().filter(|(workload, _)| cluster.is_in(*workload, namespace)).collect();
        let Some((_, target)) = workloads.first() else { continue };
        let (due, other) = if cluster.is_of_auto_mode(target) {
            (AUTO_MODE_GATE, format!("; without EKS Auto Mode it is `{GATE}`"))
        } else {
            (GATE, format!("; EKS Auto Mode reads `{AUTO_MODE_GATE}` instead"))
        };
        let other = if target.object.kind.value == "TargetGroupBinding" { "" } else { &other };
        let titles: Vec<String> = workloads.iter().map(|(workload, _)| workload.title()).collect();
        let place = labels
            .get(due)
            .and_then(|label| label.value.place())
            .or_else(|| namespace.object.metadata.block.as_ref().map(|block| block.key))
            .unwrap_or_else(|| namespace.object.title());
        // Those that lose nothing without a gate get one, too.
        let passes = !doubtful.iter().any(|workload| cluster.is_in(*workload, namespace));
        let mut finding = Finding::at(
            place,
            format!(
                "a rollout of {} goes on before the load balancer knows the new pods: namespace `{}` injects no readiness gate",
                list(&titles),
                namespace.object.name()
            ),
        )
        .label(format!("no `{due}: enabled`"))
        .because(target.place, "the load balancer's targets are the pods themselves")
        .help(format!(
            "label the namespace with `{due}: enabled`, if the load balancer's health check passes today: a pod that fails it then never gets Ready{other}"
        ))
        .repair(namespace.object.metadata.block.as_ref().filter(|_| passes).map(|metadata| {
            Repair::risky(format!("label the namespace with `{due}: enabled`"))
                .set(metadata.span, &["labels", due], "enabled")
        }))
        .about(namespace.subject());
        for (workload, _) in &workloads {
            finding = finding.because(workload.object.title(), "Ready before the load balancer sends it requests");
        }
        out.push(finding);
    }
}
