//! What a folder comes to by each of the orders that patch it in no build: one of several, the template of a set, Flux's for a
//! folder without a kustomization.

use foldhash::HashMap;

use super::appliers::{Applier, is_built_for};
use super::orders::{delivery, folders};
use super::paths::Paths;
use super::world::{World, rendering};
use super::{Worlds, is_below};
use crate::cluster::is_kustomization;
use crate::compose::kustomize::{Found, Kustomize, Order, join};
use crate::lint::locate::object_at;
use crate::lint::{File, Project};
use crate::model::Object;
use crate::source::{SourceId, Span, folder_of};

/// For how many orders a folder is built, at most: each build costs as much as the first.
const MOST: usize = 20;

/// With how many patches each, at most: they are read anew for each folder below the one that Flux is told of.
const MOST_PATCHES: usize = 50;

/// The number of a text that is no file of the run.
const NO_FILE: SourceId = SourceId(u32::MAX);

/// A folder as it is written, and as it reaches each cluster.
pub(in crate::lint) struct Delivered {
    pub(in crate::lint) written: World,
    pub(in crate::lint) patched: Vec<World>,
    /// Where the first of the orders is.
    pub(in crate::lint) order: Span,
}

/// Builds folders that way, when asked.
pub(in crate::lint) struct Deliveries<'p, 'f> {
    project: &'p Project<'f>,
    worlds: &'f Worlds,
    paths: Option<Paths<'f>>,
    /// Those of the files that were asked about.
    orders: HashMap<SourceId, Vec<Order<'f>>>,
    /// Those that come out of builds.
    built: Option<Vec<Order<'f>>>,
}

impl<'p, 'f> Deliveries<'p, 'f> {
    /// `None` where an order has no path: Flux then begins at the top, and may apply any folder as it is.
    pub(in crate::lint) fn new(project: &'p Project<'f>, worlds: &'f Worlds) -> Option<Self> {
        let mut named = worlds.orders.iter().filter_map(|id| project.file(*id)).flat_map(folders);
        let have_paths = named.all(|folder| !folder.path.is_absent());
        have_paths.then(|| Self { project, worlds, paths: None, orders: HashMap::default(), built: None })
    }

    /// `None` where somebody applies the folder as it is, or where it is not certain what one of the orders makes of it.
    pub(in crate::lint) fn of(&mut self, folder: &str) -> Option<Delivered> {
        let appliers = self.worlds.appliers_of(folder);
        let order = appliers.first().filter(|_| appliers.len() <= MOST)?.place;
        let orders: Vec<Order<'_>> = appliers.iter().map(|it| self.order_of(it, folder)).collect::<Option<_>>()?;
        // What is found there has come through the patches already.
        if self.worlds.built().any(|it| it.folder.as_deref() == Some(folder) && is_built_for(&appliers, it)) {
            return None;
        }
        let is_by_hand = self.project.repositories.as_ref().is_some_and(|(all, _)| all.is_applied(folder));
        if is_by_hand || self.are_rewritten(&orders, folder) {
            return None;
        }

        let (recipe, listing) = (join(folder, "kustomization.yaml")?, self.listing(folder));
        let paths = &*self.paths.get_or_insert_with(|| Paths::new(self.project.files()));
        let look = |path: &str| match &listing {
            Some(text) if path == recipe => Found::Text(NO_FILE, text),
            _ => paths.look(path).unwrap_or(if is_kustomization(path) { Found::Nothing } else { Found::Unread }),
        };
        let kustomize = Kustomize::new(&look).without_definitions();
        let build = |order| {
            let built = kustomize.build_for(folder, order);
            let is_refused = built.problems.iter().any(|problem| problem.kind.ends_build());
            (!is_refused).then(|| World::new(None, rendering(folder, built, &|it| paths.text(it)), &self.worlds.hasher))
        };
        let written = build(None)?;
        // Rules are silent about what is unknown, and that mends nothing.
        let is_known = |world: &World| placeholders(world) <= placeholders(&written);
        let patched = orders.iter().map(|order| build(Some(order)).filter(is_known)).collect::<Option<_>>()?;
        Some(Delivered { written, patched, order })
    }

    /// Whether an overlay makes another order for a folder than those that are written.
    fn are_rewritten(&mut self, written: &[Order<'f>], folder: &str) -> bool {
        let files = self.worlds.built().map(|world| &world.file);
        let files = files.filter(|file| file.objects.iter().any(|object| delivery(object).is_some()));
        let all = files.flat_map(|file| Order::with_those_of_sets(NO_FILE, &file.source.text));
        self.built.get_or_insert_with(|| all.collect()).iter().any(|built| {
            let is_for_it = names(built.path(), folder) || written.iter().any(|it| it.path() == built.path());
            is_for_it && !written.iter().any(|it| it.patches_like(built))
        })
    }

    fn order_of(&mut self, applier: &Applier, folder: &str) -> Option<Order<'f>> {
        let file = self.project.file(applier.place.source)?;
        object_at(file, applier.place).and_then(delivery).filter(|it| it.changes)?;
        let may_lead_here = |path: &str| !applier.is_argo_cd() || path.contains("{{") || names(path, folder);
        let text = file.whole_text()?;
        let all = self.orders.entry(file.id).or_insert_with(|| Order::with_those_of_sets(file.id, text));
        let own = all.iter().find(|order| {
            order.path_place().is_some_and(|it| applier.place.contains(it))
                && (1..=MOST_PATCHES).contains(&order.patches().count())
                && may_lead_here(order.path())
        });
        own.cloned()
    }

    /// The kustomization that Flux writes for a folder without one, as far as its plain files go.
    fn listing(&self, folder: &str) -> Option<String> {
        let counts = |file: &&File| {
            is_below(file.source.location(), folder)
                && file.objects.iter().any(Object::is_analysed)
                && self.worlds.listed_by_flux(folder_of(file.source.location())).any(|it| it == folder)
        };
        let paths = self.project.files().filter(counts).filter_map(|file| file.source.location().strip_prefix(folder));
        let lines = paths.map(|path| format!("- '{}'\n", path.trim_start_matches('/').replace('\'', "''")));
        (!self.worlds.recipes.contains_key(folder)).then(|| format!("resources:\n{}", lines.collect::<String>()))
    }
}

/// Whether a path from the top of a repository may be that of a folder.
fn names(path: &str, folder: &str) -> bool {
    folder.strip_suffix(path.trim_matches(['.', '/'])).is_some_and(|top| top.is_empty() || top.ends_with('/'))
}

/// How many variables of Flux and of sets there are in what was built.
fn placeholders(world: &World) -> usize {
    ["${", "{{"].iter().map(|mark| world.file.source.text.matches(mark).count()).sum()
}
