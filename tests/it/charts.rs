//! `fixtures/charts/`: findings are at the line of the template, and name the key of the values; with the values that the
//! project applies a chart with, too.
//!
//! Helm renders the charts, so this says so and passes where there is none; tests/integrations/charts brings one.

use std::path::Path;
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::{root, text};

const RULES: &str = "pdb-blocks-eviction,prestop-native-sleep-invalid,recreate-downtime,rollout-drops-all-pods";

pub(crate) fn has_helm() -> bool {
    Command::new("helm").arg("version").output().is_ok_and(|output| output.status.success())
}

/// What is printed about a folder, with a cache of its own.
pub(crate) fn print(folder: &Path, arguments: &[&str]) -> Vec<u8> {
    let cache = tempfile::tempdir().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_lameduck"));
    let command = command.args(arguments).current_dir(folder);
    command.env("XDG_CACHE_HOME", cache.path()).env("HOME", cache.path()).output().unwrap().stdout
}

/// The report about a folder.
pub(crate) fn report(folder: &Path, arguments: &[&str]) -> Value {
    let arguments = [&["--output-format", "json", "--fail-on", "never"], arguments].concat();
    serde_json::from_slice(&print(folder, &arguments)).unwrap()
}

/// Findings with their places, and what a chart has to do with them.
pub(crate) fn found(report: &Value) -> String {
    let place = |at: &Value| format!("{}:{}", at["file"].as_str().unwrap(), at["line"]);
    let mut found = String::new();
    for diagnostic in report["diagnostics"].as_array().unwrap() {
        found += &format!("{} {}\n", place(diagnostic), diagnostic["rule"].as_str().unwrap());
        for related in diagnostic["related"].as_array().unwrap() {
            let message = related["message"].as_str().unwrap();
            if message.starts_with("set by") || message == "included here" || message.ends_with("adds it") {
                found += &format!("  {message}, {}\n", place(related));
            }
        }
    }
    found
}

#[test]
fn findings_in_charts_name_the_template_and_the_key() {
    if !has_helm() {
        println!("left out: there is no `helm` on the PATH");
        return;
    }
    let report = report(&root().join("fixtures/charts/bakery"), &["--isolated", "--select", RULES]);
    assert_eq!(found(&report), text("fixtures/charts/bakery.txt"));
    assert_eq!(report["summary"]["notAnalysed"], Value::Array(Vec::new()), "all of it was rendered");
}

/// Copies a folder, so that it is a project of its own.
fn copy(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap().flatten() {
        let (path, copied) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() {
            copy(&path, &copied);
        } else {
            std::fs::copy(&path, &copied).unwrap();
        }
    }
}

#[test]
fn charts_are_rendered_as_the_project_applies_them() {
    if !has_helm() {
        println!("left out: there is no `helm` on the PATH");
        return;
    }
    let project = tempfile::tempdir().unwrap();
    copy(&root().join("fixtures/charts/market"), project.path());
    let report = report(project.path(), &["--select", &format!("{RULES},missing-pdb,missing-prestop-delay")]);
    assert_eq!(found(&report), text("fixtures/charts/market.txt"));
    assert_eq!(report["summary"]["incomplete"][0]["file"], "apps/web.yaml", "it names a file that is not there");
}

#[test]
fn repairs_change_values_where_a_key_decides_and_else_the_template() {
    if !has_helm() {
        println!("left out: there is no `helm` on the PATH");
        return;
    }
    let chart = tempfile::tempdir().unwrap();
    copy(&root().join("fixtures/charts/ferry"), chart.path());
    let differences = || {
        let printed = print(chart.path(), &["--isolated", "--diff", "--unsafe-fixes", "--extend-select=missing-pdb"]);
        String::from_utf8(printed).unwrap()
    };
    assert_eq!(differences(), text("fixtures/charts/ferry.diff"));
    print(chart.path(), &["--isolated", "--fix", "--unsafe-fixes", "--extend-select=missing-pdb"]);
    assert_eq!(differences(), "", "what is repaired stays so");
}

/// A Deployment of three pods behind a Service.
pub(crate) const WEB: &str = "apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: example/web:1, ports: [{containerPort: 80}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
";

/// A budget for them, of as many pods as the values say.
const BUDGET: &str = "---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {selector: {matchLabels: {app: web}}, maxUnavailable: {{ .Values.away }}}
";

/// A project with a chart in one of its folders that has no templates yet, and what writes a file of the project; `None`
/// where there is no Helm.
pub(crate) fn begin_chart(folder: &str) -> Option<(TempDir, impl Fn(&str, &str))> {
    if !has_helm() {
        println!("left out: there is no `helm` on the PATH");
        return None;
    }
    let project = tempfile::tempdir().unwrap();
    let top = project.path().to_owned();
    std::fs::create_dir_all(top.join(folder).join("templates")).unwrap();
    std::fs::write(top.join(folder).join("Chart.yaml"), "apiVersion: v2\nname: web\nversion: 1.0.0\n").unwrap();
    Some((project, move |path: &str, text: &str| {
        let file = top.join(path);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, text).unwrap();
    }))
}

#[test]
fn what_helm_ignores_is_no_template() {
    let Some((folder, write)) = begin_chart("") else { return };
    write(".helmignore", "templates/*.md\nold-*.yaml\n");
    write("templates/old-web.yaml", WEB);
    write("templates/README.md", "- **apiVersion:** v1\napiVersion: v1\nkind: Service\n");
    write(
        "templates/service.yaml",
        "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {ports: [{port: 80}]}\n",
    );
    let report = report(folder.path(), &[]);
    assert_eq!((found(&report), &report["summary"]["notAnalysed"]), (String::new(), &Value::Array(Vec::new())));
}

#[test]
fn a_helmignore_that_hides_the_whole_chart_is_named() {
    let Some((folder, write)) = begin_chart("") else { return };
    write(".helmignore", "*.md\n!README.md\n");
    write("templates/web.yaml", WEB);
    let lacks = report(folder.path(), &[])["summary"]["incomplete"].to_string();
    assert!(lacks.contains("a `.helmignore` that keeps"), "{lacks}");
}

#[test]
fn files_of_a_chart_count_the_same_from_the_cache() {
    let Some((folder, write)) = begin_chart("") else { return };
    write("templates/web.yaml", WEB);
    write("files/pod.yaml", "{{- if .Injected }}\napiVersion: v1\nkind: Pod\n{{- end }}\n");
    let cache = tempfile::tempdir().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_lameduck"));
    command.arg("--output-format=json").current_dir(&folder);
    command.env("XDG_CACHE_HOME", cache.path()).env("HOME", cache.path());
    let mut run = || String::from_utf8(command.output().unwrap().stdout).unwrap();
    let first = run();
    assert!(first.contains("files/pod.yaml"), "{first}");
    assert_eq!(run(), first);
}

#[test]
fn a_field_that_a_charts_installer_may_drop_is_a_warning() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &WEB.replace("  replicas: 3\n", "  replicas: 3\n  minReadySecond: {{ 5 }}\n"));
    let report = report(chart.path(), &["--isolated", "--select", "misspelled-field"]);
    assert_eq!(report["diagnostics"][0]["severity"], "warning");
}

#[test]
fn advice_fits_the_oldest_kubernetes_that_a_chart_is_for() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", WEB);
    for (range, action) in
        [("", "{sleep: "), ("kubeVersion: \">=1.25.0-0\"\n", "{exec: "), ("kubeVersion: ^1.30\n", "{sleep: ")]
    {
        write("Chart.yaml", &format!("apiVersion: v2\nname: web\nversion: 1.0.0\n{range}"));
        let report = report(chart.path(), &["--isolated", "--select", "missing-prestop-delay"]);
        let help = report["diagnostics"][0]["help"].as_str().unwrap();
        assert!(help.contains(&format!("preStop: {action}")), "{range}: {help}");
    }
}

#[test]
fn a_chart_that_asks_for_a_kind_is_told_what_the_cluster_has() {
    let Some((chart, write)) = begin_chart("") else { return };
    write(
        "templates/report.yaml",
        "apiVersion: {{ if .Capabilities.APIVersions.Has \"batch/v1/CronJob\" }}batch/v1{{ else }}batch/v1beta1{{ end }}
kind: CronJob
metadata: {name: report}
spec:
  schedule: '5 4 * * *'
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: report, image: example/report:1}]}}}}
",
    );
    for version in ["1.20", "1.36"] {
        assert_eq!(found(&report(chart.path(), &["--isolated", "--kubernetes-version", version])), "", "{version}");
    }
}

