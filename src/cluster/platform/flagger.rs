//! What Flagger makes of a workload that a `Canary` names: a copy whose pods serve, and Services for it.
//! Source: <https://docs.flagger.app/usage/how-it-works>

use crate::cluster::{Cluster, Distance, Of, WorkloadRef};
use crate::model::{Body, Budget, Field, Label, Object, Selector, Service, Workload};

/// What Flagger adds to the name and the label of the copy.
pub(in crate::cluster) const PRIMARY: &str = "-primary";

impl Cluster<'_> {
    /// Whether a `Canary` near an object is for a workload. One that cannot be read is mostly called after its own.
    pub(in crate::cluster) fn has_canary(&self, from: &Object, name: &str) -> bool {
        let near = self.near(from, &self.custom_by_folder, &self.relations.custom);
        near.into_iter().filter_map(|id| self.object(id)).any(|custom| {
            let names_it =
                matches!(&custom.body, Body::Flagger(it) if it.target.name.known().is_some_and(|it| it == name));
            custom.kind.value == "Canary"
                && (names_it || custom.name().strip_suffix("-canary").unwrap_or(custom.name()) == name)
                && self.distance(custom, from) <= Distance::Near
        })
    }

    /// Whether Flagger gives a Service its selector and its ports. Source: flagger `pkg/router/kubernetes_default.go`.
    pub(in crate::cluster) fn is_rewritten_by_flagger(&self, service: Of<'_, Service>) -> bool {
        let names_it = |custom: &Object| {
            let Body::Flagger(canary) = &custom.body else { return false };
            let name = if canary.service.is_absent() { &canary.target.name } else { &canary.service };
            name.known().is_some_and(|name| name == service.object.name())
        };
        self.workloads_of_service(service).next().is_some_and(|it| self.relations.flagged.contains(it.id))
            && self.has_custom_resource_near(service.object, names_it)
    }

    /// Whether a budget misses the copy, and has only those pods that run while Flagger tries a new version.
    pub fn guards_only_canary(&self, budget: Of<'_, Budget>) -> bool {
        let is_tried = |workload: WorkloadRef<'_>| {
            let misses = |label: Label| {
                let wanted = budget.body.selector.iter().flat_map(Selector::wanted);
                let mut values = wanted.filter(|(key, _)| *key == label.key).peekable();
                values.peek().is_some() && values.all(|(_, value)| !value.ends_with(PRIMARY))
            };
            self.relations.flagged.contains(workload.id) && primary_label(workload.body).is_some_and(misses)
        };
        let mut all = self.workloads_of_budget(budget).peekable();
        all.peek().is_some() && all.all(is_tried)
    }

    /// The same where the copy has several pods, and no other budget.
    pub fn leaves_copy_unguarded(&self, budget: Of<'_, Budget>) -> bool {
        let lacks_one = |workload: WorkloadRef<'_>| {
            let label = primary_label(workload.body);
            let is_for_copy = |other: Of<'_, Budget>| {
                let mut wanted = other.body.selector.iter().flat_map(Selector::wanted);
                wanted.any(|(_, value)| label.as_ref().and_then(|it| it.value.known()).is_some_and(|it| it == value))
            };
            self.budgets_of(workload).count() == 1
                && self.replicas_of(workload).lowest > Some(1)
                && !self.budgets().any(is_for_copy)
        };
        self.guards_only_canary(budget) && self.workloads_of_budget(budget).all(lacks_one)
    }
}

/// The label that the pods of the copy have in place of their own. Source: flagger `cmd/flagger/main.go`, `selector-labels`.
pub(in crate::cluster) fn primary_label(workload: &Workload) -> Option<Label> {
    let labels = &workload.selector.as_ref()?.labels;
    let own = ["app", "name", "app.kubernetes.io/name"].iter().find_map(|key| labels.get(key))?;
    Some(Label { value: Field::Set(own.value.set()?.clone().map(|value| value + PRIMARY)), ..own.clone() })
}
