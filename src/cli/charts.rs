//! The charts of a run: from which files Helm makes what, and what that comes to.

mod cache;
mod copy;
mod fixes;
mod given;
mod kept;
mod layers;
mod layout;
pub(super) mod lines;
mod orders;
mod outside;
mod packed;
mod past;
mod registries;
mod run;
mod schemas;
mod texts;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use foldhash::HashMap;
use rayon::iter::{IntoParallelRefIterator, ParallelIterator};

use self::cache::Cache;
use self::given::Given;
use self::layout::Layout;
pub(super) use self::layout::Recipe;
pub(super) use self::outside::{are_values_for, has_keys_of};
pub(super) use self::packed::is_packed;
use self::run::Run;
pub(super) use self::texts::Texts;
use super::discover::{Found, Input};
use super::helm::Helm;
use super::origins::CHART;
use super::paths::slashes;
use crate::compose::{Open, Rendering};
use crate::config::{Config, Settings, is_config};
use crate::lint::File;
use crate::report::Report;
use crate::source::{Role, SourceId, Span};

/// The charts that a run is about: those that are in no other one.
#[derive(Default)]
pub(super) struct Charts {
    /// What renders them, if it is there.
    helm: Option<Arc<Helm>>,
    layouts: Vec<Arc<Layout>>,
    /// Whether what they come to is kept.
    keeps: bool,
    /// The working directory.
    here: PathBuf,
}

/// Which charts are rendered with which values. It has all that this takes, so that another thread can do it.
#[derive(Clone, Default)]
pub(super) struct Plan {
    helm: Option<Arc<Helm>>,
    runs: Vec<Planned>,
    /// The files of the run.
    ids: HashMap<PathBuf, SourceId>,
    keeps: bool,
    here: PathBuf,
    texts: Texts,
    /// Charts that are applied, of which only other programs know where they are.
    unknown: Vec<Open>,
}

/// A chart with values, and what holds in its folder.
#[derive(Clone)]
struct Planned {
    layout: Arc<Layout>,
    given: Given,
    config: Config,
}

impl Charts {
    /// Finds the charts among what was found, and adds their files to what is read: Helm reads more than manifests. `named`
    /// is the Helm that the user wants; `keeps` says whether the next run may know what they came to; `commit`
    /// has the files of a commit that a hook checks.
    pub(super) fn find(found: &mut Found, named: Option<&Path>, keeps: bool, commit: &[&str]) -> Self {
        let folders = layout::outermost(&found.recipes);
        if folders.is_empty() {
            return Self::default();
        }
        let helm = Helm::find(named).map(Arc::new);
        let here = std::env::current_dir().and_then(std::fs::canonicalize).unwrap_or_default();
        // In the order of their bytes, in which the files below a folder are neighbours.
        let files = found.inputs.iter();
        let mut files: Vec<(&[u8], &Input)> =
            files.filter_map(|input| Some((input.file()?.as_os_str().as_encoded_bytes(), input))).collect();
        files.sort_unstable_by_key(|(file, _)| *file);
        let inside = |folder: &Path| {
            let top = folder.join("");
            let top = top.as_os_str().as_encoded_bytes();
            let from = files.partition_point(|(file, _)| *file < top);
            let to = files.partition_point(|(file, _)| *file < top || file.starts_with(top));
            files.get(from..to).unwrap_or_default()
        };
        let is_focus = |(_, input): &&(&[u8], &Input)| input.role == Role::Focus;
        let all = files.iter().filter(is_focus).count();
        let in_charts: usize = folders.iter().map(|folder| inside(folder).iter().filter(is_focus).count()).sum();
        let is_configured = commit.iter().copied().any(is_config);
        let changed: Vec<&Path> = commit.iter().map(Path::new).collect();
        let (mut layouts, mut inputs) = (Vec::new(), Vec::new());
        for folder in folders {
            let inside = inside(&folder);
            // In a hook only charts with changed files are looked at, and those that other changed files order.
            let is_asked = inside.iter().any(|file| is_focus(&file))
                || helm.is_some() && (is_configured || layout::is_made_of(&folder, &changed));
            if !is_asked && (in_charts == all || helm.is_none()) {
                continue;
            }
            let Some(mut layout) = Layout::read(&folder, helm.is_some(), &here) else { continue };
            layout.is_asked = is_asked;
            let recipe = folder.join(CHART);
            let recipe = inside.iter().find(|(_, input)| input.file() == Some(&recipe)).or_else(|| inside.first());
            let Some((role, project)) = recipe.map(|(_, recipe)| (recipe.role, recipe.project)) else { continue };
            layout.top = slashes(&folder).get(..project).map(PathBuf::from);
            let input = |file: &Path| Input { project, ..Input::of_file(file.to_owned(), role, &here) };
            inputs.extend(layout.files().map(input));
            layouts.push(Arc::new(layout));
        }
        found.inputs.extend(inputs);
        if !layouts.is_empty() {
            found.sort();
        }
        Self { helm, layouts, keeps, here }
    }

