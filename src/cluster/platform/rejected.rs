//! What the API server refuses in a workload, beside its update strategy.
//! Source: kubernetes `pkg/apis/apps/validation/validation.go` and `pkg/apis/core/validation/validation.go`.

mod ingress;
mod required;
mod service;
mod values;

use std::collections::BTreeSet;

use self::required::Required;
pub use self::service::ServiceRejection;
use self::values::Invalid;
use crate::cluster::relations::select::{Match, matches};
use crate::cluster::{Cluster, Distance, Feature, Of, WorkloadRef, port_name_mistake};
use crate::model::{
    Actions, Autoscaler, AutoscalerKind, BARE_COLON, Body, Container, EnvVar, Field, Label, Labels, Object, PodSpec,
    PodTemplate, Probe, Problem, Selector, Spanned, Volume, WorkloadKind,
};
use crate::near::nearest;
use crate::source::Span;

/// Why the API server refuses a workload.
pub enum Rejection<'c> {
    /// It has no selector, or an empty one, where one is required. Its pods have these labels.
    NoSelector(Span, &'c Labels),
    /// Its selector has labels without `matchLabels`: where they are dropped, it is empty.
    FlatSelector(&'c Selector),
    /// Its selector does not match the labels of its own pods, which are written there.
    OtherSelector(&'c Selector, &'c Labels),
    /// A hook or a probe has no action, or a second one at this place.
    Actions(&'c Container, &'static str, Span, Actions),
    /// A liveness or startup probe asks for more than one success.
    Successes(&'c Container, &'static str, &'c Spanned<i64>),
    /// An init container that is no sidecar has hooks or probes.
    InitContainer(&'c Container, &'static str, Span),
    /// A port's name, and what is wrong with it.
    PortName(&'c Container, &'c Spanned<String>, &'static str),
    /// A name, of the object, of something in it or of what it refers to, with what no name may have.
    Name(&'c Spanned<String>),
    /// A container names a volume that the pod does not have; one that was probably meant.
    NoVolume(&'c Container, &'c Spanned<String>, Option<&'c str>),
    /// A container has no image. Another one of the pod was probably meant.
    NoImage(&'c Container, Option<&'c str>),
    /// Two ports of a container have one name: the second, and the first.
    SamePortName(&'c Container, &'c Spanned<String>, Span),
    /// On the network of its node, a `hostPort` is not the `containerPort`: the one, and the other.
    HostPort(&'c Spanned<i64>, i64),
    /// A volume is two things at once, by these fields.
    Volume(&'c Volume, &'c [Spanned<String>; 2]),
    /// A container requests more than its own limit: both, as written.
    Overrun(&'c Container, &'c [Spanned<String>; 2]),
    /// Its pods may not be restarted as this says; what may be written.
    RestartPolicy(&'c Spanned<String>, &'static str),
    /// A job does not say at this place what becomes of its pod when it fails.
    NoRestartPolicy(Span),
    /// Pods that are always made again have an `activeDeadlineSeconds` at this place.
    Deadline(Span),
    /// A part of its pods lacks a field that has no default.
    Required(Required),
    /// A field has a value that it does not take.
    Invalid(Invalid),
    /// A field of this name, a probe's `scheme` or a port's `protocol`, is not in capitals.
    Letters(&'static str, &'c Spanned<String>),
    /// A variable has a value by each of these fields.
    TwoValues(&'c EnvVar, [&'static str; 2]),
    /// An init container has the name of a regular one.
    SameName(&'c Spanned<String>),
}

impl Cluster<'_> {
    /// Why the API server refuses a workload. Nothing for what may be a patch, or get its labels from Kustomize.
    pub fn rejections<'c>(&'c self, workload: WorkloadRef<'c>) -> Vec<Rejection<'c>> {
        let body = workload.body;
        let group = workload.object.group();
        let Some(template) = body.template.as_ref().filter(|_| matches!(group, "" | "apps" | "batch" | "extensions"))
        else {
            return Vec::new();
        };
        // The owner of a pod in a cluster may be known by that pod alone.
        let selector =
            selector_rejection(workload).filter(|_| !self.may_be_labelled(workload) && !self.is_live(workload.id));
        let containers = template.spec.containers.iter();
        let pods = containers.chain(&template.spec.init_containers).flat_map(|container| {
            let mut found = Vec::new();
            if template.spec.init_containers.iter().any(|init| std::ptr::eq(init, container)) {
                found.extend(self.init_rejection(container));
                let is_taken = |name: &&Spanned<String>| {
                    !name.is_empty()
                        && template.spec.containers.iter().any(|it| it.name() == name.value && !it.image.is_absent())
                };
                found.extend(
                    container
                        .name
                        .set()
                        .filter(is_taken)
                        .filter(|_| !container.image.is_absent())
                        .map(Rejection::SameName),
                );
            }
            let named = container.name.set();
            found.extend(named.filter(|name| !is_label(name)).map(Rejection::Name));
            found.extend(action_rejections(container));
            found.extend(success_rejections(container));
            found.extend(port_rejections(container));
            found.extend(required::small_schemes(container).map(|it| Rejection::Letters("scheme", it)));
            let protocols = container.ports.iter().filter_map(|port| port.protocol.set());
            found.extend(
                protocols
                    .filter(|it| ["tcp", "udp"].contains(&it.as_str()))
                    .map(|it| Rejection::Letters("protocol", it)),
            );
            found.extend(container.env.iter().filter_map(|it| Some(Rejection::TwoValues(it, **it.rivals.as_ref()?))));
            found.extend(container.overrun.as_deref().map(|amounts| Rejection::Overrun(container, amounts)));
            found
        });
        let name = workload.object.metadata.name.set().filter(|name| !is_domain(name)).map(Rejection::Name);
        let volumes = template.spec.volumes.iter();
        let volumes = volumes.filter_map(|volume| Some(Rejection::Volume(volume, volume.rivals.as_deref()?)));
        let found = name.into_iter().chain(selector).chain(pods).chain(volumes).chain(reference_rejections(workload));
        let deadline = template.spec.active_deadline.set().filter(|_| selects_pods(workload.kind));
        let found = found.chain(restart_rejection(workload)).chain(deadline.map(|it| Rejection::Deadline(it.place())));
        let mut found: Vec<Rejection<'_>> = found.collect();
        if !self.may_be_completed(workload) {
            found.extend(values::invalid(workload, &template.spec).into_iter().map(Rejection::Invalid));
            found.extend(lacks(workload));
            found.extend(host_port_rejection(&template.spec));
            let is_explained = |it: &Required| {
                self.has_misspelled_field_in(workload.object.span)
                    || self.awaits_values && ["port", "topologyKey"].contains(&it.field)
            };
            found.extend(required::missing(&template.spec).filter(|it| !is_explained(it)).map(Rejection::Required));
        }
        found.retain(|rejection| match rejection {
            Rejection::Name(name) => !self.awaits_part(name),
            Rejection::NoImage(..) => !self.awaits_values,
            _ => true,
        });
        if found.is_empty() || self.may_be_patch(workload) { Vec::new() } else { found }
    }

    /// The selectors without `matchLabels` for which workloads are refused. Their labels are no news as unknown fields.
    pub fn flat_selectors(&self) -> impl Iterator<Item = Span> {
        let flat = self.workloads().filter(|workload| workload.selector.as_ref().is_some_and(|it| it.is_flat));
        flat.flat_map(|workload| self.rejections(workload)).filter_map(|rejection| match rejection {
            Rejection::FlatSelector(selector) => Some(selector.span),
            _ => None,
        })
    }

    fn init_rejection<'c>(&self, container: &'c Container) -> Option<Rejection<'c>> {
        // A placeholder may say `Always`.
        let is_plain = container.restart_policy.known().is_none_or(|policy| policy != "Always");
        if container.restart_policy.is_unknown() || !is_plain && self.has(Feature::NativeSidecars) {
            return None;
        }
        let probe = |name, probe: &'c Option<Box<Probe>>| Some((name, probe.as_ref()?.block.place()));
        let lifecycle = container.lifecycle.as_ref().map(|lifecycle| ("lifecycle", lifecycle.block.place()));
        let (field, place) = lifecycle
            .or_else(|| probe("readinessProbe", &container.readiness))
            .or_else(|| probe("livenessProbe", &container.liveness))
            .or_else(|| probe("startupProbe", &container.startup))?;
        Some(Rejection::InitContainer(container, field, place))
    }

    /// Whether a workload may only change another one: it has neither a selector nor labels, and a kustomization is near
    /// it, or there is a whole one of its name.
    pub(super) fn may_be_patch(&self, workload: WorkloadRef<'_>) -> bool {
        let has_selector = workload.body.selector.is_some() || !needs_selector(workload);
        let labels = workload.template.as_ref().map(|template| &template.labels);
        let fragment = !has_selector && labels.is_none_or(|labels| labels.entries.is_empty());
        fragment && self.has_kustomization_near(workload.object)
            || self.lookup().named(workload.object.name()).iter().filter_map(|&id| self.workload(id)).any(|other| {
                other.id != workload.id
                    && other.kind == workload.kind
                    && other.object.name() == workload.object.name()
                    && self.distance(other.object, workload.object) != Distance::File
            })
    }

    /// Whether something that is not here may add to a workload: patches, the operator that manages it, or for a Pod a
    /// webhook, which may do so before the API server looks at it. What is in a cluster was complete.
    pub(super) fn may_be_completed(&self, workload: WorkloadRef<'_>) -> bool {
        let manager = workload.object.metadata.labels.value("app.kubernetes.io/managed-by");
        let marks =
            |it: &PodTemplate| [&it.labels, &it.annotations].into_iter().flat_map(|it| &it.entries).any(is_for_webhook);
        self.is_open
            || self.above.are_there
            || self.is_live(workload.id)
            || manager.is_some_and(|manager| manager.contains("operator"))
            || workload.kind == WorkloadKind::Pod && workload.template.as_ref().is_some_and(marks)
            || self.has_kustomization_near(workload.object)
    }

    /// The names of objects, other than workloads, for which the API server refuses them.
    pub fn rejected_names(&self) -> impl Iterator<Item = (Of<'_, Object>, &Spanned<String>)> {
        self.objects().zip(0..).filter_map(|(object, id)| {
            let is_valid = match (&object.body, object.group()) {
                (Body::Service(_) | Body::Namespace(_), "") => is_label,
                (Body::Claim(_) | Body::Volume(_) | Body::ConfigMap(_), "")
                | (Body::Route(_), "networking.k8s.io" | "extensions")
                | (Body::Autoscaler(_), "autoscaling") => is_domain,
                _ => return None,
            };
            let name = object.metadata.name.set().filter(|name| !is_valid(name) && !self.awaits_part(name))?;
            // Kustomize gives a Namespace another name.
            let may_change = object.metadata.owned || self.has_kustomization_near(object);
            (!may_change).then_some((Of { id, object, body: object }, name))
        })
    }

    /// Whether a name has a gap where whoever installs the chart gives a value: `-web`, of `{{ .Values.name }}-web`.
    fn awaits_part(&self, name: &str) -> bool {
        self.awaits_values
            && name.split('.').any(|part| part.is_empty() || part.starts_with('-') || part.ends_with('-'))
    }

    /// Whether a value of the wrong type is one that whoever installs the chart has to give: it is empty so far.
    pub fn awaits_value_of(&self, problem: &Problem) -> bool {
        self.awaits_values && [" is the string \"\",", BARE_COLON].iter().any(|empty| problem.message.contains(empty))
    }

    /// Whether a name stands for one that whoever installs it has to give: `some_secret`, in a chart `someSecretName`.
    pub fn is_name_to_give(&self, name: &str) -> bool {
        let name = name.to_ascii_lowercase();
        name.starts_with("some_")
            || self.awaits_values
                && ["some", "my", "your", "change", "replace", "no-"].iter().any(|start| name.starts_with(start))
    }

    /// Whether Kustomize may give a workload the same labels in its selector and its pods: there is a kustomization near
    /// it, and one anywhere that does so.
    fn may_be_labelled(&self, workload: WorkloadRef<'_>) -> bool {
        let labels = |object: &Object| matches!(&object.body, Body::Kustomization(it) if it.labels_selectors);
        self.above.labels
            || *self.labels_selectors.get_or_init(|| self.objects().any(labels))
                && self.has_kustomization_near(workload.object)
    }

    fn has_kustomization_near(&self, object: &Object) -> bool {
        self.others_near(object, &self.kustomizations, |body| matches!(body, Body::Kustomization(_))).next().is_some()
    }
}

/// Why the API server refuses `minReplicas: 0`.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum ZeroRejection {
    /// Without pods there would be nothing to measure. No feature gate changes that.
    NoMetric,
    /// This version has it behind a feature gate.
    Gated,
}

impl Cluster<'_> {
    /// Whether an autoscaler reaches the cluster and its workload, and so has a say in the number of pods.
    pub fn decides(&self, autoscaler: Of<'_, Autoscaler>) -> bool {
        self.is_served(autoscaler.object)
            && self.missed_target(autoscaler).is_none()
            && autoscaler.old_target.is_none()
            && autoscaler.rejection().is_none()
            && self.zero_rejection(autoscaler) != Some(ZeroRejection::NoMetric)
    }

    /// Why the API server refuses that a HorizontalPodAutoscaler goes down to no pod. One that a cluster has was accepted.
    /// Source: kubernetes `pkg/apis/autoscaling/validation/validation.go`, `validateMetrics`.
    pub fn zero_rejection(&self, autoscaler: Of<'_, Autoscaler>) -> Option<ZeroRejection> {
        let is_zero = autoscaler.kind == AutoscalerKind::Horizontal && autoscaler.min.known() == Some(&0);
        if !is_zero || self.is_live(autoscaler.id) || !self.is_served(autoscaler.object) {
            return None;
        }
        // A patch need not repeat the metrics, or may bring them.
        let is_whole = autoscaler.target.is_some() && !self.is_open && !self.has_kustomization_near(autoscaler.object);
        if autoscaler.measures_only_pods && is_whole {
            return Some(ZeroRejection::NoMetric);
        }
        (!self.has(Feature::HpaScaleToZero)).then_some(ZeroRejection::Gated)
    }
}

impl<'c> Of<'c, Autoscaler> {
    /// Why the API server refuses a HorizontalPodAutoscaler: the number, why, and what to write.
    /// Source: kubernetes `pkg/apis/autoscaling/validation/validation.go`.
    pub fn rejection(&self) -> Option<(&'c Spanned<i64>, String, String)> {
        let (min, max) = (self.body.min.set(), self.body.max.set());
        let horizontal = self.body.kind == AutoscalerKind::Horizontal;
        let below = |number: Option<&'c Spanned<i64>>, field: &str, least: i64| {
            let number = number.filter(|it| it.value < least)?;
            Some((number, format!("`{field}: {}` is below {least}", number.value), format!("write {least} or more")))
        };
        let (too_few, none) = (below(min, "minReplicas", 0), below(max, "maxReplicas", 1));
        let crossed = max.zip(min).filter(|(max, min)| max.value < min.value).map(|(max, min)| {
            let (most, least) = (max.value, min.value);
            let why = format!("`maxReplicas: {most}` is below `minReplicas: {least}`");
            (max, why, format!("write {least} or more, or lower `minReplicas` if {most} is to be the most"))
        });
        too_few.or(none).or(crossed).filter(|_| horizontal)
    }
}

