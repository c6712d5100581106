//! What a hook says about a commit is what CI says after it.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use crate::charts::WEB;
use crate::cli::{DEPLOYMENT, SERVICE, git, lameduck, outcome};
use crate::support::{files_below, root};

/// A finding by what it is about: file, object, rule and severity.
type Names = BTreeSet<String>;

pub(crate) fn findings(folder: &Path, args: &[&str], in_hook: bool) -> (Names, Option<i32>) {
    let mut command = lameduck(folder, &[&["--output-format=json", "--quiet"], args].concat());
    if in_hook {
        command.env("PRE_COMMIT", "1");
    }
    let output = command.output().unwrap();
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    let name = |one: &serde_json::Value| {
        format!("{} {} {}[{}]", one["file"], one["object"]["name"], one["severity"], one["rule"]).replace('"', "")
    };
    (report["diagnostics"].as_array().unwrap().iter().map(name).collect(), output.status.code())
}

/// The files of a commit as pre-commit gives them to a hook for YAML and JSON: those that still exist.
pub(crate) fn files_of_commit(folder: &Path) -> Vec<String> {
    let args = ["diff", "--staged", "--name-only", "--no-ext-diff", "--diff-filter=ACMRTUXB", "-z"];
    let output = Command::new("git").current_dir(folder).args(args).output().unwrap();
    let files = String::from_utf8(output.stdout).unwrap();
    let ends = |file: &&str| [".yaml", ".yml", ".json"].iter().any(|end| file.ends_with(end));
    files.split('\0').filter(ends).map(str::to_owned).collect()
}

pub(crate) fn repository(files: &[(String, String)]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), files);
    git(folder.path(), &["init", "--quiet"]);
    git(folder.path(), &["add", "--all"]);
    git(folder.path(), &["commit", "--quiet", "--message", "all"]);
    folder
}

fn write(folder: &Path, files: &[(String, String)]) {
    for (path, text) in files {
        let path = folder.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
}

/// A change of one file: its path, what becomes of its text, and what was done.
type Change = (String, Option<String>, String);

/// Each file deleted or copied under other names, each document left out, each number and selector changed.
fn changes(files: &[(String, String)]) -> Vec<Change> {
    let mut changes = Vec::new();
    for (path, text) in files {
        changes.push((path.clone(), None, "deleted".to_owned()));
        let copy = text.replace("\n  name: ", "\n  name: another-");
        changes.push((path.replace(".yaml", "-too.yaml"), Some(copy.clone()), "copied".to_owned()));
        changes.push((format!("a-{}", path.replace('/', "-")), Some(copy), "copied to the top".to_owned()));
        let documents: Vec<&str> = text.split("---\n").collect();
        for number in (0..documents.len()).filter(|_| documents.len() > 1) {
            let mut left = documents.clone();
            left.remove(number);
            changes.push((path.clone(), Some(left.join("---\n")), format!("document {number} left out")));
        }
        let lines: Vec<&str> = text.lines().collect();
        for (number, line) in lines.iter().enumerate() {
            let Some((key, value)) = line.split_once(": ") else { continue };
            let changed = match key.trim() {
                "replicas" | "minAvailable" | "maxUnavailable" | "minReplicas" => "1",
                "terminationGracePeriodSeconds" => "3",
                "app" => "other",
                _ => continue,
            };
            if value != changed {
                let mut lines: Vec<String> = lines.iter().map(|line| (*line).to_owned()).collect();
                lines[number] = format!("{key}: {changed}");
                changes.push((path.clone(), Some(lines.join("\n") + "\n"), format!("line {} changed", number + 1)));
            }
        }
    }
    let settings = "severity: {missing-pdb: error}\nexclude: [nowhere]\n".to_owned();
    changes.push(("lameduck.yaml".to_owned(), Some(settings), "configured".to_owned()));
    changes.push(("api/lameduck.yaml".to_owned(), Some("kubernetes-version: \"1.28\"\n".to_owned()), "set".to_owned()));
    changes
}

#[test]
fn for_each_single_change_the_hook_finds_what_is_new_in_ci() {
    let files = files_below(&root().join("fixtures/apps/shop"));
    let changes = changes(&files);
    assert!(changes.len() > 80, "{}", changes.len());
    let part = changes.len().div_ceil(4);
    let faults: Vec<String> = std::thread::scope(|scope| {
        let threads: Vec<_> = changes.chunks(part).map(|changes| scope.spawn(|| faults(&files, changes))).collect();
        threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect()
    });
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

fn faults(files: &[(String, String)], changes: &[Change]) -> Vec<String> {
    let folder = repository(files);
    let here = folder.path();
    let (before, _) = findings(here, &[], false);
    let mut faults = Vec::new();
    for (path, text, what) in changes {
        match text {
            Some(text) => write(here, &[(path.clone(), text.clone())]),
            None => fs::remove_file(here.join(path)).unwrap(),
        }
        git(here, &["add", "--all"]);
        let given = files_of_commit(here);
        let args: Vec<&str> = given.iter().map(String::as_str).collect();
        let (hook, code) = findings(here, &args, true);
        let (ci, _) = findings(here, &[], false);
        // What is an info now was a warning, and is no news.
        let is_milder = |name: &String| before.contains(&name.replace(" info[", " warning["));
        let new = ci.difference(&before).filter(|name| !is_milder(name));
        let missed: Vec<&String> = new.filter(|name| !hook.contains(*name)).collect();
        let invented: Vec<&String> = hook.difference(&ci).collect();
        if !missed.is_empty() || !invented.is_empty() || code == Some(2) {
            faults.push(format!("{path} {what}: the hook missed {missed:?} and invented {invented:?}"));
        }
        git(here, &["reset", "--quiet", "--hard"]);
    }
    faults
}

#[test]
fn a_finding_belongs_to_the_files_that_explain_it() {
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: NAME}\nspec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}\n";
    let file = |path: &str, text: &str| (path.to_owned(), text.to_owned());
    let without_budget = DEPLOYMENT.split("---\n").next().unwrap();
    let folder = repository(&[
        file("budget.yaml", &budget.replace("NAME", "shop")),
        file("web.yaml", &without_budget.replace("replicas: 1", "replicas: 3")),
        file("kustomization.yaml", "resources: [budget.yaml, web.yaml, service.yaml]\n"),
    ]);
    let here = folder.path();
    let has = |args: &[&str], rule: &str| findings(here, args, false).0.iter().any(|name| name.contains(rule));
    // Also where the kustomization is complete, so that it decides what is applied.
    for _ in 0..2 {
        for name in ["another.yaml", "zz.yaml"] {
            write(here, &[file(name, &budget.replace("NAME", "too"))]);
            assert!(has(&[name], "pdb-overlap"), "{name}");
            assert!(has(&[], "pdb-overlap"), "{name}");
            fs::remove_file(here.join(name)).unwrap();
        }
        write(here, &[file("service.yaml", SERVICE)]);
    }
    assert!(has(&["service.yaml"], "missing-prestop-delay"));
    // What is built without a budget lacks it.
    fs::remove_file(here.join("budget.yaml")).unwrap();
    assert!(has(&["kustomization.yaml"], "missing-pdb"));
}

