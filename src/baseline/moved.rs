//! Where accepted findings are after files were moved, renamed or split.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::Entry;

/// Which objects are in which files, named as in a [`super::Baseline`].
#[derive(Debug, Default)]
pub struct Objects {
    files: BTreeMap<String, BTreeSet<String>>,
    unclear: BTreeSet<String>,
    /// All files, where these are known.
    pub(crate) present: BTreeSet<String>,
}

impl Objects {
    /// Adds an object, `Deployment shop/web`, that is in a file.
    pub fn add(&mut self, object: String, file: &str) {
        self.files.entry(object).or_default().insert(file.to_owned());
    }

    /// Adds a file that exists and may hold more than is known: one that is broken, or was not to be looked at.
    pub fn add_unclear(&mut self, file: String) {
        self.unclear.insert(file);
    }

    /// Whether a file may hold more than is known.
    pub fn is_unclear(&self, file: &str) -> bool {
        self.unclear.contains(file)
    }

    fn has(&self, (file, object): (&str, &str)) -> bool {
        self.is_unclear(file) || self.files.get(object).is_some_and(|files| files.contains(file))
    }
}

/// Files and objects of entries, with those in which they are now.
pub(super) type Moved<'e> = BTreeMap<(&'e str, &'e str), (String, String)>;

/// Follows objects that are no longer in their files: to another file that has one of this name, else of this name with
/// another version in it. Where there are several, paths that are alike belong together.
pub(super) fn moved<'e>(entries: &'e [Entry], objects: &Objects) -> Moved<'e> {
    if objects.files.is_empty() {
        return Moved::new();
    }
    let named = entries.iter().filter(|entry| entry.fingerprint.is_none());
    let known: BTreeSet<(&str, &str)> = named.map(|entry| (entry.file.as_str(), entry.object.as_str())).collect();
    let lost: Vec<_> = known.iter().copied().filter(|at| !at.1.is_empty() && !objects.has(*at)).collect();
    if lost.is_empty() {
        return Moved::new();
    }
    let mut versions: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for object in objects.files.keys() {
        versions.entry(without_version(object)).or_default().push(object);
    }
    let mut pairs = Vec::new();
    for &(file, object) in &lost {
        let same = objects.files.get_key_value(object).map(|(object, _)| vec![object.as_str()]);
        let others = same.or_else(|| versions.get(&without_version(object)).cloned()).unwrap_or_default();
        for other in others {
            for place in objects.files.get(other).into_iter().flatten() {
                if !known.contains(&(place, other)) {
                    pairs.push((Reverse(likeness(file, place)), (file, object), (place.as_str(), other)));
                }
            }
        }
    }
    pairs.sort_unstable();
    let (mut moved, mut taken) = (Moved::new(), BTreeSet::new());
    for (_, from, to) in pairs {
        if !moved.contains_key(&from) && taken.insert(to) {
            moved.insert(from, (to.0.to_owned(), to.1.to_owned()));
        }
    }
    follow(&known, &mut moved);
    moved
}

/// What is about no object, as a mistake in the syntax, goes with the objects of its file if these stay together.
fn follow<'e>(known: &BTreeSet<(&'e str, &'e str)>, moved: &mut Moved<'e>) {
    for &(file, object) in known.iter().filter(|(_, object)| object.is_empty()) {
        let targets: BTreeSet<String> =
            moved.iter().filter(|((from, _), _)| *from == file).map(|(_, (to, _))| to.clone()).collect();
        let all = known.iter().filter(|(from, object)| *from == file && !object.is_empty());
        if targets.len() == 1 && all.clone().all(|at| moved.contains_key(at)) {
            moved.extend(targets.into_iter().map(|target| ((file, object), (target, String::new()))));
        }
    }
}

