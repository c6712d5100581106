//! Versions in selectors that stay as they are, though they look as if each release changed them, or that other releases need.

use foldhash::HashMap;

use super::Instance;
use super::carry::Carrier;
use crate::cluster::is_kustomization;
use crate::finding::{Finding, Severity};
use crate::lint::locate;
use crate::lint::worlds::world::World;
use crate::model::Body;
use crate::source::{Span, folder_of};
use crate::words::noted;

/// Rules about labels in selectors that change with a release.
const OF_VERSIONS: &[&str] = &["selector-volatile-label", "service-selects-version"];

impl Carrier<'_> {
    /// Whether a finding is about a version that a kustomization gives to all, and that no release changes: it is not that of
    /// the image, or it is in a base while the overlay names the image. Or it is that of a chart, and stays.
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
        let mut is_lasting =
            |recipe: &str| finding.severity == Some(Severity::Warning) || !is_own(recipe) && places.any(has_own_image);
        let Some(file) = OF_VERSIONS.contains(&rule).then(|| location(finding.span)).flatten() else { return false };
        if is_kustomization(file) {
            return is_lasting(file);
        }
        finding.message.contains("chart: ") && self.is_packed_with_one_version(file)
    }

    /// Whether a pipeline gives the chart of a template the same version each time: `helm package web --version 1.0.0`.
    fn is_packed_with_one_version(&self, template: &str) -> bool {
        let chart = template.rsplit_once("/templates/").and_then(|(folder, _)| folder.rsplit('/').next());
        let packs = |line: &str| {
            let Some((_, rest)) = line.split_once("helm package ") else { return false };
            let version = rest.split([' ', '=']).skip_while(|word| *word != "--version").nth(1);
            let is_any =
                rest.split(' ').next().and_then(|path| path.rsplit('/').next()).is_some_and(|it| it.contains('$'));
            (is_any || rest.split([' ', '/']).any(|word| Some(word) == chart))
                && !rest.contains("--app-version")
                && version.is_some_and(|it| it.trim_matches('"').split('.').all(|number| number.parse::<u32>().is_ok()))
        };
        self.project.repositories.as_ref().is_some_and(|(all, _)| all.script_with(template, packs).is_some())
    }
}

/// Says in the help where the line of a template with a version in a Service's selector has to stay for other values.
pub(super) fn mind_routes(found: &mut [Instance], worlds: &[&World]) {
    for (_, finding) in
        found.iter_mut().map(|it| &mut it.found).filter(|(rule, _)| rule.id == "service-selects-version")
    {
        let mut sharing = worlds.iter().filter(|it| it.rendering.templates.contains(&finding.span.source));
        if let Some(world) = sharing.find(|world| routes_by(world, finding.span)) {
            let name = &world.rendering.name;
            let note =
                format!("only for this release, by a switch in the values: in `{name}` this line keeps versions apart");
            finding.help = finding.help.as_deref().map(|help| noted(help, &note));
            finding.repair = None;
        }
    }
}

/// Whether two Services of a world select other pods by nothing but what a line prints.
fn routes_by(world: &World, line: Span) -> bool {
    let mut versions = HashMap::default();
    let services = world.file.objects.iter().filter(|it| matches!(it.body, Body::Service(_)));
    services.filter_map(|it| it.selector()).any(|selector| {
        let (mut printed, mut rest) = (Vec::new(), Vec::new());
        for label in &selector.labels.entries {
            let is_printed = label.value.place().is_some_and(|place| line.contains(world.origin(place)));
            if is_printed { &mut printed } else { &mut rest }.push((&label.key, label.value.known()));
        }
        !printed.is_empty() && *versions.entry(rest).or_insert_with(|| printed.clone()) != printed
    })
}
