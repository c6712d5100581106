//! JSON patches: lists of operations on fields that are named by their path.
//!
//! Source: <https://www.rfc-editor.org/rfc/rfc6902>, and what the library of the real tool makes of it: `replace` of a key
//! that is not there adds it, `copy` of one gives `null`, and a path without its first `/` loses its first part.

use super::format::{help, refused};
use crate::compose::value::{Entry, Node, Text, Value};
use crate::model::Problem;
use crate::source::Span;

/// Applies operations in order. The first one that cannot be done is a problem, and ends it; one on a field of which not all
/// is known is left out.
pub(super) fn apply<'s>(
    root: &mut Node<'s>,
    operations: &Node<'s>,
    is_open: &dyn Fn(&str) -> bool,
) -> Result<(), Problem> {
    let is_known = |operation: &Node<'s>| {
        let mut paths = ["path", "from"].iter().filter_map(|name| pointer(operation, name).ok());
        !paths.any(|(path, _)| path.first().is_some_and(|field| is_open(field)))
    };
    operations.items().iter().try_for_each(|operation| match apply_one(root, operation) {
        Err(problem) if is_known(operation) => Err(problem),
        _ => Ok(()),
    })
}

fn apply_one<'s>(root: &mut Node<'s>, operation: &Node<'s>) -> Result<(), Problem> {
    let (path, place) = pointer(operation, "path")?;
    let value = || operation.get("value").cloned().unwrap_or(Node { value: Value::Null, place: operation.place });
    let name = operation.get("op").and_then(Node::as_str).unwrap_or("");
    match name {
        "add" => insert(root, &path, value(), place),
        "replace" => replace(root, &path, value(), place),
        "remove" => remove(root, &path, place).map(drop),
        "test" => {
            let found = find(root, &path);
            let expected = value();
            if found.map_or(expected.is_null(), |found| found.is_same(&expected)) {
                return Ok(());
            }
            let problem = refused(place, format!("this test fails: {} has another value", shown(&path)));
            Err(Problem { related: found.map(|found| (found.place, "it is this".to_owned())), ..problem })
        }
        "move" | "copy" => {
            let (from, from_place) = pointer(operation, "from")?;
            let value = if name == "move" {
                remove(root, &from, from_place)?
            } else {
                let is_key = from
                    .split_last()
                    .and_then(|(_, above)| find(root, above))
                    .is_some_and(|it| matches!(it.value, Value::Map(_)));
                let nothing =
                    is_key.then_some(Node { value: Value::Null, place: Span { end: from_place.start, ..from_place } });
                find(root, &from).cloned().or(nothing).ok_or_else(|| missing(root, &from, from_place))?
            };
            insert(root, &path, value, place)
        }
        other => {
            let place = operation.get("op").map_or(operation.place, |op| op.place);
            let problem = refused(place, format!("a JSON patch has no operation `{other}`"));
            Err(help(problem, "write `add`, `replace`, `remove`, `move`, `copy` or `test`"))
        }
    }
}

/// The parts of a path, and its place.
pub(super) fn pointer(operation: &Node<'_>, name: &str) -> Result<(Vec<String>, Span), Problem> {
    let Some(path) = operation.get(name).filter(|path| path.as_str().is_some()) else {
        let problem = refused(operation.place, format!("this operation has no `{name}`"));
        return Err(help(problem, format!("write `{name}: /spec/replicas`, say")));
    };
    let parts = path.as_str().unwrap_or("").split('/').skip(1);
    Ok((parts.map(|part| part.replace("~1", "/").replace("~0", "~")).collect(), path.place))
}

/// Where an item of a list is, by its number; negative ones count from the end.
fn index(part: &str, length: usize) -> Option<usize> {
    let number: i64 = part.parse().ok()?;
    let length = i64::try_from(length).ok()?;
    usize::try_from(if number < 0 { number + length } else { number }).ok()
}

fn child<'n, 's>(node: &'n Node<'s>, part: &str) -> Option<&'n Node<'s>> {
    match &node.value {
        Value::List(items) => items.get(index(part, items.len())?),
        _ => node.get(part),
    }
}

pub(super) fn find<'n, 's>(root: &'n Node<'s>, path: &[String]) -> Option<&'n Node<'s>> {
    path.iter().try_fold(root, |node, part| child(node, part))
}

