//! What stands below the findings: what is only counted, and what was not analysed, with the commands that would.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};

use super::Asked;
use crate::cluster::{Purpose, is_kustomization};
use crate::finding::Severity;
use crate::render::style::{Ink, Style};
use crate::render::{full, notes, text};
use crate::report::{Needed, NotAnalysed, Reason, Release, Report};
use crate::words::count;

pub(super) fn write(report: &Report, asked: &Asked, style: &Style, out: &mut dyn Write) -> io::Result<()> {
    let left = [
        charts(report),
        incomplete(report),
        unused_values(report),
        without_images(report),
        templates(report),
        unreadable(report),
        unseen(report),
    ];
    let left = left.into_iter().flatten().chain(kustomizations(report)).chain(releases(report));
    let left: Vec<String> = left.collect();
    if !left.is_empty() {
        writeln!(out, "{}", style.paint(Ink::Strong, "not analysed"))?;
        left.iter().try_for_each(|what| writeln!(out, "  {what}"))?;
        writeln!(out)?;
    }
    write_counted(report, asked, out)?;
    if report.coverage.has_nodes {
        let command = asked.command.replacen("lameduck", "lameduck simulate", 1);
        writeln!(out, "what happens when the nodes are replaced: `{command}`, with the same input")?;
    }
    if let Some(fixable) = full::fixable(report) {
        writeln!(out, "{fixable}")?;
    }
    Ok(())
}

/// Says how many infos there are, and how many of them only because they are in files of tests.
fn write_counted(report: &Report, asked: &Asked, out: &mut dyn Write) -> io::Result<()> {
    if asked.infos {
        return Ok(());
    }
    let infos = || report.diagnostics.iter().filter(|diagnostic| diagnostic.severity == Severity::Info);
    let is_of_test = |source: u32| report.sources.get(source as usize).map(Purpose::of) == Some(Purpose::Test);
    let sources: BTreeSet<u32> = infos().map(|info| info.finding.span.source.0).collect();
    let tests: BTreeSet<u32> = sources.into_iter().filter(|source| !asked.tests && is_of_test(*source)).collect();
    let of_tests = infos().filter(|info| tests.contains(&info.finding.span.source.0)).count();
    if of_tests > 0 {
        let what = count(of_tests, "finding");
        writeln!(out, "{what} in folders of tests: `--include-tests` judges these files as all others")?;
    }
    let ended = infos().filter(|info| !tests.contains(&info.finding.span.source.0));
    let ended = ended.filter_map(|info| info.unchanged_since.as_deref());
    let of_ended = ended.clone().count();
    if let Some(last) = ended.max() {
        let what = count(of_ended, "finding");
        let command = "`--kubernetes-version`, with your cluster's,";
        writeln!(
            out,
            "{what} in manifests that have not changed since {last}: {command} judges these files as all others"
        )?;
    }
    match infos().count() - of_tests - of_ended {
        0 => Ok(()),
        1 => writeln!(out, "1 info is not shown here: `--output-format full` shows it"),
        others => writeln!(out, "{others} infos are not shown here: `--output-format full` shows them"),
    }
}

/// The folder of a file, as a command takes it.
fn folder(file: &str) -> &str {
    file.rsplit_once('/').map_or(".", |(folder, _)| folder)
}

/// The chart that a file is of, if that is known by its name.
fn chart_of(file: &str) -> Option<&str> {
    let of_template = || file.rsplit_once("/templates/").map(|(folder, _)| folder);
    if file.ends_with("Chart.yaml") { Some(folder(file)) } else { of_template() }
}

/// Charts that no Helm was there for.
fn charts(report: &Report) -> Option<String> {
    let open = report.coverage.open.iter().filter(|open| is_without_helm(open));
    let charts: BTreeSet<&str> = open.map(|open| folder(&open.path)).collect();
    let first = charts.first()?;
    Some(format!("{}, which Helm renders: {}", count(charts.len(), "chart"), piped(&format!("helm template {first}"))))
}

/// Whether all that a chart lacks is a Helm.
fn is_without_helm(open: &Needed) -> bool {
    open.path.ends_with("Chart.yaml") && open.needs == "Helm"
}

/// What charts lack that Helm refuses as they are, or whose values only their controller has.
pub(in crate::render) fn refused_charts(report: &Report) -> impl Iterator<Item = &Needed> {
    report.coverage.open.iter().filter(|open| !is_kustomization(&open.path) && !is_without_helm(open))
}

/// The first of these, and what helps.
fn incomplete(report: &Report) -> Option<String> {
    let mut open: Vec<&Needed> = refused_charts(report).collect();
    // What Helm refuses can be helped; what only a controller knows comes last.
    open.sort_by_key(|open| open.needs.contains(", for its values in "));
    let Needed { path, line, needs } = open.first()?;
    let place = text::flat(&format!("{path}:{line}: {needs}"));
    let what = match open.len() {
        1 => "1 chart lacks something at".to_owned(),
        charts => format!("{charts} charts lack something, such as"),
    };
    let folder = open.iter().find_map(|open| chart_of(&open.path));
    let command = folder.map(|folder| format!("helm template {folder} --values FILE"));
    let command =
        command.map_or(String::new(), |command| format!("; with the values that it gets: {}", piped(&command)));
    Some(format!("{what} {place}{command}"))
}

