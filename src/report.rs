//! The outcome of a run.

mod numbers;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt;

pub use self::numbers::Numbers;
use crate::finding::{Finding, Severity};
use crate::repair::Repair;
use crate::rule::Rule;
use crate::source::{Position, Source, SourceId, Span};

/// The outcome of a run: everything a renderer needs.
pub struct Report {
    /// All sources, sorted by path; a [`crate::source::SourceId`] is an index into them.
    pub sources: Vec<Source>,
    /// What was found, sorted by path, place and rule.
    pub diagnostics: Vec<Diagnostic>,
    /// What was found and is kept quiet by a comment, an annotation or the configuration, sorted alike.
    pub silenced: Vec<Diagnostic>,
    /// What else was found and is not reported.
    pub aside: Aside,
    /// What was read, skipped and not analysed.
    pub coverage: Coverage,
}

/// What was found and is not reported, although no one wants it to be quiet for good.
#[derive(Debug, Default)]
pub struct Aside {
    /// What a baseline accepts.
    pub accepted: Vec<Diagnostic>,
    /// What was there in the revision that the run compares with.
    pub earlier: Vec<Diagnostic>,
    /// What is less severe than what was asked for.
    pub minor: Vec<Diagnostic>,
}

impl Report {
    /// How many diagnostics are of a severity.
    pub fn count(&self, severity: Severity) -> usize {
        self.diagnostics.iter().filter(|diagnostic| diagnostic.severity == severity).count()
    }

    /// Puts the findings in their order, by place and rule.
    pub fn sort(&mut self) {
        let sort = |diagnostics: &mut Vec<Diagnostic>| {
            diagnostics.sort_by(|a, b| a.finding.span.cmp(&b.finding.span).then_with(|| a.rule.id.cmp(b.rule.id)));
        };
        sort(&mut self.diagnostics);
        sort(&mut self.aside.accepted);
        sort(&mut self.aside.earlier);
    }

    /// Puts aside what is less severe.
    pub fn leave_out_below(&mut self, least: Option<Severity>) {
        let Some(least) = least else { return };
        let (reported, minor) = self.diagnostics.drain(..).partition(|diagnostic| diagnostic.severity >= least);
        self.diagnostics = reported;
        self.aside.minor.extend::<Vec<_>>(minor);
    }
}

/// A finding as the user gets it.
#[derive(Clone, Debug)]
pub struct Diagnostic {
    /// Who says it.
    pub rule: &'static Rule,
    /// How bad it is.
    pub severity: Severity,
    /// What it says.
    pub finding: Finding,
    /// The object that it is in.
    pub object: Option<ObjectName>,
    /// The container that it is about.
    pub container: Option<String>,
    /// The container that its place is in, also when it is about something else.
    pub within: Option<String>,
    /// The field that it is at, `spec.template.spec.containers[0].lifecycle`; empty when it is no field.
    pub path: String,
    /// What the place was rendered from, if the rendering says so.
    pub origin: Option<Origin>,
    /// Where it holds, when its object was built from several files.
    pub built: Option<Box<Built>>,
    /// Whether its message has to name the object: another one has its name, or the place says nothing to anybody.
    pub has_namesake: bool,
    /// Whether its object was read from a cluster.
    pub is_live: bool,
    /// Of what was read from a cluster, the objects that the related places are in, in their order.
    pub beside: Vec<Option<ObjectName>>,
    /// The month since which no manifest of its project has changed, `2021-10`, where that makes an info of it.
    pub unchanged_since: Option<String>,
}

/// Where a finding holds whose object was built from several files.
#[derive(Clone, Debug, Default)]
pub struct Built {
    /// What is applied together and has it, sorted.
    pub roots: Vec<Root>,
    /// How many of them use the file that the finding is in.
    pub of: usize,
    /// Whether they are renderings of a chart, whose objects may be called after their releases.
    pub(crate) is_chart: bool,
    /// Places in the files that are around the finding's in what was built: a comment there means it, too.
    pub(crate) around: Vec<Span>,
    /// The mapping of a base whose only field the finding is about, where a patch has set that: the same holds there.
    pub(crate) patched: Option<Span>,
    /// Annotations that keep it quiet.
    pub(crate) annotations: Vec<Span>,
    /// The field in what was built; empty where nobody asks for fields.
    pub(crate) path: String,
    /// The files that the object was built from.
    pub(crate) files: BTreeSet<SourceId>,
    /// What its rule wants changed in charts, which nobody can write there as it is.
    pub wishes: Vec<Wish>,
    /// Keys in a chart's values that set it, or would add what is missing.
    pub(crate) keys: Vec<Span>,
}

/// What a rule wants changed in a rendering of a chart.
#[derive(Clone, Debug)]
pub struct Wish {
    /// What the rendering is called.
    pub rendering: String,
    /// The changes, at places in its text.
    pub repair: Repair,
}

/// What is applied together, and has a finding.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Root {
    /// The folder of its kustomization, from the top of the project.
    pub name_in_project: String,
    /// The same as it is printed.
    pub name: String,
    /// The object as it is applied.
    pub object: Option<ObjectName>,
}

impl Diagnostic {
    /// Whether its rule wants something changed, in a chart or elsewhere.
    pub(crate) fn has_repair(&self) -> bool {
        self.finding.repair.is_some() || self.built.iter().any(|built| !built.wishes.is_empty())
    }

