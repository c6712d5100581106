//! Findings in a chart that values which are not rendered may end, by a key that its template reads.

use super::Instance;
use crate::compose::Rendering;
use crate::compose::helm::{Decider, Matter};
use crate::finding::Severity;
use crate::lint::Project;

/// The rules whose findings other values may end, each with what these would be about.
const MATTERS: &[(&str, Matter)] = &[
    ("antiaffinity-blocks-surge", Matter::Update),
    ("database-without-volume", Matter::Storage),
    ("device-blocks-surge", Matter::Update),
    ("hostport-blocks-surge", Matter::Update),
    ("missing-prestop-delay", Matter::Hook),
    ("missing-readiness-probe", Matter::Readiness),
    ("recreate-downtime", Matter::Update),
    ("rollout-drops-all-pods", Matter::Update),
    ("rwo-volume-blocks-surge", Matter::Update),
];

/// What a finding is about, and the template that it is in.
pub(super) struct Question<'p> {
    matter: Matter,
    template: &'p str,
}

impl<'p> Question<'p> {
    /// That of a finding, if it is such.
    pub(super) fn of(it: &Instance, project: &'p Project<'_>) -> Option<Self> {
        let (rule, finding) = &it.found;
        let (_, matter) = *MATTERS.iter().find(|(id, _)| *id == rule.id)?;
        Some(Self { matter, template: project.file(finding.span.source)?.whole_text()? })
    }

    /// The first of some keys that decides it.
    pub(super) fn decider<'d>(&self, among: &'d [Decider]) -> Option<&'d Decider> {
        among.iter().find(|it| it.matter == self.matter && it.is_read_by(self.template))
    }
}

/// Makes infos of those that each release of a chart leaves to values which a program fills in.
pub(super) fn settle(found: &mut [Instance], renderings: &[&Rendering], project: &Project<'_>) {
    if renderings.iter().all(|it| it.undecided.is_empty()) {
        return;
    }
    let is_installed = |it: &&&Rendering| !it.awaits_values || !it.applied_by().is_empty();
    for it in found.iter_mut().filter(|it| it.severity() > Severity::Info) {
        let Some(question) = Question::of(it, project) else { continue };
        let of_all = |name: &str| {
            let releases = renderings.iter().filter(is_installed).filter(|it| it.name == name);
            releases.map(|it| question.decider(&it.undecided)).collect::<Option<Vec<_>>>()?.pop()
        };
        let deciders: Option<Vec<&Decider>> = it.built.roots.iter().map(|root| of_all(&root.name)).collect();
        if let Some(Decider { key, .. }) = deciders.and_then(|mut all| all.pop()) {
            it.found.1.message.push_str(&format!("; values that are not rendered here have another `{key}`"));
            it.found.1.severity = Some(Severity::Info);
        }
    }
}
