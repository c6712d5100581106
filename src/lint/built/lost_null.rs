//! Help that takes a value away by `null`, where that may not reach the chart.

use super::carry::Carrier;
use crate::compose::helm::{depends_on, is_recipe};
use crate::lint::File;
use crate::source::{SourceId, Span, folder_of, is_called_a_partial};
use crate::words::noted;

/// Source: argoproj/argo-cd#16312.
const BY_ARGO_CD: &str =
    "a `null` in `valuesObject` may get lost: take the key out there, and write it in one of `valueFiles`";

/// So it is with Helm 4.2.
const BY_HELM: &str = "Helm may lose a `null` for a dependency in a chart's `values.yaml`: give it by `-f`";

impl Carrier<'_> {
    /// Says where to write it instead, for what is printed at a place.
    pub(super) fn with_lost_null(&self, help: String, place: Span) -> String {
        let has_object = |file: &File| file.whole_text().is_some_and(|text| text.contains("valuesObject:"));
        if !help.contains("null`") {
            help
        } else if self.world.rendering.orders.iter().filter_map(|id| self.project.file(*id)).any(has_object) {
            noted(&help, BY_ARGO_CD)
        } else if self.is_of_dependency(self.world.origin(place).source) {
            noted(&help, BY_HELM)
        } else {
            help
        }
    }

    /// Whether a template is of a chart that another one of the rendering depends on, and of no library.
    fn is_of_dependency(&self, template: SourceId) -> bool {
        let location = self.project.file(template).map_or("", |file| file.source.location());
        let Some((chart, _)) = location.rsplit_once("/templates/").filter(|_| !is_called_a_partial(location)) else {
            return false;
        };
        let name = chart.rsplit('/').next().unwrap_or(chart);
        let takes_it = |file: &File| {
            let location = file.source.location();
            is_recipe(location)
                && folder_of(location) != chart
                && file.whole_text().is_some_and(|it| depends_on(it, name))
        };
        self.world.rendering.templates.iter().filter_map(|id| self.project.file(*id)).any(takes_it)
    }
}
