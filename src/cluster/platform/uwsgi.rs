//! What uWSGI makes of SIGTERM.

use super::process::Process;
use crate::cluster::Cluster;
use crate::hook::Pid1;

/// Options of uWSGI that read settings from a file, which are also the endings of such files.
const UWSGI_FILES: &[&str] =
    &["ini", "ini-paste", "paste", "yaml", "yml", "y", "xml", "x", "json", "j", "emperor", "config", "include", "lua"];
/// Options of uWSGI by which SIGTERM ends it.
const UWSGI_ENDS: &[&str] = &["die-on-term", "exit-on-reload"];

impl Process<'_> {
    /// Whether uWSGI is told to have a master. Without one it ends at once, with `die-on-term` or without; some other options
    /// bring one, too. Source: tried with uWSGI 2.0.31.
    pub fn has_master(&self) -> bool {
        let asks = |word: &str| word.starts_with("--master") || ["-M", "--cheaper", "--stats"].contains(&word);
        self.entry.command.iter().filter_map(|word| word.split('=').next()).any(asks)
            || self.container.env.iter().any(|variable| variable.name == "UWSGI_MASTER")
    }
}

impl Cluster<'_> {
    /// Whether a container runs uWSGI with settings that are all in sight, none of which makes it end on SIGTERM.
    /// Without them, SIGTERM makes it start its workers anew.
    /// Source: uwsgi-docs, Management, signals for controlling uWSGI; Options, `die-on-term`.
    pub fn reloads_on_stop(&self, process: &Process<'_>) -> bool {
        let container = process.container;
        let entry = process.entry;
        let Some((first, rest)) = entry.command.split_first() else { return false };
        let name = first.rsplit('/').next().unwrap_or(first);
        let is_told_by = |option: &str| UWSGI_FILES.contains(&option) || UWSGI_ENDS.contains(&option);
        let elsewhere = |word: &String| {
            let option = word.trim_start_matches('-');
            let option = option.split_once('=').map_or(option, |(option, _)| option);
            is_told_by(option)
                || option == "master-fifo" && self.hook_words(container).iter().any(|word| word.contains('>'))
                || word.contains("unix_signal:15")
                // `$OPTIONS` may hold any, `:$PORT` none.
                || option.starts_with('$')
                || word.contains('@')
                // A section may follow the name of a file: `app.ini:prod`.
                || word.split(':').any(|part| part.rsplit_once('.').is_some_and(|(_, end)| UWSGI_FILES.contains(&end)))
        };
        // uWSGI takes each of its options from a variable as well.
        let by_environment = container.env_from
            || container.env.iter().any(|entry| {
                let option = entry.name.strip_prefix("UWSGI_").map(|name| name.to_ascii_lowercase().replace('_', "-"));
                let told = entry.value.as_ref().is_some_and(|value| value.contains("unix_signal:15"));
                option.is_some_and(|option| told || is_told_by(&option))
            });
        let other_signal = container.lifecycle.as_ref().is_some_and(|lifecycle| !lifecycle.stop_signal.is_absent());
        let told = entry.handles_signals || entry.pid1 == Pid1::Shell || self.hook_may_stop(container);
        matches!(name, "uwsgi" | "uwsgi-core" | "uwsgi_python3" | "uwsgi_python")
            && !rest.is_empty()
            && !rest.iter().any(elsewhere)
            && !by_environment
            && !other_signal
            && !told
            && !self.recipe_has(container, &["STOPSIGNAL", "UWSGI_DIE_ON_TERM", "UWSGI_INI"])
    }
}
