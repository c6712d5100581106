//! What a file does that no build reads, by the words in it, and which fixes that may meet.

use std::collections::BTreeSet;
use std::path::Path;

use super::takers::{by_application, by_kustomization, by_set, by_wrapper};
use crate::cli::beside::read;
use crate::cli::called::is_of_tasks;
use crate::cli::charts::{are_values_for, has_keys_of};
use crate::cli::origins::CHART;
use crate::cli::paths::{name_of, slashes};
use crate::cluster::{Feature, is_kustomization, is_script, makes_budgets};
use crate::compose::helm::Call;
use crate::model::may_meet_a_fix;
use crate::policy::Version;
use crate::report::Diagnostic;
use crate::rule::Group;
use crate::source::{Source, Span, folder_of};
use crate::yaml::indentation;

/// The keys by which programs are told which chart to install.
const OF_CHARTS: &[&str] = &["chart", "chartPath", "chart_ref"];

/// Rules whose fixes bring a budget, which blocks with too few pods.
const BY_PODS: &[&str] = &["missing-pdb", "pdb-rejected", "pdb-selects-nothing"];

/// What a file does to what reaches a cluster.
pub(super) enum Effect {
    /// It gives values to the chart in a folder of this name.
    Values(String),
    /// It gives them to a chart that it does not name.
    AnyValues,
    /// It gives the file at this location to a chart that is not here.
    Reads(String),
    /// It patches an object whose kind and name are among these.
    Patch(BTreeSet<String>),
    /// It makes budgets in the cluster.
    Budgets,
    /// It has a budget within something else, for a workload whose name is among these.
    Budget(BTreeSet<String>),
    /// It builds the kustomization in this folder once more, beside pods or budgets that a budget there would meet.
    SecondBuild(String),
    /// It keeps Argo CD from applying budgets, and all that comes with one.
    NoBudgets,
    /// It may give a hook to a chart, if these words have its name.
    Hook(BTreeSet<String>),
    /// It says how many pods the chart in a folder of this name has.
    Pods(String),
    /// It makes a cluster that is too old for the kubelet's own sleep.
    Cluster(Version),
    /// It names a webhook that does not know that sleep, and leaves a hook without a handler.
    OldWebhook,
}

impl Effect {
    /// `charts` are the names of the folders of those that the finding is in.
    pub(super) fn meets(&self, diagnostic: &Diagnostic, sources: &[Source], charts: &[String]) -> bool {
        let edits = || diagnostic.finding.fix.iter().flat_map(|fix| &fix.edits);
        let source = |place: Span| sources.get(place.source.0 as usize);
        let writes = |word: &str| edits().any(|it| it.text.contains(word));
        let sleeps = || writes("sleep:") || writes("\"sleep\":");
        match self {
            Self::Hook(words) => {
                let mut named = charts.iter().filter(|chart| !is_version(chart));
                writes("preStop") && named.any(|chart| parts(chart).all(|part| words.contains(part)))
            }
            Self::Pods(named) => BY_PODS.contains(&diagnostic.rule.id) && charts.contains(named),
            Self::Cluster(version) => sleeps() || writes("policy/v1") && !Feature::PolicyV1.is_in(*version),
            Self::OldWebhook => sleeps(),
            Self::Values(named) => charts.contains(named),
            Self::AnyValues => !charts.is_empty(),
            Self::Reads(file) => edits().filter_map(|it| source(it.span)).any(|it| it.location() == file),
            Self::Patch(words) => {
                diagnostic.object.as_ref().is_some_and(|it| words.contains(&it.kind) && words.contains(&it.name))
            }
            Self::Budget(words) => {
                diagnostic.rule.id == "missing-pdb"
                    && diagnostic.object.as_ref().is_some_and(|it| words.contains(&it.name))
            }
            Self::SecondBuild(folder) => {
                let is_inside = |it: &Source| Path::new(it.within_project()).starts_with(folder);
                diagnostic.rule.group == Group::Budgets && source(diagnostic.finding.span).is_some_and(is_inside)
            }
            Self::Budgets | Self::NoBudgets => diagnostic.rule.id == "missing-pdb" || writes("PodDisruptionBudget"),
        }
    }
}

/// Whether a folder is called after a version of its chart. The one above it has the name then.
pub(super) fn is_version(folder: &str) -> bool {
    !folder.trim_start_matches('v').contains(char::is_alphabetic)
}

