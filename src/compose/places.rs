//! From places in a text that was built to the places that decided them.

use std::ops::Range;

use crate::source::Span;

/// Where the pieces of a text were decided. Who prints the text says so while printing: nothing is searched for afterwards.
#[derive(Clone, Debug, Default)]
pub struct Places(Vec<Piece>);

/// A piece of a text that was built.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// Offset of its first byte in the text.
    pub start: u32,
    /// Offset behind its last byte.
    pub end: u32,
    /// Where it was decided.
    pub place: Span,
    /// Whether the place reads exactly the same, byte for byte, so that a word in it has a place of its own.
    pub verbatim: bool,
}

impl Places {
    /// Says where a node was decided, or a key of a mapping, which has a place of its own. To be called when the piece has
    /// been printed, so an inner one before the one around it.
    ///
    /// A mapping or list that several files make together has the place that it had first, an object the one in its base:
    /// by it the object as written is known.
    pub fn push(&mut self, range: Range<u32>, place: Span, verbatim: bool) {
        let Range { start, end } = range;
        debug_assert!(
            self.0.last().is_none_or(|last| last.end <= end),
            "an inner piece comes before the one around it"
        );
        self.0.push(Piece { start, end, place, verbatim });
    }

    /// All pieces, in the order in which they end.
    pub fn pieces(&self) -> &[Piece] {
        &self.0
    }

    /// The place that decided a range of the text: that of the smallest piece around it. `None` outside of all pieces.
    pub fn resolve(&self, range: Range<u32>) -> Option<Span> {
        let inner = self.around(&range)?;
        let is_whole = (inner.start, inner.end) == (range.start, range.end);
        if is_whole && !self.is_decided_elsewhere(inner) {
            return Some(inner.place);
        }
        if range.is_empty() && !inner.verbatim {
            return Some(Span { end: inner.place.start, ..inner.place });
        }
        if inner.verbatim {
            let carried = |offset: u32| inner.place.start + (offset - inner.start);
            return Some(Span::new(inner.place.source, carried(range.start), carried(range.end)));
        }
        // From a key to its value: both have places of their own, and the value is what matters.
        let key = self.around(&(range.start..range.start + 1)).filter(|key| key.start == range.start);
        let ends_here = self.0.iter().skip(self.0.partition_point(|piece| piece.end < range.end));
        let value = ends_here.take_while(|piece| piece.end == range.end && piece.start > range.start).last();
        Some(match (key, value) {
            (Some(key), Some(value))
                if key.place.source == value.place.source && key.place.end <= value.place.start =>
            {
                Span::new(key.place.source, key.place.start, value.place.end)
            }
            (Some(_), Some(value)) => value.place,
            _ => inner.place,
        })
    }

    /// Whether a piece is a mapping of a single key and a single value, which another place has decided.
    fn is_decided_elsewhere(&self, piece: &Piece) -> bool {
        let from = self.0.partition_point(|other| other.end <= piece.start);
        matches!(self.0.get(from..from + 3), Some([key, value, mapping])
            if mapping == piece && key.start == piece.start && value.end == piece.end && !piece.place.contains(value.place))
    }

    /// The pieces around a range, the smallest first: its value and the mappings and lists that this is in, up to one that
    /// ends at some offset.
    pub fn all_around(&self, range: &Range<u32>, last: u32) -> impl Iterator<Item = &Piece> {
        let (start, end) = (range.start, range.end);
        let behind = self.0.iter().skip(self.0.partition_point(|piece| piece.end < end));
        behind.take_while(move |piece| piece.end <= last).filter(move |piece| piece.start <= start)
    }

    /// Whether a piece is one value, without others in it.
    pub fn is_leaf(&self, piece: &Piece) -> bool {
        let from = self.0.partition_point(|other| other.end < piece.end);
        let at = self.0.iter().skip(from).position(|other| other == piece).map_or(from, |after| from + after);
        at.checked_sub(1).and_then(|before| self.0.get(before)).is_none_or(|before| before.start < piece.start)
    }

