//! Which objects are related: computed once, for all rules.

pub(super) mod above;
pub(super) mod audience;
pub(super) mod backends;
mod by_label;
mod by_name;
mod copied;
pub(super) mod demand;
pub(super) mod draft;
pub(super) mod environments;
pub(super) mod exposure;
pub(super) mod fellows;
pub(super) mod kustomize;
pub(super) mod links;
pub(super) mod live;
pub(super) mod lookup;
pub(super) mod loose;
pub(super) mod matches;
pub(super) mod members;
pub(super) mod missed_target;
pub(super) mod mixed;
pub(super) mod near_miss;
pub(super) mod overlap;
mod partial;
pub(super) mod placed;
pub(super) mod ports;
pub(super) mod priority;
pub(super) mod purpose;
pub(super) mod quotas;
pub(super) mod release;
pub(super) mod reliance;
pub(super) mod rivals;
pub(super) mod scope;
mod scraped;
pub(super) mod select;
pub(super) mod server_side;
pub(super) mod strangers;
pub(super) mod tried;
pub(super) mod unread;
pub(super) mod webhooks;

use std::collections::{BTreeMap, BTreeSet};

use crate::join::{Join, both};
use crate::model::{Body, Field, Object, Workload, WorkloadKind};
use crate::source::Sources;
use by_name::Names;
use links::{Ids, Links};
use scope::{Agreement, Distance, Scope};

/// All relations of a run.
#[derive(Default)]
pub(super) struct Relations {
    pub(super) scope: Scope,
    pub(super) services: Links,
    pub(super) budgets: Links,
    pub(super) autoscalers: Links,
    pub(super) verticals: Links,
    pub(super) routes: Links,
    pub(super) claims: Links,
    /// From a Rollout to the workload whose template it uses.
    pub(super) templates: Links,
    /// From a workload to incomplete ones of its name: patches that may change it.
    pub(super) patches: Links,
    /// From a kustomization to the workloads that it changes.
    kustomizations: Links,
    /// Custom resources.
    pub(super) custom: Vec<u32>,
    /// Those of them that scale pods, and workloads that do, by their own names or that of their target.
    pub(super) scalers: BTreeSet<(String, u32)>,
    /// Objects that are only known by their kind and perhaps their name: templates that nobody has rendered.
    pub(super) unread: Vec<u32>,
    pub(super) taken_over: Ids,
    /// The workloads that Flagger makes a copy of, where that was not read.
    pub(super) flagged: Ids,
    /// Those of them whose copy gets a number of pods of its own.
    pub(super) scaled_copies: Ids,
    incomplete: Ids,
    uncertain: Ids,
}

/// A candidate of a relation, and how good it is.
struct Candidate {
    id: u32,
    distance: Distance,
    agreement: Agreement,
    certain: bool,
}

impl Relations {
    pub(super) fn new(sources: &Sources<'_>, objects: &[&Object], join: Join<'_>) -> Self {
        let mut incomplete = Ids::default();
        let is_built = |object: &Object| sources.get(object.span.source).is_some_and(|source| source.is_built);
        let patches =
            (0..).zip(objects).filter(|(_, object)| is_patch(object) && !(is_built(object) && is_whole(object)));
        incomplete.extend(patches.map(|(id, _)| id));
        let (scope, names) = both(join, || Scope::new(sources, objects, &incomplete), || Names::new(objects));
        let mut relations = Self { scope, incomplete, ..Self::default() };
        relations.link_names(objects, &names);
        relations.link_selectors(objects, join);
        relations
    }

    /// Whether rules may speak about a workload.
    pub(super) fn is_workload(&self, id: u32, object: &Object) -> bool {
        matches!(object.body, Body::Workload(_))
            && !object.metadata.owned
            && !self.taken_over.contains(id)
            && !self.incomplete.contains(id)
    }

    pub(super) fn is_certain(&self, id: u32) -> bool {
        !self.uncertain.contains(id)
    }

    /// Some objects, and all that is related to one of them, at any number of steps.
    pub(super) fn reach(&self, seeds: impl Iterator<Item = u32>) -> BTreeSet<u32> {
        let links = [
            &self.services,
            &self.budgets,
            &self.autoscalers,
            &self.verticals,
            &self.routes,
            &self.claims,
            &self.templates,
            &self.patches,
            &self.kustomizations,
        ];
        let mut reached: BTreeSet<u32> = seeds.collect();
        let mut next: Vec<u32> = reached.iter().copied().collect();
        while let Some(id) = next.pop() {
            let related = links.iter().flat_map(|links| links.targets_of(id).iter().chain(links.sources_of(id)));
            next.extend(related.copied().filter(|&related| reached.insert(related)));
        }
        reached
    }

