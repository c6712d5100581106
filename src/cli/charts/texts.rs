//! What files say that nobody has written yet: what is typed in an editor, and repairs that are being proven.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

/// Texts that stand for those of files on disk.
#[derive(Clone, Debug, Default)]
pub(in crate::cli) struct Texts(BTreeMap<PathBuf, String>);

impl Texts {
    /// Whether a file of values has a word of what fixes depend on.
    pub(super) fn may_meet_a_fix(&self, file: &Path) -> bool {
        self.read(file).is_ok_and(|text| {
            text.lines().any(|line| crate::model::may_meet_a_fix(line.split('#').next().unwrap_or(line)))
        })
    }

    /// What a file says.
    pub(super) fn read(&self, file: &Path) -> io::Result<Cow<'_, str>> {
        self.get(file).map_or_else(|| std::fs::read_to_string(file).map(Cow::Owned), |text| Ok(Cow::Borrowed(text)))
    }

    /// What it says that is not on disk.
    pub(super) fn get(&self, file: &Path) -> Option<&str> {
        self.0.get(file).map(String::as_str)
    }

    /// These, and others that win over them.
    pub(super) fn with(&self, others: impl IntoIterator<Item = (PathBuf, String)>) -> Self {
        let mut texts = self.clone();
        texts.0.extend(others);
        texts
    }

    /// The files that say something else than in other texts.
    pub(super) fn changed<'t>(&'t self, others: &'t Self) -> Vec<&'t Path> {
        let files = self.0.keys().chain(others.0.keys());
        files.filter(|file| self.get(file) != others.get(file)).map(PathBuf::as_path).collect()
    }

    /// Those of files in a folder.
    pub(super) fn inside(&self, folder: &Path) -> impl Iterator<Item = (&Path, &str)> {
        self.0
            .iter()
            .filter(move |(file, _)| file.starts_with(folder))
            .map(|(file, text)| (file.as_path(), text.as_str()))
    }

    /// The text of a regular file that another one names by a relative path.
    pub(super) fn beside(&self, file: &Path, path: &str) -> Option<String> {
        let named = Some(file.with_file_name(path)).filter(|it| Path::new(path).is_relative() && it.is_file())?;
        self.read(&named).ok().map(Cow::into_owned)
    }
}

impl FromIterator<(PathBuf, String)> for Texts {
    fn from_iter<I: IntoIterator<Item = (PathBuf, String)>>(texts: I) -> Self {
        Self(texts.into_iter().collect())
    }
}
