//! `replacements`: a value of one object is written into fields of others.

use super::fields::split;
use super::format::{field, help, is_on, items, refused, text};
use super::object::Object;
use super::read::{self, Input, Rules};
use super::select::{self, Selector};
use crate::compose::print::{self, Look, Printer};
use crate::compose::value::{Node, Text, Value};
use crate::model::Problem;
use crate::source::{SourceId, Span};
use crate::yaml;

/// What is said of an object in which the path of a replacement leads nowhere.
pub(crate) const HAS_NO_FIELD: &str = "has no field";

/// Does what one replacement asks for. With `is_open`, an object that is not known may be there all the same.
pub(super) fn apply<'s>(
    objects: &mut [Object<'s>],
    replacement: &Node<'s>,
    is_open: bool,
    problems: &mut Vec<Problem>,
) {
    let from = field(replacement, "source");
    let mut named = objects.iter().filter(|object| from.is_some_and(|from| select::is_named(from, object)));
    let is_unknown = match (named.next(), from) {
        (None, Some(_)) => is_open,
        (Some(object), _) => object.is_partial,
        (None, None) => false,
    };
    let value = match source(objects, replacement) {
        Ok(value) if !(is_unknown && value.as_str() == Some("")) => value,
        Err(problem) if !is_unknown => return problems.push(problem),
        _ => return,
    };
    let targets = items(replacement, "targets");
    // That `target` is no field is said already.
    if targets.is_empty() && replacement.get("target").is_none() {
        let problem = refused(replacement.place, "this replacement has no targets");
        return problems.push(help(problem, "write under `targets` what it is to change, or remove it"));
    }
    for target in targets {
        if let Err(problem) = write(objects, target, &value, problems) {
            problems.push(problem);
        }
    }
}

/// The value that is to be copied.
fn source<'s>(objects: &mut [Object<'s>], replacement: &Node<'s>) -> Result<Node<'s>, Problem> {
    let fixed = field(replacement, "sourceValue");
    let Some(source) = field(replacement, "source") else {
        return fixed.cloned().ok_or_else(|| {
            help(
                refused(replacement.place, "this replacement has no source"),
                "write `source` with the object to copy from",
            )
        });
    };
    if let Some(fixed) = fixed {
        let problem = refused(fixed.place, "a replacement has either `source` or `sourceValue`");
        return Err(help(problem, "remove one of them"));
    }
    for object in objects.iter_mut().filter(|object| select::is_named(source, object)) {
        object.complete();
        object.copied.extend(field(source, "fieldPath").and_then(last_field));
    }
    let mut found = objects.iter().filter(|object| select::is_named(source, object));
    let (first, second) = (found.next(), found.next());
    let Some(object) = first else {
        if objects.is_empty() {
            let problem = refused(source.place, EMPTY);
            let step = "name under `resources` what it is for; if other kustomizations use this one, write \
                `apiVersion: kustomize.config.k8s.io/v1alpha1` and `kind: Component`";
            return Err(help(problem, step));
        }
        let name = text(source, "name").map_or_default(|name| format!(" `{name}`"));
        let message = format!("{LOST}: {}{name}", text(source, "kind").unwrap_or("any kind"));
        let step = "look at its kind and name, as they are written in the base";
        return Err(help(refused(source.place, message), step));
    };
    if let Some(second) = second {
        let problem = refused(source.place, format!("this source means {} and {}", object.title(), second.title()));
        let problem = Problem { related: Some((second.place(), "this is another one".to_owned())), ..problem };
        return Err(help(problem, "say `kind`, `name` and `namespace` of the one that is meant"));
    }
    let path = text(source, "fieldPath").unwrap_or("metadata.name");
    let value = at_path(&object.root, path).filter(|value| !value.is_null()).ok_or_else(|| {
        let place = field(source, "fieldPath").map_or(source.place, |path| path.place);
        let problem = refused(place, format!("{} {HAS_NO_FIELD} `{path}`", object.title()));
        let problem = Problem { related: Some((object.place(), "it is this one".to_owned())), ..problem };
        if path == "metadata.namespace" && !object.is_cluster_wide() {
            let step = "write its namespace in its own file, or move this replacement to the overlay that sets one";
            return help(problem, step);
        }
        let inside =
            if object.is_generated() { "; no path leads into one of `files`: use `envs` or `literals`" } else { "" };
        help(problem, format!("correct the path; a key with dots in it needs brackets, as in `data.[db.host]`{inside}"))
    })?;
    let Some(options) = field(source, "options") else { return Ok(value.clone()) };
    let Some(delimiter) = text(options, "delimiter") else { return Ok(value.clone()) };
    let whole = value.scalar().map_or("", |text| text);
    let number = index(options);
    let piece = usize::try_from(number).ok().and_then(|number| whole.split(delimiter).nth(number));
    let piece = piece.ok_or_else(|| {
        let count = whole.split(delimiter).count();
        refused(options.place, format!("`{whole}` has no part {number}: `{delimiter}` makes {count} of it, from 0 on"))
    })?;
    Ok(Node::text(piece.to_owned(), value.place))
}

