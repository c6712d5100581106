//! What values that are not rendered may decide, as far as the names of their keys tell.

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
    /// Whether there is a PodDisruptionBudget.
    Budget,
}

impl Matter {
    const ALL: [Self; 5] = [Self::Update, Self::Hook, Self::Readiness, Self::Storage, Self::Budget];

    /// Those about which some values say something else than a chart's own. They may be a template.
    pub fn all_changed(values: &str, own: &str) -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().filter(move |matter| matter.is_changed(values, own))
    }

    /// Whether it is one of them.
    pub(crate) fn is_changed(self, values: &str, own: &str) -> bool {
        let own = self.lines_in(own);
        self.lines_in(values).iter().any(|line| !own.contains(line))
    }

    /// Whether a key is about it, or a path of keys.
    pub(crate) fn is_at(self, key: &str) -> bool {
        let words: &[&str] = match self {
            Self::Update => &["strategy"],
            Self::Hook => &["lifecycle", "prestop"],
            Self::Readiness => &["readiness"],
            Self::Storage => &["persist"],
            Self::Budget => &["disruptionbudget", "pdb"],
        };
        // A key in capitals is a variable of the program.
        let key = Some(key).filter(|key| key.contains(char::is_lowercase)).map_or_default(str::to_lowercase);
        words.iter().any(|word| key.contains(word))
    }

    /// The lines of such keys and those below them, without comments and the blanks around them.
    fn lines_in(self, values: &str) -> Vec<&str> {
        let mut within = None;
        let is_its = |line: &&str| {
            let depth = indentation(line);
            within.take_if(|outer| depth <= *outer);
            if within.is_none() && line.split_once(':').is_some_and(|(key, _)| self.is_at(key)) {
                within = Some(depth);
            }
            within.is_some()
        };
        let lines = values.lines().map(|line| line.split(" #").next().unwrap_or(line));
        let lines = lines.filter(|line| line.trim_start().starts_with(|first| first != '#'));
        lines.filter(is_its).map(str::trim).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::Matter;

    #[test]
    fn only_what_differs_below_such_a_key_counts() {
        let own = "updateStrategy:\n  type: RollingUpdate # or Recreate\npdb:\n  enabled: false\ntag: 1\n";
        let changed = |values: &str| Matter::all_changed(values, own).collect::<Vec<_>>();
        assert_eq!(changed(&own.replace("tag: 1", "tag: 2").replace(" # or Recreate", "")), []);
        assert_eq!(changed("# lifecycle: {}\nenv:\n  CACHE_STRATEGY: none\n"), []);
        assert_eq!(changed("updateStrategy:\n\n  type: Recreate\n"), [Matter::Update]);
        assert_eq!(
            changed("pdb: {{ .Values.pdb | toYaml }}\nweb:\n  preStop: [sleep]\n"),
            [Matter::Hook, Matter::Budget]
        );
    }
}
