use crate::cluster::{Cluster, ContainerRef};
use crate::finding::{Finding, Severity};
use crate::repair::{Repair, Value};

/// nginx closes its ports first, and then waits for each open connection.
const ANOTHER: &str = "only once another pod takes new requests while this one stops, or the gap grows";

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    let least = cluster.thresholds().minimum_ingress_grace;
    for container in cluster.all_containers() {
        if !cluster.is_ingress_controller(container) || !container.workload.is_long_running() {
            continue;
        }
        let Some(grace) = cluster.grace_of(container.workload) else { continue };
        // 0 and less are a defect of their own.
        let short = grace.seconds < least && grace.written.is_none_or(|written| written > 0);
        let lacks = cluster.lacks_wait_shutdown(container);
        let closes = cluster.closes_at_once(container);
        if !short && !lacks && !closes {
            continue;
        }
        let default = if grace.written.is_some() { "" } else { "the default of " };
        let message = if short {
            format!(
                "the ingress controller has {default}{} s to finish the requests of every application behind it",
                grace.seconds
            )
        } else if !closes {
            format!("container `{}` is stopped without the `/wait-shutdown` that its chart gives it", container.name())
        } else {
            format!(
                "nginx in container `{}` closes its ports as soon as the pod is deleted, while new requests still arrive",
                container.name()
            )
        };
        let delay = cluster.hook_of(container).map_or(0, |hook| hook.delay.lower.as_secs());
        let waits = delay > 0;
        // A load balancer may need the delay that is there.
        let command =
            if waits { format!("sh, -c, \"sleep {delay}; /wait-shutdown\"") } else { "/wait-shutdown".to_owned() };
        let hook = format!("`lifecycle: {{preStop: {{exec: {{command: [{command}]}}}}}}`");
        let elsewhere = cluster.leave_spot(container.workload, least - 1).filter(|_| short);
        // To wait only helps where something sends the requests elsewhere meanwhile.
        let waits_in_vain = !short && !lacks && cluster.is_reached_by_node(container.workload);
        let widens_gap = short
            && (cluster.is_unserved_while_stopping(container.workload)
                || cluster.keeps_clients_waiting(container.workload));
        let is_plain = elsewhere.is_none() && !waits_in_vain && !widens_gap;
        let repair = repair(cluster, container, short, lacks, closes).filter(|_| is_plain);
        let flag = format!("`{}` to its arguments", grace_flag(cluster, container));
        let help = elsewhere.unwrap_or_else(|| match (short, lacks) {
            (true, true) if waits => format!("set `terminationGracePeriodSeconds: 300`, and write {hook}"),
            (false, true) if waits => format!("write {hook}"),
            (true, true) => {
                let add = if cluster.has_hook(container) { "write" } else { "add" };
                format!("set `terminationGracePeriodSeconds: 300`, and {add} {hook}, as its chart has them")
            }
            (true, false) => "set `terminationGracePeriodSeconds: 300`, as its chart has it".to_owned(),
            (false, true) => format!("write {hook}, as its chart has it"),
            (false, false) => String::new(),
        });
        let help = match (help.is_empty(), closes) {
            (true, _) => format!("add {flag}"),
            (false, true) => format!("{help}; add {flag}"),
            (false, false) => help,
        };
        let label = match (short, waits) {
            (true, _) => format!("less than {least} s"),
            (false, _) if !lacks => "waits for nothing new".to_owned(),
            (false, true) => "only waits".to_owned(),
            (false, false) => "stops at once".to_owned(),
        };
        let place = if short { grace.span } else { container.hook_place().filter(|_| lacks) };
        let mut finding = Finding::at(place.unwrap_or_else(|| container.title()), message)
            .label(label)
            .help(if widens_gap { format!("{ANOTHER}: {help}") } else { help })
            .repair(repair)
            .about(container.subject());
        if short && grace.span.is_some() {
            finding =
                finding.because(container.image.place().unwrap_or_else(|| container.title()), "the ingress controller");
        }
        finding.timeline = cluster.timeline(container);
        // Behind a delay the kubelet sends the SIGTERM that `/wait-shutdown` would.
        out.push(if waits_in_vain || !short && delay >= cluster.thresholds().minimum_delay.unsigned_abs() {
            finding.severity(Severity::Info)
        } else {
            finding
        });
    }
}

/// A hook that does something else stays: which of both is right is not known.
fn repair(cluster: &Cluster, container: ContainerRef<'_>, short: bool, lacks: bool, closes: bool) -> Option<Repair> {
    if lacks && cluster.has_hook(container) {
        return None;
    }
    let args = container.container.args.as_ref();
    // Behind a script, the flag would be for the shell; one that is there was chosen.
    let is_in_the_way = |word: &str| word == "-c" || word.starts_with("--shutdown-grace-period");
    let has_no_place = args.is_none() || container.words().flatten().any(is_in_the_way);
    if closes && (has_no_place || cluster.minds_a_slow_stop(container.workload)) {
        return None;
    }
    let flag = grace_flag(cluster, container);
    let repair = if short {
        // Without any hook the next finding is that it does not wait.
        cluster.raise_grace(container.workload, 300)?.risky_if(!lacks && !cluster.has_hook(container))
    } else if lacks {
        Repair::safe("add `/wait-shutdown` as preStop hook")
    } else {
        Repair::safe(format!("add `{flag}`"))
    };
    let repair = match args.filter(|_| closes) {
        Some(args) => repair.splice(args.span, args.len()..args.len(), vec![flag.into()]),
        None => repair,
    };
    let exec = Value::map([("command", Value::words(["/wait-shutdown"]))]);
    Some(if lacks { repair.set(container.span, &["lifecycle", "preStop", "exec"], exec) } else { repair })
}

/// The argument by which the controller goes on serving after it was told to stop.
fn grace_flag(cluster: &Cluster, container: ContainerRef<'_>) -> String {
    let (due, thresholds) = (cluster.due_delay(container), cluster.thresholds());
    let least = thresholds.minimum_ingress_grace;
    // A grace period that is too short is raised with it.
    let grace = cluster.grace_of(container.workload).map(|it| it.seconds).filter(|it| *it >= least).unwrap_or(300);
    let fits = due.saturating_add(least) <= grace && !cluster.is_unserved_while_stopping(container.workload);
    format!("--shutdown-grace-period={}", if fits { due } else { thresholds.recommended_delay })
}
