//! Charts with several releases, with values that are only known in part, and with other objects beside them.

use tempfile::TempDir;

use crate::chart_help::advises;
use crate::charts::{BUDGET_OF_WEB, begin_chart, diff, release, report, severities, web_with};

/// A chart in `charts/web` with a number of pods, and a budget that keeps one.
pub(crate) fn chart(pods: u32, has_budget: bool) -> Option<(TempDir, impl Fn(&str, &str))> {
    let (project, write) = begin_chart("charts/web")?;
    let web = web_with("").replace("replicas: 3", "replicas: {{ .Values.replicas }}");
    write("charts/web/templates/web.yaml", &web.replace("example/web:1", "{{ .Values.image }}"));
    let budget = format!("{{{{- if .Values.pdb.enabled }}}}\n{BUDGET_OF_WEB}  minAvailable: 1\n{{{{- end }}}}\n");
    write("charts/web/templates/budget.yaml", &budget);
    write(
        "charts/web/values.yaml",
        &format!("image: example/web:1\nreplicas: {pods}\npdb:\n  enabled: {has_budget}\n"),
    );
    Some((project, write))
}

fn own_release() -> String {
    release("  values: {image: example/web:2}\n")
}

fn application(helm: &str) -> String {
    format!(
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: api}}\nspec:\n  source:\n    \
         path: charts/web\n    helm: {{{helm}}}\n"
    )
}

fn autoscaler(least: u32) -> String {
    format!(
        "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: web}}\nspec: {{minReplicas: {least}, \
         maxReplicas: 9, scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}}}\n"
    )
}

pub(crate) fn blocks(project: &TempDir) -> bool {
    severities(project, "pdb-blocks-eviction").iter().any(|it| it != "info")
}

#[test]
fn a_patched_release_may_have_more_pods() {
    let of_flux = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: api}\n";
    for (order, target, patch) in [
        (own_release(), "", format!("{of_flux}spec: {{chart: {{spec: {{valuesFiles: [prod.yaml]}}}}}}\n")),
        (own_release(), "", format!("{of_flux}spec: {{valuesFrom: [{{kind: ConfigMap, name: prod}}]}}\n")),
        (
            own_release().replace("HelmRelease", "\"HelmRelease\""),
            "",
            format!("{of_flux}spec: {{values: {{replicas: 3}}}}\n"),
        ),
        (own_release(), "", release("  values: {replicas: 3}\n")),
        (
            own_release(),
            ", target: {kind: HelmRelease}",
            "- {op: add, path: /spec/values/replicas, value: 3}\n".to_owned(),
        ),
        (application("valuesObject: {a: b}"), "", application("valueFiles: [prod.yaml]").replace("path:", "#")),
    ] {
        let Some((project, write)) = chart(1, true) else { return };
        write("base/kustomization.yaml", "resources: [order.yaml]\n");
        write("base/order.yaml", &order);
        assert!(blocks(&project));
        write("prod/kustomization.yaml", &format!("resources: [../base]\npatches: [{{path: patch.yaml{target}}}]\n"));
        write("prod/patch.yaml", &patch);
        assert!(!blocks(&project), "{patch}");
    }
}

#[test]
fn the_number_that_an_apply_sets_may_be_in_values_that_are_not_known() {
    let Some((project, write)) = chart(3, false) else { return };
    write("charts/web/templates/scale.yaml", &autoscaler(2));
    let has_doubt = || report(project.path(), &["--isolated"]).to_string().contains("may have another number");
    assert!(!has_doubt());
    write("helmfile.yaml", "releases:\n- name: web\n  chart: charts/web\n  values: [web.yaml.gotmpl]\n");
    assert!(has_doubt());
}

