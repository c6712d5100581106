use crate::cluster::{Cluster, StrategyKind};
use crate::finding::{Finding, Severity};
use crate::repair::{Repair, Value};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for found in cluster.self_blocking_webhooks() {
        let (webhook, workload, namespace) = (found.webhook, found.workload, found.namespace);
        let name = webhook.name.known().map_or("", String::as_str);
        let is_all = !cluster.has_running_peer(workload);
        let alone = is_all && cluster.replicas_of(workload).lowest == Some(1);
        let recreates = is_all
            && (cluster.strategy_of(workload) == StrategyKind::Recreate || cluster.stops_all_to_update(workload));
        let once = match (alone, recreates) {
            (true, _) => "its only pod is gone",
            (false, true) => "an update has stopped all its pods, as its strategy allows",
            (false, false) => "all its pods are gone",
        };
        // The successor of an evicted pod is created while that one still answers.
        let is_relieved =
            workload.is_replicated() && !workload.is_stateful() && !cluster.shortest_delay(workload).is_zero();
        let refuses = if found.at_binding { "refuses a node to" } else { "refuses" };
        let place = webhook.failure_policy.place().or_else(|| webhook.name.place()).unwrap_or(webhook.place.span);
        let expression = Value::map([
            ("key", "kubernetes.io/metadata.name".into()),
            ("operator", "NotIn".into()),
            ("values", Value::words([namespace])),
        ]);
        let is_shared = || found.has_neighbours || cluster.has_helm_release();
        let repair = (webhook.namespace_selector.is_none() && !found.is_of_chart && !is_shared()).then(|| {
            Repair::risky("leave out its own namespace").set(
                webhook.place.span,
                &["namespaceSelector", "matchExpressions"],
                Value::List(vec![expression]),
            )
        });
        out.push(
            Finding::at(
                place,
                format!(
                    "once {once}, webhook `{name}` {refuses} every new pod, also those of {} that would answer it",
                    workload.title()
                ),
            )
            .label("refuses what nobody answers for")
            .because(workload.object.title(), "answers it, and has to pass it")
            .help(found.exemption())
            .repair(repair)
            .severity(if alone && !is_relieved || recreates { Severity::Error } else { Severity::Warning }),
        );
    }
}
