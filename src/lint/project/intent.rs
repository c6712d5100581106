//! What somebody wants as it is, and says so in a comment: budgets that block, pods that stop before new ones start, the
//! number of replicas, requests for pods that are not Ready, probes without a second try, no grace period, ports that
//! lead nowhere, data that go with their pod, the one node that pods run on, and a delay that the program has itself.

mod budgets;
mod delays;

use crate::document::Document;
use crate::finding::{Label, Severity};
use crate::lint::File;
use crate::model;
use crate::report::Diagnostic;
use crate::source::{SourceId, Span, to_u32};
use crate::yaml::Value;

/// Makes an info of each finding about something that a comment says is wanted.
pub(super) fn settle<'f>(diagnostics: &mut [Diagnostic], file: impl Fn(SourceId) -> Option<&'f File>) {
    let told = |it: &&mut Diagnostic| !it.is_live && (it.severity > Severity::Info || it.has_repair());
    for diagnostic in diagnostics.iter_mut().filter(told) {
        let place = diagnostic.finding.span;
        // What a chart's values set is explained there.
        let mut keys = diagnostic.built.iter().flat_map(|built| &built.keys);
        let said = match diagnostic.rule.id {
            "pdb-blocks-eviction" => {
                let in_values = || keys.find_map(|key| budgets::said_above(file(key.source)?, *key));
                file(place.source).and_then(|file| budgets::said_at(file, place)).or_else(in_values)
            }
            "backend-port-unresolved" | "service-target-port-unresolved" => {
                let says_so = |text: &str| has_any(text, CLOSED);
                file(place.source).and_then(|file| reason_at(file, place, &says_so))
            }
            "missing-prestop-delay" => file(place.source).and_then(|file| delays::said_to_serve_on(file, place)),
            "database-without-volume" => file(place.source).and_then(|file| {
                reason_at(file, place, &gives_up_data).or_else(|| reason_in_heading(file, place, &gives_up_data))
            }),
            "recreate-downtime" | "rollout-drops-all-pods" => {
                let reason = |file| {
                    reason_at(file, place, &accepts_gap)
                        .or_else(|| reason_for(file, place, 1, NEVER_TWO))
                        .or_else(|| reason_in_heading(file, place, &explains_recreate))
                };
                let in_values = || keys.find_map(|key| reason_at(file(key.source)?, *key, &chooses_gap));
                file(place.source).and_then(reason).or_else(in_values)
            }
            "grace-period-not-positive" => {
                let says_so = |text: &str| {
                    (has_any(text, DEAF) || has_any(text, PRETENDING) && has_any(text, CRASHES))
                        && !has_any(text, &[" if ", " until ", " when ", "forever", "hook", "prestop"])
                };
                keys.chain([&place]).find_map(|at| reason_at(file(at.source)?, *at, &says_so))
            }
            "hair-trigger-probe" => {
                let says_so = |text: &str| has_any(text, AT_ONCE) && !has_any(text, &["avoid", "n't", "never", "not "]);
                keys.chain([&place]).find_map(|at| reason_at(file(at.source)?, *at, &says_so))
            }
            // The error is a `nodeName` without a need for the node, which no comment makes right.
            "pinned-to-node" if diagnostic.severity < Severity::Error => {
                let says_so = |text: &str| {
                    has_any(text, &[" pin", "#pin"]) && has_any(text, PURPOSE)
                        || text.contains(" must ")
                            && has_any(text, &["on the same node", "on this node"])
                            && !text.contains(" not ")
                };
                keys.chain([&place]).find_map(|at| reason_at(file(at.source)?, *at, &says_so))
            }
            // A claim for one pod is an error on any number of nodes.
            "rwo-volume-blocks-surge" if diagnostic.severity < Severity::Error => {
                file(place.source).and_then(|file| reason_at(file, place, &has_one_node))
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
    for diagnostic in diagnostics.iter_mut().filter(|it| it.has_repair()) {
        let (rule, place) = (diagnostic.rule.id, diagnostic.finding.span);
        let is_explained = |file| {
            SWITCHES.contains(&rule) && reason_at(file, place, &|_| true).is_some()
                || DOUBLING.contains(&rule) && has_hint(file, place)
                || rule == "missing-prestop-delay" && delays::declines_hook(file, place)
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

/// Words by which a comment says what something is for, and not only what it does.
const PURPOSE: &[&str] = &[" so ", "because", "deliberate", "intentional", "on purpose"];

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
    const HOPING: &[&str] = &[
        "always one pod",
        "at least one pod",
        "at least one replica",
        "no downtime",
        "without downtime",
        "zero downtime",
        "zero-downtime",
    ];
    has_any(text, &["because", "not ", "n't", "no zero", "trade"]) || !has_any(text, TEACHING) && !has_any(text, HOPING)
}

/// The same in values, where most comments only tell what a key is for.
fn chooses_gap(text: &str) -> bool {
    text.contains("recommend") && text.contains("recreate")
        || has_any(text, &["no room", "pod in place"]) && !text.contains(" if ") && accepts_gap(text)
}

/// Whether a sentence of a comment says that the cluster has one node, and not what `ReadWriteOnce` means.
fn has_one_node(text: &str) -> bool {
    const OTHERWISE: &[&str] = &[" if ", "access", "attach", "mount", "multi", "not "];
    text.split(". ").any(|it| has_any(it, &["single-node", "single node cluster"]) && !has_any(it, OTHERWISE))
}

/// Whether a comment says why something has `Recreate`.
fn explains_recreate(text: &str) -> bool {
    const REASONS: &[&str] = &["because", "deliberate", "intentional", "on purpose", " while ", " would "];
    text.contains("`recreate`") && has_any(text, REASONS)
}

/// Whether a comment says that data may go with their pod, and not only for the time being.
fn gives_up_data(text: &str) -> bool {
    const SPARE: &[&str] =
        &["cleared on restart", "disposable", "ephemeral", "lost on restart", "throwaway", "wiped on restart"];
    const OPEN: &[&str] = &["avoid", "for now", "n't", "never", "no longer", "not ", "production", "replace", "until"];
    has_any(text, SPARE) && !has_any(text, OPEN)
}

/// Other rules whose fixes change what a comment often gives a reason for.
const OFTEN_MEANT: &[&str] = &["pdb-blocks-eviction", "single-replica"];

/// Whether a comment at a place, or right above it, is in another script than the Latin one, or has "only" or "not" in
/// another language than English: it may say that this is meant, and is not understood.
fn has_foreign_comment(file: &File, place: Span) -> bool {
    const LETTERS_OF_A_REASON: usize = 10;
    const LIMITING: &[&str] = &[
        "alleen", "apenas", "kein", "keine", "nicht", "nie", "niet", "nur", "não", "pas", "sadece", "seul", "seule",
        "slechts", "sola", "solo", "somente", "sólo", "tylko",
    ];
    let comment = comment_at(file, place).unwrap_or_default();
    comment.chars().filter(|letter| letter.is_alphabetic() && *letter > '\u{24f}').count() >= LETTERS_OF_A_REASON
        || comment.split_whitespace().any(|word| LIMITING.contains(&word.trim_matches(|it: char| !it.is_alphabetic())))
}

/// Rules whose fixes let two pods run at once.
const DOUBLING: &[&str] = &["autoscaler-floor", "recreate-downtime", "rollout-drops-all-pods", "single-replica"];

/// Whether a comment at a place, however short, names what speaks against that, or one above its object names `Recreate`.
fn has_hint(file: &File, place: Span) -> bool {
    const HINTS: &[&str] = &["before scal", "in-memory", "migrat", "mixed version", "schema", "session", "sqlite"];
    let names_strategy = |text: &str| has_any(text, &["`recreate`", "recreate on purpose", "recreate strategy"]);
    comment_at(file, place).is_some_and(|text| has_any(&text, HINTS))
        || reason_in_heading(file, place, &names_strategy).is_some()
}

/// What comments say in the line of a place, and right above it.
fn comment_at(file: &File, place: Span) -> Option<String> {
    let document = Document::around(file.source(), place)?;
    Some(model::comment_at(document.text, place.counted_from(document.base).start))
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

/// Words of whoever wants a deleted pod to end as in a crash.
const PRETENDING: &[&str] = &["model", "simulat"];
const CRASHES: &[&str] = &["abrupt", "crash", "sudden"];

/// Words of whoever knows that nothing answers at a port.
const CLOSED: &[&str] = &["is not open", "is closed", "closed port", "no such port", "port does not exist"];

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

/// The last line of a comment above the object of a place that gives a reason.
fn reason_in_heading(file: &File, place: Span, says: &dyn Fn(&str) -> bool) -> Option<Span> {
    let document = Document::around(file.source(), place)?;
    let first = document.tree_at(place.counted_from(document.base))?.root().entries().next()?.key_span;
    reason_at(file, first.counted_to(document.base), says)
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
            line.trim_start().starts_with('#') || words.all(is_above_field)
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

/// Whether a word may stand between a comment and the field of a strategy or a node selector that it is about.
fn is_above_field(word: &str) -> bool {
    [
        "nodeSelector:",
        "strategy:",
        "updateStrategy:",
        "type:",
        "RollingUpdate",
        "rollingUpdate:",
        "maxSurge:",
        "maxUnavailable:",
    ]
    .contains(&word)
        || word.trim_end_matches('%').parse::<u32>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::reason_at;
    use crate::lint::read;
    use crate::source::{Role, Source, SourceId, Span};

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
}
