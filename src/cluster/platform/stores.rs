//! Servers that keep data, and where they keep it.

mod folders;
mod systems;

pub(in crate::cluster) use self::folders::is_within;
use self::folders::{has_settings, is_of_bitnami, made_of_others, named_folders};
use self::systems::{System, is_set, system_by_image, system_of};
use super::image::is_sidecar;
use super::mounted::{Variable, value_of};
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::model::{Action, Field, Storage, Volume};
use crate::source::Span;

/// A server that keeps data.
#[derive(Copy, Clone)]
pub struct Store<'c> {
    /// What it is, as its makers write it.
    pub system: &'static str,
    /// Where it runs.
    pub container: ContainerRef<'c>,
    /// Whether a second one runs while it waits for the lock of the first.
    pub waits: bool,
    /// Whether many run it without a volume, and get along with the loss.
    pub expendable: bool,
    /// Where its data are.
    pub data: Data<'c>,
}

/// Where a server's data are.
#[derive(Copy, Clone)]
pub enum Data<'c> {
    /// On a volume that all pods of the workload get.
    Shared {
        /// The volume.
        volume: &'c Volume,
        /// The only part of it that the server sees: `subPath`.
        part: Option<&'c str>,
        /// The folder in that which it is told to use; empty where it is told none.
        below: &'c str,
    },
    /// On a volume of each pod.
    Own,
    /// Gone with the pod, although there is a volume: that is where images of another maker keep their data, or
    /// above a volume of the image.
    Missed(Missed<'c>),
    /// Gone with the pod, although they are on this volume: in a folder that is called after the pod, which the next one does
    /// not look into.
    ByName(&'c Volume),
    /// Gone with the pod; the place says so, unless there is no volume at all.
    Nowhere(Option<Span>),
    /// Only known later.
    Unknown,
}

/// A volume for data in a folder that the server does not use.
#[derive(Copy, Clone)]
pub struct Missed<'c> {
    /// The volume, unless each pod has one of its own.
    pub volume: Option<&'c Volume>,
    /// Where it is mounted.
    pub mounted: &'c str,
    /// Where the server writes to: a folder, or words for it.
    pub writes_to: &'static str,
    /// The variable that names another folder, if there is one.
    pub variable: Option<&'static str>,
    /// Whether that folder is in the volume, and the image covers it with one of its own.
    pub is_covered: bool,
    /// Whether it is mounted where only earlier versions of the image write.
    pub is_outdated: bool,
}

impl Store<'_> {
    /// Whether it could not write to a new disk, which belongs to root.
    pub fn lacks_volume_group(&self) -> bool {
        let container = self.container;
        let by_image = || system_of(container).is_some_and(|it| it.rootless) || is_of_bitnami(container.container);
        container.workload.template.as_ref().is_some_and(|pod| !pod.spec.has_volume_group)
            && container.is_root.map_or_else(by_image, |is_root| !is_root)
    }

    /// The server that has to keep its data, too: with those of an earlier ZooKeeper, Kafka does not start.
    pub fn partner(&self) -> Option<&'static str> {
        let partner = system_of(self.container)?.partner.as_ref()?;
        self.container.env.iter().any(|entry| entry.name.ends_with(&partner.variable)).then_some(&partner.name)
    }

    /// The folder that it writes to, where its container or the maker of its image tells.
    pub fn folder(&self) -> Option<&str> {
        let (container, system) = (self.container, system_of(self.container)?);
        let written = |name: &str| {
            let entry = container.container.env.iter().rfind(|entry| entry.name == name)?;
            entry.value.as_deref().or_else(|| made_of_others(entry))
        };
        let usual = || system.home(&container.parsed_image()?).filter(|_| !has_settings(container));
        named_folders(container, system, written)
            .pop()
            .or_else(usual)
            .filter(|it| it.starts_with('/') && !it.contains(['$', ',']))
    }

    /// Whether each of its pods gets a claim, mounted or not.
    pub fn has_claims_at_hand(&self) -> bool {
        self.container.workload.claim_templates > 0
    }

    /// Whether it does not start on the top of a new disk, which has `lost+found`: `initdb` and MySQL 5 want an empty folder, and
    /// Kafka takes each one for a topic's.
    pub fn needs_empty_folder(&self) -> bool {
        let is_fifth = || self.container.parsed_image().is_some_and(|image| image.version().first() == Some(&5));
        matches!(self.system, "Kafka" | "PostgreSQL") || self.system == "MySQL" && is_fifth()
    }

    /// Whether a second server is made to wait for the lock of the first, and to take over then.
    pub fn stands_by(&self) -> bool {
        let Some(script) = system_of(self.container).and_then(|it| it.standby.as_ref()) else { return false };
        let asked = self.container.readiness.as_ref().and_then(|probe| probe.action.as_ref());
        let Some(Action::Exec { command }) = asked.map(|action| &action.value) else { return false };
        command.iter().filter_map(Field::known).any(|word| word.contains(script))
    }

    /// Whether its data are on a disk that the pod names itself, and that one node has at a time.
    pub fn is_on_disk(&self) -> bool {
        matches!(self.data, Data::Shared { volume: Volume { storage: Storage::Disk, .. }, .. })
    }

    /// Whether its data are in a folder of its node, which another node does not have.
    pub fn is_on_node(&self) -> bool {
        matches!(self.data, Data::Shared { volume: Volume { storage: Storage::HostPath(_), .. }, .. })
    }
}

