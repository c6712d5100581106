//! Proxies that a mesh puts beside an application, as far as annotations tell: how long they go on serving after the
//! pod's deletion.

use std::time::Duration;

use super::duration::go_duration;
use crate::cluster::numbers::sibling::keeping_lead;
use crate::cluster::signs::{blocks_of, values_of};
use crate::cluster::{Cluster, ContainerRef, DEFAULT_GRACE_PERIOD, Feature, Grace, WorkloadRef, whole_seconds};
use crate::model::{EnvVar, Label, Labels, PodTemplate, WorkloadKind};
use crate::policy::Version;
use crate::repair::Repair;
use crate::source::Span;

/// Istio's proxy in a regular container: it drains from its SIGTERM on, for 5 s unless told otherwise.
/// Source: istio/api `mesh/v1alpha1/proxy.proto`, `termination_drain_duration`.
const ISTIO_DRAIN: Duration = Duration::from_secs(5);
/// Istio 1.27 and later use a native sidecar from this version of Kubernetes on (istio#56428).
const ISTIO_NATIVE: Version = Version::new(1, 33);

const ISTIO_CONFIG: &str = "proxy.istio.io/config";
const WAITS: &str = "EXIT_ON_ZERO_ACTIVE_CONNECTIONS";
const LINKERD_WAIT: &str = "config.alpha.linkerd.io/proxy-wait-before-exit-seconds";

/// Dapr's sidecar stops answering the application at once, unless this says for how long it waits with that.
/// Source: dapr/docs `reference/arguments-annotations-overview.md`.
const DAPR_BLOCK: &str = "dapr.io/block-shutdown-duration";
const DAPR_STOP: &str = "dapr.io/graceful-shutdown-seconds";

/// How long a mesh's proxy goes on serving after the pod's deletion.
pub struct ProxyDrain {
    /// Whose it is.
    pub mesh: Mesh,
    /// How long.
    pub serves: Duration,
    /// Where that is written; `None`: it is the mesh's default.
    pub written: Option<Span>,
    /// Where the pod asks for the proxy, or that is written.
    pub place: Span,
    /// Whether a longer time is written where the mesh does not read it: at the workload, not at its pods.
    pub misplaced: bool,
    /// The version of the mesh from which on the proxy is a native sidecar here, which outlives the containers.
    pub until: Option<&'static str>,
    /// Whether the pod says that it is none.
    pub is_regular: bool,
}

/// How the proxies of a whole installation of Istio stop, unless their pods say otherwise.
#[derive(Copy, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MeshDefault {
    /// After this time.
    Drains(Duration),
    /// With their last connection, whatever time is written.
    Waits,
}

impl MeshDefault {
    /// What `defaultConfig` says in an `IstioOperator`, the values of istiod's chart or its ConfigMap, or a
    /// `ProxyConfig` without a selector.
    pub(in crate::cluster) fn of(text: &str) -> Option<Self> {
        const KEY: &str = "defaultConfig:";
        let written = || blocks_of(KEY, text).filter_map(Self::told_by).min();
        let installs = || text.contains("\nkind: IstioOperator") && !text.contains("profile: empty");
        let is_for_all = |it: &&str| it.contains("kind: ProxyConfig") && !it.contains("selector:");
        let of_resource = || text.split("\n---").filter(is_for_all).find_map(Self::told_by);
        text.contains(KEY)
            .then(written)
            .flatten()
            .or_else(|| text.contains("kind: ProxyConfig").then(of_resource)?)
            .or_else(|| installs().then_some(Self::Drains(ISTIO_DRAIN)))
    }

    fn told_by(config: &str) -> Option<Self> {
        if values_of(WAITS, config).any(|it| it == "true") {
            return Some(Self::Waits);
        }
        values_of("terminationDrainDuration", config).find(|it| !it.is_empty()).and_then(go_duration).map(Self::Drains)
    }
}

/// A mesh.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Mesh {
    /// Istio
    Istio,
    /// Linkerd
    Linkerd,
    /// Dapr
    Dapr,
}

impl Mesh {
    /// Its name.
    pub fn name(self) -> &'static str {
        match self {
            Self::Istio => "Istio",
            Self::Linkerd => "Linkerd",
            Self::Dapr => "Dapr",
        }
    }
}

