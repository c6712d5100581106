//! Built values as YAML, with the place that decided each piece of it.

use std::borrow::Cow;

use super::Places;
use super::value::{Entry, Node, Text, Value};
use crate::source::{Span, to_u32};
use crate::yaml;

/// How values are written.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Look {
    /// As they stand in their files, where that is possible: words in them keep their places.
    Written,
    /// Keys sorted, and quotes only where they are needed, as Kubernetes' tools print.
    Canonical,
}

/// The longest text that is made. Aliases can make a short file stand for a very long one.
const LONGEST: usize = 256 * 1024 * 1024;

/// Writes values as documents of one text.
pub struct Printer<'t> {
    look: Look,
    text: String,
    places: Places,
    /// The text of a source.
    text_of: &'t dyn Fn(Span) -> Option<&'t str>,
    /// What to write behind a value.
    comment: Option<&'t dyn Fn(Span) -> String>,
}

impl<'t> Printer<'t> {
    /// Begins a text. The function says what stands at a place.
    pub fn new(look: Look, text_of: &'t dyn Fn(Span) -> Option<&'t str>) -> Self {
        Self { look, text: String::new(), places: Places::default(), text_of, comment: None }
    }

    /// Writes a comment behind each value, which a function makes of the value's place.
    #[must_use]
    pub fn with_comments(self, comment: &'t dyn Fn(Span) -> String) -> Self {
        Self { comment: Some(comment), ..self }
    }

    /// Adds a document; `false` when there would be too much text.
    pub fn add(&mut self, root: &Node<'_>) -> bool {
        let before = self.text.len();
        if before > 0 {
            self.text.push_str("---\n");
        }
        self.block(root, 0);
        if self.text.len() > LONGEST {
            return false;
        }
        self.text.push('\n');
        true
    }

    /// The text, and the places of its pieces.
    pub fn finish(self) -> (String, Places) {
        (self.text, self.places)
    }

    fn push(&mut self, start: usize, place: Span, verbatim: bool) {
        self.places.push(to_u32(start)..to_u32(self.text.len()), place, verbatim);
    }

    /// Writes a value from here on; lines that follow are indented.
    fn block(&mut self, node: &Node<'_>, indent: usize) {
        if self.text.len() > LONGEST {
            return;
        }
        let start = self.text.len();
        let verbatim = match &node.value {
            Value::Map(entries) if entries.is_empty() => self.word("{}"),
            Value::List(items) if items.is_empty() => self.word("[]"),
            Value::Map(entries) => {
                self.entries(entries, indent);
                false
            }
            Value::List(items) => {
                for (index, item) in items.iter().enumerate() {
                    if index > 0 {
                        self.line(indent);
                    }
                    self.text.push_str("- ");
                    self.block(item, indent + 2);
                }
                false
            }
            Value::Null => self.word("null"),
            Value::Plain(text) => self.plain(text, node.place),
            Value::Text(text) => self.string(text, node.place, indent),
        };
        self.push(start, node.place, verbatim);
        let is_one_line = || match &node.value {
            Value::Map(entries) => entries.is_empty(),
            Value::List(items) => items.is_empty(),
            _ => self.text.get(start..).is_some_and(|text| !text.contains('\n')),
        };
        if self.comment.is_some() && is_one_line() {
            self.say_place(node.place);
        }
    }

    fn say_place(&mut self, place: Span) {
        if let Some(comment) = self.comment {
            self.text.push_str(" # ");
            self.text.push_str(&comment(place));
        }
    }

