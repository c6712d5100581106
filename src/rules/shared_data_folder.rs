use crate::cluster::{Cluster, Need, Store, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::model::WorkloadKind;
use crate::source::Span;
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads().filter(WorkloadRef::is_replicated) {
        let obstacles = cluster.obstacles(workload);
        let folder = obstacles.iter().find_map(|obstacle| match obstacle.need {
            Need::Folder(store) => Some((store, obstacle.place)),
            _ => None,
        });
        let Some((store, volume)) = folder else { continue };
        let replicas = cluster.replicas_of(workload);
        let scaled = cluster.most_replicas(workload);
        let pods = replicas.lowest.max(replicas.declared).max(scaled.map(|(most, _)| most)).unwrap_or(0);
        if pods > 0
            && let Some(other) = cluster.shares_folder_with(workload)
        {
            out.push(beside(workload, other, store).because(volume, "its data folder").severity(Severity::Error));
            continue;
        }
        if store.stands_by() {
            continue;
        }
        // The second pod never gets the volume, and so does no harm to it: rwo-volume-blocks-surge tells what is left.
        if obstacles.iter().any(|obstacle| matches!(obstacle.need, Need::Claim(held) if held.by_pod)) {
            continue;
        }
        let surges = cluster.rollouts_of(workload).any(|numbers| numbers.surge > 0);
        let has_to_move =
            store.is_on_disk() || obstacles.iter().any(|obstacle| matches!(obstacle.need, Need::Claim(_)));
        let stops_first = cluster.rollouts_of(workload).all(|numbers| numbers.unavailable >= numbers.replicas);
        let is_gap = pods == 1 && !has_to_move && !store.is_on_node() && cluster.takes_over(store);
        let is_held = |need| matches!(need, Need::Claim(held) if cluster.doubt_about(workload, held).is_none());
        // Two pods with one port of their node never meet there.
        let has_port = obstacles.iter().any(|obstacle| matches!(obstacle.need, Need::HostPort(_)));
        let stays = cluster.is_kept_on_one_node(workload);
        let takes_turns = has_port && (has_to_move || stays);
        let harm = if has_port && stays {
            "it waits for the port of their node, and the update never ends"
        } else if has_port && has_to_move {
            "it waits for the port on the same node and for the volume on another, and the update never ends"
        } else if has_port && store.is_on_node() {
            "on the same node it waits for the port, on another node it begins with an empty data folder"
        } else if has_to_move && stops_first {
            "on the same node both use one data folder until the first has stopped"
        } else if (store.is_on_disk() || obstacles.iter().any(|it| is_held(it.need))) && !stays {
            "on another node it waits for the volume and the update never ends, on the same node both use one data folder"
        } else if store.is_on_node() && !stays {
            "on the same node both use one data folder, on another node it begins with an empty one"
        } else if is_gap {
            "the first is stopped while the second still waits for its lock, and for that time nobody answers"
        } else {
            "both use one data folder, where the new one finds it locked, or writes over the old one's files"
        };
        let finding = match pods {
            2.. => several(workload, store, pods, scaled.is_some()),
            1 if surges && !(stops_first && (takes_turns || cluster.starts_after_old_pod(workload))) => {
                replaced(cluster, workload, store, harm)
            }
            _ => continue,
        };
        let finding = finding.because(volume, format!("the data of one {} server", store.system));
        let finding = match scaled {
            Some((most, place)) if most > 1 => finding.because(place, format!("it may ask for {}", count(most, "pod"))),
            _ => finding,
        };
        let severity = if store.expendable || is_gap { Severity::Warning } else { Severity::Error };
        out.push(finding.severity(severity).about(workload.subject()));
    }
}

fn place(workload: WorkloadRef<'_>) -> Span {
    workload.replicas.place().unwrap_or_else(|| workload.head())
}

fn beside(workload: WorkloadRef<'_>, other: WorkloadRef<'_>, store: Store<'_>) -> Finding {
    let (title, first, system) = (workload.title(), other.title(), store.system);
    let message = format!(
        "{title} runs {system} on the data folder of {first}: one of them finds it locked, or each writes over the other's files"
    );
    Finding::at(place(workload), message)
        .label("a second server on one folder")
        .because(other.object.title(), "the first one")
        .help("give each of them a claim of its own, with a copy of the data that it needs")
        .about(workload.subject())
}

fn several(workload: WorkloadRef<'_>, store: Store<'_>, pods: i64, is_scaled: bool) -> Finding {
    let first = if is_scaled { "remove its autoscaler, and " } else { "" };
    let (title, system) = (workload.title(), store.system);
    let message = format!(
        "{title} may run {pods} {system} servers on one data folder: all but one find it locked, or they write over one another's files"
    );
    Finding::at(place(workload), message)
        .label("one folder for all of them")
        .help(format!("{first}run one pod, which stops before the next one starts and which no budget holds; or load a dump of the data into a StatefulSet with `volumeClaimTemplates` whose members copy them"))
}

fn replaced(cluster: &Cluster, workload: WorkloadRef<'_>, store: Store<'_>, harm: &str) -> Finding {
    let (title, system) = (workload.title(), store.system);
    Finding::at(place(workload), format!("each update of {title} starts a second {system} beside the first: {harm}"))
        .label("the new pod starts before the old one stops")
        .help(match workload.kind {
            WorkloadKind::Deployment | WorkloadKind::DeploymentConfig => {
                let may_move = store.is_on_node() && !cluster.is_kept_on_one_node(workload);
                let first = if may_move { "with several nodes, copy its data to a claim first; " } else { "" };
                cluster.advise_recreate(workload, first, " in `strategy`")
            }
            _ => "put it into a StatefulSet with one replica, which stops the old pod first".to_owned(),
        })
}
