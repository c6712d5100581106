//! Which process of a container gets the stop signal.

use std::cell::LazyCell;

use super::beside::OwnScript;
use super::data::{OFFICIAL, holds};
use super::mounted::file_at;
use super::shells::has_dash;
use super::starter::Starter;
use super::stores::is_within;
use super::workers::starts_fetcher;
use crate::cluster::{Cluster, ContainerRef, Image};
use crate::hook::{self, Entrypoint, File, Frame, Pid1};
use crate::model::{Container, EnvVar, Field, Spanned};
use crate::repair::Repair;
use crate::source::Span;

/// How many scripts that run one another are followed.
const DEEPEST: usize = 3;

/// What a container starts.
pub struct Process<'c> {
    /// The container.
    pub container: ContainerRef<'c>,
    /// Who is process 1.
    pub entry: &'c Entrypoint,
    /// Where the program's own words are written: `command`, or `args`.
    pub place: Span,
    /// Where the first word is written.
    pub head: Span,
    /// Whether `command` is written. If not, the image's own entrypoint comes first.
    pub has_command: bool,
    /// The file of the repository that starts the program.
    pub starter: Option<&'c Starter>,
}

/// Who is process 1 of a container, and the file that says so if that is none of the manifests.
pub(in crate::cluster) struct Started {
    pub(super) entry: Entrypoint,
    pub(super) starter: Option<Starter>,
}

/// Official images whose entrypoint, if they have one, becomes the program that it is given.
pub(super) const BARE: &[&str] =
    &["alpine", "amazoncorretto", "debian", "eclipse-temurin", "golang", "node", "openjdk", "python", "ruby", "ubuntu"];

impl Process<'_> {
    /// Whether the image has nothing in front of the arguments.
    fn runs_arguments(&self) -> bool {
        let image = self.container.image().map(Image::parse);
        image.is_some_and(|image| BARE.iter().any(|name| image.is_official(name)))
    }

    /// Whether it is a server for development, which has no handler for SIGTERM unless somebody sets one.
    pub fn may_lack_handler(&self) -> bool {
        let command = &self.entry.command;
        has_no_handler(command) || command.iter().skip_while(|it| *it != "flask").any(|it| it == "run")
    }

    /// Whether it takes work from a queue until it is told to stop.
    pub(in crate::cluster) fn fetches(&self) -> bool {
        let ends = |word: &String| ["--burst", "--detach", "--once", "--stop-when-empty"].contains(&word.as_str());
        starts_fetcher(&self.entry.command.join(" ")) && !self.entry.command.iter().any(ends)
    }

    /// Whether its first word is no program: an option behind a forgotten backslash, what the kubelet fills in, or a shell
    /// for somebody to type in.
    fn is_unnamed(&self) -> bool {
        let is_filled_in = |word: &str| self.container.env.iter().any(|it| word == format!("$({})", it.name));
        matches!(&*self.entry.command, [word, rest @ ..] if word.starts_with('-') || rest.is_empty() && (is_filled_in(word) || hook::is_shell(word)))
    }

    /// Another word behind those that are written, unless a shell reads them.
    pub fn append(&self, word: &str) -> Option<Repair> {
        let list = self.container.container.args.as_ref().or(self.container.container.command.as_ref())?;
        let end = list.value.len();
        let repair = Repair::safe(format!("add `{word}`"));
        self.entry.shell.is_none().then(|| repair.splice(list.span, end..end, vec![word.into()]))
    }

    /// The program and its arguments, short enough for a message.
    pub fn short_command(&self) -> String {
        shorten(&self.entry.command)
    }

    /// The same with what hands over to it: `gosu app ./server`.
    pub fn short_call(&self) -> String {
        shorten(&[self.entry.wrappers.as_slice(), &self.entry.command].concat())
    }
}

pub(super) fn shorten(words: &[String]) -> String {
    let quoted = |word: &String| {
        if word.contains(' ') && !word.contains(['"', '$']) { format!("\"{word}\"") } else { word.clone() }
    };
    let whole = words.iter().map(quoted).collect::<Vec<_>>().join(" ");
    let plain = whole.chars().count() <= 48 && !whole.contains('\n');
    let first = words.first().map_or("", String::as_str);
    if plain { whole } else { format!("{first} …") }
}

/// How sure it is that a shell keeps the stop signal from the program.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Blocked {
    /// Whatever shell it is.
    Always,
    /// Whatever shell it is, but all that it could be told is to leave out the next chore.
    BetweenChores,
    /// Whatever shell it is, but it starts the program again and again, which may end by itself each time.
    BetweenRuns,
    /// If `sh` is dash, as in Debian and Ubuntu.
    WithDash,
    /// The program is told, and killed at once: the shell does not wait for it.
    InPassing,
}

