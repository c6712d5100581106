use crate::cluster::{Cluster, Limit};
use crate::finding::{Finding, Severity};
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for budget in cluster.budgets().filter(|budget| !cluster.guards_only_daemons(*budget)) {
        let Limit::Neither = budget.limit() else { continue };
        let Some(spec) = budget.spec.as_ref().filter(|_| budget.selects()) else {
            continue;
        };
        let is_idle = cluster.guards_nothing(budget) && cluster.has_all_pods_near(budget)
            || cluster.workloads_of_budget(budget).map(|it| cluster.fixed_replicas(it) == Some(0)).min() == Some(true);
        let (when, severity) =
            if is_idle { (", once a pod has its labels", Severity::Warning) } else { ("", Severity::Error) };
        let add = "add `maxUnavailable: 1`";
        let (help, repair) = if cluster.has_misspelled_amount(budget) {
            ("mend the field that has its amount, and does not count".to_owned(), None)
        } else if cluster.counts_pods(budget) {
            (add.to_owned(), cluster.one_at_a_time(Repair::risky(add), budget))
        } else {
            (cluster.one_at_a_time_advice(budget), None)
        };
        out.push(
            Finding::at(
                spec.key,
                format!("{} has neither `maxUnavailable` nor `minAvailable`, which does not mean \"no limit\": no eviction is allowed{when}", budget.title()),
            )
            .label("0 disruptions allowed")
            .help(help)
            .repair(repair)
            .severity(severity)
            .about(budget.subject()),
        );
    }
}
