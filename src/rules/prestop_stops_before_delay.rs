use std::time::Duration;

use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::hook::AfterStop;
use crate::model::Action;
use crate::words::seconds;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers() {
        let Some(hook) = cluster.hook_of(container).filter(|hook| hook.ineffective.is_none()) else { continue };
        let Some(stop) = hook.stops.as_ref().filter(|_| hook.delay.upper == Some(Duration::ZERO)) else { continue };
        // It serves on after this signal as it would after the kubelet's.
        if matches!(stop.signal, Some("TERM" | "INT" | "USR1")) && cluster.delays_itself(container) {
            continue;
        }
        // Where nothing else answers, a delay only moves the gap.
        if cluster.stands_alone(container.workload) {
            continue;
        }
        let exposed = cluster.is_exposed(container);
        let listens = !container.ports.is_empty() || container.probes().next().is_some();
        let delays_late = matches!(stop.then, AfterStop::Delays(delay) if delay >= Duration::from_secs(1));
        // Without a Service, only an order that cannot be meant is worth a word, and a server whose Service is elsewhere.
        let may_serve = exposed || delays_late && listens || cluster.may_be_exposed(container);
        if !may_serve {
            continue;
        }
        let after = match stop.then {
            AfterStop::Delays(delay) => format!(" and only then waits {}", seconds(delay)),
            AfterStop::Ends | AfterStop::WaitsForExit | AfterStop::Unknown => String::new(),
        };
        let is_doubtful = cluster.may_stop_helper(container, stop);
        let (what, provided) = if is_doubtful { ("a process", "if that is the server, ") } else { ("the server", "") };
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!(
                "the hook of container `{}` stops {what} at once (`{}`){after}: {provided}requests that still arrive are refused",
                container.name(),
                stop.command
            ),
        )
        .label(format!("stops {what} first"))
        // The wait behind the stop stays: without it SIGTERM would cut the graceful stop short.
        .help(cluster.delay_advice(container))
        .about(container.subject());
        if cluster.serves_as_member(container) && !delays_late {
            // Its clients look for another member, and it has to leave its group in order.
            finding = finding.severity(Severity::Info);
        } else if !delays_late && cluster.fixed_replicas(container.workload) == Some(1) {
            // Without the hook it would stop as early, and nothing says that its owner minds.
            finding = finding.severity(Severity::Warning);
        } else if !exposed || is_doubtful || matches!(container.pre_stop(), Some(Action::HttpGet { .. })) {
            // What a path or a process does is only known by its name.
            finding = finding.severity(Severity::Warning);
        }
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}
