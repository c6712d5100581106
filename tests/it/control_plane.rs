//! `fixtures/control-plane.yaml`: what rules claim about Kubernetes is what a real control plane did.

use std::collections::BTreeMap;

use crate::fixtures::cases;
use crate::support::{all_rules, for_version, lint, text};

/// The version that gave the answers.
const KUBERNETES: &str = "1.37";

/// The rules that claim something, by the answer that they claim.
const CLAIMS: &[(&str, &[&str])] = &[
    (
        "refused",
        &[
            "kind-not-served",
            "object-rejected",
            "pdb-rejected",
            "prestop-native-sleep-invalid",
            "readiness-probe-grace-period",
            "update-strategy-rejected",
            "wrong-type",
        ],
    ),
    ("blocked", &["pdb-blocks-eviction", "pdb-no-budget", "pdb-overlap", "pdb-uncountable-owner"]),
    ("gap", &["recreate-downtime", "rollout-drops-all-pods", "statefulset-multi-down"]),
    (
        "stuck",
        &[
            "antiaffinity-blocks-surge",
            "device-blocks-surge",
            "hostport-blocks-surge",
            "quota-too-small",
            "rollout-paused",
            "statefulset-update-stalled",
            "strategy-never-rolls",
        ],
    ),
];

/// What an answer says about each claim; those that are left out were not asked for.
fn truths(answer: &str) -> BTreeMap<&'static str, bool> {
    let asked: &[(&str, bool)] = match answer {
        "refused" => &[("refused", true)],
        "accepted" => &[("refused", false)],
        "blocked" => &[("refused", false), ("blocked", true)],
        "drained" => &[("refused", false), ("blocked", false)],
        "gap" => &[("refused", false), ("gap", true), ("stuck", false)],
        "stuck" => &[("refused", false), ("gap", false), ("stuck", true)],
        "served" => &[("refused", false), ("gap", false), ("stuck", false)],
        _ => panic!("no answer: {answer}"),
    };
    asked.iter().copied().collect()
}

#[test]
fn rules_claim_what_a_control_plane_did() {
    let mut faults = String::new();
    for case in cases(&text("fixtures/control-plane.yaml")) {
        let (answer, _) = case.name.split_once(": ").unwrap();
        let report = lint(&case.files, &for_version(all_rules(), Some(KUBERNETES)));
        let said: Vec<&str> = report.diagnostics.iter().map(|found| found.rule.id).collect();
        // This rule claims it for some names only.
        let rejects_port = report.diagnostics.iter().any(|it| {
            it.rule.id == "service-target-port-unresolved" && it.finding.message.starts_with("the API server rejects")
        });
        let truths = truths(answer);
        for (claim, rules) in CLAIMS.iter().filter(|(claim, _)| truths.contains_key(claim)) {
            let claimed = said.iter().any(|rule| rules.contains(rule)) || *claim == "refused" && rejects_port;
            if claimed != truths[claim] {
                faults +=
                    &format!("{}: rules {} `{claim}`: {said:?}\n", case.name, if claimed { "claim" } else { "miss" });
            }
        }
    }
    assert!(faults.is_empty(), "\n{faults}");
}
