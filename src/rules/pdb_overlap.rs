use std::collections::BTreeMap;

use crate::cluster::{Cluster, Of, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::{AutoscalerKind, Budget};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    // A drain leaves the pods of a DaemonSet where they are, and finds none of what is switched off.
    let is_passed_by = |it: WorkloadRef<'_>| {
        let is_off = cluster
            .autoscalers_of(it)
            .all(|scaler| scaler.kind == AutoscalerKind::Horizontal && scaler.minimum() != Some(0));
        it.is_per_node() || cluster.replicas_of(it).declared == Some(0) && is_off
    };
    let mut pairs = BTreeMap::new();
    for workload in cluster.workloads() {
        // What the API server refuses does not exist.
        let budgets = cluster.budgets_of(workload).filter(|budget| cluster.budget_refusal(*budget).is_none());
        let budgets: Vec<_> = budgets.collect();
        for (index, &second) in budgets.iter().enumerate() {
            // One budget in several overlays is one budget.
            let meets = |first: &&Of<'_, Budget>| {
                first.object.name() != second.object.name()
                    && cluster.share_namespace(first.object, second.object)
                    && !cluster.are_for_other_places(first.object, second.object)
            };
            // One of many is enough to say that this one is too much.
            if let Some(&first) = budgets.iter().take(index).find(meets) {
                let pair = pairs.entry((first.id, second.id)).or_insert((first, second, workload));
                if is_passed_by(pair.2) {
                    pair.2 = workload;
                }
            }
        }
    }
    for (first, second, workload) in pairs.into_values() {
        // The one that selects more meets the other one, not the other way round.
        let guarded = |budget: Of<'_, Budget>| {
            let everything = budget.body.selector.as_ref().is_some_and(crate::model::Selector::is_empty);
            (everything, cluster.workloads_of_budget(budget).count())
        };
        let (first, second) = if guarded(first) > guarded(second) { (second, first) } else { (first, second) };
        let selector = |budget: &Budget| budget.selector.as_ref().map(crate::model::Selector::place);
        let harm = if is_passed_by(workload) { "" } else { ", so every drain of their nodes fails" };
        let finding =
            Finding::at(
                selector(second.body).unwrap_or_else(|| second.object.title()),
                format!(
                    "{} and {} both select the pods of {}: the eviction API refuses pods under two budgets with an error{harm}",
                    first.title(),
                    second.title(),
                    workload.title()
                ),
            )
            .label("selects the same pods")
            .because(selector(first.body).unwrap_or_else(|| first.object.title()), format!("so does `{}`", first.object.name()))
            .because(workload.object.title(), "these pods")
            .help(cluster.overlap_advice(first, second))
            .about(second.subject());
        out.push(if is_passed_by(workload) { finding.severity(Severity::Info) } else { finding });
    }
}
