use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::cluster::{Cluster, Unserved, is_quoted_number, select_old};
use crate::finding::{Finding, Severity};
use crate::model::{Backend, Body, Misnamed, NEWER, Object, PortRef, Problem, ProblemKind, Route};
use crate::repair::Repair;
use crate::source::SourceId;
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    let mut classes = Vec::new();
    for (object, why) in cluster.unserved() {
        let is_old_class = matches!((&why, &object.object.body), (Unserved::Removed(..), Body::StorageClass(_)));
        let (kind, api_version) = (object.kind.value.as_str(), object.api_version.value.as_str());
        let refused = format!("the API server refuses {}", object.title());
        let set = |key: &'static str, value: &str, written: &str| {
            let repair = Repair::safe(format!("write `{key}: {value}`"));
            repair.risky_if(!written.eq_ignore_ascii_case(value)).set(object.span, &[key], value)
        };
        let mut finding = match why {
            Unserved::Misnamed(Misnamed { kind: written, api_version: other }) if written != kind => {
                let finding = Finding::at(object.kind.place(), format!("{refused}: there is no kind `{written}`"))
                    .label(format!("probably `{kind}`"));
                if other == api_version {
                    finding.help(format!("write `kind: {kind}`")).repair(set("kind", kind, written))
                } else {
                    finding.help(format!("write `apiVersion: {api_version}` and `kind: {kind}`"))
                }
            }
            Unserved::Misnamed(Misnamed { api_version: written, .. }) => {
                let finding =
                    Finding::at(object.api_version_place(), format!("{refused}: there is no {kind} in `{written}`"))
                        .label(format!("probably `{api_version}`"));
                match other_fields(kind).filter(|_| !written.eq_ignore_ascii_case(api_version)) {
                    Some(fields) => finding.help(format!("write `apiVersion: {api_version}`, {fields}")),
                    None => finding.help(format!("write `apiVersion: {api_version}`")).repair(set(
                        "apiVersion",
                        api_version,
                        written,
                    )),
                }
            }
            Unserved::Removed(since, instead) => Finding::at(
                object.api_version_place(),
                format!("{refused}: since Kubernetes {since} there is no {kind} in `{api_version}`"),
            )
            .label(format!("gone since {since}"))
            .help(if object.metadata.vendored {
                NEWER.to_owned()
            } else {
                format!(
                    "write `apiVersion: {instead}`{}",
                    changes(object.object, api_version, cluster.has_one_data_folder(object))
                )
            }),
            Unserved::NotYet(since, instead) => Finding::at(
                object.api_version_place(),
                format!("{refused}: before Kubernetes {since} there is no {kind} in `{api_version}`"),
            )
            .label(format!("from {since} on"))
            .help(format!("write `apiVersion: {instead}`")),
        };
        // What runs today has never been under it, a job has never run, and somebody made the Secret by hand.
        let is_untried = matches!(object.object.body, Body::Autoscaler(_) | Body::Budget(_))
            || matches!(kind, "CronJob" | "Job" | "Secret");
        finding.repair = finding.repair.map(|it| it.risky_if(is_untried));
        if let Some(harm) = cluster.harm_once_served(object) {
            (finding.help, finding.repair) = (finding.help.map(|help| format!("{help}; {harm}")), None);
        }
        if is_old_class { &mut classes } else { &mut *out }.push(finding.about(object.subject()));
    }
    out.extend(once_for_each_file(classes));
    out.extend(once_for_each_file(cluster.gone().map(of_other_kind)));
}

/// What to mind in kinds whose versions have other fields: nobody knows for which one a manifest was written.
fn other_fields(kind: &str) -> Option<&'static str> {
    match kind {
        "HorizontalPodAutoscaler" => Some("or `autoscaling/v1` if it has `targetCPUUtilizationPercentage`"),
        "Ingress" => Some("where each path has a `pathType`, and each backend a `service` in place of `serviceName`"),
        _ => None,
    }
}

/// What is found by version and kind alone.
fn of_other_kind(problem: &Problem) -> Finding {
    let finding = Finding::from(problem);
    // Nobody has applied these for years, unless with something that is alive.
    if matches!(problem.kind, ProblemKind::Gone { alone: true, .. }) {
        finding.severity(Severity::Info)
    } else {
        finding
    }
}

