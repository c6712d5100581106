//! The index: who selects, guards and scales whom, and what defaults and percentages come to.
//!
//! It is built once, and it is the vocabulary of the rules: a rule never compares labels, resolves a default or a
//! percentage, or looks for another object itself.

mod ask;
mod handles;
mod nearby;
mod numbers;
mod owner;
mod platform;
mod relations;
mod remedies;
mod signs;

use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};

pub use handles::{ContainerRef, Of, WorkloadRef};
pub use numbers::answers::{Idle, ProbeOf};
pub use numbers::arithmetic::{quorum_tolerance, whole_seconds};
pub(crate) use numbers::budget::always_lets_one_go;
pub use numbers::budget::{BudgetNumbers, Limit, Matched};
pub use numbers::countable::Uncountable;
pub use numbers::moving::{Reach, SharedClaim};
pub use numbers::node_local::{NodeGap, PolicyOf};
pub use numbers::quorum::{Even, Quorum};
pub use numbers::quota::Lack;
pub use numbers::replicas::{Floor, Replicas};
pub(crate) use numbers::resources::pod_requests;
pub use numbers::rollout::{DEFAULT_SCALE_DOWN_DELAY, ProgressDeadline, RolloutNumbers, SlowestStart, StrategyKind};
pub use numbers::several_down::SeveralDown;
pub use numbers::shutdown::Grace;
pub(crate) use numbers::shutdown::{DEFAULT_GRACE_PERIOD, LEAST_STOP_SECONDS};
pub use numbers::sibling::EarlySibling;
pub use numbers::spread::{Uncounted, Unspread};
pub use numbers::stop_time::StopTime;
pub use numbers::surge::{HeldClaim, Topology};
pub use numbers::twice::{Need, Obstacle, Twice};
pub(crate) use platform::alone::{BY_CHART, BY_COMMENT};
pub use platform::argo::InvalidSpec;
pub(crate) use platform::beside::Beside;
#[cfg(feature = "cli")]
pub(crate) use platform::beside::loads_image;
pub use platform::beside::{is_dockerfile, is_java_build, is_script};
pub(crate) use platform::budgets::makes_budgets;
pub use platform::deaf::{DeafProgram, Interpreter};
pub use platform::evict::{MisplacedEvict, Veto};
pub use platform::features::{Availability, FEATURES, Feature};
pub use platform::image::Image;
pub(crate) use platform::image::is_to_fill_in;
pub(crate) use platform::load_balancer::{AUTO_MODE_GATE, GATE};
pub use platform::load_balancer::{Deregistration, DirectTarget, NodeCheck};
#[cfg(feature = "cli")]
pub(crate) use platform::made::{too_old, with_minor};
pub use platform::mesh::{Mesh, ProxyDrain};
pub(crate) use platform::own_image::{OwnImages, perhaps_own};
pub use platform::pin::Pin;
pub use platform::process::{Blocked, Process};
pub use platform::refusal::{AmountFault, BudgetRefusal, StrategyRefusal};
pub use platform::rejected::{Rejection, ServiceRejection, ZeroRejection};
pub use platform::repositories::{Command, Repositories, Repository, TooOld};
pub(crate) use platform::repositories::{Installer, is_pipeline};
pub use platform::served::Unserved;
pub use platform::shellless::Unstartable;
pub use platform::spot::Spot;
pub use platform::starter::Starter;
pub use platform::stores::{Data, Missed, Store};
pub use relations::audience::{PublishedBy, TOLERATE_UNREADY};
pub use relations::backends::LostPort;
pub(crate) use relations::environments::may_run_the_same;
pub use relations::exposure::Exposure;
pub(crate) use relations::kustomize::is_kustomization;
pub use relations::live::Moment;
pub(crate) use relations::live::seen as seen_in_cluster;
pub(crate) use relations::loose::{OF_RELEASE, labels_of, may_guard, may_scale};
pub use relations::members::MissedMember;
pub use relations::missed_target::MissedTarget;
pub use relations::mixed::{Strangeness, Stranger};
pub use relations::near_miss::NearMiss;
pub use relations::overlap::Overlap;
pub use relations::ports::{PortUser, UnknownPort, are_at_odds, is_quoted_number, may_stand_for, port_name_mistake};
pub use relations::purpose::Purpose;
pub(crate) use relations::purpose::{are_namesakes, is_for_users, speaks_for};
pub use relations::release::ReleaseLabel;
pub(crate) use relations::release::names_release;
pub(crate) use relations::reliance::OF_OTHERS;
pub use relations::reliance::Reliance;
pub use relations::scope::Distance;
pub use relations::select::Match;
pub use relations::server_side::ServerSideApplier;
pub use relations::webhooks::SelfBlocking;
pub(crate) use relations::{is_patch, is_whole};
pub(crate) use remedies::costly::names_data;
pub(crate) use remedies::delays::{BY_SLEEP, OTHER_IMAGE};
pub(crate) use remedies::evictions::{FOR_MINIMUM, NO_MINIMUM};
pub use remedies::selector::{select_new, select_old};
pub(crate) use remedies::updates::after_saving;
pub(crate) use remedies::woken::woken_field;
pub(crate) use remedies::{GRACE, is_grace};
pub use remedies::{allow, set_here, unquoted};
pub(crate) use signs::{Sign, blocks_of, values_of};

