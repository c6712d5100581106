//! The hash of its content that a generated object's name ends in.
//!
//! Source: kustomize `api/internal/hasher/hasher.go`.

use super::object::Object;
use crate::compose::value::{Node, Text};

/// Adds the hash to an object's name.
pub(super) fn add(object: &mut Object<'_>) {
    object.remember();
    let hash = hash(object);
    if let Some(name) = object.metadata_mut().and_then(|metadata| metadata.get_mut("name")) {
        *name = Node::text(format!("{}-{hash}", name.scalar().map_or("", |name| name)), name.place);
    }
}

fn hash(object: &Object<'_>) -> String {
    let field = |name: &str| object.root.get(name).map_or_else(|| "\"\"".to_owned(), json);
    let has = |name: &str| object.root.get(name).is_some_and(|data| !data.entries().is_empty());
    let mut content = String::from("{");
    // Keys in their order, as JSON has them.
    for name in ["binaryData", "data"] {
        if name == "data" || has(name) {
            content.push_str(&format!("\"{name}\":{},", field(name)));
        }
    }
    content.push_str(&format!("\"kind\":{},\"name\":\"\"", quoted(object.kind())));
    if object.kind() == "Secret" {
        if has("stringData") {
            content.push_str(&format!(",\"stringData\":{}", field("stringData")));
        }
        content.push_str(&format!(",\"type\":{}", field("type")));
    }
    content.push('}');
    let digest = hmac_sha256::Hash::hash(content.as_bytes());
    let digits = digest.iter().take(5).fold(String::new(), |digits, byte| format!("{digits}{byte:02x}"));
    // No hash should read as a word.
    let safe = |digit| match digit {
        '0' => 'g',
        '1' => 'h',
        '3' => 'k',
        'a' => 'm',
        'e' => 't',
        other => other,
    };
    digits.chars().map(safe).collect()
}

/// A value as Go writes it.
fn json(node: &Node<'_>) -> String {
    let mut entries: Vec<(&Text<'_>, &Node<'_>)> =
        node.entries().iter().map(|entry| (&entry.key, &entry.value)).collect();
    if entries.is_empty() {
        return node.scalar().map_or_else(|| "\"\"".to_owned(), |text| quoted(text));
    }
    entries.sort_by(|a, b| a.0.cmp(b.0));
    let entries: Vec<_> = entries.iter().map(|(key, value)| format!("{}:{}", quoted(key), json(value))).collect();
    format!("{{{}}}", entries.join(","))
}

fn quoted(text: &str) -> String {
    let mut quoted = serde_json::to_string(text).unwrap_or_default();
    for (sign, code) in
        [('<', "\\u003c"), ('>', "\\u003e"), ('&', "\\u0026"), ('\u{2028}', "\\u2028"), ('\u{2029}', "\\u2029")]
    {
        if quoted.contains(sign) {
            quoted = quoted.replace(sign, code);
        }
    }
    quoted
}
