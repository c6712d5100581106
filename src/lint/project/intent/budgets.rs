//! Comments and annotations that say that a budget is meant to block.

use super::{ONE, has_any};
use crate::document::Document;
use crate::lint::{File, locate};
use crate::source::{Span, to_u32};
use crate::yaml::indentation;

/// Words of whoever knows what a budget comes to.
const NO_EVICTION: &[&str] = &[
    " 0 voluntary",
    " zero voluntary",
    " allows no voluntary",
    " allows no eviction",
    " allows 0 disrupt",
    " allows 0 evict",
    " allows zero disrupt",
    " allows zero evict",
];

/// The line of a comment that says that something blocks on purpose. A template and values have no object: there it has to
/// stand right above the place, or above the key that this is in.
pub(super) fn said_at(file: &File, place: Span) -> Option<Span> {
    said_in_object(file, place)
        .or_else(|| said_above(file, place))
        .or_else(|| said_at_top(file, place))
        .or_else(|| annotated_at(file, place))
}

/// An annotation that says so, of the object of a place.
fn annotated_at(file: &File, place: Span) -> Option<Span> {
    let mut annotations = locate::object_at(file, place)?.metadata.annotations.entries.iter();
    annotations.find_map(|it| says_so(std::iter::once((it.place(), it.value.known()?.as_str()))))
}

/// Such a line in the comment that a template begins with, or a file whose comment speaks of each thing in it.
fn said_at_top(file: &File, place: Span) -> Option<Span> {
    let text = file.whole_text()?;
    let head = text.get(..text.split_inclusive('\n').take_while(|line| line.starts_with('#')).map(str::len).sum())?;
    let is_for_all = file.is_template() || has_any(head, &["# Both ", "# Each "]);
    is_for_all.then(|| said_at_end(place, head.trim_end()))?
}

/// Such a line in the object of a place, or right above it.
fn said_in_object(file: &File, place: Span) -> Option<Span> {
    let object = locate::object_at(file, place)?.span;
    let document = Document::around(file.source(), place)?;
    let object = object.counted_from(document.base);
    let tree = document.parsed.trees.iter().find(|tree| tree.root().text_span().contains(object))?;
    let between = |from: u32, to: u32| document.text.get(from as usize..to as usize).unwrap_or("");
    let follows = |from: u32, to: u32| {
        let between = between(from, to);
        between.matches('\n').count() <= 1 && between.trim_matches(|c: char| c.is_whitespace() || c == '-').is_empty()
    };
    // Lines of comments that follow one another are one text.
    for lines in tree.comments().chunk_by(|one, next| follows(one.end, next.start)) {
        let (Some(first), Some(last)) = (lines.first(), lines.last()) else { continue };
        if !object.contains(*first) && !follows(last.end, object.start) {
            continue;
        }
        if let Some(line) = says_so(lines.iter().map(|line| (*line, between(line.start, line.end)))) {
            return Some(line.counted_to(document.base));
        }
    }
    None
}

/// Such a line right above a place, or above the key that this is in.
pub(super) fn said_above(file: &File, place: Span) -> Option<Span> {
    let before = file.whole_text()?.get(..place.start as usize)?;
    let (above, own) = before.rsplit_once('\n')?;
    let is_inside = |line: &&str| {
        line.trim().is_empty() || line.trim_start().starts_with('#') || indentation(line) >= indentation(own)
    };
    let above_key = || {
        // What stands at the margin is in no key.
        let lines = (indentation(own) > 0).then(|| above.rsplit('\n'))?;
        let inside: usize = lines.take_while(is_inside).map(|line| line.len() + 1).sum();
        Some(above.get(..above.len().checked_sub(inside)?)?.rsplit_once('\n')?.0)
    };
    said_at_end(place, above).or_else(|| said_at_end(place, above_key()?))
}

