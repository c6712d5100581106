//! Lines that a build puts in several places: a patch for many objects, a label for all, the source of a replacement.
//! Whoever changes such a line for one of them changes the others, too.

use std::ops::Range;

use foldhash::HashMap;

use super::carry::Carrier;
use crate::cluster::{Cluster, GRACE};
use crate::compose::places::Piece;
use crate::lint::project::Found;
use crate::repair::{Applicability, Change, Repair, Target};
use crate::source::Span;

/// The lines that rules would change.
pub(super) struct Shared {
    /// By their places in the files.
    lines: HashMap<Span, Vec<Wanted>>,
    /// Whether all may get more time to stop: there is no Job, which has to be created anew, and no update costs data.
    bear_grace: bool,
}

/// What one rule wants of a line.
struct Wanted {
    rule: &'static str,
    /// Where in the text it would change it.
    ranges: Vec<Range<u32>>,
    /// How far it may: as far as all these allow, and not at all where the line is somewhere else, too.
    limit: Option<Applicability>,
}

impl Shared {
    /// `found` is all that rules have found in the text of the carrier's world.
    pub(super) fn new(carrier: &Carrier<'_>, cluster: &Cluster<'_>, found: &[Found]) -> Self {
        let mut lines: HashMap<Span, Vec<Wanted>> = HashMap::default();
        for (rule, repair) in found.iter().filter_map(|(rule, finding)| Some((rule.id, finding.repair.as_ref()?))) {
            for Piece { start, end, place, .. } in changed(carrier, repair) {
                let (all, limit) = (lines.entry(place).or_default(), Some(repair.applicability));
                match all.iter_mut().find(|wanted| wanted.rule == rule) {
                    Some(wanted) => {
                        wanted.ranges.push(start..end);
                        wanted.limit = wanted.limit.min(limit);
                    }
                    None => all.push(Wanted { rule, ranges: vec![Range { start, end }], limit }),
                }
            }
        }
        let pieces = if lines.is_empty() { &[] } else { carrier.world.rendering.places.pieces() };
        for piece in pieces {
            for wanted in lines.get_mut(&piece.place).into_iter().flatten() {
                let is_meant = wanted.ranges.iter().any(|range| piece.start < range.end && range.start < piece.end);
                wanted.limit = wanted.limit.filter(|_| is_meant);
            }
        }
        let bear_grace = lines.values().flatten().any(|wanted| wanted.limit.is_none())
            && cluster.all_workloads().all(|it| it.object.kind.value != "Job" && !cluster.has_costly_update(it));
        Self { lines, bear_grace }
    }

    /// How far a rule's repair of the text may be made in the files.
    pub(super) fn allows(&self, carrier: &Carrier<'_>, rule: &str, repair: &Repair) -> Option<Applicability> {
        let all = changed(carrier, repair).filter_map(|piece| self.lines.get(&piece.place)).flatten();
        let limits = all.filter(|wanted| wanted.rule == rule).map(|wanted| wanted.limit);
        let is_grace = |change: &Change| matches!(change, Change::Set { at, .. } if at.path.last().is_some_and(|key| key == GRACE));
        let least = || {
            (repair.changes.iter().all(is_grace) && self.bear_grace)
                .then_some(Applicability::Unsafe.min(repair.applicability))
        };
        limits.fold(Some(repair.applicability), Ord::min).or_else(least)
    }
}

/// What a repair changes in the text: values, mappings that get a field, and objects that get another one behind them.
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
        Change::Append { after, .. } => carrier.piece(*after),
        Change::Uncomment { .. } => None,
    })
}
