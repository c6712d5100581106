//! Databases whose operator makes their pods, and their budgets.

use super::Field;

/// A `Cluster` of CloudNativePG.
#[derive(Clone, Debug, Default)]
pub struct Postgres {
    /// `instances`: the primary and its standbys.
    pub instances: Field<i64>,
    /// `storage.storageClass`
    pub storage_class: Field<String>,
    /// Whether the operator certainly keeps a primary without a standby from being evicted.
    pub guards_primary: bool,
}
