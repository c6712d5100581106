//! What Flux and Argo CD apply.

use super::kustomization::patch;
use crate::model::decode::Fields;
use crate::model::fields::CUSTOM;
use crate::model::{ArgoSync, Delivery, Destination, Field, Folder, Kept};

/// The fields with which Flux changes what it applies.
const CHANGING: [&str; 6] = ["targetNamespace", "patches", "images", "components", "namePrefix", "nameSuffix"];

/// Those of Argo CD, below `kustomize`.
const CHANGING_OF_ARGO: &[&str] = &[
    "namespace",
    "patches",
    "replicas",
    "components",
    "namePrefix",
    "nameSuffix",
    "images",
    "commonLabels",
    "commonAnnotations",
];

/// What the cluster that Flux runs in is called here.
const OF_FLUX: &str = "";

/// `spec.path` of a Flux `Kustomization`; without one, the top of the repository is applied.
/// Source: kustomize-controller `docs/spec/v1/kustomizations.md`, "Path", "Source reference" and "Target Namespace".
pub(super) fn flux(object: &Fields<'_, '_>) -> Delivery {
    let Some(spec) = object.fields("spec", &CUSTOM) else { return Delivery::default() };
    let changes = CHANGING.iter().any(|name| spec.get(name).is_some());
    let source = spec.fields("sourceRef", &CUSTOM);
    let source = source.filter(|source| source.text("kind").known().is_some_and(|kind| kind == "GitRepository"));
    let repository = source.map_or(Field::Absent, |source| source.text("name"));
    let target = spec.text("targetNamespace").known().filter(|_| spec.get("kubeConfig").is_none()).cloned();
    Delivery {
        folders: vec![Folder {
            path: spec.text("path"),
            repository,
            is_deep: true,
            exclude: Field::Absent,
            is_picked_from: false,
        }],
        changes,
        patches_pods: patches_pods(&spec),
        patches_numbers: patches_numbers(&spec),
        substitutes: spec.get("postBuild").is_some(),
        destination: target.map(|it| Destination { cluster: OF_FLUX.to_owned(), namespace: Some(it) }),
        ..Delivery::default()
    }
}

/// Whether an order may change how many pods there are, or their ports.
fn patches_numbers(order: &Fields<'_, '_>) -> bool {
    let names_one = |text: &str| ["eplica", "ports", "port:", "Port:"].iter().any(|word| text.contains(word));
    !order.items("replicas").is_empty()
        || order.each("patches", &CUSTOM).iter().filter_map(patch).any(|it| names_one(&it.patch))
}

/// Whether the patches or components of an order may change what fixes write, or depend on.
fn patches_pods(order: &Fields<'_, '_>) -> bool {
    let patches = order.each("patches", &CUSTOM);
    !order.items("components").is_empty() || patches.iter().filter_map(patch).any(|patch| patch.may_meet_a_fix())
}

/// `spec.url` of a Flux `GitRepository`.
pub(super) fn repository(object: &Fields<'_, '_>) -> Delivery {
    let address = object.fields("spec", &CUSTOM).map_or(Field::Absent, |spec| spec.text("url"));
    Delivery { address, ..Delivery::default() }
}

/// `spec.source.path` of an Argo CD `Application`, or that of each of its `sources`. Its `destination.namespace` is written
/// nowhere: it holds only for objects that name none.
/// Source: argo-cd `docs/operator-manual/application.yaml`.
pub(super) fn argo(object: &Fields<'_, '_>) -> Delivery {
    let Some(spec) = object.fields("spec", &CUSTOM) else { return Delivery::default() };
    let one = spec.fields("source", &CUSTOM);
    let many = spec.each("sources", &CUSTOM);
    let folder = |source: &Fields<'_, '_>| {
        let directory = source.fields("directory", &CUSTOM);
        let exclude = directory.as_ref().map_or(Field::Absent, |directory| directory.text("exclude"));
        let is_picked_from =
            directory.as_ref().is_some_and(|it| it.text("include").known().is_some_and(|glob| !glob.is_empty()));
        let is_deep = directory.is_some_and(|directory| directory.boolean("recurse").known() == Some(&true));
        Folder { path: source.text("path"), repository: source.text("repoURL"), is_deep, exclude, is_picked_from }
    };
    let folders: Vec<Folder> = one.iter().chain(&many).map(folder).filter(|folder| !folder.path.is_absent()).collect();
    let options = spec.fields("syncPolicy", &CUSTOM).map(|policy| policy.known_texts("syncOptions"));
    let asks = |wanted: &str| options.iter().flatten().any(|option| option == wanted);
    let changes = |kustomize: Fields<'_, '_>| CHANGING_OF_ARGO.iter().any(|name| kustomize.get(name).is_some());
    let for_kustomize = || one.iter().chain(&many).filter_map(|source| source.fields("kustomize", &CUSTOM));
    let (ignores, respects) = (ignored_replicas(&spec), asks("RespectIgnoreDifferences=true"));
    Delivery {
        changes: for_kustomize().any(changes),
        patches_pods: for_kustomize().any(|it| patches_pods(&it)),
        patches_numbers: for_kustomize().any(|it| patches_numbers(&it)),
        keeps: if respects { ignores.clone() } else { Vec::new() },
        sync: (!folders.is_empty()).then(|| ArgoSync {
            // `Replace=true` wins over it.
            is_on_server: asks("ServerSideApply=true") && !asks("Replace=true"),
            ignores,
            ignores_in_list: spec.each("ignoreDifferences", &CUSTOM).iter().any(is_in_custom_list),
            respects,
            replaces: asks("Replace=true"),
        }),
        destination: destination(&spec),
        has_options: one.iter().chain(&many).any(has_options),
        folders,
        ..Delivery::default()
    }
}