#[test]
fn the_repository_is_the_context_whatever_is_configured_in_its_folders() {
    let file = |path: &str, text: &str| (path.to_owned(), text.to_owned());
    let app = DEPLOYMENT.replace("metadata: {name: shop}", "metadata: {name: shop, namespace: shop}");
    let service = SERVICE.replace("metadata: {name: shop}", "metadata: {name: shop, namespace: shop}");
    let folder = repository(&[file("platform/service.yaml", &service), file("clusters/prod/web.yaml", &app)]);
    let here = folder.path();
    let all = findings(here, &[], false).0;
    assert!(!all.is_empty());
    for config in ["", "kubernetes-version: \"1.33\"\n"] {
        assert_eq!(findings(here, &["clusters/prod/web.yaml"], false).0, all);
        write(here, &[file("clusters/prod/lameduck.yaml", config)]);
    }
}

#[test]
fn a_hook_leaves_out_what_ci_leaves_out() {
    let broken = "apiVersion: v1\nkind: Service\nspec: {ports: [\n";
    let file = |path: &str, text: &str| (path.to_owned(), text.to_owned());
    let folder = repository(&[
        file(".hidden/a.yaml", broken),
        file("vendor/b.yaml", broken),
        file("c.yaml", broken),
        file("lameduck.yaml", "exclude: [vendor]\n"),
    ]);
    let here = folder.path();
    let all = [".hidden/a.yaml", "vendor/b.yaml", "c.yaml"];
    assert_eq!(findings(here, &all, true), findings(here, &[], false));
    assert_eq!(findings(here, &[], false).0.len(), 1);
    for named in [".hidden/a.yaml", ".hidden", "vendor/b.yaml", "vendor", "c.yaml"] {
        assert_eq!(findings(here, &[named], false).0.len(), 1, "{named} was named by hand");
    }
}

#[test]
fn since_a_revision_only_what_is_new_counts() {
    let app = format!("{SERVICE}---\n{DEPLOYMENT}");
    let file = |path: &str, text: &str| (path.to_owned(), text.to_owned());
    let folder =
        repository(&[file("old/web.yaml", &app), file("two/web.yaml", &app.replace("replicas: 1", "replicas: 2"))]);
    let here = folder.path();
    let since = |args: &[&str]| findings(here, &[&["--since", "HEAD"], args].concat(), false).0;
    assert!(since(&[]).is_empty());
    // Moved and reformatted: nothing is new.
    fs::rename(here.join("old"), here.join("new")).unwrap();
    write(here, &[file("new/web.yaml", &format!("# moved\n\n{app}"))]);
    assert!(since(&[]).is_empty(), "{:?}", since(&[]));
    write(here, &[file("two/web.yaml", &app)]);
    assert_eq!(since(&[]).into_iter().collect::<Vec<_>>(), ["two/web.yaml shop warning[single-replica]"]);
    assert!(since(&["new"]).is_empty());
    // From a folder in it, and against a branch that went on.
    let inside = outcome(lameduck(&here.join("two"), &["--since=HEAD", "--output-format=concise"]).output().unwrap());
    assert!(inside.1.starts_with("web.yaml:") && inside.1.contains("there before"), "{inside:?}");
    git(here, &["checkout", "--quiet", "-b", "topic"]);
    git(here, &["add", "--all"]);
    git(here, &["commit", "--quiet", "--message", "topic"]);
    assert_eq!(findings(here, &["--since", "HEAD~1..."], false).0.len(), 1);
    let unknown = outcome(lameduck(here, &["--since", "nowhere"]).output().unwrap());
    assert!(unknown.0 == 2 && unknown.2.contains("`nowhere`"), "{unknown:?}");
    let status = Command::new("git").current_dir(here).args(["status", "--porcelain"]).output().unwrap();
    assert!(status.stdout.is_empty(), "nothing was written");
}

