//! Lists that age, in `data/*.yaml`: one row per entry, with its source.

use std::sync::LazyLock;

use serde::Deserialize;
use serde::de::DeserializeOwned;

/// The rows of a list. A list that cannot be read has no rows; a test reads each.
pub(in crate::cluster) fn rows<T: DeserializeOwned>(text: &str) -> Vec<T> {
    serde_yaml::from_str(text).unwrap_or_default()
}

/// How many rows the text of a list has, so that a test can tell whether all were read.
#[cfg(test)]
pub(in crate::cluster) fn written_rows(text: &str) -> usize {
    text.lines().filter(|line| line.starts_with("- ")).count()
}

/// A row of a list of names.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::cluster) struct Named {
    /// What the head of the list says it is.
    pub(in crate::cluster) name: String,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

/// What stands for a name that is still to be written, of whoever has an image or a cloud's account. No registry has
/// images with capital letters.
/// Source: distribution/reference, `Grammar`.
pub(in crate::cluster) const OWNERS: &[&str] = &[
    "ACCOUNT",
    "ACCOUNT_ID",
    "ACCOUNT-ID",
    "AWS_ACCOUNT",
    "AWS_ACCOUNT_ID",
    "OWNER",
    "ORG",
    "ORGANIZATION",
    "USER",
    "USERNAME",
];

/// Programs that run the scripts of a `package.json`.
pub(super) static PACKAGE_MANAGERS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/package-managers.yaml")));
/// What tells Hadoop's `yarn` from one of these.
pub(super) static HADOOP_COMMANDS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/hadoop-commands.yaml")));
/// Controllers whose leader only writes the status of objects, by the names of their images.
pub(in crate::cluster) static STATUS_LEADERS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/status-leaders.yaml")));
/// Libraries that start jobs when they are due.
pub(super) static CLOCKS: LazyLock<Vec<Named>> = LazyLock::new(|| rows(include_str!("../../../data/clocks.yaml")));
/// Ports of sidecars that a mesh puts into the pod.
pub(in crate::cluster) static INJECTED_PORTS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/injected-ports.yaml")));
/// Storage classes whose volumes are folders of one node: all pods of a claim run there.
pub(in crate::cluster) static NODE_LOCAL_CLASSES: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/node-local-classes.yaml")));
/// How annotations begin by which load balancers are told that follow the endpoints themselves.
pub(super) static ANNOUNCERS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/announcers.yaml")));
/// Parts of the class names of ingress controllers that are no load balancer of AWS.
pub(super) static OTHER_INGRESS_CLASSES: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/other-ingress-classes.yaml")));
/// Custom kinds for which nobody makes pods.
pub(in crate::cluster) static PODLESS_KINDS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/podless-kinds.yaml")));
/// Kinds whose controllers scale workloads from 0 and back.
pub(in crate::cluster) static WAKING_KINDS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/waking-kinds.yaml")));
/// How annotations and labels begin by which tools are told to scale a workload to 0 and back.
pub(in crate::cluster) static WAKING_KEYS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/waking-keys.yaml")));

/// Programs that people look at, or look after data with, now and then, by the names of their images.
pub(in crate::cluster) static CONSOLES: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/consoles.yaml")));
/// Programs that keep their state in their pod unless they are set up for several, by the names of their images.
pub(super) static SELF_CONTAINED: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/self-contained.yaml")));
/// Servers that answer as soon as their process runs.
pub(in crate::cluster) static QUICK_STARTERS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/quick-starters.yaml")));
/// Images that Docker Hub has without a folder in their names.
pub(in crate::cluster) static OFFICIAL: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/official-images.yaml")));
/// Images that are made to be tried out.
pub(in crate::cluster) static DEMOS: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/demos.yaml")));

/// Programs that people run at home, by the names of their images.
pub(in crate::cluster) static AT_HOME: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/at-home.yaml")));
/// Servers for which SIGTERM is the signal to stop at once.
pub(in crate::cluster) static ABRUPT: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/abrupt.yaml")));
/// Applications that bring their database to their own version when they start.
pub(in crate::cluster) static MIGRATING: LazyLock<Vec<Named>> =
    LazyLock::new(|| rows(include_str!("../../../data/migrating.yaml")));

/// Whether a name is in a list.
pub(in crate::cluster) fn holds(list: &[Named], name: &str) -> bool {
    list.iter().any(|row| row.name == name)
}

