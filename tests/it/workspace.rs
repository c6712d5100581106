//! A workspace that has changed in any way says of any of its files what a run over all of them says.

use std::collections::{BTreeMap, BTreeSet};

use lameduck::config::Settings;
use lameduck::join::in_turn;
use lameduck::lint::Checked;
use lameduck::report::Diagnostic;
use lameduck::source::{SourceId, Sources, Span};
use lameduck::workspace::Workspace;
use lameduck::{Role, Source, lint};

use crate::robustness::projects;
use crate::support::{Random, all_rules};

#[test]
fn a_changed_workspace_says_of_each_file_what_a_run_says() {
    let mut random = Random(0x2545_F491_4F6C_DD1D);
    let mut compared = 0;
    for project in projects() {
        let mut files: BTreeMap<String, String> = project.into_iter().collect();
        let mut workspace = Workspace::default();
        for (path, text) in &files {
            set(&mut workspace, path, text);
        }
        compared += compare(&workspace, &files);
        for _ in 0..if files.len() > 1 { 6 } else { 1 } {
            edit(&mut random, &mut files, &mut workspace);
            compared += compare(&workspace, &files);
        }
    }
    assert!(compared > 3000, "{compared}");
}

/// Its hook takes 40 of 60 seconds.
const WEB: &str = "apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 60
      containers: [{name: web, image: web:1, lifecycle: {preStop: {sleep: {seconds: 40}}}}]
";

#[test]
fn what_flux_changes_counts_as_soon_as_the_kustomization_can_be_read() {
    let order = "apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: web, namespace: flux-system}
spec:
  path: ./web
  patches:
    - target: {kind: Deployment}
      patch: '[{\"op\": \"add\", \"path\": \"/spec/template/spec/terminationGracePeriodSeconds\", \"value\": 30}]'
";
    let files = [("flux.yaml", order), ("web/kustomization.yaml", "resources: [web.yaml\n"), ("web/web.yaml", WEB)];
    let mut files = BTreeMap::from(files.map(|(path, text)| (path.to_owned(), text.to_owned())));
    let mut workspace = Workspace::default();
    for (path, text) in &files {
        set(&mut workspace, path, text);
    }
    compare(&workspace, &files);
    let whole = "resources: [web.yaml]\n";
    set(&mut workspace, "web/kustomization.yaml", whole);
    files.insert("web/kustomization.yaml".to_owned(), whole.to_owned());
    assert!(compare(&workspace, &files) > 0);
}

#[test]
fn what_a_comment_switches_off_is_judged_once_the_comment_is_gone() {
    let web = WEB.replace("terminationGracePeriodSeconds: 60", "terminationGracePeriodSeconds: 30");
    let named = "resources: [web.yaml]\n";
    let off = "resources: [off/named.yaml]\n#- off\n";
    let other = web.replace("web", "named");
    let files = [
        ("kustomization.yaml", off),
        ("off/kustomization.yaml", named),
        ("off/web.yaml", &web),
        ("off/named.yaml", &other),
    ];
    let mut files = BTreeMap::from(files.map(|(path, text)| (path.to_owned(), text.to_owned())));
    let mut workspace = Workspace::default();
    for (path, text) in &files {
        set(&mut workspace, path, text);
    }
    let before = compare(&workspace, &files);
    assert!(before > 0, "a file that is named is applied, wherever it is");
    for path in ["kustomization.yaml", "off/kustomization.yaml"] {
        files.remove(path);
        workspace.remove(path);
    }
    assert!(compare(&workspace, &files) > before);
}

