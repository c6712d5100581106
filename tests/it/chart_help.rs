//! What is said about a line of a template holds for all that it prints: in other releases, and in other rounds of a loop.

use tempfile::TempDir;

use crate::chart_installers::keeping_one;
use crate::charts::{BUDGET_OF_WEB, WEB, begin_chart, diff, print, release, report, served, severities, web_with};

/// Asserts that the help of a rule's first finding has some words.
#[track_caller]
pub(crate) fn advises(project: &TempDir, rule: &str, words: &str) {
    let report = report(project.path(), &["--isolated", "--select", rule]);
    let help = report["diagnostics"][0]["help"].as_str().unwrap();
    assert!(help.contains(words), "{help}");
}

/// Pods that are labelled after their release, and a Service that asks for `app: {name}`.
fn counting_on(name: &str) -> String {
    let (pods, service) = WEB.split_once("---").unwrap();
    let pods = pods.replace("app: web", "app: '{{ .Release.Name }}'");
    format!("{pods}---{}", service.replace("app: web", &format!("app: {name}")))
}

#[test]
fn a_release_is_called_as_it_is_ordered() {
    let application = |helm: &str| {
        format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: till}}\n\
             spec: {{source: {{path: charts/web, helm: {{{helm}}}}}}}\n"
        )
    };
    for (file, order, name) in [
        ("order.yaml", release("  values: {colour: red}\n"), "api"),
        ("order.yaml", release("  targetNamespace: shop\n"), "shop-api"),
        ("order.yaml", release("  targetNamespace: shop\n  releaseName: desk\n"), "desk"),
        ("order.yaml", application(""), "till"),
        ("order.yaml", application("releaseName: desk"), "desk"),
        ("order.yaml", application("releaseName: '${NAME}'"), "web"),
        ("helmfile.yaml", "releases: [{name: desk, chart: charts/web}]\n".to_owned(), "desk"),
    ] {
        let Some((project, write)) = begin_chart("charts/web") else { return };
        write(file, &order);
        for (wanted, findings) in [(name, 0), ("other", 1)] {
            write("charts/web/templates/web.yaml", &counting_on(wanted));
            assert_eq!(severities(&project, "service-selects-nothing").len(), findings, "{wanted}: {order}");
        }
    }
}

#[test]
fn what_an_expression_prints_is_not_to_be_written_out() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &counting_on("wbe"));
    advises(&chart, "service-selects-nothing", "give `app` the expression that prints `web` in the Deployment");
    assert_eq!(diff(chart.path(), "service-selects-nothing"), "");
    write("templates/web.yaml", &counting_on("wbe").replace("{{ .Release.Name }}", "web"));
    advises(&chart, "service-selects-nothing", "write `app: web`");
}

#[test]
fn a_slip_in_a_selector_is_not_that_of_the_definition_beside_it() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/_names.tpl", "{{- define \"name\" -}}\n{{ .Chart.Name }}\n{{- end }}\n");
    write("templates/web.yaml", &counting_on("{{ include \"name\" . }}x"));
    let report = report(chart.path(), &["--isolated", "--select", "service-selects-nothing"]);
    assert_eq!(report["diagnostics"][0]["file"], "templates/web.yaml");
}

#[test]
fn others_of_a_loop_keep_their_replicas() {
    let Some((chart, write)) = begin_chart("") else { return };
    let each = WEB.replace(": web", ": '{{ . }}'");
    write("templates/all.yaml", &format!("{{{{- range list \"till\" \"desk\" }}}}\n---\n{each}\n{{{{- end }}}}\n"));
    write(
        "templates/scaler.yaml",
        "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: till}\n\
         spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: till}, minReplicas: 2, maxReplicas: 9}\n",
    );
    advises(&chart, "replicas-fight-autoscaler", "only while this autoscaler is off");
    advises(&chart, "replicas-fight-autoscaler", "prints 1 other object");
    let of_both = report(chart.path(), &["--isolated", "--select", "missing-prestop-delay"]).to_string();
    assert!(of_both.contains("preStop") && !of_both.contains("other object"));
}

#[test]
fn help_speaks_of_the_values_that_decide() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "pods: 1\n");
    write("templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.pods }}"));
    advises(&chart, "single-replica", "set `pods: 2`");
    write("values.yaml", "api: {pods: 1}\nstrategy: {type: Recreate, rollingUpdate: {maxSurge: 1}}\n");
    write("templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.api.pods }}"));
    advises(&chart, "single-replica", "below `api` set `pods: 2`");
    write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}  maxUnavailable: {{{{ .Values.spare }}}}\n"));
    advises(&chart, "pdb-no-budget", "set the value");
    write("templates/web.yaml", &WEB.replace("replicas: 3", "strategy: {{- toYaml .Values.strategy | nindent 4 }}"));
    advises(&chart, "update-strategy-rejected", "`rollingUpdate: null` in the values");
}

#[test]
fn a_baseline_knows_a_finding_under_the_name_of_another_release() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let web = WEB.replace(": web", ": '{{ .Release.Name }}'");
    write("charts/web/templates/web.yaml", &web);
    print(project.path(), &["--write-baseline", "--baseline", "known.json"]);
    let new = || report(project.path(), &["--baseline", "known.json"])["diagnostics"].as_array().unwrap().len();
    write("order.yaml", &release(""));
    assert_eq!(new(), 0);
    write("charts/web/templates/web.yaml", &format!("{web}---\n{WEB}"));
    assert!(new() > 0, "an entry is for one object");
}

#[test]
fn a_default_of_the_template_undoes_an_empty_value() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "least: 3\n");
    write("templates/web.yaml", WEB);
    let amounts = "  minAvailable: {{ .Values.least | default 1 }}\n  maxUnavailable: {{ .Values.away }}\n";
    write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}{amounts}"));
    advises(&chart, "pdb-blocks-eviction", "whose `default` for `minAvailable` replaces");
}

#[test]
fn no_fix_meets_what_flux_changes_about_a_release() {
    let values =
        |of: &str| format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: all}}\ndata: {{values.yaml: '{of}'}}\n");
    let order = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps}\nspec:\n  path: ./base\n  \
                 patches: [{target: {kind: HelmRelease}, patch: '[{op: add, path: /spec/values, value: {grace: 3}}]'}]\n";
    let overlay = "resources: [../base]\npatches: [{path: more.yaml}]\n";
    for (severity, files) in [
        ("info", vec![("order.yaml", order.to_owned())]),
        ("warning", vec![("base/release.yaml", release("  values:\n    grace: ${GRACE}\n"))]),
        ("info", vec![("prod/more.yaml", values("grace: 3")), ("prod/kustomization.yaml", overlay.to_owned())]),
    ] {
        let Some((project, write)) = begin_chart("charts/web") else { return };
        write("charts/web/templates/web.yaml", &web_with(""));
        write("base/kustomization.yaml", "resources: [release.yaml, all.yaml]\n");
        write("base/release.yaml", &release("  valuesFrom: [{kind: ConfigMap, name: all}]\n"));
        write("base/all.yaml", &values("colour: red"));
        assert!(diff(project.path(), "missing-prestop-delay").contains("preStop"));
        for (path, text) in &files {
            write(path, text);
        }
        assert_eq!(diff(project.path(), "missing-prestop-delay"), "", "{files:?}");
        assert_eq!(severities(&project, "missing-prestop-delay"), [severity], "{files:?}");
    }
}

