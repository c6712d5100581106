//! Files that change what reaches a cluster and that no build here reads, so that no fix was tried together with them:
//! values that Terraform or `--set` gives a chart, patches in templates, policies that make budgets, scripts that make
//! an old cluster.
//!
//! To find them takes a walk through the whole repository, for which not every report has the time.

mod effect;
mod flux;
mod overlays;
mod takers;
mod terraform;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use ignore::WalkBuilder;

use self::effect::{
    Effect, by_component, by_named_files, by_template, effects, is_unit_test, is_version, stray_hook, unread_patch,
};
use self::flux::Flux;
use self::overlays::Overlays;
use self::takers::by_foreign_releases;
use self::terraform::Terraform;
use crate::cli::beside::read;
use crate::cli::called::is_of_tasks;
use crate::cli::charts::Rendered;
use crate::cli::origins::CHART;
use crate::cli::paths::{OF_TEMPLATES, context_of, name_of, slashes};
use crate::cli::versions;
use crate::cluster::{is_kustomization, too_old};
use crate::config::Settings;
use crate::model::may_meet_a_fix;
use crate::repair::Applicability;
use crate::report::{Diagnostic, Report};
use crate::rule::Group;

/// How the names of such files end, unless they are templates, scripts or pipelines.
const ENDINGS: &[&str] = &["yaml", "yml", "tf", "tfvars", "hcl"];

/// Such files, by the repositories that they are in.
pub(super) struct Unseen<'s> {
    settings: &'s Settings,
    /// The files that charts are rendered with.
    rendered: BTreeSet<PathBuf>,
    changes: BTreeMap<PathBuf, Vec<Change>>,
    /// Of each file with a fix: its repository, and the names of the folders of the charts that it is in.
    places: BTreeMap<String, Option<(PathBuf, Vec<String>)>>,
    /// Why fixes were left out.
    pub(super) in_the_way: BTreeSet<String>,
}

/// What a file does, and where it is in its repository.
struct Change {
    file: String,
    effect: Effect,
}

impl<'s> Unseen<'s> {
    pub(super) fn new(charts: &Rendered<'s>) -> Self {
        Self {
            settings: charts.settings,
            rendered: charts.files(),
            changes: BTreeMap::new(),
            places: BTreeMap::new(),
            in_the_way: BTreeSet::new(),
        }
    }

    /// Takes away the fixes that would be made and that such a file may meet. To spell a field as it was meant is right with
    /// any of them.
    pub(super) fn settle(&mut self, report: &mut Report, least: Applicability) {
        let counts = |it: &&mut Diagnostic| {
            it.finding.fix.as_ref().is_some_and(|fix| fix.applicability >= least) && it.rule.group != Group::Input
        };
        for diagnostic in report.diagnostics.iter_mut().filter(counts) {
            let Some(source) = report.sources.get(diagnostic.finding.span.source.0 as usize) else { continue };
            let place =
                self.places.entry(source.location().to_owned()).or_insert_with_key(|it| place_of(Path::new(it)));
            let Some((top, charts)) = place else { continue };
            let changes = self.changes.entry(top.clone()).or_insert_with_key(|top| {
                let known = report.sources.iter().map(|source| Path::new(source.location())).collect();
                changes_in(top, &self.rendered, &known)
            });
            let is_overruled = |it: &Change| {
                matches!(it.effect, Effect::Cluster(_)) && self.settings.of(source.location()).names_version
            };
            let found =
                changes.iter().find(|it| it.effect.meets(diagnostic, &report.sources, charts) && !is_overruled(it));
            let Some(Change { file, effect }) = found else { continue };
            let finding = &mut diagnostic.finding;
            (finding.fix, finding.repair) = (None, None);
            let (by_hand, why) = match effect {
                Effect::Cluster(version) => (
                    "the cluster may be too old for it",
                    format!("`{file}` names Kubernetes {version}; give `--kubernetes-version` for a fix that fits"),
                ),
                Effect::OldWebhook => (
                    "a webhook may drop it",
                    format!("`{file}` names a webhook that may drop a hook's `sleep`; it keeps an `exec`"),
                ),
                Effect::NoBudgets => {
                    ("Argo CD may refuse it", format!("`{file}` has to allow PodDisruptionBudgets first"))
                }
                Effect::Reads(_) => {
                    ("another chart reads the same file", format!("`{file}` gives these values to another chart, too"))
                }
                _ => ("another program may set the same fields", format!("`{file}` may set the same fields")),
            };
            finding.by_hand = Some(by_hand);
            finding.help = finding.help.take().map(|help| format!("{help}; {why}"));
            self.in_the_way.insert(why);
        }
    }
}

