use crate::cluster::Cluster;
use crate::finding::{Finding, Severity};
use crate::repair::Repair;

const HOUR: i64 = 3600;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(deadline) = cluster.progress_deadline(workload) else { continue };
        let Some(start) = cluster.slowest_start(workload) else { continue };
        // To get Ready is progress, so that `minReadySeconds` has a whole deadline of its own.
        let needs = start.seconds;
        // A deadline that is not above `minReadySeconds` is rejected: a defect of its own.
        // What a startup probe allows is the most that it may take; a readiness probe lets it take that long for certain.
        let is_enough = deadline.seconds > needs || deadline.seconds == needs && !start.by_readiness;
        if is_enough || deadline.seconds <= deadline.min_ready {
            continue;
        }
        let default = if deadline.place.is_some() { "" } else { "the default of " };
        let fails = format!("the rollout counts as failed after {default}{} s", deadline.seconds);
        let starts = format!("container `{}` may take {} s to start", start.container.name(), start.seconds);
        let written = deadline.place.map(|place| (place, format!("the deadline is {} s", deadline.seconds)));
        // The deadline is to blame where something waits on purpose; a slow start for itself.
        let too_short = deadline.min_ready > 0 || start.by_readiness;
        let mut finding = if let Some((place, what)) = written.clone().filter(|_| too_short) {
            let title = workload.title();
            Finding::at(place, format!("a new pod of {title} may take {needs} s to become Ready, but {fails}"))
                .label(what)
                .because(start.place, starts)
        } else {
            let finding = Finding::at(start.place, format!("{starts}, but {fails}"))
                .label(format!("may take {} s", start.seconds));
            written.into_iter().fold(finding, |finding, (place, what)| finding.because(place, what))
        };
        let enough = needs.saturating_mul(2);
        let help = format!("set `progressDeadlineSeconds: {enough}`");
        // Who allows a start much time hardly expects it to take that long.
        let is_expected =
            too_short && deadline.place.is_some() || start.by_readiness || start.at_least >= deadline.seconds;
        // Whoever waits for a broken rollout waits that long, and may have chosen the deadline for that.
        let repair = Repair::safe(&help).risky_if(enough > HOUR || !is_expected && deadline.place.is_some());
        let repair = workload.set_in_spec(repair, "progressDeadlineSeconds", enough);
        // A probe that waits for hours is meant never to give up, but a rollout should.
        finding = if start.by_readiness || start.at_least > HOUR || needs <= HOUR {
            finding.help(help).repair(repair)
        } else {
            finding.help("set `progressDeadlineSeconds` to twice the time that a start really takes")
        };
        finding = finding.about(workload.subject());
        out.push(if is_expected { finding } else { finding.severity(Severity::Info) });
    }
}
