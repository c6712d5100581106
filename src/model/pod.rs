//! Pod templates and containers.

use super::config_map::ConfigVolume;
use super::field::{Field, Labels, Spanned};
use super::probe::{Hook, Probe};
use super::selector::{Expression, Operator, Selector};
use crate::source::Span;

/// A pod template: `spec.template`, or a Pod itself.
#[derive(Clone, Debug)]
pub struct PodTemplate {
    /// The mapping itself.
    pub block: Spanned<()>,
    /// `metadata.labels`
    pub labels: Labels,
    /// `metadata.annotations`
    pub annotations: Labels,
    /// `spec`
    pub spec: PodSpec,
}

/// A pod's `spec`.
#[derive(Clone, Debug, Default)]
pub struct PodSpec {
    /// The mapping itself.
    pub block: Option<Spanned<()>>,
    /// `containers`
    pub containers: Vec<Container>,
    /// `initContainers`; those with `restartPolicy: Always` are native sidecars.
    pub init_containers: Vec<Container>,
    /// `terminationGracePeriodSeconds`
    pub grace_period: Field<i64>,
    /// `activeDeadlineSeconds`
    pub active_deadline: Field<i64>,
    /// `restartPolicy`
    pub restart_policy: Field<String>,
    /// `runtimeClassName`
    pub runtime_class: Field<String>,
    /// `shareProcessNamespace`
    pub share_process_namespace: Field<bool>,
    /// `hostNetwork`
    pub host_network: Field<bool>,
    /// `hostPID`
    pub host_pid: Field<bool>,
    /// `hostname`
    pub hostname: Field<String>,
    /// `nodeName`
    pub node_name: Field<String>,
    /// `nodeSelector`
    pub node_selector: Labels,
    /// Terms of `affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution`, each a list of requirements.
    pub node_terms: Vec<Vec<Expression>>,
    /// Terms of `affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution`, with their weights.
    pub node_wishes: Vec<(i64, Vec<Expression>)>,
    /// `affinity.podAffinity` and `affinity.podAntiAffinity`
    pub affinity: Affinity,
    /// `topologySpreadConstraints`
    pub spread: Vec<SpreadConstraint>,
    /// `readinessGates`, their condition types.
    pub readiness_gates: Vec<Field<String>>,
    /// `os.name`
    pub os: Field<String>,
    /// `volumes[].persistentVolumeClaim`
    pub claims: Vec<Claim>,
    /// `volumes[].configMap`
    pub config_maps: Vec<ConfigVolume>,
    /// `volumes`, all of them.
    pub volumes: Vec<Volume>,
    /// Whether there may be more `volumes`, by a placeholder.
    pub has_open_volumes: bool,
    /// `serviceAccountName`
    pub service_account: Field<String>,
    /// `priorityClassName`
    pub priority_class: Field<String>,
    /// `resourceClaims` that are made anew for each pod.
    pub device_claims: Vec<Spanned<String>>,
    /// Whether a volume is a `hostPath`, or an `emptyDir` that is not in memory.
    pub local_storage: bool,
    /// Whether it has an `fsGroup`, which its volumes are given to.
    pub has_volume_group: bool,
    /// `tolerations`
    pub tolerations: Vec<Toleration>,
    /// What the pod asks for as a whole, by `resources`, or the limits that may stand for that.
    pub requests: Vec<Request>,
    /// Those of these resources that only have a limit.
    pub only_limited: Vec<String>,
}

impl PodSpec {
    /// The labels that it asks of its node, by `nodeSelector` or by a required affinity.
    pub(crate) fn node_keys(&self) -> impl Iterator<Item = &String> {
        let asks = |it: &&Expression| matches!(it.operator.known(), Some(Operator::In | Operator::Exists));
        let asked = self.node_terms.iter().flatten().filter(asks).filter_map(|it| it.key.known());
        self.node_selector.entries.iter().map(|label| &label.key).chain(asked)
    }

