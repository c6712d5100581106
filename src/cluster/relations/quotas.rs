//! Where a ResourceQuota may leave no room for one more pod.

use std::sync::Arc;

use foldhash::HashSet;

use super::purpose::{Purpose, Purposes};
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{Body, Object};

/// The namespaces of a project that have a quota: whoever runs a cluster keeps those apart from the applications.
#[derive(Clone, Default)]
pub(in crate::cluster) struct Quotas(Arc<HashSet<String>>);

impl Quotas {
    /// As a quota says itself, or the kustomization of its folder.
    pub(in crate::cluster) fn of(objects: &[&Object], purposes: &Purposes) -> Self {
        let is_quota = |it: &Object| matches!(it.body, Body::Quota(_)) && purposes.of_file(it.span) < Purpose::Aside;
        let folders: HashSet<&str> =
            objects.iter().filter(|it| is_quota(it)).map(|quota| purposes.folder(quota.span)).collect();
        let namespaces = objects.iter().filter_map(|object| match &object.body {
            Body::Kustomization(body) if folders.contains(purposes.folder(object.span)) => {
                body.namespace.known().cloned()
            }
            _ if is_quota(object) => object.namespace().map(str::to_owned),
            _ => None,
        });
        Self(Arc::new(namespaces.collect()))
    }
}

impl Cluster<'_> {
    /// Whether a ResourceQuota may refuse a pod of a workload.
    pub(in crate::cluster) fn is_under_quota(&self, workload: WorkloadRef<'_>) -> bool {
        let mut near = self.others_near(workload.object, &self.quotas, |body| matches!(body, Body::Quota(_)));
        workload.object.namespace().is_some_and(|namespace| self.owner.with_quota.0.contains(namespace))
            || near.any(|quota| self.share_namespace(quota, workload.object))
    }

    /// Whether one may refuse a budget for it.
    pub(in crate::cluster) fn has_quota_of_budgets(&self, workload: WorkloadRef<'_>) -> bool {
        const BUDGETS: &str = "count/poddisruptionbudgets.policy";
        let counts_them =
            |body: &Body| matches!(body, Body::Quota(it) if it.hard.iter().any(|(name, _)| name == BUDGETS));
        let mut near = self.others_near(workload.object, &self.quotas_of_budgets, counts_them);
        near.any(|quota| self.share_namespace(quota, workload.object))
    }
}
