//! Whether somebody relies on a workload being available, by what its owner wrote.

use super::demand::Demand;
use super::purpose::{Purpose, is_for_users};
use crate::cluster::platform::data::{CONSOLES, holds};
use crate::cluster::platform::image::{Image, stands_aside};
use crate::cluster::{Cluster, ContainerRef, Distance, Of, StrategyKind, WorkloadRef};
use crate::finding::{Finding, Subject};
use crate::model::{Autoscaler, Budget, Container, Object, PodSpec, Route, Service, Storage, WorkloadKind};
use crate::source::Span;

/// What folders are called whose files were copied from their makers.
pub(crate) const OF_OTHERS: &[&str] = &["vendor", "vendored", "upstream", "third_party", "third-party", "cue.mod"];

/// A sign that somebody relies on a workload being available.
#[derive(Clone, Debug)]
pub struct Reliance {
    /// Where it is written.
    pub place: Span,
    /// What is written: `replicas: 3` in overlays/prod, as in a message.
    pub sign: String,
}

impl Reliance {
    /// What is written at a place.
    pub fn new(place: Span, sign: impl Into<String>) -> Self {
        Self { place, sign: sign.into() }
    }
}

impl Cluster<'_> {
    /// The clearest sign that somebody relies on a workload being available, here or in an overlay of the project. None
    /// where nothing tells, and none for a test, a trial, or what was put aside.
    pub fn reliance_on(&self, workload: WorkloadRef<'_>) -> Option<&Reliance> {
        let sign = || {
            // Who writes one pod behind a way in from outside mostly means one. A bare one is gone for good.
            let is_one = || workload.kind != WorkloadKind::Pod && self.replicas_of(workload).lowest == Some(1);
            let in_front = || if is_one() { self.sign_of_public(workload) } else { self.sign_in_front(workload) };
            let elsewhere = || self.sign_of_overlay(workload).or_else(in_front);
            let more = || elsewhere().or_else(|| self.sign_of_updates(workload));
            // A budget can only block the drain of one pod, or let it go.
            let guards_one = |sign: &Reliance| {
                is_one() && self.budgets_of(workload).any(|budget| budget.object.title() == sign.place)
            };
            let own = self.own_sign(workload).filter(|sign| !guards_one(sign));
            own.or_else(|| if self.can_wait(workload) { None } else { more() }).map(Box::new)
        };
        let known = self.reliances.get(workload.id as usize)?;
        known.get_or_init(|| if self.may_be_away(workload) { None } else { sign() }).as_deref()
    }

    /// The clearest sign that a workload of one pod is meant to have more. A way in from outside is none: who writes one
    /// pod behind it mostly means one. Neither is a strategy for updates, nor a budget that blocks: that is told by itself,
    /// with a second pod as one way out. Nor is any budget beside `Recreate`, by which two never run, or one
    /// that several single pods get as a matter of course.
    pub fn wish_for_several(&self, subject: Subject) -> Option<Reliance> {
        let workload = self.workload(subject.object()?)?;
        let more = || if self.can_wait(workload) { None } else { self.sign_of_overlay(workload) };
        let says_nothing = |sign: &Reliance| {
            let is_it = |budget: Of<'_, Budget>| budget.object.title() == sign.place;
            self.blocking_budgets(workload).any(is_it)
                || self.budgets_of(workload).any(is_it)
                    && (self.strategy_of(workload) == StrategyKind::Recreate || self.lets_single_pods_go(workload))
        };
        if self.may_be_away(workload) {
            None
        } else {
            self.own_sign(workload).filter(|sign| !says_nothing(sign)).or_else(more)
        }
    }

    /// Whether so many budgets beside a workload have one pod, and let it go, that they only say that no drain has to wait.
    fn lets_single_pods_go(&self, workload: WorkloadRef<'_>) -> bool {
        const SEVERAL: usize = 3;
        let beside = self.all_budgets().filter(|it| self.distance(it.object, workload.object) <= Distance::Folder);
        let numbers = beside.filter_map(|budget| self.budget_at_minimum(budget));
        numbers.filter(|it| (it.expected, it.allowed) == (1, 1)).nth(SEVERAL - 1).is_some()
    }

    /// Whether a budget is all that asks for a second pod of a workload. That does not say that two may run: what has to be
    /// alone is often guarded by one.
    pub(crate) fn is_only_guarded(&self, subject: Subject) -> bool {
        let Some(workload) = subject.object().and_then(|id| self.workload(id)) else { return false };
        let is_spread = |spec: &PodSpec| !spec.spread.is_empty() || !spec.affinity.anti_required.is_empty();
        self.budgets_of(workload).next().is_some()
            && !self.template_of(workload).is_some_and(|template| is_spread(&template.spec))
            && !self.elects_leader(workload)
            && self.sign_of_overlay(workload).is_none()
    }

    /// The way by which clients from outside come to a workload in production, which any drain may stop.
    pub fn public_way_to(&self, subject: Subject) -> Option<Reliance> {
        let workload = self.workload(subject.object()?)?;
        let counts = !self.may_be_away(workload)
            && !self.is_canary(workload)
            && self.blocking_budgets(workload).next().is_none();
        counts.then(|| self.sign_of_public(workload))?
    }

    /// Whether several pods of a workload answer clients from outside, so that one may go without any of them noticing.
    pub fn serves_public_with_several(&self, subject: Subject) -> bool {
        let workload = subject.object().and_then(|id| self.workload(id));
        workload.is_some_and(|it| self.replicas_of(it).lowest > Some(1) && self.sign_in_front(it).is_some())
    }

    fn blocking_budgets<'c>(&'c self, workload: WorkloadRef<'c>) -> impl Iterator<Item = Of<'c, Budget>> {
        self.budgets_of(workload).filter(|budget| self.budget_at_minimum(*budget).is_some_and(|it| it.allowed == 0))
    }

    /// Whether the owner of a workload has done more for it than to ask for several pods, where so many others are beside it
    /// that this does not say which of them matter.
    pub fn stands_out(&self, subject: Subject) -> bool {
        let Some(workload) = subject.object().and_then(|id| self.workload(id)) else { return false };
        let is_apart = || self.template_of(workload).is_some_and(|it| !it.spec.affinity.anti_required.is_empty());
        !self.owner.care.has_several
            || self.autoscalers_of(workload).any(|scaler| scales(&scaler))
            || self.budgets_of(workload).any(|budget| !budget.spares_none())
            || is_apart()
    }

    /// Says from which file of the project each place was built.
    pub(crate) fn hear_origins<'p>(&mut self, path: impl Fn(Span) -> &'p str) {
        let copied = self.all_workloads().filter(|it| is_of_others(*it, path(it.object.span)));
        self.of_others = copied.map(|workload| workload.id).collect();
    }

    /// Whether a finding is about a workload that was copied from its makers, and that no way from outside leads to.
    pub fn is_as_it_came(&self, finding: &Finding) -> bool {
        let Some(workload) = finding.subject.object().and_then(|id| self.workload(id)) else { return false };
        (self.of_others.contains(&workload.id) || is_of_others(workload, self.purposes.folder(finding.span)))
            && self.services_of(workload).all(|service| self.is_inside(service))
    }

    /// Whether a project has so many workloads that not all of them matter alike.
    pub fn has_many_workloads(&self) -> bool {
        self.owner.care.has_several
    }

    /// Whether the owner of a project guards most of its workloads by a budget, so that one without has been forgotten.
    pub fn guards_most(&self) -> bool {
        self.owner.care.guards_most
    }

    /// The same for hooks that run before a stop.
    pub fn delays_most(&self) -> bool {
        self.owner.care.delays_most
    }

    /// What a finding is about, if that is a workload that is there for its own sake: something elsewhere may say that
    /// somebody relies on it.
    pub(crate) fn open_subject(&self, finding: &Finding) -> Option<WorkloadRef<'_>> {
        let workload = self.workload(finding.subject.object()?)?;
        let is_open = workload.is_replicated() || workload.kind == WorkloadKind::Pod;
        (is_open && !self.may_be_away(workload) && !self.can_wait(workload)).then_some(workload)
    }

    /// The clearest sign in a workload and in what guards and scales it.
    pub(crate) fn sign_of_owner(&self, workload: WorkloadRef<'_>) -> Option<Reliance> {
        let sign = || self.own_sign(workload).or_else(|| self.sign_of_updates(workload));
        if self.may_be_away(workload) { None } else { sign() }
    }

    /// Whether a finding is about something that is there for its own sake, and not to be tried or tested.
    pub fn is_in_use(&self, finding: &Finding) -> bool {
        let object = finding.subject.object().and_then(|id| self.object(id));
        object.map_or_else(|| self.purposes.of_file(finding.span), |object| self.purpose_of(object)) == Purpose::Use
    }

    /// Whether a finding is about a workload that runs in what is called production.
    pub fn is_about_production(&self, finding: &Finding) -> bool {
        let workload = finding.subject.object().and_then(|id| self.workload(id));
        workload.is_some_and(|it| !self.may_be_away(it) && self.is_of_production(it.object))
    }

    /// Whether somebody would miss what a finding is about, were it away for a moment. Of what runs on every node, or does
    /// a piece of work, no manifest says who relies on it.
    pub fn is_missed(&self, finding: &Finding) -> bool {
        let Some(object) = finding.subject.object().and_then(|id| self.object(id)) else {
            return self.purposes.of_file(finding.span) == Purpose::Use;
        };
        let workload = finding.subject.object().and_then(|id| self.workload(id));
        match workload {
            Some(workload) if workload.is_replicated() || workload.kind == WorkloadKind::Pod => {
                self.reliance_on(workload).is_some()
            }
            Some(workload) if workload.is_per_node() => self.is_missed_on_nodes(workload),
            _ => self.purpose_of(object) == Purpose::Use && self.owner.demand != Demand::Nothing,
        }
    }

    /// Whether somebody would miss the pod of a node. Who only collects what there is to know about it starts again.
    fn is_missed_on_nodes(&self, workload: WorkloadRef<'_>) -> bool {
        let collects = || {
            self.exposure_of(workload).is_some_and(|exposure| {
                let is_inside = exposure.service.kind.known().is_none_or(|kind| kind == "ClusterIP");
                is_inside
                    && exposure.service.body.internal_traffic_policy.known().is_none_or(|policy| policy != "Local")
            }) && self.sign_of_owner(workload).or_else(|| self.sign_in_front(workload)).is_none()
        };
        // Nobody can ask an agent without a port for anything, unless by a socket in a folder of the node. A priority
        // says that it matters.
        let only_reports = || {
            let is_agent = |it: ContainerRef<'_>| it.ports.is_empty() && it.name().rsplit('-').next() == Some("agent");
            let is_plain = |spec: &PodSpec| {
                spec.priority_class.is_absent()
                    && !spec
                        .volumes
                        .iter()
                        .any(|it| matches!(it.storage, Storage::HostPath(_)) && !it.is_on_every_node())
            };
            self.services_of(workload).next().is_none()
                && self.containers(workload).all(is_agent)
                && self.template_of(workload).is_some_and(|template| is_plain(&template.spec))
        };
        let is_scraped = || workload.object.name().ends_with("node-exporter") && self.exposure_of(workload).is_none();
        !self.is_on_trial(workload) && !self.can_wait(workload) && !collects() && !only_reports() && !is_scraped()
    }

    /// Why somebody relies on what a finding is about, if that is a workload or one of its containers.
    pub fn reliance_on_subject(&self, subject: Subject) -> Option<&Reliance> {
        self.reliance_on(self.workload(subject.object()?)?)
    }

    /// Whether the file of a place is for a trial, whose data are made again. Those of a home lab are not.
    pub(crate) fn has_data_to_spare(&self, place: Span) -> bool {
        self.purpose_of_file(place) == Purpose::Trial && !self.purposes.is_of_home_lab(place)
    }

    /// What the file of a place is for.
    pub fn purpose_of_file(&self, place: Span) -> Purpose {
        self.purposes.of_file(place)
    }

    /// The folder of the file of a place.
    pub(crate) fn folder_of_file(&self, place: Span) -> &str {
        self.purposes.folder(place)
    }

    fn own_sign(&self, workload: WorkloadRef<'_>) -> Option<Reliance> {
        let scaler = self.autoscalers_of(workload).find(scales);
        let scaled = scaler.map(|scaler| Reliance::new(scaler.object.title(), format!("{} scales it", scaler.title())));
        scaled.or_else(|| self.sign_in_itself(workload))
    }

    fn sign_in_itself(&self, workload: WorkloadRef<'_>) -> Option<Reliance> {
        // Nobody runs the chart of one as it comes.
        let controller = self.containers(workload).find(|container| self.is_ingress_controller(*container));
        if let Some(controller) = controller.filter(|_| !self.awaits_values) {
            return Some(Reliance::new(controller.title(), "all that comes from outside comes through it"));
        }
        let replicas = self.replicas_of(workload);
        // Two of what can wait are no reason to look after it.
        let asked = replicas.declared.filter(|_| !self.can_wait(workload));
        if let Some(several) = asked.filter(|declared| *declared >= 2) {
            let place = workload.replicas.place().unwrap_or_else(|| workload.head());
            return Some(Reliance::new(place, format!("`replicas: {several}`")));
        }
        if let Some(usual) = workload.usual_replicas.as_ref().filter(|it| it.value >= 2 && !self.can_wait(workload)) {
            return Some(Reliance::new(usual.place(), format!("its Template has {} replicas by default", usual.value)));
        }
        let counts = |budget: &Of<'_, Budget>| self.purpose_of(budget.object) == Purpose::Use && !budget.spares_none();
        // A chart brings its budget along for whoever installs more pods.
        if let Some(budget) = self.budgets_of(workload).find(counts).filter(|_| !self.awaits_values) {
            return Some(Reliance::new(budget.object.title(), format!("{} guards it", budget.title())));
        }
        // Of one pod there is nothing to spread.
        let spec = self.template_of(workload).map(|template| &template.spec);
        let spec = spec.filter(|_| replicas.lowest != Some(1) && !self.can_wait(workload));
        let spread = spec.and_then(|spec| spec.spread.first().map(|spread| &spread.place));
        let apart = || spec.and_then(|spec| spec.affinity.anti_required.first().map(|term| &term.place));
        spread.or_else(apart).map(|place| Reliance::new(place.place(), "its pods are to be spread"))
    }

    /// A wish for updates during which no pod is missing, in production. For one pod elsewhere it is what nobody chose: the
    /// default comes to the same. What the cluster itself brings along is written as it comes.
    fn sign_of_updates(&self, workload: WorkloadRef<'_>) -> Option<Reliance> {
        let kept = workload.strategy.rolling.as_ref()?.keeps_all()?;
        let counts = workload.object.namespace() != Some("kube-system") && self.is_of_production(workload.object);
        counts.then(|| Reliance::new(kept.place(), "`maxUnavailable: 0`, no pod may be missing during an update"))
    }

    /// Whether nobody loses anything while it starts again: people look at it now and then, it collects what its clients keep
    /// until it is taken, or its owner lets any other pod take its place.
    fn can_wait(&self, workload: WorkloadRef<'_>) -> bool {
        let images = self.containers(workload).map(|container| container.container.named_image());
        let names: Vec<_> = images.map(|image| image.map(|image| Image::parse(image).name)).collect();
        let collects = || !names.is_empty() && names.iter().all(|name| name.is_some_and(stands_aside));
        names.iter().flatten().any(|name| holds(&CONSOLES, name))
            || self.containers(workload).any(|container| asks_for_console(container.container))
            || collects()
            || self.gives_way(workload)
    }

    /// Whether somebody has written more than it takes to start a workload: it has a probe, or belongs to production.
    fn is_looked_after(&self, workload: WorkloadRef<'_>) -> bool {
        self.containers(workload).any(|container| container.container.probes().next().is_some())
            || self.is_of_production(workload.object)
    }

    /// Whether an object belongs to what its folders, its file, its namespace or the end of its name call production.
    pub fn is_of_production(&self, object: &Object) -> bool {
        let end = object.name().rsplit('-').next().unwrap_or("");
        let names = [self.purposes.folder(object.span), object.namespace().unwrap_or(""), end];
        names.into_iter().any(is_for_users) || self.purposes.is_called_production(object.span)
    }

    /// A way in from outside of the cluster to what is called production.
    fn sign_of_public(&self, workload: WorkloadRef<'_>) -> Option<Reliance> {
        self.is_of_production(workload.object).then(|| self.sign_in_front(workload))?
    }

    /// A way in from outside of the cluster, but not to what can wait.
    fn sign_in_front(&self, workload: WorkloadRef<'_>) -> Option<Reliance> {
        let may_lead_in = |it: &Of<'_, Service>| !it.kind.is_absent() || self.routes_of(*it).next().is_some();
        let services = self.services_of(workload).filter(|it| may_lead_in(it) && self.sends_to(*it, workload));
        let found = services.into_iter().find_map(|service| {
            let is_asked_for = |route: &Of<'_, Route>| {
                let is_bound = route.object.kind.value == "TargetGroupBinding";
                let in_use = self.purpose_of(route.object) == Purpose::Use && !route.is_at_home();
                in_use && (is_bound || self.is_looked_after(workload))
            };
            if let Some(route) = self.routes_of(service).find(is_asked_for) {
                return Some(Reliance::new(route.object.title(), format!("{} leads clients to it", route.title())));
            }
            let kind = service.kind.set()?;
            let sign = match kind.value.as_str() {
                "LoadBalancer" => "has a load balancer",
                "NodePort" if self.is_of_production(service.object) && self.replicas_of(workload).lowest != Some(1) => {
                    "opens a port in production"
                }
                _ => return None,
            };
            Some(Reliance::new(kind.place(), format!("{} {sign}", service.title())))
        })?;
        // Where nearly all have one pod, several in production are a choice.
        let stands_out = || {
            self.owner.demand == Demand::Little
                && self.is_of_production(workload.object)
                && self.replicas_of(workload).lowest > Some(1)
        };
        ((!self.has_modest_owner() || stands_out()) && !self.can_wait(workload)).then_some(found)
    }
}

/// Whether an autoscaler wants pods to be there, and more than one of them when there is more to do.
pub(super) fn scales(autoscaler: &Of<'_, Autoscaler>) -> bool {
    autoscaler.minimum() != Some(0) && autoscaler.body.max.known().is_none_or(|most| *most > 1)
}

/// Whether a container asks people who they are before it lets them see a console: `--upstream=http://prometheus:9090`.
fn asks_for_console(container: &Container) -> bool {
    let is_proxy = container.image_name() == Some("oauth2-proxy");
    let upstreams =
        container.words().flatten().filter_map(|word| word.trim_start_matches('-').strip_prefix("upstream="));
    let mut hosts = upstreams.filter_map(|url| url.split_once("://")?.1.split(['.', ':', '/']).next()).peekable();
    is_proxy && hosts.peek().is_some() && hosts.all(|host| host.split('-').any(|word| holds(&CONSOLES, word)))
}

/// Whether the path of a workload leads through a folder for what others made, and not one that is called after it.
fn is_of_others(workload: WorkloadRef<'_>, path: &str) -> bool {
    path.split('/').any(|folder| OF_OTHERS.contains(&folder) && !workload.object.name().contains(folder))
}
