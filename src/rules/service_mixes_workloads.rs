use crate::cluster::{Cluster, Strangeness, WorkloadRef, after_saving};
use crate::finding::{Finding, Severity};
use crate::model::{PortRef, Selector};
use crate::repair::Repair;
use crate::words::{IN_TWO_STEPS, OWN_VALUE};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for service in cluster.services() {
        let (Some(stranger), Some(selector)) = (cluster.stranger_of(service), service.selector.as_ref()) else {
            continue;
        };
        let (title, other, rightful) = (service.title(), stranger.workload.title(), stranger.rightful.title());
        let is_rival =
            stranger.why == Strangeness::Job && cluster.is_rival(stranger.workload, stranger.rightful, service);
        let finding = match (stranger.why, &stranger.target) {
            _ if is_rival => Finding::at(
                selector.place(),
                format!("{title} also sends the traffic of {rightful} to {other}, which runs another program"),
            ),
            (Strangeness::Job, _) => {
                let work = if stranger.workload.is_job() { "has other work to do and ends" } else { "is its worker" };
                let message = format!("{title} also sends the traffic of {rightful} to {other}, which {work}");
                Finding::at(selector.place(), message)
            }
            (Strangeness::NoPort, PortRef::Number(port)) => Finding::at(
                selector.place(),
                format!("{title} also sends the traffic of {rightful} to {other}, which does not declare port {port}"),
            ),
            // Pods without the name get none of the port's traffic.
            (Strangeness::NoPort, PortRef::Name(name)) => Finding::at(
                selector.place(),
                format!("{title} selects {other} beside {rightful}, but it has no port `{name}` and gets no traffic"),
            )
            .severity(Severity::Info),
        };
        let finding = match cluster.label_against(service, &stranger) {
            // DNS hands out the addresses of all pods, whatever their ports are called.
            _ if service.is_headless() && cluster.answers_another_port(service, &stranger) => {
                finding.help(format!("give {other} a Service of its own for its clients, then let this one select {rightful} alone"))
            }
            _ if cluster.answers_another_port(service, &stranger) => finding.help(format!(
                "give the ports of the pods names, and write these as `targetPort`: each then leads to its own pods{IN_TWO_STEPS}"
            )),
            Some((key, value)) if !is_rival && cluster.may_answer(&stranger) => finding.help(format!(
                "unless {other} answers the same requests, add `{key}: {value}` to the selector"
            )),
            Some((key, value)) => {
                let add = format!("add `{key}: {value}` to the selector");
                // Clients may count on what the other program answers.
                let block = selector.labels.block.as_ref().filter(|_| !is_rival);
                let repair = block.map(|block| Repair::risky(add.as_str()).set(block.span, &[key], value));
                finding.help(format!("{add}, which only the right pods have")).repair(repair)
            }
            None if let Some((key, value)) = cluster.role_against(service, &stranger).filter(|_| stranger.workload.is_job()) => {
                finding.help(format!("add `{key}: {value}` to the selector, once the pods of {rightful} run with that label"))
            }
            // With another label, a policy may keep a Job from its database.
            None if stranger.workload.is_job() && !cluster.has_network_policies() => finding.help(format!(
                "give the pods of {other}{} {OWN_VALUE} in a label that the Service selects, such as {}; a NetworkPolicy may have to admit it{}",
                if cluster.workloads_of_service(service).filter(WorkloadRef::is_job).nth(1).is_some() { ", and of the other jobs behind the Service," } else { "" },
                own_label(selector, stranger.workload.object.name()),
                if cluster.is_unchangeable(stranger.workload.subject()) { ", and a Job that exists cannot be changed" } else { "" }
            )),
            None => {
                let pods = [stranger.workload, stranger.rightful].map(|workload| cluster.template_of(workload));
                let is_taken = pods.iter().flatten().any(|pod| pod.labels.get(COMPONENT).is_some());
                let such = if is_taken { String::new() } else { format!(", such as `{COMPONENT}`") };
                let has_more = cluster.workloads_of_service(service).filter(WorkloadRef::is_long_running).nth(2).is_some();
                let more = if has_more { ", and of all others that are to answer," } else { "" };
                let step = format!(
                    "give the pods of {rightful}{more} a label of their own{such}, and add it to this selector alone{IN_TWO_STEPS}"
                );
                finding.help(if cluster.store_in_pod(stranger.rightful).is_some() { after_saving(&step) } else { step })
            }
        };
        out.push(
            finding
                .label("selects both")
                .because(stranger.port.place.place(), "the port")
                .because(
                    stranger.workload.object.title(),
                    if stranger.why == Strangeness::Job { "it has the port, too" } else { "it does not have the port" },
                )
                .because(stranger.rightful.object.title(), "this one is meant")
                .about(service.subject()),
        );
    }
}

const COMPONENT: &str = "app.kubernetes.io/component";

/// The first label that a selector asks for, with another value.
fn own_label(selector: &Selector, name: &str) -> String {
    let first = selector.labels.entries.first();
    let key = first.map_or("app.kubernetes.io/name", |label| label.key.as_str());
    let is_taken = first.and_then(|label| label.value.known()).is_some_and(|value| value == name);
    if is_taken { format!("`{key}: {name}-job`") } else { format!("`{key}: {name}`") }
}
