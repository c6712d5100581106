//! Whether there may be no room for the one pod more that an update starts.

use crate::cluster::relations::select::{Match, matches};
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::PodTemplate;

impl Cluster<'_> {
    /// Whether something may be in the way of one pod more than a workload has.
    pub fn may_lack_room(&self, workload: WorkloadRef<'_>) -> bool {
        // A placeholder may come to the network of the node, or to the pods' own label in an anti-affinity.
        let is_open = |template: &PodTemplate| {
            let spec = &template.spec;
            let mut selectors = spec.affinity.anti_required.iter().filter_map(|term| term.selector.as_ref());
            spec.host_network.is_unknown()
                || selectors.any(|selector| matches(selector, &template.labels) == Match::Unknown)
        };
        self.has_device(workload)
            || self.may_need_turns(workload)
            || self.is_under_quota(workload)
            || self.may_find_no_node(workload)
            || self.counts_on_domains(workload)
            || self.template_of(workload).is_some_and(is_open)
    }

    /// The same, or the new pod may not be where an old one is.
    pub fn may_not_surge(&self, workload: WorkloadRef<'_>) -> bool {
        self.may_lack_room(workload)
            || self.keeps_apart(workload).is_some()
            || self.files_of_agent(workload).is_some()
            || self.listens_on_node(workload)
    }

    /// Whether no node may take a pod beside those that a workload has.
    pub(in crate::cluster) fn may_find_no_node(&self, workload: WorkloadRef<'_>) -> bool {
        self.may_fill_its_node(workload)
            || self.may_shun_old_pods(workload)
            || self.competes_for_nodes(workload)
            || self.counts_closed_domains(workload)
            // A tainted node counts with none, so that no other one takes a second pod.
            || self.constraints_over_drained_nodes(workload).next().is_some()
    }

    /// Whether one pod takes so much memory or so many cores that a node may have no room for another, or is the only one on
    /// nodes that are called after it, and so are as large as it needs.
    fn may_fill_its_node(&self, workload: WorkloadRef<'_>) -> bool {
        // Several pods may be one on each node. Half of a usual one is 2 cores, or 8 GiB; a DaemonSet has to fit the smallest.
        let is_alone = self.may_be_one_pod(workload) || self.replicas_of(workload).lowest == Some(1);
        // Nodes that are reserved for some pods are hardly larger than these need.
        let has_reserved_nodes = self.template_of(workload).is_some_and(|PodTemplate { spec, .. }| {
            spec.node_values().any(|pool| spec.tolerations.iter().any(|it| it.value == *pool))
        });
        let (cores, gibibytes): (i64, i64) = if is_alone && !has_reserved_nodes {
            (16, 16)
        } else if workload.is_per_node() {
            (1, 4)
        } else {
            (2, 8)
        };
        let has_own_nodes = || {
            let mut pools = self.template_of(workload).into_iter().flat_map(|it| it.spec.node_values());
            let is_called_so = |pool: &String| format!("{}-", workload.object.name()).starts_with(&format!("{pool}-"));
            pools.any(is_called_so) && self.may_be_one_pod(workload)
        };
        let mut requests = self.containers(workload).flat_map(|container| &container.container.requests);
        requests.any(|request| match &*request.resource {
            "cpu" => request.thousandths >= cores * 1000,
            "memory" => request.thousandths >= (gibibytes << 30) * 1000 || has_own_nodes(),
            // A node sets aside as many as its pods need.
            other => other.starts_with("hugepages-") && request.thousandths > 0,
        }) || self.containers(workload).any(|it| it.has_unknown_resources) && has_own_nodes()
    }
}
