//! Fixes of what a patch changes that is in no build: nobody has seen the two together, and a hook of one beside that of the
//! other is refused.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use crate::cluster::is_patch;
use crate::lint::File;
use crate::lint::worlds::Worlds;
use crate::lint::worlds::world::World;
use crate::model::{Body, Object};
use crate::report::Diagnostic;
use crate::rule::Group;

/// Takes these fixes away. To spell a field or a value as it was meant is right with any patch.
pub(super) fn settle(diagnostics: &mut [Diagnostic], worlds: &Worlds, files: &[Option<&File>]) {
    let by_orders = LazyCell::new(|| worlds.patched_unseen());
    let by_files = LazyCell::new(|| named_by_strays(worlds, files));
    let counts = |it: &&mut Diagnostic| it.finding.repair.is_some() && it.rule.group != Group::Input && !it.is_live;
    for Diagnostic { finding, object, .. } in diagnostics.iter_mut().filter(counts) {
        let Some(file) = files.get(finding.span.source.0 as usize).copied().flatten() else { continue };
        let is_named = || {
            object.as_ref().is_some_and(|it| {
                let namespaces = by_files.get(&(it.kind.as_str(), it.name.as_str()));
                namespaces
                    .into_iter()
                    .flatten()
                    .any(|own| own.is_empty() || it.namespace.is_empty() || *own == it.namespace)
            })
        };
        if by_orders.has(file.source.location()) || is_named() {
            finding.repair = None;
            finding.by_hand = Some("a patch that is not built here may change the same");
        }
    }
}

/// The kinds and names that patches are for which no build applies to anything here, with their namespaces.
fn named_by_strays<'f>(worlds: &Worlds, files: &[Option<&'f File>]) -> BTreeMap<(&'f str, &'f str), Vec<&'f str>> {
    let users = worlds.by_input();
    let mut named: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for file in files.iter().flatten() {
        for (kind, name, namespace) in file.objects.iter().flat_map(targets) {
            let has_it = |world: &&World| {
                world.rendering.open.is_empty()
                    || world.file.objects.iter().any(|it| it.kind.value == kind && it.name().contains(name))
            };
            if !users.get(&file.id).is_some_and(|users| users.iter().any(has_it)) {
                named.entry((kind, name)).or_default().push(namespace);
            }
        }
    }
    named
}

/// What an object patches in a way that matters: by kind, name and namespace.
fn targets(object: &Object) -> Vec<(&str, &str, &str)> {
    match &object.body {
        Body::Kustomization(kustomization) => {
            let patches = kustomization.patches.iter().filter(|patch| patch.may_meet_a_fix());
            patches.filter_map(|patch| Some((patch.kind.known()?.as_str(), patch.name.known()?.as_str(), ""))).collect()
        }
        _ if is_patch(object) && may_collide(object) => {
            vec![(object.kind.as_str(), object.name(), object.namespace().unwrap_or(""))]
        }
        _ => Vec::new(),
    }
}

/// Whether a patch writes what fixes write, or depend on.
fn may_collide(patch: &Object) -> bool {
    let Body::Workload(workload) = &patch.body else { return false };
    let mut specs = workload.template.iter().map(|template| &template.spec);
    workload.strategy.block.is_some()
        || specs.any(|spec| {
            !spec.grace_period.is_absent()
                || spec.containers.iter().any(|it| it.lifecycle.is_some() || !it.devices.is_empty())
        })
}
