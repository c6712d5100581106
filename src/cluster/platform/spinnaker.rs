//! What Spinnaker changes in the manifests that it deploys, as their annotations ask.

use crate::cluster::WorkloadRef;
use crate::model::WorkloadKind;
use crate::source::Span;

impl WorkloadRef<'_> {
    /// Whether Spinnaker makes another one of it, under a new name, for each release.
    pub fn is_versioned_by_spinnaker(&self) -> bool {
        let mut annotations = self.object.metadata.annotations.entries.iter();
        self.kind == WorkloadKind::ReplicaSet
            && annotations.any(|label| label.key.contains(".spinnaker.io/"))
            && self.object.metadata.annotations.value("strategy.spinnaker.io/versioned") != Some("false")
    }

    /// Whether Spinnaker gives its pods the labels that a Service selects: `["service shop"]`.
    pub(in crate::cluster) fn is_put_behind(&self, service: &str) -> bool {
        let named = self.object.metadata.annotations.value("traffic.spinnaker.io/load-balancers");
        named.is_some_and(|named| named.contains(&format!(" {service}\"")))
    }

    /// Where Spinnaker is told to delete it before each release, whatever its strategy.
    pub(in crate::cluster) fn recreated_by_spinnaker(&self) -> Option<Span> {
        let annotations = &self.object.metadata.annotations;
        let told = annotations.entries.iter().find(|label| label.key == "strategy.spinnaker.io/recreate")?;
        told.value.known().filter(|value| *value == "true").map(|_| told.place())
    }

    /// Whether Spinnaker deploys it with as many replicas as run.
    pub(in crate::cluster) fn takes_source_capacity(&self) -> bool {
        self.object.metadata.annotations.value("strategy.spinnaker.io/use-source-capacity") == Some("true")
    }
}
