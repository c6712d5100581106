//! Groups whose members vote: a majority has to be up.

use std::cell::LazyCell;
use std::sync::LazyLock;

use serde::Deserialize;

use super::arithmetic::quorum_tolerance;
use crate::cluster::platform::data::rows;
use crate::cluster::platform::image::{Image, is_sidecar};
use crate::cluster::relations::select::Match;
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{Container, Mount};
use crate::source::Span;

static SYSTEMS: LazyLock<Vec<System>> = LazyLock::new(|| rows(include_str!("../../../data/quorum.yaml")));

/// Parts of names that mark what belongs to a group without voting in it.
const BYSTANDERS: &[&str] = &[
    "proxy",
    "client",
    "exporter",
    "operator",
    "ui",
    "agent",
    "injector",
    "backup",
    "restore",
    "dashboard",
    "observer",
    "arbiter",
    "metrics",
    "sidecar",
];

/// How the flags and variables end that list the members of a group.
const LISTS: &[&str] =
    &["--initial-cluster", "--join", "ETCD_INITIAL_CLUSTER", "QUORUM_VOTERS", "ZOO_SERVERS", "initial_master_nodes"];

/// A row of `data/quorum.yaml`, where its fields are explained.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct System {
    name: String,
    images: Vec<String>,
    #[serde(default)]
    flags: Vec<String>,
    #[serde(default)]
    also: Vec<String>,
    in_files: Option<String>,
    inline: Option<Inline>,
    role: Option<Role>,
    #[serde(default)]
    without: Vec<String>,
    #[serde(default)]
    names: Vec<String>,
    #[serde(default)]
    even: Even,
    #[serde(default)]
    leaves: bool,
    #[cfg_attr(not(test), expect(dead_code, reason = "for people, and for the test that each row has one"))]
    source: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Inline {
    variables: Vec<String>,
    says: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Role {
    settings: Vec<String>,
    voting: Vec<String>,
    default: bool,
    #[serde(default)]
    files: Vec<String>,
}

/// How bad an even number of members is.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Even {
    /// One member more that can fail, and nothing gained. Two tolerate nothing.
    #[default]
    Warning,
    /// Members vote in groups of three or so: only two are too few.
    Groups,
    /// The system gets along with it.
    Info,
}

/// A group of members that vote.
#[derive(Copy, Clone, Debug)]
pub struct Quorum {
    /// What it is, as its makers write it.
    pub system: &'static str,
    /// How many members there are.
    pub members: i64,
    /// Whether one of them is an arbiter, which another workload runs.
    pub arbiter: bool,
    /// How many of them may be lost.
    pub tolerates: i64,
    /// How bad an even number is.
    pub even: Even,
    /// Whether members that stop in order count no more, so that only those which are killed cost the majority.
    pub leaves: bool,
}

impl Quorum {
    /// Whether none of its members may be away, so that nothing is won by letting them go one after another.
    pub fn needs_all(&self) -> bool {
        self.tolerates == 0 && self.even != Even::Info
    }
}

