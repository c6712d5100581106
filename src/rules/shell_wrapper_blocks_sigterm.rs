use crate::cluster::{Blocked, Cluster, Process, Starter, is_script};
use crate::finding::{Finding, Severity};
use crate::hook::{Frame, is_shell};
use crate::words::AT_LINE;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for process in cluster.processes() {
        let Some(blocked) = cluster.blocks_stop_signal(&process) else { continue };
        let container = process.container;
        if container.only_waits() {
            continue;
        }
        let shell = process.entry.shell.as_deref().unwrap_or("sh");
        let program = match process.entry.command.as_slice() {
            [inner, script, ..] if is_shell(inner) && is_script(script) => script,
            words => words.first().map_or("", String::as_str),
        };
        let killed = match cluster.grace_of(container.workload) {
            Some(grace) => format!("killed {} s after the deletion", grace.seconds),
            None => "killed when the grace period ends".to_owned(),
        };
        let name = container.name();
        // Which of two shells stays depends on the image.
        let has_two = process.starter.is_some_and(|it| it.called_as.is_some());
        let first = if has_two { "a shell".to_owned() } else { format!("`{shell}`") };
        let told = process.entry.in_passing.as_deref().unwrap_or_default();
        let finding = match (blocked, &process.entry.init) {
            (Blocked::InPassing, _) => Finding::at(
                process.place,
                format!("the script of container `{name}` ends right after `{told}`, and the container with it: `{program}` is killed in the middle of its work"),
            )
            .label(format!("does not wait for `{program}` after SIGTERM")),
            (Blocked::Always | Blocked::BetweenChores | Blocked::BetweenRuns, Some(init)) => Finding::at(
                process.place,
                format!("`{init}` passes SIGTERM on to `{shell}` alone, which ends at once, and container `{name}` with it: `{program}` is killed in the middle of its work"),
            )
            .label(format!("`{shell}` stays in front of `{program}`")),
            (Blocked::WithDash, Some(init)) => Finding::at(
                process.place,
                format!("where `{shell}` is dash, as in Debian, `{init}` passes SIGTERM on to it alone: it ends at once, and container `{name}` with it, so `{program}` is killed"),
            )
            .label(format!("`{shell}` may stay in front of `{program}`"))
            .severity(Severity::Info),
            (Blocked::Always, None) => Finding::at(
                process.place,
                format!("process 1 of container `{name}` is {first}, which ignores SIGTERM: `{program}` is not told to stop and is {killed}"),
            )
            .label(format!("`{shell}` stays in front of `{program}`")),
            (Blocked::BetweenChores | Blocked::BetweenRuns, None) => Finding::at(
                process.place,
                format!("process 1 of container `{name}` is {first}, which ignores SIGTERM: its loop goes on until it is {killed}, maybe in the middle of `{program}`"),
            )
            .label("goes on after SIGTERM")
            .severity(Severity::Info),
            (Blocked::WithDash, None) => Finding::at(
                process.place,
                format!("where `{shell}` is dash, as in Debian, it stays process 1 of container `{name}` and ignores SIGTERM: `{program}` is {killed}"),
            )
            .label(format!("`{shell}` may stay in front of `{program}`"))
            .severity(Severity::Info),
        };
        let advice = advice(&process, blocked);
        let is_mild = cluster.serves_behind_shell(&process, blocked) || blocked == Blocked::BetweenRuns;
        let finding = if is_mild { finding.severity(Severity::Info) } else { finding };
        let (finding, advice) = match process.starter {
            Some(Starter { path, line, called_as, .. }) => {
                let outer = called_as.as_ref().map_or_default(|it| format!(", and `exec` where a shell calls `{it}`"));
                (
                    finding.label(format!("`{path}:{line}` starts `{program}`")),
                    format!("{advice} in `{path}{AT_LINE}{line}{outer}"),
                )
            }
            None if process.entry.command.iter().take(2).any(|it| is_script(it)) && process.is_last() => {
                (finding, format!("{advice}, and see that this script starts its own program by `exec`, too"))
            }
            None => (finding, advice),
        };
        let advice =
            if process.may_be_function() { format!("{advice}, unless `{program}` is a function") } else { advice };
        let is_deaf = process.may_lack_handler() && process.entry.init.is_none();
        let advice = if is_deaf {
            format!("{advice}; as process 1 it needs a handler for SIGTERM, or `tini` in front")
        } else {
            advice
        };
        let advice = if process.cuts_requests() {
            format!("{advice}; on SIGTERM it ends open requests at once, so let a preStop hook wait for them")
        } else {
            advice
        };
        let is_kept = cluster.is_kept_for_siblings(&process);
        let delay = cluster.advice_once_told(container);
        let repair = process.hand_over().filter(|_| !cluster.reloads_on_stop(&process));
        let repair = repair.and_then(|repair| cluster.let_stop(&process, repair));
        let advice = match delay {
            Some(delay) => format!("{advice}; then it stops while requests still come, so {delay}"),
            None if is_kept => {
                format!(
                    "{advice}; if it and others of its pod need one another while they stop, first make the needed one a native sidecar"
                )
            }
            None => advice,
        };
        let mut finding = finding.help(advice).repair(repair).about(container.subject());
        let is_cut = blocked == Blocked::InPassing || process.entry.init.is_some();
        finding.timeline = cluster.timeline_untold(container).filter(|_| !is_cut);
        out.push(finding);
    }
}

