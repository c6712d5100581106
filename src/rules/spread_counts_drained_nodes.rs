use crate::cluster::{Cluster, Feature};
use crate::finding::Finding;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        for constraint in cluster.constraints_over_drained_nodes(workload) {
            let (mut help, field, value) = if cluster.has(Feature::SpreadNodeTaintsPolicy) {
                let help = "add `nodeTaintsPolicy: Honor`, so that a cordoned node counts no more";
                (help.to_owned(), "nodeTaintsPolicy", "Honor")
            } else {
                let help = "write `whenUnsatisfiable: ScheduleAnyway`";
                (help.to_owned(), "whenUnsatisfiable", "ScheduleAnyway")
            };
            let mut repair = Some(Repair::risky(help.as_str()).set(constraint.place.span, &[field], value));
            // With fewer nodes than that the emptiest one counts as empty, too.
            if !constraint.min_domains.is_absent() && constraint.min_domains.known() != Some(&1) {
                (help, repair) = (format!("remove `minDomains`, and {help}"), None);
            }
            // Pods that may move come together on the nodes that are left, and the next drain takes them at once.
            if cluster.certainly_without_budget(workload) {
                let (guard, budget) = cluster.guard_once_free(workload, constraint);
                help = format!("{help}; and {guard}: pods that share a node then go one by one");
                repair = repair.zip(budget).map(|(repair, budget)| repair.and(budget));
            }
            out.push(
                Finding::at(
                    constraint.place.place(),
                    format!(
                        "during a drain a pod of {} may find no node: the cordoned one still counts as the emptiest, and a second pod elsewhere would exceed `maxSkew: 1`",
                        workload.title()
                    ),
                )
                .label("counts nodes that take no pod")
                .help(help)
                .repair(repair)
                .about(workload.subject()),
            );
        }
    }
}
