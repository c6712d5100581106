//! `patches`, `patchesStrategicMerge` and `patchesJson6902`: what a patch is, and which objects it changes.

use super::charts;
use super::format::{self, field, help, is_on, refused};
use super::lists::{Items, type_of};
use super::merge::{Directive, Merge, deletes, replaces_all};
use super::misses::{of_other_kind, of_same_makers, other_name};
use super::object::{self, Object};
use super::operations;
use super::quotes::Quotes;
use super::read::{Documents, HEAD};
use super::rivals;
use super::select::Selector;
use crate::compose::value::{Entry, Node, Text, Value};
use crate::model::{Problem, ProblemKind};
use crate::near;
use crate::source::Span;

/// A patch as written.
pub(super) enum Patch<'s> {
    /// Pieces of objects.
    Merge(Vec<Node<'s>>),
    /// A list of operations.
    Operations(Node<'s>),
}

impl<'s> Patch<'s> {
    /// Tells the two kinds apart; `None` when it is neither, which is then said.
    pub(super) fn new(text: &str, read: Documents<'s>, place: Span, problems: &mut Vec<Problem>) -> Option<Self> {
        let begins_as_json = text.starts_with('[');
        if begins_as_json && serde_json::from_str::<serde::de::IgnoredAny>(text).is_err() {
            let problem = refused(place, "a patch that begins with `[` has to be JSON");
            problems.push(help(problem, "put keys and texts in double quotes, or write each operation behind a dash"));
            return None;
        }
        if !read.errors.is_empty() {
            problems.extend(read.errors.into_iter().map(super::syntax));
            return None;
        }
        if let Some(list) = read.values.first().filter(|first| matches!(first.value, Value::List(_))) {
            let is_piece = |item: &Node<'_>| item.get("op").is_none() && item.get("kind").is_some();
            if !list.items().is_empty() && list.items().iter().all(is_piece) {
                let problem = refused(list.place, "a list is taken for a JSON patch, and these are pieces of objects");
                let step = if list.items().len() == 1 {
                    "write it without the dash in front"
                } else {
                    "write each without the dash in front, and `---` between them"
                };
                problems.push(help(problem, step));
                return None;
            }
            return Some(Self::Operations(list.clone()));
        }
        let pieces = unlisted(read.values);
        for patch in &pieces {
            let has = |path: &[&str]| patch.at(path).and_then(Node::scalar).is_some_and(|text| !text.is_empty());
            if patch.get("op").is_some() && !has(&["kind"]) {
                problems.push(help(refused(patch.place, "a JSON patch is a list"), "write a dash in front: `- op: …`"));
                return None;
            }
            if !has(&["kind"]) || !has(&["metadata", "name"]) {
                let problem =
                    refused(patch.place, "a patch needs both `kind` and `metadata.name`, even one with a `target`");
                let step = match patch.as_str() {
                    Some(_) => "write `path` in place of `patch`, if this is the name of a file",
                    None if has(&["kind"]) => "write `metadata.name`; with a `target` any name will do",
                    None => "write `kind` and `metadata.name`, or a list of operations",
                };
                problems.push(help(problem, step));
                return None;
            }
        }
        Some(Self::Merge(pieces))
    }
}

/// Takes Lists of patches apart.
fn unlisted<'s>(patches: Vec<Node<'s>>) -> Vec<Node<'s>> {
    let is_list =
        |patch: &Node<'_>| patch.get("kind").and_then(Node::as_str).is_some_and(|kind| kind.ends_with("List"));
    let items = |patch: Node<'s>| match patch.get("items").filter(|_| is_list(&patch)) {
        Some(items) => items.items().to_vec(),
        None => vec![patch],
    };
    patches.into_iter().filter(|patch| !patch.is_empty()).flat_map(items).collect()
}

/// What is said about a patch beside its text.
pub(super) struct How<'n, 's> {
    pub(super) target: Option<&'n Node<'s>>,
    pub(super) options: Option<&'n Node<'s>>,
    /// Where the patch is asked for.
    pub(super) place: Span,
    /// Whether its labels and annotations become texts first, so that `null` deletes none of them.
    pub(super) has_texts: bool,
    /// Whether objects keep in mind what they were called before.
    pub(super) remembers: bool,
    /// Whether it may find nothing: a component is for whoever has the object.
    pub(super) may_miss: bool,
    /// The items beside it, itself included.
    pub(super) all: &'n [Node<'s>],
    /// What its kustomization puts before and behind all names, once it is applied.
    pub(super) affixes: [&'n str; 2],
}

