//! Objects of one file that only their namespaces tell apart.

use foldhash::{HashMap, HashSet};

use crate::lint::File;
use crate::report::Diagnostic;
use crate::source::SourceId;

/// Marks the findings about such objects. They are sorted by their files.
pub(in crate::lint) fn mark(files: &[File], diagnostics: &mut [Diagnostic]) {
    for findings in diagnostics.chunk_by_mut(|one, other| one.finding.span.source == other.finding.span.source) {
        let source = findings.first().map(|finding| finding.finding.span.source);
        let namesakes = source.map_or_default(|source| namesakes(files, source));
        for finding in findings.iter_mut().filter(|_| !namesakes.is_empty()) {
            let object = finding.object.as_ref();
            finding.has_namesake |=
                object.is_some_and(|object| namesakes.contains(&(object.kind.as_str(), object.name.as_str())));
        }
    }
}

/// The kinds and names that a file uses in several namespaces.
fn namesakes(files: &[File], source: SourceId) -> HashSet<(&str, &str)> {
    let objects = files.get(source.0 as usize).map_or_default(|file| file.objects.as_slice());
    let (mut known, mut namesakes) = (HashMap::default(), HashSet::default());
    for object in objects {
        let Some(name) = object.metadata.name.known() else { continue };
        let (key, namespace) = ((object.kind.value.as_str(), name.as_str()), object.namespace());
        if *known.entry(key).or_insert(namespace) != namespace {
            namesakes.insert(key);
        }
    }
    namesakes
}
