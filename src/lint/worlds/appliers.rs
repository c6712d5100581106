//! Who applies a folder, by the orders to Flux and Argo CD, and how.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};
use globset::{Glob, GlobMatcher};

use super::leftover::begins_a_cluster;
use super::newest::Newest;
use super::orders::{applied_folder, delivery, top};
use super::pattern::Pattern;
use super::world::World;
use super::{Worlds, is_below};
use crate::cluster::Purpose;
use crate::compose::roots::{self, Recipe, Recipes};
use crate::lint::File;
use crate::model::{ArgoSync, Body, Destination, Kept, Object};
use crate::source::{SourceId, Span, folder_of, up_from};

/// Who applies a folder, and what stays as it is in the cluster then.
#[derive(Clone)]
pub(in crate::lint) struct Applier {
    /// Where that is said: a path, or a whole set.
    pub(super) place: Span,
    /// How that file was put aside, if it was.
    aside: Option<Aside>,
    target: Target,
    /// The files of its folder that it leaves out. As with Argo CD, `*` goes into folders.
    exclude: Option<GlobMatcher>,
    /// Whether it takes only some files of its folder.
    picks: bool,
    keeps: Vec<Kept>,
    patches_pods: bool,
    patches_numbers: bool,
    /// How, if it is Argo CD.
    sync: Option<ArgoSync>,
    destination: Option<Destination>,
}

/// How the file of an order was put aside.
#[derive(Clone)]
enum Aside {
    /// It is in this folder, which is called so.
    Moved(String),
    /// Kustomizations only name this path in comments: the file, or its folder.
    CommentedOut(String),
}

impl Aside {
    fn moved(file: &File) -> Option<Self> {
        (Purpose::of(&file.source) == Purpose::Aside).then(|| Self::Moved(folder_of(file.source.location()).to_owned()))
    }

    fn commented_out(file: &File, off: &HashSet<&str>, recipes: &Recipes) -> Option<Self> {
        let location = file.source.location();
        let path = [location, folder_of(location)].into_iter().find(|path| off.contains(path))?;
        let names_it =
            |(folder, recipe): (&String, &Recipe)| folder != path && recipe.names.iter().any(|(it, _)| it == location);
        (path == location || !recipes.iter().any(names_it)).then(|| Self::CommentedOut(path.to_owned()))
    }
}

/// What an order applies.
#[derive(Clone)]
pub(in crate::lint) enum Target {
    /// A folder.
    Folder(String),
    /// A folder, and manifests in those below it.
    Deep(String),
    /// One of the folders that a path with placeholders may mean.
    Open(Pattern),
}

impl Applier {
    /// Who applies a folder whose path has no place of its own: a set of applications leads to it, or a chart prints it.
    pub(super) fn of_whole(file: &File, place: Span, order: &Object, target: Target) -> Self {
        let keeps = delivery(order).map_or_default(|delivery| delivery.keeps.clone());
        let patches_pods = delivery(order).is_some_and(|delivery| delivery.patches_pods);
        Self {
            place,
            aside: Aside::moved(file),
            target,
            exclude: None,
            picks: false,
            keeps,
            patches_pods,
            patches_numbers: delivery(order).is_some_and(|delivery| delivery.patches_numbers),
            sync: delivery(order).and_then(|delivery| delivery.sync.clone()),
            destination: delivery(order).and_then(|delivery| delivery.destination.clone()),
        }
    }

