//! One finding for all that is built from a line, which says where it holds.

use std::collections::{BTreeMap, BTreeSet};

use super::line::{Line, NAMED, lies_in, renderings};
use super::scripts::BY_SCRIPT;
use super::variants::{self, agreed, differs_in_numbers, is_one};
use crate::cluster::{OTHER_IMAGE, are_namesakes, is_for_users};
use crate::finding::{Label, Severity};
use crate::lint::Project;
use crate::lint::worlds::Worlds;
use crate::report::{Built, Diagnostic, Root};
use crate::source::{SourceId, Span};
use crate::words::list;

impl Project<'_> {
    /// Puts findings of one rule at one place together, and says where they hold.
    pub(in crate::lint) fn merge_built(&self, diagnostics: &mut Vec<Diagnostic>, silenced: &[Diagnostic]) {
        if diagnostics.iter().all(|diagnostic| diagnostic.built.is_none()) {
            return;
        }
        // What a patch leaves behind is found in the object, too, also where somebody keeps the patch quiet.
        let begin = |diagnostic: &Diagnostic| (diagnostic.finding.span.source, diagnostic.finding.span.start);
        let replaced: BTreeSet<_> = diagnostics
            .iter()
            .chain(silenced)
            .filter(|diagnostic| diagnostic.built.is_none())
            .flat_map(|diagnostic| diagnostic.rule.replaces.iter().map(move |rule| (begin(diagnostic), *rule)))
            .collect();
        diagnostics.retain(|diagnostic| {
            diagnostic.built.is_none() || !replaced.contains(&(begin(diagnostic), diagnostic.rule.id))
        });
        let worlds = self.worlds.into_iter().flat_map(Worlds::built);
        let templates: BTreeSet<SourceId> =
            worlds.flat_map(|world| world.rendering.templates.iter().copied()).collect();
        // A template may be YAML as it is written, but only what it prints is applied.
        let printed = diagnostics.iter().filter(|it| it.built.is_some() && templates.contains(&it.finding.span.source));
        let printed: BTreeSet<_> = printed.map(|it| (begin(it), it.rule.id)).collect();
        diagnostics.retain(|it| it.built.is_some() || !printed.contains(&(begin(it), it.rule.id)));
        put_production_first(diagnostics);
        let mut merged: Vec<Diagnostic> = Vec::with_capacity(diagnostics.len());
        let mut in_others: BTreeMap<usize, Vec<(String, String)>> = BTreeMap::new();
        let mut alike_at: BTreeMap<usize, BTreeSet<(String, Severity)>> = BTreeMap::new();
        for mut diagnostic in diagnostics.drain(..) {
            let is_here = |other: &Diagnostic| {
                (other.finding.span, other.rule.id) == (diagnostic.finding.span, diagnostic.rule.id)
            };
            let from = merged.iter().rposition(|other| !is_here(other)).map_or(0, |last| last + 1);
            let is_template = templates.contains(&diagnostic.finding.span.source);
            let joins = |other: &Diagnostic| can_join(other, &diagnostic, is_template);
            let alike = |other: &Diagnostic| joins(other) && is_same_object(other, &diagnostic);
            let here = || merged.iter().skip(from);
            let same = here().position(|other| is_template && alike(other)).or_else(|| here().position(joins));
            let place = from + same.unwrap_or(merged.len());
            let Some(other) = merged.get_mut(place) else {
                merged.push(diagnostic);
                continue;
            };
            if diagnostic.severity > other.severity {
                std::mem::swap(other, &mut diagnostic);
            }
            // What is right for one overlay may be wrong for another.
            if let Some((first, later)) = other.built.as_deref().zip(diagnostic.built.as_deref()) {
                variants::heed((&mut other.finding, first), (&diagnostic.finding, later));
            }
            if other.rule.id == "spread-selector-mismatch" && !is_template {
                variants::mind_labels(&mut other.finding, &diagnostic.finding);
            }
            if other.rule.id == "pinned-to-node" {
                variants::mind_nodes(&mut other.finding, &diagnostic.finding);
            }
            other.finding.repair = agreed(other.finding.repair.take(), diagnostic.finding.repair.as_ref());
            // Each release of a chart may have a namespace of its own, and be called after its environment.
            let is_namesake = other
                .object
                .as_ref()
                .zip(diagnostic.object.as_ref())
                .is_some_and(|(a, b)| are_namesakes(&a.name, &b.name));
            if (other.object == diagnostic.object || is_template && is_namesake)
                && differs_in_numbers(&other.finding.message, &diagnostic.finding.message)
            {
                let others = in_others.entry(place).or_default();
                let roots = diagnostic.built.iter().flat_map(|built| &built.roots).map(|root| root.name.clone());
                let more = roots.filter(|root| !others.iter().any(|(_, known)| known == root));
                let more: Vec<_> = more.map(|root| (diagnostic.finding.message.clone(), root)).collect();
                others.extend(more);
                let is_new = |label: &&Label| other.finding.related.iter().all(|known| known.span != label.span);
                let evidence = diagnostic.finding.related.first().filter(is_new).cloned();
                other.finding.related.extend(evidence.filter(|_| others.len() <= NAMED));
            }
            if other.object != diagnostic.object && other.built.as_ref().is_some_and(|built| !built.is_chart) {
                let object = diagnostic.object.take().map(|object| (object.name, diagnostic.severity));
                alike_at.entry(place).or_default().extend(object);
            }
            if let (Some(built), Some(more)) = (&mut other.built, diagnostic.built) {
                built.roots.extend(more.roots);
                built.files.extend(more.files);
                built.wishes.extend(more.wishes);
                built.keys.extend(more.keys);
            }
        }
        let sought = self.sought();
        let users = self.worlds.map_or_default(Worlds::by_input);
        let users_of = |id: SourceId| users.get(&id).map_or_default(Vec::as_slice);
        let advised = advised_alike(&merged);
        for ((place, diagnostic), advised) in merged.iter_mut().enumerate().zip(advised) {
            let Some(built) = &mut diagnostic.built else { continue };
            if let Some(patches) = sought.get(&end(diagnostic.finding.span)) {
                // Whoever changes this alone has a build that is refused.
                diagnostic.finding.repair = None;
                diagnostic
                    .finding
                    .related
                    .extend(patches.iter().take(NAMED).map(|place| sought_by(*place, patches.len())));
            }
            // A template would give its hook also to the rendering whose image cannot run it.
            if diagnostic.finding.help.as_deref().is_some_and(|help| help.contains(OTHER_IMAGE)) {
                built.wishes.clear();
            }
            built.roots.sort();
            built.roots.dedup();
            built.keys.sort_unstable();
            built.keys.dedup();
            let id = diagnostic.finding.span.source;
            let users = users_of(id);
            let is_chart = users.iter().any(|world| world.rendering.is_chart);
            let what = if is_chart { "renderings" } else { "overlays" };
            built.of = if is_chart { renderings(users.iter().copied()) } else { users.len() };
            let file = self.file(id).map_or("", |file| &file.source.path);
            let names: BTreeSet<&str> = built.roots.iter().map(|root| root.name.as_str()).collect();
            let line = Line { rule: diagnostic.rule, file, users, names, of: built.of };
            if is_chart {
                line.mind_renderings(&mut diagnostic.finding);
            } else {
                let of_container = diagnostic.object.as_ref().filter(|_| diagnostic.container.is_some());
                line.mind_overlays(&mut diagnostic.finding, advised, of_container);
            }
            let changed = diagnostic.finding.repair.iter().flat_map(|repair| &repair.changes);
            let mut others = changed.map(|change| change.base().source).filter(|changed| *changed != id);
            if others.any(|changed| line.names.len() < users_of(changed).len()) {
                // What this overlay lacks, others that use the file may have.
                diagnostic.finding.repair = None;
            }
            let mut others = in_others.remove(&place).unwrap_or_default();
            // A graver finding may have taken the place of the first.
            others.retain(|(message, _)| differs_in_numbers(&diagnostic.finding.message, message));
            let added = variants::in_others(&diagnostic.finding.message, &others);
            if let Some(said) = said(built, file, what, &others) {
                diagnostic.finding.message = format!("{said}{}{added}", diagnostic.finding.message);
            }
        }
        for (place, names) in alike_at {
            merged.get_mut(place).into_iter().for_each(|diagnostic| name_others(diagnostic, &names));
        }
        *diagnostics = merged;
    }

    /// Where patches ask for the version or the kind that ends at a place.
    fn sought(&self) -> BTreeMap<(SourceId, u32), BTreeSet<Span>> {
        let mut sought: BTreeMap<_, BTreeSet<Span>> = BTreeMap::new();
        for (place, patch) in self.worlds.into_iter().flat_map(Worlds::built).flat_map(|world| &world.rendering.sought)
        {
            sought.entry(end(*place)).or_default().insert(*patch);
        }
        sought
    }
}

