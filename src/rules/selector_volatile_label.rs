use crate::cluster::{Cluster, ReleaseLabel, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::words::IN_PLACE;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let labels: Vec<_> = cluster.release_labels_of_workload(workload).collect();
        // All have to go at once.
        let first = labels.iter().find(|label| label.moves).or(labels.first());
        out.extend(first.map(|first| finding(workload, first, &labels)));
    }
}

fn finding(workload: WorkloadRef<'_>, first: &ReleaseLabel<'_>, all: &[ReleaseLabel<'_>]) -> Finding {
    let written = ReleaseLabel::all_written(all);
    let when = if first.moves { "the next release" } else { "a release that changes it" };
    let message = format!(
        "the selector of {} holds {written} and can never change: {when} has to delete and recreate it",
        workload.title()
    );
    let finding = Finding::at(first.place, message)
        .label("changes with a release")
        .help(if all.iter().all(|label| label.dispensable) {
            format!("remove {written} before the first deployment; later, create it anew{IN_PLACE}")
        } else {
            format!("select by a label that stays, such as `app.kubernetes.io/name`; where it runs, roll that label out first, then create it anew{IN_PLACE}")
        })
        .about(workload.subject());
    if first.moves { finding } else { finding.severity(Severity::Warning) }
}
