//! What may be in templates that nobody has rendered, and which other pods a selector may get that no manifest shows.

use foldhash::HashMap;

use super::missed_target::is_to_be_replaced;
use super::near_miss::without_kind;
use super::select::{Match, matches};
use super::strangers::JOB_MAKERS;
use crate::cluster::platform::flagger::PRIMARY;
use crate::cluster::platform::run_time::may_come_later;
use crate::cluster::{Cluster, Distance, NearMiss, WorkloadRef};
use crate::model::{AutoscalerKind, Body, Object, Selector};
use crate::source::Span;

/// Kinds that make pods.
pub(super) const MAKERS: &[&str] =
    &["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Rollout", "Pod", "Job", "CronJob"];

/// Kinds of KubeVirt and Istio for machines that a Service selects as it does pods.
const MACHINES: [&str; 4] = ["VirtualMachine", "VirtualMachineInstance", "WorkloadEntry", "WorkloadGroup"];

impl Cluster<'_> {
    /// Whether a template near an object may make pods that its selector matches. One with another name than anything that
    /// the object speaks of makes others, unless it is in the same file, is no Job, and no workload there has the object's name.
    pub(in crate::cluster) fn may_be_selected_later(&self, from: &Object, selector: &Selector) -> bool {
        let is_here = |other: &Object| other.span.source == from.span.source;
        let is_machine = |other: &Object| MACHINES.contains(&other.kind.value.as_str());
        let has_own = || self.workloads_named(from.name()).any(|workload| is_here(workload.object));
        self.unread_near(from, MAKERS).any(|unread| {
            let name = unread.name();
            let is_beside = is_here(unread) && keeps_running(unread) && !has_own();
            is_beside || name.is_empty() || names_for(from, selector).any(|it| it == without_kind(name))
        }) || self.running_pods(from, selector).next().is_some()
            || self.is_mislabelled_for(from, selector)
            || from.kind.value == "Service" && self.custom_resources_near(from).any(is_machine)
            || selector
                .wanted()
                .filter_map(|(_, value)| value.strip_suffix(PRIMARY))
                .any(|name| self.has_canary(from, name))
            || self.near_misses(from, selector).any(|near| self.gets_label_later(&near, selector))
            || self.worth_comparing(from, std::iter::empty()).iter().any(|workload| workload.is_put_behind(from.name()))
    }

    /// Whether a template near an object, of which no rendered copy is there, is called as the workload that it is for.
    pub(in crate::cluster) fn may_select_more(&self, from: &Object, selector: &Selector) -> bool {
        let is_read = |name| self.workloads_named(name).any(|it| self.distance(it.object, from) <= Distance::Near);
        let by_name = self.unread_by_name.get_or_init(|| {
            let mut by_name: HashMap<String, Vec<u32>> = HashMap::default();
            let all = self.relations.unread.iter().filter_map(|&id| Some((id, self.object(id)?)));
            for (id, unread) in all.filter(|(_, it)| keeps_running(it) && !it.name().is_empty()) {
                by_name.entry(without_kind(unread.name()).to_owned()).or_default().push(id);
            }
            by_name
        });
        let called = names_for(from, selector).filter_map(|name| by_name.get(name)).flatten();
        let mut near = called.filter_map(|&id| self.object(id)).filter(|it| self.distance(it, from) <= Distance::Near);
        near.any(|unread| !is_read(unread.name())) && !is_read(without_kind(from.name()))
    }

    /// Whether pods that were not read may answer beside those of a workload.
    pub fn may_have_unread_peer(&self, workload: WorkloadRef<'_>) -> bool {
        let mut selectors = self.services_of(workload).filter_map(|it| Some((it.object, it.body.selector.as_ref()?)));
        !self.relations.unread.is_empty() && selectors.any(|(service, it)| self.may_select_more(service, it))
            || self.budgets_of(workload).any(|it| self.counts_unread_pods(it))
    }

    /// Whether any template near an object makes pods that keep running.
    pub(super) fn has_unread_pods(&self, from: &Object) -> bool {
        self.unread_near(from, MAKERS).any(keeps_running)
    }

    /// Whether a custom resource or a template beside an object makes pods for pieces of work, with whatever labels.
    pub(in crate::cluster) fn has_job_maker_near(&self, from: &Object) -> bool {
        self.has_custom_resource_near(from, |it| JOB_MAKERS.contains(&it.kind.as_str()))
            || self.unread_near(from, &["CronJob", "Job"]).any(|it| self.share_namespace(it, from))
    }

    /// Whether the own selector of a workload nearby asks for the same as another one, and the labels of its pods are what is
    /// wrong.
    fn is_mislabelled_for(&self, from: &Object, selector: &Selector) -> bool {
        let mislabelled = self.mislabelled.get_or_init(|| {
            let is_wrong = |workload: &WorkloadRef<'_>| {
                let both = workload.body.selector.as_ref().zip(workload.body.template.as_ref());
                both.is_some_and(|(own, template)| matches(own, &template.labels) == Match::No)
            };
            self.all_workloads().filter(is_wrong).map(|workload| workload.id).collect()
        });
        mislabelled.iter().filter_map(|&id| self.workload(id)).any(|workload| {
            workload.body.selector.as_ref().is_some_and(|own| matches(selector, &own.labels) == Match::Yes)
                && self.distance(workload.object, from) <= Distance::Near
        })
    }

    /// Whether pods would match but for a label that an elected member changes, so that the template has its first value, or
    /// that one of their own scripts sets: `kubectl label pod $POD mode=active`.
    fn gets_label_later(&self, near: &NearMiss<'_>, selector: &Selector) -> bool {
        let NearMiss::OneLabel { workload, key, .. } = near else { return false };
        let sets = |(_, text): &(Span, &str)| text.contains(" label ") && text.contains(&format!("{key}="));
        selector.wanted().any(|(role, value)| role == *key && may_come_later(role, &[value]))
            || self.containers(*workload).any(|container| self.texts_of(container).iter().any(sets))
    }

    /// Whether a template near a workload may be a budget for its pods.
    pub fn may_be_guarded_later(&self, workload: WorkloadRef<'_>) -> bool {
        let own = without_kind(workload.object.name());
        self.unread_budgets(workload).any(|unread| {
            let name = without_kind(unread.name());
            if name.is_empty() { self.may_be_for(unread, workload.object) } else { name.starts_with(own) }
        })
    }

    /// Whether a template near a workload makes a budget, for whichever pods.
    pub(in crate::cluster) fn has_unread_budget(&self, workload: WorkloadRef<'_>) -> bool {
        self.unread_budgets(workload).next().is_some()
    }

    /// The templates of budgets near a workload, but for those of another namespace, or with another workload's name.
    fn unread_budgets<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = &'c Object> {
        let own = workload.object;
        self.unread_near(own, &["PodDisruptionBudget"]).filter(move |unread| {
            let name = without_kind(unread.name());
            let is_for_another =
                !name.is_empty() && name != without_kind(own.name()) && self.workloads_named(name).next().is_some();
            !is_for_another && unread.namespace().zip(own.namespace()).is_none_or(|(its, own)| its == own)
        })
    }

    /// Whether an autoscaler in a workload's folder may be for it, of which nobody can tell yet: it is a template or broken,
    /// or one of the two names is missing or still to be filled in.
    pub(in crate::cluster) fn may_be_scaled_later(&self, workload: WorkloadRef<'_>) -> bool {
        const SCALERS: &[&str] = &["HorizontalPodAutoscaler", "ScaledObject"];
        let all = self.scaled_later.get_or_init(|| {
            let unread = self.relations.unread.iter().filter_map(|&id| self.object(id));
            let unread = unread.filter(|it| SCALERS.contains(&it.kind.as_str())).map(|it| (it, true));
            let idle = self.all_autoscalers().filter(|it| self.workload_of_autoscaler(*it).is_none());
            // One for HTTP may only be there to route.
            let idle = idle.filter(|it| it.target.is_some() || it.kind != AutoscalerKind::HttpScaledObject).map(|it| {
                let name = it.body.target.as_ref().and_then(|target| target.name.known());
                (it.object, name.is_none_or(|name| is_to_be_replaced(name)))
            });
            unread.chain(idle).flat_map(|(scaler, is_open)| self.perhaps_scaled_by(scaler, is_open)).collect()
        });
        all.contains(&workload.id)
    }

    /// The workloads that such an autoscaler may mean. `is_open` says that the name of its target is not known.
    fn perhaps_scaled_by(&self, scaler: &Object, is_open: bool) -> Vec<u32> {
        let mut beside = self.worth_comparing(scaler, std::iter::empty());
        beside.retain(|it| it.is_replicated() && self.may_go_with(scaler, it.object));
        let is_only = scaler.name().is_empty() && beside.len() == 1;
        let target = if let Body::Autoscaler(it) = &scaler.body { it.target.as_ref() } else { None };
        let copied =
            target.and_then(|it| it.name.known()?.strip_suffix(PRIMARY)).filter(|it| self.has_canary(scaler, it));
        let is_meant = |name: &str| {
            name.is_empty() || copied == Some(name) || is_open && (is_only || scaler.name().starts_with(name))
        };
        beside.iter().filter(|it| is_meant(it.object.name())).map(|it| it.id).collect()
    }

    /// Whether a template without a name may be about an object near it. In a folder beside that one's, which is not called
    /// after what it holds, it is about another application.
    fn may_be_for(&self, unread: &Object, object: &Object) -> bool {
        const FOR_ALL: &[&str] =
            &["pdb", "availab", "budget", "disruption", "polic", "template", "base", "common", "shared"];
        let (its, own) = (self.purposes.folder(unread.span), self.purposes.folder(object.span));
        let name = its.rsplit('/').next().unwrap_or(its);
        its.starts_with(own) || own.starts_with(its) || FOR_ALL.iter().any(|word| name.contains(word))
    }

    /// Whether a template near an object may be the one of a kind that it names.
    pub(in crate::cluster) fn may_come_later(&self, from: &Object, kind: &str, name: &str) -> bool {
        self.unread_near(from, &[kind]).any(|unread| unread.name().is_empty() || unread.name() == name)
    }

    fn unread_near<'c>(&'c self, object: &'c Object, kinds: &'c [&str]) -> impl Iterator<Item = &'c Object> {
        let near = self.near(object, &self.unread_by_folder, &self.relations.unread);
        near.into_iter().filter_map(|id| self.object(id)).filter(move |unread| {
            kinds.contains(&unread.kind.as_str()) && self.distance(unread, object) <= Distance::Near
        })
    }
}

/// What the workload may be called that an object is for, without its kind: as the object, or as its selector says.
fn names_for<'o>(from: &'o Object, selector: &'o Selector) -> impl Iterator<Item = &'o str> {
    selector.wanted().map(|(_, value)| value).chain([from.name()]).map(without_kind)
}

fn keeps_running(object: &Object) -> bool {
    MAKERS.contains(&object.kind.as_str()) && !object.kind.ends_with("Job")
}
