//! Manifests that only look new where they are: they were in use in another folder.

use std::collections::{BTreeMap, BTreeSet};

use super::{CHANGES, MOST_PATHS, Parts, Past, all_of, with_folders};
use crate::config::Date;

/// Has git print what was moved by the commits that it is asked about, wherever from. Of more than 200 files it only finds
/// those that stayed as they were.
const MOVES: [&str; 6] = ["--full-diff", "--find-renames", "-l200", "--diff-filter=R", "--name-status", "--format="];

impl Past<'_> {
    /// For each part that something was moved into, the days on which that changed before. To move it is no change.
    pub(super) fn days_elsewhere<'q>(&self, parts: &Parts<'q>) -> Option<BTreeMap<&'q str, BTreeSet<Date>>> {
        let mut heirs: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        self.read(&MOVES, all_of(parts)?, |line| {
            if let [_, old, new] = line.split('\t').collect::<Vec<_>>()[..] {
                for (part, places) in parts {
                    let has = |path| with_folders(path).any(|it| places.contains(it));
                    if has(new) && !has(old) {
                        heirs.entry(old.to_owned()).or_default().push(part);
                    }
                }
            }
            Some(heirs.len() < MOST_PATHS)
        })?;
        let (mut day, mut days) = (None, BTreeMap::<_, BTreeSet<_>>::new());
        if !heirs.is_empty() {
            self.read(&[&CHANGES[..], &["--diff-filter=AM"]].concat(), heirs.keys(), |line| {
                if let Some(seconds) = line.strip_prefix('\0') {
                    day = Some(Date::from_unix(seconds.parse().ok()?));
                }
                heirs.get(line).into_iter().flatten().for_each(|part| days.entry(*part).or_default().extend(day));
                Some(true)
            })?;
        }
        Some(days)
    }
}
