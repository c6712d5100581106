//! Fixes: pages are fixed to their Good, single cases byte by byte, and everything there is keeps what was not meant.

use std::collections::BTreeMap;

use lameduck::finding::{Applicability, Fix};
use lameduck::fix::{Outcome, in_rounds};
use lameduck::rules::RULES;
use lameduck::{Config, Report};

use crate::cli;
use crate::fixtures::cases;
use crate::pages::{block, file, for_block};
use crate::support::{all_rules, assert_derived, blessing, files_below, lint, names, root, text};

pub(crate) type Files = Vec<(String, String)>;

#[test]
fn a_fixed_bad_is_its_good() {
    let mut faults = String::new();
    for rule in RULES {
        let bad = file("bad.yaml", without_promises(&block(rule.page, "## Bad")));
        let mut select = vec![rule.id.to_owned()];
        // What a comment keeps quiet has to be looked for.
        select.extend((rule.id == "unused-ignore").then(|| "single-replica".to_owned()));
        let config = for_block(Config { select, ..Config::default() }, &bad);
        let Some(applicability) = rule.fix else {
            if lint(&bad, &config).diagnostics.iter().any(|diagnostic| diagnostic.finding.fix.is_some()) {
                faults += &format!("{}: its front matter says nothing of a fix\n", rule.id);
            }
            continue;
        };
        let good = file("bad.yaml", block(rule.page, "## Good"));
        let (fixed, outcome) = fixed(&bad, &config, applicability);
        if fixed != good {
            let texts: Vec<&str> = fixed.iter().map(|(_, text)| text.as_str()).collect();
            faults += &format!("{}: {applicability:?} fixes make\n{}", rule.id, texts.concat());
        }
        if outcome.report.diagnostics.iter().any(|diagnostic| diagnostic.rule.id == rule.id) {
            faults += &format!("{}: what is fixed is found again\n", rule.id);
        }
        if self::fixed(&fixed, &config, Applicability::Unsafe).0 != fixed {
            faults += &format!("{}: a second run changes something\n", rule.id);
        }
        if applicability == Applicability::Unsafe && self::fixed(&bad, &config, Applicability::Safe).0 != bad {
            faults += &format!("{}: its front matter calls a safe fix unsafe\n", rule.id);
        }
    }
    assert!(faults.is_empty(), "\n{faults}");
}

/// `fixtures/fixes/<name>.yaml` becomes `<name>.fixed.yaml`, with unsafe fixes where the name says so.
#[test]
fn odd_files_are_fixed_byte_by_byte() {
    let files = files_below(&root().join("fixtures/fixes"));
    let mut pairs = 0;
    for (name, before) in &files {
        let Some((stem, ending)) = name.rsplit_once('.').filter(|(stem, _)| stem.strip_suffix(".fixed").is_none())
        else {
            continue;
        };
        let least = if stem.starts_with("unsafe-") { Applicability::Unsafe } else { Applicability::Safe };
        let project = vec![(name.clone(), before.clone())];
        let (fixed, _) = fixed(&project, &Config::default(), least);
        assert_derived(&format!("fixtures/fixes/{stem}.fixed.{ending}"), &fixed[0].1);
        assert_eq!(self::fixed(&fixed, &Config::default(), least).0, fixed, "a second run changes {name}");
        pairs += 1;
    }
    assert!(pairs * 2 == files.len() || blessing(), "{pairs} pairs in {} files", files.len());
}

#[test]
fn what_may_harm_is_no_safe_fix() {
    for case in cases(&text("fixtures/not-safe.yaml")) {
        let (rule, _) = case.name.split_once(':').unwrap();
        let config = Config { select: vec![rule.to_owned()], ..Config::default() };
        let (after, outcome) = fixed(&case.files, &config, Applicability::Safe);
        assert!(after == case.files && !outcome.report.diagnostics.is_empty(), "{}", case.name);
    }
}

