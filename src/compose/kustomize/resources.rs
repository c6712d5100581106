//! What a kustomization names: files, folders of others, and components.

use std::sync::{Arc, PoisonError};

use super::accumulate::Kustomize;
use super::files::{Found, holds, is_remote};
use super::format::{help, refused};
use super::load::{Kustomization, NamedAs, Unusable};
use super::object::Object;
use super::read::{Documents, Input};
use super::state::{Level, State};
use crate::compose::Open;
use crate::compose::value::{Node, Value};
use crate::model::{Problem, ProblemKind};
use crate::source::Span;

/// The groups in which the programs of a cluster have their settings.
const OF_SETTINGS: &[&str] = &[
    "apiserver.config.k8s.io/",
    "audit.k8s.io/",
    "kind.x-k8s.io/",
    "kubeadm.k8s.io/",
    "kubelet.config.k8s.io/",
    "kubeproxy.config.k8s.io/",
    "kubescheduler.config.k8s.io/",
];

/// What may be any object, so that no patch is said to lack its own.
const UNREAD: &str = "a document that cannot be read";

/// What a build needs that is somewhere else.
const KEPT_OUT: &str = "a file that is not in this copy";

/// How many kustomizations may lead to one another.
const DEEPEST: usize = 64;

impl<'s> Kustomize<'s> {
    /// Adds the objects of a file, or all that the kustomization of a folder comes to.
    pub(super) fn add_resource(&self, state: &mut State<'s>, entry: &Node<'s>, level: &Level<'_>) {
        let Some(written) = entry.as_str() else { return };
        if is_remote(written) {
            return state.leave(Open::new(entry.place, "the network").inert_if(has_definitions(written)));
        }
        let Some(path) = self.at(level.folder, written) else {
            return self.add_file(state, entry, written, level);
        };
        if !matches!((self.files)(&path), Found::Folder) {
            return self.add_file(state, entry, &path, level);
        }
        let Some(base) = self.base(state, entry, &path, level) else { return };
        state.config.take(&base.config);
        state.take(&base);
        state.schema = state.schema.take().or_else(|| base.schema.clone());
        state.add_vars(&base.vars);
        state.add_base(&base, entry);
    }

