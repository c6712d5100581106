//! Charts in the editor. Helm renders them beside everything else, and until it has, what was found before is shown.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Sender;
use std::thread::JoinHandle;

use gen_lsp_types as lsp;

use super::ahead::Ahead;
use super::position::Encoding;
use super::{Event, Server};
use crate::cli::charts::{Plan, Texts};
use crate::cli::paths::slashes;
use crate::compose::{Open, Rendering};
use crate::lint::File;
use crate::source::{Role, Source, SourceId, Span, to_u32};

/// How many charts are rendered at a time: whoever edits has other things running.
const THREADS: usize = 2;

/// What may run on the files of a workspace that its user trusts.
#[derive(Clone, Debug, Default)]
pub(super) struct Trust {
    /// The Helm to use in place of the one on the `PATH`.
    pub(super) helm: Option<PathBuf>,
}

/// What Helm renders, and when it has to do so again.
pub(super) struct Renderer {
    /// The files that have a say in it.
    parts: BTreeSet<String>,
    due: Due,
    /// Files with texts of which Helm could make nothing: they are taken with the next one of which it can.
    held: BTreeSet<String>,
    /// What it said about them, by file.
    complaints: BTreeMap<String, Vec<lsp::Diagnostic>>,
    running: Option<Running>,
    /// What was told to end before its time.
    ending: Vec<JoinHandle<()>>,
    /// How often something was rendered.
    number: u64,
    events: Sender<Event>,
}

/// What has changed since it was rendered.
#[derive(Default)]
struct Due {
    /// Whether there are other charts, or values that they are applied with.
    all: bool,
    files: BTreeSet<String>,
}

/// What another thread does now.
struct Running {
    number: u64,
    due: Due,
    /// What was in the editor when it began.
    texts: BTreeMap<String, String>,
    stop: Arc<AtomicBool>,
    thread: JoinHandle<()>,
}

/// What Helm has made.
pub(super) struct Rendered {
    number: u64,
    renderings: Vec<Rendering>,
}

impl Renderer {
    /// One that says by `events` when it is done.
    pub(super) fn new(events: Sender<Event>) -> Self {
        Self {
            parts: BTreeSet::new(),
            due: Due::default(),
            held: BTreeSet::new(),
            complaints: BTreeMap::new(),
            running: None,
            ending: Vec::new(),
            number: 0,
            events,
        }
    }

    /// Whether a file has a say in what is rendered.
    pub(super) fn reads(&self, path: &str) -> bool {
        self.parts.contains(path)
    }

    /// Whether there is something to render, and nothing is being rendered.
    pub(super) fn is_due(&self) -> bool {
        self.running.is_none() && (self.due.all || !self.due.files.is_empty())
    }

    /// Whether what is known is about to change.
    pub(super) fn is_busy(&self) -> bool {
        self.running.is_some() || self.is_due()
    }

    /// Notes that a file has changed. What is being rendered from the text before is of no use.
    fn note(&mut self, path: &str, all: bool) {
        self.due.files.insert(path.to_owned());
        self.due.files.append(&mut self.held);
        self.due.all |= all;
        self.stop();
    }

    fn stop(&mut self) {
        if let Some(Running { due, stop, thread, .. }) = self.running.take() {
            stop.store(true, Ordering::Relaxed);
            self.ending.retain(|thread| !thread.is_finished());
            self.ending.push(thread);
            self.due.all |= due.all;
            self.due.files.extend(due.files);
        }
    }
}

impl Drop for Renderer {
    fn drop(&mut self) {
        self.stop();
        // They kill Helm, and remove the copies that they have made.
        for thread in self.ending.drain(..) {
            let _ = thread.join();
        }
    }
}