#[test]
fn the_image_that_a_new_chart_comes_with_stands_in_for_another() {
    let Some((chart, write)) = begin_chart("") else { return };
    for (image, found) in [("nginx:1.16.0", 0), ("nginx:1.16.1", 1)] {
        write("templates/web.yaml", &WEB.replace("example/web:1", image));
        assert_eq!(severities(&chart, "nginx-fast-shutdown").len(), found, "{image}");
    }
}

#[test]
fn a_port_that_is_called_after_its_release_is_not_written_out() {
    let Some((chart, write)) = begin_chart("") else { return };
    let ports = "containerPort: 80, name: '{{ .Release.Name }}'}], readinessProbe: {tcpSocket: {port: ready}}";
    write("templates/web.yaml", &WEB.replace("containerPort: 80}]", ports));
    advises(&chart, "probe-port-name-unknown", "give `port` the expression that prints `web`");
    let ports = ports.replace("{tcpSocket: {port: ready}}", "{tcpSocket: {port: {{ .Values.asked }} }}");
    write("values.yaml", "asked: ready\n");
    write("templates/web.yaml", &WEB.replace("containerPort: 80}]", &ports));
    advises(&chart, "probe-port-name-unknown", "give `port` the number of the port that is called `web`");
}

#[test]
fn a_chart_that_is_packed_with_one_version_keeps_its_selector() {
    let Some((project, write)) = begin_chart("web") else { return };
    write("lameduck.yaml", "");
    write("web/templates/web.yaml", &WEB.replace("app: web", "app: web, helm.sh/chart: 'web-{{ .Chart.Version }}'"));
    for (version, severity) in [("1.0.$BUILD", "error"), ("1.0.0", "info")] {
        write("release.sh", &format!("helm package web --version {version}\n"));
        assert_eq!(severities(&project, "selector-volatile-label"), [severity]);
    }
    write("release.sh", "");
    write(".github/workflows/pack.yml", "run: helm package ${{ matrix.chart }} --version ${{ inputs.number }}\n");
    for (called, version, severity) in
        [("pack", "1.0.$BUILD", "error"), ("tag", "1.0.0", "error"), ("pack", "1.0.0", "info")]
    {
        let job = format!("{{uses: ./.github/workflows/{called}.yml, with: {{number: {version}}}}}");
        write(".github/workflows/ship.yml", &format!("jobs:\n  build: {job}\n"));
        assert_eq!(severities(&project, "selector-volatile-label"), [severity], "{job}");
    }
}

#[test]
fn blocks_and_definitions_are_not_mended_as_single_lines() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "marks:\n  tier: 1\n");
    write("templates/_labels.tpl", "{{- define \"selected\" -}}\napp: web\n{{- end }}\n");
    write(
        "templates/web.yaml",
        "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\n  annotations:\n    {{- toYaml .Values.marks | nindent 4 }}\n  \
         labels:\n    {{- include \"selected\" . | nindent 4 }}\n    app: web\nspec: {ports: [{port: 80}]}\n",
    );
    advises(&chart, "wrong-type", "write `tier: \"1\"` (in the values)");
    advises(&chart, "duplicate-key", "not from a definition that a selector includes");
}

#[test]
fn no_fix_writes_the_name_of_one_release_among_other_labels() {
    let Some((chart, write)) = begin_chart("") else { return };
    let spread = "spec:\n      topologySpreadConstraints:\n        - maxSkew: 1\n          topologyKey: kubernetes.io/hostname\n          \
                  whenUnsatisfiable: ScheduleAnyway\n      containers: [{name: web, image: example/web:1}]";
    let web =
        WEB.replace("spec: {containers: [{name: web, image: example/web:1, ports: [{containerPort: 80}]}]}", spread);
    for (label, is_fixed) in
        [("release: '{{ .Release.Name }}'", false), ("shop: '{{ .Release.Name }}'", false), ("tier: front", true)]
    {
        write("templates/web.yaml", &web.replace("app: web", &format!("app: web, {label}")));
        assert_eq!(diff(chart.path(), "spread-selector-mismatch").contains("labelSelector"), is_fixed, "{label}");
    }
}

#[test]
fn no_fix_writes_a_field_of_one_kind_where_values_choose_the_kind() {
    let Some((chart, write)) = begin_chart("kind: Deployment\n") else { return };
    let slow = "apiVersion: apps/v1\nkind: KIND\nmetadata: {name: web}\nspec:\n  replicas: 2\n  \
                selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    spec:\n      \
                containers:\n        - name: web\n          image: example/web:1\n          \
                startupProbe: {tcpSocket: {port: 80}, periodSeconds: 10, failureThreshold: 90}\n";
    for (kind, is_fixed) in [("Deployment", true), ("{{ .Values.kind }}", false)] {
        write("templates/web.yaml", &slow.replace("KIND", kind));
        assert_eq!(
            diff(chart.path(), "progress-deadline-too-short").contains("progressDeadlineSeconds"),
            is_fixed,
            "{kind}"
        );
    }
}

#[test]
fn a_template_that_is_switched_off_is_not_refused() {
    let Some((chart, write)) = begin_chart("") else { return };
    let role = "apiVersion: rbac.authorization.k8s.io/v1beta1\nkind: Role\nmetadata: {name: web}\n";
    write("templates/web.yaml", &format!("{{{{- if .Values.enabled }}}}\n---\n{role}---\n{WEB}---\n{{{{- end }}}}\n"));
    for (enabled, found) in [(true, 1), (false, 0)] {
        write("values.yaml", &format!("enabled: {enabled}\n"));
        assert_eq!(severities(&chart, "kind-not-served").len(), found);
    }
}

#[test]
fn usual_slips_in_a_template_are_explained() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &format!("{{{{- if true }}}}\n{WEB}{{{{-end }}}}\n"));
    advises(&chart, "syntax-error", "write a space behind `{{-`");
    for (action, help) in [
        ("{{ if true }}", "close each `if`"),
        ("{{ - if true }}", "right at its brackets"),
        ("{{ .Values.a-b }}", "by `index .Values"),
        ("# Wrap it in `{{- if ... }}`.", "in a comment of YAML, too"),
    ] {
        write("templates/web.yaml", &format!("{action}\n{WEB}"));
        advises(&chart, "syntax-error", help);
    }
}

