//! Objects that one action prints as a whole, made from the text of definitions: `toYaml (merge $own $shared)` of a library
//! chart. That action decides nothing, so each field gets the origin that it has in such a text, an *ingredient*.

use std::ops::Range;

use super::trace::{Segment, Trace};
use crate::source::{SourceId, Span};
use crate::yaml::{self, Node, Value};

/// Deeper fields stay with the action.
const DEEPEST: usize = 24;

/// The kinds of the objects in a text.
pub(super) fn kinds(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|line| Some(line.strip_prefix("kind: ")?.trim()))
}

/// The ingredients at hand, each with the number of actions around it.
#[derive(Default)]
pub(super) struct Ingredients {
    all: Vec<(usize, Trace)>,
    /// How many were there for the last object. They stay until others come: a loop makes several objects of the same.
    used: usize,
}

impl Ingredients {
    pub(super) fn push(&mut self, depth: usize, ingredient: Trace) {
        if self.used == self.all.len() {
            self.keep_outside(depth);
        }
        self.all.push((depth, ingredient));
    }

    /// Forgets those in so many actions or more.
    pub(super) fn keep_outside(&mut self, depth: usize) {
        self.all.retain(|(its, _)| *its < depth);
        self.used = self.used.min(self.all.len());
    }

    /// The stretches of the end of a text, which is printed as a `whole`, if it is an object or has containers.
    pub(super) fn refine(&mut self, text: &str, whole: &Segment) -> Option<Vec<Segment>> {
        let (before, own) = text.split_at_checked(whole.start).filter(|_| !self.all.is_empty())?;
        let is_object = kinds(own).next().is_some();
        let is_for_it = |depth: usize| is_object || depth + 1 == whole.actions.len() && own.contains("image: ");
        let ingredients: Vec<&Trace> = self.all.iter().filter(|it| is_for_it(it.0)).map(|it| &it.1).collect();
        if ingredients.is_empty() {
            return None;
        }
        self.used = self.all.len();
        // The first line is indented by what stands before it.
        let line = before.rfind('\n').map_or(0, |at| at + 1);
        Some(segments(&(" ".repeat(whole.start - line) + own), line, whole, &ingredients))
    }
}

/// The stretches of a text that begins at `start` of a trace.
fn segments(text: &str, start: usize, whole: &Segment, ingredients: &[&Trace]) -> Vec<Segment> {
    let mut origins = Origins { text, start, whole, segments: vec![whole.clone()] };
    let words = text.len() - text.trim_start().len()..text.trim_end().len();
    if ingredients.iter().any(|it| origins.copy(words.clone(), it, 0..it.text.len())) {
        return origins.segments;
    }
    let printed = parse(text);
    let Some(object) = printed.as_ref().map(yaml::Tree::root) else { return origins.segments };
    let parsed: Vec<_> = ingredients.iter().map(|it| (*it, parse(&it.text))).collect();
    let mut twins: Vec<Twin<'_>> =
        parsed.iter().filter_map(|(trace, parsed)| Some((*trace, parsed.as_ref()?.root()))).collect();
    let differs = |twin: Node<'_>, path: &[&str]| twin.str_at(path).is_some_and(|it| Some(it) != object.str_at(path));
    twins.retain(|(_, twin)| !differs(*twin, &["kind"]));
    // Of two that say the same, the shorter one is mostly what is merged over the other.
    twins.sort_by_key(|(trace, twin)| (differs(*twin, &["metadata", "name"]), trace.text.len()));
    origins.node(object, &twins, 0);
    // Other documents may follow.
    origins.word(range(object.text_span()).end..text.len(), None);
    origins.segments
}

/// The first document with a field, as `fromYaml` reads only one.
fn parse(text: &str) -> Option<yaml::Tree<'_>> {
    let mut all = yaml::documents(text).into_iter().flat_map(|range| yaml::parse(SourceId(0), text, range).trees);
    all.find(|tree| tree.root().entries().next().is_some())
}

