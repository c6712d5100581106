//! Releases in YAML: those of Skaffold, the tasks of Ansible, and the steps of pipelines.

use super::{from_top, set_all, set_text};
use crate::cluster::is_for_users;
use crate::compose::helm::{Call, VARIABLE, without_variables};
use crate::source::{SourceId, folder_of};
use crate::yaml::{self, Node, Value};

/// What a tool calls the parts of a release.
struct Keys {
    chart: &'static str,
    files: &'static [&'static str],
    /// Later ones win.
    values: &'static [&'static str],
}

const KEYS: &[Keys] = &[
    // Source: <https://skaffold.dev/docs/references/yaml/>, and Azure Pipelines' `HelmDeploy@1`.
    Keys {
        chart: "chartPath",
        files: &["valuesFiles", "valueFile"],
        values: &["overrides", "setValues", "setValueTemplates", "overrideValues"],
    },
    // Source: Ansible's `kubernetes.core.helm`.
    Keys { chart: "chart_ref", files: &["values_files"], values: &["values", "release_values", "set_values"] },
    // Source: Azure/k8s-bake `action.yml`, and Azure Pipelines' `KubernetesManifest@1`.
    Keys { chart: "helmChart", files: &["overrideFiles"], values: &["overrides"] },
];

/// How many values of a document are looked at: aliases may make any number of a short text.
const MOST_NODES: usize = 50_000;

/// The releases in a file of a folder.
pub(super) fn calls(text: &str, folder: &str) -> Vec<Call> {
    let mut calls = Vec::new();
    let documents = KEYS.iter().any(|keys| text.contains(keys.chart)).then(|| yaml::documents(text));
    for range in documents.into_iter().flatten() {
        let parsed = yaml::parse(SourceId(0), text, range);
        let Some(root) = parsed.trees.first().map(yaml::Tree::root) else { continue };
        if root.str_at(&["apiVersion"]).is_some_and(|version| version.starts_with("skaffold/")) {
            calls.extend(of_skaffold(root).into_iter().map(|call| from_top(call, folder)));
        } else {
            calls.extend(within(root, folder));
        }
    }
    calls
}

/// Skaffold is for developers first, so only its profiles for production count where it has some.
fn of_skaffold(root: Node<'_>) -> Vec<Call> {
    let profiles = root.at(&["profiles"]).into_iter().flat_map(Node::items);
    let live: Vec<Node<'_>> = profiles.filter(|it| it.str_at(&["name"]).is_some_and(is_for_users)).collect();
    let parts = if live.is_empty() { vec![root] } else { live };
    parts.into_iter().flat_map(|part| within(part, "")).map(|call| Call { may_be_trial: true, ..call }).collect()
}

/// Those anywhere below a node.
fn within(node: Node<'_>, folder: &str) -> Vec<Call> {
    let mut open = vec![node];
    let nodes = std::iter::from_fn(|| {
        let node = open.pop()?;
        open.extend(node.entries().map(|entry| entry.value).chain(node.items()));
        Some(node)
    });
    nodes.take(MOST_NODES).filter_map(|node| KEYS.iter().find_map(|keys| call(node, keys, folder))).collect()
}

fn call(step: Node<'_>, keys: &Keys, folder: &str) -> Option<Call> {
    let path = |text: &str| without_variables(&with_folders_of_ansible(text, folder));
    let chart = path(step.str_at(&[keys.chart])?);
    let is_other_job = step.str_at(&["command"]).is_some_and(|it| !["install", "upgrade"].contains(&it))
        || ["state", "release_state"].iter().any(|key| step.str_at(&[key]) == Some("absent"))
        || step.get("chart_repo_url").is_some();
    let options = step.str_at(&["arguments"]).unwrap_or("").replace('\n', " ");
    let given = Call::all_in(&format!("helm upgrade release chart {options}")).pop().filter(|_| !is_other_job)?;
    let mut call = Call { chart, ..given };
    let at = |keys: &'static [&str]| keys.iter().filter_map(move |key| step.at(&[key]));
    let files = at(keys.files).flat_map(|files| files.items().chain([files])).filter_map(Node::as_str);
    call.files.splice(..0, files.flat_map(pieces).map(path));
    for values in at(keys.values) {
        add_values(values, &mut call);
    }
    Some(call)
}

/// Takes a mapping, a list of `value: key=value`, or a text with `key=value` or `key:value` for each. An expression for all
/// of them is a file that nobody knows.
fn add_values(values: Node<'_>, Call { files, sets, .. }: &mut Call) {
    match values.value() {
        Value::Str(text) if text.starts_with(['{', '$']) => files.push(VARIABLE.to_owned()),
        Value::Mapping => set_all("", values, sets),
        Value::Str(text) if text.contains(": ") => set_text(text, sets),
        _ => {
            let texts = values.items().filter_map(|item| item.str_at(&["value"])).chain(values.as_str());
            let pairs = texts.flat_map(pieces).filter_map(|set| set.split_once(['=', ':']));
            sets.extend(pairs.map(|(key, value)| format!("{key}={value}")));
        }
    }
}

fn pieces(list: &str) -> impl Iterator<Item = &str> {
    list.split([',', '\n']).map(str::trim).filter(|piece| !piece.is_empty())
}

/// A path with what Ansible knows of the folder of a playbook, or of the tasks of a role.
fn with_folders_of_ansible(path: &str, folder: &str) -> String {
    let start = path.strip_prefix("{{").and_then(|rest| rest.split_once("}}"));
    match start.map(|(name, rest)| (name.trim(), rest)) {
        Some(("playbook_dir", rest)) => format!("./{folder}{rest}"),
        Some(("role_path", rest)) => format!("./{}{rest}", folder_of(folder)),
        _ => path.to_owned(),
    }
}
