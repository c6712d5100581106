use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::model::ProblemKind;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    out.extend(cluster.problems(ProblemKind::DuplicateKey).map(|it| cluster.minding_the_field(it.into())));
    let repeated = cluster.problems(ProblemKind::RepeatedKey).map(Finding::from);
    out.extend(repeated.map(|finding| finding.severity(Severity::Info)));
}
