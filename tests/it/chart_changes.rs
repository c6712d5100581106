//! What a change breaks in a chart, and what was wrong there before.

use std::path::Path;

use crate::charts::{BUDGET_OF_WEB, WEB, begin_chart, found, release, report, severities};
use crate::cli::git;

fn commit(folder: &Path) {
    git(folder, &["init", "--quiet"]);
    git(folder, &["add", "--all"]);
    git(folder, &["commit", "--quiet", "--message", "all"]);
}

fn news(folder: &Path) -> String {
    found(&report(folder, &["--since", "HEAD", "--min-severity", "warning"]))
}

/// Objects that only Helm can read.
fn template() -> String {
    WEB.replace("  replicas: 3", "  {{- if true }}\n  replicas: 3\n  {{- end }}")
}

#[test]
fn a_release_makes_no_old_finding_new() {
    let Some((chart, write)) = begin_chart("") else { return };
    let recipe = |version: &str| write("Chart.yaml", &format!("apiVersion: v2\nname: web\nversion: {version}\n"));
    let pods = |text: &str| write("templates/_pods.tpl", &format!("{{{{ define \"pods\" }}}}{text}{{{{ end }}}}"));
    let web = WEB.replace("replicas: 3", "replicas: {{ include \"pods\" . }}");
    recipe("1.0.0");
    pods("{{ .Values.pods }}");
    write("values.yaml", "pods: 3\n");
    write("templates/web.yaml", &web);
    write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: 2\n"));
    commit(chart.path());
    assert_eq!(severities(&chart, "missing-prestop-delay"), ["warning"]);

    recipe("1.1.0\nannotations: {artifacthub.io/changes: one more pod}");
    write("values.yaml", "pods: 4\n");
    for file in
        ["tests/web_test.yaml", "crds/shop.yaml", "values.schema.json", "README.md.gotmpl", "templates/NOTES.txt"]
    {
        write(file, "{}\n");
    }
    git(chart.path(), &["add", "--all"]);
    write("templates/web.yaml", &format!("# The shop.\n{web}"));
    assert_eq!(news(chart.path()), "");
    for (values, definition) in [("pods: 2\n", "{{ .Values.pods }}"), ("pods: 3\n", "2")] {
        write("values.yaml", values);
        pods(definition);
        let news = news(chart.path());
        assert!(news.ends_with(" pdb-blocks-eviction\n") && news.lines().count() == 1, "{news}");
    }
    std::fs::remove_file(chart.path().join("templates/budget.yaml")).unwrap();
    assert_eq!(news(chart.path()), "templates/_pods.tpl:1 missing-pdb\n");
}

#[test]
fn templates_that_are_tidied_up_make_no_old_finding_new() {
    for folder in ["web", ".helm"] {
        let Some((project, write)) = begin_chart(folder) else { return };
        let write = |file: &str, text: &str| write(&format!("{folder}/templates/{file}"), text);
        write("old/_web.tpl", &format!("{{{{ define \"web\" }}}}{WEB}{{{{ end }}}}"));
        write("old/all.yaml", "{{ include \"web\" . }}\n");
        commit(project.path());
        assert_eq!(severities(&project, "missing-prestop-delay"), ["warning"]);
        std::fs::remove_dir_all(project.path().join(folder).join("templates/old")).unwrap();
        let template = template();
        write("web.yaml", &template);
        assert_eq!(news(project.path()), "", "{folder}");

        commit(project.path());
        let (pods, service) = template.split_once("---\n").unwrap();
        write("web.yaml", service);
        write("pods.yaml", pods);
        assert_eq!(news(project.path()), "", "{folder}");
    }
}

