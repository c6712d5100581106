//! Where a remedy belongs whose other half a patch decides: others may build the same files without that patch.

use super::carry::{Carrier, mapping_at};
use crate::cluster::is_kustomization;
use crate::compose::places::Piece;
use crate::document::Document;
use crate::finding::Finding;
use crate::lint::locate::object_at;
use crate::model::{Body, Label};
use crate::source::SourceId;
use crate::words::{IN_TWO_STEPS, OF_THE_PODS, OWN_VALUE};

/// Rules about a port that has to fit another one, the first place that they name.
const FITTING: &[&str] = &["backend-port-unresolved", "probe-port-name-unknown", "service-target-port-unresolved"];

/// What a patch may change of that one: its name, or its number.
const FIELDS: &[&str] = &["name", "port", "containerPort"];

impl Carrier<'_> {
    /// What to do, and where, if a finding would not be there without a patch of another kustomization.
    pub(super) fn help_beside_patch(&self, rule: &str, finding: &Finding) -> Option<String> {
        if rule == "object-rejected" {
            return self.help_beside_label(finding);
        }
        if rule == "service-mixes-workloads" {
            return self.help_beside_common_label(finding);
        }
        if rule == "pdb-overlap" {
            return self.help_beside_common_selector(finding);
        }
        let port = finding.related.first().filter(|_| FITTING.contains(&rule))?.span;
        let help = finding.help.as_deref()?;
        let range = self.world.range(port);
        let mapping = *self.world.rendering.places.all_around(&range, u32::MAX).next()?;
        let patch = FIELDS.iter().find_map(|field| self.patched(&mapping, field))?;
        let own = self.kustomization_of(self.world.origin(finding.span).source)?;
        let folder = self.kustomization_of(patch).filter(|folder| *folder != own)?;
        let help = ["remove this one from the Service", "remove the Service"]
            .into_iter()
            .fold(help.to_owned(), |help, delete| help.replace(delete, &format!("{delete} with `$patch: delete`")));
        Some(format!("in `{folder}`, where a patch changes the port, {help}"))
    }

    /// What to do where a budget selects too much, since each of its labels is one that a kustomization gives to all.
    fn help_beside_common_selector(&self, finding: &Finding) -> Option<String> {
        let help = finding.help.as_ref().filter(|help| help.starts_with("narrow"))?;
        let is_value = |it: &&Piece| self.text().get(..it.start as usize).is_some_and(|before| before.ends_with(": "));
        let setter =
            |it: &Piece| self.project.file(it.place.source).filter(|file| is_kustomization(file.source.location()));
        let setters: Vec<_> =
            self.pieces_of(finding.span).iter().filter(is_value).map(setter).collect::<Option<_>>()?;
        Some(format!(
            "`{}` gives the labels of this selector to all pods: by another label, {help}",
            setters.first()?.source.path
        ))
    }

    /// What to do where pods cannot get another value for a label of a Service, since a kustomization gives it to all.
    fn help_beside_common_label(&self, finding: &Finding) -> Option<String> {
        let help = finding.help.as_ref().filter(|help| help.contains(OWN_VALUE))?;
        let is_advised = |value: &&Piece| {
            let key = self.text().get(..value.start as usize).and_then(|before| before.rsplit('\n').next());
            key.is_some_and(|key| key.ends_with(": ") && help.contains(&format!("`{}", key.trim_start())))
        };
        let labels = finding.related.iter().filter_map(|it| match &object_at(&self.world.file, it.span)?.body {
            Body::Workload(stranger) => Some(&stranger.template.as_ref()?.labels.entries),
            _ => None,
        });
        let places = labels.take(1).flatten().map(Label::place).chain([finding.span]);
        let values = places.flat_map(|it| self.pieces_of(it)).filter(is_advised);
        let mut files = values.filter_map(|value| self.project.file(value.place.source));
        let path = &files.find(|file| is_kustomization(file.source.location()))?.source.path;
        Some(format!(
            "give the right pods a label that `{path}` does not set, and add it to this selector alone{IN_TWO_STEPS}"
        ))
    }

    /// What to do about a selector whose label a kustomization has overwritten on the pods.
    fn help_beside_label(&self, finding: &Finding) -> Option<String> {
        let label = self.world.origin(finding.related.iter().find(|it| it.message == OF_THE_PODS)?.span);
        let file = &self.project.file(label.source)?.source;
        (is_kustomization(file.location()) && label.source != self.world.origin(finding.span).source)
            .then(|| format!("take this label out of `{}`: it overwrites the one that the pods have", file.path))
    }

    /// The file that gives a field another value than the file has that its mapping is from.
    fn patched(&self, mapping: &Piece, field: &str) -> Option<SourceId> {
        let text = &self.world.file.source.text;
        let (_, value) = self.world.rendering.places.entry(text, &(mapping.start..mapping.end), field)?;
        let file = self.project.file(mapping.place.source).filter(|_| value.place.source != mapping.place.source)?;
        let document = Document::around(&file.source, mapping.place)?;
        let written = mapping_at(&document, mapping.place)?.get(field)?.value.text();
        (text.get(value.start as usize..value.end as usize)? != written).then_some(value.place.source)
    }

    /// The folder of the kustomization that a file belongs to, as people call it.
    fn kustomization_of(&self, id: SourceId) -> Option<&str> {
        let source = &self.project.file(id)?.source;
        let folder = self.project.worlds?.user_of(source.location());
        let before = source.location().strip_suffix(source.path.as_str()).map_or(0, str::len);
        Some(folder.get(before..).filter(|folder| !folder.is_empty()).unwrap_or("."))
    }
}
