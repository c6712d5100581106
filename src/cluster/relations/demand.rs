//! Whether the owner of a project asks for availability at all.

use foldhash::{HashMap, HashSet};

use super::draft::has_no_address;
use super::purpose::{Purpose, Purposes};
use crate::cluster::platform::data::{AT_HOME, holds};
use crate::cluster::platform::image::Image;
use crate::cluster::{Of, WorkloadRef};
use crate::join::{Join, both};
use crate::model::{Body, Container, Object, Workload};

/// How many workloads tell something about their owner.
const SEVERAL: usize = 4;

/// What the owner of a project asks for.
#[derive(Copy, Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::cluster) enum Demand {
    /// What each manifest says.
    #[default]
    AsWritten,
    /// Hardly any availability: a way in from outside then says little.
    Little,
    /// Nothing yet: nobody has said where clients are to find it.
    Nothing,
    /// Nothing that may not be away for a moment: it serves a family.
    AtHome,
}

impl Demand {
    /// What all that is written in a project tells, and the names of what Helm installs: with its addresses, and
    /// without them.
    pub(in crate::cluster) fn of<'o>(
        tellers: &Tellers<'o>,
        releases: impl Iterator<Item = &'o str>,
        purposes: &Purposes,
        join: Join<'_>,
    ) -> (Self, Self) {
        let releases: Vec<&str> = releases.collect();
        let is_elsewhere = || (is_at_home(&tellers.workloads, &releases), has_no_address(tellers, purposes));
        let asks_for_little = || asks_for_little(tellers.workloads.iter().chain(&tellers.others).copied(), purposes);
        let ((is_at_home, has_no_address), asks_for_little) = both(join, is_elsewhere, asks_for_little);
        let by_workloads = if asks_for_little { Self::Little } else { Self::AsWritten };
        if is_at_home {
            (Self::AtHome, Self::AtHome)
        } else if is_reached_at_home(tellers.ways_in.iter().copied()) {
            (Self::AtHome, by_workloads)
        } else if has_no_address {
            (Self::Nothing, by_workloads)
        } else {
            (by_workloads, by_workloads)
        }
    }
}

/// What is written in a project, by what it can tell. An editor asks for all of it at each key press, and to look at an
/// object costs more than to look at what it says.
#[derive(Default)]
pub(in crate::cluster) struct Tellers<'o> {
    pub(in crate::cluster) workloads: Vec<&'o Object>,
    /// Where clients come in.
    pub(in crate::cluster) ways_in: Vec<&'o Object>,
    pub(in crate::cluster) others: Vec<&'o Object>,
}

impl<'o> Tellers<'o> {
    pub(in crate::cluster) fn by(objects: impl Iterator<Item = &'o Object>) -> Self {
        let mut tellers = Self::default();
        for object in objects {
            let of_its_kind = match object.body {
                Body::Workload(_) => &mut tellers.workloads,
                Body::Route(_) | Body::Service(_) => &mut tellers.ways_in,
                _ => &mut tellers.others,
            };
            of_its_kind.push(object);
        }
        tellers
    }
}

/// Whether clients come in by names alone that only a home network knows, or a machine.
pub(in crate::cluster) fn is_reached_at_home<'o>(objects: impl Iterator<Item = &'o Object>) -> bool {
    let mut is_found = false;
    for object in objects {
        match &object.body {
            Body::Route(route) if route.ends_at_proxy() => {}
            Body::Route(route) if route.is_at_home() => is_found = true,
            Body::Route(_) => return false,
            Body::Service(service) if service.has_balancer() => return false,
            _ => {}
        }
    }
    is_found
}

/// What the owner of a project does for its workloads, which he knows by their names.
#[derive(Copy, Clone, Debug, Default)]
pub(in crate::cluster) struct Care {
    /// Whether there are several: not all of them matter alike.
    pub(in crate::cluster) has_several: bool,
    /// Whether there are budgets for most of them.
    pub(in crate::cluster) guards_most: bool,
    /// Whether most have a hook before their stop.
    pub(in crate::cluster) delays_most: bool,
    /// Whether most of several are switched off.
    pub(in crate::cluster) parks_most: bool,
}

