//! Templates that say of themselves which line and which action printed what.
//!
//! A mark stands between two brackets that no manifest has: `⟦t3:120⟧` before text that stands at byte 120 of template 3,
//! `⟦a3:7⟧` and `⟦/⟧` around what piece 7 of template 3 prints, `⟦s3:5⟧` before a loop and `⟦r3:5⟧` at each of its rounds.
//! Between `⟦(⟧` and `⟦)⟧` stands what the next action computes with, and is no part of the output.

use std::collections::BTreeSet;

use super::expression::{Part, commands, parts};
use super::template::{Kind, Piece, assignment, first_string, pieces};

pub(super) const OPEN: char = '\u{27e6}';
pub(super) const CLOSE: char = '\u{27e7}';

/// What marked definitions are called, in front of their names: the plain ones stay for whoever computes with them.
const TWIN: &str = "lameduck:";

/// The two files that stand for a template in the copy of its chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Marked {
    /// In the template's place: its definitions as they are, and the marked text in base64, because Helm parses, splits
    /// and sorts what a template prints.
    pub plain: String,
    /// Beside it, under a name that begins with `_`.
    pub marked: String,
}

/// Marks templates. `names` are those of the files with marked text, to which [`Marked::plain`] refers.
///
/// A template that cannot be read is `None`: Helm refuses it, too.
pub fn mark(templates: &[&str], names: &[String]) -> Vec<Option<Marked>> {
    mark_all(templates, names, false)
}

/// The same, and definitions that objects are computed from are shown with marks, too. For that they run twice, which takes
/// time, and not every chart bears it.
pub fn mark_with_ingredients(templates: &[&str], names: &[String]) -> Vec<Option<Marked>> {
    mark_all(templates, names, true)
}

fn mark_all(templates: &[&str], names: &[String], has_ingredients: bool) -> Vec<Option<Marked>> {
    let read: Vec<Option<Vec<Piece>>> = templates.iter().map(|text| pieces(text)).collect();
    let mut defined = BTreeSet::new();
    for (text, pieces) in templates.iter().zip(&read) {
        let defines = pieces.iter().flatten().filter(|piece| piece.kind == Kind::Define);
        defined.extend(defines.filter_map(|piece| first_string(text.get(piece.text.clone())?)));
    }
    let are_parsed = templates.iter().any(|text| text.contains(".Template.BasePath") && text.contains("fromYaml"));
    let all = templates.iter().zip(&read).zip(names).enumerate();
    all.map(|(number, ((text, pieces), name))| {
        let pieces = pieces.as_ref()?;
        let marked = marked(number, text, pieces, &defined, has_ingredients)?;
        Some(Marked { plain: plain(text, pieces, name, are_parsed), marked })
    })
    .collect()
}

/// The definitions of a template, and a line that prints its marked text. Where templates `are_parsed` by one another,
/// who includes this one gets its own text: Helm makes `.Template` anew for each file that it renders.
fn plain(text: &str, pieces: &[Piece], name: &str, are_parsed: bool) -> String {
    let (mut out, mut own) = (String::new(), String::new());
    let mut depth = 0_usize;
    let mut from = None;
    for piece in pieces {
        if piece.kind == Kind::Define && depth == 0 {
            from = Some(piece.place.start);
        }
        match text.get(piece.text.clone()).filter(|_| are_parsed && from.is_none()) {
            Some(words) if piece.kind == Kind::Text => own += words,
            Some(words) if own.ends_with('{') => own += &format!(" {{{{- {words} }}}}"),
            Some(words) => own += &format!("{{{{ {words} }}}}"),
            None => {}
        }
        if piece.kind.opens() {
            depth += 1;
        } else if piece.kind == Kind::End {
            depth = depth.saturating_sub(1);
            if depth == 0
                && let Some(start) = from.take()
            {
                out += text.get(start..piece.place.end).unwrap_or("");
            }
        }
    }
    let line = format!("\nlameduck: !!binary {{{{ include (printf \"%s/{name}\" .Template.BasePath) . | b64enc }}}}\n");
    if !are_parsed {
        return out + &line;
    }
    let begin = "{{ $_ := set .Template \"lameduck\" true }}";
    out + &format!("{{{{ if .Template.lameduck }}}}{own}{{{{ else }}}}{begin}{line}{{{{ end }}}}")
}

fn marked(
    number: usize,
    text: &str,
    pieces: &[Piece],
    defined: &BTreeSet<&str>,
    has_ingredients: bool,
) -> Option<String> {
    let mut out = String::with_capacity(text.len() * 2);
    for (index, piece) in pieces.iter().enumerate() {
        let words = text.get(piece.text.clone())?;
        // `{` and `{{` would read as `{{` and `{`.
        if piece.kind != Kind::Text && out.ends_with('{') {
            out += &format!("{OPEN}n{CLOSE}");
        }
        if has_ingredients {
            out.extend(computed_with(piece.kind, words).iter().filter_map(|it| ingredient(it, defined)));
        }
        match piece.kind {
            Kind::Text => mark_lines(&mut out, number, piece.text.start, words),
            Kind::Print => {
                let expression = twin_of(words, defined);
                out += &format!("{OPEN}a{number}:{index}{CLOSE}{{{{ {expression} }}}}{OPEN}/{CLOSE}");
            }
            Kind::Define => out += &format!("{{{{ {} }}}}", words.replacen('"', &format!("\"{TWIN}"), 1)),
            Kind::Range => {
                out += &format!("{OPEN}s{number}:{index}{CLOSE}{{{{ {words} }}}}{OPEN}r{number}:{index}{CLOSE}");
            }
            _ => out += &format!("{{{{ {words} }}}}"),
        }
    }
    Some(out)
}

