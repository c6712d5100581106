use crate::cluster::{Cluster, Floor, StrategyKind, WorkloadRef, set_here};
use crate::finding::{Finding, Severity};
use crate::model::Amount;
use crate::repair::Repair;
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads().filter(WorkloadRef::is_stateful) {
        if cluster.strategy_of(workload) == StrategyKind::OnDelete {
            // Nobody writes that by mistake, and members that need a hand to start would all stop: there is no fix.
            let Some(kind) = workload.strategy.kind.set() else { continue };
            let help = if cluster.may_start_locked(workload) {
                "leave it, unless new pods unseal themselves and any of them may go first: only then write `type: RollingUpdate`"
            } else {
                "write `type: RollingUpdate`, unless a runbook or an operator deletes the pods in order"
            };
            out.push(
                Finding::at(kind.place(), format!("{} updates a pod only when somebody deletes it", workload.title()))
                    .label("updates wait for a hand")
                    .help(help)
                    .severity(Severity::Info)
                    .about(workload.subject()),
            );
            continue;
        }
        let partition = workload.strategy.rolling.as_ref().and_then(|rolling| rolling.partition.set());
        let Some(Amount::Count(first)) = partition.map(|partition| partition.value.clone()) else { continue };
        let replicas = cluster.replicas_of(workload);
        let (replicas, when) = match replicas.floor {
            Floor::Autoscaler(autoscaler) => (autoscaler.minimum_in_use(), " at low load"),
            _ => (replicas.declared, ""),
        };
        let (Some(partition), Some(replicas)) = (partition, replicas) else { continue };
        if first <= 0 || replicas <= 0 {
            continue;
        }
        // A partition counts from the first pod, whatever its ordinal.
        let Some(start) = workload.first_ordinal.or(0) else { continue };
        let (reaches, severity) = if first < replicas {
            (format!("reaches {} of its {}", replicas - first, count(replicas, "pod")), Severity::Info)
        } else if replicas == 1 {
            ("does not reach its only pod".to_owned(), Severity::Warning)
        } else {
            (format!("reaches none of its {}", count(replicas, "pod")), Severity::Warning)
        };
        // A part of the pods is a canary. An only pod, and members with data or a vote, may be updated by hand.
        let is_by_hand = replicas == 1 || cluster.keeps_data(workload) || cluster.may_vote(workload);
        let is_forgotten = first >= replicas && !is_by_hand;
        out.push(
            Finding::at(
                partition.place(),
                format!(
                    "an update of {} {reaches}{when}: those below ordinal {} keep the old template",
                    workload.title(),
                    start.saturating_add(first)
                ),
            )
            .label("holds the update back")
            .help("set `partition: 0` once the update has proven itself")
            .repair(is_forgotten.then(|| set_here(Repair::risky("set `partition: 0`"), partition, 0)))
            .severity(severity)
            .about(workload.subject()),
        );
    }
}
