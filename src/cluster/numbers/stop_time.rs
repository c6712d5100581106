//! For how long programs finish their work after the stop signal, as their settings say.

mod files;
mod programs;
mod reader;
mod start;
mod traefik;

use std::time::Duration;

use self::programs::PROGRAMS;
use self::reader::{Reader, Written};
use self::start::Start;
use super::own_delay::own_delays;
use super::shutdown::DEFAULT_GRACE_PERIOD;
use crate::cluster::platform::image::is_sidecar;
use crate::cluster::platform::mounted::MountedFile;
use crate::cluster::{Cluster, ContainerRef, whole_seconds};
use crate::source::Span;

/// More than that is no time to wait for: it means "for ever".
const LONGEST: Duration = Duration::from_hours(24);

/// What a program should have beyond its time, to end in peace.
const MARGIN: i64 = 5;

/// For how long a container's program may finish its work.
pub struct StopTime<'c> {
    /// The program's name.
    pub program: &'c str,
    /// How long.
    pub time: Duration,
    /// Where that is written.
    pub place: Span,
    /// Whether that is in another object.
    pub elsewhere: bool,
    /// Whether the time begins with the preStop hook, not behind it.
    pub from_hook: bool,
    /// Whether it takes new work all that time, and finishes it only then.
    pub serves_on: bool,
    /// Whether it puts what is unfinished back into its queue only after that time.
    pub saves_last: bool,
}