/// Whether a text is a name as DNS has them: labels of small letters, digits and dashes, with points between them.
/// Source: apimachinery `pkg/util/validation/validation.go`, `IsDNS1123Subdomain`.
fn is_domain(name: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let is_part = |label: &str| {
        let (first, last) = (label.bytes().next(), label.bytes().last());
        first.is_some_and(is_plain)
            && last.is_some_and(is_plain)
            && label.bytes().all(|byte| is_plain(byte) || byte == b'-')
    };
    // `RELEASE-NAME-web`, `APP_web`, `override_me-web`, `mirror-`, `web-#env#`: somebody will fill that in.
    let is_open = name.ends_with('-')
        || name.contains(['(', '<', '[', '{', '$', '#', '%', '@', '^', '~', '|'])
        || name.split(['-', '.']).any(|part| part.ends_with("_me"))
        || name.as_bytes().windows(3).any(|letters| letters.iter().all(u8::is_ascii_uppercase));
    is_open || name.len() <= 253 && name.split('.').all(is_part)
}

/// Whether a label or an annotation asks for something to be put into a pod, such as `sidecar.istio.io/inject`.
fn is_for_webhook(mark: &Label) -> bool {
    mark.key.contains("inject")
}

/// Whether a text is a name without points in it.
fn is_label(name: &str) -> bool {
    !name.contains('.') && is_domain(name)
}

