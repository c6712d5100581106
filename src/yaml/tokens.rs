//! Tokens such as `#{IMAGE}#`, `#{Image}` and `##IMAGE##`, which Azure DevOps, Octopus and `sed` replace before anybody
//! reads the text.
//!
//! For YAML a token behind a key or a dash is a comment, and the value nothing. Here it is a string without quotes, as any
//! other placeholder is: nothing would be a claim about what is there in the end.
//! Source: <https://github.com/qetza/replacetokens-task>, "tokenPattern".

use super::Style;
use super::tree::{Kind, NodeData, Text, Tree};
use crate::source::{Span, to_u32};

/// A token where a value could stand.
struct Token {
    /// Where the missing value is: behind the colon, and in a list behind the comment.
    behind: u32,
    /// The dash before it, if it is an item.
    dash: Option<u32>,
    start: u32,
    end: u32,
    /// Whether there is no other value.
    counts: bool,
}

/// Whether a text may have one.
pub(super) fn may_be_in(text: &str) -> bool {
    memchr::memchr_iter(b'#', text.as_bytes())
        .any(|at| matches!(text.as_bytes().get(at + 1), Some(b'{' | b'A'..=b'Z' | b'_')))
}

/// Puts the tokens of a tree where their values are missing.
pub(super) fn fill(tree: &mut Tree<'_>) {
    let text = tree.text;
    let mut tokens: Vec<Token> = tree.comments.iter().filter_map(|comment| token(text, *comment)).collect();
    if tokens.is_empty() {
        return;
    }
    let at = |tokens: &[Token], place: u32| tokens.binary_search_by_key(&place, |token| token.behind).ok();
    for node in &mut tree.nodes {
        if let NodeData { start, end, kind: Kind::Null, .. } = *node
            && start == end
            && let Some(token) = at(&tokens, end).and_then(|index| tokens.get_mut(index))
        {
            token.counts = true;
            let kind = Kind::Str(Text::Source(token.start, token.end));
            *node = NodeData { start: token.start, end: token.end, style: Style::Plain, kind };
        }
    }
    tokens.retain(|token| token.counts);
    // What ends with the missing value ends with the token, and a list that begins with it begins at the dash.
    let found = |place: u32| at(&tokens, place).and_then(|index| tokens.get(index));
    for node in &mut tree.nodes {
        if matches!(node.kind, Kind::Mapping { .. } | Kind::Sequence { .. }) {
            node.start = found(node.start).and_then(|token| token.dash).unwrap_or(node.start);
            node.end = found(node.end).map_or(node.end, |token| token.end);
        }
    }
    // Behind it there may be a real comment.
    tree.comments.retain_mut(|comment| {
        let Ok(index) = tokens.binary_search_by_key(&comment.start, |token| token.start) else { return true };
        let end = tokens.get(index).map_or(comment.end, |token| token.end);
        let rest = text.get(end as usize..comment.end as usize).unwrap_or("");
        comment.start = comment.end - to_u32(rest.trim_start().len());
        comment.start < comment.end
    });
}

fn token(text: &str, comment: Span) -> Option<Token> {
    let written = text.get(comment.start as usize..comment.end as usize)?;
    let end = comment.start + to_u32(in_braces(written).or_else(|| in_hashes(written))?);
    let before = text.get(..comment.start as usize)?.trim_end_matches([' ', '\t']);
    let dash = before.strip_suffix('-').map(|above| to_u32(above.len()));
    let behind = if dash.is_some() { comment.end } else { to_u32(before.len()) };
    Some(Token { behind, dash, start: comment.start, end, counts: false })
}

/// How long the value is that a comment begins with, if that is a token with braces.
fn in_braces(comment: &str) -> Option<usize> {
    let inner = comment.strip_prefix("#{").filter(|inner| !inner.starts_with('{'))?;
    // `#{HOST}#/shop:#{TAG}#` is one value, and what follows a blank and `#` is none, but for another token.
    let mut marks = inner.match_indices(" #").map(|(at, _)| at);
    let end = marks.find(|at| !inner.get(at + 2..).is_some_and(|rest| rest.starts_with('{')));
    let value = inner.get(..end.unwrap_or(inner.len()))?.trim_end();
    // Else it is a mapping that somebody has switched off.
    let is_name = |(name, _): (&str, &str)| name.starts_with(char::is_alphabetic) && !name.contains([':', ',']);
    (value.contains("}#") || value.split_once('}').is_some_and(is_name)).then_some("#{".len() + value.len())
}

/// The same for one of capitals between hashes.
fn in_hashes(comment: &str) -> Option<usize> {
    let name = comment.trim_start_matches('#').trim_start_matches('_');
    let rest = name.trim_start_matches(|it: char| matches!(it, 'A'..='Z' | '0'..='9' | '_' | '-'));
    (name.starts_with(|it: char| it.is_ascii_uppercase()) && rest.starts_with('#'))
        .then(|| comment.find(char::is_whitespace).unwrap_or(comment.len()))
}
