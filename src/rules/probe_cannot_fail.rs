use crate::cluster::{Cluster, Idle, ProbeOf};
use crate::finding::{Finding, Severity};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers().filter(|container| container.workload.is_long_running()) {
        for (of, probe) in container.judging_probes() {
            let Some((command, idle)) = probe.idle_command() else { continue };
            let name = container.name();
            // A check that hangs with the program still runs into the probe's timeout.
            let (when, label) = match idle {
                Idle::EndsWell => ("it hangs", "always succeeds"),
                Idle::Piped => ("its check fails", "only the end of a pipe counts"),
                Idle::FindsItself => ("it hangs", "the search finds its own command"),
            };
            let (message, severity) = match of {
                ProbeOf::Readiness if cluster.is_exposed(container) && container.container.startup.is_some() => (
                    format!(
                        "container `{name}` gets requests in any state once it has started: `{command}` cannot fail"
                    ),
                    Severity::Info,
                ),
                ProbeOf::Readiness if cluster.is_exposed(container) => (
                    format!("container `{name}` gets requests as soon as it runs: `{command}` cannot fail"),
                    Severity::Warning,
                ),
                ProbeOf::Readiness => continue,
                ProbeOf::Liveness => (
                    format!("container `{name}` is not restarted when {when}: `{command}` cannot fail"),
                    Severity::Info,
                ),
            };
            let place = probe.action.as_ref().map_or_else(|| probe.block.place(), crate::model::Spanned::place);
            let or = if matches!(of, ProbeOf::Readiness) { "" } else { ", or remove the probe" };
            out.push(
                Finding::at(place, message)
                    .label(label)
                    .help(format!("ask the program itself, as its clients do{or}"))
                    .severity(severity)
                    .about(container.subject()),
            );
        }
    }
}
