//! Manifests that nobody applies as they are: a program reads them, and fills them in first, they are for Podman,
//! secrets were cut from them, or their heading or the README beside them calls them a thing of the past.

use std::collections::BTreeMap;

use super::commands::may_mean;
use super::scripted::writer_of;
use crate::cluster::Repositories;
use crate::compose::kustomize::{FINDS_NOTHING, join, missing_path};
use crate::finding::{Finding, Severity};
use crate::lint::File;
use crate::lint::file::classify::CUT_OUT;
use crate::model::is_token;
use crate::report::Diagnostic;
use crate::rule::Group;
use crate::source::{Source, folder_of};

/// Makes an info of each error in the form of a manifest that is filled in, and of all that is found in one for Podman. Only
/// where there is something of that kind anybody looks for the program.
pub(super) fn settle(diagnostics: &mut [Diagnostic], repositories: &Repositories, files: &[Option<&File>]) {
    let (mut fillers, mut players, mut cut) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    let (mut past, mut past_charts, mut shelved) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    for diagnostic in diagnostics.iter_mut().filter(|it| !it.is_live) {
        let Some(file) = files.get(diagnostic.finding.span.source.0 as usize).copied().flatten() else { continue };
        let location = file.source.location();
        let is_shelved =
            diagnostic.built.is_none() && *shelved.entry(file.id).or_insert_with(|| is_shelved(&file.source.text));
        if is_shelved {
            diagnostic.drop_repair();
        }
        if diagnostic.severity == Severity::Info {
            continue;
        }
        // What a probe can run depends on the image, which is the first thing to be filled in.
        let may_change = diagnostic.rule.group == Group::Input || diagnostic.rule.id == "probe-command-fails";
        let is_of_form = diagnostic.severity == Severity::Error && may_change;
        // Podman makes manifests of this kind, and hardly anybody writes others for it.
        let has_pod = || file.objects.iter().any(|object| object.kind.value == "Pod");
        let filler = || fillers.entry(location).or_insert_with(|| repositories.filler_of(location)).clone();
        let player = || has_pod().then(|| repositories.player_of(location))?;
        let mut is_cut = || *cut.entry(location).or_insert_with(|| file.source.text.contains(CUT_OUT));
        let reason = if let Some(script) = substituter(diagnostic, &file.source, repositories) {
            format!("; unless `envsubst` in `{script}` fills it in")
        } else if is_generated_first(diagnostic, location, repositories, files) {
            "; `controller-gen` in the Makefile writes it".to_owned()
        } else if diagnostic.finding.message.starts_with(FINDS_NOTHING) && is_excerpt(&file.source, repositories) {
            "; the README says that this is a filtered copy".to_owned()
        } else if is_rendered_by_kluctl(diagnostic, location, repositories) {
            "; kluctl writes it for `helm-chart.yaml`".to_owned()
        } else if let Some(script) = maker_of_missing(diagnostic, &file.source, repositories) {
            format!("; `{script}` writes it")
        } else if let Some(program) = completer(diagnostic, file) {
            format!("; unless {program} adds what it lacks")
        } else if is_of_form && is_for_airflow(diagnostic, &file.source.text) {
            "; Airflow reads this Pod, and changes it first".to_owned()
        } else if let Some(token) = token_in_name(diagnostic, &file.source) {
            format!("; unless it is filled in, as `{token}` is")
        } else if is_of_form && is_cut() {
            format!("; `{CUT_OUT}` says that this is a copy from which something was cut")
        } else if *past_charts.entry(location).or_insert_with(|| is_past_chart(&file.source, repositories)) {
            "; the chart's README says that it is no longer in use".to_owned()
        } else if diagnostic.built.is_some() {
            continue;
        } else if is_shelved {
            "; its heading says that this file is not applied".to_owned()
        } else if let Some(program) = is_of_form.then(filler).flatten() {
            format!("; `{program}` reads this file, and changes it first")
        } else if let Some(player) = players.entry(location).or_insert_with(player) {
            format!("; this file is for Podman, as `{player}` says")
        } else if *past.entry(folder_of(location)).or_insert_with(|| is_past(&file.source, repositories)) {
            "; the README beside it says that this is no longer in use".to_owned()
        } else {
            continue;
        };
        diagnostic.severity = Severity::Info;
        diagnostic.finding.message.push_str(&reason);
    }
}

