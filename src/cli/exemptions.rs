//! Exemptions and globs in configurations that do nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::args::Check;
use super::discover::Found;
use super::paths::project_of;
use crate::config::{Config, Exemption, FileGlob, Settings};
use crate::finding::Finding;
use crate::names;
use crate::report::{Diagnostic, Report};
use crate::rules::RULES;
use crate::source::{Source, SourceId, Sources, Span, to_u32, way};
use crate::suppress::all_ran;

/// The rule that says so, as it does of comments.
const RULE: &str = "unused-ignore";

/// Whether a run looks at all that a configuration may be about. One over some files knows too little, unless it is a hook.
pub(super) fn can_be_judged(options: &Check, found: &Found, is_hook: bool) -> bool {
    let whole = (options.paths.is_empty() || is_hook) && options.stdin_filename.is_none();
    let plain = !options.isolated && !options.fix && !options.diff;
    whole && plain && found.failures.is_empty() && found.unreadable.is_empty()
}

/// A finding for each exemption of the project that kept nothing quiet, and for each glob that chooses none of the files
/// that were found. Their places are in the texts of the settings. An exemption may be for one of the `unjudged` files.
pub(super) fn judge(
    silenced: &[Diagnostic],
    sources: &Sources<'_>,
    settings: &Settings,
    locations: &[String],
    unjudged: &[&str],
    is_named: bool,
) -> Vec<Diagnostic> {
    let Some(root) = std::env::current_dir().and_then(std::fs::canonicalize).ok().as_deref().and_then(project_of)
    else {
        return Vec::new();
    };
    let is_here =
        |place: Span| settings.source(place.source).is_some_and(|file| Path::new(file.location()).starts_with(&root));
    let mut unused: Vec<(Config, Finding)> = Vec::new();
    // What was named by hand may be for several projects, and exempt nothing in this one.
    for (exemption, config) in settings.exemptions().into_iter().filter(|_| !is_named) {
        let known =
            !config.audit && all_ran(&exemption.rules, &config) && !unjudged.iter().any(|it| exemption.reaches(it));
        let expired = matches!((exemption.expires, config.today), (Some(last), Some(today)) if today > last);
        if !known || expired || !is_here(exemption.place) || is_used(silenced, sources, &exemption) {
            continue;
        }
        let message = format!("this exemption keeps nothing quiet: {} finds nothing there", quoted(&exemption));
        unused.push((config, Finding::at(exemption.place, message).help("remove it")));
    }
    let seen: Vec<&str> = locations.iter().map(String::as_str).collect();
    for (glob, what) in settings.idle_globs(&seen) {
        let Some(file) = settings.source(glob.place.source) else { continue };
        // Where manifests may still come, or are left out anyway, nobody made a slip.
        let exists = what != "include" && glob.named().is_some_and(|path| Path::new(&path).exists());
        let is_general = glob.text.starts_with("**/");
        let config = settings.of(file.location());
        if !exists && !config.audit && (is_here(glob.place) || is_named && !is_general) {
            unused.push((config, idle(glob, what, file, &seen)));
        }
    }
    for (name, place) in settings.idle_severities().into_iter().filter(|(_, place)| is_here(*place)) {
        let Some(file) = settings.source(place.source) else { continue };
        let finding = Finding::at(place, format!("`{name}` is off by default, so its severity changes nothing"));
        unused.push((settings.of(file.location()), finding.help(format!("select it, too: `extend-select: [{name}]`"))));
    }
    let Some(rule) = RULES.iter().find(|rule| rule.id == RULE) else { return Vec::new() };
    unused.retain(|(config, _)| config.selects(rule));
    unused.sort_by_key(|(_, finding)| finding.span);
    let diagnose = |(config, finding): (Config, Finding)| Diagnostic {
        severity: config.severity.get(RULE).copied().unwrap_or(rule.severity),
        ..Diagnostic::new(rule, finding)
    };
    unused.into_iter().map(diagnose).collect()
}

fn idle(glob: &FileGlob, what: &str, file: &Source, locations: &[&str]) -> Finding {
    let does = match what {
        "include" => "includes no file",
        "exclude" => "excludes no file",
        _ => "is an override for no file",
    };
    let finding = Finding::at(glob.place, format!("`{}` {does}", glob.text));
    let ways: BTreeSet<String> = locations.iter().map(|location| way(file.folder(), location)).collect();
    let folders = ways.iter().flat_map(|way| way.match_indices('/').filter_map(|(end, _)| way.get(..end)));
    // By what is left without the way up, which is easily forgotten.
    let folders: BTreeMap<&str, &str> = folders.map(|way| (way.trim_start_matches("../"), way)).collect();
    let near = names::nearest(glob.text.trim_matches('/'), folders.keys().copied());
    finding.help(match near.and_then(|near| folders.get(near)) {
        Some(near) => format!("did you mean `{near}`? Globs are relative to the folder of `{}`", file.path),
        None => format!("remove it, or write it relative to the folder of `{}`", file.path),
    })
}

/// Adds findings in configurations to a report.
pub(super) fn add(report: &mut Report, settings: &Settings, diagnostics: Vec<Diagnostic>) {
    // The configurations come behind the manifests, because the places in these count on their numbers.
    let mut last = None;
    for mut diagnostic in diagnostics {
        let place = diagnostic.finding.span;
        if last != Some(place.source) {
            let Some(file) = settings.source(place.source) else { continue };
            let mut source = Source::new(file.path.clone(), file.text.clone().into_bytes(), file.role);
            source.location.clone_from(&file.location);
            report.sources.push(source);
            last = Some(place.source);
        }
        let id = SourceId(to_u32(report.sources.len().saturating_sub(1)));
        diagnostic.finding.span = Span::new(id, place.start, place.end);
        report.diagnostics.push(diagnostic);
    }
}

/// Whether something is quiet that the exemption is about.
fn is_used(silenced: &[Diagnostic], sources: &Sources<'_>, exemption: &Exemption) -> bool {
    silenced.iter().any(|diagnostic| {
        let source = sources.get(diagnostic.finding.span.source);
        exemption.covers(diagnostic, source.map_or("", Source::location), None)
    })
}

fn quoted(exemption: &Exemption) -> String {
    let quoted: Vec<String> = exemption.rules.iter().map(|rule| format!("`{rule}`")).collect();
    quoted.join(", ")
}
