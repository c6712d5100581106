//! Label selectors.

use crate::model::decode::Fields;
use crate::model::fields::{CUSTOM, LABEL_REQUIREMENT, LABEL_SELECTOR};
use crate::model::{Expression, Field, Labels, Operator, Selector, spelling};
use crate::yaml::{Entry, Value};

/// A selector with `matchLabels` and `matchExpressions`; `None` when it is absent or null.
pub(super) fn selector(parent: &Fields<'_, '_>, name: &str) -> Option<Selector> {
    let at = parent.get(name)?;
    let place = at.place();
    let unknown = Labels { block: None, entries: Vec::new(), incomplete: true };
    let Some(fields) = parent.reader().fields(at, &LABEL_SELECTOR) else {
        return Some(Selector {
            span: place.span,
            key: place.key,
            labels: unknown,
            expressions: Vec::new(),
            is_flat: false,
        });
    };
    let has_labels = holds_labels(&fields);
    let labels = if has_labels { unknown } else { fields.labels("matchLabels") };
    let is_flat = has_labels && fields.entries().all(|entry| matches!(entry.value.value(), Value::Str(_)));
    let expressions = requirements(&fields, "matchExpressions");
    Some(Selector { span: place.span, key: place.key, labels, expressions, is_flat })
}

/// A selector that is a map of labels: a Service's, a ReplicationController's.
pub(super) fn plain_selector(parent: &Fields<'_, '_>, name: &str) -> Option<Selector> {
    let place = parent.get(name)?.place();
    let labels = parent.labels(name);
    Some(Selector { span: place.span, key: place.key, labels, expressions: Vec::new(), is_flat: false })
}

/// A list of requirements on labels (of a node also on fields).
pub(super) fn requirements(parent: &Fields<'_, '_>, name: &str) -> Vec<Expression> {
    let requirement = |fields: Fields<'_, '_>| {
        let written = fields.text("operator");
        let operator = operator(written.clone());
        Expression {
            key: fields.text("key"),
            other_operator: written.set().filter(|_| operator.is_unknown()).cloned(),
            operator,
            values: fields.texts("values"),
            place: fields.place(),
        }
    };
    parent.each(name, &LABEL_REQUIREMENT).into_iter().map(requirement).collect()
}

/// Operators that only nodes have (`Gt`, `Lt`) are as good as unknown.
fn operator(field: Field<String>) -> Field<Operator> {
    let text = match field {
        Field::Absent => return Field::Absent,
        Field::Unknown(place) => return Field::Unknown(place),
        Field::Set(text) => text,
    };
    let operator = match text.value.as_str() {
        "In" => Operator::In,
        "NotIn" => Operator::NotIn,
        "Exists" => Operator::Exists,
        "DoesNotExist" => Operator::DoesNotExist,
        _ => return Field::Unknown(text.map(|_| ())),
    };
    Field::Set(text.map(|_| operator))
}

/// `selector: {app: web}` where `matchLabels` is due: the labels are dropped, and what is left matches everything.
fn holds_labels(fields: &Fields<'_, '_>) -> bool {
    let is_label = |entry: &Entry<'_>| {
        matches!(entry.value.value(), Value::Str(_))
            && !LABEL_SELECTOR.knows(entry.key)
            && spelling::advice(entry.key, &LABEL_SELECTOR, None).is_none()
    };
    let mut found = false;
    for entry in fields.entries().filter(is_label) {
        let advice = spelling::Advice::Move("`matchLabels`".to_owned(), (&CUSTOM, "matchLabels"));
        fields.reader().misspelled(fields.at(), &LABEL_SELECTOR, &entry, &advice);
        found = true;
    }
    found
}
