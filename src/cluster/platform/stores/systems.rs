//! Which server with data a container runs, and what is known about its images.

use std::sync::LazyLock;

use foldhash::HashMap;
use serde::Deserialize;

use super::folders::{has_settings, is_within, made_of_others, may_hold_data};
use crate::cluster::ContainerRef;
use crate::cluster::platform::alone::election_by_flag;
use crate::cluster::platform::data;
use crate::cluster::platform::image::{Image, program_of, watches, without_hosts};
use crate::cluster::platform::mounted::{Variable, value_of};
use crate::cluster::platform::state::is_in_front;
use crate::model::Storage;

/// A row of `data/stores.yaml`, where its fields are explained.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct System {
    pub(super) name: String,
    pub(super) images: Vec<String>,
    pub(super) servers: Vec<String>,
    #[serde(default)]
    runs_args: bool,
    pub(super) roles: Option<String>,
    pub(super) folders: Vec<String>,
    #[serde(default)]
    port: Option<i64>,
    #[serde(default)]
    pub(super) own_volume: Option<OwnVolume>,
    #[serde(default)]
    bitnami: Vec<String>,
    #[serde(default)]
    made_by: Vec<String>,
    #[serde(default)]
    upon: Vec<String>,
    #[serde(default)]
    solitary: bool,
    #[serde(default)]
    pub(super) rootless: bool,
    #[serde(default)]
    begins_in: Option<String>,
    #[serde(default)]
    pub(super) variables: Vec<String>,
    #[serde(default)]
    pub(super) flags: Vec<String>,
    #[serde(default)]
    pub(super) of_bitnami: Vec<String>,
    #[serde(default)]
    pub(super) apart: Vec<String>,
    #[serde(default)]
    by_host: Vec<String>,
    #[serde(default)]
    without: Vec<String>,
    #[serde(default)]
    pub(super) waits: bool,
    #[serde(default)]
    pub(super) standby: Option<String>,
    #[serde(default)]
    pub(super) expendable: bool,
    pub(super) by_role: Option<(String, String)>,
    pub(super) copy: Option<String>,
    pub(super) copier: Option<String>,
    #[serde(default)]
    in_memory: Vec<(String, String)>,
    #[serde(default)]
    pub(super) partner: Option<Partner>,
    #[cfg_attr(not(test), expect(dead_code, reason = "for people, and for the test that each row has one"))]
    source: String,
}

/// Another server without whose data those of a system are of no use.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Partner {
    pub(super) name: String,
    pub(super) variable: String,
}

/// A volume that the official image of a system declares.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OwnVolume {
    pub(super) folder: String,
    #[serde(default)]
    before: Option<u32>,
}

impl OwnVolume {
    fn is_in(&self, image: &Image<'_>) -> bool {
        self.before.is_none_or(|before| major(image).is_some_and(|major| major < before))
    }

    /// Whether it was at a path, and the version of an image has it no more.
    pub(super) fn was_at(&self, path: &str, image: &Image<'_>) -> bool {
        major(image).is_some() && !self.is_in(image) && path.trim_end_matches('/') == self.folder
    }

    /// Whether it hides what is mounted at a path. The runtime lets go of it only for a mount at the very same path.
    /// Source: containerd `internal/cri/server/container_create.go`, `volumeMounts`.
    pub(super) fn hides(&self, path: &str, image: &Image<'_>) -> bool {
        self.is_in(image) && is_within(&self.folder, path) && path.trim_end_matches('/') != self.folder
    }

    /// Whether a path is below the folder of the data, where the server only writes if it is told to.
    pub(super) fn has_below(&self, path: &str) -> bool {
        is_within(path, &self.folder) && path.trim_end_matches('/') != self.folder
    }
}

/// The major version of the server in an image: 16 of `16.2`, and of `0.8.0-pg16`.
fn major(image: &Image<'_>) -> Option<u32> {
    let named = image.tag?.split(['-', '.']).find_map(|part| part.strip_prefix("pg")?.parse().ok());
    named.or_else(|| image.version().first().copied())
}

impl System {
    /// Whether nothing in a pod can tell its server of others.
    pub(super) fn is_solitary(&self, container: ContainerRef<'_>) -> bool {
        let spec = container.workload.template.as_ref().map(|template| &template.spec);
        self.solitary
            && container.parsed_image().is_some_and(|image| self.is_official(&image))
            && container.words().next().is_none()
            && !has_settings(container)
            && !container.is_prepared()
            && spec.is_some_and(|spec| spec.containers.iter().all(|it| it.span == container.span || watches(it)))
    }

