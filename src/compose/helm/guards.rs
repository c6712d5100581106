//! Templates that call `fail` at some values.

use super::template::{Kind, pieces};

/// Whether a template fails for each number above 1 at a key of the values, whatever the others are.
pub(crate) fn refuses_several(template: &str, key: &str) -> bool {
    let value = format!(".Values.{key}");
    let asks = |condition: &str| {
        let words = condition.split([' ', '(', ')', '|', '$']).filter(|it| !["", "int", "int64"].contains(it));
        matches!(words.collect::<Vec<_>>()[..], ["if", "gt" | "ne", it, "1" | "1.0"] if it == value)
    };
    let may_have_it = template.contains("fail ") && template.contains(&value);
    let mut conditions: Vec<&str> = Vec::new();
    for piece in may_have_it.then(|| pieces(template)).flatten().unwrap_or_default() {
        let words = template.get(piece.text).unwrap_or("");
        match piece.kind {
            Kind::If | Kind::With | Kind::Range | Kind::Block => conditions.push(words),
            Kind::Else => conditions.last_mut().into_iter().for_each(|last| *last = words),
            Kind::End => drop(conditions.pop()),
            Kind::Print if words.starts_with("fail ") && matches!(conditions[..], [only] if asks(only)) => return true,
            _ => {}
        }
    }
    false
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_guard_without_other_conditions_counts() {
        for (before, refuses) in [
            ("{{ if gt (int .Values.pods) 1 }}", true),
            ("{{ if .Values.on }}{{ end }}{{- if ne ($.Values.pods | int) 1 -}}\n", true),
            ("{{ if gt (int .Values.pods) 10 }}", false),
            ("{{ if gt (int .Values.podsOfCache) 1 }}", false),
            ("{{ if gt (int .Values.pods) 1 }}{{ else }}", false),
            ("{{ if and .Values.disk (gt (int .Values.pods) 1) }}", false),
            ("{{ if .Values.disk }}{{ if gt (int .Values.pods) 1 }}", false),
        ] {
            assert_eq!(super::refuses_several(&format!("{before}{{{{ fail \"no\" }}}}"), "pods"), refuses, "{before}");
        }
    }
}
