//! Which configuration holds for which file: the nearest one upwards, with what it extends and its overrides, under the
//! command line.

use std::sync::Arc;

use super::{ChartValues, Config, ConfigFile, Exemption, FailOn, FileGlob, Override, Path};
use crate::model::{Problem, ProblemKind};
use crate::rules::RULES;
use crate::source::{Role, Source, SourceId, Span};

/// Which configuration holds for which file.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// What holds without a configuration file.
    base: Config,
    /// What the command line says, which wins.
    command_line: Override,
    /// Configurations by their folders; the longest folder first.
    scopes: Vec<Scope>,
    /// Every configuration file, by the number of its source.
    files: Vec<ConfigFile>,
    /// The texts of these files, which the places in them count in.
    sources: Arc<Vec<Source>>,
    /// Whether the only configuration file holds for all files, wherever they are.
    is_named: bool,
    /// Whether every rule runs, whatever is written.
    asks_all: bool,
}

/// Configuration files with mistakes.
pub(crate) struct Mistakes {
    pub(crate) sources: Vec<Source>,
    pub(crate) problems: Vec<Problem>,
}

/// A folder with a configuration file.
#[derive(Clone, Debug)]
struct Scope {
    /// With a `/` behind it.
    folder: String,
    /// The numbers of the files that make up its configuration: what is extended comes first.
    files: Vec<usize>,
}

impl Settings {
    /// The same configuration for every file.
    pub fn uniform(config: Config) -> Self {
        Self { base: config, ..Self::default() }
    }

    /// Reads configuration files, none of which counts if there is a mistake in one. One whose role is context holds only
    /// where another one extends it.
    pub(crate) fn parse(base: Config, command_line: Override, mut sources: Vec<Source>) -> Result<Self, Mistakes> {
        let mut files = Vec::new();
        let mut problems = Vec::new();
        for (id, source) in (0..).zip(&sources) {
            let (file, wrong) = ConfigFile::read(SourceId(id), source);
            problems.extend(wrong);
            files.push(file);
        }
        let mut scopes = Vec::new();
        for (number, source) in sources.iter().enumerate().filter(|(_, source)| source.role == Role::Focus) {
            match chain(number, &files, &sources) {
                Ok(files) => scopes.push(Scope { folder: source.folder().to_owned(), files }),
                Err(problem) => problems.push(*problem),
            }
        }
        if !problems.is_empty() {
            for source in &mut sources {
                source.role = Role::Focus;
            }
            return Err(Mistakes { sources, problems });
        }
        scopes.sort_by(|a, b| b.folder.len().cmp(&a.folder.len()).then_with(|| a.folder.cmp(&b.folder)));
        Ok(Self { base, command_line, scopes, files, sources: Arc::new(sources), is_named: false, asks_all: false })
    }

    /// Makes a configuration file that the user named hold for all files, wherever they are.
    #[must_use]
    pub fn named(self) -> Self {
        Self { is_named: true, ..self }
    }

    /// The same versions and thresholds, but every rule runs, and nothing keeps it quiet.
    #[cfg(feature = "cli")]
    #[must_use]
    pub(crate) fn with_all_rules(&self) -> Self {
        Self { asks_all: true, ..self.clone() }
    }

    /// What holds for a file: the number of its scope, then those of the overrides in it. Files with equal layers have one
    /// configuration.
    pub(crate) fn layers_of(&self, location: &str) -> Vec<usize> {
        let Some((number, scope)) = self.scope_of(location) else { return Vec::new() };
        let overrides = self.files_of(scope).flat_map(|file| &file.overrides).enumerate();
        let overrides = overrides.filter(|(_, (globs, _))| matches_any(globs, location, &scope.folder));
        std::iter::once(number).chain(overrides.map(|(index, _)| index)).collect()
    }

    /// The configuration that layers make up.
    pub(crate) fn config(&self, layers: &[usize]) -> Config {
        let mut config = self.base.clone();
        if let Some((first, rest)) = layers.split_first()
            && let Some(scope) = self.scopes.get(*first)
        {
            let mut index = 0;
            for file in self.files_of(scope) {
                apply(&mut config, &file.everywhere, &scope.folder);
                for (_, changed) in &file.overrides {
                    if rest.contains(&index) {
                        apply(&mut config, changed, &scope.folder);
                    }
                    index += 1;
                }
            }
        }
        apply(&mut config, &self.command_line, "");
        if self.asks_all { config.with_all_rules() } else { config }
    }

