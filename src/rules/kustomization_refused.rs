use std::collections::HashSet;

use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::model::{Problem, ProblemKind};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    // That kustomize refuses what is no YAML, and keys that are written twice, is said with them.
    let said = cluster.problems(ProblemKind::DuplicateKey).chain(cluster.problems(ProblemKind::Syntax));
    let start = |problem: &Problem| (problem.span.source, problem.span.start);
    let said: HashSet<_> = said.map(start).collect();
    let refused = cluster.problems(ProblemKind::Refused).chain(cluster.problems(ProblemKind::Missing));
    let refused = refused.filter(|problem| !said.contains(&start(problem)));
    out.extend(refused.map(Finding::from));
    let outside = cluster.problems(ProblemKind::Outside).map(Finding::from);
    out.extend(outside.map(|finding| finding.severity(Severity::Info)));
}
