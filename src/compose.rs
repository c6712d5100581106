//! What is applied together: the text that a program like Kustomize or Helm makes of several files, and where each piece
//! of it was decided.
//!
//! Nothing here reads files. Such a text is read, indexed and judged like any other one; [`Places`] carries what is found
//! in it to the files that people edit.

pub mod helm;
pub mod kustomize;
pub mod places;
pub mod print;
pub mod roots;
pub mod value;

use std::collections::BTreeSet;
use std::ops::Range;

pub use places::Places;

use crate::model::Problem;
use crate::source::{SourceId, Span};

/// What is applied together: one built kustomization, or one rendering of a chart.
#[derive(Clone, Debug, Default)]
pub struct Rendering {
    /// What people call it: the folder of the kustomization, for a chart with the files of values.
    pub name: String,
    /// The same from the top of its project, whatever the working directory is: that tells what it is for.
    pub name_in_project: Option<String>,
    /// Whether it is a chart.
    pub is_chart: bool,
    /// Whether it is a chart that nobody here installs with these values: whoever does has to give what is empty in them.
    pub awaits_values: bool,
    /// Whether it is a chart that is applied with changes which are not in it, and may matter.
    pub is_amended: bool,
    /// Whether values that it lacks may have another number of pods, or another budget.
    pub is_uncounted: bool,
    /// The keys at which these decide something else.
    pub undecided: Vec<helm::Decider>,
    /// The objects as YAML documents, those left out that no rule can ask for.
    pub text: String,
    /// The path at which a kustomization asks for it, if it is a part of one; see [`kustomize::chart_path`].
    pub part: Option<String>,
    /// How many objects were left out of the text.
    pub left_out: usize,
    /// Where each piece of the text was decided.
    pub places: Places,
    /// Every file that took part, also one whose objects were deleted again.
    pub inputs: BTreeSet<SourceId>,
    /// Those of them that order it: they are judged as they are written, too.
    pub orders: BTreeSet<SourceId>,
    /// The files that order a chart with its own values. They take no part in it.
    pub takers: BTreeSet<SourceId>,
    /// Those of the inputs whose text is not yet what is applied: templates, and their values. Nothing in them can be
    /// repaired as if it were.
    pub templates: BTreeSet<SourceId>,
    /// What was refused or has no effect, at places in the files.
    pub problems: Vec<Problem>,
    /// Places of the versions and kinds of objects, each with one where a patch asks for the same.
    pub sought: Vec<(Span, Span)>,
    /// The fields that `replacements` read or write.
    pub copied: Vec<Copied>,
    /// Who else had a say in a piece of the text, sorted by its place in the text.
    pub remarks: Vec<Remark>,
    /// Numbers of replicas that a chart has by itself, for those of which its user runs fewer; sorted like the remarks.
    pub defaults: Vec<Remark>,
    /// What would be there if somebody asked for it.
    pub offers: Vec<Offer>,
    /// What could not be built, so that any object and any value may come from there: these are unknown, never missing.
    pub open: Vec<Open>,
    /// What the lines of its templates print, where somebody wants to show that.
    pub printed: Printed,
}

impl Rendering {
    /// The files that have it applied, with values of theirs or without.
    pub(crate) fn applied_by(&self) -> &BTreeSet<SourceId> {
        if self.orders.is_empty() { &self.takers } else { &self.orders }
    }
}

/// A field that a replacement reads or writes: without it the build fails, or makes it anew.
#[derive(Clone, Debug)]
pub struct Copied {
    /// Where its object is written.
    pub object: Span,
    /// Its name.
    pub field: String,
    /// Where the replacement names it.
    pub path: Span,
}

/// What the lines of templates print.
#[derive(Clone, Debug, Default)]
pub struct Printed {
    /// All that is printed, one template after the other.
    pub text: String,
    /// Places of text and actions in templates, each with a line that it printed some of. Sorted.
    pub lines: Vec<(Span, Range<u32>)>,
}

impl Printed {
    /// What a line of a template has printed, lines that follow each other as one.
    pub fn by(&self, line: Span) -> Vec<&str> {
        let from = self.lines.partition_point(|(place, _)| (place.source, place.start) < (line.source, line.start));
        let here = self.lines.iter().skip(from);
        let here = here.take_while(|(place, _)| place.source == line.source && place.start < line.end);
        let mut ranges: Vec<Range<u32>> = here.map(|(_, range)| range.clone()).collect();
        ranges.sort_by_key(|range| range.start);
        ranges.dedup_by(|next, range| {
            let between = self.text.get(range.end as usize..next.start as usize);
            let joins = next.start <= range.end || between.is_some_and(|between| between.trim_matches(' ') == "\n");
            if joins {
                range.end = range.end.max(next.end);
            }
            joins
        });
        ranges.iter().filter_map(|range| self.text.get(range.start as usize..range.end as usize)).collect()
    }
}

/// Something of a rendering that only another program, or the network, can make.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Open {
    /// Where it is asked for.
    pub place: Span,
    /// What it needs, as in "the network", "Helm", "the plugin `sops`".
    pub needs: String,
    /// Whether it is only what a Secret or a ConfigMap holds, and can bring no other object.
    pub is_data: bool,
    /// Whether it can bring nothing but Secrets or definitions of kinds, as it is called.
    pub is_inert: bool,
    /// Whether it changes none of the objects that are known: a chart of others, but not a base, a patch or a value.
    pub only_adds: bool,
}

impl Open {
    /// Something that may bring any object.
    pub fn new(place: Span, needs: impl Into<String>) -> Self {
        Self { place, needs: needs.into(), is_data: false, is_inert: false, only_adds: false }
    }

    /// The same, where its name may tell that it brings nothing but Secrets or definitions.
    #[must_use]
    pub fn inert_if(self, is_inert: bool) -> Self {
        Self { is_inert, ..self }
    }

    /// The same, where it changes no other object.
    pub(crate) fn adding(place: Span, needs: impl Into<String>) -> Self {
        Self { only_adds: true, ..Self::new(place, needs) }
    }
}

/// What an [`Offer`] adds that has the labels for selectors.
pub const SELECTOR: &str = "selector";

/// A field or an object that a value would add, or what a template could include in place of something else.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offer {
    /// The name of the field, or the kind of the object.
    pub adds: String,
    /// Where it is written.
    pub template: Span,
    /// Where somebody asks for it.
    pub place: Span,
    /// How, as in "`lifecycle` adds it".
    pub message: String,
}

/// Another place that had a say in a piece of a rendering's text: findings in that piece name it, too.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// Offset of the piece's first byte in the text.
    pub start: u32,
    /// Offset behind its last byte.
    pub end: u32,
    /// The other place.
    pub place: Span,
    /// What it did, as in "set by `replicaCount`".
    pub message: String,
}

/// The remark about a 0 that is none.
pub(crate) const UNFILLED: &str = "a placeholder, which the template takes for 0";

impl Remark {
    /// Whether the place is the key of a value that was set there.
    pub fn is_key(&self) -> bool {
        self.key().is_some()
    }

    /// That key, with those above it: `api.replicaCount`.
    pub(crate) fn key(&self) -> Option<&str> {
        self.message.strip_prefix("set by `")?.strip_suffix('`')
    }
}
