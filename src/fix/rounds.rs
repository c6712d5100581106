//! Fixes round after round, until there are no more: one may make others possible.
//!
//! What is right for the file that it changes may meet a patch, a budget or a name in another one. So after each round all
//! is checked again, and a fix that brings an error is left out.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use super::apply::{Round, round_of};
use crate::finding::Severity;
use crate::model::REQUIRED;
use crate::repair::Applicability;
use crate::report::{Diagnostic, ObjectName, Report};
use crate::rule::{ALL, Group, Rule};
use crate::source::{SourceId, Sources};

/// The texts of the files that fixes change.
pub(super) type Texts = BTreeMap<SourceId, String>;

/// What is found in the files with some other texts.
pub(crate) struct Found {
    pub(crate) report: Report,
    /// What all rules find: each with its own severity, and none kept quiet.
    pub(crate) all: Vec<Diagnostic>,
}

/// Checks the files with some other texts.
type Look<'l> = &'l mut dyn FnMut(&Texts) -> Found;

/// What all rounds come to.
pub struct Outcome {
    /// The files that change, in the order of their paths.
    pub files: Vec<FixedFile>,
    /// The rules whose findings were fixed, once for each finding.
    pub fixed: Vec<&'static Rule>,
    /// What is found afterwards.
    pub report: Report,
    /// Whether no fix was left to apply. Otherwise some bring about again what others repair.
    pub settled: bool,
}

/// A file that fixes change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FixedFile {
    /// Its number among the sources.
    pub source: SourceId,
    /// Its path as printed.
    pub path: String,
    /// The text that was read.
    pub before: String,
    /// The text with all fixes.
    pub after: String,
}

/// Why a fix is left out that is right for its own file.
const WOULD_HARM: &str = "it would bring an error elsewhere";

/// Why one is left out that a finding only has because another rule does not run.
const IS_REPLACED: &str = "a rule that is not selected knows more about the cause, and has no fix for it";

/// How often fixes may make others possible.
const ROUNDS: usize = 10;

/// Applies all fixes that are at least so applicable until there are no more, but for those that bring an error. `lint`
/// checks the same files again, with the given texts in place of their own.
pub fn in_rounds(report: Report, least: Applicability, mut lint: impl FnMut(&Texts) -> Report) -> Outcome {
    in_watched_rounds(report, &Vec::new, least, |texts| Found { report: lint(texts), all: Vec::new() })
}

/// The same where reports may not tell all. `at_first` is what all rules find without any fix.
pub(crate) fn in_watched_rounds(
    report: Report,
    at_first: &dyn Fn() -> Vec<Diagnostic>,
    least: Applicability,
    mut look: impl FnMut(&Texts) -> Found,
) -> Outcome {
    let first = LazyCell::new(at_first);
    let careful = |trusts| Careful { least, trusts, first: &first, all: None, refused: BTreeMap::new() };
    let (outcome, last) = all_rounds(report, careful(true), &mut look);
    let is_grave = |it: &&Diagnostic| WORSE_THAN_REFUSAL.contains(&it.rule.id);
    if last.is_some_and(|last| brings_harm(&*first, last.iter().filter(is_grave), &[])) {
        // A fix that was to follow another one has been left out.
        return all_rounds(look(&Texts::new()).report, careful(false), &mut look).0;
    }
    outcome
}

/// What comes of them, and what all rules find after the last one, if there was any.
fn all_rounds(report: Report, mut careful: Careful<'_>, look: Look<'_>) -> (Outcome, Option<Vec<Diagnostic>>) {
    let mut files: BTreeMap<SourceId, FixedFile> = BTreeMap::new();
    let step = |report: &Report, texts: &Texts| {
        let (round, next) = careful.step(report, texts, look)?;
        let sources = Sources::from(&*report.sources);
        for (&source, before) in round.texts.keys().filter_map(|id| Some((id, sources.get(*id)?))) {
            files.entry(source).or_insert_with(|| FixedFile {
                source,
                path: before.path.clone(),
                before: before.text.clone(),
                after: String::new(),
            });
        }
        Some((round, next))
    };
    let (mut report, Round { texts, fixed }, settled) = repeat(report, step);
    careful.leave_out(&mut report);
    let changed = texts.into_iter().filter_map(|(id, after)| Some(FixedFile { after, ..files.remove(&id)? }));
    let files = changed.filter(|file| file.before != file.after).collect();
    (Outcome { files, fixed, report, settled }, careful.all)
}

