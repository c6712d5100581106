//! What to do where pods wait for a claim that another node holds.

use crate::cluster::{Cluster, Of, WorkloadRef};
use crate::finding::Subject;
use crate::model::{Body, Object};

impl Cluster<'_> {
    /// What to do where several pods want one claim.
    pub fn claim_advice(&self, workload: WorkloadRef<'_>, pods: i64) -> String {
        if pods == 1 {
            let other = self
                .other_users(workload)
                .find(|(_, other)| other.is_long_running() && self.replicas_of(*other).lowest != Some(0));
            let why = if self.held_claims(workload).any(|held| held.by_pod) {
                ": one volume has one writer"
            } else {
                ": one volume has one writer; in a cluster of one node, leave it if the program bears a second one"
            };
            return other.map_or_else(
                || self.stop_first_advice(workload, why),
                |(claim, other)| shared_claim_advice(claim, other),
            );
        }
        // The API server refuses other access modes for a claim that exists.
        let shared = "copy the files to a new claim with ReadWriteMany, of a storage class for shared files";
        if let Some((_, why)) = self.sign_of_state(workload) {
            format!(
                "run one pod that stops before the next one starts, since {why}; only if its pods can share their files, {shared}"
            )
        } else if self.other_users(workload).next().is_some() {
            format!("{shared}, as others mount the old one, too")
        } else if workload.is_stateful() {
            format!(
                "if its pods can share them, {shared}; else to one per pod by `volumeClaimTemplates`, for which it has to be created anew"
            )
        } else {
            format!(
                "if its pods can share them, {shared}; else run one pod, or a StatefulSet with a claim per pod if none needs the files of another"
            )
        }
    }

    /// What to do about the only pod of a workload, if one that is applied beside it mounts one of its claims. `is_for_one_node`
    /// tells that of those that come with the other one.
    pub(crate) fn claim_advice_beside(
        &self,
        subject: Subject,
        other: &Object,
        is_for_one_node: impl Fn(&str) -> bool,
    ) -> Option<String> {
        let workload = self.workload(subject.object()?).filter(|it| self.fixed_replicas(*it) == Some(1))?;
        let Body::Workload(body) = &other.body else { return None };
        let other = Of { id: 0, object: other, body: body.as_ref() };
        let runs = other.is_long_running() && body.replicas.known() != Some(&0);
        let (ours, theirs) = (&self.template_of(workload)?.spec, &body.template.as_ref().filter(|_| runs)?.spec);
        let is_held = |name: &str| self.held_claims(workload).any(|it| !it.by_pod && it.claim.object.name() == name);
        let claim = ours.claims.iter().filter_map(|it| it.name.known()).find(|name| {
            theirs.claims.iter().any(|it| it.name.known() == Some(name)) && (is_held(name) || is_for_one_node(name))
        })?;
        Some(shared_claim_advice(claim, other))
    }

    /// The claims that a workload holds for its node, each with another workload that mounts it. One of the same name is a variant of it.
    fn other_users<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = (&'c str, WorkloadRef<'c>)> {
        let users = self.held_claims(workload).filter(|held| !held.by_pod).flat_map(|held| {
            self.relations.claims.sources_of(held.claim.id).iter().map(move |id| (held.claim.object.name(), *id))
        });
        users
            .filter_map(|(claim, id)| Some((claim, self.workload(id)?)))
            .filter(move |(_, user)| user.object.name() != workload.object.name())
    }
}

/// With the old pod gone, the new one would still wait for the node of the other.
fn shared_claim_advice(claim: &str, other: WorkloadRef<'_>) -> String {
    format!(
        "{} mounts `{claim}`, too, so that it does not help to stop the old pod first: move the files to a `ReadWriteMany` claim, or, if they share none, give each a claim of its own; a required `podAffinity` to a label of both keeps them on one node, but after a drain they may wait five minutes for it",
        other.title()
    )
}