/// Names of volumes, and of what a pod refers to. The API server looks at no name behind a volume.
fn reference_rejections(workload: WorkloadRef<'_>) -> impl Iterator<Item = Rejection<'_>> {
    let spec = workload.body.template.as_ref().map(|template| &template.spec);
    let spec = spec.into_iter();
    let volumes = spec.clone().flat_map(|spec| &spec.volumes).filter_map(|volume| volume.name.set());
    let volumes = volumes.filter(|name| !name.is_empty() && !is_label(name));
    let account = spec.clone().filter_map(|spec| spec.service_account.set()).filter(|name| !name.is_empty());
    let containers = spec.flat_map(|spec| spec.containers.iter().chain(&spec.init_containers));
    let objects = account.chain(containers.flat_map(|container| &container.settings));
    let mut seen = BTreeSet::new();
    let objects = objects.filter(move |name| !is_domain(name) && seen.insert(name.as_str()));
    volumes.chain(objects).map(Rejection::Name)
}

/// Pods that serve are always restarted, those that end never are once they have.
fn restart_rejection(workload: WorkloadRef<'_>) -> Option<Rejection<'_>> {
    let policy = workload.body.template.as_ref()?.spec.restart_policy.set()?;
    let meant = ["Always", "Never", "OnFailure"].into_iter().find(|known| known.eq_ignore_ascii_case(&policy.value))?;
    let due = match meant {
        "Always" if works(workload) => "Never",
        "Never" | "OnFailure" if selects_pods(workload.kind) => "Always",
        _ => meant,
    };
    (due != policy.value).then_some(Rejection::RestartPolicy(policy, due))
}

fn works(workload: WorkloadRef<'_>) -> bool {
    matches!(workload.kind, WorkloadKind::Job | WorkloadKind::CronJob)
}

/// What containers need, and the pod does not have.
fn lacks<'c>(workload: WorkloadRef<'c>) -> Vec<Rejection<'c>> {
    let Some(template) = workload.body.template.as_ref() else { return Vec::new() };
    let spec = &template.spec;
    let containers = || spec.containers.iter().chain(&spec.init_containers);
    // What a patch for another container adds has no image.
    let bare = |containers: &'c [Container]| {
        let with_image = || containers.iter().filter(|container| !container.image.is_absent()).map(Container::name);
        let bare = containers.iter().filter(|container| container.image.is_absent() && !container.name.is_absent());
        bare.map(|bare| {
            let namesake =
                spec.init_containers.iter().find(|init| init.name() == bare.name() && !init.image.is_absent());
            let only = with_image().next().filter(|name| with_image().count() == 1 && *name != bare.name());
            Rejection::NoImage(
                bare,
                namesake.map(Container::name).or_else(|| nearest(bare.name(), with_image())).or(only),
            )
        })
        .collect::<Vec<_>>()
    };
    let mut found = bare(&spec.containers);
    let is_open = spec.restart_policy.is_absent() && works(workload) && !spec.containers.is_empty();
    found.extend(is_open.then_some(Rejection::NoRestartPolicy(template.block.key)));
    found.extend(bare(&spec.init_containers));
    let own = || spec.volumes.iter().map(|volume| &volume.name).chain(&workload.body.claim_names);
    if spec.has_open_volumes || own().any(Field::is_unknown) {
        return found;
    }
    let mut names: BTreeSet<&str> = own().filter_map(Field::known).map(String::as_str).collect();
    for (container, volume) in containers().flat_map(|it| it.volumes.iter().map(move |volume| (it, volume))) {
        if !names.contains(volume.as_str()) {
            // What the container has already is not what was meant.
            let is_free = |name: &&str| !container.volumes.iter().any(|used| used.value == **name);
            let near = nearest(volume, own().filter_map(Field::known).map(String::as_str).filter(is_free));
            let is_alike = |name: &&str| {
                containers().all(|it| it.volumes.iter().all(|used| used.value != **name))
                    && name
                        .split('-')
                        .any(|word| ["script", "scripts", "config"].contains(&word) && volume.contains(word))
            };
            let near = near.or_else(|| own().filter_map(Field::known).map(String::as_str).find(is_alike));
            found.push(Rejection::NoVolume(container, volume, near));
            names.insert(volume);
        }
    }
    found
}

