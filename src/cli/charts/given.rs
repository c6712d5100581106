//! With which values charts are rendered: their own, those of their tests, and what the project and its configuration
//! apply them with.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use serde_json::{Map, Value as Json};

use super::layout::{Layout, is_release_name};
use super::outside::{Outside, are_values_for};
use super::texts::Texts;
use super::{layers, orders, registries};
use crate::cli::exit::Failure;
use crate::cli::origins::CHART;
use crate::cli::paths::{in_common, name_of, physical_file, shown, slashes};
use crate::cli::terminal;
use crate::cluster::is_kustomization;
use crate::compose::Open;
use crate::compose::helm::{self, Decider, Inline, Kept, Release, Start, ValuesFile, Way};
use crate::compose::kustomize::{FILE_NAMES, chart_path};
use crate::config::{ChartValues, Settings};
use crate::lint::File;
use crate::source::{Role, SourceId};

/// What one rendering of a chart is given besides the chart.
#[derive(Clone, Default)]
pub(super) struct Given {
    /// Files of values, later ones winning.
    pub(super) files: Vec<PathBuf>,
    /// What stands in for the chart's own values.
    pub(super) own: Option<PathBuf>,
    /// What orders it, with the values that are written there.
    pub(super) order: Option<Order>,
    /// Whether somebody here installs the chart with these values and no others.
    pub(super) is_installed: bool,
    /// Whether only the name of a file says so. If Helm refuses it, it needs others that nobody here knows.
    pub(super) is_guess: bool,
    /// Values that nobody here knows.
    pub(super) lacks: Vec<Open>,
    /// Whether it is changed in a way that may matter, by one of these.
    pub(super) is_amended: bool,
    /// Whether these may have another number of pods, or another budget.
    pub(super) is_uncounted: bool,
    /// The keys at which these decide something else.
    pub(super) undecided: Vec<Decider>,
    /// Other orders with the same values, which are not rendered again.
    pub(super) twins: Vec<Order>,
    /// Whether it is one of too many to render, so that no fix is proven for it.
    pub(super) is_untried: bool,
    /// The path at which a kustomization asks for it.
    pub(super) part: Option<String>,
    /// What the release is called, where somebody says so.
    pub(super) release: Option<String>,
    /// Its namespace, where a kustomization goes by that.
    pub(super) namespace: Option<String>,
    /// Whether somebody wants to see what each line of a template prints.
    pub(super) is_shown: bool,
}

/// A file that says with which values a chart is applied.
#[derive(Clone)]
pub(super) struct Order {
    pub(super) source: SourceId,
    pub(super) file: PathBuf,
    /// What tells it from other releases in that file, if there are any.
    release: Option<String>,
    inline: Inline,
    /// The files with values once for each piece of them that has some, with nothing else left in it.
    texts: Vec<(SourceId, String)>,
}

impl Given {
    /// A single file of values.
    pub(super) fn file(file: &Path) -> Self {
        Self { files: vec![file.to_owned()], is_installed: true, ..Self::default() }
    }

    /// All files that it names, and the one that orders it.
    pub(super) fn all_files(&self) -> impl Iterator<Item = &PathBuf> {
        self.files.iter().chain(&self.own).chain(self.order.as_ref().map(|order| &order.file))
    }

    /// The values that are written where it is ordered, if there are any.
    pub(super) fn inline(&self) -> Option<&Map<String, Json>> {
        self.order.as_ref().map(|order| &order.inline.values).filter(|values| !values.is_empty())
    }

    /// What people in a folder call a rendering: the chart's folder, with the values that are not its own.
    pub(super) fn title(&self, layout: &Layout, here: &Path) -> String {
        let given = self.name(&layout.folder, here);
        let folder = shown(&layout.folder, here);
        let chart = if folder.is_empty() { "." } else { &folder };
        if given.is_empty() { folder } else { format!("{chart} with {given}") }
    }

