//! Which workloads clients reach, and through which containers.

use crate::cluster::numbers::sibling::is_for_work;
use crate::cluster::platform::image::{Image, is_gateway_proxy, is_sidecar};
use crate::cluster::platform::workers::ends_in_fetcher;
use crate::cluster::{Cluster, ContainerRef, Distance, Feature, Of, WorkloadRef, service as a_service};
use crate::model::{Action, ContainerPort, EnvVar, PortRef, Service, ServicePort, WorkloadKind};

/// How clients reach a workload.
#[derive(Copy, Clone)]
pub struct Exposure<'c> {
    /// The Service that sends them.
    pub service: Of<'c, Service>,
}

/// For how long clients keep the addresses that a headless Service gave them.
/// Source: kubeadm's Corefile, `ttl 30`; grpc-go `internal/resolver/dns`, `MinResolutionInterval`.
const LOOK_UP: i64 = 30;

/// Images of controllers that listen for metrics and health checks alone, whatever their Service calls its port.
/// Source: `--address` in cluster-autoscaler's `main.go`, `--metrics-address` in external-dns' `docs/flags.md`,
/// <https://kubernetes.io/docs/reference/networking/ports-and-protocols/>.
const ONLY_WATCHED: &[&str] = &["cluster-autoscaler", "external-dns", "kube-controller-manager", "kube-scheduler"];

/// Words in the names of workloads that take their work from a queue or a clock.
const OF_WORKERS: &[&str] = &["celery", "consumer", "cron", "outbox", "sidekiq", "worker", "workers"];

