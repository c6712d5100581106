//! Which kinds the API server knows, and in which versions of their groups.

use std::sync::LazyLock;

use super::kinds::group_of;
use super::spelling::typing_mistakes;

/// A kind of Kubernetes' own.
pub struct Served {
    /// Its name.
    pub kind: &'static str,
    /// The versions in which API servers have it, or had it, the one to write first.
    pub versions: &'static [ApiVersion],
}

/// A version of a kind's group.
pub struct ApiVersion {
    /// As manifests have it: `apps/v1`.
    pub name: &'static str,
    /// The first minor version of Kubernetes that serves it, and the first that does not any more.
    pub minors: (u32, Option<u32>),
}

impl ApiVersion {
    /// Whether the API server of a minor version has it.
    pub fn is_in(&self, minor: u32) -> bool {
        let (from, until) = self.minors;
        minor >= from && until.is_none_or(|until| minor < until)
    }
}

const fn since(name: &'static str, first: u32) -> ApiVersion {
    ApiVersion { name, minors: (first, None) }
}

const fn until(name: &'static str, first: u32, gone: u32) -> ApiVersion {
    ApiVersion { name, minors: (first, Some(gone)) }
}

const CORE: &[ApiVersion] = &[since("v1", 0)];
const WEBHOOKS: &[ApiVersion] =
    &[since("admissionregistration.k8s.io/v1", 16), until("admissionregistration.k8s.io/v1beta1", 9, 22)];

/// The kinds that are looked at, and those whose names resemble theirs or are as common.
/// Source: <https://kubernetes.io/docs/reference/using-api/deprecation-guide/>, and `CHANGELOG/` of kubernetes/kubernetes
/// for what is older. From Kubernetes 1.9 on, all of it is exact.
#[rustfmt::skip]
const SERVED: &[Served] = &[
    Served { kind: "Deployment", versions: &[since("apps/v1", 9), until("apps/v1beta2", 8, 16), until("apps/v1beta1", 6, 16), until("extensions/v1beta1", 2, 16)] },
    Served { kind: "Service", versions: CORE },
    Served { kind: "StatefulSet", versions: &[since("apps/v1", 9), until("apps/v1beta2", 8, 16), until("apps/v1beta1", 5, 16)] },
    Served { kind: "DaemonSet", versions: &[since("apps/v1", 9), until("apps/v1beta2", 8, 16), until("extensions/v1beta1", 2, 16)] },
    Served { kind: "ReplicaSet", versions: &[since("apps/v1", 9), until("apps/v1beta2", 8, 16), until("extensions/v1beta1", 2, 16)] },
    Served { kind: "Ingress", versions: &[since("networking.k8s.io/v1", 19), until("networking.k8s.io/v1beta1", 14, 22), until("extensions/v1beta1", 1, 22)] },
    Served { kind: "HorizontalPodAutoscaler", versions: &[since("autoscaling/v2", 23), since("autoscaling/v1", 2), until("autoscaling/v2beta2", 12, 26), until("autoscaling/v2beta1", 8, 25), until("autoscaling/v2alpha1", 6, 9), until("extensions/v1beta1", 1, 9)] },
    Served { kind: "PodDisruptionBudget", versions: &[since("policy/v1", 21), until("policy/v1beta1", 5, 25), until("policy/v1alpha1", 4, 5)] },
    Served { kind: "CronJob", versions: &[since("batch/v1", 21), until("batch/v1beta1", 8, 25), until("batch/v2alpha1", 5, 21)] },
    Served { kind: "Job", versions: &[since("batch/v1", 2), until("extensions/v1beta1", 1, 6)] },
    Served { kind: "Pod", versions: CORE },
    Served { kind: "ReplicationController", versions: CORE },
    Served { kind: "PersistentVolumeClaim", versions: CORE },
    Served { kind: "PersistentVolume", versions: CORE },
    Served { kind: "StorageClass", versions: &[since("storage.k8s.io/v1", 6), until("storage.k8s.io/v1beta1", 4, 22)] },
    Served { kind: "MutatingWebhookConfiguration", versions: WEBHOOKS },
    Served { kind: "ValidatingWebhookConfiguration", versions: WEBHOOKS },
    Served { kind: "Namespace", versions: CORE },
    Served { kind: "ConfigMap", versions: CORE },
    Served { kind: "Secret", versions: CORE },
    Served { kind: "ServiceAccount", versions: CORE },
];

