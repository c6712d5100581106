//! Pods whose expected number the disruption controller cannot find out.
//! Source: kubernetes `pkg/controller/disruption/disruption.go`, `getExpectedScale` and `getScaleController`.

use crate::cluster::{Cluster, Limit, Of, WorkloadRef};
use crate::model::{Amount, Budget, WorkloadKind};

/// Why a budget's pods cannot be counted.
#[derive(Copy, Clone)]
pub enum Uncountable<'c> {
    /// Their owner has no `scale` subresource: the sync of the whole budget fails.
    Owner(WorkloadRef<'c>),
    /// The same, but the pods are deleted as soon as they have succeeded.
    Passing(WorkloadRef<'c>),
    /// No pod has a controller, so that none is expected.
    NoController(WorkloadRef<'c>),
}

impl Cluster<'_> {
    /// Whether `maxUnavailable` works for a budget: it needs a number of pods, which their controller has to tell.
    pub fn counts_pods(&self, budget: Of<'_, Budget>) -> bool {
        !self.workloads_of_budget(budget).any(has_no_scale) && !self.guards_passing_strangers(budget)
    }

    /// How a budget comes to let one pod go at a time.
    pub fn one_at_a_time_advice(&self, budget: Of<'_, Budget>) -> String {
        let first = if self.counts_pods(budget) { "" } else { "let it select no pods of a Job or a DaemonSet, then " };
        format!("{first}write `maxUnavailable: 1`{}", self.without_minimum(budget))
    }

    /// Why the pods of a budget cannot be counted, when its limit needs their number.
    pub fn uncountable<'c>(&'c self, budget: Of<'c, Budget>) -> Option<Uncountable<'c>> {
        let needs_scale = match budget.limit() {
            Limit::MaxUnavailable(_) => true,
            Limit::MinAvailable(amount) => matches!(amount.value, Amount::Percent(_)),
            Limit::Neither | Limit::Unknown => false,
        };
        if !needs_scale {
            return None;
        }
        let mut passing = None;
        for workload in self.workloads_of_budget(budget).filter(|workload| has_no_scale(*workload)) {
            if !is_passing(workload) {
                return Some(Uncountable::Owner(workload));
            }
            passing.get_or_insert(workload);
        }
        if let Some(workload) = passing {
            return Some(Uncountable::Passing(workload));
        }
        let bare = |workload: &WorkloadRef<'_>| workload.kind == WorkloadKind::Pod;
        let all_bare = self.selection_is_certain(budget.id) && self.workloads_of_budget(budget).all(|one| bare(&one));
        self.workloads_of_budget(budget).next().filter(|_| all_bare).map(Uncountable::NoController)
    }
}

impl WorkloadRef<'_> {
    /// Whether Argo CD never applies it, or only once all else of its application is gone.
    /// Source: <https://argo-cd.readthedocs.io/en/stable/user-guide/resource_hooks/>
    pub(in crate::cluster) fn is_left_out_by_argo_cd(&self) -> bool {
        matches!(self.object.metadata.annotations.value("argocd.argoproj.io/hook"), Some("PostDelete" | "Skip"))
    }
}

/// Whether the controller of a workload's pods tells how many there should be.
pub(in crate::cluster) fn is_counted(workload: WorkloadRef<'_>) -> bool {
    workload.kind != WorkloadKind::Pod && !has_no_scale(workload)
}

/// Whether a workload makes pods, but has no `scale` subresource. That of OpenKruise's DaemonSet depends on its version.
fn has_no_scale(workload: WorkloadRef<'_>) -> bool {
    let suspended =
        workload.is_started_by_hand() || workload.parallelism.known() == Some(&0) || workload.is_left_out_by_argo_cd();
    match workload.kind {
        WorkloadKind::Job | WorkloadKind::CronJob => !suspended,
        WorkloadKind::DaemonSet => true,
        _ => false,
    }
}

/// Whether Kubernetes, Helm, Argo CD, werf or Kluctl deletes a Job when it has succeeded, or its budget with it, or only
/// makes it when a release has failed.
fn is_passing(workload: WorkloadRef<'_>) -> bool {
    let annotations = &workload.object.metadata.annotations;
    let mut policies = annotations.entries.iter().filter(|it| it.key.ends_with("delete-policy"));
    workload.is_job()
        && (!workload.time_to_live.is_absent()
            || workload.kept_jobs.known() == Some(&0)
            || workload.is_hook_only_for(|event| event.ends_with("-delete") || event.ends_with("-rollback"))
            || matches!(annotations.value("argocd.argoproj.io/hook"), Some("PreDelete" | "SyncFail"))
            || policies.any(|it| it.value.known().is_some_and(|it| it.to_ascii_lowercase().contains("succeeded"))))
}
