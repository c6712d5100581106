//! GPUs that a project has cut into slices: a new pod finds one beside the old pod's.

use std::cell::LazyCell;

use crate::finding::Severity;
use crate::lint::File;
use crate::lint::worlds::orders::top;
use crate::report::Diagnostic;

/// The rule about updates that wait for a device.
const WAITS: &str = "device-blocks-surge";

/// Makes an info of each finding about such a GPU: to stop the old pod first would bring a gap.
pub(super) fn settle(diagnostics: &mut [Diagnostic], files: &[Option<&File>]) {
    let slicers = LazyCell::new(|| files.iter().flatten().filter(|file| file.slices_gpus).collect::<Vec<_>>());
    let counts = |it: &&mut Diagnostic| it.rule.id == WAITS && it.finding.message.contains("`nvidia.com/gpu`");
    for diagnostic in diagnostics.iter_mut().filter(counts) {
        let Some(file) = files.get(diagnostic.finding.span.source.0 as usize).copied().flatten() else { continue };
        let Some(slicer) = slicers.iter().find(|slicer| top(slicer) == top(file)) else { continue };
        diagnostic.severity = Severity::Info;
        let unless = format!("leave it where `{}` slices the GPU, and its memory holds two pods", slicer.source.path);
        diagnostic.finding.help = diagnostic.finding.help.take().map(|help| format!("{unless}; else {help}"));
    }
}