/// The lines of a case that end in `# sign` make the difference: without them there is a fix.
#[test]
fn what_has_a_sign_of_harm_gets_no_fix() {
    let mut faults = String::new();
    for case in cases(&text("fixtures/no-fix.yaml")) {
        let (rule, _) = case.name.split_once(':').unwrap();
        let config = Config { select: vec![rule.to_owned(), "kustomization-refused".to_owned()], ..Config::default() };
        let (after, outcome) = fixed(&case.files, &config, Applicability::Unsafe);
        if after != case.files || outcome.report.diagnostics.iter().all(|it| it.rule.id != rule) {
            faults += &format!("{}: it is fixed, or not found\n", case.name);
        }
        let plain = |text: &str| text.split_inclusive('\n').filter(|line| !line.ends_with("# sign\n")).collect();
        let plain: Files = case.files.iter().map(|(path, text)| (path.clone(), plain(text))).collect();
        if plain != case.files && fixed(&plain, &config, Applicability::Unsafe).0 == plain {
            faults += &format!("{}: there is no fix without its sign either\n", case.name);
        }
    }
    assert!(faults.is_empty(), "\n{faults}");
}

#[test]
fn what_is_refused_stays_so_where_it_would_do_harm() {
    for case in cases(&text("fixtures/brings-error.yaml")) {
        let (rule, _) = case.name.split_once(':').unwrap();
        let (_, outcome) = fixed(&case.files, &Config::default(), Applicability::Unsafe);
        let mut left = outcome.report.diagnostics.iter().filter(|it| it.finding.by_hand.is_some());
        assert!(left.any(|it| it.rule.id == rule), "{}", case.name);
    }
}

#[test]
fn no_field_gets_its_right_name_that_brings_an_error_then() {
    for (pods, strategy, image, is_fixed) in [
        (3, "Recreate", "mysql:8", false),
        (1, "Recreate", "mysql:8", true),
        (3, "RollingUpdate", "mysql:8", false),
        (3, "RollingUpdate", "shop.net/books:8", true),
    ] {
        let books = format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: books}}\nspec:\n  Replicas: {pods}\n  strategy: {{type: {strategy}}}\n  \
             selector: {{matchLabels: {{app: books}}}}\n  template:\n    metadata: {{labels: {{app: books}}}}\n    spec:\n      \
             volumes: [{{name: data, persistentVolumeClaim: {{claimName: data}}}}]\n      \
             containers: [{{name: db, image: '{image}', volumeMounts: [{{name: data, mountPath: /var/lib/mysql}}]}}]\n"
        );
        let (after, _) = fixed(&file("books.yaml", books), &Config::default(), Applicability::Unsafe);
        assert_eq!(after[0].1.contains("  replicas:"), is_fixed);
    }
}

#[test]
fn each_safe_fix_alone_takes_its_finding_away_and_brings_none() {
    let mut faults = String::new();
    let mut proven = 0;
    for project in projects() {
        let before = lint(&project, &all_rules());
        for (index, diagnostic) in before.diagnostics.iter().enumerate() {
            let safe = |fix: &&Fix| fix.applicability == Applicability::Safe;
            let Some(fix) = diagnostic.finding.fix.as_ref().filter(safe) else { continue };
            let edited = with_fix(&project, &before, fix);
            let after = lint(&edited, &all_rules());
            proven += 1;
            let (mut had, has) = (counts(&before), counts(&after));
            *had.entry(before.diagnostics[index].rule.id).or_default() -= 1;
            // What nobody could read, or what the API server refused, only shows its other faults now.
            let was_hidden = diagnostic.rule.group == lameduck::rule::Group::Input
                || diagnostic.finding.message.starts_with("the API server re");
            let more: Vec<_> = has
                .iter()
                .filter(|(rule, number)| **number > had.get(*rule).copied().unwrap_or(0))
                .filter(|(rule, _)| !was_hidden || **rule == diagnostic.rule.id)
                .collect();
            if !more.is_empty() {
                let message = &diagnostic.finding.message;
                faults +=
                    &format!("{}: {message}\n  {}: brings {more:?}\n{}\n", diagnostic.rule.id, fix.title, edited[0].1);
            }
        }
    }
    assert!(faults.is_empty(), "\n{faults}");
    assert!(proven > 200, "only {proven} fixes");
}

