//! Lists whose items are told apart by the values of one key or two: containers by their names, ports by number and
//! protocol.
//!
//! A merge goes over all values that either side has, first those of the patch. What follows from that is odd where an
//! item lacks a key that others have, and is done here as it is there: items get lost.

use super::format::help;
use super::lists::{Items, Type};
use super::merge::{Directive, Merge, deletes, is_empty_map};
use crate::compose::value::{Node, Text, Value};
use crate::model::{Problem, ProblemKind};

/// An item of the result: one of the base, which may have been changed, or a new one.
#[derive(Clone)]
enum Slot<'s> {
    Old(usize),
    New(Node<'s>),
}

/// What became of an item of a patch.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
enum Fate {
    /// Nobody looked for it.
    Unseen,
    New,
    Merged,
}

/// Whether a merge would change a list of which the patch says nothing: an item stands there twice, or lacks a key.
pub(super) fn is_odd(list: &[Node<'_>], keys: &[&str]) -> bool {
    if keys.len() > 1 {
        let has = |key: &str| list.iter().filter(|item| item.get(key).is_some()).count();
        if keys.iter().any(|key| !matches!(has(key), 0) && has(key) != list.len()) {
            return true;
        }
    }
    let mut seen = foldhash::HashSet::default();
    list.iter().any(|item| {
        let values: Vec<&str> = keys.iter().map(|key| value(item, key)).collect();
        values.iter().all(|value| value.is_empty()) || !seen.insert(values)
    })
}

/// Merges the items of a patch into those of a list.
pub(super) fn merge<'s>(
    merge: &mut Merge<'_>,
    mut old: Vec<Node<'s>>,
    patch: &[Node<'s>],
    keys: &[&str],
    of: Type<'_>,
) -> Vec<Node<'s>> {
    let is_list_of_maps = |items: &[Node<'_>]| items.iter().all(|item| matches!(item.value, Value::Map(_)));
    if !is_list_of_maps(&old) || !is_list_of_maps(patch) {
        return if patch.is_empty() { old } else { patch.to_vec() };
    }
    let mut wanted: Vec<Vec<Text<'s>>> = Vec::new();
    let mut seen = foldhash::HashSet::default();
    for item in patch.iter().chain(&old) {
        if seen.insert(keys.iter().map(|key| value(item, key)).collect::<Vec<_>>()) {
            wanted.push(keys.iter().map(|key| text(item, key)).collect());
        }
    }
    drop(seen);
    if keys.len() > 1 {
        complete(&mut wanted);
    }
    let used = |at: &usize| wanted.iter().any(|values| values.get(*at).is_some_and(|value| !value.is_empty()));
    let mut which: Vec<usize> = (0..keys.len()).filter(used).collect();
    if which.is_empty() {
        which = (0..keys.len()).collect();
    }
    let names: Vec<&str> = which.iter().filter_map(|at| keys.get(*at).copied()).collect();

    let mut rest: Vec<Slot<'s>> = (0..old.len()).map(Slot::Old).collect();
    let mut made: Vec<Slot<'s>> = Vec::new();
    let mut fates = vec![Fate::Unseen; patch.len()];
    let mut deleted = vec![false; old.len()];
    for values in &wanted {
        let values: Vec<Text<'s>> = which.iter().filter_map(|at| values.get(*at).cloned()).collect();
        *merge.work = merge.work.saturating_sub((old.len() + patch.len()) as u64);
        let here = rest.iter().find_map(|slot| match slot {
            Slot::Old(index) if old.get(*index).is_some_and(|item| is(item, &names, &values)) => Some(*index),
            _ => None,
        });
        let change = patch.iter().position(|item| is(item, &names, &values));
        if let Some((fate, change)) = change.and_then(|index| fates.get_mut(index).zip(patch.get(index))) {
            // What is to be deleted and is not there is no loss.
            let is_done = here.is_some() || merge.directive(change) == Directive::Delete;
            *fate = if is_done { Fate::Merged } else { Fate::New };
        }
        let change = change.and_then(|index| patch.get(index));
        let slot = match (here, change) {
            (Some(index), Some(change)) => match merge.directive(change) {
                Directive::Delete => None,
                Directive::Replace => {
                    let message = "`$patch: replace` has no effect on one item of a list: it stays as it was";
                    let problem =
                        Problem { kind: ProblemKind::WithoutEffect, ..super::format::refused(change.place, message) };
                    let step = "write the fields that change, and `null` for those that are to go";
                    merge.problems.push(help(problem, step));
                    merge.fresh(change, Items::Replaced, of).map(Slot::New)
                }
                Directive::Merge => {
                    let stays = old.get_mut(index).is_some_and(|item| {
                        let keys: Vec<_> = names.iter().filter_map(|name| item.entry(name).cloned()).collect();
                        let stays = merge.apply(item, change, Items::Replaced, of) && !is_empty_map(item);
                        // The patch names the item to find it, and decides nothing by that.
                        for entry in keys {
                            if item.get(&entry.key).is_some_and(|named| named.value == entry.value.value) {
                                item.set(entry.key, entry.key_place, entry.value);
                            }
                        }
                        stays
                    });
                    stays.then_some(Slot::Old(index))
                }
            },
            (Some(index), None) => {
                old.get_mut(index).into_iter().for_each(|item| merge.settle(item, None, of));
                Some(Slot::Old(index))
            }
            (None, Some(change)) => merge.fresh(change, Items::Replaced, of).map(Slot::New),
            (None, None) => None,
        };
        if slot.is_none() {
            here.and_then(|index| deleted.get_mut(index)).into_iter().for_each(|deleted| *deleted = true);
            put(&mut rest, &old, &names, &values, None);
        } else {
            put(&mut made, &old, &names, &values, slot);
        }
    }
    for slot in &rest {
        let Some(item) = resolve(slot, &old) else { continue };
        let mut values = Vec::new();
        for name in &names {
            match item.get(name) {
                Some(_) => values.push(text(item, name)),
                None => made.push(slot.clone()),
            }
        }
        if names.len() > 1 {
            put(&mut made, &old, &names, &values, None);
        }
        put(&mut made, &old, &names, &values, Some(slot.clone()));
    }
    // A new item gets lost, too, where an old one with a key less takes its place.
    let is_there = |item: &Node<'_>| made.iter().any(|slot| matches!(slot, Slot::New(new) if new.place == item.place));
    let is_lost = |(item, fate): &(&Node<'s>, &Fate)| match fate {
        Fate::Unseen => true,
        Fate::New => !is_there(item),
        Fate::Merged => false,
    };
    let stays = |index: usize| made.iter().any(|slot| matches!(slot, Slot::Old(other) if *other == index));
    let is_news = |item: &&Node<'s>| !old.iter().enumerate().any(|(index, own)| says_all_of(own, item) && stays(index));
    let lost: Vec<&Node<'s>> = patch.iter().zip(&fates).filter(is_lost).map(|(item, _)| item).filter(is_news).collect();
    if !lost.is_empty() {
        let gone = old.iter().enumerate().filter(|(index, _)| !stays(*index)).map(|(_, item)| item);
        if !delete_all(&lost, &gone.collect::<Vec<_>>()) {
            merge.problems.extend(
                lost.iter().map(|item| repeated(item, patch, &names).unwrap_or_else(|| lost_item(item, &old, &names))),
            );
        }
    } else if !patch.is_empty() {
        for (index, item) in old.iter().enumerate() {
            if deleted.get(index) == Some(&false) && !stays(index) && is_news(&item) {
                merge.problems.extend(dropped(item, &old, patch, &names));
            }
        }
    }
    made.iter().filter_map(|slot| resolve(slot, &old)).cloned().collect()
}

/// Whether an item has all that another one has, be it by the default of a port's protocol.
fn says_all_of(own: &Node<'_>, other: &Node<'_>) -> bool {
    other.entries().iter().all(|entry| match own.get(&entry.key) {
        Some(found) => found.is_same(&entry.value),
        None => &*entry.key == "protocol" && entry.value.as_str() == Some("TCP"),
    })
}

/// Whether items that are to be deleted mean all that is gone, by whatever they name: then nothing is lost that somebody
/// wants to keep.
fn delete_all(items: &[&Node<'_>], gone: &[&Node<'_>]) -> bool {
    let means = |item: &Node<'_>, old: &Node<'_>| {
        let mut named = item.entries().iter().filter(|entry| !entry.key.starts_with('$')).peekable();
        named.peek().is_some()
            && named.all(|entry| value(old, &entry.key) == entry.value.scalar().map_or("", |text| text))
    };
    items.iter().all(|item| deletes(item)) && gone.iter().all(|old| items.iter().any(|item| means(item, old)))
}

/// Fills in what one item says and another one, which is alike otherwise, does not.
fn complete(wanted: &mut [Vec<Text<'_>>]) {
    for first in 0..wanted.len() {
        let Some(own) = wanted.get(first).cloned() else { continue };
        for second in 0..wanted.len() {
            let Some(other) = wanted.get(second) else { continue };
            let pairs = || own.iter().zip(other);
            let fits = pairs().any(|(a, b)| a == b) && pairs().all(|(a, b)| a == b || a.is_empty() || b.is_empty());
            if fits {
                let both: Vec<_> = pairs().map(|(a, b)| if a.is_empty() { b.clone() } else { a.clone() }).collect();
                for at in [first, second] {
                    wanted.get_mut(at).into_iter().for_each(|values| values.clone_from(&both));
                }
            }
        }
    }
}

/// Puts an item in the place of those that have these values, or at the end; without an item, takes them out.
fn put<'s>(list: &mut Vec<Slot<'s>>, old: &[Node<'s>], names: &[&str], values: &[Text<'_>], item: Option<Slot<'s>>) {
    let mut found = false;
    let mut kept = Vec::with_capacity(list.len() + 1);
    for slot in list.drain(..) {
        let Some(node) = resolve(&slot, old).filter(|node| !is_empty_map(node)) else { continue };
        if !has(node, names, values) {
            kept.extend((!values.is_empty()).then_some(slot));
            continue;
        }
        found = true;
        kept.extend(item.clone());
    }
    if !found {
        kept.extend(item);
    }
    *list = kept;
}

fn resolve<'n, 's>(slot: &'n Slot<'s>, old: &'n [Node<'s>]) -> Option<&'n Node<'s>> {
    match slot {
        Slot::Old(index) => old.get(*index),
        Slot::New(node) => Some(node),
    }
}

