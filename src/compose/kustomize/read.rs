//! From the text of a file, or of a patch within one, to values with places.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use foldhash::HashMap;

use crate::compose::value::{Entry, Node, Text, Value};
use crate::source::{SourceId, Span, to_u32};
use crate::yaml::{self, Margin, Style, SyntaxError};

/// How deep values may nest. Kubernetes' own types do not come near it, and what works on values may recurse.
const DEEPEST: usize = 200;

/// A text that is read, and where it stands.
#[derive(Copy, Clone, Debug)]
pub(super) struct Input<'s> {
    /// The file.
    pub(super) source: SourceId,
    /// All of its text.
    pub(super) text: &'s str,
}

impl Input<'_> {
    /// The whole file.
    pub(super) fn place(self) -> Span {
        Span::new(self.source, 0, to_u32(self.text.len()))
    }
}

/// What a text holds, and what of it could not be read.
#[derive(Clone, Debug, Default)]
pub(super) struct Documents<'s> {
    /// The documents that are not empty.
    pub(super) values: Vec<Node<'s>>,
    /// Keys that a mapping has twice: the first and the second one.
    pub(super) duplicates: Vec<yaml::Duplicate>,
    /// The first mistake of each document that has one.
    pub(super) errors: Vec<SyntaxError>,
    /// Documents of which only the head was read.
    pub(super) heads: Vec<Head<'s>>,
}

/// The version, kind and metadata of an object, and where all of it is.
#[derive(Clone, Debug)]
pub(super) struct Head<'s> {
    pub(super) root: Node<'s>,
    pub(super) rest: Unread<'s>,
}

/// A document that may be read later.
#[derive(Clone, Debug)]
pub(super) struct Unread<'s> {
    input: Input<'s>,
    range: Range<u32>,
}

impl<'s> Unread<'s> {
    /// All of the document.
    pub(super) fn read(&self) -> Option<Node<'s>> {
        let mut found = Documents::default();
        read_one(self.input, self.input.text, self.range.clone(), Rules::Resource, &Carrier::Same, &mut found);
        found.values.into_iter().next()
    }
}

