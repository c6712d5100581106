//! Objects that were copied from those of another workload, and still point there in one place. To fit the rest to that place
//! would finish the mistake, so advice asks first what they are called after.

use super::backends::LostPort;
use super::exposure::declares;
use super::near_miss::without_kind;
use crate::cluster::{Cluster, Distance, Of, WorkloadRef, service};
use crate::model::{Autoscaler, Body, Object, PodTemplate, PortRef, Service, ServicePort};

impl Cluster<'_> {
    /// The workloads near an object that it is called after.
    pub(in crate::cluster) fn eponyms<'c>(&'c self, object: &'c Object) -> impl Iterator<Item = WorkloadRef<'c>> {
        let names = [object.name()].into_iter().chain(Some(stem(object)).filter(|it| *it != object.name()));
        names.filter(|name| !name.is_empty()).flat_map(|name| self.workloads_named(name)).filter(move |workload| {
            self.distance(workload.object, object) <= Distance::Near && self.share_namespace(workload.object, object)
        })
    }

    /// The workload that a Service is called after, if that runs, has none, and declares what one of its ports leads to.
    pub fn unserved_eponym<'c>(&'c self, service: Of<'c, Service>, port: &ServicePort) -> Option<WorkloadRef<'c>> {
        self.eponyms(service.object).find(|it| {
            self.services_of(*it).next().is_none()
                && self.replicas_of(*it).lowest != Some(0)
                && self.containers(*it).any(|own| declares(own, port))
        })
    }

    /// The one that a budget is called after, if that has replicas, and no budget.
    pub fn unguarded_eponym<'c>(&'c self, budget: &'c Object) -> Option<WorkloadRef<'c>> {
        self.eponyms(budget).find(|it| it.is_replicated() && self.budgets_of(*it).next().is_none())
    }

    /// The same for an autoscaler. It may be called after the broker that it asks, which takes no further pod.
    pub fn unscaled_eponym<'c>(&'c self, autoscaler: Of<'c, Autoscaler>) -> Option<WorkloadRef<'c>> {
        self.eponyms(autoscaler.object).find(|it| {
            it.is_replicated() && self.autoscalers_of(*it).next().is_none() && self.obstacles(*it).is_empty()
        })
    }

    /// The Service that a route or one of its hosts is called after, if no route leads to it, and it has the port that is asked
    /// for. Not one that a proxy stands in front of, perhaps for the login.
    pub fn unrouted_eponym<'c>(&'c self, lost: &LostPort<'c>) -> Option<Of<'c, Service>> {
        let LostPort { route, service: asked, port, .. } = lost;
        let mut containers = self.workloads_of_service(*asked).flat_map(|it| self.containers(it));
        if asked.object.name().split('-').any(|word| ["auth", "gateway", "oauth", "oauth2", "proxy"].contains(&word))
            || containers.any(|it| it.words().flatten().any(|word| word.starts_with("--upstream")))
        {
            return None;
        }
        let family = without_kind(asked.object.name()).rsplit_once('-').map(|(family, _)| family);
        let hosts = route.body.hosts.iter().filter_map(|host| host.split('.').next());
        let stems = hosts.flat_map(|host| [Some(host.to_owned()), family.map(|it| format!("{it}-{host}"))]).flatten();
        let stems = stems.chain([stem(route.object).to_owned()]);
        let is_it = |own: &ServicePort| match &port.value {
            PortRef::Number(number) => own.port.known() == Some(number),
            PortRef::Name(name) => own.name.known() == Some(name),
        };
        stems.flat_map(|stem| ["", "-service", "-svc"].map(|end| format!("{stem}{end}"))).find_map(|name| {
            self.linked(self.lookup().named(&name), service).find(|other| {
                other.object.name() == name
                    && other.ports.iter().any(is_it)
                    && self.routes_of(*other).next().is_none()
                    && self.distance(other.object, asked.object) <= Distance::Near
                    && self.share_namespace(other.object, asked.object)
            })
        })
    }

    /// Where an object is called after a workload: another one that the labels of its pods are called after, and whose pods have
    /// all of them.
    pub(crate) fn lender_of_labels<'c>(
        &'c self,
        object: &'c Object,
        workload: WorkloadRef<'c>,
    ) -> Option<WorkloadRef<'c>> {
        let own = &self.template_of(workload)?.labels.entries;
        let values = || own.iter().filter_map(|label| label.value.known());
        if stem(object) != stem(workload.object) || values().any(|value| value == stem(workload.object)) {
            return None;
        }
        let has_all = |pods: &PodTemplate| {
            own.iter().all(|it| pods.labels.value(&it.key) == it.value.known().map(String::as_str))
        };
        values().flat_map(|value| self.workloads_named(value)).find(|other| {
            !other.is_called_as(workload)
                && self.template_of(*other).is_some_and(has_all)
                && self.distance(other.object, workload.object) <= Distance::Near
                && self.share_namespace(other.object, workload.object)
        })
    }
}

/// The name of an object without a word for its kind.
fn stem(object: &Object) -> &str {
    let ends: &[&str] = match object.body {
        Body::Autoscaler(_) => &["-autoscaler", "-hpa", "-scaledobject", "-scaler"],
        Body::Route(_) => &["-ingress", "-route"],
        _ => &[],
    };
    ends.iter().find_map(|end| object.name().strip_suffix(end)).unwrap_or_else(|| without_kind(object.name()))
}
