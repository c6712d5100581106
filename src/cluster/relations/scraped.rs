//! Which Services and ports are for those who collect metrics, and not for clients.

use std::cell::LazyCell;
use std::ops::RangeInclusive;

use foldhash::{HashMap, HashSet};

use super::exposure::declared;
use super::select::{Match, matches};
use crate::cluster::numbers::sibling::is_for_work;
use crate::cluster::platform::workers::{is_called_a_worker, only_fetches};
use crate::cluster::{Cluster, ContainerRef, Of, WorkloadRef};
use crate::model::{Body, EnvVar, Object, PortRef, Selector, Service, ServiceMonitor, ServicePort};

/// Whether a text has the address of a host: `postgres://shop@db/orders`, `--store=db-0.db:5432`, `db.shop.svc`.
fn has_address(text: &str, name: &str) -> bool {
    text.split([' ', ',', '=', ';', '(']).filter(|word| word.contains(':') || word.contains(".svc")).any(|word| {
        let host = word.rsplit("://").next().and_then(|it| it.rsplit('@').next()?.split([':', '/']).next());
        host.is_some_and(|host| host.split('.').take(3).any(|part| part == name))
    })
}

impl Cluster<'_> {
    /// Whether nobody asks a Service but who collects metrics.
    pub fn is_only_scraped(&self, service: Of<'_, Service>) -> bool {
        // Who does so comes from inside.
        let is_for_browsers =
            || service.has_balancer() && service.ports.iter().any(|it| matches!(it.port.known(), Some(80 | 443)));
        // `invoice-exporter`
        let is_application = || {
            service.object.name().contains("-exporter")
                && service.ports.iter().any(|it| it.port.known().is_some_and(|number| USUAL.contains(number)))
                && self.is_called(service)
        };
        self.is_called_for_metrics(service)
            && self.routes_of(service).next().is_none()
            && !is_for_browsers()
            && !is_application()
            || self.is_for_monitor(service)
            || self.is_for_metrics_of_workers(service)
            || !service.ports.is_empty() && service.ports.iter().all(|port| self.is_scraped(service, port))
    }

    /// Whether the name of a Service says that it is for collectors, and no APIService says that it is a part of the API.
    fn is_called_for_metrics(&self, service: Of<'_, Service>) -> bool {
        is_for_metrics(service.object.name()) && self.apis_of(service).next().is_none()
    }

    /// Whether all that is behind a Service is a tunnel of Cloudflare's, which gets its requests by connections that it opens.
    pub(super) fn leads_to_tunnel(&self, service: Of<'_, Service>) -> bool {
        let is_tunnel = |it: ContainerRef<'_>| {
            let has = |wanted: &str| it.container.words().flatten().any(|word| word == wanted);
            it.container.named_image().is_some_and(|image| image.contains("cloudflare/cloudflared"))
                && has("tunnel")
                && has("run")
        };
        let mut containers = self.workloads_of_service(service).flat_map(|it| self.containers(it)).peekable();
        containers.peek().is_some() && containers.all(is_tunnel)
    }

    /// Whether a Service is where autoscalers get their numbers. They ask again some seconds later.
    pub(super) fn serves_metrics_api(&self, service: Of<'_, Service>) -> bool {
        self.apis_of(service).any(|api| api.name().ends_with(".metrics.k8s.io"))
    }

    fn apis_of<'c>(&'c self, service: Of<'c, Service>) -> impl Iterator<Item = &'c Object> {
        let leads_here = move |object: &&Object| {
            let Body::ApiService(api) = &object.body else { return false };
            let is_there = |namespace: &str| api.namespace.known().is_none_or(|named| named == namespace);
            api.service.known().is_some_and(|name| name == service.object.name())
                && service.object.namespace().is_none_or(is_there)
        };
        let is_api = |body: &Body| matches!(body, Body::ApiService(_));
        self.others_near(service.object, &self.api_services, is_api).filter(leads_here)
    }

    /// Whether a Service only offers the metrics of what is there for something else, and nothing in sight collects them.
    pub fn has_unread_metrics(&self, service: Of<'_, Service>) -> bool {
        let mut annotations = service.object.metadata.annotations.entries.iter();
        self.is_called_for_metrics(service)
            && self.is_inside(service)
            && !annotations.any(|label| label.key.contains("prometheus") || label.key.contains("scrape"))
            && self.workloads_of_service(service).all(|workload| !is_for_metrics(workload.object.name()))
            && self.monitors_of(service).next().is_none()
            && !self.is_called(service)
    }

    /// Whether a port is the 443 beside a port 80 that works, of a Service with no client in sight: TLS ends in front of it.
    pub fn is_spare_for_tls(&self, service: Of<'_, Service>, port: &ServicePort) -> bool {
        let is_plain = |it: &ServicePort| it.port.known() == Some(&80);
        let has_one_port = |it| {
            let ports = || self.containers(it).flat_map(|container| &container.container.ports);
            ports().count() == 1 || ports().filter(|port| is_for_work(port)).count() == 1
        };
        port.port.known() == Some(&443)
            && service.ports.iter().any(is_plain)
            && !self.unresolved_ports(service).any(|(it, _)| is_plain(it))
            && self.workloads_of_service(service).all(has_one_port)
            && self.apis_of(service).next().is_none()
            && !self.has_webhook(service)
            && self.is_inside(service)
            && !self.is_called(service)
    }

    /// Whether a Service is there for a ServiceMonitor alone: that reads its only port, on which its pods do not say that they
    /// listen, and nobody calls it.
    fn is_for_monitor(&self, service: Of<'_, Service>) -> bool {
        let [port] = service.ports.as_slice() else { return false };
        let says_nothing = |workload: WorkloadRef<'_>| {
            let mut containers = self.containers(workload).map(|container| container.container);
            containers.all(|container| container.ports.is_empty() && container.probes().next().is_none())
        };
        let mut behind = self.workloads_of_service(service).peekable();
        self.is_inside(service)
            && behind.peek().is_some()
            && behind.all(says_nothing)
            && self.is_only_monitored(service, port)
    }

    /// Whether a Service that nobody calls is called after workers, leads to such, and has its only port scraped.
    fn is_for_metrics_of_workers(&self, service: Of<'_, Service>) -> bool {
        let [port] = service.ports.as_slice() else { return false };
        let works = |it| self.containers(it).any(|own| self.worker_word(own).is_some());
        let mut behind = self.workloads_of_service(service).peekable();
        is_called_a_worker(service.object.name())
            && is_annotated(service, port)
            && self.is_inside(service)
            && behind.peek().is_some()
            && behind.all(works)
            && !self.is_called(service)
    }

    /// Whether a ServiceMonitor reads a port, and no container is told the name of its Service.
    pub(super) fn is_only_monitored(&self, service: Of<'_, Service>, port: &ServicePort) -> bool {
        let is_read = |name: &String| self.monitors_of(service).any(|monitor| monitor.ports.contains(name));
        port.name.known().is_some_and(is_read) && !self.is_called(service)
    }

    /// Whether a Service is called after workers that answer no requests, has no other pods, and no client in sight.
    pub fn is_before_workers(&self, service: Of<'_, Service>) -> bool {
        let may_only_fetch = |it: ContainerRef<'_>| {
            let says_nothing = it.ports.is_empty() && it.probes().next().is_none() && it.words().next().is_none();
            only_fetches(it) || it.workload.is_only_a_worker() && says_nothing
        };
        is_called_a_worker(service.object.name())
            && self.is_inside(service)
            && self.workloads_of_service(service).flat_map(|it| self.containers(it)).all(may_only_fetch)
            && self.monitors_of(service).next().is_none()
            && !self.is_called(service)
    }

    /// The headless Service by whose address other workloads find the pods of a StatefulSet.
    pub fn looked_up_by<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Of<'c, Service>> {
        let is_asked = |service: &Of<'c, Service>| {
            let name = service.object.name();
            let is_told = |container: ContainerRef<'_>| {
                let is_host = |it: &EnvVar| it.name.contains("HOST") && it.value.as_deref() == Some(name);
                let values = container.env.iter().filter_map(|it| it.value.as_deref());
                container.env.iter().any(is_host)
                    || values.chain(container.words().flatten()).any(|it| has_address(it, name))
            };
            let calls = |caller: WorkloadRef<'_>| {
                self.share_namespace(caller.object, service.object) && self.containers(caller).any(is_told)
            };
            service.is_headless()
                && self.client_ports(*service).next().is_some()
                && self.callers_of(*service).filter_map(|id| self.workload(id)).any(calls)
        };
        (workload.is_stateful() && !self.only_waits(workload)).then(|| self.services_of(workload).find(is_asked))?
    }

    /// Whether a container is told the name of a Service that leads to others, as in `http://shop:8080`.
    fn is_called(&self, service: Of<'_, Service>) -> bool {
        self.callers_of(service).next().is_some()
    }

    /// The workloads of such containers.
    fn callers_of<'c>(&'c self, service: Of<'c, Service>) -> impl Iterator<Item = u32> {
        let behind = LazyCell::new(move || self.workloads_of_service(service).map(|it| it.id).collect::<HashSet<_>>());
        let callers = self.callers.get_or_init(|| self.find_callers()).get(service.object.name());
        callers.into_iter().flatten().copied().filter(move |id| !behind.contains(id))
    }

    fn find_callers(&self) -> HashMap<String, Vec<u32>> {
        let services = self.objects().filter(|object| matches!(object.body, Body::Service(_)));
        let mut callers: HashMap<_, _> = services.map(|service| (service.name().to_owned(), Vec::new())).collect();
        for container in self.all_workloads().flat_map(|workload| self.containers(workload)) {
            let values = container.env.iter().filter_map(|variable| variable.value.as_deref());
            let texts = values.chain(container.words().flatten());
            for word in texts.flat_map(|text| text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-')) {
                if let Some(ids) = callers.get_mut(word) {
                    ids.push(container.workload.id);
                }
            }
        }
        callers
    }

    /// Whether metrics are collected from a port that no client would look for by its name or its number. What serves clients
    /// may have its metrics there as well.
    pub(super) fn is_scraped(&self, service: Of<'_, Service>, port: &ServicePort) -> bool {
        let name = port.name.known().map_or("", String::as_str);
        let number = |port: &ServicePort| port.port.known().copied();
        let is_of_exporter = || {
            number(port).is_some_and(|it| is_of_exporters(it) && !self.may_serve_on(service, it))
                && self.is_inside(service)
                && !self.is_called(service)
        };
        let for_clients = ["http", "web", "grpc", "api", "tcp", "app"].iter().any(|word| name.starts_with(word))
            && !is_of_exporter()
            || number(port).is_some_and(|number| USUAL.contains(&number));
        let is_way_in = || service.has_balancer() || self.routes_of(service).any(|route| !route.has_metrics);
        if for_clients || service.ports.len() == 1 && is_way_in() && !self.is_called_for_metrics(service) {
            return false;
        }
        let target = port.target_port();
        let is_meant = |monitor: &ServiceMonitor| {
            let is_target = |it: &PortRef| matches!(it, PortRef::Number(number) if !USUAL.contains(number));
            !name.is_empty() && monitor.ports.iter().any(|port| port == name)
                || target
                    .as_ref()
                    .is_some_and(|it| is_target(it) && monitor.targets.contains(it) && !self.is_called(service))
        };
        is_annotated(service, port)
            || asks_for_scrapes(service) && is_of_exporter()
            || self.monitors_of(service).any(is_meant)
            || self.leads_to_insiders(service, port)
    }

    /// Whether a number of the exporters' range is the only port of a Service before no exporter: applications take these, too.
    fn may_serve_on(&self, service: Of<'_, Service>, number: i64) -> bool {
        let is_exporter = |it: ContainerRef<'_>| it.named_image().is_some_and(|image| image.contains("exporter"));
        OF_EXPORTERS.contains(&number)
            && service.ports.len() == 1
            && !self.workloads_of_service(service).flat_map(|it| self.containers(it)).any(is_exporter)
    }

    /// Whether a port leads to one that the pods have for insiders, and no client is in sight: by its name, or as it is
    /// scraped and has an exporter's number. Loki serves all on `http-metrics`.
    fn leads_to_insiders(&self, service: Of<'_, Service>, port: &ServicePort) -> bool {
        const NAMES: &[&str] = &["gossip", "health", "healthz", "memberlist", "metrics", "pprof", "prometheus"];
        let Some(workload) = self.workloads_of_service(service).next() else { return false };
        let mut names =
            self.containers(workload).flat_map(|it| declared(it, port)).map(|it| it.name.known()).peekable();
        let is_named = names.peek().is_some() && names.all(|name| name.is_some_and(|it| NAMES.contains(&it.as_str())));
        let is_exported = || {
            let number = match port.target_port() {
                Some(PortRef::Number(number)) => Some(number),
                _ => self.containers(workload).find_map(|it| declared(it, port).next()?.port.known().copied()),
            };
            let Some(number) = number.filter(|it| is_of_exporters(*it)) else { return false };
            let annotated = self.template_of(workload).and_then(|pods| pods.annotations.value("prometheus.io/port"));
            annotated.is_some_and(|it| it.parse() == Ok(number))
                || self.monitors_of(service).any(|monitor| monitor.targets.contains(&PortRef::Number(number)))
        };
        (is_named || is_exported()) && self.is_inside(service) && !self.is_called(service)
    }

    /// The ServiceMonitors near a Service that select it.
    pub(super) fn monitors_of<'c>(&'c self, service: Of<'c, Service>) -> impl Iterator<Item = &'c ServiceMonitor> {
        let monitors = self.others_near(service.object, &self.monitors, |body| matches!(body, Body::ServiceMonitor(_)));
        monitors.filter_map(move |object| {
            let Body::ServiceMonitor(monitor) = &object.body else { return None };
            let selects = |selector: &Selector| {
                !selector.is_empty() && matches(selector, &service.object.metadata.labels) == Match::Yes
            };
            monitor.selector.as_ref().is_some_and(selects).then_some(monitor.as_ref())
        })
    }
}

