//! What lies beside the manifests and says what their images start. Nobody reads it before an answer depends on it.

use std::sync::Arc;

use super::data::{OFFICIAL, holds};
use super::deaf::Interpreter;
use super::own_image::OwnImages;
use crate::cluster::{Cluster, ContainerRef, Image, WorkloadRef};
use crate::hook::interpreter;
use crate::model::{Container, Object};
use crate::source::{Source, up_from};

/// The files of a repository that are made for images: Dockerfiles, scripts, and the builds of Java.
#[derive(Debug, Default)]
pub struct Repository {
    /// Where it is, with `/` between folders.
    pub folder: String,
    /// What it is called.
    pub name: String,
    /// The paths of the files in it.
    pub files: Vec<String>,
}

type Near = dyn Fn(&str) -> Option<Arc<Repository>> + Send + Sync;
type Read = dyn Fn(&str) -> Option<String> + Send + Sync;
type Teller = dyn Fn(&str) -> Option<String> + Send + Sync;

/// The same for a workload of a name in that file.
type Stopper = dyn Fn(&str, &str) -> Option<String> + Send + Sync;
type Commands = dyn Fn(&str) -> Vec<Arc<[Command]>> + Send + Sync;
type Holds = dyn Fn(&str) -> bool + Send + Sync;
type Ages = dyn Fn(&str) -> Option<TooOld> + Send + Sync;
type Finds = dyn Fn(&str, &'static str) -> bool + Send + Sync;
type Listens = dyn Fn(&str, Interpreter) -> Option<bool> + Send + Sync;

/// What does not know a hook's `sleep`.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TooOld {
    /// A mutating webhook, which drops it.
    Webhook,
    /// Kubernetes itself.
    Kubernetes,
}

/// A line of a script or a pipeline that changes objects or manifests.
pub struct Command {
    /// The path of its file, in the repository.
    pub file: String,
    /// The line, with those that continue it.
    pub line: String,
}

/// Knows the repositories that manifests are in.
pub struct Repositories {
    /// Whether any of them has a Dockerfile.
    pub(crate) build_images: bool,
    near: Box<Near>,
    read: Box<Read>,
    filler: Box<Teller>,
    player: Box<Teller>,
    stopper: Box<Stopper>,
    commands: Box<Commands>,
    applied: Box<Holds>,
    listens: Box<Listens>,
    finds: Box<Finds>,
    old_cluster: Box<Ages>,
    one_node: Box<Teller>,
    given_up: Box<Holds>,
}

impl Repositories {
    /// Takes whether any of them has a Dockerfile, who tells the repository around the location of a manifest, and who
    /// reads one of its files.
    pub fn new(
        build_images: bool,
        near: impl Fn(&str) -> Option<Arc<Repository>> + Send + Sync + 'static,
        read: impl Fn(&str) -> Option<String> + Send + Sync + 'static,
    ) -> Self {
        Self {
            build_images,
            near: Box::new(near),
            read: Box::new(read),
            filler: Box::new(|_| None),
            player: Box::new(|_| None),
            stopper: Box::new(|_, _| None),
            commands: Box::new(|_| Vec::new()),
            applied: Box::new(|_| false),
            listens: Box::new(|_, _| None),
            finds: Box::new(|_, _| false),
            old_cluster: Box::new(|_| None),
            one_node: Box::new(|_| None),
            given_up: Box::new(|_| false),
        }
    }

    /// Takes who tells whether the source code in a folder handles SIGTERM; `None` where that is not known.
    #[must_use]
    pub fn with_listeners(self, listens: impl Fn(&str, Interpreter) -> Option<bool> + Send + Sync + 'static) -> Self {
        Self { listens: Box::new(listens), ..self }
    }