use crate::finding::Subject;
use crate::hook::Hook;
use crate::join::{Join, both, in_turn};
use crate::model::{ArgoSync, Body, Container, Object, Problem};
use crate::policy::{Thresholds, Version};
use crate::source::{SourceId, Sources, Span, is_among_chart_templates, to_u32};
use ask::{a_namespace, budget, route, service};
use owner::Owner;
use platform::process::Started;
use relations::Relations;
use relations::above::Above;
use relations::environments::Namesakes;
pub(crate) use relations::fellows::{Absent, MOST_BESIDE};
use relations::live::Dump;
use relations::lookup::Lookup;
pub(crate) use relations::purpose::{Purposes, are_other_places};
use relations::scope::ByFolder;

/// All objects of a run with their relations.
pub struct Cluster<'o> {
    kubernetes: Version,
    /// The oldest one that they may be applied to as well, where somebody says so.
    oldest: Option<Version>,
    /// Whether the user has named the version, which then counts more than what files say.
    pub(crate) names_version: bool,
    thresholds: Thresholds,
    objects: Vec<Applied<'o>>,
    all: ByKind,
    /// What rules go through.
    spoken_of: ByKind,
    problems: Vec<&'o Problem>,
    unused_ignores: Vec<Problem>,
    relations: Relations,
    /// Whether there are more objects than these.
    is_open: bool,
    /// Whether that changes none of these.
    is_only_added_to: bool,
    /// The workloads whose number of replicas an apply leaves as it is.
    left_scales: HashSet<u32>,
    /// Those that are to have one pod by the files that they were built from, and why.
    said_sole: HashMap<u32, &'static str>,
    /// Those that were built from a file of their makers.
    of_others: HashSet<u32>,
    /// What the files are for.
    purposes: Purposes,
    /// What was read from a cluster.
    dump: Dump,
    /// What the hooks of each object's containers do, by the number of the container; evaluated when first asked for.
    hooks: Vec<OnceLock<Vec<(u32, Hook)>>>,
    /// What Dockerfiles and scripts say of each object's containers.
    unwritten: Vec<OnceLock<Vec<platform::unwritten::Unwritten>>>,
    gists: platform::unwritten::Gists,
    /// The programs of each object's containers that do not know SIGTERM, alike: to find one takes reading its source code.
    deaf: Vec<OnceLock<Vec<(u32, DeafProgram)>>>,
    /// The container of each whose source code starts jobs by a clock, alike.
    clocks: Vec<OnceLock<Option<Span>>>,
    /// The number of the Service through which clients reach each workload, likewise.
    exposures: Vec<OnceLock<Option<u32>>>,
    /// The same for each of its regular containers.
    reached: Vec<OnceLock<Box<[Option<u32>]>>>,
    /// Whether Services send clients' traffic, by their numbers.
    traffic: Vec<OnceLock<bool>>,
    /// Why somebody relies on each workload, likewise.
    reliances: Vec<OnceLock<Option<Box<Reliance>>>>,
    namesakes: OnceLock<Namesakes>,
    /// The Services that admission webhooks ask.
    asked_by_webhooks: OnceLock<HashSet<u32>>,
    /// The workloads whose pods have to pass their own webhook.
    blocked_by_webhooks: OnceLock<HashSet<u32>>,
    /// By the names of Services, the workloads that are told them.
    callers: OnceLock<HashMap<String, Vec<u32>>>,
    /// What readiness probes ask of which program.
    probed_programs: OnceLock<remedies::readiness::ProbedPrograms>,
    /// The Namespaces, by their names.
    namespaces: OnceLock<HashMap<String, Vec<u32>>>,
    /// The workloads with an image from `localhost`.
    from_localhost: OnceLock<Vec<u32>>,
    /// The workloads whose selectors miss their own pods.
    mislabelled: OnceLock<Vec<u32>>,
    /// The workloads that an autoscaler may turn out to be for.
    scaled_later: OnceLock<HashSet<u32>>,
    /// The ServiceMonitors.
    monitors: OnceLock<ByFolder>,
    /// The APIServices.
    api_services: OnceLock<ByFolder>,
    /// Ingresses and routes.
    routes: OnceLock<ByFolder>,
    /// The ResourceQuotas.
    quotas: OnceLock<ByFolder>,
    /// Those that count budgets.
    quotas_of_budgets: OnceLock<ByFolder>,
    /// What quotas have too little of.
    lacks: OnceLock<numbers::quota::Lacks>,
    /// The workloads for whose updates a quota in another folder has no room.
    outgrowing: OnceLock<foldhash::HashSet<u32>>,
    /// The folders with an object in a version of the API that is gone, and the projects in which they have one.
    outdated_folders: OnceLock<HashMap<String, BTreeSet<String>>>,
    /// The kustomizations.
    kustomizations: OnceLock<ByFolder>,
    /// Whether one of them writes labels into selectors.
    labels_selectors: OnceLock<bool>,
    /// The workloads whose pods are on several nodes for certain.
    scattered: OnceLock<Vec<u32>>,
    /// Which of the problems are about fields that Kubernetes does not know.
    misspelled: OnceLock<Vec<usize>>,
    owner: Owner,
    /// Whether Helm has made these objects.
    is_chart: bool,
    /// Budgets of other kinds; found when first asked for.
    other_budgets: OnceLock<Vec<u32>>,
    /// Whether whoever installs it has to give values that are empty here.
    awaits_values: bool,
    /// What would be made of these objects, if it could be built.
    above: Above,
    /// How Argo CD is certainly told to apply a workload.
    own_syncs: HashMap<u32, Vec<ArgoSync>>,
    /// The workloads in plain files that Flux is not told of.
    beside_flux: HashSet<u32>,
    /// Made when first asked for, as these are.
    workloads_by_folder: OnceLock<ByFolder>,
    by_place: OnceLock<Vec<u32>>,
    custom_by_folder: OnceLock<ByFolder>,
    unread_by_folder: OnceLock<ByFolder>,
    /// The templates of workloads that keep running, by their names without the kind.
    unread_by_name: OnceLock<HashMap<String, Vec<u32>>>,
    /// Those that may be in any namespace have the empty one.
    workloads_by_namespace: OnceLock<HashMap<String, ByFolder>>,
    /// The numbers of all objects, sorted by kind and name.
    by_kind: OnceLock<Vec<u32>>,
    /// What tells KEDA's HTTP add-on to hold requests back.
    buffers: OnceLock<Vec<u32>>,
    lookup: OnceLock<Lookup>,
    /// What lies beside the manifests.
    beside: Option<Beside<'o>>,
    /// Who is process 1, by workload and container.
    entrypoints: OnceLock<HashMap<(u32, u32), Started>>,
    /// Keys of the pods' labels that name a domain.
    label_domains: OnceLock<HashSet<String>>,
    volumes: OnceLock<numbers::volumes::Volumes>,
    /// By workload, a budget that just misses its pods.
    stray_budgets: OnceLock<HashMap<u32, u32>>,
    /// The namespaces that more than one object names.
    shared_namespaces: OnceLock<foldhash::HashSet<String>>,
    /// The workloads that an autoscaler just misses.
    missed_workloads: OnceLock<foldhash::HashSet<u32>>,
    /// The workloads to which a Service sends the requests of others.
    taking_traffic: OnceLock<foldhash::HashSet<u32>>,
}

