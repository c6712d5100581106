//! What becomes of a field that the API does not take, by who applies it.

use crate::finding::{Finding, Severity};
use crate::model::{ArgoSync, DROPPED, HARMLESS, LASTING, Labels, Metadata, Object, REQUIRED, group_of, is_custom};
use crate::repair::Change;
use crate::rule::Rule;

/// Whether a finding is about such a field.
pub(in crate::lint) fn depends_on_applier(rule: &Rule, finding: &Finding) -> bool {
    rule.id == "wrong-type" || finding.message.contains(DROPPED)
}

/// Flux reads objects of Kubernetes' own kinds by their types first, which loses the field, and applies all others on the
/// server, which refuses it.
/// Source: `fluxcd/pkg/ssa/normalize`, `UnstructuredList`.
pub(in crate::lint) fn by_flux(finding: &mut Finding, object: Option<&Object>) {
    let Some((what, _)) = finding.message.split_once(DROPPED) else {
        return object.into_iter().for_each(|object| no_string_for_flux(finding, &object.metadata));
    };
    if object.is_none_or(|object| is_custom(group_of(&object.api_version.value))) {
        finding.message = format!("{what}Flux refuses it, and with it all that its Kustomization applies");
    } else {
        drop_it(finding, "Flux drops it without a word");
    }
}

/// Flux has Kustomize build a plain folder, too, which makes a string of each annotation of an object itself. Of its labels
/// it reads none where one is no string. Source: <https://github.com/fluxcd/flux2/pull/5906>
fn no_string_for_flux(finding: &mut Finding, metadata: &Metadata) {
    let start = finding.span.start;
    let is_among = |all: &Labels| all.entries.iter().any(|it| (it.place().start..it.place().end).contains(&start));
    if is_among(&metadata.annotations) {
        finding.message.push_str("; Flux makes one of it");
        finding.severity = Some(Severity::Info);
    } else if is_among(&metadata.labels) {
        finding.message.push_str(": for that Flux leaves out all of the object's own labels");
        finding.help.iter_mut().for_each(|help| help.push_str("; all of them count from then on"));
        finding.severity = Some(finding.severity.map_or(Severity::Warning, |it| it.min(Severity::Warning)));
        finding.repair = None;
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

/// Whether Helm stops at the field or drops it depends on who installs a chart.
pub(in crate::lint) fn by_helm(finding: &mut Finding) {
    if finding.message.ends_with(REQUIRED) {
        return;
    }
    finding.severity = finding.severity.or(Some(if is_beside(finding) { Severity::Info } else { Severity::Warning }));
    mind_what_runs(finding);
}

fn drop_it(finding: &mut Finding, how: &str) {
    let Some((what, then)) = finding.message.split_once(DROPPED) else { return };
    if then.ends_with(REQUIRED) {
        return;
    }
    // Nothing is lost with what is only to be removed.
    let is_lost = !finding.help.as_deref().is_some_and(|help| help.starts_with("remove")) && !is_beside(finding);
    finding.severity = finding.severity.or(Some(if is_lost { Severity::Warning } else { Severity::Info }));
    finding.message = format!("{what}{how}{then}");
    mind_what_runs(finding);
}

/// An object runs without a field that is dropped, and has never been tried with it. Some cannot be added to it, or would part
/// it from its data.
fn mind_what_runs(finding: &mut Finding) {
    let first = match finding.repair.as_ref().and_then(|repair| repair.changes.first()) {
        Some(Change::Replace { key, .. }) if LASTING.contains(&key.as_str()) => {
            "; if it runs without the field, see first what becomes of its data, and whether it has to be created anew"
        }
        Some(Change::Replace { key, .. }) if !HARMLESS.contains(&key.as_str()) => {
            "; if it runs without the field, try first whether it does with it"
        }
        _ => return,
    };
    finding.repair = None;
    finding.help.iter_mut().for_each(|help| help.push_str(first));
}

/// Parts of the names of fields without which no request is lost: what a pod may do, and what is kept of it afterwards.
const BESIDE: &[&str] = &[
    "automount",
    "backofflimit",
    "capabilities",
    "fsgroup",
    "jobshistory",
    "privilege",
    "pullpolicy",
    "readonly",
    "runas",
    "security",
    "ttlseconds",
];

/// Whether a finding is only about such fields, as they are written or as they were meant.
fn is_beside(finding: &Finding) -> bool {
    let is_one = |name: &str| BESIDE.iter().any(|part| name.to_ascii_lowercase().contains(part));
    let named = finding.message.split_once(DROPPED).and_then(|(what, _)| what.split_once(" has no field "));
    let meant = finding.help.as_deref().and_then(|help| help.strip_prefix("write `")?.split('`').next());
    named.is_some_and(|(mapping, fields)| {
        let has_slid_in = ["Probe", "lifecycle", "ports", "GracePeriod"].iter().any(|part| fields.contains(part));
        mapping == "`securityContext`" && !has_slid_in || meant.is_some_and(is_one) || fields.split(',').all(is_one)
    })
}
