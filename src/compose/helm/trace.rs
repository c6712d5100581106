//! What a marked template printed: the text without its marks, and for each piece of it where it came from.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use super::computed::{self, Ingredients};
use super::marks::{CLOSE, OPEN};
use crate::model;

/// A template's text with the origin of each piece.
#[derive(Debug, Default)]
pub(super) struct Trace {
    pub(super) text: String,
    /// Sorted, without gaps.
    segments: Vec<Segment>,
    /// The actions of the template itself, each with where its text begins.
    outermost: Vec<(usize, Action)>,
}

/// A stretch of text of one origin.
#[derive(Clone, Debug)]
pub(super) struct Segment {
    pub(super) start: usize,
    /// The actions around it, the outermost first.
    pub(super) actions: Rc<Vec<Action>>,
    /// Where it is written: the template, and the offset of its first byte there. `None`: an action made it.
    pub(super) written: Option<(usize, usize)>,
}

/// An action that printed something.
#[derive(Clone, Debug)]
pub(super) struct Action {
    /// The number of its template.
    pub(super) template: usize,
    /// The number of the piece in it.
    pub(super) piece: usize,
    /// How often each loop had begun a round, by template and piece.
    pub(super) rounds: Rc<BTreeMap<(usize, usize), usize>>,
}

/// What Go prints for a key that is not there.
const NO_VALUE: &str = "<no value>";

/// How many ingredients may be in one another.
const DEEPEST: usize = 32;

impl Trace {
    /// Reads what a marked template printed.
    pub(super) fn read(marked: &str) -> Self {
        Self::read_part(marked, 0).0
    }

    /// The same up to the end of an ingredient, and what follows that.
    fn read_part(marked: &str, depth: usize) -> (Self, &str) {
        let mut trace = Self::default();
        let mut ingredients = Ingredients::default();
        let mut actions: Rc<Vec<Action>> = Rc::default();
        let mut rounds: Rc<BTreeMap<(usize, usize), usize>> = Rc::default();
        let mut written: Option<(usize, usize)> = None;
        let mut rest = marked;
        loop {
            let open = rest.find(OPEN);
            let text = rest.get(..open.unwrap_or(rest.len())).unwrap_or("");
            match written {
                // Helm takes this out of its output, but cannot see it in base64. Source: helm `pkg/engine/engine.go`.
                None if text.contains(NO_VALUE) => trace.push(&text.replace(NO_VALUE, ""), &actions, None),
                _ => trace.push(text, &actions, written),
            }
            if written.is_none() && text.contains(": ") {
                trace.refine_last(&mut ingredients);
            }
            if let Some((_, offset)) = &mut written {
                *offset += text.len();
            }
            let Some(mark) = open.and_then(|open| rest.get(open + OPEN.len_utf8()..)) else { break };
            let Some((words, after)) = mark.split_once(CLOSE) else { break };
            rest = after;
            let Some(kind) = words.chars().next() else { continue };
            let place = words.get(1..).and_then(|numbers| numbers.split_once(':'));
            let place = place.and_then(|(a, b)| Some((a.parse().ok()?, b.parse().ok()?)));
            match (kind, place) {
                ('t', Some(place)) => written = Some(place),
                ('a', Some((template, piece))) => {
                    let action = Action { template, piece, rounds: Rc::clone(&rounds) };
                    trace.outermost.extend(actions.is_empty().then(|| (trace.text.len(), action.clone())));
                    Rc::make_mut(&mut actions).push(action);
                    written = None;
                }
                ('/', _) => {
                    ingredients.keep_outside(actions.len());
                    Rc::make_mut(&mut actions).pop();
                    // What follows in the template has a mark of its own, but for blanks.
                    written = None;
                }
                ('s', Some(place)) => {
                    Rc::make_mut(&mut rounds).remove(&place);
                }
                ('r', Some(place)) => *Rc::make_mut(&mut rounds).entry(place).or_default() += 1,
                ('(', _) if depth < DEEPEST => {
                    let (ingredient, after) = Self::read_part(rest, depth + 1);
                    ingredients.push(actions.len(), ingredient);
                    rest = after;
                }
                (')', _) if depth > 0 => return (trace, rest),
                _ => {}
            }
        }
        (trace, "")
    }

    /// Takes the last stretch apart, if it is made from some ingredients.
    fn refine_last(&mut self, ingredients: &mut Ingredients) {
        let Some(segments) = self.segments.last().and_then(|it| ingredients.refine(&self.text, it)) else { return };
        self.segments.pop();
        self.segments.extend(segments.into_iter().filter(|it| it.start < self.text.len()));
    }