#[test]
fn null_takes_back_what_a_definition_of_a_chart_has_printed() {
    let Some((chart, write)) = begin_chart("") else { return };
    for (value, findings) in [("null", ""), ("other", "templates/config.yaml:8 duplicate-key\n")] {
        let text = "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\n  labels: {app: web}\n  annotations:\n    {{ \"a: one\" }}\n";
        write("templates/config.yaml", &format!("{text}    a: {value}\nspec: {{clusterIP: None}}\n"));
        assert_eq!(found(&report(chart.path(), &["--isolated", "--select", "duplicate-key"])), findings, "{value}");
    }
}

#[test]
fn a_charts_own_values_are_for_nobody_where_the_project_says_with_which_it_is_applied() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("charts/web/values.yaml", "replicas: 3\n");
    write("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.replicas }}"));
    let severities = || {
        let report = report(project.path(), &["--select", "missing-pdb,missing-prestop-delay"]);
        let found = report["diagnostics"].as_array().unwrap().iter();
        found.map(|one| format!("{} {}", one["severity"], one["rule"]).replace('"', "")).collect::<Vec<_>>()
    };
    assert_eq!(severities(), ["warning missing-pdb", "warning missing-prestop-delay"]);
    write(
        "web.yaml",
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\nspec:\n  chart:\n    \
         spec: {chart: charts/web, sourceRef: {kind: GitRepository, name: web}}\n  values: {replicas: 1}\n",
    );
    assert_eq!(severities(), ["info missing-pdb", "warning missing-prestop-delay"]);
}

#[test]
fn what_a_charts_user_has_to_give_is_not_refused() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("charts/web/values.yaml", "name: \"\"\n");
    let template = WEB.replace("{name: web}", "{name: \"{{ .Values.name }}-web\"}");
    let template = template.replace("image: example/web:1", "image: {{ .Values.image }}");
    write("charts/web/templates/web.yaml", &template);
    let refused = || {
        let report = report(project.path(), &["--select", "object-rejected"]);
        report["diagnostics"].as_array().unwrap().len()
    };
    assert_eq!(refused(), 0);
    let release = |values: &str| {
        let chart = "{spec: {chart: charts/web, sourceRef: {kind: GitRepository, name: web}}}";
        let head = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\n";
        write("web.yaml", &format!("{head}spec: {{chart: {chart}, values: {values}}}\n"));
    };
    release("{name: shop, image: example/web:1}");
    assert_eq!(refused(), 0);
    release("{image: example/web:1}");
    assert_eq!(refused(), 2);
    release("{}");
    assert_eq!(refused(), 3);
    write("charts/web/templates/web.yaml", &template.replace("-web", "_web"));
    std::fs::remove_file(project.path().join("web.yaml")).unwrap();
    assert_eq!(refused(), 2);
}

#[test]
fn a_budget_that_a_chart_leaves_to_its_users_is_their_choice() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("charts/web/values.yaml", "pdb:\n  enabled: false\n");
    write("charts/web/templates/web.yaml", WEB);
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\n\
                  spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}\n";
    write("charts/web/templates/pdb.yaml", &format!("{{{{ if .Values.pdb.enabled }}}}\n{budget}{{{{ end }}}}\n"));
    let found = || report(project.path(), &["--select", "missing-pdb"])["diagnostics"][0].clone();
    assert_eq!(found()["severity"], "info");
    assert_eq!(found()["help"], "the chart has one: `pdb.enabled` adds it");
    write("helmfile.yaml", "releases: [{name: web, chart: ./charts/web}]\n");
    assert_eq!(found()["severity"], "warning");
}

#[test]
fn labels_that_a_selector_includes_are_decided_there() {
    let Some((chart, write)) = begin_chart("") else { return };
    let all = "{{ define \"web.labels\" }}\napp: web\nhelm.sh/chart: web-{{ .Chart.Version }}\n\
               app.kubernetes.io/version: 1.2.0\n{{ end }}\n";
    let few = "{{ define \"web.selectorLabels\" }}\napp: web\n{{ end }}\n";
    let pods = "labels: {app: web, helm.sh/chart: web-1.0.0, app.kubernetes.io/version: 1.2.0}";
    write("templates/web.yaml", WEB.replace("labels: {app: web}", pods).split("---").next().unwrap());
    let service = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  ports: [{port: 80}]\n  selector:\n    \
                   {{- include \"web.labels\" . | nindent 4 }}\n";
    write("templates/service.yaml", service);
    for (helpers, help) in [
        (few, "include other labels here: `web.selectorLabels` is for selectors"),
        ("", "take `helm.sh/chart: web-1.0.0` and `app.kubernetes.io/version: 1.2.0` out of the selector"),
    ] {
        write("templates/_helpers.tpl", &format!("{all}{helpers}"));
        let report = report(chart.path(), &["--isolated", "--select", "service-selects-version"]);
        let found = report["diagnostics"].as_array().unwrap();
        assert_eq!(found.len(), 1);
        assert_eq!((&found[0]["file"], &found[0]["line"]), (&"templates/service.yaml".into(), &7.into()));
        assert_eq!(found[0]["help"], help);
    }
}

#[test]
fn a_name_that_is_refused_leads_to_its_value() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "secret: Web_Login\n");
    let secret = "image: example/web:1, envFrom: [{secretRef: {name: {{ .Values.secret }}}}]";
    write("templates/web.yaml", &WEB.replace("image: example/web:1", secret));
    let report = report(chart.path(), &["--isolated", "--select", "object-rejected"]);
    assert_eq!(found(&report), "templates/web.yaml:9 object-rejected\n  set by `secret`, values.yaml:1\n");
}

#[test]
fn what_is_left_to_the_users_of_a_chart_or_to_nobody_is_an_info() {
    let Some((chart, write)) = begin_chart("") else { return };
    write(
        "templates/web.yaml",
        "apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: {{ .Release.Name }}}}
    spec:
      securityContext: {runAsUser: {{ .Values.user | quote }}}
      containers: [{name: web, image: example/web:1}]
",
    );
    let severities = || {
        let report = report(chart.path(), &["--isolated", "--select", "wrong-type,object-rejected"]);
        let all = report["diagnostics"].as_array().unwrap().iter();
        all.map(|it| format!("{} {}", it["severity"].as_str().unwrap(), it["rule"].as_str().unwrap()))
            .collect::<Vec<_>>()
    };
    // The selector fits the pods, as a release is called after its chart.
    write("values.yaml", "user: ''\n");
    assert_eq!(severities(), ["info wrong-type"]);
    write("values.yaml", "user: root\n");
    assert_eq!(severities(), ["error wrong-type"]);
    write("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\ndeprecated: true\n");
    assert_eq!(severities(), ["info wrong-type"]);
}

#[test]
fn a_chart_that_lies_packed_beside_its_folder_is_one() {
    let Some((project, write)) = begin_chart("charts/api") else { return };
    write("Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: web, version: 1.0.0}]\n");
    write("charts/api/templates/web.yaml", WEB);
    let packed =
        Command::new("helm").args(["package", "charts/api", "-d", "charts"]).current_dir(project.path()).output();
    assert!(packed.unwrap().status.success());
    let report = report(project.path(), &["--isolated", "--select", "missing-prestop-delay"]);
    assert_eq!(found(&report), "charts/api/templates/web.yaml:9 missing-prestop-delay\n");
    // Helm by itself takes either.
    write(
        "charts/api/templates/web.yaml",
        &WEB.replace("ports: [{c", "lifecycle: {preStop: {sleep: {seconds: 9}}}, ports: [{c"),
    );
    assert!((0..12).all(|_| severities(&project, "missing-prestop-delay").is_empty()));
}