    /// The kustomizations that change a workload.
    pub(super) fn kustomizations_of(&self, workload: u32) -> &[u32] {
        self.kustomizations.sources_of(workload)
    }

    /// Takes over which kustomizations change which workloads.
    pub(super) fn link_kustomizations(&mut self, links: BTreeMap<u32, Vec<u32>>) {
        for (kustomization, workloads) in links {
            self.kustomizations.insert(kustomization, &workloads);
        }
        self.kustomizations.sort();
    }

    /// The best candidates; where there is none, the alternatives beside a file that all of them share.
    fn best(&self, objects: &[&Object], candidates: &[Candidate], from: &Object) -> Vec<u32> {
        let best = best(candidates, from);
        if best.is_empty() { self.alternatives(objects, candidates, from) } else { best }
    }

    /// Candidates in files of a folder of variants, if all of them are one object: whichever file is applied, that
    /// is the one. Matches of several objects are of several lessons.
    fn alternatives(&self, objects: &[&Object], candidates: &[Candidate], from: &Object) -> Vec<u32> {
        let certain = candidates.iter().filter(|candidate| candidate.certain);
        let beside: Vec<(u32, &Object)> = certain
            .filter_map(|candidate| Some((candidate.id, at(objects, candidate.id)?)))
            .filter(|(_, object)| self.scope.is_shared_by(from, object))
            .collect();
        let all_one =
            beside.first().is_some_and(|(_, first)| beside.iter().all(|(_, other)| first.is_called_as(other)));
        if all_one { beside.into_iter().map(|(id, _)| id).collect() } else { Vec::new() }
    }
}

/// The nearest candidates: those of the least distance and, there, of the better agreement about the namespace.
///
/// Elsewhere in the project is too far for a guess: only a single candidate in the same written namespace counts.
fn best(candidates: &[Candidate], from: &Object) -> Vec<u32> {
    let certain = candidates.iter().filter(|candidate| candidate.certain);
    let rank = |candidate: &Candidate| (candidate.distance, candidate.agreement);
    let Some(least) = certain.clone().map(rank).min() else { return Vec::new() };
    let best: Vec<u32> = certain.filter(|candidate| rank(candidate) == least).map(|candidate| candidate.id).collect();
    if least.0 == Distance::Elsewhere {
        let written = matches!(from.metadata.namespace, Field::Set(_)) && least.1 == Agreement::Same;
        if !written || best.len() > 1 {
            return Vec::new();
        }
    }
    best
}

/// A workload without an image is a patch, or a test of a CRD: nobody runs it. One that uses another's pods has none.
pub(crate) fn is_patch(object: &Object) -> bool {
    matches!(&object.body, Body::Workload(workload) if workload.workload_ref.is_none()) && !has_pods(object)
}

/// Whether a workload without an image is meant as one all the same, once it is built: it has containers, and its pods are
/// told from others. What has less is completed by a program, or changes what is in the cluster already.
pub(crate) fn is_whole(object: &Object) -> bool {
    let Body::Workload(workload) = &object.body else { return false };
    let needs_labels = !matches!(workload.kind, WorkloadKind::Pod | WorkloadKind::Job | WorkloadKind::CronJob);
    workload.template.as_ref().is_some_and(|template| {
        let has_labels = !needs_labels || !template.labels.entries.is_empty();
        has_labels && !template.spec.containers.is_empty()
    })
}

/// Whether a workload says itself what its pods run.
fn has_pods(object: &Object) -> bool {
    let Body::Workload(workload) = &object.body else { return false };
    let template = workload.template.as_ref();
    workload.kind == WorkloadKind::KnativeService
        || template
            .is_some_and(|template| template.spec.containers.iter().any(|container| !container.image.is_absent()))
}

pub(super) fn at<'o>(objects: &[&'o Object], id: u32) -> Option<&'o Object> {
    objects.get(id as usize).copied()
}

fn workload_of(object: &Object) -> Option<&Workload> {
    if let Body::Workload(workload) = &object.body { Some(workload) } else { None }
}

/// `extensions` is where today's `apps` kinds once were, and OpenShift had its own in the core.
pub(super) fn same_group(a: &str, b: &str) -> bool {
    let former = |group| match group {
        "apps" => "extensions",
        "apps.openshift.io" => "",
        group => group,
    };
    former(a) == former(b)
}
