//! Probes and hooks.

use crate::model::decode::Fields;
use crate::model::fields::{
    ACTIONS, EXEC, GRPC, HANDLER, HTTP_GET, HTTP_HEADER, LIFECYCLE, Mapping, PROBE, SLEEP, TCP_SOCKET,
};
use crate::model::{Action, Actions, ContainerPort, Field, Hook, Lifecycle, PortRef, Probe, Spanned};
use crate::yaml::Value;

fn lifecycle(fields: &Fields<'_, '_>, ports: &[ContainerPort]) -> Lifecycle {
    // A placeholder may stand for any hook.
    let unknown = || (fields.at().node.value() != Value::Mapping).then(|| hook(fields, ports));
    Lifecycle {
        block: fields.place(),
        pre_stop: fields.written("preStop", &HANDLER).map(|fields| hook(&fields, ports)).or_else(unknown),
        post_start: fields.written("postStart", &HANDLER).map(|fields| hook(&fields, ports)),
        stop_signal: fields.text("stopSignal"),
    }
}

/// The lifecycle of a container with these ports.
pub(super) fn lifecycle_of(container: &Fields<'_, '_>, ports: &[ContainerPort]) -> Option<Lifecycle> {
    container.written("lifecycle", &LIFECYCLE).map(|fields| lifecycle(&fields, ports))
}

fn hook(fields: &Fields<'_, '_>, ports: &[ContainerPort]) -> Hook {
    Hook { block: fields.place(), action: action(fields, ports), actions: actions(fields, &HANDLER) }
}

/// One of the probes of a container with these ports.
pub(super) fn probe_of(container: &Fields<'_, '_>, name: &str, ports: &[ContainerPort]) -> Option<Probe> {
    let fields = container.written(name, &PROBE)?;
    Some(Probe {
        block: fields.place(),
        action: action(&fields, ports),
        actions: actions(&fields, &PROBE),
        initial_delay: fields.int("initialDelaySeconds"),
        period: fields.int("periodSeconds"),
        timeout: fields.int("timeoutSeconds"),
        failure_threshold: fields.int("failureThreshold"),
        success_threshold: fields.int("successThreshold"),
        grace_period: fields.int("terminationGracePeriodSeconds"),
    })
}

/// How many actions are written.
fn actions(fields: &Fields<'_, '_>, names: &Mapping) -> Actions {
    let at = fields.at();
    if at.node.value() != Value::Mapping || fields.entries().any(|entry| !names.knows(entry.key)) {
        return Actions::Unknown;
    }
    let mut written =
        fields.entries().filter(|entry| ACTIONS.contains(&entry.key) && entry.value.value() != Value::Null);
    match (written.next(), written.next()) {
        (None, _) => Actions::None,
        (Some(_), None) => Actions::One,
        (Some(_), Some(second)) => Actions::Several(second.key_span),
    }
}

/// The first action that is written and understood.
fn action(fields: &Fields<'_, '_>, ports: &[ContainerPort]) -> Option<Spanned<Action>> {
    let exec = fields.fields("exec", &EXEC).and_then(|fields| {
        let command = fields.words("command")?;
        Some(fields.place().map(|()| Action::Exec { command }))
    });
    let http_get = fields.fields("httpGet", &HTTP_GET).map(|fields| {
        fields.place().map(|()| Action::HttpGet {
            port: port(&fields, ports),
            path: fields.text("path"),
            scheme: fields.text("scheme"),
            host: fields.text("host"),
            headers: fields
                .each("httpHeaders", &HTTP_HEADER)
                .iter()
                .map(|header| (header.text("name"), header.text("value")))
                .collect(),
        })
    });
    let tcp_socket = fields
        .fields("tcpSocket", &TCP_SOCKET)
        .map(|fields| fields.place().map(|()| Action::TcpSocket { port: port(&fields, ports) }));
    let grpc = fields.fields("grpc", &GRPC).map(|fields| {
        fields.place().map(|()| Action::Grpc { port: fields.int("port"), service: fields.text("service") })
    });
    let sleep = fields
        .fields("sleep", &SLEEP)
        .map(|fields| fields.place().map(|()| Action::Sleep { seconds: fields.int("seconds") }));
    exec.or(http_get).or(tcp_socket).or(grpc).or(sleep)
}

/// `HTTP` may be a placeholder, but not where the container has a port `http`.
fn port(fields: &Fields<'_, '_>, ports: &[ContainerPort]) -> Field<PortRef> {
    let is_declared = |text: &str| {
        let named = |port: &ContainerPort| port.name.known().is_some_and(|name| name.eq_ignore_ascii_case(text));
        ports.iter().any(|port| port.port.known().is_some() && named(port))
    };
    match fields.get("port").map(|at| (at, at.node.value())) {
        Some((at, Value::Str(text))) if is_declared(text) => Field::Set(at.spanned(PortRef::Name(text.to_owned()))),
        _ => fields.port("port"),
    }
}

/// Whether a string that was read is this one.
pub(super) fn is(field: &Field<String>, text: &str) -> bool {
    field.known().is_some_and(|known| known == text)
}
