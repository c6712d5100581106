//! Values that stand where a chart is ordered: as YAML, or one by one as for `--set`.

use serde_json::{Map, Value as Json};

use super::keys::At;
use super::releases::{Fill, str_of};
use crate::source::{SourceId, Span};
use crate::yaml::{self, Node, Value};

/// Values that are written where the chart is ordered.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Inline {
    /// The values.
    pub values: Map<String, Json>,
    /// The pieces of the file in which they stand as YAML.
    pub places: Vec<Span>,
    /// Single ones that are written as a name and a value, as for `--set`.
    pub set: Vec<Set>,
}

/// A single value that is set by its path.
#[derive(Clone, Debug, PartialEq)]
pub struct Set {
    pub(super) path: Vec<At>,
    pub(super) place: Span,
}

impl Inline {
    /// Takes a mapping, or a text with one.
    pub(super) fn add(&mut self, node: Node<'_>, fill: Fill<'_>) {
        let json = match node.value() {
            Value::Mapping => node.to_json(),
            Value::Str(text) => {
                let text = fill(text);
                let range = yaml::documents(&text).into_iter().next().unwrap_or_default();
                let parsed = yaml::parse(SourceId(0), &text, range);
                parsed.trees.first().map_or_else(String::new, |tree| tree.root().to_json())
            }
            _ => return,
        };
        let Ok(Json::Object(mut values)) = serde_json::from_str(&json) else { return };
        values.values_mut().for_each(|value| fill_all(value, fill));
        merge(&mut self.values, values);
        // Below the head of a block, `|`, its text stands as it is, but for blanks in front.
        let Span { source, start, end } = node.span();
        let head = if node.text().starts_with(['|', '>']) { node.text().find('\n').unwrap_or(0) } else { 0 };
        self.places.push(Span::new(source, start + crate::source::to_u32(head), end));
    }

    /// These, and others that win over them.
    #[must_use]
    pub fn and(mut self, others: Self) -> Self {
        merge(&mut self.values, others.values);
        self.places.extend(others.places);
        self.set.extend(others.set);
        self
    }

    /// Leaves out what a file of values sets, too, of those that stand `earlier` than that file.
    pub fn give_way(&mut self, earlier: &Self, file: &str) {
        let range = yaml::documents(file).into_iter().next().unwrap_or_default();
        if let Some(tree) = yaml::parse(SourceId(0), file, range).trees.first() {
            give_way(&mut self.values, &earlier.values, tree.root());
        }
    }

    /// Takes a `name` and a `value`, as `--set` does.
    pub(super) fn set(&mut self, item: Node<'_>, fill: Fill<'_>) {
        let (Some(name), Some(value)) = (str_of(item, "name"), item.get("value")) else { return };
        let is_text = item.get("forceString").is_some_and(|entry| entry.value.value() == Value::Bool(true));
        let json = match value.value.value() {
            Value::Str(text) if is_text => Json::from(fill(text)),
            Value::Str(text) => typed(&fill(text)),
            // `yes` is a word, as these fields hold texts.
            Value::Bool(_) | Value::Int(_) | Value::Float(_) if is_text => Json::from(value.value.text()),
            Value::Bool(_) | Value::Int(_) | Value::Float(_) => typed(value.value.text()),
            _ => serde_json::from_str(&value.value.to_json()).unwrap_or(Json::Null),
        };
        let path = path_of(name);
        if let Some((At::Key(first), rest)) = path.split_first() {
            put(self.values.entry(first.clone()).or_insert(Json::Null), rest, json);
            let place = Span { start: value.key_span.start, ..value.value.span() };
            self.set.push(Set { path, place });
        }
    }
}

fn give_way(values: &mut Map<String, Json>, earlier: &Map<String, Json>, file: Node<'_>) {
    for (key, early) in earlier {
        let Some(later) = file.get(key).map(|entry| entry.value) else { continue };
        match (values.get_mut(key), early) {
            (Some(Json::Object(values)), Json::Object(early)) if later.value() == Value::Mapping => {
                give_way(values, early, later);
            }
            (Some(value), _) if value == early => drop(values.remove(key)),
            _ => {}
        }
    }
}

fn fill_all(value: &mut Json, fill: Fill<'_>) {
    match value {
        Json::String(text) if text.contains("{{") => *text = fill(text),
        Json::Array(items) => items.iter_mut().for_each(|item| fill_all(item, fill)),
        Json::Object(fields) => fields.values_mut().for_each(|field| fill_all(field, fill)),
        _ => {}
    }
}

/// What `--set` makes of a text.
/// Source: helm `pkg/strvals/parser.go`, `typedVal`.
fn typed(text: &str) -> Json {
    match text {
        "true" => Json::Bool(true),
        "false" => Json::Bool(false),
        "null" => Json::Null,
        "0" => Json::from(0),
        _ if text.starts_with('0') => Json::from(text),
        _ => text.parse::<i64>().map_or_else(|_| Json::from(text), Json::from),
    }
}

/// `a.b[0].c`, a dot that belongs to a key behind a `\`.
fn path_of(name: &str) -> Vec<At> {
    fn end(path: &mut Vec<At>, key: &mut String) {
        if !key.is_empty() {
            path.push(At::Key(std::mem::take(key)));
        }
    }
    let (mut path, mut key) = (Vec::new(), String::new());
    let mut letters = name.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => key.extend(letters.next()),
            '.' => end(&mut path, &mut key),
            '[' => {
                end(&mut path, &mut key);
                let number: String = letters.by_ref().take_while(|letter| *letter != ']').collect();
                path.extend(number.parse().ok().map(At::Item));
            }
            _ => key.push(letter),
        }
    }
    end(&mut path, &mut key);
    path
}

/// Helm refuses a longer list, too.
const LONGEST: usize = 65_536;

fn put(mut at: &mut Json, path: &[At], value: Json) {
    for step in path {
        let next = match step {
            At::Key(key) => {
                if !at.is_object() {
                    *at = Json::Object(Map::new());
                }
                at.as_object_mut().map(|map| map.entry(key.clone()).or_insert(Json::Null))
            }
            At::Item(item) => {
                if !at.is_array() {
                    *at = Json::Array(Vec::new());
                }
                at.as_array_mut().filter(|_| *item < LONGEST).and_then(|items| {
                    items.resize(items.len().max(item + 1), Json::Null);
                    items.get_mut(*item)
                })
            }
        };
        let Some(next) = next else { return };
        at = next;
    }
    *at = value;
}

/// Later mappings add to earlier ones; everything else is replaced.
pub(super) fn merge(into: &mut Map<String, Json>, values: Map<String, Json>) {
    for (key, value) in values {
        match (into.get_mut(&key), value) {
            (Some(Json::Object(old)), Json::Object(new)) => merge(old, new),
            (_, value) => {
                into.insert(key, value);
            }
        }
    }
}