/// An object as it reaches the cluster.
enum Applied<'o> {
    AsWritten(&'o Object),
    /// By a kustomization, or as the controller that made it.
    Changed(Box<Object>),
}

impl Deref for Applied<'_> {
    type Target = Object;

    fn deref(&self) -> &Object {
        match self {
            Self::AsWritten(object) => object,
            Self::Changed(object) => object,
        }
    }
}

/// The numbers of objects that are not [`Body::Other`], so that nobody has to go through all of them for a few.
#[derive(Clone, Default)]
struct ByKind {
    /// The complete workloads.
    workloads: Vec<u32>,
    services: Vec<u32>,
    /// Whatever is neither.
    others: Vec<u32>,
}

impl ByKind {
    fn new(ids: impl IntoIterator<Item = u32>, objects: &[Applied<'_>], relations: &Relations) -> Self {
        let mut all = Self::default();
        for id in ids {
            let Some(object) = objects.get(id as usize) else { continue };
            match object.body {
                Body::Delivery(_) | Body::Flagger(_) | Body::Other => {}
                Body::Workload(_) => all.workloads.extend(relations.is_workload(id, object).then_some(id)),
                Body::Service(_) => all.services.push(id),
                _ => all.others.push(id),
            }
        }
        all
    }
}

impl<'o> Cluster<'o> {
    /// Builds the index from all objects of a run, sorted by file and place. Rules speak of all of them.
    pub fn new(sources: &Sources<'_>, objects: Vec<&'o Object>, problems: Vec<&'o Problem>) -> Self {
        Self::new_with(sources, objects, problems, &in_turn)
    }

