//! What there is to do for findings in charts: fields to change in renderings, and what may be written for that.

use std::collections::BTreeMap;

use rayon::iter::{IntoParallelRefIterator, ParallelIterator};

use super::Workshop;
use crate::compose::helm::{Difference, Remedy, Wish, apart, differences};
use crate::finding::Edit;
use crate::fix;
use crate::repair::{Applicability, Change, Repair};
use crate::report::Diagnostic;
use crate::source::{Role, Source, SourceId, Sources};

/// A field to change: the number of its finding, the change, and the edits of the rendering.
type Wanted = (usize, Change, Vec<Edit>);

/// Edits of files, and whether somebody should look at them.
type Way = (Vec<Edit>, Applicability);

/// What one rendering proposes for a field.
struct Proposal {
    /// The numbers of the rendering and of the finding.
    run: usize,
    finding: usize,
    wants: Vec<Difference>,
    by_values: Vec<Way>,
    in_template: Option<Way>,
}

impl Proposal {
    /// Its ways, the best first. With other values a template may offer another line to write the same field at, and then one
    /// of these mostly does for all: the field would be there twice with both, unless they are in different branches.
    fn ways(&self, all: &[Proposal]) -> Vec<Way> {
        /// Each of them costs an attempt.
        const MOST: usize = 3;
        let is_alike = |other: &&Proposal| {
            (other.finding, other.wants.len()) == (self.finding, self.wants.len())
                && other.wants.iter().zip(&self.wants).all(|(one, own)| one.is_like(own))
        };
        let mut lines: Vec<&Way> = Vec::new();
        for way in all.iter().filter(is_alike).filter_map(|it| it.in_template.as_ref()) {
            if self.in_template.is_some() && !lines.contains(&way) {
                lines.push(way);
            }
        }
        let together = || (lines.iter().flat_map(|(edits, _)| edits.clone()).collect(), Applicability::Safe);
        let single = lines.iter().take(MOST).copied();
        self.by_values.iter().chain(single).cloned().chain((lines.len() > 1).then(together)).collect()
    }
}

/// What a finding needs: steps by their numbers.
pub(super) struct Task {
    pub(super) title: String,
    pub(super) applicability: Applicability,
    pub(super) steps: Vec<usize>,
}

/// A field to change, which several findings may be about.
pub(super) struct Step {
    /// Edits of files that may do it, the best first.
    pub(super) ways: Vec<Way>,
    /// The one that is tried.
    pub(super) way: usize,
    /// What shall differ, by the number of the rendering.
    pub(super) wants: Vec<(usize, Vec<Difference>)>,
}

impl Step {
    /// The edits that are tried now.
    pub(super) fn now(&self) -> Option<&Way> {
        self.ways.get(self.way)
    }
}

