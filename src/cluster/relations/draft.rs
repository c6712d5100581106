//! What nobody has put to use yet: whoever does has to write first where clients find it, or where its images are.

use std::collections::BTreeSet;

use super::demand::Tellers;
use super::purpose::{Purpose, Purposes};
use crate::cluster::platform::image::Image;
use crate::cluster::{Cluster, ContainerRef};
use crate::finding::Finding;
use crate::model::{Body, Container, Object, Route};

/// Whether all addresses of a project are those of examples, and some of its images have no release. Who publishes an image
/// with its version may well leave the address to others.
pub(super) fn has_no_address(tellers: &Tellers<'_>, purposes: &Purposes) -> bool {
    let in_use = |object: &&Object| purposes.of(object) == Purpose::Use;
    let mut is_found = false;
    for object in &tellers.ways_in {
        let is_real = match &object.body {
            Body::Route(_) if object.kind.value == "VirtualService" => continue,
            Body::Route(route) if route.is_at_home() || route.ends_at_proxy() => continue,
            Body::Route(Route { hosts, .. }) => hosts.is_empty() || !hosts.iter().all(|host| is_of_example(host)),
            Body::Service(service) if service.has_balancer() => true,
            _ => continue,
        };
        match purposes.of(object) {
            // A real one in development says that there is more than a draft.
            Purpose::Use | Purpose::Trial if is_real => return false,
            purpose => is_found |= purpose == Purpose::Use,
        }
    }
    let is_written = |object: &&Object| !object.metadata.owned && !containers(object).is_empty();
    let containers = || tellers.workloads.iter().copied().filter(is_written).filter(in_use).flat_map(containers);
    (is_found || has_example_urls(containers())) && containers().any(is_unreleased)
}

/// Whether an object is a route for a name that anybody can look up.
pub(in crate::cluster) fn has_real_address(object: &Object) -> bool {
    let Body::Route(route) = &object.body else { return false };
    let is_real = |host: &String| host.contains('.') && !is_of_example(host) && !Route::is_known_at_home(host);
    !route.ends_at_proxy() && route.hosts.iter().any(is_real)
}

fn containers(object: &Object) -> &[Container] {
    let Body::Workload(workload) = &object.body else { return &[] };
    workload.template.as_ref().map_or(&[], |template| &template.spec.containers)
}

/// Whether programs are told addresses in the internet, and all of these are those of examples.
fn has_example_urls<'o>(containers: impl Iterator<Item = &'o Container>) -> bool {
    let values = containers.flat_map(|container| &container.env).filter_map(|variable| variable.value.as_deref());
    let urls = values.flat_map(|value| value.split("://").skip(1));
    let hosts = urls.map(|url| url.split(['/', ':', ',', '?', ' ']).next().unwrap_or(url));
    // Names without a point, and those of Services, only hold in the cluster.
    let is_outside = |host: &&str| {
        let end = host.rsplit('.').next().unwrap_or(host);
        host.contains('.') && !["svc", "local"].contains(&end) && end.starts_with(|c: char| c.is_ascii_alphabetic())
    };
    let mut hosts = hosts.filter(is_outside).peekable();
    hosts.peek().is_some() && hosts.all(is_of_example)
}

/// Whether a host is one that nobody can have, or is still to be written: `shop.example.com`, `api.your-domain.com`.
/// Source: RFC 2606.
fn is_of_example(host: &str) -> bool {
    let host = host.to_ascii_lowercase();
    let mut parts = host.rsplit('.');
    let (last, second) = (parts.next().unwrap_or(""), parts.next().unwrap_or(""));
    let is_yours = |part: &str| {
        let rest = part.strip_prefix("your").unwrap_or("");
        rest.starts_with(['-', '_']) || ["domain", "company", "site", "app", "org"].contains(&rest)
    };
    last == "example" || second == "example" || host.split('.').any(is_yours)
}

/// Whether an image of the project's own has no version that anybody could rely on.
fn is_unreleased(container: &Container) -> bool {
    container.image().map(Image::parse).is_some_and(|image| image.is_to_fill_in() || image.floats())
}

