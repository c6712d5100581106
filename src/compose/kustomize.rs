//! What `kustomize build` makes of a folder, with the place that decided every value.
//!
//! A kustomization is built in the order in which the real tool does it, whatever the order in its file
//! (`accumulate.rs`). Faults do not end a build as they do there: each is a problem at its place, and the rest is built.
//! What only the network, Helm or a plugin could add is [`Open`].
//!
//! Facts about the real tool are those of version 5.8.
#![allow(clippy::result_large_err, reason = "an error is a problem for the user, and there are few")]

mod absent;
mod accumulate;
mod charts;
mod config;
mod fields;
mod files;
mod format;
mod generate;
mod hash;
mod images;
mod keyed;
mod labels;
mod lists;
mod load;
mod merge;
mod misses;
mod names;
mod object;
mod operations;
mod order;
mod orders;
mod patches;
mod quotes;
mod read;
mod references;
mod replacements;
mod resources;
mod rivals;
mod select;
mod state;
mod transform;
mod transformers;
mod unfollowed;
mod vars;

use std::collections::BTreeSet;

pub(crate) use self::absent::{FINDS_NOTHING, missing_path};
pub use self::accumulate::Kustomize;
pub(crate) use self::files::join;
pub use self::files::{Files, Found, Links};
pub(crate) use self::format::AS_PATH;
pub(crate) use self::lists::OTHER_WORKLOADS;
pub use self::load::{EMPTY, Named, NamedAs};
pub use self::object::Object;
pub use self::orders::Order;
pub(crate) use self::patches::FINDS_NO;
pub(crate) use self::replacements::HAS_NO_FIELD;
pub(crate) use self::resources::{NO_KUSTOMIZATION, OUTSIDE};
use super::Open;
use crate::model::{Problem, ProblemKind};
use crate::source::SourceId;
use crate::yaml::SyntaxError;

/// The names that a kustomization's file may have.
pub const FILE_NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// The path at which a build asks for what Helm makes of a chart: an item of `helmCharts` in the kustomization of a folder.
pub fn chart_path(folder: &str, number: usize) -> String {
    format!("{folder}/helmCharts:{number}")
}

/// What a folder comes to.
#[derive(Debug, Default)]
pub struct Built<'s> {
    /// The objects, in the order in which the real tool prints them.
    pub objects: Vec<Object<'s>>,
    /// What the real tool refuses, or does without the effect that was meant.
    pub problems: Vec<Problem>,
    /// What could not be built, so that anything may come from there.
    pub open: Vec<Open>,
    /// Every file that took part.
    pub inputs: BTreeSet<SourceId>,
}

impl Built<'_> {
    /// Whether it is all that the real tool would make.
    pub fn is_complete(&self) -> bool {
        self.open.is_empty() && !self.problems.iter().any(|problem| problem.kind.ends_build())
    }
}

/// A text that is no YAML, as a problem.
fn syntax(error: SyntaxError) -> Problem {
    let SyntaxError { span, message, help, related } = error;
    Problem { kind: ProblemKind::Refused, span, message, help, related, repair: None }
}
