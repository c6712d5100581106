//! What a chart may be applied with besides all that is rendered: files of values that nothing names, and patches for a
//! release.

use super::releases::{at, str_of};
use crate::source::SourceId;
use crate::yaml::{self, Node};

/// Parts of the keys that have a say in what rules look at, in small letters.
const TELLING: &[&str] = &[
    "replica",
    "lifecycle",
    "prestop",
    "strategy",
    "grace",
    "probe",
    "available",
    "budget",
    "pdb",
    "autoscal",
    "persist",
    "volume",
];

/// Whether a file of a chart is called as values for some environment, by its path from the chart's folder:
/// `values-prod.yaml`, `prod.values.yaml`, `values/prod.yaml`.
pub fn is_for_environment(path: &str) -> bool {
    let Some(stem) = path.strip_suffix(".yaml").or_else(|| path.strip_suffix(".yml")) else { return false };
    match stem.split_once('/') {
        Some((folder, name)) => FOLDERS_OF_VALUES.contains(&folder) && !name.contains('/'),
        None => {
            stem != "values"
                && stem.split(['-', '_', '.']).any(|word| word == "values")
                && !["schema", "example", "sample"].iter().any(|word| stem.contains(word))
        }
    }
}

/// Of such files, the one that has all values for production. None where others are called as layers below it.
pub fn for_production(paths: &[String]) -> Option<&String> {
    fn words(path: &str) -> impl Iterator<Item = &str> {
        path.split(['-', '_', '.', '/'])
            .filter(|word| !FOLDERS_OF_VALUES.contains(word) && !["yaml", "yml"].contains(word))
    }
    let is_layer =
        |path: &String| words(path).any(|word| ["base", "common", "default", "global", "shared"].contains(&word));
    let is_it = |path: &&String| ["prd", "prod", "production"].iter().any(|name| words(path).eq([*name]));
    paths.iter().find(is_it).filter(|_| !paths.iter().any(is_layer))
}

/// Whether values say in their first lines that they only show what to write.
pub fn is_example(values: &str) -> bool {
    let heading = values.lines().take(3).take_while(|line| line.starts_with('#'));
    heading
        .flat_map(str::split_whitespace)
        .any(|word| ["example", "sample"].iter().any(|it| word.eq_ignore_ascii_case(it)))
}

/// Where charts keep such files.
pub const FOLDERS_OF_VALUES: &[&str] = &["values", "env", "envs", "environments"];

/// The names of Flux's releases whose values a file patches in a way that may matter: by a release without a chart, or in a
/// kustomization, its own or Flux's. An empty one stands for all.
pub fn patched_releases(text: &str) -> Vec<String> {
    let mut names = Vec::new();
    for range in yaml::documents(text) {
        let parsed = yaml::parse(SourceId(0), text, range);
        let Some(root) = parsed.trees.first().map(yaml::Tree::root) else { continue };
        let has_chart =
            at(root, &["spec", "chart", "spec", "chart"]).or_else(|| at(root, &["spec", "chartRef"])).is_some();
        if is_release(root)
            && !has_chart
            && at(root, &["spec", "values"]).is_some_and(|values| tells(&values.to_json()))
        {
            names.extend(at(root, &["metadata"]).and_then(|metadata| str_of(metadata, "name")).map(str::to_owned));
        }
        let patches = at(root, &["patches"]).or_else(|| at(root, &["spec", "patches"]));
        for item in patches.into_iter().flat_map(Node::items) {
            let patch = str_of(item, "patch").unwrap_or("");
            match at(item, &["target"]) {
                Some(target)
                    if is_release(target) && patch.split_once("values").is_some_and(|(_, values)| tells(values)) =>
                {
                    names.push(str_of(target, "name").unwrap_or("").to_owned());
                }
                Some(_) => {}
                None => names.extend(patched_releases(patch)),
            }
        }
    }
    names
}

fn is_release(node: Node<'_>) -> bool {
    str_of(node, "kind") == Some("HelmRelease")
}

/// The name of the first variable that Flux has yet to fill into some values, where that may change what rules look at.
pub(super) fn substituted(values: &str) -> Option<&str> {
    let mut lines = values.lines().filter_map(|line| line.split_once("${"));
    lines.find(|(key, _)| tells(key) && !key.contains('#'))?.1.split([':', '}']).next()
}

/// Whether something that is written may change what rules look at.
pub(super) fn tells(text: &str) -> bool {
    let text = text.to_lowercase();
    TELLING.iter().any(|word| text.contains(word))
}

#[cfg(test)]
mod tests {
    use super::is_for_environment;

    #[test]
    fn values_for_an_environment_are_known_by_their_names() {
        for path in ["values-prod.yaml", "values.eu.yml", "prod-values.yaml", "values/prod.yaml", "env/eu.yaml"] {
            assert!(is_for_environment(path), "{path}");
        }
        for path in ["values.yaml", "values.schema.yaml", "Chart.yaml", "templates/values-map.yaml", "ci/a-values.yaml"]
        {
            assert!(!is_for_environment(path), "{path}");
        }
    }
}
