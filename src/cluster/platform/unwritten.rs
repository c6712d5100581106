//! What a container runs and is told at its start that its manifest does not say: its Dockerfile and its scripts do.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use super::alone::{sign_in_command, sign_in_variable};
use super::beside::is_script;
use super::mounted::file_at;
use super::schema::{Change, by_command, by_setting, letters};
use super::state::is_embedded;
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::hook::{self, Dockerfile};
use crate::source::Span;

/// How many scripts are read for one container.
const MOST_SCRIPTS: usize = 4;

/// What that comes to for one container. One script often has a branch for each workload of its image, so only what runs
/// at each start counts, unless a field says otherwise.
pub(in crate::cluster) struct Unwritten {
    /// Where the container is named.
    pub(super) place: Span,
    /// Why there may be one such pod only.
    pub(super) sign_of_one: Option<&'static str>,
    /// Whether its database runs in the program.
    pub(super) has_own_database: bool,
    /// What it does to its database.
    pub(super) change: Option<Change>,
    /// Whether it does anything of that kind, be it in a branch.
    pub(super) may_migrate: bool,
}

impl Cluster<'_> {
    /// The same for those containers of a workload of which something is known, init containers included.
    pub(super) fn unwritten<'c>(&'c self, workload: WorkloadRef<'c>) -> &'c [Unwritten] {
        let Some((known, template)) = self.unwritten.get(workload.id as usize).zip(self.template_of(workload)) else {
            return &[];
        };
        known.get_or_init(|| {
            let (regular, init) = (&template.spec.containers, &template.spec.init_containers);
            let all = (0..).zip(regular.iter().chain(init));
            let read = all.filter_map(|(index, container)| {
                let is_init = index as usize >= regular.len();
                self.read_start(ContainerRef { workload, index, container, native: false }, is_init)
            });
            read.collect()
        })
    }

    fn read_start(&self, container: ContainerRef<'_>, is_init: bool) -> Option<Unwritten> {
        let recipe = self.recipe_text(container).and_then(|(_, text)| hook::dockerfile(&text));
        let by_image = recipe.iter().flat_map(|recipe| image_words(recipe, container)).collect::<Vec<_>>().join(" ");
        let written = container.words().flatten().collect::<Vec<_>>().join(" ");
        let mut all = Gist::of(&by_image);
        let mut wanted: Vec<(String, bool)> = lines_of(&written).iter().flat_map(paths).collect();
        wanted.append(&mut all.paths);
        let files = if wanted.is_empty() { Vec::new() } else { self.mounted_files(container) };
        let mut read = Vec::new();
        while let Some((path, is_conditional)) = wanted.pop().filter(|_| read.len() < MOST_SCRIPTS) {
            if read.contains(&path) {
                continue;
            }
            let mounted = file_at(&files, &path).filter(|file| is_script(&path) || file.text.starts_with("#!"));
            let text = mounted.map(|file| file.text.to_owned());
            let Some(text) = text.or_else(|| Some(self.own_script(container, &path)?.text)) else { continue };
            let gist = self.gists.of(text);
            wanted.extend(gist.paths.iter().map(|(path, is_inside)| (path.clone(), is_conditional || *is_inside)));
            all.may_migrate |= gist.may_migrate;
            if !is_conditional {
                all.sign_of_one = all.sign_of_one.or(gist.sign_of_one);
                all.change = all.change.max(gist.change);
            }
            read.push(path);
        }
        let mut variables = recipe.map_or_default(|recipe| recipe.variables);
        variables.retain(|(name, _)| !may_be_set_anew(container, name));
        let set = || variables.iter().find_map(|(name, value)| sign_in_variable(name, value));
        let by_settings = variables.iter().filter_map(|(name, value)| by_setting(name, Some(value)));
        (!by_image.is_empty() || !read.is_empty() || !variables.is_empty()).then(|| Unwritten {
            place: container.title(),
            sign_of_one: all.sign_of_one.or_else(set).filter(|_| !is_init),
            // That of GeoIP is only read.
            has_own_database: !is_init && variables.iter().any(|(name, it)| is_embedded(it) && !name.contains("GEO")),
            change: by_settings.max().max(all.change),
            may_migrate: all.may_migrate,
        })
    }
}