    /// Takes who tells whether a line of the source code in a folder begins with a word.
    #[must_use]
    pub fn with_finders(self, finds: impl Fn(&str, &'static str) -> bool + Send + Sync + 'static) -> Self {
        Self { finds: Box::new(finds), ..self }
    }

    /// Takes who tells what is too old in the cluster that the repository around a location makes.
    #[must_use]
    pub fn with_old_clusters(self, too_old: impl Fn(&str) -> Option<TooOld> + Send + Sync + 'static) -> Self {
        Self { old_cluster: Box::new(too_old), ..self }
    }

    /// Takes who finds the document that says that the cluster of the repository around a location has a single node.
    #[must_use]
    pub fn with_tellers_of_one_node(self, teller: impl Fn(&str) -> Option<String> + Send + Sync + 'static) -> Self {
        Self { one_node: Box::new(teller), ..self }
    }

    /// The name of that document.
    pub(crate) fn teller_of_one_node(&self, location: &str) -> Option<String> {
        (self.one_node)(location)
    }

    /// Takes who tells whether the project around a location says that it is given up.
    #[must_use]
    pub fn with_given_up(self, given_up: impl Fn(&str) -> bool + Send + Sync + 'static) -> Self {
        Self { given_up: Box::new(given_up), ..self }
    }

    /// Whether it does.
    pub(crate) fn is_given_up(&self, location: &str) -> bool {
        (self.given_up)(location)
    }

    /// Takes who finds the program that reads the manifest at a location, and changes it before it is applied.
    #[must_use]
    pub fn with_fillers(self, filler: impl Fn(&str) -> Option<String> + Send + Sync + 'static) -> Self {
        Self { filler: Box::new(filler), ..self }
    }

    /// Takes who finds the file that says that only Podman runs the manifest at a location.
    #[must_use]
    pub fn with_players(self, player: impl Fn(&str) -> Option<String> + Send + Sync + 'static) -> Self {
        Self { player: Box::new(player), ..self }
    }

    /// Takes who finds the document or script that scales workloads to no pod, around the manifest at a location.
    #[must_use]
    pub fn with_stoppers(self, stopper: impl Fn(&str, &str) -> Option<String> + Send + Sync + 'static) -> Self {
        Self { stopper: Box::new(stopper), ..self }
    }

    /// The path of such a file, in the repository.
    pub(crate) fn stopper_of(&self, location: &str, workload: &str) -> Option<String> {
        (self.stopper)(location, workload)
    }

    /// Takes who finds the commands of scripts and pipelines in each folder above the manifest at a location.
    #[must_use]
    pub fn with_commands(self, commands: impl Fn(&str) -> Vec<Arc<[Command]>> + Send + Sync + 'static) -> Self {
        Self { commands: Box::new(commands), ..self }
    }

    /// The path of the nearest script or pipeline above a manifest that has a certain command.
    pub(crate) fn script_with(&self, location: &str, is_it: impl Fn(&str) -> bool) -> Option<String> {
        self.script_where(location, |command| is_it(&command.line))
    }

    /// The same where it matters in which file the command is.
    pub(crate) fn script_where(&self, location: &str, is_it: impl Fn(&Command) -> bool) -> Option<String> {
        let folders = self.commands_above(location);
        folders.iter().flat_map(|commands| commands.iter()).find(|it| is_it(it)).map(|it| it.file.clone())
    }

    /// The commands of each folder above a manifest, the nearest first.
    pub(crate) fn commands_above(&self, location: &str) -> Vec<Arc<[Command]>> {
        (self.commands)(location)
    }

    /// The nearest one that may apply it on the server. Definitions and what others publish are often applied so alone.
    pub(crate) fn server_side_script(&self, location: &str) -> Option<String> {
        self.script_with(location, |line| {
            line.contains("--server-side")
                && !["://", "crd", "--dry-run", "side=false"].iter().any(|it| line.contains(it))
        })
    }

    /// Whether a script above a manifest applies something, and none has to do with Argo CD, which it may only install.
    pub(crate) fn applies_by_itself(&self, location: &str) -> bool {
        self.script_with(location, |line| line.contains(" apply ") && !line.contains("://")).is_some()
            && self.script_with(location, |line| line.contains("argocd")).is_none()
    }

    /// Whether a pipeline above a manifest applies something of the project to a cluster.
    pub(crate) fn deploys(&self, location: &str) -> bool {
        let applies = |Command { file, line }: &Command| {
            let has = |words: [&str; 2]| words.iter().all(|word| line.contains(word));
            is_pipeline(file)
                && (has(["kubectl", " apply "]) || has(["helm", " upgrade "]))
                && !["--dry-run", "://"].iter().any(|word| line.contains(word))
        };
        (self.commands)(location).iter().any(|commands| commands.iter().any(applies))
    }

    /// Whether one gives a new image to a workload of a name.
    pub(crate) fn sets_image(&self, location: &str, workload: &str) -> bool {
        let names_it = |(_, rest): (&str, &str)| rest.split([' ', '/', '"', '\'']).any(|word| word == workload);
        let is_it = |it: &Command| is_pipeline(&it.file) && it.line.split_once(" set image ").is_some_and(names_it);
        self.commands_above(location).iter().any(|commands| commands.iter().any(is_it))
    }

    /// Takes who tells whether a document, a script or a pipeline says to apply the manifest at a location.
    #[must_use]
    pub fn with_appliers(self, applied: impl Fn(&str) -> bool + Send + Sync + 'static) -> Self {
        Self { applied: Box::new(applied), ..self }
    }

    /// What is in the file at a location.
    pub(crate) fn text_of(&self, location: &str) -> Option<String> {
        (self.read)(location)
    }

    /// What is in the README of a file's project.
    pub(crate) fn readme_of(&self, source: &Source) -> Option<String> {
        self.text_of(&format!("{}/README.md", source.top().trim_end_matches('/')))
    }

    /// Whether some file says to apply a manifest.
    pub(crate) fn is_applied(&self, location: &str) -> bool {
        (self.applied)(location)
    }

    /// The path of the file that says that Podman runs a manifest, in the repository.
    pub(crate) fn player_of(&self, location: &str) -> Option<String> {
        (self.player)(location)
    }

    /// The path of the program that changes a manifest, as seen from there.
    pub(crate) fn filler_of(&self, location: &str) -> Option<String> {
        (self.filler)(location)
    }
}

/// The same for some manifests.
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
        let may_be_one = is_script(word) || is_in_bin(word);
        if !may_be_one || word.contains(char::is_whitespace) || is_mounted(container.container, word) {
            return None;
        }
        let repository = self.repository(container)?;
        let image = container.image().map(Image::parse);
        let is_foreign = image.is_some_and(|image| is_foreign(&image) && !is_called_after(&image, &repository))
            && !self.is_left_by_helm(container);
        if !is_script(word) {
            let is_built_here = !is_foreign && repository.files.iter().any(|path| path == "Dockerfile");
            let path = word.trim_start_matches("./").to_owned();
            let text = is_built_here.then(|| self.read(&repository, &path))?.filter(|it| interpreter(it).is_some())?;
            return Some(OwnScript { word: word.to_owned(), path, text });
        }
        let (path, is_whole) = repository.script(word)?;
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

impl Repository {
    /// Where one of its paths is.
    fn location_of(&self, path: &str) -> String {
        format!("{}/{path}", self.folder.trim_end_matches('/'))
    }

