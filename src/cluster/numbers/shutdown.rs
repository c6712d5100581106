//! What happens to a container when its pod is deleted.

use std::cell::LazyCell;
use std::time::Duration;

use crate::cluster::platform::habits::{is_helper, is_server, outlives};
use crate::cluster::platform::image::{is_proxy, is_sidecar};
use crate::cluster::platform::mounted::file_at;
use crate::cluster::platform::workers::only_fetches;
use crate::cluster::{Cluster, ContainerRef, DeafProgram, Feature, WorkloadRef, whole_seconds};
use crate::finding::{Event, Phase, Timeline};
use crate::hook::{self, Handler, Hook, Ineffective, Surroundings, Variable};
use crate::model::Action;
use crate::source::Span;

/// Source: kubernetes `pkg/apis/core/v1/defaults.go` and `core/v1/types.go`, `DefaultTerminationGracePeriodSeconds`.
pub(crate) const DEFAULT_GRACE_PERIOD: i64 = 30;
/// `preStop.sleep` without `seconds`: the field is a plain integer, not a pointer.
/// Source: kubernetes `core/v1/types.go`, `SleepAction`.
const DEFAULT_SLEEP: i64 = 0;
/// The kubelet works with at least this much, also for 0 and negative values.
/// Source: kubernetes `pkg/kubelet/pod_workers.go`, `calculateEffectiveGracePeriod`.
const LEAST_GRACE_PERIOD: i64 = 1;
/// Between the stop signal and SIGKILL, whatever the preStop hook took.
/// Source: kubernetes `pkg/kubelet/kuberuntime/kuberuntime_manager.go`, `minimumGracePeriodInSeconds`.
pub(crate) const LEAST_STOP_SECONDS: i64 = 2;

/// A pod's grace period.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub struct Grace {
    /// What the kubelet works with.
    pub seconds: i64,
    /// As written, if it is.
    pub written: Option<i64>,
    /// Where it is written.
    pub span: Option<Span>,
}

impl Grace {
    /// From this many seconds on, somebody has chosen it for long work.
    pub const LONG: i64 = 120;
}

