//! Admission webhooks.

use super::selector::selector;
use crate::model::decode::Fields;
use crate::model::fields::CUSTOM;
use crate::model::{Webhook, WebhookRule};

pub(super) fn webhooks(object: &Fields<'_, '_>) -> Vec<Webhook> {
    object.each("webhooks", &CUSTOM).iter().map(webhook).collect()
}

fn webhook(fields: &Fields<'_, '_>) -> Webhook {
    let client = fields.fields("clientConfig", &CUSTOM).and_then(|client| client.fields("service", &CUSTOM));
    let text = |name| client.as_ref().map_or_default(|service| service.text(name));
    Webhook {
        place: fields.place(),
        name: fields.text("name"),
        failure_policy: fields.text("failurePolicy"),
        service: text("name"),
        namespace: text("namespace"),
        namespace_selector: selector(fields, "namespaceSelector"),
        object_selector: selector(fields, "objectSelector"),
        has_conditions: !fields.items("matchConditions").is_empty(),
        rules: fields.each("rules", &CUSTOM).iter().map(rule).collect(),
    }
}

fn rule(fields: &Fields<'_, '_>) -> WebhookRule {
    WebhookRule {
        groups: fields.texts("apiGroups"),
        versions: fields.texts("apiVersions"),
        operations: fields.texts("operations"),
        resources: fields.texts("resources"),
        scope: fields.text("scope"),
    }
}
