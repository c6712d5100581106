//! An overlay may spoil a base that is right. Help leads to the overlay, and works when it is followed there.

use crate::beside::first_finding;
use crate::cli::{project, run};

const TILL: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: till}
spec:
  replicas: 3
  selector: {matchLabels: {app: till}}
  template:
    metadata: {labels: {app: till}}
    spec:
      containers:
        - name: till
          image: registry.shop.net/till:4
          ports: [{containerPort: 8080, name: http}]
          readinessProbe: {tcpSocket: {port: 8080}}
          lifecycle: {preStop: {sleep: {seconds: 10}}}
---
apiVersion: v1
kind: Service
metadata: {name: till}
spec: {selector: {app: till}, ports: [{port: 8080, name: http}]}
---
";

const BUDGET: &str = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: till}\n\
                      spec: {maxUnavailable: 1, selector: {matchLabels: {app: till}}}\n---\n";

fn rollout() -> String {
    TILL.replace("apps/v1\nkind: Deployment", "argoproj.io/v1alpha1\nkind: Rollout") + BUDGET
}

/// The help of a rule for a base that `eu` takes as it is, and `prod` with some lines and objects; empty without a finding.
fn help_with(rule: &str, base: &str, lines: &str, objects: &str) -> String {
    let files = [
        ("base/kustomization.yaml", "resources: [all.yaml]\n"),
        ("base/all.yaml", base),
        ("eu/kustomization.yaml", "resources: [../base]\n"),
        ("prod/kustomization.yaml", &format!("resources: [../base, more.yaml]\n{lines}")),
        ("prod/more.yaml", objects),
    ];
    first_finding(&format!("{rule},kustomization-refused"), &files)["help"].as_str().unwrap_or("").to_owned()
}

/// With the `wrong` lines the help has some words, and with the `right` ones nothing is found.
#[track_caller]
fn assert_leads(rule: &str, base: &str, wrong: &str, words: &str, right: &str) {
    let help = help_with(rule, base, wrong, "");
    assert!(help.contains(words), "{help}");
    assert_eq!(help_with(rule, base, right, ""), "");
}

fn merge(kind: &str, spec: &str) -> String {
    format!(
        "patches: [{{target: {{kind: {kind}}}, patch: \"kind: {kind}\\nmetadata: {{name: till}}\\nspec: {spec}\"}}]\n"
    )
}

fn replace(kind: &str, path: &str, value: &str) -> String {
    format!("patches: [{{target: {{kind: {kind}}}, patch: '- {{op: replace, path: {path}, value: {value}}}'}}]\n")
}

#[test]
fn labels_for_all_miss_the_pods_of_a_rollout() {
    for labels in ["{env: prod}", "{shop.net/team: sales}"] {
        let wrong = format!("commonLabels: {labels}\n");
        let right = wrong.clone() + &merge("Rollout", &format!("{{template: {{metadata: {{labels: {labels}}}}}}}"));
        let base = rollout().replacen("{name: till}", "{name: till, labels: {app: till}}", 1);
        for rule in ["service-selects-nothing", "pdb-selects-nothing"] {
            assert_leads(rule, &base, &wrong, "write the same into the pod template by a patch", &right);
        }
    }
}

#[test]
fn a_budget_is_not_to_block_once_it_has_the_right_pods() {
    let both = [TILL, BUDGET].concat() + &[TILL, BUDGET].concat().replace("till", "desk");
    for (rule, base, words) in
        [("pdb-selects-nothing", rollout(), "or it blocks every drain"), ("pdb-overlap", both, "has to be below")]
    {
        let help =
            help_with(rule, &base.replace("maxUnavailable: 1", "minAvailable: 3"), "commonLabels: {app: shop}", "");
        assert!(help.contains("a kustomization") && help.contains(words), "{help}");
    }
}

#[test]
fn labels_for_all_give_knative_a_selector() {
    let base = "apiVersion: serving.knative.dev/v1\nkind: Service\nmetadata: {name: till}\n\
                spec: {template: {spec: {containers: [{image: shop/till}]}}}\n";
    let wrong = "commonLabels: {env: prod}\n";
    let patch =
        "patchesJson6902: [{target: {kind: Service, name: till}, patch: '- {op: remove, path: /spec/selector}'}]";
    assert_leads("misspelled-field", base, wrong, "in `patchesJson6902`", &format!("{wrong}{patch}"));
}

#[test]
fn no_budget_is_to_be_deleted_that_others_need() {
    let both = [TILL, BUDGET].concat() + &[TILL, BUDGET].concat().replace("till", "desk");
    assert_leads("pdb-overlap", &both, "commonLabels: {app: shop}", "overwrites `app`", "commonLabels: {env: prod}");
    for name in ["name: all", "name: zone"] {
        let help = help_with("pdb-overlap", &both, "", &BUDGET.replace("name: till", name));
        assert!(help.contains("other overlays"), "{help}");
    }
}