/// Such a line among the comments that end a text, with which the file of a place begins.
fn said_at_end(place: Span, above: &str) -> Option<Span> {
    let mut end = above.len();
    let mut lines: Vec<(Span, &str)> = Vec::new();
    for line in above.rsplit('\n').take_while(|line| line.trim_start().starts_with('#')) {
        lines.push((Span::new(place.source, to_u32(end - line.trim_start().len()), to_u32(end)), line.trim_start()));
        end = end.saturating_sub(line.len() + 1);
    }
    says_so(lines.into_iter().rev())
}

/// The line of a comment in which it says so.
fn says_so<'t>(lines: impl Iterator<Item = (Span, &'t str)>) -> Option<Span> {
    let words = lines.flat_map(|(line, text)| {
        let text = text.trim_start_matches('#').trim();
        // An empty line ends a sentence.
        let words = if text.is_empty() { "." } else { text };
        words.split_whitespace().map(move |word| (line, word))
    });
    let words: Vec<(Span, &str)> = words.collect();
    let mut sentences = words.split_inclusive(|(_, word)| word.ends_with(['.', ';', '!', '?']));
    sentences.find_map(blocks_on_purpose).or_else(|| protects_the_only_one(&words))
}

/// The place of a comment that wants a pod kept from drains, of which it says that it is the only one, or worth the price.
fn protects_the_only_one<P: Copy>(words: &[(P, &str)]) -> Option<P> {
    let text = words.iter().map(|(_, word)| word.to_lowercase()).collect::<Vec<_>>().join(" ");
    let is_open = ["todo", "fixme", "at least", "more than"].iter().any(|mark| text.contains(mark));
    let has = |some: &[&str]| has_any(&text, some);
    let is_said = has(&["drain protection", "prevent voluntary"]) && has(ONE)
        || has(&[" 0 allowed disruption", "zero allowed disruption"]) && !has(&["would", "avoid", "instead"])
        || has(&["will block"]) && has(&["drain"]) && has(&["trade-off", "tradeoff", "we accept"]);
    words.first().filter(|_| is_said && !is_open).map(|(place, _)| *place)
}

/// The place of the word in a sentence that says that something blocks, if it is said to do so on purpose, or that it does
/// so with voluntary disruptions: who knows these words knows what happens.
fn blocks_on_purpose<P: Copy>(sentence: &[(P, &str)]) -> Option<P> {
    const UNLESS: &[&str] = &["would", "could", "may", "might", "if", "below", "fewer", "without", "todo", "fixme"];
    let words = || {
        sentence.iter().map(|(place, word)| {
            let word = word.trim_matches(|c: char| !c.is_ascii_alphanumeric()).to_ascii_lowercase();
            (*place, word)
        })
    };
    let has = |begins: &[&str]| words().any(|(_, word)| begins.iter().any(|begin| word.starts_with(begin)));
    let text: Vec<String> = words().map(|(_, word)| word).collect();
    let text = text.join(" ");
    let is_wanted = has(&["intentional", "deliberate", "voluntary"])
        || [
            "on purpose",
            "by design",
            "'s the point",
            " is the point",
            "safety gate",
            "all automated evict",
            "all automatic evict",
        ]
        .iter()
        .any(|phrase| text.contains(phrase));
    let is_block = |word: &str| ["block", "blocks", "blocked", "blocking"].contains(&word);
    // What is denied behind both the block and its purpose is something else.
    let purpose = words().position(|(_, word)| word.starts_with("intentional") || word.starts_with("deliberate"));
    let said_by = purpose.zip(words().position(|(_, word)| is_block(&word))).map(|(one, other)| one.max(other));
    let denies = |word: &str| ["not", "never", "cannot"].contains(&word) || word.ends_with("n't");
    let is_open = words().any(|(_, word)| UNLESS.contains(&word.as_str()) || word.starts_with("avoid"))
        || words().take(said_by.unwrap_or(usize::MAX)).any(|(_, word)| denies(&word));
    let blocks = words().find(|(_, word)| is_block(word));
    let allows_none = || words().next().filter(|_| NO_EVICTION.iter().any(|said| format!(" {text} ").contains(said)));
    blocks.filter(|_| is_wanted).or_else(allows_none).filter(|_| !is_open).map(|(place, _)| place)
}

