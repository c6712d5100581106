use crate::cluster::{Cluster, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::WorkloadKind;
use crate::words::after_saving;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for pod in cluster.workloads().filter(|workload| workload.kind == WorkloadKind::Pod) {
        if !pod.is_long_running() || is_a_tool(pod) || cluster.is_static(pod) || cluster.is_written_by_program(pod) {
            continue;
        }
        let node = cluster.nodes_of([pod].into_iter()).pop().unwrap_or_else(|| "its node".to_owned());
        let step = match cluster.may_run_twice(pod).obstacle() {
            None => "put its spec into the template of a Deployment, and delete the Pod once that runs",
            // By default an update starts the new pod first.
            Some(_) => {
                "put its spec into the template of a Deployment with `strategy: {type: Recreate}`; delete the Pod first, which an apply leaves running"
            }
        };
        let mut finding = Finding::at(
            pod.object.title(),
            format!("nothing recreates {}: once {node} is drained or lost, it is gone for good", pod.title()),
        )
        .label("a Pod without a controller")
        .help(if cluster.store_in_pod(pod).is_some() { after_saving(step) } else { step.to_owned() })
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
