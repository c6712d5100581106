//! What CloudNativePG does at a drain: a standby takes over, and until then a budget keeps the primary.

use crate::cluster::{Cluster, Of, Reach};
use crate::model::{Body, Postgres, names_file_system};

/// Parts of the names of storage classes whose disks any node can attach.
const ON_NETWORK: &[&str] = &["ceph", "cinder", "ebs", "gp2", "gp3", "managed", "rbd", "rwo"];
/// Those of classes whose disks belong to one node.
const ON_NODE: &[&str] = &["hostpath", "local", "lvm", "topolvm", "zfs"];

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

    /// Whether something says that the node of a database is ever drained: its volume is on the network, or it is for
    /// production and not on the node's own disk. Many run on the only node that there is.
    pub fn expects_drains(&self, database: Of<'_, Postgres>) -> bool {
        let class = database.storage_class.known().map_or("", String::as_str);
        let is_among = |words: &[&str]| class.split(['-', '.']).any(|part| words.contains(&part));
        !is_among(ON_NODE)
            && self.reach_of(Some(class)) != Reach::Node
            && (names_file_system(class) || is_among(ON_NETWORK) || self.is_of_production(database.object))
    }
}