#[test]
fn a_switch_is_only_offered_if_it_may_guard_these_pods() {
    const INCLUDED: &str = "{{ include \"desk.pods\" . }}";
    for (folder, label, is_on, is_offered) in [
        ("", "app: web", false, true),
        ("", "app: desk", false, false),
        ("", INCLUDED, false, false),
        ("", "app: web", true, false),
        ("charts/cache/", "app: {{ .Chart.Name }}", false, false),
    ] {
        let Some((chart, write)) = begin_chart("") else { return };
        let selector = |label: &str| format!("spec:\n  selector:\n    matchLabels:\n      {label}\n");
        let desk = format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: desk}}\n{}  template:\n    \
             metadata: {{labels: {{app: desk}}}}\n    spec: {{containers: [{{name: desk, image: example/desk:1}}]}}\n",
            selector(INCLUDED)
        );
        let budget = [
            "{{ if .Values.guard }}{{ range .Values.zones }}\n",
            "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: it}\n",
            &selector(label),
            "  maxUnavailable: 1\n{{ end }}{{ end }}\n",
        ];
        write("charts/cache/Chart.yaml", "apiVersion: v2\nname: cache\nversion: 1.0.0\n");
        write("templates/_names.tpl", "{{ define \"desk.pods\" }}app: desk{{ end }}\n");
        write("templates/web.yaml", WEB);
        write("templates/desk.yaml", &desk);
        write(&format!("{folder}templates/budget.yaml"), &budget.concat());
        write(&format!("{folder}values.yaml"), &format!("guard: {is_on}\nzones: [{}]\n", if is_on { "" } else { "a" }));
        advises(&chart, "missing-pdb", if is_offered { "the chart has one" } else { "PodDisruptionBudget" });
    }
}

#[test]
fn a_switch_is_only_offered_for_a_dependency_that_it_names() {
    for (label, words) in [("web", "the chart has one"), ("'{{ .Values.own }}'", "add a PodDisruptionBudget")] {
        let Some((chart, write)) = begin_chart("") else { return };
        write("charts/web/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n");
        write("charts/web/templates/web.yaml", WEB);
        write("values.yaml", "guard: false\nown: desk\n");
        let budget = format!(
            "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {{name: it}}\n\
             spec: {{maxUnavailable: 1, selector: {{matchLabels: {{app: {label} }} }} }}\n"
        );
        write("templates/budget.yaml", &format!("{{{{ if .Values.guard }}}}\n{budget}{{{{ end }}}}\n"));
        advises(&chart, "missing-pdb", words);
    }
}

#[test]
fn a_longer_grace_period_is_not_enough_where_another_time_grows_with_it() {
    let Some((chart, write)) = begin_chart("") else { return };
    let web = |lines: &str| {
        web_with(lines)
            .replace("      containers:", "      terminationGracePeriodSeconds: {{ .Values.grace }}\n      containers:")
    };
    write("values.yaml", "grace: 35\nstop: '{{ sub .Values.grace 5 }}'\n");
    write("templates/web.yaml", &web("args: ['--wait={{ tpl .Values.stop . }}']"));
    advises(&chart, "missing-prestop-delay", "first give `values.yaml:2` a number of its own");

    write("values.yaml", "grace: 35\ngraceful: 35\n");
    write("templates/web.yaml", &web("lifecycle: {preStop: {exec: {command: [sleep, '{{ .Values.grace }}']}}}"));
    advises(&chart, "prestop-exceeds-grace-period", "first give `templates/web.yaml:15`");

    write("templates/web.yaml", &web("args: ['--wait={{ .Values.graceful }}']"));
    let report = report(chart.path(), &["--isolated", "--select", "missing-prestop-delay"]);
    assert!(
        report["diagnostics"][0]["help"]
            .as_str()
            .unwrap()
            .ends_with("45` to the pod (`terminationGracePeriodSeconds` is `grace` in the chart's values)"),
        "{report}"
    );
}

#[test]
fn a_list_of_members_may_follow_their_number() {
    let Some((chart, write)) = begin_chart("") else { return };
    let set = web_with("env: [{name: ZOO_SERVERS, value: '{{ range until 2 }}web-{{ . }}.web:2888 {{ end }}'}]");
    let set = set.replace("Deployment", "StatefulSet").replace("example/web:1", "zookeeper:3.9");
    write("templates/web.yaml", &set.replace("replicas: 3", "replicas: 2"));
    advises(&chart, "quorum-even-replicas", "unless the template makes that from the number");
}

#[test]
fn help_names_what_the_values_have_for_it() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "drains: false\nscaler:\n  api: \"v2beta2\"\n");
    write(
        "templates/web.yaml",
        &web_with("{{- if .Values.drains }}\nlifecycle: {preStop: {sleep: {seconds: 20}}}\n{{- end }}"),
    );
    write(
        "templates/scaler.yaml",
        "apiVersion: autoscaling/{{ .Values.scaler.api }}\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n",
    );
    advises(&chart, "missing-prestop-delay", "switch on the one that the chart has: `drains` adds it");
    advises(&chart, "kind-not-served", "below `scaler` set `api: v2`");
}

#[test]
fn no_hook_is_written_that_other_values_do_not_go_with() {
    let by_values = "{{- if .Values.hooks }}\nlifecycle: {{ toJson .Values.hooks }}\n{{- end }}";
    let own = "{{- else if .Values.paired }}\nlifecycle: {preStop: {exec: {command: [/resign]}}}\n{{- end }}";
    let recreate = "{{- if .Values.paired }}\n  strategy:\n    type: Recreate\n{{- end }}\n  template:";
    for (template, readme, is_fixed) in [
        (web_with(by_values), "", true),
        (web_with("{{- with .Values.hooks }}\n{{- toYaml . | nindent 8 }}\n{{- end }}"), "", false),
        (web_with("{{- with .Values.hooks }}\nenv:\n{{- toYaml . | nindent 8 }}\n{{- end }}"), "", true),
        (web_with(by_values), "Needs Kubernetes 1.24 or later.", false),
        (web_with(&by_values.replace("{{- end }}", own)), "", false),
        (web_with(by_values).replacen("  template:", recreate, 1), "", false),
    ] {
        let Some((chart, write)) = begin_chart("") else { return };
        write("values.yaml", "paired: false\nhooks: {}\n");
        write("README.md", readme);
        write("templates/web.yaml", &template);
        assert_eq!(has_fix(&chart, "missing-prestop-delay"), is_fixed, "{readme}{template}");
    }
}

#[test]
fn a_hook_is_written_once_where_environments_end_a_container_with_other_lines() {
    let by_branch = "{{- if .Values.tls }}\nargs: [--tls]\n{{- else }}\nargs: [--plain]\n{{- end }}";
    for end in ["{{- if .Values.tls }}\nargs: [--tls]\n{{- end }}", by_branch] {
        let Some((chart, write)) = begin_chart("") else { return };
        write("values.yaml", "tls: false\n");
        write("values-prod.yaml", "tls: true\n");
        write("templates/web.yaml", &web_with(end));
        let diff = diff(chart.path(), "missing-prestop-delay");
        assert_eq!(diff.matches("lifecycle:").count(), 1, "{end}\n{diff}");
    }
}

