//! A Go template as pieces: text as it will be printed, and actions.
//!
//! Source: Go's `text/template/parse/lex.go`. Nothing is evaluated.

use std::ops::Range;

/// A piece of a template. Its texts are ranges of the template's own text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Piece {
    pub(super) kind: Kind,
    /// What is printed, or the expression of an action without its brackets, dashes and blanks.
    pub(super) text: Range<usize>,
    /// The action with its brackets; for text the same as `text`.
    pub(super) place: Range<usize>,
}

/// What a piece is.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// Printed as it is written.
    Text,
    /// Prints what its expression comes to.
    Print,
    /// Gives a variable a value.
    Assign,
    If,
    With,
    Range,
    Else,
    End,
    Define,
    /// A definition that is also printed.
    Block,
    Break,
    Continue,
}

impl Kind {
    /// Whether an `end` belongs to it.
    pub(super) fn opens(self) -> bool {
        matches!(self, Self::If | Self::With | Self::Range | Self::Define | Self::Block)
    }
}

/// The pieces between one that opens a block and its `end`, with their numbers.
pub(super) fn inside(pieces: &[Piece], start: usize) -> impl Iterator<Item = (usize, &Piece)> {
    let mut open = 1_usize;
    pieces.iter().enumerate().skip(start + 1).take_while(move |(_, piece)| {
        open = open + usize::from(piece.kind.opens()) - usize::from(piece.kind == Kind::End);
        open > 0
    })
}

/// Where the innermost block begins for which no `end` is left, at the next definition or at the end of a template.
pub fn unclosed(source: &str) -> Option<Range<usize>> {
    let mut open = Vec::new();
    for piece in pieces(source)? {
        match piece.kind {
            Kind::Define if !open.is_empty() => break,
            Kind::End => drop(open.pop()),
            kind if kind.opens() => open.push(piece.place),
            _ => {}
        }
    }
    open.pop()
}

/// Go trims these around a dash.
const BLANKS: [char; 4] = [' ', '\t', '\r', '\n'];

/// The pieces of a template; `None` where a bracket, a comment or a string is left open, which Helm refuses, too.
pub(super) fn pieces(source: &str) -> Option<Vec<Piece>> {
    let mut pieces = Vec::new();
    let mut from = 0;
    let mut trims = false;
    loop {
        let action = source.get(from..)?.find("{{").map(|found| from + found);
        let mut text = from..action.unwrap_or(source.len());
        let body = action.map(|start| start + 2);
        let dash = body.filter(|&start| {
            let mut ahead = source.get(start..).unwrap_or("").chars();
            ahead.next() == Some('-') && ahead.next().is_some_and(|next| BLANKS.contains(&next))
        });
        if trims {
            text.start = text.end - source.get(text.clone())?.trim_start_matches(BLANKS).len();
        }
        if dash.is_some() {
            text.end = text.start + source.get(text.clone())?.trim_end_matches(BLANKS).len();
        }
        if !text.is_empty() {
            pieces.push(Piece { kind: Kind::Text, text: text.clone(), place: text });
        }
        let (Some(start), Some(body)) = (action, body) else { return Some(pieces) };
        let body = if dash.is_some() { body + 2 } else { body };
        let end = closing(source, body)?;
        let mut inside = source.get(body..end)?;
        trims = inside.strip_suffix('-').is_some_and(|before| before.is_empty() || before.ends_with(BLANKS));
        if trims {
            inside = inside.strip_suffix('-')?;
        }
        let expression = inside.trim_matches(BLANKS);
        let offset = body + inside.len() - inside.trim_start_matches(BLANKS).len();
        from = end + 2;
        if !expression.starts_with("/*") {
            pieces.push(Piece {
                kind: kind_of(expression),
                text: offset..offset + expression.len(),
                place: start..from,
            });
        }
    }
}

