//! From a document's tree to objects.

mod argo;
mod delivery;
mod kustomization;
mod misplaced;
mod pod;
mod postgres;
mod probe;
mod quota;
mod resources;
mod scaling;
mod selector;
mod service;
mod webhook;
mod workload;

use super::decode::{At, Fields, Reader, Schema};
use super::fields::{AUTOSCALER, BUDGET, CLAIM, CUSTOM, INGRESS, MAKER, Mapping, OBJECT, OBJECT_META, SERVICE};
use super::kinds::{Kind, group_of};
use super::spelling::{self, Advice};
use super::{
    Body, ConfigMap, Field, Live, Metadata, Misnamed, Namespace, Object, PriorityClass, Spanned, StorageClass,
    WorkloadKind, served,
};
use crate::repair::Repair;
use crate::source::Span;
use crate::yaml::{Entry, Node, Value};

/// Something in a document that could not be understood.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    /// What kind of problem.
    pub kind: ProblemKind,
    /// The place.
    pub span: Span,
    /// What is wrong.
    pub message: String,
    /// What to write instead.
    pub help: Option<String>,
    /// A place that explains it.
    pub related: Option<(Span, String)>,
    /// What to change.
    pub repair: Option<Repair>,
}

/// The rules that a problem becomes a finding of.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProblemKind {
    /// `syntax-error`
    Syntax,
    /// `syntax-error` as an info: bytes that are not UTF-8, which kubectl replaces
    Garbled,
    /// `duplicate-key`
    DuplicateKey,
    /// `duplicate-key` as an info: both say the same
    RepeatedKey,
    /// `misspelled-field`
    MisspelledField,
    /// `misspelled-field` as an info: the field has that value by default
    IdleField,
    /// `wrong-type`
    WrongType,
    /// `kind-not-served`: a kind that no rule looks at, in a version that is gone
    Gone {
        /// The first minor version of Kubernetes without it.
        since: u32,
        /// Nothing in its file is looked at.
        alone: bool,
    },
    /// `invalid-configuration`
    Configuration,
    /// `unused-ignore`
    UnusedIgnore,
    /// `kustomization-refused`: what `kustomize build` refuses
    Refused,
    /// `kustomization-refused`: a resource that is not there, or a field that older versions take; all else is built as it
    /// will be, or is
    Missing,
    /// `patch-without-effect`: what it builds without doing what was meant
    WithoutEffect,
    /// `patch-without-effect` as a warning: a patch for an object that there is not, but something near it
    WithoutObject,
    /// `patch-without-effect` as an info: a patch for an object of which nothing is left, that has no say about pods, or that repeats itself
    LeftOver,
    /// `kustomization-refused` as an info: a file outside of the folder, for which it wants an option, or a folder that
    /// nobody is told to apply
    Outside,
    /// `reference-not-renamed`
    Unfollowed,
}

impl ProblemKind {
    /// Whether `kustomize build` ends with it.
    pub fn ends_build(self) -> bool {
        matches!(self, Self::Refused | Self::Missing)
    }
}

/// How deep Lists and Templates are unpacked: they do not stand in one another more often than by mistake.
const DEEPEST: u32 = 4;

/// Reads the objects of a document: one, or several from a List or a Template. Nothing when it is no Kubernetes object.
pub fn read_object(root: Node<'_>, document: u32, problems: &mut Vec<Problem>) -> Vec<Object> {
    let mut objects = Vec::new();
    collect(root, ("", ""), document, DEEPEST, &mut objects, problems);
    objects
}

/// Reads an object out of a List, of which the version and the kind are known.
pub fn read_item(item: Node<'_>, list: (&str, &str), document: u32, problems: &mut Vec<Problem>) -> Vec<Object> {
    let mut objects = Vec::new();
    collect(item, list, document, DEEPEST - 1, &mut objects, problems);
    objects
}

/// Reads a kustomization that leaves out what it is. Nothing when it says so, or is no mapping.
pub fn read_kustomization(root: Node<'_>, document: u32) -> Option<Object> {
    if root.value() != Value::Mapping || root.get("kind").is_some() {
        return None;
    }
    let said = |value: &str| Spanned { value: value.to_owned(), span: root.span(), key: root.span() };
    let mut problems = Vec::new();
    Some(object(root, "", document, said("kustomize.config.k8s.io/v1beta1"), said("Kustomization"), &mut problems))
}

