//! Which findings belong to a run over some files.

use std::collections::{BTreeMap, BTreeSet};

use crate::compose::Rendering;
use crate::finding::Finding;
use crate::lint::File;
use crate::model::{Body, Kustomization};
use crate::source::{Role, SourceId, resolve};

/// Which findings are reported.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Reach {
    /// Those of the files to report in. However a run was started, a file has the same ones.
    Given,
    /// All, also those in files that are read for context only.
    Everywhere,
}

/// The files to report in, with what they bring along.
pub(in crate::lint) struct Reported {
    reach: Reach,
    given: BTreeSet<SourceId>,
    /// What the kustomizations among them take in.
    parts: BTreeSet<SourceId>,
}

impl Reported {
    pub(in crate::lint) fn new(reach: Reach, files: &[&File]) -> Self {
        let given: BTreeSet<SourceId> =
            files.iter().filter(|file| file.source.role == Role::Focus).map(|file| file.id).collect();
        let parts = if given.len() == files.len() { BTreeSet::new() } else { parts(files, &given) };
        Self { reach, given, parts }
    }

    /// Whether a finding in one of some files is reported. It belongs to the file that it is in, and to those that explain
    /// it: whoever adds a second budget, or the Service that makes a delay necessary, is told.
    pub(in crate::lint) fn has(&self, finding: &Finding, files: &BTreeSet<SourceId>) -> bool {
        let place = finding.span.source;
        let belongs = || {
            self.reach == Reach::Everywhere
                || self.given.contains(&place)
                || self.parts.contains(&place)
                || finding.related.iter().any(|label| self.given.contains(&label.span.source))
        };
        files.contains(&place) && belongs()
    }

    /// Whether a chart is rendered with values of a given file. All that is found in it belongs to these: a key may switch
    /// on what it has no line in.
    pub(in crate::lint) fn has_values_of<'f>(
        &self,
        chart: &Rendering,
        file: impl Fn(SourceId) -> Option<&'f File>,
    ) -> bool {
        let is_template = |file: &File| file.source.within_project().contains("templates/");
        chart.is_chart && chart.inputs.intersection(&self.given).filter_map(|id| file(*id)).any(|it| !is_template(it))
    }

    /// Whether something that is built from some files may have such findings.
    pub(super) fn concerns(&self, inputs: &BTreeSet<SourceId>) -> bool {
        self.reach == Reach::Everywhere || !self.given.is_disjoint(inputs)
    }

    /// Whether all findings of a file are known, so that a comment in it can be called superfluous.
    pub(super) fn knows_all_of(&self, id: SourceId) -> bool {
        self.reach == Reach::Everywhere || self.given.contains(&id)
    }
}

/// The files that given kustomizations lead to. What a kustomization no longer names is missed there.
fn parts(files: &[&File], given: &BTreeSet<SourceId>) -> BTreeSet<SourceId> {
    let mut next: Vec<&File> = files.iter().copied().filter(|file| given.contains(&file.id)).collect();
    next.retain(|file| kustomization(file).is_some());
    let mut parts = BTreeSet::new();
    if next.is_empty() {
        return parts;
    }
    let by_location: BTreeMap<&str, &File> = files.iter().map(|file| (file.source.location(), *file)).collect();
    let folders = files.iter().filter(|file| kustomization(file).is_some());
    let by_folder: BTreeMap<&str, &File> = folders.map(|file| (file.source.folder(), *file)).collect();
    while let Some(file) = next.pop() {
        let Some(kustomization) = kustomization(file) else { continue };
        for entry in kustomization.resources.iter().filter(|entry| !entry.contains("://")) {
            let path = resolve(file.source.folder(), entry.trim_end_matches('/'));
            let folder = if path.is_empty() { path.clone() } else { format!("{path}/") };
            let part = by_location.get(path.as_str()).or_else(|| by_folder.get(folder.as_str()));
            if let Some(part) = part.filter(|part| parts.insert(part.id)) {
                next.push(part);
            }
        }
    }
    parts
}

fn kustomization(file: &File) -> Option<&Kustomization> {
    file.objects.iter().find_map(|object| match &object.body {
        Body::Kustomization(kustomization) => Some(&**kustomization),
        _ => None,
    })
}
