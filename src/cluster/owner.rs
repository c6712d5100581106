//! What all files of a project tell together, and what therefore holds in each thing that is built from some of them.

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::HashMap;

use super::numbers::provided::Provided;
use super::platform::installed::Installed;
use super::platform::load_balancer::GoogleGateways;
use super::platform::mesh::MeshDefault;
use super::platform::outdated::OutdatedProjects;
use super::platform::rescalers::Rescaler;
use super::platform::runtime;
use super::relations::demand::{Care, Demand, Tellers, is_reached_at_home};
use super::relations::draft::{has_real_address, images_to_fill_in};
use super::relations::priority::Priorities;
use super::relations::quotas::Quotas;
use super::relations::strangers::{Stranger, Strangers};
use super::{Cluster, Purpose, Purposes, relations};
use crate::join::Join;
use crate::model::{ArgoSync, Body, Object};
use crate::source::Source;

/// What is known of a project's owner and his clusters.
#[derive(Clone, Default)]
pub(super) struct Owner {
    /// What the project's owner asks for.
    pub(super) demand: Demand,
    /// The same where a patch or a value brings a real address.
    demand_in_public: Demand,
    /// What he does for most of its workloads.
    pub(super) care: Care,
    /// The project's images that somebody has yet to say the address of.
    pub(super) images_to_fill_in: BTreeSet<String>,
    /// The project's Gateways that are load balancers of Google's.
    pub(super) google_gateways: GoogleGateways,
    /// Whether something says that its nodes run CRI-O, and not containerd.
    pub(super) has_cri_o: bool,
    /// The file by which the project's GPUs are cut into slices.
    pub(super) gpu_slicer: Option<String>,
    /// Whether Karpenter makes nodes with GPUs for it.
    pub(super) has_gpu_pool: bool,
    /// Whether all NodePools of Karpenter have a deadline for drains, if there are any.
    pub(super) drains_end: Option<bool>,
    /// The file with a policy that makes budgets in the cluster.
    pub(super) budget_maker: Option<String>,
    /// The same for one that gives pods a hook.
    pub(super) hook_maker: Option<String>,
    /// Whether EKS Auto Mode alone makes its load balancers, where anything tells.
    pub(super) is_auto_mode: Option<bool>,
    /// How the proxies of its Istio stop; of several, the soonest.
    pub(super) mesh: Option<MeshDefault>,
    /// The versions of what it installs.
    pub(super) installed: Installed,
    /// Which of the projects mostly have objects in versions of the API that are gone.
    pub(super) outdated: OutdatedProjects,
    /// The top folders of those that describe a cluster without `preStop.sleep`.
    pub(super) with_old_cluster: Vec<String>,
    /// What other programs are told about replicas.
    pub(super) rescalers: Arc<Vec<Rescaler>>,
    /// What the project's PriorityClasses say.
    pub(super) priorities: Priorities,
    /// Its storage classes and volumes.
    pub(super) provided: Arc<Provided>,
    pub(super) with_quota: Quotas,
    /// The pods of its operators and Jobs.
    pub(super) strangers: Strangers,
    /// The same while files tell of them.
    pub(super) heard_of: Vec<Arc<Stranger>>,
    /// Whether it has policies that admit traffic by labels.
    pub(super) has_network_policies: bool,
    /// Whether Flux applies the project's manifests.
    pub(super) is_for_flux: bool,
    /// Whether it is only known to apply other folders: an order in the cluster may name this one.
    pub(super) is_beside_flux: bool,
    /// Whether it fills in variables in some of them.
    pub(super) has_flux_variables: bool,
    /// How Argo CD is told to apply the folders of the project.
    pub(super) syncs: Vec<ArgoSync>,
    /// Whether a chart makes further applications, which apply on the server.
    pub(super) may_sync_on_server: bool,
}

