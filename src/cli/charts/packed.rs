//! Charts that lie packed in another one, as `helm dependency build` leaves them: unpacked for a while, so that what they
//! print can be led back to the values.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use flate2::read::GzDecoder;

/// How much may come out of one archive.
const LONGEST: u64 = 64 * 1024 * 1024;

/// The files of an archive.
pub(super) fn open(archive: impl Read) -> tar::Archive<impl Read> {
    tar::Archive::new(GzDecoder::new(archive).take(LONGEST))
}

/// Unpacks an archive into a private folder; answers with the chart's.
pub(super) fn unpack(archive: &Path, to: &Path) -> io::Result<PathBuf> {
    let mut files = open(File::open(archive)?);
    files.set_preserve_permissions(false);
    std::fs::create_dir_all(to)?;
    let mut chart = None;
    for file in files.entries()? {
        let mut file = file?;
        // Links could lead anywhere.
        if !file.header().entry_type().is_file() {
            continue;
        }
        let top = file.path()?.components().next().map(|top| to.join(top));
        // What would lead out of the folder is left out.
        if file.unpack_in(to)? {
            chart = chart.or(top);
        }
    }
    chart.ok_or_else(|| io::Error::other("it is empty"))
}

/// Whether a file is called as a packed chart is.
pub(in crate::cli) fn is_packed(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "tgz")
}
