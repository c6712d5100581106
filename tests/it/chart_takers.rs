//! A chart is given values by what is not rendered with it. No fix is made that these may meet.

use tempfile::TempDir;

use crate::chart_help::advises;
use crate::charts::{BUDGET_OF_WEB, WEB, begin_chart, diff, print, report, web_with};
use crate::cli::{project, run};

const RULE: &str = "missing-prestop-delay";

/// A chart in `charts/web` whose values take a hook.
fn chart() -> Option<(TempDir, impl Fn(&str, &str))> {
    let (project, write) = begin_chart("charts/web")?;
    write(".git/HEAD", "");
    let hook = "{{- with .Values.lifecycle }}\nlifecycle: {{- toYaml . | nindent 10 }}\n{{- end }}";
    write("charts/web/templates/web.yaml", &web_with(hook));
    write("charts/web/values.yaml", "lifecycle: {}\n");
    Some((project, write))
}

/// Asserts that there is no fix where `KEY` in some files is `lifecycle`, and that there is one with another key.
#[track_caller]
fn assert_holds_back(files: &[(&str, &str)], paths: &[&str]) {
    for (key, is_fixed) in [("lifecycle", false), ("image", true)] {
        let Some((project, write)) = chart() else { return };
        for (path, text) in files {
            write(path, &text.replace("KEY", key));
        }
        let said = print(project.path(), &[&["--isolated", "--diff", "--select", RULE], paths].concat());
        assert_eq!(String::from_utf8_lossy(&said).contains("seconds: 10"), is_fixed, "{key} in {files:?}");
    }
}

fn release(spec: &str) -> String {
    format!("apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: shop}}\nspec:\n  {spec}\n")
}

#[test]
fn flux_gives_values_by_other_objects_than_the_release_that_names_the_chart() {
    let named =
        "chart:\n    spec:\n      chart: web\n      version: 2.x\n      sourceRef: {kind: HelmRepository, name: ours}";
    let values = release("values: {KEY: {}}");
    assert_holds_back(&[("base/shop.yaml", &release(named)), ("eu/patch.yaml", &values)], &[]);

    let taker = release(&format!("{named}\n  valuesFrom: [{{kind: ConfigMap, name: more}}]"));
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: more}\ndata: {values.yaml: 'KEY: {}'}\n";
    assert_holds_back(&[("apps/shop.yaml", &taker), ("apps/more.yaml", map)], &[]);

    let referring = release("chartRef: {kind: OCIRepository, name: service}\n  values: {KEY: {}}");
    let source = "apiVersion: source.toolkit.fluxcd.io/v1\nkind: OCIRepository\nmetadata: {name: service}\n\
                  spec: {url: 'oci://registry.shop.net/charts/web'}\n";
    assert_holds_back(&[("apps/shop.yaml", &referring), ("apps/source.yaml", source)], &[]);
}

#[test]
fn a_chart_prints_applications_with_values() {
    let recipe = ("root/Chart.yaml", "apiVersion: v2\nname: root\nversion: 1.0.0\n");
    let application = |path: &str, values: &str| {
        format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: {{{{ $.Release.Name }}}}\nspec:\n  source:\n    \
             repoURL: https://git.shop.net/shop\n    path: charts/{path}\n    helm:\n      valuesObject: {values}\n"
        )
    };
    assert_holds_back(&[recipe, ("root/templates/web.yaml", &application("web", "{KEY: {}}"))], &[]);

    let each = application("{{ $name }}", "{{ toYaml $app.values | nindent 8 }}");
    let all = format!("{{{{- range $name, $app := .Values.apps }}}}\n---\n{each}{{{{- end }}}}\n");
    let values = ("root/values.yaml", "apps:\n  web: {values: {KEY: {}}}\n  mail: {values: {strategy: {}}}\n");
    assert_holds_back(&[recipe, ("root/templates/all.yaml", &all), values], &[]);
}

#[test]
fn a_set_of_applications_prints_values_that_nobody_knows() {
    for (values, is_fixed) in [("{{ toYaml .values }}", false), ("name: {{ .name }}", true)] {
        let Some((project, write)) = chart() else { return };
        let set = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {{name: web}}\nspec:\n  template:\n    spec:\n      \
             source:\n        path: charts/web\n        helm:\n          values: '{values}'\n"
        );
        write("argocd/web.tpl", &set);
        assert_eq!(diff(project.path(), RULE).contains("seconds: 10"), is_fixed, "{values}");
    }
}

