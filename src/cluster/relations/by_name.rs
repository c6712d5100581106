//! Who names whom: autoscalers their workloads, routes their Services, pods their claims.

use foldhash::HashMap;

use super::scope::{Agreement, agreement};
use super::{Candidate, Relations, at, same_group};
use crate::cluster::numbers::replicas::scaled_by_nodes;
use crate::cluster::platform::flagger::PRIMARY;
use crate::model::{Body, Object, TargetRef, Workload, group_of, is_custom, scales_pods};

/// Objects by kind and name.
#[derive(Default)]
pub(super) struct Names<'o>(HashMap<(&'o str, &'o str), Vec<u32>>);

impl<'o> Names<'o> {
    pub(super) fn new(objects: &[&'o Object]) -> Self {
        let mut names = Self::default();
        for (id, object) in (0..).zip(objects).filter(|(_, object)| object.is_analysed()) {
            names.0.entry((object.kind.as_str(), object.name())).or_default().push(id);
        }
        names
    }

    fn get<'a>(&'a self, kind: &'a str, name: &'a str) -> &'a [u32] {
        self.0.get(&(kind, name)).map_or(&[], Vec::as_slice)
    }
}

impl Relations {
    /// Relations by kind and name.
    pub(super) fn link_names(&mut self, objects: &[&Object], names: &Names<'_>) {
        for (id, object) in (0..).zip(objects) {
            match &object.body {
                Body::Autoscaler(autoscaler) => {
                    let targets = self.targets(objects, names, object, autoscaler.target.as_ref());
                    self.autoscalers.insert(id, &targets);
                }
                Body::VerticalAutoscaler(vertical) => {
                    let targets = self.targets(objects, names, object, vertical.target.as_ref());
                    self.verticals.insert(id, &targets);
                }
                Body::Workload(workload) => {
                    if workload.workload_ref.is_some() {
                        let targets = self.targets(objects, names, object, workload.workload_ref.as_ref());
                        self.taken_over.extend(targets.iter().copied());
                        self.templates.insert(id, &targets);
                        // Its pods are written elsewhere, with labels that nobody knows here.
                        if targets.is_empty() {
                            self.custom.push(id);
                        }
                    }
                    self.link_workload(objects, names, id, object, workload);
                    self.scalers.extend(scaled_by_nodes(object).map(|target| (target.to_owned(), id)));
                }
                Body::Route(route) => {
                    let mut targets = Vec::new();
                    for backend in &route.backends {
                        let named = names.get("Service", &backend.service.value);
                        let namespace = backend.namespace.as_deref();
                        let there = named.iter().copied().filter(|&target| {
                            namespace
                                .is_none_or(|wanted| at(objects, target).and_then(Object::namespace) == Some(wanted))
                        });
                        targets.extend(self.nearest(objects, object, there, namespace.is_some()));
                    }
                    targets.sort_unstable();
                    targets.dedup();
                    self.routes.insert(id, &targets);
                }
                Body::Flagger(canary) => {
                    self.custom.push(id);
                    let lacks_copy = |it: &Object| names.get(&it.kind, &format!("{}{PRIMARY}", it.name())).is_empty();
                    let targets = self.targets(objects, names, object, Some(&canary.target)).into_iter();
                    let targets = targets.filter(|&id| at(objects, id).is_some_and(lacks_copy));
                    self.scaled_copies.extend(targets.clone().filter(|_| canary.scales_copy));
                    self.flagged.extend(targets);
                }
                Body::Delivery(_) | Body::Postgres(_) | Body::Other
                    if is_custom(object.group()) && !object.group().contains('$') =>
                {
                    self.custom.push(id);
                    self.scalers.extend(scales_pods(&object.kind.value).then(|| (object.name().to_owned(), id)));
                }
                Body::Other => self.unread.push(id),
                _ => {}
            }
        }
        for links in [
            &mut self.autoscalers,
            &mut self.verticals,
            &mut self.routes,
            &mut self.claims,
            &mut self.templates,
            &mut self.patches,
        ] {
            links.sort();
        }
    }

    fn link_workload(&mut self, objects: &[&Object], names: &Names<'_>, id: u32, object: &Object, workload: &Workload) {
        if self.incomplete.contains(id) {
            return;
        }
        let incomplete = &self.incomplete;
        let same = names.get(&object.kind.value, object.name());
        let patches: Vec<u32> = same.iter().copied().filter(|other| incomplete.contains(*other)).collect();
        if !patches.is_empty() {
            self.patches.insert(id, &patches);
        }
        let volumes = workload.template.as_ref().map_or(&[][..], |template| &template.spec.claims);
        let mut claims = Vec::new();
        for name in volumes.iter().filter_map(|volume| volume.name.known()) {
            let named = names.get("PersistentVolumeClaim", name).iter().copied();
            claims.extend(self.nearest(objects, object, named, false));
        }
        if !claims.is_empty() {
            self.claims.insert(id, &claims);
        }
    }

    /// The nearest workloads that a reference can mean.
    fn targets(&self, objects: &[&Object], names: &Names<'_>, from: &Object, target: Option<&TargetRef>) -> Vec<u32> {
        let Some(name) = target.and_then(|target| target.name.known()) else { return Vec::new() };
        // KEDA's scaleTargetRef.kind defaults to Deployment; elsewhere it is required.
        let kind = target.and_then(|target| target.kind.known()).map_or("Deployment", String::as_str);
        // Source: client-go `restmapper/discovery.go`, which knows each kind in small letters, too.
        let kind = match (from.kind.as_str(), kind) {
            ("HorizontalPodAutoscaler", "deployment") => "Deployment",
            ("HorizontalPodAutoscaler", "statefulset") => "StatefulSet",
            _ => kind,
        };
        let group = target.and_then(|target| target.api_version.known()).map(|version| group_of(version));
        let named = names.get(kind, name).iter().copied().filter(|&id| {
            !self.incomplete.contains(id)
                && at(objects, id).is_some_and(|object| {
                    matches!(object.body, Body::Workload(_))
                        && group.is_none_or(|group| same_group(group, object.group()))
                })
        });
        self.nearest(objects, from, named, false)
    }

    fn nearest(
        &self,
        objects: &[&Object],
        from: &Object,
        candidates: impl Iterator<Item = u32>,
        ignore_namespace: bool,
    ) -> Vec<u32> {
        let candidates = candidates.filter_map(|id| {
            let object = at(objects, id)?;
            let agreement = if ignore_namespace {
                Agreement::Same
            } else {
                agreement(&from.metadata.namespace, &object.metadata.namespace)?
            };
            let distance = self.scope.distance(from, object);
            Some(Candidate { id, distance, agreement, certain: true })
        });
        self.best(objects, &candidates.collect::<Vec<_>>(), from)
    }
}
