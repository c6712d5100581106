//! How many pods there are: as declared, and at least.

use crate::cluster::platform::data::{WAKING_KEYS, WAKING_KINDS, begins, holds};
use crate::cluster::relations::missed_target::misgrouped_target;
use crate::cluster::{Cluster, ContainerRef, Distance, Of, WorkloadRef};
use crate::model::{Autoscaler, AutoscalerKind, Body, Field, Object, WorkloadKind};
use crate::source::Span;

/// How many replicas an omitted `spec.replicas` means.
/// Source: kubernetes `pkg/apis/apps/v1/defaults.go`; the same in argo-rollouts and OpenKruise.
const DEFAULT_REPLICAS: i64 = 1;
/// Source: kubernetes `pkg/apis/autoscaling/v2/defaults.go`.
const DEFAULT_HPA_MINIMUM: i64 = 1;
/// Source: keda `apis/keda/v1alpha1/scaledobject_types.go`, http-add-on
/// `operator/apis/http/v1alpha1/httpscaledobject_types.go`: both scale to zero.
const DEFAULT_KEDA_MINIMUM: i64 = 0;
/// Source: keda `apis/keda/v1alpha1/scaledobject_types.go`, `defaultHPAMaxReplicas`.
const DEFAULT_KEDA_MAXIMUM: i64 = 100;
/// Source: <https://keda.sh/docs/2.17/concepts/scaling-deployments/#pausing-autoscaling>
const PAUSED_AT: &str = "autoscaling.keda.sh/paused-replicas";
const PAUSED: &str = "autoscaling.keda.sh/paused";

/// How many pods a workload has.
#[derive(Copy, Clone)]
pub struct Replicas<'c> {
    /// The fewest that the manifests allow; `None` when that is not known.
    pub lowest: Option<i64>,
    /// `spec.replicas` or its default; `None` when that is not known.
    pub declared: Option<i64>,
    /// Where the fewest comes from.
    pub floor: Floor<'c>,
}

/// Where the fewest replicas come from.
#[derive(Copy, Clone)]
pub enum Floor<'c> {
    /// `spec.replicas`, here.
    Written(Span),
    /// Nobody says: the API's default of 1.
    Default,
    /// The minimum of an autoscaler.
    Autoscaler(Of<'c, Autoscaler>),
    /// A pod per node, a pod per run, scaled on demand, or only known later.
    Unknown,
}