/// Whether a kustomization lacks the file that kluctl renders a chart into. Source: kluctl `docs/kluctl/deployments/helm.md`.
fn is_rendered_by_kluctl(diagnostic: &Diagnostic, location: &str, repositories: &Repositories) -> bool {
    let Some(path) = missing_path(&diagnostic.finding.message) else { return false };
    let order = |end: &&str| repositories.text_of(&format!("{}/helm-chart.{end}", folder_of(location)));
    ["yaml", "yml"].iter().find_map(order).is_some_and(|text| {
        let output = text.lines().find_map(|line| line.trim().strip_prefix("output: "));
        output.unwrap_or("helm-rendered.yaml").trim_matches(['"', '\'']) == path
    })
}

/// The script that writes a file which a kustomization lacks.
fn maker_of_missing(diagnostic: &Diagnostic, source: &Source, repositories: &Repositories) -> Option<String> {
    let path = missing_path(&diagnostic.finding.message)?;
    writer_of(&join(folder_of(source.within_project()), path)?, repositories, source)
}

/// The program that takes a refused object for a fragment of its own: by its folder, or by a container that it adds.
fn completer(diagnostic: &Diagnostic, file: &File) -> Option<&'static str> {
    const BY_PATH: &[(&str, &str)] = &[
        ("/src/main/fabric8/", "fabric8"),
        ("/src/main/jkube/", "JKube"),
        ("/src/main/kubernetes/kubernetes.y", "Quarkus"),
        ("/src/main/kubernetes/openshift.y", "Quarkus"),
    ];
    const BY_NAME: &[(&str, &str)] = &[
        ("`flink-main-container`", "Flink"),
        ("`jnlp`", "Jenkins"),
        ("`spark-kubernetes-driver`", "Spark"),
        ("`spark-kubernetes-executor`", "Spark"),
        ("`workspace-volume`", "Jenkins"),
    ];
    let Finding { message, help, .. } = &diagnostic.finding;
    let lacks = [" has no ", "does not say", "which is not there"].iter().any(|it| message.contains(it))
        && !help.as_ref().is_some_and(|help| help.contains("did you mean"));
    let object = diagnostic.object.as_ref().filter(|_| diagnostic.rule.id == "object-rejected" && lacks)?;
    let by_name = || BY_NAME.iter().find(|(name, _)| object.kind == "Pod" && message.contains(name));
    BY_PATH.iter().find(|(path, _)| file.source.location().contains(path)).or_else(by_name).map(|(_, program)| *program)
}

/// The placeholder of a file's heading that a refused name has in small letters: `TENANT_ID` for `import-tenant_id`.
fn token_in_name(diagnostic: &Diagnostic, source: &Source) -> Option<String> {
    let is_refused = diagnostic.rule.id == "object-rejected" && diagnostic.built.is_none();
    let name = &diagnostic.object.as_ref().filter(|_| is_refused)?.name;
    source.text.get(diagnostic.finding.span.bytes()).filter(|written| written.contains(name.as_str()))?;
    let heading = source.text.lines().take_while(|line| line.starts_with('#'));
    let mut words = heading.flat_map(|line| line.split(|it: char| !it.is_alphanumeric() && it != '_'));
    let is_part = |word: &&str| is_token(word) && name.split('-').any(|part| part.eq_ignore_ascii_case(word));
    words.find(is_part).map(str::to_owned)
}

/// Whether a finding is in the Pod from which Airflow makes those of its tasks. It drops the fields that it does not know.
/// Source: <https://airflow.apache.org/docs/apache-airflow-providers-cncf-kubernetes/stable/kubernetes_executor.html>
fn is_for_airflow(diagnostic: &Diagnostic, text: &str) -> bool {
    diagnostic.object.as_ref().is_some_and(|object| object.kind == "Pod")
        && text.contains("AIRFLOW__")
        && text.lines().any(|line| line.trim_start_matches([' ', '-']).trim_end() == "name: base")
}

/// Whether the README of a file's project opens by saying that it shows only a part of another repository.
fn is_excerpt(source: &Source, repositories: &Repositories) -> bool {
    const OPENING: usize = 10;
    const SAYS: [&[&str]; 3] =
        [&["filtered", "redacted", "sanitized", "sanitised"], &["copy of", "mirror of", "snapshot of"], &["private"]];
    let says_so = |line: &str| SAYS.iter().all(|words| words.iter().any(|word| line.contains(word)));
    repositories.readme_of(source).is_some_and(|text| text.lines().take(OPENING).any(says_so))
}

/// Whether the title of the README in a file's folder says no more than that these manifests are over. `Legacy API` may well
/// run. That of a whole project counts with its history.
fn is_past(source: &Source, repositories: &Repositories) -> bool {
    const ABOUT: &[&str] = &["k8s", "kubernetes", "manifest", "manifests"];
    let title = || readme_title(folder_of(source.location()), repositories);
    let Some(title) = source.within_project().contains('/').then(title).flatten() else { return false };
    let mut words = title.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty() && !ABOUT.contains(it));
    words.next().is_some_and(|word| OVER.contains(&word)) && words.next().is_none()
}

