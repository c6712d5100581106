//! What probes come to: how long they wait, and whether two of them ask the same.

use std::sync::LazyLock;
use std::time::Duration;

use serde::Deserialize;

use crate::cluster::platform::data::{self, QUICK_STARTERS, holds};
use crate::cluster::platform::image::stands_aside;
use crate::cluster::{Cluster, ContainerRef};
use crate::hook::{self, Handler, Variable};
use crate::model::{Action, ContainerPort, Field, PortRef, Probe};

/// Source: kubernetes `pkg/apis/core/v1/defaults.go`, `SetDefaults_Probe`: for 0 as well.
const DEFAULT_PERIOD: i64 = 10;
const DEFAULT_FAILURES: i64 = 3;
/// How paths end at which a server says no more than that it is there.
const TRIVIAL: &[&str] =
    &["", "ping", "pong", "live", "livez", "liveness", "alive", "up", "heartbeat", "index.html", "favicon.ico"];
/// The pages of Prometheus, Thanos and their kin, which answer the first one while they load.
/// Source: <https://prometheus.io/docs/prometheus/latest/management_api/>
const EARLY_AND_LATE: (&str, &str) = ("/-/healthy", "/-/ready");
/// Headers that say who asks, often `x-liveness-probe`, and not what.
const ASKERS: [&str; 2] = ["Cookie", "User-Agent"];

/// Name and value.
type Header = (Field<String>, Field<String>);

/// A row of `data/other-protocols.yaml`, where its fields are explained.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::cluster) struct Protocol {
    pub name: String,
    pub port: Option<i64>,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

pub(in crate::cluster) static OTHER_PROTOCOLS: LazyLock<Vec<Protocol>> =
    LazyLock::new(|| data::rows(include_str!("../../../data/other-protocols.yaml")));

/// Whether a port is called after a protocol that is not HTTP, and does not carry it.
pub(in crate::cluster) fn is_other_protocol(name: &str) -> bool {
    let name = name.strip_prefix("tcp-").unwrap_or(name);
    OTHER_PROTOCOLS.iter().any(|row| row.port.is_some() && row.name == name)
}

