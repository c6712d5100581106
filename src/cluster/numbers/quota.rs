//! What the pods of a namespace take of its ResourceQuota at least, and for which of them that leaves no room.
//! Source: kubernetes `pkg/quota/v1/evaluator/core/pods.go`, `podComputeUsageHelper`.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};

use super::resources::{pod_limits, pod_requests};
use crate::cluster::relations::tried::are_for_other_clusters;
use crate::cluster::{Cluster, Distance, Of, WorkloadRef};
use crate::model::{Body, LimitRange, Object, Quota, Spanned};
use crate::source::Span;

/// How many quotas of one namespace and folder are counted.
const MOST_QUOTAS: usize = 16;

/// One of `spec.hard` that is too small. Amounts are in thousandths.
pub struct Lack {
    /// How messages call its quota.
    pub quota: String,
    /// `pods`, `limits.cpu`
    pub name: String,
    /// What is allowed.
    pub hard: Spanned<i64>,
    /// What all pods take between updates.
    pub used: i64,
    /// What they take right after `replicas` is applied, which may be more than an autoscaler's minimum.
    pub written: i64,
    /// What an update takes on top of that before an old pod goes: that of the workload, or the largest one.
    pub more: i64,
    /// The workload that takes most.
    pub largest: u32,
    /// The LimitRange whose defaults some of the pods get.
    pub range: Option<Span>,
    /// Whether what is in the file of the quota is enough for that: the files of a folder may be applied apart.
    pub is_certain: bool,
}

impl Lack {
    /// Whether some pods are not made even without an update.
    pub fn is_overdrawn(&self) -> bool {
        self.used > self.hard.value
    }
}

/// What is lacking, by the numbers of workloads and of quotas.
pub(in crate::cluster) type Lacks = HashMap<u32, Vec<Lack>>;

/// A workload as a quota counts it.
struct Taker<'c> {
    workload: WorkloadRef<'c>,
    own: Amounts<'c>,
    /// The LimitRange of its namespace, and what the defaults there make of that.
    defaulted: Option<(Span, Amounts<'c>)>,
    pods: i64,
    /// As many, or what `replicas` says if that is more.
    written: i64,
    /// How many more have to be there before an update stops one.
    ahead: i64,
}

/// What one pod asks for.
struct Amounts<'c> {
    requests: BTreeMap<&'c str, i64>,
    limits: BTreeMap<&'c str, i64>,
}

