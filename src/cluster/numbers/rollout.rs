//! How many pods a rolling update adds and takes.

use super::arithmetic::{Round, resolve, resolve_or};
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::model::{Amount, Field, Misplaced, Rolling, Spanned, WorkloadKind};
use crate::source::Span;

/// Deployment, Argo Rollout and DeploymentConfig have the same default for both.
/// Source: kubernetes `pkg/apis/apps/v1/defaults.go`, argo-rollouts `utils/defaults/defaults.go`, openshift/api `apps/v1/types.go`.
pub(in crate::cluster) const DEFAULT_PERCENT: Amount = Amount::Percent(25);
/// Source: kruise `apis/apps/defaults/v1alpha1.go`.
const DEFAULT_CLONESET_UNAVAILABLE: Amount = Amount::Percent(20);

/// Source: argo-rollouts `utils/defaults/defaults.go`: time for every node to send requests to the new pods.
pub const DEFAULT_SCALE_DOWN_DELAY: i64 = 30;

/// How new pods replace old ones.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum StrategyKind {
    /// Step by step.
    Rolling,
    /// All old pods first, then the new ones.
    Recreate,
    /// A full second set, then a switch.
    BlueGreen,
    /// A second set, to which a router leads the clients bit by bit.
    Routed,
    /// Only when pods are deleted.
    OnDelete,
    /// Only known later, or nothing that the API knows.
    Unknown,
}

impl StrategyKind {
    /// Whether the old pods stay until the new ones have taken over.
    pub fn keeps_old_pods(self) -> bool {
        matches!(self, Self::BlueGreen | Self::Routed)
    }
}

/// What a rolling update may do at a number of replicas.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub struct RolloutNumbers {
    /// The replicas that the percentages are of.
    pub replicas: i64,
    /// Pods above that number.
    pub surge: i64,
    /// Pods below that number.
    pub unavailable: i64,
    /// Whether both came to 0, so that the controller takes 1 for `unavailable`.
    pub forced: bool,
}

impl RolloutNumbers {
    /// The pods that stay available.
    pub fn available(&self) -> i64 {
        (self.replicas - self.unavailable).max(0)
    }

    /// Whether no old pod goes before a new one is ready beside it.
    pub fn has_to_surge(&self) -> bool {
        self.surge > 0 && self.unavailable == 0
    }
}

