//! Files that a project names and leaves out of git on purpose: secrets, downloads, submodules that were not fetched, and
//! what its own scripts write.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use foldhash::HashMap;
use ignore::Match;
use ignore::gitignore::Gitignore;

use super::discover::is_named_like_a_manifest;
use super::paths::is_repository;
use super::written::{Fetched, Scripts, Written};
use super::{called, written};
use crate::cluster::is_kustomization;
use crate::lint::Call;

/// What nearly all kustomizations are called.
const USUAL: &str = "kustomization.yaml";

/// What git is told to leave out, by the folders that say so. Each is read once.
#[derive(Default)]
pub(super) struct Withheld {
    folders: Mutex<HashMap<PathBuf, Arc<Folder>>>,
    scripts: Arc<Scripts>,
}

/// What a folder says about what is in it.
struct Folder {
    ignores: Gitignore,
    /// Where other repositories belong.
    submodules: Vec<PathBuf>,
    /// Whether a repository begins here.
    is_top: bool,
    /// Whether only a part of it was checked out.
    is_sparse: bool,
    /// What its scripts write; looked up when first asked for.
    writes: OnceLock<Written>,
    /// What the files are called that Terraform writes, if a repository begins here; likewise.
    provisioned: OnceLock<Vec<String>>,
    /// What is brought into it, likewise.
    fetched: OnceLock<Fetched>,
    /// What its documents, scripts and pipelines say to build, likewise.
    calls: OnceLock<Vec<Call>>,
}

impl Folder {
    fn read(folder: &Path) -> Self {
        let (ignores, _) = Gitignore::new(folder.join(".gitignore"));
        let modules = std::fs::read_to_string(folder.join(".gitmodules")).unwrap_or_default();
        let paths = modules.lines().filter_map(|line| line.trim().strip_prefix("path")?.trim_start().strip_prefix('='));
        let submodules = paths.map(|inner| folder.join(inner.trim())).collect();
        // Source: git-sparse-checkout(1), "INTERNALS".
        let says_sparse = |file: &str| {
            let settings = std::fs::read_to_string(folder.join(".git").join(file)).unwrap_or_default();
            let mut lines = settings.lines().map(|line| line.replace([' ', '\t'], "").to_ascii_lowercase());
            lines.any(|line| line == "sparsecheckout=true")
        };
        let is_top = is_repository(folder);
        let is_sparse = is_top && ["config", "config.worktree"].into_iter().any(says_sparse);
        Self {
            ignores,
            submodules,
            is_top,
            is_sparse,
            writes: OnceLock::new(),
            provisioned: OnceLock::new(),
            fetched: OnceLock::new(),
            calls: OnceLock::new(),
        }
    }

    fn writes(&self, folder: &Path) -> &Written {
        self.writes.get_or_init(|| Written::by_scripts(folder))
    }
}

impl Withheld {
    /// In a project that has some scripts.
    pub(super) fn beside(scripts: Arc<Scripts>) -> Self {
        Self { scripts, ..Self::default() }
    }

    /// Whether nothing is at a path because git is told not to have it: some folder up to that of the repository ignores
    /// it or has a submodule there, or only a part of the repository was checked out. A link that leads nowhere is there
    /// for whoever has what it leads to, a folder for whoever has made the kustomization in it, and what a script writes for
    /// whoever has run that.
    pub(super) fn has(&self, path: &Path) -> bool {
        // Each folder is asked for a kustomization of every name, and most have one of the usual name.
        if is_kustomization(&path.to_string_lossy()) && !path.ends_with(USUAL) {
            return false;
        }
        path.symlink_metadata().is_ok_and(|metadata| metadata.is_symlink())
            || self.leaves_out(path)
            || !is_named_like_a_manifest(path) && self.leaves_out(&path.join(USUAL))
            || !path.ends_with(USUAL) && path.extension().is_some() && self.is_written(path)
            || self.is_in_made_folder(path)
            || !path.ends_with(USUAL) && self.is_fetched(path)
    }

    /// What the documents, scripts and pipelines say to build that are in a folder, or in one above it up to that of the
    /// repository.
    pub(super) fn calls(&self, folder: &Path) -> Vec<Call> {
        let mut calls = Vec::new();
        for folder in folder.ancestors() {
            let known = self.folder(folder);
            calls.extend_from_slice(known.calls.get_or_init(|| called::in_folder(folder)));
            if known.is_top {
                return calls;
            }
        }
        // Nobody knows where the project begins, and whose documents these are.
        Vec::new()
    }

    /// Whether the project writes a file itself before it builds.
    fn is_written(&self, path: &Path) -> bool {
        let writes = |folder: &Path, known: &Folder| {
            let provisioned = || known.provisioned.get_or_init(|| written::by_terraform(folder));
            known.writes(folder).files.iter().any(|written| written == path)
                || known.is_top && provisioned().iter().any(|name| path.ends_with(name))
        };
        written::has_source(path) || self.any_above(path, writes) || self.scripts.write(path)
    }

    /// Whether a program brings a file or a folder from another repository.
    fn is_fetched(&self, path: &Path) -> bool {
        self.any_above(path, |folder, known| {
            let fetched = known.fetched.get_or_init(|| Fetched::into_folder(folder));
            path.strip_prefix(folder).is_ok_and(|inside| fetched.has(inside))
        })
    }

