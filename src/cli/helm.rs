//! Runs Helm on a chart: no network, no plugins, no cluster, an empty environment, and an end for certain.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex, Once, OnceLock, PoisonError};
use std::thread;
use std::time::Duration;

use crate::model::served_in;
use crate::policy::Version;

/// Helm ignores SIGTERM while it renders, and a template may loop for ever.
const TIME: Duration = Duration::from_secs(30);

/// How often it gets that time again on a machine that has no time for it.
const PATIENCE: u32 = 3;

/// How much it may print: more than any cluster takes in one apply.
const OUTPUT: u64 = 64 * 1024 * 1024;

/// How much of its complaints is read.
const COMPLAINTS: u64 = 64 * 1024;

const WITHOUT_SCHEMAS: &str = "--skip-schema-validation";

/// A Helm that was found on this machine.
#[derive(Clone)]
pub(super) struct Helm {
    program: PathBuf,
    /// An empty folder, made when it is needed: Helm finds no settings, plugins or repositories there.
    home: Arc<OnceLock<Option<Scratch>>>,
    /// What ends it before its time.
    stop: Option<Arc<AtomicBool>>,
    /// Whether charts are told that they are for OpenShift.
    is_for_openshift: bool,
}

/// Why a chart was not rendered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Refusal {
    /// In Helm's words.
    Said(String),
    /// It took longer than it may.
    Late,
    /// It printed more than it may.
    Long,
    /// It could not be started.
    NotStarted(String),
    /// Nobody wants to know any more.
    Stopped,
}

impl Helm {
    /// The one that is named, or the first on the `PATH`.
    pub(super) fn find(named: Option<&Path>) -> Option<Self> {
        let on_path = |name: &Path| {
            std::env::split_paths(&std::env::var_os("PATH")?)
                .map(|folder| folder.join(format!("{}{}", name.display(), std::env::consts::EXE_SUFFIX)))
                .find(|file| file.is_absolute() && file.is_file())
        };
        // It runs in another folder, and without a `PATH`.
        let program = match named {
            Some(name) if name.components().count() == 1 => on_path(name).unwrap_or_else(|| name.to_owned()),
            Some(path) => std::path::absolute(path).unwrap_or_else(|_| path.to_owned()),
            None => on_path(Path::new("helm"))?,
        };
        Some(Self { program, home: Arc::default(), stop: None, is_for_openshift: false })
    }

    /// The same, which ends when a flag is set.
    pub(super) fn stopped_by(&self, stop: Arc<AtomicBool>) -> Self {
        Self { stop: Some(stop), ..self.clone() }
    }

    /// The same, which tells charts that they are for OpenShift.
    pub(super) fn for_openshift(&self) -> Self {
        Self { is_for_openshift: true, ..self.clone() }
    }

    /// The API versions that charts are told of beside those of Kubernetes. By this one they leave out the ids of users.
    pub(super) fn more_versions(&self) -> Option<&'static str> {
        self.is_for_openshift.then_some("security.openshift.io/v1")
    }

    /// The program.
    pub(super) fn program(&self) -> &Path {
        &self.program
    }

    /// What `helm template` prints for a release in a namespace, with some files of values, the last one winning, and values
    /// that no file has, which win over these. They are only held against its schemas if it `validates`.
    pub(super) fn template(
        &self,
        (release, namespace): (&str, &str),
        chart: &Path,
        values: &[PathBuf],
        more: Option<String>,
        version: Version,
        validates: bool,
    ) -> Result<String, Refusal> {
        let home = self.home.get_or_init(|| Scratch::new().ok()).as_ref();
        let home = home.ok_or_else(|| Refusal::NotStarted("no temporary folder can be made".to_owned()))?;
        let mut command = Command::new(&self.program);
        command.env_clear().env("HOME", home.path()).env("HELM_NO_PLUGINS", "1").env("KUBECONFIG", "/dev/null");
        // Helm lives for a tenth of a second, and by default collects garbage for a good part of it.
        command.env("GOGC", "400").env("GOMEMLIMIT", "1GiB");
        command.args(["template", release]).arg(chart);
        command.args(["--namespace", namespace, "--skip-tests", "--kube-version"]).arg(format!("{version}.0"));
        // Without a cluster, Helm knows versions, and no kinds in them: `.Capabilities.APIVersions.Has "batch/v1/CronJob"`.
        command.arg("--api-versions").arg(served_in(version.minor).collect::<Vec<_>>().join(","));
        // Without it, a chart for KEDA would seem to have one pod.
        command.args(["--api-versions", "keda.sh/v1alpha1,keda.sh/v1alpha1/ScaledObject"]);
        command.args(self.more_versions().into_iter().flat_map(|version| ["--api-versions", version]));
        command.args((!validates).then_some(WITHOUT_SCHEMAS));
        for file in values {
            command.args([OsStr::new("-f"), file.as_os_str()]);
        }
        if more.is_some() {
            command.args(["-f", "-"]);
        }
        let is_wanted = || !self.stop.as_ref().is_some_and(|stop| stop.load(Ordering::Relaxed));
        let output = run(command.current_dir(home.path()), more, &is_wanted)?;
        String::from_utf8(output).map_err(|_| Refusal::Said("its output is not UTF-8".to_owned()))
    }
}

