use crate::cluster::{Cluster, MissedMember, NearMiss, Of, names_release};
use crate::finding::{Finding, Severity};
use crate::model::{Label, Service, ServicePort, typing_mistakes};
use crate::words::Stray;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for service in cluster.services() {
        if let Some(missed) = cluster.missed_member(service) {
            out.push(without_member(service, &missed));
            continue;
        }
        if !cluster.selects_nothing(service) {
            continue;
        }
        let Some(selector) = &service.selector else { continue };
        let title = service.title();
        let Some(near) = cluster.missed_by_service(service) else {
            if cluster.is_complete_around(service.object) {
                out.push(
                    Finding::at(selector.place(), format!("{title} selects no pod of these manifests"))
                        .label("selects nothing here")
                        .help("compare the selector with the labels of the pod templates")
                        .severity(Severity::Info),
                );
            }
            continue;
        };
        let label = match &near {
            NearMiss::OneLabel { key, .. } => selector.labels.get(key),
            _ => None,
        };
        let stray = Stray {
            outcome: format!("{title} has no endpoints"),
            object: service.object,
            selector,
            place: label.map_or_else(|| selector.place(), Label::place),
            labels: service.spec.as_ref().map(|spec| (spec.span, "selector")),
            meant: "this is probably what it should select",
        };
        let mut finding = stray.misses(cluster, &near).about(service.subject());
        if let (NearMiss::Namespace(_), Some(route)) = (&near, cluster.routes_of(service).next()) {
            finding.help = finding.help.map(|help| format!("{help}, here and in {}", route.title()));
            finding.repair = None;
        }
        if let NearMiss::ObjectLabels(workload) = near
            && workload.selector.as_ref().is_some_and(|own| !cluster.selects_only(workload, own))
        {
            let help = "select the labels of the pod template, once one of them tells its pods from those of others";
            finding = finding.help(help).repair(None);
        }
        if let NearMiss::OneLabel { key, actual: Some(actual), .. } = &near
            && is_for_insiders(actual)
            && selector
                .labels
                .value(key)
                .is_some_and(|wanted| typing_mistakes(wanted, actual) > 2 && !is_for_insiders(wanted))
            && !cluster.is_inside(service)
        {
            finding.help = finding.help.map(|help| format!("{help}, if clients from outside are to reach those pods"));
            finding.repair = None;
        }
        if let NearMiss::OneLabel { key, actual: Some(_), .. } = &near
            && cluster.would_select_others(near.workload(), selector, key)
        {
            let help = format!(
                "select a label that only the pods of {} have: others have their `{key}`, too",
                near.workload().title()
            );
            finding = finding.help(help).repair(None);
        }
        if let NearMiss::OneLabel { key, actual: Some(actual), .. } = &near
            && let Some(help) = finding.help.as_mut().filter(|_| names_release(key, actual))
        {
            help.push_str(&format!(
                "; while the old pods still run, take `{key}` out of the selector instead, if no other pods have the rest: with the new value it lets go of them before a new one is ready"
            ));
        }
        // A StatefulSet had to name a Service, whether or not anybody calls it.
        let is_called = service.ports.is_empty() || !service.ports.iter().all(ServicePort::is_dummy);
        out.push(if is_called { finding } else { finding.severity(Severity::Info) });
    }
}

/// Whether the value of a label says that pods are not for everybody.
fn is_for_insiders(value: &str) -> bool {
    value.split('-').any(|part| ["admin", "backoffice", "internal", "private"].contains(&part))
}

/// A Service for one pod of a StatefulSet that does not exist.
fn without_member(service: Of<'_, Service>, missed: &MissedMember<'_>) -> Finding {
    let title = service.title();
    let (set, finding) = match missed {
        MissedMember::Ordinal(set, label, [first, last]) => {
            let pods = if first == last { format!("only pod {first}") } else { format!("the pods {first} to {last}") };
            let field = if *first == 0 { "`replicas`" } else { "`ordinals.start` and `replicas`" };
            let finding = Finding::at(label.place(), format!("{title} has no endpoints: {} has {pods}", set.title()))
                .label("no such pod")
                .help(format!("name a pod that exists, or set {field} of {}", set.title()));
            (set, finding)
        }
        MissedMember::Name(set, label, ordinal) => {
            let message = format!("{title} has no endpoints: the pods of {} have other names", set.title());
            let help = format!("write `{}: {}-{ordinal}`", label.key, set.object.name());
            (set, Finding::at(label.place(), message).label("no such pod").help(help))
        }
        MissedMember::Label(set, label, actual) => {
            let (has, help) = match actual {
                Some(actual) => (format!("have `{}: {actual}`", label.key), format!("write `{}: {actual}`", label.key)),
                None => (format!("have no label `{}`", label.key), format!("remove `{}`", label.key)),
            };
            let finding =
                Finding::at(label.place(), format!("{title} has no endpoints: the pods of {} {has}", set.title()))
                    .label("does not match")
                    .help(help);
            (set, finding)
        }
    };
    finding.because(set.object.title(), "its pod is meant").about(service.subject())
}
