//! Fixes and help that would get in the way of a script or a pipeline, which does more to a manifest than to apply it.

use super::commands::{edited_paths, head_behind, may_mean, words};
use crate::cluster::{Command, Repositories, names_data};
use crate::compose::kustomize::join;
use crate::finding::{Finding, Severity};
use crate::lint::File;
use crate::model::Body;
use crate::repair::{Change, Repair};
use crate::report::{Built, Diagnostic};
use crate::rule::Group;
use crate::source::{Source, folder_of};

/// What scripts do in place of a rule's fix: the rule, the words of such a command, and what it does.
const INSTEAD: &[(&str, &[&str], &str)] = &[
    ("missing-pdb", &["create", "pdb"], "creates one"),
    ("missing-pdb", &["create", "poddisruptionbudget"], "creates one"),
    ("rollout-paused", &["rollout", "resume"], "resumes it"),
    ("service-selects-version", &["patch", "selector"], "switches it"),
    ("service-selects-version", &["set", "selector"], "switches it"),
    ("single-replica", &["autoscale"], "gives it an autoscaler"),
    ("statefulset-update-stalled", &["patch", "partition"], "lowers it"),
];

/// Fields whose lines `sed` often looks for, with their values.
const SOUGHT: &[&str] =
    &["maxSurge", "maxUnavailable", "minAvailable", "minReplicas", "replicas", "terminationGracePeriodSeconds"];

/// Takes such fixes away, and says which script to look at.
pub(super) fn settle(diagnostics: &mut [Diagnostic], repositories: &Repositories, files: &[Option<&File>]) {
    for diagnostic in diagnostics.iter_mut().filter(|it| !it.is_live) {
        mind_applier(&mut diagnostic.finding, repositories, files);
        mind_pull(diagnostic, repositories, files);
        mind_set_image(diagnostic, repositories, files);
        let Some(repair) = &diagnostic.finding.repair else { continue };
        let place = repair.changes.first().map_or(diagnostic.finding.span, Change::base);
        let Some(file) = files.get(place.source.0 as usize).copied().flatten() else { continue };
        let reason = done_instead(diagnostic, repositories, &file.source)
            .or_else(|| written_by_jsonnet(repositories, &file.source))
            .or_else(|| written_anew(repositories, &file.source))
            .or_else(|| applies_base(diagnostic, repositories, &file.source))
            .or_else(|| needs_one_object(repair, repositories, &file.source))
            .or_else(|| {
                looks_for_line(diagnostic, repositories, &file.source).filter(|_| !repair.changes.iter().all(is_added))
            });
        let Some(reason) = reason else { continue };
        diagnostic.finding.repair = None;
        diagnostic.finding.help.iter_mut().for_each(|help| help.push_str(&reason));
    }
}

/// A server-side apply does not look at what was applied last, and each sync of Argo CD's writes that anew.
fn mind_applier(finding: &mut Finding, repositories: &Repositories, files: &[Option<&File>]) {
    let Some(help) = finding.help.as_mut().filter(|help| help.contains("edit-last-applied")) else { return };
    let Some(file) = files.get(finding.span.source.0 as usize).copied().flatten() else { return };
    let location = file.source.location();
    if let Some(script) = repositories.server_side_script(location) {
        help.push_str(&format!(
            "; if it is applied with `--server-side`, as in `{script}`, another field manager has to own it first, or 1 pod is left"
        ));
    } else if !repositories.applies_by_itself(location) {
        help.push_str(
            "; under Flux, another field manager has to own it first; if Argo CD applies it, keep the line, and use `ignoreDifferences` with `RespectIgnoreDifferences=true`, unless it ignores a field in a list: no sync would change that list again",
        );
    }
}

/// `kubectl set image --local` prints a workload without the fields that it does not know, so that nothing is refused.
/// Source: tried with kubectl 1.32.
fn mind_set_image(diagnostic: &mut Diagnostic, repositories: &Repositories, files: &[Option<&File>]) {
    let Diagnostic { rule, severity, finding, built, .. } = diagnostic;
    let is_refused = rule.id == "misspelled-field" && *severity == Severity::Error && built.is_none();
    let file = files.get(finding.span.source.0 as usize).copied().flatten();
    let Some(File { source, objects, .. }) = file.filter(|_| is_refused && finding.message.contains(" drop")) else {
        return;
    };
    let leads_here = |path: &str| match path.split_once('$') {
        Some((start, rest)) if start.contains('/') => {
            let own = source.within_project();
            let mut written = rest.split('/').skip(1).filter(|part| !part.contains('$'));
            own.starts_with(start.trim_start_matches("./")) && written.all(|part| own.split('/').any(|it| it == part))
        }
        _ => may_mean(path, source),
    };
    let prints_it = |line: &str| {
        let call = line.split_once(" set image ").and_then(|(_, call)| call.split_once('|')).map_or("", |it| it.0);
        call.contains("--local") && call.split([' ', '"', '\'']).any(leads_here)
    };
    if matches!(objects.as_slice(), [only] if matches!(only.body, Body::Workload(_)))
        && let Some(script) = repositories.script_with(source.location(), prints_it)
    {
        finding.message.push_str(&format!(", as `kubectl set image` in `{script}` does"));
        *severity = Severity::Warning;
    }
}

