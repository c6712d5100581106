//! Which files belong to a run.
//!
//! Paths are physical (symbolic links resolved), so a file that is reached in two ways is read once, and outputs name
//! the file that has to be changed.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::io::Read;
use std::path::{Component, Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use ignore::{DirEntry, WalkBuilder, WalkState};

use super::beside;
use super::exit::Failure;
use super::origins::CHART;
use super::read::Unreadable;
use super::settings::configuration_in;
use super::tracked::{self, Tracked};
use super::withheld::Withheld;
use crate::cluster::{is_dockerfile, is_kustomization, is_script};
use crate::compose::helm::is_helmfile;
use crate::config;
use crate::lint::Beyond;
use crate::source::{Role, STDIN, way};

/// What a run is about.
#[derive(Default)]
pub(super) struct Found {
    /// What to read; see [`Found::sort`].
    pub(super) inputs: Vec<Input>,
    /// Folders below the given ones that could not be looked into.
    pub(super) unreadable: Vec<Unreadable>,
    /// Given paths that could not be read.
    pub(super) failures: Vec<Failure>,
    /// What should be known about the search.
    pub(super) warnings: Vec<Failure>,
    /// Folders in which all files were found.
    pub(super) folders: Vec<PathBuf>,
    /// What git knows in these, if that matters.
    pub(super) tracked: Vec<Tracked>,
    /// What renderings are made from, of what was found: charts and kustomizations.
    pub(super) recipes: Vec<PathBuf>,
    /// Dockerfiles and scripts.
    pub(super) beside: Vec<PathBuf>,
    /// Configuration files in these folders that hold for something to read.
    pub(super) configurations: Vec<PathBuf>,
    /// Files and folders above which there may be more configuration files.
    pub(super) tops: Vec<PathBuf>,
}

/// Something to read.
#[derive(Clone)]
pub(super) struct Input {
    /// The path as printed.
    pub(super) path: String,
    /// Where the bytes come from.
    pub(super) origin: Origin,
    /// Whether the user asked about it.
    pub(super) role: Role,
    /// How many bytes of its location lead to the folder of its project; see [`crate::Source::project`].
    pub(super) project: usize,
    /// Whether its name says that it is a template, and nobody has asked for it by that name.
    pub(super) is_template: bool,
}

impl Input {
    pub(super) fn new(path: String, origin: Origin, role: Role) -> Self {
        Self { path, origin, role, project: 0, is_template: false }
    }

    pub(super) fn of_file(file: PathBuf, role: Role, here: &Path) -> Self {
        Self::new(shown(&file, here), Origin::File(file), role)
    }

    /// Sorts by path, and what takes precedence first.
    fn by_path(a: &Self, b: &Self) -> Ordering {
        let in_order = a.path.cmp(&b.path).then_with(|| a.origin.cmp(&b.origin));
        in_order
            .then_with(|| (a.role == Role::Context).cmp(&(b.role == Role::Context)))
            .then(a.is_template.cmp(&b.is_template))
    }

    /// Where the file is, or would be.
    pub(super) fn file(&self) -> Option<&Path> {
        match &self.origin {
            Origin::Text(_, file) => file.as_deref(),
            Origin::Pipe(_) => None,
            Origin::File(file) => Some(file),
        }
    }

    /// Where the file is, or would be, with `/` between folders; the printed path when it is nowhere.
    pub(super) fn location(&self) -> Cow<'_, str> {
        self.file().map_or(Cow::Borrowed(&self.path), slashes)
    }
}

/// Where bytes come from. The order is that of precedence, should there be two for one path.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    /// Standard input, already read, or what a file is to become; and the file that it stands for.
    Text(Vec<u8>, Option<PathBuf>),
    /// A pipe, such as the shell's `<(helm template .)`: it has no place in a folder.
    Pipe(PathBuf),
    /// A file.
    File(PathBuf),
}

/// Two threads halve the time of a large project; more of them wait for one another.
const WALKERS: usize = 2;

/// What marks the folder in which a project begins.
const PROJECT_MARKS: [&str; 3] = [".git", "lameduck.yaml", ".lameduck.yaml"];

