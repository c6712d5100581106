//! What the controller of Argo Rollouts refuses in a Rollout, which it then leaves as it is.
//! Source: argo-rollouts `pkg/apis/rollouts/validation/validation.go`.

use super::duration::go_duration;
use super::refusal::{StrategyRefusal, deadline, is_zero};
use crate::cluster::{Cluster, Of, StrategyKind, WorkloadRef};
use crate::model::{BlueGreen, Canary, Field, Key, Service, Spanned, Step, Strategy, WorkloadKind, typing_mistakes};
use crate::source::Span;

const STRATEGIES: &[&str] = &["blueGreen", "canary"];

const ROUTING: &[&str] = &["trafficRouting"];

/// What a step may do. The first four exclude one another.
const ACTIONS: &[&str] =
    &["analysis", "experiment", "pause", "setWeight", "plugin", "setCanaryScale", "setHeaderRoute", "setMirrorRoute"];

/// The actions that only a router can do.
const ROUTED: &[&str] = &["setCanaryScale", "setHeaderRoute", "setMirrorRoute"];

/// Routers that tell old pods from new ones by two Services, whatever else is written.
const BY_SERVICES: &[&str] = &["ambassador", "apisix", "appMesh", "nginx", "smi", "traefik"];

/// Why a Rollout gets the condition `InvalidSpec`.
pub enum InvalidSpec<'c> {
    /// It has no `strategy`.
    NoStrategy,
    /// Its strategy at this place has neither `canary` nor `blueGreen`.
    OtherStrategy(Span),
    /// It has both.
    TwoStrategies(&'c Spanned<Key>, &'c Spanned<Key>),
    /// A strategy or the action of a step is not read: nothing stands behind it, or it is a slip for this key.
    Unread(&'c Spanned<Key>, &'static str),
    /// A key belongs right below another one.
    Misplaced(&'c Spanned<Key>, &'static str),
    /// The field for new pods names the Service of the other one: both fields, and the name.
    OneService([&'static str; 2], &'c Spanned<String>),
    /// This key needs Services in those fields.
    NoService(&'c Spanned<Key>, Vec<&'static str>),
    /// A field of a canary, or the action of a step, needs `trafficRouting`.
    Unrouted(&'c Spanned<Key>),
    /// `scaleDownDelaySeconds` stands beside `dynamicStableScale: true`.
    DelayBesideDynamicScale(Span),
    /// `maxSurge` and `maxUnavailable` are both 0, at these places.
    BothZero(Span, Span),
    /// One step has two actions.
    TwoActions(&'c Spanned<Key>, &'c Spanned<Key>),
    /// A weight is no percentage.
    Weight(&'c Spanned<i64>),
    /// The duration of a pause cannot be read.
    Duration(&'c Spanned<String>),
    /// A pause is no mapping.
    BarePause(&'c Spanned<String>),
    /// The progress deadline is not greater than `minReadySeconds`: the place, both numbers.
    Deadline(Span, i64, i64),
}

impl Cluster<'_> {
    /// Why Argo Rollouts does nothing about a Rollout.
    pub fn invalid_specs<'c>(&self, workload: WorkloadRef<'c>) -> Vec<InvalidSpec<'c>> {
        if workload.kind != WorkloadKind::Rollout {
            return Vec::new();
        }
        let mut found = of_strategy(&workload.body.strategy);
        if let Some(StrategyRefusal::Deadline(place, deadline, ready)) = deadline(workload) {
            found.push(InvalidSpec::Deadline(place, deadline, ready));
        }
        found.retain(|it| !self.may_be_mended_later(workload, it));
        found
    }

    /// Whether Argo Rollouts lets a Service select the new pods of a workload only once they are there.
    /// Source: argo-rollouts `rollout/service.go`, `ensureSVCTargets`.
    pub fn is_switched_late(&self, service: Of<'_, Service>, workload: WorkloadRef<'_>) -> bool {
        let mut stable = workload.strategy.canary.iter().filter_map(|canary| canary.stable_service.known());
        self.strategy_of(workload) == StrategyKind::BlueGreen || stable.any(|name| name == service.object.name())
    }

    /// Whether a patch that is not here may add what is missing, or whoever installs a chart replace its defaults.
    fn may_be_mended_later(&self, workload: WorkloadRef<'_>, fault: &InvalidSpec<'_>) -> bool {
        let is_fragment = workload.selector.is_none() && workload.workload_ref.is_none();
        match fault {
            InvalidSpec::TwoActions(..) | InvalidSpec::BarePause(_) | InvalidSpec::DelayBesideDynamicScale(_) => false,
            InvalidSpec::TwoStrategies(..) => {
                self.awaits_values && workload.strategy.blue_green.iter().any(|it| is_empty(&it.active_service))
            }
            InvalidSpec::Duration(text) => self.awaits_values && text.is_empty(),
            InvalidSpec::OneService(..) | InvalidSpec::BothZero(..) => self.awaits_values,
            _ => self.awaits_values || is_fragment || self.may_be_completed(workload) || self.may_be_patch(workload),
        }
    }
}

fn of_strategy(strategy: &Strategy) -> Vec<InvalidSpec<'_>> {
    let mut ways = among(&strategy.keys, STRATEGIES);
    match (ways.next(), ways.next()) {
        _ if strategy.kind.is_unknown() => Vec::new(),
        (None, _) => Vec::from_iter(without_strategy(strategy)),
        (Some(first), Some(second)) => vec![InvalidSpec::TwoStrategies(first, second)],
        (Some(key), None) => {
            let zeros = strategy.rolling.as_ref().and_then(|it| {
                let surge = it.max_surge.set().filter(|it| is_zero(it))?;
                Some(InvalidSpec::BothZero(surge.place(), it.keeps_all()?.place()))
            });
            let found = strategy.blue_green.iter().filter_map(|it| of_blue_green(key, it));
            found.chain(zeros).chain(strategy.canary.iter().flat_map(|it| of_canary(it, &strategy.keys))).collect()
        }
    }
}

