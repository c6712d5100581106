//! Programs that go on serving for a while after the stop signal, so that they need no hook for it.

mod named;
mod trap;

use std::cell::LazyCell;
use std::sync::LazyLock;
use std::time::Duration;

use serde::Deserialize;

use self::trap::traps_with_delay;
use crate::cluster::platform::data::{matches, rows};
use crate::cluster::platform::duration::{any_duration, go_duration};
use crate::cluster::platform::habits::ends_gently_by;
use crate::cluster::platform::image::is_gateway_proxy;
use crate::cluster::platform::mounted::Variable;
use crate::cluster::{Cluster, ContainerRef, is_script};
use crate::hook::AfterStop;
use crate::model::{Action, EnvVar};
use crate::source::Span;

impl Cluster<'_> {
    /// Whether the process itself goes on after the stop signal, as its flags, its environment or its image say, because it
    /// never hears of it, or because its hook sends it another signal and gives it time.
    pub fn delays_itself(&self, container: ContainerRef<'_>) -> bool {
        self.works_on(container) || self.ignores_stop_signal(container)
    }

    pub(super) fn works_on(&self, container: ContainerRef<'_>) -> bool {
        let is_told = told_delays(container).any(|(_, time, _)| time.is_none_or(|time| !is_zero(time)));
        let by_image = container.parsed_image().is_some_and(|image| {
            let mut images = OWN_DELAYS.iter().filter_map(|row| row.image.as_deref());
            images.any(|pattern| matches(pattern, image.repository))
        });
        let is_trapped = || {
            let script = self.process_of(container).and_then(|process| process.entry.file.as_deref());
            container.container.words().flatten().chain(script).any(traps_with_delay)
        };
        let least = Duration::from_secs(self.thresholds.minimum_delay.unsigned_abs());
        let is_configured = || {
            let files = self.mounted_files(container);
            files.iter().any(|file| sets_delay(&file.path, &file.text.value, least))
                || self.configured_delay(container, &files) >= Some(least)
        };
        is_told
            || by_image
            || is_gateway_proxy(container.container)
            || self.ends_in_hook(container)
            || is_trapped()
            || is_configured()
            || self.is_told_by_config_map(container, least)
            || self.has_delay_by_name(container, least)
            || self.waits_by_package(container, least)
            || self.waits_by_image(container, least)
    }

    /// Whether the settings that the project builds into a container's image have such a delay, unless it has a hook.
    fn waits_by_image(&self, container: ContainerRef<'_>, least: Duration) -> bool {
        let delays = |text: &String| {
            named::has_delay(text, least) || text.contains("shutdown.delay-enabled=true") && sets_delay("", text, least)
        };
        !self.has_hook(container) && self.built_in_settings(container).iter().any(delays)
    }

    /// Whether a container's program needs a package that waits long enough by default.
    fn waits_by_package(&self, container: ContainerRef<'_>, least: Duration) -> bool {
        let all = LazyCell::new(|| self.dependencies_of(container).unwrap_or_default());
        let mut waiting = OWN_DELAYS.iter().filter_map(|row| row.package.as_ref());
        waiting.any(|(name, seconds)| least.as_secs() <= *seconds && all.contains(name))
    }

    /// Whether a flag, a variable or a key in a file is called after such a delay, and has a time that is long enough. What a
    /// name suggests is a reason for silence, and no time to count with. Beside a hook it may be for that.
    fn has_delay_by_name(&self, container: ContainerRef<'_>, least: Duration) -> bool {
        if self.has_hook(container) {
            return false;
        }
        let words = || container.words().flatten().flat_map(words_of);
        let flags = words().zip(words().skip(1).chain([""])).filter(|(word, _)| word.starts_with('-'));
        let mut flags = flags.map(|(flag, next)| flag.split_once('=').unwrap_or((flag, next)));
        let mut variables = self.written_variables(container).into_iter().filter_map(|it| Some((it.name, it.text?)));
        let mut files = self.mounted_files(container).into_iter().filter(|file| !is_script(&file.path));
        flags.any(|(name, time)| named::is_delay(name, time, least))
            || variables.any(|(name, text)| {
                named::is_delay(name, text, least) && !is_disabled(container, name) || named::has_delay(text, least)
            })
            || files.any(|file| named::has_delay(&file.text.value, least))
    }

    /// Whether a variable from a ConfigMap tells a container's program to stay on.
    fn is_told_by_config_map(&self, container: ContainerRef<'_>, least: Duration) -> bool {
        let mut variables = self.mapped_variables(container).into_iter();
        let is_open = |it: &Variable<'_>| it.text.is_none() && delay_of_variable(it.name).is_some();
        variables.any(|(_, name, time)| delay_of_variable(name).is_some() && lasts(time, "s", least))
            || !container.config_env.is_empty() && self.written_variables(container).iter().any(is_open)
    }

    /// Whether a container is told to wait, by a hook or a setting, and only the cluster knows for how long.
    pub fn has_open_delay(&self, container: ContainerRef<'_>) -> bool {
        let hook = self.hook_of(container).filter(|hook| hook.ineffective.is_none());
        let by_hook = match container.pre_stop() {
            Some(Action::Sleep { seconds }) => seconds.is_unknown(),
            Some(Action::Exec { .. }) => {
                hook.is_some_and(|it| it.delay.upper.is_none()) && self.hook_only_sleeps(container)
            }
            _ => false,
        };
        by_hook
            || told_delays(container).any(|(row, time, _)| row.time.is_some() && time.is_none_or(|it| it.contains('$')))
    }

    fn ends_in_hook(&self, container: ContainerRef<'_>) -> bool {
        let stop = self.hook_of(container).and_then(|hook| hook.stops.as_ref());
        stop.is_some_and(|stop| {
            stop.then != AfterStop::Ends
                && stop.signal.is_some_and(|signal| ends_gently_by(container.container, signal))
        })
    }
}

