//! Which lists a merge patch changes item by item; all others it replaces.
//!
//! Source: the merge keys of Kubernetes' OpenAPI document, for the versions of the API that Kustomize knows.

use crate::compose::value::{Node, Text};

/// The type of a value, as far as it matters to a merge.
#[derive(Copy, Clone, Debug)]
pub(super) enum Type<'t> {
    /// One of Kubernetes' own.
    Known(&'static Known),
    /// One of a project's own OpenAPI document: all its definitions, and the one that holds here.
    Own(&'t Node<'t>, &'t Node<'t>),
}

/// Those fields of a type that hold lists which are merged, or lead to some.
#[derive(Debug)]
pub(super) struct Known {
    fields: &'static [(&'static str, Items<'static>, &'static Known)],
}

/// How the items of a list are told apart.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) enum Items<'t> {
    /// They are not: a patch replaces the list. Also for what is no list.
    Replaced,
    /// By the values of keys.
    Keyed(Keys<'t>),
    /// Each is a word that counts once.
    Words,
}

/// One key or two.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub(super) struct Keys<'t> {
    names: [&'t str; 2],
    count: usize,
}

impl<'t> Keys<'t> {
    const fn one(name: &'t str) -> Self {
        Self { names: [name, ""], count: 1 }
    }

    const fn two(first: &'t str, second: &'t str) -> Self {
        Self { names: [first, second], count: 2 }
    }

    pub(super) fn as_slice(&self) -> &[&'t str] {
        self.names.get(..self.count).unwrap_or(&[])
    }
}

use Items::{Keyed, Replaced, Words};

/// Of values in which every list is replaced.
pub(super) const PLAIN: Type<'static> = Type::Known(&LEAF);

impl<'t> Type<'t> {
    /// What a field holds.
    pub(super) fn field(self, name: &str) -> (Items<'t>, Self) {
        match self {
            Self::Known(known) => {
                let found = known.fields.iter().find(|(field, ..)| *field == name);
                found.map_or((Replaced, PLAIN), |(_, items, inner)| (*items, Type::Known(inner)))
            }
            Self::Own(all, of) => own_field(all, of, name),
        }
    }

    /// The fields that matter, of the known types.
    pub(super) fn names(self) -> impl Iterator<Item = &'static str> {
        let fields = if let Self::Known(known) = self { known.fields } else { &[] };
        fields.iter().map(|(name, ..)| *name)
    }
}

/// Kinds with replicas and a pod template that Kustomize does not know.
pub(crate) const OTHER_WORKLOADS: &[&str] = &["CloneSet", "DeploymentConfig", "Rollout"];

/// The type of an object. A document of a project's own stands for that of Kubernetes.
pub(super) fn type_of<'t>(api_version: &str, kind: &str, own: Option<&'t Node<'t>>) -> Type<'t> {
    // People fetch one to have these merged.
    if own.is_some_and(Node::is_null) && OTHER_WORKLOADS.contains(&kind) {
        return Type::Known(&WORKLOAD);
    }
    if let Some(own) = own.filter(|own| !own.is_null()) {
        let all = own.get("definitions").unwrap_or(own);
        let is_it = |definition: &&Node<'_>| {
            definition.get("x-kubernetes-group-version-kind").map_or(&[][..], Node::items).iter().any(|one| {
                let said = |name| one.get(name).and_then(Node::as_str).unwrap_or("");
                let version = if said("group").is_empty() {
                    said("version").to_owned()
                } else {
                    format!("{}/{}", said("group"), said("version"))
                };
                said("kind") == kind && version == api_version
            })
        };
        let definition = all.entries().iter().map(|entry| &entry.value).find(is_it);
        return definition.map_or(PLAIN, |definition| Type::Own(all, definition));
    }
    Type::Known(known_type(api_version, kind))
}

/// What an OpenAPI document says about a field.
fn own_field<'t>(all: &'t Node<'t>, of: &'t Node<'t>, name: &str) -> (Items<'t>, Type<'t>) {
    let Some(field) = of.at(&["properties", name]).or_else(|| of.get("additionalProperties")) else {
        return (Replaced, PLAIN);
    };
    let said = |key: &str| field.get(key).and_then(Node::as_str);
    let listed: Vec<&'t str> = field
        .get("x-kubernetes-list-map-keys")
        .map_or(&[][..], Node::items)
        .iter()
        .filter_map(|key| key.as_text().map(Text::as_ref))
        .collect();
    let is_merged = said("x-kubernetes-patch-strategy").is_some_and(|said| said.split(',').any(|said| said == "merge"));
    let items = match (is_merged, &listed[..], field.get("x-kubernetes-patch-merge-key").and_then(Node::as_text)) {
        (false, ..) => Replaced,
        (true, [first], _) => Keyed(Keys::one(first)),
        (true, [first, second, ..], _) => Keyed(Keys::two(first, second)),
        (true, [], Some(key)) => Keyed(Keys::one(key)),
        (true, [], None) => Words,
    };
    let inner = resolved(all, field).get("items").map_or_else(|| resolved(all, field), |items| resolved(all, items));
    (items, Type::Own(all, inner))
}

