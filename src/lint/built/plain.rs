//! Files that are applied as they are written, beside kustomizations: the autoscaler or the pods that one of these lacks may
//! be there.

use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};

use super::fellows::assumed_by;
use crate::cluster::{Absent, Cluster, MOST_BESIDE, Purpose, are_other_places, is_kustomization, is_patch};
use crate::finding::Subject;
use crate::lint::project::Found;
use crate::lint::worlds::world::World;
use crate::lint::worlds::{Fate, is_below};
use crate::lint::{File, Project};
use crate::model::{Body, Object};
use crate::source::folder_of;

/// Those files.
pub(super) struct Plain<'f> {
    project: &'f Project<'f>,
    /// Made when first asked for.
    objects: OnceLock<Objects<'f>>,
}

#[derive(Default)]
struct Objects<'f> {
    /// Workloads and autoscalers that write their namespace.
    by_namespace: HashMap<&'f str, Vec<(&'f File, &'f Object)>>,
    /// The kinds and names of all, each with the namespace that is written for it.
    names: HashSet<(&'f str, &'f str, Option<&'f str>)>,
}

impl<'f> Plain<'f> {
    pub(super) fn new(project: &'f Project<'f>) -> Self {
        Self { project, objects: OnceLock::new() }
    }

    /// Whether they have what a finding in a world takes for absent. Their budgets are weighed together with its help.
    pub(super) fn answer(&self, world: &World, built: &Cluster<'_>, (rule, finding): &Found) -> bool {
        let is_applied = |file: &File| {
            self.project.repositories.as_ref().is_some_and(|(all, _)| all.is_applied(file.source.location()))
        };
        let is_added = |absent| left_out_with(self.project, world, built, finding.subject, absent).any(is_applied);
        if assumed_by(rule).any(is_added) {
            return true;
        }
        let own = finding.subject.object().and_then(|id| built.object(id)).filter(|_| !world.rendering.is_chart);
        let Some((own, namespace)) = own.zip(own.and_then(Object::namespace)) else { return false };
        assumed_by(rule).filter(|absent| *absent != Absent::Budget).any(|absent| {
            let others = self.objects().by_namespace.get(namespace).into_iter().flatten();
            let mut others = others.filter(|(_, it)| absent.may_be(it)).take(MOST_BESIDE);
            others.any(|(file, it)| {
                built.is_supplied(finding.subject, absent, it) && is_beside(self.project, file, world)
            }) && !world.workloads().chain([own]).any(|it| self.repeat(world, it))
        })
    }

    /// Whether they have an object of a world a second time: they then take its place.
    fn repeat(&self, world: &World, built: &Object) -> bool {
        // As it is written, too: the build may give it a prefix.
        let written = self.project.object_at(world.origin(built.span)).unwrap_or(built);
        let has = |it: &Object, namespace| self.objects().names.contains(&(&it.kind.value, it.name(), namespace));
        [built, written].into_iter().any(|it| has(it, None) || has(it, built.namespace()))
    }

    fn objects(&self) -> &Objects<'f> {
        self.objects.get_or_init(|| {
            let mut found = Objects::default();
            for file in self.project.files().filter(|it| self.project.fate(it.id).is_none() && !it.is_template()) {
                for object in file.objects.iter().filter(|it| !is_patch(it)) {
                    found.names.insert((&object.kind.value, object.name(), object.namespace()));
                    let may_be_absent = matches!(object.body, Body::Workload(_) | Body::Autoscaler(_));
                    if let Some(namespace) = object.namespace().filter(|_| may_be_absent) {
                        found.by_namespace.entry(namespace).or_default().push((file, object));
                    }
                }
            }
            found
        })
    }
}

/// The files that the kustomizations of a world leave out of their folders, and that have what is absent for a subject.
pub(super) fn left_out_with<'p>(
    project: &'p Project<'_>,
    world: &'p World,
    built: &'p Cluster<'_>,
    subject: Subject,
    absent: Absent,
) -> impl Iterator<Item = &'p File> {
    let parts = world.rendering.inputs.iter().filter_map(|id| project.file(*id)).map(|it| it.source.location());
    let files = parts.filter(|path| is_kustomization(path)).flat_map(|path| project.files_in(folder_of(path)));
    let supplies = move |it: &Object| {
        it.namespace().zip(built.namespace_of_subject(subject)).is_none_or(|(its, own)| its == own)
            && world.file.objects.iter().all(|own| !own.is_called_as(it))
            && built.is_supplied(subject, absent, it)
    };
    let left_out = files.filter(|it| matches!(project.fate(it.id), Some(Fate::Forgotten | Fate::LeftOut)));
    left_out.filter(move |file| file.objects.iter().any(supplies))
}

/// Whether a file may be applied together with a world. One that lies among its parts, and is not named there, is left out.
fn is_beside(project: &Project<'_>, file: &File, world: &World) -> bool {
    let parts = world.rendering.inputs.iter().filter_map(|id| project.file(*id)).map(|it| it.source.location());
    !parts.filter(|path| is_kustomization(path)).any(|path| is_below(file.source.location(), folder_of(path)))
        && !are_other_places(file.source.within_project(), world.name_in_project())
        && Purpose::of(&file.source) <= Purpose::of(&world.file.source)
}
