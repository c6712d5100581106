use crate::cluster::{BudgetNumbers, Cluster, Floor, Limit, Matched, Moment, Of};
use crate::finding::{Finding, Severity};
use crate::model::{Amount, Budget, Spanned, WorkloadKind};
use crate::words::{count, drain_of};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for budget in cluster.budgets() {
        let (field, amount) = match budget.limit() {
            Limit::MinAvailable(amount) => ("minAvailable", amount),
            Limit::MaxUnavailable(amount) => ("maxUnavailable", amount),
            Limit::Neither | Limit::Unknown => continue,
        };
        let numbers = cluster.budget_at_minimum(budget);
        let blocks = numbers.as_ref().map_or_else(
            || budget.blocks_always() && budget.selects(),
            |numbers| numbers.expected >= 1 && numbers.allowed == 0,
        );
        if blocks && cluster.is_for_jobs_elsewhere(budget) {
            out.push(of_jobs(budget, field, amount));
        } else if blocks && budget.is_for_strimzi() {
            // Source: strimzi-kafka-operator#8369: nobody can ask a StrimziPodSet how many pods there should be.
            let help = "write only a `minAvailable` of one less than there are pods, unless Strimzi's Drain Cleaner has the operator move these pods";
            out.push(report(cluster, budget, field, amount, None).help(help).repair(None).severity(Severity::Warning));
        } else if blocks && cluster.guards_nothing(budget) && cluster.has_all_pods_near(budget) {
            let mut finding = report(cluster, budget, field, amount, None);
            finding.message.push_str(", once a pod has its labels");
            out.push(finding.severity(Severity::Warning));
        } else if blocks && cluster.guards_only_canary(budget) {
            let mut finding = report(cluster, budget, field, amount, None);
            finding.message.push_str(" while Flagger tries a new version; the pods that serve have another label");
            out.push(finding.severity(Severity::Warning));
        } else if blocks {
            out.push(report(cluster, budget, field, amount, numbers.as_ref()));
        } else if let Some(Moment { healthy, desired, expected }) = cluster.blocks_now(budget) {
            // Where enough are healthy, it may be over as soon as the last one is, as in any update.
            let severity = if healthy < desired { Severity::Error } else { Severity::Warning };
            out.push(
                Finding::at(
                    amount.place(),
                    format!(
                        "{} allows no eviction now: it keeps {desired} healthy, and {healthy} of {} are, so {} waits",
                        budget.title(),
                        count(expected, "pod"),
                        drain_of(&cluster.nodes_of(cluster.workloads_of_budget(budget)), "their nodes"),
                    ),
                )
                .label("0 disruptions allowed")
                .help("repair the pods, or set `unhealthyPodEvictionPolicy: AlwaysAllow`, which lets broken pods go")
                .severity(severity)
                .about(budget.subject()),
            );
        }
    }
}

/// Jobs end, and somebody may want them to be left alone until then.
fn of_jobs(budget: Of<'_, Budget>, field: &str, amount: &Spanned<Amount>) -> Finding {
    let (title, amount, place) = (budget.title(), &amount.value, amount.place());
    let message = format!(
        "{title} allows no eviction: `{field}: {amount}` leaves none to spare, so a drain waits as long as one of its pods runs"
    );
    Finding::at(place, message)
        .label("0 disruptions allowed")
        .help("write `maxUnavailable: 1`, unless its pods are those of jobs that are to finish")
        .severity(Severity::Warning)
        .about(budget.subject())
}

