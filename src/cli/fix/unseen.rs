//! Files that change what reaches a cluster and that no build here reads, so that no fix was tried together with them:
//! values that Terraform or `--set` gives a chart, patches in templates, policies that make budgets.
//!
//! To find them takes a walk through the whole repository, for which not every report has the time.

mod terraform;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use ignore::WalkBuilder;

use self::terraform::Terraform;
use crate::cli::beside::read;
use crate::cli::called::is_of_tasks;
use crate::cli::origins::CHART;
use crate::cli::paths::{OF_TEMPLATES, context_of, name_of, slashes};
use crate::cluster::is_kustomization;
use crate::model::may_meet_a_fix;
use crate::repair::Applicability;
use crate::report::{Diagnostic, Report};
use crate::rule::Group;

/// How the names of such files end, unless they are templates, scripts or pipelines.
const ENDINGS: &[&str] = &["yaml", "yml", "tf", "hcl"];

/// The keys by which programs are told which chart to install.
const OF_CHARTS: &[&str] = &["chart", "chartPath", "chart_ref"];

/// Such files, by the repositories that they are in.
pub(super) struct Unseen {
    /// The files that charts are rendered with.
    rendered: BTreeSet<PathBuf>,
    changes: BTreeMap<PathBuf, Vec<Change>>,
    /// Of each file with a fix: its repository, and the names of the folders of the charts that it is in.
    places: BTreeMap<String, Option<(PathBuf, Vec<String>)>>,
    /// Those for which a fix was left out.
    pub(super) in_the_way: BTreeSet<String>,
}

/// What a file does, and where it is in its repository.
struct Change {
    file: String,
    effect: Effect,
}

enum Effect {
    /// It gives values to the chart in a folder of this name.
    Values(String),
    /// It gives them to a chart that it does not name.
    AnyValues,
    /// It patches an object whose kind and name are among these.
    Patch(BTreeSet<String>),
    /// It makes budgets in the cluster.
    Budgets,
}

impl Unseen {
    pub(super) fn new(rendered: BTreeSet<PathBuf>) -> Self {
        Self { rendered, changes: BTreeMap::new(), places: BTreeMap::new(), in_the_way: BTreeSet::new() }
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
            let changes = self.changes.entry(top.clone()).or_insert_with_key(|top| changes_in(top, &self.rendered));
            let Some(Change { file, .. }) = changes.iter().find(|it| it.effect.meets(diagnostic, charts)) else {
                continue;
            };
            self.in_the_way.insert(file.clone());
            let finding = &mut diagnostic.finding;
            (finding.fix, finding.repair) = (None, None);
            finding.by_hand = Some("another program may set the same fields");
            finding.help = finding.help.take().map(|help| format!("{help}; see what `{file}` makes of it"));
        }
    }
}

impl Effect {
    /// `charts` are the names of the folders of those that the finding is in.
    fn meets(&self, diagnostic: &Diagnostic, charts: &[String]) -> bool {
        match self {
            Self::Values(named) => charts.contains(named),
            Self::AnyValues => !charts.is_empty(),
            Self::Patch(words) => {
                diagnostic.object.as_ref().is_some_and(|it| words.contains(&it.kind) && words.contains(&it.name))
            }
            Self::Budgets => diagnostic.rule.id == "missing-pdb",
        }
    }
}

fn place_of(file: &Path) -> Option<(PathBuf, Vec<String>)> {
    let top = file.parent().filter(|_| file.is_file()).and_then(context_of)?;
    let above = file.ancestors().take_while(|folder| folder.starts_with(&top));
    let charts = above.filter(|folder| folder.join(CHART).is_file()).map(name_of).collect();
    Some((top, charts))
}

fn changes_in(top: &Path, rendered: &BTreeSet<PathBuf>) -> Vec<Change> {
    let is_open = |entry: &ignore::DirEntry| entry.file_name() != ".git" && entry.file_name() != "node_modules";
    let walk = WalkBuilder::new(top).hidden(false).filter_entry(is_open).sort_by_file_name(Ord::cmp).build();
    let files = walk.flatten().filter(|entry| entry.file_type().is_some_and(|kind| kind.is_file()));
    let path = |file: &Path| slashes(file.strip_prefix(top).unwrap_or(file)).into_owned();
    let (mut changes, mut terraform) = (Vec::new(), Terraform::default());
    for file in files.map(ignore::DirEntry::into_path) {
        let name = name_of(&file);
        let has_ending = |(_, end)| ENDINGS.contains(&end) || OF_TEMPLATES.contains(&end);
        let may_be_one = is_of_tasks(&name) || name.rsplit_once('.').is_some_and(has_ending);
        let Some(text) = may_be_one.then(|| read(&file)).flatten().filter(|text| !is_unit_test(text)) else { continue };
        let text = text.replace('\r', "").replace("\\\n", " ");
        let is_rendered = rendered.contains(&file);
        if file.extension().is_some_and(|ending| ending == "tf") {
            terraform.add(&file, &text);
            continue;
        }
        if !is_rendered && may_meet_a_fix(&text) {
            terraform.note_values(name);
        }
        let effects = text.split("\n---").flat_map(|document| effects(&file, document, is_rendered));
        changes.extend(effects.map(|effect| Change { file: path(&file), effect }));
    }
    changes.extend(terraform.effects().into_iter().map(|(file, effect)| Change { file: path(file), effect }));
    changes
}

