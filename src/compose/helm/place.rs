//! The plain rendering of a chart with the place of every value.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use super::aligned::Aligned;
use super::inline::Set;
use super::keys::{self};
use super::offers::offers;
use super::printed;
use super::scope::{Origin, Templates};
use super::template::pieces;
use super::trace::Trace;
use super::writer::Writer;
use crate::compose::Rendering;
use crate::model;
use crate::source::{SourceId, Span, to_u32};
use crate::yaml::{self, Look, Node, Outline, Said, Value};

/// A template, numbered by its place in [`Chart::templates`], as when it was marked.
pub struct TemplateFile<'t> {
    /// Its number in the run; `None`: the run does not look at it.
    pub source: Option<SourceId>,
    /// Where it is, `/` between folders.
    pub path: String,
    /// Its text.
    pub text: &'t str,
    /// The names of the dependencies that lead to its chart.
    pub below: Vec<String>,
}

/// A file that values came from.
pub struct ValuesFile<'t> {
    /// Its number in the run.
    pub source: SourceId,
    /// Its text.
    pub text: &'t str,
    /// The names of the charts, from the outermost one's dependency on, whose own values these are.
    pub below: Vec<String>,
    /// Single values that are set beside the text.
    pub set: Vec<Set>,
}

/// What a chart was rendered from.
#[derive(Default)]
pub struct Chart<'t> {
    /// Templates of the chart and of those in it.
    pub templates: Vec<TemplateFile<'t>>,
    /// Files of values, in the order in which Helm reads them: later ones win.
    pub values: Vec<ValuesFile<'t>>,
    /// What it depends on.
    pub dependencies: Vec<Dependency>,
    /// Its `Chart.yaml`.
    pub recipe: Option<SourceId>,
    /// Whether a kustomization takes it in, and may ask for any object in it.
    pub is_part: bool,
    /// Whether somebody wants to know what each line of a template prints.
    pub is_shown: bool,
}

/// Another chart that a chart depends on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dependency {
    /// As the values name it.
    pub name: String,
    /// Where it is asked for.
    pub place: Span,
}

/// What one template printed, with its marks, or one chart's values.
pub struct Instance {
    /// As Helm names it: `web/charts/api/templates/api.yaml`.
    pub path: String,
    /// What it printed.
    pub text: String,
}

impl Instance {
    /// What the templates of a marked copy printed, from the output of Helm.
    pub fn read(output: &str) -> Vec<Self> {
        let texts = yaml::documents(output).into_iter().filter_map(|range| {
            let document = output.get(range.start as usize..range.end as usize)?;
            let parsed = yaml::parse(SourceId(0), output, range);
            match parsed.trees.first()?.root().get("lameduck")?.value.value() {
                Value::Str(text) => Some(Self { path: source_of(document)?.to_owned(), text: text.to_owned() }),
                _ => None,
            }
        });
        texts.collect()
    }

    /// Whether it has an object whose lines only [`mark_with_ingredients`](super::mark_with_ingredients) may tell.
    pub fn has_computed_object(&self) -> bool {
        Trace::read(&self.text).has_computed_object()
    }
}

/// The template that a document of a rendering says it is from.
pub(super) fn source_of(document: &str) -> Option<&str> {
    document.lines().find_map(|line| line.strip_prefix("# Source: ")).map(str::trim)
}

/// The name under which a chart's values are printed, below its templates.
pub const VALUES: &str = "lameduck-values.yaml";