/// The images that a kustomization of a project calls by a name that is still to be written.
pub(in crate::cluster) fn images_to_fill_in<'o>(objects: impl Iterator<Item = &'o Object>) -> BTreeSet<String> {
    let kustomizations = objects.filter_map(|object| match &object.body {
        Body::Kustomization(kustomization) => Some(kustomization),
        _ => None,
    });
    let renamed = kustomizations
        .flat_map(|kustomization| &kustomization.images)
        .filter(|image| image.new_name.known().is_some_and(|name| Image::parse(name).is_to_fill_in()));
    renamed.filter_map(|image| image.name.known().cloned()).collect()
}

impl Cluster<'_> {
    /// Whether somebody has yet to say where the image of a container is, be it for another environment.
    pub(super) fn has_image_to_fill_in(&self, container: ContainerRef<'_>) -> bool {
        let image = container.container.parsed_image();
        image.is_some_and(|image| image.is_to_fill_in() || self.owner.images_to_fill_in.contains(image.repository))
    }

    /// Whether a finding is about pods that nobody can start before somebody has said where their image is.
    pub fn is_about_draft(&self, finding: &Finding) -> bool {
        let Some(id) = finding.subject.object() else { return false };
        let guarded = self.budget_of(id).into_iter().flat_map(|budget| self.workloads_of_budget(budget));
        let mut workloads = self.workload(id).into_iter().chain(guarded).peekable();
        workloads.peek().is_some()
            && workloads.all(|workload| self.containers(workload).any(|container| self.has_image_to_fill_in(container)))
    }

    /// Whether a finding is about the ingress controller of a cluster on somebody's own machine.
    /// Source: ingress-nginx `deploy/static/provider/kind/deploy.yaml`.
    pub fn is_about_local_ingress(&self, finding: &Finding) -> bool {
        let workload = finding.subject.object().and_then(|id| self.workload(id));
        let mut containers = workload.into_iter().flat_map(|it| self.containers(it));
        containers.any(|it| it.option("--publish-status-address") == Some("localhost"))
    }

    /// Whether a finding is about a budget in a cluster on the machine of whoever applies it: the images of its pods are in no
    /// registry that others reach, or some of its namespace, in its folder, come from `localhost`.
    pub fn is_about_local_budget(&self, finding: &Finding) -> bool {
        let Some(budget) = finding.subject.object().and_then(|id| self.budget_of(id)) else { return false };
        if self.is_of_production(budget.object) || self.live_object_at(finding.span).is_some() {
            return false;
        }
        let is_from_localhost =
            |container: ContainerRef<'_>| container.parsed_image().is_some_and(|image| image.is_from_localhost());
        // In what is used, a pipeline often puts another name in the place of `shop:latest`.
        let is_trial = self.purpose_of(budget.object) != Purpose::Use;
        let is_local = |container: ContainerRef<'_>| {
            container.pull_policy.known().is_some_and(|policy| policy == "Never")
                || is_from_localhost(container)
                || is_trial && container.image().is_some_and(|image| Image::parse(image).is_local())
                || is_trial && self.has_loaded_image(container)
        };
        let mut guarded = self.workloads_of_budget(budget).peekable();
        let from_localhost = self.from_localhost.get_or_init(|| {
            let all = self.all_workloads().filter(|workload| self.containers(*workload).any(is_from_localhost));
            all.map(|workload| workload.id).collect()
        });
        let is_beside = |object: &Object| {
            object.namespace() == budget.object.namespace() && self.are_side_by_side(object, budget.object)
        };
        guarded.peek().is_some() && guarded.all(|workload| self.containers(workload).any(is_local))
            || from_localhost.iter().filter_map(|&id| self.object(id)).any(is_beside)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn some_hosts_are_nobodys() {
        for (host, is_nobodys) in [
            ("shop.example.com", true),
            ("example.org", true),
            ("shop.example", true),
            ("api.your-domain.com", true),
            ("shop.yourdomain.io", true),
            ("example.shop.com", false),
            ("yours.shop.com", false),
            ("shop.com", false),
        ] {
            assert_eq!(is_of_example(host), is_nobodys, "{host}");
        }
    }
}
