//! Update settings under a key where their kind does not read them: they are dropped, and defaults apply.

use std::fmt;

use crate::model::decode::{At, Fields, amount};
use crate::model::defaults::is_default;
use crate::model::fields::{
    DAEMON_SET, DAEMON_SET_ROLLING, DAEMON_SET_STRATEGY, DEPLOYMENT, DEPLOYMENT_ROLLING, DEPLOYMENT_STRATEGY, Mapping,
    STATEFUL_SET, STATEFUL_SET_ROLLING, STATEFUL_SET_STRATEGY,
};
use crate::model::{Amount, Misplaced, Spanned, WorkloadKind};
use crate::yaml::{Entry, Node, Value};

/// Finds them for the kinds of apps/*.
pub(super) fn misplaced(
    kind: WorkloadKind,
    spec: &Fields<'_, '_>,
    strategy: Option<&Fields<'_, '_>>,
) -> Vec<Misplaced> {
    let (right, wrong, rolling, of_spec): (_, _, &[&str], &[&str]) = match kind {
        WorkloadKind::Deployment => (
            "strategy",
            "updateStrategy",
            &["maxSurge", "maxUnavailable"],
            &["minReadySeconds", "progressDeadlineSeconds"],
        ),
        WorkloadKind::StatefulSet => {
            ("updateStrategy", "strategy", &["maxUnavailable", "partition"], &["minReadySeconds"])
        }
        WorkloadKind::DaemonSet => {
            ("updateStrategy", "strategy", &["maxSurge", "maxUnavailable"], &["minReadySeconds"])
        }
        _ => return Vec::new(),
    };
    let pods = match spec.get("replicas").map(|at| at.node.value()) {
        _ if kind == WorkloadKind::DaemonSet => None,
        None => Some(1),
        Some(Value::Int(replicas)) => Some(replicas),
        Some(_) => None,
    };
    let in_strategy = |name: &str| strategy.and_then(|fields| fields.get(name));
    let in_rolling = |name: &str| in_strategy("rollingUpdate").and_then(|at| at.node.get(name));
    let mut out = Vec::new();
    let mut add = |at: Option<At<'_>>, path: fmt::Arguments<'_>, belongs: fmt::Arguments<'_>, taken: bool| {
        out.extend(at.map(|at| {
            let (path, Spanned { key, span, .. }) = (path.to_string(), at.place());
            let (is_drastic, belongs) = (is_drastic(at.node, &path, pods), belongs.to_string());
            let (refused, has_rest) = refused(kind, at.node, &belongs);
            let is_idle = !taken && is_by_default(kind, at.node, &belongs);
            let amounts = amounts(at.node, &belongs);
            Misplaced { path, belongs, key, span, taken, is_drastic, refused, has_rest, is_idle, amounts }
        }));
    };

    add(spec.get(wrong), format_args!("spec.{wrong}"), format_args!("spec.{right}"), spec.get(right).is_some());
    add(
        spec.get("rollingUpdate"),
        format_args!("spec.rollingUpdate"),
        format_args!("spec.{right}.rollingUpdate"),
        in_strategy("rollingUpdate").is_some(),
    );
    for name in rolling {
        let taken = in_rolling(name).is_some();
        add(spec.get(name), format_args!("spec.{name}"), format_args!("spec.{right}.rollingUpdate.{name}"), taken);
        add(
            in_strategy(name),
            format_args!("spec.{right}.{name}"),
            format_args!("spec.{right}.rollingUpdate.{name}"),
            taken,
        );
    }
    // The name that the block has in a DeploymentConfig.
    if kind == WorkloadKind::Deployment {
        let taken = in_strategy("rollingUpdate").is_some();
        add(
            in_strategy("rollingParams"),
            format_args!("spec.strategy.rollingParams"),
            format_args!("spec.strategy.rollingUpdate"),
            taken,
        );
    }
    let template = spec.get("template");
    let pod = template.and_then(|at| at.node.get("spec")).map(|entry| At::entry(&entry));
    for name in of_spec {
        let taken = spec.get(name).is_some();
        let at = in_rolling(name).map(|entry| At::entry(&entry));
        add(in_strategy(name), format_args!("spec.{right}.{name}"), format_args!("spec.{name}"), taken);
        add(at, format_args!("spec.{right}.rollingUpdate.{name}"), format_args!("spec.{name}"), taken);
    }
    let in_template = of_spec.iter().map(|name| (*name, *name)).chain([(right, right), (wrong, right)]);
    for (name, belongs) in in_template {
        let taken = spec.get(belongs).is_some();
        for (block, path) in [(template, "spec.template"), (pod, "spec.template.spec")] {
            let at = block.and_then(|block| block.node.get(name)).map(|entry| At::entry(&entry));
            add(at, format_args!("{path}.{name}"), format_args!("spec.{belongs}"), taken);
        }
    }
    out
}

/// Whether a setting, where it belongs, says what its kind does without it.
fn is_by_default(kind: WorkloadKind, setting: Node<'_>, belongs: &str) -> bool {
    let [of_spec, of_strategy, of_rolling]: [&Mapping; 3] = match kind {
        WorkloadKind::StatefulSet => [&STATEFUL_SET, &STATEFUL_SET_STRATEGY, &STATEFUL_SET_ROLLING],
        WorkloadKind::DaemonSet => [&DAEMON_SET, &DAEMON_SET_STRATEGY, &DAEMON_SET_ROLLING],
        _ => [&DEPLOYMENT, &DEPLOYMENT_STRATEGY, &DEPLOYMENT_ROLLING],
    };
    let is_block = |block: Node<'_>| matches!(block.value(), Value::Mapping | Value::Null);
    let rolls = |rolling: Node<'_>| {
        is_block(rolling) && rolling.entries().all(|entry| is_default(of_rolling, entry.key, entry.value))
    };
    match belongs.rsplit('.').next().unwrap_or(belongs) {
        "strategy" | "updateStrategy" => {
            is_block(setting)
                && setting.entries().all(|entry| match entry.key {
                    "rollingUpdate" => rolls(entry.value),
                    key => is_default(of_strategy, key, entry.value),
                })
        }
        "rollingUpdate" => rolls(setting),
        name if belongs.contains(".rollingUpdate.") => is_default(of_rolling, name, setting),
        name => is_default(of_spec, name, setting),
    }
}

