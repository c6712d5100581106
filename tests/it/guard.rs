//! A fix that harms is left out, whatever a run is told to report.

use crate::cli::{lameduck, outcome, project, run, run_with_stdin};

/// A Deployment with some lines in its `spec`, and in that of its pods.
fn shop(spec: &str, pod: &str) -> String {
    format!(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: shop, namespace: prod}}\nspec:\n  {spec}\n  \
         selector: {{matchLabels: {{app: shop}}}}\n  template:\n    metadata: {{labels: {{app: shop}}}}\n    \
         spec: {{{pod}containers: [{{name: shop, image: 'shop.net/shop:1'}}]}}\n---\n\
         apiVersion: v1\nkind: Service\nmetadata: {{name: shop, namespace: prod}}\n\
         spec: {{selector: {{app: shop}}, ports: [{{port: 80}}]}}\n"
    )
}

fn budget(name: &str, app: &str, amount: &str) -> String {
    format!(
        "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {{name: {name}, namespace: prod}}\n\
         spec:\n  {amount}\n  selector: {{matchLabels: {{app: {app}}}}}\n"
    )
}

#[test]
fn no_refusal_is_mended_into_a_blocked_drain_that_nobody_would_hear_of() {
    for (settings, comment, folder, args) in [
        ("", "", "", &["--select", "wrong-type"][..]),
        ("severity: {pdb-blocks-eviction: warning}", "", "", &[]),
        ("overrides: [{paths: [policy], ignore: [all]}]", "", "", &[]),
        ("exclude: [policy]", "", "", &[]),
        ("", "# lameduck: ignore-file[pdb-blocks-eviction] on purpose\n", "", &[]),
        ("", "", "app", &[]),
    ] {
        for (kept, is_mended) in [(1, true), (2, false)] {
            let project = project(&[
                ("lameduck.yaml", settings),
                ("app/shop.yaml", &shop("replicas: '2'", "")),
                ("policy/shop.yaml", &format!("{comment}{}", budget("shop", "shop", &format!("minAvailable: {kept}")))),
            ]);
            let (_, diff, said) = outcome(lameduck(&project.path().join(folder), args).arg("--diff").output().unwrap());
            assert_eq!(diff.contains("+  replicas: 2"), is_mended, "{settings}{comment}{folder}{args:?}: {diff}{said}");
        }
    }
}

#[test]
fn the_only_selected_rule_brings_no_error_of_another() {
    for (rule, fine, harmful) in [
        (
            "strategy-misplaced",
            "strategy: {type: RollingUpdate, minReadySeconds: 60}",
            "strategy: {type: RollingUpdate, minReadySeconds: 60}\n  progressDeadlineSeconds: 60",
        ),
        ("misspelled-field", "stratgy: {rollingUpdate: {maxSurge: 2}}", "stratgy: {type: Recreate}"),
    ] {
        for (spec, is_fixed) in [(fine, true), (harmful, false)] {
            let project = project(&[("shop.yaml", &shop(&format!("replicas: 3\n  {spec}"), ""))]);
            let diff = run(&project, &["--diff", "--unsafe-fixes", "--select", rule]).1;
            assert_eq!(!diff.is_empty(), is_fixed, "{spec}: {diff}");
        }
    }
}

#[test]
fn of_two_fixes_that_harm_together_one_is_made() {
    let budgets = [("one", "shpo"), ("two", "Shop")].map(|(name, app)| budget(name, app, "maxUnavailable: 1"));
    let project =
        project(&[("shop.yaml", &shop("replicas: 3", "")), ("one.yaml", &budgets[0]), ("two.yaml", &budgets[1])]);
    let diff = run(&project, &["--diff", "--unsafe-fixes", "--select", "pdb-selects-nothing"]).1;
    assert_eq!(diff.matches("+  selector").count(), 1, "{diff}");
}

#[test]
fn no_rule_fixes_what_an_ignored_one_leaves_to_a_person() {
    let migrates = "initContainers: [{name: migrate, image: 'shop.net/shop:1'}], ";
    for (pod, is_fixed) in [("", true), (migrates, false)] {
        let spec = "replicas: 3\n  strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 100%}}";
        let project = project(&[("shop.yaml", &shop(spec, pod))]);
        let diff = run(&project, &["--diff", "--unsafe-fixes", "--ignore", "rollout-drops-all-pods"]).1;
        assert_eq!(diff.contains("+  strategy"), is_fixed, "{diff}");
    }
}

