//! Keys that are written twice.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::line_of;
use crate::lint::File;
use crate::model::{Problem, ProblemKind, group_of};
use crate::source::{SourceId, Span, to_u32};
use crate::words::count;
use crate::yaml::{self, Duplicate, Entry, Node, Tree, Value};

/// What a document is read as, which decides which of two values counts.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(in crate::lint) enum ReadAs {
    /// To be applied: kubectl takes the last, kustomize refuses both.
    Manifest,
    /// A kustomization: kustomize takes the last.
    Kustomization,
    /// A patch of one: kustomize takes the first. What the patched object lacks it copies as a whole, and then refuses both.
    Patch,
}

/// What is written twice in a file that is a patch; `None` where its text was not kept.
pub(in crate::lint) fn in_patch(file: &File) -> Option<Vec<Problem>> {
    let text = file.whole_text()?;
    let parsed = yaml::documents(text).into_iter().map(|range| yaml::parse(file.id, text, range));
    let of_tree = |tree: &Tree<'_>| match tree.root().get("kind") {
        Some(_) => problems(tree, ReadAs::Patch),
        None => Vec::new(),
    };
    Some(parsed.flat_map(|parsed| parsed.trees.iter().flat_map(of_tree).collect::<Vec<_>>()).collect())
}

/// What is written twice in a document. Where that is a whole object, it is one mistake: `---` is missing between the two.
pub(in crate::lint) fn problems(tree: &Tree<'_>, read_as: ReadAs) -> Vec<Problem> {
    let (text, duplicates) = (tree.text(), tree.duplicates());
    let mut effort = EFFORT;
    let begins = second_object(text, duplicates).map(|duplicate| duplicate.key.as_str());
    let mut slips = BTreeSet::new();
    let are_copies = LazyCell::new(|| has_only_copies(tree));
    let of_lists = LazyCell::new(|| values_of_lists(tree));
    let mut item: Option<Range<Span>> = None;
    let mut problem = |duplicate: &Duplicate| {
        if let Some(slip) = indented_too_far(text, duplicate) {
            return slips.insert(slip.span).then_some(slip);
        }
        if let Some(key) = begins.filter(|_| is_at_margin(text, duplicate)) {
            return (duplicate.key == key)
                .then(|| if *are_copies { copy(duplicate) } else { missing_separator(text, duplicate, read_as) });
        }
        let values = tree.values_of(duplicate);
        if read_as == ReadAs::Patch {
            return Some(patched_twice(duplicate, values, &mut effort));
        }
        // Of these an object needs one, and a wrong one is told of by itself.
        let is_of_object = ["apiVersion", "kind"].contains(&&*duplicate.key) && is_at_margin(text, duplicate);
        let counts = is_of_object.then_some("and kubectl takes the last");
        let problem = match counts.or_else(|| idle(values, &mut effort)) {
            Some(why) => repeated_key(duplicate, why),
            None if tree.repeats_own_annotations(duplicate) && read_as == ReadAs::Manifest => {
                Problem { help: Some(BOTH_ANNOTATIONS.to_owned()), ..duplicate_key(duplicate) }
            }
            None => lost_value(duplicate, values, of_lists.get(&duplicate.first).map_or(&[], Vec::as_slice)),
        };
        let in_kustomization = read_as == ReadAs::Kustomization;
        let help = if in_kustomization { Some(keep_all(duplicate, values, problem.kind)) } else { problem.help };
        if begins_an_item(text, duplicate) && problem.kind == ProblemKind::DuplicateKey {
            item = Some(duplicate.first..duplicate.second);
        }
        let lacks_dash = item.as_ref().is_some_and(|item| item.contains(&duplicate.first));
        let help = help.map(|help| {
            if lacks_dash {
                format!("if these are two items, write `- ` where the second begins; else {help}")
            } else {
                help
            }
        });
        Some(Problem { help, ..problem })
    };
    duplicates.iter().filter(|duplicate| !is_blackened(&duplicate.key)).filter_map(&mut problem).collect()
}

/// Whether a key is one with which items of lists begin, and has a dash where it first stands.
fn begins_an_item(text: &str, duplicate: &Duplicate) -> bool {
    ["containerPort", "host", "key", "mountPath", "name", "path", "port"].contains(&duplicate.key.as_str())
        && text.get(..duplicate.first.start as usize).is_some_and(|before| before.ends_with("- "))
}

