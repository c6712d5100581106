//! What is one finding in several builds, and yet has other numbers in each.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::cluster::GRACE;
use crate::finding::{Finding, Severity};
use crate::lint::project::ended::UNCHANGED;
use crate::repair::Repair;
use crate::report::Built;
use crate::words::RAISE_QUOTA;

/// How many ways to put it are named beside the first.
const NAMED: usize = 3;

/// How help begins where a line is right as it is.
pub(super) const LEAVE: &str = "leave it";

/// What help says that counts in any build: a hook that is longer than the grace period is refused, a budget that spares no pod
/// blocks, and a quota is too small, wherever that is.
const NEEDED: &[&str] = &[GRACE, "`maxUnavailable: 1`", RAISE_QUOTA];

/// How a message differs from another one about the same place.
#[derive(Debug, PartialEq, Eq)]
enum Difference<'m> {
    /// In names at most.
    Names,
    /// In numbers, and so it puts them.
    Numbers(&'m str),
    /// It says something else.
    Sense,
}

/// Whether two messages about one place say the same, be it with other numbers.
pub(super) fn is_one(message: &str, other: &str) -> bool {
    message == other || difference(message, other) != Difference::Sense
}

/// Whether they do so with other numbers.
pub(super) fn differs_in_numbers(message: &str, other: &str) -> bool {
    message != other && matches!(difference(message, other), Difference::Numbers(_))
}

/// What to add to a message for the builds in which it has other numbers: these messages, each with the name of its build.
pub(super) fn in_others(message: &str, others: &[(String, String)]) -> String {
    let mut ways: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (other, name) in others {
        if let Difference::Numbers(way) = difference(message, other) {
            ways.entry(way).or_default().insert(if name.is_empty() { "." } else { name });
        }
    }
    let mut added = String::new();
    for (way, names) in ways.iter().take(NAMED) {
        let named: Vec<&str> = names.iter().copied().take(NAMED).collect();
        let more = if names.len() > NAMED { " and others" } else { "" };
        added.push_str(&format!("; in {}{more}: {way}", named.join(", ")));
    }
    if ways.len() > NAMED {
        added.push_str("; in others with other numbers");
    }
    added
}

/// The repair that is right for two builds: as careful as one of them wants it.
pub(super) fn agreed(one: Option<Repair>, other: Option<&Repair>) -> Option<Repair> {
    let (one, other) = (one?, other?);
    let is_same = (&one.title, &one.changes) == (&other.title, &other.changes);
    is_same.then(|| Repair { applicability: one.applicability.min(other.applicability), ..one })
}

fn difference<'m>(message: &str, other: &'m str) -> Difference<'m> {
    let plain = |text| words(str::split(text, UNCHANGED).next().unwrap_or(text));
    let (ours, theirs) = (plain(message), plain(other));
    let is_alike = |(a, b): &(&Range<usize>, &Range<usize>)| {
        let (a, b) = (read(message, a), read(other, b));
        a == b || is_name(a) && is_name(b)
    };
    let before = ours.iter().zip(&theirs).take_while(is_alike).count();
    let most = ours.len().min(theirs.len()) - before;
    let behind = ours.iter().rev().zip(theirs.iter().rev()).take(most).take_while(is_alike).count();
    let middle = |words: &[Range<usize>]| words.get(before..words.len() - behind).unwrap_or_default().to_vec();
    let (mine, its) = (middle(&ours), middle(&theirs));
    if its.len().max(mine.len()) * 2 > theirs.len().max(ours.len()) {
        return Difference::Sense;
    }
    let numbers = |text: &str, words: &[Range<usize>]| -> Vec<String> {
        let words = words.iter().map(|word| read(text, word)).filter(|word| !is_name(word));
        words.map(digits).filter(|digits| !digits.is_empty()).collect()
    };
    let (Some(first), Some(last)) = (its.first(), its.last()) else { return Difference::Names };
    if numbers(message, &mine) == numbers(other, &its) {
        return Difference::Names;
    }
    // A number without what it counts says nothing.
    let is_bare = read(other, last) == "both" || read(other, last).bytes().all(|byte| byte.is_ascii_digit());
    let end = theirs.get(theirs.len() - behind).filter(|_| is_bare).unwrap_or(last).end;
    // Nor does "1 pod is more than there are" without what stands before its "of".
    let has_verb = its.iter().any(|word| matches!(read(other, word), "is" | "leaves"));
    let start = match theirs.get(..before) {
        Some([.., amount, of]) if has_verb && read(other, of) == "of" => amount.start,
        _ => first.start,
    };
    Difference::Numbers(read(other, &(start..end)).trim_end_matches([',', ':', ';']))
}

fn read<'t>(text: &'t str, range: &Range<usize>) -> &'t str {
    text.get(range.clone()).unwrap_or("")
}

