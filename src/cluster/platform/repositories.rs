//! The repositories that manifests are in, and who answers questions about their other files.

use std::sync::Arc;

use super::deaf::Interpreter;
use crate::compose::helm::Call;
use crate::source::Source;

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
type Installers = dyn Fn(&str) -> Arc<[Installer]> + Send + Sync;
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

/// A release that Terraform, Skaffold, Ansible or a step of a pipeline is told to install.
pub(crate) struct Installer {
    /// The path of the file that says so, in the repository.
    pub(crate) file: String,
    pub(crate) call: Call,
}

/// Knows the repositories that manifests are in.
pub struct Repositories {
    /// Whether any of them has a Dockerfile.
    pub(crate) build_images: bool,
    pub(super) near: Box<Near>,
    read: Box<Read>,
    filler: Box<Teller>,
    player: Box<Teller>,
    stopper: Box<Stopper>,
    commands: Box<Commands>,
    pub(crate) installers: Box<Installers>,
    applied: Box<Holds>,
    pub(super) listens: Box<Listens>,
    pub(super) finds: Box<Finds>,
    pub(super) old_cluster: Box<Ages>,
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
            installers: Box::new(|_| Arc::default()),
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

impl Repository {
    /// Where one of its paths is.
    pub(super) fn location_of(&self, path: &str) -> String {
        format!("{}/{path}", self.folder.trim_end_matches('/'))
    }

    /// The only script that ends with a path as an image has it, or with as much of its end as any script does; and
    /// whether that is a relative path with its folders.
    pub(super) fn script(&self, path: &str) -> Option<(&str, bool)> {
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
}
