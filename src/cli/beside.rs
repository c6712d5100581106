//! Dockerfiles, scripts and what makes clusters, which are found with the manifests, and read only if somebody asks.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hash;
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, Mutex, OnceLock, PoisonError};

use foldhash::HashMap;

use super::called;
use super::origins::CHART;
use super::paths::{context_of, name_of, slashes};
use super::{installers, programs, retired, versions};
use crate::cluster::{Repositories, Repository, TooOld, is_dockerfile, is_java_build, is_script, too_old};

/// Longer files are no recipes, and no scripts that somebody understands.
const LONGEST: u64 = 256 * 1024;

/// Whether a file may say what runs in an image, by its name.
pub(super) fn is_for_images(name: &str) -> bool {
    is_script(name) || is_dockerfile(name) || is_java_build(name)
}

/// The repositories that some files are in.
pub(super) fn repositories(mut files: Vec<PathBuf>) -> Repositories {
    let tells_version = |file: &&PathBuf| file.ends_with(CHART) || versions::may_make_cluster(&name_of(file));
    let makers = files.iter().filter(tells_version).cloned().collect();
    let of_tools: Vec<PathBuf> = files.extract_if(.., |file| !is_for_images(&name_of(file))).collect();
    let build_images = files.iter().any(|file| is_dockerfile(&slashes(file)));
    let all: OnceLock<BTreeMap<PathBuf, Arc<Repository>>> = OnceLock::new();
    let top_above = once_a_path(context_of);
    let top_of = move |file: &Path| top_above(file.parent()?);
    let near = move |location: &str| {
        if files.is_empty() {
            return None;
        }
        let all = all.get_or_init(|| sort(&files, &top_of));
        all.get(&top_of(Path::new(location))?).cloned()
    };
    let mut repositories = Repositories::new(build_images, near, |path| read(Path::new(path)));
    let installers_in = once_a_path(move |top| installers::in_repository(top, &of_tools));
    let installers_above = once_a_path(move |folder| context_of(folder).map_or_default(|top| installers_in(&top)));
    repositories.installers = Box::new(move |manifest| Path::new(manifest).parent().map_or_default(&installers_above));
    // Several containers may run what is in one folder.
    let listens = once_a_key(|(folder, interpreter): &(PathBuf, _)| programs::handles_stop(folder, *interpreter));
    let finds = once_a_key(|(folder, word): &(PathBuf, &str)| programs::has_line(folder, word));
    let (played_in, stoppers_in) = (once_a_path(called::played_in), once_a_path(called::stoppers_in));
    let commands_in = once_a_path(called::commands_in);
    let commands_above = once_a_path(move |manifest| called::commands_above(manifest, &commands_in));
    let one_node_in = once_a_path(called::one_node_in);
    let one_node_above = once_a_path(move |folder| one_node_in(&context_of(folder)?));
    let is_given_up = once_a_path(retired::is_given_up);
    let is_given_up = once_a_path(move |folder| context_of(folder).is_some_and(|top| is_given_up(&top)));
    let applied_in = Arc::new(once_a_path(called::applied_in));
    let applied_too = Arc::clone(&applied_in);
    let repositories = repositories
        .with_players(move |manifest| called::player_of(Path::new(manifest), &played_in, &*applied_too))
        .with_stoppers(move |manifest, workload| called::stopper_of(Path::new(manifest), workload, &stoppers_in))
        .with_commands(move |manifest| commands_above(Path::new(manifest)))
        .with_appliers(move |manifest| called::is_applied(Path::new(manifest), &*applied_in))
        .with_tellers_of_one_node(move |manifest| one_node_above(Path::new(manifest).parent()?))
        .with_given_up(move |manifest| Path::new(manifest).parent().is_some_and(&is_given_up))
        .with_old_clusters(old_clusters(makers));
    let code_in = once_a_path(programs::code_in);
    repositories
        .with_fillers(move |manifest| programs::filler_of(Path::new(manifest), &code_in))
        .with_listeners(move |folder, interpreter| listens(&(folder.into(), interpreter)))
        .with_finders(move |folder, word| finds(&(folder.into(), word)))
}

