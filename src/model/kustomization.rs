//! Kustomizations, as far as they change what the rules look at.

use super::field::{Field, Spanned};

/// A Kustomization, or a Component of one.
#[derive(Clone, Debug)]
pub struct Kustomization {
    /// `resources`, `bases` and `components`: files and folders.
    pub resources: Vec<String>,
    /// `components` alone: their changes hold for all of `resources`.
    pub components: Vec<String>,
    /// `namespace`
    pub namespace: Field<String>,
    /// `replicas`
    pub replicas: Vec<SetReplicas>,
    /// `images`
    pub images: Vec<SetImage>,
    /// Whether `commonLabels`, or `labels` with `includeSelectors`, change selectors and pods.
    pub labels_selectors: bool,
    /// `patches` and `patchesJson6902` that are written here, not in a file of their own.
    pub patches: Vec<InlinePatch>,
}

/// An item of `replicas`.
#[derive(Clone, Debug)]
pub struct SetReplicas {
    /// `name`: of the workload.
    pub name: Field<String>,
    /// `count`
    pub count: Field<i64>,
    /// The item's place.
    pub place: Spanned<()>,
}

/// An item of `images`.
#[derive(Clone, Debug)]
pub struct SetImage {
    /// `name`: the image that it changes, without a tag.
    pub name: Field<String>,
    /// `newName`
    pub new_name: Field<String>,
    /// `newTag`
    pub new_tag: Field<String>,
    /// `digest`
    pub digest: Field<String>,
    /// The item's place.
    pub place: Spanned<()>,
}

/// A patch within the kustomization.
#[derive(Clone, Debug)]
pub struct InlinePatch {
    /// `target.kind`
    pub kind: Field<String>,
    /// `target.name`, a regular expression.
    pub name: Field<String>,
    /// `patch`
    pub patch: Spanned<String>,
}

impl InlinePatch {
    /// Whether it may change what fixes write, or depend on.
    pub(crate) fn may_meet_a_fix(&self) -> bool {
        let is_for_orders =
            self.kind.known().is_some_and(|kind| ["HelmRelease", "Kustomization"].contains(&kind.as_str()));
        // In values these are too common to tell anything.
        let has_field = ["accessModes", "hostNetwork", "paused", "publishNotReady", "selector"]
            .iter()
            .any(|it| self.patch.contains(it));
        let is_for_monitor = self.kind.known().is_some_and(|kind| kind.ends_with("Monitor"));
        !is_for_orders && (has_field && !is_for_monitor || may_meet_a_fix(&self.patch))
    }
}

/// Whether a patch, or values of a chart, may be about how pods stop, where they run, or how many may go.
pub(crate) fn may_meet_a_fix(text: &str) -> bool {
    const WORDS: &[&str] = &[
        "affinity",
        "available",
        "gpu",
        "grace",
        "hostport",
        "lifecycle",
        "persistence",
        "prestop",
        "revisionhistorylimit",
        "strategy",
        "volumes",
    ];
    let text = text.to_ascii_lowercase();
    WORDS.iter().any(|word| text.contains(word))
}