#[cfg(test)]
mod tests {
    use super::{blocks_on_purpose, said_above, said_at};
    use crate::lint::read;
    use crate::source::{Role, Source, SourceId, Span};

    #[test]
    fn a_template_says_so_right_above_the_line() {
        let text = "{{- if .Values.guarded }}\nkind: PodDisruptionBudget\nspec:\n  # One pod: block voluntary disruptions\n  \
                    # until somebody moves it.\n  maxUnavailable: {{ .Values.budget }}\n{{- end }}\n";
        let at = |word: &str| u32::try_from(text.find(word).unwrap()).unwrap();
        let source = Source::new("templates/pdb.yaml".to_owned(), text.as_bytes().to_vec(), Role::Focus);
        let file = read(SourceId(0), source);
        let place = |word: &str| Span::new(SourceId(0), at(word), at(word) + 4);
        let said = said_at(&file, place("maxUnavailable")).unwrap();
        assert!(text[said.start as usize..said.end as usize].starts_with("# One pod"));
        assert_eq!(said_at(&file, place("spec")), None);
    }

    #[test]
    fn a_template_says_so_at_its_top() {
        let text = "# One pod: this blocks voluntary eviction.\n{{- if .Values.guarded }}\napiVersion: policy/v1\n\
                    kind: PodDisruptionBudget\nspec:\n  minAvailable: 1\n{{- end }}\n";
        let at = u32::try_from(text.find("minAvailable").unwrap()).unwrap();
        let file = read(SourceId(0), Source::new("templates/pdb.yaml", text.as_bytes().to_vec(), Role::Focus));
        assert_eq!(said_at(&file, Span::new(SourceId(0), at, at + 4)).map(|said| said.start), Some(0));
    }

    #[test]
    fn values_say_so_above_the_key_that_the_line_is_in() {
        let text = "till:\n  # One pod, which allows 0 voluntary evictions.\n  budget:\n    enabled: true\n    least: 1\n  \
                    other:\n    most: 1\n";
        let file = read(SourceId(0), Source::new("values.yaml".to_owned(), text.as_bytes().to_vec(), Role::Focus));
        let said = |word: &str| {
            let at = u32::try_from(text.find(word).unwrap()).unwrap();
            said_above(&file, Span::new(SourceId(0), at, at + 4)).is_some()
        };
        assert_eq!([said("least"), said("most")], [true, false]);
    }

    #[test]
    fn only_clear_words_say_that_a_budget_is_meant_to_block() {
        for (text, is_clear) in [
            ("With one replica this intentionally blocks node drains.", true),
            ("Blocks every voluntary disruption until somebody moves the pod.", true),
            ("Drains block here on purpose", true),
            ("blocks evictions by design", true),
            ("This blocks every drain, which defeats the point.", false),
            ("A drain will BLOCK until somebody scales up - that's the point.", true),
            ("Block all automated evictions;", true),
            ("One pod, so this allows 0 voluntary evictions.", true),
            ("With one pod this would allow zero voluntary evictions.", false),
            ("Up to 10 voluntary evictions", false),
            ("Allows zero downtime upgrades", false),
            ("Blocks voluntary evictions when fewer than two are healthy", false),
            ("It must not block voluntary disruptions.", false),
            ("Deliberately small: 2 would block drains.", false),
            ("The deliberate trade-off: a drain is blocked, as an eviction is an outage, not routine.", true),
            ("It blocks drains, which is not intentional.", false),
            ("Deliberately loose, so that it does not block drains.", false),
            ("A budget blocks voluntary disruptions, not crashes.", false),
            ("This unintentionally blocks drains.", false),
            ("Single replica by design", false),
            ("A percentage rounds up and blocks node drains forever.", false),
            ("Keeps one pod during voluntary disruptions", false),
        ] {
            let words: Vec<_> = text.split_whitespace().map(|word| ((), word)).collect();
            assert_eq!(blocks_on_purpose(&words).is_some(), is_clear, "{text}");
        }
    }
}
