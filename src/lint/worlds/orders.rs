//! Which folders Flux and Argo CD are told to apply, and what is changed on the way.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};

use super::is_below;
use super::world::World;
use crate::cluster::{Purpose, is_to_fill_in};
use crate::compose::kustomize::{Order, join};
use crate::compose::roots::{self, Recipes};
use crate::lint::File;
use crate::model::{Body, Delivery, Folder, Object};
use crate::source::{SourceId, Span, folder_of, up_from};

/// Folders of what shows how to write something.
const OF_EXAMPLES: &[&str] = &["doc", "docs", "documentation", "example", "examples", "sample", "samples"];

/// Whether a file says which folder is applied, and not only how to say that.
pub(super) fn has_orders(file: &File) -> bool {
    let is_example =
        || is_of_examples(folder_of(file.source.within_project())) || Purpose::of(&file.source) == Purpose::Test;
    file.objects.iter().any(|object| delivery(object).is_some()) && !is_example()
}

/// Whether a folder, or one above it, is for what shows how to write something.
pub(super) fn is_of_examples(folder: &str) -> bool {
    folder.split('/').any(|folder| OF_EXAMPLES.contains(&folder))
}

/// What an object has applied.
pub(in crate::lint) fn delivery(object: &Object) -> Option<&Delivery> {
    if let Body::Delivery(delivery) = &object.body { Some(delivery) } else { None }
}

/// The paths that are written in a project and lead through another repository, by their places.
///
/// Nobody says which repository this is. But more paths that are found here are meant for it than for any other.
pub(super) fn foreign<'f>(files: impl Iterator<Item = &'f File> + Clone, recipes: &Recipes) -> BTreeSet<Span> {
    let mut named: HashMap<(&str, &str), BTreeSet<String>> = HashMap::default();
    for file in files.clone() {
        for object in &file.objects {
            if let Some(address) = delivery(object).and_then(|delivery| delivery.address.known()) {
                named.entry((top(file), object.name())).or_default().insert(repository_at(address));
            }
        }
    }
    let mut paths = Vec::new();
    let mut here: HashMap<(&str, String), usize> = HashMap::default();
    for file in files {
        for Folder { path, repository, .. } in folders(file) {
            let (Some(path), Some(repository)) = (path.set(), repository.known()) else { continue };
            let repository = if repository.contains(['/', ':']) {
                repository_at(repository)
            } else {
                let found = named.get(&(top(file), repository.as_str())).filter(|found| found.len() == 1);
                let Some(only) = found.and_then(BTreeSet::first) else { continue };
                only.clone()
            };
            let is_here = !is_top(&path.value) && folder(file, recipes, &path.value).is_some();
            *here.entry((top(file), repository.clone())).or_default() += usize::from(is_here);
            paths.push((top(file), repository, path.span));
        }
    }
    let mut most: HashMap<&str, usize> = HashMap::default();
    for ((top, _), count) in &here {
        let most = most.entry(top).or_default();
        *most = (*most).max(*count);
    }
    let is_foreign = |top: &str, repository: String| here.get(&(top, repository)) < most.get(top);
    paths.into_iter().filter_map(|(top, repository, path)| is_foreign(top, repository).then_some(path)).collect()
}

/// What an address has in common with others of the same repository: `git@example.com:shop/web.git` and
/// `https://example.com/shop/web` are one.
fn repository_at(address: &str) -> String {
    let address = address.trim_end_matches('/').to_ascii_lowercase();
    let parts = address.trim_end_matches(".git").split(['/', ':']).filter(|part| *part != "_git");
    let mut last: Vec<&str> = parts.rev().take(2).collect();
    last.reverse();
    last.join("/")
}

/// The folders that the orders of a file name.
pub(super) fn folders(file: &File) -> impl Iterator<Item = &Folder> {
    file.objects.iter().filter_map(delivery).flat_map(|delivery| &delivery.folders)
}

/// The folder in which a file's project begins.
pub(in crate::lint) fn top(file: &File) -> &str {
    file.source.top()
}

