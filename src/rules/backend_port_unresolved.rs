use crate::cluster::{Cluster, LostPort};
use crate::finding::Finding;
use crate::model::PortRef;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for lost in cluster.lost_ports() {
        let LostPort { route, service, port, meant, lacks, is_heard } = &lost;
        let (asked, title) = (asked(&port.value), service.title());
        let tls = if lost.lacks_tls() { "; if that expects TLS, the controller has to speak it" } else { "" };
        let is_apart = cluster.is_port_apart(&lost);
        let own = cluster.unrouted_eponym(&lost);
        let finding = Finding::at(
            port.place(),
            format!("clients of {} get errors in place of {title}, which has no port {asked}", route.title()),
        )
        .label(format!("no port {asked}"))
        .help(match (meant.and_then(|meant| meant.port.known()), lacks) {
            _ if let Some(own) = own => {
                format!("name {}, which has that port and no route; or, if {title} is meant, one of its ports", own.title())
            }
            _ if *is_heard => {
                let is_unnamed = service.ports.iter().any(|port| port.name.is_absent());
                let names = if is_unnamed { "; of several ports each needs a `name`" } else { "" };
                format!("give {title} the port {asked}, too: its pods declare that one, and none that it leads to{names}")
            }
            _ if let Some(name) = lost.taken_name() => {
                format!("give {title} a port {asked}, or remove this backend: another one asks for `{name}`")
            }
            (Some(number), _) if let Some(protocol) = lost.unexpected_protocol() => {
                format!("give {title} the port {asked} for {protocol}; or ask for port {number}, if that one speaks it")
            }
            (Some(number), _) if is_apart => format!(
                "its pods have both: ask for port {number} if that one is meant, or else give {title} the port {asked}, too"
            ),
            (Some(number), _) if route.object.api_version.value == "networking.k8s.io/v1" && matches!(port.value, PortRef::Name(_)) => {
                format!("ask for port {number}, the one that {title} has for its pods: `port: {{number: {number}}}`{tls}")
            }
            (Some(number), _) => format!("ask for port {number}, the one that {title} has for its pods{tls}"),
            (None, Some(protocol)) if service.is_external() => format!(
                "name a new ClusterIP Service with the port {asked} and `protocol: {protocol}`, and a `targetPort` where its pods listen: {title} would open it to the outside"
            ),
            (None, Some(protocol)) => format!(
                "add the port {asked} with `protocol: {protocol}` to {title}, and a `targetPort` where its pods listen"
            ),
            (None, None) => match lost.other_protocol() {
                Some(name) => {
                    format!("give {title} a port for HTTP, or name another Service: `{name}` is for something else")
                }
                None => format!("ask for one of the ports of {title}"),
            },
        })
        .repair(repair(&lost).filter(|_| !is_apart && own.is_none()))
        .because(service.ports.first().map_or_else(|| service.object.title(), |port| port.place.span), "what it has");
        out.push(finding.about(route.subject()));
    }
    out.extend(cluster.lost_pod_ports().map(|lost| of_openshift(&lost)));
}

/// No fix: whether the port speaks what the Route's `tls` has the router speak is not known.
fn of_openshift(LostPort { route, service, port, meant, .. }: &LostPort<'_>) -> Finding {
    let (asked, title) = (asked(&port.value), service.title());
    let lacks = match port.value {
        PortRef::Number(_) => format!("leads to no port {asked} of its pods"),
        PortRef::Name(_) => format!("has no port {asked}"),
    };
    let target = meant.and_then(|meant| match (meant.name.known(), meant.target_port()) {
        (Some(name), _) => Some(name.clone()),
        (None, Some(PortRef::Number(number))) => Some(number.to_string()),
        (None, _) => None,
    });
    let what = format!("a Route asks for the name of a port of {title}, or for the number on the pods");
    Finding::at(port.place(), format!("clients of {} get errors in place of {title}, which {lacks}", route.title()))
        .label(format!("no port {asked}"))
        .help(match target {
            Some(target) => format!("write `targetPort: {target}`, if that is the port that is meant: {what}"),
            None => format!("name the port that is meant, or add it to the Service: {what}"),
        })
        .because(service.ports.first().map_or_else(|| service.object.title(), |port| port.place.span), "what it has")
        .about(route.subject())
}

fn asked(port: &PortRef) -> String {
    match port {
        PortRef::Number(number) => number.to_string(),
        PortRef::Name(name) => format!("named `{name}`"),
    }
}

/// The port in the same terms: a number for a number, and a name for a name.
fn repair(lost: &LostPort<'_>) -> Option<Repair> {
    let may_differ = lost.lacks_tls() || lost.unexpected_protocol().is_some();
    let meant = lost.meant.filter(|_| !lost.is_heard && !may_differ && lost.taken_name().is_none())?;
    Some(match &lost.port.value {
        PortRef::Number(_) => {
            let number = *meant.port.known()?;
            Repair::risky(format!("ask for port {number}")).set(lost.port.span, &[], number)
        }
        PortRef::Name(_) => {
            let name = meant.name.known()?;
            Repair::risky(format!("ask for port `{name}`")).set(lost.port.span, &[], name.as_str())
        }
    })
}
