//! helmfile: which charts it installs, with which values.

use std::borrow::Cow;

use serde_json::{Map, json};

use super::amended::{counts_pods, tells};
use super::appsets;
use super::releases::{Fill, Package, Release, Start, Way, blank, filled, str_of, text_of, way};
use super::template::{Kind, pieces};
use crate::compose::Open;
use crate::source::Span;
use crate::yaml::{Entry, Node, Value};

/// The fields of a release that change what Helm prints.
const PATCHES: &[&str] = &["jsonPatches", "strategicMergePatches", "transformers"];

/// Where projects keep the files that a helmfile names in `helmfiles` or `bases`.
const FOLDERS: &[&str] = &["helmfile", "helmfiles", "releases"];

/// Whether helmfile may read a file: by itself, by `--file`, or as a part of another. Its `releases` tell the rest.
/// Source: helmfile `docs/index.md`, "Templates" and "Environment".
pub fn is_helmfile(location: &str) -> bool {
    let mut path = location.rsplit('/');
    let (name, folder) = (path.next().unwrap_or(""), path.next().unwrap_or(""));
    let name = name.strip_suffix(".gotmpl").unwrap_or(name);
    let stem = name.strip_suffix(".yaml").or_else(|| name.strip_suffix(".yml"));
    folder.ends_with("helmfile.d") || stem.is_some_and(|stem| stem.starts_with("helmfile") || FOLDERS.contains(&folder))
}

/// The same text as YAML, with all places: what conditions are about is there in any case, and an expression is a text.
pub(super) fn as_yaml(text: &str) -> Cow<'_, str> {
    let Some(pieces) = pieces(text).filter(|pieces| pieces.len() > 1) else { return Cow::Borrowed(text) };
    let mut out = String::with_capacity(text.len());
    for piece in pieces {
        // Blanks that an action trims are there for the lines.
        out += &blank(text.get(out.len()..piece.place.start).unwrap_or(""));
        let written = text.get(piece.place.clone()).unwrap_or("");
        match piece.kind {
            Kind::Text => out += written,
            Kind::Print => {
                let before = out.trim_end_matches(' ');
                let is_first = before.ends_with('\n') || before.len() < out.len() && before.ends_with([':', '-']);
                let rest = text.get(piece.place.end..).unwrap_or("");
                let is_alone = rest.trim_start_matches([' ', '\r']).chars().next().is_none_or(|next| next == '\n');
                out += &printed(&unquoted(written), is_first, is_alone);
            }
            _ => out += &blank(written),
        }
    }
    Cow::Owned(out)
}

/// The expression that one in backticks leaves for a second pass, in the same length: ``{{`{{ .Release.Name }}`}}``.
fn unquoted(written: &str) -> Cow<'_, str> {
    let inner = written.split('`').nth(1).and_then(|it| it.strip_prefix("{{")?.strip_suffix("}}"));
    let is_all = written.split('`').step_by(2).map(|it| it.replace(' ', "")).eq(["{{", "}}"]);
    match inner.filter(|it| is_all && it.is_ascii() && !it.contains('{')) {
        Some(inner) => Cow::Owned(format!("{{{{ {inner:width$} }}}}", width = written.len() - "{{  }}".len())),
        None => Cow::Borrowed(written),
    }
}

/// An expression as a text of the same length. Where a value begins with it, YAML would take its brackets for a mapping.
fn printed(written: &str, is_first: bool, is_alone: bool) -> String {
    let plain = |byte: u8| match byte {
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'.' | b'-' | b' ' => char::from(byte),
        b'{' | b'}' if !is_first => char::from(byte),
        _ => '_',
    };
    let inside = written.strip_prefix("{{ ").and_then(|rest| rest.strip_suffix(" }}"));
    match inside.filter(|_| is_first && is_alone) {
        Some(inside) => format!("\"{{{{{}}}}}\"", inside.bytes().map(plain).collect::<String>()),
        None => written.bytes().map(plain).collect(),
    }
}

/// `releases`, in each of the environments that the file names. `environments` has those of the documents before this one, and
/// `written` is the file with its conditions.
/// Source: helmfile `docs/index.md`, "Configuration" and "Environment".
pub(super) fn releases(root: Node<'_>, written: &str, environments: &mut Vec<String>) -> Vec<Release> {
    let named = root.get("environments").into_iter().flat_map(|entry| entry.value.entries());
    environments.extend(named.map(|entry| entry.key.to_owned()));
    let mut found: Vec<Release> = Vec::new();
    for name in environments.iter().map(|it| Some(it.as_str())).chain(environments.is_empty().then_some(None)) {
        let releases = root.get("releases").into_iter().flat_map(|entry| entry.value.items());
        for release in releases.filter_map(|item| release(root, item, written, name)) {
            if !found.contains(&release) {
                found.push(release);
            }
        }
    }
    found
}