#[test]
fn own_objects_are_judged_without_charts_that_are_not_downloaded() {
    let Some((project, write)) = begin_chart("") else { return };
    let database = "{name: postgresql, alias: db, version: 16.x, repository: 'oci://registry.invalid/charts'}";
    write("Chart.yaml", &format!("apiVersion: v2\nname: web\nversion: 1.0.0\ndependencies: [{database}]\n"));
    write("values.yaml", "db: {enabled: true, writers: 3}\n");
    for (template, expected) in [
        (WEB.to_owned(), "templates/web.yaml:9 missing-prestop-delay\n"),
        (WEB.replace("replicas: 3", "replicas: {{ .Values.db.readers }}"), ""),
        (
            WEB.replace("replicas: 3", "replicas: {{ .Values.db.writers }}"),
            "templates/web.yaml:9 missing-prestop-delay\n",
        ),
        (WEB.replace("{name: web}", "{name: {{ include \"postgresql.name\" . }} }"), ""),
    ] {
        write("templates/web.yaml", &template);
        let report = report(project.path(), &["--isolated", "--select", "missing-prestop-delay,missing-pdb"]);
        assert_eq!(found(&report), expected);
        assert!(report["summary"]["incomplete"].to_string().contains("(postgresql): run `helm dependency build .`"));
        assert_eq!(print(project.path(), &["--isolated", "--diff"]), b"");
    }
}

#[test]
fn helm_fetches_nothing_that_a_schema_refers_to() {
    let server = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    server.set_nonblocking(true).unwrap();
    let schema = format!(r#"{{"$ref": "http://{}/schema.json"}}"#, server.local_addr().unwrap());
    for (chart, is_packed) in [("", false), ("charts/db/", false), ("charts/db/", true)] {
        let Some((project, write)) = begin_chart("") else { return };
        write("templates/web.yaml", &WEB.replace("web:1", "web:{{ .Chart.Version }}"));
        write("charts/db/Chart.yaml", "apiVersion: v2\nname: db\nversion: 1.0.0\n");
        write(&format!("{chart}values.schema.json"), &schema);
        if is_packed {
            let charts = project.path().join("charts");
            assert!(
                Command::new("helm").args(["package", "db"]).current_dir(&charts).output().unwrap().status.success()
            );
            std::fs::remove_dir_all(charts.join("db")).unwrap();
        }
        let report = report(project.path(), &["--isolated", "--select", "missing-prestop-delay"]);
        assert!(server.accept().is_err(), "{chart}");
        assert_eq!(found(&report), "templates/web.yaml:9 missing-prestop-delay\n", "{chart}");
    }
}

#[test]
fn a_secret_that_wants_a_value_hides_no_other_object() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &WEB.replace("web:1", "web:{{ .Chart.Version }}"));
    write(
        "templates/key.yaml",
        "apiVersion: v1\nkind: Secret\nstringData:\n  key: {{ required \"set key\" .Values.key }}\n",
    );
    let report = report(project.path(), &["--isolated", "--select", "missing-prestop-delay"]);
    assert_eq!(found(&report), "templates/web.yaml:9 missing-prestop-delay\n");
    assert!(report["summary"]["incomplete"].to_string().contains("set key"));
}

#[test]
fn an_image_that_a_pipeline_sets_hides_nothing() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &WEB.replace("web:1", "{{ $.Values.image.repository }}:{{.Values.image.tag}}"));
    let report = report(project.path(), &["--isolated", "--select", "missing-prestop-delay"]);
    assert_eq!(found(&report), "templates/web.yaml:9 missing-prestop-delay\n");
    assert!(report["summary"]["incomplete"].to_string().contains("image.repository"));
}

#[test]
fn a_monitor_without_its_switch_hides_no_other_object() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &WEB.replace("web:1", "web:{{ .Chart.Version }}"));
    for (kind, expected) in [("ServiceMonitor", "templates/web.yaml:9 missing-prestop-delay\n"), ("ConfigMap", "")] {
        write("templates/more.yaml", &"{{ if .Values.more.enabled }}\nkind: KIND\n{{ end }}\n".replace("KIND", kind));
        let report = report(project.path(), &["--isolated", "--select", "missing-prestop-delay"]);
        assert_eq!(found(&report), expected);
        assert!(report["summary"]["incomplete"].to_string().contains("more.enabled"));
    }
}

#[test]
fn a_required_tag_hides_no_object() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &WEB.replace("web:1", "web:{{ required \"set the tag\" .Values.tag }}"));
    let report = report(project.path(), &["--isolated", "--select", "missing-prestop-delay"]);
    assert_eq!(found(&report), "templates/web.yaml:9 missing-prestop-delay\n");
    assert!(report["summary"]["incomplete"].to_string().contains("set the tag"));
    assert_eq!(diff(project.path(), "missing-prestop-delay"), "");
}

#[test]
fn a_chart_in_another_one_counts_as_that_one_has_it() {
    let Some((project, write)) = begin_chart("web") else { return };
    write("web/templates/web.yaml", &web_with(HOOK));
    write("web/values.yaml", "lifecycle: {}\n");
    assert_eq!(severities(&project, "missing-prestop-delay"), ["warning"]);
    std::fs::create_dir(project.path().join("all")).unwrap();
    let web = "{name: web, version: 1.0.0, repository: 'file://../web'}";
    write("all/Chart.yaml", &format!("apiVersion: v2\nname: all\nversion: 1.0.0\ndependencies: [{web}]\n"));
    write("all/values.yaml", "web: {lifecycle: {preStop: {sleep: {seconds: 10}}}}\n");
    assert_eq!(severities(&project, "missing-prestop-delay"), ["info"]);
}

#[test]
fn values_for_production_may_lie_beside_an_only_chart() {
    let Some((project, write)) = begin_chart("shop/charts/web") else { return };
    write("shop/charts/web/templates/web.yaml", &served("  replicas: 3\n  strategy: {type: {{ .Values.type }} }\n"));
    write("shop/charts/web/values.yaml", "type: RollingUpdate\n");
    std::fs::create_dir_all(project.path().join(".git")).unwrap();
    write("shop/values.production.yaml", "type: Recreate\n");
    assert_eq!(severities(&project, "recreate-downtime"), ["error"]);
    write("shop/values.production.yaml", "type: Recreate\nshards: 3\n");
    assert_eq!(severities(&project, "recreate-downtime"), [""; 0], "they are those of another chart");
    write("shop/values.production.yaml", "type: Recreate\n");
    write("shop/charts/api/Chart.yaml", "apiVersion: v2\nname: api\nversion: 1.0.0\n");
    assert_eq!(severities(&project, "recreate-downtime"), [""; 0], "nobody knows which chart is meant");
}

#[test]
fn values_for_production_count_by_their_name() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &served("  replicas: 3\n  strategy: {type: {{ required \"type\" .Values.type }} }\n"));
    let with = |own: &str, production: &str| {
        write("values.yaml", &format!("type: {own}\n"));
        write("values-prod.yaml", &format!("type: {production}\n"));
        severities(&project, "recreate-downtime")
    };
    assert_eq!(with("RollingUpdate", "Recreate"), ["error"]);
    assert_eq!(with("Recreate", "Recreate"), ["error"]);
    assert_eq!(with("Recreate", "RollingUpdate"), ["error"], "others may be installed, too");
    let source = "{repoURL: 'https://git.shop.net/web', path: ., helm: {valueFiles: [values-prod.yaml]}}";
    let order = format!(
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: web}}\nspec: {{source: {source}}}\n"
    );
    for (other, found) in [("values-dev.yaml", &["error"][..]), ("values-eu.yaml", &[])] {
        write(other, "type: RollingUpdate\n");
        write("order.yaml", &order.replace("values-prod.yaml", other));
        assert_eq!(with("RollingUpdate", "Recreate"), found, "beside an order with {other}");
    }
    write("order.yaml", &order);
    assert_eq!(with("Recreate", "RollingUpdate"), ["info"], "nobody installs its own values");
    write("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\nhome: https://shop.net\n");
    assert_eq!(with("Recreate", "RollingUpdate"), ["error"], "but strangers");
    write("order.yaml", "");
    assert_eq!(with("Recreate", "null"), ["error"], "Helm refuses these");
    assert_eq!(report(project.path(), &["--isolated"])["summary"]["incomplete"], Value::Array(Vec::new()));
    write("values.yaml", "type: RollingUpdate\n");
    write("values-prod.yaml", "# An example to copy.\ntype: Recreate\n");
    assert_eq!(severities(&project, "recreate-downtime"), [""; 0]);
    write("values-common.yaml", "type: RollingUpdate\n");
    assert_eq!(with("RollingUpdate", "Recreate"), ["error"], "on top of the common ones");
    write("values-base.yaml", "type: RollingUpdate\n");
    assert_eq!(with("RollingUpdate", "Recreate"), [""; 0], "nobody knows the order of the layers");
}

