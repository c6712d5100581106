//! Everything that a kustomization changes in objects, in the order of the real tool.

use foldhash::HashMap;

use super::accumulate::Kustomize;
use super::fields::{Missing, Spec, together, visit};
use super::files::Found;
use super::format::{self, entry, field, help, is_on, items, refused, text};
use super::images::{IMAGES, Image};
use super::labels::{self, ANNOTATIONS, EVERYWHERE, Reach};
use super::lists::OTHER_WORKLOADS;
use super::names::{self, NAMES, NAMESPACES, Subjects};
use super::object::{Affix, Object};
use super::patches::{self, How, Patch};
use super::read::{self, Documents, Input, Rules};
use super::state::{Level, State, identity};
use super::{replacements, transformers};
use crate::compose::value::{Entry, Node, Text, Value};
use crate::model::Problem;

impl<'s> Kustomize<'s> {
    /// Everything that changes objects.
    pub(super) fn transform(&self, state: &mut State<'s>, input: Input<'s>, root: &Node<'s>, level: &Level<'_>) {
        let named = items(root, "patchesStrategicMerge");
        let count = named.iter().filter(|entry| self.patch_by_name(state, input, entry, level)).count();
        if let Some(first) = named.first().filter(|_| count == 0) {
            let problem = refused(first.place, "there is nothing in these patches");
            state.problems.push(help(problem, "remove `patchesStrategicMerge`"));
        }
        let may_miss = text(root, "kind") == Some("Component");
        let all = items(root, "patches");
        let affixes = ["namePrefix", "nameSuffix"].map(|name| text(root, name).unwrap_or(""));
        for item in all {
            // Whoever orders a build may add some.
            let input = self.input(item.place.source).unwrap_or(input);
            if let Some(patch) = self.patch(state, input, item, level) {
                let (target, options) = (field(item, "target"), field(item, "options"));
                let (objects, mut merge) = state.merge();
                patches::apply(
                    objects,
                    &patch,
                    &How {
                        target,
                        options,
                        place: item.place,
                        has_texts: false,
                        remembers: true,
                        may_miss,
                        all,
                        affixes,
                    },
                    &mut merge,
                );
            }
        }
        if let Some(namespace) = field(root, "namespace").filter(|namespace| namespace.as_str() != Some("")) {
            let specs = with(NAMESPACES, &state.config.namespace);
            let is_own = |object: &Object<'s>| self.is_named(root, level, object);
            set_namespace(state, namespace, Subjects::Default, &specs, &is_own);
        }
        for (name, affix) in [("namePrefix", Affix::Prefix), ("nameSuffix", Affix::Suffix)] {
            let Some(text) = field(root, name).filter(|text| text.as_str() != Some("")) else { continue };
            let specs = match affix {
                Affix::Prefix => with(NAMES, &state.config.name_prefix),
                Affix::Suffix => with(NAMES, &state.config.name_suffix),
            };
            let specs: Vec<_> = specs.iter().collect();
            state.objects.iter_mut().for_each(|object| names::add_affix(object, affix, text, &specs));
        }
        for item in items(root, "labels") {
            let reach = Reach {
                templates: is_on(item, "includeTemplates"),
                claims: is_on(item, "includeVolumeClaimTemplates"),
                selectors: is_on(item, "includeSelectors"),
            };
            let own: Vec<_> = items(item, "fields").iter().map(Spec::read).collect();
            set_labels(state, field(item, "pairs"), reach, &own);
        }
        set_labels(state, field(root, "commonLabels"), EVERYWHERE, &[]);
        if let Some(pairs) = field(root, "commonAnnotations") {
            let specs = with(ANNOTATIONS, &state.config.common_annotations);
            set_marks(&mut state.objects, pairs, &specs);
        }
        let all = items(root, "patchesJson6902");
        for item in all {
            let Some(target) = patches::named_target(item, &mut state.problems) else { continue };
            if let Some(patch) = self.patch(state, input, item, level) {
                let (objects, mut merge) = state.merge();
                let how = How {
                    target: Some(target),
                    options: None,
                    place: item.place,
                    has_texts: false,
                    remembers: false,
                    may_miss,
                    all,
                    affixes: [""; 2],
                };
                patches::apply(objects, &patch, &how, &mut merge);
            }
        }
        for item in items(root, "replicas") {
            set_replicas(state, item, &with(REPLICAS, &state.config.replicas));
        }
        for item in items(root, "images").iter().chain(items(root, "imageTags")) {
            set_image(state, item, &with(IMAGES, &state.config.images));
        }
        let known = state.problems.len();
        for item in items(root, "replacements") {
            self.replace(state, item, level);
        }
        let new = state.problems.split_off(known);
        state.problems.extend(replacements::summed_up(new));
        transformers::transform(self, state, input, items(root, "transformers"), level);
        transformers::validate(self, state, input, items(root, "validators"), level);
    }

