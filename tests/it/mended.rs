//! What Flux and Argo CD mend on the way, by patches that are in no build.

use crate::applied::{application, flux, guarded};
use crate::cli::{project, run};

const RECIPE: (&str, &str) = ("apps/web/kustomization.yaml", "resources: [web.yaml]\n");

fn scaled(replicas: u32) -> String {
    format!(
        "patches: [{{target: {{kind: Deployment}}, patch: '- {{op: add, path: /spec/replicas, value: {replicas}}}'}}]"
    )
}

/// How bad a budget is that keeps both pods as it is written, beside some other files.
fn severity(files: &[(&str, &str)]) -> String {
    let web = guarded(2, "2");
    let folder = project(&[&[("lameduck.yaml", ""), ("apps/web/web.yaml", &*web)], files].concat());
    let (_, report, _) = run(&folder, &["--select=pdb-blocks-eviction", "--output-format=concise"]);
    assert!(report.starts_with("apps/web/web.yaml:14:"), "{report}");
    let severity = report.split([' ', '[']).nth(1).unwrap().to_owned();
    if severity == "info" {
        assert!(report.contains("on the way to the cluster"), "{report}");
        assert_eq!(run(&folder, &["--select=pdb-blocks-eviction", "--diff", "--unsafe-fixes"]).1, "");
    }
    severity
}

#[test]
fn an_error_stays_unless_each_of_several_orders_mends_it() {
    let eu = flux("./apps/web", &scaled(3));
    let with = |us: &str| severity(&[RECIPE, ("eu/apps.yaml", &eu), ("us/apps.yaml", &flux("./apps/web", us))]);
    assert_eq!(with(&scaled(4)), "info");
    assert_eq!(with(&scaled(2)), "error");
    assert_eq!(with(&scaled(4).replace('4', "\"${PODS}\"")), "error");
    assert_eq!(with(&scaled(4).replace('4', "\"4\"")), "error");
    assert_eq!(with("prune: true"), "error");
    assert_eq!(with(&format!("namePrefix: us-, targetNamespace: us, {}", scaled(2))), "error");
    assert_eq!(with(&scaled(4).replace("/spec/", "/nothing/")), "error");
}

#[test]
fn flux_patches_all_that_it_finds_below_a_folder_without_a_kustomization() {
    for (replicas, due) in [(3, "info"), (2, "error")] {
        let order = flux("./apps", &scaled(replicas));
        assert_eq!(severity(&[("eu/apps.yaml", &order)]), due);
        assert_eq!(severity(&[("eu/apps.yaml", &order), RECIPE]), due);
    }
}

#[test]
fn the_template_of_a_set_mends_what_it_leads_to() {
    const FOR_EACH: &str = "commonLabels: {site: '{{name}}'}, images: ['registry.shop.net/web:{{tag}}']";
    for (generator, path, replicas, due) in [
        ("git: {directories: [{path: apps/*}]}", "{{path}}", 3, "info"),
        ("git: {directories: [{path: apps/*}]}", "{{path}}", 2, "error"),
        ("clusters: {}", "apps/web", 3, "info"),
        ("clusters: {template: {spec: {}}}", "apps/web", 3, "error"),
        ("clusters: {}", "apps/api", 3, "error"),
    ] {
        let set = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {{name: apps}}\nspec:\n  \
             generators:\n  - {generator}\n  template:\n    spec:\n      source:\n        \
             repoURL: https://git.shop.net/shop.git\n        path: '{path}'\n        kustomize: {{{}, {FOR_EACH}}}\n",
            scaled(replicas)
        );
        assert_eq!(severity(&[RECIPE, ("argocd/apps.yaml", &set)]), due, "{set}");
    }
}

#[test]
fn an_error_stays_where_somebody_else_applies_the_files_as_they_are() {
    let order = ("eu/apps.yaml", &*flux("./apps", &scaled(3)));
    assert_eq!(severity(&[order, ("us/web.yaml", &application("web", "apps/web"))]), "error");
    assert_eq!(severity(&[order, ("us/all.yaml", &flux("null", "prune: true"))]), "error");
    assert_eq!(severity(&[order, RECIPE, ("Makefile", "up:\n\tkubectl apply -k apps/web\n")]), "error");
}

#[test]
fn an_overlay_may_take_the_patches_from_an_order() {
    let order = ("base/apps.yaml", &*flux("./apps", &scaled(3)));
    let base = ("base/kustomization.yaml", "resources: [apps.yaml]\n");
    let with =
        |more: &str| severity(&[order, base, ("us/kustomization.yaml", &format!("resources: [../base]\n{more}"))]);
    assert_eq!(with("namespace: us"), "info");
    assert_eq!(with("patches: [{target: {name: apps}, patch: '- {op: remove, path: /spec/patches}'}]"), "error");
}

#[test]
fn flux_may_put_an_image_with_a_shell_in_the_place_of_one_without() {
    let web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 2\n  \
               selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    \
               spec: {containers: [{name: web, image: 'gcr.io/distroless/static:nonroot', \
               lifecycle: {preStop: {exec: {command: [sh, -c, sleep 5]}}}}]}\n";
    for (change, is_mended) in [("newName: debian, newTag: '13'", true), ("newTag: latest", false)] {
        let order = flux("./apps", &format!("images: [{{name: gcr.io/distroless/static, {change}}}]"));
        let folder = project(&[("lameduck.yaml", ""), ("apps/web/web.yaml", web), ("eu/apps.yaml", &order)]);
        let (_, report, _) = run(&folder, &["--select=prestop-needs-shell-in-image", "--output-format=concise"]);
        assert!(report.starts_with("apps/web/web.yaml:"), "{report}");
        assert_eq!(report.contains("on the way to the cluster"), is_mended, "{report}");
    }
}