/// The collection that the last part of a path is in, to change it, and that part.
fn parent<'n, 's, 'p>(
    root: &'n mut Node<'s>,
    path: &'p [String],
    place: Span,
) -> Result<(&'n mut Node<'s>, &'p str), Problem> {
    let Some((last, parents)) = path.split_last() else {
        return Err(help(refused(place, "this path names nothing"), "begin it with `/`"));
    };
    if !find(root, parents).is_some_and(|node| matches!(node.value, Value::Map(_) | Value::List(_))) {
        return Err(missing(root, path, place));
    }
    let mut node = root;
    for part in parents {
        let next = match &node.value {
            Value::List(items) => {
                let index = index(part, items.len());
                node.items_mut().zip(index).and_then(|(items, index)| items.get_mut(index))
            }
            _ => node.get_mut(part),
        };
        // It was found a moment ago.
        node = next.ok_or_else(|| refused(place, "this path leads nowhere"))?;
    }
    Ok((node, last))
}

fn insert<'s>(root: &mut Node<'s>, path: &[String], value: Node<'s>, place: Span) -> Result<(), Problem> {
    if path.is_empty() {
        *root = value;
        return Ok(());
    }
    let (node, last) = parent(root, path, place)?;
    let Some(items) = node.items_mut() else {
        node.set(Text::from(last.to_owned()), place, value);
        return Ok(());
    };
    let at = if last == "-" { Some(items.len()) } else { index(last, items.len() + 1) };
    match at.filter(|at| *at <= items.len()) {
        Some(at) => items.insert(at, value),
        None => return Err(no_item(last, items.len(), place)),
    }
    Ok(())
}

fn replace<'s>(root: &mut Node<'s>, path: &[String], value: Node<'s>, place: Span) -> Result<(), Problem> {
    if path.is_empty() {
        *root = value;
        return Ok(());
    }
    let (node, last) = parent(root, path, place)?;
    let Some(items) = node.items_mut() else {
        node.set(Text::from(last.to_owned()), place, value);
        return Ok(());
    };
    let length = items.len();
    let item = index(last, length).and_then(|at| items.get_mut(at)).ok_or_else(|| no_item(last, length, place))?;
    *item = value;
    Ok(())
}

fn remove<'s>(root: &mut Node<'s>, path: &[String], place: Span) -> Result<Node<'s>, Problem> {
    if path == [""] {
        let problem = refused(place, "an operation cannot remove the whole object");
        return Err(help(
            problem,
            "in place of this patch, write one with its `apiVersion`, `kind` and name, and `$patch: delete`",
        ));
    }
    if find(root, path).is_none() {
        // Kustomize up to 5.8.1 gives these a namespace, which projects take away again.
        let is_policy =
            root.get("kind").and_then(Node::as_str).is_some_and(|kind| kind.starts_with("ValidatingAdmissionPolicy"));
        let was_there = is_policy && path == ["metadata", "namespace"];
        return if was_there { Ok(Node::empty_map(place)) } else { Err(missing(root, path, place)) };
    }
    let (node, last) = parent(root, path, place)?;
    let removed = match node.items_mut() {
        Some(items) => index(last, items.len()).filter(|at| *at < items.len()).map(|at| items.remove(at)),
        None => node.remove(last).map(|Entry { value, .. }| value),
    };
    removed.ok_or_else(|| refused(place, "there is nothing to remove"))
}

fn no_item(part: &str, length: usize, place: Span) -> Problem {
    let items = if length == 1 { "1 item".to_owned() } else { format!("{length} items") };
    let problem = refused(place, format!("there is no item {part} in a list of {items}"));
    help(problem, "count from 0, or write `-` to add one at the end")
}

/// Says how far a path leads.
fn missing(root: &Node<'_>, path: &[String], place: Span) -> Problem {
    let (mut node, mut known) = (root, 0);
    while let Some(next) = path.get(known).and_then(|part| child(node, part)) {
        (node, known) = (next, known + 1);
    }
    let behind = path.get(..=known).unwrap_or(path);
    let problem = refused(place, format!("there is no {}", shown(behind)));
    let last = path.len() == behind.len();
    let has_slash = matches!(path, [.., marks, _, _] if marks == "annotations" || marks == "labels");
    let step = if has_slash {
        "write `~1` for the `/` within a key"
    } else if last {
        "correct its path, or remove this operation, and the patch if it has no other"
    } else {
        "correct the path, or add that first, but only to objects without it: `op: add` replaces what is there"
    };
    let related = (node.place, "it would be in here".to_owned());
    Problem { related: (known > 0).then_some(related), ..help(problem, step) }
}

fn shown(path: &[String]) -> String {
    format!("`/{}`", path.iter().map(|part| part.replace('/', "~1")).collect::<Vec<_>>().join("/"))
}
