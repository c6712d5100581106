//! What somebody wants as it is, and says so in a comment: budgets that block, pods that stop before new ones start, the
//! number of replicas, requests for pods that are not Ready, probes without a second try, no grace period, and ports that
//! lead nowhere.

use crate::document::Document;
use crate::finding::{Label, Severity};
use crate::lint::{File, locate};
use crate::report::Diagnostic;
use crate::source::{SourceId, Span, to_u32};
use crate::yaml::{Value, indentation};

/// Makes an info of each finding about something that a comment says is wanted.
pub(super) fn settle<'f>(diagnostics: &mut [Diagnostic], file: impl Fn(SourceId) -> Option<&'f File>) {
    let has_fix =
        |it: &Diagnostic| it.finding.repair.is_some() || it.built.iter().any(|built| !built.wishes.is_empty());
    let told = |it: &&mut Diagnostic| !it.is_live && (it.severity > Severity::Info || has_fix(it));
    for diagnostic in diagnostics.iter_mut().filter(told) {
        let place = diagnostic.finding.span;
        // What a chart's values set is explained there.
        let mut keys = diagnostic.built.iter().flat_map(|built| &built.keys);
        let said = match diagnostic.rule.id {
            "pdb-blocks-eviction" => {
                let in_values = || keys.find_map(|key| said_above(file(key.source)?, *key));
                file(place.source)
                    .and_then(|file| said_at(file, place).or_else(|| annotated_at(file, place)))
                    .or_else(in_values)
            }
            "backend-port-unresolved" | "service-target-port-unresolved" => {
                let says_so = |text: &str| has_any(text, CLOSED);
                file(place.source).and_then(|file| reason_at(file, place, &says_so))
            }
            "recreate-downtime" | "rollout-drops-all-pods" => {
                let reason = |file| {
                    reason_at(file, place, &accepts_gap)
                        .or_else(|| reason_for(file, place, 1, NEVER_TWO))
                        .or_else(|| reason_in_heading(file, place))
                };
                let is_advised = |text: &str| text.contains("recommend") && text.contains("recreate");
                let in_values = || keys.find_map(|key| reason_at(file(key.source)?, *key, &is_advised));
                file(place.source).and_then(reason).or_else(in_values)
            }
            "grace-period-not-positive" => {
                let says_so = |text: &str| {
                    has_any(text, DEAF) && !has_any(text, &[" if ", " until ", " when ", "forever", "hook", "prestop"])
                };
                keys.chain([&place]).find_map(|at| reason_at(file(at.source)?, *at, &says_so))
            }
            "hair-trigger-probe" => {
                let says_so = |text: &str| has_any(text, AT_ONCE) && !has_any(text, &["avoid", "n't", "never", "not "]);
                keys.chain([&place]).find_map(|at| reason_at(file(at.source)?, *at, &says_so))
            }
            "publish-not-ready-addresses" => {
                let says_so = |text: &str| {
                    text.replace("already", "").contains("ready")
                        && has_any(text, UNREADY)
                        && !text.contains(" out of ")
                };
                file(place.source).and_then(|file| reason_at(file, place, &says_so))
            }
            "single-replica" => {
                let says_so = |text: &str| {
                    has_any(text, ONE) && !has_any(text, &["at least", "more than", "in production", "for production"])
                };
                let in_values = || keys.find_map(|key| reason_at(file(key.source)?, *key, &says_so));
                file(place.source).and_then(|file| reason_for(file, place, 1, ONE)).or_else(in_values)
            }
            "zero-replicas" => {
                let hopes = |text: &str| {
                    ["hpa will", "autoscaler will"].iter().any(|it| text.contains(it)) && !text.contains("will not")
                };
                let knowing = file(place.source).filter(|file| reason_at(file, place, &hopes).is_none());
                knowing.and_then(|file| reason_for(file, place, 0, NONE))
            }
            _ => None,
        };
        let Some(said) = said else { continue };
        diagnostic.severity = Severity::Info;
        let finding = &mut diagnostic.finding;
        finding.related = vec![Label { span: said, message: "it is meant to".to_owned() }];
        if diagnostic.rule.id == "pdb-blocks-eviction" {
            finding.help = Some("write `maxUnavailable: 1` in its place while its nodes are replaced".to_owned());
        }
        diagnostic.drop_repair();
    }
    for diagnostic in diagnostics.iter_mut().filter(|it| has_fix(it)) {
        let (rule, place) = (diagnostic.rule.id, diagnostic.finding.span);
        let is_explained = |file| {
            SWITCHES.contains(&rule) && reason_at(file, place, &|_| true).is_some()
                || (SWITCHES.contains(&rule) || OFTEN_MEANT.contains(&rule)) && has_foreign_comment(file, place)
        };
        if file(place.source).is_some_and(is_explained) {
            diagnostic.drop_repair();
        }
    }
}

