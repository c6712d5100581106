//! Load balancers in front of a cluster, as far as annotations tell: which of them send to pods directly, and how long
//! they go on sending to a node without a ready pod.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde::Deserialize;

use super::data::{ANNOUNCERS, OTHER_INGRESS_CLASSES, begins, rows};
use crate::cluster::relations::exposure::is_port;
use crate::cluster::{Cluster, ContainerRef, Of, WorkloadRef, a_namespace};
use crate::model::{Action, Body, Field, Label, Labels, Object, PortRef, Route, Service, ServicePort, Spanned};
use crate::source::Span;

/// The label of a Namespace by which AWS's controller gives pods a readiness gate.
pub(crate) const GATE: &str = "elbv2.k8s.aws/pod-readiness-gate-inject";
/// EKS Auto Mode has a controller of its own, which looks at another one.
pub(crate) const AUTO_MODE_GATE: &str = "eks.amazonaws.com/pod-readiness-gate-inject";

/// A load balancer that sends requests to the addresses of pods, past kube-proxy.
pub struct DirectTarget<'c> {
    /// The Service behind which the pods are.
    pub service: Of<'c, Service>,
    /// The Service, the route or the TargetGroupBinding that asks for it.
    pub object: &'c Object,
    /// Where it does.
    pub place: Span,
    /// Whether it is one of AWS.
    pub aws: bool,
}

impl DirectTarget<'_> {
    /// Whether it is an Application Gateway of Azure's.
    pub fn is_of_azure(&self) -> bool {
        matches!(&self.object.body, Body::Route(route) if azure_class_of(self.object, route).is_some())
    }
}

/// How a load balancer finds out that a node has no ready pod.
pub struct NodeCheck {
    /// How long it takes; `None` when no annotation says.
    pub seconds: Option<i64>,
    /// Where that is written, or the traffic policy is.
    pub place: Span,
}

/// For how long a load balancer lets open connections go on after a target was removed.
pub struct Deregistration {
    /// How long.
    pub seconds: i64,
    /// Where that is written.
    pub place: Span,
}

const NLB_TARGET_TYPE: &str = "service.beta.kubernetes.io/aws-load-balancer-nlb-target-type";
const ALB_TARGET_TYPE: &str = "alb.ingress.kubernetes.io/target-type";
const AWS_TYPE: &str = "service.beta.kubernetes.io/aws-load-balancer-type";
const GKE_NEG: &str = "cloud.google.com/neg";
const ATTRIBUTES: [&str; 2] = [
    "alb.ingress.kubernetes.io/target-group-attributes",
    "service.beta.kubernetes.io/aws-load-balancer-target-group-attributes",
];
const DEREGISTRATION: &str = "deregistration_delay.timeout_seconds=";

/// How long an Application Gateway takes to follow a change of pods.
/// Source: Azure/application-gateway-kubernetes-ingress#75.
const AZURE_DELAY: i64 = 40;

