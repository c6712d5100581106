use std::time::Duration;

use crate::cluster::{Cluster, Mesh};
use crate::finding::{Finding, Severity};
use crate::words::seconds;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    let usual = cluster.thresholds().minimum_node_delay;
    for (container, _) in cluster.exposed_containers() {
        let Some((service, check)) = cluster.slowest_node_check(container) else { continue };
        let Some(delay) = cluster.longest_delay(container) else { continue };
        let takes = check.seconds.unwrap_or(usual);
        // That there is no delay at all is told by another rule, which knows as much.
        let told = delay.is_zero() && check.seconds.is_none();
        if delay >= Duration::from_secs(takes.unsigned_abs()) || told || cluster.stands_alone(container.workload) {
            continue;
        }
        let (does, label) = if delay.is_zero() {
            ("stops at once".to_owned(), "no delay before SIGTERM".to_owned())
        } else {
            (format!("stops after {}", seconds(delay)), format!("delays by {}", seconds(delay)))
        };
        let (longer, why) = match check.seconds {
            Some(seconds) => ("", format!("a node is left after {seconds} s of failed checks")),
            None => (" or longer", "only nodes with a ready pod get requests".to_owned()),
        };
        let enough = takes.saturating_add(cluster.thresholds().minimum_delay);
        let advice = cluster.advice_with_proxy(container, cluster.longer_delay_advice(container, enough), enough);
        let (help, repair) = match cluster.checks_traffic_port(service) {
            Some(key) => (
                format!(
                    "let the load balancer ask the `healthCheckNodePort` (`{key}`), as at the port for traffic a pod that waits still answers, and set the protocol of that check to HTTP, as TCP succeeds on every node; then {advice}"
                ),
                None,
            ),
            None => (advice, cluster.lengthen_delay(container, enough)),
        };
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!(
                "container `{}` {does}, but the load balancer of {} needs {takes} s{longer} to see that no pod is left on the node",
                container.name(),
                service.title()
            ),
        )
        .label(label)
        .because(check.place, why)
        .help(help).repair(repair)
        .about(container.subject());
        if check.seconds.is_none() {
            finding = finding.severity(Severity::Info);
        }
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
    for (gateway, service, check, serves) in cluster.gateways_leaving_early() {
        let takes = check.seconds.unwrap_or(usual);
        let longer = if check.seconds.is_some() { "" } else { " or longer" };
        out.push(
            Finding::at(
                gateway.title(),
                format!(
                    "Istio's gateway is gone {} after its pod's deletion, but the load balancer of {} needs {takes} s{longer} to see that no pod is left on the node",
                    seconds(serves),
                    service.title()
                ),
            )
            .label(format!("serves for {}", seconds(serves)))
            .because(check.place, "only nodes with a ready pod get requests")
            .help(cluster.drain_advice(gateway.workload, Mesh::Istio, takes))
            .severity(if check.seconds.is_some() { Severity::Warning } else { Severity::Info })
            .about(gateway.subject()),
        );
    }
}
