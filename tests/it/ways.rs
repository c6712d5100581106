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
fn flux_patches_a_folder_without_a_kustomization() {
    // Nothing is said about such an object, so that its text is only kept for the build.
    let account = ("apps/web/account.yaml", "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: web}\n");
    let label = "    - patch: '{apiVersion: v1, kind: ServiceAccount, metadata: {name: web, labels: {team: shop}}}'\n";
    for (path, more) in [("apps/web", &[][..]), ("apps", &[]), ("apps", &[LIST])] {
        let blocked = |written, patched| {
            let order = order(path, &(scaled(patched) + if more.is_empty() { label } else { "" }));
            errors(written, &[&[account, ("clusters/apps.yaml", &*order)], more].concat(), &["--fail-on-incomplete"])
        };
        assert_eq!(blocked(1, 2), [""; 0], "{path}");
        assert_eq!(blocked(2, 1), ["pdb-blocks-eviction clusters/apps.yaml"], "{path}");
    }
}

#[test]
fn a_folder_with_what_flux_cannot_take_is_judged_as_it_is_written() {
    let order = order("apps", &scaled(2));
    let files = [("apps/settings.yaml", "colour: red\n"), ("clusters/apps.yaml", &order)];
    assert_eq!(errors(1, &files, &[]), ["pdb-blocks-eviction"]);
}

#[test]
fn flux_may_be_told_to_pass_over_a_missing_component() {
    for (may_miss, found) in [(true, 0), (false, 1)] {
        let order = order("apps/web", &format!("  components: [../backup]\n  ignoreMissingComponents: {may_miss}\n"));
        assert_eq!(errors(2, &[LIST, ("clusters/apps.yaml", &order)], &[]).len(), found);
    }
}