impl Cluster<'_> {
    /// Whether a container answers some milliseconds after its start, so that hardly a request comes too early.
    pub fn answers_at_once(&self, container: ContainerRef<'_>) -> bool {
        self.starts_at_once(container) && self.unprobed_behind(container).is_none()
    }

    pub(super) fn starts_at_once(&self, container: ContainerRef<'_>) -> bool {
        let is_quick = |name: &str| holds(&QUICK_STARTERS, name);
        let program = || self.process_of(container).and_then(|process| process.entry.command.first());
        program().is_some_and(|program| is_quick(program.rsplit('/').next().unwrap_or(program)))
            || self.is_upon(container, is_quick)
    }

    /// Whether a container collects metrics or logs beside one that clients reach: a probe of it would take that one away.
    pub fn only_looks_on(&self, container: ContainerRef<'_>) -> bool {
        let looks_on = |container: ContainerRef<'_>| container.container.image_name().is_some_and(stands_aside);
        looks_on(container)
            && self.application_behind(container).is_none()
            && self.containers(container.workload).any(|other| !looks_on(other) && self.is_exposed(other))
    }

    /// Whether something else than its own probe keeps requests from a container before it answers: its `postStart` hook
    /// sleeps or waits for it in a loop, a sibling's probe or Dapr asks its port, or its pod waits for a load balancer's check.
    pub fn is_held_otherwise(&self, container: ContainerRef<'_>) -> bool {
        let asks_it = |probe: &Probe| match probe.action.as_ref().map(|action| &action.value) {
            Some(Action::HttpGet { port, .. } | Action::TcpSocket { port }) => container
                .ports
                .iter()
                .filter_map(|it| it.port.known())
                .any(|own| port.known() == Some(&PortRef::Number(*own))),
            _ => false,
        };
        let is_asked = || {
            self.containers(container.workload).filter_map(|it| it.container.readiness.as_ref()).any(|it| asks_it(it))
        };
        container.is_held_by_hook()
            || is_asked()
            || self.is_awaited_by_dapr(container)
            || self.direct_target(container).is_some_and(|target| {
                self.has_readiness_gate(container.workload)
                    || target.aws && self.gets_readiness_gate(container.workload)
            })
    }

    /// Whether Dapr's sidecar, which has a probe, is not Ready before a container listens.
    /// Source: <https://docs.dapr.io/operations/resiliency/health-checks/sidecar-health>
    fn is_awaited_by_dapr(&self, container: ContainerRef<'_>) -> bool {
        let said = |key: &str| self.template_of(container.workload)?.annotations.value(key);
        let port = said("dapr.io/app-port").and_then(|port| port.parse::<i64>().ok());
        let is_its = |own: &ContainerPort| own.port.known() == port.as_ref();
        said("dapr.io/enabled") == Some("true") && port.is_some() && container.ports.iter().all(is_its)
    }

    /// The container beside another one whose probes keep their pod from being Ready for so long that the other one has
    /// started, too; not where that one's own probe is told to wait longer.
    pub fn holds_back<'c>(&'c self, container: ContainerRef<'c>) -> Option<(ContainerRef<'c>, i64)> {
        /// From how many seconds on most programs listen.
        const ENOUGH: i64 = 10;
        let own = container.liveness.as_deref().map_or(Some(0), Probe::starts_after)?;
        let others = self.containers(container.workload).filter(|other| other.index != container.index);
        let held = others.filter_map(|other| {
            let probes = [other.container.readiness.as_deref(), other.container.startup.as_deref()];
            Some((other, probes.into_iter().flatten().filter_map(Probe::succeeds_after).max()?))
        });
        // Two programs of one image start alike: a server and its sentinel.
        let is_alike = |other: &ContainerRef<'_>| other.image().is_some() && other.image() == container.image();
        let enough = |(other, seconds): &(ContainerRef<'_>, i64)| {
            *seconds >= own.max(ENOUGH) || is_alike(other) && *seconds >= ENOUGH / 2
        };
        held.filter(enough).max_by_key(|(_, seconds)| *seconds)
    }
}

impl Probe {
    /// Whether another probe asks for the same page, and for more by a query: `/health` and `/health?ready=1`; for the
    /// page by which a server that listens from its start says that it has loaded; or for another service of gRPC.
    pub fn asks_less_than(&self, other: &Self) -> bool {
        if let [Some(Action::Grpc { service: own, .. }), Some(Action::Grpc { service: theirs, .. })] =
            [self, other].map(|probe| probe.action.as_ref().map(|action| &action.value))
        {
            return !same(own, theirs, "");
        }
        let path = |probe: &Self| match &probe.action.as_ref()?.value {
            Action::HttpGet { path, .. } => path.known().cloned(),
            _ => None,
        };
        path(self).zip(path(other)).is_some_and(|(own, other)| {
            other.split_once('?').is_some_and(|(page, _)| page == own) || (&*own, &*other) == EARLY_AND_LATE
        })
    }

    /// How long it waits after the container's start; `None` when that is only known later.
    pub fn starts_after(&self) -> Option<i64> {
        self.initial_delay.or(0)
    }

    /// How long after the container's start it has succeeded at the earliest; `None` when that is only known later.
    pub fn succeeds_after(&self) -> Option<i64> {
        let more = self.success_threshold.or(1)?.max(1) - 1;
        Some(self.starts_after()?.saturating_add(self.seconds_between()?.saturating_mul(more)))
    }

    /// For how long it has to fail until it has failed; `None` when that is only known later.
    pub fn fails_after(&self) -> Option<i64> {
        Some(self.seconds_between()?.saturating_mul(self.failures()?))
    }

    fn failures(&self) -> Option<i64> {
        Some(nonzero(self.failure_threshold.or(0)?, DEFAULT_FAILURES))
    }

