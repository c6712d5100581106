//! What the other environments of a project tell of whether somebody relies on a workload.

use foldhash::HashMap;

use super::purpose::{Purpose, is_of_environment};
use super::reliance::{Reliance, scales};
use crate::cluster::platform::image::{Image, is_sidecar};
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{Body, InlinePatch, Kustomization, Object};
use crate::source::Span;

/// Other objects that tell about a workload, by its kind and name.
#[derive(Default)]
pub(in crate::cluster) struct Namesakes {
    pub(super) workloads: HashMap<(String, String), Vec<u32>>,
    autoscalers: HashMap<(String, String), Vec<u32>>,
}

impl Cluster<'_> {
    /// A sign in another environment of the project: a patch, a kustomization, a copy, an autoscaler.
    pub(super) fn sign_of_overlay(&self, workload: WorkloadRef<'_>) -> Option<Reliance> {
        let in_use = |object: &&Object| self.purpose_of(object) == Purpose::Use;
        let objects = |ids: &[u32]| ids.iter().filter_map(|&id| self.object(id)).filter(in_use).collect::<Vec<_>>();
        let replicas = |object: &&Object| {
            let Body::Workload(body) = &object.body else { return None };
            let replicas = body.replicas.set().filter(|replicas| replicas.value >= 2)?;
            Some((replicas.place(), replicas.value))
        };
        let patched = objects(self.relations.patches.targets_of(workload.id)).iter().find_map(replicas);
        let set = || {
            let kustomizations = objects(self.relations.kustomizations_of(workload.id));
            kustomizations.into_iter().find_map(|object| {
                let Body::Kustomization(kustomization) = &object.body else { return None };
                replicas_set_by(kustomization, workload.object)
            })
        };
        let namesakes = self.namesakes.get_or_init(|| self.find_namesakes());
        let key = (workload.object.kind.value.clone(), workload.object.name().to_owned());
        let beside = |ids: Option<&Vec<u32>>| -> Vec<(u32, &Object)> {
            let all = ids.into_iter().flatten().filter_map(|&id| Some((id, self.object(id)?)));
            let all = all.filter(|(_, object)| in_use(object));
            let all = all.filter(|(_, object)| self.relations.scope.are_related(object, workload.object));
            all.filter(|(_, object)| self.purposes.speaks_for(object.span, workload.object.span)).collect()
        };
        let copied = || {
            let all = beside(namesakes.workloads.get(&key)).into_iter();
            let mut several = all.filter_map(|(_, object)| Some((object, replicas(&object)?)));
            several.find(|(object, _)| may_run_the_same(object, workload.object)).map(|(_, replicas)| replicas)
        };
        if let Some((place, replicas)) = patched.or_else(set).or_else(copied) {
            return Some(Reliance::new(place, format!("`replicas: {replicas}` in {}", self.purposes.folder(place))));
        }
        let scales_another = |autoscaler: u32| {
            let mut scaled = self.relations.autoscalers.targets_of(autoscaler).iter().filter_map(|&id| self.object(id));
            scaled.any(|scaled| !may_run_the_same(scaled, workload.object))
        };
        let mut autoscalers = beside(namesakes.autoscalers.get(&key)).into_iter();
        let (_, scaled) = autoscalers.find(|(id, _)| !scales_another(*id))?;
        let place = scaled.title();
        let title = format!("{} `{}`", scaled.kind.value, scaled.name());
        Some(Reliance::new(place, format!("{title} scales it in {}", self.purposes.folder(place))))
    }

    pub(super) fn find_namesakes(&self) -> Namesakes {
        let mut namesakes = Namesakes::default();
        for &id in &self.all.workloads {
            let Some(object) = self.object(id) else { continue };
            let key = (object.kind.value.clone(), object.name().to_owned());
            namesakes.workloads.entry(key).or_default().push(id);
        }
        for autoscaler in self.all_autoscalers() {
            let target = autoscaler.body.target.as_ref();
            let Some(name) = target.and_then(|target| target.name.known()) else { continue };
            let kind = target.and_then(|target| target.kind.known()).map_or("Deployment", String::as_str);
            if scales(&autoscaler) {
                namesakes.autoscalers.entry((kind.to_owned(), name.clone())).or_default().push(autoscaler.id);
            }
        }
        namesakes
    }
}

/// Whether two workloads of one name may be one application in two environments, by the images that they run. Every
/// second application has a `web`, and a name that is still to be filled in tells nothing.
pub(crate) fn may_run_the_same(one: &Object, other: &Object) -> bool {
    let (Some(ours), Some(theirs)) = (programs(one), programs(other)) else { return !one.name().is_empty() };
    let holds = |all: &[&str], some: &[&str]| some.iter().all(|word| all.contains(word));
    ours.iter().any(|one| theirs.iter().any(|other| holds(one, other) || holds(other, one)))
}

/// What the images of a workload are called, each in words; `None` where one is only known later.
fn programs(workload: &Object) -> Option<Vec<Vec<&str>>> {
    let Body::Workload(body) = &workload.body else { return None };
    let containers = body.template.as_ref()?.spec.containers.iter().filter(|container| !is_sidecar(container));
    let images = containers.map(|container| container.image().map(Image::parse).filter(|image| !image.is_to_fill_in()));
    let names: Vec<_> = images.map(|image| Some(name_everywhere(&image?))).collect::<Option<_>>()?;
    (!names.is_empty()).then_some(names)
}

/// What an image is called in every environment: `shop` of `example/shop-dev` and of `example/shop/prod`.
fn name_everywhere<'a>(image: &Image<'a>) -> Vec<&'a str> {
    let words = |part: &'a str| part.split(['-', '_', '.']).filter(|word| !is_of_environment(word)).collect::<Vec<_>>();
    image.repository.rsplit('/').map(words).find(|words| !words.is_empty()).unwrap_or_default()
}

/// How many replicas, if several, a kustomization sets for a workload.
fn replicas_set_by(kustomization: &Kustomization, workload: &Object) -> Option<(Span, i64)> {
    let set = kustomization.replicas.iter().filter(|set| set.name.known().is_some_and(|name| name == workload.name()));
    let set = set.filter_map(|set| set.count.set()).map(|count| (count.place(), count.value));
    let about = |patch: &&InlinePatch| {
        patch.name.known().is_some_and(|name| name == workload.name()) || patch.patch.value.contains(workload.name())
    };
    let patched = kustomization.patches.iter().filter(about).filter_map(|patch| {
        let (_, rest) = patch.patch.value.split_once("replicas")?;
        let number = rest.trim_start_matches(|c: char| !c.is_ascii_digit());
        let digits = number.find(|c: char| !c.is_ascii_digit()).unwrap_or(number.len());
        Some((patch.patch.place(), number.get(..digits)?.parse().ok()?))
    });
    set.chain(patched).find(|(_, replicas)| *replicas >= 2)
}
