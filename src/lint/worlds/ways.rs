//! In which ways a folder is built: as it is, or once for each order that changes it on the way.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};

use super::orders::{delivery, folder, top};
use super::paths::folder_of;
use crate::cluster::is_kustomization;
use crate::compose::kustomize::Order;
use crate::compose::roots::{self, Recipes};
use crate::lint::File;
use crate::source::Span;

/// For how many orders a folder is built, at most: each build costs as much as the first.
const MOST: usize = 20;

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

/// The ways of the folders that are not just built as they are. `told` are those of the files that have orders, `in_force`
/// those of them that somebody applies, and `delivered` has each folder as often as somebody applies it.
pub(super) fn all<'f>(
    files: &[&File],
    told: impl Iterator<Item = &'f File>,
    in_force: &[&File],
    recipes: &Recipes,
    delivered: &[String],
    foreign: &BTreeSet<Span>,
) -> HashMap<String, Vec<Way<'f>>> {
    let mut orders: HashMap<String, Vec<Order<'f>>> = HashMap::default();
    for file in told {
        for order in changing(file).filter(|order| !is_foreign(order, foreign)) {
            if let Some(folder) = folder(file, recipes, order.path()) {
                orders.entry(folder).or_default().push(order);
            }
        }
    }
    let mut tellers: HashMap<String, Vec<By>> = HashMap::default();
    if orders.values().flatten().any(Order::changes_objects) {
        let patched = patched(files, recipes);
        let (changed, as_written): (Vec<&File>, Vec<&File>) =
            in_force.iter().partition(|file| patched.contains(file.source.location()));
        for (folder, by) in as_written.iter().flat_map(|file| told_by(file, recipes, foreign)) {
            tellers.entry(folder).or_default().push(by);
        }
        for (folder, _) in changed.iter().flat_map(|file| told_by(file, recipes, foreign)) {
            tellers.remove(&folder);
        }
    }
    let ways = |(folder, orders): (String, Vec<Order<'f>>)| {
        let times = delivered.iter().filter(|other| **other == folder).count();
        let own = |by: By| {
            let order = orders.iter().find(|order| order.path_place() == Some(by.place)).cloned();
            Way { order, by: Some(by) }
        };
        let mut ways: Vec<Way<'f>> = tellers.remove(&folder).into_iter().flatten().map(own).collect();
        let differ = ways.iter().any(|way| way.order.as_ref().is_some_and(Order::changes_objects));
        if !differ || !(2..=MOST).contains(&times) {
            ways = vec![Way { order: Order::of_several(&orders).filter(|_| times <= orders.len()), by: None }];
        } else if times > ways.len() {
            // A set of applications leads there, too.
            ways.push(Way::default());
        }
        (folder, ways)
    };
    orders.into_iter().map(ways).collect()
}

/// What kustomizations with patches are made of: an order there may reach the cluster with other words than it is written in.
fn patched<'r>(files: &[&'r File], recipes: &'r Recipes) -> HashSet<&'r str> {
    let has_patches = |file: &&&File| {
        is_kustomization(file.source.location()) && file.whole_text().is_none_or(|text| text.contains("patches"))
    };
    roots::parts_of_all(recipes, files.iter().filter(has_patches).map(|file| folder_of(file.source.location())))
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
