//! Which files a chart has, and what its dependencies are called.

use std::collections::BTreeSet;
use std::fs::{DirEntry, FileType};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use ignore::gitignore::Gitignore;

use super::cache::Ingredients;
use super::given::Given;
use super::{packed, schemas};
use crate::cli::helm::Scratch;
use crate::cli::origins::CHART;
use crate::compose::helm::{FOLDERS_OF_VALUES, RELEASE, first, is_for_environment, leans_on};
use crate::source::{SourceId, Span};
use crate::yaml::{Node, Value};

/// A chart with all that is in it.
#[derive(Clone)]
pub(super) struct Layout {
    pub(super) folder: PathBuf,
    /// Where its project begins.
    pub(super) top: Option<PathBuf>,
    /// As it is printed.
    pub(super) name: String,
    /// Templates of the chart and of those in it, definitions included.
    pub(super) templates: Vec<PathBuf>,
    /// Of each template, the names of the dependencies that lead to its chart.
    pub(super) below: Vec<Vec<String>>,
    /// Those templates that only a revision has.
    pub(super) gone: Vec<PathBuf>,
    /// Own values of the charts in it and then its own, with the names of the dependencies that lead to them.
    pub(super) values: Vec<(PathBuf, Vec<String>)>,
    /// Manifests that templates read, or that `.helmignore` names: Helm decides what becomes of them.
    pub(super) attached: Vec<PathBuf>,
    /// Values with which the chart's authors test it.
    tests: Vec<PathBuf>,
    /// Charts beside it that it depends on and that were not copied into it.
    pub(super) beside: Vec<(String, PathBuf)>,
    /// Charts that it depends on and that are nowhere: empty ones stand in for them.
    pub(super) absent: Vec<String>,
    /// Charts in it that are packed.
    packed: Vec<PathBuf>,
    /// Packed ones that are there as folders, too.
    pub(super) unpacked: Vec<PathBuf>,
    /// As `Chart.yaml` calls it: Helm names templates by it.
    chart: String,
    /// What it depends on, as values name it, with the place in `Chart.yaml` that asks for it.
    pub(super) dependencies: Vec<(String, Span)>,
    /// A link in it that leads out of the project, or a dependency out there. Helm would follow it.
    pub(super) stray: Option<PathBuf>,
    /// Whether the run is about files in it.
    pub(super) is_asked: bool,
    contents: OnceLock<[u8; 32]>,
    has_open_schema: OnceLock<bool>,
}

/// Where charts of the first version list their dependencies.
const REQUIREMENTS: &str = "requirements.yaml";

/// How deep charts are looked for in charts.
const DEEPEST: usize = 8;

/// The charts that are in no other one, by their folders.
pub(super) fn outermost(recipes: &[PathBuf]) -> Vec<PathBuf> {
    let mut folders: Vec<&Path> =
        recipes.iter().filter(|file| file.ends_with(CHART)).filter_map(|file| file.parent()).collect();
    folders.sort_unstable();
    folders.dedup();
    let is_inner = |folder: &&Path| {
        folder.ancestors().skip(1).any(|above| above.ends_with("charts") && above.with_file_name(CHART).is_file())
    };
    folders.into_iter().filter(|folder| !is_inner(folder)).map(Path::to_owned).collect()
}

/// Whether templates or values of a chart, or of one beside it that it depends on, are among the files of a commit.
pub(super) fn is_made_of(folder: &Path, files: &[&Path]) -> bool {
    let is_part = |file: &Path| file.ends_with("values.yaml") || file.iter().any(|name| name == "templates");
    let parts_of = |chart: PathBuf| files.iter().filter(move |file| file.strip_prefix(&chart).is_ok_and(is_part));
    let has_changed = |dependency: &Dependency| {
        let chart = dependency.beside(folder);
        let is_used = dependency.repository.starts_with("file://") && chart.is_dir();
        let mut parts = parts_of(chart).peekable();
        // Without the values that it had, all old findings of those that use it would count as new.
        is_used && parts.peek().is_some() && parts.all(|file| file.is_file() || !file.ends_with("values.yaml"))
    };
    parts_of(folder.to_owned()).next().is_some()
        || files.iter().copied().any(is_part)
            && Recipe::read(folder).is_some_and(|it| it.dependencies.iter().any(has_changed))
}

/// Whether a folder is that of a chart's templates. One in it may have the same name.
pub(super) fn has_templates(folder: &Path) -> bool {
    folder.ends_with("templates") && folder.with_file_name(CHART).is_file()
}

