//! Where each node of one document of a rendering was decided: in a template, or by a key of the values.

use std::ops::Range;
use std::rc::Rc;

use super::aligned::Aligned;
use super::keys::{self, At};
use super::place::{Placer, action_place, printed};
use super::scope::{Origin, Templates};
use super::template::first_string;
use super::trace::{Action, Trace};
use crate::compose::{Offer, Remark, Rendering, SELECTOR, UNFILLED};
use crate::model::has_placeholder;
use crate::source::{Span, to_u32};
use crate::yaml::{Node, Value};

/// Says of each node of a document where it was decided.
pub(super) struct Writer<'a, 't> {
    pub(super) placer: &'a Placer<'t>,
    pub(super) trace: &'a Trace,
    pub(super) aligned: Aligned,
    /// Where the document begins in the rendering.
    pub(super) start: usize,
    /// The names of the dependencies that lead to its chart.
    pub(super) below: Vec<String>,
    /// The values of that chart.
    pub(super) values: Option<&'a serde_json::Value>,
    /// Places that somebody will ask about.
    pub(super) wanted: Vec<Range<u32>>,
    /// The keys that a later one replaces, in their order: they are in no mapping.
    pub(super) lost: Vec<Span>,
    /// The place of all that a packed library decides, if the object is from one.
    pub(super) includer: Option<Span>,
}

/// Deeper values have the place of what is around them.
const DEEPEST: usize = 64;

/// Mappings of labels that are asked for.
const SELECTORS: &[&str] = &["matchLabels", "selector"];

impl Writer<'_, '_> {
    pub(super) fn node(&self, node: Node<'_>, path: &mut Vec<(usize, At)>, out: &mut Rendering) {
        // What an alias stands for has its place where it is written.
        if path.len() > DEEPEST || node.is_aliased() {
            return;
        }
        let span = node.text_span();
        for entry in node.entries() {
            let key = entry.key_span;
            let done = out.places.pieces().last().map_or(0, |last| last.end);
            let lost = self.lost.iter().skip(self.lost.partition_point(|lost| lost.start < done));
            lost.take_while(|lost| lost.start < key.start)
                .for_each(|lost| self.push(lost.start..lost.end, &[], None, out));
            path.push((key.start as usize, At::Key(entry.key.to_owned())));
            self.push(key.start..key.end, path, None, out);
            self.node(entry.value, path, out);
            path.pop();
        }
        for (index, item) in node.items().enumerate() {
            path.push((item.text_span().start as usize, At::Item(index)));
            self.node(item, path, out);
            path.pop();
        }
        let is_scalar = !matches!(node.value(), Value::Mapping | Value::Sequence);
        let printed = if is_scalar { printed(node) } else { String::new() };
        self.push(span.start..span.end, path, is_scalar.then_some(&*printed), out);
    }

    /// `scalar` is what a value prints that is one; a key and a collection have none.
    fn push(&self, range: Range<u32>, path: &[(usize, At)], scalar: Option<&str>, out: &mut Rendering) {
        // Merged keys are written elsewhere, too.
        let is_next = out.places.pieces().last().is_none_or(|last| last.end <= range.end);
        if !is_next {
            return;
        }
        // The definition of a name may be in a packed library.
        let by_library = || {
            let (first, _) = self.trace.at(self.offset(range.start).filter(|_| scalar.is_some())?)?;
            Some((self.asked_for(path, &first.actions)?, false, first.actions.as_slice()))
        };
        let Some((place, verbatim, actions)) = self.place(&range).or_else(by_library) else {
            let before = out.places.pieces().len();
            self.push_packed(range.clone(), path, scalar, out);
            if let Some(includer) = self.includer.filter(|_| out.places.pieces().len() == before) {
                out.places.push(range, includer, false);
            }
            return;
        };
        // A name that a definition makes says nothing there: what counts is where it is asked for.
        let asked = self.selected_by(path, actions, out).or_else(|| scalar.and_then(|_| self.asked_for(path, actions)));
        let (place, verbatim) = asked.map_or((place, verbatim), |asked| (asked, false));
        out.places.push(range.clone(), place, verbatim);
        // From a key to its value, the value is what somebody set.
        let is_wanted = |wanted: &Range<u32>| wanted.start <= range.start && wanted.end == range.end;
        let Some(printed) = scalar.filter(|_| self.wanted.iter().any(is_wanted)) else { return };
        let (start, end) = (range.start, range.end);
        if let Some(key) = self.key(&range, path, printed) {
            let is_replicas = path.last().is_some_and(|(_, step)| *step == At::Key("replicas".to_owned()));
            if is_replicas && printed.parse::<i64>().is_ok_and(|replicas| replicas < 2) {
                let several = self.key_path(&range, path, printed).and_then(|path| self.several(&path));
                out.defaults.extend(several.map(|(message, place)| Remark { start, end, place, message }));
            }
            if printed == "0" && self.is_placeholder(&range, path) {
                out.remarks.push(Remark { start, end, place: key.place, message: UNFILLED.to_owned() });
            }
            out.remarks.push(Remark { start, end, place: key.place, message: format!("set by `{}`", key.name) });
        }
        if let [outermost, _, ..] = actions
            && let Some(included) = self.action_place(outermost)
            && included.source != place.source
        {
            out.remarks.push(Remark { start, end, place: included, message: "included here".to_owned() });
        }
    }

