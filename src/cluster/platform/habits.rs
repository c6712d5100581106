//! What a container's commands tell about its habits.

use super::image::{is_watcher, stands_aside};
use super::workers::fetches_work;
use crate::cluster::{Cluster, ContainerRef};
use crate::hook::{self, StopAction};
use crate::model::{Action, Container, Field};

/// Programs that a server may have beside it in its container, or start for a piece of work, and that serve no clients.
const HELPERS: &[&str] = &[
    "Xvfb",
    "celerybeat",
    "chrome",
    "chromium",
    "consul",
    "consul-template",
    "cron",
    "crond",
    "datadog",
    "ffmpeg",
    "logrotate",
    "newrelic-daemon",
    "nscd",
    "rsyslogd",
    "soffice",
    "ssh",
    "sshd",
    "supercronic",
    "syslog-ng",
    "syslogd",
    "tail",
];

/// Those that tell clients the way to it. To stop one, and then to wait, is the right order.
const GUIDES: &[&str] =
    &["bgpd", "bird", "consul-registrator", "exabgp", "gobgpd", "keepalived", "nerve", "registrator"];

/// What is in the names that people give to such programs.
const OF_HELPERS: &[&str] = &[
    "-agent",
    "consume",
    "cron-",
    "delayed_job",
    "health",
    "horizon",
    "mailer",
    "queue",
    "schedule",
    "syslog",
    "worker",
];

