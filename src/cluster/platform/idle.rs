//! Containers that do nothing but stay: somebody opens a shell in them, and nobody misses them.

use crate::cluster::{Cluster, ContainerRef, WorkloadRef};
use crate::model::{Action, Container};

/// The image that `helm create` writes: the tag is the chart's `appVersion`.
const OF_NEW_CHART: &str = "nginx:1.16.0";

/// Words of a command that only waits; numbers come on top.
const WAITING: &[&str] = &[
    "sh",
    "bash",
    "ash",
    "-c",
    "-ec",
    "-ce",
    "-lc",
    "--",
    "sleep",
    "pause",
    "tail",
    "-f",
    "-F",
    "tini",
    "dumb-init",
    "/dev/null",
    "infinity",
    "inf",
    "while",
    "until",
    "true",
    "false",
    ":",
    "do",
    "done",
    "[",
    "]",
    "1",
    "trap",
    "exit",
    "TERM",
    "INT",
    "wait",
    "env",
    "exec",
    "&",
    "&&",
];

impl Cluster<'_> {
    /// Whether all containers of a workload only wait, by their command or their image.
    pub fn only_waits(&self, workload: WorkloadRef<'_>) -> bool {
        let mut containers = self.containers(workload).peekable();
        containers.peek().is_some() && containers.all(|container| container.only_waits())
    }

    /// Whether the image of a web server stands in for one that a pipeline names: `helm create` has left it, or `command`
    /// starts neither such a server nor a script that may.
    pub fn has_stand_in_image(&self, container: ContainerRef<'_>) -> bool {
        const STARTERS: &[&str] = &["/", "apache", "haproxy", "httpd", "nginx", "openresty", ".sh", "$"];
        let is_other = |word: &str| {
            word.ends_with("/sh") || word.ends_with("/bash") || !STARTERS.iter().any(|starter| word.contains(starter))
        };
        // There is no image of an nginx before 1.0.
        container.image().is_some_and(|image| image == OF_NEW_CHART || image.starts_with("nginx:0.")) && self.is_chart
            || container.command.is_some() && container.words().all(|word| word.is_some_and(is_other))
    }
}

impl ContainerRef<'_> {
    /// Whether it only waits, by its command or its image.
    pub fn only_waits(&self) -> bool {
        waits(self.container)
    }

    /// Whether it is told to wait in place of whatever its image starts, be it a server.
    pub(in crate::cluster) fn starts_nothing(&self) -> bool {
        self.program().is_some_and(|it| matches!(it.rsplit('/').next(), Some("sleep" | "tail")))
    }
}

fn waits(container: &Container) -> bool {
    match container.words().collect::<Option<Vec<&str>>>() {
        Some(words) if words.is_empty() => {
            // Source: kubernetes `test/images/agnhost/Dockerfile`. The documentation's `dnsutils` is one.
            // `startup-script` runs a script once for each node.
            let waiting = ["pause", "pause-amd64", "pause-arm64", "mirrored-pause", "agnhost", "startup-script"];
            container.image_name().is_some_and(|name| waiting.contains(&name))
        }
        Some(words) => {
            (only_waiting(&words) || waits_in_the_end(&words) || sleeps_in_python(&words)) && !answers(container)
        }
        None => false,
    }
}

/// Whether a probe expects a server in a container.
fn answers(container: &Container) -> bool {
    container.probes().filter_map(|probe| probe.action.as_ref()).any(|it| !matches!(it.value, Action::Exec { .. }))
}

/// Words by which a script starts something that stays behind it.
const STARTERS: &[&str] = &[
    "start",
    "service",
    "daemon",
    "nginx",
    "apache2",
    "apachectl",
    "httpd",
    "supervisord",
    "&",
    "-D",
    "--daemon",
    "--detach",
];

/// Whether a shell's script does a piece of work and then waits for good: `install --once && sleep infinity`.
fn waits_in_the_end(words: &[&str]) -> bool {
    let ([.., flag, "--", script] | [.., flag, script]) = words else { return false };
    let commands = script.split(['\n', ';']).flat_map(|line| line.split("&&")).map(str::trim);
    let commands: Vec<&str> = commands.filter(|command| !command.is_empty()).collect();
    let (last, work) = match commands.as_slice() {
        [before @ .., "done"] => before_idle_loop(before).map_or(("done", before), |work| ("pause", work)),
        [work @ .., last] => (*last, work),
        [] => return false,
    };
    let last = last.strip_prefix("exec ").unwrap_or(last);
    let days = last.strip_prefix("sleep ").and_then(|time| match time.strip_suffix('d') {
        Some(days) => days.parse::<u64>().ok(),
        None => Some(time.trim_end_matches('s').parse::<u64>().ok()? / 86_400),
    });
    let for_good =
        days > Some(30) || ["sleep infinity", "sleep inf", "tail -f /dev/null", "/pause", "pause"].contains(&last);
    let stays = |command: &&str| command.split_whitespace().any(|word| STARTERS.contains(&word) || word.ends_with('&'));
    let waits = for_good || last.starts_with("sleep ") && work.iter().all(|it| it.starts_with("echo "));
    flag.starts_with('-') && flag.ends_with('c') && waits && commands.len() > 1 && !work.iter().any(stays)
}

