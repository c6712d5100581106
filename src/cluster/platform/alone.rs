//! What a pod says about being meant to be the only one: whether it elects a leader, and signs that a second one would
//! repeat its work, or want what it has.

use std::sync::LazyLock;

use serde::Deserialize;

use super::data::rows;
use super::image::{Image, name_and_words};
use super::mounted::value_of;
use super::state::is_in_front;
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::model::{Container, EnvVar, Spanned, Storage, Volume};
use crate::source::Span;

/// Why a workload gets no second pod.
pub(crate) const BY_COMMENT: &str = "a comment wants one pod only";
/// Another reason for that.
pub(crate) const BY_CHART: &str = "the chart refuses more than one pod";
/// And another.
const BY_OPEN_SWITCH: &str = "a value that is not in sight decides whether it has to be alone";

/// What a variable may say.
const TOLD: &str = "it is told that it is the only one";

/// Flags and variables by which controllers elect a leader, as letters alone.
const ELECTION: &[&str] = &["leaderelect", "enableleaderelection", "leaderelection", "leaderelectionenabled"];
/// The same for not doing so.
const NO_ELECTION: &str = "disableleaderelection";

/// What programs are called that start work when it is due.
const CLOCKS: &[&str] = &["apscheduler", "scheduler", "cron", "crond", "singleton"];

/// How the names of workloads end that lead others.
const HEADS: &[&str] = &["coordinator", "head", "jobmanager", "leader", "master", "namenode", "primary"];

/// A row of `data/sole.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Sole {
    name: String,
    #[serde(default)]
    words: Vec<String>,
    why: String,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

static SOLE: LazyLock<Vec<Sole>> = LazyLock::new(|| rows(include_str!("../../../data/sole.yaml")));

/// What turns the name of a flag or a variable into its opposite.
pub(super) const WITHOUT: &[&str] = &["disable", "disabled", "no", "skip", "wait"];

/// Devices that any number of programs may open, and what is no device.
const OPEN_TO_ALL: &[&str] = &["dri", "fuse", "kmsg", "kvm", "log", "net", "null", "random", "shm", "snd", "urandom"];

