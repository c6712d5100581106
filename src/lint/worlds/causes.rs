//! Why a build is refused, where that takes a look at other files than it has read, or at several refusals together.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::ops::Bound::{Included, Unbounded};

use foldhash::HashMap;

use super::is_below;
use crate::cluster::is_kustomization;
use crate::compose::kustomize::{AS_PATH, FINDS_NOTHING, HAS_NO_FIELD, NO_KUSTOMIZATION, join, missing_path};
use crate::lint::File;
use crate::lint::file::duplicates;
use crate::model::Problem;
use crate::near::is_slip_of_file;
use crate::source::{SourceId, folder_of};

/// How many problems of one file with one cause are told one by one.
const FEW: usize = 3;

/// Among how many folders a misspelled one is looked for.
const MOST_FOLDERS: usize = 300;

/// The paths of files by their folders.
type ByFolder<'f> = BTreeMap<&'f str, Vec<&'f str>>;

/// Tells problems by their causes.
pub(super) fn tell<'f>(problems: &mut Vec<Problem>, files: &(impl Iterator<Item = &'f File> + Clone)) {
    sum_up_missing(problems);
    sum_up_old_patches(problems);
    sum_up_namespaces(problems);
    sum_up_fields(problems);
    let by_id = LazyCell::new(|| files.clone().map(|file| (file.id, file)).collect::<HashMap<SourceId, &File>>());
    let by_folder = LazyCell::new(|| {
        let mut by_folder = ByFolder::new();
        for location in files.clone().map(|file| file.source.location()) {
            by_folder.entry(folder_of(location)).or_default().push(location);
        }
        by_folder
    });
    for problem in problems {
        let id = problem.span.source;
        let file = || by_id.get(&id).copied();
        if let Some(near) = near_file(problem, file, || &by_folder) {
            problem.help = Some(format!("write `{near}`, if that is meant"));
        } else if let Some(slip) = slip(problem, file) {
            *problem = Problem { kind: problem.kind, ..slip.clone() };
        }
    }
}

/// Makes one problem of those about the paths that a kustomization names in vain, where these are many: they have one cause.
fn sum_up_missing(problems: &mut Vec<Problem>) {
    let kind = |problem: &Problem| {
        let is_missing = problem.message.starts_with(FINDS_NOTHING) || problem.message.ends_with(NO_KUSTOMIZATION);
        // Help that differs in its paths alone has one cause, too.
        let way = |help: &str| help.split('`').step_by(2).collect::<String>();
        is_missing.then(|| (problem.span.source, problem.kind, problem.help.as_deref().map(way)))
    };
    sum_up(problems, kind, |problem, others| {
        let what = if problem.message.ends_with(NO_KUSTOMIZATION) { "have none, either" } else { "are missing, too" };
        let end = problem.message.find(", but ").unwrap_or(problem.message.len());
        problem.message.insert_str(end, &format!(", and {others} others that are named here {what}"));
        if let Some(help) = problem.help.as_mut().filter(|help| help.contains("remove")) {
            help.push_str("; look first whether they have moved: a sync that prunes deletes what is no longer named");
        }
    });
}

/// The same for the patches and generators of one file that all miss their objects for want of one namespace.
fn sum_up_namespaces(problems: &mut Vec<Problem>) {
    const IN_ITEM: &str = " in this item";
    let kind = |problem: &Problem| {
        let (namespace, rest) = problem.help.as_deref()?.strip_prefix("write `namespace: ")?.split_once('`')?;
        let is_added = [" under `metadata`", IN_ITEM].iter().any(|it| rest.starts_with(it)) && problem.repair.is_none();
        is_added.then(|| (problem.span.source, problem.kind, namespace.to_owned()))
    };
    sum_up(problems, kind, |problem, others| {
        problem.message.push_str(&format!("; {others} other patches or generators here miss theirs alike"));
        if let Some(help) = &mut problem.help {
            let other = if help.contains(IN_ITEM) {
                "a patch has it under `metadata`"
            } else {
                "a generator has it in its item"
            };
            help.push_str(&format!(", and in the others, too; {other}"));
        }
    });
}

/// The same for the replacements of one file that miss their fields in one object, all below one path.
fn sum_up_fields(problems: &mut Vec<Problem>) {
    let kind = |problem: &Problem| {
        let path = problem.message.split_once(HAS_NO_FIELD)?.1.split('`').nth(1)?;
        // Each key right below `data` may be a slip of its own.
        let above = path.rsplit_once('.').map(|(above, _)| above).filter(|above| above.contains('.'))?;
        Some((problem.span.source, problem.kind, problem.related.as_ref()?.0, above.to_owned()))
    };
    sum_up(problems, kind, |problem, others| {
        problem.message.push_str(&format!("; {others} other paths here begin alike and lead nowhere"));
    });
}

/// Keeps the first of many problems of one kind, to which `add` is told the number of the others.
fn sum_up<K: Ord>(
    problems: &mut Vec<Problem>,
    kind: impl Fn(&Problem) -> Option<K>,
    add: impl Fn(&mut Problem, usize),
) {
    let mut all: BTreeMap<K, usize> = BTreeMap::new();
    problems.iter().filter_map(&kind).for_each(|kind| *all.entry(kind).or_default() += 1);
    all.retain(|_, count| *count > FEW);
    problems.retain_mut(|problem| {
        let Some(count) = kind(problem).and_then(|kind| all.get_mut(&kind)) else { return true };
        let others = std::mem::take(count).saturating_sub(1);
        if others > 0 {
            add(problem, others);
        }
        others > 0
    });
}

