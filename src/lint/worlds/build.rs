//! Which folders are built, and what they come to.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::RandomState;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use foldhash::HashMap;

use super::appliers::Applier;
use super::around::{Beyond, Calls, Once, Surroundings, beyond, is_made_elsewhere, is_part_of_a_repository};
use super::charts::Charts;
use super::orders::has_orders;
use super::partners::Side;
use super::paths::Paths;
use super::pattern::Pattern;
use super::sets::Sets;
use super::world::{World, rendering};
use super::{Fate, Worlds, called, flux, is_below, orders};
use crate::cluster::{Purpose, is_kustomization};
use crate::compose::kustomize::{Built, EMPTY, Found, Kustomize, Order};
use crate::compose::roots::{self, Recipe, Recipes};
use crate::join::{Join, both, by_parts};
use crate::lint::File;
use crate::model::{self, Body, ProblemKind};
use crate::source::{SourceId, Span, folder_of};

impl Worlds {
    /// Builds again what some files have changed, or everything.
    pub(crate) fn renewed<'f>(
        mut self,
        files: impl Iterator<Item = &'f File> + Clone,
        changed: Option<&BTreeSet<SourceId>>,
        surroundings: Surroundings<'_>,
        join: Join<'_>,
    ) -> Self {
        let Surroundings { around, calls, renderings, are_news, asked, worked_on, is_part: is_known_part, ends_soon } =
            surroundings;
        let has_changed = |id: &SourceId| changed.is_none_or(|changed| changed.contains(id));
        let hasher = std::mem::take(&mut self.hasher);
        self.fates = HashMap::default();
        self.far.clear();
        let (mut known, rendered): (Vec<World>, Vec<World>) =
            std::mem::take(&mut self.all).into_iter().partition(|world| world.folder.is_some());
        let (mut all, charts, concerned) = if are_news {
            std::mem::take(&mut self.charts).renew(rendered, renderings, &hasher)
        } else {
            let (charts, renderings) = Charts::among(renderings);
            let worlds = renderings.into_iter().map(|rendering| World::new(None, rendering, &hasher));
            (worlds.collect(), charts, BTreeSet::new())
        };
        known.retain(|world| {
            changed.is_some() && !world.rendering.inputs.iter().any(|id| has_changed(id) || concerned.contains(id))
        });
        let mut known: HashMap<String, World> =
            known.into_iter().filter_map(|mut world| Some((world.folder.take()?, world))).collect();

        // What has not changed is known.
        let known_orders = std::mem::take(&mut self.orders);
        let orders = |file: &&File| {
            if has_changed(&file.id) { has_orders(file) } else { known_orders.contains(&file.id) }
        };
        self.orders = files.clone().filter(orders).map(|file| file.id).collect();

        let mut by_folder: BTreeMap<&str, &File> = BTreeMap::new();
        let kustomizations: Vec<&File> = files.clone().filter(|file| is_recipe(file)).collect();
        for file in kustomizations.iter().copied() {
            by_folder.entry(folder_of(file.source.location())).or_insert(file);
        }
        if by_folder.is_empty() {
            self.recipes.clear();
            self.roots = None;
            let orders = files.clone().filter(|file| self.orders.contains(&file.id));
            let sets = Sets::new(orders.clone(), &files, &self.recipes);
            self.appliers = Applier::all(orders.clone(), &self.recipes, &BTreeSet::new(), sets.appliers);
            self.is_flux_open = orders::may_flux_apply_any(orders.clone(), &BTreeSet::new());
            self.by_flux = orders::by_flux(orders, &self.recipes, &BTreeSet::new());
        } else {
            let paths = Paths::new(files.clone());
            let once = Once::new(around);
            let around = |path: &str| once.look(path);
            let is_part = AtomicBool::new(false);
            // A folder may have one of several names for its kustomization: with one that was read, no other one counts.
            let has_other = |path: &str| is_kustomization(path) && by_folder.contains_key(folder_of(path));
            let look = |path: &str| if has_other(path) { Found::Nothing } else { beyond(&around(path)) };
            let in_project = |path: &str| match paths.look(path).unwrap_or_else(|| look(path)) {
                Found::Nothing if is_part.load(Relaxed) || is_made_elsewhere(path) => Found::Withheld,
                found => found,
            };
            let look = |path: &str| charts.look(path).unwrap_or_else(|| in_project(path));
            let follow = |path: &str| match paths.look(path).is_none().then(|| around(path)) {
                Some(Beyond::Linked(folder)) => Some(folder),
                _ => None,
            };
            let script = |path: &str| match around(path) {
                Beyond::Script(text) => Some(text),
                _ => None,
            };
            let within = |folder: &str| {
                let start = format!("{folder}/");
                let mut inner = by_folder.range(start.as_str()..).map(|(inner, _)| *inner);
                let first = inner.next().filter(|inner| inner.starts_with(&start))?;
                let is_other = |inner: &str| inner.starts_with(&start) && !is_below(inner, first);
                (!inner.any(is_other)).then(|| first.to_owned())
            };
            let kustomize = Kustomize::new(&look).following(&follow).looking_within(&within).reading(&script);
            let kustomize = kustomize.without_definitions();
            let is_known = |folder: &str| by_folder.get(folder).is_some_and(|file| !has_changed(&file.id));
            let before = self.recipes.len();
            self.recipes.retain(|folder, _| is_known(folder));
            let folders: Vec<&str> =
                by_folder.keys().copied().filter(|folder| !self.recipes.contains_key(*folder)).collect();
            if !folders.is_empty() || self.recipes.len() < before {
                self.roots = None;
            }
            let recipes = by_parts(join, folders, FEW, &|part: Vec<&str>| {
                let text = |folder| by_folder.get(folder).and_then(|file| file.whole_text()).unwrap_or("");
                part.into_iter().map(|folder| (folder.to_owned(), recipe(&kustomize, folder, text(folder)))).collect()
            });
            self.recipes.extend(recipes);
            self.recipes.sort_keys();
            if changed.is_none() {
                self.is_part = is_known_part
                    .unwrap_or_else(|| is_part_of_a_repository(&self.recipes, files.clone(), &in_project, &around));
            }
            is_part.store(self.is_part, Relaxed);
            let (mut roots, orders) = self.find_roots(&files, calls, join);
            if let Some(asked) = asked {
                let told = files.clone().filter(|file| self.orders.contains(&file.id));
                let ordered = orders::concerned(told, &orders, &self.recipes, asked);
                let asked = asked.iter().cloned().chain(ordered).chain(charts.paths()).collect();
                let [near, far] = roots::concerned(&self.recipes, &roots, &asked);
                let ours = roots::parts_of_all(&self.recipes, near.iter().map(String::as_str));
                let ours = Side::of(paths.files(asked.iter().map(String::as_str).chain(ours)));
                let fits = |root: &String| Side::of(paths.files(roots::parts(&self.recipes, root))).fits(&ours);
                let (partners, far): (Vec<String>, Vec<String>) = far.into_iter().partition(fits);
                roots = near.into_iter().chain(partners).collect();
                let file = |path: &str| by_folder.get(path).map(|file| file.id).or_else(|| paths.id(path));
                let parts = |root: &String| roots::parts(&self.recipes, root).into_iter().filter_map(file).collect();
                self.far = far.iter().map(parts).collect();
                self.fates = self.far.iter().flatten().map(|id| (*id, Fate::Built)).collect();
            }
            let is_known = |root: &String, known: &HashMap<String, World>| {
                let order = orders.get(root).map(Order::source);
                known.get(root).is_some_and(|world| order.is_none_or(|order| world.rendering.orders.contains(&order)))
            };
            let site = Site {
                kustomize: &kustomize,
                by_folder: &by_folder,
                paths: &paths,
                orders: &orders,
                charts: &charts,
                recipes: &self.recipes,
                hasher: &hasher,
            };
            let mut seen = roots.clone();
            while !roots.is_empty() {
                let (old, new): (Vec<String>, Vec<String>) = roots.into_iter().partition(|root| is_known(root, &known));
                let from = all.len();
                all.extend(old.into_iter().filter_map(|root| {
                    let world = known.remove(&root)?;
                    Some(World { folder: Some(root), ..world })
                }));
                all.extend(by_parts(join, new, PART, &|roots| {
                    roots.into_iter().filter_map(|folder| site.build(folder)).collect()
                }));
                // Of what is refused as a whole, the parts may be right. Those that somebody else applies are judged there.
                let refused = all.iter().skip(from).filter(|world| world.is_refused);
                let parts = refused.flat_map(|world| {
                    let parts = roots::below(&self.recipes, world.folder.as_deref().unwrap_or(""));
                    parts.filter(|part| !by_folder.get(part).is_some_and(|file| is_applied(&all, file.id, world)))
                });
                roots = parts.filter(|part| seen.insert((*part).to_owned())).map(str::to_owned).collect();
            }
            if ends_soon {
                std::mem::forget(kustomize);
            } else {
                kustomize.discard(join);
            }
        }
        all.sort_by(|a, b| a.folder.cmp(&b.folder));
        let Self { fates, far, recipes, roots, orders, meant, appliers, by_flux, is_flux_open, is_part, .. } = self;
        let known = Self { fates, far, recipes, roots, is_part, orders, meant, appliers, by_flux, ..Self::default() };
        Self { all, charts, is_flux_open, hasher, ..known }.sum_up(files, &kustomizations, calls, worked_on, join)
    }

    /// Works out who applies what. Answers with the folders to build, and with what is changed in some of them on the way.
    fn find_roots<'f>(
        &mut self,
        files: &(impl Iterator<Item = &'f File> + Clone),
        calls: Calls<'_>,
        join: Join<'_>,
    ) -> (BTreeSet<String>, HashMap<String, Order<'f>>) {
        let all: Vec<&File> = files.clone().collect();
        let told: Vec<&File> = files.clone().filter(|file| self.orders.contains(&file.id)).collect();
        let (told, recipes, known) = (told.iter().copied(), &self.recipes, self.roots.take());
        let read_orders = || {
            let foreign = orders::foreign(told.clone(), recipes);
            let sets = Sets::new(told.clone(), &all.iter().copied(), recipes);
            self.appliers = Applier::all(told.clone(), recipes, &foreign, sets.appliers);
            self.is_flux_open = orders::may_flux_apply_any(told.clone(), &foreign);
            self.by_flux = orders::by_flux(told.clone(), recipes, &foreign);
            self.meant = Pattern::all(told.clone()).into_iter().chain(sets.open).collect();
            let mut delivered = orders::delivered_by_all(told.clone(), recipes, &foreign);
            delivered.extend(sets.delivered);
            (orders::changing(told.clone(), recipes, &delivered, &foreign), delivered)
        };
        // This reads documents and scripts.
        let called = || called::overlays(recipes, calls);
        let ((orders, delivered), first) = both(join, read_orders, || known.is_none().then(called));
        let found = match known {
            Some((known, roots)) if known == delivered => roots,
            _ => roots::roots(recipes, &delivered.iter().cloned().chain(first.unwrap_or_else(called)).collect()),
        };
        let roots = found.applied.clone();
        self.roots = Some((delivered, found));
        (roots, orders)
    }
}

