//! From nodes to fields: types, placeholders, near misses of keys.

mod conditions;
mod fields;
mod fit;
mod slips;
mod step;
mod unknown;
mod wording;

use std::cell::Cell;

pub(super) use self::fields::Fields;
use self::unknown::stray;
pub(crate) use self::wording::BARE_COLON;
use self::wording::Wording;
use super::field::{Amount, Field, Label, Labels, Spanned};
use super::fields::Mapping;
use super::placeholder;
use super::pod::PortRef;
use super::quantity::thousandths;
use super::read::{Problem, ProblemKind};
use crate::repair::Repair;
use crate::source::Span;
use crate::yaml::{Entry, Node, Value};

/// Who checks the types of an object's fields.
#[derive(Copy, Clone, PartialEq, Eq)]
pub(super) enum Schema {
    /// Kubernetes' own decoder, which refuses any wrong type.
    Kubernetes,
    /// A custom resource's schema, which is not known here: only what we compute with is held to its type.
    Custom,
}

/// What becomes of a field that the API does not know.
pub const DROPPED: &str = "kubectl refuses it, other clients drop it";

/// How such a message ends where no client gets the object applied without the field that was meant.
pub const REQUIRED: &str = ", and the one that is meant is required";

/// The fields that are integers of 64 bits; all others have 32.
/// Source: kubernetes `staging/src/k8s.io/api/core/v1/types.go` and `batch/v1/types.go`.
const LONG: &[&str] = &[
    "activeDeadlineSeconds",
    "fsGroup",
    "runAsGroup",
    "runAsUser",
    "seconds",
    "startingDeadlineSeconds",
    "terminationGracePeriodSeconds",
    "tolerationSeconds",
];

/// The fields that hold the number of a port.
const PORTS: &[&str] =
    &["containerPort", "healthCheckNodePort", "hostPort", "nodePort", "number", "port", "targetPort"];
const LAST_PORT: i64 = 65535;

/// Reads one object and collects what is wrong in it.
pub(super) struct Reader {
    schema: Schema,
    /// Whether the object is in a Template of OpenShift, which fills in `${NAME}`.
    is_filled: bool,
    problems: Cell<Vec<Problem>>,
}

impl Reader {
    pub(super) fn new(schema: Schema, is_filled: bool) -> Self {
        Self { schema, is_filled, problems: Cell::default() }
    }

    /// The problems in the order of the text.
    pub(super) fn into_problems(self) -> Vec<Problem> {
        let mut problems = self.problems.into_inner();
        problems.sort_by_key(|problem| problem.span);
        problems
    }

