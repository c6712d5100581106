//! What a script that stays in front of its program makes of SIGTERM.
//!
//! Without a trap for it the shell does nothing as process 1, `wait` or not, and ends at once as another process. With
//! one it runs the trap when the command in the foreground has ended, or at once during `wait`, which then returns: a
//! script that ends there takes the container with it, whatever the program was told.
//! All of this was tried with dash 0.5.12 and bash 5.2 in a pid namespace of their own.

use super::describe::words;
use super::script::{Command, Connector, Item, List, Simple};
use super::{quick, shell, wrappers::basename};

/// What a script tells its program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Told {
    /// Nothing: there is no trap for SIGTERM, or it runs only when the program has ended.
    Nothing,
    /// It may pass the signal on and wait.
    Perhaps,
    /// It passes the signal on by this command, and ends without waiting for the program.
    InPassing(String),
}

/// Looks at a script with all of its commands.
pub(super) fn told(list: &List, commands: &[&Simple]) -> Told {
    let lines: Vec<Vec<String>> = commands.iter().map(|command| words(command)).collect();
    let runs =
        |names: &[&str]| lines.iter().any(|line| line.first().is_some_and(|name| names.contains(&name.as_str())));
    let traps: Vec<&Vec<String>> =
        lines.iter().filter(|line| line.first().is_some_and(|name| name == "trap") && may_name_term(line)).collect();
    let [trap] = traps.as_slice() else {
        // What another file brings along may be a trap.
        let is_deaf = traps.is_empty() && !(runs(&["wait"]) && runs(&[".", "source"]));
        return if is_deaf { Told::Nothing } else { Told::Perhaps };
    };
    if list.iter().flat_map(commands_of).any(is_loop) || !names_term(trap) {
        return Told::Perhaps;
    }
    if !runs(&["wait", "read", "eval", ".", "source"]) && !has_background(list) {
        return Told::Nothing;
    }
    in_passing(list, trap).map_or(Told::Perhaps, Told::InPassing)
}

/// The command by which a trap passes the signal on, if the script certainly ends right behind it.
fn in_passing(list: &List, trap: &[String]) -> Option<String> {
    let handler = shell::parse(trap.get(1)?).ok()?;
    let handler = match handler.as_slice() {
        [Item { first, .. }] => match first.commands.as_slice() {
            [Command::Simple(call)] => function(list, words(call).first()?).unwrap_or(&handler),
            _ => &handler,
        },
        _ => &handler,
    };
    let is = |line: &[String], names: &[&str]| line.first().is_some_and(|name| names.contains(&name.as_str()));
    let at_once = |item: &Item| {
        plain(item).is_some_and(|lines| lines.iter().all(|line| is(line, &["exit", ":", "true"]) || is_quick(line)))
    };
    let begins =
        |item: &Item, name| plain(item).is_some_and(|lines| lines.first().is_some_and(|line| is(line, &[name])));
    // `kill 0` reaches the shell itself.
    let lines = handler.iter().filter_map(plain).flatten();
    let tells =
        lines.into_iter().find(|line| is(line, &["kill"]) && line.last().is_some_and(|pid| pid.starts_with('$')))?;
    let at = list.iter().position(|item| begins(item, "wait"))?;
    // `wait || wait` goes on where the trap has ended the first.
    let waits_again = list.get(at)?.rest.iter().any(|(connector, next)| {
        let is_wait = |it: &Command| matches!(it, Command::Simple(simple) if is(&words(simple), &["wait"]));
        *connector == Connector::Or && next.commands.iter().any(is_wait)
    });
    let ends =
        handler.iter().any(|item| begins(item, "exit")) || !waits_again && list.get(at + 1..)?.iter().all(at_once);
    (ends && handler.iter().all(at_once)).then(|| tells.join(" "))
}

/// The words of simple commands in the foreground, such as `kill $pid || true`; `None` for all else.
fn plain(item: &Item) -> Option<Vec<Vec<String>>> {
    let simple = |command: &Command| if let Command::Simple(simple) = command { Some(words(simple)) } else { None };
    if item.background { None } else { commands_of(item).map(simple).collect() }
}

fn is_quick(line: &[String]) -> bool {
    let Some(name) = line.first() else { return true };
    let texts: Vec<&str> = line.iter().map(String::as_str).collect();
    quick::known(basename(name), &texts).is_some_and(|effect| effect.duration.upper.is_some())
}

/// The body of a function of the script, if it is a plain one.
fn function<'s>(list: &'s List, name: &str) -> Option<&'s List> {
    list.iter().flat_map(|item| &item.first.commands).find_map(|command| match command {
        Command::Function { name: defined, body } if defined == name => match &**body {
            Command::Group { body, subshell: false } => Some(body),
            _ => None,
        },
        _ => None,
    })
}

/// Whether a `trap` is for SIGTERM, or for the end of the shell, which bash takes SIGTERM for.
fn may_name_term(trap: &[String]) -> bool {
    let signals = trap.get(2..).unwrap_or_default();
    let ends = |signal: &String| matches!(signal.as_str(), "EXIT" | "0" | "SIGEXIT" | "exit") || signal.contains('$');
    names_term(trap) || signals.iter().any(ends)
}

fn names_term(trap: &[String]) -> bool {
    let signals = trap.get(2..).unwrap_or_default();
    signals.iter().any(|signal| matches!(signal.to_ascii_uppercase().as_str(), "TERM" | "SIGTERM" | "15"))
}

fn has_background(list: &List) -> bool {
    list.iter().any(|item| item.background || commands_of(item).flat_map(bodies).any(has_background))
}

fn is_loop(command: &Command) -> bool {
    matches!(command, Command::For { .. } | Command::ArithmeticFor { .. } | Command::Loop { .. })
        || bodies(command).into_iter().flatten().flat_map(commands_of).any(is_loop)
}

fn commands_of(item: &Item) -> impl Iterator<Item = &Command> {
    std::iter::once(&item.first).chain(item.rest.iter().map(|(_, next)| next)).flat_map(|pipeline| &pipeline.commands)
}

/// The lists inside of a command that is no loop.
fn bodies(command: &Command) -> Vec<&List> {
    match command {
        Command::Group { body, .. } => vec![body],
        Command::If { arms, otherwise } => arms.iter().map(|(_, body)| body).chain(otherwise).collect(),
        Command::Case { arms, .. } => arms.iter().map(|(_, body)| body).collect(),
        Command::Function { body, .. } => bodies(body),
        _ => Vec::new(),
    }
}
