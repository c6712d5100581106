use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::model::Action;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers().filter(|container| container.workload.is_long_running()) {
        if !matches!(container.pre_stop(), Some(Action::HttpGet { .. })) || cluster.hook_of(container).is_none() {
            continue;
        }
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!(
                "the hook of container `{}` ends as soon as the server answers, with any status: it delays SIGTERM only if the answer takes its time",
                container.name()
            ),
        )
        .label("no delay of its own")
        .help("let the endpoint answer after 10 s, or sleep instead; there is no timeout but the grace period")
        .about(container.subject());
        // Probes give up on an answer that takes its time.
        let is_missed = cluster.is_exposed(container) && !cluster.delays_itself(container);
        if let Some(probe) = container.probe_like_hook().filter(|_| is_missed) {
            finding.message = format!(
                "the hook of container `{}` asks what a probe asks, and ends with the answer: SIGTERM follows without a delay, while requests still come",
                container.name()
            );
            finding = finding
                .because(probe, "the same request")
                .help(cluster.delay_in_place_of_hook(container))
                .severity(Severity::Warning);
        }
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}
