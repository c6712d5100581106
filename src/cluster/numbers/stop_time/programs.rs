//! The programs of `data/stop-times.yaml`, where the fields are explained, and how they spell names and times.

use std::sync::LazyLock;
use std::time::Duration;

use serde::Deserialize;

use crate::cluster::platform::data::rows;
use crate::cluster::platform::duration::any_duration;

pub(super) static PROGRAMS: LazyLock<Vec<Program>> =
    LazyLock::new(|| rows(include_str!("../../../../data/stop-times.yaml")));

/// A row of the list.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Program {
    pub(super) name: String,
    pub(super) runs: Vec<String>,
    pub(super) shows: Vec<String>,
    pub(super) runtime: Option<String>,
    pub(super) time: Setting,
    pub(super) usual: Option<i64>,
    pub(super) delay: Option<Setting>,
    pub(super) no_delay: Option<Setting>,
    pub(super) unless: Option<Setting>,
    pub(super) only: Option<Setting>,
    pub(super) profile: Option<Setting>,
    pub(super) profile_key: Option<String>,
    pub(super) options: Vec<String>,
    pub(super) json: Option<String>,
    pub(super) files: Vec<String>,
    pub(super) folders: Vec<String>,
    pub(super) instead: Vec<String>,
    pub(super) renamed: Option<Setting>,
    pub(super) paths: Vec<String>,
    pub(super) hook: Option<String>,
    pub(super) quiet: Option<String>,
    pub(super) spelling: Spelling,
    unit: Option<String>,
    whole: bool,
    source: String,
}

/// The names by which a program is told one thing.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Setting {
    pub(super) flags: Vec<String>,
    pub(super) variables: Vec<String>,
    pub(super) keys: Vec<String>,
    pub(super) is: Option<String>,
    pub(super) default: Option<String>,
}

/// How closely a name has to be met.
#[derive(Copy, Clone, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Spelling {
    #[default]
    Exact,
    AnyCase,
    Relaxed,
}

impl Program {
    /// Whether it takes what is written for one of its names.
    pub(super) fn takes(&self, written: &str, name: &str) -> bool {
        fn letters(text: &str) -> impl Iterator<Item = u8> {
            text.bytes().filter(|byte| !matches!(byte, b'.' | b'-' | b'_')).map(|byte| byte.to_ascii_lowercase())
        }
        match self.spelling {
            Spelling::Exact => written == name,
            Spelling::AnyCase => written.eq_ignore_ascii_case(name),
            Spelling::Relaxed => {
                written.starts_with('-') == name.starts_with('-') && letters(written).eq(letters(name))
            }
        }
    }

    /// `45s`, `PT45S`, `1m30s`, `00:00:45`, `45`
    pub(super) fn duration(&self, text: &str) -> Option<Duration> {
        any_duration(text, self.unit.as_deref().unwrap_or("s"))
            .filter(|_| !self.whole || text.trim().parse::<u32>().is_ok())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        let text = include_str!("../../../../data/stop-times.yaml");
        assert_eq!(PROGRAMS.len(), written_rows(text));
        assert!(PROGRAMS.iter().all(|program| !program.name.is_empty() && !program.source.is_empty()));
    }

    #[test]
    fn times_are_read_as_programs_write_them() {
        let spring = PROGRAMS.iter().find(|program| program.name == "Spring Boot").unwrap();
        let nats = PROGRAMS.iter().find(|program| program.name == "NATS").unwrap();
        let seconds = |program: &Program, text| program.duration(text).map(|time| time.as_secs());
        for text in ["45s", "PT45S", "45000", "\"45s\"", "00:00:45"] {
            assert_eq!(seconds(spring, text), Some(45), "{text}");
        }
        assert_eq!([seconds(nats, "2m"), seconds(nats, "120"), seconds(nats, "soon")], [Some(120), Some(120), None]);
    }
}