/// Whether one of a list's names is the beginning of a text.
pub(in crate::cluster) fn begins(list: &[Named], text: &str) -> bool {
    list.iter().any(|row| text.starts_with(&row.name))
}

/// Whether a repository is what a row calls it: `*` stands for the end, or for the folders in front. Docker Hub's own
/// name may be left out, and registry.k8s.io was k8s.gcr.io.
pub(in crate::cluster) fn matches(pattern: &str, repository: &str) -> bool {
    let repository = without_mirror(repository);
    let hub = ["index.docker.io/", "docker.io/"];
    let repository = hub.iter().find_map(|prefix| repository.strip_prefix(prefix)).unwrap_or(repository);
    if let Some(name) = repository.strip_prefix("k8s.gcr.io/") {
        return matches(pattern, &format!("registry.k8s.io/{name}"));
    }
    match (pattern.strip_prefix('*'), pattern.strip_suffix('*')) {
        (Some(_), Some(start)) => repository.contains(start.trim_start_matches('*')),
        (Some(end), None) => repository.ends_with(end),
        (None, Some(start)) => repository.starts_with(start),
        (None, None) => repository == pattern,
    }
}

/// A repository without a mirror that keeps the first registry's name: `harbor.example.com/cache/quay.io/jetstack/x`.
fn without_mirror(repository: &str) -> &str {
    const REGISTRIES: &[&str] = &["docker.io/", "gcr.io/", "ghcr.io/", "k8s.gcr.io/", "quay.io/", "registry.k8s.io/"];
    let mut rests = repository.match_indices('/').filter_map(|(at, _)| repository.get(at + 1..));
    rests.find(|rest| REGISTRIES.iter().any(|registry| rest.starts_with(registry))).unwrap_or(repository)
}

/// The numbers of a version: `1.19.5` is `[1, 19, 5]`.
pub(in crate::cluster) fn version(text: &str) -> Vec<u32> {
    text.split('.').filter_map(|part| part.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_is_read() {
        for (list, text) in [
            (&PACKAGE_MANAGERS, include_str!("../../../data/package-managers.yaml")),
            (&HADOOP_COMMANDS, include_str!("../../../data/hadoop-commands.yaml")),
            (&STATUS_LEADERS, include_str!("../../../data/status-leaders.yaml")),
            (&CLOCKS, include_str!("../../../data/clocks.yaml")),
            (&INJECTED_PORTS, include_str!("../../../data/injected-ports.yaml")),
            (&NODE_LOCAL_CLASSES, include_str!("../../../data/node-local-classes.yaml")),
            (&ANNOUNCERS, include_str!("../../../data/announcers.yaml")),
            (&OTHER_INGRESS_CLASSES, include_str!("../../../data/other-ingress-classes.yaml")),
            (&PODLESS_KINDS, include_str!("../../../data/podless-kinds.yaml")),
            (&WAKING_KINDS, include_str!("../../../data/waking-kinds.yaml")),
            (&CONSOLES, include_str!("../../../data/consoles.yaml")),
            (&SELF_CONTAINED, include_str!("../../../data/self-contained.yaml")),
            (&QUICK_STARTERS, include_str!("../../../data/quick-starters.yaml")),
            (&OFFICIAL, include_str!("../../../data/official-images.yaml")),
            (&DEMOS, include_str!("../../../data/demos.yaml")),
            (&AT_HOME, include_str!("../../../data/at-home.yaml")),
            (&ABRUPT, include_str!("../../../data/abrupt.yaml")),
            (&MIGRATING, include_str!("../../../data/migrating.yaml")),
            (&WAKING_KEYS, include_str!("../../../data/waking-keys.yaml")),
        ] {
            assert_eq!(list.len(), written_rows(text), "{text}");
        }
    }

    #[test]
    fn a_star_stands_at_either_end() {
        assert!(matches("registry.k8s.io/pause", "k8s.gcr.io/pause"));
        assert!(matches("a/b", "a/b") && !matches("a/b", "a/bc") && matches("a/b", "docker.io/a/b"));
        assert!(matches("a/*", "a/b") && !matches("a/*", "c/a/b"));
        assert!(matches("*/b", "x/y/b") && !matches("*/b", "b"));
        assert!(matches("*/d/*", "x/d/y") && !matches("*/d/*", "d/y"));
    }
}
