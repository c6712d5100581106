use crate::cluster::{Cluster, MisplacedEvict, Veto, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::{Metadata, WorkloadKind};
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let template = cluster.template_of(workload).map(|template| template.block.key);
        for misplaced in cluster.misplaced_evict_annotations(workload) {
            let finding = match misplaced {
                MisplacedEvict::NotOnPods(annotation, metadata) => {
                    let message = format!(
                        "`{}` has no effect on {}: it is only read from pods",
                        annotation.key,
                        workload.title()
                    );
                    let finding = Finding::at(annotation.place(), message).label("not on the pods");
                    let help = format!("move it to {}", place_on_pods(workload));
                    match Veto::of(annotation).filter(|_| workload.is_replicated() || workload.is_per_node()) {
                        Some(_) if workload.is_per_node() && cluster.allows_eviction_anyway(workload, annotation) => {
                            finding.help("remove the annotation: the pods of a DaemonSet hold no node")
                        }
                        Some(Veto { by, .. }) => {
                            finding.help(format!("{help}, if {by} is never to give up their nodes"))
                        }
                        None if workload.is_replicated() && cluster.has_files_on_node(workload) => {
                            finding.help(format!("{help}, if its files may be deleted with their node"))
                        }
                        None => finding.help(help).repair(moved(cluster, workload, metadata, &annotation.key)),
                    }
                }
                MisplacedEvict::Dropped(annotation) => Finding::at(
                    annotation.place(),
                    format!("Karpenter ignores `{}` of {} since its v1", annotation.key, workload.title()),
                )
                .label("no longer read")
                .help(match annotation.value.known().map(String::as_str) {
                    Some("false") => "remove the annotation: that is the default",
                    _ if workload.is_replicated() => {
                        "remove the annotation; if Karpenter is never to give up their nodes, give the pods `karpenter.sh/do-not-disrupt: \"true\"`"
                    }
                    _ => "write `karpenter.sh/do-not-disrupt: \"true\"` into the annotations of the pod template",
                }),
            };
            let finding = match (&misplaced, template) {
                (MisplacedEvict::NotOnPods(..), Some(template)) => {
                    finding.because(template, "the pods are made from this")
                }
                _ => finding,
            };
            let (MisplacedEvict::NotOnPods(annotation, _) | MisplacedEvict::Dropped(annotation)) = misplaced;
            let is_idle = cluster.allows_eviction_anyway(workload, annotation);
            out.push(if is_idle { finding.severity(Severity::Info) } else { finding }.about(workload.subject()));
        }
    }
}

fn place_on_pods(workload: WorkloadRef<'_>) -> &'static str {
    match workload.kind {
        WorkloadKind::CronJob => "`spec.jobTemplate.spec.template.metadata.annotations`",
        // Argo Rollouts refuses a template beside it.
        _ if workload.workload_ref.is_some() => "`spec.template.metadata.annotations` of what its `workloadRef` names",
        _ => "`spec.template.metadata.annotations`",
    }
}

/// The template changes, so that all pods are made anew.
fn moved(cluster: &Cluster, workload: WorkloadRef<'_>, metadata: &Metadata, key: &str) -> Option<Repair> {
    let metadata = metadata.block.as_ref()?.span;
    // A template that is written elsewhere, as a Rollout's may be, is another object's.
    let template = cluster.template_of(workload).filter(|_| workload.template.is_some())?.block.span;
    let repair = Repair::risky(format!("move `{key}` to the pods"));
    Some(repair.relocate(metadata, &["annotations", key], template, &["metadata", "annotations", key]))
}
