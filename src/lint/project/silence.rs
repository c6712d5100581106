//! Which findings are kept quiet, and by what.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use super::{Found, Group, Project, Reported};
use crate::config::Config;
use crate::finding::Subject;
use crate::lint::File;
use crate::report::Diagnostic;
use crate::rule::ALL;
use crate::source::{Source, SourceId, Sources, folder_of};
use crate::suppress::Ignore;
use crate::words::noted;

/// Lets only one rule speak where several are about one cause: those that a rule replaces are silent about its subject.
pub(in crate::lint) fn replaced(findings: &mut Vec<Found>) {
    let mut replacing: BTreeMap<(&str, u32), Vec<Subject>> = BTreeMap::new();
    for (rule, finding) in findings.iter() {
        let Some(object) = finding.subject.object() else { continue };
        for &other in rule.replaces {
            replacing.entry((other, object)).or_default().push(finding.subject);
        }
    }
    findings.retain(|(rule, finding)| {
        let Some(object) = finding.subject.object() else { return true };
        // Two rules that each want to be the only one both speak.
        let by_all = replacing.get(&(ALL, object)).filter(|_| !rule.replaces.contains(&ALL));
        let mut by = replacing.get(&(rule.id, object)).into_iter().chain(by_all).flatten();
        !by.any(|subject| subject.meets(finding.subject))
    });
}

/// Takes out what comments, annotations and the configuration keep quiet. The last answer is what of the comments and
/// annotations had nothing to keep quiet.
pub(in crate::lint) fn silenced<'i>(
    diagnostics: &mut Vec<Diagnostic>,
    ignores: &[&'i Ignore],
    sources: &Sources<'_>,
    groups: &[Group],
) -> (Vec<Diagnostic>, Vec<&'i Ignore>) {
    let mut used = vec![false; ignores.len()];
    let mut by_source: BTreeMap<SourceId, Vec<usize>> = BTreeMap::new();
    for (index, ignore) in ignores.iter().enumerate() {
        by_source.entry(ignore.place.source).or_default().push(index);
    }
    let mut quiet = Vec::new();
    diagnostics.retain_mut(|diagnostic| {
        let id = diagnostic.finding.span.source;
        let location = sources.get(id).map_or("", Source::location);
        let Some(config) = config_of(groups, id).filter(|config| !config.audit) else { return true };
        let mut silent = false;
        let of =
            |id: SourceId| by_source.get(&id).into_iter().flatten().filter_map(|&at| Some((at, *ignores.get(at)?)));
        let own = of(id).filter(|(_, ignore)| ignore.silences(diagnostic));
        let in_base = diagnostic.built.iter().filter_map(|built| built.patched.as_ref()).flat_map(|place| {
            of(place.source).filter(|(_, ignore)| {
                ignore.is_comment && ignore.silences_at(diagnostic.rule, &diagnostic.finding, *place)
            })
        });
        for (index, _) in own.chain(in_base) {
            silent = true;
            if let Some(used) = used.get_mut(index) {
                *used = true;
            }
        }
        silent |= diagnostic.built.as_ref().is_some_and(|built| !built.annotations.is_empty());
        silent |= exempt(diagnostic, location, config);
        if silent {
            quiet.push(diagnostic.clone());
        }
        !silent
    });
    let unused = ignores.iter().zip(used).filter(|(_, used)| !used).map(|(ignore, _)| *ignore).collect();
    (quiet, unused)
}

/// Those of which that is certain. A finding may be missing only because a file beside it cannot be read or built just now,
/// and a fix would take the comment away with its reason.
pub(super) fn surely_unused<'i>(
    mut unused: Vec<&'i Ignore>,
    project: &Project<'_>,
    reported: &Reported,
) -> Vec<&'i Ignore> {
    let open = LazyCell::new(|| {
        let files = project.worlds.map_or_default(|worlds| worlds.unjudged(project.files()));
        let templates = project.files().filter(|file| file.is_template() && project.fate(file.id).is_none());
        files.into_iter().chain(templates.map(|file| file.source.location())).map(folder_of).collect::<BTreeSet<&str>>()
    });
    unused.retain(|ignore| {
        let is_open = |file: &File| open.contains(folder_of(file.source.location()));
        reported.knows_all_of(ignore.place.source)
            && (ignore.instead.is_some() || !project.file(ignore.place.source).is_some_and(is_open))
    });
    unused
}

/// Gives findings the severities that the configuration has for their rules.
pub(in crate::lint) fn reclassify(diagnostics: &mut [Diagnostic], groups: &[Group]) {
    for diagnostic in diagnostics {
        let config = config_of(groups, diagnostic.finding.span.source);
        if let Some(severity) = config.and_then(|config| config.severity.get(diagnostic.rule.id)) {
            diagnostic.severity = *severity;
        }
    }
}

/// The configuration of a file.
pub(super) fn config_of(groups: &[Group], id: SourceId) -> Option<&Config> {
    groups.iter().find(|(_, group)| group.contains(&id)).map(|(config, _)| config)
}

/// Whether the configuration keeps a finding quiet. One that no longer does so says since when.
fn exempt(diagnostic: &mut Diagnostic, location: &str, config: &Config) -> bool {
    if config.exemptions.iter().any(|exemption| exemption.covers(diagnostic, location, config.today)) {
        return true;
    }
    let expired = config.exemptions.iter().find(|exemption| exemption.covers(diagnostic, location, None));
    if let Some(day) = expired.and_then(|exemption| exemption.expires) {
        let help = diagnostic.finding.help.take();
        let note = format!("its exemption expired on {day}");
        diagnostic.finding.help = Some(help.map_or(note.clone(), |help| noted(&help, &note)));
    }
    false
}
