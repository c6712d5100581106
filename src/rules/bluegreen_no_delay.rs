use crate::cluster::{Cluster, DEFAULT_SCALE_DOWN_DELAY as DEFAULT_DELAY, whole_seconds};
use crate::finding::Finding;
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let blue_green = workload.strategy.blue_green.as_ref().filter(|strategy| !strategy.analyses_later);
        // Without `trafficRouting` a canary's old pods go one by one, and the field is refused.
        let canary = workload.strategy.canary.as_ref().filter(|canary| canary.traffic_routing);
        let strategy = blue_green
            .map(|strategy| (&strategy.block, &strategy.scale_down_delay_seconds))
            .or_else(|| canary.map(|strategy| (&strategy.block, &strategy.scale_down_delay_seconds)));
        let Some((block, delay)) = strategy else { continue };
        // The old pods answer through their own delay, too.
        if cluster.containers(workload).any(|it| cluster.has_open_delay(it)) {
            continue;
        }
        let own = whole_seconds(cluster.shortest_delay(workload));
        let Some(delay) = delay.set().filter(|delay| delay.value.saturating_add(own) < DEFAULT_DELAY) else { continue };
        let advice = format!("set `scaleDownDelaySeconds: {DEFAULT_DELAY}`");
        out.push(
            Finding::at(
                delay.place(),
                format!(
                    "{} stops the old pods {} s after the switch, while nodes may still send them requests",
                    workload.title(),
                    delay.value
                ),
            )
            .label(format!("less than {DEFAULT_DELAY} s"))
            .help(format!("{advice}, as is the default"))
            .repair(Repair::safe(advice).set(block.span, &["scaleDownDelaySeconds"], DEFAULT_DELAY))
            .about(workload.subject()),
        );
    }
}
