//! What is built from several files: every value at its place, and no input that breaks it.

use std::collections::BTreeMap;

use lameduck::compose::kustomize::{Built, Found, Kustomize};
use lameduck::compose::print::{Look, Printer};
use lameduck::compose::value::{Node, Value};
use lameduck::model::ProblemKind;
use lameduck::source::{SourceId, Span};
use lameduck::yaml;

use crate::fixtures::cases;
use crate::support::{names, text};

/// Files by path, as a build sees them.
struct Project(BTreeMap<String, (SourceId, String)>);

impl Project {
    fn new(files: &[(String, String)]) -> Self {
        let files = (0..).map(SourceId).zip(files);
        Self(files.map(|(id, (path, text))| (path.clone(), (id, text.clone()))).collect())
    }

    fn find(&self, path: &str) -> Found<'_> {
        let below = format!("{path}/");
        match self.0.get(path) {
            Some((id, text)) => Found::Text(*id, text),
            None if path.is_empty() || self.0.keys().any(|file| file.starts_with(&below)) => Found::Folder,
            None if path.starts_with("..") => Found::Outside,
            None => Found::Nothing,
        }
    }
}

/// Builds a folder of a project and looks at what it comes to.
fn build(files: &[(String, String)], folder: &str, look: impl FnOnce(&Kustomize<'_>, &Built<'_>)) {
    let project = Project::new(files);
    let find = |path: &str| project.find(path);
    let build = Kustomize::new(&find);
    look(&build, &build.build(folder));
}

fn files(files: &[(&str, &str)]) -> Vec<(String, String)> {
    files.iter().map(|(path, text)| ((*path).to_owned(), (*text).to_owned())).collect()
}

/// The projects of all fixtures, with the folder that is built in each.
fn fixtures() -> Vec<(String, Vec<(String, String)>)> {
    let mut all = Vec::new();
    for file in names("fixtures/kustomize", ".yaml") {
        for case in cases(&text(format!("fixtures/kustomize/{file}.yaml"))) {
            all.push((format!("{file}, case \"{}\"", case.name), case.files));
        }
    }
    assert!(all.len() > 60, "there are {} cases", all.len());
    all
}

/// Calls a function with the single values of a tree.
fn each_scalar(node: &Node<'_>, path: &str, see: &mut dyn FnMut(&str, &str, Span)) {
    match &node.value {
        Value::List(items) => items.iter().for_each(|item| each_scalar(item, path, see)),
        Value::Map(entries) => {
            entries.iter().for_each(|entry| each_scalar(&entry.value, &format!("{path}/{}", entry.key), see));
        }
        _ => see(path, node.scalar().map_or("", |text| text), node.place),
    }
}

/// What a text says, however it is folded and quoted.
fn essence(text: &str) -> String {
    text.chars().filter(|c| !c.is_whitespace() && !"'\"\\|>-".contains(*c)).collect()
}

#[test]
fn each_built_value_is_what_stands_at_its_place() {
    let (mut count, mut made, mut faults) = (0, 0, String::new());
    for (name, files) in fixtures() {
        build(&files, "", |build, built| {
            for object in &built.objects {
                each_scalar(&object.root, "", &mut |path, value, place| {
                    count += 1;
                    let written = essence(build.text_at(place).unwrap_or_else(|| panic!("{name}: {path} is nowhere")));
                    let value = essence(value);
                    if written == value || value.is_empty() && ["null", "~"].contains(&&*written) {
                        return;
                    }
                    made += 1;
                    // A value that was put together holds what stands at its place, or stands in it in pieces.
                    let mut pieces = value.split([':', '@', '.', ',', '=']);
                    let pieces = pieces.any(|piece| !piece.is_empty() && written.contains(piece));
                    let is_generated =
                        written.contains("name:") || path.starts_with("/data") && object.kind() == "Secret";
                    let is_variable = written.contains("$(") || written.contains('$');
                    // Dates get a time, and the tool's own mark has no text of its own.
                    let is_time = path.contains("date") || written == "managedByLabel";
                    let is_escaped = written.contains("u00");
                    if !value.contains(&written) && !pieces && !is_generated && !is_variable && !is_time && !is_escaped
                    {
                        faults += &format!("{name}: {path} is `{value}`, and `{written}` at its place\n");
                    }
                });
            }
        });
    }
    assert!(faults.is_empty(), "\n{faults}");
    assert!(count > 1000 && made * 4 < count, "{made} of {count} values were put together");
}

