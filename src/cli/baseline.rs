//! Reading, using and writing the files of accepted findings.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

use super::args::Check;
use super::discover::Input;
use super::exit::{Exit, Failure};
use super::paths::slashes;
use super::{output, terminal};
use crate::baseline::{Baseline, Entry, Ground, Objects, Sorted};
use crate::config::Settings;
use crate::lint::File;
use crate::report::{Diagnostic, Report};
use crate::rules::RULES;
use crate::source::{Role, Source, Sources, way};

/// How many stale entries are told one by one.
const TOLD: usize = 5;

/// The baselines of a run: the one of the command line, or those that configurations name.
#[derive(Default)]
pub(super) struct Baselines {
    all: Vec<Known>,
    /// Whether the only one holds for all files.
    is_named: bool,
}

struct Known {
    file: PathBuf,
    /// Of the file, like the location of a source, with a `/` behind it.
    folder: String,
    /// Empty when it is to be written, and cannot be read.
    baseline: Baseline,
}

/// What is in the files that were read: for entries whose file was moved.
#[derive(Default)]
pub(super) struct Around {
    objects: Vec<(String, String)>,
    files: Vec<String>,
    unclear: Vec<String>,
    /// Whether all that there is was read.
    is_whole: bool,
}

impl Around {
    /// Of the files that were read, and of those that were left out.
    pub(super) fn of<'f>(files: impl IntoIterator<Item = &'f File>, left_out: &[Input], is_whole: bool) -> Self {
        let mut around = Self { is_whole, ..Self::default() };
        for file in files {
            let location = file.source().location();
            around.objects.extend(file.objects().map(|object| (object.to_string(), location.to_owned())));
            around.files.push(location.to_owned());
            if file.is_unclear() {
                around.unclear.push(location.to_owned());
            }
        }
        around.unclear.extend(left_out.iter().map(|input| input.location().into_owned()));
        around
    }

    /// The same, with the files named from a folder.
    pub(super) fn seen_from(&self, folder: &str) -> Objects {
        let mut objects = Objects::default();
        if self.is_whole {
            self.objects.iter().for_each(|(object, location)| objects.add(object.clone(), &way(folder, location)));
            objects.present = self.files.iter().map(|location| way(folder, location)).collect();
        }
        self.unclear.iter().for_each(|location| objects.add_unclear(way(folder, location)));
        objects
    }
}

impl Baselines {
    /// Reads the baselines.
    pub(super) fn read(
        options: &Check,
        settings: &Settings,
        bytes: &dyn Fn(&Path) -> io::Result<Vec<u8>>,
    ) -> Result<Self, Failure> {
        let is_named = options.baseline.is_some();
        let files: Vec<PathBuf> = match &options.baseline {
            Some(file) => vec![file.clone()],
            None if options.isolated => Vec::new(),
            None => settings.baselines().map(|path| PathBuf::from(&path.location)).collect(),
        };
        if files.is_empty() && (options.write_baseline || options.update_baseline || options.fail_on_stale) {
            return Err(Failure::new("there is no baseline")
                .help("name a file with `--baseline FILE`, or with `baseline: FILE` in lameduck.yaml"));
        }
        let baseline = |file: &Path| {
            if !options.write_baseline {
                return read(file, bytes);
            }
            let is_there = file.metadata().is_ok_and(|it| it.is_file() && it.len() > 0);
            let lost = |failure: Failure| {
                terminal::warn(&failure.help("it is written anew, with the findings of this run alone"));
            };
            Ok(is_there.then(|| read(file, bytes).map_err(lost).ok()).flatten().unwrap_or_default())
        };
        Self::open(files, is_named, &baseline)
    }

    /// Reads the baselines that configurations name.
    pub(super) fn of_settings(
        settings: &Settings,
        bytes: &dyn Fn(&Path) -> io::Result<Vec<u8>>,
    ) -> Result<Self, Failure> {
        let files = settings.baselines().map(|path| PathBuf::from(&path.location)).collect();
        Self::open(files, false, &|file| read(file, bytes))
    }

