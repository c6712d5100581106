//! Containers of a pod that are told to stop while another one of the pod still waits, in its hook or by itself.

use std::time::Duration;

use super::own_delay::{own_delays, stays_only_in_use};
use crate::cluster::platform::image::{is_console, is_gateway_proxy, is_sidecar, only_follows, serves_others, watches};
use crate::cluster::platform::workers::{is_called_a_worker, only_fetches};
use crate::cluster::relations::exposure::probes;
use crate::cluster::{Cluster, ContainerRef, Feature, WorkloadRef, whole_seconds};
use crate::hook::{Entrypoint, Pid1, StopAction};
use crate::model::{ContainerPort, PortRef};

/// A container that stops before another one of its pod.
#[derive(Copy, Clone)]
pub struct EarlySibling<'c> {
    /// The one that gets SIGTERM earlier.
    pub container: ContainerRef<'c>,
    /// The one that still waits.
    pub waiting: ContainerRef<'c>,
    /// How long it waits.
    pub delay: Duration,
    /// How long the other one stays, by its hook and its own flags.
    pub stays: Duration,
    /// Whether it is known to be one that others need, and may be made a native sidecar.
    pub may_be_native: bool,
}

impl Cluster<'_> {
    /// Containers that get SIGTERM before another one of their pod does, and that may be needed until then: known proxies,
    /// caches and upstreams, tunnels, mounters, and whatever listens on a port. Not those that clients reach themselves. All
    /// regular containers are stopped at once, each after its own hook.
    /// Source: kubernetes `pkg/kubelet/kuberuntime/kuberuntime_container.go`, `killContainersWithSyncResult`.
    pub fn early_siblings(&self) -> impl Iterator<Item = EarlySibling<'_>> {
        let workloads =
            self.workloads().filter(|workload| workload.is_long_running() && !workload.is_drained_by_proxy());
        workloads.flat_map(move |workload| {
            let waiting = self.longest_waiting(workload);
            self.containers(workload).filter_map(move |container| {
                let (waiting, delay) = waiting?;
                let stays = self.leaves_before(container, delay)?;
                let may_be_native = serves_others(container.container)
                    && !self.has_hook(container)
                    // It needs its server, which would start after it and stop before it.
                    && !container.is_sentinel()
                    && !self.starts_with_sibling(container)
                    && self.has(Feature::NativeSidecars);
                Some(EarlySibling { container, waiting, delay, stays, may_be_native })
            })
        })
    }

    /// Whether a container's startup probe may ask another one, which would not start before a native sidecar has.
    fn starts_with_sibling(&self, container: ContainerRef<'_>) -> bool {
        let others = self.containers(container.workload).filter(|it| it.index != container.index);
        let mut ports = others.flat_map(|it| &it.container.ports).filter_map(|port| port.port.known());
        container.startup.is_some() && ports.any(|port| probes(container, &PortRef::Number(*port)))
    }

    /// How long a container stays that others may need for longer. A hook without any effect is a matter of its own.
    fn leaves_before(&self, container: ContainerRef<'_>, delay: Duration) -> Option<Duration> {
        let waits = match self.hook_of(container) {
            Some(hook) => hook.delay.upper.filter(|_| hook.ineffective.is_none())?,
            None if self.has_hook(container) => return None,
            None => Duration::ZERO,
        };
        let checked = |one| Some(Duration::from_secs(self.slowest_node_check(one)?.1.seconds?.unsigned_abs()));
        let end_for = |one| self.requests_end(one).max(checked(one).unwrap_or_default());
        let end = || self.containers(container.workload).map(end_for).max();
        if !waits.is_zero() && end().is_some_and(|end| waits >= end) {
            return None;
        }
        let stays = waits.saturating_add(self.stays_for(container)?);
        (stays < delay && self.serves_siblings(container)).then_some(stays)
    }

    /// Whether the others of its pod may need a container that clients do not reach themselves.
    pub(in crate::cluster) fn serves_siblings(&self, container: ContainerRef<'_>) -> bool {
        let is_helper = serves_others(container.container) && !self.only_renders_secrets(container);
        let is_asked = || container.ports.iter().any(is_for_work) || self.is_upstream(container);
        let needed = is_helper || !self.is_aside(container) && (is_asked() || self.lends_to_siblings(container));
        // Such a container only has settings for the one that Istio injects, and which the mesh's rule is about.
        let is_injected = is_gateway_proxy(container.container) && container.container.image() == Some("auto");
        needed && !is_injected && !self.has_own_work(container)
    }

    /// Whether nobody waits for a container: it watches, shows, or takes its work from a queue.
    fn is_aside(&self, container: ContainerRef<'_>) -> bool {
        // What is called as its workload is what the pod is there for.
        let only_watches = watches(container.container) && container.name() != container.workload.object.name();
        // Its port is for probes.
        let is_worker = || {
            let is_alone = |entry: &Entrypoint| entry.shell.is_none() || entry.pid1 == Pid1::Exec;
            let is_probed =
                |port: &ContainerPort| port.port.known().is_some_and(|it| probes(container, &PortRef::Number(*it)));
            self.process_of(container).is_some_and(|it| is_alone(it.entry) && it.fetches())
                || is_called_a_worker(container.name())
                    && container.ports.iter().all(is_probed)
                    && !self.is_upstream(container)
                    && !self.may_be_called_within(container)
        };
        is_sidecar(container.container) || only_watches || is_worker() || is_console(container.container)
    }

    /// Whether a container is there for clients, chores or a queue.
    fn has_own_work(&self, container: ContainerRef<'_>) -> bool {
        self.is_exposed(container) || self.does_chores_beside(container) || only_fetches(container)
    }

    /// The siblings that stop at once, and of which nothing tells whether a container that clients reach needs them: a
    /// server need not declare its port.
    pub(in crate::cluster) fn doubtful_siblings<'c>(
        &'c self,
        container: ContainerRef<'c>,
    ) -> impl Iterator<Item = ContainerRef<'c>> {
        self.containers(container.workload).filter(move |&sibling| {
            sibling.index != container.index
                && sibling.ports.is_empty()
                && self.is_exposed(container)
                && !self.has_hook(sibling)
                && self.stays_for(sibling) == Some(Duration::ZERO)
                && !serves_others(sibling.container)
                && !self.serves_siblings(sibling)
                && !self.is_aside(sibling)
                && !self.has_own_work(sibling)
                && !sibling.only_waits()
                && !self.is_behind_shell(sibling)
        })
    }

    /// Whether another container of its pod is told the number of one of its ports, or may be, by settings that are not in
    /// sight. One with the same image runs another part of the same program, which takes its work from a queue.
    fn may_be_called_within(&self, container: ContainerRef<'_>) -> bool {
        let has_port =
            |word: &str| container.ports.iter().any(|it| it.port.known().is_some_and(|it| word.parse() == Ok(*it)));
        let mut others = self.containers(container.workload).filter(|other| other.index != container.index);
        others.any(|other| {
            (other.env_from || !other.mounts.is_empty()) && other.repository() != container.repository()
                || self.texts_of(other).iter().flat_map(|it| it.1.split(|c: char| !c.is_ascii_digit())).any(has_port)
        })
    }

    /// Whether the settings of a Vault agent let it write files, and answer nobody.
    /// Source: <https://developer.hashicorp.com/vault/docs/agent-and-proxy/agent>
    fn only_renders_secrets(&self, container: ContainerRef<'_>) -> bool {
        let says = |word: &str| self.texts_of(container).iter().any(|(_, text)| text.contains(word));
        container.image_name() == Some("vault") && says("auto_auth") && !says("listener")
    }

    /// The siblings that a container may need, and that would stop before it if it waited for so long, or too soon
    /// after it.
    pub(in crate::cluster) fn gone_before<'c>(
        &'c self,
        container: ContainerRef<'c>,
        delay: Duration,
    ) -> impl Iterator<Item = ContainerRef<'c>> {
        let siblings = self.containers(container.workload).filter(move |sibling| sibling.index != container.index);
        siblings.filter(move |&sibling| {
            if self.hook_of(sibling).is_some_and(|hook| hook.ineffective.is_some()) {
                return self.serves_siblings(sibling);
            }
            let due = delay.max(self.due_by_flags(sibling, container, delay).unwrap_or_default());
            self.lead_over(sibling, container).is_none() && self.leaves_before(sibling, due).is_some()
        })
    }

    /// For how long a sibling without a hook has to stay, whose flags let it outlast a container so far.
    fn due_by_flags(
        &self,
        sibling: ContainerRef<'_>,
        container: ContainerRef<'_>,
        delay: Duration,
    ) -> Option<Duration> {
        let stays = self.stays_for(sibling).filter(|_| !self.has_hook(sibling) && self.is_exposed(container))?;
        if stays_only_in_use(sibling) {
            return Some(Duration::MAX);
        }
        let lead = stays.saturating_sub(self.serves_for(container).unwrap_or_default());
        (!lead.is_zero())
            .then(|| Duration::from_secs(keeping_lead(whole_seconds(delay), whole_seconds(lead)).unsigned_abs()))
    }

    /// Whether the hook of a sibling that a container may need stops it before a delay is over, however long it goes on.
    pub(in crate::cluster) fn has_sibling_stopped_before(&self, container: ContainerRef<'_>, delay: i64) -> bool {
        self.containers(container.workload).filter(|sibling| sibling.index != container.index).any(|sibling| {
            self.hook_of(sibling).is_some_and(|hook| hook.stops.is_some() && whole_seconds(hook.delay.lower) < delay)
                && self.serves_siblings(sibling)
        })
    }

    /// The siblings that outlast a container so far and would hardly do so if it waited for so long, each with the delay by
    /// which it still does.
    pub(in crate::cluster) fn caught_up<'c>(
        &'c self,
        container: ContainerRef<'c>,
        delay: i64,
    ) -> impl Iterator<Item = (ContainerRef<'c>, i64)> {
        self.containers(container.workload).filter_map(move |sibling| {
            let due = keeping_lead(delay, self.lead_over(sibling, container)?);
            (self.serves_for(sibling).map(whole_seconds)? < due).then_some((sibling, due))
        })
    }

    /// Whether a sidecar of a workload waits longer than a container, in order to stop after it.
    #[cfg(feature = "cli")]
    pub(crate) fn has_late_sidecar(&self, workload: WorkloadRef<'_>) -> bool {
        self.containers(workload).any(|one| self.containers(workload).any(|other| self.lead_over(other, one).is_some()))
    }

    /// By how many seconds the hook of a sibling waits longer than a container that needs it, or whose logs it ships.
    fn lead_over(&self, sibling: ContainerRef<'_>, container: ContainerRef<'_>) -> Option<i64> {
        let waits = self.serves_for(sibling).filter(|_| self.has_hook(sibling))?;
        let lead = whole_seconds(waits.saturating_sub(self.serves_for(container).unwrap_or_default()));
        let follows = || self.serves_siblings(sibling) || only_follows(sibling.container) && !self.is_exposed(sibling);
        (lead > 0 && self.is_exposed(container) && follows()).then_some(lead)
    }

    /// A proxy that would end with such a delay, and the program that is told to finish its work behind that.
    pub(in crate::cluster) fn missed_while_finishing<'c>(
        &'c self,
        container: ContainerRef<'c>,
        delay: Duration,
    ) -> Option<(ContainerRef<'c>, &'static str)> {
        let proxy = self.gone_before(container, delay).find(|it| only_follows(it.container))?;
        Some((proxy, self.stop_time(container).filter(|_| self.may_use(Feature::NativeSidecars))?.program))
    }

    /// Native sidecars of long-running pods whose hook stops them, with the time after which it does. The hooks of native
    /// sidecars do not wait for their turn; only their stop signals do. Kubernetes before 1.29 has no native sidecars.
    /// Source: kubernetes `pkg/kubelet/kuberuntime/kuberuntime_container.go`, `killContainer`: `executePreStopHook` comes
    /// before `ordering.waitForTurn`.
    pub fn sidecars_stopping_early(&self) -> impl Iterator<Item = (ContainerRef<'_>, &StopAction, Duration)> {
        let workloads = self.workloads().filter(WorkloadRef::is_long_running);
        let sidecars = workloads.flat_map(|workload| self.native_sidecars(workload));
        let known = self.has(Feature::NativeSidecars);
        sidecars.filter(move |_| known).filter_map(|sidecar| {
            let hook = self.hook_of(sidecar).filter(|hook| hook.ineffective.is_none())?;
            let stop = hook.stops.as_ref()?;
            // A loop in front of the stop may be one that waits for the other containers.
            let after = hook.delay.upper?;
            (!self.have_had_their_time(sidecar.workload, hook.delay.lower)).then_some((sidecar, stop, after))
        })
    }

    /// Whether the regular containers of a pod have had the time to stop, behind their hooks, some time after its deletion.
    fn have_had_their_time(&self, workload: WorkloadRef<'_>, time: Duration) -> bool {
        /// What a sidecar keeps of the grace period for its own stop.
        const LAST_SECONDS: i64 = 10;
        let is_late =
            self.grace_of(workload).is_some_and(|it| it.seconds.saturating_sub(LAST_SECONDS) <= whole_seconds(time));
        is_late
            && self.containers(workload).all(|container| {
                let hook = self.hook_of(container).and_then(|hook| hook.duration.upper);
                let takes = if self.has_hook(container) { hook } else { Some(Duration::ZERO) };
                takes.is_some_and(|takes| self.grace_after(container, whole_seconds(takes)) <= whole_seconds(time))
            })
    }

    fn longest_waiting<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<(ContainerRef<'c>, Duration)> {
        self.containers(workload).nth(1)?;
        // These wait in order to be the last.
        let takes_requests = |it: &ContainerRef<'_>| self.is_exposed(*it) || !only_follows(it.container);
        let delays = self.containers(workload).filter(takes_requests).filter_map(|container| {
            Some((container, self.serves_for(container).filter(|delay| *delay >= Duration::from_secs(1))?))
        });
        delays.max_by_key(|(container, delay)| (*delay, std::cmp::Reverse(container.index)))
    }

    /// For how long a container serves on after its pod's deletion at least: by its hook, or without one by its flags and
    /// variables.
    pub(in crate::cluster) fn serves_for(&self, container: ContainerRef<'_>) -> Option<Duration> {
        let delay = match self.hook_of(container) {
            Some(hook) => hook.ineffective.is_none().then_some(hook.delay.lower),
            None if self.has_hook(container) => None,
            None => own_delays(container).map(|(time, _)| time).max().filter(|_| self.is_exposed(container)),
        };
        // One that never ends is a matter of its own.
        delay.filter(|delay| !delay.is_zero() && *delay < Duration::MAX)
    }

    /// How long the process itself stays after the stop signal, by its flags or its variables; `None` when they do not say for how long.
    pub fn stays_for(&self, container: ContainerRef<'_>) -> Option<Duration> {
        if is_gateway_proxy(container.container) {
            // What the pod's annotations say about it is another rule's business.
            let waits = container.env.iter().any(|entry| entry.name == "EXIT_ON_ZERO_ACTIVE_CONNECTIONS");
            return self.usual_istio_drain().filter(|_| !waits && self.proxy_drain(container.workload).is_none());
        }
        match own_delays(container).map(|(time, _)| time).max() {
            Some(time) => Some(time),
            None => (!self.delays_itself(container)).then_some(Duration::ZERO),
        }
    }
}

/// For how long something has to stay beside a delay, that has been there for some seconds longer so far.
pub(in crate::cluster) fn keeping_lead(delay: i64, lead: i64) -> i64 {
    /// How much of a lead is kept, for the requests that are open when the container is told to stop.
    const LEAD: i64 = 15;
    delay.saturating_add(lead.clamp(0, LEAD))
}

/// Whether other containers or clients may send their work to a port: it is not one for metrics, health or debugging.
pub(in crate::cluster) fn is_for_work(port: &ContainerPort) -> bool {
    let aside =
        ["metric", "prom", "health", "probe", "live", "ready", "debug", "admin", "pprof", "jmx", "stat", "actuator"];
    let number = port.port.known().copied();
    !port.name.known().is_some_and(|name| aside.iter().any(|word| name.contains(word)))
        && !number.is_some_and(|number| number == 9090 || (9100..=9200).contains(&number))
}