impl Cluster<'_> {
    /// Whether all that a hook does is to stop a process by a name that nothing ties to its container's server, so that it may be a helper's.
    pub fn may_stop_helper(&self, container: ContainerRef<'_>, stop: &StopAction) -> bool {
        #[rustfmt::skip]
        const OF_SERVERS: &[&str] = &[
            ".jar", "beam", "caddy", "maria", "mongo", "mysql", "openresty", "php", "postgres", "python", "rabbitmq", "redis",
            "ruby", "runserver", "supervisor", "tomcat", "uwsgi",
        ];
        const BY_NAME: &[&str] = &["killall", "pkill", "service", "systemctl"];
        let mut words = stop.command.split_whitespace();
        let is_by_name = words.next().is_some_and(|it| BY_NAME.iter().any(|name| it.ends_with(name)));
        let is_tied = |name: &str| {
            RUNTIMES.iter().chain(OF_SERVERS).any(|known| name.contains(known))
                || name.split('.').next() == Some("server")
                || is_there_for(container.container, name)
                || name.contains(container.name())
                || container.words().flatten().any(|word| word.contains(name))
        };
        let names = words.filter(|word| !word.starts_with('-') && *word != "stop");
        is_by_name
            && self.hook_chores(container) == 1
            && !names.map(|name| name.trim_matches(['"', '\'', '^', '$'])).any(is_tied)
    }

    /// Whether a container's preStop hook does nothing but sleep, and say so.
    pub fn hook_only_sleeps(&self, container: ContainerRef<'_>) -> bool {
        self.hook_chores(container) == 0
    }

    /// Whether a container's hook has a word nowhere but in what it prints.
    pub fn hook_only_prints(&self, container: ContainerRef<'_>, word: &str) -> bool {
        let scripts = self.hook_words(container);
        let mut uses = scripts.iter().flat_map(|it| commands(it)).filter(|it| it.iter().any(|it| it.contains(word)));
        scripts.iter().any(|script| script.contains(word))
            && !scripts.iter().any(|script| {
                let rest = script.replace("||", "").replace(word, "");
                ["|", "$(", "`", "/dev/tcp"].iter().any(|sign| rest.contains(sign))
            })
            && uses.all(|it| matches!(it.first(), Some(&"echo" | &"logger" | &"printf")) && !writes_file(&it.concat()))
    }

    /// How many commands it has that do something else.
    pub fn hook_chores(&self, container: ContainerRef<'_>) -> usize {
        let words = self.hook_words(container);
        let script =
            words.iter().rposition(|word| word.starts_with('-') && word.ends_with('c')).map_or(0, |flag| flag + 1);
        let script = words.get(script..).unwrap_or_default().join(" ");
        // The option may be written in one word with its script.
        let script =
            script.split_once("sh -c ").filter(|(path, _)| !path.contains(' ')).map_or(&*script, |(_, rest)| rest);
        let is_chore = |command: &Vec<&str>| match command.first().and_then(|program| program.rsplit('/').next()) {
            Some("echo") => writes_file(&command.concat()),
            Some("exit" | "sleep" | "true") | None => false,
            Some(_) => true,
        };
        commands(hook::without_preamble(script)).filter(is_chore).count()
    }

    /// Whether a container's preStop hook tells its program to finish, or its clients to stay away, before its longest sleep.
    pub fn hook_begins_drain(&self, container: ContainerRef<'_>) -> bool {
        const OF_DRAINS: &[&str] = &[
            "cancel_consumer",
            "deregister",
            "drain",
            "graceful",
            "healthcheck/fail",
            "offline",
            "out_of_service",
            "quiet",
            "shutdown",
            "shutting_down",
            "status=down",
            "stop",
            "terminate",
            "tstp",
        ];
        let script =
            self.hook_words(container).join(" ").to_ascii_lowercase().replace("pre-stop", "").replace("prestop", "");
        let sleep = |words: &[&str]| {
            let time = words.iter().skip_while(|word| !word.ends_with("sleep")).nth(1)?;
            Some(time.trim_end_matches('s').parse().unwrap_or(u32::MAX))
        };
        let Some(longest) = commands(&script).filter_map(|words| sleep(&words)).max() else { return false };
        commands(&script).take_while(|words| sleep(words) != Some(longest)).any(|words| {
            !words.iter().any(|word| ["#", "echo", "logger", "printf", "rm", "touch"].contains(word))
                && words.iter().any(|word| OF_DRAINS.iter().any(|known| word.contains(known)))
        })
    }

    /// The part of a container's preStop command that makes its readiness probe fail before the delay is over: it
    /// removes the file that the probe looks for, makes the one that must not be there, or tells Envoy to fail its health
    /// checks.
    pub fn fails_readiness(&self, container: ContainerRef<'_>) -> Option<String> {
        let probe = container.container.readiness.as_ref()?.action.as_ref()?;
        let script = self.hook_words(container).join(" ").replace('>', " > ");
        let mut before_delay =
            commands(&script).take_while(|command| !command.iter().any(|word| word.ends_with("sleep")));
        match &probe.value {
            Action::Exec { command } => {
                let words: Vec<&str> = command.iter().filter_map(|word| word.known()).map(String::as_str).collect();
                let asked = words.join(" ");
                let looks_for = |file: &str, absent: bool| {
                    commands(&asked).any(|command| command.contains(&file) && command.contains(&"!") == absent)
                };
                before_delay.find_map(|command| {
                    let step =
                        |word: &&str| matches!(word.rsplit('/').next(), Some("rm" | "unlink" | "mv" | "touch" | ">"));
                    let (step, files) = command.get(command.iter().position(step)?..)?.split_first()?;
                    let makes = *step == ">" || step.ends_with("touch");
                    let is_file = |word: &str| word.contains('/') && !word.starts_with("/dev/");
                    let file = files.iter().find(|word| is_file(word) && looks_for(word, makes))?;
                    Some(format!("{step} {file}"))
                })
            }
            Action::HttpGet { path: Field::Set(path), .. } if path.value == "/ready" => {
                before_delay.flatten().find(|word| word.contains("/healthcheck/fail")).map(str::to_owned)
            }
            _ => None,
        }
    }
}

/// Whether a command without its blanks writes to a file that is no log: a program may wait for that.
fn writes_file(command: &str) -> bool {
    let is_log = |file: &str| file.is_empty() || ["/dev/", "/fd/", "log"].iter().any(|part| file.contains(part));
    command.rsplit_once('>').is_some_and(|(_, file)| !is_log(file))
}

