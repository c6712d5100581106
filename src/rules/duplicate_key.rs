use std::collections::HashSet;

use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::model::ProblemKind;
use crate::source::Span;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    out.extend(cluster.problems(ProblemKind::DuplicateKey).map(|it| cluster.minding_the_field(it.into())));
    // Where kustomize refuses a key that is merely repeated, that is the finding.
    let refused: HashSet<Span> = cluster.problems(ProblemKind::Refused).map(|problem| problem.span).collect();
    let repeated = cluster.problems(ProblemKind::RepeatedKey).filter(|problem| !refused.contains(&problem.span));
    out.extend(repeated.map(|problem| Finding::from(problem).severity(Severity::Info)));
}
