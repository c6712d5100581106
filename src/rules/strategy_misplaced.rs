use crate::cluster::{Cluster, StrategyKind, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::{Amount, DROPPED, Misplaced, WorkloadKind};
use crate::repair::Repair;
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        for setting in &workload.misplaced {
            let alike = cluster.idle_for(workload, setting).filter(|_| !setting.taken);
            let holds = if setting.taken {
                format!("`{}` holds instead", setting.belongs)
            } else if setting.is_idle {
                "the defaults are the same".to_owned()
            } else if let Some(pods) = alike {
                format!("the defaults come to the same for {}", count(pods, "pod"))
            } else {
                "the defaults hold instead".to_owned()
            };
            let lacks = if setting.taken || setting.refused.is_empty() {
                format!("has no `{}`", setting.path)
            } else {
                format!("has neither `{}` nor `{}`", setting.path, setting.refused.join("` nor `"))
            };
            let finding = Finding::at(setting.place(), format!("{} {lacks}: {DROPPED}, and {holds}", workload.title()))
                .label("has no effect")
                .help(help(cluster, workload, setting) + &successors(setting))
                .repair(repair(cluster, workload, setting));
            // What is wrong with the defaults stays wrong, so that the rules about it have to be heard.
            let is_idle = setting.is_idle || alike.is_some();
            out.push(if is_idle { finding.severity(Severity::Info) } else { finding.about(workload.subject()) });
        }
    }
}

fn help(cluster: &Cluster, workload: WorkloadRef<'_>, setting: &Misplaced) -> String {
    let Misplaced { path, belongs, .. } = setting;
    let name = path.rsplit('.').next().unwrap_or(path);
    if says_more_than_its_twin(workload, setting) {
        format!("let it take the place of `{belongs}`, which only has the defaults; or remove it")
    } else if setting.taken {
        format!("remove `{name}`; `{belongs}` is set as well")
    } else if has_no_place(cluster, workload, setting) {
        "remove it: `type: Recreate` allows no `rollingUpdate`".to_owned()
    } else if setting.refused.is_empty() && is_needed(cluster, workload, setting) {
        format!("move it to `{belongs}`: its old pod may have to stop before a new one starts")
    } else if setting.refused.is_empty() && may_harm(cluster, workload, setting) {
        format!("remove it; or move it to `{belongs}`, where it may bring a gap or let an update wait")
    } else if setting.refused.is_empty() {
        format!("move it to `{belongs}`")
    } else if setting.has_rest {
        format!("move the rest of it to `{belongs}`")
    } else if is_needed(cluster, workload, setting) {
        format!(
            "write `type: Recreate` in `{belongs}` in its place: its old pod may have to stop before a new one starts"
        )
    } else {
        format!("remove `{path}`")
    }
}

/// What does the work of a DeploymentConfig's settings in a Deployment.
fn successors(setting: &Misplaced) -> String {
    let has = |key: &str| setting.refused.iter().any(|it| it == key);
    let hook = (has("pre") || has("post")).then_some("; its hook has to become a Job or an init container");
    let timeout = has("timeoutSeconds").then_some("; `timeoutSeconds` is `spec.progressDeadlineSeconds` here");
    hook.into_iter().chain(timeout).collect()
}

/// Whether it belongs in a `rollingUpdate` that `Recreate` does not allow.
fn has_no_place(cluster: &Cluster, workload: WorkloadRef<'_>, setting: &Misplaced) -> bool {
    setting.belongs.contains(".rollingUpdate") && cluster.strategy_of(workload) == StrategyKind::Recreate
}

/// Whether the strategy in the right place says nothing, as `kubectl create` prints it, and this one does.
fn says_more_than_its_twin(workload: WorkloadRef<'_>, setting: &Misplaced) -> bool {
    let strategy = &workload.strategy;
    let is_empty = strategy.rolling.is_none()
        && (strategy.kind.is_absent() || strategy.kind.known().is_some_and(|kind| kind == "RollingUpdate"));
    let asks = setting.is_drastic || setting.amounts.iter().flatten().any(Option::is_some);
    setting.taken && setting.belongs.ends_with("trategy") && setting.refused.is_empty() && is_empty && asks
}

/// What has no effect today has it tomorrow, as its author meant it. Of two settings one was meant, and which is a guess.
fn repair(cluster: &Cluster, workload: WorkloadRef<'_>, setting: &Misplaced) -> Option<Repair> {
    let spec = workload.spec.as_ref()?.span;
    let from: Vec<&str> = setting.path.strip_prefix("spec.")?.split('.').collect();
    let to: Vec<&str> = setting.belongs.strip_prefix("spec.")?.split('.').collect();
    if says_more_than_its_twin(workload, setting) || !successors(setting).is_empty() {
        return None;
    }
    if setting.taken {
        return Some(Repair::risky(format!("remove `{}`", setting.path)).remove(spec, &from));
    }
    if !setting.refused.is_empty() {
        let nothing_else = !setting.has_rest && !is_needed(cluster, workload, setting);
        return nothing_else.then(|| Repair::safe(format!("remove `{}`", setting.path)).remove(spec, &from));
    }
    if has_no_place(cluster, workload, setting) {
        return None;
    }
    let repair = Repair::safe(format!("move it to `{}`", setting.belongs));
    let repair = repair.risky_if(cluster.stops_more_with(workload, setting));
    (!may_harm(cluster, workload, setting)).then(|| repair.relocate(spec, &from, spec, &to))
}

/// Whether it asks for `Recreate` or for no surge, and something speaks against a second pod beside the only one.
fn is_needed(cluster: &Cluster, workload: WorkloadRef<'_>, setting: &Misplaced) -> bool {
    setting.is_drastic
        && matches!(setting.amounts, None | Some([Some(Amount::Count(0) | Amount::Percent(0)), _]))
        && workload.kind == WorkloadKind::Deployment
        && cluster.replicas_of(workload).lowest == Some(1)
        && cluster.has_reason_for_turns(workload)
}

/// Whether it would begin to stop all pods at once or more than may go, or to wait for room or for somebody to delete them.
fn may_harm(cluster: &Cluster, workload: WorkloadRef<'_>, setting: &Misplaced) -> bool {
    let needs_room = matches!(setting.amounts, Some([_, Some(Amount::Count(0) | Amount::Percent(0))]));
    let minds_more = || workload.is_stateful() || cluster.budgets_of(workload).next().is_some();
    setting.is_drastic
        || needs_room && cluster.may_not_surge(workload)
        || cluster.stops_more_with(workload, setting) && minds_more()
}
