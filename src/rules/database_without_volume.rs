use crate::cluster::{Cluster, Data, Missed, Store, StrategyKind, WorkloadRef, after_saving};
use crate::finding::{Finding, Severity};
use crate::model::{Volume, WorkloadKind};
use crate::source::Span;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads().filter(WorkloadRef::is_replicated) {
        let Some(store) = cluster.store_in_pod(workload) else { continue };
        let finding = match store.data {
            Data::Nowhere(place) => without(cluster, store, place),
            Data::Missed(volume) if volume.is_outdated => outdated(cluster, store, volume.mounted),
            Data::Missed(volume) => missed(cluster, store, volume),
            Data::ByName(volume) => by_name(cluster, store, volume),
            _ => continue,
        };
        out.push(finding.about(workload.subject()));
    }
}

fn without(cluster: &Cluster, store: Store<'_>, place: Option<Span>) -> Finding {
    let workload = store.container.workload;
    let (at, label) = match place {
        Some(place) => (place, "is deleted with the pod"),
        None => (store.container.title(), "no volume for its data"),
    };
    let by_stateful_set = "in a StatefulSet by `volumeClaimTemplates`";
    let help = match workload.kind {
        _ if place.is_none() && store.has_claims_at_hand() => {
            "keep them on a claim of its `volumeClaimTemplates`, which no container mounts".to_owned()
        }
        _ if cluster.strategy_of(workload) == StrategyKind::Recreate => "keep them on a claim".to_owned(),
        // Otherwise the new pod starts on the data of the old one before that has stopped.
        WorkloadKind::Deployment | WorkloadKind::DeploymentConfig => {
            let or = format!(" in `strategy`, or keep them {by_stateful_set}");
            cluster.advise_recreate(workload, "keep them on a claim and ", &or)
        }
        WorkloadKind::StatefulSet => {
            "keep them on a claim of `volumeClaimTemplates`, for which it has to be created anew".to_owned()
        }
        _ => format!("keep them on a claim: {by_stateful_set}"),
    };
    let help = match (place, store.folder()) {
        (Some(_), _) => help,
        (None, Some(folder)) => format!("{help}; {}", mount_at(folder)),
        (None, None) => format!("{help}; mount the volume where its settings have it write"),
    };
    let (system, name) = (store.system, store.container.name());
    let message = format!(
        "the data of {system} in container `{name}` are gone with its pod: each update and each drain deletes them"
    );
    let is_kept = cluster.is_of_production(workload.object) || cluster.budgets_of(workload).next().is_some();
    let severity = if is_kept { Severity::Warning } else { Severity::Info };
    Finding::at(at, message)
        .label(label)
        .help(after_saving(&with_partner(store, alone(cluster, store, &help))) + &on_new_disk(store, &help))
        .severity(severity)
}

/// There is a volume, so that the data were meant to stay.
fn missed(cluster: &Cluster, store: Store<'_>, missed: Missed<'_>) -> Finding {
    let workload = store.container.workload;
    let Missed { volume, mounted, writes_to, variable, is_covered, .. } = missed;
    let is_folder = writes_to.starts_with('/');
    let (name, system) = (store.container.name(), store.system);
    let mount = match variable.filter(|_| !is_folder || is_covered) {
        Some(variable) if is_covered => {
            format!("set `{variable}: {}/files`{}", mounted.trim_end_matches('/'), group_for(writes_to))
        }
        Some(variable) => format!("set `{variable}: {}/data`{}", mounted.trim_end_matches('/'), group_for(mounted)),
        None => mount_at(writes_to),
    };
    let help = taking_turns(cluster, workload, mount);
    let disk = if is_folder && !is_covered { on_new_disk(store, &help) } else { String::new() };
    let folder = if is_folder { Some(writes_to) } else { store.folder() };
    let writes_to = folder.map_or_else(|| writes_to.to_owned(), |folder| format!("`{folder}`"));
    let covered = if is_covered { ", for which containerd makes a volume that ends with the container" } else { "" };
    let may_last = is_covered && cluster.may_run_on_cri_o();
    let unless = if may_last { "; not so where its nodes run CRI-O, as those of OpenShift and OKE do" } else { "" };
    let finding = Finding::at(
        store.container.title(),
        format!(
            "the data of {system} in container `{name}` are gone with its pod: it writes to {writes_to}{covered}, and its volume is mounted at `{mounted}`{unless}"
        ),
    )
    .label("does not use its volume")
    .help(after_saving(&with_partner(store, alone(cluster, store, &help))) + &disk)
    .severity(if may_last { Severity::Info } else { Severity::Warning });
    match volume {
        Some(volume) => finding.because(volume.place.place(), format!("mounted at `{mounted}`")),
        None => finding,
    }
}

