//! Findings keep their lines where templates compute with one another.

use tempfile::TempDir;

use crate::chart_help::advises;
use crate::charts::{WEB, begin_chart, diff, pack_source, report};

#[test]
fn a_template_reads_the_fields_of_another_one() {
    let Some((chart, write)) = begin_chart("") else { return };
    let map = "{{- define \"key\" }}pods{{ end -}}\n{{/* Sizes. */ -}}\napiVersion: v1\nkind: ConfigMap\n\
               metadata: {name: web}\ndata: { {{- include \"key\" . }}: '1'}\n";
    let pods = "replicas: {{ (include (print $.Template.BasePath \"/map.yaml\") . | fromYaml).data.pods | trim }}";
    write("templates/map.yaml", map);
    write("templates/web.yaml", &WEB.replace("replicas: 3", pods));
    let report = report(chart.path(), &["--select", "single-replica"]);
    let line = WEB.lines().position(|line| line.contains("replicas: 3")).unwrap() + 1;
    assert_eq!(report["diagnostics"][0]["line"], line, "{report}");
}

/// A library in the manner of Helm's manual: what a chart defines is merged into its object, and into its container.
const LIBRARY: &str = r#"{{- define "merge" -}}
{{- $own := fromYaml (include (index . 1) (first .)) | default dict -}}
{{- toYaml (merge $own (fromYaml (include (index . 2) (first .)))) -}}
{{- end -}}
{{- define "emit" }}{{ $text := trim . }}{{ $text }}{{ end -}}
{{- define "container" -}}
name: "web"
image: example/web:1
{{- end -}}
{{- define "deployment" -}}
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, annotations: {größe: 'ä'}}
spec:
  replicas: {{ .Values.pods }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {{ include "merge" (list . "ports" "container") | indent 8 | trim }}
{{- end -}}
"#;

const MERGED: &str = r#"{{ include "merge" (list . "own" "deployment") }}"#;

/// A template that prints the library's Deployment by an action, with a text of its `own` for it.
fn user(action: &str, own: &str) -> String {
    let (_, service) = WEB.split_once("---").unwrap();
    let define = |name: &str, text: &str| format!("{{{{- define \"{name}\" }}}}\n{text}\n{{{{- end }}}}\n");
    format!("{}{}{action}\n---{service}", define("own", own), define("ports", "ports: [{containerPort: 80}]"))
}

/// The line of a rule's first finding, as it is written.
fn line_of(chart: &TempDir, rule: &str) -> String {
    let report = report(chart.path(), &["--isolated", "--select", rule]);
    let found = &report["diagnostics"][0];
    let text = std::fs::read_to_string(chart.path().join(found["file"].as_str().unwrap())).unwrap();
    text.lines().nth(usize::try_from(found["line"].as_u64().unwrap()).unwrap() - 1).unwrap().trim().to_owned()
}

#[test]
fn a_field_of_a_computed_object_is_where_it_is_written() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/_library.tpl", LIBRARY);
    write("values.yaml", "pods: 1\n");
    for action in [MERGED, r#"{{ include "emit" (include "deployment" .) }}"#] {
        write("templates/web.yaml", &user(action, "spec: {minReadySeconds: 5}"));
        assert_eq!(line_of(&chart, "single-replica"), "replicas: {{ .Values.pods }}");
        assert_eq!(line_of(&chart, "missing-prestop-delay"), "name: \"web\"");
        advises(&chart, "single-replica", "set `pods: 2`");
        assert!(diff(chart.path(), "single-replica").contains("+pods: 2"));
    }
    for pods in [1, 3] {
        write("values.yaml", &format!("pods: {pods}\n"));
        write("templates/web.yaml", &user(MERGED, "spec:\n  replicas: 1"));
        assert_eq!(line_of(&chart, "single-replica"), "replicas: 1");
    }
}

#[test]
fn a_definition_that_may_only_run_once_leaves_the_action() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/_library.tpl", LIBRARY);
    write("values.yaml", "pods: 1\n");
    let once = r#"{{ if .Values.seen }}{{ fail "twice" }}{{ end }}{{ $_ := set .Values "seen" true }}"#;
    write("templates/web.yaml", &user(MERGED, once));
    assert!(line_of(&chart, "single-replica").starts_with("{{- toYaml (merge"));
}

#[test]
fn an_object_of_a_packed_library_is_where_it_is_included() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("source/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\ntype: library\n");
    write("source/templates/_library.tpl", LIBRARY);
    pack_source(&chart, &write);
    write("values.yaml", "pods: 3\n");
    for action in [r#"{{ include "deployment" . }}"#, MERGED] {
        write("templates/web.yaml", &user(action, "spec:\n  paused: true"));
        assert_eq!(line_of(&chart, "missing-prestop-delay"), action);
        advises(&chart, "missing-prestop-delay", "is in a packed chart");
    }
    assert_eq!(line_of(&chart, "rollout-paused"), "paused: true");
}

#[test]
fn a_text_that_helm_cannot_merge_is_no_field_to_remove() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("templates/_library.tpl", LIBRARY);
    write("templates/web.yaml", &user(MERGED, "spec: replicas: 2"));
    advises(&chart, "misspelled-field", "gives to `fromYaml`, all of which is lost: line 2");
}

#[test]
fn a_block_without_an_end_is_shown() {
    let Some((chart, write)) = begin_chart("") else { return };
    for rest in [WEB, "{{ define \"next\" }}{{ if 1 }}{{ end }}"] {
        write("templates/web.yaml", &format!("{{{{ if 1 }}}}{{{{ end }}}}\n{{{{ with .Values }}}}\n{rest}"));
        let report = report(chart.path(), &["--select", "syntax-error"]);
        assert_eq!(report["diagnostics"][0]["related"][0]["line"], 2, "{report}");
    }
}
