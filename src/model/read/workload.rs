//! Things that make pods.

use super::argo::{blue_green, canary, keys, passing_labels, shuns_old_pods, with_passing_labels};
use super::metadata as metadata_of;
use super::misplaced::misplaced;
use super::pod::{pod_spec, template};
use super::scaling::target_ref;
use super::selector::{plain_selector, selector};
use crate::model::decode::{At, Fields};
use crate::model::fields::{
    CRON_JOB, CUSTOM, DAEMON_SET, DAEMON_SET_ROLLING, DAEMON_SET_STRATEGY, DEPLOYMENT, DEPLOYMENT_ROLLING,
    DEPLOYMENT_STRATEGY, JOB, JOB_TEMPLATE, Mapping, OBJECT_META, POD_SPEC, REPLICA_SET, REPLICATION_CONTROLLER,
    STATEFUL_SET, STATEFUL_SET_ROLLING, STATEFUL_SET_STRATEGY,
};
use crate::model::{
    Field, Metadata, PodTemplate, Rolling, Strategy, Volume, Workload, WorkloadKind, forbids_more, recreates_for_one,
};
use crate::yaml::{Node, Value};

/// The names of a kind's spec.
pub(super) fn spec_names(kind: WorkloadKind) -> &'static Mapping {
    match kind {
        WorkloadKind::Deployment => &DEPLOYMENT,
        WorkloadKind::StatefulSet => &STATEFUL_SET,
        WorkloadKind::DaemonSet => &DAEMON_SET,
        WorkloadKind::ReplicaSet => &REPLICA_SET,
        WorkloadKind::ReplicationController => &REPLICATION_CONTROLLER,
        WorkloadKind::Pod => &POD_SPEC,
        WorkloadKind::Job => &JOB,
        WorkloadKind::CronJob => &CRON_JOB,
        WorkloadKind::Rollout
        | WorkloadKind::DeploymentConfig
        | WorkloadKind::CloneSet
        | WorkloadKind::AdvancedStatefulSet
        | WorkloadKind::AdvancedDaemonSet
        | WorkloadKind::KnativeService => &CUSTOM,
    }
}

pub(super) fn workload(kind: WorkloadKind, object: &Fields<'_, '_>, metadata: &Metadata) -> Workload {
    if kind == WorkloadKind::Pod {
        return pod(object, metadata);
    }
    let Some(spec) = object.fields("spec", spec_names(kind)) else { return empty(kind) };
    let strategy = strategy(kind, &spec);
    let (template, job, job_metadata) = match kind {
        WorkloadKind::CronJob => {
            let job_template = spec.fields("jobTemplate", &JOB_TEMPLATE);
            let job = job_template.as_ref().and_then(|fields| fields.fields("spec", &JOB));
            (job.as_ref().and_then(template), job, job_template.map(|fields| metadata_of(&fields, &OBJECT_META)))
        }
        WorkloadKind::KnativeService => (template(&spec).map(with_names), None, None),
        WorkloadKind::Rollout => (template(&spec).map(|it| with_passing_labels(it, &strategy.read)), None, None),
        WorkloadKind::StatefulSet | WorkloadKind::AdvancedStatefulSet | WorkloadKind::CloneSet => {
            (template(&spec).map(|template| with_own_claims(template, &claim_names(&spec))), None, None)
        }
        _ => (template(&spec), None, None),
    };
    spec.hold(&["failedJobsHistoryLimit", "startingDeadlineSeconds"], &[]);
    job.as_ref().unwrap_or(&spec).hold(&["activeDeadlineSeconds", "backoffLimit"], &[]);
    Workload {
        kind,
        spec: Some(spec.place()),
        replicas: spec.int("replicas"),
        usual_replicas: None,
        is_sole: is_said_to_be_sole(&spec),
        selector: match kind {
            WorkloadKind::ReplicationController | WorkloadKind::DeploymentConfig => plain_selector(&spec, "selector"),
            WorkloadKind::KnativeService => {
                spec.has_no("selector", "Knative finds its pods by itself");
                None
            }
            _ => selector(job.as_ref().unwrap_or(&spec), "selector"),
        },
        template,
        workload_ref: match kind {
            WorkloadKind::Rollout => target_ref(&spec, "workloadRef", &CUSTOM),
            _ => None,
        },
        stops_referred: spec
            .get("workloadRef")
            .and_then(|it| it.node.at(&["scaleDown"])?.as_str())
            .is_some_and(|when| when != "never"),
        min_ready_seconds: spec.int("minReadySeconds"),
        progress_deadline_seconds: spec.int("progressDeadlineSeconds"),
        revision_history_limit: spec.int("revisionHistoryLimit"),
        paused: paused(kind, &spec),
        pod_management_policy: spec.text("podManagementPolicy"),
        first_ordinal: first_ordinal(&spec),
        service_name: spec.text("serviceName"),
        suspend: spec.boolean("suspend"),
        schedule: spec.text("schedule"),
        job_metadata: job_metadata.unwrap_or_default(),
        time_to_live: job.as_ref().unwrap_or(&spec).int("ttlSecondsAfterFinished"),
        kept_jobs: spec.int("successfulJobsHistoryLimit"),
        active_deadline: job.as_ref().unwrap_or(&spec).int("activeDeadlineSeconds"),
        backoff_limit: job.as_ref().unwrap_or(&spec).int("backoffLimit"),
        backoff_limit_per_index: job.as_ref().unwrap_or(&spec).int("backoffLimitPerIndex"),
        parallelism: job.as_ref().unwrap_or(&spec).int("parallelism"),
        completions: job.as_ref().unwrap_or(&spec).int("completions"),
        has_failure_policy: may_ignore_eviction(job.as_ref().unwrap_or(&spec)),
        gives_up_when_evicted: gives_up_when_evicted(job.as_ref().unwrap_or(&spec)),
        replaces_ended: replaces_ended(job.as_ref().unwrap_or(&spec)),
        claim_classes: spec.each("volumeClaimTemplates", &CUSTOM).iter().map(claim_class).collect(),
        claim_templates: spec.items("volumeClaimTemplates").len(),
        claim_names: claim_names(&spec),
        misplaced: misplaced(kind, &spec, strategy.fields.as_ref()),
        strategy: strategy.read,
    }
}

