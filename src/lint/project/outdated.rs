//! Manifests in a version of the API that is gone, where nobody names the version of Kubernetes: their cluster may be that old.

use std::cell::LazyCell;

use foldhash::{HashMap, HashSet};

use super::Found;
use crate::cluster::{Cluster, Feature};
use crate::finding::Finding;
use crate::policy::Version;
use crate::repair::Change;
use crate::source::Span;

/// From the version on that took these away, clusters that still have them are few, but there are some.
const RECENT: Version = Version::new(1, 22);

/// Says how to name an older cluster, and leaves it to a person to give a budget a version that it does not have.
pub(super) fn settle(cluster: &Cluster, findings: &mut [Found]) {
    let gone = LazyCell::new(|| {
        cluster.removed().map(|(it, since)| (it.api_version_place(), since)).collect::<HashMap<Span, Version>>()
    });
    let before_policy_v1 = LazyCell::new(|| {
        let early = gone.iter().filter(|(_, since)| !Feature::PolicyV1.is_in(**since));
        early.map(|(place, _)| cluster.folder_of_file(*place)).collect::<HashSet<_>>()
    });
    for (rule, finding) in findings {
        let folder = cluster.folder_of_file(finding.span);
        if rule.id == "pdb-rejected" && renews_budget(finding) && before_policy_v1.contains(folder) {
            let why = "; renew the manifests beside it in the same change: no cluster takes both";
            finding.help.iter_mut().for_each(|help| help.push_str(why));
            finding.repair = None;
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

fn renews_budget(finding: &Finding) -> bool {
    let mut changes = finding.repair.iter().flat_map(|repair| &repair.changes);
    changes.any(|change| matches!(change, Change::Set { value, .. } if *value == "policy/v1".into()))
}