#[test]
fn a_prefix_changes_names() {
    let scaler = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: till}\nspec: {scaleTargetRef: {name: till}}\n";
    let prefix = "namePrefix: prod-\n";
    let right = replace("ScaledObject", "/spec/scaleTargetRef/name", "prod-till") + prefix;
    assert_leads("autoscaler-target-missing", &[TILL, scaler].concat(), prefix, "patch this name, too", &right);
    assert_leads("object-rejected", TILL, "namePrefix: Prod_", "correct the `namePrefix`", prefix);
}

#[test]
fn a_rollout_gets_its_replicas_by_a_patch() {
    let (wrong, right) = ("replicas: [{name: till, count: 5}]", merge("Rollout", "{replicas: 5}"));
    assert_leads("single-replica", &rollout(), wrong, "write `replicas` in a patch", &right);
}

#[test]
fn a_patch_replaces_the_containers_of_a_rollout() {
    let wrong = merge("Rollout", "{template: {spec: {containers: [{name: till, image: registry.shop.net/till}]}}}");
    let right = replace("Rollout", "/spec/template/spec/containers/0/image", "registry.shop.net/till");
    let by_name = rollout().replace("{port: 8080, name: http}", "{port: 80, targetPort: http}");
    for (rule, base) in [
        ("missing-prestop-delay", rollout()),
        ("missing-readiness-probe", rollout()),
        ("service-target-port-unresolved", by_name),
    ] {
        assert_leads(rule, &base, &wrong, "loses `ports`, `readinessProbe`, `lifecycle`", &right);
        assert_eq!(help_with(rule, &base, &format!("{wrong}openapi: {{path: https://shop.net/schema.json}}"), ""), "");
    }
}

#[test]
fn the_configuration_of_argo_counts_without_the_network() {
    let of_argo =
        "configurations: [https://argoproj.github.io/argo-rollouts/features/kustomize/rollout-transform.yaml]\n";
    let lines =
        format!("{of_argo}namePrefix: prod-\ncommonLabels: {{env: prod}}\nreplicas: [{{name: till, count: 1}}]");
    assert!(help_with("single-replica", &rollout(), &lines, "").contains("`count: 2`"));
    let scaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: till}\n\
                  spec: {maxReplicas: 5, scaleTargetRef: {apiVersion: argoproj.io/v1alpha1, kind: Rollout, name: till}}\n";
    assert_leads("autoscaler-target-missing", &(rollout() + scaler), "namePrefix: prod-", "patch this name", &lines);
}

#[test]
fn a_patch_adds_the_port_that_it_is_to_change() {
    let of_pod = "{template: {spec: {containers: [{name: till, ports: [{containerPort: 90, name: http}]}]}}}";
    for (kind, spec, path) in [
        ("Service", "{ports: [{port: 90, name: http}]}", "/spec/ports/0/port"),
        ("Deployment", of_pod, "/spec/template/spec/containers/0/ports/0/containerPort"),
    ] {
        assert_leads("object-rejected", TILL, &merge(kind, spec), "by `op: replace`", &replace(kind, path, "90"));
    }
}

#[test]
fn a_patch_is_not_to_take_away_the_selector_that_it_mends() {
    let base = TILL.replacen("{name: till}", "{name: till, labels: {app: till}}", 1);
    let spec = "{selector: {matchLabels: {app: pay}}, template: {metadata: {labels: {app: pay}}}}";
    let help = help_with("service-selects-nothing", &base, &merge("Deployment", spec), "");
    assert!(help.ends_with("so change it in `prod`)"), "{help}");
}

#[test]
fn an_overlay_gets_the_change_from_the_one_below_it() {
    let off = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: till}\nspec: {revisionHistoryLimit: 5}\n";
    let folder = project(&[
        ("base/kustomization.yaml", "resources: [all.yaml]\n"),
        ("base/all.yaml", &TILL.replace("replicas: 3", "replicas: 3\n  revisionHistoryLimit: 0")),
        ("eu/kustomization.yaml", "resources: [../base]\npatches: [{path: off.yaml}]\n"),
        ("eu/off.yaml", off),
        ("prod/kustomization.yaml", "resources: [../base]\n"),
        ("prod-us/kustomization.yaml", "resources: [../prod]\n"),
        ("deploy.sh", "kubectl apply -k prod\nkubectl apply -k prod-us\n"),
    ]);
    let report = run(&folder, &["--select", "no-rollback-history", "--output-format", "json"]).1;
    assert!(report.contains("in prod, prod-us: ") && report.contains("so change it in `prod`, with"), "{report}");
}

#[test]
fn of_two_namespaces_the_one_stays_that_is_named() {
    let namespace = |name| format!("apiVersion: v1\nkind: Namespace\nmetadata: {{name: {name}}}\n---\n");
    for names in [["shop", "data"], ["data", "shop"]] {
        let objects = names.map(namespace).concat() + &BUDGET.replace("name: till", "name: db, namespace: data");
        let help = help_with("object-rejected", TILL, "namespace: shop", &objects);
        assert!(help.starts_with("put Namespace `data`, and what is in it,"), "{help}");
    }
}

