//! Which folders Flux and Argo CD are told to apply, and what is changed on the way.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};
use globset::{Glob, GlobMatcher};

use super::leftover::{begins_a_cluster, up_from};
use super::paths::folder_of;
use super::pattern::Pattern;
use super::world::World;
use super::{Worlds, is_below};
use crate::cluster::{Purpose, is_to_fill_in};
use crate::compose::kustomize::{Order, join};
use crate::compose::roots::{self, Recipes};
use crate::lint::File;
use crate::model::{ArgoSync, Body, Delivery, Folder, Kept, Object};
use crate::source::{SourceId, Span};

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

fn folders(file: &File) -> impl Iterator<Item = &Folder> {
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
fn applied_folder(file: &File, recipes: &Recipes, path: &str) -> Option<String> {
    folder(file, recipes, path).or_else(|| join(top(file), path))
}

/// The folders that the objects of a file have applied. Nobody has applied what is in a repository that is still to be named.
fn delivered(file: &File, recipes: &Recipes, foreign: &BTreeSet<Span>) -> Vec<String> {
    let is_draft = |folder: &&Folder| folder.repository.known().is_some_and(|address| is_to_fill_in(address));
    let paths = folders(file).filter(|folder| !is_draft(folder)).filter_map(|folder| folder.path.set());
    let paths = paths.filter(|path| !foreign.contains(&path.span));
    paths.filter_map(|path| folder(file, recipes, &path.value)).collect()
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

/// Those that the objects of one file have Flux apply.
fn flux_folders(file: &File, recipes: &Recipes, foreign: &BTreeSet<Span>) -> impl Iterator<Item = String> {
    let objects = file.objects.iter().filter(|object| object.group() == "kustomize.toolkit.fluxcd.io");
    let paths = objects.filter_map(delivery).flat_map(|delivery| &delivery.folders).filter_map(|it| it.path.set());
    let paths = paths.filter(|path| !is_top(&path.value) && !foreign.contains(&path.span));
    paths.filter_map(|path| applied_folder(file, recipes, &path.value))
}

/// Who applies a folder, and what stays as it is in the cluster then.
pub(in crate::lint) struct Applier {
    /// The file that says so.
    order: SourceId,
    /// Its folder, if that is called as one for what was put aside.
    aside: Option<String>,
    target: Target,
    /// The files of its folder that it leaves out. As with Argo CD, `*` goes into folders.
    exclude: Option<GlobMatcher>,
    keeps: Vec<Kept>,
    patches_pods: bool,
    /// How, if it is Argo CD.
    sync: Option<ArgoSync>,
}

/// The folder of a file that was put aside.
fn aside(file: &File) -> Option<String> {
    (Purpose::of(&file.source) == Purpose::Aside).then(|| folder_of(file.source.location()).to_owned())
}

/// What an order applies.
pub(in crate::lint) enum Target {
    /// A folder.
    Folder(String),
    /// A folder, and manifests in those below it.
    Deep(String),
    /// One of the folders that a path with placeholders may mean.
    Open(Pattern),
}

impl Applier {
    /// Who applies one of the folders that a set of applications leads to.
    pub(super) fn of_set(file: &File, set: &Object, target: Target) -> Self {
        let keeps = delivery(set).map(|delivery| delivery.keeps.clone()).unwrap_or_default();
        let patches_pods = delivery(set).is_some_and(|delivery| delivery.patches_pods);
        Self {
            order: file.id,
            aside: aside(file),
            target,
            exclude: None,
            keeps,
            patches_pods,
            sync: delivery(set).and_then(|delivery| delivery.sync.clone()),
        }
    }

    /// Those that some files order, and those of sets.
    pub(in crate::lint) fn all<'f>(
        files: impl Iterator<Item = &'f File>,
        recipes: &Recipes,
        foreign: &BTreeSet<Span>,
        of_sets: Vec<Self>,
    ) -> Vec<Self> {
        let of_file = |file: &'f File| {
            let deliveries = file.objects.iter().filter_map(delivery);
            let all = deliveries.flat_map(|delivery| delivery.folders.iter().map(move |folder| (delivery, folder)));
            all.filter_map(move |(delivery, folder)| {
                let target = match folder.path.set() {
                    Some(path) if foreign.contains(&path.span) => return None,
                    Some(path) => {
                        let path = applied_folder(file, recipes, &path.value)?;
                        if folder.is_deep { Target::Deep(path) } else { Target::Folder(path) }
                    }
                    None => Target::Open(Pattern::of(file, folder)?),
                };
                Some(Self {
                    order: file.id,
                    aside: aside(file),
                    target,
                    exclude: folder.exclude.known().and_then(|glob| Some(Glob::new(glob).ok()?.compile_matcher())),
                    keeps: delivery.keeps.clone(),
                    patches_pods: delivery.patches_pods,
                    sync: delivery.sync.clone(),
                })
            })
        };
        files.flat_map(of_file).chain(of_sets).collect()
    }

    /// All of them; none where all apply in the usual way, so that nobody has to ask about each workload.
    pub(in crate::lint) fn unless_usual(all: &[Self]) -> &[Self] {
        let is_special = |sync: &ArgoSync| sync.is_on_server || sync.replaces || !sync.ignores.is_empty();
        if all.iter().filter_map(|applier| applier.sync.as_ref()).any(is_special) { all } else { &[] }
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

    /// Whether only applications of Argo CD that were put aside lead to a folder, while others are in force.
    pub(in crate::lint) fn is_retired(&self, folder: &str) -> bool {
        let in_force = || self.appliers.iter().filter(|it| it.aside.is_none());
        let is_reached = |folder: &str| in_force().any(|it| it.may_lead_to(folder));
        let mut own = self.appliers.iter().filter(|it| it.sync.is_some() && it.applies(folder));
        own.any(|it| it.aside.as_deref().is_some_and(|aside| !is_reached(aside)))
            && in_force().next().is_some()
            && !is_reached(folder)
    }

    /// Whether all who apply a folder have `directory.recurse`, with which Argo CD builds no kustomization.
    /// Source: argo-cd `pkg/apis/application/v1alpha1/types.go`, `ExplicitType`.
    pub(super) fn is_read_as_files(&self, folder: &str) -> bool {
        let mut all = self.appliers.iter().filter(|it| it.builds(folder) || it.may_apply(folder)).peekable();
        all.peek().is_some()
            && !self.is_written_for_flux(folder)
            && all.all(|it| it.sync.is_some() && matches!(it.target, Target::Deep(_)))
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
        let of_argo_cd = || self.appliers.iter().filter(|it| it.sync.is_some());
        of_argo_cd().filter(is_around).nth(MANY - 1).is_some()
            || charts.any(|chart| of_argo_cd().any(|it| chart.rendering.orders.contains(&it.order)))
    }

    /// What orders patch in a way that is not built: a folder is built once, with its order if there is one, and only where
    /// it has a kustomization.
    pub(in crate::lint) fn patched_unseen(&self) -> Patched<'_> {
        let mut by_folder: HashMap<&str, Vec<&Applier>> = HashMap::default();
        for applier in &self.appliers {
            if let Target::Folder(folder) | Target::Deep(folder) = &applier.target {
                by_folder.entry(folder).or_default().push(applier);
            }
        }
        for world in self.built() {
            let Some(folder) = world.folder.as_deref() else { continue };
            let is_in_it =
                |all: &Vec<&Applier>| matches!(all[..], [only] if world.rendering.orders.contains(&only.order));
            if by_folder.get(folder).is_some_and(is_in_it) {
                by_folder.remove(folder);
            }
        }
        let unseen = by_folder.into_iter().filter(|(_, all)| all.iter().any(|it| it.patches_pods)).map(|it| it.0);
        let (built, plain): (Vec<&str>, Vec<&str>) = unseen.partition(|folder| self.recipes.contains_key(*folder));
        Patched { parts: roots::parts_of_all(&self.recipes, built), plain }
    }
}