fn without_strategy(strategy: &Strategy) -> Option<InvalidSpec<'_>> {
    let meant =
        || unread(&strategy.keys, STRATEGIES).or_else(|| misplaced(&strategy.keys_beside, STRATEGIES, "strategy"));
    match &strategy.block {
        // A key may be a placeholder, too.
        Some(_) if strategy.keys.iter().any(|it| !it.name.starts_with(char::is_lowercase)) => None,
        Some(block) => meant().or(Some(InvalidSpec::OtherStrategy(block.key))),
        None => {
            let slip = unread(&strategy.keys_beside, &["strategy"]);
            let slip = slip.filter(|it| matches!(it, InvalidSpec::Unread(key, _) if !key.is_null));
            meant().or(slip).or(Some(InvalidSpec::NoStrategy))
        }
    }
}

fn of_blue_green<'c>(key: &'c Spanned<Key>, strategy: &'c BlueGreen) -> Option<InvalidSpec<'c>> {
    if is_empty(&strategy.active_service) {
        return Some(InvalidSpec::NoService(key, vec!["activeService"]));
    }
    one_service(["previewService", "activeService"], &strategy.preview_service, &strategy.active_service)
}

/// `beside` are the keys of the strategy that it is in.
fn of_canary<'c>(canary: &'c Canary, beside: &'c [Spanned<Key>]) -> Vec<InvalidSpec<'c>> {
    let same = one_service(["canaryService", "stableService"], &canary.canary_service, &canary.stable_service);
    let is_dynamic = canary.dynamic_stable_scale.known() == Some(&true);
    let of_routing = if canary.traffic_routing {
        let delay = canary.scale_down_delay_seconds.set().filter(|_| is_dynamic);
        lacking_services(canary).or(delay.map(|it| InvalidSpec::DelayBesideDynamicScale(it.place())))
    } else {
        let fields = among(&canary.keys, &["scaleDownDelaySeconds", "dynamicStableScale"]);
        let fields = fields.filter(|it| it.name != "dynamicStableScale" || is_dynamic);
        let needy = fields.chain(canary.steps.iter().flat_map(|step| among(&step.keys, ROUTED))).next();
        needy.map(|needy| {
            let meant = unread(&canary.keys, ROUTING).or_else(|| misplaced(beside, ROUTING, "canary"));
            meant.unwrap_or(InvalidSpec::Unrouted(needy))
        })
    };
    let is_in_percent = among(&canary.routing, &["maxTrafficWeight"]).next().is_none();
    same.into_iter().chain(of_routing).chain(canary.steps.iter().filter_map(|it| of_step(it, is_in_percent))).collect()
}