/// Whether a kind has a selector for its own pods that people write.
fn selects_pods(kind: WorkloadKind) -> bool {
    use WorkloadKind::{DaemonSet, Deployment, ReplicaSet, ReplicationController, StatefulSet};
    matches!(kind, DaemonSet | Deployment | ReplicaSet | ReplicationController | StatefulSet)
}

/// Whether the API server wants a selector, instead of making one of the pods' labels.
fn needs_selector(workload: WorkloadRef<'_>) -> bool {
    let defaulted = matches!(workload.object.api_version.as_str(), "v1" | "extensions/v1beta1" | "apps/v1beta1");
    selects_pods(workload.kind) && !defaulted
}

fn selector_rejection(workload: WorkloadRef<'_>) -> Option<Rejection<'_>> {
    let labels = &workload.body.template.as_ref()?.labels;
    match workload.body.selector.as_ref().filter(|selector| !selector.is_empty()) {
        Some(selector) if selector.is_flat && needs_selector(workload) => Some(Rejection::FlatSelector(selector)),
        Some(selector) if selects_pods(workload.kind) && matches(selector, labels) == Match::No => {
            Some(Rejection::OtherSelector(selector, labels))
        }
        None if needs_selector(workload) => {
            let place = workload.body.selector.as_ref().map_or_else(|| workload.head(), Selector::place);
            Some(Rejection::NoSelector(place, labels))
        }
        _ => None,
    }
}

fn action_rejections(container: &Container) -> impl Iterator<Item = Rejection<'_>> {
    let lifecycle = container.lifecycle.as_ref();
    let hooks = [
        ("preStop", lifecycle.and_then(|lifecycle| lifecycle.pre_stop.as_ref())),
        ("postStart", lifecycle.and_then(|lifecycle| lifecycle.post_start.as_ref())),
    ];
    let hooks = hooks.into_iter().filter_map(|(name, hook)| Some((name, hook?.block.place(), hook?.actions)));
    let probes = [
        ("readinessProbe", &container.readiness),
        ("livenessProbe", &container.liveness),
        ("startupProbe", &container.startup),
    ];
    let probes = probes.into_iter().filter_map(|(name, probe)| {
        let probe = probe.as_ref()?;
        Some((name, probe.block.place(), probe.actions))
    });
    hooks.chain(probes).filter_map(|(name, block, actions)| match actions {
        Actions::None => Some(Rejection::Actions(container, name, block, actions)),
        Actions::Several(second) => Some(Rejection::Actions(container, name, second, actions)),
        Actions::One | Actions::Unknown => None,
    })
}

