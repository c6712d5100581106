//! A commit may break what it has no file of: through an order, a library, or values from elsewhere.

use crate::charts::{BUDGET_OF_WEB, WEB, has_helm, release};
use crate::cli::git;
use crate::commits::{files_of_commit, findings, repository};

const NOTE: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: note}\n";
const RECIPE: &str = "apiVersion: v2\nname: web\nversion: 1.0.0\n";

/// Commits files with three pods for `PODS`. The hook and `--since` let four pass, and find that two block the budget.
fn assert_is_noticed(files: &[(&str, &str)]) {
    let with = |pods| files.iter().map(move |(path, text)| ((*path).to_owned(), text.replace("PODS", pods)));
    let project = repository(&with("3").collect::<Vec<_>>());
    let here = project.path();
    // A hook without any file checks all.
    std::fs::write(here.join("note.yaml"), NOTE).unwrap();
    for (pods, blocks) in [("4", false), ("2", true)] {
        with(pods).for_each(|(path, text)| std::fs::write(here.join(path), text).unwrap());
        git(here, &["add", "--all"]);
        let given = files_of_commit(here);
        for (args, in_hook) in [(given.iter().map(String::as_str).collect(), true), (vec!["--since", "HEAD"], false)] {
            let select = ["--select", "pdb-blocks-eviction"];
            let (found, _) = findings(here, &[&select[..], &args].concat(), in_hook);
            assert_eq!(!found.is_empty(), blocks, "{pods} pods, {args:?}: {files:?}");
        }
    }
}

fn budget() -> String {
    format!("{BUDGET_OF_WEB}  minAvailable: 2\n")
}

#[test]
fn an_order_changes_a_kustomization() {
    let of_argo = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web}\n\
                   spec: {source: {path: apps/web, kustomize: {replicas: [{name: web, count: PODS}]}}}\n";
    let of_flux = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: web}\n\
                   spec: {path: ./apps/web, components: [../../parts/size]}\n";
    let part = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nreplicas: [{name: web, count: PODS}]\n";
    let app = [
        ("apps/web/kustomization.yaml", "resources: [web.yaml, budget.yaml]\n"),
        ("apps/web/web.yaml", WEB),
        ("apps/web/budget.yaml", &budget()),
    ];
    for more in [
        &[("cluster/web.yaml", of_argo)][..],
        &[("cluster/web.yaml", of_flux), ("parts/size/kustomization.yaml", part)],
    ] {
        assert_is_noticed(&[&app, more].concat());
    }
}

#[test]
fn other_files_change_a_chart() {
    if !has_helm() {
        return println!("left out: there is no `helm` on the PATH");
    }
    let (own, of_library) = ("charts/web/templates/_pods.tpl", "charts/base/templates/_pods.tpl");
    let chart = [
        ("charts/web/Chart.yaml", RECIPE),
        ("charts/web/values.yaml", "pods: 5\n"),
        (own, "{{ define \"pods\" }}{{ .Values.pods }}{{ end }}"),
        ("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ include \"pods\" . }}")),
        ("charts/web/templates/budget.yaml", &budget()),
    ];
    let definition = "{{ define \"pods\" }}PODS{{ end }}";
    let user = format!("{RECIPE}dependencies: [{{name: base, version: 1.0.0, repository: 'file://../base'}}]\n");
    let library = RECIPE.replace("web", "base\ntype: library");
    let set = "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: web}\nspec:\n  \
               generators: [{git: {files: [{path: 'sites/*.yaml'}]}}]\n  template:\n    metadata: {name: web}\n    \
               spec: {source: {path: charts/web, helm: {parameters: [{name: pods, value: '{{pods}}'}]}}}\n";
    let packed = set.replace("path: charts/web", "repoURL: charts.shop.net, chart: web, targetRevision: 1.0.0");
    let overlay = |more: &str| format!("helmGlobals: {{chartHome: ../charts}}\nhelmCharts:\n- name: web\n{more}");
    let patch = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: PODS}\n";
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: size}\ndata:\n  values.yaml: |\n    pods: PODS\n";
    let configured = ("lameduck.yaml", "charts: [{path: charts/web, values: [sites/PODS.yaml]}]\n");
    for more in [
        &[(own, definition)][..],
        &[(own, ""), (of_library, definition), ("charts/base/Chart.yaml", &library), ("charts/web/Chart.yaml", &user)],
        &[("apps/web.yaml", &release("  valuesFrom: [{kind: ConfigMap, name: size}]\n")), ("apps/size.yaml", map)],
        &[("apps/web.yaml", set), ("sites/eu.yaml", "pods: PODS\n")],
        &[("apps/web.yaml", set), ("sites/eu.yaml", "pods: PODS\n"), ("sites/us.yaml", "pods: 3\n")],
        &[("apps/web.yaml", &packed), ("sites/eu.yaml", "pods: PODS\n")],
        &[("prod/kustomization.yaml", &overlay("  valuesFile: ../sites/eu.yaml\n")), ("sites/eu.yaml", "pods: PODS\n")],
        &[("prod/kustomization.yaml", &overlay("patches: [{path: size.yaml}]\n")), ("prod/size.yaml", patch)],
        &[configured, ("sites/2.yaml", "pods: 2\n"), ("sites/3.yaml", "pods: 3\n"), ("sites/4.yaml", "pods: 4\n")],
    ] {
        assert_is_noticed(&[&chart, more].concat());
    }
}
