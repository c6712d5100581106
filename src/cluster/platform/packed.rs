//! Manifests that are a part of an image: a program in there applies them, with its own rights.

use super::beside::is_dockerfile;
use crate::cluster::Cluster;
use crate::hook;
use crate::model::Object;

/// What folders are called that hold nothing but manifests, whoever takes them.
const OF_MANIFESTS: &[&str] = &["bindata", "manifests"];

impl Cluster<'_> {
    /// The Dockerfile that puts the folder of an object's manifest into an image.
    pub fn packed_by(&self, object: &Object) -> Option<String> {
        let location = self.location_of(object)?;
        // Few are in such a folder, and to read Dockerfiles takes a while.
        if !location.split('/').any(|folder| OF_MANIFESTS.contains(&folder)) {
            return None;
        }
        let repository = self.repository_of(object)?;
        let path = location.strip_prefix(repository.folder.trim_end_matches('/'))?.trim_start_matches('/');
        let packs = |recipe: &&String| {
            let copied = self.read(&repository, recipe).map_or_default(|text| hook::copied(&text));
            let folder = recipe.rsplit_once('/').map_or("", |(folder, _)| folder);
            copied.iter().any(|copied| is_taken(path, copied, folder))
        };
        repository.files.iter().filter(|path| is_dockerfile(path)).find(packs).cloned()
    }
}

/// Whether a file is in a folder of manifests that a Dockerfile copies. Paths there begin at the top of the repository, or
/// in the Dockerfile's own folder.
fn is_taken(path: &str, copied: &str, folder: &str) -> bool {
    let copied = copied.trim_start_matches("./").trim_matches('/');
    let is_below = |path: &str| path.strip_prefix(copied).is_some_and(|rest| rest.starts_with('/'));
    let beside = path.strip_prefix(folder).map(|rest| rest.trim_start_matches('/'));
    OF_MANIFESTS.contains(&copied.rsplit('/').next().unwrap_or("")) && (is_below(path) || beside.is_some_and(is_below))
}

#[cfg(test)]
mod tests {
    use super::is_taken;

    #[test]
    fn a_folder_of_manifests_is_taken_and_all_of_a_project_says_nothing() {
        let path = "operators/tide/manifests/base/tide.yaml";
        assert!(is_taken(path, "./operators/tide/manifests", "build"));
        assert!(is_taken(path, "manifests/", "operators/tide"));
        assert!(!is_taken(path, ".", "") && !is_taken(path, "operators/tide", "") && !is_taken(path, "manifests", ""));
        assert!(!is_taken("manifests-old/tide.yaml", "manifests", ""));
    }
}
