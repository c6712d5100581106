use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(veto) = cluster.drain_veto(workload) else { continue };
        let replicas = cluster.replicas_of(workload).lowest;
        if replicas == Some(0) {
            continue;
        }
        let (by, title, ends) = (veto.by, workload.title(), cluster.is_overruled_in_time(&veto));
        let message = if ends {
            format!(
                "{by} never consolidates a node that a pod of {title} is on, and replaces it only at the deadline of its NodePool"
            )
        } else {
            format!("{by} never gives up a node that a pod of {title} is on")
        };
        let finding = Finding::at(veto.annotation.place(), message).label("holds its node").about(workload.subject());
        let budget = cluster.budgets_of(workload).next().filter(|_| replicas.is_some_and(|replicas| replicas >= 2));
        let numbers = budget.and_then(|budget| cluster.budget_at_minimum(budget));
        let blocks = numbers.as_ref().is_some_and(|numbers| numbers.allowed == 0);
        let is_loose = numbers.is_some_and(|numbers| numbers.allowed > numbers.desired);
        let volumes = cluster.local_volumes_advice(workload);
        let mut finding = match budget {
            Some(_) if cluster.minds_eviction(workload) => {
                finding.help("remove the annotation, if no work and no data are lost when a pod stops")
            }
            Some(budget) if is_loose => finding.help(format!(
                "let {} allow one eviction at a time, then remove the annotation: as it is, most pods may go at once",
                budget.title()
            )),
            Some(budget) => finding
                .because(
                    budget.object.title(),
                    if blocks { "guards the same pods" } else { "already lets pods go one after the other" },
                )
                .help(if blocks {
                    format!("remove the annotation, and let {} allow one eviction at a time", budget.title())
                } else {
                    format!("remove the annotation: {} is protection enough", budget.title())
                })
                .repair(cluster.template_of(workload).filter(|_| volumes.is_none()).and_then(|template| {
                    let annotations = template.annotations.block.as_ref()?.span;
                    let key = veto.annotation.key.as_str();
                    Some(Repair::risky(format!("remove `{key}`")).remove(annotations, &[key]))
                }))
                .severity(if ends { Severity::Info } else { Severity::Warning }),
            None if cluster.may_run_twice(workload).obstacle().is_some() => {
                finding.help("remove the annotation, if its pod may stop and start again on another node")
            }
            None => finding.help("remove the annotation, and guard the pods by 2 replicas and a PodDisruptionBudget"),
        };
        if let Some(volumes) = volumes {
            finding.help = finding.help.map(|help| format!("{help}; {volumes}"));
        }
        out.push(finding);
    }
}