fn has_options(source: &Fields<'_, '_>) -> bool {
    ["helm", "kustomize", "plugin", "directory"].iter().any(|tool| source.get(tool).is_some())
}

/// The cluster of Argo CD itself has a name and an address.
fn destination(spec: &Fields<'_, '_>) -> Option<Destination> {
    let fields = spec.fields("destination", &CUSTOM)?;
    let text = |key: &str| fields.text(key).known().filter(|it| !it.is_empty()).cloned();
    let cluster = text("server").or_else(|| text("name"))?;
    let cluster = if cluster.contains("//kubernetes.default.svc") { "in-cluster".to_owned() } else { cluster };
    Some(Destination { cluster, namespace: text("namespace") })
}

/// How the applications of an `ApplicationSet` are applied. The folders are found by its generators.
pub(super) fn argo_set(object: &Fields<'_, '_>) -> Delivery {
    let template = object.fields("spec", &CUSTOM).and_then(|spec| spec.fields("template", &CUSTOM));
    Delivery { folders: Vec::new(), ..template.map_or_default(|template| argo(&template)) }
}

/// The entries of `ignoreDifferences` for the number of replicas. Unless told to respect them, a sync writes it all the same.
/// Source: argo-cd `docs/user-guide/sync-options.md`, "Respect ignore difference configs".
fn ignored_replicas(spec: &Fields<'_, '_>) -> Vec<Kept> {
    let says = |ignored: &Fields<'_, '_>, name: &str, wanted: &[&str]| {
        ignored.known_texts(name).iter().any(|text| wanted.contains(&text.trim()))
    };
    let is_of_replicas = |ignored: &Fields<'_, '_>| {
        says(ignored, "jsonPointers", &["/spec/replicas"])
            || says(ignored, "jqPathExpressions", &[".spec.replicas", ".spec?.replicas", ".spec.replicas?"])
            // It writes what a HorizontalPodAutoscaler has chosen.
            || says(ignored, "managedFieldsManagers", &["kube-controller-manager"])
    };
    let text = |ignored: &Fields<'_, '_>, name: &str| ignored.text(name).known().cloned().unwrap_or_default();
    let all = spec.each("ignoreDifferences", &CUSTOM);
    let of_replicas = all.iter().filter(|ignored| is_of_replicas(ignored));
    let kept = of_replicas.map(|ignored| Kept {
        group: text(ignored, "group"),
        kind: text(ignored, "kind"),
        name: text(ignored, "name"),
    });
    kept.collect()
}

/// Whether an entry of `ignoreDifferences` has a path into a list of a kind that Kubernetes itself does not have.
fn is_in_custom_list(ignored: &Fields<'_, '_>) -> bool {
    let has_index = |path: &String| path.split('/').any(|part| part.parse::<u32>().is_ok());
    let has_items = |path: &String| path.split('[').skip(1).any(|rest| !rest.starts_with('"'));
    ignored
        .text("group")
        .known()
        .is_some_and(|group| group == "*" || group == "gateway.networking.k8s.io" || crate::model::is_custom(group))
        && (ignored.known_texts("jsonPointers").iter().any(has_index)
            || ignored.known_texts("jqPathExpressions").iter().any(has_items))
}
