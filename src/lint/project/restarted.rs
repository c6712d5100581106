//! Numbers of replicas that may be what brings a workload back after somebody has scaled it to no pod.

use crate::cluster::Repositories;
use crate::finding::Severity;
use crate::lint::File;
use crate::report::Diagnostic;
use crate::words::IN_ARGO_CD;

/// The rule that advises to remove that number.
const REMOVES_REPLICAS: &str = "replicas-fight-autoscaler";

/// Adds the step that has to come first, where a document or a script of the project scales to no pod.
pub(super) fn settle(diagnostics: &mut [Diagnostic], repositories: &Repositories, files: &[Option<&File>]) {
    let counts = |it: &&mut Diagnostic| it.rule.id == REMOVES_REPLICAS && it.severity > Severity::Info && !it.is_live;
    for Diagnostic { finding, object, .. } in diagnostics.iter_mut().filter(counts) {
        // Argo CD can be told to leave the number, so that the line stays.
        let Some(help) = finding.help.as_mut().filter(|help| !help.starts_with(IN_ARGO_CD)) else { continue };
        let file = files.get(finding.span.source.0 as usize).copied().flatten();
        let stopper =
            file.zip(object.as_ref()).and_then(|(file, it)| repositories.stopper_of(file.source.location(), &it.name));
        if let Some(stopper) = stopper {
            let step = "scale it up again where it is to come back: without `replicas`, no apply does";
            help.push_str(&format!("; if `{stopper}` scales it to 0, {step}"));
        }
    }
}
