//! Pods that a selector may take in though no workload near it makes them: those of operators, of releases, and of Jobs in
//! other folders. They are only a reason against advice or a finding, never for one.

use std::sync::Arc;

use foldhash::HashMap;

use super::select::{Match, matches};
use crate::cluster::platform::data::{PODLESS_KINDS, holds};
use crate::cluster::{Cluster, Of};
use crate::model::{Amount, Body, Budget, Field, Label, Labels, Object, Selector, Spanned, WorkloadKind, is_custom};
use crate::source::{Span, to_u32};
use crate::yaml::{self, Node};

/// Kinds of Argo, KEDA, Ray and Spark whose pods end by themselves, and have no owner with a `scale`.
pub(super) const JOB_MAKERS: &[&str] = &["CronWorkflow", "RayJob", "ScaledJob", "Workflow", "WorkflowTemplate"];

/// The same, for those that mostly give their pods no labels of an application.
const RARE_JOB_MAKERS: &[&str] = &["AnalysisTemplate", "ScheduledSparkApplication", "SparkApplication"];

/// Kinds whose operators add a budget unless they are told otherwise: those of Elastic, Strimzi, MariaDB, Percona, Crunchy
/// Data and Spotahome.
const GUARDED: &[&str] =
    &["Elasticsearch", "Kafka", "MariaDB", "PerconaXtraDBCluster", "PostgresCluster", "RedisFailover"];

/// Kinds whose pods get the labels of the object itself.
const HANDING_ON: &[&str] = &["Kafka", "KafkaConnect", "OpenTelemetryCollector", "RedisFailover"];

/// Parts of the keys below which labels are for pods.
const OF_PODS: &[&str] = &["commonlabels", "driver", "executor", "inherit", "pod", "template"];

/// Parts of those below which they are for something else.
const OF_OTHERS: &[&str] = &["claim", "ingress", "match", "monitor", "secret", "selector", "service", "volume"];

/// Such pods.
pub(crate) struct Stranger {
    /// What makes them, as findings call it.
    pub(in crate::cluster) title: String,
    sort: Sort,
    namespace: Option<String>,
    /// The one that a release names for them, which no kustomization changes.
    target: Option<String>,
    /// Some of their labels.
    labels: Labels,
    place: Span,
    /// Whether it is a workload, which the index finds itself wherever it is near.
    pub(in crate::cluster) is_workload: bool,
}

#[derive(Copy, Clone, PartialEq, Eq)]
enum Sort {
    /// They end by themselves, and no budget can count them.
    Passing,
    /// They mostly have a budget of their own.
    Guarded,
    Other,
}

/// Those of a project, each with its namespace, by the values of their labels.
#[derive(Clone, Default)]
pub(in crate::cluster) struct Strangers(Arc<HashMap<String, Vec<Placed>>>);

type Placed = (Arc<Stranger>, Option<String>);

impl Stranger {
    /// Those that an object makes, which is written in a text.
    pub(in crate::cluster) fn all_of(object: &Object, text: &str) -> Vec<Self> {
        match &object.body {
            Body::Workload(job) if matches!(job.kind, WorkloadKind::Job | WorkloadKind::CronJob) => {
                let of_pods = job.template.iter().map(|pods| Self {
                    title: format!("{} `{}`", object.kind.value, object.name()),
                    sort: Sort::Passing,
                    namespace: object.namespace().map(str::to_owned),
                    target: None,
                    labels: pods.labels.clone(),
                    place: object.span,
                    is_workload: true,
                });
                of_pods.collect()
            }
            Body::Other | Body::Postgres(_) if is_custom(object.group()) => {
                let document = text.get(object.span.bytes());
                document.and_then(|document| Self::of_custom(object, document)).unwrap_or_default()
            }
            _ => Vec::new(),
        }
    }

    fn of_custom(object: &Object, document: &str) -> Option<Vec<Self>> {
        /// What is longer has not been written by hand.
        const MOST: usize = 32 * 1024;
        let (kind, is_postgres) = (object.kind.as_str(), matches!(object.body, Body::Postgres(_)));
        let may_have_labels = || document.split_once("spec:").is_some_and(|(_, spec)| spec.contains("abels:"));
        if document.len() > MOST
            || !(is_postgres || HANDING_ON.contains(&kind) || may_have_labels())
            || holds(&PODLESS_KINDS, kind)
        {
            return None;
        }
        let parsed = yaml::parse(object.span.source, document, 0..to_u32(document.len()));
        let root = parsed.trees.first()?.root();
        let (name, spec) = (root.str_at(&["metadata", "name"])?, root.at(&["spec"])?);
        let sort = if JOB_MAKERS.contains(&kind) || RARE_JOB_MAKERS.contains(&kind) {
            Sort::Passing
        } else if GUARDED.contains(&kind)
            || is_postgres && spec.at(&["enablePDB"]).is_none_or(|it| it.text() != "false")
        {
            Sort::Guarded
        } else {
            Sort::Other
        };
        let mut mappings = labels_below(spec, GUARDED.contains(&kind), 0);
        mappings.extend(root.at(&["metadata", "labels"]).filter(|_| HANDING_ON.contains(&kind)));
        let label = |key: &str, value: &str| Label {
            key: key.to_owned(),
            value: Field::Set(Spanned { value: value.to_owned(), span: object.span, key: object.span }),
            key_span: object.span,
            placeholder: None,
        };
        let written =
            |node: Node<'_>| node.entries().filter_map(|it| Some(label(it.key, it.value.as_str()?))).collect();
        let own = is_postgres.then(|| vec![label("cnpg.io/cluster", name)]);
        let all = mappings.into_iter().map(written).chain(own).map(|entries| Self {
            title: format!("{kind} `{name}`"),
            sort,
            namespace: root.str_at(&["metadata", "namespace"]).map(str::to_owned),
            target: spec.str_at(&["targetNamespace"]).map(str::to_owned),
            labels: Labels { entries, ..Labels::default() },
            place: object.span,
            is_workload: false,
        });
        Some(all.collect())
    }

