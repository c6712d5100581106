//! Checking files together: their relations, the rules, and what is kept quiet.

mod added;
mod apart;
mod commands;
mod company;
mod consequences;
mod copies;
mod disclaimed;
mod edited;
pub(super) mod ended;
mod filled;
mod finish;
mod forgotten;
mod frozen;
mod generated;
mod intent;
mod live;
mod lost;
mod mended;
mod namesakes;
mod one_node;
mod outdated;
mod printed;
pub(super) mod reach;
mod restarted;
mod run;
mod scripted;
pub(super) mod silence;
mod unbuilt;
pub(super) mod weigh;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use self::weigh::BLOCKS_DRAINS;
use super::built::Instance;
use super::built::evidence::Evidence;
use super::built::fellows::Fellows;
use super::built::sent::Sent;
use super::coverage::coverage;
use super::file::duplicates;
use super::worlds::appliers::{Applier, keep_written, syncs_written};
use super::worlds::around::Surroundings;
use super::worlds::world::World;
use super::worlds::{Fate, Worlds, dropped};
use super::{File, locate};
use crate::cluster::{Beside, Cluster, OwnImages, Purposes, Repositories, is_patch, perhaps_own};
use crate::config::{Config, Settings};
use crate::finding::Finding;
use crate::join::{Join, both, in_turn};
use crate::model::{Object, Problem, ProblemKind};
use crate::report::{Aside, Coverage, Diagnostic, Report};
use crate::rule::Rule;
use crate::rules::RULES;
use crate::source::{Role, Source, SourceId, Sources, Span, folder_of};
use crate::suppress::Ignore;
use ended::History;
use reach::{Reach, Reported};
pub(super) use run::run;

/// Checks files that were read as `SourceId(0)`, `SourceId(1)`, ... in the order of their paths.
pub fn check(mut files: Vec<File>, settings: &Settings) -> Report {
    check_with(&mut files, settings, Fields::Named, &in_turn)
}

/// A rule and what it found, in a box: findings are large, and are sorted and moved a few times.
pub(super) type Found = (&'static Rule, Box<Finding>);

/// Whether findings say which field they are at. For this their documents are read once more.
#[derive(Copy, Clone, PartialEq, Eq)]
pub enum Fields {
    /// [`Diagnostic::path`] is known.
    Named,
    /// It is empty.
    Unnamed,
}

/// Checks files as [`check`] does, where `join` can do two things at the same time. What is found is the same. Of the
/// files only the sources are taken: to give back the objects of many takes a while, for which not everybody has to wait.
pub fn check_with(files: &mut [File], settings: &Settings, fields: Fields, join: Join<'_>) -> Report {
    let worlds = Worlds::new(files.iter(), Surroundings::default(), join);
    let project = || Project::with(&*files, Some(&worlds), join).naming(fields);
    let (coverage, checked) = both(join, || coverage(files, &worlds), || project().check(None, settings));
    report(files, checked, coverage)
}

/// The report about files of which only the sources are taken.
pub fn report(files: &mut [File], checked: Checked, coverage: Coverage) -> Report {
    let Checked { mut diagnostics, silenced } = checked;
    namesakes::mark(files, &mut diagnostics);
    Report { sources: sources_of(files), diagnostics, silenced, aside: Aside::default(), coverage }
}

/// How far a check is, for those who wait for it.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// So many rules go through all that is written.
    Rules(usize),
    /// They go through so many things that were built.
    Built(usize),
    /// One of them is done.
    Done,
}

/// Who hears how far a check is.
pub type Listener<'l> = &'l (dyn Fn(Step) + Sync);

/// Files with the relations between all that is in them.
pub struct Project<'f> {
    files: Vec<Option<&'f File>>,
    /// The same by their folders; made when first asked for.
    by_folder: OnceLock<BTreeMap<String, Vec<SourceId>>>,
    sources: Sources<'f>,
    pub(super) cluster: Cluster<'f>,
    pub(super) worlds: Option<&'f Worlds>,
    pub(super) repositories: Option<(&'f Repositories, Arc<OwnImages>)>,
    pub(super) fields: Fields,
    reach: Reach,
    pub(super) join: Join<'f>,
    pub(super) listener: Listener<'f>,
    history: History<'f>,
}

