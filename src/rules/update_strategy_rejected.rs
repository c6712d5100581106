use crate::cluster::{Cluster, StrategyRefusal, set_here};
use crate::finding::{Finding, Severity};
use crate::repair::Repair;
use crate::words::{write_instead, write_number};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(refusal) = cluster.strategy_refusal(workload) else { continue };
        let refused = format!("the API server refuses {}, so no update arrives", workload.title());
        let kind = &workload.object.kind.value;
        let would_drop_all = |strategy: &str| {
            let pods = cluster.replicas_of(workload).lowest.filter(|pods| *pods > 1);
            let is_missed = |pods| {
                !cluster.has_reason_for_turns(workload) || cluster.gap_severity(workload, pods) > Some(Severity::Info)
            };
            strategy == "Recreate" && cluster.exposure_of(workload).is_some() && pods.is_some_and(is_missed)
        };
        let finding = match refusal {
            StrategyRefusal::Kind(written, [rolling, other], meant) => {
                let is_alone = other == "Recreate" && cluster.has_to_be_alone(workload);
                let meant = if is_alone && workload.strategy.rolling.is_none() { other } else { meant };
                Finding::at(written.place(), format!("{refused}: a {kind} has no strategy `{}`", written.value))
                    .label(format!("`{rolling}` or `{other}`"))
                    .help(format!("write `type: {meant}`"))
                    .repair(set_here(Repair::risky(format!("write `type: {meant}`")), written, meant))
            }
            StrategyRefusal::Gated(written) => Finding::at(
                written.place(),
                format!("{refused}: a {kind} has no strategy `Recreate`, unless the feature gate `StatefulSetRecreateStrategy` is on"),
            )
            .label("off by default")
            .help("write `type: RollingUpdate`; with the gate, every update stops all pods before a new one starts"),
            StrategyRefusal::Block(block, written) => Finding::at(
                block.key,
                format!("{refused}: `rollingUpdate` may not stand beside `type: {}`", written.value),
            )
            .label("not allowed here")
            .because(written.place(), "the type")
            .help(if would_drop_all(written) {
                let rolling = cluster.recreate_advice(workload);
                format!("{rolling}; or remove the `rollingUpdate` block, if each update may stop all pods")
            } else {
                "remove the `rollingUpdate` block".to_owned()
            })
            .repair(workload.strategy.block.as_ref().filter(|_| !would_drop_all(written)).map(|strategy| {
                // Unless old pods have to stop first, the other half may be what is meant.
                let repair = Repair::safe("remove the `rollingUpdate` block").risky_if(!cluster.has_reason_for_turns(workload));
                repair.remove(strategy.span, &["rollingUpdate"])
            })),
            StrategyRefusal::Amount(field, amount, fault) => {
                Finding::at(amount.place(), format!("{refused}: `{field}: {}` is not valid", amount.value))
                    .label(fault.label())
                    .help(write_instead(field, amount))
                    .repair(write_number(field, amount))
            }
            StrategyRefusal::Zero(amount) => {
                Finding::at(amount.place(), format!("{refused}: without surge, `maxUnavailable` may not be 0"))
                    .label("no pod may ever be replaced")
                    .help("write `maxUnavailable: 1`")
                    .repair(set_here(Repair::safe("write `maxUnavailable: 1`"), amount, 1))
            }
            StrategyRefusal::Later(amount, version) => Finding::at(
                amount.place(),
                format!(
                    "Kubernetes {} drops `maxUnavailable: {}` of {}, {version} refuses it",
                    cluster.kubernetes(),
                    amount.value,
                    workload.title()
                ),
            )
            .label("not valid")
            .help("write `maxUnavailable: 1`, the default")
            .repair(set_here(Repair::safe("write `maxUnavailable: 1`"), amount, 1))
            .severity(Severity::Warning),
            StrategyRefusal::BothZero(rolling) => {
                let why = if workload.is_per_node() && rolling.max_surge.is_absent() { ", the default," } else { "" };
                let (help, repair) = cluster.unfreeze_update(workload);
                Finding::at(
                    rolling.max_unavailable.place().unwrap_or(rolling.block.key),
                    format!("{refused}: `maxSurge`{why} and `maxUnavailable` may not both be 0"),
                )
                .label("neither more pods nor fewer")
                .help(help)
                .repair(repair)
            }
            StrategyRefusal::BothSet(rolling) => {
                let default = if rolling.max_unavailable.is_absent() { " is 1 by default and" } else { "" };
                let number = if cluster.may_not_surge(workload) { "maxSurge" } else { "maxUnavailable" };
                let help = format!("set `{number}: 0`");
                Finding::at(
                    rolling.max_surge.place().unwrap_or(rolling.block.key),
                    format!("{refused}: `maxUnavailable`{default} has to be 0 beside `maxSurge`"),
                )
                .label("only one of them may be above 0")
                .help(help.as_str())
                .repair(workload.set_rolling(Repair::risky(help), &[(number, 0)]))
            }
            StrategyRefusal::Deadline(place, deadline, ready) => Finding::at(
                place,
                format!("{refused}: `progressDeadlineSeconds`, {deadline}, has to be greater than `minReadySeconds`, {ready}"),
            )
            .label("over before a pod counts as available")
            .help(format!("set `progressDeadlineSeconds: {}`", ready.saturating_add(600)))
            .repair(workload.set_in_spec(
                Repair::safe(format!("set `progressDeadlineSeconds: {}`", ready.saturating_add(600))),
                "progressDeadlineSeconds",
                ready.saturating_add(600),
            )),
        };
        out.push(finding.about(workload.subject()));
    }
}
