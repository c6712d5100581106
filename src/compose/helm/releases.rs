//! Who applies a chart with which values: Argo CD's `Application`, Flux's `HelmRelease`, helmfile, and Kustomize.
//!
//! Only what lies in the same repository matters; the command line looks whether it is there.

use super::appsets::{Repository, of_set};
use super::helmfile::{self, is_helmfile};
use super::inline::Inline;
use super::{RELEASE, amended};
use crate::compose::Open;
use crate::compose::kustomize::FILE_NAMES;
use crate::source::{SourceId, Span};
use crate::yaml::{self, Node, Value};

/// A chart that is applied with some values.
#[derive(Clone, Debug, PartialEq)]
pub struct Release {
    /// What the release, or who orders it, is called.
    pub name: String,
    /// The chart's folder.
    pub chart: Way,
    /// What it asks a registry for, unless that is a folder after all.
    pub package: Option<Package>,
    /// In the order in which they count: later ones win.
    pub files: Vec<Way>,
    /// Files that are not among these, as a program fills them in first.
    pub templated: Vec<Way>,
    /// Whether the first of the files stands for the chart's own values.
    pub replaces_own: bool,
    /// ConfigMaps with values, which win over those of files.
    pub from: Vec<ValuesFrom>,
    /// Values that are written here, which win over those of files.
    pub inline: Inline,
    /// The files that win over some of these after all, each with those.
    pub outvoting: Vec<(Way, Inline)>,
    /// Values that are neither here nor in a file of the repository.
    pub lacks: Vec<Open>,
    /// Whether it is changed in a way that is not rendered here, and that may matter.
    pub is_amended: bool,
    /// Whether what it lacks may have another number of pods, or another budget.
    pub is_uncounted: bool,
    /// Its number, if it is a part of a kustomization.
    pub number: Option<usize>,
    /// The name that Helm gets for it.
    pub given_name: String,
    /// The namespace that Kustomize names to Helm, by which its patches then find the objects.
    pub namespace: Option<String>,
}

/// A chart in a registry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Package {
    /// The address of the registry, or what the project calls it.
    pub registry: String,
    /// What the chart is called there.
    pub name: String,
    /// A version or a range of them, as written; empty for the newest.
    pub version: String,
}

/// A ConfigMap that holds values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ValuesFrom {
    /// Its name.
    pub name: String,
    /// The key of its data.
    pub key: String,
    /// Where it is asked for.
    pub place: Span,
    /// Whether it may be missing.
    pub is_optional: bool,
}

/// Where a ConfigMap of the repository has its values from.
#[derive(Clone, Debug, PartialEq)]
pub enum Kept {
    /// A file that Kustomize puts into it.
    File(Way),
    /// They are written there.
    Here(Inline),
}

/// A path, and where it begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Way {
    /// The folder that it is counted from.
    pub start: Start,
    /// As written, without what only says where it begins.
    pub path: String,
    /// Where it is written.
    pub place: Span,
    /// Whether it may be missing.
    pub is_optional: bool,
}

/// Where a path begins.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Start {
    /// At the top of the repository.
    Top,
    /// In the folder of the file that names it.
    Beside,
    /// In the folder of the chart.
    Chart,
    /// At the top of the file system: somebody has found it already.
    Found,
    /// In a registry of charts.
    Registry,
}

/// Whether objects of a kind order charts.
pub fn orders_charts(api_version: &str, kind: &str) -> bool {
    let group = api_version.split('/').next().unwrap_or("");
    matches!(
        (group, kind),
        ("argoproj.io", "Application" | "ApplicationSet") | ("helm.toolkit.fluxcd.io", "HelmRelease")
    )
}

