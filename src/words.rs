//! What messages say alike: numbers, and selectors that match nothing.

use std::fmt::Display;
use std::time::Duration;

use crate::cluster::unquoted;
use crate::model::{Amount, Spanned};
use crate::repair::Repair;

mod near_miss;

pub(crate) use crate::model::{kubectl, resource};
pub(crate) use near_miss::{OR_ON_PODS, Stray, in_other_namespace};

/// What stands between the path and the line in help that is about a script or a Dockerfile.
pub(crate) const AT_LINE: &str = "`, line ";

/// How help begins that changes an Application, and no workload.
pub(crate) const IN_ARGO_CD: &str = "have Argo CD";

/// How help begins for a quota that is too small.
pub(crate) const RAISE_QUOTA: &str = "raise the quota";

/// What is said of a label of pods for which their selector has another value.
pub(crate) const OF_THE_PODS: &str = "what the pods have";

/// What takes pods out of a selector, unless a kustomization overwrites it.
pub(crate) const OWN_VALUE: &str = "a value of their own";

/// How a workload is created anew and keeps its pods. Under another name Helm would delete these at once, and a StatefulSet
/// would get other claims, which are empty.
pub(crate) const IN_PLACE: &str = ", under the same name, after `kubectl delete --cascade=orphan`";

/// When to change a Service for what its pods have yet to get.
pub(crate) const IN_TWO_STEPS: &str = "; roll the pods out first, or the Service has no endpoints until they are Ready";

/// `1 replica`, `3 replicas`
pub(crate) fn count(number: impl Copy + Display + PartialEq + From<u8>, noun: &str) -> String {
    if number == 1.into() { format!("1 {noun}") } else { format!("{number} {noun}s") }
}

/// `both pods`, `all 3 pods`
pub(crate) fn all_pods(number: impl Copy + Display + PartialEq + From<u8>) -> String {
    match number {
        _ if number == 1.into() => "the only pod".to_owned(),
        _ if number == 2.into() => "both pods".to_owned(),
        _ => format!("all {number} pods"),
    }
}

/// `10 s`, `2.5 s`; of what never ends, `an endless time`
pub(crate) fn seconds(duration: Duration) -> String {
    if duration == Duration::MAX { "an endless time".to_owned() } else { format!("{} s", duration.as_secs_f64()) }
}

/// What to do about a probe or a hook with two actions.
pub(crate) const ONE_ACTION: &str = "keep one of them; a script in `exec` can do both";

/// Who takes a field away with `null`, outside of charts.
pub(crate) const BY_PATCH: &str = "a patch does it";

/// Gives a line of its own to what was added to help behind a command, which is there to be copied.
pub(crate) fn end_command(help: &mut String) {
    let Some((advice, rest)) = help.split_once("\n  kubectl") else { return };
    if let Some((command, more)) = rest.split_once("; ").filter(|(command, _)| !command.contains('\n')) {
        *help = format!("{advice}\n  kubectl{command}\n{more}");
    }
}

/// Help with a note behind it. Behind a command, or YAML, the note has a line of its own.
pub(crate) fn noted(help: &str, note: &str) -> String {
    let joint = if help.contains('\n') { '\n' } else { ' ' };
    format!("{help}{joint}({note})")
}

/// What to write for an amount that is refused: ``write `maxSurge: 3`, without quotes``
pub(crate) fn write_instead(field: &str, amount: &Amount) -> String {
    match amount {
        Amount::Text(text) => match text.trim().parse::<u32>() {
            Ok(number) => format!("write `{field}: {number}`, without quotes, or `{field}: {number}%`"),
            Err(_) => format!("write an integer or a percentage, such as `{field}: 25%`"),
        },
        Amount::Percent(_) => format!("write a share below 100%, such as `{field}: 25%`"),
        Amount::Count(_) => format!("write `{field}: 1`"),
    }
}

/// The same as a change, where it is certain: a number in quotes.
pub(crate) fn write_number(field: &str, amount: &Spanned<Amount>) -> Option<Repair> {
    match &amount.value {
        Amount::Text(text) => unquoted(field, amount.span, text).filter(|_| text.trim().parse::<u32>().is_ok()),
        Amount::Percent(_) | Amount::Count(_) => None,
    }
}

/// ``Deployment `web`, StatefulSet `db` and 2 more``
pub(crate) fn list(titles: &[String]) -> String {
    joined(titles, "and")
}

/// ``a drain of `node-1` or `node-2` ``, or of what stands for nodes whose names are not known
pub(crate) fn drain_of(nodes: &[String], unnamed: &str) -> String {
    format!("a drain of {}", if nodes.is_empty() { unnamed.to_owned() } else { joined(nodes, "or") })
}

fn joined(titles: &[String], last: &str) -> String {
    match titles {
        [] => String::new(),
        [one] => one.clone(),
        [one, two] => format!("{one} {last} {two}"),
        [one, two, three] => format!("{one}, {two} {last} {three}"),
        [one, two, rest @ ..] => format!("{one}, {two} {last} {} more", rest.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_never_ends_has_no_number() {
        assert_eq!(seconds(Duration::from_millis(2500)), "2.5 s");
        assert_eq!(seconds(Duration::MAX), "an endless time");
    }
}
