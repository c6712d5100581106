//! Whom a Service and its ports are for, by what they say of themselves: clients, insiders or peers.

use crate::cluster::{Cluster, Of};
use crate::model::{PortRef, Selector, Service, ServicePort, Spanned};
use crate::source::Span;

impl ServicePort {
    /// The port on the pod: `targetPort`, or the same number as `port`.
    pub fn target_port(&self) -> Option<PortRef> {
        if self.target.is_absent() {
            self.port.known().copied().map(PortRef::Number)
        } else {
            self.target.known().cloned()
        }
    }

    /// Whether it is only there because a Service has to have a port.
    pub fn is_dummy(&self) -> bool {
        self.name.known().is_some_and(|name| name == "dummy" || name.ends_with("-dummy"))
    }

    /// Whether nobody but machines that watch, developers that look for a fault, and members of the same group ask here.
    pub fn is_for_insiders(&self) -> bool {
        let of_insiders = |name: &String| {
            let mut parts = name.split(|c: char| !c.is_ascii_alphanumeric());
            if name.ends_with("-api") && !has_word(name, PEERS) || name.contains("biometric") {
                return false;
            }
            // `user-management` is an application, and so is what listens where browsers look.
            ["management", "mgmt"].contains(&name.trim_start_matches("http-"))
                && !matches!(self.port.known(), Some(80 | 443))
                || has_word(name, PEERS)
                || parts.any(|part| INSIDERS.contains(&part) || WATCHERS.iter().any(|word| part.contains(word)))
        };
        // The ports of Prometheus itself and of node_exporter; unnamed, they are rarely for clients.
        self.name.known().map_or_else(|| matches!(self.port.known(), Some(9090 | 9100)), of_insiders)
            || matches!(self.target.known(), Some(PortRef::Name(name)) if of_insiders(name))
    }
}

impl Cluster<'_> {
    /// The ports of a Service that clients ask. The only one behind a route may be called after its application, which is
    /// about monitoring itself, or as Loki calls it.
    pub(in crate::cluster) fn client_ports<'c>(
        &self,
        service: Of<'c, Service>,
    ) -> impl Iterator<Item = &'c ServicePort> + use<'c> {
        const APPLICATIONS: &[&str] = &["monitoring", "prometheus", "telemetry"];
        let is_of_application = |name: &String| {
            APPLICATIONS.contains(&name.trim_start_matches("http-"))
                || name == "http-metrics"
                || name == service.object.name()
        };
        let is_no_exporter = || {
            !self
                .workloads_of_service(service)
                .take(1)
                .flat_map(|it| self.containers(it))
                .any(|it| it.only_has_metrics())
        };
        let routed = service.body.ports.first().filter(|port| {
            service.ports.len() == 1
                && service.traffic_ports().next().is_none()
                && port.name.known().map_or_else(is_no_exporter, is_of_application)
                && self.routes_of(service).any(|route| !route.has_metrics)
        });
        service.body.traffic_ports().chain(routed)
    }
}

impl Of<'_, Service> {
    /// Where it asks to publish pods that are not Ready, or that terminate: the field, or the annotation before it.
    pub fn publishes_not_ready(&self) -> Option<(Span, PublishedBy)> {
        let field = self.publish_not_ready.set().filter(|publish| publish.value).map(Spanned::place);
        let annotation = self.object.metadata.annotations.get(TOLERATE_UNREADY);
        let annotation = annotation.filter(|label| label.value.known().is_some_and(|value| value == "true"));
        let annotation = annotation.and_then(|label| label.value.place());
        field.map(|place| (place, PublishedBy::Field)).or(annotation.map(|place| (place, PublishedBy::Annotation)))
    }

    /// Whether it is headless, and its name only leads to pods that are Ready.
    pub fn names_only_ready(&self) -> bool {
        self.is_headless() && self.publishes_not_ready().is_none()
    }

    /// Whether it is the fixed address of one pod of a StatefulSet, for its peers.
    pub fn leads_to_one_pod(&self) -> bool {
        let pod_name = "statefulset.kubernetes.io/pod-name";
        self.selector.as_ref().is_some_and(|selector| selector.labels.get(pod_name).is_some())
    }

    /// Whether its name or its ports say that only the members of a group use it to find one another.
    pub fn serves_peers(&self) -> bool {
        let of_peers = |name: &str| has_word(name, PEERS) || has_word(name, PERHAPS_PEERS);
        let is_of_peers = |port: &ServicePort| port.name.known().is_some_and(|it| of_peers(it) || it == "hazelcast");
        of_peers(self.object.name())
            || !self.is_headless() && self.is_called_headless()
            || self.ports.iter().any(is_of_peers) && self.ports.iter().all(|it| is_of_peers(it) || it.is_for_insiders())
    }

    pub(super) fn is_called_headless(&self) -> bool {
        has_word(self.object.name(), HEADLESS)
    }
}