/// Source: docker-library/postgres#1259, and `docker_error_old_databases` in its `docker-entrypoint.sh`.
fn outdated(cluster: &Cluster, store: Store<'_>, mounted: &str) -> Finding {
    let (name, system) = (store.container.name(), store.system);
    let message = format!(
        "this version of {system} does not use the volume at `{mounted}`: container `{name}` does not start, or its data are gone with its pod"
    );
    let workload = store.container.workload;
    let step = alone(cluster, store, &taking_turns(cluster, workload, mount_at("/var/lib/postgresql")));
    let first = "first dump what it has, if it runs, for the change deletes that with the pod";
    Finding::at(store.container.title(), message)
        .label("does not use its volume")
        .help(format!("{first}; in any case {step}; data of an earlier version need `pg_upgrade`"))
        .severity(Severity::Warning)
}

fn by_name(cluster: &Cluster, store: Store<'_>, volume: &Volume) -> Finding {
    let (workload, name, system) = (store.container.workload, store.container.name(), store.system);
    let message = format!(
        "the data of {system} in container `{name}` are gone with its pod: their folder is called after the pod, so the next one begins with an empty one"
    );
    // Several pods of one name would write to one folder.
    let is_scaled = cluster.autoscalers_of(workload).next().is_some();
    let help = if cluster.replicas_of(workload).declared == Some(1) && !is_scaled {
        taking_turns(cluster, workload, format!("set `hostname: {name}` in the pod's `spec`"))
    } else {
        let first = if is_scaled { "remove its autoscaler, and " } else { "" };
        format!("{first}run it as a StatefulSet, whose pods keep their names, with `volumeClaimTemplates`")
    };
    Finding::at(store.container.title(), message)
        .label("has another name in each pod")
        .because(volume.place.place(), "keeps the folders of earlier pods, unused")
        .help(after_saving(&help))
        .severity(Severity::Warning)
}

/// A step after which a server remembers another one, with what that takes.
fn with_partner(store: Store<'_>, step: String) -> String {
    match store.partner() {
        Some(partner) => format!("see to it that its {partner} keeps its own, or it will not start again; {step}"),
        None => step,
    }
}

/// A step after which several pods would share a folder, with what prevents that.
fn alone(cluster: &Cluster, store: Store<'_>, step: &str) -> String {
    let workload = store.container.workload;
    if workload.is_stateful() && !matches!(store.data, Data::Missed(Missed { volume: Some(_), .. })) {
        return step.to_owned();
    }
    let grows = cluster.most_replicas(workload).is_some_and(|(most, _)| most > 1);
    let first = match (cluster.replicas_of(workload).declared > Some(1), grows) {
        (true, true) => "remove its autoscaler, set `replicas: 1`, and ",
        (true, false) => "set `replicas: 1`, as each pod has other data, and ",
        (false, true) => "remove its autoscaler, and ",
        (false, false) => "",
    };
    let is_held = !first.is_empty() && cluster.budgets_of(workload).any(|it| !it.min_available.is_absent());
    let budget = if is_held { "give its budget `maxUnavailable: 1` in place of `minAvailable`, " } else { "" };
    format!("{budget}{first}{step}")
}

/// A step after which two servers would share a folder during an update, with what prevents that.
fn taking_turns(cluster: &Cluster, workload: WorkloadRef<'_>, step: String) -> String {
    let stops_first = cluster.strategy_of(workload) == StrategyKind::Recreate;
    match workload.kind {
        WorkloadKind::Deployment | WorkloadKind::DeploymentConfig if !stops_first => {
            cluster.advise_recreate(workload, &format!("{step}, and "), " in `strategy`")
        }
        _ => step,
    }
}

fn mount_at(folder: &str) -> String {
    format!("mount the volume at `{folder}`{}", group_for(folder))
}

/// The images with these folders do not run as root.
fn group_for(folder: &str) -> &'static str {
    match folder {
        "/var/lib/kafka/data" => ", with `fsGroup: 1000` in the pod's `securityContext`, except on OpenShift",
        _ if folder.starts_with("/bitnami") => {
            ", with `fsGroup: 1001` in the pod's `securityContext`, except on OpenShift"
        }
        _ => "",
    }
}

/// What a server minds about a new disk. That is not empty, and belongs to root.
fn on_new_disk(store: Store<'_>, said: &str) -> String {
    let top =
        store.needs_empty_folder().then_some("; its data folder must not be the top of a disk: mount a `subPath`");
    let group = (store.lacks_volume_group() && !said.contains("fsGroup"))
        .then_some("; see that its pod has an `fsGroup`, except on OpenShift: a new disk belongs to root");
    top.into_iter().chain(group).collect()
}
