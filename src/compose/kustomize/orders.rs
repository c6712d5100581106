//! What Flux and Argo CD add to the kustomization of a folder before they build it.
//! Source: fluxcd/pkg `kustomize/kustomize_generator.go`, `WriteFile`.

mod argo;

use self::argo::{of_application, of_set};
use super::format::{field, items, text};
use super::read::{self, Input, Rules};
use crate::compose::value::{Node, Value};
use crate::source::{SourceId, Span};

/// A Flux `Kustomization`, or a source of an Argo CD `Application` in its terms.
#[derive(Clone, Debug)]
pub struct Order<'s> {
    pub(super) input: Input<'s>,
    spec: Node<'s>,
}

/// Its fields that stand for one of a kustomization.
const REPLACING: [(&str, &str); 3] =
    [("targetNamespace", "namespace"), ("namePrefix", "namePrefix"), ("nameSuffix", "nameSuffix")];

/// Its lists that are added to those of a kustomization.
const ADDING: [&str; 5] = ["patches", "components", "replicas", "images", "labels"];

/// Its mappings that are merged into those of a kustomization.
const MERGING: [&str; 2] = ["commonLabels", "commonAnnotations"];

impl<'s> Order<'s> {
    /// Those in a file.
    pub fn all(source: SourceId, text: &'s str) -> Vec<Self> {
        Self::read(Input { source, text }, specs)
    }

    /// The same, and the templates of each `ApplicationSet`, with their placeholders.
    pub(crate) fn with_those_of_sets(source: SourceId, text: &'s str) -> Vec<Self> {
        Self::read(Input { source, text }, |document| of_set(document).unwrap_or_else(|| specs(document)))
    }

    fn read(input: Input<'s>, specs: impl Fn(&Node<'s>) -> Vec<Node<'s>>) -> Vec<Self> {
        let documents = read::documents(input, Rules::Resource).values;
        documents.iter().flat_map(specs).map(|spec| Self { input, spec }).collect()
    }

    /// What it changes beyond names and labels: its patches, components, numbers of replicas and images.
    pub(crate) fn patches(&self) -> impl Iterator<Item = &Node<'s>> {
        ["patches", "components", "replicas", "images"].into_iter().flat_map(|name| items(&self.spec, name))
    }

    /// Whether another one has the same.
    pub(crate) fn patches_like(&self, other: &Self) -> bool {
        self.patches().count() == other.patches().count()
            && self.patches().zip(other.patches()).all(|(own, its)| own.is_same(its))
    }

    /// The file that it is in.
    pub fn source(&self) -> SourceId {
        self.input.source
    }

    /// The folder that it has built, from the top of its repository.
    pub fn path(&self) -> &str {
        text(&self.spec, "path").unwrap_or("")
    }

    /// Where that is written.
    pub fn path_place(&self) -> Option<Span> {
        field(&self.spec, "path").map(|path| path.place)
    }

    /// What is certain where several have the same folder built, each for itself: that all objects share a namespace.
    #[must_use]
    pub fn of_several(orders: &[Self]) -> Option<Self> {
        let (first, others) = orders.split_first()?;
        if others.is_empty() {
            return Some(first.clone());
        }
        let namespace = |order: &Self| order.spec.entry("targetNamespace").cloned();
        let mut spec = Node::empty_map(first.spec.place);
        let entry = namespace(first).filter(|_| others.iter().all(|other| namespace(other).is_some()))?;
        spec.set(entry.key, entry.key_place, entry.value);
        Some(Self { input: first.input, spec })
    }

    /// A kustomization as it is built. `is_missing` tells of a path in its folder.
    pub(super) fn amend(&self, root: &Node<'s>, is_missing: impl Fn(&str) -> bool) -> Node<'s> {
        let may_miss =
            self.spec.get("ignoreMissingComponents").and_then(Node::scalar).is_some_and(|it| &**it == "true");
        let mut root = root.clone();
        if root.entries_mut().is_none() {
            root = Node::empty_map(root.place);
        }
        for (name, replaced) in REPLACING {
            if let Some(entry) =
                self.spec.entry(name).filter(|entry| entry.value.as_str().is_some_and(|text| !text.is_empty()))
            {
                root.set(key(&root, replaced), entry.key_place, entry.value.clone());
            }
        }
        for name in ADDING {
            let Some(entry) = self.spec.entry(name).filter(|entry| !entry.value.items().is_empty()) else { continue };
            let known = items(&root, name);
            let is_new = |item: &&Node<'s>| {
                item.as_str().is_none_or(|path| {
                    known.iter().all(|it| it.as_str() != Some(path)) && !(may_miss && is_missing(path))
                })
            };
            let mut all = known.to_vec();
            for item in entry.value.items().iter().filter(is_new) {
                if name == "images" { set_image(&mut all, item) } else { all.push(item.clone()) }
            }
            let place = field(&root, name).map_or(entry.value.place, |field| field.place);
            root.set(key(&root, name), entry.key_place, Node { value: Value::List(all.into()), place });
        }
        for name in MERGING {
            let Some(entry) = self.spec.entry(name).filter(|it| !it.value.entries().is_empty()) else { continue };
            let mut all = field(&root, name).filter(|it| !it.is_null()).unwrap_or(&entry.value).clone();
            for pair in entry.value.entries() {
                all.set(pair.key.clone(), pair.key_place, pair.value.clone());
            }
            root.set(key(&root, name), entry.key_place, all);
        }
        root
    }
}

/// What the orders of a document say.
fn specs<'s>(document: &Node<'s>) -> Vec<Node<'s>> {
    let said = |name| document.get(name).and_then(Node::as_str).unwrap_or("");
    match (said("apiVersion").split('/').next(), said("kind"), document.get("spec")) {
        (Some("kustomize.toolkit.fluxcd.io"), "Kustomization", Some(spec)) => vec![spec.clone()],
        (Some("argoproj.io"), "Application", Some(spec)) => of_application(spec),
        _ => Vec::new(),
    }
}

/// An item of `images` takes the place of that with its name, of which it keeps what it writes as `*`.
fn set_image<'s>(all: &mut Vec<Node<'s>>, new: &Node<'s>) {
    let old = all.iter_mut().find(|old| text(old, "name") == text(new, "name"));
    let mut item = new.clone();
    for kept in new.entries().iter().filter(|entry| entry.value.as_str() == Some("*")) {
        item.remove(&kept.key);
        if let Some(value) = old.as_deref().and_then(|old| field(old, &kept.key)) {
            item.set(kept.key.clone(), kept.key_place, value.clone());
        }
    }
    match old {
        Some(old) => *old = item,
        None => all.push(item),
    }
}

/// A key as a kustomization writes it: capitals make no difference there.
fn key<'s>(root: &Node<'s>, name: &'static str) -> crate::compose::value::Text<'s> {
    let known = root.entries().iter().find(|entry| entry.key.eq_ignore_ascii_case(name));
    known.map_or(name.into(), |entry| entry.key.clone())
}