/// Whether the further objects of a document are the first one again, so that nothing is lost.
fn has_only_copies(tree: &Tree<'_>) -> bool {
    let mut effort = EFFORT;
    let mut values = tree.duplicates().iter().map(|duplicate| tree.values_of(duplicate));
    values.all(|[first, last]| first.value() == Value::Null || has(last, first, true, &mut effort))
}

fn copy(begins: &Duplicate) -> Problem {
    Problem {
        help: Some("remove the first of each field that is written twice: kustomize refuses both".to_owned()),
        ..repeated_key(begins, "as more of this object is")
    }
}

/// Adds what is written twice in a document to its other problems. A key that is indented too far is no field where it is,
/// which need not be said as well.
pub(super) fn add(tree: &Tree<'_>, read_as: ReadAs, all: &mut Vec<Problem>) {
    let found = problems(tree, read_as);
    let slips: BTreeSet<Span> = found.iter().filter(|problem| is_slip(problem)).map(|slip| slip.span).collect();
    if !slips.is_empty() {
        all.retain(|other| !slips.contains(&other.span));
    }
    all.extend(found);
}

/// Fields that stand beside one another, and have the same keys in them.
const ALIKE: &[&[&str]] = &[
    &["livenessProbe", "readinessProbe", "startupProbe"],
    &["limits", "requests"],
    &["postStart", "preStop"],
    &["annotations", "labels"],
    &["podAffinity", "podAntiAffinity", "nodeAffinity"],
];

const TOO_FAR: &str = "is indented too far";

/// Whether a problem is the one cause for which keys are repeated: a key that is indented too far, or a missing `---`.
pub(in crate::lint) fn is_slip(problem: &Problem) -> bool {
    problem.kind == ProblemKind::DuplicateKey && (problem.message.contains(TOO_FAR) || problem.message == NOT_PARTED)
}

/// The one mistake for which keys are written twice, where the key that the second ones belong to stands in line with them.
fn indented_too_far(text: &str, duplicate: &Duplicate) -> Option<Problem> {
    /// None of these fields is longer.
    const LINES: usize = 64;
    /// Nor is what stands in front of a key.
    const COLUMNS: usize = 200;
    let before = text.get(..duplicate.second.start as usize)?;
    let column = before.bytes().rev().take(COLUMNS).take_while(|byte| *byte == b' ').count();
    let above = before.get(..before.len() - column)?.strip_suffix('\n')?;
    let mut end = above.len();
    let lines = above.rsplit('\n').take(LINES).filter_map(|line| {
        let start = end - line.len();
        end = start.saturating_sub(1);
        let written = line.split(" #").next().unwrap_or(line).trim();
        let depth = yaml::indentation(line);
        (!written.is_empty() && !written.starts_with('#')).then_some((start + depth, depth, written))
    });
    let (mut empty, mut below) = (None, column);
    for (start, depth, written) in lines {
        let key = written.strip_suffix(':');
        if depth < column {
            let ((start, inner), outer): ((usize, &str), &str) = empty.zip(key)?;
            let are_alike = inner != outer && ALIKE.iter().any(|all| all.contains(&inner) && all.contains(&outer));
            return are_alike.then(|| Problem {
                kind: ProblemKind::DuplicateKey,
                span: Span::new(duplicate.second.source, to_u32(start), to_u32(start + inner.len())),
                message: format!("`{inner}` {TOO_FAR}: it is empty, and its fields are written twice in `{outer}`"),
                help: Some(format!(
                    "move this line {} to the left, in line with `{outer}`",
                    count(column - depth, "column")
                )),
                related: Some((duplicate.second, format!("this is in `{outer}`"))),
                repair: None,
            });
        }
        if depth == column && below == column && start > duplicate.first.start as usize {
            empty = empty.or(key.map(|key| (start, key)));
        }
        below = depth;
    }
    None
}

/// Whether somebody has put one word in place of several: no label begins with a domain in capitals, as `REDACTED/team`.
fn is_blackened(key: &str) -> bool {
    let domain = key.split_once('/').map_or("", |(domain, _)| domain);
    !domain.is_empty() && domain.chars().all(|c| c.is_ascii_uppercase() || "-_.".contains(c))
}

