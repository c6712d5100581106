//! One rendering of a chart: from its files to a text with places.

mod refused;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};

use foldhash::HashMap;

use super::cache::{Cache, Ingredients, Key};
use super::copy::{Copy, Instead, Mark};
use super::given::Given;
use super::kept;
use super::layout::Layout;
use super::texts::Texts;
use crate::cli::helm::{Helm, Refusal};
use crate::cli::origins::CHART;
use crate::cli::paths::slashes;
use crate::cluster::is_grace;
use crate::compose::helm::{self, Dependency, Instance, Remedy, TemplateFile, ValuesFile, Wish};
use crate::compose::{Open, Rendering};
use crate::config::{Config, Settings};
use crate::finding::Severity;
use crate::join::in_turn;
use crate::lint::{self, Fields};
use crate::report::{Diagnostic, ObjectName};
use crate::source::{SourceId, Span};

/// One rendering of a chart.
pub(super) struct Run<'r> {
    pub(super) helm: &'r Helm,
    pub(super) cache: Option<&'r Cache>,
    pub(super) layout: &'r Layout,
    pub(super) given: &'r Given,
    /// The files of the run.
    pub(super) ids: &'r HashMap<PathBuf, SourceId>,
    /// What holds in the chart's folder.
    pub(super) config: Config,
    /// The working directory.
    pub(super) here: &'r Path,
    /// What is not on disk.
    pub(super) texts: &'r Texts,
}

/// A rule with the object and the container that it found something in.
pub(super) type Found = (&'static str, Option<ObjectName>, Option<String>);

/// The values of a chart as Helm gets them.
struct Fed<'r> {
    files: &'r [PathBuf],
    /// On its standard input: these win over all others.
    input: Option<String>,
    /// What stands for the chart's own.
    own: Option<&'r Path>,
    /// The files that are part of the input.
    without: Vec<PathBuf>,
}

