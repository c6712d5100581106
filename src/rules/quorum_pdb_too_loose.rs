use crate::cluster::{Cluster, Limit, Quorum, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::repair::Repair;
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(quorum) = cluster.quorum_of(workload).filter(|quorum| quorum.members >= 3) else { continue };
        // A budget that just misses its pods is the one to mend.
        let stray = cluster.stray_budget_of(workload).is_some() || cluster.may_be_guarded_later(workload);
        if cluster.certainly_without_budget(workload) && !cluster.is_written_by_program(workload) && !stray {
            let (help, repair) = cluster.guard(workload);
            let severity = if cluster.has_budget_maker() { Severity::Info } else { Severity::Warning };
            out.push(without_budget(workload, quorum).help(help).repair(repair).severity(severity));
        }
        for budget in cluster.budgets_of(workload) {
            let (field, amount) = match budget.limit() {
                Limit::MinAvailable(amount) => ("minAvailable", amount),
                Limit::MaxUnavailable(amount) => ("maxUnavailable", amount),
                Limit::Neither | Limit::Unknown => continue,
            };
            let Some(numbers) = cluster.budget_as_declared(budget).filter(|it| it.are_of(workload)) else { continue };
            let loses = numbers.allowed.min(quorum.members);
            if loses <= quorum.tolerates {
                continue;
            }
            let finding = Finding::at(
                amount.place(),
                format!(
                    "{} lets {} of {} go at once, but {} needs {} of its {}",
                    budget.title(),
                    count(loses, "member"),
                    workload.title(),
                    quorum.system,
                    quorum.members - quorum.tolerates,
                    quorum.members
                ),
            )
            .label(format!("`{field}: {}` allows {}", amount.value, count(numbers.allowed, "eviction")))
            .because(
                workload.replicas.place().unwrap_or_else(|| workload.head()),
                format!("{} can lose {}", count(quorum.members, "member"), quorum.tolerates),
            )
            .help(cluster.majority_advice(workload))
            .repair(cluster.one_at_a_time(Repair::safe("write `maxUnavailable: 1`"), budget))
            .severity(if quorum.leaves { Severity::Warning } else { Severity::Error })
            .about(budget.subject());
            out.push(cluster.minding_stalls(budget, finding));
        }
    }
}

fn without_budget(workload: WorkloadRef<'_>, quorum: Quorum) -> Finding {
    Finding::at(
        workload.replicas.place().unwrap_or_else(|| workload.head()),
        format!(
            "no PodDisruptionBudget guards {}: draining several nodes may take more than {} of its {}, and {} needs {}",
            workload.title(),
            quorum.tolerates,
            count(quorum.members, "member"),
            quorum.system,
            quorum.members - quorum.tolerates
        ),
    )
    .label(format!("{} have to stay", count(quorum.members - quorum.tolerates, "member")))
    .about(workload.subject())
}
