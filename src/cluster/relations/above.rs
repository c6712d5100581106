//! What kustomizations that are refused would make of a base, which is looked at alone in their place: that is unknown.

use std::collections::{BTreeSet, HashSet};

use super::is_patch;
use super::kustomize::rescales;
use super::unread::MAKERS;
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{Body, Object};

/// What may be different once kustomizations above a base are built again.
#[derive(Default)]
pub(in crate::cluster) struct Above {
    /// The kinds of objects that they bring.
    kinds: BTreeSet<String>,
    /// The workloads and autoscalers by which they change how many pods there are.
    rescaled: HashSet<u32>,
    /// Whether they add labels to selectors and pods.
    pub(in crate::cluster) labels: bool,
    /// Whether there are any, which may write what the base leaves to them.
    pub(in crate::cluster) are_there: bool,
}

impl Above {
    pub(in crate::cluster) fn brings(&self, kind: &str) -> bool {
        self.kinds.contains(kind)
    }

    pub(in crate::cluster) fn brings_pods(&self) -> bool {
        MAKERS.iter().any(|kind| self.brings(kind))
    }
}

impl Cluster<'_> {
    /// Learns from the objects of kustomizations that are refused what is unknown about these, with which they begin.
    pub(crate) fn expect(&mut self, above: &[&Object]) {
        let brought = above.iter().filter(|object| !is_patch(object));
        let autoscalers = self.all_autoscalers().map(|autoscaler| autoscaler.id);
        let scaling = self.all.workloads.iter().copied().chain(autoscalers);
        let is_rescaled =
            |id: &u32| self.object(*id).is_some_and(|object| above.iter().any(|above| rescales(above, object)));
        self.above = Above {
            kinds: brought.map(|object| object.kind.value.clone()).collect(),
            rescaled: scaling.filter(is_rescaled).collect(),
            labels: above.iter().any(|object| matches!(&object.body, Body::Kustomization(it) if it.labels_selectors)),
            are_there: true,
        };
    }

    /// Whether something that cannot be built changes how many pods a workload has.
    pub(crate) fn may_be_rescaled(&self, workload: WorkloadRef<'_>) -> bool {
        let rescaled = &self.above.rescaled;
        !rescaled.is_empty()
            && (rescaled.contains(&workload.id)
                || self.autoscalers_of(workload).any(|autoscaler| rescaled.contains(&autoscaler.id)))
    }
}
