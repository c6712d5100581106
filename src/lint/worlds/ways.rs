//! In which ways a folder is built: as it is, or once for each order that changes it on the way.

use std::collections::BTreeSet;

use foldhash::HashMap;

use super::is_below;
use super::leftover::up_from;
use super::orders::{delivery, folder, foreign, in_force, is_top, top};
use super::paths::folder_of;
use crate::cluster::is_kustomization;
use crate::compose::kustomize::{Order, join};
use crate::compose::roots::Recipes;
use crate::lint::File;
use crate::source::{SourceId, Span};

/// One build of a folder.
#[derive(Clone, Default)]
pub(super) struct Way<'f> {
    /// What is changed on the way.
    pub(super) order: Option<Order<'f>>,
    /// Who it is for, where the folder's name does not tell that.
    pub(super) by: Option<By>,
}

/// The order that a build is called after.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct By {
    /// Where it names the folder.
    pub(super) place: Span,
    /// The path of its file; with its own name behind `#`, where others are in that file.
    pub(super) name: String,
    /// The folder, and then that path: either may say what the build is for.
    pub(super) location: String,
}

/// The ways of the folders that are not just built as they are. `in_force` are those of the files with orders that somebody
/// applies, `delivered` has each folder as often as somebody applies it, and `plain` are those without a kustomization.
pub(super) fn all<'f>(
    files: impl Iterator<Item = &'f File>,
    in_force: &[&File],
    recipes: &Recipes,
    delivered: &[String],
    plain: &HashMap<String, SourceId>,
    foreign: &BTreeSet<Span>,
) -> HashMap<String, Vec<Way<'f>>> {
    let mut orders: HashMap<String, Vec<Order<'f>>> = HashMap::default();
    for file in files {
        for order in changing(file).filter(|order| !is_foreign(order, foreign)) {
            if let Some(folder) = folder(file, recipes, order.path()) {
                orders.entry(folder).or_default().push(order);
            }
        }
    }
    let mut tellers: HashMap<String, Vec<By>> = HashMap::default();
    if orders.values().flatten().any(Order::changes_objects) {
        for (folder, by) in in_force.iter().flat_map(|file| told_by(file, recipes, foreign)) {
            tellers.entry(folder).or_default().push(by);
        }
    }
    let ways = |(folder, orders): (String, Vec<Order<'f>>)| {
        let times = delivered.iter().filter(|other| **other == folder).count();
        let own = |by: By| {
            let order = orders.iter().find(|order| order.path_place() == Some(by.place)).cloned();
            Way { order, by: Some(by) }
        };
        let mut ways: Vec<Way<'f>> = tellers.remove(&folder).into_iter().flatten().map(own).collect();
        let differ = times > 1 && ways.iter().any(|way| way.order.as_ref().is_some_and(Order::changes_objects));
        let is_plain = plain.contains_key(&folder);
        if !differ && !is_plain {
            ways = vec![Way { order: Order::of_several(&orders).filter(|_| times <= orders.len()), by: None }];
        } else if times > ways.len() && !is_plain {
            // A set of applications leads there, too.
            ways.push(Way::default());
        }
        (folder, ways)
    };
    orders.into_iter().map(ways).collect()
}

/// The orders in a file, if any of them changes what it applies.
fn changing(file: &File) -> impl Iterator<Item = Order<'_>> {
    let changes = file.objects.iter().filter_map(delivery).any(|delivery| delivery.changes);
    file.whole_text().filter(|_| changes).into_iter().flat_map(|text| Order::all(file.id, text))
}

fn is_foreign(order: &Order<'_>, foreign: &BTreeSet<Span>) -> bool {
    order.path_place().is_some_and(|place| foreign.contains(&place))
}

/// The folders that a file has built, each with its order.
fn told_by(file: &File, recipes: &Recipes, foreign: &BTreeSet<Span>) -> Vec<(String, By)> {
    let orders = file.objects.iter().filter_map(|object| Some((object, delivery(object)?)));
    let paths: Vec<_> = orders.flat_map(|(object, it)| it.folders.iter().map(move |it| (object, &it.path))).collect();
    let told = paths.iter().filter_map(|(object, path)| {
        let path = path.set().filter(|path| !foreign.contains(&path.span))?;
        let folder = folder(file, recipes, &path.value)?;
        let own = if paths.len() > 1 { format!("#{}", object.name()) } else { String::new() };
        let inside = folder.strip_prefix(top(file)).unwrap_or(&folder);
        let location = format!("{inside}/{}", file.source.within_project());
        Some((folder, By { place: path.span, name: format!("{}{own}", file.source.path), location }))
    });
    told.collect()
}

