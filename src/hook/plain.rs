//! What goes wrong when words that only a shell understands stand in a command that no shell reads.
//!
//! The kubelet passes the command of a hook on as it stands: no shell, and unlike a container's `command` no
//! `$(NAME)` either (`pkg/kubelet/lifecycle/handlers.go`, against `container/helpers.go`).

use super::expand::is_constant_name;
use super::script::{Command, Item, Piece};
use super::wrappers::{basename, is_shell, is_shell_script, without_version};
use super::{Ineffective, shell};

/// Programs whose arguments are a language of their own.
const INTERPRETERS: &[&str] = &[
    "python",
    "perl",
    "ruby",
    "php",
    "node",
    "nodejs",
    "bun",
    "deno",
    "awk",
    "gawk",
    "sed",
    "jq",
    "yq",
    "powershell",
    "pwsh",
    "cmd",
    "psql",
    "mysql",
    "mongo",
    "mongosh",
    "su",
    "find",
    "expr",
    "test",
    "[",
    "grep",
    "egrep",
    "tr",
    "cut",
    "eval",
];

/// Shell operators that mean something else to hardly any program.
const OPERATORS: &[&str] =
    &["&&", "||", ";", "|", "&", ">", ">>", "<", "2>&1", ">/dev/null", "2>/dev/null", "&>/dev/null"];

/// The command by which a shell reads a script; without a last `&`, behind which it would end at once.
pub(crate) fn in_shell(script: &str) -> Vec<String> {
    let script = script.trim_end();
    let waiting = script.strip_suffix('&').filter(|rest| !rest.ends_with('&')).map_or(script, str::trim_end);
    vec!["sh".to_owned(), "-c".to_owned(), waiting.to_owned()]
}

/// The certain mistake in a command without a shell.
pub(super) fn mistake(command: &[&str]) -> Option<Ineffective> {
    let program = command.first()?;
    if program.trim().contains(char::is_whitespace) && !is_windows_program(program) && !is_one_path(program) {
        return Some(Ineffective::ShellSyntaxWithoutShell { word: (*program).to_owned() });
    }
    if let Some((option, _)) = joined_option(command) {
        return Some(Ineffective::ShellSyntaxWithoutShell { word: option.to_owned() });
    }
    for (index, word) in command.iter().enumerate() {
        // Windows takes names in any case.
        let name = basename(word).to_ascii_lowercase();
        let name = without_version(&name);
        let starts_shell = matches!(name, "runuser" | "flock") && command.contains(&"-c");
        // Source: buildpacks/lifecycle `launch/process.go`: without `--` it has bash read the command.
        let is_launcher = word.ends_with("/lifecycle/launcher") && command.get(index + 1) != Some(&"--");
        if is_shell(word) || starts_shell || is_launcher || INTERPRETERS.contains(&name) {
            return None;
        }
        if index == 0 {
            continue;
        }
        let joined = matches!(basename(program), "sleep" | "nginx" | "kill" | "pkill")
            && !command.get(index - 1).is_some_and(|before| is_own_language(command, before, word))
            && (["&&", ";", "|", "`"].iter().any(|operator| word.contains(operator)) || substitutes(word));
        // A script that reads no arguments runs as it would, but for where its output goes.
        let is_lost = word.contains('>') && is_shell_script(program);
        if joined || OPERATORS.contains(word) && !is_lost {
            return Some(Ineffective::ShellSyntaxWithoutShell { word: (*word).to_owned() });
        }
    }
    // Ruby's globals and the subjects of NATS begin with a dollar.
    let reads_dollars = matches!(basename(program), "nats" | "rails");
    let reference = command.iter().find_map(|word| reference(word)).filter(|_| !reads_dollars)?;
    Some(Ineffective::UnexpandedVariable { reference, in_shell: false })
}

/// Whether a word has signs of a shell that the program reads itself: `nginx -g "daemon off;"`, `pkill -f "worker|beat"`.
fn is_own_language(command: &[&str], before: &str, word: &str) -> bool {
    match command.first().map(|program| basename(program)) {
        Some("nginx") => before == "-g" && word.ends_with(';'),
        Some("pkill") => {
            word.contains('|') && word.split('|').all(|it| !it.is_empty() && !it.contains([' ', ';', '&']))
        }
        _ => false,
    }
}

/// Whether an item is all of a command that waits: `sleep 10`.
fn is_whole_sleep(item: &str) -> bool {
    item.split_once(' ').is_some_and(|(program, time)| basename(program) == "sleep" && time.parse::<u32>().is_ok())
}

/// The words of a command as a script. The value of an option, a path and an address stay one word each; anything else may be a piece
/// of the script.
pub fn join_words(command: &[&str]) -> String {
    let written = |(before, word): (&&str, &&str)| {
        if is_whole_sleep(before) && word.contains([' ', '/']) && !word.contains([';', '&', '|', '>']) {
            return format!("; {word}");
        }
        let is_text = *before == "echo" && word.contains(['(', '\'']) && !word.contains('$');
        let is_value = *before == "-c"
            || is_one_path(word)
            || (is_text || before.starts_with('-')) && !word.contains([';', '&', '|', '>']);
        let falls_apart = if word.contains([' ', '"']) { is_value } else { word.contains("://") && word.contains('&') };
        let falls_apart = falls_apart || is_own_language(command, before, word);
        match (falls_apart && !word.starts_with(['"', '\'', '-']), word.contains(['$', '\''])) {
            (false, _) => (*word).to_owned(),
            (true, false) => format!("'{word}'"),
            (true, true) => format!("\"{}\"", word.replace('"', "\\\"")),
        }
    };
    std::iter::once(&"").chain(command).zip(command).map(written).fold(String::new(), |script, word| {
        let blank = if script.is_empty() || word.starts_with("; ") { "" } else { " " };
        script + blank + &word
    })
}

