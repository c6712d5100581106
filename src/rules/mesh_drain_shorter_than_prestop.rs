use crate::cluster::{Cluster, Mesh, whole_seconds};
use crate::finding::{Finding, Severity};
use crate::words::seconds;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for (workload, drain) in cluster.workloads().flat_map(|it| cluster.proxy_drains(it).map(move |drain| (it, drain))) {
        let slowest = cluster.slowest_to_stop(workload);
        let outlasts = cluster.grace_of(workload).filter(|grace| cluster.outlasts(&drain, *grace));
        let mesh = drain.mesh.name();
        let proxy = if drain.mesh == Mesh::Dapr { "sidecar" } else { "proxy" };
        let before = drain.until.map_or_else(String::new, |version| format!("before version {version}, "));
        let (message, help) = match (outlasts, slowest) {
            // `stop-time-exceeds-grace-period` counts both of its times.
            (Some(_), _) if drain.mesh == Mesh::Dapr && cluster.stop_time_of_dapr(workload).is_some() => continue,
            (Some(grace), _) => {
                // The hooks of a pod run at the same time, so the longest one counts.
                let longest = slowest.map_or(drain.serves, |(_, delay)| delay.max(drain.serves));
                let enough = whole_seconds(longest).saturating_add(cluster.thresholds().recommended_drain);
                let message = format!(
                    "{mesh}'s {proxy} waits {} before it stops, but the grace period ends after {} s: it is killed with its connections",
                    seconds(drain.serves),
                    grace.seconds
                );
                (message, format!("set `terminationGracePeriodSeconds` to {enough} or more"))
            }
            (None, Some((container, delay))) if drain.serves < delay => {
                let does = if drain.serves.is_zero() {
                    "refuses new requests at once".to_owned()
                } else {
                    format!("is gone {} after the pod's deletion", seconds(drain.serves))
                };
                let unread = if drain.misplaced {
                    format!(": the annotations of {} do not reach its pods", workload.title())
                } else {
                    String::new()
                };
                let message = format!(
                    "{before}{mesh}'s {proxy} {does}, while container `{}` goes on for {}{unread}",
                    container.name(),
                    seconds(delay)
                );
                let longer = cluster.drain_advice(workload, drain.mesh, whole_seconds(delay));
                let native = if drain.mesh == Mesh::Dapr { "" } else { ", or let the proxy be a native sidecar" };
                (message, format!("{longer}{native}"))
            }
            _ => continue,
        };
        let label = if drain.misplaced {
            "has no effect here".to_owned()
        } else if drain.written.is_some() {
            seconds(drain.serves)
        } else {
            format!("{} by default", seconds(drain.serves))
        };
        let mut finding = Finding::at(drain.place, message).label(label).help(help).about(workload.subject());
        if let Some((container, delay)) = slowest {
            let does = if cluster.has_hook(container) { "delays SIGTERM by" } else { "is told to serve on for" };
            let because = format!("container `{}` {does} {}", container.name(), seconds(delay));
            finding = finding
                .because(container.hook_place().unwrap_or_else(|| container.title()), because)
                .about(container.subject());
            finding.timeline = cluster.timeline(container).filter(|_| outlasts.is_none());
        }
        // What a version of Dapr does is known; the others depend on how they were installed.
        let is_certain = drain.mesh == Mesh::Dapr || drain.is_regular || drain.misplaced && drain.until.is_none();
        if drain.written.is_none() && !is_certain {
            finding = finding.severity(Severity::Info);
        }
        out.push(finding);
    }
}
