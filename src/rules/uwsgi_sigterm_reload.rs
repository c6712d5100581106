use crate::cluster::Cluster;
use crate::finding::Finding;

const GENTLY: &str = "--hook-master-start \"unix_signal:15 gracefully_kill_them_all\"";

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for process in cluster.processes().filter(|process| cluster.reloads_on_stop(process)) {
        let container = process.container;
        let is_needed = cluster.is_kept_for_siblings(&process);
        let delay = if is_needed { ", and a preStop delay for as long as others of its pod need it" } else { "" };
        if !process.has_master() {
            let message = format!(
                "SIGTERM makes uWSGI in container `{}` cut its open requests: without a master it ends at once, and with one it reloads",
                container.name()
            );
            let finding = Finding::at(process.place, message).label("no graceful stop");
            out.push(finding.help(format!("add `--master` and `{GENTLY}`{delay}")).about(container.subject()));
            continue;
        }
        let killed = match cluster.grace_of(container.workload) {
            Some(grace) => format!("{} s after the deletion", grace.seconds),
            None => "when the grace period ends".to_owned(),
        };
        let mut finding = Finding::at(
            process.place,
            format!(
                "SIGTERM makes uWSGI in container `{}` reload instead of stop: it goes on with fresh workers and is killed {killed}",
                container.name()
            ),
        )
        .label("reloads on SIGTERM")
        .help(format!("add `--die-on-term`{delay}; to finish open requests, a master takes `{GENTLY}`"))
        .repair(process.append("--die-on-term").and_then(|repair| cluster.let_stop(&process, repair)))
        .about(container.subject());
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}
