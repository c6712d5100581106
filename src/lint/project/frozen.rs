//! Manifests that are kept as they once were: of an old release, of what ran before, or printed to have a look.

use std::cell::LazyCell;

use foldhash::HashSet;

use crate::cluster::is_kustomization;
use crate::finding::Severity;
use crate::lint::File;
use crate::lint::file::origin;
use crate::lint::worlds::paths::folder_of;
use crate::report::{Diagnostic, Renderer};

/// The rule about what no server of today takes, so that it cannot be what runs.
const NOT_SERVED: &str = "kind-not-served";

/// Makes an info of what is found in such a file.
pub(super) fn settle(diagnostics: &mut [Diagnostic], files: &[Option<&File>]) {
    let charts = LazyCell::new(|| {
        let locations = files.iter().flatten().map(|file| file.source.location());
        locations.filter_map(|location| location.strip_suffix("/Chart.yaml")).collect::<HashSet<&str>>()
    });
    // Folders in which a kustomization applies a release, and not what was printed below them.
    let ordering = LazyCell::new(|| {
        let folders = |has: fn(&File) -> bool| {
            files.iter().flatten().filter(move |it| has(it)).map(|it| folder_of(it.source.location()))
        };
        let built: HashSet<&str> = folders(|it| is_kustomization(it.source.location())).collect();
        folders(|it| !it.releases.is_empty()).filter(|it| built.contains(it)).collect::<HashSet<&str>>()
    });
    let is_written = |it: &&mut Diagnostic| it.severity > Severity::Info && it.built.is_none() && !it.is_live;
    for diagnostic in diagnostics.iter_mut().filter(is_written) {
        let place = diagnostic.finding.span;
        let Some(file) = files.get(place.source.0 as usize).copied().flatten() else { continue };
        let is_printed = origin::at(&file.origins, place).is_some_and(|origin| origin.renderer == Renderer::Helm);
        let folder = folder_of(file.source.location());
        if diagnostic.rule.id == NOT_SERVED && is_of_the_past(file.source.within_project())
            || is_printed && (charts.contains(folder) || ordering.contains(folder_of(folder)))
        {
            diagnostic.severity = Severity::Info;
        }
    }
}

/// Whether a file is in a folder `legacy`, or called after a release: `install_v2_0_1.yaml`.
fn is_of_the_past(path: &str) -> bool {
    let (folders, name) = path.rsplit_once('/').unwrap_or(("", path));
    let is_number = |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let parts: Vec<&str> = name.split(['.', '_', '-']).map(|part| part.strip_prefix('v').unwrap_or(part)).collect();
    folders.split('/').any(|folder| folder == "legacy") || parts.windows(3).any(|three| three.iter().all(is_number))
}