/// Values that somebody may install a chart with.
pub(in crate::render) fn unused_values(report: &Report) -> Option<String> {
    let unused = &report.coverage.unused_values;
    let (first, what) = (text::flat(unused.first()?), count(unused.len(), "file"));
    Some(format!(
        "{what} of values that no manifest here applies, such as {first}: `charts` in `lameduck.yaml` has a chart rendered with it"
    ))
}

/// Workloads whose images somebody sets later.
pub(in crate::render) fn without_images(report: &Report) -> Option<String> {
    let files = &report.coverage.without_images;
    let (first, what) = (text::flat(files.first()?), count(files.len(), "file"));
    Some(format!(
        "{what} with a workload that has no `image`, such as {first}: write any image there, or pipe what sets it into `lameduck -`"
    ))
}

/// Templates that belong to no chart.
fn templates(report: &Report) -> Option<String> {
    let charts: BTreeSet<&str> = report.coverage.open.iter().filter_map(|open| chart_of(&open.path)).collect();
    let is_of_chart = |path: &str| {
        let ends = path.match_indices('/').map(|(end, _)| path.get(..end).unwrap_or(""));
        charts.contains(".") || ends.into_iter().any(|folder| charts.contains(folder))
    };
    let templates = notes::not_analysed(report).into_iter().filter(|left| left.reason == Reason::Template);
    let templates: Vec<&NotAnalysed> = templates.filter(|left| !is_of_chart(&left.path)).collect();
    // Settings of other programs are templates, too.
    let is_for_cluster = |it: &&&NotAnalysed| ["deploy", "k8s", "kube"].iter().any(|word| it.path.contains(word));
    let first = text::flat(&templates.iter().find(is_for_cluster).or(templates.first())?.path);
    let what = count(templates.len(), "template");
    Some(format!("{what}, such as {first}: pipe what your own tool makes of them into `lameduck -`"))
}

/// Kustomizations with a part that only another program or the network has, by what they need.
fn kustomizations(report: &Report) -> impl Iterator<Item = String> {
    // What is missing altogether is a finding.
    let open = report.coverage.open.iter().filter(|open| is_kustomization(&open.path) && !open.needs.starts_with("a "));
    let mut needs: BTreeMap<(&str, &str), BTreeSet<&str>> = BTreeMap::new();
    for open in open {
        let kind = match open.needs.as_str() {
            "the network" => ("from the network", "kubectl kustomize"),
            "Helm" => ("that are charts", "kubectl kustomize --enable-helm"),
            _ => ("from plugins", "kustomize build --enable-alpha-plugins --enable-exec"),
        };
        needs.entry(kind).or_default().insert(folder(&open.path));
    }
    needs.into_iter().filter_map(|((parts, command), folders)| {
        let command = piped(&format!("{command} {}", folders.first()?));
        Some(format!("{} with parts {parts}: {command}", count(folders.len(), "kustomization")))
    })
}

/// Kinds that were not read from the cluster.
fn unseen(report: &Report) -> Option<String> {
    let kinds: Vec<String> = report.coverage.unseen.iter().map(|kind| format!("{kind}s")).collect();
    let of = report.coverage.namespace.as_ref().map_or("-A".to_owned(), |namespace| format!("-n {namespace}"));
    let all = format!("kubectl get deploy,sts,ds,rs,po,svc,hpa,pdb {of} -o yaml");
    let command = format!("`{all} | lameduck - --complete`");
    (!kinds.is_empty()).then(|| format!("{} of the cluster: {command}", kinds.join(", ")))
}

/// What controllers render in the cluster, kind by kind.
fn releases(report: &Report) -> impl Iterator<Item = String> {
    report.coverage.releases.chunk_by(|one, other| one.kind == other.kind).filter_map(|releases| {
        let first = releases.first()?;
        Some(format!("{}, which a controller renders: {}", count(releases.len(), &first.kind), rendered_by(first)))
    })
}

/// The command that checks what a controller has rendered.
pub(in crate::render) fn rendered_by(Release { kind, namespace, name, .. }: &Release) -> String {
    piped(&match (kind.as_str(), namespace.as_str()) {
        ("HelmRelease" | "HelmChart", "") => format!("helm get manifest {name}"),
        ("HelmRelease" | "HelmChart", namespace) => format!("helm get manifest --namespace {namespace} {name}"),
        ("ApplicationSet", _) => "argocd app manifests APPLICATION".to_owned(),
        _ => format!("argocd app manifests {name}"),
    })
}

fn unreadable(report: &Report) -> Option<String> {
    let left = notes::not_analysed(report);
    let left: Vec<&&NotAnalysed> = left.iter().filter(|left| left.reason != Reason::Template).collect();
    let NotAnalysed { path, line, reason } = left.first()?;
    let others = left.len() - 1;
    let others = if others > 0 { format!(", and {} more", count(others, "file")) } else { String::new() };
    Some(format!("{}:{line}: {}{others}", text::flat(path), notes::why(*reason)))
}

/// A command whose output is checked.
fn piped(command: &str) -> String {
    format!("`{} | lameduck -`", text::flat(command))
}