impl Cluster<'_> {
    /// The group that a workload's pods are the voting members of; `None` when they do not vote for all that is known,
    /// when there is but one, or when their number is not known. An autoscaler starts its minimum at least.
    pub fn quorum_of(&self, workload: WorkloadRef<'_>) -> Option<Quorum> {
        self.group_of(workload).filter(|(votes, _)| *votes == Match::Yes).map(|(_, quorum)| quorum)
    }

    /// Whether a workload's pods vote, or may do so by what is in a file, or do so with others.
    pub fn may_vote(&self, workload: WorkloadRef<'_>) -> bool {
        self.group_of(workload).is_some()
    }

    /// Where the members of a group are listed by the names of their pods, without the one that another replica would
    /// add. It would be refused by the others, or not even start.
    pub fn list_of_members(&self, workload: WorkloadRef<'_>, members: i64) -> Option<Span> {
        let texts: Vec<_> = self.containers(workload).flat_map(|container| self.texts_of(container)).collect();
        let named = |ordinal: i64| {
            let pod = format!("{}-{ordinal}", workload.object.name());
            texts.iter().find(|(_, text)| names_pod(text, &pod)).map(|(place, _)| *place)
        };
        let last = named(members - 1)?;
        (named(0).is_some() && named(members).is_none()).then_some(last)
    }

    /// Where a variable or a flag tells the members of a group how many they are.
    pub fn size_of_group(&self, workload: WorkloadRef<'_>, members: i64) -> Option<Span> {
        const NAMES: &[&str] = &["expect", "replicas", "servers", "size"];
        let tells = |(name, value): (&str, &str)| {
            value.parse() == Ok(members) && NAMES.iter().any(|end| name.to_ascii_lowercase().ends_with(end))
        };
        self.containers(workload).find_map(|container| {
            let variable =
                container.env.iter().find(|it| it.value.as_ref().is_some_and(|value| tells((&it.name, value))));
            let mut flags =
                container.words().flatten().flat_map(str::split_whitespace).filter_map(|it| it.split_once('='));
            variable.map(|variable| variable.place).or_else(|| flags.any(tells).then(|| container.title()))
        })
    }

    /// How many replicas of a workload can lose one and still answer: two, but three where they vote.
    pub fn fewest_to_lose_one(&self, workload: WorkloadRef<'_>) -> i64 {
        let votes = self.system_of(workload).is_some_and(|(votes, _)| votes == Match::Yes);
        if votes { 3 } else { 2 }
    }

    /// How a group keeps its majority while nodes are drained.
    pub fn majority_advice(&self, workload: WorkloadRef<'_>) -> String {
        match self.budgets_of(workload).next() {
            Some(budget) => format!("{}, which is right at every size", self.one_at_a_time_advice(budget)),
            None => self.guard(workload).0,
        }
    }

    fn group_of(&self, workload: WorkloadRef<'_>) -> Option<(Match, Quorum)> {
        if !workload.is_replicated() {
            return None;
        }
        let replicas = self.replicas_of(workload);
        let members = replicas.declared.max(replicas.lowest).filter(|members| *members > 1)?;
        let (votes, system) = self.system_of(workload)?;
        let votes = if self.has_members_elsewhere(workload, members) { Match::Unknown } else { votes };
        // An arbiter votes, too.
        let images = |workload: WorkloadRef<'_>| {
            let images =
                self.containers(workload).filter_map(|it| Some(Image::parse(it.container.image()?).name.to_owned()));
            images.collect::<Vec<_>>()
        };
        let is_arbiter = |other: WorkloadRef<'_>| {
            other.id != workload.id
                && other.is_arbiter()
                && (has_part(other.object.name(), "garbd")
                    || images(other).iter().any(|it| images(workload).contains(it)))
        };
        let arbiter = self.neighbours_of(workload.object).any(is_arbiter);
        let members = members + i64::from(arbiter);
        let tolerates = quorum_tolerance(members);
        Some((
            votes,
            Quorum { system: &system.name, members, arbiter, tolerates, even: system.even, leaves: system.leaves },
        ))
    }

    /// Whether the pods of a workload are only a part of their group: one for each zone, or for each cluster.
    fn has_members_elsewhere(&self, workload: WorkloadRef<'_>, own: i64) -> bool {
        let name = workload.object.name();
        let lists_others = |word: &String| {
            let list = word.split_once('=').filter(|(key, _)| LISTS.iter().any(|end| key.ends_with(end)));
            let members = || list.iter().flat_map(|(_, all)| all.split([',', ' ', '\n'])).filter(|it| !it.is_empty());
            members().zip(1..).any(|(_, number)| number > own)
                && members().any(|it| !it.contains(name) && !it.contains('$'))
        };
        let is_fellow = |other: WorkloadRef<'_>| {
            other.object.name() != name
                && workload.service_name.known().is_some_and(|it| other.service_name.known() == Some(it))
                && self.system_of(other).is_some()
        };
        self.containers(workload).any(|it| words(it.container).iter().any(lists_others))
            || self.neighbours_of(workload.object).any(is_fellow)
    }

    fn system_of(&self, workload: WorkloadRef<'_>) -> Option<(Match, &'static System)> {
        self.containers(workload).find_map(|container| {
            let (votes, system) =
                voting_as(container.container, workload).filter(|_| !is_sidecar(container.container))?;
            let is_off = |word: &String| {
                let files = self.mounted_files(container);
                let may_say = |text: &str| text.contains(word) || text.contains("include");
                let flags = system.also.iter().filter(|flag| container.words().flatten().any(|it| says(it, flag)));
                // The only flag is the one that names the file.
                flags.count() == 1
                    && files.iter().any(|file| container.words().flatten().any(|it| it.ends_with(&file.path)))
                    && !files.iter().any(|file| may_say(&file.text.value))
            };
            (!system.in_files.as_ref().is_some_and(is_off)).then_some((votes, system))
        })
    }
}

impl WorkloadRef<'_> {
    /// Whether it is called as a member that votes, and keeps no data.
    pub(in crate::cluster) fn is_arbiter(&self) -> bool {
        ["arbiter", "arbitrator", "garbd", "tiebreaker", "witness"]
            .iter()
            .any(|part| has_part(self.object.name(), part))
    }
}