impl Cluster<'_> {
    /// The load balancer that sends requests to a container's pods directly; of several, the slowest.
    pub fn direct_target<'c>(&'c self, container: ContainerRef<'c>) -> Option<DirectTarget<'c>> {
        let targets = self.direct_targets(container.workload).filter(|it| self.is_target(container, it.service));
        targets.min_by_key(|target| Reverse(self.direct_delay(target)))
    }

    /// For how many seconds after a pod's deletion such a load balancer may still send to it.
    pub fn direct_delay(&self, target: &DirectTarget<'_>) -> i64 {
        self.thresholds.minimum_direct_delay.max(if target.is_of_azure() { AZURE_DELAY } else { 0 })
    }

    /// The load balancers that send requests to a workload's pods directly.
    pub fn direct_targets<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = DirectTarget<'c>> {
        self.services_of(workload).filter(|service| !service.is_udp()).flat_map(move |service| {
            let own = self.direct_by(service).map(|(label, aws)| (service.object, label.place(), aws));
            let own = own.or_else(|| Some((service.object, class_of_auto_mode(service)?, true)));
            let routes = self.routes_of(service).filter_map(move |route| {
                // What a Service says wins.
                let counts = || {
                    is_alb(route)
                        && value_is(&service.object.metadata.annotations, ALB_TARGET_TYPE, "instance").is_none()
                };
                let annotated =
                    || value_is(&route.object.metadata.annotations, ALB_TARGET_TYPE, "ip").filter(|_| counts());
                let bound = route.target_type.set().filter(|kind| kind.value == "ip").map(Spanned::place);
                let of_aws = bound.or_else(|| annotated().map(Label::place)).map(|place| (route.object, place, true));
                let of_google = || self.google_gateway_of(route).or_else(|| google_class_of(route, service));
                let of_others = || of_google().or_else(|| azure_class_of(route.object, route.body));
                of_aws.or_else(|| Some((route.object, of_others()?, false)))
            });
            own.into_iter().chain(routes).map(move |(object, place, aws)| DirectTarget { service, object, place, aws })
        })
    }

    /// Whether a container's pod is only Ready once a load balancer of Google's has found it healthy: GKE adds a condition for
    /// that to the pods behind a network endpoint group.
    /// Source: <https://cloud.google.com/kubernetes-engine/docs/concepts/container-native-load-balancing#pod_readiness>
    pub fn waits_for_balancer(&self, container: ContainerRef<'_>) -> bool {
        self.direct_target(container).is_some_and(|target| !target.aws && !target.is_of_azure())
    }

    /// Whether an Application Load Balancer asks a workload's pods for a page that none of their probes does. While all of
    /// them fail that, it sends to all, so that nobody may have noticed.
    /// Source: <https://docs.aws.amazon.com/elasticloadbalancing/latest/application/target-group-health-checks.html>
    pub fn may_fail_health_check(&self, workload: WorkloadRef<'_>) -> bool {
        let is_asking = |target: &DirectTarget<'_>| target.object.kind.value == "Ingress" && !target.is_of_azure();
        self.direct_targets(workload).filter(is_asking).any(|target| {
            let said = |name: &str| {
                let key = format!("alb.ingress.kubernetes.io/{name}");
                [target.service.object, target.object].into_iter().find_map(|it| it.metadata.annotations.value(&key))
            };
            let page = said("healthcheck-path").unwrap_or("/");
            let protocol = said("healthcheck-protocol").or_else(|| said("backend-protocol")).unwrap_or("HTTP");
            let checked = said("healthcheck-port").filter(|port| *port != "traffic-port");
            // A probe that passes has mostly had this answer.
            if said("success-codes").is_some_and(|codes| !codes.contains("200") && protocol != "GRPC") {
                return true;
            }
            !self.containers(workload).any(|container| {
                let gets_traffic = |port: &PortRef| {
                    let mut targets = target.service.ports.iter().filter_map(ServicePort::target_port);
                    targets.any(|it| {
                        it == *port || container.ports.iter().any(|own| is_port(own, port) && is_port(own, &it))
                    })
                };
                // A name is that of a port of the Service.
                let is_checked = |port: &PortRef| match checked {
                    Some(it) => it.parse().ok().is_none_or(|number| container.number_of(port) == Some(number)),
                    None => gets_traffic(port),
                };
                container.probes().filter_map(|probe| probe.action.as_ref()).any(|action| {
                    let Action::HttpGet { path, port, scheme, headers, .. } = &action.value else { return false };
                    path.known().is_some_and(|it| it == page)
                        && headers.iter().all(|(name, _)| name.known().is_some_and(|it| it.starts_with("Accept")))
                        && scheme.known().map_or("HTTP", String::as_str) == protocol
                        && port.known().is_some_and(is_checked)
                })
            })
        })
    }

    /// Whether EKS Auto Mode makes a load balancer: by its binding, or as a class of the project names that controller.
    pub fn is_of_auto_mode(&self, target: &DirectTarget<'_>) -> bool {
        match target.object.group() {
            "eks.amazonaws.com" => true,
            "elbv2.k8s.aws" => false,
            _ => self.owner.is_auto_mode == Some(true) || class_of_auto_mode(target.service).is_some(),
        }
    }

    /// Whether a workload's pods wait for a condition of their own before they count as ready.
    pub fn has_readiness_gate(&self, workload: WorkloadRef<'_>) -> bool {
        let is_of_kruise = |gate: &Field<String>| gate.known().is_some_and(|it| it == "InPlaceUpdateReady");
        self.template_of(workload).is_none_or(|template| !template.spec.readiness_gates.iter().all(is_of_kruise))
    }

    /// Whether the Namespace of a workload has AWS's controller give its pods one.
    pub(in crate::cluster) fn gets_readiness_gate(&self, workload: WorkloadRef<'_>) -> bool {
        let name = workload.object.namespace().unwrap_or("");
        let mut namespaces = self.linked(self.lookup().named(name), a_namespace);
        namespaces.any(|namespace| {
            [GATE, AUTO_MODE_GATE].iter().any(|key| namespace.object.metadata.labels.value(key) == Some("enabled"))
                && self.is_in(workload, namespace)
        })
    }

    /// The Service of a container whose load balancer takes the longest to leave a node without a ready pod.
    pub fn slowest_node_check<'c>(&'c self, container: ContainerRef<'c>) -> Option<(Of<'c, Service>, NodeCheck)> {
        let services = self.services_of(container.workload);
        let services = services.filter(|service| !service.is_udp() && self.is_target(container, *service));
        services.filter_map(|service| Some((service, self.node_check(service)?))).max_by_key(|(_, check)| check.seconds)
    }

    /// The annotation for the port of a load balancer's checks, where these go to the port for traffic. There a pod that
    /// terminates answers them until it stops, however long it waits.
    pub fn checks_traffic_port(&self, service: Of<'_, Service>) -> Option<&'static str> {
        let annotations = &service.object.metadata.annotations;
        CHECKS.iter().find_map(|row| {
            let port = row.port.as_deref()?;
            let is_for_traffic = match &row.traffic_port {
                Some(word) => annotations.value(port) == Some(word.as_str()),
                None => annotations.get(port).is_none() && annotations.get(&row.interval).is_some(),
            };
            is_for_traffic.then_some(port)
        })
    }

    /// How a Service's load balancer checks the nodes, when it sends only to nodes that have a ready pod.
    pub fn node_check(&self, service: Of<'_, Service>) -> Option<NodeCheck> {
        let policy = service.external_traffic_policy.set().filter(|policy| policy.value == "Local")?;
        let annotations = &service.object.metadata.annotations;
        let announced = annotations.entries.iter().any(|label| begins(&ANNOUNCERS, &label.key));
        let is_direct = || self.direct_by(service).is_some() || class_of_auto_mode(service).is_some();
        if !service.has_balancer() || announced || is_direct() {
            return None;
        }
        let written = CHECKS.iter().find_map(|row| {
            let (interval, failures) = (annotations.get(&row.interval), annotations.get(&row.failures));
            let written = interval.or(failures)?;
            let [usual_interval, usual_failures] = row.defaults.map_or([None; 2], |defaults| defaults.map(Some));
            let interval = interval.map_or(usual_interval, number)?;
            let failures = failures.map_or(usual_failures, number)?;
            Some(NodeCheck { seconds: Some(interval.checked_mul(failures)?), place: written.place() })
        });
        Some(written.unwrap_or_else(|| NodeCheck { seconds: None, place: policy.place() }))
    }

    /// Whether the load balancer of a Service itself sends to pods, and not through their nodes.
    pub(in crate::cluster) fn passes_nodes_by(&self, service: Of<'_, Service>) -> bool {
        // That type is for the cloud's own controller, which only knows nodes.
        let is_by_nodes = service.object.metadata.annotations.value(AWS_TYPE) == Some("nlb");
        let is_own = |(label, aws): (&Label, bool)| aws && label.key != ALB_TARGET_TYPE && !is_by_nodes;
        service.has_balancer() && self.direct_by(service).is_some_and(is_own) || class_of_auto_mode(service).is_some()
    }

    /// The annotation of a Service that makes a load balancer send to pods directly, and whether it is one of AWS.
    fn direct_by<'c>(&self, service: Of<'c, Service>) -> Option<(&'c Label, bool)> {
        let annotations = &service.object.metadata.annotations;
        let (label, aws) = direct(annotations)?;
        // Source: aws-load-balancer-controller `pkg/service/service_utils.go`, `IsServiceSupported`.
        let is_asked_for = service.has_balancer() || service.kind.is_unknown() || annotations.get(AWS_TYPE).is_some();
        if label.key == NLB_TARGET_TYPE && !is_asked_for && self.routes_of(service).next().is_none() {
            return None;
        }
        let mut routes = self.routes_of(service).peekable();
        // What is said for an Ingress does not hold for the Service's own load balancer, nor for other controllers.
        let is_idle = is_for_ingress(label)
            && match routes.peek() {
                Some(_) => !routes.any(|route| {
                    if aws { is_alb(route) } else { is_of_google(route) && !self.is_for_other_gateways(route) }
                }),
                // In a cluster, GKE notes on the Service which groups of endpoints it has made.
                None if !aws && service.object.live().is_some() => {
                    service.has_balancer()
                        || service.object.metadata.annotations.get("cloud.google.com/neg-status").is_none()
                }
                None => service.has_balancer() || !aws && self.has_routes_near(service),
            };
        (!is_idle).then_some((label, aws))
    }

    /// Whether all clients from outside come to a Service through Traefik, which goes by whether pods serve, and not by what the
    /// Service calls ready. Source: traefik 3.8 `pkg/provider/kubernetes/ingress/kubernetes.go`.
    pub fn is_only_behind_traefik(&self, service: Of<'_, Service>) -> bool {
        let is_its = |route: Of<'_, Route>| match route.object.kind.as_str() {
            "Ingress" => class_of(route).is_some_and(|class| class.contains("traefik")),
            kind => kind == "IngressRoute",
        };
        !service.is_external() && self.routes_of(service).all(is_its)
    }

    /// Whether routes are kept beside a Service, so that its own would be there, too.
    fn has_routes_near(&self, service: Of<'_, Service>) -> bool {
        self.others_near(service.object, &self.routes, |body| matches!(body, Body::Route(_))).next().is_some()
    }

    /// Where a route names a Gateway that is one of Google's load balancers.
    fn google_gateway_of(&self, route: Of<'_, Route>) -> Option<Span> {
        let is_googles = |name: &str, namespace: Option<&str>| {
            let mut known = self.owner.google_gateways.own.iter().filter(|(other, _)| other == name);
            known.any(|(_, other)| other.as_deref().is_none_or(|other| namespace.is_none_or(|own| own == other)))
        };
        let mut gateways = route.body.gateways.iter();
        let found = gateways.find(|gateway| {
            is_googles(&gateway.name.value, gateway.namespace.as_deref().or_else(|| route.object.namespace()))
        });
        found.map(|gateway| gateway.name.place())
    }

    /// Whether a route names Gateways, and all of them are known to be another controller's than Google's.
    fn is_for_other_gateways(&self, route: Of<'_, Route>) -> bool {
        let gateways = &route.body.gateways;
        !gateways.is_empty() && gateways.iter().all(|it| self.owner.google_gateways.others.contains(&it.name.value))
    }

    /// The delay in which a load balancer that checks nodes in known intervals leaves one for certain.
    pub(in crate::cluster) fn delay_for(&self, check: &NodeCheck) -> Option<i64> {
        Some(check.seconds?.saturating_add(self.thresholds.minimum_delay))
    }

    /// For how long the load balancer lets a removed pod's connections go on, where that is written.
    pub fn deregistration(&self, target: &DirectTarget<'_>) -> Option<Deregistration> {
        let label = ATTRIBUTES.iter().find_map(|key| target.object.metadata.annotations.get(key))?;
        let attributes = label.value.known()?;
        let seconds = attributes.split(',').find_map(|attribute| attribute.trim().strip_prefix(DEREGISTRATION))?;
        Some(Deregistration { seconds: seconds.trim().parse().ok()?, place: label.place() })
    }
}

