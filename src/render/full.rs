//! The report for people: grouped by object, with the lines of the manifests, timelines and help.

use std::io::{self, Write};

use super::drawn::Drawn;
use super::excerpt::excerpts;
use super::snippet::Marked;
use super::statistics::write_most;
use super::style::{Ink, Style};
use super::usual::rest::{refused_charts, rendered_by, unused_values, without_images};
use super::{notes, snippet, summary, text, timeline};
use crate::finding::{Event, Fix, Phase, Timeline};
use crate::join::Join;
use crate::repair::Applicability;
use crate::report::{Diagnostic, Needed, NotAnalysed, Release, Report};
use crate::source::STDIN;

/// What need not be drawn again.
#[derive(Default)]
pub(super) struct Known {
    marks: Drawn<Marked>,
    /// What stands below the headings of timelines: most pods shut down alike.
    events: Drawn<Vec<Likeness>>,
}

/// What decides how an event is drawn: all of it, its times as bits.
type Likeness = (Phase, u64, Option<u64>, String);

fn likeness(event: &Event) -> Likeness {
    (event.phase, event.from.to_bits(), event.to.map(f64::to_bits), event.note.clone())
}

pub(crate) fn render(report: &Report, style: &Style, join: Join<'_>, out: &mut dyn Write) -> io::Result<()> {
    let same_group = |one: &Diagnostic, other: &Diagnostic| {
        (one.finding.span.source, &one.object, &one.origin) == (other.finding.span.source, &other.object, &other.origin)
    };
    let known = Known::default();
    super::each(report, join, out, &|number, diagnostic, out| {
        let last = number.checked_sub(1).and_then(|before| report.diagnostics.get(before));
        if last.is_none_or(|last| !same_group(last, diagnostic)) {
            writeln!(out, "{}", style.paint(Ink::Strong, &header(report, diagnostic)))?;
        }
        write_diagnostic(report, diagnostic, &known, style, out)?;
        writeln!(out)
    })?;
    if style.quiet {
        return Ok(());
    }
    write_not_analysed(report, style, out)?;
    write_counts(report, style, out)?;
    if let Some(fixable) = fixable(report) {
        writeln!(out, "{fixable}")?;
    }
    summary::write_errors(report, style, out)?;
    summary::write(report, style, out)
}

pub(super) fn header(report: &Report, diagnostic: &Diagnostic) -> String {
    let source = report.sources.get(diagnostic.finding.span.source.0 as usize);
    let rendered = source.map_or("", |source| &source.path);
    let file = match (&diagnostic.origin, diagnostic.source_file()) {
        (Some(_), Some(file)) => format!("{file}, rendered"),
        (Some(origin), None) => format!("{rendered}, rendered from {}", origin.path),
        (None, _) => rendered.to_owned(),
    };
    match &diagnostic.object {
        Some(object) if diagnostic.is_live && rendered == STDIN => text::flat(&object.to_string()),
        Some(object) => text::flat(&format!("{object} in {file}")),
        None => text::flat(&file),
    }
}

pub(super) fn write_diagnostic(
    report: &Report,
    diagnostic: &Diagnostic,
    known: &Known,
    style: &Style,
    out: &mut dyn Write,
) -> io::Result<()> {
    let finding = &diagnostic.finding;
    let excerpts = excerpts(report, diagnostic, style);
    out.write_all(snippet::draw(diagnostic, excerpts, &known.marks, style)?.as_bytes())?;
    for (number, label) in finding.related.iter().enumerate().take(notes::RELATED) {
        if let Some(object) = diagnostic.beside(number) {
            write_note(Ink::Faint, &text::flat(&object.to_string()), &text::flat(&label.message), style, out)?;
        }
    }
    if let Some(more) = notes::more_related(diagnostic) {
        writeln!(out, "  {more}")?;
    }
    if let Some(timeline) = &finding.timeline {
        write_timeline(timeline, &known.events, style, out)?;
    }
    if let Some(help) = &finding.help {
        write_note(Ink::Good, "help", help, style, out)?;
    }
    if let Some(options) = finding.fix.as_ref().and_then(options) {
        write_note(Ink::Good, "fix", options, style, out)?;
    }
    if let Some(why) = finding.by_hand.filter(|why| finding.help.as_ref().is_none_or(|help| !help.contains(why))) {
        write_note(Ink::Faint, "fix", &format!("by hand: {why}"), style, out)?;
    }
    writeln!(out, "  {} {}", style.paint(Ink::Faint, "see:"), diagnostic.rule.explained_by())
}

