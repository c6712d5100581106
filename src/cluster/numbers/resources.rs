//! What a pod takes of CPU, memory and devices, in thousandths.
//! Source: kubernetes `staging/src/k8s.io/component-helpers/resource/helpers.go`, `PodRequests` and `PodLimits`.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::{Container, PodSpec, Request};

/// What a pod asks for: as its containers do, unless it says so as a whole. Its limit only stands for a request
/// where they have none. Source: kubernetes `pkg/apis/core/v1/defaults.go`, `defaultPodRequests`.
pub(crate) fn pod_requests<'c>(spec: &'c PodSpec, defaults: &'c [Request]) -> BTreeMap<&'c str, i64> {
    let mut all = of_containers(spec, defaults, |container| &container.requests);
    for one in &spec.requests {
        let is_limit = spec.only_limited.iter().any(|name| **name == *one.resource);
        if !(is_limit && all.contains_key(&*one.resource)) {
            all.insert(&one.resource, one.thousandths);
        }
    }
    all
}

/// Its limits, but for those that it may have as a whole.
pub(super) fn pod_limits<'c>(spec: &'c PodSpec, defaults: &'c [Request]) -> BTreeMap<&'c str, i64> {
    let mut all = of_containers(spec, defaults, |container| &container.limits);
    all.retain(|name, _| spec.requests.iter().all(|one| &*one.resource != *name));
    all
}

/// The containers together, or the greediest of the init containers if that is more.
fn of_containers<'c>(
    spec: &'c PodSpec,
    defaults: &'c [Request],
    amounts: fn(&Container) -> &[Request],
) -> BTreeMap<&'c str, i64> {
    let containers = spec.containers.iter().chain(&spec.init_containers);
    let names: BTreeSet<&str> = containers.flat_map(amounts).chain(defaults).map(|one| &*one.resource).collect();
    let asks = |container: &Container, name: &str| {
        let defaults = defaults.iter().filter(|_| !container.has_unknown_resources);
        amounts(container).iter().chain(defaults).find(|one| &*one.resource == name).map_or(0, |one| one.thousandths)
    };
    let sum = |name: &str| {
        let (mut most, mut beside) = (0_i64, 0_i64);
        for container in &spec.init_containers {
            let own = asks(container, name);
            if container.restart_policy.known().is_some_and(|policy| policy == "Always") {
                beside = beside.saturating_add(own);
            } else {
                most = most.max(own.saturating_add(beside));
            }
        }
        spec.containers.iter().fold(beside, |sum, container| sum.saturating_add(asks(container, name))).max(most)
    };
    names.into_iter().map(|name| (name, sum(name))).collect()
}
