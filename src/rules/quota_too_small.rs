use crate::cluster::{Cluster, Lack};
use crate::finding::{Finding, Severity};
use crate::model::as_quantity;
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some((shortage, lack)) = cluster.shortage_of(workload) else { continue };
        let who = match lack.refused.len() {
            ..2 => workload.title(),
            all => format!("{} or of {}", workload.title(), count(all - 1, "other workload")),
        };
        let (hard, used) = (as_quantity(lack.hard.value), as_quantity(lack.used));
        let numbers = format!("{} allows `{}: {hard}`, the pods take {used}", shortage.quota, lack.name);
        let needed = |it: &Lack| format!("`{}: {}`", it.name, as_quantity(it.used.saturating_add(it.more)));
        let needed: Vec<String> = shortage.lacks.iter().map(needed).collect();
        let raise = format!("raise the quota to at least {}", needed.join(", "));
        let place = workload.replicas.place().unwrap_or_else(|| workload.head());
        let finding = if lack.is_overdrawn() {
            Finding::at(
                place,
                format!("some pods of {who} are never made, and an evicted one may not come back: {numbers}"),
            )
            .label("more than the namespace may have")
            .help(format!("{raise}, or ask for less"))
        } else {
            Finding::at(
                place,
                format!("an update of {who} never ends: {numbers}, and it needs {} more", as_quantity(lack.more)),
            )
            .label("no old pod goes first")
            .help(raise + &cluster.within_quota_advice(workload))
        };
        let finding = finding.because(lack.hard.place(), "no pod is made beyond this").about(workload.subject());
        out.push(if shortage.is_certain { finding } else { finding.severity(Severity::Warning) });
    }
}