    /// Leaves it to a person, in a chart as well.
    pub(crate) fn drop_repair(&mut self) {
        self.finding.repair = None;
        self.built.iter_mut().for_each(|built| built.wishes.clear());
    }

    /// A finding of which nothing else is known.
    pub fn new(rule: &'static Rule, finding: Finding) -> Self {
        Self {
            rule,
            severity: finding.severity.unwrap_or(rule.severity),
            finding,
            object: None,
            container: None,
            within: None,
            path: String::new(),
            origin: None,
            built: None,
            has_namesake: false,
            is_live: false,
            beside: Vec::new(),
            unchanged_since: None,
        }
    }

    /// What it says, for where the object is not named beside it: with the namespace, should another object have its name.
    pub fn message(&self) -> Cow<'_, str> {
        match &self.object {
            Some(object) if self.has_namesake => format!("{} ({object})", self.finding.message).into(),
            _ => self.finding.message.as_str().into(),
        }
    }

    /// The object that one of the related places is in, where that is another one of the same cluster.
    pub fn beside(&self, number: usize) -> Option<&ObjectName> {
        let object = self.beside.get(number)?.as_ref();
        object.filter(|object| Some(*object) != self.object.as_ref())
    }

    /// The file of the project that its manifest was rendered from, if it is there.
    pub fn source_file(&self) -> Option<&str> {
        self.origin.as_ref().and_then(|origin| origin.file.as_deref())
    }
}

/// The file that something was rendered from.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Origin {
    /// As the rendering names it: `chart/templates/deployment.yaml`, `../../base/deployment.yaml`.
    pub path: String,
    /// Who names it.
    pub renderer: Renderer,
    /// Where the file is, like [`Source::path`]; `None` when nobody looked for it, or found it.
    pub file: Option<String>,
    /// The line and column in it that decided what was found, where that is known.
    pub position: Option<Position>,
}

/// What turns templates and overlays into manifests.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Renderer {
    /// Its comment begins with the name of a chart.
    Helm,
    /// Its annotation is relative to the folder that was built.
    Kustomize,
}

impl Renderer {
    /// The name used in every output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Helm => "helm",
            Self::Kustomize => "kustomize",
        }
    }
}

/// How an object is named.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectName {
    /// As written.
    pub api_version: String,
    /// As written.
    pub kind: String,
    /// Empty when absent.
    pub namespace: String,
    /// Empty when absent.
    pub name: String,
}

impl fmt::Display for ObjectName {
    /// `Deployment shop/web`, `Deployment web`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { kind, namespace, name, .. } = self;
        match (namespace.as_str(), name.as_str()) {
            (_, "") => f.write_str(kind),
            ("", _) => write!(f, "{kind} {name}"),
            _ => write!(f, "{kind} {namespace}/{name}"),
        }
    }
}

/// What was read, skipped and not analysed. Files of the focus only, except `context_files`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// Files that were read.
    pub files: usize,
    /// Files that were read only because they belong to the same project.
    pub context_files: usize,
    /// Files without any Kubernetes object.
    pub not_kubernetes: usize,
    /// Kubernetes objects in them, also those of kinds that do not matter here.
    pub manifests: usize,
    /// Objects that rules looked at.
    pub analysed: usize,
    /// Files, or single documents of them, that could not be analysed.
    pub not_analysed: Vec<NotAnalysed>,
    /// Kustomizations that were built, because no other one names them.
    pub built: usize,
    /// Charts that Helm rendered, each with its values.
    pub charts: usize,
    /// Files with objects that the kustomization of their folder leaves out.
    pub left_out: usize,
    /// What only another program or the network can add to what was built.
    pub open: Vec<Needed>,
    /// What controllers make of charts and repositories that are not here, sorted by kind and path.
    pub releases: Vec<Release>,
    /// Files of values for environments, beside charts that were rendered, which nothing here applies them with.
    pub unused_values: Vec<String>,
    /// Files with a workload that lacks nothing but its images, and that nothing here completes.
    pub without_images: Vec<String>,
    /// Kinds of which nothing was read with the objects of a cluster, so that nobody knows whether it has any.
    pub unseen: Vec<&'static str>,
    /// The namespace that all that was read from a cluster is in, if there is one.
    pub namespace: Option<String>,
    /// Whether pods of a cluster were read, which tell what is on its nodes.
    pub has_nodes: bool,
}

/// An order to a controller to render something in the cluster.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release {
    /// `HelmRelease`, `HelmChart`, `Application`, `ApplicationSet`.
    pub kind: String,
    /// The file that it is in.
    pub path: String,
    /// Empty when absent.
    pub namespace: String,
    /// As written.
    pub name: String,
}

/// Something that a kustomization takes from elsewhere.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Needed {
    /// The file that asks for it.
    pub path: String,
    /// The line, from 1.
    pub line: u32,
    /// What it needs: "the network", "Helm".
    pub needs: String,
}

/// A file, or a document in it, that could not be analysed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NotAnalysed {
    /// The file.
    pub path: String,
    /// The line at which the trouble is, from 1.
    pub line: u32,
    /// Why.
    pub reason: Reason,
}

/// Why something could not be analysed.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    /// A template that must be rendered first.
    Template,
    /// Not YAML.
    Broken,
    /// The file could not be read.
    Unreadable,
}

impl Reason {
    /// The name used in every output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Template => "template",
            Self::Broken => "broken",
            Self::Unreadable => "unreadable",
        }
    }
}
