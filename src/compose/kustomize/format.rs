//! The fields of a kustomization: which there are, and of which type.
//!
//! Source: kustomize `api/types/kustomization.go`.

mod unknown;

use self::unknown::Above;
use super::read::Input;
use crate::compose::value::{Entry, Node, Value};
use crate::model::{Problem, ProblemKind};
use crate::source::Span;

/// The type of a field.
pub(super) enum Shape {
    Text,
    Bool,
    Int,
    /// What only plugins and Helm read.
    Any,
    /// A mapping from any key to a text.
    Texts,
    List(&'static Shape),
    Fields(&'static [(&'static str, Shape)]),
}

use Shape::{Any, Bool, Fields, Int, List, Text, Texts};

const PATHS: Shape = List(&Text);

/// All of a kustomization or component.
pub(super) const KUSTOMIZATION: Shape = Fields(&[
    ("apiVersion", Text),
    ("kind", Text),
    ("metadata", Fields(&[("name", Text), ("namespace", Text), ("labels", Texts), ("annotations", Texts)])),
    ("openapi", Texts),
    ("namePrefix", Text),
    ("nameSuffix", Text),
    ("namespace", Text),
    ("commonLabels", Texts),
    ("labels", List(&LABELS)),
    ("commonAnnotations", Texts),
    ("patchesStrategicMerge", PATHS),
    ("patchesJson6902", List(&PATCH)),
    ("patches", List(&PATCH)),
    ("images", List(&IMAGE)),
    ("imageTags", List(&IMAGE)),
    ("replacements", List(&REPLACEMENT)),
    ("replicas", List(&Fields(&[("name", Text), ("count", Int)]))),
    ("vars", List(&VAR)),
    (
        "sortOptions",
        Fields(&[("order", Text), ("legacySortOptions", Fields(&[("orderFirst", PATHS), ("orderLast", PATHS)]))]),
    ),
    ("resources", PATHS),
    ("components", PATHS),
    ("crds", PATHS),
    ("bases", PATHS),
    ("configMapGenerator", List(&GENERATOR)),
    ("secretGenerator", List(&GENERATOR)),
    ("helmGlobals", Any),
    ("helmCharts", Any),
    ("helmChartInflationGenerator", Any),
    ("generatorOptions", OPTIONS),
    ("configurations", PATHS),
    ("generators", PATHS),
    ("transformers", PATHS),
    ("validators", PATHS),
    ("buildMetadata", PATHS),
]);

const LABELS: Shape = Fields(&[
    ("pairs", Texts),
    ("includeSelectors", Bool),
    ("includeTemplates", Bool),
    ("includeVolumeClaimTemplates", Bool),
    ("fields", List(&Fields(&[("group", Text), ("version", Text), ("kind", Text), ("path", Text), ("create", Bool)]))),
]);

const SELECTOR: Shape = Fields(&[
    ("group", Text),
    ("version", Text),
    ("kind", Text),
    ("name", Text),
    ("namespace", Text),
    ("annotationSelector", Text),
    ("labelSelector", Text),
]);

const PATCH: Shape = Fields(&[
    ("path", Text),
    ("patch", Text),
    ("target", SELECTOR),
    ("options", Fields(&[("allowNameChange", Bool), ("allowKindChange", Bool)])),
]);

const IMAGE: Shape =
    Fields(&[("name", Text), ("newName", Text), ("tagSuffix", Text), ("newTag", Text), ("digest", Text)]);

const FIELD_OPTIONS: Shape = Fields(&[("delimiter", Text), ("index", Int), ("encoding", Text), ("create", Bool)]);

/// An item of `replacements`, or of a file that one names.
pub(super) const REPLACEMENT: Shape = Fields(&[
    ("path", Text),
    ("sourceValue", Text),
    (
        "source",
        Fields(&[
            ("group", Text),
            ("version", Text),
            ("kind", Text),
            ("name", Text),
            ("namespace", Text),
            ("fieldPath", Text),
            ("options", FIELD_OPTIONS),
        ]),
    ),
    (
        "targets",
        List(&Fields(&[
            ("select", SELECTOR),
            ("reject", List(&SELECTOR)),
            ("fieldPaths", PATHS),
            ("options", FIELD_OPTIONS),
        ])),
    ),
]);

