//! On which volume the folder is that a server writes to.

use super::systems::System;
use super::{Data, Missed};
use crate::cluster::platform::image::Image;
use crate::cluster::platform::mounted::{Variable, value_of};
use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::model::{Container, EnvSource, EnvVar, Field, Mount, Storage, Volume};

/// Words in the paths of `/etc` that are no settings of a server.
const OF_SYSTEM: &[&str] = &["cert", "group", "hosts", "passwd", "pki", "ssl", "time", "tls"];

/// By how many letters a folder is called after a system: `postgres`, `mongo`.
const LETTERS_OF_A_NAME: usize = 4;

impl Cluster<'_> {
    /// Whether only the cluster knows the folder that a variable names for a server, or where one of its volumes is.
    pub(super) fn hides_its_folder(&self, container: ContainerRef<'_>, system: &System) -> bool {
        let variables = self.written_variables(container);
        variables.iter().any(|it| it.text.is_none() && system.variables.iter().any(|name| name == it.name))
            || container.mounts.iter().any(|mount| mount.path.is_empty())
    }

    /// Whether no container of a workload mounts the volume of a name.
    fn is_unmounted(&self, workload: WorkloadRef<'_>, volume: &Field<String>) -> bool {
        let (Some(template), Some(name)) = (self.template_of(workload), volume.known()) else { return false };
        template.spec.containers.iter().chain(&template.spec.init_containers).all(|it| {
            it.volumes.iter().all(|used| used.value != *name) && it.mounts.iter().all(|mount| mount.volume.is_some())
        })
    }

    pub(super) fn data_of<'c>(
        &'c self,
        container: ContainerRef<'c>,
        system: &'static System,
        variables: &[Variable<'c>],
    ) -> Data<'c> {
        let volumes = self.template_of(container.workload).map_or(&[][..], |template| &template.spec.volumes);
        let named = named_folders(container, system, |name| value_of(variables, name));
        let usual = system.folders.iter().map(String::as_str).filter(|_| named.is_empty());
        let folders = || named.iter().copied().chain(usual.clone());
        let volume_of = |name: &String| volumes.iter().find(|volume| volume.name.known() == Some(name));
        let image = container.container.parsed_image().filter(|_| named.is_empty());
        let home_beside = |path: &str| image.and_then(|image| system.home_beside(&image, path));
        let mut mounts = container.container.mounts.iter().filter(|mount| {
            // Configuration is often mounted into the same folder.
            let files =
                mount.volume.as_ref().and_then(volume_of).is_some_and(|volume| volume.storage == Storage::Files);
            !files && folders().any(|folder| is_within(folder, &mount.path) || may_hold_data(&mount.path, folder))
        });
        let official = image.filter(|image| system.is_official(image));
        let is_untold = !container.env_from && container.words().next().is_none() && !has_settings(container);
        let own =
            official.or(image.filter(|image| is_untold && system.is_of_makers(image))).zip(system.own_volume.as_ref());
        let covered =
            |path: &str| own.filter(|(image, own)| own.hides(path, image)).map(|(_, own)| own.folder.as_str());
        let is_used = |path: &str| home_beside(path).is_none() && covered(path).is_none();
        let is_kept = |mount: &Mount| mount.volume.as_ref().and_then(volume_of).is_none_or(Volume::lasts);
        // Bitnami's charts mount the claim as `data` into an `emptyDir`.
        let holds_others = |outer: &Mount| {
            !is_kept(outer)
                && mounts.clone().any(|inner| {
                    let has_data = is_called_for_data(&inner.path) || named.iter().any(|it| is_within(it, &inner.path));
                    inner.path != outer.path && is_within(&inner.path, &outer.path) && has_data
                })
        };
        // In whichever order they are written, a part of a folder that lasts does not stand for it, unless that is for the data.
        let is_part = |inner: &Mount| {
            let is_around = |outer: &Mount| outer.path.len() < inner.path.len() && is_within(&inner.path, &outer.path);
            !is_called_for_data(&inner.path) && mounts.clone().any(|outer| is_around(outer) && is_kept(outer))
        };
        // Nor does `conf` beside `data`.
        let is_aside = |own: &Mount| {
            !is_called_for_data(&own.path)
                && !folders().any(|folder| is_within(folder, &own.path))
                && mounts.clone().any(|other| {
                    is_called_for_data(&other.path) && is_kept(other) && !is_within(&other.path, &own.path)
                })
        };
        let used = mounts.clone().find(|it| is_used(&it.path) && !holds_others(it) && !is_part(it) && !is_aside(it));
        let Some(mount) = used.or_else(|| mounts.next()) else {
            let elsewhere = {
                let lasting = volumes.iter().filter(|it| it.lasts() && !it.is_on_every_node()).map(|it| &it.name);
                let workload = container.workload;
                let is_partial = || workload.selector.is_none() || self.has_placeholders(workload);
                lasting.chain(&workload.claim_names).any(|name| !self.is_unmounted(workload, name))
                    || workload.claim_templates > 0 && is_partial()
            };
            let missed = || {
                let usual = official.and_then(|image| mounted_elsewhere(container, system, &image, volumes));
                usual.or_else(|| named_elsewhere(container, system, variables, volumes))
            };
            return if elsewhere { missed().map_or(Data::Unknown, Data::Missed) } else { Data::Nowhere(None) };
        };
        let volume = mount.volume.as_ref().and_then(volume_of);
        let covered = covered(&mount.path);
        let moved = own.filter(|(image, own)| own.was_at(&mount.path, image)).map(|_| "a folder for its version");
        if volume.is_none_or(Volume::lasts)
            && let Some(writes_to) = home_beside(&mount.path).or(covered).or(moved)
        {
            // No file keeps the start script of a later version from refusing that mount.
            let has_own_start = !container.config_env.is_empty() || container.command.is_some();
            let may_be_told = names(container, &mount.path)
                || if moved.is_some() { has_own_start } else { has_settings(container) }
                || covered.or(moved).is_some() && container.env_from;
            let variable = system.variables.first().map(String::as_str);
            let missed = Missed {
                volume,
                mounted: &mount.path,
                writes_to,
                variable,
                is_covered: covered.is_some(),
                is_outdated: moved.is_some(),
            };
            return if may_be_told { Data::Unknown } else { Data::Missed(missed) };
        }
        if covered.is_some() || own.is_some_and(|(_, own)| own.has_below(&mount.path)) {
            return Data::Unknown;
        }
        let Some(volume) = volume else {
            return if container.workload.claim_templates > 0 { Data::Own } else { Data::Unknown };
        };
        let below = named
            .iter()
            .copied()
            .chain(served_folder(container))
            .find_map(|folder| folder.strip_prefix(mount.path.trim_end_matches('/')));
        let below = below.unwrap_or("").trim_matches('/');
        let workload = container.workload;
        let has_own_node = || {
            (self.takes_node_alone(workload) || self.counts_on_domains(workload))
                && self.replicas_of(workload).lowest > Some(1)
        };
        match volume.storage {
            _ if mount.by_pod => Data::Own,
            _ if mount.read_only || system.saves_nothing(container) && volume.lasts() => Data::Unknown,
            Storage::HostPath(_) if has_own_node() => Data::Own,
            Storage::Temporary => Data::Nowhere(Some(volume.place.place())),
            Storage::Files => Data::Unknown,
            // A variable may be the pod's name.
            _ if below.contains('$') || names_by_variable(container, &mount.path) => Data::Unknown,
            _ if system.apart.iter().any(|name| asks_for_several(container, variables, name)) => Data::Own,
            _ if system.is_named_by_variable(container) => Data::Unknown,
            _ if (official.is_some() || workload.is_stateful()) && system.goes_by_pod(container) => {
                let may_be_told = has_settings(container) || container.env_from;
                match (may_be_told, workload.is_stateful()) {
                    (true, _) => Data::Unknown,
                    (false, true) => Data::Own,
                    (false, false) => Data::ByName(volume),
                }
            }
            Storage::Claim | Storage::HostPath(_) | Storage::Disk | Storage::Other => {
                Data::Shared { volume, part: mount.sub_path.as_deref(), below }
            }
        }
    }
}