/// Whether an item has exactly those of the values that are not empty.
fn is(item: &Node<'_>, names: &[&str], values: &[Text<'_>]) -> bool {
    let all_empty = values.iter().all(|value| value.is_empty());
    names
        .iter()
        .zip(values)
        .filter(|(_, value)| all_empty || !value.is_empty())
        .all(|(name, wanted)| item.get(name).is_some_and(|found| found.scalar().map_or("", |text| text) == &**wanted))
}

/// Whether an item has the values; an empty one stands for any, and so does a missing one behind others.
fn has(item: &Node<'_>, names: &[&str], values: &[Text<'_>]) -> bool {
    let fits = |(name, wanted): (&&str, &Text<'_>)| {
        item.get(name).is_some_and(|_| wanted.is_empty() || value(item, name) == &**wanted)
    };
    !values.is_empty() && names.iter().zip(values).all(fits)
}

fn value<'n>(item: &'n Node<'_>, key: &str) -> &'n str {
    item.get(key).and_then(Node::scalar).map_or("", |text| text)
}

fn text<'s>(item: &Node<'s>, key: &str) -> Text<'s> {
    item.get(key).and_then(Node::scalar).cloned().unwrap_or(Text::Written(""))
}

/// An item of a patch behind one with the same keys: only the first counts.
fn repeated(item: &Node<'_>, patch: &[Node<'_>], names: &[&str]) -> Option<Problem> {
    let name = names.first().filter(|name| item.get(name).is_some())?;
    let mut before = patch.iter().take_while(|other| other.place != item.place);
    let first = before.find(|other| names.iter().all(|name| value(other, name) == value(item, name)))?;
    let message =
        format!("`kustomize build` drops this item: another one of the patch has `{name}: {}`", value(item, name));
    let related = Some((first.place, "only this one counts".to_owned()));
    let kind =
        if says_all_of(first, item) && !deletes(first) { ProblemKind::LeftOver } else { ProblemKind::WithoutEffect };
    let problem = Problem { kind, related, ..super::format::refused(item.place, message) };
    Some(if deletes(first) {
        help(problem, "remove the item with `$patch: delete`, and write `null` here for the fields that are to go")
    } else {
        help(problem, "make one item of the two")
    })
}

