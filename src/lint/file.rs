//! Reading one file: its objects, and what could not be understood.

pub(super) mod classify;
pub(super) mod duplicates;
pub(super) mod origin;
pub(super) mod releases;
pub(super) mod revise;
mod unread;

use std::ops::Range;

use super::locate;
use super::worlds::sets::{is_open_set, is_set};
use crate::cluster::{Sign, is_for_users, is_kustomization};
use crate::compose::helm;
use crate::join::{Join, by_parts, in_turn};
use crate::model::{self, Body, Object, Problem, ProblemKind};
use crate::policy::Version;
use crate::report::{ObjectName, Origin, Reason, Release};
use crate::source::{STDIN, Source, SourceId, Span, to_u32};
use crate::suppress::{self, Ignore};
use crate::yaml::{self, Items, Look, Margin, Outline, Said, Value};

/// A source that has been read: its objects, and what could not be understood.
pub struct File {
    pub(super) id: SourceId,
    pub(super) source: Source,
    pub(super) objects: Vec<Object>,
    pub(super) problems: Vec<Problem>,
    /// Places of aliases, each with the place of the value that it stands for.
    pub(super) aliases: Vec<(Span, Span)>,
    /// Comments and annotations that keep findings quiet.
    pub(super) ignores: Vec<Ignore>,
    /// Documents and objects that say what they were rendered from, in the order of the text.
    pub(super) origins: Vec<(Span, Origin)>,
    /// Whether a program writes it anew, as it says itself.
    pub(super) is_generated: bool,
    /// What its text tells about its clusters.
    pub(super) signs: Vec<Sign>,
    /// The charts that Flux or k3s is to release.
    pub(super) releases: Vec<Release>,
    /// The oldest Kubernetes that a chart says it is for.
    pub(super) oldest: Option<Version>,
    /// Whether a chart says that nobody looks after it any more.
    pub(super) is_deprecated: bool,
    /// Whether it is the recipe of a chart that strangers install, too.
    pub(super) is_published: bool,
    pub(super) manifests: usize,
    /// How many bytes its text has.
    length: u32,
    /// The line (while reading: the offset) of the first thing that could not be analysed, and why.
    pub(super) trouble: Option<(u32, Reason)>,
}

/// Reads one source. Files are independent of one another, so callers do this in parallel, with ids in the order of paths.
/// All of its text stays, since something may be built from it.
pub fn read(id: SourceId, mut source: Source) -> File {
    let text = std::mem::take(&mut source.text);
    let (mut file, _) = read_text(id, source, &text, &in_turn);
    file.source.text = text;
    file
}

/// Reads one source as [`read`] does, and leaves the memory that held it for the next one unless it is long: most are much
/// shorter than that.
pub fn read_whole(id: SourceId, mut source: Source, spare: &mut String) -> File {
    *spare = std::mem::take(&mut source.text);
    let (mut file, _) = read_text(id, source, spare, &in_turn);
    file.source.text = if spare.len() < Margin::LONG { spare.as_str().to_owned() } else { std::mem::take(spare) };
    file
}

/// Reads one source as [`read`] does, keeps of a long text only what a report can show, and leaves the memory that held
/// it for the next one.
pub fn read_leaving(id: SourceId, source: Source, spare: &mut String) -> File {
    read_leaving_with(id, source, spare, &in_turn)
}

/// Does what [`read_leaving`] does, where `join` can do two things at the same time.
pub fn read_leaving_with(id: SourceId, mut source: Source, spare: &mut String, join: Join<'_>) -> File {
    *spare = std::mem::take(&mut source.text);
    let (mut file, documents) = read_text(id, source, spare, join);
    if file.decides_what_is_built() {
        file.source.text.clone_from(spare);
    } else if file.is_silent() {
        file.source.text = String::new(); // Nothing can be reported here: a repository's CRDs need not stay in memory.
    } else if file.source.text.is_empty() {
        file.source.keep(spare, &documents);
    }
    file
}

