//! Fields that mean the same to Kubernetes bring the same errors and warnings.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use crate::fixtures::cases;
use crate::styles::{ABOUT_TEXT, counted, objects};
use crate::support::{all_rules, for_version, names, text};

/// How often each rule speaks, with which severity.
type Found = BTreeMap<String, usize>;

/// Changes a mapping, by its path without the numbers of items: `Pod.spec.containers`.
type Respell<'r> = &'r dyn Fn(&str, &mut Map<String, Value>);

#[test]
fn an_empty_value_is_none() {
    let empty = [
        (".metadata", "namespace", json!("")),
        ("Deployment.spec.strategy", "type", json!("")),
        ("StatefulSet.spec.updateStrategy", "type", json!("")),
        (".template.spec", "priorityClassName", json!("")),
        (".containers.env", "value", json!("")),
        (".containers.envFrom", "prefix", json!("")),
        (".containers.ports", "hostPort", json!(0)),
        (".containers.ports", "name", json!("")),
        (".containers.volumeMounts", "subPath", json!("")),
        (".containers.volumeMounts", "subPathExpr", json!("")),
        ("Service.spec", "type", json!("")),
        ("Service.spec.ports", "name", json!("")),
        ("PersistentVolumeClaim.spec", "volumeName", json!("")),
    ];
    compare(1000, Found::eq, &|path, fields| {
        for (_, key, value) in empty.iter().filter(|(end, ..)| path.ends_with(end)) {
            fields.entry(*key).or_insert(value.clone());
        }
    });
}

#[test]
fn an_option_may_have_its_value_from_a_variable() {
    compare(30, Found::eq, &|path, fields| {
        let mut env = fields.get("env").and_then(Value::as_array).cloned().unwrap_or_default();
        let own = env.len();
        for word in fields.get_mut("args").and_then(Value::as_array_mut).into_iter().flatten() {
            let is_plain =
                |it: &&str| path.ends_with(".containers") && it.starts_with('-') && !it.contains([' ', '$', '@', '{']);
            let Some((option, value)) = word.as_str().filter(is_plain).and_then(|it| it.split_once('=')) else {
                continue;
            };
            let name = format!("V{}", env.len());
            env.push(json!({"name": name, "value": value}));
            *word = json!(format!("{option}=$({name})"));
        }
        if env.len() > own {
            fields.insert("env".to_owned(), env.into());
        }
    });
}

#[test]
fn expressions_in_place_of_labels_bring_nothing_new() {
    let is_no_more = |plain: &Found, other: &Found| other.keys().all(|what| plain.contains_key(what));
    compare(100, is_no_more, &|path, fields| {
        if (path.ends_with(".labelSelector") || path == "PodDisruptionBudget.spec.selector")
            && let (1, Some(Value::Object(labels))) = (fields.len(), fields.get("matchLabels"))
        {
            let lists = labels.iter().map(|(key, value)| json!({"key": key, "operator": "In", "values": [value]}));
            *fields = Map::from_iter([("matchExpressions".to_owned(), lists.collect())]);
        }
    });
}

/// Fails where a case of a rule and its other spelling do not `agree`, or if fewer than the `least` have one.
fn compare(least: usize, agree: impl Fn(&Found, &Found) -> bool, respell: Respell<'_>) {
    let (mut faults, mut compared) = (String::new(), 0);
    for rule in names("fixtures/rules", ".yaml").iter().filter(|rule| !ABOUT_TEXT.contains(&rule.as_str())) {
        for case in cases(&text(format!("fixtures/rules/{rule}.yaml"))) {
            let [(_, content)] = case.files.as_slice() else { continue };
            let Some(plain) = objects(content) else { continue };
            let mut other = plain.clone();
            for (object, written) in other.iter_mut().zip(&plain) {
                visit(written["kind"].as_str().unwrap_or(""), object, respell);
            }
            if other == plain {
                continue;
            }
            let config = for_version(all_rules(), case.kubernetes.as_deref());
            let [plain, other] = [plain, other].map(|all| {
                let mut found = counted(&all.iter().map(Value::to_string).collect::<Vec<_>>().join("\n---\n"), &config);
                found.retain(|what, _| !what.starts_with("info"));
                found
            });
            compared += 1;
            if !agree(&plain, &other) {
                faults += &format!("{rule}, case \"{}\": {other:?}\n  instead of {plain:?}\n", case.name);
            }
        }
    }
    assert!(faults.is_empty() && compared >= least, "{compared} compared\n{faults}");
}

fn visit(path: &str, value: &mut Value, respell: Respell<'_>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| visit(path, item, respell)),
        Value::Object(fields) => {
            for (key, value) in fields.iter_mut() {
                visit(&format!("{path}.{key}"), value, respell);
            }
            respell(path, fields);
        }
        _ => {}
    }
}
