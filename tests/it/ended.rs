//! What is found in a project that ended is an info, but for whoever works there.

use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use crate::cli::{git, lameduck};

pub(crate) const INGRESS: &str = "apiVersion: networking.k8s.io/v1beta1
kind: Ingress
metadata: {name: shop}
spec: {backend: {serviceName: shop, servicePort: 80}}
";

pub(crate) const BUDGET: &str = "apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: shop}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  selector: {matchLabels: {app: shop}}
  template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: shop, image: registry.shop.net/shop:1}]}}
";

/// A project in which everything is committed on a day, or today.
fn committed(day: Option<&str>) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    git(folder.path(), &["init", "--quiet"]);
    git(folder.path(), &["commit", "--quiet", "--allow-empty", "--message", "first"]);
    for (file, text) in [("ingress.yaml", INGRESS), ("budget.yaml", BUDGET)] {
        fs::write(folder.path().join(file), text).unwrap();
    }
    git(folder.path(), &["add", "."]);
    let mut commit = Command::new("git");
    commit.args(["-c", "user.name=test", "-c", "user.email=test@example.com"]);
    commit.args(["commit", "--quiet", "--message", "last"]).current_dir(folder.path());
    if let Some(day) = day {
        commit.env("GIT_COMMITTER_DATE", format!("{day}T12:00:00Z"));
    }
    assert!(commit.status().unwrap().success());
    folder
}

/// The severities of what is said about the Ingress and the budget.
fn severities(folder: &Path, args: &[&str], in_hook: bool) -> [String; 2] {
    let always = ["--select=kind-not-served,pdb-blocks-eviction", "--output-format=concise", "--quiet"];
    let mut command = lameduck(folder, &[&always, args].concat());
    if in_hook {
        command.env("PRE_COMMIT", "1");
    }
    let output = String::from_utf8(command.output().unwrap().stdout).unwrap();
    ["ingress.yaml:", "budget.yaml:"].map(|file| {
        let line = output.lines().find(|line| line.contains(file)).unwrap_or_else(|| panic!("{file} {output}"));
        let severity = line.split([' ', '[']).nth(1).unwrap();
        assert_eq!(severity == "info", line.contains("; no manifest here has changed since 2021-05"), "{line}");
        severity.to_owned()
    })
}

#[test]
fn what_is_wrong_in_a_project_that_ended_is_an_info() {
    assert_eq!(severities(committed(Some("2021-05-03")).path(), &[], false), ["info"; 2]);
    assert_eq!(severities(committed(None).path(), &[], false), ["error"; 2]);
}

#[test]
fn it_is_an_error_for_whoever_works_there() {
    let folder = committed(Some("2021-05-03"));
    let here = folder.path();
    let errors = ["error"; 2];
    assert_eq!(severities(here, &["--kubernetes-version=1.36"], false), errors);
    assert_eq!(severities(here, &["--since=HEAD~1"], false), errors);
    assert_eq!(severities(here, &["ingress.yaml", "budget.yaml"], true), errors);

    fs::write(here.join("ingress.yaml"), format!("# today\n{INGRESS}")).unwrap();
    assert_eq!(severities(here, &[], false), ["error", "info"]);

    fs::write(here.join("lameduck.yaml"), "kubernetes-version: \"1.36\"\n").unwrap();
    assert_eq!(severities(here, &[], false), errors);
    fs::remove_file(here.join("lameduck.yaml")).unwrap();
    fs::remove_dir_all(here.join(".git")).unwrap();
    assert_eq!(severities(here, &[], false), errors);
}

#[test]
fn a_run_that_fixes_ends_as_the_next_one_does() {
    let folder = committed(None);
    let here = folder.path();
    fs::write(here.join("budget.yaml"), BUDGET.replace("replicas: 3", "replicas: \"3\"")).unwrap();
    commit(here, 2000);
    let code = |args: &[&str]| lameduck(here, args).output().unwrap().status.code();
    let (before, fixing) = (code(&[]), lameduck(here, &["--fix"]).output().unwrap());
    assert_eq!([before, fixing.status.code(), code(&[])], [Some(0), Some(1), Some(1)]);
    assert!(String::from_utf8_lossy(&fixing.stderr).contains("a file that was fixed counts as in use"));
}