/// How many findings can be fixed, and by which option.
pub(super) fn fixable(report: &Report) -> Option<String> {
    let fixes = report.diagnostics.iter().filter_map(|diagnostic| diagnostic.finding.fix.as_ref());
    let number = |of| fixes.clone().filter(|fix| fix.applicability == of).count();
    match (number(Applicability::Safe), number(Applicability::Unsafe)) {
        (0, 0) => None,
        (safe, 0) => Some(format!("{safe} fixable with `--fix`")),
        (0, risky) => Some(format!("{risky} fixable with `--fix --unsafe-fixes`")),
        (safe, risky) => Some(format!("{safe} fixable with `--fix`, {risky} more with `--unsafe-fixes`")),
    }
}

/// The options that apply a fix.
fn options(fix: &Fix) -> Option<&'static str> {
    match fix.applicability {
        Applicability::Safe => Some("`--fix` does it"),
        Applicability::Unsafe => Some("`--fix --unsafe-fixes` does it, to be looked at"),
        Applicability::Shown => None,
    }
}

fn write_timeline(
    timeline: &Timeline,
    drawn: &Drawn<Vec<Likeness>>,
    style: &Style,
    out: &mut dyn Write,
) -> io::Result<()> {
    let style = Style { width: style.width.saturating_sub(2), ..style.clone() };
    writeln!(out, "\n  {}", timeline::heading(timeline))?;
    let events = timeline.events.iter().map(likeness).collect();
    let lines = drawn.get(events, |_| Ok(timeline::draw_events(&timeline.events, &style).join("\n")))?;
    for line in lines.lines() {
        writeln!(out, "  {line}")?;
    }
    writeln!(out)
}

pub(super) fn write_note(ink: Ink, name: &str, note: &str, style: &Style, out: &mut dyn Write) -> io::Result<()> {
    let indent = text::width(name) + 4;
    let room = style.width.saturating_sub(indent);
    for (number, line) in text::wrap(note, room, room).iter().enumerate() {
        if number == 0 {
            writeln!(out, "  {} {line}", style.paint(ink, &format!("{name}:")))?;
        } else {
            writeln!(out, "{:indent$}{line}", "")?;
        }
    }
    Ok(())
}

/// How many places that were not analysed are listed.
const LISTED: usize = 10;

/// Lists what was not analysed, but not again what a diagnostic tells.
fn write_not_analysed(report: &Report, style: &Style, out: &mut dyn Write) -> io::Result<()> {
    let left = notes::not_analysed(report);
    let releases = &report.coverage.releases;
    let lines: Vec<String> = unused_values(report).into_iter().chain(without_images(report)).collect();
    if left.is_empty() && releases.is_empty() && lines.is_empty() {
        return Ok(());
    }
    writeln!(out, "{}", style.paint(Ink::Strong, "not analysed"))?;
    lines.iter().try_for_each(|line| writeln!(out, "  {line}"))?;
    for release in releases.iter().take(LISTED) {
        let Release { kind, path, name, .. } = release;
        let said = text::flat(&format!("{path}: {kind} `{name}`, which a controller renders"));
        writeln!(out, "  {said}: {}", rendered_by(release))?;
    }
    for Needed { path, line, needs } in refused_charts(report).take(LISTED) {
        writeln!(out, "  {}", text::flat(&format!("{path}:{line}: the chart lacks something: {needs}")))?;
    }
    for NotAnalysed { path, line, reason } in left.iter().take(LISTED) {
        let why = notes::why(*reason);
        writeln!(out, "  {}:{line}: {why}", text::flat(path))?;
    }
    let more = left.len().saturating_sub(LISTED) + releases.len().saturating_sub(LISTED);
    if more > 0 {
        writeln!(out, "  and {more} more")?;
    }
    writeln!(out)
}

/// From how many findings on they are counted by rule.
const MANY: usize = 50;

/// How many folders are named; `--statistics` names all.
const FOLDERS: usize = 10;

fn write_counts(report: &Report, style: &Style, out: &mut dyn Write) -> io::Result<()> {
    if report.diagnostics.len() + report.aside.accepted.len() + report.silenced.len() <= MANY {
        return Ok(());
    }
    write_most(report, style, FOLDERS, out)?;
    writeln!(out)
}
