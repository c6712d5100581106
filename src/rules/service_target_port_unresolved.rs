use crate::cluster::{Cluster, Of, WorkloadRef, is_quoted_number, port_name_mistake, unquoted};
use crate::finding::{Finding, Severity};
use crate::model::{ContainerPort, Service, ServicePort, typing_mistakes};
use crate::repair::Repair;
use crate::source::Span;

/// A port of a Service, and the name that it looks for in vain.
struct Lost<'c> {
    service: Of<'c, Service>,
    workload: WorkloadRef<'c>,
    port: &'c ServicePort,
    name: &'c str,
    protocol: &'c str,
}

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for service in cluster.services() {
        let all: Vec<_> = cluster.unresolved_ports(service).collect();
        let works = |port: &ServicePort| all.iter().all(|(lost, _)| !std::ptr::eq(*lost, port));
        let serves_clients = service.traffic_ports().any(works);
        for &(port, name) in &all {
            let Some(workload) = cluster.workloads_of_service(service).next() else { continue };
            let protocol = port.protocol.known().map_or("TCP", String::as_str);
            let lost = Lost { service, workload, port, name, protocol };
            let candidates = cluster.named_ports(workload, protocol);
            let other = cluster.port_of_other_protocol(workload, name);
            let finding = if is_quoted_number(name) {
                lost.quoted()
            } else if let Some(mistake) = port_name_mistake(name) {
                let Finding { help, repair, .. } = lost.absent(cluster, &candidates);
                let help = help
                    .filter(|_| repair.is_some())
                    .unwrap_or_else(|| "write the number of the container's port".to_owned());
                lost.refused(mistake).label("no name that a port can have").help(help).repair(repair)
            } else {
                let finding = match (other, cluster.init_with_port(workload, name)) {
                    _ if let Some(own) = cluster.unserved_eponym(service, port) => lost.of_other_pods(own),
                    (Some(other), _) => lost.of_other_protocol(cluster, other),
                    (None, Some(init)) => lost.of_init(init.name()),
                    (None, None) => lost.absent(cluster, &candidates),
                };
                lost.weighed(cluster, finding, serves_clients)
            };
            // The help is for that one: the only named one may lie behind it.
            let nameless = cluster.nameless_port(workload, protocol).filter(|_| candidates.len() == 1);
            let finding = match other.or(nameless).or(candidates.first().copied()) {
                Some(it) => {
                    finding.because(it.name.place().unwrap_or(it.span), format!("a port of {}", workload.title()))
                }
                None => finding.because(workload.object.title(), "the pods that it selects"),
            };
            out.push(finding.about(service.subject()));
        }
    }
}

