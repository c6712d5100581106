//! Strategic merge patches: a piece of an object that is laid over the object.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::format::{help, refused};
use super::keyed;
use super::lists::{Items, Type};
use super::quotes::Quotes;
use super::rivals::{self, Rivals};
use crate::compose::value::{Entry, Node, Value};
use crate::model::{Problem, ProblemKind};
use crate::source::{SourceId, Span};

/// Lays patches over objects, and notes what cannot be done or has no effect.
pub(super) struct Merge<'m> {
    pub(super) problems: &'m mut Vec<Problem>,
    /// Fields that exclude one another and stand side by side for now.
    pub(super) rivals: &'m mut Vec<Rivals>,
    /// How many more nodes may be looked at.
    pub(super) work: &'m mut u64,
    /// A project's own OpenAPI document.
    pub(super) schema: Option<&'m Node<'m>>,
    /// Whether there may be more objects than are known, since something could not be built.
    pub(super) is_open: bool,
    /// Those of the object that is patched.
    pub(super) quotes: Quotes,
    /// The files of patches that the kustomization names.
    pub(super) parts: &'m BTreeSet<SourceId>,
    /// The objects that patches have deleted, by kind and name, and the patches.
    pub(super) deleted: &'m mut Vec<(String, String, Span)>,
}

/// The key of what a patch says about itself.
const DIRECTIVE: &str = "$patch";

/// Whether a patch, or an item of one, says that what it names is to go.
pub(super) fn deletes(patch: &Node<'_>) -> bool {
    patch.get(DIRECTIVE).and_then(Node::scalar).is_some_and(|said| **said == *"delete")
}

/// What is wrong with a patch that is to take the place of a whole object: the real tool throws the result away.
/// Source: kustomize `api/resource/resource.go`, `ApplyFilter`.
pub(super) fn replaces_all(patch: &Node<'_>) -> Option<Problem> {
    let said = patch.get(DIRECTIVE).filter(|said| said.as_str() == Some("replace"))?;
    let message = "`$patch: replace` has no effect on a whole object: it stays as it was";
    let problem = Problem { kind: ProblemKind::WithoutEffect, ..refused(said.place, message) };
    Some(help(
        problem,
        "move this line into each mapping that is to be replaced, such as `spec`, and compare the builds",
    ))
}

/// What a patch says is to be done with the place that it is for.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Directive {
    Merge,
    Replace,
    Delete,
}

