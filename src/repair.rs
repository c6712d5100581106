//! What a rule wants changed, in terms of values and their places: never of bytes.

mod value;

use std::ops::Range;

pub use value::Value;

use crate::source::Span;

/// What a rule wants changed.
#[derive(Clone, Debug, PartialEq)]
pub struct Repair {
    /// What it does, as an imperative.
    pub title: String,
    /// Whether it may be applied without a look.
    pub applicability: Applicability,
    /// The changes, which belong together.
    pub changes: Vec<Change>,
}

impl Repair {
    /// One that cannot make anything worse.
    pub fn safe(title: impl Into<String>) -> Self {
        Self { title: title.into(), applicability: Applicability::Safe, changes: Vec::new() }
    }

    /// One that a person should look at.
    pub fn risky(title: impl Into<String>) -> Self {
        Self { applicability: Applicability::Unsafe, ..Self::safe(title) }
    }

    /// Leaves it to a person to apply it, if a condition holds.
    #[must_use]
    pub fn risky_if(mut self, condition: bool) -> Self {
        if condition {
            self.applicability = self.applicability.min(Applicability::Unsafe);
        }
        self
    }

    /// Gives a field a value, and makes it and the mappings around it if they are missing. A mapping is merged into the
    /// one that is there.
    #[must_use]
    pub fn set(self, base: Span, path: &[&str], value: impl Into<Value>) -> Self {
        let at = Target::new(base, path);
        self.with(Change::Set { at, value: value.into() })
    }

    /// Takes a field away, and mappings that are left empty with it.
    #[must_use]
    pub fn remove(self, base: Span, path: &[&str]) -> Self {
        self.with(Change::Remove { at: Target::new(base, path) })
    }

    /// Gives a field another name, and its value stays.
    #[must_use]
    pub fn rename(self, base: Span, path: &[&str], key: impl Into<String>) -> Self {
        self.with(Change::Replace { at: Target::new(base, path), key: key.into(), value: None })
    }

    /// Writes another field in the place of one.
    #[must_use]
    pub fn replace(self, base: Span, path: &[&str], key: impl Into<String>, value: impl Into<Value>) -> Self {
        self.with(Change::Replace { at: Target::new(base, path), key: key.into(), value: Some(value.into()) })
    }

    /// The fields that have to go, which a patch has to say: what it leaves out stays.
    pub(crate) fn removed(&self) -> impl Iterator<Item = &str> {
        self.changes.iter().filter_map(|change| match change {
            Change::Replace { at, key, .. } if at.path.last() == Some(key) => None,
            Change::Remove { at } | Change::Replace { at, .. } => at.path.last().map(String::as_str),
            _ => None,
        })
    }

    /// Moves a field to another place, with its value as it is written.
    #[must_use]
    pub fn relocate(self, base: Span, path: &[&str], to: Span, to_path: &[&str]) -> Self {
        self.with(Change::Move { at: Target::new(base, path), to: Target::new(to, to_path) })
    }

    /// Writes other items in the place of some of a list.
    #[must_use]
    pub fn splice(self, list: Span, items: Range<usize>, values: Vec<Value>) -> Self {
        self.with(Change::Splice { at: Target::new(list, &[]), items, values })
    }

    /// Adds an object behind another one: as a document, or as an item where that one is an item of a List.
    #[must_use]
    pub fn append(self, after: Span, object: Value) -> Self {
        self.with(Change::Append { after, object })
    }

    /// Takes a comment away.
    #[must_use]
    pub fn uncomment(self, comment: Span) -> Self {
        self.with(Change::Uncomment { comment })
    }

    /// Does what another one does, too.
    #[must_use]
    pub fn and(mut self, other: Self) -> Self {
        self.applicability = self.applicability.min(other.applicability);
        self.changes.extend(other.changes);
        self
    }

    fn with(mut self, change: Change) -> Self {
        self.changes.push(change);
        self
    }
}

/// A change of a document, in terms of its values.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// A field gets a value.
    Set {
        /// The field.
        at: Target,
        /// The value.
        value: Value,
    },
    /// A field goes.
    Remove {
        /// The field.
        at: Target,
    },
    /// A field gets another name, and perhaps another value.
    Replace {
        /// The field.
        at: Target,
        /// Its new name.
        key: String,
        /// Its new value; none: it keeps the one that it has.
        value: Option<Value>,
    },
    /// A field goes somewhere else.
    Move {
        /// The field.
        at: Target,
        /// Where it goes, its name included.
        to: Target,
    },
    /// Items of a list are replaced.
    Splice {
        /// The list.
        at: Target,
        /// Which items.
        items: Range<usize>,
        /// What comes in their place.
        values: Vec<Value>,
    },
    /// Another object is added.
    Append {
        /// The object that it comes after.
        after: Span,
        /// The new object.
        object: Value,
    },
    /// A comment goes.
    Uncomment {
        /// The comment.
        comment: Span,
    },
}

/// A field: the place of a value that is written in the file, and the keys that lead on from there.
#[derive(Clone, Debug, PartialEq)]
pub struct Target {
    /// The place of a mapping, or of the value itself.
    pub base: Span,
    /// The keys.
    pub path: Vec<String>,
}

impl Target {
    pub(crate) fn new(base: Span, path: &[&str]) -> Self {
        Self { base, path: path.iter().map(|key| (*key).to_owned()).collect() }
    }
}

impl Change {
    /// The same change, its places counted from another one before them.
    pub(crate) fn counted_from(&self, base: u32) -> Self {
        let mut change = self.clone();
        let (place, other) = match &mut change {
            Self::Move { at, to } => (&mut at.base, Some(&mut to.base)),
            Self::Set { at, .. } | Self::Remove { at } | Self::Replace { at, .. } | Self::Splice { at, .. } => {
                (&mut at.base, None)
            }
            Self::Append { after: place, .. } | Self::Uncomment { comment: place } => (place, None),
        };
        for place in std::iter::once(place).chain(other) {
            *place = place.counted_from(base);
        }
        change
    }

    /// A place in the document that is changed.
    pub(crate) fn base(&self) -> Span {
        match self {
            Self::Set { at, .. }
            | Self::Remove { at }
            | Self::Replace { at, .. }
            | Self::Move { at, .. }
            | Self::Splice { at, .. } => at.base,
            Self::Append { after: place, .. } | Self::Uncomment { comment: place } => *place,
        }
    }
}

/// Whether a fix may be applied.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Applicability {
    /// Only shown.
    Shown,
    /// Changes behaviour in a way that a person should look at.
    Unsafe,
    /// Cannot make anything worse.
    Safe,
}

impl Applicability {
    /// The name used in every output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Shown => "shown",
            Self::Unsafe => "unsafe",
            Self::Safe => "safe",
        }
    }
}
