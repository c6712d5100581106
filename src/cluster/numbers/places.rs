//! How many pods fit into the zones or onto the nodes that a workload lists.

use std::collections::BTreeSet;

use super::surge::HOSTNAME;
use crate::cluster::relations::select::{Match, matches};
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{Expression, Field, Operator, PodTemplate, Term};

/// So many workloads are asked whether they want the nodes of another one.
const MOST: usize = 256;

impl Cluster<'_> {
    /// How many pods of a workload can run at once, where they keep apart and name all zones or nodes that they may be on.
    pub fn places_for(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        self.listed(workload, self.keeps_apart(workload)?.1.topology_key.known()?)
    }

    /// The same where each takes a port of its node.
    pub fn nodes_with_port_for(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        self.host_port(workload).and_then(|_| self.listed(workload, HOSTNAME))
    }

    /// The same for whatever reason: also as they list fewer zones or nodes than `minDomains`, or share a claim for one pod.
    /// Source: <https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/>
    pub(in crate::cluster) fn most_that_fit(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        let spread = self.strict_constraints(workload).filter_map(|constraint| {
            let domains = self.listed(workload, constraint.topology_key.known()?)?;
            (domains < constraint.min_domains.or(1)?).then_some(domains.saturating_mul(*constraint.max_skew.known()?))
        });
        let by_claim = self.held_claims(workload).any(|held| held.by_pod).then_some(1);
        spread.chain(self.places_for(workload)).chain(self.nodes_with_port_for(workload)).chain(by_claim).min()
    }

    /// Whether the pods of a workload name more zones or regions than they take, by the key of a term that keeps them apart.
    pub fn names_spare_place(&self, workload: WorkloadRef<'_>, term: &Term, pods: i64) -> bool {
        let mut asked = self.template_of(workload).into_iter().flat_map(|it| it.spec.node_terms.iter().flatten());
        let has_more = |expression: &Expression| {
            expression.key.known() == term.topology_key.known()
                && expression.operator.known() == Some(&Operator::In)
                && i64::try_from(expression.values.len()).is_ok_and(|places| places > pods)
        };
        asked.any(has_more) || self.places_for(workload).is_some_and(|places| places > pods)
    }

    /// Whether a workload lists its nodes, and its pods may not be beside those of another one: fewer are left for them.
    pub(in crate::cluster) fn competes_for_nodes(&self, workload: WorkloadRef<'_>) -> bool {
        let port = |it: WorkloadRef<'_>| self.host_port(it).map(|port| port.value);
        let wants_port = |other: WorkloadRef<'_>| {
            port(workload).is_some()
                && port(other) == port(workload)
                && !workload.is_called_as(other)
                && (self.listed(other, HOSTNAME).is_none() || self.name_same_node(workload, other))
        };
        let is_rival = |other: WorkloadRef<'_>| {
            (self.shuns(workload, other) || self.shuns(other, workload) || wants_port(other))
                && self.share_namespace(other.object, workload.object)
        };
        self.listed(workload, HOSTNAME).is_some() && self.all_workloads().take(MOST).any(is_rival)
    }

    /// Whether strict spreading counts zones or nodes in which the pods of a workload may not run.
    pub(in crate::cluster) fn counts_closed_domains(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(PodTemplate { spec, labels, .. }) = self.template_of(workload) else { return false };
        let is_against_others = |term: &Term| term.selector.as_ref().is_some_and(|it| matches(it, labels) == Match::No);
        let repels =
            |other: WorkloadRef<'_>| self.shuns(other, workload) && self.share_namespace(other.object, workload.object);
        self.strict_constraints(workload).any(|constraint| {
            constraint.node_affinity_policy.known().is_some_and(|it| it == "Ignore")
                && spec.node_keys().next().is_some()
                || spec.affinity.anti_required.iter().any(is_against_others)
                || !spec.affinity.with_required.is_empty()
                || self.all_workloads().take(MOST).any(repels)
        })
    }

    /// Whether two workloads ask for nodes by one value.
    fn name_same_node(&self, one: WorkloadRef<'_>, other: WorkloadRef<'_>) -> bool {
        let Some((own, theirs)) = self.template_of(one).zip(self.template_of(other)) else { return false };
        own.spec.node_values().any(|value| theirs.spec.node_values().any(|it| it == value))
    }

    /// Whether the pods of a workload have to keep off those of another one.
    fn shuns(&self, workload: WorkloadRef<'_>, other: WorkloadRef<'_>) -> bool {
        let Some((own, theirs)) = self.template_of(workload).zip(self.template_of(other)) else { return false };
        let mut selectors = own.spec.affinity.anti_required.iter().filter_map(|term| term.selector.as_ref());
        !workload.is_called_as(other) && selectors.any(|selector| matches(selector, &theirs.labels) == Match::Yes)
    }

    /// How many values of a label of nodes the pods of a workload allow, if they list all.
    fn listed(&self, workload: WorkloadRef<'_>, key: &str) -> Option<i64> {
        let spec = &self.template_of(workload)?.spec;
        if spec.node_selector.get(key).is_some() {
            return Some(1);
        }
        let lists = |it: &&Expression| {
            it.key.known().is_some_and(|own| own == key) && it.operator.known() == Some(&Operator::In)
        };
        // Several terms are alternatives.
        let terms: Option<Vec<&Expression>> = spec.node_terms.iter().map(|term| term.iter().find(lists)).collect();
        let values: Option<BTreeSet<&String>> = terms?.iter().flat_map(|it| &it.values).map(Field::known).collect();
        i64::try_from(values?.len()).ok().filter(|places| *places > 0)
    }
}
