//! The arena behind a document, and the handles that walk it.

use std::collections::{BTreeMap, HashSet};

use super::{Duplicate, Style, Value};
use crate::source::{SourceId, Span};

/// One document as a tree of nodes.
#[derive(Debug)]
pub struct Tree<'s> {
    pub(super) source: SourceId,
    pub(super) text: &'s str,
    pub(super) nodes: Vec<NodeData>,
    pub(super) items: Vec<u32>,
    pub(super) pairs: Vec<Pair>,
    pub(super) owned: Vec<String>,
    pub(super) root: u32,
    pub(super) duplicates: Vec<Duplicate>,
    pub(super) aliases: Vec<(Span, Span)>,
    pub(super) comments: Vec<Span>,
}

/// A node as the arena keeps it.
#[derive(Copy, Clone, Debug)]
pub(super) struct NodeData {
    pub(super) start: u32,
    pub(super) end: u32,
    pub(super) style: Style,
    pub(super) kind: Kind,
}

/// What a node holds; collections are ranges of the arena's child lists.
#[derive(Copy, Clone, Debug)]
pub(super) enum Kind {
    Null,
    Bool(bool),
    Int(i64),
    Unsigned(u64),
    Float(f64),
    Str(Text),
    Sequence {
        from: u32,
        to: u32,
    },
    /// `plain`: no merge keys and no key twice, so its pairs are its entries.
    Mapping {
        from: u32,
        to: u32,
        plain: bool,
    },
    Alias(u32),
}

/// A string, in the source where it is written as it reads, else kept by the tree.
#[derive(Copy, Clone, Debug)]
pub(super) enum Text {
    Source(u32, u32),
    Owned(u32),
}

/// A key and its value.
#[derive(Copy, Clone, Debug)]
pub(super) struct Pair {
    pub(super) key: Text,
    pub(super) key_start: u32,
    pub(super) key_end: u32,
    pub(super) value: u32,
    pub(super) merge: bool,
}

impl<'s> Tree<'s> {
    /// The document's value.
    pub fn root(&self) -> Node<'_> {
        Node { tree: self, id: self.root, alias: None }.resolved()
    }

    /// Keys that a mapping has twice, in the order of the second ones.
    pub fn duplicates(&self) -> &[Duplicate] {
        &self.duplicates
    }

    /// The value that a key had before it came again, which is lost, and the one that it got then.
    pub fn values_of(&self, duplicate: &Duplicate) -> [Node<'_>; 2] {
        duplicate.values.map(|id| Node { tree: self, id, alias: None }.resolved())
    }

    /// Whether what is written twice are the `annotations` in the `metadata` at the top.
    pub(crate) fn repeats_own_annotations(&self, duplicate: &Duplicate) -> bool {
        let annotations = self.root().get("metadata").and_then(|metadata| metadata.value.get("annotations"));
        annotations.is_some_and(|annotations| annotations.key_span == duplicate.second)
    }

    /// The place and the value that each repeated key has the first time, by the place of the key that wins.
    pub(crate) fn first_values(&self) -> BTreeMap<Span, (Span, Node<'_>)> {
        let mut first: BTreeMap<Span, Node<'_>> = BTreeMap::new();
        let each = |duplicate: &Duplicate| {
            let [before, _] = self.values_of(duplicate);
            (duplicate.second, (duplicate.first, *first.entry(duplicate.first).or_insert(before)))
        };
        self.duplicates.iter().map(each).collect()
    }

    /// For every alias: its place, and the place of the value that it stands for, in the order of the text.
    pub fn aliases(&self) -> &[(Span, Span)] {
        &self.aliases
    }

    /// Comments with their places, `#` included, in the order of the text.
    pub fn comments(&self) -> &[Span] {
        &self.comments
    }

    /// The text that the tree's places count in.
    pub fn text(&self) -> &'s str {
        self.text
    }

    #[inline]
    fn node(&self, id: u32) -> NodeData {
        let nothing = NodeData { start: 0, end: 0, style: Style::Plain, kind: Kind::Null };
        self.nodes.get(id as usize).copied().unwrap_or(nothing)
    }

    #[inline]
    pub(super) fn str(&self, text: Text) -> &str {
        match text {
            Text::Source(start, end) => self.text.get(start as usize..end as usize),
            Text::Owned(index) => self.owned.get(index as usize).map(String::as_str),
        }
        .unwrap_or("")
    }

    /// Whether a string is this one. Few keys of a mapping are as long as another, so nearly all are told by that.
    pub(super) fn reads(&self, text: Text, wanted: &str) -> bool {
        match text {
            Text::Source(start, end) => {
                end.wrapping_sub(start) as usize == wanted.len()
                    && self.text.as_bytes().get(start as usize..end as usize) == Some(wanted.as_bytes())
            }
            Text::Owned(_) => self.str(text) == wanted,
        }
    }
}

