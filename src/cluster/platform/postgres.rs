//! What CloudNativePG does at a drain: a standby takes over, and until then a budget keeps the primary.

use crate::cluster::{Cluster, Of};
use crate::model::{Body, Postgres};

impl Cluster<'_> {
    /// The databases to speak of whose primary is kept for good, since nothing can take over.
    pub fn lone_primaries(&self) -> impl Iterator<Item = Of<'_, Postgres>> {
        let all = self.linked(&self.spoken_of.others, |object| match &object.body {
            Body::Postgres(body) => Some(body),
            _ => None,
        });
        // Overlays that cannot be built may change the number.
        all.filter(|it| it.guards_primary && it.instances.known() == Some(&1) && !self.above.are_there)
    }
}