/// Gives the entries of files that are gone to the same findings in files without entries: no object is written in a
/// template or a kustomization, by which to follow it. `known` has the number of the entry for each number of a finding.
pub(super) fn out_of_gone_files(
    entries: &[Entry],
    findings: &[Entry],
    objects: &Objects,
    known: &mut BTreeMap<usize, usize>,
) {
    let is_gone =
        |file: &str| !objects.present.is_empty() && !objects.present.contains(file) && !objects.is_unclear(file);
    let met: BTreeSet<usize> = known.values().copied().collect();
    let mut lost: BTreeMap<Entry, Vec<(usize, &str)>> = BTreeMap::new();
    for (number, entry) in entries.iter().enumerate().filter(|(number, it)| !met.contains(number) && is_gone(&it.file))
    {
        lost.entry(entry.anywhere()).or_default().push((number, &entry.file));
    }
    if lost.is_empty() {
        return;
    }
    let old: BTreeSet<&str> = entries.iter().map(|entry| entry.file.as_str()).collect();
    for (number, finding) in findings.iter().enumerate().filter(|(_, it)| !old.contains(it.file.as_str())) {
        let Some(alike) = lost.get_mut(&finding.anywhere()).filter(|_| !known.contains_key(&number)) else { continue };
        let fitting = alike.iter().enumerate().filter(|(_, (_, file))| may_have_been_in(finding, file));
        if let Some((at, _)) = fitting.max_by_key(|(_, (_, file))| likeness(file, &finding.file)) {
            known.insert(number, alike.swap_remove(at).0);
        }
    }
}

/// Whether the file of a finding may be one that is gone: it has moved with its chart, or with its whole path into a folder
/// or out of one, or has a new name where it was. An overlay that is called alike may have been there all along.
fn may_have_been_in(finding: &Entry, gone: &str) -> bool {
    let file = finding.file.as_str();
    let [old, new] = [gone, file].map(|it| it.rsplit_once("templates/").map(|(_, name)| name));
    old.is_some() && old == new
        || gone.rsplit('/').zip(file.rsplit('/')).all(|(a, b)| a == b)
        || gone.rsplit('/').skip(1).eq(file.rsplit('/').skip(1)) && !finding.object.is_empty()
}

/// How many bytes two paths share at both ends.
fn likeness(a: &str, b: &str) -> usize {
    let shared = |pairs: &mut dyn Iterator<Item = (u8, u8)>| pairs.take_while(|(a, b)| a == b).count();
    shared(&mut a.bytes().zip(b.bytes())) + shared(&mut a.bytes().rev().zip(b.bytes().rev()))
}

/// `Job migrate-#` of `Job migrate-1.16.7`. A single number is no version: `web-1` and `web-2` stand side by side.
fn without_version(object: &str) -> String {
    let mut text = String::with_capacity(object.len());
    let mut rest = object;
    while let Some(start) = rest.find(|character: char| character.is_ascii_digit()) {
        let (before, number) = rest.split_at(start);
        let end = number.find(|character: char| !character.is_ascii_digit() && !".-".contains(character));
        let (number, behind) = number.split_at(end.unwrap_or(number.len()));
        let trimmed = number.trim_end_matches(['.', '-']);
        let parts = trimmed.split(['.', '-']).filter(|part| !part.is_empty()).count();
        text.push_str(before);
        text.push_str(if parts > 1 { "#" } else { trimmed });
        text.push_str(number.get(trimmed.len()..).unwrap_or(""));
        rest = behind;
    }
    text + rest
}

#[cfg(test)]
mod tests {
    use super::{likeness, without_version};

    #[test]
    fn versions_are_told_from_numbers() {
        assert_eq!(without_version("Job shop/migrate-1.16.7"), "Job shop/migrate-#");
        assert_eq!(without_version("Job migrate-v1-2-0-web"), "Job migrate-v#-web");
        assert_eq!(without_version("Deployment reviews-v1"), "Deployment reviews-v1");
        assert_eq!(without_version("Deployment web-2"), "Deployment web-2");
    }

    #[test]
    fn the_nearer_path_is_the_more_alike() {
        assert!(likeness("dev/web.yaml", "clusters/dev/web.yaml") > likeness("dev/web.yaml", "clusters/prod/web.yaml"));
        assert!(likeness("apps/web-1.2.yaml", "apps/web-1.3.yaml") > likeness("apps/web-1.2.yaml", "old/web.yaml"));
    }
}
