//! Ports by which Ingresses and routes ask for Services.

use super::exposure::{declares, is_port};
use super::ports::{is_for_keepers, speaks};
use crate::cluster::numbers::probing::is_other_protocol;
use crate::cluster::platform::load_balancer::class_of;
use crate::cluster::{Cluster, Distance, Of, route as a_route, service as a_service};
use crate::model::{Backend, Object, PortRef, Route, Service, ServicePort, Spanned};
use crate::near::nearest;

/// Parts of the class names of controllers that find a Service's port by its own number and name alone. To others, such as
/// ingress-nginx and HAProxy Ingress, `targetPort` is one, too.
/// Source: aws-load-balancer-controller `pkg/k8s/service_utils.go`, `LookupServicePort`; ingress-gce
/// `pkg/controller/translator`, `getServicePort`; traefik `pkg/provider/kubernetes/ingress`, `getServicePort`;
/// ingress-nginx `internal/ingress/controller/controller.go`, `serviceEndpoints`.
const STRICT: &[&str] = &["alb", "gce", "traefik"];

/// Ports that nobody writes by mistake: they keep clients from a path.
const NOWHERE: &[i64] = &[1, 9, 65534, 65535];

/// A port that a route asks for, and that its Service does not have.
pub struct LostPort<'c> {
    /// The Ingress or route.
    pub route: Of<'c, Route>,
    /// The Service.
    pub service: Of<'c, Service>,
    /// The number or name, and where it is written.
    pub port: &'c Spanned<PortRef>,
    /// The port that is probably meant: the one that leads to it on the pods, else the only one.
    pub meant: Option<&'c ServicePort>,
    /// The protocol that the route needs, where no port of the Service is for it.
    pub lacks: Option<&'static str>,
    /// Whether the pods of the Service listen on the port, and on none that it leads to.
    pub is_heard: bool,
}

impl LostPort<'_> {
    /// Whether the port that is meant seems to expect TLS, and nothing tells the route's controller to speak it.
    pub fn lacks_tls(&self) -> bool {
        let is_for_tls = |port: &ServicePort| match port.name.known() {
            Some(name) => name.split('-').any(|part| ["https", "ssl", "tls"].contains(&part)),
            None => matches!(port.port.known(), Some(443 | 8443)),
        };
        ["Ingress", "HTTPRoute", "HTTPProxy", "IngressRoute"].contains(&self.route.object.kind.value.as_str())
            && self.meant.is_some_and(is_for_tls)
            && self.told_protocol().is_none()
    }

    /// What the route's controller is told to speak, where the port that is meant seems to expect plain HTTP.
    pub fn unexpected_protocol(&self) -> Option<&str> {
        let is_plain = |port: &ServicePort| port.name.known().map_or(port.port.known() == Some(&80), |it| it == "http");
        self.meant.filter(|port| is_plain(port) && port.target_port().as_ref() != Some(&self.port.value))?;
        self.told_protocol()
    }

    /// What the route's controller is told to speak in place of plain HTTP.
    fn told_protocol(&self) -> Option<&str> {
        let annotated = self.route.object.metadata.annotations.entries.iter().find_map(|it| {
            let value = it.value.known().map_or("another protocol", String::as_str);
            let speaks_tls = match it.key.as_str() {
                "nginx.org/ssl-services" => value.contains(self.service.object.name()),
                "route.openshift.io/termination" => value != "edge",
                key => key.ends_with("/ssl-passthrough") && value != "false",
            };
            let is_other = it.key.ends_with("/backend-protocol") && !["HTTP", "AUTO_HTTP"].contains(&value);
            speaks_tls.then_some("TLS").or(is_other.then_some(value))
        });
        annotated.or((self.route.speaks_tls || self.route.object.kind.value == "TLSRoute").then_some("TLS"))
    }

    /// What the only port of the Service is called, where the route asks for that by its name, too, and here for a quite
    /// different one: that is for something which the Service does not offer.
    pub fn taken_name(&self) -> Option<&str> {
        let ([only], PortRef::Name(asked)) = (self.service.body.ports.as_slice(), &self.port.value) else {
            return None;
        };
        let name = only.name.known()?.as_str();
        let asks_for_it = |it: &Backend| {
            it.service.value == self.service.object.name()
                && matches!(it.port.known(), Some(PortRef::Name(it)) if it == name)
        };
        let is_meant =
            only.target_port().as_ref() == Some(&self.port.value) || nearest(asked, [name].into_iter()).is_some();
        (!is_meant && self.route.body.backends.iter().any(asks_for_it)).then_some(name)
    }

    /// What the only port of the Service is called, where that is a protocol which the clients of the route do not speak.
    pub fn other_protocol(&self) -> Option<&str> {
        let [only] = self.service.body.ports.as_slice() else { return None };
        only.name.known().map(String::as_str).filter(|_| !speaks_with(self.route.object, only))
    }
}