/// The same for a template of a chart: "Legacy in-tree chart", unless that is what its application is called.
fn is_past_chart(source: &Source, repositories: &Repositories) -> bool {
    let title = source.location().rsplit_once("/templates/").and_then(|(chart, _)| readme_title(chart, repositories));
    let words: Vec<&str> = title.iter().flat_map(|it| it.split([' ', '#', '.'])).filter(|it| !it.is_empty()).collect();
    matches!(*words, [first, .., "chart"] if OVER.contains(&first) && !source.within_project().contains(first))
}

/// What such titles begin with.
const OVER: &[&str] = &["archived", "deprecated", "legacy", "obsolete", "retired"];

/// The heading that the README in a folder begins with, in small letters.
fn readme_title(folder: &str, repositories: &Repositories) -> Option<String> {
    let text = repositories.text_of(&format!("{folder}/README.md"))?;
    text.trim_start().lines().next().filter(|line| line.starts_with('#')).map(str::to_ascii_lowercase)
}

/// Whether the comment that a file begins with says that it is out of use.
fn is_shelved(text: &str) -> bool {
    const OPENING: usize = 16;
    const SAYS: &[&str] = &[
        "for reference only",
        "kept for reference",
        "no longer applied",
        "no longer deployed",
        "not currently applied",
        "reference only",
        "retained for reference",
    ];
    let lines = text.lines().take(OPENING).map_while(|line| line.strip_prefix('#')).map(str::trim);
    let heading = lines.map(|line| if line.is_empty() { "." } else { line }).collect::<Vec<_>>().join(" ");
    heading.to_ascii_lowercase().split('.').enumerate().any(|(number, sentence)| {
        let of_file = sentence.split_once("this file is ").or_else(|| sentence.split_once("this manifest is "));
        // What a heading opens with is about its file, too.
        let opening =
            || (number == 0).then(|| sentence.trim_start_matches("deprecated").trim_start_matches([':', ' ']));
        let said = of_file.map(|(_, rest)| rest).or_else(opening);
        said.is_some_and(|said| {
            SAYS.iter().any(|it| said.starts_with(it))
                && ![" by ", " directly", " manually"].iter().any(|way| said.contains(way))
        })
    })
}

/// The script that may fill in the `${NAME}` that a finding is about. A kustomization is read before what it builds.
fn substituter(diagnostic: &Diagnostic, source: &Source, repositories: &Repositories) -> Option<String> {
    let Finding { span, message, .. } = &diagnostic.finding;
    let (text, file) = match diagnostic.rule.id {
        "prestop-unexpanded-variable" => (message.as_str(), ""),
        "kustomization-refused" => (source.text.get(span.bytes())?, "kustomization."),
        _ => return None,
    };
    let fills = |line: &str| line.contains("envsubst") && line.contains(file);
    // Without braces it may as well be a slip, so the command has to name the file.
    let names_it = |line: &str| {
        // A list behind it names all the variables that it fills in.
        let mut calls = line
            .split(['&', ';'])
            .filter(|it| it.contains("envsubst") && !it.contains("envsubst '") && !it.contains("envsubst \""));
        calls.any(|call| call.split([' ', '<', '"']).any(|path| path.contains('.') && may_mean(path, source)))
    };
    let has_braces = text.contains("${");
    text.contains('$')
        .then(|| repositories.script_with(source.location(), |it| fills(it) && (has_braces || names_it(it))))?
}

/// Whether a kustomization lacks one of the files that `make manifests` writes in a project of Kubebuilder's.
fn is_generated_first(
    diagnostic: &Diagnostic,
    location: &str,
    repositories: &Repositories,
    files: &[Option<&File>],
) -> bool {
    const GENERATED: &[(&str, &str)] =
        &[("crd/", " `bases/"), ("rbac/", " `role.yaml`"), ("webhook/", " `manifests.yaml`")];
    let Some(path) = diagnostic.finding.message.strip_prefix(FINDS_NOTHING) else { return false };
    let Some((top, below)) = location.rsplit_once("/config/") else { return false };
    let has_files = |folder: &str| files.iter().flatten().any(|file| file.source.location().starts_with(folder));
    // Where other definitions are there, this one has another name by now.
    let has_run = || path.starts_with(" `bases/") && has_files(&format!("{top}/config/crd/bases/"));
    GENERATED.iter().any(|(folder, file)| below.starts_with(folder) && path.starts_with(file))
        && !has_run()
        && repositories.text_of(&format!("{top}/Makefile")).is_some_and(|text| text.contains("controller-gen"))
}