    /// The values that it asks for there.
    pub(crate) fn node_values(&self) -> impl Iterator<Item = &String> {
        let asking = self.node_terms.iter().flatten().filter(|it| it.operator.known() == Some(&Operator::In));
        let plain = self.node_selector.entries.iter().map(|label| &label.value);
        plain.chain(asking.flat_map(|it| &it.values)).filter_map(Field::known)
    }
}

/// One of `tolerations`. What is left out, or only known later, is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Toleration {
    /// `key`; empty: any.
    pub key: String,
    /// Whether `operator` is `Exists`, so that the value does not matter.
    pub any_value: bool,
    /// `value`
    pub value: String,
    /// `effect`; empty: any.
    pub effect: String,
}

/// What a container asks of its node: an amount of something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// `cpu`, `memory`, `nvidia.com/gpu`.
    pub resource: Box<str>,
    /// In thousandths of its unit.
    pub thousandths: i64,
}

/// `podAffinity` and `podAntiAffinity`.
#[derive(Clone, Debug, Default)]
pub struct Affinity {
    /// `podAntiAffinity`, unless it is empty.
    pub anti: Option<Spanned<()>>,
    /// Its `requiredDuringSchedulingIgnoredDuringExecution`.
    pub anti_required: Vec<Term>,
    /// Its `preferredDuringSchedulingIgnoredDuringExecution`.
    pub anti_preferred: Vec<Term>,
    /// `podAffinity.requiredDuringSchedulingIgnoredDuringExecution`
    pub with_required: Vec<Term>,
    /// `podAffinity.preferredDuringSchedulingIgnoredDuringExecution`
    pub with_preferred: Vec<Term>,
}

/// A pod affinity term.
#[derive(Clone, Debug)]
pub struct Term {
    /// The term's place.
    pub place: Spanned<()>,
    /// `weight` of a preferred one.
    pub weight: i64,
    /// `topologyKey`
    pub topology_key: Field<String>,
    /// `labelSelector`
    pub selector: Option<Selector>,
    /// Whether `namespaces` or `namespaceSelector` leaves out some namespaces, perhaps the pod's own.
    pub other_namespaces: bool,
    /// `namespaceSelector`
    pub namespace_selector: Option<Box<Selector>>,
    /// `namespaces`
    pub namespaces: Vec<String>,
    /// `matchLabelKeys`
    pub match_label_keys: Vec<String>,
    /// `mismatchLabelKeys`
    pub mismatch_label_keys: Vec<String>,
}

/// One of `topologySpreadConstraints`.
#[derive(Clone, Debug)]
pub struct SpreadConstraint {
    /// The constraint's place.
    pub place: Spanned<()>,
    /// `topologyKey`
    pub topology_key: Field<String>,
    /// `maxSkew`
    pub max_skew: Field<i64>,
    /// `whenUnsatisfiable`
    pub when_unsatisfiable: Field<String>,
    /// `labelSelector`
    pub selector: Option<Selector>,
    /// `minDomains`
    pub min_domains: Field<i64>,
    /// `nodeAffinityPolicy`
    pub node_affinity_policy: Field<String>,
    /// `nodeTaintsPolicy`
    pub node_taints_policy: Field<String>,
    /// `matchLabelKeys`
    pub label_keys: Vec<String>,
}

/// `volumes[].persistentVolumeClaim`
#[derive(Clone, Debug)]
pub struct Claim {
    /// The mapping itself.
    pub block: Spanned<()>,
    /// `claimName`
    pub name: Field<String>,
    /// `readOnly`
    pub read_only: Field<bool>,
}

/// One of `volumes`.
#[derive(Clone, Debug)]
pub struct Volume {
    /// `name`
    pub name: Field<String>,
    /// The item's place.
    pub place: Spanned<()>,
    /// What is behind it.
    pub storage: Storage,
    /// The first two fields that say so, such as `emptyDir`, where more than one does.
    pub rivals: Option<Box<[Spanned<String>; 2]>>,
}

impl Volume {
    /// Whether what is written to it outlives the pod.
    pub(crate) fn lasts(&self) -> bool {
        !matches!(self.storage, Storage::Files | Storage::Temporary)
    }