/// Makes a repetition of each object that is lost because nothing parts it from the next one, where a later document has it
/// once more: that one would have taken its place, too.
pub(super) fn look_below(id: SourceId, text: &str, documents: &[Range<u32>], problems: &mut [Problem]) {
    if !problems.iter().any(|problem| problem.message == NOT_PARTED) {
        return;
    }
    let parsed: Vec<_> = documents.iter().map(|range| yaml::parse(id, text, range.clone())).collect();
    let trees: Vec<&Tree<'_>> = parsed.iter().flat_map(|parsed| &parsed.trees).collect();
    for problem in problems.iter_mut().filter(|problem| problem.message == NOT_PARTED) {
        let is_here = |tree: &&Tree<'_>| tree.duplicates().iter().any(|duplicate| duplicate.second == problem.span);
        let Some(number) = trees.iter().position(is_here) else { continue };
        let lost = trees.get(number).and_then(|tree| lost_object(text, tree));
        let mut below = trees.iter().skip(number + 1).map(|tree| tree.root());
        let again = below.find(|root| lost.is_some() && identity(|key| Some(root.get(key)?.value)) == lost);
        if let (Some(again), Some((_, message))) = (again, &mut problem.related) {
            let line = line_of(text, again.span().start);
            message.push_str(&format!(", and written again from line {line} on"));
            problem.kind = ProblemKind::RepeatedKey;
        }
    }
}

/// The group, the kind, the namespace and the name of an object.
type Identity<'t> = (&'t str, &'t str, Option<&'t str>, &'t str);

fn identity<'t>(field: impl Fn(&str) -> Option<Node<'t>>) -> Option<Identity<'t>> {
    let said = |node: Node<'t>| if let Value::Str(text) = node.value() { Some(text) } else { None };
    let metadata = field("metadata")?;
    let of_metadata = |key| said(metadata.get(key)?.value);
    let group = group_of(said(field("apiVersion")?)?);
    Some((group, said(field("kind")?)?, of_metadata("namespace"), of_metadata("name")?))
}

/// What the first of two objects is that nothing parts; `None` of more.
fn lost_object<'t>(text: &str, tree: &'t Tree<'_>) -> Option<Identity<'t>> {
    identity(|key| {
        let mut again = tree.duplicates().iter().filter(|it| it.key == key && is_at_margin(text, it));
        let [lost, _] = tree.values_of(again.next()?);
        again.next().is_none().then_some(lost)
    })
}

/// Whether a document says twice what it is.
pub(super) fn has_second_kind(text: &str, duplicates: &[Duplicate]) -> bool {
    duplicates.iter().any(|duplicate| duplicate.key == "kind" && is_at_margin(text, duplicate))
}

/// The key with which another object begins that nothing parts from the one above.
pub(super) fn second_object<'d>(text: &str, duplicates: &'d [Duplicate]) -> Option<&'d Duplicate> {
    let at_margin = || duplicates.iter().filter(|duplicate| is_at_margin(text, duplicate));
    let is_object = ["kind", "metadata"].iter().all(|key| at_margin().any(|duplicate| duplicate.key == *key));
    at_margin().next().filter(|_| is_object)
}

fn is_at_margin(text: &str, duplicate: &Duplicate) -> bool {
    text.get(..duplicate.second.start as usize).is_some_and(|before| before.is_empty() || before.ends_with('\n'))
}

/// How many values of a document are compared until what is left counts as different.
const EFFORT: usize = 20_000;