#[test]
fn another_chart_or_a_kustomization_takes_it() {
    let recipe = |from: &str| {
        format!(
            "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{{name: web, version: 1.0.0, repository: '{from}'}}]\n"
        )
    };
    let (far, near) = (recipe("oci://registry.shop.net/charts"), recipe("file://../charts/web"));
    let values = "web: {KEY: {}}\n";
    assert_holds_back(&[("shop/Chart.yaml", &far), ("shop/values-eu.yaml", values)], &[]);
    assert_holds_back(&[("shop/Chart.yaml", &near), ("shop/values.yaml", values)], &["charts/web"]);
    assert_holds_back(
        &[("shop/Chart.yaml", &near), ("shop/values.yaml", values), ("shop/charts/web-1.0.0.tgz", "")],
        &[],
    );
    let charts = "helmCharts: [{name: web, repo: 'oci://registry.shop.net/charts', valuesInline: {KEY: {}}}]\n";
    assert_holds_back(&[("eu/kustomization.yaml", charts)], &[]);
}

#[test]
fn a_schema_that_is_skipped_may_forbid_a_new_key() {
    for (others, is_fixed) in [(false, false), (true, true)] {
        let Some((project, write)) = chart() else { return };
        let properties = r#"{"resources": {"$ref": "https://schemas.shop.invalid/resources.json"}}"#;
        write(
            "charts/web/values.schema.json",
            &format!(r#"{{"properties": {properties}, "additionalProperties": {others}}}"#),
        );
        assert_eq!(diff(project.path(), RULE).contains("seconds: 10"), is_fixed, "{others}");
    }
}

#[test]
fn the_minimum_of_a_chart_comes_back_without_that_of_a_kustomization() {
    let Some((project, write)) = chart() else { return };
    write("charts/web/values.yaml", "minAvailable: 1\n");
    write(
        "charts/web/templates/budget.yaml",
        &format!("{BUDGET_OF_WEB}  minAvailable: {{{{ .Values.minAvailable }}}}\n"),
    );
    let charts =
        "helmGlobals: {chartHome: ../charts}\nhelmCharts:\n- name: web\n  valuesInline:\n    minAvailable: 3\n";
    write("eu/kustomization.yaml", charts);
    advises(&project, "pdb-blocks-eviction", "that comes back, and has to go there");
}

#[test]
fn no_budget_is_added_to_a_folder_that_is_built_a_second_time() {
    let canary = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web}\nspec:\n  source:\n    \
                  path: FOLDER\n    kustomize: {nameSuffix: -canary}\n";
    let overlay = "resources:\n- https://git.shop.net/shop//FOLDER?ref=main\n- pdb.yaml\n";
    for (file, text) in [("argocd/canary.yaml", canary), ("eu/kustomization.yaml", overlay)] {
        for (built, is_fixed) in [("web", false), ("mail", true)] {
            let other = text.replace("FOLDER", built);
            let folder = project(&[
                ("web/kustomization.yaml", "resources: [web.yaml]\n"),
                ("web/web.yaml", WEB),
                (file, &other),
            ]);
            let (_, said, _) = run(&folder, &["--select", "missing-pdb", "--diff", "--unsafe-fixes"]);
            assert_eq!(said.contains("PodDisruptionBudget"), is_fixed, "{other}");
        }
    }
}

#[test]
fn kustomize_patches_what_the_chart_prints() {
    let patch = "patches:\n- target: {kind: Deployment}\n  patch: '[{op: add, path: /spec/KEY, value: {}}]'\n";
    let (base, overlay) = ("resources: [web.yaml]\n", format!("resources: [../base]\n{patch}"));
    for script in [
        "helm template web charts/web >base/web.yaml",
        "helm template web charts/web --output-dir=base",
        "helm upgrade -i web charts/web --post-renderer ./base/run.sh",
    ] {
        let files = [("deploy.sh", script), ("base/kustomization.yaml", base), ("eu/kustomization.yaml", &overlay)];
        assert_holds_back(&files, &["charts/web"]);
    }
    let base = "helmGlobals: {chartHome: ../charts}\nhelmCharts: [{name: web}]\n";
    let component = format!("kind: Component\n{patch}");
    let overlay = "resources: [../base]\ncomponents: [../small]\n";
    let files = [
        ("base/kustomization.yaml", base),
        ("eu/kustomization.yaml", overlay),
        ("small/kustomization.yaml", &component),
    ];
    assert_holds_back(&files, &["charts/web"]);
}

