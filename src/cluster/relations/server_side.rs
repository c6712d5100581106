//! Who applies manifests on the server, which leaves what nobody owns: defaults, above all.

use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{ArgoSync, Body, Object};

/// Who applies a workload on the server.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum ServerSideApplier {
    /// Flux, always.
    Flux,
    /// Argo CD, with `ServerSideApply=true`.
    ArgoCd {
        /// Whether `ignoreDifferences` names the workload's number of replicas.
        ignores_replicas: bool,
        /// Whether a sync respects that.
        respects_ignored: bool,
    },
}

/// How Argo CD is told to apply the folders of a project.
pub(in crate::cluster) fn syncs<'o>(objects: impl Iterator<Item = &'o Object>) -> Vec<ArgoSync> {
    let sync = |object: &Object| match &object.body {
        Body::Delivery(delivery) => delivery.sync.clone(),
        _ => None,
    };
    objects.filter_map(sync).collect()
}

impl Cluster<'_> {
    /// Learns how Argo CD is told to apply workloads, where it is known by which applications. If all of these
    /// `are_usual`, that only matters beside an autoscaler.
    pub(crate) fn sync_as(&mut self, are_usual: bool, of: impl Fn(&Object) -> Vec<ArgoSync>) {
        let matters = |id: &&u32| !are_usual || !self.relations.autoscalers.sources_of(**id).is_empty();
        let all = self.all.workloads.iter().filter(matters).filter_map(|&id| Some((id, of(self.object(id)?))));
        self.own_syncs = all.filter(|(_, syncs)| !syncs.is_empty()).collect();
    }

    /// Learns which workloads are outside of all folders that Flux is told to apply.
    pub(crate) fn leave_out_flux_for(&mut self, is_outside: impl Fn(&Object) -> bool) {
        let all = self.all.workloads.iter().copied();
        self.beside_flux = all.filter(|&id| self.object(id).is_some_and(&is_outside)).collect();
    }

    /// Whether the project has Flux, which is not told of a workload.
    pub(in crate::cluster) fn is_beside_flux(&self, workload: WorkloadRef<'_>) -> bool {
        self.owner.is_beside_flux || self.beside_flux.contains(&workload.id)
    }

    /// The applications of a workload; all of the project where it is not known which have it.
    pub(in crate::cluster) fn syncs_of(&self, workload: WorkloadRef<'_>) -> &[ArgoSync] {
        self.own_syncs.get(&workload.id).unwrap_or(&self.owner.syncs)
    }

    /// Who applies a workload on the server, as far as the project says so.
    pub fn server_side_applier(&self, workload: WorkloadRef<'_>) -> Option<ServerSideApplier> {
        if self.is_for_flux() && !self.is_beside_flux(workload) && !self.has_own_sync(workload) {
            return Some(ServerSideApplier::Flux);
        }
        let on_server: Vec<&ArgoSync> = self.syncs_of(workload).iter().filter(|sync| sync.is_on_server).collect();
        ArgoSync::applies_on_server(self.syncs_of(workload), Some(workload.object)).then(|| ServerSideApplier::ArgoCd {
            // Which of them has the workload is not always written.
            ignores_replicas: on_server.iter().all(|sync| self.ignores_replicas(sync, workload)),
            respects_ignored: on_server.iter().all(|sync| sync.respects),
        })
    }

    /// Whether each application is told to ignore a workload's number of replicas, and one writes it all the same with each sync.
    pub fn ignores_in_vain(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_synced(workload, |sync| !sync.respects)
            && self.syncs_of(workload).iter().all(|sync| self.ignores_replicas(sync, workload))
    }

    /// Whether it is told to ignore the number of other objects alone, which may be a slip.
    pub fn ignores_of_others(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_synced(workload, |sync| !sync.ignores.is_empty() && !self.ignores_replicas(sync, workload))
    }

    /// Whether `RespectIgnoreDifferences=true` would keep all changes of some list from the cluster, in a workload's application.
    /// Source: argoproj/argo-cd#17694.
    pub fn would_freeze_list(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_synced(workload, |sync| !sync.respects && (sync.ignores_in_list || self.all_ignore_in_list()))
    }

    /// Whether each sync of Argo CD replaces a workload as a whole, so that a field which is not written gets its default.
    pub fn is_replaced_by_syncs(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_synced(workload, |sync| sync.replaces)
    }

    /// Whether it is known by which application Argo CD applies a workload.
    pub fn has_own_sync(&self, workload: WorkloadRef<'_>) -> bool {
        self.own_syncs.contains_key(&workload.id)
    }

    pub(in crate::cluster) fn is_synced(&self, workload: WorkloadRef<'_>, so: impl Fn(&ArgoSync) -> bool) -> bool {
        match self.own_syncs.get(&workload.id) {
            Some(own) => own.iter().any(so),
            // Any of them may be the one.
            None => !self.owner.syncs.is_empty() && self.owner.syncs.iter().all(so),
        }
    }

    fn ignores_replicas(&self, sync: &ArgoSync, workload: WorkloadRef<'_>) -> bool {
        sync.ignores.iter().any(|ignored| ignored.has(workload.object)) || self.is_ignored_by_all(workload)
    }
}