impl Cluster<'_> {
    /// Learns from all that is written in a project, and from the names of what Helm installs, what its owner asks for.
    pub(crate) fn know_owner<'p>(
        &mut self,
        files: impl Iterator<Item = (&'p Source, &'p [Object])> + Clone,
        releases: impl Iterator<Item = &'p str>,
        join: Join<'_>,
    ) {
        self.owner.outdated = OutdatedProjects::of(files.clone());
        let tellers = Tellers::by(files.clone().flat_map(|(_, objects)| objects));
        let others = || tellers.others.iter().copied();
        self.owner.is_for_flux = others().any(|object| object.group() == "kustomize.toolkit.fluxcd.io");
        self.owner.has_flux_variables =
            others().any(|it| matches!(&it.body, Body::Delivery(order) if order.substitutes));
        self.owner.syncs =
            relations::server_side::syncs(others().filter(|it| self.purposes.of_file(it.span) < Purpose::Aside));
        self.owner.priorities = Priorities::of(others());
        let used = others().filter(|it| self.purposes.of_file(it.span) == Purpose::Use);
        self.owner.provided = Arc::new(Provided::of(used, files.map(|(source, _)| source)));
        let namespaces = namespaces_by_folder(others(), &self.purposes);
        let namespace_at = |place| namespaces.get(self.purposes.folder(place)).copied();
        self.owner.with_quota = Quotas::of(&tellers.others, &self.purposes, namespace_at);
        self.owner.strangers = Strangers::of(&std::mem::take(&mut self.owner.heard_of), namespace_at);
        self.owner.google_gateways = GoogleGateways::of(others());
        self.owner.has_cri_o = tellers.workloads.iter().chain(&tellers.ways_in).any(|it| runtime::is_for_cri_o(it));
        self.owner.images_to_fill_in = images_to_fill_in(others());
        self.owner.care = Care::of(tellers.workloads.iter().copied().chain(others()));
        (self.owner.demand, self.owner.demand_in_public) = Demand::of(&tellers, releases, &self.purposes, join);
    }

    /// Whether the project's owner hardly ever asks for availability.
    pub fn has_modest_owner(&self) -> bool {
        self.owner.demand != Demand::AsWritten
    }

    /// Whether the project has policies that admit traffic by labels.
    pub fn has_network_policies(&self) -> bool {
        self.owner.has_network_policies
    }

    /// Whether Flux applies the project's manifests.
    pub fn is_for_flux(&self) -> bool {
        self.owner.is_for_flux
    }

    /// Whether Flux or Argo CD does.
    pub(crate) fn is_delivered(&self) -> bool {
        self.owner.is_for_flux || !self.owner.syncs.is_empty()
    }

    /// Says that somebody else applies this part of the project.
    pub(crate) fn leave_out_flux(&mut self) {
        self.owner.is_beside_flux = std::mem::take(&mut self.owner.is_for_flux);
    }

    /// Takes over what is known about the owner, where these objects are a part of a project.
    pub(crate) fn share_owner(&mut self, project: &Cluster<'_>) {
        let all = project.owner.clone();
        let demand = if self.objects().any(has_real_address) { all.demand_in_public } else { all.demand };
        self.owner = Owner {
            demand: if is_reached_at_home(self.objects()) { Demand::AtHome } else { demand },
            care: Care::of(self.objects()).within(all.care),
            priorities: Priorities::of(self.objects()).within(all.priorities),
            ..all
        };
        self.purposes.belong_to(&project.purposes);
    }
}

/// The namespaces that kustomizations give to all, by their folders.
fn namespaces_by_folder<'o: 'p, 'p>(
    objects: impl Iterator<Item = &'o Object>,
    purposes: &'p Purposes,
) -> HashMap<&'p str, &'p str> {
    let given = objects.filter_map(|object| match &object.body {
        Body::Kustomization(body) => Some((purposes.folder(object.span), body.namespace.known()?.as_str())),
        _ => None,
    });
    given.collect()
}
