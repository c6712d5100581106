//! What keeps a new pod from running beside an old one.

use super::rollout::DEFAULT_PROGRESS_DEADLINE;
use super::twice::{MOST_USERS, is_of_system};
use crate::cluster::platform::stores::Data;
use crate::cluster::relations::select::{Match, matches};
use crate::cluster::{
    Cluster, ContainerRef, Feature, Need, Obstacle, Of, Reach, RolloutNumbers, StrategyKind, WorkloadRef,
};
use crate::model::{
    Amount, Claim, Field, Mount, PersistentVolumeClaim, Selector, Spanned, Storage, Term, Volume, WorkloadKind,
};
use crate::source::Span;

pub(in crate::cluster) const HOSTNAME: &str = "kubernetes.io/hostname";
/// A claim that not every pod of a workload can have at once.
#[derive(Copy, Clone)]
pub struct HeldClaim<'c> {
    /// The volume of the template.
    pub volume: &'c Claim,
    /// The claim.
    pub claim: Of<'c, PersistentVolumeClaim>,
    /// ReadWriteOncePod: it belongs to one pod, not to one node.
    pub by_pod: bool,
}

/// How far apart pods have to be.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topology {
    /// On different nodes.
    Node,
    /// In different zones.
    Zone,
    /// In different regions.
    Region,
}

