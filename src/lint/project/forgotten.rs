//! Files that Flux never sees: the kustomization that it builds leaves them out.

use std::collections::BTreeMap;

use crate::cluster::Repositories;
use crate::finding::Severity;
use crate::lint::File;
use crate::lint::worlds::Worlds;
use crate::report::Diagnostic;

/// Makes an info of each finding in such a file, unless a document, a script or a pipeline says to apply it.
pub(super) fn settle(
    diagnostics: &mut [Diagnostic],
    worlds: &Worlds,
    repositories: Option<&Repositories>,
    files: &[Option<&File>],
) {
    let mut known = BTreeMap::new();
    for diagnostic in diagnostics.iter_mut().filter(|it| it.severity > Severity::Info && it.built.is_none()) {
        let id = diagnostic.finding.span.source;
        let Some(file) = files.get(id.0 as usize).copied().flatten() else { continue };
        let is_by_hand = || repositories.is_some_and(|all| all.is_applied(file.source.location()));
        if *known.entry(id).or_insert_with(|| worlds.is_kept_from_flux(id) && !is_by_hand()) {
            diagnostic.severity = Severity::Info;
            diagnostic.finding.message.push_str("; Flux does not apply this file");
        }
    }
}
