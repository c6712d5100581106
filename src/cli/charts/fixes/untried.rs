//! What a fix meets with values that were not rendered: those of a chart's users, and switches that are off here.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use serde_json::Value as Json;

use super::Workshop;
use super::attempts::Before;
use crate::cli::charts::Planned;
use crate::cli::charts::schemas::SCHEMA;
use crate::cli::origins::CHART;
use crate::cluster::DEFAULT_GRACE_PERIOD;
use crate::compose::helm::{self, Difference};
use crate::finding::Edit;
use crate::report::Diagnostic;
use crate::yaml::document_at;

/// Rules whose fixes let an old pod wait for a new one.
const OF_STRATEGIES: &[&str] = &["recreate-downtime", "rollout-drops-all-pods"];

impl Workshop<'_> {
    /// Whether an edit of a fix that `wants` some differences may do harm with other values than those that it was
    /// `rendered` with.
    pub(super) fn harms_untried(
        &self,
        edit: &Edit,
        wants: &[&Difference],
        diagnostic: &Diagnostic,
        rendered: &BTreeMap<usize, Before>,
    ) -> bool {
        self.has_untried_rival(edit, diagnostic, rendered)
            || self.meets_untried_schema(edit)
            || self.meets_values_of_users(edit, diagnostic) && self.is_for_strangers(edit)
            || edit.text.contains("preStop") && self.meets_other_branch(edit, diagnostic)
            || wants.iter().any(|want| waits_for_new_pod(want)) && may_get_host_port(self.template_of(edit, diagnostic))
    }

    /// Whether some differences start pods with another password than their database has, as no template asks the cluster for
    /// the old one.
    pub(super) fn locks_out(&self, wants: &[&Difference], rendered: &BTreeMap<usize, Before>) -> bool {
        wants.iter().any(|want| rendered.values().any(|before| before.hands_out_new_password(want)))
            && !self.templates().any(|text| text.contains("lookup "))
    }

    /// Whether an edit is in a library or in values that another chart reads, too, which is not rendered with it.
    pub(super) fn reaches_other_chart(&self, edit: &Edit) -> bool {
        let file = Path::new(self.sources.get(edit.span.source).map_or("", |source| source.location()));
        (0..).zip(&self.plan.runs).filter(|(run, _)| !self.runs.contains(run)).any(
            |(_, Planned { layout, given, .. })| {
                // A chart that is a part of this one is rendered alone as well, which nobody may install.
                let is_part = file.starts_with(&layout.folder) && given.order.is_none();
                layout.is_around(file) && !is_part || given.order.is_some() && given.files.iter().any(|it| it == file)
            },
        )
    }

    /// Whether edits write a hook for which somebody's grace period or cluster may not do: that of a stranger, or of who has
    /// copied a short one from the values.
    pub(super) fn may_not_fit(&self, edits: &[Edit]) -> bool {
        let mut numbers = edits.iter().filter_map(|edit| self.replaced_in_values(edit)?.parse::<i64>().ok());
        let was_short = numbers.any(|grace| grace < DEFAULT_GRACE_PERIOD);
        edits.iter().any(|edit| edit.text.contains("preStop") && (was_short || self.is_for_strangers(edit)))
    }

    /// Whether values that Helm refuses as they are have what may not stand beside an edit.
    fn has_untried_rival(&self, edit: &Edit, diagnostic: &Diagnostic, rendered: &BTreeMap<usize, Before>) -> bool {
        const RIVALS: &[(&str, &str)] = &[
            ("preStop", "preStop"),
            ("preStop", "Recreate"),
            ("maxUnavailable", "minAvailable"),
            ("maxUnavailable", "maxSurge: 0"),
        ];
        let mut rivals: Vec<&str> =
            RIVALS.iter().filter(|(written, _)| edit.text.contains(written)).map(|it| it.1).collect();
        // With fewer pods a budget may block.
        rivals.extend((diagnostic.rule.id == "missing-pdb").then_some("eplica"));
        if rivals.is_empty() {
            return false;
        }
        let files_of = |run: &usize| self.plan.runs.get(*run).into_iter().flat_map(|it| it.given.all_files());
        let tried: BTreeSet<_> =
            rendered.keys().filter_map(|run| self.plan.runs.get(*run)?.given.files.last()).collect();
        let refused = self.runs.iter().filter(|run| !rendered.contains_key(run)).flat_map(files_of);
        let mut texts = refused.filter(|file| !tried.contains(file)).filter_map(|file| self.plan.texts.read(file).ok());
        texts.any(|text| {
            rivals.iter().any(|it| text.contains(it)) || edit.text.contains("preStop") && has_short_grace(&text)
        })
    }

    /// Whether an edit of values may bring a key that a schema forbids, which Helm was told to skip.
    fn meets_untried_schema(&self, edit: &Edit) -> bool {
        let is_closed = |run: &Planned| {
            let schema = || self.plan.texts.read(&run.layout.folder.join(SCHEMA)).unwrap_or_default();
            run.layout.has_open_schema() && schema().replace(' ', "").contains("\"additionalProperties\":false")
        };
        edit.text.contains(char::is_alphabetic)
            && self.sources.get(edit.span.source).is_some_and(|file| !file.location().contains("/templates/"))
            && self.runs.iter().filter_map(|run| self.plan.runs.get(*run)).any(is_closed)
    }

    /// Helm merges values: who sets `minAvailable`, a hook or `maxSurge: 0` would get what the API server refuses. And for a
    /// volume that they add, the old pod may have to go first.
    fn meets_values_of_users(&self, edit: &Edit, diagnostic: &Diagnostic) -> bool {
        OF_STRATEGIES.contains(&diagnostic.rule.id)
            || self
                .replaced_in_values(edit)
                .is_some_and(|old| old.contains("minAvailable") || edit.text.contains("preStop"))
    }

    /// What an edit replaces, if it is one of a chart's own values.
    fn replaced_in_values(&self, edit: &Edit) -> Option<&str> {
        let values = self.sources.get(edit.span.source).filter(|source| source.location().ends_with("/values.yaml"))?;
        values.text.get(edit.span.bytes())
    }

    /// The template of the object that a finding is about, if an edit for it is one of the chart.
    fn template_of(&self, edit: &Edit, diagnostic: &Diagnostic) -> &str {
        let place = diagnostic.finding.span;
        let Some(template) = self.sources.get(place.source).filter(|_| self.chart_of(edit).is_some()) else {
            return "";
        };
        let range = document_at(&template.text, place.start);
        template.text.get(range.start as usize..range.end as usize).unwrap_or("")
    }

    /// Whether a new hook would, by a switch, lengthen the gap of `Recreate`, meet a short grace period, or take the place of the
    /// chart's own.
    fn meets_other_branch(&self, edit: &Edit, diagnostic: &Diagnostic) -> bool {
        let object = self.template_of(edit, diagnostic);
        object.lines().any(|line| line.trim() == "type: Recreate")
            || object.matches(" terminationGracePeriodSeconds:").nth(1).is_some() && has_short_grace(object)
            || self.replaced_in_values(edit).is_some()
                && self.templates().any(|text| keys_before_own_hooks(&text).any(|key| object.contains(key)))
    }

    /// The texts of all templates that take part.
    fn templates(&self) -> impl Iterator<Item = Cow<'_, str>> {
        let runs = self.runs.iter().filter_map(|run| self.plan.runs.get(*run));
        let files: BTreeSet<_> = runs.flat_map(|run| &run.layout.templates).collect();
        files.into_iter().filter_map(|file| self.plan.texts.read(file).ok())
    }

    /// Whether an edit reaches all who install a chart that is published.
    fn is_for_strangers(&self, edit: &Edit) -> bool {
        self.chart_of(edit).is_some_and(|folder| self.is_published(folder))
    }

    /// Whether the chart in a folder is for others, by its recipe or by what its README tells them.
    pub(super) fn is_published(&self, folder: &Path) -> bool {
        const TO_USERS: &[&str] = &["helm repo add", "oci://", "Kubernetes 1.", "Kubernetes >="];
        let read = |name: &str| self.plan.texts.read(&folder.join(name));
        read(CHART).is_ok_and(|it| helm::is_published(&it))
            || read("README.md").is_ok_and(|it| TO_USERS.iter().any(|words| it.contains(words)))
    }

    /// The folder of the chart whose templates or own values an edit changes.
    fn chart_of(&self, edit: &Edit) -> Option<&Path> {
        let file = Path::new(self.sources.get(edit.span.source)?.location());
        let has_it = |folder: &&Path| file == folder.join("values.yaml") || file.starts_with(folder.join("templates"));
        file.ancestors().find(has_it).filter(|folder| self.plan.texts.read(&folder.join(CHART)).is_ok())
    }
}

