//! Which kinds matter.

use super::workload::WorkloadKind;
use super::{served, tells_stop_time};

const CLOUDNATIVE_PG: &str = "postgresql.cnpg.io";

/// Whether a document of this kind can matter, so that it has to be parsed. Of others only kind and version are noted.
pub fn relevant(kind: &str) -> bool {
    let item = kind.strip_suffix("List").unwrap_or(kind);
    item.is_empty() || kind == "Template" || RELEVANT.binary_search(&item).is_ok() || served::is_misspelled(item)
}

/// The same, and for kinds of which only some documents do.
pub(crate) fn is_wanted(kind: &str, document: &str) -> bool {
    relevant(kind) || kind == "ConfigMap" && tells_stop_time(document) || is_postgres(kind, document)
}

/// Whether a `Cluster` is that of CloudNativePG, by a text with its `apiVersion`: many projects have a kind of this name.
pub(crate) fn is_postgres(kind: &str, text: &str) -> bool {
    kind == "Cluster" && text.contains(CLOUDNATIVE_PG)
}

/// The group of an `apiVersion`; empty for the core.
pub fn group_of(api_version: &str) -> &str {
    api_version.split_once('/').map_or("", |(group, _)| group)
}

/// Whether a group is not one of Kubernetes' own: some operator watches its kinds, and may make pods.
pub fn is_custom(group: &str) -> bool {
    !(group.is_empty()
        || group.ends_with(".k8s.io") && !group.ends_with("operator.k8s.io") && group != "metrics.k8s.io"
        || matches!(group, "apps" | "batch" | "policy" | "autoscaling" | "extensions" | "kustomize.config.k8s.io"))
}

/// Kinds that make, select, guard or scale pods, lead to them, or change them, in any group. Sorted.
#[rustfmt::skip]
const RELEVANT: &[&str] = &[
    "APIService", "Application", "ApplicationSet", "Canary", "CloneSet", "Component", "CronJob", "DaemonSet", "Deployment", "DeploymentConfig", "GRPCRoute", "Gateway", "GitRepository", "HTTPProxy", "HTTPRoute",
    "HTTPScaledObject", "HorizontalPodAutoscaler", "Ingress", "IngressRoute", "Job", "Kustomization", "LimitRange", "MutatingWebhookConfiguration", "Namespace", "PersistentVolume", "PersistentVolumeClaim", "Pod", "PodDisruptionBudget",
    "PriorityClass", "ReplicaSet", "ReplicationController", "ResourceQuota", "Rollout", "Route", "ScaledObject", "Service", "ServiceMonitor", "StatefulSet", "StorageClass", "TCPRoute",
    "TLSRoute", "TargetGroupBinding", "UDPRoute", "VMServiceScrape", "ValidatingWebhookConfiguration", "VerticalPodAutoscaler", "VirtualService",
];

/// A kind that is read, by group and name: names alone collide.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Workload(WorkloadKind),
    Service,
    Ingress,
    Gateway,
    GatewayRoute,
    OpenShiftRoute,
    VirtualService,
    ProxyRoute,
    TargetGroupBinding,
    Budget,
    HorizontalAutoscaler,
    ScaledObject,
    HttpScaledObject,
    VerticalAutoscaler,
    Claim,
    Volume,
    Quota,
    LimitRange,
    StorageClass,
    PriorityClass,
    Namespace,
    ConfigMap,
    Webhooks,
    Kustomization,
    FluxKustomization,
    FluxRepository,
    ArgoApplication,
    ArgoApplicationSet,
    ServiceMonitor,
    ApiService,
    Postgres,
    Flagger,
    Other,
}