const LOST: &str = "no object is as this source says";
const EMPTY: &str = "this kustomization has no object to copy from";

/// What is wrong with the replacements of one kustomization: that several of them lack one object is said once.
pub(super) fn summed_up(problems: Vec<Problem>) -> Vec<Problem> {
    let mut causes: Vec<(Problem, usize)> = Vec::new();
    for problem in problems {
        let is_lost = problem.message.starts_with(LOST) || problem.message == EMPTY;
        match causes.iter_mut().find(|(first, _)| is_lost && first.message == problem.message) {
            Some((_, others)) => *others += 1,
            None => causes.push((problem, 0)),
        }
    }
    let told = |(problem, others): (Problem, usize)| match others {
        0 => problem,
        1 => Problem { message: format!("{}, and so for another replacement", problem.message), ..problem },
        _ => Problem { message: format!("{}, and so for {others} other replacements", problem.message), ..problem },
    };
    causes.into_iter().map(told).collect()
}

/// Writes the value into the fields of one target.
fn write<'s>(
    objects: &mut [Object<'s>],
    target: &Node<'s>,
    value: &Node<'s>,
    problems: &mut Vec<Problem>,
) -> Result<(), Problem> {
    let Some(select) = field(target, "select") else {
        return Err(help(refused(target.place, "this target selects nothing"), "write `select` with a kind or a name"));
    };
    let Some(selector) = Selector::new(select, problems) else { return Ok(()) };
    let rejected: Vec<_> =
        items(target, "reject").iter().filter_map(|reject| Selector::new(reject, problems)).collect();
    let options = field(target, "options");
    let create = options.is_some_and(|options| is_on(options, "create"));
    let name = [Node::text("metadata.name", target.place)];
    let paths = Some(items(target, "fieldPaths")).filter(|paths| !paths.is_empty()).unwrap_or(&name);
    let is_rejected = |object: &Object<'_>| {
        rejected.iter().any(|reject| {
            reject.asks_for_names() && reject.selects_any_name(object)
                || reject.asks_for_marks() && reject.is_marked(object)
        })
    };
    for object in objects {
        if !selector.is_marked(object) || !selector.selects_any_name(object) || is_rejected(object) {
            continue;
        }
        object.complete();
        object.copied.extend(paths.iter().filter_map(last_field));
        for path in paths {
            let Some(written) = path.as_str() else { continue };
            let parts = parts(written);
            if set_within_text(&mut object.root, &parts, value, options) {
                continue;
            }
            let mut walk = Walk { create, value, place: path.place, count: 0, set: &|node| set(node, value, options) };
            walk.enter(&mut object.root, &parts);
            let is_open = matches!(parts.first(), Some(Part::Key(field)) if object.may_have_more(field));
            if walk.count == 0 && !is_open {
                let problem = refused(path.place, format!("{} has no field `{written}`", object.title()));
                let problem = Problem { related: Some((object.place(), "it is this one".to_owned())), ..problem };
                // It would add a container with nothing else in it, too.
                let check = if written.contains("ontainers.[") { ", if it has that container," } else { "" };
                let step = if create {
                    "correct the path: the field cannot be made there".to_owned()
                } else {
                    format!("correct the path, or{check} write `options: {{create: true}}` to add the field")
                };
                return Err(help(problem, step));
            }
        }
    }
    Ok(())
}