/// Takes steps until one changes nothing. A step gets how it is and the texts so far, and answers with what it applies and
/// how it is then. The answer is the last state, all that was applied, and whether that was the end: fixes may undo one
/// another.
pub(crate) fn repeat<S>(mut state: S, mut step: impl FnMut(&S, &Texts) -> Option<(Round, S)>) -> (S, Round, bool) {
    let mut all = Round::default();
    let mut seen = BTreeSet::new();
    for _ in 0..ROUNDS {
        let Some((round, next)) = step(&state, &all.texts) else { return (state, all, true) };
        let texts = with(&all.texts, &round);
        if texts == all.texts {
            return (state, all, true);
        }
        if !seen.insert(texts.clone()) {
            break;
        }
        state = next;
        all.texts = texts;
        all.fixed.extend(round.fixed);
    }
    (state, all, false)
}

/// The texts after one more round.
fn with(texts: &Texts, round: &Round) -> Texts {
    let mut texts = texts.clone();
    texts.extend(round.texts.clone());
    texts
}

/// What tells a fix from others, also after others have moved it.
type Name = (&'static str, String, SourceId, Option<ObjectName>);

/// Applies only what brings no error.
struct Careful<'t> {
    least: Applicability,
    /// Whether a fix may bring an error that has a fix of its own.
    trusts: bool,
    /// What all rules find without any fix.
    first: &'t LazyCell<Vec<Diagnostic>, &'t dyn Fn() -> Vec<Diagnostic>>,
    /// What they find after the last round.
    all: Option<Vec<Diagnostic>>,
    /// The fixes that are left out, and why.
    refused: BTreeMap<Name, &'static str>,
}

impl Careful<'_> {
    /// The fixes that can be applied at once, and what is found afterwards. None where there is nothing left to fix.
    fn step(&mut self, report: &Report, texts: &Texts, look: Look<'_>) -> Option<(Round, Report)> {
        let earlier: Vec<Name> = self.refused.keys().cloned().collect();
        let (round, next) = self.round(report, texts, look).or_else(|| {
            // What spoke against these may have been fixed since.
            for name in &earlier {
                self.refused.remove(name);
            }
            self.round(report, texts, look)
        })?;
        self.all = Some(next.all);
        Some((round, next.report))
    }

    /// The same for those that are not left out so far.
    fn round(&mut self, report: &Report, texts: &Texts, look: Look<'_>) -> Option<(Round, Found)> {
        let offered = self.chosen(report);
        if offered.is_empty() {
            return None;
        }
        self.refused.extend(replaced(&offered, self.all()).into_iter().map(|name| (name, IS_REPLACED)));
        // What could not be read, or is refused as a whole, may have errors that are only seen then.
        let turns: BTreeSet<Turn> = offered.iter().map(|diagnostic| Turn::of(diagnostic)).collect();
        turns.into_iter().find_map(|turn| self.sift(report, texts, turn, look))
    }

    /// Takes as many fixes of a turn as bring no error together, in their order. Where some do, each half is tried by itself.
    fn sift(&mut self, report: &Report, texts: &Texts, turn: Turn, look: Look<'_>) -> Option<(Round, Found)> {
        let mut fixes = self.chosen(report);
        fixes.retain(|diagnostic| Turn::of(diagnostic) == turn);
        let sources = Sources::from(&*report.sources);
        let (mut taken, mut best, mut waiting) = (Vec::new(), None, vec![&*fixes]);
        while let Some(some) = waiting.pop() {
            let tried = [&taken, some].concat();
            let round = round_of(&sources, tried.iter().copied(), self.least);
            let after = with(texts, &round);
            if after == *texts {
                continue;
            }
            let next = look(&after);
            if !self.harms(report, &tried, &next, turn) {
                (taken, best) = (tried, Some((round, next)));
            } else if let [culprit] = some {
                self.refused.extend(name(culprit).map(|name| (name, WOULD_HARM)));
            } else {
                let (first, second) = some.split_at(some.len() / 2);
                waiting.extend([second, first]);
            }
        }
        best
    }

    /// Whether something speaks against the fixes of some findings in a report, by what is found after them.
    fn harms(&self, report: &Report, fixed: &[&Diagnostic], next: &Found, turn: Turn) -> bool {
        let fixes = next.report.diagnostics.iter().filter(|_| self.trusts);
        let fixes: BTreeMap<_, _> =
            fixes.filter_map(|it| Some((place(it), it.finding.fix.as_ref()?.applicability))).collect();
        let counts = |it: &&Diagnostic| turn.answers_for(it.rule, fixes.get(&place(it)).copied(), self.least);
        brings_harm(&report.diagnostics, next.report.diagnostics.iter().filter(counts), fixed)
            || brings_harm(self.all(), next.all.iter().filter(counts), fixed)
    }

    /// What all rules find so far.
    fn all(&self) -> &[Diagnostic] {
        self.all.as_deref().unwrap_or_else(|| self.first)
    }

    /// The findings that have a fix to apply.
    fn chosen<'r>(&self, report: &'r Report) -> Vec<&'r Diagnostic> {
        let is_wanted = |diagnostic: &&Diagnostic| {
            let fix = diagnostic.finding.fix.as_ref().filter(|fix| fix.applicability >= self.least);
            fix.is_some() && name(diagnostic).is_some_and(|name| !self.refused.contains_key(&name))
        };
        report.diagnostics.iter().filter(is_wanted).collect()
    }

    /// Says of what is left why it is.
    fn leave_out(&self, report: &mut Report) {
        for diagnostic in &mut report.diagnostics {
            if let Some(why) = name(diagnostic).and_then(|name| self.refused.get(&name)) {
                diagnostic.finding.fix = None;
                diagnostic.finding.by_hand = Some(why);
            }
        }
    }
}

