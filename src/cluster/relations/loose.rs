//! Budgets that are applied by themselves, and pods that are built without them: only their namespace and labels tell that
//! they belong together.

use super::select::{Match, matches};
use crate::cluster::ask::budget;
use crate::cluster::{Cluster, Of};
use crate::finding::Subject;
use crate::model::{Body, Budget, Object};
use crate::source::SourceId;

/// Labels that charts give the name of their release.
pub(in crate::cluster) const OF_RELEASE: &[&str] = &["app.kubernetes.io/instance", "release"];

impl Cluster<'_> {
    /// The files of those of these budgets that guard the pods of a workload that belongs to others.
    pub(crate) fn guards_of(&self, others: &Cluster<'_>, workload: Subject) -> impl Iterator<Item = SourceId> {
        let workload = workload.object().and_then(|id| others.object(id)).filter(|it| it.namespace().is_some());
        let guards =
            |workload| self.linked(&self.all.others, budget).filter(move |budget| guards(budget.object, workload));
        workload.into_iter().flat_map(guards).map(|budget| budget.object.span.source)
    }

    /// Whether a budget among some objects may guard the pods of a workload of a chart, whatever Helm has called it here.
    /// `releases` are its names where it is installed.
    pub(crate) fn may_be_guarded_by<'o>(
        &self,
        workload: Subject,
        releases: &[&str],
        mut others: impl Iterator<Item = &'o Object>,
    ) -> bool {
        let workload = workload.object().and_then(|id| self.workload(id));
        let Some(pods) = workload.and_then(|workload| self.template_of(workload)) else { return false };
        let is_met = |(key, value): (&str, &str)| {
            // Flux puts a namespace in front.
            OF_RELEASE.contains(&key) && releases.iter().any(|name| value.ends_with(name))
                || pods.labels.value(key) == Some(value)
        };
        others.any(|object| {
            let Body::Budget(budget) = &object.body else { return false };
            budget.selector.as_ref().is_some_and(|it| it.wanted().next().is_some() && it.wanted().all(is_met))
        })
    }

    /// A budget that guards none of these pods, and may guard those of a workload of a chart, wherever that is installed.
    pub(crate) fn loose_guard_of(&self, chart: &Cluster<'_>, workload: Subject, releases: &[&str]) -> Option<&Object> {
        let may_guard = |it: &Of<'_, Budget>| {
            self.workloads_of_budget(*it).next().is_none()
                && chart.may_be_guarded_by(workload, releases, std::iter::once(it.object))
        };
        self.linked(&self.all.others, budget).find(may_guard).map(|it| it.object)
    }

    /// Whether a budget guards pods of some other objects.
    pub(crate) fn guards_one_of<'o>(&self, subject: Subject, mut others: impl Iterator<Item = &'o Object>) -> bool {
        let budget = subject.object().and_then(|id| self.budget_of(id));
        budget.is_some_and(|budget| others.any(|object| guards(budget.object, object)))
    }
}

/// Whether a budget certainly guards the pods of a workload, as far as both say where they are.
pub(crate) fn guards(budget: &Object, object: &Object) -> bool {
    let (Body::Budget(spec), Body::Workload(workload)) = (&budget.body, &object.body) else { return false };
    let selector = spec.selector.as_ref().filter(|selector| !selector.is_empty());
    let labels = workload.template.as_ref().map(|template| &template.labels);
    budget.namespace().is_some()
        && budget.namespace() == object.namespace()
        && selector.zip(labels).is_some_and(|(selector, labels)| matches(selector, labels) == Match::Yes)
}
