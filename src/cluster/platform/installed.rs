//! The versions in which a project installs the programs that its pods depend on: by a chart, an image or a download.

use crate::cluster::signs::values_of;
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::WorkloadKind;
use crate::source::{SourceId, to_u32};
use crate::yaml::{self, Node};

/// The variable of istiod for native sidecars. Source: <https://istio.io/latest/blog/2023/native-sidecars/>
const NATIVE: &str = "ENABLE_NATIVE_SIDECARS";

/// What files say about them. Which cluster or overlay a file is for is not followed, so all have to agree.
#[derive(Copy, Clone, Default, PartialEq, Eq)]
pub(crate) struct Installed {
    /// Whether Istio is 1.27 or later, and makes native sidecars by itself.
    recent_istio: Said,
    /// Whether it is told to make them, whatever its version.
    native_istio: Said,
    /// Whether Argo Rollouts is 1.7 or later, whose pods are the first with a hook's `sleep`.
    /// Source: argoproj/argo-rollouts#3494; argoproj/argo-helm, where chart 2.36.0 is the first with it.
    recent_rollouts: Said,
}

/// The answers that files give to a question.
#[derive(Copy, Clone, Default, PartialEq, Eq)]
struct Said {
    yes: bool,
    no: bool,
    /// Whether one of them is more than a guess.
    is_sure: bool,
}

impl Said {
    fn sure(answers: impl Iterator<Item = bool>) -> Self {
        answers.map(|yes| Self { yes, no: !yes, is_sure: true }).fold(Self::default(), Self::and)
    }

    /// What a text tells of the version of a chart: by asking for it, or by what may be a patch of that.
    fn of_chart(text: &str, chart: &str, first: (u32, u32)) -> Self {
        const KEYS: [&str; 5] = ["newTag", "tag", "targetRevision", "value", "version"];
        let of_document = |document: &str| {
            let asked = Self::sure(of_charts(document, chart).into_iter().map(|it| it >= first));
            let values = KEYS.into_iter().flat_map(|key| values_of(key, document)).filter(|_| !asked.is_sure);
            let guess = |value: &str| match numbers(value) {
                Some(version) => Self { yes: version >= first, no: version < first, is_sure: false },
                None => Self { yes: value.contains('$'), no: value.contains('$'), is_sure: false },
            };
            values.map(guess).fold(asked, Self::and)
        };
        text.split("\n---").filter(|it| it.contains(chart)).map(of_document).fold(Self::default(), Self::and)
    }

    fn and(self, other: Self) -> Self {
        Self { yes: self.yes || other.yes, no: self.no || other.no, is_sure: self.is_sure || other.is_sure }
    }

    fn agreed(self) -> Option<bool> {
        (self.is_sure && self.yes != self.no).then_some(self.yes)
    }
}

impl Installed {
    /// What the text of a file tells, if anything.
    pub(in crate::cluster) fn of(text: &str) -> Option<Self> {
        const ISTIO: (u32, u32) = (1, 27);
        if !["istio", NATIVE, "argo-rollouts"].iter().any(|word| text.contains(word)) {
            return None;
        }
        let lines = || text.lines().filter_map(|line| line.split('#').next());
        let behind = |word: &'static str| lines().filter_map(move |line| numbers(line.split_once(word)?.1));
        let istio = behind("istio/pilot:").chain(of_operator(text));
        let rollouts = behind("argoproj/argo-rollouts:").chain(behind("argo-rollouts/releases/download/"));
        let found = Self {
            recent_istio: Said::sure(istio.map(|it| it >= ISTIO)).and(Said::of_chart(text, "istiod", ISTIO)),
            native_istio: Said::sure(values_of(NATIVE, text).filter_map(|it| it.trim().parse().ok())),
            recent_rollouts: Said::sure(rollouts.map(|it| it >= (1, 7))).and(Said::of_chart(
                text,
                "argo-rollouts",
                (2, 36),
            )),
        };
        (found != Self::default()).then_some(found)
    }

    /// Together with what another file tells.
    pub(in crate::cluster) fn and(self, other: Self) -> Self {
        Self {
            recent_istio: self.recent_istio.and(other.recent_istio),
            native_istio: self.native_istio.and(other.native_istio),
            recent_rollouts: self.recent_rollouts.and(other.recent_rollouts),
        }
    }

    /// Whether Istio makes native sidecars where the cluster has them. An older one may be told to in a way that is not read.
    pub(super) fn has_recent_istio(self) -> bool {
        self.recent_istio.agreed() == Some(true)
    }

    /// What it is told about them.
    pub(super) fn has_native_istio(self) -> Option<bool> {
        self.native_istio.agreed()
    }
}

impl Cluster<'_> {
    /// Whether an Argo Rollouts makes the pods of a workload that drops a hook's `sleep`, so that they are refused.
    pub(in crate::cluster) fn is_of_old_rollouts(&self, workload: WorkloadRef<'_>) -> bool {
        self.owner.installed.recent_rollouts.agreed() == Some(false)
            && (workload.kind == WorkloadKind::Rollout || self.relations.taken_over.contains(workload.id))
    }
}

/// The versions that Flux, Argo CD, helmfile, a kustomization or another chart ask of a chart.
fn of_charts(document: &str, chart: &str) -> Vec<(u32, u32)> {
    /// Orders have their chart no deeper.
    const DEPTH: usize = 7;
    if !document.contains("chart:") && !document.contains("repo") {
        return Vec::new();
    }
    let parsed = yaml::parse(SourceId(0), document, 0..to_u32(document.len()));
    let mut level: Vec<Node<'_>> = parsed.trees.iter().map(yaml::Tree::root).collect();
    let mut versions = Vec::new();
    for _ in 0..DEPTH {
        versions.extend(level.iter().filter_map(|node| version_of(*node, chart)));
        let below = level.iter().flat_map(|node| node.entries().map(|it| it.value).chain(node.items()));
        level = below.filter(|node| !node.is_aliased()).collect();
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