    /// The fields of a mapping; `None` when it is null, a placeholder or something else.
    pub(super) fn fields<'t>(&self, at: At<'t>, mapping: &'static Mapping) -> Option<Fields<'_, 't>> {
        self.fields_below(at, mapping, None, &|_| None)
    }

    fn wrong(&self, at: At<'_>, due: &str, advice: Wording) {
        let message = format!("{} is {}, but has to be {due}", at.title(), wording::found(at.node));
        let repair = advice.repair(at.node);
        self.report(ProblemKind::WrongType, at.node.span(), message, advice.help, repair);
    }

    /// Reports a list or a mapping that is something else, unless that is a placeholder or nothing.
    fn wrong_collection(&self, at: At<'_>, due: &str) {
        let silent = match at.node.value() {
            Value::Null => true,
            Value::Str(text) => placeholder::is_value(text),
            _ => placeholder::is_braces(at.node),
        };
        if !silent && self.schema == Schema::Kubernetes {
            self.wrong(at, due, wording::collection(at, due));
        }
    }

    fn report(&self, kind: ProblemKind, span: Span, message: String, help: String, repair: Option<Repair>) {
        self.add(Problem { kind, span, message, help: Some(help), related: None, repair });
    }

    fn add(&self, problem: Problem) {
        let mut problems = self.problems.take();
        problems.push(problem);
        self.problems.set(problems);
    }

    fn int(&self, at: At<'_>) -> Field<i64> {
        // Cloud Deploy writes another number in its place. A higher one says by itself what is meant.
        let behind = || at.node.whole_text().get(at.node.span().end as usize..).unwrap_or("");
        if matches!(at.node.value(), Value::Int(0 | 1)) && behind().trim_start_matches(' ').starts_with("# from-param:")
        {
            return Field::Unknown(at.place());
        }
        self.int_or(at, "an integer", |value| value)
    }

    fn boolean(&self, at: At<'_>) -> Field<bool> {
        match at.node.value() {
            Value::Bool(value) => at.set(value),
            Value::Null => Field::Absent,
            _ if at.is_placeholder() => at.unknown(),
            _ => {
                self.wrong(at, "a boolean", wording::boolean(at));
                at.unknown()
            }
        }
    }

    fn amount(&self, at: At<'_>) -> Field<Amount> {
        match at.node.value() {
            Value::Str(_) if at.is_placeholder() => at.unknown(),
            Value::Str(text) => at.set(percent(text).unwrap_or_else(|| Amount::Text(text.to_owned()))),
            _ => self.int_or(at, "an integer or a percentage", Amount::Count),
        }
    }

    /// What a quantity comes to in thousandths.
    pub(super) fn quantity(&self, at: At<'_>) -> Option<i64> {
        let thousandths = quantity(at.node);
        // Operators fill in `storage: {}`.
        let is_scalar = matches!(at.node.value(), Value::Str(_) | Value::Bool(_));
        if thousandths.is_none() && is_scalar && self.schema == Schema::Kubernetes && !at.is_placeholder() {
            self.wrong(at, "a quantity", wording::quantity(at));
        }
        thousandths
    }

    fn port(&self, at: At<'_>) -> Field<PortRef> {
        match at.node.value() {
            Value::Str(_) if at.is_placeholder() => at.unknown(),
            Value::Str(name) => at.set(PortRef::Name(name.to_owned())),
            _ => self.int_or(at, "a port's number or name", PortRef::Number),
        }
    }

    fn int_or<T>(&self, at: At<'_>, due: &str, make: fn(i64) -> T) -> Field<T> {
        if self.is_beyond_ports(at) {
            self.wrong(at, "a port, and ports end at 65535", wording::port(at));
            return at.unknown();
        }
        let number = match at.node.value() {
            Value::Null => return Field::Absent,
            Value::Int(value) => Some(value),
            Value::Float(value) => whole(value),
            _ => None,
        };
        let is_named = || matches!(at.node.value(), Value::Str(text) if placeholder::is_identifier(text));
        if number.is_none() && !at.is_placeholder() && !is_named() {
            self.wrong(at, due, wording::number(at, due));
        }
        if number.is_some_and(|number| self.overflows(at, number)) {
            let due = "an integer of 32 bits";
            self.wrong(at, due, wording::number(at, due));
            return at.unknown();
        }
        number.map_or_else(|| at.unknown(), |number| at.set(make(number)))
    }

    /// Whether a port has a number that none has.
    fn is_beyond_ports(&self, at: At<'_>) -> bool {
        let is_beyond = match at.node.value() {
            Value::Int(number) => number > LAST_PORT,
            // A very long one.
            Value::Float(number) => number >= 65536.0,
            _ => false,
        };
        is_beyond && self.schema == Schema::Kubernetes && PORTS.contains(&at.name)
    }

    /// Whether Kubernetes' decoder has no room for a number.
    fn overflows(&self, at: At<'_>, number: i64) -> bool {
        i32::try_from(number).is_err() && self.schema == Schema::Kubernetes && !LONG.contains(&at.name)
    }

    /// A string. `is_placeholder` knows what marks a placeholder in this place.
    fn string(&self, at: At<'_>, is_placeholder: fn(&str) -> bool) -> Field<String> {
        match at.node.value() {
            Value::Str(text) if is_placeholder(text) => at.unknown(),
            Value::Str(text) => at.set(text.to_owned()),
            Value::Null => Field::Absent,
            _ => {
                if self.schema == Schema::Kubernetes && !placeholder::is_braces(at.node) {
                    self.wrong(at, "a string", wording::string(at));
                }
                at.unknown()
            }
        }
    }

    /// The items of a list.
    fn items<'t>(&self, at: At<'t>) -> Vec<At<'t>> {
        if at.node.value() != Value::Sequence {
            self.wrong_collection(at, "a list");
            return Vec::new();
        }
        let item = |node: Node<'t>| At { name: at.name, key: node.span(), node, item: true };
        at.node.items().map(item).collect()
    }

    /// Labels, annotations, or a plain selector.
    pub(super) fn labels(&self, at: At<'_>) -> Labels {
        let block = Some(at.place());
        if at.node.value() != Value::Mapping || placeholder::is_braces(at.node) {
            self.wrong_collection(at, "a mapping");
            return Labels { block, entries: Vec::new(), incomplete: true };
        }
        let entries = at.node.entries();
        let has_strays = self.strays(at);
        let mut labels = Labels { block, entries: Vec::with_capacity(entries.len()), incomplete: has_strays };
        for entry in entries {
            if has_strays && stray(at.name, &entry).is_some() {
                continue;
            }
            if placeholder::in_text(entry.key) {
                labels.incomplete = true;
                continue;
            }
            let value = match entry.value.value() {
                // Go decodes null into a string as an empty one.
                Value::Null => At::entry(&entry).set(String::new()),
                _ => self.string(At::entry(&entry), placeholder::in_text),
            };
            if matches!(entry.value.value(), Value::Mapping | Value::Sequence) {
                // The real labels may stand in there, as below `matchLabels`.
                labels.incomplete = true;
                continue;
            }
            let placeholder = value.is_unknown().then(|| entry.value.text().trim_matches(['"', '\'']).into());
            labels.entries.push(Label { key: entry.key.to_owned(), value, key_span: entry.key_span, placeholder });
        }
        labels
    }

    /// The words of a command.
    fn words(&self, at: At<'_>) -> Spanned<Vec<Field<String>>> {
        if at.node.value() != Value::Sequence {
            self.wrong_collection(at, "a list");
            return at.spanned(vec![at.unknown()]);
        }
        let items = self.items(at);
        let is_variable = |item: &&At<'_>| {
            item.node.get("name").is_some() && ["value", "valueFrom"].iter().any(|key| item.node.get(key).is_some())
        };
        if let Some(first) = items.iter().find(is_variable) {
            self.wrong(*first, "a string", wording::variables());
            return at.spanned(vec![at.unknown()]);
        }
        let word = |item: At<'_>| match item.node.value() {
            Value::Null => item.set(String::new()),
            Value::Str(word) if self.is_filled && word.starts_with("${") && !word.contains(' ') => item.unknown(),
            _ => self.string(item, placeholder::in_command),
        };
        at.spanned(items.into_iter().map(word).collect())
    }
}

