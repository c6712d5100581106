//! An update of one workload: in which order its pods are replaced, who is away meanwhile, and whether it ends.

mod play;

use std::collections::BTreeMap;

use self::play::{ByRevision, Hitch, Played, Subject, Way, play};
pub use self::play::{Moment, Step, Turn};
use super::advice::{Adviser, duration};
use super::forecast::{Decision, Item};
use super::places::Why;
use super::plan::Plan;
use super::state::{Makes, Time, Workload};
use crate::cluster::{Cluster, Feature, Need, RolloutNumbers, StrategyKind, StrategyRefusal, WorkloadRef};
use crate::model::{Amount, Spanned, WorkloadKind};
use crate::source::Span;
use crate::words::count;

/// What an update of a workload brings.
#[derive(Clone, Debug)]
pub struct Rollout {
    /// `shop/Deployment/web`
    pub title: String,
    /// Whether to start.
    pub decision: Decision,
    /// Whether it begins at all.
    pub begins: bool,
    /// Why it never ends, or never begins.
    pub stops: Vec<Item>,
    /// Whose requests fail: Services without a ready pod, nodes without theirs, pods that are asked too early.
    pub away: Vec<Item>,
    /// For how long Services have no ready pod, by their names; `None`: until somebody helps.
    pub away_for: BTreeMap<String, Option<Time>>,
    /// The ready pods: before, at the fewest, at the end.
    pub ready: [u32; 3],
    /// How many pods are new at the end.
    pub updated: u32,
    /// How many keep the old template, as somebody wrote.
    pub held_back: u32,
    /// What happens, moment by moment.
    pub moments: Vec<Moment>,
    /// How long it takes, or until nothing moves any more.
    pub takes: Time,
    /// The same, if pods take all the time that they are given.
    pub takes_up_to: Time,
    /// After which time without progress it counts as failed.
    pub fails_after: Option<Time>,
    /// The number of the first member of a StatefulSet, and its name; `None` where names of pods are only known later.
    pub members: Option<(u32, String)>,
}

/// Why nothing is played.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unplayed {
    /// No workload has the name.
    Unknown,
    /// Several have it.
    Several(Vec<String>),
    /// Its kind has another way to replace pods, or none.
    Kind(String),
}

