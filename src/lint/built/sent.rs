//! What the orders of Argo CD and Flux send to one namespace of one cluster, be it written, built or rendered: what one of them
//! lacks may come with another one. That takes findings away, and brings none.

use std::sync::OnceLock;

use foldhash::HashMap;

use super::fellows::assumed_by;
use crate::cluster::{Absent, Cluster, MOST_BESIDE, Purpose, are_other_places, is_patch};
use crate::finding::Subject;
use crate::lint::File;
use crate::lint::worlds::Worlds;
use crate::lint::worlds::appliers::Applier;
use crate::lint::worlds::world::World;
use crate::model::{Body, Object};
use crate::rule::Rule;
use crate::source::SourceId;

/// All that is sent.
pub(in crate::lint) struct Sent<'p> {
    files: &'p [Option<&'p File>],
    worlds: Option<&'p Worlds>,
    /// For each kind of absence; made when first asked for.
    objects: [OnceLock<ByHome<'p>>; Absent::COUNT],
}

/// A project, a cluster, and a namespace there.
type Home<'p> = (&'p str, &'p str, &'p str);

type ByHome<'p> = HashMap<Home<'p>, Vec<(Parcel<'p>, &'p Object)>>;

/// A plain file, or the text of a build, with one who applies it.
#[derive(Copy, Clone)]
struct Parcel<'p> {
    file: &'p File,
    applier: &'p Applier,
    /// Where that is ordered.
    order: &'p File,
}

impl<'p> Sent<'p> {
    pub(in crate::lint) fn new(files: &'p [Option<&'p File>], worlds: Option<&'p Worlds>) -> Self {
        Self { files, worlds, objects: Default::default() }
    }

    /// Whether other orders bring what a finding in a world takes for absent.
    pub(super) fn answer(&self, world: &World, built: &Cluster<'_>, rule: &Rule, subject: Subject) -> bool {
        assumed_by(rule).any(|absent| self.supply(&world.file, &self.senders(world), built, subject, absent))
    }

    /// The same for one in a plain file.
    pub(in crate::lint) fn answer_plain(&self, cluster: &Cluster<'_>, rule: &Rule, subject: Subject) -> bool {
        let file = cluster.file_of(subject).and_then(|id| self.file(id));
        let Some((file, worlds)) = file.zip(self.worlds) else { return false };
        assumed_by(rule).any(|absent| self.supply(file, &worlds.senders_of_written(file), cluster, subject, absent))
    }

    /// Whether it is there wherever a file is sent.
    fn supply(
        &self,
        file: &File,
        senders: &[&Applier],
        cluster: &Cluster<'_>,
        subject: Subject,
        absent: Absent,
    ) -> bool {
        let is_there = |applier: &Applier| {
            let own = self.parcel(file, applier)?;
            let home = own.home(cluster.namespace_of_subject(subject))?;
            let mut others = self.that_may_be(absent)?.get(&home)?.iter().take(MOST_BESIDE);
            Some(others.any(|(other, object)| cluster.is_supplied(subject, absent, object) && own.is_beside(other)))
        };
        // What misses the workload that it is called after was copied from another one.
        let name = subject.object().and_then(|id| cluster.object(id)).map(Object::name);
        let is_missed =
            |it: &Object| absent.may_be(it) && Some(it.name()) == name && !cluster.is_supplied(subject, absent, it);
        let is_slip = || matches!(absent, Absent::Pods | Absent::Target) && file.objects.iter().any(is_missed);
        !senders.is_empty() && senders.iter().all(|applier| is_there(applier) == Some(true)) && !is_slip()
    }

    fn that_may_be(&self, absent: Absent) -> Option<&ByHome<'p>> {
        let worlds = self.worlds?;
        Some(self.objects.get(absent as usize)?.get_or_init(|| {
            let among = |file: &'p File| file.objects.iter().filter(move |it| absent.may_be(it) && !is_patch(it));
            let built = worlds.built().filter(|it| among(&it.file).next().is_some());
            let plain = self.files.iter().flatten().copied().filter(|it| among(it).next().is_some());
            let built = built.map(|world| (&world.file, self.senders(world)));
            let mut found: HashMap<_, Vec<_>> = HashMap::default();
            for (file, senders) in built.chain(plain.map(|file| (file, worlds.senders_of_written(file)))) {
                for parcel in senders.into_iter().filter_map(|applier| self.parcel(file, applier)) {
                    for (home, object) in among(file).filter_map(|it| Some((parcel.home(it.namespace())?, it))) {
                        found.entry(home).or_default().push((parcel, object));
                    }
                }
            }
            found
        }))
    }

    fn senders(&self, world: &World) -> Vec<&'p Applier> {
        let templates = world.rendering.templates.iter().filter_map(|id| self.file(*id));
        let charts = templates.filter_map(|it| Some(it.source.location().split_once("/templates/")?.0));
        // The others are its dependencies, and lie below it.
        let chart = charts.min_by_key(|folder| folder.len());
        self.worlds.map_or_default(|worlds| worlds.senders_of_built(world, chart))
    }

    fn file(&self, id: SourceId) -> Option<&'p File> {
        *self.files.get(id.0 as usize)?
    }

    fn parcel<'a>(&self, file: &'a File, applier: &'a Applier) -> Option<Parcel<'a>>
    where
        'p: 'a,
    {
        Some(Parcel { file, applier, order: self.file(applier.destination()?.1)? })
    }
}

impl<'p> Parcel<'p> {
    /// Where an object comes to, with the namespace that is written for it.
    fn home(&self, written: Option<&'p str>) -> Option<Home<'p>> {
        let (destination, _) = self.applier.destination()?;
        Some((self.order.source.top(), &destination.cluster, written.or(destination.namespace.as_deref())?))
    }

    /// Whether another one is applied as well. Each Argo CD calls its own cluster the same, and two ways to apply one workload
    /// take one another's place.
    fn is_beside(&self, other: &Self) -> bool {
        let workloads = |file: &'p File| file.objects.iter().filter(|it| matches!(it.body, Body::Workload(_)));
        let are_apart = |one: &File, its: &File| {
            are_other_places(one.source.within_project(), its.source.within_project())
                || Purpose::of(&its.source) > Purpose::of(&one.source)
        };
        !std::ptr::eq(self.applier, other.applier)
            && !are_apart(self.file, other.file)
            && !are_apart(self.order, other.order)
            && !workloads(self.file).any(|own| workloads(other.file).any(|its| its.name() == own.name()))
    }
}