/// Applies a patch to the objects that it means.
pub(super) fn apply<'s>(objects: &mut Vec<Object<'s>>, patch: &Patch<'s>, how: &How<'_, 's>, merge: &mut Merge<'_>) {
    match (patch, how.target) {
        (Patch::Merge(pieces), None) => {
            let mut lost = Vec::new();
            for piece in pieces {
                let piece =
                    &if how.has_texts { with_texts(piece, &|_| true, objects, merge.problems) } else { piece.clone() };
                match meant_by(objects, piece, merge.is_open) {
                    Ok(index) => merge_into(objects, index, piece, how, merge),
                    Err(problem) => lost.extend(problem),
                }
            }
            merge.problems.extend(summed_up(lost));
        }
        (Patch::Merge(pieces), Some(target)) => {
            if let [_, second, ..] = &pieces[..] {
                let problem = refused(second.place, "a patch with a `target` cannot have a second document");
                merge.problems.push(help(
                    problem,
                    "remove `target` if each document names its object, else give each an item of its own in `patches`",
                ));
                return;
            }
            let Some(selector) = Selector::new(target, merge.problems) else { return };
            for piece in pieces {
                let piece = &with_texts(piece, &|it| selector.selects(it), objects, merge.problems);
                if !how.may_miss && merge.directive(piece) != Directive::Delete {
                    merge.miss(objects, target, &selector, patch, how);
                }
                // From the last one on, for one that is deleted moves those behind it.
                for index in (0..objects.len()).rev() {
                    if objects.get(index).is_some_and(|object| selector.selects(object)) {
                        merge_into(objects, index, piece, how, merge);
                    }
                }
            }
        }
        (Patch::Operations(operations), Some(target)) => {
            let Some(selector) = Selector::new(target, merge.problems) else { return };
            let removes = |operation: &Node<'_>| operation.get("op").and_then(Node::as_str) == Some("remove");
            if !how.may_miss && !operations.items().iter().all(removes) {
                merge.miss(objects, target, &selector, patch, how);
            }
            for object in objects.iter_mut().filter(|object| selector.selects(object)) {
                operate(object, operations, how, merge);
            }
        }
        (Patch::Operations(operations), None) if operations.items().is_empty() => {}
        (Patch::Operations(operations), None) => {
            let problem = refused(operations.place, "a JSON patch does not say which object it is for");
            let step = "add `target: {kind: KIND, name: NAME}` to its item, which has to be one of `patches`";
            merge.problems.push(help(problem, step));
        }
    }
}

/// A patch whose labels and annotations are texts, as the real tool takes them in all patches but those without a target.
fn with_texts<'s>(
    patch: &Node<'s>,
    meant: &dyn Fn(&Object<'s>) -> bool,
    objects: &[Object<'s>],
    problems: &mut Vec<Problem>,
) -> Node<'s> {
    let mut patch = patch.clone();
    let mut kept = None;
    for name in ["labels", "annotations"] {
        let Some(metadata) = patch.get_mut("metadata") else { break };
        let Some(marks) = metadata.get_mut(name) else { continue };
        if marks.is_null() || marks.entries().is_empty() {
            // A key without any value was left behind, and is to delete nothing.
            let deletes = marks.is_null() && marks.place.start < marks.place.end;
            let has_some = |it: &Object<'s>| it.root.at(&["metadata", name]).is_some_and(|it| !it.entries().is_empty());
            if deletes && objects.iter().any(|it| has_some(it) && meant(it)) {
                kept = kept.or(Some(marks.place));
            }
            metadata.remove(name);
            continue;
        }
        if marks.entries().iter().all(|mark| mark.value.as_str().is_some()) {
            continue;
        }
        for mark in marks.entries_mut().into_iter().flatten() {
            if mark.value.is_null() {
                kept = kept.or(Some(mark.key_place));
                let is_blank = mark.value.place.start == mark.value.place.end;
                mark.value.value = Value::Text(if is_blank { "" } else { "null" }.into());
            } else if let Some(text) = mark.value.scalar().cloned() {
                mark.value.value = Value::Text(text);
            }
        }
    }
    if let Some(place) = kept {
        let message = "`null` deletes no label or annotation here: `kustomize build` takes it for a text";
        let problem = Problem { kind: ProblemKind::WithoutEffect, ..refused(place, message) };
        problems.push(help(problem, "use an item of `patches` without `target`, or a JSON patch with `op: remove`"));
    }
    patch
}

/// What is wrong with the patches of one file. Many have one cause, such as objects that got another kind.
fn summed_up(mut lost: Vec<Problem>) -> Vec<Problem> {
    const MANY: usize = 4;
    let others = lost.len().saturating_sub(1);
    if others + 1 >= MANY {
        lost.truncate(1);
        if let Some(first) = lost.first_mut() {
            first.message = format!("{}, and {others} others in this file do not find theirs", first.message);
        }
    }
    lost
}

