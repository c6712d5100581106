//! Requests that find nobody, and are sent again to another pod.

use super::load_balancer::class_of;
use crate::cluster::{Cluster, ContainerRef, Of};
use crate::model::Service;

/// Web servers that end what they have begun, and refuse the rest.
const GRACEFUL: &[&str] = &["nginx", "nginx-unprivileged"];

const AGAIN: &str = "nginx.ingress.kubernetes.io/proxy-next-upstream";

impl Cluster<'_> {
    /// Whether all requests of a Service come by ingress-nginx, which sends what one pod refuses to another, and the container
    /// refuses them before it has read any.
    /// Source: ingress-nginx `internal/ingress/controller/config/config.go`, `ProxyNextUpstream: "error timeout"`, and nginx'
    /// own page on `proxy_next_upstream`.
    pub fn is_asked_again(&self, container: ContainerRef<'_>, service: Of<'_, Service>) -> bool {
        let is_outside = service.kind.known().is_some_and(|kind| kind != "ClusterIP");
        let mut routes = self.routes_of(service).peekable();
        !is_outside
            && !self.is_never_two(container.workload)
            && routes.peek().is_some()
            && routes.all(|route| {
                class_of(route).is_some_and(|class| class.contains("nginx"))
                    && route.object.metadata.annotations.value(AGAIN) != Some("off")
            })
            && self.is_upon(container, |name| GRACEFUL.contains(&name))
            && self.application_behind(container).is_none()
    }
}
