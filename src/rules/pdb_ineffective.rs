use crate::cluster::{BudgetNumbers, Cluster, Floor, Limit, Of};
use crate::finding::{Finding, Severity};
use crate::model::{Amount, Budget, Selector};
use crate::words::{all_pods, count, list};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for budget in cluster.budgets() {
        let Some(numbers) = cluster.budget_as_declared(budget) else { continue };
        if numbers.allowed > 0 && cluster.leaves_copy_unguarded(budget) {
            out.push(of_canary(budget));
            continue;
        }
        // Pods that keep room for others are there to be evicted.
        if numbers.matched.iter().all(|matched| cluster.only_waits(matched.workload)) {
            continue;
        }
        let (field, amount) = match budget.limit() {
            Limit::MinAvailable(amount) => ("minAvailable", amount),
            Limit::MaxUnavailable(amount) => ("maxUnavailable", amount),
            Limit::Neither | Limit::Unknown => continue,
        };
        // Several pods may be enough as declared, and yet all may go when an autoscaler leaves its minimum.
        let least = cluster.budget_at_minimum(budget);
        let guards_nothing = |numbers: &&BudgetNumbers<'_>| numbers.desired == 0 && numbers.expected >= 2;
        let loose = [Some(&numbers), least.as_ref()].into_iter().flatten().find(guards_nothing);
        let titles: Vec<String> = numbers.matched.iter().map(|matched| matched.workload.title()).collect();
        if let Some(loose) = loose {
            let (help, repair) = cluster.tighten(budget);
            let mut finding = Finding::at(
                amount.place(),
                format!(
                    "{} guards nothing: `{field}: {}` lets {} of {} be evicted at once",
                    budget.title(),
                    amount.value,
                    all_pods(loose.expected),
                    list(&titles)
                ),
            )
            .label("0 pods have to stay")
            .help(help)
            .repair(repair)
            .about(budget.subject());
            for matched in loose.matched.iter().filter(|_| loose.expected < numbers.expected) {
                let Floor::Autoscaler(autoscaler) = matched.floor else { continue };
                let (place, name) = autoscaler.minimum_field();
                finding = finding.because(
                    place.unwrap_or_else(|| autoscaler.object.title()),
                    format!("`{name}` lets it shrink to {}", count(matched.pods, "pod")),
                );
            }
            out.push(finding);
            continue;
        }
        // One number for several workloads is met by their sum.
        let Amount::Count(least) = amount.value else { continue };
        let spared =
            numbers.matched.iter().find(|matched| matched.pods >= 2 && numbers.expected - matched.pods >= least);
        if let Some(spared) = spared.filter(|_| field == "minAvailable" && numbers.matched.len() > 1) {
            out.push(
                Finding::at(
                    amount.place(),
                    format!(
                        "{} does not guard {}: the other workloads that it selects make up `{field}: {least}` alone",
                        budget.title(),
                        spared.workload.title()
                    ),
                )
                .label(format!("met by the sum of {} pods", numbers.expected))
                .because(spared.workload.object.title(), format!("{} may be evicted at once", all_pods(spared.pods)))
                .help("give each workload a budget of its own")
                .severity(Severity::Info)
                .about(budget.subject()),
            );
        }
    }
}

fn of_canary(budget: Of<'_, Budget>) -> Finding {
    let place = budget.selector.as_ref().map_or_else(|| budget.object.title(), Selector::place);
    let message = format!("{} guards no pod that serves: Flagger gives those another label", budget.title());
    Finding::at(place, message)
        .label("only the pods of a version that is tried")
        .help("write `-primary` behind the name that it selects, as Flagger does")
        .about(budget.subject())
}
