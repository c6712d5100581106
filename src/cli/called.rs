//! What the documents, scripts and pipelines of a project say: which kustomizations to build, which manifests Podman runs,
//! what else is done to them, whether workloads are scaled to no pod, and whether there is only one node.
//!
//! Nobody looks for that unless a finding depends on it.

mod inputs;
mod stoppers;
mod variables;

use std::cell::LazyCell;
use std::fs::DirEntry;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::beside::read;
use super::paths::{context_of, name_of, slashes};
use crate::cluster::{Command, is_script, loads_image};
use crate::lint::Call;

pub(super) use stoppers::{stopper_of, stoppers_in};

/// Where a folder has documents, scripts and pipelines.
const PLACES: &[&str] = &[
    "",
    "scripts",
    "hack",
    "bin",
    "docs",
    "doc",
    "ci",
    "make",
    ".github",
    ".github/actions",
    ".github/workflows",
    ".circleci",
    ".gitlab",
    ".gitea/workflows",
    ".forgejo/workflows",
];

/// Those that have such files in folders of their own, too.
const DEEP: &[&str] = &["docs", "doc", "scripts", "hack", ".github/actions"];

/// How far down.
const DEPTH: usize = 3;

/// How the names of documents end.
const DOCUMENTS: &[&str] = &["md", "adoc", "rst", "txt"];
/// How those of scripts do that are not for a shell.
const ENDINGS: &[&str] = &[".mk", ".ps1", ".py", ".groovy"];
/// How they begin otherwise.
const BEGINNINGS: &[&str] = &[
    "Makefile",
    "Jenkinsfile",
    "Tiltfile",
    "Taskfile",
    "Justfile",
    "justfile",
    "skaffold",
    "azure-pipelines",
    "bitbucket-pipelines",
    "cloudbuild",
    "buildspec",
    ".gitlab-ci",
    ".drone",
    ".travis",
];

/// Programs that build or apply manifests.
const BUILDERS: &[&str] = &["kustomize", "kubectl", "oc", "helm", "skaffold"];

/// Programs that change manifests, fetch them, or pack files for them.
const EDITORS: &[&str] = &["awk", "curl", "envsubst", "jsonnet", "sed", "tar", "wget", "yq"];

/// What builders are told to do.
const VERBS: &[&str] = &["apply", "build", "create", "diff", "install", "kustomize", "replace", "template", "upgrade"];

/// What says that they build a kustomization: `kustomize build`, `kubectl apply -k`, `kubectl kustomize`.
const OF_KUSTOMIZATIONS: &[&str] = &["build", "-k", "--kustomize", "kustomize"];

/// Options whose value is no path of manifests: `kubectl -n $(NAMESPACE) apply -f -`.
const OF_VALUES: &[&str] = &["-n", "--namespace", "--context", "--kubeconfig", "-l", "--selector", "-o", "--output"];

/// What such files in a folder, and in those beside it that are made for them, say to build.
pub(super) fn in_folder(folder: &Path) -> Vec<Call> {
    let calls = texts(folder).flat_map(|(file, mut text)| {
        let location = slashes(&file).into_owned();
        let beside = file.parent().unwrap_or(folder).to_owned();
        text.insert_str(0, &after_cd(&text).collect::<String>());
        paths(&text).into_iter().filter_map(move |(path, is_built)| {
            let is_there = [folder, &beside].iter().any(|top| top.join(&path).exists());
            let is_plain = is_built && is_built_plainly(&text, &path, !is_document(&file));
            (is_built || is_there).then(|| Call { file: location.clone(), path, is_there, is_plain })
        })
    });
    calls.collect()
}

