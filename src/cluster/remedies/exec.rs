//! How a program takes the place of the shell that starts it.

use crate::cluster::platform::data::{ABRUPT, holds};
use crate::cluster::{Cluster, ContainerRef, Grace, Process, whole_seconds};
use crate::hook::without_version;
use crate::model::{Action, Field, Probe};
use crate::repair::Repair;

/// Behind `exec` these would stay process 1 as well.
const SHELLS: &[&str] = &["ash", "bash", "dash", "sh", "zsh"];

/// What only a shell can run. Behind `exec` it is looked for as a file, and the container ends.
const BUILTINS: &[&str] = &["builtin", "command", "eval", "read", "time"];

impl Cluster<'_> {
    /// Whether others of its pod may need a program for as long as they stop. Its shell keeps it there until then.
    pub fn is_kept_for_siblings(&self, process: &Process<'_>) -> bool {
        let container = process.container;
        let waits = || self.serves_for(container).map_or_else(|| self.due_delay(container), whole_seconds);
        let is_slower_front = |other: ContainerRef<'_>| {
            self.application_behind(other).is_some_and(|it| it.index == container.index)
                && self.serves_for(other).is_some_and(|its| whole_seconds(its) > waits())
        };
        self.may_be_sidecar(container) && !self.has_hook(container)
            || self.containers(container.workload).any(is_slower_front)
    }

    /// Whether a container may be there for others of its pod, by whatever means.
    fn may_be_sidecar(&self, container: ContainerRef<'_>) -> bool {
        let serves_on = |other| self.is_exposed(other) && self.has_hook(other);
        self.containers(container.workload).nth(1).is_some()
            && (container.name() != container.workload.object.name()
                || self.containers(container.workload).any(serves_on))
            && !self.is_exposed(container)
    }

    /// A repair by which a program stops when it is told to, as far as that is not too early then.
    pub fn let_stop(&self, process: &Process<'_>, repair: Repair) -> Option<Repair> {
        let container = process.container;
        // The delay comes first, in a round of its own: its fix may be left out for reasons that only show later.
        let awaits_delay =
            (self.is_exposed(container) || self.may_be_exposed(container)) && self.stops_too_early(container);
        let lacks_delay = self.advice_once_told(container).is_some();
        // No finding asks for that one yet. The next fix adds it, where one can.
        let gets_delay = || self.add_delay(container, self.thresholds().recommended_delay).is_some();
        // Such a port may lead to any container of the pod.
        let has_open_port = self
            .services_of(container.workload)
            .flat_map(|it| self.client_ports(it))
            .any(|it| it.target_port().is_none());
        // So far its shell has kept it there for the others, however short its own hook is.
        let is_sidecar = self.may_be_sidecar(container);
        // So far its work has had all of that time, and many programs take less once they are told.
        let works_long = self.grace_of(container.workload).is_some_and(|grace| grace.seconds >= Grace::LONG)
            && self.stop_time(container).is_none();
        // No delay is asked of a pod whose successor waits for its device or its port. Where a node has one to spare, this
        // one has served until its Service had left it.
        let may_be_relieved = self.is_exposed(container)
            && self.stands_alone(container.workload)
            && !self.is_never_two(container.workload)
            && !self.stops_after_switch(container.workload)
            && self.serves_for(container).is_none_or(|time| time.is_zero());
        let is_too_early = awaits_delay || lacks_delay && !gets_delay();
        (!self.is_kept_for_siblings(process) && !looks_for_shell(process) && !is_too_early)
            .then(|| repair.risky_if(lacks_delay || may_be_relieved || has_open_port || is_sidecar || works_long))
    }
}