/// The places of a plain rendering. `marked` is what the marked templates printed, `name` what people call it. Which key
/// set a value is found out only for those at the `wanted` places in `plain`: nobody asks for the others.
///
/// Objects that no rule can ask for are left out, Secrets among them.
pub fn place(name: &str, plain: &str, marked: &[Instance], chart: &Chart<'_>, wanted: &[Range<u32>]) -> Rendering {
    let placer = Placer::new(marked, chart);
    let mut rendering = Rendering { name: name.to_owned(), is_chart: true, ..Rendering::default() };
    let mut used = BTreeMap::new();
    for range in yaml::documents(plain) {
        let document = plain.get(range.start as usize..range.end as usize).unwrap_or("");
        let matters = matters(plain, range.clone());
        match &matters {
            Matters::Kind(head) if !chart.is_part => {
                rendering.text.push_str(head);
                continue;
            }
            Matters::Nothing if !chart.is_part => {
                rendering.left_out += usize::from(source_of(document).is_some());
                continue;
            }
            _ => {}
        }
        if !document.starts_with("---") {
            rendering.text.push_str("---\n");
        }
        let start = rendering.text.len();
        rendering.text.push_str(document);
        if !document.ends_with('\n') {
            rendering.text.push('\n');
        }
        let Some(path) = source_of(document) else { continue };
        let writer = if matches!(matters, Matters::All) { placer.writer(document, start, &mut used) } else { None };
        let Some(writer) = writer else {
            let template = placer.traces.get(path).and_then(Trace::template);
            let template = template.and_then(|template| chart.templates.get(template));
            let template = template.and_then(|template| Some(Span::new(template.source?, 0, 0)));
            if let Some(place) = template.or_else(|| chart.whole(path)) {
                rendering.places.push(to_u32(start)..to_u32(rendering.text.len()), place, false);
            }
            continue;
        };
        let text = std::mem::take(&mut rendering.text);
        let parsed = yaml::parse(SourceId(0), &text, to_u32(start)..to_u32(text.len()));
        // In the places of this text.
        let moved = |place: &Range<u32>| {
            let moved = |at: u32| (at - range.start).saturating_add(to_u32(start));
            (range.start <= place.start && place.end <= range.end).then(|| {
                let blank =
                    plain.get(place.start as usize..place.end as usize).map_or(0, |s| s.len() - s.trim_end().len());
                moved(place.start)..moved(place.end - to_u32(blank))
            })
        };
        let mut lost: Vec<Span> = parsed.trees.iter().flat_map(yaml::Tree::duplicates).map(|it| it.first).collect();
        lost.sort_unstable();
        let includer = parsed.trees.first().and_then(|tree| writer.includer_of(tree.root()));
        let writer = Writer { wanted: wanted.iter().filter_map(moved).collect(), lost, includer, ..writer };
        for tree in &parsed.trees {
            writer.node(tree.root(), &mut Vec::new(), &mut rendering);
        }
        drop(parsed);
        rendering.text = text;
        // All that was decided in a template that nobody can edit here.
        let template = writer.trace.template().and_then(|template| chart.templates.get(template));
        let whole = || chart.whole(path).filter(|_| template.is_some_and(|template| template.source.is_none()));
        if let Some(place) = includer.or_else(whole) {
            rendering.places.push(to_u32(start)..to_u32(rendering.text.len()), place, false);
        }
    }
    if !marked.is_empty() {
        rendering.offers.extend(offers(chart, &placer.templates));
        if chart.is_shown {
            rendering.printed = printed::lines(chart, &placer.templates, &placer.traces);
        }
    }
    rendering.defaults.sort_by_key(|remark| (remark.start, remark.end));
    rendering.remarks.sort_by_key(|remark| (remark.start, remark.end));
    rendering.inputs = chart.templates.iter().filter_map(|file| file.source).collect();
    rendering.inputs.extend(chart.values.iter().map(|file| file.source).chain(chart.recipe));
    rendering.templates.clone_from(&rendering.inputs);
    rendering
}

/// What of a document the rules may ask for.
enum Matters {
    All,
    /// That there is something of this version and kind: its operator may make pods.
    Kind(String),
    Nothing,
}

fn matters(text: &str, range: Range<u32>) -> Matters {
    let document = text.get(range.start as usize..range.end as usize).unwrap_or("");
    let relevant = |kind: &str| model::is_wanted(kind, document);
    match yaml::look(text, range, &relevant) {
        Look::Outline(Outline { kind: Said::Word(kind), api_version: Said::Word(version) })
            if model::is_custom(model::group_of(version)) =>
        {
            Matters::Kind(format!("---\napiVersion: {version}\nkind: {kind}\n"))
        }
        Look::Outline(Outline { kind: Said::Word(_) | Said::Nothing, .. }) => Matters::Nothing,
        _ => Matters::All,
    }
}

impl Chart<'_> {
    /// Where it asks for the chart to which some names lead.
    pub(super) fn asks_for(&self, below: &[String]) -> Option<Span> {
        self.dependencies.iter().find(|dependency| Some(&dependency.name) == below.first()).map(|found| found.place)
    }

    /// The place of what a template without marks printed, such as one in a packed chart: where that chart is asked for.
    pub(super) fn whole(&self, path: &str) -> Option<Span> {
        let (below, name) = (chart_of(path), format!("/templates/{}", template_of(path)));
        let is_it = |file: &&TemplateFile<'_>| file.below == below && file.path.ends_with(&name);
        let template =
            self.templates.iter().filter(is_it).min_by_key(|file| file.path.len()).and_then(|file| file.source);
        let template = template.map(|source| Span::new(source, 0, 0));
        template.or_else(|| self.asks_for(&below)).or_else(|| self.recipe.map(|recipe| Span::new(recipe, 0, 0)))
    }
}