    /// Those that some files order, and those of sets.
    pub(in crate::lint) fn all<'f>(
        files: impl Iterator<Item = &'f File>,
        recipes: &Recipes,
        foreign: &BTreeSet<Span>,
        of_sets: Vec<Self>,
    ) -> Vec<Self> {
        let off = &roots::switched_off(recipes);
        let files: Vec<&File> = files.collect();
        let newest = &Newest::among(&files);
        let of_file = |file: &'f File| {
            let deliveries = file.objects.iter().filter_map(|order| Some((order, delivery(order)?)));
            let all = deliveries.flat_map(|(order, it)| it.folders.iter().map(move |folder| (order, it, folder)));
            all.filter_map(move |(order, delivery, folder)| {
                let in_force = newest.of(file, order).unwrap_or(delivery);
                let target = match folder.path.set() {
                    Some(path) if foreign.contains(&path.span) => return None,
                    Some(path) => {
                        let path = applied_folder(file, recipes, &path.value)?;
                        if folder.is_deep { Target::Deep(path) } else { Target::Folder(path) }
                    }
                    None => Target::Open(Pattern::of(file, folder)?),
                };
                Some(Self {
                    place: folder.path.span()?,
                    aside: Aside::moved(file)
                        .or_else(|| delivery.sync.as_ref().and_then(|_| Aside::commented_out(file, off, recipes))),
                    target,
                    exclude: folder.exclude.known().and_then(|glob| Some(Glob::new(glob).ok()?.compile_matcher())),
                    picks: folder.is_picked_from,
                    keeps: in_force.keeps.clone(),
                    patches_pods: delivery.patches_pods,
                    patches_numbers: delivery.patches_numbers,
                    sync: in_force.sync.clone(),
                    destination: delivery.destination.clone(),
                })
            })
        };
        files.into_iter().flat_map(of_file).chain(of_sets).collect()
    }

    /// All of them; none where all apply in the usual way, so that nobody has to ask about each workload.
    pub(in crate::lint) fn unless_usual(all: &[Self]) -> &[Self] {
        let is_special = |sync: &ArgoSync| sync.is_on_server || sync.replaces || !sync.ignores.is_empty();
        if all.iter().filter_map(|applier| applier.sync.as_ref()).any(is_special) { all } else { &[] }
    }

    pub(super) fn is_argo_cd(&self) -> bool {
        self.sync.is_some()
    }

    /// Where it applies to, if that is known, and the file that says so.
    pub(in crate::lint) fn destination(&self) -> Option<(&Destination, SourceId)> {
        Some((self.destination.as_ref()?, self.place.source))
    }

    /// Whether it certainly applies a folder.
    fn builds(&self, folder: &str) -> bool {
        matches!(&self.target, Target::Folder(own) | Target::Deep(own) if own == folder)
    }

    /// Whether it certainly applies manifests that are in a folder.
    fn applies(&self, folder: &str) -> bool {
        self.builds(folder) || matches!(&self.target, Target::Deep(own) if is_below(folder, own))
    }

    /// Whether it may be that it applies a folder.
    fn may_apply(&self, folder: &str) -> bool {
        matches!(&self.target, Target::Open(pattern) if pattern.may_mean(folder))
    }

    /// The same of a folder, or one above it.
    fn may_lead_to(&self, folder: &str) -> bool {
        up_from(folder).any(|above| self.builds(above) || self.may_apply(above))
    }

    fn keeps(&self, object: &Object) -> bool {
        self.keeps.iter().any(|kept| kept.has(object))
    }
}

/// What orders patch whose patches are in no build.
pub(in crate::lint) struct Patched<'w> {
    /// What kustomizations are made of.
    parts: HashSet<&'w str>,
    /// Folders without one.
    plain: Vec<&'w str>,
}

impl Patched<'_> {
    /// Whether a file belongs to that.
    pub(in crate::lint) fn has(&self, location: &str) -> bool {
        self.parts.contains(location) || self.plain.iter().any(|folder| is_below(location, folder))
    }
}

