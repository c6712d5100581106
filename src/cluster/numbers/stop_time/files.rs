//! The keys and values in a program's files of settings.

use super::start::unquoted;
use crate::source::SourceId;
use crate::yaml::{self, Node, Value};

/// Keys with all that is above them, as `server.shutdown`, and their values. An empty value is not known.
pub(super) type Entries = Vec<(String, String)>;

/// So many keys of a document are looked at: aliases can make a short text a huge tree.
const MOST: usize = 5000;

/// The documents of a file, in the format that its name tells.
pub(super) fn documents(source: SourceId, name: &str, text: &str) -> Vec<Entries> {
    match name.trim_end_matches(".erb").rsplit('.').next() {
        Some("yaml" | "yml" | "json") => trees(source, text),
        _ if text.starts_with("{\"") => trees(source, text),
        Some("py" | "rb") => {
            // What is indented holds under a condition.
            let sure = |line: &str| {
                let (key, value) = entry(line)?;
                Some((key, if line.starts_with([' ', '\t']) { String::new() } else { value }))
            };
            let code = text.split("\"\"\"").step_by(2);
            vec![code.flat_map(str::lines).filter_map(sure).collect()]
        }
        // What stands in a table has another name.
        Some("toml") => vec![text.lines().take_while(|line| !line.starts_with('[')).filter_map(entry).collect()],
        _ => text.split("\n#---").map(|document| document.lines().filter_map(entry).collect()).collect(),
    }
}

/// The documents of a text in YAML or JSON.
pub(super) fn trees(source: SourceId, text: &str) -> Vec<Entries> {
    // Ruby fills in `<%= .. %>` first.
    let lines: Vec<&str> = text.lines().map(|line| line.split("<%=").next().unwrap_or(line)).collect();
    let text = lines.join("\n");
    let trees = yaml::documents(&text).into_iter().flat_map(|range| yaml::parse(source, &text, range).trees);
    trees.map(|tree| flat(tree.root())).collect()
}

fn flat(root: Node<'_>) -> Entries {
    let mut entries = Entries::new();
    let mut open = vec![(String::new(), root)];
    let mut left = MOST;
    while let Some((above, node)) = open.pop() {
        for entry in node.entries().take(left) {
            left -= 1;
            // `:timeout` is a symbol of Ruby.
            let key = format!("{above}{}", entry.key.trim_start_matches(':'));
            match entry.value.value() {
                Value::Mapping => open.push((key + ".", entry.value)),
                Value::Sequence => {
                    let items: Vec<&str> = entry.value.items().map(|item| unquoted(item.text())).collect();
                    entries.push((key, items.join(",")));
                }
                Value::Str(text) => entries.push((key, text.to_owned())),
                Value::Int(number) => entries.push((key, number.to_string())),
                Value::Float(number) => entries.push((key, number.to_string())),
                Value::Null | Value::Bool(_) => entries.push((key, String::new())),
            }
        }
    }
    entries
}

/// `name: 45s`, `name = 45`, `name 45s`, `name(45)`, `"name": "45s",`
fn entry(line: &str) -> Option<(String, String)> {
    let line = line.split('#').next()?.split(" //").next()?.trim();
    let (key, rest) = line.split_at(line.find([':', '=', ' ', '\t', '('])?);
    let value = rest.trim_start_matches([':', '=', ' ', '\t', '(']).trim_end_matches([',', ';', ')']);
    Some((unquoted(key).to_owned(), unquoted(value).to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_read_in_any_format() {
        for line in ["wait: 45", "wait = 45 # enough", "  wait 45", "wait(45)", "\"wait\": \"45\",", "wait=45"] {
            assert_eq!(entry(line), Some(("wait".to_owned(), "45".to_owned())), "{line}");
        }
        assert_eq!(entry("# wait = 45"), None);
    }
}