    /// The configuration of a file.
    pub fn of(&self, location: &str) -> Config {
        self.config(&self.layers_of(location))
    }

    /// Whether the nearest configuration wants a file to be looked at.
    pub fn includes(&self, location: &str) -> bool {
        let Some((_, scope)) = self.scope_of(location) else { return true };
        let included = self.files_of(scope).rev().map(|file| &file.include).find(|globs| !globs.is_empty());
        let mut excluded = self.files_of(scope).map(|file| &file.exclude);
        included.is_none_or(|globs| matches_any(globs, location, &scope.folder))
            && !excluded.any(|globs| matches_any(globs, location, &scope.folder))
    }

    /// What fails a run, if a configuration says so: the outermost one, since a run has one exit code.
    pub fn fail_on(&self) -> Option<FailOn> {
        self.scopes.iter().rev().find_map(|scope| self.files_of(scope).rev().find_map(|file| file.fail_on))
    }

    /// Whether files of tests are judged as all others, at least some of them.
    pub fn includes_tests(&self) -> bool {
        let written = self.files.iter().flat_map(|file| {
            std::iter::once(&file.everywhere).chain(file.overrides.iter().map(|(_, changed)| changed))
        });
        written.chain([&self.command_line]).any(|one| one.include_tests == Some(true))
    }

    /// The baseline for a file, if its configuration names one.
    pub fn baseline_of(&self, location: &str) -> Option<&Path> {
        let (_, scope) = self.scope_of(location)?;
        self.files_of(scope).rev().find_map(|file| file.baseline.as_ref())
    }

    /// The configuration that holds for a file, without those that it extends.
    #[cfg(feature = "cli")]
    pub(crate) fn file_for(&self, location: &str) -> Option<&Source> {
        self.sources.get(*self.scope_of(location)?.1.files.last()?)
    }

    /// Every baseline that a configuration names.
    pub fn baselines(&self) -> impl Iterator<Item = &Path> {
        self.scopes.iter().filter_map(|scope| self.files_of(scope).rev().find_map(|file| file.baseline.as_ref()))
    }

    /// Every chart that a configuration names with values.
    pub fn charts(&self) -> impl Iterator<Item = &ChartValues> {
        self.files.iter().flat_map(|file| &file.charts)
    }

    /// The texts of all configuration files.
    pub fn sources(&self) -> &[Source] {
        &self.sources
    }

    /// The text of a configuration file.
    pub fn source(&self, id: SourceId) -> Option<&Source> {
        self.sources.get(id.0 as usize)
    }

    /// Every exemption of a configuration file, with a configuration that it is a part of.
    pub fn exemptions(&self) -> Vec<(Exemption, Config)> {
        let mut exemptions = Vec::new();
        for (number, scope) in self.scopes.iter().enumerate() {
            let everywhere = self.config(&[number]);
            let of = |exemption: &Exemption| Exemption { folder: scope.folder.clone(), ..exemption.clone() };
            let mut index = 0;
            for file in self.files_of(scope) {
                exemptions
                    .extend(file.everywhere.exemptions.iter().map(|exemption| (of(exemption), everywhere.clone())));
                for (_, changed) in &file.overrides {
                    let config = self.config(&[number, index]);
                    exemptions.extend(changed.exemptions.iter().map(|exemption| (of(exemption), config.clone())));
                    index += 1;
                }
            }
        }
        exemptions
    }

