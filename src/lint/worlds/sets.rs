//! Folders that Argo CD finds by itself, for an application each: what an `ApplicationSet` leads to.

use std::cell::Cell;

use super::appliers::{Applier, Target};
use super::orders::top;
use super::pattern::Pattern;
use crate::compose::helm::{Repository, releases};
use crate::compose::kustomize::join;
use crate::compose::roots::Recipes;
use crate::lint::File;
use crate::model::Object;

/// What the sets of a project lead to.
#[derive(Default)]
pub(super) struct Sets {
    /// The folders with a kustomization that are applied.
    pub(super) delivered: Vec<String>,
    /// All folders that are applied, each with what stays as it is there.
    pub(in crate::lint) appliers: Vec<Applier>,
    /// The folders that they may mean, too: only Argo CD knows.
    pub(in crate::lint) open: Vec<Pattern>,
}

/// Whether an object is such a set.
pub(in crate::lint) fn is_set(object: &Object) -> bool {
    object.kind.value == "ApplicationSet" && object.group() == "argoproj.io"
}

/// Whether an object is a set whose templates may hold anything.
pub(in crate::lint) fn is_open_set(object: &Object) -> bool {
    ["GitOpsSet", "ResourceSet"].contains(&object.kind.value.as_str())
}

impl Sets {
    /// What those of some orders lead to among all files.
    pub(in crate::lint) fn new<'f>(
        orders: impl Iterator<Item = &'f File>,
        files: &(impl Iterator<Item = &'f File> + Clone),
        recipes: &Recipes,
    ) -> Self {
        let mut all = Self::default();
        let mut known: Option<(&str, Vec<String>)> = None;
        for order in orders.filter(|file| file.objects.iter().any(is_set)) {
            let project = top(order);
            if known.as_ref().is_none_or(|(known, _)| *known != project) {
                let inside = files.clone().filter(|file| top(file) == project);
                known = Some((project, inside.map(|file| file.source.within_project().to_owned()).collect()));
            }
            let paths = known.as_ref().map_or(&[][..], |(_, paths)| paths);
            all.add(order, project, paths, recipes);
        }
        all
    }

    fn add(&mut self, file: &File, top: &str, paths: &[String], recipes: &Recipes) {
        let reads = Cell::new(false);
        let read = |_: &str| {
            reads.set(true);
            None
        };
        let text = file.whole_text().unwrap_or("");
        let found = releases(file.id, file.source.location(), text, &Repository { files: paths, read: &read });
        if reads.get() || text.is_empty() {
            self.open.push(Pattern::new(top, ""));
        }
        let sets = file.objects.iter().filter(|object| is_set(object));
        for release in found {
            let Some(set) = sets.clone().find(|set| set.span.contains(release.chart.place)) else { continue };
            let path = release.chart.path.trim_start_matches("./").trim_matches('/');
            if path.contains("{{") || !release.lacks.is_empty() {
                let open = || Pattern::new(top, if path.contains("{{") { path } else { "" });
                self.open.push(open());
                self.appliers.push(Applier::of_whole(file, set.span, set, Target::Open(open())));
            } else if let Some(folder) = join(top, path) {
                self.appliers.push(Applier::of_whole(file, set.span, set, Target::Folder(folder.clone())));
                self.delivered.extend(Some(folder).filter(|folder| recipes.contains_key(folder)));
            }
        }
    }
}