#[test]
fn a_hook_minds_the_files_that_it_was_not_given() {
    for (kept, is_mended) in [(1, true), (2, false)] {
        let project = project(&[
            ("app/shop.yaml", &shop("replicas: '2'", "")),
            ("policy/shop.yaml", &budget("shop", "shop", &format!("minAvailable: {kept}"))),
        ]);
        lameduck(project.path(), &["--fix", "app/shop.yaml"]).env("PRE_COMMIT", "1").output().unwrap();
        let text = std::fs::read_to_string(project.path().join("app/shop.yaml")).unwrap();
        assert_eq!(text.contains("replicas: 2"), is_mended, "{text}");
    }
}

#[test]
fn a_harmful_fix_keeps_back_no_other_of_its_file() {
    let shops = ["shop", "till"].map(|name| shop("replicas: '2'", "").replace("shop", name)).join("---\n");
    let project = project(&[("shops.yaml", &shops), ("budget.yaml", &budget("shop", "shop", "minAvailable: 2"))]);
    run(&project, &["--fix", "--select", "wrong-type"]);
    let text = std::fs::read_to_string(project.path().join("shops.yaml")).unwrap();
    assert_eq!(
        text,
        shops.replace("'2'\n  selector: {matchLabels: {app: till", "2\n  selector: {matchLabels: {app: till")
    );
}

#[test]
fn a_text_that_is_not_saved_yet_gets_no_hook_that_the_cluster_refuses() {
    for (version, has_sleep) in [("1.33", true), ("1.28", false)] {
        let project = project(&[("infra/eks.tf", &format!("cluster_version = \"{version}\"\n"))]);
        let fixed = run_with_stdin(&project, &["--fix", "--stdin-filename", "shop.yaml"], &shop("replicas: 3", "")).1;
        assert_eq!(fixed.contains("{sleep: "), has_sleep, "{version}: {fixed}");
    }
}

#[test]
fn a_mended_budget_excuses_no_error_about_another() {
    let patch = "{target: {kind: PodDisruptionBudget}, patch: '- {op: add, path: /spec/maxUnavailable, value: 0}'}";
    let project = project(&[
        ("base/kustomization.yaml", "resources: [shop.yaml]\n"),
        ("base/shop.yaml", &shop("replicas: 3", "")),
        ("eu/kustomization.yaml", &format!("resources: [../base]\npatches: [{patch}]\n")),
        ("till.yaml", &budget("till", "till", "maxUnavailable: '1'")),
    ]);
    let diff = run(&project, &["--diff", "--unsafe-fixes"]).1;
    assert!(diff.contains("+  maxUnavailable: 1") && !diff.contains("+kind: PodDisruptionBudget"), "{diff}");
}

#[test]
fn no_refused_budget_is_mended_into_a_second_one() {
    for (app, is_mended) in [("till", true), ("shop", false)] {
        let project = project(&[
            ("lameduck.yaml", "exclude: [policy]"),
            (
                "shop.yaml",
                &format!("{}---\n{}", shop("replicas: 3", ""), budget("shop", "shop", "maxUnavailable: '1'")),
            ),
            ("policy/eu.yaml", &budget("eu", app, "maxUnavailable: 1")),
        ]);
        let diff = run(&project, &["--diff"]).1;
        assert_eq!(diff.contains("+  maxUnavailable: 1"), is_mended, "{diff}");
    }
}

#[test]
fn a_fix_is_made_once_another_one_has_taken_its_harm_away() {
    let hook = "shop:1', ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}}, \
                lifecycle: {prestop: {exec: {command: [sleep, '40']}}}";
    let text = shop("replicas: 3\n  strategy: {type: Recreate}", "").replace("shop:1'", hook);
    let project = project(&[("shop.yaml", &text)]);
    run(&project, &["--fix", "--unsafe-fixes"]);
    assert!(std::fs::read_to_string(project.path().join("shop.yaml")).unwrap().contains("preStop"));
    assert_eq!(run(&project, &["--diff", "--unsafe-fixes"]).1, "");
}

#[test]
fn a_blocked_drain_in_staging_excuses_none_in_production() {
    for (pods, is_mended) in [(3, true), (2, false)] {
        let patch = format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: shop, namespace: prod}}\nspec:\n  replicas: '{pods}'\n"
        );
        let project = project(&[
            ("base/kustomization.yaml", "resources: [shop.yaml, budget.yaml]\n"),
            ("base/shop.yaml", &shop("replicas: 4", "")),
            ("base/budget.yaml", &budget("shop", "shop", "minAvailable: 2")),
            ("staging/kustomization.yaml", "resources: [../base]\nreplicas: [{name: shop, count: 1}]\n"),
            ("production/kustomization.yaml", "resources: [../base]\npatches: [{path: pods.yaml}]\n"),
            ("production/pods.yaml", &patch),
        ]);
        let diff = run(&project, &["--diff", "--select", "wrong-type"]).1;
        assert_eq!(diff.contains("+  replicas"), is_mended, "{diff}");
    }
}

