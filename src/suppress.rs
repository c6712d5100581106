//! Comments and annotations that keep findings quiet.
//!
//! `# lameduck: ignore[rule, ...] reason` behind a field, or on the lines above it, holds for that field and all that is
//! in it; above the first line of an object, for the object. `# lameduck: ignore-file[rule, ...] reason` above the first
//! field of a file holds for the file. The annotation `lameduck.dev/ignore: "rule, ...; reason"` holds for its object,
//! also on the pods of its template. `write.rs` knows where such a comment can stand.

mod write;

pub use write::{Obstacle, comment_edit, comment_edits, is_unsilenceable};

use std::sync::LazyLock;

use memchr::memmem::Finder;

use crate::config::Config;
use crate::finding::Finding;
use crate::model::{Body, Labels, Object, Problem, ProblemKind};
use crate::names;
use crate::repair::Repair;
use crate::report::Diagnostic;
use crate::rule::Rule;
use crate::rules::RULES;
use crate::source::{Source, SourceId, Span, to_u32};
use crate::yaml::{Node, Tree, Value};

/// The annotation that keeps findings quiet.
pub const ANNOTATION: &str = "lameduck.dev/ignore";

/// A byte-order mark belongs to the file, not to its first line.
const MARK: char = '\u{feff}';

/// A comment or an annotation that keeps findings quiet.
#[derive(Clone, Debug)]
pub struct Ignore {
    /// The comment, or the annotation.
    pub place: Span,
    /// Where findings are kept quiet.
    pub covers: Span,
    /// Ids and groups of rules, or `all`.
    pub rules: Vec<String>,
    /// Whether it is a comment.
    pub is_comment: bool,
    /// What to write instead, if it cannot be read.
    pub instead: Option<String>,
}

impl Ignore {
    /// Whether it keeps a finding quiet.
    pub fn silences(&self, diagnostic: &Diagnostic) -> bool {
        let (rule, finding) = (diagnostic.rule, &diagnostic.finding);
        let Some(built) = &diagnostic.built else { return self.silences_at(rule, finding, finding.span) };
        // Annotations come with the object, unless something takes them away or adds them on its way.
        if !self.is_comment {
            // The only one in braces has the place of these.
            return built.annotations.iter().any(|place| place.contains(self.place));
        }
        let covers_around = || built.around.iter().any(|around| self.covers.contains(*around));
        self.silences_at(rule, finding, finding.span) || rule.is_meant(finding, &self.rules) && covers_around()
    }

    /// Whether it keeps a finding of a rule quiet at a place.
    pub(crate) fn silences_at(&self, rule: &Rule, finding: &Finding, place: Span) -> bool {
        self.covers.source == place.source
            && (self.covers.start..=self.covers.end).contains(&place.start)
            && rule.is_meant(finding, &self.rules)
    }

    /// What is wrong with it when it kept nothing quiet; `None` when not all of its rules ran, so that nothing is known.
    pub(crate) fn unused(&self, config: &Config) -> Option<Problem> {
        if let Some(instead) = &self.instead {
            let what = if self.is_comment { "comment" } else { "annotation" };
            return Some(self.problem(format!("this {what} keeps nothing quiet: it cannot be read"), instead.clone()));
        }
        if let Some(unknown) = self.rules.iter().find(|rule| !names::is_rule_or_group(rule)) {
            let near = names::nearest(unknown, names::rules_and_groups());
            let help = near.map_or("`lameduck rules` lists them all".to_owned(), |near| format!("write `{near}`"));
            return Some(self.problem(format!("there is no rule or group `{unknown}` to ignore"), help));
        }
        let nothing = || format!("this keeps nothing quiet: {} finds nothing here", quoted(&self.rules));
        let repair = self.is_comment.then(|| Repair::safe("remove the comment").uncomment(self.place));
        let problem = || Problem { repair, ..self.problem(nothing(), "remove it".to_owned()) };
        all_ran(&self.rules, config).then(problem)
    }

    fn problem(&self, message: String, help: String) -> Problem {
        Problem {
            kind: ProblemKind::UnusedIgnore,
            span: self.place,
            message,
            help: Some(help),
            related: None,
            repair: None,
        }
    }
}

/// Whether some rules run, and of a group all that do by default: only then nothing found means that nothing is there.
pub(crate) fn all_ran(names: &[String], config: &Config) -> bool {
    names.iter().all(|name| {
        let called = || RULES.iter().filter(|rule| rule.is_called(name));
        called().any(|rule| config.selects(rule)) && called().all(|rule| config.selects(rule) || !rule.enabled)
    })
}

fn quoted(rules: &[String]) -> String {
    let quoted: Vec<String> = rules.iter().map(|rule| format!("`{rule}`")).collect();
    quoted.join(", ")
}

/// Whether a text may have comments of ours.
pub(crate) fn has_comment(text: &str) -> bool {
    static NAME: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("lameduck:"));
    NAME.find(text.as_bytes()).is_some()
}

/// The comments above the first field of a file that hold for all of it, also when the rest is not YAML.
pub(crate) fn of_file(id: SourceId, text: &str, found: &mut Vec<Ignore>) {
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        let comment = line.trim_start_matches(MARK).trim();
        if !(comment.is_empty() || comment.starts_with('#') || comment == "---") {
            return;
        }
        if let Some(rules) = parse(comment, "ignore-file[") {
            let at = start + line.find('#').unwrap_or(0);
            let place = Span::new(id, to_u32(at), to_u32(at + comment.len()));
            found.push(Ignore { place, covers: Span::new(id, 0, u32::MAX), rules, is_comment: true, instead: None });
        }
        start += line.len();
    }
}