#[test]
fn all_fixes_together_come_to_an_end() {
    for project in projects() {
        for least in [Applicability::Safe, Applicability::Unsafe] {
            let (fixed, outcome) = fixed(&project, &all_rules(), least);
            let left = outcome.report.diagnostics.iter().filter_map(|diagnostic| diagnostic.finding.fix.as_ref());
            let left: Vec<&str> = left.filter(|fix| fix.applicability >= least).map(|fix| fix.title.as_str()).collect();
            assert!(left.is_empty(), "{left:?} is left in {fixed:#?}");
        }
    }
}

/// A budget that a base lacks: one overlay has its own, or patches all that is called as the new one would be.
#[test]
fn what_another_file_has_something_against_is_not_fixed() {
    let web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 3\n  selector:\n    \
               matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      \
               containers:\n        - name: web\n          image: registry.example.com/web:1.0\n          ports: \
               [{containerPort: 8080}]\n---\napiVersion: v1\nkind: Service\nmetadata: {name: web-http}\nspec: {selector: \
               {app: web}, ports: [{port: 80, targetPort: 8080}]}\n";
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web-budget}\nspec: {maxUnavailable: \
                  1, selector: {matchLabels: {app: web}}}\n";
    let fixed_base = |prod: &str, more: &str| {
        let files = [
            ("base/kustomization.yaml", "resources: [web.yaml]\n"),
            ("base/web.yaml", web),
            ("prod/budget.yaml", if prod.contains("budget.yaml") { budget } else { "" }),
            ("prod/kustomization.yaml", prod),
            ("staging/kustomization.yaml", more),
        ];
        let project = files.map(|(path, text)| (path.to_owned(), text.to_owned())).to_vec();
        let select = ["missing-pdb", "kustomization-refused"].map(str::to_owned).to_vec();
        let config = Config { select, ..Config::default() };
        let (fixed, outcome) = fixed(&project, &config, Applicability::Unsafe);
        let left: Vec<_> = outcome.report.diagnostics.iter().map(|diagnostic| diagnostic.finding.by_hand).collect();
        (fixed[1].1.contains("PodDisruptionBudget"), left)
    };
    let plain = "resources: [../base]\n";
    assert_eq!(fixed_base(plain, plain), (true, vec![]));
    let own = "resources: [../base, budget.yaml]\n";
    assert_eq!(fixed_base(own, "resources: [../base]\nreplicas: [{name: web, count: 2}]\n"), (false, vec![None]));
    let by_name = "resources: [../base]\npatches:\n  - target: {name: web}\n    patch: |-\n      - {op: replace, path: \
                   /spec/template/spec/containers/0/name, value: server}\n";
    let (has_budget, left) = fixed_base(by_name, plain);
    assert!(!has_budget && left.iter().flatten().any(|why| why.contains("an error")), "{left:?}");
}