/// A volume that is mounted where others keep the data of such a server, and of which nothing tells the official image:
/// `/var/lib/mongodb`, `/data`.
fn mounted_elsewhere<'c>(
    container: ContainerRef<'c>,
    system: &'static System,
    image: &Image<'_>,
    volumes: &'c [Volume],
) -> Option<Missed<'c>> {
    let stem = system.name.get(..LETTERS_OF_A_NAME)?.to_ascii_lowercase();
    let is_for_data = |path: &str| {
        let is_in =
            |top| path.strip_prefix(top).is_some_and(|rest| rest.starts_with(&stem) && may_hold_data(path, top));
        path.trim_end_matches('/') == "/data" || ["/data/", "/var/lib/"].into_iter().any(is_in)
    };
    let mount = container.container.mounts.iter().find(|mount| is_for_data(&mount.path) && !mount.read_only)?;
    let volume = volumes.iter().find(|volume| volume.name.known() == mount.volume.as_ref());
    let writes_to = system.home(image)?;
    let may_name_it = |word: &str| {
        let flag = word.split('=').next().unwrap_or(word);
        flag.starts_with("--config") || flag == "-f" || system.flags.iter().any(|known| known == flag)
    };
    let words = || container.words().flatten();
    let has_options = words().any(may_name_it) || words().next().is_some_and(|first| first.starts_with("$("));
    let may_be_told = names(container, &mount.path) || has_settings(container) || container.env_from || has_options;
    let variable = system.variables.first().map(String::as_str);
    (volume.is_none_or(Volume::lasts) && !may_be_told).then_some(Missed {
        volume,
        mounted: &mount.path,
        writes_to,
        variable,
        is_covered: false,
        is_outdated: false,
    })
}

