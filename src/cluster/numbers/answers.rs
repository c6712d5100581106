//! Probes that say the same whatever happens, or give up at once.

use crate::cluster::{Cluster, ContainerRef};
use crate::hook::{always_succeeds, ends_well};
use crate::model::{Action, Probe};

/// Source: kubernetes `pkg/apis/core/v1/defaults.go`, `SetDefaults_Probe`: for 0 as well.
const DEFAULT_TIMEOUT: i64 = 1;

/// Which question a probe answers.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum ProbeOf {
    /// `readinessProbe`
    Readiness,
    /// `livenessProbe`
    Liveness,
}

/// Why a probe cannot fail.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Idle {
    /// Its last command always succeeds.
    EndsWell,
    /// Its check is the beginning of a pipe, of which only the end counts.
    Piped,
    /// It looks among all processes for a word that is in its own command.
    FindsItself,
}

impl ContainerRef<'_> {
    /// Its readiness and its liveness probe, as far as it has them.
    pub fn judging_probes(&self) -> impl Iterator<Item = (ProbeOf, &Probe)> {
        let readiness = self.container.readiness.as_deref().map(|probe| (ProbeOf::Readiness, probe));
        readiness.into_iter().chain(self.container.liveness.as_deref().map(|probe| (ProbeOf::Liveness, probe)))
    }
}

impl Cluster<'_> {
    /// For how many seconds the answer to a probe may take, if the first one that takes longer counts.
    pub fn only_chance(&self, probe: &Probe) -> Option<i64> {
        const SHORT: i64 = 1;
        let asks = match &probe.action.as_ref()?.value {
            Action::HttpGet { .. } | Action::Grpc { .. } => true,
            Action::Exec { .. } => !probe.asks_no_server(),
            // The kernel answers, however busy the program is.
            Action::TcpSocket { .. } | Action::Sleep { .. } => false,
        };
        let timeout = probe.timeout.or(DEFAULT_TIMEOUT)?.max(DEFAULT_TIMEOUT);
        (asks && probe.failure_threshold.known() == Some(&1) && timeout <= SHORT).then_some(timeout)
    }
}

impl Probe {
    /// The command of a probe that cannot fail, and why not.
    pub fn idle_command(&self) -> Option<(String, Idle)> {
        let Action::Exec { command } = &self.action.as_ref()?.value else { return None };
        let words: Vec<&str> = command.iter().map(|word| word.known().map(String::as_str)).collect::<Option<_>>()?;
        let (program, arguments) = words.split_first()?;
        let shell = matches!(program.rsplit('/').next(), Some("sh" | "bash" | "ash" | "dash"));
        let idle = match arguments {
            [flag, script] if shell && flag.starts_with('-') && flag.ends_with('c') => {
                if ends_well(script, flag.contains('e')) { Idle::EndsWell } else { idle_pipe(script)? }
            }
            _ if !shell && always_succeeds(&words) => Idle::EndsWell,
            _ => return None,
        };
        let text = words.join(" ");
        Some((if text.chars().count() > 40 { format!("{program} …") } else { text }, idle))
    }
}

/// Why a script that is one pipe cannot fail.
fn idle_pipe(script: &str) -> Option<Idle> {
    let script = script.trim();
    // Otherwise the shell may leave its place to the command.
    let stays = script.ends_with("|| exit 1");
    let script = script.strip_suffix("|| exit 1").unwrap_or(script).trim_end();
    let script = script.strip_suffix("2>&1").unwrap_or(script).trim_end();
    let script = script.strip_suffix("/dev/null").and_then(|rest| rest.trim_end().strip_suffix('>')).unwrap_or(script);
    if script.replace("2>&1", "").contains([';', '\n', '&', '`', '(', '#', '\\']) || script.contains("||") {
        return None;
    }
    let (before, last) = script.rsplit_once('|').or(stays.then_some(("", script)))?;
    let quoted = ['"', '\''].into_iter().find_map(|quote| last.trim_end().strip_suffix(quote)?.split_once(quote));
    let (last, quoted) = quoted.map_or((last, None), |(last, quoted)| (last, Some(quoted)));
    let (before, last): (Vec<&str>, Vec<&str>) =
        (before.split_whitespace().collect(), last.split_whitespace().chain(quoted).collect());
    match (before.as_slice(), last.as_slice()) {
        ([_, ..], ["cat"] | ["wc", "-l" | "-c"]) => Some(Idle::Piped),
        (["ps", "aux" | "-aux" | "auxww" | "ax" | "-ef"], ["grep", word] | ["grep", "-q" | "-i", word])
        | ([], ["pgrep", "-f", word]) => {
            let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./ ".contains(c);
            (word.chars().all(is_plain) && !word.starts_with('-')).then_some(Idle::FindsItself)
        }
        _ => None,
    }
}