/// Of the overlays with one finding the first gives it its names and numbers, and those of production matter most.
fn put_production_first(diagnostics: &mut [Diagnostic]) {
    let is_other =
        |built: &Built| !built.is_chart && !built.roots.iter().any(|root| is_for_users(&root.name_in_project));
    for here in diagnostics.chunk_by_mut(|a, b| (a.finding.span, a.rule.id) == (b.finding.span, b.rule.id)) {
        here.sort_by_cached_key(|diagnostic| diagnostic.built.as_deref().is_some_and(is_other));
    }
}

/// For each finding, how many overlays get its help at its place, whatever their messages say.
fn advised_alike(diagnostics: &[Diagnostic]) -> Vec<usize> {
    let mut counts = Vec::with_capacity(diagnostics.len());
    for here in diagnostics.chunk_by(|a, b| (a.finding.span, a.rule.id) == (b.finding.span, b.rule.id)) {
        let mut advised: BTreeMap<Option<&str>, BTreeSet<&str>> = BTreeMap::new();
        for diagnostic in here {
            let roots = diagnostic.built.iter().flat_map(|built| &built.roots).map(|root| root.name.as_str());
            advised.entry(diagnostic.finding.help.as_deref()).or_default().extend(roots);
        }
        counts.extend(here.iter().map(|it| advised.get(&it.finding.help.as_deref()).map_or(0, BTreeSet::len)));
    }
    counts
}

