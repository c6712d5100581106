//! What a preStop hook really does: how long it delays the stop signal, what it stops, and why it has no effect.

mod builtins;
mod describe;
mod dockerfile;
mod effect;
mod entrypoint;
mod expand;
mod fill;
mod flow;
mod interpreters;
mod lasting;
mod machine;
mod outcome;
mod plain;
mod program;
mod quick;
mod script;
mod shell;
mod signals;
mod stops;
mod time;
mod ways;
mod wrappers;

use std::time::Duration;

pub use describe::behind_delay;
pub use dockerfile::{Call, Dockerfile, copied, dockerfile};
pub(crate) use dockerfile::{base_for_users, makes_file};
pub use entrypoint::{Entrypoint, Frame, Pid1, entrypoint, entrypoint_in};
pub(crate) use fill::filled;
pub(crate) use outcome::{always_succeeds, ends_well};
pub(crate) use plain::{in_shell, is_one_path, joined_option};
pub use plain::{join_words, split_words};
pub(crate) use ways::comes_to_exec;
pub(crate) use wrappers::{interpreter, is_shell, sole_command, unwrapped, without_preamble, without_version};

use effect::{Effect, Status};
use machine::{Machine, Value};

/// Evaluates a handler. `variable` answers for the container's environment.
pub fn evaluate<'a>(handler: &Handler<'_>, variable: &dyn Fn(&str) -> Variable<'a>) -> Hook {
    evaluate_beside(handler, variable, &|_| false)
}

/// The same in a container with other programs than its server, which may be stopped without harm to it. `helper`
/// knows them by what a command calls them: `filebeat`, `$(cat /run/filebeat.pid)`.
pub fn evaluate_beside<'a>(
    handler: &Handler<'_>,
    variable: &dyn Fn(&str) -> Variable<'a>,
    helper: &dyn Fn(&str) -> bool,
) -> Hook {
    evaluate_in(handler, &Surroundings { variable, helper, outlives: &|_| false, server: &|_| false, file: &|_| None })
}

/// The same where more is known of the container.
pub fn evaluate_in(handler: &Handler<'_>, around: &Surroundings<'_, '_>) -> Hook {
    match handler {
        Handler::Sleep { seconds } => {
            let seconds = Duration::from_secs(u64::try_from(*seconds).unwrap_or(0));
            let effect = Effect::lasting(Bounds::exactly(seconds), Status::Success);
            hook(effect, format!("sleep {}", seconds.as_secs()))
        }
        // The kubelet waits for the answer, without a limit of its own.
        Handler::HttpGet { path } => hook(stops::request(path), describe::shorten(&format!("GET {path}"))),
        Handler::TcpSocket => hook(Effect::failing(Ineffective::TcpSocket), "tcpSocket".to_owned()),
        Handler::Exec { command } => {
            let effect = exec(command, Machine::new(around));
            hook(effect, describe::command(command))
        }
    }
}

/// A command without the mistake in how it is written.
pub(crate) fn as_meant(command: &[&str], mistake: &Ineffective) -> Option<Vec<String>> {
    Some(match mistake {
        Ineffective::SplitScript { script, rest } => {
            let shell =
                command.iter().take(command.len().saturating_sub(rest.len() + 1)).map(|word| (*word).to_owned());
            shell.chain([format!("{script} {}", rest.join(" "))]).collect()
        }
        Ineffective::ShellSyntaxWithoutShell { .. } => {
            split_words(command).unwrap_or_else(|| in_shell(&join_words(command)))
        }
        Ineffective::BackgroundedDelay { command } => in_shell(command),
        Ineffective::UnexpandedVariable { reference, in_shell: has_shell } => {
            let variable = format!("${{{}}}", reference.trim_matches(|c| "$(){}".contains(c)));
            let words: Vec<String> = command.iter().map(|word| word.replace(reference, &variable)).collect();
            if *has_shell { words } else { in_shell(&words.join(" ")) }
        }
        _ => return None,
    })
}

fn exec(command: &[&str], mut machine: Machine) -> Effect {
    if command.first().is_none_or(|first| first.trim().is_empty()) {
        return Effect::failing(Ineffective::Empty);
    }
    let reason = plain::mistake(command);
    if let Some(Ineffective::ShellSyntaxWithoutShell { .. }) = reason {
        return Effect { reason, ..Effect::quick(Status::Failure) };
    }
    let words: Vec<Value> = command.iter().map(|word| Value::known(*word)).collect();
    let effect = machine.program(&words);
    Effect { reason: reason.or(effect.reason), ..effect }
}