impl Cluster<'_> {
    /// Whether of several pods of a workload one leads, and the others wait.
    pub fn elects_leader(&self, workload: WorkloadRef<'_>) -> bool {
        self.election_of(workload).is_some_and(|(elects, _)| elects)
    }

    /// Whether a controller elects a leader, and where that is written; `None` where nothing tells.
    pub(in crate::cluster) fn election_of(&self, workload: WorkloadRef<'_>) -> Option<(bool, Span)> {
        let by_default = || self.containers(workload).find_map(|container| Some((false, by_scaffold(container)?)));
        self.written_election(workload).or_else(by_default)
    }

    /// Whether a flag or a variable switches the election off, so that the program knows one.
    pub fn is_told_not_to_elect(&self, workload: WorkloadRef<'_>) -> bool {
        self.written_election(workload).is_some_and(|(elects, _)| !elects)
    }

    fn written_election(&self, workload: WorkloadRef<'_>) -> Option<(bool, Span)> {
        let told = self.containers(workload).find_map(|container| {
            let lists = container.container.command.iter().chain(&container.container.args);
            // The last one holds, and a script is one item.
            let mut items = lists.flat_map(|list| &list.value).filter_map(|word| word.set()).rev();
            items.find_map(|item| Some((item.split_whitespace().rev().find_map(election_by_flag)?, item.place())))
        });
        let set = |variable: &EnvVar| Some((elects(&variable.name, variable.value.as_deref()?)?, variable.place));
        let mapped = || {
            let mut variables = self.containers(workload).flat_map(|container| self.mapped_variables(container));
            variables.find_map(|(place, name, value)| Some((elects(name, value)?, place)))
        };
        told.or_else(|| self.containers(workload).flat_map(|container| &container.container.env).find_map(set))
            .or_else(mapped)
    }

    /// Where a pod takes a GPU in a way that the scheduler does not count.
    pub(in crate::cluster) fn uncounted_gpu(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let spec = &self.template_of(workload)?.spec;
        let takes_one = |variable: &&EnvVar| {
            let is_some = |devices: &str| !["", "none", "void"].contains(&devices);
            variable.name == "NVIDIA_VISIBLE_DEVICES" && variable.value.as_deref().is_some_and(is_some)
        };
        let by_variable = spec.containers.iter().flat_map(|it| &it.env).find(takes_one).map(|it| it.place);
        let is_counted = || spec.containers.iter().any(|it| !it.devices.is_empty());
        by_variable
            .or_else(|| spec.runtime_class.set().filter(|it| it.value == "nvidia" && !is_counted()).map(Spanned::place))
    }

    /// Where something is written that a second pod might do again, or want for itself, and what is so there.
    pub(in crate::cluster) fn sign_of_one(&self, workload: WorkloadRef<'_>) -> Option<(Span, &'static str)> {
        let template = self.template_of(workload)?;
        let address = || {
            let mut annotations = template.annotations.entries.iter();
            let fixed =
                annotations.find(|label| is_address(&label.key, label.value.known().map_or("", String::as_str)));
            Some((fixed?.place(), "an address belongs to one pod"))
        };
        let device = || {
            let device = template.spec.volumes.iter().find(|volume| is_device(volume));
            Some((device?.place.place(), "a device of its node may belong to one pod"))
        };
        let network = || {
            let shared = &template.spec.host_network;
            let is_asked = shared.or(false) != Some(false) && self.services_of(workload).next().is_some();
            let place = shared.place().filter(|_| is_asked).or_else(|| self.open_host_port(workload))?;
            Some((place, "its port on the node belongs to one pod"))
        };
        let controller = || {
            let manager = self.containers(workload).find(|it| is_manager(it.container) || is_operator(*it))?;
            self.election_of(workload).is_none().then(|| (manager.title(), "nothing says that it elects a leader"))
        };
        let clock = || {
            let name = workload.object.name();
            // Celery's, which an image may start by a variable.
            let is_beat = name == "beat" || name.ends_with("celery-beat") || name.ends_with("celerybeat");
            let is_clock = is_beat || name.split(['-', '_']).any(|word| CLOCKS.contains(&word));
            (is_clock && !self.elects_leader(workload))
                .then(|| (workload.object.title(), "each of its pods may start what is due"))
        };
        let head = || {
            let name = workload.object.name();
            let is_head = name.trim_end_matches("-deployment").rsplit('-').next().is_some_and(|it| HEADS.contains(&it));
            (is_head && workload.replicas.or(1) == Some(1) && !self.elects_leader(workload))
                .then(|| (workload.object.title(), "each of its pods may lead a group of its own"))
        };
        let bot = || {
            let name = workload.object.name().trim_end_matches("-deployment");
            let mut names =
                name.split('-').skip(1).chain([name]).chain(template.spec.containers.iter().map(Container::name));
            let mut words = self.containers(workload).flat_map(|it| it.container.words().flatten());
            let is_bot = names.any(|it| it == "bot") || words.any(|it| ["bot.js", "bot.py"].contains(&it));
            let is_bridge =
                self.containers(workload).any(|it| it.named_image().is_some_and(|it| it.contains("/mautrix/")));
            (is_bot || is_bridge).then(|| (workload.object.title(), "each of its pods may answer every message"))
        };
        let said = || {
            let one = workload.replicas.set().filter(|replicas| replicas.value == 1)?;
            let why = self.said_sole.get(&workload.id).copied().or(workload.is_sole.then_some(BY_COMMENT))?;
            Some((one.place(), why))
        };
        let mapped = || {
            let mut variables = self.containers(workload).flat_map(|container| self.mapped_variables(container));
            variables.find_map(|(place, name, value)| Some((place, sign_in_variable(name, value)?)))
        };
        let unwritten = || self.unwritten(workload).iter().find_map(|it| Some((it.place, it.sign_of_one?)));
        let open = || Some((self.containers(workload).find_map(|it| self.open_switch(it))?, BY_OPEN_SWITCH));
        self.containers(workload)
            .find_map(sign_in)
            .or_else(mapped)
            .or_else(|| Some((self.uncounted_gpu(workload)?, "one pod may take all the memory of a GPU")))
            .or_else(said)
            .or_else(address)
            .or_else(device)
            .or_else(network)
            .or_else(controller)
            .or_else(clock)
            .or_else(head)
            .or_else(bot)
            .or_else(unwritten)
            .or_else(open)
    }

    /// Where a flag or a variable decides whether a program has to be alone, and only the cluster knows its value.
    fn open_switch(&self, container: ContainerRef<'_>) -> Option<Span> {
        let decides = |name: &str| {
            name == "SESSION_DRIVER"
                || elects(name, "false").is_some()
                || has_part(name, CLOCKS) && has_part(name, &["enable", "enabled"])
        };
        let is_open = |word: &str| word.contains("=$") && election_by_flag(word).is_some();
        let variables = self.written_variables(container);
        let variable = variables
            .iter()
            .find(|it| it.text.is_none() && decides(it.name) && value_of(&variables, it.name).is_none());
        variable.map(|it| it.place).or_else(|| container.words().flatten().any(is_open).then(|| container.title()))
    }

    /// Whether the pods of a workload form a group that may refuse a member of another version.
    /// Source: <https://www.keycloak.org/server/update-compatibility>, trinodb/trino#17514
    pub(in crate::cluster) fn takes_one_version(&self, workload: WorkloadRef<'_>) -> bool {
        const GROUPS: &[&str] = &["flink", "hazelcast", "ignite", "keycloak", "trino"];
        self.containers(workload).any(|it| {
            // Programs have some of them built in.
            let ports = it.ports.iter().filter_map(|port| port.name.known().map(String::as_str));
            let image = it.image_name().filter(|_| !is_in_front(it.container));
            image.into_iter().chain(ports).any(|name| GROUPS.contains(&name))
                || image.is_some_and(|name| name.starts_with("keycloak-"))
                    && it.words().any(|word| word == Some("start"))
                || self.written_variables(it).iter().any(|it| ["KC_CACHE", "KC_DB"].contains(&it.name))
        })
    }
}