    /// Renders all of them, and keeps the text of the files that findings may be in.
    pub(super) fn render(&self, files: &mut [File], settings: &Settings) -> Vec<Rendering> {
        let plan = self.plan(&files.iter(), settings, Texts::default());
        let renderings = plan.render();
        plan.keep_texts(files, &renderings);
        renderings
    }

    /// What there is to render: each chart with its own values, with those of its `ci` folder, and with those that the
    /// project applies it with. `texts` are those of files that are not written yet.
    pub(super) fn plan<'f>(
        &self,
        files: &(impl Iterator<Item = &'f File> + Clone),
        settings: &Settings,
        texts: Texts,
    ) -> Plan {
        if self.layouts.is_empty() {
            return Plan::default();
        }
        // Without Helm, nobody asks for other files than the charts themselves.
        let is_asked = |file: &&File| self.helm.is_some() || file.source().location().ends_with(CHART);
        let ids: HashMap<PathBuf, SourceId> =
            files.clone().filter(is_asked).map(|file| (PathBuf::from(file.source().location()), file.id())).collect();
        let (mut runs, unknown) = match self.helm {
            Some(_) => given::all(&self.layouts, files, &ids, settings, &self.here, &texts),
            None => (self.layouts.iter().map(|layout| (Arc::clone(layout), Given::default())).collect(), Vec::new()),
        };
        // What the configuration excludes is not looked at.
        runs.retain(|(layout, _)| ids.contains_key(&layout.folder.join(CHART)));
        let planned = |(layout, given): (Arc<Layout>, Given)| {
            let config = settings.of(&slashes(&layout.folder.join(CHART)));
            Planned { layout, given, config }
        };
        let runs = runs.into_iter().map(planned).collect();
        let is_for_openshift = || files.clone().any(File::is_for_openshift);
        let helm = self.helm.clone().map(|helm| if is_for_openshift() { Arc::new(helm.for_openshift()) } else { helm });
        Plan { helm, runs, ids, keeps: self.keeps, here: self.here.clone(), texts, unknown }
    }

    /// Reads the folders of those charts again that have a say in one of some files: they have changed.
    pub(super) fn read_again(&mut self, files: &[&Path]) {
        for layout in &mut self.layouts {
            if files.iter().any(|file| layout.is_around(file))
                && let Some(mut new) = Layout::read(&layout.folder, self.helm.is_some(), &self.here)
            {
                (new.is_asked, new.top) = (layout.is_asked, layout.top.clone());
                *layout = Arc::new(new);
            }
        }
    }
}

impl Planned {
    fn reads(&self, file: &Path) -> bool {
        let Self { layout, given, .. } = self;
        layout.is_around(file) || given.all_files().any(|known| known == file)
    }
}

impl Plan {
    /// What Helm makes of it, or made of it before.
    pub(super) fn render(&self) -> Vec<Rendering> {
        let Some(helm) = &self.helm else {
            let missing = |Planned { layout, .. }: &Planned| {
                let place = Span::new(*self.ids.get(&layout.folder.join(CHART))?, 0, 0);
                let open = vec![Open::new(place, "Helm")];
                Some(Rendering { name: layout.name.clone(), is_chart: true, open, ..Rendering::default() })
            };
            return self.runs.iter().filter_map(missing).collect();
        };
        let cache = if self.keeps { Cache::open() } else { None };
        let render = |planned: &Planned| self.run(helm, cache.as_ref(), planned).render();
        let mut renderings: Vec<Rendering> = self.runs.par_iter().filter_map(render).collect();
        if !self.unknown.is_empty() {
            renderings.push(Rendering { is_chart: true, open: self.unknown.clone(), ..Rendering::default() });
        }
        renderings
    }

