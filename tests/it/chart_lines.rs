//! Findings keep their lines where templates compute with one another.

use crate::charts::{WEB, begin_chart, report};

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
