//! How many pods fit into the zones or onto the nodes that a workload lists.

use std::collections::BTreeSet;

use super::surge::HOSTNAME;
use crate::cluster::relations::select::{Match, matches};
use crate::cluster::{Cluster, WorkloadRef};
use crate::model::{Expression, Operator, PodTemplate, SpreadConstraint, Term};

/// So many workloads are asked whether they want the nodes of another one.
const MOST: usize = 256;

impl Cluster<'_> {
    /// How many pods of a workload can run at once, where they keep apart and name all zones or nodes that they may be on.
    pub fn places_for(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        self.count_listed(workload, self.keeps_apart(workload)?.1.topology_key.known()?)
    }

    /// The same where each takes a port of its node.
    pub fn nodes_with_port_for(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        self.host_port(workload).and_then(|_| self.count_listed(workload, HOSTNAME))
    }

    /// The same for whatever reason: also as they list fewer zones or nodes than `minDomains`, or share a claim for one pod.
    /// Source: <https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/>
    pub(in crate::cluster) fn most_that_fit(&self, workload: WorkloadRef<'_>) -> Option<i64> {
        let spread = self.strict_constraints(workload).filter_map(|constraint| {
            let domains = self.count_listed(workload, constraint.topology_key.known()?)?;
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
        let Some(nodes) = self.listed(workload, HOSTNAME) else { return false };
        let port = |it: WorkloadRef<'_>| self.host_port(it).map(|port| port.value);
        let own = port(workload);
        let wants_port = |other: WorkloadRef<'_>| {
            own.is_some()
                && port(other) == own
                && !workload.is_called_as(other)
                && self.listed(other, HOSTNAME).is_none_or(|theirs| !theirs.is_disjoint(&nodes))
        };
        let is_rival = |other: WorkloadRef<'_>| {
            (self.shuns(workload, other) || self.shuns(other, workload) || wants_port(other))
                && self.share_namespace(other.object, workload.object)
        };
        self.all_workloads().take(MOST).any(is_rival)
    }

    /// Whether strict spreading counts zones or nodes in which the pods of a workload may not run.
    pub(in crate::cluster) fn counts_closed_domains(&self, workload: WorkloadRef<'_>) -> bool {
        let Some(PodTemplate { spec, labels, .. }) = self.template_of(workload) else { return false };
        let is_against_others = |term: &Term| term.selector.as_ref().is_some_and(|it| matches(it, labels) == Match::No);
        let repels =
            |other: WorkloadRef<'_>| self.shuns(other, workload) && self.share_namespace(other.object, workload.object);
        let ignores_choice = |it: &SpreadConstraint| it.node_affinity_policy.known().is_some_and(|it| it == "Ignore");
        self.strict_constraints(workload).next().is_some()
            && (self.strict_constraints(workload).any(ignores_choice) && spec.node_keys().next().is_some()
                || spec.affinity.anti_required.iter().any(is_against_others)
                || !spec.affinity.with_required.is_empty()
                || self.all_workloads().take(MOST).any(repels))
    }

    /// Whether the pods of a workload have to keep off those of another one.
    fn shuns(&self, workload: WorkloadRef<'_>, other: WorkloadRef<'_>) -> bool {
        let Some((own, theirs)) = self.template_of(workload).zip(self.template_of(other)) else { return false };
        let mut selectors = own.spec.affinity.anti_required.iter().filter_map(|term| term.selector.as_ref());
        !workload.is_called_as(other) && selectors.any(|selector| matches(selector, &theirs.labels) == Match::Yes)
    }

    fn count_listed(&self, workload: WorkloadRef<'_>, key: &str) -> Option<i64> {
        i64::try_from(self.listed(workload, key)?.len()).ok()
    }

    /// The values of a label of nodes that the pods of a workload allow, if they list all.
    fn listed<'c>(&'c self, workload: WorkloadRef<'c>, key: &str) -> Option<BTreeSet<&'c str>> {
        let spec = &self.template_of(workload)?.spec;
        if let Some(label) = spec.node_selector.get(key) {
            let value = label.value.known().map(String::as_str).or(label.placeholder.as_deref());
            return Some(BTreeSet::from([value.unwrap_or("")]));
        }
        let lists = |it: &&Expression| {
            it.key.known().is_some_and(|own| own == key) && it.operator.known() == Some(&Operator::In)
        };
        // Several terms are alternatives.
        let terms: Option<Vec<&Expression>> = spec.node_terms.iter().map(|term| term.iter().find(lists)).collect();
        let values = terms?.into_iter().flat_map(|it| &it.values).map(|it| it.known().map(String::as_str));
        values.collect::<Option<BTreeSet<_>>>().filter(|all| !all.is_empty())
    }
}
