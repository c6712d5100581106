//! The values of a chart as Helm puts them together from several texts, for those that are in no file.

use serde_json::{Map, Value as Json};

use super::inline::merge;
use super::keys::first;
use crate::source::SourceId;

/// All values of a chart as JSON: what it is given in files, the last one winning, then what is `inline`, over its `own`.
/// `inner` are the own values of charts in it, each with the names that lead there. `None` for a text that is no mapping.
///
/// Source: helm `pkg/chartutil/coalesce.go`: a null takes away what the chart has by itself.
pub fn together(
    own: &str,
    files: &[String],
    inline: &Map<String, Json>,
    inner: &[(&[String], &str)],
) -> Option<String> {
    let mut values = Map::new();
    for text in files {
        merge(&mut values, mapping(text)?);
    }
    merge(&mut values, inline.clone());
    fill(&mut values, mapping(own)?);
    for (names, text) in inner {
        let nested =
            names.iter().rev().fold(mapping(text)?, |values, name| Map::from_iter([(name.clone(), values.into())]));
        fill(&mut values, nested);
    }
    Some(Json::Object(values).to_string())
}

fn mapping(text: &str) -> Option<Map<String, Json>> {
    let Some(parsed) = first(SourceId(0), text) else { return Some(Map::new()) };
    let json = parsed.trees.first().filter(|_| parsed.error.is_none())?.root().to_json();
    match serde_json::from_str(&json).ok()? {
        Json::Object(values) => Some(values),
        _ => None,
    }
}

/// Adds what is not there.
fn fill(values: &mut Map<String, Json>, more: Map<String, Json>) {
    for (key, new) in more {
        match (values.get_mut(&key), new) {
            (Some(Json::Null), _) => drop(values.remove(&key)),
            (Some(Json::Object(old)), Json::Object(new)) => fill(old, new),
            (Some(_), _) => {}
            (None, new) => drop(values.insert(key, new)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_null_takes_away_what_the_chart_has() {
        let inline = Map::from_iter([("c".to_owned(), Json::from(3))]);
        let files = ["a: null\nb: {x: 1}\nc: 2\n".to_owned()];
        let api = ["api".to_owned()];
        let inner = [(&api[..], "port: 80\nname: api\n")];
        let all = together("a: 1\nb: {x: 0, z: 0}\nd: null\napi: {port: 1}\n", &files, &inline, &inner).unwrap();
        let expected = serde_json::json!({"b": {"x": 1, "z": 0}, "c": 3, "d": null, "api": {"port": 1, "name": "api"}});
        assert_eq!(serde_json::from_str::<Json>(&all).unwrap(), expected);
        assert_eq!(together("- a\n", &[], &Map::new(), &[]), None);
    }
}
