//! Patches for what Flux applies after the build.

use foldhash::HashMap;

use crate::compose::kustomize::{Built, FINDS_NO, Kustomize};
use crate::compose::value::Node;

/// Says where to write patches for objects that Flux applies by itself: those of a folder that a Flux `Kustomization` names
/// which is built here.
pub(super) fn send_patches(built: &mut Built<'_>, kustomize: &Kustomize<'_>, folder: impl Fn(&str) -> Option<String>) {
    if !built.problems.iter().any(|problem| problem.message.starts_with(FINDS_NO)) {
        return;
    }
    let mut brought = HashMap::default();
    for order in built.objects.iter().filter(|object| object.api_version().starts_with(FLUX)) {
        let path = order.root.at(&["spec", "path"]).and_then(Node::as_str);
        let name = order.root.at(&["metadata", "name"]);
        if let (Some(folder), Some(name)) = (path.and_then(&folder), name) {
            let objects = kustomize.build(&folder).objects;
            brought.extend(objects.iter().map(|it| (format!("{FINDS_NO} {} `{}`", it.kind(), it.name()), name.place)));
        }
    }
    for problem in &mut built.problems {
        // Up to the name that it looks for.
        let end = problem.message.match_indices('`').nth(1).map_or(0, |(at, _)| at + 1);
        let Some(place) = problem.message.get(..end).and_then(|lost| brought.get(lost)) else { continue };
        let help = "move the patch to `spec.patches` of the Flux Kustomization that brings the object";
        problem.help = Some(format!("{help}; where others use that one's file, too, patch it in here"));
        problem.related = Some((*place, "Flux applies the object by this one, after the build".to_owned()));
    }
}

const FLUX: &str = "kustomize.toolkit.fluxcd.io/";
