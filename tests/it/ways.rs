//! What Flux and Argo CD change on the way counts for each of their orders.

use crate::applied::guarded;
use crate::cli::{project, run};

/// An order to Flux for a folder, with more below its `spec`.
pub(crate) fn order(path: &str, more: &str) -> String {
    format!(
        "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: apps}}\nspec:\n  path: ./{path}\n{more}"
    )
}

/// Its patch for the number of pods.
pub(crate) fn scaled(pods: u32) -> String {
    format!(
        "  patches:\n    - target: {{kind: Deployment}}\n      \
         patch: '[{{\"op\": \"replace\", \"path\": \"/spec/replicas\", \"value\": {pods}}}]'\n"
    )
}

const LIST: (&str, &str) = ("apps/web/kustomization.yaml", "resources: [web.yaml]\n");

/// The errors of a project with a workload whose budget keeps one pod, each as its rule and where it holds.
fn errors(pods: u32, files: &[(&str, &str)], args: &[&str]) -> Vec<String> {
    let web = guarded(pods, "1");
    let folder = project(&[&[("lameduck.yaml", ""), ("apps/web/web.yaml", &*web)], files].concat());
    let (_, report, _) = run(&folder, &[&["--output-format=json"], args].concat());
    let report: serde_json::Value = serde_json::from_str(&report).unwrap();
    let errors = report["diagnostics"].as_array().unwrap().iter().filter(|it| it["severity"] == "error");
    let told = |it: &serde_json::Value| {
        let roots = it["roots"].as_array().unwrap().iter().map(|root| root["name"].as_str().unwrap());
        [it["rule"].as_str().unwrap()].into_iter().chain(roots).collect::<Vec<_>>().join(" ")
    };
    errors.map(told).collect()
}

#[test]
fn a_folder_is_built_for_each_cluster_that_patches_it() {
    let blocked = |pods, east: &str, west: &str, args| {
        let (east, west) = (order("apps/web", east), order("apps/web", west));
        errors(pods, &[LIST, ("clusters/east/apps.yaml", &east), ("clusters/west/apps.yaml", &west)], args)
    };
    assert_eq!(blocked(1, &scaled(2), &scaled(3), &[]), [""; 0]);
    assert_eq!(blocked(1, &scaled(2), "", &[]), ["pdb-blocks-eviction clusters/west/apps.yaml"]);
    for args in [&[][..], &["clusters/east/apps.yaml"]] {
        assert_eq!(blocked(3, &scaled(1), &scaled(2), args), ["pdb-blocks-eviction clusters/east/apps.yaml"]);
    }
    // Nothing sets them apart.
    assert_eq!(blocked(1, "  targetNamespace: east\n", "", &[]), ["pdb-blocks-eviction apps/web"]);
}

#[test]
fn applications_of_one_file_are_told_apart_by_their_names() {
    let application = |name: &str, pods: u32| {
        format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\n\
             spec:\n  source:\n    path: apps/web\n    kustomize: {{replicas: [{{name: web, count: {pods}}}]}}\n"
        )
    };
    let both = [application("east", 2), application("west", 1)].join("---\n");
    assert_eq!(errors(3, &[LIST, ("argo.yaml", &both)], &[]), ["pdb-blocks-eviction argo.yaml#west"]);
}

#[test]
fn orders_that_an_overlay_may_change_and_very_many_are_not_told_apart() {
    let (few, more) = (order("apps/web", &scaled(1)), order("apps/web", &scaled(3)));
    for (recipe, found) in [("resources: [apps.yaml]\n", 1), ("resources: [apps.yaml]\npatches: []\n", 0)] {
        let files = [LIST, ("east/apps.yaml", &few), ("east/kustomization.yaml", recipe), ("west/apps.yaml", &more)];
        assert_eq!(errors(2, &files, &[]).len(), found, "{recipe}");
    }
    for (orders, found) in [(20, 1), (21, 0)] {
        let paths: Vec<String> = (0..orders).map(|cluster| format!("clusters/{cluster}/apps.yaml")).collect();
        let files: Vec<(&str, &str)> = paths.iter().map(|path| (&**path, &*few)).chain([LIST]).collect();
        assert_eq!(errors(2, &files, &[]).len(), found, "{orders}");
    }
}

#[test]
fn a_component_with_a_variable_is_not_missed() {
    let order = order("apps/web", "  components: ['../${TIER}']\n");
    assert_eq!(errors(2, &[LIST, ("clusters/apps.yaml", &order)], &[]), [""; 0]);
}

#[test]
fn flux_may_be_told_to_pass_over_a_missing_component() {
    for (may_miss, found) in [(true, 0), (false, 1)] {
        let order = order("apps/web", &format!("  components: [../backup]\n  ignoreMissingComponents: {may_miss}\n"));
        assert_eq!(errors(2, &[LIST, ("clusters/apps.yaml", &order)], &[]).len(), found);
    }
}
