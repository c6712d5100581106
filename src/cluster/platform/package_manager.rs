//! Whether the stop signal gets through npm, yarn or pnpm to the program.
//!
//! They run a script in a shell, and signal that shell at most.
//! Source: npm/run-script pull requests 142 and 188, npm/rfcs issue 829; tried as process 1 with npm 10.8 to 11.21, pnpm 9.15 to
//! 12.32 and Yarn 1.22 and 4.19, with dash, bash and busybox.

use std::sync::Arc;

use serde_json::Value as Json;

use super::data::{HADOOP_COMMANDS, PACKAGE_MANAGERS, holds, version};
use super::process::Process;
use super::repositories::Repository;
use crate::cluster::{Cluster, ContainerRef};
use crate::hook::Pid1;
use crate::source::up_from;

/// What package managers do that ends by itself.
const CHORES: &[&str] =
    &["install", "i", "ci", "add", "build", "config", "set", "cache", "audit", "test", "version", "--version"];

/// What stands between a package manager and the script or program that it is told to run.
const RUNNERS: &[&str] = &["run", "run-script", "exec", "dlx", "x"];
/// What does so together with the next word.
const WITH_VALUE: &[&str] =
    &["-w", "--workspace", "workspace", "--filter", "-F", "--prefix", "-C", "--dir", "--cwd", "-p", "--package"];