#[test]
fn whatever_is_typed_in_a_base_counts_in_all_that_begin_with_it() {
    let budget = "apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}
";
    let order = "apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: web}
";
    // An owner who asks for nothing, unless this one workload and its budget do.
    let alone = |name: &str| WEB.replace("web", name).replace("replicas: 2", "replicas: 1");
    let files = [
        ("base/kustomization.yaml", "resources: [web.yaml, budget.yaml]\n"),
        ("base/web.yaml", WEB),
        ("base/budget.yaml", budget),
        ("prod/kustomization.yaml", "resources: [../base]\nreplicas: [{name: web, count: 3}]\n"),
        ("test/kustomization.yaml", "resources: [../base]\nnamePrefix: test-\n"),
        ("more/api.yaml", &alone("api")),
        ("more/chat.yaml", &alone("chat")),
        ("more/wiki.yaml", &alone("wiki")),
    ];
    let mut files = BTreeMap::from(files.map(|(path, text)| (path.to_owned(), text.to_owned())));
    let mut workspace = Workspace::default();
    for (path, text) in &files {
        set(&mut workspace, path, text);
    }
    let first = compare(&workspace, &files);
    let several = [WEB, budget].join("---\n");
    let typed = [
        ("base/web.yaml", WEB.replace("replicas: 2", "replicas: 20")),
        ("base/web.yaml", WEB.replace("replicas: 2", "replicas: 1")),
        ("base/budget.yaml", budget.replace("app: web", "app: we")),
        ("base/budget.yaml", String::new()),
        ("base/web.yaml", WEB.replace("kind: Deployment", "kind: Deploymen")),
        ("base/web.yaml", WEB.replace("metadata: {name: web}", "metadata: {name: web")),
        ("base/web.yaml", WEB.replace("name: web}\nspec", "name: we}\nspec")),
        ("base/budget.yaml", order.to_owned()),
        ("base/budget.yaml", several),
        ("more/api.yaml", WEB.replace("web", "api")),
        ("base/web.yaml", WEB.to_owned()),
        ("more/api.yaml", alone("api")),
        ("base/budget.yaml", budget.to_owned()),
    ];
    for (path, text) in typed {
        set(&mut workspace, path, &text);
        files.insert(path.to_owned(), text);
        compare(&workspace, &files);
    }
    assert_eq!(compare(&workspace, &files), first);
}

#[test]
fn a_forgotten_file_that_is_no_manifest_any_more_keeps_nothing_in_sight() {
    let budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\n\
                  spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}\n";
    let files = [
        ("more/web/budget.yaml", budget),
        ("apps/web/budget.yaml", budget),
        ("apps/web/kustomization.yaml", "resources: [web.yaml]\n"),
        ("apps/web/web.yaml", WEB),
    ];
    let mut files = BTreeMap::from(files.map(|(path, text)| (path.to_owned(), text.to_owned())));
    let mut workspace = Workspace::default();
    for (path, text) in &files {
        set(&mut workspace, path, text);
    }
    let first = compare(&workspace, &files);
    for text in ["kind: notes\n", budget] {
        set(&mut workspace, "apps/web/budget.yaml", text);
        files.insert("apps/web/budget.yaml".to_owned(), text.to_owned());
        assert_eq!(compare(&workspace, &files) == first, text == budget);
    }
}

#[test]
fn a_file_is_a_patch_only_while_it_has_no_selector_and_its_service_is_built() {
    let patch = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {ports: [{port: '80'}]}\n";
    let whole = patch.replace("spec: {", "spec: {selector: {app: web}, ");
    let built = whole.replace("'80'", "80");
    for (path, text) in [("web.yaml", built.replace("name: web", "name: shop")), ("port.yaml", whole)] {
        let files = [("kustomization.yaml", "resources: [web.yaml]\n"), ("web.yaml", &built), ("port.yaml", patch)];
        let mut files = BTreeMap::from(files.map(|(path, text)| (path.to_owned(), text.to_owned())));
        let mut workspace = Workspace::default();
        for (path, text) in &files {
            set(&mut workspace, path, text);
        }
        compare(&workspace, &files);
        set(&mut workspace, path, &text);
        files.insert(path.to_owned(), text);
        assert!(compare(&workspace, &files) > 0, "{path}");
    }
}

