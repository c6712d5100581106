//! What a namespace may have.

use super::{Request, Spanned};

/// A ResourceQuota.
#[derive(Clone, Debug, Default)]
pub struct Quota {
    /// `spec.hard`, in thousandths, as far as it is known.
    pub hard: Vec<(String, Spanned<i64>)>,
    /// Whether it only counts some of the pods of servers, or none: by their priority, say.
    pub is_scoped: bool,
}

/// What a LimitRange gives the containers that say nothing themselves.
#[derive(Clone, Debug, Default)]
pub struct LimitRange {
    /// `defaultRequest`, or what stands for it.
    pub requests: Vec<Request>,
    /// `default`, or `max`.
    pub limits: Vec<Request>,
}
