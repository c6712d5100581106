//! Which of the budgets that a chart can add may be for a workload: in a chart of several parts most are for another one.

use super::carry::Carrier;
use crate::lint::{File, locate};
use crate::model::Body;
use crate::source::{Span, is_called_a_partial};

impl Carrier<'_> {
    /// Whether the budget at a place of a template may select the pods of the workload at a place of the text.
    pub(super) fn may_guard(&self, budget: Span, workload: Span) -> bool {
        let files = [budget, self.world.origin(workload)].map(|place| self.project.file(place.source));
        let [Some(theirs), Some(ours)] = files else { return true };
        let pods = locate::object_at(&self.world.file, workload).and_then(|object| match &object.body {
            Body::Workload(workload) => workload.template.as_ref(),
            _ => None,
        });
        let asks_for_others = |line: &str| {
            let Some((key, value)) = line.trim().split_once(": ").filter(|_| !line.contains(['{', '#'])) else {
                return false;
            };
            pods.and_then(|pods| pods.labels.value(key)).is_some_and(|own| own != value.trim_matches(['"', '\'', ' ']))
        };
        let is_of_another = |line: &str| {
            let has = |file: &File, name| selector(file, 0).any(|line| included(line) == Some(name));
            let workloads = self.world.file.objects.iter().filter(|it| matches!(it.body, Body::Workload(_)));
            let mut others = workloads.filter_map(|it| self.project.file(self.world.origin(it.span).source));
            included(line).is_some_and(|name| {
                ours.whole_text().is_some_and(|text| !text.contains(name)) && others.any(|file| has(file, name))
            })
        };
        // A chart may guard what it depends on, by the name of that or of its pods, and a library has definitions for any.
        let (chart, _) = theirs.source.location().rsplit_once("templates/").unwrap_or_default();
        let is_of_library = [ours, theirs].iter().any(|file| is_called_a_partial(&file.source.path));
        let is_in_reach = |path: &str| {
            let folder = path.strip_prefix("charts/").and_then(|rest| rest.split('/').next());
            let label =
                pods.and_then(|it| it.labels.value("app.kubernetes.io/name").or_else(|| it.labels.value("app")));
            let is_named = |name: &str| theirs.whole_text().is_none_or(|text| text.contains(name));
            let is_of_dependency = folder.is_some() || self.is_packed(self.world.origin(workload));
            !is_of_dependency || label.is_none_or(is_named) || folder.is_some_and(is_named)
        };
        (ours.source.location().strip_prefix(chart).is_some_and(is_in_reach) || is_of_library)
            && !selector(theirs, budget.start).any(|line| asks_for_others(line) || is_of_another(line))
    }
}

/// The lines of the first selector behind an offset in a template, as far as no condition decides about them.
fn selector(file: &File, from: u32) -> impl Iterator<Item = &str> {
    let text = file.whole_text().and_then(|text| text.get(from as usize..)).unwrap_or("");
    let lines = text.lines().skip_while(|line| !line.trim_start().starts_with("selector:"));
    lines.take_while(|line| {
        line.starts_with("  ") && line.contains(':') && line.trim() != "template:" || included(line).is_some()
    })
}

/// The definition that a line prints.
fn included(line: &str) -> Option<&str> {
    line.split_once("include \"")?.1.split('"').next()
}
