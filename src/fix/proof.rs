//! Reads what was edited again and compares it with what was meant.

use std::ops::Range;

use serde_json::Value as Json;

use super::place::{Step, find};
use super::{Document, Refusal, edited, nearby};
use crate::finding::Edit;
use crate::repair::{Change, Target, Value};
use crate::source::{SourceId, Span};
use crate::yaml::{self, Entry, Node, Tree, Value as Scalar};

/// Whether edits do what changes say and nothing else. The answer is whether a comment goes with what it stood at.
pub(super) fn prove(
    document: &Document<'_>,
    tree: &Tree<'_>,
    changes: &[Change],
    edits: &[Edit],
) -> Result<bool, Refusal> {
    let Some(lost) = nearby::prove(document, tree, changes, edits) else {
        return prove_by_document(document, tree, changes, edits);
    };
    debug_assert!(
        matches!(prove_by_document(document, tree, changes, edits), Ok(answer) if answer == lost),
        "the lines of a fix tell something else than the document: {changes:?}, {edits:?}"
    );
    Ok(lost)
}

/// Does the same by reading the whole edited document.
pub(super) fn prove_by_document(
    document: &Document<'_>,
    tree: &Tree<'_>,
    changes: &[Change],
    edits: &[Edit],
) -> Result<bool, Refusal> {
    const WRONG: Refusal = "the edited file would not read as intended";
    // At the start of a text a byte-order mark and a comment that touches its `---` are read in another way than further
    // on, so the line break before the document is read with it.
    let line_break = document.place.start.min(1);
    let start = document.place.start - line_break;
    let old = document.text.get(start as usize..document.place.end as usize).ok_or(WRONG)?;
    let new = edited(old, start, edits).ok_or(WRONG)?;
    let mut ranges = yaml::documents(&new).into_iter().skip(line_break as usize);
    let first = ranges.next().ok_or(WRONG)?;
    let rest: Vec<_> = ranges.collect();
    let added = appended(tree, changes);
    if rest.len() != added.len() {
        return Err(WRONG);
    }
    for (object, range) in added.iter().zip(rest) {
        let parsed = yaml::parse(SourceId(0), &new, range);
        let written = parsed.trees.first().filter(|_| parsed.error.is_none() && parsed.trees.len() == 1);
        if !written.is_some_and(|tree| reads_as(tree.root(), &object.to_json())) {
            return Err(WRONG);
        }
    }
    // What only comes behind the document leaves it as it was.
    if changes.len() == added.len() && new.get(..first.end as usize) == Some(old) {
        return Ok(false);
    }
    let parsed = yaml::parse(SourceId(0), &new, first);
    if parsed.error.is_some() || parsed.trees.len() != document.parsed.trees.len() {
        return Err(WRONG);
    }
    // Of two values the last one counts, which may be the one that was meant.
    let twice = |trees: &[Tree<'_>]| trees.iter().map(|tree| tree.duplicates().len()).sum::<usize>();
    if twice(&parsed.trees) > twice(&document.parsed.trees) {
        return Err("a key would stand there twice");
    }
    for ((before, value), after) in
        document.parsed.trees.iter().zip(document.values().ok_or("the document nests too deeply")?).zip(&parsed.trees)
    {
        let as_expected = if before.root().text_span() == tree.root().text_span() {
            let mut expected = value.clone();
            let whole = Part { root: before.root(), depth: 0, first: 0 };
            changes.iter().try_for_each(|change| make(&mut expected, &whole, change))?;
            reads_as(after.root(), &expected)
        } else {
            reads_as(after.root(), value)
        };
        if !as_expected {
            let is_shared = tree.aliases().iter().any(|(_, anchored)| {
                edits.iter().any(|edit| (anchored.start..=anchored.end + 1).contains(&edit.span.start))
            });
            return Err(if is_shared { "others share it by an anchor, and would get the change, too" } else { WRONG });
        }
    }
    let kept = parsed.trees.iter().flat_map(comments).collect();
    lost(document, 0..document.text.len(), changes, edits, kept).ok_or(WRONG)
}

/// Whether a comment is lost of those in some part of the text; none when one is lost, or new, that no edit is about.
pub(super) fn lost(
    document: &Document<'_>,
    part: Range<usize>,
    changes: &[Change],
    edits: &[Edit],
    mut kept: Vec<&str>,
) -> Option<bool> {
    let meant =
        |place| changes.iter().any(|change| matches!(change, Change::Uncomment { comment } if *comment == place));
    let comments = document.parsed.trees.iter().flat_map(|tree| {
        let before = tree.comments().partition_point(|place| (place.start as usize) < part.start);
        tree.comments().iter().skip(before).take_while(|place| (place.start as usize) < part.end)
    });
    let is_edited = |place: &&Span| edits.iter().any(|edit| edit.span.contains(**place));
    let (touched, untouched): (Vec<_>, Vec<_>) = comments.filter(|place| !meant(**place)).partition(is_edited);
    let mut keeps = |place: &Span| {
        let text = document.text.get(place.bytes())?.trim_end();
        kept.remove(kept.iter().position(|other| *other == text)?);
        Some(())
    };
    // Of several that say the same, the ones stay that no edit is about.
    untouched.into_iter().try_for_each(&mut keeps)?;
    let lost = touched.into_iter().filter(|place| keeps(place).is_none()).count() > 0;
    kept.is_empty().then_some(lost)
}

pub(super) fn comments<'t>(tree: &'t Tree<'_>) -> impl Iterator<Item = &'t str> {
    let text = |place: &Span| tree.text().get(place.bytes());
    tree.comments().iter().filter_map(text).map(str::trim_end)
}

/// The objects that become documents of their own.
fn appended<'c>(tree: &Tree<'_>, changes: &'c [Change]) -> Vec<&'c Value> {
    let root = tree.root().text_span();
    let objects = changes.iter().filter_map(|change| match change {
        Change::Append { after, object } if *after == root => Some(object),
        _ => None,
    });
    objects.collect()
}

/// Whether a node has a value. It costs no more than the value's size, however often aliases repeat something.
pub(super) fn reads_as(node: Node<'_>, expected: &Json) -> bool {
    match (node.value(), expected) {
        (Scalar::Null, Json::Null) => true,
        (Scalar::Bool(value), Json::Bool(expected)) => value == *expected,
        (Scalar::Int(value), Json::Number(expected)) => expected.as_i64() == Some(value),
        (Scalar::Float(_), Json::Number(_)) => {
            serde_json::from_str::<Json>(&node.to_json()).is_ok_and(|value| value == *expected)
        }
        (Scalar::Str(value), Json::String(expected)) => value == expected,
        (Scalar::Sequence, Json::Array(expected)) => {
            let items = node.items();
            items.len() == expected.len() && items.zip(expected).all(|(item, value)| reads_as(item, value))
        }
        (Scalar::Mapping, Json::Object(expected)) => {
            let mut entries = node.entries();
            let same = |entry: Entry<'_>| expected.get(entry.key).is_some_and(|value| reads_as(entry.value, value));
            entries.len() == expected.len() && entries.all(same)
        }
        _ => false,
    }
}

/// Some of a document's values: members that follow one another in one collection.
pub(super) struct Part<'t> {
    /// The document's value.
    pub(super) root: Node<'t>,
    /// How many steps lead to the collection.
    pub(super) depth: usize,
    /// The number of the first member, if the collection is a list.
    pub(super) first: usize,
}