/// What one script does, with the fields of [`Unwritten`].
struct Gist {
    sign_of_one: Option<&'static str>,
    change: Option<Change>,
    may_migrate: bool,
    /// What may name other scripts, each with whether it stands in a branch.
    paths: Vec<(String, bool)>,
}

impl Gist {
    fn of(script: &str) -> Self {
        let lines = lines_of(script);
        let mut certain = lines.iter().filter(|(_, is_conditional)| !is_conditional);
        let changes: Vec<(Change, bool)> =
            lines.iter().filter_map(|(line, is_conditional)| Some((by_command(line)?, *is_conditional))).collect();
        Self {
            sign_of_one: certain.find_map(|(line, _)| sign_in_command(line)),
            change: changes.iter().filter(|(_, is_conditional)| !is_conditional).map(|(change, _)| *change).max(),
            may_migrate: !changes.is_empty(),
            paths: lines.iter().flat_map(paths).collect(),
        }
    }
}

/// The scripts that have been gone through, by their text: many workloads start with the same one.
#[derive(Default)]
pub(in crate::cluster) struct Gists(Mutex<HashMap<String, Arc<Gist>>>);

impl Gists {
    fn of(&self, script: String) -> Arc<Gist> {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(known.entry(script).or_insert_with_key(|script| Arc::new(Gist::of(script))))
    }
}

/// Whether a manifest may give a variable of `ENV` another value: `--spring.profiles.active=` does so for
/// `SPRING_PROFILES_ACTIVE`.
fn may_be_set_anew(container: ContainerRef<'_>, name: &str) -> bool {
    let mut flags = container.words().flatten().filter_map(|word| word.strip_prefix("--")?.split_once('='));
    container.env_from
        || container.env.iter().any(|it| it.name == name)
        || flags.any(|(flag, _)| letters(flag) == letters(name))
}

/// What an image starts, as far as a container leaves it to that.
fn image_words<'r>(recipe: &'r Dockerfile, container: ContainerRef<'_>) -> impl Iterator<Item = &'r str> + use<'r> {
    let entrypoint = recipe.entrypoint.as_ref().filter(|_| container.command.is_none());
    let command = recipe.command.as_ref().filter(|_| container.words().next().is_none());
    entrypoint.into_iter().chain(command).flat_map(|call| &call.words).map(String::as_str)
}

/// The words of a line that may name a script.
fn paths((line, is_conditional): &(String, bool)) -> impl Iterator<Item = (String, bool)> {
    let words = line.split([' ', '\t', ';', '&', '"', '\'']).filter(|word| word.contains(['/', '.']));
    words.map(|word| (word.to_owned(), *is_conditional))
}

/// The lines of a script that do more than to print, each with whether it stands in a branch or a function.
fn lines_of(script: &str) -> Vec<(String, bool)> {
    let mut depth = 0_usize;
    let script = script.replace("\\\n", " ");
    let lines = script.lines().map(|line| line.split(" #").next().unwrap_or(line).trim());
    let mut commands = Vec::new();
    for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let count = |some: [&str; 3]| line.split([' ', '\t', ';', ')']).filter(|word| some.contains(word)).count();
        depth += count(["if", "case", "{"]);
        let is_inside = depth > 0 || line.starts_with('[') || line.starts_with("test ");
        depth = depth.saturating_sub(count(["fi", "esac", "}"]));
        if !line.starts_with("echo ") || line.contains("&&") || line.contains([';', '|']) {
            let (first, otherwise) = line.split_once("||").unzip();
            commands.push((first.unwrap_or(line).to_owned(), is_inside));
            commands.extend(otherwise.map(|rest| (rest.to_owned(), true)));
        }
    }
    commands
}

#[cfg(test)]
mod tests {
    use super::lines_of;

    #[test]
    fn what_stands_in_a_branch_may_not_run() {
        let script = "#!/bin/sh\necho migrating\nprepare \\\n all # quietly\ncase $1 in\n beat) clock;;\nesac\n\
                      [ -n \"$ALL\" ] && reset\nif a; then b; fi\nwipe(){\n drop\n}\necho drop >&2\nserve|| drop\n";
        let certain = lines_of(script).into_iter().filter(|(_, is_conditional)| !is_conditional);
        assert_eq!(certain.map(|(line, _)| line).collect::<Vec<_>>(), ["prepare   all", "serve"]);
    }
}
