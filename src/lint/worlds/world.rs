//! One set of objects that is applied together: its text, and where each place in it comes from.

use std::hash::{BuildHasher, RandomState};
use std::ops::Range;
use std::sync::OnceLock;

use crate::cluster::Reliance;
use crate::compose::helm::NAMESPACE;
use crate::compose::kustomize::{Built, FINDS_NO, Object};
use crate::compose::print::{Look, Printer};
use crate::compose::value::{Node, Value};
use crate::compose::{Open, Rendering};
use crate::lint::file::duplicates::LOSS;
use crate::lint::{File, read};
use crate::model::{self, Field, Problem, ProblemKind};
use crate::source::{Role, Source, SourceId, Span, to_u32};

/// Objects that are applied together, as they come out.
pub(in crate::lint) struct World {
    /// The folder that was built; `None` for what another program has made.
    pub(in crate::lint) folder: Option<String>,
    pub(in crate::lint) rendering: Rendering,
    /// The text of the rendering, read like any other.
    pub(in crate::lint) file: File,
    /// Of the text, so that equal ones are found fast.
    pub(in crate::lint) hash: u64,
    /// It has problems, so that nothing of it is applied.
    pub(super) is_refused: bool,
    /// Kinds and names of its workloads, as its files have them; worked out when first asked for.
    pub(in crate::lint) keys: OnceLock<Vec<(String, String)>>,
    /// Where its workloads are that somebody relies on by what is written here alone, and why; likewise.
    pub(in crate::lint) signs: OnceLock<Vec<(Span, Reliance)>>,
}

impl World {
    /// What it is called from the top of its project.
    pub(in crate::lint) fn name_in_project(&self) -> &str {
        self.file.source.within_project()
    }

    /// Those of its objects that make pods.
    pub(in crate::lint) fn workloads(&self) -> impl Iterator<Item = &model::Object> {
        self.file.objects.iter().filter(|object| matches!(object.body, model::Body::Workload(_)))
    }

    /// Whether objects that nobody knows may belong to it. A file that is missing has none, until somebody writes it, and
    /// a patch only changes those that are there.
    pub(in crate::lint) fn may_have_more(&self) -> bool {
        let Rendering { open, problems, is_amended, .. } = &self.rendering;
        let is_missing = |open: &Open| {
            problems.iter().any(|problem| problem.kind == ProblemKind::Missing && problem.span == open.place)
        };
        !is_amended && open.iter().any(|open| !(open.is_data || open.is_inert || is_missing(open)))
    }

    /// A place in the text, without the line break that may end a value.
    pub(in crate::lint) fn range(&self, place: Span) -> Range<u32> {
        let text = self.file.source.text.get(place.bytes()).unwrap_or("");
        let blank = text.len() - text.trim_end().len();
        place.start..place.end.saturating_sub(to_u32(blank)).max(place.start)
    }

    /// The place in the files that decided something of the text; the first of the files where nobody said so.
    pub(in crate::lint) fn origin(&self, place: Span) -> Span {
        let Rendering { places, inputs, .. } = &self.rendering;
        let first = || Span::new(inputs.first().copied().unwrap_or_default(), 0, 0);
        places.resolve(self.range(place)).unwrap_or_else(first)
    }

    /// Whether the object that is written around a place of the files is in it, or would be if it were not refused.
    pub(in crate::lint) fn may_have_object_at(&self, place: Span) -> bool {
        self.is_refused || self.file.objects.iter().any(|object| self.origin(object.span).contains(place))
    }

    pub(in crate::lint) fn new(folder: Option<String>, mut rendering: Rendering, hasher: &RandomState) -> Self {
        let mut source = Source::new(rendering.name.clone(), Vec::new(), Role::Focus);
        source.text = std::mem::take(&mut rendering.text);
        source.location.clone_from(&rendering.name_in_project);
        source.is_built = true;
        let hash = hasher.hash_one(&source.text);
        let is_refused = rendering.problems.iter().any(|problem| problem.kind == ProblemKind::Refused);
        let mut file = read(SourceId(0), source);
        if rendering.is_chart {
            let text = &file.source.text;
            // Helm has read all that it prints: what this program cannot read is no mistake in the chart.
            file.problems.retain(|problem| problem.kind != ProblemKind::Syntax && !is_said_again(problem, text));
            file.problems.iter_mut().for_each(|problem| replace_by_last(problem, text));
            for object in &mut file.objects {
                // Its template is here.
                object.metadata.vendored = false;
                if object.namespace() == Some(NAMESPACE) {
                    object.metadata.namespace = Field::Absent;
                }
            }
        }
        Self { folder, rendering, file, hash, is_refused, keys: OnceLock::new(), signs: OnceLock::new() }
    }
}