/// The words that were meant where the first one holds several, and a shell would do nothing but split it; also where
/// it calls a shell itself, which reads the rest.
pub fn split_words(command: &[&str]) -> Option<Vec<String>> {
    let (line, rest) = command.split_first()?;
    if let Some((_, script)) = joined_option(command) {
        return Some(vec![(*line).to_owned(), "-c".to_owned(), script]);
    }
    let list = shell::parse(line).ok()?;
    let [Item { first: pipeline, rest: others, background: false, .. }] = list.as_slice() else { return None };
    let [Command::Simple(simple)] = pipeline.commands.as_slice() else { return None };
    let mut words = super::describe::words(simple);
    // `["sh, -c, sleep 10"]` is a list within its quotes.
    if words.first()?.ends_with(',') {
        let (call, script) =
            line.split_once(" -c,").map_or((*line, None), |(call, script)| (call, Some(["-c", script])));
        let parts = call.trim_end_matches(',').split(", ").chain(script.into_iter().flatten()).map(str::trim);
        let parts = parts.map(|it| within_quotes(it).unwrap_or(it));
        return Some(parts.chain(rest.iter().copied()).map(str::to_owned).collect());
    }
    let calls_shell = is_shell(words.first()?);
    let is_fixed = |piece: &Piece| match piece {
        Piece::Text(text) => !text.contains(['*', '?', '[', '~']),
        Piece::Quoted(_) => true,
        Piece::Parameter { .. } | Piece::Substitution { .. } => calls_shell,
        Piece::Brace { .. } | Piece::Arithmetic(_) | Piece::Opaque(_) => false,
    };
    let only_splits = others.is_empty()
        && !pipeline.negated
        && !simple.redirected
        && simple.assignments.is_empty()
        && simple.words.iter().flatten().all(is_fixed)
        && (rest.is_empty() || calls_shell);
    words.extend(rest.iter().map(|word| (*word).to_owned()));
    // `sh -c sleep 10` means all of that for the script.
    if let [_, option, script @ ..] = words.as_slice()
        && calls_shell
        && option == "-c"
        && script.first().is_some_and(|first| !first.contains(' '))
    {
        let script = join_words(&script.iter().map(String::as_str).collect::<Vec<_>>());
        words.splice(2.., [script]);
    }
    only_splits.then_some(words)
}

/// `[sh, "-c sleep 10"]`: the option that the shell refuses, and the script that was meant.
pub(crate) fn joined_option<'w>(command: &[&'w str]) -> Option<(&'w str, String)> {
    let (&option, rest) = command.get(1..)?.split_first()?;
    let script = option.strip_prefix("-c ").filter(|_| command.first().is_some_and(|program| is_shell(program)))?;
    let script = script.trim();
    Some((option, [&[within_quotes(script).unwrap_or(script)], rest].concat().join(" ")))
}

/// A text without the quotes around all of it.
fn within_quotes(text: &str) -> Option<&str> {
    let inside = |quote: char| text.strip_prefix(quote)?.strip_suffix(quote).filter(|inner| !inner.contains(quote));
    inside('\'').or_else(|| inside('"'))
}

/// `$(cat /run/app.pid)`, also when its words were split; `$(NAME)` is a mistake of its own.
fn substitutes(word: &str) -> bool {
    word.split_once("$(").is_some_and(|(_, inner)| !is_constant_name(inner.split(')').next().unwrap_or(inner).trim()))
}

/// Whether a word with a blank is the path of one shell script: `/opt/my app/stop.sh`, but not `/bin/sh scripts/stop.sh`.
pub(crate) fn is_one_path(word: &str) -> bool {
    let Some((before, behind)) = word.split_once(' ') else { return false };
    let names_program = before.contains("bin/") || is_shell(before) || basename(before).contains('.');
    before.starts_with('/')
        && !names_program
        && word.chars().all(|it| it.is_alphanumeric() || " /._-".contains(it))
        && behind.split(' ').all(|part| part.starts_with(char::is_alphanumeric))
        && behind.rsplit(' ').next().is_some_and(|last| last.contains('/') && is_shell_script(last))
}

/// `C:\Program Files\app.exe`
fn is_windows_program(program: &str) -> bool {
    let program = program.to_ascii_lowercase();
    program.starts_with("c:") && program.ends_with("pwsh")
        || [".exe", ".cmd", ".bat", ".ps1"].iter().any(|end| program.ends_with(end))
}

/// The first `$(NAME)`, `${NAME}` or `$NAME` in a word.
fn reference(word: &str) -> Option<String> {
    word.match_indices('$').find_map(|(at, _)| {
        let rest = word.get(at + 1..)?;
        for (open, close) in [('(', ')'), ('{', '}')] {
            if let Some((name, _)) = rest.strip_prefix(open).and_then(|inner| inner.split_once(close)) {
                // `${NAME:-10}` is not expanded either.
                let name = name.split([':', '-']).next().unwrap_or(name);
                return is_constant_name(name).then(|| {
                    let end = rest.find(close).map_or(rest.len(), |end| end + 1);
                    format!("${}", rest.get(..end).unwrap_or(rest))
                });
            }
        }
        let end = rest.find(|character: char| !character.is_ascii_alphanumeric() && character != '_');
        let name = rest.get(..end.unwrap_or(rest.len()))?;
        (name.len() > 1 && is_constant_name(name)).then(|| format!("${name}"))
    })
}
