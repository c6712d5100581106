//! What a container runs and is told at its start that its manifest does not say: its Dockerfile and its scripts do.

use super::alone::{sign_in_command, sign_in_variable};
use super::beside::is_script;
use super::mounted::file_at;
use super::schema::{Change, by_command, by_setting};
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
        let mut lines = lines_of(&by_image, false);
        let written = container.words().flatten().collect::<Vec<_>>().join(" ");
        let mut wanted: Vec<(String, bool)> = lines_of(&written, false).iter().chain(&lines).flat_map(paths).collect();
        let files = if wanted.is_empty() { Vec::new() } else { self.mounted_files(container) };
        let mut read = Vec::new();
        while let Some((path, is_conditional)) = wanted.pop().filter(|_| read.len() < MOST_SCRIPTS) {
            if read.contains(&path) {
                continue;
            }
            let mounted = file_at(&files, &path).filter(|file| is_script(&path) || file.text.starts_with("#!"));
            let text = mounted.map(|file| file.text.to_owned());
            let Some(text) = text.or_else(|| Some(self.own_script(container, &path)?.text)) else { continue };
            let more = lines_of(&text, is_conditional);
            wanted.extend(more.iter().flat_map(paths));
            lines.extend(more);
            read.push(path);
        }
        let mut variables = recipe.map_or_default(|recipe| recipe.variables);
        variables.retain(|(name, _)| !container.env_from && container.env.iter().all(|it| it.name != *name));
        (!lines.is_empty() || !variables.is_empty()).then(|| sum_up(container.title(), &lines, &variables, is_init))
    }
}

/// `variables` are those of `ENV` that nothing in the manifest may set anew.
fn sum_up(place: Span, lines: &[(String, bool)], variables: &[(String, String)], is_init: bool) -> Unwritten {
    let mut certain = lines.iter().filter(|(_, is_conditional)| !is_conditional).map(|(line, _)| line.as_str());
    let set = || variables.iter().find_map(|(name, value)| sign_in_variable(name, value));
    let by_settings = variables.iter().filter_map(|(name, value)| by_setting(name, Some(value)));
    let changes: Vec<(Change, bool)> =
        lines.iter().filter_map(|(line, is_conditional)| Some((by_command(line)?, *is_conditional))).collect();
    let by_commands = changes.iter().filter(|(_, is_conditional)| !is_conditional).map(|(change, _)| *change);
    Unwritten {
        place,
        sign_of_one: certain.find_map(sign_in_command).or_else(set).filter(|_| !is_init),
        // That of GeoIP is only read.
        has_own_database: !is_init && variables.iter().any(|(name, it)| is_embedded(it) && !name.contains("GEO")),
        change: by_commands.chain(by_settings).max(),
        may_migrate: !changes.is_empty(),
    }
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
fn lines_of(script: &str, is_conditional: bool) -> Vec<(String, bool)> {
    let mut depth = 0_usize;
    let script = script.replace("\\\n", " ");
    let lines = script.lines().map(|line| line.split(" #").next().unwrap_or(line).trim());
    let mut commands = Vec::new();
    for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let count = |some: [&str; 3]| line.split([' ', '\t', ';', ')']).filter(|word| some.contains(word)).count();
        depth += count(["if", "case", "{"]);
        let is_inside = is_conditional || depth > 0 || line.starts_with('[') || line.starts_with("test ");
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
        let certain = lines_of(script, false).into_iter().filter(|(_, is_conditional)| !is_conditional);
        assert_eq!(certain.map(|(line, _)| line).collect::<Vec<_>>(), ["prepare   all", "serve"]);
    }
}