/// A patch of an overlay is for all that is called `web`, and would not fit the new budget. Only another rule says that.
#[test]
fn all_rules_are_asked_before_a_file_is_changed() {
    let web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 3\n  selector: {matchLabels: \
               {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    spec: {containers: [{name: web, image: \
               'registry.shop.net/web:1.0'}]}\n---\napiVersion: v1\nkind: Service\nmetadata: {name: web-http}\nspec: {selector: \
               {app: web}, ports: [{port: 80}]}\n";
    let patch = "resources: [../base]\npatches:\n  - target: {name: web}\n    patch: |-\n      - {op: replace, path: \
                 /spec/template/spec/containers/0/name, value: server}\n";
    let fixed = |overlay: &str| {
        let folder = cli::project(&[
            ("base/kustomization.yaml", "resources: [web.yaml]\n"),
            ("base/web.yaml", web),
            ("prod/kustomization.yaml", overlay),
        ]);
        let (_, _, told) = cli::run(&folder, &["--select=missing-pdb", "--fix", "--unsafe-fixes"]);
        (std::fs::read_to_string(folder.path().join("base/web.yaml")).unwrap().contains("PodDisruptionBudget"), told)
    };
    assert!(fixed("resources: [../base]\n").0);
    let (has_budget, told) = fixed(patch);
    assert!(!has_budget, "{told}");
}

fn counts(report: &Report) -> BTreeMap<&'static str, i64> {
    let mut counts = BTreeMap::new();
    for diagnostic in &report.diagnostics {
        *counts.entry(diagnostic.rule.id).or_default() += 1;
    }
    counts
}

/// A project with all fixes.
pub(crate) fn fixed(project: &Files, config: &Config, least: Applicability) -> (Files, Outcome) {
    let report = lint(project, config);
    let paths: Vec<String> = report.sources.iter().map(|source| source.path.clone()).collect();
    let outcome = in_rounds(report, least, |texts| {
        let mut files = project.clone();
        for (id, new) in texts {
            let (_, text) = files.iter_mut().find(|(path, _)| *path == paths[id.0 as usize]).unwrap();
            text.clone_from(new);
        }
        lint(&files, config)
    });
    let mut files = project.clone();
    for changed in &outcome.files {
        let (_, text) = files.iter_mut().find(|(path, _)| *path == changed.path).unwrap();
        text.clone_from(&changed.after);
    }
    (files, outcome)
}

/// A project with one fix, put in by hand.
pub(crate) fn with_fix(project: &Files, report: &Report, fix: &Fix) -> Files {
    let mut files = project.clone();
    for edit in fix.edits.iter().rev() {
        let path = &report.sources[edit.span.source.0 as usize].path;
        let (_, text) = files.iter_mut().find(|(other, _)| other == path).unwrap();
        text.replace_range(edit.span.start as usize..edit.span.end as usize, &edit.text);
    }
    files
}

/// A manifest without the comments that say what is found there.
fn without_promises(text: &str) -> String {
    let promise =
        |word: &str| word.split_once('[').is_some_and(|(severity, _)| ["error", "warning", "info"].contains(&severity));
    let plain = |line: &str| match line.split_once(" # ") {
        Some((content, comment)) if comment.split_whitespace().all(promise) => content.trim_end().to_owned(),
        _ => line.to_owned(),
    };
    text.split('\n').map(plain).collect::<Vec<_>>().join("\n")
}

/// Everything that the other tests lint.
pub(crate) fn projects() -> Vec<Files> {
    let mut projects = vec![files_below(&root().join("fixtures/apps/shop"))];
    for rule in names("fixtures/rules", ".yaml") {
        projects.extend(cases(&text(format!("fixtures/rules/{rule}.yaml"))).into_iter().map(|case| case.files));
    }
    for rule in RULES {
        projects.push(file("bad.yaml", block(rule.page, "## Bad")));
    }
    projects.extend(files_below(&root().join("fixtures/fixes")).into_iter().map(|(path, text)| vec![(path, text)]));
    projects.retain(|project| project.iter().all(|(path, _)| !path.ends_with("lameduck.yaml")));
    projects
}

#[test]
fn what_tests_read_and_what_may_have_to_be_alone_among_many_is_left_as_it_is() {
    let web = |name: &str| {
        format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec:\n  replicas: 1\n  \
             selector: {{matchLabels: {{app: {name}}}}}\n  template:\n    metadata: {{labels: {{app: {name}}}}}\n    \
             spec: {{containers: [{{name: app, image: registry.shop.net/{name}:1, ports: [{{containerPort: 80}}]}}]}}\n---\n\
             apiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {{selector: {{app: {name}}}, ports: [{{port: 80}}]}}\n"
        )
    };
    let named = Config { extend_select: vec!["single-replica".to_owned()], ..Config::default() };
    let (files, _) = fixed(&vec![("cart.yaml".to_owned(), web("cart"))], &Config::default(), Applicability::Unsafe);
    assert!(files[0].1.contains("replicas: 1"), "an info, whose rule nobody has asked for");
    let after = |folder: &str, names: &[&str]| {
        let project: Files = names.iter().map(|name| (format!("{folder}/{name}.yaml"), web(name))).collect();
        let text = fixed(&project, &named, Applicability::Unsafe).0.remove(0).1;
        (text.contains("preStop"), text.contains("replicas: 2"))
    };
    assert_eq!(after("deploy", &["cart"]), (true, true));
    assert_eq!(after("deploy", &["cart", "chat", "mail", "wiki"]), (true, false));
    assert_eq!(after("staging", &["cart"]), (true, false));
    assert_eq!(after("testdata", &["cart"]), (false, false));
    let text = web("cart").replace("replicas: 1", "replicas: 1 # корзины хранятся в памяти");
    let (files, _) = fixed(&vec![("cart.yaml".to_owned(), text)], &named, Applicability::Unsafe);
    assert!(files[0].1.contains("replicas: 1 #"), "a reason that nobody here can read");
}

