//! What can be done about findings: repairs, and comments that keep them quiet.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use gen_lsp_types as lsp;
use serde_json::json;
use similar::{DiffOp, TextDiff};

use super::client::Client;
use super::publish::{Places, spots};
use super::world::{Open, World};
use crate::finding::Edit;
use crate::fix;
use crate::lint::{Checked, File};
use crate::repair::Applicability;
use crate::report::Diagnostic;
use crate::source::{SourceId, Sources, Span, to_u32};
use crate::suppress::comment_edit;

/// The kind of what repairs all that can be repaired safely. Editors do it when a file is saved, if they are told to.
pub(super) const FIX_ALL: lsp::CodeActionKind = lsp::CodeActionKind::Custom(Cow::Borrowed("source.fixAll.lameduck"));

/// What repairs all is called.
const REPAIR_ALL: &str = "Repair all that lameduck can repair safely";

/// What an editor wants to know.
pub(super) struct Wanted<'p>(pub(super) &'p lsp::CodeActionParams);

impl Wanted<'_> {
    fn has(&self, kind: &lsp::CodeActionKind) -> bool {
        let kind = String::from(kind.clone());
        let holds =
            |outer: &String| kind == *outer || kind.strip_prefix(outer).is_some_and(|rest| rest.starts_with('.'));
        self.0.context.only.as_ref().is_none_or(|only| only.iter().any(|only| holds(&String::from(only.clone()))))
    }

    /// Whether all repairs are asked for by name, and not just whatever there is.
    fn is_fix_all(&self) -> bool {
        let named = |kind: &lsp::CodeActionKind| String::from(kind.clone()).starts_with("source.fixAll");
        self.0.context.only.as_ref().is_some_and(|only| only.iter().any(named)) && self.has(&FIX_ALL)
    }
}

/// Whether the action that repairs all is offered, and with its edits.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum FixAll {
    Not,
    /// The editor asks for the edits when somebody wants them: to find them, a file is checked several times.
    Later,
    Now,
}

impl FixAll {
    /// What is due for findings of a file.
    pub(super) fn of(found: &[Diagnostic], wanted: &Wanted<'_>, client: &Client<'_>) -> Self {
        /// An editor that cannot ask later gets the edits of so many findings at once.
        const FEW: usize = 100;
        let may_be_safe = |one: &Diagnostic| {
            let repair = one.finding.repair.as_ref();
            repair.is_some_and(|repair| repair.applicability == Applicability::Safe)
        };
        if !wanted.has(&FIX_ALL) || !found.iter().any(may_be_safe) {
            Self::Not
        } else if wanted.is_fix_all() {
            Self::Now
        } else if client.resolves {
            Self::Later
        } else if found.len() <= FEW {
            Self::Now
        } else {
            Self::Not
        }
    }
}

/// What can be done about findings in a range of a file, of which all findings are given.
pub(super) fn quick_fixes(
    found: &[Diagnostic],
    file: SourceId,
    sources: &Sources<'_>,
    wanted: &Wanted<'_>,
    places: &Places<'_>,
) -> Vec<lsp::CodeAction> {
    let mut actions = Vec::new();
    if !wanted.has(&lsp::CodeActionKind::QuickFix) {
        return actions;
    }
    let asked = &wanted.0.range;
    let is_asked = |range: &lsp::Range| range.start.line <= asked.end.line && range.end.line >= asked.start.line;
    let is_here = |diagnostic: &&Diagnostic| {
        let mut ranges = spots(diagnostic, file).filter_map(|spot| places.first_line(spot));
        ranges.any(|(_, range)| is_asked(&range))
    };
    let mut here: Vec<Diagnostic> = found.iter().filter(is_here).cloned().collect();
    // As the editor shows them: without what is found out now.
    let shown = here.iter().map(|diagnostic| places.diagnostics(diagnostic, file).filter(|one| is_asked(&one.range)));
    let shown: Vec<Vec<lsp::Diagnostic>> = shown.map(Iterator::collect).collect();
    fix::prepare_some(sources, &mut here);
    for (diagnostic, shown) in here.iter().zip(shown) {
        let action = |title: String, edits: &[Edit], preferred: bool| {
            let edit = workspace_edit(edits, places)?;
            Some(lsp::CodeAction {
                kind: Some(lsp::CodeActionKind::QuickFix),
                diagnostics: Some(shown.clone()),
                is_preferred: preferred.then_some(true),
                edit: Some(edit),
                ..titled(title)
            })
        };
        if let Some(fix) = diagnostic.finding.fix.as_ref().filter(|fix| fix.applicability > Applicability::Shown) {
            let safe = fix.applicability == Applicability::Safe;
            let title = capitalised(&fix.title);
            let title = if safe { title } else { format!("{title} (needs a look)") };
            actions.extend(action(title, &fix.edits, safe));
        }
        let own = sources.get(diagnostic.finding.span.source);
        if let Some(Ok(edit)) = own.map(|own| comment_edit(own, diagnostic, "")) {
            actions.extend(action(format!("Ignore {} here", diagnostic.rule.id), &[edit], false));
        }
    }
    actions
}

