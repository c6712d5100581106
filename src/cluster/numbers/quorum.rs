//! Groups whose members vote: a majority has to be up.

mod members;

use std::cell::LazyCell;

use serde::Deserialize;

use self::members::{Member, has_part};
use super::arithmetic::{Round, quorum_tolerance, resolve};
use crate::cluster::relations::select::{Match, matches};
use crate::cluster::{Cluster, Distance, Limit, Of, WorkloadRef};
use crate::model::Budget;
use crate::source::Span;

/// How the flags and variables end that list the members of a group.
const LISTS: &[&str] = &[
    "--initial-cluster",
    "--join",
    "ETCD_INITIAL_CLUSTER",
    "QUORUM_VOTERS",
    "ZOOKEEPER_SERVERS",
    "ZOO_SERVERS",
    "initial_master_nodes",
];

/// How bad an even number of members is.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Even {
    /// One member more that can fail, and nothing gained. Two tolerate nothing.
    #[default]
    Warning,
    /// Members vote in groups of three or so, or leave one out: only two are too few.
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
    /// Whether some members have no vote.
    pub has_observers: bool,
    /// Whether members that stop in order count no more, so that only those which are killed cost the majority.
    pub leaves: bool,
    /// The command without which a new pod is no member.
    pub admits: Option<&'static str>,
}

impl Quorum {
    /// Whether none of its members may be away, so that nothing is won by letting them go one after another.
    pub fn needs_all(&self) -> bool {
        self.tolerates == 0 && self.even != Even::Info && !self.leaves
    }
}