fn lacking_services(canary: &Canary) -> Option<InvalidSpec<'_>> {
    const SERVICES: &[&str] = &["stableService", "canaryService"];
    let has_ping_pong = among(&canary.keys, &["pingPong"]).next().is_some();
    let router = canary.routing.iter().find(|it| match it.name.as_str() {
        _ if it.is_null => false,
        "alb" => !has_ping_pong,
        "istio" => !has_ping_pong && !canary.has_subsets,
        name => BY_SERVICES.contains(&name),
    })?;
    let services = SERVICES.iter().zip([&canary.stable_service, &canary.canary_service]);
    let lacking: Vec<&str> = services.filter(|(_, name)| is_empty(name)).map(|(field, _)| *field).collect();
    (!lacking.is_empty())
        .then(|| misplaced(&canary.routing, SERVICES, "canary").unwrap_or(InvalidSpec::NoService(router, lacking)))
}

fn of_step(step: &Step, is_in_percent: bool) -> Option<InvalidSpec<'_>> {
    if among(&step.keys, ACTIONS).next().is_none() {
        let has_pause = step.keys.iter().any(|it| it.name == "pause");
        return misplaced(&step.keys, &["duration"], "pause")
            .filter(|_| has_pause)
            .or_else(|| unread(&step.keys, ACTIONS));
    }
    let mut actions = among(&step.keys, ACTIONS.get(..4)?);
    // Source: `DurationSeconds` in `pkg/apis/rollouts/v1alpha1/types.go`.
    let is_read = |text: &str| text.parse::<u32>().is_ok() || go_duration(text).is_some();
    // A word is one that `sed` replaces.
    let duration = step.duration.set().filter(|it| it.is_empty() || it.starts_with(char::is_numeric) && !is_read(it));
    let weight = step.weight.set().filter(|it| it.value < 0 || it.value > 100 && is_in_percent);
    let two = actions.next().zip(actions.next()).map(|(first, second)| InvalidSpec::TwoActions(first, second));
    let pause = step.bare_pause.as_ref().map(InvalidSpec::BarePause).or(duration.map(InvalidSpec::Duration));
    two.or(weight.map(InvalidSpec::Weight)).or(pause)
}

/// The keys with one of some names that reach the cluster.
fn among<'c>(keys: &'c [Spanned<Key>], names: &'static [&str]) -> impl Iterator<Item = &'c Spanned<Key>> {
    keys.iter().filter(|it| !it.is_null && names.contains(&it.name.as_str()))
}

/// A key that was meant to be one of some. Any other may be of a later version.
fn unread<'c>(keys: &'c [Spanned<Key>], names: &[&'static str]) -> Option<InvalidSpec<'c>> {
    keys.iter().find_map(|key| {
        let is_meant = |name: &&&str| typing_mistakes(&key.name.to_lowercase(), &name.to_lowercase()) <= 1;
        Some(InvalidSpec::Unread(key, names.iter().find(is_meant)?))
    })
}

fn misplaced<'c>(keys: &'c [Spanned<Key>], names: &'static [&str], home: &'static str) -> Option<InvalidSpec<'c>> {
    among(keys, names).next().map(|key| InvalidSpec::Misplaced(key, home))
}

fn one_service<'c>(fields: [&'static str; 2], new: &'c Field<String>, old: &Field<String>) -> Option<InvalidSpec<'c>> {
    // One in capitals is filled in.
    let same = new.set().filter(|new| new.starts_with(char::is_lowercase) && old.known() == Some(&new.value));
    same.map(|name| InvalidSpec::OneService(fields, name))
}

fn is_empty(name: &Field<String>) -> bool {
    name.is_absent() || name.known().is_some_and(String::is_empty)
}
