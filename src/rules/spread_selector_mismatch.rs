use crate::cluster::{Cluster, Uncounted, Unspread, WorkloadRef, allow};
use crate::finding::{Finding, Severity};
use crate::model::Spanned;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let labels = cluster.template_of(workload).and_then(|template| template.labels.block.as_ref());
        let replicas = cluster.replicas_of(workload);
        let single = replicas.lowest == Some(1) && replicas.declared == Some(1);
        for (key, meant) in cluster.keys_of_no_node(workload) {
            let is_required = cluster.requires_key(workload, key);
            let finding = by_no_label(workload, key, meant, is_required);
            out.push(if single && !is_required { finding.severity(Severity::Info) } else { finding });
        }
        for spread in cluster.unspread(workload) {
            let (what, label, help) = match spread.why {
                Uncounted::NoSelector => (
                    "the constraint has no `labelSelector`".to_owned(),
                    "counts no pod",
                    "add a `labelSelector` with the labels of the pod template",
                ),
                Uncounted::EmptySelector => (
                    "the scheduler counts no pod for an empty selector".to_owned(),
                    "counts no pod",
                    "write the labels of the pod template into `labelSelector`",
                ),
                Uncounted::Label { key, ref wanted, actual: Some(actual), .. } => (
                    format!("the selector wants `{wanted}`, they have `{key}: {actual}`"),
                    "does not count these pods",
                    "copy the labels of the workload's own selector",
                ),
                Uncounted::Label { ref wanted, actual: None, .. } => (
                    format!("the selector wants `{wanted}`, which they do not have"),
                    "does not count these pods",
                    "copy the labels of the workload's own selector",
                ),
                Uncounted::OtherPods => (
                    "the selector matches other pods only".to_owned(),
                    "does not count these pods",
                    "copy the labels of the workload's own selector, unless other pods are meant",
                ),
            };
            // One pod has none of its own to keep away from: others are meant. An anti-affinity may mean them in any case.
            let is_guess = cluster.template_of(workload).is_some_and(|it| it.spec.spread.is_empty());
            let wait = cluster.wait_once_spread(workload, &spread).filter(|_| spread.strict);
            let repair = repair(workload, &spread).filter(|_| !single && wait.is_none());
            let room = wait.map_or(String::new(), |wait| format!("; {wait}"));
            let mut finding = Finding::at(
                spread.place,
                format!("nothing spreads the pods of {} over `{}`: {what}", workload.title(), spread.topology_key),
            )
            .label(label)
            .help(format!("{help}{room}"))
            .repair(repair.map(|repair| repair.risky_if(is_guess)))
            .about(workload.subject());
            if let Some(labels) = labels {
                finding = finding.because(labels.key, "the labels of its pods");
            }
            let harmless = matches!(spread.why, Uncounted::OtherPods) || single;
            out.push(if harmless { finding.severity(Severity::Info) } else { finding });
        }
    }
}

fn by_no_label(workload: WorkloadRef<'_>, key: &Spanned<String>, meant: &str, is_required: bool) -> Finding {
    let harm = if is_required { "no node takes" } else { "nothing spreads" };
    let why = format!("Kubernetes gives no node the label `{}`", key.value);
    Finding::at(key.place(), format!("{harm} the pods of {}: {why}", workload.title()))
        .label("tells no nodes apart")
        .help(format!("write `{meant}`; where the spreading is required, see first that each pod has a place, and one more during an update"))
        .about(workload.subject())
}

/// The workload's own labels where none are written; else the one that differs.
fn repair(workload: WorkloadRef<'_>, spread: &Unspread<'_>) -> Option<Repair> {
    let labels = ["labelSelector", "matchLabels"];
    let repair = |title: String| Repair::safe(title).risky_if(spread.strict);
    match spread.why {
        Uncounted::NoSelector | Uncounted::EmptySelector => {
            let repair = repair("select the workload's own pods".to_owned());
            Some(repair.set(spread.owner, &labels, workload.own_labels()?))
        }
        Uncounted::Label { actual, expression: Some(expression), .. } => {
            allow(repair(format!("write `values: [{}]`", actual?)), expression, actual?)
        }
        Uncounted::Label { key, actual: Some(actual), .. } => {
            let [selector, map] = labels;
            let repair = repair(format!("write `{key}: {actual}`"));
            Some(repair.set(spread.owner, &[selector, map, key], actual))
        }
        Uncounted::Label { .. } => {
            let repair = repair("copy the labels of the workload's own selector".to_owned());
            Some(repair.replace(spread.owner, &labels, "matchLabels", workload.own_labels()?))
        }
        Uncounted::OtherPods => None,
    }
}