/// Makes one problem of the patches that a kustomization names by their paths alone, as Kustomize 4 allowed.
fn sum_up_old_patches(problems: &mut Vec<Problem>) {
    const MORE: &str = ", and `path:` before the other files, too";
    let is_old = |problem: &Problem| problem.help.as_deref().is_some_and(|help| help.starts_with(AS_PATH));
    problems.dedup_by(|later, first| {
        let is_same = is_old(first)
            && is_old(later)
            && (later.span.source, &later.message) == (first.span.source, &first.message);
        if let Some(help) = first.help.as_mut().filter(|help| is_same && !help.ends_with(MORE)) {
            help.push_str(MORE);
        }
        is_same
    });
}

/// What was probably meant by a path that leads nowhere: a file or a folder that the kustomization does not name, beside it
/// and called nearly the same, or the only file of its name in the folders below the kustomization.
fn near_file<'f>(
    problem: &Problem,
    recipe: impl Fn() -> Option<&'f File>,
    by_folder: impl Fn() -> &'f ByFolder<'f>,
) -> Option<String> {
    let path = missing_path(problem.message.split(", but ").next()?)?;
    problem.help.as_deref().filter(|help| help.starts_with("correct"))?;
    let recipe = recipe()?;
    let own = folder_of(recipe.source.location());
    let missing = join(own, path)?;
    let (name, text) = (path.rsplit('/').next()?, recipe.whole_text()?);
    let is_listed =
        |name: &str| text.split(|it: char| !it.is_alphanumeric() && !"._-".contains(it)).any(|it| it == name);
    let (tree, around) = (by_folder(), folder_of(&missing));
    let files = tree.get(around).into_iter().flatten().filter_map(|it| it.rsplit('/').next());
    let folders = kustomized_in(tree, around, own).take_while(|_| !name.contains('.'));
    let mut beside = files.filter(|it| !is_kustomization(it)).chain(folders);
    match beside.find(|other| is_slip_of_file(name, other) && !is_listed(other)) {
        Some(near) => Some(format!("{}{near}", path.strip_suffix(name)?)),
        None => moved_below(tree, own, name, text),
    }
}

/// The folders with a kustomization in one, as seen from there, but for `own`.
fn kustomized_in<'f>(tree: &'f ByFolder<'f>, folder: &str, own: &str) -> impl Iterator<Item = &'f str> {
    let above = format!("{folder}/");
    let folders = tree.range::<str, _>((Included(&*above), Unbounded)).take(MOST_FOLDERS);
    let folders = folders.filter(move |(it, files)| **it != own && files.iter().any(|file| is_kustomization(file)));
    folders.map_while(move |(it, _)| it.strip_prefix(&above))
}

/// The only file of a name below the folder of a kustomization, unless the `text` of that names it.
fn moved_below<'f>(tree: &ByFolder<'f>, own: &'f str, name: &str, text: &str) -> Option<String> {
    let start = format!("{own}/");
    let below = tree.range(own..).take_while(|(folder, _)| folder.starts_with(own));
    let below = below.flat_map(|(_, files)| files).filter_map(|file| file.strip_prefix(&start));
    let mut moved = below.filter(|file| file.rsplit('/').next() == Some(name) && !is_kustomization(file));
    // A folder that is named brings its files along.
    let is_named = |file: &str| {
        let lines = text.lines().map(|line| line.split_once("path: ").map_or(line, |(_, path)| path));
        let mut items = lines.map(|line| line.trim_start_matches([' ', '-', '.', '/']).trim_end_matches([' ', '/']));
        items.any(|item| item == file || is_below(file, item) && !item.is_empty())
    };
    moved.next().filter(|file| moved.next().is_none() && !is_named(file)).map(str::to_owned)
}

/// What is told already about the cause for which a key is written twice.
fn slip<'f>(problem: &Problem, file: impl Fn() -> Option<&'f File>) -> Option<&'f Problem> {
    let (first, _) = problem.related.as_ref().filter(|_| problem.message.ends_with("is written twice"))?;
    let mut slips = file()?.problems.iter().filter(|other| duplicates::is_slip(other));
    slips.find(|slip| *first < slip.span && slip.span < problem.span)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::ProblemKind;
    use crate::source::Span;

    #[test]
    fn many_missing_files_are_told_once() {
        let missing = |file, line| Problem {
            kind: ProblemKind::Missing,
            span: Span::new(SourceId(file), line, line + 1),
            message: format!("{FINDS_NOTHING} `{line}.yaml`"),
            help: Some(format!("write `../{line}.yaml`")),
            related: None,
            repair: None,
        };
        let mut problems: Vec<_> = (0..5).map(|line| missing(0, line)).chain([missing(1, 0), missing(1, 1)]).collect();
        sum_up_missing(&mut problems);
        let said: Vec<&str> = problems.iter().map(|problem| problem.message.as_str()).collect();
        let first = "there is no file or folder `0.yaml`, and 4 others that are named here are missing, too";
        assert_eq!(said, [first, "there is no file or folder `0.yaml`", "there is no file or folder `1.yaml`"]);

        let unnamed =
            |it: Problem| Problem { message: format!("{}, but nothing here says to build `eu`", it.message), ..it };
        let mut problems: Vec<_> = (0..5).map(|line| unnamed(missing(0, line))).collect();
        sum_up_missing(&mut problems);
        assert_eq!(problems[0].message, format!("{first}, but nothing here says to build `eu`"));
    }
}
