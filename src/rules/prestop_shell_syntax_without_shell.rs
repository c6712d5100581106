use crate::cluster::{Cluster, ContainerRef};
use crate::finding::Finding;
use crate::hook::{self, Ineffective};
use crate::repair::{Repair, Value};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.containers_with_hooks() {
        let Some(Ineffective::ShellSyntaxWithoutShell { word }) = cluster.ineffective(container) else { continue };
        let words = cluster.hook_words(container);
        let (reader, label) = if word.starts_with("-c ") {
            ("the shell cannot read", "`-c` and its script are two words".to_owned())
        } else {
            ("no shell reads", format!("`{word}` means nothing without a shell"))
        };
        let (help, repair) = cluster.mend_hook(container, advice(&words), repair(cluster, container, &words));
        let mut finding = Finding::at(
            container.hook_place().unwrap_or_else(|| container.title()),
            format!(
                "{reader} the hook of container `{}`: `{word}` makes it fail at once{}",
                container.name(),
                container.without_delay()
            ),
        )
        .label(label)
        .help(help)
        .repair(repair)
        .about(container.subject());
        finding.timeline = cluster.timeline(container);
        out.push(finding);
    }
}

/// `["sleep 10"]` only has to be split; operators need a shell.
fn advice(words: &[&str]) -> String {
    let (what, words) = match hook::split_words(words) {
        Some(split) => ("split the words", split),
        None => ("let a shell read it", hook::in_shell(&hook::join_words(words))),
    };
    let quoted: Vec<String> = words.iter().map(|word| format!("{word:?}")).collect();
    format!("{what}: `command: [{}]`", quoted.join(", "))
}

/// Splitting needs nothing; for the rest the image must have a shell.
fn repair(cluster: &Cluster, container: ContainerRef<'_>, words: &[&str]) -> Option<Repair> {
    let (repair, by) = match hook::split_words(words) {
        Some(split) => {
            // Any other command would run for the first time.
            (Repair::safe("split the words").risky_if(!cluster.hook_only_sleeps(container)), split)
        }
        None => (Repair::risky("let a shell read the command"), hook::in_shell(&hook::join_words(words))),
    };
    cluster.rewrite_hook(repair, container, 0..words.len(), by.into_iter().map(Value::from).collect())
}
