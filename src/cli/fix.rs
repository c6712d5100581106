//! `--fix` and `--diff`: what is found is repaired, or shown as it would be.

mod unseen;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::path::Path;

use similar::{Algorithm, ChangeTag, TextDiff};

use self::unseen::Unseen;
use super::args::Check;
use super::charts::Rendered;
use super::discover::{Input, Origin};
use super::exit::{Exit, Failure};
use super::progress::Progress;
use super::read::{Texts, Unreadable};
use super::{output, read, terminal};
use crate::finding::Severity;
use crate::fix::{self, FixedFile, Found, Outcome};
use crate::lint::File;
use crate::repair::Applicability;
use crate::report::{Diagnostic, Report};
use crate::source::{Role, SourceId, to_u32};
use crate::words::count;

/// What fixing needs to know of a run.
pub(super) struct Fixing<'r> {
    pub(super) options: &'r Check,
    /// What was read, to be read once more with the fixes in it.
    pub(super) inputs: &'r [Input],
    pub(super) unreadable: &'r [Unreadable],
    /// What the configuration leaves out. A fix may harm that, too.
    pub(super) left_out: &'r [Input],
    /// The charts, which are rendered again when a fix changes them.
    pub(super) charts: &'r Rendered<'r>,
    pub(super) lint: &'r dyn Fn(Vec<File>) -> Report,
    /// Asks all rules, and keeps nothing quiet.
    pub(super) audit: &'r dyn Fn(&[&File]) -> Vec<Diagnostic>,
    /// Takes out what a baseline accepts.
    pub(super) accept: &'r dyn Fn(&mut Report),
    /// The lowest severity that makes the exit code 1.
    pub(super) threshold: Option<Severity>,
}

/// What is left to do.
pub(super) enum Done {
    /// Nothing: standard output has what was asked for.
    Printed(Exit),
    /// To report what could not be fixed.
    Left(Box<Report>),
}

/// How applicable a fix has to be at least.
fn least(options: &Check) -> Applicability {
    if options.unsafe_fixes { Applicability::Unsafe } else { Applicability::Safe }
}

