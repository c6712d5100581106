//! The `Cluster` of CloudNativePG.
//! Source: cloudnative-pg `internal/controller/cluster_create.go`, `reconcilePodDisruptionBudget`.

use crate::model::decode::Fields;
use crate::model::fields::CUSTOM;
use crate::model::{Metadata, Postgres};

pub(super) fn postgres(object: &Fields<'_, '_>, metadata: &Metadata) -> Postgres {
    let Some(spec) = object.fields("spec", &CUSTOM) else { return Postgres::default() };
    // Without storage it is a patch.
    let Some(storage) = spec.fields("storage", &CUSTOM) else { return Postgres::default() };
    let is_maintained = spec.fields("nodeMaintenanceWindow", &CUSTOM).is_some_and(|window| {
        window.boolean("inProgress").or(false) != Some(false) && window.boolean("reusePVC").known() != Some(&false)
    });
    let hibernation = metadata.annotations.get("cnpg.io/hibernation");
    let is_awake = hibernation.is_none_or(|it| it.value.known().is_some_and(|value| value == "off"));
    let guards_primary = spec.boolean("enablePDB").or(true) == Some(true) && !is_maintained && is_awake;
    Postgres { instances: spec.int("instances"), storage_class: storage.text("storageClass"), guards_primary }
}