impl Cluster<'_> {
    /// How many pods a workload has.
    pub fn replicas_of<'c>(&'c self, workload: WorkloadRef<'c>) -> Replicas<'c> {
        let unknown = Replicas { lowest: None, declared: None, floor: Floor::Unknown };
        match workload.kind {
            WorkloadKind::Pod => return Replicas { lowest: Some(1), declared: Some(1), floor: Floor::Default },
            WorkloadKind::DaemonSet
            | WorkloadKind::AdvancedDaemonSet
            | WorkloadKind::Job
            | WorkloadKind::CronJob
            | WorkloadKind::KnativeService => return unknown,
            _ if self.may_be_rescaled(workload) || self.relations.scaled_copies.contains(workload.id) => {
                return unknown;
            }
            _ => {}
        }
        let is_open = self.replicas_are_patched(workload)
            || self.is_rescaled_on_apply(workload)
            // It has none until somebody scales it, and keeps that number.
            || workload.needs_replicas() && workload.replicas.is_absent();
        let declared = if is_open { None } else { workload.replicas.or(DEFAULT_REPLICAS) };
        // Beside one that cannot find the workload, the number that is written holds.
        let counts = |it: &Of<'_, Autoscaler>| workload.replicas.is_absent() || misgrouped_target(it.body).is_none();
        if let Some(autoscaler) = self.autoscalers_of(workload).find(counts) {
            let autoscaler = self.highest_floor(workload, autoscaler);
            return Replicas { lowest: autoscaler.minimum(), declared, floor: Floor::Autoscaler(autoscaler) };
        }
        // Who leaves out the number beside an autoscaler of another maker leaves it to that.
        let is_scaled = || self.other_scalers_of(workload).next().is_some();
        // Source: <https://werf.io/docs/v2/reference/deploy_annotations.html>, <https://github.com/banzaicloud/hpa-operator>
        let mut annotations = workload.object.metadata.annotations.entries.iter();
        let has_number = |key: &str| key == "werf.io/replicas-on-creation" || key.ends_with("/minReplicas");
        if workload.replicas.is_absent() && (is_scaled() || annotations.any(|it| has_number(&it.key))) {
            return unknown;
        }
        if declared == Some(DEFAULT_REPLICAS) && (self.may_be_scaled_later(workload) || self.has_own_scaler(workload)) {
            return Replicas { declared: workload.replicas.known().copied(), ..unknown };
        }
        let floor = match (&workload.replicas, declared) {
            (_, None) | (Field::Unknown(_), _) => Floor::Unknown,
            (Field::Absent, _) => Floor::Default,
            (Field::Set(replicas), _) => Floor::Written(replicas.place()),
        };
        Replicas { lowest: declared, declared, floor }
    }

    /// Whether an autoscaler of another maker is called after a workload and no other: it begins with the one pod that is written.
    fn has_own_scaler(&self, workload: WorkloadRef<'_>) -> bool {
        const ENDS: &[&str] = &["", "-ahpa", "-autoscaler", "-dpa", "-hpa", "-mpa", "-scaler", "-wpa"];
        self.other_scalers_of(workload).any(|end| ENDS.contains(&end))
    }

    /// The autoscalers of other makers whose names begin with that of a workload beside them: how each goes on.
    fn other_scalers_of<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = &'c str> {
        let name = workload.object.name();
        let named = self.relations.scalers.range((name.to_owned(), 0)..);
        named.map_while(move |(own, id)| Some((own.strip_prefix(name)?, *id))).filter_map(move |(end, id)| {
            let scaler = self.object(id).filter(|it| end.is_empty() || scaled_by_nodes(it).is_none())?;
            self.are_side_by_side(scaler, workload.object).then_some(end)
        })
    }

    /// How many pods a workload always has; `None` where an autoscaler decides, or that is not known.
    pub fn fixed_replicas(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        let replicas = self.replicas_of(workload);
        replicas.declared.filter(|_| matches!(replicas.floor, Floor::Written(_) | Floor::Default))
    }

    /// Whether nothing here says how many pods a workload has, so that a fix has to be right for one and for many.
    pub(in crate::cluster) fn has_open_count(&self, workload: WorkloadRef<'_>) -> bool {
        workload.is_replicated() && workload.replicas.known() <= Some(&1) && self.replicas_of(workload).lowest.is_none()
    }

    /// Whether a workload always has one pod, or may do so.
    pub(in crate::cluster) fn may_be_one_pod(&self, workload: WorkloadRef<'_>) -> bool {
        self.fixed_replicas(workload) == Some(1) || self.has_open_count(workload)
    }

    /// The minimum of an autoscaler by which a workload has so many pods, though `spec.replicas` says otherwise: its place,
    /// and the name of its field.
    pub(crate) fn shrunk_to(&self, workload: WorkloadRef<'_>, pods: i64) -> Option<(Span, &'static str)> {
        let replicas = self.replicas_of(workload);
        let Floor::Autoscaler(autoscaler) = replicas.floor else { return None };
        let (place, name) = autoscaler.minimum_field();
        let place = place.unwrap_or_else(|| autoscaler.object.title());
        (replicas.lowest == Some(pods) && replicas.declared != Some(pods)).then_some((place, name))
    }

    /// How many pods an autoscaler may ask for, and where that is written.
    pub fn most_replicas<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<(i64, Span)> {
        self.autoscalers_of(workload).filter_map(|it| it.maximum()).max_by_key(|(most, _)| *most)
    }

    /// A container without a request for a resource, where that leaves an autoscaler nothing to measure.
    /// Source: kubernetes `pkg/controller/podautoscaler/replica_calculator.go`, `calculateRequests`.
    pub fn unmeasured<'c>(
        &'c self,
        workload: WorkloadRef<'c>,
        autoscaler: Of<'c, Autoscaler>,
    ) -> Option<(ContainerRef<'c>, &'c str)> {
        let of_pod = &self.template_of(workload)?.spec.requests;
        let lacking = |resource: &'c String| {
            let lacks = |it: &ContainerRef<'_>| {
                !it.has_unknown_resources && it.requests.iter().chain(of_pod).all(|one| *one.resource != **resource)
            };
            Some((self.containers(workload).find(lacks)?, resource.as_str()))
        };
        let all: Vec<_> = autoscaler.body.shares_of.iter().map(lacking).collect::<Option<_>>()?;
        all.into_iter().next().filter(|_| !self.may_get_requests(workload))
    }

    /// Whether something starts pods of a workload that has none: KEDA, Flagger, or a tool that scales to zero.
    pub fn is_woken(&self, workload: WorkloadRef<'_>) -> bool {
        let keda = self.autoscalers_of(workload).any(|autoscaler| autoscaler.kind != AutoscalerKind::Horizontal);
        let metadata = &workload.object.metadata;
        let keys = metadata.annotations.entries.iter().chain(&metadata.labels.entries);
        let mut custom = self.relations.custom.iter().filter_map(|&id| self.objects.get(id as usize));
        keda || keys.map(|label| &label.key).any(|key| begins(&WAKING_KEYS, key))
            || custom.any(|custom| {
                // A Rollout is among these where its `workloadRef` leads to nothing here.
                (holds(&WAKING_KINDS, &custom.kind) || custom.kind.value == "Rollout")
                    && self.distance(custom, workload.object) <= Distance::Near
            })
    }

    /// Whether a patch of this workload writes `replicas`.
    fn replicas_are_patched(&self, workload: WorkloadRef<'_>) -> bool {
        self.relations.patches.targets_of(workload.id).iter().any(|&id| {
            let object = self.objects.get(id as usize);
            object.is_some_and(|object| matches!(&object.body, Body::Workload(patch) if !patch.replicas.is_absent()))
        })
    }
}