/// What a file may do that has a hook and no whole workload: it is a patch, or values.
pub(super) fn stray_hook(file: &Path, path: &str, text: &str) -> Option<Effect> {
    let has =
        |word: &str| text.contains(word) && text.lines().any(|it| it.split('#').next().unwrap_or(it).contains(word));
    if !has("preStop") || !has("exec") && !has("httpGet") || is_whole(text) || path.contains("templates/") {
        return None;
    }
    // Operations name nothing themselves.
    let recipe = has("op:").then(|| kustomization_beside(file)).flatten().unwrap_or_default();
    Some(Effect::Hook([path, text, &recipe].into_iter().flat_map(parts).map(str::to_owned).collect()))
}

/// What a file of an overlay may do that the configuration excludes.
pub(super) fn unread_patch(file: &Path, text: &str) -> Option<Effect> {
    let recipe = (may_meet_a_fix(text) && !is_whole(text)).then(|| kustomization_beside(file))??;
    let is_part = is_kustomization(&name_of(file)) || recipe.contains(&name_of(file));
    (is_part && recipe.contains("patches"))
        .then(|| Effect::Patch(words(text).chain(words(&recipe)).map(str::to_owned).collect()))
}

/// What a component may do that a script adds to an overlay.
pub(super) fn by_component(file: &Path, recipe: &str) -> Option<Effect> {
    let is_own_file = |word: &&str| word.contains(".y") && !word.starts_with('/') && !word.contains("..");
    let named = recipe.split([' ', '\n', '[', ']', ',', '}', '"']).filter(is_own_file);
    let all = named
        .filter_map(|path| read(&file.with_file_name(path)))
        .fold(recipe.to_owned(), |all, text| all + "\n" + &text);
    // A budget does not say of which kind its workload is.
    let kinds = ["Deployment", "Rollout", "StatefulSet"].into_iter().filter(|_| all.contains("PodDisruptionBudget"));
    may_meet_a_fix(&all).then(|| Effect::Patch(words(&all).chain(kinds).map(str::to_owned).collect()))
}

/// What a file such as `values.yaml.tpl` may do to the charts in some folders, once a program has filled it in.
pub(super) fn by_template(file: &Path, text: &str, charts: &[&Path]) -> Vec<Effect> {
    let is_one = file.extension().is_some_and(|end| ["j2", "tftpl", "tmpl", "tpl"].iter().any(|it| end == *it));
    let fit = charts.iter().take_while(|_| is_one).filter(|chart| are_values_for(file, text, chart));
    fit.filter_map(|chart| by_values(Some(name_of(chart)), text)).collect()
}

/// What the files do that a script in a repository gives to some charts by `-f`, unless a fix is tried with them: for that the
/// run has to have read them, and to take them for the chart's.
pub(super) fn by_named_files(
    script: &str,
    text: &str,
    top: &Path,
    charts: &[&Path],
    is_read: impl Fn(&Path) -> bool,
) -> Vec<Effect> {
    let lines = commands(if text.contains("helm") { text } else { "" });
    let calls: Vec<Call> = lines.flat_map(|line| Call::all_in(&line)).filter(|call| call.installs).collect();
    let mut effects = Vec::new();
    for (call, chart) in calls.iter().flat_map(|call| charts.iter().map(move |chart| (call, chart))) {
        let files = call.files_for(&slashes(chart.strip_prefix(top).unwrap_or(chart)), folder_of(script));
        let untried = files.into_iter().flatten().flatten().map(|file| top.join(file)).filter_map(|file| {
            read(&file).filter(|values| !is_read(&file) || !file.starts_with(chart) && !has_keys_of(values, chart))
        });
        effects.extend(untried.filter_map(|values| by_values(Some(name_of(chart)), &without_comments(&values))));
    }
    effects
}

fn kustomization_beside(file: &Path) -> Option<String> {
    ["kustomization.yaml", "kustomization.yml"].iter().find_map(|name| read(&file.with_file_name(name)))
}

/// Whether a text has all of a workload, or of its schema.
fn is_whole(text: &str) -> bool {
    ["containers:", "image:", "selector:"].iter().all(|key| text.contains(key))
}

