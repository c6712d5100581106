//! Releases that ask a registry for a chart whose source is in their own repository.
//!
//! A name alone says little: many have a `redis` of their own, and install somebody else's.

use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::given::{Given, Rendered};
use super::layout::{Layout, Recipe};
use crate::cluster::Purpose;
use crate::compose::helm::{Package, Release, Start};
use crate::lint::File;
use crate::source::Source;

/// How many charts of a project have to be ordered from a registry, for that to count as its own.
const SEVERAL: usize = 3;

/// A name within a project, which is known by its top folder.
type InProject<'f, Name> = (&'f str, Name);

/// The folders and versions of charts, by their names.
type Charts<'f> = HashMap<InProject<'f, String>, (&'f str, String)>;

/// Leads such releases to the folders of their charts: only these keep their package. Drops those that only a registry can
/// answer.
pub(super) fn resolve<'f>(orders: &mut [(&'f File, Vec<Release>)], files: impl Iterator<Item = &'f File>) {
    let mut asked: HashMap<InProject<'_, String>, Vec<Package>> = HashMap::default();
    for (file, releases) in &mut *orders {
        let source = file.source();
        for Release { chart, package, .. } in releases {
            let is_folder =
                || chart.start == Start::Beside && Path::new(source.location()).with_file_name(&chart.path).is_dir();
            package.take_if(|_| is_folder() || is_only_shown(source));
            if let Some(package) = package {
                asked.entry((source.top(), package.registry.clone())).or_default().push(package.clone());
            }
        }
    }
    let charts = sources(files, &asked.values().flatten().map(|it| it.name.as_str()).collect());
    let folders: HashMap<_, _> = asked.iter().map(|(key, all)| (key, as_they_are_here(all, key.0, &charts))).collect();
    for (file, releases) in orders {
        let top = file.source().top();
        let folder_of = |it: &Package| folders.get(&(top, it.registry.clone()))?.get(it.name.as_str());
        for Release { chart, package, .. } in &mut *releases {
            if let Some(folder) = package.as_ref().and_then(folder_of) {
                chart.start = Start::Top;
                folder.strip_prefix(top).unwrap_or(folder).trim_start_matches('/').clone_into(&mut chart.path);
            } else {
                *package = None;
            }
        }
        releases.retain(|release| release.chart.start != Start::Registry);
    }
}

/// The folders of those charts that all who ask one registry get as they are here. Where production has an older version,
/// staging must not speak for it.
fn as_they_are_here<'a>(asked: &'a [Package], top: &'a str, charts: &Charts<'a>) -> HashMap<&'a str, &'a str> {
    let names: HashSet<&str> = asked.iter().map(|it| it.name.as_str()).collect();
    let mut here: HashMap<&str, _> =
        names.iter().filter_map(|name| Some((*name, charts.get(&(top, (*name).to_owned()))?))).collect();
    let is_own = here.len() >= SEVERAL && here.len() * 2 > names.len();
    for Package { name, version, .. } in asked {
        let is_current = here.get(name.as_str()).is_some_and(|(_, current)| version == current);
        if !(is_current || is_own && takes_newest(version)) {
            here.remove(name.as_str());
        }
    }
    here.into_iter().map(|(name, (folder, _))| (name, *folder)).collect()
}

/// Each chart that is the only one of a wanted name, and does not just wrap its namesake.
fn sources<'f>(files: impl Iterator<Item = &'f File>, wanted: &HashSet<&str>) -> Charts<'f> {
    let mut folders: HashMap<InProject<'_, &str>, Vec<&str>> = HashMap::default();
    for source in files.map(File::source) {
        let Some(folder) = source.location().strip_suffix("/Chart.yaml") else { continue };
        if let Some(name) = folder.rsplit('/').next().filter(|name| wanted.contains(name)) {
            folders.entry((source.top(), name)).or_default().push(folder);
        }
    }
    let source = |((top, name), folders): (InProject<'f, &str>, Vec<&'f str>)| {
        let &[folder] = folders.as_slice() else { return None };
        let Recipe { name: called, version, dependencies, .. } = Recipe::read(Path::new(folder))?;
        let is_it = called == name && !version.is_empty() && dependencies.iter().all(|it| it.name != name);
        is_it.then_some(((top, called), (folder, version)))
    };
    folders.into_iter().filter_map(source).collect()
}

/// Whether nobody runs what a file orders: a published chart shows strangers how to install it.
fn is_only_shown(source: &Source) -> bool {
    let mut words = source.within_project().split(['/', '-', '_', '.']);
    Purpose::of(source) > Purpose::Trial
        || words.any(|word| ["doc", "example", "sample"].contains(&word.trim_end_matches('s')))
}

/// Whether a release gets each new version: by itself, or from who fills in the number.
fn takes_newest(version: &str) -> bool {
    ["", "*"].contains(&version) || version.starts_with('>') && !version.contains('<') || version.contains('{')
}

/// Such a release with its chart, and whether the run is about the file that orders it.
pub(super) type Packed<'l> = (&'l Arc<Layout>, Given, bool);

/// The releases of charts for which all values are known, and the others. Those are not rendered:
/// what they lack is often most of their values.
pub(super) fn known_and_open(all: Vec<Packed<'_>>) -> (Vec<Packed<'_>>, Vec<Packed<'_>>) {
    let open = all.iter().filter(|(_, given, _)| !given.lacks.is_empty());
    let open: HashSet<&Path> = open.map(|&(layout, ..)| layout.folder.as_path()).collect();
    all.into_iter().partition(|(layout, ..)| !open.contains(layout.folder.as_path()))
}

/// Notes of a chart's own values that their number of pods may be nobody's, where all of these releases may have another.
pub(super) fn leave_uncounted(all: &mut [Rendered], open: &[Packed<'_>]) {
    for (layout, given) in all.iter_mut().filter(|(_, given)| !given.is_installed && given.all_files().next().is_none())
    {
        let mut its = open.iter().filter(|(other, ..)| other.folder == layout.folder).peekable();
        given.is_uncounted |= its.peek().is_some() && its.all(|(_, release, _)| release.is_uncounted);
    }
}
