//! Who selects whom: Services and budgets their workloads.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::matches::{Fit, Matches, Pods};
use super::scope::{Agreement, Asker, Distance};
use super::select::is_written_alike;
use super::{Candidate, Relations, at, best, workload_of};
use crate::cluster::platform::flagger::primary_label;
use crate::join::{Join, by_parts};
use crate::model::{Body, Labels, Object, Selector, WorkloadKind};
use crate::source::SourceId;

/// Up to so many workloads with the labels that a selector asks for may be parts of one application.
const OF_ONE_APPLICATION: usize = 32;

impl Relations {
    /// Relations by label.
    pub(super) fn link_selectors(&mut self, objects: &[&Object], join: Join<'_>) {
        /// So many selectors are looked at faster than they are shared out.
        const FEW: usize = 512;
        /// Some take much longer than others, so that halves would keep one thread waiting.
        const PARTS: usize = 8;
        let later = (0..).zip(objects).filter_map(|(id, _)| Some((id, self.later_labels(objects, id)?))).collect();
        let pods = Pods::new(
            objects,
            &later,
            |id| self.templates.targets_of(id).first().copied(),
            |id, object| self.is_workload(id, object),
        );
        let selecting: Vec<Selecting<'_>> =
            (0..).zip(objects).filter_map(|(id, object)| Selecting::new(id, object)).collect();
        let with_own: HashSet<_> = selecting.iter().map(|it| (it.object.span.source, it.is_of_service())).collect();
        let part = (selecting.len() / PARTS + 1).max(FEW);
        let chosen = by_parts(join, selecting, part, &|selecting| {
            let mut matches = Matches::new(objects, &self.scope, &pods);
            let mut known = HashMap::default();
            selecting
                .iter()
                .map(|selecting| self.chosen(objects, selecting, &with_own, &mut matches, &mut known))
                .collect()
        });
        let mut asked: HashMap<*const Answer, Asked> = HashMap::default();
        for Chosen { answer, .. } in &chosen {
            asked.entry(Arc::as_ptr(answer)).or_default().by += 1;
        }
        for Chosen { id, of_service, answer, is_new } in &chosen {
            let links = if *of_service { &mut self.services } else { &mut self.budgets };
            if *is_new {
                answer.possible.iter().for_each(|&target| links.note_possible(target));
            }
            let targets = asked.get_mut(&Arc::as_ptr(answer)).map_or(&answer.targets[..], |asked| asked.share(answer));
            links.insert(*id, targets);
            if !answer.is_certain {
                self.uncertain.insert(*id);
            }
        }
        self.services.sort();
        self.budgets.sort();
    }

    /// The labels that Flagger or Argo Rollouts gives to some pods of a workload, where its template does not tell.
    fn later_labels(&self, objects: &[&Object], id: u32) -> Option<Vec<Labels>> {
        let workload = |id| workload_of(at(objects, id)?);
        let labels = |id| Some(workload(id)?.template.as_ref()?.labels.clone());
        if self.flagged.contains(id) {
            return Some(vec![labels(id)?.with(&[primary_label(workload(id)?)?])]);
        }
        let passing = Some(&workload(id)?.strategy.passing_labels).filter(|it| !it.is_empty())?;
        let own = labels(*self.templates.targets_of(id).first()?)?;
        Some(passing.iter().map(|part| own.clone().with(&part.entries)).collect())
    }