#[test]
fn lines_are_right_in_a_long_template_of_which_a_part_is_plain() {
    let Some((project, write)) = begin_chart("") else { return };
    let settings = format!("apiVersion: v1\nkind: Secret\nmetadata: {{name: web}}\n{}", "# a remark\n".repeat(4000));
    let plain = "apiVersion: v1\nkind: Service\nmetadata: {name: other}\nspec: {ports: [{port: 80}]}\n";
    let web = served("  {{- if true }}\n  replicas: 3\n  {{- end }}\n  strategy: {type: Recreate}\n");
    let text = [plain, &settings, &web.replace("kind: Service", "{{ print \"kind\" }}: Service")].join("---\n");
    write("templates/all.yaml", &text);
    let report = report(project.path(), &["--isolated", "--select", "recreate-downtime"]);
    assert_eq!(report["diagnostics"][0]["line"], text.lines().position(|it| it.contains("Recreate")).unwrap() + 1);
}

#[test]
fn a_mistake_in_a_template_is_told_once_and_by_what_it_costs() {
    let Some((project, write)) = begin_chart("") else { return };
    for (lines, rule, severity) in [
        ("env:\n      - {name: A}\n    env:\n      - {name: B}", "duplicate-key", "error"),
        ("env: [{name: A}]\n    env: [{name: B}]", "duplicate-key", "error"),
        ("args:\n      - --listen=:{{ .Values.port }}", "wrong-type", "info"),
        ("args:\n      - --prefix=session:", "wrong-type", "error"),
        ("livenessProbe: {path: /, port: 80}", "misspelled-field", "error"),
    ] {
        let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:\n  containers:\n  - name: web";
        write("templates/web.yaml", &format!("{pod}\n    image: web:1\n    {lines}\n"));
        assert_eq!(severities(&project, rule), [severity], "{rule}");
    }
}

#[test]
fn lost_labels_matter_where_something_may_select_by_them() {
    let Some((project, write)) = begin_chart("") else { return };
    for (kind, severity) in [("networking.k8s.io/v1\nkind: Ingress", "info"), ("v1\nkind: Service", "error")] {
        let labels = "  labels:\n    app: web\n  labels:\n    team: shop\n";
        write("templates/web.yaml", &format!("apiVersion: {kind}\nmetadata:\n  name: {{{{ .Chart.Name }}}}\n{labels}"));
        assert_eq!(severities(&project, "duplicate-key"), [severity]);
    }
}

#[test]
fn a_definition_is_blamed_once_for_its_keys_and_never_for_a_container() {
    let Some((project, write)) = begin_chart("") else { return };
    let labels = "{{- define \"labels\" -}}\nteam: a\nteam: b\n{{- end -}}\n";
    write("templates/_all.tpl", &format!("{labels}{{{{- define \"name\" -}}}}\nweb\n{{{{- end -}}}}\n"));
    let metadata = "metadata:\n  name: web\n  labels:\n    {{- include \"labels\" . | nindent 4 }}\nspec:\n";
    let container = "  containers:\n  - name: {{ include \"name\" . }}\n    image: web:1\n";
    write("templates/pod.yaml", &format!("apiVersion: v1\nkind: Pod\n{metadata}{container}"));
    let spec = "  selector: {team: b}\n  ports: [{port: 80}]\n";
    write("templates/service.yaml", &format!("apiVersion: v1\nkind: Service\n{metadata}{spec}"));
    let report = report(project.path(), &["--isolated", "--select", "duplicate-key,missing-prestop-delay"]);
    assert_eq!(found(&report), "templates/_all.tpl:3 duplicate-key\ntemplates/pod.yaml:9 missing-prestop-delay\n");
}

#[test]
fn templates_may_lie_in_another_folder_of_that_name() {
    let Some((project, write)) = begin_chart("") else { return };
    std::fs::create_dir_all(project.path().join("templates/web/templates")).unwrap();
    write("templates/web/templates/all.yaml", WEB);
    let report = report(project.path(), &["--isolated", "--select", "missing-prestop-delay"]);
    assert_eq!(found(&report), "templates/web/templates/all.yaml:9 missing-prestop-delay\n");
}

#[test]
fn no_port_is_advised_for_all_that_a_loop_prints() {
    let Some((project, write)) = begin_chart("") else { return };
    let each = WEB.replace("web}", "\"web{{ . }}\"}").replace("80}", "{{ . }} }");
    for (ports, warns) in [("8001", false), ("8001 8002", true)] {
        write("templates/web.yaml", &format!("{{{{- range list {ports} }}}}\n---\n{each}\n{{{{- end }}}}\n"));
        let report = report(project.path(), &["--isolated", "--select", "missing-readiness-probe"]);
        assert_eq!(report["diagnostics"][0]["help"].as_str().unwrap().contains("from the values of each"), warns);
    }
}

#[test]
fn both_places_of_a_repeated_key_are_in_the_template() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &served("  paused: false\n  replicas: {{ 3 }}\n  replicas: 2\n"));
    let report = report(project.path(), &["--isolated", "--select", "duplicate-key"]);
    let found = &report["diagnostics"][0];
    assert_eq!([&found["related"][0]["line"], &found["line"]], [11, 12]);
}

#[test]
fn a_comment_in_the_values_forbids_a_second_pod() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &served("  replicas: {{ .Values.pods }}\n"));
    for (values, is_fixed) in [("pods: 1\n", true), ("# Do not scale: it sends the invoices.\npods: 1\n", false)] {
        write("values.yaml", values);
        let diff = print(project.path(), &["--isolated", "--diff", "--unsafe-fixes", "--select", "single-replica"]);
        assert_eq!(!diff.is_empty(), is_fixed, "{values}");
    }
}

#[test]
fn a_report_promises_no_fix_that_would_be_left_out() {
    let Some((project, write)) = begin_chart("web") else { return };
    write("lameduck.yaml", "");
    write("web/templates/web.yaml", WEB);
    let has_fix =
        || report(project.path(), &["--select", "missing-prestop-delay"])["diagnostics"][0]["fix"].is_object();
    assert!(has_fix());
    write("deploy.sh", "helm upgrade web ./web --set terminationGracePeriodSeconds=5\n");
    assert!(!has_fix());
}

/// A Deployment with a Service, as a chart's template, with some fields of its `spec`.
pub(crate) fn served(spec: &str) -> String {
    format!(
        "apiVersion: v1\nkind: Service\nmetadata: {{name: web}}\nspec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}\n---\n\
         apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web}}\nspec:\n{spec}  selector: {{matchLabels: {{app: web}}}}\n  \
         template:\n    metadata: {{labels: {{app: web}}}}\n    spec: {{containers: [{{name: web, image: 'example/web:1'}}]}}\n"
    )
}

