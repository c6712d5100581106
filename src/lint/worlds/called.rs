//! Which folders the documents, scripts and pipelines of a project say to build.

use std::collections::BTreeSet;

use foldhash::HashSet;

use super::around::{Call, Calls};
use super::pattern::Pattern;
use crate::cluster::is_for_users;
use crate::compose::kustomize::join;
use crate::compose::roots::{self, Recipes};
use crate::source::folder_of;

/// The overlays that one beside them begins with, and that are to be built by themselves, too: `staging`, of which a
/// developer's own environment is made, and production, unless that is what several parts of production begin with.
pub(in crate::lint) fn overlays(recipes: &Recipes, calls: Calls<'_>) -> BTreeSet<String> {
    let is_production = |folder: &str| is_for_users(folder.rsplit('/').next().unwrap_or(folder));
    let named = recipes.keys().flat_map(|user| {
        let beside = roots::below(recipes, user).filter(move |folder| folder_of(folder) == folder_of(user));
        beside.map(move |folder| (folder, is_production(user)))
    });
    let named: BTreeSet<(&str, bool)> = named.collect();
    let is_wanted = |folder: &str| {
        is_production(folder) && !named.contains(&(folder, true))
            || roots::below(recipes, folder).next().is_some()
                && Called::new(&calls(folder), recipes).folders.contains(folder)
    };
    let folders: BTreeSet<&str> = named.iter().map(|(folder, _)| *folder).collect();
    folders.into_iter().filter(|folder| is_wanted(folder)).map(str::to_owned).collect()
}

/// Whether a document or a script in a folder says to apply each file that its kustomization names, and nothing there says to
/// build it.
pub(super) fn is_applied_by_files(folder: &str, recipes: &Recipes, calls: Calls<'_>) -> bool {
    let own: Vec<Call> = calls(folder).into_iter().filter(|call| folder_of(&call.file) == folder).collect();
    let is_named = |path: &str| own.iter().any(|it| join(folder, &it.path).is_some_and(|named| named == path));
    recipes.get(folder).is_some_and(|it| !it.names.is_empty() && it.names.iter().all(|(path, _)| is_named(path)))
        && !Called::new(&own, recipes).may_name(folder)
}

/// What some calls lead to.
pub(super) struct Called<'r> {
    /// The folders.
    folders: BTreeSet<String>,
    /// All that they are made of, and they themselves.
    parts: HashSet<&'r str>,
    /// Whether they say of anything that is here how to build or apply it.
    are_known: bool,
    /// The folders that they may mean, too.
    open: Vec<Pattern>,
    /// Those of these that say something about a folder.
    telling: Vec<Pattern>,
}

impl<'r> Called<'r> {
    pub(in crate::lint) fn new(calls: &[Call], recipes: &'r Recipes) -> Self {
        let are_known = calls.iter().any(|call| call.is_there);
        let (mut folders, mut open, mut telling) = (BTreeSet::new(), Vec::new(), Vec::new());
        for Call { file, path, .. } in calls {
            let path = path.trim_start_matches("../").trim_start_matches("./").trim_matches('/');
            if matches!(path, "" | ".") {
                let folder = folder_of(file);
                if recipes.contains_key(folder) {
                    folders.insert(folder.to_owned());
                } else {
                    // Whoever builds the folder that he is in has gone somewhere before.
                    open.push(Pattern::new("", ""));
                }
            } else if path.contains(['$', '{', '<', '%', '@', '*']) {
                let patterns = if Pattern::tells(path) { &mut telling } else { &mut open };
                let above = file.match_indices('/').filter_map(|(end, _)| file.get(..end));
                patterns.extend(above.map(|top| Pattern::new(top, &path.replace('*', "${}"))));
            } else {
                folders.extend(roots::delivered(recipes, file, path));
            }
        }
        let known = folders.iter().filter_map(|folder| recipes.get_key_value(folder));
        let parts = roots::parts_of_all(recipes, known.map(|(folder, _)| folder.as_str()));
        Self { folders, parts, are_known, open, telling }
    }

    /// Whether something else is to be built or applied, and a folder is not.
    pub(super) fn passes_over(&self, folder: &str) -> bool {
        self.are_known && !self.may_name(folder)
    }

    /// Whether a folder is among what is to be built or applied, or a path that is all placeholders may mean it.
    pub(super) fn may_name(&self, folder: &str) -> bool {
        self.names(folder) || self.open.iter().any(|pattern| pattern.may_mean(folder))
    }

    /// Whether only others are named, whatever such paths mean.
    pub(super) fn names_only_others(&self, folder: &str) -> bool {
        self.are_known && !self.names(folder)
    }

    /// Whether a folder is among what is to be built or applied, or called like it.
    pub(super) fn names(&self, folder: &str) -> bool {
        self.has(folder) || self.telling.iter().any(|pattern| pattern.may_mean(folder))
    }

    /// Whether a folder is certainly among it.
    pub(super) fn has(&self, folder: &str) -> bool {
        self.parts.contains(folder)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compose::roots::Recipe;

    fn passed_over(paths: &[&str]) -> Vec<String> {
        let folders = ["/shop/config/crd", "/shop/config/samples", "/shop/overlays/eu"];
        let recipes: Recipes = folders.iter().map(|folder| ((*folder).to_owned(), Recipe::default())).collect();
        let call = |path: &&str| Call {
            file: "/shop/docs/install.md".to_owned(),
            path: (*path).to_owned(),
            is_there: *path != "notes",
            is_plain: false,
        };
        let called = Called::new(&paths.iter().map(call).collect::<Vec<_>>(), &recipes);
        recipes.keys().filter(|folder| called.passes_over(folder)).cloned().collect()
    }

    #[test]
    fn what_is_not_built_beside_what_is() {
        assert_eq!(passed_over(&["config/crd", "notes"]), ["/shop/config/samples", "/shop/overlays/eu"]);
        assert_eq!(passed_over(&["../config/crd", "overlays/$REGION"]), ["/shop/config/samples"]);
        assert_eq!(passed_over(&["config/crd", "*/*"]), [""; 0]);
        assert_eq!(passed_over(&["notes"]), [""; 0]);
        assert_eq!(passed_over(&["config/crd", "."]), [""; 0]);
    }
}
