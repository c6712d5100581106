//! Budgets and autoscalers that are applied by themselves, and pods that are built without them: only their namespace, labels
//! and names tell that they belong together.

use super::select::{Match, matches};
use crate::cluster::Cluster;
use crate::cluster::ask::{autoscaler, budget};
use crate::finding::Subject;
use crate::model::{Body, Labels, Object};
use crate::source::SourceId;

/// Labels that charts give the name of their release.
pub(crate) const OF_RELEASE: &[&str] = &["app.kubernetes.io/instance", "release"];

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
        let workload = workload.object().and_then(|id| self.object(id));
        workload.is_some_and(|workload| others.any(|budget| may_guard(budget, workload, releases)))
    }

    /// The budgets and autoscalers that find no workload among these.
    pub(crate) fn without_pods(&self) -> impl Iterator<Item = &Object> {
        let budgets = self.linked(&self.all.others, budget).filter(|it| self.workloads_of_budget(*it).next().is_none());
        let scalers = self.linked(&self.all.others, autoscaler).filter(|it| self.workload_of_autoscaler(*it).is_none());
        budgets.map(|it| it.object).chain(scalers.map(|it| it.object))
    }

    /// Whether a budget guards pods of some other objects.
    pub(crate) fn guards_one_of<'o>(&self, subject: Subject, mut others: impl Iterator<Item = &'o Object>) -> bool {
        let budget = subject.object().and_then(|id| self.budget_of(id));
        budget.is_some_and(|budget| others.any(|object| guards(budget.object, object)))
    }
}

/// Whether a budget certainly guards the pods of a workload, as far as both say where they are.
fn guards(budget: &Object, workload: &Object) -> bool {
    budget.namespace().is_some() && budget.namespace() == workload.namespace() && selects(budget, workload)
}

/// Whether it does if both come to one namespace. `releases` are the names of the workload's chart where that is installed.
pub(crate) fn may_guard(budget: &Object, workload: &Object, releases: &[&str]) -> bool {
    let (Body::Budget(spec), Some(labels)) = (&budget.body, labels_of(workload)) else { return false };
    let is_met = |(key, value): (&str, &str)| {
        // Flux puts a namespace in front.
        OF_RELEASE.contains(&key) && releases.iter().any(|name| value.ends_with(name))
            || labels.value(key) == Some(value)
    };
    let Some(selector) = &spec.selector else { return false };
    if selector.wanted().next().is_none() {
        // In the wrong namespace it would be taken for the budget of all.
        return guards(budget, workload);
    }
    // A number in place of a label's value is unknown until it has its quotes.
    matches(selector, labels) != Match::No && selector.wanted().any(is_met)
        || !releases.is_empty() && selector.wanted().all(is_met)
}

/// Whether an autoscaler names a workload.
pub(crate) fn may_scale(autoscaler: &Object, workload: &Object) -> bool {
    let Body::Autoscaler(body) = &autoscaler.body else { return false };
    body.target.as_ref().is_some_and(|target| {
        target.name.known().is_some_and(|name| name == workload.name())
            && target.kind.known().map_or("Deployment", String::as_str) == workload.kind.value
    })
}

/// Whether a budget selects the labels of a workload's pods. An empty selector takes all of them, but none before `policy/v1`.
pub(super) fn selects(budget: &Object, workload: &Object) -> bool {
    let Body::Budget(spec) = &budget.body else { return false };
    let selector = spec.selector.as_ref().filter(|selector| !(selector.is_empty() && spec.v1beta1));
    selector.zip(labels_of(workload)).is_some_and(|(selector, labels)| matches(selector, labels) == Match::Yes)
}

/// The labels of a workload's pods.
pub(crate) fn labels_of(object: &Object) -> Option<&Labels> {
    let Body::Workload(workload) = &object.body else { return None };
    workload.template.as_ref().map(|template| &template.labels)
}