impl Cluster<'_> {
    /// Whether a Service is there only because an Ingress has to name one.
    pub(super) fn is_only_redirected(&self, service: Of<'_, Service>) -> bool {
        let mut routes = self.routes_of(service).peekable();
        let is_inner = service.kind.known().is_none_or(|kind| kind == "ClusterIP");
        is_inner && routes.peek().is_some() && routes.all(|route| redirects_all(route.object))
    }

    /// The ports that routes ask for, and that their Services certainly do not have.
    pub fn lost_ports(&self) -> impl Iterator<Item = LostPort<'_>> {
        let routes = self.linked(&self.spoken_of.others, a_route);
        routes
            .flat_map(move |route| route.body.backends.iter().filter_map(move |backend| self.lost_port(route, backend)))
    }

    fn lost_port<'c>(&'c self, route: Of<'c, Route>, backend: &'c Backend) -> Option<LostPort<'c>> {
        let port = backend.port.set()?;
        let service = self.service_behind(route, backend)?;
        let ports = &service.body.ports;
        let protocol = protocol_of(route.object);
        let is_usable = |own: &&ServicePort| protocol.is_none_or(|protocol| speaks(&own.protocol, protocol));
        let usable = || ports.iter().filter(is_usable);
        let meant = usable().find(|own| own.target_port().as_ref() == Some(&port.value));
        let may_lead = meant.is_some() || ports.iter().any(|own| own.target.is_unknown());
        // The AWS Load Balancer Controller takes this name for an action, which an annotation describes.
        let is_action = matches!(&port.value, PortRef::Name(name) if name == "use-annotation");
        let may_answer = ports.is_empty()
            || is_action
            || matches!(port.value, PortRef::Number(number) if NOWHERE.contains(&number))
            || answers_itself(route.object)
            || ports.iter().any(|own| may_be(own, &port.value))
            || may_lead && may_take_target(route);
        let only = || usable().next().filter(|only| usable().count() == 1 && speaks_with(route.object, only));
        let lacks = protocol.filter(|_| usable().next().is_none());
        (!may_answer && self.is_only_service(route.object, service, &port.value)).then(|| {
            let is_heard = self.listen_beside(service, &port.value);
            LostPort { route, service, port, meant: meant.or_else(only), lacks, is_heard }
        })
    }

    /// The Routes of OpenShift whose `targetPort` is neither the name of a port of their Service, nor a number that one leads to.
    /// Source: openshift/router `pkg/router/template/template_helper.go`, `endpointsForAlias`.
    pub fn lost_pod_ports(&self) -> impl Iterator<Item = LostPort<'_>> {
        self.linked(&self.spoken_of.others, a_route).filter_map(|route| {
            let (port, [backend]) = (route.body.pod_port.set()?, route.body.backends.as_slice()) else { return None };
            let service = self.service_behind(route, backend).filter(|it| it.selector.is_some())?;
            let ports = &service.body.ports;
            // The router compares texts.
            let number = match &port.value {
                PortRef::Number(number) => Some(*number),
                PortRef::Name(name) => name.parse().ok(),
            };
            let may_lead = |own: &ServicePort| match (own.target_port(), number) {
                (_, None) => may_be(own, &port.value),
                (Some(PortRef::Number(target)), Some(number)) => {
                    target == number || own.name.is_unknown() || own.name.known() == Some(&number.to_string())
                }
                (Some(PortRef::Name(_)) | None, Some(_)) => true,
            };
            let is_certain = !ports.is_empty()
                && !ports.iter().any(may_lead)
                && self.is_only_service(route.object, service, &port.value);
            let meant = ports.iter().find(|own| number.is_some() && own.port.known() == number.as_ref());
            is_certain.then_some(LostPort { route, service, port, meant, lacks: None, is_heard: false })
        })
    }

    /// The Service of a backend, if there is just one.
    fn service_behind<'c>(&'c self, route: Of<'c, Route>, backend: &Backend) -> Option<Of<'c, Service>> {
        let name = backend.service.value.as_str();
        let is_there = |service: &Object| match backend.namespace.as_deref() {
            Some(namespace) => service.namespace() == Some(namespace),
            None => self.share_namespace(service, route.object),
        };
        let targets = self.linked(self.relations.routes.targets_of(route.id), a_service);
        let mut targets = targets.filter(|service| service.object.name() == name && is_there(service.object));
        targets.next().filter(|_| targets.next().is_none())
    }

    /// Whether the pods of a Service declare a number, and none of the ports that it leads to.
    fn listen_beside(&self, service: Of<'_, Service>, port: &PortRef) -> bool {
        let containers = || self.workloads_of_service(service).flat_map(|workload| self.containers(workload));
        matches!(port, PortRef::Number(_))
            && containers().any(|container| container.container.ports.iter().any(|own| is_port(own, port)))
            && !containers().any(|container| service.body.ports.iter().any(|port| declares(container, port)))
    }

    /// Whether the pods have the port that a route asks for beside those of their Service, so that it may be for something
    /// else: an API beside a console.
    pub fn is_port_apart(&self, LostPort { service, port, .. }: &LostPort<'_>) -> bool {
        let containers = self.workloads_of_service(*service).flat_map(|workload| self.containers(workload));
        let mut asked = containers.flat_map(|it| &it.container.ports).filter(|own| is_port(own, port));
        asked.any(|own| service.ports.iter().all(|it| it.target_port().is_some_and(|target| !is_port(own, &target))))
    }

    /// Whether nobody seems to ask for one of a Service's ports: all routes to the Service ask for others, which work,
    /// and no other client is in sight.
    pub fn is_left_over(&self, service: Of<'_, Service>, port: &ServicePort) -> bool {
        let name = service.object.name();
        let unresolved: Vec<&ServicePort> = self.unresolved_ports(service).map(|(port, _)| port).collect();
        let works = |wanted: &PortRef| {
            let is_lost = |own: &ServicePort| unresolved.iter().any(|lost| std::ptr::eq(*lost, own));
            !leads_to(port, wanted) && service.body.ports.iter().any(|own| leads_to(own, wanted) && !is_lost(own))
        };
        let mut asked = self.routes_of(service).flat_map(|route| {
            let backends = route.body.backends.iter().filter(|backend| backend.service.value == name);
            backends.map(move |backend| backend.port.known().or_else(|| route.body.pod_port.known()))
        });
        let is_monitored = || {
            let wanted = port.name.known();
            self.monitors_of(service).any(|monitor| monitor.ports.iter().any(|port| Some(port) == wanted))
        };
        let is_inside = service.kind.known().is_none_or(|kind| kind == "ClusterIP");
        is_inside
            && asked.next().flatten().is_some_and(works)
            && asked.all(|wanted| wanted.is_some_and(works))
            && !is_monitored()
            && port.port.known().is_some_and(|number| !self.is_named_with_port(service, *number))
    }

    /// Whether a workload near a Service is given its address with one of its ports: `shop:8080`, `shop.web.svc:8080`.
    fn is_named_with_port(&self, service: Of<'_, Service>, port: i64) -> bool {
        let (name, port) = (service.object.name(), format!(":{port}"));
        let is_address = |text: &str| {
            text.match_indices(name).any(|(at, _)| {
                let rest = text.get(at + name.len()..).unwrap_or("");
                let rest =
                    rest.trim_start_matches(|letter: char| letter.is_ascii_alphanumeric() || ".-".contains(letter));
                rest.strip_prefix(&port).is_some_and(|rest| !rest.starts_with(|letter: char| letter.is_ascii_digit()))
            })
        };
        let containers = self.workloads_near(service.object).flat_map(|workload| self.containers(workload));
        containers.into_iter().any(|container| self.texts_of(container).iter().any(|(_, text)| is_address(text)))
    }

    /// Whether a Service is the only one near a route that may be meant by its name, and has ports of its own. Namesakes that
    /// lack a port, too, make no difference for it.
    fn is_only_service(&self, route: &Object, service: Of<'_, Service>, port: &PortRef) -> bool {
        let name = service.object.name();
        let is_rival = |other: Of<'_, Service>| {
            other.id != service.id
                && other.object.name() == name
                && (other.selector.is_none() || other.ports.iter().any(|own| leads_to(own, port)))
                && self.share_namespace(other.object, service.object)
                && [route, service.object].iter().any(|one| self.relations.scope.are_around(one, other.object))
        };
        !service.kind.is_unknown()
            && service.kind.known().is_none_or(|kind| kind != "ExternalName")
            && self.distance(route, service.object) <= Distance::Near
            && !self.may_come_later(route, "Service", name)
            && !self.linked(&self.all.services, a_service).any(is_rival)
            && !self.has_canary(service.object, name)
    }
}