/// The system that a container is a voting member of, or may be.
fn voting_as(container: &Container, workload: WorkloadRef<'_>) -> Option<(Match, &'static System)> {
    let reference = Image::parse(container.image()?);
    let image = reference.name;
    let words = LazyCell::new(|| words(container));
    // Some build images of their own; a StatefulSet or its container is then named after what it runs.
    let own = if workload.is_stateful() { [container.name(), workload.object.name()] } else { [image; 2] };
    let folder_and_name = reference.last(2);
    let called = |name: &String| name == image || name == folder_and_name || own.contains(&name.as_str());
    let of_system = |system: &&System| system.images.iter().any(called);
    SYSTEMS.iter().filter(of_system).find_map(|system| {
        let named = |part: &str| has_part(workload.object.name(), part) || has_part(container.name(), part);
        let has = |wanted: &String| words.iter().any(|word| says(word, wanted));
        let bystander = BYSTANDERS.iter().copied().chain(system.names.iter().map(String::as_str)).any(named);
        let is_member = !bystander
            && !system.without.iter().any(has)
            && (system.also.is_empty() || system.also.iter().any(has))
            && (system.flags.is_empty()
                || system.flags.iter().any(has)
                || system.inline.as_ref().is_some_and(|inline| says_inline(inline, container)));
        let votes = || system.role.as_ref().map_or(Match::Yes, |role| votes_in(role, &words, &container.mounts));
        Some((is_member.then(votes).filter(|votes| *votes != Match::No)?, system))
    })
}

fn says_inline(inline: &Inline, container: &Container) -> bool {
    let variables = container.env.iter().filter(|entry| inline.variables.contains(&entry.name));
    variables.filter_map(|entry| entry.value.as_ref()).any(|value| {
        let dense: String = value.split_whitespace().collect();
        inline.says.iter().any(|text| dense.contains(text))
    })
}

fn votes_in(role: &Role, words: &[String], mounts: &[Mount]) -> Match {
    let value = words.iter().find_map(|word| {
        let (name, value) = word.split_once('=')?;
        role.settings.iter().any(|setting| setting == name).then_some(value)
    });
    let is_mounted =
        |file: &String| mounts.iter().any(|mount| mount.path.trim_end_matches('/').ends_with(file.as_str()));
    match value {
        Some(value) if role.voting.iter().any(|voting| value.contains(voting.as_str())) => Match::Yes,
        None if role.default && role.files.iter().any(is_mounted) => Match::Unknown,
        None if role.default => Match::Yes,
        _ => Match::No,
    }
}

/// The words of the command and the arguments, and the variables as `NAME=value`.
fn words(container: &Container) -> Vec<String> {
    let words = container.words().flatten().flat_map(str::split_whitespace).map(str::to_owned);
    let variables = container.env.iter().map(|entry| match &entry.value {
        Some(value) => format!("{}={value}", entry.name),
        None => format!("{}=", entry.name),
    });
    words.chain(variables).collect()
}

/// Whether a word is a flag, or a program under any path, or sets a variable.
fn says(word: &str, wanted: &str) -> bool {
    word == wanted
        || word.rsplit('/').next() == Some(wanted)
        || word.strip_prefix(wanted).is_some_and(|rest| rest.starts_with('='))
}

/// Whether a text has a pod's name in it, and not as a part of a longer one.
fn names_pod(text: &str, pod: &str) -> bool {
    let is_part = |letter: Option<char>| letter.is_some_and(|letter| letter.is_ascii_alphanumeric() || letter == '-');
    text.match_indices(pod).any(|(at, _)| {
        let (before, behind) = (text.get(..at), text.get(at + pod.len()..));
        !is_part(before.and_then(|text| text.chars().next_back()))
            && !is_part(behind.and_then(|text| text.chars().next()))
    })
}

fn has_part(name: &str, part: &str) -> bool {
    name.split(['-', '_', '.', '/']).any(|own| own == part)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_can_be_read() {
        let systems: Vec<System> = serde_yaml::from_str(include_str!("../../../data/quorum.yaml")).unwrap();
        assert_eq!(systems.len(), SYSTEMS.len());
        for system in &systems {
            assert!(!system.images.is_empty() && system.source.starts_with("https://"), "{}", system.name);
        }
    }

    #[test]
    fn pods_are_told_from_others_whose_names_are_longer() {
        assert!(names_pod("1@zk-0.zk:9093,2@zk-1.zk:9093", "zk-1") && names_pod("zk-1", "zk-1"));
        assert!(!names_pod("my-zk-1.zk zk-10 zk-1-log", "zk-1"));
    }

    #[test]
    fn words_are_flags_programs_or_variables() {
        assert!(says("-server", "-server") && says("-bootstrap-expect=3", "-bootstrap-expect"));
        assert!(says("/usr/local/bin/etcdctl", "etcdctl") && says("VAULT_RAFT_NODE_ID=", "VAULT_RAFT_NODE_ID"));
        assert!(!says("-retry-join=consul-server", "-server"));
    }
}