/// What was found in some files.
#[derive(Default)]
pub struct Checked {
    /// What was found, sorted by source, place and rule.
    pub diagnostics: Vec<Diagnostic>,
    /// What is kept quiet, sorted alike.
    pub silenced: Vec<Diagnostic>,
}

impl<'f> Project<'f> {
    /// Relates what is in files, which come in the order of their paths.
    pub fn new(files: impl IntoIterator<Item = &'f File> + Clone, join: Join<'f>) -> Self {
        Self::with(files, None, join)
    }

    /// Relates what is in files, but for what is judged in what was built from them.
    pub fn with(files: impl IntoIterator<Item = &'f File> + Clone, worlds: Option<&'f Worlds>, join: Join<'f>) -> Self {
        let sources = Sources::new(files.clone().into_iter().map(|file| (file.id, &file.source)));
        let mut by_id: Vec<Option<&File>> = sources.iter().map(|_| None).collect();
        let (mut objects, mut problems) = (Vec::new(), Vec::new());
        for file in files {
            if worlds.is_none_or(|worlds| worlds.is_written(file.id)) {
                objects.extend(&file.objects);
            } else if worlds.is_some_and(|worlds| worlds.fate(file.id) == Some(Fate::Part)) {
                // What a patch changes may be missed otherwise in the object that it is for.
                objects.extend(file.objects.iter().filter(|object| is_patch(object)));
            }
            problems.extend(problems_of(file, worlds));
            if let Some(place) = by_id.get_mut(file.id.0 as usize) {
                *place = Some(file);
            }
        }
        problems.extend(worlds.into_iter().flat_map(|worlds| &worlds.problems));
        let purposes = || worlds.map_or_else(|| Purposes::new(&sources), |worlds| worlds.purposes(&sources));
        let mut cluster = Cluster::new_knowing(&sources, objects, problems, &purposes, join);
        let all = by_id.iter().flatten();
        let releases = all.clone().flat_map(|file| &file.releases).map(|release| release.name.as_str());
        for file in all.clone() {
            file.signs.iter().for_each(|sign| cluster.know(sign, &file.source));
        }
        cluster.know_owner(all.map(|file| (&file.source, file.objects.as_slice())), releases, join);
        if let Some(worlds) = worlds.filter(|worlds| worlds.has_left_over()) {
            let folder = |id: SourceId| by_id.get(id.0 as usize)?.map(|file| folder_of(file.source.location()));
            cluster.put_aside(|id| folder(id).is_some_and(|folder| worlds.is_left_over(folder)));
        }
        let appliers = worlds.map_or(&[][..], |worlds| &worlds.syncers);
        let folder =
            |object: &Object| by_id.get(object.span.source.0 as usize)?.map(|file| folder_of(file.source.location()));
        if let Some(worlds) = worlds.filter(|_| cluster.is_for_flux()) {
            cluster.leave_out_flux_for(|object| folder(object).is_some_and(|folder| worlds.is_outside_of_flux(folder)));
        }
        if !appliers.is_empty() {
            let special = Applier::unless_usual(appliers);
            cluster.leave_scales(|object| folder(object).is_some_and(|folder| keep_written(special, folder, object)));
            cluster.sync_as(special.is_empty(), |object| {
                folder(object).map_or_else(Vec::new, |folder| syncs_written(appliers, folder))
            });
        }
        Self {
            files: by_id,
            by_folder: OnceLock::new(),
            cluster,
            sources,
            worlds,
            repositories: None,
            fields: Fields::Named,
            reach: Reach::Given,
            join,
            listener: &|_| {},
            history: &|_| BTreeMap::new(),
        }
    }

    /// Says who knows the repositories that the files are in.
    #[must_use]
    pub fn beside(mut self, repositories: &'f Repositories) -> Self {
        let location = |file: Option<&'f File>| file.map_or("", |file| file.source.location());
        let locations = self.files.iter().copied().map(location).collect();
        let built = self.worlds.into_iter().flat_map(Worlds::built).map(|world| &world.file);
        let files = self.files.iter().copied().flatten().chain(built).filter(|_| repositories.build_images);
        let images = Arc::new(perhaps_own(files.flat_map(|file| &file.objects)));
        self.cluster.look_beside(Beside { repositories, locations, images: Arc::clone(&images) });
        Self { repositories: Some((repositories, images)), ..self }
    }