/// What never begins or ends, in words: what, what to do, which rule, and where to change something.
type Stuck = (String, String, &'static str, Option<Span>);

/// Plays an update of the workload with a name.
///
/// # Errors
///
/// When the name means none, or several, or a kind that is not played.
pub fn rollout(name: &str, placed: &BTreeMap<u32, Vec<u32>>, adviser: &Adviser<'_>) -> Result<Rollout, Unplayed> {
    let state = &adviser.model.state;
    let named: Vec<(u32, &Workload)> = state.workloads.rows().filter(|(_, found)| found.is_called(name)).collect();
    let (id, workload) = match named.as_slice() {
        [one] => *one,
        [] => return refused(name, adviser).ok_or(Unplayed::Unknown),
        several => return Err(Unplayed::Several(several.iter().map(|(_, found)| found.title()).collect())),
    };
    let way = adviser.workload(id, |cluster, found| Some(way(cluster, found, workload.replicas, state.nodes.count())));
    let (way, by_revision, shares_volume) = match way {
        Some(Ok(Some(way))) => way,
        Some(Err(stuck)) => return Ok(never_begins(workload.title(), item(adviser, id, workload, stuck))),
        Some(Ok(None)) | None => return Err(Unplayed::Kind(workload.title())),
    };
    let subject = Subject { workload: id, way, by_revision, shares_volume };
    let plan = |is_slow| Plan { is_slow, ..Plan::default() };
    let played = play(state, &plan(false), placed, &subject);
    let slow = play(state, &plan(true), placed, &subject);
    let pods = played.ready.before;
    let stops: Vec<Item> = played
        .hitch
        .iter()
        .filter_map(|hitch| {
            adviser.workload(id, |cluster, found| Some(stuck(adviser, (id, workload), (cluster, found), hitch)))
        })
        .map(|stuck| item(adviser, id, workload, stuck))
        .collect();
    let away = away(adviser, &subject, &played);
    let away_for = workload.services.iter().filter_map(|service| {
        let ready = &played.services[*service];
        let is_away = ready.before > 0 && ready.least == 0;
        let longest = ready.longest_away(ready_until(&played, workload));
        let is_over = ready.none_since.is_none();
        is_away.then(|| (state.services[*service].short(), is_over.then_some(longest)))
    });
    let away_for: BTreeMap<String, Option<Time>> = away_for.collect();
    let decision = match (stops.is_empty(), away.is_empty()) {
        (false, _) => Decision::Stop,
        (true, false) => Decision::Outage,
        (true, true) => Decision::Start,
    };
    let members = workload.is_stateful().then(|| {
        let first =
            adviser.workload(id, |_, found| found.first_ordinal.or(0)).and_then(|first| u32::try_from(first).ok());
        (first.unwrap_or(0), workload.name.clone())
    });
    let fails_after = adviser.workload(id, |cluster, found| cluster.progress_deadline(found));
    Ok(Rollout {
        title: workload.title(),
        decision,
        begins: true,
        stops,
        away,
        away_for,
        ready: [pods, played.ready.least, played.ready.now],
        updated: played.updated,
        held_back: if let Way::Members { partition, .. } = subject.way { partition } else { 0 },
        takes: played.takes,
        takes_up_to: slow.takes.max(played.takes),
        fails_after: fails_after.and_then(|deadline| Some(u64::try_from(deadline.seconds).ok()?.saturating_mul(1000))),
        moments: played.moments,
        members,
    })
}

/// The clock of the ready pods began before the update.
fn ready_until(played: &Played, workload: &Workload) -> Time {
    played.takes + workload.min_ready
}

fn never_begins(title: String, item: Item) -> Rollout {
    Rollout {
        title,
        decision: Decision::Stop,
        begins: false,
        stops: vec![item],
        away: Vec::new(),
        away_for: BTreeMap::new(),
        ready: [0; 3],
        updated: 0,
        held_back: 0,
        moments: Vec::new(),
        takes: 0,
        takes_up_to: 0,
        fails_after: None,
        members: None,
    }
}

fn item(adviser: &Adviser<'_>, id: u32, workload: &Workload, (what, advice, rule, place): Stuck) -> Item {
    let written = place.and_then(|place| {
        let object = adviser.workload(id, |_, found| Some(found.object))?;
        adviser.place(adviser.model.workloads.get(id as usize), place, object)
    });
    Item { name: workload.short(), what, advice, rule, place: written.or_else(|| adviser.place_of(id)) }
}

/// A workload of that name whose strategy the API server refuses. It is no part of the cluster that is played.
fn refused(name: &str, adviser: &Adviser<'_>) -> Option<Rollout> {
    adviser.applied.iter().find_map(|applied| {
        let cluster = applied.cluster();
        cluster.workloads().find_map(|workload| {
            let object = workload.object;
            let namespace = object.namespace().filter(|namespace| *namespace != "default").unwrap_or_default();
            let named = Workload {
                namespace: namespace.to_owned(),
                kind: object.kind.value.clone(),
                name: object.name().to_owned(),
                ..Workload::default()
            };
            let refusal = cluster.strategy_refusal(workload).filter(|_| named.is_called(name))?;
            let (why, advice, place) = match refusal {
                StrategyRefusal::BothZero(rolling) => (
                    "`maxSurge` and `maxUnavailable` may not both be 0",
                    cluster.unfreeze_update(workload).0,
                    rolling.max_unavailable.place(),
                ),
                StrategyRefusal::BothSet(rolling) => (
                    "`maxUnavailable` has to be 0 beside `maxSurge`",
                    "set `maxUnavailable: 0`".to_owned(),
                    rolling.max_surge.place(),
                ),
                StrategyRefusal::Zero(amount) => (
                    "without surge, `maxUnavailable` may not be 0",
                    "write `maxUnavailable: 1`".to_owned(),
                    Some(amount.place()),
                ),
                _ => ("its strategy is not valid", "correct what `lameduck` says about it".to_owned(), None),
            };
            let item = Item {
                name: named.short(),
                what: format!("the API server refuses it: {why}"),
                advice,
                rule: "update-strategy-rejected",
                place: applied.place(place.unwrap_or_else(|| workload.head()), adviser.sources),
            };
            Some(never_begins(named.title(), item))
        })
    })
}

type Found = (Way, ByRevision, bool);

/// How a workload is updated, or why it never is; `None` for kinds that are not played.
fn way(cluster: &Cluster<'_>, workload: WorkloadRef<'_>, pods: u32, nodes: u32) -> Result<Option<Found>, Stuck> {
    let is_played =
        matches!(workload.kind, WorkloadKind::Deployment | WorkloadKind::StatefulSet | WorkloadKind::DaemonSet);
    if !is_played {
        return Ok(None);
    }
    if let Some(paused) = workload.paused.set().filter(|paused| paused.value) {
        let what = "it is paused: changes to its pods are applied, but no new pod is started";
        return Err((what.to_owned(), "remove the line".to_owned(), "rollout-paused", Some(paused.place())));
    }
    let strategy = workload.strategy.kind.place();
    let of = if workload.is_per_node() { nodes } else { pods };
    let numbers = cluster.rollout_at(workload, of.into());
    let small = |number: i64| u32::try_from(number).unwrap_or(0);
    let way = match (cluster.strategy_of(workload), numbers) {
        (StrategyKind::Recreate, _) if workload.kind == WorkloadKind::Deployment => Way::Recreate,
        (StrategyKind::OnDelete, _) => {
            let advice = "write `type: RollingUpdate`, unless a runbook or an operator deletes the pods in order";
            let rule = if workload.is_stateful() { "statefulset-update-stalled" } else { "" };
            let what = "it updates a pod only when somebody deletes it";
            return Err((what.to_owned(), advice.to_owned(), rule, strategy));
        }
        (_, Some(RolloutNumbers { surge, unavailable, .. })) => {
            let (surge, unavailable) = (small(surge), small(unavailable));
            match workload.kind {
                WorkloadKind::DaemonSet => Way::Nodes { surge, unavailable },
                WorkloadKind::StatefulSet => members(cluster, workload, pods, unavailable)?,
                _ => Way::Rolling { surge, unavailable },
            }
        }
        _ => {
            let advice = "name the manifests as they are applied, with all values filled in";
            return Err(("how it is updated is only known later".to_owned(), advice.to_owned(), "", strategy));
        }
    };
    let held =
        cluster.obstacles(workload).into_iter().any(|found| matches!(found.need, Need::Claim(held) if !held.by_pod));
    let shares_volume = held && !workload.is_per_node() && !cluster.is_kept_on_one_node(workload);
    Ok(Some((way, by_revision(cluster, workload), shares_volume)))
}

fn members(cluster: &Cluster<'_>, workload: WorkloadRef<'_>, pods: u32, unavailable: u32) -> Result<Way, Stuck> {
    let unavailable = if cluster.has(Feature::StatefulSetMaxUnavailable) { unavailable } else { 1 };
    let written = workload.strategy.rolling.as_ref().and_then(|rolling| rolling.partition.set());
    let partition = written.and_then(|partition| match partition.value {
        Amount::Count(first) => u32::try_from(first).ok(),
        _ => None,
    });
    let partition = partition.unwrap_or(0);
    if partition > 0 && partition >= pods {
        let what = format!("`partition: {partition}` reaches none of its {}", count(pods, "pod"));
        let advice = "set `partition: 0` once the update has proven itself";
        let place = written.map(Spanned::place);
        return Err((what, advice.to_owned(), "statefulset-update-stalled", place));
    }
    Ok(Way::Members { unavailable, partition })
}

/// Which terms leave out pods of another revision.
fn by_revision(cluster: &Cluster<'_>, workload: WorkloadRef<'_>) -> ByRevision {
    const HASH: &str = "pod-template-hash";
    let Some(template) = cluster.template_of(workload) else { return ByRevision::default() };
    let affinity = &template.spec.affinity;
    let key = cluster.revision_key(workload);
    let terms = |terms: &[crate::model::Term]| {
        let known = terms.iter().filter(|term| term.topology_key.known().is_some());
        known.map(|term| term.match_label_keys.iter().any(|own| Some(own.as_str()) == key)).collect()
    };
    let spread = template.spec.spread.iter().filter(|constraint| constraint.topology_key.known().is_some());
    ByRevision {
        apart: terms(&affinity.anti_required),
        together: terms(&affinity.with_required),
        spread: spread.map(|constraint| constraint.label_keys.iter().any(|own| own == HASH)).collect(),
    }
}

/// Why an update does not go on, in the words of the rules.
fn stuck(
    adviser: &Adviser<'_>,
    (id, workload): (u32, &Workload),
    (cluster, found): (&Cluster<'_>, WorkloadRef<'_>),
    hitch: &Hitch,
) -> Stuck {
    let pods = i64::from(workload.replicas);
    let news = |number: u32| count(number, "new pod");
    let (what, advice, rule) = match hitch {
        Hitch::Unready(number) => {
            let (kind, name) = (workload.kind.to_lowercase(), &workload.name);
            let what = match number {
                0 => "it waits for a pod that is not ready".to_owned(),
                1 => "1 new pod does not become ready".to_owned(),
                _ => format!("{} do not become ready", news(*number)),
            };
            let namespace = &workload.namespace;
            let of = if namespace.is_empty() { String::new() } else { format!("-n {namespace} ") };
            let back = format!("repair its template, or go back with `kubectl {of}rollout undo {kind}/{name}`");
            // Source: kubernetes.io, StatefulSets, "Forced rollback".
            let is_waited_for = workload.makes == Makes::Ordered;
            let advice = if is_waited_for { format!("{back}, and then delete that pod by hand") } else { back };
            (what, advice, "")
        }
        Hitch::Volume(number) => {
            let what = format!("{} may land on another node, and only one node may have its volume", news(*number));
            (what, cluster.claim_advice(found, pods), "rwo-volume-blocks-surge")
        }
        Hitch::Homeless(number, why) => {
            let what = format!("no node for {}: {}", news(*number), adviser.said(id, why));
            let has = |wanted: &[Why]| why.iter().any(|why| wanted.contains(why));
            let (advice, rule) = if has(&[Why::VolumeInUse]) {
                (cluster.claim_advice(found, pods), "rwo-volume-blocks-surge")
            } else if has(&[Why::Port]) {
                (cluster.free_port(found, pods).0, "hostport-blocks-surge")
            } else if has(&[Why::Apart, Why::KeptOff]) {
                (cluster.apart_advice(found, pods), "antiaffinity-blocks-surge")
            } else if why.iter().any(|why| matches!(why, Why::Other(_))) {
                (cluster.device_advice(found, pods), "device-blocks-surge")
            } else if has(&[Why::Pods, Why::Cpu, Why::Memory]) {
                let numbers = if found.is_per_node() {
                    found.stop_old_first(crate::repair::Repair::risky("stop the old pod first")).0
                } else {
                    "`maxSurge: 0` and `maxUnavailable: 1`".to_owned()
                };
                let gap = if pods == 1 { ", which brings a gap" } else { "" };
                (format!("add a node, or set {numbers}{gap}"), "")
            } else if has(&[Why::Volume]) && has(&[Why::Cordoned]) {
                ("uncordon the node that has its volume, and update it then".to_owned(), "")
            } else if has(&[Why::Spread]) {
                ("set `maxSurge: 0` and `maxUnavailable: 1`, or add `matchLabelKeys: [pod-template-hash]` to the constraint".to_owned(), "")
            } else {
                adviser.room_for(id, why)
            };
            (what, advice, rule)
        }
    };
    let strategy = &found.strategy;
    let rolling = strategy.rolling.as_ref();
    let place = rolling.and_then(|rolling| rolling.max_unavailable.place().or_else(|| rolling.max_surge.place()));
    let template = || cluster.containers(found).next().map(|container| container.title());
    (what, advice, rule, if matches!(hitch, Hitch::Unready(_)) { template() } else { place })
}

/// Services whose clients find nobody, nodes that have nobody for their own, and pods that are asked before they answer.
fn away(adviser: &Adviser<'_>, subject: &Subject, played: &Played) -> Vec<Item> {
    let state = &adviser.model.state;
    let id = subject.workload;
    let workload = &state.workloads[id];
    let mut away = Vec::new();
    for service in &workload.services {
        let ready = &played.services[*service];
        if ready.before == 0 || ready.least > 0 {
            continue;
        }
        let times = ready.away.len() + usize::from(ready.none_since.is_some());
        let often = if times > 1 { format!(", {times} times") } else { String::new() };
        let what = match ready.none_since {
            Some(_) if played.hitch.is_some() => "no ready pod until somebody helps".to_owned(),
            _ => {
                format!("no ready pod for about {}{often}", duration(ready.longest_away(ready_until(played, workload))))
            }
        };
        let found = adviser.workload(id, |cluster, found| Some(keep_answering(cluster, found, subject.way, played)));
        let Some((advice, rule, place)) = found else { continue };
        let about = item(adviser, id, workload, (what, advice, rule, place));
        away.push(Item { name: state.services[*service].title(), ..about });
    }
    let gap = adviser.workload(id, |cluster, found| {
        let gap = cluster.node_gap(found).filter(|_| away.is_empty())?;
        let policy = gap.policy.0;
        let advice = if gap.obstacle.is_some() {
            format!("remove `{policy}: Local`, or update node by node after a drain with `type: OnDelete`")
        } else {
            format!("set {}", found.start_new_first(crate::repair::Repair::risky("start the new pod first")).0)
        };
        let gone = duration(workload.ends_after + workload.start.ready_after);
        let what = format!("each node has no pod for about {gone}, and `{policy}: Local` keeps its traffic there");
        Some((what, advice, "daemonset-node-gap", None))
    });
    away.extend(gap.map(|gap| item(adviser, id, workload, gap)));
    let early = adviser.workload(id, |cluster, found| {
        let mut exposed = cluster.exposed_containers().filter(|(container, _)| container.workload.id == found.id);
        let (container, exposure) = exposed.find(|(container, exposure)| {
            let is_probed = container.readiness.is_some() || container.startup.is_some();
            !is_probed
                && !exposure.service.is_udp()
                && !cluster.answers_at_once(*container)
                && !cluster.is_behind_sidecar(*container, exposure.service)
        })?;
        let what = "new pods count as ready, and get requests, before they can answer".to_owned();
        let advice = cluster.readiness_advice(container, exposure.service);
        Some((what, advice, "missing-readiness-probe", Some(container.title())))
    });
    away.extend(early.map(|early| item(adviser, id, workload, early)));
    away
}

/// How a Service keeps a pod that answers, and the rule that explains it.
fn keep_answering(
    cluster: &Cluster<'_>,
    workload: WorkloadRef<'_>,
    way: Way,
    played: &Played,
) -> (String, &'static str, Option<Span>) {
    let pods = i64::from(played.ready.before);
    let strategy = &workload.strategy;
    let rolling = strategy.rolling.as_ref();
    let unavailable = rolling.and_then(|rolling| rolling.max_unavailable.place());
    match way {
        Way::Recreate => (cluster.recreate_advice(workload), "recreate-downtime", strategy.kind.place()),
        Way::Rolling { .. } => {
            let numbers = cluster.rollout_at(workload, pods);
            let advice = numbers.map(|numbers| cluster.keep_one(workload, &numbers).0);
            (advice.unwrap_or_default(), "rollout-drops-all-pods", unavailable)
        }
        Way::Members { .. } if pods == 1 => (cluster.company_advice(workload), "single-replica", None),
        Way::Members { .. } => {
            ("write `maxUnavailable: 1`, or remove the line".to_owned(), "statefulset-multi-down", unavailable)
        }
        Way::Nodes { .. } if pods == 1 => {
            let repair = crate::repair::Repair::risky("start the new pod first");
            (format!("set {}", workload.start_new_first(repair).0), "", unavailable)
        }
        Way::Nodes { .. } => {
            ("set `maxUnavailable: 1`, or a small percentage".to_owned(), "rollout-drops-all-pods", unavailable)
        }
    }
}
