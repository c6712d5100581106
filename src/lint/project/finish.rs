//! From findings to diagnostics: each gets the object, the container and the field that it is at.

use super::{Found, Project, live};
use crate::finding::Label;
use crate::join::by_parts;
use crate::lint::built::Instance;
use crate::lint::file::origin;
use crate::lint::locate;
use crate::report::Diagnostic;

impl Project<'_> {
    /// From what rules said about something built to what the user gets.
    pub(super) fn finish_built(&self, found: Vec<Instance>) -> Vec<Diagnostic> {
        let places = found.iter().map(|instance| instance.found.1.span);
        let located = locate::locate(places, |id| self.file(id), self.fields);
        let diagnose = |(instance, (_, path, within)): (Instance, locate::Located)| {
            let Instance { found: (rule, finding), object, container, built, .. } = instance;
            let built = Some(Box::new(built));
            Diagnostic { object, container, within, path, built, ..Diagnostic::new(rule, *finding) }
        };
        found.into_iter().zip(located).map(diagnose).collect()
    }

    /// From what rules said to what the user gets.
    pub(in crate::lint) fn finish(&self, mut findings: Vec<Found>) -> Vec<Diagnostic> {
        findings.sort_by(|(rule, a), (other, b)| (a.span, rule.id, &a.message).cmp(&(b.span, other.id, &b.message)));
        findings.dedup_by(|(rule, a), (other, b)| rule.id == other.id && a.span == b.span && a.message == b.message);
        let locate = |findings: Vec<Found>| -> Vec<Diagnostic> {
            let places = findings.iter().map(|(_, finding)| finding.span);
            let located = locate::locate(places, |id| self.file(id), self.fields);
            let diagnose = |((rule, mut finding), (object, path, within)): (Found, locate::Located)| {
                if let Some(anchored) = self.file(finding.span.source).and_then(|file| file.anchored(finding.span)) {
                    let message = "the alias stands for this value".to_owned();
                    finding.related.push(Label { span: anchored, message });
                }
                let live = self.cluster.live_object_at(finding.span);
                let mut beside = Vec::new();
                if let Some(live) = live {
                    live::settle(live, rule, &mut finding);
                    let places = finding.related.iter().map(|label| self.cluster.live_object_at(label.span));
                    beside = places.map(|object| object.map(locate::name)).collect();
                }
                let container = self.cluster.container_name(finding.subject);
                let origin = self.file(finding.span.source).and_then(|file| origin::at(&file.origins, finding.span));
                Diagnostic {
                    object: live.map(locate::name).or(object),
                    container,
                    within,
                    path,
                    origin: origin.cloned(),
                    has_namesake: live.is_some(),
                    is_live: live.is_some(),
                    beside,
                    ..Diagnostic::new(rule, *finding)
                }
            };
            findings.into_iter().zip(located).map(diagnose).collect()
        };
        let part = findings.len() / 2 + 1;
        by_parts(self.join, findings, part, &locate)
    }
}
