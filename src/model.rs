//! Kubernetes objects as far as they matter for availability, with the place of every field.
//!
//! A model says what is written, never what it comes to: defaults, percentages and relations are the index's business.

mod api;
mod config_map;
mod decode;
mod defaults;
mod delivery;
mod field;
#[rustfmt::skip]
mod fields;
mod kinds;
mod kubectl;
mod kustomization;
mod live;
mod placeholder;
mod pod;
mod postgres;
mod probe;
mod quantity;
mod quota;
mod read;
mod scaling;
mod selector;
mod served;
mod service;
mod sole;
mod spelling;
mod variables;
mod webhook;
mod workload;

pub(crate) use config_map::PASSES;
pub use config_map::{ConfigMap, ConfigVolume, tells_stop_time};
pub(crate) use decode::BARE_COLON;
pub use decode::{DROPPED, REQUIRED};
pub(crate) use delivery::Destination;
pub use delivery::{ArgoSync, Delivery, Folder, Kept};
pub use field::{Amount, Field, Label, Labels, Spanned};
pub(crate) use fields::ACTIONS;
pub use kinds::{group_of, is_custom, relevant};
pub(crate) use kinds::{is_postgres, is_wanted};
pub(crate) use kubectl::{kubectl, resource};
#[cfg(feature = "cli")]
pub(crate) use kustomization::may_meet_a_fix;
pub use kustomization::{InlinePatch, Kustomization, SetImage, SetReplicas};
pub use live::Live;
pub(crate) use placeholder::{has_word_in_colons, in_text as has_placeholder, is_token};
pub use pod::{
    Affinity, Claim, Container, ContainerPort, EnvSource, EnvVar, Lifecycle, Mount, PodSpec, PodTemplate, PortRef,
    Propagation, Request, SpreadConstraint, Storage, Term, Toleration, Volume,
};
pub use postgres::Postgres;
pub use probe::{Action, Actions, Hook, Probe};
pub(crate) use quantity::as_quantity;
pub use quantity::thousandths;
pub use quota::{LimitRange, Quota};
pub use read::{Problem, ProblemKind, read_item, read_kustomization, read_object};
pub(crate) use scaling::scales_pods;
pub use scaling::{Autoscaler, AutoscalerKind, Budget, Flagger, TargetRef, Trigger, VerticalAutoscaler};
pub use selector::{Expression, Operator, Selector};
pub use served::{ApiVersion, Gone, NEWER, Served, gone_with, served, served_in};
pub use service::{
    ApiService, Backend, Gateway, GatewayReference, Namespace, OldPath, PersistentVolume, PersistentVolumeClaim,
    PriorityClass, Route, Service, ServiceMonitor, ServicePort, StorageClass,
};
pub(crate) use service::{names_file_system, never_attaches};
pub(crate) use sole::{comment_at, forbids_more, recreates_for_one};
pub(crate) use spelling::{HARMLESS, LASTING, surely_meant, typing_mistakes};
pub(crate) use variables::expand;
pub use webhook::{Webhook, WebhookRule};
pub use workload::{BlueGreen, Canary, Key, Misplaced, Rolling, Step, Strategy, Workload, WorkloadKind};

use crate::source::Span;

/// One Kubernetes object.
#[derive(Clone, Debug)]
pub struct Object {
    /// `apiVersion`: as written, or as it was meant.
    pub api_version: Spanned<String>,
    /// `kind`: as written, or as it was meant.
    pub kind: Spanned<String>,
    /// Both as written, where no API server has ever known them and what was meant is clear.
    pub misnamed: Option<Box<Misnamed>>,
    /// `metadata`.
    pub metadata: Metadata,
    /// The rest.
    pub body: Body,
    /// The whole object.
    pub span: Span,
    /// Which document of its file it is in, from 0.
    pub document: u32,
}

impl Object {
    /// By which a budget, a Service or a workload finds its pods.
    pub(crate) fn selector(&self) -> Option<&Selector> {
        match &self.body {
            Body::Budget(budget) => budget.selector.as_ref(),
            Body::Service(service) => service.selector.as_ref(),
            Body::Workload(workload) => workload.selector.as_ref(),
            _ => None,
        }
    }

    /// Whether rules look at it.
    pub fn is_analysed(&self) -> bool {
        let is_aside = matches!(
            self.body,
            Body::ApiService(_)
                | Body::Delivery(_)
                | Body::Gateway(_)
                | Body::StorageClass(_)
                | Body::PriorityClass(_)
                | Body::LimitRange(_)
                | Body::Flagger(_)
                | Body::Other
        );
        !is_aside || self.misnamed.is_some()
    }