/// A line for each `kubectl apply -k .` that names the folder which a `cd` has gone to before, in the same paragraph or step.
fn after_cd(text: &str) -> impl Iterator<Item = String> {
    const APPLIES: &str = "kubectl apply -k .";
    let lines = text.contains(APPLIES).then(|| text.lines()).into_iter().flatten();
    let mut folder = None;
    let commands = lines
        .filter(|line| !line.trim_start().starts_with('#'))
        .flat_map(|line| line.split([';', '|']).flat_map(|it| it.split("&&")));
    commands.filter_map(move |command| {
        let command = command.trim();
        if command.is_empty() || command.starts_with("```") || command.starts_with("- ") && command.contains(':') {
            folder = None;
        }
        if let Some(path) = command.trim_start_matches("- ").trim_start_matches("run: ").strip_prefix("cd ") {
            folder = Some(path.trim_matches(['"', '\'']))
                .filter(|path| !path.contains(['$', ' ']) && !path.starts_with(['-', '/']) && !path.contains(".."));
        }
        let is_here = command.split_once(APPLIES).is_some_and(|(_, rest)| rest.is_empty() || rest.starts_with(' '));
        folder.filter(|_| is_here).map(|folder| format!("kubectl apply -k {folder}\n"))
    })
}

/// Whether a text gives a path, and no longer one, to `kubectl apply -k`; or a script to Kustomize without the option for
/// files outside of the folder. A comment, or a document that has the option for this path, may tell what does not work.
fn is_built_plainly(text: &str, path: &str, is_script: bool) -> bool {
    let knows_option = text.contains("restrictor");
    let is_of_name = |letter: char| letter.is_alphanumeric() || "-_$".contains(letter);
    let ends = |rest: &str| !rest.trim_start_matches(['/', '.']).starts_with(is_of_name);
    let has_path = |line: &str| {
        let parts: Vec<&str> = line.split(path).collect();
        parts.windows(2).any(|pair| matches!(pair, [before, rest] if !before.ends_with(is_of_name) && ends(rest)))
    };
    if knows_option && !is_script && text.lines().any(|line| line.contains("restrictor") && has_path(line)) {
        return false;
    }
    let has_no_option = |rest: &&str| {
        let command = rest.split(['|', '>']).next().unwrap_or(rest);
        is_script && !command.contains('$') && !knows_option
    };
    let lines = text.lines().filter(|line| line.contains(path) && !line.trim_start().starts_with('#'));
    let rests = lines.flat_map(|line| {
        line.split("apply -k ").skip(1).chain(line.split("kustomize build ").skip(1).filter(has_no_option))
    });
    rests.filter_map(|rest| rest.strip_prefix(path)).any(ends)
}

/// These files, and what is in them.
fn texts(folder: &Path) -> impl Iterator<Item = (PathBuf, String)> {
    files(folder).filter_map(|file| read(&file).map(|text| (file, text)))
}

fn files(folder: &Path) -> impl Iterator<Item = PathBuf> {
    PLACES.iter().flat_map(move |place| {
        let are_pipelines = place.starts_with('.');
        let files = entries(&folder.join(place), if DEEP.contains(place) { DEPTH } else { 0 });
        files.into_iter().map(|file| file.path()).filter(move |file| {
            let name = file.file_name().unwrap_or_default().to_string_lossy();
            is_document(file) || is_of_tasks(&name) || are_pipelines && name.ends_with("ml")
        })
    })
}

/// Those among them that have their commands in YAML.
pub(super) fn pipelines_in(folder: &Path) -> impl Iterator<Item = PathBuf> {
    files(folder).filter(|file| file.extension().is_some_and(|ending| ending == "yaml" || ending == "yml"))
}

/// Whether a file is a script or a pipeline by its name, wherever it is.
pub(super) fn is_of_tasks(name: &str) -> bool {
    ENDINGS.iter().any(|ending| name.ends_with(ending))
        || BEGINNINGS.iter().any(|beginning| name.starts_with(beginning))
        || is_script(name)
}

fn is_document(file: &Path) -> bool {
    file.extension().is_some_and(|ending| DOCUMENTS.iter().any(|known| ending == *known))
}

/// What is in a folder, and in those below it, but for hidden ones and packages.
fn entries(folder: &Path, depth: usize) -> Vec<DirEntry> {
    let mut found: Vec<DirEntry> = std::fs::read_dir(folder).into_iter().flatten().flatten().collect();
    let is_inner = |entry: &&DirEntry| {
        let name = entry.file_name();
        let is_open = !name.to_string_lossy().starts_with('.') && name != "node_modules";
        is_open && entry.file_type().is_ok_and(|kind| kind.is_dir())
    };
    if depth > 0 {
        let inner: Vec<PathBuf> = found.iter().filter(is_inner).map(DirEntry::path).collect();
        found.extend(inner.iter().flat_map(|folder| entries(folder, depth - 1)));
    }
    found
}

