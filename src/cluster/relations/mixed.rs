//! Services that select pods which have nothing to do with one another.

use super::exposure::{declares, probes};
use super::release::last_part;
use crate::cluster::platform::image::is_sidecar;
use crate::cluster::platform::workers::{is_called_a_worker, only_fetches};
use crate::cluster::{Cluster, ContainerRef, Of, WorkloadRef};
use crate::model::{ContainerPort, Label, PortRef, Service, ServicePort};

/// A workload behind a Service that cannot answer what the others do.
pub struct Stranger<'c> {
    /// The workload.
    pub workload: WorkloadRef<'c>,
    /// One of those that answer.
    pub rightful: WorkloadRef<'c>,
    /// The port of the Service that it does not have.
    pub port: &'c ServicePort,
    /// The port on the pods.
    pub target: PortRef,
    /// Why it cannot answer.
    pub why: Strangeness,
}

impl Stranger<'_> {
    /// Whether requests reach it: for a port by name, a Service leaves out the pods that do not have that.
    fn gets_traffic(&self) -> bool {
        self.why == Strangeness::Job || matches!(self.target, PortRef::Number(_))
    }
}

/// Why a workload behind a Service cannot answer what the others do.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Strangeness {
    /// It has no such port.
    NoPort,
    /// It has the port, but other work to do: it is a Job, a worker, or another application.
    Job,
}

/// Among how many workloads behind a Service the server of a worker is looked for.
const FEW: usize = 8;

/// The labels that say which part of an application pods are.
const OF_ROLES: &[&str] = &["app.kubernetes.io/component", "component", "role", "tier"];

/// The workloads behind one port of a Service, the one that it is called after first.
struct AtPort<'a, 'c> {
    cluster: &'c Cluster<'c>,
    service: Of<'c, Service>,
    workloads: &'a [WorkloadRef<'c>],
    port: &'c ServicePort,
    target: PortRef,
}

impl<'c> AtPort<'_, 'c> {
    fn is_declared_by(&self, workload: WorkloadRef<'c>) -> bool {
        let mut containers = self.cluster.containers(workload).chain(self.cluster.native_sidecars(workload));
        containers.any(|container| declares(container, self.port))
    }

    fn is_by_number(&self) -> bool {
        matches!(self.target, PortRef::Number(_))
    }

    fn is_answered_by(&self, workload: WorkloadRef<'c>) -> bool {
        // A worker may be probed there, too.
        let is_probed = || {
            is_called_after(self.service, workload)
                && !self.cluster.declares_ports(workload)
                && self.cluster.containers(workload).any(|it| probes(it, &self.target))
        };
        workload.is_long_running() && (self.is_declared_by(workload) || self.is_by_number() && is_probed())
    }

    /// Another application that answers there as well.
    fn rival(&self) -> Option<Stranger<'c>> {
        let (&first, others) = self.workloads.split_first()?;
        let is_rival = |it: &&WorkloadRef<'c>| {
            self.is_answered_by(**it) && self.is_answered_by(first) && self.cluster.is_rival(**it, first, self.service)
        };
        others.iter().take(FEW - 1).find(is_rival).map(|&rival| self.beside(rival, first, Strangeness::Job))
    }

    /// Whether a workload has pods that do not serve there.
    fn is_of_no_use(&self, workload: WorkloadRef<'c>) -> bool {
        let Self { cluster, target, .. } = self;
        let containers = || cluster.containers(workload);
        // What a probe asks is there, declared or not, and so is where a program is told to listen.
        let is_probed = || containers().any(|it| probes(it, target) || is_told(it, target));
        // A name leads only to the pods that have it, so each port may have its own.
        let has_own = || {
            !self.is_by_number()
                && cluster.client_ports(self.service).any(|own| containers().any(|it| declares(it, own)))
        };
        let has_port = self.is_declared_by(workload);
        let lacks_port = !has_port && cluster.declares_ports(workload) && !is_probed() && !has_own();
        let servers = self.workloads.iter().take(FEW).copied().filter(|it| self.is_answered_by(*it));
        let is_worker = || (self.is_by_number() || has_port) && cluster.works_for(workload, servers);
        let is_scaled = || cluster.autoscalers_of(workload).next().is_some();
        let has_pods =
            (cluster.replicas_of(workload).lowest != Some(0) || is_scaled()) && !workload.is_started_by_hand();
        (!workload.is_long_running() || lacks_port || is_worker()) && has_pods
    }

    /// Such a workload, with one that serves in its place.
    fn stranger(&self, workload: WorkloadRef<'c>) -> Option<Stranger<'c>> {
        let all = || self.workloads.iter().copied();
        // Where nobody declares anything, the Job is still none of them.
        let beside_job = || all().find(|other| !workload.is_long_running() && other.is_long_running());
        let rightful = all().find(|it| it.id != workload.id && self.is_answered_by(*it)).or_else(beside_job)?;
        // Two variants of one workload are never there together.
        let variants = workload.object.is_called_as(rightful.object);
        // Neither declares the port then, and the same program listens on the same ones.
        let runs_the_same = || {
            let first = self.cluster.main_container(workload).zip(self.cluster.main_container(rightful));
            first.is_some_and(|(own, theirs)| own.repository() == theirs.repository() && own.words().eq(theirs.words()))
        };
        if variants || workload.is_long_running() && !self.is_declared_by(rightful) && runs_the_same() {
            return None;
        }
        let why = if self.is_declared_by(workload) { Strangeness::Job } else { Strangeness::NoPort };
        Some(self.beside(workload, rightful, why))
    }

    fn beside(&self, workload: WorkloadRef<'c>, rightful: WorkloadRef<'c>, why: Strangeness) -> Stranger<'c> {
        Stranger { workload, rightful, port: self.port, target: self.target.clone(), why }
    }
}