#[test]
fn values_that_a_program_works_out_may_unblock_a_budget() {
    let helmfile = |more: &str| format!("releases:\n- name: web\n  chart: charts/web\n{more}");
    for (path, order) in [
        ("order.yaml", release("  values:\n    pdb:\n      enabled: ${HA:=false}\n")),
        ("helmfile.yaml", helmfile("  values:\n  - pdb:\n      enabled: {{ .Values.ha }}\n")),
        ("order.yaml", application(r#"values: "host: {{.name}}.example.com\nreplicas: 3""#)),
        ("helmfile.yaml", helmfile("  values: [web.yaml.gotmpl]\n")),
        ("helmfile.yaml", helmfile("  inherit: [{template: default}]\n")),
        ("helmfile.yaml", helmfile("  strategicMergePatches: [more.yaml]\n")),
        ("order.yaml", release("  postRenderers: [{kustomize: {patches: [{patch: 'spec: {replicas: 3}'}]}}]\n")),
        (
            "helmfile.yaml",
            helmfile("  values:\n{{ if .Values.ha }}\n  - replicas: 3\n{{ else }}\n  - replicas: 1\n{{ end }}\n"),
        ),
    ] {
        let Some((project, write)) = chart(1, true) else { return };
        assert!(blocks(&project));
        write(path, &order);
        assert!(!blocks(&project), "{order}");
    }
}

#[test]
fn a_part_of_a_helmfile_names_values_by_its_release() {
    let Some((project, write)) = chart(1, true) else { return };
    let part = "templates:\n  app:\n    chart: ../charts/{{`{{ .Release.Name }}`}}\n    \
                values: ['../settings/{{`{{ .Release.Name }}`}}.yaml']\nreleases: [{name: web, inherit: [{template: app}]}]\n";
    write("releases/shop.yaml.gotmpl", part);
    write("settings/web.yaml", "replicas: 3\n");
    assert!(!blocks(&project));
    write("settings/web.yaml", "replicas: 1\n");
    assert!(blocks(&project));
}

#[test]
fn a_release_with_unknown_values_is_no_other_rendering() {
    let Some((project, write)) = chart(3, false) else { return };
    write("helmfile.yaml", "releases:\n- name: web\n  chart: charts/web\n  values: [web.yaml.gotmpl]\n");
    let said = report(project.path(), &["--isolated"]).to_string();
    assert!(said.contains("missing-prestop-delay") && !said.contains("other rendering"), "{said}");
}

#[test]
fn an_autoscaler_beside_a_release_counts() {
    let Some((project, write)) = chart(2, true) else { return };
    write("apps/order.yaml", &release("  values: {replicas: 1}\n"));
    assert!(blocks(&project));
    write("apps/scaler.yaml", &autoscaler(3));
    assert!(!blocks(&project));
    write("edge/order.yaml", &release("  values: {replicas: 1}\n"));
    assert!(blocks(&project));
}

#[test]
fn no_budget_is_switched_on_that_may_block_or_be_the_second() {
    let one_pod = release("  values: {replicas: 1}\n");
    let recipe = "apiVersion: v2\nname: other\nversion: 1.0.0\n";
    let wrapper = format!("{recipe}dependencies: [{{name: web, version: 1.x, repository: 'oci://example.com'}}]\n");
    let referred = "kind: HelmRelease\nspec:\n  chartRef: {kind: OCIRepository, name: web}\n  values: {replicas: 1}\n";
    for files in [
        &[("apps/scaler.yaml", &*autoscaler(1))][..],
        &[("edge/order.yaml", &one_pod.replace("GitRepository", "HelmRepository"))],
        &[("edge/order.yaml", referred)],
        &[("edge/Chart.yaml", &wrapper), ("edge/values.yaml", "web: {replicas: 1}\n")],
        &[
            ("other/Chart.yaml", recipe),
            ("other/templates/all.yaml", &format!("{BUDGET_OF_WEB}  maxUnavailable: {{{{ 1 }}}}\n")),
        ],
    ] {
        let Some((project, write)) = chart(3, false) else { return };
        std::fs::create_dir(project.path().join(".git")).unwrap();
        write("apps/order.yaml", &own_release());
        assert!(diff(project.path(), "missing-pdb").contains("enabled: true"));
        for (path, text) in files {
            write(path, text);
        }
        assert_eq!(diff(project.path(), "missing-pdb"), "", "{files:?}");
    }
}

#[test]
fn no_hook_reaches_a_release_that_it_would_harm() {
    let overlay = "helmGlobals: {chartHome: ../charts}\nhelmCharts: [{name: web}]\npatches:\n- target: {kind: Deployment}\n  \
                   patch: '- {op: add, path: /spec/strategy, value: {type: Recreate}}'\n";
    let database = release("  values: {image: 'postgres:16', replicas: 1, pdb: {enabled: false}}\n");
    for (path, text) in [("apps/db.yaml", &*database), ("edge/kustomization.yaml", overlay)] {
        let Some((project, write)) = chart(3, true) else { return };
        write("apps/order.yaml", &own_release());
        assert!(diff(project.path(), "missing-prestop-delay").contains("preStop"));
        write(path, text);
        assert_eq!(diff(project.path(), "missing-prestop-delay"), "", "{path}");
    }
}

#[test]
fn values_that_two_charts_read_stay_as_they_are() {
    let Some((project, write)) = chart(3, true) else { return };
    let order = application("valueFiles: [/prod.yaml]");
    write("prod.yaml", "pdb:\n  enabled: false\n");
    write("web.yaml", &order);
    assert!(diff(project.path(), "missing-pdb").contains("enabled: true"));
    write("charts/db/Chart.yaml", "apiVersion: v2\nname: db\nversion: 1.0.0\n");
    write("charts/db/templates/map.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: db}\n");
    write("db.yaml", &order.replace("charts/web", "charts/db"));
    assert_eq!(diff(project.path(), "missing-pdb"), "");
}

#[test]
fn a_release_may_have_more_pods_in_its_namespace() {
    let Some((project, write)) = chart(1, true) else { return };
    write("order.yaml", &own_release());
    assert!(blocks(&project));
    let pods = r#"replicas: {{ if eq .Release.Namespace "shop" }}3{{ else }}1{{ end }}"#;
    write("charts/web/templates/web.yaml", &web_with("").replace("replicas: 3", pods));
    assert!(!blocks(&project));
}

#[test]
fn local_values_may_have_one_pod() {
    for (name, severity) in [("values-eu.yaml", "warning"), ("values-local.yaml", "info")] {
        let Some((project, write)) = chart(3, false) else { return };
        write(&format!("charts/web/{name}"), "replicas: 1\n");
        write("order.yaml", &application(&format!("valueFiles: [{name}]")));
        assert_eq!(severities(&project, "single-replica"), [severity]);
    }
}

#[test]
fn a_canary_keeps_a_budget_off() {
    let Some((project, write)) = chart(3, false) else { return };
    write("charts/web/templates/web.yaml", &web_with("").replacen("name: web", "name: '{{ .Release.Name }}'", 1));
    write("apps/order.yaml", &own_release());
    assert!(diff(project.path(), "missing-pdb").contains("enabled: true"));
    write("apps/canary.yaml", &own_release().replace("name: api", "name: canary").replace("web:2", "web:3"));
    assert_eq!(diff(project.path(), "missing-pdb"), "");
}

#[test]
fn a_quota_beside_a_release_keeps_its_strategy() {
    let Some((project, write)) = chart(3, true) else { return };
    write(
        "charts/web/templates/web.yaml",
        &web_with("").replace("replicas: 3", "replicas: {{ 3 }}\n  strategy:\n    type: Recreate"),
    );
    write("apps/order.yaml", &own_release());
    assert!(diff(project.path(), "recreate-downtime").contains("RollingUpdate"));
    write("apps/quota.yaml", "apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: all}\nspec: {hard: {pods: '3'}}\n");
    assert_eq!(diff(project.path(), "recreate-downtime"), "");
}

#[test]
fn a_budget_blocks_whatever_else_is_worked_out() {
    let helmfile =
        |more: &str| format!("templates: {{all: {{wait: true}}}}\nreleases:\n- name: web\n  chart: charts/web\n{more}");
    for (path, order) in [
        ("order.yaml", release("  values:\n    DB_REPLICA_HOST: ${HOST}\n")),
        ("order.yaml", application("valuesObject: {volumes: '{{ .Release.Name }}'}")),
        ("helmfile.yaml", helmfile("  inherit: [{template: all}]\n")),
        ("helmfile.yaml", helmfile("  values:\n{{ if .Values.a }}\n  - debug: true\n{{ end }}\n  - replicas: 1\n")),
    ] {
        let Some((project, write)) = chart(1, true) else { return };
        write(path, &order);
        assert!(blocks(&project), "{order}");
    }
}

#[test]
fn a_budget_beside_one_release_does_not_guard_its_twin() {
    let Some((project, write)) = chart(3, false) else { return };
    let is_missed = || severities(&project, "missing-pdb").iter().any(|it| it == "warning");
    write("eu/order.yaml", &own_release());
    write("eu/budget.yaml", &format!("{BUDGET_OF_WEB}  maxUnavailable: 1\n"));
    assert!(!is_missed());
    write("us/order.yaml", &own_release());
    assert!(is_missed());
    assert_eq!(diff(project.path(), "missing-pdb"), "");
}

#[test]
fn no_hook_is_written_that_unnamed_values_have_no_time_for() {
    for (path, values) in [
        ("envs/prod/values.yaml", "global: {region: eu}\ngrace: 5\n"),
        ("envs/prod/billing-api/values.yaml", "grace: 5\n"),
        ("envs/prod/values.yaml.tpl", "grace: ${GRACE}\n"),
        ("tenants/last/values.yaml", "grace: 5\n"),
        // Helm refuses these without the common ones.
        ("charts/web/values-eu.yaml", "grace: 5\nis_far: true\n"),
    ] {
        let Some((project, write)) = begin_chart("charts/web") else { return };
        let web = web_with("").replace(
            "      containers:",
            "      terminationGracePeriodSeconds: {{ .Values.grace }}\n      containers:",
        );
        write("charts/web/templates/web.yaml", &(web + "{{ if .Values.is_far }}# {{ .Values.far.host }}{{ end }}\n"));
        write("charts/web/values.yaml", "grace: 30\ncolour: red\n");
        write(".git/HEAD", "");
        write("charts/web/values-common.yaml", "far: {host: shop.net}\n");
        write("charts/api/Chart.yaml", "apiVersion: v2\nname: api\nversion: 1.0.0\n");
        assert!(diff(project.path(), "missing-prestop-delay").contains("preStop"));
        for tenant in (0..16).filter(|_| path.starts_with("tenants")) {
            write(&format!("tenants/{tenant}/values.yaml"), "colour: blue\n");
        }
        write(path, values);
        assert_eq!(diff(project.path(), "missing-prestop-delay"), "", "{path}");
    }
}

#[test]
fn no_hook_is_written_beside_a_component_that_a_script_adds() {
    let Some((project, write)) = begin_chart("charts/other") else { return };
    write(".git/HEAD", "");
    write("web/kustomization.yaml", "resources: [web.yaml]\n");
    write("web/web.yaml", &web_with(""));
    let recipe = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n\
                  patches: [{path: hook.yaml, target: {kind: Deployment, name: web}}]\n";
    write("drain/kustomization.yaml", recipe);
    write("drain/hook.yaml", "- {op: add, path: /spec/template/spec/terminationGracePeriodSeconds, value: 5}\n");
    assert!(diff(project.path(), "missing-prestop-delay").contains("preStop"));
    write("deploy.sh", "cd web\nkustomize edit add component ../drain\n");
    assert_eq!(diff(project.path(), "missing-prestop-delay"), "");
}

#[test]
fn help_for_a_single_value_names_its_key() {
    let Some((project, write)) = chart(2, false) else { return };
    write("order.yaml", &application("parameters: [{name: replicas, value: '1'}]"));
    advises(&project, "single-replica", "give `replicas` the `value: '2'`");
}

#[test]
fn a_release_in_another_namespace_has_its_own_numbers() {
    let Some((project, write)) = chart(2, false) else { return };
    let web = web_with("").replace("replicas: 3", "replicas: {{ .Values.replicas }}");
    write(
        "charts/web/templates/web.yaml",
        &web.replace("{name: web}", "{name: web, namespace: n{{ .Values.replicas }} }"),
    );
    write("charts/web/values-prod.yaml", "replicas: 5\n");
    let report = report(project.path(), &["--isolated", "--select", "missing-pdb"]);
    let message = report["diagnostics"][0]["message"].as_str().unwrap();
    assert!(message.contains("both pods") && message.contains("all 5 pods"), "{message}");
}

#[test]
fn a_job_that_an_upgrade_cannot_change_gets_no_fix() {
    let Some((project, write)) = chart(2, false) else { return };
    let job = "apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: {{ .Release.Name }}-init\nspec:\n  template:\n    spec:\n      \
               restartPolicy: Never\n      terminationGracePeriodSeconds: 0\n      containers: [{name: init, image: example/init:1}]\n";
    write("charts/web/templates/job.yaml", job);
    assert_eq!(diff(project.path(), "grace-period-not-positive"), "");
    write("charts/web/templates/job.yaml", &format!("{job}  ttlSecondsAfterFinished: 60\n"));
    assert_ne!(diff(project.path(), "grace-period-not-positive"), "");
}

#[test]
fn no_budget_is_switched_on_that_needs_the_name_of_its_chart() {
    let Some((project, write)) = chart(3, false) else { return };
    for (label, is_fixed) in [("app: {{ .Chart.Name }} ", true), ("app: {{ .Release.Name }} ", false)] {
        write("charts/web/templates/web.yaml", &web_with("").replace("app: web", label));
        assert_eq!(diff(project.path(), "missing-pdb").contains("enabled: true"), is_fixed, "{label}");
    }
}

#[test]
fn no_minimum_is_switched_on_for_strangers_who_may_run_one_pod() {
    let Some((project, write)) = chart(3, false) else { return };
    assert!(diff(project.path(), "missing-pdb").contains("enabled: true"));
    write("charts/web/README.md", "helm repo add shop https://example.com/charts\n");
    assert_eq!(diff(project.path(), "missing-pdb"), "");
}

#[test]
fn help_leads_to_the_template_where_the_values_have_no_say() {
    let Some((project, write)) = chart(1, false) else { return };
    write("charts/web/templates/web.yaml", &web_with("").replace("replicas: 3", "replicas: {{ .Values.replicas }}\\"));
    advises(&project, "wrong-type", "remove the `\\` that the template prints");
    write(
        "charts/web/templates/web.yaml",
        "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: db}\nspec:\n  storage: {}\n  instances: {{ .Values.replicas }}\n",
    );
    advises(&project, "operator-budget-blocks-drain", "`enablePDB: false` in the template");
}

#[test]
fn a_selector_is_not_changed_in_the_definition_that_pods_have_too() {
    let Some((project, write)) = chart(2, false) else { return };
    let labels = "{{ include \"labels\" . }}";
    let web =
        web_with("").replacen("metadata: {name: web}", &format!("metadata:\n  name: web\n  labels:\n    {labels}"), 1);
    write("charts/web/templates/web.yaml", &web);
    write("charts/web/templates/_helpers.tpl", "{{ define \"labels\" }}part: shop{{ end }}\n");
    write(
        "charts/web/templates/other.yaml",
        &format!(
            "apiVersion: v1\nkind: Service\nmetadata: {{name: shop}}\nspec:\n  ports: [{{port: 80}}]\n  selector:\n    {labels}\n"
        ),
    );
    advises(&project, "service-selects-nothing", "where this definition is included");
}

#[test]
fn a_switch_for_more_than_a_probe_is_not_proposed() {
    let Some((project, write)) = chart(2, false) else { return };
    for (key, is_proposed) in [("probes", true), ("clustered", false)] {
        let probe = "{{- if .Values.KEY }}\nreadinessProbe: {tcpSocket: {port: 80}}\n{{- end }}";
        write("charts/web/templates/web.yaml", &web_with(&probe.replace("KEY", key)));
        write("charts/web/values.yaml", &format!("{key}: false\npdb: {{}}\n"));
        let report = report(project.path(), &["--isolated", "--select", "missing-readiness-probe"]);
        let help = report["diagnostics"][0]["help"].as_str().unwrap();
        let words =
            if is_proposed { "try the one that the chart has" } else { "(not beside the chart's own: `clustered`" };
        assert!(help.contains(words) && help.starts_with("add ") != is_proposed, "{help}");
    }
}

#[test]
fn help_knows_that_the_chart_refuses_a_second_pod() {
    let Some((project, write)) = chart(1, false) else { return };
    advises(&project, "single-replica", "`replicas: 2`");
    write("charts/web/templates/check.yaml", "{{ if gt (int .Values.replicas) 1 }}{{ fail \"one pod\" }}{{ end }}\n");
    advises(&project, "single-replica", "without the chart's `fail`");
}

#[test]
fn a_definition_that_only_passes_values_on_is_no_place() {
    let Some((project, write)) = chart(2, false) else { return };
    write(
        "charts/web/templates/web.yaml",
        &web_with("lifecycle: {{- include \"render\" .Values.hooks | nindent 14 }}"),
    );
    write("charts/web/values.yaml", "pdb: {}\nhooks: {preStop: {tcpSocket: {port: 80}}}\n");
    for (printed, file) in [(".", "web.yaml"), ("(default dict .)", "_helpers.tpl")] {
        let definition = "{{ define \"render\" }}{{ toYaml IT }}{{ end }}\n";
        write("charts/web/templates/_helpers.tpl", &definition.replace("IT", printed));
        let report = report(project.path(), &["--isolated", "--select", "prestop-tcp-socket"]);
        assert_eq!(report["diagnostics"][0]["file"], format!("charts/web/templates/{file}"));
    }
    let run = |option| {
        crate::cli::lameduck(project.path(), &["--isolated", "--baseline=known.json", option]).output().unwrap()
    };
    assert!(run("--write-baseline").status.success());
    write("charts/web/templates/_helpers.tpl", "{{ define \"render\" }}{{ toYaml . }}{{ end }}\n");
    assert!(run("--fail-on=info").status.success());
}

#[test]
fn help_says_what_the_values_call_a_field() {
    let Some((project, write)) = chart(2, false) else { return };
    write("charts/web/values.yaml", "pdb: {}\nstart: [npm, run, start]\nupdate: Recreate\n");
    let web = web_with("command: {{ toJson .Values.start }}");
    write("charts/web/templates/web.yaml", &web);
    advises(&project, "package-manager-as-pid1", "`command` is `start` in the chart's values");
    write(
        "charts/web/templates/web.yaml",
        &web.replace("replicas: 3", "replicas: 3\n  strategy:\n    type: {{ .Values.update }}"),
    );
    advises(&project, "recreate-downtime", "set `update: RollingUpdate`");
}

#[test]
fn the_manual_of_a_library_is_no_template() {
    let Some((project, write)) = chart(2, false) else { return };
    write("charts/web/charts/parts/Chart.yaml", "apiVersion: v2\nname: parts\nversion: 1.0.0\ntype: library\n");
    write(
        "charts/web/charts/parts/templates/README.md",
        "```\n---\napiVersion: v1\nkind: Service\nmetadata:\n  name: a\n```\nDone.\n",
    );
    let report = report(project.path(), &["--isolated"]).to_string();
    assert!(report.contains("missing-pdb") && !report.contains("README"), "{report}");
}

#[test]
fn findings_have_their_lines_while_the_image_is_left_to_users() {
    let Some((project, write)) = chart(3, false) else { return };
    let place = || report(project.path(), &["--isolated", "--select=missing-pdb"])["diagnostics"][0]["line"].clone();
    let with_image = place();
    write("charts/web/values.yaml", "image:\nreplicas: 3\npdb:\n  enabled: false\n");
    assert!(with_image.as_u64() > Some(1));
    assert_eq!(place(), with_image);
}

#[test]
fn the_key_for_replicas_is_named_though_no_values_have_it() {
    let Some((project, write)) = chart(1, false) else { return };
    write("charts/web/values.yaml", "image: example/web:1\npdb: {enabled: false}\n");
    write("charts/web/templates/web.yaml", &web_with("").replace("replicas: 3", "replicas: {{ .Values.pods }}"));
    advises(&project, "single-replica", "`replicas` is `pods` in the chart's values");
}

#[test]
fn the_budget_of_a_chart_may_be_too_loose_for_a_quorum() {
    let Some((project, write)) = chart(3, false) else { return };
    write(
        "charts/web/templates/web.yaml",
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: web}\nspec:\n  replicas: 3\n  \
         selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    spec:\n      \
         containers: [{name: web, image: 'bitnami/consul:1.14', env: [{name: CONSUL_BOOTSTRAP_EXPECT, value: '3'}]}]\n",
    );
    advises(&project, "quorum-pdb-too-loose", "`pdb.enabled` adds it; see that it lets only one member go");
}

#[test]
fn a_probe_that_a_chart_leaves_off_is_to_be_tried() {
    let Some((project, write)) = begin_chart("") else { return };
    let probe = "{{- if .Values.readinessProbe }}\nreadinessProbe: {tcpSocket: {port: 80}}\n{{- end }}";
    write("templates/web.yaml", &web_with(probe));
    write("values.yaml", "readinessProbe: false\n");
    advises(&project, "missing-readiness-probe", "which may be off for a reason: `readinessProbe` adds it; or ");
}

#[test]
fn two_packed_versions_of_a_chart_cost_no_finding_its_line() {
    for ignored in ["", "charts\n"] {
        let Some((project, write)) = chart(1, true) else { return };
        let places = || {
            let found = report(project.path(), &[])["diagnostics"].as_array().unwrap().clone();
            found.iter().map(|it| format!("{}:{}", it["file"], it["line"])).collect::<Vec<_>>()
        };
        let before = places();
        assert!(before.iter().any(|it| !it.ends_with(":1")), "{before:?}");
        write("charts/web/.helmignore", ignored);
        write("cache/Chart.yaml", "apiVersion: v2\nname: cache\nversion: 1.0.0\n");
        for version in ["--version=1.0.0", "--version=1.1.0"] {
            let mut helm = std::process::Command::new("helm");
            helm.args(["package", "cache", "--destination=charts/web/charts", version]).current_dir(project.path());
            assert!(helm.output().unwrap().status.success());
        }
        assert_eq!(places(), before, "{ignored}");
    }
}

#[test]
fn who_names_values_is_told_what_they_come_to() {
    let Some((project, write)) = chart(3, true) else { return };
    std::fs::create_dir(project.path().join(".git")).unwrap();
    write("apps/order.yaml", &application("valueFiles: [/envs/eu.yaml]"));
    write("envs/eu.yaml", "replicas: 1\n");
    write("edge/order.yaml", &own_release());
    write("charts/web/templates/map.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n");
    for (path, findings) in
        [("envs/eu.yaml", 1), ("apps/order.yaml", 1), ("edge/order.yaml", 0), ("charts/web/templates/map.yaml", 0)]
    {
        let report = report(project.path(), &["--select", "pdb-blocks-eviction", path]);
        assert_eq!(report["diagnostics"].as_array().unwrap().len(), findings, "{path}");
    }
}

#[test]
fn defaults_block_nothing_where_each_release_has_more_pods() {
    let several = release("  values: {replicas: 3}\n");
    for (path, text, still) in [
        ("clusters/fra/web.yaml", several.as_str(), false),
        ("clusters/staging/web.yaml", &several, true),
        ("deploy.sh", "helm upgrade --install web charts/web --set replicas=$PODS\n", false),
        ("deploy.sh", "helm upgrade --install web charts/web --set image=$IMAGE\n", true),
    ] {
        let Some((project, write)) = chart(1, true) else { return };
        write(".git/HEAD", "");
        write(path, text);
        assert_eq!(blocks(&project), still, "{path}: {text}");
        write("up.sh", "helm upgrade --install shop charts/web\n");
        assert!(blocks(&project), "{path}: {text}, beside a script that takes the defaults");
    }
}

#[test]
fn a_placeholder_is_no_zero() {
    for (pods, is_found) in [("${PODS}", false), ("__PODS__", false), ("0", true)] {
        let Some((project, write)) = chart(3, false) else { return };
        write(
            "charts/web/templates/web.yaml",
            &web_with("").replace("replicas: 3", "replicas: {{ int .Values.replicas }}"),
        );
        write("charts/web/templates/scaler.yaml", &autoscaler(2));
        write("order.yaml", &release(&format!("  values:\n    replicas: {pods}\n")));
        assert_eq!(!severities(&project, "zero-replicas").is_empty(), is_found, "{pods}");
        write("order.yaml", "");
        write("charts/web/values.yaml", &format!("replicas: {pods}\npdb: {{}}\n"));
        assert_eq!(!severities(&project, "zero-replicas").is_empty(), is_found, "{pods}, in a file");
    }
}

#[test]
fn a_token_that_looks_like_a_comment_may_be_several_pods() {
    for (pods, still) in
        [("#{Pods}#\nautoscaling:\n  minReplicas: 1", false), ("# later", true), ("1\nreplicaSet: #{Set}#", true)]
    {
        let Some((project, write)) = chart(3, true) else { return };
        write("charts/web/values-prod.yaml", &format!("replicas: {pods}\n"));
        assert_eq!(blocks(&project), still, "{pods}");
    }
}

#[test]
fn releases_may_be_pinned_to_different_nodes() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let pinned = "      nodeSelector: {kubernetes.io/hostname: {{ .Values.node }} }\n      containers:";
    write("charts/web/templates/web.yaml", &web_with("").replace("      containers:", pinned));
    write("charts/web/values.yaml", "node: east\n");
    for (node, differs) in [("east", false), ("west", true)] {
        write("charts/web/values-prod.yaml", &format!("node: {node}\n"));
        let report = report(project.path(), &["--isolated", "--select", "pinned-to-node"]);
        let message = report["diagnostics"][0]["message"].as_str().unwrap();
        assert_eq!(message.contains("another node"), differs, "{message}");
    }
}