    /// Where an object is included that is written in a packed library.
    pub(super) fn includer_of(&self, object: Node<'_>) -> Option<Span> {
        let Span { start, end, .. } = object.text_span();
        let action = self.trace.outermost_at(self.offset(start)?)?;
        self.action_place(action).filter(|_| self.place(&(start..end)).is_none())
    }

    /// The action beside the key of a name, or of a label in a selector, that an included definition prints.
    fn asked_for(&self, path: &[(usize, At)], actions: &[Action]) -> Option<Span> {
        let [.., (_, above), (key, own)] = path else { return None };
        let is = |step: &At, names: &[&str]| matches!(step, At::Key(key) if names.contains(&key.as_str()));
        if !is(own, &["name"]) && !is(above, SELECTORS) {
            return None;
        }
        let depth = self.depth(*key)?;
        // A name may be all the text of its definition.
        if actions.len() <= depth + usize::from(!matches!(above, At::Item(_))) {
            return None;
        }
        self.action_place(actions.get(depth)?)
    }

    /// The action in a selector that includes a definition with all labels of an object: these are right there, and wrong
    /// here. Says which definition is for selectors, if there is one.
    fn selected_by(&self, path: &[(usize, At)], actions: &[Action], out: &mut Rendering) -> Option<Span> {
        let [.., (selector, At::Key(name)), (label, At::Key(_))] = path else { return None };
        let depth = self.depth(*selector).filter(|_| SELECTORS.contains(&name.as_str()))?;
        if self.depth(*label)? <= depth {
            return None;
        }
        let action = actions.get(depth)?;
        let Templates { files, definitions, .. } = &self.placer.templates;
        let (text, pieces) = files.get(action.template)?;
        let (all, _) = definitions.get_key_value(first_string(text.get(pieces.get(action.piece)?.text.clone())?)?)?;
        let is_for_selectors = |name: &str| {
            let name = name.to_ascii_lowercase();
            name.contains("selector") || name.contains("matchlabels")
        };
        let place = self.action_place(action).filter(|_| !is_for_selectors(all))?;
        let family = all.rsplit_once('.').map_or("", |(family, _)| family);
        let fits =
            |name: &str| name.rsplit_once('.').is_some_and(|(its, name)| its == family && is_for_selectors(name));
        if let Some((name, (template, piece))) = definitions.iter().find(|(name, _)| fits(name))
            && let Some(defined) = action_place(self.placer.chart, &self.placer.templates, *template, *piece)
        {
            let message = format!("`{name}` is for selectors");
            let offer = Offer { adds: SELECTOR.to_owned(), template: place, place: defined, message };
            if !out.offers.contains(&offer) {
                out.offers.push(offer);
            }
        }
        Some(place)
    }

    /// In how many actions a byte is.
    fn depth(&self, at: usize) -> Option<usize> {
        self.trace.at(self.offset(to_u32(at))?).map(|(segment, _)| segment.actions.len())
    }

    /// A value from a template that nobody can edit here is decided where somebody sets its key. Else the key is named where
    /// its chart is asked for, unless it renames all objects: Helm would delete the old ones, claims too.
    fn push_packed(&self, range: Range<u32>, path: &[(usize, At)], scalar: Option<&str>, out: &mut Rendering) {
        let is_wanted = |wanted: &Range<u32>| wanted.start <= range.start && wanted.end == range.end;
        let Some(printed) = scalar.filter(|_| self.wanted.iter().any(is_wanted)) else { return };
        let Some(path) = self.key_path(&range, path, printed) else { return };
        let files: Vec<keys::File<'_>> = self.placer.chart.values.iter().map(keys::File::from).collect();
        let (name, place) = keys::find_whole(&self.below, &path, &files);
        if let Some(place) = place {
            // Its key has no place, so what is about both stays where the chart is asked for.
            out.remarks.push(Remark { start: range.start, end: range.end, place, message: format!("set by `{name}`") });
            out.places.push(range, place, false);
        } else if let Some(place) = self.placer.chart.asks_for(&self.below).filter(|_| !name.ends_with("ameOverride")) {
            let (start, end) = (range.start, range.end);
            out.remarks.push(Remark {
                start,
                end,
                place,
                message: format!("`{name}` in the values changes the `{printed}`"),
            });
        }
    }

    /// The place in what the marked template printed.
    pub(super) fn offset(&self, at: u32) -> Option<usize> {
        self.aligned.offset((at as usize).checked_sub(self.start)?)
    }

