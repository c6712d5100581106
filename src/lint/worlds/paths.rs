//! Files by their paths, as who builds something from them asks for them.

use std::collections::BTreeSet;
use std::collections::hash_map::Entry;

use foldhash::HashMap;

use crate::compose::kustomize::Found;
use crate::lint::File;
use crate::source::{SourceId, Sources, Span, folder_of};

/// How a file begins that git-crypt has locked: whoever applies it has unlocked it before.
const ENCRYPTED: &str = "\0GITCRYPT\0";

/// The files of a run by their paths, and the folders that they are in.
pub(super) struct Paths<'f> {
    files: HashMap<&'f str, &'f File>,
    /// Each with those of its own files that have objects.
    folders: HashMap<&'f str, Vec<SourceId>>,
    /// Those whose whole text is here.
    texts: Sources<'f>,
}

impl<'f> Paths<'f> {
    pub(in crate::lint) fn new(files: impl Iterator<Item = &'f File> + Clone) -> Self {
        let whole = files.clone().filter(|file| file.whole_text().is_some());
        let texts = Sources::new(whole.map(|file| (file.id, &file.source)));
        let files: Vec<(&str, &File)> = files.map(|file| (folder_of(file.source.location()), file)).collect();
        let mut folders: HashMap<&str, Vec<SourceId>> = HashMap::default();
        // Files come in the order of their paths, so that most are in the folder of the one before.
        for beside in files.chunk_by(|(folder, _), (next, _)| folder == next) {
            let Some(&(mut folder, _)) = beside.first() else { continue };
            let with_objects = beside.iter().filter(|(_, file)| file.manifests > 0);
            folders.entry(folder).or_default().extend(with_objects.map(|(_, file)| file.id));
            while let Entry::Vacant(above) = folders.entry(folder_of(folder)) {
                folder = above.key();
                above.insert(Vec::new());
            }
        }
        let files = files.into_iter().map(|(_, file)| (file.source.location(), file)).collect();
        Self { files, folders, texts }
    }

    /// What there is at a path; `None` when no file tells.
    pub(in crate::lint) fn look(&self, path: &str) -> Option<Found<'f>> {
        let Some(file) = self.files.get(path) else {
            return self.folders.contains_key(path).then_some(Found::Folder);
        };
        Some(match file.whole_text() {
            Some(text) if text.starts_with(ENCRYPTED) => Found::Withheld,
            Some(text) if file.source.encoding.is_some() => Found::Bytes(file.id, text.as_bytes()),
            Some(text) => Found::Text(file.id, text),
            None => Found::Unread,
        })
    }

    /// Whether there are objects in the folder of a file that are in none of some other files.
    pub(super) fn has_more_beside(&self, file: SourceId, known: &BTreeSet<SourceId>) -> bool {
        let beside = self.texts.get(file).and_then(|source| self.folders.get(folder_of(source.location())));
        beside.is_some_and(|beside| beside.iter().any(|id| !known.contains(id)))
    }

    /// The number of the file at a path.
    pub(in crate::lint) fn id(&self, path: &str) -> Option<SourceId> {
        self.files.get(path).map(|file| file.id)
    }

    /// The files among some paths.
    pub(super) fn files<'p>(&self, paths: impl IntoIterator<Item = &'p str>) -> impl Iterator<Item = &'f File> {
        paths.into_iter().filter_map(|path| self.files.get(path).copied())
    }

    /// What stands at a place.
    pub(in crate::lint) fn text(&self, place: Span) -> Option<&'f str> {
        self.texts.get(place.source)?.text.get(place.bytes())
    }
}
