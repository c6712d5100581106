//! What else happens when something begins to count that was dropped or refused so far.

use crate::cluster::relations::exposure::declares;
use crate::cluster::{Cluster, Need, Of, WorkloadRef};
use crate::finding::Finding;
use crate::model::{Autoscaler, AutoscalerKind, Body, Object};
use crate::repair::{Change, Repair, Value};
use crate::source::Span;

/// Fields with which a program that runs without them may not start, or never be Ready.
const RESTRICTING: &[&str] = &[
    "capabilities",
    "drop",
    "limits",
    "nodeSelector",
    "readOnlyRootFilesystem",
    "readinessProbe",
    "requests",
    "resources",
    "runAsGroup",
    "runAsNonRoot",
    "runAsUser",
    "securityContext",
];

impl Cluster<'_> {
    /// Adds to the help of a finding about a field that does not count what mending it costs, and leaves that to a person.
    pub fn minding_the_field(&self, mut finding: Finding) -> Finding {
        let field = finding.repair.as_ref().and_then(woken_field);
        // To remove what does not count changes nothing.
        if field.is_none() && finding.repair.is_some() {
            return finding;
        }
        // A sidecar that it needs may then stop before it.
        let has_company = |it: WorkloadRef<'_>| {
            self.containers(it).any(|other| !other.span.contains(finding.span) && self.serves_siblings(other))
        };
        let delays_one = field == Some("preStop") && self.workload_at(finding.span).is_some_and(has_company);
        if let Some(caution) = self.cost_of_field(field, finding.span) {
            // Whether the number does harm shows when the fix is tried.
            let minds = |it| self.minds_more(it) || self.is_scaled(it);
            let is_tried = field == Some("replicas") && !self.workload_at(finding.span).is_some_and(minds);
            finding.help = finding.help.map(|help| format!("{help}; {caution}"));
            finding.repair = finding.repair.filter(|_| is_tried);
        }
        finding.repair = finding.repair.map(|repair| repair.risky_if(delays_one));
        finding
    }

    fn cost_of_field(&self, field: Option<&str>, place: Span) -> Option<&'static str> {
        const ANEW: &str = "an object that exists without the field has to be created anew for that";
        const SAVING: &str = "if it runs as it is, save its data first: they go with the pod";
        match field {
            Some("clusterIP" | "storageClassName" | "volumeClaimTemplates") => return Some(ANEW),
            Some("namespace") => return Some("what was created without the field stays where it is, with its data"),
            Some("targetPort") if self.is_heard_without_target(place) => {
                return Some(
                    "but its pods declare the number of `port`: remove the field unless they listen on this one",
                );
            }
            Some("minAvailable") if self.guards_one_pod(place) => {
                return Some("but of one pod that lets none go: write `maxUnavailable: 1` instead");
            }
            _ => {}
        }
        let workload = self.workload_at(place).filter(WorkloadRef::is_long_running)?;
        if workload.selector.as_ref().is_some_and(|it| it.span.contains(place) && !it.is_empty() && !it.is_flat) {
            return Some("but where it runs already, remove what does not count: a selector cannot be changed");
        }
        let pod = workload.template.as_ref()?;
        let has_storage =
            || !pod.spec.claims.is_empty() || workload.claim_templates > 0 || self.has_files_on_node(workload);
        match field {
            Some("podManagementPolicy" | "serviceName") => Some(ANEW),
            Some("hostPath" | "persistentVolumeClaim") => {
                Some("if it runs without the field, save its data first: they are in an `emptyDir`")
            }
            Some("volumeMounts") if has_storage() => Some(SAVING),
            Some("subPath" | "subPathExpr") if has_storage() => Some(
                "if it runs without the field, whatever it has written is at the top of the volume: move that first",
            ),
            Some("replicas") if self.is_scaled(workload) => {
                Some("but an autoscaler decides: remove the field instead, or each apply sets the number back")
            }
            Some("replicas") => {
                let harms = self.may_run_twice(workload).obstacle().is_some_and(|it| it.harms());
                harms.then_some("it has one pod so far, and a second one may do harm")
            }
            _ if pod.block.span.contains(place) && self.store_in_pod(workload).is_some() => Some(SAVING),
            Some("env" | "envFrom") if self.store_of(workload).is_some() && has_storage() => {
                Some("if it runs without these variables, make sure that none names another folder for its data")
            }
            Some("hostPort") => Some("see first that each pod finds a node with it, and one more during an update"),
            Some("ordinals") if workload.claim_templates > 0 => {
                Some("if it runs without the field, its pods get other numbers, and with them other volumes")
            }
            Some("livenessProbe" | "startupProbe") => {
                Some("try the probe first: it has never run, and restarts each pod that fails it")
            }
            Some(field) if RESTRICTING.contains(&field) && self.is_unserved_while_stopping(workload) => {
                Some("see first that it starts with that: its old pod is gone by then")
            }
            _ => None,
        }
    }

    /// Whether an autoscaler works on a workload.
    fn is_scaled(&self, workload: WorkloadRef<'_>) -> bool {
        self.autoscalers_of(workload).any(|it| self.decides(it))
    }

    /// Whether the budget around a place is for a single pod.
    fn guards_one_pod(&self, place: Span) -> bool {
        let Some(budget) = self.object_at(place).and_then(|it| self.budget_of(it.id)) else { return false };
        self.workloads_of_budget(budget).map(|it| self.replicas_of(it).lowest).sum::<Option<i64>>() == Some(1)
    }

    /// Whether the port of a Service around a place leads to one that its pods declare.
    fn is_heard_without_target(&self, place: Span) -> bool {
        let Some(Of { id, object, .. }) = self.object_at(place) else { return false };
        let Body::Service(body) = &object.body else { return false };
        let mut containers = self.workloads_of_service(Of { id, object, body }).flat_map(|it| self.containers(it));
        let port = body.ports.iter().find(|port| port.place.span.contains(place));
        port.is_some_and(|port| containers.any(|container| declares(container, port)))
    }

    /// The same as [`Self::minding_the_field`] for a number of replicas, or a `paused`, that is written as a text.
    pub fn minding_the_value(&self, mut finding: Finding) -> Finding {
        let Some(workload) = self.workload_at(finding.span) else { return finding };
        let Some([Change::Set { value, .. }]) = finding.repair.as_ref().map(|it| it.changes.as_slice()) else {
            return finding;
        };
        let is_there = |field: Option<Span>| field.is_some_and(|at| at.contains(finding.span));
        let is_count = is_there(workload.replicas.place());
        let harm = match value {
            Value::Int(0) if is_count && self.exposure_of(workload).is_some() => "that stops all pods which run",
            Value::Int(2..) if is_count && self.minds_more(workload) => "a second pod may do harm",
            Value::Bool(true) if is_there(workload.paused.place()) => "then no update starts a pod",
            _ => return finding,
        };
        finding.help = finding.help.map(|help| format!("{help}; but {harm}"));
        (finding.repair, finding.by_hand) = (None, Some(harm));
        finding
    }

    /// Whether more speaks against several pods than a claim that is not in sight, and may be one for many.
    fn minds_more(&self, workload: WorkloadRef<'_>) -> bool {
        self.may_run_twice(workload).obstacle().is_some_and(|it| it.harms() && !matches!(it.need, Need::Volume))
    }

    /// The same as [`Self::minding_the_field`] for a value for which an autoscaler is refused.
    pub fn minding_the_autoscaler(&self, mut finding: Finding) -> Finding {
        let Some(whole @ Of { id, object, .. }) = self.object_at(finding.span) else { return finding };
        let Body::Autoscaler(body) = &object.body else { return finding };
        let autoscaler = Of { id, object, body: &**body };
        if let Some(harm) = self.harm_once_served(whole) {
            (finding.help, finding.repair) = (finding.help.map(|help| format!("{help}; {harm}")), None);
        }
        let workload = self.workload_of_autoscaler(autoscaler);
        let pods = workload.map(|it| self.replicas_of(it).declared.unwrap_or(i64::MAX));
        let least = match finding.repair.as_ref().map(|it| it.changes.as_slice()) {
            Some([Change::Set { value: Value::Int(least), .. }])
                if autoscaler.min.place().is_some_and(|at| at.contains(finding.span)) =>
            {
                Some(*least)
            }
            _ => autoscaler.minimum(),
        };
        if finding.repair.is_some()
            && let Some(step) = workload.and_then(|it| self.step_for_minimum(it, pods?, least?.max(1)))
        {
            (finding.help, finding.repair) = (finding.help.map(|help| format!("{help}; {step}")), None);
        }
        let may_take_pods = autoscaler.max.known().is_none() && pods > Some(1);
        finding.repair = finding.repair.map(|repair| repair.risky_if(may_take_pods));
        finding
    }

    /// What has to come with an autoscaler that begins to work on so many pods, and may leave too few of them.
    pub fn step_for_minimum(&self, workload: WorkloadRef<'_>, pods: i64, least: i64) -> Option<String> {
        let of_budgets = self.fewest_for_budgets(workload).map(|enough| (enough, "the budget may block drains"));
        let mut needs = of_budgets.into_iter().chain((least == 1).then_some((2, "it may leave one pod")));
        let (enough, harm) = needs.find(|&(enough, _)| least < enough && enough <= pods)?;
        Some(format!("raise its minimum to {enough} with that, or {harm}"))
    }

    /// What speaks against an autoscaler that would begin to work on a workload, whatever its numbers of today are.
    pub(crate) fn caution_with_autoscaler(
        &self,
        workload: WorkloadRef<'_>,
        autoscaler: Of<'_, Autoscaler>,
    ) -> Option<&'static str> {
        let is_woken = autoscaler.kind != AutoscalerKind::ScaledObject || autoscaler.goes_by_clock();
        if self.quorum_of(workload).is_some() {
            Some("but better delete it: the members of a group that votes do not come and go with the load")
        } else if !is_woken && autoscaler.minimum() == Some(0) && self.exposure_of(workload).is_some() {
            Some("raise its minimum with that: it may leave no pod, and no request starts one")
        } else {
            None
        }
    }

    /// Whether the workload around a place would get requests that are meant for another one, as soon as it runs.
    pub(crate) fn would_take_traffic(&self, place: Span) -> bool {
        self.workload_at(place).is_some_and(|workload| self.takes_traffic_of_others(workload))
    }

    /// An autoscaler that works on a workload today, and that another one would not replace.
    pub fn rival_over(&self, workload: WorkloadRef<'_>, other: &Object) -> Option<Of<'_, Autoscaler>> {
        self.autoscalers_of(workload).find(|it| !it.object.is_called_as(other) && self.decides(*it))
    }

    /// What to mind where an object that is refused today would block drains, take pods away, or add one where one may run.
    pub fn harm_once_served(&self, Of { id, object, .. }: Of<'_, Object>) -> Option<String> {
        match &object.body {
            Body::Budget(body) => {
                let budget = Of { id, object, body: &**body };
                self.would_block_once_valid(budget)
                    .then(|| "change its amount with that, which allows no eviction".to_owned())
                    .or_else(|| self.step_for_placeholder(budget, self.workloads_of_budget(budget)))
            }
            Body::Autoscaler(body) => {
                let workload = self.named_by(Of { id, object, body }, body.target.as_ref()?)?;
                if let Some(rival) = self.rival_over(workload, object) {
                    return Some(format!("but keep only one of it and {}", rival.title()));
                }
                match self.replicas_of(workload).declared {
                    Some(pods @ 2..) => {
                        let most = body.max.known().filter(|most| **most < pods)?;
                        Some(format!("it then leaves at most {most} of {pods} pods"))
                    }
                    _ => self
                        .may_need_turns(workload)
                        .then(|| "first make sure that two pods may run at once".to_owned()),
                }
            }
            _ => None,
        }
    }
}

/// The field that counts after a repair, by its new name or in its new place.
pub(crate) fn woken_field(repair: &Repair) -> Option<&str> {
    repair.changes.iter().find_map(|change| match change {
        Change::Replace { key, .. } => Some(key.as_str()),
        Change::Move { to, .. } => to.path.last().map(String::as_str),
        _ => None,
    })
}
