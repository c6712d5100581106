//! Budgets and autoscalers.

use super::selector::selector;
use crate::model::decode::{At, Fields};
use crate::model::fields::{AUTOSCALER, BUDGET, CUSTOM, Mapping, SCALE_TARGET};
use crate::model::{
    Autoscaler, AutoscalerKind, Budget, Field, Flagger, Metadata, Spanned, TargetRef, Trigger, VerticalAutoscaler,
};
use crate::yaml::{Node, Value};

pub(super) fn budget(object: &Fields<'_, '_>, api_version: &str) -> Budget {
    let v1beta1 = api_version == "policy/v1beta1";
    let Some(spec) = object.fields("spec", &BUDGET) else {
        return Budget {
            spec: None,
            selector: None,
            min_available: Field::Absent,
            max_unavailable: Field::Absent,
            unhealthy_policy: Field::Absent,
            v1beta1,
        };
    };
    Budget {
        spec: Some(spec.place()),
        selector: selector(&spec, "selector"),
        min_available: spec.amount("minAvailable"),
        max_unavailable: spec.amount("maxUnavailable"),
        unhealthy_policy: spec.text("unhealthyPodEvictionPolicy"),
        v1beta1,
    }
}

pub(super) fn horizontal(object: &Fields<'_, '_>, metadata: &Metadata, api_version: &str) -> Autoscaler {
    let spec = object.fields("spec", &AUTOSCALER);
    if let Some(spec) = &spec {
        spec.hold(&["targetCPUUtilizationPercentage"], &[]);
    }
    let int = |name| spec.as_ref().map_or_default(|spec| spec.int(name));
    Autoscaler {
        kind: AutoscalerKind::Horizontal,
        min: int("minReplicas"),
        max: int("maxReplicas"),
        idle: Field::Absent,
        triggers: Vec::new(),
        only_grows: false,
        measures_only_pods: spec.as_ref().is_some_and(|spec| measures_only_pods(spec, metadata)),
        shares_of: spec.as_ref().and_then(|spec| shares_of(spec, metadata)).unwrap_or_default(),
        old_target: spec.as_ref().filter(|_| api_version == "autoscaling/v2").and_then(old_target),
        target: spec.as_ref().and_then(|spec| target_ref(spec, "scaleTargetRef", &SCALE_TARGET)),
        spec: spec.map(|spec| spec.place()),
    }
}

fn old_target(spec: &Fields<'_, '_>) -> Option<Spanned<String>> {
    const OLD: &[&str] = &["targetAverageUtilization", "targetAverageValue", "targetValue"];
    let sources = spec.get("metrics")?.node.items().flat_map(Node::entries).map(|entry| entry.value);
    let mut fields = sources.filter(|source| source.get("target").is_none()).flat_map(Node::entries);
    fields.find(|entry| OLD.contains(&entry.key)).map(|entry| At::entry(&entry).spanned(entry.key.to_owned()))
}

/// The annotation in which `autoscaling/v1` has its metrics besides the CPU.
const OLD_METRICS: &str = "autoscaling.alpha.kubernetes.io/metrics";

/// Without metrics it is the CPU.
fn measures_only_pods(spec: &Fields<'_, '_>, metadata: &Metadata) -> bool {
    let is_of_pods = |metric: Node<'_>| {
        let kind = metric.get("type").map(|entry| entry.value.value());
        matches!(kind, Some(Value::Str("Resource" | "ContainerResource" | "Pods")))
    };
    let are_of_pods = |metrics: At<'_>| metrics.node.value() == Value::Sequence && metrics.node.items().all(is_of_pods);
    metadata.annotations.get(OLD_METRICS).is_none() && spec.get("metrics").is_none_or(are_of_pods)
}

fn shares_of(spec: &Fields<'_, '_>, metadata: &Metadata) -> Option<Vec<String>> {
    let resource = |metric: Node<'_>| {
        metric.str_at(&["resource", "target", "type"]).filter(|kind| *kind == "Utilization")?;
        metric.str_at(&["resource", "name"]).map(str::to_owned)
    };
    let all =
        spec.get("metrics").map_or_else(|| Some(vec!["cpu".to_owned()]), |it| it.node.items().map(resource).collect());
    all.filter(|_| metadata.annotations.get(OLD_METRICS).is_none())
}

pub(super) fn scaled_object(object: &Fields<'_, '_>) -> Autoscaler {
    let spec = object.fields("spec", &CUSTOM);
    let int = |name| spec.as_ref().map_or_default(|spec| spec.int(name));
    let advanced = spec.as_ref().and_then(|spec| spec.get("advanced"));
    let policy =
        advanced.and_then(|it| it.node.at(&["horizontalPodAutoscalerConfig", "behavior", "scaleDown", "selectPolicy"]));
    Autoscaler {
        kind: AutoscalerKind::ScaledObject,
        min: int("minReplicaCount"),
        max: int("maxReplicaCount"),
        idle: int("idleReplicaCount"),
        triggers: spec.as_ref().map_or_default(|spec| spec.each("triggers", &CUSTOM)).iter().map(trigger).collect(),
        only_grows: policy.is_some_and(|it| it.as_str() == Some("Disabled")),
        measures_only_pods: false,
        shares_of: Vec::new(),
        old_target: None,
        target: spec.as_ref().and_then(|spec| target_ref(spec, "scaleTargetRef", &CUSTOM)),
        spec: spec.map(|spec| spec.place()),
    }
}

