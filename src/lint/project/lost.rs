//! Values that are lost to a second key of their name, in files that are applied all the same.

use std::cell::LazyCell;

use crate::finding::Severity;
use crate::lint::worlds::Worlds;
use crate::lint::{File, locate};
use crate::model::{Body, Object};
use crate::report::Diagnostic;
use crate::source::folder_of;

/// The rule about them.
const TWICE: &str = "duplicate-key";

/// Keys that do not decide whether pods are reached, and how they come and go.
const BESIDE: &[&str] = &["cpu", "imagePullPolicy", "limits", "memory", "requests", "resources", "securityContext"];

/// Those with which a whole object is lost.
const OF_OBJECTS: &[&str] = &["apiVersion", "kind", "metadata", "spec"];

/// Makes a warning of each such value, and of those in objects that have no say in that, unless Kustomize reads the file:
/// kubectl, Argo CD and Helm take it.
pub(super) fn settle(diagnostics: &mut [Diagnostic], worlds: Option<&Worlds>, files: &[Option<&File>]) {
    // Flux has Kustomize read what Helm prints.
    let has_releases = LazyCell::new(|| files.iter().flatten().any(|file| !file.releases.is_empty()));
    let counts = |it: &&mut Diagnostic| it.rule.id == TWICE && it.severity == Severity::Error;
    for diagnostic in diagnostics.iter_mut().filter(counts) {
        let place = diagnostic.finding.span;
        let Some(file) = files.get(place.source.0 as usize).copied().flatten() else { continue };
        let view = file.source.view_at(place.start);
        let key = place.counted_from(view.start);
        let key = view.text.get(key.bytes()).unwrap_or("").trim_matches(['"', '\'']);
        let is_built = |worlds: &Worlds| {
            worlds.fate(file.id).is_some()
                || worlds.is_input(file.id)
                || worlds.is_written_for_flux(folder_of(file.source.location()))
        };
        let (is_taken, has_a_say) = match &diagnostic.built {
            None => (!worlds.is_some_and(is_built), locate::object_at(file, place).is_some_and(has_a_say)),
            Some(built) => (
                built.is_chart && !key.contains("{{") && !*has_releases,
                diagnostic.object.as_ref().is_none_or(|it| it.kind != "ConfigMap"),
            ),
        };
        let is_decisive = OF_OBJECTS.contains(&key) || has_a_say && !BESIDE.contains(&key);
        if is_taken && !is_decisive {
            diagnostic.severity = Severity::Warning;
        }
    }
}

fn has_a_say(object: &Object) -> bool {
    matches!(object.body, Body::Workload(_) | Body::Service(_) | Body::Budget(_) | Body::Autoscaler(_) | Body::Route(_))
}
