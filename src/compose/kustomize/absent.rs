//! What to say of a path where nothing is, and what to write in its place.

use super::accumulate::Kustomize;
use super::files::{Found, holds, is_remote, join};
use super::format::{help, refused};
use super::load::{self, NamedAs, Unusable};
use super::state::{Level, State};
use crate::compose::value::Node;
use crate::model::{Problem, ProblemKind, is_token};

/// How many steps up may be missing in a path.
const STEPS: usize = 3;

/// What tells in a path why nothing is there, and the way on.
const SLIPS: &[(&str, &str)] = &[
    ("*", "name each file: `kustomize build` takes no pattern"),
    ("\\", "write `/` between folders"),
    (".yaml ", "give each path a line and a dash of its own, in line with the others"),
];

impl<'s> Kustomize<'s> {
    /// What to name in place of a folder without a kustomization, from outside of which no single file can be named.
    pub(super) fn in_place_of(
        &self,
        reason: &Unusable,
        entry: &Node<'_>,
        folder: &str,
        level: &Level<'_>,
    ) -> Option<String> {
        if !matches!(reason, Unusable::Missing) {
            return None;
        }
        if let Some(inner) = (self.within)(folder)
            && let Some(rest) = inner.strip_prefix(folder).filter(|_| !holds(&inner, level.folder))
        {
            let written = entry.as_str()?.trim_end_matches('/');
            return Some(format!(
                "write `{written}{rest}`, which has one, if that is all; else add a `kustomization.yaml` there"
            ));
        }
        if matches!((self.files)(&join(folder, "Chart.yaml")?), Found::Text(..) | Found::Unread) {
            let step = "it is a chart: name it in `helmCharts`, the folder above it in `helmGlobals.chartHome`, and build \
                        with `--enable-helm`; from outside of this folder also with `--load-restrictor LoadRestrictionsNone`";
            return Some(step.to_owned());
        }
        let step = "add a `kustomization.yaml` there that names its files with objects";
        (!holds(level.folder, folder)).then(|| step.to_owned())
    }

    /// Notes a path where nothing is, unless somebody writes another one in its place: `SHOP_MANIFESTS`.
    pub(super) fn lacks(&self, state: &mut State<'s>, entry: &Node<'s>, level: &Level<'_>, role: NamedAs, what: &str) {
        // Flux fills in the variables of an order, which may name components.
        let is_of_order = || self.load(level.folder).is_ok_and(|own| own.input.source != entry.place.source);
        if entry
            .as_str()
            .is_some_and(|path| is_token(path) || role == NamedAs::Component && path.contains("${") && is_of_order())
        {
            state.open(entry.place, "a path that is filled in");
            return;
        }
        state.problems.push(self.missing(entry, level, role));
        state.open(entry.place, what);
    }

    /// What to say of a path where nothing is.
    fn missing(&self, entry: &Node<'s>, level: &Level<'_>, role: NamedAs) -> Problem {
        let (key, path) = key_and_path(entry, role);
        let is_there = |path: String| matches!((self.files)(&path), Found::Text(..) | Found::Unread | Found::Folder);
        let is_for_windows = path.contains('\\') && join(level.folder, &path.replace('\\', "/")).is_some_and(is_there);
        let but = if is_for_windows { ", unless it is built on Windows" } else { "" };
        let problem = refused(entry.place, format!("{FINDS_NOTHING} `{path}`{but}"));
        if let Some(step) = self.elsewhere(entry, level, role) {
            return help(problem, step);
        }
        let kind = if role == NamedAs::Resource { ProblemKind::Missing } else { problem.kind };
        if let Some((_, step)) = SLIPS.iter().find(|(mark, _)| path.contains(mark)) {
            return help(Problem { kind, ..problem }, *step);
        }
        if !key.is_empty() && !key.contains(char::is_lowercase) {
            return help(
                problem,
                "move it from `files` to `literals` if this is the value itself, or correct the path",
            );
        }
        let (step, cost) = if self.is_all_missing(level) {
            ("write `resources: []`", "; with an empty list, a sync that prunes deletes all that it had")
        } else {
            ("remove it", "")
        };
        let is_outside = role == NamedAs::Part && path.starts_with("../") && !self.has_patch_outside(level);
        let within = if is_outside { " to a file within this folder" } else { "" };
        let step = format!(
            "correct the path{within}, or {step}, unless a script puts something there before `kustomize build`{cost}"
        );
        help(Problem { kind, ..problem }, step)
    }

