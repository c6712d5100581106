//! ResourceQuotas and LimitRanges.

use crate::model::decode::{At, Fields, quantity};
use crate::model::fields::CUSTOM;
use crate::model::{LimitRange, Quota, Request};
use crate::yaml::{Node, Value};

pub(super) fn quota(object: &Fields<'_, '_>) -> Quota {
    let Some(spec) = object.fields("spec", &CUSTOM) else { return Quota::default() };
    let entries = spec.get("hard").into_iter().flat_map(|hard| hard.node.entries());
    let hard =
        entries.filter_map(|entry| Some((entry.key.to_owned(), At::entry(&entry).spanned(quantity(entry.value)?))));
    let is_of_servers = |scopes: At<'_>| {
        scopes.node.value() == Value::Sequence
            && scopes.node.items().all(|it| it.value() == Value::Str("NotTerminating"))
    };
    let is_scoped = spec.get("scopeSelector").is_some() || !spec.get("scopes").is_none_or(is_of_servers);
    Quota { hard: hard.collect(), is_scoped }
}

/// Source: kubernetes `pkg/apis/core/v1/defaults.go`, `SetDefaults_LimitRangeItem`.
pub(super) fn limit_range(object: &Fields<'_, '_>) -> LimitRange {
    let items = object.get("spec").and_then(|spec| spec.node.get("limits"));
    let is_of_containers =
        |item: &Node<'_>| item.get("type").is_some_and(|it| it.value.value() == Value::Str("Container"));
    let Some(item) = items.and_then(|it| it.value.items().find(is_of_containers)) else { return LimitRange::default() };
    let first_of = |fields: &[&str]| {
        let entries = || fields.iter().filter_map(|field| item.get(field)).flat_map(|it| it.value.entries());
        let amount = |resource: &str| {
            let thousandths = quantity(entries().find(|it| it.key == resource)?.value)?;
            Some(Request { resource: resource.into(), thousandths })
        };
        ["cpu", "memory", "ephemeral-storage"].into_iter().filter_map(amount).collect()
    };
    LimitRange {
        requests: first_of(&["defaultRequest", "default", "max", "min"]),
        limits: first_of(&["default", "max"]),
    }
}
