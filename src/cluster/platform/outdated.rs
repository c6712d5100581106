//! Objects in a version of the API that is gone: where nobody names the version of Kubernetes, their cluster may be that old.

use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use crate::cluster::{Cluster, Purpose, Unserved};
use crate::model::{Object, served};
use crate::source::Source;

/// The top folders of projects that have several objects more in such versions than in their successors.
#[derive(Clone, Default)]
pub(in crate::cluster) struct OutdatedProjects(Arc<Vec<String>>);

impl OutdatedProjects {
    pub(in crate::cluster) fn of<'f>(files: impl Iterator<Item = (&'f Source, &'f [Object])>) -> Self {
        /// One or two may have been forgotten.
        const SEVERAL: i64 = 3;
        let mut leads: HashMap<&str, i64> = HashMap::default();
        for (source, objects) in files {
            let lead: i64 = objects.iter().filter_map(is_outdated).map(|it| if it { 1 } else { -1 }).sum();
            if lead != 0 && Purpose::of(source) <= Purpose::Trial {
                *leads.entry(source.top()).or_default() += lead;
            }
        }
        Self(Arc::new(leads.into_iter().filter(|(_, lead)| *lead >= SEVERAL).map(|(top, _)| top.to_owned()).collect()))
    }
}

impl Cluster<'_> {
    /// Whether an object lies in or below a folder with such a one, or in a project that mostly has such.
    pub(super) fn is_among_outdated(&self, object: &Object) -> bool {
        let folders = self.outdated_folders.get_or_init(|| {
            let removed = self.unserved().filter(|(_, why)| matches!(why, Unserved::Removed(..)));
            removed.map(|(it, _)| self.purposes.folder(it.object.span).to_owned()).collect::<HashSet<_>>()
        });
        let is_in = |top: &String| self.location_of(object).is_none_or(|location| location.starts_with(top));
        let mut upwards = Path::new(self.purposes.folder(object.span)).ancestors().filter_map(Path::to_str);
        self.owner.outdated.0.iter().any(is_in) || upwards.any(|it| folders.contains(it))
    }
}

/// Whether an object is in a version that is gone, or in one that came with 1.19 or later; `None` where it tells nothing.
fn is_outdated(object: &Object) -> Option<bool> {
    let version = served(&object.kind)?.versions.iter().find(|it| it.name == object.api_version.value)?;
    let (first, gone) = version.minors;
    (gone.is_some() || first >= 19).then_some(gone.is_some())
}
