//! Files of values that lie anywhere in a project, and that only a script or a person gives to Helm.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::Texts;
use super::layers::is_stage;
use super::layout::Layout;
use crate::cli::origins::CHART;
use crate::cli::paths::{in_common, name_of};
use crate::compose::helm::values_in;
use crate::model::may_meet_a_fix;

/// With how many of them a chart is rendered that have no word of what fixes depend on: the nearest ones.
const MOST: usize = 16;

/// Such files of a project, with their keys.
pub(super) struct Outside<'p> {
    files: Vec<(&'p Path, BTreeSet<String>)>,
    /// The folders of the project's charts.
    folders: BTreeSet<&'p Path>,
    /// The words of their names.
    charts: BTreeSet<String>,
}

impl<'p> Outside<'p> {
    /// Those among all files of a project that are called as values are, or speak of what fixes depend on and are no manifests.
    pub(super) fn among(files: &(impl Iterator<Item = &'p PathBuf> + Clone), texts: &Texts) -> Self {
        let charts: BTreeSet<&Path> =
            files.clone().filter(|file| file.ends_with(CHART)).filter_map(|it| it.parent()).collect();
        let is_one = |file: &&PathBuf| {
            let is_own = |part: &Path| {
                ["values.yaml", "templates", "charts", "crds", "ci", "tests"].iter().any(|name| part.ends_with(name))
                    && part.parent().is_some_and(|folder| charts.contains(folder))
            };
            file.extension().is_some_and(|ending| ending == "yaml" || ending == "yml") && !file.ancestors().any(is_own)
        };
        let read = |file: &'p PathBuf| {
            let text = texts.read(file).ok()?;
            let keys = top_keys(&text);
            let may_matter = || !keys.contains("apiVersion") && (may_meet_a_fix(&text) || text.contains("eplica"));
            (is_called_values(file) || may_matter()).then_some((file.as_path(), keys))
        };
        Self {
            files: files.clone().filter(is_one).filter_map(read).collect(),
            charts: charts.iter().map(|folder| words(&name_of(folder))).collect(),
            folders: charts,
        }
    }

    /// Those that may be for a chart: it has most of their keys, and they are not called after another one alone.
    pub(super) fn of(&self, layout: &Layout, texts: &Texts) -> Vec<PathBuf> {
        let chart = &layout.folder;
        let inner = layout.below.iter().flatten().chain(layout.dependencies.iter().map(|(alias, _)| alias));
        let mut own = top_keys(&texts.read(&chart.join("values.yaml")).unwrap_or_default());
        own.extend(inner.clone().cloned());
        // Templates read keys that the values do not list. But for a grace period, these are the keys of any chart.
        let mut read = own.clone();
        for template in layout.templates.iter().filter_map(|file| texts.read(file).ok()) {
            read.extend(values_in(&template).filter_map(|key| key.split('.').nth(2)).map(str::to_owned));
        }
        own.extend(read.iter().filter(|key| key.to_ascii_lowercase().contains("grace")).cloned());
        let names: BTreeSet<String> = inner.chain([&name_of(chart)]).map(|name| words(name)).collect();
        let way = |file: &Path| -> Vec<String> {
            file.iter().skip(in_common(file, chart)).map(|it| words(&it.to_string_lossy())).collect()
        };
        let is_named = |file: &Path| way(file).iter().any(|step| names.iter().any(|name| step.contains(name)));
        let is_for_other = |file: &Path| {
            !is_named(file) && way(file).iter().any(|step| self.charts.iter().any(|other| is_called(step, other)))
        };
        let is_for_it = |(file, keys): &&(&Path, BTreeSet<String>)| {
            (has_most(&own, keys) || has_most(&read, keys) && is_named(file))
                && file.ancestors().find(|it| self.folders.contains(it)).is_none_or(|folder| folder == chart)
                && !is_for_other(file)
        };
        let mut files: Vec<&Path> = self.files.iter().filter(is_for_it).map(|(file, _)| *file).collect();
        files.sort_by_key(|file| (std::cmp::Reverse(in_common(file, chart)), *file));
        let counts = |(rank, file): &(usize, &Path)| *rank < MOST || texts.may_meet_a_fix(file);
        files.into_iter().enumerate().filter(counts).map(|(_, file)| file.to_owned()).collect()
    }
}

/// Whether a file is called as values are, after nothing but the chart in a folder, and that has most of its keys.
pub(in crate::cli) fn are_values_for(file: &Path, text: &str, chart: &Path) -> bool {
    let name = words(&name_of(file));
    is_called_values(file)
        && (!name.contains(" values ") || is_called(&name, " values ") || name.contains(&words(&name_of(chart))))
        && has_keys_of(text, chart)
}

/// Whether the values of the chart in a folder have most keys of a text.
pub(in crate::cli) fn has_keys_of(text: &str, chart: &Path) -> bool {
    has_most(&top_keys(&std::fs::read_to_string(chart.join("values.yaml")).unwrap_or_default()), &top_keys(text))
}

/// Any chart takes `global`.
fn has_most(own: &BTreeSet<String>, keys: &BTreeSet<String>) -> bool {
    keys.intersection(own).count() > keys.difference(own).filter(|key| *key != "global").count()
}

/// `envs/prod/values.yaml`, `values/prod.yaml`
fn is_called_values(file: &Path) -> bool {
    let says_so = |path: &Path| name_of(path).split(['-', '_', '.']).any(|word| word == "values");
    says_so(file) || file.parent().is_some_and(says_so)
}

/// The words of a name, each between blanks.
fn words(name: &str) -> String {
    format!(" {} ", name.replace(|letter: char| !letter.is_alphanumeric(), " "))
}

/// Whether such words are those of a chart, behind none but what any values may have: `prod-api`, not `billing-api`.
fn is_called(step: &str, chart: &str) -> bool {
    // Regions have two letters.
    let is_usual = |word: &str| word == "values" || word.len() <= 2 || is_stage(word);
    step.split_once(chart).is_some_and(|(before, _)| before.split(' ').all(is_usual))
}

/// The keys in the first column of a text.
fn top_keys(text: &str) -> BTreeSet<String> {
    let lines = text.lines().filter(|line| line.starts_with(|first: char| first.is_ascii_alphabetic()));
    lines.filter_map(|line| Some(line.split_once(':')?.0.to_owned())).collect()
}
