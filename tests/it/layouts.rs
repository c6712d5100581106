//! How objects are spread over files and folders brings no error and no warning.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use lameduck::finding::Severity;

use crate::fixes::Files;
use crate::fixtures::cases;
use crate::support::{all_rules, for_version, lint, names, text};

/// A workload that has nothing to do with any case.
const STRANGER: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: stranger, namespace: strangers}
spec:
  selector: {matchLabels: {stranger: here}}
  template:
    metadata: {labels: {stranger: here}}
    spec: {containers: [{name: stranger, image: 'shop.net/stranger:1'}]}
";

#[test]
fn variants_of_another_workload_take_nothing_from_their_folder() {
    // An empty selector may mean any file of such a folder.
    compare(&["pdb-selects-all"], |documents| {
        let plain = one_each(documents);
        let variants = ["stranger-a.yaml", "stranger-b.yaml"].map(|path| (path.to_owned(), STRANGER.to_owned()));
        Some(([&plain[..], &variants[..1]].concat(), [&plain[..], &variants[..]].concat()))
    });
}

#[test]
fn a_second_manifest_for_a_workload_is_no_second_workload() {
    // What is not whole may be a patch for the other one.
    compare(&["misspelled-field", "pdb-selects-all"], |documents| {
        let plain = one_each(documents);
        let again = ("again.yaml".to_owned(), documents.iter().find(|it| is_workload(it))?.to_string());
        Some((plain.clone(), [plain, vec![again]].concat()))
    });
}

#[test]
fn a_workload_in_a_file_of_its_own_is_selected_with_the_others() {
    // An autoscaler without a target is taken to mean the only workload of its file.
    compare(&["autoscaler-target-missing"], |documents| {
        let last = documents.iter().rposition(|it| is_workload(it))?;
        let (mut others, file) =
            (documents.to_vec(), |path: &str, all: &[&str]| (path.to_owned(), all.join("\n---\n")));
        let apart = others.remove(last);
        let split = vec![file("all.yaml", &others), file("more.yaml", &[apart])];
        others.iter().any(|it| is_workload(it)).then(|| (vec![file("all.yaml", documents)], split))
    });
}

#[test]
fn folders_by_kinds_hold_one_application() {
    // A cluster on somebody's own machine is told by the images in a budget's folder.
    compare(&["pdb-blocks-eviction"], |documents| {
        let plain = one_each(documents);
        let sorted = plain.iter().map(|(path, text)| {
            let kind = text.lines().find_map(|line| line.strip_prefix("kind: "))?.split(' ').next()?;
            Some((format!("{}/{path}", kind.to_lowercase()), text.clone()))
        });
        let sorted = sorted.collect::<Option<Files>>()?;
        Some((plain, sorted))
    });
}

fn is_workload(document: &str) -> bool {
    document.lines().any(|line| ["kind: Deployment", "kind: StatefulSet"].contains(&line))
}

fn one_each(documents: &[&str]) -> Files {
    documents.iter().enumerate().map(|(number, text)| (format!("{number}.yaml"), format!("{text}\n"))).collect()
}

/// Fails where a rule, other than some, is more severe about the second layout of a case than about the first.
fn compare(but: &[&str], layouts: impl Fn(&[&str]) -> Option<(Files, Files)>) {
    let (mut faults, mut compared) = (String::new(), 0);
    for rule in names("fixtures/rules", ".yaml") {
        for case in cases(&text(format!("fixtures/rules/{rule}.yaml"))) {
            let [(_, text)] = case.files.as_slice() else { continue };
            let documents: Vec<&str> = text.split("\n---\n").collect();
            let Some((plain, other)) = layouts(&documents).filter(|_| documents.len() > 1) else { continue };
            let config = for_version(all_rules(), case.kubernetes.as_deref());
            let [plain, other] = [plain, other].map(|files| {
                let mut worst = BTreeMap::new();
                for found in lint(&files, &config).diagnostics.iter().filter(|it| it.severity > Severity::Info) {
                    let so_far = worst.entry(found.rule.id).or_insert(found.severity);
                    *so_far = found.severity.max(*so_far);
                }
                worst
            });
            compared += 1;
            for (id, _) in other.iter().filter(|(id, worst)| plain.get(*id) < Some(*worst) && !but.contains(id)) {
                writeln!(faults, "{rule}, case \"{}\": {id}", case.name).unwrap();
            }
        }
    }
    assert!(faults.is_empty() && compared > 100, "{compared} compared\n{faults}");
}
