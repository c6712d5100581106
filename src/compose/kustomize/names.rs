//! `namespace`, `namePrefix` and `nameSuffix`.

use super::fields::{Missing, Spec, visit};
use super::object::{Affix, Object};
use crate::compose::value::{Node, Text};

/// Which subjects of a binding follow `namespace`.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Subjects {
    /// The account `default`, which every namespace has.
    Default,
    All,
    None,
}

/// Moves an object into a namespace.
pub(super) fn set_namespace<'s>(
    object: &mut Object<'s>,
    namespace: &Node<'s>,
    subjects: Subjects,
    specs: &[&Spec<'s>],
) {
    object.remember();
    let Some(text) = namespace.as_text() else { return };
    let (value, place) = (Node::text(text.clone(), namespace.place), namespace.place);
    if !object.is_cluster_wide()
        && let Some(metadata) = object.metadata_mut()
    {
        metadata.set(Text::Written("namespace"), place, value.clone());
    }
    if is_binding(object.kind()) {
        let list = object.root.get_mut("subjects").and_then(Node::items_mut);
        for subject in list.into_iter().flatten() {
            let follows = match subjects {
                Subjects::Default => subject.get("name").and_then(Node::as_str) == Some("default"),
                Subjects::All => subject.get("kind").and_then(Node::as_str) == Some("ServiceAccount"),
                Subjects::None => false,
            };
            if follows {
                subject.set(Text::Written("namespace"), place, value.clone());
            }
        }
    }
    for spec in specs {
        if !spec.concerns(object) {
            continue;
        }
        let is_own =
            *spec.path == *"metadata/namespace" || is_binding(&spec.kind) && *spec.path == *"subjects/namespace";
        if is_own || *spec.path == *"metadata/name" && object.api_version() != "v1" {
            continue;
        }
        let missing = if spec.create { Missing::Text(place) } else { Missing::Leave };
        visit(&mut object.root, &spec.path, missing, &mut |node| *node = value.clone());
    }
}

fn is_binding(kind: &str) -> bool {
    matches!(kind, "RoleBinding" | "ClusterRoleBinding")
}

/// What follows `namespace` beside the objects' own.
pub(super) static NAMESPACES: &[Spec<'static>] = &[
    Spec::new("Namespace", "metadata/name", true),
    Spec::of("apiregistration.k8s.io", "", "APIService", "spec/service/namespace", true),
    Spec::of(
        "apiextensions.k8s.io",
        "",
        "CustomResourceDefinition",
        "spec/conversion/webhook/clientConfig/service/namespace",
        false,
    ),
];

/// Puts a prefix or suffix around an object's name, unless the name means more than the object.
pub(super) fn add_affix<'s>(object: &mut Object<'s>, affix: Affix, text: &Node<'s>, specs: &[&Spec<'s>]) {
    let original = object.original();
    let is_fixed = matches!(&*original.kind, "CustomResourceDefinition" | "Namespace")
        || &*original.kind == "APIService" && object.group() == "apiregistration.k8s.io";
    let Some(added) = text.as_text().filter(|_| !is_fixed) else { return };
    for spec in specs {
        if !spec.concerns(object) {
            continue;
        }
        if *spec.path == *"metadata/name" {
            object.note_affix(affix, added);
            object.remember();
        }
        let missing = if spec.create { Missing::Text(text.place) } else { Missing::Leave };
        visit(&mut object.root, &spec.path, missing, &mut |node| {
            let Some(name) = node.scalar() else { return };
            // The name stays where it is written: the object is known by it.
            *node = Node::text(affixed(affix, added, name), node.place);
        });
    }
}

fn affixed(affix: Affix, added: &str, name: &str) -> String {
    match affix {
        Affix::Prefix => format!("{added}{name}"),
        Affix::Suffix => format!("{name}{added}"),
    }
}

/// What gets prefixes and suffixes.
pub(super) static NAMES: &[Spec<'static>] = &[Spec::new("", "metadata/name", false)];

/// Puts objects that have no namespace into one.
pub(super) fn fill_namespace<'s>(objects: &mut [Object<'s>], namespace: &Node<'s>) {
    for object in objects.iter_mut().filter(|object| !object.is_cluster_wide() && object.namespace().is_empty()) {
        object.remember();
        if let Some(metadata) = object.metadata_mut() {
            metadata.set(Text::Written("namespace"), namespace.place, namespace.clone());
        }
    }
}
