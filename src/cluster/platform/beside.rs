//! What lies beside the manifests and says what their images start. Nobody reads it before an answer depends on it.

use std::sync::Arc;

use super::data::{OFFICIAL, holds};
use super::deaf::Interpreter;
use super::own_image::OwnImages;
use super::repositories::{Repositories, Repository, TooOld};
use crate::cluster::{Cluster, ContainerRef, Image, WorkloadRef};
use crate::hook::{self, interpreter};
use crate::model::{Container, Object};
use crate::source::up_from;

/// What is known of the repositories of some manifests.
pub(crate) struct Beside<'o> {
    pub(crate) repositories: &'o Repositories,
    /// Where the files of the manifests are, by their numbers.
    pub(crate) locations: Vec<&'o str>,
    /// What the project may have built itself.
    pub(crate) images: Arc<OwnImages>,
}

/// A script of the repository that a container runs.
pub(super) struct OwnScript {
    /// What the container calls it.
    pub(super) word: String,
    /// Where it is in the repository.
    pub(super) path: String,
    pub(super) text: String,
}

/// Whether a command copies an image into a cluster on the same machine.
pub(crate) fn loads_image(line: &str) -> bool {
    ["k3d image import ", "kind load docker-image ", "minikube image load "].iter().any(|it| line.contains(it))
}

/// Where private images are.
const PRIVATE: &[&str] = &[".dkr.ecr.", ".azurecr.io", "-docker.pkg.dev"];

impl Cluster<'_> {
    /// The repository that a container's manifest is in, if it has files for images.
    pub(super) fn repository(&self, container: ContainerRef<'_>) -> Option<Arc<Repository>> {
        self.repository_of(container.workload.object)
    }

    /// The same for any object.
    pub(super) fn repository_of(&self, object: &Object) -> Option<Arc<Repository>> {
        let near = &self.beside.as_ref()?.repositories.near;
        near(self.location_of(object)?).filter(|repository| !repository.files.is_empty())
    }

    /// Whether a script above a container's manifest copies its very image into a cluster on the same machine.
    pub(in crate::cluster) fn has_loaded_image(&self, container: ContainerRef<'_>) -> bool {
        let loads_it =
            |line: &str| loads_image(line) && line.split([' ', '"', '\'']).any(|it| Some(it) == container.image());
        let both = self.beside.as_ref().zip(self.location_of(container.workload.object));
        both.is_some_and(|(beside, location)| beside.repositories.script_with(location, loads_it).is_some())
    }

    /// Where an object's manifest is, or one of the files that it was built from.
    pub(super) fn location_of(&self, object: &Object) -> Option<&str> {
        self.beside.as_ref()?.locations.get(object.span.source.0 as usize).copied()
    }

    /// What is too old in the cluster of an object's repository. A version that the user names comes first.
    pub(in crate::cluster) fn too_old_for(&self, object: &Object) -> Option<TooOld> {
        let both = self.beside.as_ref().zip(self.location_of(object));
        let found = both.and_then(|(beside, location)| (beside.repositories.old_cluster)(location));
        if self.names_version {
            return found.filter(|it| *it == TooOld::Webhook);
        }
        found.or_else(|| self.is_among_outdated(object).then_some(TooOld::Kubernetes))
    }

    /// Whether a script that is called after k3s installs it for an object's repository, not to try something, and no script
    /// is called after one of some `others`.
    pub(in crate::cluster) fn has_installer_of_k3s(&self, object: &Object, others: &[&str]) -> bool {
        const TO_TRY: &[&str] = &["ci", "demo", "dev", "e2e", "local", "quickstart", "test", "tests"];
        let Some(repository) = self.repository_of(object) else { return false };
        let speaks_of = |path: &str, words: &[&str]| path.split(['/', '-', '_', '.']).any(|it| words.contains(&it));
        let mut named = repository.files.iter().filter(|path| path.contains("k3s") && !speaks_of(path, TO_TRY));
        named.any(|path| self.read(&repository, path).is_some_and(|text| text.contains("get.k3s.io")))
            && !repository.files.iter().any(|path| speaks_of(path, others))
    }

    /// Whether a script or a pipeline may apply a workload on the server.
    pub(in crate::cluster) fn is_applied_on_server(&self, workload: WorkloadRef<'_>) -> bool {
        let both = self.beside.as_ref().zip(self.location_of(workload.object));
        both.is_some_and(|(beside, location)| beside.repositories.server_side_script(location).is_some())
    }

    pub(super) fn read(&self, repository: &Repository, path: &str) -> Option<String> {
        self.beside.as_ref()?.repositories.text_of(&repository.location_of(path))
    }

    /// The nearest folder above a path that has files of some names, and what is in these.
    pub(super) fn nearest_above<'p>(
        &self,
        repository: &Repository,
        path: &'p str,
        names: &[&str],
    ) -> Option<(&'p str, Vec<String>)> {
        up_from(path).skip(1).find_map(|folder| {
            let read = |name: &&str| self.read(repository, format!("{folder}/{name}").trim_start_matches('/'));
            let texts: Vec<String> = names.iter().filter_map(read).collect();
            (!texts.is_empty()).then_some((folder, texts))
        })
    }

    /// Whether the source code in a folder of a repository handles SIGTERM.
    pub(super) fn listens(&self, repository: &Repository, folder: &str, interpreter: Interpreter) -> Option<bool> {
        (self.beside.as_ref()?.repositories.listens)(&repository.location_of(folder), interpreter)
    }

    /// Whether a line of that code begins with a word.
    pub(super) fn code_has(&self, repository: &Repository, folder: &str, word: &'static str) -> bool {
        self.beside.as_ref().is_some_and(|beside| (beside.repositories.finds)(&repository.location_of(folder), word))
    }

    /// The script of the repository that a word of a container's command means, where that is certain.
    pub(super) fn own_script(&self, container: ContainerRef<'_>, word: &str) -> Option<OwnScript> {
        let may_be_one = is_script(word) || is_from_top(word);
        if !may_be_one || word.contains(char::is_whitespace) || is_mounted(container.container, word) {
            return None;
        }
        let repository = self.repository(container)?;
        let image = container.image().map(Image::parse);
        let is_foreign = image.is_some_and(|image| is_foreign(&image) && !is_called_after(&image, &repository))
            && !self.awaits_image(container);
        if !is_script(word) {
            let is_built_here = !is_foreign && repository.files.iter().any(|path| path == "Dockerfile");
            let path = word.trim_start_matches("./").to_owned();
            let text = is_built_here.then(|| self.read(&repository, &path))?.filter(|it| interpreter(it).is_some())?;
            return Some(OwnScript { word: word.to_owned(), path, text });
        }
        let is_written_there = || self.recipe_text(container).is_some_and(|(_, text)| hook::makes_file(&text, word));
        let (path, is_whole) = repository.script(word).filter(|_| !is_written_there())?;
        // A path such as `./config/docker/web.sh` is hardly in two repositories. Of a script further up somebody has to
        // make a part of the image.
        let has_recipe = || repository.files.iter().any(|path| is_dockerfile(path));
        let is_certain = !is_foreign && (is_whole || has_recipe());
        let path = path.to_owned();
        is_certain.then(|| self.read(&repository, &path)).flatten().map(|text| OwnScript {
            word: word.to_owned(),
            path,
            text,
        })
    }
}

