//! What a pod that moves to another node asks for, and how long it takes.

use std::sync::LazyLock;
use std::time::Duration;

use serde::Deserialize;

use crate::cluster::platform::data::{self, NODE_LOCAL_CLASSES, holds};
use crate::cluster::relations::select::{Match, matches};
use crate::cluster::{Cluster, Of, WorkloadRef};
use crate::model::{Body, Container, Labels, PersistentVolumeClaim, Probe, Selector, never_attaches};

/// From where a volume can be reached.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reach {
    /// From everywhere, as far as is known.
    #[default]
    Everywhere,
    /// From the zone in which it was made.
    Zone,
    /// From the node on which it was made.
    Node,
}

/// A row of `data/provisioners.yaml`, where its fields are explained.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Provisioner {
    name: String,
    reach: Reach,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

static PROVISIONERS: LazyLock<Vec<Provisioner>> =
    LazyLock::new(|| data::rows(include_str!("../../../data/provisioners.yaml")));

/// From where the volumes of a provisioner can be reached, if it is known.
pub(super) fn reach_by(provisioner: &str) -> Option<Reach> {
    PROVISIONERS.iter().find(|row| row.name == provisioner).map(|row| row.reach)
}

/// A volume that all pods of a workload get.
#[derive(Copy, Clone)]
pub struct SharedClaim<'c> {
    /// The claim.
    pub claim: Of<'c, PersistentVolumeClaim>,
    /// From where it can be reached.
    pub reach: Reach,
    /// `ReadWriteOncePod`: one pod has it for itself.
    pub by_pod: bool,
}