fn trigger(fields: &Fields<'_, '_>) -> Trigger {
    let metadata = fields.fields("metadata", &CUSTOM);
    // Source: keda.sh, the scalers for AWS SQS, RabbitMQ and Azure Storage Queue.
    let settings = [
        ("aws-sqs-queue", "scaleOnInFlight", "false"),
        ("rabbitmq", "excludeUnacknowledged", "true"),
        ("azure-queue", "queueLengthStrategy", "visibleonly"),
    ];
    let kind = fields.text("type");
    let setting = settings.into_iter().find(|(scaler, ..)| kind.known().is_some_and(|kind| kind == scaler));
    // By the rate of new messages, none in the queue count anyway.
    let is_by_rate = metadata.as_ref().is_some_and(|it| it.text("mode").known().is_some_and(|it| it.ends_with("Rate")));
    let ignores_work = setting.filter(|_| !is_by_rate).and_then(|(_, key, so)| {
        let is_so = |at: &At<'_>| match at.node.value() {
            Value::Str(text) => text.eq_ignore_ascii_case(so),
            value => so.parse().is_ok_and(|so| value == Value::Bool(so)),
        };
        metadata.as_ref()?.get(key).filter(is_so).map(At::place)
    });
    let desired = metadata.as_ref().and_then(|it| it.text("desiredReplicas").known()?.parse().ok());
    Trigger { place: fields.place(), kind, ignores_work, desired }
}

/// Source: kedacore/http-add-on `operator/apis/http/v1alpha1/httpscaledobject_types.go`.
pub(super) fn http_scaled_object(object: &Fields<'_, '_>, metadata: &Metadata) -> Autoscaler {
    let spec = object.fields("spec", &CUSTOM);
    let replicas = spec.as_ref().and_then(|spec| spec.fields("replicas", &CUSTOM));
    let int = |name| replicas.as_ref().map_or_default(|replicas| replicas.int(name));
    // It only routes where somebody writes the ScaledObject by hand.
    let scales = metadata.annotations.value("httpscaledobject.keda.sh/skip-scaledobject-creation") != Some("true");
    let target = spec.as_ref().filter(|_| scales).and_then(|spec| target_ref(spec, "scaleTargetRef", &CUSTOM));
    Autoscaler {
        kind: AutoscalerKind::HttpScaledObject,
        min: int("min"),
        max: int("max"),
        idle: Field::Absent,
        triggers: Vec::new(),
        only_grows: false,
        measures_only_pods: false,
        shares_of: Vec::new(),
        old_target: None,
        target,
        spec: spec.map(|spec| spec.place()),
    }
}

pub(super) fn vertical(object: &Fields<'_, '_>) -> VerticalAutoscaler {
    let spec = object.fields("spec", &CUSTOM);
    let policy = spec.as_ref().and_then(|spec| spec.fields("updatePolicy", &CUSTOM));
    let resources = spec.as_ref().and_then(|spec| spec.fields("resourcePolicy", &CUSTOM));
    let containers = resources.map_or_default(|it| it.each("containerPolicies", &CUSTOM));
    let has = |policy: &Fields<'_, '_>, name, value: &str| policy.text(name).known().is_some_and(|it| it == value);
    VerticalAutoscaler {
        is_off: containers.iter().any(|it| has(it, "containerName", "*"))
            && containers.iter().all(|it| has(it, "mode", "Off")),
        target: spec.as_ref().and_then(|spec| target_ref(spec, "targetRef", &CUSTOM)),
        policy: policy.as_ref().map(Fields::place),
        update_mode: policy.as_ref().map_or_default(|policy| policy.text("updateMode")),
        min_replicas: policy.as_ref().map_or_default(|policy| policy.int("minReplicas")),
    }
}

pub(super) fn flagger(object: &Fields<'_, '_>) -> Option<Flagger> {
    let spec = object.fields("spec", &CUSTOM)?;
    let scales_copy = spec.get("autoscalerRef").is_some_and(|it| it.node.at(&["primaryScalerReplicas"]).is_some());
    let service = spec.fields("service", &CUSTOM).map_or_default(|it| it.text("name"));
    Some(Flagger { target: target_ref(&spec, "targetRef", &CUSTOM)?, scales_copy, service })
}

/// A reference to a workload.
pub(super) fn target_ref(parent: &Fields<'_, '_>, name: &str, mapping: &'static Mapping) -> Option<TargetRef> {
    let fields = parent.fields(name, mapping)?;
    let name = fields.text("name");
    Some(TargetRef {
        block: fields.place(),
        api_version: fields.text("apiVersion"),
        kind: fields.text("kind"),
        // The first versions of KEDA's HTTP add-on called it `deployment`.
        name: if name.is_absent() { fields.text("deployment") } else { name },
    })
}