/// Whether a path is that of a script which images are made with.
pub fn is_script(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let has_extension = |extension| name.strip_suffix(extension).is_some_and(|stem| !stem.is_empty());
    has_extension(".sh") || has_extension(".bash") || name.ends_with("entrypoint")
}

/// Whether a path may lead from the top of a project to one of its programs, whose name does not tell the language: `bin/worker`.
fn is_from_top(path: &str) -> bool {
    let (folder, name) = path.trim_start_matches("./").rsplit_once('/').unwrap_or_default();
    folder.starts_with(char::is_alphabetic) && !folder.contains(['.', '$', '=', ':']) && !name.contains('.')
}

/// Whether a path is that of a recipe for an image.
pub fn is_dockerfile(path: &str) -> bool {
    ending_of_recipe(path).is_some()
}

/// Endings and folders of Dockerfiles that only say that these are for users.
const FOR_USERS: &[&str] = &["prod", "production", "release"];

/// Whether a word is one of them.
pub(super) fn is_ending_for_users(word: &str) -> bool {
    FOR_USERS.iter().any(|it| it.eq_ignore_ascii_case(word))
}

/// What tells such a file from others in its folder: `web` of `Dockerfile-web`, nothing of `Dockerfile`.
pub(super) fn ending_of_recipe(path: &str) -> Option<&str> {
    let name = path.rsplit('/').next().unwrap_or(path);
    if ["Dockerfile", "Containerfile"].iter().any(|it| it.eq_ignore_ascii_case(name)) {
        return Some("");
    }
    let behind = name.strip_prefix("Dockerfile");
    // `dockerfile.go` is a program.
    let for_users = || behind.or_else(|| name.strip_prefix("dockerfile.")).filter(|it| is_ending_for_users(it));
    let before = || name.strip_suffix(".Dockerfile").or_else(|| name.strip_suffix(".dockerfile"));
    let ending = behind.and_then(|it| it.strip_prefix(['.', '-', '_'])).or_else(for_users).or_else(before);
    ending.filter(|it| !it.ends_with("dockerignore"))
}

/// What the files are called by which Maven and Gradle build. Jib and buildpacks make an image of that without a Dockerfile.
pub(super) const JAVA_BUILDS: &[&str] = &["build.gradle", "build.gradle.kts", "pom.xml"];

/// Whether a path is that of one of them.
pub fn is_java_build(path: &str) -> bool {
    JAVA_BUILDS.contains(&path.rsplit('/').next().unwrap_or(path))
}

/// Whether a volume hides what the image has at a path.
fn is_mounted(container: &Container, path: &str) -> bool {
    container.mounts.iter().any(|mount| {
        path.strip_prefix(mount.path.trim_end_matches('/')).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    })
}

/// Whether an image looks like one that others have published: an official one, or a release in a public registry.
pub(super) fn is_foreign(image: &Image<'_>) -> bool {
    !is_private(image) && (!image.repository.contains('/') || !image.version().is_empty())
}

/// Whether an image is in a private registry.
pub(super) fn is_private(image: &Image<'_>) -> bool {
    PRIVATE.iter().any(|part| image.repository.contains(part))
}

/// Whether an image has the name of a repository, and is no official one.
pub(super) fn is_called_after(image: &Image<'_>, repository: &Repository) -> bool {
    (image.repository.contains('/') || !holds(&OFFICIAL, image.name))
        && image.name.eq_ignore_ascii_case(&repository.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn releases_in_public_registries_are_foreign() {
        for (image, foreign) in [
            ("postgres", true),
            ("grafana/grafana:11.1.0", true),
            ("quay.io/keycloak/keycloak:26.1", true),
            ("example/shop", false),
            ("ghcr.io/example/shop:3f2c1ab", false),
            ("123456789012.dkr.ecr.eu-west-1.amazonaws.com/shop:1.2.3", false),
        ] {
            assert_eq!(is_foreign(&Image::parse(image)), foreign, "{image}");
        }
    }
}
