//! The strategy of an Argo Rollout.

use crate::model::decode::{At, Fields};
use crate::model::fields::CUSTOM;
use crate::model::{BlueGreen, Canary, Field, Key, Label, Labels, PodTemplate, Spanned, Step, Strategy};
use crate::yaml::Value;

pub(super) fn blue_green(fields: &Fields<'_, '_>) -> BlueGreen {
    BlueGreen {
        block: fields.place(),
        scale_down_delay_seconds: fields.int("scaleDownDelaySeconds"),
        active_service: fields.text("activeService"),
        preview_service: fields.text("previewService"),
        analyses_later: fields.get("postPromotionAnalysis").is_some(),
    }
}

pub(super) fn canary(fields: &Fields<'_, '_>) -> Canary {
    let routing = fields.fields("trafficRouting", &CUSTOM);
    Canary {
        block: fields.place(),
        canary_service: fields.text("canaryService"),
        stable_service: fields.text("stableService"),
        traffic_routing: fields.get("trafficRouting").is_some(),
        scale_down_delay_seconds: fields.int("scaleDownDelaySeconds"),
        dynamic_stable_scale: fields.boolean("dynamicStableScale"),
        keys: keys(fields),
        routing: routing.as_ref().map_or_default(keys),
        has_subsets: routing
            .and_then(|it| it.get("istio"))
            .is_some_and(|it| it.node.at(&["destinationRule"]).is_some()),
        steps: fields.each("steps", &CUSTOM).iter().map(step).collect(),
    }
}

fn step(fields: &Fields<'_, '_>) -> Step {
    let duration = fields.fields("pause", &CUSTOM).filter(|pause| {
        // A number is one of seconds.
        pause.get("duration").is_some_and(|it| matches!(it.node.value(), Value::Str(_)))
    });
    let is_bare = |at: &At<'_>| match at.node.value() {
        Value::Str(text) => text.starts_with(char::is_numeric),
        value => matches!(value, Value::Int(_) | Value::Bool(_)),
    };
    Step {
        bare_pause: fields.get("pause").filter(is_bare).map(|at| at.spanned(at.node.text().to_owned())),
        keys: keys(fields),
        weight: fields.int("setWeight"),
        duration: duration.map_or_default(|pause| pause.text("duration")),
    }
}

/// All keys of a mapping, in their order.
pub(super) fn keys(fields: &Fields<'_, '_>) -> Vec<Spanned<Key>> {
    let key = |at: At<'_>| at.spanned(Key { name: at.name.to_owned(), is_null: at.node.value() == Value::Null });
    fields.entries().map(|entry| key(At::entry(&entry))).collect()
}

/// Source: <https://argoproj.github.io/argo-rollouts/features/anti-affinity/anti-affinity/>
pub(super) fn shuns_old_pods(strategy: &Fields<'_, '_>) -> bool {
    let mut ways = ["blueGreen", "canary"].into_iter().filter_map(|way| strategy.get(way));
    ways.any(|way| way.node.at(&["antiAffinity", "requiredDuringSchedulingIgnoredDuringExecution"]).is_some())
}

/// The labels in `stableMetadata` and the like of a Rollout's strategy.
pub(super) fn passing_labels(strategy: &Fields<'_, '_>) -> Vec<Labels> {
    const PARTS: &[(&str, &str)] = &[
        ("blueGreen", "activeMetadata"),
        ("blueGreen", "previewMetadata"),
        ("canary", "canaryMetadata"),
        ("canary", "stableMetadata"),
    ];
    let parts = PARTS.iter().filter_map(|(way, part)| strategy.fields(way, &CUSTOM)?.fields(part, &CUSTOM));
    parts.map(|part| part.labels("labels")).collect()
}

/// Nobody knows which part a pod plays at the moment, so that the values are unknown.
pub(super) fn with_passing_labels(template: PodTemplate, strategy: &Strategy) -> PodTemplate {
    let open = |it: &Label| Label {
        value: Field::Unknown(Spanned { value: (), span: it.place(), key: it.key_span }),
        ..it.clone()
    };
    let passing: Vec<Label> = strategy.passing_labels.iter().flat_map(|it| &it.entries).map(open).collect();
    PodTemplate { labels: template.labels.with(&passing), ..template }
}