/// The name of the workload that a cluster-proportional-autoscaler scales: `--target=deployment/coredns`.
pub(in crate::cluster) fn scaled_by_nodes(object: &Object) -> Option<&str> {
    let Body::Workload(workload) = &object.body else { return None };
    let container = workload.template.as_ref()?.spec.containers.first()?;
    let target = container.option("--target")?;
    container.named_image()?.contains("proportional-autoscaler").then(|| target.rsplit('/').next())?
}

impl Of<'_, Autoscaler> {
    /// The fewest replicas that it leaves; `None` when that is only known later.
    pub fn minimum(&self) -> Option<i64> {
        match self.kind {
            AutoscalerKind::Horizontal => self.min.or(DEFAULT_HPA_MINIMUM),
            AutoscalerKind::ScaledObject if !self.idle.is_absent() => self.idle.known().copied(),
            // Without a pod there is nothing to measure. Source: <https://keda.sh/docs/latest/scalers/cpu/>
            AutoscalerKind::ScaledObject if self.goes_by_resources() => self.min.or(1).map(|pods| pods.max(1)),
            AutoscalerKind::ScaledObject | AutoscalerKind::HttpScaledObject => self.min.or(DEFAULT_KEDA_MINIMUM),
        }
    }

    /// The most replicas that it asks for, and where that is written. One that only goes by the clock names its numbers.
    fn maximum(&self) -> Option<(i64, Span)> {
        let (most, place) = match &self.max {
            Field::Set(most) => (most.value, most.place()),
            Field::Absent if self.kind == AutoscalerKind::ScaledObject => (DEFAULT_KEDA_MAXIMUM, self.object.title()),
            Field::Absent | Field::Unknown(_) => return None,
        };
        let by_clock: Option<Vec<i64>> = self.triggers.iter().map(|it| it.desired).collect();
        let asked = by_clock
            .filter(|_| !self.is_paused())
            .and_then(|all| all.into_iter().max())
            .zip(self.min.or(DEFAULT_KEDA_MINIMUM));
        Some((asked.map_or(most, |(asked, least)| asked.max(least).min(most)), place))
    }

    /// Whether it is told to hold a fixed number of replicas.
    pub(in crate::cluster) fn is_paused(&self) -> bool {
        let annotations = &self.object.metadata.annotations;
        let had_a_choice = self.max.known().is_none_or(|most| Some(most) != self.min.known());
        annotations.get(PAUSED_AT).is_some() || self.is_stopped() && had_a_choice
    }

    /// Whether it has no other number than some: its bounds are the same, or KEDA is told to pause.
    pub fn leaves_at(&self, pods: i64) -> bool {
        match self.object.metadata.annotations.value(PAUSED_AT) {
            Some(held) => held.parse() == Ok(pods),
            None => self.is_stopped() || (self.minimum(), self.max.known()) == (Some(pods), Some(&pods)),
        }
    }

    /// Whether KEDA leaves the number as it is. It takes all for true that is not false.
    /// Source: keda `apis/keda/v1alpha1/scaledobject_types.go`, `NeedToBePausedByAnnotation`.
    pub(in crate::cluster) fn is_stopped(&self) -> bool {
        let paused = self.object.metadata.annotations.value(PAUSED);
        paused.is_some_and(|it| !["0", "f", "F", "false", "False", "FALSE"].contains(&it))
    }

    /// The fewest replicas while there are any.
    pub fn minimum_in_use(&self) -> Option<i64> {
        match self.minimum()? {
            0 => {
                let asked = self.triggers.iter().map(|it| it.desired.unwrap_or(1)).filter(|pods| *pods > 0).min();
                let asked = asked.unwrap_or(1).min(self.max.known().copied().unwrap_or(DEFAULT_KEDA_MAXIMUM));
                self.min.or(1).map(|minimum| minimum.max(asked).max(1))
            }
            minimum => Some(minimum),
        }
    }

    /// The field that sets the fewest replicas, or the name of the field that would.
    pub fn minimum_field(&self) -> (Option<Span>, &'static str) {
        match self.kind {
            AutoscalerKind::Horizontal => (self.min.place(), "minReplicas"),
            AutoscalerKind::ScaledObject if !self.idle.is_absent() => (self.idle.place(), "idleReplicaCount"),
            AutoscalerKind::ScaledObject => (self.min.place(), "minReplicaCount"),
            AutoscalerKind::HttpScaledObject => (self.min.place(), "replicas.min"),
        }
    }
}
