//! Manifests that are kept as they once were: of an old release, of what ran before, or printed to have a look.

use std::cell::LazyCell;

use foldhash::HashSet;

use crate::cluster::is_kustomization;
use crate::finding::Severity;
use crate::lint::File;
use crate::lint::file::origin;
use crate::report::{Diagnostic, Renderer};
use crate::source::folder_of;

/// The rule about what no server of today takes, so that it cannot be what runs.
const NOT_SERVED: &str = "kind-not-served";

/// Makes an info of what is found in such a file.
pub(super) fn settle(diagnostics: &mut [Diagnostic], files: &[Option<&File>]) {
    let charts = LazyCell::new(|| {
        let locations = files.iter().flatten().map(|file| file.source.location());
        locations.filter_map(|location| location.strip_suffix("/Chart.yaml")).collect::<HashSet<&str>>()
    });
    // Releases by their folders, where a kustomization applies these, and not what was printed below them.
    let ordering = LazyCell::new(|| {
        let all = || files.iter().flatten().map(|it| (it, it.source.location()));
        let built: HashSet<&str> =
            all().filter(|(_, path)| is_kustomization(path)).map(|(_, it)| folder_of(it)).collect();
        let releases =
            all().flat_map(|(file, path)| file.releases.iter().map(|it| (folder_of(path), it.name.as_str())));
        releases.filter(|(folder, _)| built.contains(folder)).collect::<HashSet<_>>()
    });
    let is_written = |it: &&mut Diagnostic| it.severity > Severity::Info && it.built.is_none() && !it.is_live;
    for diagnostic in diagnostics.iter_mut().filter(is_written) {
        let place = diagnostic.finding.span;
        let Some(file) = files.get(place.source.0 as usize).copied().flatten() else { continue };
        let printed = origin::at(&file.origins, place).filter(|origin| origin.renderer == Renderer::Helm);
        let chart = printed.and_then(|origin| origin.path.split('/').next());
        let folder = folder_of(file.source.location());
        if diagnostic.rule.id == NOT_SERVED && is_of_the_past(file.source.within_project())
            || chart.is_some_and(|it| charts.contains(folder) || ordering.contains(&(folder_of(folder), it)))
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
