//! Lines that a build puts in several places: a patch for many objects, a label for all, the source of a replacement.
//! Whoever changes such a line for one of them changes the others, too.

use foldhash::HashMap;

use super::carry::Carrier;
use crate::compose::places::Piece;
use crate::lint::project::Found;
use crate::repair::{Applicability, Change, Repair, Target};
use crate::source::Span;

/// How far each line may be changed that some repair would change: as all those want it whom it reaches, and not at all
/// where one of them has no such repair.
pub(super) struct Shared(HashMap<Span, Option<Applicability>>);

impl Shared {
    /// `found` is all that rules have found in the text of the carrier's world.
    pub(super) fn new(carrier: &Carrier<'_>, found: &[Found]) -> Self {
        let mut limits = HashMap::default();
        // By their places in the files, the ranges of the text that are to change.
        let mut wanted: HashMap<Span, Vec<(u32, u32)>> = HashMap::default();
        for repair in found.iter().filter_map(|(_, finding)| finding.repair.as_ref()) {
            for piece in changed(carrier, repair) {
                wanted.entry(piece.place).or_default().push((piece.start, piece.end));
                let limit: &mut Option<Applicability> = limits.entry(piece.place).or_insert(Some(Applicability::Safe));
                *limit = (*limit).min(Some(repair.applicability));
            }
        }
        for piece in carrier.world.rendering.places.pieces().iter().filter(|_| !wanted.is_empty()) {
            let meets = |(start, end): &(u32, u32)| piece.start < *end && *start < piece.end;
            if wanted.get(&piece.place).is_some_and(|ranges| !ranges.iter().any(meets)) {
                limits.insert(piece.place, None);
            }
        }
        Self(limits)
    }

    /// How far a repair of the text may be made in the files.
    pub(super) fn allows(&self, carrier: &Carrier<'_>, repair: &Repair) -> Option<Applicability> {
        let limits = changed(carrier, repair).filter_map(|piece| self.0.get(&piece.place).copied());
        limits.fold(Some(repair.applicability), Ord::min)
    }
}

/// What a repair changes in the text: values, and mappings that get a field.
fn changed<'r>(carrier: &'r Carrier<'_>, repair: &'r Repair) -> impl Iterator<Item = Piece> {
    let innermost = |Target { base, path }: &Target| {
        let mut inner = carrier.piece(*base)?;
        for key in path {
            let entry = carrier.world.rendering.places.entry(carrier.text(), &(inner.start..inner.end), key);
            let Some((_, value)) = entry else { break };
            inner = value;
        }
        Some(inner)
    };
    repair.changes.iter().filter_map(move |change| match change {
        Change::Set { at, .. }
        | Change::Remove { at }
        | Change::Replace { at, .. }
        | Change::Move { at, .. }
        | Change::Splice { at, .. } => innermost(at),
        Change::Append { .. } | Change::Uncomment { .. } => None,
    })
}
