//! `configMapGenerator` and `secretGenerator`.

use super::files::Found;
use super::format::{entry, field, help, is_on, items, refused, text};
use super::object::{Maker, Object};
use crate::compose::value::{Entry, Node, Text, Value};
use crate::model::Problem;
use crate::source::{Span, to_u32};

/// What a generator makes.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    ConfigMap,
    Secret,
}

/// Looks up a file that a generator names, and says what is wrong if there is none.
pub(super) type Lookup<'l, 's> = &'l mut dyn FnMut(&Node<'s>, &str) -> Option<Found<'s>>;

/// Reads a script that was not read with the other files.
pub(super) type Script<'l> = &'l dyn Fn(&str) -> Option<String>;

/// Makes the object that an item of a generator describes.
pub(super) fn make<'s>(
    kind: Kind,
    item: &Node<'s>,
    global: Option<&Node<'s>>,
    lookup: Lookup<'_, 's>,
    script: Script<'_>,
    problems: &mut Vec<Problem>,
) -> Option<Object<'s>> {
    let Some(name) = entry(item, "name").filter(|name| name.value.as_str().is_some_and(|name| !name.is_empty())) else {
        problems.push(help(refused(item.place, "this generator has no name"), "write `name: config`, say"));
        return None;
    };
    let place = item.place;
    let mut metadata = Node::empty_map(place);
    metadata.set("name".into(), name.key_place, name.value.clone());
    if let Some(namespace) = entry(item, "namespace") {
        metadata.set("namespace".into(), namespace.key_place, namespace.value.clone());
    }
    let local = field(item, "options");
    for marks in ["labels", "annotations"] {
        let mut all = Node::empty_map(place);
        // Those of the generator itself come over those of all generators.
        for options in [global, local].into_iter().flatten() {
            for pair in field(options, marks).map_or(&[][..], Node::entries) {
                all.set(pair.key.clone(), pair.key_place, pair.value.clone());
            }
        }
        if !all.entries().is_empty() {
            metadata.set(marks.into(), place, all);
        }
    }
    let is_set = |name: &str| [global, local].into_iter().flatten().any(|options| is_on(options, name));

    let mut root = Node::empty_map(place);
    root.set("apiVersion".into(), place, Node::text("v1", place));
    root.set("kind".into(), place, Node::text(if kind == Kind::Secret { "Secret" } else { "ConfigMap" }, place));
    root.set("metadata".into(), place, metadata);
    if kind == Kind::Secret {
        let written = entry(item, "type").filter(|entry| entry.value.as_str().is_some_and(|text| !text.is_empty()));
        let value = written.map_or_else(|| Node::text("Opaque", place), |entry| entry.value.clone());
        root.set("type".into(), written.map_or(place, |entry| entry.key_place), value);
    }
    if is_set("immutable") {
        root.set("immutable".into(), place, Node { value: Value::Plain("true".into()), place });
    }
    for (key, value) in data(item, lookup, script, problems) {
        let field = if matches!(value, Data::Binary(_)) && kind == Kind::ConfigMap { "binaryData" } else { "data" };
        if root.get(field).is_none() {
            root.set(field.into(), place, Node::empty_map(place));
        }
        let value = match (value, kind) {
            (Data::Text(value), Kind::Secret) => {
                Node::text(base64(value.as_str().unwrap_or("").as_bytes()), value.place)
            }
            (Data::Text(value) | Data::Binary(value), _) => value,
        };
        if let Some(values) = root.get_mut(field) {
            values.set(key, value.place, value);
        }
    }
    let mut object = Object::new(root);
    object.maker = Some(Maker::Generator);
    object.is_hashed = !is_set("disableNameSuffixHash");
    Some(object)
}

/// The keys and values of a file of variables, each with the offset at which its line ends.
fn variables(content: &str) -> impl Iterator<Item = (&str, &str, u32)> {
    let mut at = 0;
    content.split_inclusive('\n').filter_map(move |line| {
        let start = at;
        at += line.len();
        let line = line.trim_end_matches(['\n', '\r']);
        let shown = if start == 0 { line.strip_prefix('\u{feff}').unwrap_or(line) } else { line }.trim_start();
        let (key, value) = shown.split_once('=').unwrap_or((shown, ""));
        (!shown.is_empty() && !shown.starts_with('#')).then(|| (key, value, to_u32(start + line.len())))
    })
}