    /// Whether a kustomization itself names the file of an object.
    fn is_named(&self, root: &Node<'s>, level: &Level<'_>, object: &Object<'s>) -> bool {
        let paths = items(root, "resources").iter().filter_map(|entry| self.at(level.folder, entry.as_str()?));
        let mut files = paths.map(|path| (self.files)(&path));
        files.any(|file| matches!(file, Found::Text(id, _) if id == object.root.place.source))
    }

    /// An item of `patchesStrategicMerge`: the patch itself, or its path. Says whether there is anything in it.
    fn patch_by_name(&self, state: &mut State<'s>, input: Input<'s>, entry: &Node<'s>, level: &Level<'_>) -> bool {
        let written = entry.as_str().unwrap_or("");
        let (text, documents) = if read::is_inline(written) {
            (written, read::inner(input, entry, Rules::Resource))
        } else {
            let Some(input) = self.part(state, entry, level) else { return true };
            (input.text, Documents::clone(&self.documents(input)))
        };
        if state.waits_for_program(&documents, entry.place) {
            return true;
        }
        let Some(patch) = Patch::new(text, documents, entry.place, &mut state.problems) else { return true };
        let (objects, mut merge) = state.merge();
        let how = How {
            target: None,
            options: None,
            place: entry.place,
            has_texts: true,
            remembers: true,
            may_miss: false,
            all: &[],
            affixes: [""; 2],
        };
        patches::apply(objects, &patch, &how, &mut merge);
        !matches!(&patch, Patch::Merge(pieces) if pieces.is_empty())
    }

    /// The patch of an item of `patches`: its own text, or that of a file.
    pub(super) fn patch(
        &self,
        state: &mut State<'s>,
        input: Input<'s>,
        item: &Node<'s>,
        level: &Level<'_>,
    ) -> Option<Patch<'s>> {
        let get = |name| field(item, name).filter(|field| field.as_str().is_some_and(|text| !text.trim().is_empty()));
        match (get("patch"), get("path")) {
            (Some(patch), None) => {
                let documents = read::inner(input, patch, Rules::Resource);
                let text = patch.as_str().unwrap_or("").trim();
                Patch::new(text, documents, patch.place, &mut state.problems)
            }
            (None, Some(path)) => {
                let input = self.part(state, path, level)?;
                let documents = self.documents(input);
                if state.waits_for_program(&documents, path.place) {
                    return None;
                }
                Patch::new(input.text, Documents::clone(&documents), input.place(), &mut state.problems)
            }
            (found, _) => {
                let what =
                    if found.is_some() { "has both `patch` and `path`" } else { "has neither `patch` nor `path`" };
                let problem = refused(item.place, format!("this patch {what}"));
                state.problems.push(help(problem, "write one of them"));
                None
            }
        }
    }

    /// An item of `replacements`: a replacement, or the path of a file with some.
    pub(super) fn replace(&self, state: &mut State<'s>, item: &Node<'s>, level: &Level<'_>) {
        let Some(path) = field(item, "path").filter(|path| path.as_str() != Some("")) else {
            let is_open = state.may_have_more();
            return replacements::apply(&mut state.objects, item, is_open, &mut state.problems);
        };
        if field(item, "source").is_some() || !items(item, "targets").is_empty() {
            let problem = refused(path.place, "a replacement has either a `path` or a source and targets");
            return state.problems.push(help(problem, "remove one of them"));
        }
        let Some(input) = self.part(state, path, level) else { return };
        let documents = read::documents(input, Rules::Settings);
        state.problems.extend(documents.errors.into_iter().map(super::syntax));
        for mut replacement in replacements::of_file(documents.values) {
            format::spell_out(&mut replacement, &format::REPLACEMENT);
            let misfits = format::check(&mut replacement, &format::REPLACEMENT, input);
            // In such a file an unknown field does no harm, unless it stands for one that is needed.
            let has_source = ["source", "sourceValue"].iter().any(|name| field(&replacement, name).is_some());
            let is_whole = has_source && !items(&replacement, "targets").is_empty();
            state.problems.extend(misfits.fields.into_iter().filter(|_| !is_whole).chain(misfits.types));
            let is_open = state.may_have_more();
            replacements::apply(&mut state.objects, &replacement, is_open, &mut state.problems);
        }
    }
}

