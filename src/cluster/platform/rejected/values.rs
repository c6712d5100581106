//! Values of the right type that the API server refuses, in what decides where pods run, when they are Ready, and how they
//! are replaced.
//! Source: kubernetes `pkg/apis/core/validation/validation.go` and `pkg/apis/apps/validation/validation.go`.

use crate::cluster::WorkloadRef;
use crate::model::{
    Container, Field, Operator, PodSpec, Probe, Selector, SpreadConstraint, WorkloadKind, typing_mistakes,
};
use crate::source::Span;

/// A value that no API server takes.
pub struct Invalid {
    /// Where it is written.
    pub place: Span,
    /// What is wrong with it, in words.
    pub why: String,
    /// What to write.
    pub help: String,
}

pub(super) fn invalid(workload: WorkloadRef<'_>, spec: &PodSpec) -> Vec<Invalid> {
    let own = [
        below("replicas", &workload.replicas, 0).filter(|_| workload.is_replicated()),
        below("minReadySeconds", &workload.min_ready_seconds, 0).filter(|_| !workload.is_job()),
        slip("podManagementPolicy", &workload.pod_management_policy, &["OrderedReady", "Parallel"])
            .filter(|_| workload.is_stateful()),
        workload.selector.as_ref().filter(|_| workload.kind == WorkloadKind::CronJob).map(|selector| Invalid {
            place: selector.place(),
            why: "the template of its Jobs may have no `selector`".to_owned(),
            help: "remove `selector`, and `manualSelector` with it: each Job gets one of its own".to_owned(),
        }),
    ];
    let containers = spec.containers.iter().chain(&spec.init_containers);
    let others = spec.spread.iter().flat_map(of_constraint).chain(containers.flat_map(of_container));
    let terms = [
        &spec.affinity.anti_required,
        &spec.affinity.anti_preferred,
        &spec.affinity.with_required,
        &spec.affinity.with_preferred,
    ];
    let selectors =
        workload.selector.iter().chain(terms.into_iter().flatten().filter_map(|term| term.selector.as_ref()));
    own.into_iter().chain(others).chain(selectors.map(of_selector)).chain([repeated(&spec.spread)]).flatten().collect()
}

/// Source: kubernetes `apimachinery/pkg/apis/meta/v1/validation/validation.go`, `ValidateLabelSelectorRequirement`.
fn of_selector(selector: &Selector) -> Option<Invalid> {
    selector.expressions.iter().find_map(|expression| {
        if let Some(word) = &expression.other_operator {
            let meant = expression.meant_operator()?;
            let why = format!("a selector has no `operator: {}`", word.value);
            return Some(Invalid { place: word.place(), why, help: format!("write `operator: {meant}`") });
        }
        let operator = expression.operator.set()?;
        let takes_none = matches!(operator.value, Operator::Exists | Operator::DoesNotExist);
        (takes_none && expression.values.iter().any(|value| value.known().is_some())).then(|| Invalid {
            place: operator.place(),
            why: "this operator of a selector takes no `values`".to_owned(),
            help: "write `In` or `NotIn` if the value of the label matters; else remove `values`".to_owned(),
        })
    })
}

fn of_container(container: &Container) -> impl Iterator<Item = Option<Invalid>> {
    // In a readiness probe it is refused whatever its value.
    let graces = [&container.liveness, &container.startup].into_iter().flatten();
    let graces = graces.map(|probe| below("terminationGracePeriodSeconds", &probe.grace_period, 1));
    let policy = slip("imagePullPolicy", &container.pull_policy, &["Always", "IfNotPresent", "Never"]);
    container.probes().flat_map(of_probe).chain(graces).chain([policy])
}

/// 0 stands for the default in each of these.
fn of_probe(probe: &Probe) -> [Option<Invalid>; 5] {
    [
        below("initialDelaySeconds", &probe.initial_delay, 0),
        below("periodSeconds", &probe.period, 0),
        below("timeoutSeconds", &probe.timeout, 0),
        below("failureThreshold", &probe.failure_threshold, 0),
        below("successThreshold", &probe.success_threshold, 0),
    ]
}

fn of_constraint(constraint: &SpreadConstraint) -> [Option<Invalid>; 5] {
    const POLICIES: &[&str] = &["Honor", "Ignore"];
    let is_soft = constraint.when_unsatisfiable.known().is_some_and(|it| it == "ScheduleAnyway");
    let idle_minimum = constraint.min_domains.set().filter(|_| is_soft).map(|domains| Invalid {
        place: domains.place(),
        why: "`minDomains` does not go with `ScheduleAnyway`".to_owned(),
        help: "remove `minDomains`".to_owned(),
    });
    [
        below("maxSkew", &constraint.max_skew, 1),
        slip("whenUnsatisfiable", &constraint.when_unsatisfiable, &["DoNotSchedule", "ScheduleAnyway"]),
        slip("nodeAffinityPolicy", &constraint.node_affinity_policy, POLICIES),
        slip("nodeTaintsPolicy", &constraint.node_taints_policy, POLICIES),
        idle_minimum.or_else(|| below("minDomains", &constraint.min_domains, 1)),
    ]
}

/// The first constraint that has the key and the strictness of an earlier one.
fn repeated(constraints: &[SpreadConstraint]) -> Option<Invalid> {
    let mut seen = std::collections::BTreeSet::new();
    constraints.iter().find_map(|it| {
        let (key, when) = (it.topology_key.set()?, it.when_unsatisfiable.known()?);
        (!key.is_empty() && !seen.insert((key.as_str(), when))).then(|| Invalid {
            place: key.place(),
            why: format!("two of its spread constraints are for `{}` with `{when}`", key.value),
            help: "remove one of the two, or give it another `topologyKey`".to_owned(),
        })
    })
}

fn below(name: &str, field: &Field<i64>, least: i64) -> Option<Invalid> {
    let number = field.set().filter(|number| number.value < least)?;
    let why = format!("`{name}` may not be {}", number.value);
    Some(Invalid { place: number.place(), why, help: format!("write {} or more", least.max(1)) })
}

/// A word that is nearly one of those that a field takes. Any other may be for a script to replace.
fn slip(name: &str, field: &Field<String>, legal: &[&str]) -> Option<Invalid> {
    let word = field.set().filter(|word| !legal.contains(&word.as_str()))?;
    let meant = legal.iter().find(|it| typing_mistakes(&it.to_lowercase(), &word.to_lowercase()) <= 2)?;
    let why = format!("`{name}` may not be `{}`", word.value);
    Some(Invalid { place: word.place(), why, help: format!("write `{name}: {meant}`") })
}
