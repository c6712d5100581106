//! An object while it is built, and what it has been called.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::quotes::Quotes;
use super::read::{Head, Unread};
use crate::compose::Copied;
use crate::compose::value::{Node, Text, Value};
use crate::source::Span;

/// An object while it is built.
#[derive(Clone, Debug)]
pub struct Object<'s> {
    /// All of it.
    pub root: Node<'s>,
    /// Whether its name changes with its content, as that of a generated ConfigMap does.
    pub(super) is_hashed: bool,
    /// Whether it was made from files that were not read, so that it has more data than is known.
    pub(super) is_partial: bool,
    /// Who has made it, if no file has it.
    pub(super) maker: Option<Maker>,
    pub(super) quotes: Quotes,
    /// Where a generator has asked for it in vain: it only stands in, so that what refers to it is not wrong, too.
    pub(super) missed_at: Option<Span>,
    /// The names of `vars` that take a value from it.
    pub(super) variables: Vec<Text<'s>>,
    /// Where patches say which version and kind they look for: those of this object.
    sought: Vec<Sought>,
    /// The names of its fields that `replacements` read or write, each with the place of the path.
    pub(super) copied: Vec<(String, Span)>,
    /// Where the rest of it is, when only its head was read.
    rest: Option<Unread<'s>>,
    past: Arc<Past<'s>>,
}

/// What makes objects during a build.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Maker {
    /// A generator of ConfigMaps or Secrets.
    Generator,
    /// Helm, which has rendered a chart before anybody knew the kustomizations above its own.
    Chart {
        /// Whether these may name the namespace to render it for.
        awaits_namespace: bool,
        /// Whether Kustomize tells Helm something that may bring other objects than there are here.
        may_differ: bool,
    },
}

/// Where a patch says which version and kind of object it is for.
#[derive(Copy, Clone, Debug, PartialEq)]
struct Sought {
    version: Option<Span>,
    kind: Option<Span>,
}

/// What happened to an object's name. References and patches may know it by any that it had.
#[derive(Clone, Debug, Default)]
struct Past<'s> {
    names: Vec<Name<'s>>,
    prefixes: Vec<Text<'s>>,
    suffixes: Vec<Text<'s>>,
}

/// A name that an object had or has.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::struct_field_names, reason = "`name` is Kubernetes' own word")]
pub(super) struct Name<'s> {
    pub(super) kind: Text<'s>,
    /// `default` where none is written.
    pub(super) namespace: Text<'s>,
    pub(super) name: Text<'s>,
}

/// Stands for the namespace of what has none.
const CLUSTER: &str = "(cluster)";

impl<'s> Object<'s> {
    pub(super) fn new(root: Node<'s>) -> Self {
        Self {
            root,
            is_hashed: false,
            is_partial: false,
            maker: None,
            quotes: Quotes::default(),
            missed_at: None,
            variables: Vec::new(),
            sought: Vec::new(),
            copied: Vec::new(),
            rest: None,
            past: Arc::default(),
        }
    }

    /// An object of a file. Kustomize keeps earlier names in annotations, and believes those that a build has left there.
    /// Source: kustomize `api/internal/utils/makeResIds.go`, `PrevIds`.
    pub(super) fn of_resource(root: Node<'s>) -> Self {
        const KEYS: [&str; 3] = [
            "internal.config.kubernetes.io/previousKinds",
            "internal.config.kubernetes.io/previousNamespaces",
            "internal.config.kubernetes.io/previousNames",
        ];
        let lists = KEYS.map(|key| root.at(&["metadata", "annotations", key]).and_then(Node::scalar).cloned());
        let mut object = Self::new(root);
        let [Some(kinds), Some(namespaces), Some(names)] = lists else { return object };
        let own = |text: &str| Text::from(text.to_owned());
        let all = kinds.split(',').zip(namespaces.split(',')).zip(names.split(','));
        let all =
            all.map(|((kind, namespace), name)| Name { kind: own(kind), namespace: own(namespace), name: own(name) });
        Arc::make_mut(&mut object.past).names = all.collect();
        if let Some(annotations) = object.metadata_mut().and_then(|metadata| metadata.get_mut("annotations")) {
            for key in KEYS {
                annotations.remove(key);
            }
        }
        object
    }

    /// An object of which only the head was read.
    pub(super) fn of_head(head: Head<'s>) -> Self {
        Self { rest: Some(head.rest), ..Self::new(head.root) }
    }

    /// Reads the rest, if that was not done.
    pub(super) fn complete(&mut self) {
        let Some(whole) = self.rest.take().and_then(|rest| rest.read()) else { return };
        for entry in whole.entries() {
            if self.root.get(&entry.key).is_none() {
                self.root.set(entry.key.clone(), entry.key_place, entry.value.clone());
            }
        }
    }

    /// `apiVersion`.
    pub fn api_version(&self) -> &str {
        self.top("apiVersion")
    }

    /// `kind`.
    pub fn kind(&self) -> &str {
        self.top("kind")
    }

