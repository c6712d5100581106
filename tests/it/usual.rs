//! The report that is written when no format is named.

use crate::cli::{project, run};

/// Two pods, and a budget that lets none of them go.
fn blocked(name: &str, namespace: &str) -> String {
    format!(
        "\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}, namespace: {namespace}}}
spec:
  replicas: 2
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec: {{containers: [{{name: app, image: example/app:1}}]}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{name: {name}, namespace: {namespace}}}
spec:
  minAvailable: 2
  selector: {{matchLabels: {{app: {name}}}}}
"
    )
}

#[test]
fn of_many_findings_each_cause_is_told_once_and_the_worst_first() {
    let mut files: Vec<(String, String)> =
        (10..30).map(|n| (format!("apps/{n}.yaml"), blocked(&format!("app-{n}"), "shop"))).collect();
    files.push(("apps/00.yaml".into(), "apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec: {ports: [\n".into()));
    let files: Vec<(&str, &str)> = files.iter().map(|(path, text)| (path.as_str(), text.as_str())).collect();
    let folder = project(&files);
    let (code, report, _) = run(&folder, &[]);
    assert_eq!(code, 1);
    let told: Vec<&str> = report.lines().filter(|line| line.trim().starts_with("error[")).collect();
    assert_eq!(told.len(), 2, "{report}");
    assert!(told.first().is_some_and(|first| first.contains("pdb-blocks-eviction")), "{report}");
    assert!(report.contains("apps/10.yaml") && report.contains("19 more place"), "{report}");
    assert!(report.lines().count() < 60, "{report}");
    let (_, full, _) = run(&folder, &["--output-format", "full"]);
    assert_eq!(full.matches("error[pdb-blocks-eviction]").count(), 20);
}

#[test]
fn copies_of_a_manifest_are_places_of_one_finding() {
    let text = blocked("web", "shop");
    let (_, report, _) = run(&project(&[("ring-1/web.yaml", &text), ("ring-2/web.yaml", &text)]), &[]);
    assert_eq!(report.matches("error[pdb-blocks-eviction]").count(), 1, "{report}");
    assert!(report.contains("and the same in ring-2/web.yaml:15\n"), "{report}");
}

#[test]
fn what_tests_read_is_counted_until_it_is_asked_for() {
    let folder = project(&[("pkg/testdata/web.yaml", &blocked("web", "shop"))]);
    let (code, report, _) = run(&folder, &[]);
    assert!(code == 0 && !report.contains("error[") && report.contains("folders of tests"), "{report}");
    let (code, asked, _) = run(&folder, &["--include-tests"]);
    assert!(code == 1 && asked.contains("error[pdb-blocks-eviction]"), "{asked}");
    std::fs::write(folder.path().join("lameduck.yaml"), "include-tests: true\n").unwrap();
    assert_eq!(run(&folder, &[]).1, asked);
}

#[test]
fn a_namespace_is_named_where_only_it_tells_objects_apart() {
    let one = blocked("web", "shop");
    let two = format!("{one}---\n{}", blocked("web", "staging"));
    let concise = |text: &str| run(&project(&[("all.yaml", text)]), &["--output-format", "concise"]).1;
    assert!(concise(&two).contains(" (PodDisruptionBudget staging/web)\n"), "{}", concise(&two));
    assert!(!concise(&one).contains("shop/web"), "{}", concise(&one));
}

#[test]
fn what_was_not_analysed_comes_with_the_command_that_does_it() {
    let release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: &app web\n  namespace: shop\nspec: {}\n";
    let (_, report, _) = run(&project(&[("web.yaml", release)]), &[]);
    assert!(report.contains("`helm get manifest --namespace shop web | lameduck -`"), "{report}");
    assert!(report.contains("\nnothing to check in 1 manifest"), "{report}");
    let (_, full, _) = run(&project(&[("web.yaml", release)]), &["--output-format=full"]);
    assert!(full.contains("web.yaml: HelmRelease `web`, which a controller renders: `helm get manifest"), "{full}");
    let of_k3s = "apiVersion: helm.cattle.io/v1\nkind: HelmChart\nmetadata:\n  name: web\n  namespace: kube-system\n\
                  spec:\n  targetNamespace: shop\n";
    let (_, report, _) = run(&project(&[("web.yaml", of_k3s)]), &[]);
    assert!(report.contains("`helm get manifest --namespace shop web | lameduck -`"), "{report}");
}

#[test]
fn a_script_that_prints_a_manifest_is_no_broken_one() {
    let body = "kubectl apply -f - <<END\n---\napiVersion: v1\nkind: Service\nmetadata: {name: till}\nEND\necho done\n";
    let code = |first: &str| run(&project(&[("try.sh.tpl", &format!("{first}\n{body}"))]), &["try.sh.tpl"]).0;
    assert_eq!((code("#!/bin/bash"), code("# A Service.")), (0, 1));
}

#[test]
fn a_set_of_applications_for_a_chart_from_elsewhere_is_not_analysed() {
    for (source, is_told) in [("chart: till", true), ("path: '{{path}}'", false)] {
        let set = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {{name: tills}}\n\
             spec:\n  template:\n    spec:\n      source:\n        {source}\n"
        );
        let (_, out, _) = run(&project(&[("set.yaml", &set)]), &[]);
        assert_eq!(out.contains("1 ApplicationSet, which a controller renders"), is_told, "{out}");
    }
}