impl Cluster<'_> {
    /// How clients reach a workload: the nearest Service that sends traffic to it.
    ///
    /// Not through a headless Service (that is how peers find one another) unless a route leads to it, nor through one
    /// that only serves metrics. Knative's own proxy drains its pods, and Jobs answer nobody.
    pub fn exposure_of<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Exposure<'c>> {
        let exposed = self.exposures.get(workload.id as usize)?.get_or_init(|| self.nearest_traffic(workload));
        let service = self.linked(exposed.as_slice(), a_service).next()?;
        Some(Exposure { service })
    }

    fn nearest_traffic(&self, workload: WorkloadRef<'_>) -> Option<u32> {
        if workload.is_drained_by_proxy() || !workload.is_long_running() {
            return None;
        }
        if self.only_waits(workload) {
            return None;
        }
        let service = self.nearest_service(workload, |service| self.sends_to(service, workload))?;
        let image = self.main_container(workload).and_then(|container| container.container.named_image());
        let answers_nobody = image.is_some_and(|image| ONLY_WATCHED.contains(&Image::parse(image).name));
        (!answers_nobody && !self.is_asked_for_health(workload, service)).then_some(service.id)
    }

    /// Whether a Service within the cluster only shows the ports where a workload counts, or where its probes or
    /// Prometheus ask if it takes its work from a queue or a clock.
    fn is_asked_for_health(&self, workload: WorkloadRef<'_>, service: Of<'_, Service>) -> bool {
        // Services that a chart gives to all its workloads lead nowhere here.
        let shows_none = || self.containers(workload).all(|it| it.ports.is_empty() && it.probes().next().is_none());
        let only_fetch = || self.containers(workload).all(|it| ends_in_fetcher(it) && it.probes().next().is_none());
        if self.is_inside(service) && (workload.takes_work() && shows_none() || only_fetch()) {
            return true;
        }
        let only_tells = |port: &ServicePort| {
            let Some(target) = port.target_port() else { return false };
            let is_probed = workload.takes_work()
                && !matches!(port.port.known(), Some(80 | 443))
                && self.containers(workload).any(|container| probes(container, &target));
            is_probed
                || workload.is_only_a_worker() && self.is_only_monitored(service, port)
                || self.containers(workload).any(|container| counts_on(container, &target))
        };
        self.is_inside(service) && self.client_ports(service).all(only_tells)
    }

    /// Whether only clients within the cluster reach a Service, as far as the manifests tell.
    pub fn is_inside(&self, service: Of<'_, Service>) -> bool {
        service.kind.known().is_none_or(|kind| kind == "ClusterIP") && self.routes_of(service).next().is_none()
    }

    /// Whether clients from outside come to the pod of each node by that node's own ports, and by no Service.
    pub fn is_reached_by_node(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_node_agent(workload) && self.services_of(workload).all(|service| self.is_inside(service))
    }

    /// Whether there is never a second pod behind a Service that could answer in place of the first.
    pub fn leads_to_one_pod(&self, service: Of<'_, Service>) -> bool {
        let mut behind = self.workloads_of_service(service).peekable();
        service.leads_to_one_pod() || behind.peek().is_some() && behind.all(|workload| self.is_never_two(workload))
    }

    /// Workloads that clients reach.
    pub fn exposed_workloads(&self) -> impl Iterator<Item = (WorkloadRef<'_>, Exposure<'_>)> {
        self.workloads().filter_map(|workload| Some((workload, self.exposure_of(workload)?)))
    }

    /// The regular containers that clients reach, each with the Service that sends them.
    pub fn exposed_containers(&self) -> impl Iterator<Item = (ContainerRef<'_>, Exposure<'_>)> {
        self.all_containers().filter_map(|container| Some((container, self.exposure_of_container(container)?)))
    }

    /// The native sidecars that clients reach, in the same way.
    pub fn exposed_sidecars(&self) -> impl Iterator<Item = (ContainerRef<'_>, Exposure<'_>)> {
        let known = self.has(Feature::NativeSidecars);
        let sidecars = self.workloads().filter(move |_| known).flat_map(|workload| self.native_sidecars(workload));
        sidecars.filter_map(|container| Some((container, self.exposure_of_container(container)?)))
    }

    /// Regular containers of which one is reached by clients, and nothing tells which: a Service's port is declared by
    /// none of them.
    pub fn perhaps_exposed_containers(&self) -> impl Iterator<Item = (ContainerRef<'_>, Exposure<'_>)> {
        let several = self.workloads().filter(|workload| self.containers(*workload).nth(1).is_some());
        several.flat_map(|workload| self.containers(workload)).filter_map(|container| {
            let leads = |service: Of<'_, Service>| {
                self.client_ports(service).any(|port| {
                    self.undeclared_targets(port, container.workload).any(|other| other.index == container.index)
                })
            };
            let exposure =
                self.nearest(container.workload, |service| self.carries_traffic(service) && leads(service))?;
            (!self.is_exposed(container)).then_some((container, exposure))
        })
    }

    fn exposure_of_container<'c>(&'c self, container: ContainerRef<'c>) -> Option<Exposure<'c>> {
        let workload = container.workload;
        let nearest = |container| {
            let leads = |service| self.is_target(container, service) && !self.is_strange_to(workload, service);
            let direct =
                self.nearest(workload, |service| leads(service) && !self.is_behind_sidecar(container, service));
            direct.or_else(|| self.native_sidecars(workload).next().and_then(|_| self.nearest(workload, leads)))
        };
        if container.native {
            return nearest(container);
        }
        self.exposure_of(workload)?;
        let all = || self.containers(workload).map(|container| Some(nearest(container)?.service.id)).collect();
        let reached = self.reached.get(workload.id as usize)?.get_or_init(all).get(container.index as usize)?;
        Some(Exposure { service: self.linked(reached.as_slice(), a_service).next()? })
    }

    fn nearest<'c>(
        &'c self,
        workload: WorkloadRef<'c>,
        leads: impl Fn(Of<'c, Service>) -> bool,
    ) -> Option<Exposure<'c>> {
        self.exposure_of(workload)?;
        Some(Exposure { service: self.nearest_service(workload, leads)? })
    }

    fn nearest_service<'c>(
        &'c self,
        workload: WorkloadRef<'c>,
        leads: impl Fn(Of<'c, Service>) -> bool,
    ) -> Option<Of<'c, Service>> {
        // Many Services may select many workloads, so the question that takes longer is asked of few.
        let mut nearest: Option<(Distance, Of<'c, Service>)> = None;
        let preview = workload.strategy.blue_green.as_ref().and_then(|it| it.preview_service.known());
        let preview = preview.or_else(|| workload.strategy.canary.as_ref()?.canary_service.known());
        for service in self.services_of(workload) {
            // Clients come by the active or the stable one.
            let is_preview = preview.is_some_and(|name| name == service.object.name());
            let distance =
                if is_preview { Distance::Elsewhere } else { self.distance(service.object, workload.object) };
            if nearest.is_none_or(|(least, _)| distance < least) && leads(service) {
                nearest = Some((distance, service));
                if distance == Distance::File {
                    break;
                }
            }
        }
        nearest.map(|(_, service)| service)
    }

    /// Regular containers that clients may reach although no manifest has a Service: they listen on a port for work.
    pub fn containers_without_services(&self) -> impl Iterator<Item = ContainerRef<'_>> {
        let none = self.all.services.is_empty();
        self.all_containers().filter(move |container| {
            let workload = container.workload;
            let serves = |port: &ContainerPort| {
                is_for_work(port) && port.protocol.known().is_none_or(|protocol| protocol != "UDP")
            };
            none && !self.may_lack(workload.id, "Service")
                && workload.is_long_running()
                && !matches!(workload.kind, WorkloadKind::KnativeService | WorkloadKind::Pod)
                && !is_sidecar(container.container)
                && container.ports.iter().any(|port| serves(port) && !self.is_taken(*container, port))
        })
    }

    /// Whether clients reach a container.
    pub fn is_exposed(&self, container: ContainerRef<'_>) -> bool {
        self.exposure_of(container.workload).is_some()
            && self.services_of(container.workload).any(|service| self.is_target(container, service))
    }

    /// Whether a container may be reached by clients whose Service is not among the manifests: it listens on a port, and
    /// no Service selects its pods but those for insiders at other ports. The members of a StatefulSet often only talk to one
    /// another, and the port of a worker is for its probes.
    pub fn may_be_exposed(&self, container: ContainerRef<'_>) -> bool {
        let workload = container.workload;
        let is_aside = |service: Of<'_, Service>, own: &ContainerPort| {
            let is_other = |port: &ServicePort| port.target_port().is_some_and(|target| !is_port(own, &target));
            !self.carries_traffic(service) && !service.ports.is_empty() && service.ports.iter().all(is_other)
        };
        workload.is_long_running()
            && !workload.is_stateful()
            && workload.kind != WorkloadKind::Pod
            && !workload.is_only_a_worker()
            && (workload.object.name().ends_with("api") || self.queue_of(workload).is_none())
            && container.ports.iter().any(|port| {
                is_for_work(port)
                    && self.services_of(workload).all(|it| is_aside(it, port))
                    && !self.is_taken(container, port)
            })
    }

    /// Whether all that clients call of a workload are its admission webhooks, which the API server may do without.
    pub fn serves_only_webhooks(&self, workload: WorkloadRef<'_>) -> bool {
        let is_webhook = |service: Of<'_, Service>| {
            let named = |port: &ServicePort| port.name.known().is_some_and(|name| name.contains("webhook"));
            service.object.name().contains("webhook") || self.client_ports(service).all(named)
        };
        let mut services = self.services_of(workload).filter(|service| self.carries_traffic(*service)).peekable();
        services.peek().is_some() && services.all(is_webhook)
    }

    /// Whether a workload is an agent on its node's network, or on a port of it: clients call the node, which is drained
    /// as a whole.
    pub fn is_node_agent(&self, workload: WorkloadRef<'_>) -> bool {
        workload.is_per_node() && self.listens_on_node(workload)
    }

    /// Whether a Service means a workload with the traffic that it sends, and does not only select it by mistake.
    pub(in crate::cluster) fn sends_to(&self, service: Of<'_, Service>, workload: WorkloadRef<'_>) -> bool {
        self.carries_traffic(service) && !self.is_strange_to(workload, service)
    }

    /// Whether a Service sends clients' traffic.
    pub fn carries_traffic(&self, service: Of<'_, Service>) -> bool {
        let known = self.traffic.get(service.id as usize);
        known.is_some_and(|known| *known.get_or_init(|| self.serves_clients(service)))
    }

    fn serves_clients(&self, service: Of<'_, Service>) -> bool {
        let external_name = service.kind.known().is_some_and(|kind| kind == "ExternalName");
        !external_name
            && !self.is_only_scraped(service)
            && !self.is_only_redirected(service)
            && !self.leads_to_tunnel(service)
            && self.client_ports(service).any(|port| !self.is_scraped(service, port))
            && (!service.is_headless() || self.routes_of(service).next().is_some() || self.lists_servers(service))
    }

    /// Whether a headless Service lists equal pods for clients that choose among them themselves, as those of gRPC do.
    /// Members of a group find one another in this way, too, and Prometheus finds whose metrics to read.
    fn lists_servers(&self, service: Of<'_, Service>) -> bool {
        let for_clients = |port: &ServicePort| {
            port.name.known().into_iter().chain(&port.app_protocol).any(|name| name.contains("grpc"))
                || matches!(port.port.known(), Some(80 | 443 | 50051))
        };
        // Beside a Service for clients, one that is called headless is for the others.
        let has_other =
            |workload| service.is_called_headless() && self.services_of(workload).any(|other| !other.is_headless());
        let mut workloads = self.workloads_of_service(service).peekable();
        !service.serves_peers()
            && service.names_only_ready()
            && self.client_ports(service).any(for_clients)
            && workloads.peek().is_some()
            && workloads.all(|workload| workload.is_replicated() && !workload.is_stateful() && !has_other(workload))
    }

    /// For how long clients keep a container's address after its pod's deletion, if a headless Service gave it to them.
    pub fn kept_address(&self, container: ContainerRef<'_>) -> Option<(Of<'_, Service>, i64)> {
        let mut services = self.services_of(container.workload);
        // What a route leads to is found by its endpoints, and not by its name.
        let is_looked_up = |service: Of<'_, Service>| service.is_headless() && self.routes_of(service).next().is_none();
        let headless = services.find(|service| is_looked_up(*service) && self.is_target(container, *service))?;
        Some((headless, LOOK_UP))
    }

    /// Whether a Service sends clients' traffic to a container.
    pub fn is_target(&self, container: ContainerRef<'_>, service: Of<'_, Service>) -> bool {
        self.carries_traffic(service) && self.client_ports(service).any(|port| self.resolves_to(port, container))
    }

    /// Whether a Service's port leads to a container, be it through a native sidecar. A number that no container declares is
    /// that of the one that is probed on it; else of the only regular one that may have it.
    fn resolves_to(&self, port: &ServicePort, container: ContainerRef<'_>) -> bool {
        if declared(container, port).any(|declared| !self.is_taken(container, declared))
            || self.leads_through_sidecar(port, container)
            || self.listens_for_sibling(container, port)
        {
            return true;
        }
        let mut targets = self.undeclared_targets(port, container.workload);
        !container.native && targets.next().is_some_and(|one| one.index == container.index) && targets.next().is_none()
    }

    /// Whether the settings of an nginx without ports have it listen on one that another container declares.
    fn listens_for_sibling(&self, container: ContainerRef<'_>, port: &ServicePort) -> bool {
        let is_nginx = |image| matches!(Image::parse(image).name, "nginx" | "nginx-unprivileged");
        if container.native || !container.ports.is_empty() || container.command.is_some() {
            return false;
        }
        let mut ports = self.containers(container.workload).flat_map(|other| declared(other, port));
        let Some(number) = ports.find_map(|it| it.port.known()) else { return false };
        let listens = |statement: &str| {
            let mut words = statement.split_whitespace();
            words.next() == Some("listen")
                && words.next().and_then(|it| it.trim_start_matches("0.0.0.0:").parse().ok()) == Some(*number)
        };
        let says_so = |text: &str| {
            text.lines().filter_map(|it| it.split('#').next()).flat_map(|it| it.split(['{', ';'])).any(listens)
        };
        container.named_image().is_some_and(is_nginx)
            && self
                .mounted_files(container)
                .iter()
                .any(|it| it.path.starts_with("/etc/nginx/") && says_so(&it.text.value))
    }

    /// The regular containers that may listen on a number that none declares: those that are probed on it, else those
    /// that declare no port at all and are not known to look after another one, unless the only such one listens
    /// elsewhere. A container that is alone is the one, unless its proxy's ports are injected.
    fn undeclared_targets<'c>(
        &'c self,
        port: &ServicePort,
        workload: WorkloadRef<'c>,
    ) -> impl Iterator<Item = ContainerRef<'c>> {
        let regular = || self.containers(workload);
        let target = port.target_port().filter(|target| {
            let declared = regular().chain(self.native_sidecars(workload)).any(|container| declares(container, port));
            matches!(target, PortRef::Number(_)) && !declared
        });
        let probed = target.as_ref().is_some_and(|target| regular().any(|container| probes(container, target)));
        let alone = regular().nth(1).is_none();
        let may_be = |container: &ContainerRef<'_>| container.ports.is_empty() && !is_sidecar(container.container);
        let is_only = move || self.containers(workload).filter(may_be).nth(1).is_none();
        regular().filter(move |container| match &target {
            Some(target) if probed => probes(*container, target),
            Some(_) if alone => !is_gateway_proxy(container.container),
            // That one of several listens elsewhere says nothing of the others.
            Some(target) => may_be(container) && !(binds_another(*container, target) && is_only()),
            None => false,
        })
    }

    /// Whether only another container of its pod declares a port, which no client reaches.
    pub(in crate::cluster) fn is_port_of_helper(&self, container: ContainerRef<'_>, number: i64) -> bool {
        let has_it = |it: &ContainerRef<'_>| it.ports.iter().any(|port| port.port.known() == Some(&number));
        !has_it(&container) && self.containers(container.workload).filter(has_it).any(|it| !self.is_exposed(it))
    }

    /// Whether a container's `httpGet` hook asks another host, or another one of its pod, such as Contour's shutdown manager, which may
    /// answer only when the connections are gone: on a number that this one neither declares nor is probed on. A name is
    /// always the container's own. A native sidecar has no other one look after it, unless that one shows the port.
    pub fn hook_asks_another(&self, container: ContainerRef<'_>) -> bool {
        let Some(Action::HttpGet { port, host, .. }) = container.pre_stop() else { return false };
        if host.known().is_some_and(|host| host.contains('.') && host.contains(char::is_alphabetic)) {
            return true;
        }
        let Some(port @ PortRef::Number(_)) = port.known() else { return false };
        let serves = |container: ContainerRef<'_>| {
            probes(container, port) || container.ports.iter().any(|declared| is_port(declared, port))
        };
        let all = self.containers(container.workload).chain(self.native_sidecars(container.workload));
        let mut others = all.filter(|other| other.index != container.index);
        !serves(container) && others.any(|other| !container.native || serves(other))
    }
}