impl Merge<'_> {
    /// Lays a patch over a value; says whether anything is left of it.
    pub(super) fn apply<'s>(&mut self, base: &mut Node<'s>, patch: &Node<'s>, items: Items<'_>, of: Type<'_>) -> bool {
        if !self.may_go_on(patch.place) {
            return true;
        }
        match (&base.value, &patch.value) {
            (_, Value::Null) => return false,
            (Value::Null, _) => match self.fresh(patch, items, of) {
                Some(value) => *base = value,
                None => return false,
            },
            (Value::Map(_), Value::Map(_)) => match self.directive(patch) {
                Directive::Delete => return false,
                Directive::Replace => {
                    // The mapping stays where it was.
                    let place = base.place;
                    *base = Node { place, ..self.fresh(patch, items, of).unwrap_or_else(|| Node::empty_map(place)) };
                }
                Directive::Merge => self.entries(base, patch, of),
            },
            (Value::List(_), Value::List(_)) => match items {
                Items::Replaced => *base = patch.clone(),
                Items::Words => self.words(base, patch),
                Items::Keyed(keys) => match list_directive(patch) {
                    Directive::Delete => return false,
                    Directive::Replace => base.value = without_directives(patch).value,
                    Directive::Merge => {
                        let old = base.items().to_vec();
                        base.value = Value::List(Arc::new(keyed::merge(self, old, patch.items(), keys.as_slice(), of)));
                    }
                },
            },
            (Value::Plain(_) | Value::Text(_), Value::Plain(_) | Value::Text(_)) => {
                *base = self.quotes.replace(base, patch);
            }
            (old, new) => {
                let (old, new) = (name_of(old), name_of(new));
                let problem = refused(patch.place, format!("this is {new}, and what it is to change is {old}"));
                let mut problem = help(problem, format!("write {old} here"));
                problem.related = Some((base.place, "this is what it is to change".to_owned()));
                self.problems.push(problem);
            }
        }
        true
    }

    /// Lays the entries of one mapping over those of another one.
    fn entries<'s>(&mut self, base: &mut Node<'s>, patch: &Node<'s>, of: Type<'_>) {
        for entry in patch.entries() {
            if *entry.key == *DIRECTIVE {
                continue;
            }
            let (items, inner) = of.field(&entry.key);
            let Some(old) = base.get_mut(&entry.key) else {
                if let Some(value) = self.fresh(&entry.value, items, inner) {
                    base.set(entry.key.clone(), entry.key_place, value);
                }
                continue;
            };
            if !self.apply(old, &entry.value, items, inner) {
                base.remove(&entry.key);
            } else if old.place == entry.value.place {
                // Replaced as a whole: then the key that decides is that of the patch.
                let old = old.clone();
                base.set(entry.key.clone(), entry.key_place, old);
            } else {
                rivals::check(&entry.key, old, &entry.value, self.rivals);
            }
        }
        self.settle(base, Some(patch), of);
    }

    /// Merges the lists that a patch does not speak of with nothing, which changes those in which an item stands twice.
    pub(super) fn settle<'s>(&mut self, base: &mut Node<'s>, patch: Option<&Node<'s>>, of: Type<'_>) {
        for name in of.names() {
            if patch.is_some_and(|patch| patch.get(name).is_some()) {
                continue;
            }
            let (items, inner) = of.field(name);
            let Some(value) = base.get(name) else { continue };
            match (&value.value, items) {
                (Value::List(list), Items::Keyed(keys)) if keyed::is_odd(list, keys.as_slice()) => {
                    let old = list.to_vec();
                    if let Some(value) = base.get_mut(name) {
                        value.value = Value::List(Arc::new(keyed::merge(self, old, &[], keys.as_slice(), inner)));
                    }
                }
                (Value::List(list), Items::Keyed(_)) => {
                    let odd: Vec<usize> = (0..)
                        .zip(list.iter())
                        .filter(|(_, item)| is_odd(item, inner))
                        .map(|(index, _)| index)
                        .collect();
                    for index in odd {
                        let items = base.get_mut(name).and_then(Node::items_mut);
                        if let Some(item) = items.and_then(|items| items.get_mut(index)) {
                            self.settle(item, None, inner);
                        }
                    }
                }
                (Value::Map(_), _) if is_odd(value, inner) => {
                    if let Some(value) = base.get_mut(name) {
                        self.settle(value, None, inner);
                    }
                }
                _ => {}
            }
        }
    }

    /// What a patch comes to where there was nothing: without `null`, and without what is to be deleted.
    pub(super) fn fresh<'s>(&mut self, patch: &Node<'s>, items: Items<'_>, of: Type<'_>) -> Option<Node<'s>> {
        if !self.may_go_on(patch.place) {
            return None;
        }
        match &patch.value {
            Value::Null => None,
            Value::Map(_) if self.directive(patch) == Directive::Delete => None,
            Value::Map(entries) => {
                let mut made = Vec::with_capacity(entries.len());
                for entry in entries.iter().filter(|entry| *entry.key != *DIRECTIVE) {
                    let (items, inner) = of.field(&entry.key);
                    if let Some(value) = self.fresh(&entry.value, items, inner) {
                        made.push(Entry { key: entry.key.clone(), key_place: entry.key_place, value });
                    }
                }
                Some(Node { value: Value::Map(Arc::new(made)), place: patch.place })
            }
            Value::List(list) if matches!(items, Items::Keyed(_)) => {
                let made = list.iter().filter_map(|item| self.fresh(item, Items::Replaced, of));
                let mut made: Vec<_> = made.filter(|item| !is_empty_map(item)).collect();
                // An item that stands there twice counts once here, too.
                if let Items::Keyed(keys) = items
                    && keyed::is_odd(&made, keys.as_slice())
                {
                    made = keyed::merge(self, made, &[], keys.as_slice(), of);
                }
                Some(Node { value: Value::List(Arc::new(made)), place: patch.place })
            }
            _ => Some(patch.clone()),
        }
    }

    /// Each word once: first those of the patch.
    fn words<'s>(&mut self, base: &mut Node<'s>, patch: &Node<'s>) {
        let mut words = patch.items().to_vec();
        *self.work = self.work.saturating_sub(words.len() as u64 * base.items().len() as u64);
        let rest = base.items().iter().filter(|word| !words.iter().any(|known| known.scalar() == word.scalar()));
        let rest: Vec<_> = rest.cloned().collect();
        words.extend(rest);
        base.value = Value::List(Arc::new(words));
    }

    /// What a mapping of a patch says is to be done.
    pub(super) fn directive(&mut self, patch: &Node<'_>) -> Directive {
        let Some(said) = patch.get(DIRECTIVE) else { return Directive::Merge };
        match said.scalar().map_or("", |text| text) {
            "delete" => Directive::Delete,
            "replace" => Directive::Replace,
            "merge" => Directive::Merge,
            other => {
                let problem = refused(said.place, format!("a patch cannot `{other}`"));
                self.problems.push(help(problem, "write `merge`, `replace` or `delete`"));
                Directive::Merge
            }
        }
    }

    /// Counts a step. Aliases can make a short patch stand for a very long one, and objects may be many.
    pub(super) fn may_go_on(&mut self, place: Span) -> bool {
        let Some(left) = self.work.checked_sub(1) else { return false };
        *self.work = left;
        if left == 0 {
            let problem = refused(place, "the patches of this build come to more than can be worked through");
            self.problems.push(help(problem, "write out less by aliases, or patch fewer objects at once"));
        }
        left > 0
    }
}

