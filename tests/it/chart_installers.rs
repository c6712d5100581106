//! Charts that Terraform, Skaffold, Ansible and the like install with other values than their own, which are not rendered.

use tempfile::TempDir;

use crate::charts::{BUDGET_OF_WEB, WEB, begin_chart, served, severities};

/// A repository whose chart has a budget that keeps one pod, and as many pods as its values have at a key.
pub(crate) fn keeping_one(key: &str, values: &str) -> Option<(TempDir, impl Fn(&str, &str) + use<>)> {
    let (project, write) = begin_chart("charts/web")?;
    write(".git/HEAD", "");
    write("charts/web/values.yaml", values);
    write("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", &format!("replicas: {{{{ .Values.{key} }}}}")));
    write("charts/web/templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: 1\n"));
    Some((project, write))
}

/// How severe it is that the defaults of a chart block a drain, beside some files.
fn beside(files: &[(&str, &str)], severity: &str) {
    let Some((project, write)) = keeping_one("web.replicas", "web: {replicas: 1}\n") else { return };
    write("infra/three.yaml", "web: {replicas: 3}\n");
    write("infra/any.tftpl", "web:\n  replicas: ${pods}\n");
    for (path, text) in files {
        write(path, text);
    }
    assert_eq!(severities(&project, "pdb-blocks-eviction")[0], severity, "{files:?}");
}

fn release(lines: &str) -> String {
    format!("resource \"helm_release\" \"web\" {{\n  chart = \"${{path.module}}/../charts/web\"\n{lines}\n}}\n")
}

#[test]
fn terraform_gives_values_in_files_texts_objects_and_one_by_one() {
    for (lines, severity) in [
        ("", "error"),
        ("values = [file(\"${path.module}/three.yaml\")]", "info"),
        ("values = [\"${file(\"three.yaml\")}\"]", "info"),
        ("values = [templatefile(\"any.tftpl\", { pods = var.pods })]", "info"),
        ("values = [<<-EOT\n    web:\n      replicas: 2\n  EOT\n]", "info"),
        ("values = [yamlencode({ web = { \"replicas\" : local.pods } })]", "info"),
        ("values = [yamlencode({ web = { replicas = 1 } })]", "error"),
        ("values = var.values", "error"),
        ("values = [yamlencode({ web = { replicas = 3 } }), file(\"../charts/web/values.yaml\")]", "error"),
        ("set {\n  name = \"web.replicas\"\n  value = \"2\"\n}", "info"),
        ("set = [{ name = \"web.replicas\", value = var.pods }]", "info"),
        ("set = [{ name = \"web.replicas\", value = 1 }]\nvalues = [file(\"three.yaml\")]", "error"),
        ("repository = \"https://charts.example.com\"\nvalues = [file(\"three.yaml\")]", "error"),
        ("values = [file(\"three.yaml\")", "error"),
    ] {
        beside(&[("infra/main.tf", &release(lines))], severity);
    }
}

#[test]
fn each_release_of_terraform_counts_but_for_examples_and_modules_for_any_chart() {
    let three = release("values = [file(\"three.yaml\")]");
    beside(&[("infra/main.tf", &three), ("edge/main.tf", &release(""))], "error");
    beside(&[("infra/main.tf", &three), ("example/main.tf", &release(""))], "info");
    let any = "resource \"helm_release\" \"any\" {\n  chart = var.chart\n}\n";
    beside(&[("infra/main.tf", &three), ("modules/main.tf", any)], "info");
    beside(&[("infra/main.tf", &three), ("edge/main.tf", &release("").replace("/web", "/${each.key}"))], "error");
}

