//! How a workload says which pods are its own.

use crate::cluster::relations::release::{all_last, lasting_labels};
use crate::cluster::{Cluster, Of, WorkloadRef};
use crate::model::{Labels, Selector, Service};
use crate::yaml::is_string;

impl Cluster<'_> {
    /// How the selector of a workload and its pods come to agree on a label, without the pods leaving their Service.
    pub fn agreeing_advice(&self, workload: WorkloadRef<'_>, missed: Option<(&str, &str)>) -> String {
        let Some((key, wanted)) = missed else { return "let `selector` name labels that the pods have".to_owned() };
        let own = self.template_of(workload).and_then(|pods| pods.labels.value(key));
        let asks = |selector: &Selector| own.is_some() && selector.labels.value(key) == own;
        // A selector that was copied from another workload would bring these pods what is meant for that one.
        let is_taken = workload.selector.as_ref().is_some_and(|selector| self.selects_others(workload, selector));
        let value = own.filter(|_| is_taken).unwrap_or(wanted);
        // One that is called after another workload only selects these pods as their labels were copied.
        let is_of_other = |service: &Of<'_, Service>| {
            self.eponyms(service.object).any(|it| !it.is_called_as(workload) && it.is_long_running())
        };
        let is_its = |service: &Of<'_, Service>| service.selector.as_ref().is_some_and(asks) && !is_of_other(service);
        match self.services_of(workload).find(is_its).zip(own) {
            Some((service, own)) if is_taken => {
                format!(
                    "write `{key}: {}` in `selector`, as {} has it: this one is for other pods",
                    written(own),
                    service.title()
                )
            }
            Some((service, own)) => format!(
                "write `{key}: {}` in `selector`, as {} has it; the selector of what exists already cannot change, so \
                 there write `{key}: {}` on the pods and in all that selects them",
                written(own),
                service.title(),
                written(wanted)
            ),
            None => format!(
                "write `{key}: {}` in both: `selector` and the labels in `template`; what exists with another selector has to keep that, or be created anew",
                written(value)
            ),
        }
    }
}

/// How pods with some labels are selected by the workload that makes them. All labels count: one alone may be on the pods
/// beside them, too, and versions that had no selector made it of all.
fn select_own(labels: &Labels) -> String {
    let known = labels.entries.iter().map(|label| Some(format!("{}: {}", label.key, written(label.value.known()?))));
    match known.collect::<Option<Vec<_>>>() {
        Some(known) if known.is_empty() && !labels.incomplete => {
            "add a label to the pods, and a `selector` with the same label".to_owned()
        }
        Some(known) if !labels.incomplete => format!("add `selector: {{matchLabels: {{{}}}}}`", known.join(", ")),
        _ => "add a `selector` with all labels of the pods".to_owned(),
    }
}

/// The same for a workload that no server has taken yet: of its labels those that stay.
pub fn select_new(labels: &Labels) -> String {
    select_own(&lasting_labels(labels))
}

/// The same for one of a version whose selector could change: one that exists has all labels in it.
pub fn select_old(labels: &Labels) -> String {
    let anew = if all_last(labels) {
        ""
    } else {
        ", which leaves out what changes with a release: one that exists has to be created anew for that"
    };
    select_new(labels) + anew
}

/// A label's value, in quotes where it would be a number or a truth without them.
fn written(value: &str) -> String {
    if is_string(value) { value.to_owned() } else { format!("\"{value}\"") }
}
