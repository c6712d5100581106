//! Text that some other tool replaces before Kubernetes sees it.

use crate::yaml::{Entries, Node, Style, Value};

/// Whether a string that should be free text (a name, an image, a label) holds a placeholder: `${X}`, `$(X)`, `$X`,
/// `{{ x }}`, `{x}`, `_{_X_}_`, `@X@`, `#X#`, `%name%`, `%(x)s`, `%s`, `:x:`, `<x>`, `<path:x#y>`, `[[ x ]]`, `((x))`, `__X__`, or as a whole
/// `your-app`, `replace_name`, `ENC[what SOPS decrypts]` or `<whatever is to stand here>`.
pub(crate) fn in_text(text: &str) -> bool {
    // Most texts have no such mark. All bytes are looked at, which many at a time are faster than to stop at the first.
    let has = |marks: fn(u8) -> bool| text.bytes().fold(false, |any, byte| any | marks(byte));
    if !has(|byte| matches!(byte, b'$' | b'{' | b'@' | b'%' | b'<' | b'[' | b'(' | b'_' | b'#')) {
        return text.starts_with("your-") || has(|byte| byte == b':') && has_word_in_colons(text);
    }
    let pairs = || text.as_bytes().windows(2);
    let variable =
        text.strip_prefix('$').is_some_and(|name| name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_'));
    variable
        || pairs()
            .any(|pair| matches!(pair, b"${" | b"$(" | b"{{" | b"[[" | b"<%" | b"<+" | b"%{" | b"#{" | b"%(" | b"%s"))
        || is_enclosed(text, '@', '@', |word| is_word(word) && !word.contains(' '))
        || is_enclosed(text, '%', '%', |word| {
            is_constant(word) || word.len() > 2 && is_word(word) && !word.contains(' ')
        })
        || is_enclosed(text, '#', '#', |word| is_constant(word.trim_start_matches('_')))
        || is_enclosed(text, '<', '>', is_word)
        || is_enclosed(text, '<', '>', |word| word.starts_with("path:"))
        || text.len() > 2 && text.starts_with('<') && text.ends_with('>')
        || is_enclosed(text, '{', '}', is_word)
        || text.split_once("((").is_some_and(|(_, rest)| rest.contains("))"))
        || text
            .split_once("__")
            .is_some_and(|(_, rest)| rest.split_once("__").is_some_and(|(word, _)| is_constant(word)))
        || text.strip_prefix("__").is_some_and(|rest| rest.contains("__"))
        || text.starts_with("your-")
        || ["your_", "replace_", "ENC["].iter().any(|start| text.starts_with(start))
        || has_word_in_colons(text)
}

/// Whether a text holds `:env:`, with no letter or digit beside it, as in `arn:aws:iam`.
pub(crate) fn has_word_in_colons(text: &str) -> bool {
    text.match_indices(':').any(|(at, _)| {
        let (before, rest) = (text.get(..at).unwrap_or(""), text.get(at + 1..).unwrap_or(""));
        !before.ends_with(char::is_alphanumeric)
            && rest.split_once(':').is_some_and(|(word, after)| {
                is_word(word) && !word.contains(' ') && !after.starts_with(char::is_alphanumeric)
            })
    })
}

/// Whether a word of a command holds a placeholder. `${X}`, `$X` and `$(X)` are the shell's or the kubelet's there.
pub(super) fn in_command(word: &str) -> bool {
    let is_marked = |rest: &str| {
        let name = rest.strip_prefix(['<', '%', '{']).and_then(|inner| inner.split_once(['>', '%', '}']));
        ["__", "#{", "<path:", "<%", "<+", "ENC["].iter().any(|mark| rest.starts_with(mark))
            || name.is_some_and(|(name, _)| name.len() > 2 && is_constant(name))
    };
    // Terraform's `${drain}`: variables of a container are in capitals.
    let is_all = |(open, close): (&str, char)| {
        let name = word.strip_prefix(open).and_then(|rest| rest.strip_suffix(close));
        name.is_some_and(|name| name.len() > 2 && name.bytes().all(|it| it.is_ascii_lowercase() || it == b'_'))
    };
    // Elsewhere in a script these may be its own.
    word.split("sleep ").any(is_marked)
        || [("${", '}'), ("{", '}'), ("<", '>')].into_iter().any(is_all)
        || word.starts_with("${") && word.contains(":=") && !word.contains(' ')
        || word.contains("{{") && word.contains("}}")
        || is_enclosed(word, '@', '@', is_constant)
}

/// Whether a string where a number, a boolean or a collection is due is a placeholder as a whole: also `REPLICAS`,
/// `_REPLICAS_`, `__replicas__`, `@replicas@`, and `ref+vault://…` of vals.
pub(super) fn is_value(text: &str) -> bool {
    let text = text.trim();
    in_text(text)
        || text.len() > 1 && is_constant(text.trim_start_matches('_'))
        || text.starts_with("__") && text.ends_with("__")
        || is_enclosed(text, '@', '@', is_word)
        || is_request(text)
        || text.starts_with("ref+")
}

/// Whether a text is several words in one, as programs name things: `set_by_pipeline`, `replicaCount`. Nobody takes that
/// for a number.
pub(super) fn is_identifier(text: &str) -> bool {
    let has_joint = |pair: &[u8]| matches!(pair, [b'a'..=b'z', b'A'..=b'Z' | b'_']);
    text.bytes().all(|byte| byte.is_ascii_alphabetic() || byte == b'_') && text.as_bytes().windows(2).any(has_joint)
}

/// Whether a text asks whoever reads it for a value: `your-number`, `xxx`, `changeme`.
fn is_request(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    let begins = ["your", "my-", "insert", "replace", "change", "todo", "fixme", "tbd"];
    text.len() > 1 && text.bytes().all(|byte| byte == b'x') || begins.iter().any(|begin| text.starts_with(begin))
}

/// `{REPLICAS}` or `{{ replicas }}` without quotes is a mapping for YAML, and `[[replicas]]` a list in a list.
pub(super) fn is_braces(node: Node<'_>) -> bool {
    if is_brackets(node) || only(node).and_then(only).is_some_and(|word| matches!(word.value(), Value::Str(_))) {
        return true;
    }
    let is_lone =
        |mut entries: Entries<'_>| entries.len() == 1 && entries.all(|entry| entry.value.value() == Value::Null);
    node.value() == Value::Mapping && node.style() == Style::Flow && is_lone(node.entries())
}

/// `[IMAGE]` without quotes is a list for YAML. `[TCP]` is one by mistake.
fn is_brackets(node: Node<'_>) -> bool {
    const FIELDS: &[&str] = &["ENV", "IMAGE", "NAME", "NAMESPACE", "PORT", "REPLICAS", "TAG", "VERSION"];
    only(node)
        .is_some_and(|word| word.text().split(['_', '-']).any(|part| FIELDS.contains(&part) || part == "replicas"))
}

/// The only item of a list in brackets.
fn only(list: Node<'_>) -> Option<Node<'_>> {
    let mut items = list.items();
    let first = items.next()?;
    (list.style() == Style::Flow && items.next().is_none()).then_some(first)
}

fn is_enclosed(text: &str, open: char, close: char, inside: fn(&str) -> bool) -> bool {
    text.match_indices(open).any(|(at, _)| {
        let rest = text.get(at + open.len_utf8()..).unwrap_or("");
        rest.split_once(close).is_some_and(|(word, _)| inside(word))
    })
}

/// Whether a word is one that `sed` puts something else in place of: `ACTIVE_COLOR`.
pub(crate) fn is_token(word: &str) -> bool {
    is_constant(word) && word.contains('_')
}

/// Whether a word is written as constants are: `SHOP_NAME`.
fn is_constant(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_uppercase())
        && word.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'_' | b'-' | b'.'))
}

fn is_word(word: &str) -> bool {
    word.trim_start_matches('_').starts_with(|c: char| c.is_ascii_alphabetic())
        && word.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'.' | b' '))
}