/// The protocol below whatever a route speaks; `None` where that depends on the load balancer.
fn protocol_of(route: &Object) -> Option<&'static str> {
    match route.kind.value.as_str() {
        "TargetGroupBinding" => None,
        "UDPRoute" => Some("UDP"),
        _ => Some("TCP"),
    }
}

/// Whether a port may understand the clients of a route, by its name.
fn speaks_with(route: &Object, port: &ServicePort) -> bool {
    let is_for_http =
        ["Ingress", "HTTPRoute", "GRPCRoute", "HTTPProxy", "IngressRoute"].contains(&route.kind.value.as_str());
    !is_for_http || !port.name.known().is_some_and(|name| is_other_protocol(name) || is_for_keepers(name))
}

/// Whether a Service's port has a number or a name, as far as it is known.
fn may_be(own: &ServicePort, wanted: &PortRef) -> bool {
    match wanted {
        PortRef::Number(number) => own.port.is_unknown() || own.port.known() == Some(number),
        PortRef::Name(name) => own.name.is_unknown() || own.name.known() == Some(name),
    }
}

/// Whether a route that asks for a port may mean one of a Service, by its number, its name, or where it leads.
fn leads_to(own: &ServicePort, wanted: &PortRef) -> bool {
    may_be(own, wanted) || own.target_port().is_none_or(|target| target == *wanted)
}

