//! What may stand in `lameduck.yaml`: completed while it is written, and explained with the mouse over it.

use gen_lsp_types as lsp;
use serde_json::{Value, json};

use super::client::Client;
use crate::config::describe::{CHART, EVERYWHERE, EXEMPTION, Kind, OVERRIDE, Setting, TOP};
use crate::config::{FailOn, Thresholds, Version};
use crate::names;
use crate::rule::Rule;
use crate::rules::RULES;
use crate::source::{Role, Source, SourceId, Span, to_u32};

/// What can be written at a place.
enum Due {
    /// Keys of a mapping.
    Settings(Vec<&'static Setting>),
    /// Rules and groups, as keys of a mapping or as words.
    Rules {
        are_keys: bool,
    },
    Thresholds,
    /// One of some words.
    Words(Vec<String>),
    /// Nobody can say.
    Anything,
}

/// Where something is written.
struct Place {
    /// The keys that lead to it.
    keys: Vec<String>,
    /// Offset of the word that is being written.
    start: usize,
}

/// What can be written at an offset of a configuration.
pub(super) fn complete(text: &str, offset: usize, client: &Client<'_>) -> Value {
    let Some(place) = place(text, offset) else { return json!([]) };
    let source = Source::new("", text.as_bytes().to_vec(), Role::Focus);
    let range = client.encoding.range(&source, Span::new(SourceId(0), to_u32(place.start), to_u32(offset)));
    let item = |label: &str, about: String, new_text: String, kind: lsp::CompletionItemKind| {
        let is_snippet = client.snippets && new_text.contains('$');
        let new_text = if is_snippet { new_text } else { plain(&new_text) };
        json!({
            "label": label,
            "kind": kind,
            "documentation": about,
            "insertTextFormat": if is_snippet { 2 } else { 1 },
            "textEdit": { "range": range, "newText": new_text },
        })
    };
    let items: Vec<Value> = match due(&place.keys) {
        Due::Settings(settings) => settings
            .into_iter()
            .map(|setting| {
                let text = format!("{}:{}", setting.name, shape(setting.kind));
                item(setting.name, said(setting), text, lsp::CompletionItemKind::Property)
            })
            .collect(),
        Due::Rules { are_keys } => names()
            .map(|name| {
                let text = if are_keys { format!("{name}: ") } else { name.to_owned() };
                item(name, about_name(name), text, lsp::CompletionItemKind::EnumMember)
            })
            .collect(),
        Due::Thresholds => Thresholds::descriptions()
            .zip(Thresholds::default().entries())
            .map(|((name, about), (_, default))| {
                let about = format!("{about}. The default is {default} seconds.");
                item(name, about, format!("{name}: ${{0:{default}}}"), lsp::CompletionItemKind::Property)
            })
            .collect(),
        Due::Words(words) => {
            let is_quoted = text.get(..place.start).is_some_and(|before| before.ends_with('"'));
            let words = words.into_iter().map(|word| if is_quoted { word.replace('"', "") } else { word });
            words.map(|word| item(&word, String::new(), word.clone(), lsp::CompletionItemKind::Value)).collect()
        }
        Due::Anything => Vec::new(),
    };
    Value::Array(items)
}

/// What the word at an offset means.
pub(super) fn hover(text: &str, offset: usize, client: &Client<'_>) -> Option<lsp::Hover> {
    let is_part = |character: char| character.is_ascii_alphanumeric() || character == '-';
    let before = text.get(..offset)?;
    let start = before.rfind(|character| !is_part(character)).map_or(0, |at| at + 1);
    let rest = text.get(start..)?;
    let word = rest.get(..rest.find(|character| !is_part(character)).unwrap_or(rest.len()))?;
    let told = match due(&place(text, start)?.keys) {
        Due::Settings(settings) => said(settings.into_iter().find(|setting| setting.name == word)?),
        Due::Rules { .. } => about_name(word),
        Due::Thresholds => {
            Thresholds::descriptions().find(|(name, _)| *name == word).map(|(_, about)| format!("{about}."))?
        }
        Due::Words(_) | Due::Anything => return None,
    };
    let kind = if client.markdown { lsp::MarkupKind::Markdown } else { lsp::MarkupKind::PlainText };
    let contents = lsp::Contents::MarkupContent(lsp::MarkupContent { kind, value: told });
    (!word.is_empty()).then_some(lsp::Hover { contents, range: None })
}

fn names() -> impl Iterator<Item = &'static str> {
    let mut names: Vec<_> = names::rules_and_groups().collect();
    names.sort_unstable();
    names.dedup();
    names.into_iter()
}