fn digits(word: &str) -> String {
    if word == "both" {
        return "2".to_owned();
    }
    word.chars().filter(char::is_ascii_digit).collect()
}

/// The words of a message. What stands between backticks is one.
fn words(text: &str) -> Vec<Range<usize>> {
    let (mut words, mut start, mut is_quoted) = (Vec::new(), 0, false);
    for (at, char) in text.char_indices().chain([(text.len(), ' ')]) {
        is_quoted ^= char == '`';
        if char == ' ' && (!is_quoted || at == text.len()) {
            if at > start {
                words.push(start..at);
            }
            start = at + 1;
        }
    }
    words
}

/// Whether a word is the name of something: `web-2` between backticks, but neither `60%` nor `replicas: 2`.
fn is_name(word: &str) -> bool {
    let name = word.trim_start_matches('(').strip_prefix('`').and_then(|rest| rest.split('`').next());
    name.is_some_and(|name| !name.contains(' ') && !name.starts_with(|char: char| char.is_ascii_digit()))
}

/// Says so where the pods that one line is to select have other labels in another overlay.
pub(super) fn mind_labels(first: &mut Finding, later: &Finding) {
    const EACH: &str = " (by a patch in each overlay: their pods have different labels)";
    if first.repair.is_some() && later.repair.is_some() && agreed(first.repair.clone(), later.repair.as_ref()).is_none()
    {
        first.help.iter_mut().for_each(|help| help.push_str(EACH));
    }
}

/// Says so where another build is pinned to another node, whose name is the last in its message. Other names that differ, as
/// by a prefix, still mean the same.
pub(super) fn mind_nodes(first: &mut Finding, later: &Finding) {
    const OTHERS: &str = "; some of these name another node";
    let node = |message| str::rsplit(message, '`').nth(1);
    if node(&first.message) != node(&later.message) && !first.message.contains(OTHERS) {
        first.message.push_str(OTHERS);
    }
}

/// Adds to the help of a finding where its way is not to be gone: the same line has other help there, and no repair, or it
/// counts there, too, and takes another step.
pub(super) fn heed((first, of_first): (&mut Finding, &Built), (later, of_later): (&Finding, &Built)) {
    const BUT: &str = "; but in ";
    const MORE: &str = " and others";
    const BY_PATCH: &str = " (by a patch: the line is shared)";
    const BY_VALUES: &str = " (in the values that need it)";
    let has_way = |finding: &Finding, built: &Built| finding.repair.is_some() || !built.wishes.is_empty();
    let (is_open, is_later_open) = (has_way(first, of_first), has_way(later, of_later));
    let name = |built: &Built| built.roots.first().map(|root| root.name.clone()).filter(|name| !name.is_empty());
    let is_needed =
        |help: &str| help.starts_with("once ") || help.starts_with(LEAVE) || NEEDED.iter().any(|it| help.contains(it));
    let counts = (later.severity != Some(Severity::Info)
        || first.severity == later.severity
        || later.help.as_deref().is_some_and(is_needed))
        && name(of_first) != name(of_later);
    let (Some(help), Some(other)) = (&mut first.help, &later.help) else { return };
    let mut ways = help.split(BUT);
    let usual = ways.next().unwrap_or("").trim_end_matches(BY_PATCH).trim_end_matches(BY_VALUES);
    let mut exceptions = ways.filter_map(|way| way.split_once(": "));
    if let Some((there, _)) = exceptions.find(|(_, step)| is_one_step(step, &beyond(usual, other))) {
        if !there.ends_with(MORE) && name(of_later).is_some_and(|name| name != there) {
            *help = help.replacen(&format!("{BUT}{there}: "), &format!("{BUT}{there}{MORE}: "), 1);
        }
        return;
    }
    let is_said = is_one_step(usual, other);
    // What the usual way does on top of the other one is not wrong there.
    let is_more = |rest: &str| rest.starts_with("; ") || rest.starts_with(" and `terminationGracePeriodSeconds");
    let is_said = is_said || is_open == is_later_open && behind(other, usual).is_some_and(is_more);
    let is_full = help.matches(BUT).count() >= NAMED || help.contains('\n') || other.contains('\n');
    if is_said || is_full || is_open == is_later_open && !counts {
        return;
    }
    let turns = is_later_open && !is_open && !help.contains(BUT);
    let (way, stricter, there) = if turns { (other, &*help, of_first) } else { (&*help, other, of_later) };
    let stricter = beyond(if turns { other } else { usual }, stricter);
    let how = if of_first.is_chart { BY_VALUES } else { BY_PATCH };
    let how = if stricter.starts_with(LEAVE) && !way.starts_with(LEAVE) && !way.contains(BUT) { how } else { "" };
    *help = format!("{way}{how}{BUT}{}: {stricter}", name(there).as_deref().unwrap_or("."));
}