impl ContainerRef<'_> {
    /// Whether it starts a Sentinel of Redis or Valkey, whose clients know several and ask the next one.
    /// Source: <https://redis.io/docs/latest/develop/reference/sentinel-clients/>
    pub(in crate::cluster) fn is_sentinel(&self) -> bool {
        let words = || self.words().flatten().flat_map(str::split_whitespace);
        // Clients have such a flag, too.
        let is_server = self.image_name().is_some_and(|it| it.starts_with("redis") || it.starts_with("valkey"))
            || words().any(|word| word.ends_with("redis-server") || word.ends_with("valkey-server"));
        let mut pairs = std::iter::once("exec").chain(words()).zip(words());
        is_server && self.name() == "sentinel"
            || pairs.any(|(before, word)| {
                word == "--sentinel" && is_server
                    || ["-c", "exec"].contains(&before) && ["redis-sentinel", "valkey-sentinel"].contains(&word)
            })
    }
}

impl Cluster<'_> {
    /// Whether a container serves data that its pod keeps: its clients keep their connections, and look for another member
    /// when one ends. Of an unknown program that is so where each pod has a volume of its own, and all clients are within
    /// the cluster.
    pub fn serves_as_member(&self, container: ContainerRef<'_>) -> bool {
        let workload = container.workload;
        // Beside the server may be another program of its image, such as Redis' Sentinel.
        let is_store = || {
            let store = self.store_of(workload);
            store.is_some_and(|store| {
                store.container.index == container.index
                    || system_by_image(container).is_some_and(|system| system.name == store.system)
            })
        };
        is_store()
            || container.is_sentinel()
            || workload.claim_templates > 0 && self.services_of(workload).all(|service| self.is_inside(service))
    }

    /// Whether a container is a server with data beside which another one may hand over the lead when their pod is deleted. If
    /// only the server waits then, it takes writes that its successor never gets.
    pub(in crate::cluster) fn may_be_deposed(&self, container: ContainerRef<'_>) -> bool {
        let workload = container.workload;
        let may_start_by_script = || system_by_image(container).is_some();
        let may_hand_over = |other: ContainerRef<'_>| other.index != container.index && !is_sidecar(other.container);
        (self.replicas_of(workload).lowest > Some(1) || self.has_open_count(workload))
            && self.containers(workload).any(may_hand_over)
            && self.store_of(workload).map_or_else(may_start_by_script, |it| it.container.index == container.index)
    }

    /// Whether the pods of a workload have data, as far as the manifests tell.
    pub fn keeps_data(&self, workload: WorkloadRef<'_>) -> bool {
        workload.claim_templates > 0 || self.store_of(workload).is_some()
    }

    /// The server that keeps data in a workload's pods, if one is known.
    pub fn store_of<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Store<'c>> {
        if !workload.is_long_running() {
            return None;
        }
        self.containers(workload).chain(self.native_sidecars(workload)).find_map(|container| {
            let system = system_of(container)?;
            let variables = self.written_variables(container);
            if self.has_idle_roles(container, system, &variables) {
                return None;
            }
            let data = match self.data_of(container, system, &variables) {
                Data::Missed(_) if self.hides_its_folder(container, system) => Data::Unknown,
                data => data,
            };
            Some(Store { system: &system.name, container, waits: system.waits, expendable: system.expendable, data })
        })
    }

    /// Whether a server gets all of its data from another one when it starts.
    fn is_copy(&self, store: Store<'_>) -> bool {
        let Some(system) = system_of(store.container) else { return false };
        let first = self.template_of(store.container.workload).into_iter().flat_map(|it| &it.spec.init_containers);
        let runs = |copier: &String| first.flat_map(|it| it.words().flatten()).any(|word| word.contains(copier));
        system.copy.as_ref().is_some_and(|told| is_set(&self.written_variables(store.container), told))
            || system.copier.as_ref().is_some_and(runs)
    }

    /// Whether a member has no role for which it keeps anything: by its variables, or else by its file.
    fn has_idle_roles(&self, container: ContainerRef<'_>, system: &System, variables: &[Variable<'_>]) -> bool {
        let is_own = |path: &str| system.servers.iter().any(|server| path.ends_with(&format!("/{server}.yml")));
        let is_untold = |roles: &String| variables.iter().all(|it| it.name != *roles && it.name != "node.data");
        let by_file =
            || self.mounted_files(container).iter().any(|it| is_own(&it.path) && system.is_idle_by(&it.text.value));
        system.is_idle_with(variables) || system.roles.as_ref().is_some_and(is_untold) && by_file()
    }

    /// Whether a workload is a Vault or a SurrealDB that is told to write nothing down, or a JobManager of Flink that forgets
    /// its jobs.
    /// Source: <https://developer.hashicorp.com/vault/docs/concepts/dev-server>, <https://surrealdb.com/docs/surrealdb/cli/start>,
    /// apache/flink `docs/content/docs/deployment/ha/overview.md`
    pub(in crate::cluster) fn keeps_data_in_memory(&self, workload: WorkloadRef<'_>) -> bool {
        self.containers(workload).any(|container| {
            let mut words = container.container.words().flatten().flat_map(str::split_whitespace);
            let path = || value_of(&self.written_variables(container), "SURREAL_PATH");
            match container.image_name() {
                Some("openbao" | "vault") => words.any(|word| word == "-dev"),
                Some("flink") => {
                    words.any(|word| word == "jobmanager")
                        && !self.texts_of(container).iter().any(|(_, text)| text.contains("high-availability"))
                }
                Some("surrealdb") => words.chain(path()).any(|word| word == "memory"),
                _ => false,
            }
        })
    }

    /// The server whose data are in one pod of a workload alone, and end with it. Members that copy their data get them back
    /// from one another.
    pub fn store_in_pod<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Store<'c>> {
        let store = self.store_of(workload)?;
        let ends = match store.data {
            Data::Nowhere(_) => !store.expendable && !workload.is_arbiter() && !self.is_copy(store),
            Data::Missed(_) | Data::ByName(_) => true,
            Data::Shared { .. } | Data::Own | Data::Unknown => false,
        };
        let replicas = self.replicas_of(workload);
        let is_alone = replicas.declared == Some(1) && replicas.lowest <= Some(1);
        // Nothing without settings knows of the others.
        let is_for_itself = || {
            matches!(store.data, Data::ByName(_))
                || system_of(store.container).is_some_and(|it| it.is_solitary(store.container))
        };
        (ends && (is_alone || replicas.declared > Some(0) && is_for_itself())).then_some(store)
    }

    /// Whether each pod of a workload has data that end with it, whether others have a copy or not. A cache in a Deployment
    /// has none to miss.
    pub(in crate::cluster) fn has_data_in_pods(&self, workload: WorkloadRef<'_>) -> bool {
        let ends =
            |store: Store<'_>| matches!(store.data, Data::Nowhere(_)) && (!store.expendable || workload.is_stateful());
        self.store_in_pod(workload).is_some()
            || self.keeps_data_in_memory(workload)
            || self.store_of(workload).is_some_and(ends)
    }

    /// Whether nothing shows that the only server of a workload writes to one of its volumes.
    pub(in crate::cluster) fn may_miss_its_volume(&self, store: Store<'_>) -> bool {
        matches!(store.data, Data::Unknown) && !store.expendable && self.may_be_one_pod(store.container.workload)
    }

    /// Whether an update stops the first server while the second one waits for its lock: nothing asks whether this one
    /// answers, so that it counts as Ready.
    pub fn takes_over(&self, store: Store<'_>) -> bool {
        let workload = store.container.workload;
        let counts_at_once = |container: ContainerRef<'_>| {
            container.container.readiness.is_none() && container.container.startup.is_none()
        };
        store.waits
            && workload.min_ready_seconds.or(0) == Some(0)
            && self.template_of(workload).is_some_and(|template| template.spec.readiness_gates.is_empty())
            && self.containers(workload).all(counts_at_once)
    }
}
