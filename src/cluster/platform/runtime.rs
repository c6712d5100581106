//! Which runtime the nodes of a project have. It decides what becomes of the `VOLUME` of an image.

use crate::cluster::Cluster;
use crate::model::{Body, Object};

impl Cluster<'_> {
    /// Whether the project is for a platform with CRI-O, which makes no volume for a folder that an image declares.
    /// Source: cri-o `docs/crio.conf.5.md`, `image_volumes`.
    pub fn may_run_on_cri_o(&self) -> bool {
        self.owner.has_cri_o
    }
}

/// Whether an object is one for OpenShift, or for Oracle's OKE by its load balancer or its registry.
pub(in crate::cluster) fn is_for_cri_o(object: &Object) -> bool {
    const OF_ORACLE: [&str; 3] =
        ["oci-network-load-balancer.oraclecloud.com/", "oci.oraclecloud.com/", "service.beta.kubernetes.io/oci-"];
    match &object.body {
        _ if object.group().ends_with(".openshift.io") => true,
        Body::Workload(workload) => {
            let containers = workload.template.iter().flat_map(|template| &template.spec.containers);
            containers.filter_map(|it| it.image()).any(|image| image.contains(".ocir.io/"))
        }
        _ => {
            object.metadata.annotations.entries.iter().any(|it| OF_ORACLE.iter().any(|start| it.key.starts_with(start)))
        }
    }
}
