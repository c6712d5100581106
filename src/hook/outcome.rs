//! Scripts that end with success, whatever their commands find.

use super::script::{Command, Connector, Item, List, Piece, Pipeline, Simple, Word};
use super::shell::parse;

/// Whether a command succeeds whatever happens in the container.
pub(crate) fn always_succeeds(command: &[&str]) -> bool {
    let Some((program, arguments)) = command.split_first() else { return false };
    match program.rsplit('/').next().unwrap_or(program) {
        "ls" => matches!(arguments, [] | ["/" | "."]),
        "cat" => arguments == ["/dev/null"],
        name => ["true", ":", "echo", "printf", "date", "hostname", "pwd", "whoami"].contains(&name),
    }
}

/// Whether a script does. A strict shell, one with `-e`, leaves at the first command that fails.
pub(crate) fn ends_well(script: &str, is_strict: bool) -> bool {
    parse(script).is_ok_and(|list| goes_on(&list) && succeeds(&list, is_strict))
}

fn succeeds(list: &List, is_strict: bool) -> bool {
    let item = |item: &Item| {
        item.rest.iter().fold(passes(&item.first, is_strict), |before, (connector, next)| match connector {
            Connector::And => before && passes(next, is_strict),
            Connector::Or => before || passes(next, is_strict),
        })
    };
    list.split_last().is_some_and(|(last, before)| item(last) && (!is_strict || before.iter().all(item)))
}

fn passes(pipeline: &Pipeline, is_strict: bool) -> bool {
    match pipeline.commands.as_slice() {
        _ if pipeline.negated => false,
        [Command::Simple(simple)] => {
            // `date -d "$(check)"` fails with what it is given.
            let words: Vec<&str> = (0..simple.words.len()).map_while(|at| word(simple, at)).collect();
            let is_plain = words.first() == Some(&"echo") || words.len() == simple.words.len();
            !simple.redirected && is_plain && (is_exit_0(simple) || always_succeeds(&words))
        }
        // Without an `else`, it succeeds where no condition holds.
        [Command::If { arms, otherwise }] => {
            arms.iter().map(|(_, body)| body).chain(otherwise).all(|body| succeeds(body, is_strict))
        }
        _ => false,
    }
}

/// Whether nothing ends the shell with a failure before its last command, or waits for the probe's timeout.
fn goes_on(list: &List) -> bool {
    let pipelines = list.iter().flat_map(|item| item.rest.iter().map(|(_, next)| next).chain([&item.first]));
    pipelines.flat_map(|pipeline| &pipeline.commands).all(|command| match command {
        Command::Simple(simple) => {
            let mut words = simple.words.iter().chain(simple.assignments.iter().map(|(_, value)| value));
            let is_harmless = match word(simple, 0) {
                None => true,
                Some("kill") => word(simple, 1) == Some("-0"),
                Some("exit") => is_exit_0(simple),
                Some("set") => simple.words.len() == 2 && matches!(word(simple, 1), Some("-u" | "-x" | "+e")),
                Some(name) => ![".", "eval", "exec", "return", "sleep", "source", "trap"].contains(&name),
            };
            is_harmless && !words.any(may_end_the_shell)
        }
        Command::For { body, .. } | Command::Group { body, .. } => goes_on(body),
        Command::If { arms, otherwise } => {
            arms.iter().flat_map(|(condition, body)| [condition, body]).chain(otherwise).all(goes_on)
        }
        Command::Test => true,
        _ => false,
    })
}

/// `${READY:?}` does, and so does a division by zero.
fn may_end_the_shell(word: &Word) -> bool {
    word.iter().any(|piece| match piece {
        Piece::Parameter { written, .. } => written.starts_with("${") && written.contains('?'),
        Piece::Arithmetic(_) | Piece::Opaque(_) => true,
        _ => false,
    })
}

fn is_exit_0(simple: &Simple) -> bool {
    word(simple, 0) == Some("exit") && word(simple, 1) == Some("0")
}

fn word(simple: &Simple, index: usize) -> Option<&str> {
    match simple.words.get(index)?.as_slice() {
        [Piece::Text(text) | Piece::Quoted(text)] => Some(text),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::ends_well;

    #[test]
    fn some_scripts_cannot_fail() {
        for script in [
            "exit 0",
            "true",
            "curl localhost:${PORT} || true",
            "echo ok",
            "curl localhost || true",
            "set -x; check; echo ok",
            "kill -0 1 || true",
            "for port in 1 2; do $HOME/check $port; done; exit 0",
            "ps aux; exit 0",
            "cat /x || exit 0",
            "set -x; check; echo $?",
            "if curl -f localhost; then echo ok; else echo bad; fi",
            "if [[ $(check) == ok ]]; then exit 0; fi",
            "check && echo ok || echo bad",
        ] {
            assert!(ends_well(script, false), "{script}");
        }
    }

    #[test]
    fn others_can() {
        for script in [
            "curl localhost",
            "check && echo ok",
            "set -e; x; echo ok",
            "test -f /x || exit 1",
            "check && \\\n  echo ok",
            "check # || true",
            "mysql -e 'select 1; echo ok'",
            "until check; do sleep 1; done; echo ok",
            "if x; then exit 1; fi; exit 0",
            "if x; then echo ok; else false; fi",
            "set -xe\ncheck\necho ok",
            "test -f /x || exit",
            "echo $(x) | grep y",
            "echo > /dev/tcp/localhost/80",
            "(echo) > /dev/tcp/localhost/80",
            "{ :; } < /dev/tcp/localhost/80",
            "a=$(check); echo ${a:?}",
            "! true",
            "date -d $(check)",
        ] {
            assert!(!ends_well(script, false), "{script}");
        }
        assert!(!ends_well("check; echo ok", true));
    }
}