    /// What becomes of a budget with `maxUnavailable` that selects them.
    pub(in crate::cluster) fn harm(&self) -> &'static str {
        match self.sort {
            Sort::Passing => "with them it allows no eviction",
            Sort::Guarded | Sort::Other => "they may have a budget of their own, and under two no pod may go",
        }
    }
}

/// The mappings of labels below a node that may be for pods.
fn labels_below(node: Node<'_>, is_of_pods: bool, depth: usize) -> Vec<Node<'_>> {
    const DEEPEST: usize = 10;
    if depth > DEEPEST || node.is_aliased() {
        return Vec::new();
    }
    let of_entries = node.entries().flat_map(|entry| {
        let key = entry.key.to_ascii_lowercase();
        let is_of_pods = is_of_pods || OF_PODS.iter().any(|part| key.contains(part));
        if OF_OTHERS.iter().any(|part| key.contains(part)) {
            Vec::new()
        } else if key.ends_with("labels") {
            is_of_pods.then_some(entry.value).into_iter().collect()
        } else {
            labels_below(entry.value, is_of_pods, depth + 1)
        }
    });
    of_entries.chain(node.items().flat_map(|item| labels_below(item, is_of_pods, depth + 1))).collect()
}

impl Strangers {
    /// `namespace_at` tells the one that the kustomization beside a place gives to all.
    pub(in crate::cluster) fn of<'n>(all: &[Arc<Stranger>], namespace_at: impl Fn(Span) -> Option<&'n str>) -> Self {
        let mut by_value: HashMap<String, Vec<Placed>> = HashMap::default();
        for stranger in all {
            let namespace =
                stranger.target.as_deref().or_else(|| namespace_at(stranger.place)).or(stranger.namespace.as_deref());
            // Many projects have one application in many variants.
            if stranger.is_workload && namespace.is_none() {
                continue;
            }
            for value in stranger.labels.entries.iter().filter_map(|label| label.value.known()) {
                by_value.entry(value.clone()).or_default().push((Arc::clone(stranger), namespace.map(str::to_owned)));
            }
        }
        Self(Arc::new(by_value))
    }
}

impl Cluster<'_> {
    /// Those that a selector in the namespace of an object matches.
    pub(in crate::cluster) fn strangers<'c>(
        &'c self,
        from: &'c Object,
        selector: &'c Selector,
    ) -> impl Iterator<Item = &'c Stranger> {
        /// So many are looked at, of those with the rarest of its labels.
        const MOST: usize = 256;
        let with = |(_, value)| self.owner.strangers.0.get(value).map_or(&[][..], Vec::as_slice);
        let candidates = selector.wanted().map(with).min_by_key(|it| it.len()).unwrap_or_default();
        candidates.iter().take(MOST).filter_map(move |(stranger, namespace)| {
            let is_here =
                namespace.as_deref().zip(from.namespace()).map_or(!stranger.is_workload, |(its, own)| its == own);
            (is_here && matches(selector, &stranger.labels) == Match::Yes).then_some(&**stranger)
        })
    }

    /// Whether a selector asks for the pods of a database's operator, or for all of a release beside it.
    pub(in crate::cluster) fn selects_unseen_pods(&self, from: &Object, selector: &Selector) -> bool {
        let is_asked_for = |custom: &Object| {
            custom.kind.value == "HelmRelease" && selector.wanted().eq([("app.kubernetes.io/instance", custom.name())])
        };
        self.strangers(from, selector).any(|it| it.sort == Sort::Guarded)
            || self.has_custom_resource_near(from, is_asked_for)
    }

    /// Whether a budget selects such pods that end by themselves.
    pub(in crate::cluster) fn guards_passing_strangers(&self, budget: Of<'_, Budget>) -> bool {
        budget.selector.iter().flat_map(|it| self.strangers(budget.object, it)).any(|it| it.sort == Sort::Passing)
    }

    /// Such pods for whose sake a budget allows no eviction, as soon as it counts.
    pub(in crate::cluster) fn stranger_in_the_way<'c>(&'c self, budget: Of<'c, Budget>) -> Option<&'c Stranger> {
        let needs_count = !matches!(budget.min_available.known(), Some(Amount::Count(_)));
        let mut all = self.strangers(budget.object, budget.body.selector.as_ref()?);
        all.find(|it| it.sort == Sort::Guarded || it.sort == Sort::Passing && needs_count)
    }
}