/// A volume that is mounted in the usual folder of a server, which a variable sends to one without any volume.
fn named_elsewhere<'c>(
    container: ContainerRef<'c>,
    system: &'static System,
    variables: &[Variable<'c>],
    volumes: &'c [Volume],
) -> Option<Missed<'c>> {
    let (variable, folder) = system.variables.iter().find_map(|name| Some((name, value_of(variables, name)?)))?;
    // Bitnami's images link their folders to one another.
    container.named_image().filter(|_| !is_of_bitnami(container.container))?;
    let home = system.own_volume.as_ref().map(|own| &own.folder).or(system.folders.first())?;
    let mount = container.container.mounts.iter().find(|it| it.path.trim_end_matches('/') == home && !it.read_only)?;
    let volume = volumes.iter().find(|volume| volume.name.known() == mount.volume.as_ref());
    let is_plain = folder.starts_with('/') && !folder.contains(['$', ',']) && container.words().next().is_none();
    let is_apart = container.mounts.iter().all(|it| !is_within(folder, &it.path) && !is_within(&it.path, folder));
    let may_be_told = names(container, &mount.path) || has_settings(container);
    (is_plain && is_apart && volume.is_none_or(Volume::lasts) && !may_be_told).then_some(Missed {
        volume,
        mounted: &mount.path,
        writes_to: "the folder that a variable names",
        variable: Some(variable),
        is_covered: false,
        is_outdated: false,
    })
}

/// The folders that a container's variables and flags name.
pub(super) fn named_folders<'c>(
    container: ContainerRef<'c>,
    system: &'c System,
    value: impl Fn(&str) -> Option<&'c str>,
) -> Vec<&'c str> {
    let container = container.container;
    let mut folders: Vec<&str> = system.variables.iter().filter_map(|name| value(name)).collect();
    let words: Vec<&str> = container.words().flatten().flat_map(str::split_whitespace).collect();
    for flag in &system.flags {
        let joined = words.iter().filter_map(|word| word.strip_prefix(flag.as_str())?.strip_prefix('='));
        let next = words.windows(2).filter_map(|pair| match pair {
            [name, value] if name == flag => Some(*value),
            _ => None,
        });
        folders.extend(joined.chain(next));
    }
    if folders.is_empty() && is_of_bitnami(container) {
        folders.extend(system.of_bitnami.iter().find_map(|name| value(name)));
    }
    let has_file = words.iter().any(|word| *word == "-f" || word.split('=').next() == Some("--config"));
    if folders.is_empty() && !has_file && !is_of_bitnami(container) {
        folders
            .extend(system.by_role.iter().filter(|(role, _)| words.contains(&role.as_str())).map(|it| it.1.as_str()));
    }
    folders.retain(|folder| folder.starts_with('/'));
    folders
}

/// Whether the image of a container is Bitnami's, in whatever registry.
pub(super) fn is_of_bitnami(container: &Container) -> bool {
    container.named_image().is_some_and(|image| image.contains("bitnami"))
}

/// The folder that MinIO is given, without a flag: `server /data/shop`.
fn served_folder(container: ContainerRef<'_>) -> Option<&str> {
    container.container.words().flatten().flat_map(str::split_whitespace).skip_while(|it| *it != "server").nth(1)
}

/// Whether an argument or a variable of a container names a folder, by whatever name.
fn names(container: ContainerRef<'_>, folder: &str) -> bool {
    let folder = folder.trim_end_matches('/');
    let container = container.container;
    let values = container.env.iter().filter_map(|entry| entry.value.as_deref());
    container.words().flatten().chain(values).any(|text| text.contains(folder))
}

