//! `generators`, `transformers` and `validators`: files that ask for what the fields of a kustomization do, with fields of their own.
//! What asks for a plugin is open.

use super::accumulate::Kustomize;
use super::fields::Spec;
use super::format::{entry, field, help, is_on, items, refused, text};
use super::generate::Kind;
use super::names::{self, Subjects};
use super::object::{Affix, Object};
use super::patches::{self, How};
use super::read::{self, Input, Rules};
use super::state::{Level, State};
use super::transform::{set_image, set_marks, set_namespace, set_replicas};
use crate::compose::Open;
use crate::compose::value::{Node, Text};

/// The kinds of `apiVersion: builtin`. Source: kustomize `api/internal/plugins/builtinhelpers/builtins.go`.
const BUILT_IN: &[&str] = &[
    "AnnotationsTransformer",
    "ConfigMapGenerator",
    "HashTransformer",
    "HelmChartInflationGenerator",
    "IAMPolicyGenerator",
    "ImageTagTransformer",
    "LabelTransformer",
    "NamespaceTransformer",
    "PatchJson6902Transformer",
    "PatchStrategicMergeTransformer",
    "PatchTransformer",
    "PrefixSuffixTransformer",
    "PrefixTransformer",
    "ReplacementTransformer",
    "ReplicaCountTransformer",
    "SecretGenerator",
    "SuffixTransformer",
    "ValueAddTransformer",
];

/// Adds what generators make.
pub(super) fn generate<'s>(
    build: &Kustomize<'s>,
    state: &mut State<'s>,
    input: Input<'s>,
    entries: &[Node<'s>],
    level: &Level<'_>,
) {
    for (_, wanted, place) in configurations(build, state, input, entries, level) {
        let kind = match (wanted.api_version(), wanted.kind()) {
            ("builtin", "ConfigMapGenerator") => Kind::ConfigMap,
            ("builtin", "SecretGenerator") => Kind::Secret,
            ("builtin", "HelmChartInflationGenerator") => {
                state.open(place, "Helm");
                continue;
            }
            _ => {
                let kind = wanted.kind().to_ascii_lowercase();
                let open = Open::new(place, format!("the plugin `{}`", wanted.kind()));
                state.leave(open.inert_if(kind.contains("sops") || kind.contains("secret")));
                continue;
            }
        };
        // The name of such a file is that of what it makes.
        let mut item = wanted.root.clone();
        for name in ["name", "namespace"] {
            if field(&item, name).is_some() {
                continue;
            }
            if let Some(named) = wanted.root.get("metadata").and_then(|metadata| entry(metadata, name)) {
                item.set(Text::from(name.to_owned()), named.key_place, named.value.clone());
            }
        }
        build.generate_one(state, kind, &item, None, level);
    }
}

/// Does what transformers say.
pub(super) fn transform<'s>(
    build: &Kustomize<'s>,
    state: &mut State<'s>,
    input: Input<'s>,
    entries: &[Node<'s>],
    level: &Level<'_>,
) {
    for (input, wanted, place) in configurations(build, state, input, entries, level) {
        let root = &wanted.root;
        let specs: Vec<Spec<'s>> = items(root, "fieldSpecs").iter().map(Spec::read).collect();
        match (wanted.api_version(), wanted.kind()) {
            ("builtin", "PrefixTransformer" | "SuffixTransformer" | "PrefixSuffixTransformer") => {
                let specs: Vec<_> = specs.iter().collect();
                for (name, affix) in [("prefix", Affix::Prefix), ("suffix", Affix::Suffix)] {
                    if let Some(added) = field(root, name) {
                        state.objects.iter_mut().for_each(|object| names::add_affix(object, affix, added, &specs));
                    }
                }
            }
            ("builtin", "LabelTransformer") => mark(state, field(root, "labels"), &specs),
            ("builtin", "AnnotationsTransformer") => mark(state, field(root, "annotations"), &specs),
            ("builtin", "NamespaceTransformer") => {
                let Some(namespace) = root.at(&["metadata", "namespace"]) else { continue };
                let subjects = match text(root, "setRoleBindingSubjects") {
                    Some("allServiceAccounts") => Subjects::All,
                    Some("none") => Subjects::None,
                    _ => Subjects::Default,
                };
                if is_on(root, "unsetOnly") {
                    names::fill_namespace(&mut state.objects, namespace);
                } else {
                    set_namespace(state, namespace, subjects, &specs, &|_| false);
                }
            }
            ("builtin", "ImageTagTransformer") => {
                if let Some(image) = field(root, "imageTag") {
                    set_image(state, image, &specs);
                }
            }
            ("builtin", "ReplicaCountTransformer") => {
                if let Some(replica) = field(root, "replica") {
                    set_replicas(state, replica, &specs);
                }
            }
            ("builtin", "PatchTransformer") => {
                let Some(patch) = build.patch(state, input, root, level) else { continue };
                let (target, options) = (field(root, "target"), field(root, "options"));
                let (objects, mut merge) = state.merge();
                patches::apply(
                    objects,
                    &patch,
                    &How {
                        target,
                        options,
                        place,
                        has_texts: false,
                        remembers: true,
                        may_miss: true,
                        all: &[],
                        affixes: [""; 2],
                    },
                    &mut merge,
                );
            }
            ("builtin", "ReplacementTransformer") => {
                for item in items(root, "replacements") {
                    build.replace(state, item, level);
                }
            }
            _ => state.open(place, format!("the plugin `{}`", wanted.kind())),
        }
    }
}

