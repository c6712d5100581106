use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::model::ProblemKind;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    let refused: Vec<_> = cluster.flat_selectors().collect();
    let unknown =
        cluster.problems(ProblemKind::MisspelledField).map(Finding::from).map(|it| cluster.minding_the_field(it));
    out.extend(unknown.filter(|finding| !refused.iter().any(|selector| selector.contains(finding.span))));
    let idle = cluster.problems(ProblemKind::IdleField).map(Finding::from);
    out.extend(idle.map(|finding| finding.severity(Severity::Info)));
}
