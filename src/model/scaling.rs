//! Budgets and autoscalers.

use super::field::{Amount, Field, Spanned};
use super::selector::Selector;

/// A PodDisruptionBudget.
#[derive(Clone, Debug)]
pub struct Budget {
    /// `spec`
    pub spec: Option<Spanned<()>>,
    /// `selector`; `None` when absent or null.
    pub selector: Option<Selector>,
    /// `minAvailable`
    pub min_available: Field<Amount>,
    /// `maxUnavailable`
    pub max_unavailable: Field<Amount>,
    /// `unhealthyPodEvictionPolicy`
    pub unhealthy_policy: Field<String>,
    /// Whether it is policy/v1beta1, where an empty selector matches nothing.
    pub v1beta1: bool,
}

/// A HorizontalPodAutoscaler, or a ScaledObject or HTTPScaledObject of KEDA.
#[derive(Clone, Debug)]
pub struct Autoscaler {
    /// Which of them.
    pub kind: AutoscalerKind,
    /// `spec`
    pub spec: Option<Spanned<()>>,
    /// `scaleTargetRef`
    pub target: Option<TargetRef>,
    /// `minReplicas`, `minReplicaCount`, `replicas.min`
    pub min: Field<i64>,
    /// `maxReplicas`, `maxReplicaCount`, `replicas.max`
    pub max: Field<i64>,
    /// `idleReplicaCount` of a ScaledObject.
    pub idle: Field<i64>,
    /// `triggers` of a ScaledObject.
    pub triggers: Vec<Trigger>,
    /// Whether a ScaledObject has `selectPolicy: Disabled` for `scaleDown`.
    pub only_grows: bool,
    /// Whether it is certain that all it scales by is measured in its pods: no metric is `Object` or `External`.
    pub measures_only_pods: bool,
    /// The resources whose use it holds against what the pods request, if it scales by nothing else.
    pub shares_of: Vec<String>,
    /// The first field of `autoscaling/v2beta1` that a metric of `autoscaling/v2` has in place of its `target`.
    pub old_target: Option<Spanned<String>>,
}

impl Autoscaler {
    /// Whether it only scales by the time of day.
    pub fn goes_by_clock(&self) -> bool {
        self.only_goes_by(&["cron"])
    }

    /// Whether all its triggers measure the CPU or the memory of its pods.
    pub fn goes_by_resources(&self) -> bool {
        self.only_goes_by(&["cpu", "memory"])
    }

    fn only_goes_by(&self, kinds: &[&str]) -> bool {
        let is_of_those = |it: &Trigger| it.kind.known().is_some_and(|kind| kinds.contains(&kind.as_str()));
        !self.triggers.is_empty() && self.triggers.iter().all(is_of_those)
    }
}

/// What a ScaledObject scales by.
#[derive(Clone, Debug)]
pub struct Trigger {
    /// The item's place.
    pub place: Spanned<()>,
    /// `type`
    pub kind: Field<String>,
    /// Where it says that messages which are worked on do not count: `scaleOnInFlight: "false"`.
    pub ignores_work: Option<Spanned<()>>,
    /// `desiredReplicas` of a `cron` trigger: the pods during its hours.
    pub desired: Option<i64>,
}

/// The kinds of autoscalers.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum AutoscalerKind {
    /// HorizontalPodAutoscaler
    Horizontal,
    /// ScaledObject
    ScaledObject,
    /// HTTPScaledObject, of KEDA's HTTP add-on
    HttpScaledObject,
}

/// A reference to a workload: `scaleTargetRef`, `targetRef`, `workloadRef`.
#[derive(Clone, Debug)]
pub struct TargetRef {
    /// The mapping itself.
    pub block: Spanned<()>,
    /// `apiVersion`
    pub api_version: Field<String>,
    /// `kind`
    pub kind: Field<String>,
    /// `name`
    pub name: Field<String>,
}

/// A `Canary` of Flagger.
#[derive(Clone, Debug)]
pub struct Flagger {
    /// `spec.targetRef`
    pub target: TargetRef,
    /// Whether it gives the copy that serves a number of pods of its own: `primaryScalerReplicas`.
    pub scales_copy: bool,
    /// `spec.service.name`, where its Service is not called as the workload.
    pub service: Field<String>,
}

/// A VerticalPodAutoscaler.
#[derive(Clone, Debug)]
pub struct VerticalAutoscaler {
    /// `spec.targetRef`
    pub target: Option<TargetRef>,
    /// `spec.updatePolicy`
    pub policy: Option<Spanned<()>>,
    /// `spec.updatePolicy.updateMode`
    pub update_mode: Field<String>,
    /// Whether `spec.resourcePolicy` has `mode: Off` for all containers.
    pub is_off: bool,
    /// `spec.updatePolicy.minReplicas`
    pub min_replicas: Field<i64>,
}

/// Whether a custom kind is an autoscaler of pods, by its name.
pub(crate) fn scales_pods(kind: &str) -> bool {
    kind.ends_with("PodAutoscaler")
}
