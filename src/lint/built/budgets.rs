//! Whether pods that are built without a budget have one elsewhere, and what stands in the way of a new one.

use super::fellows::Fellows;
use super::plain::Plain;
use crate::cluster::{Absent, Cluster};
use crate::finding::Finding;
use crate::lint::Project;
use crate::lint::worlds::world::World;
use crate::source::SourceId;

impl Project<'_> {
    /// Whether a finding holds that asks for a budget in worlds of one text. Its help is fitted to what is around them.
    pub(super) fn lacks_budget(
        &self,
        finding: &mut Finding,
        built: &Cluster<'_>,
        alike: &[&World],
        fellows: &Fellows<'_>,
        plain: &Plain<'_>,
    ) -> bool {
        let subject = finding.subject;
        let is_beside = |world: &&World| self.is_guarded_beside(world, built, subject, &self.names_of_releases(world));
        let unapplied: Option<Vec<_>> = self.cluster.guards_of(built, subject).map(|id| self.unapplied(id)).collect();
        let Some(unapplied) = unapplied.filter(|_| !alike.iter().any(is_beside)) else { return false };
        let selected_too = || alike.iter().find_map(|world| fellows.selected_too(world, built, subject));
        let left_out = || {
            let file =
                alike.iter().find_map(|world| plain.left_out_with(world, built, subject, Absent::Budget).next())?;
            Some(self.unapplied(file.id).unwrap_or(("its kustomization", &file.source.path)))
        };
        if let Some((who, path)) = unapplied.first().copied().or_else(left_out) {
            finding.help = Some(format!(
                "`{path}` has one, which {who} does not apply: name it in `resources`, if it lets a pod go"
            ));
            finding.repair = None;
        } else if let Some(other) = finding.repair.as_ref().and_then(|_| selected_too()) {
            let name = other.name();
            finding.help = finding.help.take().map(|help| format!("{help}; leave out those of `{name}` by a label"));
            finding.repair = None;
        }
        true
    }

    /// Who builds a kustomization that leaves out a file which nobody else applies, and the file's path.
    fn unapplied(&self, id: SourceId) -> Option<(&'static str, &str)> {
        let (who, source) = (self.worlds?.is_kept_from(id)?, &self.file(id)?.source);
        let is_by_hand = self.repositories.as_ref().is_some_and(|(all, _)| all.is_applied(source.location()));
        (!is_by_hand).then_some((who, &source.path))
    }
}