/// Runs a program to its end, or kills it.
fn run(command: &mut Command, input: Option<String>, is_wanted: &dyn Fn() -> bool) -> Result<Vec<u8>, Refusal> {
    if !is_wanted() {
        return Err(Refusal::Stopped);
    }
    let stdin = if input.is_some() { Stdio::piped() } else { Stdio::null() };
    let command = command.stdin(stdin).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().map_err(|error| Refusal::NotStarted(error.to_string()))?;
    if let (Some(mut pipe), Some(input)) = (child.stdin.take(), input) {
        // A program that does not read all of it says why.
        thread::spawn(move || drop(pipe.write_all(input.as_bytes())));
    }
    let printed = listen(child.stdout.take(), beginning);
    let complained = listen(child.stderr.take(), ending);
    let mut patience = PATIENCE;
    let output = loop {
        match wait(&printed, is_wanted) {
            Ok(output) if output.len() as u64 > OUTPUT => return Err(end(child, Refusal::Long)),
            Ok(output) => break output,
            // On a busy machine it may hardly have begun.
            _ if !is_wanted() => return Err(end(child, Refusal::Stopped)),
            Err(RecvTimeoutError::Timeout) if patience > 0 && is_waiting(child.id()) => patience -= 1,
            Err(RecvTimeoutError::Timeout | RecvTimeoutError::Disconnected) => return Err(end(child, Refusal::Late)),
        }
    };
    let complaints = complained.recv_timeout(TIME).unwrap_or_default();
    match child.wait() {
        Ok(status) if status.success() => Ok(output),
        _ => Err(Refusal::Said(said(&String::from_utf8_lossy(&complaints)))),
    }
}

/// Waits for what a program prints as long as it may take, and as long as somebody wants it.
fn wait(printed: &mpsc::Receiver<Vec<u8>>, is_wanted: &dyn Fn() -> bool) -> Result<Vec<u8>, RecvTimeoutError> {
    /// How often that is looked at.
    const STEP: Duration = Duration::from_millis(20);
    let mut left = TIME;
    loop {
        let answer = printed.recv_timeout(STEP);
        left = left.saturating_sub(STEP);
        if answer != Err(RecvTimeoutError::Timeout) || left.is_zero() || !is_wanted() {
            return answer;
        }
    }
}

/// Whether a program has had the processor for less than half of its time, where the system tells.
/// Source: proc(5), `/proc/pid/stat`, fields 14 and 15, in hundredths of a second.
fn is_waiting(process: u32) -> bool {
    let Ok(status) = std::fs::read_to_string(format!("/proc/{process}/stat")) else { return false };
    let fields = status.rsplit_once(") ").map_or("", |(_, fields)| fields);
    let used = fields.split(' ').skip(11).take(2).filter_map(|ticks| ticks.parse::<u64>().ok()).sum::<u64>();
    used < TIME.as_secs() * 100 / 2
}

/// Kills a program that is still running.
fn end(mut child: Child, why: Refusal) -> Refusal {
    // It may have ended by itself meanwhile, which is as good.
    let _ = child.kill();
    let _ = child.wait();
    why
}

/// Reads what a program prints on a thread of its own: a full pipe would stop it.
fn listen<P: Read + Send + 'static>(pipe: Option<P>, read: fn(P) -> Vec<u8>) -> mpsc::Receiver<Vec<u8>> {
    let (sender, receiver) = mpsc::channel();
    // Nobody may be waiting any more.
    thread::spawn(move || drop(sender.send(pipe.map_or_default(read))));
    receiver
}

/// As much as may be printed, and a byte more.
fn beginning(pipe: impl Read) -> Vec<u8> {
    let mut bytes = Vec::new();
    let _ = pipe.take(OUTPUT + 1).read_to_end(&mut bytes);
    bytes
}