/// The one object that a merge patch names, or what is wrong: nothing if it may be among those that are not known.
fn meant_by(objects: &[Object<'_>], patch: &Node<'_>, is_open: bool) -> Result<usize, Option<Problem>> {
    let said = |path: &[&str]| patch.at(path).and_then(Node::scalar).map_or("", |text| text);
    let (version, kind, name) = (said(&["apiVersion"]), said(&["kind"]), said(&["metadata", "name"]));
    let namespace = object::effective_namespace(version, kind, said(&["metadata", "namespace"]));
    let is_it = |object: &Object<'_>| object.api_version() == version && object.is_known_as(kind, namespace, name);
    let may_be_it = |it: &Object<'_>| {
        charts::is_in_any_namespace(it) && it.api_version() == version && it.kind() == kind && it.is_or_was(name)
    };
    let mut found = (0..).zip(objects).filter(|(_, object)| is_it(object));
    let place = patch.at(&["metadata", "name"]).map_or(patch.place, |name| name.place);
    match (found.next(), found.next()) {
        (Some((index, _)), None) => Ok(index),
        (Some(_), Some((_, second))) => {
            let problem = refused(place, format!("several objects are or were called {kind} `{name}`"));
            let problem = Problem { related: Some((second.place(), "this is one of them".to_owned())), ..problem };
            Err(Some(help(problem, "write the namespace, or choose them by a `target`")))
        }
        (None, _) if let Some(index) = objects.iter().position(may_be_it) => Ok(index),
        (None, _) if is_open || charts::may_bring(objects, kind, name) => Err(None),
        (None, _) => {
            let problem = refused(place, format!("{FINDS_NO} {kind} `{name}`"));
            let alike = objects.iter().filter(|object| object.kind() == kind && object.is_or_was(name));
            let is_there = |object: &&Object<'_>| {
                said(&["metadata", "namespace"]).is_empty() || object.is_known_as(kind, namespace, object.name())
            };
            let known = || objects.iter().filter(|object| object.kind() == kind).filter(is_there).map(Object::name);
            let nearest = alike.min_by_key(|it| strsim::osa_distance(it.namespace_as(name), namespace));
            Err(Some(match nearest {
                Some(other) if other.api_version().is_empty() && !version.is_empty() => {
                    let related = Some((other.place(), "it has no version".to_owned()));
                    help(Problem { related, ..problem }, format!("write `apiVersion: {version}` in the object"))
                }
                Some(other) if other.api_version() != version => {
                    let fields = if other.api_version() == "autoscaling/v1" {
                        ", which has neither `metrics` nor `behavior`, or raise the object's"
                    } else {
                        ""
                    };
                    let problem =
                        Problem { related: Some((other.place(), "it has another version".to_owned())), ..problem };
                    help(problem, format!("write `apiVersion: {}`{fields}", other.api_version()))
                }
                Some(other) => {
                    let problem =
                        Problem { related: Some((other.place(), "it is in another namespace".to_owned())), ..problem };
                    let namespace = other.namespace_as(name);
                    let has_one = patch.get("metadata").is_some_and(|it| it.get("namespace").is_some());
                    let instead = if has_one { ", in place of the one there" } else { "" };
                    help(problem, format!("write `namespace: {namespace}` under `metadata`{instead}"))
                }
                // What is to be gone, and is not there, needs no other name.
                None if deletes(patch) => help(problem, "remove the patch: there is nothing to delete"),
                None => match (of_other_kind(objects, kind, name), near::nearest_object(name, known())) {
                    (Some(other), _) => {
                        let related = Some((other.place(), "this has its name".to_owned()));
                        let (version, kind) = (other.api_version(), other.kind());
                        let step = format!("write `apiVersion: {version}` and `kind: {kind}`, with that kind's fields");
                        help(Problem { related, ..problem }, step)
                    }
                    (None, Some(near)) => help(problem, other_name(near, std::slice::from_ref(patch))),
                    (None, None) if objects.iter().any(|it| may_release(it, kind, name)) => help(problem, OF_A_RELEASE),
                    (None, None) => without_object(problem, of_same_makers(objects, version, kind, name)),
                },
            }))
        }
    }
}

/// Whether an object has Flux install a chart that may make another one, going by its name.
fn may_release(object: &Object<'_>, kind: &str, name: &str) -> bool {
    object.kind() == "HelmRelease"
        && kind != "HelmRelease"
        && format!("{name}-").starts_with(&format!("{}-", object.name()))
}

