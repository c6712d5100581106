//! What was found in place of a field's type, and what to write.

use super::At;
use crate::repair::{Repair, Value};
use crate::yaml::{self, Node, Style};

/// What an address is whose port is missing: `--listen=:`.
pub(crate) const BARE_COLON: &str = "a mapping, as nothing follows its colon";

/// Whether a mapping is an address with nothing behind its colon.
fn lacks_port(node: Node<'_>) -> bool {
    let is_host = |key: &str| {
        key.contains("://") || ["=", "0.0.0.0", "127.0.0.1", "localhost"].iter().any(|it| key.ends_with(it))
    };
    node.entries().len() == 1 && node.entries().all(|it| is_host(it.key) && it.value.value() == yaml::Value::Null)
}

pub(super) fn found(node: Node<'_>) -> String {
    const LONGEST: usize = 40;
    match node.value() {
        yaml::Value::Null => "null".to_owned(),
        yaml::Value::Bool(value) => format!("the boolean {value}"),
        yaml::Value::Int(value) => format!("the number {value}"),
        // Nobody recognises a long row of digits as `3.05e21`.
        yaml::Value::Float(value) if value.abs() >= 1e16 => format!("the number {}", node.text()),
        yaml::Value::Float(value) => format!("the number {value:?}"),
        yaml::Value::Str(text) if text.chars().count() <= LONGEST && !text.contains('\n') => {
            format!("the string \"{text}\"")
        }
        yaml::Value::Str(_) => "a string".to_owned(),
        yaml::Value::Sequence => "a list".to_owned(),
        yaml::Value::Mapping if lacks_port(node) => BARE_COLON.to_owned(),
        yaml::Value::Mapping => "a mapping".to_owned(),
    }
}

/// What to write in place of a value, in words and, where there is one answer, as a value.
pub(super) struct Wording {
    pub(super) help: String,
    pub(super) value: Option<Value>,
    pub(super) guessed: bool,
}

impl Wording {
    pub(super) fn only(help: impl Into<String>) -> Self {
        Self { help: help.into(), value: None, guessed: false }
    }

    fn of(at: At<'_>, written: &str, value: impl Into<Value>) -> Self {
        Self { help: write(at, written), value: Some(value.into()), guessed: false }
    }

    /// The API server refuses what is there, so the right type cannot be worse.
    pub(super) fn repair(&self, node: Node<'_>) -> Option<Repair> {
        let value = self.value.clone()?;
        Some(Repair::safe(self.help.clone()).risky_if(self.guessed).set(node.span(), &[], value))
    }
}

pub(super) fn number(at: At<'_>, due: &str) -> Wording {
    let number = match at.node.value() {
        yaml::Value::Float(share) if due.ends_with("percentage") && share > 0.0 && share < 1.0 => {
            let percent = format!("{}%", (share * 100.0).round());
            return Wording { guessed: true, ..Wording::of(at, &percent, percent.as_str()) };
        }
        yaml::Value::Str(text) if at.name.to_ascii_lowercase().ends_with("seconds") => in_seconds(text),
        yaml::Value::Str(text)
            if ["defaultMode", "mode"].contains(&at.name)
                && text.len() == 3
                && u32::from_str_radix(text, 8).is_ok() =>
        {
            return Wording::only(format!(
                "write `0{text}` without quotes, if it is octal as for `chmod`; else `{text}`"
            ));
        }
        // Without its quotes, "0644" is octal.
        yaml::Value::Str(text) => decimal(text),
        _ => None,
    };
    number.map_or_else(|| Wording::only(format!("write {due}")), |number| Wording::of(at, &number.to_string(), number))
}

/// In place of a number that no port has.
pub(super) fn port(at: At<'_>) -> Wording {
    Wording::only(match at.name {
        // Another range is rare, and whoever has it knows.
        "nodePort" => "remove `nodePort`, or write one of 30000 to 32767",
        _ => "write a port of 1 to 65535",
    })
}

/// `45`, `45s` or `5m`
fn in_seconds(text: &str) -> Option<i64> {
    let minutes = || decimal(text.strip_suffix('m')?)?.checked_mul(60);
    decimal(text.strip_suffix('s').unwrap_or(text)).or_else(minutes)
}

fn decimal(text: &str) -> Option<i64> {
    text.trim().parse::<i64>().ok().filter(|number| number.to_string() == text.trim())
}

/// The unit that was meant is the one with the same letter: `512MB`, `1 gib`, `300mo`.
pub(super) fn quantity(at: At<'_>) -> Wording {
    let text = if let yaml::Value::Str(text) = at.node.value() { text.trim() } else { "" };
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len()));
    let unit = unit.trim_start().to_ascii_lowercase();
    let binary = if unit.get(1..).is_some_and(|rest| rest.starts_with('i')) { "i" } else { "" };
    let unit = match unit.chars().next().filter(|_| number.parse::<f64>().is_ok()) {
        Some('m') if at.name == "cpu" => "m".to_owned(),
        Some('k') if binary.is_empty() => "k".to_owned(),
        Some(letter @ ('k' | 'm' | 'g' | 't')) => format!("{}{binary}", letter.to_ascii_uppercase()),
        _ if at.name == "cpu" => return Wording::only("write a number of CPUs, such as `500m` for half of one"),
        _ => return Wording::only("write a number with a unit, such as `512Mi`"),
    };
    let amount = format!("{number}{unit}");
    Wording { guessed: true, ..Wording::of(at, &amount, amount.as_str()) }
}

pub(super) fn boolean(at: At<'_>) -> Wording {
    match at.node.value() {
        yaml::Value::Str(text @ ("true" | "false")) => Wording::of(at, text, text == "true"),
        _ => Wording::only("write `true` or `false`"),
    }
}

