//! The patches that a chart meets on its way through Kustomize: as one of `helmCharts`, as a file that a script prints it into,
//! or by a post-renderer.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde_yaml::Value;

use super::effect::{Effect, commands, folder_named};
use super::takers::{items, parsed};
use crate::cli::beside::read;
use crate::compose::helm::{Call, patches_in};
use crate::compose::kustomize::join;
use crate::model::may_meet_a_fix;
use crate::source::folder_of;

/// What a walk through a repository has met of that. Paths count from its top.
#[derive(Default)]
pub(super) struct Overlays {
    recipes: Vec<Recipe>,
    /// The name of each chart that Kustomize gets, and the file or the folder where it finds it.
    handed: BTreeSet<(String, String)>,
}

struct Recipe {
    file: PathBuf,
    folder: String,
    /// The files and folders that it takes.
    parts: Vec<String>,
    components: Vec<String>,
    /// Whether one of its patches may meet a fix.
    patches: bool,
}

impl Overlays {
    /// Takes in a kustomization.
    pub(super) fn add_recipe(&mut self, file: &Path, path: &str, text: &str) {
        let (recipe, folder) = (parsed(text), folder_of(path));
        let charts = items(&recipe, "helmCharts").filter_map(|item| item.get("name")?.as_str());
        self.handed.extend(charts.map(|chart| (chart.to_owned(), folder.to_owned())));
        let paths = |keys: &[&str]| {
            let named = keys.iter().flat_map(|key| items(&recipe, key));
            named.filter_map(Value::as_str).filter_map(|part| join(folder, part)).collect()
        };
        let (parts, components) = (paths(&["bases", "components", "resources"]), paths(&["components"]));
        let beside = |patch: &str| read(&file.with_file_name(patch));
        let patches = text.contains("patches") && patches_in(text, &beside).iter().any(|it| may_meet_a_fix(&it.text));
        self.recipes.push(Recipe { file: file.to_owned(), folder: folder.to_owned(), parts, components, patches });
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

    /// What the files with such patches do.
    pub(super) fn effects(&self) -> impl Iterator<Item = (&Path, Effect)> {
        self.handed.iter().filter_map(|(chart, path)| Some((self.patcher_of(path)?, Effect::Values(chart.clone()))))
    }

    /// A kustomization with patches for what is at a path: one that takes it, by way of others or not, or a component of one.
    fn patcher_of(&self, path: &str) -> Option<&Path> {
        let is_inside = |part: &String| !path.is_empty() && Path::new(part).starts_with(path);
        let mut due: Vec<&Recipe> =
            self.recipes.iter().filter(|it| it.folder == path || it.parts.iter().any(is_inside)).collect();
        let mut seen = BTreeSet::new();
        while let Some(recipe) = due.pop() {
            if !seen.insert(&recipe.folder) {
                continue;
            }
            let components = self.recipes.iter().filter(|it| recipe.components.contains(&it.folder));
            if let Some(patcher) = components.chain([recipe]).find(|it| it.patches) {
                return Some(&patcher.file);
            }
            due.extend(self.recipes.iter().filter(|it| it.parts.contains(&recipe.folder)));
        }
        None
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
