//! Templates that demand a value which only an installation has, such as the tag of an image or a host.

use std::ops::Range;

use super::amended::tells;
use super::expression::values_in;
use super::template::{Kind, pieces};

const REQUIRED: &str = "required \"";

const IMAGE: &str = ".Values.image.";

/// What would make a number or a truth of a placeholder.
const CONVERSIONS: &[&str] = &["atoi", "eq", "float64", "int", "int64", "ne", "ternary"];

/// One of all `templates` of a chart, with a placeholder where it would print such a value and misses it. All else stays at
/// its place. A value that decides what rules look at is still required, and so is one that is also read without asking.
pub fn with_placeholders(template: &str, templates: &[String]) -> Option<String> {
    let mut changed = template.to_owned();
    for piece in pieces(template)?.iter().filter(|piece| piece.kind == Kind::Print) {
        let action = template.get(piece.text.clone())?;
        let Some((before, rest)) = action.split_once(REQUIRED) else { continue };
        let Some((message, behind)) = rest.split_once('"') else { continue };
        let line = template.get(..piece.place.start)?.rsplit('\n').next()?;
        let is_call = (before.is_empty() || before.ends_with([' ', '(', '|'])) && before.matches('"').count() % 2 == 0;
        let is_free = ![line, before, behind].into_iter().any(decides)
            && values_in(behind).chain(values_in(before)).next().is_some_and(|key| is_always_required(key, templates));
        let call = piece.text.start + before.len()..piece.text.end - behind.len();
        if is_call && is_free && !message.ends_with('\\') {
            overwrite(&mut changed, call, &format!("default \"{}\"", placeholder(message)));
        }
    }
    (changed != template).then_some(changed)
}

/// A template with placeholders for the parts of its image, for values without any `image`: a pipeline sets that.
pub fn with_any_image(template: &str) -> Option<String> {
    const PARTS: &[&str] = &["digest", "name", "pullPolicy", "registry", "repository", "tag"];
    let mut changed = template.to_owned();
    for (at, _) in template.match_indices(IMAGE) {
        let (before, behind) = (template.get(..at)?, template.get(at + IMAGE.len()..)?);
        let part = behind.split([' ', ')', '}', '|']).next().filter(|part| PARTS.contains(part));
        let before = before.strip_suffix('$').unwrap_or(before);
        if let Some(part) = part.filter(|_| before.ends_with([' ', '(', '{', '|'])) {
            let read = before.len()..at + IMAGE.len() + part.len();
            overwrite(&mut changed, read, &format!("\"{}\"", placeholder(part)));
        }
    }
    (changed != template).then_some(changed)
}

/// Whether Helm refuses a chart for that.
pub fn lacks_image(said: &str) -> bool {
    let read = said.split_once(">: nil pointer evaluating").and_then(|(before, _)| before.rsplit_once(IMAGE));
    read.is_some_and(|(_, part)| part.chars().all(char::is_alphabetic))
}

/// Writes over a part of a text if there is room, so that all behind it stays at its place.
fn overwrite(text: &mut String, part: Range<usize>, instead: &str) {
    let length = part.len();
    if instead.len() <= length {
        text.replace_range(part, &format!("{instead:length$}"));
    }
}

fn is_always_required(key: &str, templates: &[String]) -> bool {
    let mut lines = templates.iter().filter(|text| text.contains(key)).flat_map(|text| text.lines());
    lines.all(|line| !line.contains(key) || line.contains(REQUIRED))
}

fn decides(text: &str) -> bool {
    let is_number = |word: &str| CONVERSIONS.contains(&word) || word == "port" || word.ends_with("Port");
    tells(text) || text.split(|it: char| !it.is_ascii_alphanumeric()).any(is_number)
}

/// Labels with one placeholder count as equal, so values that are asked for in other words get other ones.
fn placeholder(message: &str) -> String {
    let number = message.bytes().fold(0, |sum, byte| (sum * 31 + u32::from(byte)) % 997);
    format!("__V{number}__")
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_free_text_gets_a_placeholder() {
        for (template, gets_one) in [
            (r#"image: web:{{ required "set the tag, s'il vous plaît" .Values.tag }}"#, true),
            (r#"{{- .Values.host | required "set the host" -}}"#, true),
            (r#"{{ $size := required "set the size" .Values.size }}"#, false),
            ("{{ required \"set the size\" .Values.size }}\n{{ if .Values.size }}", false),
            (r#"replicas: {{ required "set a number" .Values.pods }}"#, false),
            (r#"{{ required "set a number" .Values.pods | int }}"#, false),
            (r#"{{ required "set a number" .Values.httpPort }}"#, false),
            (r#"{{ if required "say yes or no" .Values.public }}"#, false),
            (r#"{{ print "it is required " .Values.reason "." }}"#, false),
            (r#"{{ required "set the \"tag\"" .Values.tag }}"#, false),
            (r#"{{ required "" .Values.tag }}"#, false),
        ] {
            let length = super::with_placeholders(template, &[template.to_owned()]).map(|changed| changed.len());
            assert_eq!(length, gets_one.then_some(template.len()), "{template}");
        }
    }
}