impl Cluster<'_> {
    /// The quotas to speak of.
    pub fn quotas(&self) -> impl Iterator<Item = Of<'_, Quota>> {
        self.linked(&self.spoken_of.others, a_quota)
    }

    /// What is lacking for a new pod of a workload, or in a quota.
    pub fn lacks_of<T>(&self, object: Of<'_, T>) -> &[Lack] {
        self.lacks().get(&object.id).map_or(&[], Vec::as_slice)
    }

    pub(in crate::cluster) fn lacks(&self) -> &Lacks {
        self.lacks.get_or_init(|| self.find_lacks())
    }

    /// Whether a quota elsewhere in the project has no room for an update of a workload, beside the others of its file or build.
    /// That may be for another cluster, so it is no finding.
    pub(in crate::cluster) fn may_outgrow_quota(&self, workload: WorkloadRef<'_>) -> bool {
        self.owner.with_quota.around(workload.object).is_some()
            && self.outgrowing.get_or_init(|| self.find_outgrowing()).contains(&workload.id)
    }

    fn find_outgrowing(&self) -> HashSet<u32> {
        let mut groups = HashMap::default();
        for workload in self.all_workloads() {
            let Of { object, .. } = workload;
            let is_counted = || self.quotas_near(workload).any(|it| self.distance(it, object) <= Distance::Folder);
            if let Some(allowed) = self.owner.with_quota.around(object).filter(|_| !is_counted()) {
                let (_, takers) =
                    groups.entry((object.span.source, object.namespace())).or_insert((allowed, Vec::new()));
                takers.extend(self.taker(workload, None));
            }
        }
        let mut outgrowing = HashSet::default();
        for (allowed, takers) in groups.values() {
            for (name, hard) in *allowed {
                let shares = takers.iter().filter_map(|it| Some((it, it.share(name)?)));
                let used = shares.clone().map(|(it, share)| share.saturating_mul(it.pods)).fold(0, i64::saturating_add);
                let stuck = shares.filter(|(it, share)| used.saturating_add(share.saturating_mul(it.ahead)) > *hard);
                outgrowing.extend(stuck.map(|(it, _)| it.workload.id));
            }
        }
        outgrowing
    }

    fn find_lacks<'c>(&'c self) -> Lacks {
        let folder = |object: &Object| self.relations.scope.folder(object).map(|folder| folder.id);
        let home = |it: &'c Object| Some((folder(it).filter(|_| !it.metadata.namespace.is_unknown())?, it.namespace()));
        let mut homes: HashMap<_, (Vec<Of<'_, Quota>>, Vec<Taker<'_>>)> = HashMap::default();
        let quotas = self.linked(&self.all.others, a_quota).filter(|quota| !quota.is_scoped);
        for (home, quota) in quotas.filter_map(|quota| Some((home(quota.object)?, quota))) {
            homes.entry(home).or_default().0.push(quota);
        }
        let mut lacks = Lacks::default();
        // Overlays that cannot be built may change any of the numbers.
        if homes.is_empty() || self.above.are_there {
            return lacks;
        }
        // What is beside a kustomization here could not be built itself.
        let unbuilt: HashSet<u32> =
            self.objects().filter(|it| matches!(it.body, Body::Kustomization(_))).filter_map(folder).collect();
        homes.retain(|(folder, _), _| !unbuilt.contains(folder));
        let mut ranges = HashMap::default();
        for (home, range) in self.linked(&self.all.others, defaults).filter_map(|it| Some((home(it.object)?, it))) {
            // Nobody knows which of several comes first.
            ranges.entry(home).and_modify(|only| *only = None).or_insert(Some(range));
        }
        let resized = self.resized();
        for workload in self.all_workloads().filter(|it| !resized.contains(&it.id)) {
            if let Some(home) = home(workload.object)
                && let Some((_, takers)) = homes.get_mut(&home)
            {
                let range = ranges.get(&home).copied().flatten();
                let range = range.filter(|it| self.distance(it.object, workload.object) <= Distance::Folder);
                takers.extend(self.taker(workload, range));
            }
        }
        for (quotas, takers) in homes.values() {
            for quota in quotas.iter().take(MOST_QUOTAS) {
                let reach =
                    if quotas.iter().any(|it| is_rival(*it, *quota)) { Distance::File } else { Distance::Folder };
                let near = takers.iter().filter(|it| self.distance(it.workload.object, quota.object) <= reach);
                let near = near.filter(|it| !are_for_other_clusters(it.workload.object, quota.object));
                // A Deployment and a Rollout of one name are variants.
                let mut names = HashSet::default();
                let counted = near.filter(|it| names.insert((it.workload.object.name(), it.workload.is_stateful())));
                count(*quota, &counted.collect::<Vec<_>>(), &mut lacks);
            }
        }
        lacks
    }

    /// Whether a LimitRange may give the containers of a workload the requests that they lack.
    pub(super) fn may_get_requests(&self, workload: WorkloadRef<'_>) -> bool {
        self.linked(&self.all.others, defaults).any(|range| self.share_namespace(range.object, workload.object))
    }

    /// The workloads whose pods get their resources from a VerticalPodAutoscaler.
    fn resized(&self) -> HashSet<u32> {
        let all = self.linked(&self.all.others, |object| match &object.body {
            Body::VerticalAutoscaler(body) if body.update_mode.known().is_none_or(|mode| mode != "Off") => {
                Some(&**body)
            }
            _ => None,
        });
        all.filter_map(|vertical| Some(self.workload_of_vertical(vertical)?.id)).collect()
    }

    fn taker<'c>(&'c self, workload: WorkloadRef<'c>, range: Option<Of<'c, LimitRange>>) -> Option<Taker<'c>> {
        let replicas = self.replicas_of(workload);
        let runs_as_written = workload.is_replicated()
            && replicas.declared != Some(0)
            && !self.autoscalers_of(workload).any(|it| it.is_paused())
            && !self.has_canary(workload.object, workload.object.name())
            && self.rejections(workload).is_empty();
        let pods = replicas.lowest.filter(|pods| *pods > 0 && runs_as_written)?;
        let waits = self.rollout_at(workload, pods).filter(|numbers| numbers.unavailable == 0);
        let surge = waits.map_or(0, |numbers| numbers.surge);
        let ahead = if self.strategy_of(workload).keeps_old_pods() { surge } else { surge.min(1) };
        let spec = &self.template_of(workload)?.spec;
        let written = pods.max(replicas.declared.unwrap_or(0));
        let with =
            |requests, limits| Amounts { requests: pod_requests(spec, requests), limits: pod_limits(spec, limits) };
        let defaulted = range.map(|it| (it.object.title(), with(&it.body.requests, &it.body.limits)));
        Some(Taker { workload, own: with(&[], &[]), defaulted, pods, written, ahead })
    }
}