/// Leaves open what validators say.
pub(super) fn validate<'s>(
    build: &Kustomize<'s>,
    state: &mut State<'s>,
    input: Input<'s>,
    entries: &[Node<'s>],
    level: &Level<'_>,
) {
    for (_, _, place) in configurations(build, state, input, entries, level) {
        state.open(place, "a plugin");
    }
}

fn mark<'s>(state: &mut State<'s>, pairs: Option<&Node<'s>>, specs: &[Spec<'s>]) {
    if let Some(pairs) = pairs {
        set_marks(&mut state.objects, pairs, specs);
    }
}

type Configuration<'s> = (Input<'s>, Object<'s>, crate::source::Span);

/// The objects that entries name or are, with the file that each is in and the place where it is asked for.
fn configurations<'s>(
    build: &Kustomize<'s>,
    state: &mut State<'s>,
    own: Input<'s>,
    entries: &[Node<'s>],
    level: &Level<'_>,
) -> Vec<Configuration<'s>> {
    let mut found = Vec::new();
    for item in entries {
        let written = item.as_str().unwrap_or("");
        if let Some(folder) = build.folder(item, level) {
            let Some(base) = build.base(state, item, &folder, level) else { continue };
            state.take(&base);
            let mut objects = base.objects.clone();
            objects.iter_mut().for_each(Object::complete);
            found.extend(
                objects
                    .into_iter()
                    .filter_map(|object| Some((build.input(object.place().source)?, object, item.place))),
            );
            continue;
        }
        let (input, documents) = if read::is_inline(written) {
            (own, read::inner(own, item, Rules::Resource))
        } else {
            let Some(input) = build.part(state, item, level) else { continue };
            (input, read::documents(input, Rules::Resource))
        };
        let objects = super::resources::objects(&documents, item.place, state);
        found.extend(objects.into_iter().map(|object| (input, object, item.place)));
    }
    let is_unknown =
        |(_, it, _): &mut Configuration<'_>| it.api_version() == "builtin" && !BUILT_IN.contains(&it.kind());
    for (_, unknown, place) in found.extract_if(.., is_unknown) {
        let way = meant(unknown.kind()).map_or_else(
            || "write the kind that does this, or remove it".to_owned(),
            |kind| format!("write `kind: {kind}`"),
        );
        state.problems.push(help(refused(place, format!("Kustomize has no `{}` built in", unknown.kind())), way));
    }
    found
}

/// The kind that another one is a slip for. Their long endings make all of them look alike.
fn meant(kind: &str) -> Option<&'static str> {
    BUILT_IN.iter().copied().find(|known| strsim::osa_distance(&known.to_lowercase(), &kind.to_lowercase()) <= 2)
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_slip_leads_to_a_kind() {
        assert_eq!(super::meant("LabelsTransformer"), Some("LabelTransformer"));
        assert_eq!(super::meant("AnnotationTransformer"), Some("AnnotationsTransformer"));
        assert_eq!(super::meant("NameTransformer"), None);
    }
}