/// The severities of what a rule finds in a project.
pub(crate) fn severities(project: &TempDir, rule: &str) -> Vec<String> {
    let report = report(project.path(), &["--isolated", "--select", rule]);
    let all = report["diagnostics"].as_array().unwrap().iter();
    all.map(|diagnostic| diagnostic["severity"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn a_chart_that_asks_the_cluster_keeps_the_autoscalers_number() {
    let Some((project, write)) = begin_chart("web") else { return };
    write(
        "web/templates/scaler.yaml",
        "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
         spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 2, maxReplicas: 9}\n",
    );
    let asked =
        r#"{{ lookup "autoscaling/v2" "HorizontalPodAutoscaler" "" "web" | dig "status" "currentReplicas" 2 }}"#;
    for (replicas, found) in [("2", 1), (asked, 0)] {
        write("web/templates/web.yaml", &served(&format!("  replicas: {replicas}\n")));
        assert_eq!(severities(&project, "replicas-fight-autoscaler").len(), found, "{replicas}");
    }
}

#[test]
fn a_chart_is_told_that_the_project_is_for_openshift() {
    let Some((project, write)) = begin_chart("web") else { return };
    let paused = "  paused: {{ .Capabilities.APIVersions.Has \"security.openshift.io/v1\" }}\n";
    write("web/templates/web.yaml", &served(paused));
    assert_eq!(severities(&project, "rollout-paused").len(), 0);
    write("route.yaml", "apiVersion: route.openshift.io/v1\nkind: Route\nmetadata: {name: shop}\n");
    assert_eq!(severities(&project, "rollout-paused").len(), 1);
}

#[test]
fn values_that_a_chart_is_tested_with_are_no_wish_for_more_pods() {
    let Some((project, write)) = begin_chart("web") else { return };
    write("web/templates/web.yaml", &served("  replicas: {{ .Values.pods }}\n"));
    write("web/values.yaml", "pods: 1\n");
    std::fs::create_dir(project.path().join("web/ci")).unwrap();
    write("web/ci/several-values.yaml", "pods: 2\n");
    assert_eq!(severities(&project, "single-replica"), ["info"]);
}

#[test]
fn the_full_report_says_where_helm_refuses_a_chart() {
    let Some((project, write)) = begin_chart("web") else { return };
    write("web/templates/web.yaml", &served("  replicas: {{ .Values.scale.pods }}\n"));
    let said = String::from_utf8(print(project.path(), &["--isolated", "--output-format", "full"])).unwrap();
    assert!(said.contains("web/templates/web.yaml:10: the chart lacks something: a value for `scale.pods`"), "{said}");
}

/// Makes a packed dependency of the chart in `source`.
pub(crate) fn pack_source(project: &TempDir, write: &impl Fn(&str, &str)) {
    let packed = Command::new("helm").args(["package", "source", "-d", "charts"]).current_dir(project.path()).output();
    assert!(packed.unwrap().status.success());
    std::fs::remove_dir_all(project.path().join("source")).unwrap();
    write("Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: web, version: 1.0.0}]\n");
}

#[test]
fn a_hook_that_nobody_can_add_to_a_packed_chart_is_an_info() {
    let Some((project, write)) = begin_chart("source") else { return };
    write("source/templates/web.yaml", &served("  replicas: 3\n"));
    assert_eq!(severities(&project, "missing-prestop-delay"), ["warning"]);
    pack_source(&project, &write);
    assert_eq!(severities(&project, "missing-prestop-delay"), ["info"]);
}

#[test]
fn no_key_is_named_that_renames_all_objects_of_a_packed_chart() {
    for (key, is_named) in [("claim", true), ("nameOverride", false)] {
        let Some((project, write)) = begin_chart("source") else { return };
        let name = format!("{{{{ .Values.{key} }}}}");
        let volume = format!(
            "      volumes:\n      - name: data\n        persistentVolumeClaim:\n          claimName: {name}\n      containers:"
        );
        write(
            "source/templates/web.yaml",
            &web_with("volumeMounts: [{name: data, mountPath: /data}]").replace("      containers:", &volume),
        );
        write(
            "source/templates/claim.yaml",
            &format!(
                "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata:\n  name: {name}\nspec: {{accessModes: [ReadWriteOnce]}}\n"
            ),
        );
        write("source/values.yaml", &format!("{key}: files\n"));
        pack_source(&project, &write);
        let found =
            report(project.path(), &["--isolated", "--select=rwo-volume-blocks-surge"])["diagnostics"][0].to_string();
        assert!(found.contains("share claim") && found.contains("in the values changes") == is_named, "{found}");
    }
}

#[test]
fn what_is_in_a_packed_chart_is_named_by_its_field() {
    let Some((project, write)) = begin_chart("source") else { return };
    write("source/templates/web.yaml", &served("  replicas: 1\n"));
    pack_source(&project, &write);
    let found = &report(project.path(), &["--isolated", "--select=single-replica"])["diagnostics"][0];
    assert!(
        found["help"].as_str().unwrap().contains("the template of `spec.replicas` is in a packed chart"),
        "{found}"
    );
    assert!(!found["related"].to_string().contains("clients reach it here"), "{found}");
}

#[test]
fn a_name_from_a_packed_library_stands_where_it_is_included() {
    let Some((project, write)) = begin_chart("source") else { return };
    write("source/templates/_name.tpl", "{{ define \"name\" }}{{ .Chart.Name }}{{ end }}");
    pack_source(&project, &write);
    write(
        "templates/pod.yaml",
        "apiVersion: v1\nkind: Pod\nspec: {containers: [{name: web, image: web}]}\nmetadata:\n  name: {{ include \"name\" . }}\n",
    );
    let found = &report(project.path(), &["--isolated", "--select=bare-pod"])["diagnostics"][0];
    assert_eq!((found["file"].as_str(), found["line"].as_u64()), (Some("templates/pod.yaml"), Some(5)));
}

#[test]
fn a_document_behind_two_separators_has_its_template() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &format!("{}---\n---\n{}", WEB.replace("web", "first"), WEB));
    let report = report(project.path(), &["--isolated", "--select=missing-prestop-delay"]);
    let files: Vec<_> = report["diagnostics"].as_array().unwrap().iter().map(|it| it["file"].as_str()).collect();
    assert_eq!(files, [Some("templates/web.yaml"); 2]);
}

#[test]
fn the_makers_of_a_packed_chart_may_want_requests_for_unready_pods() {
    let Some((project, write)) = begin_chart("source") else { return };
    let service =
        "spec:\n  publishNotReadyAddresses: {{ .Values.early }}\n  selector: {app: web}\n  ports: [{port: 80}]";
    write("source/values.yaml", "early: true\n");
    write("source/templates/web.yaml", &WEB.replace("spec: {selector: {app: web}, ports: [{port: 80}]}", service));
    pack_source(&project, &write);
    assert_eq!(severities(&project, "publish-not-ready-addresses"), ["info"]);
    write("values.yaml", "web:\n  early: true\n");
    assert_eq!(severities(&project, "publish-not-ready-addresses"), ["warning"]);
}

#[test]
fn values_for_a_packed_chart_say_that_its_budget_is_meant_to_block() {
    let Some((project, write)) = begin_chart("source") else { return };
    write("source/values.yaml", "budget: {most: 1}\n");
    write(
        "source/templates/budget.yaml",
        "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\nspec:\n  \
         maxUnavailable: {{ .Values.budget.most }}\n  selector: {matchLabels: {app: web}}\n",
    );
    pack_source(&project, &write);
    for (comment, severity) in [("This blocks drains on purpose.", "info"), ("Keeps the shop open.", "error")] {
        write("values.yaml", &format!("web:\n  # {comment}\n  budget:\n    most: 0\n"));
        let report = report(project.path(), &["--isolated", "--select", "pdb-blocks-eviction"]);
        assert_eq!(report["diagnostics"][0]["severity"], severity, "{report}");
    }
}

#[test]
fn a_chart_is_installed_into_any_namespace() {
    let Some((chart, write)) = begin_chart("") else { return };
    let deployment = "metadata: {name: web, namespace: '{{ .Release.Namespace }}'}\nspec:\n  replicas";
    let text = WEB.replace("metadata: {name: web}\nspec:\n  replicas", deployment);
    write(
        "templates/web.yaml",
        &text.replace("kind: Service\nmetadata: {name: web}", "kind: Service\nmetadata: {name: web, namespace: shop}"),
    );
    assert_eq!(found(&report(chart.path(), &["--isolated", "--select", "service-selects-nothing"])), "");
}

#[test]
fn what_a_chart_only_prints_in_its_tests_is_an_info() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &format!("{WEB}{BUDGET}"));
    std::fs::create_dir(chart.path().join("ci")).unwrap();
    write("ct.yaml", "charts: [.]\n");
    for (own, tested, severity) in [(1, 0, "info"), (0, 1, "error")] {
        write("values.yaml", &format!("away: {own}\n"));
        write("ci/other-values.yaml", &format!("away: {tested}\n"));
        let report = report(chart.path(), &["--isolated", "--select", "pdb-blocks-eviction"]);
        assert_eq!(report["diagnostics"][0]["severity"], severity, "{report}");
    }
    write("values.yaml", "away: 1\n");
    write("ci/prod-values.yaml", "away: 0\n");
    for severity in ["info", "error"] {
        let report = report(chart.path(), &["--isolated", "--select", "pdb-blocks-eviction"]);
        assert_eq!(report["diagnostics"][0]["severity"], severity, "{report}");
        // Without it a pipeline may install the chart with these values.
        std::fs::remove_file(chart.path().join("ct.yaml")).ok();
    }
    std::fs::rename(chart.path().join("ci/prod-values.yaml"), chart.path().join("ci/test-values.yaml")).unwrap();
    assert_eq!(severities(&chart, "pdb-blocks-eviction"), ["info"]);
    std::fs::remove_file(chart.path().join("ci/test-values.yaml")).unwrap();
    write("ci/other-values.yaml", "away: 0\n");
    assert_eq!(severities(&chart, "pdb-blocks-eviction"), ["error"]);
    write("ci/default-values.yaml", "");
    assert_eq!(severities(&chart, "pdb-blocks-eviction"), ["info"]);
}