    /// `metadata.name`.
    pub fn name(&self) -> &str {
        self.metadata("name")
    }

    /// `metadata.namespace`, or nothing.
    pub fn namespace(&self) -> &str {
        self.metadata("namespace")
    }

    /// The group of its API version.
    pub(super) fn group(&self) -> &str {
        self.api_version().split_once('/').map_or("", |(group, _)| group)
    }

    /// The API version without its group.
    pub(super) fn version(&self) -> &str {
        let version = self.api_version();
        version.split_once('/').map_or(version, |(_, version)| version)
    }

    fn top(&self, key: &str) -> &str {
        self.root.get(key).and_then(Node::scalar).map_or("", |text| text)
    }

    fn metadata(&self, key: &str) -> &str {
        self.root.at(&["metadata", key]).and_then(Node::scalar).map_or("", |text| text)
    }

    /// The place of its name: where it is known by.
    pub(super) fn place(&self) -> Span {
        self.root.at(&["metadata", "name"]).map_or(self.root.place, |name| name.place)
    }

    /// Whether it is known to belong to no namespace.
    pub(super) fn is_cluster_wide(&self) -> bool {
        is_cluster_wide(self.api_version(), self.kind())
    }

    /// The namespace that it comes to be in.
    pub(super) fn effective_namespace(&self) -> &str {
        if self.is_cluster_wide() { CLUSTER } else { or_default(self.namespace()) }
    }

    /// What it is called now.
    pub(super) fn current(&self) -> Name<'s> {
        let text = |node: Option<&Node<'s>>| node.and_then(Node::scalar).cloned().unwrap_or(Text::Written(""));
        let namespace = match self.effective_namespace() {
            CLUSTER => Text::Written(CLUSTER),
            "default" => Text::Written("default"),
            _ => text(self.root.at(&["metadata", "namespace"])),
        };
        Name { kind: text(self.root.get("kind")), namespace, name: text(self.root.at(&["metadata", "name"])) }
    }

    /// What it was called before, the first name first.
    pub(super) fn earlier(&self) -> &[Name<'s>] {
        &self.past.names
    }

    /// What it was called as written.
    pub(super) fn original(&self) -> Name<'s> {
        self.past.names.first().cloned().unwrap_or_else(|| self.current())
    }

    /// Whether it is or was called so.
    pub(super) fn is_known_as(&self, kind: &str, namespace: &str, name: &str) -> bool {
        let is_now = || self.kind() == kind && self.name() == name && self.effective_namespace() == namespace;
        let was = |past: &Name<'_>| *past.kind == *kind && *past.name == *name && *past.namespace == *namespace;
        is_now() || self.past.names.iter().any(was)
    }

    /// Whether it has or had this name, in whatever namespace.
    pub(super) fn is_or_was(&self, name: &str) -> bool {
        self.name() == name || self.past.names.iter().any(|past| *past.name == *name)
    }

    /// The namespace that it is or was in by this name.
    pub(super) fn namespace_as(&self, name: &str) -> &str {
        let was = self.past.names.iter().find(|past| *past.name == *name).map(|past| &*past.namespace);
        was.filter(|_| self.name() != name).unwrap_or_else(|| self.effective_namespace())
    }

    /// Keeps its present name in mind, before that may change.
    pub(super) fn remember(&mut self) {
        let name = self.current();
        Arc::make_mut(&mut self.past).names.push(name);
    }

    /// Notes a prefix or suffix that it gets.
    pub(super) fn note_affix(&mut self, affix: Affix, text: &Text<'s>) {
        let past = Arc::make_mut(&mut self.past);
        match affix {
            Affix::Prefix => past.prefixes.push(text.clone()),
            Affix::Suffix => past.suffixes.push(text.clone()),
        }
    }

    /// Notes that a patch has found it by what a mapping says: the patch itself, or its target.
    pub(super) fn is_found_by(&mut self, patch: &Node<'_>) {
        let place = |name: &str| patch.get(name).filter(|value| !value.is_null()).map(|value| value.place);
        let version = ["apiVersion", "group", "version"].iter().find_map(|name| place(name));
        let sought = Sought { version, kind: place("kind") };
        if !self.sought.contains(&sought) {
            self.sought.push(sought);
        }
    }

    /// The places of its version and kind, each with one where a patch asks for the same.
    pub fn sought(&self) -> impl Iterator<Item = (Span, Span)> {
        let own = |name: &str| self.root.get(name).map(|value| value.place);
        let (version, kind) = (own("apiVersion"), own("kind"));
        let pairs = self.sought.iter().flat_map(move |sought| [version.zip(sought.version), kind.zip(sought.kind)]);
        pairs.flatten()
    }

    /// Its fields that `replacements` read or write.
    pub fn copied(&self) -> impl Iterator<Item = Copied> {
        self.copied.iter().map(|(field, path)| Copied { object: self.root.place, field: field.clone(), path: *path })
    }

    /// Takes over what another object was called.
    pub(super) fn inherit(&mut self, other: &Self) {
        self.past = Arc::clone(&other.past);
    }

    /// Whether the prefixes and suffixes of two objects end alike. With `lenient`, one that has none fits any.
    pub(super) fn has_affixes_of(&self, other: &Self, lenient: bool) -> bool {
        let alike = |a: &[Text<'_>], b: &[Text<'_>]| {
            if a.is_empty() || b.is_empty() {
                return lenient || a.is_empty() && b.is_empty();
            }
            a.iter().rev().zip(b.iter().rev()).all(|(a, b)| a == b)
        };
        alike(&self.past.prefixes, &other.past.prefixes) && alike(&self.past.suffixes, &other.past.suffixes)
    }

    /// `metadata`, made where there is none.
    pub(super) fn metadata_mut(&mut self) -> Option<&mut Node<'s>> {
        let place = self.root.place;
        if self.root.get("metadata").is_none_or(Node::is_null) {
            self.root.set(Text::Written("metadata"), place, Node::empty_map(place));
        }
        self.root.get_mut("metadata")
    }

    /// A sentence's subject: ``Deployment `web` ``.
    pub(super) fn title(&self) -> String {
        format!("{} `{}`", self.kind(), self.name())
    }

    /// Whether a generator has made it: then nobody has written its kind.
    pub(super) fn is_generated(&self) -> bool {
        self.root.get("kind").is_some_and(|kind| kind.place == self.root.place)
    }

    /// Whether a generator makes what another one makes, too: under the same name, with the same keys or some of them.
    pub(super) fn is_made_like(&self, other: &Self) -> bool {
        let keys = |object: &Self| -> BTreeSet<String> {
            let data = ["data", "binaryData"].into_iter().filter_map(|field| object.root.get(field));
            data.flat_map(Node::entries).map(|entry| entry.key.to_string()).collect()
        };
        let (own, others) = (keys(self), keys(other));
        self.is_generated()
            && other.is_generated()
            && (self.kind(), &*self.original().name) == (other.kind(), &*other.original().name)
            && (own.is_subset(&others) || others.is_subset(&own))
    }

    /// Whether another one says the same, in all that was written.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        let [mut one, mut other] = [self.clone(), other.clone()];
        one.complete();
        other.complete();
        one.root.is_same(&other.root)
    }

    /// Whether it may have fields under this one that nobody knows.
    pub(super) fn may_have_more(&self, field: &str) -> bool {
        self.is_partial && matches!(field, "data" | "binaryData")
    }

    /// Whether nothing is left of it.
    pub(super) fn is_gone(&self) -> bool {
        matches!(&self.root.value, Value::Null) || self.root.entries().is_empty()
    }
}