    /// The key and the value of an entry of the mapping that is at a range of the text.
    pub fn entry(&self, text: &str, mapping: &Range<u32>, key: &str) -> Option<(Piece, Piece)> {
        let read = |piece: &Piece| text.get(piece.start as usize..piece.end as usize);
        let mut at = self.0.partition_point(|piece| piece.end <= mapping.end);
        // The mapping itself, and what is around it and ends with it, come behind what is in it.
        while at > 0 && self.0.get(at - 1).is_some_and(|piece| piece.start <= mapping.start && piece.end == mapping.end)
        {
            at -= 1;
        }
        loop {
            let value = *self.0.get(at.checked_sub(1)?)?;
            if value.start < mapping.start {
                return None;
            }
            // What is in the value comes right before it.
            while at > 0 && self.0.get(at - 1).is_some_and(|piece| piece.start >= value.start) {
                at -= 1;
            }
            let name = *self.0.get(at.checked_sub(1)?)?;
            if name.start < mapping.start || text.as_bytes().get(name.end as usize) != Some(&b':') {
                return None; // It is a list.
            }
            if read(&name).is_some_and(|name| name.trim_matches(['"', '\'']) == key) {
                return Some((name, value));
            }
            at -= 1;
        }
    }

    /// The smallest piece around a range.
    fn around(&self, range: &Range<u32>) -> Option<&Piece> {
        let from = self.0.partition_point(|piece| piece.end < range.end);
        self.0.get(from..)?.iter().find(|piece| piece.start <= range.start)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::SourceId;

    /// `spec:\n  replicas: 2\n`, where a patch (source 1) sets the value and the rest is in the base (source 0).
    fn patched() -> Places {
        let (base, patch) = (SourceId(0), SourceId(1));
        let mut places = Places::default();
        places.push(0..4, Span::new(base, 50, 54), true);
        places.push(8..16, Span::new(patch, 20, 28), true);
        places.push(18..19, Span::new(patch, 30, 31), true);
        places.push(8..19, Span::new(base, 58, 99), false);
        places.push(0..19, Span::new(base, 0, 99), false);
        places
    }

    #[test]
    fn a_value_is_where_it_was_decided() {
        let places = patched();
        assert_eq!(places.resolve(18..19), Some(Span::new(SourceId(1), 30, 31)));
        assert_eq!(places.resolve(0..4), Some(Span::new(SourceId(0), 50, 54)));
        assert_eq!(places.resolve(8..19), Some(Span::new(SourceId(1), 20, 31)), "it is all that its mapping has");
        assert_eq!(places.resolve(0..30), None);
    }

    #[test]
    fn a_key_with_its_value_is_one_place() {
        assert_eq!(patched().resolve(0..19), Some(Span::new(SourceId(0), 0, 99)));
        let mut places = Places::default();
        places.push(2..3, Span::new(SourceId(1), 7, 8), true);
        places.push(5..6, Span::new(SourceId(1), 10, 11), true);
        places.push(0..9, Span::new(SourceId(0), 0, 5), false);
        assert_eq!(places.resolve(2..6), Some(Span::new(SourceId(1), 7, 11)));
    }

    #[test]
    fn a_word_in_a_script_keeps_its_place() {
        let mut places = Places::default();
        places.push(10..30, Span::new(SourceId(3), 110, 130), true);
        assert_eq!(places.resolve(12..17), Some(Span::new(SourceId(3), 112, 117)));
    }

    #[test]
    fn an_entry_is_found_by_its_key() {
        let text = "a: {b: 1}\nc:\n- x\nd: 2";
        let here = Span::new(SourceId(0), 0, 1);
        let mut places = Places::default();
        for range in [0..1, 4..5, 7..8, 3..9, 10..11, 15..16, 13..16, 17..18, 20..21, 0..21] {
            places.push(range, here, false);
        }
        let entry = |mapping: Range<u32>, key| {
            places.entry(text, &mapping, key).map(|(name, value)| (name.start, value.start, value.end))
        };
        assert_eq!(entry(0..21, "d"), Some((17, 20, 21)));
        assert_eq!(entry(0..21, "c"), Some((10, 13, 16)));
        assert_eq!(entry(0..21, "a"), Some((0, 3, 9)));
        assert_eq!(entry(0..21, "b"), None);
        assert_eq!(entry(3..9, "b"), Some((4, 7, 8)));
        assert_eq!(entry(13..16, "x"), None);
    }
}
