//! What Flagger makes of a workload that a `Canary` names: a copy whose pods serve, and Services for it.
//! Source: <https://docs.flagger.app/usage/how-it-works>

use crate::cluster::{Cluster, Distance};
use crate::model::Object;

/// What Flagger adds to the name and the label of the copy.
pub(in crate::cluster) const PRIMARY: &str = "-primary";

impl Cluster<'_> {
    /// Whether a `Canary` near an object is called after a workload, as it mostly is after its own.
    pub(in crate::cluster) fn has_canary(&self, from: &Object, name: &str) -> bool {
        let near = self.near(from, &self.custom_by_folder, &self.relations.custom);
        near.into_iter().filter_map(|id| self.object(id)).any(|custom| {
            custom.kind.value == "Canary"
                && custom.name().strip_suffix("-canary").unwrap_or(custom.name()) == name
                && self.distance(custom, from) <= Distance::Near
        })
    }
}