/// Whether a comment forbids a second pod: at `replicas`, or as the reason for `Recreate`.
fn is_said_to_be_sole(spec: &Fields<'_, '_>) -> bool {
    let Some(replicas) = spec.get("replicas") else { return false };
    let recreate = spec.get("strategy").and_then(|strategy| {
        let kind = strategy.node.get("type").filter(|it| it.value.as_str() == Some("Recreate"))?;
        Some([strategy.key.start, kind.key_span.start])
    });
    let text = replicas.node.whole_text();
    forbids_more(text, replicas.key.start) || recreate.into_iter().flatten().any(|at| recreates_for_one(text, at))
}

/// The names of `volumeClaimTemplates`; one that is unknown for what is no such list.
fn claim_names(spec: &Fields<'_, '_>) -> Vec<Field<String>> {
    let Some(claims) = spec.get("volumeClaimTemplates") else { return Vec::new() };
    let name = |claim: &Fields<'_, '_>| claim.fields("metadata", &CUSTOM).map(|metadata| metadata.text("name"));
    let mut names: Vec<_> = spec.each("volumeClaimTemplates", &CUSTOM).iter().filter_map(name).collect();
    if names.len() != claims.node.items().len() {
        names.push(Field::Unknown(claims.place()));
    }
    names
}

/// The pods of a StatefulSet get the claims of its templates in place of volumes with the same names, as do those of Kruise.
/// Source: kubernetes `pkg/controller/statefulset/stateful_set_utils.go`, `updateStorage`.
fn with_own_claims(mut template: PodTemplate, names: &[Field<String>]) -> PodTemplate {
    let spec = &mut template.spec;
    let is_own =
        |volume: &Volume| names.iter().any(|name| name.known().is_some() && name.known() == volume.name.known());
    let (own, volumes): (Vec<_>, Vec<_>) = std::mem::take(&mut spec.volumes).into_iter().partition(is_own);
    spec.claims.retain(|claim| !own.iter().any(|volume| volume.place.span.contains(claim.block.span)));
    spec.volumes = volumes;
    template
}

fn has_hooks(strategy: &Fields<'_, '_>) -> bool {
    let stops_first = strategy.text("type").known().is_some_and(|kind| kind == "Recreate");
    let settings = strategy.get(if stops_first { "recreateParams" } else { "rollingParams" });
    settings.is_some_and(|it| ["pre", "mid", "post"].iter().any(|hook| it.node.get(hook).is_some()))
}

