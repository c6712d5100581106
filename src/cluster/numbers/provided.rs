//! The storage that a whole project provides. It is mostly applied apart from the claims, and perhaps to another cluster.

use foldhash::HashMap;

use super::moving::reach_by;
use crate::cluster::{Cluster, HeldClaim, Of, Purpose, Reach, WorkloadRef};
use crate::model::{Body, Field, Object, PersistentVolumeClaim, PodTemplate, never_attaches};
use crate::source::Source;

const IS_DEFAULT: &[&str] =
    &["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"];

/// Words in the paths of a project whose k3s has other storage than its own, or is only one of its clusters.
const BESIDE_K3S: &[&str] = &["aks", "ceph", "csi", "eks", "gke", "linstor", "longhorn", "openebs", "piraeus"];

/// What a project says about the volumes that claims get.
#[derive(Default)]
pub(in crate::cluster) struct Provided {
    supplies: HashMap<(By, String), Supply>,
    /// How many claims ask for each class.
    asked: HashMap<String, usize>,
    /// Whether the path of a manifest speaks of k3s.
    names_k3s: bool,
    /// Whether one speaks of other storage, or of a cloud's cluster.
    names_others: bool,
}

/// By whose name a claim comes to a volume.
#[derive(Copy, Clone, PartialEq, Eq, Hash)]
enum By {
    /// That of a PersistentVolume.
    Volume,
    /// Its own behind its namespace, in a `claimRef`.
    Claim,
    /// That of a class of PersistentVolumes.
    Stock,
    /// That of a StorageClass.
    Class,
    /// By none.
    Default,
}

/// All that is provided by one name.
#[derive(Copy, Clone, Default)]
struct Supply {
    count: usize,
    /// Whether some of it is a disk that moves from node to node.
    moves: bool,
    /// Whether some of it is a folder of a node.
    of_node: bool,
}

impl Provided {
    /// As the objects that a project uses say, and the paths of its files.
    pub(in crate::cluster) fn of<'p>(
        objects: impl Iterator<Item = &'p Object>,
        mut files: impl Iterator<Item = &'p Source> + Clone,
    ) -> Self {
        let mut words = files.clone().flat_map(|file| file.within_project().split(['/', '-', '_', '.']));
        let names_k3s = files.any(|it| it.within_project().contains("k3s") && Purpose::of(it) == Purpose::Use);
        let mut provided =
            Self { names_k3s, names_others: words.any(|it| BESIDE_K3S.contains(&it)), ..Self::default() };
        objects.for_each(|it| provided.learn(it));
        provided
    }

    fn learn(&mut self, object: &Object) {
        let text = |field: &Field<String>| field.known().cloned().unwrap_or_default();
        let (of_node, of_network, names) = match &object.body {
            Body::StorageClass(body) => {
                let maker = text(&body.provisioner);
                let is_default = IS_DEFAULT.iter().any(|key| object.metadata.annotations.value(key) == Some("true"));
                let names =
                    [Some((By::Class, object.name().to_owned())), is_default.then(|| (By::Default, String::new()))];
                (reach_by(&maker) == Some(Reach::Node), never_attaches(&maker), names)
            }
            Body::Volume(body) => {
                let other = match &body.kept_for {
                    Some((claim, namespace)) => {
                        (By::Claim, format!("{}/{claim}", namespace.as_deref().unwrap_or("default")))
                    }
                    None => (By::Stock, text(&body.storage_class)),
                };
                (body.of_node, body.of_network, [Some((By::Volume, object.name().to_owned())), Some(other)])
            }
            Body::Claim(body) => {
                *self.asked.entry(text(&body.storage_class)).or_default() += 1;
                return;
            }
            _ => return,
        };
        for name in names.into_iter().flatten() {
            let supply = self.supplies.entry(name).or_default();
            supply.count += 1;
            supply.moves |= !of_node && !of_network;
            supply.of_node |= of_node;
        }
    }

    fn get(&self, by: By, name: &str) -> Option<Supply> {
        self.supplies.get(&(by, name.to_owned())).copied()
    }

    /// What a claim most likely gets.
    fn supply_of(&self, claim: Of<'_, PersistentVolumeClaim>) -> Option<Supply> {
        if !claim.volume.is_absent() {
            return self.get(By::Volume, claim.volume.known()?);
        }
        let name = format!("{}/{}", claim.object.namespace().unwrap_or("default"), claim.object.name());
        self.get(By::Claim, &name).or_else(|| match claim.storage_class.known() {
            Some(class) => {
                let is_enough = |stock: &Supply| Some(&stock.count) >= self.asked.get(class);
                self.get(By::Stock, class).filter(is_enough).or_else(|| self.get(By::Class, class))
            }
            None => self.get(By::Default, "").filter(|_| claim.storage_class.is_absent()),
        })
    }
}

