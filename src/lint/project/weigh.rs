//! How bad a finding is, by who relies on what it is about.

use std::borrow::Cow;

use crate::cluster::{Cluster, Purpose, Reliance, WorkloadRef};
use crate::finding::{Finding, Label, Severity};
use crate::report::Diagnostic;
use crate::rule::{Group, Rule};

/// Lets a finding be a warning only where somebody relies on what it is about. An error is certain, whoever it hits, but
/// in the input of a test it is meant, and what was put aside hits nobody.
pub(in crate::lint) fn weigh(cluster: &Cluster, rule: &Rule, finding: &mut Finding, elsewhere: Elsewhere<'_>) {
    if cluster.is_partial(finding.subject) {
        finding.message.push_str("; unless this is merged into an object that is there");
        (finding.severity, finding.repair) = (Some(Severity::Info), None);
    }
    grade(cluster, rule, finding, elsewhere);
    // Among many workloads some have to be alone, and no manifest says so.
    let is_info = finding.severity.unwrap_or(rule.severity) == Severity::Info;
    if ADD_A_POD.contains(&rule.id)
        && (is_info && cluster.has_many_workloads() || cluster.would_split_data(finding.subject))
    {
        finding.repair = None;
    }
    if rule.group != Group::Input && finding.repair.is_some() && cluster.is_unchangeable(finding.subject) {
        finding.help.iter_mut().for_each(|help| help.push_str("; one that exists has to be created anew for that"));
        let repair = finding.repair.take().filter(|_| !cluster.stalls_delivery(finding.subject));
        finding.repair = repair.map(|repair| repair.risky_if(true));
    }
    let repair = finding.repair.as_ref().filter(|_| rule.group != Group::Input);
    let is_not_worth_it = || is_info && repair.is_some_and(|repair| cluster.stops_only_store(repair));
    let cost = repair.and_then(|repair| cluster.cost_of_update(repair));
    if let Some(cost) = cost.or_else(|| is_not_worth_it().then_some("it stops the only pod of a database")) {
        (finding.repair, finding.by_hand) = (None, Some(cost));
    }
    // A test may compare its files with what a program makes, and what was put aside is a record of how it was.
    if cluster.purpose_of_file(finding.span) >= Purpose::Aside && !is_about_us(rule) {
        finding.repair = None;
    }
}

fn grade(cluster: &Cluster, rule: &Rule, finding: &mut Finding, elsewhere: Elsewhere<'_>) {
    let severity = finding.severity.unwrap_or(rule.severity);
    if severity <= Severity::Info {
        return;
    }
    if let Some(excuse) = why_harmless(cluster, rule, finding) {
        (finding.severity, finding.excuse) = (Some(Severity::Info), (severity == Severity::Error).then_some(excuse));
        return;
    }
    let lesson = why_of_lesson(cluster, rule, finding);
    let sign = sign(cluster, rule, finding);
    let is_missed = || if rule.id == SEVERAL { sign.is_some() } else { cluster.is_missed(finding) };
    let is_told = || sign.is_none() && told(cluster, finding, elsewhere).is_some();
    let matters = severity == Severity::Error && lesson.is_none()
        || rule.group == Group::Input
        || LOSING.contains(&rule.id) && cluster.is_in_use(finding)
        || ON_ONE_VOLUME.contains(&rule.id) && cluster.is_about_production(finding)
        || !LOSING.contains(&rule.id) && (is_missed() || is_told());
    let is_forgotten = match rule.id {
        "missing-pdb" => cluster.guards_most(),
        "missing-prestop-delay" => cluster.delays_most() || cluster.serves_public_with_several(finding.subject),
        SEVERAL => cluster.guards_most() && cluster.public_way_to(finding.subject).is_some(),
        _ => false,
    };
    let is_usual = PRECAUTIONS.contains(&rule.id)
        && (!is_forgotten && !cluster.stands_out(finding.subject) || cluster.is_as_it_came(finding));
    if is_usual || !matters {
        (finding.severity, finding.excuse) = (Some(Severity::Info), lesson.filter(|_| severity == Severity::Error));
        return;
    }
    if let Some(reliance) = sign {
        explain(rule, finding, &reliance);
    }
}

/// Why a finding hits nobody, whatever speaks for its workload.
fn why_harmless(cluster: &Cluster, rule: &Rule, finding: &Finding) -> Option<&'static str> {
    let is_local = || {
        rule.id == BLOCKS_DRAINS && cluster.is_about_local_budget(finding)
            || rule.group != Group::Input && cluster.is_about_local_ingress(finding)
    };
    Some(match cluster.purpose_of_file(finding.span) {
        Purpose::Test if !is_about_us(rule) => "this looks like the input of a test",
        Purpose::Aside if !is_about_us(rule) => "nothing seems to apply this",
        _ if OF_OPERATION.contains(&rule.group) && !LOSING.contains(&rule.id) && cluster.is_about_draft(finding) => {
            "the image is still to be filled in"
        }
        _ if is_local() => "this seems to run on somebody's own machine",
        _ if WHILE_STOPPING.contains(&rule.id) && cluster.is_switched_off(finding.subject) => "there is no pod now",
        _ => return None,
    })
}

