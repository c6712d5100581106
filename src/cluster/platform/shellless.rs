//! Whether the command of a hook or a probe can be started where its container runs.

use std::sync::LazyLock;

use serde::Deserialize;

use super::data::{self, matches};
use crate::cluster::{Cluster, ContainerRef, Image};
use crate::hook::{Hook, Ineffective, is_one_path, joined_option};
use crate::model::{Action, Container, Field, PodTemplate, Probe};

/// A row of `data/shellless.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    image: String,
    #[serde(default)]
    tags: Vec<String>,
    #[serde(default)]
    but: Vec<String>,
    #[serde(default)]
    except: Vec<String>,
    #[serde(default)]
    since: Option<String>,
    #[serde(default)]
    has: Vec<String>,
    #[serde(default)]
    lacks: Vec<String>,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

/// A row of `data/bash-on-alpine.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WithBash {
    name: String,
    #[expect(dead_code, reason = "for readers of the list")]
    source: String,
}

static ROWS: LazyLock<Vec<Row>> = LazyLock::new(|| data::rows(include_str!("../../../data/shellless.yaml")));
static WITH_BASH: LazyLock<Vec<WithBash>> =
    LazyLock::new(|| data::rows(include_str!("../../../data/bash-on-alpine.yaml")));

/// Programs of a shell's image that hooks run. Windows has none of them either, but for `curl`.
const PROGRAMS: &[&str] = &[
    "sh", "ash", "dash", "bash", "busybox", "sleep", "timeout", "kill", "pkill", "killall", "cat", "touch", "rm",
    "wget", "curl",
];

/// Where images have these programs; elsewhere somebody put one, say through a volume.
const FOLDERS: &[&str] = &["", "/bin/", "/usr/bin/", "/sbin/", "/usr/sbin/", "/usr/local/bin/", "/busybox/"];

/// Programs of probes that fail without arguments.
const NEED_ARGUMENTS: &[&str] = &["curl", "grep", "nc", "pgrep", "pidof", "stat", "test", "wget"];

/// Why a program cannot be started.
#[derive(Copy, Clone, Debug, PartialEq, Eq)]
pub enum Unstartable {
    /// Its name is a whole command line.
    SeveralWords,
    /// The image does not have it.
    NotInImage,
    /// It is a word of a shell.
    Builtin,
    /// It is the word by which a health check of Docker Compose begins.
    OfCompose,
    /// It is a shell that gets `-c` and its script as one word, and refuses that as options.
    JoinedOption,
    /// It is all of a shell's script, and fails without the arguments that stand behind that.
    SplitScript,
}

