//! A rendering as bytes, with places that another run can read: its files may have other numbers there.

use std::collections::BTreeSet;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::compose::places::Piece;
use crate::compose::{Offer, Open, Places, Printed, Remark, Rendering};
use crate::finding::{Applicability, Edit, Fix};
use crate::source::{SourceId, Span};

/// The file by its place in the list of all that take part, and the offsets there.
type Place = (usize, u32, u32);

#[derive(Serialize, Deserialize)]
struct Kept {
    text: String,
    left_out: usize,
    pieces: Vec<(u32, u32, Place, bool)>,
    remarks: Vec<(u32, u32, Place, String)>,
    defaults: Vec<(u32, u32, Place, String)>,
    offers: Vec<(String, Place, Place, String)>,
    open: Vec<(Place, String, bool)>,
    inputs: Vec<usize>,
    orders: Vec<usize>,
    templates: Vec<usize>,
    printed: (String, Vec<(Place, u32, u32)>),
}

/// A rendering in terms of the files that took part; `None` if there is another one in it.
pub(super) fn write(rendering: &Rendering, files: &[Option<SourceId>]) -> Option<Vec<u8>> {
    let number = |id: SourceId| files.iter().position(|file| *file == Some(id));
    let place = |place: Span| Some((number(place.source)?, place.start, place.end));
    let piece = |piece: &Piece| Some((piece.start, piece.end, place(piece.place)?, piece.verbatim));
    let remark = |remark: &Remark| Some((remark.start, remark.end, place(remark.place)?, remark.message.clone()));
    let offer =
        |offer: &Offer| Some((offer.adds.clone(), place(offer.template)?, place(offer.place)?, offer.message.clone()));
    let numbers = |ids: &BTreeSet<SourceId>| ids.iter().map(|id| number(*id)).collect::<Option<_>>();
    let line = |(at, range): &(Span, Range<u32>)| Some((place(*at)?, range.start, range.end));
    let printed = &rendering.printed;
    let kept = Kept {
        text: rendering.text.clone(),
        left_out: rendering.left_out,
        pieces: rendering.places.pieces().iter().map(piece).collect::<Option<_>>()?,
        remarks: rendering.remarks.iter().map(remark).collect::<Option<_>>()?,
        defaults: rendering.defaults.iter().map(remark).collect::<Option<_>>()?,
        offers: rendering.offers.iter().map(offer).collect::<Option<_>>()?,
        open: rendering
            .open
            .iter()
            .map(|open| Some((place(open.place)?, open.needs.clone(), open.only_adds)))
            .collect::<Option<_>>()?,
        inputs: numbers(&rendering.inputs)?,
        orders: numbers(&rendering.orders)?,
        templates: numbers(&rendering.templates)?,
        printed: (printed.text.clone(), printed.lines.iter().map(line).collect::<Option<_>>()?),
    };
    serde_json::to_vec(&kept).ok()
}

/// Fixes, or that there are none.
type KeptFixes = Vec<Option<(String, u8, Vec<(Place, String)>)>>;

const APPLICABILITIES: [Applicability; 3] = [Applicability::Shown, Applicability::Unsafe, Applicability::Safe];

/// Fixes in terms of the files that took part.
pub(super) fn write_fixes(fixes: &[Option<Fix>], files: &[Option<SourceId>]) -> Option<Vec<u8>> {
    let edit = |edit: &Edit| {
        let number = files.iter().position(|file| *file == Some(edit.span.source))?;
        Some(((number, edit.span.start, edit.span.end), edit.text.clone()))
    };
    let fix = |fix: &Option<Fix>| {
        let Some(fix) = fix else { return Some(None) };
        let applicability = APPLICABILITIES.iter().position(|one| *one == fix.applicability)?;
        let edits = fix.edits.iter().map(edit).collect::<Option<_>>()?;
        Some(Some((fix.title.clone(), u8::try_from(applicability).ok()?, edits)))
    };
    let kept: KeptFixes = fixes.iter().map(fix).collect::<Option<_>>()?;
    serde_json::to_vec(&kept).ok()
}

/// The fixes that were kept.
pub(super) fn read_fixes(bytes: &[u8], files: &[Option<SourceId>]) -> Option<Vec<Option<Fix>>> {
    let kept: KeptFixes = serde_json::from_slice(bytes).ok()?;
    let edit = |((number, start, end), text): (Place, String)| {
        Some(Edit { span: Span::new((*files.get(number)?)?, start, end), text })
    };
    let fix = |kept| {
        let Some((title, applicability, edits)): Option<(String, u8, Vec<_>)> = kept else { return Some(None) };
        let applicability = *APPLICABILITIES.get(usize::from(applicability))?;
        Some(Some(Fix { title, applicability, edits: edits.into_iter().map(edit).collect::<Option<_>>()? }))
    };
    kept.into_iter().map(fix).collect()
}

/// The rendering, without its name.
pub(super) fn read(bytes: &[u8], files: &[Option<SourceId>]) -> Option<Rendering> {
    let kept: Kept = serde_json::from_slice(bytes).ok()?;
    let id = |number: usize| *files.get(number)?;
    let place = |(number, start, end): Place| Some(Span::new(id(number)?, start, end));
    let mut places = Places::default();
    for (start, end, at, verbatim) in kept.pieces {
        places.push(start..end, place(at)?, verbatim);
    }
    let remark = |(start, end, at, message)| Some(Remark { start, end, place: place(at)?, message });
    let offer =
        |(adds, template, at, message)| Some(Offer { adds, template: place(template)?, place: place(at)?, message });
    let ids = |numbers: Vec<usize>| numbers.into_iter().map(id).collect::<Option<BTreeSet<_>>>();
    let (text, lines) = kept.printed;
    let lines = lines.into_iter().map(|(at, start, end)| Some((place(at)?, start..end)));
    let printed = Printed { text, lines: lines.collect::<Option<_>>()? };
    Some(Rendering {
        is_chart: true,
        text: kept.text,
        left_out: kept.left_out,
        places,
        remarks: kept.remarks.into_iter().map(remark).collect::<Option<_>>()?,
        defaults: kept.defaults.into_iter().map(remark).collect::<Option<_>>()?,
        offers: kept.offers.into_iter().map(offer).collect::<Option<_>>()?,
        open: kept
            .open
            .into_iter()
            .map(|(at, needs, only_adds)| Some(Open { only_adds, ..Open::new(place(at)?, needs) }))
            .collect::<Option<_>>()?,
        printed,
        inputs: ids(kept.inputs)?,
        orders: ids(kept.orders)?,
        templates: ids(kept.templates)?,
        ..Rendering::default()
    })
}
