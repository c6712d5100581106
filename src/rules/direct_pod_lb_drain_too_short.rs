use std::time::Duration;

use crate::cluster::{Cluster, ContainerRef, DirectTarget};
use crate::finding::{Finding, Severity};
use crate::words::seconds;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for (container, _) in cluster.exposed_containers() {
        let Some(target) = cluster.direct_target(container) else { continue };
        let Some(delay) = cluster.longest_delay(container) else { continue };
        let least = cluster.direct_delay(&target);
        if delay >= Duration::from_secs(least.unsigned_abs()) {
            out.extend(too_long_deregistration(cluster, container, &target, delay));
            continue;
        }
        // On a node that goes sooner no delay is long enough, and a usual one helps in all other cases.
        if cluster.stands_alone(container.workload) || cluster.leave_spot(container.workload, least).is_some() {
            continue;
        }
        let (does, label) = if delay.is_zero() {
            ("gets SIGTERM at once".to_owned(), "no delay before SIGTERM".to_owned())
        } else {
            (format!("gets SIGTERM after {}", seconds(delay)), format!("delays by {}", seconds(delay)))
        };
        let advice = cluster.advice_with_proxy(container, cluster.longer_delay_advice(container, least), least);
        let why =
            if target.is_of_azure() { "and Microsoft advises 90 s" } else { "as the load balancer may take longer" };
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!(
                "container `{}` {does}, but the load balancer of {} `{}` may send requests straight to it for {least} s or longer",
                container.name(),
                target.object.kind.value,
                target.object.name()
            ),
        )
        .label(label)
        .because(target.place, "the load balancer's targets are the pods themselves")
        .help(format!("{advice}; more is safer, {why}"))
        .repair(cluster.lengthen_delay(container, least))
        .about(container.subject());
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}

/// The load balancer waits for connections longer than the pod lives.
fn too_long_deregistration(
    cluster: &Cluster,
    container: ContainerRef<'_>,
    target: &DirectTarget<'_>,
    delay: Duration,
) -> Option<Finding> {
    let waits = cluster.deregistration(target)?;
    let grace = cluster.grace_of(container.workload)?;
    let left = grace.duration().saturating_sub(delay);
    if Duration::from_secs(waits.seconds.unsigned_abs()) <= left {
        return None;
    }
    let mut finding = Finding::at(
        waits.place,
        format!(
            "the load balancer gives connections {} s to end, but container `{}` is killed {} after its delay",
            waits.seconds,
            container.name(),
            seconds(left)
        ),
    )
    .label(format!("{} s", waits.seconds))
    .help(format!(
        "set `terminationGracePeriodSeconds: {}`, or shorten `deregistration_delay.timeout_seconds`",
        waits.seconds.saturating_add(i64::try_from(delay.as_secs()).unwrap_or(0))
    ))
    .severity(Severity::Info);
    if let Some(span) = grace.span {
        finding = finding.because(span, "the grace period is here");
    }
    finding.timeline = cluster.timeline(container);
    Some(finding)
}