    /// What tells it from the chart with its own values.
    fn name(&self, chart: &Path, here: &Path) -> String {
        let file =
            |file: &PathBuf| file.strip_prefix(chart).map_or_else(|_| shown(file, here), |file| shown(file, here));
        let files = self.own.iter().chain(&self.files).map(file);
        let order = self.order.as_ref().filter(|order| !order.inline.values.is_empty());
        let order = order.map(|Order { file, release, .. }| match release {
            Some(release) => format!("{} ({release})", shown(file, here)),
            None => shown(file, here),
        });
        files.chain(order).collect::<Vec<_>>().join(" and ")
    }

    /// The values that are written where the chart is ordered, with their places.
    pub(super) fn texts(&self) -> impl Iterator<Item = ValuesFile<'_>> {
        self.order.iter().flat_map(|order| {
            let last = order.texts.len().saturating_sub(1);
            order.texts.iter().enumerate().map(move |(number, (source, text))| ValuesFile {
                source: *source,
                text,
                below: Vec::new(),
                set: if number == last { order.inline.set.clone() } else { Vec::new() },
            })
        })
    }

    /// The files that order it: who applies it, and with what.
    pub(super) fn orders(&self) -> impl Iterator<Item = SourceId> {
        let order = self.order.iter().flat_map(|first| std::iter::once(first).chain(&self.twins));
        order.flat_map(|order| std::iter::once(order.source).chain(order.texts.iter().map(|(source, _)| *source)))
    }

    /// Whether it comes to the same.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (&self.part, &self.files, &self.own, self.inline()) == (&other.part, &other.files, &other.own, other.inline())
    }
}

/// A chart with values.
pub(super) type Rendered = (Arc<Layout>, Given);

/// All renderings that a run is about.
pub(super) fn all<'f>(
    layouts: &[Arc<Layout>],
    files: &(impl Iterator<Item = &'f File> + Clone),
    ids: &HashMap<PathBuf, SourceId>,
    settings: &Settings,
    here: &Path,
    texts: &Texts,
) -> (Vec<Rendered>, Vec<Open>) {
    let asked = layouts.iter().filter(|layout| layout.is_asked);
    let mut all: Vec<Rendered> =
        asked.flat_map(|layout| layout.runs().map(|given| (Arc::clone(layout), given))).collect();
    let focus = files.clone().filter(|file| file.source().role == Role::Focus);
    let focus: HashSet<SourceId> = focus.map(File::id).collect();
    let is_asked = |file: &PathBuf| ids.get(file).is_some_and(|id| focus.contains(id));
    let mut add = |layout: &Arc<Layout>, given: Given, is_asked_here: bool| {
        let is_known = |(other, known): &&mut Rendered| other.folder == layout.folder && known.is_like(&given);
        let named = given.files.iter().chain(&given.own);
        let wanted = layout.is_asked || is_asked_here || named.into_iter().any(is_asked);
        match all.iter_mut().find(|it| given.lacks.is_empty() && is_known(it)) {
            Some((_, known)) => {
                known.is_installed = true;
                known.twins.extend(given.order);
                known.release = known.release.take().or(given.release);
            }
            None if wanted => {
                let is_installed = given.lacks.is_empty();
                all.push((Arc::clone(layout), Given { is_installed, ..given }));
            }
            None => {}
        }
    };
    let maps = LazyCell::new(|| files_with_maps(files.clone(), texts));
    let patches = LazyCell::new(|| patches(files.clone(), texts));
    let (mut unknown, mut packed) = (Vec::new(), Vec::new());
    for (file, releases, is_concerned) in orders::all(layouts, files, texts) {
        let Ok(text) = texts.read(Path::new(file.source().location())) else { continue };
        let is_only = releases.len() == 1;
        let patchable =
            PATCHABLE.iter().find(|(kind, _)| text.lines().any(|line| line.contains("kind") && line.contains(kind)));
        let is_patch = LazyCell::new(|| is_among_patches(Path::new(file.source().location()), texts));
        for mut release in releases {
            let Some((layout, top)) = orders::chart_of(layouts, file, &release.chart) else {
                if release.chart.path.contains("{{") && file.source().role == Role::Focus {
                    unknown.append(&mut release.lacks);
                }
                continue;
            };
            if let Some((kind, program)) = patchable {
                let targets = [(*kind, &*release.name), (kind, ""), ("", &release.name)];
                let patch =
                    targets.iter().find_map(|(kind, name)| patches.get(&((*kind).to_owned(), (*name).to_owned())));
                if *is_patch {
                    release.amend(release.chart.place, &format!("{program}, for its values in what this file patches"));
                    release.is_uncounted = true;
                } else if let Some((patch, counts)) = patch {
                    release.is_uncounted |= counts;
                    release.amend(release.chart.place, &format!("{program}, for its values in `{patch}`"));
                }
            }
            // Most releases name no ConfigMap, and to find one costs a look at all files.
            let found = if release.from.is_empty() {
                Default::default()
            } else {
                config_maps(&mut release, file, &maps, texts)
            };
            let is_packed = release.package.is_some();
            let given = given(release, found, &Ordering { layout, top: &top, file, text: &text, is_only }, texts);
            let is_focus = is_concerned || given.orders().any(|id| focus.contains(&id));
            if is_packed {
                packed.push((layout, given, is_focus));
            } else {
                add(layout, given, is_focus);
            }
        }
    }
    let (known, open) = registries::known_and_open(packed);
    for (layout, given, is_focus) in known {
        add(layout, given, is_focus);
    }
    for chart in settings.charts() {
        match configured(layouts, chart, here) {
            Ok((layout, given)) => add(layout, given, false),
            Err(Some(failure)) => terminal::warn(&failure),
            Err(None) => {}
        }
    }
    registries::leave_uncounted(&mut all, &open);
    guess_production(&mut all, layouts, ids, texts);
    share_names(&mut all);
    (all, unknown)
}

