//! What an Argo CD `Application` says below `kustomize`, in the words of Flux and of a kustomization.
//! Source: argo-cd `util/kustomize/kustomize.go`, `Build`, which runs `kustomize edit`.

use super::MERGING;
use crate::compose::kustomize::format::{is_on, items, text};
use crate::compose::kustomize::images::split;
use crate::compose::value::{Node, Value};

/// The orders in the `spec` of an application.
pub(super) fn of_application<'s>(spec: &Node<'s>) -> Vec<Node<'s>> {
    spec.get("source").into_iter().chain(items(spec, "sources")).filter_map(of_source).collect()
}

/// Those in the template of a set, unless a generator or `templatePatch` may say something else.
pub(super) fn of_set<'s>(document: &Node<'s>) -> Option<Vec<Node<'s>>> {
    fn has_template(node: &Node<'_>) -> bool {
        node.entries().iter().any(|it| &*it.key == "template" || has_template(&it.value))
            || node.items().iter().any(has_template)
    }
    let spec = document.get("spec")?;
    let is_final = spec.get("templatePatch").is_none() && !has_template(spec.get("generators")?);
    spec.at(&["template", "spec"]).filter(|_| is_final).map(of_application)
}

fn of_source<'s>(source: &Node<'s>) -> Option<Node<'s>> {
    // What is pinned is made for other files than these.
    if !matches!(text(source, "targetRevision").unwrap_or(""), "" | "HEAD" | "main" | "master") {
        return None;
    }
    let (mut spec, path) = (source.get("kustomize")?.clone(), source.entry("path")?.clone());
    spec.entries_mut()?;
    spec.set(path.key, path.key_place, path.value);
    if let Some(namespace) = spec.remove("namespace") {
        spec.set("targetNamespace".into(), namespace.key_place, namespace.value);
    }
    if let Some(images) = spec.get_mut("images").and_then(Node::items_mut) {
        *images = images.iter().filter(|it| is_known(it)).filter_map(image).collect();
    }
    for name in MERGING {
        if let Some(pairs) = spec.get_mut(name).and_then(Node::entries_mut) {
            pairs.retain(|pair| is_known(&pair.value));
        }
    }
    // It takes a number in quotes, too.
    for item in spec.get_mut("replicas").and_then(Node::items_mut).into_iter().flatten() {
        if let Some(count) = item.get_mut("count")
            && let Some(number) = count.as_text()
        {
            count.value = Value::Plain(number.clone());
        }
    }
    keep_out_of_selectors(&mut spec);
    Some(spec)
}

/// Whether nothing is filled into a value later: that would make unknown what the files say.
fn is_known(value: &Node<'_>) -> bool {
    value.as_str().is_none_or(|text| !text.contains("{{") && !text.contains("${"))
}

/// The item of `images` for `web=registry/web:2`, or for `web:2`.
fn image<'s>(written: &Node<'s>) -> Option<Node<'s>> {
    let text = written.as_str()?;
    let (old, new) = text.split_once('=').map_or((None, text), |(old, new)| (Some(old), new));
    let (name, tag, digest) = split(new);
    let fields =
        [("name", old.unwrap_or(name)), ("newName", old.map_or("", |_| name)), ("newTag", &tag), ("digest", digest)];
    let mut item = Node::empty_map(written.place);
    for (key, value) in fields.into_iter().filter(|(_, value)| !value.is_empty()) {
        item.set(key.into(), written.place, Node::text(value.to_owned(), written.place));
    }
    Some(item)
}

/// Makes an item of `labels` of the `commonLabels` that no selector is to get.
fn keep_out_of_selectors(spec: &mut Node<'_>) {
    if !is_on(spec, "labelWithoutSelector") {
        return;
    }
    let Some(pairs) = spec.remove("commonLabels") else { return };
    let place = pairs.value.place;
    let mut item = Node::empty_map(place);
    item.set("pairs".into(), pairs.key_place, pairs.value);
    if let Some(templates) = spec.remove("labelIncludeTemplates") {
        item.set("includeTemplates".into(), templates.key_place, templates.value);
    }
    spec.set("labels".into(), pairs.key_place, Node { value: Value::List(vec![item].into()), place });
}
