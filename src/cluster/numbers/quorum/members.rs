//! Which containers are members of a system that votes, by their images and settings.

use std::sync::LazyLock;

use serde::Deserialize;

use super::Even;
use crate::cluster::numbers::own_delay::words_of;
use crate::cluster::platform::data::rows;
use crate::cluster::platform::image::{Image, is_sidecar, program_of, without_hosts};
use crate::cluster::relations::select::Match;
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::source::Span;

static SYSTEMS: LazyLock<Vec<System>> = LazyLock::new(|| rows(include_str!("../../../../data/quorum.yaml")));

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

/// What the halves of one group are called that has a workload for each.
const HALVES: &[&str] = &["master", "primary", "replica", "replicas", "secondary", "slave"];

/// Makers whose images know of no peers by themselves, like the official ones.
const MAKERS: &[&str] = &["bitnami", "bitnamilegacy", "confluentinc", "coreos"];

/// A row of `data/quorum.yaml`, where its fields are explained.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct System {
    pub(super) name: String,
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
    unless: Vec<String>,
    #[serde(default)]
    names: Vec<String>,
    #[serde(default)]
    names_unless_told: Vec<String>,
    #[serde(default)]
    group: Vec<String>,
    #[serde(default)]
    peers: Vec<String>,
    #[serde(default)]
    peer_flags: Vec<String>,
    #[serde(default)]
    pub(super) even: Even,
    #[serde(default)]
    pub(super) leaves: bool,
    admits: Option<String>,
    #[serde(default)]
    admits_with: Vec<String>,
    admits_unless: Option<String>,
    #[serde(default)]
    keeps_list: bool,
    #[cfg_attr(not(test), expect(dead_code, reason = "for people, and for the test that each row has one"))]
    source: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Inline {
    variables: Vec<String>,
    #[serde(default)]
    or_files: bool,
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

/// A container that votes, or may do so.
pub(super) struct Member<'c> {
    pub(super) container: ContainerRef<'c>,
    pub(super) system: &'static System,
    pub(super) votes: Match,
    settings: Vec<String>,
}

impl Cluster<'_> {
    /// The first container of a workload that is one.
    pub(super) fn member_of<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Member<'c>> {
        self.containers(workload).find_map(|container| {
            let member = self.member(container).filter(|_| !is_sidecar(container.container))?;
            let Some(word) = &member.system.in_files else { return Some(member) };
            let words = || container.words().flatten();
            let mut flags = member.system.also.iter().filter(|flag| words().any(|it| says(it, flag)));
            // Unless the only flag is the one that names the file.
            if !flags.all(|flag| ["-c", "--config"].contains(&flag.as_str())) {
                return Some(member);
            }
            let files = self.mounted_files(container);
            let has = |word: &str| files.iter().any(|file| has_setting(&file.text.value, word));
            let is_known = files.iter().any(|file| words().any(|it| it.ends_with(&file.path)));
            match (files.iter().any(|file| is_on(&file.text.value, word)), is_known && !has("include")) {
                (true, _) => Some(member),
                (false, true) => None,
                (false, false) => Some(Member { votes: Match::Unknown, ..member }),
            }
        })
    }

    fn member<'c>(&'c self, container: ContainerRef<'c>) -> Option<Member<'c>> {
        let (reference, workload) =
            (container.parsed_image().filter(|it| !it.is_named_for_backend())?, container.workload);
        let image = program_of(reference.name);
        // Some build images of their own; a StatefulSet or its container is then named after what it runs.
        let own = if workload.is_stateful() { [container.name(), workload.object.name()] } else { [image; 2] };
        let folder_and_name = reference.last(2);
        let called = |name: &String| name == image || name == folder_and_name || own.contains(&name.as_str());
        SYSTEMS.iter().filter(|system| system.images.iter().any(called)).find_map(|system| {
            let settings = self.settings_of(container);
            let named = |part: &str| has_part(workload.object.name(), part) || has_part(container.name(), part);
            let has = |wanted: &String| settings.iter().any(|word| says(word, wanted));
            let is_written = |part: &String| self.texts_of(container).iter().any(|(_, text)| has_setting(text, part));
            let is_in_file = |inline: &Inline| {
                let says_so = |text: &str| inline.says.iter().any(|part| has_setting(text, part));
                inline.or_files && self.mounted_files(container).iter().any(|file| says_so(&file.text.value))
            };
            let bystander = BYSTANDERS.iter().copied().chain(system.names.iter().map(String::as_str)).any(named)
                || system.names_unless_told.iter().any(|it| named(it))
                    && !system.role.iter().flat_map(|it| &it.settings).any(has);
            let is_member = !bystander
                && !container.starts_nothing()
                && !system.without.iter().any(has)
                && !system.unless.iter().any(is_written)
                && (system.also.is_empty() || system.also.iter().any(has))
                && (system.flags.is_empty()
                    || system.flags.iter().any(has)
                    || system
                        .inline
                        .as_ref()
                        .is_some_and(|inline| says_inline(inline, &settings) || is_in_file(inline)));
            let may_be_told = |role: &Role| {
                let is_mounted = |file: &String| {
                    container.mounts.iter().any(|it| it.path.trim_end_matches('/').ends_with(file.as_str()))
                };
                role.files.iter().any(is_mounted) || role.settings.iter().any(is_written)
            };
            let votes = system.role.as_ref().map_or(Match::Yes, |role| votes_in(role, &settings, || may_be_told(role)));
            (is_member && votes != Match::No).then_some(Member { container, system, votes, settings })
        })
    }

    /// The words of a container's command and arguments, and its variables as `NAME=value`, the one that holds first.
    pub(super) fn settings_of(&self, container: ContainerRef<'_>) -> Vec<String> {
        let words = without_hosts(container.words().flatten().flat_map(words_of)).map(str::to_owned);
        let variables = self.written_variables(container).into_iter().rev();
        words.chain(variables.map(|it| format!("{}={}", it.name, it.text.unwrap_or("")))).collect()
    }
}

