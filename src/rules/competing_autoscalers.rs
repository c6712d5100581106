use crate::cluster::{Cluster, Of};
use crate::finding::{Finding, Severity};
use crate::model::{Autoscaler, AutoscalerKind};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for (kept, spare) in cluster.rival_autoscalers() {
        let (Some(target), Some(same)) = (&spare.body.target, &kept.body.target) else { continue };
        let name = target.name.known().map_or("", String::as_str);
        let kind = target.kind.known().map_or("Deployment", String::as_str);
        let refused = |one: &str, other: &str| format!("KEDA refuses {one} while {other} scales {kind} `{name}`");
        let (ours, theirs) = (spare.title(), kept.title());
        let message = if spare.is_refused_beside(kept) {
            refused(&ours, &theirs)
        } else if kept.is_refused_beside(spare) {
            refused(&theirs, &ours)
        } else {
            format!("{theirs} and {ours} both scale {kind} `{name}`: neither follows its metrics")
        };
        let finding = Finding::at(target.block.place(), message)
            .label("a second autoscaler")
            .because(same.block.place(), "the other one has the same target")
            .help(retarget(cluster, [kept, spare]).unwrap_or_else(|| help(kept, spare)))
            .about(spare.subject());
        // Files of one folder may be alternatives.
        let apart = spare.object.span.source != kept.object.span.source;
        out.push(if apart { finding.severity(Severity::Warning) } else { finding });
    }
}

fn retarget(cluster: &Cluster, both: [Of<'_, Autoscaler>; 2]) -> Option<String> {
    let (copy, own) = both.into_iter().find_map(|it| Some((it, cluster.unscaled_eponym(it)?)))?;
    Some(format!(
        "let {} scale {}, which it is called after; if that is not meant, make one of the two",
        copy.title(),
        own.title()
    ))
}

/// An HTTPScaledObject counts requests and nothing else.
/// Source: http-add-on `docs/walkthrough.md`, "Integrating HTTP Add-On Scaler with other KEDA scalers".
fn help(kept: Of<'_, Autoscaler>, spare: Of<'_, Autoscaler>) -> String {
    let (ours, theirs) = (spare.title(), kept.title());
    let (http, other) = match [kept, spare].map(|it| it.kind == AutoscalerKind::HttpScaledObject) {
        [true, false] => (theirs, spare),
        [false, true] => (ours, kept),
        _ => return format!("delete {ours}, and add its metrics to {theirs}{}", bounds(kept, spare)),
    };
    let instead = if other.kind == AutoscalerKind::Horizontal { "a ScaledObject in place of " } else { "" };
    format!(
        "give {instead}{} an `external-push` trigger for the add-on, too, and annotate {http} with `httpscaledobject.keda.sh/skip-scaledobject-creation: \"true\"`",
        other.title()
    )
}

/// The bounds of the one that goes, where the other one would leave fewer pods.
fn bounds(kept: Of<'_, Autoscaler>, spare: Of<'_, Autoscaler>) -> String {
    let higher = |name: &str, kept: Option<i64>, spare: Option<i64>| {
        let (kept, spare) = kept.zip(spare).filter(|(kept, spare)| kept < spare)?;
        Some(format!("; raise the {name} there from {kept} to {spare}"))
    };
    let minimum = higher("minimum", kept.minimum(), spare.minimum());
    minimum.into_iter().chain(higher("maximum", kept.max.known().copied(), spare.max.known().copied())).collect()
}
