//! What git tells of the projects that manifests are in: when somebody last worked there, and for how long.

mod moved;
mod places;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use foldhash::HashMap;

use self::places::{MOST_PATHS, Part, Parts, around, parts, path_of, paths, with_folders, within};
use super::git;
use super::paths::is_repository;
use crate::config::Date;
use crate::lint::Question;

/// Of how many commits the changes are looked at. Who has more, and no change in these, is not asked further.
const MOST_COMMITS: u32 = 20_000;

/// How many commits a repository may have where each application is asked whether it is a draft: for that git compares what each of them
/// has changed.
const MOST_FOR_PARTS: u32 = 2_000;

/// Has git print the time of each commit behind a zero byte, and below it the files that it changed.
const CHANGES: [&str; 3] = ["--no-renames", "--name-only", "--format=%x00%ct"];

/// What is asked about one repository.
#[derive(Default)]
struct Asked<'q> {
    /// The files, by their locations, with their paths.
    files: Vec<(&'q str, PathBuf)>,
    manifests: Vec<PathBuf>,
}

impl<'q> Asked<'q> {
    /// One day for all files.
    fn all_on(&self, day: Date) -> BTreeMap<&'q str, Date> {
        self.files.iter().map(|(file, _)| (*file, day)).collect()
    }
}

/// The top folder of the repository that each folder is in. Many files share their folders.
#[derive(Default)]
struct Tops(HashMap<PathBuf, Option<PathBuf>>);

impl Tops {
    fn above(&mut self, folder: &Path) -> Option<PathBuf> {
        if let Some(known) = self.0.get(folder) {
            return known.clone();
        }
        let top = if is_repository(folder) { Some(folder.to_owned()) } else { self.above(folder.parent()?) };
        self.0.insert(folder.to_owned(), top.clone());
        top
    }
}

/// The answers for those files that are as they were committed.
pub(super) fn recall(question: &Question<'_>) -> BTreeMap<String, Date> {
    let mut tops = Tops::default();
    let mut top_of = |file: &str| {
        let path = path_of(file);
        tops.above(path.parent()?).map(|top| (top, path))
    };
    let mut repositories: BTreeMap<PathBuf, Asked<'_>> = BTreeMap::new();
    for file in question.files.keys() {
        if let Some((top, path)) = top_of(file) {
            repositories.entry(top).or_default().files.push((file, path));
        }
    }
    if repositories.is_empty() {
        return BTreeMap::new();
    }
    for manifest in &question.manifests {
        if let Some((top, path)) = top_of(manifest) {
            repositories.entry(top).and_modify(|asked| asked.manifests.push(path));
        }
    }
    let answers = repositories.iter().filter_map(|(top, asked)| days_of(top, asked, question));
    answers.flatten().map(|(file, day)| (file.to_owned(), day)).collect()
}

/// When somebody last worked on the manifests of a repository, or on those of a file's application, if that ended since or
/// is a draft.
fn days_of<'q>(top: &Path, asked: &Asked<'q>, question: &Question<'q>) -> Option<Vec<(&'q str, Date)>> {
    let last = git::objects(top, &["HEAD"]).ok()?.into_iter().next()??;
    let last_commit = day_of(&last)?;
    let is_given_up =
        last_commit < question.settled && asked.files.iter().all(|(file, _)| question.given_up.contains(file));
    let days = if is_given_up || question.has_ended(&top.file_name().unwrap_or_default().to_string_lossy(), last_commit)
    {
        asked.all_on(last_commit)
    } else {
        let is_small = commit_behind(top, MOST_FOR_PARTS)?.is_empty();
        let manifests = paths(top, &asked.manifests);
        let apart: Vec<_> = asked.files.iter().filter(|(file, _)| question.apart.contains(file)).collect();
        let past = LazyCell::new(|| Past::of(top, is_small));
        if let Some(day) = manifests.and_then(|paths| past.as_ref()?.last_of_draft(&paths, last_commit, question)) {
            asked.all_on(day)
        } else {
            let parts = parts(top, asked, question).unwrap_or_default();
            let parts = if is_small {
                past.as_ref()?.last_of_parts(&parts, last_commit, question)
            } else if past.as_ref().is_none_or(|past| past.reaches(question.left)) {
                untouched(top, &parts, question.ended)
            } else {
                // Programs commit here all day, and git would walk through years of that.
                None
            };
            let files = if apart.is_empty() { None } else { past.as_ref()?.last_of_files(&apart, question.ended) };
            parts.into_iter().chain(files).flatten().collect()
        }
    };
    let files = asked.files.iter().filter_map(|(file, path)| Some((*file, path.as_path(), *days.get(file)?)));
    unchanged(top, files.filter(|(file, _, day)| !question.is_still_released(file, *day, last_commit)))
}