/// `list` is what the object lies in, by version and kind.
fn collect(
    node: Node<'_>,
    list: (&str, &str),
    document: u32,
    depth: u32,
    objects: &mut Vec<Object>,
    problems: &mut Vec<Problem>,
) {
    let said = || text(node, "apiVersion").zip(text(node, "kind"));
    // What Hive is told to change in an object, which it names by these two.
    if ["patch", "patchType"].iter().all(|key| node.get(key).is_some()) {
        return;
    }
    let Some((api_version, kind)) = said().or_else(|| implied(node, list)).or_else(|| misspelled(node)) else {
        return;
    };
    match contents(node, &kind.value) {
        Some(items) if depth > 0 => {
            let first = objects.len();
            for item in items {
                collect(item, (&api_version.value, &kind.value), document, depth - 1, objects, problems);
            }
            for object in objects.iter_mut().skip(first).filter(|_| kind.value == "Template") {
                if let Body::Workload(workload) = &mut object.body {
                    workload.usual_replicas = default_in(node, &workload.replicas);
                }
            }
        }
        Some(_) => {}
        None => objects.push(object(node, list.1, document, api_version, kind, problems)),
    }
}

/// The number that an OpenShift Template fills in for `${{NAME}}`, unless it is told another one.
fn default_in(template: Node<'_>, field: &Field<i64>) -> Option<Spanned<i64>> {
    let Field::Unknown(Spanned { span, .. }) = field else { return None };
    let written = template.whole_text().get(span.bytes())?;
    let name = written.trim_matches(['"', '\'', '$', '{', '}']);
    let mut parameters = template.get("parameters")?.value.items();
    let value = text(parameters.find(|it| text(*it, "name").is_some_and(|own| own.value == name))?, "value")?;
    let number = value.value.parse().ok()?;
    Some(value.map(|_| number))
}

/// What an item of a `PodList` is that does not say so, as the API server writes them.
/// Source: kubernetes `apimachinery/pkg/apis/meta/v1/unstructured/helpers.go`, `decodeToList`.
fn implied(node: Node<'_>, (api_version, kind): (&str, &str)) -> Option<(Spanned<String>, Spanned<String>)> {
    let item = kind.strip_suffix("List").filter(|item| !item.is_empty())?;
    if node.value() != Value::Mapping || node.get("kind").is_some() || node.get("apiVersion").is_some() {
        return None;
    }
    let said = |value: &str| Spanned { value: value.to_owned(), span: node.span(), key: node.span() };
    Some((said(api_version), said(item)))
}

/// What an object is that has one of the two keys, and the other one with a typing mistake.
fn misspelled(node: Node<'_>) -> Option<(Spanned<String>, Spanned<String>)> {
    let is_mapping = |key: &str| node.get(key).is_some_and(|entry| entry.value.value() == Value::Mapping);
    if node.value() != Value::Mapping || !(is_mapping("metadata") || is_mapping("spec")) {
        return None;
    }
    let nearly = |name: &str| text(node, node.entries().find(|entry| meant(entry.key) == Some(name))?.key);
    match (text(node, "apiVersion"), text(node, "kind")) {
        (Some(api_version), None) => Some((api_version, nearly("kind")?)),
        // That is a word of its own, which the formats of other programs have.
        (None, Some(kind)) if node.get("appVersion").is_some() && served::served(&kind.value).is_none() => None,
        (None, Some(kind)) => Some((nearly("apiVersion")?, kind)),
        _ => None,
    }
}

/// What SOPS writes beside the fields of an object that it has encrypted, and takes away again.
const SOPS: &str = "sops";

/// The name that a top-level key is with a typing mistake.
fn meant(key: &str) -> Option<&'static str> {
    match spelling::advice(key, &OBJECT, None) {
        Some(Advice::Write(name)) if name != key => Some(name),
        _ => None,
    }
}

/// The objects in a List (of any kind) or an OpenShift Template.
fn contents<'t>(node: Node<'t>, kind: &str) -> Option<Vec<Node<'t>>> {
    let key = match kind {
        "Template" => "objects",
        _ if kind.ends_with("List") => "items",
        _ => return None,
    };
    let list = node.get(key)?.value;
    (list.value() == Value::Sequence).then(|| list.items().collect())
}