#[test]
fn a_helmfile_says_with_which_values_a_chart_is_applied() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("charts/web/templates/web.yaml", &format!("{WEB}{BUDGET}"));
    write("charts/web/values.yaml", "away: 0\n");
    let begins = |words: &str| {
        let report = report(project.path(), &["--isolated", "--select", "pdb-blocks-eviction"]);
        report["diagnostics"][0]["message"].as_str().unwrap().starts_with(words)
    };
    assert!(begins("PodDisruptionBudget `web` allows no eviction"));
    write(
        "helmfile.yaml.gotmpl",
        "releases:\n- name: web\n  chart: charts/web\n  installed: {{ ne .Environment.Name \"eu\" }}\n  values: [{away: 1}]\n",
    );
    assert!(begins("in charts/web: "), "and not as the release has it");
}

#[test]
fn a_chart_that_asks_for_a_version_of_another_kind_gets_the_one_that_is_served() {
    let Some((chart, write)) = begin_chart("") else { return };
    write(
        "templates/api.yaml",
        "apiVersion: apiregistration.k8s.io/v1{{ if not (.Capabilities.APIVersions.Has \"apiregistration.k8s.io/v1\") }}beta1{{ end }}\n\
         kind: APIService\nmetadata: {name: v1.rates.example}\n",
    );
    assert_eq!(found(&report(chart.path(), &["--isolated"])), "");
}

#[test]
fn help_in_a_chart_speaks_of_its_templates_and_values() {
    let Some((chart, write)) = begin_chart("") else { return };
    let variable = "image: example/web:1, env: [{name: OPEN, value: {{ .Values.open }}}]";
    let literal = BUDGET.replace("maxUnavailable: {{ .Values.away }}", "minAvailable: 3");
    write("values.yaml", "open: \"false\"\nguard: false\nproxy:\n  guard: false\n");
    let help = |rule| report(chart.path(), &["--isolated", "--select", rule])["diagnostics"][0]["help"].clone();
    write("templates/web.yaml", &WEB.replace("image: example/web:1", variable));
    assert_eq!(help("wrong-type"), "put `| quote` behind what prints it");
    write("templates/web.yaml", &format!("{WEB}{literal}"));
    assert_eq!(help("pdb-blocks-eviction"), "write `maxUnavailable: 1` in place of `minAvailable`: that never blocks");
    write("templates/web.yaml", WEB);
    write("templates/proxy-budget.yaml", &format!("{{{{ if .Values.proxy.guard }}}}\n{literal}{{{{ end }}}}\n"));
    write("templates/web-budget.yaml", &format!("{{{{ if .Values.guard }}}}\n{literal}{{{{ end }}}}\n"));
    assert_eq!(help("missing-pdb"), "the chart has one: `guard` adds it");
    write("templates/web.yaml", &WEB.replace("image: example/web:1", variable));
    for (value, changes) in [("8080", false), ("1.10", true), ("123456789012", true), ("yes", true)] {
        write("values.yaml", &format!("open: {value}\nproxy: {{}}\n"));
        assert_eq!(help("wrong-type").as_str().unwrap().starts_with("quote it in the values"), changes, "{value}");
    }
}

#[test]
fn no_fix_writes_the_name_of_a_release_that_nobody_chose() {
    let Some((chart, write)) = begin_chart("") else { return };
    let spread = "spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, \
                  labelSelector: {matchLabels: {release: shop}}}], containers:";
    let text = WEB.replace("{labels: {app: web}}", "{labels: {app: web, release: {{ .Release.Name }}}}");
    write("templates/web.yaml", &text.replace("spec: {containers:", spread));
    let arguments = ["--isolated", "--select", "spread-selector-mismatch"];
    assert_eq!(report(chart.path(), &arguments)["diagnostics"][0]["rule"], "spread-selector-mismatch");
    assert_eq!(print(chart.path(), &[&arguments[..], &["--diff", "--unsafe-fixes"]].concat()), b"");
}

/// What `--diff --unsafe-fixes` prints for a rule.
pub(crate) fn diff(folder: &Path, rule: &str) -> String {
    String::from_utf8(print(folder, &["--isolated", "--select", rule, "--diff", "--unsafe-fixes"])).unwrap()
}

/// An order to Flux to install the chart in `charts/web`.
pub(crate) fn release(more: &str) -> String {
    format!(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: api\nspec:\n  \
         chart: {{spec: {{chart: charts/web, sourceRef: {{kind: GitRepository, name: shop}}}}}}\n{more}"
    )
}

#[test]
fn no_fix_writes_a_key_twice_into_a_template_of_several_objects() {
    let Some((project, write)) = begin_chart("shop") else { return };
    write("shop/values.yaml", "apps: [{name: till, secret: keys}, {name: desk}]\n");
    write(
        "shop/templates/all.yaml",
        "{{- range .Values.apps }}\n---\napiVersion: v1\nkind: Service\nmetadata:\n  name: {{ .name }}\nspec:\n  selector:\n    \
         app: {{ .name }}\n  ports: [{port: 80}]\n---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {{ .name }}\n\
         spec:\n  replicas: 2\n  selector:\n    matchLabels:\n      app: {{ .name }}\n  template:\n    metadata:\n      labels:\n        \
         app: {{ .name }}\n    spec:\n      containers:\n      - name: {{ .name }}\n        image: shop.net/web:1\n        ports:\n        \
         - containerPort: 80\n        {{- if .secret }}\n        envFrom:\n        - secretRef:\n            name: {{ .secret }}\n        \
         {{- end }}\n        stdin: false\n{{- end }}\n",
    );
    let diff = diff(project.path(), "missing-prestop-delay");
    assert_eq!(diff.matches("+        lifecycle:").count(), 1, "{diff}");
}

/// The lines of a container that print the hooks of the values.
const HOOK: &str = "{{- with .Values.lifecycle }}\nlifecycle: {{- toYaml . | nindent 10 }}\n{{- end }}";

/// `WEB` with more lines in its container.
pub(crate) fn web_with(lines: &str) -> String {
    let plain = "spec: {containers: [{name: web, image: example/web:1, ports: [{containerPort: 80}]}]}";
    let container =
        format!("\nimage: example/web:1\nports: [{{containerPort: 80}}]\n{lines}").replace('\n', "\n        ");
    WEB.replace(plain, &format!("spec:\n      containers:\n      - name: web{container}"))
}

#[test]
fn no_fix_writes_where_a_template_prints_with_other_values() {
    let Some((chart, write)) = begin_chart("") else { return };
    let hidden = "{{- if eq .Release.Name \"hub\" }}\nKEY:\n  postStart: {exec: {command: [/join]}}\n{{- end }}";
    write("templates/web.yaml", &web_with(&hidden.replace("KEY", "resources")));
    assert!(diff(chart.path(), "missing-prestop-delay").contains("+        lifecycle:"));
    write("templates/web.yaml", &web_with(&hidden.replace("KEY", "lifecycle")));
    assert_eq!(diff(chart.path(), "missing-prestop-delay"), "", "one release would have the key twice");
    write("templates/web.yaml", &web_with("{{ if .Values.hub }}lifecycle: {}{{ end }}"));
    assert_eq!(diff(chart.path(), "missing-prestop-delay"), "");
    write("templates/web.yaml", &web_with("{{- include \"web.more\" . | nindent 8 }}\nresources: {}"));
    for (key, is_fixed) in [("securityContext", true), ("lifecycle", false)] {
        let more = format!("{{{{- define \"web.more\" }}}}\n{}\n{{{{- end }}}}\n# More.\n", hidden.replace("KEY", key));
        write("templates/_helpers.tpl", &more);
        assert_eq!(diff(chart.path(), "missing-prestop-delay").contains("+        lifecycle:"), is_fixed, "{key}");
    }
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata:\n  name: web\nspec:\n  \
                  maxUnavailable: {{ .Values.away }}\n  selector:\n    matchLabels: {app: web}\n";
    write("templates/budget.yaml", budget);
    assert_eq!(report(chart.path(), &["--select", "pdb-no-budget"])["diagnostics"][0]["rule"], "pdb-no-budget");
    assert!(!diff(chart.path(), "pdb-no-budget").contains("1 {{"));
}