    /// The only script that ends with a path as an image has it, or with as much of its end as any script does; and
    /// whether that is a relative path with its folders.
    fn script(&self, path: &str) -> Option<(&str, bool)> {
        let path = path.trim_start_matches("./");
        let mut end = path.trim_start_matches('/');
        loop {
            let ends = |file: &&String| {
                file.strip_suffix(end).is_some_and(|folder| folder.is_empty() || folder.ends_with('/'))
            };
            let mut found = self.files.iter().filter(ends);
            match (found.next(), found.next()) {
                (Some(file), None) => return Some((file, end == path && path.contains('/'))),
                (Some(_), Some(_)) => return None,
                (None, _) => end = end.split_once('/')?.1,
            }
        }
    }
}

/// Whether a path is that of a script which images are made with.
pub fn is_script(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let has_extension = |extension| name.strip_suffix(extension).is_some_and(|stem| !stem.is_empty());
    has_extension(".sh") || has_extension(".bash") || name.ends_with("entrypoint")
}

/// Whether a path leads from the top of a project to one of its programs, whose name does not tell the language: `bin/worker`.
fn is_in_bin(path: &str) -> bool {
    let (folder, name) = path.trim_start_matches("./").split_once('/').unwrap_or_default();
    ["bin", "script", "scripts"].contains(&folder) && !name.contains(['.', '/'])
}

/// Whether a path is that of a recipe for an image.
pub fn is_dockerfile(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    name == "Dockerfile"
        || name == "Containerfile"
        || name.ends_with(".Dockerfile")
        || name.strip_prefix("Dockerfile.").is_some_and(|suffix| suffix != "dockerignore")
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

/// Whether a file is a pipeline, by its path in the project.
pub(crate) fn is_pipeline(path: &str) -> bool {
    const PIPELINES: &[&str] = &[
        ".circleci/",
        ".drone",
        ".forgejo/",
        ".gitea/",
        ".github/actions/",
        ".github/workflows/",
        ".gitlab",
        "Jenkinsfile",
        "azure-pipelines",
        "bitbucket-pipelines",
        "buildspec",
        "cloudbuild",
    ];
    PIPELINES.iter().any(|place| path.starts_with(place))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_is_found_by_the_end_of_its_path() {
        let files = ["docker/web.sh", "jobs/docker/web.sh", "docker/jobs.sh", "run.sh"].map(str::to_owned).to_vec();
        let repository = Repository { files, ..Repository::default() };
        for (path, found) in [
            ("./docker/jobs.sh", Some(("docker/jobs.sh", true))),
            ("/app/docker/jobs.sh", Some(("docker/jobs.sh", false))),
            ("/usr/local/bin/run.sh", Some(("run.sh", false))),
            ("jobs/docker/web.sh", Some(("jobs/docker/web.sh", true))),
            ("/srv/docker/web.sh", None),
            ("/srv/other.sh", None),
        ] {
            assert_eq!(repository.script(path), found, "{path}");
        }
    }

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
