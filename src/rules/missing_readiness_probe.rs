use crate::cluster::{Cluster, ContainerRef, Exposure};
use crate::finding::{Finding, Severity};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    let needs_none = |container: ContainerRef<'_>| {
        container.readiness.is_some()
            || container.gets_probe()
            || container.only_waits()
            || cluster.is_written_by_program(container.workload)
    };
    for (container, exposure) in cluster.exposed_containers().chain(cluster.exposed_sidecars()) {
        if needs_none(container)
            || exposure.service.is_udp()
            || cluster.waits_for_balancer(container)
            || cluster.is_behind_sidecar(container, exposure.service)
            || cluster.shares_missing_probe(container, exposure.service)
        {
            continue;
        }
        let service = exposure.service.title();
        let has_hook = container.lifecycle.as_ref().is_some_and(|lifecycle| lifecycle.post_start.is_some());
        let when = if has_hook { "once its postStart hook has ended" } else { "the moment its process starts" };
        let (harm, severity) = match &container.startup {
            Some(_) => (
                format!(
                    "from its startup probe's success on, whatever happens, so {service} sends it requests even when it cannot answer"
                ),
                Some(Severity::Info),
            ),
            None if exposure.service.publishes_not_ready().is_none()
                && let Some((other, seconds)) = cluster.holds_back(container) =>
            {
                (
                    format!(
                        "the moment its process starts, so {service} sends it requests as soon as `{}` is Ready, {seconds} s or more after its start, even when it cannot answer",
                        other.name()
                    ),
                    Some(Severity::Info),
                )
            }
            None => (
                format!("{when}, so {service} sends it requests that it cannot answer yet"),
                // Where the old pod is gone before, nobody answers until the new one does, with a probe or without.
                (cluster.answers_at_once(container)
                    || cluster.only_looks_on(container)
                    || cluster.is_held_otherwise(container)
                    || cluster.is_away_at_updates(container.workload)
                    || finds_peers(container, &exposure))
                .then_some(Severity::Info),
            ),
        };
        let mut finding = finding(cluster, container, &exposure, &harm)
            .because(exposure.service.object.title(), "clients reach it here");
        finding.severity = severity;
        finding.help = finding.help.map(|help| minding_members(cluster, container, &exposure, help));
        out.push(finding);
    }
    for (container, exposure) in cluster.perhaps_exposed_containers() {
        if needs_none(container) || container.startup.is_some() || exposure.service.is_udp() {
            continue;
        }
        let service = exposure.service.title();
        let harm = format!("the moment its process starts, and may be the one that {service} sends requests to");
        out.push(
            finding(cluster, container, &exposure, &harm)
                .because(exposure.service.object.title(), "no container declares its port")
                .severity(Severity::Info),
        );
    }
}

/// Help, with what keeps a probe from hiding the members of a group, or the containers of a pod, from one another.
fn minding_members(cluster: &Cluster, container: ContainerRef<'_>, exposure: &Exposure<'_>, help: String) -> String {
    const PUBLISH: &str = "`publishNotReadyAddresses: true`";
    const AT_ONCE: &str = "; if it only answers with a majority, a cold start then needs `podManagementPolicy: Parallel`, which takes `kubectl delete --cascade=orphan` before the next apply";
    let help = if finds_peers(container, exposure) {
        format!(
            "set {PUBLISH} on the Service, by which its members find one another; then {help}; clients need a second Service without it"
        )
    } else if let Some(voters) = cluster.hides_unready_voters(container) {
        format!(
            "{}, by which it finds its voters, would hide them until they are Ready: name them by a headless one with {PUBLISH}; then {help}",
            voters.title()
        )
    } else if let Some((other, service)) = cluster.asked_by_service(container) {
        format!(
            "if it reaches `{}` by {}, let it use `localhost`, or it waits for its own pod to be Ready; then {help}",
            other.name(),
            service.title()
        )
    } else if let Some(peers) = cluster.hides_unready_peers(container.workload) {
        format!("{help}; one that waits for other members needs {PUBLISH} on {}", peers.title())
    } else if exposure.service.publishes_not_ready().is_some() {
        format!("{help}; an update then waits for it, but a Service with {PUBLISH} does not")
    } else {
        help
    };
    help + if cluster.starts_voters_in_turn(container.workload) { AT_ONCE } else { "" }
}

/// Whether the Service is also the one by which the members of a group find one another, and only those that are Ready: one
/// that waits for the others would wait for ever.
fn finds_peers(container: ContainerRef<'_>, exposure: &Exposure<'_>) -> bool {
    let service = exposure.service;
    container.workload.is_stateful() && service.names_only_ready()
}

fn finding(cluster: &Cluster, container: ContainerRef<'_>, exposure: &Exposure<'_>, harm: &str) -> Finding {
    Finding::at(container.title(), format!("container `{}` is Ready {harm}", container.name()))
        .label("no readinessProbe")
        .help(cluster.readiness_advice(container, exposure.service))
        .about(container.subject())
}
