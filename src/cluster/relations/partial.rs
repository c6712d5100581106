//! Manifests with some fields of an object: the cluster has the others already, or a program adds them.

use std::collections::BTreeSet;

use crate::cluster::{Cluster, WorkloadRef};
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

    /// Whether a bare Pod lacks a volume as those of several other programs in its folder do. Nobody writes so many without
    /// trying one, so a portal or a webhook adds it.
    pub fn lacks_volume_as_others(&self, pod: WorkloadRef<'_>, volume: &str) -> bool {
        const SEVERAL: usize = 4;
        /// Each of very many may ask.
        const MOST: usize = 256;
        let lacks = |it: &WorkloadRef<'_>| {
            let has_it = |name: Option<&String>| name.is_some_and(|name| name == volume);
            it.kind == WorkloadKind::Pod
                && self.relations.scope.share_folder(it.object, pod.object)
                && self.containers(*it).any(|it| it.volumes.iter().any(|name| name.value == volume))
                && !self.template_of(*it).is_some_and(|it| it.spec.volumes.iter().any(|it| has_it(it.name.known())))
        };
        let near = self.workload_ids_near_in_any_order(pod.object).take(MOST).filter_map(|id| self.workload(id));
        let programs = near.filter(lacks).filter_map(|it| self.main_container(it)?.container.image_name());
        pod.kind == WorkloadKind::Pod && programs.collect::<BTreeSet<_>>().len() >= SEVERAL
    }
}