    /// The workloads that a selector is about. `with_own` are the files that have a Service, or else a budget.
    fn chosen<'o>(
        &self,
        objects: &[&Object],
        from: &Selecting<'o>,
        with_own: &HashSet<(SourceId, bool)>,
        matches: &mut Matches<'o>,
        known: &mut HashMap<(usize, Asker), Arc<Answer>>,
    ) -> Chosen {
        let &Selecting { id, object, selector, everything } = from;
        let of_service = from.is_of_service();
        let (matched, is_new) = matches.of(object, selector);
        let beside = matched.in_file_of(id, objects);
        let asker = if beside.is_empty() { self.scope.asker(object) } else { Asker::File(object.span.source) };
        let question = (matched.question, asker);
        if let Some(answer) = known.get(&question) {
            return Chosen { id, of_service, answer: Arc::clone(answer), is_new: false };
        }
        let candidate = |found: &Fit| {
            let other = at(objects, found.id)?;
            let Fit { id, certain, agreement } = *found;
            Some(Candidate { id, distance: self.scope.distance_by_labels(object, other), agreement, certain })
        };
        // Nothing is nearer than the same file.
        let is_few = matched.found.len() <= OF_ONE_APPLICATION;
        let enough = !beside.is_empty() && !everything && matched.is_certain && !is_few;
        let near = if enough { beside.iter().collect() } else { matched.near(self.scope.folder(object)) };
        // A placeholder in another corner of the project says nothing about this workload.
        let is_near = |id: &u32| at(objects, *id).is_some_and(|it| self.scope.distance(object, it) <= Distance::Near);
        let mut possible: Vec<u32> = near.iter().map(|found| found.id).filter(is_near).collect();
        let near = near.into_iter().filter_map(candidate);
        let mut near: Vec<Candidate> = near.filter(|candidate| candidate.distance <= Distance::Near).collect();
        if of_service && !matched.is_certain {
            fill_in_alike(&mut near, selector, objects);
        }
        if is_new {
            possible.extend(matched.found.iter().filter(|found| found.certain).map(|found| found.id));
        }
        // Nor does one in another folder where the object's own has the pods.
        let is_here = |candidate: &Candidate| candidate.distance <= Distance::Folder;
        let is_answered = !everything && near.iter().any(|candidate| candidate.certain && is_here(candidate));
        let unclear = near.iter().any(|candidate| !candidate.certain && (is_here(candidate) || !is_answered));
        let all = matched.found.len();
        let mut targets: Vec<u32> = if everything {
            let near = near.iter().filter(|candidate| candidate.certain);
            near.filter(|candidate| candidate.agreement == Agreement::Same).map(|candidate| candidate.id).collect()
        } else if near.iter().any(|candidate| candidate.certain) {
            nearest_pods(objects, &near, object, |file| is_few && !with_own.contains(&(file, of_service)))
        } else {
            let related = |found: &&Fit| {
                at(objects, found.id).is_some_and(|other| {
                    self.scope.distance_by_labels(object, other) <= Distance::Near
                        || self.scope.are_cousins(object, other)
                        || self.scope.is_shared_by(object, other)
                })
            };
            // What is farther away is no answer where one of the variants beside the object may be.
            let may_be_beside = matched.found.iter().any(|found| {
                at(objects, found.id).is_some_and(|other| self.scope.share_folder(object, other)) && !related(&found)
            });
            let related: Vec<Candidate> = matched.found.iter().filter(related).filter_map(candidate).collect();
            if may_be_beside { Vec::new() } else { self.best(objects, &related, object) }
        };
        targets.sort_unstable();
        targets.dedup();
        let is_certain = !unclear && (!targets.is_empty() || all == 0);
        let answer = Arc::new(Answer { targets, possible, is_certain });
        known.insert(question, Arc::clone(&answer));
        Chosen { id, of_service, answer, is_new: true }
    }
}

