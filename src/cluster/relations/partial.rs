//! Manifests with some fields of an object that the cluster has already.

use crate::cluster::Cluster;
use crate::finding::Subject;
use crate::model::{Body, WorkloadKind};

impl Cluster<'_> {
    /// Whether an object lacks what a whole one needs, and its file or its annotations say that it is merged into one.
    pub(crate) fn is_partial(&self, subject: Subject) -> bool {
        let Some(object) = subject.object().and_then(|id| self.object(id)) else { return false };
        let lacks = match &object.body {
            Body::Workload(workload) => match workload.kind {
                WorkloadKind::CronJob => workload.schedule.is_absent(),
                WorkloadKind::DaemonSet | WorkloadKind::Deployment | WorkloadKind::StatefulSet => {
                    workload.selector.is_none()
                }
                _ => false,
            },
            Body::Budget(budget) => budget.min_available.is_absent() && budget.max_unavailable.is_absent(),
            _ => false,
        };
        let says =
            |key, word| object.metadata.annotations.value(key).is_some_and(|it| it.to_ascii_lowercase().contains(word));
        // Who has only forgotten the selector has labels.
        let is_bare =
            matches!(&object.body, Body::Workload(it) if it.template.iter().all(|pod| pod.labels.block.is_none()));
        lacks
            && (self.purposes.is_called_patch(object.span)
                || is_bare && self.purposes.is_called_sample(object.span)
                || says("kustomize.toolkit.fluxcd.io/ssa", "merge")
                || says("argocd.argoproj.io/sync-options", "validate=false"))
    }
}