/// What is put around a name.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Affix {
    Prefix,
    Suffix,
}

/// The namespace that holds where one is or is not written.
pub(super) fn or_default(namespace: &str) -> &str {
    if namespace.is_empty() { "default" } else { namespace }
}

/// The namespace that a patch means by its own.
pub(super) fn effective_namespace<'t>(api_version: &str, kind: &str, namespace: &'t str) -> &'t str {
    if is_cluster_wide(api_version, kind) { CLUSTER } else { or_default(namespace) }
}

/// Whether a kind is known to Kustomize as one without a namespace. Others count as having one, custom kinds always.
///
/// Source: kustomize `kyaml/openapi`, for the versions of the API that it knows.
fn is_cluster_wide(api_version: &str, kind: &str) -> bool {
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    let is_current = version == "v1" || version == "v1beta1";
    match group {
        "" => version == "v1" && matches!(kind, "Namespace" | "Node" | "PersistentVolume" | "ComponentStatus"),
        "rbac.authorization.k8s.io" => is_current && matches!(kind, "ClusterRole" | "ClusterRoleBinding"),
        "apiextensions.k8s.io" => is_current && kind == "CustomResourceDefinition",
        "apiregistration.k8s.io" => is_current && kind == "APIService",
        "admissionregistration.k8s.io" => match kind {
            "MutatingWebhookConfiguration" | "ValidatingWebhookConfiguration" => is_current,
            "ValidatingAdmissionPolicy" | "ValidatingAdmissionPolicyBinding" => version == "v1",
            _ => false,
        },
        "storage.k8s.io" => is_current && matches!(kind, "StorageClass" | "CSIDriver" | "CSINode" | "VolumeAttachment"),
        "scheduling.k8s.io" => is_current && kind == "PriorityClass",
        "networking.k8s.io" => is_current && kind == "IngressClass",
        "node.k8s.io" => is_current && kind == "RuntimeClass",
        "certificates.k8s.io" => is_current && kind == "CertificateSigningRequest",
        "policy" => version == "v1beta1" && kind == "PodSecurityPolicy",
        "flowcontrol.apiserver.k8s.io" => {
            version == "v1beta1" && matches!(kind, "FlowSchema" | "PriorityLevelConfiguration")
        }
        _ => false,
    }
}
