//! Labels that pods only get while they run: no template shows them.

use std::sync::LazyLock;

use foldhash::HashSet;
use serde::Deserialize;

use super::data;

/// A row of `data/run-time-labels.yaml`, where its fields are explained.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    label: Option<String>,
    prefix: Option<String>,
    role: Option<String>,
    member: Option<String>,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

/// The rows, by what they tell.
#[derive(Default)]
struct Known {
    labels: HashSet<String>,
    prefixes: Vec<String>,
    roles: Vec<String>,
    members: HashSet<String>,
}

static KNOWN: LazyLock<Known> = LazyLock::new(|| {
    let mut known = Known::default();
    for row in rows() {
        known.labels.extend(row.label);
        known.prefixes.extend(row.prefix);
        known.roles.extend(row.role);
        known.members.extend(row.member);
    }
    known
});

fn rows() -> Vec<Row> {
    data::rows(include_str!("../../../data/run-time-labels.yaml"))
}

/// Whether a label that a template does not have may still be on its pods, with one of the values (none: any value).
pub(in crate::cluster) fn may_come_later(key: &str, values: &[&str]) -> bool {
    let last = || key.rsplit(['/', '-', '_', '.']).next().unwrap_or(key);
    KNOWN.labels.contains(key)
        || KNOWN.prefixes.iter().any(|prefix| key.starts_with(prefix.as_str()))
        || values.iter().any(|value| KNOWN.members.contains(*value))
            && KNOWN.roles.iter().any(|role| role.eq_ignore_ascii_case(last()))
}

#[cfg(test)]
mod tests {
    use super::{may_come_later, rows};
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read_and_says_one_thing() {
        let text = include_str!("../../../data/run-time-labels.yaml");
        let of_one_kind =
            |row: &&super::Row| [&row.label, &row.prefix, &row.role, &row.member].into_iter().flatten().count() == 1;
        let good = rows().iter().filter(of_one_kind).count();
        assert_eq!(good, written_rows(text));
    }

    #[test]
    fn elected_members_are_labelled_while_they_run() {
        assert!(may_come_later("statefulset.kubernetes.io/pod-name", &["db-0"]));
        assert!(may_come_later("spilo-role", &["master"]));
        assert!(may_come_later("redis_role", &["master"]));
        assert!(may_come_later("vault-active", &["true"]));
        assert!(!may_come_later("role", &["frontend"]));
        assert!(!may_come_later("app", &["master"]));
    }
}