    /// Leaves only what is made from some files.
    #[must_use]
    pub(super) fn only(mut self, files: &[&Path]) -> Self {
        self.runs.retain(|planned| files.iter().any(|file| planned.reads(file)));
        self
    }

    /// Whether there is nothing to render.
    pub(super) fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// The files that have a say in it; none where there is no Helm.
    pub(super) fn files(&self) -> BTreeSet<PathBuf> {
        let files = |Planned { layout, given, .. }: &Planned| {
            let files = layout
                .files()
                .chain(given.all_files().chain(given.twins.iter().map(|it| &it.file)).map(PathBuf::as_path));
            files.map(Path::to_owned).chain([layout.folder.join(CHART)]).collect::<Vec<PathBuf>>()
        };
        self.runs.iter().filter(|_| self.helm.is_some()).flat_map(files).collect()
    }

    /// Lets somebody end it by setting a flag, and keeps what each line of a template prints.
    #[must_use]
    pub(super) fn for_editor(mut self, stop: &Arc<AtomicBool>) -> Self {
        self.helm = self.helm.map(|helm| Arc::new(helm.stopped_by(Arc::clone(stop))));
        self.runs.iter_mut().for_each(|planned| planned.given.is_shown = true);
        self
    }

    /// What its renderings are called.
    pub(super) fn names(&self) -> BTreeSet<String> {
        self.runs.iter().map(|planned| planned.given.title(&planned.layout, &self.here)).collect()
    }

    fn run<'r>(&'r self, helm: &'r Helm, cache: Option<&'r Cache>, planned: &'r Planned) -> Run<'r> {
        let Planned { layout, given, config } = planned;
        let (ids, here, texts) = (&self.ids, self.here.as_path(), &self.texts);
        Run { helm, cache, layout, given, ids, config: config.clone(), here, texts }
    }

    /// Keeps the text of the files that findings may be in.
    pub(super) fn keep_texts(&self, files: &mut [File], renderings: &[Rendering]) {
        let needed: BTreeSet<SourceId> =
            renderings.iter().flat_map(|rendering| rendering.inputs.iter().copied().chain(places(rendering))).collect();
        for file in files.iter_mut().filter(|file| needed.contains(&file.id())) {
            if let Ok(text) = self.texts.read(Path::new(file.source().location())) {
                file.keep_text(text.into_owned());
            }
        }
    }
}

/// The charts of a run while repairs change them.
pub(super) struct Rendered<'c> {
    charts: &'c Charts,
    pub(super) settings: &'c Settings,
    now: RefCell<(Plan, Vec<Rendering>)>,
}

impl<'c> Rendered<'c> {
    /// Renders all, and keeps the text of the files that findings may be in.
    pub(super) fn new(charts: &'c Charts, settings: &'c Settings, files: &mut [File]) -> Self {
        let rendered = Self { charts, settings, now: RefCell::default() };
        rendered.renew(files, Texts::default());
        rendered
    }

    /// Renders what some texts change.
    pub(super) fn renew(&self, files: &mut [File], texts: Texts) {
        let plan = self.charts.plan(&files.iter(), self.settings, texts);
        let (before, mut renderings) = self.now.take();
        let changed =
            if renderings.is_empty() { plan.clone() } else { plan.clone().only(&plan.texts.changed(&before.texts)) };
        let (names, old) = (plan.names(), changed.names());
        renderings.retain(|rendering| names.contains(&rendering.name) && !old.contains(&rendering.name));
        renderings.extend(changed.render());
        plan.keep_texts(files, &renderings);
        self.now.replace((plan, renderings));
    }

    /// What the charts come to.
    pub(super) fn renderings(&self) -> Vec<Rendering> {
        self.now.borrow().1.clone()
    }

    /// The files that have a say in them.
    pub(super) fn files(&self) -> BTreeSet<PathBuf> {
        self.now.borrow().0.files()
    }

    /// Gives findings in charts their fixes.
    pub(super) fn fix(&self, report: &mut Report, thorough: bool, quiet: bool) {
        let now = self.now.borrow();
        now.0.fix(report, &now.1, thorough, quiet);
    }
}

/// The files in which something is missing.
fn places(rendering: &Rendering) -> impl Iterator<Item = SourceId> {
    rendering.open.iter().map(|open| open.place.source)
}