/// What values do to the chart in a folder, or to any.
pub(super) fn by_values(chart: Option<String>, values: &str) -> Option<Effect> {
    if may_meet_a_fix(values) {
        return Some(chart.map_or(Effect::AnyValues, Effect::Values));
    }
    chart.filter(|_| values.contains("eplica")).map(Effect::Pods)
}

/// Whether a text is a test for helm-unittest: its values reach no cluster.
pub(super) fn is_unit_test(text: &str) -> bool {
    text.contains("asserts:") && text.lines().any(|line| line == "tests:")
}

/// What one document of a file does, or one block of Terraform's.
pub(super) fn effects(file: &Path, text: &str, is_rendered: bool) -> Vec<Effect> {
    let has = |word: &str| text.contains(word);
    let name = name_of(file);
    if makes_budgets(text) || has("resource \"kubernetes_pod_disruption_budget") {
        return vec![Effect::Budgets];
    }
    if has("kind: AppProject") && forbids_budgets(text) {
        return vec![Effect::NoBudgets];
    }
    let mut effects = if has("kind: Application\n") && has("helm:") { by_application(file, text) } else { Vec::new() };
    effects.extend(has("kind: ApplicationSet").then(|| by_set(text)).flatten());
    effects.extend(has("helmCharts:").then(|| by_kustomization(text)).into_iter().flatten());
    effects.extend(second_build(&name, text).map(Effect::SecondBuild));
    effects.extend(inner_budget(&name, text));
    if !is_rendered && has("--set") {
        effects.extend(commands(text).flat_map(|command| by_command(&command)));
    }
    if name == CHART {
        return by_wrapper(file, text, is_rendered);
    }
    if !may_meet_a_fix(text) && !has("eplica") {
        return effects;
    }
    effects.extend(by_workbench(&name, text));
    if has_unbuilt_patches(&name, text) && may_meet_a_fix(text) {
        return vec![Effect::Patch(words(text).map(str::to_owned).collect())];
    }
    // What helmfile's `strategicMergePatches` do is not in a rendering.
    if is_rendered && !has("Patches:") {
        return effects;
    }
    let by_fleet = file.parent().filter(|_| name == "fleet.yaml").map(name_of);
    let by_keys = charts_in(text).filter(|_| !is_of_tasks(&name) || name.starts_with("skaffold"));
    let named = by_fleet.into_iter().chain(by_keys);
    named.filter_map(|chart| by_values(Some(chart), text)).chain(by_reference(text)).chain(effects).collect()
}

/// What Tilt or DevSpace does to the charts that its file names anywhere.
fn by_workbench(name: &str, text: &str) -> Vec<Effect> {
    let is_one = ["Tiltfile", "devspace.yaml"].contains(&name) && text.contains("helm");
    let text = is_one.then(|| without_comments(text)).filter(|text| may_meet_a_fix(text)).unwrap_or_default();
    words(&text).collect::<BTreeSet<_>>().into_iter().map(|word| Effect::Values(word.to_owned())).collect()
}

fn without_comments(text: &str) -> String {
    text.lines().filter_map(|line| line.split('#').next()).collect::<Vec<_>>().join("\n")
}

/// The folder that an Application runs as a canary, or that an overlay with a word on budgets takes from a repository, which
/// may be this very one.
fn second_build(name: &str, text: &str) -> Option<String> {
    let has_any = |words: [&str; 2]| words.iter().any(|word| text.contains(word));
    let folder = if is_kustomization(name) && has_any(["pdb", "udget"]) {
        text.lines().find_map(|line| line.split_once("?ref=")?.0.rsplit_once("//").map(|(_, folder)| folder))?
    } else if text.contains("kind: Application\n") && has_any(["namePrefix:", "nameSuffix:"]) && text.contains("canary")
    {
        text.lines().find_map(|line| line.trim_start().strip_prefix("path:"))?
    } else {
        return None;
    };
    Some(folder.trim_matches([' ', '"', '\'', '.', '/']).to_owned()).filter(|folder| !folder.is_empty())
}

