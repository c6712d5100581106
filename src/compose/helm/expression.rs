//! The expressions of Go templates: pipelines of commands, each with its operands.

/// A command of a pipeline, as the words that it is written in: brackets, strings and all that belongs to them are one word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Part<'t> {
    pub(super) words: Vec<&'t str>,
}

impl<'t> Part<'t> {
    /// Its first word: the name of a function, if it calls one.
    pub(super) fn name(&self) -> &'t str {
        self.words.first().copied().unwrap_or("")
    }
}

/// An operand.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Operand<'t> {
    /// `.Values.image`; without fields, the dot itself.
    Dot(Vec<&'t str>),
    /// `$root.Values.image`.
    Variable(&'t str, Vec<&'t str>),
    /// A string or a number.
    Literal(&'t str),
    /// A function, or `true`, `false`, `nil`.
    Name(&'t str),
    /// `(...)`, and perhaps fields of what it comes to.
    Group(Vec<Vec<Operand<'t>>>, Vec<&'t str>),
}

/// How deep brackets may nest; whatever is deeper comes to nothing.
const DEEPEST: usize = 24;

/// The commands of a pipeline.
pub(super) fn parts(expression: &str) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    let mut words = Vec::new();
    let mut rest = expression;
    loop {
        rest = rest.trim_start();
        if rest.is_empty() {
            break;
        }
        if let Some(after) = rest.strip_prefix('|') {
            parts.push(Part { words: std::mem::take(&mut words) });
            rest = after;
            continue;
        }
        let length = word(rest);
        let (head, tail) = rest.split_at_checked(length).unwrap_or((rest, ""));
        words.push(head);
        rest = tail;
    }
    parts.push(Part { words });
    parts
}

/// The same, each behind the commands in its brackets: in the order in which they run.
pub(super) fn commands(expression: &str) -> Vec<Part<'_>> {
    commands_within(expression, DEEPEST)
}

fn commands_within(expression: &str, levels: usize) -> Vec<Part<'_>> {
    let mut all = Vec::new();
    for part in parts(expression) {
        let groups = part.words.iter().filter_map(|word| word.strip_prefix('(')?.strip_suffix(')'));
        all.extend(groups.filter(|_| levels > 0).flat_map(|inside| commands_within(inside, levels - 1)));
        all.push(part);
    }
    all
}

/// The keys of the values that a text names: `.Values.image.tag`.
pub fn values_in(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices(".Values.").filter_map(|(at, _)| text.get(at..)?.split([' ', ')', '}', '|']).next())
}

/// How many bytes the first word has.
fn word(text: &str) -> usize {
    let bytes = text.as_bytes();
    let mut depth = 0_usize;
    let mut at = 0;
    while let Some(&byte) = bytes.get(at) {
        match byte {
            b'"' | b'\'' | b'`' => {
                at += 1;
                while bytes.get(at).is_some_and(|&next| next != byte) {
                    at += if byte != b'`' && bytes.get(at) == Some(&b'\\') { 2 } else { 1 };
                }
            }
            b'(' => depth += 1,
            b')' => depth = depth.saturating_sub(1),
            b'|' if depth == 0 => break,
            _ if depth == 0 && byte.is_ascii_whitespace() => break,
            _ => {}
        }
        at += 1;
    }
    let mut end = at.min(text.len()).max(1);
    while !text.is_char_boundary(end) {
        end += 1;
    }
    end
}

/// The commands of a pipeline with their operands.
pub(super) fn pipeline(expression: &str) -> Vec<Vec<Operand<'_>>> {
    pipeline_within(expression, DEEPEST)
}

fn pipeline_within(expression: &str, levels: usize) -> Vec<Vec<Operand<'_>>> {
    parts(expression).iter().map(|part| part.words.iter().map(|word| operand(word, levels)).collect()).collect()
}

fn operand(word: &str, levels: usize) -> Operand<'_> {
    if word.starts_with('(') {
        let (inside, after) = word.rsplit_once(')').unwrap_or((word, ""));
        let inside = inside.get(1..).unwrap_or("");
        return match levels.checked_sub(1) {
            Some(levels) => Operand::Group(pipeline_within(inside, levels), fields_of(after)),
            None => Operand::Literal(""),
        };
    }
    if let Some(rest) = word.strip_prefix('.') {
        return Operand::Dot(fields_of(rest));
    }
    if word.starts_with('$') {
        let (name, rest) = word.split_once('.').unwrap_or((word, ""));
        return Operand::Variable(name, fields_of(rest));
    }
    let quoted = |quote: char| word.strip_prefix(quote).and_then(|rest| rest.strip_suffix(quote));
    if let Some(text) = quoted('"').or_else(|| quoted('`')).or_else(|| quoted('\'')) {
        return Operand::Literal(text);
    }
    if word.starts_with(|letter: char| letter.is_ascii_alphabetic() || letter == '_') {
        Operand::Name(word)
    } else {
        Operand::Literal(word)
    }
}

fn fields_of(text: &str) -> Vec<&str> {
    text.split('.').filter(|field| !field.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pipeline_is_taken_apart() {
        assert_eq!(
            pipeline(r#"default "a | b" .Values.x | indent 4"#),
            [
                vec![Operand::Name("default"), Operand::Literal("a | b"), Operand::Dot(vec!["Values", "x"])],
                vec![Operand::Name("indent"), Operand::Literal("4")],
            ]
        );
    }

    #[test]
    fn brackets_are_one_operand() {
        let inner = vec![vec![Operand::Name("index"), Operand::Variable("$a", vec!["b"]), Operand::Literal("0")]];
        assert_eq!(pipeline("(index $a.b 0).c"), [vec![Operand::Group(inner, vec!["c"])]]);
        assert_eq!(pipeline("."), [vec![Operand::Dot(vec![])]]);
    }

    #[test]
    fn endless_brackets_end() {
        let deep = "(".repeat(100_000) + &")".repeat(100_000);
        assert_eq!(pipeline(&deep).len(), 1);
    }
}
