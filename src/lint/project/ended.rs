//! Projects that ended, or never got past a draft: nobody relies on them. What is wrong there was often right when somebody
//! last looked.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use super::Group;
use super::company::Company;
use super::silence::config_of;
use super::weigh::{COSTS_DATA, is_about_us};
use crate::cluster::{Repositories, is_for_users};
use crate::config::Date;
use crate::finding::Severity;
use crate::lint::File;
use crate::lint::worlds::{Fate, Worlds};
use crate::model::served;
use crate::report::Diagnostic;
use crate::rule;
use crate::source::{Source, SourceId, Sources, folder_of};

/// What somebody wants to know about the history of some files.
pub struct Question<'q> {
    /// The files, by their locations.
    pub files: BTreeMap<&'q str, SourceId>,
    /// Those of them that are refused as they are written, or that the kustomization beside them leaves out. Whoever applied
    /// one would have mended or named it, so each counts by itself.
    pub apart: BTreeSet<&'q str>,
    /// Those that run in a project that is in use, however seldom they change: what Flux or Argo CD is told to apply, and
    /// databases, which are written once.
    pub steady: BTreeSet<&'q str>,
    /// Those whose workloads a pipeline gives each new image, or deploys to production: they need not change while the project does.
    pub released: BTreeSet<&'q str>,
    /// Those of projects that say that they are given up.
    pub given_up: BTreeSet<&'q str>,
    /// The folders whose kustomizations apply a file.
    pub appliers: &'q (dyn Fn(SourceId) -> Vec<&'q str> + Sync),
    /// The files that a file is applied with: a release may change any of them, and leave it as it is.
    pub company: &'q (dyn Fn(SourceId) -> Vec<&'q str> + Sync),
    /// All manifests that were read, and all that something is built from.
    pub manifests: Vec<&'q str>,
    /// A project without a change since this day has ended.
    pub ended: Date,
    /// Nobody works on a project without a commit since this day.
    pub left: Date,
    /// What was written before this day has had time to be put to use.
    pub settled: Date,
}

