use crate::cluster::{Cluster, Need, Obstacle, RolloutNumbers, StrategyKind, WorkloadRef, set_here};
use crate::finding::{Finding, Severity};
use crate::model::{Amount, Field};
use crate::repair::Repair;
use crate::source::Span;
use crate::words::{all_pods, count};

/// Images whose makers want them replaced on all nodes at once. New managers of Longhorn wait until all old ones are gone.
/// Source: longhorn/charts issue 245, kubernetes-sigs/dra-driver-nvidia-gpu pull request 616.
const ALL_AT_ONCE: &[&str] = &["dra-driver-nvidia-gpu", "k8s-dra-driver-gpu", "longhorn-manager"];

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads().filter(|workload| !cluster.only_waits(*workload)) {
        if workload.is_per_node() {
            out.extend(all_nodes(cluster, workload));
        } else if !workload.is_stateful() {
            out.extend(drops_all(cluster, workload));
        }
    }
}

fn drops_all(cluster: &Cluster, workload: WorkloadRef<'_>) -> Option<Finding> {
    let numbers = cluster.rollouts_of(workload).find(|numbers| numbers.unavailable >= numbers.replicas)?;
    let (place, cause) = cause(workload, &numbers);
    // Work that nobody asks for stands still, too.
    let is_told = numbers.replicas > 1 && !numbers.forced && !cluster.elects_leader(workload);
    let gap = cluster.gap_severity(workload, numbers.replicas);
    let severity = gap.or(is_told.then_some(Severity::Info))?;
    let (update, severity) = if workload.has_weighted_step() && numbers.surge > 0 {
        (
            format!("an update of {} that skips its steps, as by `promote --full`,", workload.title()),
            severity.min(Severity::Warning),
        )
    } else {
        (format!("a rolling update of {}", workload.title()), severity)
    };
    let all = all_pods(numbers.replicas);
    let mut finding = Finding::at(place, format!("{update} may remove {all} before a new one is ready: {cause}"))
        .label(format!("{} of {} may go", numbers.unavailable, count(numbers.replicas, "pod")))
        .severity(severity)
        .about(workload.subject());
    if let Some((minimum, field)) = cluster.shrunk_to(workload, numbers.replicas) {
        finding = finding.because(minimum, format!("`{field}` lets it shrink to {}", count(numbers.replicas, "pod")));
    }
    if let Some(exposure) = cluster.exposure_of(workload) {
        finding = finding.because(exposure.service.object.title(), "clients reach it here");
    }
    let obstacle = cluster.may_run_twice(workload).obstacle();
    // That the old pod stops first is what this is about.
    let speaks = |obstacle: &Obstacle<'_>| numbers.replicas > 1 || !matches!(obstacle.need, Need::Turn);
    if let Some(obstacle) = obstacle.filter(speaks) {
        finding = finding.because(obstacle.place, obstacle.why);
    }
    let (help, repair) = cluster.keep_one(workload, &numbers);
    // Old and new workers may not get along.
    Some(finding.help(help).repair(repair.filter(|_| gap.is_some())))
}

/// The field that brings it about, and how.
fn cause(workload: WorkloadRef<'_>, numbers: &RolloutNumbers) -> (Span, String) {
    let rolling = workload.strategy.rolling.as_ref();
    let unavailable = rolling.map(|rolling| &rolling.max_unavailable);
    if let Some(amount) = unavailable.and_then(|field| field.set()).filter(|_| !numbers.forced) {
        return (amount.place(), format!("`maxUnavailable: {}` of {}", amount.value, count(numbers.replicas, "pod")));
    }
    let place = unavailable
        .and_then(Field::place)
        .or_else(|| rolling.and_then(|rolling| rolling.max_surge.place()))
        .unwrap_or_else(|| workload.head());
    if numbers.forced {
        (place, "`maxSurge` and `maxUnavailable` both come to 0, so the controller takes 1 pod".to_owned())
    } else {
        (place, "that is the default without `maxSurge`".to_owned())
    }
}

fn all_nodes(cluster: &Cluster, workload: WorkloadRef<'_>) -> Option<Finding> {
    let amount = workload.strategy.rolling.as_ref()?.max_unavailable.set()?;
    let all = matches!(amount.value, Amount::Percent(100));
    let has_to = || {
        let mut images = cluster.containers(workload).filter_map(|it| it.container.named_image());
        images.any(|image| ALL_AT_ONCE.iter().any(|name| image.contains(name)))
    };
    (all && cluster.strategy_of(workload) == StrategyKind::Rolling && !has_to()).then(|| {
        let finding = Finding::at(
            amount.place(),
            format!("a rolling update of {} may stop its pods on all nodes at once", workload.title()),
        )
        .label("all of them")
        .help("set `maxUnavailable: 1`, or a small percentage")
        .severity(Severity::Warning)
        .about(workload.subject());
        if cluster.node_gap(workload).is_some_and(|gap| gap.obstacle.is_none()) {
            return finding
                .help("start new pods first, by `maxSurge` and `maxUnavailable: 0`: each node needs its own");
        }
        // What nobody misses for a moment is updated at once on purpose: node by node that takes hours.
        let is_missed = cluster.is_missed(&finding);
        finding.repair(is_missed.then(|| set_here(Repair::risky("set `maxUnavailable: 1`"), amount, 1)))
    })
}