impl Cluster<'_> {
    /// Whether a container's hook runs bash in an Alpine image, which has none unless somebody added it.
    pub fn runs_bash_on_alpine(&self, container: ContainerRef<'_>) -> bool {
        let is_bash = |word: &str| matches!(word, "bash" | "/bin/bash" | "/usr/bin/bash");
        let bash = self.hook_words(container).first().copied().is_some_and(is_bash)
            && !container.words().flatten().any(is_bash);
        let Some(image) = container.image().map(Image::parse).filter(|_| bash) else { return false };
        image.tag.is_some_and(|tag| tag.contains("alpine")) && !WITH_BASH.iter().any(|row| row.name == image.name)
    }

    /// The program of a probe's command, if it cannot be started in a container, and why not.
    /// Source: kubernetes `pkg/probe/exec/exec.go`: the words go to the runtime as they are, and no shell reads them.
    pub fn unstartable<'p>(&self, container: ContainerRef<'_>, probe: &'p Probe) -> Option<(&'p str, Unstartable)> {
        let Action::Exec { command } = &probe.action.as_ref()?.value else { return None };
        let program = command.first()?.known()?.trim();
        if runs_on_windows(self.template_of(container.workload)?, container.container) || program.contains('\\') {
            return None;
        }
        match program.split_whitespace().next()? {
            word @ ("exec" | "exit" | "source") => return Some((word, Unstartable::Builtin)),
            "CMD" | "CMD-SHELL" if command.len() > 1 => return Some((program, Unstartable::OfCompose)),
            _ => {}
        }
        if program.contains(char::is_whitespace) {
            // A path may have a blank in it.
            let is_path = program.starts_with('/') && command.len() > 1 && !program.contains(" -");
            return (!is_path && !is_one_path(program)).then_some((program, Unstartable::SeveralWords));
        }
        let has_path = container.env.iter().any(|variable| variable.name == "PATH");
        let is_as_published =
            !has_path && !mounts_programs(container.container) && !runs_one_itself(container.container);
        let image = container.image().map(Image::parse).filter(|_| is_as_published);
        let is_missing =
            |path: &&str| image.as_ref().zip(usual_program(path)).is_some_and(|(image, it)| lacks(image, it));
        if is_missing(&program) {
            return Some((program, Unstartable::NotInImage));
        }
        let words: Vec<&str> = command.iter().map(|word| word.known().map(String::as_str)).collect::<Option<_>>()?;
        usual_program(program).filter(|name| name.ends_with("sh"))?;
        match words.get(1..)? {
            ["-c" | "-ec", script, ..] if only_command(script).is_some_and(|it| is_missing(&it)) => {
                Some((only_command(script)?, Unstartable::NotInImage))
            }
            ["-c" | "-ec", script, _, ..] if NEED_ARGUMENTS.contains(script) => {
                Some((script, Unstartable::SplitScript))
            }
            _ => joined_option(&words).map(|_| (program, Unstartable::JoinedOption)),
        }
    }

    /// Whether a container's image is known to have no `sh`.
    pub fn lacks_sh(&self, container: ContainerRef<'_>) -> bool {
        !runs_one_itself(container.container)
            && (container.image().is_some_and(|image| lacks(&Image::parse(image), "sh"))
                || self.bare_base(container).is_some())
    }

    /// Whether a container's image has no `sleep`, by its name or by how the project builds its images.
    pub(in crate::cluster) fn lacks_sleep(&self, container: ContainerRef<'_>) -> bool {
        let has_none = |image: &Image<'_>| base_lacks(image, "sleep");
        !runs_one_itself(container.container)
            && (container.image().map(Image::parse).is_some_and(|image| has_none(&image))
                || self.is_built_bare(container, has_none)
                || self.bare_base(container).is_some_and(|(_, base)| has_none(&Image::parse(&base))))
    }

    /// The Dockerfile of a container's image and its base, where that has no shell and nothing says that one is added.
    pub fn bare_base(&self, container: ContainerRef<'_>) -> Option<(String, String)> {
        let (path, recipe) = self.recipe_with_base(container).filter(|_| !lives_by_one(container.container))?;
        (!recipe.may_add(PROGRAMS) && base_lacks(&Image::parse(&recipe.base), "sh")).then_some((path, recipe.base))
    }

    /// A hook as it is where its container runs: one whose program does not exist there fails at once.
    pub(in crate::cluster) fn in_place(&self, hook: Hook, template: &PodTemplate, container: ContainerRef<'_>) -> Hook {
        let Some(Action::Exec { command: words }) = container.pre_stop() else { return hook };
        let Some(program) = words.first().and_then(Field::known) else { return hook };
        let Some(name) = usual_program(program).filter(|_| !runs_one_itself(container.container)) else { return hook };
        let (is_bare, program) = (name == program, program.clone());
        let meant = hook.ineffective.as_ref().map_or(hook.delay.lower, |why| {
            self.meant_hook(container, why).map_or_default(|(_, meant)| meant.finite_delay())
        });
        if runs_on_windows(template, container.container) {
            // `curl.exe` and `timeout.exe` are part of Windows.
            let exists = matches!(name, "curl" | "timeout") && is_bare;
            return if exists { hook } else { hook.failing(Ineffective::NotOnWindows { program, meant }) };
        }
        let base = self.bare_base(container).map(|(_, base)| base);
        let image = base.as_deref().or(container.image()).filter(|_| !mounts_programs(container.container));
        let Some(image) = image.map(Image::parse) else { return hook };
        let lacks = if base.is_some() { base_lacks } else { lacks };
        // A shell may be there, and what its script waits with may not.
        let script = words.iter().skip(1).filter_map(Field::known);
        let sleeps =
            !meant.is_zero() && script.flat_map(|word| word.split_whitespace()).any(|word| word.ends_with("sleep"));
        let missing = if lacks(&image, name) {
            Some(program)
        } else {
            let first = first_of_chain(words).filter(|it| usual_program(it).is_some_and(|name| lacks(&image, name)));
            (sleeps && lacks(&image, "sleep")).then_some("sleep").or(first).map(str::to_owned)
        };
        match missing {
            Some(program) => hook.failing(Ineffective::NotInImage { program, meant }),
            None => hook,
        }
    }
}