/// Kinds that no rule looks at, in a version that is gone.
pub struct Gone {
    api_version: &'static str,
    kinds: &'static [&'static str],
    /// The first minor version of Kubernetes that does not serve it.
    pub since: u32,
    /// What to do about it.
    pub step: &'static str,
}

impl Gone {
    /// The version that has its kinds since.
    fn heir(&self) -> Option<String> {
        match (group_of(self.api_version), self.kinds) {
            (_, ["PodSecurityPolicy"]) => None,
            ("extensions", _) => Some("networking.k8s.io/v1".to_owned()),
            (group, _) => Some(format!("{group}/v1")),
        }
    }
}

const fn gone(api_version: &'static str, kinds: &'static [&'static str], since: u32, step: &'static str) -> Gone {
    Gone { api_version, kinds, since, step }
}

/// What to do about outdated objects that nobody edits by hand.
pub const NEWER: &str = "take this file from a newer release of what it came with, or generate it again with one";

/// What takes the place of a PodSecurityPolicy. To enforce a level at once may refuse all new pods.
const NO_POLICY: &str = "remove it, and label the Namespace with `pod-security.kubernetes.io/warn: baseline`; `enforce` \
                         that level once nothing warns, unless it has a stricter one";

/// How a definition of today differs. Unlike before, what its schema does not name is dropped from each object.
const NEW_DEFINITION: &str = "generate it again for `apiextensions.k8s.io/v1`, where each of `versions` has its own `schema`, \
                              `subresources` and columns; objects lose what the schema leaves out, unless it has \
                              `x-kubernetes-preserve-unknown-fields: true`";

/// Source: <https://kubernetes.io/docs/reference/using-api/deprecation-guide/>
#[rustfmt::skip]
const GONE: &[Gone] = &[
    gone("rbac.authorization.k8s.io/v1beta1", &["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"], 22, "write `apiVersion: rbac.authorization.k8s.io/v1`"),
    gone("apiextensions.k8s.io/v1beta1", &["CustomResourceDefinition"], 22, NEW_DEFINITION),
    gone("policy/v1beta1", &["PodSecurityPolicy"], 25, NO_POLICY),
    gone("extensions/v1beta1", &["PodSecurityPolicy"], 16, NO_POLICY),
    gone("extensions/v1beta1", &["NetworkPolicy"], 16, "write `apiVersion: networking.k8s.io/v1`"),
    gone("networking.k8s.io/v1beta1", &["IngressClass"], 22, "write `apiVersion: networking.k8s.io/v1`"),
    gone("apiregistration.k8s.io/v1beta1", &["APIService"], 22, "write `apiVersion: apiregistration.k8s.io/v1`"),
    gone("scheduling.k8s.io/v1beta1", &["PriorityClass"], 22, "write `apiVersion: scheduling.k8s.io/v1`"),
    gone("storage.k8s.io/v1beta1", &["CSIDriver", "CSINode", "VolumeAttachment"], 22, "write `apiVersion: storage.k8s.io/v1`"),
    gone("coordination.k8s.io/v1beta1", &["Lease"], 22, "write `apiVersion: coordination.k8s.io/v1`"),
    gone("node.k8s.io/v1beta1", &["RuntimeClass"], 25, "write `apiVersion: node.k8s.io/v1`"),
    gone("discovery.k8s.io/v1beta1", &["EndpointSlice"], 25, "write `apiVersion: discovery.k8s.io/v1`"),
    gone("flowcontrol.apiserver.k8s.io/v1beta1", &["FlowSchema", "PriorityLevelConfiguration"], 26, "write `apiVersion: flowcontrol.apiserver.k8s.io/v1`"),
    gone("flowcontrol.apiserver.k8s.io/v1beta2", &["FlowSchema", "PriorityLevelConfiguration"], 29, "write `apiVersion: flowcontrol.apiserver.k8s.io/v1`"),
    gone("flowcontrol.apiserver.k8s.io/v1beta3", &["FlowSchema", "PriorityLevelConfiguration"], 32, "write `apiVersion: flowcontrol.apiserver.k8s.io/v1`"),
];

/// What became of a kind that no rule looks at, if its version is gone.
pub fn gone_with(api_version: &str, kind: &str) -> Option<&'static Gone> {
    if !api_version.contains("beta") {
        return None;
    }
    GONE.iter().find(|gone| gone.api_version == api_version && gone.kinds.contains(&kind))
}