    /// Whether one action has printed all of an object that rules read.
    pub(super) fn has_computed_object(&self) -> bool {
        let made = self.segments.iter().filter(|it| it.written.is_none());
        let mut texts = made.filter_map(|it| self.text.get(self.at(it.start)?.1));
        texts.any(|text| computed::kinds(text).any(|kind| model::is_wanted(kind, text)))
    }

    /// The last action of the template itself that begins before a byte, or with it.
    pub(super) fn outermost_at(&self, offset: usize) -> Option<&Action> {
        let next = self.outermost.partition_point(|(start, _)| *start <= offset);
        self.outermost.get(next.checked_sub(1)?).map(|(_, action)| action)
    }

    /// The template that printed first.
    pub(super) fn template(&self) -> Option<usize> {
        self.segments.iter().find_map(|segment| segment.written).map(|(template, _)| template)
    }

    fn push(&mut self, text: &str, actions: &Rc<Vec<Action>>, written: Option<(usize, usize)>) {
        if !text.is_empty() {
            self.segments.push(Segment { start: self.text.len(), actions: Rc::clone(actions), written });
            self.text.push_str(text);
        }
    }

    /// Where stretches of other origins begin within a range.
    pub(super) fn made(&self, range: Range<usize>) -> impl Iterator<Item = usize> {
        let from = self.segments.partition_point(|segment| segment.start <= range.start);
        let inside = self.segments.iter().skip(from).map(|segment| segment.start);
        inside.take_while(move |start| *start < range.end)
    }

    /// The stretch in which a byte is, with the range of its text.
    pub(super) fn at(&self, offset: usize) -> Option<(&Segment, Range<usize>)> {
        let next = self.segments.partition_point(|segment| segment.start <= offset);
        let segment = self.segments.get(next.checked_sub(1)?)?;
        let end = self.segments.get(next).map_or(self.text.len(), |next| next.start);
        Some((segment, segment.start..end))
    }

    /// How far the text of the outermost or an inner action around a byte reaches: of the action at `depth`.
    pub(super) fn extent(&self, offset: usize, depth: usize) -> Option<Range<usize>> {
        let next = self.segments.partition_point(|segment| segment.start <= offset);
        let index = next.checked_sub(1)?;
        let wanted = self.segments.get(index)?.actions.get(..=depth)?;
        let same = |segment: &&Segment| {
            segment.actions.get(..=depth).is_some_and(|others| {
                wanted
                    .iter()
                    .zip(others)
                    .all(|(a, b)| (a.template, a.piece) == (b.template, b.piece) && a.rounds == b.rounds)
            })
        };
        let before = self.segments.get(..index)?.iter().rev().take_while(same).count();
        let after = self.segments.get(index..)?.iter().take_while(same).count();
        let start = self.segments.get(index - before)?.start;
        let end = self.segments.get(index + after).map_or(self.text.len(), |segment| segment.start);
        Some(start..end)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_go_and_origins_stay() {
        let trace = Trace::read("⟦t0:3⟧a: ⟦a0:1⟧42⟦/⟧\n  ⟦t0:20⟧b: 1\n");
        assert_eq!(trace.text, "a: 42\n  b: 1\n");
        assert_eq!(trace.at(0).unwrap().0.written, Some((0, 3)));
        let (value, range) = trace.at(4).unwrap();
        assert_eq!((value.written, value.actions[0].piece, range), (None, 1, 3..5));
        assert_eq!(trace.at(8).unwrap().0.written, Some((0, 20)));
    }

    #[test]
    fn rounds_of_a_loop_are_counted() {
        let trace = Trace::read("⟦s0:1⟧⟦r0:1⟧⟦a0:2⟧x⟦/⟧⟦r0:1⟧⟦a0:2⟧y⟦/⟧");
        let round = |offset| trace.at(offset).unwrap().0.actions[0].rounds[&(0, 1)];
        assert_eq!((round(0), round(1)), (1, 2));
        assert_eq!(trace.extent(1, 0), Some(1..2));
    }

    #[test]
    fn a_missing_value_prints_nothing() {
        assert_eq!(Trace::read("⟦t0:0⟧a: '⟦a0:1⟧<no value>⟦/⟧⟦t0:12⟧'").text, "a: ''");
    }
}