fn hook(effect: Effect, description: String) -> Hook {
    let no_delay = effect.delay.upper.is_some_and(|upper| upper.is_zero());
    let mistake = effect.reason.clone();
    let ineffective = effect.reason.filter(|reason| match reason {
        // Not what was meant for certain, whatever the rest of it does.
        Ineffective::SplitScript { .. } | Ineffective::UnexpandedVariable { .. } => {
            effect.delay.lower.is_zero() && (no_delay || effect.delay.upper.is_none())
        }
        _ => no_delay,
    });
    let stops = effect.stop.map(|stop| StopAction {
        then: match (stop.waits, stop.after) {
            (true, _) => AfterStop::WaitsForExit,
            (false, Bounds { upper: Some(Duration::ZERO), .. }) => AfterStop::Ends,
            (false, Bounds { lower: Duration::ZERO, .. }) => AfterStop::Unknown,
            (false, Bounds { lower, .. }) => AfterStop::Delays(lower),
        },
        command: stop.command,
        target: stop.target,
        signal: stop.signal,
        certain: stop.certain,
    });
    let opaque = effect.opaque;
    Hook { delay: effect.delay, duration: effect.duration, stops, opaque, mistake, ineffective, description }
}

/// What a hook finds in its container. Processes are known by what a command calls them: `1`, `$(cat /run/nginx.pid)`.
pub struct Surroundings<'f, 'a> {
    /// The container's environment.
    pub variable: &'f dyn Fn(&str) -> Variable<'a>,
    /// Whether a process is another one than the server, which may be stopped without harm to it.
    pub helper: &'f dyn Fn(&str) -> bool,
    /// Whether the server takes a signal, by its name without `SIG`, for something else than its end.
    pub outlives: &'f dyn Fn(&str) -> bool,
    /// Whether a process is the server for certain, which goes on until it is told to stop.
    pub server: &'f dyn Fn(&str) -> bool,
    /// The scripts that are known, by their path.
    pub file: &'f dyn Fn(&str) -> Option<File<'a>>,
}

/// A file in a container.
#[derive(Copy, Clone, Debug)]
pub struct File<'a> {
    /// What is in it.
    pub text: &'a str,
    /// Whether it may be run by its name.
    pub executable: bool,
}

/// A lifecycle handler as the manifest has it, with what its evaluation needs.
#[derive(Clone, Debug, PartialEq)]
pub enum Handler<'a> {
    /// `sleep.seconds`
    Sleep {
        /// The number as written; negative ones are rejected by the API server.
        seconds: i64,
    },
    /// `httpGet`
    HttpGet {
        /// The path, `/` when absent.
        path: &'a str,
    },
    /// `tcpSocket`, which always fails at run time.
    TcpSocket,
    /// `exec.command`
    Exec {
        /// The words as written: no shell, no expansion.
        command: &'a [&'a str],
    },
}

/// The literal value of an environment variable of the container: `Known`, set from elsewhere, or not set at all.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Variable<'a> {
    /// A literal `value` in `env`.
    Literal(&'a str),
    /// In `env` with `valueFrom`, or possibly in `envFrom`: known only in the cluster.
    Opaque,
    /// Not in `env`, and there is no `envFrom`.
    Unset,
}

/// What a hook does.
#[derive(Clone, Debug, PartialEq)]
pub struct Hook {
    /// From the start of the hook to its first stop action, or to its end when it stops nothing.
    pub delay: Bounds,
    /// From the start of the hook to its end, stop actions and waiting included.
    pub duration: Bounds,
    /// The first thing in it that makes the server stop accepting requests.
    pub stops: Option<StopAction>,
    /// Whether it runs a program that is not known, which may stop the server as well.
    pub opaque: bool,
    /// The first part of it that has no effect, whatever the rest does.
    pub mistake: Option<Ineffective>,
    /// Why it has no effect at all, when that is certain.
    pub ineffective: Option<Ineffective>,
    /// What it does, in a few words: `sleep 180`, `sleep 5; nginx -s quit`.
    pub description: String,
}

impl Hook {
    /// For how long it delays at least; 0 for one that never ends, which no grace period has room for.
    pub(crate) fn finite_delay(&self) -> Duration {
        if self.delay.lower == Duration::MAX { Duration::ZERO } else { self.delay.lower }
    }