/// The charts that a file says are applied. One whose folder only another program knows says so in what it lacks.
pub fn releases(source: SourceId, location: &str, text: &str, repository: &Repository<'_>) -> Vec<Release> {
    let (mut found, mut environments) = (Vec::new(), Vec::new());
    let written = text;
    let is_helmfile =
        is_helmfile(location) && text.contains("releases") && !text.lines().any(|line| line.starts_with("kind:"));
    let text = if is_helmfile { &helmfile::as_yaml(text) } else { text };
    for range in yaml::documents(text) {
        for tree in &yaml::parse(source, text, range).trees {
            let root = tree.root();
            let word = |key| str_of(root, key).unwrap_or("");
            if FILE_NAMES.iter().any(|name| location.rsplit('/').next() == Some(name)) {
                found.extend(of_kustomize(root));
                continue;
            }
            match word("kind") {
                "" if is_helmfile => found.extend(helmfile::releases(root, written, &mut environments)),
                kind if !orders_charts(word("apiVersion"), kind) => {}
                "HelmRelease" => found.extend(of_flux(root)),
                "ApplicationSet" => found.extend(of_set(root, repository)),
                _ => found.extend(of_argo(root, &str::to_owned)),
            }
        }
    }
    for Release { chart, lacks, .. } in &mut found {
        if chart.path.contains("{{") {
            let program = if is_helmfile { "helmfile" } else { "Argo CD" };
            let needs = format!("{program}, to know which folder `{}` is", chart.path);
            *lacks = vec![Open::new(chart.place, needs)];
        }
    }
    found
}

/// What a text comes to with the parameters that are known.
pub(super) type Fill<'f> = &'f dyn Fn(&str) -> String;

/// `spec.source`, or those of `spec.sources` that are charts. What is below `helm` wins in this order: `parameters`,
/// `valuesObject` or else `values`, `valueFiles`.
/// Source: argo-cd `docs/user-guide/helm.md`, "Helm Value Precedence" and "Helm Release Name".
pub(super) fn of_argo(root: Node<'_>, fill: Fill<'_>) -> Vec<Release> {
    let Some(spec) = root.at(&["spec"]) else { return Vec::new() };
    let many = spec.get("sources").into_iter().flat_map(|entry| entry.value.items());
    let sources = spec.at(&["source"]).into_iter().chain(many);
    let read = |source: Node<'_>| {
        let packed = source.at(&["chart"]).and_then(|name| way(Start::Registry, name));
        let chart = filled(source.at(&["path"]).and_then(|path| way(Start::Top, path)).or(packed)?, fill);
        let helm = source.at(&["helm"]);
        let files = helm.and_then(|helm| helm.get("valueFiles")).into_iter().flat_map(|entry| entry.value.items());
        let is_optional = helm.and_then(|helm| helm.get("ignoreMissingValueFiles"));
        let is_optional = is_optional.is_some_and(|entry| entry.value.value() == Value::Bool(true));
        let mut release = Release::new(name_of(root), chart);
        let said = |key| fill(&text_of(source.at(&[key])));
        release.ask_registry(said("repoURL"), said("targetRevision"));
        release.given_name = fill(helm.and_then(|helm| str_of(helm, "releaseName")).unwrap_or(&release.name));
        for file in files {
            // `$values/prod.yaml` begins at the top of the source that is called `values`.
            let start = |path: &str| if path.starts_with(['/', '$']) { Start::Top } else { Start::Chart };
            let Some(file) = file.as_str().and_then(|path| way(start(path), file)) else { continue };
            let mut file = filled(file, fill);
            if file.path.starts_with('$') {
                file.path = file.path.split_once('/').map_or(String::new(), |(_, path)| path.to_owned());
            }
            file.is_optional = is_optional;
            release.file(file, "Argo CD");
        }
        let object = helm.and_then(|helm| helm.get("valuesObject"));
        if let Some(values) = object.or_else(|| helm.and_then(|helm| helm.get("values"))) {
            release.inline.add(values.value, fill);
            if release.inline.places.is_empty()
                && amended::tells(values.value.text())
                && values.value.text().contains("{{")
            {
                release.amend(values.key_span, "Argo CD, for its values with expressions");
                release.is_uncounted |= amended::counts_pods(values.value.text());
            }
        }
        let set = helm.and_then(|helm| helm.get("parameters")).into_iter().flat_map(|entry| entry.value.items());
        set.for_each(|item| release.inline.set(item, fill));
        if let Some(plugin) = source.get("plugin").filter(|plugin| passes_values(plugin.value)) {
            release.amend(plugin.key_span, "Argo CD, for the values that its `plugin` passes");
            release.is_uncounted = true;
        }
        Some(release)
    };
    sources.filter_map(read).collect()
}

