//! How a container comes to wait before it stops, in words.

use std::cell::LazyCell;
use std::time::Duration;

use crate::cluster::numbers::shutdown::DEFAULT_GRACE_PERIOD;
use crate::cluster::platform::shellless::runs_on_windows;
use crate::cluster::{Cluster, ContainerRef, Feature, TooOld, whole_seconds};
use crate::hook::{self, AfterStop, Ineffective};
use crate::model::Action;

/// What help says that puts the kubelet's own sleep in the place of a command.
pub(crate) const BY_SLEEP: &str = "write `lifecycle: {preStop: {sleep:";

/// What help says where a hook could not wait.
pub(crate) const OTHER_IMAGE: &str = "take an image that has `sleep`";

/// From this grace period on, a delay is a small part of it.
const GENEROUS: i64 = 300;

/// Whether a hook is a container's first, or takes the place of one.
#[derive(Copy, Clone, PartialEq, Eq)]
enum Step {
    Add,
    Replace,
}

impl Cluster<'_> {
    /// Whether a policy of the project gives pods a hook. For which ones is not read, and one with two handlers is refused.
    pub fn has_hook_maker(&self) -> bool {
        self.owner.hook_maker.is_some()
    }

    /// What to write to delay the stop signal of a container, in one step. A hook has one handler, so one that is there
    /// already has to wait itself.
    pub fn delay_advice(&self, container: ContainerRef<'_>) -> String {
        let delay = self.due_delay(container);
        let hook = match container.pre_stop() {
            None => return self.advise_delay(container, delay, Step::Add),
            // That handler never works, so there is nothing in it to keep.
            Some(Action::TcpSocket { .. }) => return self.advise_delay(container, delay, Step::Replace),
            Some(_) if container.has_probe_for_hook() => return self.advise_delay(container, delay, Step::Replace),
            Some(Action::Sleep { .. }) if !self.has(Feature::NativeSleep) => {
                return self.advise_delay(container, delay, Step::Replace);
            }
            Some(Action::Sleep { .. }) => return self.longer_delay_advice(container, delay),
            Some(Action::Exec { .. }) if self.is_on_windows(container) => {
                format!("put `{}` in front of the hook's command, in one script", start_sleep(delay))
            }
            Some(Action::Exec { .. })
                if self.lacks_sh(container) && self.hook_of(container).is_some_and(|it| it.stops.is_some()) =>
            {
                let sleep = self.advise_delay(container, delay, Step::Replace);
                return format!("its image has no shell to wait in: if the stop signal ends it as gently, {sleep}");
            }
            Some(Action::Exec { .. }) => self.command_advice(container, delay),
            Some(_) => {
                format!("let a command take the place of the hook's request, which waits {delay} s and then sends it")
            }
        };
        let advice = match self.short_grace(container, delay).max(self.grace_for_wait_behind(container, delay)) {
            Some(enough) => format!("{hook}, and set `terminationGracePeriodSeconds: {enough}`"),
            None => hook,
        };
        self.with_siblings(advice, container, delay)
    }

    /// The grace period that leaves a hook the time for which it waits behind its stop, if that does not fit behind a delay.
    fn grace_for_wait_behind(&self, container: ContainerRef<'_>, delay: i64) -> Option<i64> {
        let AfterStop::Delays(wait) = self.hook_of(container)?.stops.as_ref()?.then else { return None };
        let grace = self.grace_of(container.workload).filter(|_| self.spot_of(container.workload).is_none())?.seconds;
        (delay.saturating_add(whole_seconds(wait)) >= grace).then(|| grace.saturating_add(delay))
    }

    /// The same for a delay that must not be shorter than another one.
    pub fn delay_advice_for(&self, container: ContainerRef<'_>, least: Duration) -> String {
        self.advise_delay(container, self.thresholds.recommended_delay.max(whole_seconds(least)), Step::Add)
    }

    /// What to write to delay the stop signal of a container for so many seconds: a new hook, or a longer one.
    pub fn longer_delay_advice(&self, container: ContainerRef<'_>, delay: i64) -> String {
        if let Some(elsewhere) = self.leave_spot(container.workload, delay) {
            return elsewhere;
        }
        if !self.has_hook(container) {
            return self.advise_delay(container, delay, Step::Add);
        }
        let raise = format!("raise the delay to {delay} s");
        let advice = match self.short_grace(container, delay) {
            Some(enough) => format!("{raise}, and `terminationGracePeriodSeconds` to {enough}"),
            None => raise,
        };
        self.with_siblings(advice, container, delay)
    }

    /// Advice on a container's hook, with the others of its pod that it may need until the delay is over.
    pub(super) fn with_siblings(&self, advice: String, container: ContainerRef<'_>, delay: i64) -> String {
        let siblings = self.gone_before(container, Duration::from_secs(delay.unsigned_abs()));
        let names: Vec<String> = siblings.map(|other| format!("`{}`", other.name())).collect();
        let advice =
            if names.is_empty() { advice } else { format!("{advice}; let {} wait as long", names.join(" and ")) };
        self.with_doubts(self.with_leads(advice, container, delay), container)
    }

    /// The same with those that it may need though nothing says so.
    fn with_doubts(&self, advice: String, container: ContainerRef<'_>) -> String {
        let names: Vec<String> = self.doubtful_siblings(container).map(|other| format!("`{}`", other.name())).collect();
        if names.is_empty() {
            return advice;
        }
        format!("{advice}; if `{}` needs {} to answer, let that wait as long", container.name(), names.join(" or "))
    }

    /// The same with those that are meant to stay longer than the container.
    fn with_leads(&self, advice: String, container: ContainerRef<'_>, delay: i64) -> String {
        self.caught_up(container, delay).fold(advice, |advice, (sibling, due)| {
            format!("{advice}; raise the delay of `{}` to {due} s, so that it still stops later", sibling.name())
        })
    }

    /// How a hook's command comes to wait: by what is wrong with it, or by a `sleep` in front.
    fn command_advice(&self, container: ContainerRef<'_>, delay: i64) -> String {
        let words = self.hook_words(container);
        match self.ineffective(container) {
            Some(Ineffective::InvalidSleepOperand { .. }) => {
                return format!("write `sleep {delay}`: a number, with nothing but `s`, `m` or `h` behind it");
            }
            Some(Ineffective::ScriptAsFile { .. }) => {
                return format!("put `-c` behind the shell: `command: [sh, -c, \"sleep {delay}\"]`");
            }
            Some(Ineffective::NoSuchCommand { .. }) => {
                return format!("write `sleep {delay}`, without quotes around both words");
            }
            Some(Ineffective::NotExecutable { file }) => {
                return format!("write `command: [sh, {file}]`, or `defaultMode: 0755` in the volume");
            }
            Some(Ineffective::SyntaxError) => return format!("repair the script, and begin it with `sleep {delay}`"),
            Some(Ineffective::Empty) => return format!("write `command: {}`", self.written_wait(container, delay)),
            _ => {}
        }
        let counts_millis = words.iter().any(|word| word.contains("setTimeout(") || word.contains("Atomics.wait("));
        match (words.as_slice(), hook::behind_delay(&words, delay)) {
            (["sleep" | "/bin/sleep", _], _) => format!("raise the delay to {delay} s"),
            _ if counts_millis => format!("raise the delay to {delay} s, which are `{delay}000` milliseconds"),
            // `stop` would still cut the requests that are open then.
            (_, Some(script)) => {
                format!("let the hook wait first: `{}`", script.replace("nginx -s stop", "nginx -s quit"))
            }
            (_, None) => format!("put `sleep {delay}` in front of the hook's command, in one script"),
        }
    }

    /// Whether a container's delay goes on, after new clients have stayed away, for as long as most programs get to stop.
    pub fn has_gone_quiet(&self, container: ContainerRef<'_>) -> bool {
        let quiet = self.due_delay(container).saturating_add(DEFAULT_GRACE_PERIOD);
        self.hook_of(container).is_some_and(|hook| hook.delay.lower.as_secs() >= quiet.unsigned_abs())
            && self.grace_of(container.workload).is_some_and(|grace| grace.seconds >= quiet)
    }

    /// The grace period that a delay needs, where the pod has a shorter one.
    pub(in crate::cluster) fn short_grace(&self, container: ContainerRef<'_>, delay: i64) -> Option<i64> {
        let grace = self.grace_of(container.workload)?;
        // 0 and less are a defect of their own, which asks for the default at least.
        let least = if grace.written.is_some_and(|written| written <= 0) { DEFAULT_GRACE_PERIOD } else { 0 };
        // One that is written was chosen for the program, which is to keep all of it behind a first delay. So is one of a
        // program that is told a time of its own, in whatever unit, or that has data to write out.
        // A cluster prints the default, too.
        let is_written =
            grace.written.is_some_and(|written| written > DEFAULT_GRACE_PERIOD || !self.is_live(container.workload.id));
        // A default that is too short anyway has been all that the program could count on.
        let is_outgrown = !self.has_hook(container) && self.grace_after(container, delay) > grace.seconds;
        let is_told = LazyCell::new(|| self.names_stop_time(container));
        let is_chosen = (is_written || is_outgrown || *is_told || self.keeps_data(container.workload))
            && (1..GENEROUS).contains(&grace.seconds)
            && self.stop_time(container).is_none();
        let is_first =
            !self.containers(container.workload).any(|it| self.has_hook(it) || self.serves_for(it).is_some());
        // It also keeps it behind a longer delay, if it is told a time or would have less than most programs.
        let is_tight = self.has_hook(container) && grace.seconds.saturating_sub(delay) < DEFAULT_GRACE_PERIOD;
        let is_kept = is_first || (is_tight || *is_told) && self.ineffective(container).is_none();
        let added = delay.saturating_sub(self.serves_for(container).map_or(0, whole_seconds));
        let least = if is_chosen && is_kept { grace.seconds.saturating_add(added).max(least) } else { least };
        let waiting = self.waiting_with(container, delay).chain([(container, delay)]);
        let enough = waiting.map(|(it, delay)| self.grace_after(it, delay)).fold(least, i64::max);
        // More than a spot node grants is of no use.
        let granted = self.spot_of(container.workload).map(|spot| spot.notice).filter(|notice| delay < *notice);
        let enough = granted.map_or(enough, |notice| enough.min(notice));
        (grace.seconds < enough).then_some(enough)
    }

    /// The program whose stop time does not fit into a spot node's notice behind a delay, and how many seconds are left for it.
    pub(super) fn cut_short_on_spot(&self, container: ContainerRef<'_>, delay: i64) -> Option<(&'static str, i64)> {
        let left = self.spot_of(container.workload)?.notice.saturating_sub(delay);
        let own = self.stop_time(container).filter(|own| left > 0 && whole_seconds(own.time) > left)?;
        Some((own.program, left))
    }

    /// What to write instead of a hook whose program does not exist where it runs: the same delay by the kubelet's own
    /// `sleep`, which needs no program.
    pub fn sleep_instead(&self, container: ContainerRef<'_>, meant: Duration) -> Option<String> {
        self.may_sleep(container).then(|| self.advise_delay(container, whole_seconds(meant), Step::Replace))
    }

    /// What to write instead of a native sleep where Kubernetes does not know it.
    pub fn exec_sleep_advice(&self, container: ContainerRef<'_>, seconds: i64) -> String {
        let hook = format!("write `exec: {{command: {}}}`", self.written_wait(container, seconds));
        if self.lacks_sleep(container) {
            format!("{hook}, and {OTHER_IMAGE}: this one has none")
        } else {
            let program = if self.is_on_windows(container) { "PowerShell" } else { "`sleep`" };
            format!("{hook}, if the image has {program}")
        }
    }

    /// A command by which a container waits.
    pub(in crate::cluster) fn wait_command(&self, container: ContainerRef<'_>, delay: i64) -> Vec<String> {
        if self.is_on_windows(container) {
            return vec!["powershell".to_owned(), "-Command".to_owned(), start_sleep(delay)];
        }
        vec!["sleep".to_owned(), delay.to_string()]
    }

    /// The same as a manifest has it: `[sleep, "10"]`.
    pub fn written_wait(&self, container: ContainerRef<'_>, delay: i64) -> String {
        let mut words = self.wait_command(container, delay);
        let last = words.pop().unwrap_or_default();
        format!("[{}, \"{last}\"]", words.join(", "))
    }

    fn is_on_windows(&self, container: ContainerRef<'_>) -> bool {
        self.template_of(container.workload).is_some_and(|template| runs_on_windows(template, container.container))
    }

    fn advise_delay(&self, container: ContainerRef<'_>, delay: i64, step: Step) -> String {
        self.with_doubts(self.advise_hook(container, delay, step), container)
    }

    fn advise_hook(&self, container: ContainerRef<'_>, delay: i64, step: Step) -> String {
        // The kubelet's own `sleep` needs no binary in the image.
        let is_native = self.may_sleep(container);
        let dropper = match self.too_old_for(container.workload.object) {
            Some(TooOld::Webhook) => Some("CAST AI's webhook may drop"),
            _ => self.is_of_old_rollouts(container.workload).then_some("Argo Rollouts before 1.7 drops"),
        };
        let is_later = !is_native && dropper.is_none() && self.lacks_sleep(container);
        let hook = if is_later || is_native {
            format!("{{preStop: {{sleep: {{seconds: {delay}}}}}}}")
        } else {
            format!("{{preStop: {{exec: {{command: {}}}}}}}", self.written_wait(container, delay))
        };
        // Those that the container may need until then have to wait with it.
        let least = Duration::from_secs(delay.unsigned_abs());
        let (hooked, siblings): (Vec<_>, Vec<_>) =
            self.gone_before(container, least).partition(|sibling| self.has_hook(*sibling));
        let mut names: Vec<(u32, String)> =
            siblings.iter().map(|other| (other.index, format!("`{}`", other.name()))).collect();
        names.push((container.index, format!("`{}`", container.name())));
        names.sort();
        let mut names: Vec<String> = names.into_iter().map(|(_, name)| name).collect();
        let last = names.pop().unwrap_or_default();
        let containers = if names.is_empty() {
            format!("container {last}")
        } else {
            format!("containers {} and {last}", names.join(", "))
        };
        let (verb, to) = if step == Step::Add { ("add", "to") } else { ("write", "in") };
        let grace = match self.short_grace(container, delay) {
            Some(enough) => format!(" and `terminationGracePeriodSeconds: {enough}` {to} the pod"),
            None => String::new(),
        };
        let mut advice = format!("{verb} `lifecycle: {hook}` {to} {containers}{grace}");
        if let Some((program, left)) = self.cut_short_on_spot(container, delay) {
            advice = format!("if {program} can stop in the {left} s that a spot node leaves it then, {advice}");
        }
        if let Some(file) = self.owner.hook_maker.as_ref().filter(|_| step == Step::Add) {
            advice = format!("unless the policy in `{file}` gives it a hook, {advice}");
        }
        if self.overlaps_on_files(container.workload) && !self.is_never_two(container.workload) {
            advice.push_str(", if the next pod can use its volume meanwhile");
        } else if self.hands_over_work(container.workload) {
            advice.push_str(", if two pods may run at once");
        }
        for other in hooked {
            advice.push_str(&format!("; let the hook of `{}` begin with the same delay", other.name()));
        }
        let advice = self.with_leads(advice, container, delay);
        if let Some(dropper) = dropper {
            return format!("{advice}, with an image that has `sleep`: {dropper} the kubelet's own");
        }
        if is_later {
            let until = format!("{OTHER_IMAGE}, or let the program itself wait");
            return format!("from Kubernetes 1.30 on, {advice}; until then {until} {delay} s before it stops");
        }
        // Only what a chart promises, or an old cluster of the project, keeps it from the kubelet's own.
        if self.has(Feature::NativeSleep) && !is_native {
            return format!(
                "{advice}, if the image has `sleep`; from Kubernetes 1.30 on, `sleep: {{seconds: {delay}}}` needs none"
            );
        }
        match self.missed_while_finishing(container, least) {
            Some((proxy, program)) => {
                format!("{advice}; as a native sidecar, `{}` would stay until {program} has finished", proxy.name())
            }
            None => advice,
        }
    }
}

/// What PowerShell waits with.
fn start_sleep(delay: i64) -> String {
    format!("Start-Sleep -Seconds {delay}")
}