    fn open(
        files: Vec<PathBuf>,
        is_named: bool,
        baseline: &dyn Fn(&Path) -> Result<Baseline, Failure>,
    ) -> Result<Self, Failure> {
        let here = std::env::current_dir().unwrap_or_default();
        let mut all: Vec<Known> = Vec::new();
        for file in files {
            let physical = super::paths::physical_file(&here.join(&file));
            let folder =
                physical.parent().map_or(String::new(), |folder| format!("{}/", slashes(folder).trim_end_matches('/')));
            if all.iter().all(|known| known.file != file) {
                let baseline = baseline(&file)?;
                all.push(Known { file, folder, baseline });
            }
        }
        Ok(Self { all, is_named })
    }

    /// Where each baseline lies, and which objects there are around it.
    pub(super) fn grounds(&self, around: &Around) -> Vec<Ground> {
        let ground = |known: &Known| Ground { folder: known.folder.clone(), objects: around.seen_from(&known.folder) };
        self.all.iter().map(ground).collect()
    }

    /// Whether nothing is accepted.
    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Writes all findings of a report to the baselines of their files. What these accept outside of the given paths
    /// stays, and in files that could not be analysed.
    pub(super) fn write(
        &self,
        report: &Report,
        settings: &Settings,
        paths: &[PathBuf],
        around: &Around,
    ) -> Result<Exit, Failure> {
        let looked_at = looked_at(report);
        let named: Vec<PathBuf> = paths.iter().map(|path| super::paths::physical_file(path)).collect();
        let unread: BTreeSet<&str> = report.coverage.not_analysed.iter().map(|it| it.path.as_str()).collect();
        let unread: BTreeSet<&str> =
            report.sources.iter().filter(|it| unread.contains(&*it.path)).map(Source::location).collect();
        let stays = |location: &str| {
            let is_outside = !named.is_empty() && !named.iter().any(|path| Path::new(location).starts_with(path));
            is_outside && !looked_at.contains(location) || unread.contains(location)
        };
        let sources = Sources::from(&*report.sources);
        for (known, ground) in self.all.iter().zip(self.grounds(around)) {
            let here = report.diagnostics.iter().filter(|diagnostic| self.holds(known, diagnostic, &sources, settings));
            let here: Vec<Diagnostic> = here.cloned().collect();
            let mut baseline = Baseline::beside(&here, &sources, &known.folder);
            let outcome = known.baseline.sort_out(here, &sources, &ground, "");
            baseline.keep(known.baseline.unmet(&outcome).filter(|entry| stays(&known.location(entry, &outcome))));
            output::write(Some(&known.file), |out| out.write_all(baseline.to_text().as_bytes()))?;
        }
        Ok(Exit::Clean)
    }

    /// Takes the accepted findings out of a report. Answers with what became of the entries.
    pub(super) fn apply(&self, report: &mut Report, settings: &Settings, around: &Around) -> Vec<Sorted> {
        let sources = Sources::from(&*report.sources);
        let diagnostics = std::mem::take(&mut report.diagnostics);
        let (new, mut outcomes) = self.sort_out(diagnostics, &sources, settings, &self.grounds(around));
        report.diagnostics = new;
        for sorted in &mut outcomes {
            report.aside.accepted.append(&mut sorted.accepted);
        }
        report.sort();
        outcomes
    }

    /// The findings that no baseline accepts, and what became of the entries of each.
    pub(super) fn sort_out(
        &self,
        mut diagnostics: Vec<Diagnostic>,
        sources: &Sources<'_>,
        settings: &Settings,
        grounds: &[Ground],
    ) -> (Vec<Diagnostic>, Vec<Sorted>) {
        let mut outcomes = Vec::new();
        for (known, ground) in self.all.iter().zip(grounds) {
            let holds = |diagnostic: &Diagnostic| self.holds(known, diagnostic, sources, settings);
            let (here, others): (Vec<_>, Vec<_>) = diagnostics.into_iter().partition(holds);
            let mut sorted = known.baseline.sort_out(here, sources, ground, "when it was accepted");
            diagnostics = others;
            diagnostics.append(&mut sorted.new);
            outcomes.push(sorted);
        }
        (diagnostics, outcomes)
    }