impl Layout {
    /// Reads a chart's folder, and what is in it if that is `wanted`; `None` for one that is not rendered by itself.
    /// `here` is the working directory, by which it is named.
    pub(super) fn read(folder: &Path, wanted: bool, here: &Path) -> Option<Self> {
        let recipe = Recipe::read(folder)?;
        if recipe.is_library {
            return None;
        }
        let dependencies = recipe.dependencies.iter().map(|one| (one.alias.clone(), one.place)).collect();
        let mut layout = Self {
            name: crate::cli::paths::shown(folder, here),
            templates: Vec::new(),
            below: Vec::new(),
            gone: Vec::new(),
            values: Vec::new(),
            tests: Vec::new(),
            beside: Vec::new(),
            absent: Vec::new(),
            packed: Vec::new(),
            attached: Vec::new(),
            unpacked: Vec::new(),
            chart: recipe.name.clone(),
            folder: folder.to_owned(),
            dependencies,
            top: None,
            stray: None,
            is_asked: true,
            contents: OnceLock::new(),
            has_open_schema: OnceLock::new(),
        };
        if wanted {
            layout.tests = files_in(&folder.join("ci")).into_iter().filter(|file| is_values(file)).collect();
            layout.add(folder, &recipe, &[], DEEPEST);
            layout.attached = files_below(&folder.join("files"), DEEPEST);
            layout.leave_out_ignored();
            layout.attached.retain(|file| crate::cli::discover::is_named_like_a_manifest(file));
            let context = crate::cli::paths::context_of(folder);
            // An archive has no repository around its charts.
            let is_sibling = |other: &Path| context.is_none() && other.parent() == folder.parent();
            let project = context.as_deref().unwrap_or(folder);
            let beside = layout.beside.iter().map(|(_, folder)| folder.as_path());
            let beside = beside.filter(|folder| !folder.starts_with(project) && !is_sibling(folder));
            let stray = layout.files().filter(|file| leads_out(file, folder, project)).chain(beside).next();
            layout.stray = stray.map(Path::to_owned);
        }
        Some(layout)
    }

    /// What most people call a release of it: as the chart. Other names only matter where a chart mixes both up.
    pub(super) fn release(&self) -> &str {
        if is_release_name(&self.chart) { &self.chart } else { RELEASE }
    }

    /// The same chart without some that it depends on, if its own objects are the same then. `texts` are its templates,
    /// `values` its own.
    pub(super) fn without(&self, absent: &BTreeSet<&str>, texts: &[String], values: &str) -> Option<Self> {
        let values = first(SourceId(0), values);
        let values = values.as_ref().and_then(|parsed| parsed.trees.first()).map(|tree| tree.root());
        let recipe = Recipe::read(&self.folder)?;
        let lists =
            [CHART, REQUIREMENTS].map(|file| std::fs::read_to_string(self.folder.join(file)).unwrap_or_default());
        let mut asked = recipe.dependencies.iter().filter(|one| absent.contains(&one.name.as_str()));
        let is_needed = asked.any(|one| texts.iter().chain(&lists).any(|text| leans_on(text, &one.alias, values)));
        let absent = absent.iter().map(|&name| name.to_owned()).collect();
        (!texts.is_empty() && !is_needed).then(|| Self { absent, ..self.clone() })
    }

    /// The same chart with the templates that it had among some deleted files, if there are any.
    pub(super) fn with_gone(&self, files: &[&Path]) -> Option<Self> {
        let mut layout = None;
        for &file in files.iter().filter(|file| self.is_around(file) && !file.ends_with("NOTES.txt")) {
            let Some(folder) = file.ancestors().find(|folder| has_templates(folder)) else { continue };
            if let Some((_, below)) = self.templates.iter().zip(&self.below).find(|(it, _)| it.starts_with(folder)) {
                let layout = layout.get_or_insert_with(|| self.clone());
                layout.templates.push(file.to_owned());
                layout.below.push(below.clone());
                layout.gone.push(file.to_owned());
            }
        }
        layout
    }

    /// Whether it has a folder for other charts, which Helm may have filled.
    pub(super) fn has_downloads(&self) -> bool {
        let mut charts = self.beside.iter().map(|(_, folder)| folder).chain([&self.folder]);
        charts.any(|chart| chart.join("charts").is_dir())
    }