/// Reads the documents of a file, but takes over only the heads of definitions of custom kinds: they are most of what there is,
/// and hardly anything asks for more. Mistakes behind the head of a long one, which a program has written, stay unseen.
pub(super) fn documents_but_definitions(input: Input<'_>) -> Documents<'_> {
    let mut found = Documents::default();
    let margin = (input.text.len() >= Margin::LONG).then(|| Margin::new(input.text));
    for range in margin.as_ref().map_or_else(|| yaml::documents(input.text), Margin::documents) {
        let margin = margin.as_ref().filter(|_| range.len() >= Margin::LONG);
        if let Some(root) = margin.and_then(|margin| skimmed_definition(input, margin, &range)) {
            found.heads.push(Head { root, rest: Unread { input, range } });
            continue;
        }
        let parsed = yaml::parse(input.source, input.text, range.clone());
        if let ([tree], None) = (&parsed.trees[..], &parsed.error)
            && let Some(root) = definition(input, tree)
        {
            found.duplicates.extend_from_slice(tree.duplicates());
            found.heads.push(Head { root, rest: Unread { input, range } });
            continue;
        }
        take_over(input, &parsed, Rules::Resource, &Carrier::Same, &mut found);
        found.errors.extend(parsed.error);
    }
    found
}

/// The kind of a definition of a custom kind.
const DEFINITION: &str = "CustomResourceDefinition";

/// The fields that tell an object from others.
pub(super) const HEAD: [&str; 3] = ["apiVersion", "kind", "metadata"];

/// The head of a definition of a custom kind; `None` if it is something else, or has no name.
fn definition<'s>(input: Input<'s>, tree: &yaml::Tree<'_>) -> Option<Node<'s>> {
    let kind = tree.root().get("kind")?.value.value();
    if kind != yaml::Value::Str(DEFINITION) {
        return None;
    }
    let mut reader = Reader {
        input,
        rules: Rules::Resource,
        carrier: &Carrier::Same,
        first: BTreeMap::new(),
        shared: HashMap::default(),
    };
    let head = tree.root().entries().filter(|entry| HEAD.contains(&entry.key));
    let head: Vec<Entry<'_>> = head.map(|entry| reader.entry(&entry, 1).ok()).collect::<Option<_>>()?;
    let root = Node { value: Value::Map(head.into()), place: tree.root().text_span() };
    root.at(&["metadata", "name"])?.scalar()?;
    Some(root)
}

/// The same by the first column alone, if that leaves no doubt.
fn skimmed_definition<'s>(input: Input<'s>, margin: &Margin<'s>, range: &Range<u32>) -> Option<Node<'s>> {
    margin.top_level_values(range.clone(), ["apiVersion", "kind"]).filter(|[_, kind]| *kind == DEFINITION)?;
    let mut root = Node::empty_map(Span::new(input.source, range.start, range.end));
    for key in HEAD {
        let mut found = Documents::default();
        read_one(input, input.text, margin.entry(range.clone(), key)?, Rules::Resource, &Carrier::Same, &mut found);
        let is_clean = found.errors.is_empty() && found.duplicates.is_empty();
        let entry = found.values.first().and_then(|value| value.entry(key)).filter(|_| is_clean)?;
        root.set(entry.key.clone(), entry.key_place, entry.value.clone());
    }
    // Without a name, there is something to say about it.
    root.at(&["metadata", "name"])?.scalar()?;
    Some(root)
}

/// Reads the documents of a file.
pub(super) fn documents(input: Input<'_>, rules: Rules) -> Documents<'_> {
    read(input, input.text, rules, &Carrier::Same)
}

/// Whether an entry that may be a path is the document itself.
pub(super) fn is_inline(entry: &str) -> bool {
    entry.contains('\n') || entry.contains(": ") || entry.starts_with("{\"")
}

/// Reads the documents of a text that is itself a value in a file: a patch in a kustomization.
pub(super) fn inner<'s>(input: Input<'s>, value: &Node<'s>, rules: Rules) -> Documents<'s> {
    let Some(text) = value.as_text() else { return Documents::default() };
    read(input, text, rules, &Carrier::of(input, value.place, text))
}

/// How words without quotes are taken.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Rules {
    /// As in resources and patches: `yes` and `off` are strings.
    Resource,
    /// As in a kustomization: they are truth values.
    Settings,
}

fn read<'s>(input: Input<'s>, text: &str, rules: Rules, carrier: &Carrier) -> Documents<'s> {
    let mut found = Documents::default();
    for range in yaml::documents(text) {
        read_one(input, text, range, rules, carrier, &mut found);
    }
    found
}

fn read_one<'s>(
    input: Input<'s>,
    text: &str,
    range: Range<u32>,
    rules: Rules,
    carrier: &Carrier,
    found: &mut Documents<'s>,
) {
    let parsed = yaml::parse(input.source, text, range);
    take_over(input, &parsed, rules, carrier, found);
    found.errors.extend(parsed.error.map(|mut error| {
        error.span = carrier.place(error.span);
        error
    }));
}