    /// What the folder of a base comes to.
    pub(super) fn base(
        &self,
        state: &mut State<'s>,
        entry: &Node<'s>,
        folder: &str,
        level: &Level<'_>,
    ) -> Option<Arc<State<'s>>> {
        let kustomization = self.may_enter(state, entry, folder, level)?;
        if kustomization.is_component {
            let problem = refused(entry.place, "this folder holds a component, not a kustomization");
            state.problems.push(help(problem, "name it under `components`"));
            return None;
        }
        // A schema holds for all that is built after it. Below its own kustomization it is taken to add the usual kinds.
        let schema = state.schema.as_ref().map(|it| Node { value: Value::Null, place: it.place });
        let key = (folder.to_owned(), schema.is_some());
        let known = self.bases.lock().unwrap_or_else(PoisonError::into_inner).get(&key).cloned();
        if let Some(known) = known {
            let is_above = |inner: &String| level.all().any(|above| holds(inner, above));
            if !known.folders.iter().any(is_above) {
                return Some(known);
            }
        }
        let mut new = State::default();
        new.schema = schema;
        self.fill(&mut new, &kustomization, &Level { folder, above: Some(level), depth: level.depth + 1 });
        new.settle();
        let new = Arc::new(new);
        if !new.is_cut {
            let mut bases = self.bases.lock().unwrap_or_else(PoisonError::into_inner);
            bases.insert(key, Arc::clone(&new));
        }
        Some(new)
    }

    pub(super) fn add_component(&self, state: &mut State<'s>, entry: &Node<'s>, level: &Level<'_>) {
        let Some(written) = entry.as_str() else { return };
        if is_remote(written) {
            return state.open(entry.place, "the network");
        }
        let Some(folder) = self.at(level.folder, written) else {
            return state.problems.push(refused(entry.place, "the folder of a component cannot be an absolute path"));
        };
        if !matches!((self.files)(&folder), Found::Folder) {
            return self.no_folder(state, entry, &folder, level);
        }
        let Some(kustomization) = self.may_enter(state, entry, &folder, level) else { return };
        if !kustomization.is_component {
            let problem = refused(entry.place, "this folder holds a kustomization, not a component");
            state.problems.push(help(problem, "name it under `resources`, or write `kind: Component` in its file"));
            return;
        }
        self.fill(state, &kustomization, &Level { folder: &folder, above: Some(level), depth: level.depth + 1 });
    }

    /// Says why a component's folder cannot be used.
    fn no_folder(&self, state: &mut State<'s>, entry: &Node<'s>, folder: &str, level: &Level<'_>) {
        match (self.files)(folder) {
            Found::Outside => state.open(entry.place, "a folder outside of the project"),
            Found::Withheld => state.open(entry.place, KEPT_OUT),
            Found::Nothing => {
                self.lacks(state, entry, level, NamedAs::Component, "a component that is missing");
            }
            found => {
                let problem = refused(entry.place, "this is a file, and a component is a folder");
                let step = match found {
                    Found::Text(_, text) if text.contains("kind: Component") => {
                        "name a folder that has it as its `kustomization.yaml`"
                    }
                    _ => "name the folder, or the file under `resources`",
                };
                state.problems.push(help(problem, step));
            }
        }
    }

    /// The kustomization of a folder, unless it would lead back to where it is asked for.
    fn may_enter(
        &self,
        state: &mut State<'s>,
        entry: &Node<'s>,
        folder: &str,
        level: &Level<'_>,
    ) -> Option<Arc<Kustomization<'s>>> {
        if let Some(above) = level.all().find(|above| holds(folder, above)) {
            state.is_cut = true;
            let problem = refused(entry.place, "this entry leads back to a kustomization that names it");
            let step = if above == folder {
                "remove it: a kustomization cannot be part of itself"
            } else {
                state.open(entry.place, "a folder that it is in");
                "put what both need into a folder beside this one, and name that: a kustomization cannot use a folder that it is in"
            };
            state.problems.push(help(problem, step));
            return None;
        }
        if level.depth > DEEPEST {
            state.is_cut = true;
            let problem = refused(entry.place, format!("more than {DEEPEST} kustomizations lead to one another"));
            state.problems.push(problem);
            return None;
        }
        match self.load(folder) {
            Ok(kustomization) => Some(kustomization),
            Err(Unusable::Unread) => {
                state.open(entry.place, "a kustomization that cannot be read in this copy");
                None
            }
            Err(reason) => {
                let problem = unusable(&reason, entry.as_str().unwrap_or(folder), Some(entry.place));
                let step = self.in_place_of(&reason, entry, folder, level);
                state.problems.push(Problem { help: step.or(problem.help), ..problem });
                state.open(entry.place, "a kustomization");
                None
            }
        }
    }

    fn add_file(&self, state: &mut State<'s>, entry: &Node<'s>, path: &str, level: &Level<'_>) {
        let Some(input) = self.text(state, entry, path, level, NamedAs::Resource) else { return };
        let documents = self.resources(input);
        let new = objects(&documents, entry.place, state);
        state.add(new);
    }

    /// The text of a file that a kustomization names, or a problem.
    fn text(
        &self,
        state: &mut State<'s>,
        entry: &Node<'s>,
        path: &str,
        level: &Level<'_>,
        role: NamedAs,
    ) -> Option<Input<'s>> {
        if matches!((self.files)(path), Found::Nothing) {
            self.lacks(state, entry, level, role, "a file that is missing");
            return None;
        }
        match self.file(state, entry, path, level)? {
            Found::Text(source, text) => Some(Input { source, text }),
            Found::Unread => {
                state.open(entry.place, "a file that was not read");
                None
            }
            _ => {
                let problem = refused(entry.place, "the file named here holds bytes that are not UTF-8");
                state.problems.push(help(problem, "save it as UTF-8"));
                None
            }
        }
    }

    /// A file that a kustomization names, or a problem.
    pub(super) fn file(
        &self,
        state: &mut State<'s>,
        entry: &Node<'s>,
        path: &str,
        level: &Level<'_>,
    ) -> Option<Found<'s>> {
        let found = (self.files)(path);
        match found {
            Found::Text(source, text) => {
                self.keep(Input { source, text });
                state.inputs.insert(source);
            }
            Found::Bytes(source, _) => {
                state.inputs.insert(source);
            }
            Found::Unread => {}
            Found::Outside => {
                state.open(entry.place, "a file outside of the project");
                return None;
            }
            Found::Withheld => {
                let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
                state.leave(Open::new(entry.place, KEPT_OUT).inert_if(name.contains("secret")));
                return None;
            }
            Found::Nothing => {
                self.lacks(state, entry, level, NamedAs::Part, "a file that is missing");
                return None;
            }
            Found::Folder => {
                state.problems.push(refused(entry.place, "this is a folder, where a file is wanted"));
                return None;
            }
        }
        if !holds(level.folder, path) {
            let problem = Problem { kind: ProblemKind::Outside, ..refused(entry.place, OUTSIDE) };
            let step = "`kustomize build` takes it only with `--load-restrictor LoadRestrictionsNone`";
            state.problems.push(help(problem, step));
        }
        Some(found)
    }

    /// The folder that an entry names, if it is one.
    pub(super) fn folder(&self, entry: &Node<'_>, level: &Level<'_>) -> Option<String> {
        let path = self.at(level.folder, entry.as_str().filter(|written| !is_remote(written))?)?;
        matches!((self.files)(&path), Found::Folder).then_some(path)
    }

    /// The text of a file by its path from a kustomization's folder.
    pub(super) fn part(&self, state: &mut State<'s>, entry: &Node<'s>, level: &Level<'_>) -> Option<Input<'s>> {
        let written = entry.as_str()?;
        if is_remote(written) {
            state.open(entry.place, "the network");
            return None;
        }
        let path = self.at(level.folder, written).unwrap_or_else(|| written.to_owned());
        let input = self.text(state, entry, &path, level, NamedAs::Part)?;
        state.parts.insert(input.source);
        Some(input)
    }
}