impl Fixing<'_> {
    pub(super) fn run(&self, report: Report) -> Result<Done, Failure> {
        self.refuse_pipes()?;
        let least = least(self.options);
        let mut left = Vec::new();
        let mut unseen = Unseen::new(self.charts);
        let mut sift = |mut report: Report| {
            unseen.settle(&mut report, least);
            self.keep_to_what_was_asked_for(report, &mut left)
        };
        let left_out = LazyCell::new(|| self.read_left_out());
        let audit = |files: &[File]| (self.audit)(&files.iter().chain(&*left_out).collect::<Vec<_>>());
        let at_first = || audit(&self.read_again(&BTreeMap::new()));
        let mut outcome = fix::in_watched_rounds(sift(report), &at_first, least, |texts| {
            let files = self.read_again(texts);
            Found { all: audit(&files), report: sift(self.lint_again(files)) }
        });
        say_what_is_left(&left, least);
        for why in &unseen.in_the_way {
            terminal::tell(&format!("left out fixes: {why}"));
        }
        outcome.report.diagnostics.append(&mut left);
        outcome.report.sort();
        if self.options.diff {
            return show(&outcome);
        }
        let mut to_stdout = false;
        for file in &outcome.files {
            match self.inputs.get(file.source.0 as usize).map(|input| &input.origin) {
                Some(Origin::File(path)) => replace(path, file)?,
                _ => to_stdout = true,
            }
        }
        say(&outcome, "fixed");
        if wakes_findings(&outcome) {
            terminal::tell(
                "a file that was fixed counts as in use: what was an info there for its age may weigh more now",
            );
            let texts = outcome.files.iter().map(|file| (file.source, file.after.clone())).collect();
            let before = std::mem::replace(&mut outcome.report, self.lint_again(self.read_again(&texts)));
            unseen.settle(&mut outcome.report, least);
            leave_out_again(&mut outcome.report, &before);
        }
        match self.stdin() {
            None => Ok(Done::Left(Box::new(outcome.report))),
            Some(text) => {
                let fixed = outcome.files.first().filter(|_| to_stdout).map(|file| file.after.as_bytes());
                output::write(None, |out| out.write_all(fixed.unwrap_or(text)))?;
                Ok(Done::Printed(Exit::verdict(&outcome.report, self.threshold)))
            }
        }
    }

    /// Takes findings out whose fixes are for files that nobody asked about: without a path, those outside of the working
    /// directory.
    fn keep_to_what_was_asked_for(&self, mut report: Report, left: &mut Vec<Diagnostic>) -> Report {
        let is_here = |input: &Input| !input.path.starts_with("../") && !Path::new(&input.path).is_absolute();
        let may_change = |id: SourceId| {
            let input = self.inputs.get(id.0 as usize);
            input.is_some_and(|input| input.role == Role::Focus && (!self.options.paths.is_empty() || is_here(input)))
        };
        let edits = |diagnostic: &Diagnostic| {
            let fix = diagnostic.finding.fix.as_ref();
            fix.is_none_or(|fix| fix.edits.iter().all(|edit| may_change(edit.span.source)))
        };
        (report.diagnostics, *left) = std::mem::take(&mut report.diagnostics).into_iter().partition(edits);
        report
    }

    /// A pipe can be read only once, and what was fixed has nowhere to go.
    fn refuse_pipes(&self) -> Result<(), Failure> {
        let is_pipe = |input: &&Input| matches!(input.origin, Origin::Pipe(_));
        match self.inputs.iter().find(is_pipe) {
            Some(pipe) => Err(Failure::new(format!("could not fix `{}`: it is no file", pipe.path))
                .help("give `-` for standard input; the fixed text goes to standard output")),
            None => Ok(()),
        }
    }

    fn read_again(&self, texts: &BTreeMap<SourceId, String>) -> Vec<File> {
        let mut inputs = self.inputs.to_vec();
        for (id, text) in texts {
            if let Some(input) = inputs.get_mut(id.0 as usize) {
                input.origin = Origin::Text(text.clone().into_bytes(), input.file().map(Path::to_owned));
            }
        }
        let text =
            |(id, text): (&SourceId, &String)| Some((self.inputs.get(id.0 as usize)?.file()?.to_owned(), text.clone()));
        let texts = texts.iter().filter_map(text).collect();
        let (mut files, _) = read::read(inputs, Texts::Whole, &Progress::start(true));
        self.charts.renew(&mut files, texts);
        files
    }

    /// The files that are left out, numbered behind all others.
    fn read_left_out(&self) -> Vec<File> {
        let id = |index| SourceId(to_u32(self.inputs.len() + index));
        read::read_numbered(self.left_out.to_vec(), id, Texts::Whole, &Progress::start(true)).0
    }

    fn lint_again(&self, files: Vec<File>) -> Report {
        let mut report = (self.lint)(files);
        read::note_unreadable(&mut report, self.unreadable);
        (self.accept)(&mut report);
        report
    }

    /// Standard input, if that is what was checked.
    fn stdin(&self) -> Option<&[u8]> {
        self.inputs.iter().find_map(|input| match &input.origin {
            Origin::Text(bytes, _) => Some(bytes.as_slice()),
            Origin::Pipe(_) | Origin::File(_) => None,
        })
    }
}

/// Takes those fixes out of a report that `--fix` would leave out, where charts have any. Beside Helm's time, that of the look
/// through the repository hardly counts.
pub(super) fn promise_no_more(report: &mut Report, charts: &Rendered<'_>) {
    let is_of_chart = |it: &Diagnostic| it.built.as_ref().is_some_and(|built| !built.wishes.is_empty());
    if report.diagnostics.iter().any(|it| it.finding.fix.is_some() && is_of_chart(it)) {
        Unseen::new(charts).settle(report, Applicability::Unsafe);
    }
}

/// Whether fixes change a file with findings that were infos for its age. Once it is written, they are not.
fn wakes_findings(outcome: &Outcome) -> bool {
    let changed: BTreeSet<SourceId> = outcome.files.iter().map(|file| file.source).collect();
    outcome
        .report
        .diagnostics
        .iter()
        .any(|it| it.unchanged_since.is_some() && changed.contains(&it.finding.span.source))
}