impl Worlds {
    /// Whether Flux or Argo CD is told to apply a folder, as one of several: a single order often lies beside a draft,
    /// unless `flux bootstrap` has committed it.
    pub(in crate::lint) fn is_among_delivered(&self, folder: &str) -> bool {
        const SEVERAL: usize = 3;
        let built = self.roots.as_ref().map_or(&[][..], |(delivered, _)| delivered);
        let in_force = || self.appliers.iter().filter(|it| it.aside.is_none());
        let is_told = |folder: &str| {
            built.iter().any(|it| it == folder)
                || self.is_written_for_flux(folder)
                || in_force().any(|it| it.builds(folder) || !it.picks && it.applies(folder))
        };
        let chart = up_from(folder).find_map(|it| it.strip_suffix("/templates"));
        let is_bootstrapped =
            || self.by_flux.iter().any(|top| self.recipes.contains_key(&format!("{top}/flux-system")));
        (built.len().max(in_force().count()) >= SEVERAL || is_bootstrapped())
            && (is_told(folder) || chart.is_some_and(is_told))
    }

    /// The files that tell Flux or Argo CD to build a folder.
    pub(in crate::lint) fn orders_of(&self, folder: &str) -> impl Iterator<Item = SourceId> {
        self.appliers.iter().filter(move |it| it.aside.is_none() && it.builds(folder)).map(|it| it.place.source)
    }

    /// All who certainly apply what was built. `chart` is the folder of a chart.
    pub(in crate::lint) fn senders_of_built(&self, world: &World, chart: Option<&str>) -> Vec<&Applier> {
        let orders = world.rendering.applied_by();
        let sends = |it: &Applier| match &world.folder {
            Some(folder) => it.builds(folder),
            None => orders.contains(&it.place.source) && chart.is_some_and(|folder| it.builds(folder)),
        };
        self.syncers.iter().filter(|it| it.aside.is_none() && sends(it)).collect()
    }

    /// The same for a file as it is written.
    pub(in crate::lint) fn senders_of_written(&self, file: &File) -> Vec<&Applier> {
        let location = file.source.location();
        if self.fate(file.id).is_some() || file.is_template() || self.is_excluded(location) {
            return Vec::new();
        }
        self.syncers.iter().filter(|it| it.aside.is_none() && it.applies(folder_of(location))).collect()
    }

    /// All who may apply what is in a folder. A kustomization above it decides by itself what belongs to it.
    pub(super) fn appliers_of(&self, folder: &str) -> Vec<&Applier> {
        let is_plain = |folder: &&str| !self.recipes.contains_key(*folder);
        let above: Vec<&str> = up_from(folder).skip(1).take_while(is_plain).collect();
        let leads_here = |it: &Applier| match &it.target {
            Target::Open(pattern) => pattern.may_mean(folder),
            Target::Deep(own) if above.contains(&own.as_str()) => true,
            Target::Folder(own) | Target::Deep(own) => {
                own == folder || it.is_argo_cd() && is_below(own, folder) && is_plain(&folder)
            }
        };
        self.appliers.iter().filter(|it| it.aside.is_none() && leads_here(it)).collect()
    }

    /// Whether all who apply the folder of a file leave it out.
    pub(in crate::lint) fn is_excluded(&self, location: &str) -> bool {
        let leaves_out = |applier: &Applier| match (&applier.target, &applier.exclude) {
            (Target::Folder(folder) | Target::Deep(folder), Some(glob)) => {
                location.strip_prefix(folder).is_some_and(|path| glob.is_match(path.trim_start_matches('/')))
            }
            _ => false,
        };
        let folder = folder_of(location);
        let all = || self.appliers.iter().filter(|applier| applier.applies(folder) || applier.may_apply(folder));
        self.appliers.iter().any(|it| leaves_out(it) && it.applies(folder)) && all().all(leaves_out)
    }

    /// Whether any order was put aside.
    pub(super) fn has_order_aside(&self) -> bool {
        self.appliers.iter().any(|it| it.aside.is_some())
    }