fn text(node: Node<'_>, key: &str) -> Option<Spanned<String>> {
    let at = At::entry(&node.get(key)?);
    match at.node.value() {
        Value::Str(text) => Some(at.spanned(text.to_owned())),
        _ => None,
    }
}

/// `list` is the kind of what it lies in.
fn object(
    node: Node<'_>,
    list: &str,
    document: u32,
    mut api_version: Spanned<String>,
    mut kind: Spanned<String>,
    problems: &mut Vec<Problem>,
) -> Object {
    let misnamed = rename(node, &mut api_version, &mut kind);
    let group = group_of(&api_version.value);
    let read_as = Kind::new(group, &kind.value);
    let (schema, spec) = rules(read_as);
    let reader = Reader::new(schema, list == "Template");
    let at = At { name: &kind.value, key: kind.span, node, item: false };
    let (names, meta_names, inner) = match schema {
        Schema::Kubernetes => (&OBJECT, &OBJECT_META, Some((spec, "`spec`"))),
        Schema::Custom => (&CUSTOM, &CUSTOM, None),
    };
    let (metadata, body) = match reader.fields_below(at, names, inner, &|_| None) {
        Some(fields) => {
            let metadata = metadata(&fields, meta_names);
            let body = body(read_as, &fields, &metadata, &api_version.value);
            (metadata, body)
        }
        None => (Metadata::default(), Body::Other),
    };
    if schema == Schema::Kubernetes && metadata.block.is_some() {
        let is_word =
            |key: &str| key.starts_with(|first: char| first.is_ascii_alphabetic()) && !key.contains(['{', '$']);
        let is_strange = |entry: &Entry<'_>| {
            !OBJECT.knows(entry.key)
                && entry.key != SOPS
                && is_word(entry.key)
                && spelling::advice(entry.key, &OBJECT, inner).is_none()
        };
        let strange: Vec<Entry<'_>> = node.entries().filter(is_strange).collect();
        reader.strange(at, &strange);
    }
    if schema == Schema::Custom {
        // All other names are its definition's business.
        for entry in node.entries().filter(|entry| [api_version.key, kind.key].contains(&entry.key_span)) {
            if let Some(name) = meant(entry.key) {
                reader.misspelled(at, names, &entry, &Advice::Write(name));
            }
        }
    }
    let mut found = reader.into_problems();
    for help in found.iter_mut().filter_map(|problem| problem.help.as_mut()).filter(|help| help.contains(MAKER)) {
        *help = match read_as {
            Kind::Workload(WorkloadKind::CronJob) => help.replace(MAKER, "`spec.jobTemplate.spec`"),
            Kind::Workload(WorkloadKind::Job) => help.replace(MAKER, "the Job's own `spec`, beside `template`"),
            _ => continue,
        };
    }
    problems.extend(found);
    Object { api_version, kind, misnamed, metadata, body, span: node.span(), document }
}

/// Calls an object what it was meant to be, if it says that it is something that no API server knows.
fn rename(node: Node<'_>, api_version: &mut Spanned<String>, kind: &mut Spanned<String>) -> Option<Box<Misnamed>> {
    let is_object = node.get("metadata").is_some_and(|metadata| metadata.value.value() == Value::Mapping);
    // Source: <https://docs.datadoghq.com/software_catalog/service_definitions/v3-0/>
    let is_datadogs = api_version.value == "v3" && kind.value == "service";
    let (meant_version, meant_kind) = served::meant(&api_version.value, &kind.value, || has_usual_fields(node))
        .filter(|_| is_object && !is_datadogs)?;
    if super::placeholder::in_text(&api_version.value) || api_version.value.contains("VERSION") {
        return None;
    }
    Some(Box::new(Misnamed {
        api_version: std::mem::replace(&mut api_version.value, meant_version.to_owned()),
        kind: std::mem::replace(&mut kind.value, meant_kind.to_owned()),
    }))
}