/// The commits of a repository of which all are here.
struct Past<'t> {
    top: &'t Path,
    /// The last ones, of which the changes are looked at.
    range: String,
    /// The day of the one before them; none if these are all.
    begins: Option<Date>,
}

impl<'t> Past<'t> {
    /// Nothing where only a part of the history is here. Of a small repository all commits are looked at.
    fn of(top: &'t Path, is_small: bool) -> Option<Self> {
        if git::answer(git::git(top).args(["rev-parse", "--is-shallow-repository"])).ok()? != b"false\n" {
            return None;
        }
        let older = if is_small { String::new() } else { commit_behind(top, MOST_COMMITS)? };
        let Some((day, commit)) = dated(&older) else {
            return Some(Self { top, range: "HEAD".to_owned(), begins: None });
        };
        Some(Self { top, range: format!("{commit}..HEAD"), begins: Some(day) })
    }

    /// Whether any of them may be older than a day. Before git names one of a range, it goes through all.
    fn reaches(&self, day: Date) -> bool {
        self.begins.is_none_or(|first| first < day)
    }

    /// Reads what git says of the commits that changed some paths, the last one first, as long as somebody wants more.
    /// Whether that was all.
    fn read(
        &self,
        options: &[&str],
        paths: impl IntoIterator<Item = impl AsRef<OsStr>>,
        mut goes_on: impl FnMut(&str) -> Option<bool>,
    ) -> Option<bool> {
        let mut git = git::git(self.top);
        // What a partial clone lacks is not fetched for this.
        git.env("GIT_NO_LAZY_FETCH", "1").args(["-c", "core.quotePath=false", "--literal-pathspecs", "log"]);
        git.args(options).arg(&self.range).arg("--").args(paths);
        let mut log = git.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().ok()?;
        for line in BufReader::new(log.stdout.take()?).split(b'\n') {
            if !goes_on(&String::from_utf8_lossy(&line.ok()?))? {
                // The rest may be long.
                log.kill().ok()?;
                log.wait().ok()?;
                return Some(false);
            }
        }
        Some(log.wait().ok()?.success() && self.begins.is_none())
    }

    /// The same for each file that these commits changed, with the day.
    fn read_changes(
        &self,
        options: &[&str],
        paths: impl IntoIterator<Item = impl AsRef<OsStr>>,
        mut goes_on: impl FnMut(&str, Date) -> bool,
    ) -> Option<bool> {
        let mut day = None;
        self.read(&[&CHANGES, options].concat(), paths, |line| {
            if let Some(seconds) = line.strip_prefix('\0') {
                day = Some(Date::from_unix(seconds.parse().ok()?));
                return Some(true);
            }
            Some(day.is_none_or(|day| goes_on(line, day)))
        })
    }

    /// The last day on which some paths changed, if that is the answer for the whole project.
    fn last_of_draft(&self, paths: &[String], last_commit: Date, question: &Question<'_>) -> Option<Date> {
        self.reaches(question.ended).then_some(())?;
        let mut days = BTreeSet::new();
        let mut answer = None;
        let was_all = self.read(&["--format=%ct"], paths, |line| {
            days.insert(Date::from_unix(line.parse().ok()?));
            answer = question.answer(&days, last_commit);
            Some(answer.is_some_and(|last| last >= question.ended))
        })?;
        let was_in_use = || {
            let before = self.days_elsewhere(&[("", &paths.iter().cloned().collect())].into());
            before.into_iter().flatten().any(|(_, days)| question.answer(&days, last_commit).is_none())
        };
        answer.filter(|last| *last < question.ended || was_all && !was_in_use())
    }

