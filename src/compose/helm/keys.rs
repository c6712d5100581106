//! From a key of a chart's values to the file and line that set it.

use serde_json::Value as Json;

use super::inline::Set;
use super::scope::{Origin, Step};
use crate::repair::Target;
use crate::source::{SourceId, Span};
use crate::yaml::{self, Node, Value};

/// Where a key of the values was set, and what somebody writes to change it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Key {
    /// The key in the outermost chart's values, such as `api.replicaCount` or `workers[1].strategy.type`.
    pub(super) name: String,
    pub(super) place: Span,
}

/// A step into values: a key, or the number of an item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum At {
    Key(String),
    Item(usize),
}

impl At {
    /// What there is in a value at this step.
    pub(super) fn within<'v>(&self, value: &'v Json) -> Option<&'v Json> {
        match self {
            Self::Key(key) => value.get(key),
            Self::Item(item) => value.get(item),
        }
    }
}

/// What some values have at a path.
pub(super) fn look<'v>(values: &'v Json, path: &[At]) -> Option<&'v Json> {
    path.iter().try_fold(values, |value, step| step.within(value))
}

/// A file of values that a rendering read.
pub(super) struct File<'v> {
    pub(super) source: SourceId,
    pub(super) text: &'v str,
    /// The names of the subcharts whose own values these are; empty for those of the outermost chart.
    pub(super) below: &'v [String],
    /// Single values that are set beside the text.
    pub(super) set: &'v [Set],
}

/// The path in the values that a piece of the output came from: `origin` is that of the action which printed it, `inside`
/// leads on within what the action printed. `values` are those that the chart was rendered with.
pub(super) fn path(origin: &Origin, inside: &[At], printed: &str, values: &Json) -> Option<Vec<At>> {
    let mut best: Option<(usize, Vec<At>)> = None;
    for candidate in origin.paths() {
        let Some((Step::Key(first), rest)) = candidate.split_first() else { continue };
        if first != "Values" {
            continue;
        }
        let (mut at, mut path) = (values, Vec::new());
        let mut steps = rest.iter();
        let mut complete = true;
        for step in &mut steps {
            let Some((key, next)) = follow(at, step) else {
                complete = false;
                break;
            };
            path.push(key);
            at = next;
        }
        if path.is_empty() {
            continue;
        }
        let mut left = inside.iter().take(if complete { usize::MAX } else { 0 }).peekable();
        while let Some(next) = left.peek().and_then(|step| step.within(at)) {
            path.extend(left.next().cloned());
            at = next;
        }
        // The value that reads the same is it; else the first one that is there at all, unless it is a single word and more
        // than that was printed.
        let is_word = !at.is_object() && !at.is_array() && at.as_str().is_none_or(|text| !text.contains('\n'));
        let is_other = left.peek().is_some() && is_word;
        let score =
            if complete && reads(at, printed) { 2 } else { usize::from(complete && !at.is_null() && !is_other) };
        if best.as_ref().is_none_or(|(most, _)| score > *most) {
            best = Some((score, path));
        }
    }
    best.filter(|(score, _)| *score > 0).map(|(_, path)| path)
}

/// The paths in the values that a piece of the output may be changed by: those which read like it, and then those that
/// nobody has set, in whose place something else was printed.
pub(super) fn settings(origin: &Origin, inside: &[At], printed: &Json, values: &Json) -> Vec<Vec<At>> {
    /// Each of them costs a rendering.
    const MOST: usize = 3;
    let (mut set, mut unset) = (Vec::new(), Vec::new());
    for candidate in origin.paths() {
        let Some((Step::Key(first), rest)) = candidate.split_first() else { continue };
        if first != "Values" || rest.is_empty() {
            continue;
        }
        let Some((mut at, mut path)) = reach(values, rest) else { continue };
        for step in inside {
            at = at.and_then(|at| step.within(at));
            path.push(step.clone());
        }
        match at {
            Some(value) if value == printed || reads(value, &text_of(printed)) => set.push(path),
            None | Some(Json::Null) if inside.is_empty() => unset.push(path),
            _ => {}
        }
    }
    set.append(&mut unset);
    set.dedup();
    set.truncate(MOST);
    set
}