/// Reads the text of a source. The second answer is the documents in which there is something to report about. If that
/// may be anywhere, the source has its text already.
fn read_text(id: SourceId, source: Source, text: &str, join: Join<'_>) -> (File, Vec<Range<u32>>) {
    let mut file = File { length: to_u32(text.len()), ..File::unread(id, source) };
    let (mut all, mut documents) = (Vec::new(), Vec::new());
    if file.source.is_template {
        file.note_templates(id, text);
    } else if file.source.path == STDIN && classify::is_table(text) {
        file.refuse_table(id, text);
    } else if file.bears_encoding(id, text) {
        let margin = (text.len() >= Margin::LONG).then(|| Margin::new(text));
        all = margin.as_ref().map_or_else(|| yaml::documents(text), Margin::documents);
        file.objects.reserve_exact(1); // Most files have one, and a vector begins with room for four.
        for (number, range) in (0..).zip(&all) {
            let (objects, problems) = (file.objects.len(), file.problems.len());
            let is_other = |margin| names_if_irrelevant(margin, range.clone()).is_some();
            let may_be_list = range.len() >= MUCH && !margin.as_ref().is_some_and(is_other);
            if !may_be_list || file.read_list(id, text, range.clone(), number, join).is_none() {
                file.read_document(id, text, range.clone(), number, margin.as_ref());
            }
            if file.problems.len() > problems || file.objects.iter().skip(objects).any(Object::may_be_reported) {
                documents.push(range.clone());
            }
        }
    }
    duplicates::look_below(id, text, &all, &mut file.problems);
    if helm::is_recipe(file.source.location()) {
        (file.oldest, file.is_deprecated) = (helm::oldest_kubernetes(text), helm::is_deprecated(text));
        file.is_published = helm::is_published(text);
    }
    file.signs = Sign::all_in(&file.source, text, &file.objects);
    file.note_outdated(text);
    file.trouble = file.trouble.map(|(offset, reason)| (line_of(text, offset), reason));
    file.objects.shrink_to_fit();
    file.read_ignores(id, text, &all);
    file.read_origins(id, text, &all);
    (file, documents)
}

/// From how many bytes on the objects of a List are read one by one: a large cluster has 200 MB.
const MUCH: usize = 256 * 1024;

/// How many of them are read until another thread may take over.
const PART: usize = 256;

/// The objects of an item of a List, and what could not be understood. `None` where only the whole List can tell: what is
/// an alias there may stand for a part of another item.
fn read_item(
    id: SourceId,
    text: &str,
    item: Range<u32>,
    list: (&str, &str),
    number: u32,
) -> Option<(Vec<Object>, Vec<Problem>)> {
    let parsed = yaml::parse(id, text, item);
    let (Some(tree), 1, None) = (parsed.trees.first(), parsed.trees.len(), &parsed.error) else { return None };
    let root = tree.root();
    let mut items = root.items();
    let item = if root.value() == Value::Sequence { items.next()? } else { root };
    if items.next().is_some() || !tree.aliases().is_empty() {
        return None;
    }
    let mut problems = Vec::new();
    let objects = model::read_item(item, list, number, &mut problems);
    duplicates::add(tree, duplicates::ReadAs::Manifest, &mut problems);
    Some((objects, problems))
}

/// The `apiVersion` and the `kind` of a document that certainly is of a kind that cannot matter.
fn names_if_irrelevant<'s>(margin: &Margin<'s>, range: Range<u32>) -> Option<(&'s str, &'s str)> {
    let [api_version, kind] = margin.top_level_values(range, ["apiVersion", "kind"])?;
    (!model::relevant(kind)).then_some((api_version, kind))
}

/// The line that a place is in, from 1.
pub(super) fn line_of(text: &str, offset: u32) -> u32 {
    let before = text.as_bytes().get(..offset as usize).unwrap_or(text.as_bytes());
    to_u32(memchr::memchr_iter(b'\n', before).count()) + 1
}

impl File {
    pub(super) fn unread(id: SourceId, source: Source) -> Self {
        Self {
            id,
            source,
            objects: Vec::new(),
            problems: Vec::new(),
            aliases: Vec::new(),
            ignores: Vec::new(),
            origins: Vec::new(),
            is_generated: false,
            signs: Vec::new(),
            releases: Vec::new(),
            oldest: None,
            is_deprecated: false,
            is_published: false,
            manifests: 0,
            length: 0,
            trouble: None,
        }
    }