/// A value in a tree; a cheap handle. Reached through an alias, it reports the alias's place.
#[derive(Copy, Clone)]
pub struct Node<'t> {
    tree: &'t Tree<'t>,
    id: u32,
    alias: Option<(u32, u32)>,
}

/// A key and its value in a mapping.
#[derive(Copy, Clone, Debug)]
pub struct Entry<'t> {
    /// The key as JSON has it: always a string.
    pub key: &'t str,
    /// The key's place, or that of the alias through which the mapping was reached.
    pub key_span: Span,
    /// The value.
    pub value: Node<'t>,
}

/// The entries of a mapping, one after the other.
pub struct Entries<'t>(Source<'t>);

enum Source<'t> {
    /// As they are written.
    Written(Node<'t>, std::slice::Iter<'t, Pair>),
    /// Those of several mappings, or of one in which a key stands twice.
    Resolved(std::vec::IntoIter<Entry<'t>>),
}

impl<'t> Iterator for Entries<'t> {
    type Item = Entry<'t>;

    #[inline]
    fn next(&mut self) -> Option<Entry<'t>> {
        match &mut self.0 {
            Source::Written(node, pairs) => pairs.next().map(|pair| node.entry(pair)),
            Source::Resolved(entries) => entries.next(),
        }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        match &self.0 {
            Source::Written(_, pairs) => pairs.size_hint(),
            Source::Resolved(entries) => entries.size_hint(),
        }
    }
}

impl ExactSizeIterator for Entries<'_> {}

impl<'t> Node<'t> {
    /// What it is.
    #[inline]
    pub fn value(self) -> Value<'t> {
        match self.data().kind {
            Kind::Null | Kind::Alias(_) => Value::Null,
            Kind::Bool(value) => Value::Bool(value),
            Kind::Int(value) => Value::Int(value),
            #[expect(clippy::cast_precision_loss, reason = "JSON readers round it in the same way")]
            Kind::Unsigned(value) => Value::Float(value as f64),
            Kind::Float(value) => Value::Float(value),
            Kind::Str(text) => Value::Str(self.tree.str(text)),
            Kind::Sequence { .. } => Value::Sequence,
            Kind::Mapping { .. } => Value::Mapping,
        }
    }

    /// How it is written.
    pub fn style(self) -> Style {
        self.data().style
    }

    /// Its place, or that of the outermost alias through which it was reached.
    #[inline]
    pub fn span(self) -> Span {
        match self.alias {
            Some((start, end)) => Span::new(self.tree.source, start, end),
            None => self.text_span(),
        }
    }

    /// Where its own text stands, also when it was reached through an alias.
    #[inline]
    pub fn text_span(self) -> Span {
        let data = self.data();
        Span::new(self.tree.source, data.start, data.end)
    }

    /// The text that its places are in.
    pub(crate) fn whole_text(self) -> &'t str {
        self.tree.text
    }

    /// The text it is written as, quotes and indicators included.
    pub fn text(self) -> &'t str {
        let data = self.data();
        self.tree.text.get(data.start as usize..data.end as usize).unwrap_or("")
    }

    /// Whether it was reached through an alias, be it the value of a key, an item or a merge.
    pub fn is_aliased(self) -> bool {
        self.alias.is_some()
    }

    /// The same value without the alias through which it was reached: its places are those of its own text.
    pub(crate) fn as_written(self) -> Self {
        Self { alias: None, ..self }
    }

    /// What tells it from the other values of its tree.
    pub(crate) fn id(self) -> u32 {
        self.id
    }

    /// The entry of a mapping that wins for a key: the last of duplicates, merge keys resolved.
    pub fn get(self, key: &str) -> Option<Entry<'t>> {
        if let Kind::Mapping { from, to, plain: true } = self.data().kind {
            let pairs = self.tree.pairs(from, to);
            return pairs.iter().find(|pair| self.tree.reads(pair.key, key)).map(|pair| self.entry(pair));
        }
        LastFirst::new(self).find(|entry| entry.key == key)
    }

    /// What some keys lead to, one below the other.
    pub(crate) fn at(self, path: &[&str]) -> Option<Self> {
        path.iter().try_fold(self, |node, key| Some(node.get(key)?.value))
    }

    /// The string that they lead to.
    pub(crate) fn str_at(self, path: &[&str]) -> Option<&'t str> {
        self.at(path)?.as_str()
    }

    /// Itself, if it is a string.
    pub(crate) fn as_str(self) -> Option<&'t str> {
        match self.value() {
            Value::Str(text) => Some(text),
            _ => None,
        }
    }

    /// The entries of a mapping, merge keys resolved, each key once, in the order of the text; none for other nodes.
    ///
    /// A merge counts where it stands: it overrides keys before it and yields to keys after it.
    pub fn entries(self) -> Entries<'t> {
        Entries(match self.data().kind {
            Kind::Mapping { from, to, plain: true } => Source::Written(self, self.tree.pairs(from, to).iter()),
            Kind::Mapping { .. } => {
                let mut seen = HashSet::new();
                let mut entries: Vec<_> = LastFirst::new(self).filter(|e| seen.insert(e.key)).collect();
                entries.reverse();
                Source::Resolved(entries.into_iter())
            }
            _ => Source::Written(self, [].iter()),
        })
    }

    /// The items of a sequence; none for other nodes.
    pub fn items(self) -> impl ExactSizeIterator<Item = Node<'t>> {
        self.items_from(0)
    }

    /// The items of a sequence from a number on; none for other nodes.
    pub(crate) fn items_from(self, first: usize) -> impl ExactSizeIterator<Item = Node<'t>> {
        self.item_ids().get(first..).unwrap_or(&[]).iter().map(move |&id| self.child(id))
    }

    /// The number of the last item that begins at or before an offset, which takes no look at all the others.
    pub(crate) fn item_at(self, offset: u32) -> Option<usize> {
        self.item_ids().partition_point(|&id| self.tree.node(id).start <= offset).checked_sub(1)
    }

    /// The nearest mapping that it is written in.
    pub(crate) fn mapping_above(self) -> Option<Self> {
        let (mut node, mut above) = (self.tree.root(), None);
        let place = self.text_span();
        while node.id != self.id {
            let holds = |inner: &Self| !inner.is_aliased() && inner.text_span().contains(place);
            if node.value() == Value::Mapping {
                above = Some(node);
                node = node.entries().map(|entry| entry.value).find(holds)?;
            } else {
                node = node.items_from(node.item_at(place.start)?).next().filter(holds)?;
            }
        }
        above
    }

    /// The number, if it is an integer beyond `i64` that JSON can still write exactly.
    pub(super) fn unsigned(self) -> Option<u64> {
        match self.data().kind {
            Kind::Unsigned(value) => Some(value),
            _ => None,
        }
    }

    fn item_ids(self) -> &'t [u32] {
        let Kind::Sequence { from, to } = self.data().kind else { return &[] };
        self.tree.items.get(from as usize..to as usize).unwrap_or(&[])
    }

    #[inline]
    fn data(self) -> NodeData {
        self.tree.node(self.id)
    }

    #[inline]
    fn child(self, id: u32) -> Self {
        Node { tree: self.tree, id, alias: self.alias }.resolved()
    }

    /// Follows an alias. Targets are never aliases themselves, so one step is enough.
    #[inline]
    fn resolved(self) -> Self {
        let data = self.data();
        let Kind::Alias(target) = data.kind else { return self };
        Node { tree: self.tree, id: target, alias: self.alias.or(Some((data.start, data.end))) }
    }

    #[inline]
    fn entry(self, pair: &Pair) -> Entry<'t> {
        let (start, end) = self.alias.unwrap_or((pair.key_start, pair.key_end));
        Entry {
            key: self.tree.str(pair.key),
            key_span: Span::new(self.tree.source, start, end),
            value: self.child(pair.value),
        }
    }
}

