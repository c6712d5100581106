//! Traffic that does not leave its node.

use std::time::Duration;

use super::twice::writes;
use crate::cluster::platform::image::is_gateway_proxy;
use crate::cluster::{Cluster, ContainerRef, Need, NodeCheck, Obstacle, Of, Twice, WorkloadRef};
use crate::model::{Service, Storage, Volume};
use crate::policy::Version;
use crate::source::Span;

/// KEP-1591: `maxSurge` of a DaemonSet is on from this version on.
const DAEMONSET_SURGE: Version = Version::new(1, 22);

/// A DaemonSet whose update leaves each node without the pod that the node's own traffic goes to.
pub struct NodeGap<'c> {
    /// The Service.
    pub service: Of<'c, Service>,
    /// Its policy: name and place.
    pub policy: (&'static str, Span),
    /// What makes a second pod on the node impossible, such as a port of the host.
    pub obstacle: Option<Obstacle<'c>>,
}

/// The traffic that a policy is about.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum PolicyOf {
    /// `internalTrafficPolicy`: from the cluster's own pods.
    Internal,
    /// `externalTrafficPolicy`: from outside, to a LoadBalancer or a NodePort.
    External,
}

impl Cluster<'_> {
    /// Whether, and to whom, the pod of a DaemonSet is missing on each node during an update.
    pub fn node_gap<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<NodeGap<'c>> {
        if !workload.is_per_node() || self.kubernetes() < DAEMONSET_SURGE || self.strategy_refusal(workload).is_some() {
            return None;
        }
        self.rollout_at(workload, 1).filter(|numbers| numbers.surge == 0)?;
        let mut services = self.services_of(workload).filter(|service| !self.is_left_in_time(workload, *service));
        let (service, policy) = services.find_map(|service| Some((service, self.node_local_policy(service)?)))?;
        let obstacle = if let Twice::No(obstacle) = self.may_run_twice(workload) { Some(obstacle) } else { None };
        let apart = self.keeps_apart(workload).map(|(_, term)| (term.place.place(), "its pods must not share a node"));
        let files = || Some((self.files_of_agent(workload)?, "its files on the node may belong to one pod"));
        let other = apart.or_else(|| self.sign_of_one(workload)).or_else(files);
        let obstacle =
            obstacle.or_else(|| other.map(|(place, why)| Obstacle { need: Need::Other, place, why: why.to_owned() }));
        Some(NodeGap { service, policy, obstacle })
    }

    /// A folder of its node that the pod of a DaemonSet may write to. In that of the logs only Fluentd and Fluent Bit do: they
    /// note there how far they have read.
    /// Source: <https://docs.fluentd.org/input/tail>, `pos_file`; <https://docs.fluentbit.io/manual/data-pipeline/inputs/tail>, `db`
    pub(in crate::cluster) fn files_of_agent(&self, workload: WorkloadRef<'_>) -> Option<Span> {
        let spec = &self.template_of(workload).filter(|_| workload.is_per_node())?.spec;
        let takes_notes = spec.containers.iter().filter_map(|it| it.image_name()).any(|it| it.starts_with("fluent"));
        let is_own = |it: &Volume| matches!(&it.storage, Storage::HostPath(path) if takes_notes || !path.starts_with("/var/log"));
        spec.volumes.iter().find(|volume| is_own(volume) && writes(spec, volume)).map(|volume| volume.place.place())
    }

    /// Whether a load balancer has turned to other nodes before the pod of one stops, and nobody else needs it there.
    fn is_left_in_time(&self, workload: WorkloadRef<'_>, service: Of<'_, Service>) -> bool {
        let Some(check) = self.node_check(service) else { return false };
        let takes = Duration::from_secs(check.seconds.unwrap_or(self.thresholds.minimum_node_delay).unsigned_abs());
        let mut targets = self.containers(workload).filter(|container| self.is_target(*container, service));
        self.local_policy(service, PolicyOf::Internal).is_none()
            && targets.any(|it| {
                let waits = self.hook_of(it).map_or(Duration::ZERO, |hook| hook.delay.lower);
                waits.saturating_add(self.stays_for(it).unwrap_or_default()) >= takes || self.has_open_delay(it)
            })
    }

    /// The policy by which a Service's traffic stays on the node where it arrives.
    pub fn node_local_policy(&self, service: Of<'_, Service>) -> Option<(&'static str, Span)> {
        let policies = [("internalTrafficPolicy", PolicyOf::Internal), ("externalTrafficPolicy", PolicyOf::External)];
        policies.into_iter().find_map(|(name, policy)| Some((name, self.local_policy(service, policy)?)))
    }

    /// Where a Service says that some of its traffic stays on the node where it arrives, if it has such traffic.
    /// Source: kubernetes `pkg/proxy/topology.go`, `CategorizeEndpoints`.
    pub fn local_policy(&self, service: Of<'_, Service>, of: PolicyOf) -> Option<Span> {
        let external = service.is_external() && !self.passes_nodes_by(service);
        let (policy, counts) = match of {
            PolicyOf::Internal => (&service.body.internal_traffic_policy, true),
            PolicyOf::External => (&service.body.external_traffic_policy, external),
        };
        let local = policy.known().is_some_and(|policy| policy == "Local");
        let counts = counts && local && self.carries_traffic(service) && !service.is_headless();
        policy.place().filter(|_| counts)
    }

    /// Istio's gateways behind load balancers that check nodes, with the time for which they go on serving, if that is
    /// over before the load balancer can tell that a node is left without: for these, no port of theirs is declared.
    pub fn gateways_leaving_early(
        &self,
    ) -> impl Iterator<Item = (ContainerRef<'_>, Of<'_, Service>, NodeCheck, Duration)> {
        let gateways = self.all_containers().filter(|container| is_gateway_proxy(container.container));
        gateways.filter(|container| !container.workload.is_per_node()).filter_map(|container| {
            let service = self.services_of(container.workload).find(|service| self.node_check(*service).is_some())?;
            let check = self.node_check(service)?;
            let annotations = &self.template_of(container.workload)?.annotations;
            let told = annotations.value("proxy.istio.io/config").unwrap_or("");
            if annotations.incomplete || told.contains("EXIT_ON_ZERO") {
                return None;
            }
            let drain = self.proxy_drain(container.workload).map(|drain| drain.serves);
            let drain = drain.or_else(|| self.stays_for(container))?;
            let waits = match self.hook_of(container) {
                Some(hook) => hook.delay.upper?,
                None if self.has_hook(container) => return None,
                None => Duration::ZERO,
            };
            let takes = check.seconds.unwrap_or(self.thresholds().minimum_node_delay);
            let serves = waits.saturating_add(drain);
            (serves < Duration::from_secs(takes.unsigned_abs())).then_some((container, service, check, serves))
        })
    }

    /// A workload behind a Service, not on every node, whose pods stop before a load balancer that sends to nodes can tell
    /// that one is left without. Not where it sends to the pods themselves, or follows the endpoints.
    pub fn empties_nodes_early<'c>(&'c self, service: Of<'c, Service>) -> Option<WorkloadRef<'c>> {
        let by_hand = service.kind.known().is_some_and(|kind| kind == "NodePort");
        let check = self.node_check(service).filter(|_| !by_hand);
        let takes = match check {
            Some(check) => check.seconds.unwrap_or(self.thresholds().minimum_node_delay),
            None if by_hand => self.thresholds().minimum_node_delay,
            None => return None,
        };
        let takes = Duration::from_secs(takes.unsigned_abs());
        let workload = self.leaves_nodes_empty(service)?;
        let mut targets = self.containers(workload).filter(|container| self.is_target(*container, service)).peekable();
        targets.peek()?;
        let early = targets.any(|container| self.longest_delay(container).is_some_and(|delay| delay < takes));
        early.then_some(workload)
    }

    /// A workload behind a Service that does not run on every node, if none behind it does.
    pub fn leaves_nodes_empty<'c>(&'c self, service: Of<'c, Service>) -> Option<WorkloadRef<'c>> {
        if !self.selection_is_certain(service.id) || self.workloads_of_service(service).any(|one| one.is_per_node()) {
            return None;
        }
        self.workloads_of_service(service).find(WorkloadRef::is_replicated)
    }
}