/// Files, each with what it names.
type Named = Arc<[(PathBuf, String)]>;

/// How Podman is told to run a manifest, today and before its version 4.2.
const PLAYS: &[&str] = &["podman kube play ", "podman play kube "];

/// What these files say to run by Podman.
pub(super) fn played_in(folder: &Path) -> Named {
    let played = texts(folder).flat_map(|(file, text)| {
        let calls = text.lines().filter_map(|line| PLAYS.iter().find_map(|play| Some(line.split_once(play)?.1)));
        let words = calls.flat_map(|words| words.split([' ', '"', '\'', '`', ';', '|', '&', ')']));
        let paths = words.map(|word| word.trim_end_matches('.')).filter(|word| word.contains('.'));
        paths.map(|path| (file.clone(), path.to_owned())).collect::<Vec<_>>()
    });
    played.collect()
}

/// The file that says that Podman runs a manifest, which may be the manifest itself, unless another one says to apply it to
/// a cluster. `played` and `applied` tell what [`played_in`] and [`applied_in`] do.
pub(super) fn player_of(
    manifest: &Path,
    played: &dyn Fn(&Path) -> Named,
    applied: &dyn Fn(&Path) -> Arc<[String]>,
) -> Option<String> {
    let top = context_of(manifest.parent()?)?;
    let location = slashes(manifest);
    let naming = |named: Named| named.iter().find(|(_, path)| may_lead_to(path, &location)).map(|it| it.0.clone());
    let by_itself = LazyCell::new(|| {
        let text = read(manifest)?;
        let mut heading = text.lines().take_while(|line| line.is_empty() || line.starts_with(['#', '-']));
        let marks = [&["Created with podman-"], PLAYS].concat();
        heading.any(|line| marks.iter().any(|mark| line.contains(mark))).then(|| manifest.to_owned())
    });
    let player = nearest(manifest, &top, |folder| by_itself.clone().or_else(|| naming(played(folder))))?;
    (!is_applied(manifest, applied)).then_some(player)
}

/// The commands of the scripts and pipelines among these files that change objects or manifests, or load images.
pub(super) fn commands_in(folder: &Path) -> Arc<[Command]> {
    let top = context_of(folder).unwrap_or_else(|| folder.to_owned());
    let scripts = files(folder).filter(|file| !is_document(file));
    let scripts: Vec<_> =
        scripts.filter_map(|file| read(&file).map(|text| (file, text.replace("\\\n", " ")))).collect();
    let commands = scripts.iter().flat_map(|(file, text)| {
        let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
        let changes = |line: &&str| {
            line.split([' ', '\t', '(', ')', '"', '\'', '`', '=', '@'])
                .any(|word| EDITORS.contains(&word) || is_builder(word) || word == "--server-side")
                || loads_image(line)
        };
        let file = slashes(file.strip_prefix(&top).unwrap_or(file)).into_owned();
        let given =
            LazyCell::new(|| scripts.iter().flat_map(|(_, text)| inputs::given_to(&file, text)).collect::<Vec<_>>());
        let lines = lines.filter(changes).flat_map(|line| {
            let calls = if line.contains("inputs.") { given.as_slice() } else { &[] };
            calls.iter().map(|given| inputs::filled_in(line, given)).chain([line.to_owned()])
        });
        let paths = LazyCell::new(|| variables::Paths::of(text));
        let lines =
            lines.map(|line| if line.contains("helm ") || line.contains("HELM") { paths.fill_in(&line) } else { line });
        lines.map(|line| Command { file: file.clone(), line }).collect::<Vec<_>>()
    });
    commands.collect()
}

/// Those of all folders above a manifest, the nearest first. `commands` tells what [`commands_in`] does.
pub(super) fn commands_above(manifest: &Path, commands: &dyn Fn(&Path) -> Arc<[Command]>) -> Vec<Arc<[Command]>> {
    let Some(top) = manifest.parent().and_then(context_of) else { return Vec::new() };
    folders_above(manifest, &top).map(commands).collect()
}

