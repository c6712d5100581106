//! Templates that demand a value which only an installation has, such as the tag of an image or a host.

use super::amended::tells;
use super::template::{Kind, pieces};

const REQUIRED: &str = "required \"";

/// What would make a number or a truth of a placeholder.
const CONVERSIONS: &[&str] = &["atoi", "eq", "float64", "int", "int64", "ne", "ternary"];

/// A template that prints a placeholder where it misses such a value. All else stays at its place. A value that decides what
/// rules look at is still required.
pub fn with_placeholders(template: &str) -> Option<String> {
    let mut changed = template.to_owned();
    for piece in pieces(template)?.iter().filter(|piece| matches!(piece.kind, Kind::Print | Kind::Assign)) {
        let action = template.get(piece.text.clone())?;
        let line = template.get(..piece.place.start)?.rsplit('\n').next()?;
        for (at, _) in action.match_indices(REQUIRED) {
            let (before, call) = action.split_at_checked(at)?;
            let Some((message, behind)) = call.get(REQUIRED.len()..)?.split_once('"') else { continue };
            let (length, instead) = (call.len() - behind.len(), format!("default \"{}\"", placeholder(message)));
            let is_call =
                (before.is_empty() || before.ends_with([' ', '(', '|'])) && before.matches('"').count() % 2 == 0;
            if is_call
                && !message.ends_with('\\')
                && instead.len() <= length
                && ![line, before, behind].into_iter().any(decides)
            {
                let start = piece.text.start + at;
                changed.replace_range(start..start + length, &format!("{instead:length$}"));
            }
        }
    }
    (changed != template).then_some(changed)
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
            (r#"{{- $host := .Values.host | required "set the host" -}}"#, true),
            (r#"replicas: {{ required "set a number" .Values.pods }}"#, false),
            (r#"{{ required "set a number" .Values.pods | int }}"#, false),
            (r#"{{ required "set a number" .Values.httpPort }}"#, false),
            (r#"{{ if required "say yes or no" .Values.public }}"#, false),
            (r#"{{ print "it is required " .Values.reason "." }}"#, false),
            (r#"{{ required "set the \"tag\"" .Values.tag }}"#, false),
            (r#"{{ required "" .Values.tag }}"#, false),
        ] {
            let length = super::with_placeholders(template).map(|changed| changed.len());
            assert_eq!(length, gets_one.then_some(template.len()), "{template}");
        }
    }
}