/// What is judged of a folder that was built.
pub(in crate::lint) fn rendering<'s>(
    name: &str,
    built: Built<'s>,
    text_of: &dyn Fn(Span) -> Option<&'s str>,
) -> Rendering {
    let mut built = built;
    if built.objects.is_empty() {
        // Patches alone are for what another program renders and hands over: a post-renderer of Helm, or Fleet.
        built.problems.retain(|problem| !problem.message.starts_with(FINDS_NO));
    }
    let mut rendering = Rendering { name: name.to_owned(), ..Rendering::default() };
    // Of what is refused, nothing is applied.
    if !built.problems.iter().any(|problem| problem.kind == ProblemKind::Refused) {
        print(&built, text_of, &mut rendering);
    }
    let Built { problems, open, inputs, .. } = built;
    Rendering { inputs, problems, open, ..rendering }
}

/// Writes the objects that can matter. Of custom kinds it matters only that they are there.
fn print<'s>(built: &Built<'s>, text_of: &dyn Fn(Span) -> Option<&'s str>, rendering: &mut Rendering) {
    let text_of = |place| text_of(place);
    let mut printer = Printer::new(Look::Written, &text_of);
    for object in &built.objects {
        if model::relevant(object.kind())
            || model::is_postgres(object.kind(), object.api_version())
            || object.kind() == "ConfigMap" && tells_stop_time(&object.root)
        {
            printer.add(&object.root);
        } else if model::is_custom(model::group_of(object.api_version())) {
            let names = object.root.entries().iter().filter(|entry| ["apiVersion", "kind"].contains(&&*entry.key));
            printer.add(&Node { value: Value::Map(names.cloned().collect::<Vec<_>>().into()), ..object.root.clone() });
        } else {
            rendering.left_out += 1;
        }
    }
    (rendering.text, rendering.places) = printer.finish();
    rendering.sought = built.objects.iter().flat_map(Object::sought).collect();
    rendering.copied = built.objects.iter().flat_map(Object::copied).collect();
}

/// Whether a ConfigMap may tell a program how long to take to stop.
fn tells_stop_time(root: &Node<'_>) -> bool {
    let data = root.get("data").map_or_default(Node::entries);
    let tells = |text: &str| model::tells_stop_time(text);
    data.iter().any(|entry| tells(&entry.key) || entry.value.scalar().is_some_and(|text| tells(text)))
}

/// Whether a key is written twice on purpose, which Helm does not mind: charts do so where two definitions print the same
/// label, and where `null` takes back what another definition printed.
fn is_said_again(problem: &Problem, text: &str) -> bool {
    let line = |place: Span| text.get(place.start as usize..).and_then(|rest| rest.lines().next()).map(str::trim_end);
    let (Some((first, _)), ProblemKind::DuplicateKey) = (&problem.related, problem.kind) else { return false };
    let second = line(problem.span);
    second.is_some_and(|written| {
        written.ends_with(": null") || !written.ends_with([':', '|', '>']) && line(*first) == second
    })
}

/// Whether a key is that of an object's own labels, and its kind is one that nothing selects by them.
fn are_idle_labels(text: &str, key: Span) -> bool {
    let Some((before, rest)) = text.split_at_checked(key.start as usize) else { return false };
    let mut above = before.rsplit('\n').take_while(|line| !line.starts_with("---"));
    rest.starts_with("labels:")
        && above.next() == Some("  ")
        && above.find_map(|line| line.strip_prefix("kind:")).is_some_and(|kind| {
            ["CronJob", "DaemonSet", "Deployment", "Ingress", "Job", "StatefulSet"].contains(&kind.trim())
        })
}

/// Helm takes the last of two values without a word. Where that is a single one, it is mostly the one that is meant: a
/// definition prints the usual value, and what comes after it another.
fn replace_by_last(problem: &mut Problem, text: &str) {
    let line = text.get(problem.span.start as usize..).and_then(|rest| rest.lines().next()).unwrap_or("");
    let is_single = !line.trim_end().ends_with([':', '|', '>', '{', '[']) && !line.contains(": [");
    let Some(help) = problem.help.as_deref().filter(|_| problem.kind == ProblemKind::DuplicateKey) else { return };
    let Some(help) = help.strip_suffix(LOSS) else { return };
    if (is_single || are_idle_labels(text, problem.span)) && help.contains("keep one") {
        problem.kind = ProblemKind::RepeatedKey;
    }
    problem.help = Some(format!("{help}Helm silently takes the last"));
}
