//! What the files of a run are for, each by its place among the others.

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::HashMap;

use super::names::{APPLICATIONS, HOME_LABS};
use super::releases::Releases;
use super::{Purpose, is_for_users, is_part_of_course, speaks_for, teaches, telling, trial_or_lesson};
use crate::model::Object;
use crate::source::{Source, SourceId, Sources, Span};

/// How many numbered folders make a course of a project.
const SEVERAL: usize = 3;

/// What the files of a run are for.
#[derive(Clone, Default)]
pub(crate) struct Purposes {
    /// By the numbers of the files, each with its folder in the project.
    files: Vec<(Purpose, Arc<str>)>,
    /// Whether what tests read counts as used.
    tests_included: bool,
    /// Whether the project as a whole is a course, by its name or by `day1`, `day2` and so on.
    is_course: bool,
    /// The numbers of files that are called production, beside others that are not.
    for_users: BTreeSet<u32>,
    /// Those of files that are called a patch.
    patches: BTreeSet<u32>,
    /// Those of files that are called a sample, or a piece of something.
    samples: BTreeSet<u32>,
}

/// What files are called that may show only the lines in question.
const SAMPLES: &[&str] = &["example", "examples", "excerpt", "fragment", "sample", "samples", "snippet", "snippets"];

/// What the name of a file says.
#[derive(Copy, Clone)]
struct Name {
    purpose: Purpose,
    is_production: bool,
    is_patch: bool,
    is_sample: bool,
}

impl Name {
    fn of(file: &str) -> Self {
        let words = || file.split(['-', '_', '.']);
        Self {
            purpose: Purpose::of_name(file),
            is_production: names_production(file),
            is_patch: words().any(|word| word == "patch"),
            is_sample: words().any(|word| SAMPLES.iter().any(|it| word.eq_ignore_ascii_case(it))),
        }
    }
}

impl Purposes {
    pub(crate) fn new(sources: &Sources<'_>) -> Self {
        // Files come in the order of their paths, so that a folder is mostly that of the file before.
        let mut last = (Arc::from(""), Purpose::Use);
        let nowhere = Arc::clone(&last.0);
        // Projects call many folders alike, and many files.
        let mut known: HashMap<&str, Purpose> = HashMap::default();
        let mut names: HashMap<&str, Name> = HashMap::default();
        let mut files: Vec<(Purpose, Arc<str>)> = Vec::new();
        let mut releases = Releases::default();
        let (mut parts_of_course, mut for_users) = (BTreeSet::new(), BTreeSet::new());
        let (mut patches, mut samples) = (BTreeSet::new(), BTreeSet::new());
        let mut projects: Vec<&str> = Vec::new();
        let mut of_tests: BTreeSet<Arc<str>> = BTreeSet::new();
        for (id, source) in (0..).zip(sources.iter()) {
            let project = source.map(|source| source.location().get(..source.project).unwrap_or(""));
            projects.extend(project.filter(|project| projects.last() != Some(project)));
            let Some((folders, file)) = source.map(parts) else {
                files.push((Purpose::default(), Arc::clone(&nowhere)));
                continue;
            };
            if folders != &*last.0 {
                let purposes =
                    telling(folders).map(|name| *known.entry(name).or_insert_with(|| Purpose::of_folder(name)));
                last = (folders.into(), purposes.max().unwrap_or_default().max(Purpose::of_variant(folders)));
                let first = folders.split('/').next().unwrap_or(folders).to_ascii_lowercase();
                if is_part_of_course(&first) {
                    parts_of_course.insert(first);
                }
            }
            if file == "chainsaw-test.yaml" && (folders.contains("test") || folders.contains("chainsaw")) {
                of_tests.insert(Arc::clone(&last.0));
            }
            let name = *names.entry(file).or_insert_with(|| Name::of(file));
            if name.is_production {
                for_users.insert(id);
            }
            if name.is_patch {
                patches.insert(id);
            }
            if name.is_sample {
                samples.insert(id);
            }
            let kept = source.map_or(Purpose::Use, |source| Purpose::of_copy(source.within_project()));
            files.push((last.1.max(name.purpose).max(kept), Arc::clone(&last.0)));
            releases.add(files.len() - 1, source.map_or("", Source::within_project));
        }
        for id in releases.older() {
            files.get_mut(id).into_iter().for_each(|(purpose, _)| *purpose = Purpose::Aside.max(*purpose));
        }
        files.iter_mut().filter(|(_, folder)| of_tests.contains(folder)).for_each(|(it, _)| *it = Purpose::Test);
        let teaches = |project: &&str| teaches(project.rsplit('/').next().unwrap_or(project));
        let is_course = parts_of_course.len() >= SEVERAL || !projects.is_empty() && projects.iter().all(teaches);
        Self { files, tests_included: false, is_course, for_users, patches, samples }
    }