/// The last complaints. Helm has a line about each link of a chart first, and dies if nobody takes them.
fn ending(mut pipe: impl Read) -> Vec<u8> {
    let (mut before, mut last) = (Vec::new(), Vec::new());
    while pipe.by_ref().take(COMPLAINTS).read_to_end(&mut last).is_ok_and(|read| read as u64 == COMPLAINTS) {
        before = std::mem::take(&mut last);
    }
    before.append(&mut last);
    before
}

/// The sentence of Helm's that says what is wrong, without what it says every time.
fn said(complaints: &str) -> String {
    let is_news = |line: &&str| !line.is_empty() && !line.starts_with("Use --debug") && !line.starts_with("level=");
    if complaints.contains(&format!("unknown flag: {WITHOUT_SCHEMAS}")) {
        return "Helm 3.16 or later: an older one would fetch what its schema refers to".to_owned();
    }
    if complaints.contains("meet the specifications of the schema") {
        // Helm lists them in another order each time.
        let fault = complaints.lines().filter_map(|line| line.trim().strip_prefix("- ")).min();
        return format!("values that fit its schema: {}", fault.unwrap_or("see `helm lint`"));
    }
    let mut lines: Vec<&str> = complaints.lines().map(str::trim).filter(is_news).collect();
    let first = lines.iter().rposition(|line| line.starts_with(ERROR));
    lines.drain(..first.unwrap_or(lines.len().saturating_sub(1)));
    // Helm 4 gives lines of their own to what Helm 3 says in one.
    let is_trace = lines.get(1).is_some_and(|line| line.starts_with("executing "));
    let said = lines.join(" ");
    match said.strip_prefix(ERROR).unwrap_or(&said) {
        "" => "it failed without a word".to_owned(),
        said if is_trace => format!("template: {}", said.replace(" executing \"", ": executing \"")),
        said => said.to_owned(),
    }
}

const ERROR: &str = "Error: ";

/// A private folder that is gone when it is no longer used, also when the program is interrupted.
pub(super) struct Scratch(tempfile::TempDir);

/// Those that are there.
static OPEN: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

impl Scratch {
    pub(super) fn new() -> std::io::Result<Self> {
        static WATCH: Once = Once::new();
        WATCH.call_once(|| {
            // Without a handler the folders of an interrupted run stay, which is no reason to refuse it.
            let _ = ctrlc::set_handler(|| {
                for folder in OPEN.lock().unwrap_or_else(PoisonError::into_inner).iter() {
                    let _ = std::fs::remove_dir_all(folder);
                }
                std::process::exit(130);
            });
        });
        // Nobody else may look into it.
        let folder = tempfile::Builder::new().prefix("lameduck-").tempdir()?;
        OPEN.lock().unwrap_or_else(PoisonError::into_inner).insert(folder.path().to_owned());
        Ok(Self(folder))
    }

    pub(super) fn path(&self) -> &Path {
        self.0.path()
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        OPEN.lock().unwrap_or_else(PoisonError::into_inner).remove(self.0.path());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_sentence_is_told() {
        let complaints =
            "level=WARN msg=x\nError: chart: set host, please\n\nUse --debug flag to render out invalid YAML\n";
        assert_eq!(said(complaints), "chart: set host, please");
        let complaints = "Error: values don't meet the specifications of the schema(s) in the following chart(s):\nweb:\n- at \
                          '/port': got null, want integer\n- at '/host': got null, want string\n";
        assert_eq!(said(complaints), "values that fit its schema: at '/host': got null, want string");
        assert_eq!(said(""), "it failed without a word");
    }

    #[test]
    fn the_sentence_is_heard_behind_any_number_of_notes() {
        let complaints = "level=INFO msg=\"found symbolic link in path\"\n".repeat(20_000) + "Error: set host\n";
        let heard = ending(complaints.as_bytes());
        assert!(heard.len() as u64 <= 2 * COMPLAINTS);
        assert_eq!(said(&String::from_utf8_lossy(&heard)), "set host");
    }

    #[test]
    fn a_sentence_of_several_lines_keeps_its_place() {
        let complaints = "Error: q/templates/a.yaml:2:13\n  executing \"q/templates/a.yaml\" at <.Values.a.b>:\n    nil \
                          pointer\n\nUse --debug flag to render out invalid YAML\n";
        let as_helm_3 =
            "template: q/templates/a.yaml:2:13: executing \"q/templates/a.yaml\" at <.Values.a.b>: nil pointer";
        assert_eq!(said(complaints), as_helm_3);
        let complaints = "Error: execution error at (q/templates/a.yaml:2:6): set host,\nplease\n";
        assert_eq!(said(complaints), "execution error at (q/templates/a.yaml:2:6): set host, please");
    }
}
