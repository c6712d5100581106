//! The steps of a kustomization, in the order of the real tool, and what its bases come to.
//!
//! What a base comes to depends on nothing above it, so it is worked out once, however many overlays begin with it.

use std::sync::{Arc, Mutex, PoisonError};

use foldhash::{HashMap, HashSet};

use super::fields::Spec;
use super::files::{Files, Found, Links, Scripts, Within, is_remote, join};
use super::format::{self, entry, field, help, items, refused};
use super::generate::{self, Kind};
use super::load::{self, Kustomization, Named, Unusable};
use super::object::Object;
use super::read::{self, Documents, Input, Rules};
use super::resources::{objects, unusable};
use super::state::{Level, State};
use super::transform::set_marks;
use super::{Built, Order, chart_path, charts, hash, order, references, rivals, transformers, vars};
use crate::compose::Open;
use crate::compose::value::{Entry, Node, Value};
use crate::join::{Join, by_parts};
use crate::model::{Problem, ProblemKind};
use crate::source::{SourceId, Span};

/// What the real tool says of itself.
const VERSION: &str = "kustomize-v5.8.2";

/// Builds the kustomizations of a project. Each file is read once, and each base built once.
pub struct Kustomize<'s> {
    pub(super) files: Files<'s>,
    links: Links<'s>,
    pub(super) within: Within<'s>,
    scripts: Scripts<'s>,
    loaded: Mutex<HashMap<String, Result<Arc<Kustomization<'s>>, Unusable>>>,
    /// Whether only version, kind and metadata of CRDs are taken over, until somebody asks for more.
    heads_only: bool,
    read: Cache<'s>,
    heads: Cache<'s>,
    texts: Mutex<HashMap<SourceId, &'s str>>,
    /// By their folders, and by whether they were built under a schema.
    pub(super) bases: Mutex<HashMap<(String, bool), Arc<State<'s>>>>,
}

impl<'s> Kustomize<'s> {
    /// Begins with what is at the paths of a project.
    pub fn new(files: Files<'s>) -> Self {
        Self {
            files,
            links: &|_| None,
            within: &|_| None,
            scripts: &|_| None,
            loaded: Mutex::default(),
            heads_only: false,
            read: Mutex::default(),
            heads: Mutex::default(),
            texts: Mutex::default(),
            bases: Mutex::default(),
        }
    }

    /// Takes a folder that is a link for the one that it leads to, from which the paths in its kustomization are counted.
    #[must_use]
    pub fn following(self, links: Links<'s>) -> Self {
        Self { links, ..self }
    }

    /// Knows which folder below another one to name in its place, as it has a kustomization.
    #[must_use]
    pub(crate) fn looking_within(self, within: Within<'s>) -> Self {
        Self { within, ..self }
    }

    /// Reads the scripts that generators take.
    #[must_use]
    pub(crate) fn reading(self, scripts: Scripts<'s>) -> Self {
        Self { scripts, ..self }
    }

    /// The path that an entry of a folder's kustomization means.
    pub(super) fn at(&self, folder: &str, entry: &str) -> Option<String> {
        join(folder, entry).map(|path| (self.links)(&path).unwrap_or(path))
    }

    /// Takes over values in the definitions of custom kinds only where something asks for them. They are most of what there
    /// is to read, and hardly anything does.
    #[must_use]
    pub fn without_definitions(self) -> Self {
        Self { heads_only: true, ..self }
    }

    /// The paths that a folder's kustomization names, those of servers left out; `None` when it has none.
    pub fn named(&self, folder: &str) -> Option<Vec<Named>> {
        let kustomization = self.load(folder).ok()?;
        let mut named = load::named(folder, &kustomization);
        for named in &mut named {
            if let Some(path) = (self.links)(&named.path) {
                named.path = path;
            }
        }
        Some(named)
    }