/// Kinds that resemble one of these and exist, in Kubernetes or OpenShift.
const OTHERS: &[&str] = &["PodTemplate", "PodPreset", "Node", "NodeSet", "Project", "Config", "Ingresses"];

/// Groups that only Kubernetes itself has, beside those without a point: a custom resource's group needs one.
/// Source: `apiextensions-apiserver/pkg/apis/apiextensions/validation/validation.go`, `validateCustomResourceDefinitionSpec`.
/// Below `k8s.io` the project has to approve of a group, and these have no kind that is like one of its own.
const GROUPS: &[&str] =
    &["networking.k8s.io", "apps.k8s.io", "autoscaling.k8s.io", "batch.k8s.io", "core.k8s.io", "policy.k8s.io"];

/// What an API server of a minor version has, as a chart asks for it: `batch/v1/CronJob`.
pub fn served_in(minor: u32) -> impl Iterator<Item = String> {
    let kinds = SERVED.iter().flat_map(move |served| {
        let versions = served.versions.iter().filter(move |version| version.is_in(minor));
        versions.map(|version| format!("{}/{}", version.name, served.kind))
    });
    let leaving = GONE.iter().filter(move |gone| minor < gone.since);
    let leaving = leaving.flat_map(|gone| gone.kinds.iter().map(|kind| format!("{}/{kind}", gone.api_version)));
    let heirs = GONE.iter().filter(move |gone| minor >= gone.since).filter_map(|gone| Some((gone.heir()?, gone.kinds)));
    // Helm itself lacks some of these versions, such as that of APIService.
    let heirs = heirs.flat_map(|(heir, kinds)| {
        kinds.iter().map(|kind| format!("{heir}/{kind}")).chain([heir.clone()]).collect::<Vec<_>>()
    });
    kinds.chain(leaving).chain(heirs)
}

/// What the API server knows about a kind.
pub fn served(kind: &str) -> Option<&'static Served> {
    SERVED.iter().find(|served| served.kind == kind)
}

/// The version and the kind that were meant by an object's that no API server has ever known; `None` when it may know
/// them, or when nothing resembles them. `has_usual_fields` says whether it is written as Kubernetes' kinds are.
pub(super) fn meant(
    api_version: &str,
    kind: &str,
    has_usual_fields: impl FnOnce() -> bool,
) -> Option<(&'static str, &'static str)> {
    let group = group_of(api_version);
    if group.contains('.') && !GROUPS.contains(&group) {
        return None;
    }
    let served = served(kind).or_else(|| resembling(kind))?;
    let known = served.versions.iter().find(|version| version.name == api_version);
    let version = known.or_else(|| served.versions.first())?;
    let is_wrong = version.name != api_version || served.kind != kind;
    // Tools have a `Service` with ports, too.
    let is_of_a_tool = is_wrong && is_foreign(group, served.kind) && (served.kind == "Service" || !has_usual_fields());
    (is_wrong && !is_of_a_tool).then_some((version.name, served.kind))
}

/// Whether a group resembles none of Kubernetes' own, and nothing that people write for one: `openslo/v1`.
fn is_foreign(group: &str, kind: &str) -> bool {
    const FOR_CORE: [&str; 5] = ["", "api", "core", "k8s", "kubernetes"];
    let first = |name: &str| lower(name.split(['.', '/']).next().unwrap_or(name));
    let own = SERVED.iter().flat_map(|served| served.versions).map(|version| version.name);
    !group.contains('.')
        && own
            .chain(FOR_CORE)
            .chain([kind])
            .all(|name| typing_mistakes(&lower(group), &first(name)) > group.len().saturating_sub(1).min(2))
}

/// Whether a name is none of Kubernetes' kinds, and resembles one.
pub(super) fn is_misspelled(kind: &str) -> bool {
    served(kind).is_none() && resembling(kind).is_some()
}

