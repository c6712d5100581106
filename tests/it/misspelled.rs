//! `fixtures/misspelled.yaml`: a key gets another name only where that is meant, and where its value fits.

use std::collections::BTreeMap;

use lameduck::Config;
use lameduck::finding::Applicability;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use crate::fixes::fixed;
use crate::support::{lint, text};

const RULE: &str = "misspelled-field";

/// The keys, the fix, and the beginning of the help.
type Case = (Map<String, Value>, String, String);

#[derive(Deserialize)]
struct Fixture {
    objects: BTreeMap<String, Value>,
    cases: BTreeMap<String, Vec<Case>>,
}

#[test]
fn a_key_is_renamed_where_it_is_meant_and_its_value_fits() {
    let Fixture { objects, cases } = serde_yaml::from_str(&text("fixtures/misspelled.yaml")).unwrap();
    let config = Config::default();
    let mut faults = String::new();
    for (place, cases) in cases {
        let (kind, pointer) = place.split_at(place.find('/').unwrap());
        for (keys, fix, words) in cases {
            let mut object = objects[kind].clone();
            (object["kind"], object["metadata"]) = (json!(kind), json!({"name": "web"}));
            object.pointer_mut(pointer).unwrap().as_object_mut().unwrap().extend(keys.clone());
            let files = vec![("web.yaml".to_owned(), serde_yaml::to_string(&object).unwrap())];
            let found = lint(&files, &config).diagnostics.into_iter().find(|it| it.rule.id == RULE);
            let help = found.and_then(|it| it.finding.help).unwrap_or_default();
            let mends = |least: &Applicability| fixed(&files, &config, *least).1.fixed.iter().any(|it| it.id == RULE);
            let made = [Applicability::Safe, Applicability::Unsafe].into_iter().find(mends);
            if made.map_or("none", Applicability::name) != fix || !help.starts_with(&words) {
                faults += &format!("{place} {keys:?}: {made:?}, {help}\n");
            }
        }
    }
    assert!(faults.is_empty(), "{faults}");
}
