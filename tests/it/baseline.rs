//! A baseline accepts what was there, for as long as it is there, and nothing else.

use std::fs;

use tempfile::TempDir;

use crate::cli::{DEPLOYMENT, SERVICE, concise, project, run};

const CHECK: [&str; 4] = ["--output-format", "concise", "--baseline", "known.json"];

/// A Deployment behind a Service, all of whose findings are accepted.
fn accepted(file: &str) -> TempDir {
    let folder = project(&[(file, &format!("{SERVICE}---\n{DEPLOYMENT}"))]);
    assert_eq!(run(&folder, &["--baseline", "known.json", "--write-baseline"]).0, 0);
    let known = run(&folder, &CHECK);
    assert!(known.0 == 0 && known.1.contains("no new findings") && known.1.contains(" accepted"), "{known:?}");
    folder
}

fn baseline(folder: &TempDir) -> String {
    fs::read_to_string(folder.path().join("known.json")).unwrap()
}

#[test]
fn a_container_is_known_by_its_name_and_a_file_may_move() {
    let folder = accepted("apps/web-v1.2.0.yaml");
    let old = folder.path().join("apps/web-v1.2.0.yaml");
    let text = fs::read_to_string(&old).unwrap();
    let with_sidecar =
        text.replace("containers: [", "containers: [{name: log, image: log:1, command: [sleep, infinity]}, ");
    fs::write(&old, with_sidecar).unwrap();
    assert_eq!(concise(&run(&folder, &CHECK)), [""; 0]);
    fs::write(&old, text).unwrap();
    for place in ["apps/web-v1.3.0.yaml", "storefront/web.yaml"] {
        let new = folder.path().join(place);
        fs::create_dir_all(new.parent().unwrap()).unwrap();
        fs::rename(&old, &new).unwrap();
        // In a run over the file alone, too.
        for paths in [&[][..], &[place]] {
            let outcome = run(&folder, &[&CHECK[..], paths].concat());
            assert_eq!((outcome.0, concise(&outcome)), (0, vec![]), "{place}: {outcome:?}");
        }
        fs::rename(&new, &old).unwrap();
    }
}

/// Also where a finding is about no container, such as a misspelled field in one.
#[test]
fn of_two_containers_with_one_defect_the_new_one_is_told() {
    let odd = DEPLOYMENT.replace("image: example/shop:1,", "image: example/shop:1, prots: [],");
    let folder = project(&[("web.yaml", &odd)]);
    run(&folder, &["--baseline", "known.json", "--write-baseline"]);
    let with_sidecar = odd.replace("containers: [", "containers: [{name: log, image: log:1, prots: []}, ");
    fs::write(folder.path().join("web.yaml"), with_sidecar).unwrap();
    let (_, out, _) = run(&folder, &["--baseline", "known.json", "--output-format", "json", "--select", "input"]);
    let report: serde_json::Value = serde_json::from_str(&out).unwrap();
    let paths: Vec<_> = report["diagnostics"].as_array().unwrap().iter().map(|one| one["path"].clone()).collect();
    assert_eq!(paths, ["spec.template.spec.containers[0].prots"]);
}

/// The finding is at the kustomization, and its object in another file.
#[test]
fn what_an_overlay_decides_stays_accepted() {
    let two = DEPLOYMENT.replace("replicas: 1", "replicas: 2");
    let overlay = "resources: [../base]\npatches:\n  - target: {kind: Deployment}\n    patch: |-\n      - {op: replace, path: /spec/replicas, value: 1}\n";
    let folder = project(&[
        ("base/web.yaml", &format!("{SERVICE}---\n{two}")),
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("prod/kustomization.yaml", overlay),
    ]);
    let select = ["--select", "single-replica"];
    let found = run(&folder, &[&select[..], &["--output-format", "concise"]].concat());
    assert_eq!(concise(&found), ["prod/kustomization.yaml: single-replica"], "{found:?}");
    run(&folder, &[&select[..], &["--baseline", "known.json", "--write-baseline"]].concat());
    assert_eq!(run(&folder, &[&select[..], &CHECK].concat()).0, 0);
}