/// The fields that are known, and those that a project adds.
fn with<'s>(known: &[Spec<'s>], more: &[Spec<'s>]) -> Vec<Spec<'s>> {
    together(known.iter().cloned(), more)
}

/// `is_own` tells which objects no base has brought.
pub(super) fn set_namespace<'s>(
    state: &mut State<'s>,
    namespace: &Node<'s>,
    subjects: Subjects,
    specs: &[Spec<'s>],
    is_own: &dyn Fn(&Object<'s>) -> bool,
) {
    let specs: Vec<_> = specs.iter().collect();
    state.objects.iter_mut().for_each(|object| names::set_namespace(object, namespace, subjects, &specs));
    // Objects of two namespaces may meet in one.
    let mut seen: HashMap<u64, usize> = HashMap::default();
    let State { objects, problems, .. } = state;
    let mut is_new = Vec::with_capacity(objects.len());
    for (index, object) in objects.iter().enumerate() {
        let first = *seen.entry(identity(object)).or_insert(index);
        is_new.push(first == index);
        if let Some(first) = objects.get(first).filter(|_| first != index) {
            let own = [object, first].into_iter().filter(|object| object.kind() == "Namespace" && is_own(object));
            let spare = own.min_by_key(|it| it.earlier().last().map(|past| &*past.name) == namespace.as_str());
            problems.push(match spare {
                Some(spare) => {
                    let kept = if std::ptr::eq(spare, first) { object } else { first };
                    second_namespace(spare, kept, namespace, objects)
                }
                None => made_one(first, object, namespace, is_own),
            });
        }
    }
    let mut is_new = is_new.into_iter();
    objects.retain(|_| is_new.next().unwrap_or(true));
}

/// To remove `namespace` instead would let overlays that share a base build the same objects, or fail alike.
const ONE_NAMESPACE: &str = "keep one Namespace here, and move the others, with what is to be in them, to kustomizations beside \
                             this one: this line gives all of them its name";

/// What to say of two objects that a namespace makes one.
fn made_one<'s>(
    first: &Object<'s>,
    object: &Object<'s>,
    namespace: &Node<'_>,
    is_own: &dyn Fn(&Object<'s>) -> bool,
) -> Problem {
    let problem = refused(namespace.place, format!("`namespace` makes two objects one: {}", object.title()));
    // A Namespace has its name from here now.
    let place = Some(first.place()).filter(|place| *place != namespace.place);
    let place = place.or_else(|| first.root.get("kind").map(|kind| kind.place));
    let problem = Problem { related: place.map(|place| (place, "one of them".to_owned())), ..problem };
    // One that names no namespace is meant for this one, and the other one may be there already.
    let before = |object: &Object<'_>| {
        object.earlier().last().map_or_else(|| "default".to_owned(), |name| name.namespace.to_string())
    };
    let is_meant_for = |object: &Object<'_>| {
        let before = before(object);
        before == "default" || namespace.as_str() == Some(&before)
    };
    let is_generated_here = object.is_generated() && object.root.place.source == namespace.place.source;
    // Whoever writes one here for this namespace wants it in place of the other one, wherever that is from.
    let mut twins = [(object, first), (first, object)].into_iter();
    let other = twins.find(|(own, _)| is_own(own) && is_meant_for(own)).map(|(_, other)| other);
    let are_both_meant = is_meant_for(first) && is_meant_for(object);
    let apart = "the two belong to different namespaces: write `namespace` in each base, file and generator named here that has \
                 none, and then remove this line";
    let step = match other {
        _ if object.kind() == "Namespace" && first.root.place.source == object.root.place.source => {
            ONE_NAMESPACE.to_owned()
        }
        _ if object.is_cluster_wide() => apart.to_owned(),
        _ if object.is_generated() && (are_both_meant || is_generated_here && is_meant_for(object)) => format!(
            "write `behavior: merge` and `namespace: {}` in the generator, which then adds to the other one, and replaces keys that both have",
            before(first)
        ),
        Some(other) if !is_own(other) && [first, object].into_iter().any(|it| is_own(it) && is_partial(it)) => format!(
            "the one of this folder is a patch: move it from `resources` to `patches`, and give it `namespace: {}`",
            before(other)
        ),
        Some(other) if !is_own(other) && !other.is_generated() => format!(
            "if the one of this folder is to replace that of the base, take that out by a patch with `$patch: delete` and \
             `namespace: {}`; else rename one of them",
            before(other)
        ),
        None if !are_both_meant => apart.to_owned(),
        _ => "rename one of them, or remove it".to_owned(),
    };
    help(problem, &step)
}

