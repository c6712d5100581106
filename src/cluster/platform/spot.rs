//! Nodes that are taken away at short notice.

use std::cmp::Reverse;
use std::sync::LazyLock;

use serde::Deserialize;

use super::data::rows;
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{Expression, Operator};
use crate::policy::Thresholds;
use crate::source::Span;

/// A row of `data/spot-nodes.yaml`: a kind of node that is taken away at short notice.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Kind {
    label: String,
    value: String,
    #[serde(default)]
    alone: bool,
    title: String,
    notice: Notice,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

/// Whose notice it is.
#[derive(Copy, Clone, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Notice {
    Gke,
    Azure,
    Aws,
}

static KINDS: LazyLock<Vec<Kind>> = LazyLock::new(|| rows(include_str!("../../../data/spot-nodes.yaml")));

/// The nodes that a workload's pods have to run on, if those are taken away at short notice.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub struct Spot {
    /// What they are: `a spot node of GKE`.
    pub title: &'static str,
    /// How many seconds pods get when the node is taken away.
    pub notice: i64,
    /// Where the manifest asks for them.
    pub span: Span,
}

impl Cluster<'_> {
    /// The spot nodes that a long-running workload's pods have to run on. A toleration alone lets them run there, but does
    /// not make them; neither does a preferred affinity.
    pub fn spot_of(&self, workload: WorkloadRef<'_>) -> Option<Spot> {
        if !workload.is_long_running() {
            return None;
        }
        let spec = &self.template_of(workload)?.spec;
        let spot = |kind: &'static Kind, span| Spot {
            title: &kind.title,
            notice: kind.notice.seconds(&self.thresholds),
            span,
        };
        let selected = KINDS.iter().find_map(|kind| {
            let label = spec.node_selector.get(&kind.label)?;
            label.value.known().filter(|value| **value == kind.value)?;
            Some(spot(kind, label.value.span().unwrap_or(label.key_span)))
        });
        selected.or_else(|| {
            // One of the terms is enough for a node, so each has to ask for such nodes. Those with the longest notice count.
            let spots = spec.node_terms.iter().map(|term| {
                KINDS.iter().find_map(|kind| {
                    let wanted = term.iter().find(|wanted| kind.is_required(wanted))?;
                    Some(spot(kind, wanted.place.place()))
                })
            });
            let spots: Vec<Spot> = spots.collect::<Option<_>>()?;
            spots.into_iter().min_by_key(|spot| Reverse(spot.notice))
        })
    }

    /// What helps where a workload's pods need so many seconds before SIGTERM, and spot nodes are switched off by then.
    pub fn leave_spot(&self, workload: WorkloadRef<'_>, needed: i64) -> Option<String> {
        let spot = self.spot_of(workload).filter(|spot| spot.notice <= needed)?;
        Some(format!(
            "let the pods run on other nodes: {} gives them {} s, and they need more",
            spot.title, spot.notice
        ))
    }

    /// Whether the time that a workload's pods take to stop is needed in each update: a load balancer takes its time to leave
    /// them, or a program to finish.
    pub fn needs_its_time(&self, workload: WorkloadRef<'_>) -> bool {
        self.direct_targets(workload).next().is_some()
            || workload.takes_work()
            || self.containers(workload).any(|it| self.stop_time(it).is_some() || self.slowest_node_check(it).is_some())
    }

    /// What helps in place of a longer grace period, if spot nodes do not wait until it ends.
    pub fn spot_advice(&self, workload: WorkloadRef<'_>, grace_period: u64) -> Option<String> {
        let spot = self.spot_of(workload).filter(|spot| spot.notice.unsigned_abs() < grace_period)?;
        let most = self.grace_of(workload)?.seconds.min(spot.notice);
        Some(format!(
            "shorten the delay to {} s: {} gives its pods no more than {} s",
            most / 2,
            spot.title,
            spot.notice
        ))
    }
}

impl Kind {
    fn is_required(&self, expression: &Expression) -> bool {
        let exists = self.alone && expression.operator.known() == Some(&Operator::Exists);
        expression.key.known().is_some_and(|key| *key == self.label)
            && (exists || expression.asks_only_for(&self.value))
    }
}

impl Notice {
    fn seconds(self, thresholds: &Thresholds) -> i64 {
        match self {
            Self::Gke => thresholds.gke_spot_notice,
            Self::Azure => thresholds.azure_spot_notice,
            Self::Aws => thresholds.aws_spot_notice,
        }
    }
}

impl Expression {
    /// Whether it lets nothing but one value pass.
    pub(super) fn asks_only_for(&self, value: &str) -> bool {
        self.operator.known() == Some(&Operator::In)
            && !self.values.is_empty()
            && self.values.iter().all(|given| given.known().is_some_and(|given| given == value))
    }
}

#[cfg(test)]
mod tests {
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        let text = include_str!("../../../data/spot-nodes.yaml");
        assert_eq!(super::KINDS.len(), written_rows(text));
    }
}
