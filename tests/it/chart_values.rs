//! Values for production may spoil a chart that is right with its own.

use crate::chart_help::{advises, has_fix};
use crate::charts::{BUDGET_OF_WEB, WEB, begin_chart, diff, report, severities, web_with};

#[test]
fn later_values_take_a_field_away_with_null() {
    let pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: till}\nspec:\n  containers:\n  - name: till\n    \
               image: shop/till:4\n    readinessProbe:\n      {{- toYaml .Values.block | nindent 6 }}\n";
    let budget = [WEB, "---\n", BUDGET_OF_WEB, "  {{- toYaml .Values.block | nindent 2 }}\n"].concat();
    for (rule, template, [old, new], value) in [
        ("object-rejected", pod, ["httpGet", "tcpSocket"], "{port: 80}"),
        ("pdb-rejected", &budget, ["minAvailable", "maxUnavailable"], "1"),
    ] {
        let Some((chart, write)) = begin_chart("") else { return };
        write("templates/web.yaml", template);
        write("values.yaml", &format!("block:\n  {old}: {value}\n"));
        write("values-prod.yaml", &format!("block:\n  {new}: {value}\n"));
        advises(&chart, rule, " of values ");
        write("values-prod.yaml", &format!("block:\n  {new}: {value}\n  {old}: null\n"));
        assert_eq!(severities(&chart, rule), [""; 0]);
    }
}

#[test]
fn a_template_is_not_to_be_changed_for_one_file_of_values() {
    let template = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  type: {{ .Values.type }}\n  \
                    selector: {app: web}\n  ports:\n  - port: {{ .Values.port }}\n    nodePort: 30080\n---\n\
                    apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}\n\
                    spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}\n";
    for (values, rule, words) in [
        ("port: 81\n", "backend-port-unresolved", "by the expression that prints it there"),
        ("type: ClusterIP\n", "object-rejected", "1 other rendering may need this line as it is"),
    ] {
        let Some((chart, write)) = begin_chart("") else { return };
        write("templates/web.yaml", template);
        write("values.yaml", "type: NodePort\nport: 80\n");
        write("values-prod.yaml", values);
        advises(&chart, rule, words);
    }
}

#[test]
fn a_line_that_a_key_switches_on_goes_by_that_key() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "hold: true\n");
    let paused = "{{- if .Values.hold }}\n  paused: true\n  {{- end }}\n  replicas: 3";
    write("templates/web.yaml", &WEB.replace("replicas: 3", paused));
    advises(&chart, "rollout-paused", "`hold` switches the line on");
}

#[test]
fn a_block_of_values_is_not_to_be_left_empty() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("values.yaml", "updates:\n  hold: true\n");
    write("templates/web.yaml", &WEB.replace("replicas: 3", "paused: {{ .Values.updates.hold }}\n  replicas: 3"));
    advises(&chart, "rollout-paused", "write `updates: {}`");
}

#[test]
fn values_without_surge_are_not_left_with_no_way_to_update() {
    let strategy = "  replicas: {{ .Values.pods }}\n  strategy:\n    rollingUpdate:\n      \
                    maxSurge: {{ .Values.maxSurge }}\n      maxUnavailable: {{ .Values.maxUnavailable }}\n";
    for (own, is_told) in [("", true), ("maxUnavailable: 2\n", false)] {
        let Some((chart, write)) = begin_chart("web") else { return };
        write(".git/HEAD", "");
        write("web/values.yaml", "pods: 2\nmaxSurge: 1\nmaxUnavailable: 2\n");
        write("web/values-prod.yaml", &format!("pods: 6\nmaxSurge: 0 # no room\n{own}"));
        write("web/templates/web.yaml", &WEB.replace("  replicas: 3\n", strategy));
        let report = report(chart.path(), &["--isolated", "--select", "rollout-drops-all-pods"]);
        let help = report["diagnostics"][0]["help"].as_str().unwrap();
        assert_eq!(help.contains("values-prod.yaml`, then need `maxUnavailable: 1` of their own"), is_told, "{help}");
    }
}

#[test]
fn no_pod_is_restarted_with_a_password_that_the_upgrade_makes_anew() {
    let reads = "envFrom:\n  - secretRef:\n      name: login";
    let looks_up = "{{- $old := lookup \"v1\" \"Secret\" .Release.Namespace \"login\" }}\n";
    for (lines, above, entry, is_fixed) in [
        (reads, "", "password: {{ randAlphaNum 16 }}", false),
        (reads, looks_up, "password: {{ randAlphaNum 16 }}", true),
        (reads, "", "password: open-sesame", true),
        (reads, "", "nonce: {{ randAlphaNum 16 }}", true),
        ("workingDir: /login", "", "password: {{ randAlphaNum 16 }}", true),
    ] {
        let Some((chart, write)) = begin_chart("") else { return };
        let secret =
            format!("{above}apiVersion: v1\nkind: Secret\nmetadata: {{name: login}}\nstringData:\n  {entry}\n");
        write("templates/login.yaml", &secret);
        write(
            "templates/db.yaml",
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\nspec:\n  volumeClaimTemplates: []\n",
        );
        write("templates/web.yaml", &web_with(lines));
        assert_eq!(has_fix(&chart, "missing-prestop-delay"), is_fixed, "{lines} {secret}");
    }
}

#[test]
fn no_service_gets_the_pods_that_other_values_add() {
    let labelled =
        |version: &str| WEB.replace("labels: {app: web}", &format!("labels: {{app: web, version: {version}}}"));
    let next = labelled("3.0.0").replacen("{name: web}", "{name: next}", 1);
    let next = format!("{{{{- if .Values.next }}}}\n{}{{{{- end }}}}\n", next.split("---").next().unwrap());
    for (values, is_fixed) in [("next: false\n", true), ("next: true\n", false)] {
        let Some((chart, write)) = begin_chart("") else { return };
        let selector = "spec:\n  selector:\n    app: web\n    version: 2.4.1\n  ports: [{port: 80}]";
        let web = labelled("2.4.1").replace("spec: {selector: {app: web}, ports: [{port: 80}]}", selector);
        write("values.yaml", "next: false\n");
        write("values-prod.yaml", values);
        write("templates/web.yaml", &web);
        write("templates/next.yaml", &next);
        assert_eq!(has_fix(&chart, "service-selects-version"), is_fixed, "{values}");
    }
}

#[test]
fn no_budget_begins_to_count_where_a_script_sets_the_number_of_pods() {
    for (set, is_fixed) in [("tag=4", true), ("replicaCount=2", false)] {
        let Some((project, write)) = begin_chart("web") else { return };
        write(".git/HEAD", "");
        write("deploy.sh", &format!("helm upgrade --install web ./web --set {set}\n"));
        write("web/templates/web.yaml", WEB);
        write("web/templates/budget.yaml", &(BUDGET_OF_WEB.replace("/v1", "/v1beta1") + "  minAvailable: 2\n"));
        assert_eq!(diff(project.path(), "pdb-rejected").contains("+apiVersion: policy/v1"), is_fixed, "{set}");
    }
}
