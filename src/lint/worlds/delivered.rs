//! What a folder comes to by each of the orders that patch it in no build: one of several, the template of a set, Flux's for a
//! folder without a kustomization, `.argocd-source.yaml`.

use foldhash::HashMap;

use super::appliers::Applier;
use super::orders::delivery;
use super::paths::{Paths, folder_of};
use super::world::{World, rendering};
use super::{Worlds, is_below};
use crate::cluster::is_kustomization;
use crate::compose::kustomize::{Found, Kustomize, Order, join};
use crate::lint::locate::object_at;
use crate::lint::{File, Project};
use crate::model::Object;
use crate::source::{SourceId, Span};

/// For how many orders a folder is built, at most: each build costs as much as the first.
const MOST: usize = 20;

/// The number of a text that is no file of the run.
const NO_FILE: SourceId = SourceId(u32::MAX);

/// What Argo CD reads in a folder in place of the parameters of its application.
/// Source: argo-cd `docs/user-guide/parameters.md`, "Store Overrides In Git".
const OVERRIDES: &str = ".argocd-source.yaml";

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
}

impl<'p, 'f> Deliveries<'p, 'f> {
    pub(in crate::lint) fn new(project: &'p Project<'f>, worlds: &'f Worlds) -> Self {
        Self { project, worlds, paths: None, orders: HashMap::default() }
    }

    /// `None` where somebody applies the folder as it is, or where it is not certain what one of the orders makes of it.
    pub(in crate::lint) fn of(&mut self, folder: &str) -> Option<Delivered> {
        let appliers = self.worlds.appliers_of(folder);
        let order = appliers.first().filter(|_| appliers.len() <= MOST)?.place;
        let overrides = appliers.iter().any(|it| it.is_argo_cd()).then(|| self.overrides(folder)).flatten();
        let order_of = |applier: &&Applier| {
            let overrides = overrides.as_deref().filter(|_| applier.is_argo_cd());
            overrides.and_then(|text| Order::of_overrides(NO_FILE, text)).or_else(|| self.order_of(applier, folder))
        };
        let orders: Vec<Order<'_>> = appliers.iter().map(order_of).collect::<Option<_>>()?;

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
        let patched = orders.iter().map(|order| build(Some(order))).collect::<Option<_>>()?;
        Some(Delivered { written: build(None)?, patched, order })
    }

    fn overrides(&self, folder: &str) -> Option<String> {
        let (repositories, _) = self.project.repositories.as_ref()?;
        self.worlds.recipes.contains_key(folder).then(|| repositories.text_of(&join(folder, OVERRIDES)?))?
    }

    fn order_of(&mut self, applier: &Applier, folder: &str) -> Option<Order<'f>> {
        let file = self.project.file(applier.place.source)?;
        object_at(file, applier.place).and_then(delivery).filter(|it| it.changes)?;
        let may_lead_here = |path: &str| {
            !applier.is_argo_cd() || path.contains("{{") || folder.ends_with(path.trim_matches(['.', '/']))
        };
        let text = file.whole_text()?;
        let all = self.orders.entry(file.id).or_insert_with(|| Order::with_those_of_sets(file.id, text));
        let own = all.iter().find(|order| {
            order.path_place().is_some_and(|it| applier.place.contains(it))
                && order.reshapes()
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