/// Whether an object is a workload that cannot stand by itself.
fn is_partial(object: &Object<'_>) -> bool {
    ["DaemonSet", "Deployment", "StatefulSet"].contains(&object.kind())
        && object.root.at(&["spec", "selector"]).is_none()
}

/// What to say of a Namespace beside that of a base, to which `namespace` gives its name.
fn second_namespace(spare: &Object<'_>, kept: &Object<'_>, namespace: &Node<'_>, all: &[Object<'_>]) -> Problem {
    let problem = refused(namespace.place, format!("`namespace` makes two objects one: {}", spare.title()));
    let before = |object: &Object<'_>| object.earlier().last().map_or_else(String::new, |name| name.name.to_string());
    let place = spare.root.get("kind").map(|kind| (kind.place, "leave this one out".to_owned()));
    let labels = spare.root.at(&["metadata", "labels"]).map_or(&[][..], Node::entries);
    let has_more = labels.iter().any(|label| {
        kept.root.at(&["metadata", "labels", &label.key]).is_none_or(|other| !other.is_same(&label.value))
    });
    let (spare, kept) = (before(spare), before(kept));
    let is_in_spare = |object: &Object<'_>| object.earlier().last().is_some_and(|name| *name.namespace == *spare);
    let namespaces = all.iter().filter(|object| object.kind() == "Namespace").count();
    let step = if namespaces > 2 {
        ONE_NAMESPACE.to_owned()
    } else if ![&spare, &kept].iter().any(|it| namespace.as_str() == Some(it)) && all.iter().any(is_in_spare) {
        format!(
            "remove this line, or give `{kept}` and `{spare}` a kustomization each: it renames any Namespace that stays here"
        )
    } else if namespace.as_str() != Some(&spare) && all.iter().any(is_in_spare) {
        format!(
            "put Namespace `{spare}`, and what is in it, into a kustomization of its own: this line moves all of it"
        )
    } else if namespace.as_str() != Some(&spare) && all.iter().any(|it| selects_namespace(&it.root, &spare)) {
        format!("put Namespace `{spare}` into a kustomization of its own: a `namespaceSelector` here asks for it")
    } else {
        // A mesh, Pod Security and policies go by them.
        let labels = if has_more { "; give that one its labels by a patch" } else { "" };
        format!("leave out Namespace `{spare}`: this line gives Namespace `{kept}` its name{labels}")
    };
    help(Problem { related: place.filter(|_| namespaces <= 2), ..problem }, step)
}

/// Whether a selector anywhere in a value asks for a namespace by its name.
fn selects_namespace(node: &Node<'_>, name: &str) -> bool {
    let labels = node.at(&["namespaceSelector", "matchLabels"]).map_or(&[][..], Node::entries);
    labels.iter().any(|label| label.value.as_str() == Some(name))
        || node.entries().iter().map(|entry| &entry.value).chain(node.items()).any(|it| selects_namespace(it, name))
}