    /// Says whether findings name the fields that they are at.
    #[must_use]
    pub fn naming(self, fields: Fields) -> Self {
        Self { fields, ..self }
    }

    /// Says which findings are wanted.
    #[must_use]
    pub fn reaching(self, reach: Reach) -> Self {
        Self { reach, ..self }
    }

    /// Says who hears how far a check is.
    #[must_use]
    pub fn telling(self, listener: Listener<'f>) -> Self {
        Self { listener, ..self }
    }

    /// Says who knows when somebody last worked on a file's project.
    #[must_use]
    pub fn recalling(self, history: History<'f>) -> Self {
        Self { history, ..self }
    }

    /// The relations, with what holds for one of the files.
    pub fn cluster_for(&mut self, id: SourceId, settings: &Settings) -> &Cluster<'f> {
        let location = self.file(id).map_or("", |file| file.source.location());
        self.cluster.configure(&settings.of(location));
        &self.cluster
    }

    /// The sources.
    pub fn sources(&self) -> &Sources<'f> {
        &self.sources
    }

    /// Runs the rules: for all files to report in, or for some of them, in which the same is found with less effort.
    pub fn check(&mut self, only: Option<&BTreeSet<SourceId>>, settings: &Settings) -> Checked {
        let join = self.join;
        let files: Vec<&File> = match only {
            Some(only) => only.iter().filter_map(|id| self.file(*id)).collect(),
            None => self.files.iter().flatten().copied().collect(),
        };
        if let Some(only) = only {
            self.cluster.speak_of(only, self.problems_in(&files));
        }
        let reported = Reported::new(self.reach, &files);
        let by_id = self.files.clone();
        let built = self.worlds.into_iter().flat_map(Worlds::built);
        let evidence = Evidence::new(&by_id, built);
        let concerned = |world: &World| reported.concerns(&world.rendering.inputs);
        // What production says about staging is new there, too.
        let worlds = evidence.reached_from(concerned, only.is_none());
        // In an editor it is known which files are shown.
        let shown = files.iter().copied().filter(|file| only.is_none() || file.source.role == Role::Focus);
        let others = worlds.iter().filter(|_| only.is_some());
        let inputs = others.flat_map(|world| &world.rendering.inputs).filter_map(|id| self.file(*id));
        let looked_at: BTreeMap<SourceId, &File> = shown.chain(inputs).map(|file| (file.id, file)).collect();
        let groups = groups(looked_at.values().copied(), settings);
        let is_judged = |file: &&&File| self.fate(file.id) != Some(Fate::LeftOut);
        let ignores: Vec<&Ignore> = looked_at.values().filter(is_judged).flat_map(|file| &file.ignores).collect();
        let mut findings = Vec::new();
        let (fellows, sent) = (Fellows::new(self.worlds), Sent::new(&by_id, self.worlds));
        let is_first = |rule: &Rule| !RUNS_LAST.contains(&rule.id);
        let selected = |(config, _): &Group| RULES.iter().filter(|rule| is_first(rule) && config.selects(rule)).count();
        (self.listener)(Step::Rules(groups.iter().map(selected).sum()));
        for (config, group) in &groups {
            self.cluster.configure(config);
            let found = run(&self.cluster, config, is_first, &|_| None, join, self.listener);
            findings.extend(found.into_iter().filter_map(|(rule, mut finding)| {
                let of = self.cluster.file_of(finding.subject);
                let counts = self.worlds.is_none_or(|worlds| worlds.weigh_written(rule, &mut finding, of));
                if dropped::depends_on_applier(rule, &finding) {
                    self.tell_who_applies(&mut finding);
                }
                // Beside a forgotten file a budget that is built has more pods than are written there.
                let miscounts = || rule.id == BLOCKS_DRAINS && of.is_some_and(|id| self.fate(id) == Some(Fate::Built));
                let finds_pods = || (rule.id == NO_PODS || miscounts()) && self.guards_what_is_built(&finding);
                let is_answered = || {
                    fellows.answer_plain(self, rule, &finding)
                        || sent.answer_plain(&self.cluster, rule, finding.subject)
                };
                (counts && reported.has(&finding, group) && !finds_pods() && !is_answered()).then_some((rule, finding))
            }));
        }
        let mut diagnostics = self.finish(findings);
        let mut built = self.find_built(&worlds, only, &groups, &reported, &evidence, &sent);
        // What a chart's values decide is found in them, too.
        built.retain(|Instance { found: (_, finding), built, .. }| {
            let mut places = std::iter::once(&finding.span).chain(&built.keys);
            only.is_none_or(|only| places.any(|place| only.contains(&place.source)))
        });
        diagnostics.extend(self.finish_built(built));
        mended::settle(&mut diagnostics, self, &groups);
        intent::settle(&mut diagnostics, |id| self.file(id));
        copies::settle(&mut diagnostics, &self.files);
        frozen::settle(&mut diagnostics, &self.files);
        if let Some((repositories, _)) = &self.repositories {
            filled::settle(&mut diagnostics, repositories, &self.files);
            edited::settle(&mut diagnostics, repositories, &self.files);
            disclaimed::settle(&mut diagnostics, repositories, &self.files);
            restarted::settle(&mut diagnostics, repositories, &self.files);
            if self.cluster.is_delivered() {
                one_node::settle(&mut diagnostics, repositories, &self.files);
            }
        }
        let repositories = self.repositories.as_ref().map(|(repositories, _)| *repositories);
        if let Some(worlds) = self.worlds {
            forgotten::settle(&mut diagnostics, worlds, repositories, &self.files);
        }
        let printed = self.worlds.map(|worlds| printed::settle(&mut diagnostics, worlds, &self.files));
        ended::settle(&mut diagnostics, self.history, &self.files, &self.sources, self.worlds, repositories, &groups);
        lost::settle(&mut diagnostics, self.worlds, &self.files);
        silence::reclassify(&mut diagnostics, &groups);
        added::keep_wanted(&mut diagnostics, &groups);
        if let Some((repositories, _)) = &self.repositories {
            scripted::settle(&mut diagnostics, repositories, &self.files);
        }
        let (silenced, unused) = silence::silenced(&mut diagnostics, &ignores, &self.sources, &groups);
        let unused = silence::surely_unused(unused, self, &reported);
        let mut findings = Vec::new();
        for (config, group) in groups.iter().filter(|(config, _)| !config.audit) {
            let here = unused.iter().filter(|ignore| group.contains(&ignore.place.source));
            self.cluster.set_unused_ignores(here.filter_map(|ignore| ignore.unused(config)).collect());
            let found = run(&self.cluster, config, |rule| RUNS_LAST.contains(&rule.id), &|_| None, join, &|_| {});
            findings.extend(found.into_iter().filter(|(_, finding)| reported.has(finding, group)));
        }
        let mut last = self.finish(findings);
        silence::reclassify(&mut last, &groups);
        diagnostics.extend(last);
        // They are large, and this moves each of them once.
        diagnostics.sort_by_cached_key(|diagnostic| (diagnostic.finding.span, diagnostic.rule.id));
        self.merge_built(&mut diagnostics, &silenced);
        if let Some(worlds) = self.worlds {
            unbuilt::settle(&mut diagnostics, worlds, &self.files);
            apart::settle(&mut diagnostics, worlds, self);
        }
        printed.unwrap_or_default().tell_once(&mut diagnostics);
        weigh::tell_excuses(&mut diagnostics);
        generated::settle(&mut diagnostics, |id| self.file(id), |id| self.fate(id) == Some(Fate::Built));
        diagnostics.iter_mut().filter_map(|it| it.finding.help.as_mut()).for_each(crate::words::end_command);
        Checked { diagnostics, silenced }
    }

    /// Whether pods that were built are those that a budget does not find among the others.
    fn guards_what_is_built(&self, finding: &Finding) -> bool {
        let built = self.worlds.into_iter().flat_map(Worlds::built).flat_map(|world| &world.file.objects);
        self.cluster.guards_one_of(finding.subject, built)
    }

    /// Says what becomes of a wrong field in a file that Flux or Argo CD applies as it is written.
    fn tell_who_applies(&self, finding: &mut Finding) {
        let Some((worlds, file)) = self.worlds.zip(self.file(finding.span.source)) else { return };
        let (folder, object) = (folder_of(file.source.location()), locate::object_at(file, finding.span));
        if worlds.is_written_for_flux(folder) {
            dropped::by_flux(finding, object);
        } else {
            dropped::by_argo_cd(finding, object, &syncs_written(&worlds.syncers, folder));
        }
    }

    pub(super) fn fate(&self, id: SourceId) -> Option<Fate> {
        self.worlds.and_then(|worlds| worlds.fate(id))
    }

    /// What could not be understood in some files, or built from them.
    fn problems_in(&self, files: &[&'f File]) -> Vec<&'f Problem> {
        let ids: BTreeSet<SourceId> = files.iter().map(|file| file.id).collect();
        let written = files.iter().flat_map(|file| problems_of(file, self.worlds));
        let built = self.worlds.into_iter().flat_map(|worlds| &worlds.problems);
        written.chain(built.filter(|problem| ids.contains(&problem.span.source))).collect()
    }

    pub(super) fn files(&self) -> impl Iterator<Item = &'f File> + Clone {
        self.files.iter().copied().flatten()
    }

    pub(super) fn file(&self, id: SourceId) -> Option<&'f File> {
        self.files.get(id.0 as usize).copied().flatten()
    }

    /// The files of a folder, without those below it.
    pub(super) fn files_in(&self, folder: &str) -> impl Iterator<Item = &'f File> {
        let by_folder = self.by_folder.get_or_init(|| {
            let mut all: BTreeMap<String, Vec<SourceId>> = BTreeMap::new();
            for file in self.files() {
                all.entry(folder_of(file.source.location()).to_owned()).or_default().push(file.id);
            }
            all
        });
        by_folder.get(folder).into_iter().flatten().filter_map(|id| self.file(*id))
    }

    /// The object that is written around a place of the files.
    pub(super) fn object_at(&self, place: Span) -> Option<&'f Object> {
        locate::object_at(self.file(place.source)?, place)
    }
}