impl Cluster<'_> {
    /// The first workload behind a Service that is a Job, another one's worker or another application, or declares other
    /// ports than the one that the Service sends traffic to, while another one has it.
    pub fn stranger_of<'c>(&'c self, service: Of<'c, Service>) -> Option<Stranger<'c>> {
        self.strangers_of(service, 1)?.pop()
    }

    /// Whether a Service sends a workload requests that are meant for another one.
    pub(in crate::cluster) fn takes_traffic_of_others(&self, workload: WorkloadRef<'_>) -> bool {
        let all = self.taking_traffic.get_or_init(|| {
            let strangers = self.services().filter_map(|it| self.strangers_of(it, usize::MAX)).flatten();
            strangers.filter(Stranger::gets_traffic).map(|it| it.workload.id).collect()
        });
        all.contains(&workload.id)
    }

    /// Up to so many of those at the first port that has one.
    fn strangers_of<'c>(&'c self, service: Of<'c, Service>, most: usize) -> Option<Vec<Stranger<'c>>> {
        if !self.carries_traffic(service) || !self.selection_is_certain(service.id) {
            return None;
        }
        // The test of a chart is there for a moment, and only when somebody asks for it.
        let is_there = |it: &WorkloadRef<'_>| it.is_job() && !runs_without_release(*it) || it.is_long_running();
        let mut workloads: Vec<WorkloadRef<'c>> = self.workloads_of_service(service).filter(is_there).collect();
        // Of those that answer, the one that it is called after is meant.
        workloads.sort_by_key(|workload| !is_called_after(service, *workload));
        if workloads.len() < 2 || workloads.iter().any(|workload| is_narrowed_by(service, *workload)) {
            return None;
        }
        self.client_ports(service).find_map(|port| {
            let at = AtPort { cluster: self, service, workloads: &workloads, port, target: port.target_port()? };
            if let Some(rival) = at.rival() {
                return Some(vec![rival]);
            }
            let others = workloads.iter().copied().filter(|it| at.is_of_no_use(*it));
            let found: Vec<Stranger<'c>> = others.take(most).map_while(|it| at.stranger(it)).collect();
            (!found.is_empty()).then_some(found)
        })
    }

    /// Whether a workload behind the Service of another one is an application of its own: it has another image, a Service
    /// that is called after it, and neither the name nor a label of another version.
    pub fn is_rival(&self, workload: WorkloadRef<'_>, meant: WorkloadRef<'_>, service: Of<'_, Service>) -> bool {
        const OF_VERSIONS: &[&str] =
            &["arm", "beta", "blue", "canary", "green", "legacy", "new", "next", "old", "preview", "stable"];
        let is_version = |word: &str| OF_VERSIONS.contains(&word) || word.contains(|it: char| it.is_ascii_digit());
        let [own, theirs] = [workload, meant].map(|it| it.object.name());
        let has_version = |one: &str, other: &str| one.split('-').any(|it| is_version(it) && !other.contains(it));
        let program = |of: WorkloadRef<'_>| {
            let first = self.containers(of).find(|it| !is_sidecar(it.container))?;
            first.repository()?.rsplit('/').next().map(str::to_owned)
        };
        let differs = |key: &&str| {
            let [own, theirs] =
                [workload, meant].map(|it| self.template_of(it).and_then(|pods| pods.labels.value(key)));
            own != theirs
        };
        is_called_after(service, meant)
            && workload.is_long_running()
            && !["impl", "track", "variant"].iter().any(differs)
            // `orders-go` may be what follows `orders`.
            && (!own.starts_with(theirs) || OF_ROLES.iter().any(differs))
            && !is_called_after(service, workload)
            && !has_version(own, theirs)
            && !has_version(theirs, own)
            && program(workload).zip(program(meant)).is_some_and(|(own, theirs)| own != theirs)
            && [workload, meant].iter().all(|it| self.replicas_of(*it).lowest != Some(0))
            && self.services_of(workload).take(FEW).any(|other| is_called_after(other, workload))
    }

    /// Whether a stranger listens at the port all the same, as a probe of it shows: it may be a server of another make.
    pub fn may_answer(&self, stranger: &Stranger<'_>) -> bool {
        stranger.workload.is_long_running() && self.containers(stranger.workload).any(|it| probes(it, &stranger.target))
    }

    /// Whether a stranger at one port of a Service is the one who answers at another.
    pub fn answers_another_port(&self, service: Of<'_, Service>, stranger: &Stranger<'_>) -> bool {
        let has = |workload, port| self.containers(workload).any(|container| declares(container, port));
        self.client_ports(service).any(|port| has(stranger.workload, port) && !has(stranger.rightful, port))
    }

    /// Whether a workload is the worker of one of some servers: it is called so, and starts another command of the same image;
    /// or it declares no port, and all that it starts fetches work, or it has another image and is labelled as another part.
    fn works_for<'c>(&'c self, workload: WorkloadRef<'c>, mut servers: impl Iterator<Item = WorkloadRef<'c>>) -> bool {
        let own: Vec<ContainerRef<'c>> = self.containers(workload).filter(|it| !is_sidecar(it.container)).collect();
        if !own.is_empty() && own.iter().copied().all(only_fetches) {
            return servers.next().is_some();
        }
        let is_called_so = |it: WorkloadRef<'_>| is_called_a_worker(it.object.name());
        let shows_nothing = own.iter().all(|it| it.ports.is_empty() && it.probes().next().is_none());
        let mut roles = OF_ROLES.iter().filter_map(|key| self.template_of(workload)?.labels.value(key));
        let is_one = is_called_so(workload) || shows_nothing && roles.any(is_called_a_worker);
        let first = self.main_container(workload).filter(|it| is_one && it.words().next().is_some());
        if !shows_nothing && first.is_none() {
            return false;
        }
        let servers: Vec<WorkloadRef<'c>> = servers.collect();
        let starts_another = |other: ContainerRef<'c>| {
            first.is_some_and(|own| {
                other.repository().is_some() && other.repository() == own.repository() && !other.words().eq(own.words())
            })
        };
        shows_nothing && !servers.is_empty() && servers.iter().all(|server| self.is_other_part(workload, *server))
            || servers.iter().any(|server| !is_called_so(*server) && self.containers(*server).any(starts_another))
    }

    /// Whether a workload is something else than a server, by its image and by a label.
    fn is_other_part(&self, workload: WorkloadRef<'_>, server: WorkloadRef<'_>) -> bool {
        const OF_PARTS: &[&str] =
            &["app", "app.kubernetes.io/component", "app.kubernetes.io/name", "component", "role"];
        let is_other = |own: ContainerRef<'_>| {
            let has_other_image =
                |theirs: ContainerRef<'_>| theirs.repository().is_some_and(|it| Some(it) != own.repository());
            self.containers(server).all(has_other_image)
        };
        let part = |of: WorkloadRef<'_>, key| Some(self.template_of(of)?.labels.value(key)?.to_owned());
        self.containers(workload).filter(|it| !is_sidecar(it.container)).all(is_other)
            && OF_PARTS
                .iter()
                .any(|key| part(workload, key).zip(part(server, key)).is_some_and(|(own, theirs)| own != theirs))
    }

    /// Whether a workload behind a Service is the worker or a rival of another one there, or has none of the ports that the
    /// Service sends traffic to, while another one does.
    pub(super) fn is_strange_to(&self, workload: WorkloadRef<'_>, service: Of<'_, Service>) -> bool {
        let answers = |workload: WorkloadRef<'_>| {
            self.client_ports(service).any(|port| {
                let mut containers = self.containers(workload).chain(self.native_sidecars(workload));
                let target = port.target_port();
                containers.any(|container| {
                    declares(container, port) || target.as_ref().is_some_and(|target| probes(container, target))
                })
            })
        };
        let others = || self.workloads_of_service(service).filter(|other| other.id != workload.id);
        let serves = |other: &WorkloadRef<'_>| other.is_long_running() && answers(*other);
        others().next().is_some()
            && (!answers(workload) && self.declares_ports(workload) && others().any(|other| serves(&other))
                || others().take(FEW).any(|other| self.is_rival(workload, other, service) && serves(&other))
                || self.works_for(workload, others().take(FEW).filter(serves)))
    }

    /// A label that all workloads behind a Service have but for a stranger, Jobs and workers, and that one of them is selected by.
    pub fn label_against<'c>(&self, service: Of<'c, Service>, stranger: &Stranger<'c>) -> Option<(&'c str, &'c str)> {
        self.first_against(service, stranger, stranger.rightful.body.selector.as_ref()?.labels.entries.iter())
    }

    /// The same for a label that tells what its pods do. Only their template has it, so those that run may lack it.
    pub fn role_against<'c>(&'c self, service: Of<'c, Service>, stranger: &Stranger<'c>) -> Option<(&'c str, &'c str)> {
        let tells = |label: &&Label| matches!(label.key.rsplit('/').next(), Some("component" | "role" | "tier"));
        self.first_against(service, stranger, self.template_of(stranger.rightful)?.labels.entries.iter().filter(tells))
    }

    fn first_against<'c>(
        &self,
        service: Of<'c, Service>,
        stranger: &Stranger<'c>,
        mut labels: impl Iterator<Item = &'c Label>,
    ) -> Option<(&'c str, &'c str)> {
        let rightful = stranger.rightful;
        labels.find_map(|label| {
            let value = label.value.known()?.as_str();
            let has =
                |workload| self.template_of(workload).and_then(|pods| pods.labels.value(&label.key)) == Some(value);
            let mut workloads = self.workloads_of_service(service);
            let may_go = |it: WorkloadRef<'_>| {
                it.id == stranger.workload.id
                    || it.is_job()
                    || it.id != rightful.id && self.containers(it).all(only_fetches)
            };
            // A canary, or the next release, has another value and is to answer, too.
            let is_of_release = ["color", "colour", "slot", "track", "version"].contains(&&*last_part(&label.key));
            let parts = !is_of_release
                && !has(stranger.workload)
                && workloads.all(|workload| has(workload) || may_go(workload))
                && self.release_labels_of_workload(rightful).all(|release| release.key != label.key);
            parts.then_some((label.key.as_str(), value))
        })
    }

    /// Whether a workload declares its ports, be it one for metrics alone: those of sidecars do not tell.
    fn declares_ports(&self, workload: WorkloadRef<'_>) -> bool {
        let ports = self.containers(workload).filter(|container| !is_sidecar(container.container));
        let is_known = |port: &ContainerPort| port.port.known().is_some() && !port.name.is_unknown();
        let mut ports = ports.flat_map(|container| &container.container.ports).peekable();
        ports.peek().is_some() && ports.all(is_known)
    }
}

