//! What one folder lacks may be in another one that is applied to the same namespace, however a run is started.

use crate::charts::{BUDGET_OF_WEB, WEB};
use crate::commits::{findings, repository};

const IN_SHOP: &str = "namespace: shop\nresources: [all.yaml]\n";
const SCALER: &str = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
                      spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 3, maxReplicas: 9}\n";

/// Whether a rule speaks in a run over all files, and in one over `apps/web/all.yaml` alone.
fn speaks(rule: &str, files: &[(&str, &str)]) -> [bool; 2] {
    let project =
        repository(&files.iter().map(|(path, text)| ((*path).to_owned(), (*text).to_owned())).collect::<Vec<_>>());
    [".", "apps/web/all.yaml"].map(|path| !findings(project.path(), &["--select", rule, path], false).0.is_empty())
}

#[test]
fn a_budget_of_another_kustomization_is_not_missed() {
    let budget = format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    let plain = WEB.replace("{name: web}", "{name: web, namespace: shop}");
    let apps: [&[_]; 2] =
        [&[("apps/web/all.yaml", WEB), ("apps/web/kustomization.yaml", IN_SHOP)], &[("apps/web/all.yaml", &plain)]];
    for app in apps {
        for (recipe, is_missed) in [(IN_SHOP, false), (&IN_SHOP.replace("shop", "till"), true)] {
            let platform = [("platform/budgets/all.yaml", &*budget), ("platform/budgets/kustomization.yaml", recipe)];
            assert_eq!(speaks("missing-pdb", &[app, &platform].concat()), [is_missed; 2], "{app:?} {recipe}");
        }
    }
}

#[test]
fn a_workload_of_another_kustomization_is_not_missed() {
    let other = WEB.replace("web", "web-admin");
    let app = [("apps/web/all.yaml", &*format!("{SCALER}---\n{other}")), ("apps/web/kustomization.yaml", IN_SHOP)];
    let pods = [("teams/web/all.yaml", WEB), ("teams/web/kustomization.yaml", IN_SHOP)];
    assert_eq!(speaks("autoscaler-target-missing", &app), [true; 2]);
    assert_eq!(speaks("autoscaler-target-missing", &[app, pods].concat()), [false; 2]);
}

#[test]
fn a_kustomization_with_the_same_workload_answers_nothing_in_a_plain_file() {
    let plain = WEB.replace("{name: web}", "{name: web, namespace: shop}");
    let copy = format!("{WEB}---\n{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    for recipe in [IN_SHOP, &format!("namePrefix: new-\n{IN_SHOP}")] {
        let files =
            [("apps/web/all.yaml", &*plain), ("new/web/all.yaml", &copy), ("new/web/kustomization.yaml", recipe)];
        assert_eq!(speaks("missing-pdb", &files), [true; 2], "{recipe}");
    }
}

#[test]
fn what_plain_files_have_is_not_missed_in_a_kustomization() {
    let in_shop = |text: &str| text.replace("metadata: {name: web}", "metadata: {name: web, namespace: shop}");
    let (scaler, pods) = (in_shop(SCALER), in_shop(WEB));
    let one = format!("{}---\n{BUDGET_OF_WEB}  minAvailable: 1\n", WEB.replace("replicas: 3", "replicas: 1"));
    let other = format!("{SCALER}---\n{}", WEB.replace("web", "web-admin"));
    let twin = format!("{scaler}---\n{pods}");
    for (rule, built, path, plain, is_missed) in [
        ("pdb-blocks-eviction", &one, "ops/all.yaml", &scaler, false),
        ("pdb-blocks-eviction", &one, "ops/all.yaml", &scaler.replace("shop", "till"), true),
        ("pdb-blocks-eviction", &one, "examples/all.yaml", &scaler, true),
        ("pdb-blocks-eviction", &one, "apps/web/optional/all.yaml", &scaler, true),
        ("pdb-blocks-eviction", &one, "raw/all.yaml", &twin, true),
        ("autoscaler-target-missing", &other, "ops/all.yaml", &pods, false),
        ("autoscaler-target-missing", &other, "raw/all.yaml", &twin, true),
    ] {
        let files = [("apps/web/all.yaml", &**built), ("apps/web/kustomization.yaml", IN_SHOP), (path, plain)];
        assert_eq!(speaks(rule, &files), [is_missed; 2], "{rule} {path}");
    }
}

#[test]
fn a_budget_for_another_region_is_missed() {
    let budget = format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    let project = repository(
        &[
            ("us/all.yaml", WEB),
            ("us/kustomization.yaml", IN_SHOP),
            ("eu/all.yaml", &budget),
            ("eu/kustomization.yaml", IN_SHOP),
        ]
        .map(|(path, text)| (path.to_owned(), text.to_owned())),
    );
    assert_eq!(findings(project.path(), &["--select", "missing-pdb"], false).0.len(), 1);
}