/// Follows references to other definitions.
fn resolved<'t>(all: &'t Node<'t>, mut of: &'t Node<'t>) -> &'t Node<'t> {
    /// Longer chains lead back to where they come from.
    const LONGEST: usize = 16;
    for _ in 0..LONGEST {
        let named = of.get("$ref").and_then(Node::as_str).and_then(|path| path.strip_prefix("#/definitions/"));
        match named.and_then(|name| all.get(name)) {
            Some(next) => of = next,
            None => break,
        }
    }
    of
}

fn known_type(api_version: &str, kind: &str) -> &'static Known {
    match (api_version, kind) {
        ("apps/v1", "Deployment" | "StatefulSet" | "DaemonSet" | "ReplicaSet")
        | ("batch/v1", "Job")
        | ("v1", "ReplicationController") => &WORKLOAD,
        ("batch/v1" | "batch/v1beta1", "CronJob") => &CRON_JOB,
        ("v1", "Pod") => &POD,
        ("v1", "PodTemplate") => &POD_TEMPLATE,
        ("v1", "Service") => &SERVICE,
        ("v1", "ServiceAccount") => &SERVICE_ACCOUNT,
        (
            "admissionregistration.k8s.io/v1" | "admissionregistration.k8s.io/v1beta1",
            "MutatingWebhookConfiguration" | "ValidatingWebhookConfiguration",
        ) => &WEBHOOKS,
        _ if is_known(api_version) => &OTHER,
        _ => &LEAF,
    }
}

/// Whether Kustomize knows the types of a version. Of others it replaces every list.
fn is_known(api_version: &str) -> bool {
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    match group {
        "" | "apps" => version == "v1",
        "autoscaling" => matches!(version, "v1" | "v2beta1" | "v2beta2"),
        "extensions" | "flowcontrol.apiserver.k8s.io" => version == "v1beta1",
        "batch"
        | "policy"
        | "admissionregistration.k8s.io"
        | "apiextensions.k8s.io"
        | "apiregistration.k8s.io"
        | "certificates.k8s.io"
        | "coordination.k8s.io"
        | "discovery.k8s.io"
        | "events.k8s.io"
        | "networking.k8s.io"
        | "node.k8s.io"
        | "rbac.authorization.k8s.io"
        | "scheduling.k8s.io"
        | "storage.k8s.io" => matches!(version, "v1" | "v1beta1"),
        _ => false,
    }
}

const NAME: Items<'static> = Keyed(Keys::one("name"));

static LEAF: Known = Known { fields: &[] };

static METADATA: Known =
    Known { fields: &[("finalizers", Words, &LEAF), ("ownerReferences", Keyed(Keys::one("uid")), &LEAF)] };

static OTHER: Known = Known { fields: &[("metadata", Replaced, &METADATA)] };

static CONTAINER: Known = Known {
    fields: &[
        ("env", NAME, &LEAF),
        ("ports", Keyed(Keys::two("containerPort", "protocol")), &LEAF),
        ("volumeDevices", Keyed(Keys::one("devicePath")), &LEAF),
        ("volumeMounts", Keyed(Keys::one("mountPath")), &LEAF),
    ],
};

static EPHEMERAL_CONTAINER: Known = Known {
    fields: &[
        ("env", NAME, &LEAF),
        ("volumeDevices", Keyed(Keys::one("devicePath")), &LEAF),
        ("volumeMounts", Keyed(Keys::one("mountPath")), &LEAF),
    ],
};

static POD_SPEC: Known = Known {
    fields: &[
        ("containers", NAME, &CONTAINER),
        ("initContainers", NAME, &CONTAINER),
        ("ephemeralContainers", NAME, &EPHEMERAL_CONTAINER),
        ("volumes", NAME, &LEAF),
        ("imagePullSecrets", NAME, &LEAF),
        ("hostAliases", Keyed(Keys::one("ip")), &LEAF),
        ("topologySpreadConstraints", Keyed(Keys::two("topologyKey", "whenUnsatisfiable")), &LEAF),
    ],
};

static POD: Known = Known { fields: &[("metadata", Replaced, &METADATA), ("spec", Replaced, &POD_SPEC)] };

static POD_TEMPLATE: Known = Known { fields: &[("metadata", Replaced, &METADATA), ("template", Replaced, &POD)] };

static WORKLOAD_SPEC: Known = Known { fields: &[("template", Replaced, &POD)] };

static WORKLOAD: Known = Known { fields: &[("metadata", Replaced, &METADATA), ("spec", Replaced, &WORKLOAD_SPEC)] };

static CRON_JOB_SPEC: Known = Known { fields: &[("jobTemplate", Replaced, &WORKLOAD)] };

static CRON_JOB: Known = Known { fields: &[("metadata", Replaced, &METADATA), ("spec", Replaced, &CRON_JOB_SPEC)] };

static SERVICE_SPEC: Known = Known { fields: &[("ports", Keyed(Keys::two("port", "protocol")), &LEAF)] };

static SERVICE: Known = Known { fields: &[("metadata", Replaced, &METADATA), ("spec", Replaced, &SERVICE_SPEC)] };

static SERVICE_ACCOUNT: Known = Known { fields: &[("metadata", Replaced, &METADATA), ("secrets", NAME, &LEAF)] };

static WEBHOOKS: Known = Known { fields: &[("metadata", Replaced, &METADATA), ("webhooks", NAME, &LEAF)] };
