//! Fixes of what a patch changes that is in no build: nobody has seen the two together, and a hook of one beside that of the
//! other is refused.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use crate::cluster::{GRACE, is_patch, woken_field};
use crate::finding::Severity;
use crate::lint::File;
use crate::lint::worlds::Worlds;
use crate::lint::worlds::world::World;
use crate::model::{Body, Object};
use crate::report::Diagnostic;
use crate::rule::Group;
use crate::words::noted;

/// Rules whose fixes are right for the numbers of pods and the ports that are written.
const BY_NUMBERS: &[&str] = &[
    "autoscaler-floor",
    "backend-port-unresolved",
    "pdb-rejected",
    "pdb-selects-nothing",
    "probe-port-name-unknown",
    "service-target-port-unresolved",
];

/// Fields that a patch may not go with once they count.
const OF_STOPS: &[&str] = &["lifecycle", "preStop", GRACE];

const UNSEEN: &str = "a patch that is not built here may change the same";

/// Takes these fixes away, and says so in the help. To spell another field or a value as it was meant is right with any patch.
pub(super) fn settle(diagnostics: &mut [Diagnostic], worlds: &Worlds, files: &[Option<&File>]) {
    let by_orders = LazyCell::new(|| worlds.patched_unseen());
    let by_files = LazyCell::new(|| named_by_strays(worlds, files));
    let renumbered = LazyCell::new(|| worlds.renumbered_unseen());
    let counts = |it: &&mut Diagnostic| {
        let wakes_a_stop = |repair| woken_field(repair).is_some_and(|field| OF_STOPS.contains(&field));
        !it.is_live
            && it.finding.repair.as_ref().is_some_and(|repair| it.rule.group != Group::Input || wakes_a_stop(repair))
    };
    for Diagnostic { rule, finding, object, severity, .. } in diagnostics.iter_mut().filter(counts) {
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
        let location = file.source.location();
        if by_orders.has(location) || BY_NUMBERS.contains(&rule.id) && renumbered.has(location) || is_named() {
            finding.repair = None;
            finding.by_hand = Some(UNSEEN);
            if let Some(help) = finding.help.as_mut().filter(|_| *severity > Severity::Info) {
                *help = noted(help, &format!("{UNSEEN}: look at it first"));
            }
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