#[test]
fn without_a_path_a_folder_is_fixed_and_not_its_neighbours() {
    let text = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: shop}\nspec:\n  replicas: 2\n  revisionHistoryLimit: 0\n  selector: {matchLabels: {app: shop}}\n  template:\n    metadata: {labels: {app: shop}}\n    spec: {containers: [{name: shop, image: example/shop:1}]}\n".to_owned();
    let folder =
        repository(&[("team-a/web.yaml".to_owned(), text.clone()), ("team-b/web.yaml".to_owned(), text.clone())]);
    let here = folder.path().join("team-a");
    let run = |args: &[&str]| outcome(lameduck(&here, args).output().unwrap());
    let report = run(&["--select=no-rollback-history", "--output-format=concise"]);
    assert!(report.1.contains("\n../team-b/web.yaml:") || report.1.starts_with("../team-b/web.yaml:"), "{report:?}");
    let (_, diff, said) = run(&["--diff"]);
    assert!(diff.contains("--- a/web.yaml\n") && !diff.contains("team-b"), "{diff}");
    assert!(said.contains("left 1 finding in 1 file elsewhere"), "{said}");
    run(&["--fix"]);
    assert_eq!(fs::read_to_string(folder.path().join("team-b/web.yaml")).unwrap(), text);
    assert_ne!(fs::read_to_string(here.join("web.yaml")).unwrap(), text);
    run(&["--fix", "../team-b"]);
    assert_ne!(fs::read_to_string(folder.path().join("team-b/web.yaml")).unwrap(), text);
}

/// A base, and two overlays of which the README names one.
fn overlays() -> TempDir {
    let files = [
        ("README.md", "    kubectl apply -k overlays/uat\n"),
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("base/web.yaml", WEB),
        ("overlays/prod/kustomization.yaml", "resources: [../../base]\n"),
        ("overlays/uat/kustomization.yaml", "resources: [../../base]\n"),
    ];
    repository(&files.map(|(path, text)| (path.to_owned(), text.to_owned())))
}

#[test]
fn a_new_overlay_makes_no_finding_of_its_base_new() {
    let (folder, file) = (overlays(), "overlays/prod-eu/kustomization.yaml");
    write(folder.path(), &[(file.to_owned(), "resources: [../../base]\n".to_owned())]);
    git(folder.path(), &["add", "--all"]);
    assert!(!findings(folder.path(), &[], false).0.is_empty());
    assert_eq!(findings(folder.path(), &["--since", "HEAD", file], true).0, Names::new());
}

#[test]
fn an_overlay_that_somebody_changes_is_not_left_behind() {
    let (folder, file) = (overlays(), "overlays/prod/kustomization.yaml");
    write(folder.path(), &[(file.to_owned(), "resources: [../../base, gone.yaml]\n".to_owned())]);
    git(folder.path(), &["add", "--all"]);
    for (args, in_hook) in [(&["--since", "HEAD"][..], false), (&[file], true)] {
        let (found, _) = findings(folder.path(), args, in_hook);
        assert!(found.iter().any(|it| it.ends_with("error[kustomization-refused]")), "{found:?}");
    }
}

#[test]
fn a_finding_of_a_base_is_new_where_it_spreads_to_another_overlay() {
    let base = "apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: all}\nspec: {hard: {pods: 5}}\n---\n\
                apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: till}\nspec:\n  selector: {matchLabels: {app: till}}\n  \
                template: {metadata: {labels: {app: till}}, spec: {containers: [{name: till, image: shop.net/till:1}]}}\n";
    let overlay = |name: &str, pods: u32| {
        (
            format!("{name}/kustomization.yaml"),
            format!("resources: [../base]\nreplicas: [{{name: till, count: {pods}}}]\n"),
        )
    };
    let recipe = ("base/kustomization.yaml".to_owned(), "resources: [all.yaml]\n".to_owned());
    let folder =
        repository(&[("base/all.yaml".to_owned(), base.to_owned()), recipe, overlay("east", 6), overlay("west", 2)]);
    for (pods, code) in [(3, 0), (6, 1)] {
        write(folder.path(), &[overlay("west", pods)]);
        assert_eq!(findings(folder.path(), &["--since=HEAD", "--select=quota-too-small"], false).1, Some(code));
    }
}
