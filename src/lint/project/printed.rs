//! What `kustomize build` has printed, kept beside its kustomization: a change there is gone with the next build.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use crate::document::Document;
use crate::lint::File;
use crate::lint::worlds::Worlds;
use crate::lint::worlds::orders::top;
use crate::lint::worlds::world::World;
use crate::model::{Body, Object};
use crate::report::Diagnostic;
use crate::source::{SourceId, Span};
use crate::yaml::Node;

/// So many files are more than a kustomization and one that it may have in common with others.
const OF_AN_OVERLAY: usize = 3;

/// Takes the fixes out of such files, and says where to write the change. They are as bad as they were: it may be that file
/// which is applied.
pub(super) fn settle(diagnostics: &mut [Diagnostic], worlds: &Worlds, files: &[Option<&File>]) {
    let file = |id: SourceId| files.get(id.0 as usize).copied().flatten();
    let by_objects = LazyCell::new(|| {
        let built = worlds.built().filter(|it| it.folder.is_some() && it.rendering.inputs.len() >= OF_AN_OVERLAY);
        let entries = built.filter_map(|it| Some(((top(file(*it.rendering.inputs.first()?)?), names(&it.file)), it)));
        entries.collect::<BTreeMap<_, &World>>()
    });
    let mut known: BTreeMap<SourceId, Option<&World>> = BTreeMap::new();
    let counts = |it: &&mut Diagnostic| it.built.is_none() && it.object.is_some() && !it.is_live;
    for diagnostic in diagnostics.iter_mut().filter(counts) {
        let id = diagnostic.finding.span.source;
        let source = known.entry(id).or_insert_with(|| {
            let file = file(id).filter(|file| file.objects.len() > 1 && worlds.fate(id).is_none())?;
            let world = *by_objects.get(&(top(file), names(file)))?;
            let workload = file.objects.iter().find(|it| matches!(it.body, Body::Workload(_)))?;
            is_sorted_at(file, workload.span).then_some(world)
        });
        let Some(World { rendering, .. }) = source else { continue };
        diagnostic.finding.repair = None;
        diagnostic
            .finding
            .message
            .push_str(&format!("; change it in `{}`, which this file is built from", rendering.name));
    }
}

/// The workloads and Services of a file.
fn names(file: &File) -> Vec<(&str, Option<&str>, &str)> {
    let counts = |it: &&Object| matches!(it.body, Body::Workload(_) | Body::Service(_));
    let objects = file.objects.iter().filter(counts);
    let mut names: Vec<_> = objects.map(|it| (it.kind.value.as_str(), it.namespace(), it.name())).collect();
    names.sort_unstable();
    names
}

/// Whether the fields of the object at a place are in the order of the alphabet, as programs print them and nobody writes them.
fn is_sorted_at(file: &File, place: Span) -> bool {
    Document::around(file.source(), place).is_some_and(|document| {
        let tree = document.tree_at(place.counted_from(document.base));
        let pod = tree.and_then(|it| it.root().get("spec")?.value.get("template")?.value.get("spec"));
        let has_order = |node: Node<'_>| node.entries().is_sorted_by_key(|entry| entry.key);
        let containers = pod.and_then(|pod| pod.value.get("containers"));
        tree.is_some_and(|tree| tree.comments().is_empty() && has_order(tree.root()))
            && containers.is_some_and(|containers| containers.value.items().all(has_order))
    })
}