impl Cluster<'_> {
    /// How long the mesh's proxy beside a workload's containers goes on serving; `None` when there is none, it is a
    /// native sidecar and so ends after them, it waits for the last connection, or that is not known.
    pub fn proxy_drain(&self, workload: WorkloadRef<'_>) -> Option<ProxyDrain> {
        self.proxy_drains(workload).next()
    }

    /// The same for each of them: Dapr's sidecar may run beside a mesh's.
    pub fn proxy_drains(&self, workload: WorkloadRef<'_>) -> impl Iterator<Item = ProxyDrain> + use<> {
        let by_hand = self
            .containers(workload)
            .any(|container| matches!(container.name(), "istio-proxy" | "linkerd-proxy") && self.has_hook(container));
        let pods = self
            .template_of(workload)
            .filter(|it| !by_hand && workload.is_long_running() && !it.annotations.incomplete);
        let of_mesh = pods.and_then(|pods| self.istio(pods, workload).or_else(|| self.linkerd(pods, workload)));
        of_mesh.into_iter().chain(pods.and_then(|pods| dapr(pods, workload)))
    }

    /// What to write so that a mesh's proxy outlives a container's delay. Istio's annotation may hold other settings, too.
    pub fn drain_advice(&self, workload: WorkloadRef<'_>, mesh: Mesh, delay: i64) -> String {
        let seconds = self.due_proxy_time(workload, mesh, delay);
        let configured = |template: &PodTemplate| template.annotations.get(ISTIO_CONFIG).is_some();
        match mesh {
            Mesh::Istio if self.template_of(workload).is_some_and(configured) => {
                format!("set `terminationDrainDuration: {seconds}s` in the pod's annotation `{ISTIO_CONFIG}`")
            }
            Mesh::Istio => {
                format!("annotate the pod with `{ISTIO_CONFIG}: '{{terminationDrainDuration: {seconds}s}}'`")
            }
            Mesh::Linkerd => format!("annotate the pod with `{LINKERD_WAIT}: \"{seconds}\"`"),
            Mesh::Dapr => {
                let behind = self.template_of(workload).and_then(|it| it.annotations.value(DAPR_STOP)?.parse().ok());
                let ends = behind.map(|behind| seconds.saturating_add(behind));
                let late = ends.filter(|ends| self.grace_of(workload).is_some_and(|it| it.seconds < *ends));
                let grace =
                    late.map(|ends| format!(", and set `terminationGracePeriodSeconds: {}`", ends.saturating_add(5)));
                format!("annotate the pod with `{DAPR_BLOCK}: {seconds}s`{}", grace.unwrap_or_default())
            }
        }
    }

    /// For how long a mesh's proxy should go on beside a delay.
    fn due_proxy_time(&self, workload: WorkloadRef<'_>, mesh: Mesh, delay: i64) -> i64 {
        let enough = delay.saturating_add(self.thresholds.recommended_drain);
        match (self.grace_of(workload).filter(|grace| grace.seconds <= enough), mesh) {
            // There is less time than that. Linkerd's proxy ends gracefully after its wait, Istio's at once.
            (Some(grace), Mesh::Istio) if delay < grace.seconds => grace.seconds,
            (Some(_), Mesh::Linkerd | Mesh::Dapr) => delay,
            _ => enough,
        }
    }

    /// For how long Dapr's sidecar waits, and then lets the requests of a workload finish, where its pods say so.
    /// Source: <https://docs.dapr.io/reference/api/shutdown_api/>
    pub fn stop_time_of_dapr(&self, workload: WorkloadRef<'_>) -> Option<(u32, Span)> {
        let annotations = &self.template_of(workload)?.annotations;
        switched_on(annotations, "dapr.io/enabled")?;
        let told = annotations.get(DAPR_STOP)?;
        let blocks = annotations.value(DAPR_BLOCK).filter(|_| !watches_application(annotations));
        let blocks = blocks.and_then(go_duration).unwrap_or_default();
        Some((u32::try_from(blocks.as_secs()).ok()?.checked_add(told.value.known()?.parse().ok()?)?, told.place()))
    }

    /// For how long Istio's proxy drains behind a hook of its own, where its pods say so.
    pub(in crate::cluster) fn drain_behind_hook(&self, container: ContainerRef<'_>) -> Option<(Duration, Span)> {
        let workload = (container.name() == "istio-proxy" && self.has_hook(container)).then_some(container.workload)?;
        let drain = self.istio(self.template_of(workload)?, workload)?;
        Some((drain.serves, drain.written?))
    }

    /// A repair that makes a container wait, and with it Dapr's sidecar. What other proxies do depends on their version.
    pub(in crate::cluster) fn with_proxy(&self, repair: Repair, container: ContainerRef<'_>, delay: i64) -> Repair {
        let workload = container.workload;
        let Some(drain) = self.proxies_caught_up(container, delay).last() else { return repair };
        let repair = repair.risky_if(true);
        let annotations = self.template_of(workload).and_then(|template| template.annotations.block.as_ref());
        let due = self.due_proxy_time(workload, drain.mesh, delay);
        match annotations.filter(|_| drain.mesh == Mesh::Dapr && whole_seconds(drain.serves) < due) {
            Some(annotations) => repair.set(annotations.span, &[DAPR_BLOCK], format!("{due}s")),
            None => repair,
        }
    }

    /// The proxies that would be gone before a container that waits for so long, or hardly outlast it any more.
    fn proxies_caught_up(&self, container: ContainerRef<'_>, delay: i64) -> impl Iterator<Item = ProxyDrain> {
        let so_far = self.serves_for(container).map_or(0, whole_seconds);
        self.proxy_drains(container.workload).filter(move |drain| {
            let serves = whole_seconds(drain.serves);
            serves < keeping_lead(delay, serves.saturating_sub(so_far))
        })
    }

    /// What to write to delay the stop signal of a container, and that of the mesh's proxy beside it, which would be gone too
    /// soon then.
    pub fn delay_advice_with_proxy(&self, container: ContainerRef<'_>) -> String {
        self.advice_with_proxy(container, self.delay_advice(container), self.due_delay(container))
    }

    /// Any advice that lets a container wait for so long, with that for such a proxy.
    pub fn advice_with_proxy(&self, container: ContainerRef<'_>, advice: String, delay: i64) -> String {
        let short = self
            .proxies_caught_up(container, delay)
            .filter(|it| whole_seconds(it.serves) < self.due_proxy_time(container.workload, it.mesh, delay));
        short.fold(advice, |advice, drain| {
            let more = self.drain_advice(container.workload, drain.mesh, delay);
            match drain.until {
                Some(version) => format!("{advice}, and before {} {version} {more}", drain.mesh.name()),
                None => format!("{advice}, and {more}"),
            }
        })
    }

    /// The regular container that serves on the longest, but for the proxies themselves.
    pub fn slowest_to_stop<'c>(&'c self, workload: WorkloadRef<'c>) -> Option<(ContainerRef<'c>, Duration)> {
        let containers = self.containers(workload).filter(|it| !matches!(it.name(), "istio-proxy" | "linkerd-proxy"));
        containers.filter_map(|it| Some((it, self.serves_for(it)?))).max_by_key(|(_, delay)| *delay)
    }

    /// Whether a proxy that serves for so long is only ended by SIGKILL.
    pub fn outlasts(&self, drain: &ProxyDrain, grace: Grace) -> bool {
        // Istio's ends at once after its time, so that it needs none behind that.
        let is_just_in_time = drain.mesh == Mesh::Istio && drain.serves == grace.duration();
        drain.written.is_some() && drain.serves >= grace.duration() && !is_just_in_time
    }

    /// For how long Istio's proxy drains where its pod does not say; `None` where it waits for its last connection.
    pub(in crate::cluster) fn usual_istio_drain(&self) -> Option<Duration> {
        match self.owner.mesh {
            None => Some(ISTIO_DRAIN),
            // Less is mostly for a cluster on which tests are to end soon.
            Some(MeshDefault::Drains(time)) => Some(time.max(ISTIO_DRAIN)),
            Some(MeshDefault::Waits) => None,
        }
    }

    fn istio(&self, template: &PodTemplate, workload: WorkloadRef<'_>) -> Option<ProxyDrain> {
        let annotations = &template.annotations;
        let asked = |labels: &Labels, key, value| labels.value(key).is_some_and(|known| known == value);
        let inject = "sidecar.istio.io/inject";
        let proxy = self.containers(workload).find(|container| container.name() == "istio-proxy");
        let is_written = proxy.is_some_and(|it| it.container.image().is_some_and(|image| image != "auto"));
        // Beside an application, `image: auto` only adds to the sidecar that is injected.
        let is_gateway = is_written
            || proxy.is_some()
                && (self.containers(workload).count() == 1
                    || annotations.value("inject.istio.io/templates").is_some_and(|it| it.contains("gateway")));
        let above = workload.object.namespace().and_then(|name| self.namespace_near(name, workload.object));
        let of_namespace = |key| above?.metadata.labels.value(key);
        // That counts before whatever a pod asks for.
        let is_switched_off = !is_gateway && of_namespace("istio-injection") == Some("disabled");
        let refused = !is_written && (asked(annotations, inject, "false") || asked(&template.labels, inject, "false"))
            || is_switched_off;
        // No proxy is added in ambient mode, or on the network of the node.
        let mode = template.labels.value("istio.io/dataplane-mode").or_else(|| of_namespace("istio.io/dataplane-mode"));
        let is_wanted = [annotations, &template.labels].iter().any(|it| asked(it, inject, "true"))
            || of_namespace("istio-injection").or_else(|| of_namespace("istio.io/rev")).is_some()
            || template.labels.get("istio.io/rev").is_some();
        let is_left_out =
            !is_gateway && (mode == Some("ambient") && !is_wanted || template.spec.host_network.known() == Some(&true));
        let waits = |it: &EnvVar| it.name == WAITS && it.value.as_deref() == Some("true");
        if is_left_out || proxy.is_some_and(|it| it.env.iter().any(waits)) {
            return None;
        }
        if refused || asked(annotations, "sidecar.istio.io/nativeSidecar", "true") {
            return None;
        }
        let is_told = self.owner.installed.has_native_istio().filter(|_| !is_gateway);
        let is_regular = asked(annotations, "sidecar.istio.io/nativeSidecar", "false") || is_told == Some(false);
        let version = istio_version(template, of_namespace("istio.io/rev"))
            .or_else(|| self.owner.installed.has_recent_istio().then_some(27));
        let may_be_native = self.kubernetes() >= ISTIO_NATIVE && !is_regular && version.is_none_or(|minor| minor >= 27);
        if may_be_native && version.is_some() && !is_gateway || is_told == Some(true) && !is_regular {
            return None;
        }
        let until = (may_be_native && !is_gateway).then_some("1.27");
        if let Some(label) = annotations.get(ISTIO_CONFIG) {
            let config: serde_yaml::Value = serde_yaml::from_str(label.value.known()?).ok()?;
            let metadata = config.get("proxyMetadata");
            let waits = metadata.and_then(|metadata| metadata.get(WAITS));
            let waits = waits.map_or(self.owner.mesh == Some(MeshDefault::Waits), |waits| {
                waits.as_bool() == Some(true) || waits.as_str() == Some("true")
            });
            let drain = config.get("terminationDrainDuration");
            if waits {
                return None;
            }
            if let Some(drain) = drain {
                let place = label.value.place()?;
                let serves = go_duration(drain.as_str()?)?;
                return Some(ProxyDrain { until, ..ProxyDrain::written(Mesh::Istio, serves, place) });
            }
        }
        let serves = self.usual_istio_drain()?;
        let asks = [annotations, &template.labels].into_iter().find_map(|labels| {
            labels.get(inject).filter(|label| label.value.known().is_some_and(|value| value == "true"))
        });
        let asks = asks.or_else(|| template.labels.get("istio.io/rev").filter(|_| !is_gateway));
        let is_for_all = of_namespace("istio-injection") == Some("enabled");
        let asks = asks.or_else(|| annotations.get("sidecar.istio.io/nativeSidecar").filter(|_| is_for_all));
        let unread = unread(workload, ISTIO_CONFIG, &["terminationDrainDuration", WAITS]);
        let place = unread.or_else(|| asks.filter(|_| !may_be_native)?.value.place())?;
        Some(ProxyDrain { until, is_regular, ..ProxyDrain::by_default(Mesh::Istio, serves, place, unread.is_some()) })
    }

    fn linkerd(&self, template: &PodTemplate, workload: WorkloadRef<'_>) -> Option<ProxyDrain> {
        let annotations = &template.annotations;
        // Whatever a Namespace asks for, its pods get.
        let above = workload.object.namespace().and_then(|name| self.namespace_near(name, workload.object));
        let get = |key| annotations.get(key).or_else(|| above?.metadata.annotations.get(key));
        let asked = |key, value| get(key).is_some_and(|label| label.value.known().is_some_and(|known| known == value));
        let native = [
            "config.alpha.linkerd.io/proxy-enable-native-sidecar",
            "config.beta.linkerd.io/proxy-enable-native-sidecar",
            "config.linkerd.io/proxy-enable-native-sidecar",
        ];
        if asked("linkerd.io/inject", "disabled") || native.iter().any(|key| asked(key, "true")) {
            return None;
        }
        // The releases that were called stable ended with 2.14.
        let is_old = annotations.value("config.linkerd.io/proxy-version").is_some_and(|it| it.starts_with("stable-2."));
        let is_regular = is_old || native.iter().any(|key| asked(key, "false"));
        // Linkerd 2.20 uses native sidecars where Kubernetes has them (linkerd2#15267).
        let until = (self.has(Feature::NativeSidecars) && !is_regular).then_some("2.20");
        let asks = get("linkerd.io/inject").filter(|_| asked("linkerd.io/inject", "enabled"));
        if let Some(label) = annotations.get(LINKERD_WAIT).or_else(|| asks.and(get(LINKERD_WAIT))) {
            let place = label.value.place()?;
            let serves = Duration::from_secs(label.value.known()?.trim().parse().ok()?);
            return Some(ProxyDrain { until, ..ProxyDrain::written(Mesh::Linkerd, serves, place) });
        }
        let (asks, unread) = (asks?, unread(workload, LINKERD_WAIT, &[]));
        let place = unread.or_else(|| asks.value.place())?;
        Some(ProxyDrain {
            until,
            is_regular,
            ..ProxyDrain::by_default(Mesh::Linkerd, Duration::ZERO, place, unread.is_some())
        })
    }
}

