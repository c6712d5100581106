use crate::cluster::{Cluster, EarlySibling, whole_seconds};
use crate::finding::Finding;
use crate::words::seconds;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for EarlySibling { container, waiting, delay, stays, may_be_native } in cluster.early_siblings() {
        let (name, other) = (container.name(), waiting.name());
        let advice = if may_be_native {
            format!(
                "move `{name}` to `initContainers` and add `restartPolicy: Always` to it: it then stops after `{other}`"
            )
        } else if cluster.has_hook(container) {
            cluster.longer_delay_advice(container, whole_seconds(delay))
        } else {
            cluster.delay_advice_for(container, delay)
        };
        let when = if stays.is_zero() {
            "gets SIGTERM at once when its pod is deleted".to_owned()
        } else {
            format!("stops {} after its pod is deleted", seconds(stays))
        };
        let waits = if !cluster.has_hook(waiting) {
            "is told to serve on after SIGTERM".to_owned()
        } else if cluster.has_hook(container) {
            format!("delays SIGTERM for `{other}` by {}", seconds(delay))
        } else {
            format!("delays SIGTERM for `{other}` alone")
        };
        let mut finding = Finding::at(
            container.title(),
            format!("container `{name}` {when}, while `{other}` still serves requests for {}", seconds(delay)),
        )
        .label(format!("stops {} before `{other}`", seconds(delay.saturating_sub(stays))))
        .because(waiting.hook_place().unwrap_or_else(|| waiting.title()), waits)
        .help(advice)
        .repair(match (may_be_native, cluster.has_hook(container)) {
            (true, _) => None,
            (false, true) => cluster.lengthen_delay(container, whole_seconds(delay)),
            (false, false) => cluster.add_delay_for(container, delay),
        })
        .about(container.subject());
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}
