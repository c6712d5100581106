//! From manifests to a cluster in which they run: what nobody wrote down is assumed, and said.

mod needs;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use foldhash::HashMap;

use self::needs::{plain_needs, ports};
use super::live::Live;
use super::places::{HOSTNAME, REGION, ZONE};
use super::state::{
    Budget, Claim, Condition, Limit, Makes, Needs, Never, Node, Operator, Pod, Room, Service, Spread, Start, State,
    Term, Time, Workload,
};
use super::table::number;
use crate::cluster::{self, Cluster, Floor, StrategyRefusal, WorkloadRef};
use crate::lint::Applied;
use crate::model::{self, Amount, WorkloadKind};

/// What no manifest says.
#[derive(Clone, Debug)]
pub struct Assumptions {
    /// How many nodes there are.
    pub nodes: u32,
    /// The CPUs of each; `None`: enough.
    pub cpu: Option<i64>,
    /// From its node on until a pod's programs answer.
    pub starts: Duration,
    /// From the stop signal on until they have ended.
    pub stops: Duration,
    /// Workloads whose pods never become ready: of each, all of them or only one.
    pub never_ready: Vec<(String, Never)>,
    /// Jobs that run when the upgrade begins, and for how long; the others have ended.
    pub running: Vec<(String, Option<Duration>)>,
}

impl Default for Assumptions {
    fn default() -> Self {
        Self {
            nodes: 3,
            cpu: None,
            starts: Duration::from_secs(4),
            stops: Duration::from_secs(1),
            never_ready: Vec::new(),
            running: Vec::new(),
        }
    }
}

/// More than all pods together ask for.
const LARGE: i64 = 1 << 50;

/// From its node on until a pod's containers run, if their images are there.
const CREATION: Duration = Duration::from_secs(1);

/// Where something comes from: which of all that is applied, and its number there.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq)]
pub struct Origin {
    /// The place in the list of what is applied.
    pub applied: usize,
    /// The number in its index.
    pub id: u32,
}

/// A cluster, and where its parts come from.
#[derive(Clone, Debug, Default)]
pub struct Model {
    /// The cluster.
    pub state: State,
    /// The origin of each workload.
    pub workloads: Vec<Origin>,
    /// The origin of each budget.
    pub budgets: Vec<Origin>,
    /// Workloads whose number of pods is only known later.
    pub unknown: Vec<String>,
    /// Workloads that the API server refuses.
    pub refused: Vec<String>,
    /// What is left out because it is an alternative to something that is played.
    pub alternatives: Vec<String>,
    /// Options that name a workload which is not there.
    pub unused: Vec<String>,
}

impl Model {
    /// How many nodes are replaced.
    pub fn nodes(&self) -> u32 {
        number(self.state.nodes.rows().filter(|(_, node)| !node.stays).count())
    }
}