/// Takes over what could be read.
fn take_over<'s>(
    input: Input<'s>,
    parsed: &yaml::Parsed<'_>,
    rules: Rules,
    carrier: &Carrier,
    found: &mut Documents<'s>,
) {
    for tree in &parsed.trees {
        // Of two values of a key, a patch of an object has its first one merged. A list of operations has the last.
        let is_object = rules == Rules::Resource && tree.root().value() == yaml::Value::Mapping;
        let mut first = if is_object { tree.first_values() } else { BTreeMap::new() };
        // An object's own annotation may be there twice, and has the last.
        let annotations = || tree.root().at(&["metadata", "annotations"]).filter(|_| is_object);
        let is_annotation = |key: Span| annotations().is_some_and(|it| it.text_span().contains(key));
        first.retain(|key, _| !is_annotation(*key));
        let mut reader = Reader { input, rules, carrier, first, shared: HashMap::default() };
        // Kustomize takes an object's own annotations out and writes them anew, into the second ones if there are any.
        let (merged, others): (Vec<_>, Vec<_>) =
            tree.duplicates().iter().partition(|duplicate| is_object && tree.repeats_own_annotations(duplicate));
        match reader.node(tree.root(), 0) {
            Ok(mut value) => {
                for last in merged.iter().filter_map(|it| reader.node(tree.values_of(it)[1], 2).ok()) {
                    annotate(&mut value, &last);
                }
                found.values.extend(Some(value).filter(|value| !value.is_null()));
            }
            Err(place) => found.errors.push(too_deep(place)),
        }
        let refused = others.into_iter().filter(|it| !is_annotation(it.second));
        found.duplicates.extend(refused.cloned().map(|mut duplicate| {
            duplicate.first = carrier.place(duplicate.first);
            duplicate.second = carrier.place(duplicate.second);
            duplicate
        }));
    }
}

/// Gives an object those of some annotations that it lacks.
fn annotate<'s>(object: &mut Node<'s>, more: &Node<'s>) {
    let Some(own) = object.get_mut("metadata").and_then(|metadata| metadata.get_mut("annotations")) else { return };
    for Entry { key, key_place, value } in more.entries().iter().cloned() {
        if own.get(&key).is_none() {
            own.set(key, key_place, value);
        }
    }
}

fn too_deep(place: Span) -> SyntaxError {
    SyntaxError::new(place, format!("collections nest more than {DEEPEST} levels deep"))
}

/// Carries places in a text to those in the file that it stands in.
enum Carrier {
    /// It is the file's own text.
    Same,
    /// Each line of the text, by its offset, begins at another offset in the file.
    Lines(SourceId, Vec<(u32, u32)>),
    /// It reads differently there, so all of it has one place.
    Whole(Span),
}

impl Carrier {
    /// Finds the lines of a value's text in the file.
    fn of(input: Input<'_>, place: Span, text: &str) -> Self {
        let written = input.text.get(place.bytes()).unwrap_or("");
        if let Some(at) = written.find(text).filter(|_| !text.is_empty()) {
            return Self::Lines(input.source, vec![(0, place.start + to_u32(at))]);
        }
        // Of a block scalar each line is indented. Where one is not found as it reads, the text was folded.
        let mut lines = Vec::new();
        let (mut from, mut at) = (0, written.find('\n').map_or(written.len(), |end| end + 1));
        for line in text.split_inclusive('\n') {
            let rest = written.get(at..).unwrap_or("");
            let raw = rest.split_inclusive('\n').next().unwrap_or("");
            let content = line.trim_end_matches(['\n', '\r']);
            let Some(indent) = raw.trim_end_matches(['\n', '\r']).strip_suffix(content).map(str::len) else {
                return Self::Whole(place);
            };
            lines.push((from, place.start + to_u32(at + indent)));
            from += to_u32(line.len());
            at += raw.len();
        }
        Self::Lines(input.source, lines)
    }

    fn place(&self, place: Span) -> Span {
        match self {
            Self::Same => place,
            Self::Whole(whole) => *whole,
            Self::Lines(source, lines) => {
                let carry = |offset: u32| {
                    let line = lines.partition_point(|(from, _)| *from <= offset).saturating_sub(1);
                    lines.get(line).map_or(0, |(from, to)| to + (offset - from))
                };
                // The end belongs to the line of the last byte.
                let end = if place.end > place.start { carry(place.end - 1) + 1 } else { carry(place.end) };
                Span::new(*source, carry(place.start), end)
            }
        }
    }
}

