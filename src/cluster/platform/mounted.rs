//! What the ConfigMaps among the manifests bring into a container: files and variables.

use std::collections::HashMap;

use crate::cluster::{Cluster, ContainerRef, Distance};
use crate::hook::File;
use crate::model::{Body, ConfigMap, EnvSource, EnvVar, Object, Spanned, expand};
use crate::source::Span;

/// So many workloads of one name are asked whether a ConfigMap is theirs.
const MOST_NAMESAKES: usize = 32;

/// A file from a ConfigMap.
pub(in crate::cluster) struct MountedFile<'c> {
    /// Where the container finds it.
    pub(in crate::cluster) path: String,
    /// What is in it, with its place in the ConfigMap.
    pub(in crate::cluster) text: &'c Spanned<String>,
    executable: bool,
}

/// A variable of a container, as it is written.
pub(in crate::cluster) struct Variable<'c> {
    /// Its name.
    pub(in crate::cluster) name: &'c str,
    /// Its value, with `$(NAME)` left in it; `None` if only the cluster knows it.
    pub(in crate::cluster) text: Option<&'c str>,
    /// Where that is written.
    pub(in crate::cluster) place: Span,
    /// Whether that is in a ConfigMap.
    pub(in crate::cluster) elsewhere: bool,
    /// Whether the kubelet puts other variables into it.
    refers: bool,
}

