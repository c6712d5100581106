use crate::cluster::{Cluster, InvalidSpec};
use crate::finding::{Finding, Severity};

const ROLLING: &str =
    "write `canary: {}` as its `strategy`: a rolling update, with `maxSurge` and `maxUnavailable` in it";

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        for fault in cluster.invalid_specs(workload) {
            let refused = format!("Argo Rollouts refuses {}, so no update arrives", workload.title());
            let at = |place, why: String| Finding::at(place, format!("{refused}: {why}"));
            let finding = match fault {
                InvalidSpec::NoStrategy => at(workload.head(), "it has no `strategy`".to_owned())
                    .label("a Rollout has none by default")
                    .help(format!("unless an overlay elsewhere adds one, {ROLLING}"))
                    .severity(Severity::Warning),
                InvalidSpec::OtherStrategy(place) => at(place, "it has neither `canary` nor `blueGreen`".to_owned())
                    .label("no strategy of a Rollout")
                    .help(ROLLING),
                InvalidSpec::TwoStrategies(first, second) => {
                    at(second.key, format!("it has both `{}` and `{}`", first.name, second.name))
                        .label("a second strategy")
                        .because(first.key, "the first")
                        .help("remove one of them; a patch or a file of values does so by setting it to `null`")
                }
                InvalidSpec::Unread(key, meant) if key.name == meant => {
                    at(key.key, format!("`{meant}` with nothing behind it is dropped")).label("null").help(
                        match meant {
                            "canary" | "pause" => format!("indent what belongs to it, or write `{meant}: {{}}`"),
                            _ => "give it a value, or indent what belongs to it".to_owned(),
                        },
                    )
                }
                InvalidSpec::Unread(key, meant) => at(key.key, format!("it knows no `{}`", key.name))
                    .label("not read")
                    .help(format!("write `{meant}`")),
                InvalidSpec::Misplaced(key, home) => at(key.key, format!("`{}` is not read here", key.name))
                    .label("at the wrong depth")
                    .help(format!("move it right below `{home}`, with all that belongs to it")),
                InvalidSpec::OneService([new, old], name) => {
                    at(name.place(), format!("`{new}` and `{old}` are both `{}`", name.value))
                        .label("the same Service")
                        .help(format!("add a second Service with the same selector and ports, and name it in `{new}`"))
                }
                InvalidSpec::NoService(key, fields) => {
                    let which = |field: &&str| match *field {
                        "canaryService" => format!("a second Service with the same selector in `{field}`"),
                        _ => format!("the Service of its clients in `{field}`"),
                    };
                    let home = if key.name == "blueGreen" { "" } else { ", beside `trafficRouting`" };
                    at(key.key, format!("`{}` needs `{}`", key.name, fields.join("` and `")))
                        .label("a Service is missing")
                        .help(format!("name {}{home}", fields.iter().map(which).collect::<Vec<_>>().join(" and ")))
                }
                InvalidSpec::Unrouted(key) => {
                    at(key.key, format!("`{}` needs `trafficRouting`", key.name)).label("only with a router").help(
                        "give `canary` that; or take out all that needs a router, and keep `canary`, if only as `{}`",
                    )
                }
                InvalidSpec::DelayBesideDynamicScale(place) => {
                    at(place, "`scaleDownDelaySeconds` may not stand beside `dynamicStableScale: true`".to_owned())
                        .label("not allowed here")
                        .help("remove `scaleDownDelaySeconds`: old pods go as their share of the requests does")
                }
                InvalidSpec::BothZero(surge, unavailable) => {
                    at(unavailable, "`maxSurge` and `maxUnavailable` may not both be 0".to_owned())
                        .label("no pod fewer")
                        .because(surge, "and none more")
                        .help(cluster.unfreeze_update(workload).0)
                }
                InvalidSpec::TwoActions(first, second) => {
                    at(second.key, format!("one step has both `{}` and `{}`", first.name, second.name))
                        .label("a second action")
                        .help(format!("make it a step of its own, by a dash in front of `{}`", second.name))
                }
                InvalidSpec::Weight(weight) => {
                    at(weight.place(), format!("`setWeight: {}` is no percentage", weight.value))
                        .label("out of range")
                        .help("write a number from 0 to 100")
                }
                InvalidSpec::Duration(text) => at(text.place(), format!("`{}` is no duration", text.value))
                    .label("not valid")
                    .help("write a number with `s`, `m` or `h` right behind it: `90s`, `5m`, `24h`"),
                InvalidSpec::BarePause(text) => {
                    let help = if text.starts_with(char::is_alphabetic) {
                        "write `pause: {}` to wait for a promotion, or remove the step".to_owned()
                    } else {
                        format!("write `pause: {{duration: {}}}`", text.value)
                    };
                    at(text.place(), "`pause` has to be a mapping".to_owned()).label("a single value").help(help)
                }
                InvalidSpec::Deadline(place, deadline, ready) => at(
                    place,
                    format!("`progressDeadlineSeconds`, {deadline}, has to be greater than `minReadySeconds`, {ready}"),
                )
                .label("over before a pod counts as available")
                .help(format!("set `progressDeadlineSeconds: {}`", ready.saturating_add(600))),
            };
            out.push(finding.about(workload.subject()));
        }
    }
}
