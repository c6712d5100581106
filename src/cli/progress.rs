//! What a person sees while a run takes longer than a second.

use std::io::Write;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use super::terminal;
use crate::lint::Step;

const PATIENCE: Duration = Duration::from_secs(1);
const INTERVAL: Duration = Duration::from_millis(100);

/// A line on the terminal that says how far a run is, gone when this is dropped.
pub(super) struct Progress {
    counts: Arc<Counts>,
    line: Mutex<Option<(Sender<()>, JoinHandle<()>)>>,
}

/// What a run is doing.
#[derive(Copy, Clone, PartialEq, Eq)]
pub(super) enum Stage {
    Looking,
    Reading,
    Rendering,
    Building,
    Rules,
    Built,
    Proving,
}

#[derive(Default)]
struct Counts {
    /// By the number of the stage.
    stage: AtomicUsize,
    done: AtomicUsize,
    all: AtomicUsize,
}

impl Progress {
    /// Starts to wait. Hooks run on a pseudo-terminal and keep what was printed, so there, as in a pipe or in CI,
    /// nothing is shown.
    pub(super) fn start(quiet: bool) -> Self {
        let counts = Arc::new(Counts::default());
        let shown = !quiet && terminal::is_watched() && ["CI", "PRE_COMMIT"].iter().all(|name| !is_set(name));
        let line = shown.then(|| {
            let (stop, stopped) = channel();
            let counts = Arc::clone(&counts);
            (stop, std::thread::spawn(move || draw_until(&stopped, &counts)))
        });
        Self { counts, line: Mutex::new(line) }
    }

    /// Takes the line away.
    pub(super) fn end(&self) {
        let line = self.line.lock().unwrap_or_else(PoisonError::into_inner).take();
        if let Some((stop, thread)) = line {
            drop(stop);
            // A thread that failed to draw is no reason to fail.
            let _ = thread.join();
        }
    }

    /// Says what comes next, and how much of it there is.
    pub(super) fn begin(&self, stage: Stage, all: usize) {
        self.counts.done.store(0, Ordering::Relaxed);
        self.counts.all.store(all, Ordering::Relaxed);
        self.counts.stage.store(stage as usize, Ordering::Relaxed);
    }

    /// Counts one of these.
    pub(super) fn step(&self) {
        self.counts.done.fetch_add(1, Ordering::Relaxed);
    }

    /// Follows a check.
    pub(super) fn follow(&self, step: Step) {
        match step {
            Step::Rules(all) => self.begin(Stage::Rules, all),
            Step::Built(all) => self.begin(Stage::Built, all),
            Step::Done => self.step(),
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.end();
    }
}

fn draw_until(stopped: &Receiver<()>, counts: &Counts) {
    let mut wait = PATIENCE;
    while stopped.recv_timeout(wait) == Err(RecvTimeoutError::Timeout) {
        write_line(&counts.text());
        wait = INTERVAL;
    }
    if wait == INTERVAL {
        write_line("");
    }
}

impl Counts {
    fn text(&self) -> String {
        let stages = [
            Stage::Looking,
            Stage::Reading,
            Stage::Rendering,
            Stage::Building,
            Stage::Rules,
            Stage::Built,
            Stage::Proving,
        ];
        let stage = self.stage.load(Ordering::Relaxed);
        let (done, all) = (self.done.load(Ordering::Relaxed), self.all.load(Ordering::Relaxed));
        let stage = stages.into_iter().find(|known| *known as usize == stage).unwrap_or(Stage::Looking);
        match stage {
            Stage::Looking => "looking for manifests".to_owned(),
            Stage::Reading => format!("read {done} of {all} files"),
            Stage::Rendering => "rendering charts".to_owned(),
            Stage::Building => "building kustomizations".to_owned(),
            Stage::Rules => format!("checked {done} of {all} rules"),
            Stage::Built => format!("checked {done} of {all} overlays and charts"),
            Stage::Proving => "rendering charts with their fixes".to_owned(),
        }
    }
}

fn write_line(text: &str) {
    // Back to the first column, and everything behind it erased.
    let _ = write!(std::io::stderr(), "\r\x1b[K{text}");
}

fn is_set(name: &str) -> bool {
    std::env::var_os(name).is_some_and(|value| !value.is_empty())
}
