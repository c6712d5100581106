use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::hook::Ineffective;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.containers_with_hooks() {
        let Some(Ineffective::BackgroundedDelay { command }) = cluster.ineffective(container) else { continue };
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!(
                "`{command} &` runs in the background: the hook of container `{}` ends at once{}",
                container.name(),
                container.without_delay()
            ),
        )
        .label(format!("nothing waits for `{command}`"))
        .help(cluster.mend_hook(container, format!("remove the `&` behind `{command}`"), None).0)
        .about(container.subject());
        // Source: containerd `internal/cri/server/container_execsync.go`, `drainExecSyncIO`.
        if cluster.hook_words(container).iter().any(|word| word.contains("2>") || word.contains("&>")) {
            finding.timeline = cluster.timeline(container);
        } else {
            finding.message.push_str(", unless the runtime waits for all output, as containerd does by default");
            finding = finding.severity(Severity::Warning);
        }
        out.push(finding);
    }
}
