//! Commands that are known to take no time worth counting, and the few that tell their own time.

use std::time::Duration;

use super::Bounds;
use super::effect::{Effect, Status};
use super::stops;
use super::time::operand;

/// They do what they are told; a hook whose `touch` fails is beyond a linter.
const SUCCEEDING: &[&str] = &[
    "alias",
    "basename",
    "cd",
    "chmod",
    "chown",
    "cp",
    "date",
    "dirname",
    "echo",
    "fusermount",
    "fusermount3",
    "hostname",
    "id",
    "install",
    "ln",
    "logger",
    "mkdir",
    "mktemp",
    "mv",
    "popd",
    "printf",
    "pushd",
    "pwd",
    "rm",
    "rmdir",
    "seq",
    "shopt",
    "sync",
    "tee",
    "touch",
    "truncate",
    "tty",
    "ulimit",
    "umask",
    "umount",
    "unalias",
    "uname",
    "unlink",
    "whoami",
    "write-host",
    "write-output",
    "yes",
];

/// They change a text, which they only fail to do when something is wrong.
const FILTERING: &[&str] = &["awk", "cut", "head", "md5sum", "sed", "sha256sum", "sort", "tail", "tr", "uniq", "wc"];

/// They answer a question, so either status is normal.
const ASKING: &[&str] = &[
    "cat", "cmp", "diff", "egrep", "expr", "fgrep", "file", "find", "getent", "getopts", "grep", "jobs", "jq", "ls",
    "lsof", "netstat", "pgrep", "pidof", "ps", "readlink", "realpath", "ss", "stat", "type", "which",
];

/// They answer one as well, and ask somebody else first.
const CALLING: &[&str] = &["nc", "ncat", "pg_isready"];

/// The effect of a known program.
pub(super) fn known(name: &str, words: &[&str]) -> Option<Effect> {
    let arguments = words.get(1..).unwrap_or_default();
    match name {
        "tail" if arguments.iter().any(|word| word.starts_with("--pid")) => {
            // Ends with the process it follows.
            Some(Effect { waits: true, ..Effect::lasting(Bounds::unknown(), Status::Unknown) })
        }
        "tail" if arguments.iter().any(|word| follows(word)) => {
            Some(Effect::lasting(Bounds::endless(), Status::Unknown))
        }
        "awk" | "sed" | "find"
            if arguments.iter().any(|word| word.contains("system(") || word.starts_with("-exec")) =>
        {
            None
        }
        "awk" if arguments.iter().any(|word| word.contains("exit")) => Some(Effect::quick(Status::Unknown)),
        "wget" if arguments.contains(&"--spider") => Some(question()),
        "curl" | "wget" => Some(Effect::lasting(stops::limit(name, arguments), Status::Expected)),
        "ping" => Some(ping(arguments)),
        // Asking nginx to reload or to check its configuration.
        "nginx" | "openresty" if stops::option(arguments, "-s").is_some() => Some(Effect::quick(Status::Success)),
        "nginx" | "openresty" if arguments.iter().any(|word| matches!(*word, "-t" | "-T" | "-v" | "-V")) => {
            Some(Effect::quick(Status::Success))
        }
        "kill" | "pkill" | "killall" if arguments.iter().any(|word| matches!(*word, "0" | "-0")) => {
            Some(Effect::quick(Status::Unknown))
        }
        "hash" | "kill" | "killall" | "let" | "pkill" | "printenv" => Some(Effect::quick(Status::Expected)),
        "supervisorctl" if arguments.contains(&"status") => Some(Effect::quick(Status::Unknown)),
        _ if SUCCEEDING.contains(&name) => Some(Effect::quick(Status::Success)),
        _ if FILTERING.contains(&name) => Some(Effect::quick(Status::Expected)),
        _ if ASKING.contains(&name) => Some(Effect::quick(Status::Unknown)),
        _ if CALLING.contains(&name) || asks(name) => Some(question()),
        _ => None,
    }
}

/// Whether a program changes nothing that a server could take for a sign to stop.
pub(super) fn only_looks(name: &str, words: &[&str]) -> bool {
    let prints = ["echo", "printf", "date", "seq", "hostname", "id", "whoami", "pwd", "cd"];
    let asks = ASKING.contains(&name) || FILTERING.contains(&name) || prints.contains(&name);
    (asks && known(name, words).is_some()) || (name == "kill" && words.contains(&"-0"))
}

/// Takes any time, and may go either way.
fn question() -> Effect {
    Effect::lasting(Bounds::unknown(), Status::Unknown)
}

/// Whether a program's name is a question: `is-leader`, `check-queue.sh`.
fn asks(name: &str) -> bool {
    name.contains("check")
        || ["is", "has", "can"]
            .iter()
            .any(|verb| name.strip_prefix(verb).is_some_and(|rest| rest.starts_with(['-', '_'])))
}

fn follows(word: &str) -> bool {
    word.starts_with("--follow") || word.strip_prefix('-').is_some_and(|letters| letters.starts_with(['f', 'F']))
}

/// A second between two packets, so one less than packets; only towards ourselves is an answer certain.
fn ping(arguments: &[&str]) -> Effect {
    let count = arguments
        .iter()
        .position(|word| matches!(*word, "-n" | "-c" | "/n" | "/N"))
        .and_then(|at| arguments.get(at + 1))
        .and_then(|text| operand(text).time());
    let changes_pace = arguments.iter().any(|word| matches!(*word, "-i" | "-w" | "-W" | "-f" | "/w" | "-A"));
    let to_self = arguments.iter().any(|word| matches!(*word, "127.0.0.1" | "localhost" | "::1"));
    match count {
        Some(count) if to_self && !changes_pace => {
            Effect::lasting(Bounds::exactly(count.saturating_sub(Duration::from_secs(1))), Status::Success)
        }
        _ => Effect::opaque(),
    }
}
