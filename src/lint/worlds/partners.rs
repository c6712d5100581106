//! Which kustomizations may complete others, so that a run over a few files has to build them, too: one has a budget, an
//! autoscaler or a Service, and the other one the pods.

use foldhash::HashSet;

use crate::lint::File;
use crate::model::{Body, Object};

/// What some files have and lack, by values alone: keys and namespaces may be added while they are built.
pub(super) struct Side<'f> {
    /// The names of their workloads, and the values of the labels of their pods.
    has: HashSet<&'f str>,
    /// What each object asks for that finds none of these.
    lacks: Vec<Vec<&'f str>>,
}

impl<'f> Side<'f> {
    pub(super) fn of(files: impl Iterator<Item = &'f File>) -> Self {
        let (mut has, mut lacks) = (HashSet::default(), Vec::new());
        for object in files.flat_map(|file| &file.objects) {
            if let Body::Workload(workload) = &object.body {
                let labels = workload.template.iter().flat_map(|template| &template.labels.entries);
                has.extend(labels.filter_map(|label| label.value.known()).map(String::as_str));
                has.insert(object.name());
            } else {
                lacks.extend(asked_by(object));
            }
        }
        lacks.retain(|asked| !asked.iter().all(|value| has.contains(value)));
        Self { has, lacks }
    }

    /// Whether either may have what the other one lacks.
    pub(super) fn fits(&self, other: &Self) -> bool {
        self.completes(other) || other.completes(self)
    }

    fn completes(&self, other: &Self) -> bool {
        other.lacks.iter().any(|asked| asked.iter().all(|value| self.has.contains(value)))
    }
}

fn asked_by(object: &Object) -> Option<Vec<&str>> {
    match &object.body {
        Body::Autoscaler(autoscaler) => Some(vec![autoscaler.target.as_ref()?.name.known()?]),
        _ => Some(object.selector()?.wanted().map(|(_, value)| value).collect()),
    }
}
