//! What is around the files of a run: what is at paths that none of them has, and what is missing there for a reason.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use foldhash::HashMap;

use super::orders::tops;
use crate::compose::Rendering;
use crate::compose::kustomize::Found;
use crate::compose::roots::Recipes;
use crate::lint::File;

/// What is at a path where no file of the run is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Beyond {
    /// A file that was not read.
    File,
    /// A script or a file of settings, with what is in it: a kustomization may make a ConfigMap of it.
    Script(String),
    /// A folder.
    Folder,
    /// A folder whose files are known by another path: a link leads to it.
    Linked(String),
    /// Nothing.
    Nothing,
    /// Nothing here, but somebody has it: it is kept out of the project on purpose.
    Withheld,
    /// A place where nobody looked.
    Outside,
}

/// Looks beyond the files of a run: at a path with `/` between folders, as [`crate::Source::location`] has it.
pub type Around<'l> = &'l (dyn Fn(&str) -> Beyond + Sync);

/// A path that a document, script or pipeline of a project says to build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The location of the file that says so.
    pub file: String,
    /// The path as it is written there.
    pub path: String,
    /// Whether something is there.
    pub is_there: bool,
    /// Whether it is built without Kustomize's options, as by `kubectl apply -k`.
    pub is_plain: bool,
}

/// Reads what the documents, scripts and pipelines around a folder say to build.
pub type Calls<'l> = &'l (dyn Fn(&str) -> Vec<Call> + Sync);

/// Looks nowhere.
pub fn nowhere(_: &str) -> Beyond {
    Beyond::Outside
}

/// Looks at each path once: several kustomizations, and several steps, ask for the same.
pub(super) struct Once<'l> {
    around: Around<'l>,
    known: Mutex<HashMap<String, Beyond>>,
}

impl<'l> Once<'l> {
    pub(in crate::lint) fn new(around: Around<'l>) -> Self {
        Self { around, known: Mutex::default() }
    }

    pub(in crate::lint) fn look(&self, path: &str) -> Beyond {
        let known = || self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let found = known().get(path).cloned();
        found.unwrap_or_else(|| {
            // Others go on meanwhile.
            let found = (self.around)(path);
            known().insert(path.to_owned(), found.clone());
            found
        })
    }
}

/// What a run knows besides its files.
pub struct Surroundings<'l> {
    /// Looks beyond the files.
    pub around: Around<'l>,
    /// Tells what is built by hand or by a pipeline. Asked only where something is refused.
    pub calls: Calls<'l>,
    /// What other programs have made of some of the files.
    pub renderings: Vec<Rendering>,
    /// Whether these are only the ones that have changed since the files were last built. Each takes the place of the one
    /// with its name.
    pub are_news: bool,
    /// The locations of the files that are asked about, where these are not all: then only what they can matter for is
    /// built.
    pub asked: Option<&'l BTreeSet<String>>,
    /// The locations of the files that a commit or a branch changes. What has one of them is not left behind.
    pub worked_on: &'l [&'l str],
    /// Whether the files are taken out of a repository, where that is known.
    pub(crate) is_part: Option<bool>,
    /// Whether the process ends soon: to give back memory piece by piece takes longer than to end it.
    pub ends_soon: bool,
}

impl Default for Surroundings<'_> {
    fn default() -> Self {
        Self {
            around: &nowhere,
            calls: &|_| Vec::new(),
            renderings: Vec::new(),
            are_news: false,
            asked: None,
            worked_on: &[],
            is_part: None,
            ends_soon: false,
        }
    }
}

/// From how many missing files on a folder is taken for a part of a repository.
const MANY: usize = 10;

/// Whether files are what somebody took out of a repository: many of those that kustomizations name are missing, and no git
/// tells that this is all.
pub(super) fn is_part_of_a_repository<'f>(
    recipes: &Recipes,
    files: impl Iterator<Item = &'f File>,
    look: &dyn Fn(&str) -> Found<'f>,
    around: Around<'_>,
) -> bool {
    let named = recipes.values().flat_map(|recipe| &recipe.names).filter(|(_, role)| !role.is_part());
    let missing = named.filter(|(path, _)| matches!(look(path), Found::Nothing)).take(MANY).count();
    if missing < MANY {
        return false;
    }
    let tops = tops(files);
    let is_repository = |top: &&str| matches!(around(&format!("{top}/.git")), Beyond::File | Beyond::Folder);
    !tops.iter().any(is_repository)
}

/// The same, as who builds something asks.
pub(super) fn beyond<'s>(beyond: &Beyond) -> Found<'s> {
    match beyond {
        Beyond::File | Beyond::Script(_) => Found::Unread,
        Beyond::Folder | Beyond::Linked(_) => Found::Folder,
        Beyond::Nothing => Found::Nothing,
        Beyond::Withheld => Found::Withheld,
        Beyond::Outside => Found::Outside,
    }
}

/// Whether a path looks like something that nobody keeps in git, or that another program writes before the build: a
/// secret, what `operator-sdk generate` makes of a project's types, or Flux itself, which `flux bootstrap` puts there.
pub(super) fn is_made_elsewhere(path: &str) -> bool {
    const PRIVATE: &[&str] = &["secret", "credential", "password", "token", "htpasswd"];
    const ENDINGS: &[&str] = &[".env", ".key", ".pem", ".crt", ".clusterserviceversion.yaml", "/flux-system"];
    let path = path.to_ascii_lowercase();
    PRIVATE.iter().any(|word| path.contains(word)) || ENDINGS.iter().any(|ending| path.ends_with(ending))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_and_generated_files_are_elsewhere() {
        for path in [
            "app/secrets/db.yaml",
            "prod/tls.key",
            "config/bases/shop.clusterserviceversion.yaml",
            "web/.env",
            "clusters/eu/flux-system",
        ] {
            assert!(is_made_elsewhere(path), "{path}");
        }
        for path in ["app/web.yaml", "prod/environment.yaml", "config/keys.yaml"] {
            assert!(!is_made_elsewhere(path), "{path}");
        }
    }
}