/// The first of some findings in each file, of which all objects are changed alike, with the number of the others.
fn once_for_each_file(all: impl IntoIterator<Item = Finding>) -> impl Iterator<Item = Finding> {
    let mut files: BTreeMap<SourceId, (Finding, usize)> = BTreeMap::new();
    for finding in all {
        files.entry(finding.span.source).and_modify(|(_, more)| *more += 1).or_insert((finding, 0));
    }
    files.into_values().map(|(mut first, more)| {
        if more > 0 {
            first.message.push_str(&format!("; it refuses {} here, too", count(more, "more object")));
        }
        first
    })
}

/// What else is different in the version of today.
/// Source: <https://kubernetes.io/docs/reference/using-api/deprecation-guide/>
fn changes(object: &Object, api_version: &str, has_data: bool) -> Cow<'static, str> {
    if let Body::Route(route) = &object.body {
        return of_ingress(route).into();
    }
    if let (Body::Workload(workload), "extensions/v1beta1" | "apps/v1beta1") = (&object.body, api_version) {
        // Older versions made a selector of the labels.
        let template = workload.template.as_ref().filter(|_| workload.selector.is_none());
        let selector = template.map_or_default(|template| format!(", and {}", select_old(&template.labels)));
        let waited = workload.strategy.kind.is_absent() && matches!(object.kind.as_str(), "DaemonSet" | "StatefulSet");
        let let_one_go = (object.kind.as_str(), api_version) == ("Deployment", "extensions/v1beta1")
            && workload.strategy.block.is_none();
        let strategy = if waited {
            "; its default `updateStrategy` was `OnDelete`, and is `RollingUpdate`"
        } else if let_one_go && has_data {
            "; write `strategy: {type: Recreate}` with that: its data folder is for one server"
        } else if let_one_go {
            "; if an old pod has to make room for a new one, write its old default, `maxUnavailable: 1`"
        } else {
            ""
        };
        return format!("{selector}{strategy}").into();
    }
    let by_default = matches!(&object.body, Body::Webhooks(all) if all.iter().any(|it| it.failure_policy.is_absent()));
    let changes = match (object.kind.value.as_str(), api_version) {
        ("HorizontalPodAutoscaler", "autoscaling/v2beta1") => {
            ", with a `target` in each metric, and `metric: {name: …}` for a `metricName`"
        }
        (_, "admissionregistration.k8s.io/v1beta1") if by_default => {
            ", with `sideEffects`, `admissionReviewVersions` and a `failurePolicy` for each webhook: its default was `Ignore`, and is `Fail`"
        }
        (_, "admissionregistration.k8s.io/v1beta1") => {
            ", with `sideEffects` and `admissionReviewVersions` for each webhook"
        }
        _ => "",
    };
    changes.into()
}

/// What is different in an Ingress.
fn of_ingress(route: &Route) -> String {
    let Some(backend) = route.backends.first().map(as_today) else {
        return ", with a `pathType` for each path, and each backend as `service: {name: …, port: {number: …}}`"
            .to_owned();
    };
    let has_paths = route.backends.len() > usize::from(route.has_old_default);
    let changes = [
        (route.has_old_default, "`defaultBackend` in place of `backend`"),
        (has_paths, "`pathType: ImplementationSpecific` where a path has none"),
    ];
    let changes: Vec<&str> = changes.into_iter().filter_map(|(is_due, change)| is_due.then_some(change)).collect();
    let which = if route.backends.len() > 1 { "each backend with its own Service, the first" } else { "a backend" };
    format!(", with {}, and {which} as `service: {backend}`", changes.join(", "))
}

/// A Service behind an Ingress, as `networking.k8s.io/v1` has it.
fn as_today(backend: &Backend) -> String {
    let port = match backend.port.known() {
        Some(PortRef::Name(name)) if !is_quoted_number(name) => format!("name: {name}"),
        Some(PortRef::Name(number)) => format!("number: {number}"),
        Some(PortRef::Number(number)) => format!("number: {number}"),
        None => "number: 80".to_owned(),
    };
    format!("{{name: {}, port: {{{port}}}}}", backend.service.value)
}