/// Whether what a plugin of Argo CD is told looks like values, or options for Helm.
fn passes_values(plugin: Node<'_>) -> bool {
    let mut told = ["env", "parameters"].iter().filter_map(|key| Some(plugin.get(key)?.value.to_json().to_lowercase()));
    told.any(|text| ["values", "--set", "-f "].iter().any(|word| text.contains(word)))
}

pub(super) fn filled(mut way: Way, fill: Fill<'_>) -> Way {
    fill(&way.path).trim_start_matches('/').clone_into(&mut way.path);
    way
}

/// `spec.chart.spec` of a chart in a repository of git, or in a registry. `valuesFiles` stand for the chart's own values.
/// Source: helm-controller `docs/spec/v2/helmreleases.md`, "Chart template", "Release name" and "Values".
fn of_flux(root: Node<'_>) -> Option<Release> {
    let spec = root.at(&["spec"])?;
    let template = spec.at(&["chart", "spec"])?;
    let source = template.at(&["sourceRef"])?;
    let (of_chart, of_files) = match str_of(source, "kind")? {
        "GitRepository" | "Bucket" => (Start::Top, Start::Top),
        "HelmRepository" => (Start::Registry, Start::Chart),
        _ => return None,
    };
    let mut release = Release::new(name_of(root), way(of_chart, template.get("chart")?.value)?);
    release.ask_registry(text_of(source.at(&["name"])), text_of(template.at(&["version"])));
    if let Some(name) = str_of(spec, "releaseName") {
        name.clone_into(&mut release.given_name);
    } else if let Some(namespace) = str_of(spec, "targetNamespace") {
        release.given_name = format!("{namespace}-{}", release.name);
    }
    let files = template.get("valuesFiles").into_iter().flat_map(|entry| entry.value.items());
    let is_optional = template.at(&["ignoreMissingValuesFiles"]).is_some_and(|it| it.value() == Value::Bool(true));
    for file in files.filter_map(|file| way(of_files, file)) {
        release.file(Way { is_optional, ..file }, "Flux");
        release.replaces_own = true;
    }
    for from in spec.get("valuesFrom").into_iter().flat_map(|entry| entry.value.items()) {
        let (kind, name) = (str_of(from, "kind").unwrap_or("ConfigMap"), str_of(from, "name").unwrap_or(""));
        let is_optional = from.get("optional").is_some_and(|entry| entry.value.value() == Value::Bool(true));
        if kind == "ConfigMap" && from.get("targetPath").is_none() {
            let key = str_of(from, "valuesKey").unwrap_or("values.yaml").to_owned();
            release.from.push(ValuesFrom { name: name.to_owned(), key, place: from.span(), is_optional });
            continue;
        }
        release.lacks.push(Open::new(from.span(), format!("the values in the {kind} `{name}`")));
    }
    if let Some(values) = spec.get("values") {
        release.inline.add(values.value, &str::to_owned);
        let unfilled = release.unfilled("${");
        if let Some(name) = unfilled.as_ref().and_then(|text| text.split_once("${")?.1.split([':', '}']).next()) {
            release.lacks.push(Open::new(values.key_span, format!("Flux, for its variable `{name}`")));
        }
    }
    if let Some(renderers) = spec.get("postRenderers").filter(|entry| amended::tells(&entry.value.to_json())) {
        release.amend(renderers.key_span, "Flux, for what its `postRenderers` change");
        release.is_uncounted |= amended::counts_pods(&renderers.value.to_json());
    }
    Some(release)
}