    /// Whether it runs a command, which may ask anything.
    pub fn runs_a_command(&self) -> bool {
        matches!(self.action.as_ref().map(|action| &action.value), Some(Action::Exec { .. }))
    }

    /// Whether it runs a command that asks nobody, and only looks at files and processes: `cat /tmp/alive`, `pgrep app`.
    pub fn asks_no_server(&self) -> bool {
        let Some(Action::Exec { command }) = self.action.as_ref().map(|action| &action.value) else { return false };
        let words: Option<Vec<&str>> = command.iter().map(|word| word.known().map(String::as_str)).collect();
        // To ask takes time, however short.
        let takes_none = |words: &[&str]| {
            let command = hook::evaluate(&Handler::Exec { command: words }, &|_| Variable::Opaque);
            command.duration.upper == Some(Duration::ZERO)
        };
        words.is_none_or(|words| takes_none(&words))
    }

    /// The time between two attempts; `None` when that is only known later.
    pub fn seconds_between(&self) -> Option<i64> {
        Some(nonzero(self.period.or(0)?, DEFAULT_PERIOD))
    }

    /// The time between two attempts at a server that is too busy to answer: the next one begins when this one has timed out.
    /// `None` when that is only known later.
    ///
    /// Source: kubernetes `pkg/kubelet/prober/worker.go`, `run`.
    pub fn seconds_between_unanswered(&self) -> Option<i64> {
        Some(self.seconds_between()?.max(self.timeout.or(0)?))
    }

    /// Whether it takes a server no work to answer, by the last word of the path: `/`, `/v1/ping`, `/livez`.
    pub fn asks_for_little(&self) -> bool {
        let Some(Action::HttpGet { path, .. }) = self.action.as_ref().map(|action| &action.value) else { return false };
        let path = if path.is_absent() { Some("/") } else { path.known().map(String::as_str) };
        path.is_some_and(|path| {
            let path = path.split('?').next().unwrap_or("").trim_end_matches('/');
            TRIVIAL.contains(&path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase().as_str())
        })
    }

    /// For how long such a server has to be busy until it has failed; `None` when that is only known later.
    pub fn fails_unanswered_after(&self) -> Option<i64> {
        Some(self.seconds_between_unanswered()?.saturating_mul(self.failures()?))
    }

    /// How long after its start a container that answers nothing has failed it; `None` when that is only known later.
    pub fn gives_up_after(&self) -> Option<i64> {
        self.gives_up_behind(0)
    }

    /// The same where a `postStart` hook takes some seconds.
    pub fn gives_up_behind(&self, hook: i64) -> Option<i64> {
        Some(self.starts_after()?.max(hook).saturating_add(self.fails_after()?))
    }
}

impl ContainerRef<'_> {
    /// Whether two of its probes certainly ask the same question.
    pub fn asks_the_same(&self, a: &Probe, b: &Probe) -> bool {
        a.action.as_ref().zip(b.action.as_ref()).is_some_and(|(a, b)| self.is_same_action(&a.value, &b.value))
    }

    /// Whether its preStop hook repeats the request of a probe, whose answer takes no time.
    pub fn has_probe_for_hook(&self) -> bool {
        let Some(hook @ Action::HttpGet { .. }) = self.pre_stop() else { return false };
        self.container.probes().filter_map(|probe| probe.action.as_ref()).any(|it| self.is_same_action(&it.value, hook))
    }

    fn is_same_action(&self, a: &Action, b: &Action) -> bool {
        match (a, b) {
            (Action::Exec { command: a }, Action::Exec { command: b }) => {
                a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| a.known().is_some() && a.known() == b.known())
            }
            (
                Action::HttpGet { port: a, path: path_a, scheme: scheme_a, host: host_a, headers: headers_a },
                Action::HttpGet { port: b, path: path_b, scheme: scheme_b, host: host_b, headers: headers_b },
            ) => {
                self.is_one_port(a, b)
                    && same(path_a, path_b, "/")
                    && same(scheme_a, scheme_b, "HTTP")
                    && same(host_a, host_b, "")
                    && same_headers(headers_a, headers_b)
            }
            (Action::TcpSocket { port: a }, Action::TcpSocket { port: b }) => self.is_one_port(a, b),
            (Action::Grpc { port: a, service: service_a }, Action::Grpc { port: b, service: service_b }) => {
                a.known().is_some() && a.known() == b.known() && same(service_a, service_b, "")
            }
            _ => false,
        }
    }

    fn is_one_port(&self, a: &Field<PortRef>, b: &Field<PortRef>) -> bool {
        let same_name = a.known().is_some() && a.known() == b.known();
        let number = |port: &Field<PortRef>| port.known().and_then(|port| self.number_of(port));
        same_name || number(a).is_some() && number(a) == number(b)
    }

    /// The number of a port that is asked for by that, or by the name that it has here.
    pub(in crate::cluster) fn number_of(&self, port: &PortRef) -> Option<i64> {
        match port {
            PortRef::Number(number) => Some(*number),
            PortRef::Name(name) => {
                self.ports.iter().find(|port| port.name.known() == Some(name))?.port.known().copied()
            }
        }
    }
}

