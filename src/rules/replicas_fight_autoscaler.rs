use crate::cluster::{Cluster, ServerSideApplier, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::words::count;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(replicas) = cluster.replicas_applied(workload).filter(|replicas| replicas.value != 0) else {
            continue;
        };
        let Some(autoscaler) = cluster.autoscalers_of(workload).find(|it| cluster.decides(*it)) else { continue };
        if autoscaler.leaves_at(replicas.value) {
            continue;
        }
        // Then an apply can only add pods for a while.
        let takes_none = autoscaler.max.known().is_some_and(|most| *most <= replicas.value);
        let mut help = help(cluster, workload, replicas.span.source != workload.object.span.source);
        if let Some(least) = autoscaler.minimum().filter(|least| *least < replicas.value)
            && let Some((container, resource)) = cluster.unmeasured(workload, autoscaler)
        {
            let (name, pods) = (container.name(), count(least, "pod"));
            help += &format!(
                "; but first give container `{name}` a request for `{resource}`: without one the autoscaler measures nothing, and may stay at {pods}"
            );
        }
        // Without the step before it, an apply that misses the line would leave one pod: there is no fix.
        let finding = Finding::at(
            replicas.place(),
            format!(
                "each apply sets {} back to `replicas: {}`, whatever {} has chosen",
                workload.title(),
                replicas.value,
                autoscaler.title()
            ),
        )
        .label("the autoscaler decides about this")
        .because(autoscaler.object.title(), "it scales the workload")
        .help(help)
        .about(workload.subject());
        out.push(if takes_none { finding.severity(Severity::Info) } else { finding });
    }
}

/// What to do depends on who applies the number, and whether a kustomization sets it.
fn help(cluster: &Cluster, workload: WorkloadRef<'_>, is_set_elsewhere: bool) -> String {
    let remove = |how: &str| {
        let also =
            if cluster.may_be_rescaled(workload) { "; an overlay that cannot be built may set it, too" } else { "" };
        if workload.needs_replicas() { KEEP.to_owned() } else { format!("{how}{also}") }
    };
    let tell_argo_cd = |how: &str| {
        let or =
            if cluster.has_own_sync(workload) { "" } else { "; if Argo CD does not apply this, `replicas` has to go" };
        format!("{how}{or}")
    };
    let add_entry = |how: &str| {
        let (group, kind, name) = (workload.object.group(), &workload.object.kind.value, workload.object.name());
        if cluster.ignores_of_others(workload) {
            tell_argo_cd(&format!(
                "{how}; no entry there has `group: {group}`, `kind: {kind}`, and `name: {name}` or none"
            ))
        } else {
            tell_argo_cd(how)
        }
    };
    match cluster.server_side_applier(workload) {
        None | Some(ServerSideApplier::Flux) if is_set_elsewhere => ITEM.to_owned(),
        None | Some(ServerSideApplier::ArgoCd { .. })
            if cluster.would_freeze_list(workload) && !cluster.is_replaced_by_syncs(workload) =>
        {
            remove(SYNC) + if cluster.ignores_in_vain(workload) { IN_VAIN } else { "" }
        }
        None if cluster.ignores_in_vain(workload) => tell_argo_cd(RESPECT),
        // Any sync would undo `edit-last-applied`.
        None if cluster.has_own_sync(workload) || cluster.is_replaced_by_syncs(workload) => add_entry(LEAVE),
        None | Some(ServerSideApplier::Flux) if cluster.is_of_chart(workload.object) => remove(UPGRADE),
        None => remove(FORGET),
        Some(ServerSideApplier::Flux) => remove(HAND_OVER),
        Some(ServerSideApplier::ArgoCd { ignores_replicas: true, respects_ignored: false }) => tell_argo_cd(RESPECT),
        Some(ServerSideApplier::ArgoCd { ignores_replicas: false, respects_ignored: true }) => add_entry(IGNORE),
        Some(ServerSideApplier::ArgoCd { .. }) => add_entry(LEAVE),
    }
}

/// `kubectl apply` takes away what it applied last time and does not find any more.
const FORGET: &str = "remove `replicas`: first with `kubectl apply edit-last-applied`, then here";

/// No autoscaler starts the first pod.
const KEEP: &str =
    "move to a Deployment, and leave out `replicas` only there: a DeploymentConfig without it has no pod";

/// In a kustomization that cannot be built.
const ITEM: &str = "once this builds, remove the whole item, which without `count` means 0, and the workload's own \
                    `replicas`; the apply that does so leaves 1 pod until the autoscaler adds more";

/// So does Helm, which compares a release with the one before.
/// Source: helm `pkg/kube/client.go`, `createPatch`.
const UPGRADE: &str =
    "remove `replicas` at a quiet time: the upgrade that does so leaves 1 pod until the autoscaler adds more";

/// So does Argo CD.
const SYNC: &str = "remove `replicas` at a quiet time: the sync that does so may leave 1 pod until the autoscaler adds \
                    more; `RespectIgnoreDifferences=true` would freeze each list in which the Application ignores a field";
const IN_VAIN: &str = ", and without that its `ignoreDifferences` does not hold during a sync";

/// So does a server-side apply with what nobody else owns.
const HAND_OVER: &str = "remove `replicas`, once another field manager owns it: else Flux leaves 1 pod; see \
                         https://kubernetes.io/docs/reference/using-api/server-side-apply/#transferring-ownership";

/// Argo CD then writes the number that is in the cluster, so that the line may stay.
const LEAVE: &str = "have Argo CD leave the number: `/spec/replicas` in `ignoreDifferences`, and \
                     `RespectIgnoreDifferences=true` in `syncOptions`, after which no sync writes anything that is ignored";
const IGNORE: &str =
    "have Argo CD leave the number: add `/spec/replicas` to `ignoreDifferences`, which its syncs respect";
const RESPECT: &str = "have Argo CD ignore `replicas` when it syncs, as it does when it compares: add \
                       `RespectIgnoreDifferences=true` to `syncOptions` of the Application, which holds for all that it ignores";