    fn entries(&mut self, entries: &[Entry<'_>], indent: usize) {
        let mut entries = Cow::Borrowed(entries);
        if self.look == Look::Canonical {
            entries.to_mut().sort_by(|a, b| natural(&a.key, &b.key));
        }
        for (index, entry) in entries.iter().enumerate() {
            if index > 0 {
                self.line(indent);
            }
            let start = self.text.len();
            let verbatim = self.short(&entry.key, entry.key_place);
            self.push(start, entry.key_place, verbatim);
            self.text.push(':');
            match &entry.value.value {
                Value::Map(entries) if !entries.is_empty() => {
                    self.line(indent + 2);
                    self.block(&entry.value, indent + 2);
                }
                // Lists stand below their key, as Kubernetes' tools print them.
                Value::List(items) if !items.is_empty() => {
                    self.line(indent);
                    self.block(&entry.value, indent);
                }
                _ => {
                    self.text.push(' ');
                    self.block(&entry.value, indent + 2);
                }
            }
        }
    }

    fn line(&mut self, indent: usize) {
        const BLANKS: &str = "\n                                ";
        match BLANKS.get(..=indent) {
            Some(line) => self.text.push_str(line),
            None => self.text.extend(std::iter::once('\n').chain(std::iter::repeat_n(' ', indent))),
        }
    }

    fn word(&mut self, word: &str) -> bool {
        self.text.push_str(word);
        false
    }

    /// A number or truth value.
    fn plain(&mut self, text: &Text<'_>, place: Span) -> bool {
        let is_usual = || !text.starts_with('0') && text.bytes().all(|byte| byte.is_ascii_digit()) || &**text == "true";
        if self.look == Look::Canonical && !is_usual() {
            let value = yaml::canonical(text);
            if value != **text {
                self.text.push_str(&value);
                return false;
            }
        }
        self.text.push_str(text);
        is_at(text, place)
    }

    /// A string; long ones may take several lines.
    fn string(&mut self, text: &Text<'_>, place: Span, indent: usize) -> bool {
        if memchr::memchr(b'\n', text.as_bytes()).is_some() && can_be_block(text) {
            self.lines(text, place, indent);
            return false;
        }
        self.short(text, place)
    }

    /// A string in one line.
    fn short(&mut self, text: &Text<'_>, place: Span) -> bool {
        if self.look == Look::Written
            && matches!(text, Text::Written(_))
            && !is_at(text, place)
            && let Some(written) = (self.text_of)(place).filter(|written| is_quoted(written, text))
        {
            self.text.push_str(written);
            return true;
        }
        if is_word(text) && yaml::is_string(text) || can_be_plain(text) {
            self.text.push_str(text);
            return is_at(text, place);
        }
        let quoted = if text.contains(|c: char| c.is_control() || c == '\u{feff}') || self.look == Look::Written {
            serde_json::Value::from(&**text).to_string()
        } else if yaml::is_string(text) {
            format!("'{}'", text.replace('\'', "''"))
        } else {
            serde_json::Value::from(&**text).to_string()
        };
        self.text.push_str(&quoted);
        false
    }

    /// Several lines behind a `|`, each with a place of its own where the file has it in the same way.
    fn lines(&mut self, text: &Text<'_>, place: Span, indent: usize) {
        let ends = text.len() - text.trim_end_matches('\n').len();
        self.text.push_str(match ends {
            0 => "|-",
            1 => "|",
            _ => "|+",
        });
        self.say_place(place);
        let body = text.strip_suffix('\n').unwrap_or(text);
        let written = (self.text_of)(place).unwrap_or("");
        let mut behind = written.find('\n').map_or(written.len(), |at| at + 1);
        for line in body.split('\n') {
            self.text.push('\n');
            let source = written.get(behind..).and_then(|rest| rest.split_inclusive('\n').next()).unwrap_or("");
            if !line.is_empty() {
                self.text.extend(std::iter::repeat_n(' ', indent));
                let start = self.text.len();
                self.text.push_str(line);
                let shown = source.trim_end_matches(['\n', '\r']);
                if let Some(inner) = shown.strip_suffix(line).filter(|rest| rest.trim_start().is_empty()) {
                    let from = place.start + to_u32(behind + inner.len());
                    self.push(start, Span::new(place.source, from, from + to_u32(line.len())), true);
                }
            }
            behind += source.len();
        }
    }
}

/// Writes values as one List in JSON. With a function for places, it says for each value by its path where it was decided.
pub fn to_json<'n, 's: 'n>(roots: impl Iterator<Item = &'n Node<'s>>, line: Option<&dyn Fn(Span) -> String>) -> String {
    let mut places = serde_json::Map::new();
    let mut items = Vec::new();
    for (index, root) in roots.enumerate() {
        items.push(json(root));
        if let Some(line) = line {
            note_places(root, &format!("/items/{index}"), line, &mut places);
        }
    }
    let mut list = serde_json::json!({"apiVersion": "v1", "kind": "List", "items": items});
    if let (Some(_), Some(list)) = (line, list.as_object_mut()) {
        list.insert("places".to_owned(), places.into());
    }
    let mut text = serde_json::to_string_pretty(&list).unwrap_or_default();
    text.push('\n');
    text
}

pub(super) fn json(node: &Node<'_>) -> serde_json::Value {
    match &node.value {
        Value::Null => serde_json::Value::Null,
        Value::Plain(text) => {
            let text = yaml::canonical(text);
            serde_json::from_str(&text).unwrap_or(serde_json::Value::String(text))
        }
        Value::Text(text) => serde_json::Value::from(&**text),
        Value::List(items) => items.iter().map(json).collect(),
        Value::Map(entries) => entries.iter().map(|entry| (entry.key.to_string(), json(&entry.value))).collect(),
    }
}

/// The places of single values, by JSON pointers.
fn note_places(
    node: &Node<'_>,
    path: &str,
    line: &dyn Fn(Span) -> String,
    places: &mut serde_json::Map<String, serde_json::Value>,
) {
    match &node.value {
        Value::List(items) if !items.is_empty() => {
            for (index, item) in items.iter().enumerate() {
                note_places(item, &format!("{path}/{index}"), line, places);
            }
        }
        Value::Map(entries) if !entries.is_empty() => {
            for entry in entries.iter() {
                let key = entry.key.replace('~', "~0").replace('/', "~1");
                note_places(&entry.value, &format!("{path}/{key}"), line, places);
            }
        }
        _ => {
            places.insert(path.to_owned(), line(node.place).into());
        }
    }
}