/// Whether a value switches on what its variable is called after.
pub(super) fn is_on(value: &str) -> bool {
    ["1", "on", "true", "yes"].iter().any(|on| value.eq_ignore_ascii_case(on))
}

/// Whether a name has one of some words, in whatever capitals.
pub(super) fn has_part(name: &str, words: &[&str]) -> bool {
    name.split(|it: char| !it.is_alphabetic()).any(|part| words.iter().any(|word| part.eq_ignore_ascii_case(word)))
}

/// Why a variable is for one pod.
pub(super) fn sign_in_variable(name: &str, value: &str) -> Option<&'static str> {
    match (name, value) {
        ("SESSION_BACKEND" | "SESSION_DRIVER" | "SESSION_STORE" | "SESSION_TYPE", "file" | "filesystem" | "memory") => {
            Some("each of its pods has sessions of its own")
        }
        ("FILESYSTEM_DISK" | "FILESYSTEM_DRIVER", "local" | "public")
        | ("STORAGE_BACKEND" | "STORAGE_DRIVER" | "STORAGE_TYPE", "local") => {
            Some("each of its pods may have uploads of its own")
        }
        (name, id) if name.ends_with("GROUP_INSTANCE_ID") && !id.is_empty() && !id.contains('$') => {
            Some("Kafka keeps one consumer for each instance's id")
        }
        ("SINGLE_INSTANCE", on) if is_on(on) => Some(TOLD),
        ("REPLICATION_SLOT", slot) if !slot.contains('$') => Some("a slot of PostgreSQL has one reader"),
        (name, "polling") if name.starts_with("TELEGRAM_") => Some("Telegram lets one pod ask for updates"),
        ("SPARK_MODE", "master") => Some("without ZooKeeper each Spark master leads a cluster"),
        ("MQTT_CLIENT_ID", id) if !id.contains('$') => Some("a broker keeps one connection for each client's id"),
        _ if is_on(value) && has_part(name, CLOCKS) && !has_part(name, WITHOUT) => {
            Some("each of its pods may start what is due")
        }
        _ => None,
    }
}

/// What a word of a command says about an election.
pub(super) fn election_by_flag(word: &str) -> Option<bool> {
    let flag = word.strip_prefix('-')?;
    let (name, value) = flag.split_once('=').unwrap_or((flag, "true"));
    elects(name, value)
}

/// What a flag or a variable says about an election.
fn elects(name: &str, value: &str) -> Option<bool> {
    let is = |known: &str| {
        let letters = name.bytes().filter(u8::is_ascii_alphabetic);
        letters.map(|letter| letter.to_ascii_lowercase()).eq(known.bytes())
    };
    // Kafka's is about its partitions.
    let is_own = || {
        ["_LEADER_ELECTION_ENABLED", "_ENABLE_LEADER_ELECTION"].iter().any(|end| name.ends_with(end))
            && !name.contains("UNCLEAN")
    };
    let is_off = ["false", "0", "no", "off"].iter().any(|off| value.eq_ignore_ascii_case(off));
    if is(NO_ELECTION) {
        Some(is_off)
    } else {
        (ELECTION.iter().any(|known| is(known)) || (is_off || value.eq_ignore_ascii_case("true")) && is_own())
            .then_some(!is_off)
    }
}

