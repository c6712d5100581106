//! Which findings of a run are new: since a revision, or by a commit that is about to be made.
//!
//! A hook is given the files of a commit, but what a commit breaks may be elsewhere: the Deployment whose budget is deleted,
//! or no longer selects it. So a hook says of the given files what CI says of them, and of all others what is new.

use std::collections::BTreeSet;
use std::path::Path;

use super::args::Check;
use super::baseline::Around;
use super::before::{Before, Known};
use super::discover::{Input, is_named_like_a_manifest};
use super::exit::Failure;
use super::git::{Difference, Side};
use super::paths::{physical_file, slashes};
use super::{terminal, tracked};
use crate::baseline::Ground;
use crate::config::{Settings, is_config};
use crate::join::Join;
use crate::lint::{Checked, File, Reach, Worlds};
use crate::report::{Diagnostic, Report};
use crate::source::{Role, Source, SourceId, Sources};

/// What a run compares with.
pub(super) struct News {
    /// What changed since a revision, or since the last commit.
    difference: Option<Difference>,
    /// Whether there is no commit yet.
    is_first: bool,
    /// Whether only new findings are wanted.
    is_asked_for: bool,
    /// The files that a hook was given.
    given: Option<BTreeSet<String>>,
    /// The given paths.
    named: Vec<String>,
}

impl News {
    /// Asks git, if it matters.
    pub(super) fn of(options: &Check) -> Result<Self, Failure> {
        let location = |path: &std::path::PathBuf| slashes(&physical_file(path)).into_owned();
        let is_hook =
            tracked::matters() && !options.isolated && !options.paths.is_empty() && options.stdin_filename.is_none();
        let here = std::env::current_dir().unwrap_or_default();
        let first = options.paths.first().map(|path| physical_file(path));
        let folder =
            first.as_deref().map_or(Some(&*here), |path| if path.is_dir() { Some(path) } else { path.parent() });
        let folder = folder.unwrap_or(&here);
        let mut is_first = false;
        let difference = match &options.since {
            Some(revision) => {
                let side = if is_hook { Side::Index } else { Side::Folder };
                Some(Difference::since(revision, side, folder)?)
            }
            // What git cannot say was told already, when it was asked for the files that it knows.
            None if is_hook => match Difference::of_commit(folder) {
                Ok(difference) => {
                    is_first = difference.is_none();
                    difference
                }
                Err(failure) => {
                    terminal::warn(&failure);
                    None
                }
            },
            None => None,
        };
        Ok(Self {
            difference,
            is_first,
            is_asked_for: options.since.is_some(),
            given: is_hook.then(|| options.paths.iter().map(location).collect()),
            named: options.paths.iter().map(location).collect(),
        })
    }

    /// Whether this is a hook with files.
    pub(super) fn is_hook(&self) -> bool {
        self.given.is_some()
    }

    /// Whether there may be something to compare.
    pub(super) fn is_wanted(&self) -> bool {
        self.is_asked_for || self.is_hook()
    }

    pub(super) fn reach(&self) -> Reach {
        if self.is_hook() { Reach::Everywhere } else { Reach::Given }
    }

    /// The files that differ.
    pub(super) fn changed(&self) -> Vec<&str> {
        self.difference.iter().flat_map(Difference::files).collect()
    }

    /// The same in a hook, which is not given all of them.
    pub(super) fn in_commit(&self) -> Vec<&str> {
        if self.is_hook() { self.changed() } else { Vec::new() }
    }

    /// The files that a run is about, unless these are all: those to report in, and those that differ. What a configuration
    /// says may matter for any.
    pub(super) fn asked(&self, files: &[File]) -> Option<BTreeSet<String>> {
        let is_given = |file: &&File| file.source().role == Role::Focus;
        let is_config = |difference: &Difference| difference.files().any(is_config);
        if files.iter().all(|file| is_given(&file))
            || self.is_hook() && self.difference.is_none()
            || self.difference.as_ref().is_some_and(is_config)
        {
            return None;
        }
        let given = files.iter().filter(is_given).map(|file| file.source().location().to_owned());
        let changed = self.changed().into_iter().map(str::to_owned);
        Some(given.chain(changed).chain(self.given.iter().flatten().cloned()).collect())
    }