/// Also where it was accepted before there was an overlay, or by a release that judged files as they are written.
#[test]
fn what_a_patch_decides_now_stays_accepted_where_the_object_is() {
    let overlay = "resources: [../base]\npatches:\n  - target: {kind: Deployment}\n    patch: |-\n      - {op: replace, path: /spec/replicas, value: 1}\n";
    let select = ["--select", "single-replica"];
    for version in [1, 2] {
        let folder = project(&[("base/web.yaml", &format!("{SERVICE}---\n{DEPLOYMENT}"))]);
        run(&folder, &[&select[..], &["--baseline", "known.json", "--write-baseline"]].concat());
        let mut known = baseline(&folder);
        if version == 1 {
            known = known.replace("\"version\": 2", "\"version\": 1");
            known = known.replace("{\"rule\"", "{\"fingerprint\":\"0123456789abcdef\",\"rule\"");
        }
        fs::write(folder.path().join("known.json"), known).unwrap();
        fs::write(folder.path().join("base/kustomization.yaml"), "resources: [web.yaml]\n").unwrap();
        fs::create_dir(folder.path().join("prod")).unwrap();
        fs::write(folder.path().join("prod/kustomization.yaml"), overlay).unwrap();
        fs::create_dir(folder.path().join("test")).unwrap();
        fs::write(folder.path().join("test/kustomization.yaml"), overlay).unwrap();
        let all = run(&folder, &[&select[..], &["--output-format", "concise"]].concat());
        let places = ["prod/kustomization.yaml: single-replica", "test/kustomization.yaml: single-replica"];
        assert_eq!(concise(&all), places, "{all:?}");
        let check = || run(&folder, &[&select[..], &CHECK].concat());
        assert_eq!(concise(&check()), [""; 0], "version {version}");
        run(&folder, &[&select[..], &["--baseline", "known.json", "--update-baseline"]].concat());
        assert_eq!(concise(&check()), [""; 0], "version {version}, updated: {}", baseline(&folder));
    }
}

#[test]
fn a_copy_is_new_while_the_original_is_there() {
    let folder = accepted("dev/web.yaml");
    fs::create_dir(folder.path().join("prod")).unwrap();
    fs::copy(folder.path().join("dev/web.yaml"), folder.path().join("prod/web.yaml")).unwrap();
    let outcome = run(&folder, &CHECK);
    assert!(outcome.0 == 1 && concise(&outcome).iter().all(|line| line.starts_with("prod/web.yaml")), "{outcome:?}");
}

#[test]
fn a_baseline_means_the_same_from_every_folder() {
    let folder = accepted("apps/web.yaml");
    let here = folder.path().join("apps");
    let inside = |args: &[&str]| crate::cli::outcome(crate::cli::lameduck(&here, args).output().unwrap());
    for paths in [&[][..], &["."], &["web.yaml"]] {
        let outcome = inside(&[&["--baseline", "../known.json", "--quiet"][..], paths].concat());
        assert_eq!((outcome.0, outcome.1.as_str()), (0, ""), "{paths:?}");
    }
}

#[test]
fn what_has_become_more_severe_is_told() {
    let folder = project(&[("web.yaml", &DEPLOYMENT.replace("replicas: 1", "replicas: 2"))]);
    run(&folder, &["--baseline", "known.json", "--write-baseline"]);
    fs::write(folder.path().join("service.yaml"), SERVICE).unwrap();
    let (_, out, _) = run(&folder, &[&CHECK[..], &["--select", "missing-prestop-delay"]].concat());
    assert!(
        out.contains("warning[missing-prestop-delay]") && out.contains("(was an info when it was accepted)"),
        "{out}"
    );
}

