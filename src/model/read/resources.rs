//! `resources` of a container or a pod.

use crate::model::decode::{At, Fields, quantity};
use crate::model::{Request, Spanned};
use crate::yaml::{Entry, Node, Value};

/// A limit without a request is one. Source: kubernetes `pkg/apis/core/v1/defaults.go`, `SetDefaults_Pod`.
pub(super) fn requests(resources: &Fields<'_, '_>) -> Vec<Request> {
    let [requests, limits] = ["requests", "limits"].map(|name| resources.get(name).map(|at| at.node));
    let mut found = Vec::new();
    for (amounts, above) in [(requests, None), (limits, requests)] {
        for entry in amounts.iter().flat_map(|it| it.entries()) {
            let thousandths = resources.reader().quantity(At::entry(&entry));
            let counts = above.is_none_or(|it| it.get(entry.key).is_none() && !matches!(it.value(), Value::Str(_)));
            found.extend(
                thousandths.filter(|_| counts).map(|thousandths| Request { resource: entry.key.into(), thousandths }),
            );
        }
    }
    found
}

pub(super) fn limits(resources: &Fields<'_, '_>) -> Vec<Request> {
    let entries = resources.get("limits").into_iter().flat_map(|at| at.node.entries());
    entries.filter_map(|it| Some(Request { resource: it.key.into(), thousandths: quantity(it.value)? })).collect()
}

pub(super) fn only_limited(resources: &Fields<'_, '_>) -> Vec<String> {
    let is_requested = |name: &str| resources.get("requests").is_some_and(|at| at.node.get(name).is_some());
    let names = resources.get("limits").into_iter().flat_map(|at| at.node.entries()).map(|it| it.key);
    names.filter(|name| !is_requested(name)).map(str::to_owned).collect()
}

pub(super) fn has_unknown_amount(resources: Node<'_>) -> bool {
    let is_open = |node: Node<'_>| !matches!(node.value(), Value::Mapping | Value::Null);
    is_open(resources)
        || resources.entries().any(|it| is_open(it.value) || it.value.entries().any(|it| quantity(it.value).is_none()))
}

pub(super) fn overrun(resources: &Fields<'_, '_>) -> Option<Box<[Spanned<String>; 2]>> {
    let (requests, limits) = (resources.get("requests")?, resources.get("limits")?);
    let written = |entry: &Entry<'_>| {
        let value = entry.value.text().trim_matches(['"', '\'']);
        At::entry(entry).spanned(format!("{}: {value}", entry.key))
    };
    requests.node.entries().find_map(|request| {
        let limit = limits.node.get(request.key)?;
        let is_above = quantity(request.value)? > quantity(limit.value)?;
        is_above.then(|| Box::new([written(&request), written(&limit)]))
    })
}

/// Source: kubernetes `pkg/apis/core/v1/helper/helpers.go`, `IsExtendedResourceName`.
pub(super) fn devices(resources: &Fields<'_, '_>) -> Vec<Spanned<String>> {
    let amounts = ["limits", "requests"].into_iter().filter_map(|name| resources.get(name));
    let mut devices: Vec<Spanned<String>> = Vec::new();
    for entry in amounts.flat_map(|at| at.node.entries()) {
        let extended = entry.key.contains('/') && !entry.key.contains("kubernetes.io/");
        let none = matches!(entry.value.value(), Value::Int(0) | Value::Null | Value::Str("0"));
        if extended && !none && !devices.iter().any(|known| known.value == entry.key) {
            devices.push(At::entry(&entry).spanned(entry.key.to_owned()));
        }
    }
    devices
}