impl Care {
    pub(in crate::cluster) fn of<'o>(objects: impl Iterator<Item = &'o Object>) -> Self {
        let (mut all, mut delayed, mut budgets) = (HashSet::default(), HashSet::default(), HashSet::default());
        let mut parked = HashSet::default();
        for object in objects {
            match &object.body {
                Body::Workload(workload) if is_complete(workload) => {
                    all.insert(object.name());
                    parked.extend((workload.replicas.known() == Some(&0)).then(|| object.name()));
                    let containers = workload.template.iter().flat_map(|template| &template.spec.containers);
                    if containers.filter_map(|it| it.lifecycle.as_ref()).any(|it| it.pre_stop.is_some()) {
                        delayed.insert(object.name());
                    }
                }
                Body::Budget(_) => {
                    budgets.insert(object.name());
                }
                _ => {}
            }
        }
        let are_most = |some: &HashSet<&str>| some.len() * 2 > all.len();
        let has_several = all.len() >= SEVERAL;
        let parks_most = has_several && are_most(&parked);
        Self { has_several, guards_most: are_most(&budgets), delays_most: are_most(&delayed), parks_most }
    }

    /// The same for a part of a project.
    pub(in crate::cluster) fn within(self, project: Self) -> Self {
        Self {
            has_several: self.has_several || project.has_several,
            guards_most: self.guards_most || project.guards_most,
            delays_most: self.delays_most || project.delays_most,
            parks_most: self.parks_most || project.parks_most,
        }
    }
}

/// Of how many programs of a project one is run at home, where it is a home's. Of a company's, or of a collection of
/// projects, it is far less.
const ONE_OF: usize = 50;

/// Whether programs that people run at home are more than a few of a project's.
fn is_at_home(workloads: &[&Object], releases: &[&str]) -> bool {
    let workloads = workloads.iter().filter_map(|object| match &object.body {
        Body::Workload(workload) => Some((object.name(), workload)),
        _ => None,
    });
    let names: HashSet<&str> = workloads.clone().map(|(name, _)| name).chain(releases.iter().copied()).collect();
    let templates = workloads.filter_map(|(_, workload)| workload.template.as_ref());
    let images = templates.flat_map(|template| &template.spec.containers).filter_map(Container::image);
    let programs = images.map(|image| Image::parse(image).name).chain(names.iter().copied());
    let at_home: HashSet<&str> = programs.filter(|name| holds(&AT_HOME, name)).collect();
    at_home.len() > 1 && at_home.len() * ONE_OF >= names.len()
}

/// Whether hardly any workload of a project is asked to stay available, in whatever environment: a home lab, or what
/// nobody has sent users to yet. A way in from outside then says little.
fn asks_for_little<'o>(objects: impl Iterator<Item = &'o Object>, purposes: &Purposes) -> bool {
    // By their names, since environments repeat them.
    let (mut all, mut asked) = (HashSet::default(), HashSet::default());
    let mut namespaces: HashMap<Option<&str>, Purpose> = HashMap::default();
    for object in objects.filter(|object| tells(object) && purposes.of_file(object.span) == Purpose::Use) {
        // Many objects share a namespace.
        if *namespaces.entry(object.namespace()).or_insert_with(|| purposes.of(object)) != Purpose::Use {
            continue;
        }
        match &object.body {
            Body::Workload(body) if (WorkloadRef { id: 0, object, body }).is_replicated() => {
                if is_complete(body) {
                    all.insert(object.name());
                }
                if is_asked(body) {
                    asked.insert(object.name());
                }
            }
            Body::Kustomization(kustomization) => {
                let several =
                    kustomization.replicas.iter().filter(|set| set.count.known().is_some_and(|count| *count > 1));
                asked.extend(several.filter_map(|set| set.name.known()).map(String::as_str));
            }
            Body::Autoscaler(body) if (Of { id: 0, object, body: body.as_ref() }).minimum() != Some(0) => {
                let target = body.target.as_ref().and_then(|target| target.name.known());
                asked.extend(target.map(String::as_str));
            }
            Body::Budget(_) => {
                asked.insert(object.name().trim_end_matches("-pdb"));
            }
            _ => {}
        }
    }
    all.len() >= SEVERAL && asked.len() * 3 < all.len()
}

/// Whether an object can tell anything about its owner.
fn tells(object: &Object) -> bool {
    let kinds =
        matches!(object.body, Body::Workload(_) | Body::Kustomization(_) | Body::Autoscaler(_) | Body::Budget(_));
    kinds && !object.metadata.owned
}

fn is_complete(workload: &Workload) -> bool {
    let containers = workload.template.as_ref().map(|template| &template.spec.containers);
    containers.into_iter().flatten().any(|container| container.named_image().is_some())
}

fn is_asked(workload: &Workload) -> bool {
    let spec = workload.template.as_ref().map(|template| &template.spec);
    workload.replicas.known().is_some_and(|replicas| *replicas > 1)
        || spec.is_some_and(|spec| !spec.spread.is_empty() || !spec.affinity.anti_required.is_empty())
}
