//! ResourceQuotas.

use crate::model::Quota;
use crate::model::decode::{At, Fields, quantity};
use crate::model::fields::CUSTOM;
use crate::yaml::Value;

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