/// What it takes to build one of the folders.
struct Site<'k, 's, 'f> {
    kustomize: &'k Kustomize<'s>,
    by_folder: &'k BTreeMap<&'k str, &'k File>,
    paths: &'s Paths<'f>,
    orders: &'k HashMap<String, Order<'s>>,
    charts: &'s Charts,
    recipes: &'k Recipes,
    hasher: &'k RandomState,
}

impl Site<'_, '_, '_> {
    fn build(&self, folder: String) -> Option<World> {
        let file = self.by_folder.get(folder.as_str())?;
        let order = self.orders.get(&folder);
        let mut built = self.kustomize.build_for(&folder, order);
        // Who begins a folder and names nothing in it yet, applies nothing either.
        let own = built.problems.iter_mut().filter(|problem| problem.span.source == file.id);
        own.filter(|problem| problem.message == EMPTY).for_each(|problem| problem.kind = ProblemKind::Outside);
        // What is not there may be in a file beside it that nobody names, and is judged with the others.
        let Built { problems, inputs, .. } = &mut built;
        let mut has_more: BTreeMap<SourceId, bool> = BTreeMap::new();
        for problem in problems.iter_mut().filter(|problem| problem.kind == ProblemKind::Missing) {
            let file = problem.span.source;
            if *has_more.entry(file).or_insert_with(|| self.paths.has_more_beside(file, inputs)) {
                problem.kind = ProblemKind::Refused;
            }
        }
        flux::send_patches(&mut built, self.kustomize, |path| {
            roots::delivered(self.recipes, file.source.location(), path)
        });
        let text_of = |place: Span| self.charts.text(place).or_else(|| self.paths.text(place));
        let mut rendering = rendering(folder_of(&file.source.path), built, &text_of);
        rendering.name_in_project = Some(folder_of(file.source.within_project()).to_owned());
        rendering.orders.extend(order.map(Order::source));
        self.charts.unfold(&mut rendering);
        Some(World::new(Some(folder), rendering, self.hasher))
    }
}

/// Whether something is built from a file that matters as much as what is refused.
fn is_applied(all: &[World], file: SourceId, refused: &World) -> bool {
    let purpose = |world: &World| Purpose::of(&world.file.source);
    let mut users = all.iter().filter(|world| !world.is_refused && world.rendering.inputs.contains(&file));
    users.any(|world| purpose(world) <= purpose(refused))
}

/// How many folders are built until another thread may take over.
const PART: usize = 4;

/// How many kustomizations are read until then.
const FEW: usize = 32;

fn recipe(kustomize: &Kustomize<'_>, folder: &str, text: &str) -> Recipe {
    let names = kustomize.named(folder).unwrap_or_default().into_iter().map(|named| (named.path, named.role));
    let off = roots::in_comments(folder, text).collect();
    Recipe { is_component: kustomize.is_component(folder), names: names.collect(), off }
}

/// Whether a file is a kustomization, and no template of one.
fn is_recipe(file: &File) -> bool {
    let is_other = |object: &model::Object| !matches!(object.body, Body::Kustomization(_));
    is_kustomization(file.source.location()) && file.trouble.is_none() && !file.objects.iter().any(is_other)
}