fn said(setting: &Setting) -> String {
    format!("{}. It is {}.", setting.about, setting.kind.in_words())
}

/// What a rule, or the rules of a group, find.
fn about_name(name: &str) -> String {
    if let Some(rule) = RULES.iter().find(|rule| rule.id == name) {
        return format!("{} ({}): {}", rule.id, rule.severity.name(), rule.summary);
    }
    let of_group: Vec<&Rule> = RULES.iter().filter(|rule| rule.is_called(name)).collect();
    if of_group.is_empty() { String::new() } else { format!("{name}: {} rules", of_group.len()) }
}

/// What comes behind the colon of a key, with places to fill in.
fn shape(kind: Kind) -> &'static str {
    match kind {
        Kind::Rules => " [$0]",
        Kind::Globs | Kind::Paths => " [\"$0\"]",
        Kind::Charts => "\n  - path: $1\n    values: [$0]",
        Kind::Severities | Kind::Thresholds => "\n  $0",
        Kind::Exemptions => "\n  - rules: [$1]\n    reason: $0",
        Kind::Overrides => "\n  - paths: [\"$1\"]\n    $0",
        Kind::Flag | Kind::Version | Kind::FailOn | Kind::Glob | Kind::Path | Kind::Date | Kind::Text => " ",
    }
}

/// A snippet for editors that do not know what one is.
fn plain(snippet: &str) -> String {
    let mut plain = String::new();
    let mut rest = snippet;
    while let Some((before, behind)) = rest.split_once('$') {
        plain += before;
        rest = match behind.strip_prefix("{0:").and_then(|value| value.split_once('}')) {
            Some((value, behind)) => {
                plain += value;
                behind
            }
            None => behind.get(1..).unwrap_or(""),
        };
    }
    plain + rest
}

/// What can be written behind some keys.
fn due(keys: &[String]) -> Due {
    let mut settings: Vec<&'static Setting> = EVERYWHERE.iter().chain(TOP).collect();
    let mut keys = keys.iter();
    while let Some(key) = keys.next() {
        let Some(setting) = settings.iter().find(|setting| setting.name == key) else { return Due::Anything };
        let words = |words: &[&str]| Due::Words(words.iter().map(|word| (*word).to_owned()).collect());
        settings = match setting.kind {
            Kind::Exemptions => EXEMPTION.iter().collect(),
            Kind::Overrides => OVERRIDE.iter().chain(EVERYWHERE).collect(),
            Kind::Charts => CHART.iter().collect(),
            Kind::Rules => return Due::Rules { are_keys: false },
            Kind::Severities if keys.next().is_some() => return words(&["error", "warning", "info", "off"]),
            Kind::Severities => return Due::Rules { are_keys: true },
            Kind::Thresholds if keys.next().is_none() => return Due::Thresholds,
            Kind::FailOn => return words(&FailOn::NAMES),
            Kind::Flag => return words(&["true", "false"]),
            Kind::Version => return Due::Words(vec![format!("\"{}\"", Version::default())]),
            _ => return Due::Anything,
        };
    }
    Due::Settings(settings)
}

