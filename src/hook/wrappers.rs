//! Programs that only run another one.

/// How many words stand before the command that `words` run, when the first one is such a program.
pub(super) fn wrapped(words: &[&str]) -> Option<usize> {
    let (name, rest) = words.split_first()?;
    let (with_value, operands): (&[&str], usize) = match basename(name) {
        "nohup" | "command" | "builtin" | "time" | "catatonit" | "busybox" | "exec" | "dumb-init" | "setsid" => {
            (&["-o", "-f"], 0)
        }
        "tini" | "tini-static" | "docker-init" => (&["-p", "-e"], 0),
        "nice" => (&["-n", "--adjustment"], 0),
        "ionice" => (&["-c", "-n", "-p"], 0),
        "stdbuf" => (&["-i", "-o", "-e"], 0),
        "sudo" | "doas" => (&["-u", "-g", "-C"], 0),
        "env" => (&["-u", "--unset", "-C", "--chdir"], 0),
        "runuser" | "setpriv" => (&["-u", "-g", "-G"], 0),
        "chpst" => (&["-u", "-U", "-e", "-n"], 0),
        "su-exec" | "gosu" | "s6-setuidgid" | "setuidgid" => (&[], 1),
        // The entrypoints of Docker's official images end in `exec "$@"`. An option is one of the image's own program.
        "docker-entrypoint.sh" => return rest.first().is_some_and(|word| !word.starts_with('-')).then_some(1),
        _ => return None,
    };
    let mut index = 0;
    while let Some(word) = rest.get(index) {
        if *word == "--" {
            index += 1;
            break;
        }
        if with_value.contains(word) {
            index += 2;
        } else if word.starts_with('-') || (basename(name) == "env" && word.contains('=')) {
            index += 1;
        } else {
            break;
        }
    }
    let index = index + operands;
    (index < rest.len()).then_some(index + 1)
}

/// The last part of a path of either kind, without `.exe`.
pub(super) fn basename(path: &str) -> &str {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    name.strip_suffix(".exe").or_else(|| name.strip_suffix(".EXE")).unwrap_or(name)
}

/// What a program is called in all its versions: `python` of `python3.11`.
pub(crate) fn without_version(name: &str) -> &str {
    name.trim_end_matches(|letter: char| letter.is_ascii_digit() || letter == '.')
}

/// A shell with `-c`.
#[derive(Clone, Debug)]
pub(super) struct ShellCall<T> {
    /// The script; `None` when the shell reads a file or its standard input.
    pub(super) script: Option<T>,
    /// `$0`, `$1`…; without a script the file and its arguments.
    pub(super) rest: Vec<T>,
    /// `-e`
    pub(super) exits_on_error: bool,
}

/// Reads the options of a shell: `-c`, `-ec`, `-euo pipefail -c`. `words` start behind its name.
pub(super) fn shell_call<T: Clone>(words: &[T], text: impl Fn(&T) -> &str) -> ShellCall<T> {
    let mut has_script = false;
    let mut exits_on_error = false;
    let mut index = 0;
    while let Some(word) = words.get(index) {
        let word = text(word);
        index += 1;
        if word == "--" || word == "-" {
            break;
        }
        if let Some(long) = word.strip_prefix("--") {
            if matches!(long, "rcfile" | "init-file") {
                index += 1;
            }
            continue;
        }
        let (Some(letters), on) = (word.strip_prefix(['-', '+']), word.starts_with('-')) else {
            index -= 1;
            break;
        };
        has_script |= on && letters.contains('c');
        exits_on_error |= on && letters.contains('e');
        if letters.contains(['o', 'O']) {
            exits_on_error |= on && words.get(index).is_some_and(|word| text(word) == "errexit");
            index += 1;
        }
    }
    let script = words.get(index).filter(|_| has_script).cloned();
    let rest = words.get(index + usize::from(has_script)..).unwrap_or_default().to_vec();
    ShellCall { script, rest, exits_on_error }
}

/// Whether a program is a shell that understands `-c`.
pub(crate) fn is_shell(path: &str) -> bool {
    matches!(basename(path), "sh" | "ash" | "dash" | "bash" | "ksh" | "mksh" | "zsh" | "rbash")
}

/// Whether a file is called as a script for one.
pub(super) fn is_shell_script(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, ending)| ending == "sh")
}

/// The shell that the first line of a script names, and whether it has `-e`.
pub(crate) fn interpreter(text: &str) -> Option<(&str, bool)> {
    let mut words = text.strip_prefix("#!")?.lines().next()?.split_whitespace();
    let path =
        words.next().filter(|path| basename(path) != "env").or_else(|| words.find(|word| !word.starts_with('-')))?;
    let exits_on_error = words.any(|word| word.starts_with('-') && word.contains('e'));
    is_shell(path).then(|| (basename(path), exits_on_error))
}

/// A command without the programs in front that only run it.
pub(crate) fn unwrapped<'w, 't>(mut words: &'w [&'t str]) -> &'w [&'t str] {
    while let Some(rest) = wrapped(words).and_then(|at| words.get(at..)) {
        words = rest;
    }
    words
}

/// The same, also where a shell is given that command and no other: `gunicorn app` of `sh -c "exec gunicorn app"`.
pub(crate) fn sole_command<'t>(words: &[&'t str]) -> Vec<&'t str> {
    let words = unwrapped(words);
    let script = words.split_first().filter(|(name, _)| is_shell(name));
    let script = script.and_then(|(_, rest)| shell_call(rest, |word| word).script).map(without_preamble);
    let is_one = |script: &&str| !script.trim().replace("\\\n", " ").contains([';', '&', '|', '\n', '`', '(', '#']);
    let Some(script) = script.filter(is_one) else { return words.to_vec() };
    let inner = script.split_whitespace().filter(|word| *word != "\\").skip_while(|word| word.contains('='));
    unwrapped(&inner.collect::<Vec<_>>()).to_vec()
}

/// A script from its first command on that is no comment, and does not only set options of the shell.
pub(crate) fn without_preamble(mut script: &str) -> &str {
    loop {
        script = script.trim_start();
        let only_sets = |(first, _): &(&str, &str)| {
            first.starts_with("set -") && !first.contains("--") && !first.contains(['&', '|', '$', '`', '#'])
        };
        let split = if script.starts_with('#') {
            script.split_once('\n')
        } else {
            script.split_once([';', '\n']).filter(only_sets)
        };
        let Some((_, rest)) = split else { return script };
        script = rest;
    }
}

#[cfg(test)]
mod tests {
    use super::sole_command;

    #[test]
    fn a_program_is_found_behind_what_only_starts_it() {
        for words in [
            &["gunicorn", "app"][..],
            &["/usr/bin/tini", "--", "gosu", "web", "gunicorn", "app"],
            &["bash", "-c", "# Starts it; no more.\nset -euo pipefail; exec gunicorn app"],
            &["dumb-init", "sh", "-ec", "LANG=C exec gunicorn \\\n  app\n"],
        ] {
            assert_eq!(sole_command(words), ["gunicorn", "app"], "{words:?}");
        }
        for words in [&["sh", "-c", "./migrate && gunicorn app"][..], &["sh", "start.sh"], &["tini"], &[]] {
            assert_eq!(sole_command(words), words);
        }
    }
}
