//! Containers to which another one of their pod hands requests on.

use super::sibling::is_for_work;
use crate::cluster::platform::image::{is_sidecar, serves_others, watches};
use crate::cluster::platform::workers::is_called_a_worker;
use crate::cluster::relations::exposure::{declares, is_port, probes};
use crate::cluster::relations::ports::speaks;
use crate::cluster::{Cluster, ContainerRef, Of, WorkloadRef};
use crate::model::{Action, ContainerPort, PASSES, PortRef, Service, ServicePort};

/// The names of images that hold a proxy and no application.
const PROXIES: &[&str] =
    &["caddy", "envoy", "haproxy", "httpd", "nginx", "nginx-unprivileged", "oauth2-proxy", "openresty", "varnish"];

impl Cluster<'_> {
    /// Whether requests of clients reach a container by another one, whatever ports it declares.
    pub(super) fn is_upstream(&self, container: ContainerRef<'_>) -> bool {
        let mut others = self.containers(container.workload).filter(|other| other.index != container.index);
        container.takes_a_proxy() || others.any(|front| self.is_exposed(front) && self.hands_on(front, container))
    }

    /// A proxy or a web server of a workload that declares no port. Those of the others lead around it.
    pub fn portless_proxy<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<ContainerRef<'c>> {
        self.containers(workload).nth(1)?;
        self.containers(workload).find(|it| it.ports.is_empty() && is_proxy(*it))
    }

    /// A container that answers what a proxy of its pod is asked.
    pub(in crate::cluster) fn application_behind<'c>(&'c self, front: ContainerRef<'c>) -> Option<ContainerRef<'c>> {
        self.containers(front.workload).find(|it| it.index != front.index && self.hands_on(front, *it))
    }

    /// The same where it starts later than the proxy, and no probe of its own waits for that.
    pub(in crate::cluster) fn unprobed_behind<'c>(&'c self, front: ContainerRef<'c>) -> Option<ContainerRef<'c>> {
        let is_fpm = || self.passes_of(front).iter().any(|it| it.contains("fastcgi"));
        let is_slow = |it: &ContainerRef<'_>| {
            self.starts_at_once(front) && !self.starts_at_once(*it) && !it.takes_a_proxy() && !is_fpm()
        };
        self.application_behind(front).filter(|it| it.readiness.is_none() && it.startup.is_none()).filter(is_slow)
    }

    /// Whether a proxy only needs the probe of a container to which the same Service leads directly, too.
    pub fn shares_missing_probe(&self, front: ContainerRef<'_>, service: Of<'_, Service>) -> bool {
        self.unprobed_behind(front).is_some_and(|behind| self.is_target(behind, service))
    }

    /// Whether a Service's port leads to a container through a native sidecar, which stays until that one has ended.
    pub(in crate::cluster) fn leads_through_sidecar(&self, port: &ServicePort, container: ContainerRef<'_>) -> bool {
        let mut sidecars = self.native_sidecars(container.workload);
        !container.native && sidecars.any(|front| declares(front, port) && self.hands_on(front, container))
    }

    /// Whether clients reach a container in that way alone. It may listen where no probe of the kubelet's gets to.
    pub fn is_behind_sidecar(&self, container: ContainerRef<'_>, service: Of<'_, Service>) -> bool {
        self.client_ports(service).any(|port| self.leads_through_sidecar(port, container))
            && !self.client_ports(service).any(|port| declares(container, port))
    }

    fn only_application_beside<'c>(&'c self, front: ContainerRef<'c>) -> Option<ContainerRef<'c>> {
        let helps = |it: ContainerRef<'_>| {
            is_sidecar(it.container)
                || watches(it.container) && it.name() != it.workload.object.name()
                || serves_others(it.container) && !it.takes_a_proxy()
        };
        let mut others = self.containers(front.workload).filter(|it| it.index != front.index && !helps(*it));
        others.next().filter(|_| others.next().is_none())
    }

    /// Whether one container is sent to a port of another one, or can mean no other.
    fn hands_on(&self, front: ContainerRef<'_>, behind: ContainerRef<'_>) -> bool {
        let has = |it: ContainerRef<'_>, port: i64| {
            let port = PortRef::Number(port);
            it.ports.iter().any(|own| is_port(own, &port)) || probes(it, &port)
        };
        let words = || front.words().flatten();
        let apart = words().zip(words().skip(1)).filter(|(flag, _)| *flag == "--upstream").map(|(_, value)| value);
        let flags = words().filter(|word| word.starts_with("--upstream")).chain(apart);
        let variables = front.env.iter().filter(|it| it.name.contains("UPSTREAM")).filter_map(|it| it.value.as_deref());
        let told: Vec<_> = flags.chain(variables).filter(|text| !hides_address(text)).collect();
        let passes = self.passes_of(front);
        let is_of_other =
            |text: &&str| text.contains("unix:") || local_ports(text).any(|port| port.is_none_or(|it| !has(front, it)));
        let is_guessed = || told.is_empty() && passes.is_empty() && looks_like_upstream(behind, front);
        // Another image may hold its upstream itself.
        let needs_one =
            told.iter().any(is_of_other) || is_proxy(front) && (passes.iter().any(is_of_other) || is_guessed());
        told.iter().chain(&passes).copied().flat_map(local_ports).flatten().any(|port| has(behind, port))
            || needs_one && self.only_application_beside(front).is_some_and(|it| it.index == behind.index)
    }

    /// The statements that name an upstream in the files of a container.
    fn passes_of(&self, front: ContainerRef<'_>) -> Vec<&str> {
        let files = self.mounted_files(front).into_iter().map(|file| file.text.value.as_str());
        let lines = files.filter(|text| PASSES.iter().any(|it| text.contains(it))).flat_map(str::lines);
        let statements = lines.filter_map(|line| line.split('#').next()).flat_map(|line| line.split([';', '{']));
        let names_one = |word: &str| word == "server" || PASSES.contains(&word);
        statements.filter(|it| it.split_whitespace().next().is_some_and(names_one)).collect()
    }
}