impl Process<'_> {
    /// Whether it is started by `xvfb-run`, which waits for a signal that the X server does not send to process 1.
    /// Source: xorg-server `os/connection.c`, `NotifyParentProcess`.
    pub fn waits_for_display(&self) -> bool {
        self.entry.command.first().is_some_and(|program| program.ends_with("xvfb-run"))
    }

    /// Whether it is a server that ends its open requests on SIGTERM, and nothing says that it gets another signal.
    pub fn cuts_requests(&self) -> bool {
        let is_written = self.container.lifecycle.as_ref().is_some_and(|it| !it.stop_signal.is_absent());
        !is_written && self.own_signal().is_none() && self.is_abrupt()
    }

    /// Whether it is such a server, also behind `uv run` and the like, whatever signal it gets.
    pub fn is_abrupt(&self) -> bool {
        let words = self.entry.command.iter().filter(|word| !word.starts_with('-'));
        let most = if self.entry.command.get(1).is_some_and(|it| it == "run") { 6 } else { 3 };
        let mut programs = words.take(most).filter_map(|word| word.rsplit('/').next());
        programs.any(|program| holds(&ABRUPT, program) || holds(&ABRUPT, without_version(program)))
    }

    /// Whether Node runs a script of `package.json`, to which it passes no signal on. Source: tried with Node 26.15.
    pub fn runs_package_script(&self) -> bool {
        matches!(&*self.entry.command, [node, option, ..] if node == "node" && option == "--run")
    }

    /// The shell's script with `exec` before its last command, where that is simple.
    pub fn hand_over(&self) -> Option<Repair> {
        let program = self.entry.command.first().filter(|_| self.entry.shell.is_some() && self.starter.is_none())?;
        let is_shell = SHELLS.contains(&program.rsplit('/').next().unwrap_or(program));
        if is_shell
            || self.is_client()
            || self.is_behind_su()
            || self.waits_for_display()
            || self.may_be_function()
            || self.cuts_requests()
            || self.runs_package_script()
            || self.is_beside_detached_worker()
            // SIGTERM makes Resque kill its job. Source: its `README.md`, "Signals".
            || self.entry.command.iter().any(|word| word == "resque:work")
            // As process 1 it starts itself again by the word that it was called with, and looks for that in no `PATH`.
            || program == "supercronic"
            || BUILTINS.contains(&program.as_str())
        {
            return None;
        }
        // The shell's name and `-c` may be in `command`, and the script in `args`.
        let lists = self.container.container.command.iter().chain(&self.container.container.args);
        let mut words =
            lists.flat_map(|list| (0..).zip(list.iter()).map(move |(index, word)| (list, index, word.known())));
        let is_flag = |word: &String| word.starts_with('-') && !word.starts_with("--") && word.contains('c');
        words.find(|(.., word)| word.is_some_and(is_flag))?;
        let (list, index, script) = words.find(|(.., word)| word.is_none_or(|word| !word.starts_with('-')))?;
        let script = with_exec(script?, program)?;
        let repair = Repair::safe("let the program take the place of the shell")
            .risky_if(self.read_files().next().is_some() && !program.contains('/'));
        Some(repair.splice(list.span, index..index + 1, vec![script.into()]))
    }
}

/// Whether a probe looks among the processes, perhaps for words that only the shell has: `bundle exec` leaves its place to the
/// program, and Celery, Gunicorn, Puma and others give their processes titles of their own.
fn looks_for_shell(process: &Process<'_>) -> bool {
    let looks = |probe: &Probe| {
        let Some(Action::Exec { command }) = probe.action.as_ref().map(|action| &action.value) else { return false };
        let has = |part: &str| command.iter().filter_map(Field::known).any(|text| text.contains(part));
        has("pgrep") || has("grep") && (has("ps ") || has("cmdline"))
    };
    process.container.container.probes().any(looks)
}

/// A script whose last command, a program with plain arguments, takes the shell's place.
fn with_exec(script: &str, program: &str) -> Option<String> {
    let whole = script.trim_end();
    let start = ["&&", ";", "\n"].iter().filter_map(|end| Some(whole.rfind(end)? + end.len())).max().unwrap_or(0);
    let last = whole.get(start..)?;
    let command = last.trim_start();
    let plain = !command.contains(['|', '&', '<', '>', '(', ')', '{', '}', '`', '#', '\\', '\'', '"']);
    // What stands in quotes or in a block before it may go on here.
    let before = whole.get(..start)?;
    let closed = !before.contains(['\'', '"', '`', '(', '{', '|', '\\', '#'])
        && !before.split_whitespace().any(|word| matches!(word, "if" | "for" | "while" | "until" | "case" | "trap"));
    let named = command.split_whitespace().next() == Some(program);
    // What runs in the background is killed when the program ends.
    let is_alone = !before.replace("&&", "").replace(">&", "").contains('&');
    (plain && closed && named && is_alone).then(|| {
        let blanks = last.len() - command.len();
        let (head, tail) = script.split_at(start + blanks);
        format!("{head}exec {tail}")
    })
}
