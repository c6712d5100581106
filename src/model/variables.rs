//! `$(NAME)`, for which the kubelet puts a variable of the container.

use super::{EnvVar, Field};

/// Parts of the names of variables whose values belong into no message.
const PRIVATE: &[&str] = &["AUTH", "DSN", "KEY", "PASS", "PWD", "SECRET", "TOKEN"];

/// From how many bytes on a value counts as unknown: variables that repeat one another double in each line.
const LONGEST: usize = 4096;

/// Puts the values of `env` into those of options: `--delay=$(DELAY)`, `--delay $(DELAY)`. Scripts stay as they are written,
/// since fixes write them anew.
pub(super) fn fill_options<'w>(words: impl Iterator<Item = &'w mut Field<String>>, env: &[EnvVar]) {
    let value = |name: &str| {
        let value = env.iter().rfind(|it| it.name == name)?.value.as_deref()?;
        let is_private = value.contains('@') || PRIVATE.iter().any(|part| name.to_ascii_uppercase().contains(part));
        (!is_private && !value.is_empty()).then_some(value)
    };
    let mut is_value = false;
    for word in words {
        let Field::Set(word) = word else {
            is_value = false;
            continue;
        };
        if (is_value || word.starts_with('-'))
            && word.contains("$(")
            && let Some(filled) = expand(word, value).filter(|it| !it.contains(char::is_whitespace))
        {
            word.value = filled;
        }
        is_value = word.len() > 2 && word.starts_with("--") && !word.contains('=');
    }
}

/// What the kubelet makes of a text, if the `value` of each variable in it is known. `$$` is a dollar.
/// Source: kubernetes `third_party/forked/golang/expansion/expand.go`.
pub(crate) fn expand<'v>(text: &str, value: impl Fn(&str) -> Option<&'v str>) -> Option<String> {
    let mut out = String::new();
    let mut rest = text;
    while let Some((before, behind)) = rest.split_once('$') {
        out.push_str(before);
        let reference = behind.strip_prefix('(').and_then(|inner| inner.split_once(')'));
        rest = if let Some((name, behind)) = reference {
            out.push_str(value(name)?);
            behind
        } else {
            out.push('$');
            behind.strip_prefix('$').unwrap_or(behind)
        };
        if out.len() > LONGEST {
            return None;
        }
    }
    out.push_str(rest);
    Some(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_put_together_as_by_the_kubelet() {
        let expand = |text| expand(text, |name| (name == "UNIT").then_some("4"));
        assert_eq!(expand("$(UNIT)5"), Some("45".to_owned()));
        assert_eq!(expand("$$(UNIT) costs $5"), Some("$(UNIT) costs $5".to_owned()));
        assert_eq!(expand("1$(LATER)"), None);
    }

    #[test]
    fn a_value_does_not_grow_without_end() {
        assert_eq!(expand(&"$(A)".repeat(LONGEST), |_| Some("ab")), None);
    }
}