/// The names of the dependencies that lead to a chart: of `web/charts/api/templates/x.yaml`, `api`.
fn chart_of(path: &str) -> Vec<String> {
    let folders = path.split_once("/templates/").map_or(path, |(chart, _)| chart);
    folders.split("/charts/").skip(1).map(str::to_owned).collect()
}

/// Of `web/charts/api/templates/a.yaml`, what the chart itself calls it.
pub(super) fn template_of(path: &str) -> &str {
    path.split_once("/templates/").map_or(path, |(_, file)| file)
}

fn values_of(instance: &Instance) -> Option<(Vec<String>, serde_json::Value)> {
    instance.path.ends_with(VALUES).then_some(())?;
    Some((chart_of(&instance.path), serde_json::from_str(&instance.text).ok()?))
}

/// A chart with what its marked templates printed.
pub(super) struct Placer<'t> {
    pub(super) chart: &'t Chart<'t>,
    pub(super) templates: Templates<'t>,
    /// By the path that Helm gives a template.
    pub(super) traces: BTreeMap<&'t str, Trace>,
    /// By chart.
    values: BTreeMap<Vec<String>, serde_json::Value>,
    /// Where what an action printed came from, by the address of the actions around it.
    pub(super) origins: RefCell<BTreeMap<usize, Rc<Origin>>>,
}

impl<'t> Placer<'t> {
    pub(super) fn new(marked: &'t [Instance], chart: &'t Chart<'t>) -> Self {
        let read = |file: &TemplateFile<'_>| pieces(file.text).unwrap_or_default();
        Self {
            chart,
            templates: Templates::new(chart.templates.iter().map(|file| (file.text, read(file))).collect()),
            values: marked.iter().filter_map(values_of).collect(),
            traces: marked.iter().map(|instance| (instance.path.as_str(), Trace::read(&instance.text))).collect(),
            origins: RefCell::default(),
        }
    }

    /// What says of a document where it was decided; `None` where its template has no marks. Copies of one text count as
    /// `used`. `start` is where the document begins.
    pub(super) fn writer<'a>(
        &'a self,
        document: &str,
        start: usize,
        used: &mut BTreeMap<&'t str, usize>,
    ) -> Option<Writer<'a, 't>> {
        let (path, trace) = self.traces.get_key_value(source_of(document)?)?;
        let aligned = Aligned::new(document, trace, used.entry(*path).or_insert(0))?;
        let below = chart_of(path);
        let values = self.values.get(&below);
        Some(Writer {
            placer: self,
            trace,
            aligned,
            start,
            below,
            values,
            wanted: Vec::new(),
            lost: Vec::new(),
            includer: None,
        })
    }
}

/// Where an action is written.
pub(super) fn action_place(
    chart: &Chart<'_>,
    templates: &Templates<'_>,
    template: usize,
    piece: usize,
) -> Option<Span> {
    let place = &templates.files.get(template)?.1.get(piece)?.place;
    Some(Span::new(chart.templates.get(template)?.source?, to_u32(place.start), to_u32(place.end)))
}

impl<'v> From<&'v ValuesFile<'v>> for keys::File<'v> {
    fn from(file: &'v ValuesFile<'v>) -> Self {
        Self { source: file.source, text: file.text, below: &file.below, set: &file.set }
    }
}

/// A scalar as JSON prints it, a string without quotes.
pub(super) fn printed(node: Node<'_>) -> String {
    match node.value() {
        Value::Str(text) => text.to_owned(),
        _ => node.to_json(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_custom_kinds_it_matters_that_they_are_there() {
        let plain = "---\n# Source: a/templates/b.yaml\napiVersion: example.com/v1\nkind: Shop\nspec: {key: secret}\n---\n# \
                     Source: a/templates/c.yaml\napiVersion: v1\nkind: Secret\nstringData: {key: secret}\n";
        let rendering = place("a", plain, &[], &Chart::default(), &[]);
        assert_eq!(rendering.text, "---\napiVersion: example.com/v1\nkind: Shop\n");
        assert_eq!(rendering.left_out, 1);
    }
}
