//! Manifests in a version of the API that is gone, where nobody names the version of Kubernetes: their cluster may be that old.

use std::cell::LazyCell;

use foldhash::{HashMap, HashSet};

use super::Found;
use crate::cluster::{Cluster, Unserved};
use crate::lint::worlds::paths::up_from;
use crate::policy::Version;
use crate::repair::{Change, Repair, Value};
use crate::source::Span;

/// From the version on that took these away, clusters that still have them are few, but there are some.
const RECENT: Version = Version::new(1, 22);

const NEEDS_NEW_CLUSTER: &str =
    "; that takes Kubernetes 1.30, and other manifests here are for an older one: name yours by `--kubernetes-version`";

/// Says how to name an older cluster, and leaves it to a person to give the pods in and below such a folder the kubelet's
/// own `sleep`, for which that cluster would refuse them.
pub(super) fn settle(cluster: &Cluster, findings: &mut [Found]) {
    let gone = LazyCell::new(|| {
        let removed = cluster.unserved().filter_map(|(object, why)| match why {
            Unserved::Removed(since, _) => Some((object.api_version_place(), since)),
            _ => None,
        });
        removed.collect::<HashMap<Span, Version>>()
    });
    let folders = LazyCell::new(|| gone.keys().map(|place| cluster.folder_of_file(*place)).collect::<HashSet<_>>());
    let is_applied_with_one = |folder| up_from(folder).any(|it| folders.contains(it));
    for (rule, finding) in findings {
        if finding.repair.as_ref().is_some_and(adds_sleep) && is_applied_with_one(cluster.folder_of_file(finding.span))
        {
            finding.repair = None;
            finding.help.iter_mut().for_each(|help| help.push_str(NEEDS_NEW_CLUSTER));
        }
        if rule.id == "kind-not-served"
            && let Some(since) = gone.get(&finding.span).filter(|since| **since >= RECENT)
            && let Some(help) = &mut finding.help
        {
            help.push_str(&format!(
                "; but if its cluster is older than {since}, name that by `--kubernetes-version`, or in a `lameduck.yaml` of its folder"
            ));
        }
    }
}

fn adds_sleep(repair: &Repair) -> bool {
    fn has_it(value: &Value) -> bool {
        matches!(value, Value::Map(entries) if entries.iter().any(|(key, value)| key == "sleep" || has_it(value)))
    }
    repair.changes.iter().any(|change| match change {
        Change::Set { value, .. } => has_it(value),
        Change::Replace { key, .. } => key == "sleep",
        _ => false,
    })
}