/// Adds the values that are called after production, for charts that nothing orders but for trials.
fn guess_production(all: &mut Vec<Rendered>, layouts: &[Arc<Layout>], ids: &HashMap<PathBuf, SourceId>, texts: &Texts) {
    let counts = |file: &PathBuf| ids.contains_key(file) && !texts.read(file).is_ok_and(|text| helm::is_example(&text));
    let common =
        LazyCell::new(|| Outside::among(&ids.keys().filter(|it| it.ends_with(CHART) || layers::is_common(it)), texts));
    let is_trial = |it: &Given| it.lacks.is_empty() && it.files.iter().any(|file| layers::is_for_trials(file));
    let ordered = all.iter().filter(|(_, given)| given.order.is_some() && !is_trial(given));
    let ordered: HashSet<PathBuf> = ordered.map(|(layout, _)| layout.folder.clone()).collect();
    for layout in layouts.iter().filter(|layout| layout.is_asked && !ordered.contains(&layout.folder)) {
        let mut own = layout.environments();
        if own.is_empty() {
            let fits = |file: &PathBuf| texts.read(file).is_ok_and(|text| are_values_for(file, &text, &layout.folder));
            own = layout.neighbours().into_iter().filter(|file| ids.contains_key(file) && fits(file)).collect();
        }
        let files = layers::production(&own, || common.of(layout, texts));
        let Some(files) = files.filter(|files| files.iter().all(counts)) else { continue };
        let is_told = |given: &Given| files.last().is_some_and(|it| given.files.contains(it));
        if !all.iter().any(|(other, given)| other.folder == layout.folder && is_told(given)) {
            all.push((Arc::clone(layout), Given { files, is_guess: true, ..Given::default() }));
        }
    }
}

/// Where all releases of a chart have one name, its templates may count on that, whatever the values are.
fn share_names(all: &mut [Rendered]) {
    let mut only: HashMap<PathBuf, Option<String>> = HashMap::default();
    for (layout, given) in all.iter().filter(|(_, given)| given.release.as_ref().is_some_and(|it| it != helm::RELEASE))
    {
        let name = only.entry(layout.folder.clone()).or_insert_with(|| given.release.clone());
        name.take_if(|name| Some(&*name) != given.release.as_ref());
    }
    for (layout, given) in all.iter_mut().filter(|(_, given)| given.release.is_none()) {
        given.release = only.get(&layout.folder).cloned().flatten();
    }
}

/// The kinds by which charts are applied, each with who does it.
const PATCHABLE: &[(&str, &str)] =
    &[("HelmRelease", "Flux"), ("ApplicationSet", "Argo CD"), ("Application", "Argo CD")];