/// Says of which other objects a finding holds, too, whose line is in a patch for all of them.
fn name_others(diagnostic: &mut Diagnostic, all: &BTreeSet<(String, Severity)>) {
    // Where it weighs less, its words do not hold.
    let names = all.iter().filter(|(_, severity)| *severity == diagnostic.severity).map(|(name, _)| name);
    let others = names.filter(|name| diagnostic.object.as_ref().is_none_or(|own| own.name != **name));
    let named: Vec<String> = others.map(|name| format!("`{name}`")).collect();
    if !named.is_empty() {
        diagnostic.finding.message.push_str(&format!("; likewise {}", list(&named)));
    }
}

/// The end of a place: it is the same for a value and for a field with its key.
fn end(place: Span) -> (SourceId, u32) {
    (place.source, place.end)
}

/// Names one of the patches that ask for what is to be changed.
fn sought_by(place: Span, patches: usize) -> Label {
    let message = match patches {
        0..=NAMED => "a patch looks for it by this: change it here, too".to_owned(),
        _ => format!("{patches} patches look for it by this: change it there, too"),
    };
    Label { span: place, message }
}

/// Whether two findings of one rule at one place are one. In one world, a rule may say two things about one object, and a
/// template may print several.
fn can_join(one: &Diagnostic, other: &Diagnostic, is_template: bool) -> bool {
    if one.object == other.object && !is_one(&one.finding.message, &other.finding.message) {
        return false;
    }
    if one.finding.message.contains(BY_SCRIPT) != other.finding.message.contains(BY_SCRIPT) {
        return false;
    }
    // Of what a template prints for many, one may stop more than the others have.
    let has_other_numbers = || differs_in_numbers(&one.finding.message, &other.finding.message);
    if is_template && one.severity != other.severity && has_other_numbers() {
        return false;
    }
    // The top of a file stands for all that has no line of its own.
    if is_template && one.finding.span.end == 0 && one.object != other.object {
        return false;
    }
    // A definition has its keys twice wherever it is included.
    let is_of_text = is_template && one.rule.id == "duplicate-key" && one.finding.message == other.finding.message;
    let (Some(one), Some(other)) = (&one.built, &other.built) else { return false };
    let is_same = |one: &Root, other: &Root| if is_template { one.name == other.name } else { one == other };
    is_of_text || !one.roots.iter().any(|root| other.roots.iter().any(|other| is_same(root, other)))
}

fn is_same_object(one: &Diagnostic, other: &Diagnostic) -> bool {
    let (Some(one), Some(other)) = (&one.built, &other.built) else { return false };
    one.roots.iter().any(|root| other.roots.iter().any(|other| root.object == other.object))
}

/// Where a finding holds, unless its file belongs to one application only and lies in its folder. Those that have it with
/// other numbers are named with these.
fn said(built: &Built, file: &str, what: &str, others: &[(String, String)]) -> Option<String> {
    let names: BTreeSet<&str> = built.roots.iter().map(|root| root.name.as_str()).collect();
    let is_inside = |name: &str| name.is_empty() || lies_in(file, name);
    if built.of <= 1 && names.iter().all(|name| is_inside(name)) {
        return None;
    }
    let has_own = |name: &&str| others.iter().any(|(_, other)| other == name);
    let names: Vec<&str> = names.into_iter().filter(|name| !has_own(name)).collect();
    Some(if names.len() <= NAMED {
        let names: Vec<&str> = names.into_iter().map(|name| if name.is_empty() { "." } else { name }).collect();
        format!("in {}: ", names.join(", "))
    } else if names.len() == built.of {
        format!("in all {} {what}: ", built.of)
    } else {
        format!("in {} of {} {what}: ", names.len(), built.of)
    })
}