/// What a file says of a ConfigMap with values, if it makes it.
pub fn kept(source: SourceId, location: &str, text: &str, name: &str, key: &str) -> Option<Kept> {
    let is_recipe = FILE_NAMES.iter().any(|file| location.rsplit('/').next() == Some(file));
    yaml::documents(text).into_iter().find_map(|range| {
        let parsed = yaml::parse(source, text, range);
        let root = parsed.trees.first()?.root();
        if is_recipe {
            let mut maps = root.get("configMapGenerator")?.value.items();
            let map = maps.find(|map| str_of(*map, "name") == Some(name))?;
            // `key=path`, or a path whose last part is the key.
            return map.get("files")?.value.items().find_map(|file| {
                let written = file.as_str()?;
                let (own, path) = written.split_once('=').unwrap_or((written.rsplit('/').next()?, written));
                let way = Way { path: path.to_owned(), ..way(Start::Beside, file)? };
                (own == key).then_some(Kept::File(way))
            });
        }
        let is_it = str_of(root, "kind") == Some("ConfigMap") && name_of(root) == name;
        let values = root.at(&["data"]).filter(|_| is_it)?.get(key)?.value;
        let mut inline = Inline::default();
        inline.add(values, &str::to_owned);
        Some(Kept::Here(inline))
    })
}

/// `helmCharts`. They are looked for in `helmGlobals.chartHome`, those of a repository in a folder for their version.
/// `valuesInline` win over `valuesFile`, or the chart's own, unless they are to be merged, and lose to all further files.
/// Source: kustomize `api/internal/builtins/HelmChartInflationGenerator.go`, `absChartHome` and `replaceValuesInline`.
fn of_kustomize(root: Node<'_>) -> Vec<Release> {
    let home = root.at(&["helmGlobals"]).and_then(|globals| str_of(globals, "chartHome")).unwrap_or("charts");
    let items = root.get("helmCharts").into_iter().flat_map(|entry| entry.value.items());
    let read = |(number, item): (usize, Node<'_>)| {
        let name = str_of(item, "name")?;
        let path = match (str_of(item, "repo"), str_of(item, "version")) {
            (Some(_), Some(version)) => format!("{home}/{name}-{version}/{name}"),
            _ => format!("{home}/{name}"),
        };
        let chart = Way { start: Start::Beside, path, place: item.span(), is_optional: false };
        let mut release = Release::new(str_of(item, "releaseName").unwrap_or(name).to_owned(), chart);
        let is_replaced = str_of(item, "valuesMerge") == Some("replace") && item.get("valuesInline").is_some();
        let own = item.get("valuesFile").filter(|_| !is_replaced).and_then(|entry| way(Start::Beside, entry.value));
        let inline = item.get("valuesInline").map(|entry| entry.value);
        let (early, late) = if str_of(item, "valuesMerge") == Some("merge") { (inline, None) } else { (None, inline) };
        if let Some(values) = early {
            release.inline.add(values, &str::to_owned);
        }
        let of_chart = Way { start: Start::Chart, path: "values.yaml".to_owned(), ..release.chart.clone() };
        if let Some(file) = own.or(early.map(|_| of_chart)) {
            release.file(file, "Kustomize");
        }
        if let Some(values) = late {
            release.inline.add(values, &str::to_owned);
        }
        let more = item.get("additionalValuesFiles").into_iter().flat_map(|entry| entry.value.items());
        more.filter_map(|file| way(Start::Beside, file)).for_each(|file| release.file(file, "Kustomize"));
        release.number = Some(number);
        release.namespace = str_of(item, "namespace").or_else(|| str_of(root, "namespace")).map(str::to_owned);
        str_of(item, "releaseName").unwrap_or(RELEASE).clone_into(&mut release.given_name);
        Some(release)
    };
    items.enumerate().filter_map(read).collect()
}

impl Release {
    pub(super) fn new(name: String, chart: Way) -> Self {
        Self {
            given_name: name.clone(),
            name,
            chart,
            package: None,
            files: Vec::new(),
            templated: Vec::new(),
            replaces_own: false,
            from: Vec::new(),
            inline: Inline::default(),
            outvoting: Vec::new(),
            lacks: Vec::new(),
            is_amended: false,
            is_uncounted: false,
            number: None,
            namespace: None,
        }
    }