/// What an ingredient has at the path of a node.
type Twin<'t> = (&'t Trace, Node<'t>);

struct Origins<'a> {
    text: &'a str,
    start: usize,
    whole: &'a Segment,
    segments: Vec<Segment>,
}

impl Origins<'_> {
    fn node(&mut self, node: Node<'_>, twins: &[Twin<'_>], depth: usize) {
        let own = range(node.text_span());
        let is_leaf = node.entries().next().is_none() && node.items().next().is_none();
        if twins.is_empty() || is_leaf || depth > DEEPEST || node.is_aliased() {
            return self
                .word(own, twins.first().filter(|_| is_leaf).map(|(trace, it)| (*trace, range(it.text_span()))));
        }
        for entry in node.entries() {
            let entries = twins.iter().filter_map(|(trace, twin)| Some((*trace, twin.get(entry.key)?)));
            let entries: Vec<_> = entries.filter(|(_, it)| may_become(it.value, entry.value)).collect();
            self.word(range(entry.key_span), entries.first().map(|(trace, it)| (*trace, range(it.key_span))));
            self.node(
                entry.value,
                &entries.iter().map(|(trace, it)| (*trace, it.value)).collect::<Vec<_>>(),
                depth + 1,
            );
        }
        // Lists are not merged: one of them wins.
        if let (Value::Sequence, Some((trace, list))) = (node.value(), twins.first()) {
            let dash = range(list.text_span()).start;
            self.word(own.start..own.start + 1, Some((trace, dash..dash + 1)));
            node.items().zip(list.items()).for_each(|(item, twin)| self.node(item, &[(trace, twin)], depth + 1));
        }
    }

    /// A key or a value, which may have other quotes than in its ingredient.
    fn word(&mut self, own: Range<usize>, twin: Option<(&Trace, Range<usize>)>) {
        let segment = match twin {
            Some((trace, there)) if self.copy(own.clone(), trace, there.clone()) => return,
            Some((trace, there)) => trace.at(there.start.midpoint(there.end)).map(|(it, _)| it),
            None => None,
        };
        let segment = segment.filter(|it| it.written.is_none() && !it.actions.is_empty()).unwrap_or(self.whole);
        self.push(Segment { start: self.start + own.start, ..segment.clone() });
    }

    /// Takes the stretches of a part of an ingredient, if it has the same letters.
    fn copy(&mut self, own: Range<usize>, trace: &Trace, there: Range<usize>) -> bool {
        let find = || Some(there.start + trace.text.get(there.clone())?.find(self.text.get(own.clone())?)?);
        let Some(from) = find() else { return false };
        for at in std::iter::once(from).chain(trace.made(from..from + own.len())) {
            let Some((segment, _)) = trace.at(at) else { continue };
            let written = segment.written.map(|(template, offset)| (template, offset + at - segment.start));
            self.push(Segment { start: self.start + own.start + at - from, written, ..segment.clone() });
        }
        true
    }

    fn push(&mut self, segment: Segment) {
        self.segments.truncate(self.segments.partition_point(|it| it.start < segment.start));
        self.segments.push(segment);
    }
}

/// Whether a value may be what one of an ingredient has come to: a mapping takes in others, all else stays or goes.
fn may_become(twin: Node<'_>, value: Node<'_>) -> bool {
    match (twin.value(), value.value()) {
        (Value::Mapping, Value::Mapping) => true,
        _ => is_same(twin, value),
    }
}

/// Whether two values only differ in how they are written: `toYaml` sorts keys.
fn is_same(one: Node<'_>, other: Node<'_>) -> bool {
    let [one, other] = [one, other].map(|it| serde_json::from_str::<serde_json::Value>(&it.to_json()).ok());
    one.is_some() && one == other
}

fn range(span: Span) -> Range<usize> {
    span.bytes()
}