/// Puts into one cluster all that is applied. Of what runs, nodes and pods are known.
pub fn assume(applied: &[Applied<'_>], assumptions: &Assumptions, live: Option<&Live>) -> Model {
    let mut builder = Builder {
        assumptions,
        model: Model::default(),
        terms: HashMap::default(),
        taken: BTreeSet::new(),
        firsts: BTreeMap::new(),
        is_live: false,
    };
    let mut order: Vec<(usize, &Applied<'_>)> = applied.iter().enumerate().collect();
    order.sort_by_key(|(_, applied)| applied.purpose);
    for (place, applied) in order {
        builder.add(place, applied);
    }
    match live {
        Some(live) => builder.take_over(live),
        None => builder.make_nodes(),
    }
    let state = &builder.model.state;
    let is_there = |name: &&String| state.workloads.rows().any(|(_, workload)| workload.is_called(name));
    let named = assumptions.never_ready.iter().map(|(name, _)| name);
    let named = named.chain(assumptions.running.iter().map(|(name, _)| name));
    builder.model.unused = named.filter(|name| !is_there(name)).cloned().collect();
    builder.model
}

struct Builder<'a> {
    assumptions: &'a Assumptions,
    model: Model,
    terms: HashMap<(String, Vec<u32>), u32>,
    /// Names of workloads, as only one of a name can be in a cluster.
    taken: BTreeSet<(String, String, String)>,
    /// The number of the first pod of each workload.
    firsts: BTreeMap<u32, u32>,
    is_live: bool,
}

/// The workloads, or the claims, of an index, by their numbers there and here.
type Numbers = BTreeMap<u32, u32>;

impl Builder<'_> {
    fn add(&mut self, place: usize, applied: &Applied<'_>) {
        let cluster = applied.cluster();
        let name_of = |workload: WorkloadRef<'_>| {
            let object = workload.object;
            (namespace(object), object.kind.value.clone(), object.name().to_owned())
        };
        self.is_live = applied.is_live;
        let all: Vec<WorkloadRef<'_>> = cluster.workloads().filter(|workload| runs(cluster, *workload)).collect();
        if !applied.name.is_empty() && all.iter().any(|workload| self.taken.contains(&name_of(*workload))) {
            self.model.alternatives.push(applied.name.to_owned());
            return;
        }
        let mut numbers = Numbers::new();
        for workload in all {
            let title = || name_of(workload).2;
            if !self.is_live && is_refused(cluster, workload) {
                self.model.refused.push(title());
            } else if !self.taken.insert(name_of(workload)) {
                self.model.alternatives.push(title());
            } else if let Some(replicas) = replicas(cluster, workload, self.is_live) {
                let id = self.model.state.workloads.add(self.workload(cluster, workload, replicas));
                self.model.workloads.push(Origin { applied: place, id: workload.id });
                let first = workload.first_ordinal.or(0).and_then(|first| u32::try_from(first).ok());
                self.firsts.insert(id, first.unwrap_or(0));
                numbers.insert(workload.id, id);
            } else {
                self.model.unknown.push(title());
            }
        }
        let mut claims = Numbers::new();
        for blocking in cluster.self_blocking_webhooks() {
            if let Some(id) = numbers.get(&blocking.workload.id) {
                self.model.state.workloads[*id].shuts_itself_out = true;
            }
        }
        for (&from, &id) in &numbers {
            if let Some(workload) = cluster.workload_of(from) {
                self.model.state.workloads[id].needs = self.needs(cluster, workload, &numbers, &mut claims);
            }
        }
        self.add_budgets(place, cluster, &numbers);
        for service in cluster.services() {
            let is_external = service.kind.known().is_some_and(|kind| kind == "ExternalName");
            if service.selector.is_none() || is_external {
                continue;
            }
            let name = service.object.name().to_owned();
            let id = self.model.state.services.add(Service { namespace: namespace(service.object), name });
            for workload in cluster.workloads_of_service(service).filter_map(|workload| numbers.get(&workload.id)) {
                self.model.state.workloads[*workload].services.push(id);
            }
        }
    }

    fn add_budgets(&mut self, place: usize, cluster: &Cluster<'_>, numbers: &Numbers) {
        for budget in cluster.budgets().filter(|budget| cluster.budget_refusal(*budget).is_none()) {
            let limit = match budget.limit() {
                cluster::Limit::MinAvailable(amount) => match amount.value {
                    Amount::Count(count) => Limit::Ready(count),
                    Amount::Percent(percent) => Limit::ReadyPercent(percent),
                    Amount::Text(_) => continue,
                },
                cluster::Limit::MaxUnavailable(amount) => match amount.value {
                    Amount::Count(count) => Limit::Missing(count),
                    Amount::Percent(percent) => Limit::MissingPercent(percent),
                    Amount::Text(_) => continue,
                },
                cluster::Limit::Neither => Limit::Neither,
                cluster::Limit::Unknown => {
                    self.model.unknown.push(budget.object.name().to_owned());
                    continue;
                }
            };
            let guarded = cluster.workloads_of_budget(budget).filter_map(|workload| numbers.get(&workload.id).copied());
            let workloads: Vec<u32> = guarded.collect();
            let lets_unready_go = budget.unhealthy_policy.known().is_some_and(|policy| policy == "AlwaysAllow");
            let name = budget.object.name().to_owned();
            let found = Budget {
                namespace: namespace(budget.object),
                name,
                limit,
                lets_unready_go,
                workloads: workloads.clone(),
            };
            let id = self.model.state.budgets.add(found);
            self.model.budgets.push(Origin { applied: place, id: budget.id });
            for workload in workloads {
                self.model.state.workloads[workload].budgets.push(id);
            }
        }
    }

    fn workload(&self, cluster: &Cluster<'_>, workload: WorkloadRef<'_>, replicas: u32) -> Workload {
        let Assumptions { starts, stops, never_ready, running, .. } = self.assumptions;
        let mut found = Workload {
            namespace: namespace(workload.object),
            kind: workload.object.kind.value.clone(),
            name: workload.object.name().to_owned(),
            replicas,
            ..Workload::default()
        };
        let (ends_after, ends_by) = cluster.gone_after(workload, *stops);
        let ready_after = CREATION + cluster.ready_after(workload, starts.saturating_sub(CREATION));
        let slowest = cluster.slowest_start(workload).map(|start| Duration::from_secs(start.seconds.unsigned_abs()));
        let never = never_ready.iter().find(|(name, _)| found.is_called(name)).map(|(_, never)| *never);
        found.start = Start {
            runs_after: time(CREATION),
            ready_after: time(ready_after),
            ready_by: time(ready_after.max(slowest.unwrap_or_default())),
            never: never.unwrap_or_default(),
        };
        (found.ends_after, found.ends_by) = (time(ends_after), time(ends_by));
        let quorum =
            cluster.quorum_of(workload).map(|quorum| quorum.members - quorum.tolerates - i64::from(quorum.arbiter));
        found.quorum = quorum.and_then(|least| u32::try_from(least).ok()).unwrap_or(1).max(1);
        found.min_ready = time(seconds(workload.min_ready_seconds.or(0)));
        let runs_for = running.iter().find(|(name, _)| found.is_called(name));
        found.makes = makes(workload, runs_for.map(|(_, seconds)| seconds.map_or(Time::MAX, time)));
        found
    }

    fn needs(
        &mut self,
        cluster: &Cluster<'_>,
        workload: WorkloadRef<'_>,
        numbers: &Numbers,
        claims: &mut Numbers,
    ) -> Needs {
        let Some(template) = cluster.template_of(workload) else { return Needs::default() };
        let spec = &template.spec;
        let mut needs = plain_needs(spec, self.is_live);
        needs.ports = ports(spec);
        needs.own_volumes = cluster.own_volumes(workload);
        let affinity = &spec.affinity;
        for term in &affinity.anti_required {
            needs.apart.extend(self.term(term.topology_key.known(), &pods_of(cluster, workload, term), numbers));
        }
        // A pod is one to be with only if all terms mean it.
        let meant: Vec<_> = affinity.with_required.iter().map(|term| pods_of(cluster, workload, term)).collect();
        let is_meant = |pod: &WorkloadRef<'_>| meant.iter().all(|pods| pods.iter().any(|other| other.id == pod.id));
        let company: Vec<_> = meant.first().into_iter().flatten().copied().filter(is_meant).collect();
        for term in &affinity.with_required {
            needs.together.extend(self.term(term.topology_key.known(), &company, numbers));
        }
        for (terms, sign) in [(&affinity.with_preferred, 1), (&affinity.anti_preferred, -1)] {
            for wish in terms {
                let term = self.term(wish.topology_key.known(), &pods_of(cluster, workload, wish), numbers);
                needs.wishes.extend(term.map(|term| (term, sign * wish.weight)));
            }
        }
        let is_known = |key: &&String| self.is_live || [HOSTNAME, ZONE, REGION].contains(&key.as_str());
        let known =
            spec.spread.iter().filter(|constraint| constraint.topology_key.known().is_some_and(|key| is_known(&key)));
        for constraint in known.collect::<Vec<_>>() {
            let selector = constraint.selector.as_ref().filter(|selector| !selector.is_empty());
            let pods = selector.map(|selector| cluster.pods_like(workload, selector, &constraint.label_keys));
            let says = |field: &model::Field<String>, word: &str| field.known().is_some_and(|known| known == word);
            if let Some(term) = self.term(constraint.topology_key.known(), &pods.unwrap_or_default(), numbers) {
                needs.spread.push(Spread {
                    term,
                    skew: constraint.max_skew.or(1).unwrap_or(1),
                    is_strict: !says(&constraint.when_unsatisfiable, "ScheduleAnyway"),
                    min_domains: constraint.min_domains.or(1).and_then(|least| u32::try_from(least).ok()).unwrap_or(1),
                    ignores_affinity: says(&constraint.node_affinity_policy, "Ignore"),
                    honors_taints: says(&constraint.node_taints_policy, "Honor"),
                });
            }
        }
        for shared in cluster.shared_claims(workload) {
            let all = &mut self.model.state.claims;
            let add = || all.add(Claim { reach: shared.reach, by_pod: shared.by_pod });
            needs.claims.push(*claims.entry(shared.claim.id).or_insert_with(add));
        }
        needs
    }

    /// The number of a term; terms that mean the same are one.
    fn term(&mut self, key: Option<&String>, pods: &[WorkloadRef<'_>], numbers: &Numbers) -> Option<u32> {
        let key = key?.clone();
        let mut workloads: Vec<u32> = pods.iter().filter_map(|workload| numbers.get(&workload.id).copied()).collect();
        workloads.sort_unstable();
        workloads.dedup();
        let state = &mut self.model.state;
        let add = |(key, workloads): &(String, Vec<u32>)| {
            state.terms.add(Term { key: key.clone(), workloads: workloads.clone() })
        };
        Some(*self.terms.entry((key, workloads)).or_insert_with_key(add))
    }

    /// Takes over the nodes and pods of a cluster that runs.
    fn take_over(&mut self, live: &Live) {
        let state = &mut self.model.state;
        let nodes: BTreeMap<&str, u32> =
            live.nodes.iter().map(|node| (node.name.as_str(), state.nodes.add(node.clone()))).collect();
        let owners: BTreeMap<(String, String, String), u32> = state
            .workloads
            .rows()
            .map(|(id, found)| ((found.namespace.clone(), found.kind.clone(), found.name.clone()), id))
            .collect();
        for pod in &live.pods {
            let (namespace, kind, name) = pod.owner.clone();
            let namespace = if namespace == "default" { String::new() } else { namespace };
            let Some(&workload) = owners.get(&(namespace, kind, name)) else { continue };
            let node = pod.node.as_deref().and_then(|name| nodes.get(name).copied());
            let runs = matches!(pod.condition, Condition::Ready | Condition::Unready);
            if let Makes::Job { runs_for, .. } = &mut state.workloads[workload].makes
                && runs
            {
                *runs_for = Some(Time::MAX);
            }
            let first = self.firsts.get(&workload).copied().unwrap_or(0);
            let member = if state.workloads[workload].is_stateful() { pod.ordinal().saturating_sub(first) } else { 0 };
            state.pods.push(Pod { workload, member, node, condition: pod.condition });
        }
    }

    /// Makes the nodes that nobody wrote down, in the zones and with the names that the manifests ask for.
    fn make_nodes(&mut self) {
        let (mut zones, mut names) = (BTreeSet::new(), BTreeSet::new());
        for (_, workload) in self.model.state.workloads.rows() {
            let needs = &workload.needs;
            let wished = needs.node_wishes.iter().flat_map(|(_, all)| all);
            for one in needs.alternatives.iter().flatten().chain(wished) {
                if one.key == ZONE {
                    zones.extend(one.values.iter().cloned());
                } else if one.operator == Operator::In {
                    names.extend(one.values.iter().cloned());
                }
            }
            for (key, value) in &needs.labels {
                if key == ZONE { &mut zones } else { &mut names }.insert(value.clone());
            }
            names.extend(needs.node.clone());
        }
        let count = self.assumptions.nodes.max(1);
        let mut all: Vec<String> = (1..=count).map(|number| format!("node-{number}")).collect();
        names.retain(|name| !all.contains(name));
        // The last ones have the names that somebody asks for.
        for (place, name) in all.iter_mut().rev().zip(names) {
            *place = name;
        }
        let first = zones.first().cloned().unwrap_or_else(|| "zone-a".to_owned());
        let stem: String = first.chars().take(first.chars().count().saturating_sub(1)).collect();
        zones.extend(["a", "b", "c"].map(|letter| format!("{stem}{letter}")));
        let room = self.assumptions.cpu.map(|cpu| Room {
            cpu: cpu.saturating_mul(1000),
            memory: LARGE,
            pods: LARGE,
            others: Vec::new(),
        });
        for (name, zone) in all.into_iter().zip(zones.iter().cycle()) {
            let region = (REGION.to_owned(), "region".to_owned());
            let labels = vec![(ZONE.to_owned(), zone.clone()), region];
            self.model.state.nodes.add(Node { name, labels, room: room.clone(), ..Node::default() });
        }
        if room.is_some() {
            // Of other resources nothing is known.
            self.model.state.workloads.rows_mut().for_each(|(_, workload)| workload.needs.others.clear());
        }
    }
}

