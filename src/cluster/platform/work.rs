//! Work that a pod is in the middle of when it has to go: messages of a queue, and long jobs.

use crate::cluster::{Cluster, Of, WorkloadRef};
use crate::model::{Autoscaler, Field, Spanned, Trigger};

/// Triggers of KEDA that count the messages of a queue.
/// Source: <https://keda.sh/docs/latest/scalers/>
const QUEUES: &[&str] = &[
    "activemq",
    "apache-kafka",
    "artemis-queue",
    "aws-sqs-queue",
    "azure-eventhub",
    "azure-queue",
    "azure-servicebus",
    "beanstalkd",
    "gcp-pubsub",
    "ibmmq",
    "kafka",
    "nats-jetstream",
    "nsq",
    "pulsar",
    "rabbitmq",
    "redis",
    "redis-cluster",
    "redis-cluster-streams",
    "redis-sentinel",
    "redis-sentinel-streams",
    "redis-streams",
    "solace-event-queue",
    "stan",
];

/// From how many seconds on a job is long: its work is worth more than to begin anew.
const LONG: i64 = 1800;

/// Words in the names of jobs that remove what is old.
const TIDYING: &[&str] = &["clean", "cleaner", "cleanup", "gc", "prune", "pruner", "purge", "retention", "vacuum"];

impl WorkloadRef<'_> {
    /// The field that limits how often a job tries again, with its name: the one for each index where only that allows none.
    pub fn retries(&self) -> (&'static str, &Field<i64>) {
        match self.backoff_limit_per_index.known() {
            Some(0) if self.backoff_limit.known() != Some(&0) => {
                ("backoffLimitPerIndex", &self.backoff_limit_per_index)
            }
            _ => ("backoffLimit", &self.backoff_limit),
        }
    }

    /// Whether a job only runs when somebody starts it.
    pub fn is_started_by_hand(&self) -> bool {
        self.suspend.known() == Some(&true) || self.schedule.known().is_some_and(|it| never_comes(it))
    }
}

impl Cluster<'_> {
    /// The queue by whose length a workload that nobody sends requests to is scaled, up and down.
    pub fn queue_of<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<(Of<'c, Autoscaler>, &'c Trigger)> {
        let is_queue = |trigger: &&Trigger| trigger.kind.known().is_some_and(|kind| QUEUES.contains(&kind.as_str()));
        let scaled = |autoscaler: Of<'c, Autoscaler>| {
            let queues = autoscaler.body.triggers.iter().filter(is_queue);
            Some((autoscaler, queues.min_by_key(|it| it.ignores_work.is_none())?))
        };
        let is_fixed = |it: &Of<'c, Autoscaler>| {
            // KEDA itself takes the last pods away.
            it.minimum().is_some_and(|least| it.max.known() == Some(&least) || it.only_grows && least > 0)
                || it.is_paused()
                || it.object.metadata.annotations.value("autoscaling.keda.sh/paused-scale-in") == Some("true")
        };
        let queue = self.autoscalers_of(workload).filter(|autoscaler| !is_fixed(autoscaler)).find_map(scaled)?;
        self.exposure_of(workload).is_none().then_some(queue)
    }

    /// For how many seconds a Job may run, if that is long, and nothing keeps its node from being drained meanwhile.
    pub fn long_job<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<&'c Spanned<i64>> {
        let template = self.template_of(workload)?;
        // The Job and its pods may each have one.
        let deadlines = [&workload.body.active_deadline, &template.spec.active_deadline];
        let deadline = deadlines.into_iter().filter_map(Field::set).min_by_key(|deadline| deadline.value)?;
        let annotations = &template.annotations;
        let says = |key, value| annotations.value(key).is_some_and(|known| known == value);
        let stays = says("cluster-autoscaler.kubernetes.io/safe-to-evict", "false")
            || says("karpenter.sh/do-not-disrupt", "true")
            || self.budgets_of(workload).any(|budget| budget.blocks_always())
            || annotations.incomplete;
        (workload.is_job() && deadline.value >= LONG && !stays && !workload.gives_up_when_evicted).then_some(deadline)
    }

    /// Whether a later run does what this one has left: that of a CronJob that comes within a week or only tidies up, or the
    /// one that Argo CD starts with its next sync.
    pub fn is_caught_up(&self, workload: WorkloadRef<'_>) -> bool {
        let tidies = || workload.object.name().split('-').any(|word| TIDYING.contains(&word));
        workload.schedule.known().is_some_and(|schedule| repeats_within_a_week(schedule) || tidies())
            || workload.object.metadata.annotations.get("argocd.argoproj.io/hook").is_some()
    }

    /// Whether a Job runs in the cluster right now, and may not try again.
    pub fn has_its_last_try(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(live) = workload.object.live().filter(|_| self.is_live(workload.id)) else { return false };
        let limit = workload.backoff_limit.known().filter(|_| !workload.has_failure_policy);
        live.number("active").is_some_and(|pods| pods > 0)
            && limit.is_some_and(|limit| live.number("failed").unwrap_or(0) >= *limit)
    }

    /// Whether a Job fails when one of its pods is evicted.
    pub fn fails_when_evicted(&self, workload: WorkloadRef<'_>) -> bool {
        workload.retries().1.known() == Some(&0) && !workload.has_failure_policy
    }
}

/// Whether a schedule asks for a day that February does not have. A day of the week would count besides.
fn never_comes(schedule: &str) -> bool {
    let fields: Vec<&str> = schedule.split_whitespace().collect();
    matches!(fields.as_slice(), [.., "30" | "31", "2" | "02", "*" | "?"])
}

/// Whether a schedule has no month, and no day of the month but for every few: `10 2 * * *`, `0 6 */3 * *`.
fn repeats_within_a_week(schedule: &str) -> bool {
    let fields: Vec<&str> = schedule.split_whitespace().filter(|field| !field.contains('=')).collect();
    match fields.as_slice() {
        [_, _, day, "*" | "?" | "*/1", _] => {
            matches!(*day, "*" | "?")
                || day.strip_prefix("*/").and_then(|it| it.parse::<u8>().ok()).is_some_and(|it| it <= 7)
        }
        [name] => ["@hourly", "@daily", "@midnight", "@weekly"].contains(name),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::{never_comes, repeats_within_a_week};

    #[test]
    fn the_end_of_february_never_comes() {
        assert_eq!(
            ["0 1 31 2 *", "0 1 31 2 0", "0 1 29 2 *", "30 2 * * *"].map(never_comes),
            [true, false, false, false]
        );
    }

    #[test]
    fn schedules_tell_when_a_job_comes_again() {
        for schedule in ["*/15 * * * *", "10 2 * * *", "0 4 * * SUN", "0 6 */3 * *", "@daily", "TZ=UTC 0 1 * * *"] {
            assert!(repeats_within_a_week(schedule), "{schedule}");
        }
        for schedule in ["0 1 1 * *", "0 0 1 1 *", "0 6 */14 * *", "@yearly", ""] {
            assert!(!repeats_within_a_week(schedule), "{schedule}");
        }
    }
}