impl Cluster<'_> {
    /// How new pods of a workload replace old ones.
    pub fn strategy_of(&self, workload: WorkloadRef<'_>) -> StrategyKind {
        let strategy = &workload.strategy;
        match workload.kind {
            WorkloadKind::Rollout if strategy.blue_green.is_some() => return StrategyKind::BlueGreen,
            WorkloadKind::Rollout if workload.routes_canary() => return StrategyKind::Routed,
            WorkloadKind::Rollout if strategy.canary.is_some() => return StrategyKind::Rolling,
            // Its other types say how a pod is changed: in place, or by a new one.
            WorkloadKind::CloneSet => {
                let by_hand = strategy.kind.known().is_some_and(|kind| kind == "OnDelete");
                return if by_hand { StrategyKind::OnDelete } else { StrategyKind::Rolling };
            }
            WorkloadKind::Deployment
            | WorkloadKind::DeploymentConfig
            | WorkloadKind::StatefulSet
            | WorkloadKind::AdvancedStatefulSet
            | WorkloadKind::DaemonSet
            | WorkloadKind::AdvancedDaemonSet => {}
            _ => return StrategyKind::Unknown,
        }
        if strategy.kind.is_absent() {
            return StrategyKind::Rolling; // The default type of every kind.
        }
        match strategy.kind.known().map(String::as_str) {
            Some("RollingUpdate" | "Rolling") => StrategyKind::Rolling,
            Some("Recreate") => StrategyKind::Recreate,
            Some("OnDelete") => StrategyKind::OnDelete,
            _ => StrategyKind::Unknown,
        }
    }

    /// Whether an update stops the old pods of a workload only when no more requests come for them: blue-green, some time
    /// after the Service has left them.
    pub(in crate::cluster) fn stops_after_switch(&self, workload: WorkloadRef<'_>) -> bool {
        let delay = workload.strategy.blue_green.as_ref().map(|strategy| &strategy.scale_down_delay_seconds);
        let delay = delay.and_then(|delay| delay.or(DEFAULT_SCALE_DOWN_DELAY));
        self.strategy_of(workload) == StrategyKind::BlueGreen
            && delay.is_some_and(|seconds| seconds >= self.thresholds.minimum_delay)
    }

    /// What a rolling update of a workload may do at `replicas`, for a DaemonSet: on that many nodes; `None` when it does
    /// not roll, or that is not known. Blue-green and a routed canary are a surge of as many pods again.
    pub fn rollout_at(&self, workload: WorkloadRef<'_>, replicas: i64) -> Option<RolloutNumbers> {
        match self.strategy_of(workload) {
            StrategyKind::Rolling => {}
            // All new pods are there before an old one goes. Source: argo-rollouts `rollout/bluegreen.go`.
            StrategyKind::BlueGreen => {
                return Some(RolloutNumbers { replicas, surge: replicas, unavailable: 0, forced: false });
            }
            // `maxSurge` and `maxUnavailable` do not count. Source: argo-rollouts `utils/replicaset/canary.go`,
            // `CalculateReplicaCountsForTrafficRoutedCanary`.
            StrategyKind::Routed => {
                let canary = workload.body.strategy.canary.as_ref()?;
                // Otherwise old pods go after the clients that have left them, and there is one more at least.
                let all_stay = !canary.dynamic_stable_scale.or(false)?;
                let surge = if all_stay { replicas } else { 1 };
                return Some(RolloutNumbers { replicas, surge, unavailable: 0, forced: false });
            }
            _ => return None,
        }
        match workload.kind {
            WorkloadKind::Deployment | WorkloadKind::Rollout | WorkloadKind::DeploymentConfig => {
                deployment(workload, replicas)
            }
            WorkloadKind::CloneSet => clone_set(workload, replicas),
            WorkloadKind::StatefulSet | WorkloadKind::AdvancedStatefulSet => stateful_set(workload, replicas),
            WorkloadKind::DaemonSet | WorkloadKind::AdvancedDaemonSet => daemon_set(workload, replicas),
            _ => None,
        }
    }

    /// The number of a workload's pods, if an update of so many is the same with a misplaced setting where it belongs.
    pub fn idle_for(&self, workload: WorkloadRef<'_>, setting: &Misplaced) -> Option<i64> {
        self.before_and_after_moving(workload, setting).filter(|(now, then)| now == then).map(|(now, _)| now.replicas)
    }

    /// Whether an update would stop several pods at once with it there, and more than it does.
    pub fn stops_more_with(&self, workload: WorkloadRef<'_>, setting: &Misplaced) -> bool {
        // Where nobody knows how many pods there are, only the amount tells.
        let is_above_default = || match &setting.amounts {
            Some([_, Some(Amount::Count(pods))]) => *pods > 1,
            Some([_, Some(Amount::Percent(share))]) => match (workload.kind, DEFAULT_PERCENT) {
                (WorkloadKind::Deployment, Amount::Percent(usual)) => *share > usual,
                _ => *share > 0,
            },
            _ => false,
        };
        let both = self.before_and_after_moving(workload, setting);
        both.map_or_else(is_above_default, |(now, then)| then.unavailable > now.unavailable.max(1))
    }

    fn before_and_after_moving(
        &self,
        workload: WorkloadRef<'_>,
        setting: &Misplaced,
    ) -> Option<(RolloutNumbers, RolloutNumbers)> {
        let [surge, unavailable] = setting.amounts.as_ref()?;
        let field = |amount: &Option<Amount>| {
            Some(Field::Set(Spanned { value: amount.clone()?, span: setting.span, key: setting.key }))
        };
        let mut moved = workload.body.clone();
        let rolling = moved.strategy.rolling.get_or_insert(Rolling {
            block: Spanned { value: (), span: setting.span, key: setting.key },
            max_surge: Field::Absent,
            max_unavailable: Field::Absent,
            partition: Field::Absent,
        });
        rolling.max_surge = field(surge).unwrap_or(rolling.max_surge.clone());
        rolling.max_unavailable = field(unavailable).unwrap_or(rolling.max_unavailable.clone());
        let pods = self.fixed_replicas(workload)?;
        self.rollout_at(workload, pods).zip(self.rollout_at(WorkloadRef { body: &moved, ..workload }, pods))
    }
}

