//! What is written when no format is named: the worst first, each cause once, in as much detail as there is room for.
//!
//! A few findings look as [`super::full`] shows them. Of many, the first screen names the cause of every error, and all
//! of it is a page, not a log.

mod brief;
mod causes;
pub(super) mod rest;

use std::io::{self, Write};

use self::causes::Cause;
use super::full::{self, Known};
use super::style::{Ink, Style};
use super::summary;
use crate::finding::Severity;
use crate::report::{Diagnostic, Report};

/// What the caller knows and a report does not.
#[derive(Clone, Debug)]
pub(crate) struct Asked {
    /// Whether infos were asked for; else they are only counted.
    pub(crate) infos: bool,
    /// Whether files of tests are judged as all others.
    pub(crate) tests: bool,
    /// The command that ran, without its options: what can be typed next begins with it.
    pub(crate) command: String,
}

/// Up to how many findings each is told.
const FEW: usize = 10;

/// How many lines errors may take: a screen of 50, without the heading.
const SCREEN: usize = 46;

/// How many lines all others may take.
const PAGE: usize = 120;

pub(crate) fn render(report: &Report, asked: &Asked, style: &Style, out: &mut dyn Write) -> io::Result<()> {
    let is_shown = |diagnostic: &&Diagnostic| asked.infos || diagnostic.severity > Severity::Info;
    let shown: Vec<&Diagnostic> = report.diagnostics.iter().filter(is_shown).collect();
    let page = Page { report, asked, style, known: Known::default() };
    if shown.len() <= FEW {
        out.write_all(&page.draw(Detail::Full, &causes::alike(report, &shown), usize::MAX)?.unwrap_or_default())?;
    } else {
        page.write_many(&shown, out)?;
    }
    if style.quiet {
        return Ok(());
    }
    rest::write(report, asked, style, out)?;
    summary::write(report, style, out)
}

/// How much is said about a cause.
#[derive(Copy, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    /// The lines of the manifest, what happens when, what to write.
    Full,
    /// What is wrong, where, and what to write.
    Brief,
    /// The first place, and what the rule finds where there is room for it.
    Rule,
}

/// Some causes, drawn.
struct Section {
    detail: Detail,
    causes: usize,
    text: Vec<u8>,
}

struct Page<'r> {
    report: &'r Report,
    asked: &'r Asked,
    style: &'r Style,
    known: Known,
}

impl Page<'_> {
    /// Writes more findings than anybody reads one by one.
    fn write_many(&self, shown: &[&Diagnostic], out: &mut dyn Write) -> io::Result<()> {
        let causes = causes::causes(self.report, shown);
        let (errors, others): (Vec<_>, Vec<_>) =
            causes.into_iter().partition(|cause| cause.severity == Severity::Error);
        let errors = self.fit(&errors, Detail::Full, SCREEN)?;
        let others = self.fit(&others, errors.detail, PAGE)?;
        let causes = errors.causes + others.causes;
        if causes > 1 && !self.style.quiet {
            let is_live = shown.iter().any(|finding| finding.is_live);
            brief::write_heading(shown.len(), causes, is_live, self.asked, self.style, out)?;
        }
        out.write_all(&errors.text)?;
        out.write_all(&others.text)
    }

    /// Draws causes in as much detail as there is room for, and in no more than `most`.
    fn fit(&self, causes: &[Cause<'_>], most: Detail, room: usize) -> io::Result<Section> {
        for detail in [Detail::Full, Detail::Brief].into_iter().filter(|detail| *detail >= most) {
            if let Some(mut text) = self.draw(detail, causes, room)? {
                if detail != Detail::Full && !text.is_empty() {
                    text.push(b'\n');
                }
                return Ok(Section { detail, causes: causes.len(), text });
            }
        }
        let rules = causes::by_rule(self.report, causes);
        let mut spare = room.saturating_sub(rules.len());
        let mut text = Vec::new();
        for rule in &rules {
            brief::write_rule(self.report, rule, &mut spare, self.style, &mut text)?;
        }
        text.push(b'\n');
        Ok(Section { detail: Detail::Rule, causes: rules.len(), text })
    }

    /// Draws causes one below the other, unless that takes more lines than there is room for.
    fn draw(&self, detail: Detail, causes: &[Cause<'_>], room: usize) -> io::Result<Option<Vec<u8>>> {
        let (mut text, mut lines, mut header) = (Vec::new(), 0, String::new());
        for cause in causes {
            let before = text.len();
            if detail == Detail::Full {
                self.write_full(cause, &mut header, &mut text)?;
            } else {
                brief::write(self.report, cause, self.style, &mut text)?;
            }
            lines += text.iter().skip(before).filter(|byte| **byte == b'\n').count();
            if lines > room {
                return Ok(None);
            }
        }
        Ok(Some(text))
    }

    /// Writes a cause as [`full`] writes a finding, with its other places below.
    fn write_full(&self, cause: &Cause<'_>, last: &mut String, out: &mut dyn Write) -> io::Result<()> {
        let header = full::header(self.report, cause.first);
        if *last != header {
            writeln!(out, "{}", self.style.paint(Ink::Strong, &header))?;
            *last = header;
        }
        full::write_diagnostic(self.report, cause.first, &self.known, self.style, out)?;
        brief::write_others(self.report, cause, self.asked, out)?;
        writeln!(out)
    }
}
