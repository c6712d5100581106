use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::hook::Ineffective;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.containers_with_hooks() {
        let Some(Ineffective::BackgroundedDelay { command }) = cluster.ineffective(container) else { continue };
        let script = cluster.hook_words(container).join(" ");
        let behind = script.split_once(command.as_str()).and_then(|(_, rest)| rest.trim_start().strip_prefix('&'));
        let goes_on = behind.is_some_and(|it| it.trim_start_matches(' ').starts_with(|it: char| !"\n)".contains(it)));
        let step = format!("{} the `&` behind `{command}`", if goes_on { "write `;` in place of" } else { "remove" });
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!(
                "`{command} &` runs in the background: the hook of container `{}` ends at once{}",
                container.name(),
                container.without_delay()
            ),
        )
        .label(format!("nothing waits for `{command}`"))
        .help(cluster.mend_hook(container, step, None).0)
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