/// A sentence as menus begin it.
fn capitalised(title: &str) -> String {
    let mut rest = title.chars();
    rest.next().map_or_else(String::new, |first| first.to_uppercase().chain(rest).collect())
}

/// The action that repairs all, for which the edits are asked later.
pub(super) fn fix_all_later(uri: &lsp::Uri) -> lsp::CodeAction {
    lsp::CodeAction { kind: Some(FIX_ALL), data: Some(json!({ "uri": uri })), ..titled(REPAIR_ALL.to_owned()) }
}

/// Repairs all that can be repaired safely in a file, whose text was read as a whole.
pub(super) fn fix_all(world: &mut World, id: SourceId, open: &Open, client: &Client<'_>) -> Option<lsp::CodeAction> {
    let file = world.workspace.file(id)?;
    let (path, before) = (file.source().path.clone(), file.source().text.clone());
    let only = BTreeSet::from([id]);
    let propose = |world: &World| {
        let mut project = world.project();
        let Checked { diagnostics, .. } = project.check(Some(&only), &world.settings);
        let mut diagnostics = world.unaccepted(diagnostics);
        fix::prepare_some(project.sources(), &mut diagnostics);
        let mut round = fix::round(project.sources(), &diagnostics, Applicability::Safe);
        round.texts.retain(|other, _| *other == id);
        round
    };
    let first = propose(world);
    let (_, mut all, _) = fix::repeat(first, |round, _| {
        if let Some(text) = round.texts.get(&id) {
            world.set(&path, text.clone());
        }
        (!round.texts.is_empty()).then(|| (round.clone(), propose(world)))
    });
    let text = all.texts.remove(&id).unwrap_or_else(|| before.clone());
    world.set(&path, before.clone());
    let source = |id| world.workspace.file(id).map(File::source);
    let edits = difference(id, &before, &text);
    let edit = workspace_edit(&edits, &Places { source: &source, open, client }).filter(|_| !edits.is_empty())?;
    Some(lsp::CodeAction { kind: Some(FIX_ALL), edit: Some(edit), ..titled(REPAIR_ALL.to_owned()) })
}

/// The lines that differ, so that cursors and folds elsewhere stay.
fn difference(id: SourceId, before: &str, after: &str) -> Vec<Edit> {
    let diff = TextDiff::from_lines(before, after);
    let mut starts = vec![0];
    starts.extend(diff.iter_old_slices().scan(0, |end, line| {
        *end += line.len();
        Some(to_u32(*end))
    }));
    let start_of = |line: usize| starts.get(line).copied().unwrap_or(to_u32(before.len()));
    let changes = diff.ops().iter().filter(|op| !matches!(op, DiffOp::Equal { .. }));
    let edit = |op: &DiffOp| {
        let (old, new) = (op.old_range(), op.new_range());
        let text = new.filter_map(|line| diff.new_slice(line)).collect();
        Edit { span: Span::new(id, start_of(old.start), start_of(old.end)), text }
    };
    changes.map(edit).collect()
}

fn titled(title: String) -> lsp::CodeAction {
    lsp::CodeAction {
        title,
        kind: None,
        diagnostics: None,
        is_preferred: None,
        disabled: None,
        edit: None,
        command: None,
        data: None,
        tags: None,
    }
}

/// Edits as the editor takes them; `None` when one is in a file that it cannot name.
fn workspace_edit(edits: &[Edit], places: &Places<'_>) -> Option<lsp::WorkspaceEdit> {
    let Places { open, client, .. } = places;
    let mut by_file: BTreeMap<&str, Vec<lsp::TextEdit>> = BTreeMap::new();
    for edit in edits {
        let (path, range) = places.range(edit.span)?;
        by_file.entry(path).or_default().push(lsp::TextEdit { range, new_text: edit.text.clone() });
    }
    if !client.versioned_edits {
        let mut changes = HashMap::new();
        for (path, edits) in by_file {
            changes.insert(client.uri(path, open)?, edits);
        }
        return Some(lsp::WorkspaceEdit { changes: Some(changes), document_changes: None, change_annotations: None });
    }
    let mut changes = Vec::new();
    for (path, edits) in by_file {
        let text_document = lsp::OptionalVersionedTextDocumentIdentifier {
            version: open.get(path).map(|document| document.version),
            text_document_identifier: lsp::TextDocumentIdentifier { uri: client.uri(path, open)? },
        };
        let edits = edits.into_iter().map(lsp::Edit::TextEdit).collect();
        changes.push(lsp::DocumentChange::TextDocumentEdit(lsp::TextDocumentEdit { text_document, edits }));
    }
    Some(lsp::WorkspaceEdit { changes: None, document_changes: Some(changes), change_annotations: None })
}