impl ContainerRef<'_> {
    /// Whether no client could talk to its server by itself: that is on a socket, or PHP-FPM.
    pub(in crate::cluster) fn takes_a_proxy(&self) -> bool {
        const SERVERS: &[&str] = &["daphne", "gunicorn", "hypercorn", "puma", "uvicorn", "uwsgi"];
        let says = |parts: &[&str]| self.words().flatten().any(|word| parts.iter().any(|part| word.contains(part)));
        let is_fpm = |name: &str| name.split(['-', '/', ':', '@']).any(|word| word == "fpm");
        match self.program() {
            // Workers borrow its image.
            Some(program) => is_fpm(program) || says(SERVERS) && says(&["unix:", ".sock"]),
            None => {
                is_fpm(self.name())
                    || self.container.named_image().is_some_and(is_fpm) && !is_called_a_worker(self.name())
            }
        }
    }
}

/// Whether a container may answer for a proxy whose settings are out of sight. One that shares a volume with it may only
/// bring the files that it serves.
fn looks_like_upstream(container: ContainerRef<'_>, proxy: ContainerRef<'_>) -> bool {
    let is_for_requests = |port: &ContainerPort| {
        is_for_work(port) && matches!(port.port.known(), Some(80 | 1024..)) && speaks(&port.protocol, "TCP")
    };
    let action = container.readiness.as_ref().and_then(|probe| probe.action.as_ref());
    let is_asked = action.is_some_and(|it| !matches!(it.value, Action::Exec { .. }));
    let mut served =
        proxy.mounts.iter().filter(|it| !["/etc/localtime", "/tmp"].contains(&&*it.path) && !it.is_for_credentials());
    let shares = served.any(|it| container.mounts.iter().any(|own| it.volume == own.volume));
    container.takes_a_proxy() || !shares && (is_asked || container.ports.iter().any(is_for_requests))
}

/// Whether a word has no address in it, or a variable for all of one.
fn hides_address(word: &str) -> bool {
    word == "--upstream" || word.trim_start_matches("--upstream=").starts_with('$')
}

fn is_proxy(container: ContainerRef<'_>) -> bool {
    container.container.image_name().is_some_and(|name| PROXIES.contains(&name))
}

/// The ports that a text names at the pod's own address; `None` for one that a variable holds.
fn local_ports(text: &str) -> impl Iterator<Item = Option<i64>> {
    let behind = ["127.0.0.1:", "localhost:"].into_iter().flat_map(move |host| text.split(host).skip(1));
    behind.map(|rest| rest.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok())
}