#[test]
fn a_patch_finds_the_objects_of_a_chart_in_the_namespace_of_its_kustomization() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let web = web_with("").replace("{name: web}", "{name: web, namespace: {{ .Release.Namespace }} }");
    write("charts/web/templates/web.yaml", &web);
    for charts in ["namespace: shop\nhelmCharts: [{name: web}]", "helmCharts: [{name: web, namespace: shop}]"] {
        write("kustomization.yaml", &format!("{charts}\npatches: [{{path: patch.yaml}}]\n"));
        for (namespace, found) in [("shop", &[][..]), ("default", &["error"])] {
            let head =
                format!("apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web, namespace: {namespace}}}\n");
            write("patch.yaml", &format!("{head}spec: {{replicas: 4}}\n"));
            assert_eq!(severities(&project, "kustomization-refused"), found, "{charts}, {namespace}");
        }
    }
}

#[test]
fn a_patch_may_be_for_what_kustomize_alone_gets_from_a_chart() {
    let Some((project, write)) = begin_chart("base/charts/web") else { return };
    let web = web_with("").replace("{name: web}", "{name: web, namespace: {{ .Release.Namespace }} }");
    write("base/charts/web/templates/web.yaml", &web);
    write("live/kustomization.yaml", "namespace: shop\nresources: [../base]\npatches: [{path: patch.yaml}]\n");
    for (more, version, kind, name, found) in [
        ("", "apps/v1", "Deployment", "web, namespace: shop", &[][..]),
        ("", "apps/v1", "Deployment", "till-latest", &["error"]),
        (", apiVersions: [shop.net/v1]", "apps/v1", "Deployment", "till", &[]),
        (", includeCRDs: true", "apiextensions.k8s.io/v1", "CustomResourceDefinition", "tills.shop.net", &[]),
        ("", "v1", "Pod", "web-test-connection", &[]),
    ] {
        write("base/kustomization.yaml", &format!("helmCharts: [{{name: web{more}}}]\n"));
        write(
            "live/patch.yaml",
            &format!("apiVersion: {version}\nkind: {kind}\nmetadata: {{name: {name}, labels: {{a: b}}}}\n"),
        );
        assert_eq!(severities(&project, "kustomization-refused"), found, "{more} {name}");
    }
}

