//! Label selectors, as written.

use super::field::{Field, Labels, Spanned};
use crate::source::Span;

/// A label selector: a Service's plain map, or `matchLabels` with `matchExpressions`.
#[derive(Clone, Debug, PartialEq)]
pub struct Selector {
    /// The selector's own place.
    pub span: Span,
    /// Its key's place.
    pub key: Span,
    /// `matchLabels`, or a Service's map.
    pub labels: Labels,
    /// `matchExpressions`
    pub expressions: Vec<Expression>,
    /// Whether it holds nothing but labels, where `matchLabels` is due around them.
    pub is_flat: bool,
}

impl Selector {
    /// Key and value together.
    pub fn place(&self) -> Span {
        Spanned { value: (), span: self.span, key: self.key }.place()
    }

    /// Where its labels are written: `matchLabels`, or a Service's map.
    pub fn labels_place(&self) -> Span {
        self.labels.block.as_ref().map_or(self.span, |block| block.span)
    }

    /// Whether it asks for nothing, so that it matches everything (or nothing, where the API says so).
    pub fn is_empty(&self) -> bool {
        self.labels.entries.is_empty() && self.expressions.is_empty() && !self.labels.incomplete
    }

    /// The keys of which it asks for a value, by `matchLabels` or by `In`, also where that is only known later.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        let lists = self.expressions.iter().filter(|expression| expression.operator.known() == Some(&Operator::In));
        let plain = self.labels.entries.iter().map(|label| &label.key);
        plain.chain(lists.filter_map(|expression| expression.key.known())).map(String::as_str)
    }

    /// The one value that it asks of a label, by `matchLabels` or by `In`.
    pub fn value(&self, key: &str) -> Option<&str> {
        let mut values = self.wanted().filter(|(own, _)| *own == key).map(|(_, value)| value);
        values.next().filter(|first| values.all(|other| other == *first))
    }

    /// Keys and values that it asks for: those of `matchLabels`, and of each `In`.
    pub fn wanted(&self) -> impl Iterator<Item = (&str, &str)> {
        let plain = self.labels.entries.iter().filter_map(|label| Some((label.key.as_str(), label.value.known()?)));
        let lists = self.expressions.iter().filter(|expression| expression.operator.known() == Some(&Operator::In));
        let listed = lists.flat_map(|expression| {
            let values = expression.values.iter().filter_map(Field::known);
            values.filter_map(|value| Some((expression.key.known()?.as_str(), value)))
        });
        plain.chain(listed).map(|(key, value)| (key, value.as_str()))
    }
}

/// One of `matchExpressions`.
#[derive(Clone, Debug, PartialEq)]
pub struct Expression {
    /// The label's key.
    pub key: Field<String>,
    /// `In`, `NotIn`, `Exists`, `DoesNotExist`.
    pub operator: Field<Operator>,
    /// The operator as it is written, if it is none of these.
    pub other_operator: Option<Spanned<String>>,
    /// The values.
    pub values: Vec<Field<String>>,
    /// The expression's place.
    pub place: Spanned<()>,
}

impl Expression {
    /// The operator that was meant by one which does not exist. Any other word may be for a script to replace.
    pub fn meant_operator(&self) -> Option<&'static str> {
        match self.other_operator.as_ref()?.to_ascii_lowercase().as_str() {
            "in" | "equal" | "equals" | "=" | "==" => Some("In"),
            "notin" | "not in" | "notequal" | "notequals" | "!=" => Some("NotIn"),
            "exists" | "exist" => Some("Exists"),
            "doesnotexist" | "doesnotexists" | "notexists" => Some("DoesNotExist"),
            _ => None,
        }
    }

    /// How messages show it, `app In [web, api]`; `None` when a part of it is only known later.
    pub fn written(&self) -> Option<String> {
        let (key, operator) = (self.key.known()?, self.operator.known()?);
        let values: Vec<&str> = self.values.iter().map(|value| Some(value.known()?.as_str())).collect::<Option<_>>()?;
        let values = if values.is_empty() { String::new() } else { format!(" [{}]", values.join(", ")) };
        Some(format!("{key} {operator:?}{values}"))
    }
}

/// The operator of an expression.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Operator {
    /// The label exists with one of the values.
    In,
    /// The label has none of the values, or does not exist.
    NotIn,
    /// The label exists.
    Exists,
    /// The label does not exist.
    DoesNotExist,
}