struct Reader<'s, 'c> {
    input: Input<'s>,
    rules: Rules,
    carrier: &'c Carrier,
    /// The keys and values that count in place of others, by the places of these keys.
    first: BTreeMap<Span, (Span, yaml::Node<'c>)>,
    /// Values that aliases stand for, so that a document costs no more than its length.
    shared: HashMap<u32, Node<'s>>,
}

impl<'s> Reader<'s, '_> {
    /// Takes a value over; an error is the place that is too deep.
    fn node(&mut self, node: yaml::Node<'_>, depth: usize) -> Result<Node<'s>, Span> {
        if !node.is_aliased() {
            return self.written(node, depth);
        }
        let node = node.as_written();
        if let Some(known) = self.shared.get(&node.id()) {
            return Ok(known.clone());
        }
        let value = self.written(node, depth)?;
        self.shared.insert(node.id(), value.clone());
        Ok(value)
    }

    fn written(&mut self, node: yaml::Node<'_>, depth: usize) -> Result<Node<'s>, Span> {
        let place = self.carrier.place(node.text_span());
        if depth > DEEPEST {
            return Err(place);
        }
        let value = match node.value() {
            yaml::Value::Null => Value::Null,
            yaml::Value::Bool(_) if self.rules == Rules::Resource && !is_bool(node.text()) => {
                Value::Text(self.text(node.text(), place))
            }
            yaml::Value::Bool(_) | yaml::Value::Int(_) | yaml::Value::Float(_) => {
                Value::Plain(self.text(node.text(), place))
            }
            yaml::Value::Str(text) => match yaml::timestamp(text).filter(|_| self.is_plain_resource(node)) {
                Some(time) => Value::Text(Text::Made(time.into())),
                None => Value::Text(self.text(text, place)),
            },
            yaml::Value::Sequence => {
                let found = node.items();
                let mut items = Vec::with_capacity(found.len());
                for item in found {
                    items.push(self.node(item, depth + 1)?);
                }
                Value::List(Arc::new(items))
            }
            yaml::Value::Mapping => {
                let found = node.entries();
                let mut entries = Vec::with_capacity(found.len());
                for entry in found {
                    entries.push(self.entry(&entry, depth + 1)?);
                }
                Value::Map(Arc::new(entries))
            }
        };
        Ok(Node { value, place })
    }

    /// Whether words without quotes may be more than words.
    fn is_plain_resource(&self, node: yaml::Node<'_>) -> bool {
        self.rules == Rules::Resource && node.style() == Style::Plain
    }

    fn entry(&mut self, entry: &yaml::Entry<'_>, depth: usize) -> Result<Entry<'s>, Span> {
        let (key_span, value) = self.first.get(&entry.key_span).copied().unwrap_or((entry.key_span, entry.value));
        let key_place = self.carrier.place(key_span);
        // A key such as `on` is a truth value for some readers, and then reads `true`.
        let is_truth = matches!(entry.key, "true" | "false") && self.rules == Rules::Resource;
        let word = is_truth.then(|| self.slice(key_place)).filter(|word| !is_bool(word) && !yaml::is_string(word));
        let key = word.map_or_else(|| self.text(entry.key, key_place), Text::Written);
        Ok(Entry { key, key_place, value: self.node(value, depth)? })
    }

    /// A string, of the file's own text where it reads the same there.
    fn text(&self, text: &str, place: Span) -> Text<'s> {
        let written = self.slice(place);
        let inner = || written.get(1..written.len().saturating_sub(1)).unwrap_or("");
        match text {
            "" => Text::Written(""),
            // Most texts are the file's own, which their addresses tell without a look at them.
            _ if std::ptr::eq(written, text) || written == text => Text::Written(written),
            _ if inner() == text => Text::Written(inner()),
            _ => Text::Made(text.into()),
        }
    }

    fn slice(&self, place: Span) -> &'s str {
        self.input.text.get(place.bytes()).unwrap_or("")
    }
}

/// Whether a word is a truth value for every reader.
fn is_bool(word: &str) -> bool {
    matches!(word, "true" | "True" | "TRUE" | "false" | "False" | "FALSE")
}