#[test]
fn a_value_of_one_object_changes_no_other_one_of_its_loop() {
    let Some((chart, write)) = begin_chart("") else { return };
    let one = WEB.replace("replicas: 3", "replicas: {{ $part.replicas }}").replace("web", "the-{{ $name }}");
    write(
        "templates/web.yaml",
        &format!("{{{{- range $name, $part := .Values.parts }}}}\n---\n{one}\n{{{{- end }}}}\n"),
    );
    write("values.yaml", "parts:\n  cart:\n    replicas: 1\n  till:\n    replicas: 2\n");
    let report = report(chart.path(), &["--isolated", "--select", "single-replica"]);
    let help = report["diagnostics"][0]["help"].as_str().unwrap();
    assert!(help.contains("below `parts.cart` set") && !help.contains("other object"), "{help}");
}

#[test]
fn a_hook_is_written_into_each_branch_that_has_a_container_of_its_own() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "tls: false\n");
    write("values-prod.yaml", "tls: true\n");
    let tls = web_with("args: [--tls]");
    let (head, container) = tls.split_at(tls.find("      - name: web\n").unwrap());
    let (container, tail) = container.split_once("\n---").unwrap();
    let other = container.replace("--tls", "--plain");
    let both =
        format!("{head}{{{{- if .Values.tls }}}}\n{container}\n{{{{- else }}}}\n{other}\n{{{{- end }}}}\n---{tail}");
    write("templates/web.yaml", &both);
    let diff = diff(chart.path(), "missing-prestop-delay");
    assert_eq!(diff.matches("lifecycle:").count(), 2, "{diff}");
}

#[test]
fn no_hook_outlasts_a_sidecar_that_other_values_add() {
    let proxy = "others: [{name: sql, image: 'cloud-sql-proxy:2', lifecycle: {preStop: {sleep: {seconds: 5}}}}]\n";
    let others = "\n      {{- range .Values.others }}\n      - {{ toJson . }}\n      {{- end }}\n---";
    for (values, is_fixed) in [("others: []\n", true), (proxy, false)] {
        let Some((chart, write)) = begin_chart("") else { return };
        write("values.yaml", "others: []\n");
        write("values-eu.yaml", values);
        write("templates/web.yaml", &web_with("").replacen("\n---", others, 1));
        assert_eq!(has_fix(&chart, "missing-prestop-delay"), is_fixed, "{values}");
    }
}

#[test]
fn a_chart_gets_a_hook_for_the_oldest_cluster_that_its_readme_allows() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &web_with(""));
    for (readme, hook) in [
        ("- Kubernetes 1.23+", "{exec:"),
        ("Kubernetes: `>=1.25.0-0`", "{exec:"),
        ("Kubernetes v1.31 or later", "{sleep:"),
        ("Kubernetes 1.25 removed PodSecurityPolicy", "{sleep:"),
    ] {
        write("README.md", readme);
        advises(&chart, "missing-prestop-delay", hook);
    }
}

#[test]
fn a_chart_in_the_folder_of_its_version_is_known_by_the_one_above() {
    let Some((project, write)) = begin_chart("web/1.2.0") else { return };
    std::fs::create_dir(project.path().join(".git")).unwrap();
    write("web/1.2.0/templates/web.yaml", &web_with(""));
    for (file, is_fixed) in [("proxy/2.1.0/lan.yaml", true), ("sites/web.yaml", false)] {
        write(file, "lifecycle: {preStop: {exec: {command: [/leave]}}}\n");
        assert_eq!(has_fix(&project, "missing-prestop-delay"), is_fixed, "{file}");
    }
}

#[test]
fn the_old_pod_of_a_published_chart_still_goes_first() {
    let Some((chart, write)) = begin_chart("") else { return };
    let strategy = "  strategy: {rollingUpdate: {maxUnavailable: 9}}\n  template:";
    write("templates/web.yaml", &WEB.replacen("  template:", strategy, 1));
    assert!(has_fix(&chart, "rollout-drops-all-pods"));
    write("README.md", "helm repo add shop https://charts.shop.example\n");
    assert!(!has_fix(&chart, "rollout-drops-all-pods"));
}

#[test]
fn a_short_grace_period_may_have_been_copied() {
    let Some((chart, write)) = begin_chart("") else { return };
    let grace = "terminationGracePeriodSeconds: {{ .Values.grace }}\n      containers:";
    write("templates/web.yaml", &web_with("").replace("containers:", grace));
    for (seconds, applicability) in [(10, "unsafe"), (30, "safe")] {
        write("values.yaml", &format!("grace: {seconds}\n"));
        let report = report(chart.path(), &["--isolated", "--select", "missing-prestop-delay"]);
        assert_eq!(report["diagnostics"][0]["fix"]["applicability"], applicability);
    }
}

/// Whether the one finding of a rule has a fix.
pub(crate) fn has_fix(chart: &TempDir, rule: &str) -> bool {
    let report = report(chart.path(), &["--isolated", "--select", rule]);
    assert_eq!(report["diagnostics"][0]["rule"], rule);
    !report["diagnostics"][0]["fix"].is_null()
}

#[test]
fn a_chart_is_left_over_with_the_only_folder_that_releases_it() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    write("lameduck.yaml", "");
    let ports = "containerPort: 80}], readinessProbe: {tcpSocket: {port: ready}}";
    write("charts/web/templates/web.yaml", &WEB.replace("containerPort: 80}]", ports));
    let apply = |name: &str| {
        let head = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization";
        write(
            &format!("clusters/{name}.yaml"),
            &format!("{head}\nmetadata: {{name: {name}}}\nspec: {{path: ./apps/{name}}}\n"),
        );
    };
    for name in ["api", "desk", "till"] {
        write(&format!("apps/{name}/kustomization.yaml"), "resources: [web.yaml]\n");
        write(&format!("apps/{name}/web.yaml"), WEB);
        apply(name);
    }
    write("apps/web/kustomization.yaml", "resources: [release.yaml]\n");
    write(
        "apps/web/release.yaml",
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\nspec:\n  values: {colour: red}\n  \
         chart: {spec: {chart: ./charts/web, sourceRef: {kind: GitRepository, name: flux-system}}}\n",
    );
    assert_eq!(severities(&project, "probe-port-name-unknown"), ["info"]);
    apply("web");
    assert_eq!(severities(&project, "probe-port-name-unknown"), ["error"]);
}

#[test]
fn values_say_why_there_is_one_pod() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.pods }}"));
    write("values.yaml", "pods: 3\n");
    for (comment, severity) in
        [("One replica, as the box has no room.", "info"), ("What the shop runs with.", "warning")]
    {
        write("values-production.yaml", &format!("# {comment}\npods: 1\n"));
        assert_eq!(severities(&chart, "single-replica"), [severity]);
    }
}