impl Cluster<'_> {
    /// The files that a container has from ConfigMaps.
    pub(in crate::cluster) fn mounted_files(&self, container: ContainerRef<'_>) -> Vec<MountedFile<'_>> {
        let mut files = Vec::new();
        let volumes = self.template_of(container.workload).map_or(&[][..], |template| &template.spec.config_maps);
        if volumes.is_empty() {
            return files;
        }
        let mounted = container.container.mounts.iter().flat_map(|mount| {
            volumes
                .iter()
                .filter(|volume| mount.volume.as_ref() == Some(&volume.volume))
                .map(move |volume| (mount, volume))
        });
        for (mount, volume) in mounted {
            let Some(map) = self.config_map(container, &volume.config_map) else { continue };
            files.extend(map.data.iter().filter_map(|(key, text)| {
                let shown = match volume.items.iter().find(|(item, _)| item == key) {
                    Some((_, path)) => path,
                    None if volume.items.is_empty() => key,
                    None => return None,
                };
                let path = match &mount.sub_path {
                    Some(sub_path) if sub_path == shown => mount.path.clone(),
                    Some(_) => return None,
                    None => format!("{}/{shown}", mount.path.trim_end_matches('/')),
                };
                Some(MountedFile { path, text, executable: volume.executable })
            }));
        }
        files
    }

    /// All that is written for a container to read, each text with its place: its words, its variables, and its files.
    pub(in crate::cluster) fn texts_of<'c>(&'c self, container: ContainerRef<'c>) -> Vec<(Span, &'c str)> {
        let written = container.container;
        let lists = written.command.iter().chain(&written.args).flat_map(|list| &list.value);
        let words = lists.filter_map(|word| word.set()).map(|word| (word.place(), word.value.as_str()));
        let variables = written.env.iter().filter_map(|entry| match (&entry.value, entry.source.as_deref()) {
            (Some(text), _) | (None, Some(EnvSource::Variables(text))) => Some((entry.place, text.as_str())),
            (None, Some(EnvSource::ConfigMap { name, key })) => {
                let (_, text) = self.config_map(container, name)?.data.iter().find(|(entry, _)| entry == key)?;
                Some((text.place(), text.value.as_str()))
            }
            (None, None) => None,
        });
        let maps = written.config_env.iter().filter_map(|map| self.config_map(container, map));
        let entries = maps.flat_map(|map| &map.data).map(|(_, text)| text);
        let files = self.mounted_files(container).into_iter().map(|file| file.text);
        words.chain(variables).chain(entries.chain(files).map(|text| (text.place(), text.value.as_str()))).collect()
    }

    /// The file that a container's own `nginx.conf` names for the number of the process.
    pub fn pid_file_of_nginx(&self, container: ContainerRef<'_>) -> Option<&str> {
        let settings = self.mounted_files(container).into_iter().find(|file| file.path.ends_with("/nginx.conf"))?;
        settings.text.value.lines().find_map(|line| Some(line.trim().strip_prefix("pid ")?.split_once(';')?.0.trim()))
    }

    /// The variables of a container; of two with one name the later one holds.
    pub(in crate::cluster) fn written_variables<'c>(&'c self, container: ContainerRef<'c>) -> Vec<Variable<'c>> {
        let written = container.container;
        let mapped = |name, text: &'c Spanned<String>| Variable {
            name,
            text: Some(text.as_str()).filter(|text| !is_to_substitute(text)),
            place: text.key,
            elsewhere: true,
            refers: false,
        };
        let maps = written.config_env.iter().filter_map(|map| self.config_map(container, map));
        let mut all: Vec<_> = maps.flat_map(|map| &map.data).map(|(name, text)| mapped(name.as_str(), text)).collect();
        all.extend(written.env.iter().map(|entry| {
            let own = |text| Variable { name: &entry.name, text, place: entry.place, elsewhere: false, refers: false };
            match (&entry.value, entry.source.as_deref()) {
                (Some(text), _) => own(Some(text.as_str())),
                (None, Some(EnvSource::Variables(text))) => Variable { refers: true, ..own(Some(text.as_str())) },
                (None, Some(EnvSource::ConfigMap { name, key })) => {
                    let data = self.config_map(container, name).map_or(&[][..], |map| &map.data);
                    let found = data.iter().find(|(entry, _)| entry == key);
                    found.map_or_else(|| own(None), |(_, text)| mapped(&entry.name, text))
                }
                (None, None) => own(None),
            }
        }));
        all
    }

    /// Those of them that ConfigMaps give it, each with its place, its name and its value.
    pub(in crate::cluster) fn mapped_variables<'c>(
        &'c self,
        container: ContainerRef<'c>,
    ) -> Vec<(Span, &'c str, &'c str)> {
        let is_mapped = |entry: &EnvVar| matches!(entry.source.as_deref(), Some(EnvSource::ConfigMap { .. }));
        if container.config_env.is_empty() && !container.env.iter().any(is_mapped) {
            return Vec::new();
        }
        let mapped = self.written_variables(container).into_iter().filter(|variable| variable.elsewhere);
        let is_overridden = |name: &str| container.env.iter().any(|entry| entry.name == name && entry.value.is_some());
        let mapped = mapped.filter(|variable| !is_overridden(variable.name));
        mapped.filter_map(|variable| Some((variable.place, variable.name, variable.text?))).collect()
    }

    /// The variables of a container by their names; `None` for those that only the cluster knows.
    pub(in crate::cluster) fn variables<'c>(&'c self, container: ContainerRef<'c>) -> HashMap<&'c str, Option<String>> {
        let mut variables: HashMap<&str, Option<String>> = HashMap::new();
        for variable in self.written_variables(container) {
            let value = match variable.text {
                Some(text) if variable.elsewhere => number(text),
                Some(text) if variable.refers => expand(text, |name| variables.get(name)?.as_deref()),
                text => text.map(str::to_owned),
            };
            variables.insert(variable.name, value);
        }
        variables
    }

    /// The nearest ConfigMap of a name that a container's pod can mean. Of several, the one for its environment counts, and for
    /// a pod of all environments that of production, unless another workload of its name is beside that.
    pub(in crate::cluster) fn config_map(&self, container: ContainerRef<'_>, name: &str) -> Option<&ConfigMap> {
        let own = container.workload.object;
        let named = self.lookup().config_maps(name).iter().filter_map(|&id| self.object(id));
        let maps = named.filter(|object| object.name() == name && self.share_namespace(object, own));
        let has_own_user = |map: &Object| {
            let is_beside = |it: &Object| self.distance(it, map) <= Distance::Folder;
            !is_beside(own) && self.objects_called(&own.kind, own.name()).take(MOST_NAMESAKES).any(is_beside)
        };
        let oddness = |map: &Object| {
            let is_for_other = self.purpose_of(map) != self.purpose_of(own);
            (has_own_user(map), is_for_other, map.namespace() != own.namespace(), !self.is_of_production(map))
        };
        let placed: Vec<(Distance, &Object)> = maps.map(|map| (self.distance(map, own), map)).collect();
        let least = placed.iter().map(|(distance, _)| *distance).min()?;
        let near = placed.iter().filter(|(distance, _)| *distance == least).map(|(_, map)| *map);
        let is_choice = placed.len() > 1 && least <= Distance::Near;
        let nearest = near.min_by_key(|map| is_choice.then(|| oddness(map)))?;
        // As in `k8s/config/` and `k8s/apps/web/`.
        let is_the_only_one = || {
            own.namespace().is_some_and(|namespace| nearest.namespace() == Some(namespace))
                && placed.len() == 1
                && self.relations.scope.are_cousins(nearest, own)
                && !self.are_for_other_places(nearest, own)
        };
        match &nearest.body {
            Body::ConfigMap(map) if least <= Distance::Near || is_the_only_one() => Some(map),
            _ => None,
        }
    }
}

/// The value that holds for a name, as it is written.
pub(in crate::cluster) fn value_of<'c>(variables: &[Variable<'c>], name: &str) -> Option<&'c str> {
    variables.iter().rfind(|it| it.name == name)?.text
}

/// The file of a path.
pub(in crate::cluster) fn file_at<'c>(files: &[MountedFile<'c>], path: &str) -> Option<File<'c>> {
    let file = files.iter().find(|file| file.path == path)?;
    Some(File { text: &file.text.value, executable: file.executable })
}

/// Whether a value is nothing but `${NAME}`, for Flux or `envsubst`.
fn is_to_substitute(text: &str) -> bool {
    let name = text.strip_prefix("${").and_then(|rest| rest.strip_suffix('}'));
    name.is_some_and(|name| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_'))
}

/// A number or a time. What else stands in a ConfigMap may be a placeholder that is replaced later.
fn number(text: &str) -> Option<String> {
    let is_number = text.starts_with(|first: char| first.is_ascii_digit())
        && text.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '.');
    is_number.then(|| text.to_owned())
}