/// What a list of a patch says is to be done, by an item that says nothing else.
fn list_directive(patch: &Node<'_>) -> Directive {
    let said = patch.items().iter().find_map(|item| Some((item.entries().len(), item.get(DIRECTIVE)?)));
    match said.filter(|(entries, _)| *entries == 1).and_then(|(_, said)| said.scalar()).map(|text| &**text) {
        Some("delete") => Directive::Delete,
        Some("replace") => Directive::Replace,
        _ => Directive::Merge,
    }
}

fn without_directives<'s>(patch: &Node<'s>) -> Node<'s> {
    let items = patch.items().iter().filter(|item| item.get(DIRECTIVE).is_none()).cloned().collect();
    Node { value: Value::List(Arc::new(items)), place: patch.place }
}

/// Whether a list of named items stands somewhere in a value in which one stands twice, or without its name.
fn is_odd(value: &Node<'_>, of: Type<'_>) -> bool {
    of.names().any(|name| {
        let (items, inner) = of.field(name);
        value.get(name).is_some_and(|value| match (&value.value, items) {
            (Value::List(list), Items::Keyed(keys)) => {
                keyed::is_odd(list, keys.as_slice()) || list.iter().any(|item| is_odd(item, inner))
            }
            (Value::Map(_), _) => is_odd(value, inner),
            _ => false,
        })
    })
}

pub(super) fn is_empty_map(value: &Node<'_>) -> bool {
    matches!(&value.value, Value::Map(entries) if entries.is_empty())
}

/// A type in a sentence.
fn name_of(value: &Value<'_>) -> &'static str {
    match value {
        Value::Null => "nothing",
        Value::Plain(_) | Value::Text(_) => "a single value",
        Value::List(_) => "a list",
        Value::Map(_) => "a mapping",
    }
}
