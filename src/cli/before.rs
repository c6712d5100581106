//! What was found before: in a revision, or before a commit. Files that have not changed are not read again.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::args::Check;
use super::baseline::{Around, Baselines};
use super::charts::Rendered;
use super::discover::{Found, Input, Origin, is_named_like_a_manifest, is_seen, look};
use super::exit::Failure;
use super::git::Difference;
use super::paths::shown;
use super::progress::Progress;
use super::read::{self, Texts};
use super::withheld::Withheld;
use super::written::Scripts;
use super::{exemptions, settings};
use crate::baseline::Baseline;
use crate::cluster::Repositories;
use crate::config::{Override, Settings, is_config};
use crate::join::Join;
use crate::lint::{Fields, File, Project, Reach, Surroundings, Worlds};
use crate::report::Diagnostic;
use crate::source::{Role, SourceId, Sources, to_u32};

/// What is needed to find out what was found before.
pub(super) struct Before<'r> {
    pub(super) options: &'r Check,
    pub(super) options_say: &'r Override,
    pub(super) found: &'r Found,
    pub(super) settings: &'r Settings,
    /// Files that the configuration of today leaves out.
    pub(super) left_out: &'r [Input],
    /// The charts of today.
    pub(super) charts: &'r Rendered<'r>,
    /// What lies beside the manifests today.
    pub(super) repositories: &'r Repositories,
    pub(super) scripts: &'r Arc<Scripts>,
    /// The files that are asked about, where these are not all.
    pub(super) asked: Option<&'r BTreeSet<String>>,
    /// Whether exemptions and globs are judged.
    pub(super) whole: bool,
}

/// What was found before.
#[derive(Default)]
pub(super) struct Known {
    pub(super) findings: Baseline,
    /// What was built or rendered, each with the rules that found something in it.
    roots: BTreeMap<String, BTreeSet<&'static str>>,
}

impl Known {
    /// Whether a finding at a line of a template or a base now holds with values, or in an overlay, that were free of it.
    pub(super) fn has_spread(&self, diagnostic: &Diagnostic) -> bool {
        let mut roots = diagnostic.built.iter().flat_map(|built| &built.roots);
        roots.any(|root| self.roots.get(&root.name).is_some_and(|rules| !rules.contains(diagnostic.rule.id)))
    }
}

