//! Programs that decide about replicas while they apply a manifest, and whose work is not built here: ytt, Garden, Karmada
//! and kapp.

use std::collections::BTreeSet;

use crate::cluster::signs::values_of;
use crate::model::Object;
use crate::yaml;

/// What one document tells such a program.
pub(crate) enum Rescaler {
    /// To write another number into the workloads of these names.
    Writes(Vec<String>),
    /// To leave the number that they have in the cluster; without names, that of all.
    Leaves(Vec<String>),
}

impl Rescaler {
    /// Those in the text of a file.
    pub(in crate::cluster) fn all_in(text: &str) -> impl Iterator<Item = Self> {
        const MARKS: [&str; 4] = [OVERLAY, "patchResources", "overriders", "rebaseRules"];
        let may_have = text.contains("replicas") && MARKS.iter().any(|mark| text.contains(mark));
        let documents = if may_have { yaml::documents(text) } else { Vec::new() };
        documents.into_iter().filter_map(|range| {
            let above = text.get(..range.start as usize)?.lines().rev().find(|line| !line.starts_with("---"));
            Self::of(above.unwrap_or(""), text.get(range.start as usize..range.end as usize)?)
        })
    }

    /// Sources: <https://carvel.dev/ytt/docs/latest/ytt-overlays/>, <https://carvel.dev/kapp/docs/latest/hpa-deployment-rebase/>,
    /// <https://docs.garden.io/reference/action-types/deploy/kubernetes>, karmada `pkg/apis/policy/v1alpha1/override_types.go`.
    fn of(above: &str, document: &str) -> Option<Self> {
        let names = |text: &str| values_of("name", text).map(str::to_owned).collect::<Vec<_>>();
        let writes = |text: &str| values_of("replicas", text).next().is_some();
        if above.starts_with(OVERLAY) {
            writes(document).then(|| Self::Writes(names(above)))
        } else if let Some((_, patches)) = document.split_once(" patchResources:") {
            Some(Self::Writes(items(patches).iter().filter(|it| writes(it)).flat_map(|it| names(it)).collect()))
        } else if let Some((_, rules)) = document.split_once("\nrebaseRules:") {
            let leaves = |rule: &&String| {
                let first = rule.split_once("sources:").map(|(_, all)| all.trim_start_matches([' ', '[', '-', '\n']));
                rule.contains("replicas") && first.is_some_and(|first| first.starts_with("existing"))
            };
            items(rules).iter().filter(leaves).map(|it| names(it)).reduce(|a, b| [a, b].concat()).map(Self::Leaves)
        } else {
            let (_, selectors) = document.split_once(" resourceSelectors:")?;
            let overrides = values_of("path", document).any(|path| path == "/spec/replicas");
            overrides.then(|| Self::Writes(items(selectors).iter().flat_map(|it| names(it)).collect()))
        }
    }
}

/// How the line above an overlay of ytt's begins.
const OVERLAY: &str = "#@overlay/match ";

/// The items of the list that begins behind a key, without their comments.
fn items(behind: &str) -> Vec<String> {
    let mut lines =
        behind.lines().skip(1).filter(|it| !it.trim().is_empty() && !it.trim_start().starts_with('#')).peekable();
    let column = lines.peek().map_or(0, |line| yaml::indentation(line));
    let begins = |line: &str| yaml::indentation(line) == column && line.trim_start().starts_with("- ");
    let lines: Vec<&str> = lines.take_while(|line| begins(line) || yaml::indentation(line) > column).collect();
    lines.chunk_by(|_, next| !begins(next)).map(|item| item.join("\n")).collect()
}

/// What all of a project's do.
#[derive(Clone, Default)]
pub(in crate::cluster) struct Rescaled {
    written: BTreeSet<String>,
    left: BTreeSet<String>,
    leaves_all: bool,
}

impl Rescaled {
    pub(in crate::cluster) fn add(&mut self, rescaler: &Rescaler) {
        match rescaler {
            Rescaler::Writes(names) => self.written.extend(names.iter().cloned()),
            Rescaler::Leaves(names) if names.is_empty() => self.leaves_all = true,
            Rescaler::Leaves(names) => self.left.extend(names.iter().cloned()),
        }
    }

    /// Whether a workload may get another number than its own.
    pub(in crate::cluster) fn writes(&self, workload: &Object) -> bool {
        self.written.contains(workload.name())
    }

    /// Whether its own only counts when it is created.
    pub(in crate::cluster) fn leaves(&self, workload: &Object) -> bool {
        self.leaves_all || self.left.contains(workload.name())
    }
}
