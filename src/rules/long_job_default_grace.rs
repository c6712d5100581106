use crate::cluster::{Cluster, Feature, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::words::{drain_of, kubectl, resource};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(grace) = cluster.grace_of(workload) else { continue };
        let fails = cluster.fails_when_evicted(workload);
        // Whoever gives a job time of its own knows what it does with that, but a second try is another matter.
        let is_default = grace.written.is_none();
        if cluster.has_its_last_try(workload) && is_default {
            out.push(running(cluster, workload));
            continue;
        }
        let long = cluster.long_job(workload).filter(|deadline| is_default || fails && grace.seconds < deadline.value);
        let Some(deadline) = long else { continue };
        let then = match fails {
            true if cluster.is_caught_up(workload) => "its work waits for the next run",
            true => "the job has failed for good",
            false => "its work begins anew",
        };
        let time = match deadline.value / 60 {
            minutes @ 120.. if minutes % 60 == 0 => format!("{} h", minutes / 60),
            minutes => format!("{minutes} min"),
        };
        let place = deadline.place();
        let anew = if !cluster.is_unchangeable(workload.subject()) {
            ""
        } else if workload.is_made_anew_by_flux() {
            "; Flux then deletes a Job that exists, even while it runs, and starts it anew"
        } else {
            "; the pods of a Job that exists cannot be changed"
        };
        let waits = if cluster.may_use(Feature::PodReplacementPolicy) && !workload.replaces_ended {
            ", with `podReplacementPolicy: Failed`"
        } else {
            ""
        };
        let (field, retries) = workload.retries();
        let step = if is_default {
            "set `terminationGracePeriodSeconds` to the time in which it can finish or save its work".to_owned()
        } else {
            format!("write `{field}: 1` if it can go on or begin anew")
        };
        let mut finding = Finding::at(
            place,
            format!(
                "{} may run for {time}, and a drain of its node gives it {} s: then {then}",
                workload.title(),
                grace.seconds
            ),
        )
        .label("a long job")
        .help(format!(
            "{step}{waits}, or annotate its pods with `cluster-autoscaler.kubernetes.io/safe-to-evict: \"false\"` and `karpenter.sh/do-not-disrupt: \"true\"`{anew}"
        ))
        .about(workload.subject());
        if fails {
            finding = finding.because(retries.place().unwrap_or(place), "no second try");
        }
        out.push(finding);
    }
}

/// A Job of a cluster that works now: however long it takes, it is lost.
fn running(cluster: &Cluster, job: WorkloadRef<'_>) -> Finding {
    let drain = drain_of(&cluster.nodes_of([job].into_iter()), "its node");
    Finding::at(job.object.title(), format!("{} runs now and has no second try: {drain} ends it for good", job.title()))
        .label("at work")
        .because(job.backoff_limit.place().unwrap_or_else(|| job.head()), "no second try")
        .help(format!("wait until it has ended\n  {} get {} --watch", kubectl(job.object), resource(job.object)))
        .severity(Severity::Warning)
        .about(job.subject())
}
