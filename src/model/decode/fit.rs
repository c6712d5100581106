//! Whether a value fits a field that it does not stand in yet. What is dropped today may be refused once it counts, and the
//! whole object with it.

use super::wording::{self, Wording};
use super::{At, conditions, quantity};
use crate::model::api::{self, Member, Type};
use crate::model::fields::ACTIONS;
use crate::model::spelling;
use crate::repair;
use crate::yaml::{Entry, Node, Value};

/// Types of which one field has to say what they do, and only one may.
const ONE_OF: &[(&str, &[&str])] = &[
    ("EnvFromSource", &["configMapRef", "secretRef"]),
    ("EnvVarSource", &["configMapKeyRef", "fieldRef", "fileKeyRef", "resourceFieldRef", "secretKeyRef"]),
    ("ExecAction", &["command"]),
    ("LifecycleHandler", ACTIONS),
    ("Probe", ACTIONS),
];

/// What has to change in a value.
#[derive(Default)]
pub(super) struct Fit<'t> {
    /// What to write for the value as a whole, where it says the right thing in another type: `5s` for 5 seconds.
    pub(super) converted: Option<Wording>,
    /// What needs quotes.
    pub(super) unquoted: Vec<Node<'t>>,
    /// The first other step, to follow "write `name`".
    pub(super) step: Option<String>,
    /// Whether the value as a whole is something else than the field takes.
    pub(super) is_other: bool,
    /// What a person has to see to, though the type is right.
    pub(super) condition: Option<&'static str>,
    /// Whether it has words that only such a field has.
    pub(super) is_telling: bool,
    /// Whether it is merged with another value, which may have what this one lacks.
    is_part: bool,
}

impl<'t> Fit<'t> {
    /// How the value of a key fits the field `name` of a type. `around` is the mapping, if the key stays in it.
    pub(super) fn of(entry: &Entry<'t>, (owner, name): (&str, &'static str), around: Option<Node<'t>>) -> Self {
        let mut fit = Self { is_part: around.is_none_or(|it| it.get(name).is_some()), ..Self::default() };
        let at = At { name, ..At::entry(entry) };
        if let Some(member) = api::member(owner, name) {
            match at.node.entries().find(|inner| is_swallowed(inner, &member.takes, owner)) {
                Some(inner) => fit.ask(|| format!(", with `{}` beside it, not in it", inner.key)),
                None => fit.value(at, &member.takes, true),
            }
        }
        let value = match fit.converted.as_ref().and_then(|it| it.value.as_ref()) {
            Some(repair::Value::Int(number)) => Value::Int(*number),
            Some(repair::Value::Bool(value)) => Value::Bool(*value),
            _ => at.node.value(),
        };
        let own = around.and_then(|around| conditions::unmet(owner, at, value, around));
        fit.condition = own.or(fit.condition);
        fit
    }

    /// Whether the API server takes it, as it is or converted.
    pub(super) fn is_whole(&self) -> bool {
        self.unquoted.is_empty() && self.step.is_none() && self.condition.is_none()
    }

    /// Leaves only what concerns the value as a whole.
    pub(super) fn forget_inner(&mut self) {
        *self = Self { converted: self.converted.take(), ..Self::default() };
    }

    /// `is_all` is whether this is the value as a whole.
    fn value(&mut self, at: At<'t>, takes: &'static Type, is_all: bool) {
        match (takes, at.node.value()) {
            (_, Value::Null)
            | (Type::Boolean, Value::Bool(_))
            | (Type::Integer | Type::IntOrString, Value::Int(_))
            | (Type::String, Value::Str(_)) => {}
            (Type::Choice(words), Value::Str(word)) if words.contains(&word) => self.is_telling = true,
            (Type::IntOrString, Value::Str(text)) if text.parse::<i64>().is_err() => {}
            (Type::Quantity, _) if quantity(at.node).is_some() => {}
            (Type::Named(owner), _) if api::members(owner).is_empty() => {}
            // A word in capitals may as well be a protocol that there is not.
            (Type::Choice(_), Value::Str(word)) if word.bytes().all(|it| it.is_ascii_alphanumeric()) => {
                self.other(at, takes, is_all);
            }
            _ if at.is_placeholder() => {}
            (Type::List(item), Value::Sequence) => self.items(at, item),
            (Type::Map(each), Value::Mapping) => {
                at.node.entries().for_each(|entry| self.value(At::entry(&entry), each, false));
            }
            (Type::Named(owner), Value::Mapping) => self.members(at, owner),
            _ => self.other(at, takes, is_all),
        }
    }

    fn items(&mut self, at: At<'t>, takes: &'static Type) {
        let first = at.node.items().next().and_then(Node::as_str);
        if at.name == "command" && first.is_some_and(|text| text.trim().contains(' ')) {
            self.ask(|| ", with one program and an item for each of its arguments".to_owned());
        }
        at.node.items().for_each(|node| self.value(At { node, item: true, ..at }, takes, false));
    }

    fn members(&mut self, at: At<'t>, owner: &'static str) {
        for entry in at.node.entries() {
            let Some(member) = api::member(owner, entry.key) else {
                self.ask(|| for_unknown(entry.key, owner));
                continue;
            };
            let inner = At::entry(&entry);
            self.is_telling = true;
            self.value(inner, &member.takes, false);
            self.condition = self.condition.or_else(|| conditions::unmet(owner, inner, inner.node.value(), at.node));
        }
        if self.is_part {
            return;
        }
        let has = |name: &str| at.node.get(name).is_some_and(|it| it.value.value() != Value::Null);
        if let Some(member) = api::members(owner).iter().find(|member| member.is_required && !has(member.name)) {
            self.ask(|| format!(", and add `{}` to {}", member.name, at.title()));
        }
        if one_of(owner).is_some_and(|fields| fields.iter().filter(|name| has(name)).count() != 1) {
            self.ask(|| format!(", and give {} just one {}", at.title(), fields_of(owner)));
        }
    }

    /// Notes a value of another type.
    fn other(&mut self, at: At<'t>, takes: &'static Type, is_all: bool) {
        let is_scalar = !matches!(at.node.value(), Value::Mapping | Value::Sequence);
        let converted = match takes {
            Type::Boolean => Some(wording::boolean(at)),
            Type::Integer | Type::IntOrString => Some(wording::number(at, "an integer")),
            Type::String if is_scalar && !is_all => return self.unquoted.push(at.node),
            Type::String if at.name == "value" => Some(wording::string(at)),
            _ => None,
        };
        if let Some(converted) = converted.filter(|it| is_all && it.value.is_some()) {
            self.converted = Some(converted);
            return;
        }
        let what = if is_all { "its value".to_owned() } else { at.title() };
        let spelled = match (takes, at.node.as_str()) {
            (Type::Choice(words), Some(text)) => words.iter().find(|word| word.eq_ignore_ascii_case(text)),
            _ => None,
        };
        self.is_telling |= spelled.is_some();
        self.is_other |= is_all && spelled.is_none();
        self.ask(|| match spelled {
            Some(word) => format!(", and {what} as the API spells it: `{word}`"),
            None => format!(", and {what} as {}", described(takes)),
        });
    }

    fn ask(&mut self, step: impl FnOnce() -> String) {
        self.step.get_or_insert_with(step);
    }
}