    /// Whether a file counts although the configuration excludes it: it, or an excluded folder with it, was named by hand.
    pub(super) fn is_named(&self, input: &Input, settings: &Settings) -> bool {
        let location = input.location();
        let names = |named: &String| {
            let is_in =
                location.strip_prefix(named.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
            is_in && !settings.includes(named)
        };
        !self.is_hook() && input.role == Role::Focus && self.named.iter().any(names)
    }

    /// Whether what was found can only be judged by what was found before.
    pub(super) fn has_to_compare(&self, checked: &Checked, files: &[File], is_idle: bool) -> bool {
        let is_elsewhere = |diagnostic: &Diagnostic| {
            let file = files.get(diagnostic.finding.span.source.0 as usize);
            file.is_some_and(|file| file.source().role == Role::Context)
        };
        let all = &checked.diagnostics;
        self.difference.is_some()
            && (is_idle || if self.is_asked_for { !all.is_empty() } else { all.iter().any(is_elsewhere) })
    }

    /// What was found before.
    pub(super) fn known(
        &self,
        before: &Before<'_>,
        files: &[File],
        worlds: Worlds,
        join: Join<'_>,
    ) -> Result<Option<Known>, Failure> {
        self.difference.as_ref().map(|difference| before.findings(difference, files, worlds, join)).transpose()
    }

    /// Leaves in a report what is to be told. `manifests` is the number of its sources that are no configuration.
    pub(super) fn keep(&self, report: &mut Report, known: Option<&Known>, manifests: usize, around: &Around) {
        if !self.is_wanted() {
            return;
        }
        let sources = Sources::from(&*report.sources);
        let is_given = |id: SourceId| {
            let Some(source) = sources.get(id) else { return false };
            let Some(given) = &self.given else { return true };
            if (id.0 as usize) < manifests { source.role == Role::Focus } else { given.contains(source.location()) }
        };
        let belongs = |diagnostic: &Diagnostic| {
            let finding = &diagnostic.finding;
            is_given(finding.span.source) || finding.related.iter().any(|label| is_given(label.span.source))
        };
        // More paths than fit on a command line are given to several processes, each of which speaks of its own.
        let is_others = |diagnostic: &Diagnostic| {
            let id = diagnostic.finding.span.source;
            let location = sources.get(id).map_or("", Source::location);
            let has_changed = self.difference.as_ref().is_some_and(|difference| difference.has(location));
            self.is_hook() && !is_given(id) && has_changed && is_given_to_hooks(location)
        };
        let mut diagnostics = std::mem::take(&mut report.diagnostics);
        diagnostics.retain(|diagnostic| !is_others(diagnostic));
        let (mut told, unclear): (Vec<_>, Vec<_>) =
            diagnostics.into_iter().partition(|diagnostic| !self.is_asked_for && belongs(diagnostic));
        match (known, &self.difference) {
            (Some(known), Some(difference)) => {
                let ground = Ground { folder: difference.root.clone(), objects: around.seen_from(&difference.root) };
                let mut sorted = known.findings.sort_out(unclear, &sources, &ground, "before");
                told.extend(sorted.new);
                told.extend(sorted.accepted.extract_if(.., |it| known.has_spread(it)));
                if self.is_asked_for {
                    report.aside.earlier.extend(sorted.accepted.into_iter().filter(belongs));
                }
            }
            // Before the first commit there was nothing, and without git nobody knows.
            _ => told.extend(unclear.into_iter().filter(|_| self.is_first)),
        }
        if self.is_hook() {
            report.silenced.retain(|diagnostic| is_given(diagnostic.finding.span.source));
            report.aside.accepted.retain(|diagnostic| is_given(diagnostic.finding.span.source));
        }
        report.diagnostics = told;
        report.sort();
    }
}

/// What to ask about the past: a new overlay was not there, but the base was, in which its findings are.
pub(super) fn with_findings(asked: &BTreeSet<String>, checked: &Checked, files: &[File]) -> BTreeSet<String> {
    let built = checked.diagnostics.iter().filter(|it| it.built.is_some());
    let found = built.filter_map(|it| files.get(it.finding.span.source.0 as usize));
    found.map(|file| file.source().location().to_owned()).chain(asked.iter().cloned()).collect()
}

/// Whether pre-commit gives a file to the hooks, which ask for YAML and JSON.
fn is_given_to_hooks(location: &str) -> bool {
    is_named_like_a_manifest(Path::new(location)) && Path::new(location).extension().is_some()
}