impl ContainerRef<'_> {
    /// Whether all of its ports are called after metrics.
    pub fn only_has_metrics(&self) -> bool {
        !self.ports.is_empty() && self.ports.iter().all(|port| port.name.known().is_some_and(|it| is_for_metrics(it)))
    }
}

fn asks_for_scrapes(service: Of<'_, Service>) -> bool {
    service.object.metadata.annotations.value("prometheus.io/scrape") == Some("true")
}

/// Whether the annotations of a Service have Prometheus read one of its ports.
fn is_annotated(service: Of<'_, Service>, port: &ServicePort) -> bool {
    let annotations = &service.object.metadata.annotations;
    let wanted = annotations.value("prometheus.io/port").and_then(|port| port.parse::<i64>().ok());
    asks_for_scrapes(service)
        && wanted.is_some_and(|it| port.port.known() == Some(&it) || port.target_port() == Some(PortRef::Number(it)))
}

/// Whether a Service or a port, by its name, is there for whoever collects metrics: `redis-exporter`.
fn is_for_metrics(service: &str) -> bool {
    let name = ["-headless", "-service", "-svc"].iter().find_map(|end| service.strip_suffix(end)).unwrap_or(service);
    name == "metrics" || name.ends_with("-metrics") || name.ends_with("-exporter")
}

/// Whether libraries and exporters offer metrics on a port by default.
fn is_of_exporters(port: i64) -> bool {
    matches!(port, 2112 | 9404 | 9464) || OF_EXPORTERS.contains(&port)
}

/// The ports that were given to the first exporters.
const OF_EXPORTERS: RangeInclusive<i64> = 9101..=9199;

/// Ports on which clients look for a server.
const USUAL: &[i64] = &[80, 443, 3000, 5000, 8000, 8080, 8081, 8443, 9000, 9443];