/// Whether an argument or a variable names a folder below another one with a variable in it: `server /data/$(POD_NAME)`.
fn names_by_variable(container: ContainerRef<'_>, folder: &str) -> bool {
    let start = format!("{}/", folder.trim_end_matches('/'));
    let of_data = container.env.iter().filter(|entry| entry.name.contains("DATA")).filter_map(made_of_others);
    let mut words = container.words().flatten().flat_map(str::split_whitespace).chain(of_data);
    words.any(|word| word.split_once(&start).is_some_and(|(_, below)| below.contains('$')))
}

/// The value of a variable into which the kubelet puts others.
pub(super) fn made_of_others(entry: &EnvVar) -> Option<&str> {
    if let Some(EnvSource::Variables(text)) = entry.source.as_deref() { Some(text) } else { None }
}

/// Whether a variable of a container, or an argument that sets the same, asks for more than one of something.
fn asks_for_several(container: ContainerRef<'_>, variables: &[Variable<'_>], name: &str) -> bool {
    let one = format!("{name}=1");
    variables.iter().any(|it| it.name == name && it.text != Some("1"))
        || container.words().flatten().any(|word| word.contains(name) && !word.ends_with(&one))
}

/// Whether a container has settings that nobody here reads, or a start of its own: either may name another folder.
pub(super) fn has_settings(container: ContainerRef<'_>) -> bool {
    !container.config_env.is_empty()
        || container.command.is_some()
        || container
            .working_dir
            .as_ref()
            .is_some_and(|folder| container.mounts.iter().any(|it| is_within(folder, &it.path)))
        || container.mounts_files()
        || container
            .mounts
            .iter()
            .any(|it| it.path.starts_with("/etc/") && !OF_SYSTEM.iter().any(|word| it.path.contains(word)))
        || container
            .words()
            .flatten()
            .any(|word| word.rsplit_once('.').is_some_and(|(_, end)| ["cnf", "conf"].contains(&end)))
}

impl ContainerRef<'_> {
    /// Whether it has files of a ConfigMap or a Secret that may be settings.
    pub(in crate::cluster) fn mounts_files(&self) -> bool {
        let volumes = self.workload.template.iter().flat_map(|template| &template.spec.volumes);
        let mut names = volumes.filter(|volume| volume.storage == Storage::Files).map(|volume| volume.name.known());
        let names_a_file = || {
            self.env.iter().any(|it| it.name.contains("CONF"))
                || self.words().flatten().any(|word| word.starts_with("--config") || word == "-f")
        };
        let mounts = || self.mounts.iter().filter(|mount| !mount.is_for_credentials() || names_a_file());
        names.any(|name| name.is_some() && mounts().any(|mount| mount.volume.as_ref() == name))
    }
}

impl Mount {
    /// Whether it is called as folders for passwords and certificates are.
    pub(in crate::cluster) fn is_for_credentials(&self) -> bool {
        self.path.split('/').any(|folder| ["certs", "secrets", "secrets-store", "ssl", "tls"].contains(&folder))
    }
}

/// Whether a path is a server's folder, or lies in it and is not called after what servers keep beside their data.
pub(super) fn may_hold_data(path: &str, folder: &str) -> bool {
    const BESIDE: &[&str] = &[
        "/.cache", "/.gradle", "/.m2", "/.npm", "archive", "backup", "cert", "dump", "import", "log", "plugin",
        "schema", "snapshot", "ssl", "tls", "user_", "wal",
    ];
    let below = path.strip_prefix(folder.trim_end_matches('/')).unwrap_or("");
    is_within(path, folder) && !BESIDE.iter().any(|word| below.contains(word))
}

/// Whether a folder is called as those are in which servers keep their data, within a larger one.
fn is_called_for_data(path: &str) -> bool {
    let name = path.trim_end_matches('/').rsplit('/').next().unwrap_or(path);
    name.contains("data") || ["db", "docker", "mnesia"].contains(&name) || name.parse::<u32>().is_ok()
}

/// Whether a path is a folder, or lies in it.
pub(in crate::cluster) fn is_within(path: &str, folder: &str) -> bool {
    let folder = folder.trim_end_matches('/');
    !folder.is_empty() && path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_holds_itself_and_what_is_below() {
        assert!(is_within("/data", "/data") && is_within("/data/db", "/data/") && !is_within("/database", "/data"));
        assert!(!is_within("/data", "/"));
    }
}
