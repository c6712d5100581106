//! The last line of the formats for people.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::time::Duration;

use super::place::shown;
use super::style::Style;
use super::text;
use crate::cluster::is_kustomization;
use crate::finding::Severity;
use crate::report::{Aside, Coverage, Diagnostic, Needed, Reason, Report};
use crate::words::count;

/// Writes the last line: what was found in how much, what was not analysed and why, and how long it took.
pub(crate) fn write(report: &Report, style: &Style, out: &mut dyn Write) -> io::Result<()> {
    let coverage = &report.coverage;
    write!(out, "{} in {}{}", findings(report), manifests(coverage), aside(report))?;
    if coverage.built + coverage.charts + coverage.open.len() > 0 {
        write!(out, "; {}", built(coverage))?;
    }
    if !coverage.not_analysed.is_empty() {
        write!(out, "; not analysed: {}", not_analysed(coverage))?;
    }
    if !coverage.unseen.is_empty() {
        write!(out, "; not read from the cluster: {}", coverage.unseen.join(", "))?;
    }
    if let Some(elapsed) = style.elapsed {
        write!(out, "; {}", duration(elapsed))?;
    }
    writeln!(out)
}

fn findings(report: &Report) -> String {
    let kinds: Vec<_> = [Severity::Error, Severity::Warning, Severity::Info]
        .into_iter()
        .map(|severity| (severity, report.count(severity)))
        .filter(|&(_, number)| number > 0)
        .map(|(severity, number)| count(number, severity.name()))
        .collect();
    if kinds.is_empty() {
        let is_known = !report.aside.accepted.is_empty() || !report.aside.earlier.is_empty();
        let is_empty = report.coverage.analysed == 0;
        if is_known {
            "no new findings"
        } else if is_empty {
            "nothing to check"
        } else {
            "no findings"
        }
        .to_owned()
    } else {
        format!("{} ({})", count(report.diagnostics.len(), "finding"), kinds.join(", "))
    }
}

/// What was found besides: "no findings" is not what hundreds of accepted ones are.
fn aside(report: &Report) -> String {
    let Aside { accepted, earlier, minor } = &report.aside;
    let numbers = [
        (accepted.len(), "accepted"),
        (earlier.len(), "there before"),
        (report.silenced.len(), "exempted"),
        (minor.len(), "less severe"),
    ];
    let numbers =
        numbers.into_iter().filter(|&(number, _)| number > 0).map(|(number, what)| format!("{number} {what}"));
    let numbers: Vec<_> = numbers.collect();
    if numbers.is_empty() { String::new() } else { format!("; besides {}", numbers.join(", ")) }
}

/// From how many findings on errors are named once more at the end.
const MANY: usize = 10;

/// How many of them are.
const NAMED: usize = 5;

/// Names the errors below many findings, among which they are hard to find.
pub(crate) fn write_errors(report: &Report, style: &Style, out: &mut dyn Write) -> io::Result<()> {
    let errors: Vec<_> = report.diagnostics.iter().filter(|one| one.severity == Severity::Error).collect();
    if errors.is_empty() || report.diagnostics.len() <= MANY || errors.len() == report.diagnostics.len() {
        return Ok(());
    }
    let name = |error: &&Diagnostic| {
        let place = shown(report, error);
        format!("{}:{} {}", text::flat(place.file), place.start.line, error.rule.id)
    };
    writeln!(out, "{}", style.paint(Severity::Error.into(), &format!("{}:", count(errors.len(), "error"))))?;
    errors.iter().take(NAMED).map(name).try_for_each(|name| writeln!(out, "  {name}"))?;
    match errors.len().checked_sub(NAMED) {
        None | Some(0) => Ok(()),
        Some(more) => writeln!(out, "  and {more} more"),
    }
}

fn manifests(coverage: &Coverage) -> String {
    let manifests = count(coverage.manifests, "manifest");
    let checked = match coverage.analysed {
        analysed if analysed == coverage.manifests => String::new(),
        analysed => format!(" ({analysed} checked)"),
    };
    let files = count(coverage.files, "file");
    let aside: Vec<_> = [(coverage.not_kubernetes, "not Kubernetes"), (coverage.context_files, "more for context")]
        .into_iter()
        .filter(|&(number, _)| number > 0)
        .map(|(number, what)| format!("{number} {what}"))
        .collect();
    let aside = if aside.is_empty() { String::new() } else { format!(" ({})", aside.join(", ")) };
    format!("{manifests}{checked} from {files}{aside}")
}

/// What was built, what is not applied, and what could not be had.
fn built(coverage: &Coverage) -> String {
    let done = [(coverage.built, "kustomization", "built"), (coverage.charts, "chart", "rendered")];
    let done = done.into_iter().filter(|(number, ..)| *number > 0);
    let mut said =
        done.map(|(number, what, done)| format!("{} {done}", count(number, what))).collect::<Vec<_>>().join(", ");
    // What Helm has to say about a chart is too long for this line.
    let (short, long): (Vec<&Needed>, Vec<&Needed>) =
        coverage.open.iter().partition(|open| is_kustomization(&open.path) || open.needs == "Helm");
    let places = |open: &[&Needed]| open.iter().map(|open| &open.path).collect::<BTreeSet<_>>().len();
    let needs: BTreeSet<_> = short.iter().map(|open| open.needs.as_str()).collect();
    let needs: Vec<_> = needs.into_iter().collect();
    let needs = match &needs[..] {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        all => all.concat(),
    };
    // Right behind the kustomizations that were built, it is clear what is counted.
    let is_clear = coverage.built > 0 && coverage.charts == 0;
    let are_kustomizations = short.iter().all(|open| is_kustomization(&open.path));
    let incomplete = match places(&short) {
        number if !is_clear && are_kustomizations => count(number, "kustomization"),
        number => number.to_string(),
    };
    let without = [
        (!short.is_empty()).then(|| format!("{incomplete} incomplete without {needs}")),
        (!long.is_empty()).then(|| format!("{} incomplete", count(places(&long), "chart"))),
    ];
    let without = without.into_iter().flatten().collect::<Vec<_>>().join("; ");
    if !without.is_empty() {
        said = if said.is_empty() { without } else { format!("{said} ({without})") };
    }
    if coverage.left_out > 0 {
        let by = if is_clear { "them" } else { "kustomizations" };
        said += &format!(", {} left out by {by}", count(coverage.left_out, "file"));
    }
    said
}

fn not_analysed(coverage: &Coverage) -> String {
    let reasons: Vec<_> = [Reason::Template, Reason::Broken, Reason::Unreadable]
        .into_iter()
        .map(|reason| (reason, coverage.not_analysed.iter().filter(|left| left.reason == reason).count()))
        .filter(|&(_, number)| number > 0)
        .map(|(reason, number)| match reason {
            Reason::Template => count(number, reason.name()),
            Reason::Broken | Reason::Unreadable => format!("{number} {}", reason.name()),
        })
        .collect();
    reasons.join(", ")
}

/// A time as people say it.
pub(crate) fn duration(elapsed: Duration) -> String {
    match elapsed.as_millis() {
        millis @ 0..1000 => format!("{millis} ms"),
        _ => format!("{:.1} s", elapsed.as_secs_f64()),
    }
}
