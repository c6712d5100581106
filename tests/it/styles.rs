//! How a manifest is written changes nothing about what is found: the same objects in JSON, in flow style, in one List,
//! one per document, with Windows' line ends or a byte order mark.

use std::collections::BTreeMap;

use lameduck::Config;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::fixtures::cases;
use crate::support::{all_rules, files_below, for_version, found, lint, names, root, text};

/// Rules about the text itself, which another style does not have or has elsewhere; and one about what was read from a
/// cluster, which comes as a List.
pub(crate) const ABOUT_TEXT: &[&str] = &[
    "syntax-error",
    "duplicate-key",
    "wrong-type",
    "misspelled-field",
    "invalid-configuration",
    "unused-ignore",
    "kustomization-refused",
    "pods-share-node",
];

#[test]
fn hazards_are_found_in_every_style() {
    let mut compared = Compared::default();
    for (file, content) in files_below(&root().join("fixtures/hazards")) {
        if file != "expected.yaml" {
            compared.add(&file, &content, &Config::default());
        }
    }
    compared.pass(150, 100);
}

#[test]
fn fixtures_of_rules_are_judged_alike_in_every_style() {
    let mut compared = Compared::default();
    for rule in names("fixtures/rules", ".yaml") {
        if ABOUT_TEXT.contains(&rule.as_str()) {
            continue;
        }
        for case in cases(&text(format!("fixtures/rules/{rule}.yaml"))) {
            // Files of one case are related by their folders, and some comments count, which JSON has none of.
            let [(file, content)] = case.files.as_slice() else { continue };
            let has_comment = ["lameduck: ignore", "#@"].iter().any(|comment| content.contains(comment));
            if has_comment || case.name.contains("comment") {
                continue;
            }
            let config = for_version(all_rules(), case.kubernetes.as_deref());
            compared.add(&format!("{rule}, case \"{}\", {file}", case.name), content, &config);
        }
    }
    compared.pass(500, 300);
}

/// Texts that were judged in several styles.
#[derive(Default)]
struct Compared {
    texts: usize,
    /// Those in which something was found: it is easy to agree on nothing.
    with_findings: usize,
    faults: String,
}

impl Compared {
    /// Judges a text in all styles, if it can be written in them.
    fn add(&mut self, name: &str, content: &str, config: &Config) {
        let Some(styles) = styles(content) else { return };
        let expected = counted(content, config);
        self.texts += 1;
        self.with_findings += usize::from(!expected.is_empty());
        for (style, text) in styles {
            let got = counted(&text, config);
            if got != expected {
                self.faults += &format!("{name} as {style}: {got:?}\n  instead of {expected:?}\n");
            }
        }
    }

    /// Nothing differs, and enough was compared for that to mean something.
    fn pass(&self, texts: usize, with_findings: usize) {
        assert!(self.faults.is_empty(), "\n{}", self.faults);
        assert!(
            self.texts >= texts && self.with_findings >= with_findings,
            "only {} texts were compared, {} of them with findings",
            self.texts,
            self.with_findings
        );
    }
}

/// How often each rule speaks, with which severity.
pub(crate) fn counted(content: &str, config: &Config) -> BTreeMap<String, usize> {
    let mut counts = BTreeMap::new();
    for found in found(&lint(&[("app.yaml".to_owned(), content.to_owned())], config)) {
        *counts.entry(found.what).or_default() += 1;
    }
    counts
}

/// The objects of a text; `None` when it is not plain YAML of objects.
pub(crate) fn objects(content: &str) -> Option<Vec<Value>> {
    if content.contains("<<:") {
        return None; // serde_yaml leaves merge keys as they are.
    }
    let documents = serde_yaml::Deserializer::from_str(content);
    let documents: Vec<Value> = documents.map(|one| Value::deserialize(one).ok()).collect::<Option<_>>()?;
    let mut objects = Vec::new();
    for document in documents {
        match document {
            Value::Null => {}
            Value::Object(object) if object.get("kind") == Some(&json!("List")) => {
                objects.extend(object.get("items")?.as_array()?.iter().cloned());
            }
            Value::Object(object) => objects.push(Value::Object(object)),
            _ => return None,
        }
    }
    Some(objects)
}

/// The same objects, written in other ways.
fn styles(content: &str) -> Option<Vec<(&'static str, String)>> {
    let objects = objects(content)?;
    let all = json!({"apiVersion": "v1", "kind": "List", "items": objects});
    // Only their List tells the objects of a cluster from manifests that were exported once.
    let is_dump = content.contains("kind: List") && content.contains("resourceVersion");
    let flow: Vec<String> =
        if is_dump { vec![all.to_string()] } else { objects.iter().map(Value::to_string).collect() };
    Some(vec![
        ("YAML with Windows' line ends", content.replace('\n', "\r\n")),
        ("a List in JSON", serde_json::to_string_pretty(&all).ok()?),
        ("a flow mapping per document, behind a byte order mark", format!("\u{feff}{}", flow.join("\n---\n"))),
    ])
}