/// What could not be understood in a file. What is built from it is read again, but for what is lost on the way.
pub(super) fn problems_of<'f>(file: &'f File, worlds: Option<&Worlds>) -> impl Iterator<Item = &'f Problem> {
    let fate = worlds.and_then(|worlds| worlds.fate(file.id));
    let written = file.problems.iter().filter(move |problem| !worlds.is_some_and(|worlds| worlds.replaces(problem)));
    written.filter(move |problem| match fate {
        None | Some(Fate::Part | Fate::Forgotten) => true,
        Some(Fate::Built) => {
            use ProblemKind::{DuplicateKey, Gone, RepeatedKey, Syntax};
            match problem.kind {
                Gone { .. } => !worlds.is_some_and(|worlds| worlds.never_prints(file)),
                Syntax | DuplicateKey | RepeatedKey => !duplicates::is_merged(problem),
                _ => false,
            }
        }
        Some(Fate::LeftOut) => false,
    })
}

/// The rule about budgets without pods.
const NO_PODS: &str = "pdb-selects-nothing";

/// Rules about what the others left over.
pub(super) const RUNS_LAST: &[&str] = &["unused-ignore"];

/// Files of one configuration.
pub(super) type Group = (Config, BTreeSet<SourceId>);

/// Files by their configuration.
pub(super) fn groups<'f>(files: impl Iterator<Item = &'f File>, settings: &Settings) -> Vec<Group> {
    let mut groups: BTreeMap<Vec<usize>, Vec<SourceId>> = BTreeMap::new();
    for file in files {
        groups.entry(settings.layers_of(file.source.location())).or_default().push(file.id);
    }
    groups.into_iter().map(|(layers, group)| (settings.config(&layers), group.into_iter().collect())).collect()
}

/// A report of nothing but problems, all of one kind: of a configuration that cannot be used.
pub(super) fn problems_report(sources: Vec<Source>, problems: Vec<Problem>) -> Report {
    let mut files: Vec<File> = (0..).map(SourceId).zip(sources).map(|(id, source)| File::unread(id, source)).collect();
    for problem in problems {
        if let Some(file) = files.get_mut(problem.span.source.0 as usize) {
            file.problems.push(problem);
        }
    }
    let config = Config { select: vec!["invalid-configuration".to_owned()], ..Config::default() };
    let Checked { diagnostics, silenced } = Project::new(&files, &in_turn).check(None, &Settings::uniform(config));
    Report {
        sources: sources_of(&mut files),
        diagnostics,
        silenced,
        aside: Aside::default(),
        coverage: Coverage::default(),
    }
}

/// Takes the sources out of files.
fn sources_of(files: &mut [File]) -> Vec<Source> {
    files.iter_mut().map(|file| std::mem::take(&mut file.source)).collect()
}
