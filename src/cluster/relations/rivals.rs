//! Autoscalers that scale one workload, whether its manifest is here or not.

use std::collections::BTreeMap;

use super::missed_target::misgrouped_target;
use super::scope::{Agreement, agreement};
use crate::cluster::relations::same_group;
use crate::cluster::{Cluster, Distance, Of, WorkloadRef};
use crate::model::{Autoscaler, AutoscalerKind, group_of};

impl Cluster<'_> {
    /// Autoscalers that are one too many for their target, each behind the one that does for both: one of KEDA's, if there is
    /// any, since it takes all metrics, else the first. Of one folder only: elsewhere the other one belongs to a variant of
    /// the application.
    pub fn rival_autoscalers(&self) -> Vec<(Of<'_, Autoscaler>, Of<'_, Autoscaler>)> {
        let mut by_target: BTreeMap<(&str, &str), Vec<Of<'_, Autoscaler>>> = BTreeMap::new();
        for autoscaler in self.all_autoscalers().filter(|autoscaler| !autoscaler.steps_back()) {
            let Some(target) = &autoscaler.body.target else { continue };
            let (Some(name), false) = (target.name.known(), target.kind.is_unknown()) else { continue };
            // KEDA's scaleTargetRef.kind defaults to Deployment; elsewhere it is required.
            let kind = target.kind.known().map_or("Deployment", String::as_str);
            by_target.entry((kind, name)).or_default().push(autoscaler);
        }
        let mut rivals = Vec::new();
        for group in by_target.values_mut() {
            group.sort_by_key(|autoscaler| !autoscaler.is_of_keda());
            for (index, &spare) in group.iter().enumerate() {
                let kept = group.iter().take(index).find(|kept| self.are_rivals(**kept, spare));
                rivals.extend(kept.map(|kept| (*kept, spare)));
            }
        }
        rivals
    }

    /// Of an autoscaler and its rivals the one that keeps most pods. Each HorizontalPodAutoscaler holds its bounds, also where
    /// it follows no metrics. Source: kubernetes `pkg/controller/podautoscaler/horizontal.go`, `reconcileAutoscaler`.
    pub(in crate::cluster) fn highest_floor<'c>(
        &'c self,
        workload: WorkloadRef<'c>,
        first: Of<'c, Autoscaler>,
    ) -> Of<'c, Autoscaler> {
        let counts = |it: &Of<'_, Autoscaler>| {
            !first.is_of_keda()
                && !it.is_of_keda()
                && it.minimum() != first.minimum()
                && self.are_rivals(first, *it)
                && misgrouped_target(it.body).is_none()
                && first.max.known().is_none_or(|most| it.minimum() <= Some(*most))
        };
        // One that is not known may be any.
        let floor = |it: Of<'_, Autoscaler>| it.minimum().unwrap_or(i64::MAX);
        self.autoscalers_of(workload)
            .filter(counts)
            .fold(first, |most, it| if floor(it) > floor(most) { it } else { most })
    }

    fn are_rivals(&self, a: Of<'_, Autoscaler>, b: Of<'_, Autoscaler>) -> bool {
        let one_object = a.kind == b.kind && a.object.name() == b.object.name();
        !one_object
            && !self.are_for_other_places(a.object, b.object)
            && agreement(&a.object.metadata.namespace, &b.object.metadata.namespace) == Some(Agreement::Same)
            && self.distance(a.object, b.object) <= Distance::Folder
            && a.target_group().zip(b.target_group()).is_none_or(|(a, b)| same_group(a, b))
    }
}

impl<'c> Of<'c, Autoscaler> {
    /// Whether KEDA's admission webhook, a part of its default installation, refuses this one while another one scales the
    /// same workload. It looks at ScaledObjects alone, whenever they are created or changed.
    /// Source: keda `apis/keda/v1alpha1/scaledobject_webhook.go`, `verifyHpas` and `verifyScaledObjects`.
    pub fn is_refused_beside(&self, other: Of<'_, Autoscaler>) -> bool {
        let is_ignored = other.object.metadata.annotations.value("validations.keda.sh/hpa-ownership") == Some("false");
        self.is_of_keda() && (other.is_of_keda() || !is_ignored)
    }

    fn is_of_keda(&self) -> bool {
        self.kind != AutoscalerKind::Horizontal
    }

    /// The group of its target's kind, when it is written, or has a default.
    fn target_group(&self) -> Option<&'c str> {
        let version = self.body.target.as_ref().and_then(|target| target.api_version.known());
        match self.kind {
            AutoscalerKind::ScaledObject | AutoscalerKind::HttpScaledObject => {
                Some(version.map_or("apps", |version| group_of(version)))
            }
            AutoscalerKind::Horizontal => version.map(|version| group_of(version)),
        }
    }

    /// Whether a ScaledObject takes an existing HorizontalPodAutoscaler over, or does not scale at all for now.
    fn steps_back(&self) -> bool {
        let annotations = &self.object.metadata.annotations;
        annotations.value("scaledobject.keda.sh/transfer-hpa-ownership") == Some("true") || self.is_stopped()
    }
}