#[test]
fn a_new_budget_leaves_prefix_and_namespace_to_its_overlay() {
    let web = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n---\n\
               apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  replicas: 3\n  \
               selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    \
               spec: {containers: [{name: web, image: 'shop.net/web:1'}]}\n";
    let files = [
        ("shop/kustomization.yaml", "namePrefix: eu-\nnamespace: eu\nresources: [web.yaml]\n"),
        ("shop/web.yaml", web),
    ];
    let files: Files = files.iter().map(|(path, text)| ((*path).to_owned(), (*text).to_owned())).collect();
    let config = Config { select: vec!["missing-pdb".to_owned()], ..Config::default() };
    let (fixed, _) = fixed(&files, &config, Applicability::Unsafe);
    assert!(fixed[1].1.contains("kind: PodDisruptionBudget\nmetadata:\n  name: web\nspec:"), "{}", fixed[1].1);
}

#[test]
fn what_is_meant_or_of_others_is_not_fixed() {
    let workload = |kind: &str, spec: &str, pod: &str| {
        format!(
            "apiVersion: apps/v1\nkind: {kind}\nmetadata: {{name: web}}\nspec:\n{spec}  selector: {{matchLabels: {{app: web}}}}\n  \
             template:\n    metadata: {{labels: {{app: web}}}}\n    spec:\n      containers: [{{name: web, image: 'shop.net/web:1'}}]\n{pod}"
        )
    };
    let apart = "      affinity:\n        podAntiAffinity:\n          requiredDuringSchedulingIgnoredDuringExecution:\n            \
                 - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web-mail}}}\n";
    let alone = "  # Keep one replica until the scheduler elects a leader.\n  replicas: 1\n";
    let service = "---\napiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n";
    let at_night = "---\napiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\n\
                    spec: {scaleTargetRef: {name: web}, minReplicaCount: 0, triggers: [{type: cron}]}\n";
    let unready = "apiVersion: v1\nkind: Service\nmetadata: {name: vault}\nspec:\n  publishNotReadyAddresses: true\n  \
                   selector: {app: vault}\n  ports: [{port: 8200}]\n";
    let definition = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  annotations:\n    \
                      controller-gen.kubebuilder.io/version: v0.18.0\n  name: meshes.shop.net\n---\n";
    let with_failover = workload("StatefulSet", "  replicas: 3\n", "").replace(
        "'shop.net/web:1'}",
        "'valkey/valkey:8', ports: [{containerPort: 80}]}, {name: lead, image: 'shop.net/lead:1'}",
    );
    let with_port =
        workload("Deployment", "", "").replace("web:1'", "web:1', ports: [{name: http, containerPort: 80}]");
    for (rule, path, text) in [
        ("statefulset-update-stalled", "web.yaml", workload("StatefulSet", "  updateStrategy: {type: OnDelete}\n", "")),
        ("spread-selector-mismatch", "web.yaml", workload("Deployment", "  replicas: 1\n", apart)),
        (
            "statefulset-update-stalled",
            "web.yaml",
            workload("StatefulSet", "  replicas: 4\n  updateStrategy: {rollingUpdate: {partition: 3}}\n", ""),
        ),
        ("single-replica", "web.yaml", workload("Deployment", alone, "") + service),
        ("autoscaler-floor", "web.yaml", workload("Deployment", "", "") + service + at_night),
        ("publish-not-ready-addresses", "web.yaml", unready.to_owned()),
        ("wrong-type", "mesh.yaml", definition.to_owned() + &workload("Deployment", "  replicas: \"2\"\n", "")),
        (
            "autoscaler-floor",
            "staging/web.yaml",
            workload("Deployment", "", "") + service + &at_night.replace(": 0", ": 1"),
        ),
        ("service-target-port-unresolved", "web.yaml", with_port + &service.replace("80", "80, targetPort: proxy")),
        ("missing-prestop-delay", "web.yaml", with_failover + service),
        ("wrong-type", "mesh/upstream/web.yaml", workload("Deployment", "  replicas: \"2\"\n", "")),
    ] {
        let report = lint(&[(path.to_owned(), text)], &Config { select: vec![rule.to_owned()], ..Config::default() });
        let fixes: Vec<bool> = report.diagnostics.iter().map(|found| found.finding.fix.is_some()).collect();
        assert_eq!(fixes, [false], "{rule}");
    }
}