impl Tree<'_> {
    fn pairs(&self, from: u32, to: u32) -> &[Pair] {
        self.pairs.get(from as usize..to as usize).unwrap_or(&[])
    }
}

/// A mapping's entries, last first, in the reverse of the order in which kubectl's reader assigns them.
///
/// It keeps its own stack: a chain of merges may be longer than a thread's stack is deep.
struct LastFirst<'t> {
    open: Vec<Level<'t>>,
}

enum Level<'t> {
    Pairs(Node<'t>, std::iter::Rev<std::slice::Iter<'t, Pair>>),
    /// The mappings of a merged list: earlier ones win, so they come first here.
    Merged(Node<'t>, std::slice::Iter<'t, u32>),
}

impl<'t> LastFirst<'t> {
    fn new(node: Node<'t>) -> Self {
        let mut walk = Self { open: Vec::new() };
        walk.enter(node);
        walk
    }

    fn enter(&mut self, node: Node<'t>) {
        match node.data().kind {
            Kind::Mapping { from, to, .. } => {
                self.open.push(Level::Pairs(node, node.tree.pairs(from, to).iter().rev()));
            }
            Kind::Sequence { .. } => self.open.push(Level::Merged(node, node.item_ids().iter())),
            _ => {}
        }
    }
}

impl<'t> Iterator for LastFirst<'t> {
    type Item = Entry<'t>;

    fn next(&mut self) -> Option<Entry<'t>> {
        loop {
            let merged = match self.open.last_mut()? {
                Level::Pairs(node, pairs) => match pairs.next() {
                    Some(pair) if pair.merge => Some(node.child(pair.value)),
                    Some(pair) => return Some(node.entry(pair)),
                    None => None,
                },
                Level::Merged(node, items) => items.next().map(|&id| node.child(id)),
            };
            match merged {
                Some(node) => self.enter(node),
                None => {
                    self.open.pop();
                }
            }
        }
    }
}