/// The field that a path ends in, unless it is a name or a label, and the path's place.
fn last_field(path: &Node<'_>) -> Option<(String, Span)> {
    Some((path.as_str().filter(|it| !it.contains("metadata."))?.rsplit('.').next()?.to_owned(), path.place))
}

/// Puts a value into a field, or into a part of it.
fn set<'s>(field: &mut Node<'s>, value: &Node<'s>, options: Option<&Node<'s>>) {
    let delimiter = options.and_then(|options| text(options, "delimiter").map(|delimiter| (delimiter, index(options))));
    let old = if field.is_null() { Some(&Text::Written("")) } else { field.scalar() };
    let new = match (value.scalar(), delimiter, old) {
        (Some(new), Some((delimiter, number)), Some(old)) => {
            let mut parts: Vec<&str> = old.split(delimiter).collect();
            match usize::try_from(number) {
                Err(_) => parts.insert(0, new),
                Ok(number) => match parts.get_mut(number) {
                    Some(part) => *part = new,
                    None => parts.push(new),
                },
            }
            Text::from(parts.join(delimiter))
        }
        (Some(new), ..) => new.clone(),
        (None, ..) => return *field = value.clone(),
    };
    // The field keeps its type: a number that is copied to a text becomes one.
    let is_text = match &field.value {
        Value::Text(_) => true,
        Value::Plain(_) | Value::Null => yaml::is_string(&new),
        _ => matches!(value.value, Value::Text(_)),
    };
    let value = Node { value: if is_text { Value::Text(new) } else { Value::Plain(new) }, place: value.place };
    *field = value;
}

fn index(options: &Node<'_>) -> i64 {
    field(options, "index").and_then(Node::scalar).and_then(|index| index.parse().ok()).unwrap_or(0)
}

/// One step of a path.
#[derive(Clone, Debug, PartialEq)]
enum Part {
    Key(String),
    Index(usize),
    /// `*`
    Every,
    /// `[key=value]`; without a key, items that are the value.
    With(String, String),
}

fn parts(path: &str) -> Vec<Part> {
    let mut parts = Vec::new();
    let mut split = split(path, '.').into_iter();
    while let Some(mut part) = split.next() {
        // A dot in brackets belongs to what is looked for.
        while part.starts_with('[') && !part.ends_with(']') {
            let Some(next) = split.next() else { break };
            part = format!("{part}.{next}");
        }
        let inner = part.strip_prefix('[').and_then(|part| part.strip_suffix(']'));
        parts.push(match inner.map(|inner| inner.split_once('=').ok_or(inner)) {
            Some(Ok((key, value))) => Part::With(key.to_owned(), value.to_owned()),
            Some(Err(key)) => Part::Key(key.to_owned()),
            None if part == "*" => Part::Every,
            None => part.parse().map_or(Part::Key(part), Part::Index),
        });
    }
    parts
}

/// The field that a path names.
pub(super) fn at_path<'n, 's>(root: &'n Node<'s>, path: &str) -> Option<&'n Node<'s>> {
    find(root, &parts(path))
}

/// The field at the end of a path; of several items that fit, the first.
fn find<'n, 's>(root: &'n Node<'s>, path: &[Part]) -> Option<&'n Node<'s>> {
    path.iter().try_fold(root, |node, part| match part {
        Part::Key(key) if key == "-" => node.items().last(),
        Part::Key(key) => node.get(key),
        Part::Index(index) => node.items().get(*index),
        Part::Every => None,
        Part::With(key, value) => node.items().iter().find(|item| {
            let found = if key.is_empty() { Some(*item) } else { item.get(key) };
            found.and_then(Node::scalar).is_some_and(|found| **found == **value)
        }),
    })
}

