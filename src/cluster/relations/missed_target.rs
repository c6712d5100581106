//! What an autoscaler that scales nothing was probably meant to scale.

use super::near_miss::{is_slip_for, resembles, without_kind};
use super::purpose::is_region;
use crate::cluster::{Cluster, Distance, Of, WorkloadRef};
use crate::model::{Autoscaler, AutoscalerKind, Body, Field, Object, TargetRef, group_of, is_custom, relevant};

/// Why an autoscaler scales nothing.
pub enum MissedTarget<'c> {
    /// There is no such kind in the API group that it names. With the kind, and the version that has it.
    Group(&'c TargetRef, &'c str, &'static str),
    /// It would be this workload, but for the namespace.
    Namespace(WorkloadRef<'c>),
    /// It names no workload with pods of its own, and was probably meant to name this one.
    Name(&'c TargetRef, WorkloadRef<'c>),
}

impl MissedTarget<'_> {
    /// Whether both names are one in a release that is called after its chart, and `helm template` was given none.
    pub fn lacks_release(&self) -> bool {
        let Self::Name(target, workload) = self else { return false };
        let own = workload.object.name().strip_prefix("release-name-");
        own.is_some() && own == target.name.known().map(String::as_str)
    }

    /// Whether the workload is only taken for the one that was meant as there is no other: no name has its name in it.
    pub fn is_guess(&self, autoscaler: &Object) -> bool {
        let Self::Name(target, workload) = self else { return false };
        let its = without_kind(workload.object.name());
        let is_like = |name: &str| name.contains(its) || its.contains(without_kind(name)) || resembles(its, name);
        !is_like(autoscaler.name()) && !target.name.known().is_some_and(|name| is_like(name))
    }
}