/// Whether a workload has pods that a node can lose.
fn runs(cluster: &Cluster<'_>, workload: WorkloadRef<'_>) -> bool {
    match workload.kind {
        WorkloadKind::CronJob | WorkloadKind::KnativeService => false,
        WorkloadKind::Pod => workload.is_long_running() && !cluster.is_static(workload),
        WorkloadKind::Job => workload.suspend.known() != Some(&true),
        _ => true,
    }
}

fn is_refused(cluster: &Cluster<'_>, workload: WorkloadRef<'_>) -> bool {
    let strategy = cluster.strategy_refusal(workload);
    strategy.is_some_and(|refusal| !matches!(refusal, StrategyRefusal::Later(..)))
        || !cluster.rejections(workload).is_empty()
}

/// The fewest pods that a workload has while it is in use; of one that runs, those that it has now.
fn replicas(cluster: &Cluster<'_>, workload: WorkloadRef<'_>, is_live: bool) -> Option<u32> {
    if workload.is_per_node() {
        return Some(1);
    }
    if workload.is_job() {
        let at_once = workload.parallelism.or(1)?;
        return u32::try_from(workload.completions.or(at_once)?.min(at_once)).ok();
    }
    let replicas = cluster.replicas_of(workload);
    let fewest = match replicas.floor {
        _ if is_live => replicas.declared,
        Floor::Autoscaler(autoscaler) => autoscaler.minimum_in_use(),
        _ => replicas.lowest,
    };
    u32::try_from(fewest?).ok()
}

