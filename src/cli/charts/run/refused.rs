//! A chart that Helm refuses: why, and what can be had of it all the same.

use std::collections::BTreeSet;
use std::path::Path;

use super::Run;
use crate::cli::helm::Refusal;
use crate::cli::origins::CHART;
use crate::compose::{Open, Rendering, helm};
use crate::model::{Problem, ProblemKind, is_token};
use crate::source::{Span, to_u32};
use crate::yaml::{self, SyntaxError};

/// What Go says of a block that is not closed.
const LACKS_END: &[&str] = &["unexpected EOF", "unexpected <define> in command"];

/// What to do about the usual mistakes in a template.
fn help_for(words: &str) -> Option<&'static str> {
    match words {
        _ if LACKS_END.contains(&words) => Some("close each `if`, `range`, `with` and `define` by an `{{ end }}`"),
        "bad character U+002D '-'" => Some("no name may have a dash: read such a key by `index .Values \"a-key\"`"),
        "undefined variable \"$labels\"" | "undefined variable \"$value\"" => {
            Some("if it is for Prometheus, let Helm print it as a text: `{{ \"{{ $value }}\" }}`")
        }
        _ => None,
    }
}

impl Run<'_> {
    /// What can be had of a chart that Helm refuses: its own objects, if all that it lacks are other charts, secrets, or
    /// values that no rule reads.
    pub(super) fn make_in_part(&self, name: &str, refusal: &Refusal) -> Option<(Rendering, bool)> {
        let (nothing, lasts) = self.refused(name, refusal)?;
        let Refusal::Said(said) = refusal else { return Some((nothing, lasts)) };
        if let Some(problem) = self.broken_values(said).or_else(|| self.broken_template(said)) {
            let nothing = self.open(name, Some(problem.span), "a file that Helm can read".to_owned())?;
            return Some((Rendering { problems: vec![problem], ..nothing }, false));
        }
        let absent: BTreeSet<&str> = absent_in(said).iter().flat_map(|all| all.split(',')).map(str::trim).collect();
        let templates = self.layout.templates.iter().cloned().zip(self.templates(self.layout));
        let blamed = placed(said).and_then(|(path, ..)| self.layout.file_of(path));
        let (spare, others): (Vec<_>, Vec<_>) = templates.partition(|(file, text)| {
            helm::only_has_secrets(text) || blamed.as_ref() == Some(file) && helm::only_has_extras(text)
        });
        let (files, others): (Vec<_>, Vec<String>) = others.into_iter().unzip();
        let filled = files.into_iter().zip(&others);
        // Each chart in it has an `image` of its own.
        let own_templates = self.layout.folder.join("templates");
        let lacks_image = helm::lacks_image(said) && blamed.as_ref().is_some_and(|it| it.starts_with(&own_templates));
        let fill = |file: &Path, text: &String| {
            let with_image =
                if lacks_image && file.starts_with(&own_templates) { helm::with_any_image(text) } else { None };
            helm::with_placeholders(with_image.as_ref().unwrap_or(text), &others).or(with_image)
        };
        let filled = filled.filter_map(|(file, text)| fill(&file, text).map(|text| (file, text)));
        let changed: Vec<_> = spare.into_iter().map(|(file, _)| (file, String::new())).chain(filled).collect();
        let own = self.given.own.clone().unwrap_or_else(|| self.layout.folder.join("values.yaml"));
        let layout = self.layout.without(&absent, &others, &self.texts.read(&own).unwrap_or_default());
        let Some(layout) = layout.filter(|_| !absent.is_empty() || !changed.is_empty()) else {
            return Some((nothing, lasts));
        };
        let texts = self.texts.with(changed);
        match (Run { layout: &layout, texts: &texts, config: self.config.clone(), ..*self }).make(name) {
            Ok((own, lasts)) if !own.text.is_empty() => {
                let open = nothing.open.into_iter().map(|open| Open::adding(open.place, open.needs)).collect();
                Some((Rendering { open, ..own }, lasts))
            }
            Ok(_) | Err(Refusal::Said(_)) => Some((nothing, lasts)),
            Err(Refusal::Stopped) => None,
            Err(_) => Some((nothing, false)),
        }
    }

    /// Where values are no YAML. Those with placeholders may be once they are filled in.
    fn broken_values(&self, said: &str) -> Option<Problem> {
        let is_of_values = ["cannot load values.yaml", "failed to parse"].iter().any(|words| said.contains(words));
        let files = self.layout.values.iter().map(|(file, _)| file).chain(&self.given.files);
        files.filter(|_| is_of_values).find_map(|file| {
            let text = self.texts.read(file).ok()?;
            let mut documents = yaml::documents(&text).into_iter();
            let SyntaxError { span, message, help, related, .. } =
                documents.find_map(|range| yaml::parse(*self.ids.get(file)?, &text, range).error)?;
            let is_template =
                ["{{", "{%", "<%", "$", ": @", ": {@", ": %", "***"].iter().any(|mark| text.contains(mark))
                    || text.lines().any(stands_for_lines);
            (!is_template).then_some(Problem { kind: ProblemKind::Syntax, span, message, help, related, repair: None })
        })
    }

    /// Where a template is none, whatever the values are. What charts are made from need not be one yet.
    fn broken_template(&self, said: &str) -> Option<Problem> {
        const OF_SCAFFOLDS: &[&str] = &["<CHARTNAME>", "{%", "<%", "${{", "'{{", "cookiecutter"];
        // Another version of Helm may have the function.
        if !said.starts_with("parse error at") || said.ends_with("not defined") {
            return None;
        }
        let text = self.texts.read(&self.layout.file_of(placed(said)?.0)?).ok()?;
        let (place, words) = self.locate(said);
        let span = place.filter(|_| !OF_SCAFFOLDS.iter().any(|mark| text.contains(mark)))?;
        // Of "bad number syntax" Helm only passes on the letters that were taken for a number.
        let (words, help) = match words.strip_prefix("\"-").map(|rest| rest == "\"") {
            Some(true) if text.contains("{{ - ") || text.contains(" - }}") => {
                ("a minus stands alone", Some("write it right at its brackets: `{{- ` or ` -}}`"))
            }
            Some(false) if text.contains("{{-") => {
                ("a minus right before a word begins a number", Some("write a space behind `{{-`"))
            }
            _ if text.get(span.start as usize..).is_some_and(is_comment_with_action) => (
                words.as_str(),
                Some("Helm runs what is in a comment of YAML, too: write it there without `{{` and `}}`"),
            ),
            _ => (words.as_str(), help_for(&words)),
        };
        let help = help.map(str::to_owned);
        let message = format!("Helm refuses this template: {words}");
        let related = helm::unclosed(&text).filter(|_| LACKS_END.contains(&words)).map(|block| {
            let place = Span::new(span.source, to_u32(block.start), to_u32(block.end));
            (place, "this block, or one in it, has no `end`".to_owned())
        });
        Some(Problem { kind: ProblemKind::Syntax, span, message, help, related, repair: None })
    }

    /// What Helm says is wrong, at its place if it names one, and whether it will say so again.
    fn refused(&self, name: &str, refusal: &Refusal) -> Option<(Rendering, bool)> {
        let (place, needs) = match refusal {
            Refusal::Said(said) => self.locate(said),
            Refusal::Late => (None, "less time: it did not end in 30 s".to_owned()),
            Refusal::Long => (None, "less output: it printed more than 64 MB".to_owned()),
            Refusal::NotStarted(error) => (None, format!("a Helm that starts: {error}")),
            Refusal::Stopped => return None,
        };
        let lasts = place.is_some() || needs.starts_with(DEPENDENCIES);
        Some((self.open(name, place, needs)?, lasts))
    }

    /// A rendering of nothing, which says what it lacks.
    pub(super) fn open(&self, name: &str, place: Option<Span>, needs: String) -> Option<Rendering> {
        let recipe = || self.ids.get(&self.layout.folder.join(CHART)).map(|id| Span::new(*id, 0, 0));
        let open = vec![Open::new(place.or_else(recipe)?, needs)];
        Some(Rendering { name: name.to_owned(), is_chart: true, open, ..Rendering::default() })
    }

    /// The place in a sentence of Helm's, and what is needed.
    fn locate(&self, said: &str) -> (Option<Span>, String) {
        if let Some(missing) = absent_in(said) {
            // Helm names a chart once for each of its aliases.
            let mut named = BTreeSet::new();
            let missing = missing.split(", ").filter(|name| named.insert(*name)).collect::<Vec<_>>().join(", ");
            let folder = if self.layout.name.is_empty() { "." } else { &self.layout.name };
            return (None, format!("{DEPENDENCIES} ({missing}): run `helm dependency build {folder}`"));
        }
        if said.contains("Chart.yaml file is missing") && self.layout.folder.join(".helmignore").is_file() {
            return (None, "a `.helmignore` that keeps `Chart.yaml`: for Helm, `!name` leaves out all else".to_owned());
        }
        let Some((path, line, words)) = placed(said) else { return (None, said.to_owned()) };
        let place = self.layout.file_of(path).and_then(|file| {
            let text = self.texts.read(&file).ok()?;
            let start = text.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum::<usize>();
            Some(Span::new(*self.ids.get(&file)?, to_u32(start), to_u32(start)))
        });
        (place, cause(words, !self.layout.dependencies.is_empty()))
    }
}

