use crate::cluster::{Cluster, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::Selector;
use crate::words::list;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for budget in cluster.budgets() {
        let Some(selector) = budget.selector.as_ref().filter(|selector| selector.is_empty() && !budget.v1beta1) else {
            continue;
        };
        let workloads = cluster.workloads_under(budget);
        let titles: Vec<String> = workloads.iter().map(WorkloadRef::title).collect();
        let whose = if titles.len() > 1 { format!(": {} share one budget", list(&titles)) } else { String::new() };
        // Their pods end by themselves, and a budget cannot count them.
        let has_only_jobs = workloads.iter().all(|workload| !workload.is_long_running());
        let mut finding = Finding::at(
            Selector::place(selector),
            format!("{} covers every pod of its namespace{whose}", budget.title()),
        )
        .label("an empty selector selects everything")
        .help(match titles.as_slice() {
            _ if has_only_jobs => "select the labels of the pods that it is for".to_owned(),
            [one] => format!("select the labels of the pods of {one}"),
            _ => "replace it by a budget per workload, each with `maxUnavailable: 1` and the labels of its pods as `selector`".to_owned(),
        })
        .about(budget.subject());
        for workload in workloads.iter().take(2) {
            finding = finding.because(workload.object.title(), "its pods");
        }
        // A namespace of its own for one application.
        let alone = titles.len() == 1 && budget.object.namespace().is_some();
        out.push(if alone { finding.severity(Severity::Info) } else { finding });
    }
}