impl Workshop<'_> {
    /// What there is to do for findings. `None`: nothing is known that would help.
    pub(super) fn tasks(&self, diagnostics: &[&Diagnostic], steps: &mut Vec<Step>) -> Vec<Option<Task>> {
        // By rendering.
        let mut wanted: BTreeMap<usize, Vec<Wanted>> = BTreeMap::new();
        let mut tasks: Vec<Option<Task>> = Vec::new();
        for (number, diagnostic) in diagnostics.iter().enumerate() {
            let wishes = diagnostic.built.iter().flat_map(|built| &built.wishes);
            let mut task: Option<Task> = None;
            for wish in wishes {
                let run = self.titles.iter().position(|title| *title == wish.rendering);
                let rendering = self.renderings.iter().find(|rendering| rendering.name == wish.rendering);
                let parts =
                    run.zip(rendering).and_then(|(run, rendering)| Some((run, parts(&rendering.text, &wish.repair)?)));
                let Some((run, parts)) = parts else {
                    task = None;
                    break;
                };
                let Repair { title, applicability, .. } = &wish.repair;
                let task = task.get_or_insert_with(|| Task {
                    title: title.clone(),
                    applicability: *applicability,
                    steps: Vec::new(),
                });
                task.applicability = task.applicability.min(*applicability);
                wanted.entry(run).or_default().extend(parts.into_iter().map(|(change, edits)| (number, change, edits)));
            }
            tasks.push(task);
        }
        let find = |(run, fields): (&usize, &Vec<Wanted>)| {
            let rendering =
                self.titles.get(*run).and_then(|title| self.renderings.iter().find(|one| one.name == *title));
            let text = rendering.map_or("", |rendering| rendering.text.as_str());
            let wishes: Vec<Wish<'_>> = fields.iter().map(|(_, change, edits)| Wish { change, edits }).collect();
            let ways = self.run(*run, &self.plan.texts).map_or_default(|run| run.ways(text, &wishes));
            let propose = |((ways, wish), (finding, ..)): ((Vec<Remedy>, &Wish<'_>), &Wanted)| {
                let (by_values, in_template): (Vec<_>, Vec<_>) =
                    ways.into_iter().partition(|way| matches!(way, Remedy::Values(_)));
                Proposal {
                    run: *run,
                    finding: *finding,
                    wants: wants(text, wish),
                    by_values: by_values.into_iter().filter_map(|way| self.edits(way)).collect(),
                    in_template: in_template.into_iter().find_map(|way| self.edits(way)),
                }
            };
            ways.into_iter().zip(&wishes).zip(fields).map(propose).collect::<Vec<_>>()
        };
        let proposals: Vec<Proposal> = wanted.par_iter().flat_map_iter(find).collect();
        for proposal in &proposals {
            let Some(place) = tasks.get_mut(proposal.finding) else { continue };
            let ways = proposal.ways(&proposals);
            if ways.is_empty() || proposal.wants.is_empty() {
                *place = None;
            }
            let Some(task) = place else { continue };
            let known = steps.iter().position(|step| step.ways == ways);
            let step = known.unwrap_or_else(|| {
                steps.push(Step { ways, way: 0, wants: Vec::new() });
                steps.len() - 1
            });
            if let Some(step) = steps.get_mut(step) {
                step.wants.push((proposal.run, proposal.wants.clone()));
            }
            if !task.steps.contains(&step) {
                task.steps.push(step);
            }
        }
        tasks
    }

    /// The edits of files for a way, if it may be gone.
    fn edits(&self, way: Remedy) -> Option<Way> {
        let changes = match way {
            Remedy::Values(changes) => changes,
            Remedy::Template(edits) => {
                let is_asked =
                    |edit: &Edit| self.sources.get(edit.span.source).is_some_and(|source| source.role == Role::Focus);
                return edits.iter().all(is_asked).then_some((edits, Applicability::Safe));
            }
        };
        let mut by_source: BTreeMap<SourceId, Vec<Change>> = BTreeMap::new();
        for change in changes {
            by_source.entry(change.base().source).or_default().push(change);
        }
        let (mut edits, mut applicability) = (Vec::new(), Applicability::Safe);
        for changes in by_source.into_values() {
            let repair = Repair { changes, ..Repair::safe("") };
            let fix = fix::edits_of(self.sources, &repair).ok()?;
            edits.extend(fix.edits);
            applicability = applicability.min(fix.applicability);
        }
        Some((edits, applicability))
    }
}

/// The fields that a repair changes in a rendering, each with the edits that do it there.
fn parts(text: &str, repair: &Repair) -> Option<Vec<(Change, Vec<Edit>)>> {
    let source = Source::new("rendering.yaml", text.as_bytes().to_vec(), Role::Focus);
    let sources = Sources::new([(SourceId(0), &source)]);
    let part = |change: Change| {
        let repair = Repair { changes: vec![change.clone()], ..Repair::safe("") };
        Some((change, fix::edits_of(&sources, &repair).ok()?.edits))
    };
    repair.changes.iter().flat_map(|change| apart(text, change)).map(part).collect()
}

/// What differs in a rendering that has the edits of a wish.
fn wants(text: &str, wish: &Wish<'_>) -> Vec<Difference> {
    fix::applied(text, wish.edits.to_vec()).map_or_else(Vec::new, |after| differences(text, &after))
}
