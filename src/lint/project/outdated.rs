//! Manifests in a version of the API that is gone, where nobody names the version of Kubernetes: their cluster may be that old.

use std::cell::LazyCell;

use foldhash::{HashMap, HashSet};

use super::silence::config_of;
use super::{Found, Group};
use crate::cluster::{Cluster, Feature, Purpose, Unserved};
use crate::finding::Finding;
use crate::lint::File;
use crate::lint::worlds::paths::up_from;
use crate::model::{Object, served};
use crate::policy::Version;
use crate::repair::{Change, Value};
use crate::report::Diagnostic;
use crate::source::Span;

/// From the version on that took these away, clusters that still have them are few, but there are some.
const RECENT: Version = Version::new(1, 22);

const NEEDS_NEW_CLUSTER: &str =
    "; that takes Kubernetes 1.30, and other manifests here are for an older one: name yours by `--kubernetes-version`";

/// Says how to name an older cluster, and leaves it to a person to give the pods in and below such a folder the kubelet's
/// own `sleep`, for which that cluster would refuse them, or a budget a version that it does not have.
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
    let before_policy_v1 = LazyCell::new(|| {
        let early = gone.iter().filter(|(_, since)| !Feature::PolicyV1.is_in(**since));
        early.map(|(place, _)| cluster.folder_of_file(*place)).collect::<HashSet<_>>()
    });
    for (rule, finding) in findings {
        let folder = cluster.folder_of_file(finding.span);
        if adds_sleep(finding) && is_applied_with_one(folder) {
            withhold(finding, NEEDS_NEW_CLUSTER);
        }
        if rule.id == "pdb-rejected" && renews_budget(finding) && before_policy_v1.contains(folder) {
            withhold(finding, "; renew the manifests beside it in the same change: no cluster takes both");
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

/// The same for the `sleep` anywhere in a project that has several objects more in such versions than in their successors.
pub(super) fn settle_projects(diagnostics: &mut [Diagnostic], files: &[Option<&File>], groups: &[Group]) {
    /// One or two may have been forgotten.
    const SEVERAL: i64 = 3;
    let leads = LazyCell::new(|| {
        let mut leads: HashMap<&str, i64> = HashMap::default();
        for file in files.iter().flatten() {
            let lead: i64 = file.objects.iter().filter_map(is_outdated).map(|it| if it { 1 } else { -1 }).sum();
            if lead != 0 && Purpose::of(&file.source) <= Purpose::Trial {
                *leads.entry(file.source.top()).or_default() += lead;
            }
        }
        leads
    });
    for Diagnostic { finding, .. } in diagnostics.iter_mut().filter(|it| adds_sleep(&it.finding)) {
        let id = finding.span.source;
        let Some(file) = files.get(id.0 as usize).copied().flatten() else { continue };
        let is_open = config_of(groups, id).is_some_and(|config| !config.names_version);
        if is_open && leads.get(file.source.top()).is_some_and(|lead| *lead >= SEVERAL) {
            withhold(finding, NEEDS_NEW_CLUSTER);
        }
    }
}

/// Whether an object is in a version that is gone, or in one that came with 1.19 or later; `None` where it tells nothing.
fn is_outdated(object: &Object) -> Option<bool> {
    let version = served(&object.kind)?.versions.iter().find(|it| it.name == object.api_version.value)?;
    let (first, gone) = version.minors;
    (gone.is_some() || first >= 19).then_some(gone.is_some())
}

fn withhold(finding: &mut Finding, why: &str) {
    finding.repair = None;
    finding.help.iter_mut().for_each(|help| help.push_str(why));
}

fn changes(finding: &Finding) -> impl Iterator<Item = &Change> {
    finding.repair.iter().flat_map(|repair| &repair.changes)
}

fn renews_budget(finding: &Finding) -> bool {
    changes(finding).any(|change| matches!(change, Change::Set { value, .. } if *value == "policy/v1".into()))
}

fn adds_sleep(finding: &Finding) -> bool {
    fn has_it(value: &Value) -> bool {
        matches!(value, Value::Map(entries) if entries.iter().any(|(key, value)| key == "sleep" || has_it(value)))
    }
    changes(finding).any(|change| match change {
        Change::Set { value, .. } => has_it(value),
        Change::Replace { key, .. } => key == "sleep",
        _ => false,
    })
}