    /// Whether a copy of it gets charts that are not in its folder.
    pub(super) fn gets_charts(&self) -> bool {
        !self.beside.is_empty() || !self.absent.is_empty()
    }

    /// Whether there are packed charts in it.
    pub(super) fn has_packed(&self) -> bool {
        !self.packed.is_empty()
    }

    /// The same chart with those unpacked that were packed in it, in a folder that is there as long as the first answer.
    pub(super) fn unpack(&self) -> io::Result<(Scratch, Self)> {
        let scratch = Scratch::new()?;
        let mut layout = self.clone();
        let recipe = Recipe::read(&self.folder);
        for (number, archive) in self.packed.iter().enumerate() {
            let folder = packed::unpack(archive, &scratch.path().join(number.to_string()))?;
            let Some(inner) = Recipe::read(&folder) else { continue };
            // Some keep a chart in both ways, or in two versions, of which one will do.
            let mut open = folders_in(&self.folder.join("charts")).into_iter().filter_map(|open| Recipe::read(&open));
            if open.any(|open| open.name == inner.name) || layout.beside.iter().any(|(name, _)| *name == inner.name) {
                layout.unpacked.push(archive.clone());
                continue;
            }
            for name in recipe.iter().flat_map(|recipe| recipe.names_of(&inner)) {
                layout.add(&folder, &inner, &[name], DEEPEST);
            }
            layout.beside.push((inner.name.clone(), folder));
            layout.unpacked.push(archive.clone());
        }
        Ok((scratch, layout))
    }

    fn add(&mut self, folder: &Path, recipe: &Recipe, below: &[String], levels: usize) {
        let Some(levels) = levels.checked_sub(1) else { return };
        let mut inside: Vec<(PathBuf, Recipe)> = folders_in(&folder.join("charts"))
            .into_iter()
            .filter_map(|folder| Recipe::read(&folder).map(|recipe| (folder, recipe)))
            .collect();
        if below.is_empty() {
            // Of a chart that is there in both ways Helm takes either, by chance. People edit the folder.
            let is_open = |file: &PathBuf| {
                let name = crate::cli::paths::name_of(file);
                let mut versions = inside.iter().filter_map(|(_, open)| name.strip_prefix(&format!("{}-", open.name)));
                versions.any(|version| version.trim_start_matches('v').starts_with(|it: char| it.is_ascii_digit()))
            };
            (self.unpacked, self.packed) =
                files_in(&folder.join("charts")).into_iter().filter(|file| packed::is_packed(file)).partition(is_open);
            for dependency in &recipe.dependencies {
                let is_there = |(_, inner): &(PathBuf, Recipe)| inner.name == dependency.name;
                let packed = self.packed.iter().any(|file| {
                    let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
                    name.starts_with(&format!("{}-", dependency.name))
                });
                if packed || inside.iter().any(is_there) {
                    continue;
                }
                let beside = dependency.beside(folder);
                // Who wraps a chart of others often calls it the same.
                let is_it = |recipe: &Recipe| recipe.name == dependency.name && beside != folder;
                if let Some(recipe) = Recipe::read(&beside).filter(is_it) {
                    self.beside.push((dependency.name.clone(), beside.clone()));
                    inside.push((beside, recipe));
                }
            }
        }
        for (folder, inner) in &inside {
            for name in recipe.names_of(inner) {
                self.add(folder, inner, &[below, &[name]].concat(), levels);
            }
        }
        for file in files_below(&folder.join("templates"), DEEPEST) {
            // Helm renders nothing of a library, so its manual may lie here.
            let name = crate::cli::paths::name_of(&file);
            let is_prose = name == "NOTES.txt"
                || recipe.is_library
                    && !name.starts_with('_')
                    && !crate::cli::discover::is_named_like_a_manifest(&file);
            if !self.templates.contains(&file) && !is_prose {
                self.templates.push(file);
                self.below.push(below.to_vec());
            }
        }
        let values = folder.join("values.yaml");
        if values.is_file() {
            self.values.push((values, below.to_vec()));
        }
    }