enum Data<'s> {
    Text(Node<'s>),
    /// Already in base64.
    Binary(Node<'s>),
}

/// The keys and values that a generator takes from files and from its own text.
fn data<'s>(
    item: &Node<'s>,
    lookup: Lookup<'_, 's>,
    script: Script<'_>,
    problems: &mut Vec<Problem>,
) -> Vec<(Text<'s>, Data<'s>)> {
    let mut found: Vec<(Text<'s>, Data<'s>, Span)> = Vec::new();
    for entry in items(item, "envs").iter().chain(field(item, "env")) {
        let Some(path) = entry.as_str() else { continue };
        match lookup(entry, path) {
            Some(Found::Text(source, content)) => {
                for (key, value, end) in variables(content) {
                    let place = Span::new(source, end - to_u32(value.len()), end);
                    found.push((key.into(), Data::Text(Node::text(value, place)), entry.place));
                }
            }
            Some(Found::Unread) => {
                for (key, value, _) in variables(&script(path).unwrap_or_default()) {
                    found.push((
                        key.to_owned().into(),
                        Data::Text(Node::text(value.to_owned(), entry.place)),
                        entry.place,
                    ));
                }
            }
            _ => {}
        }
    }
    for literal in items(item, "literals") {
        let Some((key, value)) = literal.as_text().and_then(split_literal) else {
            let problem = refused(literal.place, "a literal is a key and a value");
            problems.push(help(problem, "write `KEY=value`"));
            continue;
        };
        found.push((key, Data::Text(Node::text(value, literal.place)), literal.place));
    }
    for entry in items(item, "files") {
        let Some(text) = entry.as_text() else { continue };
        let (key, path) = match text.split_once('=') {
            None => (text.rsplit('/').next().unwrap_or(text), &**text),
            Some((key, path)) if !key.is_empty() && !path.is_empty() && !path.contains('=') => (key, path),
            Some(_) => {
                problems.push(help(refused(entry.place, "this names no file"), "write a path, or `key=path`"));
                continue;
            }
        };
        let key = Text::from(key.to_owned());
        match lookup(entry, path) {
            Some(Found::Text(source, content)) => {
                let place = Span::new(source, 0, to_u32(content.len()));
                found.push((key, Data::Text(Node::text(content, place)), entry.place));
            }
            Some(Found::Bytes(source, bytes)) => {
                let place = Span::new(source, 0, to_u32(bytes.len()));
                found.push((key, Data::Binary(Node::text(base64(bytes), place)), entry.place));
            }
            // Of what is not read with the other files, only scripts and settings say something about a shutdown.
            Some(Found::Unread) => {
                let text = script(path).unwrap_or_default();
                found.push((key, Data::Text(Node::text(text, entry.place)), entry.place));
            }
            _ => {}
        }
    }
    let mut seen: Vec<(Text<'s>, Span)> = Vec::new();
    found.retain(|(key, _, place)| {
        if let Some((_, first)) = seen.iter().find(|(known, _)| known == key) {
            let problem = refused(*place, format!("this generator has the key `{key}` twice"));
            problems.push(Problem { related: Some((*first, "it is here already".to_owned())), ..problem });
            return false;
        }

        seen.push((key.clone(), *place));
        true
    });
    found.into_iter().map(|(key, value, _)| (key, value)).collect()
}

/// `KEY=value`, with quotes around the value taken off.
fn split_literal<'s>(text: &Text<'s>) -> Option<(Text<'s>, Text<'s>)> {
    let at = text.find('=').filter(|at| *at > 0)?;
    let value = text.get(at + 1..)?;
    let is_quoted = |quote: char| value.len() > 1 && value.starts_with(quote) && value.ends_with(quote);
    let quotes = usize::from(is_quoted('"') || is_quoted('\''));
    let range = at + 1 + quotes..text.len() - quotes;
    Some(match text {
        Text::Written(text) => (text.get(..at)?.into(), text.get(range)?.into()),
        Text::Made(text) => (text.get(..at)?.to_owned().into(), text.get(range)?.to_owned().into()),
    })
}

/// Whether an item of a generator changes an object that is there.
pub(super) fn is_for_another(item: &Node<'_>) -> bool {
    matches!(text(item, "behavior"), Some("merge" | "replace"))
}

