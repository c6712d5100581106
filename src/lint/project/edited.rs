//! Errors that a command of a script or a pipeline takes away before a manifest counts: it replaces the word, adds pods, or
//! gives the file to `kubectl patch`.

use super::scripted::{may_mean, words};
use crate::cluster::Repositories;
use crate::finding::Severity;
use crate::lint::{File, locate};
use crate::model::Body;
use crate::report::Diagnostic;
use crate::source::{Source, Span};

/// Rules whose errors go with another value. A label that changes with each release is an error because it is replaced.
const OF_VALUES: &[&str] = &[
    "backend-port-unresolved",
    "kustomization-refused",
    "object-rejected",
    "pdb-blocks-eviction",
    "service-target-port-unresolved",
    "syntax-error",
    "wrong-type",
    "zero-replicas",
];

/// Makes infos of these, without a fix: the command would no longer find what it looks for.
pub(super) fn settle(diagnostics: &mut [Diagnostic], repositories: &Repositories, files: &[Option<&File>]) {
    let file_at = |place: Span| files.get(place.source.0 as usize).copied().flatten();
    for diagnostic in diagnostics.iter_mut().filter(|it| it.severity == Severity::Error && !it.is_live) {
        let Diagnostic { rule, finding, .. } = &*diagnostic;
        let Some(file) = file_at(finding.span) else { continue };
        // A refusal may stand at the name of an object, whatever it is about.
        let reason =
            finding.message.split_once(": ").filter(|_| rule.id == "object-rejected").map(|(_, reason)| reason);
        let by_sed = OF_VALUES
            .contains(&rule.id)
            .then(|| replacer_of(finding.span, reason, &file.source, repositories))
            .flatten();
        let by_patch = || patcher_of(&file.source, repositories).filter(|_| rule.id == "object-rejected");
        let by_count = || {
            let is_of_one = rule.id == "pdb-blocks-eviction" && finding.message.contains("`minAvailable: 1` of 1 pod");
            let pods = finding.related.first().filter(|_| is_of_one)?.span;
            let file = file_at(pods)?;
            replacer_of(pods, None, &file.source, repositories).or_else(|| scaler_of(pods, file, repositories))
        };
        let Some(reason) = by_sed.or_else(by_patch).or_else(by_count) else {
            continue;
        };
        diagnostic.finding.message.push_str(&reason);
        diagnostic.severity = Severity::Info;
        diagnostic.drop_repair();
    }
}

/// A `sed` that replaces a piece of the value at a place, which is in the reason for an error if that is given.
fn replacer_of(place: Span, reason: Option<&str>, source: &Source, repositories: &Repositories) -> Option<String> {
    let (before, behind) = source.text.split_at_checked(place.start as usize)?;
    let line = format!("{}{}", before.rsplit('\n').next()?, behind.lines().next()?);
    let line = line.split(" #").next()?;
    let (key, _) = line.split_once(": ").unwrap_or_default();
    let is_here = |(old, new): (&str, &str)| {
        old.len() >= SHORTEST
            && line.contains(old)
            && !format!("{key}: ").contains(old)
            && old != new
            && reason.is_none_or(|it| it.contains(old))
    };
    let is_it = |command: &str| {
        let names = |path: &str| may_mean(path, source) || path.contains('*');
        words(command).any(|word| word == "sed")
            && command.split([' ', '\t', '"', '\'', '<']).filter(|word| word.ends_with("ml")).any(names)
            && replacements(command).any(is_here)
    };
    Some(format!("; unless `sed` in `{}` replaces it", repositories.script_with(source.location(), is_it)?))
}

/// How long a word has to be, not to be in a line by chance.
const SHORTEST: usize = 4;

/// What the `s` commands in a call of `sed` look for, and what they put in its place.
fn replacements(command: &str) -> impl Iterator<Item = (&str, &str)> {
    command.match_indices('s').filter_map(|(at, _)| {
        let is_first = command.get(..at)?.ends_with([' ', '"', '\'', ';']);
        let rest = command.get(at + 1..).filter(|_| is_first)?;
        let mark = rest.chars().next().filter(|mark| "/|#@,~!%+".contains(*mark))?;
        let mut parts = rest.split(mark).skip(1);
        Some((parts.next()?, parts.next()?))
    })
}

/// A `kubectl patch` that takes a file.
fn patcher_of(source: &Source, repositories: &Repositories) -> Option<String> {
    let is_it = |command: &str| {
        let rest =
            command.split_once(" patch ").map_or("", |(_, rest)| rest.split(['&', ';', '|']).next().unwrap_or(rest));
        rest.split([' ', '\t', '=', '"', '\'', ')']).any(|path| path.contains('.') && may_mean(path, source))
    };
    Some(format!("; but `{}` takes this file as a patch", repositories.script_with(source.location(), is_it)?))
}

/// A `kubectl autoscale` or `kustomize edit` that leaves several pods of the workload at a place.
fn scaler_of(place: Span, file: &File, repositories: &Repositories) -> Option<String> {
    let name = locate::object_at(file, place).filter(|it| matches!(it.body, Body::Workload(_)))?.name();
    let is_it = |command: &str| {
        let is_several = |key: &str| {
            let mut all = command.split([' ', '=', '"', '\'']).skip_while(|word| *word != key);
            all.nth(1).and_then(|pods| pods.parse::<u32>().ok()).is_some_and(|pods| pods > 1)
        };
        command.contains(" autoscale ") && words(command).any(|word| word == name) && is_several("--min")
            || command.contains(" edit set replicas ") && is_several(name)
    };
    Some(format!("; unless `{}` gives it more pods", repositories.script_with(file.source.location(), is_it)?))
}