/// Commits all that is in a folder, some days ago.
fn commit(folder: &Path, days: u64) {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap().as_secs();
    git(folder, &["add", "."]);
    let mut commit = Command::new("git");
    commit.args(["-c", "user.name=test", "-c", "user.email=test@example.com"]);
    commit.args(["commit", "--quiet", "--message=next"]).current_dir(folder);
    commit.env("GIT_COMMITTER_DATE", format!("@{} +0000", now - days * 86_400));
    assert!(commit.status().unwrap().success());
}

#[test]
fn manifests_that_nobody_changed_after_their_first_days_are_a_draft() {
    // The days on which manifests changed, that of the last commit, and what is said then about the budget that blocks.
    for (days, last, severity) in [
        (&[100, 99][..], 1, "info"),
        (&[100, 98, 96, 94], 1, "error"),
        (&[300, 100], 1, "error"),
        (&[20], 1, "error"),
        (&[430, 420, 410, 400], 399, "info"),
        (&[430, 420, 410, 400], 300, "error"),
        (&[500, 430, 410, 400], 399, "error"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        work_on(here, "budget.yaml", BUDGET, days);
        fs::write(here.join("main.rs"), "fn main() {}\n").unwrap();
        commit(here, last);
        assert_blocks(here, severity, &format!("{days:?} {last}"));
    }
}

#[test]
fn an_application_is_a_draft_where_others_are_in_use() {
    for (days, severity) in [
        (&[100, 99][..], "info"),
        (&[100, 98, 96], "error"),
        (&[300, 100], "error"),
        (&[20], "error"),
        (&[1300, 1200], "info"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        for name in ["base", "prod", "other"] {
            fs::create_dir(here.join(name)).unwrap();
        }
        fs::write(here.join("base/kustomization.yaml"), "resources: [budget.yaml]\n").unwrap();
        work_on(here, "base/budget.yaml", BUDGET, days);
        work_on(here, "other/ingress.yaml", INGRESS, &[95, 80, 65, 50, 35, 20, 5]);
        let said = || {
            let args = ["--select=pdb-blocks-eviction", "--output-format=concise"];
            String::from_utf8(lameduck(here, &args).output().unwrap().stdout).unwrap()
        };
        assert!(said().contains(&format!(": {severity}[pdb-blocks-eviction]")), "{days:?}\n{}", said());

        // Whoever changes an overlay uses its base.
        fs::write(here.join("prod/kustomization.yaml"), "resources: [../base]\n").unwrap();
        commit(here, 1);
        assert!(said().contains(": error[pdb-blocks-eviction]"), "{days:?}\n{}", said());
    }
}

#[test]
fn an_application_is_no_draft_where_it_is_the_last_work_or_argo_cd_applies_it() {
    // The day of the last commit, how many folders Argo CD is told to apply, and what is said about the budget.
    let cases = [(5, 1, "info"), (95, 1, "error"), (5, 3, "error")];
    for ((last, told, severity), is_built) in cases.into_iter().flat_map(|case| [(case, true), (case, false)]) {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        let write = |name: &str, text: &str| {
            fs::create_dir_all(here.join(name)).unwrap();
            if is_built {
                fs::write(here.join(name).join("kustomization.yaml"), "resources: [all.yaml]\n").unwrap();
            }
            fs::write(here.join(name).join("all.yaml"), text).unwrap();
        };
        let order = |name: &&str| {
            format!(
                "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\n\
                 spec: {{source: {{repoURL: \"https://git.shop.net/all\", path: {name}}}}}\n"
            )
        };
        let orders: String = ["shop", "chat", "wiki"].iter().take(told).map(order).collect();
        fs::write(here.join("orders.yaml"), orders).unwrap();
        write("wiki", INGRESS);
        for day in [400, 300, 200, 100, last] {
            if day == 100 {
                write("shop", BUDGET);
            }
            write("chat", &format!("# {day}\n{INGRESS}"));
            commit(here, day);
        }
        assert_blocks(here, severity, &format!("{last} {told} {is_built}"));
    }
}

#[test]
fn a_file_that_was_refused_for_years_is_applied_by_nobody() {
    for (days, expected) in [(1300, ["info", "error"]), (900, ["error", "error"])] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        fs::create_dir(here.join("deploy")).unwrap();
        fs::write(here.join("deploy/ingress.yaml"), INGRESS).unwrap();
        work_on(here, "deploy/budget.yaml", BUDGET, &[days, 600, 300, 100, 5]);
        let said = lameduck(here, &["--output-format=concise"]).output().unwrap().stdout;
        let said = String::from_utf8(said).unwrap();
        for (severity, rule) in expected.iter().zip(["kind-not-served", "pdb-blocks-eviction"]) {
            assert!(said.contains(&format!(": {severity}[{rule}]")), "{days}\n{said}");
        }
    }
}

#[test]
fn a_file_that_its_kustomization_has_left_out_for_years_is_not_in_use() {
    for (days, guide, severity) in
        [(1300, "A shop.", "info"), (900, "A shop.", "error"), (1300, "kubectl apply -f deploy/budget.yaml", "error")]
    {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        fs::create_dir(here.join("deploy")).unwrap();
        fs::write(here.join("README.md"), guide).unwrap();
        fs::write(here.join("deploy/budget.yaml"), BUDGET).unwrap();
        fs::write(here.join("deploy/kustomization.yaml"), "resources: [space.yaml]\n").unwrap();
        let space = "apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n";
        work_on(here, "deploy/space.yaml", space, &[days, 600, 300, 100, 5]);
        let said = lameduck(here, &["--output-format=concise"]).output().unwrap().stdout;
        let said = String::from_utf8(said).unwrap();
        assert!(said.contains(&format!(": {severity}[pdb-blocks-eviction]")), "{days} {guide}\n{said}");
    }
}

#[test]
fn the_usual_report_says_why_there_are_only_infos() {
    let folder = committed(Some("2021-05-03"));
    let output = lameduck(folder.path(), &[]).output().unwrap();
    assert!(output.status.success());
    let text = String::from_utf8(output.stdout).unwrap();
    assert!(
        text.contains("findings in manifests that have not changed since 2021-05: `--kubernetes-version`"),
        "{text}"
    );
}

#[test]
fn a_draft_that_its_documents_say_to_build_is_refused_as_ever() {
    for (readme, severity) in [("A shop.\n", "info"), ("Run `kubectl apply -k deploy`.\n", "error")] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        fs::create_dir(here.join("deploy")).unwrap();
        fs::write(here.join("README.md"), readme).unwrap();
        fs::write(here.join("deploy/kustomization.yaml"), "resources: [web.yaml]\n").unwrap();
        commit(here, 100);
        let said = lameduck(here, &["--output-format=concise"]).output().unwrap().stdout;
        let said = String::from_utf8(said).unwrap();
        assert!(said.contains(&format!(": {severity}[kustomization-refused]")), "{readme}{said}");
    }
}