/// The file that the nearest folder above a manifest has for it, by its path in the project.
fn nearest(manifest: &Path, top: &Path, of_folder: impl Fn(&Path) -> Option<PathBuf>) -> Option<String> {
    let file = folders_above(manifest, top).find_map(of_folder)?;
    Some(slashes(file.strip_prefix(top).unwrap_or(&file)).into_owned())
}

/// The name of a document at the top of a repository that opens by saying that its cluster has a single node.
pub(super) fn one_node_in(top: &Path) -> Option<String> {
    const OPENING: usize = 8;
    const CLUSTERS: &[&str] = &["k0s", "k3s", "kubernetes", "microk8s", "rke2", "talos"];
    /// What speaks of other clusters, or of other times.
    const BESIDES: &[&str] =
        &["dev", "development", "from", "local", "multi", "or", "quickstart", "staging", "test", "was"];
    let says_so = |name: &String| {
        let text = read(&top.join(name)).unwrap_or_default();
        text.lines().take(OPENING).any(|line| {
            let line = format!("{name} {line}").to_ascii_lowercase();
            let words: Vec<&str> = line.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()).collect();
            let is_said = |three: &[&str]| matches!(three, ["single", "node", it] | [it, "single", "node"] | ["single", it, "node"] if CLUSTERS.contains(it));
            words.windows(3).any(is_said) && !words.iter().any(|word| BESIDES.contains(word))
        })
    };
    entries(top, 0).iter().map(DirEntry::path).filter(|it| is_document(it)).map(|it| name_of(&it)).filter(says_so).min()
}

/// The paths that these files say to apply to a cluster.
pub(super) fn applied_in(folder: &Path) -> Arc<[String]> {
    texts(folder).flat_map(|(_, text)| paths(&text)).map(|(path, _)| path).collect()
}

/// Whether a manifest is among them. `applied` tells what [`applied_in`] does.
pub(super) fn is_applied(manifest: &Path, applied: &dyn Fn(&Path) -> Arc<[String]>) -> bool {
    let Some(top) = manifest.parent().and_then(context_of) else { return false };
    let location = slashes(manifest);
    folders_above(manifest, &top).any(|folder| applied(folder).iter().any(|path| may_lead_to(path, &location)))
}

/// The folders that a manifest is in, from the inside, up to the top of its project.
fn folders_above<'p>(manifest: &'p Path, top: &'p Path) -> impl Iterator<Item = &'p Path> {
    manifest.ancestors().skip(1).take_while(move |folder| folder.starts_with(top))
}

/// Whether a path means a file, from some folder.
fn may_lead_to(path: &str, location: &str) -> bool {
    let path = path.trim_start_matches("../").trim_start_matches("./").trim_end_matches('/');
    location.strip_suffix(path).is_some_and(|above| above.ends_with('/'))
}

/// The words behind programs that build or apply something, as far as they may be paths; and whether a kustomization is
/// built there.
fn paths(text: &str) -> Vec<(String, bool)> {
    let mut paths = Vec::new();
    for line in text.lines().filter(|line| !line.trim_start().starts_with('#')) {
        // `$(NAME)` of `make` is a placeholder as `${NAME}` is.
        let mut parts = line.split("$(");
        let first = parts.next().unwrap_or("").to_owned();
        let line = parts.fold(first, |line, part| line + "${" + &part.replacen(')', "}", 1));
        for command in line.split([';', '|', '&', '>']) {
            let words = command.split([' ', '\t', '"', '\'', '`', ',', '(', ')']).filter(|word| !word.is_empty());
            let words: Vec<&str> = words.skip_while(|word| !is_builder(word)).collect();
            let is_built = words.iter().skip(1).any(|word| OF_KUSTOMIZATIONS.contains(word));
            let is_of_helm = words.first().is_some_and(|builder| builder.to_ascii_lowercase().contains("helm"));
            let words = words.windows(2).filter_map(|pair| match pair {
                [before, word] if !OF_VALUES.contains(before) => Some(*word),
                _ => None,
            });
            let words = words.filter(|word| !word.starts_with('-') && !word.contains(['=', ':']));
            let words = words.skip_while(|word| VERBS.contains(word)).enumerate();
            // A single dot is a path only in the first place; elsewhere a sentence ends.
            let words = words.map(|(at, word)| if at == 0 && word == "." { word } else { word.trim_end_matches('.') });
            let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
            let has_release = is_of_helm && matches!(*words, [first, _, ..] if !first.contains(['/', '.']));
            paths.extend(words.iter().skip(has_release.into()).map(|word| ((*word).to_owned(), is_built)));
        }
    }
    let built = paths.iter().filter(|(_, is_built)| *is_built);
    let named: Vec<_> = built.filter_map(|(word, _)| Some((value_of(word, text)?.to_owned(), true))).collect();
    paths.extend(named);
    if !paths.is_empty() {
        paths.extend(in_sentences(text).map(|path| (path.to_owned(), false)));
    }
    paths
}