/// Where the numbers of a StatefulSet's pods begin; unknown if Kruise is told to leave some out.
fn first_ordinal(spec: &Fields<'_, '_>) -> Field<i64> {
    match spec.items("reserveOrdinals").first() {
        Some(left_out) => Field::Unknown(left_out.place()),
        None => spec.fields("ordinals", &CUSTOM).map_or_default(|fields| fields.int("start")),
    }
}

fn claim_class(claim: &Fields<'_, '_>) -> Field<String> {
    let spec = claim.fields("spec", &CUSTOM);
    spec.iter().for_each(Fields::hold_amounts);
    super::service::class_of(claim, spec.as_ref())
}

/// Knative names the container that has no name.
/// Source: knative/serving `pkg/apis/config/defaults.go`, `DefaultUserContainerName`.
fn with_names(mut template: PodTemplate) -> PodTemplate {
    for container in template.spec.containers.iter_mut().filter(|container| container.name.is_absent()) {
        container.called = Some("user-container".into());
    }
    template
}

fn empty(kind: WorkloadKind) -> Workload {
    Workload {
        kind,
        spec: None,
        replicas: Field::Absent,
        usual_replicas: None,
        is_sole: false,
        selector: None,
        strategy: Strategy::default(),
        template: None,
        workload_ref: None,
        stops_referred: false,
        min_ready_seconds: Field::Absent,
        progress_deadline_seconds: Field::Absent,
        revision_history_limit: Field::Absent,
        paused: Field::Absent,
        pod_management_policy: Field::Absent,
        first_ordinal: Field::Absent,
        service_name: Field::Absent,
        suspend: Field::Absent,
        schedule: Field::Absent,
        job_metadata: Metadata::default(),
        time_to_live: Field::Absent,
        kept_jobs: Field::Absent,
        active_deadline: Field::Absent,
        backoff_limit: Field::Absent,
        backoff_limit_per_index: Field::Absent,
        parallelism: Field::Absent,
        completions: Field::Absent,
        has_failure_policy: false,
        gives_up_when_evicted: false,
        replaces_ended: false,
        claim_classes: Vec::new(),
        claim_templates: 0,
        claim_names: Vec::new(),
        misplaced: Vec::new(),
    }
}

/// A pod is its own template.
fn pod(object: &Fields<'_, '_>, metadata: &Metadata) -> Workload {
    let spec = object.get("spec").map(|at| pod_spec(object.reader(), at));
    let template = PodTemplate {
        block: object.place(),
        labels: metadata.labels.clone(),
        annotations: metadata.annotations.clone(),
        spec: spec.unwrap_or_default(),
    };
    Workload { spec: template.spec.block.clone(), template: Some(template), ..empty(WorkloadKind::Pod) }
}

/// A strategy, and the fields from which it was read.
struct Read<'r, 't> {
    read: Strategy,
    fields: Option<Fields<'r, 't>>,
}

fn strategy<'r, 't>(kind: WorkloadKind, spec: &Fields<'r, 't>) -> Read<'r, 't> {
    let (key, names, rolling_key, rolling_names) = match kind {
        WorkloadKind::Deployment => ("strategy", &DEPLOYMENT_STRATEGY, "rollingUpdate", &DEPLOYMENT_ROLLING),
        WorkloadKind::StatefulSet => ("updateStrategy", &STATEFUL_SET_STRATEGY, "rollingUpdate", &STATEFUL_SET_ROLLING),
        WorkloadKind::DaemonSet => ("updateStrategy", &DAEMON_SET_STRATEGY, "rollingUpdate", &DAEMON_SET_ROLLING),
        WorkloadKind::Rollout => ("strategy", &CUSTOM, "canary", &CUSTOM),
        WorkloadKind::DeploymentConfig => ("strategy", &CUSTOM, "rollingParams", &CUSTOM),
        WorkloadKind::CloneSet | WorkloadKind::AdvancedStatefulSet | WorkloadKind::AdvancedDaemonSet => {
            ("updateStrategy", &CUSTOM, "rollingUpdate", &CUSTOM)
        }
        WorkloadKind::ReplicaSet
        | WorkloadKind::ReplicationController
        | WorkloadKind::Pod
        | WorkloadKind::Job
        | WorkloadKind::CronJob
        | WorkloadKind::KnativeService => return Read { read: Strategy::default(), fields: None },
    };
    let of_rollout = kind == WorkloadKind::Rollout;
    let keys_beside = if of_rollout { keys(spec) } else { Vec::new() };
    let Some(fields) = spec.fields(key, names) else {
        let block = spec.get(key).map(At::place);
        let kind = block.clone().map_or(Field::Absent, Field::Unknown);
        return Read { read: Strategy { block, kind, keys_beside, ..Strategy::default() }, fields: None };
    };
    let nested = fields.fields(rolling_key, rolling_names);
    // OpenKruise had a CloneSet's numbers in the strategy itself before v1beta1.
    let flat = (kind == WorkloadKind::CloneSet).then(|| rolling(&fields));
    let rolling = nested.as_ref().map(rolling).or(flat);
    let is_in_place = |fields: &Fields<'_, '_>, key| fields.text(key).known().is_some_and(|it| it == "InPlaceOnly");
    let is_in_place_only = kind == WorkloadKind::CloneSet
        && (is_in_place(&fields, "type") || nested.as_ref().is_some_and(|it| is_in_place(it, "podUpdatePolicy")));
    let read = Strategy {
        block: Some(fields.place()),
        kind: fields.filled("type"),
        rolling,
        blue_green: fields.fields("blueGreen", &CUSTOM).filter(|_| of_rollout).map(|fields| blue_green(&fields)),
        canary: nested.filter(|_| of_rollout).map(|fields| canary(&fields)),
        keys: if of_rollout { keys(&fields) } else { Vec::new() },
        keys_beside,
        passing_labels: if of_rollout { passing_labels(&fields) } else { Vec::new() },
        shuns_old_pods: of_rollout && shuns_old_pods(&fields),
        has_hooks: kind == WorkloadKind::DeploymentConfig && has_hooks(&fields),
        is_in_place_only,
    };
    Read { read, fields: Some(fields) }
}