/// Goes along a path to all fields that it names.
struct Walk<'w, 's> {
    create: bool,
    value: &'w Node<'s>,
    place: Span,
    count: usize,
    set: &'w dyn Fn(&mut Node<'s>),
}

impl<'s> Walk<'_, 's> {
    fn enter(&mut self, node: &mut Node<'s>, path: &[Part]) {
        let Some((part, rest)) = path.split_first() else {
            self.count += 1;
            return (self.set)(node);
        };
        match part {
            Part::Key(key) => {
                if node.get(key).is_none() {
                    if !self.create || node.entries_mut().is_none() {
                        return;
                    }
                    node.set(Text::from(key.clone()), self.place, self.made(rest));
                }
                let Some(next) = node.get_mut(key) else { return };
                match next.as_str().filter(|_| !rest.is_empty()) {
                    // Behind `*`, or within a second text, the real tool finds the field and changes a copy.
                    Some(text) => self.count += usize::from(changed_text(text, rest, self.value, None).is_some()),
                    None => self.enter(next, rest),
                }
            }
            Part::Index(index) => {
                let made = self.made(rest);
                let Some(items) = node.items_mut() else { return };
                if items.len() == *index && self.create {
                    items.push(made);
                }
                if let Some(item) = items.get_mut(*index) {
                    self.enter(item, rest);
                }
            }
            Part::Every => node.items_mut().into_iter().flatten().for_each(|item| self.enter(item, rest)),
            Part::With(key, value) => self.enter_some(node, key, value, rest),
        }
    }

    /// Enters the items with a value. The real tool takes it for a pattern that may be found anywhere: `web` fits
    /// `web-admin`, too, and a mapping that has it somewhere.
    fn enter_some(&mut self, node: &mut Node<'s>, key: &str, value: &str, rest: &[Part]) {
        let pattern = select::expression(value).ok();
        let fits = |item: &Node<'s>| {
            let found = if key.is_empty() { Some(item) } else { item.get(key) };
            let found = found.filter(|found| found.scalar().is_some() || !value.contains(['^', '$']));
            found.zip(pattern.as_ref()).is_some_and(|(found, pattern)| says(found, &|text| pattern.is_match(text)))
        };
        let place = self.place;
        let Some(items) = node.items_mut() else { return };
        if self.create && !items.iter().any(fits) {
            let value = Node::text(value.to_owned(), place);
            let mut item = Node::empty_map(place);
            item.set(Text::from(key.to_owned()), place, value.clone());
            items.push(if key.is_empty() { value } else { item });
        }
        for item in items.iter_mut().filter(|item| fits(item)) {
            self.enter(item, if key.is_empty() { &[] } else { rest });
        }
    }

    /// What is made where there is nothing, for what comes behind it.
    fn made(&self, rest: &[Part]) -> Node<'s> {
        let value = match rest.first() {
            None => match &self.value.value {
                Value::Map(_) => Value::Map(std::sync::Arc::default()),
                Value::List(_) => Value::List(std::sync::Arc::default()),
                _ => Value::Null,
            },
            Some(Part::Key(_) | Part::Every) => Value::Map(std::sync::Arc::default()),
            Some(Part::Index(_) | Part::With(..)) => Value::List(std::sync::Arc::default()),
        };
        Node { value, place: self.place }
    }
}

/// Whether a word of a value fits, however deep in it.
fn says(node: &Node<'_>, fits: &dyn Fn(&str) -> bool) -> bool {
    node.scalar().is_some_and(|text| fits(text))
        || node.entries().iter().any(|entry| fits(&entry.key) || says(&entry.value, fits))
        || node.items().iter().any(|item| says(item, fits))
}