fn name(diagnostic: &Diagnostic) -> Option<Name> {
    let fix = diagnostic.finding.fix.as_ref()?;
    Some((diagnostic.rule.id, fix.title.clone(), fix.edits.first()?.span.source, diagnostic.object.clone()))
}

/// The fixes of findings that are not among `all`, where one without a repair speaks for them.
fn replaced(chosen: &[&Diagnostic], all: &[Diagnostic]) -> Vec<Name> {
    let found: BTreeSet<Place<'_>> = all.iter().map(place).collect();
    let by_hand = all.iter().filter(|it| it.finding.repair.is_none() && it.object.is_some());
    let spoken_for = spoken_for(by_hand);
    let is_replaced =
        |it: &&&Diagnostic| spoken_for.contains(&(it.rule.id, it.object.as_ref())) && !found.contains(&place(it));
    chosen.iter().filter(is_replaced).filter_map(|it| name(it)).collect()
}

/// The rules that are silent about an object beside some findings.
fn spoken_for<'r>(findings: impl Iterator<Item = &'r Diagnostic>) -> BTreeSet<(&'static str, Option<&'r ObjectName>)> {
    findings.flat_map(|it| it.rule.replaces.iter().map(move |rule| (*rule, it.object.as_ref()))).collect()
}

/// Rules about what an object does to others, to data or to its own pods as soon as it is accepted.
const WORSE_THAN_REFUSAL: &[&str] = &[
    "competing-autoscalers",
    "pdb-blocks-eviction",
    "pdb-overlap",
    "probe-command-fails",
    "probe-port-name-unknown",
    "shared-data-folder",
];

/// Rules whose warnings say that an update may never end.
const STALLS: &[&str] =
    &["antiaffinity-blocks-surge", "device-blocks-surge", "hostport-blocks-surge", "rwo-volume-blocks-surge"];

/// In which order fixes are made.
#[derive(Copy, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Turn {
    /// Of what is refused.
    Form,
    /// The same in what was built: its build has worked so far.
    Built,
    /// Of fields without which the object is refused.
    Required,
    /// Of fields that some clients drop, so that the object may run without them.
    Spelling,
    Rest,
}

impl Turn {
    fn of(Diagnostic { rule, finding, built, .. }: &Diagnostic) -> Self {
        match rule.id {
            "misspelled-field" if finding.message.contains(REQUIRED) => Self::Required,
            "misspelled-field" => Self::Spelling,
            _ if reveals(rule) && built.is_some() => Self::Built,
            _ if reveals(rule) => Self::Form,
            _ => Self::Rest,
        }
    }