impl Cluster<'_> {
    /// Whether several Kafka brokers refuse writes as soon as one of them is away.
    /// Source: <https://kafka.apache.org/documentation/#brokerconfigs_min.insync.replicas>
    pub(in crate::cluster) fn writes_to_all(&self, workload: WorkloadRef<'_>) -> bool {
        const LEAST: &[&str] = &["KAFKA_MIN_INSYNC_REPLICAS", "KAFKA_CFG_MIN_INSYNC_REPLICAS"];
        let Some(brokers) = self.replicas_of(workload).lowest.filter(|pods| *pods > 1) else { return false };
        let variables = self.containers(workload).flat_map(|it| self.written_variables(it));
        let mut least = variables.filter(|it| LEAST.contains(&it.name)).filter_map(|it| it.text?.parse::<i64>().ok());
        workload.is_stateful() && least.any(|it| it == brokers) && !self.has_running_peer(workload)
    }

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

    /// Whether a group that runs may refuse another such list.
    pub fn keeps_list_of_members(&self, workload: WorkloadRef<'_>) -> bool {
        self.member_of(workload).is_some_and(|member| member.keeps_list())
    }

    /// Where a variable lists the members of a group, whose value is in no manifest here.
    pub fn hidden_list_of_members(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let mut variables = self.containers(workload).flat_map(|container| self.written_variables(container));
        variables.find(|it| it.text.is_none() && LISTS.iter().any(|end| it.name.ends_with(end))).map(|it| it.place)
    }

    /// Whether they mount a ConfigMap that is not known here, and that may list them.
    pub fn may_list_members_in_file(&self, workload: WorkloadRef<'_>) -> bool {
        let volumes = self.template_of(workload).map_or(&[][..], |template| &template.spec.config_maps);
        let first = self.containers(workload).next();
        first.is_some_and(|container| volumes.iter().any(|it| self.config_map(container, &it.config_map).is_none()))
    }

    /// Where a script lists them by a loop, as `zk-$i`: it may count up to a number of its own.
    pub fn loop_over_members(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let counts =
            |text: &str| text.contains("-$") && text.split_whitespace().any(|word| matches!(word, "for" | "while"));
        let mut texts = self.containers(workload).flat_map(|container| self.texts_of(container));
        texts.find(|(_, text)| counts(text)).map(|(place, _)| place)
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
            let words = || container.words().flatten().flat_map(str::split_whitespace);
            let apart = words().zip(words().skip(1)).filter(|(flag, _)| flag.starts_with('-'));
            let mut flags = words().filter_map(|it| it.split_once('=')).chain(apart);
            variable.map(|variable| variable.place).or_else(|| flags.any(tells).then(|| container.title()))
        })
    }

    /// How many replicas of a workload can lose one and still answer: two, but three where they vote.
    pub fn fewest_to_lose_one(&self, workload: WorkloadRef<'_>) -> i64 {
        let votes = self.member_of(workload).is_some_and(|member| member.votes == Match::Yes);
        if votes { 3 } else { 2 }
    }

    /// The budget that would let the majority of a group go once that has so many members.
    pub fn budget_too_loose_for<'c>(&'c self, workload: WorkloadRef<'c>, members: i64) -> Option<Of<'c, Budget>> {
        let pods = |amount| resolve(amount, members, Round::Up);
        self.budgets_of(workload).find(|budget| match budget.limit() {
            Limit::MinAvailable(amount) => pods(&amount.value).is_some_and(|kept| kept <= members / 2),
            Limit::MaxUnavailable(amount) => pods(&amount.value) > Some((members - 1) / 2),
            Limit::Neither | Limit::Unknown => false,
        })
    }

    /// How a group keeps its majority while nodes are drained.
    pub fn majority_advice(&self, workload: WorkloadRef<'_>) -> String {
        match self.budgets_of(workload).next() {
            Some(budget) => format!("{}: that is right at every size", self.one_at_a_time_advice(budget)),
            None => self.guard(workload).0,
        }
    }

    fn group_of(&self, workload: WorkloadRef<'_>) -> Option<(Match, Quorum)> {
        if !workload.is_replicated() {
            return None;
        }
        let replicas = self.replicas_of(workload);
        let members = replicas.declared.max(replicas.lowest).filter(|members| *members > 1)?;
        let member = self.member_of(workload).filter(|member| !member.knows_no_peers())?;
        let Member { votes, system, .. } = member;
        let texts = self.texts_of(member.container);
        // As in `server.4=zk-3:2888:3888:observer`.
        let has_observers = texts.iter().any(|(_, text)| text.contains("888:observer"));
        let is_other_number = self.has_members_elsewhere(&member, members) || member.lists_fewer_than(members);
        let votes = if is_other_number { Match::Unknown } else { votes };
        // An arbiter votes, too.
        let images = |workload: WorkloadRef<'_>| {
            let images = self.containers(workload).filter_map(|it| it.container.image_name().map(str::to_owned));
            images.collect::<Vec<_>>()
        };
        let is_arbiter = |other: WorkloadRef<'_>| {
            other.id != workload.id
                && other.is_arbiter()
                && !self.containers(other).any(|it| member.is_apart_from(&self.settings_of(it)))
                && !self.is_called_after_another(other, workload)
                && (has_part(other.object.name(), "garbd")
                    || images(other).iter().any(|it| images(workload).contains(it)))
        };
        let arbiter = self.neighbours_of(workload.object).any(is_arbiter);
        let members = members + i64::from(arbiter);
        let tolerates = quorum_tolerance(members);
        Some((
            votes,
            Quorum {
                system: &system.name,
                members,
                arbiter,
                tolerates,
                even: system.even,
                has_observers,
                leaves: system.leaves,
                admits: member.admits(&texts),
            },
        ))
    }

    /// Whether the name of an arbiter is that of another workload than this one, with one more word.
    fn is_called_after_another(&self, arbiter: WorkloadRef<'_>, workload: WorkloadRef<'_>) -> bool {
        let stem = arbiter.object.name().rsplit_once('-').map_or("", |(stem, _)| stem);
        stem != workload.object.name()
            && self.neighbours_of(arbiter.object).any(|it| it.object.name() == stem && self.member_of(it).is_some())
    }

    /// Whether the pods of a workload are only a part of their group: one for each zone, or for each cluster.
    fn has_members_elsewhere(&self, member: &Member<'_>, own: i64) -> bool {
        let workload = member.container.workload;
        let name = workload.object.name();
        let lists_others = |settings: Vec<String>| {
            let joined = settings.iter().filter_map(|word| word.split_once('='));
            let apart = settings.iter().zip(settings.iter().skip(1)).map(|(flag, value)| (&**flag, &**value));
            let mut lists = joined.chain(apart).filter(|(key, _)| LISTS.iter().any(|end| key.ends_with(end)));
            lists.any(|(_, list)| has_others(list, name, own))
        };
        // Among variants a budget is related to neither.
        let selects = |budget: &Of<'_, Budget>, pods: WorkloadRef<'_>| {
            let both = budget.selector.as_ref().filter(|it| !it.is_empty()).zip(self.template_of(pods));
            both.is_some_and(|(selector, pods)| matches(selector, &pods.labels) == Match::Yes)
                && self.distance(budget.object, pods.object) <= Distance::Near
                && self.share_namespace(budget.object, pods.object)
        };
        let budgets = LazyCell::new(|| self.all_budgets().filter(|it| selects(it, workload)).collect::<Vec<_>>());
        let is_fellow = |other: WorkloadRef<'_>| {
            let has_same_service =
                workload.service_name.known().is_some_and(|it| other.service_name.known() == Some(it));
            let has_same_budget = |fellow: &Member<'_>| {
                fellow.system.name == member.system.name && budgets.iter().any(|it| selects(it, other))
            };
            let is_joined = |fellow| has_same_service || member.is_grouped_with(&fellow) || has_same_budget(&fellow);
            other.object.name() != name && self.member_of(other).is_some_and(is_joined)
        };
        self.containers(workload).any(|it| lists_others(self.settings_of(it)))
            || member.follows_another()
            || self.neighbours_of(workload.object).any(is_fellow)
    }
}

