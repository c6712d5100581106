//! Scripts and documents that scale workloads to no pod, and leave it to an apply to bring them back.

use std::path::{Path, PathBuf};

use super::{Named, nearest, texts};
use crate::cli::paths::context_of;
use crate::hook::filled;

/// Those of a folder that do not scale up again, each with what its commands that scale name.
pub(in crate::cli) fn stoppers_in(folder: &Path) -> Named {
    texts(folder).filter_map(|(file, text)| Some((file, stopped_by(&text)?))).collect()
}

/// The nearest such file above a manifest that may mean a workload, by its path in the project. `stoppers` tells what
/// [`stoppers_in`] does.
pub(in crate::cli) fn stopper_of(manifest: &Path, workload: &str, stoppers: &dyn Fn(&Path) -> Named) -> Option<String> {
    let is_it = |(_, named): &&(PathBuf, String)| may_mean(named, workload);
    nearest(manifest, &context_of(manifest.parent()?)?, |it| Some(stoppers(it).iter().find(is_it)?.0.clone()))
}

/// What the commands of a script scale, if the last one scales to no pod.
fn stopped_by(script: &str) -> Option<String> {
    let is_run = |line: &&str| {
        !line.trim_start().starts_with('#')
            && (!line.trim_start().starts_with("echo ") || line.contains(['|', ';', '&']))
    };
    let script =
        &script.contains("--replicas").then(|| script.lines().filter(is_run).collect::<Vec<_>>().join("\n"))?;
    let (before, rest) = script.rsplit_once("--replicas")?;
    // An old ReplicaSet is scaled down for good.
    let mut words = before.rsplit('\n').next().unwrap_or("").split([' ', '/']);
    let stops = rest.trim_start_matches(['=', ' ', '"', '\'']).starts_with('0')
        && !words.any(|it| it == "rs" || it == "replicaset");
    let script = stops.then(|| script.replace('\r', "").replace("\\\n", " "))?;
    let commands = script.split(['\n', ';', '&']).filter(|command| command.contains("--replicas"));
    let named = commands.flat_map(objects_of).map(|word| filled(word, |name| names_in(name, &script)));
    Some(named.collect::<Vec<_>>().join(" "))
}

/// The words of a command that say what it scales, and not by which program, where, or to how many.
fn objects_of(command: &str) -> impl Iterator<Item = &str> {
    const OF_OTHERS: &[&str] = &["--context", "--kubeconfig", "--namespace", "--replicas", "-n"];
    let (before, rest) = command.split_once("scale").unwrap_or(("", command));
    let words = rest.split([' ', '\t', '=', ',', '"', '\'']).filter(|word| !word.is_empty());
    let named = [""].into_iter().chain(words.clone()).zip(words).filter(|(option, _)| !OF_OTHERS.contains(option));
    named.map(|(_, word)| word).chain(before.contains("xargs").then_some("xargs"))
}

/// What a script has in a variable, if it says so once and in plain words: `APP=web`, `APP=${APP:-web}`,
/// `for app in web api`.
fn names_in<'s>(variable: &str, script: &'s str) -> Option<&'s str> {
    let value = |line: &'s str| match line.split_once("for ").and_then(|(_, rest)| rest.split_once(" in ")) {
        Some((name, list)) => list.split(';').next().filter(|_| name == variable),
        None => line.trim().trim_start_matches("export ").strip_prefix(variable)?.strip_prefix('='),
    };
    let is_plain = |names: &&str| names.chars().all(|it| it.is_ascii_alphanumeric() || " -./\"'".contains(it));
    let default = |value: &'s str| value.split_once(&format!("${{{variable}:-"))?.1.split('}').next();
    let mut values = script.lines().filter_map(value).map(|value| default(value).unwrap_or(value));
    values.next().filter(|it| is_plain(it) && it.contains(char::is_alphabetic) && values.next().is_none())
}

fn may_mean(named: &str, workload: &str) -> bool {
    const FOR_ANY: &[&str] = &["--all", "--filename", "--selector", "-f", "-l", "xargs"];
    named
        .split([' ', '/', '"', '\'', '`'])
        .any(|word| word == workload || word.contains(['$', '<', '{']) || FOR_ANY.contains(&word))
}

#[cfg(test)]
mod tests {
    #[test]
    fn what_is_only_said_stops_nothing() {
        assert_eq!(
            super::stopped_by("# kubectl scale deploy/web --replicas=0\necho \"kubectl scale $A --replicas=0\""),
            None
        );
    }

    #[test]
    fn a_variable_may_be_any_workload_unless_its_script_tells() {
        for (script, is_meant) in [
            ("kubectl scale deploy/$APP --replicas=0", true),
            ("kubectl -n \"$NS\" scale deploy/api --replicas=0", false),
            ("kubectl --namespace=$NS scale deploy/web --replicas=0", true),
            ("APP=\"api\"\nkubectl scale deploy \"${APP}\" --replicas=0", false),
            ("[ \"$1\" = stop ] && kubectl scale deploy/api --replicas=0", false),
            ("\"$KUBECTL\" scale deploy/api --replicas=$OLD\n$KUBECTL scale deploy/api --replicas=0", false),
            ("kubectl get deploy -o name | xargs kubectl scale --replicas=0", true),
            ("APP=web\nkubectl scale deploy/$APP --replicas=0", true),
            ("APP=\"${APP:-api}\"\nkubectl scale deploy/$APP --replicas=0", false),
            ("APP=api\nAPP=$1\nkubectl scale deploy/$APP --replicas=0", true),
            ("for app in api jobs; do\n  kubectl scale deploy/$app --replicas=0\ndone", false),
            ("for app in api web jobs; do kubectl scale deploy/$app --replicas=0; done", true),
            ("for app in $(cat apps); do kubectl scale deploy/$app --replicas=0; done", true),
        ] {
            assert_eq!(super::may_mean(&super::stopped_by(script).unwrap(), "web"), is_meant, "{script}");
        }
    }
}
