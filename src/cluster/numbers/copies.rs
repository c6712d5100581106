//! Stores that keep no copy more than they need, so that each of their pods has to be there.

use crate::cluster::{Cluster, Distance, WorkloadRef};

/// How the settings end, as letters alone, that say how many pods have each piece of data: Kafka, Loki, Mimir, Qdrant, Thanos,
/// HDFS and Redpanda.
const COPIES: &[&str] = &["replicationfactor", "dfsreplication", "defaulttopicreplications"];
/// The same for how many others have it, in a cluster of Redis.
const OTHERS: &str = "clusterreplicas";
/// And for how many have to take a write, in Kafka.
const NEEDED: &str = "mininsyncreplicas";
/// Words in those that are only about Kafka's reports, or the topics of a client.
const OF_SIDE_TOPICS: &[&str] = &["balancer", "confluent", "metrics", "streams"];

impl Cluster<'_> {
    /// Whether something says that the pods of a workload copy their data from one another: a setting, or that they vote.
    pub(in crate::cluster) fn keeps_copies(&self, workload: WorkloadRef<'_>) -> bool {
        let settings = self.numbers_told(workload);
        // Kafka only votes on its metadata, and keeps one copy of a topic by default.
        let is_broker = |container| {
            let variables = self.written_variables(container);
            variables
                .iter()
                .any(|it| it.name.ends_with("PROCESS_ROLES") && it.text.is_some_and(|it| it.contains("broker")))
        };
        least(&settings, COPIES) > Some(1)
            || least(&settings, &[OTHERS]) > Some(0)
            || self.may_vote(workload) && !self.containers(workload).any(is_broker)
    }

    /// Whether the settings of a workload say that none is to spare.
    pub(in crate::cluster) fn spares_no_copy(&self, workload: WorkloadRef<'_>) -> bool {
        let settings = self.numbers_told(workload);
        let told = |ends: &[&str]| least(&settings, ends);
        let copies = told(COPIES).into_iter().chain(self.replicas_of(workload).lowest).min();
        told(COPIES) == Some(1)
            || self.is_too_small_for_copies(workload)
            || told(&[OTHERS]) == Some(0)
            || told(&[NEEDED])
                .zip(copies)
                .is_some_and(|(needed, copies)| needed >= copies && !self.has_running_peer(workload))
    }

    /// Whether some pods of a workload follow its first one, and no Sentinel lets another one take that one's place.
    /// Source: <https://redis.io/docs/latest/operate/oss_and_stack/management/replication/>
    pub(in crate::cluster) fn has_fixed_primary(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(pods) = self.template_of(workload).filter(|_| workload.is_stateful()) else { return false };
        let said = || {
            let first = pods.spec.init_containers.iter().flat_map(|it| it.words().flatten());
            self.containers(workload).flat_map(|it| self.texts_of(it)).map(|(_, text)| text).chain(first)
        };
        let lines = || said().flat_map(str::lines).filter(|line| !line.trim_start().starts_with('#'));
        let primary = format!("{}-0", workload.object.name());
        let has_sentinel = || {
            let own = workload.object.name();
            let names = ["sentinel", "redis-sentinel", &format!("{own}-sentinel"), &own.replace("redis", "sentinel")]
                .map(str::to_owned);
            let mut named = names.iter().filter(|name| *name != own).flat_map(|name| self.workloads_named(name));
            self.containers(workload).any(|it| it.name().contains("sentinel"))
                || named.any(|it| {
                    self.share_namespace(it.object, workload.object)
                        && self.distance(it.object, workload.object) <= Distance::Near
                })
        };
        lines().any(|line| line.contains("replicaof") || line.contains("slaveof"))
            && lines().any(|line| line.contains(&primary))
            && !lines().any(|line| line.contains("sentinel"))
            && !has_sentinel()
    }

    /// Whether a cluster of Redis has fewer than a replica for each of its three masters, or MinIO or Typesense has two members,
    /// which both have to take a write.
    /// Source: <https://redis.io/docs/latest/operate/oss_and_stack/management/scaling/>, minio `docs/distributed/README.md`,
    /// <https://typesense.org/docs/guide/high-availability.html>
    fn is_too_small_for_copies(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(pods) = self.replicas_of(workload).lowest.filter(|_| !self.has_running_peer(workload)) else {
            return false;
        };
        self.containers(workload).any(|container| {
            let mut words = self
                .texts_of(container)
                .into_iter()
                .flat_map(|(_, text)| text.lines())
                .filter(|line| !line.trim_start().starts_with('#'))
                .flat_map(str::split_whitespace);
            pods == 2 && matches!(container.image_name(), Some("minio" | "typesense"))
                || pods < 6 && words.any(|it| it.ends_with("cluster-enabled")) && words.next() == Some("yes")
        })
    }

    /// The numbers in the variables, options and files of a workload, by the letters of their names.
    fn numbers_told(&self, workload: WorkloadRef<'_>) -> Vec<(String, i64)> {
        let of_container = |container| {
            let variables = self.written_variables(container).into_iter().filter_map(|it| Some((it.name, it.text?)));
            let lines = self.texts_of(container).into_iter().flat_map(|(_, text)| text.lines());
            variables.chain(
                lines
                    .filter(|line| !line.trim_start().starts_with('#'))
                    .filter_map(|line| line.rsplit_once(['=', ':'])),
            )
        };
        let read = |(name, value): (&str, &str)| {
            let number = value.trim_matches([' ', '"', '\'', '\\']).parse().ok()?;
            Some((name.to_ascii_lowercase().replace(|it: char| !it.is_ascii_lowercase(), ""), number))
        };
        self.containers(workload).flat_map(of_container).filter_map(read).collect()
    }
}

/// The smallest of the settings whose names have one of some ends.
fn least(settings: &[(String, i64)], ends: &[&str]) -> Option<i64> {
    let counts =
        |name: &str| ends.iter().any(|end| name.ends_with(end)) && !OF_SIDE_TOPICS.iter().any(|it| name.contains(it));
    settings.iter().filter(|(name, _)| counts(name)).map(|(_, number)| *number).min()
}