    /// Whether the server is told to stop within a second for certain, which is no delay to anybody.
    pub fn is_no_delay(&self) -> bool {
        self.delay.upper.is_some_and(|upper| upper < Duration::from_secs(1))
    }

    /// Whether the server may be told to stop before a time is over, and can still end what it has begun.
    pub fn stops_within(&self, time: Duration) -> bool {
        self.stops.as_ref().is_some_and(|stop| stop.signal != Some("KILL")) && self.delay.lower < time
    }

    /// The same hook where it fails at once.
    #[must_use]
    pub fn failing(self, why: Ineffective) -> Self {
        Self {
            delay: Bounds::exactly(Duration::ZERO),
            duration: Bounds::exactly(Duration::ZERO),
            stops: None,
            opaque: false,
            mistake: None,
            ineffective: Some(why),
            description: self.description,
        }
    }
}

/// A time that lies between two limits.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq)]
pub struct Bounds {
    /// It takes at least this long, unless the process exits earlier, or a command fails that is meant to succeed.
    pub lower: Duration,
    /// It takes no longer than this; `None`: not known.
    pub upper: Option<Duration>,
}

/// Something that makes the server stop accepting requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StopAction {
    /// The words, as a user would recognise them: `nginx -s quit`.
    pub command: String,
    /// What comes after it in the hook.
    pub then: AfterStop,
    /// Which process it reaches.
    pub target: Target,
    /// The signal that it sends, or that means the same to the server: `TERM`. `None`: not known.
    pub signal: Option<&'static str>,
    /// Whether it is reached on every way through the hook: in `pgrep nginx && nginx -s quit` it is not.
    pub certain: bool,
}

/// Which process a stop action reaches.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// `kill 1`: the container's first process, or the pause container's with `shareProcessNamespace`.
    Pid1,
    /// A process found by name, by its pid file, or by a program of its own.
    Other,
}

/// How the hook goes on after its stop action.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum AfterStop {
    /// It ends at once.
    Ends,
    /// It waits until the process is gone (a loop on a pid file, `wait`, `--wait`).
    WaitsForExit,
    /// It goes on for at least this long.
    Delays(Duration),
    /// Something follows, or the stop action itself takes its time, and nobody can tell how long.
    Unknown,
}

/// Why a hook has no effect at all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ineffective {
    /// `sh -c` takes one word as its script; the others become `$0`, `$1`…
    SplitScript {
        /// The word that is run.
        script: String,
        /// The words that are not.
        rest: Vec<String>,
    },
    /// Shell operators or blanks in a command that no shell reads.
    ShellSyntaxWithoutShell {
        /// The telling word: `&&`, or `sleep 10` as one word.
        word: String,
    },
    /// `$(NAME)` or `$NAME` where nothing expands it.
    UnexpandedVariable {
        /// As written, `$(DRAIN)`.
        reference: String,
        /// Whether it stands in a shell script, where `$(NAME)` runs a command of that name.
        in_shell: bool,
    },
    /// The only delay runs in the background.
    BackgroundedDelay {
        /// The delaying command: `sleep 10`.
        command: String,
    },
    /// `tcpSocket` is accepted and always fails.
    TcpSocket,
    /// The container's image does not have the program. The caller's knowledge; no evaluation finds it.
    NotInImage {
        /// As written, `/bin/sh`.
        program: String,
        /// The delay that it would be.
        meant: Duration,
    },
    /// The pod runs on Windows, which does not have the program. The caller's knowledge, too.
    NotOnWindows {
        /// As written, `/bin/sh`.
        program: String,
        /// The delay that it would be.
        meant: Duration,
    },
    /// The Kubernetes version does not have the handler, so that nothing is left of the hook. The caller's knowledge, too.
    NotInKubernetes,
    /// `sleep` with an operand that it refuses, or with none.
    InvalidSleepOperand {
        /// The operand; empty when there is none.
        operand: String,
    },
    /// A shell without `-c`, which takes its script for the name of a file.
    ScriptAsFile {
        /// The word that was meant to be run: `sleep 10`.
        file: String,
    },
    /// A name that no program has: `sleep 10` in quotes, or `slep`.
    NoSuchCommand {
        /// As the shell takes it.
        command: String,
    },
    /// A script file without the mode to run it by its name.
    NotExecutable {
        /// Its path.
        file: String,
    },
    /// The script is not valid shell.
    SyntaxError,
    /// There is no command.
    Empty,
}
