//! `fixtures/rules/<id>.yaml`: edge cases and near misses of one rule, expectations on their lines.

use lameduck::Config;

use crate::support::{
    Found, all_rules, difference, expected, files_below, for_version, found, lint, names, root, text,
};

/// A part of a fixture that is linted on its own.
pub(crate) struct Case {
    pub(crate) name: String,
    pub(crate) kubernetes: Option<String>,
    pub(crate) files: Vec<(String, String)>,
}

#[test]
fn every_rule_finds_what_its_fixture_promises_and_nothing_else() {
    let mut faults = String::new();
    for rule in names("fixtures/rules", ".yaml") {
        let mut hits = 0;
        let mut misses = 0;
        for case in cases(&text(format!("fixtures/rules/{rule}.yaml"))) {
            let suffix = format!("[{rule}]");
            let promised: Vec<_> = case
                .files
                .iter()
                .flat_map(|(path, text)| expected(path, text))
                .filter(|one| one.what.ends_with(&suffix))
                .collect();
            let report = lint(&case.files, &for_version(all_rules(), case.kubernetes.as_deref()));
            let found: Vec<_> = found(&report).into_iter().filter(|one| one.what.ends_with(&suffix)).collect();
            if promised.is_empty() {
                misses += 1;
            } else {
                hits += 1;
            }
            let difference = difference(&promised, &found);
            if !difference.is_empty() {
                faults += &format!("{rule}, case \"{}\":\n{difference}", case.name);
            }
        }
        if hits == 0 || misses == 0 {
            faults += &format!("{rule}: needs at least one hit and one near miss\n");
        }
    }
    assert!(faults.is_empty(), "\n{faults}");
}

#[test]
fn the_shop_has_exactly_its_expected_findings() {
    let files = files_below(&root().join("fixtures/apps/shop"));
    let mut faults = String::new();
    let report = lint(&files, &Config::default());
    let found: Vec<String> = found(&report)
        .iter()
        .map(|Found { path, line, what }| {
            let (severity, rule) = what.trim_end_matches(']').split_once('[').unwrap();
            format!("{path}:{line} {severity} {rule}")
        })
        .collect();
    let expected = text("fixtures/apps/shop.expected");
    let expected: Vec<&str> = expected.lines().collect();
    for missing in expected.iter().filter(|line| !found.iter().any(|found| found == *line)) {
        faults += &format!("  missing    {missing}\n");
    }
    for unexpected in found.iter().filter(|line| !expected.contains(&line.as_str())) {
        faults += &format!("  unexpected {unexpected}\n");
    }
    assert!(faults.is_empty(), "\n{faults}");
}

/// What the README's comparison says about lameduck. Other rules may have something to say about a case, too, unless it
/// promises nothing: then all is well there.
#[test]
fn the_comparison_is_about_what_is_so() {
    let mut faults = String::new();
    for case in cases(&text("fixtures/compare.yaml")) {
        let promised: Vec<_> = case.files.iter().flat_map(|(path, text)| expected(path, text)).collect();
        let mut found = found(&lint(&case.files, &Config::default()));
        if !promised.is_empty() {
            found.retain(|found| promised.contains(found));
        }
        let difference = difference(&promised, &found);
        if !difference.is_empty() {
            faults += &format!("case \"{}\":\n{difference}", case.name);
        }
    }
    assert!(faults.is_empty(), "\n{faults}");
}

#[test]
fn words_suit_the_manifest() {
    for case in cases(&text("fixtures/advice.yaml")) {
        let (rule, words) = case.name.split_once(": ").unwrap();
        let report = lint(&case.files, &for_version(all_rules(), case.kubernetes.as_deref()));
        let said = report.diagnostics.iter().filter(|one| one.rule.id == rule).map(|one| &one.finding);
        let said: Vec<&str> = said
            .flat_map(|found| {
                let related = found.related.iter().map(|label| label.message.as_str());
                related.chain([found.message.as_str()]).chain(found.help.as_deref())
            })
            .collect();
        assert!(said.iter().any(|said| said.contains(words)), "{rule}: no {words} in {said:?}");
    }
}

