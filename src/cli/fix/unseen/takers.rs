//! What takes a chart of the repository, and is not rendered with it: another chart, a kustomization, or an Application that
//! is printed first. And what takes its values.

use std::fs;
use std::path::Path;

use serde_yaml::Value;

use super::effect::{Effect, by_values, folder_named};
use crate::cli::beside::read;
use crate::cli::charts::is_packed;
use crate::cli::paths::{name_of, physical_file, slashes};
use crate::compose::helm::{Package, Repository, Start, is_helmfile, releases};
use crate::source::SourceId;

/// What the values of a chart do to those that it takes from a registry or as a packed copy; and to those beside it, unless
/// it `is_rendered`.
pub(super) fn by_wrapper(file: &Path, recipe: &str, is_rendered: bool) -> Vec<Effect> {
    let Some(folder) = file.parent() else { return Vec::new() };
    let names_in = |folder: &Path| fs::read_dir(folder).into_iter().flatten().flatten().map(|it| name_of(&it.path()));
    let recipe = parsed(recipe);
    let unseen = items(&recipe, "dependencies").filter_map(|item| {
        let word = |key| item.get(key)?.as_str();
        let (name, repository) = (word("name")?, word("repository").filter(|it| !it.is_empty())?);
        let is_copy = |it: String| it.starts_with(&format!("{name}-")) && is_packed(Path::new(&it));
        let is_seen = if repository.starts_with("file:") {
            is_rendered && !names_in(&folder.join("charts")).any(is_copy)
        } else {
            folder.ends_with(name) || folder.join("charts").join(name).is_dir()
        };
        (!is_seen).then(|| (name, word("alias").unwrap_or(name)))
    });
    let unseen: Vec<(&str, &str)> = unseen.collect();
    let files = names_in(folder).take_while(|_| !unseen.is_empty()).filter(|name| name.starts_with("values"));
    let mut effects = Vec::new();
    for values in files.filter_map(|name| read(&folder.join(name))).map(|text| parsed(&text)) {
        effects.extend(unseen.iter().filter_map(|(name, key)| given(name, values.get(key)?)));
    }
    effects
}

/// What a kustomization does to the charts that it takes from a registry.
pub(super) fn by_kustomization(recipe: &str) -> Vec<Effect> {
    let recipe = parsed(recipe);
    let charts = items(&recipe, "helmCharts").filter(|item| item.get("repo").is_some());
    charts.filter_map(|item| given(item.get("name")?.as_str()?, item.get("valuesInline")?)).collect()
}

/// What helmfile or Argo CD does to the files of values that it gives a chart from a registry, which is none of these `charts`.
pub(super) fn by_foreign_releases(file: &Path, text: &str, top: &Path, charts: &[&Path]) -> Vec<Effect> {
    let location = slashes(file);
    if !is_helmfile(&location) && !text.contains("valueFiles:") {
        return Vec::new();
    }
    let all = releases(SourceId(0), &location, text, &Repository { files: &[], read: &|_| None });
    let is_foreign = |it: &Package| !charts.iter().any(|chart| chart.ends_with(&it.name));
    let files = all.into_iter().filter(|it| it.package.as_ref().is_some_and(is_foreign)).flat_map(|it| it.files);
    let found = files.filter_map(|way| match way.start {
        Start::Top => Some(top.join(way.path)),
        Start::Beside => Some(file.with_file_name(way.path)),
        Start::Chart | Start::Found | Start::Registry => None,
    });
    found.map(|file| Effect::Reads(slashes(&physical_file(&file)).into_owned())).collect()
}

/// What an Application does that no rendering has: one that a chart prints, or a patch of one.
pub(super) fn by_application(file: &Path, text: &str) -> Vec<Effect> {
    let value = |key: &str| text.lines().find_map(|line| folder_named(line.trim_start().strip_prefix(key)?));
    let of_printer = || read(&file.parent()?.with_file_name("values.yaml")).filter(|_| text.contains("toYaml"));
    if !text.contains("{{") {
        let patched = value("name:").filter(|_| !text.contains("repoURL"));
        return patched.and_then(|chart| by_values(Some(chart), text)).into_iter().collect();
    }
    match (value("path:"), of_printer()) {
        (Some(chart), values) => {
            let all = [text.split_once("helm:").map(|(_, own)| own), values.as_deref()];
            all.into_iter().flatten().filter_map(|values| by_values(Some(chart.clone()), values)).collect()
        }
        (None, Some(values)) => by_entries(&parsed(&values), DEEPEST),
        (None, None) => Vec::new(),
    }
}

/// What an ApplicationSet does that prints values from its generators, of which nothing is known.
pub(super) fn by_set(text: &str) -> Option<Effect> {
    let (source, helm) = text.split_once("helm:").filter(|(_, helm)| helm.contains("toYaml"))?;
    let path = source.lines().rev().chain(helm.lines()).find_map(|line| line.trim_start().strip_prefix("path:"))?;
    folder_named(path).map(Effect::Values)
}

/// How far down in the values of a chart the applications are that it prints.
const DEEPEST: usize = 3;

/// What such values do, where each application is called as its chart: by its key, its `name` or its `path`.
fn by_entries(values: &Value, levels: usize) -> Vec<Effect> {
    let Some(levels) = levels.checked_sub(1) else { return Vec::new() };
    let keyed = values.as_mapping().into_iter().flatten().map(|(key, entry)| (key.as_str(), entry));
    let listed = values.as_sequence().into_iter().flatten().map(|entry| (None, entry));
    let mut effects = Vec::new();
    for (key, entry) in keyed.chain(listed) {
        let names = ["name", "path"].into_iter().filter_map(|key| entry.get(key)?.as_str()).chain(key);
        effects.extend(names.filter_map(|name| given(&folder_named(name)?, entry)));
        if entry.get("chart").is_none() {
            effects.extend(by_entries(entry, levels));
        }
    }
    effects
}

fn given(chart: &str, values: &Value) -> Option<Effect> {
    by_values(Some(chart.to_owned()), &serde_yaml::to_string(values).ok()?)
}

pub(super) fn items<'v>(mapping: &'v Value, key: &str) -> impl Iterator<Item = &'v Value> + use<'v> {
    mapping.get(key).and_then(Value::as_sequence).into_iter().flatten()
}

pub(super) fn parsed(text: &str) -> Value {
    serde_yaml::from_str(text).unwrap_or_default()
}