impl WorkloadRef<'_> {
    /// What its kind calls the type that replaces pods step by step.
    pub fn rolling_type(&self) -> &'static str {
        if self.kind == WorkloadKind::DeploymentConfig { "Rolling" } else { "RollingUpdate" }
    }

    /// Whether somebody has written that no pod may be missing during an update.
    pub fn gives_up_none(&self) -> bool {
        self.strategy.rolling.as_ref().is_some_and(|rolling| is_zero(&rolling.max_unavailable))
    }

    /// Whether somebody has written that an update starts a full second set first.
    pub fn doubles_on_purpose(&self) -> bool {
        let surge = self.strategy.rolling.as_ref().and_then(|rolling| rolling.max_surge.known());
        self.gives_up_none() && surge == Some(&Amount::Percent(100))
    }

    /// Whether it is a canary with a step that wants old and new pods side by side. With any `maxSurge` it keeps an old one until
    /// then, and asks for a pod more where that comes nearer to the weight, whatever `maxUnavailable` says.
    /// Source: argo-rollouts `utils/replicaset/canary.go`, `approximateWeightedCanaryStableReplicaCounts`.
    pub fn has_weighted_step(&self) -> bool {
        let mut steps = self.strategy.canary.iter().flat_map(|canary| &canary.steps);
        steps.any(|step| step.weight.known().is_some_and(|weight| (1..100).contains(weight)))
    }

    /// Whether it is a canary whose share of the clients a router sets, and not the number of its pods.
    pub(in crate::cluster) fn routes_canary(&self) -> bool {
        self.strategy.canary.as_ref().is_some_and(|canary| canary.traffic_routing)
    }
}

/// Source: kubernetes `pkg/apis/apps/v1/defaults.go`; argo-rollouts `utils/defaults/defaults.go`.
pub(in crate::cluster) const DEFAULT_PROGRESS_DEADLINE: i64 = 600;
/// Source: kubernetes `pkg/controller/deployment/util/deployment_util.go`, `HasProgressDeadline`: no deadline.
const NO_PROGRESS_DEADLINE: i64 = i32::MAX as i64;

/// When a rollout counts as failed.
pub struct ProgressDeadline {
    /// Without progress for so long.
    pub seconds: i64,
    /// Where that is written.
    pub place: Option<Span>,
    /// How long a Ready pod has to stay Ready until it counts.
    pub min_ready: i64,
}

/// How long a pod may take to become Ready.
pub struct SlowestStart<'c> {
    /// The container that takes the longest.
    pub container: ContainerRef<'c>,
    /// How long its probes let it take.
    pub seconds: i64,
    /// How many of them pass before anybody asks it.
    pub at_least: i64,
    /// Where that is written.
    pub place: Span,
    /// Whether it is a readiness probe that begins so late.
    pub by_readiness: bool,
}

impl Cluster<'_> {
    /// When a rollout counts as failed; `None` when it never does, or that is not known.
    pub fn progress_deadline(&self, workload: WorkloadRef<'_>) -> Option<ProgressDeadline> {
        if !matches!(workload.kind, WorkloadKind::Deployment | WorkloadKind::Rollout)
            || workload.paused.or(false).is_none_or(|paused| paused)
        {
            return None;
        }
        let field = &workload.progress_deadline_seconds;
        let seconds = field.or(DEFAULT_PROGRESS_DEADLINE).filter(|seconds| *seconds < NO_PROGRESS_DEADLINE)?;
        Some(ProgressDeadline { seconds, place: field.place(), min_ready: workload.min_ready_seconds.or(0)? })
    }

    /// How long the probes of a workload's containers let a pod take to become Ready: a startup probe until it gives
    /// up, a readiness probe until it begins.
    pub fn slowest_start<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<SlowestStart<'c>> {
        let containers = self.containers(workload).chain(self.native_sidecars(workload));
        let starts = containers.filter_map(|container| {
            let written = container.container;
            let startup = written.startup.as_ref().and_then(|probe| Some((probe.gives_up_after()?, probe)));
            let readiness = written.readiness.as_ref().and_then(|probe| Some((probe.starts_after()?, probe)));
            let (seconds, probe) = startup.into_iter().chain(readiness).max_by_key(|(seconds, _)| *seconds)?;
            let by_readiness = written.readiness.as_ref().is_some_and(|readiness| std::ptr::eq(readiness, probe));
            let probes = written.startup.iter().chain(&written.readiness);
            let at_least = probes.filter_map(|probe| probe.starts_after()).max().unwrap_or(0);
            Some(SlowestStart { container, seconds, at_least, place: probe.block.place(), by_readiness })
        });
        starts.max_by_key(|start| start.seconds)
    }
}