#[test]
fn values_may_give_the_reason_for_a_gap() {
    let Some((project, write)) = begin_chart("web") else { return };
    write(
        "web/templates/web.yaml",
        &web_with("").replacen("\nspec:\n", "\nspec:\n  strategy: {{ toJson .Values.strategy }}\n", 1),
    );
    for (comment, is_meant) in
        [("The node has no room for another pod.", true), ("The strategy by which pods are replaced.", false)]
    {
        write("web/values.yaml", &format!("# {comment}\nstrategy:\n  rollingUpdate:\n    maxUnavailable: 100%\n"));
        let found = severities(&project, "rollout-drops-all-pods");
        assert_eq!((found.len(), found == ["info"]), (1, is_meant), "{comment}");
    }
}

#[test]
fn an_application_without_values_says_how_its_chart_is_applied() {
    let Some((project, write)) = chart(2, false) else { return };
    write("charts/web/templates/scale.yaml", &autoscaler(2));
    let ignores = "  ignoreDifferences: [{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}]\n";
    let own = application("").replace("    helm: {}\n", ignores);
    write("apps/other.yaml", &application("").replace("charts/web", "other"));
    write("apps/web.yaml", &own);
    advises(&project, "replicas-fight-autoscaler", "add `RespectIgnoreDifferences=true`");
    write("apps/web.yaml", &format!("{own}  syncPolicy: {{syncOptions: [RespectIgnoreDifferences=true]}}\n"));
    assert_eq!(severities(&project, "replicas-fight-autoscaler"), [""; 0]);
}

