use crate::cluster::Cluster;
use crate::finding::{Applicability, Finding, Severity};
use crate::model::ProblemKind;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    let refused: Vec<_> = cluster.flat_selectors().collect();
    let unknown =
        cluster.problems(ProblemKind::MisspelledField).map(Finding::from).map(|it| cluster.minding_the_field(it));
    let unknown = unknown.filter(|finding| !refused.iter().any(|selector| selector.contains(finding.span)));
    let idle = cluster.problems(ProblemKind::IdleField).map(|it| Finding::from(it).severity(Severity::Info));
    for mut finding in unknown.chain(idle) {
        // Such a one only tells which field may be meant.
        finding.repair.take_if(|repair| repair.applicability == Applicability::Shown);
        out.push(finding);
    }
}
