//! Names of ports: a probe's or a hook's is looked up in its own container, a Service's in all of a pod.

use super::exposure::{is_port, probes};
use crate::cluster::numbers::probing::is_other_protocol;
use crate::cluster::platform::data::{INJECTED_PORTS, holds};
use crate::cluster::{Cluster, ContainerRef, Distance, Feature, Of, WorkloadRef};
use crate::model::{
    Action, Container, ContainerPort, Field, Hook, Label, PortRef, Probe, Service, ServicePort, WorkloadKind,
};
use crate::source::Span;

/// Who asks for a port of its own container by name.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum PortUser {
    /// `readinessProbe`
    Readiness,
    /// `startupProbe`
    Startup,
    /// `livenessProbe`
    Liveness,
    /// `lifecycle.preStop`
    PreStop,
    /// `lifecycle.postStart`
    PostStart,
}

/// A name that no port of the container has.
pub struct UnknownPort<'c> {
    /// Who asks for it.
    pub user: PortUser,
    /// The name.
    pub name: &'c str,
    /// Where it asks.
    pub place: Span,
    /// The name's own place.
    pub value: Span,
}

/// Whether a port's name is a number in quotes, which the API server rejects.
/// Source: apimachinery `pkg/util/validation/validation.go`, `IsValidPortName`: at least one letter.
pub fn is_quoted_number(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_digit())
}

/// What makes the API server reject a port's name, if it does: the name is one `without a letter`.
/// Source: the same.
pub fn port_name_mistake(name: &str) -> Option<&'static str> {
    let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    if !name.bytes().all(is_allowed) {
        Some("with other characters than small letters, digits and dashes")
    } else if !name.bytes().any(|byte| byte.is_ascii_lowercase()) {
        Some("without a letter")
    } else if name.len() > 15 {
        Some("of more than 15 characters")
    } else if name.starts_with('-') || name.ends_with('-') || name.contains("--") {
        Some("with a dash that is not between two other characters")
    } else {
        None
    }
}

/// Whether the names of two ports say that they are for different things: `http` and `https`, `web` and `metrics`. What
/// comes for one is refused or misunderstood by the other.
pub fn are_at_odds(one: &str, other: &str) -> bool {
    matches!((purpose(one), purpose(other)), (Some(one), Some(other)) if one != other)
}

/// Whether what asks for a port by one name may get along with a port of another one.
pub fn may_stand_for(wanted: &str, own: &str) -> bool {
    const SPECIAL: &[&str] =
        &["debug", "gossip", "grpc", "jmx", "metrics", "native", "peer", "raft", "uwsgi", "webhook"];
    let is_special = SPECIAL.iter().any(|word| own.contains(word) && !wanted.contains(word));
    let is_slip = strsim::osa_distance(wanted, own) <= 1;
    !are_at_odds(wanted, own) && (is_slip || !(is_special || is_other_protocol(own) || are_siblings(wanted, own)))
}

/// Whether two names have one protocol, and each says whom it is for: `http-public` and `http-admin`.
fn are_siblings(one: &str, other: &str) -> bool {
    const IDLE: &[&str] = &["app", "port", "server", "service", "svc", "tcp"];
    let rest =
        |name: &str| name.split('-').filter(|it| purpose(it).is_none() && !IDLE.contains(it)).collect::<String>();
    let (ours, theirs) = (rest(one), rest(other));
    purpose(one).is_some()
        && purpose(one) == purpose(other)
        && !ours.contains(&theirs)
        && !theirs.contains(&ours)
        && strsim::osa_distance(&ours, &theirs) > 2
}

/// Whether a port is called as one for those who look after a server, and not for its clients.
pub(super) fn is_for_keepers(name: &str) -> bool {
    is_for_probes(name)
        || name.split('-').any(|part| ["admin", "metrics", "pprof", "debug", "jdwp", "jmx"].contains(&part))
}

/// Whether a port is called as one that only probes ask.
fn is_for_probes(name: &str) -> bool {
    const WORDS: &[&str] =
        &["health", "healthz", "healthcheck", "probe", "probes", "liveness", "livez", "readiness", "readyz"];
    name.split('-').any(|part| WORDS.contains(&part))
}