/// An item of a patch that no one looked for, because an item of the base writes one more key.
fn lost_item(item: &Node<'_>, old: &[Node<'_>], names: &[&str]) -> Problem {
    if let [name] = names {
        let message = format!("without `{name}` here, `kustomize build` drops all that the base has in this list");
        let problem = Problem { kind: ProblemKind::WithoutEffect, ..super::format::refused(item.place, message) };
        return help(problem, format!("write the `{name}` of the item that is to change"));
    }
    let title = names.first().map_or(String::new(), |name| format!("`{name}: {}`", value(item, name)));
    let twin = old.iter().find(|old| names.first().is_some_and(|name| value(old, name) == value(item, name)));
    let differs =
        names.iter().find(|name| twin.is_some_and(|twin| twin.get(name).is_some() != item.get(name).is_some()));
    let message =
        format!("this change of {title} is lost: `kustomize build` takes it for no known item, nor for a new one");
    let problem = Problem {
        kind: ProblemKind::WithoutEffect,
        span: item.place,
        message,
        help: None,
        related: twin.zip(differs).map(|(twin, name)| match twin.get(name) {
            Some(found) => (found.place, format!("`{name}` is written here, and not in the patch")),
            None => (twin.place, format!("`{name}` is not written here, and is in the patch")),
        }),
        repair: None,
    };
    match twin.zip(differs) {
        Some((twin, name)) if twin.get(name).is_some() => {
            help(problem, format!("write `{name}: {}` here, too", value(twin, name)))
        }
        Some((_, name)) => help(problem, format!("remove `{name}` here, or write it there, too")),
        None => problem,
    }
}

/// An item of the base that gets lost without anyone asking for it.
fn dropped(item: &Node<'_>, old: &[Node<'_>], patch: &[Node<'_>], names: &[&str]) -> Option<Problem> {
    let title =
        names.iter().filter(|name| item.get(name).is_some()).map(|name| format!("{name}: {}", value(item, name)));
    let title = title.collect::<Vec<_>>().join(", ");
    let problem = Problem {
        kind: ProblemKind::WithoutEffect,
        span: patch.first()?.place,
        message: format!("with this patch `kustomize build` drops the item `{title}`, which nobody asked for"),
        help: None,
        related: Some((item.place, "this one is gone".to_owned())),
        repair: None,
    };
    let is_twin = |other: &&Node<'_>| names.iter().all(|name| value(other, name) == value(item, name));
    if old.iter().filter(is_twin).count() > 1 {
        return Some(help(problem, "remove one of the two from the base, which has it twice"));
    }
    Some(help(problem, format!("write {} for all items of the list, in the base and here", either(names))))
}

fn either(names: &[&str]) -> String {
    names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(" and ")
}
