//! Objects of the index as rules hold them: with their number, by which the index knows them again.

use std::ops::Deref;

use crate::finding::Subject;
use crate::model::{Container, Object, Workload, WorkloadKind};
use crate::source::Span;

/// An object of a known kind, by its number in the index. Reads through to the body.
pub struct Of<'c, T> {
    /// Its number.
    pub id: u32,
    /// Its names and metadata.
    pub object: &'c Object,
    /// What is particular to its kind.
    pub body: &'c T,
}

/// A workload in the index.
pub type WorkloadRef<'c> = Of<'c, Workload>;

impl<T> Clone for Of<'_, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Of<'_, T> {}

impl<T> Deref for Of<'_, T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.body
    }
}

impl<T> Of<'_, T> {
    /// How messages call it: ``Deployment `web` ``; ``Pod `run-*` `` or `the Pod` where the name is not known.
    pub fn title(&self) -> String {
        let kind = &self.object.kind.value;
        match (self.object.name(), self.object.metadata.generate_name.known()) {
            ("", Some(beginning)) => format!("{kind} `{beginning}*`"),
            ("", None) => format!("the {kind}"),
            (name, _) => format!("{kind} `{name}`"),
        }
    }

    /// As the subject of a finding.
    pub fn subject(&self) -> Subject {
        Subject::Object(self.id)
    }
}

impl WorkloadRef<'_> {
    /// Whether it is another one, or a second manifest for it. Placeholders may stand for different names.
    pub(in crate::cluster) fn is_called_as(&self, other: WorkloadRef<'_>) -> bool {
        self.id == other.id || !self.object.name().is_empty() && self.object.is_called_as(other.object)
    }

    /// Where to point when a field of `spec` is not written: at `spec`, or at the name.
    pub fn head(&self) -> Span {
        self.spec.as_ref().map_or_else(|| self.object.title(), |spec| spec.key)
    }

    /// Whether it is a Job, or makes some.
    pub fn is_job(&self) -> bool {
        matches!(self.kind, WorkloadKind::Job | WorkloadKind::CronJob)
    }

    /// Whether it is a hook of Helm, and only for certain events.
    pub(super) fn is_hook_only_for(&self, is_such: impl Fn(&str) -> bool) -> bool {
        let events = self.object.metadata.annotations.value("helm.sh/hook");
        events.is_some_and(|events| events.split(',').map(str::trim).all(is_such))
    }

    /// Whether its pods run until they are told to stop: not those of a Job, nor a Pod that is not started again, such as
    /// the test that comes with a chart.
    pub fn is_long_running(&self) -> bool {
        let policy = self.template.as_ref().map(|template| &template.spec.restart_policy);
        let ends = || {
            policy.is_some_and(|policy| policy.known().is_some_and(|policy| policy != "Always"))
                || self.object.metadata.annotations.get("helm.sh/hook").is_some()
        };
        !(self.is_job() || self.kind == WorkloadKind::Pod && ends())
    }

    /// Whether a new version comes in new pods beside the old ones, or after them: a Pod by itself is changed in place or
    /// created anew, and a Job runs once.
    pub fn is_rolled_out(&self) -> bool {
        self.kind != WorkloadKind::Pod && !self.is_job()
    }

    /// Whether Knative's own proxy lets the requests end before anybody is told to stop.
    pub fn is_drained_by_proxy(&self) -> bool {
        self.kind == WorkloadKind::KnativeService
    }

    /// Whether it is created without a pod unless `replicas` is written.
    /// Source: openshift/api `apps/v1/types.go`: the number is no pointer, and gets no default.
    pub fn needs_replicas(&self) -> bool {
        self.kind == WorkloadKind::DeploymentConfig
    }

    /// Whether it is one of the kinds that keep a number of equal pods behind Services.
    pub fn is_replicated(&self) -> bool {
        use WorkloadKind::{
            AdvancedStatefulSet, CloneSet, Deployment, DeploymentConfig, ReplicaSet, ReplicationController, Rollout,
            StatefulSet,
        };
        matches!(
            self.kind,
            Deployment
                | StatefulSet
                | ReplicaSet
                | ReplicationController
                | Rollout
                | DeploymentConfig
                | CloneSet
                | AdvancedStatefulSet
        )
    }

    /// Whether it is a StatefulSet, of apps/v1 or OpenKruise.
    pub fn is_stateful(&self) -> bool {
        matches!(self.kind, WorkloadKind::StatefulSet | WorkloadKind::AdvancedStatefulSet)
    }

    /// Whether it runs a pod on every node.
    pub fn is_per_node(&self) -> bool {
        matches!(self.kind, WorkloadKind::DaemonSet | WorkloadKind::AdvancedDaemonSet)
    }
}

/// A container in the index. Reads through to the container.
#[derive(Copy, Clone)]
pub struct ContainerRef<'c> {
    /// Whose it is.
    pub workload: WorkloadRef<'c>,
    /// Which one: regular containers first, native sidecars after them.
    pub index: u32,
    /// What is written.
    pub container: &'c Container,
    /// Whether it is a native sidecar.
    pub native: bool,
}

impl Deref for ContainerRef<'_> {
    type Target = Container;

    fn deref(&self) -> &Container {
        self.container
    }
}

impl<'c> ContainerRef<'c> {
    /// Whether an init container may leave it settings: they share a volume.
    pub(super) fn is_prepared(self) -> bool {
        let inits = self.workload.template.iter().flat_map(|template| &template.spec.init_containers);
        inits.flat_map(|init| &init.mounts).any(|its| self.mounts.iter().any(|own| own.volume == its.volume))
    }

    /// Its image, whatever the version.
    pub(super) fn repository(self) -> Option<&'c str> {
        Some(self.container.parsed_image()?.repository)
    }

    /// As the subject of a finding.
    pub fn subject(&self) -> Subject {
        Subject::Container(self.workload.id, self.index)
    }
}
