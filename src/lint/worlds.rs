//! What is applied together: which folders are built, what they come to, and which files nothing applies.

mod again;
pub(super) mod appliers;
pub(super) mod around;
mod build;
mod called;
mod causes;
mod charts;
pub(super) mod delivered;
pub(super) mod dropped;
mod fates;
mod flux;
mod leftover;
mod newest;
pub(super) mod orders;
mod partners;
pub(super) mod paths;
mod pattern;
mod printed;
pub(super) mod sets;
pub(super) mod world;

use std::collections::{BTreeMap, BTreeSet};
use std::hash::RandomState;
use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};

use super::File;
use crate::cluster::Purposes;
use crate::compose::roots::{self, Recipe, Recipes, Roots};
use crate::compose::{Open, Rendering};
use crate::finding::{Finding, Label, Severity};
use crate::join::Join;
use crate::model::{self, Problem, ProblemKind};
use crate::rule::{Group, Rule};
use crate::source::{SourceId, Sources, folder_of, up_from};
use appliers::Applier;
use around::Surroundings;
use charts::Charts;
use pattern::Pattern;
use world::World;

/// What a run's files are built to.
#[derive(Default)]
pub struct Worlds {
    /// What is applied together, and what is refused.
    pub(super) all: Vec<World>,
    /// What was refused or has no effect, wherever it was built.
    pub(super) problems: Vec<Problem>,
    /// What only the network or another program could add.
    pub(super) open: Vec<Open>,
    /// What Helm has made of the charts in kustomizations.
    pub(super) charts: Charts,
    fates: HashMap<SourceId, Fate>,
    /// Where forgotten files would be named.
    forgotten: BTreeMap<SourceId, Label>,
    /// Bases that name the files in some of their folders, one by one.
    picking: BTreeSet<String>,
    /// Files that forgotten ones would be applied with.
    beside: HashSet<SourceId>,
    /// What belongs together in folders that this run does not build.
    far: Vec<BTreeSet<SourceId>>,
    recipes: Recipes,
    /// The folders that somebody is told to apply, and who applies all of them then.
    roots: Option<(Vec<String>, Roots)>,
    /// Whether files are missing because all of this is a part of a repository.
    pub(super) is_part: bool,
    /// Files that say which folders are applied.
    pub(super) orders: BTreeSet<SourceId>,
    /// The folders that they may mean, too.
    meant: Vec<Pattern>,
    /// Folders that nobody applies.
    left_over: BTreeSet<String>,
    /// Files of what is refused, and that somebody is told to build.
    told: BTreeSet<SourceId>,
    /// What is applied then.
    pub(super) appliers: Vec<Applier>,
    /// The same, and the Applications that charts print: all that tells in which way.
    pub(super) syncers: Vec<Applier>,
    /// The folders that Flux applies.
    by_flux: BTreeSet<String>,
    /// Whether it may apply any other one, too.
    is_flux_open: bool,
    /// Patches in which a key is written twice: what kustomize makes of that is among the problems.
    pub(super) repeating: BTreeSet<SourceId>,
    pub(super) hasher: RandomState,
    /// What the files are for; worked out when first asked for.
    purposes: OnceLock<Purposes>,
}

/// What becomes of a file that is not judged as it is written.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    /// It is judged in what is built from it.
    Built,
    /// It is no object: a kustomization that is refused names it as a patch, or for something else that is read while
    /// building; or it lies in a folder of patches.
    Part,
    /// The kustomization of its folder leaves it out, and says so: it is named in a comment there.
    LeftOut,
    /// The kustomization of its folder does not mention it, though it names others. Whoever wrote it may have forgotten
    /// that, or applies it in another way.
    Forgotten,
}

