//! What to write in a chart's files so that it renders to something else: another value where a key of the values decides,
//! else other text in the template.
//!
//! These are proposals. Whoever renders the chart with them sees whether they do what they are meant to do.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use super::inserts::Inserter;
use super::keys::{self, At, look};
use super::offers::conditional;
use super::place::{Chart, Instance, Placer};
use super::writer::{Printed, Writer};
use crate::finding::Edit;
use crate::repair::{Change, Target, Value};
use crate::source::{SourceId, to_u32};
use crate::yaml::{self, Node};

/// One way to bring about a change of a rendering.
#[derive(Clone, Debug, PartialEq)]
pub enum Remedy {
    /// Changes of the files with values.
    Values(Vec<Change>),
    /// Edits of templates.
    Template(Vec<Edit>),
}

/// A change of a rendering, with the edits of its text that would make it.
pub struct Wish<'w> {
    /// The change.
    pub change: &'w Change,
    /// The edits.
    pub edits: &'w [Edit],
}

/// The ways to fulfil each of some wishes, the best first. `text` is that of the rendering, `marked` what the marked
/// templates of the chart printed.
pub fn remedies(text: &str, marked: &[Instance], chart: &Chart<'_>, wishes: &[Wish<'_>]) -> Vec<Vec<Remedy>> {
    let placer = Placer::new(marked, chart);
    let mut used = BTreeMap::new();
    let mut found = vec![Vec::new(); wishes.len()];
    for range in yaml::documents(text) {
        let document = text.get(range.start as usize..range.end as usize).unwrap_or("");
        let Some(writer) = placer.writer(document, range.start as usize, &mut used) else { continue };
        let is_here = |(wish, _): &(&Wish<'_>, _)| range.contains(&wish.change.base().start);
        let mut here = wishes.iter().zip(&mut found).filter(is_here).peekable();
        if here.peek().is_none() {
            continue;
        }
        let parsed = yaml::parse(SourceId(0), text, range.clone());
        let Some(tree) = parsed.trees.first() else { continue };
        let author = Author { writer: &writer, root: tree.root(), text, start: range.start as usize };
        here.for_each(|(wish, ways)| *ways = author.ways(wish));
    }
    found
}

/// The changes of single fields that a change is made of: each may be decided somewhere else.
pub fn apart(text: &str, change: &Change) -> Vec<Change> {
    let Change::Set { at, value: Value::Map(entries) } = change else { return vec![change.clone()] };
    let range = yaml::document_at(text, at.base.start);
    let parsed = yaml::parse(SourceId(0), text, range);
    let reached = parsed.trees.first().and_then(|tree| Reached::of(tree.root(), at));
    if !reached.is_some_and(|reached| reached.rest.is_empty() && reached.node.value() == yaml::Value::Mapping) {
        return vec![change.clone()];
    }
    let entry = |(key, value): &(String, Value)| {
        let path = at.path.iter().chain([key]).cloned().collect();
        Change::Set { at: Target { base: at.base, path }, value: value.clone() }
    };
    entries.iter().flat_map(|one| apart(text, &entry(one))).collect()
}

/// How far a target leads in what was rendered.
struct Reached<'t, 'k> {
    node: Node<'t>,
    /// The steps from the object on, each with the place where it begins.
    path: Vec<(usize, At)>,
    /// The keys that are not there.
    rest: &'k [String],
}

impl<'t, 'k> Reached<'t, 'k> {
    fn of(root: Node<'t>, target: &'k Target) -> Option<Self> {
        let (mut node, mut path) = (root, Vec::new());
        while node.text_span() != target.base {
            let holds = |value: Node<'_>| !value.is_aliased() && value.text_span().contains(target.base);
            if let Some(entry) = node.entries().find(|entry| holds(entry.value)) {
                path.push((entry.key_span.start as usize, At::Key(entry.key.to_owned())));
                node = entry.value;
            } else {
                let (index, item) = node.items().enumerate().find(|(_, item)| holds(*item))?;
                path.push((item.text_span().start as usize, At::Item(index)));
                node = item;
            }
        }
        let mut rest = target.path.as_slice();
        while let Some((key, after)) = rest.split_first()
            && let Some(entry) = node.get(key)
        {
            path.push((entry.key_span.start as usize, At::Key(key.clone())));
            (node, rest) = (entry.value, after);
        }
        Some(Self { node, path, rest })
    }

    fn item(self, index: usize) -> Option<Self> {
        let item = self.node.items().nth(index)?;
        let mut path = self.path;
        path.push((item.text_span().start as usize, At::Item(index)));
        Some(Self { node: item, path, ..self })
    }
}

/// Finds ways for one object.
struct Author<'a, 't> {
    writer: &'a Writer<'a, 't>,
    root: Node<'a>,
    /// The text of the rendering.
    text: &'a str,
    /// Where the object's document begins.
    start: usize,
}

impl Author<'_, '_> {
    fn ways(&self, wish: &Wish<'_>) -> Vec<Remedy> {
        /// Each of them costs a rendering.
        const MOST: usize = 4;
        if !matches!(wish.change, Change::Append { .. }) && wish.edits.iter().any(|edit| self.copies_label(&edit.text))
        {
            return Vec::new();
        }
        let values = match wish.change {
            Change::Set { at, value } => self.set(at, value),
            Change::Remove { at } => self.remove(at),
            Change::Replace { at, key, value } => self.replace(at, key, value.as_ref()),
            Change::Splice { at, items, values } => self.splice(at, items.clone(), values),
            Change::Append { object, .. } => self.add(object),
            Change::Move { .. } | Change::Uncomment { .. } => Vec::new(),
        };
        let mut ways: Vec<Remedy> = Vec::new();
        for way in values.into_iter().map(Remedy::Values) {
            if !ways.contains(&way) {
                ways.push(way);
            }
        }
        ways.truncate(MOST);
        // A new object has names that only this rendering has.
        if !matches!(wish.change, Change::Append { .. }) {
            let inserter = Inserter { writer: self.writer, text: self.text, start: self.start };
            let edits: Option<Vec<Edit>> = wish.edits.iter().map(|edit| inserter.edit(edit)).collect();
            ways.extend(edits.map(Remedy::Template));
        }
        ways
    }

    /// Whether a new selector asks for a label of the pods that an action printed: another release has another one.
    fn copies_label(&self, new: &str) -> bool {
        let Some((_, asked)) = new.split_once("matchLabels") else { return false };
        let labels = self.root.at(&["spec", "template", "metadata", "labels"]);
        labels.into_iter().flat_map(Node::entries).filter(|label| asked.contains(label.key)).any(|label| {
            let span = label.value.text_span();
            self.writer.printed(&(span.start..span.end), &[]).is_some()
        })
    }

    fn set(&self, at: &Target, value: &Value) -> Vec<Vec<Change>> {
        let Some(found) = Reached::of(self.root, at) else { return Vec::new() };
        let Some((missing, below)) = found.rest.split_first() else { return self.set_here(&found, value) };
        let in_block = self.whole(&found).into_iter().map(|mut path| {
            path.extend(found.rest.iter().cloned().map(At::Key));
            (self.writer.below.clone(), path, value.clone())
        });
        let home = found.path.last().map_or(self.start, |(start, _)| *start);
        let offered = self.offered(missing, home).into_iter();
        let offered = offered.map(|(below_chart, path)| (below_chart, path, value.clone().nested(below)));
        in_block.chain(offered).filter_map(|(chart, path, value)| self.write(&chart, &path, value)).collect()
    }

    /// Another value in the place of one that is there.
    fn set_here(&self, found: &Reached<'_, '_>, value: &Value) -> Vec<Vec<Change>> {
        let Some((printed_by, old, new)) = self.within(found, value) else { return Vec::new() };
        let Some(values) = self.writer.values else { return Vec::new() };
        let Printed { origin, inside, .. } = &printed_by;
        let paths = keys::settings(origin, inside, &old, values);
        let write = |path: Vec<At>| {
            let is = |there: fn(&Json) -> bool| look(values, &path).is_some_and(there);
            let new = match &new {
                Value::Int(number) if is(Json::is_string) => Value::Str(number.to_string()),
                Value::Str(text) if is(Json::is_number) => text.parse().map_or_else(|_| new.clone(), Value::Int),
                _ => new.clone(),
            };
            self.write(&self.writer.below, &path, new)
        };
        paths.into_iter().filter_map(write).collect()
    }

    /// The action that printed a value, what it printed of it and what it should print: in `sleep {{ .x }}` only a part.
    fn within(&self, found: &Reached<'_, '_>, value: &Value) -> Option<(Printed, Json, Value)> {
        let span = found.node.text_span();
        let printed_by = self.writer.printed(&(span.start..span.end), &found.path)?;
        let whole = || serde_json::from_str(&found.node.to_json()).ok();
        let (start, end) = (self.writer.offset(span.start)?, self.writer.offset(span.end.saturating_sub(1))? + 1);
        let part = printed_by.extent.start.max(start) - start..printed_by.extent.end.min(end).saturating_sub(start);
        let text = found.node.text();
        let quotes: &[char] = &['"', '\''];
        let (before, after) = (text.get(..part.start)?, text.get(part.end..)?);
        let (before, after) = (before.trim_start_matches(quotes), after.trim_end_matches(quotes));
        if before.is_empty() && after.is_empty() {
            return Some((printed_by, whole()?, value.clone()));
        }
        let Value::Str(new) = value else { return None };
        let new = new.strip_prefix(before)?.strip_suffix(after)?;
        let old = text.get(part)?.to_owned();
        Some((printed_by, Json::String(old), Value::Str(new.to_owned())))
    }

    /// The keys of the values that a value was printed from as it is.
    fn whole(&self, found: &Reached<'_, '_>) -> Vec<Vec<At>> {
        let span = found.node.text_span();
        let paths = || {
            let Printed { origin, inside, .. } = self.writer.printed(&(span.start..span.end), &found.path)?;
            let json: Json = serde_json::from_str(&found.node.to_json()).ok()?;
            let values = self.writer.values?;
            let mut paths = keys::settings(&origin, &inside, &json, values);
            paths.retain(|path| look(values, path) == Some(&json) || is_scalar(&json));
            Some(paths)
        };
        paths().unwrap_or_default()
    }

    fn remove(&self, at: &Target) -> Vec<Vec<Change>> {
        let Some(found) = Reached::of(self.root, at).filter(|found| found.rest.is_empty()) else { return Vec::new() };
        let remove = |path: Vec<At>| Some(vec![Change::Remove { at: self.target(&self.writer.below, &path)? }]);
        self.whole(&found).into_iter().filter_map(remove).collect()
    }

    /// Another field in the place of one: in the values, if both are there, or if the template asks for both.
    fn replace(&self, at: &Target, key: &str, value: Option<&Value>) -> Vec<Vec<Change>> {
        let Some(found) = Reached::of(self.root, at).filter(|found| found.rest.is_empty()) else { return Vec::new() };
        let below = &self.writer.below;
        let mut ways = Vec::new();
        for path in self.whole(&found) {
            let Some(old) = self.target(below, &path) else { continue };
            let is_same = path.last().is_some_and(|step| Some(step) == found.path.last().map(|(_, step)| step));
            if is_same {
                ways.push(vec![Change::Replace { at: old.clone(), key: key.to_owned(), value: value.cloned() }]);
            }
            let home = found.path.last().map_or(self.start, |(start, _)| *start);
            for (chart, other) in self.offered(key, home) {
                let written = value.cloned().and_then(|value| self.write(&chart, &other, value));
                ways.extend(written.map(|set| set.into_iter().chain([Change::Remove { at: old.clone() }]).collect()));
            }
        }
        ways
    }

    fn splice(&self, at: &Target, items: std::ops::Range<usize>, values: &[Value]) -> Vec<Vec<Change>> {
        let reach = || Reached::of(self.root, at).filter(|found| found.rest.is_empty());
        let Some(found) = reach() else { return Vec::new() };
        let splice = |path: Vec<At>| {
            let at = self.target(&self.writer.below, &path)?;
            Some(vec![Change::Splice { at, items: items.clone(), values: values.to_vec() }])
        };
        let mut ways: Vec<Vec<Change>> = self.whole(&found).into_iter().filter_map(splice).collect();
        if let ([value], 1) = (values, items.len())
            && let Some(item) = reach().and_then(|list| list.item(items.start))
        {
            ways.extend(self.set_here(&item, value));
        }
        ways
    }

    /// A key that makes the chart print an object of the same kind.
    fn add(&self, object: &Value) -> Vec<Vec<Change>> {
        let Value::Map(fields) = object else { return Vec::new() };
        let field = |name: &str| fields.iter().find(|(key, _)| key == name).map(|(_, value)| value);
        let (Some(Value::Str(kind)), Some(Value::Map(spec))) = (field("kind"), field("spec")) else {
            return Vec::new();
        };
        // What selects the pods is the template's own matter.
        let spec: Vec<(String, Value)> = spec.iter().filter(|(_, value)| value.is_scalar()).cloned().collect();
        let mut ways = Vec::new();
        for (chart, path) in self.offered(kind, self.start) {
            let named = path.last().and_then(|step| match step {
                At::Key(key) => spec.iter().find(|(name, _)| name == key),
                At::Item(_) => None,
            });
            let now = self.writer.values.filter(|_| chart == self.writer.below).and_then(|values| look(values, &path));
            let whole = Value::Map(spec.iter().take(1).cloned().collect());
            let values = match (named, now) {
                (Some((_, value)), _) => vec![value.clone()],
                (None, Some(Json::Object(_))) => vec![whole],
                (None, Some(Json::Bool(_))) => vec![Value::Bool(true)],
                _ => vec![Value::Bool(true), whole],
            };
            ways.extend(values.into_iter().filter_map(|value| self.write(&chart, &path, value)));
        }
        ways
    }

    /// The keys behind whose condition a template prints a field or a kind of object, the nearest first, each with the names
    /// that lead to its chart. `home` is a place in the rendering that the field would be near to.
    fn offered(&self, name: &str, home: usize) -> Vec<(Vec<String>, Vec<At>)> {
        /// Each of them costs a rendering.
        const MOST: usize = 2;
        let placer = self.writer.placer;
        let written = self.writer.offset(to_u32(home)).and_then(|at| {
            let (segment, _) = self.writer.trace.at(at)?;
            let action = segment.actions.last().map(|action| (action.template, 0));
            segment.written.or(action)
        });
        let Some((template, offset)) = written.or_else(|| Some((self.writer.trace.template()?, 0))) else {
            return Vec::new();
        };
        let is_object = name.starts_with(char::is_uppercase);
        let mut offers = conditional(&placer.templates, &[name]);
        let below = |template: usize| placer.chart.templates.get(template).map(|file| &file.below);
        offers.retain(|offer| {
            offer.template == template || is_object && below(offer.template) == Some(&self.writer.below)
        });
        offers.sort_by_key(|offer| (offer.template != template, offer.at < offset, offer.at.abs_diff(offset)));
        let offers = offers.into_iter().filter_map(|offer| Some((below(offer.template)?.clone(), offer.path)));
        offers.take(MOST).collect()
    }

    fn target(&self, below: &[String], path: &[At]) -> Option<Target> {
        let files: Vec<keys::File<'_>> = self.writer.placer.chart.values.iter().map(keys::File::from).collect();
        keys::target(below, path, &files)
    }

    fn write(&self, below: &[String], path: &[At], value: Value) -> Option<Vec<Change>> {
        Some(vec![Change::Set { at: self.target(below, path)?, value }])
    }
}

fn is_scalar(json: &Json) -> bool {
    !json.is_array() && !json.is_object()
}