/// The commands of an action whose results are not printed as they are.
fn computed_with(kind: Kind, words: &str) -> Vec<Part<'_>> {
    let words = match kind {
        Kind::Assign | Kind::Print => words,
        Kind::With => words.trim_start_matches("with").trim_start(),
        _ => return Vec::new(),
    };
    let printed = printed_definition(words).filter(|_| kind == Kind::Print).map(|name| format!("\"{name}\""));
    let mut all = commands(assignment(words).map_or(words, |(_, _, value)| value));
    all.retain(|it| it.words.get(1).copied() != printed.as_deref());
    all
}

/// What prints the marked text of a definition that a command includes, if that may be a part of an object.
fn ingredient(command: &Part<'_>, defined: &BTreeSet<&str>) -> Option<String> {
    let ["include", name, dot] = command.words.as_slice() else { return None };
    if name.starts_with('"') && !defined.contains(first_string(name)?) {
        return None;
    }
    // A file that is included by its path has no twin.
    let opening = [
        &format!("if not (contains `/templates/` {name})"),
        &format!("with include (print `{TWIN}` {name}) {dot}"),
        r"if regexMatch `:\s` .",
    ];
    let opening = opening.map(|action| format!("{{{{ {action} }}}}"));
    Some(format!("{}{OPEN}({CLOSE}\n{{{{ . }}}}{OPEN}){CLOSE}{}", opening.concat(), "{{ end }}".repeat(opening.len())))
}

/// Marks the first letter of each line, so that blanks in front of it can be trimmed and indented as without the mark.
fn mark_lines(out: &mut String, number: usize, start: usize, text: &str) {
    let mut at = start;
    for line in text.split_inclusive('\n') {
        let words = line.trim_start_matches([' ', '\t', '\r', '\n']);
        let blanks = line.len() - words.len();
        out.push_str(line.get(..blanks).unwrap_or(""));
        if !words.is_empty() {
            *out += &format!("{OPEN}t{number}:{}{CLOSE}{words}", at + blanks);
        }
        at += line.len();
    }
}

/// The expression with the marked twin of a definition, where its text goes straight to the output. Everywhere else it is
/// computed with, and marks would change the result.
fn twin_of(expression: &str, defined: &BTreeSet<&str>) -> String {
    let included = printed_definition(expression).filter(|name| defined.contains(name));
    match included {
        Some(name) => expression.replacen(&format!("\"{name}\""), &format!("\"{TWIN}{name}\""), 1),
        None => expression.to_owned(),
    }
}

/// Whether a text is one action, which prints a definition as it is.
pub(crate) fn prints_definition(text: &str) -> bool {
    matches!(pieces(text).as_deref(), Some([only]) if text.get(only.text.clone()).and_then(printed_definition).is_some())
}

/// The definition whose text an expression prints as it is, but for blanks.
pub(super) fn printed_definition(expression: &str) -> Option<&str> {
    let parts: Vec<Part<'_>> = parts(expression);
    let (first, filters) = parts.split_first()?;
    let moves_only = |part: &Part<'_>| match part.name() {
        "trim" => part.words.len() == 1,
        "indent" | "nindent" => part.words.len() == 2,
        _ => false,
    };
    if !filters.iter().all(moves_only) {
        return None;
    }
    match first.name() {
        "include" | "template" => {
            let is_literal = first.words.get(1).is_some_and(|name| name.starts_with('"'));
            first_string(expression).filter(|_| is_literal)
        }
        // nindent 4 (include "x" .)
        "indent" | "nindent" if first.words.len() == 3 => {
            let inner = first.words.get(2)?.strip_prefix('(')?.strip_suffix(')')?;
            printed_definition(inner.trim())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn one(text: &str) -> Marked {
        mark(&[text], &["_x.tpl".to_owned()]).remove(0).unwrap()
    }

    #[test]
    fn text_and_actions_are_marked() {
        assert_eq!(one("a: 1\n  b: {{ .x }}\n").marked, "⟦t0:0⟧a: 1\n  ⟦t0:7⟧b: ⟦a0:1⟧{{ .x }}⟦/⟧\n");
    }

    #[test]
    fn definitions_stay_and_get_a_twin() {
        let marked = one("{{ define \"n\" }}x{{ end }}{{ include \"n\" . | nindent 2 }}{{ include \"n\" . | quote }}");
        assert!(marked.plain.starts_with("{{ define \"n\" }}x{{ end }}\nlameduck: !!binary "), "{}", marked.plain);
        assert!(marked.marked.contains("{{ define \"lameduck:n\" }}"), "{}", marked.marked);
        assert!(marked.marked.contains("{{ include \"lameduck:n\" . | nindent 2 }}"), "{}", marked.marked);
        assert!(marked.marked.contains("{{ include \"n\" . | quote }}"), "{}", marked.marked);
    }

    #[test]
    fn a_definition_in_brackets_is_printed_as_it_is() {
        assert_eq!(printed_definition("nindent 4 (include \"n\" .)"), Some("n"));
        assert_eq!(printed_definition("template \"n\" ."), Some("n"));
        assert_eq!(printed_definition("include \"n\" . | fromYaml"), None);
        assert_eq!(printed_definition("include $name ."), None);
        assert_eq!(printed_definition(".x"), None);
    }
}
