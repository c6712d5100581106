//! Releases that a tool is told to install without a command line, as the calls of Helm that they come to.

mod steps;
mod terraform;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::beside::read;
use super::called::pipelines_in;
use super::paths::slashes;
use crate::cluster::Installer;
use crate::compose::helm::{Call, VARIABLE};
use crate::compose::kustomize::join;
use crate::source::{SourceId, folder_of, to_u32};
use crate::yaml::{self, Node};

/// How many values of a release are read: aliases may make any number of a short text.
const MOST_VALUES: usize = 4096;

/// Whether a file of YAML may have such releases, by its name and the two folders above it.
pub(super) fn may_install(file: &Path) -> bool {
    const WORDS: &[&str] = &["ansible", "pipeline", "playbook", "roles", "skaffold", "tasks"];
    let mut names = file.iter().rev().take(3).filter_map(|name| name.to_str());
    names.any(|name| WORDS.iter().any(|word| name.contains(word)))
}

/// Those in the pipelines of a repository, and in the ones among some files that lie in it.
pub(super) fn in_repository(top: &Path, files: &[PathBuf]) -> Arc<[Installer]> {
    let mut files: Vec<PathBuf> = files.iter().cloned().chain(pipelines_in(top)).collect();
    files.sort();
    files.dedup();
    let of_file = |file: &PathBuf| {
        let path = slashes(file.strip_prefix(top).ok()?).into_owned();
        (!path.split('/').any(|folder| ["example", "examples"].contains(&folder))).then_some(())?;
        let calls = match file.extension()?.to_str()? {
            "tf" => terraform::calls(&read(file)?, folder_of(&path)),
            "yaml" | "yml" => steps::calls(&read(file)?, folder_of(&path)),
            _ => return None,
        };
        Some(calls.into_iter().map(move |call| Installer { file: path.clone(), call }))
    };
    files.iter().filter_map(of_file).flatten().collect()
}

/// A call with its paths counted from the top of the repository, not from a folder in it.
fn from_top(mut call: Call, folder: &str) -> Call {
    for path in call.files.iter_mut().chain([&mut call.chart]).filter(|path| !path.starts_with(VARIABLE)) {
        *path = join(folder, path).unwrap_or_else(|| VARIABLE.to_owned());
    }
    call
}

/// Adds a `key=value` for each value of a text of YAML.
fn set_text(text: &str, sets: &mut Vec<String>) {
    if let Some(tree) = yaml::parse(SourceId(0), text, 0..to_u32(text.len())).trees.first() {
        set_all("", tree.root(), sets);
    }
}

/// The same for what stands at a key.
fn set_all(key: &str, values: Node<'_>, sets: &mut Vec<String>) {
    if values.entries().next().is_none() {
        sets.push(format!("{key}={}", values.as_str().unwrap_or_else(|| values.text())));
    }
    for entry in values.entries() {
        if sets.len() < MOST_VALUES {
            set_all(&below(key, entry.key), entry.value, sets);
        }
    }
}

/// The key of a value within another one, as `--set` writes it.
fn below(outer: &str, key: &str) -> String {
    if outer.is_empty() { key.to_owned() } else { format!("{outer}.{key}") }
}