/// Where the file names no `environment`, one that includes it may.
fn release(root: Node<'_>, item: Node<'_>, written: &str, environment: Option<&str>) -> Option<Release> {
    let (inherited, unknown) = inherited(root, item);
    let entries: Vec<Entry<'_>> = inherited.into_iter().chain(item.entries()).collect();
    // Lists are joined, and of all else the release's own wins.
    let one = |key: &str| entries.iter().rfind(|it| it.key == key).map(|it| it.value);
    let items = |key: &'static str| entries.iter().filter(move |it| it.key == key).flat_map(|it| it.value.items());
    if one("installed").is_some_and(|it| it.value() == Value::Bool(false)) {
        return None;
    }
    let mut known = Map::from_iter([("Environment".to_owned(), json!({ "Name": environment.unwrap_or("default") }))]);
    let name = appsets::filled(one("name")?.as_str()?, &known);
    let namespace = one("namespace").and_then(Node::as_str).map(|it| appsets::filled(it, &known));
    known.insert("Release".to_owned(), json!({ "Name": name, "Namespace": namespace }));
    let fill: Fill<'_> = &|text| appsets::filled(text, &known);
    let mut release = Release::new(name, filled(way(Start::Beside, one("chart")?)?, fill));
    release.package = package(&release.chart.path, fill(&text_of(one("version"))));
    let handler = one("missingFileHandler").and_then(Node::as_str).or_else(|| str_of(root, "missingFileHandler"));
    let is_optional = handler.is_some_and(|it| it != "Error");
    for values in items("values") {
        if values.value() == Value::Mapping {
            release.inline.add(values, fill);
        } else if let Some(file) = way(Start::Beside, values) {
            if is_optional && environment.is_none() && file.path.contains(".Environment.Name") {
                release.lack_values(file.place, "helmfile, for the name of its environment");
                continue;
            }
            // An expression at the beginning has lost its braces, and may well name a file that is there.
            let is_optional = is_optional && !file.path.starts_with("__");
            release.file(Way { is_optional, ..filled(file, fill) }, "helmfile");
        }
    }
    for file in items("secrets") {
        release.lacks.push(Open::new(file.span(), "secrets that helmfile decrypts"));
    }
    items("set").chain(items("setString")).for_each(|item| release.inline.set(item, fill));
    release.note_expressions("helmfile");
    if let Some(place) = unknown {
        release.lack_values(place, "helmfile, for its inherited values");
    }
    for entry in &entries {
        let text = written.get(entry.key_span.start as usize..entry.value.span().end as usize).unwrap_or("");
        if ["setTemplate", "valuesTemplate"].contains(&entry.key) && (tells(text) || text.contains(".yaml")) {
            release.lack_values(entry.key_span, &format!("helmfile, for its `{}`", entry.key));
        } else if PATCHES.contains(&entry.key) && (tells(text) || text.contains(".yaml")) {
            release.amend(entry.key_span, &format!("helmfile, for what its `{}` change", entry.key));
            release.is_uncounted |= counts_pods(text) || text.contains(".yaml");
        } else if ["values", "set"].contains(&entry.key)
            && conditional(text).any(|it| tells(it) || it.contains(".yaml"))
        {
            release.lack_values(entry.key_span, "helmfile, for its values under a condition");
        }
    }
    Some(release)
}

/// What `shop/web` or `oci://example.com/shop/web` asks for.
fn package(chart: &str, version: String) -> Option<Package> {
    let (registry, name) = chart.rsplit_once('/')?;
    let is_registry = registry.starts_with("oci://") || !registry.starts_with('.') && !registry.contains(['/', ' ']);
    is_registry.then(|| Package { registry: registry.to_owned(), name: name.to_owned(), version })
}

/// The fields that a release has from the templates of `defaultInherit` and `inherit`, and where it names one that is written
/// elsewhere, or inherits in turn. The order is that of `helmfile build` 1.5.
fn inherited<'t>(root: Node<'t>, item: Node<'t>) -> (Vec<Entry<'t>>, Option<Span>) {
    let list = |node: Node<'t>, key| node.at(&[key]).into_iter().flat_map(Node::items);
    let for_all = root.at(&["defaultInherit"]).filter(|it| it.as_str().is_some()).into_iter();
    let is_unnamed = |default: &Node<'_>| !list(item, "inherit").any(|it| str_of(it, "template") == default.as_str());
    let (mut entries, mut unknown) = (Vec::new(), None);
    for heir in for_all.chain(list(root, "defaultInherit")).filter(is_unnamed).chain(list(item, "inherit")) {
        let name = heir.as_str().or_else(|| str_of(heir, "template"));
        let template = name.and_then(|name| root.at(&["templates", name]));
        let is_taken = |entry: &Entry<'_>| !list(heir, "except").any(|it| it.as_str() == Some(entry.key));
        entries.extend(template.into_iter().flat_map(Node::entries).filter(is_taken));
        if template.is_none_or(|it| it.get("inherit").is_some()) {
            unknown = Some(heir.span());
        }
    }
    (entries, unknown)
}

