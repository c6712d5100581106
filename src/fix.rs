//! Fixes: repairs as edits of a file's bytes.
//!
//! A rule says what shall be different and never how that is written. Here it becomes edits in the file's own style, so
//! that comments, order, quotes, indentation, line ends and anchors around them stay as they are. Then what was edited is
//! read again: unless it comes to exactly what was asked for, there is no fix, and the finding says why.

mod apply;
mod block;
mod edit;
mod flow;
mod look;
mod nearby;
mod order;
mod place;
mod proof;
mod rounds;

pub use crate::repair::{Change, Repair, Target, Value};
pub use apply::{Round, round};
pub(crate) use rounds::reveals;
pub use rounds::{FixedFile, Outcome, in_rounds};
#[cfg(feature = "cli")]
pub(crate) use rounds::{Found, in_watched_rounds, repeat};

use std::borrow::Cow;
use std::ops::Range;

use self::edit::Edits;
use self::look::Look;
use crate::document::{self, Document};
use crate::finding::{Edit, Fix};
use crate::join::{Join, in_turn};
use crate::repair::Applicability;
use crate::report::{Diagnostic, Report};
use crate::source::{Role, Sources, Span, to_u32};
use crate::yaml::Tree;

/// Why there is no fix after all.
type Refusal = &'static str;

/// Turns what the rules want changed into fixes. It reads the documents of findings again, twice, so it takes a while:
/// for whoever wants to see fixes, or to apply them.
pub fn prepare(report: &mut Report) {
    prepare_with(report, &in_turn);
}

/// Does what [`prepare`] does, where `join` can do two things at the same time.
pub fn prepare_with(report: &mut Report, join: Join<'_>) {
    prepare_parts(&Sources::from(&*report.sources), &mut report.diagnostics, join);
}

fn prepare_parts(sources: &Sources<'_>, diagnostics: &mut [Diagnostic], join: Join<'_>) {
    /// Some documents take much longer than others, so that halves would keep one thread waiting.
    const PART: usize = 128;
    let half = if diagnostics.len() <= PART { 0 } else { half(sources, diagnostics) };
    let (first, second) = diagnostics.split_at_mut(half);
    if first.is_empty() || second.is_empty() {
        return prepare_some(sources, diagnostics);
    }
    join(&mut || prepare_parts(sources, first, join), &mut || prepare_parts(sources, second, join));
}

/// How many findings are before the document in the middle, or before the next one if there are none: so that no two
/// threads read one document, which may be a long list of objects.
fn half(sources: &Sources<'_>, diagnostics: &[Diagnostic]) -> usize {
    let middle = diagnostics.len() / 2;
    let document = diagnostics.get(middle).and_then(|diagnostic| {
        let place = diagnostic.finding.span;
        let (view, range) = document::text_around(sources.get(place.source)?, place)?;
        Some(Span::new(place.source, range.start, range.end).counted_to(view.start))
    });
    let Some(document) = document else { return middle };
    let begins_before = |diagnostic: &Diagnostic, offset| {
        let place = diagnostic.finding.span;
        (place.source, place.start) < (document.source, offset)
    };
    match diagnostics.partition_point(|diagnostic| begins_before(diagnostic, document.start)) {
        0 => diagnostics.partition_point(|diagnostic| begins_before(diagnostic, document.end)),
        before => before,
    }
}

/// Does the same for some findings, best in the order of the text: the last document's tree is kept.
pub fn prepare_some(sources: &Sources<'_>, diagnostics: &mut [Diagnostic]) {
    let mut fixer = Fixer { sources, document: None };
    for diagnostic in diagnostics {
        let finding = &mut diagnostic.finding;
        let Some(repair) = finding.repair.as_ref().filter(|_| finding.fix.is_none()) else { continue };
        match fixer.fix(repair) {
            Ok(fix) => finding.fix = Some(fix),
            Err(why) => finding.by_hand = Some(why),
        }
    }
}

