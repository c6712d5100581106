//! Which values of an object stand in quotes. A merge patch leaves a field its style, so that `30` over `"10"` is a text.
//!
//! Source: kyaml `yaml/fns.go`, `FieldSetter`.

use std::collections::BTreeMap;

use crate::compose::value::{Node, Text, Value};
use crate::source::Span;
use crate::yaml;

/// In what the quotes of an object differ from those in its files.
#[derive(Clone, Debug, Default)]
pub(super) struct Quotes {
    /// Whether it has been through JSON, which leaves only those that are needed.
    is_restyled: bool,
    /// Whether values of patches have some, by their places.
    kept: BTreeMap<Span, bool>,
}

impl Quotes {
    /// Those of an object that a JSON patch has changed.
    pub(super) fn after_json() -> Self {
        Self { is_restyled: true, kept: BTreeMap::new() }
    }

    /// What a word of a patch comes to in the place of another one.
    pub(super) fn replace<'s>(&mut self, old: &Node<'s>, new: &Node<'s>) -> Node<'s> {
        let is_quoted = self.has(old);
        if is_quoted != self.has(new) {
            self.kept.insert(new.place, is_quoted);
        }
        match &new.value {
            Value::Plain(text) if is_quoted => Node { value: Value::Text(text.clone()), place: new.place },
            _ => new.clone(),
        }
    }

    fn has(&self, node: &Node<'_>) -> bool {
        self.kept.get(&node.place).copied().unwrap_or_else(|| match &node.value {
            Value::Text(text) if self.is_restyled => !yaml::is_string(text),
            Value::Text(Text::Written(text)) => text.len() + 2 == (node.place.end - node.place.start) as usize,
            _ => false,
        })
    }
}