impl Server<'_> {
    /// Looks which charts there are, all of which are to be rendered.
    pub(super) fn plan_charts(&mut self) {
        if self.client.trust.is_none() {
            return;
        }
        let plan = self.plan(Texts::default());
        self.renderer.stop();
        self.renderer.parts = plan.files().iter().map(|file| slashes(file).into_owned()).collect();
        // Even if there are none any more.
        self.renderer.due.all = !plan.is_empty() || self.renderer.number > 0;
    }

    fn plan(&self, texts: Texts) -> Plan {
        self.world.charts.plan(&self.world.workspace.files(), &self.world.settings, texts)
    }

    /// Leaves a text to Helm, if it is one that Helm reads: all that is known stays as it is until then.
    pub(super) fn leave_to_helm(&mut self, path: &str) -> bool {
        if !self.renderer.reads(path) {
            return false;
        }
        let known = self.world.workspace.id(path).and_then(|id| self.world.workspace.file(id));
        let text = known.map_or("", |file| file.source().text.as_str());
        if let Some(document) = self.open.get_mut(path) {
            let ahead = Ahead::new(path, text, &document.text);
            if ahead.is_none() && document.ahead.is_none() {
                return true; // It was just opened.
            }
            (document.ahead, document.stale) = (ahead, false);
        } else if std::fs::read_to_string(path).is_ok_and(|now| now == text) {
            return true; // It was just closed.
        }
        self.renderer.note(path, known.is_some_and(File::orders_charts));
        true
    }

    /// Lets Helm render what has changed.
    pub(super) fn render_charts(&mut self) {
        if !self.renderer.is_due() {
            return;
        }
        let due = std::mem::take(&mut self.renderer.due);
        let read = self.open.iter().filter(|(path, _)| self.renderer.reads(path));
        let texts: BTreeMap<String, String> =
            read.map(|(path, document)| (path.clone(), document.text.clone())).collect();
        let unsaved = texts.iter().map(|(path, text)| (PathBuf::from(path), text.clone()));
        let unsaved = unsaved.filter(|(file, text)| std::fs::read_to_string(file).ok().as_ref() != Some(text));
        let stop = Arc::new(AtomicBool::new(false));
        let files: Vec<&Path> = due.files.iter().map(Path::new).collect();
        self.world.charts.read_again(&files);
        let plan = self.plan(unsaved.collect()).for_editor(&stop);
        let plan = if due.all { plan } else { plan.only(&files) };
        self.renderer.number += 1;
        let (number, events) = (self.renderer.number, self.renderer.events.clone());
        let thread = std::thread::spawn(move || {
            // The threads of everybody else answer the editor, and may not wait for Helm.
            let pool = rayon::ThreadPoolBuilder::new().num_threads(THREADS).build();
            let renderings = pool.map_or_default(|pool| pool.install(|| plan.render()));
            drop(plan);
            // Nobody may be waiting any more.
            let _ = events.send(Event::Rendered(Rendered { number, renderings }));
        });
        self.renderer.running = Some(Running { number, due, texts, stop, thread });
        self.show_status();
    }

    /// Takes what Helm has made, together with the texts that it was made from.
    pub(super) fn take_rendered(&mut self, rendered: Rendered) {
        let is_wanted = |running: &mut Running| running.number == rendered.number;
        let Some(running) = self.renderer.running.take_if(is_wanted) else { return };
        self.renderer.complaints.clear();
        self.open.values_mut().for_each(|document| document.stale = true);
        let is_nothing = rendered.renderings.iter().all(|rendering| rendering.text.is_empty())
            && rendered.renderings.iter().any(|rendering| !rendering.open.is_empty());
        let is_typed = !running.due.all && running.due.files.iter().any(|path| self.open.contains_key(path));
        if is_typed && is_nothing {
            self.hold(running, &rendered.renderings);
            return;
        }
        for path in &running.due.files {
            match running.texts.get(path) {
                Some(text) => drop(self.world.set(path, text.clone())),
                None => self.read_again(path),
            }
        }
        if running.due.all {
            self.world.workspace.render(rendered.renderings);
        } else {
            self.world.workspace.render_again(rendered.renderings);
        }
        for (path, document) in &mut self.open {
            let known = self.world.workspace.id(path).and_then(|id| self.world.workspace.file(id));
            if let Some(file) = known.filter(|_| self.renderer.reads(path)) {
                document.ahead = Ahead::new(path, &file.source().text, &document.text);
            }
        }
        self.rest_is_stale = true;
    }

    /// Keeps to what is known while somebody is in the middle of a word, and shows what Helm says about it.
    fn hold(&mut self, running: Running, renderings: &[Rendering]) {
        for Open { place, needs, .. } in renderings.iter().flat_map(|rendering| &rendering.open) {
            let Some(file) = self.world.workspace.file(place.source) else { continue };
            let path = &file.source().path;
            let typed = running.texts.get(path).map(|text| text.clone().into_bytes());
            let typed = typed.map(|text| Source::new(path.clone(), text, Role::Focus));
            let complaint = complaint(self.client.encoding, typed.as_ref().unwrap_or(file.source()), *place, needs);
            let complaints = self.renderer.complaints.entry(path.clone()).or_default();
            if !complaints.contains(&complaint) {
                complaints.push(complaint);
            }
        }
        self.renderer.held = running.due.files;
    }

    /// What Helm says about a file that is open.
    pub(super) fn complaints(&self, path: &str, id: SourceId) -> Vec<lsp::Diagnostic> {
        if let Some(complaints) = self.renderer.complaints.get(path) {
            return complaints.clone();
        }
        let Some(file) = self.world.workspace.file(id).filter(|_| self.renderer.reads(path)) else { return Vec::new() };
        let charts = self.world.workspace.renderings().filter(|rendering| rendering.is_chart);
        let here = charts.flat_map(|rendering| &rendering.open).filter(|open| open.place.source == id);
        let mut complaints: Vec<lsp::Diagnostic> =
            here.map(|open| complaint(self.client.encoding, file.source(), open.place, &open.needs)).collect();
        complaints.dedup();
        complaints
    }
}

/// Why a chart is not rendered, as editors show it.
fn complaint(encoding: Encoding, source: &Source, place: Span, needs: &str) -> lsp::Diagnostic {
    let line = source.position(place.start).line;
    let (start, end) = source.line_range(line);
    let text = source.text.get(start as usize..end as usize).unwrap_or("");
    let (first, last) = (text.len() - text.trim_start().len(), text.trim_end().len());
    let whole = Span { start: start + to_u32(first), end: start + to_u32(last), ..place };
    lsp::Diagnostic {
        range: encoding.first_line(source, whole),
        severity: Some(lsp::DiagnosticSeverity::Warning),
        code: Some(lsp::Code::String("not-rendered".to_owned())),
        code_description: None,
        source: Some(env!("CARGO_PKG_NAME").to_owned()),
        message: lsp::Message::String(format!("Helm cannot render this chart: {needs}")),
        tags: None,
        related_information: None,
        data: None,
    }
}