#[test]
fn help_for_a_budget_is_in_the_keys_of_the_values() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.replicaCount }}"));
    write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}  {{{{- toYaml .Values.budget | nindent 2 }}}}\n"));
    write("values.yaml", "replicaCount: 1\nbudget:\n  minAvailable: 1\n");
    advises(&chart, "pdb-blocks-eviction", "or set `replicaCount: 2`");
    write("values.yaml", "replicaCount: 3\nbudget:\n  minAvailable: 0\n");
    advises(&chart, "pdb-ineffective", "`maxUnavailable: 1` and `minAvailable: null`");
    let by_key = "{{- if hasKey .Values.budget \"minAvailable\" }}\n  minAvailable: {{ .Values.budget.minAvailable }}\n\
                  {{- else }}\n  maxUnavailable: {{ .Values.budget.maxUnavailable }}\n{{- end }}\n";
    write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}{by_key}"));
    advises(&chart, "pdb-ineffective", "`maxUnavailable: 1` in place of `minAvailable` in all values");
    write("values.yaml", "replicaCount: 1\n");
    write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: {{{{ .Values.replicaCount }}}}\n"));
    let report = report(chart.path(), &["--isolated", "--select", "pdb-blocks-eviction"]);
    assert_eq!(
        report["diagnostics"][0]["help"],
        "write `maxUnavailable: 1` in place of `minAvailable` in the template"
    );
}

#[test]
fn a_hook_of_the_chart_that_waits_for_its_seconds_is_advised_first() {
    let Some((chart, write)) = begin_chart("") else { return };
    let hook = "{{- if .Values.pause }}\nlifecycle: {preStop: {sleep: {seconds: {{ .Values.pause }} }}}\n{{- end }}";
    write("templates/web.yaml", &web_with(hook));
    for nothing in ["0", "''", "\"\""] {
        write("values.yaml", &format!("pause: {nothing}\n"));
        advises(&chart, "missing-prestop-delay", "switch on the one that the chart has: `pause` adds it");
    }
}

#[test]
fn a_hook_for_the_start_is_not_advised_as_a_delay() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "warms: false\n");
    write(
        "templates/web.yaml",
        &web_with("{{- if .Values.warms }}\nlifecycle: {postStart: {sleep: {seconds: 5}}}\n{{- end }}"),
    );
    let report = report(chart.path(), &["--select=missing-prestop-delay"]);
    assert!(report["diagnostics"][0]["help"].as_str().unwrap().starts_with("add `lifecycle"), "{report}");
}

#[test]
fn values_with_a_line_to_fill_in_are_not_broken() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", WEB);
    for (line, errors) in [("<ANNOTATIONS>", 0), ("__MORE_KEYS__", 0), ("LOG_LEVEL", 1)] {
        write("values.yaml", &format!("notes:\n  {line}\n  size: 1\n"));
        assert_eq!(severities(&chart, "syntax-error").len(), errors, "{line}");
    }
}

#[test]
fn a_share_of_none_is_not_empty_to_a_template() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "away: 100%\n");
    let strategy =
        "  replicas: 3\n  strategy:\n    rollingUpdate:\n      maxUnavailable: {{ .Values.away | default 1 }}\n";
    write("templates/web.yaml", &served(strategy));
    advises(&chart, "rollout-drops-all-pods", "in the values that is `\"0%\"`");
}

#[test]
fn the_default_of_one_pod_is_for_nobody_where_each_script_asks_for_more() {
    let Some((chart, write)) = keeping_one("replicas", "replicas: 1\n") else { return };
    write("live.yaml", "replicas: 3\n");
    write("charts/web/values-k8s.yaml", "replicas: 3\n");
    for (script, severity) in [
        ("CHART=charts/$NAME\nVALUES=$CHART/values-k8s.yaml\nhelm upgrade $NAME $CHART -f $VALUES\n", "info"),
        ("helm upgrade $NAME charts/$NAME -f charts/$NAME/values-eu.yaml\n", "error"),
        ("helm upgrade web ./charts/web --set replicas=3\n", "info"),
        ("helm upgrade web charts/web -f live.yaml\n", "info"),
        ("helm upgrade web charts/web -f live.yaml --set replicas=1\n", "error"),
        ("helm upgrade web charts/web --set worker.replicas=3\n", "error"),
        ("helm upgrade web charts/other --set replicas=3\n", "error"),
        ("helm upgrade web charts/web --set replicas=3\nhelm install trial charts/web\n", "error"),
    ] {
        write("deploy.sh", script);
        assert_eq!(severities(&chart, "pdb-blocks-eviction")[0], severity, "{script}");
    }
}

#[test]
fn a_script_may_ask_for_more_pods_beside_the_values_for_production() {
    let Some((chart, write)) = begin_chart("web") else { return };
    write(".git/HEAD", "");
    write("web/values.yaml", "replicas: 1\n");
    write("web/values-prod.yaml", "tag: 2\n");
    let web = WEB.replace("replicas: 3", "replicas: {{ .Values.replicas }}");
    write("web/templates/web.yaml", &web.replace("example/web:1", "'example/web:{{ .Values.tag | default 1 }}'"));
    write("web/templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: 1\n"));
    let release = "helm upgrade web ./web -f web/values-prod.yaml";
    for (more, severity, is_of_production) in [
        ("", "error", true),
        (" --set replicas=2", "info", true),
        (" --set replicas=2\nhelm upgrade web ./web -f web/values-$STAGE.yaml", "error", true),
        (" --set replicas=2\nhelm upgrade preview ./web", "error", false),
    ] {
        write("deploy.sh", &format!("{release}{more}\n"));
        let all = &report(chart.path(), &["--isolated", "--select", "pdb-blocks-eviction"])["diagnostics"];
        let found = all.as_array().unwrap().iter().min_by_key(|it| it["severity"] != "error").unwrap();
        assert_eq!(found["severity"], severity, "{more}");
        assert_eq!(found["message"].as_str().unwrap().contains("values-prod.yaml"), is_of_production, "{found}");
    }
}

