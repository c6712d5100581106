//! Clusters of a single node: no pod moves there, and a budget only keeps that node from being drained.

use crate::cluster::Repositories;
use crate::finding::Severity;
use crate::lint::File;
use crate::report::Diagnostic;

/// Rules whose warnings take a second node.
const OF_SEVERAL: &[&str] = &[
    "missing-pdb",
    "operator-budget-blocks-drain",
    "pdb-ineffective",
    "pdb-selects-nothing",
    "rwo-volume-blocks-surge",
];

/// Makes infos of these, in the repository of a cluster whose documents say that it has one.
pub(super) fn settle(diagnostics: &mut [Diagnostic], repositories: &Repositories, files: &[Option<&File>]) {
    let counts =
        |it: &&mut Diagnostic| OF_SEVERAL.contains(&it.rule.id) && it.severity == Severity::Warning && !it.is_live;
    for diagnostic in diagnostics.iter_mut().filter(counts) {
        let file = files.get(diagnostic.finding.span.source.0 as usize).copied().flatten();
        if let Some(document) = file.and_then(|file| repositories.teller_of_one_node(file.source.location())) {
            diagnostic.finding.message.push_str(&format!("; `{document}` says that there is only one node"));
            diagnostic.severity = Severity::Info;
            diagnostic.drop_repair();
        }
    }
}