fn has_any(text: &str, some: &[&str]) -> bool {
    some.iter().any(|words| text.contains(words))
}

/// Rules whose fixes undo what somebody has set: whatever a comment says there, it may be the reason.
const SWITCHES: &[&str] = &[
    "autoscaler-floor",
    "evict-annotation-pins-node",
    "pdb-ineffective",
    "publish-not-ready-addresses",
    "recreate-downtime",
    "rollout-paused",
    "statefulset-multi-down",
    "statefulset-update-stalled",
    "zero-replicas",
];

/// Whether a comment at a strategy gives a reason for a gap. One that tells what the field is for gives none, nor does one that
/// expects no gap.
fn accepts_gap(text: &str) -> bool {
    const TEACHING: &[&str] = &["can be either", "how many", "maximum number", "possible values", "valid values"];
    const HOPING: &[&str] = &["no downtime", "without downtime", "zero downtime", "zero-downtime"];
    has_any(text, &["because", "not ", "n't", "no zero", "trade"]) || !has_any(text, TEACHING) && !has_any(text, HOPING)
}

/// Other rules whose fixes change what a comment often gives a reason for.
const OFTEN_MEANT: &[&str] = &["pdb-blocks-eviction", "single-replica"];

/// Whether there is a comment in another script than the Latin one at a place, or right above it: it may say that this is
/// meant, and nobody here can read it.
fn has_foreign_comment(file: &File, place: Span) -> bool {
    const LETTERS_OF_A_REASON: usize = 10;
    let Some(document) = Document::around(file.source(), place) else { return false };
    let Some((before, behind)) = document.text.split_at_checked(place.counted_from(document.base).start as usize)
    else {
        return false;
    };
    let above = before.rsplit('\n').skip(1).take_while(|line| line.trim_start().starts_with('#'));
    let comments = behind.lines().next().and_then(|line| Some(line.split_once(" #")?.1)).into_iter().chain(above);
    let letters = comments.flat_map(str::chars).filter(|letter| letter.is_alphabetic() && *letter > '\u{24f}');
    letters.count() >= LETTERS_OF_A_REASON
}

/// Words that say why there is one pod, and hold for an update, too.
const NEVER_TWO: &[&str] = &[
    "session",
    "stateful",
    "singleton",
    "in memory",
    "in-memory",
    "only one",
    "one instance",
    "at a time",
    "concurren",
    "simultan",
    "parallel",
    "twice",
    "duplicat",
    "lock",
];

/// Words of whoever knows that there is one pod.
const ONE: &[&str] = &[
    "single replica",
    "single pod",
    "single instance",
    "one replica",
    "one pod",
    "one instance",
    "only one",
    "1 replica",
    "singleton",
];

/// Words of whoever wants requests for pods that are not Ready.
const UNREADY: &[&str] = &["even ", "before ", "until ", "keep ", "bootstrap", "deadlock"];

/// Words of whoever wants a probe to act on the first failure.
const AT_ONCE: &[&str] =
    &["as soon as", "at once", "deliberate", "fail fast", "immediate", "intentional", "on purpose"];

/// Words of whoever knows that a program would not use a grace period.
const DEAF: &[&str] = &["ignores sigterm", "not handle sigterm", "n't handle sigterm", "not respond to sigterm"];

/// Words of whoever knows that nothing answers at a port.
const CLOSED: &[&str] = &["is not open", "is closed", "closed port", "no such port", "port does not exist"];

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

