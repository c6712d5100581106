use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for database in cluster.lone_primaries() {
        let Some(place) = database.instances.place() else { continue };
        let message = format!(
            "{} has no standby, and CloudNativePG gives its primary a budget that allows no eviction: it blocks a drain of its node",
            database.title()
        );
        let help = "set `instances: 2`, with a second node and volume; or add `enablePDB: false`, if the database may be away \
                    during a drain and its volume is not lost with the node";
        let finding = Finding::at(place, message).label("nothing can take over").help(help).about(database.subject());
        out.push(if cluster.expects_drains(database) { finding } else { finding.severity(Severity::Info) });
    }
}