/// Whether a key in a value of a type is the next field of its `owner`, which comes there when a block is not indented.
fn is_swallowed(inner: &Entry<'_>, takes: &Type, owner: &str) -> bool {
    let is_foreign = match takes {
        Type::Named(name) => api::member(name, inner.key).is_none(),
        Type::Map(_) => matches!(inner.value.value(), Value::Mapping | Value::Sequence),
        _ => false,
    };
    is_foreign && inner.key != "name" && api::member(owner, inner.key).is_some()
}

/// The step for a key that a type does not have either.
fn for_unknown(key: &str, owner: &str) -> String {
    let all = api::members(owner).iter();
    let has_it = |it: &&Member| matches!(it.takes, Type::Named(inner) if api::member(inner, key).is_some());
    let homes: Vec<&str> = all.clone().filter(has_it).map(|it| it.name).collect();
    match spelling::resembled(key, &all.map(|it| it.name).collect::<Vec<_>>()) {
        Some(name) => format!(", and in it `{name}` for `{key}`"),
        None if homes.is_empty() => format!(", and in it no `{key}`, but {}", fields_of(owner)),
        None => format!(", and in it `{key}` below {}", listed(&homes, "or")),
    }
}

fn one_of(owner: &str) -> Option<&'static [&'static str]> {
    ONE_OF.iter().find(|(name, _)| *name == owner).map(|(_, fields)| *fields)
}

fn described(takes: &Type) -> String {
    match takes {
        Type::Boolean => "`true` or `false`".to_owned(),
        Type::Integer => "an integer".to_owned(),
        Type::String => "a string".to_owned(),
        Type::IntOrString => "one number, without quotes".to_owned(),
        Type::Quantity => "a quantity, such as `512Mi`".to_owned(),
        Type::Choice(words) => listed(words, "or"),
        Type::List(item) => match **item {
            Type::Named(owner) => format!("a list, with {} in each item", fields_of(owner)),
            _ => "a list".to_owned(),
        },
        Type::Map(_) => "`key: value` lines".to_owned(),
        Type::Named(owner) => format!("a mapping with {}", fields_of(owner)),
    }
}

/// The fields that a type needs, or else those that it may have.
fn fields_of(owner: &str) -> String {
    let all = api::members(owner).iter();
    let required: Vec<&str> = all.clone().filter(|it| it.is_required).map(|it| it.name).collect();
    let some = all.map(|it| it.name).filter(|name| one_of(owner).is_none_or(|fields| fields.contains(name)));
    if required.is_empty() { listed(&some.collect::<Vec<_>>(), "or") } else { listed(&required, "and") }
}

fn listed(words: &[&str], joint: &str) -> String {
    const MOST: usize = 5;
    match words {
        ["", rest @ ..] => listed(rest, joint),
        _ if words.len() > MOST => "what `kubectl explain` lists".to_owned(),
        [first @ .., last] if !first.is_empty() => format!("`{}` {joint} `{last}`", first.join("`, `")),
        _ => format!("`{}`", words.concat()),
    }
}