#[test]
fn a_warning_of_a_block_counts_against_a_fix() {
    for (least, is_mended) in [(3, true), (2, false)] {
        let scaler = autoscaler("shop", &format!("'{least}'"), "5");
        let all = [shop("", ""), budget("shop", "shop", "minAvailable: 2"), scaler].join("---\n");
        let diff = run(&project(&[("shop.yaml", &all)]), &["--diff", "--select", "wrong-type"]).1;
        assert_eq!(diff.contains("+  minReplicas"), is_mended, "{diff}");
    }
    let apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: \
                 [{labelSelector: {matchLabels: {app: shop}}, topologyKey: topology.kubernetes.io/zone}]}}, ";
    for (pod, is_fixed) in [("", true), (apart, false)] {
        let text = shop("replicas: 4\n  stratgy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}", pod);
        let diff =
            run(&project(&[("shop.yaml", &text)]), &["--diff", "--unsafe-fixes", "--select", "misspelled-field"]).1;
        assert_eq!(diff.contains("+  strategy"), is_fixed, "{diff}");
    }
}

#[test]
fn no_block_stays_whose_own_fix_is_left_out() {
    let test =
        "patches: [{target: {kind: PodDisruptionBudget}, patch: '- {op: test, path: /spec/minAvailable, value: 2}'}]\n";
    for (patches, is_mended) in [("", true), (test, false)] {
        let project = project(&[
            ("base/kustomization.yaml", "resources: [shop.yaml, budget.yaml]\n"),
            ("base/shop.yaml", &shop("replicas: '2'", "")),
            ("base/budget.yaml", &budget("shop", "shop", "minAvailable: 2")),
            ("production/kustomization.yaml", "resources: [../base]\n"),
            ("staging/kustomization.yaml", &format!("resources: [../base]\n{patches}")),
        ]);
        let diff = run(&project, &["--diff", "--unsafe-fixes"]).1;
        assert_eq!(diff.contains("+  replicas: 2"), is_mended, "{diff}");
    }
}

#[test]
fn no_refusal_is_mended_into_a_block_between_two_builds() {
    for (pods, amount, is_mended) in [
        ("replicas: 2", "minAvailable: '2'", false),
        ("replicas: '2'", "minAvailable: 2", false),
        ("replicas: 2", "maxUnavailable: '1'", true),
        ("replicas: '2'", "maxUnavailable: 1", true),
    ] {
        for recipe in ["policy/kustomization.yaml", "policy/notes.txt"] {
            let project = project(&[
                ("app/kustomization.yaml", "resources: [shop.yaml]\n"),
                ("app/shop.yaml", &shop(pods, "")),
                (recipe, "resources: [budget.yaml]\n"),
                ("policy/budget.yaml", &budget("shop", "shop", amount)),
            ]);
            let diff = run(&project, &["--diff", "--select", "wrong-type,pdb-rejected"]).1;
            assert_eq!(!diff.is_empty(), is_mended, "{pods}, {amount}, {recipe}: {diff}");
        }
    }
}

/// What the fixes of all rules make of two kustomizations. Without a `namespace` their applier gives them one.
fn apart(namespace: &str, app: &str, policy: &str) -> String {
    let files = [app, policy].map(|text| text.replace(", namespace: prod", ""));
    let recipe = format!("{namespace}\nresources: [all.yaml]\n");
    let project = project(&[
        ("app/kustomization.yaml", &recipe),
        ("app/all.yaml", &files[0]),
        ("policy/kustomization.yaml", &recipe),
        ("policy/all.yaml", &files[1]),
    ]);
    run(&project, &["--diff", "--unsafe-fixes"]).1
}

fn autoscaler(name: &str, least: &str, most: &str) -> String {
    format!(
        "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: {name}, namespace: prod}}\nspec:\n  \
         scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: shop}}\n  minReplicas: {least}\n  maxReplicas: {most}\n"
    )
}

#[test]
fn pods_get_no_second_budget_beside_one_that_is_applied_apart() {
    const ADDED: &str = "+kind: PodDisruptionBudget";
    let app = shop("replicas: 3", "");
    for namespace in ["namespace: prod", ""] {
        assert!(apart(namespace, &app, &budget("all", "till", "maxUnavailable: 1")).contains(ADDED));
        assert!(!apart(namespace, &app, &budget("all", "shop", "maxUnavailable: 1")).contains(ADDED));
    }
    let for_all = budget("all", "shop", "maxUnavailable: 1").replace("{app: shop}", "{}");
    assert!(!apart("namespace: prod", &app, &for_all).contains(ADDED));
}

