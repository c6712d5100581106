//! What the API server refuses in a Service.
//! Source: kubernetes `pkg/apis/core/validation/validation.go`, `validateService`.

use std::collections::BTreeSet;

use super::is_label;
use crate::cluster::{Cluster, Of};
use crate::model::{Body, Object, Service, ServicePort, Spanned};
use crate::source::Span;

/// Why the API server refuses a Service.
pub enum ServiceRejection<'c> {
    /// It has an address of its own, and no port.
    NoPorts(Span),
    /// One of several ports has no name.
    NamelessPort(Span),
    /// A port has no number.
    NoNumber(Span),
    /// A port has the name of an earlier one.
    SamePortName(&'c Spanned<String>),
    /// A port has the number and the protocol of an earlier one.
    SamePort(&'c Spanned<i64>),
    /// It is only reached from inside, and has this field for traffic from outside.
    OnlyInside(&'static str, Span),
    /// It is of this type, which needs an address, and headless at this place.
    Headless(&'c str, Span),
    /// A word, such as its type or a protocol, is not in the letters that are due.
    Letters(&'c Spanned<String>, &'static str),
    /// The `protocol` of a port is one that runs over TCP.
    OverTcp(&'c Spanned<String>),
    /// The name of a port has what no name may have.
    PortName(&'c Spanned<String>),
}

/// What programs speak over TCP.
const OVER_TCP: &[&str] = &["grpc", "http", "http2", "https", "tls"];

impl Cluster<'_> {
    /// The first reason for which the API server refuses a Service. A patch mostly has no selector.
    pub fn service_rejection<'c>(&'c self, service: Of<'c, Service>) -> Option<ServiceRejection<'c>> {
        let Of { id, object, body } = service;
        body.selector.as_ref()?;
        let is_whole = |_: &ServiceRejection<'_>| {
            !(self.is_open
                || self.above.are_there
                || self.is_live(id)
                || self.has_misspelled_field_in(object.span)
                || self.may_patch_another(service))
        };
        // A chart may wait to be told its ports, and a selector alone is how a patch switches traffic.
        let is_beside_pods =
            || self.workloads_of_service(service).any(|it| it.object.span.source == object.span.source);
        let counts = |it: &ServiceRejection<'_>| {
            !matches!(it, ServiceRejection::NoPorts(_)) || !self.awaits_values && is_beside_pods()
        };
        let of_type = || against_type(body).filter(counts);
        let no_number = || {
            let port = body.ports.iter().find(|it| it.port.is_absent() && !self.awaits_values)?;
            // Where none has one, a program fills them in.
            body.ports.iter().find(|it| !it.port.is_absent())?;
            Some(ServiceRejection::NoNumber(port.place.place()))
        };
        let found = port_names(&body.ports).or_else(|| {
            let of_ports = || self.port_words(&body.ports).or_else(|| same_port(&body.ports)).or_else(no_number);
            letters(body).or_else(of_ports).or_else(of_type).filter(is_whole)
        });
        found.filter(|_| !self.has_kustomization_near(object))
    }

    fn port_words<'c>(&self, ports: &'c [ServicePort]) -> Option<ServiceRejection<'c>> {
        let is_over_tcp = |word: &str| OVER_TCP.iter().any(|it| it.eq_ignore_ascii_case(word));
        // Other words in capitals are for somebody to fill in.
        let is_no_name = |name: &str| {
            !name.is_empty() && !is_label(name) && !self.awaits_part(name) && !self.is_name_to_give(name)
                || is_over_tcp(name) && name.contains(char::is_uppercase)
        };
        ports.iter().find_map(|port| {
            let name = || port.name.set().filter(|it| is_no_name(it)).map(ServiceRejection::PortName);
            port.protocol.set().filter(|it| is_over_tcp(it)).map(ServiceRejection::OverTcp).or_else(name)
        })
    }

    /// Whether it leaves its type to a Service that is there, as one for `kubectl patch` does.
    fn may_patch_another(&self, service: Of<'_, Service>) -> bool {
        let is_external = |other: &Object| matches!(&other.body, Body::Service(it) if it.is_external());
        service.kind.is_absent()
            && (self.purposes.is_called_patch(service.object.span)
                || service.lacks_ports && self.workloads_of_service(service).next().is_none()
                || self.objects_called("Service", service.object.name()).any(is_external))
    }
}

fn port_names(ports: &[ServicePort]) -> Option<ServiceRejection<'_>> {
    ports.get(1)?;
    let nameless = ports.iter().find(|port| port.name.is_absent() || port.name.known().is_some_and(String::is_empty));
    nameless.map(|port| ServiceRejection::NamelessPort(port.place.place())).or_else(|| {
        let mut seen = BTreeSet::new();
        let mut names = ports.iter().filter_map(|port| port.name.set());
        names.find(|name| !seen.insert(name.as_str())).map(ServiceRejection::SamePortName)
    })
}

fn same_port(ports: &[ServicePort]) -> Option<ServiceRejection<'_>> {
    let mut seen = BTreeSet::new();
    ports.iter().filter(|_| ports.len() > 1).find_map(|port| {
        let protocol = if port.protocol.is_absent() { "TCP" } else { port.protocol.known()? };
        port.port.set().filter(|number| !seen.insert((number.value, protocol))).map(ServiceRejection::SamePort)
    })
}

fn letters(service: &Service) -> Option<ServiceRejection<'_>> {
    const TYPES: &[&str] = &["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
    const POLICIES: &[&str] = &["Cluster", "Local"];
    let own = [
        (&service.kind, TYPES),
        (&service.cluster_ip, &["None"]),
        (&service.external_traffic_policy, POLICIES),
        (&service.internal_traffic_policy, POLICIES),
    ];
    let protocols = service.ports.iter().map(|port| (&port.protocol, &["SCTP", "TCP", "UDP"][..]));
    own.into_iter().chain(protocols).find_map(|(field, words)| {
        let written = field.set()?;
        let due = words.iter().find(|due| written.value != **due && written.eq_ignore_ascii_case(due))?;
        Some(ServiceRejection::Letters(written, due))
    })
}

fn against_type(service: &Service) -> Option<ServiceRejection<'_>> {
    let kind = if service.kind.is_absent() { "ClusterIP" } else { service.kind.known()? };
    let headless = service.cluster_ip.set().filter(|address| address.value == "None");
    let misfit = match kind {
        "LoadBalancer" | "NodePort" => headless.map(|address| ServiceRejection::Headless(kind, address.place())),
        "ClusterIP" => {
            let policy = service.external_traffic_policy.set().filter(|it| !it.is_empty() && !service.has_external_ips);
            let port = service.ports.iter().find_map(|port| port.node_port.set().filter(|it| it.value != 0));
            port.map(|it| ServiceRejection::OnlyInside("nodePort", it.place()))
                .or_else(|| Some(ServiceRejection::OnlyInside("externalTrafficPolicy", policy?.place())))
        }
        _ => return None,
    };
    let needs_ports = service.lacks_ports && service.cluster_ip.is_absent();
    misfit.or_else(|| service.spec.as_ref().filter(|_| needs_ports).map(|spec| ServiceRejection::NoPorts(spec.key)))
}
