//! Paths with placeholders in orders, which do not say which folder they mean, but how it is called.

use super::orders::{delivery, top};
use crate::lint::File;
use crate::model::Folder;

/// A path with placeholders in an order, which may mean any folder that begins and ends like it.
#[derive(Clone)]
pub(in crate::lint) struct Pattern {
    begins: String,
    ends: String,
    /// Whether it begins with a placeholder, and so perhaps above the project: `$HOME/src/shop/apps`.
    is_from_anywhere: bool,
}

impl Pattern {
    /// Those that some files have.
    pub(in crate::lint) fn all<'f>(files: impl Iterator<Item = &'f File>) -> Vec<Self> {
        let of_file = |file: &'f File| {
            let deliveries = file.objects.iter().filter_map(delivery).flat_map(|delivery| &delivery.folders);
            deliveries.filter_map(|folder| Self::of(file, folder))
        };
        files.flat_map(of_file).collect()
    }

    /// That of a folder in a file's orders; `None` where its path is known.
    pub(in crate::lint) fn of(file: &File, folder: &Folder) -> Option<Self> {
        let place = folder.path.span().filter(|_| folder.path.is_unknown())?;
        let path = file.whole_text().and_then(|text| text.get(place.bytes()));
        Some(Self::new(top(file), path.unwrap_or("").trim_matches(['"', '\''])))
    }

    /// What a path with placeholders may mean in a project that begins in a folder.
    pub(in crate::lint) fn new(top: &str, path: &str) -> Self {
        let path = path.trim_start_matches("./").trim_matches('/');
        let begins = path.split(['$', '{', '<', '%', '@']).next().unwrap_or("");
        Self {
            begins: if top.is_empty() { begins.to_owned() } else { format!("{top}/{begins}") },
            ends: known_end(path).replace("//", "/"),
            is_from_anywhere: begins.is_empty(),
        }
    }

    /// Whether it says anything about what it means: `$FOLDER` may be whatever there is.
    pub(super) fn tells(path: &str) -> bool {
        let mut names = path.split(['/', ' ']).filter(|name| !name.is_empty());
        names.any(|name| name.starts_with(|c: char| c.is_ascii_alphanumeric()))
    }

    /// Whether it may lead to a folder, which may be in the one that it means.
    pub(super) fn may_mean(&self, folder: &str) -> bool {
        let rest = folder.strip_prefix(self.begins.as_str());
        rest.is_some_and(|rest| {
            self.ends.is_empty()
                || format!("{rest}/").contains(&format!("{}/", self.ends))
                || self.is_from_anywhere && self.ends.ends_with(&format!("/{rest}"))
        })
    }
}

/// What is behind the last placeholder of a path.
fn known_end(path: &str) -> &str {
    let ends = path.rsplit(['}', '>', '%', '@']).next().unwrap_or(path);
    let ends = match ends.rsplit_once('$') {
        // `$ROOT/apps` and `$(ROOT)/apps`
        Some((_, rest)) => rest.trim_start_matches(|it| it != '/'),
        None if ends.len() < path.len() => ends,
        None => "",
    };
    // From a folder that is not known, `..` leads to another such one.
    if ends.ends_with('.') { "" } else { ends.rfind("./").and_then(|at| ends.get(at + 1..)).unwrap_or(ends) }
}

#[cfg(test)]
mod tests {
    use super::Pattern;

    #[test]
    fn a_path_with_a_placeholder_means_what_is_called_like_it() {
        let one = Pattern::new("/repo", "./clusters/${CLUSTER}/apps/web");
        assert!(one.may_mean("/repo/clusters/eu/apps/web"));
        assert!(one.may_mean("/repo/clusters/eu/apps/web/base"));
        assert!(!one.may_mean("/repo/clusters/eu/apps/web-old"));
        assert!(!one.may_mean("/repo/clusters/eu/apps/api"));
        assert!(!one.may_mean("/other/clusters/eu/apps/web"));
        assert!(Pattern::new("", "apps/{{ name }}").may_mean("apps/api"));
        assert!(!Pattern::new("", "apps/{{ name }}").may_mean("jobs/api"));
        assert!(Pattern::new("", "${FOLDER}").may_mean("apps/api"));
    }

    #[test]
    fn a_variable_ends_however_it_is_written() {
        for (path, means_web) in [
            ("$ROOT/apps/api", false),
            ("$(ROOT)/apps/api/", false),
            ("${HERE}/../apps/api", false),
            ("${ROOT}/apps/$APP", true),
            ("$HOME/src/shop/apps//api", false),
            ("$HERE/..", true),
        ] {
            let means = ["/repo/apps/api", "/repo/apps/web"].map(|it| Pattern::new("/repo", path).may_mean(it));
            assert_eq!(means, [true, means_web], "{path}");
        }
    }
}