/// Whether the controller of an Ingress may take a port of the pods for that of the Service which leads there.
fn may_take_target(route: Of<'_, Route>) -> bool {
    let is_strict = |class: &str| STRICT.iter().any(|strict| class.contains(strict));
    route.object.kind.value == "Ingress" && !class_of(route).is_some_and(is_strict)
}

/// Whether ingress-nginx sends all clients elsewhere before it asks a Service.
/// Source: ingress-nginx `docs/user-guide/nginx-configuration/annotations.md`, "Permanent Redirect" and "Configuration snippet".
fn redirects_all(route: &Object) -> bool {
    const REDIRECTS: &[&str] = &["/permanent-redirect", "/temporal-redirect"];
    let begins_with_return = |text: &str| {
        let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
        lines.next().is_some_and(|line| line.starts_with("return 3"))
    };
    route.metadata.annotations.entries.iter().any(|label| {
        REDIRECTS.iter().any(|end| label.key.ends_with(end))
            || label.key.ends_with("/configuration-snippet")
                && label.value.known().is_some_and(|text| begins_with_return(text))
    })
}

/// Whether annotations tell ingress-nginx what to answer, so that it may ask no Service: a redirect, or lines of its own.
fn answers_itself(route: &Object) -> bool {
    const ANSWERS: &[&str] = &["_by_lua", "_pass", "alias", "deny", "error_page", "return", "rewrite", "root"];
    let answers = |text: &String| ANSWERS.iter().any(|word| text.contains(word));
    let mut annotations = route.metadata.annotations.entries.iter();
    redirects_all(route) || annotations.any(|it| it.key.ends_with("-snippet") && it.value.known().is_none_or(answers))
}
