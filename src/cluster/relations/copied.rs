//! Objects that were copied from those of another workload, and still point there in one place. To fit the rest to that place
//! would finish the mistake, so advice asks first what they are called after.

use super::backends::LostPort;
use super::exposure::declares;
use super::near_miss::without_kind;
use crate::cluster::{Cluster, Distance, Of, WorkloadRef, service};
use crate::model::{Autoscaler, Budget, Object, PortRef, Service, ServicePort};

impl Cluster<'_> {
    /// The workloads near an object that it is called after.
    pub(in crate::cluster) fn eponyms<'c>(&'c self, object: &'c Object) -> impl Iterator<Item = WorkloadRef<'c>> {
        let names = [object.name()].into_iter().chain(Some(stem(object)).filter(|it| *it != object.name()));
        names.filter(|name| !name.is_empty()).flat_map(|name| self.workloads_named(name)).filter(move |workload| {
            self.distance(workload.object, object) <= Distance::Near && self.share_namespace(workload.object, object)
        })
    }

    /// The workload that a Service is called after, if that has none, and declares what one of its ports leads to.
    pub fn unserved_eponym<'c>(&'c self, service: Of<'c, Service>, port: &ServicePort) -> Option<WorkloadRef<'c>> {
        self.eponyms(service.object)
            .find(|it| self.services_of(*it).next().is_none() && self.containers(*it).any(|own| declares(own, port)))
    }

    /// The same for a budget.
    pub fn unguarded_eponym<'c>(&'c self, budget: Of<'c, Budget>) -> Option<WorkloadRef<'c>> {
        self.eponyms(budget.object).find(|it| self.budgets_of(*it).next().is_none())
    }

    /// The same for an autoscaler.
    pub fn unscaled_eponym<'c>(&'c self, autoscaler: Of<'c, Autoscaler>) -> Option<WorkloadRef<'c>> {
        self.eponyms(autoscaler.object).find(|it| it.is_replicated() && self.autoscalers_of(*it).next().is_none())
    }

    /// The Service that a route or one of its hosts is called after, if no route leads to it, and it has the port that is asked for.
    pub fn unrouted_eponym<'c>(
        &'c self,
        LostPort { route, service: asked, port, .. }: &LostPort<'c>,
    ) -> Option<Of<'c, Service>> {
        let hosts = || route.body.hosts.iter().filter_map(|host| host.split('.').next());
        let is_called_so = |name: &str| {
            name == stem(route.object) || hosts().any(|host| name == host || name.rsplit('-').next() == Some(host))
        };
        let is_it = |own: &ServicePort| match &port.value {
            PortRef::Number(number) => own.port.known() == Some(number),
            PortRef::Name(name) => own.name.known() == Some(name),
        };
        self.linked(&self.all.services, service).find(|other| {
            other.ports.iter().any(is_it)
                && is_called_so(without_kind(other.object.name()))
                && self.routes_of(*other).next().is_none()
                && self.distance(other.object, asked.object) <= Distance::Near
                && self.share_namespace(other.object, asked.object)
        })
    }

    /// Another workload whose pods have all labels of those of one, and that is called after one of these while this one is not.
    pub(crate) fn lender_of_labels<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<WorkloadRef<'c>> {
        let own = &self.template_of(workload)?.labels;
        let values = || own.entries.iter().filter_map(|label| label.value.known());
        let is_named = |it: WorkloadRef<'_>| values().any(|value| value == without_kind(it.object.name()));
        let selector = workload.body.selector.as_ref().filter(|_| !is_named(workload))?;
        let mut others = self.neighbours_selected(workload.object, selector);
        let found = others.find(|(other, labels, _)| {
            is_named(*other)
                && own.entries.iter().all(|it| labels.value(&it.key) == it.value.known().map(String::as_str))
        });
        found.map(|(other, ..)| other)
    }
}

/// The name of an object without a word for its kind.
fn stem(object: &Object) -> &str {
    const ENDS: &[&str] = &["-autoscaler", "-hpa", "-ingress", "-route", "-scaledobject", "-scaler"];
    ENDS.iter().find_map(|end| object.name().strip_suffix(end)).unwrap_or_else(|| without_kind(object.name()))
}
