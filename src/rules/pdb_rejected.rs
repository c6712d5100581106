use crate::cluster::{BudgetRefusal, Cluster, Limit, Of, set_here};
use crate::finding::Finding;
use crate::model::{Amount, Budget, Spanned};
use crate::repair::Repair;
use crate::words::{BY_PATCH, write_instead, write_number};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for budget in cluster.budgets() {
        let Some(refusal) = cluster.budget_refusal(budget) else {
            out.extend(wrong_operator(budget));
            continue;
        };
        let refused = refused(budget);
        let blocks = cluster.would_block_once_valid(budget);
        let finding = match refusal {
            BudgetRefusal::RemovedApi(version) => Finding::at(
                budget.object.api_version.place(),
                format!("the API server refuses {}: Kubernetes {version} removed policy/v1beta1", budget.title()),
            )
            .label("not served any more")
            .help(if budget.selects() && cluster.workloads_of_budget(budget).next().is_none() && blocks {
                "write `apiVersion: policy/v1`, but only if it is meant to block every drain: it allows no eviction, also \
                 where an upgraded cluster has kept it"
            } else if budget.selects() && blocks {
                "write `apiVersion: policy/v1`, and `maxUnavailable: 1` in place of its amount: as it is, it allows no eviction, also where an \
                 upgraded cluster has kept it"
            } else if budget.selects() {
                "write `apiVersion: policy/v1`"
            } else {
                "write `apiVersion: policy/v1` and a selector: `{}` selects every pod there"
            })
            .repair(served(cluster, budget)),
            BudgetRefusal::Both(min, max) => {
                let (first, second) = if min.key.start < max.key.start { (min, max) } else { (max, min) };
                let (help, repair) = keep_one(cluster, budget, min, max);
                Finding::at(
                    second.place(),
                    format!("{refused}: `minAvailable` and `maxUnavailable` exclude one another"),
                )
                .label("only one of them may be set")
                .because(first.place(), "the other one")
                .help(help)
                .repair(repair)
            }
            BudgetRefusal::Amount(field, amount, fault) => {
                let finding =
                    Finding::at(amount.place(), format!("{refused}: `{field}: {}` is not valid", amount.value))
                        .label(fault.label());
                if blocks {
                    finding
                        .help("write `maxUnavailable: 1`: the amount that was meant would allow no eviction")
                        .repair(cluster.one_at_a_time(Repair::risky("write `maxUnavailable: 1`"), budget))
                } else {
                    finding.help(write_instead(field, amount)).repair(write_number(field, amount))
                }
            }
            BudgetRefusal::Policy(policy) => {
                let meant = if policy.value.to_ascii_lowercase().starts_with("if") { "IfHealthyBudget" } else { "AlwaysAllow" };
                Finding::at(policy.place(), format!("{refused}: there is no `unhealthyPodEvictionPolicy: {}`", policy.value))
                    .label("not a policy")
                    .help(format!("write `unhealthyPodEvictionPolicy: {meant}`"))
                    .repair(set_here(Repair::risky(format!("write `{meant}`")), policy, meant))
            }
        };
        let guarded = cluster.workloads_of_budget(budget).next();
        let finding = match guarded {
            Some(workload) => finding.because(workload.object.title(), "its pods are without a budget"),
            None => finding,
        };
        let finding = match cluster.rival_of(budget) {
            Some(rival) => finding
                .because(rival.object.title(), "guards the same pods")
                .help(format!("delete it: {} is enough, and no pod under two budgets can be evicted", rival.title()))
                .repair(None),
            None => cluster.minding_stalls(budget, finding),
        };
        out.push(finding.about(budget.subject()));
    }
}

fn refused(budget: Of<'_, Budget>) -> String {
    format!("the API server refuses {}, so it guards nothing", budget.title())
}

/// Which pods such a selector will take is not worked out, so there is no fix.
fn wrong_operator(budget: Of<'_, Budget>) -> Option<Finding> {
    let mut expressions = budget.selector.iter().flat_map(|selector| &selector.expressions);
    let (word, meant) = expressions.find_map(|it| it.other_operator.as_ref().zip(it.meant_operator()))?;
    let finding =
        Finding::at(word.place(), format!("{}: a selector has no `operator: {}`", refused(budget), word.value))
            .label("not an operator")
            .help(format!("write `operator: {meant}`, and check again before you apply it: it then holds pods"));
    Some(finding.about(budget.subject()))
}

/// The same budget in the version that is served, with an amount that lets a pod go.
fn served(cluster: &Cluster, budget: Of<'_, Budget>) -> Option<Repair> {
    if !budget.selects() {
        return None;
    }
    let repair = set_here(Repair::safe("write `apiVersion: policy/v1`"), &budget.object.api_version, "policy/v1");
    if cluster.would_block_once_valid(budget) {
        // Whoever looks after pods that nobody knows here may want none of them to go.
        cluster.workloads_of_budget(budget).next()?;
        cluster.one_at_a_time(repair.risky_if(true), budget)
    } else {
        Some(repair)
    }
}

/// Of two amounts, the stricter one that lets a pod go.
fn keep_one(
    cluster: &Cluster,
    budget: Of<'_, Budget>,
    min: &Spanned<Amount>,
    max: &Spanned<Amount>,
) -> (String, Option<Repair>) {
    let spec = budget.spec.as_ref().map(|spec| spec.span);
    let without = |field| spec.map(|spec| Repair::risky(format!("remove `{field}`")).remove(spec, &[field]));
    let removal = |field| format!("remove `{field}`; {BY_PATCH} with `{field}: null`");
    // Charts write an empty text for the one that is not meant.
    let is_amount = |amount: &Spanned<Amount>| !matches!(amount.value, Amount::Text(_));
    let allowed = [Limit::MinAvailable(min), Limit::MaxUnavailable(max)].map(|it| cluster.would_allow(budget, it));
    let breaks_minimum = matches!(allowed, [Some(by_min @ 1..), Some(by_max)] if by_min < by_max)
        && cluster.workloads_of_budget(budget).all(|it| cluster.fixed_replicas(it).is_some());
    let is_counted = cluster.counts_pods(budget);
    let is_usable = is_amount(min) && (is_counted || matches!(min.value, Amount::Count(_)));
    if is_counted && is_amount(max) && !breaks_minimum && !cluster.would_block(budget, Limit::MaxUnavailable(max)) {
        (format!("keep `maxUnavailable: {}`, and {}", max.value, removal("minAvailable")), without("minAvailable"))
    } else if is_usable && !cluster.would_block(budget, Limit::MinAvailable(min)) {
        (format!("keep `minAvailable: {}`, and {}", min.value, removal("maxUnavailable")), without("maxUnavailable"))
    } else {
        let help = format!("{}, and {}", cluster.one_at_a_time_advice(budget), removal("minAvailable"));
        (help, without("minAvailable").filter(|_| is_counted).map(|repair| set_here(repair, max, 1)))
    }
}