#[test]
fn a_budget_gets_more_pods_by_the_count_that_decides() {
    let base = TILL.to_owned() + &BUDGET.replace("maxUnavailable", "minAvailable");
    let count = |pods: u8| format!("replicas: [{{name: till, count: {pods}}}]\n");
    assert_leads("pdb-blocks-eviction", &base, &count(1), "set `count: 2`", &count(2));
}

#[test]
fn the_base_is_changed_where_all_overlays_are_told_the_same_in_other_words() {
    let base = TILL.replace("replicas: 3", "replicas: 1").replace("registry.shop.net/till:4", "postgres:17").replace(
        "lifecycle: {preStop: {sleep: {seconds: 10}}}",
        "volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}]\n      \
         volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]",
    );
    let claim =
        "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\nspec: {accessModes: [ReadWriteOnce]}\n";
    assert_eq!(help_with("shared-data-folder", &base, "", claim), "write `type: Recreate` in `strategy`");
    let help = help_with("shared-data-folder", &base, &merge("Deployment", "{strategy: {type: Recreate}}"), claim);
    assert!(help.ends_with("so change it in `eu`)"), "{help}");
}

#[test]
fn an_overlay_that_has_lowered_the_number_gets_no_second_pod_unasked() {
    let less = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: till}\nspec:\n  replicas: 1\n";
    let folder = project(&[
        ("base/kustomization.yaml", "resources: [all.yaml]\n"),
        ("base/all.yaml", TILL),
        ("eu/kustomization.yaml", "resources: [../base]\n"),
        ("prod/kustomization.yaml", "resources: [../base]\npatches: [{path: less.yaml}]\n"),
        ("prod/less.yaml", less),
    ]);
    assert!(run(&folder, &[]).1.contains("warning[single-replica]"));
    assert!(!run(&folder, &["--diff", "--unsafe-fixes"]).1.contains("replicas: 2"));
    assert!(run(&folder, &["--diff", "--unsafe-fixes", "--select", "single-replica"]).1.contains("+  replicas: 2"));
}

#[test]
fn no_probe_takes_over_that_can_never_succeed() {
    for (port, is_fixed) in [("http", true), ("admin", false)] {
        let patch = format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: till}}\nspec:\n  template:\n    spec:\n      \
             containers: [{{name: till, readinessProbe: {{httpGet: {{path: /, port: {port}}}}}}}]\n"
        );
        let recipe = "resources: [all.yaml]\npatches: [{path: probe.yaml}]\n";
        let folder = project(&[("kustomization.yaml", recipe), ("all.yaml", TILL), ("probe.yaml", &patch)]);
        assert_eq!(run(&folder, &["--diff", "--unsafe-fixes"]).1.contains("tcpSocket: null"), is_fixed, "{port}");
    }
}

#[test]
fn a_copy_for_tests_is_judged_apart_from_what_runs() {
    let refused = TILL.replace("  selector: {matchLabels: {app: till}}\n", "");
    let folder = project(&[
        ("shop/kustomization.yaml", "resources: [all.yaml]\n"),
        ("shop/all.yaml", &refused),
        ("testdata/kustomization.yaml", "resources: [all.yaml]\n"),
        ("testdata/all.yaml", &refused),
    ]);
    let said = run(&folder, &[]).1;
    assert!(said.contains("shop/all.yaml") && !said.contains("testdata/all.yaml"), "{said}");
}

#[test]
fn an_overlay_for_tests_that_equals_production_costs_no_fix() {
    let bare = TILL.lines().filter(|line| !line.contains("lifecycle")).collect::<Vec<_>>().join("\n");
    let folder = project(&[
        ("base/kustomization.yaml", "resources: [all.yaml]\n"),
        ("base/all.yaml", &bare),
        ("prod/kustomization.yaml", "resources: [../base]\n"),
        ("test/kustomization.yaml", "resources: [../base]\n"),
    ]);
    assert!(run(&folder, &["--diff"]).1.contains("preStop"));
}

#[test]
fn the_action_that_a_patch_has_is_the_one_to_take_away() {
    let base = TILL.replace("sleep: {seconds: 10}", "tcpSocket: {port: 8080}");
    let port = merge(
        "Deployment",
        "{template: {spec: {containers: [{name: till, lifecycle: {preStop: {tcpSocket: {port: 81}}}}]}}}",
    );
    let help = help_with("prestop-tcp-socket", &base, &port, "");
    assert!(help.contains("`tcpSocket: null`") && !help.contains("`exec: null`"), "{help}");
}

#[test]
fn a_block_of_the_base_is_not_removed_without_the_patch_that_needs_it() {
    let base = TILL.replace("  replicas: 3\n", "  strategy: {type: Recreate, rollingUpdate: {maxSurge: 1}}\n");
    let help = help_with(
        "update-strategy-rejected",
        &base,
        &replace("Deployment", "/spec/strategy/rollingUpdate/maxSurge", "2"),
        "",
    );
    assert!(help.contains("`prod/kustomization.yaml` writes to that block"), "{help}");
}