/// The Gateways of a project that are load balancers of Google's, by name and namespace. They send to pods directly,
/// whatever the Services say.
/// Source: <https://cloud.google.com/kubernetes-engine/docs/how-to/gatewayclass-capabilities>, network endpoint groups
#[derive(Clone, Default)]
pub(in crate::cluster) struct GoogleGateways {
    own: BTreeSet<(String, Option<String>)>,
    /// The names of those that are certainly another controller's.
    others: BTreeSet<String>,
}

impl GoogleGateways {
    pub(in crate::cluster) fn of<'o>(objects: impl Iterator<Item = &'o Object>) -> Self {
        // Of several with one name, each for a cluster of its own, nobody knows which one is meant.
        let mut named: BTreeMap<_, bool> = BTreeMap::new();
        let mut others: BTreeMap<_, bool> = BTreeMap::new();
        for object in objects {
            let Body::Gateway(gateway) = &object.body else { continue };
            let is_of_google = gateway.class.known().is_some_and(|class| class.starts_with("gke-l7-"));
            let name = (object.name().to_owned(), object.namespace().map(str::to_owned));
            *named.entry(name).or_insert(true) &= is_of_google;
            *others.entry(object.name().to_owned()).or_insert(true) &= !is_of_google && gateway.class.known().is_some();
        }
        Self {
            own: named.into_iter().filter_map(|(name, are_all)| are_all.then_some(name)).collect(),
            others: others.into_iter().filter_map(|(name, are_all)| are_all.then_some(name)).collect(),
        }
    }
}

