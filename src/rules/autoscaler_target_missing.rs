use crate::cluster::{Cluster, Feature, MissedTarget};
use crate::finding::{Finding, Severity};
use crate::model::{AutoscalerKind, group_of};
use crate::repair::Repair;
use crate::words::in_other_namespace;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for autoscaler in cluster.autoscalers() {
        let Some(missed) = cluster.missed_target(autoscaler) else { continue };
        let title = autoscaler.title();
        let meant = match missed {
            MissedTarget::Name(_, meant) | MissedTarget::Namespace(meant) => Some(meant),
            MissedTarget::Group(target, ..) => cluster.named_by(autoscaler, target),
        };
        let is_of_release = missed.lacks_release();
        let if_meant = if missed.is_guess(autoscaler.object) { ", if that is what it is to scale" } else { "" };
        let pods = meant.and_then(|meant| cluster.replicas_of(meant).declared);
        // That this autoscaler asks for several proves nothing.
        let obstacle = meant.and_then(|meant| match pods {
            Some(2..) => cluster.may_run_twice(meant).obstacle(),
            _ => cluster.obstacles(meant).into_iter().next(),
        });
        let mut finding = match missed {
            MissedTarget::Group(target, kind, due) => {
                let why = match target.api_version.known() {
                    Some(version) => format!("`{version}` has no {kind}"),
                    None => format!("without `apiVersion`, its target is no {kind}"),
                };
                let is_refused = cluster.has(Feature::HpaTargetGroup)
                    && autoscaler.kind == AutoscalerKind::Horizontal
                    && target.api_version.known().is_none_or(|version| group_of(version).is_empty());
                let refused = if is_refused { "; the API server refuses to create it" } else { "" };
                let help = format!("write `apiVersion: {due}`");
                Finding::at(
                    target.api_version.place().unwrap_or_else(|| target.block.place()),
                    format!("{title} scales nothing: {why}{refused}"),
                )
                .label("no such kind there")
                .help(help.as_str())
                .repair(Repair::risky(help).set(target.block.span, &["apiVersion"], due))
            }
            MissedTarget::Namespace(workload) => {
                let namespace = workload.object.namespace().unwrap_or("default");
                let finding = Finding::at(
                    autoscaler.object.metadata.namespace.place().unwrap_or_else(|| autoscaler.object.title()),
                    format!("{title} scales nothing: {} is in namespace `{namespace}`", workload.title()),
                );
                in_other_namespace(cluster, finding, autoscaler.object, workload)
                    .because(workload.object.title(), "this is probably what it should scale")
            }
            MissedTarget::Name(target, workload) => {
                let kind = target.kind.known().map_or("Deployment", String::as_str);
                let name = target.name.known().map_or("", String::as_str);
                let (its_kind, its_name) = (workload.object.kind.value.as_str(), workload.object.name());
                let version = target.api_version.known().map_or("apps/v1", String::as_str);
                let its_version = match workload.object.group() {
                    group if kind == its_kind || group == group_of(version) => version,
                    "extensions" => "apps/v1",
                    "" if its_kind == "DeploymentConfig" => "apps.openshift.io/v1",
                    _ => workload.object.api_version.as_str(),
                };
                let fields = [("apiVersion", version, its_version), ("kind", kind, its_kind), ("name", name, its_name)];
                let differing = fields.iter().filter(|(_, written, due)| written != due);
                let lines: Vec<String> = differing.map(|(key, _, due)| format!("`{key}: {due}`")).collect();
                let (fault, label) = match cluster.borrower_of_target(autoscaler) {
                    Some(it) => {
                        (format!("misses {}: {kind} `{name}` only holds its template", it.title()), "has no pods")
                    }
                    None => (format!("scales nothing: there is no {kind} `{name}`"), "no such workload"),
                };
                Finding::at(target.block.place(), format!("{title} {fault}"))
                    .label(label)
                    .because(workload.object.title(), "this is probably what it should scale")
                    .help(format!("write {}{if_meant}", lines.join(" and ")))
            }
        };
        if let Some(obstacle) = obstacle.filter(|it| it.harms() && autoscaler.max.known() != Some(&1)) {
            finding.help = finding.help.map(|help| format!("delete it; or, {}, {help}", obstacle.condition()));
            finding = finding.because(obstacle.place, obstacle.why).repair(None);
        }
        if let Some(caution) = meant.and_then(|meant| cluster.caution_with_autoscaler(meant, autoscaler)) {
            finding.help = finding.help.map(|help| format!("{help}; {caution}"));
            finding.repair = None;
        }
        if let Some((pods, most)) = pods.zip(autoscaler.max.known()).filter(|(pods, most)| pods > most) {
            finding.help = finding.help.map(|help| format!("{help}, if {most} of its {pods} pods are enough"));
            finding.repair = None;
        }
        if let Some(step) = meant.and_then(|meant| cluster.step_for_minimum(meant, pods?, autoscaler.minimum()?)) {
            finding.help = finding.help.map(|help| format!("{help}; {step}"));
            finding.repair = None;
        }
        if let Some(rival) = meant.and_then(|meant| cluster.rival_over(meant, autoscaler.object)) {
            finding.help = finding
                .help
                .map(|help| format!("delete it, as {} does that work; or delete that, and {help}", rival.title()));
            finding.repair = None;
        }
        if is_of_release {
            let help = "give `helm template` the name of the release, or let the chart print both names alike";
            finding = finding.help(help).severity(Severity::Info);
        }
        out.push(finding.about(autoscaler.subject()));
    }
}