    /// Takes what `.helmignore` names for no template, and no packed chart. Its patterns are git's, except those with a `!`.
    fn leave_out_ignored(&mut self) {
        let (ignored, _) = Gitignore::new(self.folder.join(".helmignore"));
        let is_ignored = |file: &Path| {
            let own = file.strip_prefix(&self.folder).ok().filter(|_| ignored.num_whitelists() == 0);
            own.is_some_and(|own| ignored.matched_path_or_any_parents(own, false).is_ignore())
        };
        self.packed.retain(|file| !is_ignored(file));
        let all = std::mem::take(&mut self.templates).into_iter().zip(std::mem::take(&mut self.below));
        let (left_out, kept): (Vec<_>, Vec<_>) = all.partition(|(file, _)| is_ignored(file));
        self.attached.extend(left_out.into_iter().map(|(file, _)| file));
        (self.templates, self.below) = kept.into_iter().unzip();
    }

    /// A digest of all that is in it, and in the charts beside it that it needs.
    pub(super) fn contents(&self) -> [u8; 32] {
        *self.contents.get_or_init(|| {
            let mut all = Ingredients::default();
            all.folder(&self.folder, DEEPEST * 2);
            self.beside.iter().for_each(|(_, folder)| all.folder(folder, DEEPEST * 2));
            all.digest()
        })
    }

    /// Whether Helm would fetch other documents to hold values against its schemas.
    pub(super) fn has_open_schema(&self) -> bool {
        let mut charts = self.beside.iter().map(|(_, folder)| folder).chain([&self.folder]);
        *self.has_open_schema.get_or_init(|| charts.any(|chart| schemas::refer_outside(chart, DEEPEST)))
    }

    /// Whether a file is in its folder, or in that of a chart beside it that it needs.
    pub(super) fn is_around(&self, file: &Path) -> bool {
        file.starts_with(&self.folder) || self.beside.iter().any(|(_, folder)| file.starts_with(folder))
    }

    /// All files that a finding may be in.
    pub(super) fn files(&self) -> impl Iterator<Item = &Path> {
        let values = self.values.iter().map(|(file, _)| file);
        self.templates.iter().chain(values).chain(&self.tests).chain(&self.attached).map(PathBuf::as_path)
    }

    /// The values with which it is rendered, besides its own: none, and each of its test's.
    pub(super) fn runs(&self) -> impl Iterator<Item = Given> {
        let tests = self.tests.iter().map(|file| Given::file(file));
        std::iter::once(Given::default()).chain(tests)
    }

    /// Its files of values for environments: somebody may install it with these, though nothing here says so.
    pub(super) fn environments(&self) -> Vec<PathBuf> {
        let folders = FOLDERS_OF_VALUES.iter().map(|folder| self.folder.join(folder));
        let files = std::iter::once(self.folder.clone()).chain(folders).flat_map(|folder| files_in(&folder));
        let is_one = |file: &PathBuf| {
            file.strip_prefix(&self.folder).is_ok_and(|path| is_for_environment(&crate::cli::paths::slashes(path)))
        };
        files.filter(is_one).collect()
    }

    /// The files beside its folder, or beside a `charts` around that, where no other chart is there.
    pub(super) fn neighbours(&self) -> Vec<PathBuf> {
        let is_inside = |folder: &&Path| self.top.as_ref().is_some_and(|top| folder.starts_with(top));
        let Some(above) = self.folder.parent().filter(is_inside) else { return Vec::new() };
        if unsorted(above, |kind| kind.is_dir()).any(|it| it != self.folder && it.join(CHART).exists()) {
            return Vec::new();
        }
        let further = above.parent().filter(|_| above.ends_with("charts")).filter(is_inside);
        [above].into_iter().chain(further).flat_map(files_in).collect()
    }

    /// The file that Helm calls `web/charts/api/templates/a.yaml`.
    pub(super) fn file_of(&self, path: &str) -> Option<PathBuf> {
        let inside = path.strip_prefix(&self.chart)?.strip_prefix('/')?;
        let file = self.folder.join(inside);
        self.templates.contains(&file).then_some(file)
    }
}

/// Whether a file is reached by a link that leads out of the project.
fn leads_out(file: &Path, chart: &Path, project: &Path) -> bool {
    let inside = file.ancestors().take_while(|part| *part != chart && part.parent().is_some());
    let mut links = inside.filter(|part| part.is_symlink());
    links.next().is_some() && !std::fs::canonicalize(file).is_ok_and(|file| file.starts_with(project))
}

fn is_values(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    name.ends_with("-values.yaml") || name.ends_with("-values.yml") || name == "values.yaml"
}

/// What is needed of a `Chart.yaml`.
pub(in crate::cli) struct Recipe {
    pub(in crate::cli) name: String,
    pub(super) version: String,
    is_library: bool,
    pub(in crate::cli) dependencies: Vec<Dependency>,
}