    /// Whether only applications of Argo CD that were put aside lead to a folder, while others are in force.
    pub(in crate::lint) fn is_retired(&self, folder: &str) -> bool {
        let in_force = || self.appliers.iter().filter(|it| it.aside.is_none());
        // Without `directory.recurse`, only a kustomization or a chart leads Argo CD further down.
        let stays_above = |it: &Applier, folder: &str| {
            matches!(&it.target, Target::Folder(own) if own != folder && !self.recipes.contains_key(own))
                && it.is_argo_cd()
                && !folder.contains("/templates")
        };
        let is_reached = |folder: &str| in_force().any(|it| it.may_lead_to(folder) && !stays_above(it, folder));
        let mut own = self.appliers.iter().filter(|it| it.aside.is_some() && it.is_argo_cd() && it.applies(folder));
        let is_unseen = |aside: &Aside| match aside {
            Aside::Moved(folder) => !is_reached(folder),
            Aside::CommentedOut(path) => !in_force().any(|it| it.applies(path) || it.may_apply(path)),
        };
        own.any(|it| it.aside.as_ref().is_some_and(is_unseen)) && in_force().next().is_some() && !is_reached(folder)
    }

    /// The paths of the applications for a folder that are commented out.
    pub(in crate::lint) fn commented_out_for(&self, folder: &str) -> impl Iterator<Item = &str> {
        self.appliers.iter().filter_map(move |it| match &it.aside {
            Some(Aside::CommentedOut(path)) if it.applies(folder) => Some(path.as_str()),
            _ => None,
        })
    }

    /// Whether all who apply a folder have `directory.recurse`, with which Argo CD builds no kustomization.
    /// Source: argo-cd `pkg/apis/application/v1alpha1/types.go`, `ExplicitType`.
    pub(super) fn is_read_as_files(&self, folder: &str) -> bool {
        let mut all = self.appliers.iter().filter(|it| it.builds(folder) || it.may_apply(folder)).peekable();
        all.peek().is_some()
            && !self.is_written_for_flux(folder)
            && all.all(|it| it.is_argo_cd() && matches!(it.target, Target::Deep(_)))
    }

    /// Whether Argo CD is told to apply other things in place of a plain file that no order may lead to: a chart with one
    /// of its workloads, or many folders around it.
    pub(in crate::lint) fn passes_over(&self, file: &File) -> bool {
        const MANY: usize = 10;
        let folder = folder_of(file.source.location());
        let is_plain = self.fate(file.id).is_none()
            && file.objects.iter().any(Object::is_analysed)
            && !self.recipes.contains_key(folder);
        if !is_plain
            || self.appliers.is_empty()
            || folder == top(file)
            || begins_a_cluster(folder)
            || self.appliers.iter().any(|it| it.may_lead_to(folder))
        {
            return false;
        }
        let is_twin = |built: &Object| {
            let is_it = |own: &Object| own.kind.value == built.kind.value && own.name() == built.name();
            matches!(built.body, Body::Workload(_)) && !built.name().is_empty() && file.objects.iter().any(is_it)
        };
        let mut charts = self.built().filter(|it| it.rendering.is_chart && it.file.objects.iter().any(is_twin));
        let around = up_from(folder).take_while(|above| *above != top(file)).last().unwrap_or(folder);
        let is_around =
            |it: &&Applier| matches!(&it.target, Target::Folder(own) | Target::Deep(own) if is_below(own, around));
        let of_argo_cd = || self.appliers.iter().filter(|it| it.is_argo_cd());
        of_argo_cd().filter(is_around).nth(MANY - 1).is_some()
            || charts.any(|chart| of_argo_cd().any(|it| chart.rendering.applied_by().contains(&it.place.source)))
    }