fn success_rejections(container: &Container) -> impl Iterator<Item = Rejection<'_>> {
    let probes = [("livenessProbe", &container.liveness), ("startupProbe", &container.startup)];
    probes.into_iter().filter_map(|(name, probe)| {
        let successes = probe.as_ref()?.success_threshold.set().filter(|successes| successes.value > 1)?;
        Some(Rejection::Successes(container, name, successes))
    })
}

/// Source: kubernetes `pkg/apis/core/validation/validation.go`, `validatePodHostNetworkDeps`.
fn host_port_rejection(spec: &PodSpec) -> Option<Rejection<'_>> {
    spec.host_network.known().filter(|is_on| **is_on)?;
    spec.containers.iter().flat_map(|it| &it.ports).find_map(|port| {
        let (of_host, own) = (port.host_port.set()?, *port.port.known()?);
        (of_host.value != 0 && of_host.value != own).then_some(Rejection::HostPort(of_host, own))
    })
}

fn port_rejections(container: &Container) -> impl Iterator<Item = Rejection<'_>> {
    container.ports.iter().enumerate().filter_map(move |(index, port)| {
        let name = port.name.set().filter(|name| !name.is_empty())?;
        if let Some(mistake) = port_name_mistake(&name.value) {
            return Some(Rejection::PortName(container, name, mistake));
        }
        let mut before = container.ports.iter().take(index).filter_map(|port| port.name.set());
        let first = before.find(|first| first.value == name.value)?;
        Some(Rejection::SamePortName(container, name, first.place()))
    })
}