    /// Says that, as the dump of a cluster, it has all there is.
    pub fn assume_complete(&mut self) {
        self.source.complete = true;
    }

    /// Its number.
    pub fn id(&self) -> SourceId {
        self.id
    }

    /// Its text, and where it is.
    pub fn source(&self) -> &Source {
        &self.source
    }

    /// The objects in it that rules look at, as reports name them.
    pub fn objects(&self) -> impl Iterator<Item = ObjectName> {
        self.objects.iter().filter(|object| object.is_analysed()).map(locate::name)
    }

    /// Whether it may say with which values a chart is applied.
    pub fn orders_charts(&self) -> bool {
        let orders = |object: &Object| helm::orders_charts(&object.api_version.value, &object.kind.value);
        self.objects.iter().any(orders)
            || helm::is_helmfile(self.source.location())
            || is_kustomization(self.source.location()) && self.source.text.contains("helmCharts")
    }

    /// Whether it has values that chart-testing installs a chart with, where a project uses that.
    /// Source: chart-testing `README.md`, "Usage" and "Configuration".
    pub(in crate::lint) fn is_for_chart_test(&self) -> bool {
        let mut path = self.source.location().rsplit('/');
        path.next().is_some_and(|name| name.ends_with("-values.yaml")) && path.next() == Some("ci")
    }

    /// The same, unless it is called after production: a pipeline may install the chart with it.
    pub(in crate::lint) fn is_only_for_chart_test(&self) -> bool {
        self.is_for_chart_test() && !self.source.location().rsplit('/').next().is_some_and(is_for_users)
    }

    /// What its objects and its releases are called, as far as that is known.
    pub(in crate::lint) fn names(&self) -> impl Iterator<Item = &str> {
        let releases = self.releases.iter().map(|release| release.name.as_str());
        releases.chain(self.objects.iter().map(Object::name)).filter(|name| !name.is_empty())
    }

    /// Whether it is the configuration of chart-testing.
    pub(in crate::lint) fn sets_up_chart_tests(&self) -> bool {
        matches!(self.source.location().rsplit('/').next(), Some("ct.yaml" | "ct.yml"))
    }

    /// The same objects, each with the line of its name.
    pub fn titles(&self) -> impl Iterator<Item = (ObjectName, u32)> {
        let objects = self.objects.iter().filter(|object| object.is_analysed());
        objects.map(|object| (locate::name(object), self.source.position(object.title().start).line))
    }

    /// Whether there may be more in it than what could be read.
    pub fn is_unclear(&self) -> bool {
        self.trouble.is_some()
    }

    /// Whether it has to be rendered before it is a manifest.
    pub fn is_template(&self) -> bool {
        matches!(self.trouble, Some((_, Reason::Template)))
    }

    /// The line that an offset is in.
    pub fn line_at(&self, offset: u32) -> Span {
        let (start, end) = self.source.line_range(self.source.position(offset).line);
        Span::new(self.id, start, end)
    }

    /// Its text, if all of it was kept.
    pub(super) fn whole_text(&self) -> Option<&str> {
        (to_u32(self.source.text.len()) == self.length).then_some(&self.source.text)
    }

    /// Keeps its whole text, which was let go because nothing can be reported about it as it is written.
    pub fn keep_text(&mut self, text: String) {
        self.length = to_u32(text.len());
        self.source.keep_all(text);
    }

    /// Whether it has an object that only OpenShift knows.
    #[cfg(feature = "cli")]
    pub(crate) fn is_for_openshift(&self) -> bool {
        self.objects.iter().any(|object| object.group().ends_with(".openshift.io"))
    }

    /// The comments and annotations in it that keep findings quiet.
    pub fn ignores(&self) -> &[Ignore] {
        &self.ignores
    }

    /// The value that an alias stands for which ends where a place ends.
    pub(super) fn anchored(&self, place: Span) -> Option<Span> {
        // The last one, should there be several: as in a map.
        self.aliases.iter().rev().find(|(alias, _)| alias.end == place.end).map(|(_, anchored)| *anchored)
    }