/// A whole budget that is no manifest: in a script, in a task of Ansible, or among the values of a release.
fn inner_budget(name: &str, text: &str) -> Option<Effect> {
    const KIND: &str = "kind: PodDisruptionBudget";
    if !text.contains(KIND) || text.contains("kind: List") {
        return None;
    }
    let budgets = text.match_indices(KIND).filter_map(|(at, _)| {
        let (before, behind) = text.split_at_checked(at)?;
        let column = before.rsplit('\n').next().filter(|line| !line.contains('#'))?.len();
        let is_inside =
            |line: &&str| indentation(line) >= column && (line.contains(':') || line.trim().starts_with("- "));
        let own: Vec<&str> = behind.lines().take(1).chain(behind.lines().skip(1).take_while(is_inside)).collect();
        let is_inner = is_script(name) || column > 0;
        (is_inner && own.iter().any(|line| line.contains("selector"))).then_some(own)
    });
    let named: BTreeSet<String> = budgets.flatten().flat_map(words).map(str::to_owned).collect();
    (!named.is_empty()).then_some(Effect::Budget(named))
}

/// What the values of a release do to its `chartRef`, which is mostly called after the chart.
fn by_reference(text: &str) -> Option<Effect> {
    let chart = words(text.split_once("chartRef:")?.1.split_once("name:")?.1).next()?;
    by_values(Some(chart.to_owned()), text.split_once("values:")?.1)
}

/// Whether the kinds that a project of Argo CD allows have workloads and no budgets among them.
/// Source: argo-cd `docs/operator-manual/project.yaml`.
fn forbids_budgets(project: &str) -> bool {
    let project: serde_yaml::Value = serde_yaml::from_str(project).unwrap_or_default();
    let allowed = project.get("spec").and_then(|spec| spec.get("namespaceResourceWhitelist")?.as_sequence());
    let allows = |group: &str, kind: &str| {
        let fits =
            |item: &serde_yaml::Value, key, wanted: &str| item.get(key).is_some_and(|it| it == wanted || it == "*");
        allowed.into_iter().flatten().any(|item| fits(item, "group", group) && fits(item, "kind", kind))
    };
    allows("apps", "Deployment") && !allows("policy", "PodDisruptionBudget")
}

fn has_unbuilt_patches(name: &str, text: &str) -> bool {
    let has = |word: &str| text.contains(word);
    let (is_of_flux, is_of_argo) = (has("kustomize.toolkit.fluxcd.io"), has("kind: Application"));
    let patches_an_order = has("/spec/patches")
        || has("kustomize/patches")
        || (is_of_flux || is_of_argo) && text.matches("patches:").count() > 1 && !has("sources:");
    if is_kustomization(name) {
        // A base from a repository may be one of this very repository.
        return patches_an_order || has("preStop") && has("?ref=");
    }
    let is_patch_of_order = is_of_flux && !has("sourceRef") || is_of_argo && !has("repoURL");
    let is_templated_order = has("kustomize:") && has("{{") && !has("ApplicationSet");
    let is_unread = name.starts_with(".argocd-source") || name.starts_with("kustomization.") || is_templated_order;
    patches_an_order || has("patches") && (is_unread || is_patch_of_order)
}

/// The charts that keys name, on lines of their own or between braces.
pub(super) fn charts_in(text: &str) -> impl Iterator<Item = String> {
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
pub(super) fn commands(text: &str) -> impl Iterator<Item = String> {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.starts_with('#')).peekable();
    std::iter::from_fn(move || {
        let first = lines.next()?;
        let options = std::iter::from_fn(|| lines.next_if(|next| next.starts_with('-') && !next.starts_with("- ")));
        Some(std::iter::once(first).chain(options).collect::<Vec<_>>().join(" "))
    })
}

/// What the calls of Helm in a line do, if their `--set` may meet a fix.
fn by_command(command: &str) -> Vec<Effect> {
    // JSON or a command in a value may look like the end of a call.
    let Some((_, values)) = command.split_once("--set") else { return Vec::new() };
    let calls = Call::all_in(command).into_iter().filter(|call| !call.sets.is_empty());
    calls.filter_map(|call| by_values(folder_named(&call.chart), values)).collect()
}

/// The last folder of a path; `None` where only a variable or the working directory tells.
pub(super) fn folder_named(path: &str) -> Option<String> {
    let last = words(path).last().filter(|last| *last != ".")?;
    (!path.contains(['$', '}']) || path.contains(&format!("/{last}"))).then(|| last.to_owned())
}

/// The words of a text, and the last folders of its paths.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let paths = text.split(|letter: char| !letter.is_alphanumeric() && !"-_./".contains(letter));
    paths.filter_map(|path| path.rsplit('/').find(|name| !name.is_empty()))
}

/// The runs of letters and digits in a text.
fn parts(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|part| !part.is_empty())
}
