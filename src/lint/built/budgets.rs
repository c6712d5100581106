//! Whether pods that are built without a budget have one elsewhere, and what stands in the way of a new one.

use super::fellows::Fellows;
use crate::cluster::Cluster;
use crate::finding::Finding;
use crate::lint::worlds::world::World;
use crate::lint::{File, Project};
use crate::rule::Rule;
use crate::source::SourceId;

impl Project<'_> {
    /// Whether a finding holds that asks for a budget in worlds of one text. Its help is fitted to what is around them.
    pub(super) fn lacks_budget(
        &self,
        finding: &mut Finding,
        built: &Cluster<'_>,
        alike: &[&World],
        fellows: &Fellows<'_>,
    ) -> bool {
        let subject = finding.subject;
        let releases = |world: &World| -> Vec<&str> {
            world.rendering.orders.iter().filter_map(|id| self.file(*id)).flat_map(File::names).collect()
        };
        let is_beside = |world: &&World| self.is_guarded_beside(world, built, subject, &releases(world));
        let loose = || {
            let mut charts = alike.iter().filter(|world| world.rendering.is_chart);
            self.file(charts.find_map(|it| self.cluster.loose_guard_of(built, subject, &releases(it)))?.span.source)
        };
        let unapplied: Option<Vec<_>> = self.cluster.guards_of(built, subject).map(|id| self.unapplied(id)).collect();
        let Some(unapplied) = unapplied.filter(|_| !alike.iter().any(is_beside)) else { return false };
        let selected_too = || alike.iter().find_map(|world| fellows.selected_too(world, built, subject));
        if let Some((who, path)) = unapplied.first() {
            finding.help = Some(format!(
                "`{path}` has one, which {who} does not apply: name it in `resources`, if it lets a pod go"
            ));
            finding.repair = None;
        } else if let Some(File { source, .. }) = loose() {
            leave_to_hand(finding, &format!("not where `{}` is applied", source.path));
        } else if let Some(chart) = alike.iter().find_map(|it| self.chart_of_budgets(built, subject, &releases(it))) {
            leave_to(chart, finding);
        } else if let Some(other) = finding.repair.as_ref().and_then(|_| selected_too()) {
            leave_to_hand(finding, &format!("leave out those of `{}` by a label", other.name()));
        }
        true
    }

    /// Fits the help of such a finding about pods that are applied as they are written.
    pub(in crate::lint) fn mind_charts_of_budgets(&self, rule: &Rule, finding: &mut Finding) {
        let asks = rule.id == "missing-pdb";
        if let Some(chart) = asks.then(|| self.chart_of_budgets(&self.cluster, finding.subject, &[])).flatten() {
            leave_to(chart, finding);
        }
    }

    /// Who builds a kustomization that leaves out a file which nobody else applies, and the file's path.
    fn unapplied(&self, id: SourceId) -> Option<(&'static str, &str)> {
        let (who, source) = (self.worlds?.is_kept_from(id)?, &self.file(id)?.source);
        let is_by_hand = self.repositories.as_ref().is_some_and(|(all, _)| all.is_applied(source.location()));
        (!is_by_hand).then_some((who, &source.path))
    }
}

/// No pod with two budgets is evicted.
fn leave_to(chart: &str, finding: &mut Finding) {
    leave_to_hand(finding, &format!("not where `{chart}` is installed"));
}

/// Adds to the help what no repair can mind.
fn leave_to_hand(finding: &mut Finding, note: &str) {
    finding.help = finding.help.take().map(|help| format!("{help}; {note}"));
    finding.repair = None;
}