impl Cluster<'_> {
    /// The namespace of an object, if a workload is the one that has strayed from it: nothing else is in its own, and more
    /// is in that of the object; or it opens its file, and the next two objects are there.
    pub(crate) fn way_back<'o>(&self, workload: WorkloadRef<'_>, to: &'o Object) -> Option<&'o str> {
        let (own, other) = workload.object.namespace().zip(to.namespace().filter(|it| *it != "default"))?;
        let shared = self.shared_namespaces.get_or_init(|| {
            let mut first = foldhash::HashMap::default();
            let named = self.objects().filter_map(|it| {
                Some((if it.kind.value == "Namespace" { it.name() } else { it.namespace()? }, it.span))
            });
            let again = named.filter(|(name, place)| first.entry(*name).or_insert(*place) != place);
            again.map(|(name, _)| name.to_owned()).collect()
        });
        let is_outvoted = || {
            let beside = |by| {
                let object = self.object(workload.id.checked_add_signed(by)?);
                object.filter(|it| it.span.source == workload.object.span.source)
            };
            beside(-1).is_none() && [1, 2].iter().all(|by| beside(*by).is_some_and(|it| it.namespace() == Some(other)))
        };
        (!shared.contains(own) && shared.contains(other) || is_outvoted()).then_some(other)
    }

    /// Why an autoscaler certainly scales nothing.
    pub fn missed_target<'c>(&'c self, autoscaler: Of<'c, Autoscaler>) -> Option<MissedTarget<'c>> {
        self.misnamed_target(autoscaler).or_else(|| misgrouped_target(autoscaler.body))
    }

    /// The workload near an autoscaler that has the name of its target, whatever the API group.
    pub fn named_by<'c>(&'c self, autoscaler: Of<'c, Autoscaler>, target: &'c TargetRef) -> Option<WorkloadRef<'c>> {
        let own = autoscaler.object;
        let mut named = self.workloads_named(target.name.known()?);
        named.find(|it| self.share_namespace(it.object, own) && self.distance(it.object, own) <= Distance::Near)
    }

    /// Whether an autoscaler that scales nothing was probably meant to give a workload several pods.
    pub fn has_stray_autoscaler(&self, workload: WorkloadRef<'_>) -> bool {
        let meant = |autoscaler| match self.misnamed_target(autoscaler)? {
            MissedTarget::Name(_, workload) | MissedTarget::Namespace(workload) => Some(workload.id),
            MissedTarget::Group(..) => None,
        };
        self.missed_workloads
            .get_or_init(|| self.all_autoscalers().filter(|it| it.minimum() > Some(1)).filter_map(meant).collect())
            .contains(&workload.id)
    }

    /// The Rollout without an autoscaler that takes its template from an autoscaler's target, which has no pods itself.
    /// Source: argo-rollouts `docs/migrating.md`.
    pub fn borrower_of_target(&self, autoscaler: Of<'_, Autoscaler>) -> Option<WorkloadRef<'_>> {
        let &[lender] = self.relations.autoscalers.targets_of(autoscaler.id) else { return None };
        let &[rollout] = self.relations.templates.sources_of(lender) else { return None };
        let is_idle = self.workload_body(lender)?.replicas.known() == Some(&0);
        self.workload(rollout).filter(|rollout| is_idle && self.autoscalers_of(*rollout).next().is_none())
    }

    /// An autoscaler that names no workload, and the one in its file that it was probably meant for: of the same name, but
    /// of another kind or namespace; else the only one there; else, of several, the only one that has a name like the
    /// target's, or the autoscaler's own. One that has an autoscaler is taken care of.
    fn misnamed_target<'c>(&'c self, autoscaler: Of<'c, Autoscaler>) -> Option<MissedTarget<'c>> {
        let target = autoscaler.body.target.as_ref()?;
        if let Some(rollout) = self.borrower_of_target(autoscaler) {
            return Some(MissedTarget::Name(target, rollout));
        }
        let name = target.name.known()?.as_str();
        let kind = match &target.kind {
            Field::Absent => "Deployment", // KEDA's default; elsewhere it is required.
            Field::Set(kind) => kind.value.as_str(),
            Field::Unknown(_) => return None,
        };
        // Custom resources may have a scale, too.
        let is_custom = target.api_version.known().is_some_and(|version| is_custom(group_of(version)));
        if is_custom && !relevant(kind)
            || self.workload_of_autoscaler(autoscaler).is_some()
            || self.may_lack(autoscaler.id, kind)
            || is_to_be_replaced(name)
            || self.may_come_later(autoscaler.object, kind, name)
        {
            return None;
        }
        let is_target = |object: &Object| object.kind.value == kind && object.name() == name;
        let here = |object: &Object| self.share_namespace(object, autoscaler.object);
        let mut named = self.objects_called(kind, name).peekable();
        let exists = named.peek().is_some();
        // Its controller makes a Deployment with the name of a Gateway and that of its class.
        let gateways = ["", "-istio", "-nginx"].into_iter().filter_map(|class| name.strip_suffix(class));
        let mut gateways = gateways.flat_map(|name| self.objects_called("Gateway", name));
        if named.any(here) || gateways.any(|it| it.group() == "gateway.networking.k8s.io" && here(it)) {
            return None;
        }
        let beside = |workload: &WorkloadRef<'c>| {
            workload.is_replicated() && self.distance(workload.object, autoscaler.object) <= Distance::Folder
        };
        let beside = self.worth_comparing(autoscaler.object, [name].into_iter()).into_iter().filter(beside);
        let (near, elsewhere): (Vec<_>, Vec<_>) = beside.partition(|workload| here(workload.object));
        let is_in_file = |workload: &&WorkloadRef<'c>| workload.object.span.source == autoscaler.object.span.source;
        let free = |workload: &&WorkloadRef<'c>| self.autoscalers_of(**workload).next().is_none();
        if exists {
            let mut moved = elsewhere.iter().filter(is_in_file).filter(free);
            let moved = moved.find(|workload| is_target(workload.object));
            return moved.map(|workload| MissedTarget::Namespace(*workload));
        }
        if near.iter().any(|workload| workload.object.metadata.name.known().is_none()) {
            return None;
        }
        let in_file: Vec<_> = near.iter().filter(is_in_file).collect();
        let renamed = || in_file.iter().copied().filter(free).find(|it| is_renamed(it.object, name, autoscaler.object));
        let meant =
            in_file.iter().copied().find(|workload| workload.object.name() == name).or_else(renamed).or_else(|| {
                if let [only] = in_file.as_slice() {
                    // A controller may make the target of what is near, as Flux does of a HelmRelease.
                    let is_sure = |only: &&WorkloadRef<'c>| {
                        !self.serves_others(name, **only)
                            && (resembles(only.object.name(), name)
                                || self.custom_resource_near(autoscaler.object).is_none()
                                    && !are_regions(only.object.name(), name))
                    };
                    return Some(*only).filter(free).filter(is_sure);
                }
                let own = autoscaler.object.name();
                // From another file of the folder, a name has to be nearly the same.
                let like = |workload: &&WorkloadRef<'c>| {
                    let its = workload.object.name();
                    its == name
                        || resembles(its, name)
                        || is_slip_for(autoscaler.object, name, its)
                        || is_in_file(workload) && its == own
                };
                let mut like = near.iter().filter(like).filter(free);
                like.next().filter(|_| like.next().is_none())
            });
        // What is not built here may bring the target, unless that is this workload by a slip.
        let is_sure = |workload: &&WorkloadRef<'c>| {
            let its = workload.object.name();
            !self.is_open || its == name || resembles(its, name) || is_slip_for(autoscaler.object, name, its)
        };
        Some(MissedTarget::Name(target, *meant.filter(is_sure)?))
    }

    /// Whether a Service of a name stands beside a workload that has a Service or a budget of its own, and is for other
    /// pods: something that is not read here makes them.
    fn serves_others(&self, name: &str, workload: WorkloadRef<'_>) -> bool {
        let named = self.lookup().named(name).iter().filter_map(|&id| self.object(id));
        let mut services = named
            .filter(|it| matches!(&it.body, Body::Service(service) if service.selector.is_some()) && it.name() == name);
        services.any(|service| self.distance(service, workload.object) <= Distance::Folder)
            && (self.services_of(workload).next().is_some() || self.budgets_of(workload).next().is_some())
            && self.services_of(workload).all(|own| own.object.name() != name)
    }
}

