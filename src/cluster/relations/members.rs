//! Services for single pods of a StatefulSet.

use super::near_miss::resembles;
use crate::cluster::platform::run_time::may_come_later;
use crate::cluster::{Cluster, ContainerRef, Distance, Floor, Of, WorkloadRef};
use crate::model::{Label, Service};

/// The labels by which a StatefulSet's controller tells its pods apart: `db-0`, `0`.
/// Source: kubernetes `staging/src/k8s.io/api/apps/v1/types.go`.
const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";
const POD_INDEX: &str = "apps.kubernetes.io/pod-index";

/// Why a Service for one pod of a StatefulSet gets none.
pub enum MissedMember<'c> {
    /// The StatefulSet has no pod of this number: the label that asks for it, and the numbers that there are.
    Ordinal(WorkloadRef<'c>, &'c Label, [i64; 2]),
    /// The StatefulSet is that one, and its pods have another value of a label, or none.
    Label(WorkloadRef<'c>, &'c Label, Option<&'c str>),
    /// No pod is called as the label asks for; this StatefulSet was probably meant, and the pod of this number.
    Name(WorkloadRef<'c>, &'c Label, i64),
}

impl Cluster<'_> {
    /// Why a Service for one pod of a StatefulSet certainly gets none.
    pub fn missed_member<'c>(&'c self, service: Of<'c, Service>) -> Option<MissedMember<'c>> {
        let labels = &service.body.selector.as_ref()?.labels;
        let asked = labels.get(POD_NAME).or_else(|| labels.get(POD_INDEX)).filter(|_| !labels.incomplete)?;
        let value = asked.value.known()?;
        let (name, ordinal) = match value.rsplit_once('-') {
            Some((name, ordinal)) if asked.key == POD_NAME => (Some(name), ordinal),
            _ if asked.key == POD_INDEX => (None, value.as_str()),
            _ => return None,
        };
        let is_padded = ordinal.len() > 1 && ordinal.starts_with('0');
        let ordinal: i64 = ordinal.parse().ok()?;
        let others = || labels.entries.iter().filter(|label| !may_come_later(&label.key, &[]));
        let differs = |workload: WorkloadRef<'c>| {
            let pods = &self.template_of(workload)?.labels;
            let differs = |label: &&Label| {
                let wanted = label.value.known().map(String::as_str);
                wanted.is_some()
                    && pods.value(&label.key) != wanted
                    && pods.get(&label.key).is_none_or(|own| own.value.known().is_some())
            };
            let label = others().find(differs).filter(|_| !pods.incomplete)?;
            Some((label, pods.value(&label.key)))
        };
        let sets = || self.neighbours_of(service.object).filter(WorkloadRef::is_stateful);
        let Some(set) = sets().find(|set| match name {
            Some(name) => set.object.name() == name,
            None => others().next().is_some() && differs(*set).is_none(),
        }) else {
            let name = name.filter(|name| self.is_without_maker(service, name))?;
            let meant = sets().find(|set| is_meant(service, set.object.name(), name) && differs(*set).is_none())?;
            return Some(MissedMember::Name(meant, asked, ordinal));
        };
        if self.distance(set.object, service.object) > Distance::Near {
            return None;
        }
        if let Some((label, actual)) = differs(set) {
            return Some(MissedMember::Label(set, label, actual));
        }
        if is_padded && name.is_some() {
            return Some(MissedMember::Name(set, asked, ordinal));
        }
        let replicas = self.replicas_of(set);
        let fixed = matches!(replicas.floor, Floor::Written(_) | Floor::Default);
        let count = replicas.declared.filter(|count| fixed && *count > 0)?;
        let first = set.first_ordinal.or(0)?;
        let last = first.saturating_add(count).saturating_sub(1);
        (!(first..=last).contains(&ordinal)).then_some(MissedMember::Ordinal(set, asked, [first, last]))
    }

    /// The Service by which Kafka asks its own pods for their votes, where it only leads to those that are Ready: a broker
    /// answers nobody before that. Source: kafka `core/src/main/scala/kafka/server/BrokerServer.scala`, `startup`.
    pub fn hides_unready_voters<'c>(&'c self, container: ContainerRef<'c>) -> Option<Of<'c, Service>> {
        let voters = container.env.iter().rfind(|it| it.name.ends_with("QUORUM_VOTERS"))?.value.as_deref()?;
        let hosts = || voters.split('@').skip(1).filter_map(|voter| voter.split(['.', ':']).next());
        let mut services = self.services_of(container.workload);
        services.find(|it| it.publishes_not_ready().is_none() && hosts().any(|host| host == it.object.name()))
    }

    /// Whether the members of a group that votes are created one by one, each once the last one is Ready.
    pub fn starts_voters_in_turn(&self, workload: WorkloadRef<'_>) -> bool {
        let policy = &workload.pod_management_policy;
        workload.is_stateful()
            && (policy.is_absent() || policy.known().is_some_and(|it| it != "Parallel"))
            && self.replicas_of(workload).lowest > Some(1)
            && self.may_vote(workload)
    }

    /// The Service by which the pods of a StatefulSet find one another, where it only names those that are Ready.
    pub fn hides_unready_peers<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<Of<'c, Service>> {
        let name = workload.service_name.known().filter(|_| self.replicas_of(workload).lowest > Some(1))?;
        let service = self.services_of(workload).find(|it| it.object.name() == name)?;
        let first = format!("{}-0.{name}", workload.object.name());
        let names_member = |container| self.texts_of(container).iter().any(|(_, text)| text.contains(&first));
        let is_for_members = service.is_headless() || self.containers(workload).any(names_member);
        (is_for_members && service.publishes_not_ready().is_none()).then_some(service)
    }

    /// Whether nothing can make the StatefulSet of a name for a Service: no manifest, no template, no operator.
    fn is_without_maker(&self, service: Of<'_, Service>, name: &str) -> bool {
        self.workloads_named(name).next().is_none()
            && !self.may_lack_pods(service.id)
            && self.is_complete_around(service.object)
    }
}

/// Whether a Service that asks for one name means a StatefulSet of another: by a slip, or because Kustomize has put the same
/// in front of both of them, or behind, and leaves labels as they are.
fn is_meant(service: Of<'_, Service>, set: &str, asked: &str) -> bool {
    let own = service.object.name();
    let is_renamed = |(before, behind): (&str, &str)| own.starts_with(before) && own.ends_with(behind);
    resembles(set, asked) || set.split_once(asked).is_some_and(is_renamed)
}