    /// Whether its text says what is built, with patches and the like that are written in it, or with a set of folders.
    pub(crate) fn decides_what_is_built(&self) -> bool {
        let changes = |object: &Object| matches!(&object.body, Body::Delivery(delivery) if delivery.changes);
        self.objects.iter().any(|object| changes(object) || is_set(object) || is_open_set(object))
    }

    fn is_silent(&self) -> bool {
        self.problems.is_empty() && !self.objects.iter().any(Object::may_be_reported)
    }

    /// Reads a List object by object, perhaps several at a time, so that there is never a tree of all of it. `None` where
    /// that might come to something else, or it is no List.
    fn read_list(&mut self, id: SourceId, text: &str, range: Range<u32>, number: u32, join: Join<'_>) -> Option<()> {
        let Items { ranges, around } = yaml::items(text, range)?;
        let parsed = yaml::parse(id, &around, 0..to_u32(around.len()));
        let tree = parsed.trees.first().filter(|tree| parsed.error.is_none() && tree.duplicates().is_empty())?;
        let said = |key| match tree.root().get(key)?.value.value() {
            Value::Str(text) => Some(text),
            _ => None,
        };
        let list = (said("apiVersion")?, said("kind").filter(|kind| kind.ends_with("List"))?);
        let read = |items: Vec<Range<u32>>| -> Vec<_> {
            items.into_iter().map(|item| read_item(id, text, item, list, number)).collect()
        };
        let items: Option<Vec<_>> = by_parts(join, ranges, PART, &read).into_iter().collect();
        for (objects, problems) in items? {
            self.manifests += objects.len();
            self.objects.extend(objects);
            self.problems.extend(problems);
        }
        Some(())
    }

    pub(super) fn read_document(
        &mut self,
        id: SourceId,
        text: &str,
        range: Range<u32>,
        number: u32,
        margin: Option<&Margin<'_>>,
    ) {
        let document = text.get(range.start as usize..range.end as usize).unwrap_or("");
        if document.len() >= Margin::LONG
            && let Some(margin) = margin
            && let Some(names) = names_if_irrelevant(margin, range.clone())
            && !(margin.has_braces() && classify::has_template_node(document))
        {
            self.skip_document(id, names, document, &range, number);
            return;
        }
        if let Some(error) = self.indented_start(id, document, &range) {
            self.refuse_document(text, document, &range, number, error);
            return;
        }
        self.problems.extend(classify::cut_off(document).map(|at| {
            let start = range.start + to_u32(at);
            Problem {
                kind: ProblemKind::Syntax,
                span: Span::new(id, start, start + 3),
                message: "kubectl reads nothing behind this line, and leaves out the manifest there without a word"
                    .to_owned(),
                help: Some("write `---` between two manifests".to_owned()),
                related: None,
                repair: None,
            }
        }));
        let relevant = |kind: &str| model::is_wanted(kind, document);
        match yaml::look(text, range.clone(), &relevant) {
            Look::Outline(Outline { kind: Said::Word(kind), api_version: Said::Word(api_version) }) => {
                self.skip_document(id, (api_version, kind), document, &range, number);
                return;
            }
            Look::Outline(Outline { kind: Said::Nothing, api_version: Said::Nothing })
                if !is_kustomization(self.source.location()) =>
            {
                return;
            }
            Look::Template(at) => {
                self.trouble.get_or_insert((at, Reason::Template));
                self.note_template(id, document, &range, number);
                return;
            }
            Look::Outline(_) | Look::Wanted => {}
            Look::Unclear => {
                let names = names_if_irrelevant(&Margin::new(document), 0..to_u32(document.len()));
                if let Some(names) = names.filter(|(_, kind)| !relevant(kind)) {
                    match yaml::parse(id, text, range.clone()).error {
                        Some(error) => self.refuse_document(text, document, &range, number, error),
                        None => self.skip_document(id, names, document, &range, number),
                    }
                    return;
                }
            }
        }
        if let Some(at) = classify::code(document) {
            self.trouble.get_or_insert((range.start + to_u32(at), Reason::Template));
            self.note_template(id, document, &range, number);
            return;
        }
        let parsed = yaml::parse(id, text, range.clone());
        for tree in &parsed.trees {
            let known = self.problems.len();
            let mut found = model::read_object(tree.root(), number, &mut self.problems);
            // An object that is pasted below a kustomization overwrites its `kind`. The build says what is wrong with that.
            if duplicates::has_second_kind(text, tree.duplicates())
                && is_kustomization(self.source.location())
                && found.iter().all(|it| it.kind.value != "Kustomization" && it.kind.value != "Component")
            {
                self.problems.truncate(known);
                continue;
            }
            if found.is_empty() && is_kustomization(self.source.location()) {
                found.extend(model::read_kustomization(tree.root(), number));
            }
            self.manifests += found.len();
            if !found.is_empty() {
                if duplicates::second_object(text, tree.duplicates()).is_some() {
                    // Of two objects in one, the fields of each look wrong for the other.
                    self.problems.truncate(known);
                }
                let read_as = if is_kustomization(self.source.location()) {
                    duplicates::ReadAs::Kustomization
                } else {
                    duplicates::ReadAs::Manifest
                };
                duplicates::add(tree, read_as, &mut self.problems);
                self.aliases.extend_from_slice(tree.aliases());
            }
            for Object { api_version, kind, metadata, .. } in &found {
                let name = metadata.name.known().map_or("", |name| name);
                self.problems.extend(self.gone((&api_version.value, &kind.value, name), document, api_version.place()));
            }
            self.objects.extend(found);
        }
        if let Some(error) = parsed.error {
            self.refuse_document(text, document, &range, number, error);
        }
    }

