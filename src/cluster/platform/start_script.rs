//! What the script that starts a container's program does around it.

use super::process::{Process, words};
use super::workers::starts_fetcher;
use crate::hook::{Frame, without_version};

/// Names that are known to be those of programs.
const PROGRAMS: &[&str] =
    &["bundle", "celery", "dotnet", "gunicorn", "java", "nginx", "node", "php-fpm", "python", "uvicorn"];

impl Process<'_> {
    /// Whether its script does some chore again and again, and sleeps in between.
    pub fn does_chores(&self) -> bool {
        let starts_anew = self.script_words().any(|word| word == "until");
        self.entry.frame == Frame::Loop && !starts_anew && self.script_words().any(is_sleep) && !self.fetches()
    }

    /// Whether its script does something once, and then only sleeps.
    pub fn ends_in_sleep(&self) -> bool {
        self.script_words().rev().nth(1).is_some_and(is_sleep) && !self.fetches()
    }

    /// Whether all that its script does before it sleeps for good is to set up a network or the kernel.
    pub(super) fn only_sets_up(&self) -> bool {
        const TOOLS: &[&str] =
            &["ethtool", "ifconfig", "ip", "ip6tables", "iptables", "modprobe", "route", "sysctl", "tc"];
        let lasts = |word: &String| word == "exec" || word == "monitor";
        matches!(&*self.entry.command, [tool, rest @ ..] if TOOLS.contains(&tool.as_str()) && !rest.iter().any(lasts))
            && self.ends_in_sleep()
            && !self.scripts().any(|script| with_jobs_marked(script).contains('&'))
    }

    /// Whether its script only gets to it with another shell than dash: that has no `source`, and Debian no `apk`.
    pub(super) fn fails_with_dash(&self) -> bool {
        let needs_other = |call: &str| ["apk add ", "source "].iter().any(|it| call.trim_start().starts_with(it));
        let mut chains = self.container.words().flatten().filter(|it| !it.trim().contains([';', '|', '\n']));
        chains.any(|chain| chain.rsplit("&&").skip(1).any(needs_other))
    }

    pub(super) fn script_words(&self) -> impl DoubleEndedIterator<Item = &str> {
        let mut words = words(self.container).filter(|_| self.entry.shell.is_some()).unwrap_or_default();
        words.extend(self.entry.file.as_deref());
        let words = words.into_iter();
        words.flat_map(|word| word.split([' ', '\n', '\t', ';', '(', ')'])).filter(|word| !word.is_empty())
    }

    /// Whether it is `su` or `runuser`, which kill what they have started 2 s after SIGTERM.
    /// Source: util-linux `login-utils/su-common.c`, `create_watching_parent`.
    pub fn is_behind_su(&self) -> bool {
        matches!(self.entry.command.first().and_then(|it| it.rsplit('/').next()), Some("runuser" | "su"))
    }

    /// Whether a file that its script reads may have made it a function, which cannot take the shell's place.
    pub fn may_be_function(&self) -> bool {
        let is_file = |program: &String| program.contains('/') || PROGRAMS.contains(&without_version(program));
        let sets_variables = |file: &str| file.ends_with("/activate") || file.ends_with("env");
        self.entry.command.first().is_some_and(|program| !is_file(program)) && !self.read_files().all(sets_variables)
    }

    /// The files that its script reads by `source`.
    pub(in crate::cluster) fn read_files(&self) -> impl Iterator<Item = &str> {
        self.scripts().flat_map(|script| script.split([';', '&', '\n'])).filter_map(|command| {
            let mut words = command.split_whitespace();
            words.next().filter(|first| [".", "source"].contains(first)).and(words.next())
        })
    }

    /// Whether a comment in its script speaks of `exec`: its author has thought of that, and goes without.
    pub fn declines_exec(&self) -> bool {
        let mut comments = self.scripts().flat_map(str::lines).filter_map(|line| line.trim_start().strip_prefix('#'));
        comments.any(|comment| comment.split(|c: char| !c.is_ascii_alphabetic()).any(|word| word == "exec"))
    }

    /// Whether another program reads what it prints. In front of such a pipeline, `exec` replaces no shell.
    pub fn is_piped(&self) -> bool {
        self.rest().is_some_and(|rest| rest.split([';', '\n']).next().is_some_and(|call| call.contains(" | ")))
    }

    /// Whether it only gives that other program something to read: `echo ok | nc -l -p 80`.
    pub fn only_feeds(&self) -> bool {
        self.entry.command.first().is_some_and(|it| ["cat", "echo", "printf", "yes"].contains(&it.as_str()))
            && self.is_piped()
    }

    /// Whether its script ends with it.
    pub fn is_last(&self) -> bool {
        let is_all = |rest: String| !rest.trim_end().replace(">&", "").contains(['&', '|', ';', '\n']);
        self.starter.map_or_else(|| self.rest().is_some_and(is_all), |starter| starter.is_last)
    }

    /// Whether its script has more to do beside or after it, which `exec` would leave undone: `serve & pull; wait`.
    pub fn has_work_behind(&self) -> bool {
        const IDLE: &[&str] = &[":", "cat", "echo", "exit", "sleep", "tail", "true", "wait"];
        let rest = with_jobs_marked(&self.rest().unwrap_or_default()).replace("||", ";");
        let mut programs = rest.split([';', '&', '\n']).skip(1).filter_map(|it| it.split_whitespace().next());
        programs.any(|it| !IDLE.contains(&it) && !it.contains(['=', '#']))
    }

    /// Whether its script leaves it in the background.
    pub fn is_in_background(&self) -> bool {
        let is_left = |rest: String| {
            let rest = with_jobs_marked(&rest);
            rest.split([';', '\n']).next().is_some_and(|call| call.contains('&'))
        };
        self.starter.map_or_else(|| self.rest().is_some_and(is_left), |starter| starter.in_background)
    }

    /// Whether its script leaves it there beside others, or once for each turn of a loop: `exec` is for one program.
    pub fn is_one_of_several_jobs(&self) -> bool {
        let has_several = |script: &str| {
            let script = with_jobs_marked(script);
            let mut behind = script.split('&').skip(1);
            behind.next().is_some_and(|rest| rest.trim_start().starts_with("done")) || behind.next().is_some()
        };
        self.is_in_background() && self.scripts().any(has_several)
    }

    /// Whether its script leaves another program in the background that takes work from a queue.
    pub fn is_beside_worker(&self) -> bool {
        let leaves_one = |script: &str| {
            let script = with_jobs_marked(&script.replace("\\\n", " "));
            script.rsplit('&').skip(1).filter_map(|before| before.rsplit([';', '\n']).next()).any(starts_fetcher)
        };
        !self.is_in_background() && self.scripts().any(leaves_one)
    }

    /// Whether such a worker goes there by itself, to be killed when the container ends.
    pub fn is_beside_detached_worker(&self) -> bool {
        let mut commands = self.scripts().flat_map(|script| script.split([';', '&', '\n']));
        let detaches = |it: &str| it.contains(" --detach") && !it.contains('#') && starts_fetcher(it);
        commands.any(detaches) && !self.entry.command.iter().any(|word| word == "--detach")
    }

    /// Whether its script sleeps for a minute or more at a time, or for a time that is not written out.
    pub fn pauses_for_minutes(&self) -> bool {
        let mut times = self.script_words().zip(self.script_words().skip(1)).filter(|(word, _)| is_sleep(word));
        times.all(|(_, time)| time.trim_end_matches('s').parse::<u32>().ok().is_none_or(|seconds| seconds >= 60))
    }

    /// Whether its script leaves any other program in the background.
    pub fn is_beside_job(&self) -> bool {
        !self.is_in_background() && self.scripts().any(|script| with_jobs_marked(script).contains('&'))
    }

    /// Whether its script does so in front of its first loop.
    pub fn has_job_before_loop(&self) -> bool {
        let has_one = |script: &str| {
            let start = ["while ", "until "].iter().filter_map(|word| script.find(word)).min();
            start.and_then(|at| script.get(..at)).is_some_and(|before| with_jobs_marked(before).contains('&'))
        };
        self.entry.frame == Frame::Loop && self.scripts().any(has_one)
    }

    /// The signal by which its image is stopped, as `trap` calls it, if that is known to be another one than SIGTERM.
    pub fn own_signal(&self) -> Option<&'static str> {
        self.container.parsed_image()?.stop_signal()?.strip_prefix("SIG").filter(|name| *name != "TERM")
    }

    /// Whether its script has a `trap` for that one, and a `wait` in which it can run.
    pub(super) fn traps_own_signal(&self) -> bool {
        let mut words = self.script_words().skip_while(|word| *word != "trap");
        self.own_signal().is_some_and(|name| words.any(|word| word.strip_prefix("SIG").unwrap_or(word) == name))
            && self.script_words().next_back().is_some_and(|last| last == "wait" || last.contains('$'))
    }

    /// Whether it stands behind `&&`.
    pub fn is_in_chain(&self) -> bool {
        let Some(program) = self.entry.command.first() else { return false };
        let has_it = |rest: &str| {
            rest.trim_start_matches([' ', '\\', '\n'])
                .split([';', '\n'])
                .next()
                .is_some_and(|call| call.contains(program))
        };
        self.scripts().flat_map(|script| script.split("&&").skip(1)).any(has_it)
    }

    /// Whether it only speaks to a server, so that an earlier command of its script does the work.
    pub fn is_client(&self) -> bool {
        const CLIENTS: &[&str] = &["curl", "mongosh", "mysql", "psql", "redis-cli", "sqlcmd", "wget"];
        self.entry.command.first().and_then(|it| it.rsplit('/').next()).is_some_and(|it| CLIENTS.contains(&it))
    }

    /// What follows it in its script, where the same program may have other work, too.
    fn rest(&self) -> Option<String> {
        let command = &self.entry.command;
        self.behind(&command.join(" ")).or_else(|| self.behind(command.first()?))
    }

    fn behind(&self, program: &str) -> Option<String> {
        let behind = |script: &str| {
            let is_word = |at: &usize| {
                script.get(..*at).is_some_and(|it| it.is_empty() || it.ends_with([' ', '\t', '\n', ';', '&']))
            };
            let at = script.rmatch_indices(program).map(|(at, _)| at).find(is_word)?;
            // That of nginx ends no command.
            Some(script.get(at + program.len()..)?.replace("\\\n", " ").replace("daemon off;", "daemon off"))
        };
        self.scripts().filter_map(behind).last()
    }

    fn scripts(&self) -> impl Iterator<Item = &str> {
        self.container.container.words().flatten().chain(self.entry.file.as_deref())
    }
}

fn is_sleep(word: &str) -> bool {
    word.rsplit('/').next() == Some("sleep")
}

/// A script in which each `&` that is left sends something to the background.
fn with_jobs_marked(script: &str) -> String {
    script.replace(">&", "").replace("&>", "").replace("&&", ";")
}