    /// Notes where its chart is, if that is no folder.
    fn ask_registry(&mut self, registry: String, version: String) {
        let Way { start, path, .. } = &self.chart;
        self.package = (*start == Start::Registry).then(|| Package { registry, name: path.clone(), version });
    }

    /// Notes that something changes it which is not rendered here.
    pub(crate) fn amend(&mut self, place: Span, needs: &str) {
        self.lacks.push(Open::new(place, needs));
        self.is_amended = true;
    }

    /// Notes that its values have an expression that matters, and that only some program can fill in.
    pub(super) fn note_expressions(&mut self, program: &str) {
        if self.unfilled("{{").is_some() {
            self.lacks.push(Open::new(self.chart.place, format!("{program}, for its values with expressions")));
        }
    }

    /// The first of its values that matters and has a mark in it. Notes whether such a one counts pods.
    fn unfilled(&mut self, mark: &str) -> Option<String> {
        self.is_uncounted |= amended::unfilled(&self.inline.values, "", mark, amended::counts_pods).is_some();
        amended::unfilled(&self.inline.values, "", mark, amended::tells).map(str::to_owned)
    }

    /// Notes that it has values which may say anything.
    pub(crate) fn lack_values(&mut self, place: Span, needs: &str) {
        self.lacks.push(Open::new(place, needs));
        self.is_uncounted = true;
    }

    /// Takes a file that wins over all values so far, unless only some program knows what it is called or what is in it.
    pub(super) fn file(&mut self, file: Way, program: &str) {
        let path = &file.path;
        if path.contains(['{', '$', '*']) || path.contains("://") || path.ends_with(".gotmpl") {
            self.lack_values(file.place, &format!("{program}, for its values in `{path}`"));
            self.templated.push(file);
        } else {
            if !self.inline.values.is_empty() {
                self.outvoting.push((file.clone(), self.inline.clone()));
            }
            self.files.push(file);
        }
    }
}

/// A text of the same length in which only one piece is left, so that its places are those of the whole.
pub fn only(text: &str, place: Span) -> String {
    let keep = place.bytes();
    let piece = text.get(keep.clone()).unwrap_or("");
    // The blanks in front of the first key count.
    blank(text.get(..keep.start).unwrap_or("")) + piece
}

/// As many blanks as the text has bytes, in the same lines.
pub(super) fn blank(text: &str) -> String {
    text.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect()
}

pub(super) fn way(start: Start, node: Node<'_>) -> Option<Way> {
    let path = node.as_str()?;
    Some(Way { start, path: path.trim_start_matches('/').to_owned(), place: node.span(), is_optional: false })
}

fn name_of(root: Node<'_>) -> String {
    root.at(&["metadata"]).and_then(|metadata| str_of(metadata, "name")).unwrap_or("").to_owned()
}

/// A field as a text, also where YAML takes it for a number, as it does `version: 1.2`.
pub(super) fn text_of(field: Option<Node<'_>>) -> String {
    field.map_or("", |value| value.as_str().unwrap_or_else(|| value.text())).to_owned()
}

pub(super) fn str_of<'t>(node: Node<'t>, key: &str) -> Option<&'t str> {
    node.str_at(&[key])
}

#[cfg(test)]
mod tests {
    use serde_json::Value as Json;

    use super::*;

    fn one(location: &str, text: &str) -> Release {
        all(location, text).remove(0)
    }

    fn all(location: &str, text: &str) -> Vec<Release> {
        releases(SourceId(0), location, text, &Repository { files: &[], read: &|_| None })
    }

