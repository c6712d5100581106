use crate::cluster::{Cluster, HeldClaim, Need, Obstacle, RolloutNumbers, StrategyKind, WorkloadRef};
use crate::finding::{Finding, Severity};
use crate::words::count;

pub(super) fn check<'c>(cluster: &'c Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        // A pod that may go first gives its volume to the new one.
        let blocked = |numbers: &RolloutNumbers| numbers.replicas > 1 || numbers.has_to_surge();
        let rolling = cluster.rollouts_of(workload).find(blocked).map(|numbers| numbers.replicas);
        // Several pods need it at once, however they are updated.
        let several = || {
            let replicas = cluster.replicas_of(workload);
            let at_once = workload.is_stateful() || cluster.strategy_of(workload) == StrategyKind::Recreate;
            replicas.lowest.max(replicas.declared).filter(|pods| at_once && *pods > 1)
        };
        let scaled = cluster.most_replicas(workload).filter(|(most, _)| *most > 1);
        let by_scale = scaled.filter(|_| rolling.or_else(several).is_none_or(|pods| pods == 1));
        let Some(pods) = by_scale.map(|(most, _)| most).or(rolling).or_else(several) else { continue };
        let claim = |obstacle: Obstacle<'c>| if let Need::Claim(held) = obstacle.need { Some(held) } else { None };
        let claims = cluster.obstacles(workload).into_iter().filter_map(claim);
        let mut claims: Vec<_> = claims.filter(|held| held.by_pod || !cluster.is_kept_on_one_node(workload)).collect();
        claims.sort_by_key(|held| (!held.by_pod, cluster.doubt_about(workload, *held).is_some()));
        // For one pod one change frees them all.
        let others = if pods == 1 { claims.split_off(claims.len().min(1)) } else { Vec::new() };
        for held in claims {
            let finding = report(cluster, workload, pods, held, by_scale.is_some());
            let finding =
                others.iter().fold(finding, |it, other| it.because(other.volume.block.place(), "it is held, too"));
            out.push(match scaled {
                Some((most, place)) => finding.because(place, format!("it may ask for {}", count(most, "pod"))),
                None => finding,
            });
        }
    }
}

fn report(cluster: &Cluster, workload: WorkloadRef<'_>, pods: i64, held: HeldClaim<'_>, is_scaled: bool) -> Finding {
    let claim = held.claim.object.name();
    let title = workload.title();
    let message = match (held.by_pod, pods) {
        (true, 1) => format!(
            "an update of {title} never ends: claim `{claim}` belongs to the old pod, which waits for the new one"
        ),
        (true, pods) => format!("{title} never has {}: claim `{claim}` belongs to one pod", count(pods, "pod")),
        (false, 1) => format!(
            "an update of {title} waits when the new pod lands on another node: claim `{claim}` is bound to the node of the old one"
        ),
        (false, pods) => {
            let the = if is_scaled { "up to" } else { "the" };
            format!("{the} {} of {title} share claim `{claim}`, which only one node may have", count(pods, "pod"))
        }
    };
    let doubt = cluster.doubt_about(workload, held);
    let message = match doubt {
        Some(doubt) => format!("{message}; {doubt}"),
        None if !held.by_pod && cluster.keeps_apart(workload).is_some() => {
            format!("{message}; an anti-affinity lets no two share a node")
        }
        None => message,
    };
    let finding = Finding::at(held.volume.block.place(), message)
        .label(if held.by_pod { "for one pod only" } else { "for one node only" })
        .because(held.claim.object.title(), if held.by_pod { "ReadWriteOncePod" } else { "ReadWriteOnce" })
        .help(cluster.claim_advice(workload, pods))
        .about(workload.subject());
    // Whoever wants no gap gets none as long as both pods fit on one node, and would have one by the advice.
    let wants_no_gap = || workload.strategy.rolling.as_ref().is_some_and(|rolling| rolling.keeps_all().is_some());
    let may_wait = || !cluster.avoids_itself(workload) && !cluster.is_of_production(workload.object);
    if held.by_pod {
        finding.severity(Severity::Error)
    } else if doubt.is_some() || cluster.only_waits(workload) || pods == 1 && wants_no_gap() && may_wait() {
        finding.severity(Severity::Info)
    } else {
        finding
    }
}