impl Cluster<'_> {
    /// The package manager that a container runs its program through, if the stop signal goes to it and no further.
    pub fn package_manager<'p>(&self, process: &'p Process<'_>) -> Option<&'p str> {
        let (first, rest) = process.entry.command.split_first()?;
        let name = first.rsplit('/').next().filter(|name| holds(&PACKAGE_MANAGERS, name))?;
        if name == "yarn" && rest.iter().any(|word| holds(&HADOOP_COMMANDS, word)) {
            return None;
        }
        let told =
            process.entry.handles_signals || process.entry.pid1 == Pid1::Init || self.hook_may_stop(process.container);
        let is_behind_init = || process.starter.is_none() && self.may_start_by_dumb_init(process.container);
        (!told && !is_chore(name, rest) && !is_behind_init() && !self.passes_signal_on(process.container, name, rest))
            .then_some(name)
    }

    /// Whether a package manager may reach its program all the same, as the shell has given way to a single command.
    pub fn may_pass_signal_on(&self, container: ContainerRef<'_>, manager: &str) -> bool {
        ["npm", "npx", "pnpm"].contains(&manager) && self.sh_gives_way(container)
    }

    /// Whether Yarn finds the packages of a container's program without `node_modules`, as it does from version 2 on.
    pub(crate) fn has_plug_and_play(&self, container: ContainerRef<'_>) -> bool {
        let Some((repository, recipe)) = self.recipe_path(container) else { return false };
        let found = self.nearest_above(&repository, &recipe, &[".yarnrc.yml"]);
        let is_old =
            |it: Package| it.manager().is_some_and(|(name, number)| name == "yarn" && number.starts_with("1."));
        found.is_some_and(|(_, texts)| texts.iter().all(|it| !it.contains("node-modules") && !it.contains("pnpm")))
            && !self.packages_around(&repository, &recipe).any(is_old)
    }

    /// Whether a package manager reaches its program for certain: it needs no shell, or `package.json` has such a version or such a script.
    fn passes_signal_on(&self, container: ContainerRef<'_>, manager: &str, arguments: &[String]) -> bool {
        if manager == "pnpm" && arguments.first().is_some_and(|it| it == "exec") {
            return true;
        }
        let Some((repository, recipe)) = self.recipe_path(container) else { return false };
        let packages: Vec<Package> = self.packages_around(&repository, &recipe).collect();
        let is_new = packages.iter().any(|package| match package.manager() {
            Some((name @ "pnpm", number)) => name == manager && version(number) >= version("11.29"),
            Some((name @ "yarn", number)) => {
                name == manager && version(number) >= version("4") && !package.has_yarn_path
            }
            _ => false,
        });
        let script = || {
            let name = arguments.iter().find(|it| !["--silent", "-s", "run", "run-script"].contains(&it.as_str()))?;
            packages.first()?.json.get("scripts")?.get(name)?.as_str()
        };
        // Yarn 1 ends at once, whoever it has told.
        is_new || manager != "yarn" && script().is_some_and(|it| it.split_whitespace().any(|word| word == "exec"))
    }

    /// Whether a command of a Dockerfile has the package manager of its base run a script of the `package.json` beside it.
    pub(super) fn runs_own_script(&self, container: ContainerRef<'_>, command: &[String]) -> bool {
        // What gives it another version, or another shell.
        const OTHERS: &[&str] = &["corepack", "npm@", "script-shell", "set version", "yarn@"];
        let words: Vec<&str> = command.iter().map(String::as_str).collect();
        let (["npm" | "yarn", name] | ["npm" | "yarn", "run", name]) = *words else { return false };
        let has_it = |(repository, recipe): (Arc<Repository>, String)| {
            let has_own_shell = self.read(&repository, ".npmrc").is_some_and(|it| it.contains("script-shell"));
            let package = self.packages_around(&repository, &recipe).next().filter(|_| !has_own_shell);
            package.is_some_and(|it| {
                it.json.get("workspaces").is_none() && it.json.get("scripts").is_some_and(|all| all.get(name).is_some())
            })
        };
        self.recipe_path(container).is_some_and(has_it) && !self.recipe_has(container, OTHERS)
    }

    /// The packages of npm that a container's program needs, if the repository has it: by the Dockerfile of its image, or as
    /// the package at the top, which is called as the image is.
    pub(in crate::cluster) fn dependencies_of(&self, container: ContainerRef<'_>) -> Option<Vec<String>> {
        let known = self.recipe_path(container);
        let is_known = known.is_some();
        let (repository, recipe) = known.or_else(|| Some((self.repository(container)?, "Dockerfile".to_owned())))?;
        let Package { json, .. } = self.packages_around(&repository, &recipe).next()?;
        let name = json.get("name").and_then(Json::as_str).and_then(|it| it.rsplit('/').next());
        let is_its = is_known || name.is_some() && name == container.image_name();
        let runs_node = |text: String| text.rsplit("FROM ").next().is_some_and(|last| last.contains("node"));
        let all = json.get("dependencies")?.as_object()?;
        (is_its && self.read(&repository, &recipe).is_some_and(runs_node)).then(|| all.keys().cloned().collect())
    }

    /// The packages that a file is in, from the inside.
    fn packages_around(&self, repository: &Repository, file: &str) -> impl Iterator<Item = Package> {
        up_from(file).skip(1).filter_map(move |folder| {
            let read = |name: &str| self.read(repository, format!("{folder}/{name}").trim_start_matches('/'));
            let json = serde_json::from_str(&read("package.json")?).ok()?;
            Some(Package { json, has_yarn_path: read(".yarnrc.yml").is_some_and(|it| it.contains("yarnPath")) })
        })
    }
}

/// A folder with a `package.json`.
struct Package {
    json: Json,
    /// Whether Yarn hands over to a copy of itself there, which hears nothing.
    has_yarn_path: bool,
}

impl Package {
    /// The name and the version in its `packageManager`.
    fn manager(&self) -> Option<(&str, &str)> {
        self.json.get("packageManager")?.as_str()?.split_once('@')
    }
}

/// Whether a package manager is told to do something that ends by itself: `npm ci`, `yarn run build`, `npx next build`.
fn is_chore(manager: &str, arguments: &[String]) -> bool {
    let mut words = arguments.iter().map(String::as_str);
    while let Some(word) = words.next() {
        if CHORES.contains(&word) {
            return true;
        }
        // To pnpm, `-w` is the whole workspace.
        if WITH_VALUE.contains(&word) && (manager, word) != ("pnpm", "-w") {
            words.next();
        } else if !word.starts_with('-') && !RUNNERS.contains(&word) {
            // What a file server is told is a folder: `npx serve build`.
            return !word.contains("serve") && words.next().is_some_and(|next| CHORES.contains(&next));
        }
    }
    false
}
