//! Settings of any program that are called after a delay before it stops.

use std::time::Duration;

use super::lasts;

/// Whether a setting is called so, and has a time that is long enough.
pub(super) fn is_delay(name: &str, time: &str, least: Duration) -> bool {
    let time = time.trim_start_matches([' ', '"', '\'']);
    let unit = if ["Ms", "_MS", "-ms", "_ms", "illis"].iter().any(|end| name.ends_with(end)) { "ms" } else { "s" };
    is_time(time) && is_called_a_delay(name) && lasts(time, unit, least)
}

/// Whether a text has such a setting, in whichever language: `"ShutdownDelay": 15,`, `-Dshutdown.delay=15s`, or with the time
/// in a block below its name.
pub(super) fn has_delay(text: &str, least: Duration) -> bool {
    /// What may stand between a name and its time.
    const BETWEEN: &[&str] = &["-", "seconds", "value"];
    if !["elay", "ELAY", "FailHealth", "leep", "LEEP", "ait", "AIT"].iter().any(|part| text.contains(part)) {
        return false;
    }
    let lines = text.lines().filter(|line| !["//", "<!--"].iter().any(|it| line.trim_start().starts_with(it)));
    let lines = lines.filter_map(|line| line.split(['#', ';', '%']).next());
    let words = lines.flat_map(|line| line.split(|it: char| it.is_whitespace() || "={},\"'".contains(it)));
    // `00:00:15` is one word.
    let words = words.flat_map(|word| word.splitn(if is_time(word) { 1 } else { 2 }, ':'));
    let words: Vec<&str> = words.filter(|word| !word.is_empty() && !BETWEEN.contains(word)).collect();
    let word = |at: Option<usize>| at.and_then(|at| words.get(at)).copied().unwrap_or("");
    words.iter().enumerate().filter(|(_, time)| is_time(time)).any(|(at, time)| {
        let (above, name, next) = (word(at.checked_sub(2)), word(at.checked_sub(1)), word(Some(at + 1)));
        // Quarkus has a switch for its own, which is read with it.
        let is_nested = above.eq_ignore_ascii_case("shutdown") && !text.contains("quarkus");
        let unit = if next == "ms" || next.starts_with("milli") { "ms" } else { "" };
        let path = if is_nested { [word(at.checked_sub(3)), above, name].concat() } else { name.to_owned() };
        is_delay(&path, &[time, unit].concat(), least)
    })
}

fn is_time(word: &str) -> bool {
    word.trim_start_matches("PT").starts_with(|it: char| it.is_ascii_digit())
}

/// `--server.shutdown-delay`, `Shutdown__DelaySeconds`, Dropwizard's `shutdownWaitPeriod`, Boundary's
/// `graceful_shutdown_wait_duration`, Temporal's `shutdownFailHealthCheckDuration`; not `--idle-shutdown-delay`.
fn is_called_a_delay(name: &str) -> bool {
    const DELAYS: &[&str] = &[
        "beforeshutdown",
        "delayshutdown",
        "lameduckdelay",
        "lameducksec",
        "shutdowndelay",
        "shutdownfailhealthcheck",
        "shutdownlameduck",
        "shutdownsleep",
        "shutdownwaitduration",
        "shutdownwaitperiod",
        "sigtermdelay",
        "terminationdelay",
    ];
    /// Quarkus has a switch for its own, which is read with it.
    const OF_OTHERS: &[&str] = &["consumer", "idle", "instance", "job", "max", "node", "quarkus", "time", "worker"];
    let letters = name.to_ascii_lowercase().replace(|it: char| !it.is_ascii_lowercase(), "");
    let has = |words: &[&str]| words.iter().any(|word| letters.contains(word));
    has(DELAYS) && has(&["delay", "fail", "lameduck", "sleep", "wait"]) && !has(OF_OTHERS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delay_is_found_however_it_is_written() {
        for (text, delays) in [
            ("{\"ShutdownDelaySeconds\": 15, \"A\": 1}", true),
            ("{\"http\":{\"shutdown_delay\":\"15s\"}}", true),
            ("app:\n  shutdown:\n    delay: 15s\n", true),
            ("serverShutdownDelay: { seconds: 20 }", true),
            ("frontend.shutdownFailHealthCheckDuration:\n- value: 10s\n", true),
            ("shutdownWaitPeriod: 15 seconds", true),
            ("-Xmx1g -Dapp.shutdown-delay=PT15S", true),
            ("\"ShutdownDelay\": \"00:00:15\"", true),
            ("\"ShutdownDelay\": \"00:00:01\"", false),
            ("shutdownWaitPeriod: 500 milliseconds", false),
            ("shutdownDelayMs: 500", false),
            ("# shutdown_delay 15s", false),
            ("// \"ShutdownDelay\": 15", false),
            ("worker:\n  shutdown:\n    delay: 15s\n", false),
            ("shutdownDelay: ${DELAY}\nport: 8080", false),
            ("shutdownDelay:\nport: 8080", false),
            ("shutdown: graceful\ndelay: 15s", false),
            ("quarkus:\n  shutdown:\n    delay: 15s\n", false),
        ] {
            assert_eq!(has_delay(text, Duration::from_secs(5)), delays, "{text}");
        }
    }
}