/// Where the brackets close that an action opened, strings and comments passed over.
fn closing(source: &str, from: usize) -> Option<usize> {
    let rest = source.get(from..)?;
    let blanks = rest.len() - rest.trim_start_matches(BLANKS).len();
    if rest.get(blanks..)?.starts_with("/*") {
        let comment = from + blanks;
        let end = comment + source.get(comment..)?.find("*/")? + 2;
        return Some(end + source.get(end..)?.find("}}")?);
    }
    let bytes = source.as_bytes();
    let mut at = from;
    loop {
        match *bytes.get(at)? {
            quote @ (b'"' | b'\'') => {
                at += 1;
                while *bytes.get(at)? != quote {
                    at += if bytes.get(at) == Some(&b'\\') { 2 } else { 1 };
                }
            }
            b'`' => at += 1 + source.get(at + 1..)?.find('`')?,
            b'}' if bytes.get(at + 1) == Some(&b'}') => return Some(at),
            _ => {}
        }
        at += 1;
    }
}

fn kind_of(expression: &str) -> Kind {
    let word = expression.split(|letter: char| !letter.is_ascii_alphabetic()).next();
    match word.unwrap_or("") {
        "if" => Kind::If,
        "with" => Kind::With,
        "range" => Kind::Range,
        "else" => Kind::Else,
        "end" => Kind::End,
        "define" => Kind::Define,
        "block" => Kind::Block,
        "break" => Kind::Break,
        "continue" => Kind::Continue,
        _ if assignment(expression).is_some() => Kind::Assign,
        _ => Kind::Print,
    }
}

/// The variables that an expression sets, whether it declares them, and the value's expression.
pub(super) fn assignment(expression: &str) -> Option<(Vec<&str>, bool, &str)> {
    let (names, value) = expression.split_once('=')?;
    let (names, declares) = names.strip_suffix(':').map_or((names, false), |names| (names, true));
    let names: Vec<&str> = names.split(',').map(str::trim).collect();
    let is_variable = |name: &&str| {
        name.strip_prefix('$').is_some_and(|rest| rest.chars().all(|letter| letter.is_alphanumeric() || letter == '_'))
    };
    names.iter().all(is_variable).then_some((names, declares, value.trim()))
}

/// The first string of an expression: the name in `define "x"`, `include "x" .` and the like.
pub(super) fn first_string(expression: &str) -> Option<&str> {
    let (_, rest) = expression.split_once('"')?;
    rest.split_once('"').map(|(name, _)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(source: &str) -> Vec<(Kind, &str)> {
        pieces(source).unwrap().iter().map(|piece| (piece.kind, &source[piece.text.clone()])).collect()
    }

    #[test]
    fn dashes_trim_the_text_beside_them() {
        assert_eq!(
            read("a: 1  \n  {{- if .x -}}  \n b {{ .y }} c{{/* no */ -}}\n d"),
            [
                (Kind::Text, "a: 1"),
                (Kind::If, "if .x"),
                (Kind::Text, "b "),
                (Kind::Print, ".y"),
                (Kind::Text, " c"),
                (Kind::Text, "d")
            ]
        );
    }

    #[test]
    fn a_minus_without_a_blank_is_a_number() {
        assert_eq!(read("a {{-3}} b"), [(Kind::Text, "a "), (Kind::Print, "-3"), (Kind::Text, " b")]);
    }

    #[test]
    fn brackets_in_strings_do_not_close() {
        assert_eq!(read(r#"{{ "}}" }}{{ `}}` }}"#), [(Kind::Print, r#""}}""#), (Kind::Print, "`}}`")]);
        assert_eq!(pieces("{{ \"open }}"), None);
        assert_eq!(pieces("{{ open"), None);
    }

    #[test]
    fn variables_are_told_from_comparisons() {
        assert_eq!(assignment("$a, $b := .x"), Some((vec!["$a", "$b"], true, ".x")));
        assert_eq!(assignment("$a = 1"), Some((vec!["$a"], false, "1")));
        assert_eq!(assignment(r#"printf "a=%s" .x"#), None);
    }
}