fn rolling(fields: &Fields<'_, '_>) -> Rolling {
    Rolling {
        block: fields.place(),
        max_surge: fields.amount("maxSurge"),
        max_unavailable: fields.amount("maxUnavailable"),
        partition: fields.amount("partition"),
    }
}

/// OpenKruise has it in the update strategy.
fn paused(kind: WorkloadKind, spec: &Fields<'_, '_>) -> Field<bool> {
    let strategy = || spec.fields("updateStrategy", &CUSTOM);
    let inside = match kind {
        WorkloadKind::CloneSet => {
            let nested = strategy().and_then(|fields| fields.fields("rollingUpdate", &CUSTOM));
            nested.filter(|fields| fields.get("paused").is_some()).or_else(strategy)
        }
        WorkloadKind::AdvancedStatefulSet | WorkloadKind::AdvancedDaemonSet => {
            strategy().and_then(|fields| fields.fields("rollingUpdate", &CUSTOM))
        }
        WorkloadKind::Deployment | WorkloadKind::Rollout | WorkloadKind::DeploymentConfig => {
            return spec.boolean("paused");
        }
        _ => None,
    };
    inside.map_or_default(|fields| fields.boolean("paused"))
}

fn replaces_ended(job: &Fields<'_, '_>) -> bool {
    job.get("podFailurePolicy").is_some()
        || job.get("podReplacementPolicy").is_some_and(|it| it.node.text() == "Failed")
}

/// Not by a rule for exit codes of the program's own: SIGKILL and SIGTERM give 137 and 143.
fn may_ignore_eviction(job: &Fields<'_, '_>) -> bool {
    let is_for_others = |rule: Node<'_>| {
        let is_other = |code: Node<'_>| matches!(code.value(), Value::Int(code) if code != 137 && code != 143);
        rule.at(&["onExitCodes", "operator"]).is_some_and(|it| it.as_str() == Some("In"))
            && rule.at(&["onExitCodes", "values"]).is_some_and(|codes| codes.items().all(is_other))
    };
    let rules = job.get("podFailurePolicy").and_then(|it| it.node.at(&["rules"]));
    rules.into_iter().flat_map(Node::items).any(|rule| rule.to_json().contains("Ignore") && !is_for_others(rule))
}

/// The first rule that matches decides.
fn gives_up_when_evicted(job: &Fields<'_, '_>) -> bool {
    let is_about_eviction = |rule: &Node<'_>| {
        let rule = rule.to_json();
        rule.contains("DisruptionTarget") && !rule.contains("False")
    };
    let first = job.get("podFailurePolicy").and_then(|it| it.node.at(&["rules"])?.items().find(is_about_eviction));
    first.and_then(|rule| rule.at(&["action"])?.as_str()).is_some_and(|it| matches!(it, "FailJob" | "FailIndex"))
}