/// Why even an error takes a sign that somebody relies on its workload.
fn why_of_lesson(cluster: &Cluster, rule: &Rule, finding: &Finding) -> Option<&'static str> {
    if OF_OPERATION.contains(&rule.group) && cluster.purpose_of_file(finding.span) == Purpose::Lesson {
        return Some("this looks like a lesson, or a cluster on somebody's own machine");
    }
    (COSTS_DATA == rule.id && cluster.has_data_to_spare(finding.span)).then_some("the data seem to be those of a trial")
}

/// Lets errors that have stayed infos say why. Up to here their messages are the same in all that is built from a file, so
/// that one finding speaks for all.
pub(super) fn tell_excuses(diagnostics: &mut [Diagnostic]) {
    for Diagnostic { finding, .. } in diagnostics.iter_mut().filter(|it| it.severity == Severity::Info) {
        if let Some(excuse) = finding.excuse {
            finding.message.push_str(&format!("; only an info, as {excuse}"));
        }
    }
}

/// What says in the cluster itself that the owner of a workload wants what a rule asks for.
fn sign<'c>(cluster: &'c Cluster, rule: &Rule, finding: &Finding) -> Option<Cow<'c, Reliance>> {
    if rule.id == SEVERAL {
        return cluster
            .wish_for_several(finding.subject)
            .or_else(|| cluster.public_way_to(finding.subject))
            .map(Cow::Owned);
    }
    cluster.reliance_on_subject(finding.subject).map(Cow::Borrowed)
}

/// Whether a finding says what makes a warning of it.
fn is_explained(rule: &Rule, finding: &Finding) -> bool {
    FOUNDING.contains(&rule.id) && finding.severity.unwrap_or(rule.severity) > Severity::Info
}

/// Says what makes a warning of a finding.
pub(in crate::lint) fn explain(rule: &Rule, finding: &mut Finding, reliance: &Reliance) {
    let place = reliance.place;
    let is_shown = place == finding.span || finding.related.iter().any(|label| label.span == place);
    if is_explained(rule, finding) && !is_shown {
        let message = format!("{}: it is meant to stay available", reliance.sign);
        finding.related.push(Label { span: place, message });
    }
}

/// What tells outside of a cluster that somebody relies on a workload.
pub(in crate::lint) type Elsewhere<'e> = &'e (dyn Fn(WorkloadRef<'_>) -> Option<Reliance> + Sync);

/// What a finding has to say about who relies on its workload, where nothing in its own cluster tells.
pub(in crate::lint) fn reason(
    cluster: &Cluster,
    rule: &Rule,
    finding: &Finding,
    elsewhere: Elsewhere<'_>,
) -> Option<Reliance> {
    let is_silent = is_explained(rule, finding) && sign(cluster, rule, finding).is_none();
    if is_silent { told(cluster, finding, elsewhere) } else { None }
}

/// Why somebody relies on what a finding is about, as something outside of its cluster says.
fn told(cluster: &Cluster, finding: &Finding, elsewhere: Elsewhere<'_>) -> Option<Reliance> {
    cluster.open_subject(finding).and_then(elsewhere)
}

/// The rule that asks for more than one pod, where its owner has written one.
pub(in crate::lint) const SEVERAL: &str = "single-replica";

/// Rules whose fixes start a second pod.
const ADD_A_POD: &[&str] = &["autoscaler-floor", SEVERAL];

/// The rule about what only a drain shows: nobody drains a cluster on their own machine.
pub(super) const BLOCKS_DRAINS: &str = "pdb-blocks-eviction";

/// Rules whose errors take a pod that stops.
const WHILE_STOPPING: &[&str] = &["grace-period-not-positive", "prestop-exceeds-grace-period"];

/// Rules about what nearly every workload lacks, and most owners do without.
const PRECAUTIONS: &[&str] = &["missing-prestop-delay", "missing-pdb", "single-replica"];

/// The rule about data that are damaged: those of a trial are made again.
pub(super) const COSTS_DATA: &str = "shared-data-folder";

/// Rules about updates that hang, or damage data. Many get along with that on one node, but nobody in production.
const ON_ONE_VOLUME: &[&str] = &["rwo-volume-blocks-surge", "shared-data-folder"];

/// What matters where something is in use: nobody drains the nodes of a tutorial, or of a draft.
const OF_OPERATION: &[Group] = &[Group::Replicas, Group::Budgets, Group::Rollout, Group::Scheduling];

/// Rules that nearly every workload could break. They say why this one should not.
const FOUNDING: &[&str] = &["missing-prestop-delay", "prestop-exceeds-grace-period", "single-replica", "missing-pdb"];

/// Whether a rule is about more than a gap: about work and data that are lost, and about what stays blocked.
pub fn is_about_loss(rule: &Rule) -> bool {
    LOSING.contains(&rule.id)
}

/// Rules about work and data that are lost, and about what stays blocked: of these one replica has as much as three.
const LOSING: &[&str] = &[
    "data-lost-with-node",
    "database-without-volume",
    "device-blocks-surge",
    "long-job-default-grace",
    "quota-too-small",
    "scale-down-cuts-work",
    "stop-time-exceeds-grace-period",
    "webhook-blocks-itself",
    "worker-default-grace",
];

/// Whether a rule is about what was written for this program.
pub(super) fn is_about_us(rule: &Rule) -> bool {
    ABOUT_US.contains(&rule.id)
}

const ABOUT_US: &[&str] = &["invalid-configuration", "unused-ignore"];