#[test]
fn a_block_is_an_error_where_a_pipeline_deploys() {
    for (pipeline, command, days, severity) in [
        (".github/workflows/ship.yml", "kubectl apply -f .", 100, "error"),
        (".gitea/workflows/ship.yml", "kubectl apply -f .", 100, "error"),
        (".circleci/config.yml", "kubectl apply -f .", 100, "error"),
        ("Jenkinsfile", "kubectl apply -f .", 100, "error"),
        ("azure-pipelines.yml", "kubectl apply -f .", 100, "error"),
        ("try.sh", "kubectl apply -f .", 100, "info"),
        (".github/workflows/ship.yml", "kubectl apply -f . --dry-run=client", 100, "info"),
        (".github/workflows/ship.yml", "kubectl apply -f .", 400, "info"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        git(here, &["commit", "--quiet", "--allow-empty", "--message", "first"]);
        fs::create_dir_all(here.join(pipeline).parent().unwrap()).unwrap();
        fs::write(here.join(pipeline), format!("run: {command}\n")).unwrap();
        fs::write(here.join("budget.yaml"), BUDGET).unwrap();
        commit(here, days);
        assert_blocks(here, severity, &format!("{pipeline}: {command} {days}"));
    }
}

#[test]
fn an_application_ends_in_a_project_of_thousands_of_commits_too() {
    ends_behind(2001, 1_000_000_000, "info");
    ends_behind(20_001, 1_000_000_000, "info");
}

#[test]
fn git_is_not_sent_through_what_programs_commit_all_day() {
    ends_behind(20_001, std::time::UNIX_EPOCH.elapsed().unwrap().as_secs(), "error");
}

/// Asserts how bad it is that an old application blocks, beside one in use and a number of commits of some time.
fn ends_behind(count: usize, seconds: u64, of_old: &str) {
    let folder = tempfile::tempdir().unwrap();
    let here = folder.path();
    git(here, &["init", "--quiet", "--initial-branch=main"]);
    let commits =
        format!("commit refs/heads/main\ncommitter test <test@example.com> {seconds} +0000\ndata 0\n\n").repeat(count);
    fs::write(here.join(".git/commits"), commits).unwrap();
    let commits = fs::File::open(here.join(".git/commits")).unwrap();
    assert!(
        Command::new("git")
            .args(["fast-import", "--quiet"])
            .current_dir(here)
            .stdin(commits)
            .status()
            .unwrap()
            .success()
    );
    for (name, days) in [("till", 1400), ("desk", 1300), ("desk", 300), ("desk", 5)] {
        fs::create_dir_all(here.join("apps").join(name)).unwrap();
        fs::write(here.join(format!("apps/{name}/all.yaml")), format!("# {days}\n{}", BUDGET.replace("shop", name)))
            .unwrap();
        commit(here, days);
    }
    let said = lameduck(here, &["--output-format=concise"]).output().unwrap().stdout;
    let said = String::from_utf8(said).unwrap();
    for (severity, name) in [(of_old, "till"), ("error", "desk")] {
        assert!(said.contains(&format!("{severity}[pdb-blocks-eviction] PodDisruptionBudget `{name}`")), "{said}");
    }
}

#[test]
fn a_readme_ends_a_project_only_once_nobody_commits() {
    let now = std::time::UNIX_EPOCH.elapsed().unwrap().as_secs();
    let ago = |days: u64| lameduck::config::Date::from_unix(now - days * 86_400).to_string();
    for (days, has_ended) in [(100, true), (10, false)] {
        let folder = committed(Some(&ago(days)));
        // Without a history it is no draft.
        git(folder.path(), &["clone", "--quiet", "--no-local", "--depth=1", ".", "shop"]);
        let here = folder.path().join("shop");
        let passes = || lameduck(&here, &[]).output().unwrap().status.success();
        assert!(!passes());
        fs::write(here.join("README.md"), "# Shop\n\nThis repository is archived.\n").unwrap();
        assert_eq!(passes(), has_ended);
    }
}

#[test]
fn manifests_are_no_draft_while_a_pipeline_gives_their_workload_new_images() {
    for (workload, last, severity) in [("shop", 1, "error"), ("other", 1, "info"), ("shop", 190, "info")] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        work_on(here, "budget.yaml", BUDGET, &[200]);
        work_on(here, ".gitlab-ci.yml", &format!("run: kubectl set image deploy/{workload} app=$IMAGE\n"), &[last]);
        assert_blocks(here, severity, &format!("{workload} {last}"));
    }
}