impl WorkloadRef<'_> {
    /// Whether it takes its work from a queue or a clock, by its name.
    pub fn takes_work(&self) -> bool {
        self.object.name().split(['-', '_']).any(|part| OF_WORKERS.contains(&part))
    }

    /// Whether its name ends by saying so: `consumer-api` answers requests.
    pub(super) fn is_only_a_worker(&self) -> bool {
        self.object.name().rsplit(['-', '_']).next().is_some_and(|last| OF_WORKERS.contains(&last))
    }
}

/// Whether a container is asked on a port whether it is well: then it listens there.
pub(in crate::cluster) fn probes(container: ContainerRef<'_>, port: &PortRef) -> bool {
    container.container.probes().filter_map(|probe| probe.action.as_ref()).any(|action| match &action.value {
        Action::HttpGet { port: asked, .. } | Action::TcpSocket { port: asked } => asked.known() == Some(port),
        Action::Grpc { port: asked, .. } => {
            matches!(port, PortRef::Number(number) if asked.known() == Some(number))
        }
        Action::Exec { .. } | Action::Sleep { .. } => false,
    })
}

/// Whether the environment of a container says that a port of it is for metrics, and for nothing else.
fn counts_on(container: ContainerRef<'_>, port: &PortRef) -> bool {
    let Some(number) = container.number_of(port).map(|number| number.to_string()) else { return false };
    let has_port = |variable: &&EnvVar| variable.name.ends_with("PORT") && variable.value.as_ref() == Some(&number);
    let mut uses = container.env.iter().filter(has_port).peekable();
    uses.peek().is_some() && uses.all(|variable| variable.name.ends_with("METRICS_PORT"))
}

