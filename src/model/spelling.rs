//! Keys that Kubernetes does not know, and what was probably meant.

mod likeness;

use std::fmt;

use self::likeness::says_the_same;
pub(super) use self::likeness::{Likeness, resembled};
use super::defaults::is_default;
use super::fields::Mapping;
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
    /// Whether nothing is lost with the value of a key: the field that was meant has it by default.
    pub(super) fn is_idle(&self, mapping: &Mapping, value: Node<'_>) -> bool {
        match self {
            Self::Write(name) => is_default(mapping, name, value),
            Self::Move(_, (home, name)) => is_default(home, name, value),
            Self::Drop(_) => true,
            Self::Remove(_) | Self::Replace(_) => value.value() == Value::Null,
            Self::Part | Self::Invert(_) => false,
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
pub(super) fn is_harmless(name: &str, value: Node<'_>) -> bool {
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
    resembled(key, mapping.legal)
        .map(|name| if are_opposites(key, name) { Advice::Invert(name) } else { Advice::Write(name) })
}

/// The one of some names that a key is a slip for, where no doubt is left.
pub(crate) fn surely_meant(key: &str, names: &[&'static str]) -> Option<&'static str> {
    let is_sure = |name: &&str| !matches!(Likeness::of(key, name), Likeness::Related | Likeness::Faint);
    resembled(key, names).filter(is_sure)
}

/// Whether a key says the opposite of a name that it resembles: `runAsRoot`, `unprivileged`.
fn are_opposites(key: &str, name: &str) -> bool {
    let (key, name) = (key.to_ascii_lowercase(), name.to_ascii_lowercase());
    name.replace("non", "") == key
        || key.strip_suffix(&name).is_some_and(|start| ["disable", "no", "non", "un"].contains(&start))
}

/// How many typing mistakes lie between two words.
pub(crate) fn typing_mistakes(a: &str, b: &str) -> usize {
    strsim::osa_distance(a, b)
}