/// Why nothing is lost with the first of two values of a key, if that is so.
fn idle([first, last]: [Node<'_>; 2], effort: &mut usize) -> Option<&'static str> {
    let is_empty = match first.value() {
        Value::Null => true,
        Value::Mapping => first.entries().len() == 0,
        Value::Sequence => first.items().len() == 0,
        _ => false,
    };
    let is_list_of = |is_such: fn(Node<'_>) -> bool| first.items().len() > 0 && first.items().all(is_such);
    if has(last, first, true, effort) {
        Some("with the same value")
    } else if is_list_of(is_unnamed_port) {
        Some("and the first one only says where the container listens")
    } else if is_list_of(is_port_without_number) {
        Some("and the first one has no number")
    } else if is_empty {
        Some("and is empty the first time")
    } else {
        has(last, first, false, effort).then_some("and the last one has all that is in the first")
    }
}

/// Whether an item is a port of a container that nothing can refer to: it listens there whatever is written.
fn is_unnamed_port(item: Node<'_>) -> bool {
    item.get("containerPort").is_some() && ["name", "hostPort"].iter().all(|key| item.get(key).is_none())
}

/// Whether an item is a port that could not work, as a template prints it for a value that is gone.
fn is_port_without_number(item: Node<'_>) -> bool {
    ["port", "containerPort"].iter().filter_map(|key| item.get(key)).any(|it| it.value.value() == Value::Null)
}

/// Whether a value has all that is in another one, or is the same: fields in any order, items in theirs.
fn has(whole: Node<'_>, part: Node<'_>, exactly: bool, effort: &mut usize) -> bool {
    let Some(left) = effort.checked_sub(1 + whole.entries().len()) else { return false };
    *effort = left;
    match (whole.value(), part.value()) {
        (Value::Mapping, Value::Mapping) => {
            let (of_whole, mut of_part) = (whole.entries(), part.entries());
            let has = |wanted: Entry<'_>, effort: &mut usize| {
                whole.get(wanted.key).is_some_and(|entry| has(entry.value, wanted.value, exactly, effort))
            };
            (!exactly || of_whole.len() == of_part.len()) && of_part.all(|wanted| has(wanted, effort))
        }
        (Value::Sequence, Value::Sequence) => {
            let (mut of_whole, mut of_part) = (whole.items(), part.items());
            (!exactly || of_whole.len() == of_part.len())
                && of_part.all(|wanted| of_whole.any(|item| has(item, wanted, true, effort)))
        }
        (Value::Str(whole), Value::Str(part)) if !exactly && part.ends_with('\n') => {
            let mut lines = whole.lines();
            part.lines().all(|wanted| lines.any(|line| line == wanted))
        }
        (whole, part) => whole == part,
    }
}

fn repeated_key(duplicate: &Duplicate, why: &str) -> Problem {
    Problem {
        kind: ProblemKind::RepeatedKey,
        message: format!("{}, {why}", written_again(duplicate)),
        help: Some(format!("remove the first `{}`: kustomize refuses both", duplicate.key)),
        related: Some((duplicate.first, "the first one is here".to_owned())),
        ..duplicate_key(duplicate)
    }
}

/// What to do in a kustomization: there kustomize refuses no key that is written twice.
fn keep_all(duplicate: &Duplicate, values: [Node<'_>; 2], kind: ProblemKind) -> String {
    let key = &duplicate.key;
    let mut items = values.iter().flat_map(|value| value.items());
    match kind {
        ProblemKind::RepeatedKey => format!("remove the first `{key}`"),
        // An old one is a path, which fails among those of today.
        _ if key == "patches" && items.any(|item| matches!(item.value(), Value::Str(_))) => {
            format!("put the items of both under one `{key}`, each with `path:`: kustomize silently takes the last")
        }
        _ if matches!(values.map(Node::value), [_, Value::Sequence]) => {
            format!(
                "put the items of both under one `{key}`: kustomize silently takes the last, so look whether those of the first are still wanted"
            )
        }
        _ => format!("keep one `{key}`: kustomize silently takes the last"),
    }
}

/// A value that is lost with the first key, and has a place beside the last one if both are lists.
fn lost_value(duplicate: &Duplicate, values: [Node<'_>; 2], of_list: &[Node<'_>]) -> Problem {
    let problem = duplicate_key(duplicate);
    let are_many = values.iter().all(|value| matches!(value.value(), Value::Mapping | Value::Sequence));
    let merged = || format!("keep one `{}`, with what is needed of both; {LOSS}", duplicate.key);
    let help = all_in_one(&duplicate.key, of_list).or_else(|| are_many.then(merged)).or_else(|| problem.help.clone());
    Problem { help, ..problem }
}

/// Annotations whose value is a list, with a comma between its items.
/// Source: argo-cd `docs/user-guide/sync-options.md`, `compare-options.md`; helm.sh, "Chart Hooks"; doc.traefik.io,
/// "Traefik & Kubernetes with Ingress"; aws-load-balancer-controller `docs/guide/ingress/annotations.md`.
const LISTS: &[&str] = &[
    "alb.ingress.kubernetes.io/load-balancer-attributes",
    "alb.ingress.kubernetes.io/target-group-attributes",
    "argocd.argoproj.io/compare-options",
    "argocd.argoproj.io/sync-options",
    "helm.sh/hook",
    "helm.sh/hook-delete-policy",
    "traefik.ingress.kubernetes.io/router.entrypoints",
    "traefik.ingress.kubernetes.io/router.middlewares",
];

const BOTH_ANNOTATIONS: &str = "put both under one `annotations`; kubectl silently takes the last";

/// Whether a problem is about an object's own annotations, of which kustomize keeps both.
pub(in crate::lint) fn is_merged(problem: &Problem) -> bool {
    problem.help.as_deref() == Some(BOTH_ANNOTATIONS)
}

/// What becomes of two values of a key.
pub(in crate::lint) const LOSS: &str = "kubectl silently takes the last, kustomize refuses both";

/// All values of such annotations that are written more than once, by the place of the first.
fn values_of_lists<'t>(tree: &'t Tree<'_>) -> BTreeMap<Span, Vec<Node<'t>>> {
    let mut lists: BTreeMap<Span, Vec<Node<'t>>> = BTreeMap::new();
    for duplicate in tree.duplicates().iter().filter(|it| LISTS.contains(&it.key.as_str())) {
        let [before, value] = tree.values_of(duplicate);
        lists.entry(duplicate.first).or_insert_with(|| vec![before]).push(value);
    }
    lists
}

/// What to write where all values have a place in one.
fn all_in_one(key: &str, values: &[Node<'_>]) -> Option<String> {
    const MOST: usize = 12;
    if !(2..=MOST).contains(&values.len()) {
        return None;
    }
    let lines = values.iter().map(|it| match it.value() {
        Value::Str(line) if !line.contains('\n') => Some(line),
        _ => None,
    });
    let lines: Vec<&str> = lines.collect::<Option<_>>()?;
    let mut items: Vec<&str> = Vec::new();
    for item in lines.iter().flat_map(|line| line.split(',')).map(str::trim).filter(|item| !item.is_empty()) {
        if !items.contains(&item) {
            // Two values of one setting.
            if items.iter().any(|known| known.split('=').next() == item.split('=').next()) {
                return None;
            }
            items.push(item);
        }
    }
    let all = if lines.len() == 2 { "both" } else { "all" };
    Some(format!("write {all} in one value, `{key}: {}`; {LOSS}", items.join(",")))
}

/// What is lost with the last key of a patch.
fn patched_twice(duplicate: &Duplicate, [first, last]: [Node<'_>; 2], effort: &mut usize) -> Problem {
    let key = &duplicate.key;
    let problem = duplicate_key(duplicate);
    if has(first, last, true, effort) {
        return Problem {
            help: Some(format!("remove one `{key}`: kustomize refuses both where the patched object has none")),
            ..repeated_key(duplicate, "with the same value")
        };
    }
    Problem {
        help: Some(format!("keep one `{key}`; in a patch, kustomize silently takes the first, or refuses both")),
        related: Some((duplicate.first, "the first one is here, and the other is lost".to_owned())),
        ..problem
    }
}

const NOT_PARTED: &str = "another object begins here, and nothing parts it from the one above";

fn missing_separator(text: &str, duplicate: &Duplicate, read_as: ReadAs) -> Problem {
    let (taken, related) = match read_as {
        ReadAs::Patch => ("kustomize only takes the first object", "of the two, only this object counts"),
        _ => ("kubectl only takes the last object", "this object is lost"),
    };
    // So it is where files without a last line break were joined.
    let mut above = text.get(..duplicate.second.start as usize).unwrap_or("").rsplit('\n').map(str::trim);
    let last = above.find(|line| !line.is_empty() && !line.starts_with('#')).filter(|it| !it.contains(" #"));
    let step = if last.is_some_and(|line| line.len() - line.trim_end_matches('-').len() == "---".len()) {
        "move the `---` that ends the value above it to the margin of a line of its own"
    } else {
        "write `---` on a line of its own above it"
    };
    Problem {
        message: NOT_PARTED.to_owned(),
        help: Some(format!("{step}; as it is, {taken}")),
        related: Some((duplicate.first, related.to_owned())),
        ..duplicate_key(duplicate)
    }
}

fn duplicate_key(duplicate: &Duplicate) -> Problem {
    let key = &duplicate.key;
    Problem {
        kind: ProblemKind::DuplicateKey,
        span: duplicate.second,
        message: written_again(duplicate),
        help: Some(format!("keep one `{key}`; {LOSS}")),
        related: Some((duplicate.first, "the first one is here, and is lost".to_owned())),
        repair: None,
    }
}

fn written_again(Duplicate { key, is_further, .. }: &Duplicate) -> String {
    format!("`{key}` is written {} in this mapping", if *is_further { "once more" } else { "twice" })
}