/// The condition or the note alone, of a piece of help that only adds one to the usual way.
fn beyond(usual: &str, help: &str) -> String {
    let rest = behind(usual, help).unwrap_or("");
    let condition = rest.strip_prefix(", if ").map(|condition| format!("only if {condition}"));
    condition.or_else(|| Some(format!("likewise, and {}", rest.strip_prefix("; ")?))).unwrap_or_else(|| help.to_owned())
}

/// What a text goes on with, if it begins like another one but for names.
fn behind<'t>(start: &str, text: &'t str) -> Option<&'t str> {
    let (ours, theirs) = (words(start), words(text));
    let (last, others) = ours.split_last()?;
    let at = theirs.get(others.len())?.start;
    let rest = text.get(at..).filter(|_| is_one_step(read(start, &(0..last.start)), read(text, &(0..at))))?;
    let last = read(start, last);
    let other_name = || (is_name(last) && is_name(rest)).then_some(rest.get(1..)?.split_once('`')?.1);
    rest.strip_prefix(last).or_else(other_name)
}

/// Whether two pieces of help differ in names at most.
fn is_one_step(one: &str, other: &str) -> bool {
    let steps = |text| words(text).into_iter().map(move |word| without_name(read(text, &word), text));
    steps(one).eq(steps(other))
}

/// What is left of a word without a name in it: the key of `app: web`, where a text calls something `web`.
fn without_name<'t>(word: &'t str, text: &str) -> Option<&'t str> {
    let is_named = |value: &str| value.split_once('`').is_some_and(|(name, _)| text.contains(&format!(" `{name}`")));
    match word.split_once(": ") {
        Some((key, value)) if is_named(value) => Some(key),
        _ => Some(word).filter(|word| !is_name(word)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_may_differ() {
        let other = "Deployment `web-2` has 1 replica, the default: requests to Service `web-2` stop";
        assert_eq!(
            difference("Deployment `web` has 1 replica: requests to Service `web` stop", other),
            Difference::Names
        );
    }

    #[test]
    fn numbers_come_with_what_they_count() {
        let one = "Deployment `web` has 2 replicas, and all of them may go at once";
        let other = "Deployment `web` has 3 replicas, and all of them may go at once";
        assert_eq!(difference(one, other), Difference::Numbers("3 replicas"));
        let one = "`minAvailable: 60%` of 1 pod (rounded up to 1) leaves none to spare, so it never ends";
        let other = "`minAvailable: 60%` of 2 pods (rounded up to 2) leaves none to spare, so it never ends";
        assert_eq!(difference(one, other), Difference::Numbers("2 pods (rounded up to 2)"));
        let others =
            [(other.to_owned(), "b".to_owned()), (one.to_owned(), "c".to_owned()), (other.to_owned(), "a".to_owned())];
        assert_eq!(in_others(one, &others), "; in a, b: 2 pods (rounded up to 2)");
    }

    #[test]
    fn a_verb_comes_with_its_subject() {
        let message =
            |middle| format!("budget `web` allows no eviction: {middle}, so a drain of their node never ends");
        let (one, other) = ("`min: 2` of 2 pods leaves none to spare", "`min: 2` of 1 pod is more than there are");
        assert_eq!(difference(&message(one), &message(other)), Difference::Numbers(other));
    }

    #[test]
    fn the_age_of_a_file_is_no_number_of_a_finding() {
        let plain = "a drain of the node of its 1 pod waits for it, and so it never ends";
        assert!(!differs_in_numbers(&format!("{plain}{UNCHANGED} 2024-05"), plain));
    }

    #[test]
    fn help_for_another_build_does_not_repeat_the_usual_one() {
        let usual = "add a hook to `prd-web` of `prd-shop`";
        assert_eq!(beyond(usual, "add a hook to `web` of `shop`, if there is room"), "only if there is room");
        assert_eq!(beyond(usual, &format!("{usual}; mind its strategy")), "likewise, and mind its strategy");
        assert_eq!(beyond("set `replicas: 2`", "set `replicas: 3`; wait"), "set `replicas: 3`; wait");
    }

    #[test]
    fn a_label_after_the_name_of_an_object_is_no_other_step() {
        assert!(is_one_step("give Job `eu-load` `app: eu-load`;", "give Job `us-load` `app: us-load`;"));
        assert!(!is_one_step("give Job `eu-load` `app: load`", "give Job `us-load` `app: job`"));
    }

    #[test]
    fn another_sentence_is_another_finding() {
        assert!(!is_one("the update of `web` waits for its volume", "the 2 pods of `web` share a volume for one node"));
    }
}
