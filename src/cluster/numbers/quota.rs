//! What the pods of a namespace take of its ResourceQuota at least, and for which of them that leaves no room.
//! Source: kubernetes `pkg/quota/v1/evaluator/core/pods.go`, `podComputeUsageHelper`.

use foldhash::HashMap;

use super::resources::{pod_limits, pod_requests};
use crate::cluster::{Cluster, Distance, Of, WorkloadRef};
use crate::model::{Body, Object, PodSpec, Quota, Spanned};

/// A quota that refuses pods.
pub struct Shortage {
    /// How messages call it.
    pub quota: String,
    /// What it has too little of. First what is used up without any update.
    pub lacks: Vec<Lack>,
    /// Whether all that is counted is in the file of the quota: those of a folder may be applied apart.
    pub is_certain: bool,
}

/// One of `spec.hard` that is too small. Amounts are in thousandths.
pub struct Lack {
    /// `pods`, `limits.cpu`
    pub name: String,
    /// What is allowed.
    pub hard: Spanned<i64>,
    /// What all pods take between updates.
    pub used: i64,
    /// What the largest update takes on top of that before an old pod goes.
    pub more: i64,
    /// The workloads whose new pods may be refused, sorted.
    pub refused: Vec<u32>,
    /// The one of them that needs most.
    largest: u32,
}

impl Lack {
    /// Whether some pods are not made even without an update.
    pub fn is_overdrawn(&self) -> bool {
        self.used > self.hard.value
    }
}

/// A workload as a quota counts it.
struct Taker<'c> {
    workload: WorkloadRef<'c>,
    spec: &'c PodSpec,
    pods: i64,
    /// How many more have to be there before an update stops one.
    ahead: i64,
}

impl Cluster<'_> {
    /// The quota that refuses pods of a workload, unless that is told of another one, which needs more of it.
    pub fn shortage_of(&self, workload: WorkloadRef<'_>) -> Option<(&Shortage, &Lack)> {
        let mut worst = self.shortages().iter().filter_map(|it| Some((it, it.lacks.first()?)));
        worst.find(|(_, lack)| lack.largest == workload.id)
    }

    /// What is lacking for a new pod of a workload.
    pub(in crate::cluster) fn lacks_of(&self, workload: WorkloadRef<'_>) -> impl Iterator<Item = &Lack> {
        let id = workload.id;
        self.shortages().iter().flat_map(|it| &it.lacks).filter(move |lack| lack.refused.binary_search(&id).is_ok())
    }

    pub(in crate::cluster) fn shortages(&self) -> &[Shortage] {
        self.shortages.get_or_init(|| {
            let home = |object: &Object| {
                let folder = self.relations.scope.folder(object).filter(|_| !object.metadata.namespace.is_unknown())?;
                Some((folder.id, object.namespace().map(str::to_owned)))
            };
            let mut homes: HashMap<_, (Vec<Of<'_, Quota>>, Vec<Taker<'_>>)> = HashMap::default();
            for (id, object) in self.all.others.iter().filter_map(|&id| Some((id, self.object(id)?))) {
                if let Body::Quota(body @ Quota { is_scoped: false, .. }) = &object.body
                    && let Some(home) = home(object)
                {
                    homes.entry(home).or_default().0.push(Of { id, object, body });
                }
            }
            homes.retain(|_, (quotas, _)| !are_alternatives(quotas));
            if homes.is_empty() {
                return Vec::new();
            }
            for workload in self.all_workloads() {
                if let Some((_, takers)) = home(workload.object).and_then(|home| homes.get_mut(&home)) {
                    takers.extend(self.taker(workload));
                }
            }
            homes
                .values()
                .flat_map(|(quotas, takers)| quotas.iter().filter_map(|it| self.shortage(*it, takers)))
                .collect()
        })
    }

    fn taker<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Taker<'c>> {
        let pods = self.replicas_of(workload).lowest.filter(|pods| *pods > 0 && workload.is_replicated())?;
        let waits = self.rollout_at(workload, pods).filter(|numbers| numbers.unavailable == 0);
        let surge = waits.map_or(0, |numbers| numbers.surge);
        let ahead = if self.strategy_of(workload).keeps_old_pods() { surge } else { surge.min(1) };
        Some(Taker { workload, spec: &self.template_of(workload)?.spec, pods, ahead })
    }

    fn shortage(&self, quota: Of<'_, Quota>, takers: &[Taker<'_>]) -> Option<Shortage> {
        let distance = |taker: &Taker<'_>| self.distance(taker.workload.object, quota.object);
        // Of two of one name the later one stays.
        let near = takers.iter().filter(|it| distance(it) <= Distance::Folder);
        let named: HashMap<String, &Taker<'_>> = near.map(|it| (it.workload.title(), it)).collect();
        let mut takers: Vec<&Taker<'_>> = named.into_values().collect();
        takers.sort_by_key(|it| it.workload.id);
        // A quota of 0 switches a namespace off.
        let ceilings = quota.hard.iter().filter(|(_, hard)| hard.value > 0);
        let mut lacks: Vec<Lack> = ceilings.filter_map(|(name, hard)| lack(name, hard, &takers)).collect();
        lacks.sort_by_key(|lack| !lack.is_overdrawn());
        let is_certain = takers.iter().all(|it| distance(it) == Distance::File);
        (!lacks.is_empty()).then(|| Shortage { quota: quota.title(), lacks, is_certain })
    }
}

/// Whether several quotas limit the same: then only one of them is meant to be applied.
fn are_alternatives(quotas: &[Of<'_, Quota>]) -> bool {
    let mut names: Vec<&String> = quotas.iter().flat_map(|quota| &quota.body.hard).map(|(name, _)| name).collect();
    names.sort_unstable();
    names.windows(2).any(|pair| pair.first() == pair.last())
}

fn lack(name: &str, hard: &Spanned<i64>, takers: &[&Taker<'_>]) -> Option<Lack> {
    let shares: Vec<(&Taker<'_>, i64)> = takers.iter().filter_map(|it| Some((*it, share(name, it.spec)?))).collect();
    let used = shares.iter().fold(0_i64, |sum, (it, share)| sum.saturating_add(share.saturating_mul(it.pods)));
    let needs = shares.iter().map(|(it, share)| (it.workload.id, share.saturating_mul(it.ahead)));
    let refused = needs.filter(|(_, more)| used.saturating_add(*more) > hard.value);
    let (largest, more) = refused.clone().rev().max_by_key(|(_, more)| *more)?;
    Some(Lack {
        name: name.to_owned(),
        hard: hard.clone(),
        used,
        more,
        refused: refused.map(|(id, _)| id).collect(),
        largest,
    })
}

/// What one pod takes of one of `spec.hard`, if anything.
fn share(name: &str, spec: &PodSpec) -> Option<i64> {
    let taken = match (name, name.split_once('.')) {
        ("pods" | "count/pods", _) => Some(1000),
        (resource @ ("cpu" | "memory" | "ephemeral-storage"), _) | (_, Some(("requests", resource))) => {
            pod_requests(spec).remove(resource)
        }
        (_, Some(("limits", resource @ ("cpu" | "memory" | "ephemeral-storage")))) => pod_limits(spec).remove(resource),
        _ => None,
    };
    taken.filter(|taken| *taken > 0)
}
