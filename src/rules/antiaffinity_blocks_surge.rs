use crate::cluster::{Cluster, Topology, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::Term;
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some((topology, term)) = cluster.keeps_apart(workload) else { continue };
        if cluster.surges_on_nodes(workload) && topology == Topology::Node {
            out.push(on_each_node(cluster, workload, term));
            continue;
        }
        let (least, place) = match topology {
            Topology::Node => (3, "node"),
            Topology::Zone => (3, "zone"),
            Topology::Region => (1, "region"),
        };
        let named = cluster.places_for(workload);
        if let Some((places, pods)) =
            named.zip(cluster.replicas_of(workload).lowest).filter(|(places, pods)| places < pods)
        {
            out.push(too_many(cluster, workload, term, pods, (places, place)));
            continue;
        }
        let least = named.unwrap_or(least).min(least);
        let waits = cluster.rollouts_of(workload).find(|numbers| numbers.has_to_surge() && numbers.replicas >= least);
        let Some(numbers) = waits else { continue };
        if cluster.names_spare_place(workload, term, numbers.replicas + numbers.surge - 1) {
            continue;
        }
        let more = if cluster.strategy_of(workload).keeps_old_pods() {
            format!("{} more", count(numbers.surge, place))
        } else {
            format!("a {place} more")
        };
        let strategy = workload.strategy.block.as_ref().map_or_else(|| workload.head(), |block| block.key);
        let finding = Finding::at(
            term.place.place(),
            format!(
                "an update of {} needs {more} than its {}: no two share a {place}, and no old one goes first",
                workload.title(),
                count(numbers.replicas, "pod")
            ),
        )
        .label(format!("old and new pods may not share a {place}"))
        .because(strategy, format!("{} more, 0 fewer during an update", numbers.surge))
        .help(cluster.apart_advice(workload, numbers.replicas))
        .about(workload.subject());
        out.push(match topology {
            // Only an update within one version waits.
            _ if cluster.is_by_version(workload, term) => finding.severity(Severity::Info),
            _ if named.is_some_and(|places| places <= numbers.replicas) => finding.severity(Severity::Error),
            // Nobody says how many nodes there are.
            Topology::Node => finding.severity(Severity::Info),
            Topology::Zone => finding,
            Topology::Region => finding.severity(Severity::Error),
        });
    }
}

fn too_many(
    cluster: &Cluster,
    workload: WorkloadRef<'_>,
    term: &Term,
    pods: i64,
    (places, place): (i64, &str),
) -> Finding {
    let (title, listed) = (workload.title(), count(places, place));
    let has_to_surge = cluster.rollouts_of(workload).any(|numbers| numbers.has_to_surge());
    let why = format!("no two share a {place}, and they may only run in {listed}");
    Finding::at(term.place.place(), format!("{title} never has its {pods} pods, so that no update ends: {why}"))
        .label(format!("one pod for each {place}"))
        .help(format!(
            "let its pods run in {} or more, or move the term to `preferredDuringSchedulingIgnoredDuringExecution`",
            count(pods + i64::from(has_to_surge), place)
        ))
        .severity(Severity::Error)
        .about(workload.subject())
}

fn on_each_node(cluster: &Cluster, workload: WorkloadRef<'_>, term: &Term) -> Finding {
    let why = "the new pod may not be on the node of the old one, which stays until then";
    Finding::at(term.place.place(), format!("an update of {} never ends: {why}", workload.title()))
        .label("old and new pods may not share a node")
        .help(cluster.apart_advice(workload, 1))
        .severity(if cluster.is_by_version(workload, term) { Severity::Info } else { Severity::Error })
        .about(workload.subject())
}