impl Cluster<'_> {
    /// Whether the first command of a container's hook lets a NATS server send its clients away, and then end.
    /// Source: <https://docs.nats.io/running-a-nats-service/nats_admin/lame_duck_mode>
    pub fn begins_lame_duck(&self, container: ContainerRef<'_>) -> bool {
        let script = self.hook_words(container).join(" ");
        script
            .split([';', '&', '\n'])
            .next()
            .is_some_and(|first| first.contains("nats-server") && first.contains("ldm"))
    }

    /// For how long a container's program may finish its work, where that is written and the program reads it.
    pub fn stop_time(&self, container: ContainerRef<'_>) -> Option<StopTime<'static>> {
        let (start, files) = (Start::new(self, container), self.mounted_files(container));
        let finishes = PROGRAMS.iter().find_map(|program| {
            let reader = Reader::new(program, &start, &files)?;
            let Written { text, place, elsewhere } = reader.read(&program.time)?;
            // What `envFrom` brings is often meant for the application next to it.
            let is_other = || {
                is_sidecar(container.container) || start.is_for_browsers() && self.is_read_by_other(container, place)
            };
            if elsewhere && container.env_from && files.is_empty() && is_other() {
                return None;
            }
            let time = program
                .duration(&text)?
                .checked_add(reader.delay().unwrap_or_default())
                .filter(|time| *time < LONGEST)?;
            let by_hook = |word: &String| self.hook_words(container).iter().any(|said| said.contains(word.as_str()));
            let waits = program.hook.as_ref().is_none_or(by_hook)
                && program.only.as_ref().is_none_or(|it| reader.holds(it))
                && !program.unless.as_ref().is_some_and(|it| reader.may_hold(it));
            let from_hook = program.hook.is_some() || program.quiet.as_ref().is_some_and(by_hook);
            let (program, saves_last) = (&program.name, program.usual.is_some());
            waits.then_some(StopTime { program, time, place, elsewhere, from_hook, serves_on: false, saves_last })
        });
        let drains = || {
            let is_longest = |(time, _): &(Duration, Span)| own_delays(container).all(|(delay, _)| delay <= *time);
            let of_traefik = || traefik::stop_time(container).filter(is_longest).zip(Some("Traefik"));
            let ((time, place), program) =
                self.drain_behind_hook(container).zip(Some("Istio's proxy")).or_else(of_traefik)?;
            (time < LONGEST).then_some(StopTime {
                program,
                time,
                place,
                elsewhere: false,
                from_hook: false,
                serves_on: false,
                saves_last: false,
            })
        };
        finishes.or_else(drains).or_else(|| {
            // A proxy that waits for the others of its pod is killed together with them.
            let (time, place) = own_delays(container).max_by_key(|(time, _)| *time)?;
            let counts = !time.is_zero() && time < LONGEST && !is_sidecar(container.container);
            let program = "the program";
            counts.then_some(StopTime {
                program,
                time,
                place,
                elsewhere: false,
                from_hook: false,
                serves_on: true,
                saves_last: false,
            })
        })
    }

    /// Whether a container is given the name of a time to stop in, wherever and whether or not its program reads it there.
    pub(in crate::cluster) fn names_stop_time(&self, container: ContainerRef<'_>) -> bool {
        /// From so many letters on, a name means nothing else.
        const TELLING: usize = 12;
        let variables = self.written_variables(container);
        let options = container.container.words().flatten().filter(|word| word.starts_with("--"));
        let is_called_so = variables.iter().map(|it| it.name).chain(options).map(str::to_ascii_lowercase).any(|name| {
            let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
            has(&["shutdown", "drain"]) && has(&["timeout", "grace"])
        });
        let names = || {
            let all = PROGRAMS.iter().flat_map(|program| program.time.flags.iter().chain(&program.time.keys));
            all.filter_map(|name| name.rsplit('.').next()).filter(|name| name.len() >= TELLING)
        };
        is_called_so || self.texts_of(container).iter().any(|(_, text)| names().any(|name| text.contains(name)))
    }

    /// Whether a container with another image gets the variable at a place, too.
    fn is_read_by_other(&self, container: ContainerRef<'_>, variable: Span) -> bool {
        let mut others =
            self.all_containers().filter(|it| it.env_from && it.image_or_pattern() != container.image_or_pattern());
        others.any(|other| self.written_variables(other).iter().any(|it| it.place == variable))
    }

    /// For how long a container's program serves on after the stop signal, as its files or Java's properties say.
    pub(super) fn configured_delay(&self, container: ContainerRef<'_>, files: &[MountedFile<'_>]) -> Option<Duration> {
        let mut texts = container.env.iter().filter_map(|it| it.value.as_deref()).chain(container.words().flatten());
        let may_say =
            files.iter().any(|file| file.text.value.contains("delay")) || texts.any(|it| it.contains(".delay"));
        let start = may_say.then(|| Start::new(self, container))?;
        PROGRAMS.iter().filter(|it| it.delay.is_some()).find_map(|it| Reader::new(it, &start, files)?.delay())
    }

    /// When the pod of a container may be gone at the earliest, if its program takes all the time that it may take.
    pub fn stops_after(&self, container: ContainerRef<'_>, stop: &StopTime<'_>) -> Duration {
        let hook = self.hook_of(container).filter(|hook| hook.ineffective.is_none() && !stop.from_hook);
        hook.map_or(Duration::ZERO, |hook| hook.delay.lower).saturating_add(stop.time)
    }

    /// The grace period that leaves a container enough time after a delay: what its program may take, where that is known.
    pub fn grace_after(&self, container: ContainerRef<'_>, delay: i64) -> i64 {
        let own = self.stop_time(container).filter(|stop| !stop.from_hook);
        let own = own.map(|stop| whole_seconds(stop.time).saturating_add(self.margin(&stop)));
        let own = own.or_else(|| self.usual_stop_time(container)).unwrap_or(0);
        delay.saturating_add(own.max(self.thresholds.recommended_drain))
    }

    /// What a program needs that is told no time: Sidekiq waits, and only then puts unfinished jobs back into their queue.
    pub(in crate::cluster) fn usual_stop_time(&self, container: ContainerRef<'_>) -> Option<i64> {
        let words = || container.words().flatten().flat_map(str::split_whitespace);
        let runs = |name: &String| words().any(|word| word.rsplit('/').next() == Some(name));
        let usual = PROGRAMS.iter().find_map(|it| it.usual.filter(|_| it.runs.iter().any(runs)))?;
        self.stop_time(container).is_none().then_some(usual + MARGIN)
    }

    /// The grace period that a container needs for whose hook or program the default is too short.
    pub fn grace_beyond_default(&self, container: ContainerRef<'_>) -> Option<i64> {
        const LONG: std::ops::Range<u64> = 26..24 * 3600;
        let takes = self.hook_of(container).map(|hook| hook.duration.lower).filter(|it| LONG.contains(&it.as_secs()));
        takes.map(|takes| self.grace_after(container, whole_seconds(takes))).or_else(|| {
            let stop = self.stop_time(container)?;
            let ends = Some(self.stops_after(container, &stop)).filter(|ends| *ends < LONGEST).map(whole_seconds)?;
            (ends > DEFAULT_GRACE_PERIOD).then(|| ends.saturating_add(self.margin(&stop)))
        })
    }

    /// The grace period that a container needs once it has the delay that its clients miss.
    pub fn grace_once_delayed(&self, container: ContainerRef<'_>) -> Option<i64> {
        let lacks_one = self.is_exposed(container) && self.stops_too_early(container) && !self.has_hook(container);
        self.short_grace(container, lacks_one.then(|| self.due_delay(container))?)
    }

    fn margin(&self, stop: &StopTime<'_>) -> i64 {
        if stop.serves_on { self.thresholds.recommended_drain } else { MARGIN }
    }

    /// The grace period in which a program can take all the time that it may take.
    pub fn grace_for(&self, container: ContainerRef<'_>, stop: &StopTime<'_>) -> u64 {
        whole_seconds(self.stops_after(container, stop)).saturating_add(self.margin(stop)).unsigned_abs()
    }
}