/// Finds the given files, those in the given folders, and, unless isolated, the rest of their projects, in no order.
pub(super) fn discover(paths: &[PathBuf], stdin_filename: Option<PathBuf>, isolated: bool) -> Result<Found, Failure> {
    let here = std::env::current_dir()
        .map_err(|error| Failure::new(format!("could not find out the current folder: {error}")))
        .map(physical)?;
    let mut search = Search { here, found: Found::default(), chosen: BTreeSet::new() };
    let mut projects = Vec::new();

    let mut paths = paths.to_vec();
    let stdin = stdin_filename.is_some() || paths.iter().any(|path| path == Path::new("-"));
    paths.retain(|path| path != Path::new("-"));
    if paths.is_empty() && !stdin {
        let root = project_of(&search.here).filter(|_| !isolated);
        paths.push(root.unwrap_or_else(|| search.here.clone()));
    } else if tracked::matters() && !isolated {
        search.choose(&mut paths, &mut projects);
    }
    if stdin {
        projects.extend(search.add_stdin(stdin_filename)?);
    }
    for path in &paths {
        projects.extend(search.add_argument(path));
    }
    projects.sort();
    projects.dedup();
    for project in projects.iter().filter(|_| !isolated) {
        search.add_folder(project, Role::Context);
    }
    search.found.place_in(&projects);
    Ok(search.found)
}

impl Found {
    fn add(&mut self, input: Input) {
        if let Some(file) = input.file() {
            let name = name(file);
            if config::is_config(name) {
                return;
            }
            if is_recipe(name) {
                self.recipes.push(file.to_owned());
            }
        }
        self.inputs.push(input);
    }

    /// Says of each file in which of some projects it is. Without one, the folder that was asked about is the project.
    fn place_in(&mut self, projects: &[PathBuf]) {
        let tops: Vec<Cow<'_, str>> = projects.iter().chain(&self.folders).map(|folder| slashes(folder)).collect();
        for input in &mut self.inputs {
            let location = input.location();
            let leads = |top: &&Cow<'_, str>| {
                location.strip_prefix(top.as_ref()).is_some_and(|rest| rest.starts_with('/') || top.ends_with('/'))
            };
            let top = tops.iter().find(leads).map(|top| top.len());
            input.project = top.or_else(|| location.rfind('/')).unwrap_or(0);
        }
    }

    /// Puts what to read in the order of the paths, every file once, and leaves out configurations that hold for nothing.
    pub(super) fn sort(&mut self) {
        let Self { inputs, configurations, .. } = self;
        // Two threads have sorted what they found, so this is mostly to put that together.
        inputs.sort_by(Input::by_path);
        inputs.dedup_by(|later, first| later.path == first.path && same_file(&later.origin, &first.origin));
        configurations.retain(|file| {
            let mut files = inputs.iter().filter_map(Input::file);
            file.parent().is_some_and(|folder| files.any(|file| file.starts_with(folder)))
        });
    }
}

/// What is at a path that no input has, if it is in one of the folders that were looked through.
pub(super) fn look(folders: &[PathBuf], withheld: &Withheld, path: &str) -> Beyond {
    let path = Path::new(path);
    if !folders.iter().any(|folder| path.starts_with(folder)) {
        return Beyond::Outside;
    }
    // What a link leads to has been looked through by its physical path.
    let linked = || std::fs::canonicalize(path).ok().filter(|real| real != path);
    let linked = || linked().filter(|real| folders.iter().any(|folder| real.starts_with(folder)));
    match std::fs::metadata(path) {
        Ok(metadata) if metadata.is_dir() => {
            linked().map_or(Beyond::Folder, |real| Beyond::Linked(slashes(&real).into_owned()))
        }
        Ok(_) if is_script(&slashes(path)) || holds_settings(name(path)) => {
            beside::read(path).map_or(Beyond::File, Beyond::Script)
        }
        Ok(_) => Beyond::File,
        Err(_) if withheld.has(path) => Beyond::Withheld,
        Err(_) => Beyond::Nothing,
    }
}

/// Whether a file may tell a program how long it has to stop.
fn holds_settings(name: &str) -> bool {
    [".env", ".properties"].iter().any(|ending| name.ends_with(ending))
}

struct Search {
    here: PathBuf,
    found: Found,
    /// Files that are to be reported in if they are found in their projects.
    chosen: BTreeSet<PathBuf>,
}

impl Search {
    /// Takes files out of the given paths that count only if a run over their whole project finds them. A hook is given
    /// whatever git tracks, hidden and ignored files included; CI does not look at these.
    fn choose(&mut self, paths: &mut Vec<PathBuf>, projects: &mut Vec<PathBuf>) {
        paths.retain(|path| {
            let file = physical(path.clone());
            let project = file.parent().and_then(context_of).filter(|_| file.is_file());
            let Some(project) = project else { return true };
            projects.push(project);
            self.found.tops.push(file.clone());
            self.chosen.insert(file);
            false
        });
    }