    /// Whether it is what every node has alike, and no pod writes to: its time zone, or the certificates that it trusts.
    pub(crate) fn is_on_every_node(&self) -> bool {
        const PATHS: &[&str] = &["/etc/localtime", "/etc/ssl", "/etc/timezone", "/usr/share/zoneinfo"];
        matches!(&self.storage, Storage::HostPath(path) if PATHS.iter().any(|start| path.starts_with(start)))
    }
}

/// What is behind a volume.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Storage {
    /// A claim.
    Claim,
    /// A folder of the node, or a file; empty: only known later.
    HostPath(String),
    /// Gone with the pod.
    Temporary,
    /// Configuration, secrets and the like, which the cluster keeps.
    Files,
    /// A disk of a cloud, which is attached to one node.
    Disk,
    /// A disk or a share by any other means.
    Other,
}

/// One of `volumeMounts`.
#[derive(Clone, Debug)]
pub struct Mount {
    /// `mountPath`; empty: only known later.
    pub path: String,
    /// `name`, of the volume
    pub volume: Option<String>,
    /// `subPath`: this file or folder of the volume alone, with its placeholders.
    pub sub_path: Option<String>,
    /// `readOnly`
    pub read_only: bool,
    /// Whether each pod has a folder of its own in it, by `subPathExpr`.
    pub by_pod: bool,
    /// `mountPropagation`
    pub propagation: Propagation,
}

/// Which way file systems show that are mounted later in a volume.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Propagation {
    /// Not at all, the default.
    None,
    /// Those of others show in the container.
    HostToContainer,
    /// Its own show to others, too.
    Bidirectional,
}

/// A container.
#[derive(Clone, Debug)]
pub struct Container {
    /// The whole item.
    pub span: Span,
    /// `name`
    pub name: Field<String>,
    /// What to call it if its name is not known.
    pub called: Option<Box<str>>,
    /// `image`
    pub image: Field<String>,
    /// What stands there if it is not known: `ghcr.io/example/shop:${COMMIT}`.
    pub image_pattern: Option<Box<str>>,
    /// `command`, with what `env` has for `$(NAME)` in the values of options.
    pub command: Option<Spanned<Vec<Field<String>>>>,
    /// `args`, likewise.
    pub args: Option<Spanned<Vec<Field<String>>>>,
    /// `workingDir`
    pub working_dir: Option<Box<str>>,
    /// `env`
    pub env: Vec<EnvVar>,
    /// Whether `envFrom` has an entry.
    pub env_from: bool,
    /// Whether it runs as root, where it or its pod says so.
    pub is_root: Option<bool>,
    /// `ports`
    pub ports: Vec<ContainerPort>,
    /// `lifecycle`
    pub lifecycle: Option<Box<Lifecycle>>,
    /// `readinessProbe`
    pub readiness: Option<Box<Probe>>,
    /// `livenessProbe`
    pub liveness: Option<Box<Probe>>,
    /// `startupProbe`
    pub startup: Option<Box<Probe>>,
    /// `restartPolicy` (init containers)
    pub restart_policy: Field<String>,
    /// `imagePullPolicy`
    pub pull_policy: Field<String>,
    /// ConfigMaps whose entries are variables: `envFrom`.
    pub config_env: Vec<String>,
    /// `volumeMounts`
    pub mounts: Vec<Mount>,
    /// The volumes that it names in `volumeMounts` and `volumeDevices`.
    pub volumes: Vec<Spanned<String>>,
    /// The ConfigMaps and Secrets that it takes variables from.
    pub settings: Vec<Spanned<String>>,
    /// Extended resources in `resources.limits` or `resources.requests`, such as `nvidia.com/gpu`.
    pub devices: Vec<Spanned<String>>,
    /// `resources.requests`, or the limits that stand for them.
    pub requests: Vec<Request>,
    /// `resources.limits`
    pub limits: Vec<Request>,
    /// Whether `resources` says more than is known, as with a placeholder.
    pub has_unknown_resources: bool,
    /// A request above the limit of the same resource: both, as `cpu: 2`.
    pub overrun: Option<Box<[Spanned<String>; 2]>>,
}

