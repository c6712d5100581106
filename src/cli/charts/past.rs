//! Charts as they were in a revision. Nothing is checked out: Helm gets the old texts in place of today's.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{Planned, Rendered};
use crate::cli::git::Difference;
use crate::cli::origins::CHART;
use crate::cli::paths::slashes;
use crate::compose::{Rendering, helm};
use crate::config::Settings;
use crate::lint::File;
use crate::source::SourceId;
use crate::yaml::Node;

/// How files of a chart end that have no say in what it prints.
const UNPRINTED: &[&str] = &[".md", ".md.gotmpl", "/NOTES.txt", "/values.schema.json"];

impl Rendered<'_> {
    /// The files of the charts, with the templates that were deleted from them.
    pub(in crate::cli) fn files_before(&self, difference: &Difference) -> BTreeSet<PathBuf> {
        let mut files = self.files();
        let gone = gone(difference);
        let layouts = self.charts.layouts.iter().filter_map(|layout| layout.with_gone(&gone));
        files.extend(layouts.flat_map(|layout| layout.gone));
        files
    }

    /// What the charts came to with the files of then, whose `texts` were others. Those that cannot be rendered as they were
    /// are left out, so that all findings in them count as new.
    pub(in crate::cli) fn before(
        &self,
        files: &[&File],
        settings: &Settings,
        difference: &Difference,
        texts: &BTreeMap<String, Vec<u8>>,
    ) -> Vec<Rendering> {
        let then = |file: &str| String::from_utf8_lossy(texts.get(file).map_or(&[], Vec::as_slice)).into_owned();
        let all = difference.files().map(|file| (PathBuf::from(file), then(file)));
        let (known, now) = (self.files(), self.now.borrow());
        let old = all.filter(|(file, _)| known.contains(file) || texts.contains_key(&*slashes(file)));
        let mut plan = self.charts.plan(&files.iter().copied(), settings, old.collect());
        let gone = gone(difference);
        for planned in &mut plan.runs {
            if let Some(layout) = planned.layout.with_gone(&gone) {
                planned.layout = Arc::new(layout);
            }
        }
        let location: BTreeMap<_, _> = files.iter().map(|file| (file.id(), file.source().location())).collect();
        let mut renderings = Vec::new();
        plan.runs.retain(|planned| {
            let changed: Vec<&str> = difference.files().filter(|file| planned.reads(Path::new(file))).collect();
            let is_same = |id| location.get(id).is_some_and(|file| !difference.has(file));
            let name = planned.given.title(&planned.layout, &plan.here);
            let today = now.1.iter().find(|it| it.name == name && it.part == planned.given.part);
            // A generator gives values from files that are no input of the rendering.
            let of_chart = now.0.runs.iter().filter(|it| it.layout.folder == planned.layout.folder);
            let mut namesakes = of_chart
                .filter(|it| it.given.part == planned.given.part && it.given.title(&it.layout, &plan.here) == name);
            let is_unchanged = changed.is_empty() && namesakes.all(|it| it.given.is_like(&planned.given));
            if let Some(same) = today.filter(|it| is_unchanged && it.inputs.iter().all(is_same)) {
                renderings.push(same.clone());
                return false;
            }
            changed.iter().all(|file| planned.can_undo(Path::new(file), &then(file), &known))
        });
        renderings.extend(plan.render());
        renderings
    }
}

/// The files that are no longer there.
fn gone(difference: &Difference) -> Vec<&Path> {
    difference.files().map(Path::new).filter(|file| !file.exists()).collect()
}

impl Planned {
    /// Whether Helm can be given what a file said, or does as well without. `known` has the files of all renderings.
    fn can_undo(&self, file: &Path, then: &str, known: &BTreeSet<PathBuf>) -> bool {
        let layout = &self.layout;
        if file.ends_with(CHART) {
            let parts = |recipe: &str| parts_in(recipe, layout.has_downloads());
            return std::fs::read_to_string(file).is_ok_and(|now| parts(&now) == parts(then));
        }
        if file.ends_with("Chart.lock") {
            return !layout.has_downloads();
        }
        if layout.templates.iter().chain(layout.values.iter().map(|(file, _)| file)).any(|own| own == file) {
            return true;
        }
        let within = file.strip_prefix(&layout.folder).map_or_default(slashes);
        let reads_files = |template| std::fs::read_to_string(template).is_ok_and(|text| text.contains(".Files"));
        let may_be_read = || layout.is_around(file) && layout.templates.iter().any(reads_files);
        let has_values = known.contains(file) || helm::is_for_environment(&within);
        let is_beside = if has_values { file.is_file() } else { self.is_unrendered(file) };
        is_beside && !may_be_read() || UNPRINTED.iter().any(|ending| slashes(file).ends_with(ending))
    }

    /// Whether a file is among the tests or the CRDs of the chart, or of one that it uses.
    fn is_unrendered(&self, file: &Path) -> bool {
        let mut charts = self.layout.beside.iter().map(|(_, folder)| folder).chain([&self.layout.folder]);
        charts
            .any(|chart| ["ci", "crds", "tests", "unittests"].iter().any(|folder| file.starts_with(chart.join(folder))))
    }
}

/// What a `Chart.yaml` says about which files make the chart. All else Helm takes from the old text.
/// Git may not know what was downloaded, so that only the versions of dependencies tell that it has changed.
fn parts_in(recipe: &str, has_downloads: bool) -> Option<Vec<String>> {
    let parsed = helm::first(SourceId(0), recipe)?;
    let root = parsed.trees.first()?.root();
    let own = ["apiVersion", "name", "type"].into_iter().filter_map(|key| root.get(key));
    let dependencies = root.get("dependencies").into_iter().flat_map(|it| it.value.items()).flat_map(Node::entries);
    let all = own.chain(dependencies.filter(|it| has_downloads || it.key != "version"));
    Some(all.map(|it| format!("{}: {}", it.key, it.value.to_json())).collect())
}
