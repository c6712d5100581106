//! Plugins of the pods' network.

use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::model::{Storage, Volume};

impl Cluster<'_> {
    /// Whether a workload brings a network plugin to each node, as its images or the node's folders that it mounts say:
    /// `/opt/cni/bin`, `/etc/cni/net.d`.
    pub fn is_network_plugin(&self, workload: WorkloadRef<'_>) -> bool {
        let says = |name: &str| name.split(['/', '-']).any(|word| word == "cni");
        let by_image = |container: ContainerRef<'_>| container.image_name().is_some_and(says);
        let by_folder = |volume: &Volume| matches!(&volume.storage, Storage::HostPath(path) if says(path));
        workload.is_per_node()
            && (self.containers(workload).any(by_image)
                || self.template_of(workload).is_some_and(|template| template.spec.volumes.iter().any(by_folder)))
    }
}