fn place_of(file: &Path) -> Option<(PathBuf, Vec<String>)> {
    let top = file.parent().filter(|_| file.is_absolute()).and_then(context_of)?;
    let above = file.ancestors().take_while(|folder| folder.starts_with(&top));
    let charts = above.filter(|folder| folder.join(CHART).is_file());
    let named = charts.flat_map(|folder| folder.ancestors().take(1 + usize::from(is_version(&name_of(folder)))));
    let names = named.map(name_of).collect();
    Some((top, names))
}

/// `known` are the files that the run has read.
fn changes_in(top: &Path, rendered: &BTreeSet<PathBuf>, known: &BTreeSet<&Path>) -> Vec<Change> {
    let is_open = |entry: &ignore::DirEntry| entry.file_name() != ".git" && entry.file_name() != "node_modules";
    let walk = WalkBuilder::new(top).hidden(false).filter_entry(is_open).sort_by_file_name(Ord::cmp).build();
    let files = walk.flatten().filter(|entry| entry.file_type().is_some_and(|kind| kind.is_file()));
    let path = |file: &Path| slashes(file.strip_prefix(top).unwrap_or(file)).into_owned();
    let (mut changes, mut terraform, mut flux) = (Vec::new(), Terraform::default(), Flux::default());
    let (mut overlays, mut components, mut adds_components) = (Overlays::default(), Vec::new(), false);
    let charts: Vec<&Path> =
        rendered.iter().filter(|file| file.ends_with(CHART)).filter_map(|it| it.parent()).collect();
    for file in files.map(ignore::DirEntry::into_path) {
        let name = name_of(&file);
        let has_ending = |(_, end)| ENDINGS.contains(&end) || OF_TEMPLATES.contains(&end);
        let may_be_one = is_of_tasks(&name) || name.rsplit_once('.').is_none_or(has_ending) && !name.contains(".md.");
        let Some(text) = may_be_one.then(|| read(&file)).flatten().filter(|text| !is_unit_test(text)) else { continue };
        let text = text.replace('\r', "").replace("\\\n", " ");
        let change = |effect| Change { file: path(&file), effect };
        let is_rendered = rendered.contains(&file);
        let hook = (!is_rendered || is_kustomization(&name)).then(|| stray_hook(&file, &path(&file), &text)).flatten();
        let patch = (!known.contains(&*file)).then(|| unread_patch(&file, &text)).flatten();
        let webhook = versions::names_old_webhook(&text).then_some(Effect::OldWebhook);
        // The settings of a site of Jekyll name the version that its pages tell about.
        let version = too_old(&text).filter(|_| name != "_config.yml");
        let of_whole = [version.map(Effect::Cluster), webhook, hook, patch];
        changes.extend(of_whole.into_iter().flatten().map(change));
        adds_components |= text.contains("edit add component");
        if is_kustomization(&name) && text.contains("kind: Component") {
            components.extend(by_component(&file, &text).map(change));
        }
        if !charts.is_empty() {
            changes.extend(by_foreign_releases(&file, &text, top, &charts).into_iter().map(change));
            if is_kustomization(&name) {
                overlays.add_recipe(&file, &path(&file), &text);
            } else {
                overlays.add_script(&path(&file), &text);
            }
        }
        if !is_rendered {
            changes.extend(by_template(&file, &text, &charts).into_iter().map(change));
            let named = by_named_files(&path(&file), &text, top, &charts, |it| known.contains(it));
            changes.extend(named.into_iter().map(change));
        }
        if file.extension().is_some_and(|ending| ending == "tf") {
            terraform.add(&file, &text);
            continue;
        }
        if !is_rendered && may_meet_a_fix(&text) {
            terraform.note_values(name);
        }
        for document in text.split("\n---").filter(|_| !is_rendered) {
            flux.add(&file, document);
        }
        let effects = text.split("\n---").flat_map(|document| effects(&file, document, is_rendered));
        changes.extend(effects.map(change));
    }
    changes.extend(components.into_iter().filter(|_| adds_components));
    let of_several = terraform.effects().into_iter().chain(flux.effects()).chain(overlays.effects());
    changes.extend(of_several.map(|(file, effect)| Change { file: path(file), effect }));
    changes
}
