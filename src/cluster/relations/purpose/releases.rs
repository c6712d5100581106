//! Files that a project keeps of each of its releases: only those of the newest one are still applied.

use std::collections::BTreeMap;

use foldhash::HashMap;

/// How many folders have to be called after releases before these are no variants that are all in use.
const SEVERAL: usize = 3;

/// The numbers of files with a version in their paths, by what they are versions of, and by their versions.
#[derive(Default)]
pub(super) struct Releases<'p>(HashMap<Series<'p>, BTreeMap<Vec<u32>, Vec<usize>>>);

/// What there are several releases of.
#[derive(PartialEq, Eq, Hash)]
enum Series<'p> {
    /// A file, by its path without the version.
    File(String),
    /// Whatever is in the folders below this one, whatever the files are called.
    Folders(&'p str),
}

impl<'p> Releases<'p> {
    /// Notes a file by its path in its project.
    pub(super) fn add(&mut self, id: usize, path: &'p str) {
        // Hardly any path has a version, which its points tell fastest.
        let is_before_digit = |at: &usize| path.as_bytes().get(at + 1).is_some_and(u8::is_ascii_digit);
        if memchr::memchr_iter(b'.', path.as_bytes()).filter(is_before_digit).nth(1).is_none() {
            return;
        }
        let folders = folder_of_release(path).map(|(above, version)| (Series::Folders(above), version));
        let file = release(path).map(|(name, version)| (Series::File(name), version));
        for (series, version) in folders.into_iter().chain(file) {
            self.0.entry(series).or_default().entry(version).or_default().push(id);
        }
    }

    /// The files that newer ones have replaced, in any order.
    pub(super) fn older(self) -> impl Iterator<Item = usize> {
        let series =
            self.0.into_iter().filter(|(series, all)| matches!(series, Series::File(_)) || all.len() >= SEVERAL);
        series.flat_map(|(_, versions)| versions.into_values().rev().skip(1).flatten())
    }
}

/// What is above a folder that is called after a release, such as `install/v1.4.0-rc1`, and the numbers of that.
fn folder_of_release(path: &str) -> Option<(&str, Vec<u32>)> {
    let (folders, _) = path.rsplit_once('/')?;
    let mut start = 0;
    folders.split('/').find_map(|folder| {
        let above = path.get(..start)?;
        start += folder.len() + 1;
        let name = folder.strip_prefix('v').unwrap_or(folder);
        let numbers = name.split(['-', '+']).next()?;
        let version: Vec<u32> = numbers.split('.').map(str::parse).collect::<Result<_, _>>().ok()?;
        (version.len() == 3).then_some((above, version))
    })
}

/// What a path with a version such as `1.4.0` in it is called without that, and the numbers in it.
fn release(path: &str) -> Option<(String, Vec<u32>)> {
    let (mut name, mut version) = (String::new(), Vec::new());
    let mut rest = path;
    while let Some(start) = rest.find(|c: char| c.is_ascii_digit()) {
        let (before, from) = rest.split_at(start);
        let end = from.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(from.len());
        let (number, after) = from.split_at(end);
        let parts: Vec<u32> = number.trim_end_matches('.').split('.').filter_map(|part| part.parse().ok()).collect();
        name.push_str(before);
        if parts.len() == 3 {
            name.push('#');
            version.extend(parts);
        } else {
            name.push_str(number);
        }
        rest = after;
    }
    name.push_str(rest);
    (!version.is_empty()).then_some((name, version))
}