    /// Whether a finding may stand in it, if only about its version.
    pub(crate) fn may_be_reported(&self) -> bool {
        let has_versions = matches!(self.body, Body::ApiService(_) | Body::PriorityClass(_) | Body::StorageClass(_));
        self.is_analysed() || has_versions && !self.api_version.ends_with("/v1")
    }

    /// The name, or `""`.
    pub fn name(&self) -> &str {
        self.metadata.name.known().map_or("", |name| name)
    }

    /// Whether it has the kind and the name of another one. In one namespace both are manifests for the same.
    pub(crate) fn is_called_as(&self, other: &Self) -> bool {
        self.kind.value == other.kind.value && self.name() == other.name()
    }

    /// The namespace when it is written, and known.
    pub fn namespace(&self) -> Option<&str> {
        self.metadata.namespace.known().map(String::as_str)
    }

    /// The group of the API version: `apps`, empty for the core.
    pub fn group(&self) -> &str {
        group_of(&self.api_version.value)
    }

    /// Where to point when the object as a whole is meant: its name, or the beginning of one, or its kind.
    pub fn title(&self) -> Span {
        let metadata = &self.metadata;
        metadata.name.place().or_else(|| metadata.generate_name.place()).unwrap_or_else(|| self.kind.place())
    }
}

/// What an object says that it is, although nothing of that name exists.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Misnamed {
    /// `apiVersion`
    pub api_version: String,
    /// `kind`
    pub kind: String,
}

/// What an object is called, and by whom it is looked after.
#[derive(Clone, Debug, Default)]
pub struct Metadata {
    /// `metadata` itself.
    pub block: Option<Spanned<()>>,
    /// `name`.
    pub name: Field<String>,
    /// `generateName`: a beginning, to which the API server adds the rest of the name.
    pub generate_name: Field<String>,
    /// `namespace`.
    pub namespace: Field<String>,
    /// `labels`.
    pub labels: Labels,
    /// `annotations`.
    pub annotations: Labels,
    /// Whether `ownerReferences` has an entry: a controller made it.
    pub owned: bool,
    /// Whether it came with a chart or out of a generator, so that nobody edits it by hand.
    pub vendored: bool,
    /// What an API server has added, where the object was read from one.
    pub live: Option<Box<Live>>,
}

/// What an object is, if it matters.
#[derive(Clone, Debug)]
pub enum Body {
    /// Something that makes pods, or a pod.
    Workload(Box<Workload>),
    /// `Service`
    Service(Box<Service>),
    /// `Ingress`, `HTTPRoute`: client traffic to Services.
    Route(Route),
    /// `Gateway`: its class says who answers its routes, and no rule speaks of it.
    Gateway(Gateway),
    /// `PodDisruptionBudget`
    Budget(Box<Budget>),
    /// `HorizontalPodAutoscaler`, `ScaledObject`, `HTTPScaledObject`
    Autoscaler(Box<Autoscaler>),
    /// `VerticalPodAutoscaler`
    VerticalAutoscaler(Box<VerticalAutoscaler>),
    /// `PersistentVolumeClaim`
    Claim(PersistentVolumeClaim),
    /// `PersistentVolume`
    Volume(PersistentVolume),
    /// `StorageClass`: it says where volumes can be, and no rule speaks of it.
    StorageClass(StorageClass),
    /// `ResourceQuota`: it may leave no room for one more pod.
    Quota(Quota),
    /// `LimitRange`: it says what containers take of a quota by default, and no rule speaks of it.
    LimitRange(LimitRange),
    /// `PriorityClass`: it says which pods give way to others, and no rule speaks of it.
    PriorityClass(PriorityClass),
    /// `Namespace`
    Namespace(Namespace),
    /// `ConfigMap`, if it tells a program how long to take to stop.
    ConfigMap(Box<ConfigMap>),
    /// `webhooks` of a `ValidatingWebhookConfiguration` or a `MutatingWebhookConfiguration`.
    Webhooks(Vec<Webhook>),
    /// `Kustomization`, `Component`
    Kustomization(Box<Kustomization>),
    /// A Flux `Kustomization` or `GitRepository`, an Argo CD `Application`: it makes no pods itself.
    Delivery(Box<Delivery>),
    /// `ServiceMonitor`
    ServiceMonitor(Box<ServiceMonitor>),
    /// `APIService`: it says which Service the API server asks, and no rule speaks of it.
    ApiService(Box<ApiService>),
    /// A `Cluster` of CloudNativePG.
    Postgres(Postgres),
    /// A `Canary` of Flagger, of which no rule speaks.
    Flagger(Box<Flagger>),
    /// A custom resource, or a kind that does not matter here.
    Other,
}
