//! Things that make pods.

use super::Metadata;
use super::field::{Amount, Field, Labels, Spanned};
use super::pod::PodTemplate;
use super::scaling::TargetRef;
use super::selector::Selector;
use crate::source::Span;

/// Something that makes pods, or a pod.
#[derive(Clone, Debug)]
pub struct Workload {
    /// What it is.
    pub kind: WorkloadKind,
    /// `spec`
    pub spec: Option<Spanned<()>>,
    /// `spec.replicas`
    pub replicas: Field<i64>,
    /// What the parameter of an OpenShift Template that stands there is by default.
    pub usual_replicas: Option<Spanned<i64>>,
    /// Whether a comment there says that there may be one pod only.
    pub is_sole: bool,
    /// `spec.selector`
    pub selector: Option<Selector>,
    /// `spec.strategy`, or `spec.updateStrategy` where the kind has that.
    pub strategy: Strategy,
    /// The pods that it makes; a Pod's own spec; `None` for a Rollout with `workloadRef`.
    pub template: Option<PodTemplate>,
    /// `spec.workloadRef` of a Rollout.
    pub workload_ref: Option<TargetRef>,
    /// Whether its `scaleDown` has Argo Rollouts stop the pods of that workload.
    pub stops_referred: bool,
    /// `spec.minReadySeconds`
    pub min_ready_seconds: Field<i64>,
    /// `spec.progressDeadlineSeconds`
    pub progress_deadline_seconds: Field<i64>,
    /// `spec.revisionHistoryLimit`
    pub revision_history_limit: Field<i64>,
    /// `spec.paused`; `spec.updateStrategy.paused` of a CloneSet.
    pub paused: Field<bool>,
    /// `spec.podManagementPolicy` of a StatefulSet.
    pub pod_management_policy: Field<String>,
    /// `spec.ordinals.start` of a StatefulSet.
    pub first_ordinal: Field<i64>,
    /// `spec.serviceName` of a StatefulSet.
    pub service_name: Field<String>,
    /// `spec.suspend` of a Job or CronJob.
    pub suspend: Field<bool>,
    /// `spec.schedule` of a CronJob.
    pub schedule: Field<String>,
    /// `spec.jobTemplate.metadata` of a CronJob: of its Jobs, not of their pods.
    pub job_metadata: Metadata,
    /// `ttlSecondsAfterFinished` of a Job, or of a CronJob's Jobs.
    pub time_to_live: Field<i64>,
    /// `successfulJobsHistoryLimit` of a CronJob.
    pub kept_jobs: Field<i64>,
    /// `activeDeadlineSeconds` of a Job, or of a CronJob's Jobs.
    pub active_deadline: Field<i64>,
    /// `backoffLimit` of a Job, or of a CronJob's Jobs.
    pub backoff_limit: Field<i64>,
    /// `backoffLimitPerIndex` of a Job, or of a CronJob's Jobs.
    pub backoff_limit_per_index: Field<i64>,
    /// `parallelism` of a Job: how many pods work at once.
    pub parallelism: Field<i64>,
    /// `completions` of a Job: how many have to succeed.
    pub completions: Field<i64>,
    /// Whether a Job has a `podFailurePolicy` that ignores some failures.
    pub has_failure_policy: bool,
    /// Whether its `podFailurePolicy` says that an eviction is a failure without a second try.
    pub gives_up_when_evicted: bool,
    /// Whether a Job replaces a pod only once that has ended: by `podReplacementPolicy`, or as any `podFailurePolicy` implies.
    pub replaces_ended: bool,
    /// `storageClassName` of each of `volumeClaimTemplates`.
    pub claim_classes: Vec<Field<String>>,
    /// Claims that a StatefulSet makes itself: it has volumes of its own.
    pub claim_templates: usize,
    /// Their names.
    pub claim_names: Vec<Field<String>>,
    /// Update settings under a key where this kind does not read them.
    pub misplaced: Vec<Misplaced>,
}

/// The kinds that make pods.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum WorkloadKind {
    /// apps/v1
    Deployment,
    /// apps/v1
    StatefulSet,
    /// apps/v1
    DaemonSet,
    /// apps/v1
    ReplicaSet,
    /// v1
    ReplicationController,
    /// v1
    Pod,
    /// batch/v1
    Job,
    /// batch/v1
    CronJob,
    /// argoproj.io/v1alpha1
    Rollout,
    /// apps.openshift.io/v1
    DeploymentConfig,
    /// apps.kruise.io
    CloneSet,
    /// apps.kruise.io: StatefulSet
    AdvancedStatefulSet,
    /// apps.kruise.io: DaemonSet
    AdvancedDaemonSet,
    /// serving.knative.dev: Service
    KnativeService,
}