/// The comments of a document that keep findings quiet.
pub(crate) fn of_document(source: &Source, tree: &Tree<'_>, found: &mut Vec<Ignore>) {
    let mut fields = Vec::new();
    for &place in tree.comments() {
        let text = source.text.get(place.bytes()).unwrap_or("");
        let Some(rules) = parse(text, "ignore[").filter(|rules| !rules.is_empty()) else {
            let is_known =
                found.iter().any(|ignore| ignore.place.start == place.start && ignore.place.source == place.source);
            if let Some(instead) = instead(text).filter(|_| !is_known) {
                found.push(Ignore {
                    place,
                    covers: place,
                    rules: Vec::new(),
                    is_comment: true,
                    instead: Some(instead),
                });
            }
            continue;
        };
        if fields.is_empty() {
            collect(tree.root(), &mut fields);
        }
        let covers = covered(source, &fields, tree.root().text_span(), place).unwrap_or(place);
        found.push(Ignore { place, covers, rules, is_comment: true, instead: None });
    }
}

/// The annotations of an object, and of its pod template, that keep findings quiet.
pub(crate) fn of_object(object: &Object, found: &mut Vec<Ignore>) {
    let mut add = |labels: &Labels, covers: Span| {
        let Some(label) = labels.get(ANNOTATION) else { return };
        let Some(text) = label.value.set() else { return };
        let rules = text.value.split(';').next().unwrap_or("");
        let place = Span::new(label.key_span.source, label.key_span.start, text.span.end.max(label.key_span.end));
        let rules = list(rules);
        let instead = rules.is_empty().then(|| format!("write `{ANNOTATION}: \"single-replica; why\"`"));
        found.push(Ignore { place, covers, rules, is_comment: false, instead });
    };
    add(&object.metadata.annotations, object.span);
    if let Body::Workload(workload) = &object.body
        && let Some(template) = &workload.template
        && template.block.span != object.span
    {
        add(&template.annotations, object.span);
    }
}

/// The rules in `# lameduck: ignore[a, b] reason`.
fn parse(comment: &str, word: &str) -> Option<Vec<String>> {
    let rest = comment.trim_start_matches('#').trim_start().strip_prefix("lameduck:")?.trim_start();
    let (rules, _) = rest.strip_prefix(word)?.split_once(']')?;
    Some(list(rules))
}

/// What to write instead of a comment of ours that cannot be read, or that stands where it means nothing.
fn instead(comment: &str) -> Option<String> {
    let said = comment.trim_start_matches('#').trim_start().strip_prefix("lameduck:")?;
    if parse(comment, "ignore-file[").is_some_and(|rules| !rules.is_empty()) {
        return Some("put it above the first field of the file, or write `ignore` instead of `ignore-file`".to_owned());
    }
    let is_apart = |character: char| !character.is_alphanumeric() && !"-_".contains(character);
    let start = said.split(is_apart).find(|word| names::is_rule_or_group(word)).and_then(|word| said.find(word));
    let mut rules = Vec::new();
    for part in said.get(start.unwrap_or(said.len())..).unwrap_or("").split(',') {
        let mut words = part.split(is_apart).filter(|word| !word.is_empty());
        rules.extend(words.next().filter(|word| names::is_rule_or_group(word)));
        // What comes behind a rule and is no other one is the reason.
        if words.next().is_some() {
            break;
        }
    }
    let rules = if rules.is_empty() { "single-replica".to_owned() } else { rules.join(", ") };
    let word = if said.trim_start().starts_with("ignore-file") { "ignore-file" } else { "ignore" };
    Some(format!("write `# lameduck: {word}[{rules}] why`"))
}

fn list(rules: &str) -> Vec<String> {
    rules.split(',').map(str::trim).filter(|rule| !rule.is_empty()).map(str::to_owned).collect()
}

/// The fields and items of a document: where each begins, and where its value ends.
fn collect(node: Node<'_>, fields: &mut Vec<Span>) {
    // What an alias stands for is written elsewhere, and has comments of its own there.
    if node.is_aliased() {
        return;
    }
    match node.value() {
        Value::Mapping => {
            for entry in node.entries() {
                let value = entry.value.span();
                fields.push(Span::new(value.source, entry.key_span.start, value.end.max(entry.key_span.end)));
                collect(entry.value, fields);
            }
        }
        Value::Sequence => {
            for item in node.items() {
                fields.push(item.span());
                collect(item, fields);
            }
        }
        _ => {}
    }
}

/// What a comment holds for: the outermost field or item that begins on its line or, when it stands alone there, on the
/// next line with content; the whole document when that is its first line.
fn covered(source: &Source, fields: &[Span], root: Span, comment: Span) -> Option<Span> {
    let line = source.position(comment.start).line;
    let (start, _) = source.line_range(line);
    let before = source.text.get(start as usize..comment.start as usize).unwrap_or("");
    if !before.trim_start_matches(MARK).trim().is_empty() {
        let on_line = |field: &&Span| source.position(field.start).line == line;
        return fields.iter().find(on_line).copied().or_else(|| {
            // The end of a value that began above: a closing bracket, the last line of a scalar.
            fields
                .iter()
                .rev()
                .find(|field| field.start < comment.start && source.position(field.end).line == line)
                .copied()
        });
    }
    let next = (line + 1..=source.line_count()).find(|&line| {
        let text = source.line(line).trim_start();
        !text.is_empty() && !text.starts_with('#')
    })?;
    if source.position(root.start).line == next {
        return Some(root);
    }
    fields.iter().find(|field| source.position(field.start).line == next).copied()
}
