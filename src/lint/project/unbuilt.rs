//! Fixes of what a patch changes that is in no build: nobody has seen the two together, and a hook of one beside that of the
//! other is refused.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use crate::cluster::is_patch;
use crate::lint::File;
use crate::lint::worlds::Worlds;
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
        let is_named = || object.as_ref().is_some_and(|it| by_files.contains(&(it.kind.as_str(), it.name.as_str())));
        if by_orders.has(file.source.location()) || is_named() {
            finding.repair = None;
            finding.by_hand = Some("a patch that is not built here may change the same");
        }
    }
}

/// The kinds and names of patches that no build applies, or one whose base comes from elsewhere.
fn named_by_strays<'f>(worlds: &Worlds, files: &[Option<&'f File>]) -> BTreeSet<(&'f str, &'f str)> {
    let whole = worlds.built().filter(|world| world.rendering.open.is_empty());
    let applied: BTreeSet<_> = whole.flat_map(|world| &world.rendering.inputs).collect();
    let objects = files.iter().flatten().filter(|file| !applied.contains(&file.id)).flat_map(|file| &file.objects);
    objects.filter(|object| is_patch(object) && may_collide(object)).map(|it| (it.kind.as_str(), it.name())).collect()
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