    /// Whether a kustomization has a patch from outside of its folder: who builds it allows that.
    fn has_patch_outside(&self, level: &Level<'_>) -> bool {
        let Ok(kustomization) = self.load(level.folder) else { return false };
        let patches = kustomization.root.get("patches").into_iter().flat_map(Node::items);
        let mut paths = patches.filter_map(|patch| join(level.folder, patch.get("path")?.as_str()?));
        let is_outside = |path: String| {
            !holds(level.folder, &path) && matches!((self.files)(&path), Found::Text(..) | Found::Unread)
        };
        *kustomization.has_patch_outside.get_or_init(|| paths.any(is_outside))
    }

    /// Whether a kustomization names nothing that is there, and says nothing else: `kustomize build` takes no empty one.
    fn is_all_missing(&self, level: &Level<'_>) -> bool {
        let is_missing = |item: &Node<'_>| {
            let path = item.as_str().filter(|written| !is_remote(written)).and_then(|it| self.at(level.folder, it));
            path.is_some_and(|path| matches!((self.files)(&path), Found::Nothing))
        };
        let Ok(kustomization) = self.load(level.folder) else { return false };
        *kustomization.is_all_missing.get_or_init(|| {
            load::said(&kustomization.root).all(|entry| {
                let items = entry.value.items();
                !items.is_empty() && items.iter().all(is_missing)
            })
        })
    }

    /// What to write for a path that leads somewhere with more or fewer steps up.
    fn elsewhere(&self, entry: &Node<'s>, level: &Level<'_>, role: NamedAs) -> Option<String> {
        let (key, written) = key_and_path(entry, role);
        let written = written.trim_start_matches("./");
        let fewer = written.strip_prefix("../").map(str::to_owned);
        let more = (1..=STEPS).map(|steps| format!("{}{written}", "../".repeat(steps)));
        let mut others = fewer.into_iter().chain(more).filter_map(|other| Some((join(level.folder, &other)?, other)));
        let is_folder = |path: &str| {
            role != NamedAs::Part
                && !holds(path, level.folder)
                && self.load(path).is_ok_and(|found| found.is_component == (role == NamedAs::Component))
        };
        let (path, other) = others.find(|(path, _)| match (self.files)(path) {
            Found::Text(..) | Found::Unread => role != NamedAs::Component,
            Found::Folder => is_folder(path),
            _ => false,
        })?;
        if holds(level.folder, &path) || is_folder(&path) {
            return Some(format!("write `{key}{other}`"));
        }
        // `kustomize build` takes no single file from out there.
        let (folder, name) = other.rsplit_once('/')?;
        let place = path.rsplit_once('/').map_or("", |(place, _)| place);
        Some(match self.load(place) {
            _ if role == NamedAs::Part || holds(place, level.folder) => {
                format!("copy `{other}` into this folder, and name the copy: a file from outside is refused, too")
            }
            Err(Unusable::Missing) => format!(
                "name `{name}` in a new `{folder}/kustomization.yaml`, and write `{folder}` here, once for all of its \
                 files: a single file from outside is refused, too"
            ),
            Ok(there) if !load::named(place, &there).iter().any(|named| named.path == path) => {
                let own = self.load(level.folder).ok()?;
                let is_named = load::named(level.folder, &own).iter().any(|named| named.path == place);
                let step = if is_named { "remove this line".to_owned() } else { format!("write `{folder}` here") };
                format!(
                    "name `{name}` in the kustomization of `{folder}`, and {step}: a single file from outside is \
                     refused, too"
                )
            }
            _ => format!("write `{folder}`, once for all that its kustomization names"),
        })
    }
}

/// How the message begins about a path where nothing is.
pub(crate) const FINDS_NOTHING: &str = "there is no file or folder";

/// The path that such a message ends with.
pub(crate) fn missing_path(message: &str) -> Option<&str> {
    message.strip_prefix(FINDS_NOTHING)?.strip_prefix(" `")?.strip_suffix('`')
}

/// What an item says before a path, and the path: a generator's `files` may begin with a key, as in `key=path`.
fn key_and_path<'n>(entry: &'n Node<'_>, role: NamedAs) -> (&'n str, &'n str) {
    let written = entry.as_str().unwrap_or("");
    written.split_at(written.find('=').filter(|_| role == NamedAs::Part).map_or(0, |key| key + 1))
}