const VAR: Shape = Fields(&[
    ("name", Text),
    (
        "objref",
        Fields(&[
            ("apiVersion", Text),
            ("group", Text),
            ("version", Text),
            ("kind", Text),
            ("name", Text),
            ("namespace", Text),
        ]),
    ),
    ("fieldref", Fields(&[("fieldPath", Text)])),
]);

const OPTIONS: Shape =
    Fields(&[("labels", Texts), ("annotations", Texts), ("disableNameSuffixHash", Bool), ("immutable", Bool)]);

const GENERATOR: Shape = Fields(&[
    ("namespace", Text),
    ("name", Text),
    ("behavior", Text),
    ("literals", PATHS),
    ("files", PATHS),
    ("envs", PATHS),
    ("env", Text),
    ("options", OPTIONS),
    ("type", Text),
]);

/// A file that `configurations` names.
pub(super) const CONFIGURATION: Shape = Fields(&[
    ("namePrefix", SPECS),
    ("nameSuffix", SPECS),
    ("namespace", SPECS),
    ("commonLabels", SPECS),
    ("labels", SPECS),
    ("templateLabels", SPECS),
    ("volumeClaimTemplateLabels", SPECS),
    ("commonAnnotations", SPECS),
    ("varReference", SPECS),
    ("images", SPECS),
    ("replicas", SPECS),
    ("nameReference", List(&Fields(&[("group", Text), ("version", Text), ("kind", Text), ("fieldSpecs", SPECS)]))),
]);

const SPECS: Shape =
    List(&Fields(&[("group", Text), ("version", Text), ("kind", Text), ("path", Text), ("create", Bool)]));

/// The entry of a field, whose name counts without regard to case. Of several, the last one holds.
pub(super) fn entry<'n, 's>(node: &'n Node<'s>, name: &str) -> Option<&'n Entry<'s>> {
    node.entries().iter().rfind(|entry| entry.key.eq_ignore_ascii_case(name) && !entry.value.is_null())
}

/// The value of a field.
pub(super) fn field<'n, 's>(node: &'n Node<'s>, name: &str) -> Option<&'n Node<'s>> {
    entry(node, name).map(|entry| &entry.value)
}

/// The text of a field, if there is one that is not empty.
pub(super) fn text<'n>(node: &'n Node<'_>, name: &str) -> Option<&'n str> {
    field(node, name)?.as_str().filter(|text| !text.is_empty())
}

/// Whether a field is `true`.
pub(super) fn is_on(node: &Node<'_>, name: &str) -> bool {
    field(node, name).is_some_and(Node::is_true)
}

/// The items of a list that is a field.
pub(super) fn items<'n, 's>(node: &'n Node<'s>, name: &str) -> &'n [Node<'s>] {
    field(node, name).map_or(&[], Node::items)
}

/// How the help for a path begins that stands where a mapping is wanted.
pub(crate) const AS_PATH: &str = "write `path: ";

/// Makes texts of numbers and truth values where texts are wanted, as Go's lenient reader does.
pub(super) fn spell_out(node: &mut Node<'_>, shape: &Shape) {
    match (shape, &node.value) {
        (Text, Value::Plain(text)) => node.value = Value::Text(text.clone()),
        (List(shape), _) => node.items_mut().into_iter().flatten().for_each(|item| spell_out(item, shape)),
        (Fields(fields), _) => {
            for entry in node.entries_mut().into_iter().flatten() {
                if let Some((_, inner)) = fields.iter().find(|(name, _)| entry.key.eq_ignore_ascii_case(name)) {
                    spell_out(&mut entry.value, inner);
                }
            }
        }
        _ => {}
    }
}

/// What does not fit the format. Readers differ in whether they mind unknown fields.
#[derive(Default)]
pub(super) struct Misfits {
    pub(super) types: Vec<Problem>,
    pub(super) fields: Vec<Problem>,
}

/// Removes values of the wrong type.
pub(super) fn check<'s>(node: &mut Node<'s>, shape: &Shape, input: Input<'s>) -> Misfits {
    let mut misfits = Misfits::default();
    check_below(None, node, shape, input, &mut misfits);
    misfits
}

