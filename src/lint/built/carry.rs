//! From places in something built to the places in the files that decided them.

use std::cell::OnceCell;
use std::ops::Range;

use foldhash::{HashMap, HashSet};

use super::shared::Shared;
use super::{ASK_FOR_BUDGET, Instance};
use crate::cluster::{BY_CHART, BY_COMMENT, is_grace, is_kustomization};
use crate::compose::helm::{Patch, patches_in, refuses_several};
use crate::compose::places::Piece;
use crate::compose::{Remark, Rendering, UNFILLED};
use crate::document::Document;
use crate::finding::{Finding, Label, Severity};
use crate::lint::project::Found;
use crate::lint::worlds::world::World;
use crate::lint::{File, Project, locate};
use crate::model::{Body, Container, Object, Problem, ProblemKind};
use crate::repair::{self, Applicability, Change, Repair, Target};
use crate::report::{Built, Root, Wish};
use crate::source::{SourceId, Span};
use crate::suppress::Ignore;
use crate::yaml::{Node, Value};

/// Carries findings from the text of a world to the files.
pub(super) struct Carrier<'w> {
    pub(in crate::lint) project: &'w Project<'w>,
    pub(in crate::lint) world: &'w World,
    /// Its files by the names of their objects, and without a name those that may be about any; made when first asked for.
    pub(super) by_name: OnceCell<HashMap<&'w str, Vec<&'w File>>>,
    /// In how many objects of a kind there is something that begins at a place of the files; likewise.
    pub(super) by_line: OnceCell<HashMap<(&'w str, SourceId, u32), usize>>,
    /// The names of objects that its patches add to, whatever their kind; likewise.
    patched_names: OnceCell<HashSet<String>>,
}

impl<'w> Carrier<'w> {
    pub(super) fn new(project: &'w Project<'w>, world: &'w World) -> Self {
        Self { project, world, by_name: OnceCell::new(), by_line: OnceCell::new(), patched_names: OnceCell::new() }
    }

