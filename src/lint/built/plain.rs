//! Files that are applied as they are written, beside kustomizations: what one of these lacks may be there.

use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};

use super::fellows::assumed_by;
use crate::cluster::{Absent, Cluster, Command, MOST_BESIDE, Purpose, are_other_places, is_kustomization, is_patch};
use crate::compose::kustomize::join;
use crate::finding::Subject;
use crate::lint::project::Found;
use crate::lint::worlds::world::World;
use crate::lint::worlds::{Fate, is_below};
use crate::lint::{File, Project};
use crate::model::{Body, Object};
use crate::source::{SourceId, folder_of};

/// Those files.
pub(super) struct Plain<'f> {
    project: &'f Project<'f>,
    /// Made when first asked for.
    objects: OnceLock<Objects<'f>>,
    /// Those that the kustomization of their folder leaves out, each behind that; likewise.
    left_out: OnceLock<Vec<(SourceId, &'f File)>>,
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
        Self { project, objects: OnceLock::new(), left_out: OnceLock::new() }
    }

    /// Whether they have what a finding in a world takes for absent. Budgets that no script applies with it
    /// are weighed together with its help.
    pub(super) fn answer(&self, world: &World, built: &Cluster<'_>, (rule, finding): &Found) -> bool {
        let is_applied = |File { source, .. }: &File| {
            let is_it =
                |it: &Command| applies(it, source.within_project(), built.namespace_of_subject(finding.subject));
            self.project.repositories.iter().any(|(all, _)| all.script_where(source.location(), is_it).is_some())
        };
        let is_added = |absent| self.left_out_with(world, built, finding.subject, absent).any(is_applied);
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

    /// The files that the kustomizations of a world leave out of their folders, and that have what is absent for a subject.
    pub(super) fn left_out_with(
        &self,
        world: &World,
        built: &Cluster<'_>,
        subject: Subject,
        absent: Absent,
    ) -> impl Iterator<Item = &'f File> {
        let supplies = move |it: &Object| {
            it.namespace().zip(built.namespace_of_subject(subject)).is_none_or(|(its, own)| its == own)
                && built.is_supplied(subject, absent, it)
                && world.file.objects.iter().all(|own| !own.is_called_as(it))
        };
        let own = self.left_out().iter().filter(|(recipe, _)| world.rendering.inputs.contains(recipe));
        own.take(MOST_BESIDE).map(|(_, file)| *file).filter(move |file| file.objects.iter().any(supplies))
    }

    fn left_out(&self) -> &[(SourceId, &'f File)] {
        self.left_out.get_or_init(|| {
            let recipes = self.project.files().filter(|it| is_kustomization(it.source.location()));
            let beside =
                |recipe: &'f File| self.project.files_in(folder_of(recipe.source.location())).map(|it| (recipe.id, it));
            let is_left_out = |it: &File| matches!(self.project.fate(it.id), Some(Fate::Forgotten | Fate::LeftOut));
            recipes
                .flat_map(beside)
                .filter(|(_, it)| is_left_out(it) && it.objects.iter().any(Object::is_analysed))
                .collect()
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

/// Whether a command applies a file, and not to another namespace than some.
fn applies(Command { file, line }: &Command, path: &str, namespace: Option<&str>) -> bool {
    let leads_there = |word| ["", folder_of(file)].iter().any(|from| join(from, word).is_some_and(|it| it == path));
    line.split([';', '|', '&']).filter(|it| !it.contains("--dry-run")).any(|command| {
        let words = || command.split([' ', '\t', '=', '"', '\'']).filter(|it| !it.is_empty());
        let named = words().skip_while(|it| !["-n", "--namespace"].contains(it)).nth(1).filter(|it| !it.contains('$'));
        words().skip_while(|it| *it != "apply").any(leads_there)
            && named.zip(namespace).is_none_or(|(its, own)| its == own)
    })
}

/// Whether a file may be applied together with a world. One that lies among its parts, and is not named there, is left out.
fn is_beside(project: &Project<'_>, file: &File, world: &World) -> bool {
    let parts = world.rendering.inputs.iter().filter_map(|id| project.file(*id)).map(|it| it.source.location());
    !parts.filter(|path| is_kustomization(path)).any(|path| is_below(file.source.location(), folder_of(path)))
        && !are_other_places(file.source.within_project(), world.name_in_project())
        && Purpose::of(&file.source) <= Purpose::of(&world.file.source)
}
