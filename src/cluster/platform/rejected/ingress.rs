//! What the API server refuses in an Ingress.
//! Source: kubernetes `pkg/apis/networking/validation/validation.go`, `validateHTTPIngressPath`.

use crate::cluster::{Cluster, Of, route};
use crate::model::{Object, OldPath};

impl Cluster<'_> {
    /// The Ingresses that have got the version of today and kept their paths, unless a patch may mend these.
    pub fn half_moved_ingresses(&self) -> impl Iterator<Item = (Of<'_, Object>, OldPath)> {
        self.linked(&self.spoken_of.others, route).filter_map(|Of { id, object, body }| {
            let path = body.old_path.filter(|_| object.api_version.value == "networking.k8s.io/v1")?;
            let may_change = self.is_open
                || self.above.are_there
                || self.has_kustomization_near(object)
                || self.purposes.is_called_patch(object.span);
            (!may_change && self.is_served(object)).then_some((Of { id, object, body: object }, path))
        })
    }
}