/// Three pods behind a Service, without a hook.
const UNDELAYED: &str = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n---\n\
    apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 3\n  \
    selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    \
    spec: {containers: [{name: web, image: 'shop.net/web:1'}]}\n";

#[test]
fn no_fix_meets_a_patch_that_is_not_built() {
    let patch = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {template: {spec: \
                 {containers: [{name: web, lifecycle: {preStop: {exec: {command: [sleep, '15']}}}}]}}}}";
    let order = |name: &str, more: &str| {
        format!(
            "---\napiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: {name}}}\n\
             spec: {{path: ./web{more}}}\n"
        )
    };
    let component = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n";
    let patched = order("prod", &format!(", patches: [{{patch: \"{patch}\"}}]"));
    for (other, is_built, is_fixed) in [
        (order("prod", "") + &order("test", ""), true, true),
        (patched.clone() + &order("test", ""), true, false),
        (patched.replace("[{patch:", "[{target: {kind: HelmRelease}, patch:"), false, true),
        (patched, false, false),
        (format!("# For kubectl patch.\n{patch}"), true, false),
        (
            format!("{component}patches: [{{target: {{kind: Deployment, name: web}}, patch: \"{patch}\"}}]\n"),
            true,
            false,
        ),
    ] {
        let mut files =
            vec![("web/web.yaml".to_owned(), UNDELAYED.to_owned()), ("ops/other.yaml".to_owned(), other.clone())];
        files.extend(is_built.then(|| ("web/kustomization.yaml".to_owned(), "resources: [web.yaml]\n".to_owned())));
        let report = lint(&files, &Config { select: vec!["missing-prestop-delay".to_owned()], ..Config::default() });
        let fixes: Vec<bool> = report.diagnostics.iter().map(|found| found.finding.fix.is_some()).collect();
        assert_eq!(fixes, [is_fixed], "{other}");
    }
}

#[test]
fn a_finding_in_a_patch_changes_no_copy_of_its_makers() {
    let web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  selector: {matchLabels: {app: web}}\n  \
               template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: shop.net/web:1}]}}\n---\n\
               apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n";
    let patch = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 3\n";
    for (folder, is_fixed) in [("upstream", false), ("ours", true)] {
        let recipe = format!("resources: [{folder}/web.yaml]\npatches: [{{path: more.yaml}}]\n");
        let files = [("kustomization.yaml", &*recipe), ("more.yaml", patch), (&format!("{folder}/web.yaml"), web)];
        let config = Config { select: vec!["missing-pdb".to_owned()], ..Config::default() };
        let report = lint(&files.map(|(path, text)| (path.to_owned(), text.to_owned())), &config);
        assert_eq!(report.diagnostics[0].finding.fix.is_some(), is_fixed, "{folder}");
    }
}

#[test]
fn no_fix_changes_what_was_put_aside() {
    let config = Config { select: vec!["missing-prestop-delay".to_owned()], ..Config::default() };
    for (path, is_fixed) in
        [("backups/web.yaml", true), ("backups/web_20251226.yaml", false), ("archive/web.yaml", false)]
    {
        let report = lint(&[(path.to_owned(), UNDELAYED.to_owned())], &config);
        assert_eq!(report.diagnostics[0].finding.fix.is_some(), is_fixed, "{path}");
    }
}