#[test]
fn words_in_the_text_keep_their_places() {
    for (name, files) in fixtures() {
        build(&files, "", |build, built| {
            let text_at = |place: Span| build.text_at(place);
            let print = |look| {
                let mut printer = Printer::new(look, &text_at);
                assert!(built.objects.iter().all(|object| printer.add(&object.root)));
                printer.finish()
            };
            let (text, places) = print(Look::Written);
            for piece in places.pieces().iter().filter(|piece| piece.verbatim) {
                let printed = &text[piece.start as usize..piece.end as usize];
                assert_eq!(Some(printed), build.text_at(piece.place), "{name}");
            }
            let canonical = print(Look::Canonical).0;
            assert_eq!(values(&text), values(&canonical), "{name}\n{text}\n{canonical}");
        });
    }
}

/// Definitions of custom kinds are left unread, and all other documents come out the same.
#[test]
fn what_rules_look_at_does_not_depend_on_the_rest() {
    for (name, files) in fixtures() {
        let project = Project::new(&files);
        let find = |path: &str| project.find(path);
        let print = |build: Kustomize<'_>| {
            let built = build.build("");
            let text_at = |place: Span| build.text_at(place);
            let mut printer = Printer::new(Look::Canonical, &text_at);
            let seen = built.objects.iter().filter(|object| lameduck::model::relevant(object.kind()));
            assert!(seen.clone().all(|object| printer.add(&object.root)));
            let problems: Vec<_> = built.problems.into_iter().map(|problem| problem.message).collect();
            (built.objects.len(), printer.finish().0, problems)
        };
        let whole = print(Kustomize::new(&find));
        assert_eq!(print(Kustomize::new(&find).without_definitions()), whole, "{name}");
    }
}

#[test]
fn a_long_definition_is_read_when_a_patch_or_a_replacement_asks_for_it() {
    let definition = format!(
        "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: carts.shop.example\n\
         spec:\n  group: shop.example\n  versions:\n{}",
        "  - {name: v1, served: true, storage: true}\n".repeat(1000)
    );
    let mark = "patches:\n- target: {kind: CustomResourceDefinition}\n  patch: '{kind: Any, metadata: {name: any, labels: {a: b}}}'\n";
    let copy = "replacements:\n- source: {kind: CustomResourceDefinition, fieldPath: spec.group}\n  \
                targets: [{select: {kind: Service}}]\n";
    for (more, name, is_read) in [(mark.to_owned(), "web", false), ([mark, copy].concat(), "shop.example", true)] {
        let project = Project::new(&[
            ("kustomization.yaml".to_owned(), format!("resources: [all.yaml]\n{more}")),
            (
                "all.yaml".to_owned(),
                format!("{definition}---\napiVersion: v1\nkind: Service\nmetadata: {{name: web}}\n"),
            ),
        ]);
        let find = |path: &str| project.find(path);
        let built = Kustomize::new(&find).without_definitions().build("");
        let [definition, service] = &built.objects[..] else { panic!("{:?}", built.problems) };
        assert_eq!(definition.root.at(&["metadata", "labels", "a"]).and_then(Node::as_str), Some("b"));
        assert_eq!((service.name(), definition.root.get("spec").is_some()), (name, is_read));
    }
}

/// The documents of a text as JSON with sorted keys.
fn values(text: &str) -> Vec<serde_json::Value> {
    let mut values = Vec::new();
    for range in yaml::documents(text) {
        let parsed = yaml::parse(SourceId(0), text, range);
        assert_eq!(parsed.error, None, "{text}");
        values.extend(parsed.trees.iter().map(|tree| serde_json::from_str(&tree.root().to_json()).unwrap()));
    }
    values.iter_mut().for_each(as_whole_numbers);
    values
}

/// To kubectl `1e3` and `1000` are one number.
fn as_whole_numbers(value: &mut serde_json::Value) {
    match value {
        serde_json::Value::Number(number) if number.is_f64() => {
            if let Ok(whole) = number.to_string().trim_end_matches(".0").parse::<i64>() {
                *value = whole.into();
            }
        }
        serde_json::Value::Array(items) => items.iter_mut().for_each(as_whole_numbers),
        serde_json::Value::Object(fields) => fields.values_mut().for_each(as_whole_numbers),
        _ => {}
    }
}

/// The messages about a project, each with the text at its place.
fn faults(of: &[(&str, &str)], folder: &str) -> Vec<String> {
    let mut found = Vec::new();
    build(&files(of), folder, |build, built| {
        for problem in &built.problems {
            assert!(problem.kind != ProblemKind::Refused || !built.is_complete());
            found.push(format!("{} <- {}", build.text_at(problem.span).unwrap_or(""), problem.message));
        }
    });
    found
}