/// How the program gets the signal, and the script still does all that it did.
fn advice(process: &Process<'_>, blocked: Blocked) -> String {
    // A `trap` has to name the signal that comes, and a server such as nginx has to get that one to finish its requests.
    let signal = process.own_signal().unwrap_or("TERM");
    let kill =
        process.own_signal().filter(|_| process.is_abrupt()).map_or("kill".to_owned(), |it| format!("kill -{it}"));
    let between = format!("begin the script with `trap exit {signal}` and write `& wait` behind its `sleep`");
    let to_all = format!("let a `trap` pass SIG{signal} on to what runs in the background, and `wait` for its end");
    if process.is_behind_su() && process.is_last() {
        return "`su` and `runuser` leave a program 2 s after SIGTERM, so start it by `exec gosu` or `exec setpriv`"
            .to_owned();
    }
    if process.waits_for_display() {
        return "start `Xvfb` with `&`, and then the program by `exec`: as process 1, `xvfb-run` never starts it"
            .to_owned();
    }
    if process.runs_package_script() {
        return "start the command behind the script's name in `package.json` by `exec`: `node --run` passes no signal on"
            .to_owned();
    }
    let (entry, call) = (process.entry, process.short_call());
    // `exec` runs no builtin.
    let command = call.strip_prefix("command ").unwrap_or(&call);
    let without_pipe = |exec: &str| {
        format!(
            "let bash run the script, if the image has it, and write `{exec}{command} > >(…)`, the rest of the pipeline in the brackets; keep variables in front of that, and `2>&1` behind"
        )
    };
    let pass_on = || {
        // bash leaves all of `cd /app && serve &` to a second shell, which passes nothing on.
        let braces = if process.is_in_chain() { ", both in `{ …; }`" } else { "" };
        // `$!` is the last program of a pipeline.
        let (first, call) = if process.is_piped() {
            (format!("{}; then ", without_pipe("")), "all that".to_owned())
        } else {
            (String::new(), format!("`{command}`"))
        };
        let pause = if process.does_chores() { ", and behind its `sleep`" } else { "" };
        // Without a number it would also wait for those that nobody tells.
        let told = if process.is_beside_job() { " $!" } else { "" };
        format!(
            "{first}begin the script with `trap '{kill} $!; wait{told}; exit' {signal}`, and write `& wait $!` behind {call}{braces}{pause}"
        )
    };
    // What ends by itself would be started with growing pauses by the kubelet.
    let has_to_stay = blocked == Blocked::BetweenRuns || process.declines_exec() || process.does_chores();
    match entry.frame {
        _ if blocked == Blocked::InPassing
            && entry.in_passing.as_deref().is_some_and(|kill| kill.contains("$(jobs"))
            && entry.shell.as_deref() != Some("bash") =>
        {
            "let the `trap` name each program by its `$!`, and wait, as in `kill $!; wait $!`: in dash and busybox, `$(jobs -p)` is empty"
                .to_owned()
        }
        _ if blocked == Blocked::InPassing => {
            // Without their numbers it would also wait for those that nobody tells.
            let kill = entry.in_passing.as_deref().unwrap_or_default();
            let told = kill
                .find(" $")
                .filter(|_| !kill.contains("-s $") && !kill.contains("-n $"))
                .and_then(|at| kill.get(at..))
                .unwrap_or_default();
            format!("let the `trap` wait as well: `{kill}; wait{told}`")
        }
        _ if process.has_job_before_loop() => {
            format!("start the loop with `&`, and then the program that is in the background now by `exec`; if there are several, let a `trap` pass SIG{signal} on to them, and `wait` for their end")
        }
        _ if blocked == Blocked::BetweenChores && may_be_job(process) => format!("{between}, or make it a CronJob"),
        _ if blocked == Blocked::BetweenChores => between,
        // `$!` is the last program of a pipeline.
        _ if process.only_feeds() => {
            format!("begin the script with `trap '{kill} $!; wait; exit' {signal}`, and write `& wait $!` behind the whole pipeline")
        }
        _ if process.is_one_of_several_jobs() => to_all,
        Frame::Script if process.is_beside_worker() => format!("start `{command}` with `&`, too; then {to_all}"),
        Frame::Script if process.is_beside_detached_worker() => {
            format!("start the worker with `&` in place of `--detach`, and `{command}` with `&`, too; then {to_all}")
        }
        _ if process.does_chores() && process.is_piped() => {
            format!("if `{command}` soon ends by itself, {between}; if it does not, {}", pass_on())
        }
        _ if has_to_stay => pass_on(),
        Frame::Loop if process.is_piped() => pass_on(),
        Frame::Branch if process.is_piped() => without_pipe("exec "),
        Frame::Loop => format!("replace the loop with `exec {command}`: the kubelet restarts what ends"),
        Frame::Branch => format!("let each branch end with `exec`, as in `exec {command}`"),
        Frame::Daemon => {
            let program = entry.command.first().map_or("", String::as_str);
            format!("let `{program}` run in the foreground, by `exec` at the end of the script")
        }
        Frame::Script if process.is_client() => {
            format!("let a `trap` pass SIG{signal} on to the program that does the work, and `wait` for that")
        }
        Frame::Script if process.is_in_background() && (process.starter.is_some() || process.has_work_behind()) => {
            to_all
        }
        // With `exec`, the container would end with it.
        Frame::Script
            if process.ends_in_sleep()
                && !process.is_in_background()
                && !process.is_piped()
                && !process.has_work_behind() =>
        {
            format!(
                "if `{command}` does not end by itself, write `exec` in front of it; else let the server run in the foreground, by `exec` in place of the `sleep`"
            )
        }
        Frame::Script if process.is_piped() => without_pipe("exec "),
        Frame::Script if blocked == Blocked::WithDash => format!("put `exec` in front of `{command}`"),
        // What it is told in front, as in `PORT=80 node server.js`, stays there.
        Frame::Script if process.is_last() => format!("write `exec` in front of `{command}`"),
        Frame::Script if process.has_work_behind() => pass_on(),
        Frame::Script => format!("end the script with `exec {command}`, behind any variables that it is given"),
    }
}

/// A CronJob runs on one node, by itself, and once a minute at most.
fn may_be_job(process: &Process<'_>) -> bool {
    let workload = process.container.workload;
    let is_alone = workload.template.as_ref().is_some_and(|template| template.spec.containers.len() == 1);
    is_alone && !workload.is_per_node() && process.pauses_for_minutes()
}