#[test]
fn no_fix_breaks_values_that_another_program_gives() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    std::fs::create_dir(project.path().join(".git")).unwrap();
    write("charts/web/templates/web.yaml", &web_with(HOOK));
    write("charts/web/values.yaml", "lifecycle: {}\n");
    write("others.sh", "helm install -n web cache bitnami/redis --set lifecycle.exec=x\n");
    write("matrix.yml", "strategy:\n  matrix:\n    chart: [web]\nwith:\n  chart: ${{ matrix.chart }}\n");
    write("web_test.yaml", "chart: web\ntests:\n  - set: {lifecycle: {}}\n    asserts: []\n");
    let by_file = "resource \"helm_release\" \"b\" {\n  chart = \"./charts/web\"\n  \
                   values = [templatefile(\"${path.module}/eu.tftpl\", {})]\n  lifecycle {\n  }\n}\n";
    write("ship.sh", "helm upgrade shop ./charts/web -f .github/eu.yaml -f eu.json -f envs/eu.yaml\n");
    write("eu.tf", by_file);
    write("us.tf", &by_file.replace("eu.tftpl", "us.json"));
    write("us.json", "{}");
    write("asia.tf", "resource \"helm_release\" \"c\" {\n  chart = \"./charts/web\"\n  values = [local.asia]\n}\n");
    let of_registry = release("  values: {KEY: {}}\n")
        .replace("chart: {spec: {chart: charts/web,", "chart:\n    spec:\n      chart: web\n#");
    for (file, text) in [
        ("Makefile", "all:\n\thelm upgrade shop charts/web \\\n --set KEY.exec=x\n"),
        (
            "main.tf",
            "resource \"helm_release\" \"a\" {\n  chart = \"${path.module}/charts/web\"\n  set { name = \"KEY\" }\n}\n",
        ),
        ("deploy.yml", "run: >\r\n  $HELM upgrade shop \"$CHART_DIR\"\r\n  --set KEY.exec=x\r\n"),
        ("charts/web/up.sh", "helm upgrade -f ../a/b.yaml shop . --set KEY.exec=x\n"),
        ("up.sh", "helm upgrade --install --kubeconfig ~/.kube/prod shop web --set KEY.exec=x\n"),
        ("skaffold.yaml", "releases:\n  - chartPath: charts/web\n    setValues: {KEY: 5}\n"),
        ("charts/web/fleet.yaml", "helm: {values: {KEY: {}}}\n"),
        ("Tiltfile", "k8s_yaml(helm('charts/web', set=['KEY.exec=x']))\n"),
        ("devspace.yaml", "deployments: {web: {helm: {chart: {path: ./charts/web}, values: {KEY: {}}}}}\n"),
        (".github/eu.yaml", "KEY: {}\n"),
        ("eu.json", "{\"KEY\": {}}\n"),
        ("envs/eu.yaml", "region: eu\nzone: a\nKEY: {}\n"),
        ("release.yaml", &of_registry),
        ("eu.tftpl", "KEY: {}\n"),
        (
            "charts/main.tf",
            "locals {\n  chart = \"./web\"\n}\nresource \"helm_release\" \"d\" {\n  chart = local.chart\n  set { name = \"KEY\" }\n}\n",
        ),
        ("us.json", "{\"KEY\": {}}\n"),
        ("locals.tf", "locals {\n  asia = yamlencode({ KEY = {} })\n}\n"),
        ("app.yaml", "source: {repoURL: shop.net/charts, chart: web, helm: {valuesObject: {KEY: {}}}}\n"),
    ] {
        write(file, &text.replace("KEY", "lifecycle"));
        assert_eq!(diff(project.path(), "missing-prestop-delay"), "", "{file}");
        write(file, &text.replace("KEY", "image"));
        assert!(diff(project.path(), "missing-prestop-delay").contains("seconds: 10"), "{file}");
    }
}

#[test]
fn no_fix_breaks_values_whose_keys_only_a_template_has() {
    let Some((project, write)) = begin_chart("web") else { return };
    write(".git/HEAD", "");
    let grace = "spec:\n      terminationGracePeriodSeconds: {{ .Values.grace | default 30 }}\n      containers:";
    write("web/templates/web.yaml", &web_with(HOOK).replace("spec:\n      containers:", grace));
    write("web/values.yaml", "lifecycle: {}\n");
    for (seconds, is_fixed) in [(60, true), (5, false)] {
        write("envs/dev.yaml", &format!("grace: {seconds}\n"));
        assert_eq!(diff(project.path(), "missing-prestop-delay").contains("seconds: 10"), is_fixed, "{seconds}");
    }
    write("envs/dev.yaml", "");
    let strategy = "  strategy: {type: {{ .Values.strategy | default \"RollingUpdate\" }} }\n  template:";
    write("web/templates/web.yaml", &web_with(HOOK).replace("  template:", strategy));
    for (file, is_fixed) in [("mail-values.yaml", true), ("web-values.yaml", false)] {
        write(file, "strategy: Recreate\n");
        assert_eq!(diff(project.path(), "missing-prestop-delay").contains("seconds: 10"), is_fixed, "{file}");
    }
}

#[test]
fn a_hook_for_all_who_install_a_published_chart_is_no_safe_fix() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &web_with(HOOK));
    write("values.yaml", "lifecycle: {}\n");
    let safe = || print(chart.path(), &["--isolated", "--select", "missing-prestop-delay", "--diff"]);
    assert_ne!(safe(), b"");
    write("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\nhome: https://shop.net\n");
    assert_eq!(safe(), b"");
    assert!(!diff(chart.path(), "missing-prestop-delay").contains("seconds: 10"));
    write("templates/web.yaml", &web_with(""));
    assert_eq!(safe(), b"");
    assert!(diff(chart.path(), "missing-prestop-delay").contains("seconds: 10"));
}

#[test]
fn no_fix_breaks_values_that_nothing_names() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &web_with(HOOK));
    write("values.yaml", "lifecycle: {}\n");
    assert!(diff(chart.path(), "missing-prestop-delay").contains("seconds: 10"));
    write("values-eu.yaml", "lifecycle: {preStop: {exec: {command: [sleep, \"15\"]}}}\n");
    assert_eq!(diff(chart.path(), "missing-prestop-delay"), "", "production would have two handlers");
    let report = String::from_utf8(print(chart.path(), &["--isolated"])).unwrap();
    assert!(report.contains("1 file of values that no manifest here applies, such as values-eu.yaml"), "{report}");
}

#[test]
fn no_fix_breaks_values_outside_of_the_chart() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("charts/web/templates/web.yaml", &web_with(HOOK));
    write("charts/web/values.yaml", "lifecycle: {}\n");
    let hook = "lifecycle: {preStop: {exec: {command: [sleep, \"15\"]}}}\n";
    std::fs::create_dir_all(project.path().join("envs/prod")).unwrap();
    write("envs/prod/values.yaml", &format!("{hook}ingress: {{}}\nmetrics: {{}}\n"));
    assert!(diff(project.path(), "missing-prestop-delay").contains("seconds: 10"), "these are for another chart");
    write("envs/prod/values.yaml", hook);
    assert_eq!(diff(project.path(), "missing-prestop-delay"), "", "production would have two handlers");
}

#[test]
fn no_hook_is_written_beside_one_that_reaches_the_chart_in_another_way() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    std::fs::create_dir(project.path().join(".git")).unwrap();
    let secret = "{{- if .Values.login }}\nworkingDir: {{ required \"a secret\" .Values.secret }}\n{{- end }}";
    write("charts/web/templates/web.yaml", &web_with(&format!("{secret}\n{HOOK}")));
    write("charts/web/values.yaml", "lifecycle: {}\n");
    for (file, text) in [
        ("prod.yaml", "HOOK\n"),
        ("charts/web/production.yaml", "HOOK\n"),
        ("charts/web/values-eu.yaml", "login: true\nHOOK\n"),
        ("umbrella.yaml", "web:\n  HOOK\n"),
        ("patch.yaml", "kind: Application\nmetadata:\n  name: web\nspec: {source: {helm: {valuesObject: {HOOK}}}}\n"),
    ] {
        write(file, &text.replace("HOOK", "lifecycle: {preStop: {exec: {command: [/leave]}}}"));
        assert_eq!(diff(project.path(), "missing-prestop-delay"), "", "{file}");
        write(file, &text.replace("HOOK", "image: web"));
        assert!(diff(project.path(), "missing-prestop-delay").contains("seconds: 10"), "{file}");
    }
}

