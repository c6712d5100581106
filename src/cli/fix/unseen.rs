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

/// The keys by which programs are told which chart to install.
const OF_CHARTS: &[&str] = &["chart", "chartPath", "chart_ref"];

/// Such files, by the repositories that they are in.
pub(super) struct Unseen {
    /// The files that charts are rendered with.
    rendered: BTreeSet<PathBuf>,
    changes: BTreeMap<PathBuf, Vec<Change>>,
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
        Self { rendered, changes: BTreeMap::new(), in_the_way: BTreeSet::new() }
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

fn changes_in(top: &Path, rendered: &BTreeSet<PathBuf>) -> Vec<Change> {
    let is_open = |entry: &ignore::DirEntry| entry.file_name() != ".git" && entry.file_name() != "node_modules";
    let walk = WalkBuilder::new(top).hidden(false).filter_entry(is_open).sort_by_file_name(Ord::cmp).build();
    let files = walk.flatten().filter(|entry| entry.file_type().is_some_and(|kind| kind.is_file()));
    let mut changes = Vec::new();
    for file in files.map(ignore::DirEntry::into_path) {
        let name = name_of(&file);
        let may_be_one = is_of_tasks(&name) || name.rsplit_once('.').is_some_and(|(_, end)| ENDINGS.contains(&end));
        let Some(text) = may_be_one.then(|| read(&file)).flatten() else { continue };
        let text = text.replace('\r', "").replace("\\\n", " ");
        let path = slashes(file.strip_prefix(top).unwrap_or(&file)).into_owned();
        // Blocks of Terraform have to do with one another where they share values.
        let end = if text.contains("local.") || !name.contains(".tf") { "\n---" } else { "\n}\n" };
        let effects = text.split(end).flat_map(|part| effects(&file, part, rendered.contains(&file)));
        changes.extend(effects.map(|effect| Change { file: path.clone(), effect }));
    }
    changes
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
    let by_keys = text.lines().filter(|_| !is_of_tasks(&name) || name.starts_with("skaffold")).filter_map(by_key);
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

/// The chart of a line such as `chart: charts/shop`.
fn by_key(line: &str) -> Option<String> {
    let (key, value) = line.trim_start_matches([' ', '-']).split_once([':', '='])?;
    let value = value.split(" #").next().unwrap_or(value).trim();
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
