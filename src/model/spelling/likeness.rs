//! Which name a key resembles, and how much. Many are no slip but a word of their own, from a chart's values, from Compose or
//! from another kind: `podName` is two letters from `nodeName`.

use std::iter;

use crate::model::api;

/// How much a key resembles a name.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(in crate::model) enum Likeness {
    /// In all but its style: `readiness_probe`.
    Same,
    /// `readynessProbe`
    Mistyped,
    /// With words more or less that change nothing: `preStopHook`, `gracePeriod`.
    Reworded,
    /// With words that may: `startPeriodSeconds`. Or a part of it that is a field elsewhere: `readOnly`.
    Related,
    /// It has other words: `nodePool` and `nodePort`, `volumeSnapshotName` and `volumeName`.
    Faint,
}

impl Likeness {
    /// For a key and the name that it [`resembled`].
    pub(in crate::model) fn of(key: &str, name: &str) -> Self {
        const FILLERS: &[&str] = &["container", "count", "hook", "in", "name", "number", "pod", "spec"];
        const MOST_LEFT_OUT: usize = 2;
        let is_idle = |word: &str| words(name).chain(FILLERS.iter().copied()).any(|it| it.eq_ignore_ascii_case(word));
        if says_the_same(key, name) {
            Self::Same
        } else if differ_in_number(key, name) || !api::is_field(key) && is_mistyped(key, name) {
            Self::Mistyped
        } else if lacks_kind(key, name) {
            Self::Reworded
        } else if has_all(name, key) {
            let (few, all) = (words(key).count(), words(name).count());
            match few > 1 && all - few <= MOST_LEFT_OUT {
                true if api::is_field(key) => Self::Related,
                true => Self::Reworded,
                false => Self::Faint,
            }
        } else if !has_all(key, name) {
            Self::Faint
        } else if words(key).all(is_idle) {
            Self::Reworded
        } else if key.to_ascii_lowercase().contains(&name.to_ascii_lowercase()) {
            Self::Related
        } else {
            Self::Faint
        }
    }
}

/// Whether one of two words is the plural of the other.
fn differ_in_number(one: &str, other: &str) -> bool {
    matches!(one.strip_prefix(other).or_else(|| other.strip_prefix(one)), Some("s" | "es"))
}

/// Whether a key differs from a name by slips of the fingers: one in a word, or two in a long one. Another first letter, or
/// another letter in a very short word, makes another word.
fn is_mistyped(key: &str, name: &str) -> bool {
    const VERY_SHORT: usize = 3;
    const LONG: usize = 8;
    let slips = |one: &str, other: &str| strsim::osa_distance(&one.to_ascii_lowercase(), &other.to_ascii_lowercase());
    let is_slip = |(typed, word): (&str, &str)| {
        let is_new = |letter: char| !word.chars().any(|it| it.eq_ignore_ascii_case(&letter));
        let is_other = typed.starts_with(is_new) || word.len() <= VERY_SHORT && typed.contains(is_new);
        let most = if typed.len() >= LONG || typed.len() <= VERY_SHORT && word.starts_with(typed) { 2 } else { 1 };
        !is_other && slips(typed, word) <= most || differ_in_number(typed, word)
    };
    if words(key).count() == words(name).count() {
        words(key).zip(words(name)).all(is_slip)
    } else {
        slips(key, name) <= 1
    }
}

/// The one of some names that a key resembles.
pub(in crate::model) fn resembled(key: &str, names: &[&'static str]) -> Option<&'static str> {
    let same = names.iter().copied().find(|name| says_the_same(key, name));
    same.or_else(|| nearest(key, names)).or_else(|| reworded(key, names))
}

/// Whether a key is a name in another style, such as `readiness_probe`.
pub(super) fn says_the_same(key: &str, name: &str) -> bool {
    let letters = key.bytes().filter(|letter| !matches!(letter, b'-' | b'_'));
    letters.map(|letter| letter.to_ascii_lowercase()).eq(name.bytes().map(|letter| letter.to_ascii_lowercase()))
}

/// The name that is at most two typing mistakes (swaps of neighbours count as one) away. Short keys resemble too much: they
/// are one mistake away from one name alone, or its beginning, as `val` is that of `value`.
fn nearest(key: &str, names: &[&'static str]) -> Option<&'static str> {
    const SHORTEST: usize = 3;
    const SHORT: usize = 4;
    const FURTHEST: usize = 2;
    if key.len() < SHORTEST || !key.is_ascii() {
        return None;
    }
    let close = names.iter().filter(|name| name.len().abs_diff(key.len()) <= FURTHEST);
    if key.len() <= SHORT {
        let mut near = close.filter(|name| name.starts_with(key) || strsim::osa_distance(key, name) == 1);
        return near.next().copied().filter(|_| near.next().is_none());
    }
    let (distance, name) = close.map(|name| (strsim::osa_distance(key, name), *name)).min()?;
    (distance <= FURTHEST).then_some(name)
}

/// The only name that has all words of a key in their order, and more, or the other way around:
/// `terminationGracePeriodSeconds` for `terminationGracePeriod`, `preStop` for `preStopHook`. One word alone says too
/// little, unless only the kind of thing is missing, as for `port`.
fn reworded(key: &str, names: &[&'static str]) -> Option<&'static str> {
    let is_phrase = |name: &str| words(name).nth(1).is_some();
    let mut near = names.iter().filter(|name| {
        has_all(name, key) && (is_phrase(key) || lacks_kind(key, name)) || is_phrase(name) && has_all(key, name)
    });
    near.next().copied().filter(|_| near.next().is_none())
}

/// Whether a name has all words of another in their order.
fn has_all(name: &str, other: &str) -> bool {
    let mut of_name = words(name);
    words(other).all(|word| of_name.any(|its| its.eq_ignore_ascii_case(word)))
}

/// The words of a name: each but the first one begins with a capital.
fn words(name: &str) -> impl Iterator<Item = &str> {
    let mut rest = name;
    iter::from_fn(move || {
        let next = rest.char_indices().skip(1).find(|(_, letter)| letter.is_ascii_uppercase());
        let (word, after) = rest.split_at(next.map_or(rest.len(), |(at, _)| at));
        rest = after;
        (!word.is_empty()).then_some(word)
    })
}

/// Whether a key is a name but for the kind of thing.
fn lacks_kind(key: &str, name: &str) -> bool {
    name.strip_prefix(key).is_some_and(|rest| matches!(rest, "Get" | "Probe" | "Seconds" | "Socket"))
        || name.strip_prefix("container").is_some_and(|rest| rest.eq_ignore_ascii_case(key))
}
