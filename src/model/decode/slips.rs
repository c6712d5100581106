//! Lines that are indented too far or not far enough, as the types around them tell.

use super::fit::Fit;
use crate::model::api::{self, Member, Type};
use crate::model::fields::{FOLLOWED, Mapping};
use crate::model::spelling::Advice;
use crate::yaml::{Entry, Node, Value};

/// Sends a key to the field `before` it, which lacks it: `port` beside `tcpSocket`. The `type` of a strategy needs none.
pub(super) fn into_field(mapping: &Mapping, before: Option<Entry<'_>>, entry: &Entry<'_>) -> Option<Advice> {
    let strategy = ["strategy", "updateStrategy"].into_iter().find(|name| mapping.knows(name));
    let lacking = before.filter(|it| it.value.get(entry.key).is_none());
    // All other settings of an update are the model's business.
    let field = if strategy.is_some() { strategy.filter(|_| entry.key == "type")? } else { lacking?.key };
    let Type::Named(inner) = api::member(mapping.api, field)?.takes else { return None };
    let home = FOLLOWED.iter().find(|it| it.api == inner.replace("Anti", ""))?;
    let name = api::member(inner, entry.key)?.name;
    (!Fit::of(entry, (inner, name), None).is_other).then(|| Advice::Move(format!("`{field}`"), (home, name)))
}

/// The fields of a mapping whose items a list has that stands in its place: the line with the key is missing.
pub(super) fn keys_for_items(mapping: &Mapping, list: Node<'_>) -> Vec<&'static str> {
    let Some(first) = list.items().next() else { return Vec::new() };
    let is_own = first.entries().next().is_some_and(|entry| mapping.knows(entry.key));
    let takes_it = |member: &&Member| match (&member.takes, first.value()) {
        (Type::List(item), Value::Str(_)) => matches!(**item, Type::String),
        (Type::List(item), Value::Mapping) => {
            matches!(**item, Type::Named(owner) if first.entries().all(|it| api::member(owner, it.key).is_some()))
        }
        _ => false,
    };
    let all = api::members(mapping.api).iter().filter(|_| !is_own && mapping.api != "ObjectMeta").filter(takes_it);
    all.clone().find(|it| it.is_required).map_or_else(|| all.map(|it| it.name).collect(), |it| vec![it.name])
}

/// Where a number or a boolean belongs that has got among the labels of a selector. In quotes it would be one of them, and
/// nothing would match.
pub(super) fn out_of_selector(map: &str, entry: &Entry<'_>) -> Option<&'static str> {
    const SELECTING: &[&str] = &["DeploymentSpec", "PodDisruptionBudgetSpec", "ServiceSpec"];
    let has_it = |owner: &&str| {
        matches!(
            (api::member(owner, entry.key).map(|it| &it.takes), entry.value.value()),
            (Some(Type::Boolean), Value::Bool(_)) | (Some(Type::Integer | Type::IntOrString), Value::Int(_))
        )
    };
    match (map, entry.key) {
        // Nodes have such a label.
        (_, "priority") => None,
        ("nodeSelector", _) => has_it(&"PodSpec").then_some("`spec` of the pod"),
        ("matchLabels", "maxSkew" | "minDomains") => Some("the place beside `labelSelector`"),
        ("matchLabels" | "selector", _) => SELECTING.iter().any(has_it).then_some("`spec`"),
        _ => None,
    }
}
