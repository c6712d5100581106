//! Patches that change with which values a chart is applied. They are recognised, and not applied.

use super::amended::{counts_pods, tells};
use super::releases::str_of;
use crate::source::SourceId;
use crate::yaml::{self, Node};

/// The text of a file, by its path from a kustomization.
type Read<'r> = &'r dyn Fn(&str) -> Option<String>;

/// A patch of a kustomization, or of one of Flux's.
pub struct Patch {
    /// What it says.
    pub text: String,
    /// The file that it is in, if it has one of its own.
    pub path: Option<String>,
    /// The kind and the name of its `target`; empty for all.
    target: Option<(String, String)>,
}

impl Patch {
    /// The name of the objects, of whatever kind, to whose `spec` it may add a field.
    pub(crate) fn adds_to_all_called(self) -> Option<String> {
        let adds = self.path.is_some() || self.text.contains("add") && self.text.contains("/spec/");
        self.target.filter(|(kind, _)| kind.is_empty() && adds).map(|(_, name)| name)
    }
}

/// The patches that a file has or names.
pub fn patches_in(text: &str, read: Read<'_>) -> Vec<Patch> {
    const LISTS: &[&[&str]] = &[&["patches"], &["patchesStrategicMerge"], &["patchesJson6902"], &["spec", "patches"]];
    let patch = |item: Node<'_>| {
        let path = str_of(item, "path").or_else(|| item.as_str().filter(|it| !it.contains('\n')));
        let text = match path {
            Some(path) => read(path)?,
            None => str_of(item, "patch").or_else(|| item.as_str())?.to_owned(),
        };
        let target = item.at(&["target"]).map(|it| (word(it, &["kind"]), word(it, &["name"])));
        Some(Patch { text, path: path.map(str::to_owned), target })
    };
    let mut found = Vec::new();
    each_root(text, |root| {
        found.extend(LISTS.iter().filter_map(|it| root.at(it)).flat_map(Node::items).filter_map(patch));
    });
    found
}

/// The kinds and names of the objects whose values for a chart a file changes in a way that may matter: by its patches, or
/// as a release without a chart. An empty name stands for all. Each comes with whether that may count its pods.
pub fn patched_releases(text: &str, read: Read<'_>) -> Vec<((String, String), bool)> {
    let has_chart = |root: Node<'_>| {
        root.at(&["spec", "chart", "spec", "chart"]).or_else(|| root.at(&["spec", "chartRef"])).is_some()
    };
    let mut found = with_values(text, |root| str_of(root, "kind") == Some("HelmRelease") && !has_chart(root));
    for Patch { text, target, .. } in patches_in(text, read).into_iter().filter(|it| sets_values(&it.text)) {
        match target {
            Some((kind, name)) => {
                found.extend(names_of(&name).map(|name| ((kind.clone(), name.to_owned()), counts_pods(&text))));
            }
            None => found.extend(with_values(&text, |_| true)),
        }
    }
    found
}

/// The names that the `name` of a target stands for, which is a regular expression. An empty one may be any.
fn names_of(pattern: &str) -> impl Iterator<Item = &str> {
    let ways = pattern.trim_matches(['^', '$', '(', ')']).split('|');
    ways.map(|it| if it.contains(['*', '+', '?', '(', ')', '[', '\\']) { "" } else { it })
}

fn with_values(text: &str, counts: impl Fn(Node<'_>) -> bool) -> Vec<((String, String), bool)> {
    let mut found = Vec::new();
    each_root(text, |root| {
        if counts(root) && root.at(&["spec"]).is_some_and(|spec| sets_values(&spec.to_json())) {
            found.push(((word(root, &["kind"]), word(root, &["metadata", "name"])), counts_pods(&root.to_json())));
        }
    });
    found
}

fn sets_values(patch: &str) -> bool {
    let behind = |key: &str| patch.split_once(key).map(|(_, rest)| rest);
    ["valuesFiles", "valueFiles"].iter().any(|key| patch.contains(key))
        || behind("valuesFrom").is_some_and(|from| from.contains("ConfigMap"))
        || ["values", "parameters", "postRenderers"].into_iter().filter_map(behind).any(tells)
}

fn word(node: Node<'_>, path: &[&str]) -> String {
    node.str_at(path).unwrap_or("").to_owned()
}

fn each_root(text: &str, mut visit: impl FnMut(Node<'_>)) {
    for range in yaml::documents(text) {
        yaml::parse(SourceId(0), text, range).trees.iter().for_each(|tree| visit(tree.root()));
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_target_may_name_several() {
        let names = ["web", "^(web|api)$", "shop-.*"].map(|it| super::names_of(it).collect::<Vec<_>>());
        assert_eq!(names, [vec!["web"], vec!["web", "api"], vec![""]]);
    }
}