/// Takes out or doubles a line, or removes, renames or adds a file.
fn edit(random: &mut Random, files: &mut BTreeMap<String, String>, workspace: &mut Workspace) {
    let paths: Vec<String> = files.keys().cloned().collect();
    let Some(path) = paths.get(random.below(paths.len().max(1))) else { return };
    let text = files[path].clone();
    let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
    match random.below(8) {
        0 => {
            files.remove(path);
            workspace.remove(path);
        }
        1 | 2 => {
            files.remove(path);
            workspace.remove(path);
            let renamed = path.replace(".yaml", "-0.yaml");
            set(workspace, &renamed, &text);
            files.insert(renamed, text);
        }
        3 => {
            let copy = format!("0{path}");
            set(workspace, &copy, &text);
            files.insert(copy, text);
        }
        what => {
            let at = random.below(lines.len().max(1)).min(lines.len().saturating_sub(1));
            if what < 6 && !lines.is_empty() {
                lines.remove(at);
            } else if let Some(line) = lines.get(at).copied() {
                lines.insert(at, line);
            }
            let changed = lines.concat();
            set(workspace, path, &changed);
            files.insert(path.clone(), changed);
        }
    }
}

fn set(workspace: &mut Workspace, path: &str, text: &str) {
    workspace.set(Source::new(path, text.as_bytes().to_vec(), Role::Focus));
}

/// Compares what is found in each file, and in all of them, and answers how many findings there are.
fn compare(workspace: &Workspace, files: &BTreeMap<String, String>) -> usize {
    let source = |(path, text): (&String, &String)| Source::new(path.clone(), text.clone().into_bytes(), Role::Focus);
    let read = (0..).zip(files).map(|(id, file)| lint::read(SourceId(id), source(file)));
    let report = lint::check(read.collect(), &Settings::uniform(all_rules()));
    let sources = Sources::from(report.sources.as_slice());
    let mut expected: BTreeMap<&str, Vec<String>> = files.keys().map(|path| (path.as_str(), Vec::new())).collect();
    for diagnostic in &report.diagnostics {
        let path = sources.get(diagnostic.finding.span.source).map_or("", |source| &source.path);
        expected.entry(path).or_default().push(told(diagnostic, &sources));
    }

    let settings = Settings::uniform(all_rules());
    let here = Sources::new(workspace.files().map(|file| (file.id(), file.source())));
    let check = |only: Option<&BTreeSet<_>>| -> Vec<String> {
        let Checked { diagnostics, .. } = workspace.project(&in_turn).check(only, &settings);
        diagnostics.iter().map(|diagnostic| told(diagnostic, &here)).collect()
    };
    for (path, expected) in &expected {
        let id = workspace.id(path).unwrap();
        let found = check(Some(&BTreeSet::from([id])));
        assert_eq!(&found, expected, "{path} of {files:#?}");
    }
    let sorted = |mut all: Vec<String>| {
        all.sort();
        all
    };
    assert_eq!(sorted(check(None)), sorted(expected.into_values().flatten().collect()), "{files:#?}");
    report.diagnostics.len()
}

/// All that a diagnostic says, with paths in place of ids.
fn told(diagnostic: &Diagnostic, sources: &Sources<'_>) -> String {
    let place = |span: Span| {
        let path = sources.get(span.source).map_or("", |source| &source.path);
        format!("{path}:{}-{}", span.start, span.end)
    };
    let Diagnostic { rule, severity, finding, object, container, path, origin, .. } = diagnostic;
    let related: Vec<_> = finding.related.iter().map(|label| (place(label.span), &label.message)).collect();
    format!(
        "{} {rule:?} {severity:?} {} {} {related:?} {:?} {:?} {object:?} {container:?} {path} {origin:?}",
        place(finding.span),
        finding.message,
        finding.label,
        finding.help,
        finding.timeline,
    )
}