/// A folder without a kustomization, for which Flux writes one to change its objects.
pub(super) struct Plain<'f> {
    pub(super) folder: String,
    /// The first order that does.
    pub(super) order: Order<'f>,
    /// What that kustomization names: its files, and the first folders below it that have one of their own.
    pub(super) resources: Vec<String>,
}

/// Those among some files.
/// Source: fluxcd/pkg `kustomize/kustomize_generator.go`, `scanManifests`.
pub(super) fn plain<'f>(
    files: &(impl Iterator<Item = &'f File> + Clone),
    told: impl Iterator<Item = &'f File> + Clone,
    recipes: &Recipes,
) -> Vec<Plain<'f>> {
    let mut found = ordered_without(told.clone(), |folder| recipes.contains_key(folder));
    if found.is_empty() {
        return Vec::new();
    }
    let foreign = foreign(told.clone(), recipes);
    let in_force = in_force(told, recipes, &foreign);
    let counts = |order: &Order<'_>| !is_foreign(order, &foreign) && in_force.iter().any(|it| it.id == order.source());
    // For another kustomization it stays a folder without one.
    let is_named = |folder: &str| recipes.values().flat_map(|recipe| &recipe.names).any(|(path, _)| path == folder);
    found.retain(|(folder, order)| counts(order) && !is_named(folder));
    found.sort_by(|(one, _), (other, _)| one.cmp(other));
    found.dedup_by(|(later, _), (first, _)| later == first);
    let with_resources = |(folder, order): (String, Order<'f>)| {
        let mut resources = BTreeSet::new();
        for location in files.clone().map(|file| file.source.location()).filter(|it| is_below(it, &folder)) {
            let above = up_from(folder_of(location)).take_while(|above| *above != folder);
            match above.filter(|above| recipes.contains_key(*above)).last() {
                Some(inner) => resources.insert(inner),
                // One that is still to be rendered, or cannot be read.
                None if is_kustomization(location) => return None,
                None => matches!(location.rsplit('.').next(), Some("yaml" | "yml")) && resources.insert(location),
            };
        }
        let resources: Vec<String> =
            resources.iter().filter_map(|path| Some(format!(".{}", path.get(folder.len()..)?))).collect();
        (!resources.is_empty()).then_some(Plain { folder, order, resources })
    };
    found.into_iter().filter_map(with_resources).collect()
}

/// The folders whose objects Flux is told to change, but for those that have a kustomization.
fn ordered_without<'f>(
    files: impl Iterator<Item = &'f File>,
    has_kustomization: impl Fn(&str) -> bool,
) -> Vec<(String, Order<'f>)> {
    let mut found = Vec::new();
    for file in files {
        let plain = |path: &str| join(top(file), path).filter(|folder| !is_top(path) && !has_kustomization(folder));
        let orders = file.objects.iter().filter_map(delivery).filter(|it| it.changes && it.sync.is_none());
        if orders.flat_map(|it| &it.folders).any(|it| it.path.known().is_some_and(|path| plain(path).is_some())) {
            let orders = changing(file).filter(|order| order.is_of_flux && order.changes_objects());
            found.extend(orders.filter_map(|order| Some((plain(order.path())?, order))));
        }
    }
    found
}

/// The folders of which something is built although no kustomization names their files: it takes all of their text.
#[cfg(feature = "cli")]
pub(crate) fn built_without_kustomization(files: &[File]) -> Vec<String> {
    let folders = std::cell::LazyCell::new(|| -> foldhash::HashSet<&str> {
        files.iter().map(|file| file.source.location()).filter(|it| is_kustomization(it)).map(folder_of).collect()
    });
    let found = ordered_without(files.iter().filter(|file| super::orders::has_orders(file)), |it| folders.contains(it));
    found.into_iter().map(|(folder, _)| folder).collect()
}
