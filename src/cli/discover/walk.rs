//! The walk through a folder, and which of its files are worth a look by their names.

use std::path::{Path, PathBuf};

use ignore::{DirEntry, WalkBuilder, WalkState};

use super::{is_named_like_a_manifest, name};
use crate::cli::beside::is_for_images;
use crate::cli::installers::may_install;
use crate::cli::origins::CHART;
use crate::cli::paths::OF_TEMPLATES;
use crate::cli::versions::may_make_cluster;

/// Two threads halve the time of a large project; more of them wait for one another.
const WALKERS: usize = 2;

/// What there is on a walk.
pub(super) enum Seen<'w> {
    /// A folder that is entered, or has a file that a link leads to.
    Folder(&'w Path),
    /// The physical path of what may be a manifest.
    File(PathBuf),
    /// What may be a manifest once it is filled in.
    Template(PathBuf),
    /// What images, clusters and releases are made with.
    Beside(PathBuf),
    /// What could not be looked at.
    Unreadable(ignore::Error),
}

/// What hidden folders with manifests are called after.
const KEEPERS: [&str; 8] = ["k8s", "kube", "deploy", "manifest", "gitops", "helm", "argocd", "flux"];

/// Walks through a folder and the folders in it, except those that were walked before, and tells of the files that count.
/// Of hidden ones only those folders do whose names promise manifests, such as `.k8s`. In no particular order: two threads
/// look around, and each sees what it comes across.
pub(super) fn walk<S: FnMut(Seen<'_>) + Send>(
    folder: &Path,
    walked: Vec<PathBuf>,
    counts: &(dyn Fn(&Path) -> bool + Sync),
    begin: impl Fn() -> S,
) {
    let wanted = move |entry: &DirEntry| {
        is_seen(&entry.file_name().to_string_lossy(), entry.file_type().is_some_and(|kind| kind.is_dir()))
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

/// Whether a walk looks at a file or a folder, by its name.
pub(in crate::cli) fn is_seen(name: &str, is_folder: bool) -> bool {
    let promises_manifests = || is_folder && KEEPERS.iter().any(|word| name.to_ascii_lowercase().contains(word));
    name != "node_modules" && (!name.starts_with('.') || promises_manifests())
}

fn see_entry(entry: DirEntry, counts: &dyn Fn(&Path) -> bool, see: &mut impl FnMut(Seen<'_>)) {
    let Some(kind) = entry.file_type() else { return };
    if kind.is_dir() {
        see(Seen::Folder(entry.path()));
    } else if !is_named_like_a_manifest(entry.path()) {
        let name = name(entry.path());
        if kind.is_file() && (is_for_images(name) || may_make_cluster(name)) && counts(entry.path()) {
            see(Seen::Beside(entry.into_path()));
        } else if kind.is_file() && is_named_like_a_template(name) && counts(entry.path()) {
            see(Seen::Template(entry.into_path()));
        }
    } else if !counts(entry.path()) {
        // Nobody asked for it.
    } else if kind.is_file() {
        if may_make_cluster(name(entry.path())) || name(entry.path()) == CHART || may_install(entry.path()) {
            see(Seen::Beside(entry.path().to_owned()));
        }
        see(Seen::File(entry.into_path()));
    } else if let Some(target) = std::fs::canonicalize(entry.path()).ok().filter(|target| target.is_file()) {
        // It may be in a folder that is not entered otherwise. Links to folders may form a circle, and a dangling link has
        // nothing to say.
        target.ancestors().skip(1).for_each(|folder| see(Seen::Folder(folder)));
        see(Seen::File(target));
    }
}

pub(super) fn walk_error(error: &ignore::Error) -> (Option<PathBuf>, String) {
    match error {
        ignore::Error::WithPath { path, err } => (Some(path.clone()), walk_error(err).1),
        ignore::Error::WithDepth { err, .. } => walk_error(err),
        ignore::Error::Io(error) => (None, error.to_string()),
        other => (None, other.to_string()),
    }
}

/// Whether a file is called as templates of manifests are: `web.yaml.j2`, `web.tmpl`. Helm's `_helpers.tpl` is none.
fn is_named_like_a_template(name: &str) -> bool {
    let Some((stem, ending)) = name.rsplit_once('.') else { return false };
    let is_of_yaml = [".yaml", ".yml"].iter().any(|extension| stem.ends_with(extension));
    let stands_alone =
        ["j2", "template", "tftpl", "tmpl", "tpl"].contains(&ending) && !stem.contains('.') && !stem.starts_with('_');
    is_of_yaml && OF_TEMPLATES.contains(&ending) || stands_alone
}
