//! What becomes of a field that the API does not know, by who applies it.

use crate::finding::{Finding, Severity};
use crate::model::{ArgoSync, DROPPED, Object, REQUIRED, group_of, is_custom};

/// Flux reads objects of Kubernetes' own kinds by their types first, which loses the field, and applies all others on the
/// server, which refuses it.
/// Source: `fluxcd/pkg/ssa/normalize`, `UnstructuredList`.
pub(in crate::lint) fn by_flux(finding: &mut Finding, object: Option<&Object>) {
    let Some((what, _)) = finding.message.split_once(DROPPED) else { return };
    if object.is_none_or(|object| is_custom(group_of(&object.api_version.value))) {
        finding.message = format!("{what}Flux refuses it, and with it all that its Kustomization applies");
    } else {
        drop_it(finding, "Flux drops it without a word");
    }
}

/// Argo CD does not ask the API server to be strict, so that only a server-side apply fails. `syncs` are the applications
/// that have the object.
/// Source: <https://github.com/argoproj/argo-cd/issues/16817>
pub(in crate::lint) fn by_argo_cd(finding: &mut Finding, object: Option<&Object>, syncs: &[ArgoSync]) {
    if !syncs.is_empty() && !ArgoSync::applies_on_server(syncs, object) {
        drop_it(finding, "Argo CD applies the rest without it");
    }
}

fn drop_it(finding: &mut Finding, how: &str) {
    let Some((what, then)) = finding.message.split_once(DROPPED) else { return };
    if then.ends_with(REQUIRED) {
        return;
    }
    let help = finding.help.as_deref().unwrap_or("");
    // Nothing is lost with what is only to be removed, and no request with what a pod may not do.
    let is_lost = !help.starts_with("remove") && !what.starts_with("`securityContext`");
    let most = if is_lost { Severity::Warning } else { Severity::Info };
    finding.severity = Some(finding.severity.map_or(most, |severity| severity.min(most)));
    finding.message = format!("{what}{how}{then}");
}
