//! Running the rules over one index, and weighing what they find.

use super::weigh::{self, Elsewhere};
use super::{Found, Listener, Step, added, consequences, outdated, silence};
use crate::cluster::Cluster;
use crate::config::Config;
use crate::finding::Finding;
use crate::fix::reveals;
use crate::join::{Join, by_parts};
use crate::rule::Rule;
use crate::rules::RULES;

/// Runs those of the selected rules that are wanted.
pub(in crate::lint) fn run(
    cluster: &Cluster,
    config: &Config,
    wanted: impl Fn(&Rule) -> bool,
    elsewhere: Elsewhere<'_>,
    join: Join<'_>,
    listener: Listener<'_>,
) -> Vec<Found> {
    let rules: Vec<&'static Rule> = RULES.iter().filter(|rule| wanted(rule) && config.selects(rule)).collect();
    let find = |rules: Vec<&'static Rule>| {
        let mut findings = Vec::new();
        let mut found = Vec::new();
        for rule in rules {
            (rule.check)(cluster, &mut found);
            findings.extend(found.drain(..).map(|mut finding| {
                withhold_repair(cluster, config, rule, &mut finding);
                weigh::weigh(cluster, rule, &mut finding, elsewhere);
                (rule, Box::new(finding))
            }));
            listener(Step::Done);
        }
        findings
    };
    // Rules differ much in how long they take.
    let mut findings = by_parts(join, rules, 4, &find);
    silence::replaced(&mut findings);
    consequences::settle(cluster, &mut findings);
    if !config.names_version {
        outdated::settle(cluster, &mut findings);
    }
    findings
}

/// Takes a repair away that would make an outage, or that nobody has asked for.
fn withhold_repair(cluster: &Cluster, config: &Config, rule: &Rule, finding: &mut Finding) {
    let Some(repair) = &finding.repair else { return };
    if !cluster.bears(repair) || added::is_unasked(cluster, config, rule, finding) {
        finding.repair = None;
    } else if starts_pods(rule) && cluster.would_take_traffic(finding.span) {
        finding.repair = None;
        finding.by_hand = Some("once its pods run, a Service sends them requests that are meant for others");
    } else if !reveals(rule) && cluster.starts_waiting_update(repair) {
        finding.repair = None;
        finding.by_hand = Some("it starts an update, which may wait for the volume of the old pod");
    }
}

/// Whether the fixes of a rule let an object count that is refused. Without a misspelled field it may run already.
pub(super) fn starts_pods(rule: &Rule) -> bool {
    reveals(rule) && rule.id != "misspelled-field"
}
