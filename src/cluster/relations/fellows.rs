//! What an object that is applied beside these, in the same namespace, changes about one of them.

use super::loose::{self, labels_of, may_scale};
use super::release::lasting;
use super::select::{Match, matches};
use crate::cluster::{Cluster, Of, WorkloadRef};
use crate::finding::{Finding, Subject};
use crate::model::{Body, Object, Selector};

/// With how many objects that are applied apart from it one is compared.
pub(crate) const MOST_BESIDE: usize = 1000;

/// What a finding takes for absent.
#[derive(Copy, Clone, PartialEq, Eq)]
pub(crate) enum Absent {
    /// A budget for a workload.
    Budget,
    /// An autoscaler for a workload, or for one under a budget.
    Autoscaler,
    /// More pods for a selector.
    Pods,
    /// Pods that a selector leaves out by their version alone.
    Version,
    /// The workload that an autoscaler names.
    Target,
}

impl Absent {
    /// How many kinds there are.
    pub(crate) const COUNT: usize = Self::Target as usize + 1;

    /// Whether an object is of a kind that may be it.
    pub(crate) fn may_be(self, object: &Object) -> bool {
        matches!(
            (self, &object.body),
            (Self::Budget, Body::Budget(_))
                | (Self::Autoscaler, Body::Autoscaler(_))
                | (Self::Pods | Self::Version | Self::Target, Body::Workload(_))
        )
    }
}

impl Cluster<'_> {
    /// The namespace that is written for what a finding is about.
    pub(crate) fn namespace_of_subject(&self, subject: Subject) -> Option<&str> {
        self.object(subject.object()?)?.namespace()
    }

    /// The workloads that a finding points to, and those under the budget that it is about.
    pub(crate) fn workloads_concerned(&self, finding: &Finding) -> impl Iterator<Item = Subject> {
        let budget = finding.subject.object().and_then(|id| self.budget_of(id));
        let shown = finding.related.iter().filter_map(|label| self.workload_at(label.span));
        budget.into_iter().flat_map(|it| self.workloads_of_budget(it)).chain(shown).map(|it| it.subject())
    }

    /// Whether one of these has a name, or the workload that the finding is about.
    pub(crate) fn is_about_one_called(&self, finding: &Finding, name: &str) -> bool {
        let all = self.workloads_concerned(finding).chain([finding.subject]);
        all.filter_map(|it| self.workload(it.object()?)).any(|it| it.object.name() == name)
    }

    /// Whether another object of that namespace is what is absent.
    pub(crate) fn is_supplied(&self, subject: Subject, absent: Absent, other: &Object) -> bool {
        let Some((id, own)) = subject.object().and_then(|id| Some((id, self.object(id)?))) else { return false };
        let selects = |selector: Option<&Selector>, pods: &Object| {
            selector
                .zip(labels_of(pods))
                .is_some_and(|(it, labels)| !it.is_empty() && matches(it, labels) == Match::Yes)
        };
        match (absent, &other.body) {
            (Absent::Budget, _) => loose::selects(other, own),
            (Absent::Pods, Body::Workload(parked)) if parked.replicas.known() == Some(&0) => false,
            (Absent::Pods, _) => {
                selects(own.selector(), other) && !self.budget_of(id).is_some_and(|it| it.blocks_always())
            }
            (Absent::Version, _) => {
                !selects(own.selector(), other) && selects(own.selector().map(lasting).as_ref(), other)
            }
            (Absent::Autoscaler, Body::Autoscaler(body)) => {
                let target = body.target.as_ref().and_then(|target| target.name.known());
                let least = (Of { id: 0, object: other, body: body.as_ref() }).minimum();
                let has_more = |it: WorkloadRef<'_>| {
                    target.is_some_and(|name| name == it.object.name()) && least > self.replicas_of(it).lowest
                };
                let budget = self
                    .budget_of(id)
                    .filter(|budget| budget.fewest_to_spare().is_some_and(|enough| least >= Some(enough)));
                budget.into_iter().flat_map(|it| self.workloads_of_budget(it)).chain(self.workload(id)).any(has_more)
            }
            (Absent::Autoscaler, _) => false,
            (Absent::Target, _) => may_scale(own, other),
        }
    }
}
