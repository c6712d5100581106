//! Copies of what runs, which somebody has saved among the manifests: a backup, or a look at how it was.

use crate::finding::{Label, Severity};
use crate::lint::{File, locate};
use crate::report::Diagnostic;
use crate::source::{Role, STDIN, SourceId, Span};

/// Makes an info without a fix of each finding in a copy: nobody can create it as it is. Who pipes objects in, or asks
/// about a single file with a list of them, asks about the cluster.
pub(super) fn settle(diagnostics: &mut [Diagnostic], files: &[Option<&File>]) {
    let is_focus = |file: &&&File| file.source.role == Role::Focus;
    let is_alone = files.iter().flatten().filter(is_focus).nth(1).is_none();
    let file = |id: SourceId| files.get(id.0 as usize).copied().flatten().filter(|file| file.source.path != STDIN);
    for diagnostic in diagnostics.iter_mut().filter(|it| it.built.is_none()) {
        let place = diagnostic.finding.span;
        let Some(file) = file(place.source) else { continue };
        if diagnostic.rule.id == "duplicate-key" && follows_listing(file, place) {
            diagnostic.severity = Severity::Info;
            diagnostic.finding.message.push_str("; the lines above are a list that `kubectl get` has printed");
            diagnostic.drop_repair();
        }
        let Some(version) = locate::object_at(file, place).and_then(|object| object.live()?.version) else { continue };
        if diagnostic.is_live && is_alone {
            continue;
        }
        diagnostic.drop_repair();
        if std::mem::replace(&mut diagnostic.severity, Severity::Info) > Severity::Info {
            let message = "a copy from a cluster: with this line nobody can create it".to_owned();
            diagnostic.finding.related.push(Label { span: version, message });
        }
    }
}

/// Whether a place comes right behind the lines with which kubectl ends a list.
fn follows_listing(file: &File, place: Span) -> bool {
    let view = file.source().view_at(place.start);
    let before = view.text.get(..place.counted_from(view.start).start as usize).unwrap_or("");
    before.lines().rev().take(3).eq(["  resourceVersion: \"\"", "metadata:", "kind: List"])
}