/// Takes those fixes out of a report that an earlier one about the same texts has left to be made by hand.
fn leave_out_again(report: &mut Report, before: &Report) {
    let key = |it: &Diagnostic| (it.rule.id, it.finding.span);
    let left = before.diagnostics.iter().filter(|it| it.finding.fix.is_none());
    let reasons: BTreeMap<_, _> = left.filter_map(|it| Some((key(it), it.finding.by_hand?))).collect();
    for diagnostic in &mut report.diagnostics {
        if let Some(why) = reasons.get(&key(diagnostic)) {
            (diagnostic.finding.fix, diagnostic.finding.by_hand) = (None, Some(*why));
        }
    }
}

/// Says on standard error what could be fixed in files that nobody asked about.
fn say_what_is_left(left: &[Diagnostic], least: Applicability) {
    let fixes = left.iter().filter_map(|diagnostic| diagnostic.finding.fix.as_ref());
    let fixes: Vec<_> = fixes.filter(|fix| fix.applicability >= least && !fix.edits.is_empty()).collect();
    let files: BTreeSet<SourceId> = fixes.iter().flat_map(|fix| &fix.edits).map(|edit| edit.span.source).collect();
    if !fixes.is_empty() {
        let (findings, files) = (count(fixes.len(), "finding"), count(files.len(), "file"));
        terminal::tell(&format!("left {findings} in {files} elsewhere: give the paths to fix these, too"));
    }
}

/// Writes a file, unless somebody else did meanwhile.
fn replace(path: &Path, file: &FixedFile) -> Result<(), Failure> {
    let failed = |error: io::Error| Failure::new(format!("could not fix `{}`: {error}", file.path));
    if output::replace(path, &file.before, &file.after).map_err(failed)? {
        return Ok(());
    }
    let failure = Failure::new(format!("did not fix `{}`: it changed while it was checked", file.path));
    Err(failure.help("run it again"))
}

/// Prints what would change.
fn show(outcome: &Outcome) -> Result<Done, Failure> {
    let color = terminal::is_colored();
    output::write(None, |out| outcome.files.iter().try_for_each(|file| write_diff(file, color, out)))?;
    say(outcome, "would fix");
    say_what_is_by_hand(&outcome.report);
    Ok(Done::Printed(if outcome.files.is_empty() { Exit::Clean } else { Exit::Findings }))
}

/// Says why errors and warnings have no fix after all: there is no report beside a diff.
fn say_what_is_by_hand(report: &Report) {
    let mut reasons: BTreeMap<&str, usize> = BTreeMap::new();
    for why in report.diagnostics.iter().filter(|it| it.severity > Severity::Info).filter_map(|it| it.finding.by_hand) {
        *reasons.entry(why).or_default() += 1;
    }
    for (why, findings) in reasons {
        terminal::tell(&format!("{} to fix by hand: {why}", count(findings, "finding")));
    }
}

/// A unified diff, as `patch` and `git apply` read it.
fn write_diff(file: &FixedFile, color: bool, out: &mut dyn Write) -> io::Result<()> {
    let diff = TextDiff::configure().algorithm(Algorithm::Patience).diff_lines(&file.before, &file.after);
    let mut painted = |style: &str, text: &str| {
        if color { write!(out, "\x1b[{style}m{text}\x1b[0m") } else { write!(out, "{text}") }
    };
    painted("1", &format!("--- a/{0}\n+++ b/{0}\n", file.path))?;
    for hunk in diff.unified_diff().context_radius(3).iter_hunks() {
        painted("36", &format!("{}\n", hunk.header()))?;
        for change in hunk.iter_changes() {
            let (style, sign) = match change.tag() {
                ChangeTag::Delete => ("31", '-'),
                ChangeTag::Insert => ("32", '+'),
                ChangeTag::Equal => ("0", ' '),
            };
            let line_break = if change.missing_newline() { "\n\\ No newline at end of file\n" } else { "" };
            painted(style, &format!("{sign}{}{line_break}", change.value()))?;
        }
    }
    Ok(())
}

/// Says on standard error how much was done.
fn say(outcome: &Outcome, done: &str) {
    let (findings, files) = (outcome.fixed.len(), outcome.files.len());
    let text = match findings {
        0 => "nothing to fix".to_owned(),
        _ => format!("{done} {} in {}", count(findings, "finding"), count(files, "file")),
    };
    terminal::tell(&text);
    if !outcome.settled {
        let failure =
            Failure::new("some fixes bring about again what others repair, so the rounds ended early".to_owned());
        terminal::warn(&failure.help("look at the changes, and choose with `--select` which rules may fix"));
    }
}