    /// Whether a file of settings leaves a member no role for which it keeps anything.
    pub(super) fn is_idle_by(&self, settings: &str) -> bool {
        let value =
            |key: &str| settings.lines().find_map(|line| Some(line.strip_prefix(key)?.strip_prefix(':')?.trim()));
        let is_written = |setting: &str| setting.split_once('=').is_some_and(|(key, due)| value(key) == Some(due));
        self.roles.as_deref().and_then(value).is_some_and(|roles| roles.ends_with(']') && are_idle(roles))
            || self.without.iter().any(|all| all.split(' ').all(is_written))
    }

    /// Whether a server is told to write nothing down.
    pub(super) fn saves_nothing(&self, container: ContainerRef<'_>) -> bool {
        let pairs = || container.words().zip(container.words().skip(1));
        let is_told = |(flag, value): &(String, String)| pairs().any(|it| it == (Some(flag), Some(value)));
        let is_default = |(flag, _): &(String, String)| {
            container.parsed_image().is_some_and(|image| self.is_official(&image))
                && container
                    .words()
                    .all(|word| word.is_some_and(|it| !it.starts_with(flag) && !it.contains(['/', '$', '.'])))
        };
        self.in_memory
            .split_first()
            .is_some_and(|(first, rest)| is_told(first) && rest.iter().all(|it| is_told(it) || is_default(it)))
    }

    /// Whether an image is its official one, or only adds to that.
    pub(super) fn is_official(&self, image: &Image<'_>) -> bool {
        self.images.iter().any(|name| image.is_official(name))
            || self.upon.iter().any(|end| image.last(2) == end) && !image.tag.is_some_and(|tag| tag.contains("bitnami"))
    }

    /// Whether an image is that, or one of its own makers.
    pub(super) fn is_of_makers(&self, image: &Image<'_>) -> bool {
        self.is_official(image) || self.made_by.iter().any(|end| image.last(2) == end)
    }

    /// Whether the arguments of the official image begin with a program, and neither with an option nor a file of settings.
    fn is_given_program(&self, container: ContainerRef<'_>) -> bool {
        let is_program = |word: &str| {
            word.starts_with(|c: char| c.is_ascii_lowercase() || c == '/') && !word.contains(['.', ' ', '='])
        };
        self.runs_args
            && container.words().next().flatten().is_some_and(is_program)
            && container.words().all(|word| word.is_some())
            && container.parsed_image().is_some_and(|image| self.is_official(&image))
    }

    /// Whether variables ask for a mode without a folder, or leave a member no role for which it keeps anything.
    pub(super) fn is_idle_with(&self, variables: &[Variable<'_>]) -> bool {
        self.roles.as_ref().and_then(|name| value_of(variables, name)).is_some_and(are_idle)
            || self.without.iter().any(|all| all.split(' ').all(|setting| is_set(variables, setting)))
    }

    /// Whether the official image calls its folder after the pod, as nothing gives the server or its host a name.
    pub(super) fn goes_by_pod(&self, container: ContainerRef<'_>) -> bool {
        let spec = container.workload.template.as_ref().map(|template| &template.spec);
        !self.by_host.is_empty()
            && !container.env.iter().any(|entry| self.by_host.contains(&entry.name))
            && !container.words().flatten().any(|word| self.by_host.iter().any(|name| word.contains(name)))
            && spec.is_some_and(|spec| spec.hostname.is_absent() && spec.host_network.or(false) == Some(false))
    }

    /// Whether the name that it calls its folder after is made of variables, of which one may be the pod's name.
    pub(super) fn is_named_by_variable(&self, container: ContainerRef<'_>) -> bool {
        container.env.iter().any(|entry| self.by_host.contains(&entry.name) && made_of_others(entry).is_some())
    }

    /// Where an image keeps its data, if a path is where only those of other makers do: a folder, or words for it.
    pub(super) fn home_beside(&'static self, image: &Image<'_>, path: &str) -> Option<&'static str> {
        self.home(image).filter(|home| is_within(home, "/bitnami") != is_within(path, "/bitnami"))
    }

    /// Where an image does, if it is Bitnami's or of the system's own makers.
    pub(super) fn home(&'static self, image: &Image<'_>) -> Option<&'static str> {
        const BITNAMI: &[&str] = &["bitnami", "bitnamilegacy", "bitnamisecure"];
        if image.repository.split('/').any(|part| BITNAMI.contains(&part)) {
            let named = self.bitnami.iter().find(|home| home.ends_with(image.name));
            return named.or(self.bitnami.first()).map(String::as_str);
        }
        let own_volume = self.own_volume.as_ref().filter(|own| own.is_in(image)).map(|own| &own.folder);
        let usual = match (self.folders.as_slice(), image.version().first()) {
            // Each major version has a folder of its own: `influxdb`, `influxdb2`.
            ([first, second, ..], major) if second.strip_suffix('2') == Some(first) => match major {
                Some(1) => Some(first),
                Some(2) => Some(second),
                _ => None,
            },
            (folders, _) => folders.first(),
        };
        self.begins_in.as_ref().or(own_volume).or(usual).filter(|_| self.is_of_makers(image)).map(String::as_str)
    }
}

