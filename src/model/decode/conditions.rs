//! What a field needs beyond its type before it may begin to count.
//!
//! Source: kubernetes `pkg/apis/{core,apps,batch,autoscaling,networking}/validation/validation.go`.

use std::iter::successors;
use std::net::IpAddr;

use super::At;
use crate::model::api;
use crate::yaml::{Node, Value};

/// Why nobody should write a field of a type into the mapping `around` it, whatever its value.
pub(super) fn futile(owner: &str, name: &str, around: Node<'_>) -> Option<String> {
    const WRITTEN: &[&str] =
        &["annotations", "finalizers", "generateName", "labels", "name", "namespace", "ownerReferences"];
    let is_own =
        matches!((owner, name), ("", "status") | ("PodSpec", "overhead" | "priority") | ("JobSpec", "selector"))
            || owner == "ObjectMeta" && !WRITTEN.contains(&name);
    if is_own {
        return Some(format!("`{name}` is for the cluster to write"));
    }
    let is_old = || {
        let version = above(around, "apiVersion").and_then(Node::as_str);
        version.is_some_and(|it| it == "autoscaling/v1" || it.contains("v1beta"))
    };
    let is_gone = !owner.is_empty() && api::member(owner, name).is_none() && !is_old();
    is_gone.then(|| format!("only older versions of the API have `{name}`"))
}

/// What speaks against a `value` in a field of a type, in the mapping `around` it.
pub(super) fn unmet(owner: &str, at: At<'_>, value: Value<'_>, around: Node<'_>) -> Option<&'static str> {
    let field = Field { owner, at, value, around };
    if value == Value::Null || at.is_placeholder() {
        return None;
    }
    field.of_workload().or_else(|| field.of_pod()).or_else(|| field.of_network())
}

struct Field<'t> {
    owner: &'t str,
    at: At<'t>,
    value: Value<'t>,
    around: Node<'t>,
}