/// Whether an annotation is about the load balancer of an Ingress alone.
fn is_for_ingress(label: &Label) -> bool {
    label.key == ALB_TARGET_TYPE
        || label.key == GKE_NEG && label.value.known().is_some_and(|value| !value.contains("exposed_ports"))
}

/// Where a Service asks EKS Auto Mode for a load balancer, which sends to pods unless it is told otherwise.
/// Source: <https://docs.aws.amazon.com/eks/latest/userguide/auto-networking.html>
fn class_of_auto_mode(service: Of<'_, Service>) -> Option<Span> {
    let class = service.body.balancer_class.set().filter(|class| class.value == "eks.amazonaws.com/nlb")?;
    (service.has_balancer() && service.object.metadata.annotations.get(NLB_TARGET_TYPE).is_none())
        .then(|| class.place())
}

/// The annotation that makes a load balancer send to pods directly, and whether it is one of AWS.
fn direct(annotations: &Labels) -> Option<(&Label, bool)> {
    let aws = value_is(annotations, NLB_TARGET_TYPE, "ip")
        .or_else(|| value_is(annotations, AWS_TYPE, "nlb-ip"))
        .or_else(|| value_is(annotations, ALB_TARGET_TYPE, "ip"));
    aws.map(|label| (label, true)).or_else(|| {
        let label = annotations.get(GKE_NEG)?;
        let value: String = label.value.known()?.chars().filter(|c| !c.is_whitespace()).collect();
        (value.contains("\"ingress\":true") || value.contains("\"exposed_ports\":{\"")).then_some((label, false))
    })
}

