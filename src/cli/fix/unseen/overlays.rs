//! The patches that a chart meets on its way through Kustomize: as one of `helmCharts`, as a file that a script prints it into,
//! or by a post-renderer.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::effect::{Effect, commands, folder_named};
use super::takers::{items, parsed};
use crate::cli::beside::read;
use crate::compose::helm::{Call, patches_in};
use crate::compose::kustomize::{NamedAs, join};
use crate::compose::roots::{Recipe, Recipes, parts};
use crate::model::may_meet_a_fix;
use crate::source::folder_of;

/// What a walk through a repository has met of that. Paths count from its top.
#[derive(Default)]
pub(super) struct Overlays {
    recipes: Recipes,
    /// The kustomizations with a patch that may meet a fix, by their folders.
    patchers: BTreeMap<String, PathBuf>,
    /// The name of each chart that Kustomize gets, and the file or the folder where it finds it.
    handed: BTreeSet<(String, String)>,
}

impl Overlays {
    /// Takes in a kustomization.
    pub(super) fn add_recipe(&mut self, file: &Path, path: &str, text: &str) {
        const KEYS: [(&str, NamedAs); 3] =
            [("bases", NamedAs::Resource), ("components", NamedAs::Component), ("resources", NamedAs::Resource)];
        let (recipe, folder) = (parsed(text), folder_of(path));
        let charts = items(&recipe, "helmCharts").filter_map(|item| item.get("name")?.as_str());
        self.handed.extend(charts.map(|chart| (chart.to_owned(), folder.to_owned())));
        let named = KEYS.into_iter().flat_map(|(key, role)| items(&recipe, key).map(move |item| (item, role)));
        let names = named.filter_map(|(item, role)| Some((join(folder, item.as_str()?)?, role))).collect();
        self.recipes.insert(folder.to_owned(), Recipe { names, ..Recipe::default() });
        let beside = |patch: &str| read(&file.with_file_name(patch));
        if text.contains("patches") && patches_in(text, &beside).iter().any(|it| may_meet_a_fix(&it.text)) {
            self.patchers.insert(folder.to_owned(), file.to_owned());
        }
    }

    /// Takes in a script or a pipeline. It runs at the top, or in its own folder.
    pub(super) fn add_script(&mut self, path: &str, text: &str) {
        for command in commands(if text.contains("helm") { text } else { "" }) {
            let Some(target) = handed_to(&command) else { continue };
            let charts = Call::all_in(&command).into_iter().filter_map(|call| folder_named(&call.chart));
            for chart in charts {
                let targets = ["", folder_of(path)].into_iter().filter_map(|from| join(from, &target));
                self.handed.extend(targets.map(|target| (chart.clone(), target)));
            }
        }
    }

    /// What the files with such patches do to the charts that they take, by way of others or not.
    pub(super) fn effects(&self) -> impl Iterator<Item = (&Path, Effect)> {
        let recipes = self.recipes.iter().take_while(|_| !self.handed.is_empty());
        let patched = recipes.filter_map(|(folder, recipe)| {
            let components = recipe.names.iter().filter(|(_, role)| *role == NamedAs::Component).map(|(path, _)| path);
            let patcher = components.chain([folder]).find_map(|it| self.patchers.get(it))?;
            Some((patcher.as_path(), parts(&self.recipes, folder)))
        });
        patched.flat_map(|(patcher, parts)| {
            let takes = move |path: &str| {
                parts.contains(path) || !path.is_empty() && parts.iter().any(|it| Path::new(it).starts_with(path))
            };
            let taken = self.handed.iter().filter(move |(_, path)| takes(path));
            taken.map(move |(chart, _)| (patcher, Effect::Values(chart.clone())))
        })
    }
}

/// Where a command puts what Helm prints, or the folder of its post-renderer.
fn handed_to(command: &str) -> Option<String> {
    let command = command.replace("2>", "").replace('>', " > ").replace(['=', '"', '\''], " ");
    let behind = |wanted: &[&str]| {
        let mut words = command.split_whitespace().skip_while(|word| !wanted.contains(word));
        words.find(|word| !wanted.contains(word)).map(str::to_owned)
    };
    let renderer =
        behind(&["--post-renderer"]).filter(|it| it.contains('/')).map(|script| folder_of(&script).to_owned());
    renderer.or_else(|| behind(&[">", "--output-dir", "tee"]))
}