/// By the kind and the name of one of these, a file that patches it, and whether any patch may count its pods.
fn patches<'f>(files: impl Iterator<Item = &'f File>, texts: &Texts) -> HashMap<(String, String), (&'f str, bool)> {
    let mut patches = HashMap::default();
    for file in files.filter(|file| {
        file.orders_charts() || file.decides_what_is_built() || is_kustomization(file.source().location())
    }) {
        let location = Path::new(file.source().location());
        let text = texts.read(location).ok().filter(|text| text.contains("HelmRelease") || text.contains("patches"));
        let names = text.iter().flat_map(|text| helm::patched_releases(text, &|path| texts.beside(location, path)));
        for (name, counts) in names {
            let known = patches.entry(name).or_insert(("", false));
            *known = (file.source().path.as_str(), known.1 || counts);
        }
    }
    patches
}

/// The files that may make a ConfigMap.
fn files_with_maps<'f>(files: impl Iterator<Item = &'f File>, texts: &Texts) -> Vec<(PathBuf, SourceId, String)> {
    let is_yaml = |path: &str| [".yaml", ".yml"].iter().any(|ending| path.ends_with(ending));
    let read = |file: &File| {
        let location = Some(file.source().location()).filter(|location| is_yaml(location))?;
        let text = texts.read(Path::new(location)).ok()?;
        let has_map = text.contains("kind: ConfigMap") || text.contains("configMapGenerator");
        has_map.then(|| (PathBuf::from(location), file.id(), text.into_owned()))
    };
    files.filter_map(read).collect()
}

/// Values that a release has from ConfigMaps of the project: those of files go to its files, and the others are answered,
/// with the texts that they are in.
fn config_maps(
    release: &mut Release,
    file: &File,
    maps: &[(PathBuf, SourceId, String)],
    texts: &Texts,
) -> (Inline, Vec<(SourceId, String)>) {
    let (mut inline, mut written) = (Inline::default(), Vec::new());
    let beside = Path::new(file.source().location()).parent();
    for from in std::mem::take(&mut release.from) {
        // The nearest one counts: each environment may have its own.
        let near = |path: &Path| beside.map_or(0, |beside| in_common(path, beside));
        let found = maps.iter().filter_map(|(path, id, text)| {
            let kept = helm::kept(*id, path.to_str()?, text, &from.name, &from.key)?;
            Some((near(path), path, id, text, kept))
        });
        let mut found: Vec<_> = found.collect();
        found.sort_by_key(|(near, ..)| *near);
        let nearest = found.pop();
        if let Some((_, path, ..)) =
            found.iter().find(|(_, path, _, text, _)| is_among_patches(path, texts) || text.contains("behavior:"))
        {
            release.amend(from.place, &format!("Flux, for its values in `{}`", name_of(path)));
            release.is_uncounted = true;
        }
        match nearest {
            Some((_, path, _, _, Kept::File(way))) => {
                let values = physical_file(&path.with_file_name(&way.path));
                match (texts.read(&values), written.is_empty()) {
                    (Ok(_), true) => {
                        release.files.push(Way { start: Start::Found, path: slashes(&values).into_owned(), ..way });
                    }
                    (Ok(_), false) => {
                        release.lack_values(from.place, &format!("Flux, for `{}` behind other values", way.path));
                    }
                    _ => release.lacks.push(Open::new(from.place, format!("`{}`, which is not there", way.path))),
                }
            }
            Some((_, _, id, text, Kept::Here(more))) => {
                written.extend(more.places.iter().map(|place| (*id, helm::only(text, *place))));
                inline = inline.and(more);
            }
            None if from.is_optional => {}
            None => {
                let needs = format!("the values in the ConfigMap `{}`", from.name);
                release.lacks.push(Open::new(from.place, needs));
            }
        }
    }
    (inline, written)
}

/// Whether the kustomization beside a file has it among its patches.
fn is_among_patches(file: &Path, texts: &Texts) -> bool {
    let has_it = |recipe: &str| {
        let patches = helm::patches_in(recipe, &|_| Some(String::new()));
        patches.iter().filter_map(|it| it.path.as_ref()).any(|path| file.with_file_name(path) == file)
    };
    FILE_NAMES.iter().any(|name| {
        texts.read(&file.with_file_name(name)).is_ok_and(|recipe| recipe.contains("patches") && has_it(&recipe))
    })
}