    /// The last day on which each of some files changed, for those that have not since another day.
    fn last_of_files<'q>(&self, files: &[&(&'q str, PathBuf)], since: Date) -> Option<BTreeMap<&'q str, Date>> {
        let mut open: BTreeMap<String, &str> =
            files.iter().filter_map(|(file, path)| Some((within(self.top, path)?, *file))).collect();
        let paths: Vec<String> = open.keys().take(MOST_PATHS).cloned().collect();
        let mut days = BTreeMap::new();
        if !paths.is_empty() && self.reaches(since) {
            self.read_changes(&[], &paths, |path, day| {
                days.extend(open.remove(path).filter(|_| day < since).map(|file| (file, day)));
                !open.is_empty()
            })?;
        }
        Some(days)
    }

    /// The last day on which something changed that a file is applied with, for the files for which that is the answer.
    fn last_of_parts<'q>(
        &self,
        parts: &Parts<'q>,
        last_commit: Date,
        question: &Question<'_>,
    ) -> Option<BTreeMap<&'q str, Date>> {
        let paths: BTreeSet<&str> = parts.values().flat_map(Part::paths).collect();
        let mut open: BTreeMap<_, _> = parts.iter().map(|(first, part)| (*first, (part, BTreeSet::new()))).collect();
        // The last changes come first: these wait for an earlier one of the part itself.
        let mut of_company = BTreeMap::<&str, BTreeSet<Date>>::new();
        let was_all = self.read_changes(&[], around(&paths)?, |file, day| {
            let changed: Vec<&str> = with_folders(file).filter(|path| paths.contains(*path)).collect();
            if !changed.is_empty() {
                open.retain(|first, (part, days)| {
                    if changed.iter().any(|path| part.own.contains(*path)) {
                        days.extend(of_company.remove(first).into_iter().flatten().chain([day]));
                    } else if part.company.contains(file) {
                        of_company.entry(first).or_default().insert(day);
                    }
                    // Later days are known: more of them never make a draft.
                    days.is_empty() || question.answer_for_part(days, last_commit).is_some()
                });
            }
            !open.is_empty()
        })?;
        was_all.then_some(())?;
        let answer = |days: &BTreeSet<Date>| question.answer_for_part(days, last_commit);
        let answers = open.iter().filter_map(|(first, (part, days))| Some((*first, *part, answer(days)?)));
        let drafts = answers.clone().filter(|(.., day)| *day >= question.ended);
        let before =
            self.days_elsewhere(&drafts.map(|(first, part, _)| (first, &part.own)).collect()).unwrap_or_default();
        let unused = answers.filter(|(first, ..)| before.get(first).is_none_or(|days| answer(days).is_some()));
        Some(unused.flat_map(|(_, part, day)| part.all_on(day)).collect())
    }
}

/// The day of the last commit before another day, for the files whose parts are as they were then. For that, git
/// compares two commits.
fn untouched<'q>(top: &Path, parts: &Parts<'q>, since: Date) -> Option<BTreeMap<&'q str, Date>> {
    let paths = around(&parts.values().flat_map(Part::paths).collect())?;
    let ask = |git: &mut Command| String::from_utf8(git::answer(git.env("GIT_NO_LAZY_FETCH", "1")).ok()?).ok();
    let before = format!("--before={since}T00:00:00Z");
    let then = ask(git::git(top).args(["rev-list", "-1", "--first-parent", "--timestamp", &before, "HEAD"]))?;
    let (day, commit) = dated(&then)?;
    let compare = ["--literal-pathspecs", "diff-tree", "-t", "-z", "--name-only", commit, "HEAD", "--"];
    let changed = ask(git::git(top).args(compare).args(&paths))?;
    let changed: BTreeSet<&str> = changed.split('\0').collect();
    let same = parts.values().filter(|part| part.paths().all(|path| !changed.contains(path)));
    Some(same.flat_map(|part| part.all_on(day)).collect())
}

/// The day and the name of a commit, as `rev-list --timestamp` prints them.
fn dated(line: &str) -> Option<(Date, &str)> {
    let (seconds, commit) = line.trim_end().split_once(' ')?;
    Some((Date::from_unix(seconds.parse().ok()?), commit))
}

/// Such a line for the commit before the last ones, as many as said; empty where there are no more.
fn commit_behind(top: &Path, last: u32) -> Option<String> {
    let skip = format!("--skip={last}");
    let older = git::answer(git::git(top).args(["rev-list", "--max-count=1", "--timestamp", &skip, "HEAD"])).ok()?;
    String::from_utf8(older).ok()
}

/// Those files that are as they were committed.
fn unchanged<'f, 'q>(
    top: &Path,
    files: impl Iterator<Item = (&'q str, &'f Path, Date)>,
) -> Option<Vec<(&'q str, Date)>> {
    // Each question is a line.
    let files = files.filter(|(file, ..)| !file.contains('\n'));
    let named = files.filter_map(|file| Some((file, format!("HEAD:{}", within(top, file.1)?))));
    let (files, names): (Vec<_>, Vec<String>) = named.unzip();
    let objects = git::objects(top, &names).ok()?;
    let is_same = |path: &Path, text: &[u8]| {
        // On Windows git may write other ends of lines than it keeps.
        let bytes = |text: &[u8]| text.iter().copied().filter(|byte| *byte != b'\r').collect::<Vec<u8>>();
        std::fs::read(path).is_ok_and(|now| bytes(&now) == bytes(text))
    };
    let same = files.into_iter().zip(objects);
    let same = same.filter(|((_, path, _), text)| text.as_ref().is_some_and(|text| is_same(path, text)));
    Some(same.map(|((file, _, day), _)| (file, day)).collect())
}

/// The day on which a commit was made: `committer Name <address> 1620777600 +0200`.
fn day_of(commit: &[u8]) -> Option<Date> {
    let commit = String::from_utf8_lossy(commit);
    let committer = commit.lines().find_map(|line| line.strip_prefix("committer "))?;
    let seconds = committer.rsplit(' ').nth(1)?;
    seconds.parse().ok().map(Date::from_unix)
}