/// The place of an offset, by the lines above it and what is before it on its own; `None` in a comment. The text is being
/// written, so that it need not be YAML yet.
fn place(text: &str, offset: usize) -> Option<Place> {
    let before = text.get(..offset)?;
    let (above, line) = before.rsplit_once('\n').unwrap_or(("", before));
    let Line { mut column, mut dash, body } = Line::of(line);
    let inside = inside(body)?;
    let mut keys = Vec::new();
    for line in above.lines().rev().map(Line::of) {
        let name = line.body.split_once(':').map(|(name, _)| name.trim_matches(['"', '\'']));
        let Some(name) = name.filter(|name| !name.starts_with('#')) else { continue };
        // The items of a list may stand as far left as its key.
        if dash.map_or(line.column < column, |dash| line.column <= dash) {
            keys.push(name.to_owned());
            (column, dash) = (line.column, line.dash);
        }
    }
    keys.reverse();
    keys.extend(inside.keys);
    Some(Place { keys, start: offset - inside.word })
}

/// A line of a block.
struct Line<'t> {
    /// Where its first key or word begins.
    column: usize,
    /// Where the dash of an item is before that.
    dash: Option<usize>,
    body: &'t str,
}

impl<'t> Line<'t> {
    fn of(line: &'t str) -> Self {
        let body = line.trim_start_matches(' ');
        let column = line.len() - body.len();
        match body.strip_prefix('-').filter(|rest| rest.is_empty() || rest.starts_with(' ')) {
            Some(rest) => {
                let body = rest.trim_start_matches(' ');
                Self { column: line.len() - body.len(), dash: Some(column), body }
            }
            None => Self { column, dash: None, body },
        }
    }
}

/// What leads to the end of a line within it.
struct Inside {
    keys: Vec<String>,
    /// How many bytes the last word has.
    word: usize,
}

fn inside(body: &str) -> Option<Inside> {
    // The last key in each bracket that is open, and in the line itself.
    let mut keys: Vec<Option<String>> = vec![None];
    let mut word = String::new();
    let mut characters = body.chars().peekable();
    while let Some(character) = characters.next() {
        match character {
            '#' if word.is_empty() => return None,
            '{' | '[' => keys.push(None),
            '}' | ']' => {
                keys.pop();
            }
            ',' if keys.len() > 1 => {
                keys.pop();
                keys.push(None);
            }
            ':' if characters.peek().is_none_or(|next| *next == ' ') => {
                if let Some(last) = keys.last_mut() {
                    *last = Some(std::mem::take(&mut word));
                }
            }
            ' ' | '"' | '\'' => {}
            _ => {
                word.push(character);
                continue;
            }
        }
        word.clear();
    }
    Some(Inside { keys: keys.into_iter().flatten().collect(), word: word.len() })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The keys that lead to the bar in a text.
    fn keys(text: &str) -> String {
        let offset = text.find('|').unwrap();
        place(&text.replace('|', ""), offset).map_or("none".to_owned(), |place| place.keys.join("."))
    }

    #[test]
    fn keys_lead_to_a_place_in_any_style() {
        assert_eq!(keys("sel|"), "");
        assert_eq!(keys("select: [mis|"), "select");
        assert_eq!(keys("select: [missing-pdb, |]"), "select");
        assert_eq!(keys("fail-on: error\nselect:\n  - mis|"), "select");
        assert_eq!(keys("select:\n- mis|"), "select");
        assert_eq!(keys("select: [a]\n|"), "");
        assert_eq!(keys("severity:\n  single-replica: |"), "severity.single-replica");
        assert_eq!(keys("severity: {single-replica: info, |"), "severity");
        assert_eq!(keys("exemptions:\n  - rules: [|"), "exemptions.rules");
        assert_eq!(keys("exemptions:\n  - rules: [a]\n    |"), "exemptions");
        assert_eq!(keys("overrides:\n- paths: [a]\n  exemptions:\n  - {rules: [|"), "overrides.exemptions.rules");
        assert_eq!(keys("# a: |"), "none");
    }

    #[test]
    fn a_snippet_can_be_read_without_its_places() {
        assert_eq!(plain("a: [$0]"), "a: []");
        assert_eq!(plain("a: ${0:15}"), "a: 15");
        assert_eq!(plain("a: [$1]\n  b: $0"), "a: []\n  b: ");
    }
}