#[test]
fn values_stay_that_a_chart_from_a_registry_reads_too() {
    for (other, is_fixed) in [("eu.yaml", false), ("queue.yaml", true)] {
        let Some((project, write)) = chart() else { return };
        write("eu.yaml", "lifecycle: {}\n");
        let own = "- {name: web, chart: ./charts/web, values: [eu.yaml]}";
        write("helmfile.yaml", &format!("releases:\n{own}\n- {{name: queue, chart: far/queue, values: [{other}]}}\n"));
        assert_eq!(diff(project.path(), RULE).contains("+++ b/eu.yaml"), is_fixed, "{other}");
    }
}

#[test]
fn a_null_for_a_dependency_is_given_by_a_file() {
    let Some((project, write)) = chart() else { return };
    write("charts/web/values.yaml", "budget: {minAvailable: 1}\n");
    let budget = format!("{BUDGET_OF_WEB}  {{{{- toYaml .Values.budget | nindent 2 }}}}\n");
    write("charts/web/templates/budget.yaml", &budget);
    let taken = "dependencies: [{name: web, version: 1.0.0, repository: 'file://../charts/web'}]\n";
    write("shop/Chart.yaml", &format!("apiVersion: v2\nname: shop\nversion: 1.0.0\n{taken}"));
    write("shop/values.yaml", "web: {budget: {maxUnavailable: 1}}\n");
    advises(&project, "pdb-rejected", "give it by `-f`");
}

#[test]
fn an_application_that_a_chart_prints_tells_how_its_folder_is_applied() {
    let scaler = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
                  spec: {maxReplicas: 8, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}\n";
    let application = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web}\nspec:\n  \
                       source:\n    repoURL: https://git.shop.net/shop\n    {{- toYaml .Values.source | nindent 4 }}\n  \
                       syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}\n  \
                       ignoreDifferences: [{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}]\n";
    for (path, is_built, findings) in [("web", true, 0), ("web", false, 0), ("mail", true, 1)] {
        let Some((project, write)) = begin_chart("root") else { return };
        write(".git/HEAD", "");
        write("root/values.yaml", &format!("source: {{path: {path}}}\n"));
        write("root/templates/web.yaml", application);
        write("web/web.yaml", &format!("{WEB}---\n{scaler}"));
        if is_built {
            write("web/kustomization.yaml", "resources: [web.yaml]\n");
        }
        let report = report(project.path(), &["--isolated", "--select", "replicas-fight-autoscaler"]);
        assert_eq!(report["diagnostics"].as_array().unwrap().len(), findings, "{path} {is_built}");
    }
}

#[test]
fn the_value_is_shown_that_sets_the_grace_period() {
    let Some((project, write)) = chart() else { return };
    let web = web_with("lifecycle: {preStop: {sleep: {seconds: 30}}}");
    let grace = "      terminationGracePeriodSeconds: {{ .Values.wait }}\n      containers:";
    write("charts/web/templates/web.yaml", &web.replace("      containers:", grace));
    write("charts/web/values.yaml", "wait: 45\n");
    write("charts/web/values-prod.yaml", "wait: 20\n");
    let said = print(project.path(), &["--output-format=full", "--select=prestop-exceeds-grace-period"]);
    let said = String::from_utf8_lossy(&said);
    assert!(said.contains("wait: 20") && said.contains("set by `wait`"), "{said}");
}

#[test]
fn releases_that_are_called_after_environments_have_their_own_numbers() {
    let Some((project, write)) = chart() else { return };
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata:\n  name: web-{{ .Values.stage }}\n\
                  spec:\n  minAvailable: {{ .Values.pods }}\n  selector: {matchLabels: {app: web}}\n---\n\
                  apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: {{ .Values.pods }}\n  \
                  selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    \
                  spec: {containers: [{name: web, image: 'example/web:1'}]}\n";
    write("charts/web/templates/web.yaml", budget);
    write("charts/web/values.yaml", "stage: staging\npods: 2\n");
    write("charts/web/values-prod.yaml", "stage: prod\npods: 3\n");
    let said = print(project.path(), &["--output-format=concise", "--select=pdb-blocks-eviction"]);
    let said = String::from_utf8_lossy(&said);
    assert!(said.contains("of 3 pods") && said.contains("of 2 pods"), "{said}");
}