const POD: &str = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n";

#[test]
fn circles_end() {
    let itself = faults(&[("a/kustomization.yaml", "resources: [../a]")], "a");
    assert_eq!(itself, ["../a <- this entry leads back to a kustomization that names it"]);
    let parent = [("kustomization.yaml", "resources: [a]"), ("a/kustomization.yaml", "resources: [..]")];
    assert_eq!(faults(&parent, "a"), [".. <- this entry leads back to a kustomization that names it"]);
    let two = [("a/kustomization.yaml", "resources: [../b]"), ("b/kustomization.yaml", "resources: [../a]")];
    assert_eq!(faults(&two, "a"), ["../a <- this entry leads back to a kustomization that names it"]);
    let components = [
        ("a/kustomization.yaml", "components: [../b]"),
        ("b/kustomization.yaml", "kind: Component\ncomponents: [../b]"),
    ];
    assert_eq!(faults(&components, "a"), ["../b <- this entry leads back to a kustomization that names it"]);
}

#[test]
fn what_is_outside_of_the_project_is_open() {
    let files = files(&[("a/kustomization.yaml", "resources: [../../etc/passwd, pod.yaml]"), ("a/pod.yaml", POD)]);
    build(&files, "a", |_, built| {
        assert_eq!(built.objects.len(), 1);
        assert_eq!(built.open.len(), 1);
        assert!(!built.is_complete());
    });
}

#[test]
fn ten_thousand_objects_are_built() {
    let mut all = String::new();
    for number in 0..10_000 {
        all += &format!("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a{number}}}\ndata: {{a: b}}\n");
    }
    let kustomization = "resources: [all.yaml]\nnamePrefix: x-\nnamespace: shop\ncommonLabels: {a: b}\n\
        patches: [{target: {kind: ConfigMap}, patch: '[{\"op\": \"add\", \"path\": \"/data/c\", \"value\": \"d\"}]'}]";
    build(&files(&[("kustomization.yaml", kustomization), ("all.yaml", &all)]), "", |_, built| {
        assert!(built.is_complete(), "{:?}", built.problems.first());
        assert_eq!(built.objects.len(), 10_000);
    });
}

#[test]
fn aliases_of_aliases_cost_no_more_than_their_length() {
    let mut patch =
        String::from("apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nx0: &x0 [a, a, a, a, a, a, a, a, a, a]\n");
    for level in 1..12 {
        let before = format!("*x{}", level - 1);
        patch += &format!("x{level}: &x{level} [{}]\n", [before.as_str(); 10].join(", "));
    }
    let bomb = [
        ("kustomization.yaml", "resources: [pod.yaml]\npatches: [{path: patch.yaml}]"),
        ("pod.yaml", POD),
        ("patch.yaml", &patch),
    ];
    let found = faults(&bomb, "");
    assert_eq!(found.len(), 1, "{found:?}");
}

#[test]
fn deep_values_are_refused() {
    let deep = format!("{POD}spec: {}1{}\n", "{a: ".repeat(900), "}".repeat(900));
    let found = faults(&[("kustomization.yaml", "resources: [pod.yaml]"), ("pod.yaml", &deep)], "");
    assert_eq!(found.len(), 1, "{found:?}");
}

#[test]
fn an_overlay_keeps_its_namespace_where_a_base_has_those_of_all() {
    let namespace = |name| format!("{{apiVersion: v1, kind: Namespace, metadata: {{name: {name}}}}}\n");
    let all = files(&[
        ("base/kustomization.yaml", "resources: [namespaces.yaml]"),
        ("base/namespaces.yaml", &["prod", "staging"].map(namespace).join("---\n")),
        ("prod/kustomization.yaml", "{namespace: prod, resources: [../base]}"),
    ]);
    let mut help = None;
    build(&all, "prod", |_, built| help = built.problems[0].help.clone());
    assert!(help.as_ref().unwrap().starts_with("keep one Namespace"), "{help:?}");
}

