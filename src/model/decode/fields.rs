//! The fields of one mapping, each read by its name.

use super::wording::Wording;
use super::{At, Reader, Schema};
use crate::model::field::{Amount, Field, Labels, Spanned};
use crate::model::fields::Mapping;
use crate::model::placeholder;
use crate::model::pod::PortRef;
use crate::repair;
use crate::yaml::{Entries, Entry, Node, Value};

/// The fields of a mapping, each read by its name.
pub(in crate::model) struct Fields<'r, 't> {
    pub(super) reader: &'r Reader,
    pub(super) at: At<'t>,
}

impl<'r, 't> Fields<'r, 't> {
    /// The entry of a key, unless it is null.
    pub(in crate::model) fn get(&self, name: &str) -> Option<At<'t>> {
        let entry = self.at.node.get(name)?;
        (entry.value.value() != Value::Null).then(|| At::entry(&entry))
    }

    /// All entries.
    pub(in crate::model) fn entries(&self) -> Entries<'t> {
        self.at.node.entries()
    }

    /// The mapping itself.
    pub(in crate::model) fn at(&self) -> At<'t> {
        self.at
    }

    /// The mapping's own place.
    pub(in crate::model) fn place(&self) -> Spanned<()> {
        self.at.place()
    }

    pub(in crate::model) fn int(&self, name: &str) -> Field<i64> {
        self.read(name, Reader::int)
    }

    pub(in crate::model) fn boolean(&self, name: &str) -> Field<bool> {
        self.read(name, Reader::boolean)
    }

    pub(in crate::model) fn amount(&self, name: &str) -> Field<Amount> {
        self.read(name, Reader::amount)
    }

    /// The `name` of a port that may have a `number` instead. A name has to have a letter, so quotes would not help.
    pub(in crate::model) fn name_of_port(&self) -> Field<String> {
        let Some(at) = self.get("name").filter(|at| matches!(at.node.value(), Value::Int(_))) else {
            return self.text("name");
        };
        self.reader.wrong(at, "a string", Wording::only(format!("write `number: {}`, and no `name`", at.node.text())));
        Field::Unknown(at.place())
    }

    pub(in crate::model) fn port(&self, name: &str) -> Field<PortRef> {
        self.read(name, Reader::port)
    }

    pub(in crate::model) fn text(&self, name: &str) -> Field<String> {
        self.read(name, |reader, at| reader.string(at, placeholder::in_text))
    }

    /// The same where the API server takes an empty one for none.
    pub(in crate::model) fn filled(&self, name: &str) -> Field<String> {
        self.text(name).unless_empty()
    }

    /// The same where only small letters may stand, so that `APP_NAME` is a placeholder, too.
    pub(in crate::model) fn name(&self, name: &str) -> Field<String> {
        self.read(name, |reader, at| {
            reader.string(at, |text| placeholder::in_text(text) || placeholder::is_token(text))
        })
    }

    /// The strings of a list.
    pub(in crate::model) fn texts(&self, name: &str) -> Vec<Field<String>> {
        self.items(name).into_iter().map(|item| self.reader.string(item, placeholder::in_text)).collect()
    }

    /// The strings of a list that are known.
    pub(in crate::model) fn known_texts(&self, name: &str) -> Vec<String> {
        self.texts(name).iter().filter_map(Field::known).cloned().collect()
    }

    /// The words of a command: something unknown when it is no list.
    pub(in crate::model) fn words(&self, name: &str) -> Option<Spanned<Vec<Field<String>>>> {
        self.get(name).map(|at| self.reader.words(at))
    }

    pub(in crate::model) fn labels(&self, name: &str) -> Labels {
        self.get(name).map_or_default(|at| self.reader.labels(at))
    }

    pub(in crate::model) fn items(&self, name: &str) -> Vec<At<'t>> {
        self.get(name).map_or_default(|at| self.reader.items(at))
    }

    /// A mapping's fields.
    pub(in crate::model) fn fields(&self, name: &str, mapping: &'static Mapping) -> Option<Fields<'r, 't>> {
        self.get(name).and_then(|at| self.reader.fields(at, mapping))
    }

    /// The same for what a pod and its containers may both have. Where all `others` have a field that does not belong here,
    /// it is superfluous, for the reason that is given with them.
    pub(in crate::model) fn fields_beside(
        &self,
        name: &str,
        mapping: &'static Mapping,
        (others, reason): (&[Node<'_>], &'static str),
    ) -> Option<Fields<'r, 't>> {
        let said = |entry: &Entry<'_>| {
            let value = repair::Value::copied(entry.value);
            let own = |other: &Node<'_>| repair::Value::copied(other.get(name)?.value.get(entry.key)?.value);
            let is_said = value.is_some() && !others.is_empty() && others.iter().all(|other| own(other) == value);
            is_said.then_some(reason)
        };
        self.get(name).and_then(|at| self.reader.fields_below(at, mapping, None, &said))
    }

    /// The same for what is there whatever it looks like: without any fields where a placeholder or something wrong stands.
    pub(in crate::model) fn written(&self, name: &str, mapping: &'static Mapping) -> Option<Fields<'r, 't>> {
        let at = self.get(name)?;
        Some(self.reader.fields(at, mapping).unwrap_or(Fields { reader: self.reader, at }))
    }

    /// The fields of each mapping in a list.
    pub(in crate::model) fn each(&self, name: &str, mapping: &'static Mapping) -> Vec<Fields<'r, 't>> {
        self.items(name).into_iter().filter_map(|item| self.reader.fields(item, mapping)).collect()
    }

    /// Holds fields to their types that nothing here depends on, but that the API server refuses the object for.
    pub(in crate::model) fn hold(&self, integers: &[&str], booleans: &[&str]) {
        if self.reader.schema != Schema::Kubernetes {
            return;
        }
        for entry in self.entries() {
            if integers.contains(&entry.key) {
                self.reader.int(At::entry(&entry));
            } else if booleans.contains(&entry.key) {
                self.reader.boolean(At::entry(&entry));
            }
        }
    }

    /// Holds the amounts in `resources` to their form, where nothing here depends on them.
    pub(in crate::model) fn hold_amounts(&self) {
        let resources = self.at.node.get("resources").map(|entry| entry.value);
        for amounts in ["requests", "limits"].iter().filter_map(|name| resources?.get(name)) {
            for amount in amounts.value.entries() {
                self.reader.quantity(At::entry(&amount));
            }
        }
    }

    /// The reader, for what has a form of its own.
    pub(in crate::model) fn reader(&self) -> &'r Reader {
        self.reader
    }

    fn read<T>(&self, name: &str, read: impl FnOnce(&Reader, At<'t>) -> Field<T>) -> Field<T> {
        self.get(name).map_or(Field::Absent, |at| read(self.reader, at))
    }
}