/// Another chart that a chart asks for.
pub(in crate::cli) struct Dependency {
    pub(in crate::cli) name: String,
    /// As the values name it.
    pub(in crate::cli) alias: String,
    repository: String,
    /// In `Chart.yaml`, unless the list is in a file of its own.
    place: Span,
}

impl Dependency {
    /// Where it is in the same repository, if it is.
    fn beside(&self, folder: &Path) -> PathBuf {
        let path = self.repository.strip_prefix("file://").map_or_else(|| format!("../{}", self.name), str::to_owned);
        std::fs::canonicalize(folder.join(path)).unwrap_or_default()
    }
}

impl Recipe {
    /// What the values call another chart that this one depends on.
    fn names_of(&self, inner: &Self) -> Vec<String> {
        let asked = self.dependencies.iter().filter(|dependency| dependency.name == inner.name);
        let names: Vec<String> = asked.map(|dependency| dependency.alias.clone()).collect();
        if names.is_empty() { vec![inner.name.clone()] } else { names }
    }

    pub(in crate::cli) fn read(folder: &Path) -> Option<Self> {
        let text = std::fs::read_to_string(folder.join(CHART)).ok()?;
        let parsed = first(SourceId(0), &text)?;
        let root = parsed.trees.first()?.root();
        let more = std::fs::read_to_string(folder.join(REQUIREMENTS)).unwrap_or_default();
        let more = first(SourceId(0), &more);
        let more = more.as_ref().and_then(|parsed| parsed.trees.first());
        let lists = [(root, true)].into_iter().chain(more.map(|tree| (tree.root(), false)));
        let lists = lists.filter_map(|(root, is_here)| Some((root.get("dependencies")?, is_here)));
        let items = lists.flat_map(|(entry, is_here)| entry.value.items().map(move |item| (item, is_here)));
        let dependency = |(node, is_here): (Node<'_>, bool)| {
            let name = text_of(node, "name")?;
            let alias = text_of(node, "alias").unwrap_or_else(|| name.clone());
            let place = if is_here { node.span() } else { Span::default() };
            Some(Dependency { name, alias, repository: text_of(node, "repository").unwrap_or_default(), place })
        };
        Some(Self {
            name: text_of(root, "name")?,
            version: text_of(root, "version").unwrap_or_default(),
            is_library: text_of(root, "type").as_deref() == Some("library"),
            dependencies: items.filter_map(dependency).collect(),
        })
    }
}

fn text_of(node: Node<'_>, key: &str) -> Option<String> {
    match node.get(key)?.value.value() {
        Value::Str(text) => Some(text.to_owned()),
        _ => None,
    }
}

/// What is in a folder, in order. What is at the end of a link counts.
fn entries(folder: &Path, counts: impl Fn(FileType) -> bool) -> Vec<PathBuf> {
    let mut entries: Vec<PathBuf> = unsorted(folder, counts).collect();
    entries.sort();
    entries
}

/// The same as far as somebody asks.
fn unsorted(folder: &Path, counts: impl Fn(FileType) -> bool) -> impl Iterator<Item = PathBuf> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let kind = |entry: &DirEntry| match entry.file_type() {
        Ok(kind) if !kind.is_symlink() => Some(kind),
        _ => std::fs::metadata(entry.path()).ok().map(|metadata| metadata.file_type()),
    };
    entries.filter(move |entry| kind(entry).is_some_and(&counts)).map(|entry| entry.path())
}

fn files_in(folder: &Path) -> Vec<PathBuf> {
    entries(folder, |kind| kind.is_file())
}

fn folders_in(folder: &Path) -> Vec<PathBuf> {
    entries(folder, |kind| kind.is_dir())
}

fn files_below(folder: &Path, levels: usize) -> Vec<PathBuf> {
    let Some(levels) = levels.checked_sub(1) else { return Vec::new() };
    let mut files = files_in(folder);
    for folder in folders_in(folder) {
        files.extend(files_below(&folder, levels));
    }
    files
}

/// Whether Helm takes a name for a release.
/// Source: helm `pkg/chart/common/util/validate_name.go`.
pub(super) fn is_release_name(name: &str) -> bool {
    const LONGEST: usize = 53;
    let is_plain = |part: &str| {
        let is_word = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
        part.starts_with(is_word) && part.ends_with(is_word) && part.chars().all(|c| is_word(c) || c == '-')
    };
    name.len() <= LONGEST && name.split('.').all(is_plain)
}
