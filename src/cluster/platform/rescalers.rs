//! Programs that decide about replicas while they apply a manifest, and whose work is not built here: ytt, Garden, Karmada,
//! kapp, and Flux and Argo CD by their own settings.

use crate::cluster::signs::{blocks_of, values_of};
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::is_custom;
use crate::source::{SourceId, to_u32};
use crate::yaml::{self, Node, Value};

/// What such a program is told about some workloads. A list without items stands for any.
#[derive(Clone)]
pub(crate) struct Rescaler {
    effect: Effect,
    kinds: Vec<String>,
    names: Vec<String>,
    namespaces: Vec<String>,
}

#[derive(Copy, Clone, PartialEq, Eq)]
enum Effect {
    /// It writes a number, which may not be known.
    Writes(Option<i64>),
    /// It leaves the number that they have in the cluster.
    Leaves,
    /// The same, in the applications that respect what Argo CD ignores.
    Ignores,
    /// Argo CD ignores something in a list of a custom kind, which stays as it is in those applications.
    IgnoresInList,
}

impl Cluster<'_> {
    /// Whether such a program may give a workload another number than its own.
    pub(in crate::cluster) fn is_rescaled_on_apply(&self, workload: WorkloadRef<'_>) -> bool {
        self.effects_on(workload).any(|it| matches!(it, Effect::Writes(number) if number != workload.replicas.or(1)))
    }

    /// Whether its own number only counts when it is created.
    pub(in crate::cluster) fn is_rebased(&self, workload: WorkloadRef<'_>) -> bool {
        self.effects_on(workload).any(|it| it == Effect::Leaves)
            || self.is_ignored_by_all(workload) && self.is_synced(workload, |sync| sync.respects)
    }

    /// Whether Argo CD ignores its number in all applications.
    pub(in crate::cluster) fn is_ignored_by_all(&self, workload: WorkloadRef<'_>) -> bool {
        self.effects_on(workload).any(|it| it == Effect::Ignores)
    }

    /// Whether it ignores something within a list of a custom resource in all of them.
    pub(in crate::cluster) fn all_ignore_in_list(&self) -> bool {
        self.owner.rescalers.iter().any(|it| it.effect == Effect::IgnoresInList)
    }

    fn effects_on(&self, WorkloadRef { object, .. }: WorkloadRef<'_>) -> impl Iterator<Item = Effect> {
        let has = |all: &[String], own: &str| all.is_empty() || all.iter().any(|it| it == own);
        let means_it = move |it: &&Rescaler| {
            has(&it.names, object.name())
                && has(&it.kinds, &object.kind)
                && object.namespace().is_none_or(|own| has(&it.namespaces, own))
        };
        self.owner.rescalers.iter().filter(means_it).map(|it| it.effect)
    }
}

impl Rescaler {
    /// Those in the text of a file.
    pub(in crate::cluster) fn all_in(text: &str) -> impl Iterator<Item = Self> {
        const MARKS: [&str; 5] = [OVERLAY, "patchResources", "overriders", "rebaseRules", "  ignore:"];
        let may_have = text.contains("replicas") && MARKS.iter().any(|mark| text.contains(mark));
        let documents = if may_have { yaml::documents(text) } else { Vec::new() };
        let all = documents.into_iter().filter_map(|range| {
            let mut above = text.get(..range.start as usize)?.lines().rev().take_while(|it| it.starts_with(['#', '-']));
            Self::of(above.find(|it| it.starts_with(OVERLAY)), text.get(range.start as usize..range.end as usize)?)
        });
        // Nothing tells to which files a patch for all is applied.
        all.flatten().filter(|it| it.effect == Effect::Leaves || !it.names.is_empty()).chain(Self::of_argo_cd(text))
    }

