//! What values that are not rendered may decide, as far as their keys tell.

use crate::yaml::indentation;

/// Something that most charts leave to their values.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Matter {
    /// How pods are replaced.
    Update,
    /// What runs before a container is stopped.
    Hook,
    /// When it gets requests.
    Readiness,
    /// Whether its data are on a claim.
    Storage,
}

/// For each, how its keys end, and what has to stand at or below them to decide it; in small letters.
const WORDS: &[(Matter, &[&str], &[&str])] = &[
    (Matter::Update, &["strategy", "strategytype"], &["recreate", "rollingupdate"]),
    (Matter::Hook, &["lifecycle", "lifecyclehooks", "prestop"], &["enabled", "exec", "httpget", "sleep"]),
    (Matter::Readiness, &["readiness", "readinessprobe"], &["enabled", "exec", "grpc", "httpget", "tcpsocket"]),
    (Matter::Storage, &["persistence"], &["enabled", "existingclaim"]),
];

/// A key at which some values decide a matter otherwise than a chart's own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decider {
    /// What it is about.
    pub matter: Matter,
    /// Its path, as a template has it behind `.Values.`.
    pub key: String,
}

impl Decider {
    /// Those of a text with values, which may be a template.
    pub fn all_in(values: &str, own: &str) -> Vec<Self> {
        Self::among(entries(values), own)
    }

    /// Those among paths with their values.
    pub(crate) fn among<'v>(given: impl IntoIterator<Item = (String, &'v str)>, own: &str) -> Vec<Self> {
        let deciders = given.into_iter().filter_map(|(path, value)| Some((Self::of(&path, value)?, (path, value))));
        let own = std::cell::LazyCell::new(|| entries(own));
        deciders.filter(|(_, entry)| !own.contains(entry)).map(|(decider, _)| decider).collect()
    }

    fn of(path: &str, value: &str) -> Option<Self> {
        let mut ends = path.match_indices('.').map(|(at, _)| at).chain([path.len()]);
        ends.find_map(|end| {
            let (key, below) = path.split_at_checked(end)?;
            let name = key.to_lowercase();
            let (matter, _, signs) = WORDS.iter().find(|(_, ends, _)| ends.iter().any(|end| name.ends_with(end)))?;
            let said = format!("{below} {value}").to_lowercase();
            let is_computed = below.is_empty() && (value.contains('$') || value.contains("{{"));
            let decides =
                is_computed || signs.iter().any(|sign| said.contains(sign)) && !["", "false"].contains(&value);
            decides.then(|| Self { matter: *matter, key: key.to_owned() })
        })
    }

    /// Whether a template reads it.
    pub(crate) fn is_read_by(&self, template: &str) -> bool {
        let path = format!(".Values.{}", self.key);
        template.split(&path).skip(1).any(|rest| !rest.starts_with(char::is_alphanumeric))
    }
}

/// What each line of some values says, with the path of its key. A template is no YAML, so this goes by the indentation.
fn entries(values: &str) -> Vec<(String, &str)> {
    /// No chart nests its keys deeper.
    const DEEPEST: usize = 16;
    let mut above: Vec<(usize, &str)> = Vec::new();
    let lines = values.lines().map(|line| line.split(" #").next().unwrap_or(line));
    let lines = lines.filter(|line| line.trim_start().starts_with(|first| first != '#'));
    let entries = lines.map(|line| {
        let (depth, line) = (indentation(line), line.trim());
        above.retain(|(outer, _)| *outer < depth || *outer == depth && line.starts_with('-'));
        let entry = line.split_once(':').filter(|(key, _)| !key.contains(' ') && above.len() < DEEPEST);
        above.extend(entry.map(|(key, _)| (depth, key)));
        let path = above.iter().map(|(_, key)| *key).collect::<Vec<_>>().join(".");
        (path, entry.map_or(line, |(_, value)| value).trim_matches([' ', '"', '\'']))
    });
    entries.collect()
}

#[cfg(test)]
mod tests {
    use super::Decider;

    #[test]
    fn only_what_differs_and_decides_counts() {
        let own = "updateStrategy:\n  type: Recreate # for one volume\npersistence:\n  enabled: false\n";
        for (values, keys) in [
            ("updateStrategy:\n  type: \"Recreate\"\npersistence:\n  enabled: false\n  size: 2Gi\n", ""),
            ("# lifecycle: {exec: {}}\nauth:\n  strategy: oidc\n", ""),
            ("readinessProbe:\n  periodSeconds: 5\n", ""),
            ("updateStrategy:\n\n  type: RollingUpdate\n", "updateStrategy"),
            ("persistence: {{ .Values.disk | toYaml }}\nweb:\n  preStop:\n  - sleep\n", "persistence web.preStop"),
        ] {
            let found: Vec<String> = Decider::all_in(values, own).into_iter().map(|it| it.key).collect();
            assert_eq!(found.join(" "), keys, "{values}");
        }
    }
}