#[test]
fn a_script_may_switch_the_budget_off_by_each_of_its_files() {
    let Some((chart, write)) = begin_chart("charts/web") else { return };
    write(".git/HEAD", "");
    write("charts/web/values.yaml", "replicas: 1\nguarded: true\n");
    write("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.replicas }}"));
    let budget = format!("{{{{ if .Values.guarded }}}}\n{BUDGET_OF_WEB}  minAvailable: 1\n{{{{ end }}}}\n");
    write("charts/web/templates/budget.yaml", &budget);
    write("shops/till.yaml", "guarded: false\n");
    write("shops/cart.yaml", "replicas: 2\n");
    write("desks/mail.yaml", "replicas: 2\n");
    write("desks/post.yaml", "replicas: 1\n");
    for (values, severity) in [
        ("-f shops/${{ matrix.shop }}.yaml --set tag=$TAG", "info"),
        ("-f desks/$DESK.yaml", "error"),
        ("-f nowhere/$DESK.yaml", "error"),
        ("-f shops/till.yaml --set guarded=true", "error"),
        ("-f shops/till.yaml && helm install other charts/web", "error"),
        ("-f shops/till.yaml\nhelm install $NAME $CHART", "error"),
    ] {
        write("deploy.sh", &format!("helm upgrade web ./charts/web {values}\n"));
        assert_eq!(severities(&chart, "pdb-blocks-eviction")[0], severity, "{values}");
    }
}

#[test]
fn an_error_of_a_default_is_for_nobody_where_each_script_has_another_number() {
    let Some((chart, write)) = begin_chart("web") else { return };
    write(".git/HEAD", "");
    write("web/values.yaml", "delay: 45\n");
    write(
        "web/templates/web.yaml",
        &web_with("lifecycle: {preStop: {exec: {command: [sleep, '{{ .Values.delay }}']}}}"),
    );
    write("live.yaml", "delay: 10\n");
    for (values, severity) in [
        ("-f live.yaml", "info"),
        ("-f live.yaml --set delay=45", "error"),
        ("--set delay=60", "error"),
        ("-f live.yaml\nhelm install trial ./web", "error"),
    ] {
        write("deploy.sh", &format!("helm upgrade web ./web {values}\n"));
        assert_eq!(severities(&chart, "prestop-exceeds-grace-period")[0], severity, "{values}");
    }
}

#[test]
fn the_defaults_of_a_chart_are_for_nobody_where_it_is_only_installed_within_another() {
    let Some((chart, write)) = begin_chart("charts/web") else { return };
    write(".git/HEAD", "");
    write("charts/web/values.yaml", "replicas: 1\n");
    write("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.replicas }}"));
    write("charts/web/templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: 1\n"));
    let dependency = "dependencies: [{name: web, version: 1.0.0, repository: 'file://../charts/web'}]";
    write("shop/Chart.yaml", &format!("apiVersion: v2\nname: shop\nversion: 1.0.0\n{dependency}\n"));
    for (pods, script, severity) in [
        (3, "helm upgrade shop ./shop", "info"),
        (1, "helm upgrade shop ./shop", "error"),
        (3, "helm upgrade shop ./shop\nhelm upgrade web charts/web --set replicas=1", "error"),
        (3, "", "error"),
    ] {
        write("shop/values.yaml", &format!("web: {{replicas: {pods}}}\n"));
        write("deploy.sh", script);
        let report = report(chart.path(), &["--isolated", "--select", "pdb-blocks-eviction"]);
        let worst =
            report["diagnostics"].as_array().unwrap().iter().min_by_key(|it| it["severity"] != "error").unwrap();
        assert_eq!(worst["severity"], severity, "{pods} {script}");
    }
}

#[test]
fn a_chart_is_told_of_keda_and_its_partials_are_no_manifests() {
    let Some((chart, write)) = begin_chart("web") else { return };
    write("web/templates/web.yaml", &WEB.replace("  replicas: 3\n", ""));
    write("web/templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: 2\n"));
    write(
        "web/templates/scaler.yaml",
        "{{ if .Capabilities.APIVersions.Has \"keda.sh/v1alpha1\" }}\napiVersion: keda.sh/v1alpha1\nkind: ScaledObject\n\
         metadata: {name: web}\nspec: {scaleTargetRef: {name: web}, minReplicaCount: 3}\n{{ end }}\n",
    );
    write("web/templates/_sketch.yaml", "apiVersion: v1\n  kind: Service\n  metadata: {name: web}\n");
    let report = report(chart.path(), &["--isolated", "--select", "pdb-blocks-eviction,syntax-error"]);
    assert_eq!(report["diagnostics"], serde_json::json!([]));
}

#[test]
fn a_selector_for_a_template_is_not_written_as_it_was_rendered() {
    let Some((chart, write)) = begin_chart("web") else { return };
    write(
        "web/templates/web.yaml",
        "apiVersion: apps/v1beta1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    metadata:\n      \
         labels:\n        app: {{ .Release.Name }}\n        version: 1.4.2\n    spec:\n      containers: [{name: web, image: web}]\n",
    );
    advises(&chart, "kind-not-served", "{matchLabels: {app: web}}`, which leaves out what changes with a release");
    advises(&chart, "kind-not-served", "with the expressions that print these labels");
}

#[test]
fn other_values_are_not_left_with_both_amounts() {
    let Some((chart, write)) = begin_chart("web") else { return };
    let amount = |key: &str| format!("  {{{{- with .Values.{key} }}}}\n  {key}: {{{{ . }}}}\n  {{{{- end }}}}\n");
    write(".git/HEAD", "");
    write("web/values.yaml", "minAvailable: 3\n");
    write("web/values-eu.yaml", "minAvailable: 2\n");
    write("web/templates/web.yaml", WEB);
    write("web/templates/budget.yaml", &[BUDGET_OF_WEB, &amount("minAvailable"), &amount("maxUnavailable")].concat());
    advises(&chart, "pdb-blocks-eviction", "values-eu.yaml`, then need `maxUnavailable: null`");
}

#[test]
fn a_new_hook_names_the_values_that_it_does_not_suit() {
    let Some((chart, write)) = begin_chart("web") else { return };
    write(".git/HEAD", "");
    let grace = "      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | default 60 }}\n      containers:";
    let web = web_with("lifecycle: {{- toYaml .Values.lifecycle | nindent 10 }}");
    write("web/templates/web.yaml", &web.replace("      containers:", grace));
    write("web/values.yaml", "lifecycle: {}\n");
    write("web/values-eu.yaml", "lifecycle: {preStop: {exec: {command: [/leave]}}}\n");
    write("web/values-us.yaml", "terminationGracePeriodSeconds: 5\n");
    advises(&chart, "missing-prestop-delay", "values-eu.yaml` may, then need `sleep: null`");
    advises(&chart, "missing-prestop-delay", "values-us.yaml`, has to grow with it");
}

#[test]
fn a_block_that_values_inherit_is_taken_away_by_null() {
    let Some((chart, write)) = begin_chart("web") else { return };
    let pod = "spec:\n      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]\n      containers:";
    let web = web_with("volumeMounts: [{name: data, mountPath: /data}]").replace("spec:\n      containers:", pod);
    let strategy = "  strategy: {{- toYaml .Values.strategy | nindent 4 }}\n  template:";
    write("web/templates/web.yaml", &web.replace("replicas: 3", "replicas: 1").replace("  template:", strategy));
    let claim =
        "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\nspec: {accessModes: [ReadWriteOnce]}\n";
    write("web/templates/claim.yaml", claim);
    write("web/values.yaml", "strategy:\n  type: RollingUpdate\n  rollingUpdate: {maxUnavailable: 0}\n");
    advises(&chart, "rwo-volume-blocks-surge", "`type: Recreate` and `rollingUpdate: null`");
}

