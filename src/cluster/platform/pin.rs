//! Pods that can run on one node only.

use super::alone::is_device;
use crate::cluster::numbers::surge::HOSTNAME;
use crate::cluster::numbers::twice::is_of_system;
use crate::cluster::{Cluster, Of, PolicyOf, Reach, WorkloadRef};
use crate::model::{Operator, PodSpec, Service, Storage, Term};
use crate::source::Span;

/// Where a template names the one node that its pods run on.
pub struct Pin<'c> {
    /// The place.
    pub place: Span,
    /// The node; `None`: only known later.
    pub node: Option<&'c str>,
    /// `nodeName`: the scheduler is not asked, so that not even a cordon holds.
    pub bypasses_scheduler: bool,
}

/// What may keep an evicted pod from starting again before its node is back.
pub(in crate::cluster) enum Tie {
    /// Volumes of its own on that node; `apart`: no other pod of the workload is there.
    Volumes { apart: bool },
    /// A label that somebody has given to nodes, perhaps to one only.
    Label(String),
    /// Other pods that have to be on the same node.
    Company,
}

impl Cluster<'_> {
    /// What ties the pods of a workload to where they run, although none of its manifests names a node.
    pub(in crate::cluster) fn tie_of<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Tie> {
        if self.own_volumes(workload).contains(&Reach::Node) {
            return Some(Tie::Volumes { apart: self.keeps_apart(workload).is_some() });
        }
        let spec = &self.template_of(workload)?.spec;
        // The pods of a DaemonSet are on the next node, too, unless it is for some nodes only.
        let is_on_all = |other: &WorkloadRef<'c>| {
            other.is_per_node() && self.template_of(*other).is_some_and(|it| own_label(&it.spec).is_none())
        };
        let is_everywhere = |selector| self.pods_like(workload, selector, &[]).iter().any(is_on_all);
        let ties = |term: &'c Term| {
            term.topology_key.known().is_some_and(|key| key == HOSTNAME)
                && !term.selector.as_ref().is_some_and(is_everywhere)
        };
        if spec.affinity.with_required.iter().any(ties) {
            return Some(Tie::Company);
        }
        own_label(spec).map(Tie::Label)
    }

    /// The node that all pods of a workload have to run on, by `nodeName`, `nodeSelector` or a required affinity.
    /// A virtual kubelet is no such node: it stands for a cloud's service, and nobody drains it.
    pub fn pin_of<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Pin<'c>> {
        let is_virtual = |node: &str| ["virtual-kubelet", "virtual-node"].iter().any(|start| node.starts_with(start));
        self.named_node(workload).filter(|pin| !pin.node.is_some_and(is_virtual))
    }

    /// Several terms of an affinity are alternatives.
    fn named_node<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Pin<'c>> {
        let spec = &self.template_of(workload)?.spec;
        if let Some(place) = spec.node_name.place() {
            let node = spec.node_name.known().map(String::as_str);
            return Some(Pin { place, node, bypasses_scheduler: true });
        }
        if let Some(label) = spec.node_selector.get(HOSTNAME) {
            let node = label.value.known().map(String::as_str);
            return Some(Pin { place: label.place(), node, bypasses_scheduler: false });
        }
        let [term] = spec.node_terms.as_slice() else { return None };
        term.iter().find_map(|expression| {
            let named = expression.key.known().is_some_and(|key| key == HOSTNAME || key == "metadata.name");
            match expression.values.as_slice() {
                [one] if named && expression.operator.known() == Some(&Operator::In) => Some(Pin {
                    place: expression.place.place(),
                    node: one.known().map(String::as_str),
                    bypasses_scheduler: false,
                }),
                _ => None,
            }
        })
    }

    /// What a workload needs that other nodes may lack, so that its node was chosen and not only named: a device, or a
    /// taint that it bears.
    pub fn need_of_node(&self, workload: WorkloadRef<'_>) -> Option<String> {
        let spec = &self.template_of(workload)?.spec;
        let containers = spec.containers.iter().chain(&spec.init_containers);
        let device = containers.flat_map(|container| &container.devices).next().or_else(|| spec.device_claims.first());
        let taint = || spec.tolerations.iter().map(|toleration| &toleration.key).find(|key| sets_apart(key));
        let plugged = spec.volumes.iter().find_map(|volume| match &volume.storage {
            Storage::HostPath(path) if is_device(volume) || path.starts_with("/dev/dri") => Some(path),
            _ => None,
        });
        let device = device.map(|device| &device.value).or(plugged).map(|device| format!("it needs `{device}`"));
        device.or_else(|| taint().map(|key| format!("it bears the taint `{key}`, which is for few nodes")))
    }

    /// Whether a workload has files in folders of its node, which are on no other one.
    pub fn has_files_on_node(&self, workload: WorkloadRef<'_>) -> bool {
        let volumes = self.template_of(workload).map_or_default(|template| template.spec.volumes.as_slice());
        volumes.iter().any(|volume| matches!(&volume.storage, Storage::HostPath(path) if !is_of_system(path)))
            || self.has_node_local_claim(workload)
            || self.claims_of(workload).any(|(_, claim)| self.may_be_node_local(claim))
            || self.node_local_claims(workload).is_some()
            || workload.claim_templates > 0 && !self.volumes().of_nodes.names.is_empty()
    }

    /// On what condition a workload may leave its node, where it has an address there, or a folder that may be no part of
    /// the system.
    pub fn condition_for_moving(&self, workload: WorkloadRef<'_>) -> Option<String> {
        let begins = |path: &str, folders: &[&str]| folders.iter().any(|folder| path.starts_with(folder));
        let spec = &self.template_of(workload)?.spec;
        let folder = spec.volumes.iter().find_map(|volume| match &volume.storage {
            Storage::HostPath(path) if begins(path, &["/etc/", "/usr/"]) && !volume.is_on_every_node() => Some(path),
            _ => None,
        });
        let is_only_there =
            |it: Of<'_, Service>| !it.has_balancer() && self.local_policy(it, PolicyOf::External).is_some();
        let has_address = self.listens_on_node(workload)
            || self.services_of(workload).any(|it| it.has_external_ips || is_only_there(it));
        let folder = folder.map(|path| format!("once other nodes have the same files in `{path}`"));
        folder.or_else(|| has_address.then(|| "once no client counts on the address of that node".to_owned()))
    }

    /// The claim of a workload whose volume is a folder of one node.
    pub fn has_node_local_claim(&self, workload: WorkloadRef<'_>) -> bool {
        self.claims_of(workload).any(|(_, claim)| self.is_node_local(claim))
    }
}