    /// Where a range was decided, whether it reads the same there, and the actions around its start.
    pub(super) fn place(&self, range: &Range<u32>) -> Option<(Span, bool, &[Action])> {
        let start = self.offset(range.start)?;
        let (first, extent) = self.trace.at(start)?;
        let end = self.offset(range.end.max(range.start + 1) - 1)?;
        let (last, _) = self.trace.at(end)?;
        let from = self.written(first, start)?;
        if let Some((template, offset)) = first.written
            && extent.contains(&end)
        {
            let source = self.placer.chart.templates.get(template)?.source?;
            let at = offset + start - first.start;
            let place = Span::new(source, to_u32(at), to_u32(at + end + 1 - start));
            return Some((place, true, &first.actions));
        }
        // Its end may come from a packed library.
        let to = self.written(last, end).unwrap_or(from);
        let together = from.source == to.source && from.start <= to.end;
        let place = if together { Span::new(from.source, from.start, to.end.max(from.end)) } else { from };
        Some((place, false, &first.actions))
    }

    /// The place of one byte: that of the text, or of the action that printed it.
    fn written(&self, segment: &super::trace::Segment, at: usize) -> Option<Span> {
        if let Some((template, offset)) = segment.written {
            let source = self.placer.chart.templates.get(template)?.source?;
            let at = to_u32(offset + at - segment.start);
            return Some(Span::new(source, at, at + 1));
        }
        self.action_place(self.placer.templates.decisive(&segment.actions)?)
    }

    fn action_place(&self, action: &Action) -> Option<Span> {
        action_place(self.placer.chart, &self.placer.templates, action.template, action.piece)
    }

    /// The key of the values that a scalar came from, if an action printed it.
    fn key(&self, range: &Range<u32>, path: &[(usize, At)], printed: &str) -> Option<keys::Key> {
        let path = self.key_path(range, path, printed)?;
        let files: Vec<keys::File<'_>> = self.placer.chart.values.iter().map(keys::File::from).collect();
        keys::find(&self.below, &path, &files)
    }

    /// Whether a 0 was made of a value that another program fills in: `int` does so with any text.
    fn is_placeholder(&self, range: &Range<u32>, path: &[(usize, At)]) -> bool {
        let value = || keys::look(self.values?, &self.key_path(range, path, "0")?);
        value().and_then(serde_json::Value::as_str).is_some_and(has_placeholder)
    }

    /// Values that set several where others win that set one.
    fn several(&self, path: &[At]) -> Option<(String, Span)> {
        let files: Vec<keys::File<'_>> = self.placer.chart.values.iter().map(keys::File::from).collect();
        let number = |text: &str| text.rsplit_once(':').and_then(|(_, number)| number.trim().parse::<i64>().ok());
        let mut set = keys::all(&self.below, path, &files);
        set.find(|(text, _)| number(text).is_some_and(|number| number >= 2))
            .map(|(text, place)| (format!("`{text}` in the chart's values"), place))
    }

    /// That key as a path in the values of its chart.
    fn key_path(&self, range: &Range<u32>, path: &[(usize, At)], printed: &str) -> Option<Vec<At>> {
        let Printed { origin, inside, .. } = self.printed(range, path)?;
        keys::path(&origin, &inside, printed, self.values?)
    }

    /// The action that printed a value to which a path leads.
    pub(super) fn printed(&self, range: &Range<u32>, path: &[(usize, At)]) -> Option<Printed> {
        // Text around an action is not from the values: of `web-{{ .Values.name }}`, the last byte tells.
        let ends = [range.start, range.end.saturating_sub(1)];
        let ends: Vec<usize> = ends.into_iter().filter_map(|at| self.offset(at)).collect();
        let by_action = |at: usize| {
            let (segment, _) = self.trace.at(at)?;
            (segment.written.is_none() && !segment.actions.is_empty()).then_some((at, segment))
        };
        // In quotes it is neither the first nor the last one.
        let inside = || self.trace.made(*ends.first()?..*ends.last()?).find_map(by_action);
        let (at, segment) = ends.iter().copied().find_map(by_action).or_else(inside)?;
        let extent = self.trace.extent(at, segment.actions.len() - 1)?;
        let inside = path.iter().filter_map(|(start, step)| {
            let offset = self.offset(to_u32(*start))?;
            // An item begins behind its dash or bracket, unless the action printed nothing but the item.
            let is_inside = extent.contains(&offset) && (offset > extent.start || matches!(step, At::Key(_)));
            is_inside.then(|| step.clone())
        });
        let inside: Vec<At> = inside.collect();
        let mut origins = self.placer.origins.borrow_mut();
        let address = Rc::as_ptr(&segment.actions).addr();
        let origin = origins.entry(address).or_insert_with(|| Rc::new(self.placer.templates.origin(&segment.actions)));
        Some(Printed { extent, origin: Rc::clone(origin), inside })
    }
}

/// Something that an action printed.
pub(super) struct Printed {
    /// From where to where the action reaches in what the marked template printed.
    pub(super) extent: Range<usize>,
    /// What it read.
    pub(super) origin: Rc<Origin>,
    /// The steps that lead on in what it printed.
    pub(super) inside: Vec<At>,
}
