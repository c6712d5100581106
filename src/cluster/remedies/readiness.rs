//! What a readiness probe could ask, in words.

use foldhash::HashMap;

use crate::cluster::numbers::probing::{OTHER_PROTOCOLS, Protocol, is_other_protocol};
use crate::cluster::numbers::sibling::is_for_work;
use crate::cluster::relations::exposure::{is_port, probes};
use crate::cluster::relations::ports::speaks;
use crate::cluster::{Cluster, ContainerRef, Distance, Of, WorkloadRef};
use crate::model::{Action, Container, ContainerPort, Field, PortRef, Probe, Service, ServicePort};

/// Among how many containers of one program the nearest is looked for: thousands may have the same image.
const ENOUGH_TWINS: usize = 16;

/// Where gRPC's own examples listen, and most of its servers with them.
const GRPC: i64 = 50051;

/// Where PHP-FPM listens, which speaks no HTTP.
const FPM: i64 = 9000;

/// How paths end that only say that a program lives, and their twins, in Spring, MicroProfile and Prometheus.
const FOR_READINESS: &[(&str, &str)] =
    &[("health/liveness,", "health/readiness,"), ("health/live,", "health/ready,"), ("/-/healthy,", "/-/ready,")];

/// By a program and its port, the workloads that have a readiness probe there, and what that asks for.
pub(in crate::cluster) type ProbedPrograms = HashMap<(Vec<String>, i64), Vec<(u32, String)>>;

