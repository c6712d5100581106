//! Whether two pods of a workload may run at once: beside one another for good, or while one replaces the other.

use crate::cluster::platform::data::{STATUS_LEADERS, holds};
use crate::cluster::platform::stores::{Data, Store};
use crate::cluster::{BY_CHART, Cluster, ContainerRef, Distance, HeldClaim, Of, StrategyKind, WorkloadRef};
use crate::model::{Amount, Container, Object, PodSpec, PodTemplate, Service, Spanned, Storage, Volume, WorkloadKind};
use crate::source::Span;

/// Whether two pods of a workload may run at once.
#[derive(Clone)]
pub enum Twice<'c> {
    /// Nothing speaks against it, or several run already.
    Yes,
    /// The second one would wait, or do harm.
    No(Obstacle<'c>),
    /// It may be that the second one does harm.
    Unknown(Obstacle<'c>),
}

/// What speaks against two pods at once.
#[derive(Clone)]
pub struct Obstacle<'c> {
    /// What it is about.
    pub need: Need<'c>,
    /// Where it is written.
    pub place: Span,
    /// What is so there, as a label.
    pub why: String,
}

/// What a pod needs for itself.
#[derive(Copy, Clone)]
pub enum Need<'c> {
    /// A volume that only one node, or one pod, may mount.
    Claim(HeldClaim<'c>),
    /// The folder with a server's data.
    Folder(Store<'c>),
    /// A port of its node.
    HostPort(&'c Spanned<i64>),
    /// A device of its node, such as a GPU.
    Device(&'c Spanned<String>),
    /// To be the only one that acts: a controller that elects no leader.
    Lead,
    /// Perhaps a volume: who else may write to it is not known.
    Volume,
    /// Perhaps a volume, which is declared for one node though nothing keeps others from it.
    Mode,
    /// Perhaps its data: a second one has others.
    Data,
    /// Perhaps what it knows: a second one knows something else.
    State,
    /// Perhaps its name: it is a member of a StatefulSet, without data.
    Name,
    /// Perhaps something else: its work, an address, a device that it mounts.
    Other,
    /// Perhaps its turn: by its strategy the old pod stops first.
    Turn,
}

impl Need<'_> {
    /// Whether it is certain that a second pod waits or does harm.
    fn is_certain(&self) -> bool {
        matches!(self, Self::Claim(_) | Self::Folder(_) | Self::HostPort(_) | Self::Device(_) | Self::Lead)
    }
}

impl<'c> Twice<'c> {
    /// What speaks against it, for sure or perhaps.
    pub fn obstacle(self) -> Option<Obstacle<'c>> {
        match self {
            Self::Yes => None,
            Self::No(obstacle) | Self::Unknown(obstacle) => Some(obstacle),
        }
    }
}

impl<'c> Obstacle<'c> {
    /// The port of the node that it is about.
    pub fn port_of_node(&self) -> Option<&'c Spanned<i64>> {
        if let Need::HostPort(port) = self.need { Some(port) } else { None }
    }

    /// Whether several pods may each have one of what it is about, so that they can be replaced one by one.
    pub fn is_of_each_pod(&self) -> bool {
        matches!(self.need, Need::HostPort(_) | Need::Device(_))
    }

    /// Whether it speaks against more pods for good, where each may have a node to itself.
    pub fn harms(&self) -> bool {
        !self.is_of_each_pod() && !matches!(self.need, Need::Name | Need::Turn)
    }

    /// Whether it is about a device that several pods can share where its plugin is told so, as it mostly is: a GPU of
    /// Intel's, or `gpu-all` of generic-cdi-plugin.
    pub fn is_mostly_shared(&self) -> bool {
        matches!(self.need, Need::Device(device) if device.value.starts_with("gpu.intel.com/") || device.value.ends_with("/gpu-all"))
    }

    /// On what condition there may be two.
    pub fn condition(&self) -> &'static str {
        match self.need {
            Need::Claim(_) | Need::HostPort(_) | Need::Device(_) => "once a second pod can run beside it",
            Need::Folder(_) => "with a volume for each pod, and if its members copy their data",
            Need::Data => "if its members copy their data",
            Need::Lead => "with leader election",
            Need::Volume => "if pods on several nodes may write to its volume",
            Need::Mode => "if pods on several nodes may use its volume",
            Need::State => "if its pods share their state",
            Need::Other if self.why == BY_CHART => {
                "if two pods may run at once, and without the chart's `fail` for that"
            }
            Need::Name | Need::Other | Need::Turn => "if two pods may run at once",
        }
    }
}