fn makes(workload: WorkloadRef<'_>, runs_for: Option<Time>) -> Makes {
    /// Source: kubernetes `pkg/apis/batch/v1/defaults.go`.
    const DEFAULT_FAILURES: i64 = 6;
    match workload.kind {
        WorkloadKind::Pod => Makes::Nothing,
        WorkloadKind::Job => Makes::Job {
            may_fail: workload
                .backoff_limit
                .or(DEFAULT_FAILURES)
                .and_then(|most| u32::try_from(most).ok())
                .unwrap_or(6),
            runs_for,
        },
        _ if workload.is_per_node() => Makes::PerNode,
        _ if workload.is_stateful() => {
            let parallel = workload.pod_management_policy.known().is_some_and(|policy| policy == "Parallel");
            if parallel { Makes::Parallel } else { Makes::Ordered }
        }
        _ => Makes::Replicas,
    }
}

/// The workloads whose pods an affinity term means.
fn pods_of<'c>(cluster: &'c Cluster<'_>, workload: WorkloadRef<'c>, term: &'c model::Term) -> Vec<WorkloadRef<'c>> {
    let Some(selector) = &term.selector else { return Vec::new() };
    if term.namespaces.is_empty() {
        return cluster.pods_like(workload, selector, &term.match_label_keys);
    }
    let is_named = |other: &WorkloadRef<'_>| {
        let own = other.object.namespace().unwrap_or("default");
        term.namespaces.iter().any(|name| name == own)
    };
    cluster.pods_anywhere(selector).into_iter().filter(is_named).collect()
}

fn namespace(object: &model::Object) -> String {
    object.namespace().filter(|namespace| *namespace != "default").unwrap_or_default().to_owned()
}

fn seconds(seconds: Option<i64>) -> Duration {
    Duration::from_secs(u64::try_from(seconds.unwrap_or(0)).unwrap_or(0))
}

fn time(duration: Duration) -> Time {
    Time::try_from(duration.as_millis()).unwrap_or(Time::MAX)
}
