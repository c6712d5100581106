//! Values that are put together from several files: trees whose every node knows the place that decided it.
//!
//! Copies are cheap: what two trees have in common is kept once, until one of them changes it. So hundreds of overlays may
//! begin with the same base.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use crate::source::Span;

/// A value, and where it was decided.
#[derive(Clone, Debug, PartialEq)]
pub struct Node<'s> {
    /// What it is.
    pub value: Value<'s>,
    /// The place that decided it. A mapping or list that several files make together has the place that it had first.
    pub place: Span,
}

/// What a node is.
#[derive(Clone, Debug, PartialEq)]
pub enum Value<'s> {
    /// `null`, or nothing.
    Null,
    /// A number or a truth value, as it is written.
    Plain(Text<'s>),
    /// A string.
    Text(Text<'s>),
    /// A sequence.
    List(Arc<Vec<Node<'s>>>),
    /// A mapping.
    Map(Arc<Vec<Entry<'s>>>),
}

/// A key and its value in a mapping.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry<'s> {
    /// The key.
    pub key: Text<'s>,
    /// Where the key was decided.
    pub key_place: Span,
    /// The value.
    pub value: Node<'s>,
}

/// A string: a piece of a source, or one that was made.
#[derive(Clone)]
pub enum Text<'s> {
    /// As it stands in a source.
    Written(&'s str),
    /// Put together from others.
    Made(Arc<str>),
}

impl Deref for Text<'_> {
    type Target = str;

    fn deref(&self) -> &str {
        match self {
            Self::Written(text) => text,
            Self::Made(text) => text,
        }
    }
}

impl AsRef<str> for Text<'_> {
    fn as_ref(&self) -> &str {
        self
    }
}

impl PartialEq for Text<'_> {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl fmt::Debug for Text<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, f)
    }
}

impl fmt::Display for Text<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self)
    }
}

impl<'s> From<&'s str> for Text<'s> {
    fn from(text: &'s str) -> Self {
        Self::Written(text)
    }
}

impl From<String> for Text<'_> {
    fn from(text: String) -> Self {
        Self::Made(text.into())
    }
}

impl<'s> Node<'s> {
    /// A string that a place decided.
    pub fn text(text: impl Into<Text<'s>>, place: Span) -> Self {
        Self { value: Value::Text(text.into()), place }
    }

    /// A mapping without entries.
    pub fn empty_map(place: Span) -> Self {
        Self { value: Value::Map(Arc::default()), place }
    }

    /// Whether it is `null`.
    pub fn is_null(&self) -> bool {
        matches!(self.value, Value::Null)
    }

    /// Whether it is `{}` or `[]`.
    pub(super) fn is_empty(&self) -> bool {
        matches!(self.value, Value::List(_) | Value::Map(_)) && self.entries().is_empty() && self.items().is_empty()
    }

    /// The string, if it is one.
    pub fn as_text(&self) -> Option<&Text<'s>> {
        match &self.value {
            Value::Text(text) => Some(text),
            _ => None,
        }
    }

    /// The string, if it is one.
    pub fn as_str(&self) -> Option<&str> {
        self.as_text().map(|text| &**text)
    }

    /// What stands there, whatever its type; `None` for collections and for nothing.
    pub fn scalar(&self) -> Option<&Text<'s>> {
        match &self.value {
            Value::Text(text) | Value::Plain(text) => Some(text),
            _ => None,
        }
    }

    /// Whether it is `true`.
    pub fn is_true(&self) -> bool {
        matches!(&self.value, Value::Plain(text) if matches!(&**text, "true" | "True" | "TRUE"))
    }

    /// The entries of a mapping; none for other values.
    pub fn entries(&self) -> &[Entry<'s>] {
        match &self.value {
            Value::Map(entries) => entries,
            _ => &[],
        }
    }

    /// The items of a list; none for other values.
    pub fn items(&self) -> &[Node<'s>] {
        match &self.value {
            Value::List(items) => items,
            _ => &[],
        }
    }

    /// The value of a key.
    pub fn get(&self, key: &str) -> Option<&Node<'s>> {
        self.entry(key).map(|entry| &entry.value)
    }

    /// The entry of a key.
    pub fn entry(&self, key: &str) -> Option<&Entry<'s>> {
        self.entries().iter().find(|entry| *entry.key == *key)
    }

    /// The value at the end of several keys.
    pub fn at(&self, path: &[&str]) -> Option<&Node<'s>> {
        path.iter().try_fold(self, |node, key| node.get(key))
    }

    /// Whether it says the same as another one, wherever they come from and however their keys are ordered.
    pub fn is_same(&self, other: &Self) -> bool {
        match (&self.value, &other.value) {
            (Value::List(a), Value::List(b)) => a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| a.is_same(b)),
            (Value::Map(a), Value::Map(b)) => {
                let is_there =
                    |entry: &Entry<'_>| other.get(&entry.key).is_some_and(|other| entry.value.is_same(other));
                a.len() == b.len() && a.iter().all(is_there)
            }
            (a, b) => a == b,
        }
    }

    /// The entries of a mapping, to change them; `None` for other values.
    pub fn entries_mut(&mut self) -> Option<&mut Vec<Entry<'s>>> {
        match &mut self.value {
            Value::Map(entries) => Some(Arc::make_mut(entries)),
            _ => None,
        }
    }

    /// The items of a list, to change them; `None` for other values.
    pub fn items_mut(&mut self) -> Option<&mut Vec<Node<'s>>> {
        match &mut self.value {
            Value::List(items) => Some(Arc::make_mut(items)),
            _ => None,
        }
    }

    /// The value of a key, to change it.
    pub fn get_mut(&mut self, key: &str) -> Option<&mut Node<'s>> {
        // What is shared is copied only where there is something to change.
        self.entry(key)?;
        self.entries_mut()?.iter_mut().find(|entry| *entry.key == *key).map(|entry| &mut entry.value)
    }

    /// Sets a key of a mapping: where it stands already, else at the end.
    pub fn set(&mut self, key: Text<'s>, key_place: Span, value: Node<'s>) {
        let Some(entries) = self.entries_mut() else { return };
        match entries.iter_mut().find(|entry| entry.key == key) {
            Some(entry) => (entry.key_place, entry.value) = (key_place, value),
            None => entries.push(Entry { key, key_place, value }),
        }
    }

    /// Takes a key out of a mapping.
    pub fn remove(&mut self, key: &str) -> Option<Entry<'s>> {
        let index = self.entries().iter().position(|entry| *entry.key == *key)?;
        Some(self.entries_mut()?.remove(index))
    }
}
