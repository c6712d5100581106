//! References that keep a name which their object has lost: Kustomize follows only those of Kubernetes' own kinds.

use std::cell::LazyCell;

use foldhash::{HashMap, HashSet};

use super::format::{help, refused};
use super::object::Object;
use crate::compose::value::Node;
use crate::model::{Problem, ProblemKind};

/// Routes, each with how its group begins, and where it names Services.
const ROUTES: &[(&str, &str, &str)] = &[
    ("GRPCRoute", GATEWAY, BACKENDS),
    ("HTTPProxy", "projectcontour.io", "spec/routes/services/name"),
    ("HTTPRoute", GATEWAY, BACKENDS),
    ("IngressRoute", "traefik.", "spec/routes/services/name"),
    ("Route", "route.openshift.io", "spec/to/name"),
    ("TCPRoute", GATEWAY, BACKENDS),
    ("TLSRoute", GATEWAY, BACKENDS),
    ("UDPRoute", GATEWAY, BACKENDS),
    ("VirtualService", "networking.istio.io", "spec/http/route/destination/host"),
];
const GATEWAY: &str = "gateway.networking.k8s.io";
const BACKENDS: &str = "spec/rules/backendRefs/name";

/// What a Rollout cannot do without, each with where its `spec` names that.
const OF_ROLLOUTS: &[(&str, &str)] = &[
    ("Deployment", "workloadRef/name"),
    ("Service", "strategy/blueGreen/activeService"),
    ("Service", "strategy/blueGreen/previewService"),
    ("Service", "strategy/canary/stableService"),
    ("Service", "strategy/canary/canaryService"),
    ("ServiceAccount", "template/spec/serviceAccountName"),
    ("PersistentVolumeClaim", "template/spec/volumes/persistentVolumeClaim/claimName"),
    ("ConfigMap", "template/spec/containers/envFrom/configMapRef/name"),
    ("ConfigMap", "template/spec/containers/env/valueFrom/configMapKeyRef/name"),
    ("ConfigMap", "template/spec/volumes/configMap/name"),
    ("Secret", "template/spec/containers/envFrom/secretRef/name"),
    ("Secret", "template/spec/containers/env/valueFrom/secretKeyRef/name"),
    ("Secret", "template/spec/volumes/secret/secretName"),
];

/// Objects by their kind, their namespace and a name that none has any more; `None` where several had it.
type Renamed<'o, 's> = HashMap<(&'o str, &'o str, &'o str), Option<&'o Object<'s>>>;

/// The first of each object of a build: one step mends all that it has.
pub(super) fn left_behind(objects: &[Object<'_>]) -> Vec<Problem> {
    let renamed = LazyCell::new(|| renamed(objects));
    let problem_of = |referrer: &Object<'_>| {
        let meant = |kind, name: &Node<'_>| *renamed.get(&(kind, referrer.effective_namespace(), name.as_str()?))?;
        if (referrer.kind(), referrer.group()) == ("Rollout", "argoproj.io") {
            let spec = referrer.root.get("spec")?;
            let (name, meant) = OF_ROLLOUTS.iter().find_map(|(kind, path)| {
                names_at(spec, path, kind).into_iter().find_map(|name| Some((name, meant(kind, name)?)))
            })?;
            let harm = "no update gets through, unless another build has one of that name";
            let step = "the `nameReference` of Argo's `rollout-transform.yaml`";
            return Some(problem(referrer, name, meant, harm, step));
        }
        let (kind, _, path) =
            ROUTES.iter().find(|(kind, group, _)| *kind == referrer.kind() && referrer.group().starts_with(group))?;
        let names = names_at(&referrer.root, path, "Service");
        // A route may share its clients between these pods and those that another build has by the old name.
        let is_named = |object: &&Object<'_>| names.iter().any(|it| it.as_str() == Some(object.name()));
        let (name, meant) =
            names.iter().find_map(|name| Some((name, meant("Service", name).filter(|it| !is_named(it))?)))?;
        Some(problem(referrer, name, meant, "its requests do not reach these pods", &to_follow(kind, path)))
    };
    objects.iter().filter_map(problem_of).collect()
}

fn renamed<'o, 's>(objects: &'o [Object<'s>]) -> Renamed<'o, 's> {
    let made = objects.iter().filter_map(|it| Some(("Secret", secret_of(it)?)));
    let taken: HashSet<(&str, &str)> = objects.iter().map(|it| (it.kind(), it.name())).chain(made).collect();
    let mut renamed = Renamed::default();
    // A prefix that is a variable may be empty.
    for object in objects.iter().filter(|it| !it.name().contains('$')) {
        let names: HashSet<&str> = object.earlier().iter().map(|it| &*it.name).collect();
        for name in names.into_iter().filter(|name| !taken.contains(&(object.kind(), name))) {
            let key = (object.kind(), object.effective_namespace(), name);
            renamed.entry(key).and_modify(|it| *it = None).or_insert(Some(object));
        }
    }
    renamed
}

/// The name of the Secret that a controller makes for an object.
fn secret_of<'o>(object: &'o Object<'_>) -> Option<&'o str> {
    let path: &[&str] = match object.kind() {
        "Certificate" => &["spec", "secretName"],
        "ExternalSecret" => &["spec", "target", "name"],
        "SealedSecret" => &["metadata", "name"],
        "VaultStaticSecret" => &["spec", "destination", "name"],
        _ => return None,
    };
    Some(object.root.at(path).and_then(Node::as_str).unwrap_or(object.name()))
}

/// The names at a path, but for those that are optional, or of another kind or namespace.
fn names_at<'n, 's>(node: &'n Node<'s>, path: &str, kind: &str) -> Vec<&'n Node<'s>> {
    if !node.items().is_empty() {
        return node.items().iter().flat_map(|item| names_at(item, path, kind)).collect();
    }
    if let Some((key, below)) = path.split_once('/') {
        return node.get(key).map_or_default(|inner| names_at(inner, below, kind));
    }
    let is_other = node.get("kind").is_some_and(|it| it.as_str() != Some(kind))
        || node.get("namespace").is_some()
        || node.get("optional").is_some_and(Node::is_true);
    node.get(path).filter(|_| !is_other).into_iter().collect()
}

/// What lets Kustomize follow a field of a route, and the others that have to agree with it.
fn to_follow(kind: &str, path: &str) -> String {
    let (fields, kinds) = match kind {
        "IngressRoute" => {
            ("", ", {kind: Middleware, fieldSpecs: [{kind: IngressRoute, path: spec/routes/middlewares/name}]}")
        }
        "VirtualService" => {
            (", {kind: VirtualService, path: spec/hosts}, {kind: DestinationRule, path: spec/host}", "")
        }
        _ => ("", ""),
    };
    format!("`nameReference: [{{kind: Service, fieldSpecs: [{{kind: {kind}, path: {path}}}{fields}]}}{kinds}]`")
}

fn problem(referrer: &Object<'_>, name: &Node<'_>, meant: &Object<'_>, harm: &str, step: &str) -> Problem {
    let (kind, old, new) = (meant.kind(), name.as_str().unwrap_or(""), meant.name());
    let message = format!("{} still asks for {kind} `{old}`, which the build calls `{new}`: {harm}", referrer.title());
    let related = Some((meant.place(), "this is renamed".to_owned()));
    let problem = Problem { kind: ProblemKind::Unfollowed, related, ..refused(name.place, message) };
    help(problem, format!("name a file under `configurations` that has {step}"))
}