impl ContainerRef<'_> {
    /// Whether Istio fills it in as a gateway, with a readiness probe.
    /// Source: istio `manifests/charts/istio-control/istio-discovery/files/gateway-injection-template.yaml`.
    pub fn gets_probe(&self) -> bool {
        self.name() == "istio-proxy" && self.container.image() == Some("auto")
    }
}

impl ProxyDrain {
    fn written(mesh: Mesh, serves: Duration, place: Span) -> Self {
        Self { mesh, serves, written: Some(place), place, misplaced: false, until: None, is_regular: false }
    }

    fn by_default(mesh: Mesh, serves: Duration, place: Span, misplaced: bool) -> Self {
        Self { mesh, serves, written: None, place, misplaced, until: None, is_regular: false }
    }
}

/// The minor version of the Istio that pods ask for, by the image of their proxy or by a revision such as `1-24-2`.
fn istio_version(template: &PodTemplate, of_namespace: Option<&str>) -> Option<u32> {
    let tag = template.annotations.value("sidecar.istio.io/proxyImage").and_then(|image| image.rsplit(':').next());
    let mut parts =
        tag.or(of_namespace).or_else(|| template.labels.value("istio.io/rev")).unwrap_or("").split(['.', '-']);
    parts.next().filter(|major| *major == "1").and(parts.next())?.parse().ok()
}

