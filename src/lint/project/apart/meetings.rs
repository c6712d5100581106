//! Which budgets and autoscalers may come to the pods of another build, or of plain files far from them. A namespace that is
//! not written may be any: Argo CD, Helm or kubectl gives it.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};

use crate::cluster::{MOST_BESIDE, OF_RELEASE, Purpose, are_other_places, is_patch, labels_of, may_guard, may_scale};
use crate::lint::Project;
use crate::lint::worlds::Worlds;
use crate::model::{Body, Object};
use crate::source::{Source, Span};

/// An object, and what it is applied with.
#[derive(Copy, Clone)]
pub(super) struct Placed<'o> {
    pub(super) object: &'o Object,
    /// The name of its build; none for all plain files.
    pub(super) unit: Option<&'o str>,
    /// That build, or its file.
    pub(super) source: &'o Source,
    /// Whether pods that are not in sight may be applied with it.
    is_open: bool,
}

impl Placed<'_> {
    pub(super) fn is_budget(&self) -> bool {
        matches!(self.object.body, Body::Budget(_))
    }
}

/// A workload with all of its budgets and autoscalers, of which one at least is applied apart from it.
pub(super) struct Meeting<'o> {
    pub(super) workload: Placed<'o>,
    pub(super) budgets: Vec<Placed<'o>>,
    pub(super) autoscalers: Vec<Placed<'o>>,
    /// Those that are.
    pub(super) apart: Vec<Placed<'o>>,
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
    /// The units with workloads.
    with_pods: HashSet<Option<&'o str>>,
    /// Where the plain budgets and autoscalers are for which the rules see no pods.
    idle: HashSet<Span>,
    /// What each chart is called where it is installed.
    releases: HashMap<Option<&'o str>, Vec<&'o str>>,
}

impl<'o> All<'o> {
    pub(super) fn new(worlds: &'o Worlds, project: &'o Project<'_>) -> Self {
        let mut all = Self { idle: project.cluster.without_pods().map(|it| it.span).collect(), ..Self::default() };
        if all.idle.is_empty() && worlds.built().next().is_none() {
            return all;
        }
        for world in worlds.built() {
            let (unit, source) = (Some(world.rendering.name.as_str()), &world.file.source);
            let is_open = !world.rendering.is_chart && world.may_have_more();
            world.file.objects.iter().for_each(|object| all.add(Placed { object, unit, source, is_open }));
            if world.rendering.is_chart {
                all.releases.entry(unit).or_default().extend(project.names_of_releases(world));
            }
        }
        for file in project.files().filter(|file| worlds.fate(file.id).is_none() && !file.is_template()) {
            let objects = file.objects.iter().filter(|object| !is_patch(object));
            objects.for_each(|object| all.add(Placed { object, unit: None, source: &file.source, is_open: false }));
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
                self.with_pods.insert(it.unit);
            }
            _ => return,
        }
        self.names.insert((it.unit, it.object.kind.as_str(), it.object.name()));
    }

    /// The workloads that something may be for which is applied apart from them.
    pub(super) fn meetings(&self) -> impl Iterator<Item = Meeting<'o>> {
        let mut met: BTreeMap<usize, Meeting<'o>> = BTreeMap::new();
        for other in &self.others {
            let is_aimless = self.is_aimless(other);
            let fitting: Vec<_> =
                self.candidates(other.object).filter(|(_, it)| self.fits(other, it, is_aimless)).collect();
            let is_loose = match other.unit {
                Some(_) => fitting.iter().all(|(_, workload)| workload.unit != other.unit),
                None => self.idle.contains(&other.object.span),
            };
            for (number, workload) in fitting {
                let is_apart = is_loose || other.unit != workload.unit;
                if is_apart && !self.reaches(other, &workload, is_loose) {
                    continue;
                }
                let new = || Meeting { workload, budgets: Vec::new(), autoscalers: Vec::new(), apart: Vec::new() };
                let Meeting { budgets, autoscalers, apart, .. } = met.entry(number).or_insert_with(new);
                if other.is_budget() { budgets } else { autoscalers }.push(*other);
                apart.extend(is_apart.then_some(*other));
            }
        }
        met.into_values().filter(|meeting| !meeting.apart.is_empty())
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
        numbers.iter().take(MOST_BESIDE).filter_map(|number| Some((*number, *self.workloads.get(*number)?)))
    }

    /// Whether a budget or an autoscaler is for a workload, if they are applied to one cluster.
    fn fits(&self, other: &Placed<'o>, workload: &Placed<'o>, is_aimless: bool) -> bool {
        let releases = self.releases.get(&workload.unit).map_or_default(Vec::as_slice);
        // The namespace that a chart prints may be only its default.
        let may_move = self.releases.contains_key(&workload.unit)
            && other.unit.is_none()
            && self.idle.contains(&other.object.span);
        (may_move || other.object.namespace().zip(workload.object.namespace()).is_none_or(|(one, its)| one == its))
            && (may_guard(other.object, workload.object, releases)
                || may_scale(other.object, workload.object)
                || is_aimless)
    }

    /// Whether a budget names no label, and is applied without any pods: it is for all, or its selector is misspelled.
    fn is_aimless(&self, other: &Placed<'o>) -> bool {
        other.is_budget()
            && !self.with_pods.contains(&other.unit)
            && other.object.selector().is_none_or(|selector| selector.wanted().next().is_none())
            && Purpose::of(other.source) == Purpose::Use
    }

    /// Whether they may be. What has no pods of its own is for others. The rest meets them only in a namespace that both
    /// write, and unless one unit takes the place of the other.
    fn reaches(&self, other: &Placed<'o>, workload: &Placed<'o>, is_loose: bool) -> bool {
        let have_namespaces = other.object.namespace().is_some() && workload.object.namespace().is_some();
        let has = |unit, it: &'o Object| self.names.contains(&(unit, it.kind.as_str(), it.name()));
        let are_alternatives = || {
            has(other.unit, workload.object)
                || has(workload.unit, other.object)
                || are_other_places(other.source.within_project(), workload.source.within_project())
        };
        (if is_loose { have_namespaces || !other.is_open } else { have_namespaces && !are_alternatives() })
            && Purpose::of(other.source) <= Purpose::of(workload.source).max(Purpose::Trial)
    }
}
