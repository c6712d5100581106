//! Which workloads are there to be tried, by what is written in them: they may be away for a moment.

use super::demand::Demand;
use super::purpose::{Purpose, are_other_places, is_of_environment, is_trial, without_trial};
use crate::cluster::platform::data::{DEMOS, OWNERS, matches};
use crate::cluster::platform::image::Image;
use crate::cluster::{Cluster, Distance, WorkloadRef};
use crate::finding::Subject;
use crate::model::{Body, Container, Object};

impl Cluster<'_> {
    /// What the manifests of an object are for.
    pub fn purpose_of(&self, object: &Object) -> Purpose {
        let purpose = self.purposes.of(object);
        let is_trial = || names_environment(object) || self.is_trial_of_another(object);
        if purpose == Purpose::Use && is_trial() { Purpose::Trial } else { purpose }
    }

    /// Whether two objects are written for different environments or clusters, by Config Sync's annotation, their names,
    /// their files' or their folders'.
    pub fn are_for_other_places(&self, one: &Object, other: &Object) -> bool {
        let is_tried_beside = |tried: &Object, used: &Object| {
            self.purposes.of_file(tried.span) == Purpose::Trial && self.purposes.is_called_production(used.span)
        };
        let is_environment = |word: &str| is_of_environment(word.trim_end_matches(char::is_numeric));
        let ends = one.name().rsplit_once('-').zip(other.name().rsplit_once('-'));
        let are_called_so =
            ends.is_some_and(|(a, b)| a.0 == b.0 && a.1 != b.1 && is_environment(a.1) && is_environment(b.1));
        are_for_other_clusters(one, other)
            || are_other_places(self.purposes.folder(one.span), self.purposes.folder(other.span))
            || one.span.source != other.span.source
                && (is_tried_beside(one, other) || is_tried_beside(other, one) || are_called_so)
    }

    /// Whether a workload is called as one beside it, and as an environment: `shop-stage` beside `shop`.
    fn is_trial_of_another(&self, object: &Object) -> bool {
        let Some(other) = without_trial(object.name()).filter(|_| matches!(object.body, Body::Workload(_))) else {
            return false;
        };
        let namesakes = self.namesakes.get_or_init(|| self.find_namesakes());
        let others = namesakes.workloads.get(&(object.kind.value.clone(), other.to_owned()));
        let mut others = others.into_iter().flatten().filter_map(|&id| self.object(id));
        others.any(|other| self.distance(other, object) <= Distance::Near)
    }

    /// Whether a workload may be away for a moment: nobody but a family has it, or it is not in use yet.
    pub(super) fn may_be_away(&self, workload: WorkloadRef<'_>) -> bool {
        matches!(self.owner.demand, Demand::AtHome | Demand::Nothing) || self.is_on_trial(workload)
    }

    /// Whether a workload is there to be tried, tested or picked up again later.
    pub(super) fn is_on_trial(&self, workload: WorkloadRef<'_>) -> bool {
        let parked = || self.replicas_of(workload).lowest == Some(0) && self.autoscalers_of(workload).next().is_none();
        let is_alone = self.containers(workload).nth(1).is_none();
        // Who tells a server how to stop has clients. A plain delay may come from a fix.
        let is_told_to_stop = |container| self.hook_of(container).is_some_and(|hook| hook.stops.is_some());
        // Laboratories track samples, and shops book demos.
        let is_shown =
            |name: &str| shows_something(name) && (is_only_shown(name) || !self.is_guarded_in_production(workload));
        self.purpose_of(workload.object) != Purpose::Use
            || parked()
            || self.containers(workload).any(|container| {
                container.pull_policy.known().is_some_and(|policy| policy == "Never")
                    || container.env.iter().filter_map(|variable| variable.value.as_deref()).any(is_to_fill_in)
                    || container.words().flatten().any(|word| is_to_fill_in(word.rsplit('=').next().unwrap_or(word)))
                    || self.has_image_to_fill_in(container)
                    || container.container.parsed_image().is_some_and(|image| {
                        image.is_local()
                            || is_demo(&image)
                            || is_shown(image.name)
                            || is_alone && is_welcome_page(container.container, &image) && !is_told_to_stop(container)
                    })
            })
            || is_shown(workload.object.name())
            || PARTS.iter().filter_map(|key| workload.object.metadata.labels.value(key)).any(is_shown)
            || self.is_sketch(workload)
            || self.is_on_own_machine(workload)
            || self.has_way_to_fill_in(workload)
    }

    /// Whether a workload has no pod, and nothing here gives it one.
    pub fn is_switched_off(&self, workload: Subject) -> bool {
        let workload = workload.object().and_then(|id| self.workload(id));
        workload.is_some_and(|it| self.fixed_replicas(it) == Some(0) && !self.is_woken(it))
    }

    fn is_guarded_in_production(&self, workload: WorkloadRef<'_>) -> bool {
        self.is_of_production(workload.object) && self.budgets_of(workload).next().is_some()
    }

    /// Whether a workload without replicas is meant to have none: most of its project has none, it is the half of a blue-green
    /// pair without clients, others answer in its place, or it is for a site that stands by.
    pub fn is_parked_on_purpose(&self, workload: WorkloadRef<'_>) -> bool {
        let mut words = self.purposes.folder(workload.object.span).split(['/', '-', '_']);
        self.owner.care.parks_most
            || self.has_running_peer(workload)
            || matches!(workload.object.name().rsplit('-').next(), Some("canary" | "legacy" | "maintenance" | "old"))
            || workload.colour().is_some() && self.exposure_of(workload).is_none()
            || words.any(|word| ["dr", "failover", "passive", "standby"].contains(&word))
    }

    /// Whether clients are to come to a workload through what nobody has yet: the certificate of `ACCOUNT`.
    fn has_way_to_fill_in(&self, workload: WorkloadRef<'_>) -> bool {
        let mut routes = self.services_of(workload).flat_map(|service| self.routes_of(service));
        routes.any(|route| {
            let mut annotations = route.object.metadata.annotations.entries.iter();
            annotations.any(|label| label.value.known().is_some_and(|value| is_of_nobody(value)))
        })
    }

    /// Whether clients from outside are to find a workload at `localhost` alone.
    fn is_on_own_machine(&self, workload: WorkloadRef<'_>) -> bool {
        let services: Vec<_> = self.services_of(workload).collect();
        let mut routes = services.iter().flat_map(|service| self.routes_of(*service)).peekable();
        routes.peek().is_some()
            && routes.all(|route| route.is_on_own_machine())
            && !services.iter().any(|service| service.has_balancer())
    }

    /// Whether a workload is written as one does to see something run: whatever image is the newest, and nothing that
    /// would help to operate it.
    fn is_sketch(&self, workload: WorkloadRef<'_>) -> bool {
        let is_bare = |container: &Container| {
            // `auto` is for Istio to fill in.
            let newest = |image: Image<'_>| {
                image.name != "auto" && image.digest.is_none() && image.tag.is_none_or(|tag| tag == "latest")
            };
            container.image().map(Image::parse).is_some_and(newest)
                && container.probes().next().is_none()
                && container.lifecycle.is_none()
                && container.requests.is_empty()
        };
        let mut containers = self.containers(workload).peekable();
        containers.peek().is_some()
            && containers.all(|container| is_bare(container.container))
            && workload.strategy.rolling.is_none()
            && !self.is_of_production(workload.object)
            && self.autoscalers_of(workload).next().is_none()
            && self.budgets_of(workload).next().is_none()
    }
}

