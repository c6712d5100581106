//! What the scripts and pipelines of a project give a chart when they call Helm, by themselves or through a tool.

use std::path::Path;

use crate::cluster::{Installer, Repositories};
use crate::compose::helm::{Call, Decider, VARIABLE, counts_pods, is_recipe};
use crate::lint::File;
use crate::source::{Source, SourceId, folder_of, to_u32};
use crate::yaml;

/// The values of a call of Helm.
pub(super) struct Given<'g> {
    call: &'g Call,
    /// The texts of its files.
    files: Vec<String>,
}

impl Given<'_> {
    /// What they have for a key: the last file holds, and `--set` wins over all files.
    pub(super) fn value(&self, key: &str) -> Option<String> {
        let set =
            self.call.sets.iter().rev().find_map(|set| Some(set.strip_prefix(key)?.strip_prefix('=')?.to_owned()));
        let value = set.or_else(|| self.files.iter().rev().find_map(|text| value_in(text, key)))?;
        Some(if value.contains(['$', '{']) { VARIABLE.to_owned() } else { value })
    }

    /// The keys at which they decide something otherwise than the chart's own.
    pub(super) fn deciders(&self, own: &str) -> Vec<Decider> {
        let sets = self.call.sets.iter().filter_map(|set| set.split_once('='));
        let of_files = self.files.iter().flat_map(|values| Decider::all_in(values, own));
        of_files.chain(Decider::among(sets.map(|(key, value)| (key.to_owned(), value)), own)).collect()
    }
}

/// One of those that install the chart of a `Chart.yaml`, if each that may do so has values that change something. Only those
/// count that may have all of some `values`.
pub(super) fn changer_of<'f>(
    is_change: impl Fn(&Given<'_>) -> bool,
    values: &[&str],
    recipe: &Source,
    repositories: &Repositories,
    files: &(impl Iterator<Item = &'f File> + Clone),
) -> Option<String> {
    let read = |path: &str| repositories.text_of(&format!("{}/{path}", recipe.top().trim_end_matches('/')));
    let mut first = None;
    for Install { file, call, paths } in installs(recipe, repositories) {
        let has =
            |name: &&str| call.files.iter().any(|file| file.contains(VARIABLE) || Path::new(file).ends_with(name));
        if paths.is_none() && !call.is_for_any() || !values.iter().all(has) {
            continue;
        }
        first = first.or(paths.is_some().then_some(file));
        let paths: Vec<String> = paths.into_iter().flatten().flatten().collect();
        let changes = |paths: &Vec<&str>| {
            is_change(&Given { call: &call, files: paths.iter().filter_map(|path| read(path)).collect() })
        };
        ways(&paths, files).iter().all(changes).then_some(())?;
    }
    first
}

/// Whether one of them installs the chart of a `Chart.yaml` without a file of values, or a key about its pods or its budget.
pub(super) fn takes_defaults(recipe: &Source, repositories: &Repositories) -> bool {
    installs(recipe, repositories).iter().any(|Install { call, paths, .. }| {
        !call.may_be_trial && paths.as_ref().is_some_and(Vec::is_empty) && !call.sets.iter().any(|set| counts_pods(set))
    })
}

/// Whether one of them installs it at all.
pub(super) fn is_installed(recipe: &Source, repositories: &Repositories) -> bool {
    installs(recipe, repositories).iter().any(|it| it.paths.is_some() && !it.call.may_be_trial)
}

/// A call of Helm that deploys.
struct Install {
    /// The script or pipeline that it is in.
    file: String,
    call: Call,
    /// Its files of values, if it names the chart in question.
    paths: Option<Vec<Option<String>>>,
}

/// All that may be for the chart of a `Chart.yaml`.
fn installs(recipe: &Source, repositories: &Repositories) -> Vec<Install> {
    let chart = folder_of(recipe.within_project());
    let install = |file: &str, call: Call| {
        let paths = call.files_for(chart, folder_of(file));
        call.deploys_from(file).then(|| Install { file: file.to_owned(), call, paths })
    };
    let mut all = Vec::new();
    for command in repositories.commands_above(recipe.location()).iter().flat_map(|commands| commands.iter()) {
        all.extend(Call::all_in(&command.line).into_iter().filter_map(|call| install(&command.file, call)));
    }
    let installers = (repositories.installers)(recipe.location());
    let of_tools = installers.iter().filter_map(|Installer { file, call }| install(file, call.clone()));
    // A module or a role that takes a chart from anywhere tells nothing of this one.
    let any_beside = format!("{}/{VARIABLE}", folder_of(chart));
    all.extend(of_tools.filter(|it| it.paths.is_some() || it.call.chart == any_beside));
    if all.iter().any(|it| it.paths.is_some() && !it.call.may_be_trial) {
        all.retain(|it| !it.call.may_be_trial);
    }
    all
}

/// Some paths once for each file that the first one with a variable may be: `values/$SERVICE.yaml`.
fn ways<'p, 'f: 'p>(paths: &'p [String], files: &(impl Iterator<Item = &'f File> + Clone)) -> Vec<Vec<&'p str>> {
    let written: Vec<&str> = paths.iter().map(String::as_str).collect();
    let Some((pattern, (before, behind))) = written.iter().find_map(|it| Some((*it, it.split_once(VARIABLE)?))) else {
        return vec![written];
    };
    let fits = |path: &&str| {
        let name = path.strip_prefix(before).and_then(|rest| rest.strip_suffix(behind));
        name.is_some_and(|name| !name.contains('/')) && !is_recipe(path) && !written.contains(path)
    };
    let values = files.clone().filter(|file| file.objects.is_empty()).map(|file| file.source.within_project());
    let with = |path| written.iter().map(|it| if *it == pattern { path } else { *it }).collect();
    let all: Vec<_> = values.filter(fits).map(with).collect();
    if all.is_empty() { vec![written] } else { all }
}

/// What a file of values has at a key such as `api.replicas`.
pub(super) fn value_in(values: &str, key: &str) -> Option<String> {
    let parsed = yaml::parse(SourceId(0), values, 0..to_u32(values.len()));
    Some(parsed.trees.first()?.root().at(&key.split('.').collect::<Vec<_>>())?.text().to_owned())
}