/// Whether an update may keep an old pod until a new one is ready, once something differs.
fn waits_for_new_pod(Difference { path, value, .. }: &Difference) -> bool {
    let is_zero = |amount: &Json| amount == 0 || amount == "0%";
    let [_, strategy, inside @ ..] = path.as_slice() else { return false };
    ["strategy", "updateStrategy"].contains(&strategy.as_str())
        && match (inside.last().map(String::as_str), value) {
            (Some("maxSurge"), Some(amount)) => !is_zero(amount),
            (Some("maxUnavailable"), Some(amount)) => is_zero(amount),
            (Some("type"), Some(kind)) => kind == "RollingUpdate",
            (Some("rollingUpdate"), None) => false,
            (_, Some(block)) => block.get("rollingUpdate").unwrap_or(block).get("maxUnavailable").is_some_and(is_zero),
            (_, None) => true,
        }
}

/// Whether a switch may give the pods of a template a port of their node, for which a new one would wait.
fn may_get_host_port(template: &str) -> bool {
    let mut lines = template.lines().filter_map(|line| line.split('#').next()).map(str::trim);
    lines.any(|line| line.starts_with("hostPort:") || line.starts_with("hostNetwork:") && !line.ends_with("false"))
}

/// Whether values have a grace period below the default.
fn has_short_grace(values: &str) -> bool {
    let entries = values.lines().filter_map(|line| line.split('#').next()?.split_once(':'));
    entries
        .filter(|(key, _)| key.contains("racePeriod"))
        .any(|(_, value)| value.trim().parse().is_ok_and(|it: i64| it < DEFAULT_GRACE_PERIOD))
}

/// The keys of the values without which a template prints a hook of its own: those right above an `else` that has one.
fn keys_before_own_hooks(template: &str) -> impl Iterator<Item = &str> {
    /// How many lines either branch takes to get to the point.
    const NEAR: usize = 4;
    template.match_indices("else").filter_map(|(at, _)| {
        let (before, after) = template.split_at_checked(at)?;
        after.lines().take(NEAR).find(|line| line.contains("preStop"))?;
        before.lines().rev().take(NEAR).flat_map(helm::values_in).next()
    })
}