#[test]
fn no_hook_lengthens_the_gap_of_another_environment() {
    let Some((chart, write)) = begin_chart("") else { return };
    let strategy = "  replicas: 3\n  strategy:\n    type: {{ .Values.update }}\n";
    write("templates/web.yaml", &web_with(HOOK).replace("  replicas: 3\n", strategy));
    write("values.yaml", "lifecycle: {}\nupdate: RollingUpdate\n");
    assert!(diff(chart.path(), "missing-prestop-delay").contains("seconds: 10"));
    write("values-eu.yaml", "update: Recreate\n");
    assert_eq!(diff(chart.path(), "missing-prestop-delay"), "");
}

#[test]
fn no_fix_changes_the_strategy_of_a_release_that_does_not_ask_for_it() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let values = "replicas: {{ .Values.replicas }}\n  strategy: {type: {{ .Values.strategy }}}";
    write("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", values));
    write("charts/web/values.yaml", "replicas: 3\nstrategy: Recreate\n");
    assert!(diff(project.path(), "recreate-downtime").contains("+strategy: RollingUpdate"));
    write("api.yaml", &release("  values: {replicas: 1}\n"));
    assert_eq!(diff(project.path(), "recreate-downtime"), "");
}

#[test]
fn a_release_that_is_changed_elsewhere_is_incomplete() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("charts/web/templates/web.yaml", &format!("{WEB}{BUDGET}"));
    // How bad a value of the release is, and whether one of the chart's own is fixed.
    let judged = |more: &str| {
        write("charts/web/values.yaml", "away: 0\n");
        write("api.yaml", &release(more));
        let is_fixed = !diff(project.path(), "pdb-blocks-eviction").is_empty();
        write("charts/web/values.yaml", "away: 1\n");
        write("api.yaml", &release(&format!("  values: {{away: 0}}\n{more}")));
        let report = report(project.path(), &["--isolated", "--select", "pdb-blocks-eviction"]);
        (report["diagnostics"][0]["severity"].clone(), is_fixed)
    };
    assert_eq!(judged(""), ("error".into(), true));
    let patch = "{kustomize: {patches: [{patch: \"- {op: remove, path: /spec/maxUnavailable}\"}]}}";
    assert_eq!(judged(&format!("  postRenderers: [{patch}]\n")), ("info".into(), false));
    write(
        "more.yaml",
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: api}\nspec: {values: {budget: {}}}\n",
    );
    assert_eq!(judged(""), ("info".into(), false));
}

#[test]
fn what_a_plugin_passes_is_not_missing() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("charts/web/values.yaml", "team: ''\n");
    write(
        "charts/web/templates/team.yaml",
        "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: {{ .Values.team }}-prod\n",
    );
    for (told, errors) in [("{name: HELM_ARGS, value: --set team=till}", 0), ("{name: AVP_TYPE, value: vault}", 1)] {
        let source = format!("{{path: charts/web, plugin: {{env: [{told}]}}}}");
        write(
            "app.yaml",
            &format!(
                "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: web}}\nspec: {{source: {source}}}\n"
            ),
        );
        assert_eq!(report(project.path(), &["--isolated"])["summary"]["errors"], errors, "{told}");
    }
}

#[test]
fn a_budget_beside_a_release_guards_its_pods() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("charts/web/templates/web.yaml", WEB);
    write("api.yaml", &release("  values: {open: true}\n"));
    let severities = || {
        let report = report(project.path(), &["--isolated", "--select", "missing-pdb"]);
        report["diagnostics"].as_array().unwrap().iter().filter(|it| it["severity"] == "warning").count()
    };
    assert_eq!(severities(), 1);
    for (name, warnings) in [("cache", 1), ("api", 0)] {
        let selected = format!("release: {name}");
        write("budget.yaml", &BUDGET.replace("{{ .Values.away }}", "1").replace("app: web", &selected));
        assert_eq!(severities(), warnings, "{name}");
    }
}

#[test]
fn a_webhook_of_a_chart_leaves_out_the_namespace_of_its_release() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let webhook = "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\nmetadata: {name: web}\n\
                   webhooks:\n  - name: pods.shop.net\n    clientConfig: {service: {name: web, namespace: {{ .Release.Namespace }} } }\n    \
                   rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]\n---\n\
                   apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 443}]}\n---\n\
                   apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  selector: {matchLabels: {app: web}}\n  \
                   template:\n    metadata: {labels: {app: web}}\n    spec: {containers: [{name: web, image: 'shop.net/web:1'}]}\n";
    write("charts/web/templates/web.yaml", webhook);
    let report = report(project.path(), &["--isolated", "--select", "webhook-blocks-itself"]);
    let help = report["diagnostics"][0]["help"].as_str().unwrap();
    assert!(help.contains("in the template") && help.contains("values: [{{ .Release.Namespace }}]"), "{help}");
    for (names, findings) in [("kube-system, cert-manager", 1), ("kube-system, gate", 0)] {
        let expression = format!("{{key: kubernetes.io/metadata.name, operator: NotIn, values: [{names}]}}");
        let selector = format!("namespaceSelector: {{matchExpressions: [{expression}]}}\n    rules:");
        write("charts/web/templates/web.yaml", &webhook.replace("rules:", &selector));
        assert_eq!(severities(&project, "webhook-blocks-itself").len(), findings, "{names}");
    }
}

#[test]
fn an_autoscaler_that_a_release_switches_off_is_no_wish_for_more_pods() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let scaler = "{{- if .Values.scales }}\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
                  spec: {minReplicas: 2, maxReplicas: 4, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}\n{{- end }}\n";
    write("charts/web/values.yaml", "scales: true\n");
    write("charts/web/templates/scaler.yaml", scaler);
    write("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", "replicas: 1"));
    write("web.yaml", &release("  values: {scales: false}\n"));
    assert_eq!(severities(&project, "single-replica"), ["info"]);
}

pub(crate) const BUDGET_OF_WEB: &str = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata:\n  name: web\nspec:\n  selector: {matchLabels: {app: web}}\n";

#[test]
fn a_published_chart_keeps_the_key_that_others_set() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &web_with(""));
    write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}  {{{{- toYaml .Values.budget | nindent 2 }}}}\n"));
    write("values.yaml", "budget:\n  minAvailable: 100%\n");
    assert!(diff(chart.path(), "pdb-blocks-eviction").contains("maxUnavailable"));
    write("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\nhome: https://shop.net\n");
    assert_eq!(diff(chart.path(), "pdb-blocks-eviction"), "");
}

#[test]
fn no_budget_is_switched_on_beside_one_that_is_written() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let budget = format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    write("charts/web/templates/web.yaml", &web_with(""));
    write("charts/web/templates/budget.yaml", &format!("{{{{- if .Values.pdb.enabled }}}}\n{budget}{{{{- end }}}}\n"));
    write("charts/web/values.yaml", "pdb:\n  enabled: false\n");
    assert!(diff(project.path(), "missing-pdb").contains("enabled: true"));
    write("budget.yaml", &budget);
    assert_eq!(diff(project.path(), "missing-pdb"), "");
}

#[test]
fn a_chart_that_a_script_fetches_anew_gets_no_fix() {
    let Some((project, write)) = begin_chart("external/web") else { return };
    write("lameduck.yaml", "");
    write("external/web/templates/web.yaml", &web_with(HOOK));
    write("external/web/values.yaml", "lifecycle: {}\n");
    for (chart, is_fixed) in [("makers/web", false), ("makers/$@", false), ("makers/cache", true)] {
        write("Makefile", &format!("update:\n\thelm pull -d external --untar {chart}\n"));
        assert_eq!(diff(project.path(), "missing-prestop-delay").contains("preStop"), is_fixed, "{chart}");
    }
    write("Makefile", "update:\n\thelm pull -d external --untar makers/web\n");
    crate::chart_help::advises(&project, "missing-readiness-probe", "`Makefile` fetches this chart anew");
}