impl Cluster<'_> {
    /// Whether a container does its work without ever being Ready: it is a Job's own, has no port, and no Service leads to it.
    pub fn works_unready(&self, container: ContainerRef<'_>) -> bool {
        let workload = container.workload;
        workload.is_job()
            && !container.native
            && container.ports.is_empty()
            && self.services_of(workload).next().is_none()
    }

    /// Another container of its pod that a container may ask by a Service, with that Service: a database, or what one of its
    /// variables names. It has no answer there as long as the pod is not Ready.
    pub fn asked_by_service<'c>(&'c self, container: ContainerRef<'c>) -> Option<(ContainerRef<'c>, Of<'c, Service>)> {
        let workload = container.workload;
        let store = self.store_of(workload).map(|store| store.container.index);
        let is_named = |service: Of<'_, Service>| {
            let mut texts = self.written_variables(container).into_iter().filter_map(|variable| variable.text);
            texts.any(|text| text.split(['/', '@', ':', '.', '=', ',', ' ']).any(|host| host == service.object.name()))
        };
        self.containers(workload).filter(|other| other.index != container.index).find_map(|other| {
            let mut services = self.services_of(workload).filter(|it| it.publishes_not_ready().is_none());
            let is_asked = |it: &Of<'_, Service>| {
                self.is_target(other, *it)
                    && (store == Some(other.index) || !self.is_target(container, *it) && is_named(*it))
            };
            Some((other, services.find(is_asked)?))
        })
    }

    /// How to find out whether a container answers a Service's requests, in one step.
    pub fn readiness_advice(&self, container: ContainerRef<'_>, service: Of<'_, Service>) -> String {
        // The kubelet asks at the pod's address.
        if let Some(behind) = self.unprobed_behind(container) {
            let how = "an `exec`, if that listens on localhost or a socket alone";
            return format!("add a `readinessProbe` to `{}`, which answers for it: {how}", behind.name());
        }
        let ports = self.client_ports(service).filter(|port| speaks(&port.protocol, "TCP"));
        let targets = ports.filter_map(|port| Some((target(container.container, port)?, Some(port))));
        // What the container does not declare may be the port of another one.
        let is_taken = |number| {
            self.containers(container.workload).any(|it| it.ports.iter().any(|port| port.port.known() == Some(&number)))
        };
        // A debugger answers long before the server does, and may be switched off.
        let is_aside = |declared: Option<&ContainerPort>, number, from: Option<&ServicePort>| {
            let names = [declared.and_then(|it| it.name.known()), from.and_then(|it| it.name.known())];
            self.containers(container.workload).nth(1).is_none()
                && names.into_iter().flatten().any(|name| is_beside_the_work(name))
                && !probes(container, &PortRef::Number(number))
        };
        let target = targets.min_by_key(|&((declared, number), from)| {
            (is_aside(declared, number, from), declared.is_none(), is_taken(number))
        });
        let work_port = || work_port(container.container).map(|(port, number)| ((Some(port), number), None));
        let Some(((port, number), from)) = target.or_else(work_port) else {
            return "add a `readinessProbe` that succeeds once it can answer".to_owned();
        };
        let add = "add a `readinessProbe` that succeeds once it can answer";
        // Source: ingress-nginx `charts/ingress-nginx/values.yaml`, `controller.readinessProbe`.
        if self.is_ingress_controller(container) && container.words().flatten().all(|word| !word.contains("health")) {
            return format!("{add}, such as `httpGet: {{path: /healthz, port: 10254}}`, as its chart has it");
        }
        // Source: argo-cd `cmd/argocd-dex/commands/argocd_dex.go`.
        if container.words().flatten().any(|word| word == "rundex") {
            return format!("only if `argocd-cm` has a `dex.config`, without which it opens no port, {add}");
        }
        if self.only_listens_when_active(container) {
            let harm = "rolling updates and budgets would wait for the others for ever";
            return format!("only the active pod opens its port, and {harm}: if you need neither, {add}");
        }
        // Up to version 6, Elasticsearch may run without its port for clients.
        if container.env.iter().any(|it| it.name == "http.enabled" && it.value.as_deref() == Some("false")) {
            return format!("{add}, such as `tcpSocket: {{port: 9300}}`: its HTTP is switched off");
        }
        // A probe where nobody listens never succeeds, and only another probe proves that somebody does.
        let name = port.and_then(|port| port.name.known()).map(|name| PortRef::Name(name.clone()));
        let listens = name.into_iter().chain([PortRef::Number(number)]).any(|port| probes(container, &port));
        if port.is_none() && !listens {
            return format!("if it listens on port {number}, which it does not declare, {add} there");
        }
        // Ports are named after their protocol, perhaps with more behind a dash.
        let names = [port.and_then(|port| port.name.known()), from.and_then(|port| port.name.known())];
        // `tcp` and `http2` only tell a proxy how to carry it.
        let said = from.and_then(|port| port.app_protocol.as_ref());
        let said = said.filter(|it| ["grpc", "http"].contains(&it.as_str()) || is_other_protocol(it));
        let names = if said.is_some() { [said, None] } else { names };
        let protocols = || names.iter().flatten().map(|name| name.split('-').next().unwrap_or(""));
        let numbers = [Some(number), from.and_then(|port| port.port.known().copied())];
        let is_other = |row: &Protocol| {
            protocols().any(|protocol| row.name == protocol) || row.port.is_some() && numbers.contains(&row.port)
        };
        let is_fpm =
            number == FPM && container.words().flatten().chain(container.named_image()).any(|it| it.contains("fpm"));
        let connect = match self.accepts_early(container) {
            Some(who) => format!("an `exec` that asks it; no `tcpSocket`, which {who} answers before that"),
            None => format!("`tcpSocket: {{port: {number}}}`{}", if listens { "" } else { ", if it listens there" }),
        };
        let is_grpc = protocols().any(|protocol| protocol == "grpc")
            || !protocols().any(|protocol| protocol == "http")
                && (number == GRPC
                    || names.iter().flatten().any(|it| it.ends_with("-grpc"))
                        && other_request(container, number).is_none()
                    || is_asked_by_grpc(container, number));
        if is_grpc {
            format!("{add}: `grpc: {{port: {number}}}` if it has the gRPC health service and no TLS, else {connect}")
        } else if is_fpm
            || speaks_uwsgi(container)
            || !protocols().any(|protocol| protocol.starts_with("http")) && OTHER_PROTOCOLS.iter().any(is_other)
        {
            format!("{add}, such as {connect}")
        } else if let Some(request) = other_request(container, number) {
            match FOR_READINESS.iter().find(|(lives, _)| request.contains(lives)) {
                Some((lives, is_ready)) => {
                    format!("{add}, such as {}, if it has that path", request.replace(lives, is_ready))
                }
                None => format!("{add}, such as {request}, which its other probe asks for"),
            }
        } else if let Some((request, twin)) = self.request_of_twin(container, number) {
            format!("{add}, such as {request}, which {} asks of the same image", twin.title())
        } else {
            let host = if self.refuses_own_address(container) { ", with a `Host` header that it allows" } else { "" };
            format!("{add}: an `httpGet` for a path that tells{host}, or at least {connect}")
        }
    }

    /// Whether a program only answers for some names, as Django does. The kubelet calls it by the pod's address.
    fn refuses_own_address(&self, container: ContainerRef<'_>) -> bool {
        let limits = |name: &str, hosts: Option<&str>| name.ends_with("ALLOWED_HOSTS") && hosts != Some("*");
        container.env.iter().any(|it| limits(&it.name, it.value.as_deref()))
            || self.mapped_variables(container).into_iter().any(|(_, name, hosts)| limits(name, Some(hosts)))
    }

    /// Whether a probe succeeds long before a container answers: it looks for a process, or only connects.
    pub fn passes_early(&self, container: ContainerRef<'_>, probe: &Probe) -> bool {
        // A script, or what waits for a database, may start the program late.
        let is_first = |name: &str| container.program().is_none_or(|first| first.ends_with(name));
        match probe.action.as_ref().map(|action| &action.value) {
            Some(Action::TcpSocket { .. }) => {
                self.accepts_early(container).is_some_and(|who| who.starts_with("gunicorn")) && is_first("gunicorn")
            }
            Some(Action::Exec { command }) => {
                let words: Vec<&str> = command.iter().filter_map(Field::known).map(String::as_str).collect();
                matches!(*words, ["pgrep" | "pidof", .., name] if is_first(name))
            }
            _ => false,
        }
    }

    /// Who takes connections for a container before its program can answer.
    /// Source: linkerd2#7777; gunicorn `arbiter.py`, which binds before it starts the workers that load the application.
    fn accepts_early(&self, container: ContainerRef<'_>) -> Option<&'static str> {
        let has = |end| container.words().flatten().flat_map(str::split_whitespace).any(|word| word.ends_with(end));
        let annotations = &self.template_of(container.workload)?.annotations;
        let object = container.workload.object;
        let above = object.namespace().and_then(|name| self.namespace_near(name, object));
        let get = |key| annotations.value(key).or_else(|| above?.metadata.annotations.value(key));
        if get("linkerd.io/inject") == Some("enabled") && get("config.linkerd.io/skip-inbound-ports").is_none() {
            return Some("Linkerd's proxy");
        }
        (has("gunicorn") && !has("--preload")).then_some("gunicorn's master")
    }

    /// What the readiness probe of a container near by asks for at a port, if that runs the same program.
    fn request_of_twin<'c>(&'c self, container: ContainerRef<'c>, port: i64) -> Option<(String, WorkloadRef<'c>)> {
        let twins = self.probed_programs.get_or_init(|| self.find_probed()).get(&program(container, port)?)?;
        let near = twins.iter().filter_map(|(id, request)| {
            let twin = self.workload(*id)?;
            let distance = self.distance(twin.object, container.workload.object);
            (distance <= Distance::Near).then_some((distance, request, twin))
        });
        let (_, request, twin) = near.take(ENOUGH_TWINS).min_by_key(|(distance, ..)| *distance)?;
        Some((request.clone(), twin))
    }

    fn find_probed(&self) -> ProbedPrograms {
        let workloads = self.all.workloads.iter().filter_map(|&id| self.workload(id));
        let mut probed = ProbedPrograms::default();
        for container in workloads.flat_map(|workload| self.containers(workload)) {
            let asked = container.readiness.as_deref().and_then(|probe| request(container, probe));
            let Some((port, request)) = asked else { continue };
            let Some(program) = program(container, port) else { continue };
            probed.entry(program).or_default().push((container.workload.id, request));
        }
        probed
    }
}