/// How new pods replace old ones, as written.
#[derive(Clone, Debug, Default)]
pub struct Strategy {
    /// The mapping itself.
    pub block: Option<Spanned<()>>,
    /// `type`
    pub kind: Field<String>,
    /// `rollingUpdate`; a DeploymentConfig's `rollingParams`; `None` when absent or null.
    pub rolling: Option<Rolling>,
    /// `blueGreen` of a Rollout.
    pub blue_green: Option<BlueGreen>,
    /// `canary` of a Rollout.
    pub canary: Option<Canary>,
    /// All keys of a Rollout's strategy.
    pub keys: Vec<Spanned<Key>>,
    /// Those of its `spec`.
    pub keys_beside: Vec<Spanned<Key>>,
    /// The labels that a Rollout gives its pods for each part that they may play.
    pub passing_labels: Vec<Labels>,
    /// Whether a Rollout's own `antiAffinity` keeps new pods off the nodes of old ones.
    pub shuns_old_pods: bool,
    /// Whether a DeploymentConfig has `pre`, `mid` or `post` among the settings of its type. No other type runs them.
    pub has_hooks: bool,
    /// Whether a CloneSet never replaces its pods. Kruise then refuses `maxSurge`.
    pub is_in_place_only: bool,
}

/// `rollingUpdate`, with the numbers of the kinds that have them flat (canary, CloneSet) read alike.
#[derive(Clone, Debug)]
pub struct Rolling {
    /// The mapping itself.
    pub block: Spanned<()>,
    /// `maxSurge`
    pub max_surge: Field<Amount>,
    /// `maxUnavailable`
    pub max_unavailable: Field<Amount>,
    /// `partition` (an integer; CloneSet also a percentage)
    pub partition: Field<Amount>,
}

impl Rolling {
    /// `maxUnavailable: 0`, where it is written: no pod may be missing during an update.
    pub fn keeps_all(&self) -> Option<&Spanned<Amount>> {
        self.max_unavailable.set().filter(|amount| matches!(amount.value, Amount::Count(0) | Amount::Percent(0)))
    }
}

/// `strategy.blueGreen` of a Rollout.
#[derive(Clone, Debug)]
pub struct BlueGreen {
    /// The mapping itself.
    pub block: Spanned<()>,
    /// `scaleDownDelaySeconds`
    pub scale_down_delay_seconds: Field<i64>,
    /// `activeService`
    pub active_service: Field<String>,
    /// `previewService`
    pub preview_service: Field<String>,
    /// Whether it has a `postPromotionAnalysis`, until whose end the old pods stay.
    pub analyses_later: bool,
}

/// `strategy.canary` of a Rollout. `maxSurge` and `maxUnavailable` are in [`Strategy::rolling`].
#[derive(Clone, Debug)]
pub struct Canary {
    /// The mapping itself.
    pub block: Spanned<()>,
    /// `canaryService`
    pub canary_service: Field<String>,
    /// `stableService`
    pub stable_service: Field<String>,
    /// Whether `trafficRouting` is set.
    pub traffic_routing: bool,
    /// `scaleDownDelaySeconds`
    pub scale_down_delay_seconds: Field<i64>,
    /// `dynamicStableScale`
    pub dynamic_stable_scale: Field<bool>,
    /// All its keys.
    pub keys: Vec<Spanned<Key>>,
    /// Those of `trafficRouting`.
    pub routing: Vec<Spanned<Key>>,
    /// Whether `trafficRouting.istio` has a `destinationRule`.
    pub has_subsets: bool,
    /// `steps`
    pub steps: Vec<Step>,
}

/// One of the `steps` of a canary.
#[derive(Clone, Debug)]
pub struct Step {
    /// All its keys.
    pub keys: Vec<Spanned<Key>>,
    /// `setWeight`
    pub weight: Field<i64>,
    /// `pause.duration`, unless it is a number.
    pub duration: Field<String>,
    /// `pause` as it is written, where that is a time or a boolean in the place of a mapping.
    pub bare_pause: Option<Spanned<String>>,
}

/// A key that says something by being there.
#[derive(Clone, Debug)]
pub struct Key {
    /// As it is written.
    pub name: String,
    /// Whether nothing stands behind it, so that it does not reach the cluster.
    pub is_null: bool,
}

/// A setting under a key where its kind does not read it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Misplaced {
    /// The path as written, `spec.updateStrategy`.
    pub path: String,
    /// The path where it belongs, `spec.strategy`.
    pub belongs: String,
    /// The key's place.
    pub key: Span,
    /// The value's place.
    pub span: Span,
    /// Whether the place where it belongs is taken.
    pub taken: bool,
    /// Whether it asks for another way to update than step by step: `type: Recreate`, `type: OnDelete`, a
    /// `maxUnavailable` of all pods, or no surge for the only one.
    pub is_drastic: bool,
    /// What is in it that its kind refuses in the right place, too: `type: Recreate` of a StatefulSet.
    pub refused: Vec<String>,
    /// Whether there is more in it than that.
    pub has_rest: bool,
    /// Whether nothing is lost with it: its kind does the same by default.
    pub is_idle: bool,
    /// The `maxSurge` and `maxUnavailable` that it asks for; `None` where it asks for anything else.
    pub amounts: Option<[Option<Amount>; 2]>,
}

impl Misplaced {
    /// The key and its value.
    pub(crate) fn place(&self) -> Span {
        Spanned { value: (), span: self.span, key: self.key }.place()
    }
}