#[test]
fn a_wrong_path_is_corrected_to_one_that_is_taken() {
    let web = "{apiVersion: v1, kind: Service, metadata: {name: web}}";
    let help = |kustomization: &str, beside: &[(&str, &str)]| {
        let all =
            files(&[&[("all/base/kustomization.yaml", kustomization), ("all/base/own.yaml", web)], beside].concat());
        let mut found = None;
        build(&all, "all/base", |_, built| found = built.problems.first().and_then(|problem| problem.help.clone()));
        found.unwrap()
    };
    assert_eq!(help("resources: [../own.yaml]", &[]), "write `own.yaml`");
    let plain = help("resources: [../shop/web.yaml]", &[("shop/web.yaml", web)]);
    assert!(plain.starts_with("name `web.yaml` in a new `../../shop/kustomization.yaml`, and write `../../shop` here"));
    let built = [("shop/web.yaml", web), ("shop/kustomization.yaml", "resources: [web.yaml]")];
    assert!(help("resources: [../shop/web.yaml]", &built).starts_with("write `../../shop`, once"));
    let other = [("shop/web.yaml", web), ("shop/own.yaml", web), ("shop/kustomization.yaml", "resources: [own.yaml]")];
    let add = "name `web.yaml` in the kustomization of `../../shop`, and";
    assert!(help("resources: [../shop/web.yaml]", &other).starts_with(&format!("{add} write `../../shop` here")));
    assert!(help("resources: [../../shop, ../shop/web.yaml]", &other).starts_with(&format!("{add} remove this line")));
    assert_eq!(help("resources: [../shop]", &built), "write `../../shop`");
    let patch = "{resources: [own.yaml], patches: [{path: ../shop/web.yaml}]}";
    assert!(help(patch, &built).starts_with("copy `../../shop/web.yaml` into this folder"));
    let above = help("resources: [api.yaml]", &[("api.yaml", web)]);
    assert!(above.starts_with("copy `../../api.yaml` into this folder"));
    let empty = help("resources: [../shop/api.yaml]", &built);
    assert!(empty.starts_with("correct the path, or write `resources: []`") && empty.contains("prunes"), "{empty}");
    let remove = help("resources: [own.yaml, api.yaml]", &built);
    assert!(remove.starts_with("correct the path, or remove it, unless a script puts something there"), "{remove}");
    assert!(help("{namespace: shop, resources: [api.yaml]}", &built).starts_with("correct the path, or remove it"));
    assert_eq!(help("{resources: [own.yaml], patches: [own.yaml]}", &[]), "write `path: own.yaml`");
    assert_eq!(
        help("{resources: [own.yaml], patches: [more.yaml]}", &[]),
        "correct the path and write `path:` before it, or remove it: there is no such file"
    );
    assert!(help("resources: ['*.yaml']", &[]).ends_with("takes no pattern"));
    let beside = "add a `kustomization.yaml` there that names its files with objects";
    assert_eq!(help("resources: [../../shop]", &[("shop/web.yaml", web)]), beside);
    assert!(help("resources: [parts]", &[("all/base/parts/web.yaml", web)]).ends_with("that hold objects"));
}

#[test]
fn a_missing_file_of_a_generator_is_named_without_its_key() {
    let generator = "configMapGenerator: [{name: a, files: ['settings=conf/web.ini']}]";
    let found = faults(&[("kustomization.yaml", generator)], "");
    assert_eq!(found, ["'settings=conf/web.ini' <- there is no file or folder `conf/web.ini`"]);
    let above = files(&[("a/kustomization.yaml", generator), ("conf/web.ini", "a=b")]);
    build(&above, "a", |_, built| {
        let help = built.problems.first().and_then(|problem| problem.help.as_deref()).unwrap_or("");
        assert!(help.starts_with("copy `../conf/web.ini` into this folder"), "{help}");
    });
}

#[test]
fn a_path_that_somebody_fills_in_is_not_missing() {
    let found = |path: &str| faults(&[("kustomization.yaml", &format!("resources: [{path}]"))], "").len();
    assert_eq!([found("SHOP_MANIFESTS"), found("README")], [0, 1]);
}

#[test]
fn a_generator_that_adds_makes_no_second_object() {
    let all = files(&[
        ("base/kustomization.yaml", "{namespace: shop, resources: [web.yaml, missing.yaml]}"),
        ("base/web.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: shop}}"),
        (
            "prod/kustomization.yaml",
            "{namespace: prod, resources: [../base], \
             configMapGenerator: [{name: web, behavior: merge, literals: [A=b]}]}",
        ),
    ]);
    build(&all, "prod", |_, built| {
        let said: Vec<&str> = built.problems.iter().map(|problem| problem.message.as_str()).collect();
        assert_eq!(said, ["there is no file or folder `missing.yaml`"]);
        assert_eq!(built.objects.len(), 1);
    });
}
