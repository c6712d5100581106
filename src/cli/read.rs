//! Reading files, in parallel when there are many.

use std::borrow::{Borrow, Cow};
use std::cell::Cell;
use std::io::{self, Read};
use std::path::Path;

use foldhash::HashSet;
use rayon::iter::{IndexedParallelIterator, IntoParallelIterator, ParallelIterator};

use super::discover::{Input, Origin};
use super::exit::Failure;
use super::paths::slashes;
use super::progress::{Progress, Stage};
use super::terminal;
use crate::cluster::is_kustomization;
use crate::compose::roots;
use crate::join::{Join, in_turn};
use crate::lint::{self, File};
use crate::report::{NotAnalysed, Reason, Report};
use crate::source::{Role, Source, SourceId};

/// From how many bytes on a file is refused: places are 32 bits wide.
const TOO_LONG: usize = 1 << 31;

/// From how many files, or folders, on a pool of threads earns back its start.
pub(super) const PARALLEL_FROM: usize = 32;

/// From how many bytes on a file is worth several threads: the dump of a cluster.
const LONG: usize = 4 * 1024 * 1024;

/// From how many objects on their check is, in however few files they are.
const MANY_OBJECTS: usize = 256;

/// How many files a thread reads before another one may take over: some are a thousand times as long as others.
const FEW: usize = 32;

thread_local! {
    /// The memory that held the last file: fresh memory costs more than what is read into it.
    static SPARE: Cell<String> = const { Cell::new(String::new()) };
}

/// How much of the texts stays in memory.
#[derive(Copy, Clone, PartialEq, Eq)]
pub(super) enum Texts {
    /// All of it: for who edits them, or checks time and again.
    Whole,
    /// What a report can show.
    Shown,
}

/// A file or folder that could not be read.
pub(super) struct Unreadable {
    /// The path as printed.
    pub(super) path: String,
    /// Whether the user asked about it.
    pub(super) role: Role,
    /// Why it could not be read.
    pub(super) error: String,
}

impl Unreadable {
    /// Whether the user asked about it.
    pub(super) fn is_focus(&self) -> bool {
        self.role == Role::Focus
    }

    /// What to say about it.
    pub(super) fn failure(&self) -> Failure {
        Failure::new(format!("could not read `{}`: {}", self.path, self.error))
    }

    /// Says so on standard error: a warning if it is context only, whose lack can at most mislead a rule.
    pub(super) fn announce(&self) {
        match self.role {
            Role::Focus => terminal::complain(&self.failure()),
            Role::Context => terminal::warn(&self.failure()),
        }
    }
}

/// Reads inputs, which must be sorted by path. One that cannot be read leaves an empty file, so that the others keep
/// their numbers.
pub(super) fn read(inputs: Vec<Input>, texts: Texts, progress: &Progress) -> (Vec<File>, Vec<Unreadable>) {
    progress.begin(Stage::Reading, inputs.len());
    read_numbered(inputs, |index| SourceId(u32::try_from(index).unwrap_or(u32::MAX)), texts, progress)
}

/// Reads inputs that have their numbers already: by their places in the list.
pub(super) fn read_numbered(
    inputs: Vec<Input>,
    id: impl Fn(usize) -> SourceId + Sync,
    texts: Texts,
    progress: &Progress,
) -> (Vec<File>, Vec<Unreadable>) {
    let parts = if texts == Texts::Whole { HashSet::default() } else { parts(&inputs) };
    let read = |(index, input)| {
        let outcome = read_one(id(index), input, texts, &parts);
        progress.step();
        outcome
    };
    let (mut files, mut unreadable) = (Vec::new(), Vec::new());
    if inputs.len() < PARALLEL_FROM {
        (files, unreadable) = inputs.into_iter().enumerate().map(read).unzip();
    } else {
        inputs.into_par_iter().enumerate().with_max_len(FEW).map(read).unzip_into_vecs(&mut files, &mut unreadable);
        // What comes next may use this memory.
        rayon::broadcast(|_| drop(SPARE.take()));
    }
    (files, unreadable.into_iter().flatten().collect())
}

/// The files that kustomizations may name: something is built from their texts.
fn parts(inputs: &[Input]) -> HashSet<String> {
    let is_recipe = |input: &&Input| is_kustomization(&input.path);
    let recipes: Vec<&Input> = inputs.iter().filter(is_recipe).collect();
    let named = |input: &Input| -> Vec<String> {
        let bytes = match &input.origin {
            Origin::Text(bytes, _) => Cow::Borrowed(bytes),
            // What cannot be read is told of later.
            Origin::File(file) => Cow::Owned(std::fs::read(file).unwrap_or_default()),
            Origin::Pipe(_) => return Vec::new(),
        };
        let location = input.location();
        let folder = location.rsplit_once('/').map_or("", |(folder, _)| folder);
        let named = roots::mentioned(folder, str::from_utf8(&bytes).unwrap_or(""));
        named.chain([location.clone().into_owned()]).collect()
    };
    if recipes.len() < PARALLEL_FROM {
        recipes.into_iter().flat_map(named).collect()
    } else {
        recipes.into_par_iter().flat_map_iter(named).collect::<Vec<_>>().into_iter().collect()
    }
}