/// What a template lacks, from the end of Helm's way through all that it includes.
fn cause(words: &str, has_dependencies: bool) -> String {
    let last = words.rfind("\" at <").and_then(|at| words.get(at + "\" at ".len()..)).unwrap_or(words);
    let value = || {
        let (path, _) = last.strip_prefix('<')?.split_once(">: nil pointer evaluating")?;
        Some(format!("a value for `{}`", path.trim_start_matches('$').strip_prefix(".Values.")?))
    };
    let definition = || {
        let (name, _) = last.split_once("no template \"")?.1.split_once('"')?;
        let place = if has_dependencies {
            "may be in a dependency that is not downloaded"
        } else {
            "none of its templates has"
        };
        Some(format!("the definition `{name}`, which {place}"))
    };
    value().or_else(definition).unwrap_or_else(|| last.to_owned())
}

/// Whether the first line of a text is a comment with something for Helm in it.
fn is_comment_with_action(text: &str) -> bool {
    text.lines().next().is_some_and(|line| line.trim_start().starts_with('#') && line.contains("{{"))
}

/// Whether a line only has a word that a program puts others in place of: `<ANNOTATIONS>`, `__MORE_KEYS__`.
fn stands_for_lines(line: &str) -> bool {
    let line = line.trim();
    let word = line.trim_matches(['<', '>', '_', '@', '%']);
    word.len() + 2 <= line.len()
        && (is_token(word) || !word.is_empty() && word.bytes().all(|it| it.is_ascii_uppercase()))
}

