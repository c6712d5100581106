use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::model::Selector;
use crate::words::Stray;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for budget in cluster.budgets() {
        if !cluster.guards_nothing(budget) {
            continue;
        }
        let place = budget.selector.as_ref().map(Selector::place);
        let title = budget.title();
        let Some(selector) = budget.selector.as_ref().filter(|selector| !selector.is_empty()) else {
            if cluster.neighbours_of(budget.object).next().is_some() {
                let place =
                    place.or(budget.spec.as_ref().map(|spec| spec.key)).unwrap_or_else(|| budget.object.title());
                let why = if budget.selector.is_some() { "an empty selector in policy/v1beta1" } else { "no selector" };
                let finding = Finding::at(place, format!("{title} has {why} and so guards no pod"));
                let help = "select the labels of the pods that it is for, with an amount that lets one of them go";
                out.push(finding.label("selects nothing").help(help).about(budget.subject()));
            }
            continue;
        };
        let place = place.unwrap_or_else(|| budget.object.title());
        if let Some(near) = cluster.near_miss(budget.object, selector) {
            let stray = Stray {
                outcome: format!("{title} guards nothing"),
                object: budget.object,
                selector,
                place,
                labels: Some((selector.span, "matchLabels")),
                meant: "this is probably what it should guard",
            };
            let mut finding = stray.misses(cluster, &near).about(budget.subject());
            let step = (finding.help.unwrap_or_default(), finding.repair);
            let (help, repair) = cluster.guard_with(budget, near.workload(), step);
            (finding.help, finding.repair) = (Some(help), repair);
            if cluster.would_keep_none_of(budget, near.workload()) {
                finding.severity = Some(Severity::Info);
            }
            out.push(finding);
        } else if let Some(workload) = cluster.namesake_of(budget) {
            let pods = workload.title();
            let step = format!("select by the labels that the selector of {pods} has");
            let (help, _) = cluster.guard_with(budget, workload, (step, None));
            let finding = Finding::at(place, format!("{title} guards nothing: the pods of {pods} have other labels"))
                .label("selects nothing")
                .because(workload.object.title(), "this is probably what it should guard")
                .help(help)
                .about(budget.subject());
            out.push(if cluster.would_keep_none_of(budget, workload) {
                finding.severity(Severity::Info)
            } else {
                finding
            });
        } else if cluster.has_all_pods_near(budget) {
            out.push(
                Finding::at(place, format!("{title} selects no pod of these manifests"))
                    .label("selects nothing here")
                    .help("compare the selector with the labels of the pod templates")
                    .severity(Severity::Info)
                    .about(budget.subject()),
            );
        }
    }
}
