//! Files that are checked together, under the configurations that hold for them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::document::Document;
use super::renderer::Trust;
use crate::baseline::Ground;
use crate::cli::baseline::{Around, Baselines};
use crate::cli::beside;
use crate::cli::charts::Charts;
use crate::cli::discover::{self, Input, Origin};
use crate::cli::exit::Failure;
use crate::cli::paths::slashes;
use crate::cli::progress::Progress;
use crate::cli::project::{self, Asking};
use crate::cli::read::{self, Texts};
use crate::cli::settings;
use crate::cli::withheld::Withheld;
use crate::cli::written::Scripts;
use crate::config::{Config, Override, Settings};
use crate::fix;
use crate::lint::Project;
use crate::report::{Diagnostic, Report};
use crate::source::{Role, Source, SourceId};
use crate::workspace::Workspace;

/// Files that are checked together.
#[derive(Default)]
pub(super) struct World {
    /// The files, by what [`super::document::key`] calls them.
    pub(super) workspace: Workspace,
    /// What holds for them: the last configurations without a mistake.
    pub(super) settings: Settings,
    /// The configuration files, with their mistakes if there are some.
    pub(super) configurations: Vec<PathBuf>,
    /// The mistakes in them.
    pub(super) mistakes: Option<Box<Report>>,
    /// The charts, if Helm may render them.
    pub(super) charts: Charts,
    /// The findings that are accepted, as the configurations say.
    baselines: Baselines,
    /// Where these lie, and what is around them.
    grounds: Vec<Ground>,
}

/// What went wrong.
#[derive(Default)]
pub(super) struct Trouble {
    /// What the user has to know, since something that was asked for does not happen.
    pub(super) told: Vec<String>,
    /// What is good to know when something is missed.
    pub(super) noted: Vec<String>,
}

/// The texts that are open, by the names of their files.
pub(super) type Open = BTreeMap<String, Document>;