    /// Whether a path is in a folder that is not there, and that a script above it makes.
    fn is_in_made_folder(&self, path: &Path) -> bool {
        let missing = path.ancestors().take_while(|part| !part.exists()).last();
        let Some(missing) = missing.filter(|missing| !is_named_like_a_manifest(missing)) else { return false };
        let is_it = |name: &String| missing.ends_with(name) && !matches!(name.as_str(), "" | ".");
        self.any_above(missing, |folder, known| known.writes(folder).folders.iter().any(is_it))
    }

    /// Whether something holds for one of the folders that a path is in, up to that of the repository.
    fn any_above(&self, path: &Path, holds: impl Fn(&Path, &Folder) -> bool) -> bool {
        for folder in path.ancestors().skip(1) {
            let known = self.folder(folder);
            if holds(folder, &known) {
                return true;
            }
            if known.is_top {
                break;
            }
        }
        false
    }

    fn leaves_out(&self, path: &Path) -> bool {
        for folder in path.ancestors().skip(1).map(|folder| self.folder(folder)) {
            let verdict =
                [false, true].map(|is_folder| match folder.ignores.matched_path_or_any_parents(path, is_folder) {
                    Match::None => None,
                    Match::Ignore(_) => Some(true),
                    Match::Whitelist(_) => Some(false),
                });
            match verdict {
                [Some(true), _] | [_, Some(true)] => return true,
                [None, None] => {}
                _ => return false,
            }
            if folder.submodules.iter().any(|module| path.starts_with(module)) {
                return true;
            }
            if folder.is_top {
                return folder.is_sparse;
            }
        }
        false
    }

    fn folder(&self, folder: &Path) -> Arc<Folder> {
        let known = || self.folders.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = known().get(folder) {
            return Arc::clone(known);
        }
        let read = Arc::new(Folder::read(folder));
        known().insert(folder.to_owned(), Arc::clone(&read));
        read
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn what_git_leaves_out_is_told_from_what_is_missing() {
        let folder = tempfile::tempdir().unwrap();
        let at = |path: &str| folder.path().join(path);
        fs::create_dir_all(at("shop/app")).unwrap();
        fs::create_dir(at(".git")).unwrap();
        fs::write(at(".gitignore"), "*.env\n/build/\n").unwrap();
        fs::write(at("shop/.gitignore"), "keys/\n!shared.env\ncrd/kustomization.yaml\n").unwrap();
        fs::write(at(".gitmodules"), "[submodule \"base\"]\n\tpath = vendor/base\n\turl = ../base.git\n").unwrap();
        for path in ["shop/app/db.env", "build/crds.yaml", "shop/keys", "shop/keys/tls.key", "vendor/base/app"] {
            assert!(Withheld::default().has(&at(path)), "{path}");
        }
        for path in ["shop/crd", "shop/crd/kustomization.yaml"] {
            assert!(Withheld::default().has(&at(path)), "{path} is made before each build");
        }
        for path in [
            "shop/app",
            "shop/app/kustomization.yaml",
            "shop/shared.env",
            "shop/app/web.yaml",
            "shop/build/crds.yaml",
            "vendor/web.yaml",
        ] {
            assert!(!Withheld::default().has(&at(path)), "{path}");
        }
        fs::write(at("shop/scale.yaml.template"), "").unwrap();
        assert!(Withheld::default().has(&at("shop/scale.yaml")));
        fs::write(
            at("shop/app/main.tf"),
            "resource \"local_file\" \"a\" {\n  filename = \"${var.to}/store.yaml\"\n}\n",
        )
        .unwrap();
        assert!(Withheld::default().has(&at("shop/store.yaml")));
        let others = "data \"a\" \"b\" {\n  filename = \"store.yaml\"\n}\nresource \"a\" \"b\" {\n  destination = \"/tmp/\"\n}\n";
        fs::write(at("shop/app/main.tf"), others).unwrap();
        assert!(!Withheld::default().has(&at("shop/store.yaml")));
        fs::write(at("shop/fetch.sh"), "curl -sSL $URL -o vendor/crds.yaml\n").unwrap();
        assert!(Withheld::default().has(&at("shop/vendor/crds.yaml")));
        assert!(!Withheld::default().has(&at("shop/crds.yaml")));
        fs::write(
            at("shop/setup.sh"),
            "cp -r cache $COPY/shared\nmkdir -p $COPY/mesh app\ngit clone https://example.com/x/queue.git\n",
        )
        .unwrap();
        for (path, is_made) in [
            ("mesh/base", true),
            ("queue/all.yaml", true),
            ("app/web.yaml", false),
            ("cache", false),
            ("shared/a.yaml", true),
        ] {
            assert_eq!(Withheld::default().has(&at("shop").join(path)), is_made, "{path}");
        }
        fs::create_dir_all(at(".github/workflows")).unwrap();
        fs::write(at(".github/workflows/up.yml"), "steps:\n  - run: aws s3 cp s3://own/live.yml shop/\n").unwrap();
        fs::write(at("vendir.yml"), "directories:\n- path: shop/upstream\n").unwrap();
        fs::write(at("shop/hosts.tmpl.yaml"), "").unwrap();
        for path in ["shop/live.yml", "shop/upstream", "shop/hosts.yaml"] {
            assert!(Withheld::default().has(&at(path)), "{path}");
        }
        fs::write(at(".git/config"), "[core]\n\tsparseCheckout = true\n").unwrap();
        assert!(Withheld::default().has(&at("shop/app/web.yaml")));
    }
}