/// What a port is for, by its name: the first word that tells, of those in one row.
fn purpose(name: &str) -> Option<usize> {
    const WORDS: &[&[&str]] = &[
        &["webhook"],
        &["metrics", "metric", "prom", "prometheus"],
        &["https", "tls", "ssl", "wss"],
        &["grpc", "h2c"],
        &["fastcgi", "fcgi", "fpm"],
        &["http", "http1", "http2", "web", "www", "ws"],
    ];
    let has = |words: &&[&str]| name.split('-').any(|part| words.contains(&part));
    WORDS.iter().position(has)
}

/// Whether a container asks the CSI driver beside it whether it is well, for the driver's own probe.
/// Source: kubernetes-csi/livenessprobe `README.md`.
fn asks_driver(container: &Container) -> bool {
    container.image_name() == Some("livenessprobe")
}

/// The port on which it answers; `None` where that is only known later.
/// Source: the same, `cmd/livenessprobe/main.go`.
fn driver_port(asker: &Container) -> Option<i64> {
    let mut words = asker.words().flat_map(|word| word.map_or(vec![None], |word| word.split('=').map(Some).collect()));
    let is_option = |word: &str| ["health-port", "http-endpoint"].contains(&word.trim_start_matches('-'));
    if !words.any(|word| word.is_some_and(is_option)) {
        return Some(9808);
    }
    words.next()??.rsplit(':').next()?.parse().ok()
}

/// Whether a container is one of those that CSI itself puts beside drivers.
fn is_of_csi(container: &Container) -> bool {
    let image = container.parsed_image().map_or("", |image| image.last(2));
    ["sig-storage/csi-", "k8scsi/csi-"].iter().any(|start| image.starts_with(start))
}