/// Who answers such questions: with the day since when nothing has changed, for those files that are as they were committed,
/// in projects that ended or are drafts.
pub type History<'l> = &'l (dyn Fn(&Question<'_>) -> BTreeMap<String, Date> + Sync);

/// How the remark begins that such findings get.
pub(in crate::lint) const UNCHANGED: &str = "; no manifest here has changed since";

/// So many years without a change end a project. A cluster that it runs on sees nine versions of Kubernetes in that time.
const YEARS: u16 = 3;

/// How the name of a project begins or ends that its owner has given up.
const PAST: &[&str] = &["archive", "archived", "deprecated", "legacy", "old"];

/// On how many days manifests change that nobody puts to use. To let something run takes more: it has to be mended a few
/// times, and each release names a new image.
const DRAFTED: usize = 3;

/// The same for one of a project's applications: with it people know their way, and still have to mend it.
const PART_DRAFTED: usize = 2;

/// For how many days people work on manifests that they try out, as in a course, before they leave the project.
const TRIED: u64 = 42;

/// For how many days manifests are new, and nobody knows yet what becomes of them.
const NEW: u64 = 60;

impl Question<'_> {
    /// Whether a project of a name has ended, in which nothing has changed since a day. One that is called an archive may as
    /// well make some, so it takes a year there.
    pub fn has_ended(&self, project: &str, since: Date) -> bool {
        let mut words = project.split(['-', '_', '.']);
        let is_past =
            |word: Option<&str>| word.is_some_and(|word| PAST.iter().any(|past| word.eq_ignore_ascii_case(past)));
        since < self.ended || since < self.left && (is_past(words.next()) || is_past(words.next_back()))
    }

    /// Whether a file that has not changed since a day of the last year is in use nevertheless: releases went on for weeks.
    pub fn is_still_released(&self, file: &str, since: Date, last_commit: Date) -> bool {
        self.released.contains(file) && self.left <= since && since <= last_commit.days_before(TRIED)
    }

    /// The answer for a project, by the days on which its manifests changed, and that of its last commit. Without an answer
    /// for some of these days there is none for more.
    pub fn answer(&self, days: &BTreeSet<Date>, last_commit: Date) -> Option<Date> {
        let (first, last) = (*days.first()?, *days.last()?);
        let was_tried = last.days_before(TRIED) <= first && last_commit < self.left;
        (is_draft(days, DRAFTED, self.settled) || was_tried || last < self.ended).then_some(last)
    }

    /// The answer for one of the applications of a project that is in use, by the days on which something changed there, and
    /// that of the last commit: what was new by then has not been left behind, unless all of it has.
    pub fn answer_for_part(&self, days: &BTreeSet<Date>, last_commit: Date) -> Option<Date> {
        let last = *days.last()?;
        let settled = if last_commit < self.left { self.settled } else { last_commit.days_before(NEW) };
        (is_draft(days, PART_DRAFTED, settled) || last < self.ended).then_some(last)
    }
}

/// Whether manifests changed on a few days in a row, before a day since which they have had time to be put to use.
fn is_draft(days: &BTreeSet<Date>, most: usize, settled: Date) -> bool {
    let (Some(first), Some(last)) = (days.first(), days.last()) else { return false };
    days.len() <= most && last.days_before(NEW) <= *first && *last < settled
}

/// Whether a file has an object in a version of the API that went with Kubernetes 1.22, or before.
fn has_removed_kind(file: &File) -> bool {
    file.objects.iter().any(|object| {
        let mut versions = served(&object.kind).into_iter().flat_map(|it| it.versions);
        versions.any(|it| it.name == object.api_version.value && it.minors.1.is_some_and(|gone| gone <= 22))
    })
}

/// Makes an info of each finding in such a project, unless somebody names the version of Kubernetes. What is refused is so
/// in a draft, too, for whoever does as its documents say.
pub(super) fn settle(
    diagnostics: &mut [Diagnostic],
    history: History<'_>,
    files: &[Option<&File>],
    sources: &Sources<'_>,
    worlds: Option<&Worlds>,
    repositories: Option<&Repositories>,
    groups: &[Group],
) {
    let Some(today) = groups.iter().find_map(|(config, _)| config.today) else { return };
    let names_version = |diagnostic: &Diagnostic| {
        config_of(groups, diagnostic.finding.span.source).is_none_or(|config| config.names_version)
    };
    let counts = |diagnostic: &&mut Diagnostic| {
        diagnostic.severity > Severity::Info
            && !diagnostic.is_live
            && !is_about_us(diagnostic.rule)
            && !names_version(diagnostic)
    };
    let mut asked: Vec<&mut Diagnostic> = diagnostics.iter_mut().filter(counts).collect();
    if asked.is_empty() {
        return;
    }
    let location = |diagnostic: &Diagnostic| sources.get(diagnostic.finding.span.source).map_or("", Source::location);
    let users = worlds.map_or_default(Worlds::by_input);
    let manifests = files.iter().flatten().filter(|file| !file.objects.is_empty() || users.contains_key(&file.id));
    let appliers = |file: SourceId| {
        users.get(&file).into_iter().flatten().filter_map(|world| world.folder.as_deref()).collect::<Vec<_>>()
    };
    let company = Company::new(asked.iter().map(|it| &it.finding), worlds, &users, sources);
    let counts_apart = |it: &Diagnostic| {
        it.severity == Severity::Error
            && it.rule.group == rule::Group::Input
            && !worlds.is_some_and(|worlds| worlds.is_input(it.finding.span.source))
            || worlds.is_some_and(|worlds| worlds.fate(it.finding.span.source) == Some(Fate::Forgotten))
                && !repositories.is_some_and(|all| all.is_applied(location(it)))
    };
    let is_delivered = |it: &Diagnostic| {
        let mut folders = appliers(it.finding.span.source).into_iter().chain([folder_of(location(it))]);
        worlds.is_some_and(|worlds| folders.any(|folder| worlds.is_among_delivered(folder)))
    };
    let outdated = LazyCell::new(|| {
        let outdated = files.iter().flatten().filter(|file| has_removed_kind(file));
        outdated.map(|file| folder_of(file.source.location())).collect::<BTreeSet<_>>()
    });
    // Beside what no cluster takes any more, a database is as little in use.
    let is_database = |it: &Diagnostic| {
        it.rule.id == COSTS_DATA
            && match users.get(&it.finding.span.source) {
                Some(worlds) => !worlds.iter().all(|world| has_removed_kind(&world.file)),
                None => !outdated.contains(folder_of(location(it))),
            }
    };
    let is_released = |it: &Diagnostic| {
        let is_of_production = || {
            let mut roots = it.built.iter().flat_map(|built| &built.roots).map(|root| root.name_in_project.as_str());
            roots.any(is_for_users)
                || sources.get(it.finding.span.source).is_some_and(|it| is_for_users(it.within_project()))
        };
        it.object.as_ref().zip(repositories).is_some_and(|(object, all)| {
            all.sets_image(location(it), &object.name) || is_of_production() && all.deploys(location(it))
        })
    };
    let is_given_up = |file: &&str| repositories.is_some_and(|all| all.is_given_up(file));
    let question = Question {
        given_up: asked.iter().map(|it| location(it)).filter(is_given_up).collect(),
        steady: asked.iter().filter(|it| is_database(it) || is_delivered(it)).map(|it| location(it)).collect(),
        released: asked.iter().filter(|it| is_released(it)).map(|it| location(it)).collect(),
        apart: asked.iter().filter(|it| counts_apart(it)).map(|it| location(it)).collect(),
        files: asked.iter().map(|diagnostic| (location(diagnostic), diagnostic.finding.span.source)).collect(),
        appliers: &appliers,
        company: &|file| company.of(file),
        manifests: manifests.map(|file| file.source.location()).collect(),
        ended: today.years_before(YEARS),
        left: today.years_before(1),
        settled: today.days_before(NEW),
    };
    let known = history(&question);
    for diagnostic in &mut asked {
        let Some(since) = known.get(location(diagnostic)) else { continue };
        let source = sources.get(diagnostic.finding.span.source);
        let top = source.map_or("", Source::top);
        let has_ended = question.given_up.contains(location(diagnostic))
            || question.has_ended(top.trim_end_matches('/').rsplit('/').next().unwrap_or(""), *since);
        let is_told = || worlds.is_some_and(|worlds| worlds.is_told_to_build(diagnostic.finding.span.source));
        // Where a pipeline names each new image, manifests may well stay as they were first written.
        let is_deployed = || {
            diagnostic.severity == Severity::Error
                && *since >= question.left
                && repositories.is_some_and(|all| all.deploys(location(diagnostic)))
        };
        if !has_ended && (diagnostic.rule.group == rule::Group::Input && is_told() || is_deployed()) {
            continue;
        }
        let day = since.to_string();
        let (month, _) = day.rsplit_once('-').unwrap_or((&day, ""));
        let why = if has_ended { "" } else { ", soon after the first one was written" };
        diagnostic.severity = Severity::Info;
        diagnostic.finding.message.push_str(&format!("{UNCHANGED} {month}{why}"));
        diagnostic.unchanged_since = Some(month.to_owned());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_called_an_archive_ends_after_a_year() {
        let day = |text: &str| text.parse::<Date>().unwrap();
        let question = Question {
            files: BTreeMap::new(),
            apart: BTreeSet::new(),
            released: BTreeSet::new(),
            steady: BTreeSet::new(),
            given_up: BTreeSet::new(),
            appliers: &|_| Vec::new(),
            company: &|_| Vec::new(),
            manifests: Vec::new(),
            ended: day("2023-06-01"),
            left: day("2025-06-01"),
            settled: day("2026-04-01"),
        };
        for (project, since, has_ended) in [
            ("shop-archive", "2025-01-01", true),
            ("Old_Shop", "2025-01-01", true),
            ("shop-archive", "2026-01-01", false),
            ("mail-archive-search", "2025-01-01", false),
            ("shop", "2023-01-01", true),
        ] {
            assert_eq!(question.has_ended(project, day(since)), has_ended, "{project}");
        }
    }
}
