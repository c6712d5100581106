//! The order in which the real tool prints objects: first what others need.
//!
//! Source: kustomize `kyaml/resid/gvk.go` and `api/internal/builtins/SortOrderTransformer.go`.

use std::borrow::Cow;

use super::format::{field, help, items, refused, text};
use super::object::Object;
use crate::compose::value::Node;
use crate::model::Problem;

#[rustfmt::skip]
const FIRST: [&str; 22] = [
    "Namespace", "ResourceQuota", "StorageClass", "CustomResourceDefinition", "ServiceAccount", "PodSecurityPolicy",
    "Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding", "ConfigMap", "Secret", "Endpoints", "Service",
    "LimitRange", "PriorityClass", "PersistentVolume", "PersistentVolumeClaim", "Deployment", "StatefulSet", "CronJob",
    "PodDisruptionBudget",
];

const LAST: [&str; 2] = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

/// What is wrong with `sortOptions`.
pub(super) fn fault(options: &Node<'_>) -> Option<Problem> {
    let order = text(options, "order").unwrap_or("");
    if !matches!(order, "fifo" | "legacy") {
        let place = field(options, "order").map_or(options.place, |order| order.place);
        return Some(help(refused(place, "`sortOptions` needs an order"), "write `order: legacy` or `order: fifo`"));
    }
    let own = field(options, "legacySortOptions").filter(|_| order == "fifo")?;
    let problem = refused(own.place, "`legacySortOptions` has no place beside `order: fifo`");
    Some(help(problem, "remove it, or write `order: legacy`"))
}

/// Where fields of a kind stand among others.
pub(super) fn of_kind(group: &str, version: &str, kind: &str) -> (i32, usize, String) {
    let (part, at) = rank(kind, &FIRST, &LAST);
    (part, at, name(group, version, kind))
}

fn rank(kind: &str, first: &[&str], last: &[&str]) -> (i32, usize) {
    let place = |list: &[&str]| list.iter().position(|known| *known == kind);
    place(first).map(|at| (0, at)).or_else(|| place(last).map(|at| (2, at))).unwrap_or((1, 0))
}

fn name(group: &str, version: &str, kind: &str) -> String {
    let or = |text, none| if str::is_empty(text) { none } else { text };
    [or(group, "~G"), or(version, "~V"), or(kind, "~K")].join("_")
}

/// Sorts objects as the root kustomization wants them.
pub(super) fn sort(objects: &mut [Object<'_>], options: Option<&Node<'_>>) {
    if options.and_then(|options| text(options, "order")) == Some("fifo") {
        return;
    }
    let own = options.and_then(|options| field(options, "legacySortOptions"));
    let list = |name: &str, usual: &'static [&'static str]| match own {
        Some(own) => items(own, name).iter().filter_map(Node::as_str).collect(),
        None => Cow::Borrowed(usual),
    };
    let (first, last) = (list("orderFirst", &FIRST), list("orderLast", &LAST));
    objects.sort_by_cached_key(|object| {
        let namespace = if object.namespace().is_empty() { "~X" } else { object.namespace() };
        let kind = name(object.group(), object.version(), object.kind());
        (rank(object.kind(), &first, &last), kind, [namespace, "|", object.name()].concat())
    });
}