/// Whether an object keeps its number of replicas, whoever applies the folder that it is written in.
pub(in crate::lint) fn keep_written(appliers: &[Applier], folder: &str, object: &Object) -> bool {
    keep(appliers.iter().filter(|applier| applier.applies(folder)), object)
        .unwrap_or_else(|| may_keep(appliers, folder, object))
}

/// Whether an object of something built does.
pub(in crate::lint) fn keep_built(appliers: &[Applier], world: &World, object: &Object) -> bool {
    let orders = &world.rendering.orders;
    match &world.folder {
        Some(folder) => keep(appliers.iter().filter(|applier| applier.builds(folder)), object)
            .unwrap_or_else(|| may_keep(appliers, folder, object)),
        None if orders.is_empty() => false,
        None => orders
            .iter()
            .all(|order| keep(appliers.iter().filter(|applier| applier.order == *order), object).unwrap_or(false)),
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
        None => world.rendering.orders.contains(&applier.order),
    };
    appliers.iter().filter(applies).filter_map(|applier| applier.sync.clone()).collect()
}

/// Whether all of some orders keep the number of replicas of an object; `None` where there are none.
fn keep<'s>(appliers: impl Iterator<Item = &'s Applier>, object: &Object) -> Option<bool> {
    let mut appliers = appliers.peekable();
    appliers.peek()?;
    Some(appliers.all(|applier| applier.keeps(object)))
}

/// Whether an order that may mean a folder keeps it: who has thought of the number has thought of these objects.
fn may_keep(appliers: &[Applier], folder: &str, object: &Object) -> bool {
    appliers.iter().any(|applier| applier.may_apply(folder) && applier.keeps(object))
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