/// Whether an object has a field without which a kind of Kubernetes' own is of no use.
fn has_usual_fields(node: Node<'_>) -> bool {
    const AT_THE_TOP: &[&str] = &["data", "provisioner", "stringData", "webhooks"];
    const IN_SPEC: &[&str] =
        &["accessModes", "containers", "jobTemplate", "rules", "scaleTargetRef", "selector", "template"];
    AT_THE_TOP.iter().any(|key| node.get(key).is_some()) || IN_SPEC.iter().any(|key| node.at(&["spec", key]).is_some())
}

/// Who checks a kind's fields, and the names in its spec.
fn rules(kind: Kind) -> (Schema, &'static Mapping) {
    match kind {
        Kind::Workload(kind) => {
            let names = workload::spec_names(kind);
            (if names.legal.is_empty() { Schema::Custom } else { Schema::Kubernetes }, names)
        }
        Kind::Service => (Schema::Kubernetes, &SERVICE),
        Kind::Ingress => (Schema::Kubernetes, &INGRESS),
        Kind::Budget => (Schema::Kubernetes, &BUDGET),
        Kind::HorizontalAutoscaler => (Schema::Kubernetes, &AUTOSCALER),
        Kind::Claim => (Schema::Kubernetes, &CLAIM),
        Kind::Volume | Kind::Namespace => (Schema::Kubernetes, &CUSTOM),
        Kind::Gateway
        | Kind::GatewayRoute
        | Kind::OpenShiftRoute
        | Kind::VirtualService
        | Kind::ProxyRoute
        | Kind::TargetGroupBinding
        | Kind::ScaledObject
        | Kind::HttpScaledObject
        | Kind::VerticalAutoscaler
        | Kind::ConfigMap
        | Kind::Webhooks
        | Kind::Kustomization
        | Kind::FluxKustomization
        | Kind::FluxRepository
        | Kind::ArgoApplication
        | Kind::ArgoApplicationSet
        | Kind::ServiceMonitor
        | Kind::ApiService
        | Kind::Postgres
        | Kind::Flagger
        | Kind::Quota
        | Kind::LimitRange
        | Kind::StorageClass
        | Kind::PriorityClass
        | Kind::Other => (Schema::Custom, &CUSTOM),
    }
}

/// Labels that controllers write on what they make: a manifest that has one was read from a cluster.
/// Source: kubernetes `staging/src/k8s.io/api/apps/v1/types.go`, `DefaultDeploymentUniqueLabelKey` and its neighbours.
const CONTROLLERS: &[&str] = &["pod-template-hash", "controller-revision-hash", "statefulset.kubernetes.io/pod-name"];

fn metadata(object: &Fields<'_, '_>, names: &'static Mapping) -> Metadata {
    let Some(fields) = object.fields("metadata", names) else { return Metadata::default() };
    let labels = fields.labels("labels");
    Metadata {
        block: Some(fields.place()),
        name: if fields.get("generateName").is_some() { fields.filled("name") } else { fields.text("name") },
        generate_name: fields.text("generateName"),
        namespace: fields.filled("namespace"),
        owned: !fields.items("ownerReferences").is_empty() || CONTROLLERS.iter().any(|key| labels.get(key).is_some()),
        vendored: labels.get("helm.sh/chart").is_some(),
        live: live(object, &fields).map(Box::new),
        labels,
        annotations: fields.labels("annotations"),
    }
}

/// What only an API server writes. `status: {}`, `replicas: 0` in it and an empty `loadBalancer` are what generators
/// leave behind.
fn live(object: &Fields<'_, '_>, metadata: &Fields<'_, '_>) -> Option<Live> {
    let status = object.get("status").map(|at| at.node).filter(|status| status.value() == Value::Mapping);
    let entries = || status.iter().flat_map(|status| status.entries());
    let says_something = entries().any(|entry| matches!(entry.value.value(), Value::Int(1..) | Value::Str(_)));
    if !says_something && metadata.get("uid").is_none() && metadata.get("managedFields").is_none() {
        return None;
    }
    let text = |node: Node<'_>, key: &str| match node.get(key)?.value.value() {
        Value::Str(text) => Some(text.to_owned()),
        _ => None,
    };
    let owners = metadata.items("ownerReferences");
    let controller = owners.iter().find_map(|owner| Some((text(owner.node, "kind")?, text(owner.node, "name")?)));
    let is_over =
        status.and_then(|status| text(status, "phase")).is_some_and(|phase| phase == "Succeeded" || phase == "Failed");
    let number = |entry: Entry<'_>| match entry.value.value() {
        Value::Int(number) => Some((entry.key.to_owned(), number)),
        _ => None,
    };
    let version = metadata.get("resourceVersion").filter(|_| metadata.get("uid").is_some());
    let is_given = |version: &At<'_>| match version.node.value() {
        Value::Str(text) => text.parse::<u64>().is_ok(),
        value => matches!(value, Value::Int(_)),
    };
    let version = version.filter(is_given).map(|version| version.place().place());
    Some(Live { controller, is_over, status: entries().filter_map(number).collect(), version })
}