/// What tells which paths a container serves. Images without an owner, such as `nginx`, serve whatever they are given.
fn program(container: ContainerRef<'_>, port: i64) -> Option<(Vec<String>, i64)> {
    let image = container.container.image().filter(|image| image.contains('/') && !image.contains("library/"))?;
    let volumes = container.container.volumes.iter().map(|volume| Some(volume.as_str()));
    let words = [Some(image)].into_iter().chain(container.container.words()).chain(volumes);
    Some((words.map(|word| word.map(str::to_owned)).collect::<Option<_>>()?, port))
}

/// Whether another probe of a container speaks gRPC at a port.
fn is_asked_by_grpc(container: ContainerRef<'_>, number: i64) -> bool {
    let probes = [&container.container.startup, &container.container.liveness].into_iter().flatten();
    probes.filter_map(|probe| probe.action.as_ref()).any(|action| match &action.value {
        Action::Grpc { port, .. } => port.known() == Some(&number),
        Action::Exec { command } => {
            let has = |part: &str| command.iter().filter_map(Field::known).any(|word| word.contains(part));
            has("grpc_health_probe") && has(&format!(":{number}"))
        }
        _ => false,
    })
}

/// What another probe of a container asks for, best at a certain port: a path is there at its own port alone.
fn other_request(container: ContainerRef<'_>, wanted: i64) -> Option<String> {
    let probes = [&container.container.startup, &container.container.liveness].into_iter().flatten();
    let asked = probes.filter_map(|probe| request(container, probe));
    asked.min_by_key(|(port, _)| *port != wanted).map(|(_, request)| request)
}