    /// Takes standard input; answers with the project of the file that it stands for. Without such a file it is the
    /// whole world: what a template renders to is complete.
    fn add_stdin(&mut self, filename: Option<PathBuf>) -> Result<Option<PathBuf>, Failure> {
        let mut bytes = Vec::new();
        std::io::stdin()
            .lock()
            .read_to_end(&mut bytes)
            .map_err(|error| Failure::new(format!("could not read standard input: {error}")))?;
        let filename = filename.map(|path| physical_file(&self.here.join(path)));
        let path = filename.as_ref().map_or_else(|| STDIN.to_owned(), |path| shown(path, &self.here));
        self.found.tops.extend(filename.clone());
        let project = filename.as_deref().and_then(Path::parent).and_then(context_of);
        self.found.inputs.push(Input::new(path, Origin::Text(bytes, filename), Role::Focus));
        Ok(project)
    }

    /// Takes a path from the command line; answers with its project.
    fn add_argument(&mut self, path: &Path) -> Option<PathBuf> {
        let metadata = match std::fs::metadata(path) {
            Ok(metadata) => metadata,
            Err(error) => {
                self.found.failures.push(no_such_path(path, &error));
                return None;
            }
        };
        if metadata.is_dir() {
            let folder = physical(path.to_owned());
            self.add_folder(&folder, Role::Focus);
            return context_of(&folder);
        }
        if !metadata.is_file() {
            let origin = Origin::Pipe(path.to_owned());
            let path = path.to_string_lossy().into_owned();
            self.found.inputs.push(Input::new(path, origin, Role::Focus));
            return None;
        }
        let file = physical(path.to_owned());
        let project = file.parent().and_then(context_of);
        self.found.tops.push(file.clone());
        let input = Input::of_file(file, Role::Focus, &self.here);
        self.found.add(input);
        project
    }

    fn add_folder(&mut self, folder: &Path, role: Role) {
        // Context comes last, so whatever is in a folder that was walked already has its role.
        if self.found.folders.iter().any(|walked| walked == folder) {
            return;
        }
        let tracked = if tracked::matters() {
            Tracked::below(folder).map_err(|warning| self.found.warnings.push(warning)).ok()
        } else {
            None
        };
        let (here, found, chosen) = (&self.here, &mut self.found, &self.chosen);
        let walked = found.folders.clone();
        let all = Mutex::new(&mut *found);
        let counts = |file: &Path| tracked.as_ref().is_none_or(|tracked| tracked.has(file)) || chosen.contains(file);
        walk(folder, walked, &counts, || {
            let mut part = Part { found: Found::default(), all: &all };
            move |seen| match seen {
                Seen::Folder(folder) => part.found.configurations.extend(configuration_in(folder)),
                Seen::File(file) if chosen.contains(&file) => part.found.add(Input::of_file(file, Role::Focus, here)),
                Seen::File(file) => part.found.add(Input::of_file(file, role, here)),
                Seen::Template(file) => part.found.add(Input { is_template: true, ..Input::of_file(file, role, here) }),
                Seen::Beside(file) => part.found.beside.push(file),
                Seen::Unreadable(error) => {
                    let (path, error) = walk_error(&error);
                    let path = shown(path.as_deref().unwrap_or(folder), here);
                    part.found.unreadable.push(Unreadable { path, role, error });
                }
            }
        });
        found.tops.push(folder.to_owned());
        found.folders.push(folder.to_owned());
        found.tracked.extend(tracked);
    }
}

/// Charts and kustomizations in a folder, but for those in folders that were walked before.
pub(super) fn recipes(folder: &Path, walked: &[PathBuf]) -> Vec<PathBuf> {
    let mut found = Found::default();
    let all = Mutex::new(&mut found);
    walk(folder, walked.to_vec(), &|_| true, || {
        let mut part = Part { found: Found::default(), all: &all };
        move |seen| match seen {
            Seen::File(file) if is_recipe(name(&file)) => part.found.recipes.push(file),
            _ => {}
        }
    });
    found.recipes
}

/// Whether renderings are made from a file of this name and what it names.
fn is_recipe(name: &str) -> bool {
    name == CHART || is_kustomization(name)
}

/// The name of a file; empty if it is not UTF-8, as no name is that means something here.
fn name(file: &Path) -> &str {
    str::from_utf8(name_bytes(file)).unwrap_or("")
}

fn name_bytes(file: &Path) -> &[u8] {
    let path = file.as_os_str().as_encoded_bytes();
    path.rsplit(|byte| std::path::is_separator((*byte).into())).next().unwrap_or(path)
}

/// What one thread finds. The others hear of it when it has found all, so that nobody waits for anybody.
struct Part<'a, 'f> {
    found: Found,
    all: &'a Mutex<&'f mut Found>,
}