/// The program of a script that fails where that is missing, and that is no word of a shell.
fn only_command(script: &str) -> Option<&str> {
    let command = script.trim().trim_end_matches("|| exit 1").trim_end().trim_end_matches("2>&1");
    command.split_whitespace().next().filter(|it| *it != "kill" && !command.contains([';', '|', '&', '\n']))
}

/// The program without which a shell does nothing more: `wget` of `wget … && sleep 15`.
fn first_of_chain(words: &[Field<String>]) -> Option<&str> {
    let [_, flag, script] = words else { return None };
    let (first, rest) = script.known().filter(|_| flag.known().is_some_and(|it| it == "-c"))?.split_once("&&")?;
    only_command(first).filter(|_| !rest.trim_end().replace("&&", "").contains([';', '|', '&', '\n']))
}

/// Whether a probe or a postStart hook runs one of the programs. Nobody overlooks it when these fail, so the image has it.
fn lives_by_one(container: &Container) -> bool {
    let probes = [&container.readiness, &container.liveness, &container.startup].into_iter().flatten();
    let started = container.lifecycle.as_ref().and_then(|it| it.post_start.as_ref()?.action.as_ref());
    probes.filter_map(|probe| probe.action.as_ref()).chain(started).any(|action| match &action.value {
        Action::Exec { command } => command.first().and_then(|word| usual_program(word.known()?)).is_some(),
        _ => false,
    })
}

/// Whether a volume may bring programs along that the image lacks.
fn mounts_programs(container: &Container) -> bool {
    let mut words = container.mounts.iter().flat_map(|mount| mount.path.split(['/', '-']));
    let paths = container.env.iter().filter(|variable| variable.name == "PATH").filter_map(|it| it.value.as_deref());
    let is_mounted = |folder: &str| container.mounts.iter().any(|mount| mount.path == folder);
    words.any(|word| ["bin", "sbin", "busybox"].contains(&word))
        || paths.flat_map(|path| path.split(':')).any(is_mounted)
}

/// The name of one of these programs, where images have it.
fn usual_program(path: &str) -> Option<&str> {
    let name = path.rsplit('/').next()?;
    (PROGRAMS.contains(&name) && FOLDERS.contains(&path.strip_suffix(name)?)).then_some(name)
}

/// A container that is itself started by a shell has one, whatever its image is called.
fn runs_one_itself(container: &Container) -> bool {
    let words: Vec<&str> = container.words().map_while(|word| word.filter(|_| container.command.is_some())).collect();
    let mut own = words.first().into_iter().chain(crate::hook::unwrapped(&words).first());
    own.any(|own| PROGRAMS.contains(&own.rsplit('/').next().unwrap_or(own)))
}

/// Whether what a Dockerfile builds upon lacks a program. In a manifest, `scratch` only holds the place of an image.
fn base_lacks(image: &Image<'_>, program: &str) -> bool {
    image.repository == "scratch" || lacks(image, program)
}

fn lacks(image: &Image<'_>, program: &str) -> bool {
    let tag = image.tag.unwrap_or("");
    let holds = |parts: &[String]| parts.iter().any(|part| tag.contains(part.as_str()));
    // A digest alone says nothing about the variant.
    let known = |row: &&Row| image.tag.is_some() || image.digest.is_none() || row.tags.is_empty() && row.but.is_empty();
    let old = |row: &Row| {
        let (version, since) = (image.version(), row.since.as_deref().map(data::version));
        since.is_some_and(|since| !version.is_empty() && version < since)
    };
    ROWS.iter().filter(known).any(|row| {
        (matches(&row.image, image.repository) || !row.image.contains('/') && image.is_official(&row.image))
            && (row.tags.is_empty() || holds(&row.tags))
            && !holds(&row.but)
            && !row.except.iter().any(|name| image.name.starts_with(name.as_str()))
            && !row.has.iter().any(|has| has == program)
            && (row.lacks.is_empty() || row.lacks.iter().any(|lacks| lacks == program))
            && !old(row)
    })
}