fn read_one(id: SourceId, input: Input, texts: Texts, parts: &HashSet<String>) -> (File, Option<Unreadable>) {
    let Input { path, origin, role, project, is_template } = input;
    let mut spare = SPARE.take();
    let mut read = |file: &Path| read_file(file, std::mem::take(&mut spare).into_bytes());
    let (bytes, file) = match origin {
        Origin::Text(bytes, file) => (Ok(bytes), file),
        Origin::Pipe(pipe) => (read(&pipe), None),
        Origin::File(file) => (read(&file), Some(file)),
    };
    let (bytes, unreadable) = match bytes.and_then(|bytes| within_limit(bytes.len()).map(|_| bytes)) {
        Ok(bytes) => (bytes, None),
        Err(error) => (Vec::new(), Some(Unreadable { path: path.clone(), role, error: error.to_string() })),
    };
    let mut source = Source::new(path, bytes, role);
    source.location = file.map(|file| slashes(&file).into_owned()).filter(|location| *location != source.path);
    (source.project, source.is_template) = (project, is_template);
    let is_part = |source: &Source| !parts.is_empty() && parts.contains(source.location());
    let file = match texts {
        Texts::Shown if is_part(&source) => lint::read_whole(id, source, &mut spare),
        Texts::Whole => lint::read_whole(id, source, &mut spare),
        Texts::Shown => {
            let is_long = source.text.len() >= LONG;
            let join: Join<'_> = if is_long { &in_threads } else { &in_turn };
            lint::read_leaving_with(id, source, &mut spare, join)
        }
    };
    SPARE.set(spare);
    (file, unreadable)
}

/// Reads until nothing comes: to ask for the size first takes longer than to read a usual file. For a long one that
/// saves memory.
fn read_file(path: &Path, mut bytes: Vec<u8>) -> io::Result<Vec<u8>> {
    const USUAL: usize = 64 * 1024;
    /// Room for nearly all, so that it need not grow time and again. What is not used costs nothing.
    const LONG: usize = 16 * 1024 * 1024;
    bytes.clear();
    bytes.reserve(USUAL);
    let mut file = std::fs::File::open(path)?;
    if file.by_ref().take(USUAL as u64).read_to_end(&mut bytes)? == USUAL {
        let length = usize::try_from(file.metadata()?.len()).unwrap_or(usize::MAX);
        let length = within_limit(length)?.max(USUAL) + 1;
        if bytes.capacity() < length {
            // Growing would copy all that the last file left.
            let mut longer = Vec::new();
            longer.try_reserve_exact(length.max(LONG))?;
            longer.append(&mut bytes);
            bytes = longer;
        }
        file.take((TOO_LONG - USUAL) as u64).read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

fn within_limit(length: usize) -> io::Result<usize> {
    let refusal = "it has 2 GiB or more; split it, or name it under `exclude` in `lameduck.yaml`";
    if length < TOO_LONG { Ok(length) } else { Err(io::Error::new(io::ErrorKind::FileTooLarge, refusal)) }
}

/// Starts the threads that read and check many files. The calling one is among them instead of waiting for them, so it
/// has to be that of the program.
pub(super) fn share_work(files: usize) {
    if files >= PARALLEL_FROM {
        // It fails when they have been started before, which is as good.
        let _ = rayon::ThreadPoolBuilder::new().use_current_thread().build_global();
    }
}

/// How two things of the check are done at once; for few files that would take longer.
pub(super) fn join(files: usize) -> Join<'static> {
    if files < PARALLEL_FROM { &in_turn } else { &in_threads }
}

/// How they are done for files of which one may be as long as many.
pub(super) fn join_for(files: &[impl Borrow<File>]) -> Join<'static> {
    let is_long = files.iter().any(|file| file.borrow().source().len() as usize >= LONG);
    let has_many = || files.iter().flat_map(|file| file.borrow().objects()).nth(MANY_OBJECTS).is_some();
    if is_long || has_many() { &in_threads } else { join(files.len()) }
}

fn in_threads(first: &mut (dyn FnMut() + Send), second: &mut (dyn FnMut() + Send)) {
    rayon::join(first, second);
}

/// Counts what could not be read as not analysed. The empty file in its place was taken for one without manifests.
pub(super) fn note_unreadable(report: &mut Report, unreadable: &[Unreadable]) {
    for Unreadable { path, .. } in unreadable.iter().filter(|unreadable| unreadable.is_focus()) {
        let coverage = &mut report.coverage;
        if report.sources.binary_search_by(|source| source.path.cmp(path)).is_ok() {
            coverage.not_kubernetes = coverage.not_kubernetes.saturating_sub(1);
        }
        coverage.not_analysed.push(NotAnalysed { path: path.clone(), line: 1, reason: Reason::Unreadable });
    }
    report.coverage.not_analysed.sort();
}