/// Words of whoever has switched something off.
const NONE: &[&str] = &[
    "replicas: 0",
    "0 replicas",
    "zero",
    "scaled down",
    "scale up",
    "scaled up",
    "switched off",
    "turned off",
    "disabled",
];

/// The last line of a comment at `replicas` of the object of a place, where that is a number, that gives a reason for it in
/// one of some words.
fn reason_for(file: &File, place: Span, number: i64, words: &[&str]) -> Option<Span> {
    let document = Document::around(file.source(), place)?;
    let replicas = document.tree_at(place.counted_from(document.base))?.root().get("spec")?.value.get("replicas")?;
    let says_so = |text: &str| has_any(text, words);
    let is_so = replicas.value.value() == Value::Int(number);
    is_so.then(|| reason_at(file, replicas.key_span.counted_to(document.base), &says_so))?
}

/// The last line of a comment above the object of a place that says why it has `Recreate`.
fn reason_in_heading(file: &File, place: Span) -> Option<Span> {
    const REASONS: &[&str] = &["because", "deliberate", "intentional", "on purpose", " while ", " would "];
    let document = Document::around(file.source(), place)?;
    let first = document.tree_at(place.counted_from(document.base))?.root().entries().next()?.key_span;
    let says_so = |text: &str| text.contains("`recreate`") && has_any(text, REASONS);
    reason_at(file, first.counted_to(document.base), &says_so)
}

/// The last line of a comment right above or behind a field of a strategy, or above the strategy, that gives a reason for
/// it. `says` hears the text in small letters.
fn reason_at(file: &File, place: Span, says: &dyn Fn(&str) -> bool) -> Option<Span> {
    /// A heading has fewer.
    const WORDS_OF_A_REASON: usize = 5;
    let document = Document::around(file.source(), place)?;
    let place = place.counted_from(document.base);
    let comments = match document.tree_at(place) {
        Some(tree) => tree.comments().to_vec(),
        None => comments_of_template(&document),
    };
    let between = |from: u32, to: u32| document.text.get(from as usize..to as usize);
    let leads_here = |comment: &Span| {
        let is_on_the_way = |line: &str| {
            let mut words = line.split([' ', '{', ',']).filter(|word| !word.is_empty());
            line.trim_start().starts_with('#') || words.all(is_of_strategy)
        };
        // Behind another field it is about that one.
        let line = between(0, comment.start).and_then(|before| before.rsplit('\n').next()).unwrap_or_default();
        let above = between(comment.end, place.start)
            .map(|text| text.contains('\n') && is_on_the_way(line) && text.lines().all(is_on_the_way));
        let behind = between(place.end, comment.start).map(|text| match text.split_once('\n') {
            // The other one of the two numbers may come below.
            Some((_, below)) => {
                below.trim_start().starts_with("max") && below.lines().all(is_on_the_way) && !line.trim().is_empty()
            }
            None => true,
        });
        above.or(behind).unwrap_or(false)
    };
    let lines: Vec<&Span> = comments.iter().filter(|comment| leads_here(comment)).collect();
    let text: String = lines.iter().filter_map(|line| between(line.start, line.end)).collect::<Vec<_>>().join(" ");
    let is_open = ["TODO", "FIXME", "type:"].iter().any(|mark| text.contains(mark));
    let words = text.split_whitespace().filter(|word| word.contains(char::is_alphabetic)).count();
    let is_reason = words >= WORDS_OF_A_REASON && !is_open && says(&text.to_lowercase());
    lines.last().filter(|_| is_reason).map(|line| line.counted_to(document.base))
}

/// What looks like a comment in a document that cannot be read.
fn comments_of_template(document: &Document<'_>) -> Vec<Span> {
    let Span { source, mut start, end } = document.place;
    let lines = document.text.get(start as usize..end as usize).unwrap_or("").split_inclusive('\n');
    let comment = |line: &str| {
        let from = start;
        start += to_u32(line.len());
        let at = if line.starts_with('#') { 0 } else { line.find(" #")? + 1 };
        Some(Span::new(source, from + to_u32(at), from + to_u32(line.trim_end().len())))
    };
    lines.filter_map(comment).collect()
}