/// The kind that a name which is none was meant to be: in other letters, or with one or two typing mistakes.
fn resembling(kind: &str) -> Option<&'static Served> {
    const SHORTEST: usize = 3;
    const LONG: usize = 8;
    static LETTERS: LazyLock<Vec<u32>> = LazyLock::new(|| SERVED.iter().map(|served| letters(served.kind)).collect());
    if kind.len() < SHORTEST || OTHERS.contains(&kind) {
        return None;
    }
    let letters = letters(kind);
    let allowed = |served: &Served| if served.kind.len() < LONG { 1 } else { 2 };
    let near = SERVED.iter().zip(LETTERS.iter()).filter_map(|(served, theirs)| {
        // One mistake takes away at most one of the letters that occur, and adds at most one.
        let differ = (letters & !theirs).count_ones().max((theirs & !letters).count_ones()) as usize;
        (served.kind.len().abs_diff(kind.len()).max(differ) <= allowed(served)).then_some(served)
    });
    let mistakes = near.map(|served| (typing_mistakes(&lower(kind), &lower(served.kind)), served));
    let (mistakes, served) = mistakes.min_by_key(|(mistakes, _)| *mistakes)?;
    (mistakes <= allowed(served)).then_some(served)
}

fn lower(kind: &str) -> String {
    kind.to_ascii_lowercase()
}

/// The letters that occur in a name, as a set.
fn letters(name: &str) -> u32 {
    let letters = name.bytes().map(|byte| byte.to_ascii_lowercase()).filter(u8::is_ascii_lowercase);
    letters.fold(0, |set, letter| set | 1 << (letter - b'a'))
}

#[cfg(test)]
mod tests {
    use super::{SERVED, meant, served_in};

    #[test]
    fn what_no_server_knows_is_told_from_what_some_do() {
        for (api_version, kind, due) in [
            ("openslo/v1", "Service", None),
            ("core/v1", "Service", Some(("v1", "Service"))),
            ("network/v1", "Ingress", Some(("networking.k8s.io/v1", "Ingress"))),
            ("apps/v1", "deployment", Some(("apps/v1", "Deployment"))),
            ("apps/v1", "Deploymnet", Some(("apps/v1", "Deployment"))),
            ("apps/v1beta1", "StatefullSet", Some(("apps/v1beta1", "StatefulSet"))),
            ("apps/v2", "Deployment", Some(("apps/v1", "Deployment"))),
            ("app/v1", "Deployment", Some(("apps/v1", "Deployment"))),
            ("apps", "Deployment", Some(("apps/v1", "Deployment"))),
            ("v1", "Deployment", Some(("apps/v1", "Deployment"))),
            ("V1", "Service", Some(("v1", "Service"))),
            ("v1", "Service.", Some(("v1", "Service"))),
            ("v1", "Configmap", Some(("v1", "ConfigMap"))),
            ("networking.k8s.io/v1", "Ingres", Some(("networking.k8s.io/v1", "Ingress"))),
            ("apps.k8s.io/v1", "Deployment", Some(("apps/v1", "Deployment"))),
            ("autoscaling.k8s.io/v1", "VerticalPodAutoscaler", None),
            ("apps/v1", "Deployment", None),
            ("extensions/v1beta1", "Deployment", None),
            ("serving.knative.dev/v1", "Service", None),
            ("serving.knative.dev/v1", "service", None),
            ("apps.kruise.io/v1beta1", "StatefulSet", None),
            ("networking.k8s.io/v1", "NetworkPolicy", None),
            ("v1", "Config", None),
            ("v1", "Node", None),
            ("v1", "Event", None),
            ("v1", "Template", None),
            ("v1", "Role", None),
            ("apps/v1", "ControllerRevision", None),
        ] {
            assert_eq!(meant(api_version, kind, || true), due, "{api_version} {kind}");
        }
    }

    #[test]
    fn a_server_has_what_its_version_serves() {
        let has = |minor: u32, name: &str| served_in(minor).any(|known| known == name);
        assert!(has(36, "networking.k8s.io/v1/Ingress") && !has(18, "networking.k8s.io/v1/Ingress"));
        assert!(!has(36, "policy/v1beta1/PodSecurityPolicy") && has(24, "policy/v1beta1/PodSecurityPolicy"));
    }

    #[test]
    fn the_version_to_write_is_served() {
        assert!(SERVED.iter().all(|served| served.versions.first().is_some_and(|first| first.minors.1.is_none())));
    }
}