/// Whether a text is what stands at its place, and not a part of it or something made from it.
fn is_at(text: &Text<'_>, place: Span) -> bool {
    matches!(text, Text::Written(text) if text.len() == (place.end - place.start) as usize)
}

/// Whether a place holds a text in quotes, without any escape.
fn is_quoted(written: &str, text: &str) -> bool {
    let inner = written.get(1..written.len().saturating_sub(1));
    written.len() == text.len() + 2 && inner == Some(text) && written.starts_with(['"', '\'']) && !text.contains('\n')
}

/// Whether a text is a name as nearly all keys and most values are, which is told much sooner than all else.
fn is_word(text: &str) -> bool {
    let is_inside = |byte: u8| byte.is_ascii_alphanumeric() | matches!(byte, b'-' | b'.' | b'/' | b'_');
    text.as_bytes().first().is_some_and(u8::is_ascii_alphabetic) && text.bytes().all(is_inside)
}

/// Whether a string can stand without quotes and is still one.
fn can_be_plain(text: &str) -> bool {
    let is_safe = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./+()$=;<>,~^".contains(&byte);
    let begins = text.starts_with(|c: char| c.is_alphanumeric() || "_./$(+<=;^~-".contains(c));
    let first_words = !text.starts_with("- ") && text != "-" && !text.starts_with("---") && !text.starts_with("...");
    let can_be_said = || {
        !text.ends_with([' ', ':'])
            && !text.contains(": ")
            && !text.contains(" #")
            && text
                .chars()
                .all(|c| c.is_ascii() && is_safe(c as u8) || " :@%&*!|'\"[]{}?`\\#".contains(c) || c.is_alphanumeric())
    };
    begins
        && first_words
        && text != "="
        && text != "<<"
        && (text.bytes().all(is_safe) || can_be_said())
        && yaml::is_string(text)
        && yaml::timestamp(text).is_none()
        && !is_sexagesimal(text)
}

/// Whether older readers take a text for a number to the base of 60, as `17:00`.
fn is_sexagesimal(text: &str) -> bool {
    let digits = text.trim_start_matches(['+', '-']);
    digits.contains(':')
        && digits.starts_with(|c: char| c.is_ascii_digit())
        && digits.bytes().all(|byte| byte.is_ascii_digit() || b":._".contains(&byte))
}

/// Whether a string can stand behind a `|`.
fn can_be_block(text: &str) -> bool {
    !text.starts_with([' ', '\n', '\t'])
        && !text.contains(|c: char| c.is_control() && c != '\n' && c != '\t' || c == '\u{feff}' || c == '\u{85}')
        && !text.contains(['\u{2028}', '\u{2029}'])
        && text.trim_end_matches('\n').lines().all(|line| !line.ends_with([' ', '\t']) || !line.trim().is_empty())
}

/// The order in which Go's YAML printer puts keys: numbers in them count as such.
fn natural(a: &str, b: &str) -> std::cmp::Ordering {
    use std::cmp::Ordering::{Equal, Greater, Less};
    let (mut left, mut right) = (a.char_indices().peekable(), b.char_indices().peekable());
    loop {
        match (left.peek().copied(), right.peek().copied()) {
            (None, None) => return Equal,
            (None, _) => return Less,
            (_, None) => return Greater,
            (Some((at, first)), Some((behind, second))) if first.is_ascii_digit() && second.is_ascii_digit() => {
                let digits = |text: &str, from: usize| {
                    let rest = text.get(from..).unwrap_or("");
                    rest.len() - rest.trim_start_matches(|c: char| c.is_ascii_digit()).len()
                };
                let (wide, narrow) = (digits(a, at), digits(b, behind));
                let number = |text: &str, from: usize, length: usize| {
                    text.get(from..from + length).unwrap_or("").trim_start_matches('0').to_owned()
                };
                let (one, other) = (number(a, at, wide), number(b, behind, narrow));
                match one.len().cmp(&other.len()).then_with(|| one.cmp(&other)) {
                    Equal => {}
                    unequal => return unequal,
                }
                left.by_ref().take(wide).for_each(drop);
                right.by_ref().take(narrow).for_each(drop);
            }
            (Some((_, first)), Some((_, second))) if first != second => {
                // Letters come behind all other signs.
                return match (first.is_alphabetic(), second.is_alphabetic()) {
                    (true, false) => Greater,
                    (false, true) => Less,
                    _ => first.cmp(&second),
                };
            }
            _ => {
                left.next();
                right.next();
            }
        }
    }
}