/// The paths of sentences that spare their reader a second command: "for production, apply `overlays/prod`".
fn in_sentences(text: &str) -> impl Iterator<Item = &str> {
    const AGAINST: &[&str] = &["n't", "never", "no longer", "not "];
    let sentences = text.lines().filter(|line| line.contains("pply `")).flat_map(|line| line.split(". "));
    sentences.filter_map(|sentence| {
        let (before, rest) = sentence.split_once("pply `")?;
        let is_against = AGAINST.iter().any(|it| before.to_ascii_lowercase().contains(it));
        rest.split('`').next().filter(|path| path.contains('/') && !path.contains(' ') && !is_against)
    })
}

/// The path that a text gives a variable, if a word is one: `$OVERLAY`, or `env.OVERLAY` of a workflow.
fn value_of<'t>(word: &str, text: &'t str) -> Option<&'t str> {
    let name = word.strip_prefix("env.").or_else(|| word.strip_prefix('$'))?.trim_matches(['{', '}']);
    let mut rests = text.lines().filter_map(|line| line.trim_start().trim_start_matches("export ").strip_prefix(name));
    let value = rests.find_map(|rest| rest.trim_start().strip_prefix([':', '=', '?']))?;
    Some(value.trim_matches(['=', ' ', '"', '\''])).filter(|path| path.contains('/') && !path.contains([' ', '$']))
}