    /// Whether an error of a rule that comes up speaks against such a fix. That of a form or a spelling may go in the next
    /// round, by a `fix` of its own.
    fn answers_for(self, rule: &Rule, fix: Option<Applicability>, least: Applicability) -> bool {
        let goes = |least| fix >= Some(least);
        let is_news = rule.group != Group::Input || rule.id == "kustomization-refused";
        match self {
            Self::Built if rule.id == "kustomization-refused" => true,
            Self::Form | Self::Built => WORSE_THAN_REFUSAL.contains(&rule.id) && !goes(least),
            Self::Required => is_news && !goes(Applicability::Safe),
            Self::Spelling => (is_news || rule.id == "object-rejected") && !goes(Applicability::Safe),
            Self::Rest => true,
        }
    }
}

/// Whether a rule is about what nobody could judge before it is repaired.
pub(crate) fn reveals(rule: &Rule) -> bool {
    rule.group == Group::Input || rule.replaces.contains(&ALL)
}

/// Whether there is an error, or a warning of a block, that was not there before, and that no fixed finding about its object
/// stood for.
fn brings_harm<'r>(
    before: impl IntoIterator<Item = &'r Diagnostic>,
    after: impl IntoIterator<Item = &'r Diagnostic>,
    fixed: &[&Diagnostic],
) -> bool {
    let mut hidden = spoken_for(fixed.iter().copied());
    hidden.retain(|(rule, _)| !WORSE_THAN_REFUSAL.contains(rule));
    // An info may be an error that is only old, or kept quiet. A warning of a block is of one that is not always there.
    let is_mild = |it: &Diagnostic| it.severity == Severity::Warning && WORSE_THAN_REFUSAL.contains(&it.rule.id);
    let mut known: BTreeMap<_, usize> = BTreeMap::new();
    for diagnostic in before {
        instances(diagnostic).for_each(|instance| *known.entry((instance, is_mild(diagnostic))).or_default() += 1);
    }
    let mut excuses = |key| known.get_mut(&key).filter(|count| **count > 0).map(|count| *count -= 1).is_some();
    let counts = |it: &&Diagnostic| {
        let blocks = || WORSE_THAN_REFUSAL.contains(&it.rule.id) || STALLS.contains(&it.rule.id);
        (it.severity == Severity::Error || it.severity == Severity::Warning && blocks())
            && !hidden.contains(&(it.rule.id, it.object.as_ref()))
    };
    after
        .into_iter()
        .filter(counts)
        .any(|it| !instances(it).all(|instance| is_mild(it) && excuses((instance, true)) || excuses((instance, false))))
}

/// A finding once for each overlay or rendering that it holds in: one in staging is no excuse for one in production.
fn instances(diagnostic: &Diagnostic) -> impl Iterator<Item = (Place<'_>, Option<&str>)> {
    let whole @ (rule, source, _, container) = place(diagnostic);
    let roots = diagnostic.built.iter().flat_map(|built| &built.roots);
    let built = roots.map(move |root| ((rule, source, root.object.as_ref(), container), Some(root.name.as_str())));
    built.chain(diagnostic.built.is_none().then_some((whole, None)))
}

/// What a finding is about, wherever its line is by now.
type Place<'r> = (&'static str, SourceId, Option<&'r ObjectName>, Option<&'r str>);

fn place(diagnostic: &Diagnostic) -> Place<'_> {
    let Diagnostic { rule, finding, object, container, .. } = diagnostic;
    (rule.id, finding.span.source, object.as_ref(), container.as_deref())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each text is replaced by the next one; answers with the last text and whether it stays.
    fn end_of(steps: &[(&str, &str)]) -> (String, bool) {
        let id = SourceId(0);
        let step = |text: &String, _: &Texts| {
            let (_, next) = steps.iter().find(|(from, _)| from == text)?;
            let next = (*next).to_owned();
            Some((Round { texts: BTreeMap::from([(id, next.clone())]), fixed: Vec::new() }, next))
        };
        let (text, _, settled) = repeat("a".to_owned(), step);
        (text, settled)
    }

    #[test]
    fn fixes_that_undo_one_another_end_and_are_told_from_those_that_settle() {
        assert_eq!(end_of(&[]), ("a".to_owned(), true));
        assert_eq!(end_of(&[("a", "b"), ("b", "c")]), ("c".to_owned(), true));
        assert_eq!(end_of(&[("a", "b"), ("b", "c"), ("c", "b")]), ("c".to_owned(), false));
    }
}