#[test]
fn help_with_a_null_minds_the_values_of_applications() {
    let Some((project, write)) = chart(2, false) else { return };
    let amounts = "{{- with .Values.minAvailable }}\n  minAvailable: {{ . }}\n{{- end }}\n\
                   {{- with .Values.maxUnavailable }}\n  maxUnavailable: {{ . }}\n{{- end }}\n";
    write("charts/web/templates/budget.yaml", &format!("{BUDGET_OF_WEB}{amounts}"));
    write("charts/web/values.yaml", "image: example/web:1\nreplicas: 2\nminAvailable: 1\n");
    write("apps/eu.yaml", &application("valuesObject: {minAvailable: 2}"));
    advises(&project, "pdb-blocks-eviction", "a `null` in `valuesObject` may get lost");
    write("charts/web/values.yaml", "image: example/web:1\nreplicas: 2\nminAvailable: 2\n");
    write(
        "apps/eu.yaml",
        &application("").replace("{}", "\n      values: |\n        replicas: 5\n        minAvailable: 3"),
    );
    advises(&project, "pdb-blocks-eviction", "as in `apps/eu.yaml`, then need `maxUnavailable: null`");
}

#[test]
fn help_names_the_label_that_an_include_overrides() {
    let Some((project, write)) = chart(2, false) else { return };
    write("charts/web/templates/_labels.tpl", "{{- define \"labels\" }}app: shop{{ end }}\n");
    let web = web_with("").replace("labels: {app: web}", "labels: {app: web, {{ include \"labels\" . }} }");
    write("charts/web/templates/web.yaml", &web);
    advises(&project, "object-rejected", "let the template print `app` once");
}

