//! Files that change one at a time, as in an editor, and are checked together.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Mutex, OnceLock, PoisonError};

use crate::cluster::Repositories;
use crate::compose::Rendering;
use crate::join::Join;
use crate::lint::{self, Beyond, Call, File, Overlaid, Project, Revision, Surroundings, Worlds};
use crate::source::{Source, SourceId, Sources, to_u32};

/// Files that change one at a time. A file keeps its id as long as it is here, so that the others need not be read again.
#[derive(Default)]
pub struct Workspace {
    files: Vec<Option<File>>,
    /// By path. Also those that are about to be read.
    ids: BTreeMap<String, SourceId>,
    /// Ids of files that are no longer here.
    free: Vec<SourceId>,
    /// What is built from the files; made when first asked for.
    worlds: OnceLock<Worlds>,
    /// What was built before, and what has changed since.
    before: Mutex<Before>,
    /// Looks beyond the files.
    around: Option<Box<Around>>,
    /// Tells what is built by hand or by a pipeline.
    calls: Option<Box<Calls>>,
    /// Knows what lies beside the files.
    repositories: Option<Repositories>,
}

/// What was built before something changed.
#[derive(Default)]
struct Before {
    worlds: Worlds,
    /// The files that have changed since; `None` when files came or went.
    changed: Option<BTreeSet<SourceId>>,
    /// What other programs have made of some of the files since.
    renderings: Vec<Rendering>,
}

type Around = dyn Fn(&str) -> Beyond + Send + Sync;
type Calls = dyn Fn(&str) -> Vec<Call> + Send + Sync;

impl Workspace {
    /// The id that a path has, or gets now: who reads its file hands it over with [`Workspace::put`].
    pub fn claim(&mut self, path: &str) -> SourceId {
        if let Some(id) = self.id(path) {
            return id;
        }
        let id = self.free.pop().unwrap_or_else(|| {
            self.files.push(None);
            SourceId(to_u32(self.files.len() - 1))
        });
        self.ids.insert(path.to_owned(), id);
        id
    }

    /// Takes a file that was read with the id of its path.
    pub fn put(&mut self, file: File) {
        let is_known = self.file(file.id()).is_some();
        self.outdate(is_known.then_some(file.id()));
        if let Some(place) = self.files.get_mut(file.id().0 as usize) {
            *place = Some(file);
        }
    }

    /// Reads a file, whether it is new or has changed.
    pub fn set(&mut self, source: Source) -> SourceId {
        let id = self.claim(&source.path);
        self.put(lint::read(id, source));
        id
    }

    /// Reads some documents of a file in the place of others. Answers with where they are now; nothing where something is
    /// built from the file, for which all of its text has to be in order.
    pub fn revise(&mut self, id: SourceId, revision: &Revision<'_>) -> Option<Vec<Range<u32>>> {
        if self.is_built(id) {
            return None;
        }
        let file = self.files.get_mut(id.0 as usize)?.as_mut()?;
        let places = file.revise(revision);
        self.outdate(Some(id));
        Some(places)
    }

    /// Whether something is built from a file, as far as that is known.
    fn is_built(&mut self, id: SourceId) -> bool {
        let before = self.before.get_mut().unwrap_or_else(PoisonError::into_inner);
        let worlds = self.worlds.get().or(before.changed.is_some().then_some(&before.worlds));
        worlds.is_none_or(|worlds| worlds.is_input(id))
    }

    /// Takes what other programs have made of some of the files, in the place of all that they made before.
    pub fn render(&mut self, renderings: Vec<Rendering>) {
        let before = self.outdated();
        before.renderings.clear();
        before.worlds.forget(|_| true);
        before.changed = None;
        before.renderings = renderings;
    }

    /// Takes some renderings, each in the place of the one that had its name.
    pub fn render_again(&mut self, renderings: Vec<Rendering>) {
        let before = self.outdated();
        let is_new = |old: &Rendering| !renderings.iter().any(|new| (&new.name, &new.part) == (&old.name, &old.part));
        before.renderings.retain(is_new);
        before.renderings.extend(renderings);
    }