    /// Takes over what is known about the project as a whole.
    pub(in crate::cluster) fn belong_to(&mut self, project: &Self) {
        self.is_course = project.is_course;
    }

    /// Says which files nobody applies.
    pub(in crate::cluster) fn put_aside(&mut self, is_left_over: impl Fn(SourceId) -> bool) {
        let files = (0..).zip(&mut self.files).filter(|(id, _)| is_left_over(SourceId(*id)));
        files.for_each(|(_, (purpose, _))| *purpose = Purpose::Aside.max(*purpose));
    }

    /// Lets what tests read count as used, or not. Answers whether that is new.
    pub(in crate::cluster) fn include_tests(&mut self, wanted: bool) -> bool {
        std::mem::replace(&mut self.tests_included, wanted) != wanted
    }

    /// What an object is for: as its file, or as its namespace, unless that is an application's in production.
    pub(in crate::cluster) fn of(&self, object: &Object) -> Purpose {
        let tells = |namespace: &&str| !(APPLICATIONS.contains(namespace) && is_for_users(self.folder(object.span)));
        self.of_file(object.span).max(object.namespace().filter(tells).map_or(Purpose::Use, trial_or_lesson))
    }

    /// What the file of a place is for.
    pub(in crate::cluster) fn of_file(&self, place: Span) -> Purpose {
        match self.files.get(place.source.0 as usize) {
            Some((Purpose::Test, _)) if self.tests_included => Purpose::Use,
            Some((purpose, _)) if self.is_course => Purpose::Lesson.max(*purpose),
            Some((purpose, _)) => *purpose,
            None => Purpose::default(),
        }
    }

    /// Whether the file of a place is for a home lab, and for no trial there.
    pub(in crate::cluster) fn is_of_home_lab(&self, place: Span) -> bool {
        let mut trials = self.folder(place).split('/').filter(|name| trial_or_lesson(name) != Purpose::Use).peekable();
        trials.peek().is_some() && trials.all(|name| HOME_LABS.contains(&name))
    }

    /// Whether the file of a place is called production.
    pub(in crate::cluster) fn is_called_production(&self, place: Span) -> bool {
        self.for_users.contains(&place.source.0)
    }

    /// Whether the file of a place is called a patch.
    pub(in crate::cluster) fn is_called_patch(&self, place: Span) -> bool {
        self.patches.contains(&place.source.0)
    }

    /// Whether it is called a sample, or a piece of something.
    pub(in crate::cluster) fn is_called_sample(&self, place: Span) -> bool {
        self.samples.contains(&place.source.0)
    }

    /// Whether what is written in one place says something about what is written in another one.
    pub(in crate::cluster) fn speaks_for(&self, theirs: Span, ours: Span) -> bool {
        let is_for_users = |place: Span| self.is_called_production(place);
        let folders = (self.folder(theirs), self.folder(ours));
        if folders.0 == folders.1 {
            return is_for_users(ours) || !is_for_users(theirs);
        }
        speaks_for(folders.0, folders.1)
    }

    /// The folder of a place, within its project.
    pub(in crate::cluster) fn folder(&self, place: Span) -> &str {
        self.files.get(place.source.0 as usize).map_or("", |(_, folder)| folder)
    }
}

/// The folders that a file is in, and its name. What was built has the name of a folder.
pub(super) fn parts(source: &Source) -> (&str, &str) {
    let path = source.within_project();
    if let Some(parts) = source.is_built.then(|| by_deciding_values(path)).flatten() {
        return parts;
    }
    match path.rsplit_once('/') {
        Some((folders, file)) if file.contains('.') => (folders, file),
        None if path.contains('.') => ("", path),
        _ => (path, ""),
    }
}

/// The same for `shop with common.yaml and dev.yaml and secrets.yaml`, by the last of several files of values that says
/// what it is for.
fn by_deciding_values(title: &str) -> Option<(&str, &str)> {
    let (_, values) = title.split_once(" with ").filter(|(_, values)| values.contains(" and "))?;
    let mut end = title.len();
    values.rsplit(" and ").find_map(|given| {
        let up_to_it = title.get(..end)?;
        end = end.saturating_sub(given.len() + " and ".len());
        let (folders, file) = given.rsplit_once('/').unwrap_or(("", given));
        let purpose = telling(folders).map(Purpose::of_folder).fold(Purpose::of_name(file), Purpose::max);
        let decides = is_for_users(given) || purpose != Purpose::Use;
        decides.then(|| (up_to_it.rsplit_once('/').map_or("", |(folders, _)| folders), file))
    })
}

/// Whether a file is called production. One that begins with `live-` is called after its application: `live-chat.yaml`.
fn names_production(file: &str) -> bool {
    is_for_users(file.strip_prefix("live-").unwrap_or(file))
}
