use crate::cluster::{Cluster, Unstartable};
use crate::finding::Finding;
use crate::hook::{is_shell, split_words};
use crate::model::Action;

const BY_KUBELET: &str =
    "let the kubelet ask, by `httpGet`, `tcpSocket` or `grpc`, or call a program that the image has";

const ALL_IN_SHELL: &str = "write `sh`, `-c` and the whole line as three items";

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for container in cluster.all_containers().filter(|container| container.workload.is_long_running()) {
        let probes = [(&container.container.startup, "startup"), (&container.container.readiness, "readiness")];
        // Behind a startup probe that never succeeds, no other one runs.
        let failing = probes.into_iter().find_map(|(probe, of)| {
            let probe = probe.as_deref()?;
            Some((probe.action.as_ref()?, of, cluster.unstartable(container, probe)?))
        });
        let Some((action, of, (program, why))) = failing else { continue };
        let Action::Exec { command } = &action.value else { continue };
        let rest: Vec<&str> = command.iter().skip(1).filter_map(|it| it.known().map(String::as_str)).collect();
        let (cause, label, help) = match why {
            Unstartable::SeveralWords => (
                "takes a whole command line for the name of a program".to_owned(),
                "no shell reads this",
                match (split_words(&[program]).is_some(), cluster.lacks_sh(container)) {
                    (_, false) if program.split_once(" -c").is_some_and(|(shell, _)| is_shell(shell)) => {
                        "write the shell and `-c` as two items, and its script as one"
                    }
                    (splits, false)
                        if !rest.is_empty() && (!splits || rest.iter().any(|it| ["&&", "|", "||"].contains(it))) =>
                    {
                        ALL_IN_SHELL
                    }
                    (true, false) => "write each word as an item of `command`",
                    (true, true) => {
                        "write each word as an item of `command`, if the image has that program: it has hardly any"
                    }
                    (false, false) if program.contains("$(") => {
                        "put `sh` and `-c` in front of the line, and write each variable as `$NAME`"
                    }
                    (false, false)
                        if program.contains('(')
                            || program.split(' ').any(|it| it.contains("://") && it.contains('&')) =>
                    {
                        "put `sh` and `-c` in front of the line, and single quotes around each word with `&` or `(` that is for the program"
                    }
                    (false, false) => "put `sh` and `-c` in front of the line",
                    (false, true) => BY_KUBELET,
                },
            ),
            Unstartable::Builtin => (
                format!("runs `{program}`, which only a shell knows"),
                "no shell reads this",
                if cluster.lacks_sh(container) { BY_KUBELET } else { ALL_IN_SHELL },
            ),
            Unstartable::OfCompose => (
                format!("runs `{program}`, which only Docker knows"),
                "cannot be started",
                match program {
                    _ if cluster.lacks_sh(container) => BY_KUBELET,
                    "CMD" if rest.first().is_some_and(|it| it.contains(' ')) => "write `sh` and `-c` in place of `CMD`",
                    "CMD" => "remove `CMD`",
                    _ if rest.len() > 1 => {
                        "write `sh` and `-c` in place of `CMD-SHELL`, and all behind that as one item"
                    }
                    _ => "write `sh` and `-c` in place of `CMD-SHELL`",
                },
            ),
            Unstartable::JoinedOption => (
                format!("gives `{program}` its script as a part of `-c`"),
                "the shell refuses this option",
                "write `-c` and the script as two items",
            ),
            Unstartable::SplitScript => (
                format!("runs `{program}` without its arguments"),
                "`-c` takes one item as its script",
                if rest.iter().any(|it| it.contains("://") && it.contains('&')) {
                    "write all that is behind `-c` as one item, with single quotes around the address"
                } else {
                    "write all that is behind `-c` as one item"
                },
            ),
            Unstartable::NotInImage => {
                (format!("runs `{program}`, which its image does not have"), "cannot be started", BY_KUBELET)
            }
        };
        let name = container.name();
        let message = format!("container `{name}` is never Ready, and no update ends: its {of} probe {cause}");
        let finding = Finding::at(action.place(), message).label(label).help(help).about(container.subject());
        out.push(match container.image.place().filter(|_| why == Unstartable::NotInImage) {
            Some(image) => finding.because(image, format!("an image without `{program}`")),
            None => finding,
        });
    }
}