#[test]
fn skaffold_counts_by_its_profile_for_production_where_nothing_else_installs_the_chart() {
    let deploy =
        |more: &str| format!("deploy: {{helm: {{releases: [{{name: web, chartPath: ../charts/web, {more}}}]}}}}");
    let skaffold = |text: &str| format!("apiVersion: skaffold/v4beta11\nkind: Config\n{text}\n");
    let with_profile = |name: &str| {
        skaffold(&format!("{}\nprofiles:\n- name: {name}\n  {}", deploy(""), deploy("valuesFiles: [three.yaml]")))
    };
    let file = "infra/skaffold.yaml";
    beside(&[(file, &skaffold(&deploy("setValues: {web.replicas: 2}")))], "info");
    beside(&[(file, &with_profile("prod"))], "info");
    beside(&[(file, &with_profile("load"))], "error");
    beside(&[(file, &with_profile("prod")), ("up.sh", "helm upgrade web charts/web\n")], "error");
    beside(&[(file, &with_profile("load")), ("up.sh", "helm upgrade web charts/web -f infra/three.yaml\n")], "info");
}

#[test]
fn tasks_of_ansible_and_steps_of_pipelines_give_values() {
    let ansible = "- tasks:\n  - kubernetes.core.helm:\n      chart_ref: '{{ playbook_dir }}/../charts/web'\n      ";
    let azure = "steps:\n- task: HelmDeploy@1\n  inputs:\n    chartPath: $(Build.SourcesDirectory)/charts/web\n    ";
    let bake = "jobs:\n  ship:\n    steps:\n    - uses: azure/k8s-bake@v3\n      with:\n        helmChart: ./charts/web\n        ";
    for (file, step, lines, severity) in [
        ("ansible/site.yml", ansible, "values: {web: {replicas: '{{ pods }}'}}", "info"),
        ("ansible/site.yml", ansible, "values_files: ['{{ playbook_dir }}/../infra/three.yaml']", "info"),
        ("ansible/site.yml", ansible, "set_values: [{value: web.replicas=1}]", "error"),
        ("azure-pipelines.yml", azure, "command: upgrade\n    overrideValues: tag=$(Tag),web.replicas=2", "info"),
        ("azure-pipelines.yml", azure, "command: upgrade\n    arguments: --wait --set web.replicas=$(Pods)", "info"),
        ("azure-pipelines.yml", azure, "command: package\n    overrideValues: web.replicas=2", "error"),
        (".github/workflows/ship.yml", bake, "overrides: |\n          tag:4\n          web.replicas:2", "info"),
        (".github/workflows/ship.yml", bake, "overrideFiles: infra/three.yaml", "info"),
        (".github/workflows/ship.yml", bake, "overrides: tag:4", "error"),
    ] {
        beside(&[(file, &format!("{step}{lines}\n"))], severity);
    }
}

#[test]
fn values_that_are_not_rendered_may_decide_what_a_rule_is_about() {
    let helmfile = "releases: [{name: web, chart: ./web, values: [live.yaml.gotmpl]}]\n";
    let (steady, rolling) =
        ("tag: {{ .Values.tag }}\nstrategy:\n  type: 'Recreate'\n", "strategy:\n  type: RollingUpdate\n");
    for (installer, values, severity) in [
        (("helmfile.yaml", helmfile), steady, "error"),
        (("helmfile.yaml", helmfile), rolling, "info"),
        (("helmfile.yaml", helmfile), "cache:\n  strategy:\n    type: RollingUpdate\n", "error"),
        (("up.sh", "helm upgrade web ./web -f live.yaml.gotmpl\n"), steady, "error"),
        (("up.sh", "helm upgrade web ./web -f live.yaml.gotmpl\n"), rolling, "info"),
        (("up.sh", "helm upgrade web ./web --set strategy.type=Recreate\n"), "", "error"),
        (("up.sh", "helm upgrade web ./web --set strategy.type=RollingUpdate\n"), "", "info"),
    ] {
        let Some((project, write)) = begin_chart("web") else { return };
        write(".git/HEAD", "");
        write("web/values.yaml", "strategy:\n  type: Recreate\n");
        write("web/templates/web.yaml", &served("  replicas: 3\n  strategy: {{ toJson .Values.strategy }}\n"));
        write("live.yaml.gotmpl", values);
        write(installer.0, installer.1);
        assert_eq!(severities(&project, "recreate-downtime"), [severity], "{installer:?} {values}");
    }
}
