use crate::cluster::{Cluster, ContainerRef};
use crate::finding::Finding;
use crate::hook::{self, Ineffective};
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.containers_with_hooks() {
        let Some(Ineffective::SplitScript { script, rest }) = cluster.ineffective(container) else { continue };
        let place = container.hook_place().unwrap_or_else(|| container.title());
        let words: Vec<&str> = std::iter::once(script).chain(rest).map(String::as_str).collect();
        let step = format!("write the script as one word: `{:?}`", hook::join_words(&words));
        let (help, repair) = cluster.mend_hook(container, step, joined(cluster, container));
        let mut finding = Finding::at(
            place,
            format!(
                "`-c` takes one word as its script: the hook of container `{}` runs `{script}` alone, without `{}`",
                container.name(),
                rest.join(" ")
            ),
        )
        .label(format!("only `{script}` is run"))
        .help(help)
        .repair(repair)
        .about(container.subject());
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}

/// All words behind `-c` as one. Whether one with a blank or a quote was meant as one is a guess.
fn joined(cluster: &Cluster, container: ContainerRef<'_>) -> Option<Repair> {
    let words = cluster.hook_words(container);
    let script = words.iter().position(|word| word.starts_with('-') && word.ends_with('c'))? + 1;
    let parts = words.get(script..)?;
    let falls_apart = parts.iter().any(|part| part.contains([' ', '"', '\'', '\\']));
    // Any other command would run for the first time.
    let repair =
        Repair::safe("write the script as one word").risky_if(falls_apart || !cluster.hook_only_sleeps(container));
    cluster.rewrite_hook(repair, container, script..words.len(), vec![hook::join_words(parts).into()])
}
