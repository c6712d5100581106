//! Which object and which field places are in. Documents with findings are read once more for this, so that nothing has
//! to be kept of the others.

use std::iter;
use std::ops::Range;

use super::{Fields, File};
use crate::document;
use crate::model::{Body, Object, ProblemKind};
use crate::report::ObjectName;
use crate::source::{SourceId, Span, View, to_u32};
use crate::yaml::{self, Place};

/// Where a place is: in which object, in which field of it, and in which container.
pub(super) type Located = (Option<ObjectName>, String, Option<String>);

/// A place in an object.
#[derive(Copy, Clone)]
struct Inside<'f> {
    span: Span,
    file: &'f File,
    object: &'f Object,
}

/// Locates places. Those of one document should follow one another: then it is read once.
pub(super) fn locate<'f>(
    places: impl Iterator<Item = Span>,
    file: impl Fn(SourceId) -> Option<&'f File>,
    fields: Fields,
) -> Vec<Located> {
    let inside = |span: Span| {
        let file = file(span.source)?;
        Some(Inside { span, file, object: object_at(file, span)? })
    };
    let places: Vec<Option<Inside<'_>>> = places.map(inside).collect();
    let document = |place: &Option<Inside<'_>>| place.map(|inside| (inside.file.id, inside.object.document));
    let mut located = Vec::with_capacity(places.len());
    for group in places.chunk_by(|one, next| document(one) == document(next)) {
        let paths = match fields {
            Fields::Named => paths(&group.iter().flatten().copied().collect::<Vec<_>>()).unwrap_or_default(),
            Fields::Unnamed => Vec::new(),
        };
        let paths = paths.into_iter().chain(iter::repeat(String::new()));
        located.extend(group.iter().zip(paths).map(|(place, path)| {
            (
                place.map(|inside| name(inside.object)),
                path,
                place.and_then(|inside| container_at(inside.object, inside.span)),
            )
        }));
    }
    located
}

pub(super) fn object_at(file: &File, span: Span) -> Option<&Object> {
    let before = file.objects.partition_point(|object| object.span.start <= span.start);
    // What a broken document is called is a guess, and baselines know its error without a name.
    let is_broken = |object: &Object| {
        object.api_version.is_empty()
            && file.problems.iter().any(|it| it.kind == ProblemKind::Syntax && object.span.contains(it.span))
    };
    file.objects.get(..before)?.iter().rev().find(|object| object.span.contains(span)).filter(|it| !is_broken(it))
}

fn container_at(object: &Object, place: Span) -> Option<String> {
    let Body::Workload(workload) = &object.body else { return None };
    let pod = &workload.template.as_ref()?.spec;
    let mut containers = pod.containers.iter().chain(&pod.init_containers);
    containers.find(|container| container.span.contains(place))?.name.known().cloned()
}

/// How reports name an object.
pub(super) fn name(object: &Object) -> ObjectName {
    ObjectName {
        api_version: object.api_version.value.clone(),
        kind: object.kind.value.clone(),
        namespace: object.namespace().unwrap_or("").to_owned(),
        name: object.name().to_owned(),
    }
}

/// From how many bytes on a document is not read once more as a whole.
const LONG: usize = 256 * 1024;

/// The fields of one document that places are in. Of a long List only the objects with places are read.
fn paths(inside: &[Inside<'_>]) -> Option<Vec<String>> {
    let Inside { span, file, .. } = inside.first()?;
    let (view, range) = document::text_around(&file.source, *span)?;
    if range.len() < LONG {
        return Some(paths_in(inside, view, range));
    }
    let of_objects = inside.chunk_by(|one, next| one.object.span == next.object.span);
    let in_object = |group: &[Inside<'_>]| {
        let object = group.first().map(|inside| lines_of(view.text, inside.object.span.counted_from(view.start)));
        paths_in(group, view, object.unwrap_or_default())
    };
    Some(of_objects.flat_map(in_object).collect())
}

/// An object with the dash in front of it, if it has one.
fn lines_of(text: &str, object: Span) -> Range<u32> {
    let before = text.get(..object.start as usize).unwrap_or("");
    let is_in_brackets = text.as_bytes().get(object.start as usize) == Some(&b'{');
    let start = if is_in_brackets { before.len() } else { before.rfind('\n').map_or(0, |found| found + 1) };
    to_u32(start)..object.end
}

fn paths_in(inside: &[Inside<'_>], View { start: base, text, .. }: View<'_>, range: Range<u32>) -> Vec<String> {
    let place = |inside: &Inside<'_>| Place { span: inside.span, object: inside.object.span }.counted_from(base);
    let places: Vec<_> = inside.iter().map(place).collect();
    // Nobody has looked for repeated keys in documents that were skipped. Those have no object that is analysed.
    let is_known = inside.iter().any(|inside| inside.object.is_analysed());
    let repeats_key = inside.first().is_some_and(|inside| {
        let mut problems = inside.file.problems.iter();
        problems.any(|problem| matches!(problem.kind, ProblemKind::DuplicateKey | ProblemKind::RepeatedKey))
    });
    let quick = (is_known && !repeats_key).then(|| yaml::quick_paths(text, range.clone(), &places)).flatten();
    quick.unwrap_or_else(|| yaml::paths(text, range, &places))
}
