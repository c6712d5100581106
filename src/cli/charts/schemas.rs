//! Schemas of values that refer to other documents: Helm would fetch these from wherever a chart says.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use serde_json::Value;

use super::packed::{self, is_packed};

pub(super) const SCHEMA: &str = "values.schema.json";

/// How much of one is read.
const LONGEST: u64 = 16 * 1024 * 1024;

/// Whether a chart has such a one, or a chart in it, packed or not, down to so many `levels`.
pub(super) fn refer_outside(chart: &Path, levels: usize) -> bool {
    let Some(levels) = levels.checked_sub(1) else { return true };
    let mut inner = std::fs::read_dir(chart.join("charts")).into_iter().flatten().flatten().map(|entry| entry.path());
    File::open(chart.join(SCHEMA)).is_ok_and(refers_outside)
        || inner.any(|path| {
            let in_packed = || File::open(&path).and_then(|mut file| in_archive(&mut file, levels)).unwrap_or(true);
            if path.is_dir() { refer_outside(&path, levels) } else { is_packed(&path) && in_packed() }
        })
}

fn in_archive(archive: &mut dyn Read, levels: usize) -> io::Result<bool> {
    let Some(levels) = levels.checked_sub(1) else { return Ok(true) };
    for file in packed::open(archive).entries()? {
        let mut file = file?;
        let path = file.path()?.into_owned();
        if path.ends_with(SCHEMA) && refers_outside(&mut file) || is_packed(&path) && in_archive(&mut file, levels)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// What cannot be read here may mean something to Helm.
fn refers_outside(schema: impl Read) -> bool {
    let mut text = Vec::new();
    schema.take(LONGEST).read_to_end(&mut text).is_err()
        || !text.is_empty() && !serde_json::from_slice(&text).is_ok_and(|schema| is_closed(&schema))
}

fn is_closed(schema: &Value) -> bool {
    // Helm knows these drafts by heart.
    const DRAFTS: &[&str] = &["", "draft-04/", "draft-06/", "draft-07/", "draft/2019-09/", "draft/2020-12/"];
    let is_draft = |address: &str| {
        let rest = address.trim_end_matches('#').strip_suffix("schema");
        let rest = rest.and_then(|it| it.strip_prefix("http://").or_else(|| it.strip_prefix("https://")));
        rest.and_then(|it| it.strip_prefix("json-schema.org/")).is_some_and(|draft| DRAFTS.contains(&draft))
    };
    match schema {
        Value::Array(items) => items.iter().all(is_closed),
        Value::Object(entries) => entries.iter().all(|(key, value)| match (key.as_str(), value) {
            ("$ref" | "$dynamicRef" | "$recursiveRef", Value::String(address)) => address.starts_with('#'),
            ("$schema", Value::String(address)) => is_draft(address),
            _ => is_closed(value),
        }),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_places_in_the_schema_itself_need_no_other_document() {
        for (schema, refers) in [
            (r##"{"$schema": "http://json-schema.org/draft-07/schema#", "items": {"$ref": "#/$defs/port"}}"##, false),
            (r#"{"properties": {"$ref": {"type": "string"}}}"#, false),
            (r#"{"anyOf": [{"$ref": "https://shop.invalid/port.json"}]}"#, true),
            (r#"{"$id": "https://shop.invalid/web.json", "\u0024ref": "port.json"}"#, true),
            (r#"{"$schema": "https://shop.invalid/schema"}"#, true),
            ("$ref: https://shop.invalid/port.json", true),
        ] {
            assert_eq!(super::refers_outside(schema.as_bytes()), refers, "{schema}");
        }
    }
}