impl Run<'_> {
    /// What it comes to, as it was kept or by Helm.
    pub(super) fn render(&self) -> Option<Rendering> {
        let name_in_project = self.layout.top.as_ref().map(|top| self.given.title(self.layout, top));
        let takers = self.given.twins.iter().filter(|_| self.given.order.is_none()).map(|it| it.source).collect();
        let undecided = self.given.undecided.clone();
        Some(Rendering {
            name_in_project,
            undecided,
            takers,
            ..self.render_as(self.given.title(self.layout, self.here))?
        })
    }

    fn render_as(&self, name: String) -> Option<Rendering> {
        let (awaits_values, &Given { is_amended, is_uncounted, .. }) = (!self.given.is_installed, self.given);
        let own = self.layout.folder.join("values.yaml");
        let by_token = |file: &PathBuf| helm::counts_by_token(&self.texts.read(file).ok()?);
        let is_uncounted = is_uncounted || self.given.files.iter().rev().chain([&own]).find_map(by_token) == Some(true);
        if let Some(stray) = &self.layout.stray {
            let reason = match stray.strip_prefix(&self.layout.folder) {
                Ok(link) => format!("the link `{}` leads out of it", link.display()),
                Err(_) => format!("`{}` is outside of it", stray.display()),
            };
            return self.open(&name, None, format!("its files in the project: {reason}"));
        }
        let files = self.files();
        let kept = self.cache.map(|cache| (cache, self.key(&name, &files)));
        let known = kept.as_ref().and_then(|(cache, key)| kept::read(&cache.get(key)?, &files));
        if let Some(known) = known {
            return Some(Rendering {
                name,
                part: self.given.part.clone(),
                awaits_values,
                is_amended,
                is_uncounted,
                ..known
            });
        }
        let (mut rendering, lasts) = match self.make(&name) {
            Ok(made) => made,
            Err(refusal) => self.make_in_part(&name, &refusal)?,
        };
        if self.given.is_guess && rendering.inputs.is_empty() {
            rendering.open.clear();
        }
        rendering.open.extend(self.given.lacks.iter().cloned());
        rendering.part.clone_from(&self.given.part);
        (rendering.awaits_values, rendering.is_amended, rendering.is_uncounted) =
            (awaits_values, is_amended, is_uncounted);
        if let Some((cache, key)) = kept.filter(|_| lasts)
            && let Some(bytes) = kept::write(&rendering, &files)
        {
            cache.put(&key, &bytes);
        }
        Some(rendering)
    }

    /// By Helm, and whether it would come to the same again.
    fn make(&self, name: &str) -> Result<(Rendering, bool), Refusal> {
        let layout = self.layout;
        let plain = self.plain()?;
        let wanted = findings(&plain, &self.config);
        // Without them, what they print is still shown where they are asked for.
        let unpacked = if wanted.is_empty() || !layout.has_packed() { None } else { layout.unpack().ok() };
        let layout = unpacked.as_ref().map_or(layout, |(_, layout)| layout);
        let texts = self.templates(layout);
        let is_needed = !wanted.is_empty() || self.given.part.is_some() || self.given.is_shown;
        let marked = if is_needed { self.marked(layout, &texts) } else { Ok(Vec::new()) };
        // Without marks, the templates are known, and not their lines.
        let lasts = matches!(marked, Ok(_) | Err(Refusal::Said(_)));
        let marked = marked.unwrap_or_default();
        let mut rendering = self.read(layout, &texts, |chart| helm::place(name, &plain, &marked, chart, &wanted));
        rendering.inputs.extend(layout.attached.iter().filter_map(|file| self.ids.get(file)));
        for order in self.given.orders() {
            rendering.orders.insert(order);
            rendering.templates.remove(&order);
        }
        Ok((rendering, lasts))
    }

    /// What Helm prints for it.
    pub(super) fn plain(&self) -> Result<String, Refusal> {
        self.template(self.layout, Copy::plain).map(|text| with_sources(&text))
    }

    /// What the templates print with marks. `texts` are theirs.
    fn marked(&self, layout: &Layout, texts: &[String]) -> Result<Vec<Instance>, Refusal> {
        let by = |mark: Mark| {
            let printed = self.template(layout, |layout, instead| Copy::marked(layout, instead, texts, mark));
            printed.map(|text| Instance::read(&text))
        };
        let marked = by(helm::mark)?;
        if !marked.iter().any(Instance::has_computed_object) {
            return Ok(marked);
        }
        let mut finer = match by(helm::mark_with_ingredients) {
            Err(Refusal::Stopped) => return Err(Refusal::Stopped),
            finer => finer.unwrap_or_default(),
        };
        // A definition that runs twice may change what other templates print.
        let best = |plain: Instance| {
            let at = finer.iter().position(|it| it.path == plain.path).filter(|_| plain.has_computed_object());
            at.map_or(plain, |at| finer.swap_remove(at))
        };
        Ok(marked.into_iter().map(best).collect())
    }

    /// What may be written in the chart's files to fulfil wishes about a rendering.
    pub(super) fn ways(&self, text: &str, wishes: &[Wish<'_>]) -> Vec<Vec<Remedy>> {
        let unpacked = if self.layout.has_packed() { self.layout.unpack().ok() } else { None };
        let layout = unpacked.as_ref().map_or(self.layout, |(_, layout)| layout);
        let texts = self.templates(layout);
        let marked = self.marked(layout, &texts).unwrap_or_default();
        self.read(layout, &texts, |chart| helm::remedies(text, &marked, chart, wishes))
    }

    /// What is found in a rendering, but for the least severe, and for warnings that nobody asks for: by rule, object and container.
    pub(super) fn found(&self, text: &str) -> BTreeSet<Found> {
        let least = |rule| if self.config.selects(rule) { Severity::Warning } else { Severity::Error };
        let found = check(text, with_all_rules(&self.config))
            .filter(|diagnostic| diagnostic.severity >= least(diagnostic.rule));
        found.map(|diagnostic| (diagnostic.rule.id, diagnostic.object, diagnostic.container)).collect()
    }

    /// How many selectors of its rendering only find pods because the release is taken to be called as the chart.
    pub(super) fn leaning_on_name(&self, text: &str) -> Result<usize, Refusal> {
        if self.given.release.is_some() {
            return Ok(0);
        }
        let given = Given { release: Some(helm::RELEASE.to_owned()), ..self.given.clone() };
        let renamed = match (Run { given: &given, config: self.config.clone(), ..*self }).plain() {
            // Some charts insist on their name.
            Err(Refusal::Said(_)) => return Ok(0),
            rendered => rendered?,
        };
        Ok(lint::idle_selectors(&renamed).saturating_sub(lint::idle_selectors(text)))
    }

    fn template(
        &self,
        layout: &Layout,
        copy: impl Fn(&Layout, Instead<'_>) -> io::Result<Copy>,
    ) -> Result<String, Refusal> {
        let Fed { files, input, own, without } = self.fed()?;
        let copy = copy(layout, Instead { own, without: &without, texts: self.texts }).map_err(|error| said(&error))?;
        let release = self.given.release.as_deref().unwrap_or_else(|| self.layout.release());
        let release = (release, self.given.namespace.as_deref().unwrap_or(helm::NAMESPACE));
        self.helm.template(release, copy.chart(), files, input, self.config.kubernetes, !self.layout.has_open_schema())
    }

    /// Values that are in no file never get into one: then Helm gets all of them on its standard input.
    fn fed(&self) -> Result<Fed<'_>, Refusal> {
        let (given, texts) = (self.given, self.texts);
        let chart = self.layout.folder.join("values.yaml");
        let own = given.own.as_deref().unwrap_or(&chart);
        let is_inner = |(file, below): &&(PathBuf, Vec<String>)| !below.is_empty() && texts.get(file).is_some();
        let inner: Vec<&(PathBuf, Vec<String>)> = self.layout.values.iter().filter(is_inner).collect();
        if inner.is_empty() && given.files.iter().all(|file| texts.get(file).is_none()) && texts.get(own).is_none() {
            let input = given.inline().map(|values| serde_json::Value::Object(values.clone()).to_string());
            return Ok(Fed { files: &given.files, input, own: given.own.as_deref(), without: Vec::new() });
        }
        let read = |file: &PathBuf| texts.read(file).map(Cow::into_owned).map_err(|error| said(&error));
        let files = given.files.iter().map(read).collect::<Result<Vec<String>, Refusal>>()?;
        let inline = given.inline().cloned().unwrap_or_default();
        let below: Vec<(&[String], &str)> =
            inner.iter().filter_map(|(file, below)| Some((below.as_slice(), texts.get(file)?))).collect();
        let input = helm::together(&texts.read(own).unwrap_or_default(), &files, &inline, &below);
        let input = input.ok_or_else(|| Refusal::Said("values that can be read".to_owned()))?;
        let without = inner.iter().map(|(file, _)| file.clone()).chain([chart]).collect();
        Ok(Fed { files: &[], input: Some(input), own: None, without })
    }

    /// The texts of a chart's templates.
    fn templates(&self, layout: &Layout) -> Vec<String> {
        let read = |file: &PathBuf| self.texts.read(file).map_or_default(Cow::into_owned);
        layout.templates.iter().map(read).collect()
    }

    /// Hands over the chart with its values as they are written. `texts` are those of its templates.
    fn read<T>(&self, layout: &Layout, texts: &[String], then: impl FnOnce(&helm::Chart<'_>) -> T) -> T {
        let own = self.given.own.as_deref();
        let id = |file: &Path| self.ids.get(file).copied();
        let templates = layout.templates.iter().zip(&layout.below).zip(texts);
        // The chart's own values may be replaced, those of the charts in it are not.
        let own = layout.values.iter().map(|(file, below)| match own {
            Some(own) if below.is_empty() => (own, below.clone()),
            _ => (file.as_path(), below.clone()),
        });
        let given = self.given.files.iter().map(|file| (file.as_path(), Vec::new()));
        let values: Vec<(SourceId, String, Vec<String>)> = own
            .chain(given)
            .filter_map(|(file, below)| Some((id(file)?, self.texts.read(file).ok()?.into_owned(), below)))
            .collect();
        let values = values.iter().map(|(source, text, below)| {
            let below = below.clone();
            ValuesFile { source: *source, text, below, set: Vec::new() }
        });
        let recipe = id(&layout.folder.join(CHART));
        let dependency = |(name, place): &(String, Span)| {
            Some(Dependency { name: name.clone(), place: Span { source: recipe?, ..*place } })
        };
        let chart = helm::Chart {
            templates: templates
                .map(|((file, below), text)| TemplateFile {
                    source: id(file),
                    path: slashes(file).into_owned(),
                    text,
                    below: below.clone(),
                })
                .collect(),
            values: values.chain(self.given.texts()).collect(),
            dependencies: layout.dependencies.iter().filter_map(dependency).collect(),
            recipe,
            is_part: self.given.part.is_some(),
            is_shown: self.given.is_shown,
        };
        then(&chart)
    }

    /// All that may take part, in an order that is the same in every run.
    pub(super) fn files(&self) -> Vec<Option<SourceId>> {
        let recipe = self.layout.folder.join(CHART);
        let given = self.given.own.iter().chain(&self.given.files).map(PathBuf::as_path);
        let files = std::iter::once(recipe.as_path()).chain(self.layout.files()).chain(given);
        let ids = files.map(|file| self.ids.get(file).copied());
        ids.chain(self.given.orders().map(Some)).collect()
    }

    /// All that decides what it comes to.
    pub(super) fn key(&self, name: &str, files: &[Option<SourceId>]) -> Key {
        let mut all = Ingredients::new(self.helm.program());
        all.add(self.layout.contents());
        all.add(name);
        all.add(self.helm.more_versions().unwrap_or_default());
        all.add(self.given.release.as_deref().unwrap_or_default());
        all.add(self.given.namespace.as_deref().unwrap_or_default());
        all.add(self.config.to_string());
        all.add(files.iter().map(|file| u8::from(file.is_some())).collect::<Vec<u8>>());
        for file in self.given.own.iter().chain(&self.given.files) {
            all.file(file, self.texts);
        }
        let beside = self.layout.beside.iter().map(|(_, folder)| folder);
        for (file, text) in beside.chain([&self.layout.folder]).flat_map(|folder| self.texts.inside(folder)) {
            all.add(file.as_os_str().as_encoded_bytes());
            all.add(text);
        }
        all.add(
            [self.given.own.is_some(), self.given.part.is_some(), self.given.is_shown, self.given.is_guess]
                .map(u8::from),
        );
        all.add(format!("{:?}", self.given.inline()));
        for twin in &self.given.twins {
            all.add(twin.file.as_os_str().as_encoded_bytes());
        }
        for file in self.given.texts() {
            all.add(file.text);
            all.add(format!("{:?}", file.set));
        }
        for Open { place, needs, .. } in &self.given.lacks {
            all.add(format!("{} {} {needs}", place.start, place.end));
        }
        all.key()
    }
}

/// Where a template prints `---` twice in a row, Helm leaves the second one between a document and its `# Source:`.
fn with_sources(text: &str) -> String {
    const SOURCE: &str = "\n# Source: ";
    let joined = |document| match str::split_once(document, '\n') {
        Some((path, rest)) if rest.starts_with("---\n") => format!("{path}{}", rest.trim_start_matches('-')),
        _ => document.to_owned(),
    };
    text.split(SOURCE).map(joined).collect::<Vec<_>>().join(SOURCE)
}

fn said(error: &std::io::Error) -> Refusal {
    Refusal::NotStarted(error.to_string())
}

/// All rules, for the same cluster and thresholds, and nothing kept quiet by the configuration.
fn with_all_rules(config: &Config) -> Config {
    let Config { kubernetes, thresholds, .. } = config.clone();
    Config { kubernetes, thresholds, select: vec!["all".to_owned()], ..Config::default() }
}

/// What is found in a rendering alone.
fn check(text: &str, config: Config) -> impl Iterator<Item = Diagnostic> {
    let mut files = [lint::read_rendering(text)];
    lint::check_with(&mut files, &Settings::uniform(config), Fields::Unnamed, &in_turn).diagnostics.into_iter()
}

/// The places in a rendering of which anything could be said, whatever is asked for. Without any, places need not be known.
fn findings(text: &str, config: &Config) -> Vec<Range<u32>> {
    let all = with_all_rules(config);
    // One rule may silence another one, so that fewer find more.
    let chosen = Config { exemptions: Vec::new(), ..config.clone() };
    let find = |config: Config| {
        check(text, Config { audit: true, ..config }).flat_map(|Diagnostic { finding, .. }| {
            let graces = finding.related.into_iter().map(|it| it.span).filter(|it| is_grace(text, *it));
            graces.chain([finding.span]).map(|it| it.start..it.end)
        })
    };
    let mut places: Vec<Range<u32>> = find(all).chain(find(chosen)).collect();
    places.sort_by_key(|place| (place.start, place.end));
    places.dedup();
    places
}