    /// Forgets a file.
    pub fn remove(&mut self, path: &str) {
        if let Some(id) = self.ids.remove(path) {
            self.outdate(None);
            // Another file may get its number.
            let before = self.outdated();
            let took_part = |rendering: &Rendering| {
                let places = rendering.open.iter().map(|open| open.place.source);
                rendering.inputs.contains(&id)
                    || places.chain(rendering.applied_by().iter().copied()).any(|other| other == id)
            };
            before.worlds.forget(took_part);
            before.renderings.retain(|rendering| !took_part(rendering));
            if let Some(place) = self.files.get_mut(id.0 as usize) {
                *place = None;
            }
            self.free.push(id);
        }
    }

    /// The id of a path.
    pub fn id(&self, path: &str) -> Option<SourceId> {
        self.ids.get(path).copied()
    }

    /// A file.
    pub fn file(&self, id: SourceId) -> Option<&File> {
        self.files.get(id.0 as usize)?.as_ref()
    }

    /// All files, by path.
    pub fn files(&self) -> impl Iterator<Item = &File> + Clone {
        self.ids.values().filter_map(|id| self.file(*id))
    }

    /// What is built from the files, as far as that is known. The texts are taken out.
    pub fn renderings(&self) -> impl Iterator<Item = &Rendering> {
        self.worlds.get().into_iter().flat_map(Worlds::renderings)
    }

    /// What the field at an offset of a file comes to, wherever the file is applied; as far as that is known.
    pub fn overlaid(&self, id: SourceId, offset: u32) -> Vec<Overlaid<'_>> {
        let worlds = self.worlds.get().zip(self.file(id));
        worlds.map_or_default(|(worlds, file)| worlds.overlaid(file, offset))
    }

    /// The sources of the files.
    pub fn sources(&self) -> Sources<'_> {
        Sources::new(self.files().map(|file| (file.id(), file.source())))
    }

    /// The relations between all that is in the files, and what is built from them. `join` can do two things at the same
    /// time.
    pub fn project<'f>(&'f self, join: Join<'f>) -> Project<'f> {
        let worlds = self.worlds.get_or_init(|| {
            let around = |path: &str| self.around.as_ref().map_or(Beyond::Outside, |around| around(path));
            let before = std::mem::take(&mut *self.before.lock().unwrap_or_else(PoisonError::into_inner));
            let Before { mut worlds, changed, renderings } = before;
            let file = |id| self.file(id);
            if renderings.is_empty()
                && changed.as_ref().is_some_and(|changed| worlds.rebuild(changed, &file, &around, join))
            {
                return worlds;
            }
            let calls = |folder: &str| self.calls.as_ref().map_or_else(Vec::new, |calls| calls(folder));
            let surroundings =
                Surroundings { around: &around, calls: &calls, renderings, are_news: true, ..Surroundings::default() };
            worlds.renewed(self.files(), changed.as_ref(), surroundings, join)
        });
        let project = Project::with(self.files(), Some(worlds), join);
        match &self.repositories {
            Some(repositories) => project.beside(repositories),
            None => project,
        }
    }

    /// The relations between all that is in the files as they are written, whatever is built from them.
    pub fn written<'f>(&'f self, join: Join<'f>) -> Project<'f> {
        Project::new(self.files(), join)
    }

    /// Says how to find out what is at a path that no file has.
    pub fn look_around(&mut self, around: impl Fn(&str) -> Beyond + Send + Sync + 'static) {
        self.around = Some(Box::new(around));
        self.outdate(None);
    }

    /// Says how to find out what the documents, scripts and pipelines around a folder say to build.
    pub fn hear_calls(&mut self, calls: impl Fn(&str) -> Vec<Call> + Send + Sync + 'static) {
        self.calls = Some(Box::new(calls));
        self.outdate(None);
    }

    /// Says who knows the repositories that the files are in.
    pub fn look_beside(&mut self, repositories: Repositories) {
        self.repositories = Some(repositories);
    }

    /// Notes that a file has changed, or that files came or went.
    fn outdate(&mut self, changed: Option<SourceId>) {
        let before = self.outdated();
        match (changed, before.changed.as_mut()) {
            (Some(id), Some(all)) => {
                all.insert(id);
            }
            _ => before.changed = None,
        }
    }

    /// What was built before: it does not hold any more.
    fn outdated(&mut self) -> &mut Before {
        let before = self.before.get_mut().unwrap_or_else(PoisonError::into_inner);
        if let Some(worlds) = self.worlds.take() {
            *before = Before { worlds, changed: Some(BTreeSet::new()), renderings: Vec::new() };
        }
        before
    }
}