/// Whether a text is a test for helm-unittest: its values reach no cluster.
fn is_unit_test(text: &str) -> bool {
    text.contains("asserts:") && text.lines().any(|line| line == "tests:")
}

/// What one document of a file does, or one block of Terraform's.
fn effects(file: &Path, text: &str, is_rendered: bool) -> Vec<Effect> {
    let has = |word: &str| text.contains(word);
    let name = name_of(file);
    if has("kyverno.io/") && has("generate:") && has("kind: PodDisruptionBudget") {
        return vec![Effect::Budgets];
    }
    if !may_meet_a_fix(text) {
        return Vec::new();
    }
    if has_unbuilt_patches(&name, text) {
        return vec![Effect::Patch(words(text).map(str::to_owned).collect())];
    }
    // What helmfile's `strategicMergePatches` do is not in a rendering.
    if is_rendered && !has("Patches:") {
        return Vec::new();
    }
    let by_fleet = file.parent().filter(|_| name == "fleet.yaml").map(name_of);
    let by_keys = charts_in(text).filter(|_| !is_of_tasks(&name) || name.starts_with("skaffold"));
    let named = by_fleet.into_iter().chain(by_keys).map(Effect::Values);
    named.chain(commands(text).filter_map(|command| by_command(&command))).collect()
}

fn has_unbuilt_patches(name: &str, text: &str) -> bool {
    let has = |word: &str| text.contains(word);
    if is_kustomization(name) {
        // It patches the patches of an order.
        return has("kustomize.toolkit.fluxcd.io") && text.matches("patches:").count() > 1;
    }
    let is_templated_order = has("kustomize:") && has("{{") && !has("ApplicationSet");
    has("patches") && (name.starts_with(".argocd-source") || name.starts_with("kustomization.") || is_templated_order)
}

/// The charts that keys name, on lines of their own or between braces.
fn charts_in(text: &str) -> impl Iterator<Item = String> {
    const OF_LABELS: &[&str] = &["labels: {", "matchLabels: {", "selector: {"];
    let lines = text.lines().filter(|line| !OF_LABELS.iter().any(|key| line.contains(key)));
    lines.flat_map(|line| std::iter::once(line).chain(line.split(['{', ',']).skip(1))).filter_map(by_key)
}

/// The chart of a line such as `chart: charts/shop`.
fn by_key(line: &str) -> Option<String> {
    let (key, value) = line.trim_start_matches([' ', '-']).split_once([':', '='])?;
    let value = value.split(" #").next().and_then(|value| value.split(", ").next()).unwrap_or(value).trim();
    let value = if value.contains('{') { value } else { value.trim_end_matches(['}', ']', ' ']) };
    (OF_CHARTS.contains(&key.trim()) && !value.starts_with(['[', '{'])).then(|| folder_named(value))?
}

/// The lines of a text, each with the options that a folded text has on lines of their own.
fn commands(text: &str) -> impl Iterator<Item = String> {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.starts_with('#')).peekable();
    std::iter::from_fn(move || {
        let first = lines.next()?;
        let options = std::iter::from_fn(|| lines.next_if(|next| next.starts_with('-') && !next.starts_with("- ")));
        Some(std::iter::once(first).chain(options).collect::<Vec<_>>().join(" "))
    })
}

/// What a call of Helm does, if its `--set` may meet a fix.
fn by_command(command: &str) -> Option<Effect> {
    const VERBS: &[&str] = &["install", "template", "upgrade"];
    const SWITCHES: &[&str] = &["--atomic", "--create-namespace", "--debug", "--force", "--install", "--wait", "-i"];
    let (call, values) = command.split_once("--set")?;
    if !call.to_ascii_lowercase().contains("helm") || !may_meet_a_fix(values) {
        return None;
    }
    let words: Vec<&str> = command.split_whitespace().skip_while(|word| !VERBS.contains(word)).collect();
    let takes_value = |word: &str| word.starts_with('-') && !word.contains('=') && !SWITCHES.contains(&word);
    let pairs = words.iter().zip(words.iter().skip(1));
    // The release, and then its chart.
    let (_, chart) = pairs.filter(|(before, word)| !takes_value(before) && !word.starts_with('-')).take(2).last()?;
    Some(folder_named(chart).map_or(Effect::AnyValues, Effect::Values))
}

/// The last folder of a path; `None` where only a variable or the working directory tells.
fn folder_named(path: &str) -> Option<String> {
    let last = words(path).last().filter(|last| *last != ".")?;
    (!path.contains(['$', '}']) || path.contains(&format!("/{last}"))).then(|| last.to_owned())
}

/// The words of a text, and the last folders of its paths.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let paths = text.split(|letter: char| !letter.is_alphanumeric() && !"-_./".contains(letter));
    paths.filter_map(|path| path.rsplit('/').find(|name| !name.is_empty()))
}
