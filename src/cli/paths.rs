//! Paths as they are on the disk and as they are printed, and the projects that they are in.

use std::borrow::Cow;
use std::path::{Component, Path, PathBuf};

use crate::source::way;

/// What marks the folder in which a project begins.
const PROJECT_MARKS: [&str; 3] = [".git", "lameduck.yaml", ".lameduck.yaml"];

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

/// How the names of templates end.
pub(super) const OF_TEMPLATES: &[&str] = &[
    "envsubst", "erb", "gotmpl", "hbs", "in", "j2", "jinja", "jinja2", "mustache", "template", "tftpl", "tmpl", "tpl",
];

/// What a file or a folder is called.
pub(super) fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// With how many folders two paths begin alike.
pub(super) fn in_common(one: &Path, other: &Path) -> usize {
    one.components().zip(other.components()).take_while(|(one, other)| one == other).count()
}

/// The top folder of the repository that a path is in.
pub(super) fn repository_of(path: &Path) -> Option<&Path> {
    path.ancestors().find(|folder| is_repository(folder))
}

/// Whether a folder is the top of a repository.
pub(super) fn is_repository(folder: &Path) -> bool {
    folder.join(PROJECT_MARKS[0]).exists()
}

/// The path without symbolic links; itself, when that cannot be found out.
pub(super) fn physical(path: PathBuf) -> PathBuf {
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