    /// The globs that choose none of some files, with what they are to do: `include`, `exclude`, or the `paths` of an
    /// override.
    pub fn idle_globs(&self, locations: &[&str]) -> Vec<(&FileGlob, &'static str)> {
        let mut idle: Vec<(&FileGlob, &'static str)> = Vec::new();
        let mut busy: Vec<&FileGlob> = Vec::new();
        let mut by_scope: Vec<Vec<&str>> = self.scopes.iter().map(|_| Vec::new()).collect();
        for location in locations {
            if let Some(here) = self.scope_of(location).and_then(|(number, _)| by_scope.get_mut(number)) {
                here.push(location);
            }
        }
        for (scope, here) in self.scopes.iter().zip(by_scope) {
            for file in self.files_of(scope) {
                let include = file.include.iter().map(|glob| (glob, "include"));
                let exclude = file.exclude.iter().map(|glob| (glob, "exclude"));
                let paths = file.overrides.iter().flat_map(|(globs, _)| globs).map(|glob| (glob, "paths"));
                for (glob, what) in include.chain(exclude).chain(paths) {
                    if here.iter().any(|location| glob.covers(location, &scope.folder)) {
                        busy.push(glob);
                    } else {
                        idle.push((glob, what));
                    }
                }
            }
        }
        // What several configurations extend has done its part when it chooses something for one of them.
        idle.retain(|(glob, _)| busy.iter().all(|busy| busy.place != glob.place));
        idle.sort_by_key(|(glob, _)| glob.place);
        idle.dedup_by_key(|(glob, _)| glob.place);
        idle
    }

    /// Severities of single rules that run nowhere, because they are off by default and nobody selects them.
    pub fn idle_severities(&self) -> Vec<(&str, Span)> {
        let without_command_line = Self { command_line: Override::default(), ..self.clone() };
        let mut idle = Vec::new();
        let mut busy = Vec::new();
        for (number, scope) in self.scopes.iter().enumerate() {
            let overrides: Vec<&Override> =
                self.files_of(scope).flat_map(|file| &file.overrides).map(|(_, changed)| changed).collect();
            let mut configs = vec![without_command_line.config(&[number])];
            configs.extend((0..overrides.len()).map(|index| without_command_line.config(&[number, index])));
            let everywhere = self.files_of(scope).map(|file| &file.everywhere);
            for (name, place) in everywhere.chain(overrides).flat_map(|one| &one.named) {
                let rule = RULES.iter().find(|rule| rule.id == name && !rule.enabled);
                let runs = rule.is_none_or(|rule| configs.iter().any(|config| config.selects(rule)));
                if runs { busy.push(*place) } else { idle.push((name.as_str(), *place)) }
            }
        }
        idle.retain(|(_, place)| !busy.contains(place));
        idle.sort_by_key(|(_, place)| *place);
        idle.dedup_by_key(|(_, place)| *place);
        idle
    }

    fn files_of<'s>(&'s self, scope: &'s Scope) -> impl DoubleEndedIterator<Item = &'s ConfigFile> {
        scope.files.iter().filter_map(|number| self.files.get(*number))
    }

    fn scope_of(&self, location: &str) -> Option<(usize, &Scope)> {
        let holds = |scope: &Scope| self.is_named || location.starts_with(scope.folder.as_str());
        self.scopes.iter().enumerate().find(|(_, scope)| holds(scope))
    }
}

/// The numbers of a configuration file and of those that it extends, the outermost of them first.
fn chain(number: usize, files: &[ConfigFile], sources: &[Source]) -> Result<Vec<usize>, Box<Problem>> {
    let mut chain = vec![number];
    while let Some(extends) = chain.last().and_then(|last| files.get(*last)?.extends.as_ref()) {
        let next = sources.iter().position(|source| source.location() == extends.location);
        let problem = match next {
            Some(next) if !chain.contains(&next) => {
                chain.push(next);
                continue;
            }
            Some(_) => "these configurations extend one another in a circle",
            None => "there is no such configuration to extend, or it could not be read",
        };
        return Err(Box::new(Problem {
            kind: ProblemKind::Configuration,
            span: extends.place,
            message: problem.to_owned(),
            help: Some("give the path of a file, relative to this one's folder".to_owned()),
            related: None,
            repair: None,
        }));
    }
    chain.reverse();
    Ok(chain)
}

fn apply(config: &mut Config, changed: &Override, folder: &str) {
    config.kubernetes = changed.kubernetes.unwrap_or(config.kubernetes);
    config.names_version |= changed.kubernetes.is_some();
    config.include_tests = changed.include_tests.unwrap_or(config.include_tests);
    if let Some(select) = &changed.select {
        config.select.clone_from(select);
        config.extend_select.clear();
    }
    config.extend_select.extend_from_slice(&changed.extend_select);
    config.ignore.extend_from_slice(&changed.ignore);
    // Whoever asks for a rule by its own name gets it, whatever was said before.
    for name in changed.select.iter().flatten().chain(&changed.extend_select) {
        config.off.remove(name);
    }
    for (rule, severity) in &changed.severity {
        config.severity.insert(rule.clone(), *severity);
        config.off.remove(rule);
    }
    config.off.extend(changed.off.iter().cloned());
    for (name, number) in &changed.thresholds {
        config.thresholds.set(name, *number);
    }
    let exemptions = changed.exemptions.iter().cloned();
    config.exemptions.extend(exemptions.map(|exemption| Exemption { folder: folder.to_owned(), ..exemption }));
}

fn matches_any(globs: &[FileGlob], location: &str, folder: &str) -> bool {
    globs.iter().any(|glob| glob.covers(location, folder))
}