/// Follows a path into a text that is itself YAML or JSON, as in the data of a ConfigMap.
fn set_within_text<'s>(root: &mut Node<'s>, path: &[Part], value: &Node<'s>, options: Option<&Node<'s>>) -> bool {
    let is_text = |length: &usize| {
        path.get(..*length).and_then(|path| find(root, path)).is_some_and(|node| node.as_str().is_some())
    };
    let Some(length) = (1..path.len()).find(is_text) else { return false };
    let (outer, inner) = path.split_at(length);
    let Some(node) = find(root, outer) else { return false };
    let (place, text) = (node.place, node.as_str().unwrap_or("").to_owned());
    let Some(new) = changed_text(&text, inner, value, options) else { return false };
    let walk = &mut Walk { create: false, value, place, count: 0, set: &|node| *node = Node::text(new.clone(), place) };
    walk.enter(root, outer);
    walk.count > 0
}

/// The text with a value at a path. Where more changes than one word, it is written anew, and loses the comments that the
/// real tool keeps.
fn changed_text(text: &str, path: &[Part], value: &Node<'_>, options: Option<&Node<'_>>) -> Option<String> {
    let mut read = read::documents(Input { source: SourceId::default(), text }, Rules::Resource);
    // The real tool takes the braces of a template for mappings, and may find the field among them.
    let Some(root) = read.values.first_mut() else { return text.contains("{{").then(|| text.to_owned()) };
    if let Some(found) = find(root, path).filter(|_| value.scalar().is_some()) {
        let mut changed = found.clone();
        set(&mut changed, value, options);
        return with_word(text, found.place, &changed.value);
    }
    let create = options.is_some_and(|options| is_on(options, "create"));
    let mut walk = Walk { create, value, place: root.place, count: 0, set: &|it| set(it, value, options) };
    walk.enter(root, path);
    if walk.count == 0 {
        return None;
    }
    if is_json(text) {
        return json_like(text, &print::json(root));
    }
    let mut printer = Printer::new(Look::Written, &|_| None);
    printer.add(root).then(|| printer.finish().0.trim().to_owned())
}

/// The text with another word at a place, and all else as it was. JSON is written anew.
fn with_word(text: &str, place: Span, word: &Value<'_>) -> Option<String> {
    let is_json = is_json(text);
    let written = match word {
        Value::Text(text) if is_json || !yaml::is_string(text) || text.contains([':', '#', '"', '\n']) => {
            serde_json::Value::from(text.to_string()).to_string()
        }
        Value::Text(text) | Value::Plain(text) => text.to_string(),
        _ => return None,
    };
    let new = format!("{}{written}{}", text.get(..place.start as usize)?, text.get(place.end as usize..)?);
    // What only begins like JSON is YAML.
    match serde_json::from_str(&new).ok().filter(|_| is_json) {
        Some(value) => json_like(text, &value),
        None => Some(new.trim().to_owned()),
    }
}

fn is_json(text: &str) -> bool {
    text.trim_start().starts_with(['{', '['])
}

/// A value on one line or on many, as a text has its own.
fn json_like(text: &str, value: &serde_json::Value) -> Option<String> {
    if text.contains('\n') && text.contains("  ") {
        serde_json::to_string_pretty(value).ok()
    } else {
        Some(value.to_string())
    }
}

/// The replacements in a file of their own. Only its first document is read.
pub(super) fn of_file(documents: Vec<Node<'_>>) -> Vec<Node<'_>> {
    documents.into_iter().next().map_or_default(|document| match &document.value {
        Value::List(items) => items.to_vec(),
        _ => vec![document],
    })
}

#[cfg(test)]
mod tests {
    use super::{Part, parts};

    #[test]
    fn a_path_may_ask_for_items() {
        let key = |key: &str| Part::Key(key.to_owned());
        let path = "spec.containers.[name=a.b].env.0.value";
        let item = Part::With("name".to_owned(), "a.b".to_owned());
        assert_eq!(parts(path), [key("spec"), key("containers"), item, key("env"), Part::Index(0), key("value")]);
        assert_eq!(parts("metadata.labels.[example.com/a]"), [key("metadata"), key("labels"), key("example.com/a")]);
        assert_eq!(parts("a\\.b.*"), [key("a.b"), Part::Every]);
    }
}
