//! Which files belong to a run.
//!
//! Paths are physical (symbolic links resolved), so a file that is reached in two ways is read once, and outputs name
//! the file that has to be changed.

mod walk;

use std::borrow::Cow;
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

pub(super) use self::walk::is_seen;
use self::walk::{Seen, walk, walk_error};
use super::beside;
use super::exit::Failure;
use super::origins::CHART;
use super::paths::{context_of, physical, physical_file, project_of, shown, slashes};
use super::read::Unreadable;
use super::settings::configuration_in;
use super::tracked::{self, Tracked};
use super::withheld::Withheld;
use crate::cluster::{is_kustomization, is_script};
use crate::compose::helm::is_helmfile;
use crate::config;
use crate::lint::Beyond;
use crate::source::{Role, STDIN};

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
    /// Dockerfiles, scripts, and the files of Terraform and of other tools that install charts.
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
    const ENDINGS: &[&str] =
        &[".env", ".properties", ".conf", ".conf.py", ".cfg", ".ini", ".toml", "puma.rb", "Caddyfile", "Corefile"];
    // As in `.env.production` and `env_file`.
    let is_of_variables = name.trim_start_matches('.').split(['.', '-', '_']).next() == Some("env");
    is_of_variables || ENDINGS.iter().any(|ending| name.ends_with(ending))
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

/// Whether a file is looked at where only a folder is given.
pub(super) fn is_named_like_a_manifest(path: &Path) -> bool {
    let name = name_bytes(path);
    let has_extension = |extension: &&str| name.len() > extension.len() && name.ends_with(extension.as_bytes());
    [".yaml", ".yml", ".json"].iter().any(has_extension)
        || str::from_utf8(name).is_ok_and(is_kustomization)
        || name.ends_with(b".gotmpl") && is_helmfile(&slashes(path))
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