pub(super) fn variables() -> Wording {
    Wording::only("write `env:` above it: from here on the items are variables")
}

pub(super) fn string(at: At<'_>) -> Wording {
    match at.node.value() {
        yaml::Value::Mapping if at.name == "matchLabels" => {
            Wording::only("write the labels directly, without `matchLabels`")
        }
        yaml::Value::Sequence | yaml::Value::Mapping => Wording::only(as_text(at)),
        _ if at.node.style() == Style::Plain => Wording::of(at, &format!("\"{}\"", at.node.text()), at.node.text()),
        _ => Wording::only("put it in quotes"),
    }
}

/// What to do with a text that YAML reads as a collection: `- echo at: noon`, `value: ["a", "b"]`.
fn as_text(at: At<'_>) -> &'static str {
    let has_only_colon = at.node.entries().len() == 1 && at.node.get("name").is_none();
    let names_source = || at.node.entries().any(|it| it.key.ends_with("KeyRef") || it.key.ends_with("ieldRef"));
    match at.node.style() {
        _ if at.name == "value" && names_source() => "write `valueFrom` in place of `value`",
        Style::Block if at.item && has_only_colon => {
            "put the whole item in quotes: a colon before a blank, or at the end of the line, makes a mapping of it"
        }
        Style::Flow if at.item && at.node.value() == yaml::Value::Sequence => "write its items into the list around it",
        Style::Flow if at.name == "value" => "put it in single quotes, if the program is to get it as it is written",
        _ => "write a string",
    }
}

/// What else to do with values that are moved to where only strings are taken.
pub(super) fn quotes<'t>(values: impl Iterator<Item = Node<'t>>) -> String {
    const NAMED: usize = 2;
    let mut names: Vec<String> = values.map(|value| format!("`{}`", value.text())).collect();
    names.dedup();
    match names.get(..NAMED) {
        Some(first) if names.len() > NAMED => format!(", and put {} and the others in quotes", first.join(", ")),
        _ if names.is_empty() => String::new(),
        _ => format!(", and put {} in quotes", names.join(" and ")),
    }
}

pub(super) fn collection(at: At<'_>, due: &str) -> Wording {
    match (due, at.name, at.node.value()) {
        ("a list", "command" | "args", yaml::Value::Str(text)) => command_line(at, text),
        ("a mapping", "image", yaml::Value::Str(_)) => Wording::only(
            "write `image: {reference: …}`; if it is a container, move this item from `volumes` to `containers`",
        ),
        ("a mapping", "strategy" | "updateStrategy", yaml::Value::Str(text)) if is_simple(text) => {
            Wording::only(format!("write `type: {text}` under it"))
        }
        // That of a Service behind an Ingress; every other port is a number or a name by itself.
        ("a mapping", "port", yaml::Value::Int(number)) => {
            Wording::of(at, &format!("{{number: {number}}}"), Value::map([("number", number.into())]))
        }
        ("a mapping", "port", yaml::Value::Str(text)) => match decimal(text) {
            Some(number) => Wording::of(at, &format!("{{number: {number}}}"), Value::map([("number", number.into())])),
            None => Wording::of(at, &format!("{{name: {text}}}"), Value::map([("name", text.into())])),
        },
        (_, "imagePullSecrets", yaml::Value::Str(text)) if is_simple(text) => {
            Wording::only(format!("write `- name: {text}`"))
        }
        ("a list", "env", yaml::Value::Mapping) => {
            Wording::only("write each variable as `- name: ...` with `value: ...`")
        }
        ("a list", ..) => Wording::only("begin each item with `- `"),
        (_, _, yaml::Value::Sequence) => Wording::only("write `key: value` lines without `- `"),
        _ => Wording::only("write `key: value` lines under it"),
    }
}

/// A list in place of a command or its arguments in one string. Nothing splits an item, and `sh -c` hands on no `args`.
fn command_line(at: At<'_>, text: &str) -> Wording {
    const OF_SHELLS: &[&str] = &[".", "cd", "exec", "exit", "export", "kill", "source"];
    let words: Vec<&str> = text.split_whitespace().collect();
    let list = |words: &[&str], guessed| {
        let written = format!("[\"{}\"]", words.join("\", \""));
        Wording { guessed, ..Wording::of(at, &written, Value::words(words.iter().copied())) }
    };
    let is_plain = text.chars().all(|it| it.is_alphanumeric() || " +,-./:=@_".contains(it));
    // Where a script in it ends is not known, nor what was lost of a list.
    let is_unclear = !is_simple(text) || text.starts_with('[') || text.contains(", ") || words.contains(&"-c");
    match (at.name, words.as_slice()) {
        (_, [_]) if !is_unclear => list(&words, false),
        ("args", [flag, ..]) if !is_unclear && is_plain && flag.starts_with("--") => list(&words, true),
        ("command", [first, ..]) if !is_unclear && !first.starts_with('-') => {
            let needs_shell = !is_plain || first.contains('=') || OF_SHELLS.contains(first);
            if !needs_shell {
                list(&words, true)
            } else if at.node.mapping_above().is_some_and(|container| container.get("args").is_some()) {
                Wording::only("write `command: [sh, -c]`, and this line with its arguments as the only item of `args`")
            } else {
                list(&["sh", "-c", text], true)
            }
        }
        _ => Wording::only("write an item for each argument; a script behind `-c` is one"),
    }
}

fn write(at: At<'_>, value: &str) -> String {
    if at.item { format!("write `- {value}`") } else { format!("write `{}: {value}`", at.name) }
}

/// Whether it means the same in double quotes.
fn is_simple(text: &str) -> bool {
    !text.contains(['"', '\\', '\n'])
}