/// Labels that say what a workload is a part of.
const PARTS: &[&str] = &["app.kubernetes.io/part-of", "app.kubernetes.io/instance"];

/// Labels that say which environment a workload is for.
const OF_ENVIRONMENT: &[&str] = &["environment", "env", "instance", "app.kubernetes.io/instance"];

/// Whether a workload says that it is for an environment without users: `env: staging`.
fn names_environment(object: &Object) -> bool {
    let mut labels = OF_ENVIRONMENT.iter().filter_map(|key| object.metadata.labels.value(key));
    matches!(object.body, Body::Workload(_)) && labels.any(is_trial)
}

/// Words in the names of what is there to show how things work.
const SHOWN: &[&str] = &["sample", "demo", "hello", "helloworld", "tutorial", "foo"];

fn shows_something(name: &str) -> bool {
    name.split(['-', '_']).any(|part| SHOWN.iter().any(|called| part.eq_ignore_ascii_case(called)))
}

/// Whether a name has no word of any business beside those: `sample-app`, but not `sample-tracking`.
fn is_only_shown(name: &str) -> bool {
    const PLAIN: &[&str] = &["api", "app", "backend", "deployment", "frontend", "server", "service", "web", "world"];
    name.split(['-', '_']).all(|part| shows_something(part) || PLAIN.contains(&part) || is_of_environment(part))
}

/// Whether somebody has yet to write the value of a variable: `xxx`, `<host>`, `your-key`.
fn is_to_fill_in(value: &str) -> bool {
    let is_gap = value.len() > 2 && value.chars().all(|c| c.eq_ignore_ascii_case(&'x'));
    let named = value.strip_prefix('<').and_then(|rest| rest.strip_suffix('>'));
    let is_yours =
        value.get(..5).is_some_and(|start| ["your-", "your_"].iter().any(|it| start.eq_ignore_ascii_case(it)));
    is_gap
        || is_yours
        || is_of_nobody(value)
        || named.is_some_and(|name| !name.is_empty() && !name.contains(['<', '>', '\n']))
}

/// Whether a value names something of an account that is still to be written: `arn:aws:iam::ACCOUNT_ID:role/shop`.
fn is_of_nobody(value: &str) -> bool {
    value.starts_with("arn:") && value.split(':').nth(4).is_some_and(|account| OWNERS.contains(&account))
}

/// Whether an image is known to be made to be tried out.
fn is_demo(image: &Image<'_>) -> bool {
    DEMOS.iter().any(|row| row.name == image.name || row.name.contains('/') && matches(&row.name, image.repository))
}

/// Whether a container is a web server that nobody has given anything to serve.
fn is_welcome_page(container: &Container, image: &Image<'_>) -> bool {
    let is_server = ["nginx", "httpd"].iter().any(|server| image.is_official(server));
    is_server && container.mounts.is_empty() && container.words().next().is_none() && container.env.is_empty()
}

/// Whether the annotations of Config Sync send two objects to different clusters.
pub(in crate::cluster) fn are_for_other_clusters(one: &Object, other: &Object) -> bool {
    const KEYS: [&str; 2] = ["configsync.gke.io/cluster-name-selector", "configmanagement.gke.io/cluster-selector"];
    let chosen = |key| one.metadata.annotations.value(key).zip(other.metadata.annotations.value(key));
    let are_apart = |(a, b): (&str, &str)| a.split(',').all(|a| b.split(',').all(|b| a.trim() != b.trim()));
    KEYS.into_iter().filter_map(chosen).any(are_apart)
}