/// How many pods a setting lets an update add and take, if it says nothing else.
fn amounts(setting: Node<'_>, belongs: &str) -> Option<[Option<Amount>; 2]> {
    let rolling = match belongs.rsplit('.').next()? {
        "maxSurge" => return Some([Some(amount(setting)?), None]),
        "maxUnavailable" => return Some([None, Some(amount(setting)?)]),
        "rollingUpdate" => setting,
        "strategy" | "updateStrategy" => {
            let says_more = |entry: &Entry<'_>| match entry.key {
                "type" => entry.value.value() != Value::Str("RollingUpdate"),
                key => key != "rollingUpdate",
            };
            if setting.entries().any(|entry| says_more(&entry)) {
                return None;
            }
            below(setting, "rollingUpdate")?
        }
        _ => return None,
    };
    let mut amounts = [None, None];
    for entry in rolling.entries() {
        let [surge, unavailable] = &mut amounts;
        let place = match entry.key {
            "maxSurge" => surge,
            "maxUnavailable" => unavailable,
            _ => return None,
        };
        *place = Some(amount(entry.value)?);
    }
    Some(amounts)
}

/// Whether a setting would, where it belongs, stop all pods at once, or leave some as they are.
fn is_drastic(setting: Node<'_>, path: &str, pods: Option<i64>) -> bool {
    let rolling = below(setting, "rollingUpdate").unwrap_or(setting);
    let field = |name: &str| if path.rsplit('.').next() == Some(name) { Some(setting) } else { below(rolling, name) };
    let is_all = match field("maxUnavailable").map(Node::value) {
        Some(Value::Str(share)) => share == "100%",
        Some(Value::Int(number)) => pods.is_some_and(|pods| number >= pods),
        _ => false,
    };
    let stops_only_pod = pods == Some(1) && field("maxSurge").is_some_and(is_zero);
    is_all
        || stops_only_pod
        || field("partition").is_some_and(|it| it.value() != Value::Int(0))
        || below(setting, "type").is_some_and(|kind| kind.value() != Value::Str("RollingUpdate"))
}

/// What a kind refuses of a setting even where it belongs, and whether there is more in the setting.
/// Source: kubernetes `pkg/apis/apps/validation/validation.go`.
fn refused(kind: WorkloadKind, setting: Node<'_>, belongs: &str) -> (Vec<String>, bool) {
    let (strategy, rolling) = match belongs.rsplit('.').next() {
        Some("strategy" | "updateStrategy") => (Some(setting), below(setting, "rollingUpdate")),
        Some("rollingUpdate") => (None, Some(setting)),
        Some("maxUnavailable") if kind == WorkloadKind::StatefulSet && is_zero(setting) => {
            return (vec!["maxUnavailable: 0".to_owned()], false);
        }
        _ => return (Vec::new(), true),
    };
    let mut refused = Vec::new();
    let is_other = |entry: Entry<'_>| !["rollingUpdate", "type"].contains(&entry.key);
    let mut has_rest = strategy.is_some_and(|strategy| strategy.entries().any(is_other));
    let of_others = if kind == WorkloadKind::Deployment { "OnDelete" } else { "Recreate" };
    match strategy.and_then(|strategy| below(strategy, "type")).map(Node::value) {
        Some(Value::Str(word)) if word == of_others => refused.push(format!("type: {word}")),
        // The default.
        None | Some(Value::Str("RollingUpdate")) => {}
        Some(_) => has_rest = true,
    }
    let unavailable = rolling.and_then(|rolling| below(rolling, "maxUnavailable"));
    for entry in rolling.into_iter().flat_map(Node::entries) {
        match (kind, entry.key) {
            (WorkloadKind::StatefulSet, "maxUnavailable") if is_zero(entry.value) => {
                refused.push("maxUnavailable: 0".to_owned());
            }
            (WorkloadKind::StatefulSet, "maxSurge")
            | (WorkloadKind::Deployment | WorkloadKind::DaemonSet, "partition") => refused.push(entry.key.to_owned()),
            // Only a DeploymentConfig has these.
            (_, "intervalSeconds" | "post" | "pre" | "timeoutSeconds" | "updatePeriodSeconds") => {
                refused.push(entry.key.to_owned());
            }
            // It adds a pod or takes one, and by default it takes one.
            (WorkloadKind::DaemonSet, "maxSurge")
                if is_above_zero(entry.value) && unavailable.is_none_or(is_above_zero) =>
            {
                refused.push("maxSurge` without `maxUnavailable: 0".to_owned());
            }
            _ => has_rest = true,
        }
    }
    (refused, has_rest)
}

fn below<'t>(node: Node<'t>, key: &str) -> Option<Node<'t>> {
    node.get(key).map(|entry| entry.value)
}

fn is_zero(amount: Node<'_>) -> bool {
    matches!(amount.value(), Value::Int(0) | Value::Str("0%"))
}

fn is_above_zero(amount: Node<'_>) -> bool {
    match amount.value() {
        Value::Int(number) => number > 0,
        Value::Str(text) => {
            text.strip_suffix('%').and_then(|share| share.parse().ok()).is_some_and(|share: u32| share > 0)
        }
        _ => false,
    }
}