/// The edits that a repair comes to.
#[cfg(feature = "cli")]
pub(crate) fn edits_of(sources: &Sources<'_>, repair: &Repair) -> Result<Fix, &'static str> {
    Fixer { sources, document: None }.fix(repair)
}

/// A text with edits, unless these overlap.
#[cfg(feature = "cli")]
pub(crate) fn applied(text: &str, edits: Vec<Edit>) -> Option<String> {
    sorted(edits).ok().and_then(|edits| edited(text, 0, &edits))
}

struct Fixer<'s> {
    sources: &'s Sources<'s>,
    /// The last one, and how it is written.
    document: Option<(Document<'s>, Look)>,
}

fn document_of<'s>(sources: &Sources<'s>, place: Span) -> Result<Document<'s>, Refusal> {
    let source = sources.get(place.source).ok_or("the file is gone")?;
    if source.role != Role::Focus {
        return Err("it would change a file that was not asked about");
    }
    if source.is_recoded {
        return Err("the file is UTF-16; save it as UTF-8 first");
    }
    if source.encoding.is_some() {
        return Err("the file holds bytes that are not UTF-8; save it as UTF-8 first");
    }
    let document = Document::around(source, place).ok_or("the place is in no document")?;
    if document.parsed.error.is_some() {
        return Err("the document has a syntax error");
    }
    Ok(document)
}

impl<'s> Document<'s> {
    fn tree(&self, place: Span) -> Result<&Tree<'s>, Refusal> {
        let holds = |tree: &&Tree<'s>| tree.root().text_span().contains(place);
        // A comment may stand above all values.
        let trees = &self.parsed.trees;
        trees.iter().find(holds).or(trees.first()).ok_or("the place is in no document")
    }
}

impl Fixer<'_> {
    fn fix(&mut self, repair: &Repair) -> Result<Fix, Refusal> {
        let place = repair.changes.first().ok_or("there is nothing to change")?.base();
        if self.document.as_ref().is_none_or(|(document, _)| !document.has(place)) {
            self.document = None;
            let document = document_of(self.sources, place)?;
            let look = Look::new(&document);
            self.document = Some((document, look));
        }
        let (document, look) = self.document.as_ref().ok_or("the place is in no document")?;
        if repair.changes.iter().any(|change| !document.has(change.base())) {
            return Err("it concerns several documents");
        }
        let changes: Cow<'_, [Change]> = match document.base {
            0 => Cow::Borrowed(&repair.changes),
            base => repair.changes.iter().map(|change| change.counted_from(base)).collect(),
        };
        let tree = document.tree(place.counted_from(document.base))?;
        let Edits { mut edits, orphans } = edit::edits(document, tree, look, &changes)?;
        let is_there = |edit: &Edit| document.text.get(edit.span.bytes()) == Some(&edit.text);
        if edits.iter().all(is_there) {
            return Err("this file says so already, and something else changes it");
        }
        let lost = proof::prove(document, tree, &changes, &edits)?;
        for edit in &mut edits {
            edit.span = edit.span.counted_to(document.base);
        }
        // A comment that goes, or that loses what it stood above, may have said why it was so.
        let limit = if lost || orphans { Applicability::Unsafe } else { Applicability::Safe };
        let applicability = repair.applicability.min(limit);
        Ok(Fix { title: repair.title.clone(), applicability, edits })
    }
}

/// A text with edits, which are sorted and do not overlap, of the part that begins at some offset.
fn edited(text: &str, from: u32, edits: &[Edit]) -> Option<String> {
    let mut out = String::with_capacity(text.len() + 64);
    let mut done = 0;
    for edit in edits {
        let start = edit.span.start.checked_sub(from)? as usize;
        out.push_str(text.get(done..start)?);
        out.push_str(&edit.text);
        done = edit.span.end.checked_sub(from)? as usize;
    }
    out.push_str(text.get(done..)?);
    u32::try_from(out.len()).ok().map(|_| out)
}

/// Sorts edits of one fix. Insertions at one place stay in the order in which they were made; anything else that
/// overlaps is refused.
fn sorted(mut edits: Vec<Edit>) -> Result<Vec<Edit>, Refusal> {
    edits.sort_by_key(|edit| (edit.span.start, edit.span.end));
    let apart = |pair: &[Edit]| matches!(pair, [first, second] if first.span.end <= second.span.start);
    if edits.windows(2).all(apart) { Ok(edits) } else { Err("its parts overlap") }
}

fn span_of(document: &Document<'_>, range: Range<usize>) -> Span {
    Span::new(document.place.source, to_u32(range.start), to_u32(range.end))
}
