//! Whether a chart's own objects can be judged without charts that it depends on, and without some of its templates.

use super::amended::tells;

/// Whether a text of a chart, its recipe or a template, takes something that rules look at from a dependency, which its
/// values call `name`. The defaults of that one are then needed.
pub fn leans_on(text: &str, name: &str) -> bool {
    let ways = [format!(".Values.{name}"), format!(".Values \"{name}\""), format!(".Subcharts.{name}")];
    let reads = |line: &str| ways.iter().any(|way| line.contains(way));
    let decides = |line: &str| {
        let key = line.split_once(':').map_or("", |(key, _)| key.trim_start_matches([' ', '-']));
        // A variable, or the dot, may carry it anywhere.
        let is_carried = line.contains(":=") && ![":= and ", ":= or ", "printf"].iter().any(|it| line.contains(it))
            || line.contains("with ");
        tells(line) || is_carried || ["port", "targetPort", "containerPort", "number", "image"].contains(&key)
    };
    text.contains("import-values:") || text.lines().any(|line| reads(line) && decides(line))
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
        ] {
            assert_eq!(leans_on(text, "db"), leans, "{text}");
        }
    }
}
