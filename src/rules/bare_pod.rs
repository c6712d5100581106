use crate::cluster::{Cluster, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::WorkloadKind;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for pod in cluster.workloads().filter(|workload| workload.kind == WorkloadKind::Pod) {
        if !pod.is_long_running() || is_a_tool(pod) || cluster.is_static(pod) || cluster.is_written_by_program(pod) {
            continue;
        }
        let node = cluster.nodes_of([pod].into_iter()).pop().unwrap_or_else(|| "its node".to_owned());
        let mut finding = Finding::at(
            pod.object.title(),
            format!("nothing recreates {}: once {node} is drained or lost, it is gone for good", pod.title()),
        )
        .label("a Pod without a controller")
        .help(cluster.controller_advice(pod))
        .about(pod.subject());
        finding = match cluster.exposure_of(pod) {
            Some(exposure) if cluster.reliance_on(pod).is_none() => {
                finding.because(exposure.service.object.title(), "clients reach it here").severity(Severity::Warning)
            }
            Some(exposure) => finding.because(exposure.service.object.title(), "clients reach it here"),
            None if cluster.only_waits(pod) => continue,
            None => finding.severity(Severity::Warning),
        };
        out.push(finding);
    }
}

/// Pods that somebody starts to look around, or for a while.
fn is_a_tool(pod: WorkloadRef<'_>) -> bool {
    let name = pod.object.name();
    ["-test", "-debug", "-debugger"].iter().any(|ending| name.ends_with(ending))
        || ["test", "debug"].contains(&name)
        || pod.template.as_ref().is_some_and(|it| !it.spec.active_deadline.is_absent())
}
