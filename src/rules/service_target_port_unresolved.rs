use crate::cluster::{Cluster, is_quoted_number, unquoted};
use crate::finding::{Finding, Severity};
use crate::model::{ContainerPort, ServicePort};
use crate::repair::Repair;
use crate::source::Span;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for service in cluster.services() {
        let lost: Vec<_> = cluster.unresolved_ports(service).collect();
        let works = |port: &ServicePort| lost.iter().all(|(lost, _)| !std::ptr::eq(*lost, port));
        let serves_clients = service.traffic_ports().any(works);
        for &(port, name) in &lost {
            let Some(workload) = cluster.workloads_of_service(service).next() else { continue };
            let protocol = port.protocol.known().map_or("TCP", String::as_str);
            let place = port.target.place().unwrap_or(port.place.span);
            let candidates = cluster.named_ports(workload, protocol);
            let other = cluster.port_of_other_protocol(workload, name);
            // A client-side apply tells ports by their numbers alone.
            let first =
                service.ports.iter().find(|it| it.port.known().is_some() && it.port.known() == port.port.known());
            let is_second = first.is_some_and(|first| !std::ptr::eq(first, port));
            let (title, pods) = (service.title(), workload.title());
            let number = port.port.known().map_or_else(String::new, |number| format!("port {number} of "));
            let finding = if is_quoted_number(name) {
                Finding::at(
                    place,
                    format!("the API server rejects {title}: \"{name}\" is a port's name without a letter"),
                )
                .label("text, not a number")
                .help(format!("write `targetPort: {name}` without quotes"))
                .repair(port.target.value_place().and_then(|value| unquoted("targetPort", value, name)))
            } else if let Some(other) = other {
                let spoken = other.protocol.known().map_or("TCP", String::as_str);
                let is_same_number = |port: &ContainerPort| {
                    port.port.known() == other.port.known() && port.protocol.known().is_some_and(|it| it == protocol)
                };
                let by_number = other.port.known().filter(|_| {
                    cluster.containers(workload).any(|container| container.ports.iter().any(is_same_number))
                });
                Finding::at(
                    place,
                    format!(
                        "{number}{title} leads nowhere: port `{name}` of {pods} is for {spoken}, not for {protocol}"
                    ),
                )
                .label(format!("no {protocol} port `{name}`"))
                .help(match by_number {
                    Some(number) => {
                        format!("write `targetPort: {number}`, which the container has for {protocol}, too")
                    }
                    None if is_second => {
                        format!("if it listens for {protocol}, write the port's number here; else remove the port")
                    }
                    None if service.ports.len() > 1 => {
                        format!("if it listens for {protocol}, write the port's number here; else `protocol: {spoken}`")
                    }
                    None => {
                        format!("write `protocol: {spoken}` here, or `protocol: {protocol}` at the container's port")
                    }
                })
            } else if let Some(init) = cluster.init_with_port(workload, name) {
                let init = init.name();
                Finding::at(
                    place,
                    format!(
                        "{number}{title} leads nowhere: port `{name}` of {pods} is that of init container `{init}`, which has to end before the others start"
                    ),
                )
                .label("nobody listens there")
                .help(format!("write `restartPolicy: Always` in `{init}`, so that it runs beside the others"))
            } else {
                // Something may put a proxy for the login into the pod, and the fix would lead around that.
                let guards = name.contains("auth") || name.contains("proxy");
                // A port without a name is as likely to be the one.
                let has_nameless = cluster.has_nameless_port(workload, protocol);
                let candidates = if has_nameless && candidates.len() == 1 { &[] } else { candidates.as_slice() };
                let is_unfit = candidates.iter().all(|it| cluster.is_for_something_else(service, name, it));
                Finding::at(
                    place,
                    format!(
                        "{number}{title} leads nowhere: no container of {pods} has a {protocol} port named `{name}`"
                    ),
                )
                .label(format!("no port `{name}`"))
                .help(help(
                    name,
                    candidates,
                    is_unfit,
                    service.ports.len() == 1,
                    cluster.containers(workload).all(|one| one.ports.is_empty()),
                ))
                .repair(
                    port.target
                        .value_place()
                        .filter(|_| !is_unfit && !guards)
                        .and_then(|value| repair(value, candidates)),
                )
            };
            let mut finding = match other.as_ref().or(candidates.first()) {
                Some(candidate) => {
                    finding.because(candidate.name.place().unwrap_or(candidate.span), format!("a port of {pods}"))
                }
                None => finding.because(workload.object.title(), "the pods that it selects"),
            };
            // DNS still hands out the pods' addresses; and where all is switched off, or no metrics are collected, nobody asks.
            let is_off = || {
                let mut pods = cluster.workloads_of_service(service);
                pods.all(|workload| cluster.replicas_of(workload).lowest == Some(0))
            };
            if !is_quoted_number(name) && (service.is_headless() || is_off() || cluster.has_unread_metrics(service)) {
                finding = finding.severity(Severity::Info).repair(None);
            }
            if !is_quoted_number(name) && port.is_for_insiders() && serves_clients {
                finding = finding.severity(Severity::Info);
            }
            if !is_quoted_number(name) && cluster.is_left_over(service, port) {
                finding =
                    finding.severity(Severity::Info).help("remove the port: all routes ask for others").repair(None);
            }
            if !is_quoted_number(name) && cluster.is_before_workers(service) {
                finding = finding.severity(Severity::Info).help("remove the Service, unless its workers listen");
            }
            if !is_quoted_number(name) && is_second {
                let how = "; apply that on the server side, or kubectl changes the other port of this number";
                finding.help.iter_mut().for_each(|help| help.push_str(how));
                finding.repair = None;
            }
            out.push(finding.about(service.subject()));
        }
    }
}

fn repair(value: Span, candidates: &[&ContainerPort]) -> Option<Repair> {
    let [only] = candidates else { return None };
    let only = only.name.known()?;
    Some(Repair::risky(format!("write `targetPort: {only}`")).set(value, &[], only.as_str()))
}

fn help(name: &str, candidates: &[&ContainerPort], is_unfit: bool, is_only: bool, declares_none: bool) -> String {
    // The API server takes none without a port.
    let removal = if is_only { "remove the Service" } else { "remove this one from the Service" };
    match candidates {
        [] if declares_none => {
            format!(
                "write the number that the container listens on, or declare it there under `ports` with `name: {name}`"
            )
        }
        [] => format!("add `name: {name}` to the container's port, or write its number here"),
        [only] => {
            let only = only.name.known().map_or("", String::as_str);
            if is_unfit {
                return format!("give the container a port `{name}`, or {removal}: `{only}` is for something else");
            }
            format!("write `targetPort: {only}`, or the port's number")
        }
        _ if is_unfit => {
            format!("give the container a port `{name}`, or {removal}: its named ones are for something else")
        }
        _ => "write the name or the number of one of the ports".to_owned(),
    }
}