impl Cluster<'_> {
    /// What a rolling update may do at each number of pods that the manifests name: the fewest, and the written one.
    pub fn rollouts_of<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = RolloutNumbers> + 'c {
        let replicas = self.replicas_of(workload);
        // Under an autoscaler, the default of an omitted `spec.replicas` never holds.
        let scales = [replicas.lowest, replicas.declared.filter(|_| !workload.replicas.is_absent())];
        let scales = scales.into_iter().flatten().filter(|count| *count >= 1);
        scales.filter_map(move |count| self.rollout_at(workload, count))
    }

    /// Whether each update of a workload stops several pods at once, and leaves none.
    pub fn stops_all_to_update(&self, workload: WorkloadRef<'_>) -> bool {
        let replicas = self.replicas_of(workload);
        let mut rollouts = self.rollouts_of(workload).peekable();
        let pods = replicas.declared.max(replicas.lowest);
        if self.strategy_of(workload) == StrategyKind::Recreate {
            return pods.max(self.most_replicas(workload).map(|(most, _)| most)) > Some(1);
        }
        pods > Some(1) && rollouts.peek().is_some() && rollouts.all(|numbers| numbers.available() == 0)
    }

    /// A rolling update that leaves some pods, but fewer than half of them; of a DaemonSet, on fewer than half of the nodes
    /// however many there are. With the amount that says so.
    pub fn majority_down<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<(&'c Spanned<Amount>, RolloutNumbers)> {
        let amount = workload.body.strategy.rolling.as_ref()?.max_unavailable.set()?;
        if self.strategy_refusal(workload).is_some() {
            return None;
        }
        if workload.is_per_node() {
            // A number may be few of the nodes, a percentage of 100 nodes is a percentage of any.
            let of_many = matches!(amount.value, Amount::Percent(_)).then(|| self.rollout_at(workload, 100))??;
            return is_majority(&of_many).then_some((amount, of_many));
        }
        let numbers = self.rollouts_of(workload).find(is_majority)?;
        Some((amount, numbers))
    }

    /// The storage class by which a StatefulSet's own claims are folders of one node each.
    pub fn node_local_claims<'c>(&self, workload: WorkloadRef<'c>) -> Option<&'c Spanned<String>> {
        let classes = workload.body.claim_classes.iter().filter_map(|class| class.set());
        classes.into_iter().find(|class| self.reach_of(Some(&class.value)) == Reach::Node)
    }

    /// Where a workload says that each of its pods has its data on its node: by such a class, or by a `hostPath`.
    pub fn data_on_nodes(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        if workload.claim_templates > 0 {
            return self.node_local_claims(workload).map(Spanned::place);
        }
        self.store_of(workload).filter(|store| matches!(store.data, Data::Own) && !store.expendable)?;
        let spec = &self.template_of(workload).filter(|template| template.spec.claims.is_empty())?.spec;
        let is_of_node = |it: &&Volume| matches!(&it.storage, Storage::HostPath(path) if !is_of_system(path));
        spec.volumes.iter().find(is_of_node).map(|volume| volume.place.place())
    }

    /// Whether a workload's volumes only hold what is elsewhere, too: in a bucket, behind a cache, or with the servers that a Sentinel watches.
    /// Source: <https://thanos.io/tip/thanos/storage.md/>, <https://grafana.com/docs/loki/latest/get-started/deployment-modes/>
    pub fn keeps_only_copies(&self, workload: WorkloadRef<'_>) -> bool {
        const OF_LOKI: &[&str] = &["-target=backend", "-target=index-gateway", "-target=read"];
        let has_bucket = |word: &str| word.starts_with("--objstore.config") || OF_LOKI.contains(&word);
        let says = |it: ContainerRef<'_>, so: &dyn Fn(&str) -> bool| it.words().flatten().any(so);
        // A Redis that may drop any key.
        let is_cache = |word: &str| word.contains("allkeys-");
        let mut own = self.containers(workload).flat_map(ContainerRef::mounts_of_own_claims).peekable();
        let is_for_cache = |path: &str| path.split('/').any(|it| [".cache", "buildkit", "cache"].contains(&it));
        let is_fetched = |mount: &Mount| {
            let starters = self.template_of(workload).into_iter().flat_map(|it| &it.spec.init_containers);
            let mut fillers = starters.filter(|it| it.mounts.iter().any(|own| own.volume == mount.volume));
            mount.path.ends_with("/models")
                && fillers.any(|it| it.words().flatten().any(|word| word.contains("download")))
        };
        own.peek().is_some() && own.all(|mount| is_for_cache(&mount.path) || is_fetched(mount))
            || self.containers(workload).any(|it| says(it, &has_bucket))
            || self.main_container(workload).is_some_and(|it| says(it, &is_cache))
            || self.containers(workload).next().is_some() && self.containers(workload).all(|it| it.is_sentinel())
    }

    /// Whether a rolling update of a DaemonSet runs a second pod on a node.
    pub fn surges_on_nodes(&self, workload: WorkloadRef<'_>) -> bool {
        workload.is_per_node() && self.rollout_at(workload, 1).is_some_and(|numbers| numbers.surge > 0)
    }

    /// The claims of a workload that only one pod, or the pods of one node, may write.
    pub(in crate::cluster) fn held_claims<'c>(
        &'c self,
        workload: WorkloadRef<'c>,
    ) -> impl Iterator<Item = HeldClaim<'c>> {
        // A claim per pod replaces a volume of its name, which may be any where that is not known.
        let by_pod = workload.claim_names.iter().any(|name| name.known().is_none());
        let claims = self.claims_of(workload).filter(move |_| !by_pod);
        claims.filter_map(|(volume, claim)| {
            let modes = &claim.access_modes;
            let all = |modes_of_one: &[&str]| {
                !modes.is_empty()
                    && modes.iter().all(|mode| mode.known().is_some_and(|mode| modes_of_one.contains(&mode.as_str())))
            };
            // The scheduler keeps to one pod as soon as the mode is among several, and for readers, too.
            let by_pod = all(&["ReadWriteOncePod"]);
            let by_node = volume.read_only.known() != Some(&true)
                && all(&["ReadWriteOnce", "ReadWriteOncePod"])
                && !self.is_node_local(claim)
                && !self.is_of_network(claim);
            (by_pod || by_node).then_some(HeldClaim { volume, claim, by_pod })
        })
    }

    /// A claim for one node that may not keep a second pod from the volume: all are on the node, it is a network's, or it is only
    /// read. Kubernetes attaches it to one node even then, if it is attached at all.
    /// Source: kubernetes `pkg/volume/util/util.go`, `IsMultiAttachAllowed`.
    pub(in crate::cluster) fn loose_claim<'c>(
        &'c self,
        workload: WorkloadRef<'c>,
    ) -> Option<Of<'c, PersistentVolumeClaim>> {
        if workload.is_stateful() && workload.claim_templates > 0 {
            return None;
        }
        let found = self.claims_of(workload).find(|(volume, claim)| {
            let is_reached = self.is_node_local(*claim) || self.is_of_network(*claim);
            let once = |mode: &Field<String>| mode.known().is_some_and(|mode| mode == "ReadWriteOnce");
            !claim.access_modes.is_empty()
                && claim.access_modes.iter().all(once)
                && if volume.read_only.known() == Some(&true) { !is_reached } else { is_reached }
        });
        found.map(|(_, claim)| claim)
    }

    /// A port of the host that a workload's pods take: `hostPort`, or any declared port on the host's network.
    /// Source: kubernetes `pkg/apis/core/v1/defaults.go`, `defaultHostNetworkPorts`.
    pub(in crate::cluster) fn host_port<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<&'c Spanned<i64>> {
        let host_network = self.template_of(workload)?.spec.host_network.known() == Some(&true);
        // The scheduler counts those of native sidecars as well.
        let containers = self.containers(workload).chain(self.native_sidecars(workload));
        containers.flat_map(|container| &container.container.ports).find_map(|port| {
            let number = if host_network && port.host_port.is_absent() { &port.port } else { &port.host_port };
            number.set().filter(|number| number.value > 0)
        })
    }

    /// Where they take one whose number is only known later.
    pub(in crate::cluster) fn open_host_port(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let containers = self.containers(workload).chain(self.native_sidecars(workload));
        containers.flat_map(|it| &it.container.ports).find(|port| port.host_port.is_unknown())?.host_port.place()
    }

    /// Whether they may be reached at the address of their node: on its network, or by a port of it.
    pub(in crate::cluster) fn listens_on_node(&self, workload: WorkloadRef<'_>) -> bool {
        self.template_of(workload).is_some_and(|it| it.spec.host_network.or(false) != Some(false))
            || self.host_port(workload).is_some()
            || self.open_host_port(workload).is_some()
    }

    /// Whether a workload's owner counts on a node for a pod more.
    pub fn expects_spare_node(&self, workload: WorkloadRef<'_>) -> bool {
        self.gets_new_nodes(workload) || self.has_room_to_grow(workload)
    }

    /// Whether a node is made for a pod of a workload that finds none: it asks for those of Karpenter, EKS Auto Mode or a
    /// compute class of GKE's, for a GPU that Karpenter's have, or for one of GKE's with more time for its update than usual.
    fn gets_new_nodes(&self, workload: WorkloadRef<'_>) -> bool {
        let is_patient = workload.progress_deadline_seconds.known() > Some(&DEFAULT_PROGRESS_DEADLINE);
        self.template_of(workload).is_some_and(|template| {
            let mut devices = template.spec.containers.iter().flat_map(|container| &container.devices);
            template
                .spec
                .node_keys()
                .any(|key| key.starts_with("karpenter.") || key == "cloud.google.com/compute-class")
                || template.spec.node_selector.value("eks.amazonaws.com/compute-type") == Some("auto")
                || is_patient && template.spec.node_keys().any(|key| key == "cloud.google.com/gke-accelerator")
                || self.owner.has_gpu_pool && devices.any(|device| device.value.ends_with("/gpu"))
        })
    }

    /// Whether its owner counts on room for a pod more than a workload has at its fewest: an autoscaler may more than double them.
    fn has_room_to_grow(&self, workload: WorkloadRef<'_>) -> bool {
        /// The maximum that `helm create` writes.
        const UNCHOSEN: i64 = 100;
        let doubles = |(least, most): (i64, i64)| most > least.max(1).saturating_mul(2) && most != UNCHOSEN;
        self.autoscalers_of(workload).filter_map(|it| it.minimum().zip(it.max.known().copied())).any(doubles)
            && !self.is_kept_on_one_node(workload)
    }

    /// Whether all pods of a workload run on one node: by its name, or because they have to be together.
    pub fn is_kept_on_one_node(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(template) = self.template_of(workload) else { return false };
        // The only pod of another workload, with which they share a claim.
        let hosts = || {
            self.users_of_claims(workload)
                .take(MOST_USERS)
                .filter(|it| self.fixed_replicas(*it) == Some(1))
                .filter_map(|it| self.template_of(it))
        };
        // Any node of such a workload would do.
        let scattered = || {
            let others = self.scattered().filter(|it| it.id != workload.id);
            others.filter(|it| self.are_neighbours(it.object, workload.object)).filter_map(|it| self.template_of(it))
        };
        let together = |term: &Term| {
            term.topology_key.known().is_some_and(|key| key == HOSTNAME)
                && !self.is_by_revision(workload, term)
                && term.selector.as_ref().is_some_and(|selector| {
                    hosts().chain([template]).any(|pod| matches(selector, &pod.labels) == Match::Yes)
                        && !scattered().any(|pod| matches(selector, &pod.labels) == Match::Yes)
                })
        };
        self.pin_of(workload).is_some() || template.spec.affinity.with_required.iter().any(together)
    }

    fn scattered(&self) -> impl Iterator<Item = WorkloadRef<'_>> {
        let is_so =
            |it: &WorkloadRef<'_>| it.is_per_node() || self.keeps_apart(*it).is_some() && self.runs_several(*it);
        let all =
            || self.all.workloads.iter().filter_map(|&id| self.workload(id)).filter(is_so).map(|it| it.id).collect();
        self.scattered.get_or_init(all).iter().filter_map(|&id| self.workload(id))
    }

    /// Whether its pods run on one node for a reason: they are kept there, or share a volume that one node can mount.
    pub fn has_to_share_a_node(&self, workload: WorkloadRef<'_>) -> bool {
        let is_claim = |obstacle: &Obstacle<'_>| matches!(obstacle.need, Need::Claim(_));
        let own = workload.is_stateful() && workload.claim_templates > 0;
        self.is_kept_on_one_node(workload)
            || self.obstacles(workload).iter().any(is_claim)
            || !own && self.claims_of(workload).any(|(_, claim)| self.is_node_local(claim))
    }

    /// The label that tells the pods of one revision of a workload from those of another, if an affinity term can ask for
    /// it. Source: kubernetes `pkg/apis/apps/types.go`, argo-rollouts `pkg/apis/rollouts/v1alpha1/types.go`.
    pub fn revision_key(&self, workload: WorkloadRef<'_>) -> Option<&'static str> {
        self.has(Feature::AffinityMatchLabelKeys).then_some(match workload.kind {
            WorkloadKind::Rollout => "rollouts-pod-template-hash",
            WorkloadKind::CloneSet | WorkloadKind::DaemonSet => "controller-revision-hash",
            WorkloadKind::DeploymentConfig => "deployment",
            _ => "pod-template-hash",
        })
    }

    /// How far apart pods of a workload have to be from one another, old ones from new ones included, and the term that
    /// says so.
    pub fn keeps_apart<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<(Topology, &'c Term)> {
        self.widest_against_itself(workload, &self.template_of(workload)?.spec.affinity.anti_required)
    }

    /// Whether a new pod of a workload goes to another node than the old one, if there is any.
    pub fn avoids_itself(&self, workload: WorkloadRef<'_>) -> bool {
        let preferred =
            || self.widest_against_itself(workload, &self.template_of(workload)?.spec.affinity.anti_preferred);
        self.keeps_apart(workload).or_else(preferred).is_some()
    }

    /// Whether no two pods of a workload are ever on one node: by a port, or by whatever label of nodes keeps them apart.
    pub(in crate::cluster) fn takes_node_alone(&self, workload: WorkloadRef<'_>) -> bool {
        let mut terms = self.template_of(workload).into_iter().flat_map(|it| &it.spec.affinity.anti_required);
        terms.any(|term| self.is_against_itself(workload, term)) || self.host_port(workload).is_some()
    }

    /// Whether a new pod can only start when the old one has ended: it has to have that one's node, or its volume, and cannot
    /// be beside it.
    pub fn starts_after_old_pod(&self, workload: WorkloadRef<'_>) -> bool {
        self.takes_node_alone(workload)
            && (self.pin_of(workload).is_some() || self.held_claims(workload).next().is_some())
    }

    fn widest_against_itself<'t>(&self, workload: WorkloadRef<'_>, terms: &'t [Term]) -> Option<(Topology, &'t Term)> {
        terms
            .iter()
            .filter(|term| self.is_against_itself(workload, term))
            .filter_map(|term| Some((topology(term.topology_key.known()?)?, term)))
            .max_by_key(|(topology, _)| *topology)
    }

    /// Whether a term only counts the pods of a pod's own revision.
    fn is_by_revision(&self, workload: WorkloadRef<'_>, term: &Term) -> bool {
        let Some(revision) = self.revision_key(workload) else { return false };
        let tells = |key: &String| key == revision || workload.is_per_node() && key == "pod-template-generation";
        term.match_label_keys.iter().any(tells)
    }

    /// Whether a term only counts the pods of one version of a workload, by a label that a release changes.
    pub fn is_by_version(&self, workload: WorkloadRef<'_>, term: &Term) -> bool {
        let has = |key: &&str| self.template_of(workload).is_some_and(|it| it.labels.get(key).is_some());
        let own = term.match_label_keys.iter().map(String::as_str).filter(has);
        // A plain `version` in a selector is mostly `v1` for good.
        let asked = term.selector.iter().flat_map(Selector::keys).filter(|key| key.contains('/'));
        let is_fixed = |key: &str| workload.selector.as_ref().is_some_and(|it| it.keys().any(|own| own == key));
        let is_tag = |key: &str| {
            let value = self
                .template_of(workload)
                .and_then(|it| it.labels.value(key))
                .filter(|it| it.len() > "v10".len() && it.contains(char::is_numeric));
            value.is_some()
                && self.containers(workload).any(|it| it.parsed_image().is_some_and(|image| image.tag == value))
        };
        let is_version = |key: &&str| key.rsplit('/').next() == Some("version");
        let tagged = own.clone().chain(term.selector.iter().flat_map(Selector::keys)).filter(|key| is_tag(key));
        own.chain(asked).filter(is_version).chain(tagged).any(|key| !is_fixed(key))
    }

    fn is_against_itself(&self, workload: WorkloadRef<'_>, term: &Term) -> bool {
        let Some(template) = self.template_of(workload) else { return false };
        let revision = self.revision_key(workload);
        // Keys that the pods do not have are ignored.
        let others_only =
            revision.is_some() && term.mismatch_label_keys.iter().any(|key| template.labels.get(key).is_some());
        !self.is_by_revision(workload, term)
            && !others_only
            && self.looks_at_own_namespace(term, workload) == Match::Yes
            && term.selector.as_ref().is_some_and(|selector| matches(selector, &template.labels) == Match::Yes)
    }

    /// Whether a term counts pods of the workload's own namespace, as it does unless it names or selects others.
    /// Source: kubernetes `pkg/scheduler/framework/types.go`, `AffinityTerm.Matches`.
    pub(super) fn looks_at_own_namespace(&self, term: &Term, workload: WorkloadRef<'_>) -> Match {
        match (workload.object.namespace(), &term.namespace_selector) {
            _ if !term.other_namespaces => Match::Yes,
            (None, _) => Match::Unknown,
            (Some(own), _) if term.namespaces.iter().any(|name| name == own) => Match::Yes,
            (Some(own), Some(selector)) => matches(selector, &self.labels_of_namespace(own, workload.object)),
            (Some(_), None) => Match::No,
        }
    }

    /// Whether new pods of a workload may have to keep off the nodes of its old ones, though no term is certain to say so.
    pub(in crate::cluster) fn may_shun_old_pods(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(template) = self.template_of(workload) else { return false };
        let is_open = |term: &Term| {
            self.looks_at_own_namespace(term, workload) == Match::Unknown
                && term.selector.as_ref().is_some_and(|selector| matches(selector, &template.labels) != Match::No)
        };
        workload.strategy.shuns_old_pods || template.spec.affinity.anti_required.iter().any(is_open)
    }
}

fn is_majority(numbers: &RolloutNumbers) -> bool {
    numbers.available() > 0 && numbers.unavailable * 2 > numbers.replicas
}

fn topology(key: &str) -> Option<Topology> {
    match key {
        HOSTNAME => Some(Topology::Node),
        "topology.kubernetes.io/zone" | "failure-domain.beta.kubernetes.io/zone" => Some(Topology::Zone),
        "topology.kubernetes.io/region" | "failure-domain.beta.kubernetes.io/region" => Some(Topology::Region),
        _ => None,
    }
}