impl Member<'_> {
    /// Whether each of its pods is a server for itself: a published image, to which nothing could name the others. A
    /// StatefulSet without any setting is a sketch of a group.
    pub(super) fn knows_no_peers(&self) -> bool {
        let Self { container, system, .. } = self;
        let is_published = |image: Image<'_>| {
            image.is_official(image.name) || image.repository.rsplit('/').nth(1).is_some_and(|it| MAKERS.contains(&it))
        };
        let is_for_peers = |name: &str| system.peers.iter().any(|part| name.contains(part));
        let is_idle = |word: &str| {
            let is_flag = word.starts_with("--") && !system.peer_flags.iter().any(|flag| says(word, flag));
            is_flag || system.images.iter().any(|server| says(word, server))
        };
        let has_idle_flags = !system.peer_flags.is_empty()
            && !container.workload.is_stateful()
            && container.words().all(|word| word.is_some_and(is_idle));
        !system.peers.is_empty()
            && container.parsed_image().is_some_and(is_published)
            && (container.words().next().is_none() || has_idle_flags)
            && !container.env_from
            && !container.env.iter().any(|entry| is_for_peers(&entry.name))
            && container.lifecycle.as_ref().is_none_or(|lifecycle| lifecycle.post_start.is_none())
            && !container.is_prepared()
            && !container.mounts_files()
            && !(container.workload.is_stateful() && container.env.is_empty())
    }

    /// Whether another workload's member is told the same name of a group, or is called as the other half of this one's.
    pub(super) fn is_grouped_with(&self, other: &Member<'_>) -> bool {
        let [own, theirs] = [self.container, other.container].map(|it| it.workload.object.name().rsplit_once('-'));
        let ends = own.zip(theirs).filter(|(own, theirs)| own.0 == theirs.0).map(|(own, theirs)| [own.1, theirs.1]);
        let are_halves = ends.is_some_and(|ends| ends.iter().all(|end| HALVES.contains(end)))
            || theirs == Some((self.container.workload.object.name(), "sentinel"));
        // MongoDB's manual calls every replica set so.
        let is_part = |one: Option<(&str, &str)>, of: ContainerRef<'_>| {
            one.is_some_and(|(stem, end)| stem == of.workload.object.name() && ["arb", "hidden"].contains(&end))
        };
        let are_kin = ends.is_some() || is_part(own, other.container) || is_part(theirs, self.container);
        let are_alike = |(own, theirs)| own == theirs && (own != "rs0" || are_kin);
        self.system.name == other.system.name && self.group().zip(other.group()).map_or(are_halves, are_alike)
    }

    /// Whether some settings name another group than its own do.
    pub(super) fn is_apart_from(&self, settings: &[String]) -> bool {
        self.group()
            .zip(self.group_in(settings))
            .is_some_and(|(own, theirs)| own != theirs && !own.contains('$') && !theirs.contains('$'))
    }

    /// Whether all pods of its workload are told to join a member that is none of them.
    pub(super) fn follows_another(&self) -> bool {
        self.settings.iter().any(|word| word == "MONGODB_REPLICA_SET_MODE=secondary")
    }

    /// The command without which a new pod is no member, given the texts of its variables and files.
    pub(super) fn admits(&self, texts: &[(Span, &str)]) -> Option<&'static str> {
        let System { admits, admits_with, admits_unless, .. } = self.system;
        let is_spared = admits_unless.iter().any(|it| texts.iter().any(|(_, text)| has_setting(text, it)));
        admits.as_deref().filter(|_| !is_spared && (admits_with.is_empty() || self.is_set_up_to_admit()))
    }

    /// Whether it has one of the settings by which its system admits members by a command.
    fn is_set_up_to_admit(&self) -> bool {
        self.system.admits_with.iter().any(|begin| self.settings.iter().any(|word| word.starts_with(begin)))
    }

    /// Whether it may refuse another list of members once it has data.
    pub(super) fn keeps_list(&self) -> bool {
        self.system.keeps_list && !self.is_set_up_to_admit()
    }

    /// Whether Kafka's list of voters is written out, and shorter than some pods are many: the others are only brokers.
    pub(super) fn lists_fewer_than(&self, pods: i64) -> bool {
        let mut lists = self.settings.iter().filter_map(|word| word.split_once("QUORUM_VOTERS="));
        lists.any(|(_, list)| {
            list.contains('@')
                && !list.contains('$')
                && i64::try_from(list.split(',').count()).is_ok_and(|it| it < pods)
        })
    }

    /// What its group is called.
    fn group(&self) -> Option<&str> {
        self.group_in(&self.settings)
    }

    fn group_in<'s>(&self, settings: &'s [String]) -> Option<&'s str> {
        let at = settings.iter().position(|word| self.system.group.iter().any(|name| says(word, name)))?;
        let joined = settings.get(at)?.split_once('=').map(|(_, value)| value);
        joined.or_else(|| settings.get(at + 1).map(String::as_str)).filter(|name| !name.is_empty())
    }
}

