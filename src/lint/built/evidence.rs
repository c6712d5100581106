//! What one overlay tells about another: `replicas: 3` in production says that somebody relies on a workload, whatever a
//! smaller environment makes of it.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use foldhash::HashMap;

use crate::cluster::{Reliance, WorkloadRef, is_for_users, may_run_the_same, speaks_for};
use crate::join::in_turn;
use crate::lint::worlds::world::World;
use crate::lint::{File, Project, locate};
use crate::model::{Body, Object};
use crate::source::{Span, folder_of};

/// The kind and name of a workload, as its file has them: overlays add prefixes.
type Key<'p> = (&'p str, &'p str);

/// What is applied, as evidence for one another.
pub(in crate::lint) struct Evidence<'p> {
    files: &'p [Option<&'p File>],
    worlds: Vec<Witness<'p>>,
    /// In which of them each workload is, and where.
    by_key: OnceLock<HashMap<Key<'p>, Vec<(usize, &'p Object)>>>,
}

struct Witness<'p> {
    world: &'p World,
    workloads: OnceLock<BTreeSet<Key<'p>>>,
}

impl<'p> Evidence<'p> {
    pub(in crate::lint) fn new(files: &'p [Option<&'p File>], worlds: impl Iterator<Item = &'p World>) -> Self {
        let witness = |world| Witness { world, workloads: OnceLock::new() };
        Self { files, worlds: worlds.map(witness).collect(), by_key: OnceLock::new() }
    }

    /// Why somebody relies on a workload of a world, by what the others have that are made of the same.
    pub(in crate::lint) fn on(&self, world: &World, workload: WorkloadRef<'_>) -> Option<Reliance> {
        let asker = self.worlds.iter().position(|witness| std::ptr::eq(witness.world, world))?;
        let world = self.worlds.get(asker)?.world;
        let object = world.file.objects.iter().find(|object| object.span == workload.object.span)?;
        if let Some(sign) = several_by_default(world, workload) {
            return Some(sign);
        }
        if let Some(sign) = self.written(world, object).and_then(several_in_base) {
            return Some(sign);
        }
        let others = self.by_key().get(&self.key(world, object))?;
        others.iter().filter(|(other, _)| *other != asker && self.speaks_for(*other, asker)).find_map(
            |(other, theirs)| {
                let witness = self.worlds.get(*other)?;
                let is_it = |(place, _): &&(Span, Reliance)| *place == theirs.span;
                // Of those that were asked before, most have no sign.
                let has_none = witness.world.signs.get().is_some_and(|signs| !signs.iter().any(|sign| is_it(&sign)));
                if has_none || !self.are_one((world, object), (witness.world, theirs)) {
                    return None;
                }
                let signs = witness.world.signs.get_or_init(|| signs(&witness.world.file));
                let (_, found) = signs.iter().find(is_it)?;
                let sign = format!("{} in {}", found.sign, witness.world.rendering.name);
                Some(Reliance::new(witness.world.origin(found.place), sign))
            },
        )
    }

    /// Those worlds that are asked about, and if `all`, others in which something else is found when these change.
    pub(in crate::lint) fn reached_from(&self, concerned: impl Fn(&World) -> bool, all: bool) -> Vec<&'p World> {
        let mut reached: BTreeSet<usize> =
            (0..).zip(&self.worlds).filter(|(_, witness)| concerned(witness.world)).map(|(id, _)| id).collect();
        if all && reached.len() < self.worlds.len() {
            let near = |id: &usize| {
                let keys = self.workloads(*id).into_iter().flatten();
                let others = keys.filter_map(|key| self.by_key().get(key)).flatten().map(|(other, _)| *other);
                others.filter(|other| !reached.contains(other) && self.are_alike(*id, *other)).collect::<Vec<usize>>()
            };
            let more: Vec<usize> = reached.iter().flat_map(near).collect();
            reached.extend(more);
        }
        reached.into_iter().filter_map(|id| Some(self.worlds.get(id)?.world)).collect()
    }

    fn by_key(&self) -> &HashMap<Key<'p>, Vec<(usize, &'p Object)>> {
        self.by_key.get_or_init(|| {
            let mut by_key: HashMap<_, Vec<_>> = HashMap::default();
            for (id, witness) in self.worlds.iter().enumerate() {
                for (object, key) in witness.world.workloads().zip(self.keys(witness.world)) {
                    by_key.entry(key).or_default().push((id, object));
                }
            }
            by_key
        })
    }

    /// The keys of a world's workloads, in their order.
    fn keys(&self, world: &'p World) -> impl Iterator<Item = Key<'p>> {
        let keys = world.keys.get_or_init(|| {
            let keys = world.workloads().map(|object| self.key(world, object));
            keys.map(|(kind, name)| (kind.to_owned(), name.to_owned())).collect()
        });
        keys.iter().map(|(kind, name)| (kind.as_str(), name.as_str()))
    }

    fn key(&self, world: &'p World, object: &'p Object) -> Key<'p> {
        // One template may print whatever there is.
        let written = if world.rendering.is_chart { None } else { self.written(world, object) }.unwrap_or(object);
        (&written.kind.value, written.name())
    }

    /// Whether two workloads of one name are the same application: they come from one manifest, or run the same.
    fn are_one(&self, ours: (&World, &Object), theirs: (&World, &Object)) -> bool {
        // One template may print whatever there is.
        let written = |(world, object): (&World, &Object)| {
            if world.rendering.is_chart { None } else { self.written(world, object).map(|written| written.span) }
        };
        written(ours).is_some_and(|ours| written(theirs) == Some(ours)) || may_run_the_same(ours.1, theirs.1)
    }

    /// An object as it is in its base.
    fn written(&self, world: &World, object: &Object) -> Option<&'p Object> {
        let place = world.origin(object.span);
        let file = self.files.get(place.source.0 as usize).copied().flatten()?;
        locate::object_at(file, place).filter(|written| written.kind.value == object.kind.value)
    }

    fn workloads(&self, id: usize) -> Option<&BTreeSet<Key<'p>>> {
        let Witness { world, workloads: known, .. } = self.worlds.get(id)?;
        Some(known.get_or_init(|| self.keys(world).collect()))
    }

    /// Whether one world tells something about another.
    fn speaks_for(&self, one: usize, other: usize) -> bool {
        let (Some(a), Some(b)) = (self.worlds.get(one), self.worlds.get(other)) else { return false };
        let (ours, theirs) = (a.world.name_in_project(), b.world.name_in_project());
        let (a, b) = (&a.world.rendering, &b.world.rendering);
        let speaks = if a.is_chart || b.is_chart {
            // The values that a chart is tested with try all that it can do.
            let is_tried =
                a.inputs.iter().filter_map(|id| *self.files.get(id.0 as usize)?).any(File::is_only_for_chart_test);
            // Values that somebody installs it with say more than its own, with which nobody does.
            let is_overruled = a.is_chart && a.awaits_values && b.is_chart && !b.awaits_values;
            !is_tried && !is_overruled && (is_for_users(theirs) || !is_for_users(ours))
        } else {
            speaks_for(ours, theirs)
        };
        speaks && self.are_alike(one, other)
    }

    /// Whether two worlds are environments of one application: they share files, or lie near each other with the same
    /// workloads.
    fn are_alike(&self, one: usize, other: usize) -> bool {
        let (Some(a), Some(b)) = (self.worlds.get(one), self.worlds.get(other)) else { return false };
        let above = |world: &'p World| {
            let file = world.rendering.inputs.first().and_then(|id| *self.files.get(id.0 as usize)?);
            (file.map(|it| it.source.top()), folder_of(world.name_in_project()))
        };
        let are_siblings = above(a.world) == above(b.world);
        let (a, b) = (&a.world.rendering, &b.world.rendering);
        let same_workloads = || {
            let (Some(a), Some(b)) = (self.workloads(one), self.workloads(other)) else { return false };
            a.is_subset(b) || b.is_subset(a)
        };
        // Two charts side by side are two applications, whatever both call a part of theirs.
        let lie_near = !(a.is_chart && b.is_chart) && are_siblings;
        !a.inputs.is_disjoint(&b.inputs) || lie_near && same_workloads()
    }
}

/// So is a chart that does so by itself.
fn several_by_default(world: &World, workload: WorkloadRef<'_>) -> Option<Reliance> {
    let replicas = world.range(workload.replicas.place()?);
    let mut defaults = world.rendering.defaults.iter();
    let found = defaults.find(|remark| remark.start >= replicas.start && remark.end == replicas.end)?;
    Some(Reliance::new(found.place, found.message.clone()))
}

/// A base that runs several pods is meant to, whatever an overlay makes of it.
fn several_in_base(object: &Object) -> Option<Reliance> {
    let Body::Workload(workload) = &object.body else { return None };
    let replicas = workload.replicas.set().filter(|replicas| replicas.value >= 2)?;
    Some(Reliance::new(replicas.place(), format!("`replicas: {}` in its base", replicas.value)))
}

/// The workloads of a file that somebody relies on, by what is written in it.
fn signs(file: &File) -> Vec<(Span, Reliance)> {
    let project = Project::new([file], &in_turn);
    let workloads = project.cluster.all_workloads();
    workloads.filter_map(|workload| Some((workload.object.span, project.cluster.sign_of_owner(workload)?))).collect()
}