    /// Builds the same index, where `join` can do two things at the same time.
    pub fn new_with(
        sources: &Sources<'_>,
        objects: Vec<&'o Object>,
        problems: Vec<&'o Problem>,
        join: Join<'_>,
    ) -> Self {
        Self::new_knowing(sources, objects, problems, &|| Purposes::new(sources), join)
    }

    /// Builds the same index, where somebody may know already what the files are for.
    pub(crate) fn new_knowing(
        sources: &Sources<'_>,
        objects: Vec<&'o Object>,
        problems: Vec<&'o Problem>,
        purposes: &(dyn Fn() -> Purposes + Sync),
        join: Join<'_>,
    ) -> Self {
        let dump = Dump::new(sources, &objects);
        let stand_ins = relations::live::stand_ins(&dump, &objects);
        // What kustomizations change are numbers of replicas and images, by which nothing is related.
        let ((changed, purposes), mut relations) = {
            let mut seen: Vec<&Object> = objects.clone();
            for (id, object) in &stand_ins {
                if let Some(place) = seen.get_mut(*id) {
                    *place = object;
                }
            }
            let beside = || (relations::kustomize::changed(sources, &seen), purposes());
            both(join, beside, || Relations::new(sources, &seen, join))
        };
        let mut objects: Vec<Applied<'o>> = objects.into_iter().map(Applied::AsWritten).collect();
        for (id, object) in stand_ins {
            if let Some(place) = objects.get_mut(id) {
                *place = Applied::Changed(Box::new(object));
            }
        }
        for (id, object) in changed.workloads {
            if let Some(place) = objects.get_mut(id) {
                *place = Applied::Changed(Box::new(object));
            }
        }
        relations.link_kustomizations(changed.links);
        let all = ByKind::new(0..to_u32(objects.len()), &objects, &relations);
        Self {
            kubernetes: Version::default(),
            oldest: None,
            names_version: false,
            thresholds: Thresholds::default(),
            spoken_of: all.clone(),
            all,
            hooks: objects.iter().map(|_| OnceLock::new()).collect(),
            unwritten: objects.iter().map(|_| OnceLock::new()).collect(),
            gists: platform::unwritten::Gists::default(),
            deaf: objects.iter().map(|_| OnceLock::new()).collect(),
            clocks: objects.iter().map(|_| OnceLock::new()).collect(),
            exposures: objects.iter().map(|_| OnceLock::new()).collect(),
            reached: objects.iter().map(|_| OnceLock::new()).collect(),
            traffic: objects.iter().map(|_| OnceLock::new()).collect(),
            reliances: objects.iter().map(|_| OnceLock::new()).collect(),
            namesakes: OnceLock::new(),
            asked_by_webhooks: OnceLock::new(),
            blocked_by_webhooks: OnceLock::new(),
            callers: OnceLock::new(),
            probed_programs: OnceLock::new(),
            namespaces: OnceLock::new(),
            is_chart: false,
            other_budgets: OnceLock::new(),
            awaits_values: false,
            above: Above::default(),
            owner: Owner::default(),
            own_syncs: HashMap::default(),
            beside_flux: HashSet::default(),
            mislabelled: OnceLock::new(),
            scaled_later: OnceLock::new(),
            monitors: OnceLock::new(),
            api_services: OnceLock::new(),
            routes: OnceLock::new(),
            from_localhost: OnceLock::new(),
            quotas: OnceLock::new(),
            quotas_of_budgets: OnceLock::new(),
            lacks: OnceLock::new(),
            outgrowing: OnceLock::new(),
            outdated_folders: OnceLock::new(),
            kustomizations: OnceLock::new(),
            labels_selectors: OnceLock::new(),
            scattered: OnceLock::new(),
            misspelled: OnceLock::new(),
            purposes,
            dump,
            workloads_by_folder: OnceLock::new(),
            by_place: OnceLock::new(),
            lookup: OnceLock::new(),
            custom_by_folder: OnceLock::new(),
            unread_by_folder: OnceLock::new(),
            unread_by_name: OnceLock::new(),
            beside: None,
            entrypoints: OnceLock::new(),
            label_domains: OnceLock::new(),
            volumes: OnceLock::new(),
            workloads_by_namespace: OnceLock::new(),
            by_kind: OnceLock::new(),
            buffers: OnceLock::new(),
            stray_budgets: OnceLock::new(),
            shared_namespaces: OnceLock::new(),
            missed_workloads: OnceLock::new(),
            taking_traffic: OnceLock::new(),
            objects,
            problems,
            unused_ignores: Vec::new(),
            relations,
            left_scales: HashSet::default(),
            is_open: false,
            is_only_added_to: false,
            said_sole: HashMap::default(),
            of_others: HashSet::default(),
        }
    }