    /// Comments are looked for only where one of ours is: few files have one, and finding the field that it holds for
    /// needs the tree once more. What is built may show that something is wrong in any file, be it a part of a patch.
    fn read_ignores(&mut self, id: SourceId, text: &str, documents: &[Range<u32>]) {
        self.objects.iter().for_each(|object| suppress::of_object(object, &mut self.ignores));
        if !suppress::has_comment(text) {
            return;
        }
        text.clone_into(&mut self.source.text);
        suppress::of_file(id, text, &mut self.ignores);
        for range in documents {
            for tree in &yaml::parse(id, text, range.clone()).trees {
                suppress::of_document(&self.source, tree, &mut self.ignores);
            }
        }
    }

    fn read_origins(&mut self, id: SourceId, text: &str, documents: &[Range<u32>]) {
        if self.is_silent() {
            return;
        }
        let is_called_so = [".gen.yaml", ".generated.yaml"].iter().any(|end| self.source.path.ends_with(end))
            // As controller-gen and cdk8s write them.
            || self.source.location().ends_with("config/webhook/manifests.yaml")
            || self.source.path.ends_with(".k8s.yaml") && self.source.location().rsplit('/').nth(1) == Some("dist")
            || self.source.within_project().rsplit('/').skip(1).any(|folder| ["generated", "rendered"].contains(&folder));
        self.is_generated = is_called_so
            || origin::forbids_changes(text)
            || origin::is_downloaded(text)
            || !self.source.is_built && origin::is_bundle(text);
        for range in documents {
            let document = text.get(range.start as usize..range.end as usize).unwrap_or("");
            let origin = origin::of_document(document);
            self.origins.extend(origin.map(|origin| (Span::new(id, range.start, range.end), origin)));
        }
        let objects = self.objects.iter().filter_map(|object| Some((object.span, origin::of_object(object)?)));
        self.origins.extend(objects);
        self.origins.sort_by_key(|(span, _)| span.start);
    }

    /// The same for a document that was read behind the others, with the objects from some number on.
    pub(super) fn read_origin(&mut self, document: &Range<u32>, objects: usize) {
        let text = self.source.text.get(document.start as usize..document.end as usize).unwrap_or("");
        let whole = origin::of_document(text).map(|origin| (Span::new(self.id, document.start, document.end), origin));
        let objects = self.objects.iter().skip(objects);
        let objects = objects.filter_map(|object| Some((object.span, origin::of_object(object)?)));
        self.origins.extend(whole.into_iter().chain(objects));
    }

    /// Notes that all of its text is here.
    pub(super) fn keep_length(&mut self) {
        self.length = to_u32(self.source.text.len());
    }
}