/// A row of `data/own-delays.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct OwnDelay {
    #[serde(default)]
    flag: Option<String>,
    #[serde(default)]
    word: Option<String>,
    #[serde(default)]
    variable: Option<String>,
    #[serde(default)]
    image: Option<String>,
    #[serde(default)]
    package: Option<(String, u64)>,
    #[serde(default)]
    but: Option<String>,
    #[serde(default)]
    time: Option<TimeFormat>,
    #[serde(default)]
    at_most: bool,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

/// How a program reads for how long it is told to stay.
#[derive(Copy, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum TimeFormat {
    /// `30s`, `1m30s`
    Duration,
    /// The same, and seconds without a unit.
    Seconds,
}

impl TimeFormat {
    pub(super) fn read(self, text: &str) -> Option<Duration> {
        let seconds = || text.parse().ok().filter(|_| self == Self::Seconds).map(Duration::from_secs);
        seconds().or_else(|| go_duration(text).filter(|_| !text.is_empty()))
    }
}

static OWN_DELAYS: LazyLock<Vec<OwnDelay>> = LazyLock::new(|| rows(include_str!("../../../data/own-delays.yaml")));

impl OwnDelay {
    /// Whether a word, without the dashes in front of it, is the one that this is about.
    fn is_told_by(&self, word: &str) -> bool {
        let has = |known: &str| word.len() >= known.len() && word.to_ascii_lowercase().contains(known);
        self.flag.as_deref().is_some_and(|known| word.starts_with(known)) || self.word.as_deref().is_some_and(has)
    }
}

/// The times that a container's flags and variables name for staying on after the stop signal, with their places.
pub(super) fn own_delays(container: ContainerRef<'_>) -> impl Iterator<Item = (Duration, Span)> {
    told_delays(container).filter_map(|(row, time, place)| Some((row.time?.read(time?)?, place)))
}

/// Whether it is only told to wait for the connections that are open.
pub(super) fn stays_only_in_use(container: ContainerRef<'_>) -> bool {
    let mut told = told_delays(container).peekable();
    told.peek().is_some() && told.all(|(row, ..)| row.at_most)
}