/// A value with the name under which it stands.
#[derive(Copy, Clone)]
pub(super) struct At<'t> {
    /// The key, or that of the list for its items.
    pub(super) name: &'t str,
    /// The key's place.
    pub(super) key: Span,
    /// The value.
    pub(super) node: Node<'t>,
    /// Whether it is an item of a list.
    pub(super) item: bool,
}

impl<'t> At<'t> {
    pub(super) fn entry(entry: &Entry<'t>) -> Self {
        Self { name: entry.key, key: entry.key_span, node: entry.value, item: false }
    }

    pub(super) fn place(self) -> Spanned<()> {
        self.spanned(())
    }

    pub(super) fn spanned<T>(self, value: T) -> Spanned<T> {
        Spanned { value, span: self.node.span(), key: self.key }
    }

    fn set<T>(self, value: T) -> Field<T> {
        Field::Set(self.spanned(value))
    }

    pub(super) fn unknown<T>(self) -> Field<T> {
        Field::Unknown(self.place())
    }

    fn is_placeholder(self) -> bool {
        match self.node.value() {
            Value::Str(text) => placeholder::is_value(text),
            Value::Mapping | Value::Sequence => placeholder::is_braces(self.node),
            _ => false,
        }
    }

    /// What to call it in a sentence.
    fn title(self) -> String {
        if self.item { format!("an item of `{}`", self.name) } else { format!("`{}`", self.name) }
    }
}

/// What a quantity comes to in thousandths; `None` for what is none.
pub(super) fn quantity(node: Node<'_>) -> Option<i64> {
    match node.value() {
        Value::Int(number) => Some(number.saturating_mul(1000)),
        Value::Float(number) => thousandths(&number.to_string()),
        Value::Str(text) => thousandths(text),
        _ => None,
    }
}

/// kubectl turns YAML's floats into JSON on the way, and Go writes 3.0 as 3.
fn whole(value: f64) -> Option<i64> {
    const EXACT: f64 = 9_007_199_254_740_992.0;
    #[expect(clippy::cast_possible_truncation, reason = "the range is checked, and there is no fraction")]
    (value.fract() == 0.0 && value.abs() <= EXACT).then_some(value as i64)
}

/// A number or a percentage; `None` for what is neither.
pub(super) fn amount(node: Node<'_>) -> Option<Amount> {
    match node.value() {
        Value::Int(number) => Some(Amount::Count(number)),
        Value::Str(text) => percent(text),
        _ => None,
    }
}

fn percent(text: &str) -> Option<Amount> {
    let digits = text.strip_suffix('%')?;
    let valid = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    if valid { digits.parse().ok().map(Amount::Percent) } else { None }
}
