use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::model::ProblemKind;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    let refused: Vec<_> = cluster.flat_selectors().collect();
    let unknown = cluster.problems(ProblemKind::MisspelledField).map(Finding::from).map(|mut finding| {
        if finding.repair.take_if(|repair| cluster.spells_storage(repair)).is_some() {
            let first = "; if it runs without the field, save its data first: they are in an `emptyDir`";
            finding.help.iter_mut().for_each(|help| help.push_str(first));
        }
        finding
    });
    out.extend(unknown.filter(|finding| !refused.iter().any(|selector| selector.contains(finding.span))));
    let idle = cluster.problems(ProblemKind::IdleField).map(Finding::from);
    out.extend(idle.map(|finding| finding.severity(Severity::Info)));
}
