//! Files of values that lie anywhere in a project, and that only a script or a person gives to Helm.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::Texts;
use crate::cli::origins::CHART;
use crate::cli::paths::{in_common, name_of};
use crate::model::may_meet_a_fix;

/// With how many of them a chart is rendered at most: the nearest ones.
const MOST: usize = 16;

/// Such files of a project, with their keys.
pub(super) struct Outside<'p> {
    files: Vec<(&'p Path, BTreeSet<String>)>,
    /// The folders of the project's charts.
    folders: BTreeSet<&'p Path>,
    /// What they are called.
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
            charts: charts.iter().copied().map(name_of).collect(),
            folders: charts,
        }
    }

    /// Those that may be for a chart: its own values have most of their keys, and they are not called after another one alone.
    pub(super) fn of(&self, chart: &Path, texts: &Texts) -> Vec<PathBuf> {
        let Ok(own) = texts.read(&chart.join("values.yaml")) else { return Vec::new() };
        let (own, name) = (top_keys(&own), name_of(chart));
        let is_for_it = |(file, keys): &&(&Path, BTreeSet<String>)| {
            let way: PathBuf = file.components().skip(in_common(file, chart)).collect();
            let way = words(&way.to_string_lossy());
            2 * keys.intersection(&own).count() > keys.len()
                && file.ancestors().find(|it| self.folders.contains(it)).is_none_or(|folder| folder == chart)
                && (way.contains(&words(&name)) || !self.charts.iter().any(|other| way.contains(&words(other))))
        };
        let mut files: Vec<&Path> = self.files.iter().filter(is_for_it).map(|(file, _)| *file).collect();
        files.sort_by_key(|file| (std::cmp::Reverse(in_common(file, chart)), *file));
        files.into_iter().take(MOST).map(Path::to_owned).collect()
    }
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

/// The keys in the first column of a text.
fn top_keys(text: &str) -> BTreeSet<String> {
    let lines = text.lines().filter(|line| line.starts_with(|first: char| first.is_ascii_alphabetic()));
    lines.filter_map(|line| Some(line.split_once(':')?.0.to_owned())).collect()
}
