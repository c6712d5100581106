//! Where a ResourceQuota may leave no room for one more pod.

use std::sync::Arc;

use foldhash::HashSet;

use super::purpose::{Purpose, Purposes};
use crate::cluster::numbers::quota::a_quota;
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{Body, Object, Quota};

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
        workload.object.namespace().is_some_and(|namespace| self.owner.with_quota.0.contains(namespace))
            || self.quotas_near(workload).next().is_some()
    }

    /// Whether one may refuse a budget for it.
    pub(in crate::cluster) fn has_quota_of_budgets(&self, workload: WorkloadRef<'_>) -> bool {
        self.quotas_near(workload).flat_map(|it| &it.hard).any(|(name, _)| name == "count/poddisruptionbudgets.policy")
    }

    fn quotas_near<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = &'c Quota> {
        let near = self.others_near(workload.object, &self.quotas, |body| matches!(body, Body::Quota(_)));
        near.filter(move |object| self.share_namespace(object, workload.object)).filter_map(a_quota)
    }
}