    /// The same finding in terms of the files. `container` is the one that it is about.
    pub(super) fn carry(
        &self,
        (rule, finding): &Found,
        container: Option<String>,
        path: &str,
        shared: &Shared,
    ) -> Instance {
        let place = finding.span;
        let Rendering { name, is_chart, .. } = &self.world.rendering;
        let is_chart = *is_chart;
        let wish = |repair: &Repair| Wish { rendering: name.clone(), repair: repair.clone() };
        let related = |label: &Label| Label { span: self.world.origin(label.span), message: label.message.clone() };
        let label = |remark: &Remark| Label { span: remark.place, message: remark.message.clone() };
        let span = self.world.origin(place);
        let offer = self.offer(rule.id, place);
        // Whoever publishes a chart leaves the choice to those who install it.
        let switch = offer.as_ref().filter(|_| ASK_FOR_BUDGET.contains(&rule.id));
        let amount = if rule.id == "quorum-pdb-too-loose" { "; see that it lets only one member go" } else { "" };
        let switch = switch.map(|offer| format!("the chart has one: {}{amount}", offer.message));
        let may_add = || ASK_FOR_BUDGET.contains(&rule.id) && self.has_template_of_budget();
        let is_choice = self.world.rendering.awaits_values && may_add();
        let is_out_of_reach =
            offer.is_none() && self.misses_in_packed(rule.id, span) || self.is_choice_of_packed(rule.id, place);
        let stays = offer.as_ref().filter(|_| rule.id == "service-selects-version");
        let stays = stays.map(|offer| format!("include other labels here: {}", offer.message));
        let keys = self.remarks(place).filter(|remark| remark.is_key()).map(|remark| remark.place);
        let keys = keys.chain(offer.iter().map(|offer| offer.span)).collect();
        let inside = locate::object_at(&self.world.file, place);
        let otherwise = if is_chart {
            self.by_expression(rule.id, finding)
        } else {
            self.help_beside_patch(rule.id, finding)
                .or_else(|| self.help_with_build(rule.id, finding, inside?, container.as_deref()))
                .or_else(|| self.with_replacement(finding, inside))
        };
        let repair = finding.repair.as_ref().filter(|_| otherwise.is_none());
        let remarks = self.remarks(place).filter(|remark| !remark.is_key() || remark.place != span);
        let graces = finding.related.iter().filter(|it| is_grace(self.text(), it.span));
        let graces = graces.flat_map(|it| self.remarks(it.span));
        let remarks = remarks.chain(graces.filter(|it| it.is_key() && !self.is_packed(it.place)));
        // All of a packed chart has one place.
        let is_packed = || self.is_packed(span) || self.is_of_packed_library(place);
        let related = finding.related.iter().map(related).filter(|it| it.span != span || !is_packed());
        let idle = ASK_FOR_BUDGET.contains(&rule.id).then(|| self.idle_switch()).flatten();
        let carried = Finding {
            span,
            related: related.chain(remarks.map(label)).chain(offer.clone()).chain(idle).collect(),
            repair: repair
                .filter(|_| !is_chart)
                .and_then(|repair| self.repair(repair, shared.allows(self, rule.id, repair)?)),
            severity: if is_choice || is_out_of_reach || self.is_lasting_version(rule.id, finding) {
                Some(Severity::Info)
            } else {
                finding.severity
            },
            help: switch.or(stays).or(otherwise).or_else(|| {
                let help = finding.help.clone()?;
                Some(if is_chart {
                    self.with_lost_null(self.in_template(help, rule.id, place, &finding.related, offer.as_ref()), place)
                } else {
                    self.with_base(help, finding, inside)
                })
            }),
            ..(**finding).clone()
        };
        let object = inside.map(locate::name);
        let written = inside.and_then(|object| {
            let origin = self.world.origin(object.span);
            // A template has no name for it yet.
            if self.world.rendering.templates.contains(&origin.source) {
                return None;
            }
            self.project.object_at(origin).map(locate::name)
        });
        let covers = |ignore: &&Ignore| ignore.silences_at(rule, finding, place);
        let annotations = self.world.file.ignores.iter().filter(covers).map(|ignore| self.world.origin(ignore.place));
        let built = Built {
            annotations: annotations.collect(),
            around: self.around(place),
            patched: self.piece(place).map(|piece| piece.place).filter(|mapping| mapping.source != span.source),
            roots: vec![Root {
                name_in_project: self.world.name_in_project().to_owned(),
                name: name.clone(),
                object: object.clone(),
            }],
            wishes: repair.into_iter().filter(|_| is_chart && !self.may_clash(rule.id, span)).map(wish).collect(),
            of: 1,
            is_chart,
            path: path.to_owned(),
            files: inside.filter(|_| !path.is_empty()).map_or_default(|object| self.files(object.span).collect()),
            keys,
        };
        let reach = inside
            .filter(|_| !self.is_in_shared_selector(rule.id, place))
            .and_then(|object| self.reach_of(object, place))
            .map(|all| (name.clone(), all))
            .into_iter()
            .collect();
        Instance {
            found: (rule, Box::new(carried)),
            object: written.or(object),
            container,
            built,
            reach,
            goes_with_more_pods: false,
        }
    }

    /// Whether a finding is about a 0 that a template has made of a placeholder.
    pub(super) fn counts_placeholder(&self, (_, finding): &Found) -> bool {
        self.remarks(finding.span).any(|remark| remark.message == UNFILLED)
    }

    /// Whether a finding is about a strategy of which a patch has left a part behind, or a container of which it has left
    /// little: that is said of the patch.
    pub(super) fn is_left_by_patch(&self, (rule, finding): &Found) -> bool {
        let leaves_it = |problem: &Problem| {
            problem.kind == ProblemKind::WithoutEffect
                && problem.related.as_ref().is_some_and(|(left, _)| *left == self.world.origin(finding.span))
        };
        let problems = &self.world.rendering.problems;
        let is_told = |container: &Container| {
            let name = container.name.value_place().filter(|_| container.image.is_absent());
            name.is_some_and(|name| problems.iter().any(|it| it.span == self.world.origin(name)))
        };
        let is_in_such_pods = |place: Span| match locate::object_at(&self.world.file, place).map(|it| &it.body) {
            Some(Body::Workload(workload)) => workload.template.iter().flat_map(|it| &it.spec.containers).any(is_told),
            _ => false,
        };
        match rule.id {
            _ if problems.is_empty() => false,
            "update-strategy-rejected" => problems.iter().any(leaves_it),
            "missing-prestop-delay" | "missing-readiness-probe" => is_in_such_pods(finding.span),
            "service-target-port-unresolved" => finding.related.iter().any(|it| is_in_such_pods(it.span)),
            _ => false,
        }
    }

