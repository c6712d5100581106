//! What is behind a claim, as far as the PersistentVolumes among the manifests tell.

use foldhash::{HashMap, HashSet};

use crate::cluster::{Cluster, ContainerRef, Of, Reach};
use crate::model::{
    Body, Expression, Mount, Object, Operator, PersistentVolume, PersistentVolumeClaim, names_file_system,
    never_attaches,
};

/// All of these volumes.
#[derive(Default)]
pub(in crate::cluster) struct Volumes {
    /// Folders of a node.
    pub(in crate::cluster) of_nodes: Sort,
    /// Disks that a single node can reach. Other volumes of their classes may move.
    pinned: Sort,
    /// File systems of a network.
    of_network: Sort,
    /// The storage classes of all but these.
    held_classes: HashSet<String>,
}

impl Volumes {
    /// Whether a class has volumes, and all of them are file systems of a network.
    pub(super) fn are_all_of_network(&self, class: &str) -> bool {
        self.of_network.classes.contains(class) && !self.held_classes.contains(class)
    }
}

/// Those of one sort.
#[derive(Default)]
pub(in crate::cluster) struct Sort {
    pub(in crate::cluster) names: HashSet<String>,
    /// The storage classes by which claims ask for them.
    pub(in crate::cluster) classes: HashSet<String>,
    /// The namespaces of the claims that they are kept for, by the names of these.
    kept_for: HashMap<String, Vec<Option<String>>>,
}

impl Sort {
    fn add(&mut self, volume: Of<'_, PersistentVolume>) {
        self.classes.extend(volume.storage_class.known().cloned());
        self.add_without_class(volume);
    }

    fn add_without_class(&mut self, volume: Of<'_, PersistentVolume>) {
        self.names.insert(volume.object.name().to_owned());
        if let Some((name, namespace)) = volume.kept_for.clone() {
            self.kept_for.entry(name).or_default().push(namespace);
        }
    }

    /// Whether a claim names one of them, or one of them the claim.
    fn is_behind(&self, claim: Of<'_, PersistentVolumeClaim>) -> bool {
        let agrees = |its: &Option<String>| claim.object.namespace().zip(its.as_ref()).is_none_or(|(a, b)| a == b);
        match claim.volume.known() {
            Some(name) => self.names.contains(name),
            None => self.kept_for.get(claim.object.name()).is_some_and(|namespaces| namespaces.iter().any(agrees)),
        }
    }
}

impl Cluster<'_> {
    /// Whether the volume behind a claim is a folder or a disk of one node, where all pods of the claim run.
    pub(in crate::cluster) fn is_node_local(&self, claim: Of<'_, PersistentVolumeClaim>) -> bool {
        self.reach_of(claim.storage_class.known().map(String::as_str)) == Reach::Node
            || self.volumes().of_nodes.is_behind(claim)
            || self.volumes().pinned.is_behind(claim)
    }

    /// Whether the volume behind a claim is a network's file system. No node holds it, so its access mode is a word only.
    /// Source: kubernetes `pkg/volume/nfs/nfs.go`: such a volume is mounted, and never attached.
    pub(in crate::cluster) fn is_of_network(&self, claim: Of<'_, PersistentVolumeClaim>) -> bool {
        let volumes = self.volumes();
        // Nothing makes more volumes of such a class.
        let is_all_by_hand = |class: &str| ["", "manual"].contains(&class) && volumes.are_all_of_network(class);
        claim.storage_class.known().is_some_and(|class| {
            names_file_system(class)
                || claim.volume.known().is_none() && is_all_by_hand(class)
                || self.provisioner_of(class).is_some_and(|it| never_attaches(it))
        }) || volumes.of_network.is_behind(claim)
    }

    pub(in crate::cluster) fn volumes(&self) -> &Volumes {
        self.volumes.get_or_init(|| {
            let mut all = Volumes::default();
            for volume in self.linked(&self.all.others, a_volume) {
                if volume.of_node {
                    all.of_nodes.add(volume);
                } else if !volume.of_network && matches!(&*volume.node_terms, [term] if term.iter().any(names_one_node))
                {
                    all.pinned.add_without_class(volume);
                }
                if volume.of_network {
                    all.of_network.add(volume);
                } else {
                    all.held_classes.extend(volume.storage_class.known().cloned());
                }
            }
            all
        })
    }
}

impl<'c> ContainerRef<'c> {
    /// Where it has the claims of `volumeClaimTemplates`, which are no volumes of its pod.
    pub(in crate::cluster) fn mounts_of_own_claims(self) -> impl Iterator<Item = &'c Mount> {
        let pod = self.workload.body.template.as_ref().filter(|_| self.workload.claim_templates > 0);
        self.container.mounts.iter().filter(move |mount| {
            pod.is_some_and(|pod| pod.spec.volumes.iter().all(|it| it.name.known() != mount.volume.as_ref()))
        })
    }
}

fn a_volume(object: &Object) -> Option<&PersistentVolume> {
    if let Body::Volume(body) = &object.body { Some(body) } else { None }
}

/// Whether a requirement is met by a single node: by its name, or by the label that a driver such as TopoLVM has for that.
fn names_one_node(requirement: &Expression) -> bool {
    let is_key = |key: &String| matches!(key.rsplit('/').next(), Some("hostname" | "node" | "nodename"));
    let is_name = |value: &String| !matches!(value.as_str(), "" | "true");
    requirement.operator.known() == Some(&Operator::In)
        && requirement.key.known().is_some_and(is_key)
        && matches!(&*requirement.values, [only] if only.known().is_some_and(is_name))
}