impl World {
    /// The relations between all that is in the files.
    pub(super) fn project(&self) -> Project<'_> {
        self.workspace.project(read::join(self.workspace.files().count()))
    }

    /// The relations in the files as they are written.
    pub(super) fn written(&self) -> Project<'_> {
        self.workspace.written(read::join(self.workspace.files().count()))
    }

    /// Reads all that is in some folders, and what of their projects is around them, as a run of the command line would.
    /// Files that are known are not read again. Answers with what could not be read.
    pub(super) fn explore(
        &mut self,
        folders: &[PathBuf],
        named: Option<&Path>,
        open: &Open,
        trust: Option<&Trust>,
    ) -> Trouble {
        let mut trouble = Trouble::default();
        if folders.is_empty() {
            *self = Self::default();
            return trouble;
        }
        let mut found = match project::find(folders, None, false) {
            Ok(found) => found,
            Err(failure) => {
                trouble.noted.push(failure.to_string());
                return trouble;
            }
        };
        trouble.noted.extend(found.failures.iter().map(ToString::to_string));
        trouble.noted.extend(found.unreadable.iter().map(|one| one.failure().to_string()));
        trouble.told.extend(self.configure(|| settings::all_configurations(&found), named, open));

        self.charts = match trust {
            Some(trust) => Charts::find(&mut found, trust.helm.as_deref(), true, &[]),
            None => Charts::default(),
        };
        let folders = found.folders.clone();
        let scripts = Scripts::new(&found.beside);
        let known = Withheld::beside(Arc::clone(&scripts));
        // What git leaves out may change while the editor is open.
        self.workspace.look_around(move |path| discover::look(&folders, &Withheld::beside(Arc::clone(&scripts)), path));
        self.workspace.hear_calls(move |folder| known.calls(Path::new(folder)));
        self.workspace.look_beside(beside::repositories(std::mem::take(&mut found.beside)));
        let mut wanted = BTreeSet::new();
        let (mut ids, mut unread) = (Vec::new(), Vec::new());
        for mut input in found.inputs {
            input.path = input.location().into_owned();
            if !self.settings.includes(&input.path) || !wanted.insert(input.path.clone()) {
                continue;
            }
            if self.workspace.id(&input.path).is_none() {
                ids.push(self.workspace.claim(&input.path));
                unread.push(input);
            }
        }
        let is_new = |path: &str| open.contains_key(path) && !Path::new(path).exists() && self.settings.includes(path);
        let known = self.workspace.files().map(|file| file.source().path.clone());
        let gone: Vec<String> = known.filter(|path| !wanted.contains(path) && !is_new(path)).collect();
        for path in &gone {
            self.workspace.remove(path);
        }
        let id = |index| ids.get(index).copied().unwrap_or(SourceId(u32::MAX));
        let (files, unreadable) = read::read_numbered(unread, id, Texts::Whole, &Progress::start(true));
        for file in files {
            self.workspace.put(file);
        }
        trouble.noted.extend(unreadable.iter().map(|one| one.failure().to_string()));
        if !self.baselines.is_empty() {
            let around = Around::of(self.workspace.files(), &[], true);
            self.grounds = self.baselines.grounds(&around);
        }
        trouble
    }

    /// Findings without those that a baseline accepts.
    pub(super) fn unaccepted(&self, diagnostics: Vec<Diagnostic>) -> Vec<Diagnostic> {
        if self.baselines.is_empty() {
            return diagnostics;
        }
        let sources = self.workspace.sources();
        let (mut new, _) = self.baselines.sort_out(diagnostics, &sources, &self.settings, &self.grounds);
        new.sort_by(|a, b| a.finding.span.cmp(&b.finding.span).then_with(|| a.rule.id.cmp(b.rule.id)));
        new
    }

    /// Reads configuration files: the named one, or those that hold. With a mistake in one, those of before stay.
    pub(super) fn configure(
        &mut self,
        holding: impl FnOnce() -> Vec<PathBuf>,
        named: Option<&Path>,
        open: &Open,
    ) -> Option<String> {
        self.configurations = match named {
            Some(file) => vec![file.to_owned()],
            None => holding(),
        };
        let bytes = |file: &Path| match open.get(slashes(file).as_ref()) {
            Some(document) => Ok(document.text.clone().into_bytes()),
            None => std::fs::read(file),
        };
        let base = Config { today: Some(settings::today()), ..Config::default() };
        let asking = Asking { base, options_say: Override::default(), is_named: named.is_some(), bytes: &bytes };
        match project::configure(self.configurations.clone(), asking) {
            Ok(Ok(settings)) => {
                let baselines = Baselines::of_settings(&settings, &bytes);
                self.settings = settings;
                self.mistakes = None;
                self.baselines = match baselines {
                    Ok(baselines) => baselines,
                    Err(failure) => {
                        self.baselines = Baselines::default();
                        return Some(said(&failure));
                    }
                };
                self.grounds = self.baselines.grounds(&Around::default());
            }
            Ok(Err(mut report)) => {
                fix::prepare(&mut report);
                self.mistakes = Some(report);
            }
            Err(failure) => return Some(said(&failure)),
        }
        None
    }

    /// Takes a text in place of what is on disk. What is open in the editor is what the user asks about.
    pub(super) fn set(&mut self, path: &str, text: String) -> SourceId {
        let mut source = Source::new(path, text.into_bytes(), Role::Focus);
        source.location = Some(path.to_owned());
        source.project = self.project_above(path);
        self.workspace.set(source)
    }

    /// Reads a file from disk again; one that is no longer there is forgotten.
    pub(super) fn reload(&mut self, path: &str) -> Option<String> {
        let file = PathBuf::from(path);
        if !file.is_file() {
            self.workspace.remove(path);
            return None;
        }
        let role = self.role(path);
        let input =
            Input { project: self.project_above(path), ..Input::new(path.to_owned(), Origin::File(file), role) };
        let id = self.workspace.claim(path);
        let (files, unreadable) = read::read_numbered(vec![input], |_| id, Texts::Whole, &Progress::start(true));
        for file in files {
            self.workspace.put(file);
        }
        unreadable.first().map(|one| one.failure().to_string())
    }

    /// How many bytes of a path lead to the folder of its project.
    fn project_above(&self, path: &str) -> usize {
        let known = self.workspace.id(path).and_then(|id| self.workspace.file(id));
        let found = || {
            let folder = Path::new(path).parent()?;
            Some(slashes(&crate::cli::paths::project_of(folder)?).len())
        };
        known.map(|file| file.source().project).or_else(found).or_else(|| path.rfind('/')).unwrap_or(0)
    }

    fn role(&self, path: &str) -> Role {
        let known = self.workspace.id(path).and_then(|id| self.workspace.file(id));
        known.map_or(Role::Focus, |file| file.source().role)
    }
}

/// What a failure says, without what to try on a command line.
fn said(failure: &Failure) -> String {
    failure.to_string().lines().next().unwrap_or_default().to_owned()
}