fn is_alb(route: Of<'_, Route>) -> bool {
    let class = class_of(route).unwrap_or("alb");
    // For a Gateway, the controller reads objects of its own and no annotation.
    !route.is_of_proxy
        && route.object.group() != "gateway.networking.k8s.io"
        && (class.contains("alb") || !OTHER_INGRESS_CLASSES.iter().any(|other| class.contains(&other.name)))
}

/// Whether a route may be one for GKE, whose controller takes Ingresses without a class, too.
/// Source: <https://cloud.google.com/kubernetes-engine/docs/concepts/ingress#gke-ingress-controller-behavior>
fn is_of_google(route: Of<'_, Route>) -> bool {
    route.object.kind.value != "VirtualService"
        && !route.is_of_proxy
        && class_of(route).is_none_or(|class| class.starts_with("gce"))
}

/// Where an Ingress is written to be a load balancer of Google's, if that reaches a Service by its pods alone: it has no port
/// on the nodes.
/// Source: <https://cloud.google.com/kubernetes-engine/docs/concepts/container-native-load-balancing>
fn google_class_of(route: Of<'_, Route>, service: Of<'_, Service>) -> Option<Span> {
    let is_inner = service.kind.is_absent() || service.kind.known().is_some_and(|kind| kind == "ClusterIP");
    let (class, place) = written_class(route.object, route.body)?;
    (class.starts_with("gce") && is_inner && !service.is_headless()).then_some(place)
}

/// Where an Ingress is written to be for Azure's Application Gateway, which knows no other targets than pods.
/// Source: <https://learn.microsoft.com/azure/application-gateway/ingress-controller-overview>
fn azure_class_of(object: &Object, route: &Route) -> Option<Span> {
    let (class, place) = written_class(object, route).filter(|_| !route.class.is_unknown())?;
    matches!(class, "azure/application-gateway" | "azure-application-gateway").then_some(place)
}

/// The controller that an Ingress is for, where it is written.
pub(in crate::cluster) fn class_of(route: Of<'_, Route>) -> Option<&str> {
    written_class(route.object, route.body).map(|(class, _)| class)
}

/// The same with its place.
fn written_class<'o>(object: &'o Object, route: &'o Route) -> Option<(&'o str, Span)> {
    let annotated = || object.metadata.annotations.get("kubernetes.io/ingress.class");
    let class = route.class.known().or_else(|| annotated()?.value.known())?;
    Some((class, route.class.place().or_else(|| annotated().map(Label::place))?))
}

/// A label or an annotation, if it has a value.
fn value_is<'l>(labels: &'l Labels, key: &str, value: &str) -> Option<&'l Label> {
    labels.get(key).filter(|label| label.value.known().is_some_and(|known| known == value))
}

/// `10`, `15s`
fn number(label: &Label) -> Option<i64> {
    let text = label.value.known()?.trim();
    text.strip_suffix('s').unwrap_or(text).parse().ok().filter(|number| *number > 0)
}

#[derive(Deserialize)]
struct Row {
    interval: String,
    failures: String,
    #[serde(default)]
    defaults: Option<[i64; 2]>,
    #[serde(default)]
    port: Option<String>,
    #[serde(default)]
    traffic_port: Option<String>,
    #[cfg_attr(not(test), expect(dead_code, reason = "for readers of the list"))]
    source: String,
}

static CHECKS: LazyLock<Vec<Row>> = LazyLock::new(|| rows(include_str!("../../../data/node-health-checks.yaml")));

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_is_read() {
        assert!(CHECKS.len() >= 4 && CHECKS.iter().all(|row| row.source.starts_with("https://")));
    }
}
