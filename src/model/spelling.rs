//! Keys that Kubernetes does not know, and what was probably meant.

use std::{fmt, iter};

use super::defaults::is_default;
use super::fields::Mapping;
use crate::repair::Repair;
use crate::source::Span;
use crate::yaml::{Node, Value};

/// What to do about a key that a mapping does not know.
pub(super) enum Advice {
    /// To write this name.
    Write(&'static str),
    /// To write this name, which says the opposite.
    Invert(&'static str),
    /// To move it to this place, where it is a field of this mapping.
    Move(String, (&'static Mapping, &'static str)),
    /// To part the key from the dash before it.
    Part,
    /// To remove it, for this reason.
    Remove(&'static str),
    /// The same, where nothing is lost with it.
    Drop(&'static str),
    /// To write something else, since other fields need what it was meant to bring.
    Replace(&'static str),
}

impl Advice {
    /// The key of a mapping by its right name: other capitals mean no other word, a typing mistake is a guess. Or the
    /// mapping without it, if it never had an effect there.
    pub(super) fn repair(&self, key: &str, value: Node<'_>, mapping: Span) -> Option<Repair> {
        match self {
            Self::Write(name) => {
                let is_risky = !says_the_same(key, name) || !is_harmless(name, value);
                let repair = Repair::safe(format!("write `{name}`")).risky_if(is_risky);
                Some(repair.rename(mapping, &[key], *name))
            }
            Self::Remove(_) => Some(Repair::risky(format!("remove `{key}`")).remove(mapping, &[key])),
            Self::Drop(_) => Some(Repair::safe(format!("remove `{key}`")).remove(mapping, &[key])),
            Self::Move(..) | Self::Part | Self::Replace(_) | Self::Invert(_) => None,
        }
    }

    /// The name that the key gets, or keeps in another place.
    pub(super) fn name(&self) -> Option<&'static str> {
        match self {
            Self::Write(name) | Self::Move(_, (_, name)) => Some(name),
            Self::Part | Self::Remove(_) | Self::Drop(_) | Self::Replace(_) | Self::Invert(_) => None,
        }
    }

    /// Whether nothing is lost with the value of a key: the field that was meant has it by default.
    pub(super) fn is_idle(&self, mapping: &Mapping, value: Node<'_>) -> bool {
        match self {
            Self::Write(name) => is_default(mapping, name, value),
            Self::Move(_, (home, name)) => is_default(home, name, value),
            Self::Drop(_) => true,
            Self::Part | Self::Remove(_) | Self::Replace(_) | Self::Invert(_) => false,
        }
    }
}

impl fmt::Display for Advice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Write(name) => write!(f, "write `{name}`"),
            Self::Invert(name) => write!(f, "write `{name}`, with the opposite value"),
            Self::Move(place, _) => write!(f, "move it to {place}"),
            Self::Part => f.write_str("put a blank behind the dash, or remove it"),
            Self::Remove(why) | Self::Drop(why) => write!(f, "remove it: {why}"),
            Self::Replace(how) => f.write_str(how),
        }
    }
}

/// Fields that say which object it is, and where its data are, or that never change. What drops a field that it does not know
/// has made the object without.
pub(crate) const LASTING: &[&str] = &[
    "accessModes",
    "clusterIP",
    "completions",
    "loadBalancerClass",
    "namespace",
    "podManagementPolicy",
    "serviceName",
    "storageClassName",
    "subPath",
    "subPathExpr",
    "volumeClaimTemplates",
    "volumeMode",
    "volumeMounts",
    "volumeName",
];

/// Fields that harm no pod which runs without them, and those without which there is none.
pub(crate) const HARMLESS: &[&str] = &[
    "apiVersion",
    "containerPort",
    "containers",
    "image",
    "initialDelaySeconds",
    "kind",
    "metadata",
    "minReadySeconds",
    "mountPath",
    "preStop",
    "progressDeadlineSeconds",
    "revisionHistoryLimit",
    "spec",
    "template",
    "terminationGracePeriodSeconds",
    "timeoutSeconds",
];

/// Whether a field harms no pod with its value: it gives no less time than the default, and runs nothing but a sleep.
fn is_harmless(name: &str, value: Node<'_>) -> bool {
    match name {
        "terminationGracePeriodSeconds" => matches!(value.value(), Value::Int(30..)),
        "preStop" => only_sleeps(value),
        _ => HARMLESS.contains(&name),
    }
}

/// Whether a field is a hook, or has one, that does more than sleep.
pub(super) fn does_work(name: &str, value: Node<'_>) -> bool {
    match name {
        "lifecycle" => value.entries().any(|hook| !only_sleeps(hook.value)),
        "postStart" | "preStop" => !only_sleeps(value),
        _ => false,
    }
}

fn only_sleeps(hook: Node<'_>) -> bool {
    const WORDS: &[&str] = &["", "bash", "bin", "c", "command", "exec", "s", "seconds", "sh", "sleep", "usr"];
    hook.text().split(|it: char| !it.is_alphabetic()).all(|word| WORDS.contains(&word))
}

/// Containers mount what they make.
const CLAIMS: &str = "only a StatefulSet has it: write `kind: StatefulSet` and a `serviceName`, or name a \
                      PersistentVolumeClaim in `volumes` of the pods";

/// What to do about a key that a mapping does not know. `None`: it resembles nothing.
pub(super) fn advice(key: &str, mapping: &'static Mapping, above: Option<(&'static Mapping, &str)>) -> Option<Advice> {
    if key.strip_prefix('-').is_some_and(|rest| rest.starts_with(|first: char| first.is_ascii_alphabetic())) {
        return Some(Advice::Part);
    }
    if let Some(legal) = mapping.legal.iter().find(|legal| says_the_same(key, legal)) {
        return Some(Advice::Write(legal));
    }
    if let Some((_, why)) = mapping.of_others.iter().find(|(name, _)| *name == key) {
        return Some(if key == "volumeClaimTemplates" { Advice::Replace(CLAIMS) } else { Advice::Remove(why) });
    }
    if says_the_same(key, "nodeAntiAffinity") && mapping.knows("nodeAffinity") {
        return Some(Advice::Replace(
            "there is none: say it in `nodeAffinity`, with `operator: NotIn` or `DoesNotExist`",
        ));
    }
    let places = mapping.elsewhere.iter().copied().chain(above);
    for (other, place) in places {
        match other.legal.iter().find(|legal| says_the_same(key, legal)) {
            Some(name) if *name == key => return Some(Advice::Move(place.to_owned(), (other, name))),
            Some(name) => return Some(Advice::Move(format!("{place}, and write `{name}`"), (other, name))),
            None => {}
        }
    }
    let near = nearest(key, mapping.legal).or_else(|| reworded(key, mapping.legal));
    near.map(|name| if are_opposites(key, name) { Advice::Invert(name) } else { Advice::Write(name) })
}

/// Whether a key says the opposite of a name that it resembles: `runAsRoot`, `unprivileged`.
fn are_opposites(key: &str, name: &str) -> bool {
    let (key, name) = (key.to_ascii_lowercase(), name.to_ascii_lowercase());
    name.replace("non", "") == key
        || key.strip_suffix(&name).is_some_and(|start| ["disable", "no", "non", "un"].contains(&start))
}

/// Whether a key is a name in another style, such as `readiness_probe`.
fn says_the_same(key: &str, name: &str) -> bool {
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
    let lacks_kind = |name: &str| {
        name.strip_prefix(key).is_some_and(|rest| matches!(rest, "Get" | "Probe" | "Seconds" | "Socket"))
            || name.strip_prefix("container").is_some_and(|rest| rest.eq_ignore_ascii_case(key))
    };
    let mut near = names.iter().filter(|name| {
        has_all(name, key) && (is_phrase(key) || lacks_kind(name)) || is_phrase(name) && has_all(key, name)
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

/// How many typing mistakes lie between two words.
pub(crate) fn typing_mistakes(a: &str, b: &str) -> usize {
    strsim::osa_distance(a, b)
}
