//! Fixes that add a pod or an object: what that does is not in the manifests, so they need somebody who wants it.

use super::Group;
use super::silence::config_of;
use crate::finding::Severity;
use crate::report::Diagnostic;

/// The rules with such fixes that nearly every workload breaks.
const ADDING: &[&str] = &["missing-pdb", "single-replica"];

/// Takes these fixes from infos, unless their rule is selected by its name: the usual report does not show them.
pub(super) fn keep_wanted(diagnostics: &mut [Diagnostic], groups: &[Group]) {
    let is_named =
        |it: &Diagnostic| config_of(groups, it.finding.span.source).is_some_and(|config| config.names(it.rule));
    let is_unwanted =
        |it: &&mut Diagnostic| it.severity == Severity::Info && ADDING.contains(&it.rule.id) && !is_named(it);
    for diagnostic in diagnostics.iter_mut().filter(is_unwanted) {
        diagnostic.finding.repair = None;
        diagnostic.built.iter_mut().for_each(|built| built.wishes.clear());
    }
}