fn set_labels<'s>(state: &mut State<'s>, pairs: Option<&Node<'s>>, reach: Reach, own: &[Spec<'s>]) {
    let Some(pairs) = pairs else { return };
    let mut more = state.config.labels.clone();
    if reach.selectors {
        more.extend(state.config.common_labels.iter().cloned());
    } else if reach.templates {
        more.extend(state.config.template_labels.iter().cloned());
    }
    let mut specs: Vec<Spec<'s>> = own.to_vec();
    specs.extend(together(labels::fields(reach).cloned(), &more));
    set_marks(&mut state.objects, pairs, &specs);
}

pub(super) fn set_marks<'s>(objects: &mut [Object<'s>], pairs: &Node<'s>, specs: &[Spec<'s>]) {
    let mut sorted: Vec<Entry<'s>> = pairs.entries().to_vec();
    sorted.sort_by(|a, b| a.key.cmp(&b.key));
    let specs: Vec<_> = specs.iter().collect();
    for object in objects {
        labels::set(object, &sorted, pairs.place, &specs);
    }
}

/// The kinds whose replicas Kustomize sets.
/// Source: kustomize `api/internal/konfig/builtinpluginconsts/replicas.go`.
static REPLICAS: &[Spec<'static>] = &[
    Spec::new("Deployment", "spec/replicas", true),
    Spec::new("ReplicationController", "spec/replicas", true),
    Spec::new("ReplicaSet", "spec/replicas", true),
    Spec::new("StatefulSet", "spec/replicas", true),
];

pub(super) fn set_replicas<'s>(state: &mut State<'s>, item: &Node<'s>, specs: &[Spec<'s>]) {
    let name = text(item, "name").unwrap_or("");
    let zero = Node { value: Value::Plain(Text::Written("0")), place: item.place };
    let count = entry(item, "count").map_or(&zero, |entry| &entry.value);
    let key_place = entry(item, "count").map_or(item.place, |entry| entry.key_place);
    let mut is_found = false;
    for object in state.objects.iter_mut().filter(|object| object.is_or_was(name)) {
        for spec in specs {
            // What a patch has made another kind of is found, and left as it is.
            is_found |= object.earlier().iter().any(|past| *past.kind == *spec.kind && *past.name == *name);
            if !spec.concerns(object) {
                continue;
            }
            is_found = true;
            let missing = if spec.create { Missing::Text(key_place) } else { Missing::Leave };
            visit(&mut object.root, &spec.path, missing, &mut |node| *node = count.clone());
        }
    }
    if !is_found && !state.may_have_more() {
        let place = field(item, "name").map_or(item.place, |name| name.place);
        if specs.is_empty() {
            let problem = refused(place, "this transformer does not say whose replicas it sets");
            return state.problems.push(help(problem, "write `fieldSpecs: [{path: spec/replicas, create: true}]`"));
        }
        let is_meant = |object: &&Object<'s>| object.is_or_was(name) && OTHER_WORKLOADS.contains(&object.kind());
        if let Some(meant) = state.objects.iter().find(is_meant) {
            let problem = refused(place, format!("Kustomize cannot set the replicas of {} `{name}`", meant.kind()));
            return state.problems.push(help(problem, "write `replicas` in a patch for it, in place of this item"));
        }
        let problem = refused(place, format!("there is no workload `{name}` whose replicas could be set"));
        let has_scale = |object: &&Object<'s>| specs.iter().any(|spec| spec.concerns(object));
        let known = state.objects.iter().filter(has_scale).map(Object::name);
        state.problems.push(match crate::near::nearest_object(name, known) {
            Some(near) => help(problem, format!("did you mean `{near}`?")),
            None => help(problem, "remove this item, or correct the name"),
        });
    }
}

pub(super) fn set_image<'s>(state: &mut State<'s>, item: &Node<'s>, specs: &[Spec<'s>]) {
    let Some(image) = Image::new(item) else { return };
    let specs: Vec<_> = specs.iter().collect();
    state.objects.iter_mut().for_each(|object| image.apply(object, &specs));
}