pub(in crate::cluster) fn is_port(declared: &ContainerPort, port: &PortRef) -> bool {
    match port {
        PortRef::Name(name) => declared.name.known() == Some(name),
        PortRef::Number(number) => declared.port.known() == Some(number),
    }
}

/// Whether a container declares the port that a Service's port leads to.
/// Source: kubernetes `staging/src/k8s.io/endpointslice/utils.go`, `findPort`: by name and protocol.
pub(in crate::cluster) fn declares(container: ContainerRef<'_>, port: &ServicePort) -> bool {
    declared(container, port).next().is_some()
}

pub(super) fn declared<'c>(container: ContainerRef<'c>, port: &ServicePort) -> impl Iterator<Item = &'c ContainerPort> {
    let protocol = port.protocol.known().map_or("TCP", String::as_str);
    let fits = move |declared: &&ContainerPort| declared.protocol.known().map_or("TCP", String::as_str) == protocol;
    let target = port.target_port();
    let is_target = move |declared: &&ContainerPort| target.as_ref().is_some_and(|target| is_port(declared, target));
    container.container.ports.iter().filter(fits).filter(is_target)
}

/// Whether a container is told to listen on another port, and hears nothing of this one.
fn binds_another(container: ContainerRef<'_>, port: &PortRef) -> bool {
    const OPTIONS: &[&str] =
        &["--addr", "--bind", "--bind-addr", "--listen", "--listen-addr", "--listen-address", "--port"];
    let PortRef::Number(number) = port else { return false };
    let is_port = |address: &str| address.rsplit(':').next().is_some_and(|it| it.parse::<u16>().is_ok());
    let values = container.env.iter().filter_map(|it| it.value.as_deref());
    OPTIONS.iter().any(|it| container.option(it).is_some_and(is_port))
        && !container.words().flatten().chain(values).any(|word| word.contains(&number.to_string()))
}
