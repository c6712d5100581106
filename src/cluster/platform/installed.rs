//! The versions in which a project installs the programs that its pods depend on: by a chart, an image or a download.

use crate::cluster::signs::values_of;
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::WorkloadKind;
use crate::source::{SourceId, to_u32};
use crate::yaml::{self, Node};

/// The variable of istiod for native sidecars. Source: <https://istio.io/latest/blog/2023/native-sidecars/>
const NATIVE: &str = "ENABLE_NATIVE_SIDECARS";

/// What they come to; of several installations, the oldest.
#[derive(Copy, Clone, Default, PartialEq, Eq)]
pub(crate) struct Installed {
    /// The minor version of Istio.
    pub(super) istio: Option<u32>,
    /// Whether it is told to make native sidecars, or not to, whatever its version.
    pub(super) has_native_istio: Option<bool>,
    /// Whether Argo Rollouts is older than 1.7, whose pods are the first with a hook's `sleep`.
    /// Source: argoproj/argo-rollouts#3494; argoproj/argo-helm, where chart 2.36.0 is the first with it.
    has_old_rollouts: bool,
}

impl Installed {
    /// What the text of a file tells, if anything.
    pub(in crate::cluster) fn of(text: &str) -> Option<Self> {
        if !["istio", NATIVE, "argo-rollouts"].iter().any(|word| text.contains(word)) {
            return None;
        }
        let lines = || text.lines().filter_map(|line| line.split('#').next());
        let behind = |word: &'static str| lines().filter_map(move |line| numbers(line.split_once(word)?.1));
        let istio = behind("istio/pilot:").chain(of_charts(text, "istiod")).chain(of_operator(text));
        let mut rollouts = behind("argoproj/argo-rollouts:").chain(behind("argo-rollouts/releases/download/"));
        let found = Self {
            istio: istio.filter(|(major, _)| *major == 1).map(|(_, minor)| minor).min(),
            has_native_istio: values_of(NATIVE, text).filter_map(|it| it.trim().parse().ok()).min(),
            has_old_rollouts: rollouts.any(|it| it < (1, 7))
                || of_charts(text, "argo-rollouts").iter().any(|it| ((2, 0)..(2, 36)).contains(it)),
        };
        (found != Self::default()).then_some(found)
    }

    /// Together with what another file tells.
    pub(in crate::cluster) fn and(self, other: Self) -> Self {
        Self {
            istio: self.istio.into_iter().chain(other.istio).min(),
            has_native_istio: self.has_native_istio.into_iter().chain(other.has_native_istio).min(),
            has_old_rollouts: self.has_old_rollouts || other.has_old_rollouts,
        }
    }
}

impl Cluster<'_> {
    /// Whether an Argo Rollouts makes the pods of a workload that drops a hook's `sleep`, so that they are refused.
    pub(in crate::cluster) fn is_of_old_rollouts(&self, workload: WorkloadRef<'_>) -> bool {
        self.owner.installed.has_old_rollouts
            && (workload.kind == WorkloadKind::Rollout || self.relations.taken_over.contains(workload.id))
    }
}

/// The versions that Flux, Argo CD, helmfile, a kustomization or another chart ask of a chart.
fn of_charts(text: &str, chart: &str) -> Vec<(u32, u32)> {
    /// Orders have their chart no deeper.
    const DEPTH: usize = 7;
    let documents = if text.contains(chart) { yaml::documents(text) } else { Vec::new() };
    let mut versions = Vec::new();
    for document in documents.iter().filter_map(|it| text.get(it.start as usize..it.end as usize)) {
        if !document.contains(chart) || !document.contains("chart:") && !document.contains("repo") {
            continue;
        }
        let parsed = yaml::parse(SourceId(0), document, 0..to_u32(document.len()));
        let mut level: Vec<Node<'_>> = parsed.trees.iter().map(yaml::Tree::root).collect();
        for _ in 0..DEPTH {
            versions.extend(level.iter().filter_map(|node| version_of(*node, chart)));
            let below = level.iter().flat_map(|node| node.entries().map(|it| it.value).chain(node.items()));
            level = below.filter(|node| !node.is_aliased()).collect();
        }
    }
    versions
}

fn version_of(order: Node<'_>, chart: &str) -> Option<(u32, u32)> {
    let has_source = || order.get("repo").or_else(|| order.get("repository")).is_some();
    let name = order.str_at(&["chart"]).or_else(|| order.str_at(&["name"]).filter(|_| has_source()))?;
    let version = order.at(&["version"]).or_else(|| order.at(&["targetRevision"]))?;
    numbers(version.text().trim_matches(['"', '\''])).filter(|_| name.rsplit('/').next() == Some(chart))
}

/// The `tag` of an `IstioOperator`.
fn of_operator(text: &str) -> Option<(u32, u32)> {
    let operator = text.split("\n---").find(|document| document.contains("\nkind: IstioOperator"))?;
    numbers(operator.split_once("\n  tag:")?.1.trim_start_matches([' ', '"', '\'']))
}

/// The first two of a version. A range that allows later ones, as `>=1.20` and `^1.20` do, has none.
fn numbers(version: &str) -> Option<(u32, u32)> {
    let (major, rest) = version.trim_start_matches(['v', '~']).split_once('.')?;
    Some((major.parse().ok()?, rest.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()?))
}