/// Whether a container's program is called as kubebuilder calls those that it makes, and builds without a shell.
pub(in crate::cluster) fn is_manager(container: &Container) -> bool {
    container.words().next().flatten().is_some_and(|program| program.rsplit('/').next() == Some("manager"))
}

/// Whether a container runs an operator, by its workload, and its image or command: a webhook beside it often has the same image.
fn is_operator(container: ContainerRef<'_>) -> bool {
    let is_told_so = || container.words().flatten().any(|word| word == "operator");
    container.workload.object.name().ends_with("operator")
        && (container.image_name().is_some_and(|name| name.ends_with("operator")) || is_told_so())
}

/// Where a container runs a `manager` that was made by kubebuilder, whose flag for an election is off by default, and that
/// has its other flags. Source: kubebuilder `testdata/project-v4/cmd/main.go`.
fn by_scaffold(container: ContainerRef<'_>) -> Option<Span> {
    let words: Vec<&str> = container.container.words().collect::<Option<_>>()?;
    let has = |flag: &str| words.iter().any(|word| word.trim_start_matches('-').starts_with(flag));
    let scaffolded = has("health-probe-bind-address") || has("metrics-bind-address") || has("metrics-addr");
    let place = container.container.command.as_ref().map(Spanned::place);
    place.filter(|_| is_manager(container.container) && scaffolded && !has("config") && !has("leader"))
}

fn sign_in(container: ContainerRef<'_>) -> Option<(Span, &'static str)> {
    let own = container.container;
    let words: Vec<&str> = name_and_words(own).collect();
    let maker_and_name = own.named_image().map(|it| Image::parse(it).last(2));
    let sole = sole_program(&words, maker_and_name);
    let counts_one = |variable: &&EnvVar| {
        let name = variable.name.to_ascii_lowercase();
        let of = name.strip_suffix("_replicas").filter(|_| variable.value.as_deref() == Some("1"));
        of.is_some_and(|of| format!("_{}_", own.name().replace('-', "_")).contains(&format!("_{of}_")))
    };
    let told = || Some((own.env.iter().find(counts_one)?.place, TOLD));
    let set = || own.env.iter().find_map(|it| Some((it.place, sign_in_variable(&it.name, it.value.as_ref()?)?)));
    sole.map(|row| (container.title(), row.why.as_str())).or_else(told).or_else(set)
}

/// Why a command is for one pod.
pub(super) fn sign_in_command(command: &str) -> Option<&'static str> {
    Some(&sole_program(&command.split_whitespace().collect::<Vec<_>>(), None)?.why)
}

/// The program of which only one may run, by the words of a command or the last two parts of an image's repository.
fn sole_program(words: &[&str], image: Option<&str>) -> Option<&'static Sole> {
    SOLE.iter().find(|row| {
        if row.name.contains('/') {
            return image == Some(&row.name);
        }
        let mut behind = words.iter().copied().skip_while(|word| !word.ends_with(&row.name));
        behind.any(|word| row.words.is_empty() || row.words.iter().any(|own| own == word))
    })
}

/// Whether an annotation gives a pod its address, by Calico, Kube-OVN or Multus.
fn is_address(key: &str, value: &str) -> bool {
    key.starts_with("cni.projectcalico.org/ipAddrs")
        || ["ovn.kubernetes.io/ip_address", "ovn.kubernetes.io/ip_pool"].contains(&key) && value.contains(['.', ':'])
        || key == "k8s.v1.cni.cncf.io/networks" && ["\"ips\"", "\"mac\""].iter().any(|field| value.contains(field))
}

/// Whether a volume is a device of the node that may be for one pod.
pub(super) fn is_device(volume: &Volume) -> bool {
    let Storage::HostPath(path) = &volume.storage else { return false };
    let name = path.strip_prefix("/dev/").and_then(|below| below.split('/').next());
    name.is_some_and(|name| !name.is_empty() && !OPEN_TO_ALL.contains(&name))
}

#[cfg(test)]
mod tests {
    use super::SOLE;
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        let text = include_str!("../../../data/sole.yaml");
        assert_eq!(SOLE.len(), written_rows(text));
    }
}