/// How many users of one claim are looked at.
pub(super) const MOST_USERS: usize = 20;

/// Whether a folder of a node is one that agents of the node itself read and write, and that every node has.
pub(in crate::cluster) fn is_of_system(path: &str) -> bool {
    const OF_THE_NODE: &[&str] =
        &["/dev", "/etc", "/lib", "/opt/cni", "/proc", "/run", "/sys", "/usr", "/var/log", "/var/run"];
    OF_THE_NODE.iter().any(|known| path.starts_with(known))
}

impl Cluster<'_> {
    /// Whether two pods of a workload may run at once. That several do is evidence enough against a mere perhaps.
    pub fn may_run_twice<'c>(&'c self, workload: WorkloadRef<'c>) -> Twice<'c> {
        let mut obstacles = self.obstacles(workload);
        if let Some(certain) = obstacles.iter().position(|obstacle| obstacle.need.is_certain()) {
            return Twice::No(obstacles.swap_remove(certain));
        }
        let is_untried = |perhaps: &Obstacle<'_>| match perhaps.need {
            Need::Data | Need::Name if self.store_of(workload).is_none() => !self.runs_several(workload),
            // An autoscaler may never have asked for the second one.
            _ => !self.asks_for_several(workload),
        };
        obstacles.into_iter().find(is_untried).map_or(Twice::Yes, Twice::Unknown)
    }

    /// Whether an object makes pods that would all be servers on one data folder.
    pub fn has_one_data_folder(&self, object: Of<'_, Object>) -> bool {
        let obstacle = self.workload(object.id).and_then(|workload| self.may_run_twice(workload).obstacle());
        obstacle.is_some_and(|it| matches!(it.need, Need::Folder(_)))
    }

    /// Whether something may be the reason that old pods stop first, though several run at once: a volume that an old and
    /// a new version would both write to, a GPU that nobody counts.
    pub fn may_need_turns(&self, workload: WorkloadRef<'_>) -> bool {
        self.obstacles(workload).iter().any(|obstacle| !matches!(obstacle.need, Need::Turn))
    }

    /// Whether an owner who has old pods stop first may have a reason for it: that, pods that have to be apart, or a new
    /// version that changes the database under the old one, or cannot join it.
    pub fn has_reason_for_turns(&self, workload: WorkloadRef<'_>) -> bool {
        self.may_need_turns(workload)
            || self.has_device(workload)
            || self.keeps_apart(workload).is_some()
            || workload.strategy.has_hooks
            || self.may_mind_old_version(workload)
    }

    /// Whether a new pod changes the database under the old ones, or may not be able to join them.
    pub fn may_mind_old_version(&self, workload: WorkloadRef<'_>) -> bool {
        self.migrates(workload) || self.takes_one_version(workload)
    }

    /// Whether a pod that is meant to work alone still does when an update has started the next one.
    pub(in crate::cluster) fn overlaps_at_work(&self, workload: WorkloadRef<'_>) -> bool {
        !self.asks_for_several(workload)
            && self.sign_of_one(workload).is_some()
            && self.rollouts_of(workload).any(|it| it.surge > 0)
    }

    /// Whether such a pod is told to stop as the next one is made, so that a delay would let the two work at once.
    pub(in crate::cluster) fn hands_over_work(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_away_at_updates(workload) && self.overlaps_at_work(workload)
    }

    /// Whether the only pod of a workload writes to a volume, which the next one opens while it stops.
    pub(in crate::cluster) fn overlaps_on_files(&self, workload: WorkloadRef<'_>) -> bool {
        let is_of_files = |it: &Obstacle<'_>| matches!(it.need, Need::Claim(_) | Need::Mode | Need::Volume);
        !self.asks_for_several(workload) && self.obstacles(workload).iter().any(is_of_files)
    }

    /// All that speaks against two pods of a workload at once, what is certain first.
    pub fn obstacles<'c>(&'c self, workload: WorkloadRef<'c>) -> Vec<Obstacle<'c>> {
        let store = self.store_of(workload);
        let mut obstacles: Vec<Obstacle<'c>> = Vec::new();
        if let Some(store) = store
            && let Data::Shared { volume, .. } = store.data
        {
            let why = format!("the data of one {} server", store.system);
            obstacles.push(Obstacle { need: Need::Folder(store), place: volume.place.place(), why });
        }
        obstacles.extend(self.held_claims(workload).map(|held| {
            let mode = if held.by_pod { "ReadWriteOncePod" } else { "ReadWriteOnce" };
            let why = format!("claim `{}` is {mode}", held.claim.object.name());
            Obstacle { need: Need::Claim(held), place: held.volume.block.place(), why }
        }));
        obstacles.extend(self.host_port(workload).map(|port| {
            let why = format!("port {} of the host belongs to one pod", port.value);
            Obstacle { need: Need::HostPort(port), place: port.place(), why }
        }));
        obstacles.extend(self.device_of(workload).map(|device| {
            let why = match self.slicer_of(&device.value) {
                Some(_) => format!("the slices of a `{}` share its memory", device.value),
                None => format!("a `{}` belongs to one pod", device.value),
            };
            Obstacle { need: Need::Device(device), place: device.place(), why }
        }));
        let election = self.election_of(workload);
        let perhaps = |need, place, why: &str| Obstacle { need, place, why: why.to_owned() };
        let is_listed = |it: ContainerRef<'_>| it.image_name().is_some_and(|name| holds(&STATUS_LEADERS, name));
        let all_serve = || self.containers(workload).any(|it| self.is_ingress_controller(it) || is_listed(it));
        if let Some((false, place)) = election.filter(|_| !all_serve()) {
            // What answers clients may act only when it is asked, and do so several times at once.
            let is_asked = self.exposure_of(workload).is_some();
            let need = if is_asked || self.shares_work(workload) { Need::Other } else { Need::Lead };
            obstacles.push(Obstacle { need, place, why: "it elects no leader, so two of them act at once".to_owned() });
        }
        if let Some(claim) = self.loose_claim(workload) {
            let why = format!("claim `{}` is ReadWriteOnce", claim.object.name());
            obstacles.push(Obstacle { need: Need::Mode, place: claim.object.title(), why });
        }
        let written = self.written_by_unknown(workload);
        if workload.is_stateful() {
            let place = workload.object.kind.place();
            obstacles.push(if self.keeps_data(workload) || written.is_some() {
                perhaps(Need::Data, place, "each of its pods has data of its own")
            } else {
                perhaps(Need::Name, place, "each of its pods has a name of its own")
            });
        } else if let Some(store) = store {
            let why = format!("each {} server has data of its own", store.system);
            obstacles.push(Obstacle { need: Need::Data, place: store.container.title(), why });
        }
        obstacles.extend(
            self.sign_of_one(workload)
                .or_else(|| self.sign_of_sessions(workload))
                .map(|(place, why)| perhaps(Need::Other, place, why)),
        );
        if let Some(place) = self.clock_in_code(workload).filter(|_| !self.runs_several(workload)) {
            obstacles.push(perhaps(Need::Other, place, "its program may start jobs by a clock, in each of its pods"));
        }
        obstacles.extend(self.sign_of_state(workload).map(|(place, why)| perhaps(Need::State, place, why)));
        if let Some(place) = written {
            obstacles.push(perhaps(Need::Volume, place, "one pod writes to it"));
        }
        if election.is_none()
            && let Some(place) = self.stops_first(workload)
        {
            obstacles.push(perhaps(Need::Turn, place, "the old pod stops before a new one starts"));
        }
        obstacles
    }

    /// Whether each pod of a workload has its own part of the work: jobs from a queue, a shard, or calls of a webhook.
    fn shares_work(&self, workload: WorkloadRef<'_>) -> bool {
        const FLAGS: &[&str] = &["--enable-sharding", "--enable-sharding=true", "--mode=webhook"];
        self.containers(workload).any(|it| {
            let is_worker = self.worker_word(it).is_some_and(|word| !word.contains("operator"));
            is_worker || it.words().flatten().any(|word| FLAGS.contains(&word))
        })
    }

    /// A workload before this one whose server of the same system has the same data folder, by one claim.
    pub fn shares_folder_with<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<WorkloadRef<'c>> {
        let folder = |workload: WorkloadRef<'c>| {
            let store = self.store_of(workload)?;
            let Data::Shared { volume, part, below } = store.data else { return None };
            // Of several claims nobody knows here which one it is.
            let only = self.template_of(workload)?.spec.claims.len() == 1 && volume.storage == Storage::Claim;
            only.then_some((store.system, part, below))
        };
        let own = folder(workload)?;
        self.users_of_claims(workload).filter(|other| other.id < workload.id).take(MOST_USERS).find(|other| {
            let together = self.distance(other.object, workload.object) <= Distance::Folder
                && other.object.name() != workload.object.name();
            together && self.replicas_of(*other).lowest != Some(0) && folder(*other) == Some(own)
        })
    }

    /// The workloads that mount a claim of this one, itself included.
    pub(super) fn users_of_claims(&self, workload: WorkloadRef<'_>) -> impl Iterator<Item = WorkloadRef<'_>> {
        let claims = self.relations.claims.targets_of(workload.id).iter();
        claims.flat_map(|&claim| self.relations.claims.sources_of(claim)).filter_map(|&id| self.workload(id))
    }

    /// Whether the manifests allow several pods of a workload at once.
    pub(super) fn runs_several(&self, workload: WorkloadRef<'_>) -> bool {
        self.most_replicas(workload).is_some_and(|(most, _)| most > 1) || self.asks_for_several(workload)
    }

    /// Whether they ask for several, whatever an autoscaler makes of it.
    fn asks_for_several(&self, workload: WorkloadRef<'_>) -> bool {
        let replicas = self.replicas_of(workload);
        replicas.lowest.max(replicas.declared).is_some_and(|pods| pods > 1)
    }

    /// Whether nothing else answers while a pod of a workload stops: it is the only one, and the next one has to wait for
    /// its end, has other data, or took over long before.
    pub fn stands_alone(&self, workload: WorkloadRef<'_>) -> bool {
        let only = || self.is_only_pod(workload);
        let alone = |obstacle: &Obstacle<'_>| {
            !matches!(obstacle.need, Need::Volume | Need::Mode | Need::Lead | Need::State | Need::Other)
        };
        let apart = || self.stops_first(workload).is_some() || self.obstacles(workload).iter().any(alone);
        // However many pods there are to be, one server has the folder.
        let has_folder = || {
            self.replicas_of(workload).lowest.is_none()
                && self.obstacles(workload).iter().any(|obstacle| matches!(obstacle.need, Need::Folder(_)))
        };
        workload.is_replicated() && (only() && (self.stops_after_switch(workload) || apart()) || has_folder())
    }

    /// Whether a workload has one pod, which ends before the next one starts, and nothing else answers beside it.
    pub fn is_never_two(&self, workload: WorkloadRef<'_>) -> bool {
        let ends_first =
            workload.kind == WorkloadKind::Pod || workload.is_stateful() || self.stops_first(workload).is_some();
        ends_first && self.is_only_pod(workload)
    }

    /// Whether the clients of a pod that an update stops have no other one until it has ended.
    pub fn is_unserved_while_stopping(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_reached_by_node(workload) || self.stops_all_to_update(workload) || self.is_never_two(workload)
    }

    /// Whether a workload has one pod, which each update stops without waiting for the next one.
    pub fn is_away_at_updates(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_never_two(workload)
            || self.is_only_pod(workload) && self.rollouts_of(workload).any(|it| it.unavailable >= it.replicas)
    }

    /// Whether all that is behind a Service is one pod without probes and hooks: it is Ready from its start to its end.
    pub fn leads_to_one_plain_pod(&self, service: Of<'_, Service>) -> bool {
        let is_plain =
            |workload| self.containers(workload).all(|it| it.probes().next().is_none() && !self.has_hook(it));
        let mut behind = self.workloads_of_service(service);
        let Some(first) = behind.next().filter(|it| self.is_only_pod(*it) && is_plain(*it)) else { return false };
        behind.all(|it| it.is_called_as(first) && self.is_only_pod(it) && is_plain(it))
    }

    fn is_only_pod(&self, workload: WorkloadRef<'_>) -> bool {
        let pods = self.replicas_of(workload).lowest;
        let is_woken = || pods == Some(0) && self.most_replicas(workload).is_some_and(|(most, _)| most == 1);
        (pods == Some(1) || is_woken()) && !self.runs_several(workload) && !self.has_running_peer(workload)
    }

    /// Whether a workload may have one pod, which stops first: mostly as the next one needs the room that it takes.
    pub(in crate::cluster) fn may_await_its_room(&self, workload: WorkloadRef<'_>) -> bool {
        self.stops_first(workload).is_some() && self.replicas_of(workload).lowest.is_none_or(|pods| pods <= 1)
    }

    /// Whether an autoscaler lets a workload shrink to one pod, which an update stops first.
    pub fn has_gap_at_fewest(&self, workload: WorkloadRef<'_>) -> bool {
        self.stops_first(workload).is_some()
            && self.replicas_of(workload).lowest == Some(1)
            && self.runs_several(workload)
            && !self.asks_for_several(workload)
            && !self.has_running_peer(workload)
    }

    /// Where a strategy says that the old pod stops first.
    fn stops_first(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let strategy = &workload.body.strategy;
        let by_strategy = || match self.strategy_of(workload) {
            StrategyKind::Recreate => strategy.kind.place(),
            StrategyKind::Rolling if !workload.is_per_node() => {
                let surge = strategy.rolling.as_ref()?.max_surge.set()?;
                matches!(surge.value, Amount::Count(0) | Amount::Percent(0)).then(|| surge.place())
            }
            _ => None,
        };
        workload.recreated_by_spinnaker().or_else(by_strategy)
    }

    /// The file by which several pods get a slice of a device each, as far as its memory holds them.
    pub fn slicer_of(&self, device: &str) -> Option<&str> {
        self.owner.gpu_slicer.as_deref().filter(|_| device == "nvidia.com/gpu")
    }

    /// Whether a workload asks for nodes on which pods share each GPU, or for a part of one.
    /// Source: <https://cloud.google.com/kubernetes-engine/docs/how-to/timesharing-gpus>, <https://github.com/NVIDIA/k8s-device-plugin>
    pub fn asks_for_shared_gpu(&self, workload: WorkloadRef<'_>) -> bool {
        const KEYS: &[&str] = &["cloud.google.com/gke-gpu-sharing-strategy", "nvidia.com/gpu.sharing-strategy"];
        /// By which HAMi and Volcano hand out a part of its memory.
        const PARTS: &[&str] = &["nvidia.com/gpumem", "nvidia.com/gpumem-percentage", "volcano.sh/vgpu-memory"];
        self.template_of(workload).is_some_and(|PodTemplate { spec, .. }| {
            spec.node_keys().any(|key| KEYS.contains(&key.as_str()))
                || spec.node_values().any(|product| product.ends_with("-SHARED"))
                || spec.containers.iter().flat_map(|it| &it.devices).any(|it| PARTS.contains(&it.as_str()))
        })
    }

    /// Whether the pods of a workload take a device, or a part of one: these run out, too.
    pub(in crate::cluster) fn has_device(&self, workload: WorkloadRef<'_>) -> bool {
        self.containers(workload).flat_map(|it| &it.container.devices).any(|it| !is_named(&it.value, PLENTY))
    }

    /// A device that each pod of a workload takes from its node.
    fn device_of<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<&'c Spanned<String>> {
        let spec = &self.template_of(workload)?.spec;
        let mut devices = spec.containers.iter().chain(&spec.init_containers).flat_map(|container| &container.devices);
        devices.find(|device| is_scarce(&device.value)).or_else(|| spec.device_claims.first())
    }

    /// A volume that a workload's pods write to, of which nobody here knows whether several may.
    fn written_by_unknown(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let spec = &self.template_of(workload)?.spec;
        let is_read_only = |volume: &Volume| {
            let mut claims = self.claims_of(workload).filter(|(named, _)| volume.place.span.contains(named.block.span));
            claims.any(|(_, claim)| matches!(&*claim.access_modes, [only] if only.known().is_some_and(|it| it == "ReadOnlyMany")))
        };
        let other = || {
            spec.volumes.iter().find(|volume| match &volume.storage {
                Storage::HostPath(path) => !workload.is_per_node() && !is_of_system(path) && writes(spec, volume),
                // That several may mount it does not say that its files are made for several.
                Storage::Claim | Storage::Disk | Storage::Other => writes(spec, volume) && !is_read_only(volume),
                _ => false,
            })
        };
        self.unknown_claim(workload).or_else(|| other().map(|volume| volume.place.place()))
    }

    /// A claim that a workload's pods write to, and that no manifest declares: one node alone may be able to mount it.
    pub(in crate::cluster) fn unknown_claim(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let unknown = self.template_of(workload)?.spec.claims.iter().find(|claim| {
            claim.read_only.known() != Some(&true)
                && !self.claims_of(workload).any(|(known, _)| known.name == claim.name)
        });
        unknown.map(|claim| claim.block.place())
    }
}

