//! Which files may tell that a cluster is old, and the version of Kubernetes that a chart is said to run on.

use crate::cluster::{Feature, too_old, with_minor};
use crate::policy::Version;

/// The file in which Flux writes itself down.
pub(super) const FLUX: &str = "gotk-components.yaml";

/// Whether a file is worth reading for that in every run, by its name: Terraform's, `create-cluster.sh`, `eksctl.yaml`.
pub(super) fn may_make_cluster(name: &str) -> bool {
    let Some((stem, ending)) = name.rsplit_once('.') else { return false };
    let has = |words: &[&str]| stem.split(['-', '_', '.']).any(|word| words.contains(&word));
    match ending {
        "tf" | "tfvars" => true,
        "sh" => has(&["cluster", "eks", "gke", "k3s"]) && !has(&["e2e", "kind", "test"]),
        "yaml" | "yml" => {
            matches!(stem, "cluster" | "cluster-config")
                || name == FLUX
                || stem.starts_with("eks")
                || stem.contains("cluster-autoscaler")
                || has(&["castai"])
        }
        _ => false,
    }
}

/// Whether a line at the top of [`FLUX`] names a Flux that is older than `preStop.sleep`, as its cluster then may be.
/// Source: <https://github.com/fluxcd/flux2/releases/tag/v2.3.0>, the first for Kubernetes 1.30.
pub(super) fn is_old_flux(line: &str) -> bool {
    let version = line.strip_prefix("# Flux Version: v");
    version.is_some_and(|it| ["0.", "2.0.", "2.1.", "2.2."].iter().any(|old| it.starts_with(old)))
}

/// Whether a text names a webhook that drops `preStop.sleep` from each pod.
/// Source: deliowales/helm-charts-public `charts/go/values.yaml`, of CAST AI's up to 0.31.
pub(super) fn names_old_webhook(text: &str) -> bool {
    let names = ["castai-pod-node-lifecycle", "pod-node-lifecycle.cast.ai/"];
    names.iter().any(|name| text.contains(name))
}

/// The oldest version that a README allows, if that has no `preStop.sleep`: "Kubernetes 1.23+".
pub(super) fn promised(readme: &str) -> Option<Version> {
    let mut versions = readme.split("Kubernetes").skip(1).filter_map(|rest| {
        let (sign, rest) = rest.split_once("1.").filter(|(sign, _)| sign.chars().all(|it| " :`*|>=≥v".contains(it)))?;
        let behind = rest.trim_start_matches(|it: char| it.is_ascii_digit() || it == '.');
        let is_open =
            sign.contains(['>', '≥']) || ["+", " or later", " or newer"].iter().any(|it| behind.starts_with(it));
        with_minor(rest).filter(|_| is_open)
    });
    // What it takes is said first, and later from when on there is some feature.
    versions.next().filter(|version| !Feature::NativeSleep.is_in(*version))
}

/// A version without `preStop.sleep` whose schemas a pipeline holds manifests against. Others that it names may be those of
/// clusters for tests.
pub(super) fn validated_for(pipeline: &str) -> Option<Version> {
    let validates = |line: &&str| ["kubeconform", "kubeval"].iter().any(|program| line.contains(program));
    pipeline.replace("\\\n", " ").lines().filter(validates).find_map(too_old)
}
