//! `helmCharts`: in what Kustomize's own call of Helm may differ from the rendering that is at hand.
//!
//! Source: kustomize `api/types/helmchartargs.go`, `AsHelmArgs`; `api/internal/target/kusttarget.go`, `helmRootNamespace`.

use super::format::{field, text};
use super::object::{Maker, Object};
use crate::compose::value::Node;

/// Who makes the objects of a chart in a kustomization.
pub(super) fn maker(kustomization: &Node<'_>, chart: &Node<'_>) -> Maker {
    let has = |name| field(chart, name).is_some();
    Maker::Chart {
        awaits_namespace: text(chart, "namespace").or_else(|| text(kustomization, "namespace")).is_none(),
        may_differ: ["apiVersions", "kubeVersion", "nameTemplate"].into_iter().any(has),
    }
}

/// Whether an object is in the namespace that an overlay names, whichever that is.
pub(super) fn is_in_any_namespace(object: &Object<'_>) -> bool {
    matches!(object.maker, Some(Maker::Chart { awaits_namespace: true, .. }))
        && object.root.at(&["metadata", "namespace"]).is_some()
}

/// Whether one of the charts among some objects may bring another one. Definitions and tests are never rendered here.
pub(super) fn may_bring(objects: &[Object<'_>], kind: &str, name: &str) -> bool {
    let is_left_out =
        ["CustomResourceDefinition", "Pod"].contains(&kind) || name.split('-').any(|it| it.starts_with("test"));
    objects.iter().any(|it| matches!(it.maker, Some(Maker::Chart { may_differ, .. }) if may_differ || is_left_out))
}
