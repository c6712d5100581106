//! What workflows of GitHub Actions hand to one that they call.

use crate::source::SourceId;
use crate::yaml::{self, Entry, Node, Tree, Value};

/// The names of inputs, each with its text.
pub(super) type Inputs = Vec<(String, String)>;

/// The inputs of each job of a text that calls a workflow, which is given by its path in the project.
pub(super) fn given_to(workflow: &str, text: &str) -> Vec<Inputs> {
    let path = format!("./{workflow}");
    if !text.contains(&path) {
        return Vec::new();
    }
    let input = |entry: Entry<'_>| match entry.value.value() {
        Value::Str(text) => Some((entry.key.to_owned(), text.to_owned())),
        _ => None,
    };
    let of_job = |job: Node<'_>| {
        job.get("uses").filter(|uses| uses.value.value() == Value::Str(&path))?;
        Some(job.get("with")?.value.entries().filter_map(input).collect())
    };
    let of_tree = |tree: &Tree<'_>| -> Option<Vec<Inputs>> {
        Some(tree.root().get("jobs")?.value.entries().filter_map(|job| of_job(job.value)).collect())
    };
    let documents = yaml::documents(text).into_iter().map(|range| yaml::parse(SourceId(0), text, range));
    documents.filter_map(|parsed| of_tree(parsed.trees.first()?)).flatten().collect()
}

/// A line of a workflow as it runs with some inputs.
pub(super) fn filled_in(line: &str, inputs: &Inputs) -> String {
    let forms =
        inputs.iter().flat_map(|(name, text)| ["", " "].map(|gap| (format!("${{{{{gap}inputs.{name}{gap}}}}}"), text)));
    forms.fold(line.to_owned(), |line, (form, text)| line.replace(&form, text))
}
