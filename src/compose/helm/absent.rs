//! Whether a chart's own objects can be judged without charts that it depends on, and without some of its templates.

use super::amended::tells;
use crate::yaml::{Node, Value};

/// Whether a text of a chart, its recipe or a template, takes something that rules look at from a dependency, which its
/// `values` call `name`. The defaults of that one are then needed, but for what these set themselves.
pub fn leans_on(text: &str, name: &str, values: Option<Node<'_>>) -> bool {
    // Helm merges mappings, and replaces all else.
    let is_set = |keys: &[&str]| {
        values.and_then(|it| it.at(keys)).is_some_and(|it| !matches!(it.value(), Value::Null | Value::Mapping))
            || keys.last().is_some_and(|key| ["nameOverride", "fullnameOverride"].contains(key))
    };
    let subchart = format!(".Subcharts.{name}");
    let reads = |line: &str| {
        let mut all = line.split(".Values").skip(1).map(keys_at);
        line.contains(&subchart) || all.any(|keys| keys.first() == Some(&name) && !is_set(&keys))
    };
    let decides = |line: &str| {
        let key = line.split_once(':').map_or("", |(key, _)| key.trim_start_matches([' ', '-']));
        // A variable, or the dot, may carry it anywhere.
        let is_carried = line.contains(":=") && ![":= and ", ":= or ", "printf"].iter().any(|it| line.contains(it))
            || line.contains("with ");
        tells(line) || is_carried || ["port", "targetPort", "containerPort", "number", "image"].contains(&key)
    };
    text.contains("import-values:") || text.lines().any(|line| reads(line) && decides(line))
}

/// The keys that a text begins with, behind `.Values`: `.db.port`, or ` "db" "port"` for `index`, or ` "db").port`.
fn keys_at(mut text: &str) -> Vec<&str> {
    let (mut keys, mut is_field) = (Vec::new(), false);
    loop {
        let field = || {
            let rest = text.trim_start_matches(')').strip_prefix('.')?;
            rest.split_at_checked(rest.find(|it: char| !it.is_alphanumeric() && it != '_').unwrap_or(rest.len()))
        };
        // Behind a field, a text is the next argument of any function.
        let indexed = text.strip_prefix(" \"").and_then(|rest| rest.split_once('"'));
        let Some((key, rest)) = indexed.filter(|_| !is_field).or_else(field) else { return keys };
        is_field = !text.starts_with(' ');
        keys.push(key);
        text = rest;
    }
}

/// Whether a template prints nothing but Secrets, which no rule asks for, and whose values few keep in a repository.
pub fn only_has_secrets(template: &str) -> bool {
    only_has(template, |kind| kind.ends_with("Secret"))
}

/// Whether it prints nothing but objects that have no part in how pods start and stop.
pub fn only_has_extras(template: &str) -> bool {
    const ENDS: &[&str] = &[
        "Certificate",
        "Issuer",
        "Monitor",
        "NetworkPolicy",
        "PrometheusRule",
        "Role",
        "RoleBinding",
        "ServiceAccount",
    ];
    only_has(template, |kind| ENDS.iter().any(|end| kind.ends_with(end)))
}

fn only_has(template: &str, is_it: impl Fn(&str) -> bool) -> bool {
    let mut kinds = template.lines().filter_map(|line| line.strip_prefix("kind:")).peekable();
    let is_for_others = template.contains("define \"") || template.contains(" set ");
    kinds.peek().is_some()
        && kinds.all(|kind| is_it(kind.split('#').next().unwrap_or(kind).trim_end().trim_end_matches(['"', '\''])))
        && !is_for_others
}

#[cfg(test)]
mod tests {
    use super::leans_on;
    use crate::compose::helm::first;
    use crate::source::SourceId;

    #[test]
    fn only_what_rules_look_at_needs_the_dependency() {
        for (text, leans) in [
            ("    value: {{ .Values.db.auth.username }}", false),
            ("{{- if .Values.db.enabled }}", false),
            ("  replicas: {{ .Values.replicaCount }}", false),
            ("  minAvailable: {{ .Values.db.quorum }}", true),
            ("  - port: {{ index .Values \"db\" \"port\" }}", true),
            ("{{- $db := .Values.db }}", true),
            ("    import-values: [defaults]", true),
            ("{{- $labels := .Values.dbLabels }}", false),
            ("{{- $name := default \"db\" (index .Values \"db\").nameOverride }}", false),
            ("{{- if eq .Values.db.mode \"replication\" }}", false),
            ("  image: {{ index .Values \"db\" \"image\" \"name\" }}", false),
            ("  image: {{ .Values.db.image.name }}:{{ .Values.db.image.tag }}", true),
            ("{{- with .Values.db.image }}", true),
        ] {
            let values = first(SourceId(0), "db: {mode: single, quorum: null, image: {name: postgres}}").unwrap();
            assert_eq!(leans_on(text, "db", Some(values.trees[0].root())), leans, "{text}");
        }
    }
}