    /// Says that there are more objects than these, of which nothing is known: what is not here may be among them.
    pub(crate) fn expect_more(&mut self, is_only_added_to: bool) {
        (self.is_open, self.is_only_added_to) = (true, is_only_added_to);
    }

    /// Says that Helm has made all of this of a chart.
    pub(crate) fn come_from_chart(&mut self) {
        self.is_chart = true;
    }

    /// Says that whoever installs this chart gives it more values.
    pub(crate) fn await_values(&mut self) {
        self.awaits_values = true;
    }

    /// Says which files nobody applies.
    pub(crate) fn put_aside(&mut self, is_left_over: impl Fn(SourceId) -> bool) {
        self.purposes.put_aside(is_left_over);
    }

    /// Says of which objects an apply leaves the number of replicas as it is in the cluster.
    pub(crate) fn leave_scales(&mut self, is_left: impl Fn(&Object) -> bool) {
        let workloads = self.all.workloads.iter().copied();
        let is_left = |id: &u32| self.objects.get(*id as usize).is_some_and(|object| is_left(object));
        self.left_scales = workloads.filter(is_left).collect();
    }

    /// Says which of the places of `replicas: 1` were built from one where more is forbidden, and by whom.
    pub(crate) fn hear_of_sole(&mut self, forbids_more: impl Fn(Span) -> Option<&'static str>) {
        let said =
            |it: WorkloadRef<'_>| Some((it.id, forbids_more(it.replicas.set().filter(|set| set.value == 1)?.place())?));
        self.said_sole = self.all_workloads().filter_map(said).collect();
    }

