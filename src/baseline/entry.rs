//! How a baseline names a finding.

use serde::{Deserialize, Serialize};

use super::moved::Moved;
use crate::finding::Severity;
use crate::report::Diagnostic;
use crate::source::{Source, Sources, is_called_a_partial, way};

/// A finding that is accepted for now.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// Sixteen hexadecimal digits, by which version 1 knows it. There the rest is for readers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) fingerprint: Option<String>,
    /// The rule.
    pub rule: String,
    /// How severe it was when it was accepted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    severity: Option<String>,
    /// The file, relative to the baseline's folder.
    pub file: String,
    /// `Deployment shop/web`
    pub object: String,
    /// The container that it is about, or in.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    container: String,
    /// The field. Items of lists are not numbered, because they move.
    pub path: String,
    /// The word that is wrong, where the field does not tell: an item of `resources`, or a key in a template.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    word: String,
}

/// Rules of which two findings may differ in nothing but a word.
const BY_WORD: &[&str] = &["duplicate-key", "kustomization-refused", "misspelled-field"];

const SEVERITIES: [Severity; 3] = [Severity::Error, Severity::Warning, Severity::Info];

impl Entry {
    pub(super) fn of(diagnostic: &Diagnostic, sources: &Sources<'_>, folder: &str) -> Self {
        let source = sources.get(diagnostic.finding.span.source);
        let file = |source: &Source| {
            if folder.is_empty() { source.path.clone() } else { way(folder, source.location()) }
        };
        Self {
            fingerprint: None,
            rule: diagnostic.rule.id.to_owned(),
            severity: Some(diagnostic.severity.name().to_owned()),
            file: source.map_or(String::new(), file),
            object: diagnostic.object.as_ref().map_or(String::new(), ToString::to_string),
            container: diagnostic.container.as_ref().or(diagnostic.within.as_ref()).cloned().unwrap_or_default(),
            path: without_numbers(&diagnostic.path),
            word: source.and_then(|source| word_of(diagnostic, source)).unwrap_or_default().to_owned(),
        }
    }

    /// Whether it was accepted, at the same field, in another file that the object of a finding was built from: before that was judged as it
    /// is applied, or before a patch decided it.
    pub(super) fn is_of_built(&self, diagnostic: &Diagnostic, sources: &Sources<'_>, folder: &str) -> bool {
        let (Some(built), Some(object)) = (&diagnostic.built, &diagnostic.object) else { return false };
        let is_here = |source: &Source| {
            let is_beside_paths = folder.is_empty() || self.is_of_version_1();
            if is_beside_paths { source.path == self.file } else { way(folder, source.location()) == self.file }
        };
        // A patch need not name the namespace.
        let is_object = self
            .object
            .split_once(' ')
            .is_some_and(|(kind, name)| kind == object.kind && name.rsplit('/').next() == Some(object.name.as_str()));
        let container = diagnostic.container.as_ref().or(diagnostic.within.as_ref()).map_or("", String::as_str);
        let is_item = !self.is_of_version_1() || self.path == built.path;
        is_object
            && is_item
            && (self.container.is_empty() || self.container == container)
            && built.files.iter().filter_map(|id| sources.get(*id)).any(is_here)
    }

    /// Whether another one is about the same kind in the same file, and about the same container unless each is called as
    /// its object.
    pub(super) fn differs_in_name(&self, other: &Self) -> bool {
        self.file == other.file
            && self.object.split(' ').next() == other.object.split(' ').next()
            && (self.container == other.container || [self, other].iter().all(|it| it.object.contains(&it.container)))
    }

    /// Whether another one is the same in another file of its chart, or one of them is in a file of definitions, which may be
    /// that of a library.
    pub(super) fn has_moved_in_chart(&self, other: &Self) -> bool {
        let [old, new] = [self, other].map(|it| {
            it.file.strip_suffix("Chart.yaml").or_else(|| it.file.rsplit_once("templates/").map(|(chart, _)| chart))
        });
        let is_defined = |it: &Self| is_called_a_partial(&it.file);
        (old.is_some() && old == new || is_defined(self) || is_defined(other)) && self.anywhere() == other.anywhere()
    }

    /// What is wrong with it, in one sentence.
    pub(super) fn check(&self, version: u32) -> Result<(), String> {
        match &self.severity {
            Some(severity) if self.severity().is_none() => Err(format!("there is no severity `{severity}`")),
            _ if version == 1 && self.fingerprint.is_none() => {
                Err(format!("an entry about `{}` has no `fingerprint`, by which version 1 knows it", self.file))
            }
            _ => Ok(()),
        }
    }

    /// Whether its file is relative to the working directory.
    pub fn is_of_version_1(&self) -> bool {
        self.fingerprint.is_some()
    }

    pub(super) fn severity(&self) -> Option<Severity> {
        let name = self.severity.as_deref()?;
        SEVERITIES.into_iter().find(|severity| severity.name() == name)
    }

    pub(super) fn with_severity(self, severity: Severity) -> Self {
        Self { severity: Some(severity.name().to_owned()), ..self }
    }

    pub(super) fn without_severity(self) -> Self {
        Self { severity: None, ..self }
    }

    pub(super) fn without_word(self) -> Self {
        Self { word: String::new(), ..self }
    }

    /// What stays of it when its file moves.
    pub(super) fn anywhere(&self) -> Self {
        Self { file: String::new(), severity: None, ..self.clone() }
    }

    /// The same where its object is now.
    pub(super) fn moved(&self, moved: &Moved<'_>) -> Self {
        match moved.get(&(self.file.as_str(), self.object.as_str())) {
            Some((file, object)) => Self { file: file.clone(), object: object.clone(), ..self.clone() },
            None => self.clone(),
        }
    }
}

fn word_of<'s>(diagnostic: &Diagnostic, source: &'s Source) -> Option<&'s str> {
    let Diagnostic { rule, path, finding, .. } = diagnostic;
    if !BY_WORD.contains(&rule.id) || !(path.is_empty() || path.ends_with(']')) {
        return None;
    }
    let view = source.view_at(finding.span.start);
    let place = finding.span.counted_from(view.start);
    let word = view.text.get(place.bytes())?.trim_matches(['"', '\'']);
    (!word.contains(char::is_whitespace)).then(|| word.trim_start_matches(['.', '/']))
}

/// `spec.containers[].image` of `spec.containers[2].image`. Keys in brackets are quoted, and stay.
pub(super) fn without_numbers(path: &str) -> String {
    let mut steady = String::with_capacity(path.len());
    let mut rest = path;
    while let Some((before, behind)) = rest.split_once('[') {
        steady.push_str(before);
        steady.push('[');
        rest = behind.trim_start_matches(|character: char| character.is_ascii_digit());
        if let Some(end) = behind.strip_prefix('"').and_then(|key| key.find("\"]")) {
            let (key, behind) = behind.split_at(end + 2);
            steady.push_str(key);
            rest = behind;
        }
    }
    steady + rest
}

#[cfg(test)]
mod tests {
    use super::without_numbers;

    #[test]
    fn numbers_of_items_go_and_keys_stay() {
        assert_eq!(without_numbers("spec.containers[12].ports[0]"), "spec.containers[].ports[]");
        assert_eq!(without_numbers("metadata.annotations[\"a.b/c[1]\"].x"), "metadata.annotations[\"a.b/c[1]\"].x");
        assert_eq!(without_numbers("spec.replicas"), "spec.replicas");
    }
}