#[test]
fn an_amount_that_is_printed_empty_gets_no_second_one() {
    let Some((chart, write)) = begin_chart("web") else { return };
    write("web/templates/web.yaml", WEB);
    write("web/templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: {{{{ .Values.least }}}}\n"));
    advises(&chart, "pdb-no-budget", "in the place of that line");
    let report = report(chart.path(), &["--isolated", "--select", "pdb-no-budget"]);
    assert!(report["diagnostics"][0]["fix"].is_null(), "{report}");
}

#[test]
fn a_switch_for_a_budget_is_shown_where_no_template_has_one() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", WEB);
    for (is_on, places) in [(true, 1), (false, 0)] {
        write("values.yaml", &format!("replicas: 3\npodDisruptionBudget:\n  enabled: {is_on}\n"));
        let report = report(chart.path(), &["--isolated", "--select", "missing-pdb"]);
        let related = report["diagnostics"][0]["related"].as_array().unwrap().iter();
        let idle = related.filter(|it| it["message"] == "no template makes a budget of this" && it["line"] == 3);
        assert_eq!(idle.count(), places, "{report}");
    }
}

#[test]
fn empty_defaults_of_a_rollout_are_left_to_whoever_installs_it() {
    let Some((chart, write)) = begin_chart("") else { return };
    let rollout = WEB.replace("apps/v1\nkind: Deployment", "argoproj.io/v1alpha1\nkind: Rollout");
    write("templates/web.yaml", &rollout.replace("replicas: 3", "strategy: {{ toJson .Values.strategy }}"));
    for (strategy, findings) in [
        ("{canary: {}, blueGreen: {}}", 0),
        ("{canary: {}, blueGreen: {activeService: web}}", 1),
        ("{canary: {steps: [{pause: {duration: ''}}]}}", 0),
        ("{canary: {steps: [{pause: {duration: 1d}}]}}", 1),
    ] {
        write("values.yaml", &format!("strategy: {strategy}\n"));
        assert_eq!(severities(&chart, "argo-rollout-invalid").len(), findings, "{strategy}");
    }
}

#[test]
fn a_new_field_stays_out_of_the_condition_of_another() {
    let optional = |field: &str| format!("{{{{- if .Values.account }}}}\n      {field}\n      {{{{- end }}}}");
    for field in [
        optional("serviceAccountName: web"),
        optional("volumes: []"),
        optional("{{- include \"always\" . | nindent 6 }}"),
        "{{- include \"sometimes\" . | nindent 6 }}".to_owned(),
    ] {
        let Some((project, write)) = begin_chart("") else { return };
        write(
            "templates/_helpers.tpl",
            "{{- define \"always\" -}}\nserviceAccountName: web\n{{- end }}\n\
             {{- define \"sometimes\" -}}\n{{- if .Values.account }}\nserviceAccountName: web\n{{- end }}\n{{- end }}\n",
        );
        let first = format!("      {field}\n      containers:");
        let web = web_with("lifecycle: {preStop: {sleep: {seconds: 30}}}").replace("      containers:", &first);
        write("templates/web.yaml", &web);
        write("values.yaml", "account: true\n");
        print(project.path(), &["--isolated", "--select", "prestop-exceeds-grace-period", "--fix"]);
        assert_ne!(std::fs::read_to_string(project.path().join("templates/web.yaml")).unwrap(), web, "{field}");
        write("values.yaml", "account: false\n");
        assert_eq!(severities(&project, "prestop-exceeds-grace-period"), [""; 0], "{field}");
    }
}

#[test]
fn no_fix_meets_what_a_switch_would_print() {
    let graces = "      {{- if .Values.quick }}\n      terminationGracePeriodSeconds: SIGN\n      {{- else }}\n      \
                  terminationGracePeriodSeconds: 30\n      {{- end }}\n      containers:";
    let script =
        "command:\n- sh\n- -c\n- |\n  cd /app\n  node migrate.js\nSIGN\nlifecycle: {preStop: {sleep: {seconds: 10}}}";
    let more = "  {{- if .Values.more }}\n          node server.js\n          {{- end }}";
    let budget = format!("---\n{BUDGET_OF_WEB}  maxUnavailable: 1\n");
    let rolled = |strategy: &str, field: &str| {
        web_with(field).replace("replicas: 3", &format!("replicas: 8\n  strategy:\n    type: {strategy}")) + &budget
    };
    let local = web_with("SIGN").replace("kind: Deployment", "kind: DaemonSet").replace("  replicas: 3\n", "")
        + "---\napiVersion: v1\nkind: Service\nmetadata: {name: near}\n\
           spec: {internalTrafficPolicy: Local, selector: {app: web}, ports: [{port: 80}]}\n";
    for (rule, template, harmless, sign) in [
        ("missing-prestop-delay", web_with("").replace("      containers:", graces), "60", "1"),
        (
            "shell-wrapper-blocks-sigterm",
            web_with(script),
            "{{- with .Values.env }}\n        env:\n        {{- end }}",
            more,
        ),
        ("rollout-exceeds-pdb", rolled("SIGN", ""), "RollingUpdate", "{{ default \"RollingUpdate\" .Values.type }}"),
        ("daemonset-node-gap", local, "", "{{- if .Values.host }}\n      hostNetwork: true\n      {{- end }}"),
    ] {
        let Some((project, write)) = begin_chart("") else { return };
        for (words, is_fixed) in [(harmless, true), (sign, false)] {
            write("templates/web.yaml", &template.replace("SIGN", words));
            assert_eq!(severities(&project, rule).len(), 1, "{rule}: {words}");
            assert_eq!(!diff(project.path(), rule).is_empty(), is_fixed, "{rule}: {words}");
        }
    }
}

#[test]
fn no_field_is_written_beside_values_that_a_definition_prints() {
    for (body, is_fixed) in
        [("priorityClassName: {{ toYaml .Values.more }}", true), ("{{ toYaml .Values.more }}", false)]
    {
        let Some((project, write)) = begin_chart("") else { return };
        write("templates/_helpers.tpl", &format!("{{{{- define \"more\" -}}}}\n{body}\n{{{{- end }}}}\n"));
        let more = "      {{- if .Values.more }}\n      {{- include \"more\" . | nindent 6 }}\n      {{- end }}\n      containers:";
        let web = web_with("lifecycle: {preStop: {sleep: {seconds: 30}}}");
        write("templates/web.yaml", &web.replace("      containers:", more));
        assert_eq!(!diff(project.path(), "prestop-exceeds-grace-period").is_empty(), is_fixed, "{body}");
    }
}

