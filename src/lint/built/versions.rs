//! Versions in selectors that stay as they are, though they look as if each release changed them.

use super::carry::Carrier;
use crate::cluster::is_kustomization;
use crate::finding::{Finding, Severity};
use crate::lint::locate;
use crate::lint::worlds::paths::folder_of;
use crate::model::Body;
use crate::source::Span;

/// Rules about labels in selectors that change with a release.
const OF_VERSIONS: &[&str] = &["selector-volatile-label", "service-selects-version"];

impl Carrier<'_> {
    /// Whether a finding is about a version that a kustomization gives to all, and that no release changes: it is not that of
    /// the image, or it is in a base while the overlay names the image.
    pub(super) fn is_lasting_version(&self, rule: &str, finding: &Finding) -> bool {
        let location = |place: Span| self.project.file(self.world.origin(place).source).map(|it| it.source.location());
        let is_own = |location: &str| self.world.folder.as_deref() == Some(folder_of(location));
        let has_own_image = |place: Span| match locate::object_at(&self.world.file, place).map(|it| &it.body) {
            Some(Body::Workload(workload)) => {
                let containers = workload.template.iter().flat_map(|template| &template.spec.containers);
                containers.filter_map(|it| location(it.image.value_place()?)).any(is_own)
            }
            _ => false,
        };
        let mut places = finding.related.iter().map(|label| label.span).chain([finding.span]);
        let is_lasting =
            |recipe: &str| finding.severity == Some(Severity::Warning) || !is_own(recipe) && places.any(has_own_image);
        OF_VERSIONS.contains(&rule) && location(finding.span).filter(|it| is_kustomization(it)).is_some_and(is_lasting)
    }
}