/// The words of each command of a script, roughly.
fn commands(script: &str) -> impl Iterator<Item = Vec<&str>> {
    script.split([';', '&', '|', '\n']).map(|command| command.split_whitespace().collect())
}

/// Whether what a hook stops, by name or by its pid file, is known to serve no clients, and is not what the container is
/// there for: `filebeat`, `$(cat /run/crond.pid)`.
pub(in crate::cluster) fn is_helper(container: &Container, stopped: &str) -> bool {
    // `crond|java` is a pattern for both.
    let mut names = stopped.split(|c: char| !c.is_ascii_alphanumeric() && !"-_".contains(c));
    !stopped.contains('|')
        && names.any(|name| {
            let is_worker = || !container.ports.is_empty() && fetches_work(name);
            (HELPERS.contains(&name)
                || OF_HELPERS.iter().any(|word| name.contains(word))
                || stands_aside(name)
                || is_watcher(name)
                || is_worker())
                && !is_there_for(container, name)
                || GUIDES.contains(&name)
        })
}

/// Whether the server of a container goes on after a signal that stops others: to SIGQUIT Java answers with a list of its
/// threads, and to SIGUSR1 all but HAProxy with new files for their logs, a debugger or new settings. nginx and Gunicorn heed
/// SIGWINCH only as daemons.
pub(in crate::cluster) fn outlives(container: &Container, signal: &str) -> bool {
    const JAVA: &[&str] = &["java", "jdk", "jre", "temurin", "corretto", "tomcat", "jetty"];
    match signal {
        "QUIT" => {
            let words = container.words().flatten().chain(container.named_image());
            words.flat_map(|word| word.split(|c: char| !c.is_ascii_alphabetic())).any(|part| JAVA.contains(&part))
                || container
                    .env
                    .iter()
                    .any(|variable| ["JAVA_", "SPRING_"].iter().any(|it| variable.name.starts_with(it)))
        }
        "USR1" => !is_there_for(container, "haproxy"),
        "WINCH" => ["nginx", "openresty", "gunicorn"].iter().any(|server| is_there_for(container, server)),
        _ => false,
    }
}

/// Whether a signal is the one by which a container's server ends what it has begun, while SIGTERM cuts it off: at once,
/// or when the server is stopping already.
/// Source: PgBouncer, `doc/usage.md`, Signals; before 1.23 SIGTERM was an immediate shutdown in any case.
pub(in crate::cluster) fn ends_gently_by(container: &Container, signal: &str) -> bool {
    signal == "INT" && is_there_for(container, "pgbouncer")
}

/// What runs servers, and little else in a container with ports.
const RUNTIMES: &[&str] =
    &["java", "node", "dotnet", "gunicorn", "uvicorn", "puma", "nginx", "httpd", "apache2", "haproxy", "envoy"];

/// Whether what a hook waits for is the server of a container: it listens, so it goes on until it is told to stop.
pub(in crate::cluster) fn is_server(container: &Container, process: &str) -> bool {
    let mut names = process.split(|c: char| !c.is_ascii_alphanumeric() && !"-_".contains(c));
    let is_main = |name: &str| name.len() > 2 && (RUNTIMES.contains(&name) || is_there_for(container, name));
    !container.ports.is_empty()
        && !is_helper(container, process)
        && (matches!(process, "1" | "/proc/1") || names.any(is_main))
}

/// Whether a container runs a program in the first place, by its name, its image or its command.
fn is_there_for(container: &Container, program: &str) -> bool {
    let words: Vec<&str> = container.words().flatten().collect();
    let command = hook::entrypoint(&words).command;
    let image = container.image_name().unwrap_or("");
    [container.name(), image, command.first().map_or("", String::as_str)].iter().any(|name| name.contains(program))
}