/// Where some steps lead, and what is there, if anything is.
fn reach<'v>(values: &'v Json, steps: &[Step]) -> Option<(Option<&'v Json>, Vec<At>)> {
    let (mut at, mut path) = (Some(values), Vec::new());
    for step in steps {
        match (at.and_then(|at| follow(at, step)), step) {
            (Some((key, value)), _) => {
                path.push(key);
                at = Some(value);
            }
            (None, Step::Key(key)) if at.is_none_or(|at| at.is_object() || at.is_null()) => {
                path.push(At::Key(key.clone()));
                at = None;
            }
            _ => return None,
        }
    }
    Some((at, path))
}

fn text_of(scalar: &Json) -> String {
    scalar.as_str().map_or_else(|| scalar.to_string(), str::to_owned)
}

fn follow<'v>(value: &'v Json, step: &Step) -> Option<(At, &'v Json)> {
    match (value, step) {
        (Json::Object(map), Step::Key(key)) => Some((At::Key(key.clone()), map.get(key)?)),
        // Templates go through a map in the order of its keys.
        (Json::Object(map), Step::Round(round)) => {
            let mut keys: Vec<&String> = map.keys().collect();
            keys.sort();
            let key = keys.get(*round)?;
            Some((At::Key((*key).clone()), map.get(*key)?))
        }
        (Json::Array(items), Step::Round(round)) => Some((At::Item(*round), items.get(*round)?)),
        _ => None,
    }
}

fn reads(value: &Json, printed: &str) -> bool {
    match value {
        Json::String(text) => text == printed,
        Json::Number(number) => number.to_string() == printed,
        Json::Bool(value) => printed == if *value { "true" } else { "false" },
        _ => false,
    }
}

/// The last of the files that sets a path, or the longest part of it that any of them sets. The path is that of a chart
/// below some others, whose names lead to it; `files` are in the order in which Helm reads them.
pub(super) fn find(below: &[String], path: &[At], files: &[File<'_>]) -> Option<Key> {
    for length in (1..=path.len()).rev() {
        let part = path.get(..length)?;
        for file in files.iter().rev() {
            let Some(whole) = from_file(below, part, file) else { continue };
            let set = file.set.iter().rev().find(|set| set.path == whole).map(|set| set.place);
            if let Some(place) = set.or_else(|| place_of(file, &whole)) {
                let above = if is_global(&whole) { &[][..] } else { file.below };
                let named = above.iter().cloned().map(At::Key).chain(whole);
                return Some(Key { name: name(named), place });
            }
        }
    }
    None
}

/// What each of the files that set a path says, key included, with its place.
pub(super) fn all<'f>(
    below: &'f [String],
    path: &'f [At],
    files: &'f [File<'f>],
) -> impl Iterator<Item = (&'f str, Span)> {
    files.iter().filter_map(move |file| {
        let place = place_of(file, &from_file(below, path, file)?)?;
        Some((file.text.get(place.bytes())?, place))
    })
}

/// A path as a file has it. A chart's own values do not name the chart, those above it do; global values are the same
/// everywhere.
fn from_file(below: &[String], path: &[At], file: &File<'_>) -> Option<Vec<At>> {
    let from_here = below.strip_prefix(file.below)?;
    let names = if is_global(path) { &[][..] } else { from_here };
    Some(names.iter().cloned().map(At::Key).chain(path.iter().cloned()).collect())
}

