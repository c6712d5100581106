//! The kustomization of a folder, and what it names.

use std::sync::OnceLock;

use super::FILE_NAMES;
use super::files::{Files, Found, is_remote, join};
use super::format::{self, AS_PATH, KUSTOMIZATION, field, help, items, refused, text};
use super::read::{self, Input, Rules};
use crate::compose::value::{Entry, Node, Value};
use crate::model::Problem;
use crate::source::Span;

/// A kustomization that was read.
#[derive(Clone, Debug)]
pub(super) struct Kustomization<'s> {
    pub(super) input: Input<'s>,
    pub(super) root: Node<'s>,
    pub(super) is_component: bool,
    pub(super) problems: Vec<Problem>,
    /// Whether it names nothing that is there, and says nothing else; worked out when first asked for.
    pub(super) is_all_missing: OnceLock<bool>,
    /// Whether it has a patch from outside of its folder; likewise.
    pub(super) has_patch_outside: OnceLock<bool>,
}

/// Why there is none.
#[derive(Clone, Debug)]
pub(super) enum Unusable {
    /// The folder has no such file.
    Missing,
    /// It has one that was not read: git is told to ignore it, as a command writes it, or it is no text, which is said there.
    Unread,
    /// It has several, of which this is the first.
    Several([&'static str; 2], Span),
}

/// Reads the kustomization of a folder.
pub(super) fn load<'s>(files: Files<'s>, folder: &str) -> Result<Kustomization<'s>, Unusable> {
    let file = |name: &'static str| match files(&join(folder, name)?) {
        Found::Text(source, text) => Some((name, Input { source, text })),
        _ => None,
    };
    let mut found = FILE_NAMES.into_iter().filter_map(file);
    let is_elsewhere = |name: &&str| {
        join(folder, name)
            .is_some_and(|path| matches!(files(&path), Found::Bytes(..) | Found::Unread | Found::Withheld))
    };
    let Some((name, input)) = found.next() else {
        return Err(if FILE_NAMES.iter().any(is_elsewhere) { Unusable::Unread } else { Unusable::Missing });
    };
    if let Some((other, _)) = found.next() {
        let start = read(input).root.place.start;
        return Err(Unusable::Several([name, other], Span::new(input.source, start, start)));
    }
    let mut kustomization = read(input);
    let is_missing = |path: &str| join(folder, path).is_some_and(|path| matches!(files(&path), Found::Nothing));
    for problem in &mut kustomization.problems {
        if meant_path(problem).is_some_and(is_missing) {
            problem.help =
                Some("correct the path and write `path:` before it, or remove it: there is no such file".to_owned());
        }
    }
    Ok(kustomization)
}

/// The path that stands where a mapping is wanted.
fn meant_path(problem: &Problem) -> Option<&str> {
    problem.help.as_deref()?.strip_prefix(AS_PATH)?.strip_suffix('`')
}

/// What a kustomization says besides its version and kind.
pub(super) fn said<'n, 's>(root: &'n Node<'s>) -> impl Iterator<Item = &'n Entry<'s>> {
    root.entries().iter().filter(|entry| {
        !entry.value.is_null() && !["apiVersion", "kind"].iter().any(|name| entry.key.eq_ignore_ascii_case(name))
    })
}