/// Whether a word calls a program that builds or applies manifests: `kubectl`, `$(KUSTOMIZE)`, `bin/helm`.
fn is_builder(word: &str) -> bool {
    let name = word.rsplit('/').next().unwrap_or(word).trim_matches(['$', '{', '}']).to_ascii_lowercase();
    BUILDERS.contains(&name.as_str())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn what_is_built_stands_behind_the_program() {
        let text = "Run `kubectl apply -k deploy/overlays/prod`.\n\tcd x && $(KUSTOMIZE) build $(TOP)/config/crd | kubectl apply -f -\n\
                    kustomize build --enable-helm \"overlays/$ENV\" > all.yaml\n  #kubectl apply -k old\n\
                    kustomize build .\nhelm upgrade --install shop charts/shop\ntools: $(KUSTOMIZE) $(KIND)\n\
                    \t$(KUBECTL) -n $(NAMESPACE) apply -f -\n";
        let found = paths(text);
        let built: Vec<&str> = found.iter().filter(|(_, is_built)| *is_built).map(|(path, _)| path.as_str()).collect();
        assert_eq!(built, ["deploy/overlays/prod", "${TOP}/config/crd", "overlays/$ENV", "."]);
        let others: Vec<&str> = found.iter().filter(|(_, is_built)| !is_built).map(|(path, _)| path.as_str()).collect();
        assert_eq!(others, ["charts/shop", "${KIND}"]);
    }

    #[test]
    fn a_sentence_may_name_another_folder_than_its_command() {
        for (sentence, last) in [("Else apply `k8s/prod`.", "k8s/prod"), ("Do NOT apply `k8s/prod`.", "k8s/dev")] {
            assert_eq!(paths(&format!("kubectl apply -k k8s/dev\n{sentence}\n")).pop().unwrap().0, last);
        }
    }

    #[test]
    fn a_variable_stands_for_the_path_that_the_same_file_gives_it() {
        for text in [
            "env:\n  PLACE: k8s/prod\nrun: kubectl apply -k ${{ env.PLACE }}\n",
            "PLACES=k8s/all\nexport PLACE=\"k8s/prod\"\nkubectl apply -k \"$PLACE\"\n",
            "PLACE ?= k8s/prod\nup:\n\tkustomize build $(PLACE)\n",
        ] {
            assert_eq!(paths(text).pop(), Some(("k8s/prod".to_owned(), true)), "{text}");
        }
    }

    #[test]
    fn a_dot_is_the_folder_that_the_same_step_has_gone_to() {
        for (text, is_named) in [
            ("- run: |\n    cd k8s/prod\n    kustomize edit set image a=b\n    kubectl apply -k .\n", true),
            ("\tcd k8s/prod && kubectl apply -k . --wait\n", true),
            ("- run: cd k8s/prod\n- run: kubectl apply -k .\n", false),
            ("cd k8s/prod\ncd ..\nkubectl apply -k .\n", false),
            ("cd k8s/prod\nkubectl apply -k ../dev\n", false),
        ] {
            let named = if is_named { "kubectl apply -k k8s/prod\n" } else { "" };
            assert_eq!(after_cd(text).collect::<String>(), named, "{text}");
        }
    }

    #[test]
    fn a_longer_path_is_another_one() {
        let text =
            "kustomize build --load-restrictor=none prod\nRun `kubectl apply -k prod-eu`, or kubectl apply -k dev.";
        assert!(is_built_plainly(text, "prod-eu", false) && is_built_plainly(text, "dev", false));
        assert!(!is_built_plainly(text, "prod", true));
        for (other, is_plain) in [("prod-eu", true), ("preprod", true), ("./prod/", false)] {
            let text = format!("kustomize build --load-restrictor=none {other}\nkubectl apply -k prod");
            assert_eq!(is_built_plainly(&text, "prod", false), is_plain, "{other}");
        }
        assert_eq!(
            [true, false].map(|is_script| is_built_plainly("kustomize build eu\n", "eu", is_script)),
            [true, false]
        );
        assert!(!is_built_plainly("kustomize build eu --load-restrictor=none\n", "eu", true));
        assert!(!is_built_plainly("kustomize build eu $(FLAGS)\n", "eu", true));
    }

    #[test]
    fn pipelines_are_in_hidden_folders() {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir_all(folder.path().join(".github/workflows")).unwrap();
        fs::write(folder.path().join(".github/workflows/deploy.yml"), "run: kubectl apply -k deploy\n").unwrap();
        fs::write(folder.path().join("web.yaml"), "run: kubectl apply -k web\n").unwrap();
        fs::create_dir_all(folder.path().join(".github/actions/ship")).unwrap();
        fs::write(folder.path().join(".github/actions/ship/action.yaml"), "run: kubectl apply -k shop\n").unwrap();
        let calls: Vec<String> = in_folder(folder.path()).into_iter().map(|call| call.path).collect();
        assert_eq!(calls, ["shop", "deploy"]);
    }

    #[test]
    fn podman_runs_what_nobody_applies_to_a_cluster() {
        let folder = tempfile::tempdir().unwrap();
        let write = |path: &str, text: &str| {
            let path = folder.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        };
        let player = |path: &str| player_of(&folder.path().join(path), &played_in, &applied_in);
        fs::create_dir(folder.path().join(".git")).unwrap();
        write("k8s/web.yaml", "kind: Pod\n");
        write("k8s/cache.yaml", "# Created with podman-4.9.4\n\nkind: Pod\n");
        write("docs/run.md", "Then `podman kube play --replace web.yaml`.\nUse podman kube play for all.\n");
        assert_eq!(player("k8s/web.yaml").as_deref(), Some("docs/run.md"));
        assert_eq!(player("k8s/cache.yaml").as_deref(), Some("k8s/cache.yaml"));
        assert_eq!(player("k8s/other-web.yaml"), None);
        write("deploy.sh", "kubectl apply -f k8s/web.yaml\n");
        assert_eq!(player("k8s/web.yaml"), None);
    }
}