/// Puts a generated object among the others, as its `behavior` says.
///
/// With `is_open`, the object to merge with may be there and not be known.
pub(super) fn absorb<'s>(
    objects: &mut Vec<Object<'s>>,
    mut new: Object<'s>,
    item: &Node<'s>,
    is_open: bool,
) -> Result<(), Problem> {
    let behavior = text(item, "behavior").unwrap_or("create");
    let is_for_another = is_for_another(item);
    let is_it = |object: &Object<'s>| {
        object.api_version() == "v1" && object.is_known_as(new.kind(), new.effective_namespace(), new.name())
    };
    let mut known = (0..).zip(objects.iter()).filter(|(_, object)| is_it(object)).map(|(index, _)| index);
    let (first, second) = (known.next(), known.next());
    let place = field(item, "behavior").map_or(item.place, |behavior| behavior.place);
    if second.is_some() {
        return Err(refused(place, format!("several objects are called {}", new.title())));
    }
    let Some(old) = first.and_then(|index: usize| objects.get_mut(index)) else {
        let alike = |object: &&Object<'_>| {
            object.api_version() == "v1" && object.kind() == new.kind() && object.is_or_was(new.name())
        };
        if is_for_another && !is_open {
            let problem = refused(place, format!("there is no {} to {behavior}", new.title()));
            if let Some(other) = objects.iter().find(alike) {
                let step = format!("write `namespace: {}` in this item", other.namespace_as(new.name()));
                let related = Some((other.place(), "it is in another namespace".to_owned()));
                return Err(help(Problem { related, ..problem }, step));
            }
            (new.is_partial, new.missed_at) = (true, Some(place));
            objects.push(new);
            return Err(help(
                problem,
                "write the name that it has in a base, whose `resources` have to name its file; or remove `behavior`, if it is meant to be a new one",
            ));
        }
        // It adds to what is not known, and is no object beside one of its name.
        if !is_for_another || !objects.iter().any(|object| alike(&object)) {
            new.is_partial |= behavior == "merge";
            objects.push(new);
        }
        return Ok(());
    };
    if !is_for_another {
        let problem = refused(new.place(), format!("there is a {} already", new.title()));
        let problem = Problem { related: Some((old.place(), "it is this one".to_owned())), ..problem };
        return Err(help(problem, "write `behavior: merge` to add to it, or choose another name"));
    }
    let lay_over = |new: &mut Node<'s>, old: Option<&Node<'s>>, key: &str| {
        let Some(mut both) = old.and_then(|old| old.get(key)).cloned() else { return };
        for Entry { key, key_place, value } in new.get(key).map_or(&[][..], Node::entries) {
            both.set(key.clone(), *key_place, value.clone());
        }
        new.set(Text::from(key.to_owned()), both.place, both);
    };
    let metadata = old.root.get("metadata").cloned();
    if let Some(own) = new.metadata_mut() {
        lay_over(own, metadata.as_ref(), "labels");
        lay_over(own, metadata.as_ref(), "annotations");
        own.remove("namespace");
        for key in ["name", "namespace"] {
            if let Some(entry) = metadata.as_ref().and_then(|metadata| metadata.entry(key)) {
                own.set(entry.key.clone(), entry.key_place, entry.value.clone());
            }
        }
    }
    if behavior == "merge" {
        encode_texts(&mut old.root);
        new.is_partial |= old.is_partial;
        lay_over(&mut new.root, Some(&old.root), "data");
        lay_over(&mut new.root, Some(&old.root), "binaryData");
    }
    new.is_hashed &= old.is_hashed;
    new.missed_at = old.missed_at;
    new.variables.clone_from(&old.variables);
    new.inherit(old);
    *old = new;
    Ok(())
}

/// Puts the texts of a written Secret among its data, where those of a generator are.
fn encode_texts(secret: &mut Node<'_>) {
    let Some(texts) = secret.remove("stringData") else { return };
    if secret.get("data").is_none_or(Node::is_null) {
        secret.set("data".into(), texts.key_place, Node::empty_map(texts.value.place));
    }
    for Entry { key, key_place, value } in texts.value.entries() {
        let text = base64(value.scalar().map_or("", |text| text).as_bytes());
        if let Some(data) = secret.get_mut("data") {
            data.set(key.clone(), *key_place, Node::text(text, value.place));
        }
    }
}

/// Long values are broken into lines, as the real tool does it.
fn base64(bytes: &[u8]) -> String {
    const LINE: usize = 70;
    let text = encode(bytes);
    if text.len() <= LINE {
        return text;
    }
    let mut lines = String::with_capacity(text.len() + text.len() / LINE + 1);
    for line in text.as_bytes().chunks(LINE) {
        lines.push_str(str::from_utf8(line).unwrap_or(""));
        lines.push('\n');
    }
    lines
}

fn encode(bytes: &[u8]) -> String {
    const SYMBOLS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let mut text = String::with_capacity(bytes.len().div_ceil(3) * 4);
    for group in bytes.chunks(3) {
        let octet = |at: usize| u32::from(group.get(at).copied().unwrap_or(0));
        let bits = octet(0) << 16 | octet(1) << 8 | octet(2);
        for at in 0..4 {
            let symbol = SYMBOLS.get((bits >> (18 - 6 * at) & 63) as usize).copied().unwrap_or(b'=');
            text.push(if at > group.len() { '=' } else { char::from(symbol) });
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::encode;

    #[test]
    fn base64_is_padded() {
        let all: Vec<String> = ["", "f", "fo", "foo", "foob"].map(|text| encode(text.as_bytes())).into();
        assert_eq!(all, ["", "Zg==", "Zm8=", "Zm9v", "Zm9vYg=="]);
    }
}