fn read(input: Input<'_>) -> Kustomization<'_> {
    let documents = read::documents(input, Rules::Settings);
    let mut problems: Vec<_> = documents.errors.into_iter().map(super::syntax).collect();
    let nothing = Node { value: Value::Null, place: input.place() };
    let mut root = documents.values.into_iter().next().unwrap_or(nothing);
    let misfits = format::check(&mut root, &KUSTOMIZATION, input);
    problems.extend(misfits.fields.into_iter().chain(misfits.types));
    let is_component = text(&root, "kind") == Some("Component");
    let version = if is_component { "v1alpha1" } else { "v1beta1" };
    let version = format!("kustomize.config.k8s.io/{version}");
    let is_known = |kind: &&Node<'_>| matches!(kind.as_str(), Some("" | "Kustomization" | "Component"));
    let written = field(&root, "apiVersion").filter(|written| !matches!(written.as_str(), Some("") | None));
    if let Some(kind) = field(&root, "kind").filter(|kind| !is_known(kind)) {
        let problem = refused(kind.place, "the file of this name has to be a Kustomization or a Component");
        problems.push(help(problem, "write `kind: Kustomization`, and any other object in a file of its own"));
    } else if let Some(written) = written.filter(|written| written.as_str() != Some(&version)) {
        let problem = refused(written.place, "`kustomize build` does not know this version");
        problems.push(help(problem, format!("write `apiVersion: {version}`")));
    }
    if problems.is_empty() && said(&root).next().is_none() {
        let problem = refused(root.place, EMPTY);
        problems.push(help(
            problem,
            "name the files that belong to it under `resources`, or write `resources: []` if there are none: a sync that prunes then deletes what it had",
        ));
    }
    Kustomization {
        input,
        root,
        is_component,
        problems,
        is_all_missing: OnceLock::new(),
        has_patch_outside: OnceLock::new(),
    }
}

/// What to say of a kustomization that names nothing.
pub const EMPTY: &str = "this kustomization is empty";

/// A path that a kustomization names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Named {
    /// The path, from the same place as that of the kustomization's folder.
    pub path: String,
    /// Where it is named.
    pub place: Span,
    /// What for.
    pub role: NamedAs,
}

/// What a kustomization names a path for.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum NamedAs {
    /// A file with objects, or the folder of another kustomization.
    Resource,
    /// The folder of a component.
    Component,
    /// A file with a patch.
    Patch,
    /// Another file that is read while building: a configuration, what a generator takes.
    Part,
}

impl NamedAs {
    /// Whether it is only read while building, and applies nothing by itself.
    pub fn is_part(self) -> bool {
        matches!(self, Self::Patch | Self::Part)
    }
}

/// The paths in the project that a folder's kustomization names; `None` when it has none.
pub(super) fn named(folder: &str, kustomization: &Kustomization<'_>) -> Vec<Named> {
    let root = &kustomization.root;
    let mut found = Vec::new();
    let mut add = |entry: &Node<'_>, path: &str, role: NamedAs| {
        if let Some(path) = Some(path).filter(|path| !path.is_empty() && !is_remote(path) && !path.contains('\n')) {
            let path = if path.starts_with('/') { Some(path.to_owned()) } else { join(folder, path) };
            found.extend(path.map(|path| Named { path, place: entry.place, role }));
        }
    };
    let mut add_all = |node: &Node<'_>, name: &str, role: NamedAs| {
        for entry in items(node, name) {
            add(entry, entry.as_str().unwrap_or(""), role);
        }
    };
    for name in ["resources", "bases", "generators", "transformers", "validators"] {
        add_all(root, name, NamedAs::Resource);
    }
    add_all(root, "components", NamedAs::Component);
    add_all(root, "patchesStrategicMerge", NamedAs::Patch);
    for name in ["configurations", "crds"] {
        add_all(root, name, NamedAs::Part);
    }
    for generator in ["configMapGenerator", "secretGenerator"].iter().flat_map(|name| items(root, name)) {
        add_all(generator, "envs", NamedAs::Part);
    }
    for generator in ["configMapGenerator", "secretGenerator"].iter().flat_map(|name| items(root, name)) {
        if let Some(entry) = field(generator, "env") {
            add(entry, entry.as_str().unwrap_or(""), NamedAs::Part);
        }
        for entry in items(generator, "files") {
            let text = entry.as_str().unwrap_or("");
            add(entry, text.split_once('=').map_or(text, |(_, path)| path), NamedAs::Part);
        }
    }
    for (name, role) in
        [("patches", NamedAs::Patch), ("patchesJson6902", NamedAs::Patch), ("replacements", NamedAs::Part)]
    {
        for entry in items(root, name).iter().filter_map(|item| field(item, "path")) {
            add(entry, entry.as_str().unwrap_or(""), role);
        }
    }
    if let Some(entry) = field(root, "openapi").and_then(|openapi| field(openapi, "path")) {
        add(entry, entry.as_str().unwrap_or(""), NamedAs::Part);
    }
    for problem in &kustomization.problems {
        let path = meant_path(problem).and_then(|path| join(folder, path));
        found.extend(path.map(|path| Named { path, place: problem.span, role: NamedAs::Part }));
    }
    found
}