/// The best candidates of a selector, and those that run beside them. `leans` knows the files without such a selector.
fn nearest_pods(objects: &[&Object], near: &[Candidate], from: &Object, leans: impl Fn(SourceId) -> bool) -> Vec<u32> {
    let mut chosen = best(near, from);
    let is_passing = |id: &u32| {
        let kind = at(objects, *id).and_then(workload_of).map(|it| it.kind);
        matches!(kind, Some(WorkloadKind::Pod | WorkloadKind::Job | WorkloadKind::CronJob))
    };
    // A Job that agrees better about the namespace is no copy of the Deployment beside it.
    let only_pass = chosen.iter().all(is_passing);
    let least = near.iter().filter(|it| it.certain).map(|it| it.distance).min();
    let is_beside = |candidate: &&Candidate| {
        // A canary or a worker in a file of its own is one more beside the pods of this file.
        let is_one_more = (candidate.distance, candidate.agreement) == (Distance::Folder, Agreement::Same)
            && at(objects, candidate.id).is_some_and(|other| leans(other.span.source));
        candidate.certain
            && (is_one_more || only_pass && Some(candidate.distance) == least && !is_passing(&candidate.id))
    };
    chosen.extend(near.iter().filter(is_beside).map(|it| it.id));
    chosen
}

/// Takes the only workload in the file or else the folder of a Service that has the same placeholders for its own: one
/// program fills in both. Several may each be filled in with other values.
fn fill_in_alike(near: &mut [Candidate], selector: &Selector, objects: &[&Object]) {
    let is_alike = |candidate: &&mut Candidate| match at(objects, candidate.id).map(|object| &object.body) {
        Some(Body::Workload(it)) => it.template.as_ref().is_some_and(|pods| is_written_alike(selector, &pods.labels)),
        _ => false,
    };
    let nearest = near.iter().map(|it| it.distance).min().filter(|nearest| *nearest <= Distance::Folder);
    let mut alike = near.iter_mut().filter(|it| Some(it.distance) == nearest).filter(is_alike);
    if let (Some(only), None) = (alike.next(), alike.next()) {
        only.certain = true;
    }
}

/// A Service or a budget that selects pods.
struct Selecting<'o> {
    id: u32,
    object: &'o Object,
    selector: &'o Selector,
    /// Whether it is an empty selector that matches every pod.
    everything: bool,
}

impl<'o> Selecting<'o> {
    fn new(id: u32, object: &'o Object) -> Option<Self> {
        let (selector, everything) = match &object.body {
            Body::Service(service) => (service.selector.as_ref().filter(|selector| !selector.is_empty()), false),
            Body::Budget(budget) => {
                let selector = budget.selector.as_ref();
                let empty = selector.is_some_and(Selector::is_empty);
                // policy/v1beta1: an empty selector matches no pod.
                (selector.filter(|_| !(empty && budget.v1beta1)), empty)
            }
            _ => return None,
        };
        Some(Self { id, object, selector: selector?, everything })
    }

    fn is_of_service(&self) -> bool {
        matches!(self.object.body, Body::Service(_))
    }
}

/// What one of them is about.
struct Chosen {
    id: u32,
    of_service: bool,
    answer: Arc<Answer>,
    is_new: bool,
}

/// How many objects have one answer, and how many of them have their part of it.
#[derive(Default)]
struct Asked {
    by: usize,
    served: usize,
}

impl Asked {
    /// The targets for the next object. Where hundreds of objects select the same hundreds of workloads, each gets those in
    /// its place of the row, and every workload some: all pairs would be more than anybody can look at.
    fn share<'a>(&mut self, answer: &'a Answer) -> &'a [u32] {
        /// Up to so many, on either side, every pair counts.
        const MANY: usize = 64;
        /// How many workloads an object gets at least.
        const LEAST: usize = 8;
        let (all, place) = (answer.targets.len(), self.served);
        self.served += 1;
        if self.by <= MANY || all <= MANY {
            return &answer.targets;
        }
        let size = LEAST.max(all.div_ceil(self.by));
        let start = (place * all / self.by).min(all - size.min(all));
        answer.targets.get(start..start + size).unwrap_or(&answer.targets)
    }
}

/// The workloads that a selector is about, for all objects that ask alike from one place.
struct Answer {
    targets: Vec<u32>,
    /// Those of which nobody can say that it is not about them.
    possible: Vec<u32>,
    is_certain: bool,
}