    /// What stands at a place in a file that was read.
    pub fn text_at(&self, place: Span) -> Option<&'s str> {
        self.input(place.source)?.text.get(place.bytes())
    }

    pub(super) fn input(&self, source: SourceId) -> Option<Input<'s>> {
        let texts = self.texts.lock().unwrap_or_else(PoisonError::into_inner);
        texts.get(&source).map(|text| Input { source, text })
    }

    /// Whether a folder holds a component, which only other kustomizations use.
    pub fn is_component(&self, folder: &str) -> bool {
        self.load(folder).is_ok_and(|kustomization| kustomization.is_component)
    }

    /// Builds a folder.
    pub fn build(&self, folder: &str) -> Built<'s> {
        self.build_for(folder, None)
    }

    /// Builds a folder as somebody orders it.
    pub fn build_for(&self, folder: &str, order: Option<&Order<'s>>) -> Built<'s> {
        let mut state = State::default();
        let level = Level { folder, above: None, depth: 0 };
        let mut kustomization = match self.load(folder) {
            Ok(kustomization) => kustomization,
            Err(reason) => {
                state.problems.push(unusable(&reason, folder, None));
                return finish(state);
            }
        };
        if let Some(order) = order {
            self.keep(order.input);
            state.inputs.insert(order.source());
            let is_missing = |path: &str| {
                !is_remote(path) && self.at(folder, path).is_some_and(|it| matches!((self.files)(&it), Found::Nothing))
            };
            let root = order.amend(&kustomization.root, is_missing);
            kustomization = Arc::new(Kustomization { root, ..Kustomization::clone(&kustomization) });
        }
        self.fill(&mut state, &kustomization, &level);
        state.objects.iter_mut().filter(|object| object.is_hashed).for_each(hash::add);
        references::follow(&mut state.objects, &state.config.references, &mut state.problems);
        if !state.vars.is_empty() {
            let is_open = state.may_have_more();
            let State { objects, vars, config, problems, .. } = &mut state;
            vars::resolve(objects, vars, &config.variables, is_open, problems);
        }
        state.objects.retain(|object| {
            let mark = object.root.at(&["metadata", "annotations", "config.kubernetes.io/local-config"]);
            mark.and_then(Node::scalar).is_none_or(|mark| **mark == *"false")
        });
        let marks = items(&kustomization.root, "buildMetadata");
        for object in &mut state.objects {
            if let Some(annotations) =
                object.root.get_mut("metadata").and_then(|metadata| metadata.get_mut("annotations"))
                && annotations.entries().iter().any(|entry| is_of_the_tool(&entry.key, marks))
                && let Some(entries) = annotations.entries_mut()
            {
                entries.retain(|entry| !is_of_the_tool(&entry.key, marks));
            }
            self.annotate_with_texts(object);
            let is_empty = |node: &Node<'_>| node.is_null() || node.entries().is_empty();
            if object.root.at(&["metadata", "annotations"]).is_some_and(is_empty)
                && let Some(metadata) = object.root.get_mut("metadata")
            {
                metadata.remove("annotations");
            }
        }
        if let Some(option) =
            items(&kustomization.root, "buildMetadata").iter().find(|option| option.as_str() == Some("managedByLabel"))
        {
            let mut label = Node::empty_map(option.place);
            label.set("app.kubernetes.io/managed-by".into(), option.place, Node::text(VERSION, option.place));
            set_marks(&mut state.objects, &label, &[Spec::new("", "metadata/labels", true)]);
        }
        let options = field(&kustomization.root, "sortOptions");
        state.problems.extend(options.and_then(order::fault));
        order::sort(&mut state.objects, options);
        finish(state)
    }

    /// Annotations come out as texts, whatever was written.
    fn annotate_with_texts(&self, object: &mut Object<'s>) {
        let is_text = |entry: &Entry<'_>| entry.value.as_str().is_some();
        if object.root.at(&["metadata", "annotations"]).is_none_or(|marks| marks.entries().iter().all(is_text)) {
            return;
        }
        let marks = object.root.get_mut("metadata").and_then(|metadata| metadata.get_mut("annotations"));
        for entry in marks.and_then(Node::entries_mut).into_iter().flatten() {
            let text = match &entry.value.value {
                Value::Plain(text) => text.clone(),
                Value::Null => self.text_at(entry.value.place).unwrap_or("").into(),
                _ => continue,
            };
            entry.value.value = Value::Text(text);
        }
    }

    pub(super) fn load(&self, folder: &str) -> Result<Arc<Kustomization<'s>>, Unusable> {
        let loaded = || self.loaded.lock().unwrap_or_else(PoisonError::into_inner);
        let known = loaded().get(folder).cloned();
        known.unwrap_or_else(|| {
            let new = load::load(self.files, folder).map(Arc::new);
            if let Ok(Kustomization { input, .. }) = new.as_deref() {
                self.keep(*input);
            }
            loaded().insert(folder.to_owned(), new.clone());
            new
        })
    }

    /// Gives back what was read and built. In a large project that takes long enough to share it out.
    pub(crate) fn discard(self, join: Join<'_>) {
        fn values<'v, K, V: Send + 'v>(map: Mutex<HashMap<K, V>>) -> impl Iterator<Item = Box<dyn Send + 'v>> {
            let map = map.into_inner().unwrap_or_else(PoisonError::into_inner);
            map.into_values().map(|value| -> Box<dyn Send + 'v> { Box::new(value) })
        }
        let all: Vec<_> = values(self.bases).chain(values(self.read)).chain(values(self.heads)).collect();
        by_parts(join, all, 64, &|part| {
            drop(part);
            Vec::<()>::new()
        });
    }

    pub(super) fn keep(&self, input: Input<'s>) {
        self.texts.lock().unwrap_or_else(PoisonError::into_inner).insert(input.source, input.text);
    }

    /// The documents of a file.
    pub(super) fn documents(&self, input: Input<'s>) -> Arc<Documents<'s>> {
        cached(&self.read, input, || read::documents(input, Rules::Resource))
    }

    /// The documents of a file with objects, as far as they are needed.
    pub(super) fn resources(&self, input: Input<'s>) -> Arc<Documents<'s>> {
        if self.heads_only {
            cached(&self.heads, input, || read::documents_but_definitions(input))
        } else {
            self.documents(input)
        }
    }

    /// Does all that a kustomization says, to what is there already.
    pub(super) fn fill(&self, state: &mut State<'s>, kustomization: &Kustomization<'s>, level: &Level<'_>) {
        let Kustomization { input, root, problems, .. } = kustomization;
        state.inputs.insert(input.source);
        state.folders.insert(level.folder.to_owned());
        state.problems.extend(problems.iter().cloned());

        let openapi = field(root, "openapi");
        if let Some(version) = openapi.and_then(|openapi| field(openapi, "version"))
            && !matches!(version.as_str(), Some("" | "v1.21.2"))
        {
            let problem = refused(version.place, "`kustomize build` has no OpenAPI document of this version");
            state.problems.push(help(problem, "write `v1.21.2`, or remove `openapi`"));
        }
        if let Some(path) = openapi.and_then(|openapi| field(openapi, "path")) {
            state.schema = match self.part(state, path, level) {
                Some(input) => read::documents(input, Rules::Settings).values.into_iter().next(),
                None => Some(Node { value: Value::Null, place: path.place }),
            };
        }
        state.look_around();
        for entry in items(root, "resources").iter().chain(items(root, "bases")) {
            self.add_resource(state, entry, level);
        }
        state.seen = HashMap::default();
        self.configure(state, root, level);
        self.generate(state, *input, root, level);
        state.begin_changes();
        for entry in items(root, "components") {
            self.add_component(state, entry, level);
        }
        self.transform(state, *input, root, level);
        vars::bind(&mut state.objects, items(root, "vars"), &mut state.problems);
        state.add_vars(items(root, "vars"));
    }

    /// `configurations` and `crds`.
    fn configure(&self, state: &mut State<'s>, root: &Node<'s>, level: &Level<'_>) {
        for entry in items(root, "configurations") {
            if entry.as_str().is_some_and(|it| is_remote(it) && it.ends_with("/rollout-transform.yaml")) {
                state.config.add_rollouts();
            }
            let Some(input) = self.part(state, entry, level) else { continue };
            let documents = read::documents(input, Rules::Settings);
            state.problems.extend(documents.errors.into_iter().map(super::syntax));
            for mut file in documents.values {
                let mut misfits = format::check(&mut file, &format::CONFIGURATION, input);
                misfits.fields.iter_mut().for_each(format::is_new);
                state.problems.extend(misfits.fields.into_iter().chain(misfits.types));
                state.config.add(&file);
            }
        }
        for entry in items(root, "crds") {
            let Some(input) = self.part(state, entry, level) else { continue };
            let documents = read::documents(input, Rules::Settings);
            for file in &documents.values {
                if let Err(problem) = state.config.add_definitions(file) {
                    state.problems.push(Problem { span: entry.place, ..problem });
                }
            }
        }
    }

    /// `configMapGenerator`, `secretGenerator` and other generators.
    fn generate(&self, state: &mut State<'s>, input: Input<'s>, root: &Node<'s>, level: &Level<'_>) {
        let global = field(root, "generatorOptions");
        for (name, kind) in [("configMapGenerator", Kind::ConfigMap), ("secretGenerator", Kind::Secret)] {
            for item in items(root, name) {
                self.generate_one(state, kind, item, global, level);
            }
        }
        for name in ["helmCharts", "helmChartInflationGenerator"] {
            if let Some(charts) = entry(root, name)
                && !self.add_charts(state, root, if name == "helmCharts" { items(root, name) } else { &[] }, level)
            {
                state.leave(Open::adding(charts.key_place, "Helm"));
            }
        }
        transformers::generate(self, state, input, items(root, "generators"), level);
    }

    /// Adds what Helm has made of the charts of a folder; `false` unless all of them are there.
    fn add_charts(&self, state: &mut State<'s>, root: &Node<'s>, charts: &[Node<'s>], level: &Level<'_>) -> bool {
        let mut is_complete = !charts.is_empty();
        for (number, chart) in charts.iter().enumerate() {
            let Found::Text(source, text) = (self.files)(&chart_path(level.folder, number)) else {
                is_complete = false;
                continue;
            };
            let input = Input { source, text };
            self.keep(input);
            state.inputs.insert(source);
            let documents = self.resources(input);
            let new = objects(&documents, input.place(), state);
            let maker = Some(charts::maker(root, chart));
            state.add(new.into_iter().map(|mut object| {
                object.maker = maker;
                object
            }));
        }
        is_complete
    }

    pub(super) fn generate_one(
        &self,
        state: &mut State<'s>,
        kind: Kind,
        item: &Node<'s>,
        global: Option<&Node<'s>>,
        level: &Level<'_>,
    ) {
        let mut problems = Vec::new();
        let mut is_partial = false;
        let known = state.open.len();
        let mut lookup = |entry: &Node<'s>, written: &str| {
            if is_remote(written) {
                state.open(entry.place, "the network");
                is_partial = true;
                return None;
            }
            let path = self.at(level.folder, written).unwrap_or_else(|| written.to_owned());
            let found = self.file(state, entry, &path, level);
            is_partial |= !matches!(found, Some(Found::Text(..) | Found::Bytes(..)));
            found
        };
        let script = |written: &str| (self.scripts)(&self.at(level.folder, written)?);
        let made = generate::make(kind, item, global, &mut lookup, &script, &mut problems);
        state.problems.append(&mut problems);
        state.open.iter_mut().skip(known).for_each(|open| open.is_data = true);
        let Some(mut object) = made else { return };
        object.is_partial = is_partial;
        if is_partial && object.root.get("data").is_none() {
            object.root.set("data".into(), item.place, Node::empty_map(item.place));
        }
        if !generate::is_for_another(item) && state.replace_stand_in(&object) {
            return;
        }
        let is_open = state.may_have_more();
        if let Err(problem) = generate::absorb(&mut state.objects, object, item, is_open) {
            state.problems.push(problem);
        }
    }
}

/// Whether an annotation is one in which the real tool keeps notes, and which it takes away in the end.
fn is_of_the_tool(annotation: &str, marks: &[Node<'_>]) -> bool {
    let is_wanted = |mark: &str| marks.iter().any(|wanted| wanted.as_str() == Some(mark));
    match annotation {
        "config.kubernetes.io/index" | "config.kubernetes.io/path" | "config.k8s.io/id" => true,
        "config.kubernetes.io/origin" => !is_wanted("originAnnotations"),
        "alpha.config.kubernetes.io/transformations" => !is_wanted("transformerAnnotations"),
        _ => annotation.starts_with("internal.config.kubernetes.io/"),
    }
}

type Cache<'s> = Mutex<HashMap<SourceId, Arc<Documents<'s>>>>;

fn cached<'s>(cache: &Cache<'s>, input: Input<'s>, read: impl FnOnce() -> Documents<'s>) -> Arc<Documents<'s>> {
    let known = cache.lock().unwrap_or_else(PoisonError::into_inner).get(&input.source).cloned();
    known.unwrap_or_else(|| {
        let new = Arc::new(read());
        cache.lock().unwrap_or_else(PoisonError::into_inner).insert(input.source, Arc::clone(&new));
        new
    })
}

fn finish(mut state: State<'_>) -> Built<'_> {
    state.settle();
    let State { objects, settled: mut problems, rivals, mut open, inputs, .. } = state;
    problems.extend(rivals::left(rivals, &objects));
    if problems.iter().any(|problem| problem.kind == ProblemKind::Refused) {
        // What a patch does not find may come with what is refused.
        problems.retain(|problem| !matches!(problem.kind, ProblemKind::WithoutObject | ProblemKind::LeftOver));
    }
    if open.is_empty() && !problems.iter().any(|problem| problem.kind.ends_build()) {
        problems.extend(super::unfollowed::left_behind(&objects));
    }
    // What bases that are used twice say, they say once.
    let mut seen = HashSet::default();
    problems.retain(|problem| seen.insert((problem.span, problem.message.clone())));
    let mut seen = HashSet::default();
    open.retain(|open| seen.insert((open.place, open.needs.clone())));
    Built { objects, problems, open, inputs }
}
