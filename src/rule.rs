//! What a rule is.

use std::fmt;

use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::home;
use crate::repair::Applicability;

/// What a rule replaces that is about objects of which nothing reaches the cluster.
pub(crate) const ALL: &str = "all";

/// A rule: its page's front matter, and its check.
pub struct Rule {
    /// Kebab-case name of the defect.
    pub id: &'static str,
    /// One line: what it finds.
    pub summary: &'static str,
    /// What it is about.
    pub group: Group,
    /// How bad it is, unless a finding says otherwise.
    pub severity: Severity,
    /// Whether it runs when the user selects nothing.
    pub enabled: bool,
    /// Whether its findings can usually be fixed, and how freely.
    pub fix: Option<Applicability>,
    /// The version of lameduck that first had it.
    pub since: &'static str,
    /// Rules that are silent about a subject when this one speaks about it; `all`: every one that does not say so, too.
    pub replaces: &'static [&'static str],
    /// The whole page, front matter included.
    pub page: &'static str,
    /// The check.
    pub check: fn(&Cluster, &mut Vec<Finding>),
}

impl Rule {
    /// The page without its front matter.
    pub fn text(&self) -> &'static str {
        self.page.strip_prefix("---\n").and_then(|rest| rest.split_once("\n---\n")).map_or(self.page, |(_, text)| text)
    }

    /// Whether a name is the rule's own, its group's, or `all`.
    pub fn is_called(&self, name: &str) -> bool {
        name == self.id || name == self.group.name() || name == "all"
    }

    /// Whether one of some names keeps a finding of the rule quiet.
    pub(crate) fn is_meant(&self, finding: &Finding, names: &[String]) -> bool {
        names.iter().any(|name| self.is_called(name) || finding.stands_for == Some(name))
    }

    /// The command that prints the page.
    pub fn explained_by(&self) -> String {
        format!("lameduck explain {}", self.id)
    }

    /// Where the page can be read, if the project is published.
    pub fn address(&self) -> Option<String> {
        home::file(&format!("rules/{}.md", self.id))
    }

    /// The address; without one, a name that is valid where a URI has to be, and that leads nowhere.
    pub fn url(&self) -> String {
        self.address().unwrap_or_else(|| format!("urn:lameduck:rule:{}", self.id))
    }
}

impl fmt::Debug for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.id)
    }
}

/// What a rule is about.
#[derive(Copy, Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    /// What happens between a pod's deletion and its end.
    Shutdown,
    /// When a pod gets traffic.
    Readiness,
    /// How many pods there are.
    Replicas,
    /// PodDisruptionBudgets.
    Budgets,
    /// How new pods replace old ones.
    Rollout,
    /// Services and their pods.
    Traffic,
    /// Where pods run, and how they leave.
    Scheduling,
    /// What could not be read.
    Input,
}

impl Group {
    /// The name used in pages and outputs.
    pub fn name(self) -> &'static str {
        match self {
            Self::Shutdown => "shutdown",
            Self::Readiness => "readiness",
            Self::Replicas => "replicas",
            Self::Budgets => "budgets",
            Self::Rollout => "rollout",
            Self::Traffic => "traffic",
            Self::Scheduling => "scheduling",
            Self::Input => "input",
        }
    }
}
