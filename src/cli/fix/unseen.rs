//! Files that change what reaches a cluster and that no build here reads, so that no fix was tried together with them:
//! values that Terraform or `--set` gives a chart, patches in templates, policies that make budgets.
//!
//! To find them takes a walk through the whole repository, for which only `--fix` and `--diff` have the time.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use ignore::WalkBuilder;

use crate::cli::beside::read;
use crate::cli::called::is_of_tasks;
use crate::cli::origins::CHART;
use crate::cli::paths::{context_of, name_of, slashes};
use crate::cluster::is_kustomization;
use crate::model::may_meet_a_fix;
use crate::report::{Diagnostic, Report};
use crate::rule::Group;

/// How the names of such files end, unless they are scripts or pipelines.
const ENDINGS: &[&str] = &["yaml", "yml", "gotmpl", "tmpl", "tpl", "template", "j2", "tf", "hcl"];

/// The keys by which programs are told which chart to install, in small letters.
const OF_CHARTS: &[&str] = &["chart", "chartpath", "chart_ref"];

/// Such files, by the repositories that they are in.
pub(super) struct Unseen {
    /// The files that charts are rendered with.
    rendered: BTreeSet<PathBuf>,
    changes: BTreeMap<PathBuf, Vec<Change>>,
}

/// What a file does, and where it is in its repository.
struct Change {
    file: String,
    effect: Effect,
}

enum Effect {
    /// It gives values to a chart whose folder is called by one of these words.
    Values(BTreeSet<String>),
    /// It patches an object whose kind and name are among these.
    Patch(BTreeSet<String>),
    /// It makes budgets in the cluster.
    Budgets,
}

impl Unseen {
    pub(super) fn new(rendered: BTreeSet<PathBuf>) -> Self {
        Self { rendered, changes: BTreeMap::new() }
    }

    /// Takes away the fixes that such a file may meet. To spell a field as it was meant is right with any of them.
    pub(super) fn settle(&mut self, report: &mut Report) {
        let counts = |it: &&mut Diagnostic| it.finding.fix.is_some() && it.rule.group != Group::Input;
        for diagnostic in report.diagnostics.iter_mut().filter(counts) {
            let Some(source) = report.sources.get(diagnostic.finding.span.source.0 as usize) else { continue };
            let location = Path::new(source.location());
            let Some(top) = location.parent().filter(|_| location.is_file()).and_then(context_of) else { continue };
            let above = location.ancestors().take_while(|folder| folder.starts_with(&top));
            let charts: Vec<String> = above.filter(|folder| folder.join(CHART).is_file()).map(name_of).collect();
            let changes = self.changes.entry(top).or_insert_with_key(|top| changes_in(top, &self.rendered));
            let Some(Change { file, .. }) = changes.iter().find(|it| it.effect.meets(diagnostic, &charts)) else {
                continue;
            };
            let finding = &mut diagnostic.finding;
            (finding.fix, finding.repair) = (None, None);
            finding.by_hand = Some("a file that is not built here may change the same");
            finding.help = finding.help.take().map(|help| format!("{help}; see what `{file}` makes of it"));
        }
    }
}

impl Effect {
    /// `charts` are the names of the folders of those that the finding is in.
    fn meets(&self, diagnostic: &Diagnostic, charts: &[String]) -> bool {
        match self {
            Self::Values(words) => charts.iter().any(|chart| words.contains(chart)),
            Self::Patch(words) => {
                diagnostic.object.as_ref().is_some_and(|it| words.contains(&it.kind) && words.contains(&it.name))
            }
            Self::Budgets => diagnostic.rule.id == "missing-pdb",
        }
    }
}

fn changes_in(top: &Path, rendered: &BTreeSet<PathBuf>) -> Vec<Change> {
    let is_open = |entry: &ignore::DirEntry| entry.file_name() != ".git" && entry.file_name() != "node_modules";
    let walk = WalkBuilder::new(top).hidden(false).filter_entry(is_open).sort_by_file_name(Ord::cmp).build();
    let files = walk.flatten().filter(|entry| entry.file_type().is_some_and(|kind| kind.is_file()));
    let mut changes = Vec::new();
    for file in files.map(ignore::DirEntry::into_path) {
        let name = name_of(&file);
        let may_be_one = is_of_tasks(&name) || name.rsplit_once('.').is_some_and(|(_, end)| ENDINGS.contains(&end));
        let Some(text) = may_be_one.then(|| read(&file)).flatten() else { continue };
        let text = text.replace("\\\n", " ");
        let path = slashes(file.strip_prefix(top).unwrap_or(&file)).into_owned();
        let effects = text.split("\n---").filter_map(|document| effect(&file, document, rendered.contains(&file)));
        changes.extend(effects.map(|effect| Change { file: path.clone(), effect }));
    }
    changes
}

/// What one document of a file does.
fn effect(file: &Path, text: &str, is_rendered: bool) -> Option<Effect> {
    let has = |word: &str| text.contains(word);
    if has("kyverno.io/") && has("generate:") && has("kind: PodDisruptionBudget") {
        return Some(Effect::Budgets);
    }
    let name = name_of(file);
    let is_template_of_recipe = name.starts_with("kustomization.") && !is_kustomization(&name);
    let patches_an_order =
        has("kustomize.toolkit.fluxcd.io") && text.matches("patches:").count() > 1 && is_kustomization(&name);
    let is_templated_order = has("kustomize:") && has("{{") && !has("ApplicationSet");
    if has("patch")
        && (name.starts_with(".argocd-source") || is_template_of_recipe || patches_an_order || is_templated_order)
    {
        return may_meet_a_fix(text).then(|| Effect::Patch(words(text).collect()));
    }
    // What helmfile does to a rendering is not in it.
    if is_rendered && !has("Patches:") {
        return None;
    }
    let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
    let names_one = |line: &&str| {
        let is_key = words(line).find(|word| word != "-").is_some_and(|key| OF_CHARTS.contains(&&*key.to_lowercase()));
        let set = line.split_once("helm ").and_then(|(_, call)| call.split_once("--set"));
        is_key && may_meet_a_fix(text) || set.is_some_and(|(_, values)| may_meet_a_fix(values))
    };
    let mut charts: BTreeSet<String> = lines.filter(names_one).flat_map(|line| words(line).skip(1)).collect();
    if name == "fleet.yaml" && may_meet_a_fix(text) {
        charts.extend(file.parent().map(name_of));
    }
    (!charts.is_empty()).then_some(Effect::Values(charts))
}

/// The words of a text, and the last folders of its paths.
fn words(text: &str) -> impl Iterator<Item = String> {
    let paths = text.split(|letter: char| !letter.is_alphanumeric() && !"-_./".contains(letter));
    paths.filter_map(|path| path.rsplit('/').find(|name| !name.is_empty())).map(str::to_owned)
}