/// Whether a text holds a setting, white space and lines of comments aside.
fn has_setting(text: &str, setting: &str) -> bool {
    squeezed(text).contains(setting)
}

/// Whether it holds one that is not switched off: `jetstream {}`, but not `jetstream: disabled`.
fn is_on(text: &str, setting: &str) -> bool {
    const BETWEEN: [char; 4] = ['"', ':', '=', '{'];
    squeezed(text).split(setting).skip(1).any(|rest| {
        let value = rest.trim_start_matches(BETWEEN).trim_start_matches("enabled").trim_start_matches(BETWEEN);
        !["disabled", "false", "off"].iter().any(|word| value.starts_with(word))
    })
}

fn squeezed(text: &str) -> String {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with(['#', '/', '*']));
    lines.flat_map(str::split_whitespace).collect()
}

fn says_inline(inline: &Inline, settings: &[String]) -> bool {
    settings
        .iter()
        .filter(|it| inline.variables.iter().any(|name| says(it, name)))
        .any(|variable| inline.says.iter().any(|text| has_setting(variable, text)))
}

/// `may_be_told` tells whether the role may be set where it is not read here.
fn votes_in(role: &Role, words: &[String], may_be_told: impl Fn() -> bool) -> Match {
    let value = words.iter().find_map(|word| {
        let (name, value) = word.split_once('=')?;
        role.settings.iter().any(|setting| setting == name).then_some(value)
    });
    match value {
        Some(value) if role.voting.iter().any(|voting| value.contains(voting.as_str())) => Match::Yes,
        None if role.default && may_be_told() => Match::Unknown,
        None if role.default => Match::Yes,
        _ => Match::No,
    }
}

/// Whether a word is a flag, or a program under any path, or sets a variable.
fn says(word: &str, wanted: &str) -> bool {
    word == wanted
        || word.rsplit('/').next() == Some(wanted)
        || word.strip_prefix(wanted).is_some_and(|rest| rest.starts_with('='))
}

pub(super) fn has_part(name: &str, part: &str) -> bool {
    name.split(['-', '_', '.', '/']).any(|own| own == part)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_can_be_read() {
        let systems: Vec<System> = serde_yaml::from_str(include_str!("../../../../data/quorum.yaml")).unwrap();
        assert_eq!(systems.len(), SYSTEMS.len());
        for system in &systems {
            assert!(!system.images.is_empty() && system.source.starts_with("https://"), "{}", system.name);
        }
    }

    #[test]
    fn a_config_map_is_read_that_tells_who_votes() {
        let is_variable = |word: &&String| word.starts_with(|first: char| first.is_ascii_uppercase());
        for system in SYSTEMS.iter() {
            let inline = system.inline.iter().flat_map(|it| &it.variables);
            let roles = system.role.iter().flat_map(|it| &it.settings);
            for variable in system.flags.iter().chain(&system.without).chain(inline).chain(roles).filter(is_variable) {
                assert!(crate::model::tells_stop_time(variable), "{variable}");
            }
        }
    }

    #[test]
    fn words_are_flags_programs_or_variables() {
        assert!(says("-server", "-server") && says("-bootstrap-expect=3", "-bootstrap-expect"));
        assert!(says("/usr/local/bin/etcdctl", "etcdctl") && says("VAULT_RAFT_NODE_ID=", "VAULT_RAFT_NODE_ID"));
        assert!(!says("-retry-join=consul-server", "-server"));
    }
}
