//! Charts that kustomizations take in: what Helm has made of them is read like a file, and every place in it is then carried
//! on to the templates.

use std::collections::BTreeSet;
use std::hash::RandomState;

use super::world::World;
use crate::compose::kustomize::Found;
use crate::compose::{Remark, Rendering};
use crate::source::{SourceId, Span};

/// What Helm has made of the charts in kustomizations. Their texts are numbered from the end, where no file is.
#[derive(Default)]
pub(in crate::lint) struct Charts(Vec<Rendering>);

impl Charts {
    /// Takes those out that are a part of something else.
    pub(in crate::lint) fn among(renderings: Vec<Rendering>) -> (Self, Vec<Rendering>) {
        let (parts, others) = renderings.into_iter().partition(is_part);
        (Self(parts), others)
    }

    /// Takes renderings in the place of those with their names, and of `worlds` that were made of such. Answers with what
    /// all of these are now, and the files of charts that kustomizations take in another form.
    pub(super) fn renew(
        self,
        worlds: Vec<World>,
        news: Vec<Rendering>,
        hasher: &RandomState,
    ) -> (Vec<World>, Self, BTreeSet<SourceId>) {
        let has_name_of = |one: &Rendering, other: &Rendering| (&one.name, &one.part) == (&other.name, &other.part);
        let (kept, replaced): (Vec<Rendering>, Vec<Rendering>) =
            self.0.into_iter().partition(|old| !news.iter().any(|new| has_name_of(new, old)));
        let (mut parts, others): (Vec<Rendering>, Vec<Rendering>) = news.into_iter().partition(is_part);
        let concerned =
            replaced.iter().chain(&parts).flat_map(|part| part.inputs.union(&part.orders).copied()).collect();
        let is_part_now = |old: &World| parts.iter().any(|part| has_name_of(part, &old.rendering));
        let mut others: Vec<Option<Rendering>> = others.into_iter().map(Some).collect();
        let mut take = |old: &Rendering| {
            others.iter_mut().find(|new| new.as_ref().is_some_and(|new| has_name_of(new, old))).and_then(Option::take)
        };
        let mut all = Vec::new();
        for old in worlds.into_iter().filter(|old| !is_part_now(old)) {
            all.push(match take(&old.rendering) {
                Some(new) => World::new(None, new, hasher),
                None => old,
            });
        }
        all.extend(others.into_iter().flatten().map(|new| World::new(None, new, hasher)));
        parts.extend(kept);
        (all, Self(parts), concerned)
    }

    /// Forgets some of them.
    pub(super) fn forget(&mut self, is_gone: impl Fn(&Rendering) -> bool) {
        self.0.retain(|rendering| !is_gone(rendering));
    }

    fn get(&self, SourceId(id): SourceId) -> Option<&Rendering> {
        self.0.get((u32::MAX - id) as usize)
    }

    /// The paths at which kustomizations ask for them.
    pub(super) fn paths(&self) -> impl Iterator<Item = String> {
        self.0.iter().filter_map(|chart| chart.part.clone())
    }

    /// What is at a path.
    pub(in crate::lint) fn look(&self, path: &str) -> Option<Found<'_>> {
        let (id, chart) = (0..).zip(&self.0).find(|(_, chart)| chart.part.as_deref() == Some(path))?;
        Some(Found::Text(SourceId(u32::MAX - id), &chart.text))
    }

    /// What stands at a place.
    pub(in crate::lint) fn text(&self, place: Span) -> Option<&str> {
        self.get(place.source)?.text.get(place.bytes())
    }

    fn place(&self, place: Span) -> Span {
        let Some(chart) = self.get(place.source) else { return place };
        let first = || Span::new(chart.inputs.first().copied().unwrap_or_default(), 0, 0);
        chart.places.resolve(place.start..place.end).unwrap_or_else(first)
    }

    /// Carries the places of something built on to the files, and what was said about them.
    pub(super) fn unfold(&self, rendering: &mut Rendering) {
        let inputs = std::mem::take(&mut rendering.inputs);
        let (parts, files): (Vec<SourceId>, Vec<SourceId>) =
            inputs.into_iter().partition(|input| self.get(*input).is_some());
        rendering.inputs.extend(files);
        if parts.is_empty() {
            return;
        }
        let places = std::mem::take(&mut rendering.places);
        for piece in places.pieces() {
            let place = self.place(piece.place);
            let reads_alike = place.end - place.start == piece.place.end - piece.place.start;
            rendering.places.push(piece.start..piece.end, place, piece.verbatim && reads_alike);
            let Some(chart) = self.get(piece.place.source) else { continue };
            let about = |remarks: &[Remark]| -> Vec<Remark> {
                let range = (piece.place.start, piece.place.end);
                let from = remarks.partition_point(|remark| (remark.start, remark.end) < range);
                let here = remarks.iter().skip(from).take_while(|remark| (remark.start, remark.end) == range);
                here.map(|remark| Remark { start: piece.start, end: piece.end, ..remark.clone() }).collect()
            };
            rendering.remarks.extend(about(&chart.remarks));
            rendering.defaults.extend(about(&chart.defaults));
        }
        rendering.defaults.sort_by_key(|remark| (remark.start, remark.end));
        rendering.remarks.sort_by_key(|remark| (remark.start, remark.end));
        for problem in &mut rendering.problems {
            problem.span = self.place(problem.span);
            problem.related = problem.related.take().map(|(place, message)| (self.place(place), message));
        }
        for open in &mut rendering.open {
            open.place = self.place(open.place);
        }
        for chart in parts.iter().filter_map(|part| self.get(*part)) {
            rendering.inputs.extend(&chart.inputs);
            rendering.templates.extend(&chart.templates);
            rendering.offers.extend(chart.offers.iter().cloned());
            rendering.open.extend(chart.open.iter().cloned());
        }
    }
}

/// Whether it is a part of something else.
fn is_part(rendering: &Rendering) -> bool {
    rendering.part.is_some() && !rendering.inputs.is_empty()
}