/// The port that a probe asks by HTTP, and how to ask the same. Headers may hold secrets, so that they are only named.
fn request(container: ContainerRef<'_>, probe: &Probe) -> Option<(i64, String)> {
    let Action::HttpGet { path, port, scheme, host, headers } = &probe.action.as_ref()?.value else { return None };
    let (path, port) = (path.known()?, container.number_of(port.known()?)?);
    let path = for_readiness(path);
    let scheme = scheme.known().filter(|scheme| *scheme != "HTTP");
    let scheme = scheme.map_or_else(String::new, |scheme| format!(", scheme: {scheme}"));
    let host = host.known().map_or_else(String::new, |host| format!(", host: {host}"));
    let headers = if headers.is_empty() { "" } else { " with the same `httpHeaders`" };
    let slow = probe.timeout.known().filter(|seconds| **seconds > 1);
    let slow = slow.map_or_else(String::new, |seconds| format!(" and `timeoutSeconds: {seconds}`"));
    Some((port, format!("`httpGet: {{path: {path}, port: {port}{scheme}{host}}}`{headers}{slow}")))
}

/// The path of another probe as it stands between braces, without what lets a Vault pass that is sealed.
/// Source: <https://developer.hashicorp.com/vault/api-docs/system/health>
fn for_readiness(path: &str) -> String {
    let (path, query) = path.split_once('?').unwrap_or((path, ""));
    let counts = |it: &&str| !it.is_empty() && !it.starts_with("sealedcode=") && !it.starts_with("uninitcode=");
    match query.split('&').filter(counts).collect::<Vec<_>>().join("&") {
        query if query.is_empty() => path.to_owned(),
        // To go-yaml a `?` ends a plain text there.
        query => format!("\"{path}?{query}\""),
    }
}

/// The port that a container declares for its work, if any, and its number.
fn work_port(container: &Container) -> Option<(&ContainerPort, i64)> {
    let mut ports = container.ports.iter().filter(|port| speaks(&port.protocol, "TCP") && is_for_work(port));
    ports.find_map(|port| Some((port, *port.port.known()?)))
}

/// Whether a port is called as one that tells nothing about the other ports of its program.
fn is_beside_the_work(name: &str) -> bool {
    name.split('-').any(|part| ["debug", "jdwp", "jmx", "pprof", "ssh"].contains(&part))
}

/// Whether uWSGI is told a socket for its own protocol, and none for HTTP.
fn speaks_uwsgi(container: ContainerRef<'_>) -> bool {
    let has = |part| container.words().flatten().any(|word| word.contains(part));
    has("uwsgi") && has("--socket") && !has("http")
}

/// The number on which a container gets what comes to a Service's port, and where it declares that.
fn target<'c>(container: &'c Container, port: &ServicePort) -> Option<(Option<&'c ContainerPort>, i64)> {
    let target = port.target_port()?;
    let declared = container.ports.iter().find(|declared| is_port(declared, &target));
    match target {
        PortRef::Number(number) => Some((declared, number)),
        PortRef::Name(_) => Some((declared, *declared?.port.known()?)),
    }
}