    /// What orders patch in a way that is not built: a folder is built once, with its order if there is one, and only where
    /// it has a kustomization.
    pub(in crate::lint) fn patched_unseen(&self) -> Patched<'_> {
        self.unseen_by(|it| it.patches_pods)
    }

    /// The same where they may change numbers of pods, or ports.
    pub(in crate::lint) fn renumbered_unseen(&self) -> Patched<'_> {
        self.unseen_by(|it| it.patches_numbers)
    }

    fn unseen_by(&self, patches: fn(&Applier) -> bool) -> Patched<'_> {
        let mut by_folder: HashMap<&str, Vec<&Applier>> = HashMap::default();
        for applier in &self.appliers {
            if let Target::Folder(folder) | Target::Deep(folder) = &applier.target {
                by_folder.entry(folder).or_default().push(applier);
            }
        }
        for world in self.built() {
            let Some(folder) = world.folder.as_deref() else { continue };
            if by_folder.get(folder).is_some_and(|all| is_built_for(all, world)) {
                by_folder.remove(folder);
            }
        }
        let unseen = by_folder.into_iter().filter(|(_, all)| all.iter().any(|it| patches(it))).map(|it| it.0);
        let (built, plain): (Vec<&str>, Vec<&str>) = unseen.partition(|folder| self.recipes.contains_key(*folder));
        Patched { parts: roots::parts_of_all(&self.recipes, built), plain }
    }
}

/// Whether a folder was built with the order of the only one who applies it.
pub(super) fn is_built_for(appliers: &[&Applier], world: &World) -> bool {
    matches!(appliers, [only] if world.rendering.orders.contains(&only.place.source))
}

/// Whether an object keeps its number of replicas, whoever applies the folder that it is written in.
pub(in crate::lint) fn keep_written(appliers: &[Applier], folder: &str, object: &Object) -> bool {
    keep(appliers.iter().filter(|applier| applier.applies(folder)), object)
        .unwrap_or_else(|| may_keep(appliers, folder, object))
}

/// Whether an object of something built does.
pub(in crate::lint) fn keep_built(appliers: &[Applier], world: &World, object: &Object) -> bool {
    let orders = world.rendering.applied_by();
    match &world.folder {
        Some(folder) => keep(appliers.iter().filter(|applier| applier.builds(folder)), object)
            .unwrap_or_else(|| may_keep(appliers, folder, object)),
        None if orders.is_empty() => false,
        None => orders.iter().all(|order| {
            keep(appliers.iter().filter(|applier| applier.place.source == *order), object).unwrap_or(false)
        }),
    }
}

/// How Argo CD is told to apply the manifests of a folder, where it certainly is.
pub(in crate::lint) fn syncs_written(appliers: &[Applier], folder: &str) -> Vec<ArgoSync> {
    appliers.iter().filter(|applier| applier.applies(folder)).filter_map(|applier| applier.sync.clone()).collect()
}

/// The same for something built.
pub(in crate::lint) fn syncs_built(appliers: &[Applier], world: &World) -> Vec<ArgoSync> {
    let applies = |applier: &&Applier| match &world.folder {
        Some(folder) => applier.builds(folder),
        None => world.rendering.applied_by().contains(&applier.place.source),
    };
    appliers.iter().filter(applies).filter_map(|applier| applier.sync.clone()).collect()
}

/// The same for a file of a kustomization that only gathers the folders of applications below it.
pub(in crate::lint) fn syncs_gathered(appliers: &[Applier], world: &World, file: &File) -> Vec<ArgoSync> {
    let is_inner = |folder: &&str| world.folder.as_deref().is_some_and(|own| is_below(folder, own));
    let inner = || up_from(folder_of(file.source.location())).take_while(is_inner);
    appliers.iter().filter(|it| inner().any(|folder| it.builds(folder))).filter_map(|it| it.sync.clone()).collect()
}

/// Whether all of some orders keep the number of replicas of an object; `None` where there are none.
fn keep<'s>(appliers: impl Iterator<Item = &'s Applier>, object: &Object) -> Option<bool> {
    appliers.map(|applier| applier.keeps(object)).reduce(|all, own| all && own)
}

/// Whether an order that may mean a folder keeps it: who has thought of the number has thought of these objects.
fn may_keep(appliers: &[Applier], folder: &str, object: &Object) -> bool {
    appliers.iter().any(|applier| applier.may_apply(folder) && applier.keeps(object))
}
