//! What controllers render in the cluster from what is not here.

use foldhash::HashSet;

use super::{File, classify};
use crate::cluster::Purpose;
use crate::model::{Body, Delivery, Object, group_of};
use crate::report::Release;
use crate::source::Role;

/// The releases that files order, but for folders that are here, and for tests, which order nothing.
pub(in crate::lint) fn of(files: &[File]) -> Vec<Release> {
    let orders_any =
        |file: &File| !file.releases.is_empty() || file.objects.iter().any(|object| order(object).is_some());
    let is_real = |file: &&File| {
        file.source.role == Role::Focus && orders_any(file) && Purpose::of(&file.source) != Purpose::Test
    };
    let focus = || files.iter().filter(is_real);
    let mut releases: Vec<Release> = focus().flat_map(|file| file.releases.iter().cloned()).collect();
    let orders = || focus().flat_map(|file| file.objects.iter().filter_map(move |object| Some((file, order(object)?))));
    if orders().next().is_some() {
        let mut folders: HashSet<&str> = HashSet::default();
        for file in files {
            ancestors(file.source.location()).take_while(|folder| folders.insert(folder)).for_each(drop);
        }
        for (file, (object, delivery)) in orders() {
            let paths: Vec<&str> =
                delivery.folders.iter().filter_map(|folder| Some(folder.path.known()?.as_str())).collect();
            if paths.iter().any(|path| is_here(file.source.location(), path, &folders)) {
                continue;
            }
            let Some(name) = object.metadata.name.known() else { continue };
            releases.push(release(file, &object.kind.value, object.namespace().unwrap_or(""), name));
        }
    }
    releases.sort();
    releases
}

/// The release that a document of a file has Flux or k3s make.
pub(super) fn in_document(file: &File, (api_version, kind): (&str, &str), document: &str) -> Option<Release> {
    let target = match (group_of(api_version), kind) {
        ("helm.cattle.io", "HelmChart") => classify::of_spec(document, "targetNamespace:"),
        (_, "HelmRelease") => None,
        _ => return None,
    };
    let namespace = target.or_else(|| classify::of_metadata(document, "namespace:")).unwrap_or("");
    Some(release(file, kind, namespace, classify::of_metadata(document, "name:")?))
}

/// An Argo CD Application, or a set of them for charts from elsewhere. What Flux is told to apply by a `Kustomization` is a
/// folder of a repository like this one.
fn order(object: &Object) -> Option<(&Object, &Delivery)> {
    match &object.body {
        Body::Delivery(delivery) if object.kind.value == "Application" => Some((object, delivery)),
        // A set has a way to sync only where its template names a folder.
        Body::Delivery(delivery) if object.kind.value == "ApplicationSet" && delivery.sync.is_none() => {
            Some((object, delivery))
        }
        _ => None,
    }
}

fn release(file: &File, kind: &str, namespace: &str, name: &str) -> Release {
    let (kind, path) = (kind.to_owned(), file.source.path.clone());
    Release { kind, path, namespace: namespace.to_owned(), name: name.to_owned() }
}

/// Whether a path from the top of a repository leads to a folder with files, for any top above the file.
fn is_here(file: &str, path: &str, folders: &HashSet<&str>) -> bool {
    let path = path.trim_start_matches("./").trim_matches('/');
    let below = |top: &str| if top.is_empty() { path.to_owned() } else { format!("{top}/{path}") };
    path.is_empty() || path == "." || ancestors(file).chain([""]).any(|top| folders.contains(below(top).as_str()))
}

/// The folders that a file is in, from the inside.
fn ancestors(file: &str) -> impl Iterator<Item = &str> {
    memchr::memrchr_iter(b'/', file.as_bytes()).map(|end| file.get(..end).unwrap_or(""))
}