/// Where a release is ordered.
struct Ordering<'o> {
    layout: &'o Layout,
    top: &'o Path,
    file: &'o File,
    text: &'o str,
    is_only: bool,
}

/// What a release gives a chart, with the values that it has from elsewhere and the texts that these are in.
fn given(
    mut release: Release,
    found: (Inline, Vec<(SourceId, String)>),
    ordering: &Ordering<'_>,
    read: &Texts,
) -> Given {
    let Ordering { layout, top, file, text, is_only } = ordering;
    let source = file.source();
    let beside = Path::new(source.location()).parent().unwrap_or(top);
    let mut given = Given {
        lacks: release.lacks,
        is_amended: release.is_amended,
        is_uncounted: release.is_uncounted,
        ..Given::default()
    };
    let find = |way: &Way| {
        let start = match way.start {
            Start::Top => top,
            Start::Beside => beside,
            Start::Chart | Start::Registry => layout.folder.as_path(),
            Start::Found => Path::new("/"),
        };
        Some(physical_file(&start.join(&way.path))).filter(|file| file.is_file() && file.starts_with(top))
    };
    let own = layout.folder.join("values.yaml");
    for file in release.templated.iter().filter_map(find) {
        let [values, own] = [&file, &own].map(|file| read.read(file).unwrap_or_default());
        given.undecided.extend(Decider::all_in(&values, &own));
    }
    for way in release.files {
        if let Some(file) = find(&way) {
            for (_, earlier) in release.outvoting.iter().filter(|(it, _)| *it == way) {
                release.inline.give_way(earlier, &read.read(&file).unwrap_or_default());
            }
            given.files.push(file);
        } else if !way.is_optional {
            given.lacks.push(Open::new(way.place, format!("`{}`, which is not there", way.path)));
        }
    }
    if given.files.first() == Some(&own) {
        given.files.remove(0); // It is read anyway, before all others.
    } else if release.replaces_own && !given.files.is_empty() {
        given.own = Some(given.files.remove(0));
    }
    let folder = beside.to_str().unwrap_or("");
    given.part = release.number.map(|number| chart_path(folder, number));
    given.release = Some(release.given_name).filter(|name| is_release_name(name));
    given.namespace = release.namespace.filter(|name| is_release_name(name));
    let name = (!*is_only).then_some(release.name);
    let (values, mut texts) = found;
    texts.extend(release.inline.places.iter().map(|place| (file.id(), helm::only(text, *place))));
    if release.inline.places.is_empty() {
        // Single values need a text to be beside of.
        texts.push((file.id(), String::new()));
    }
    let inline = values.and(release.inline);
    let location = PathBuf::from(source.location());
    given.order = Some(Order { source: file.id(), file: location, release: name, inline, texts });
    given
}

/// What a configuration names. The inner failure is what is wrong with it; a chart that the run does not look at is no
/// mistake.
fn configured<'l>(
    layouts: &'l [Arc<Layout>],
    chart: &ChartValues,
    here: &Path,
) -> Result<(&'l Arc<Layout>, Given), Option<Failure>> {
    let folder = physical_file(Path::new(&chart.path.location));
    let file = |file: &Path| shown(file, here);
    if !folder.join(CHART).is_file() {
        let failure = Failure::new(format!("the configuration names a chart that is not there: `{}`", file(&folder)));
        return Err(Some(failure.help("give the folder of its `Chart.yaml`, relative to that of the configuration")));
    }
    let layout = layouts.iter().find(|layout| layout.folder == folder).ok_or(None)?;
    let files: Vec<PathBuf> = chart.values.iter().map(|path| physical_file(Path::new(&path.location))).collect();
    if let Some(missing) = files.iter().find(|file| !file.is_file()) {
        let (chart, missing) = (file(&folder), file(missing));
        let failure = Failure::new(format!("there is no `{missing}` with values for the chart `{chart}`"));
        return Err(Some(failure.help("change `charts` in the configuration")));
    }
    Ok((layout, Given { files, ..Given::default() }))
}
