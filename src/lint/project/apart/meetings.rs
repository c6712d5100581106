//! Which budgets and autoscalers may come to the pods of another build, or of plain files. A namespace that is not written may
//! be any: Argo CD, Helm or kubectl gives it.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};

use crate::cluster::{OF_RELEASE, are_other_places, is_patch, labels_of, may_guard, may_scale};
use crate::lint::Project;
use crate::lint::worlds::Worlds;
use crate::model::{Body, Object};

/// With how many workloads a budget or an autoscaler is compared.
const MOST: usize = 1000;

/// An object, and what it is applied with.
#[derive(Copy, Clone)]
pub(super) struct Placed<'o> {
    pub(super) object: &'o Object,
    /// The name of its build; none for all plain files.
    pub(super) unit: Option<&'o str>,
    /// That name, or the path of its file.
    pub(super) path: &'o str,
    /// The same from the top of its project.
    within_project: &'o str,
}

/// A workload with all of its budgets and autoscalers, of which one at least is applied apart from it.
pub(super) struct Meeting<'o> {
    pub(super) workload: Placed<'o>,
    pub(super) budgets: Vec<Placed<'o>>,
    pub(super) autoscalers: Vec<Placed<'o>>,
}

/// What narrows down the workloads that an object may be for.
#[derive(PartialEq, Eq, Hash)]
enum Key<'o> {
    Label(&'o str, &'o str),
    Name(&'o str),
    Any,
}

/// The workloads, budgets and autoscalers of a project.
#[derive(Default)]
pub(super) struct All<'o> {
    workloads: Vec<Placed<'o>>,
    /// Their numbers.
    by_key: HashMap<Key<'o>, Vec<usize>>,
    /// The budgets and autoscalers.
    others: Vec<Placed<'o>>,
    /// The kinds and names in each unit.
    names: HashSet<(Option<&'o str>, &'o str, &'o str)>,
    /// What each chart is called where it is installed.
    releases: HashMap<Option<&'o str>, Vec<&'o str>>,
}

impl<'o> All<'o> {
    pub(super) fn new(worlds: &'o Worlds, project: &'o Project<'_>) -> Self {
        let mut all = Self::default();
        for world in worlds.built() {
            let (path, within_project) = (world.rendering.name.as_str(), world.name_in_project());
            world
                .file
                .objects
                .iter()
                .for_each(|object| all.add(Placed { object, unit: Some(path), path, within_project }));
            if world.rendering.is_chart {
                all.releases.entry(Some(path)).or_default().extend(project.names_of_releases(world));
            }
        }
        for file in project.files().filter(|file| worlds.fate(file.id).is_none() && !file.is_template()) {
            let (path, within_project) = (file.source.path.as_str(), file.source.within_project());
            let objects = file.objects.iter().filter(|object| !is_patch(object));
            objects.for_each(|object| all.add(Placed { object, unit: None, path, within_project }));
        }
        all
    }

    fn add(&mut self, it: Placed<'o>) {
        match it.object.body {
            Body::Budget(_) | Body::Autoscaler(_) => self.others.push(it),
            Body::Workload(_) => {
                let labels = labels_of(it.object).into_iter().flat_map(|labels| &labels.entries);
                let labels = labels.filter_map(|label| Some(Key::Label(&label.key, label.value.known()?)));
                for key in labels.chain([Key::Name(it.object.name()), Key::Any]) {
                    self.by_key.entry(key).or_default().push(self.workloads.len());
                }
                self.workloads.push(it);
            }
            _ => return,
        }
        self.names.insert((it.unit, it.object.kind.as_str(), it.object.name()));
    }

    /// The workloads that something of another unit may be for.
    pub(super) fn meetings(&self) -> Vec<Meeting<'o>> {
        let mut met: BTreeMap<usize, Meeting<'o>> = BTreeMap::new();
        for other in &self.others {
            let fitting: Vec<_> = self.candidates(other.object).filter(|(_, it)| self.fits(other, it)).collect();
            let is_loose = fitting.iter().all(|(_, workload)| workload.unit != other.unit);
            for (number, workload) in fitting.into_iter().filter(|(_, it)| self.reaches(other, it, is_loose)) {
                let new = || Meeting { workload, budgets: Vec::new(), autoscalers: Vec::new() };
                let Meeting { budgets, autoscalers, .. } = met.entry(number).or_insert_with(new);
                if matches!(other.object.body, Body::Budget(_)) { budgets } else { autoscalers }.push(*other);
            }
        }
        let is_apart =
            |it: &Meeting<'_>| it.budgets.iter().chain(&it.autoscalers).any(|other| other.unit != it.workload.unit);
        met.into_values().filter(is_apart).collect()
    }

    /// The budgets that name no label, and are applied without any pods: with a selector they may be for those of any other unit.
    pub(super) fn aimless(&self) -> impl Iterator<Item = &Placed<'o>> {
        let with_pods: HashSet<Option<&str>> = self.workloads.iter().map(|it| it.unit).collect();
        self.others.iter().filter(move |it| {
            matches!(it.object.body, Body::Budget(_))
                && !with_pods.is_empty()
                && !with_pods.contains(&it.unit)
                && it.object.selector().is_none_or(|selector| selector.wanted().next().is_none())
        })
    }

    /// Workloads with their numbers, among which are those that an object is for.
    fn candidates(&self, object: &'o Object) -> impl Iterator<Item = (usize, Placed<'o>)> {
        let of = |key: Key<'o>| self.by_key.get(&key).map_or_default(Vec::as_slice);
        let numbers = if let Body::Autoscaler(autoscaler) = &object.body {
            autoscaler.target.as_ref().and_then(|it| it.name.known()).map_or_default(|name| of(Key::Name(name)))
        } else {
            let labels = object.selector().into_iter().flat_map(|selector| &selector.labels.entries);
            let labels = labels.filter(|label| !OF_RELEASE.contains(&label.key.as_str()));
            let lists = labels.filter_map(|label| Some(of(Key::Label(&label.key, label.value.known()?))));
            lists.min_by_key(|list| list.len()).unwrap_or_else(|| of(Key::Any))
        };
        numbers.iter().take(MOST).filter_map(|number| Some((*number, *self.workloads.get(*number)?)))
    }

    /// Whether a budget or an autoscaler is for a workload, if they are applied to one cluster.
    fn fits(&self, other: &Placed<'o>, workload: &Placed<'o>) -> bool {
        let releases = self.releases.get(&workload.unit).map_or_default(Vec::as_slice);
        other.object.namespace().zip(workload.object.namespace()).is_none_or(|(one, its)| one == its)
            && (may_guard(other.object, workload.object, releases) || may_scale(other.object, workload.object))
    }

    /// Whether they may be. What has pods of its own meets others only in a namespace that both write, and a unit that has
    /// either object a second time takes the place of the other one.
    fn reaches(&self, other: &Placed<'o>, workload: &Placed<'o>, is_loose: bool) -> bool {
        let has = |unit, it: &'o Object| self.names.contains(&(unit, it.kind.as_str(), it.name()));
        other.unit == workload.unit
            || (is_loose || other.object.namespace().is_some() && workload.object.namespace().is_some())
                && !has(other.unit, workload.object)
                && !has(workload.unit, other.object)
                && !are_other_places(other.within_project, workload.within_project)
    }
}
