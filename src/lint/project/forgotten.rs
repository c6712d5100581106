//! Files that Flux or Argo CD never sees: the kustomization that it builds leaves them out, or its orders do. And those in
//! a folder that a base passes over.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use crate::cluster::Repositories;
use crate::finding::Severity;
use crate::lint::File;
use crate::lint::worlds::Worlds;
use crate::report::Diagnostic;
use crate::source::{SourceId, folder_of, up_from};

/// Source: argo-cd `docs/user-guide/directory.md`, "Skipping File Rendering".
const SKIP: &str = "+argocd:skip-file-rendering";

/// Makes an info of each finding that rests on such a file, unless a document, a script or a pipeline says to apply it.
pub(super) fn settle(
    diagnostics: &mut [Diagnostic],
    worlds: &Worlds,
    repositories: Option<&Repositories>,
    files: &[Option<&File>],
) {
    let printers = LazyCell::new(|| {
        let prints_orders = |file: &&File| file.objects.iter().any(|object| object.kind.starts_with("Application"));
        files.iter().flatten().copied().filter(|file| file.is_template()).filter(prints_orders).collect::<Vec<_>>()
    });
    let printed = LazyCell::new(|| {
        let texts: Vec<String> = printers.iter().filter_map(|it| repositories?.text_of(it.source.location())).collect();
        let lines = texts.iter().flat_map(|text| text.lines());
        let paths = lines.filter_map(|line| line.trim_start_matches([' ', '-']).strip_prefix("path: "));
        paths.map(|path| path.trim_matches([' ', '"', '\'', '.', '/']).to_owned()).collect::<BTreeSet<_>>()
    });
    // The top is what orders name for charts of other repositories, too.
    let is_printed =
        |folder: &str| printed.contains(folder) || up_from(folder).any(|it| !it.is_empty() && printed.contains(it));
    let mut known = BTreeMap::new();
    for diagnostic in diagnostics.iter_mut().filter(|it| it.severity > Severity::Info && it.built.is_none()) {
        let mut keeper = |id: SourceId| {
            *known.entry(id).or_insert_with(|| {
                let file = files.get(id.0 as usize).copied().flatten()?;
                let location = file.source.location();
                let is_by_hand = |path: &str| repositories.is_some_and(|all| all.is_applied(path));
                let folder = folder_of(location);
                let is_unordered = || {
                    worlds.is_excluded(location)
                        || file.whole_text().is_some_and(|text| text.contains(SKIP))
                        || (worlds.passes_over(file) || worlds.is_retired(folder) && printers.is_empty())
                            && !is_printed(folder_of(file.source.within_project()))
                            && !is_by_hand(folder)
                            && !worlds.commented_out_for(folder).any(is_by_hand)
                };
                let who = worlds.is_kept_from(id).or_else(|| is_unordered().then_some("Argo CD"));
                let who = who.or_else(|| (worlds.is_not_picked(file) && !is_by_hand(folder)).then_some("its base"));
                who.filter(|_| !is_by_hand(location))
            })
        };
        let finding = &mut diagnostic.finding;
        let own = keeper(finding.span.source).map(|who| (who, "this file"));
        let mut related = finding.related.iter().map(|label| label.span.source);
        if let Some((who, what)) = own.or_else(|| Some((related.find_map(keeper)?, "one of these files"))) {
            diagnostic.severity = Severity::Info;
            finding.message.push_str(&format!("; {who} does not apply {what}"));
        }
    }
}