/// A label that pods ask of their nodes, and that somebody has given to some.
fn own_label(spec: &PodSpec) -> Option<String> {
    let selected = spec.node_selector.entries.iter().filter_map(|label| Some((&label.key, label.value.known()?)));
    // Several terms are alternatives.
    let terms = spec.node_terms.iter().filter(|_| spec.node_terms.len() == 1).flatten();
    let required = terms.filter_map(|it| match (it.operator.known()?, it.values.as_slice()) {
        (Operator::In, [value]) => it.key.known().zip(value.known()),
        _ => None,
    });
    // A group of nodes is there to have several, and to replace them.
    let is_own = |key: &str| sets_apart(key) && !key.contains("pool") && !key.contains("group");
    let (key, value) = selected.chain(required).find(|(key, _)| is_own(key))?;
    Some(format!("{key}: {value}"))
}

/// Whether a taint or a label sets nodes apart for some pods. Those of Kubernetes itself say how a node is, or that it
/// belongs to the control plane, and clouds tell by theirs which nodes may go soon.
fn sets_apart(taint: &str) -> bool {
    const OWNERS: &[&str] =
        &["kubernetes.io", "k8s.io", "karpenter.sh", "cloud.google.com", "eks.amazonaws.com", "kubernetes.azure.com"];
    let owner = taint.split_once('/').map_or("", |(owner, _)| owner);
    !matches!(taint, "" | "CriticalAddonsOnly") && !OWNERS.iter().any(|common| owner.ends_with(common))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn taints_of_some_nodes_are_told_from_those_of_any() {
        assert!(sets_apart("dedicated") && sets_apart("nvidia.com/gpu") && sets_apart("example.com/team"));
        for common in ["", "node-role.kubernetes.io/control-plane", "karpenter.sh/disrupted"] {
            assert!(!sets_apart(common), "{common}");
        }
    }
}
