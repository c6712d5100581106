//! What the user chose.

mod date;
pub mod describe;
mod exempt;
mod file;
mod glob;
mod settings;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

pub use date::Date;
pub use exempt::Exemption;
pub use file::{CONFIG_NAMES, is_config};
pub use file::{ChartValues, ConfigFile, Override, Path};
pub use glob::FileGlob;
pub(crate) use settings::Mistakes;
pub use settings::Settings;

pub use crate::policy::{Thresholds, Version};

use crate::finding::Severity;
use crate::rule::Rule;
use crate::rules::RULES;

/// What the user chose. [`Config::default`] is what a run without any option or configuration file uses.
#[derive(Clone, Debug, Default)]
pub struct Config {
    /// The Kubernetes version that the manifests are applied to.
    pub kubernetes: Version,
    /// Whether somebody has named it.
    pub names_version: bool,
    /// Ids and groups of the rules to run, or `all`; empty: those that are on by default.
    pub select: Vec<String>,
    /// Ids and groups of rules to run beside those.
    pub extend_select: Vec<String>,
    /// Ids and groups of the rules not to run.
    pub ignore: Vec<String>,
    /// Severities that replace those of rules and their findings, by rule id.
    pub severity: BTreeMap<String, Severity>,
    /// Ids of rules that do not run because their severity is `off`.
    pub off: BTreeSet<String>,
    /// Numbers that are policy, not Kubernetes' behaviour.
    pub thresholds: Thresholds,
    /// Findings that need not be reported.
    pub exemptions: Vec<Exemption>,
    /// Whether files in folders of tests are judged as all others.
    pub include_tests: bool,
    /// Whether comments, annotations and exemptions silence nothing: for audits.
    pub audit: bool,
    /// The day of the run, by which exemptions expire; `None`: none of them does.
    pub today: Option<Date>,
}

impl Config {
    /// The same versions and thresholds, but every rule runs with its own severity, and nothing keeps it quiet.
    pub(crate) fn with_all_rules(self) -> Self {
        let Self { kubernetes, names_version, thresholds, include_tests, today, .. } = self;
        let select = vec!["all".to_owned()];
        Self { kubernetes, names_version, thresholds, include_tests, today, select, audit: true, ..Self::default() }
    }

    /// Whether a rule runs.
    pub fn selects(&self, rule: &Rule) -> bool {
        let named = |list: &[String]| list.iter().any(|name| rule.is_called(name));
        let selected =
            if self.select.is_empty() { rule.enabled } else { named(&self.select) } || named(&self.extend_select);
        // A rule's own name in `select` wins over its group in `ignore`.
        let ignored = self.ignore.iter().any(|name| name == rule.id) || named(&self.ignore) && !self.names(rule);
        selected && !ignored && !self.off.contains(rule.id)
    }

    /// Whether a rule is selected by its own name, and not with others.
    pub(crate) fn names(&self, rule: &Rule) -> bool {
        self.select.iter().chain(&self.extend_select).any(|name| name == rule.id)
    }
}

/// What makes a run fail.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq)]
pub enum FailOn {
    /// Errors.
    Error,
    /// Warnings and errors.
    #[default]
    Warning,
    /// Any finding.
    Info,
    /// Nothing.
    Never,
}

impl FailOn {
    /// The names in options and configurations.
    pub const NAMES: [&str; 4] = ["error", "warning", "info", "never"];

    /// The lowest severity that counts.
    pub fn threshold(self) -> Option<Severity> {
        match self {
            Self::Error => Some(Severity::Error),
            Self::Warning => Some(Severity::Warning),
            Self::Info => Some(Severity::Info),
            Self::Never => None,
        }
    }
}

impl FromStr for FailOn {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let all = [Self::Error, Self::Warning, Self::Info, Self::Never];
        let known = Self::NAMES.into_iter().zip(all).find(|(known, _)| *known == name);
        known.map(|(_, fail_on)| fail_on).ok_or_else(|| format!("`{name}` is none of {}", Self::NAMES.join(", ")))
    }
}

impl fmt::Display for Config {
    /// As a configuration file would say it, the rules written out.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "kubernetes-version: \"{}\"", self.kubernetes)?;
        writeln!(f, "thresholds:")?;
        for (name, seconds) in self.thresholds.entries() {
            writeln!(f, "  {name}: {seconds}")?;
        }
        writeln!(f, "select:")?;
        for rule in RULES.iter().filter(|rule| self.selects(rule)) {
            writeln!(f, "  - {}", rule.id)?;
        }
        if !self.severity.is_empty() {
            writeln!(f, "severity:")?;
        }
        for (rule, severity) in &self.severity {
            writeln!(f, "  {rule}: {}", severity.name())?;
        }
        if self.include_tests {
            writeln!(f, "include-tests: true")?;
        }
        match self.exemptions.len() {
            0 => Ok(()),
            number => writeln!(f, "# {number} exemptions"),
        }
    }
}