#[test]
fn a_file_of_values_may_win_over_those_that_are_written_out() {
    let helmfile = |values: &str| format!("releases:\n- name: web\n  chart: ./charts/web\n  {values}\n");
    let kustomization =
        |values: &str| format!("helmCharts: [{{name: web, valuesInline: {{replicas: 1}}, {values}}}]\n");
    for (file, text, is_blocked) in [
        ("helmfile.yaml", helmfile("values: [{replicas: 1}, many.yaml]"), false),
        ("helmfile.yaml", helmfile("values: [many.yaml, {replicas: 1}]"), true),
        ("helmfile.yaml", helmfile("values: [{replicas: 2}, many.yaml]\n  set: [{name: replicas, value: 1}]"), true),
        ("helmfile.yaml", helmfile("values: [{replicas: 1}]\n  setString: [{name: replicas, value: '3'}]"), false),
        ("helmfile.yaml", helmfile("values: [{replicas: 1}]\n  valuesTemplate: [many.yaml]"), false),
        ("helmfile.yaml", helmfile("values: [{replicas: 1}]\n  jsonPatches: [more.yaml]"), false),
        ("kustomization.yaml", kustomization("valuesFile: many.yaml"), true),
        ("kustomization.yaml", kustomization("valuesFile: many.yaml, valuesMerge: merge"), false),
        ("kustomization.yaml", kustomization("valuesMerge: merge"), false),
        ("kustomization.yaml", kustomization("additionalValuesFiles: [many.yaml]"), false),
    ] {
        let Some((project, write)) = chart(2, true) else { return };
        write("many.yaml", "replicas: 4\n");
        write(file, &text);
        assert_eq!(blocks(&project), is_blocked, "{text}");
    }
}