impl Cluster<'_> {
    /// What the regular containers of pods that run until they are told to stop start, as far as it is written.
    pub fn processes(&self) -> impl Iterator<Item = Process<'_>> {
        self.started().filter_map(|container| self.process_of(container))
    }

    /// What a container starts, as far as that is known.
    pub(in crate::cluster) fn process_of<'c>(&'c self, container: ContainerRef<'c>) -> Option<Process<'c>> {
        let entries = self.entrypoints.get_or_init(|| {
            let entry = |container: ContainerRef<'_>| {
                let words = words(container)?;
                let start =
                    if words.is_empty() { self.image_start(container)? } else { self.start_of(container, &words, 0) };
                let key = (container.workload.id, container.index);
                (!self.hands_over_earlier(container, &start.entry)).then_some((key, start))
            };
            self.started().filter_map(entry).collect()
        });
        let written =
            |words: &'_ Option<Spanned<Vec<Field<String>>>>| words.as_ref().is_some_and(|words| !words.is_empty());
        let Started { entry, starter } = entries.get(&(container.workload.id, container.index))?;
        if starter.is_some() && container.container.words().next().is_none() {
            let place = container.title();
            return Some(Process {
                container,
                entry,
                place,
                head: place,
                has_command: true,
                starter: starter.as_ref(),
            });
        }
        let has_command = written(&container.container.command);
        let program = if has_command { program_in(container) } else { container.container.args.as_ref() };
        let place = program?.place();
        let first = if has_command { &container.container.command } else { &container.container.args };
        let head = first.as_ref()?.place();
        Some(Process { container, entry, place, head, has_command, starter: starter.as_ref() })
    }

    /// Who is process 1 where the image alone says it, if that is a shell which stays there, or a package manager.
    fn image_start(&self, container: ContainerRef<'_>) -> Option<Started> {
        let image = self.own_image(container)?;
        let words: Vec<&str> = image.words.iter().map(String::as_str).collect();
        let Started { mut entry, starter } = self.start_of(container, &words, 0);
        // dash 0.5.12, of Debian 12, stays in front of any command.
        if entry.pid1 == Pid1::DependsOnShell && image.has_dash && entry.shell.as_deref() == Some("sh") {
            entry.pid1 = Pid1::Shell;
        }
        let script = words.join(" ");
        let starter = starter.or_else(|| Some(Starter::new(&image.path, image.line, &script, &entry.command)));
        entry.file.get_or_insert(script);
        let is_manager = entry.shell.is_none() && self.runs_own_script(container, &entry.command);
        (entry.pid1 == Pid1::Shell || is_manager).then_some(Started { entry, starter })
    }

    /// Whether the variables of a container, or of its Dockerfile, lead its script to an `exec` that it lacks on another way.
    fn hands_over_earlier(&self, container: ContainerRef<'_>, entry: &Entrypoint) -> bool {
        let defaults = LazyCell::new(|| self.own_recipe(container).map_or_default(|(_, recipe)| recipe.variables));
        let variable = |name: &str| match container.env.iter().rfind(|it| it.name == name) {
            Some(own) => own.value.clone(),
            None => Some(defaults.iter().find(|(it, _)| it == name && container.takes_default(name))?.1.clone()),
        };
        // That of a Dockerfile has its shell in front.
        let file = entry.file.as_deref().map(|it| it.strip_prefix("/bin/sh -c ").unwrap_or(it));
        let mut scripts = container.container.words().flatten().chain(file).filter(|it| it.contains("exec "));
        entry.shell.is_some() && entry.pid1 != Pid1::Exec && scripts.any(|it| hook::comes_to_exec(it, &variable))
    }

    /// Who is process 1 where a container runs some words. Scripts may run one another.
    pub(super) fn start_of(&self, container: ContainerRef<'_>, words: &[&str], depth: usize) -> Started {
        let files = LazyCell::new(|| self.mounted_files(container));
        let scripts: LazyCell<Vec<OwnScript>, _> =
            LazyCell::new(|| words.iter().filter_map(|word| self.own_script(container, word)).collect());
        let own = |path: &str| {
            let script = scripts.iter().find(|script| script.word == path)?;
            Some(File { text: &script.text, executable: true })
        };
        let mounted = |path: &str| if path.contains('/') { file_at(&files, path) } else { None };
        let mut entry = hook::entrypoint_in(words, &|path| mounted(path).or_else(|| own(path)));
        if entry.command == ["$@"] {
            entry.command = words.iter().skip(1).map(|word| (*word).to_owned()).collect();
        }
        if depth < DEEPEST && entry.shell.is_some() && matches!(entry.pid1, Pid1::Exec | Pid1::DependsOnShell) {
            let inner: Vec<&str> = entry.command.iter().map(String::as_str).collect();
            let mut inner = self.start_of(container, &inner, depth + 1);
            if let Some(starter) = inner.starter.as_mut().filter(|_| inner.entry.pid1 == Pid1::Shell) {
                if entry.pid1 == Pid1::DependsOnShell {
                    starter.called_as = entry.command.first().cloned();
                }
                return inner;
            }
        }
        let text = entry.file.as_deref().filter(|_| self.beside.is_some());
        let script = text.and_then(|text| scripts.iter().find(|script| script.text == text));
        let starter = script.map(|script| Starter::new(&script.path, 1, &script.text, &entry.command));
        Started { entry, starter }
    }

    fn started(&self) -> impl Iterator<Item = ContainerRef<'_>> {
        self.all_containers().filter(|container| container.workload.is_long_running())
    }

    /// Whether a shell as process 1 keeps the stop signal from the program. Not where the script or the preStop hook
    /// may pass it on, where another process is process 1, or where nothing but a delay would be told.
    pub fn blocks_stop_signal(&self, process: &Process<'_>) -> Option<Blocked> {
        let entry = process.entry;
        if process.container.workload.is_drained_by_proxy() || process.is_unnamed() {
            return None;
        }
        let spec = &self.template_of(process.container.workload)?.spec;
        let shared =
            [&spec.share_process_namespace, &spec.host_pid].iter().any(|field| !matches!(field.or(false), Some(false)));
        let only_stays = |first: &String| matches!(first.rsplit('/').next(), Some("sleep" | "tail" | "cat"));
        let serves = !process.container.ports.is_empty() || self.is_exposed(process.container);
        let leaves =
            entry.frame == Frame::Daemon && !starts_fetcher(&entry.command.join(" ")) || process.ends_in_sleep();
        let idle = entry.command.first().is_none_or(only_stays) || (leaves && !serves) || process.only_sets_up();
        if !(process.has_command || process.runs_arguments()) || shared || idle || self.hook_may_stop(process.container)
        {
            return None;
        }
        if process.traps_own_signal() {
            return None;
        }
        if entry.handles_signals {
            return entry.in_passing.is_some().then_some(Blocked::InPassing);
        }
        // Behind an init the shell is told, and ends without its program, and the container with it.
        let tells_all = |variable: &EnvVar| variable.name == "TINI_KILL_PROCESS_GROUP";
        let has_init = entry.init.is_some() && !process.container.env.iter().any(tells_all);
        let lacks_dash = || self.sh_gives_way(process.container) || process.fails_with_dash();
        match if has_init { entry.child } else { entry.pid1 } {
            Pid1::Shell if process.does_chores() && !serves => (!has_init).then_some(Blocked::BetweenChores),
            Pid1::Shell if entry.frame == Frame::Loop && !serves => Some(Blocked::BetweenRuns),
            Pid1::Shell => Some(Blocked::Always),
            // bash and busybox's ash give way to the last command.
            Pid1::DependsOnShell if lacks_dash() => None,
            Pid1::DependsOnShell if !matches!(entry.shell.as_deref(), Some("sh" | "dash")) => None,
            // Only for a worker does certainty change the weight: a server goes on serving either way.
            Pid1::DependsOnShell if !serves && self.is_of_debian(process.container) => Some(Blocked::Always),
            Pid1::DependsOnShell => Some(Blocked::WithDash),
            Pid1::Program | Pid1::Init | Pid1::Exec | Pid1::Unknown => None,
        }
    }

    /// Whether any shell would keep the stop signal from the program of a container.
    pub fn is_behind_shell(&self, container: ContainerRef<'_>) -> bool {
        self.process_of(container).and_then(|it| self.blocks_stop_signal(&it)) == Some(Blocked::Always)
    }

    /// Whether a server that is `blocked` in this way goes on serving until it is killed, long after its last new request came.
    pub fn serves_behind_shell(&self, process: &Process<'_>, blocked: Blocked) -> bool {
        blocked == Blocked::Always && process.entry.init.is_none() && self.is_exposed(process.container)
    }

    /// The same for a container whose grace period is at least twice the delay that it needs: its hook may end at any time.
    pub fn serves_through_grace(&self, container: ContainerRef<'_>) -> bool {
        let enough = self.due_delay(container).saturating_mul(2);
        let serves = |it| self.blocks_stop_signal(&it).is_some_and(|blocked| self.serves_behind_shell(&it, blocked));
        self.process_of(container).is_some_and(serves)
            && self.grace_of(container.workload).is_some_and(|grace| grace.seconds >= enough)
    }

    /// Whether a shell decides what becomes of the stop signal: it keeps it from the program, or lets it quit in a `trap`.
    pub fn stops_by_shell(&self, container: ContainerRef<'_>) -> bool {
        let quits =
            |word: &str| ["quit", "-QUIT", "-SIGQUIT", "graceful-stop"].contains(&word.trim_matches(['"', '\'']));
        self.ignores_stop_signal(container)
            || self.process_of(container).is_some_and(|it| it.entry.handles_signals && it.script_words().any(quits))
    }

    /// Whether a container goes on until it is killed, as process 1 never hears of SIGTERM: a shell in front of the program,
    /// or a program without a handler for it.
    pub(in crate::cluster) fn ignores_stop_signal(&self, container: ContainerRef<'_>) -> bool {
        let process = self.process_of(container);
        let is_unheard = process.is_some_and(|process| {
            let is_blocked = || match self.blocks_stop_signal(&process) {
                Some(Blocked::Always | Blocked::BetweenChores | Blocked::BetweenRuns) => true,
                Some(Blocked::WithDash) => container.image().is_some_and(|image| has_dash(&Image::parse(image))),
                Some(Blocked::InPassing) | None => false,
            };
            process.entry.init.is_none() && (has_no_handler(&process.entry.command) || is_blocked())
        });
        is_unheard || self.deaf_program(container).is_some()
    }

    /// Whether a container only borrows the image of another one of its pod, for a script that does some chore again and again.
    pub(in crate::cluster) fn does_chores_beside(&self, container: ContainerRef<'_>) -> bool {
        let lends =
            |other: ContainerRef<'_>| other.index != container.index && other.repository() == container.repository();
        // Who runs the server of a public image once more needs no script for that. An image of one's own may have several.
        let has_script = |process: &Process<'_>| {
            let is_public = container
                .image()
                .map(Image::parse)
                .is_some_and(|image| image.is_official(image.name) && holds(&OFFICIAL, image.name));
            let is_unknown = process.entry.shell.is_some() && process.entry.pid1 == Pid1::Unknown;
            is_public && is_unknown && container.container.probes().next().is_none()
        };
        container.ports.is_empty()
            && self.containers(container.workload).any(lends)
            && self.process_of(container).is_some_and(|process| process.does_chores() || has_script(&process))
    }

    /// Whether a container's hook stops the program, or does something that is not understood.
    pub(super) fn hook_may_stop(&self, container: ContainerRef<'_>) -> bool {
        match self.hook_of(container) {
            Some(hook) => hook.ineffective.is_none() && (hook.stops.is_some() || hook.opaque),
            None => self.has_hook(container),
        }
    }
}

