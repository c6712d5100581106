//! What a template would print with other values, where an edit writes.

use super::template::{Kind, Piece, inside};
use crate::finding::Edit;
use crate::yaml::indentation;

/// Whether an edit of a template writes where something stands that was not printed this time: an action behind a new
/// value, or the key of a new field in a condition, in a definition that is included beside it, or in values that are printed
/// there. `all` are the templates of the chart.
pub(super) fn meets_unprinted(text: &str, edit: &Edit, all: &[(&str, Vec<Piece>)]) -> bool {
    let (Some(before), Some(behind)) = (text.get(..edit.span.start as usize), text.get(edit.span.end as usize..))
    else {
        return false;
    };
    if edit.text.contains("exec ") && may_go_on(text, edit.span.end as usize) {
        return true;
    }
    if !edit.text.contains('\n') {
        let is_value = before.trim_end_matches(' ').ends_with(':') && !edit.text.is_empty();
        return is_value && behind.trim_start_matches(' ').starts_with("{{");
    }
    let mut new = edit.text.lines().filter(|line| !line.trim().is_empty()).peekable();
    let Some(column) = new.peek().map(|line| indentation(line)).filter(|_| edit.span.start == edit.span.end) else {
        return false;
    };
    let key =
        |line: &str| Some(line.get(column..)?.split_once(':')?.0.to_owned()).filter(|it| !it.starts_with([' ', '-']));
    let is_beside =
        |line: &&str| indentation(line) >= column || line.trim_start().starts_with("{{") || line.trim().is_empty();
    let mut beside: Vec<&str> = before.lines().rev().take_while(is_beside).collect();
    beside.reverse();
    beside.extend(behind.lines().take_while(is_beside));
    let is_open = prints_any_field(&beside, column, all);
    let included = included_by(&beside.concat(), all);
    let (before, behind) = (without_actions(before), without_actions(behind));
    let is_written = |line: &&str| !line.trim().is_empty() && !line.trim_start().starts_with('#');
    let is_inside = |line: &&str| indentation(line) >= column && !line.starts_with("---");
    let above = before.lines().rev().filter(is_written).take_while(is_inside);
    let siblings: Vec<String> =
        above.chain(behind.lines().filter(is_written).take_while(is_inside)).filter_map(key).collect();
    let may_be_refused = |key: &str| {
        OF_ONE_KIND.contains(&key) && may_be_another_kind(text, edit.span.start as usize)
            || key == "rollingUpdate" && beside.iter().any(|line| line.trim_start().starts_with("type: {{"))
    };
    new.filter_map(key).any(|key| is_open || siblings.contains(&key) || included.contains(&key) || may_be_refused(&key))
}

/// Whether a place is in a block of text that has more lines, in a condition.
fn may_go_on(text: &str, at: usize) -> bool {
    let Some((before, behind)) = text.split_at_checked(at) else { return false };
    let is_action = |line: &str| line.trim_start().starts_with("{{");
    let mut above = before.lines().rev().filter(|line| !line.trim().is_empty() && !is_action(line));
    let column = above.next().map_or(0, indentation);
    let head = above.find(|line| indentation(line) < column).unwrap_or("");
    let mut lines = behind.lines().skip(usize::from(!before.ends_with('\n'))).filter(|line| !line.trim().is_empty());
    head.trim_end().trim_end_matches(['-', '+']).ends_with(['|', '>'])
        && lines.next().is_some_and(is_action)
        && lines.find(|line| !is_action(line)).is_some_and(|line| indentation(line) >= column)
}

/// Whether values are printed as fields of a mapping with some lines, not as the items of a list in the same column.
fn prints_any_field(lines: &[&str], column: usize, all: &[(&str, Vec<Piece>)]) -> bool {
    let (mut is_in_list, mut is_in_item) = (false, false);
    lines.iter().any(|line| {
        let words = line.trim();
        if words.starts_with("{{") {
            let by = words.rsplit_once("indent ").and_then(|(_, it)| it.split([' ', ')', '}']).next()?.parse().ok());
            return !is_in_list && by == Some(column) && prints_values(words, all);
        }
        if !words.is_empty() && !words.starts_with('#') {
            let is_own = indentation(line) == column;
            is_in_list = if is_own { words.starts_with('-') || words.ends_with(':') } else { is_in_item };
            is_in_item = if is_own { words.starts_with('-') } else { is_in_item };
        }
        false
    })
}

/// Whether an action prints values as they are: by itself, by Bitnami's library, or by a definition without fields of its own.
fn prints_values(action: &str, all: &[(&str, Vec<Piece>)]) -> bool {
    let prints = |text: &str| ["toYaml", "tplvalues.", "tpl "].iter().any(|word| text.contains(word));
    let is_bare = |body: &str| without_actions(body).trim().is_empty();
    prints(action) || definitions(all).any(|(name, body)| action.contains(name) && prints(body) && is_bare(body))
}

/// Fields that some kinds of workloads have and others do not.
const OF_ONE_KIND: [&str; 5] =
    ["podManagementPolicy", "progressDeadlineSeconds", "replicas", "strategy", "updateStrategy"];

/// Whether values choose the kind of the document that goes on at a place of a template.
fn may_be_another_kind(text: &str, at: usize) -> bool {
    let before = text.get(..at).unwrap_or(text).lines().rev().take_while(|line| !line.starts_with("---"));
    let kinds: Vec<&str> = before.filter(|line| line.starts_with("kind:")).collect();
    kinds.len() > 1 || kinds.iter().any(|line| line.contains("{{"))
}

/// The outermost keys that the definitions print which a text includes, be it by way of others.
fn included_by(text: &str, all: &[(&str, Vec<Piece>)]) -> Vec<String> {
    let (mut unused, mut texts, mut keys) = (definitions(all).collect::<Vec<_>>(), vec![text], Vec::new());
    while let Some(text) = texts.pop() {
        for (_, body) in unused.extract_if(.., |(name, _)| text.contains(*name)) {
            let printed = without_actions(body);
            let lines = printed.lines().filter(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'));
            // What is in an item, such as another container, is no field of this mapping.
            if lines.clone().next().is_some_and(|first| first.trim_start().starts_with("- ")) {
                continue;
            }
            let column = lines.clone().next().map_or(0, indentation);
            keys.extend(lines.filter_map(|line| Some(line.get(column..)?.split_once(':')?.0.to_owned())));
            texts.push(body);
        }
    }
    keys
}

/// The definitions of some templates: the name of each, in its quotes, and its text.
fn definitions<'t>(all: &'t [(&str, Vec<Piece>)]) -> impl Iterator<Item = (&'t str, &'t str)> {
    all.iter().flat_map(|(text, pieces)| {
        pieces.iter().enumerate().filter(|(_, piece)| piece.kind == Kind::Define).filter_map(|(at, start)| {
            let end = pieces.get(at + inside(pieces, at).count() + 1)?;
            Some((text.get(start.text.clone())?.split_once(' ')?.1.trim(), text.get(start.place.end..end.place.start)?))
        })
    })
}

/// The literal text of a template.
fn without_actions(text: &str) -> String {
    let mut parts = text.split("{{");
    let first = parts.next().unwrap_or("");
    std::iter::once(first).chain(parts.filter_map(|part| Some(part.split_once("}}")?.1))).collect()
}