#[test]
fn production_has_its_warnings_while_a_pipeline_deploys() {
    let service =
        "apiVersion: v1\nkind: Service\nmetadata: {name: shop}\nspec: {selector: {app: shop}, ports: [{port: 80}]}\n";
    let unguarded = format!("{service}---\n{}", BUDGET.split("---\n").nth(1).unwrap());
    for (file, severity) in [("production/shop.yaml", "warning"), ("k8s/shop.yaml", "info")] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        work_on(here, file, &unguarded, &[200]);
        work_on(here, ".gitlab-ci.yml", &format!("run: kubectl apply -f {file}\n"), &[1]);
        let said = lameduck(here, &["--select=missing-pdb", "--output-format=concise"]).output().unwrap().stdout;
        assert!(String::from_utf8_lossy(&said).contains(&format!(": {severity}[missing-pdb]")), "{file}");
    }
}

/// Asserts how bad the budget that blocks is said to be.
#[track_caller]
pub(crate) fn assert_blocks(folder: &Path, severity: &str, case: &str) {
    let args = ["--select=pdb-blocks-eviction", "--output-format=concise"];
    let said = String::from_utf8(lameduck(folder, &args).output().unwrap().stdout).unwrap();
    assert!(said.contains(&format!(": {severity}[pdb-blocks-eviction]")), "{case}\n{said}");
}