/// What a container starts, if all of it is known.
pub(super) fn words(container: ContainerRef<'_>) -> Option<Vec<&str>> {
    container.container.words().collect()
}

impl Container {
    /// The program that it is told to start, behind an init or a shell that does nothing else. It is empty where it is only
    /// known later.
    pub(in crate::cluster) fn program(&self) -> Option<&str> {
        let words: Vec<&str> = self.words().map(Option::unwrap_or_default).collect();
        hook::sole_command(&words).first().copied()
    }

    /// Whether its command or its arguments name a path in a volume that it mounts.
    pub(crate) fn is_told_of(&self, volume: &str) -> bool {
        let mut mounts = self.mounts.iter().filter(|it| it.volume.as_deref() == Some(volume));
        let paths = || self.words().flatten().flat_map(|word| word.split([' ', '=', '"', '\'']));
        mounts.any(|mount| paths().any(|path| is_within(path, &mount.path)))
    }

    /// What follows one of its options: `--name=value`, or `--name value`.
    pub(in crate::cluster) fn option(&self, name: &str) -> Option<&str> {
        let mut words = self.words();
        let joined =
            words.find_map(|word| word?.strip_prefix(name).filter(|it| it.is_empty() || it.starts_with('=')))?;
        joined.strip_prefix('=').or_else(|| words.next()?)
    }
}

/// The one of `command` and `args` that says what runs: `args` behind `[sh, -c]`, or behind a program's name alone.
fn program_in(container: ContainerRef<'_>) -> Option<&Spanned<Vec<Field<String>>>> {
    let command = container.container.command.as_ref()?;
    let args = container.container.args.as_ref().filter(|args| !args.is_empty());
    let leads = match command.last().and_then(Field::known) {
        Some(last) => command.len() == 1 || last.starts_with('-'),
        None => false,
    };
    Some(if leads { args.unwrap_or(command) } else { command })
}

/// Whether a command is Python's own server, to which the kernel hands no SIGTERM as process 1.
/// Source: CPython `Lib/http/server.py`; pid_namespaces(7).
fn has_no_handler(command: &[String]) -> bool {
    let [program, flag, module, ..] = command else { return false };
    let name = program.rsplit('/').next().unwrap_or(program);
    name.starts_with("python") && flag == "-m" && module == "http.server"
}
