//! Values that say what holds without them, too: nothing is lost with a field that has one of these.

use super::fields::{
    AUTOSCALER, CONTAINER, CONTAINER_PORT, CRON_JOB, DAEMON_SET, DAEMON_SET_ROLLING, DAEMON_SET_STRATEGY, DEPLOYMENT,
    DEPLOYMENT_ROLLING, DEPLOYMENT_STRATEGY, HTTP_GET, JOB, Mapping, OF_UPDATES, OF_WORKLOAD, POD_SPEC, PROBE,
    REPLICA_SET, REPLICATION_CONTROLLER, SERVICE, SERVICE_PORT, STATEFUL_SET, STATEFUL_SET_ROLLING,
    STATEFUL_SET_STRATEGY,
};
use crate::yaml::{Node, Value};

/// What the API server fills in.
enum Due {
    Number(i64),
    Text(&'static str),
    True,
}

use Due::{Number, Text, True};

/// The defaults that are more than nothing, by mapping.
/// Source: kubernetes `pkg/apis/core/v1/defaults.go`, and those beside it of `apps`, `batch` and `autoscaling`.
#[rustfmt::skip]
static DEFAULTS: &[(&Mapping, &[(&str, Due)])] = &[
    (&DEPLOYMENT, &[("progressDeadlineSeconds", Number(600)), ("replicas", Number(1)), ("revisionHistoryLimit", Number(10))]),
    (&DEPLOYMENT_STRATEGY, &[("type", Text("RollingUpdate"))]),
    (&DEPLOYMENT_ROLLING, &[("maxSurge", Text("25%")), ("maxUnavailable", Text("25%"))]),
    (&STATEFUL_SET, &[("podManagementPolicy", Text("OrderedReady")), ("replicas", Number(1)), ("revisionHistoryLimit", Number(10))]),
    (&STATEFUL_SET_STRATEGY, &[("type", Text("RollingUpdate"))]),
    (&STATEFUL_SET_ROLLING, &[("maxUnavailable", Number(1)), ("partition", Number(0))]),
    (&DAEMON_SET, &[("revisionHistoryLimit", Number(10))]),
    (&DAEMON_SET_STRATEGY, &[("type", Text("RollingUpdate"))]),
    (&DAEMON_SET_ROLLING, &[("maxSurge", Number(0)), ("maxUnavailable", Number(1))]),
    (&REPLICA_SET, &[("replicas", Number(1))]),
    (&REPLICATION_CONTROLLER, &[("replicas", Number(1))]),
    (&OF_WORKLOAD, &[("podManagementPolicy", Text("OrderedReady")), ("replicas", Number(1)), ("revisionHistoryLimit", Number(10))]),
    (&OF_UPDATES, &[("progressDeadlineSeconds", Number(600))]),
    (&JOB, &[("backoffLimit", Number(6)), ("completionMode", Text("NonIndexed"))]),
    (&CRON_JOB, &[("concurrencyPolicy", Text("Allow")), ("failedJobsHistoryLimit", Number(1)), ("successfulJobsHistoryLimit", Number(3))]),
    (&POD_SPEC, &[("dnsPolicy", Text("ClusterFirst")), ("enableServiceLinks", True), ("hostUsers", True), ("restartPolicy", Text("Always")), ("schedulerName", Text("default-scheduler")), ("terminationGracePeriodSeconds", Number(30))]),
    (&CONTAINER, &[("terminationMessagePath", Text("/dev/termination-log")), ("terminationMessagePolicy", Text("File"))]),
    (&CONTAINER_PORT, &[("protocol", Text("TCP"))]),
    (&PROBE, &[("failureThreshold", Number(3)), ("periodSeconds", Number(10)), ("successThreshold", Number(1)), ("timeoutSeconds", Number(1))]),
    (&HTTP_GET, &[("path", Text("/")), ("scheme", Text("HTTP"))]),
    (&SERVICE, &[("allocateLoadBalancerNodePorts", True), ("externalTrafficPolicy", Text("Cluster")), ("internalTrafficPolicy", Text("Cluster")), ("sessionAffinity", Text("None")), ("type", Text("ClusterIP"))]),
    (&SERVICE_PORT, &[("protocol", Text("TCP"))]),
    (&AUTOSCALER, &[("minReplicas", Number(1))]),
];

/// Fields that mean something with nothing in them.
const SPEAKING: &[&str] = &["allowPrivilegeEscalation", "automountServiceAccountToken", "storageClassName"];

/// Mappings that may be empty, and are then as good as missing. Of others something is required.
const EMPTY: &[&str] = &[
    "affinity",
    "annotations",
    "emptyDir",
    "labels",
    "limits",
    "nodeSelector",
    "requests",
    "resources",
    "rollingUpdate",
    "securityContext",
    "strategy",
    "updateStrategy",
];

/// Numbers whose default is zero.
const ZERO: &[&str] = &["initialDelaySeconds", "minReadySeconds"];

/// Whether a field says what the API server takes for it where it is missing. A volume without a source is an `emptyDir`.
pub(super) fn is_default(mapping: &Mapping, name: &str, value: Node<'_>) -> bool {
    let of_mapping = DEFAULTS.iter().find(|(known, _)| std::ptr::eq(*known, mapping));
    let due = of_mapping.and_then(|(_, fields)| fields.iter().find(|(field, _)| *field == name));
    match (due.map(|(_, due)| due), value.value()) {
        // Keys that are free say something by being there.
        _ if mapping.legal.is_empty() => false,
        (_, Value::Null) => true,
        (Some(Number(due)), Value::Int(number)) => *due == number,
        (Some(Text(due)), Value::Str(text)) => *due == text,
        (Some(True), Value::Bool(given)) => given,
        (None, Value::Int(0)) => ZERO.contains(&name),
        (None, Value::Bool(false) | Value::Str("")) => !SPEAKING.contains(&name),
        (None, Value::Mapping) => {
            value.entries().len() == 0
                && (EMPTY.contains(&name) || name == "selector" && std::ptr::eq(mapping, &raw const SERVICE))
        }
        (None, Value::Sequence) => value.items().len() == 0 && !SPEAKING.contains(&name),
        _ => false,
    }
}