impl WorkloadRef<'_> {
    /// Whether it is called or set up as a member that votes, and keeps no data.
    pub(in crate::cluster) fn is_arbiter(&self) -> bool {
        let mut variables = self.template.iter().flat_map(|it| &it.spec.containers).flat_map(|it| &it.env);
        variables.any(|it| it.name == "MONGODB_REPLICA_SET_MODE" && it.value.as_deref() == Some("arbiter"))
            || ["arbiter", "arbitrator", "garbd", "tiebreaker", "witness"]
                .iter()
                .any(|part| has_part(self.object.name(), part))
    }
}

/// Whether a list has more members than a workload has pods, and not just those that more replicas would add: other names, or
/// its first pod's in several domains.
fn has_others(list: &str, workload: &str, pods: i64) -> bool {
    // ZooKeeper has the port for clients behind a member: `zk-0:2888:3888;2181`.
    let is_member = |word: &&str| !word.trim_start_matches("0.0.0.0:").chars().all(|it| it.is_ascii_digit());
    let members = || list.split([',', ';', ' ', '\n']).filter(is_member);
    let stem = format!("{workload}-");
    let is_own = |member: &str| {
        member.contains('$') || member.split(&stem).skip(1).any(|rest| rest.starts_with(|it: char| it.is_ascii_digit()))
    };
    members().zip(1..).any(|(_, number)| number > pods)
        && (!members().all(is_own) || members().filter(|it| names_pod(it, &format!("{stem}0"))).nth(1).is_some())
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pods_are_told_from_others_whose_names_are_longer() {
        assert!(names_pod("1@zk-0.zk:9093,2@zk-1.zk:9093", "zk-1") && names_pod("zk-1", "zk-1"));
        assert!(!names_pod("my-zk-1.zk zk-10 zk-1-log", "zk-1"));
    }
}
