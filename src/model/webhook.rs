//! Admission webhooks.

use super::field::{Field, Spanned};
use super::selector::Selector;

/// One of `webhooks` of a ValidatingWebhookConfiguration or a MutatingWebhookConfiguration.
#[derive(Clone, Debug)]
pub struct Webhook {
    /// The item's place.
    pub place: Spanned<()>,
    /// `name`
    pub name: Field<String>,
    /// `failurePolicy`
    pub failure_policy: Field<String>,
    /// `clientConfig.service.name`
    pub service: Field<String>,
    /// `clientConfig.service.namespace`
    pub namespace: Field<String>,
    /// `namespaceSelector`
    pub namespace_selector: Option<Selector>,
    /// `objectSelector`
    pub object_selector: Option<Selector>,
    /// Whether `matchConditions` has an entry.
    pub has_conditions: bool,
    /// `rules`
    pub rules: Vec<WebhookRule>,
}

/// What a webhook is called for.
#[derive(Clone, Debug)]
pub struct WebhookRule {
    /// `apiGroups`
    pub groups: Vec<Field<String>>,
    /// `apiVersions`
    pub versions: Vec<Field<String>>,
    /// `operations`
    pub operations: Vec<Field<String>>,
    /// `resources`
    pub resources: Vec<Field<String>>,
    /// `scope`
    pub scope: Field<String>,
}
