//! Fixes are tried before they are made: what is right for the file that it changes may arm a budget, or meet a patch or
//! a name, in another one.

use std::collections::BTreeMap;

use super::apply::{Taken, round_of};
use super::rounds::{Tried, WOULD_HARM, brings_error, reveals};
use crate::repair::Applicability;
use crate::report::Diagnostic;
use crate::source::Sources;

/// Whether a finding has a fix that lets a hook run, which may then take too long.
pub(crate) fn wakes_a_hook(diagnostic: &Diagnostic) -> bool {
    const RULES: &[&str] = &["prestop-sh-c-split", "prestop-shell-syntax-without-shell", "prestop-unexpanded-variable"];
    diagnostic.finding.fix.is_some() && RULES.contains(&diagnostic.rule.id)
}

/// Whether a fix may bring an error: not one that is safe wherever it is made, nor one without which nobody can tell.
pub(crate) fn needs_trial(diagnostic: &Diagnostic) -> bool {
    let fix = diagnostic.finding.fix.as_ref().filter(|fix| !fix.edits.is_empty());
    fix.is_some_and(|fix| fix.applicability == Applicability::Unsafe || wakes_a_hook(diagnostic))
        && !reveals(diagnostic.rule)
}

/// Takes back the fixes of findings that bring an error. Others are known to be there, too, but are kept quiet.
pub(crate) fn withdraw(
    sources: &Sources<'_>,
    diagnostics: &mut [Diagnostic],
    silenced: &[Diagnostic],
    tried: Tried<'_>,
) {
    let known = diagnostics.iter().chain(silenced).collect();
    let mut trial = Trial { sources, known, before: None, tried, harmful: Vec::new() };
    let doubtful = diagnostics.iter().enumerate().filter(|(_, diagnostic)| needs_trial(diagnostic));
    for together in apart(doubtful.collect()) {
        trial.sift(&together);
    }
    for index in trial.harmful {
        if let Some(diagnostic) = diagnostics.get_mut(index) {
            diagnostic.finding.fix = None;
            diagnostic.finding.by_hand = Some(WOULD_HARM);
        }
    }
}

/// A finding with its number.
type Numbered<'r> = (usize, &'r Diagnostic);

/// Sorts findings into groups whose fixes do not touch one another, so that each group can be tried at once.
fn apart(findings: Vec<Numbered<'_>>) -> Vec<Vec<Numbered<'_>>> {
    let mut groups: Vec<(Taken, Vec<Numbered<'_>>)> = Vec::new();
    for finding in findings {
        let edits = finding.1.finding.fix.as_ref().map_or(&[][..], |fix| &fix.edits);
        let place = groups.iter_mut().position(|(taken, _)| taken.take(edits));
        if let Some((_, group)) = place.and_then(|place| groups.get_mut(place)) {
            group.push(finding);
        } else {
            let mut taken = Taken::default();
            taken.take(edits);
            groups.push((taken, vec![finding]));
        }
    }
    groups.into_iter().map(|(_, group)| group).collect()
}

struct Trial<'t> {
    sources: &'t Sources<'t>,
    /// What is found without any fix, by those rules that somebody asked.
    known: Vec<&'t Diagnostic>,
    /// What all rules find then: asked for when an error is not among what is known.
    before: Option<Vec<Diagnostic>>,
    tried: Tried<'t>,
    harmful: Vec<usize>,
}

impl Trial<'_> {
    /// Finds out which of some fixes bring an error, by halves.
    fn sift(&mut self, fixes: &[Numbered<'_>]) {
        if fixes.is_empty() || !self.harms(fixes) {
            return;
        }
        if let [(index, _)] = fixes {
            self.harmful.push(*index);
            return;
        }
        let (first, second) = fixes.split_at(fixes.len() / 2);
        self.sift(first);
        self.sift(second);
    }

    fn harms(&mut self, fixes: &[Numbered<'_>]) -> bool {
        let round = round_of(self.sources, fixes.iter().map(|(_, diagnostic)| *diagnostic), Applicability::Unsafe);
        if round.texts.is_empty() {
            return false;
        }
        let after = (self.tried)(&round.texts);
        if !brings_error(self.known.iter().copied(), &after, &round.fixed) {
            return false;
        }
        let tried = self.tried;
        let before = self.before.get_or_insert_with(|| tried(&BTreeMap::new()));
        brings_error(&*before, &after, &round.fixed)
    }
}