/// A target whose kind is not in the API group which it names, or means by naming none: the core's, and `apps` for KEDA.
/// Source: kubernetes `pkg/controller/podautoscaler/horizontal.go`, `reconcileAutoscaler`; keda `ParseGVKR`.
pub(in crate::cluster) fn misgrouped_target(autoscaler: &Autoscaler) -> Option<MissedTarget<'_>> {
    let target = autoscaler.target.as_ref()?;
    let is_horizontal = autoscaler.kind == AutoscalerKind::Horizontal;
    let unnamed = if is_horizontal { "" } else { "apps" };
    let group = if target.api_version.is_absent() { unnamed } else { group_of(target.api_version.known()?) };
    let kind = target.kind.known()?.as_str();
    // `extensions` lost its kinds with Kubernetes 1.16. Those of other groups are other kinds.
    let due = match (kind, group) {
        ("Deployment" | "ReplicaSet" | "StatefulSet", "" | "extensions") if is_horizontal => "apps/v1",
        ("Rollout", "" | "apps") => "argoproj.io/v1alpha1",
        ("CloneSet", "" | "apps") => "apps.kruise.io/v1alpha1",
        ("DeploymentConfig", "apps") => "apps.openshift.io/v1",
        _ => return None,
    };
    Some(MissedTarget::Group(target, kind, due))
}

/// Whether a workload has a name with the prefix and the suffix of its autoscaler. Kustomize adds these to a target only
/// where it knows both kinds.
fn is_renamed(workload: &Object, name: &str, autoscaler: &Object) -> bool {
    let own = autoscaler.name();
    let around = workload.name().split_once(name).filter(|(prefix, suffix)| {
        (prefix.is_empty() || prefix.ends_with('-')) && (suffix.is_empty() || suffix.starts_with('-'))
    });
    around.is_some_and(|(prefix, suffix)| own.starts_with(prefix) && own.ends_with(suffix))
}

/// Whether two names are those of one application in two places: `shop-us` and `shop-eu`.
fn are_regions(one: &str, other: &str) -> bool {
    let stem = |name| str::rsplit_once(name, '-').filter(|(_, end)| is_region(end)).map(|(stem, _)| stem);
    stem(one).is_some() && stem(one) == stem(other)
}

/// Whether a name is none, for the API server wants small letters: `REPLACE_ME`.
pub(super) fn is_to_be_replaced(name: &str) -> bool {
    name.bytes().any(|byte| byte.is_ascii_uppercase()) && !name.bytes().any(|byte| byte.is_ascii_lowercase())
}