impl Drop for Part<'_, '_> {
    fn drop(&mut self) {
        let Found { inputs, unreadable, recipes, beside, configurations, .. } = &mut self.found;
        inputs.sort_by(Input::by_path);
        let mut all = self.all.lock().unwrap_or_else(PoisonError::into_inner);
        all.inputs.append(inputs);
        all.unreadable.append(unreadable);
        all.recipes.append(recipes);
        all.beside.append(beside);
        all.configurations.append(configurations);
    }
}

/// A path as printed: relative to the current folder, with `/` between folders. One that has only the root in common with
/// it stays as it is.
pub(super) fn shown(path: &Path, here: &Path) -> String {
    // Nearly all paths are text and below it, which is told faster than what folders they consist of.
    let below = || path.to_str()?.strip_prefix(here.to_str()?)?.strip_prefix(std::path::MAIN_SEPARATOR);
    if below().is_none()
        && let Some(beside) = beside(path, here)
    {
        return beside;
    }
    let path = slashes(below().map(Path::new).or_else(|| path.strip_prefix(here).ok()).unwrap_or(path));
    if std::path::MAIN_SEPARATOR == '/' { path.into_owned() } else { path.trim_start_matches("//?/").to_owned() }
}

/// The way to a path that is not below a folder.
fn beside(path: &Path, here: &Path) -> Option<String> {
    let shared = path.ancestors().find(|folder| here.starts_with(folder))?;
    // From the root on, the whole path says more.
    let is_near = path.is_absolute() && shared != here && shared.parent().is_some();
    is_near.then(|| way(&format!("{}/", slashes(here)), &slashes(path)))
}

/// A path with `/` between folders.
pub(super) fn slashes(path: &Path) -> Cow<'_, str> {
    let path = path.to_str().map_or_else(|| path.to_string_lossy(), Cow::Borrowed);
    if std::path::MAIN_SEPARATOR == '/' { path } else { path.replace(std::path::MAIN_SEPARATOR, "/").into() }
}

/// What there is on a walk.
enum Seen<'w> {
    /// A folder that is entered, or has a file that a link leads to.
    Folder(&'w Path),
    /// The physical path of what may be a manifest.
    File(PathBuf),
    /// What may be a manifest once it is filled in.
    Template(PathBuf),
    /// What images are made with.
    Beside(PathBuf),
    /// What could not be looked at.
    Unreadable(ignore::Error),
}

/// What hidden folders with manifests are called after.
const KEEPERS: [&str; 8] = ["k8s", "kube", "deploy", "manifest", "gitops", "helm", "argocd", "flux"];

/// Walks through a folder and the folders in it, except those that were walked before, and tells of the files that count.
/// Of hidden ones only those folders do whose names promise manifests, such as `.k8s`. In no particular order: two threads
/// look around, and each sees what it comes across.
fn walk<S: FnMut(Seen<'_>) + Send>(
    folder: &Path,
    walked: Vec<PathBuf>,
    counts: &(dyn Fn(&Path) -> bool + Sync),
    begin: impl Fn() -> S,
) {
    let wanted = move |entry: &DirEntry| {
        let name = entry.file_name();
        let is_hidden = name.as_encoded_bytes().starts_with(b".");
        name != "node_modules"
            && (!is_hidden || promises_manifests(entry))
            && !walked.iter().any(|walked| walked == entry.path())
    };
    WalkBuilder::new(folder)
        .hidden(false)
        .threads(WALKERS)
        .filter_entry(move |entry| entry.depth() == 0 || wanted(entry))
        .build_parallel()
        .run(|| {
            let mut see = begin();
            Box::new(move |entry| {
                match entry {
                    Ok(entry) => see_entry(entry, counts, &mut see),
                    Err(error) => see(Seen::Unreadable(error)),
                }
                WalkState::Continue
            })
        });
}

fn promises_manifests(hidden: &DirEntry) -> bool {
    let name = hidden.file_name().to_string_lossy().to_ascii_lowercase();
    hidden.file_type().is_some_and(|kind| kind.is_dir()) && KEEPERS.iter().any(|word| name.contains(word))
}