/// `helm pull --untar` writes a chart anew, with its own values.
fn mind_pull(diagnostic: &mut Diagnostic, repositories: &Repositories, files: &[Option<&File>]) {
    let file = files.get(diagnostic.finding.span.source.0 as usize).copied().flatten();
    let is_to_change = |it: &Built| !it.wishes.is_empty() || it.is_chart && diagnostic.severity > Severity::Info;
    let Some(file) = file.filter(|_| diagnostic.built.as_deref().is_some_and(is_to_change)) else { return };
    let unpacks_it = |command: &Command| {
        let folder = unpacked_by(&command.line).and_then(|folder| join("", &folder));
        folder
            .is_some_and(|it| file.source.within_project().strip_prefix(&it).is_some_and(|rest| rest.starts_with('/')))
    };
    if let Some(script) = repositories.script_where(file.source.location(), unpacks_it) {
        diagnostic.drop_repair();
        let has_key = diagnostic.built.as_ref().is_some_and(|it| !it.keys.is_empty());
        let or = if has_key { "" } else { ", if it has a key for that, or by a post-renderer" };
        let reason = format!("; `{script}` fetches this chart anew, so change it by values of your own{or}");
        diagnostic.finding.help.iter_mut().for_each(|help| help.push_str(&reason));
    }
}

/// The folder that such a command writes. Where a variable names the chart, only one that is called after what others make.
fn unpacked_by(line: &str) -> Option<String> {
    let line = Some(line).filter(|line| line.contains("--untar"))?;
    let (before, call) = line.split_once("helm pull ").or_else(|| line.split_once("helm fetch "))?;
    let words = || call.split([' ', '=', '"', '\'']).filter(|word| !word.is_empty());
    let named = words().skip_while(|word| !["-d", "--destination", "--untardir"].contains(word)).nth(1).unwrap_or(".");
    let from = before.split([' ', '\t', '@', ';']).skip_while(|word| *word != "cd").nth(1).unwrap_or(".");
    let folder = (!from.starts_with('/') && !named.starts_with('/')).then(|| format!("{from}/{named}"))?;
    let first = words().next().filter(|word| !word.starts_with('-'));
    let chart =
        first.or_else(|| words().find(|word| *word != named && word.contains('/') && !word.starts_with("http")));
    match chart.and_then(|chart| chart.rsplit('/').next()).filter(|name| !name.contains('$')) {
        Some(name) => Some(format!("{folder}/{name}")),
        None => folder.contains("external").then_some(folder),
    }
}

fn done_instead(diagnostic: &Diagnostic, repositories: &Repositories, source: &Source) -> Option<String> {
    let name = diagnostic.object.as_ref()?.name.as_str();
    INSTEAD.iter().filter(|(rule, ..)| *rule == diagnostic.rule.id).find_map(|(_, wanted, does)| {
        let is_it = |line: &str| {
            let head = head_behind(wanted.first().unwrap_or(&""), line);
            wanted.iter().all(|wanted| words(line).any(|word| word == *wanted))
                && (head.contains('$') || words(line).any(|word| word == name))
        };
        Some(format!("; unless `{}` {does}", repositories.script_with(source.location(), is_it)?))
    })
}

/// A base is only judged in its overlays. Where it runs by itself, it may not bear as many pods at once as they do, or
/// have its data in the pod.
fn applies_base(diagnostic: &Diagnostic, repositories: &Repositories, source: &Source) -> Option<String> {
    let may_have_data = || {
        !matches!(diagnostic.rule.group, Group::Input | Group::Budgets)
            && source.text.contains("emptyDir")
            && source.text.lines().any(|line| line.contains("mountPath") && names_data(line))
    };
    let built = diagnostic
        .built
        .as_ref()
        .filter(|_| matches!(diagnostic.rule.group, Group::Replicas | Group::Rollout) || may_have_data())?;
    let is_it = |line: &str| {
        let folder = line.split_once("apply -k ").and_then(|(_, rest)| rest.split_whitespace().next());
        folder.map(|folder| folder.trim_matches(['"', '.', '/'])).is_some_and(|folder| {
            source.location().contains(&format!("/{folder}/"))
                && built
                    .roots
                    .iter()
                    .map(|root| &root.name_in_project)
                    .all(|it| !it.is_empty() && !it.ends_with(folder))
        })
    };
    Some(format!(
        "; in a patch: `{}` applies this file without one",
        repositories.script_with(source.location(), is_it)?
    ))
}