/// Whether a pod may write to a volume where the next one does.
pub(super) fn writes(spec: &PodSpec, volume: &Volume) -> bool {
    let name = volume.name.known();
    let by = |container: &Container| {
        let mut mounts = container.mounts.iter().filter(|mount| mount.volume.as_ref() == name).peekable();
        let is_raw_device = mounts.peek().is_none() && container.volumes.iter().any(|it| Some(&it.value) == name);
        is_raw_device || mounts.any(|mount| !mount.read_only && !mount.by_pod)
    };
    !volume.is_on_every_node() && spec.containers.iter().chain(&spec.init_containers).any(by)
}

/// Devices that every pod may open, which are counted in hundreds.
const PLENTY: &[&str] = &["fuse", "kvm", "tun", "vhost", "null", "snd", "shared", "eni", "epc", "PrivateIPv4Address"];

/// The same by their makers.
/// Source: the `README.md` of kubevirt/bridge-marker, of Mellanox/k8s-rdma-shared-dev-plugin, and of `cmd/sgx_plugin` in
/// intel/intel-device-plugins-for-kubernetes.
const OF_PLENTY: &[&str] = &[".network.kubevirt.io/", "rdma/", "sgx.intel.com/"];

/// Parts of a GPU or a network card, which is there to be shared.
const SHARES: &[&str] = &["gpumem", "gpu-mem", "gpucore", "gpu-core", "vcuda", "sriov"];

/// Whether a resource is one of few on a node.
fn is_scarce(resource: &str) -> bool {
    !is_named(resource, PLENTY) && !is_named(resource, SHARES) && !OF_PLENTY.iter().any(|it| resource.contains(it))
}

fn is_named(resource: &str, words: &[&str]) -> bool {
    let name = resource.rsplit('/').next().unwrap_or(resource);
    words.iter().any(|word| name.contains(word))
}
