//! Which fixes are not made, because they would bring an error: all rules are asked, whichever somebody wants to hear.

use std::collections::BTreeMap;

use super::{File, Project, read};
use crate::cluster::WorkloadRef;
use crate::config::Settings;
use crate::fix;
use crate::join::in_turn;
use crate::repair::Applicability;
use crate::report::{Diagnostic, Report};
use crate::source::{Role, Source, SourceId, Sources};

/// Checks files, some of which have other texts than before.
pub(super) type Check<'c> = &'c dyn Fn(&[&File], &Settings) -> Vec<Diagnostic>;

/// Takes fixes back that would bring an error. The files are those of the report, which has taken their sources.
pub(crate) fn try_fixes(
    report: &mut Report,
    files: &mut [File],
    settings: &Settings,
    least: Applicability,
    check: Check<'_>,
) {
    let is_doubtful =
        |it: &Diagnostic| fix::needs_trial(it) && (least == Applicability::Unsafe || fix::wakes_a_hook(it));
    if !report.diagnostics.iter().any(is_doubtful) {
        return;
    }
    let exchange = |report: &mut Report, files: &mut [File]| {
        for (file, source) in files.iter_mut().zip(&mut report.sources) {
            std::mem::swap(&mut file.source, source);
        }
    };
    exchange(report, files);
    let settings = settings.with_all_rules();
    let tried = |texts: &BTreeMap<SourceId, String>| {
        let changed: BTreeMap<SourceId, File> =
            texts.iter().filter_map(|(id, text)| Some((*id, with_text(files.get(id.0 as usize)?, text)))).collect();
        let files: Vec<&File> = files.iter().map(|file| changed.get(&file.id).unwrap_or(file)).collect();
        check(&files, &settings)
    };
    let sources = Sources::new(files.iter().map(|file| (file.id, &file.source)));
    fix::withdraw(&sources, &mut report.diagnostics, &report.silenced, &tried);
    exchange(report, files);
}

/// The names of the workloads in a text that may not get a fix which was made for others.
pub(crate) struct Fragile {
    /// Any change of their pods may cost data.
    pub(crate) costly: Vec<String>,
    /// An old pod that stays longer does harm, or a container would outlast its sidecar.
    pub(crate) hurried: Vec<String>,
}

impl Fragile {
    pub(crate) fn of(text: &str) -> Self {
        let file = read_rendering(text);
        let cluster = Project::new([&file], &in_turn).cluster;
        let names = |is_so: &dyn Fn(WorkloadRef<'_>) -> bool| {
            cluster.workloads().filter(|it| is_so(*it)).map(|it| it.object.name().to_owned()).collect()
        };
        Self {
            costly: names(&|it| cluster.has_costly_update(it)),
            hurried: names(&|it| cluster.minds_a_slow_stop(it) || cluster.has_late_sidecar(it)),
        }
    }
}

/// How many Services and budgets of a text select none of its pods.
pub(crate) fn idle_selectors(text: &str) -> usize {
    let file = read_rendering(text);
    let cluster = Project::new([&file], &in_turn).cluster;
    cluster.services().filter(|it| cluster.workloads_of_service(*it).next().is_none()).count()
        + cluster.budgets().filter(|it| cluster.workloads_of_budget(*it).next().is_none()).count()
}

/// How many Services of a text select the pods of several workloads.
pub(crate) fn mixed_services(text: &str) -> usize {
    let file = read_rendering(text);
    let cluster = Project::new([&file], &in_turn).cluster;
    cluster.services().filter(|it| cluster.workloads_of_service(*it).nth(1).is_some()).count()
}

/// What a chart comes to, as a file.
pub(crate) fn read_rendering(text: &str) -> File {
    let mut source = Source::new("rendering.yaml", text.as_bytes().to_vec(), Role::Focus);
    source.is_built = true;
    read(SourceId(0), source)
}

fn with_text(file: &File, text: &str) -> File {
    let Source { path, role, complete, is_built, location, project, .. } = &file.source;
    let mut source = Source::new(path.clone(), text.as_bytes().to_vec(), *role);
    source.complete = *complete;
    source.is_built = *is_built;
    source.location.clone_from(location);
    source.project = *project;
    read(file.id, source)
}