/// The folders in which the projects of some files begin.
pub(super) fn tops<'f>(files: impl Iterator<Item = &'f File>) -> BTreeSet<&'f str> {
    // `collect` would first sort one entry for each file, and nearly all are the same.
    let mut tops = BTreeSet::new();
    tops.extend(files.map(top));
    tops
}

/// Whether a path is that of the whole repository.
fn is_top(path: &str) -> bool {
    path.trim_matches(['.', '/']).is_empty()
}

/// The folder that a path in a file means.
fn folder(file: &File, recipes: &Recipes, path: &str) -> Option<String> {
    let folder = roots::delivered(recipes, file.source.location(), path)?;
    // Any folder would do for a path without a name in it.
    (!is_top(path) || folder == top(file)).then_some(folder)
}

/// The same where nothing is known of that folder.
pub(super) fn applied_folder(file: &File, recipes: &Recipes, path: &str) -> Option<String> {
    folder(file, recipes, path).or_else(|| join(top(file), path))
}

/// The folders that the objects of a file have applied. Nobody has applied what is in a repository that is still to be named.
fn delivered(file: &File, recipes: &Recipes, foreign: &BTreeSet<Span>) -> Vec<String> {
    let is_draft = |folder: &&Folder| folder.repository.known().is_some_and(|address| is_to_fill_in(address));
    let paths = folders(file).filter(|folder| !is_draft(folder)).filter_map(|folder| folder.path.set());
    let paths = paths.filter(|path| !foreign.contains(&path.span));
    paths.filter_map(|path| folder(file, recipes, &path.value)).collect()
}

/// A path in each folder that some paths have a say in from outside: as its order, or in a component that this adds.
pub(super) fn concerned<'f>(
    files: impl Iterator<Item = &'f File>,
    changing: &HashMap<String, Order<'_>>,
    recipes: &Recipes,
    paths: &BTreeSet<String>,
) -> Vec<String> {
    let asked = files.filter(|file| paths.contains(file.source.location()));
    let adds_any = |(folder, order): &(&String, &Order<'_>)| {
        let mut components = order.patches().filter_map(|item| join(folder, item.as_str()?));
        components.any(|component| paths.iter().any(|path| is_below(path, &component)))
    };
    asked
        .flat_map(|file| delivered(file, recipes, &BTreeSet::new()))
        .chain(changing.iter().filter(adds_any).map(|(folder, _)| folder.clone()))
        .map(|folder| format!("{folder}/kustomization.yaml"))
        .collect()
}

/// Whether a file has single files applied, whatever kustomizations beside them say.
fn only_picks(file: &File) -> bool {
    folders(file).all(|folder| folder.is_picked_from)
}

/// The folders that the objects of all files have applied. An order is none that lies where another one has a folder built,
/// if a kustomization there leaves it out, or whose folder is only named in a comment.
pub(super) fn delivered_by_all<'f>(
    files: impl Iterator<Item = &'f File>,
    recipes: &Recipes,
    foreign: &BTreeSet<Span>,
) -> Vec<String> {
    let folders = |file: &'f File| {
        (file, delivered(file, recipes, foreign), flux_folders(file, recipes, foreign).collect::<Vec<_>>())
    };
    let all: Vec<_> = files.map(folders).collect();
    let mut tellers: HashMap<&str, Vec<SourceId>> = HashMap::default();
    for (file, folders, by_flux) in all.iter().filter(|(file, ..)| !only_picks(file)) {
        for folder in folders.iter().chain(by_flux) {
            tellers.entry(folder).or_default().push(file.id);
        }
    }
    let mut parts: HashMap<&str, HashSet<&str>> = HashMap::default();
    let off = roots::switched_off(recipes);
    let mut is_in_force = |file: &'f File| {
        let location = file.source.location();
        if off.contains(folder_of(location)) && !tellers.contains_key(folder_of(location)) {
            return false;
        }
        let is_told =
            |folder: &&str| tellers.get(folder).is_some_and(|tellers| tellers.iter().any(|id| *id != file.id));
        // In a folder without a kustomization, Flux begins with those below it.
        let first = |above: &'f str| {
            let inner = up_from(folder_of(location)).take_while(|inner| *inner == above || is_below(inner, above));
            inner.filter(|inner| recipes.contains_key(*inner)).last()
        };
        let mut above = up_from(folder_of(location)).filter(is_told).peekable();
        let mut leads_here =
            |folder: &'f str| parts.entry(folder).or_insert_with(|| roots::parts(recipes, folder)).contains(location);
        above.peek().is_none() || above.any(|above| first(above).is_none_or(&mut leads_here))
    };
    all.iter().filter(|(file, ..)| is_in_force(file)).flat_map(|(_, folders, _)| folders).cloned().collect()
}