impl Cluster<'_> {
    /// The grace period of a workload's pods; `None` when it is only known later.
    pub fn grace_of(&self, workload: WorkloadRef<'_>) -> Option<Grace> {
        let field = &self.template_of(workload)?.spec.grace_period;
        // Knative refuses the field, and gives its pods the longest time that a request may take.
        if field.is_unknown() || workload.is_drained_by_proxy() {
            return None;
        }
        // In a cluster nobody can tell the default from the same number in a manifest.
        let is_default = |seconds: &i64| *seconds == DEFAULT_GRACE_PERIOD && self.is_live(workload.id);
        let written = field.known().copied().filter(|seconds| !is_default(seconds));
        let seconds = written.map_or(DEFAULT_GRACE_PERIOD, |seconds| seconds.max(LEAST_GRACE_PERIOD));
        Some(Grace { seconds, written, span: field.place() })
    }

    /// What a container's preStop hook does; `None` when it has none, or that is only known later.
    pub fn hook_of(&self, container: ContainerRef<'_>) -> Option<&Hook> {
        let hooks = self.hooks.get(container.workload.id as usize)?;
        let hooks = hooks.get_or_init(|| self.evaluate_hooks(container.workload));
        hooks.iter().find(|(index, _)| *index == container.index).map(|(_, hook)| hook)
    }

    /// Whether a container has a preStop hook, understood or not.
    pub fn has_hook(&self, container: ContainerRef<'_>) -> bool {
        container.lifecycle.as_ref().is_some_and(|lifecycle| lifecycle.pre_stop.is_some())
    }

    /// How long after the deletion of its pod new requests for a container may still come.
    pub(super) fn requests_end(&self, container: ContainerRef<'_>) -> Duration {
        let seconds = self.direct_target(container).map_or(self.thresholds.minimum_delay, |it| self.direct_delay(&it));
        Duration::from_secs(u64::try_from(seconds).unwrap_or(0))
    }

    /// What happens to a container after its pod is deleted; `None` when the grace period is only known later, and for
    /// a native sidecar without a hook: it is told to stop when all regular containers are gone, whenever that is.
    pub fn timeline(&self, container: ContainerRef<'_>) -> Option<Timeline> {
        let grace = self.grace_of(container.workload)?.seconds;
        let hook = self.hook_of(container).filter(|hook| hook.ineffective.is_none());
        if container.native && hook.is_none() {
            return None;
        }
        let takes = hook.map_or(0.0, |hook| seconds(hook.duration.lower));
        #[expect(clippy::cast_precision_loss, reason = "grace periods are small")]
        let (grace_end, least) = (grace as f64, LEAST_STOP_SECONDS as f64);
        let end = self.requests_end(container);
        let kept = self.kept_address(container).map(|(_, kept)| Duration::from_secs(kept.unsigned_abs()));
        let (removal, requests) = match kept.filter(|kept| *kept > end) {
            Some(kept) => (seconds(kept), "clients still have its address"),
            None => (seconds(end), "new requests still arrive"),
        };
        let signal = takes.min(grace_end);
        let kill = grace_end.max(signal + least);
        let event = |phase, from, to, note: String| Event { phase, from, to, note };
        let mut events = Vec::new();
        if !only_fetches(container) || self.is_exposed(container) {
            events.push(event(Phase::EndpointRemoval, 0.0, Some(removal), requests.to_owned()));
        }
        if let Some(hook) = hook {
            let known = hook.duration.upper.is_some_and(|upper| upper == hook.duration.lower);
            events.push(event(Phase::PreStop, 0.0, known.then_some(takes), hook.description.clone()));
            if let Some(stop) = hook.stops.as_ref().filter(|_| hook.delay.lower < Duration::MAX) {
                events.push(event(Phase::ServerStops, seconds(hook.delay.lower), None, format!("`{}`", stop.command)));
            }
        }
        if !container.native {
            events.push(event(Phase::StopSignal, signal, Some(kill), stop_note(kill - signal)));
        }
        events.push(event(Phase::Kill, kill, None, String::new()));
        Some(Timeline { container: container.name().to_owned(), grace_period: grace, events })
    }

    /// The same where a shell keeps the signal from the program.
    pub fn timeline_untold(&self, container: ContainerRef<'_>) -> Option<Timeline> {
        let mut timeline = self.timeline(container)?;
        let signals = timeline.events.iter_mut().filter(|event| event.phase == Phase::StopSignal);
        signals.for_each(|event| "the shell ignores it".clone_into(&mut event.note));
        Some(timeline)
    }

    /// The same on a node that is gone after some seconds, while the hook still runs.
    pub fn timeline_until(&self, container: ContainerRef<'_>, end: i64) -> Option<Timeline> {
        let mut timeline = self.timeline(container)?;
        let from = seconds(Duration::from_secs(end.unsigned_abs()));
        timeline.events.retain(|event| event.from < from && !matches!(event.phase, Phase::StopSignal | Phase::Kill));
        timeline.events.push(Event { phase: Phase::Kill, from, to: None, note: String::new() });
        Some(Timeline { grace_period: end, ..timeline })
    }

    /// The longest time by which a container may delay the stop signal, 0 without a hook; `None` when that is not known,
    /// the container waits by itself, or its hook has no effect (which is a matter of its own).
    pub fn longest_delay(&self, container: ContainerRef<'_>) -> Option<Duration> {
        if self.delays_itself(container) {
            return None;
        }
        match self.hook_of(container) {
            Some(hook) if hook.ineffective.is_some() => None,
            Some(hook) => hook.delay.upper,
            None => (!self.has_hook(container)).then_some(Duration::ZERO),
        }
    }

    /// Every container, native sidecars included, whose preStop hook was evaluated.
    pub fn containers_with_hooks(&self) -> impl Iterator<Item = ContainerRef<'_>> {
        self.all_containers_and_sidecars().filter(|container| self.hook_of(*container).is_some())
    }

    /// Why a container's preStop hook has no effect at all, when that is certain.
    pub fn ineffective(&self, container: ContainerRef<'_>) -> Option<&Ineffective> {
        self.hook_of(container)?.ineffective.as_ref()
    }

    /// The words of a container's preStop command.
    pub fn hook_words<'c>(&self, container: ContainerRef<'c>) -> Vec<&'c str> {
        match container.pre_stop() {
            Some(Action::Exec { command }) => {
                command.iter().filter_map(|word| word.known().map(String::as_str)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// The seconds of a container's native sleep, when they are known.
    pub fn native_sleep(&self, container: ContainerRef<'_>) -> Option<i64> {
        match container.pre_stop() {
            Some(Action::Sleep { seconds }) => seconds.or(DEFAULT_SLEEP),
            _ => None,
        }
    }

    /// For how long all servers of a workload go on after their pod's deletion, by their hooks.
    pub fn shortest_delay(&self, workload: WorkloadRef<'_>) -> Duration {
        let has_ports = self.containers(workload).any(|it| !it.ports.is_empty() && !is_sidecar(it.container));
        let serves = |it: &ContainerRef<'_>| !is_sidecar(it.container) && it.ports.is_empty() != has_ports;
        let servers = self.containers(workload).filter(serves);
        let hooks = servers.map(|server| self.hook_of(server).filter(|hook| hook.ineffective.is_none()));
        hooks.map(|hook| hook.map_or(Duration::ZERO, |hook| hook.delay.lower)).min().unwrap_or_default()
    }

    /// Whether a container is a sidecar of another one of its pod, whose delay may be shorter than its own: nobody needs it
    /// by the time that it is killed.
    pub fn outlives_its_client(&self, container: ContainerRef<'_>) -> bool {
        let delay =
            |it: ContainerRef<'_>| self.hook_of(it).map(|hook| hook.delay.lower).filter(|delay| !delay.is_zero());
        let is_sooner = |other: ContainerRef<'_>| {
            delay(other).is_some() && delay(other) < delay(container) || self.has_open_delay(other)
        };
        let mut clients = self.containers(container.workload).filter(|other| !is_sidecar(other.container));
        (is_proxy(container.container) || is_sidecar(container.container))
            && !self.is_exposed(container)
            && clients.any(is_sooner)
    }

    /// Whether a container gets its stop signal while clients are still sent to it: it has no hook, or one that certainly takes
    /// no time. What a hook does that is not understood may be a delay.
    pub fn stops_too_early(&self, container: ContainerRef<'_>) -> bool {
        self.would_stop_too_early(container) && !self.ignores_stop_signal(container)
    }

    /// The program that such a container goes on with until it is killed, as it does not know its stop signal.
    pub fn serves_until_killed(&self, container: ContainerRef<'_>) -> Option<&DeafProgram> {
        if self.would_stop_too_early(container) { self.deaf_program(container) } else { None }
    }

    /// What else a container needs that never hears of its stop signal, as soon as it does: a delay, if clients reach it,
    /// and behind a proxy of its pod as long a one as that has.
    pub fn advice_once_told(&self, container: ContainerRef<'_>) -> Option<String> {
        if !self.ignores_stop_signal(container)
            || !self.would_stop_too_early(container)
            || self.serves_as_member(container)
        {
            return None;
        }
        if self.is_exposed(container) {
            return Some(self.delay_advice(container));
        }
        let fronts = self.containers(container.workload).filter(|it| self.is_exposed(*it));
        let longest = fronts.map(|it| self.serves_for(it).map_or_else(|| self.due_delay(it), whole_seconds)).max()?;
        self.is_upstream(container).then(|| self.longer_delay_advice(container, longest))
    }

    fn would_stop_too_early(&self, container: ContainerRef<'_>) -> bool {
        let workload = container.workload;
        // Where nothing else answers, a delay only moves the gap.
        if self.stands_alone(workload)
            || self.works_on(container)
            || self.is_node_agent(workload)
            || container.only_waits()
        {
            return false;
        }
        match self.hook_of(container) {
            Some(hook) => hook.is_no_delay(),
            None => !self.has_hook(container),
        }
    }

    /// For how long a container should delay its stop signal: longer where a load balancer takes its time, unless its
    /// nodes do not give it that.
    pub fn due_delay(&self, container: ContainerRef<'_>) -> i64 {
        let direct = self.direct_target(container).map(|target| self.direct_delay(&target));
        let checked = self.slowest_node_check(container).and_then(|(_, check)| self.delay_for(&check));
        let kept =
            self.kept_address(container).map(|(_, seconds)| seconds.saturating_add(self.thresholds.minimum_delay));
        let longest =
            direct.max(checked).max(kept).filter(|delay| self.leave_spot(container.workload, *delay).is_none());
        longest.unwrap_or(0).max(self.thresholds.recommended_delay)
    }

    fn evaluate_hooks(&self, workload: WorkloadRef<'_>) -> Vec<(u32, Hook)> {
        let mut hooks = Vec::new();
        let Some(template) =
            self.template_of(workload).filter(|_| self.all.workloads.binary_search(&workload.id).is_ok())
        else {
            return hooks;
        };
        for container in self.containers(workload).chain(self.native_sidecars(workload)) {
            // Another container may answer late, and stops by itself; a port that is not there is a matter of its own.
            if self.hook_asks_another(container) || self.hook_asks_nobody(container) {
                continue;
            }
            let Some(mut hook) = self.evaluate(container).filter(|hook| !self.is_filled_in(hook, workload)) else {
                continue;
            };
            if container.has_probe_for_hook() {
                hook.delay.upper = Some(Duration::ZERO);
            }
            let known = self.has(Feature::NativeSleep) || !matches!(container.pre_stop(), Some(Action::Sleep { .. }));
            let hook = if known { hook } else { hook.failing(Ineffective::NotInKubernetes) };
            hooks.push((container.index, self.in_place(hook, template, container)));
        }
        hooks
    }

    /// Whether a hook has a `${NAME}` that Flux fills in, or whatever fills in the other placeholders of its workload.
    fn is_filled_in(&self, hook: &Hook, workload: WorkloadRef<'_>) -> bool {
        let Some(Ineffective::UnexpandedVariable { reference, in_shell: false }) = &hook.mistake else { return false };
        let Some(name) = reference.strip_prefix('$').filter(|name| !name.starts_with('(')) else { return false };
        if name.starts_with('{') {
            return self.has_placeholders(workload) || self.is_for_flux() || name.contains(":=");
        }
        let may_have_it = |it: ContainerRef<'_>| it.env_from || it.env.iter().any(|variable| variable.name == name);
        self.has_placeholders(workload) && !self.containers(workload).any(may_have_it)
    }

    /// Whether a hook has `${NAME:=10}`, as Flux's variables are written: the default may never reach the shell.
    /// Source: kustomize-controller `docs/spec/v1/kustomizations.md`, "Post build variable substitution".
    fn may_be_set_by_flux(&self, container: ContainerRef<'_>, name: &str) -> bool {
        // `$${NAME}` is left to the shell.
        let has_it = |word: &&str| word.replace("$$", "").contains(&format!("${{{name}:"));
        self.is_for_flux() && self.owner.has_flux_variables && self.hook_words(container).iter().any(has_it)
    }

    fn evaluate(&self, container: ContainerRef<'_>) -> Option<Hook> {
        let action = container.pre_stop()?;
        let words: Vec<&str>;
        let handler = match action {
            Action::Sleep { seconds } => Handler::Sleep { seconds: seconds.or(DEFAULT_SLEEP)? },
            Action::HttpGet { path, .. } => Handler::HttpGet { path: path.known().map_or("/", String::as_str) },
            Action::TcpSocket { .. } => Handler::TcpSocket,
            Action::Exec { command } => {
                words = command.iter().map(|word| word.known().map(String::as_str)).collect::<Option<_>>()?;
                Handler::Exec { command: &words }
            }
            Action::Grpc { .. } => return None,
        };
        self.evaluate_in(container, &handler)
    }

    /// A container's preStop command without a mistake in how it is written, and what that would do.
    pub(in crate::cluster) fn meant_hook(
        &self,
        container: ContainerRef<'_>,
        mistake: &Ineffective,
    ) -> Option<(Vec<String>, Hook)> {
        let meant = hook::as_meant(&self.hook_words(container), mistake)?;
        let words: Vec<&str> = meant.iter().map(String::as_str).collect();
        let hook = self.evaluate_in(container, &Handler::Exec { command: &words })?;
        Some((meant, hook))
    }

    fn evaluate_in(&self, container: ContainerRef<'_>, handler: &Handler<'_>) -> Option<Hook> {
        let variables = LazyCell::new(|| self.variables(container));
        let files = LazyCell::new(|| self.mounted_files(container));
        let variable = |name: &str| match variables.get(name) {
            Some(value) => value.as_deref().map_or(Variable::Opaque, Variable::Literal),
            None if container.container.env_from || self.may_be_set_by_flux(container, name) => Variable::Opaque,
            None => Variable::Unset,
        };
        // In a pod that shares its processes, the server may be another container's, which is told at the same time.
        let shares = self.template_of(container.workload)?.spec.share_process_namespace.or(false) != Some(false);
        let around = Surroundings {
            variable: &variable,
            helper: &|stopped| match stopped.strip_prefix(':').and_then(|port| port.parse().ok()) {
                Some(port) => self.is_port_of_helper(container, port),
                None => is_helper(container.container, stopped),
            },
            outlives: &|signal| outlives(container.container, signal),
            server: &|process| !shares && is_server(container.container, process),
            file: &|path| if path.contains('/') { file_at(&files, path) } else { None },
        };
        Some(hook::evaluate_in(handler, &around))
    }
}

impl Grace {
    /// What the kubelet works with.
    pub fn duration(&self) -> Duration {
        Duration::from_secs(self.seconds.unsigned_abs())
    }
}

impl<'c> ContainerRef<'c> {
    /// What its preStop hook does, as written.
    pub fn pre_stop(&self) -> Option<&'c Action> {
        let hook = self.container.lifecycle.as_ref()?.pre_stop.as_ref()?;
        hook.action.as_ref().map(|action| &action.value)
    }

    /// The command of the preStop hook, if it runs one.
    pub fn exec_hook_place(&self) -> Option<Span> {
        matches!(self.pre_stop(), Some(Action::Exec { .. })).then(|| self.hook_place())?
    }

    /// The handler of the preStop hook as a whole, with its name.
    pub fn handler_place(&self) -> Option<Span> {
        Some(self.lifecycle.as_ref()?.pre_stop.as_ref()?.action.as_ref()?.place())
    }

    /// What a hook that does nothing leads to, at the end of a message. A native sidecar has to wait for the regular
    /// containers before it gets SIGTERM, whatever its hook does.
    pub fn without_delay(&self) -> &'static str {
        if self.native { "" } else { ", and SIGTERM follows without a delay" }
    }

    /// The part of the preStop hook that says what it does: the command, the seconds, or the handler as a whole.
    pub fn hook_place(&self) -> Option<Span> {
        let hook = self.lifecycle.as_ref()?.pre_stop.as_ref()?;
        let Some(action) = &hook.action else { return Some(hook.block.place()) };
        Some(match &action.value {
            Action::Exec { command } => command.place(),
            Action::Sleep { seconds } => seconds.place().unwrap_or_else(|| action.place()),
            Action::HttpGet { .. } | Action::TcpSocket { .. } | Action::Grpc { .. } => action.place(),
        })
    }
}

fn seconds(duration: Duration) -> f64 {
    duration.as_secs_f64()
}

fn stop_note(left: f64) -> String {
    format!("the process gets {left} s")
}
