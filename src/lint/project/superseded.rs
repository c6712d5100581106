//! Plain manifests that a project has left behind for a chart, which its pipeline installs.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use crate::cluster::{Image, Purpose, Repositories, is_pipeline};
use crate::compose::helm::is_recipe;
use crate::finding::Severity;
use crate::lint::File;
use crate::lint::built::installs::installers_of;
use crate::lint::worlds::Worlds;
use crate::lint::worlds::world::World;
use crate::model::{Body, Object};
use crate::report::Diagnostic;
use crate::source::{SourceId, folder_of, up_from};

/// Makes an info of each finding in a file whose workloads such a chart has, too, unless anything may apply the file.
pub(super) fn settle(
    diagnostics: &mut [Diagnostic],
    worlds: &Worlds,
    repositories: &Repositories,
    files: &[Option<&File>],
) {
    let file = |id: SourceId| files.get(id.0 as usize).copied().flatten();
    let installed = LazyCell::new(|| {
        let pipeline = |world: &World| {
            let mut recipes = world.rendering.templates.iter().filter_map(|id| file(*id)).map(|it| &it.source);
            recipes.find_map(|it| {
                is_recipe(it.location())
                    .then(|| installers_of(it, repositories).find(|it| is_pipeline(it)))?
                    .map(|by| (it.top(), by))
            })
        };
        let charts = worlds.built().filter(|it| it.rendering.is_chart && Purpose::of(&it.file.source) == Purpose::Use);
        charts.filter_map(|world| Some((world, pipeline(world)?))).collect::<Vec<_>>()
    });
    let replacer = |id: SourceId| {
        let file = file(id).filter(|it| worlds.fate(id).is_none() && !it.is_template() && worlds.orders.is_empty())?;
        let workloads = || file.objects.iter().filter(|it| matches!(it.body, Body::Workload(_)));
        let has_all = |chart: &World| workloads().all(|own| chart.workloads().any(|its| are_twins(own, its)));
        workloads().next()?;
        let (_, (_, pipeline)) =
            installed.iter().find(|(chart, (top, _))| *top == file.source.top() && has_all(chart))?;
        (!may_be_applied(file, repositories)).then_some(pipeline)
    };
    let mut known = BTreeMap::new();
    for diagnostic in
        diagnostics.iter_mut().filter(|it| it.severity > Severity::Info && it.built.is_none() && !it.is_live)
    {
        let id = diagnostic.finding.span.source;
        if let Some(pipeline) = known.entry(id).or_insert_with(|| replacer(id)) {
            diagnostic.severity = Severity::Info;
            diagnostic.finding.message.push_str(&format!("; `{pipeline}` installs a chart in place of this file"));
        }
    }
}

/// Whether two workloads of one kind have the same name, or the same image of their own.
fn are_twins(one: &Object, other: &Object) -> bool {
    fn image(object: &Object) -> Option<&str> {
        let Body::Workload(workload) = &object.body else { return None };
        let image = Image::parse(workload.template.as_ref()?.spec.containers.first()?.image_or_pattern()?);
        image.repository.contains('/').then_some(image.name)
    }
    one.kind.value == other.kind.value
        && (one.name() == other.name() || image(one).is_some_and(|it| image(other) == Some(it)))
}

/// Whether a document or a script names a file or a folder above it, or a script applies anything of the project.
fn may_be_applied(file: &File, repositories: &Repositories) -> bool {
    let location = file.source.location();
    let applies = |line: &str| line.contains(" apply ") && !line.contains("://") && !line.contains(" create ");
    let above = up_from(folder_of(location)).take_while(|it| it.len() > file.source.top().len());
    above.chain([location]).any(|it| repositories.is_applied(it))
        || repositories.script_with(location, applies).is_some()
}