/// Whether two texts are the same, `default` where nothing is written.
fn same(a: &Field<String>, b: &Field<String>, default: &str) -> bool {
    let text = |field| match field {
        &Field::Absent => Some(default.to_owned()),
        field => field.known().cloned(),
    };
    text(a).is_some() && text(a) == text(b)
}

fn same_headers(a: &[Header], b: &[Header]) -> bool {
    let names_asker = |header: &&Header| {
        header.0.known().is_some_and(|name| ASKERS.iter().any(|asker| name.eq_ignore_ascii_case(asker)))
    };
    let [a, b] = [a, b].map(|headers| headers.iter().filter(|header| !names_asker(header)));
    a.clone().count() == b.clone().count() && a.zip(b).all(|(a, b)| same(&a.0, &b.0, "") && same(&a.1, &b.1, ""))
}

fn nonzero(value: i64, default: i64) -> i64 {
    if value == 0 { default } else { value }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::platform::data::written_rows;
    use crate::model::Spanned;
    use crate::source::{SourceId, Span};

    fn set<T>(value: T) -> Field<T> {
        let span = Span::new(SourceId(0), 0, 0);
        Field::Set(Spanned { value, span, key: span })
    }

    #[test]
    fn every_protocol_is_read() {
        let text = include_str!("../../../data/other-protocols.yaml");
        assert_eq!(OTHER_PROTOCOLS.len(), written_rows(text));
    }

    fn probe(initial_delay: Field<i64>, period: Field<i64>, failure_threshold: Field<i64>) -> Probe {
        let span = Span::new(SourceId(0), 0, 0);
        Probe {
            block: Spanned { value: (), span, key: span },
            action: None,
            actions: crate::model::Actions::None,
            initial_delay,
            period,
            timeout: Field::Absent,
            failure_threshold,
            success_threshold: Field::Absent,
            grace_period: Field::Absent,
        }
    }

    #[test]
    fn what_is_left_out_is_the_api_servers_default() {
        let plain = probe(Field::Absent, Field::Absent, Field::Absent);
        assert_eq!((plain.starts_after(), plain.fails_after(), plain.gives_up_after()), (Some(0), Some(30), Some(30)));
        let zero = probe(set(0), set(0), set(0));
        assert_eq!(zero.gives_up_after(), Some(30));
        let written = probe(set(5), set(2), set(10));
        assert_eq!((written.fails_after(), written.gives_up_after()), (Some(20), Some(25)));
    }

    #[test]
    fn a_placeholder_silences_the_arithmetic() {
        let span = Span::new(SourceId(0), 0, 0);
        let unknown = || Field::Unknown(Spanned { value: (), span, key: span });
        assert_eq!(probe(Field::Absent, unknown(), set(3)).fails_after(), None);
        assert_eq!(probe(unknown(), set(1), set(3)).gives_up_after(), None);
        assert_eq!(probe(unknown(), set(1), set(3)).fails_after(), Some(3));
    }
}