impl Worlds {
    /// Builds what the kustomizations among some files say.
    pub fn new<'f>(
        files: impl Iterator<Item = &'f File> + Clone,
        surroundings: Surroundings<'_>,
        join: Join<'_>,
    ) -> Self {
        Self::default().renewed(files, None, surroundings, join)
    }

    /// What the files are for, by where they are: that stays while they change.
    pub(super) fn purposes(&self, sources: &Sources<'_>) -> Purposes {
        self.purposes.get_or_init(|| Purposes::new(sources)).clone()
    }

    /// Forgets what other programs have made of some files, since these have changed or are gone.
    pub(crate) fn forget(&mut self, is_gone: impl Fn(&Rendering) -> bool) {
        self.all.retain(|world| world.folder.is_some() || !is_gone(&world.rendering));
        self.charts.forget(is_gone);
    }

    /// What is applied.
    pub(super) fn built(&self) -> impl Iterator<Item = &World> + Clone {
        self.all.iter().filter(|world| !world.is_refused)
    }

    /// The same, by the files that it is made of.
    pub(super) fn by_input(&self) -> BTreeMap<SourceId, Vec<&World>> {
        let mut users: BTreeMap<SourceId, Vec<&World>> = BTreeMap::new();
        for world in self.built() {
            world.rendering.inputs.iter().for_each(|input| users.entry(*input).or_default().push(world));
        }
        users
    }

    /// For each folder that is looked at alone in place of kustomizations that are refused, these.
    pub(super) fn refused_above(&self) -> HashMap<&str, Vec<&World>> {
        let mut above: HashMap<&str, Vec<&World>> = HashMap::default();
        let Some((_, roots)) = &self.roots else { return above };
        for refused in self.all.iter().filter(|world| world.is_refused) {
            let Some(folder) = &refused.folder else { continue };
            let bases = roots::parts(&self.recipes, folder).into_iter();
            for base in bases.filter(|base| base != folder && !roots.applied.contains(*base)) {
                above.entry(base).or_default().push(refused);
            }
        }
        above
    }

    /// What is applied together, also what is refused. The texts are taken out.
    pub(crate) fn renderings(&self) -> impl Iterator<Item = &Rendering> {
        self.all.iter().map(|world| &world.rendering)
    }

    /// Whether something is built from a file.
    pub(crate) fn is_input(&self, id: SourceId) -> bool {
        self.all.iter().any(|world| world.rendering.inputs.contains(&id))
    }

    /// Whether a template is switched off with all known values. That shows by the objects that renderings would keep.
    pub(super) fn never_prints(&self, file: &File) -> bool {
        let mut pieces = self.all.iter().flat_map(|world| world.rendering.places.pieces());
        file.is_template()
            && file.objects.iter().any(|object| model::relevant(&object.kind.value))
            && !pieces.any(|piece| piece.place.source == file.id)
    }

    /// The locations of those of some files of which not all findings are known: they are broken, of a chart that was not
    /// rendered, or parts of a build that is refused.
    pub(crate) fn unjudged<'f>(&self, files: impl Iterator<Item = &'f File> + Clone) -> Vec<&'f str> {
        let refused = self.all.iter().filter(|world| world.is_refused);
        let refused: BTreeSet<&SourceId> = refused.flat_map(|world| &world.rendering.inputs).collect();
        let charts: BTreeSet<&str> =
            files.clone().filter_map(|it| it.source.location().strip_suffix("Chart.yaml")).collect();
        let is_of_chart =
            |file: &File| file.source.location().rsplit_once("templates/").is_some_and(|(top, _)| charts.contains(top));
        let is_open = |file: &&File| {
            file.is_unclear() && self.fate(file.id).is_none() && (!file.is_template() || is_of_chart(file))
                || refused.contains(&file.id)
        };
        files.filter(is_open).map(|file| file.source.location()).collect()
    }

    /// What becomes of a file; `None` when it is judged as it is written.
    pub(super) fn fate(&self, id: SourceId) -> Option<Fate> {
        self.fates.get(&id).copied()
    }

    /// Whether something else is said in place of a problem, since the file is a patch.
    pub(super) fn replaces(&self, problem: &Problem) -> bool {
        is_written_twice(problem) && self.repeating.contains(&problem.span.source)
    }

    /// The folder of a kustomization that names a file; the file's own folder where none does.
    pub(super) fn user_of<'w>(&'w self, path: &'w str) -> &'w str {
        let names_it = |recipe: &Recipe| recipe.names.iter().any(|(name, _)| name == path);
        let user = self.recipes.iter().find(|(_, recipe)| names_it(recipe));
        user.map_or_else(|| folder_of(path), |(folder, _)| folder)
    }

    /// Whether Flux builds a folder and applies what comes out: it is told to, or finds it below one without a kustomization.
    pub(super) fn is_by_flux(&self, world: &World) -> bool {
        world.folder.as_ref().is_some_and(|folder| self.by_flux.contains(folder) || self.is_written_for_flux(folder))
    }

    /// Whether somebody else applies a folder than Flux, which is told of others.
    pub(super) fn is_beside_flux(&self, world: &World) -> bool {
        world.folder.as_deref().is_some_and(|folder| self.is_outside_of_flux(folder))
    }

    /// The same for a folder that need not be built.
    pub(super) fn is_outside_of_flux(&self, folder: &str) -> bool {
        !self.by_flux.is_empty() && !self.is_flux_open && !up_from(folder).any(|top| self.by_flux.contains(top))
    }

    /// Whether there are folders that nobody applies.
    pub(super) fn has_left_over(&self) -> bool {
        !self.left_over.is_empty()
    }

    /// Whether nobody applies a folder.
    pub(super) fn is_left_over(&self, folder: &str) -> bool {
        self.left_over.contains(folder)
    }

    /// Whether a file belongs to what is refused, and what somebody is told to build.
    pub(super) fn is_told_to_build(&self, id: SourceId) -> bool {
        self.told.contains(&id)
    }

    /// Whether Flux applies the files of a folder as they are written. It goes into all folders below one without a
    /// kustomization.
    pub(super) fn is_written_for_flux(&self, folder: &str) -> bool {
        leftover::is_written_for_flux(folder, &self.by_flux, &self.recipes)
    }

    /// The folders without a kustomization from which Flux comes to the plain files of one.
    pub(super) fn listed_by_flux<'p>(&self, folder: &'p str) -> impl Iterator<Item = &'p str> {
        let plain = up_from(folder).take_while(|it| !self.recipes.contains_key(*it));
        plain.filter(|it| self.by_flux.contains(*it))
    }

    /// Whether the objects of a file are related to others as they are written.
    pub(super) fn is_written(&self, id: SourceId) -> bool {
        matches!(self.fate(id), None | Some(Fate::Forgotten)) || self.beside.contains(&id)
    }

    /// Whether a finding in files as they are written counts, and where a file that it needs should be named. Of a forgotten
    /// file, only what is certain is said: labels and namespaces are often added on the way.
    /// What is built is judged there, also where a kustomization that is refused would change it. `of` is the file of what it
    /// is about.
    pub(super) fn weigh_written(&self, rule: &Rule, finding: &mut Finding, of: Option<SourceId>) -> bool {
        let mut files = std::iter::once(finding.span.source).chain(of);
        let is_built = files.any(|file| self.fate(file) == Some(Fate::Built));
        let places = || std::iter::once(finding.span).chain(finding.related.iter().map(|label| label.span));
        let Some(label) = places().find_map(|place| self.forgotten.get(&place.source)) else {
            // What could not be read is said of the file, all else of what is built from it.
            return !is_built || rule.group == Group::Input && finding.subject.object().is_none();
        };
        finding.related.push(label.clone());
        let is_error = finding.severity.unwrap_or(rule.severity) == Severity::Error;
        if is_error && is_built && rule.group != Group::Input {
            // What is applied is right by itself.
            finding.severity = Some(Severity::Warning);
        }
        is_error || rule.group == Group::Input
    }
}

pub(super) fn is_written_twice(problem: &Problem) -> bool {
    matches!(problem.kind, ProblemKind::DuplicateKey | ProblemKind::RepeatedKey)
}

pub(super) fn is_below(inner: &str, folder: &str) -> bool {
    matches!(folder, "" | "/") && inner != folder
        || inner.strip_prefix(folder).is_some_and(|rest| rest.starts_with('/'))
}