impl Lost<'_> {
    fn place(&self) -> Span {
        self.port.target.place().unwrap_or(self.port.place.span)
    }

    /// Whether an earlier port has its number: a client-side apply tells ports by that alone.
    fn is_second(&self) -> bool {
        let number = self.port.port.known();
        let first = self.service.ports.iter().find(|it| number.is_some() && it.port.known() == number);
        first.is_some_and(|first| !std::ptr::eq(first, self.port))
    }

    fn leads_nowhere(&self, why: &str) -> Finding {
        let number =
            self.port.port.known().map_or_else(|| "a port of ".to_owned(), |number| format!("port {number} of "));
        Finding::at(self.place(), format!("{number}{} leads nowhere: {why}", self.service.title()))
    }

    fn refused(&self, mistake: &str) -> Finding {
        let (name, title) = (self.name, self.service.title());
        Finding::at(self.place(), format!("the API server rejects {title}: \"{name}\" is a port's name {mistake}"))
    }

    fn quoted(&self) -> Finding {
        let name = self.name;
        self.refused("without a letter")
            .label("text, not a number")
            .help(format!("write `targetPort: {name}` without quotes"))
            .repair(self.port.target.value_place().and_then(|value| unquoted("targetPort", value, name)))
    }

    fn of_other_protocol(&self, cluster: &Cluster, other: &ContainerPort) -> Finding {
        let Self { service, workload, name, protocol, .. } = *self;
        let spoken = other.protocol.known().map_or("TCP", String::as_str);
        let is_same_number = |port: &ContainerPort| {
            port.port.known() == other.port.known() && port.protocol.known().is_some_and(|it| it == protocol)
        };
        let has_both = cluster.containers(workload).any(|container| container.ports.iter().any(is_same_number));
        let by_number = format!("if it listens for {protocol}, write the port's number here");
        self.leads_nowhere(&format!("port `{name}` of {} is for {spoken}, not for {protocol}", workload.title()))
            .label(format!("no {protocol} port `{name}`"))
            .help(match other.port.known().filter(|_| has_both) {
                Some(number) => format!("write `targetPort: {number}`, which the container has for {protocol}, too"),
                None if self.is_second() => format!("{by_number}; else remove the port"),
                None if service.ports.len() > 1 => format!("{by_number}; else `protocol: {spoken}`"),
                None => format!("write `protocol: {spoken}` here, or `protocol: {protocol}` at the container's port"),
            })
    }

    fn of_other_pods(&self, own: WorkloadRef<'_>) -> Finding {
        let (name, pods) = (self.name, self.workload.title());
        self.leads_nowhere(&format!(
            "it selects the pods of {pods}, which have no {} port named `{name}`",
            self.protocol
        ))
        .label(format!("no port `{name}`"))
        .help(format!("select the pods of {}, which it is called after, and which have that port", own.title()))
    }

    fn of_init(&self, init: &str) -> Finding {
        let (name, pods) = (self.name, self.workload.title());
        self.leads_nowhere(&format!(
            "port `{name}` of {pods} is that of init container `{init}`, which has to end before the others start"
        ))
        .label("nobody listens there")
        .help(format!("write `restartPolicy: Always` in `{init}`, so that it runs beside the others"))
    }

    fn absent(&self, cluster: &Cluster, candidates: &[&ContainerPort]) -> Finding {
        let Self { service, workload, port, name, protocol } = *self;
        // A port without a name is as likely to be the one.
        let is_open = candidates.len() == 1 && cluster.has_nameless_port(workload, protocol);
        let candidates = if is_open { &[] } else { candidates };
        let is_unfit = candidates.iter().all(|it| cluster.is_for_something_else(service, name, it));
        // The ports of those beside it may be for the pod alone.
        let portless = cluster.containers(workload).next().filter(|first| first.ports.is_empty());
        let portless = portless.or_else(|| cluster.portless_proxy(workload));
        let portless = portless.map(|first| match cluster.containers(workload).find(|it| !it.ports.is_empty()) {
            Some(_) => format!("the container that is meant, such as `{}`,", first.name()),
            None => "the container".to_owned(),
        });
        let has_its_number = |it: &&&ContainerPort| it.port.known().is_some_and(|it| Some(it) == port.port.known());
        let value = port.target.value_place().filter(|_| !is_unfit && !is_for_login(name) && portless.is_none());
        let finding = self
            .leads_nowhere(&format!("no container of {} has a {protocol} port named `{name}`", workload.title()))
            .label(format!("no port `{name}`"));
        if let ([only], [_]) = (candidates, service.ports.as_slice())
            && let Some(number) = cluster.listens_instead(workload, only).filter(|_| value.is_some())
        {
            return finding.help(format!("write `targetPort: {number}`, where `PORT` and a probe say that it listens"));
        }
        let mut fit = candidates.iter().filter(|it| !cluster.is_for_something_else(service, name, it));
        let has_choice = candidates.len() > 1 || candidates.iter().any(|it| cluster.may_listen_elsewhere(workload, it));
        let is_clear = has_choice && value.is_some() && !cluster.has_nameless_port(workload, protocol);
        if let (Some(only), None, true) = (fit.next().and_then(|it| it.name.known()), fit.next(), is_clear) {
            return finding.help(format!("write `targetPort: {only}` if that is meant, or else the port's number"));
        }
        if let ([only], Some(_)) = (candidates, value)
            && let Some(own) = only.name.known().filter(|own| cluster.would_open_console(service, name, own))
        {
            return finding.help(format!("write `targetPort: {own}` if clients from outside are to reach that one"));
        }
        finding
            .help(match candidates.iter().filter(has_its_number).find_map(|it| it.name.known()) {
                Some(own) if is_unfit && service.ports.len() == 1 && cluster.is_inside(service) => format!(
                    "write `targetPort: {own}`, if that port of the same number is meant; else give the container a port `{name}`"
                ),
                _ => help(name, candidates, is_unfit, service.ports.len() == 1, portless),
            })
            .repair(value.and_then(|value| repair(value, candidates)))
    }

    /// The finding as far as somebody misses the port.
    fn weighed(&self, cluster: &Cluster, mut finding: Finding, serves_clients: bool) -> Finding {
        let Self { service, port, .. } = *self;
        // DNS still hands out the pods' addresses; and where all is switched off, or no metrics are collected, nobody asks.
        let is_off = || cluster.workloads_of_service(service).all(|it| cluster.replicas_of(it).lowest == Some(0));
        if service.is_headless() || is_off() || cluster.has_unread_metrics(service) {
            finding = finding.severity(Severity::Info).repair(None);
        }
        if port.is_for_insiders() && serves_clients || cluster.is_spare_for_tls(service, port) {
            finding = finding.severity(Severity::Info);
        }
        if cluster.is_left_over(service, port) {
            finding = finding.severity(Severity::Info).help("remove the port: all routes ask for others").repair(None);
        }
        if cluster.is_before_workers(service) {
            finding = finding.severity(Severity::Info).help("remove the Service, unless its workers listen");
        }
        if self.is_second() {
            let how = "; apply that on the server side, or kubectl changes the other port of this number";
            finding.help.iter_mut().for_each(|help| help.push_str(how));
            finding.repair = None;
        }
        finding
    }
}

/// Something may put a proxy for the login into the pod, and another port would lead around that.
fn is_for_login(port: &str) -> bool {
    port.contains("auth") || port.contains("proxy")
}

fn repair(value: Span, candidates: &[&ContainerPort]) -> Option<Repair> {
    let [only] = candidates else { return None };
    let only = only.name.known()?;
    Some(Repair::risky(format!("write `targetPort: {only}`")).set(value, &[], only.as_str()))
}

fn help(name: &str, candidates: &[&ContainerPort], is_unfit: bool, is_only: bool, portless: Option<String>) -> String {
    // The API server takes none without a port.
    let removal = if is_only { "remove the Service" } else { "remove this one from the Service" };
    let is_alike = |own: &String| name.contains(own) || own.contains(name) || typing_mistakes(own, name) <= 1;
    let is_meant = candidates.iter().filter_map(|it| it.name.known()).any(is_alike) || is_for_login(name);
    if let Some(it) = portless.filter(|_| candidates.is_empty() || !is_unfit && !is_meant) {
        return format!("write the number that {it} listens on, or declare it there under `ports` with `name: {name}`");
    }
    match candidates {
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
