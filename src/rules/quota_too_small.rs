use crate::cluster::{Cluster, Lack};
use crate::finding::{Finding, Severity};
use crate::model::as_quantity;
use crate::words::RAISE_QUOTA;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for quota in cluster.quotas() {
        let lacks = cluster.lacks_of(quota);
        let Some(lack) = lacks.iter().find(|lack| lack.is_overdrawn()) else { continue };
        let Some(largest) = cluster.workload_of(lack.largest) else { continue };
        let harm = "some pods are never made, and an evicted one may not come back";
        let finding = Finding::at(lack.hard.place(), format!("{harm}: {}", numbers(lack)))
            .label("no pod is made beyond this")
            .because(largest.object.title(), format!("{} takes most", largest.title()))
            .help(format!("{}, or ask for less", raise(lacks)));
        out.push(weighed(finding, lack).about(quota.subject()));
    }
    for workload in cluster.workloads() {
        let lacks = cluster.lacks_of(workload);
        let Some(lack) = lacks.first().filter(|_| !lacks.iter().any(Lack::is_overdrawn)) else { continue };
        let is_in_thousandths = as_quantity(lack.used).ends_with('m');
        let more = if is_in_thousandths { format!("{}m", lack.more) } else { as_quantity(lack.more) };
        let title = workload.title();
        let message = format!("an update of {title} never ends: {}, and it needs {more} more", numbers(lack));
        let finding = Finding::at(workload.replicas.place().unwrap_or_else(|| workload.head()), message)
            .label("no old pod goes first")
            .because(lack.hard.place(), "no pod is made beyond this")
            .help(cluster.quota_advice(workload, raise(lacks)));
        out.push(weighed(finding, lack).about(workload.subject()));
    }
}

fn numbers(Lack { quota, name, hard, used, .. }: &Lack) -> String {
    format!("{quota} allows `{name}: {}`, the pods take {}", as_quantity(hard.value), as_quantity(*used))
}

fn raise(lacks: &[Lack]) -> String {
    let needed = |it: &Lack| format!("`{}: {}`", it.name, as_quantity(it.written.saturating_add(it.more)));
    format!("{RAISE_QUOTA} to at least {}", lacks.iter().map(needed).collect::<Vec<_>>().join(", "))
}

fn weighed(mut finding: Finding, lack: &Lack) -> Finding {
    if let Some(range) = lack.range {
        finding = finding.because(range, "containers that name no amount get its defaults");
    }
    finding.severity(if lack.is_certain { Severity::Error } else { Severity::Warning })
}