impl Container {
    /// What messages call one that has neither a name nor an image to be called after.
    pub(crate) const UNNAMED: &str = "<unnamed>";

    /// The name, or what stands for it.
    pub fn name(&self) -> &str {
        self.name.known().map(String::as_str).or(self.called.as_deref()).unwrap_or("")
    }

    /// The words of `command` and `args`; `None` for each that is only known later.
    pub fn words(&self) -> impl Iterator<Item = Option<&str>> {
        let lists = self.command.iter().chain(&self.args);
        lists.flat_map(|list| list.value.iter()).map(|word| word.known().map(String::as_str))
    }

    /// Its probes, of whatever kind.
    pub fn probes(&self) -> impl Iterator<Item = &Probe> {
        [&self.readiness, &self.liveness, &self.startup].into_iter().filter_map(|probe| probe.as_deref())
    }

    /// Where to point when the container as a whole is meant: its name, or the start of the item.
    pub fn title(&self) -> Span {
        self.name.place().unwrap_or(self.span)
    }

    /// The number in its variable `PORT`.
    pub(crate) fn told_port(&self) -> Option<i64> {
        self.env.iter().rfind(|variable| variable.name == "PORT")?.value.as_ref()?.parse().ok()
    }

    /// The image reference, when it is known.
    pub fn image(&self) -> Option<&str> {
        self.image.known().map(String::as_str)
    }

    /// The same if it tells what runs: its registry and its tag may be placeholders, as in `${MIRROR}/redis:${VERSION}`.
    pub(crate) fn named_image(&self) -> Option<&str> {
        let is_named = |pattern: &&str| {
            let name = pattern.rsplit('/').next().and_then(|last| last.split([':', '@']).next()).unwrap_or("");
            !name.is_empty() && !super::placeholder::in_text(name) && !name.contains(['}', '>', ')', ' '])
        };
        self.image().or_else(|| self.image_pattern.as_deref().filter(is_named))
    }

    /// The image reference, maybe with placeholders.
    pub(crate) fn image_or_pattern(&self) -> Option<&str> {
        self.image().or(self.image_pattern.as_deref())
    }
}

/// An entry of `env`.
#[derive(Clone, Debug)]
pub struct EnvVar {
    /// `name`
    pub name: String,
    /// `value`; `None`: it comes from `valueFrom`, or is only known later.
    pub value: Option<String>,
    /// Where a value comes from that is not written as it is.
    pub source: Option<Box<EnvSource>>,
    /// Two fields that each give it a value.
    pub rivals: Option<Box<[&'static str; 2]>>,
    /// The item's place.
    pub place: Span,
}

/// Where the value of a variable comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EnvSource {
    /// `valueFrom.configMapKeyRef`
    ConfigMap {
        /// Its name.
        name: String,
        /// The entry.
        key: String,
    },
    /// A `value` in which the kubelet replaces `$(NAME)`.
    Variables(String),
}

/// An entry of `ports`.
#[derive(Clone, Debug)]
pub struct ContainerPort {
    /// The item's place.
    pub span: Span,
    /// `name`
    pub name: Field<String>,
    /// `containerPort`
    pub port: Field<i64>,
    /// `hostPort`
    pub host_port: Field<i64>,
    /// `hostIP`
    pub host_ip: Field<String>,
    /// `protocol`
    pub protocol: Field<String>,
}

/// A port by number or by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PortRef {
    /// A number.
    Number(i64),
    /// A name.
    Name(String),
}

/// `lifecycle`
#[derive(Clone, Debug)]
pub struct Lifecycle {
    /// The mapping itself.
    pub block: Spanned<()>,
    /// `preStop`
    pub pre_stop: Option<Hook>,
    /// `postStart`
    pub post_start: Option<Hook>,
    /// `stopSignal`
    pub stop_signal: Field<String>,
}