/// Source: kubernetes `pkg/controller/deployment/util/deployment_util.go`, `ResolveFenceposts` and `MaxUnavailable`.
fn deployment(workload: WorkloadRef<'_>, replicas: i64) -> Option<RolloutNumbers> {
    let rolling = workload.strategy.rolling.as_ref();
    // The API server, and Argo's controller, refuse what can neither add nor take a pod.
    if rolling.is_some_and(|rolling| is_zero(&rolling.max_surge) && is_zero(&rolling.max_unavailable)) {
        return None;
    }
    // Source: openshift-apiserver `pkg/apps/apis/apps/v1/defaults.go`, `SetDefaults_RollingDeploymentStrategyParams`.
    let beside = |other: &Field<Amount>| match workload.kind {
        WorkloadKind::DeploymentConfig if !other.is_absent() && !is_zero(other) => Amount::Count(0),
        _ => DEFAULT_PERCENT,
    };
    let surge = match rolling {
        Some(rolling) => resolve_or(&rolling.max_surge, &beside(&rolling.max_unavailable), replicas, Round::Up)?,
        None => resolve(&DEFAULT_PERCENT, replicas, Round::Up)?,
    };
    let unavailable = match rolling {
        Some(rolling) => resolve_or(&rolling.max_unavailable, &beside(&rolling.max_surge), replicas, Round::Down)?,
        None => resolve(&DEFAULT_PERCENT, replicas, Round::Down)?,
    };
    let forced = surge == 0 && unavailable == 0;
    let unavailable = if forced { 1 } else { unavailable };
    Some(RolloutNumbers { replicas, surge, unavailable: unavailable.min(replicas), forced })
}

/// Source: kubernetes `pkg/apis/apps/validation/validation.go`, `ValidateRollingUpdateDeployment`; argo-rollouts
/// `pkg/apis/rollouts/validation/validation.go`.
fn is_zero(field: &Field<Amount>) -> bool {
    field.set().is_some_and(|amount| matches!(amount.value, Amount::Count(0) | Amount::Percent(0)))
}

/// Source: kruise `pkg/controller/cloneset/sync/cloneset_sync_utils.go`, `calculateDiffsWithExpectation`: rounded up
/// without surge, down with it. Nothing forces a pod when both come to 0: the update stands still.
fn clone_set(workload: WorkloadRef<'_>, replicas: i64) -> Option<RolloutNumbers> {
    let zero = Amount::Count(0);
    let Some(rolling) = &workload.strategy.rolling else {
        let unavailable = resolve(&DEFAULT_CLONESET_UNAVAILABLE, replicas, Round::Up)?;
        return Some(RolloutNumbers { replicas, surge: 0, unavailable, forced: false });
    };
    let surge = resolve_or(&rolling.max_surge, &zero, replicas, Round::Up)?;
    let round = if surge == 0 { Round::Up } else { Round::Down };
    let unavailable = resolve_or(&rolling.max_unavailable, &DEFAULT_CLONESET_UNAVAILABLE, replicas, round)?;
    let kept =
        Some(resolve_or(&rolling.partition, &zero, replicas, Round::Up)?).filter(|kept| (0..replicas).contains(kept));
    Some(RolloutNumbers { replicas, surge, unavailable: unavailable.min(replicas - kept.unwrap_or(0)), forced: false })
}

/// Source: kubernetes `pkg/controller/statefulset/stateful_set_utils.go`, `getStatefulSetMaxUnavailable`: rounded down,
/// at least 1. The API comment says "up", the code does not.
fn stateful_set(workload: WorkloadRef<'_>, replicas: i64) -> Option<RolloutNumbers> {
    let one = Amount::Count(1);
    let unavailable = match &workload.strategy.rolling {
        Some(rolling) => resolve_or(&rolling.max_unavailable, &one, replicas, Round::Down)?.max(1),
        None => 1,
    };
    Some(RolloutNumbers { replicas, surge: 0, unavailable: unavailable.min(replicas), forced: false })
}

/// Source: kubernetes `pkg/controller/daemon/util/daemonset_util.go`, `SurgeCount` and `UnavailableCount`: both rounded
/// up; `pkg/controller/daemon/update.go`: 1 when both come to 0.
fn daemon_set(workload: WorkloadRef<'_>, nodes: i64) -> Option<RolloutNumbers> {
    let (none, one) = (Amount::Count(0), Amount::Count(1));
    let (surge, unavailable) = match &workload.strategy.rolling {
        Some(rolling) => (
            resolve_or(&rolling.max_surge, &none, nodes, Round::Up)?,
            resolve_or(&rolling.max_unavailable, &one, nodes, Round::Up)?,
        ),
        None => (0, 1),
    };
    let forced = surge == 0 && unavailable == 0;
    let unavailable = if forced { 1 } else { unavailable };
    Some(RolloutNumbers { replicas: nodes, surge, unavailable: unavailable.min(nodes), forced })
}