impl<'t> Field<'t> {
    fn of_workload(&self) -> Option<&'static str> {
        const DEADLINE: &str = "`progressDeadlineSeconds` has to be above `minReadySeconds`";
        Some(match (self.at.name, self.value) {
            ("paused" | "suspend", Value::Bool(true)) => "it then starts no new pods",
            ("replicas", Value::Int(0)) => "that stops all pods which run",
            ("minReadySeconds", Value::Int(seconds))
                if self.owner == "DeploymentSpec" && seconds >= self.number_above("progressDeadlineSeconds", 600) =>
            {
                DEADLINE
            }
            ("progressDeadlineSeconds", Value::Int(seconds)) if seconds <= self.number_above("minReadySeconds", 0) => {
                DEADLINE
            }
            ("minReplicas", Value::Int(pods)) if pods > self.number_above("maxReplicas", pods) => {
                "`maxReplicas` may not be below it"
            }
            ("timeZone", Value::Str(zone)) if zone != "UTC" && !zone.contains('/') => {
                "it takes a name such as `Europe/Berlin`"
            }
            _ => return None,
        })
    }

    fn of_pod(&self) -> Option<&'static str> {
        let may_end = || matches!(self.text_above("kind"), "CronJob" | "Job" | "Pod");
        let is_resource = |name: &str| {
            matches!(name, "cpu" | "ephemeral-storage" | "memory")
                || name.starts_with("hugepages-")
                || name.contains('/')
        };
        Some(match (self.owner, self.at.name, self.value) {
            ("PodSpec", "restartPolicy", Value::Str("Never" | "OnFailure"))
            | ("PodSpec", "activeDeadlineSeconds", _)
                if !may_end() =>
            {
                "only a Job or a bare Pod may have that"
            }
            ("PodSpec", "dnsPolicy", Value::Str("None")) if self.around.get("dnsConfig").is_none() => {
                "`None` needs a `dnsConfig`"
            }
            ("PodSpec", "hostname" | "subdomain", Value::Str(name)) if !is_name(name, "-") => {
                "it takes only small letters, digits and dashes"
            }
            ("PodSpec", "affinity", _) | ("Affinity", "podAffinity" | "podAntiAffinity", _) if self.binds_to_pods() => {
                "each pod then waits for a node that its required terms allow, and an update for one more"
            }
            (_, "runAsNonRoot", Value::Bool(true)) if self.number_above("runAsUser", 1) == 0 => {
                "the kubelet then starts no container with `runAsUser: 0`"
            }
            ("PodSpec", "terminationGracePeriodSeconds", Value::Int(..30)) => {
                "its pods then have less time to stop than the 30 s of the default"
            }
            ("PodSpec", "nodeName", _) => "its pods can then run on no other node",
            ("HTTPGetAction" | "TCPSocketAction", "host", _) => {
                "the kubelet then asks that `host`, as its node knows it, and not the pod"
            }
            ("SleepAction", "seconds", Value::Int(seconds))
                if seconds > self.number_above("terminationGracePeriodSeconds", 30) =>
            {
                "`terminationGracePeriodSeconds` has to be longer than the sleep"
            }
            ("ResourceRequirements", "limits" | "requests", _)
                if !self.at.node.entries().all(|it| is_resource(it.key)) =>
            {
                "resources are called `cpu`, `memory`, or with a domain, as `nvidia.com/gpu` is"
            }
            ("VolumeMount", "subPath" | "subPathExpr", Value::Str(path)) if path.starts_with('/') => {
                "a path within a volume may not begin with `/`"
            }
            ("Toleration", "tolerationSeconds", _) if self.text_above("effect") != "NoExecute" => {
                "`tolerationSeconds` needs `effect: NoExecute`"
            }
            ("TopologySpreadConstraint", "minDomains", _)
                if self.text_above("whenUnsatisfiable") != "DoNotSchedule" =>
            {
                "`minDomains` needs `whenUnsatisfiable: DoNotSchedule`"
            }
            _ => return None,
        })
    }

    /// Whether it is an affinity to pods or against them with a required term, or has one.
    fn binds_to_pods(&self) -> bool {
        let inner = ["podAffinity", "podAntiAffinity"].into_iter().filter_map(|key| self.at.node.at(&[key]));
        inner.chain([self.at.node]).any(|it| it.get("requiredDuringSchedulingIgnoredDuringExecution").is_some())
    }

    fn of_network(&self) -> Option<&'static str> {
        let is_balanced = || self.text_above("type") == "LoadBalancer";
        let is_on_nodes = || is_balanced() || self.text_above("type") == "NodePort";
        let mut texts = self.at.node.items().chain([self.at.node]).filter_map(Node::as_str);
        Some(match (self.at.name, self.value) {
            ("nodePort" | "externalTrafficPolicy", _) if !is_on_nodes() => {
                "that needs `type: NodePort` or `LoadBalancer`"
            }
            (
                "allocateLoadBalancerNodePorts"
                | "healthCheckNodePort"
                | "loadBalancerClass"
                | "loadBalancerSourceRanges",
                _,
            ) if !is_balanced() => "that needs `type: LoadBalancer`",
            ("healthCheckNodePort" | "nodePort", Value::Int(port)) if !(30000..=32767).contains(&port) => {
                "most clusters only have the node ports 30000 to 32767"
            }
            ("clusterIP" | "externalIPs" | "hostIP" | "loadBalancerIP", _)
                if texts.any(|it| !matches!(it, "" | "None") && it.parse::<IpAddr>().is_err()) =>
            {
                "it takes an IP address"
            }
            ("loadBalancerSourceRanges", _) if texts.any(|it| !it.contains('/')) => {
                "it takes ranges such as `10.0.0.0/8`"
            }
            ("host", Value::Str(host)) if !is_name(host, "*-.") => "`host` takes only a name, in small letters",
            _ => return None,
        })
    }

    fn text_above(&self, name: &str) -> &'t str {
        above(self.around, name).and_then(Node::as_str).unwrap_or_default()
    }

    fn number_above(&self, name: &str, default: i64) -> i64 {
        if let Some(Value::Int(number)) = above(self.around, name).map(Node::value) { number } else { default }
    }
}

/// A field of a mapping, or of the nearest one around it that has it.
fn above<'t>(mapping: Node<'t>, name: &str) -> Option<Node<'t>> {
    successors(Some(mapping), |it| it.mapping_above()).find_map(|it| Some(it.get(name)?.value))
}

/// Whether a text has only small letters, digits and some marks.
fn is_name(text: &str, marks: &str) -> bool {
    text.chars().all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || marks.contains(it))
}
