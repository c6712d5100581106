//! What is near an object: in its folder, or in the next ones.

use std::sync::OnceLock;

use super::platform::data::{PODLESS_KINDS, holds};
use super::relations::scope::ByFolder;
use super::{Cluster, Distance, WorkloadRef};
use crate::model::{Body, Object};

impl Cluster<'_> {
    /// Whether two workloads or a budget and a workload are near enough to be one application.
    pub fn distance(&self, a: &Object, b: &Object) -> Distance {
        self.relations.scope.distance(a, b)
    }

    /// Whether two objects are in one folder and may be applied together: neither takes the place of the other's file.
    pub(in crate::cluster) fn are_side_by_side(&self, a: &Object, b: &Object) -> bool {
        self.relations.scope.share_folder(a, b) && self.distance(a, b) <= Distance::Near
    }

    /// Whether an object may be written for another one: side by side, or near it where its own folder has no workload, as in
    /// folders by kinds.
    pub(in crate::cluster) fn may_go_with(&self, object: &Object, other: &Object) -> bool {
        let workloads = || self.by_folder(&self.workloads_by_folder, &self.all.workloads);
        self.are_side_by_side(object, other)
            || self.are_neighbours(object, other)
                && self.relations.scope.folder(object).is_some_and(|folder| workloads().lacks(folder))
    }

    pub(in crate::cluster) fn are_neighbours(&self, a: &Object, b: &Object) -> bool {
        self.distance(a, b) <= Distance::Near && self.share_namespace(a, b)
    }

    /// Other complete workloads in the same namespace that are at most in a neighbouring folder.
    pub fn neighbours_of<'c>(&'c self, object: &'c Object) -> impl Iterator<Item = WorkloadRef<'c>> {
        let mut ids: Vec<u32> = self.neighbour_ids(object).collect();
        ids.sort_unstable();
        ids.dedup();
        let workloads = ids.into_iter().filter_map(|id| self.workload(id));
        workloads.filter(move |it| self.are_neighbours(it.object, object))
    }

    /// The complete workloads that are at most in a near folder, whatever their namespace.
    pub(in crate::cluster) fn workloads_near<'c>(
        &'c self,
        object: &'c Object,
    ) -> impl Iterator<Item = WorkloadRef<'c>> {
        let workloads = self.workload_ids_near(object).into_iter().filter_map(|id| self.workload(id));
        workloads.filter(move |workload| self.distance(workload.object, object) <= Distance::Near)
    }

    /// Their numbers, and perhaps more.
    pub(in crate::cluster) fn workload_ids_near(&self, object: &Object) -> Vec<u32> {
        self.near(object, &self.workloads_by_folder, &self.all.workloads)
    }

    /// Those of some objects, which are put by their folders once, that are at most in a near folder; perhaps more.
    pub(in crate::cluster) fn near<'c>(
        &'c self,
        object: &Object,
        by_folder: &'c OnceLock<ByFolder>,
        ids: &[u32],
    ) -> Vec<u32> {
        let by_folder = self.by_folder(by_folder, ids);
        self.relations.scope.folder(object).map_or_else(Vec::new, |folder| by_folder.near(folder))
    }

    /// The objects of one kind, other than workloads and Services, that are at most in a near folder; some of them twice.
    pub(in crate::cluster) fn others_near<'c>(
        &'c self,
        object: &'c Object,
        by_folder: &'c OnceLock<ByFolder>,
        is_wanted: fn(&Body) -> bool,
    ) -> impl Iterator<Item = &'c Object> {
        let scope = &self.relations.scope;
        let folder = |&id: &u32| Some((id, scope.folder(self.object(id).filter(|other| is_wanted(&other.body))?)?));
        let by_folder = by_folder.get_or_init(|| ByFolder::new(self.all.others.iter().filter_map(folder)));
        let near = scope.folder(object).into_iter().flat_map(|folder| by_folder.near_in_any_order(folder));
        near.filter_map(|id| self.object(id)).filter(move |other| self.distance(other, object) <= Distance::Near)
    }

    /// The numbers of the workloads near an object and perhaps more, some of them twice, as far as somebody asks.
    pub(in crate::cluster) fn workload_ids_near_in_any_order(&self, object: &Object) -> impl Iterator<Item = u32> {
        let by_folder = self.by_folder(&self.workloads_by_folder, &self.all.workloads);
        let folder = self.relations.scope.folder(object);
        folder.into_iter().flat_map(|folder| by_folder.near_in_any_order(folder))
    }

    pub(in crate::cluster) fn by_folder<'c>(&'c self, by_folder: &'c OnceLock<ByFolder>, ids: &[u32]) -> &'c ByFolder {
        let scope = &self.relations.scope;
        let folder = |&id: &u32| Some((id, scope.folder(self.objects.get(id as usize)?)?));
        by_folder.get_or_init(|| ByFolder::new(ids.iter().filter_map(folder)))
    }

    /// A custom resource near an object: its operator may make pods, Services or budgets that no manifest shows.
    pub fn custom_resource_near(&self, object: &Object) -> Option<&Object> {
        self.custom_resources_near(object).find(|custom| !holds(&PODLESS_KINDS, &custom.kind.value))
    }

    /// Whether a certain custom resource is near an object. Of very many only some are looked at, as each object beside them may ask.
    pub(in crate::cluster) fn has_custom_resource_near(
        &self,
        object: &Object,
        is_it: impl Fn(&Object) -> bool,
    ) -> bool {
        const MOST: usize = 512;
        let Some(folder) = self.relations.scope.folder(object) else { return false };
        let near = self.by_folder(&self.custom_by_folder, &self.relations.custom).near_in_any_order(folder);
        let mut wanted = near.take(MOST).filter_map(|id| self.object(id)).filter(|it| is_it(it));
        wanted.any(|it| self.are_side_by_side(it, object) || self.are_neighbours(it, object))
    }

    pub(in crate::cluster) fn custom_resources_near(&self, object: &Object) -> impl Iterator<Item = &Object> {
        let near = self.near(object, &self.custom_by_folder, &self.relations.custom);
        let near = near.into_iter().filter_map(|id| self.object(id));
        near.filter(move |custom| self.may_go_with(object, custom))
    }
}