    /// Whether an object comes from a template of a chart, rendered or as it is written.
    pub fn is_of_chart(&self, object: &Object) -> bool {
        self.is_chart || is_among_chart_templates(self.purposes.folder(object.span))
    }

    /// Learns what lies beside the manifests.
    pub(crate) fn look_beside(&mut self, beside: Beside<'o>) {
        self.beside = Some(beside);
        self.entrypoints = OnceLock::new();
        self.unwritten.iter_mut().for_each(|known| *known = OnceLock::new());
        self.deaf.iter_mut().for_each(|programs| *programs = OnceLock::new());
        self.clocks.iter_mut().for_each(|clock| *clock = OnceLock::new());
    }

    /// Lets rules go only through the objects of some files, and whatever is related to one of them, at any number of
    /// steps. Findings in these files are the same as without; most of those elsewhere are missing.
    pub(crate) fn speak_of(&mut self, files: &BTreeSet<SourceId>, problems: Vec<&'o Problem>) {
        let seeds = (0..).zip(&self.objects).filter(|(_, object)| files.contains(&object.span.source));
        let reached = self.relations.reach(seeds.map(|(id, _)| id));
        self.spoken_of = ByKind::new(reached, &self.objects, &self.relations);
        self.speak_of_problems(problems);
    }

    /// Lets rules go only through some objects, and whatever is related to one of them. Answers with the places of all of
    /// these: findings there are the same as without.
    pub(crate) fn speak_around(&mut self, is_wanted: impl Fn(Span) -> bool) -> Vec<Span> {
        let seeds = (0..).zip(&self.objects).filter(|(_, object)| is_wanted(object.span));
        let reached = self.relations.reach(seeds.map(|(id, _)| id));
        let places = reached.iter().filter_map(|&id| Some(self.objects.get(id as usize)?.span)).collect();
        self.spoken_of = ByKind::new(reached, &self.objects, &self.relations);
        places
    }

    /// Says what could not be understood.
    pub(crate) fn speak_of_problems(&mut self, problems: Vec<&'o Problem>) {
        self.problems = problems;
        self.misspelled = OnceLock::new();
    }
}

impl Cluster<'_> {
    /// Takes over what holds where the manifests go.
    pub(crate) fn assume(&mut self, kubernetes: Version, thresholds: &Thresholds) {
        let before = self.has(Feature::NativeSleep);
        // Whether pods keep apart depends on the version.
        if kubernetes != self.kubernetes {
            self.scattered = OnceLock::new();
        }
        self.kubernetes = kubernetes;
        // What hooks do depends on it.
        if self.has(Feature::NativeSleep) != before {
            self.hooks.iter_mut().for_each(|hooks| *hooks = OnceLock::new());
        }
        self.thresholds = thresholds.clone();
    }

    /// Takes over from which version of Kubernetes on the manifests have to work.
    pub(crate) fn promise(&mut self, oldest: Option<Version>) {
        self.oldest = oldest;
    }

    /// Takes manifests that tests read for what somebody uses, or not.
    pub(crate) fn include_tests(&mut self, wanted: bool) {
        if self.purposes.include_tests(wanted) {
            self.reliances.iter_mut().for_each(|reliance| *reliance = OnceLock::new());
        }
    }

    /// Tells the last rule what the comments and annotations of ours are that had nothing to keep quiet.
    pub(crate) fn set_unused_ignores(&mut self, unused: Vec<Problem>) {
        self.unused_ignores = unused;
    }

    /// The name of the container that a finding is about.
    pub fn container_name(&self, subject: Subject) -> Option<String> {
        let Subject::Container(id, index) = subject else { return None };
        let workload = self.workload(id)?;
        let mut containers = self.containers(workload).chain(self.native_sidecars(workload));
        // Baselines know one without a name by an empty one.
        containers.find(|it| it.index == index).map(|it| it.name().replace(Container::UNNAMED, ""))
    }
}