/// The flags and variables that tell a container's program to stay on after the stop signal, with their values.
fn told_delays(container: ContainerRef<'_>) -> impl Iterator<Item = (&OwnDelay, Option<&str>, Span)> {
    let lists = || container.container.command.iter().chain(&container.container.args).flat_map(|list| &list.value);
    // A script is one word of the list.
    let words = move || {
        let known = lists().filter_map(|word| Some((word.known()?, word.place()?)));
        known.flat_map(|(text, place)| words_of(text).map(move |word| (word, place)))
    };
    let next = words().skip(1).map(|(word, _)| Some(word)).chain([None]);
    let flags = words().zip(next).filter_map(move |((word, place), next)| {
        let flag = word.trim_start_matches('-');
        let is_other = |name: &str| container.image_name() == Some(name);
        let row = OWN_DELAYS.iter().find(|row| row.is_told_by(flag) && !row.but.as_deref().is_some_and(is_other))?;
        let time = word.split_once('=').map(|(_, value)| value).or(next);
        Some((row, time.map(|time| time.trim_matches(['"', '\'', ';'])), place))
    });
    let is_a_moment = |it: &EnvVar| {
        it.name.ends_with("_MS") && it.value.as_deref().is_some_and(|ms| ms.parse().is_ok_and(|ms: u32| ms < 1000))
    };
    let variables = container.container.env.iter().filter(|it| delay_of_variable(&it.name).is_some());
    let variables = variables.filter(move |it| !is_disabled(container, &it.name) && !is_a_moment(it));
    flags.chain(variables.filter_map(|it| Some((delay_of_variable(&it.name)?, it.value.as_deref(), it.place))))
}

/// Whether a variable has a switch that is off, or is one: `SHUTDOWN_DELAY_ENABLED`.
fn is_disabled(container: ContainerRef<'_>, variable: &str) -> bool {
    let is_its = |switch: &str| switch.strip_suffix("_ENABLED") == Some(variable.trim_end_matches("_ENABLED"));
    container.env.iter().any(|it| it.value.as_deref() == Some("false") && is_its(&it.name))
}

/// The words of a script, without its comments and the ends of lines that go on.
pub(super) fn words_of(script: &str) -> impl Iterator<Item = &str> {
    let words = script.lines().flat_map(|line| line.split_whitespace().take_while(|word| !word.starts_with('#')));
    words.filter(|word| *word != "\\")
}

/// The delay that a variable of this name asks for.
fn delay_of_variable(name: &str) -> Option<&'static OwnDelay> {
    // `SHUTDOWN_WAIT_TIMEOUT` is a limit, and `IDLE_SHUTDOWN_DELAY` has nothing to do with the signal.
    const OTHERS: &[&str] = &["IDLE", "JOBS", "NODE", "TIMEOUT"];
    OWN_DELAYS.iter().find(|row| {
        let is_other =
            |word| OTHERS.contains(&word) || row.but.as_ref().is_some_and(|it| it.eq_ignore_ascii_case(word));
        let is_it = |known: &str| name.contains(known) && !name.split(known).flat_map(|it| it.split('_')).any(is_other);
        row.variable.as_deref().is_some_and(is_it)
    })
}

/// Whether a file of settings lets Traefik, Caddy, CoreDNS, Quarkus or HAProxy go on accepting requests after the stop signal.
fn sets_delay(path: &str, text: &str, least: Duration) -> bool {
    let (keys, unit): (&[&str], _) = if path.ends_with("haproxy.cfg") {
        (&["grace ", "grace\t"], "ms")
    } else {
        (&["requestAcceptGraceTimeout", "shutdown_delay", "lameduck ", "quarkus.shutdown.delay"], "s")
    };
    let mut times = text.lines().filter_map(|line| keys.iter().find_map(|key| line.trim_start().strip_prefix(key)));
    times.any(|time| lasts(time.split('#').next().unwrap_or(time), unit, least))
        && !text.contains("shutdown.delay-enabled=false")
}

/// Whether a text is a time of some length at least. A number alone has the unit.
fn lasts(time: &str, unit: &str, least: Duration) -> bool {
    any_duration(time.trim_matches([' ', '\t', ':', '=']), unit).is_some_and(|time| time >= least)
}

/// `0`, `0s`, `0m0s`
fn is_zero(time: &str) -> bool {
    time.starts_with('0') && !time.contains(|letter: char| ('1'..='9').contains(&letter))
}

#[cfg(test)]
mod tests {
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        let text = include_str!("../../../data/own-delays.yaml");
        assert_eq!(super::OWN_DELAYS.len(), written_rows(text));
    }
}