impl Cluster<'_> {
    /// Why a pod on another node may not wait for a claim after all, as the end of a sentence.
    /// Source: kubernetes `pkg/kubelet/volumemanager/populator`, `processPodVolumes`; <https://docs.k3s.io/storage>
    pub fn doubt_about(&self, workload: WorkloadRef<'_>, held: HeldClaim<'_>) -> Option<&'static str> {
        const OF_A_NODE: &[&str] = &["hostpath", "local", "localpv", "lvm"];
        const OF_NETWORKS: &[&str] = &["ceph", "drbd", "iscsi", "linstor", "longhorn", "piraeus", "rbd"];
        if held.by_pod {
            return None;
        }
        if !self.mounts(workload, held) {
            return Some("but only once a container mounts it");
        }
        let (claim, provided) = (held.claim, &self.owner.provided);
        let is_called_local = |class: &String| {
            let has = |words: &[&str]| class.split('-').any(|word| words.contains(&word));
            self.provisioner_of(class).is_none() && has(OF_A_NODE) && !has(OF_NETWORKS)
        };
        match provided.supply_of(claim) {
            Some(supply) => (!supply.moves)
                .then_some("unless it gets the storage that this project defines for it, which need not move"),
            None if claim.storage_class.known().is_some_and(is_called_local) => {
                Some("unless its class is a disk of one node, which keeps all pods there")
            }
            None => (claim.storage_class.is_absent() && claim.volume.is_absent() && self.is_on_plain_k3s(workload))
                .then_some("unless it gets `local-path`, the default of k3s, which keeps all pods on one node"),
        }
    }

    /// Whether the project of a workload sets up k3s, by manifests or by a script, and no other storage.
    fn is_on_plain_k3s(&self, workload: WorkloadRef<'_>) -> bool {
        let provided = &self.owner.provided;
        !provided.names_others && (provided.names_k3s || self.has_installer_of_k3s(workload.object, BESIDE_K3S))
    }

    /// Whether something in the project may give a claim a folder of a node.
    pub(in crate::cluster) fn may_be_node_local(&self, claim: Of<'_, PersistentVolumeClaim>) -> bool {
        let provided = &self.owner.provided;
        let stock = || provided.get(By::Stock, claim.storage_class.known().map_or("", String::as_str));
        provided.supply_of(claim).or_else(stock).is_some_and(|supply| supply.of_node)
    }

    /// The same for the claims that each pod of a StatefulSet has for itself.
    pub(in crate::cluster) fn may_get_folders_of_nodes(&self, workload: WorkloadRef<'_>) -> bool {
        let provided = &self.owner.provided;
        workload.claim_classes.iter().any(|class| {
            let supply = match class.known() {
                Some(class) => provided.get(By::Stock, class).or_else(|| provided.get(By::Class, class)),
                None => provided.get(By::Default, "").filter(|_| class.is_absent()),
            };
            supply.map_or_else(|| class.is_absent() && self.is_on_plain_k3s(workload), |supply| supply.of_node)
        })
    }

    /// Whether the project has fewer volumes for the claims of a StatefulSet than so many pods need, and nothing that makes more.
    pub fn lacks_volumes_for(&self, workload: WorkloadRef<'_>, pods: i64) -> bool {
        let provided = &self.owner.provided;
        workload.claim_classes.iter().filter_map(Field::known).any(|class| {
            provided
                .get(By::Stock, class)
                .is_some_and(|stock| i64::try_from(stock.count).is_ok_and(|count| count < pods))
                && provided.get(By::Class, class).is_none_or(|maker| maker.of_node)
        })
    }

    /// Whether a container of a workload may use a claim that is among its volumes.
    fn mounts(&self, workload: WorkloadRef<'_>, held: HeldClaim<'_>) -> bool {
        let Some(PodTemplate { spec, .. }) = self.template_of(workload) else { return true };
        let volume = spec.volumes.iter().find(|volume| volume.place.span.contains(held.volume.block.span));
        let mut used = spec.containers.iter().chain(&spec.init_containers).flat_map(|it| &it.volumes);
        volume.and_then(|volume| volume.name.known()).is_none_or(|name| used.any(|it| it.value == *name))
    }
}