/// The commands in front of a last loop that only sleeps and talks. Its `done` is not among them.
fn before_idle_loop<'c>(commands: &'c [&'c str]) -> Option<&'c [&'c str]> {
    let (work, rest) = commands.split_at(commands.iter().rposition(|it| ["while true", "while :"].contains(it))?);
    let body = rest.iter().skip(1).filter(|it| **it != "do").map(|it| it.trim_start_matches("do "));
    // Whoever starts a server in front of such a loop likes to let it tell that it lives.
    let may_talk = work.iter().copied().all(only_talks);
    let mut body = body.filter(|it| !(may_talk && only_talks(it))).peekable();
    (body.peek().is_some() && body.all(|it| it.starts_with("sleep "))).then_some(work)
}

/// Whether a command only writes to the log.
fn only_talks(command: &str) -> bool {
    let plain = command.replace("$(date)", "");
    (command == "date" || command.starts_with("echo ")) && !plain.contains(['|', '>', '`']) && !plain.contains("$(")
}

/// `python -c "import time; time.sleep(1e9)"`
fn sleeps_in_python(words: &[&str]) -> bool {
    let [program, "-c", script] = words else { return false };
    let only_sleeps = |line: &str| line == "import time" || line.is_empty() || line.starts_with("time.sleep(");
    let mut lines = script.split([';', '\n']).map(|line| line.trim().trim_start_matches("while True:").trim());
    program.contains("python") && lines.all(only_sleeps)
}

fn only_waiting(words: &[&str]) -> bool {
    // On a terminal where nobody writes anything.
    if words.iter().all(|word| matches!(word.rsplit('/').next(), Some("cat"))) {
        return true;
    }
    let mut parts =
        words.iter().flat_map(|word| word.split(|c: char| c.is_whitespace() || "\"';".contains(c))).peekable();
    let number = |part: &str| {
        let digits = part.trim_end_matches(['s', 'm', 'h', 'd']);
        !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')
    };
    parts.all(|part| {
        let name = part.rsplit('/').next().unwrap_or(part);
        part.is_empty() || number(part) || WAITING.contains(&part) || WAITING.contains(&name)
    })
}

#[cfg(test)]
mod tests {
    use super::{only_waiting, waits_in_the_end};

    #[test]
    fn an_installer_is_done_before_it_waits() {
        assert!(waits_in_the_end(&["sh", "-c", "/app/seed --once && sleep infinity"]));
        assert!(waits_in_the_end(&["/bin/bash", "-ec", "cp /a /host/a\nexec sleep infinity"]));
        assert!(waits_in_the_end(&["sh", "-c", "echo 'to be replaced'; sleep 3600"]));
        assert!(waits_in_the_end(&["sh", "-c", "sysctl -w a=1 && while true; do sleep 3600; done\n"]));
        assert!(waits_in_the_end(&["sh", "-c", "bin/configure client.conf; sleep 10000000000"]));
        for server in [
            "setup; while true; do poll; sleep 9; done",
            "service nginx start; tail -f /dev/null",
            "server & sleep infinity",
            "sleep infinity",
            "a; b",
            "a; sleep 9",
            "backup; sleep 86400",
        ] {
            assert!(!waits_in_the_end(&["sh", "-c", server]), "{server}");
        }
    }

    #[test]
    fn waiting_is_told_from_work() {
        let waiting: [&[&str]; 8] = [
            &["/sbin/tini", "--", "tail", "-F", "/dev/null"],
            &["/bin/bash", "-c", "--", "while true; do sleep 30; done;"],
            &["/bin/cat"],
            &["/bin/sleep", "infinity"],
            &["tail", "-f", "/dev/null"],
            &["/bin/sh", "-c", "while true; do sleep 3600; done"],
            &["sh", "-c", "trap 'exit 0' TERM; sleep 1d & wait"],
            &["bash"],
        ];
        for words in waiting {
            assert!(only_waiting(words), "{words:?}");
        }
        let working: [&[&str]; 3] = [
            &["nginx", "-g", "daemon off;"],
            &["sh", "-c", "sleep 5; exec server"],
            &["sh", "-c", "date >> /data/log"],
        ];
        for words in working {
            assert!(!only_waiting(words), "{words:?}");
        }
    }
}