impl Part<'_> {
    /// The steps that lead to a field from the collection on.
    fn steps(&self, at: &Target) -> Result<Vec<Step>, Refusal> {
        let mut steps = find(self.root, at.base)?.steps();
        steps.extend(at.path.iter().cloned().map(Step::Key));
        let mut steps = steps.split_off(steps.len().min(self.depth));
        if let Some(Step::Item(index)) = steps.first_mut() {
            *index = index.checked_sub(self.first).ok_or(GONE)?;
        }
        Ok(steps)
    }
}

const GONE: Refusal = "there is nothing to change";

/// Makes a change in some values of a document.
pub(super) fn make(json: &mut Json, part: &Part<'_>, change: &Change) -> Result<(), Refusal> {
    match change {
        Change::Set { at, value } => set(reach(json, &part.steps(at)?).ok_or(GONE)?, value),
        Change::Remove { at } => take(json, part.steps(at)?).ok_or(GONE)?,
        Change::Replace { at, key, value } => {
            let mut steps = part.steps(at)?;
            let Some(Step::Key(last)) = steps.pop() else { return Err(GONE) };
            let entries = descend(json, &steps).and_then(Json::as_object_mut).ok_or(GONE)?;
            let old = entries.remove(&last).ok_or(GONE)?;
            entries.insert(key.clone(), value.as_ref().map_or(old, Value::to_json));
        }
        Change::Move { at, to } => {
            // The new place first: mappings around the old one may be pruned.
            let from = part.steps(at)?;
            let value = descend(json, &from).ok_or(GONE)?.clone();
            *reach(json, &part.steps(to)?).ok_or(GONE)? = value;
            take(json, from).ok_or(GONE)?;
        }
        Change::Splice { at, items, values } => {
            let list = descend(json, &part.steps(at)?).and_then(Json::as_array_mut);
            let list = list.filter(|list| items.end <= list.len()).ok_or(GONE)?;
            list.splice(items.clone(), values.iter().map(Value::to_json));
        }
        Change::Append { after, object } => {
            let mut steps = part.steps(&Target::new(*after, &[]))?;
            let Some(Step::Item(index)) = steps.pop() else { return Ok(()) };
            let list = descend(json, &steps).and_then(Json::as_array_mut).filter(|list| index < list.len());
            list.ok_or(GONE)?.insert(index + 1, object.to_json());
        }
        Change::Uncomment { .. } => {}
    }
    Ok(())
}

fn descend<'j>(json: &'j mut Json, steps: &[Step]) -> Option<&'j mut Json> {
    steps.iter().try_fold(json, |json, step| match step {
        Step::Key(key) => json.get_mut(key),
        Step::Item(index) => json.get_mut(index),
    })
}

/// Does the same, and makes the mappings that are missing.
fn reach<'j>(json: &'j mut Json, steps: &[Step]) -> Option<&'j mut Json> {
    steps.iter().try_fold(json, |json, step| match step {
        Step::Key(key) => Some(entry(json, key)),
        Step::Item(index) => json.get_mut(index),
    })
}

fn set(json: &mut Json, value: &Value) {
    match (json, value) {
        (json @ Json::Object(_), Value::Map(new)) => new.iter().for_each(|(key, value)| set(entry(json, key), value)),
        (json, value) => *json = value.to_json(),
    }
}

fn entry<'j>(json: &'j mut Json, key: &str) -> &'j mut Json {
    if !json.is_object() {
        *json = Json::Object(serde_json::Map::new());
    }
    match json {
        Json::Object(entries) => entries.entry(key).or_insert(Json::Null),
        other => other,
    }
}

/// Takes a value away, and mappings that are left empty with it.
fn take(json: &mut Json, mut path: Vec<Step>) -> Option<()> {
    loop {
        let Some(Step::Key(key)) = path.pop() else { return None };
        let entries = descend(json, &path)?.as_object_mut()?;
        entries.remove(&key)?;
        if !entries.is_empty() {
            return Some(());
        }
    }
}