fn a_quota(object: &Object) -> Option<&Quota> {
    if let Body::Quota(body) = &object.body { Some(body) } else { None }
}

fn defaults(object: &Object) -> Option<&LimitRange> {
    if let Body::LimitRange(body) = &object.body { Some(body).filter(|it| !it.requests.is_empty()) } else { None }
}

/// Whether the quotas of two files limit the same: then only one of them is meant to be applied.
fn is_rival(one: Of<'_, Quota>, other: Of<'_, Quota>) -> bool {
    one.object.span.source != other.object.span.source
        && one.hard.iter().any(|(name, _)| other.hard.iter().any(|(same, _)| same == name))
}

/// Notes what a quota lacks for some workloads.
fn count(quota: Of<'_, Quota>, takers: &[&Taker<'_>], lacks: &mut Lacks) {
    // A quota of 0 switches a namespace off.
    for (name, hard) in quota.hard.iter().filter(|(_, hard)| hard.value > 0) {
        let shares: Vec<(&Taker<'_>, i64)> = takers.iter().filter_map(|it| Some((*it, it.share(name)?))).collect();
        let taken = || shares.iter().map(|(it, share)| (it.workload, share.saturating_mul(it.pods)));
        let Some((largest, _)) = taken().max_by_key(|(_, amount)| *amount) else { continue };
        let used = taken().map(|(_, amount)| amount).fold(0, i64::saturating_add);
        let written = shares.iter().map(|(it, share)| share.saturating_mul(it.written)).fold(0, i64::saturating_add);
        let in_file = taken().filter(|(it, _)| it.object.span.source == quota.object.span.source);
        let surely = in_file.map(|(_, amount)| amount).fold(0, i64::saturating_add);
        let needs = || shares.iter().map(|(it, share)| (it.workload.id, share.saturating_mul(it.ahead)));
        let range = shares.iter().find_map(|(it, _)| it.range_for(name));
        let of_quota = needs().map(|(_, more)| (quota.id, more)).max();
        for (id, more) in needs().chain(of_quota).filter(|(_, more)| used.saturating_add(*more) > hard.value) {
            let is_certain = surely.saturating_add(more) > hard.value
                && range.is_none_or(|it| it.source == quota.object.span.source);
            let (quota, name, hard) = (quota.title(), name.clone(), hard.clone());
            let lack = Lack { quota, name, hard, used, written, more, largest: largest.id, range, is_certain };
            lacks.entry(id).or_default().push(lack);
        }
    }
}

impl Taker<'_> {
    fn share(&self, name: &str) -> Option<i64> {
        share(name, self.defaulted.as_ref().map_or(&self.own, |(_, amounts)| amounts))
    }

    /// The LimitRange that adds to what it takes of one of `spec.hard`.
    fn range_for(&self, name: &str) -> Option<Span> {
        self.defaulted.as_ref().filter(|_| self.share(name) != share(name, &self.own)).map(|(range, _)| *range)
    }
}

/// What one pod takes of one of `spec.hard`, if anything.
fn share(name: &str, pod: &Amounts<'_>) -> Option<i64> {
    let taken = match (name, name.split_once('.')) {
        ("pods" | "count/pods", _) => Some(1000),
        (resource @ ("cpu" | "memory" | "ephemeral-storage"), _) | (_, Some(("requests", resource))) => {
            pod.requests.get(resource).copied()
        }
        (_, Some(("limits", resource @ ("cpu" | "memory" | "ephemeral-storage")))) => pod.limits.get(resource).copied(),
        _ => None,
    };
    taken.filter(|taken| *taken > 0)
}