#[test]
fn nothing_is_mended_into_a_block_or_a_rival_of_what_is_applied_apart() {
    let with = |pods: &str, more: &str| format!("{}---\n{more}", shop(pods, ""));
    let [own, other] = ["shop", "all"].map(|name| budget(name, "shop", "maxUnavailable: 1"));
    let keeps_two = budget("all", "shop", "minAvailable: 2");
    let old = |budget: &str| budget.replace("policy/v1", "policy/v1beta1");
    let per_node = shop("", "").replace("Deployment", "DaemonSet");
    let scaled = with("", &autoscaler("shop", "2", "6"));
    for (app, policy, line, is_mended) in [
        (shop("replicas: 3", ""), old(&other), "+apiVersion", true),
        (shop("replicas: 2", ""), old(&keeps_two), "+apiVersion", false),
        (shop("replicas: 3", ""), format!("{own}---\n{}", old(&other)), "+apiVersion", false),
        (per_node, old(&other), "+apiVersion", false),
        (shop("replicas: 2", ""), keeps_two.replace("Available", "Availble"), "+  minAvailable", false),
        (with("replicas: 3", &own), other.replace("selector", "selecter"), "+  selector", false),
        (with("replicas: 3", &budget("shop", "shpo", "maxUnavailable: 1")), other.clone(), "+  selector", false),
        (with("replicas: 4", &own), autoscaler("shop", "'2'", "6"), "+  minReplicas", true),
        (with("replicas: 4", &keeps_two), autoscaler("shop", "'2'", "6"), "+  minReplicas", false),
        (with("replicas: 4", &autoscaler("shop", "'2'", "6")), keeps_two.clone(), "+  minReplicas", false),
        (scaled, autoscaler("by-cpu", "'2'", "6"), "+  minReplicas", false),
    ] {
        for namespace in ["namespace: prod", ""] {
            let diff = apart(namespace, &app, &policy);
            assert_eq!(diff.contains(line), is_mended, "{namespace}\n{app}---\n{policy}\n{diff}");
        }
    }
}

#[test]
fn a_block_at_the_minimum_excuses_none_that_lasts() {
    for (most, is_mended) in [("'5'", true), ("'2'", false)] {
        let all = [shop("", ""), budget("shop", "shop", "minAvailable: 2"), autoscaler("shop", "2", most)];
        let diff = run(&project(&[("shop.yaml", &all.join("---\n"))]), &["--diff", "--select", "wrong-type"]).1;
        assert_eq!(diff.contains("+  maxReplicas"), is_mended, "{diff}");
    }
}

#[test]
fn no_refusal_is_mended_into_a_build_that_fails() {
    let test = "patches: [{target: {kind: Deployment}, patch: '- {op: test, path: /spec/replicas, value: \"3\"}'}]\n";
    for (patches, is_mended) in [("", true), (test, false)] {
        let project = project(&[
            ("base/kustomization.yaml", "resources: [shop.yaml]\n"),
            ("base/shop.yaml", &shop("replicas: '3'", "")),
            ("production/kustomization.yaml", &format!("resources: [../base]\n{patches}")),
        ]);
        let diff = run(&project, &["--diff"]).1;
        assert_eq!(diff.contains("+  replicas: 3"), is_mended, "{diff}");
    }
}

#[test]
fn a_budget_without_pods_is_for_others_whatever_folders_and_namesakes_say() {
    let plain = |text: String| text.replace(", namespace: prod", "");
    let recipe = || "resources: [all.yaml]\n".to_owned();
    for (amount, is_mended) in [("maxUnavailable: 1", true), ("minAvailable: 2", false)] {
        let (app, old) = (shop("replicas: 2", ""), budget("shop", "shop", amount).replace("/v1", "/v1beta1"));
        let layouts = [
            vec![("apps/shop/all.yaml", plain(app.clone())), ("platform/budgets/all.yaml", plain(old.clone()))],
            vec![
                ("apps/overlays/prod/kustomization.yaml", recipe()),
                ("apps/overlays/prod/all.yaml", app.clone()),
                ("clusters/main/all.yaml", old.clone()),
                ("other/all.yaml", app.replace("prod", "other")),
            ],
        ];
        for files in layouts {
            let files: Vec<_> = files.iter().map(|(path, text)| (*path, text.as_str())).collect();
            let diff = run(&project(&files), &["--diff"]).1;
            assert_eq!(diff.contains("+apiVersion: policy/v1"), is_mended, "{files:?}: {diff}");
        }
    }
}

#[test]
fn a_misspelled_budget_is_mended_in_place_of_a_new_one() {
    let slip = budget("all", "shop", "maxUnavailable: 1").replace("selector", "selecter");
    let diff = apart("namespace: prod", &shop("replicas: 3", ""), &slip);
    assert!(diff.contains("+  selector") && !diff.contains("+kind: PodDisruptionBudget"), "{diff}");
}