/// Changes a file on each of some days.
pub(crate) fn work_on(folder: &Path, file: &str, text: &str, days: &[u64]) {
    fs::create_dir_all(folder.join(file).parent().unwrap()).unwrap();
    for day in days {
        fs::write(folder.join(file), format!("# {day}\n{text}")).unwrap();
        commit(folder, *day);
    }
}

#[test]
fn what_is_moved_keeps_its_history() {
    for (days, severity) in [(&[500, 400, 300, 200][..], "error"), (&[300], "info")] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        work_on(here, "k8s/budget.yaml", BUDGET, days);
        git(here, &["mv", "k8s", "deploy"]);
        commit(here, 100);
        assert_blocks(here, severity, &format!("the project, {days:?}"));
        work_on(here, "other/ingress.yaml", INGRESS, &[80, 50, 20, 5]);
        assert_blocks(here, severity, &format!("one application, {days:?}"));
        work_on(here, "k8s/ingress.yaml", INGRESS, &[4]);
        assert_blocks(here, "info", &format!("taken out, {days:?}"));
    }
}

#[test]
fn one_order_is_enough_where_flux_has_committed_it() {
    let order = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: flux-system}\n\
                 spec: {path: ./cluster, sourceRef: {kind: GitRepository, name: flux-system}}\n";
    for (place, severity) in [("cluster/flux-system", "error"), ("orders", "info")] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        work_on(here, &format!("{place}/gotk-sync.yaml"), order, &[300]);
        work_on(here, &format!("{place}/kustomization.yaml"), "resources: [gotk-sync.yaml]\n", &[300]);
        work_on(here, "cluster/shop/budget.yaml", BUDGET, &[200]);
        work_on(here, "cluster/other/ingress.yaml", INGRESS, &[80, 50, 20, 5]);
        assert_blocks(here, severity, place);
    }
}

#[test]
fn an_old_database_is_in_use_unless_no_cluster_takes_its_folder() {
    let database = "apiVersion: apps/v1
kind: Deployment
metadata: {name: books}
spec:
  selector: {matchLabels: {app: books}}
  template:
    metadata: {labels: {app: books}}
    spec:
      volumes: [{name: data, hostPath: {path: /srv/books}}]
      containers: [{name: db, image: 'mongo:6', volumeMounts: [{name: data, mountPath: /data/db}]}]
";
    for (outdated, severity) in [("books", "info"), ("till", "error")] {
        let folder = tempfile::tempdir().unwrap();
        let here = folder.path();
        git(here, &["init", "--quiet"]);
        work_on(here, "apps/books/all.yaml", database, &[1500]);
        work_on(here, &format!("apps/{outdated}/ingress.yaml"), INGRESS, &[1400]);
        work_on(here, "apps/shop/all.yaml", BUDGET, &[300, 50, 20, 5]);
        let said = String::from_utf8(lameduck(here, &["--output-format=concise"]).output().unwrap().stdout).unwrap();
        assert!(said.contains(&format!("{severity}[shared-data-folder]")), "{said}");
    }
}
