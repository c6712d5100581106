//! Annotations that tell autoscalers of nodes to leave pods alone, or not to.

use crate::cluster::{Cluster, Of, WorkloadRef};
use crate::model::{Label, Labels, Metadata, VerticalAutoscaler, WorkloadKind};

const SAFE_TO_EVICT: &str = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const LOCAL_VOLUMES: &str = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
const DO_NOT_DISRUPT: &str = "karpenter.sh/do-not-disrupt";
/// Source: karpenter `designs/v1-api.md`: dropped in v1.
const DO_NOT_EVICT: &str = "karpenter.sh/do-not-evict";
/// What is only read from pods.
/// Source: cluster-autoscaler `FAQ.md`, karpenter `pkg/utils/pod/scheduling.go`.
const OF_PODS: &[&str] =
    &[SAFE_TO_EVICT, LOCAL_VOLUMES, "cluster-autoscaler.kubernetes.io/enable-ds-eviction", DO_NOT_DISRUPT];

/// An annotation that nobody reads.
pub enum MisplacedEvict<'c> {
    /// On the object that makes the pods, or on the Jobs of a CronJob, and not on the pods.
    NotOnPods(&'c Label, &'c Metadata),
    /// Karpenter no longer knows it.
    Dropped(&'c Label),
}

/// An annotation that keeps a node from being drained.
pub struct Veto<'c> {
    /// The annotation.
    pub annotation: &'c Label,
    /// Who heeds it.
    pub by: &'static str,
}

impl<'c> Veto<'c> {
    /// What an annotation comes to on a pod.
    pub fn of(annotation: &'c Label) -> Option<Self> {
        match (annotation.key.as_str(), annotation.value.known()?.as_str()) {
            (SAFE_TO_EVICT, "false") => Some(Self { annotation, by: "the cluster autoscaler" }),
            (DO_NOT_DISRUPT, "true") => Some(Self { annotation, by: "Karpenter" }),
            _ => None,
        }
    }
}

impl Of<'_, VerticalAutoscaler> {
    /// When it evicts a pod; `None` when it never does, or that is only known later.
    /// Source: autoscaler `vertical-pod-autoscaler/docs/quickstart.md`, and `pkg/updater/restriction/
    /// pods_inplace_restriction.go`: what could not be resized in place after a while is evicted.
    pub fn evicts_when(&self) -> Option<&'static str> {
        let resized = "its size should change";
        match self.update_mode.known().map(String::as_str) {
            _ if self.is_off => None,
            None => self.update_mode.is_absent().then_some(resized),
            Some("Auto" | "Recreate") => Some(resized),
            Some("InPlaceOrRecreate") => Some("its size should change and its node has no room for that"),
            Some(_) => None,
        }
    }
}

impl Cluster<'_> {
    /// The annotations about eviction of a workload that have no effect.
    pub fn misplaced_evict_annotations<'c>(&'c self, workload: WorkloadRef<'c>) -> Vec<MisplacedEvict<'c>> {
        let Some(template) = self.template_of(workload) else { return Vec::new() };
        let pods = &template.annotations;
        let own = &workload.object.metadata;
        let mut found = Vec::new();
        if workload.kind != WorkloadKind::Pod && !pods.incomplete {
            let missing =
                |annotation: &&Label| OF_PODS.contains(&annotation.key.as_str()) && pods.get(&annotation.key).is_none();
            for metadata in [own, &workload.body.job_metadata] {
                let missing = metadata.annotations.entries.iter().filter(missing);
                found.extend(missing.map(|annotation| MisplacedEvict::NotOnPods(annotation, metadata)));
            }
        }
        // Beside its successor it is there for an older Karpenter.
        let dropped = |labels: &'c Labels| labels.get(DO_NOT_EVICT).filter(|_| pods.get(DO_NOT_DISRUPT).is_none());
        found.extend(dropped(pods).or_else(|| dropped(&own.annotations)).map(MisplacedEvict::Dropped));
        found
    }

    /// Whether an annotation would change nothing on the pods of a workload: they may be evicted anyway.
    /// Source: cluster-autoscaler `FAQ.md`, "What types of pods can prevent CA from removing a node?".
    pub fn allows_eviction_anyway(&self, workload: WorkloadRef<'_>, annotation: &Label) -> bool {
        let is_free = || {
            self.template_of(workload).is_some_and(|template| !template.spec.local_storage)
                && workload.object.namespace() != Some("kube-system")
        };
        match (annotation.key.as_str(), annotation.value.known().map(String::as_str)) {
            (SAFE_TO_EVICT, Some("true")) => is_free(),
            (SAFE_TO_EVICT, Some("false")) => workload.is_per_node(),
            (DO_NOT_DISRUPT | DO_NOT_EVICT, Some("false")) => true,
            _ => false,
        }
    }

    /// Whether Cluster Autoscaler may delete a node under a workload's pods and waits for them: not for those that it is
    /// told to leave alone, for Pods that nobody makes anew, and not for those of a DaemonSet, which go with the node.
    /// Source: cluster-autoscaler `FAQ.md`, "What types of pods can prevent CA from removing a node?".
    pub fn may_be_scaled_away(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(template) = self.template_of(workload) else { return false };
        let told = |value: &str| template.annotations.value(SAFE_TO_EVICT) == Some(value);
        !told("false") && !workload.is_per_node() && (workload.kind != WorkloadKind::Pod || told("true"))
    }

    /// What else it takes to free the nodes of a workload that Cluster Autoscaler is told to keep.
    /// Source: cluster-autoscaler `FAQ.md`, "Pods with local storage".
    pub fn local_volumes_advice(&self, workload: WorkloadRef<'_>) -> Option<String> {
        let template = self.template_of(workload).filter(|template| template.spec.local_storage)?;
        let notes = &template.annotations;
        (notes.value(SAFE_TO_EVICT) == Some("false") && notes.get(LOCAL_VOLUMES).is_none())
            .then(|| format!("its volumes on the node may hold that as well, until `{LOCAL_VOLUMES}` names them"))
    }

    /// Whether such an annotation only keeps a node from being consolidated: one that has drifted or expired goes in the end.
    pub(crate) fn is_overruled_in_time(&self, veto: &Veto<'_>) -> bool {
        veto.annotation.key.as_str() == DO_NOT_DISRUPT && self.owner.drains_end == Some(true)
    }

    /// The annotation by which each pod of a replicated workload keeps its node from being drained. Karpenter's may
    /// also be a duration, which ends.
    pub fn drain_veto<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Veto<'c>> {
        let annotations = &self.template_of(workload).filter(|_| workload.is_replicated())?.annotations;
        [SAFE_TO_EVICT, DO_NOT_DISRUPT].into_iter().find_map(|key| Veto::of(annotations.get(key)?))
    }
}