/// Who tells what is too old in a cluster that one of some files makes, in the repository of a manifest, or that a README
/// above it promises.
fn old_clusters(files: Vec<PathBuf>) -> impl Fn(&str) -> Option<TooOld> {
    let promised = |folder: &Path| versions::promised(&read(&folder.join("README.md"))?);
    let made = move |file: &PathBuf| {
        let folder = file.parent()?;
        if file.ends_with(versions::FLUX) {
            let mut top = BufReader::new(std::fs::File::open(file).ok()?.take(1024)).lines().map_while(Result::ok);
            return top.any(|line| versions::is_old_flux(&line)).then_some((TooOld::Kubernetes, context_of(folder)?));
        }
        let is_chart = file.ends_with(CHART);
        let text = read(&if is_chart { folder.join("values.yaml") } else { file.clone() }).unwrap_or_default();
        if versions::names_old_webhook(&text) {
            Some((TooOld::Webhook, context_of(folder)?))
        } else if is_chart {
            promised(folder).map(|_| (TooOld::Kubernetes, folder.to_owned()))
        } else {
            too_old(&text).and_then(|_| Some((TooOld::Kubernetes, context_of(folder)?)))
        }
    };
    let all = LazyLock::new(move || files.iter().filter_map(made).collect::<BTreeSet<_>>());
    // The walk leaves out hidden files.
    let in_pipelines =
        |top: &Path| called::pipelines_in(top).find_map(|pipeline| versions::validated_for(&read(&pipeline)?));
    let in_hooks = |folder: &Path| too_old(&read(&folder.join(".pre-commit-config.yaml"))?);
    let promised_in = once_a_path(move |folder| promised(folder).or_else(|| in_hooks(folder)));
    let checked_in = once_a_path(in_pipelines);
    let promised_above = once_a_path(move |folder| {
        let top = context_of(folder)?;
        folder.ancestors().take_while(|it| it.starts_with(&top)).find_map(&promised_in).or_else(|| checked_in(&top))
    });
    move |manifest| {
        let made = all.iter().find(|(_, top)| Path::new(manifest).starts_with(top)).map(|(what, _)| *what);
        made.or_else(|| promised_above(Path::new(manifest).parent()?).map(|_| TooOld::Kubernetes))
    }
}

/// Many findings may be in one manifest, and many manifests in one folder.
fn once_a_path<T: Clone>(look: impl Fn(&Path) -> T) -> impl Fn(&Path) -> T {
    once_a_key(look)
}

/// Keeps the answers of a function.
fn once_a_key<K, T: Clone>(look: impl Fn(&K) -> T) -> impl Fn(&K) -> T
where
    K: ?Sized + ToOwned<Owned: Eq + Hash>,
{
    let known: Mutex<HashMap<K::Owned, T>> = Mutex::default();
    move |key| {
        let mut known = known.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(key.to_owned()).or_insert_with(|| look(key)).clone()
    }
}

fn sort(files: &[PathBuf], top_of: &dyn Fn(&Path) -> Option<PathBuf>) -> BTreeMap<PathBuf, Arc<Repository>> {
    let mut all: BTreeMap<PathBuf, Repository> = BTreeMap::new();
    for file in files {
        let Some(top) = top_of(file) else { continue };
        let Ok(path) = file.strip_prefix(&top) else { continue };
        let path = slashes(path).into_owned();
        let new = |top: &PathBuf| Repository { folder: slashes(top).into_owned(), name: title(top), files: Vec::new() };
        all.entry(top).or_insert_with_key(new).files.push(path);
    }
    all.into_iter()
        .map(|(top, mut repository)| {
            repository.files.sort();
            repository.files.dedup();
            (top, Arc::new(repository))
        })
        .collect()
}

/// What a repository is called where it was cloned from, or else its folder: pipelines call that as they like.
fn title(top: &Path) -> String {
    let settings = read(&top.join(".git/config")).unwrap_or_default();
    let origin = settings.split_once("[remote \"origin\"]").and_then(|(_, rest)| rest.split("\n[").next());
    let url = origin.and_then(|it| it.lines().find_map(|line| line.trim().strip_prefix("url = ")));
    let url = url.filter(|url| url.contains('@') || url.contains("://") && !url.starts_with("file:"));
    let name = url.and_then(|url| url.trim_end_matches('/').trim_end_matches(".git").rsplit(['/', ':']).next());
    name.map_or_else(|| name_of(top), str::to_owned)
}

pub(super) fn read(file: &Path) -> Option<String> {
    read_up_to(file, LONGEST)
}

/// A text of so many bytes at most.
pub(super) fn read_up_to(file: &Path, longest: u64) -> Option<String> {
    let mut text = String::new();
    let length = std::fs::File::open(file).ok()?.take(longest + 1).read_to_string(&mut text).ok()?;
    (length as u64 <= longest).then_some(text)
}