impl Cluster<'_> {
    /// The volumes that each pod of a StatefulSet has for itself.
    pub fn own_volumes(&self, workload: WorkloadRef<'_>) -> Vec<Reach> {
        workload.body.claim_classes.iter().map(|class| self.reach_of(class.known().map(String::as_str))).collect()
    }

    /// The volumes that all pods of a workload get.
    pub fn shared_claims<'c>(&'c self, workload: WorkloadRef<'c>) -> Vec<SharedClaim<'c>> {
        let own = workload.is_stateful() && workload.claim_templates > 0;
        let claims = self.claims_of(workload).filter(|_| !own);
        let shared = claims.map(|(_, claim)| {
            let by_class = self.reach_of(claim.storage_class.known().map(String::as_str));
            let reach = if self.is_node_local(claim) { Reach::Node } else { by_class };
            let by_pod =
                claim.access_modes.iter().any(|mode| mode.known().is_some_and(|mode| mode == "ReadWriteOncePod"));
            SharedClaim { claim, reach, by_pod }
        });
        shared.collect()
    }

    /// From where volumes of a class can be reached, by its provisioner or, without the class, by its name.
    pub(in crate::cluster) fn reach_of(&self, class: Option<&str>) -> Reach {
        let Some(class) = class else { return Reach::Everywhere };
        let provisioner = self.provisioner_of(class);
        let is_by_hand = |provisioner: &String| provisioner.ends_with("no-provisioner");
        if provisioner.is_some_and(is_by_hand) && self.volumes().are_all_of_network(class) {
            return Reach::Everywhere;
        }
        let known = provisioner.and_then(|it| reach_by(it).or_else(|| never_attaches(it).then_some(Reach::Everywhere)));
        let is_local = || {
            holds(&NODE_LOCAL_CLASSES, class) || !class.is_empty() && self.volumes().of_nodes.classes.contains(class)
        };
        known.unwrap_or_else(|| if is_local() { Reach::Node } else { Reach::Everywhere })
    }

    /// Who makes the volumes of a class that is among the manifests.
    pub(super) fn provisioner_of(&self, class: &str) -> Option<&String> {
        let mut others = self.lookup().named(class).iter().filter_map(|&id| self.object(id));
        others.find_map(|object| match &object.body {
            Body::StorageClass(body) if object.name() == class => body.provisioner.known(),
            _ => None,
        })
    }

    /// The workloads, this one included, whose pods a selector means that stands in a workload's template, as those of
    /// affinity and spreading do. `keys` are labels that have to be the same as in the workload.
    pub fn pods_like<'c>(
        &'c self,
        workload: WorkloadRef<'c>,
        selector: &'c Selector,
        keys: &[String],
    ) -> Vec<WorkloadRef<'c>> {
        let own = self.template_of(workload).map(|template| &template.labels);
        let is_alike = |other: WorkloadRef<'_>, labels: &Labels| {
            keys.iter().all(|key| match own.and_then(|own| own.value(key)) {
                Some(value) => labels.value(key) == Some(value),
                // Controllers write the others, such as `pod-template-hash`.
                None => other.id == workload.id,
            })
        };
        let found = self.neighbours_selected(workload.object, selector);
        let alike = found.filter(|(other, labels, found)| *found == Match::Yes && is_alike(*other, labels));
        let mut alike: Vec<WorkloadRef<'c>> = alike.map(|(other, ..)| other).collect();
        alike.sort_by_key(|other| other.id);
        alike.dedup_by_key(|other| other.id);
        alike
    }

    /// The same in all namespaces.
    pub fn pods_anywhere(&self, selector: &Selector) -> Vec<WorkloadRef<'_>> {
        let is_meant = |workload: &WorkloadRef<'_>| {
            self.template_of(*workload).is_some_and(|template| matches(selector, &template.labels) == Match::Yes)
        };
        self.all_workloads().filter(is_meant).collect()
    }

    /// How long after the start of its containers a pod is ready, if its programs answer after some time.
    pub fn ready_after(&self, workload: WorkloadRef<'_>, answers: Duration) -> Duration {
        let containers = self.containers(workload).chain(self.native_sidecars(workload));
        containers.map(|container| ready(container.container, answers)).max().unwrap_or_default()
    }

    /// How long after it was told to stop a pod is gone: at the earliest, if its programs end after some time, and at the
    /// latest.
    pub fn gone_after(&self, workload: WorkloadRef<'_>, ends: Duration) -> (Duration, Duration) {
        const DEFAULT: Duration = Duration::from_secs(30);
        let grace = self.grace_of(workload).map_or(DEFAULT, |grace| grace.duration());
        let containers = self.containers(workload).chain(self.native_sidecars(workload));
        let hooks =
            containers.filter_map(|container| self.hook_of(container)).filter(|hook| hook.ineffective.is_none());
        let hook = hooks.map(|hook| hook.duration.lower).max().unwrap_or_default();
        (hook.saturating_add(ends).min(grace), grace)
    }
}

/// Probes ask time and again, and a readiness probe begins when the startup probe has succeeded.
/// Source: kubernetes `pkg/kubelet/prober/worker.go`.
fn ready(container: &Container, answers: Duration) -> Duration {
    let startup = container.startup.as_deref().map_or(Duration::ZERO, |probe| succeeds(probe, answers));
    let readiness = container.readiness.as_deref().map(|probe| succeeds(probe, answers.saturating_sub(startup)));
    startup.saturating_add(readiness.unwrap_or_default())
}

fn succeeds(probe: &Probe, answers: Duration) -> Duration {
    let seconds =
        |number: Option<i64>, least: i64| Duration::from_secs(number.unwrap_or(least).max(least).unsigned_abs());
    let between = seconds(probe.seconds_between(), 1);
    let first = seconds(probe.starts_after(), 0);
    let missed = answers.saturating_sub(first).as_millis().div_ceil(between.as_millis().max(1));
    let more = probe.success_threshold.or(1).unwrap_or(1).max(1) - 1;
    let times = u32::try_from(missed).unwrap_or(u32::MAX).saturating_add(u32::try_from(more).unwrap_or(u32::MAX));
    first.saturating_add(between.saturating_mul(times))
}

#[cfg(test)]
mod tests {
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        let text = include_str!("../../../data/provisioners.yaml");
        assert_eq!(super::PROVISIONERS.len(), written_rows(text));
    }
}
