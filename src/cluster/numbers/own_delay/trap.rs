//! Scripts that wait on the stop signal before they pass it on.

/// Whether a script lets its shell wait on SIGTERM before it stops anything: `trap 'sleep 15; kill $pid' TERM`, or the same
/// in a function. One that does not wait for its program has left its place to that.
pub(super) fn traps_with_delay(script: &str) -> bool {
    let delays = |line: &str| {
        let rest = line.split_once("trap ")?.1.trim_start();
        let (handler, signals) = match rest.chars().next().filter(|first| matches!(first, '\'' | '"')) {
            Some(quote) => rest.get(1..)?.split_once(quote)?,
            None => rest.split_once(' ')?,
        };
        let body = body_of(handler.trim(), script).unwrap_or(handler);
        let commands = body.split([';', '\n']).flat_map(|it| it.split("&&")).map(str::trim);
        let mut commands = commands.filter(|it| !it.is_empty() && !is_in_passing(it));
        let time = commands
            .next()?
            .trim_start_matches("/usr")
            .trim_start_matches("/bin/")
            .strip_prefix("sleep ")?
            .trim_start_matches([' ', '"']);
        let is_term = signals.contains("TERM") || signals.split([' ', ';']).any(|signal| signal == "15");
        Some(is_term && !time.starts_with(['0', '.']))
    };
    code_of(script).any(|line| delays(line) == Some(true)) && script.contains("wait") && !gives_way(script)
}

/// The lines that are no comments.
fn code_of(script: &str) -> impl Iterator<Item = &str> {
    script.lines().filter(|line| !line.trim_start().starts_with('#'))
}

/// Whether a command only tells somebody: the log, a file for probes, or the page of a health check.
fn is_in_passing(command: &str) -> bool {
    let program = command.split_whitespace().next().unwrap_or("");
    program.starts_with('#')
        || ["date", "echo", "log", "logger", "printf", "rm", "touch"].contains(&program)
        || program == "curl" && (command.contains("/health") || command.contains("/read"))
}

/// Whether a shell leaves its place to a program, or waits for `bundle exec` without minding signals. `exec 2>&1` runs nothing.
fn gives_way(script: &str) -> bool {
    let is_waited_for = |command: &&str| !command.split_whitespace().any(|word| word == "&");
    let mut is_trapped = false;
    code_of(script).flat_map(|line| line.split(';')).filter(is_waited_for).any(|command| {
        is_trapped |= command.contains("trap ");
        command.split_once("exec ").is_some_and(|(before, rest)| {
            (is_trapped || !before.ends_with("bundle ")) && !rest.split_whitespace().all(|it| it.contains(['<', '>']))
        })
    })
}

/// What a script says from the beginning of a function's body on.
fn body_of<'s>(function: &str, script: &'s str) -> Option<&'s str> {
    script.match_indices(function).filter(|_| !function.is_empty()).find_map(|(at, _)| {
        let is_whole = script.get(..at)?.chars().next_back().is_none_or(|it| it.is_whitespace() || it == ';');
        let rest = script.get(at + function.len()..)?.trim_start_matches([' ', '(', ')', '\n']);
        rest.strip_prefix('{').filter(|_| is_whole)
    })
}

#[cfg(test)]
mod tests {
    use super::traps_with_delay;

    #[test]
    fn only_a_shell_that_stays_and_sleeps_first_delays() {
        for (trap, program, delays) in [
            ("'sleep 15; kill $c' TERM", "# no exec here\nbundle exec puma & c=$!", true),
            ("'/bin/sleep 15; kill $c' 2 15", "exec 2>&1; server &", true),
            ("'log draining; curl localhost/health/fail; sleep 15; kill $c' SIGTERM", "server &", true),
            ("'sleep 15; kill $c' TERM", "exec server", false),
            ("'sleep 15; kill $c' TERM", "prepare && exec server", false),
            ("'sleep 15; kill $c' TERM", "bundle exec puma", false),
            ("'sleep 15; kill $c' TERM", "case $1 in web) exec server ;; esac", false),
            ("'sleep 15; kill $c' 2", "server &", false),
            ("'kill $c; sleep 15' TERM", "server &", false),
            ("'curl localhost/quit; sleep 15' TERM", "server &", false),
        ] {
            assert_eq!(traps_with_delay(&format!("trap {trap}\n{program}\nwait")), delays, "{trap}: {program}");
        }
    }
}