fn has_word(name: &str, words: &[&str]) -> bool {
    name.split(|c: char| !c.is_ascii_alphanumeric()).any(|part| words.contains(&part))
}

/// Parts of the names of ports that collectors, probes and developers ask: `http-metrics`, `watchermetrics`.
const WATCHERS: &[&str] = &["metric", "prometheus", "profiling", "profiler", "pprof"];

/// Whole words of such names.
const INSIDERS: &[&str] = &[
    "prom",
    "promhttp",
    "monitoring",
    "telemetry",
    "observability",
    "zpages",
    "exporter",
    "health",
    "healthz",
    "healthcheck",
    "liveness",
    "livez",
    "readiness",
    "readyz",
    "probe",
    "probes",
    "debug",
    "jmx",
    "actuator",
];

/// How a Service asks to publish pods that are not Ready.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum PublishedBy {
    /// `publishNotReadyAddresses`
    Field,
    /// `service.alpha.kubernetes.io/tolerate-unready-endpoints`, which EndpointSlices never followed.
    Annotation,
}

/// Source: kubernetes `pkg/apis/core/annotation_key_constants.go` of 1.10; no controller of 1.34 reads it.
pub const TOLERATE_UNREADY: &str = "service.alpha.kubernetes.io/tolerate-unready-endpoints";

/// Words for what members of a group say to one another.
const PEERS: &[&str] = &[
    "peer",
    "peers",
    "gossip",
    "memberlist",
    "jgroups",
    "raft",
    "internode",
    "serf",
    "serflan",
    "serfwan",
    "epmd",
    "election",
];

/// More of these, by which a port for clients may be called as well.
const PERHAPS_PEERS: &[&str] = &["discovery", "replication", "membership", "transport"];

/// Words that say of a Service what `clusterIP: None` says as well, for whomever that is.
const HEADLESS: &[&str] = &["headless", "hl", "hs"];

impl Service {
    /// Whether it is headless: DNS hands out the pods' own addresses.
    pub fn is_headless(&self) -> bool {
        self.cluster_ip.known().is_some_and(|ip| ip == "None")
    }

    /// Its ports, but for those that only insiders ask, and for a dummy: a Service has to have a port.
    pub fn traffic_ports(&self) -> impl Iterator<Item = &ServicePort> {
        self.ports.iter().filter(|port| (!port.is_for_insiders() || self.is_all_about(port)) && !port.is_dummy())
    }

    /// Whether a port without a name is all that a Service has, whose pods are not called as those that watch or are watched:
    /// many servers listen where Prometheus does.
    fn is_all_about(&self, port: &ServicePort) -> bool {
        const WATCHED: &[&str] =
            &["consumer", "controller", "export", "metric", "monitor", "operator", "prom", "thanos", "worker"];
        let mut wanted = self.selector.iter().flat_map(Selector::wanted);
        self.ports.len() == 1
            && port.name.is_absent()
            && port.port.known() == Some(&9090)
            && !matches!(port.target.known(), Some(PortRef::Name(_)))
            && !wanted.any(|(_, value)| WATCHED.iter().any(|word| value.contains(word)))
    }

    /// Whether all its traffic is UDP, which knows no connections to drain.
    pub fn is_udp(&self) -> bool {
        let is_udp = |port: &ServicePort| port.protocol.known().is_some_and(|protocol| protocol == "UDP");
        let mut traffic = self.traffic_ports().peekable();
        if traffic.peek().is_some() {
            traffic.all(is_udp)
        } else {
            !self.ports.is_empty() && self.ports.iter().all(is_udp)
        }
    }
}