    /// Says which entries are stale, and with `--update-baseline` takes them out. Answers whether there are some left.
    pub(super) fn look_after(
        &self,
        outcomes: &[Sorted],
        report: &Report,
        options: &Check,
        settings: &Settings,
        around: &Around,
    ) -> Result<bool, Failure> {
        let looked_at = LazyCell::new(|| looked_at(report));
        let mut is_stale = false;
        for (known, outcome) in self.all.iter().zip(outcomes) {
            let objects = around.seen_from(&known.folder);
            let stale = |entry: &Entry| {
                let location = known.location(entry, outcome);
                let rule = RULES.iter().find(|rule| rule.id == entry.rule);
                if !settings.includes(&location) {
                    return true;
                }
                let ran = rule.is_none_or(|rule| settings.of(&location).selects(rule));
                let is_there = Path::new(&location).exists();
                ran && !(is_there && objects.is_unclear(&way(&known.folder, &location)))
                    && (looked_at.contains(location.as_str()) || around.is_whole && !is_there)
            };
            if options.update_baseline {
                known.update(outcome, stale)?;
            } else {
                let stale: Vec<&Entry> = known.baseline.unmet(outcome).filter(|entry| stale(entry)).collect();
                known.tell(&stale);
                is_stale |= !stale.is_empty();
            }
        }
        Ok(is_stale)
    }

    fn holds(&self, known: &Known, diagnostic: &Diagnostic, sources: &Sources<'_>, settings: &Settings) -> bool {
        let location = || Some(sources.get(diagnostic.finding.span.source)?.location());
        let named = || settings.baseline_of(location()?);
        self.is_named || named().is_some_and(|path| Path::new(&path.location) == known.file)
    }
}

impl Known {
    /// Where the file of an entry is. Version 1 counts from the working directory.
    fn location(&self, entry: &Entry, outcome: &Sorted) -> String {
        let here = std::env::current_dir().and_then(std::fs::canonicalize).unwrap_or_default();
        let folder = if entry.is_of_version_1() { here } else { PathBuf::from(&self.folder) };
        slashes(&super::paths::physical_file(&folder.join(outcome.file_of(entry)))).into_owned()
    }

    fn shown(&self) -> String {
        let here = std::env::current_dir().and_then(std::fs::canonicalize).unwrap_or_default();
        super::paths::shown(&self.file, &here)
    }

    fn update(&self, outcome: &Sorted, stale: impl Fn(&Entry) -> bool) -> Result<(), Failure> {
        let updated = self.baseline.updated(outcome, &stale);
        let dropped = self.baseline.unmet(outcome).filter(|entry| stale(entry)).count();
        let moved = self.baseline.number_moved(outcome);
        let text = updated.to_text();
        if text != self.baseline.to_text() {
            output::write(Some(&self.file), |out| out.write_all(text.as_bytes()))?;
        }
        let left = updated.len();
        terminal::tell(&format!("updated `{}`: {dropped} dropped, {moved} moved, {left} left", self.shown()));
        Ok(())
    }

    fn tell(&self, stale: &[&Entry]) {
        let shown = self.shown();
        for entry in stale.iter().take(TOLD) {
            let what = format!("{} in {}: the finding is gone", entry.rule, entry.file);
            terminal::warn(&Failure::new(format!("the baseline `{shown}` has a stale entry, {what}")));
        }
        if stale.len() > TOLD {
            let more = stale.len() - TOLD;
            terminal::warn(&Failure::new(format!("the baseline `{shown}` has {more} more stale entries")));
        }
        if !stale.is_empty() {
            let failure = Failure::new("stale entries can hide new findings");
            terminal::warn(&failure.help("take them out with `--update-baseline`, which accepts nothing new"));
        }
    }
}

/// The locations of the files to report in.
fn looked_at(report: &Report) -> BTreeSet<&str> {
    report.sources.iter().filter(|source| source.role == Role::Focus).map(Source::location).collect()
}

/// Reads the findings of the baseline.
fn read(file: &Path, bytes: &dyn Fn(&Path) -> io::Result<Vec<u8>>) -> Result<Baseline, Failure> {
    let shown = file.display();
    let text = bytes(file).map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).map_err(|error| {
        Failure::new(format!("could not read the baseline `{shown}`: {error}"))
            .help("write one with `--write-baseline` first")
    })?;
    Baseline::read(&text).map_err(|error| {
        Failure::new(format!("could not read the baseline `{shown}`: {error}"))
            .help("write it anew with `--write-baseline`")
    })
}