impl Cluster<'_> {
    /// Whether the pods of a workload declare a port of some protocol without a name.
    pub fn has_nameless_port(&self, workload: WorkloadRef<'_>, protocol: &str) -> bool {
        self.nameless_port(workload, protocol).is_some()
    }

    /// The first such port.
    pub(crate) fn nameless_port<'c>(&'c self, workload: WorkloadRef<'c>, protocol: &str) -> Option<&'c ContainerPort> {
        let mut ports = self.containers(workload).flat_map(|it| &it.container.ports);
        ports.find(|port| port.name.is_absent() && speaks(&port.protocol, protocol))
    }

    /// The names by which a container's probes and hooks ask for a port that it certainly does not have.
    /// Source: kubernetes `pkg/probe/util.go`, `ResolveContainerPort`: the container's own ports only.
    pub fn unknown_ports<'c>(&'c self, container: ContainerRef<'c>) -> Vec<UnknownPort<'c>> {
        // Knative names the only port itself.
        if container.workload.kind == WorkloadKind::KnativeService {
            return Vec::new();
        }
        let written = container.container;
        let probe = |probe: &'c Option<Box<Probe>>| probe.as_ref().and_then(|probe| probe.action.as_ref());
        let hook = |hook: Option<&'c Option<Hook>>| hook.and_then(Option::as_ref).and_then(|hook| hook.action.as_ref());
        let lifecycle = written.lifecycle.as_ref();
        let actions = [
            (PortUser::Readiness, probe(&written.readiness)),
            (PortUser::Startup, probe(&written.startup)),
            (PortUser::Liveness, probe(&written.liveness)),
            (PortUser::PreStop, hook(lifecycle.map(|lifecycle| &lifecycle.pre_stop))),
            (PortUser::PostStart, hook(lifecycle.map(|lifecycle| &lifecycle.post_start))),
        ];
        let named = actions.into_iter().filter_map(|(user, action)| {
            let (Action::HttpGet { port, .. } | Action::TcpSocket { port }) = &action?.value else { return None };
            let (Some(PortRef::Name(name)), Some(place)) = (port.known(), port.place()) else { return None };
            Some(UnknownPort { user, name, place, value: port.span()? })
        });
        named
            .filter(|unknown| !may_have(&written.ports, unknown.name, None))
            .filter(|unknown| {
                // A patch of the same name may not repeat the ports that the rest of the workload declares.
                !self.namesakes(container.workload).any(|other| {
                    self.containers(other)
                        .chain(self.native_sidecars(other))
                        .any(|other| other.name() == container.name() && may_have(&other.ports, unknown.name, None))
                })
            })
            .collect()
    }

    /// The number of a port on which another container of the pod answers for one, and that container: who asks its CSI
    /// driver, or who has a port by a name and is its proxy or not itself asked there. All have one address.
    pub fn port_beside<'c>(&'c self, container: ContainerRef<'c>, name: &str) -> Option<(ContainerRef<'c>, i64)> {
        let pod = || self.containers(container.workload).chain(self.native_sidecars(container.workload));
        if let Some(asker) = pod().find(|other| asks_driver(other.container)) {
            return driver_port(asker.container).filter(|_| !is_of_csi(container.container)).map(|port| (asker, port));
        }
        pod().find_map(|other| {
            let port =
                other.container.ports.iter().find(|port| port.name.known().is_some_and(|known| known == name))?;
            let number = *port.port.known()?;
            let is_asked = [PortRef::Name(name.to_owned()), PortRef::Number(number)].iter().any(|it| probes(other, it));
            (!is_asked || container.takes_a_proxy()).then_some((other, number))
        })
    }

    /// Whether a container declares ports, and nothing in its pod has one of a number.
    pub fn may_not_listen_on(&self, container: ContainerRef<'_>, number: &str) -> bool {
        let Ok(number) = number.trim().parse() else { return false };
        let has = |other: ContainerRef<'_>| {
            other.ports.iter().any(|port| port.port.known().is_none_or(|known| *known == number))
                || other.told_port() == Some(number)
                || probes(other, &PortRef::Number(number))
        };
        let mut pod = self.containers(container.workload).chain(self.native_sidecars(container.workload));
        !container.ports.is_empty() && !pod.any(has)
    }

    /// Whether another container of the pod listens on a port that this one declares, too. All have one address, so only one
    /// of them gets it: the one that is probed there, else the first.
    pub(in crate::cluster) fn is_taken(&self, container: ContainerRef<'_>, port: &ContainerPort) -> bool {
        let protocol = port.protocol.known().map_or("TCP", String::as_str);
        let is_same = |other: &&ContainerPort| {
            port.port.known().is_some() && other.port.known() == port.port.known() && speaks(&other.protocol, protocol)
        };
        let is_probed = |container: ContainerRef<'_>, port: &ContainerPort| {
            let name = port.name.known().map(|name| PortRef::Name(name.clone()));
            name.into_iter().chain(port.port.known().copied().map(PortRef::Number)).any(|port| probes(container, &port))
        };
        let pod = self.containers(container.workload).chain(self.native_sidecars(container.workload));
        let rivals = pod.filter_map(|other| Some((other, other.container.ports.iter().find(is_same)?)));
        let listener = rivals.min_by_key(|(other, declared)| !is_probed(*other, declared));
        listener.is_some_and(|(listener, _)| listener.index != container.index)
    }

    /// Whether a container's `httpGet` hook asks for a port that the container does not have, so that it sends no request.
    pub(in crate::cluster) fn hook_asks_nobody(&self, container: ContainerRef<'_>) -> bool {
        matches!(container.pre_stop(), Some(Action::HttpGet { .. }))
            && self.unknown_ports(container).iter().any(|unknown| unknown.user == PortUser::PreStop)
    }

    /// Whether pods that run have got a container with a port of a name, or others may come with one.
    fn may_find_elsewhere(&self, service: Of<'_, Service>, name: &str, protocol: &str) -> bool {
        let Some(selector) = &service.selector else { return false };
        let is_written = |name: &str| {
            self.workloads_of_service(service).flat_map(|it| self.containers(it)).any(|it| it.name() == name)
        };
        let pods = self.running_pods(service.object, selector);
        let containers = pods.flat_map(|pod| pod.spec.containers.iter().chain(&pod.spec.init_containers));
        let mut ports = containers.filter(|it| !is_written(it.name())).flat_map(|it| &it.ports);
        ports.any(|port| port.name.known().is_some_and(|it| it == name) && speaks(&port.protocol, protocol))
            || self.may_select_more(service.object, selector)
    }

    /// A Service's ports whose target is a name that no container of any of its pods declares.
    /// Source: kubernetes `staging/src/k8s.io/endpointslice/utils.go`, `findPort`: also native sidecars, same protocol.
    pub fn unresolved_ports<'c>(
        &'c self,
        service: Of<'c, Service>,
    ) -> impl Iterator<Item = (&'c ServicePort, &'c str)> {
        let known = service.kind.known().is_none_or(|kind| kind != "ExternalName")
            && self.selection_is_certain(service.id)
            && self.workloads_of_service(service).next().is_some()
            && !self.is_rewritten_by_flagger(service);
        // OpenKruise adds containers, with their ports, to the pods that such a set selects.
        let is_injected =
            || self.relations.custom.iter().filter_map(|&id| self.object(id)).any(|it| it.kind.value == "SidecarSet");
        let ports = if known { service.body.ports.as_slice() } else { &[] };
        ports.iter().filter_map(move |port| {
            let Some(PortRef::Name(name)) = port.target.known() else { return None };
            let protocol = port.protocol.known().map_or("TCP", String::as_str);
            let unresolved = !port.protocol.is_unknown()
                && !holds(&INJECTED_PORTS, name)
                && self.workloads_of_service(service).all(|workload| !self.may_declare(workload, name, protocol));
            let is_misplaced = || self.workloads_of_service(service).any(|it| self.has_stray_field(it, "ports"));
            let has_others =
                || service.selector.as_ref().is_some_and(|it| self.selects_unseen_pods(service.object, it));
            (unresolved
                && !is_injected()
                && !is_misplaced()
                && !has_others()
                && !self.may_find_elsewhere(service, name, protocol))
            .then_some((port, name.as_str()))
        })
    }

    /// The named ports of a workload's pods for one protocol, to choose from.
    pub fn named_ports<'c>(&'c self, workload: WorkloadRef<'c>, protocol: &str) -> Vec<&'c ContainerPort> {
        let containers = self.containers(workload).chain(self.native_sidecars(workload));
        let ports = containers.flat_map(|container| container.container.ports.iter());
        ports.filter(|port| port.name.known().is_some() && speaks(&port.protocol, protocol)).collect()
    }

    /// Where a container listens in place of a port that it declares: `PORT` names another one, and only that is probed.
    pub fn listens_instead(&self, workload: WorkloadRef<'_>, port: &ContainerPort) -> Option<i64> {
        let container = self.container_with(workload, port)?;
        let told = container.told_port()?;
        let own = [PortRef::Number(*port.port.known()?), PortRef::Name(port.name.known()?.clone())];
        let is_declared = container.ports.iter().any(|it| it.port.known() == Some(&told));
        (!is_declared && probes(container, &PortRef::Number(told)) && !own.iter().any(|it| probes(container, it)))
            .then_some(told)
    }

    /// Whether that may be so: its `PORT` is out of sight, and its probes ask no port that it declares.
    pub fn may_listen_elsewhere(&self, workload: WorkloadRef<'_>, port: &ContainerPort) -> bool {
        let Some(container) = self.container_with(workload, port) else { return false };
        let variable = container.env.iter().rfind(|it| it.name == "PORT");
        let is_hidden = variable.map_or(container.env_from, |it| it.value.is_none());
        let asked = || {
            container.probes().filter_map(|probe| match &probe.action.as_ref()?.value {
                Action::HttpGet { port, .. } | Action::TcpSocket { port } => Some(port),
                _ => None,
            })
        };
        let is_undeclared =
            |it: &PortRef| matches!(it, PortRef::Number(_)) && !container.ports.iter().any(|own| is_port(own, it));
        is_hidden && asked().next().is_some() && asked().all(|it| it.known().is_some_and(is_undeclared))
    }

    fn container_with<'c>(&'c self, workload: WorkloadRef<'c>, port: &ContainerPort) -> Option<ContainerRef<'c>> {
        self.containers(workload).find(|it| it.ports.iter().any(|own| own.span == port.span))
    }

    /// Whether a port of the pods is for something else than what a Service asks for by a name: by what the two are called, or
    /// because another port leads there already: of the Service, or of one that does not open it to the outside.
    pub fn is_for_something_else(&self, service: Of<'_, Service>, name: &str, port: &ContainerPort) -> bool {
        /// So many Services of one workload are asked: thousands may share a label.
        const FEW: usize = 16;
        /// Where PHP-FPM listens.
        const FASTCGI: i64 = 9000;
        let own = port.name.known().map_or("", String::as_str);
        let protocol = port.protocol.known().map_or("TCP", String::as_str);
        let leads_there = |other: &ServicePort| {
            speaks(&other.protocol, protocol) && other.target_port().is_some_and(|target| is_port(port, &target))
        };
        let is_kept_inside = || {
            let mut others = self.workloads_of_service(service).take(1).flat_map(|it| self.services_of(it));
            others.any(|it| !it.is_external() && !it.is_headless() && it.ports.iter().any(leads_there))
        };
        let is_of_store = || ["amqp", "mongo", "mysql", "postgres", "redis"].iter().any(|it| own.ends_with(it));
        let has_both = |other: Of<'_, Service>| {
            let asks = |it: &ServicePort| matches!(it.target.known(), Some(PortRef::Name(its)) if its == name);
            other.ports.iter().any(asks) && other.ports.iter().any(leads_there)
        };
        are_at_odds(name, own) && !((name, own) == ("https", "http") && has_plain_pods(service))
            || purpose(name) == purpose("http") && purpose(own).is_none() && !may_stand_for(name, own)
            || purpose(name) == purpose("http") && own == "php" && port.port.known() == Some(&FASTCGI)
            || are_siblings(name, own)
            || self.workloads_of_service(service).take(1).flat_map(|it| self.services_of(it)).take(FEW).any(has_both)
            || name.contains("metrics") && is_of_store()
            || is_for_probes(own) && !is_for_probes(name)
            || is_for_keepers(own) && !is_for_keepers(name) && purpose(name) != purpose(own)
            || service.ports.iter().any(leads_there)
            || service.is_external()
                && purpose(name).is_none()
                && strsim::osa_distance(name, own) > 2
                && is_kept_inside()
    }

    /// Whether a Service would lead clients from outside to a console or the like, if it took the port `own` for the one that it `wants`.
    pub fn would_open_console(&self, service: Of<'_, Service>, wants: &str, own: &str) -> bool {
        const CLOSED: &[&str] = &["console", "dashboard", "internal", "private", "ui"];
        let is_console = |name: &str| name.split('-').any(|part| CLOSED.contains(&part));
        is_console(own) && !is_console(wants) && !is_console(service.object.name()) && !self.is_inside(service)
    }

    /// The port of that name that a workload's pods have for another protocol.
    pub fn port_of_other_protocol<'c>(&'c self, workload: WorkloadRef<'c>, name: &str) -> Option<&'c ContainerPort> {
        let containers = self.containers(workload).chain(self.native_sidecars(workload));
        let mut ports = containers.flat_map(|container| container.container.ports.iter());
        ports.find(|port| port.name.known().is_some_and(|known| known == name))
    }

    /// The init container that has a port of that name, and ends before the others start: no `restartPolicy` is written.
    pub fn init_with_port<'c>(&'c self, workload: WorkloadRef<'c>, name: &str) -> Option<&'c Container> {
        let init = &self.template_of(workload)?.spec.init_containers;
        let is_named = |port: &ContainerPort| port.name.known().is_some_and(|known| known == name);
        let mut plain = init.iter().filter(|_| self.has(Feature::NativeSidecars));
        plain.find(|container| container.restart_policy.is_absent() && container.ports.iter().any(is_named))
    }

    fn may_declare(&self, workload: WorkloadRef<'_>, name: &str, protocol: &str) -> bool {
        let injects = self.template_of(workload).is_none_or(|template| {
            let mut labels = template.annotations.entries.iter().chain(&template.labels.entries);
            let is_named = |label: &Label| label.value.known().is_some_and(|value| has_word(value, name));
            template.annotations.incomplete
                || labels.any(asks_for_more)
                || template.annotations.entries.iter().any(is_named)
        });
        // A patch of the workload may add it.
        let patches = self.relations.patches.targets_of(workload.id).iter().filter_map(|&id| self.workload_body(id));
        let specs = patches.filter_map(|patch| patch.template.as_ref()).map(|template| &template.spec);
        let mut patched = specs.flat_map(|spec| &spec.containers);
        injects
            || patched.any(|container| may_have(&container.ports, name, Some(protocol)))
            || workload.kind == WorkloadKind::KnativeService
            || std::iter::once(workload).chain(self.namesakes(workload)).any(|workload| {
                self.containers(workload)
                    .chain(self.native_sidecars(workload))
                    .any(|container| may_have(&container.ports, name, Some(protocol)))
            })
    }

    /// Other workloads of this kind and name not far away: one may be a patch of the other, unless each has Services of its own,
    /// as those of two environments have.
    fn namesakes<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = WorkloadRef<'c>> {
        let service = |workload| self.services_of(workload).next().map(|service| service.id);
        self.workloads_named(workload.object.name()).filter(move |other| {
            other.id != workload.id
                && other.kind == workload.kind
                && self.share_namespace(other.object, workload.object)
                && self.distance(other.object, workload.object) != Distance::File
                && service(*other).zip(service(workload)).is_none_or(|(theirs, ours)| theirs == ours)
        })
    }
}