const DEPENDENCIES: &str = "its dependencies";

/// The charts that Helm misses, as it lists them.
fn absent_in(said: &str) -> Option<&str> {
    said.split_once("missing in charts/ directory: ").map(|(_, absent)| absent)
}

/// The template, the line and the words of a sentence of Helm's about a template, in one of its forms:
///
/// - `execution error at (web/templates/a.yaml:1:6): set host, please`
/// - `template: web/templates/a.yaml:9:29: executing "web/templates/a.yaml" at <.Values.a.b>: nil pointer ...`
/// - `parse error at (web/templates/a.yaml:3): unclosed action`
/// - `YAML parse error on web/templates/a.yaml: error converting YAML to JSON: ...`
fn placed(said: &str) -> Option<(&str, usize, &str)> {
    if let Some((_, rest)) = said.split_once("YAML parse error on ") {
        let (path, words) = rest.split_once(": ")?;
        return Some((path, 1, words));
    }
    let (place, words) = if let Some((_, rest)) = said.split_once(" at (") {
        rest.split_once("): ")?
    } else {
        said.split_once("template: ")?.1.split_once(": ")?
    };
    let mut parts = place.split(':');
    let (path, line) = (parts.next()?, parts.next()?.parse().ok()?);
    let words = words.strip_prefix("executing ").and_then(|rest| rest.split_once(" at ")).map_or(words, |(_, at)| at);
    Some((path, line, words))
}

#[cfg(test)]
mod tests {
    use super::{cause, placed};

    #[test]
    fn only_the_last_cause_is_told() {
        let way = r#"<include "env" .>: error calling include: q/templates/_env.tpl:9:2: executing "env" at "#;
        for (last, told) in [
            ("<$.Values.db.host>: nil pointer evaluating interface {}.host", "a value for `db.host`"),
            ("<$db.host>: nil pointer evaluating interface {}.host", "<$db.host>: nil pointer"),
            (r#"<include "a" .>: error calling include: template: no template "a" associated"#, "the definition `a`"),
        ] {
            assert!(cause(last, true).starts_with(told), "{last}");
            assert_eq!(cause(&format!("{way}{last}"), true), cause(last, true));
        }
    }

    #[test]
    fn helm_names_the_place_of_an_error() {
        let said = "execution error at (q/templates/a.yaml:1:6): set host, please";
        assert_eq!(placed(said), Some(("q/templates/a.yaml", 1, "set host, please")));
        let said = "template: q/templates/a.yaml:9:29: executing \"q/templates/a.yaml\" at <.Values.a.b>: nil pointer";
        assert_eq!(placed(said), Some(("q/templates/a.yaml", 9, "<.Values.a.b>: nil pointer")));
        assert_eq!(placed("parse error at (q/templates/a.yaml:3): x"), Some(("q/templates/a.yaml", 3, "x")));
        let said = "YAML parse error on q/templates/a.yaml: error converting";
        assert_eq!(placed(said), Some(("q/templates/a.yaml", 1, "error converting")));
        assert_eq!(placed("chart requires kubeVersion: >=1.99"), None);
    }
}