/// Where a path in the values of a chart below some others is written, or would be: in the last file that sets it, else in
/// the outermost chart's own. What a chart in it has by itself is overridden there, too, as its next version replaces it.
pub(super) fn target(below: &[String], path: &[At], files: &[File<'_>]) -> Option<Target> {
    let sets = |file: &&File<'_>| from_file(below, path, file).is_some_and(|whole| place_of(file, &whole).is_some());
    let decides = files.iter().rev().find(sets).filter(|file| file.below.is_empty());
    let file = decides.or_else(|| files.iter().find(|file| file.below.is_empty()))?;
    let whole = from_file(below, path, file)?;
    if file.set.iter().any(|set| whole.starts_with(&set.path) || set.path.starts_with(&whole)) {
        return None;
    }
    let parsed = first(file.source, file.text)?;
    let (mut base, mut keys) = (parsed.trees.first()?.root(), Vec::new());
    for step in whole {
        match step {
            At::Key(key) => keys.push(key),
            At::Item(item) => {
                let list = keys.drain(..).try_fold(base, |node, key| Some(node.get(&key)?.value))?;
                base = list.items().nth(item)?;
            }
        }
    }
    Some(Target { base: base.span(), path: keys })
}

fn is_global(path: &[At]) -> bool {
    path.first() == Some(&At::Key("global".to_owned()))
}

/// The name of a path in the outermost chart's values, and the place of its key if one of the files has it.
pub(super) fn find_whole(below: &[String], path: &[At], files: &[File<'_>]) -> (String, Option<Span>) {
    let whole = name(below.iter().cloned().map(At::Key).chain(path.iter().cloned()));
    let found = find(below, path, files).filter(|key| key.name == whole);
    (whole, found.map(|key| key.place))
}

/// The first document of a text that is more than comments: people put a licence and `---` above what they mean.
pub fn first(source: SourceId, text: &str) -> Option<yaml::Parsed<'_>> {
    let says_something =
        |parsed: &yaml::Parsed<'_>| parsed.trees.first().is_some_and(|tree| tree.root().value() != Value::Null);
    yaml::documents(text).into_iter().map(|range| yaml::parse(source, text, range)).find(says_something)
}

fn place_of(file: &File<'_>, path: &[At]) -> Option<Span> {
    let parsed = first(file.source, file.text)?;
    let mut node: Node<'_> = parsed.trees.first()?.root();
    let mut place = node.span();
    for step in path {
        match step {
            At::Key(key) => {
                let entry = node.get(key)?;
                // Of a mapping the key says enough.
                let whole = !matches!(entry.value.value(), Value::Mapping | Value::Sequence)
                    && entry.key_span.start <= entry.value.span().start;
                let end = if whole { entry.value.span().end.max(entry.key_span.end) } else { entry.key_span.end };
                place = Span::new(file.source, entry.key_span.start, end);
                node = entry.value;
            }
            At::Item(item) => {
                node = node.items().nth(*item)?;
                place = node.span();
            }
        }
    }
    Some(place)
}

/// A path as people write it: `workers[1].strategy.type`.
fn name(path: impl Iterator<Item = At>) -> String {
    let mut name = String::new();
    for step in path {
        match step {
            At::Key(key) => {
                if !name.is_empty() {
                    name.push('.');
                }
                name += &key;
            }
            At::Item(item) => name += &format!("[{item}]"),
        }
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(text: &str) -> At {
        At::Key(text.to_owned())
    }

    #[test]
    fn the_parent_wins_over_a_subcharts_own_values() {
        let api = ["api".to_owned()];
        let files = [
            File { source: SourceId(1), text: "replicaCount: 3\nport: 80\n", below: &api, set: &[] },
            File { source: SourceId(0), text: "api:\n  replicaCount: 1\n", below: &[], set: &[] },
        ];
        let found = find(&api, &[key("replicaCount")], &files).unwrap();
        assert_eq!((found.name.as_str(), found.place.source), ("api.replicaCount", SourceId(0)));
        let found = find(&api, &[key("port")], &files).unwrap();
        assert_eq!((found.name.as_str(), found.place), ("api.port", Span::new(SourceId(1), 16, 24)));
    }

    #[test]
    fn a_path_ends_where_the_files_do() {
        let files = [File { source: SourceId(0), text: "rollout: |\n  type: Recreate\n", below: &[], set: &[] }];
        assert_eq!(find(&[], &[key("rollout"), key("type")], &files).unwrap().name, "rollout");
    }

    #[test]
    fn a_loop_over_a_map_goes_by_its_keys() {
        let values = serde_json::json!({"w": {"b": {"n": 2}, "a": {"n": 1}}});
        let origin = Origin::Path(vec![
            Step::Key("Values".into()),
            Step::Key("w".into()),
            Step::Round(1),
            Step::Key("n".into()),
        ]);
        assert_eq!(path(&origin, &[], "2", &values), Some(vec![key("w"), key("b"), key("n")]));
    }
}