/// Whether a variable is as the list of systems writes it: `NAME=value`.
pub(super) fn is_set(variables: &[Variable<'_>], setting: &str) -> bool {
    setting.split_once('=').is_some_and(|(name, value)| value_of(variables, name) == Some(value))
}

fn are_idle(roles: &str) -> bool {
    const IDLE: &[&str] = &["", "ingest", "ml", "remote_cluster_client", "transform"];
    !roles.is_empty() && roles.split(['[', ']', ',', ' ', '"']).all(|role| IDLE.contains(&role))
}

static SYSTEMS: LazyLock<Vec<System>> = LazyLock::new(|| data::rows(include_str!("../../../../data/stores.yaml")));

/// The first row of each image.
static BY_IMAGE: LazyLock<HashMap<&str, usize>> = LazyLock::new(|| {
    let rows = SYSTEMS.iter().enumerate().rev();
    rows.flat_map(|(row, system)| system.images.iter().map(move |image| (image.as_str(), row))).collect()
});

/// What images call the script that starts their server.
const START_SCRIPTS: &[&str] = &["docker-entrypoint.sh", "entrypoint.sh", "run.sh", "start.sh"];

pub(super) fn system_by_image(container: ContainerRef<'_>) -> Option<&'static System> {
    let image = container.container.parsed_image().filter(|it| !it.is_named_for_backend())?;
    let row = |name: &str| BY_IMAGE.get(name).copied();
    // Who copies images into a registry without folders keeps their maker in the name.
    let name = image.name.strip_prefix("bitnami-").unwrap_or(image.name);
    let first = row(program_of(name)).into_iter().chain(row(image.last(2))).min()?;
    SYSTEMS.get(first)
}

/// The system of an image of any name that listens where the server does, and has a volume where that keeps its data.
fn system_by_habits(container: ContainerRef<'_>) -> Option<&'static System> {
    let own = container.container;
    let volumes = container.workload.body.template.as_ref().map_or(&[][..], |template| &template.spec.volumes);
    let is_of_files =
        |name: Option<&String>| volumes.iter().any(|it| it.name.known() == name && it.storage == Storage::Files);
    let system = SYSTEMS.iter().filter(|system| system.port.is_some()).find(|system| {
        let is_for_data = |path: &str| system.folders.iter().any(|folder| may_hold_data(path, folder));
        own.ports.iter().any(|port| port.port.known() == system.port.as_ref())
            && own.mounts.iter().any(|mount| is_for_data(&mount.path) && !is_of_files(mount.volume.as_ref()))
    });
    system.filter(|_| !is_in_front(own))
}

pub(super) fn system_of(container: ContainerRef<'_>) -> Option<&'static System> {
    let system = system_by_image(container).or_else(|| system_by_habits(container))?;
    let is_among = |names: &dyn Fn(&str) -> bool| {
        // A flag that ends its line has no value: `df -h`.
        let lines = container.container.words().flatten().flat_map(|it| it.split_inclusive('\n'));
        let mut words = without_hosts(lines.flat_map(|line| line.split(' '))).flat_map(str::split_whitespace);
        words.any(|word| names(word) || names(word.rsplit('/').next().unwrap_or(word)))
    };
    // The start script of an image runs another script in place of the server.
    let is_task = |it: &str| it.starts_with('/') || !["entrypoint", "start", "="].iter().any(|word| it.contains(word));
    let has_script = container.words().next().flatten().and_then(|it| it.strip_suffix(".sh")).is_some_and(is_task);
    let is_started = container.container.command.is_none() && !has_script && !system.is_given_program(container)
        || is_among(&|word| START_SCRIPTS.contains(&word) || system.servers.iter().any(|known| known == word));
    let is_other = is_among(&|word| {
        system.without.iter().any(|known| known == word || Some(known.as_str()) == word.split('=').next())
    });
    // An operator may be called after what it looks after.
    let knows_elections = is_among(&|word| election_by_flag(word).is_some());
    (is_started && !is_other && !knows_elections && !container.starts_nothing()).then_some(system)
}

#[cfg(test)]
mod tests {
    use super::SYSTEMS;
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        let text = include_str!("../../../../data/stores.yaml");
        assert_eq!(SYSTEMS.len(), written_rows(text));
        assert!(SYSTEMS.iter().all(|system| system.source.starts_with("https://")));
    }

    #[test]
    fn a_config_map_is_read_that_sets_the_mode_of_a_server() {
        for system in SYSTEMS.iter() {
            let modes = system.without.iter().filter(|it| it.contains('=') && !it.starts_with('-'));
            for setting in modes.chain(&system.copy).chain(&system.roles).chain(&system.apart) {
                assert!(crate::model::tells_stop_time(setting), "{setting}");
            }
        }
    }
}
