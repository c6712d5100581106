//! The values that Flux gives a chart from a registry by other objects than the release that names it: by a patch, by a
//! ConfigMap, or by a release that only names a source.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde_yaml::Value;

use super::effect::{Effect, by_values};

/// What a walk through a repository has met of such objects. Names are compared without their namespaces.
#[derive(Default)]
pub(super) struct Flux {
    releases: Vec<Release>,
    /// The name of each `OCIRepository`, and how its address ends.
    sources: Vec<(String, String)>,
    /// The file and the name of each release and ConfigMap with values, and these values.
    values: Vec<(PathBuf, String, String)>,
}

struct Release {
    /// Its own name, and those of the ConfigMaps that it takes values from.
    names: Vec<String>,
    chart: Option<String>,
    source: Option<String>,
}

impl Flux {
    /// Takes in a document that no chart is rendered with.
    pub(super) fn add(&mut self, file: &Path, text: &str) -> Option<()> {
        let is_of_flux = text.contains("toolkit.fluxcd.io");
        let may_have_values = text.contains("kind: ConfigMap") && text.contains("values");
        let object: Value = (is_of_flux || may_have_values).then(|| serde_yaml::from_str(text).ok())??;
        let at = |path: &str| path.split('.').try_fold(&object, |above, key| above.get(key));
        let word = |path: &str| Some(at(path)?.as_str()?.rsplit('/').next()?.to_owned());
        let name = word("metadata.name")?;
        let values = match word("kind")?.as_str() {
            "ConfigMap" => at("data"),
            "HelmRelease" => {
                let taken = at("spec.valuesFrom").and_then(Value::as_sequence).into_iter().flatten();
                let names =
                    taken.filter_map(|it| it.get("name")?.as_str()).chain([&*name]).map(str::to_owned).collect();
                self.releases.push(Release {
                    names,
                    chart: word("spec.chart.spec.chart"),
                    source: word("spec.chartRef.name"),
                });
                at("spec.values")
            }
            "OCIRepository" => {
                self.sources.push((name, word("spec.url")?));
                return Some(());
            }
            _ => None,
        };
        let values = serde_yaml::to_string(values?).ok()?;
        self.values.push((file.to_owned(), name, values));
        Some(())
    }

    /// What their files do.
    pub(super) fn effects(&self) -> impl Iterator<Item = (&Path, Effect)> {
        self.values.iter().flat_map(move |(file, name, values)| {
            let takers = self.releases.iter().filter(move |release| release.names.contains(name));
            let charts = takers.filter_map(|release| {
                let by_source = || self.sources.iter().find(|(name, _)| release.source.as_ref() == Some(name));
                release.chart.as_ref().or_else(|| by_source().map(|(_, chart)| chart))
            });
            // Each of many clusters may have the same release.
            let charts: BTreeSet<&String> = charts.collect();
            charts.into_iter().filter_map(move |chart| Some((file.as_path(), by_values(Some(chart.clone()), values)?)))
        })
    }
}
