//! The storage classes of a whole project. They are mostly applied apart from the claims, and perhaps to another cluster.

use std::collections::BTreeMap;

use super::moving::reach_by;
use crate::cluster::{Cluster, HeldClaim, Purpose, Reach, WorkloadRef};
use crate::model::{Body, Object, PodTemplate, never_attaches};

const IS_DEFAULT: &str = "storageclass.kubernetes.io/is-default-class";

/// What is installed in k3s to take the place of its own class.
const OTHER_STORAGE: &[&str] = &["ceph", "csi", "linstor", "longhorn", "openebs", "piraeus"];

/// Clusters beside which k3s is only one of several.
const CLOUDS: &[&str] = &["aks", "eks", "gke"];

/// What a project says about storage classes.
#[derive(Clone, Default)]
pub(in crate::cluster) struct Classes {
    /// Whether the volumes of each never have to move to another node; without a name: of those that are the default.
    stay: BTreeMap<Option<String>, bool>,
    /// Whether it sets up k3s, and no other storage.
    is_plain_k3s: bool,
}

impl Cluster<'_> {
    /// Learns them from the objects of a project, and from the paths of its files.
    pub(crate) fn know_classes<'p>(
        &mut self,
        objects: impl Iterator<Item = &'p Object>,
        mut paths: impl Iterator<Item = &'p str> + Clone,
    ) {
        let mut stay = BTreeMap::new();
        for object in objects {
            let Body::StorageClass(class) = &object.body else { continue };
            if self.purposes.of_file(object.span) != Purpose::Use {
                continue;
            }
            let stays =
                class.provisioner.known().is_some_and(|it| reach_by(it) == Some(Reach::Node) || never_attaches(it));
            let default = (object.metadata.annotations.value(IS_DEFAULT) == Some("true")).then_some(None);
            for name in default.into_iter().chain([Some(object.name().to_owned())]) {
                *stay.entry(name).or_insert(true) &= stays;
            }
        }
        let has = |path: &str, words: &[&str]| path.split(['/', '-', '_', '.']).any(|word| words.contains(&word));
        let is_plain_k3s = paths.clone().any(|path| path.contains("k3s"))
            && !paths.any(|path| has(path, OTHER_STORAGE) || has(path, CLOUDS));
        self.owner.classes = Classes { stay, is_plain_k3s };
    }

    /// Why a pod on another node may not wait for a claim after all, as the end of a sentence.
    /// Source: kubernetes `pkg/kubelet/volumemanager/populator`, `processPodVolumes`; <https://docs.k3s.io/storage>
    pub fn doubt_about(&self, workload: WorkloadRef<'_>, held: HeldClaim<'_>) -> Option<&'static str> {
        if held.by_pod {
            return None;
        }
        if !self.mounts(workload, held) {
            return Some("but only once a container mounts it");
        }
        let (claim, classes) = (held.claim, &self.owner.classes);
        if claim.storage_class.is_unknown() || !claim.volume.is_absent() {
            return None;
        }
        match classes.stay.get(&claim.class().map(str::to_owned)) {
            Some(stays) => {
                stays.then_some("unless it gets the StorageClass of this project, whose volumes need not move")
            }
            None => (classes.is_plain_k3s && claim.class().is_none())
                .then_some("unless it gets `local-path`, the default of k3s, which keeps all pods on one node"),
        }
    }

    /// Whether a container of a workload may use a claim that is among its volumes.
    fn mounts(&self, workload: WorkloadRef<'_>, held: HeldClaim<'_>) -> bool {
        let Some(PodTemplate { spec, .. }) = self.template_of(workload) else { return true };
        let volume = spec.volumes.iter().find(|volume| volume.place.span.contains(held.volume.block.span));
        let mut used = spec.containers.iter().chain(&spec.init_containers).flat_map(|it| &it.volumes);
        volume.and_then(|volume| volume.name.known()).is_none_or(|name| used.any(|it| it.value == *name))
    }
}