const OF_A_RELEASE: &str = "if the HelmRelease makes it, move the patch to its `spec.postRenderers`, or set its `values`; \
                            else add the object to `resources`";

/// The ways on for a patch that nothing comes near. To remove it is none where its object may have got another kind: that
/// would be applied without what the patch is there for.
fn without_object(problem: Problem, namesake: Option<&Object<'_>>) -> Problem {
    let Some(other) = namesake else {
        return help(problem, "correct the name, add the object to `resources`, or remove the patch");
    };
    let related = Some((other.place(), "this has its name".to_owned()));
    let (version, kind) = (other.api_version(), other.kind());
    let step = format!(
        "if the {kind} has taken its place, write `apiVersion: {version}` and `kind: {kind}`, with that kind's fields; \
         else add the object to `resources`"
    );
    help(Problem { related, ..problem }, step)
}

/// How the message begins about a patch without an object.
pub(crate) const FINDS_NO: &str = "this patch finds no";

fn merge_into<'s>(
    objects: &mut Vec<Object<'s>>,
    index: usize,
    patch: &Node<'s>,
    how: &How<'_, 's>,
    merge: &mut Merge<'_>,
) {
    let Some(object) = objects.get_mut(index) else { return };
    // What a patch adds to must be there.
    if patch.entries().iter().any(|entry| !HEAD.contains(&&*entry.key)) {
        object.complete();
    }
    object.is_found_by(how.target.unwrap_or(patch));
    let may = |what: &str| how.options.is_some_and(|options| is_on(options, what));
    let (may_rename, may_change_kind) = (may("allowNameChange"), may("allowKindChange"));
    if may_rename || may_change_kind {
        object.remember();
    }
    if let Some(problem) = replaces_all(patch) {
        return merge.problems.push(problem);
    }
    let old = object.root.clone();
    let of = type_of(object.api_version(), object.kind(), merge.schema);
    merge.quotes = std::mem::take(&mut object.quotes);
    let is_left = merge.apply(&mut object.root, patch, Items::Replaced, of);
    object.quotes = std::mem::take(&mut merge.quotes);
    if !is_left || object.is_gone() {
        let object = objects.remove(index);
        merge.deleted.push((object.kind().to_owned(), object.name().to_owned(), patch.place));
        return;
    }
    // What an object is called is not for a patch to say, unless it may.
    let restore = |node: &mut Node<'s>, old: &Node<'s>, key: &str| match old.entry(key) {
        Some(Entry { key, key_place, value }) => node.set(key.clone(), *key_place, value.clone()),
        None => drop(node.remove(key)),
    };
    restore(&mut object.root, &old, "apiVersion");
    if !may_change_kind {
        restore(&mut object.root, &old, "kind");
    }
    if let (Some(metadata), Some(old)) = (object.metadata_mut(), old.get("metadata")) {
        if !may_rename {
            restore(metadata, old, "name");
        }
        restore(metadata, old, "namespace");
    }
    // What could not be read may bring a schema.
    if !merge.is_open {
        merge.rivals.extend(rivals::lost_images(object, patch));
    }
}

fn operate<'s>(object: &mut Object<'s>, operations: &Node<'s>, how: &How<'_, 's>, merge: &mut Merge<'_>) {
    if !merge.may_go_on(operations.place) {
        return;
    }
    object.complete();
    if let Some(target) = how.target {
        object.is_found_by(target);
    }
    if how.remembers {
        object.remember();
    }
    let mut changed = object.clone();
    changed.quotes = Quotes::after_json();
    // What the real tool notes about an object stands in its annotations, so these exist.
    if (!changed.earlier().is_empty() || changed.maker.is_some())
        && let Some(metadata) = changed.metadata_mut()
        && metadata.get("annotations").is_none_or(Node::is_null)
    {
        metadata.set(Text::Written("annotations"), how.place, Node::empty_map(how.place));
    }
    match operations::apply(&mut changed.root, operations, &|field| object.may_have_more(field)) {
        Ok(()) => *object = changed,
        Err(problem) => {
            let about = (object.place(), format!("this {} is patched", object.kind()));
            let related = problem.related.clone().or(Some(about));
            merge.problems.push(Problem { related, ..problem });
        }
    }
}

/// The target of an item of `patchesJson6902`, which has to name its objects.
pub(super) fn named_target<'n, 's>(item: &'n Node<'s>, problems: &mut Vec<Problem>) -> Option<&'n Node<'s>> {
    let target = field(item, "target").filter(|target| format::text(target, "name").is_some());
    if target.is_none() {
        let problem = refused(item.place, "this patch does not name its object");
        problems.push(help(problem, "write `target` with `kind` and `name`"));
    }
    target
}
