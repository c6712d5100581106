//! What is said about a selector that matches nothing, and just misses the workload that it was probably meant for.

use crate::cluster::{Cluster, NearMiss, WorkloadRef, allow};
use crate::finding::Finding;
use crate::model::{Object, Selector};
use crate::repair::Repair;
use crate::source::Span;

/// How help ends where pods lack a label.
pub(crate) const OR_ON_PODS: &str = ", or add it to the pod template";

/// A selector that matches nothing.
pub(crate) struct Stray<'c> {
    /// What has the selector, and what becomes of it: ``Service `web` has no endpoints``.
    pub(crate) outcome: String,
    /// What has the selector.
    pub(crate) object: &'c Object,
    /// The selector.
    pub(crate) selector: &'c Selector,
    /// Where the finding is, unless it is about the namespace.
    pub(crate) place: Span,
    /// The mapping in which all labels can be exchanged, and their key there.
    pub(crate) labels: Option<(Span, &'static str)>,
    /// What the workload is to it: `this is probably what it should select`.
    pub(crate) meant: &'static str,
}

impl Stray<'_> {
    /// What is in the way, and how to have it match.
    pub(crate) fn misses(&self, cluster: &Cluster<'_>, near: &NearMiss<'_>) -> Finding {
        let Self { outcome, selector, place, .. } = self;
        let workload = near.workload();
        let other = workload.title();
        let finding = match near {
            NearMiss::Namespace(_) => {
                let namespace = workload.object.namespace().unwrap_or("default");
                let message = format!("{outcome}: {other}, which it would match, is in namespace `{namespace}`");
                let place = self.object.metadata.namespace.place().unwrap_or(*place);
                in_other_namespace(cluster, Finding::at(place, message), self.object, workload)
            }
            NearMiss::ObjectLabels(_) => Finding::at(
                *place,
                format!("{outcome}: it matches the labels of {other} itself, which its pods do not have"),
            )
            .label(
                self.lacked_by(workload)
                    .map_or("not on the pods".to_owned(), |key| format!("`{key}` is not on the pods")),
            )
            .help(if self.contradicts(workload) {
                "select the labels of the pod template"
            } else {
                "select the labels of the pod template, or add these labels to it"
            })
            .repair(self.labels.zip(workload.lasting_own_labels()).map(|((base, key), labels)| {
                Repair::risky("select the labels of the pods").replace(base, &[key], key, labels)
            })),
            NearMiss::OneLabel { key, named_by: Some(named_by), .. } => {
                let write = format!("write `{named_by}` in place of `{key}`");
                Finding::at(*place, format!("{outcome}: the pods of {other} have `{named_by}` instead of `{key}`"))
                    .label(format!("`{key}` does not match"))
                    .repair(Some(Repair::risky(write.as_str()).rename(
                        selector.labels_place(),
                        &[key],
                        named_by.as_str(),
                    )))
                    .help(format!("{write}, with the value as the pod template writes it"))
            }
            NearMiss::OneLabel { key, actual: Some(actual), expression, .. } => {
                let write = match expression {
                    Some(_) => format!("write `values: [{actual}]`"),
                    None => format!("write `{key}: {actual}`"),
                };
                let repair = Repair::risky(write.as_str());
                Finding::at(*place, format!("{outcome}: the pods of {other} have `{key}: {actual}`"))
                    .label(format!("`{key}` does not match"))
                    .repair(match expression {
                        Some(expression) => allow(repair, expression, actual),
                        None => Some(repair.set(selector.labels_place(), &[key], actual.as_str())),
                    })
                    .help(write)
            }
            NearMiss::OneLabel { key, .. } => {
                Finding::at(*place, format!("{outcome}: the pods of {other} have no label `{key}`"))
                    .label(format!("`{key}` does not match"))
                    .help(if self.asks_for_more() {
                        format!("remove `{key}` from the selector, if no other pods have the rest{OR_ON_PODS}")
                    } else {
                        format!("select labels of the pod template, or add `{key}` to it")
                    })
            }
        };
        let finding = match cluster.lender_of_labels(self.object, workload).filter(|_| !matches!(near, NearMiss::Namespace(_))) {
            Some(lender) => finding.repair(None).help(format!(
                "give the pods of {other} labels of their own, and select these: they have those of {}; its `selector` changes with them, for which it has to be created anew",
                lender.title()
            )),
            None => finding,
        };
        finding.because(workload.object.title(), self.meant)
    }

    /// The first label that is asked for, and that the pods of a workload do not have: a kustomization may have added it.
    fn lacked_by(&self, workload: WorkloadRef<'_>) -> Option<&str> {
        let pods = &workload.body.template.as_ref()?.labels;
        self.selector.wanted().find(|(key, value)| pods.value(key) != Some(value)).map(|(key, _)| key)
    }

    /// Whether the pods have one of the labels with another value, by which their workload may select them.
    fn contradicts(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(pods) = workload.body.template.as_ref().map(|template| &template.labels) else { return false };
        let is_wanted = |label| self.selector.wanted().any(|wanted| wanted == label);
        self.selector.wanted().any(|(key, _)| pods.value(key).is_some_and(|actual| !is_wanted((key, actual))))
    }

    /// Without its only requirement a selector matches everything, or nothing.
    fn asks_for_more(&self) -> bool {
        self.selector.labels.entries.len() + self.selector.expressions.len() > 1
    }
}

/// A finding about an object that misses a workload by its namespace, with the way to bring them together.
pub(crate) fn in_other_namespace(
    cluster: &Cluster<'_>,
    finding: Finding,
    object: &Object,
    workload: WorkloadRef<'_>,
) -> Finding {
    let finding = finding.label("another namespace");
    let namespace = workload.object.namespace().unwrap_or("default");
    let write = format!("set `namespace: {namespace}`");
    if let Some(other) = cluster.way_back(workload, object) {
        let title = workload.title();
        return finding
            .help(format!("if `{namespace}` is a slip, set `namespace: {other}` in {title}; else move this: {write}"));
    }
    let metadata = object.metadata.block.as_ref();
    finding.repair(metadata.map(|it| Repair::risky(write.as_str()).set(it.span, &["namespace"], namespace))).help(write)
}