/// Whether a container runs on Windows, as its pod or its image says.
pub(in crate::cluster) fn runs_on_windows(template: &PodTemplate, container: &Container) -> bool {
    is_windows(template) || runs_windows(container)
}

/// By `os.name`, or by what its nodes have to be.
fn is_windows(template: &PodTemplate) -> bool {
    let spec = &template.spec;
    let selected = |key| spec.node_selector.value(key) == Some("windows");
    // One of the terms is enough for a node, so each has to ask for it.
    let required = !spec.node_terms.is_empty()
        && spec.node_terms.iter().all(|term| {
            term.iter().any(|wanted| {
                wanted.key.known().is_some_and(|key| key == "kubernetes.io/os" || key == "beta.kubernetes.io/os")
                    && wanted.asks_only_for("windows")
            })
        });
    spec.os.known().is_some_and(|os| os == "windows")
        || selected("kubernetes.io/os")
        || selected("beta.kubernetes.io/os")
        || required
}

/// Microsoft's images of Windows, and those whose tag names one of its editions.
fn runs_windows(container: &Container) -> bool {
    container.image().map(Image::parse).is_some_and(|image| {
        image.repository.starts_with("mcr.microsoft.com/windows/")
            || image.tag.is_some_and(|tag| tag.contains("windowsservercore") || tag.contains("nanoserver"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::platform::data::written_rows;

    #[test]
    fn every_row_is_read() {
        assert_eq!(ROWS.len(), written_rows(include_str!("../../../data/shellless.yaml")));
        assert_eq!(WITH_BASH.len(), written_rows(include_str!("../../../data/bash-on-alpine.yaml")));
    }

    #[test]
    fn images_lack_what_the_list_says() {
        let lacks = |image, program| lacks(&Image::parse(image), program);
        for image in [
            "gcr.io/distroless/java21-debian12:nonroot",
            "gcr.io/distroless/static",
            "gcr.io/distroless/python3-debian12:nonroot",
            "registry.example.com/mirror/distroless/base-debian12",
            "ghcr.io/acme/static-debian12:nonroot",
            "cgr.dev/chainguard/nginx:latest",
            "docker.io/coredns/coredns:1.11.1",
            "harbor.example.com/cache/quay.io/jetstack/cert-manager-webhook:v1.15.2",
            "registry.k8s.io/kube-apiserver:v1.34.0",
            "mcr.microsoft.com/dotnet/aspnet:9.0-noble-chiseled-extra",
            "quay.io/oauth2-proxy/oauth2-proxy:v7.6.0",
            "quay.io/oauth2-proxy/oauth2-proxy",
        ] {
            assert!(lacks(image, "sh"), "{image}");
        }
        for image in [
            "gcr.io/distroless/java21-debian12:debug-nonroot",
            "gcr.io/distroless/base@sha256:00",
            "gcr.io/distroless/python3-debian11:nonroot",
            "acme/distroless:1",
            "cgr.dev/chainguard/nginx:latest-dev",
            "cgr.dev/chainguard/wolfi-base:latest",
            "cgr.dev/chainguard/redis:latest",
            // Its base, distroless-iptables, has dash and sleep.
            "registry.k8s.io/kube-proxy:v1.34.0",
            "mcr.microsoft.com/dotnet/aspnet:9.0",
            "quay.io/oauth2-proxy/oauth2-proxy:v7.5.1",
            "quay.io/oauth2-proxy/oauth2-proxy:v7.6.0-alpine",
            "registry.k8s.io/etcd:3.5.16-0",
        ] {
            assert!(!lacks(image, "sh"), "{image}");
        }
        assert!(lacks("registry.k8s.io/etcd:3.5.16-0", "sleep"));
        assert!(lacks("docker.io/envoyproxy/envoy:v1.30.4", "wget") && !lacks("envoyproxy/envoy:v1.30.4", "sleep"));
    }
}