impl Kind {
    pub(super) fn new(group: &str, kind: &str) -> Self {
        use WorkloadKind as W;
        match (group, kind) {
            ("apps" | "extensions", "Deployment") => Self::Workload(W::Deployment),
            ("apps", "StatefulSet") => Self::Workload(W::StatefulSet),
            ("apps" | "extensions", "DaemonSet") => Self::Workload(W::DaemonSet),
            ("apps" | "extensions", "ReplicaSet") => Self::Workload(W::ReplicaSet),
            ("", "ReplicationController") => Self::Workload(W::ReplicationController),
            ("", "Pod") => Self::Workload(W::Pod),
            ("batch", "Job") => Self::Workload(W::Job),
            ("batch", "CronJob") => Self::Workload(W::CronJob),
            ("argoproj.io", "Rollout") => Self::Workload(W::Rollout),
            ("" | "apps.openshift.io", "DeploymentConfig") => Self::Workload(W::DeploymentConfig),
            ("apps.kruise.io", "CloneSet") => Self::Workload(W::CloneSet),
            ("apps.kruise.io", "StatefulSet") => Self::Workload(W::AdvancedStatefulSet),
            ("apps.kruise.io", "DaemonSet") => Self::Workload(W::AdvancedDaemonSet),
            ("serving.knative.dev", "Service") => Self::Workload(W::KnativeService),
            ("", "Service") => Self::Service,
            ("networking.k8s.io" | "extensions", "Ingress") => Self::Ingress,
            ("gateway.networking.k8s.io", "Gateway") => Self::Gateway,
            ("gateway.networking.k8s.io", "HTTPRoute" | "GRPCRoute" | "TLSRoute" | "TCPRoute" | "UDPRoute") => {
                Self::GatewayRoute
            }
            ("" | "route.openshift.io", "Route") => Self::OpenShiftRoute,
            ("networking.istio.io", "VirtualService") => Self::VirtualService,
            ("traefik.io" | "traefik.containo.us", "IngressRoute") | ("projectcontour.io", "HTTPProxy") => {
                Self::ProxyRoute
            }
            ("elbv2.k8s.aws" | "eks.amazonaws.com", "TargetGroupBinding") => Self::TargetGroupBinding,
            ("policy", "PodDisruptionBudget") => Self::Budget,
            ("autoscaling", "HorizontalPodAutoscaler") => Self::HorizontalAutoscaler,
            ("keda.sh", "ScaledObject") => Self::ScaledObject,
            ("http.keda.sh", "HTTPScaledObject") => Self::HttpScaledObject,
            ("autoscaling.k8s.io", "VerticalPodAutoscaler") => Self::VerticalAutoscaler,
            ("", "PersistentVolumeClaim") => Self::Claim,
            ("", "PersistentVolume") => Self::Volume,
            ("", "ResourceQuota") => Self::Quota,
            ("", "LimitRange") => Self::LimitRange,
            ("storage.k8s.io", "StorageClass") => Self::StorageClass,
            ("scheduling.k8s.io", "PriorityClass") => Self::PriorityClass,
            ("", "Namespace") => Self::Namespace,
            ("", "ConfigMap") => Self::ConfigMap,
            ("admissionregistration.k8s.io", "MutatingWebhookConfiguration" | "ValidatingWebhookConfiguration") => {
                Self::Webhooks
            }
            ("kustomize.config.k8s.io", "Kustomization" | "Component") => Self::Kustomization,
            ("kustomize.toolkit.fluxcd.io", "Kustomization") => Self::FluxKustomization,
            ("source.toolkit.fluxcd.io", "GitRepository") => Self::FluxRepository,
            ("argoproj.io", "Application") => Self::ArgoApplication,
            ("argoproj.io", "ApplicationSet") => Self::ArgoApplicationSet,
            ("monitoring.coreos.com" | "azmonitoring.coreos.com", "ServiceMonitor")
            | ("operator.victoriametrics.com", "VMServiceScrape") => Self::ServiceMonitor,
            ("apiregistration.k8s.io", "APIService") => Self::ApiService,
            (CLOUDNATIVE_PG, "Cluster") => Self::Postgres,
            ("flagger.app", "Canary") => Self::Flagger,
            _ => Self::Other,
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_list_is_sorted() {
        assert!(super::RELEVANT.is_sorted());
    }
}