/// How the message ends about a folder that cannot be named.
pub(crate) const NO_KUSTOMIZATION: &str = "has no kustomization";

/// What is said of a file that only an option lets pass.
pub(crate) const OUTSIDE: &str = "this file is outside of the kustomization's folder";

/// The objects in documents that are asked for at a place, Lists taken apart.
pub(super) fn objects<'s>(documents: &Documents<'s>, asked: Span, state: &mut State<'s>) -> Vec<Object<'s>> {
    if !state.waits_for_program(documents, asked) {
        state.problems.extend(documents.errors.iter().cloned().map(super::syntax));
        if !documents.errors.is_empty() {
            state.open(asked, UNREAD);
        }
    }
    // What is no object is told once.
    let is_in_object = |place: Span| {
        let begun = documents.values.partition_point(|value| value.place.start <= place.start);
        documents.values.get(begun.wrapping_sub(1)).is_none_or(|it| it.get("kind").is_some())
    };
    for duplicate in documents.duplicates.iter().filter(|it| is_in_object(it.second)) {
        let problem = refused(duplicate.second, format!("`{}` is written twice", duplicate.key));
        let related = Some((duplicate.first, "it is here already".to_owned()));
        state.problems.push(help(Problem { related, ..problem }, "keep one of them, with what is needed of both"));
    }
    let mut found = Vec::new();
    let has_objects = !documents.heads.is_empty() || documents.values.iter().any(|it| it.get("kind").is_some());
    let mut open: Vec<Node<'s>> = documents.values.iter().rev().filter(|it| !it.is_empty()).cloned().collect();
    while let Some(value) = open.pop() {
        let said = |path: &[&str]| value.at(path).and_then(Node::scalar).map_or("", |text| text);
        let kind = said(&["kind"]);
        if kind.ends_with("List")
            && let Some(list) = value.get("items")
        {
            open.extend(list.items().iter().rev().filter(|item| !item.is_null()).cloned());
        } else if kind.is_empty() {
            let problem = refused(value.place, "this is no object of Kubernetes: it has no `kind`");
            let related = (asked.source != value.place.source).then(|| (asked, "it is named here".to_owned()));
            let problem = Problem { related, ..problem };
            let is_meant = ["apiVersion", "data", "metadata", "spec"].iter().any(|key| value.get(key).is_some());
            if is_meant {
                state.open(asked, UNREAD);
            }
            let step = if has_objects {
                "write `apiVersion` and `kind`, or move these lines into the object from which a `---` parts them"
            } else if is_meant {
                "write `apiVersion` and `kind`, or take the file out of `resources`"
            } else {
                "take the file out of `resources`; if a pod is to read it, name it in `files` of a `configMapGenerator`"
            };
            state.problems.push(help(problem, step));
        } else if said(&["metadata", "name"]).is_empty() && !kind.ends_with("List") {
            let place = value.get("metadata").map_or(value.place, |metadata| metadata.place);
            let problem = refused(place, format!("this {kind} has no `metadata.name`"));
            let step = if value.at(&["metadata", "generateName"]).is_some() {
                "write `name` instead of `generateName`, which `kustomize build` does not take"
            } else if kind == "Component" && said(&["apiVersion"]).starts_with("kustomize.config.k8s.io/") {
                "name its folder in `components`, and take the file out of `resources`"
            } else if said(&["apiVersion"]).starts_with("kustomize.config.k8s.io/") {
                "name its folder in `resources`, not the file; it has to be one that the overlay is not in"
            } else if OF_SETTINGS.iter().any(|group| said(&["apiVersion"]).starts_with(group)) {
                "take it out of `resources`: a program of the cluster reads it from a file, and no API server takes it"
            } else {
                state.open(asked, UNREAD);
                "write a name"
            };
            state.problems.push(help(problem, step));
        } else {
            found.push(Object::of_resource(value));
        }
    }
    found.extend(documents.heads.iter().cloned().map(Object::of_head));
    found
}

/// What to say of a folder that has no kustomization that can be used, where somebody names it or else in itself.
pub(super) fn unusable(reason: &Unusable, folder: &str, named: Option<Span>) -> Problem {
    match reason {
        Unusable::Missing | Unusable::Unread => {
            let problem = refused(named.unwrap_or_default(), format!("the folder `{folder}` {NO_KUSTOMIZATION}"));
            help(problem, "add a `kustomization.yaml` there, or name those of its files that hold objects")
        }
        Unusable::Several([first, second], place) => {
            let holder = if named.is_some() { format!("the folder `{folder}`") } else { "this folder".to_owned() };
            let problem = refused(named.unwrap_or(*place), format!("{holder} has both `{first}` and `{second}`"));
            help(problem, "remove one of them")
        }
    }
}

/// Whether an address is that of CustomResourceDefinitions alone.
fn has_definitions(address: &str) -> bool {
    address.contains("kubernetes-sigs/gateway-api/")
        || address.split(['/', '.', '?']).any(|word| ["crd", "crds"].contains(&word))
}
