//! What the scripts and pipelines of a project give a chart when they call Helm themselves.

use std::cell::Cell;

use crate::cluster::{Command, Repositories};
use crate::compose::kustomize::join;
use crate::lint::worlds::paths::folder_of;
use crate::source::Source;

/// Whether some of them install the chart of a `Chart.yaml`, and each asks for several pods: by `--set`, or by a file of
/// values.
pub(super) fn all_ask_for_several(repositories: &Repositories, recipe: &Source) -> bool {
    let chart = folder_of(recipe.within_project());
    let is_installed = Cell::new(false);
    let takes_defaults = |command: &Command| {
        if !installs(command, chart) {
            return false;
        }
        is_installed.set(true);
        let words = || command.line.split([' ', '\t', '=', '"', '\'']).filter(|word| !word.is_empty());
        let files = words().zip(words().skip(1)).filter(|(option, _)| matches!(*option, "-f" | "--values"));
        let mut texts = files
            .flat_map(|(_, path)| paths(command, path))
            .filter_map(|path| repositories.text_of(&format!("{}/{path}", recipe.top().trim_end_matches('/'))));
        !command.line.split([' ', ',']).any(counts_several) && !texts.any(|text| text.lines().any(counts_several))
    };
    repositories.script_where(recipe.location(), takes_defaults).is_none() && is_installed.get()
}

fn installs(command: &Command, chart: &str) -> bool {
    let call = ["helm upgrade ", "helm install "].iter().find_map(|verb| Some(command.line.split_once(verb)?.1));
    let mut words = call.into_iter().flat_map(|call| call.split([' ', '\t', '"', '\''])).filter(|it| !it.is_empty());
    !command.line.contains("--dry-run") && words.any(|word| paths(command, word).any(|path| path == chart))
}

/// What a path may mean in the project: a script is called from its top, or from its own folder.
fn paths<'c>(command: &'c Command, path: &'c str) -> impl Iterator<Item = String> + 'c {
    ["", folder_of(&command.file)].into_iter().filter_map(move |from| join(from, path))
}

/// `replicaCount=3`, `replicas: 2`; not the maximum of an autoscaler.
fn counts_several(setting: &str) -> bool {
    let setting = setting.split('#').next().unwrap_or(setting).trim_start_matches("--set=");
    setting.split_once(['=', ':']).is_some_and(|(key, value)| {
        let key = key.trim_matches([' ', '"', '\'']).rsplit('.').next().unwrap_or(key);
        let pods = value.trim_matches([' ', '"', '\'']).parse::<u32>();
        ["minReplicas", "replicaCount", "replicas"].contains(&key) && pods.is_ok_and(|pods| pods > 1)
    })
}