/// All that is text in a ConfigMap. What looks like a placeholder may be the program's own.
fn config_map(object: &Fields<'_, '_>) -> ConfigMap {
    let data = object.fields("data", &CUSTOM);
    let entries = data.iter().flat_map(Fields::entries).filter_map(|entry| match entry.value.value() {
        Value::Str(text) => Some((entry.key.to_owned(), At::entry(&entry).spanned(text.to_owned()))),
        _ => None,
    });
    ConfigMap { data: entries.collect() }
}

fn body(kind: Kind, object: &Fields<'_, '_>, metadata: &Metadata, api_version: &str) -> Body {
    match kind {
        Kind::Workload(kind) => Body::Workload(Box::new(workload::workload(kind, object, metadata))),
        Kind::Service => Body::Service(Box::new(service::service(object))),
        Kind::Ingress => Body::Route(service::ingress(object, metadata)),
        Kind::Gateway => Body::Gateway(service::gateway(object)),
        Kind::GatewayRoute => Body::Route(service::gateway_route(object)),
        Kind::OpenShiftRoute => Body::Route(service::openshift_route(object)),
        Kind::VirtualService => Body::Route(service::virtual_service(object)),
        Kind::ProxyRoute => Body::Route(service::proxy_route(object)),
        Kind::TargetGroupBinding => Body::Route(service::target_group_binding(object)),
        Kind::Budget => Body::Budget(Box::new(scaling::budget(object, api_version))),
        Kind::HorizontalAutoscaler => Body::Autoscaler(Box::new(scaling::horizontal(object, metadata, api_version))),
        Kind::ScaledObject => Body::Autoscaler(Box::new(scaling::scaled_object(object))),
        Kind::HttpScaledObject => Body::Autoscaler(Box::new(scaling::http_scaled_object(object, metadata))),
        Kind::VerticalAutoscaler => Body::VerticalAutoscaler(Box::new(scaling::vertical(object))),
        Kind::Claim => Body::Claim(service::claim(object)),
        Kind::Volume => Body::Volume(service::volume(object)),
        Kind::Quota => Body::Quota(quota::quota(object)),
        Kind::LimitRange => Body::LimitRange(quota::limit_range(object)),
        Kind::StorageClass => Body::StorageClass(StorageClass { provisioner: object.text("provisioner") }),
        Kind::PriorityClass => Body::PriorityClass(PriorityClass { value: object.int("value") }),
        Kind::Namespace => Body::Namespace(Namespace),
        Kind::Webhooks => Body::Webhooks(webhook::webhooks(object)),
        Kind::ConfigMap => Body::ConfigMap(Box::new(config_map(object))),
        Kind::Kustomization => Body::Kustomization(Box::new(kustomization::kustomization(object))),
        Kind::FluxKustomization => Body::Delivery(Box::new(delivery::flux(object))),
        Kind::FluxRepository => Body::Delivery(Box::new(delivery::repository(object))),
        Kind::ArgoApplication => Body::Delivery(Box::new(delivery::argo(object))),
        Kind::ArgoApplicationSet => Body::Delivery(Box::new(delivery::argo_set(object))),
        Kind::ServiceMonitor => Body::ServiceMonitor(Box::new(service::service_monitor(object))),
        Kind::ApiService => Body::ApiService(Box::new(service::api_service(object))),
        Kind::Postgres => Body::Postgres(postgres::postgres(object, metadata)),
        Kind::Flagger => scaling::flagger(object).map_or(Body::Other, |it| Body::Flagger(Box::new(it))),
        Kind::Other => Body::Other,
    }
}