/// Where a workload has an annotation with one of some words that only its pods are asked for.
fn unread(workload: WorkloadRef<'_>, key: &str, words: &[&str]) -> Option<Span> {
    let label = workload.object.metadata.annotations.get(key).filter(|_| workload.kind != WorkloadKind::Pod)?;
    let value = label.value.known()?;
    let tells = words.is_empty() || words.iter().any(|word| value.contains(word));
    label.value.place().filter(|_| tells)
}

fn dapr(template: &PodTemplate, workload: WorkloadRef<'_>) -> Option<ProxyDrain> {
    let annotations = &template.annotations;
    let is_native = switched_on(annotations, "dapr.io/enable-native-sidecar").is_some();
    let asks = switched_on(annotations, "dapr.io/enabled").filter(|_| !is_native)?;
    if let Some(label) = annotations.get(DAPR_BLOCK) {
        let drain = ProxyDrain::written(Mesh::Dapr, go_duration(label.value.known()?)?, label.value.place()?);
        let grace = template.spec.grace_period.or(DEFAULT_GRACE_PERIOD);
        let ends_with_application = watches_application(annotations) && Some(whole_seconds(drain.serves)) >= grace;
        return (!ends_with_application).then_some(drain);
    }
    let unread = unread(workload, DAPR_BLOCK, &[]);
    let place = unread.or_else(|| asks.value.place())?;
    Some(ProxyDrain::by_default(Mesh::Dapr, Duration::ZERO, place, unread.is_some()))
}

/// Whether Dapr's sidecar waits only until the application is gone, where that is sooner.
/// Source: dapr/docs pull request 3893.
fn watches_application(annotations: &Labels) -> bool {
    switched_on(annotations, "dapr.io/enable-app-health-check").is_some()
}

/// An annotation of Dapr's, if it takes that for true. Source: dapr/kit, `IsTruthy`.
fn switched_on<'l>(annotations: &'l Labels, key: &str) -> Option<&'l Label> {
    let is_true = |value: &String| ["1", "on", "t", "true", "y", "yes"].iter().any(|it| value.eq_ignore_ascii_case(it));
    annotations.get(key).filter(|label| label.value.known().is_some_and(is_true))
}
