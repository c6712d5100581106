//! The types of the API's fields, from `data/api-types.txt`. Only keys that it does not know make anybody ask.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// What a field takes.
#[derive(Debug)]
pub(super) enum Type {
    Boolean,
    Integer,
    String,
    /// A port, or an amount of pods.
    IntOrString,
    Quantity,
    /// One of some words.
    Choice(Vec<&'static str>),
    List(Box<Type>),
    /// A mapping with any keys.
    Map(Box<Type>),
    /// One that has [`members`].
    Named(&'static str),
}

/// A field of a type.
#[derive(Debug)]
pub(super) struct Member {
    pub(super) name: &'static str,
    pub(super) takes: Type,
    pub(super) is_required: bool,
}

static TYPES: LazyLock<BTreeMap<&str, Vec<Member>>> = LazyLock::new(|| {
    let lines = include_str!("../../data/api-types.txt").lines().filter(|line| !line.starts_with('#'));
    let member = |field: &'static str| {
        let (name, takes) = field.split_once(':')?;
        Some(Member { name: name.trim_end_matches('!'), takes: Type::read(takes), is_required: name.ends_with('!') })
    };
    let types = lines.filter_map(|line| line.split_once(' '));
    types.map(|(name, fields)| (name, fields.split(' ').filter_map(member).collect())).collect()
});

impl Type {
    fn read(text: &'static str) -> Self {
        let inner = |mark| text.strip_prefix(mark).map(|rest| Box::new(Self::read(rest)));
        let words = || text.strip_prefix('=').map(|all| Self::Choice(all.split('|').collect()));
        inner("[]").map(Self::List).or_else(|| inner("{}").map(Self::Map)).or_else(words).unwrap_or(match text {
            "boolean" => Self::Boolean,
            "integer" => Self::Integer,
            "string" => Self::String,
            "IntOrString" => Self::IntOrString,
            "Quantity" => Self::Quantity,
            _ => Self::Named(text),
        })
    }
}

/// The fields of a type; none where they are not known.
pub(super) fn members(owner: &str) -> &'static [Member] {
    TYPES.get(owner).map_or(&[], Vec::as_slice)
}

/// One of them.
pub(super) fn member(owner: &str, name: &str) -> Option<&'static Member> {
    members(owner).iter().find(|member| member.name == name)
}

/// Whether any type has a field of a name.
pub(super) fn is_field(name: &str) -> bool {
    static NAMES: LazyLock<BTreeSet<&str>> = LazyLock::new(|| TYPES.values().flatten().map(|it| it.name).collect());
    NAMES.contains(name)
}