fn check_below<'s>(above: Above<'_>, node: &mut Node<'s>, shape: &Shape, input: Input<'s>, misfits: &mut Misfits) {
    if node.is_null() {
        return;
    }
    let wanted = match (shape, &mut node.value) {
        (Any, _) | (Text, Value::Text(_)) => return,
        (Bool, Value::Plain(text)) if !text.starts_with(|c: char| c.is_ascii_digit() || "+-.".contains(c)) => return,
        (Int, Value::Plain(text)) if text.parse::<i64>().is_ok() => return,
        (Texts, Value::Map(_)) => {
            if let Some(entries) = node.entries_mut() {
                for entry in entries.iter_mut() {
                    if entry.value.is_null() {
                        entry.value = Node::text("", entry.value.place);
                    }
                    check_below(None, &mut entry.value, &Text, input, misfits);
                }
                entries.retain(|entry| !entry.value.is_null());
            }
            return;
        }
        (List(shape), Value::List(_)) => {
            if let Some(items) = node.items_mut() {
                for item in items.iter_mut() {
                    check_below(above, item, shape, input, misfits);
                }
                items.retain(|item| !item.is_null());
            }
            return;
        }
        (Fields(fields), Value::Map(_)) => {
            let mut before = None;
            for entry in node.entries_mut().into_iter().flatten() {
                if let Some((name, inner)) = fields.iter().find(|(name, _)| entry.key.eq_ignore_ascii_case(name)) {
                    before = Some(*name);
                    check_below(Some((shape, name)), &mut entry.value, inner, input, misfits);
                } else {
                    let problem = refused(entry.key_place, format!("there is no field `{}` here", entry.key));
                    misfits.fields.push(help(problem, unknown::step(entry, shape, above, before)));
                }
            }
            return;
        }
        (Text, _) => "a string",
        (Bool, _) => "`true` or `false`",
        (Int, _) => "a whole number",
        (List(_), _) => "a list",
        (Texts | Fields(_), _) => "a mapping",
    };
    let problem = wrong_type(node, wanted, input);
    // `patches` was a list of paths once.
    let is_path = knows(shape, "path");
    misfits.types.push(match node.as_str().filter(|written| is_path && !written.contains('\n')) {
        Some(path) => help(problem, format!("{AS_PATH}{}`", path.strip_prefix("path:").unwrap_or(path))),
        None => problem,
    });
    node.value = Value::Null;
}

/// Says of an unknown field that older versions take it, so that what they build counts as well.
/// Source: <https://github.com/kubernetes-sigs/kustomize/pull/5550>.
pub(super) fn is_new(problem: &mut Problem) {
    problem.kind = ProblemKind::Missing;
    problem.message += ", and `kustomize build` refuses it from version 5.4 on";
}

fn knows(shape: &Shape, key: &str) -> bool {
    matches!(shape, Fields(fields) if fields.iter().any(|(name, _)| *name == key))
}

fn wrong_type(node: &Node<'_>, wanted: &str, input: Input<'_>) -> Problem {
    let Span { start, end, .. } = node.place;
    let written = input.text.get(start as usize..end as usize).unwrap_or("");
    let message = match &node.value {
        Value::Plain(_) => format!("`{written}` is not {wanted} for `kustomize build`"),
        _ => format!("`kustomize build` wants {wanted} here"),
    };
    let problem = refused(node.place, message);
    match (&node.value, wanted) {
        (Value::Plain(_), "a string") => help(problem, format!("write `\"{written}\"`")),
        (Value::Text(text), "a whole number") if text.parse::<i64>().is_ok() => {
            help(problem, format!("write `{text}`, without quotes"))
        }
        (_, "a string") if node.get("kind").is_some() || node.items().iter().any(|it| it.get("op").is_some()) => {
            help(problem, "write `|-` in front of its lines, if it is a patch")
        }
        (Value::Map(entries), "a string") if entries.len() == 1 && node.get("path").is_some() => {
            help(problem, "write the path alone, without `path:`")
        }
        (_, "a string")
            if node.get("name").is_some() && ["envs", "files", "literals"].iter().any(|it| node.get(it).is_some()) =>
        {
            help(problem, "write `configMapGenerator:` or `secretGenerator:` above it")
        }
        (Value::Map(_), "a string") => {
            help(problem, "put it in quotes if it is one text; else move it to where it belongs")
        }
        _ => problem,
    }
}

/// Something that the real tool refuses.
pub(super) fn refused(span: Span, message: impl Into<String>) -> Problem {
    Problem { kind: ProblemKind::Refused, span, message: message.into(), help: None, related: None, repair: None }
}

/// Adds a way on.
pub(super) fn help(problem: Problem, help: impl Into<String>) -> Problem {
    Problem { help: Some(help.into()), ..problem }
}