#[test]
fn flux_needs_help_only_with_numbers_that_it_did_not_write() {
    let table = [("{}", true), ("{maxSurge: 1}", true), ("{maxSurge: 1, maxUnavailable: 0}", false)];
    for (rolling, expected) in table {
        let text = format!(
            "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: db}}\nspec: {{path: .}}\n---\n\
             apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: db}}\nspec:\n  strategy: {{rollingUpdate: {rolling}}}\n  \
             selector: {{matchLabels: {{app: db}}}}\n  template:\n    metadata: {{labels: {{app: db}}}}\n    \
             spec: {{containers: [{{name: db, image: \"postgres:17\"}}]}}\n"
        );
        let report = lint(&[("db.yaml".to_owned(), text)], &all_rules());
        let mut found = report.diagnostics.iter().filter(|one| one.rule.id == "database-without-volume");
        let help = found.next().and_then(|one| one.finding.help.as_deref()).unwrap();
        assert!(help.contains("write `type: Recreate` and remove `rollingUpdate`"), "{help}");
        assert_eq!(help.contains("kubectl patch"), expected, "{rolling}: {help}");
    }
}

#[test]
fn the_templates_of_a_role_are_no_chart() {
    let text = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: db}\nspec:\n  selector: {matchLabels: {app: db}}\n  \
                template:\n    metadata: {labels: {app: db}}\n    spec: {containers: [{name: db, image: \"postgres:17\"}]}\n";
    for (path, is_chart) in [("db/templates/db.yaml", true), ("roles/db/templates/db.yaml", false)] {
        let report = lint(&[(path.to_owned(), text.to_owned())], &all_rules());
        let found = report.diagnostics.iter().find(|one| one.rule.id == "database-without-volume");
        let help = found.and_then(|one| one.finding.help.as_deref()).unwrap();
        assert_eq!(help.contains("Helm"), is_chart, "{path}: {help}");
    }
}

#[test]
fn argo_cd_needs_help_only_where_it_applies_on_the_server() {
    let table = [
        ("path: db", "ServerSideApply=true", "", true),
        ("path: db", "ServerSideApply=false", "", false),
        ("path: db", "ServerSideApply=true, Replace=true", "", false),
        ("path: db", "ServerSideApply=true", "argocd.argoproj.io/sync-options: ServerSideApply=false", false),
        // What it installs from elsewhere is none of these files.
        ("chart: operator", "ServerSideApply=true", "", false),
    ];
    for (source, options, annotation, expected) in table {
        let text = format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: db}}\nspec:\n  \
             source: {{repoURL: 'https://example.com/shop/shop', {source}}}\n  \
             syncPolicy: {{syncOptions: [{options}]}}\n---\n\
             apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: db, annotations: {{{annotation}}}}}\nspec:\n  \
             selector: {{matchLabels: {{app: db}}}}\n  template:\n    metadata: {{labels: {{app: db}}}}\n    \
             spec: {{containers: [{{name: db, image: \"postgres:17\"}}]}}\n"
        );
        let report = lint(&[("db.yaml".to_owned(), text)], &all_rules());
        let mut found = report.diagnostics.iter().filter(|one| one.rule.id == "database-without-volume");
        let help = found.next().and_then(|one| one.finding.help.as_deref()).unwrap();
        assert!(help.contains("write `type: Recreate`"), "{help}");
        assert_eq!(help.contains("kubectl patch"), expected, "{source}, {options}, {annotation}: {help}");
    }
}

#[test]
fn the_options_of_one_application_say_nothing_of_another() {
    let application = |name: &str, options: &str| {
        format!(
            "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\nspec:\n  \
             source: {{repoURL: 'https://example.com/shop/shop', path: {name}}}\n  \
             syncPolicy: {{syncOptions: [{options}]}}\n---\n"
        )
    };
    let database = |name: &str| {
        format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec:\n  \
             selector: {{matchLabels: {{app: {name}}}}}\n  template:\n    metadata: {{labels: {{app: {name}}}}}\n    \
             spec: {{containers: [{{name: db, image: \"postgres:17\"}}]}}\n"
        )
    };
    for is_built in [false, true] {
        let applications = application("orders", "ServerSideApply=true") + &application("stock", "");
        let mut files = vec![("applications.yaml".to_owned(), applications)];
        for name in ["orders", "stock"] {
            files.push((format!("{name}/db.yaml"), database(name)));
            files.extend(is_built.then(|| (format!("{name}/kustomization.yaml"), "resources: [db.yaml]\n".to_owned())));
        }
        let report = lint(&files, &all_rules());
        let found = report.diagnostics.iter().filter(|one| one.rule.id == "database-without-volume");
        let patches: Vec<bool> =
            found.map(|one| one.finding.help.as_ref().unwrap().contains("kubectl patch")).collect();
        assert_eq!(patches, [true, false], "built: {is_built}");
    }
}

#[test]
fn no_fix_is_safe_that_may_keep_a_pod_from_starting_or_an_update_from_ending() {
    use lameduck::repair::Applicability;
    let quota = "---\napiVersion: v1\nkind: ResourceQuota\nmetadata: {name: few}\nspec: {hard: {pods: '2'}}\n";
    let leads = "args: [--leader-elect], readinessProbe: {httpGet: {path: /leader, port: 80}}";
    let script =
        |script: &str| format!("command: [sh, -c, '{script}'], lifecycle: {{preStop: {{sleep: {{seconds: 10}}}}}}");
    let table = [
        ("recreate-downtime", "args: [serve]".to_owned(), "", Some(false)),
        ("recreate-downtime", "args: [serve]".to_owned(), quota, None),
        ("recreate-downtime", leads.to_owned(), "", None),
        ("shell-wrapper-blocks-sigterm", script("migrate; serve"), "", Some(true)),
        ("shell-wrapper-blocks-sigterm", script(". /lib.sh; gunicorn app"), "", Some(false)),
        ("shell-wrapper-blocks-sigterm", script(". /lib.sh; serve"), "", None),
        ("shell-wrapper-blocks-sigterm", script("serve; curl localhost/quit"), "", None),
    ];
    for (rule, container, more, is_safe) in table {
        let text = format!(
            "apiVersion: v1\nkind: Service\nmetadata: {{name: web}}\nspec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}\n---\n\
             apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web}}\nspec:\n  replicas: 2\n  \
             strategy: {{type: Recreate}}\n  selector: {{matchLabels: {{app: web}}}}\n  template:\n    \
             metadata: {{labels: {{app: web}}}}\n    \
             spec: {{containers: [{{name: web, image: 'example/web:1', {container}}}]}}\n{more}"
        );
        let report = lint(&[("web.yaml".to_owned(), text)], &all_rules());
        let found = report.diagnostics.iter().find(|one| one.rule.id == rule).unwrap();
        let safe = found.finding.repair.as_ref().map(|repair| repair.applicability == Applicability::Safe);
        assert_eq!(safe, is_safe, "{container} {more}");
    }
}

#[test]
fn every_rule_has_a_fixture() {
    let fixtures = names("fixtures/rules", ".yaml");
    let missing: Vec<_> = lameduck::rules::RULES
        .iter()
        .map(|rule| rule.id)
        .filter(|id| !fixtures.iter().any(|name| name == id))
        .collect();
    assert!(missing.is_empty(), "rules without a fixture: {missing:?}");
}

pub(crate) fn cases(text: &str) -> Vec<Case> {
    let mut cases: Vec<Case> = Vec::new();
    for line in text.split_inclusive('\n') {
        if let Some(title) = line.strip_prefix("# case:") {
            let title = title.trim();
            let (name, kubernetes) = match title.rsplit_once("(kubernetes ") {
                Some((name, version)) => (name.trim(), Some(version.trim_end_matches(')').to_owned())),
                None => (title, None),
            };
            cases.push(Case { name: name.to_owned(), kubernetes, files: Vec::new() });
            continue;
        }
        let Some(case) = cases.last_mut() else { continue };
        if let Some(path) = line.strip_prefix("# file:") {
            case.files.push((path.trim().to_owned(), String::new()));
            continue;
        }
        if case.files.is_empty() {
            case.files.push(("case.yaml".to_owned(), String::new()));
        }
        if let Some((_, content)) = case.files.last_mut() {
            content.push_str(line);
        }
    }
    for case in &mut cases {
        // Blank lines in front of the first `# file:` are no file.
        case.files.retain(|(_, text)| !text.trim().is_empty());
    }
    cases
}