/// Whether a label asks a webhook for another container, of which nobody here knows the ports. Those of meshes are known.
fn asks_for_more(label: &Label) -> bool {
    const KNOWN: &[&str] = &["istio.io", "linkerd.io", "dapr.io", "vault.hashicorp.com"];
    let value = label.value.known().map_or("", String::as_str);
    (label.key.contains("inject") || value.starts_with("inject"))
        && !["false", "disabled"].contains(&value)
        && !KNOWN.iter().any(|known| label.key.contains(known))
}

/// Whether an annotation names a port: a webhook reads there what ports its container is to have.
fn has_word(text: &str, name: &str) -> bool {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-').any(|word| word == name)
}

fn may_have(ports: &[ContainerPort], name: &str, protocol: Option<&str>) -> bool {
    ports.iter().any(|port| match &port.name {
        Field::Unknown(_) => true,
        Field::Set(known) => known.value == name && protocol.is_none_or(|protocol| speaks(&port.protocol, protocol)),
        Field::Absent => false,
    })
}

/// Whether the protocol of a port, as it is written, may be this one.
pub(in crate::cluster) fn speaks(written: &Field<String>, protocol: &str) -> bool {
    written.is_unknown() || written.known().map_or("TCP", String::as_str) == protocol
}

/// Whether TLS ends at the load balancer of a Service. Source: cloud-provider-aws `docs/service_controller.md`.
fn has_plain_pods(service: Of<'_, Service>) -> bool {
    let said =
        |key| service.object.metadata.annotations.value(&format!("service.beta.kubernetes.io/aws-load-balancer-{key}"));
    said("ssl-cert").is_some() && !matches!(said("backend-protocol"), Some("https" | "ssl"))
}

#[cfg(test)]
mod tests {
    use super::are_at_odds;

    #[test]
    fn names_of_ports_tell_what_they_are_for() {
        for (one, other) in [("http", "https"), ("http", "http-metrics"), ("metrics", "https"), ("web", "grpc")] {
            assert!(are_at_odds(one, other) && are_at_odds(other, one), "{one} {other}");
        }
        for (one, other) in [("http", "web"), ("api-http", "http-api"), ("http", "main"), ("a", "b")] {
            assert!(!are_at_odds(one, other), "{one} {other}");
        }
    }
}
