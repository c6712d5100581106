//! From a manifest that somebody else has rendered to the same field of a rendering whose places are known.

use std::ops::Range;

use super::place::{source_of, template_of};
use crate::compose::Rendering;
use crate::source::{SourceId, Span, to_u32};
use crate::yaml::{self, Node, Value};

/// Where the field at a place of a document is decided, and how many steps of the way to it both have in common: values
/// may have added it in one of them only, and then what is around it counts.
pub fn alike(document: &str, place: &Range<u32>, rendering: &Rendering) -> Option<(usize, Span)> {
    let template = template_of(source_of(document)?);
    let parsed = yaml::parse(SourceId(0), document, 0..to_u32(document.len()));
    let here = parsed.trees.first()?.root();
    let kind = here.str_at(&["kind"]);
    let documents = yaml::documents(&rendering.text).into_iter().filter_map(|range| {
        let text = rendering.text.get(range.start as usize..range.end as usize)?;
        (source_of(text).map(template_of) == Some(template)).then_some(range)
    });
    let found = documents.filter_map(|range| {
        let parsed = yaml::parse(SourceId(0), &rendering.text, range);
        let there = parsed.trees.first()?.root();
        if there.str_at(&["kind"]) != kind {
            return None;
        }
        // The release may have another name.
        let name = here.str_at(&["metadata", "name"]).zip(there.str_at(&["metadata", "name"]));
        let in_common = name.map_or(0, |(here, there)| {
            here.bytes().rev().zip(there.bytes().rev()).take_while(|(here, there)| here == there).count()
        });
        let (steps, range) = follow(here, there, place);
        Some((in_common, steps, rendering.places.resolve(range)?))
    });
    let (_, steps, place) = found.max_by_key(|(in_common, steps, _)| (*in_common, *steps))?;
    Some((steps, place))
}

/// Goes to a place in one tree, and the same way in another one, as far as it leads.
fn follow(mut here: Node<'_>, mut there: Node<'_>, place: &Range<u32>) -> (usize, Range<u32>) {
    let mut steps = 0;
    let mut found = range_of(there);
    loop {
        let holds = |start: u32, node: Node<'_>| start <= place.start && place.start < node.span().end.max(start + 1);
        let next = match here.value() {
            Value::Mapping => {
                let mut entries = here.entries();
                entries.find(|entry| holds(entry.key_span.start, entry.value)).and_then(|entry| {
                    let other = there.get(entry.key)?;
                    let start = other.key_span.start;
                    Some((
                        entry.value,
                        other.value,
                        start..other.value.span().end.max(other.key_span.end),
                        entry.key_span.start,
                    ))
                })
            }
            Value::Sequence => {
                let mut items = here.items().enumerate();
                items.find(|(_, item)| holds(item.span().start, *item)).and_then(|(index, item)| {
                    let name = item.str_at(&["name"]);
                    let named = there.items().find(|other| name.is_some() && other.str_at(&["name"]) == name);
                    let other = named.or_else(|| there.items().nth(index))?;
                    Some((item, other, range_of(other), item.span().start))
                })
            }
            _ => None,
        };
        let Some((inner, other, range, start)) = next else { return (steps, found) };
        (here, there, found) = (inner, other, range);
        steps += 1;
        // From a key to its value, or the whole of an item.
        if start == place.start && place.end >= inner.span().end {
            return (steps + 1, found);
        }
    }
}

fn range_of(node: Node<'_>) -> Range<u32> {
    let span = node.text_span();
    span.start..span.end
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_is_found_by_the_way_to_it() {
        let ours = "---\n# Source: web/templates/a.yaml\nkind: Deployment\nspec:\n  list:\n  - name: b\n    x: 1\n";
        let theirs = "# Source: web/templates/a.yaml\nkind: Deployment\nspec:\n  more: 5\n  list:\n  - name: a\n  - \
                      name: b\n    x: 2\n";
        let mut rendering = Rendering { text: ours.to_owned(), ..Rendering::default() };
        let whole = 0..to_u32(ours.len());
        rendering.places.push(whole.clone(), Span::new(SourceId(7), 0, whole.end), true);
        let at = |text: &str, word: &str| to_u32(text.find(word).unwrap());
        let place = at(theirs, "x: 2")..at(theirs, "x: 2") + 4;
        let (_, found) = alike(theirs, &place, &rendering).unwrap();
        assert_eq!((found.source, found.start), (SourceId(7), at(ours, "x: 1")));
    }
}