#[test]
fn an_update_drops_and_moves_and_never_adds() {
    let folder = accepted("a.yaml");
    let before = baseline(&folder);
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: tool}\nspec: {containers: [{name: a, image: b}]}\n";
    fs::write(folder.path().join("new.yaml"), pod).unwrap();
    fs::rename(folder.path().join("a.yaml"), folder.path().join("b.yaml")).unwrap();
    let update = ["--baseline", "known.json", "--update-baseline", "--output-format", "concise"];
    let updated = run(&folder, &update);
    assert!(updated.1.contains("new.yaml"), "what is new is still told: {updated:?}");
    assert_eq!(baseline(&folder), before.replace("a.yaml", "b.yaml"));

    let repaired = fs::read_to_string(folder.path().join("b.yaml")).unwrap().replace("replicas: 1", "replicas: 2");
    fs::write(folder.path().join("b.yaml"), repaired).unwrap();
    fs::remove_file(folder.path().join("new.yaml")).unwrap();
    let stale = run(&folder, &[&CHECK[..], &["--fail-on-stale", "--fail-on=never"]].concat());
    assert!(stale.0 == 1 && stale.2.contains("single-replica in b.yaml"), "{stale:?}");
    // A rule that does not run says nothing about its entries.
    assert_eq!(run(&folder, &[&CHECK[..], &["--fail-on-stale", "--select=bare-pod"]].concat()).0, 0);
    run(&folder, &update);
    let left = baseline(&folder);
    assert!(!left.contains("single-replica") && left.contains("missing-readiness-probe"), "{left}");
}

#[test]
fn a_configuration_names_the_baseline_for_its_files() {
    let app = format!("{SERVICE}---\n{DEPLOYMENT}");
    let folder = project(&[("lameduck.yaml", "baseline: ci/known.json\n"), ("a/web.yaml", &app), ("ci/x", "")]);
    let missing = run(&folder, &[]);
    assert!(missing.0 == 2 && missing.2.contains("--write-baseline"), "{missing:?}");
    assert_eq!(run(&folder, &["--write-baseline"]).0, 0);
    assert_eq!(run(&folder, &["a/web.yaml", "--quiet"]).1, "");
    let written = fs::read_to_string(folder.path().join("ci/known.json")).unwrap();
    assert!(written.contains("\"version\": 2") && written.contains("\"../a/web.yaml\""), "{written}");
    let folder = project(&[]);
    assert_eq!(run(&folder, &["--write-baseline"]).0, 2);
}

/// Written by the first release: it knows no severity, and its paths count from the working directory.
const VERSION_1: &str = r#"{
  "version": 1,
  "findings": [
    {"fingerprint":"FINGERPRINT","rule":"single-replica","file":"web.yaml","object":"Deployment shop","path":"spec.replicas"}
  ]
}
"#;

#[test]
fn a_baseline_of_version_1_matches_as_it_did_and_can_be_updated() {
    let folder = project(&[("web.yaml", &format!("{SERVICE}---\n{DEPLOYMENT}"))]);
    let select = ["--select", "single-replica", "--quiet", "--output-format"];
    let sarif = run(&folder, &[&select[..], &["sarif"]].concat()).1;
    let fingerprint = sarif.split("\"lameduck/v1\": \"").nth(1).expect("a fingerprint").split('"').next().unwrap();
    fs::write(folder.path().join("known.json"), VERSION_1.replace("FINGERPRINT", fingerprint)).unwrap();
    let check = [&select[..], &["concise", "--baseline", "known.json"]].concat();
    assert_eq!(run(&folder, &check), (0, String::new(), String::new()));
    assert_eq!(run(&folder, &[&check[..], &["--update-baseline"]].concat()).0, 0);
    let updated = baseline(&folder);
    assert!(updated.contains("\"version\": 2") && !updated.contains("fingerprint"), "{updated}");
    assert_eq!(run(&folder, &check), (0, String::new(), String::new()));
}