    #[test]
    fn argo_takes_files_then_values_then_parameters() {
        let text = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop}\nspec:\n  source:\n    \
                    path: charts/shop\n    helm:\n      valueFiles: [prod.yaml, /env/eu.yaml, $all/x.yaml]\n      \
                    values: |\n        web: {replicas: 2}\n      parameters:\n      - {name: 'web.tag', value: \"3\"}\n";
        let release = one("apps.yaml", text);
        let files: Vec<_> = release.files.iter().map(|file| (file.start, file.path.as_str())).collect();
        assert_eq!(files, [(Start::Chart, "prod.yaml"), (Start::Top, "env/eu.yaml"), (Start::Top, "x.yaml")]);
        assert_eq!(Json::Object(release.inline.values), serde_json::json!({"web": {"replicas": 2, "tag": 3}}));
        let alone = only(text, release.inline.places[0]);
        let parsed = yaml::parse(SourceId(0), &alone, 0..crate::source::to_u32(alone.len()));
        let place = parsed.trees[0].root().get("web").unwrap().key_span;
        assert_eq!(&text[place.bytes()], "web");
    }

    #[test]
    fn the_files_of_flux_stand_for_the_own_values() {
        let text = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\nspec:\n  chart:\n    \
                    spec: {chart: ./web, sourceRef: {kind: GitRepository}, valuesFiles: [web/prod.yaml]}\n  \
                    valuesFrom: [{kind: Secret, name: keys}]\n  values: {a: 1}\n";
        let release = one("web.yaml", text);
        assert!(release.replaces_own);
        assert_eq!(release.lacks[0].needs, "the values in the Secret `keys`");
        assert_eq!(&text[release.inline.places[0].start as usize..][..6], "{a: 1}");
        assert_eq!(one("", &text.replace("GitRepository", "HelmRepository")).files[0].start, Start::Chart);
    }

    #[test]
    fn flux_may_do_without_its_files() {
        let text = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nspec:\n  chart:\n    spec:\n      \
                    {chart: web, sourceRef: {kind: Bucket}, valuesFiles: [a.yaml], ignoreMissingValuesFiles: true}\n";
        assert!(one("", text).files[0].is_optional);
        assert!(!one("", &text.replace("true", "false")).files[0].is_optional);
    }

    #[test]
    fn a_pattern_for_files_may_bring_any_values() {
        let text = "apiVersion: argoproj.io/v1alpha1\nkind: Application\n\
                    spec: {source: {path: web, helm: {valueFiles: ['env/*.yaml']}}}\n";
        let release = one("", text);
        assert!(release.files.is_empty() && release.is_uncounted);
    }

    #[test]
    fn only_values_that_are_written_out_replace_a_file() {
        let files = |more| {
            let text = format!("helmCharts:\n- {{name: web, valuesFile: v.yaml, valuesMerge: replace{more}}}\n");
            one("kustomization.yaml", &text).files.len()
        };
        assert_eq!((files(""), files(", valuesInline: {a: 1}")), (1, 0));
    }

    #[test]
    fn kustomizations_have_charts_of_their_own() {
        let text = "helmCharts:\n- {name: web, valuesFile: v.yaml}\n- {name: db, repo: x, version: 1.2.3}\n";
        let all = all("prod/kustomization.yaml", text);
        let paths: Vec<_> = all.iter().map(|release| (release.chart.path.as_str(), release.number)).collect();
        assert_eq!(paths, [("charts/web", Some(0)), ("charts/db-1.2.3/db", Some(1))]);
    }

    #[test]
    fn values_come_from_a_config_map() {
        let text = "kind: ConfigMap\nmetadata: {name: web}\ndata:\n  values.yaml: |\n    a: 1\n";
        let Some(Kept::Here(inline)) = kept(SourceId(0), "web.yaml", text, "web", "values.yaml") else { panic!() };
        assert_eq!(Json::Object(inline.values), serde_json::json!({"a": 1}));
        let text = "configMapGenerator:\n- {name: web, files: [values.yaml=env/prod.yaml]}\n";
        let kept = kept(SourceId(0), "x/kustomization.yaml", text, "web", "values.yaml");
        assert!(matches!(kept, Some(Kept::File(way)) if way.path == "env/prod.yaml"));
    }
}