/// The folders that the objects of something built have applied.
pub(super) fn delivered_by_built(world: &World, recipes: &Recipes) -> Vec<String> {
    let Some(here) = &world.folder else { return Vec::new() };
    let paths = folders(&world.file).filter_map(|folder| folder.path.set()).filter(|path| !is_top(&path.value));
    paths.filter_map(|path| roots::delivered(recipes, &format!("{here}/"), &path.value)).collect()
}

/// The folders that Flux applies.
pub(super) fn by_flux<'f>(
    files: impl Iterator<Item = &'f File>,
    recipes: &Recipes,
    foreign: &BTreeSet<Span>,
) -> BTreeSet<String> {
    files.flat_map(|file| flux_folders(file, recipes, foreign)).collect()
}

/// Whether Flux may apply any folder: it is told of the top, or of a path with a variable.
pub(super) fn may_flux_apply_any<'f>(files: impl Iterator<Item = &'f File>, foreign: &BTreeSet<Span>) -> bool {
    let is_open = |it: &Folder| it.path.set().is_none_or(|path| is_top(&path.value) && !foreign.contains(&path.span));
    files.flat_map(told_to_flux).any(is_open)
}

fn told_to_flux(file: &File) -> impl Iterator<Item = &Folder> {
    let objects = file.objects.iter().filter(|object| object.group() == "kustomize.toolkit.fluxcd.io");
    objects.filter_map(delivery).flat_map(|delivery| &delivery.folders)
}

/// The folders that the objects of one file have Flux apply.
fn flux_folders(file: &File, recipes: &Recipes, foreign: &BTreeSet<Span>) -> impl Iterator<Item = String> {
    let paths = told_to_flux(file).filter_map(|it| it.path.set());
    let paths = paths.filter(|path| !is_top(&path.value) && !foreign.contains(&path.span));
    paths.filter_map(|path| applied_folder(file, recipes, &path.value))
}

/// The orders that change what they apply, by its folder. `delivered` has each folder as often as somebody applies it.
pub(super) fn changing<'f>(
    files: impl Iterator<Item = &'f File>,
    recipes: &Recipes,
    delivered: &[String],
    foreign: &BTreeSet<Span>,
) -> HashMap<String, Order<'f>> {
    let mut orders: HashMap<String, Vec<Order<'f>>> = HashMap::default();
    let changes = |file: &&File| file.objects.iter().filter_map(delivery).any(|delivery| delivery.changes);
    for file in files.filter(changes) {
        let all = Order::all(file.id, file.whole_text().unwrap_or("")).into_iter();
        for order in all.filter(|order| !order.path_place().is_some_and(|place| foreign.contains(&place))) {
            if let Some(folder) = folder(file, recipes, order.path()) {
                orders.entry(folder).or_default().push(order);
            }
        }
    }
    let is_all = |folder: &String, orders: &[Order<'_>]| {
        delivered.iter().filter(|other| *other == folder).count() <= orders.len()
    };
    let known = orders.into_iter().filter(|(folder, orders)| is_all(folder, orders));
    known.filter_map(|(folder, orders)| Some((folder, Order::of_several(&orders)?))).collect()
}

#[cfg(test)]
mod tests {
    use super::repository_at;

    #[test]
    fn a_repository_is_one_however_its_address_is_written() {
        for address in
            ["git@example.com:shop/web.git", "ssh://git@example.com:22/shop/web", "https://Example.com/Shop/web/"]
        {
            assert_eq!(repository_at(address), "shop/web", "{address}");
        }
        let [https, ssh] = ["https://dev.azure.com/org/shop/_git/web", "git@ssh.dev.azure.com:v3/org/shop/web"];
        assert_eq!(repository_at(https), repository_at(ssh));
    }
}