/// Whether a Rollout names a Service in its strategy: Argo Rollouts then adds the hash of its pods to the selector.
/// Source: argo-rollouts `rollout/service.go`, `switchServiceSelector`.
fn is_narrowed_by(service: Of<'_, Service>, workload: WorkloadRef<'_>) -> bool {
    let of_canary = workload.strategy.canary.iter().flat_map(|it| [&it.stable_service, &it.canary_service]);
    let of_switch = workload.strategy.blue_green.iter().flat_map(|it| [&it.active_service, &it.preview_service]);
    of_canary.chain(of_switch).any(|name| name.known().is_some_and(|name| name == service.object.name()))
}

/// Whether a Service has the name of a workload, but for what says of which kind each is.
fn is_called_after(service: Of<'_, Service>, workload: WorkloadRef<'_>) -> bool {
    let name = service.object.name().trim_end_matches("-service").trim_end_matches("-svc");
    !name.is_empty() && name == workload.object.name().trim_end_matches("-deployment").trim_end_matches("-service")
}

/// Whether the variable `PORT` of a container names a port. A worker has the variables of its server, and does not listen.
fn is_told(container: ContainerRef<'_>, port: &PortRef) -> bool {
    container.told_port().is_some_and(|it| *port == PortRef::Number(it)) && !container.workload.takes_work()
}

/// Whether Helm or Argo CD runs a Job only before its release has a Service, or when that is removed.
fn runs_without_release(job: WorkloadRef<'_>) -> bool {
    job.is_hook_only_for(|event| event == "pre-install" || event.ends_with("-delete")) || job.is_left_out_by_argo_cd()
}
