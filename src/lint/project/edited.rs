//! Findings that a command of a script or a pipeline takes away before a manifest counts: it replaces the word, adds pods, or
//! gives the file to `kubectl patch`.

use super::commands::{edits, head_behind, may_mean, words};
use crate::cluster::Repositories;
use crate::finding::{Finding, Severity};
use crate::lint::{File, locate};
use crate::model::Body;
use crate::report::Diagnostic;
use crate::source::{Source, Span};

/// How long a word has to be, not to be there by chance.
const SHORTEST: usize = 4;

/// Makes infos of these, without a fix: the command would no longer find what it looks for.
pub(super) fn settle(diagnostics: &mut [Diagnostic], repositories: &Repositories, files: &[Option<&File>]) {
    let file_at = |place: Span| files.get(place.source.0 as usize).copied().flatten();
    for diagnostic in diagnostics.iter_mut().filter(|it| it.severity > Severity::Info && !it.is_live) {
        let Finding { span, message, related, .. } = &diagnostic.finding;
        let Some(file @ File { source, .. }) = file_at(*span) else { continue };
        let by_word = |fault: &str| replacer_of(fault, *span, source, repositories);
        let by_value =
            || word_at(*span, source).and_then(|word| replacer(source, repositories, |(old, _)| old == word));
        let reason = match diagnostic.rule.id {
            "single-replica" => scaler_of(*span, file, repositories),
            "missing-prestop-delay" if message.starts_with("`sleep` refuses") => by_word(message),
            "autoscaler-target-missing" => {
                let name = message.split_once("there is no ").and_then(|(_, target)| target.split('`').nth(1));
                name.and_then(|name| replacer(source, repositories, |(old, _)| old == name))
            }
            "service-selects-nothing" => by_value(),
            _ if diagnostic.severity != Severity::Error => None,
            "pdb-rejected" | "probe-port-name-unknown" | "update-strategy-rejected" => by_value(),
            // A refusal may stand at the name of an object, whatever it is about.
            "object-rejected" => {
                message.split_once(": ").and_then(|it| by_word(it.1)).or_else(|| patcher_of(source, repositories))
            }
            "wrong-type" if message.ends_with("an integer") || message.ends_with("a quantity") => by_word(message),
            "backend-port-unresolved" | "service-target-port-unresolved" => by_word(message),
            "kustomization-refused" => source.text.get(span.bytes()).and_then(by_word),
            "pdb-blocks-eviction" if message.contains("`minAvailable: 1` of 1 pod") => {
                related.first().and_then(|pods| scaler_of(pods.span, file_at(pods.span)?, repositories))
            }
            _ => None,
        };
        let Some(reason) = reason else { continue };
        diagnostic.finding.message.push_str(&reason);
        diagnostic.severity = Severity::Info;
        diagnostic.drop_repair();
    }
}

/// A `sed` that replaces a word which is at fault, in the value at a place.
fn replacer_of(fault: &str, place: Span, source: &Source, repositories: &Repositories) -> Option<String> {
    let line = source.text.get(place.start as usize..)?.lines().next()?;
    let value = line.split_once(": ").map_or(line, |(_, value)| value);
    // `shop_NAME` stays a name that is refused.
    let is_it = |(old, _): (&str, &str)| {
        old.len() >= SHORTEST
            && old.contains(char::is_alphabetic)
            && [value, fault].iter().all(|it| it.contains(old))
            && !value.replace(old, "").contains('_')
    };
    replacer(source, repositories, is_it)
}

/// The value at a place, if that is a word.
fn word_at(place: Span, source: &Source) -> Option<&str> {
    let written = source.text.get(place.bytes())?;
    let word = written.split_once(": ").map_or(written, |(_, value)| value).trim_matches(['"', '\'']);
    Some(word).filter(|it| it.len() >= SHORTEST && it.starts_with(char::is_alphabetic))
}

fn replacer(source: &Source, repositories: &Repositories, is_it: impl Fn((&str, &str)) -> bool) -> Option<String> {
    let script = repositories.script_with(source.location(), |command| edits(command, source).any(&is_it))?;
    Some(format!("; unless `sed` in `{script}` replaces it"))
}

/// A `kubectl patch` that takes a file as its patch.
fn patcher_of(source: &Source, repositories: &Repositories) -> Option<String> {
    let is_it = |command: &str| {
        let rest = command.split_once(" patch ").map_or("", |(_, rest)| rest);
        let words = || rest.split([' ', '\t', '=', '"', '\'', '(', ')']).filter(|word| !word.is_empty());
        words()
            .zip(words().skip(1))
            .any(|(before, path)| matches!(before, "--patch-file" | "cat") && may_mean(path, source))
    };
    Some(format!("; but `{}` takes this file as a patch", repositories.script_with(source.location(), is_it)?))
}

/// A `kubectl autoscale`, `kustomize edit` or `sed` that leaves several pods of the workload at a place; or a `kubectl scale`,
/// where no apply takes them away again.
fn scaler_of(place: Span, file: &File, repositories: &Repositories) -> Option<String> {
    let object = locate::object_at(file, place)?;
    let (name, Body::Workload(workload)) = (object.name(), &object.body) else { return None };
    let is_several = |pods: &str| pods.parse::<u32>().is_ok_and(|pods| pods > 1);
    let raises = |(old, new): (&str, &str)| {
        old == "replicas: 1"
            && new
                .strip_prefix("replicas: ")
                .is_some_and(|it| is_several(it) || it.starts_with('$') && !it.contains(":-1}"))
    };
    let is_it = |command: &str| {
        let has_several = |key: &str| {
            command.split([' ', '=', '"', '\'']).skip_while(|word| *word != key).nth(1).is_some_and(is_several)
        };
        let told = command.split([' ', '=']).skip_while(|word| !["-n", "--namespace"].contains(word)).nth(1);
        let is_elsewhere =
            told.zip(object.namespace()).is_some_and(|(told, own)| !told.contains('$') && !told.contains(own));
        let names_it = |verb| !is_elsewhere && words(head_behind(verb, command)).any(|word| word == name);
        names_it(" autoscale ") && has_several("--min")
            || workload.replicas.is_absent() && names_it(" scale ") && has_several("--replicas")
            || command.contains(" edit set replicas ") && has_several(name)
            || edits(command, &file.source).any(raises)
    };
    Some(format!("; unless `{}` gives it more pods", repositories.script_with(file.source.location(), is_it)?))
}