/// Whether a word may stand between a strategy and one of its fields.
fn is_of_strategy(word: &str) -> bool {
    ["strategy:", "updateStrategy:", "type:", "RollingUpdate", "rollingUpdate:", "maxSurge:", "maxUnavailable:"]
        .contains(&word)
        || word.trim_end_matches('%').parse::<u32>().is_ok()
}

/// The line of a comment that says that something blocks on purpose. A template and values have no object: there it has to
/// stand right above the place, or above the key that this is in.
fn said_at(file: &File, place: Span) -> Option<Span> {
    said_in_object(file, place).or_else(|| said_above(file, place)).or_else(|| said_at_top(file, place))
}

/// An annotation that says so, of the object of a place.
fn annotated_at(file: &File, place: Span) -> Option<Span> {
    let mut annotations = locate::object_at(file, place)?.metadata.annotations.entries.iter();
    annotations.find_map(|it| says_so(std::iter::once((it.place(), it.value.known()?.as_str()))))
}

/// Such a line in the comment that a template begins with.
fn said_at_top(file: &File, place: Span) -> Option<Span> {
    let text = file.whole_text().filter(|_| file.is_template())?;
    let head: usize = text.split_inclusive('\n').take_while(|line| line.starts_with('#')).map(str::len).sum();
    said_at_end(place, text.get(..head)?.trim_end())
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

fn said_above(file: &File, place: Span) -> Option<Span> {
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
    let has = |some: &[&str]| some.iter().any(|it| text.contains(it));
    let is_said = has(&["drain protection", "prevent voluntary"]) && has(ONE)
        || has(&["will block"]) && has(&["drain"]) && has(&["trade-off", "tradeoff", "we accept"]);
    words.first().filter(|_| is_said && !is_open).map(|(place, _)| *place)
}

/// The place of the word in a sentence that says that something blocks, if it is said to do so on purpose, or that it does
/// so with voluntary disruptions: who knows these words knows what happens.
fn blocks_on_purpose<P: Copy>(sentence: &[(P, &str)]) -> Option<P> {
    const UNLESS: &[&str] = &[
        "not", "never", "cannot", "would", "could", "may", "might", "if", "below", "fewer", "without", "todo", "fixme",
    ];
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
        || ["on purpose", "by design", "safety gate"].iter().any(|phrase| text.contains(phrase));
    let is_open =
        words().any(|(_, word)| UNLESS.contains(&word.as_str()) || word.ends_with("n't") || word.starts_with("avoid"));
    let blocks = words().find(|(_, word)| ["block", "blocks", "blocked", "blocking"].contains(&word.as_str()));
    let allows_none = || words().next().filter(|_| NO_EVICTION.iter().any(|said| format!(" {text} ").contains(said)));
    blocks.filter(|_| is_wanted).or_else(allows_none).filter(|_| !is_open).map(|(place, _)| place)
}

#[cfg(test)]
mod tests {
    use super::{blocks_on_purpose, reason_at, said_above, said_at};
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
    fn a_reason_stands_behind_either_number_also_in_a_template() {
        let reason = "# the only node has no room for another pod";
        for name in ["till", "{{ .Release.Name }}"] {
            for (one, other, next, is_said) in [(reason, "", "", true), ("", reason, "", true), ("", "", reason, false)]
            {
                let text = format!(
                    "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {name}\nspec:\n  strategy:\n    rollingUpdate:\n      \
                     maxUnavailable: 1 {one}\n      maxSurge: 0 {other}\n  paused: false {next}\n"
                );
                let at = u32::try_from(text.find("maxUnavailable").unwrap()).unwrap();
                let file = read(SourceId(0), Source::new("till.yaml", text.clone().into_bytes(), Role::Focus));
                let said = reason_at(&file, Span::new(SourceId(0), at, at + 17), &|_| true);
                assert_eq!(said.is_some(), is_said, "{text}");
            }
        }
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
            ("One pod, so this allows 0 voluntary evictions.", true),
            ("With one pod this would allow zero voluntary evictions.", false),
            ("Up to 10 voluntary evictions", false),
            ("Allows zero downtime upgrades", false),
            ("Blocks voluntary evictions when fewer than two are healthy", false),
            ("It must not block voluntary disruptions.", false),
            ("Deliberately small: 2 would block drains.", false),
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