fn see_entry(entry: DirEntry, counts: &dyn Fn(&Path) -> bool, see: &mut impl FnMut(Seen<'_>)) {
    let Some(kind) = entry.file_type() else { return };
    if kind.is_dir() {
        see(Seen::Folder(entry.path()));
    } else if !is_named_like_a_manifest(entry.path()) {
        let name = name(entry.path());
        if kind.is_file() && (is_script(name) || is_dockerfile(name)) && counts(entry.path()) {
            see(Seen::Beside(entry.into_path()));
        } else if kind.is_file() && is_named_like_a_template(name) && counts(entry.path()) {
            see(Seen::Template(entry.into_path()));
        }
    } else if !counts(entry.path()) {
        // Nobody asked for it.
    } else if kind.is_file() {
        see(Seen::File(entry.into_path()));
    } else if let Some(target) = std::fs::canonicalize(entry.path()).ok().filter(|target| target.is_file()) {
        // It may be in a folder that is not entered otherwise. Links to folders may form a circle, and a dangling link has
        // nothing to say.
        target.ancestors().skip(1).for_each(|folder| see(Seen::Folder(folder)));
        see(Seen::File(target));
    }
}

fn walk_error(error: &ignore::Error) -> (Option<PathBuf>, String) {
    match error {
        ignore::Error::WithPath { path, err } => (Some(path.clone()), walk_error(err).1),
        ignore::Error::WithDepth { err, .. } => walk_error(err),
        ignore::Error::Io(error) => (None, error.to_string()),
        other => (None, other.to_string()),
    }
}

/// Whether a file is looked at where only a folder is given.
pub(super) fn is_named_like_a_manifest(path: &Path) -> bool {
    let name = name_bytes(path);
    let has_extension = |extension: &&str| name.len() > extension.len() && name.ends_with(extension.as_bytes());
    [".yaml", ".yml", ".json"].iter().any(has_extension)
        || str::from_utf8(name).is_ok_and(is_kustomization)
        || name.ends_with(b".gotmpl") && is_helmfile(&slashes(path))
}

/// Whether a file is called as templates of manifests are: `web.yaml.j2`, `web.tmpl`. Helm's `_helpers.tpl` is none.
fn is_named_like_a_template(name: &str) -> bool {
    let Some((stem, ending)) = name.rsplit_once('.') else { return false };
    let is_of_yaml = [".yaml", ".yml"].iter().any(|extension| stem.ends_with(extension));
    match ending {
        "erb" | "gotmpl" | "j2" | "jinja" | "jinja2" | "template" => is_of_yaml,
        "tmpl" | "tpl" => is_of_yaml || !stem.contains('.') && !stem.starts_with('_'),
        _ => false,
    }
}

/// The nearest folder, from this one upwards, in which a project begins.
pub(super) fn project_of(folder: &Path) -> Option<PathBuf> {
    let begins = |folder: &&Path| PROJECT_MARKS.iter().any(|mark| folder.join(mark).exists());
    folder.ancestors().find(begins).map(Path::to_owned)
}

/// The folder in which everything may have to do with a file of this one: the repository. A configuration in a folder of it
/// says how to judge what is there, not what is around it.
pub(super) fn context_of(folder: &Path) -> Option<PathBuf> {
    repository_of(folder).map(Path::to_owned).or_else(|| project_of(folder))
}

/// The top folder of the repository that a path is in.
fn repository_of(path: &Path) -> Option<&Path> {
    path.ancestors().find(|folder| is_repository(folder))
}

/// Whether a folder is the top of a repository.
pub(super) fn is_repository(folder: &Path) -> bool {
    folder.join(PROJECT_MARKS[0]).exists()
}

/// The path without symbolic links; itself, when that cannot be found out.
fn physical(path: PathBuf) -> PathBuf {
    std::fs::canonicalize(&path).unwrap_or(path)
}

/// The physical path of a file that need not exist.
pub(super) fn physical_file(path: &Path) -> PathBuf {
    if let Ok(physical) = std::fs::canonicalize(path) {
        return physical;
    }
    match (path.parent().and_then(|folder| std::fs::canonicalize(folder).ok()), path.file_name()) {
        (Some(folder), Some(name)) => folder.join(name),
        _ => path.components().filter(|part| *part != Component::CurDir).collect(),
    }
}

/// Whether both, of equal path as printed, are one file: two names that are not UTF-8 may print alike.
fn same_file(a: &Origin, b: &Origin) -> bool {
    matches!((a, b), (Origin::Text(..), _) | (_, Origin::Text(..))) || a == b
}

fn no_such_path(path: &Path, error: &std::io::Error) -> Failure {
    let failure = Failure::new(format!("could not read `{}`: {error}", path.display()));
    if error.kind() != std::io::ErrorKind::NotFound {
        return failure.help("check its permissions");
    }
    match super::args::command_like(path) {
        Some(command) => failure.help(format!("did you mean the command `lameduck {command}`?")),
        None => failure.help("give a file, a folder, or `-` for standard input; without a path the project is checked"),
    }
}