fn report(
    cluster: &Cluster,
    budget: Of<'_, Budget>,
    field: &str,
    amount: &Spanned<Amount>,
    numbers: Option<&BudgetNumbers<'_>>,
) -> Finding {
    // None of any number is none.
    let counted = numbers.filter(|_| field == "minAvailable" || !budget.blocks_always());
    let of = counted.map_or_else(String::new, |numbers| format!(" of {}", count(numbers.expected, "pod")));
    let rounded = match (numbers, &amount.value) {
        (Some(numbers), Amount::Percent(_)) if field == "minAvailable" => {
            format!(" (rounded up to {})", numbers.desired)
        }
        _ => String::new(),
    };
    let is_too_many = numbers.is_some_and(|numbers| numbers.desired > numbers.expected);
    let comes_to = if is_too_many { "is more than there are" } else { "leaves none to spare" };
    let finding = Finding::at(
        amount.place(),
        format!(
            "{} allows no eviction: `{field}: {}`{of}{rounded} {comes_to}, so {} never ends",
            budget.title(),
            amount.value,
            drain_of(&cluster.nodes_of(cluster.workloads_of_budget(budget)), "their node"),
        ),
    )
    .label("0 disruptions allowed")
    .about(budget.subject());
    let finding = finding.help(cluster.eviction_advice(budget, numbers));
    // Without a controller nobody knows how many there should be, so that no other amount helps.
    if numbers.is_some_and(|numbers| numbers.matched.iter().all(|matched| matched.workload.kind == WorkloadKind::Pod)) {
        return finding;
    }
    // Only where rounding is to blame it is certain that nobody wanted it.
    let repair = cluster.unblock(budget).map(|repair| repair.risky_if(!by_rounding(budget, amount, numbers)));
    // Pods that nobody here makes may be builds, or the primary of a database.
    let is_known = cluster.workloads_of_budget(budget).next().is_some();
    let repair =
        repair.filter(|_| is_known && !cluster.guards_all_that_vote(budget) && !cluster.guards_only_copy(budget));
    let mut finding = finding.repair(repair.filter(|_| cluster.condition_for_evictions(budget).is_none()));
    // A minimum needs nobody to count, so an autoscaler frees it beside the pods of a Job, too.
    let is_scaled = |it: &BudgetNumbers<'_>| it.matched.iter().any(|it| matches!(it.floor, Floor::Autoscaler(_)));
    let Some(numbers) = numbers.filter(|it| cluster.counts_pods(budget) || is_scaled(it)) else { return finding };
    for matched in &numbers.matched {
        finding = match matched.floor {
            Floor::Written(place) => finding.because(place, count(matched.pods, "pod")),
            Floor::Default => {
                finding.because(matched.workload.head(), format!("{}, the default", count(matched.pods, "pod")))
            }
            Floor::Autoscaler(autoscaler) => {
                let (place, name) = autoscaler.minimum_field();
                let pods = count(matched.pods, "pod");
                finding.because(
                    place.unwrap_or_else(|| autoscaler.object.title()),
                    if starts_on_demand(matched) {
                        format!("it runs on demand, with at least {pods}")
                    } else {
                        format!("`{name}` lets it shrink to {pods}")
                    },
                )
            }
            Floor::Unknown => finding,
        };
    }
    let only_at_minimum = cluster.budget_as_declared(budget).is_some_and(|numbers| numbers.allowed > 0);
    let autoscaled = numbers.matched.iter().any(
        |matched| matches!(matched.floor, Floor::Autoscaler(autoscaler) if autoscaler.max.known() != Some(&matched.pods)),
    );
    let sometimes = (autoscaled || only_at_minimum) && !budget.blocks_always() && !cluster.blocks_at_maximum(budget);
    let on_demand = numbers.matched.iter().all(starts_on_demand);
    if let [only @ Matched { pods: 1, .. }] = numbers.matched.as_slice()
        && matches!(amount.value, Amount::Count(_))
        && let Some(veto) = cluster.drain_veto(only.workload)
    {
        return finding
            .because(veto.annotation.place(), "its pod is meant to stay")
            .repair(None)
            .severity(Severity::Info);
    }
    if sometimes || on_demand || cluster.keeps_the_only_one(budget) {
        finding.severity(Severity::Warning)
    } else {
        finding
    }
}

/// Whether there may be no pod to evict at all.
fn starts_on_demand(matched: &Matched<'_>) -> bool {
    matches!(matched.floor, Floor::Autoscaler(autoscaler) if autoscaler.minimum() == Some(0))
}

/// Whether a percentage that leaves some pods to spare leaves none of so few.
fn by_rounding(budget: Of<'_, Budget>, amount: &Spanned<Amount>, numbers: Option<&BudgetNumbers<'_>>) -> bool {
    matches!(amount.value, Amount::Percent(_))
        && !budget.blocks_always()
        && numbers.is_some_and(|numbers| numbers.expected >= 2)
}