/// `jsonnet -m manifests` writes all files of that folder anew.
fn written_by_jsonnet(repositories: &Repositories, source: &Source) -> Option<String> {
    let writes_here = |line: &str| {
        let call = line.split_once("jsonnet ").map_or("", |(_, call)| call);
        let folder = call.split_whitespace().skip_while(|word| !matches!(*word, "-m" | "--multi")).nth(1);
        folder.is_some_and(|folder| source.location().contains(&format!("/{}/", folder.trim_matches(['"', '.', '/']))))
    };
    let script = repositories.script_with(source.location(), writes_here)?;
    Some(format!("; in the Jsonnet from which `{script}` writes this file"))
}

fn written_anew(repositories: &Repositories, source: &Source) -> Option<String> {
    let script = writer_of(source.within_project(), repositories, source)?;
    Some(format!("; in a patch, or where it comes from: `{script}` writes this file anew"))
}

/// The script above a manifest that writes a file of the project, as by `curl -o web.yaml` or `helm template > web.yaml`. A
/// command that reads the file, too, only changes it, and `kubectl get` or `kubectl create` is how somebody began it.
pub(super) fn writer_of(own: &str, repositories: &Repositories, source: &Source) -> Option<String> {
    let leads_into = |word: &str| {
        matches!(word, ">" | "--output" | "-czf" | "czf") || word.starts_with('-') && word.ends_with(['o', 'O'])
    };
    let name = own.rsplit('/').next()?;
    repositories.script_where(source.location(), |command| {
        if !command.line.contains(name) || [" get ", " create "].iter().any(|it| command.line.contains(it)) {
            return false;
        }
        let is_own = |path: &str| {
            let path = path.trim_matches(['"', '\'', ';', '<', ')']);
            let beside = folder_of(&command.file);
            let is_for_scripts = matches!(beside.rsplit('/').next(), Some("bin" | "hack" | "scripts"));
            ["", beside, if is_for_scripts { folder_of(beside) } else { beside }]
                .iter()
                .any(|from| join(from, path).as_deref() == Some(own))
        };
        let line = command.line.replace(">>", " appends ").replace('>', " > ");
        let pairs = line.split_whitespace().zip(line.split_whitespace().skip(1));
        let mut uses = pairs.filter(|(_, path)| is_own(path)).peekable();
        uses.peek().is_some() && uses.all(|(before, _)| leads_into(before))
    })
}

/// `kubectl set` and `kubectl rollout` fail at an object without pods, and `yq` writes to each one of a file.
fn needs_one_object(repair: &Repair, repositories: &Repositories, source: &Source) -> Option<String> {
    repair.changes.iter().find(|change| is_added(change))?;
    let names_it = |text: &str| text.split([' ', '\t', '=', '"', '\'']).any(|path| may_mean(path, source));
    let is_for_pods = |command: &str| {
        let mut rest = command.split_whitespace().skip_while(|word| !matches!(*word, "set" | "rollout"));
        rest.any(|word| word.starts_with("-f") || word.starts_with("--filename")) && names_it(command)
    };
    let is_for_all = |line: &str| {
        let writes = |call: &str| {
            call.split(' ').any(|word| word.contains('=') && !word.starts_with('-'))
                && !call.contains("select(")
                && names_it(call)
        };
        line.split_once("yq ").is_some_and(|(_, call)| writes(call.split(['&', ';']).next().unwrap_or(call)))
    };
    let takes_it = |line: &str| line.split(['|', ';', '&']).any(is_for_pods) || is_for_all(line);
    let script = repositories.script_with(source.location(), takes_it)?;
    Some(format!("; in a file of its own, to be applied as well: `{script}` takes this one for the workload alone"))
}

/// `sed` says nothing where it does not find a line any more. A pattern in place of the value finds any.
fn looks_for_line(diagnostic: &Diagnostic, repositories: &Repositories, source: &Source) -> Option<String> {
    let finding = &diagnostic.finding;
    let said = [Some(&finding.message), finding.help.as_ref()];
    let mut fields =
        SOUGHT.iter().filter(|field| said.iter().flatten().any(|text| text.contains(&format!("`{field}"))));
    fields.find_map(|field| {
        let is_it = |line: &str| {
            line.split_once(&format!("{field}: ")).is_some_and(|(_, value)| !value.starts_with(['.', '[', '\\']))
                && edited_paths(line).is_some_and(|paths| {
                    paths.is_empty() || paths.iter().any(|path| path.contains('*') || may_mean(path, source))
                })
        };
        let script = repositories.script_with(source.location(), is_it)?;
        Some(format!("; and see to it that `sed` in `{script}` still finds `{field}`"))
    })
}

fn is_added(change: &Change) -> bool {
    matches!(change, Change::Append { .. })
}