#[test]
fn a_switch_for_the_network_of_the_node_keeps_no_fix_that_lets_old_pods_go_first() {
    let Some((project, write)) = begin_chart("") else { return };
    let quota = "---\napiVersion: v1\nkind: ResourceQuota\nmetadata: {name: all}\nspec: {hard: {pods: 20}}\n";
    let strategy = "replicas: 3\n  strategy:\n    rollingUpdate:\n      maxSurge: 2\n      maxUnavailable: 3";
    let web = web_with("").replace("      containers:", "      hostNetwork: {{ .Values.host }}\n      containers:");
    write("values.yaml", "host: false\n");
    write("templates/web.yaml", &(web.replace("replicas: 3", strategy) + quota));
    assert!(diff(project.path(), "rollout-drops-all-pods").contains("+      maxSurge: 0"));
}

#[test]
fn a_chart_that_kustomize_has_pulled_gets_no_fix() {
    for (folder, is_fixed) in [("charts/web-1.0.0/web", false), ("charts/web-eu/web", true)] {
        let Some((project, write)) = begin_chart(folder) else { return };
        write(&format!("{folder}/templates/web.yaml"), &web_with(""));
        assert_eq!(diff(project.path(), "missing-prestop-delay").contains("preStop"), is_fixed, "{folder}");
    }
}

#[test]
fn a_refused_value_is_mended_by_its_key() {
    let Some((project, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &web_with("imagePullPolicy: {{ .Values.image.pull }}"));
    write("values.yaml", "image:\n  pull: always\n");
    advises(&project, "object-rejected", "below `image` set `pull: Always`");
}

#[test]
fn lost_requests_stop_no_release_but_that_of_flux() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let twice = "resources:\n  requests: {cpu: 1}\nresources:\n  limits: {cpu: 1}";
    write("charts/web/templates/web.yaml", &web_with(twice));
    assert_eq!(severities(&project, "duplicate-key"), ["warning"]);
    write("release.yaml", &release(""));
    assert_eq!(severities(&project, "duplicate-key"), ["error"]);
}

#[test]
fn no_template_gets_a_command_that_one_of_its_images_lacks() {
    for (image, is_fixed) in [("example/web:2", true), ("gcr.io/distroless/static:nonroot", false)] {
        let Some((project, write)) = begin_chart("") else { return };
        write("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\nkubeVersion: '>=1.26.0-0'\n");
        write("templates/web.yaml", &web_with("").replace("example/web:1", "{{ .Values.image }}"));
        write("values.yaml", &format!("image: {image}\n"));
        write("values-prod.yaml", "image: example/web:1\n");
        assert_eq!(diff(project.path(), "missing-prestop-delay").contains("sleep"), is_fixed, "{image}");
    }
}

#[test]
fn a_template_without_a_strategy_is_told_to_get_one() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &web_with("").replace("containerPort: 80", "containerPort: 80, hostPort: 80"));
    advises(&chart, "hostport-blocks-surge", "the template needs a `strategy` for that");
}

#[test]
fn a_hook_in_the_values_is_merged_with_those_of_other_files() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/web.yaml", &web_with("lifecycle: {{- toYaml .Values.lifecycle | nindent 10 }}"));
    write("values.yaml", "lifecycle: {preStop: {tcpSocket: {port: 80}}}\n");
    advises(&chart, "prestop-tcp-socket", "a later one with a command needs `sleep: null`");
}

#[test]
fn no_budget_is_added_to_manifests_that_a_chart_of_budgets_guards() {
    for (app, is_built, is_fixed) in [("web", false, false), ("web", true, false), ("till", false, true)] {
        let Some((project, write)) = begin_chart("charts/guards") else { return };
        write(
            "charts/guards/templates/budget.yaml",
            &BUDGET_OF_WEB
                .replace("app: web", &format!("app: {app}"))
                .replace("name: web", "name: '{{ .Release.Name }}'"),
        );
        write("k8s/web.yaml", WEB);
        if is_built {
            write("k8s/kustomization.yaml", "resources: [web.yaml]\n");
        }
        assert_eq!(!diff(project.path(), "missing-pdb").is_empty(), is_fixed, "{app}, {is_built}");
    }
}

#[test]
fn a_version_stays_in_a_selector_for_values_that_run_several() {
    let Some((chart, write)) = begin_chart("") else { return };
    let labels = "{app: web, app.kubernetes.io/version: {{ $version }} }";
    let web = WEB.replace("{name: web}", "{name: 'web-{{ $at }}'}").replace("web:1,", "web:{{ $version }},");
    let web = web.replace("{labels: {app: web}}", &format!("{{labels: {labels}}}"));
    let web = web.replace("{selector: {app: web}", &format!("{{selector: {labels}"));
    write(
        "templates/web.yaml",
        &format!("{{{{ range $at, $version := .Values.versions }}}}\n---\n{web}{{{{ end }}}}\n"),
    );
    write("values.yaml", "versions: [1.4.2]\n");
    let help =
        || report(chart.path(), &["--isolated", "--select", "service-selects-version"])["diagnostics"].to_string();
    assert!(help().contains("out of the selector") && !help().contains("versions apart"), "{}", help());
    write("values-prod.yaml", "versions: [1.4.2, 2.0.1]\n");
    assert!(help().contains("with values-prod.yaml` this line keeps versions apart"), "{}", help());
}

#[test]
fn a_default_for_the_minimum_does_not_count_where_the_other_amount_comes_first() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "budget: {minAvailable: 3}\n");
    write("templates/web.yaml", WEB);
    let least = "  minAvailable: {{ .Values.budget.minAvailable | default 1 }}\n";
    let most = "{{ if .Values.budget.maxUnavailable }}\n  maxUnavailable: {{ .Values.budget.maxUnavailable }}\n";
    for (amounts, takes_change) in [
        (format!("{most}{{{{ else }}}}\n{least}{{{{ end }}}}\n"), false),
        (format!("{most}{{{{ end }}}}\n{least}"), true),
    ] {
        write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}{amounts}"));
        let report = report(chart.path(), &["--isolated", "--select", "pdb-blocks-eviction"]);
        let help = report["diagnostics"][0]["help"].as_str().unwrap();
        assert_eq!(help.contains("a change of the template"), takes_change, "{help}");
    }
}

#[test]
fn an_image_that_a_chart_leaves_open_is_built_by_the_only_dockerfile() {
    let Some((project, write)) = begin_chart("chart") else { return };
    write(".git/HEAD", "");
    write("Dockerfile", "FROM python:3.13-slim\nCOPY . .\nCMD bin/web | tee log\n");
    write(
        "chart/templates/web.yaml",
        &WEB.replace("example/web:1", "'{{ .Values.image.repository }}:{{ .Values.image.tag }}'"),
    );
    for values in ["image: {repository: null, tag: null}\n", "level: info\n"] {
        write("chart/values.yaml", values);
        advises(&project, "shell-wrapper-blocks-sigterm", "in `Dockerfile`, line 3");
    }
}