impl Before<'_> {
    /// The findings of then, by the files of today and what is built from them. Their names are relative to the top folder
    /// of the repository.
    pub(super) fn findings(
        &self,
        difference: &Difference,
        files: &[File],
        worlds: Worlds,
        join: Join<'_>,
    ) -> Result<Known, Failure> {
        let options = self.options;
        let baselines: BTreeSet<String> = self.baseline_files();
        let of_charts = self.charts.files_before(difference);
        let matters = |file: &str| {
            is_named_like_a_manifest(Path::new(file)) || of_charts.contains(Path::new(file)) || baselines.contains(file)
        };
        let texts = difference.before(matters).map_err(|error| {
            Failure::new(format!("could not read what files were before: {error}"))
                .help("a clone without all objects has to fetch them first")
        })?;
        let bytes = |file: &Path| {
            let file = super::paths::physical_file(file);
            let location = super::paths::slashes(&file);
            match texts.get(location.as_ref()) {
                Some(text) => Ok(text.clone()),
                None if difference.has(&location) => Err(ErrorKind::NotFound.into()),
                None => std::fs::read(&file),
            }
        };
        let Some(settings) = self.settings(difference, &texts, &bytes)? else { return Ok(Known::default()) };
        let (changed, mut then): (Vec<&File>, Vec<&File>) =
            files.iter().partition(|file| difference.has(file.source().location()));
        let ids = changed.iter().map(|file| (file.source().location(), file.id())).collect();
        let mut old = self.old_files(difference, &ids, files.len(), &texts, &settings);
        for file in old.iter_mut().filter(|file| of_charts.contains(Path::new(file.source().location()))) {
            let Some(text) = texts.get(file.source().location()) else { continue };
            file.keep_text(String::from_utf8_lossy(text).into_owned());
        }
        then.retain(|file| settings.includes(file.source().location()));
        then.extend(&old);
        then.sort_by(|a, b| a.source().path.cmp(&b.source().path));

        let withheld = Withheld::beside(Arc::clone(self.scripts));
        let beyond = |path: &str| look(&self.found.folders, &withheld, path);
        let calls = |folder: &str| withheld.calls(Path::new(folder));
        let renderings = self.charts.before(&then, &settings, difference, &texts);
        let mut roots: BTreeMap<_, _> = renderings.iter().map(|it| (it.name.clone(), BTreeSet::new())).collect();
        let surroundings = Surroundings {
            around: &beyond,
            calls: &calls,
            renderings,
            asked: self.asked,
            worked_on: &difference.files().collect::<Vec<_>>(),
            ends_soon: true,
            ..Surroundings::default()
        };
        let replaced: BTreeSet<SourceId> = old.iter().map(File::id).collect();
        let has_same_paths = then.len() == files.len() && changed.iter().all(|file| replaced.contains(&file.id()));
        let worlds = if has_same_paths { worlds } else { Worlds::default() };
        let worlds = worlds.renewed(then.iter().copied(), has_same_paths.then_some(&replaced), surroundings, join);
        let built = worlds.renderings().filter(|it| it.problems.is_empty());
        roots.extend(built.map(|it| (it.name.clone(), BTreeSet::new())));
        let project = Project::with(then.iter().copied(), Some(&worlds), join).beside(self.repositories);
        let mut project = project.naming(Fields::Named).reaching(Reach::Everywhere);
        let checked = project.check(None, &settings);
        for diagnostic in &checked.diagnostics {
            for root in diagnostic.built.iter().flat_map(|built| &built.roots) {
                roots.get_mut(&root.name).into_iter().for_each(|rules| rules.extend([diagnostic.rule.id]));
            }
        }
        let sources = project.sources();
        let around = Around::of(then.iter().copied(), &[], true);
        // A baseline that was not there accepted nothing.
        let accepted = Baselines::read(options, &settings, &|file| match bytes(file) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Baseline::default().to_text().into_bytes()),
            other => other,
        })?;
        let (left, _) = accepted.sort_out(checked.diagnostics, sources, &settings, &accepted.grounds(&around));
        let mut known = Baseline::beside(&left, sources, &difference.root);
        if self.whole {
            let locations: Vec<String> = then.iter().map(|file| file.source().location().to_owned()).collect();
            let is_named = options.config.is_some();
            let idle = exemptions::judge(&checked.silenced, sources, &settings, &locations, &[], is_named);
            known.extend(Baseline::beside(&idle, &Sources::from(settings.sources()), &difference.root));
        }
        Ok(Known { findings: known, roots })
    }

    fn baseline_files(&self) -> BTreeSet<String> {
        let named = self.options.baseline.iter().cloned();
        let configured = self.settings.baselines().map(|path| PathBuf::from(&path.location));
        let physical = |file: PathBuf| super::paths::physical_file(&file);
        named.chain(configured).map(|file| super::paths::slashes(&physical(file)).into_owned()).collect()
    }

    /// The configuration of then; `None` if it was one that could not be used, so that nothing was found.
    fn settings(
        &self,
        difference: &Difference,
        texts: &BTreeMap<String, Vec<u8>>,
        bytes: &dyn Fn(&Path) -> std::io::Result<Vec<u8>>,
    ) -> Result<Option<Cow<'_, Settings>>, Failure> {
        let is_known = |file: &str| self.settings.sources().iter().any(|source| source.location() == file);
        if !difference.files().any(|file| is_config(file) || is_known(file)) {
            return Ok(Some(Cow::Borrowed(self.settings)));
        }
        let files = if let Some(file) = &self.options.config {
            vec![file.clone()]
        } else {
            let mut files = settings::all_configurations(self.found);
            files.extend(texts.keys().filter(|file| is_config(file)).map(PathBuf::from));
            files.sort();
            files.dedup();
            files.retain(|file| bytes(file).is_ok());
            files
        };
        let settings = settings::read_from(self.options, self.options_say.clone(), files, bytes)?;
        Ok(settings.ok().map(Cow::Owned))
    }

    /// The files of then that are not among those of today, or had another text: these keep their numbers.
    fn old_files(
        &self,
        difference: &Difference,
        ids: &BTreeMap<&str, SourceId>,
        first: usize,
        texts: &BTreeMap<String, Vec<u8>>,
        settings: &Settings,
    ) -> Vec<File> {
        let here = std::env::current_dir().and_then(std::fs::canonicalize).unwrap_or_default();
        let was_looked_at = |file: &str| {
            let below = file.strip_prefix(difference.root.as_str()).unwrap_or(file);
            ids.contains_key(file) || below.rsplit('/').enumerate().all(|(up, name)| is_seen(name, up > 0))
        };
        let mut inputs: Vec<Input> =
            self.left_out.iter().filter(|input| !difference.has(&input.location())).cloned().collect();
        for (file, text) in texts.iter().filter(|(file, _)| !is_config(file) && was_looked_at(file)) {
            let path = PathBuf::from(file);
            let origin = Origin::Text(text.clone(), Some(path.clone()));
            let project = difference.root.trim_end_matches('/').len();
            inputs.push(Input { project, ..Input::new(shown(&path, &here), origin, Role::Focus) });
        }
        inputs.retain(|input| settings.includes(&input.location()));
        let known: Vec<Option<SourceId>> = inputs.iter().map(|input| ids.get(&*input.location()).copied()).collect();
        let id = |index: usize| known.get(index).copied().flatten().unwrap_or(SourceId(to_u32(first + index)));
        read::read_numbered(inputs, id, Texts::Whole, &Progress::start(true)).0
    }
}