    /// What `argocd-cm` says, or the values that it is made of. Source: argo-cd `util/argo/diff/ignore.go`.
    fn of_argo_cd(text: &str) -> impl Iterator<Item = Self> {
        const KEY: &str = "resource.customizations";
        let blocks = text.contains(KEY).then(|| blocks_of(KEY, text)).into_iter().flatten();
        // Once they were all below one key.
        let all = blocks.flat_map(|block| {
            let of_old = blocks_of("apps/", block).filter(|it| it.contains("ignoreDifferences"));
            block.strip_prefix(".ignoreDifferences.").into_iter().chain(of_old)
        });
        all.filter_map(|block| {
            let (kind, fields) = block.split_once(':')?;
            let items = || fields.lines().map(|line| line.trim_matches([' ', '-', '"', '\'', '\r']));
            let (group, kind) = kind.rsplit_once('_').unwrap_or(("", kind));
            let is_replicas = |it: &str| {
                it.ends_with("spec/replicas") || it.ends_with(".spec.replicas") || it == "kube-controller-manager"
            };
            let (effect, kinds) = if items().any(is_replicas) {
                (Effect::Ignores, Some(kind.to_owned()).filter(|it| it != "all"))
            } else {
                (is_custom(group) && items().any(|it| it.contains("[]"))).then_some((Effect::IgnoresInList, None))?
            };
            Some(Self { effect, kinds: kinds.into_iter().collect(), names: Vec::new(), namespaces: Vec::new() })
        })
    }

    /// Sources: <https://carvel.dev/ytt/docs/latest/ytt-overlays/>, <https://carvel.dev/kapp/docs/latest/hpa-deployment-rebase/>,
    /// <https://docs.garden.io/reference/action-types/deploy/kubernetes>, karmada `pkg/apis/policy/v1alpha1/override_types.go`,
    /// fluxcd/kustomize-controller#1627.
    fn of(overlay: Option<&str>, document: &str) -> Option<Vec<Self>> {
        let writes = |patch: &str| values_of("replicas", patch).next().map(|it| Effect::Writes(it.parse().ok()));
        if let Some(matcher) = overlay {
            return Some(vec![Self::new(writes(document)?, matcher)]);
        }
        let parsed = yaml::parse(SourceId(0), document, 0..to_u32(document.len()));
        let root = parsed.trees.first()?.root();
        if document.contains("patchResources:") {
            // A template has several actions.
            let actions = root.at(&["configs"]).into_iter().flat_map(Node::items).chain([root]);
            let patches = actions.filter_map(|it| it.at(&["spec"]).unwrap_or(it).at(&["patchResources"]));
            Some(
                patches.flat_map(Node::items).filter_map(|it| Some(Self::new(writes(it.text())?, it.text()))).collect(),
            )
        } else if let Some(rules) = root.at(&["rebaseRules"]) {
            let leaves = |rule: &Node<'_>| {
                let first = rule.at(&["sources"]).and_then(|all| all.items().next());
                rule.at(&["path"]).or_else(|| rule.at(&["paths"])).is_some_and(|it| it.text().contains("replicas"))
                    && first.is_some_and(|first| first.value() == Value::Str("existing"))
            };
            Some(rules.items().filter(leaves).map(|it| Self::new(Effect::Leaves, it.text())).collect())
        } else if let Some(rules) = root.at(&["spec", "ignore"]).filter(|_| document.contains("kustomize.toolkit.")) {
            let leaves = |rule: &Node<'_>| rule.at(&["paths"]).is_some_and(|it| it.text().contains("/spec/replicas"));
            Some(rules.items().filter(leaves).map(|it| Self::new(Effect::Leaves, it.text())).collect())
        } else {
            let selectors = root.at(&["spec", "resourceSelectors"])?;
            let overrides = values_of("path", document).any(|path| path == "/spec/replicas");
            overrides.then(|| selectors.items().map(|it| Self::new(Effect::Writes(None), it.text())).collect())
        }
    }

    fn new(effect: Effect, target: &str) -> Self {
        let [kinds, names, namespaces] =
            ["kind", "name", "namespace"].map(|key| values_of(key, target).map(str::to_owned).collect());
        Self { effect, kinds, names, namespaces }
    }
}

/// How the line above an overlay of ytt's begins.
const OVERLAY: &str = "#@overlay/match ";