/// What stands between each `if` of a text and the next `end`.
fn conditional(text: &str) -> impl Iterator<Item = &str> {
    let behind = ["{{ if", "{{- if"].into_iter().flat_map(|start| text.split(start).skip(1));
    behind.filter_map(|it| it.split(" end ").next())
}

#[cfg(test)]
mod tests {
    use serde_json::Value as Json;

    use super::super::Repository;
    use super::*;
    use crate::source::SourceId;

    fn all(location: &str, text: &str) -> Vec<Release> {
        super::super::releases(SourceId(0), location, text, &Repository { files: &[], read: &|_| None })
    }

    #[test]
    fn helmfile_has_environments() {
        let text = "environments: {eu: {}, us: {}}\n---\nreleases:\n- name: web\n  chart: ../web\n  values: [\"{{ \
                    .Environment.Name }}.yaml\"]\n- {name: x, chart: \"{{ .Values.chart }}\"}\n";
        let all = all("helmfile.yaml", text);
        let files: Vec<_> = all.iter().flat_map(|release| &release.files).map(|file| file.path.as_str()).collect();
        assert_eq!(files, ["eu.yaml", "us.yaml"]);
        assert_eq!(all[1].lacks[0].needs, "helmfile, to know which folder `{{ .Values.chart }}` is");
    }

    #[test]
    fn helmfile_names_files_beside_itself() {
        let text = "releases:\n- name: web\n  chart: ../web\n  values:\n  - prod.yaml\n  - a: {b: 1}\n  - a: {c: 2}\n  \
                    - x/{{ .Environment.Name }}.yaml\n  set:\n  - {name: 'l[1].x\\.y', value: yes}\n";
        let release = all("deploy/helmfile.yaml", text).remove(0);
        let files: Vec<_> = release.files.iter().map(|file| file.path.as_str()).collect();
        assert_eq!((release.chart.start, files.as_slice()), (Start::Beside, &["prod.yaml", "x/default.yaml"][..]));
        let values = serde_json::json!({"a": {"b": 1, "c": 2}, "l": [null, {"x.y": "yes"}]});
        assert_eq!(Json::Object(release.inline.values), values);
    }

    #[test]
    fn files_may_be_missing_whose_names_are_known() {
        let text = "releases:\n- name: web\n  chart: ../web\n  missingFileHandler: Warn\n  values:\n  - own.yaml\n  \
                    - {{ .Values.stage }}/web.yaml\n";
        let files = all("helmfile.yaml", text).remove(0).files;
        assert_eq!(files.iter().map(|file| file.is_optional).collect::<Vec<_>>(), [true, false]);
    }

    #[test]
    fn templates_know_the_release_that_takes_them() {
        let text = "templates:\n  app: &app\n    chart: ./charts/{{`{{ .Release.Name }}`}}\n    values:\n    \
                    - {{ `{{ .Release.Namespace }}` }}\n    - env/{{`{{ .Environment.Name }}`}}.yaml\n\
                    releases:\n- {name: web, namespace: shop, <<: *app}\n\
                    - {name: db, namespace: data, inherit: [{template: app}], values: [own.yaml]}\n\
                    - {name: job, inherit: [{template: app, except: [values]}]}\n";
        let paths = |it: &Release| [&it.chart].into_iter().chain(&it.files).map(|way| way.path.clone()).collect();
        let all: Vec<Vec<String>> = all("releases/shop.yaml", text).iter().map(paths).collect();
        assert_eq!(all[0], ["./charts/web", "shop", "env/default.yaml"]);
        assert_eq!(all[1], ["./charts/db", "data", "env/default.yaml", "own.yaml"]);
        assert_eq!(all[2], ["./charts/job"]);
    }

    #[test]
    fn a_template_of_another_file_may_have_any_values() {
        let release = all("helmfile-eu.yaml", "releases:\n- {name: web, chart: ./web, inherit: [{template: app}]}\n");
        assert_eq!(release[0].lacks[0].needs, "helmfile, for its inherited values");
    }

    #[test]
    fn a_file_is_not_missing_for_an_environment_that_is_not_known() {
        let text = "\u{feff}releases:\n- {name: web, chart: ./web, missingFileHandler: Warn, values: ['{{ .Environment.Name }}.yaml']}\n";
        assert!(all("prod.helmfile.d/values.gotmpl", text)[0].is_uncounted);
    }

    #[test]
    fn a_helmfile_is_a_template() {
        let text = "releases:\n{{- if eq .Environment.Name \"prod\" }}\n- name: web\n  chart: ../web\n  installed: {{ or (eq \
                    .Environment.Name \"eu\") .Values.all }}\n{{ end }}\n- name: {{ requiredEnv \"NAME\" | quote }}\n  \
                    chart: ../db\n- name: x\n  chart: {{ .Values.charts }}/x\n- name: docs\n  chart: a-{{ .Environment.Name }}\n";
        let charts: Vec<_> = all("helmfile.yaml.gotmpl", text).into_iter().map(|release| release.chart.path).collect();
        assert_eq!(charts, ["../web", "../db", "__ .Values.charts __/x", "a-default"]);
    }
}
