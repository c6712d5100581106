//! Which files order which charts of the project.

use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;

use super::layout::Layout;
use super::registries;
use super::texts::Texts;
use crate::cli::paths::physical_file;
use crate::cluster::is_kustomization;
use crate::compose::helm::{self, Release, Start, Way};
use crate::lint::File;
use crate::source::Role;

/// The files that order charts which may be here. Each has its releases, and whether the run is about a file that has a say
/// in all of these: one that a generator reads, or one in the folder of a kustomization.
pub(super) fn all<'f>(
    layouts: &[Arc<Layout>],
    files: &(impl Iterator<Item = &'f File> + Clone),
    texts: &Texts,
) -> Vec<(&'f File, Vec<Release>, bool)> {
    let location = |file: &'f File| Path::new(file.source().location());
    let focus: HashSet<&Path> = files.clone().filter(|file| file.source().role == Role::Focus).map(location).collect();
    let readers = RefCell::new(HashSet::default());
    let of_file = |file: &'f File| {
        let read = |path: &Path| {
            readers.borrow_mut().extend(focus.contains(path).then(|| file.id()));
            Some(texts.read(path).ok()?.into_owned())
        };
        Some((file, releases(layouts, file, &read(location(file))?, files, &read)))
    };
    let mut orders: Vec<_> = files.clone().filter(|file| file.orders_charts()).filter_map(of_file).collect();
    registries::resolve(&mut orders, files.clone());
    let is_asked = |file: &'f File| {
        let folder = location(file).parent().filter(|_| is_kustomization(file.source().location()));
        readers.borrow().contains(&file.id())
            || folder.is_some_and(|folder| focus.iter().any(|it| it.starts_with(folder)))
    };
    orders.retain(|(_, releases)| !releases.is_empty());
    orders.into_iter().map(|(file, releases)| (file, releases, is_asked(file))).collect()
}

/// What a file orders. Generators look into the repository, whose top may be any folder above the file.
fn releases<'f>(
    layouts: &[Arc<Layout>],
    file: &File,
    text: &str,
    files: &(impl Iterator<Item = &'f File> + Clone),
    read: &dyn Fn(&Path) -> Option<String>,
) -> Vec<Release> {
    let location = file.source().location();
    let look = |top: Option<&Path>| {
        let inside =
            |file: &File| Some(Path::new(file.source().location()).strip_prefix(top?).ok()?.to_str()?.to_owned());
        let files: Vec<String> = if top.is_some() { files.clone().filter_map(inside).collect() } else { Vec::new() };
        let read = |path: &str| read(&top?.join(path));
        helm::releases(file.id(), location, text, &helm::Repository { files: &files, read: &read })
    };
    if !text.contains("ApplicationSet") {
        return look(None);
    }
    let may_be_here = |release: &Release| match &release.package {
        Some(package) => release.lacks.is_empty() && layouts.iter().any(|it| it.folder.ends_with(&package.name)),
        None => chart_of(layouts, file, &release.chart).is_some(),
    };
    let is_right = |found: &Vec<Release>| found.iter().any(may_be_here);
    tops(file).into_iter().map(|top| look(Some(top))).find(is_right).unwrap_or_else(|| look(None))
}

/// The folders that may be the top of the repository in which a file is, the outermost first: a folder that holds several
/// repositories has several tops.
fn tops(file: &File) -> Vec<&Path> {
    let source = file.source();
    let project = Path::new(source.top());
    let folders = Path::new(source.location()).ancestors().skip(1);
    let mut tops: Vec<&Path> = folders.take_while(|folder| folder.starts_with(project)).collect();
    tops.reverse();
    tops
}

/// The chart that a release means, and the folder from which it counts paths.
pub(super) fn chart_of<'l>(layouts: &'l [Arc<Layout>], file: &File, chart: &Way) -> Option<(&'l Arc<Layout>, PathBuf)> {
    let location = Path::new(file.source().location());
    let beside = location.parent()?;
    let layout_in = |folder: &Path| {
        let folder = physical_file(&folder.join(&chart.path));
        layouts.iter().find(|layout| layout.folder == folder)
    };
    let project = Path::new(location.to_str()?.get(..file.source().project).unwrap_or(""));
    match chart.start {
        Start::Registry => None,
        Start::Beside => Some((layout_in(beside)?, project.to_owned())),
        _ => tops(file).into_iter().find_map(|top| Some((layout_in(top)?, top.to_owned()))),
    }
}