#[test]
fn what_is_missing_is_known_by_its_name_wherever_the_folder_is() {
    let folder = project(&[("eu/kustomization.yaml", "resources: [old.yaml]\n")]);
    run(&folder, &["--baseline", "known.json", "--write-baseline"]);
    fs::rename(folder.path().join("eu"), folder.path().join("europe")).unwrap();
    let moved = run(&folder, &[&CHECK[..], &["--fail-on-stale"]].concat());
    assert_eq!(moved.0, 0, "{moved:?}");
    fs::write(folder.path().join("europe/kustomization.yaml"), "resources: [new.yaml, old.yaml]\n").unwrap();
    let (code, out, _) = run(&folder, &CHECK);
    assert!(code == 1 && out.contains("`new.yaml`") && !out.contains("`old.yaml`"), "{out}");
}

#[test]
fn writing_for_one_file_keeps_the_entries_of_the_others() {
    let folder = accepted("web/all.yaml");
    fs::write(folder.path().join("till.yaml"), DEPLOYMENT.replace("replicas", "replikas")).unwrap();
    for _ in 0..2 {
        run(&folder, &["--baseline", "known.json", "--write-baseline", "till.yaml"]);
        let outcome = run(&folder, &[&CHECK[..], &["--fail-on-stale", "--fail-on", "info"]].concat());
        assert_eq!(outcome.0, 0, "{outcome:?}");
    }
    fs::write(folder.path().join("known.json"), "<<<<<<< HEAD\n").unwrap();
    let (_, _, said) = run(&folder, &["--baseline", "known.json", "--write-baseline", "till.yaml"]);
    assert!(said.contains("could not read the baseline"), "{said}");
}

#[test]
fn an_overlay_is_followed_when_it_moves_and_not_taken_for_another() {
    let overlay = |pods: u8| {
        format!(
            "resources: [../base]\npatches: [{{target: {{kind: Deployment}}, patch: '- {{op: add, path: /spec/replicas, value: {pods}}}'}}]\n"
        )
    };
    let folder = project(&[
        ("base/web.yaml", &format!("{SERVICE}---\n{DEPLOYMENT}")),
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("eu/kustomization.yaml", &overlay(1)),
        ("us/kustomization.yaml", &overlay(3)),
    ]);
    let check = [&CHECK[..], &["--select", "single-replica"]].concat();
    run(&folder, &[&check[..], &["--write-baseline"]].concat());
    let below = folder.path().join("k8s");
    fs::create_dir(&below).unwrap();
    for name in ["base", "eu", "us"] {
        fs::rename(folder.path().join(name), below.join(name)).unwrap();
    }
    assert_eq!(concise(&run(&folder, &check)), [""; 0]);
    fs::remove_dir_all(below.join("eu")).unwrap();
    fs::write(below.join("us/kustomization.yaml"), overlay(1)).unwrap();
    assert_eq!(concise(&run(&folder, &check)), ["k8s/us/kustomization.yaml: single-replica"]);
}

#[test]
fn the_entries_of_a_chart_outlast_a_move_and_a_run_without_helm() {
    let Some((folder, write)) = crate::charts::begin_chart("web") else { return };
    write(
        "web/templates/all.yaml",
        &format!("{{{{- if true }}}}\n{}\n{{{{- end }}}}\n", DEPLOYMENT.replace("replicas", "replikas")),
    );
    fs::create_dir_all(folder.path().join(".git")).unwrap();
    run(&folder, &["--baseline", "known.json", "--write-baseline"]);
    run(&folder, &["--baseline", "known.json", "--write-baseline", "--no-render"]);
    assert!(baseline(&folder).contains("replikas"), "{}", baseline(&folder));
    fs::rename(folder.path().join("web"), folder.path().join("shop")).unwrap();
    assert_eq!(concise(&run(&folder, &CHECK)), [""; 0]);
    run(&folder, &["--baseline", "known.json", "--write-baseline", "shop"]);
    assert!(!baseline(&folder).contains("web/templates"), "{}", baseline(&folder));
}