    /// Who forbids a second pod where a number of replicas was decided, in words.
    pub(super) fn forbids_more(&self, replicas: Span) -> Option<&'static str> {
        let by_chart = self.fails_with_more(replicas).then_some(BY_CHART);
        by_chart.or_else(|| self.has_comment_against_more(replicas).then_some(BY_COMMENT))
    }

    /// Those of a dependency mean other values by the same key, so only the chart's own templates count.
    fn fails_with_more(&self, replicas: Span) -> bool {
        let chart = |id| Some(self.project.file(id)?.source.location().rsplit_once("templates/")?.0);
        let Some(key) = self.remarks(replicas).find_map(Remark::key) else { return false };
        let own = chart(self.world.origin(replicas).source);
        let templates = self.world.rendering.templates.iter().filter(|id| chart(**id) == own);
        templates.filter_map(|id| self.project.file(*id)?.whole_text()).any(|text| refuses_several(text, key))
    }

    fn has_comment_against_more(&self, replicas: Span) -> bool {
        let keys = self.remarks(replicas).filter(|remark| remark.is_key()).map(|remark| remark.place);
        keys.chain([self.world.origin(replicas)]).any(|place| {
            let text = self.project.file(place.source).and_then(File::whole_text);
            text.is_some_and(|text| crate::model::forbids_more(text, place.start))
        })
    }

    /// An object of the text, as its file has it.
    pub(super) fn unbuilt(&self, object: Span) -> Option<&Object> {
        self.project.object_at(self.world.origin(object))
    }

    /// The files that decided something of an object.
    pub(super) fn files(&self, object: Span) -> impl Iterator<Item = SourceId> {
        self.pieces_of(object).iter().map(|piece| piece.place.source)
    }

    /// The pieces that end in a place of the text.
    pub(super) fn pieces_of(&self, place: Span) -> &[Piece] {
        let pieces = self.world.rendering.places.pieces();
        let behind = |at: u32| pieces.partition_point(|piece| piece.end <= at);
        pieces.get(behind(place.start)..behind(place.end)).unwrap_or_default()
    }

    /// Who else had a say in what a finding is about: which key of which file of values, for example.
    pub(super) fn remarks(&self, place: Span) -> impl Iterator<Item = &Remark> {
        let range = self.world.range(place);
        let remarks = self.world.rendering.remarks.iter();
        // From a key to its value, the value is what somebody set, also where it is the only one of a block. A name decides
        // nothing.
        let text = self.text();
        let is_value = move |remark: &&Remark| {
            let before = text.get(range.start as usize..remark.start as usize);
            let is_only = |before: &str| {
                let above = before.rsplit_once('\n').map_or("", |(above, _)| above);
                above.lines().all(|line| line.trim_end().ends_with(':')) && before != "name: "
            };
            remark.end == range.end && before.is_some_and(is_only)
        };
        remarks.filter(is_value)
    }

    /// The same changes in the files that decide; none where these read differently from what was built.
    fn repair(&self, repair: &Repair, applicability: Applicability) -> Option<Repair> {
        let change = |change: &Change| {
            Some(match change {
                Change::Set { at, value } => Change::Set { at: self.target(at)?, value: value.clone() },
                Change::Remove { at } => Change::Remove { at: self.field(at)? },
                Change::Replace { at, key, value } => {
                    Change::Replace { at: self.field(at)?, key: key.clone(), value: value.clone() }
                }
                Change::Move { at, to } => Change::Move { at: self.field(at)?, to: self.field(to)? },
                Change::Splice { at, items, values } => {
                    let at = self.field(at).or_else(|| self.target(at))?;
                    Change::Splice { at, items: items.clone(), values: values.clone() }
                }
                Change::Append { after, .. } if self.would_patch_namesake(*after) => return None,
                Change::Append { after, object } => {
                    Change::Append { after: self.piece(*after)?.place, object: self.as_written(object, *after) }
                }
                Change::Uncomment { .. } => return None,
            })
        };
        let changes: Vec<Change> = repair.changes.iter().map(change).collect::<Option<_>>()?;
        // A template is no YAML yet.
        let is_template = |place: Span| self.world.rendering.templates.contains(&place.source);
        let changes_template = |change: &Change| match change {
            Change::Set { at, .. } | Change::Remove { at } | Change::Replace { at, .. } | Change::Splice { at, .. } => {
                is_template(at.base)
            }
            Change::Move { at, to } => is_template(at.base) || is_template(to.base),
            Change::Append { after, .. } => is_template(*after),
            Change::Uncomment { .. } => true,
        };
        (!changes.iter().any(changes_template)).then(|| Repair { title: repair.title.clone(), applicability, changes })
    }

    /// Whether a patch for the object at a place would give its fields to a new one of that name, too. No rule would see that.
    fn would_patch_namesake(&self, object: Span) -> bool {
        let names = self.patched_names.get_or_init(|| {
            let files = self.world.rendering.inputs.iter().filter_map(|id| self.project.file(*id));
            let recipes = files.filter(|it| is_kustomization(it.source.location())).filter_map(File::whole_text);
            let patches =
                recipes.filter(|it| it.contains("target")).flat_map(|it| patches_in(it, &|_| Some(String::new())));
            patches.filter_map(Patch::adds_to_all_called).collect()
        });
        // Of a pattern only the beginning is compared.
        let may_match = |pattern: &str, name: &str| {
            let mut starts =
                pattern.split('|').filter_map(|it| it.trim_matches(['(', ')']).split(['.', '(', '[']).next());
            pattern.contains(['*', '|']) && starts.any(|start| name.starts_with(start))
        };
        self.unbuilt(object)
            .is_some_and(|it| names.contains(it.name()) || names.iter().any(|pattern| may_match(pattern, it.name())))
    }

    /// A new object that is called after the one at a place, by the name and the namespace that this has in its file: the build
    /// changes those of both.
    fn as_written(&self, new: &repair::Value, beside: Span) -> repair::Value {
        let mut new = new.clone();
        let both = locate::object_at(&self.world.file, beside).zip(self.unbuilt(beside));
        let Some(((built, written), metadata)) = both.zip(new.get_mut("metadata")) else { return new };
        if let Some(repair::Value::Str(name)) = metadata.get_mut("name") {
            *name = name.replacen(built.name(), written.name(), 1);
        }
        if let repair::Value::Map(entries) = metadata
            && built.metadata.namespace.value_place().is_some_and(|place| self.is_namespace_of_all(place))
        {
            entries.retain(|(key, _)| key != "namespace");
            entries.extend(written.namespace().map(|own| ("namespace".to_owned(), own.into())));
        }
        new
    }

    /// Whether a place has the `namespace` of a kustomization, not one that a patch gives to some objects.
    fn is_namespace_of_all(&self, place: Span) -> bool {
        let origin = self.world.origin(place);
        matches!(self.project.object_at(origin).map(|it| &it.body), Some(Body::Kustomization(it))
            if it.namespace.place().is_some_and(|it| it.contains(origin)))
    }

    /// The piece of the text that a place is, no more and no less.
    pub(super) fn piece(&self, place: Span) -> Option<Piece> {
        let range = self.world.range(place);
        let around = self.world.rendering.places.all_around(&range, range.end);
        around.filter(|piece| piece.start == range.start).last().copied()
    }

    /// A field that is written where the mapping is that it belongs to.
    fn field(&self, target: &Target) -> Option<Target> {
        let at = self.target(target)?;
        (at.path.len() == target.path.len()).then_some(at)
    }

    /// Where a field is written, or would be: as near to its value as something else than the mapping decided it.
    fn target(&self, target: &Target) -> Option<Target> {
        let places = &self.world.rendering.places;
        let mut inner = self.piece(target.base)?;
        let mut at = Target { base: inner.place, path: Vec::new() };
        let mut keys = target.path.iter();
        while let Some(key) = keys.next() {
            let Some((name, value)) = places.entry(self.text(), &(inner.start..inner.end), key) else {
                at.path.extend(std::iter::once(key).chain(keys).cloned());
                return Some(at);
            };
            inner = value;
            if at.base.contains(name.place) && at.base.contains(value.place) {
                at.path.push(key.clone());
            } else {
                at = Target { base: value.place, path: Vec::new() };
            }
        }
        // A scalar that was put together has no place where it could be written.
        (inner.verbatim || !places.is_leaf(&inner)).then_some(at)
    }

    pub(super) fn text(&self) -> &str {
        &self.world.file.source.text
    }

    /// Where comments may stand that mean a place: the mappings that it is in, as they are written in their files, and the
    /// fields there that were replaced on the way. Not asked for where there is no such comment.
    fn around(&self, place: Span) -> Vec<Span> {
        let has_comments = |id: &SourceId| self.project.file(*id).is_some_and(|file| !file.ignores.is_empty());
        if !self.world.rendering.inputs.iter().any(has_comments) {
            return Vec::new();
        }
        let mut inner = self.world.range(place);
        let mut found = Vec::new();
        let places = &self.world.rendering.places;
        let object = locate::object_at(&self.world.file, place).map(|object| object.span);
        let last = object.map_or(u32::MAX, |object| object.end);
        for piece in places.all_around(&inner.clone(), last) {
            if (piece.start, piece.end) == (inner.start, inner.end) {
                continue;
            }
            if let Some(key) = self.key_of(&inner) {
                found.extend(self.replaced(piece.place, key));
            }
            // A comment at the first field of a mapping does not hold for all of it.
            let is_object = object.is_some_and(|object| object.start == piece.start);
            let start = if is_object { piece.place.start } else { piece.place.start.saturating_sub(1) };
            found.push(Span { start, ..piece.place });
            inner = piece.start..piece.end;
        }
        found
    }

    /// The key before a value, or at the start of a range that goes from a key to its value.
    fn key_of(&self, inner: &Range<u32>) -> Option<&str> {
        let places = &self.world.rendering.places;
        let text = self.text();
        let pieces = places.pieces();
        let is_key = |end: u32| text.as_bytes().get(end as usize) == Some(&b':');
        let begins = places.all_around(&(inner.start..inner.start + 1), u32::MAX).next();
        let smallest = places.all_around(inner, u32::MAX).next();
        let is_whole = smallest.is_some_and(|piece| (piece.start, piece.end) == (inner.start, inner.end));
        let before = || {
            let before = pieces.partition_point(|piece| piece.end <= inner.start);
            pieces.get(before.checked_sub(1)?).filter(|key| is_key(key.end))
        };
        let key = begins.filter(|key| !is_whole && key.start == inner.start && is_key(key.end)).or_else(before)?;
        Some(text.get(key.start as usize..key.end as usize)?.trim_matches(['"', '\'']))
    }

    /// The field of a mapping in a file, if it is there.
    fn replaced(&self, mapping: Span, key: &str) -> Option<Span> {
        let file = self.project.file(mapping.source).filter(|file| !file.ignores.is_empty())?;
        let document = Document::around(&file.source, mapping)?;
        let entry = mapping_at(&document, mapping)?.get(key)?;
        Some(Span::new(mapping.source, entry.key_span.start, entry.value.span().end.max(entry.key_span.end)))
    }
}

/// The mapping that is written at a place.
pub(super) fn mapping_at<'d>(document: &'d Document<'_>, mapping: Span) -> Option<Node<'d>> {
    let mut node = document.tree_at(mapping)?.root();
    while node.text_span() != mapping {
        let next = match node.value() {
            Value::Mapping => node.entries().map(|entry| entry.value).find(|value| holds(*value, mapping)),
            Value::Sequence => node.items().find(|item| holds(*item, mapping)),
            _ => None,
        };
        node = next?;
    }
    Some(node)
}

fn holds(node: Node<'_>, place: Span) -> bool {
    !node.is_aliased() && node.text_span().contains(place)
}