#[test]
fn another_version_of_a_dependency_only_counts_where_it_is_downloaded() {
    let Some((chart, write)) = begin_chart("") else { return };
    let depend_on = |version: &str| {
        let list = format!("dependencies: [{{name: cache, version: {version}, repository: 'oci://shop.invalid'}}]\n");
        write("Chart.yaml", &format!("apiVersion: v2\nname: web\nversion: 1.0.0\n{list}"));
        write("Chart.lock", &list);
    };
    write("templates/web.yaml", &template());
    write(".gitignore", "charts\n");
    depend_on("1.0.0");
    commit(chart.path());
    depend_on("1.1.0");
    assert_eq!(news(chart.path()), "");
    write("charts/cache/Chart.yaml", "apiVersion: v2\nname: cache\nversion: 1.1.0\n");
    assert!(news(chart.path()).contains("missing-prestop-delay"));
}

#[test]
fn a_release_is_rendered_with_the_values_that_it_had() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let order = |pods: u8| write("order.yaml", &release(&format!("  values: {{pods: {pods}}}\n")));
    write("charts/web/values.yaml", "pods: 5\n");
    write("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.pods }}"));
    write("charts/web/templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: 2\n"));
    order(3);
    commit(project.path());
    order(4);
    assert_eq!(news(project.path()), "");
    order(2);
    assert!(news(project.path()).contains("pdb-blocks-eviction"));
}

#[test]
fn what_helm_cannot_read_is_an_error() {
    let Some((project, write)) = begin_chart("charts/web") else { return };
    let errors = || found(&report(project.path(), &["--isolated", "--select", "syntax-error"]));
    write("charts/web/templates/web.yaml", WEB);
    write("charts/web/values.yaml", "pods: 3\n  tag: 1\n");
    assert_eq!(errors(), "charts/web/values.yaml:2 syntax-error\n");
    write("charts/web/values.yaml", "image: {@//web:push}\n");
    assert_eq!(errors(), "");
    write("charts/web/values.yaml", "tag: ''\n");
    write("charts/web/templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.pods }"));
    assert_eq!(errors(), "charts/web/templates/web.yaml:5 syntax-error\n");
    // Whoever installs it may give the tag.
    write("charts/web/templates/web.yaml", "kind: Pod\nimage: web:{{ .Values.tag }}\n");
    assert_eq!(errors(), "");
    write("charts/web/templates/web.yaml", "image: {{ .Values.<CHARTNAME>.image }}\n");
    assert_eq!(errors(), "");
}

#[test]
fn what_reaches_production_is_new_though_other_values_had_it() {
    let Some((chart, write)) = begin_chart("") else { return };
    write("lameduck.yaml", "charts: [{path: ., values: [a.yaml]}, {path: ., values: [b.yaml]}]\n");
    write("templates/web.yaml", &WEB.replace("replicas: 3", "replicas: {{ .Values.pods }}"));
    write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: 2\n"));
    for (file, pods) in [("values.yaml", 5), ("a.yaml", 2), ("b.yaml", 4)] {
        write(file, &format!("pods: {pods}\n"));
    }
    commit(chart.path());
    write("b.yaml", "pods: 3\n");
    assert_eq!(news(chart.path()), "");
    write("b.yaml", "pods: 2\n");
    assert!(news(chart.path()).contains("pdb-blocks-eviction"));
}

#[test]
fn what_templates_read_beside_their_values_may_bring_something_new() {
    for (file, text, pods) in [
        ("Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\nappVersion: '3'\n", ".Chart.AppVersion"),
        ("env/prod.yaml", "pods: 3\n", "(.Files.Get \"env/prod.yaml\" | fromYaml).pods"),
    ] {
        let Some((chart, write)) = begin_chart("") else { return };
        std::fs::create_dir(chart.path().join("env")).unwrap();
        write("templates/web.yaml", &WEB.replace("replicas: 3", &format!("replicas: {{{{ {pods} }}}}")));
        write("templates/budget.yaml", &format!("{BUDGET_OF_WEB}  minAvailable: 2\n"));
        write(file, text);
        commit(chart.path());
        write(file, &text.replace('3', "2"));
        assert!(news(chart.path()).contains("pdb-blocks-eviction"), "{file}");
    }
}
