//! Applies fixes: those of one file that do not touch at once, the others in later rounds.

use std::collections::BTreeMap;

use super::{Document, document_of, edited, proof, sorted};
use crate::finding::{Edit, Fix};
use crate::repair::Applicability;
use crate::repair::Change;
use crate::report::Diagnostic;
use crate::rule::Rule;
use crate::source::{SourceId, Sources, Span};

/// What one round of fixes comes to.
#[derive(Clone, Debug, Default)]
pub struct Round {
    /// The new texts of the files that change.
    pub texts: BTreeMap<SourceId, String>,
    /// The rules whose findings are fixed, once for each finding.
    pub fixed: Vec<&'static Rule>,
}

/// Applies the fixes of findings that are at least so applicable and do not touch one another.
pub fn round(sources: &Sources<'_>, diagnostics: &[Diagnostic], least: Applicability) -> Round {
    round_of(sources, diagnostics, least)
}

/// The same for some of the findings of a report.
pub(super) fn round_of<'r>(
    sources: &Sources<'_>,
    diagnostics: impl IntoIterator<Item = &'r Diagnostic>,
    least: Applicability,
) -> Round {
    let proposals = diagnostics.into_iter().filter_map(|one| Proposal::of(one, least));
    let (rendered, written): (Vec<_>, Vec<_>) = proposals.partition(|proposal| proposal.changes.is_empty());
    let mut round = round_of_rendered(sources, &rendered);
    let mut by_source: BTreeMap<SourceId, Vec<Proposal<'_>>> = BTreeMap::new();
    for proposal in written {
        let source = proposal.place().source;
        // What was proven for the text as it is has to wait.
        if !round.texts.contains_key(&source) {
            by_source.entry(source).or_default().push(proposal);
        }
    }
    for (id, mut proposals) in by_source {
        proposals.sort_by_key(Proposal::place);
        let mut taken = Taken::default();
        proposals.retain(|proposal| taken.take(&proposal.fix.edits));
        let chosen = proven(sources, proposals);
        if chosen.is_empty() {
            continue;
        }
        let edits = chosen.iter().flat_map(|proposal| proposal.fix.edits.iter().cloned()).collect();
        let text = sources.get(id).map_or("", |source| &source.text);
        if let Some(text) = sorted(edits).ok().and_then(|edits| edited(text, 0, &edits)) {
            round.texts.insert(id, text);
            round.fixed.extend(chosen.iter().map(|proposal| proposal.rule));
        }
    }
    round
}

/// Where edits begin and end. None of them meet, so that the last one before a place ends last.
#[derive(Default)]
struct Taken(BTreeMap<(SourceId, u32), u32>);

impl Taken {
    /// Takes the places of some edits, unless one of them meets another one. Which of two insertions at one place comes
    /// first is for a later round.
    fn take(&mut self, edits: &[Edit]) -> bool {
        let meets = |edit: &Edit| {
            let Span { source, start, end } = edit.span;
            self.0.range((source, 0)..=(source, end)).next_back().is_some_and(|(_, &last)| last >= start)
        };
        let is_apart = !edits.iter().any(meets);
        if is_apart {
            self.0.extend(edits.iter().map(|edit| ((edit.span.source, edit.span.start), edit.span.end)));
        }
        is_apart
    }
}

/// Applies fixes that were proven by rendering what they are a part of: these may be in several files, and several findings
/// may want the same.
fn round_of_rendered(sources: &Sources<'_>, proposals: &[Proposal<'_>]) -> Round {
    let mut by_source: BTreeMap<SourceId, Vec<Edit>> = BTreeMap::new();
    let mut round = Round::default();
    for proposal in proposals {
        let known = |edit: &Edit| by_source.get(&edit.span.source).map_or(&[][..], Vec::as_slice);
        let new: Vec<Edit> = proposal.fix.edits.iter().filter(|edit| !known(edit).contains(edit)).cloned().collect();
        let meets = |edit: &Edit| {
            let is_apart = |other: &Edit| edit.span.end < other.span.start || other.span.end < edit.span.start;
            !known(edit).iter().all(is_apart)
        };
        if !new.iter().any(meets) {
            for edit in new {
                by_source.entry(edit.span.source).or_default().push(edit);
            }
            round.fixed.push(proposal.rule);
        }
    }
    for (id, edits) in by_source {
        let text = sources.get(id).map_or("", |source| &source.text);
        round.texts.extend(sorted(edits).ok().and_then(|edits| Some((id, edited(text, 0, &edits)?))));
    }
    round
}

/// A fix, and what it is meant to do. One without changes was proven by rendering.
struct Proposal<'r> {
    rule: &'static Rule,
    fix: &'r Fix,
    changes: &'r [Change],
}

impl<'r> Proposal<'r> {
    fn of(diagnostic: &'r Diagnostic, least: Applicability) -> Option<Self> {
        let fix = diagnostic.finding.fix.as_ref().filter(|fix| fix.applicability >= least && !fix.edits.is_empty())?;
        let changes = &diagnostic.finding.repair.as_ref()?.changes;
        Some(Self { rule: diagnostic.rule, fix, changes })
    }

    fn renames(&self) -> bool {
        matches!(self.changes, [Change::Replace { value: None, .. }])
    }

    /// Where its first edit is.
    fn place(&self) -> Span {
        self.fix.edits.first().map_or_else(Span::default, |edit| edit.span)
    }
}

/// Proposals for one file that do together what they are meant to do. Where they do not, those of a document stay that
/// give a field its right name, as others may want to add that field, or else the first.
fn proven<'r>(sources: &Sources<'_>, proposals: Vec<Proposal<'r>>) -> Vec<Proposal<'r>> {
    let mut chosen = Vec::new();
    let mut left = proposals.into_iter().peekable();
    while let Some(first) = left.next() {
        let base = first.changes.first().map(Change::base);
        let Some(document) = base.and_then(|base| document_of(sources, base).ok()) else { continue };
        let mut group = vec![first];
        while let Some(next) = left.next_if(|next| document.holds(next)) {
            group.push(next);
        }
        if !document.becomes(&group) {
            let renames = group.iter().any(Proposal::renames);
            group.retain(|proposal| !renames || proposal.renames());
            if !renames || !document.becomes(&group) {
                group.truncate(1);
                group.retain(|first| document.becomes(std::slice::from_ref(first)));
            }
        }
        chosen.extend(group);
    }
    chosen
}

impl Document<'_> {
    fn holds(&self, proposal: &Proposal<'_>) -> bool {
        proposal.changes.first().is_some_and(|change| self.has(change.base()))
    }

    /// Whether all of these together read as intended: before anything is written, the whole document is read again.
    fn becomes(&self, proposals: &[Proposal<'_>]) -> bool {
        let changes: Vec<Change> = proposals.iter().flat_map(|proposal| proposal.changes.iter().cloned()).collect();
        let edits = proposals.iter().flat_map(|proposal| proposal.fix.edits.iter().cloned()).collect();
        let Some(base) = changes.first().map(Change::base) else { return false };
        let (Ok(tree), Ok(edits)) = (self.tree(base), sorted(edits)) else { return false };
        changes.iter().all(|change| tree.root().text_span().contains(change.base()))
            && proof::prove_by_document(self, tree, &changes, &edits).is_ok()
    }
}
