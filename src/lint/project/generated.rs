//! Findings in files that programs write, or that were copied from their makers: a change there is gone with the next
//! version, so it belongs somewhere else.

use crate::cluster::OF_OTHERS;
use crate::lint::File;
use crate::lint::file::origin;
use crate::repair::Change;
use crate::report::{Diagnostic, Renderer};
use crate::source::{STDIN, SourceId};

/// Takes the fixes out of such files, and says where to write the change. What comes through a pipe is changed on its way,
/// each time.
pub(super) fn settle<'f>(
    diagnostics: &mut [Diagnostic],
    file: impl Fn(SourceId) -> Option<&'f File>,
    is_built: impl Fn(SourceId) -> bool,
) {
    for diagnostic in diagnostics.iter_mut().filter(|diagnostic| !diagnostic.is_live) {
        let finding = &diagnostic.finding;
        let changed = finding.repair.iter().flat_map(|repair| &repair.changes).map(Change::base);
        let mut places = changed.chain([finding.span]);
        if diagnostic.has_repair() && places.any(|place| file(place.source).is_some_and(is_copied)) {
            diagnostic.drop_repair();
            diagnostic.finding.by_hand =
                Some("the file was copied from its makers, and their next version would undo it");
        }
        let finding = &mut diagnostic.finding;
        let Some(repair) = &finding.repair else { continue };
        let place = repair.changes.first().map_or(finding.span, Change::base);
        let Some(file) = file(place.source).filter(|file| file.source.path != STDIN) else { continue };
        if repair.changes.iter().any(|change| has_setter(change, file) == Some(true)) {
            finding.repair = None;
            finding.by_hand = Some("the comment behind the value names a setter, which would undo it");
            continue;
        }
        let rendered = origin::at(&file.origins, place).map(|origin| origin.renderer);
        if !file.is_generated && rendered.is_none() {
            continue;
        }
        let place = match rendered {
            _ if repair.changes.iter().all(|change| matches!(change, Change::Append { .. })) => {
                "in a file of its own: this one is generated"
            }
            _ if is_built(file.id) => "by a patch in the kustomization that names this file, which is generated",
            Some(Renderer::Helm) => "in the values or the template of the chart that this file was rendered from",
            Some(Renderer::Kustomize) => "in the files that this one was built from",
            None => "where this file comes from: it is generated",
        };
        finding.repair = None;
        match &mut finding.help {
            // Behind a command, or YAML, it would be taken for a part of that.
            Some(help) if !help.contains('\n') => help.push_str(&format!(" ({place})")),
            _ => finding.by_hand = Some(place),
        }
    }
}

fn is_copied(file: &File) -> bool {
    let folders: Vec<&str> = file.source.within_project().rsplit('/').skip(1).collect();
    folders.iter().any(|folder| OF_OTHERS.contains(folder)) || folders.windows(3).any(is_pulled)
}

/// Whether folders, the innermost first, are those that Kustomize pulls a chart into: `charts/vault-0.28.0/vault`.
/// Source: kustomize `api/internal/builtins/HelmChartInflationGenerator.go`, `absChartHome`.
fn is_pulled(folders: &[&str]) -> bool {
    let [name, pulled, "charts"] = folders else { return false };
    let version = pulled.strip_prefix(name).and_then(|rest| rest.strip_prefix('-'));
    version.is_some_and(|it| it.contains('.') && it.trim_start_matches('v').starts_with(|it: char| it.is_ascii_digit()))
}

/// Whether kpt or Cloud Deploy writes the value anew that a change sets.
/// Source: kpt-functions-catalog `functions/go/apply-setters`; <https://cloud.google.com/deploy/docs/parameters>
fn has_setter(change: &Change, file: &File) -> Option<bool> {
    const SETTERS: [&str; 2] = ["# kpt-set:", "# from-param:"];
    let (Change::Set { at, .. } | Change::Replace { at, .. }) = change else { return None };
    let text = file.whole_text().filter(|_| at.base.source == file.id)?;
    let (inside, behind) =
        text.get(at.base.start as usize..)?.split_at_checked((at.base.end - at.base.start) as usize)?;
    let names_setter = |rest: &str| {
        // The comment of the last line is no part of the mapping.
        let line = rest.split_once('\n').map_or_else(|| behind.lines().next().unwrap_or(""), |(line, _)| line);
        SETTERS.iter().any(|setter| line.contains(setter))
    };
    let Some(key) = at.path.last() else { return Some(names_setter(inside)) };
    let is_set =
        |(at, _)| inside.get(at + key.len()..).is_some_and(|rest: &str| rest.starts_with(':') && names_setter(rest));
    Some(inside.match_indices(key.as_str()).any(is_set))
}
