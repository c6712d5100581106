//! What becomes of the files, once it is known what is built from them: which are judged there, which are left out, and which
//! were forgotten.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};

use super::around::{Call, Calls};
use super::called::{Called, is_applied_by_files};
use super::leftover::{Told, has_sets, is_base};
use super::world::World;
use super::{Fate, Worlds, causes, is_below, is_written_twice, orders, printed};
use crate::cluster::{is_kustomization, is_pipeline};
use crate::compose::Rendering;
use crate::compose::kustomize::{FINDS_NO, NamedAs, OUTSIDE};
use crate::compose::roots::{self, Roots};
use crate::finding::Label;
use crate::join::{Join, both};
use crate::lint::File;
use crate::lint::file::duplicates;
use crate::model::{Body, Object, Problem, ProblemKind};
use crate::source::{SourceId, Span, folder_of, to_u32, up_from};

/// Where Kubebuilder puts samples. It names them in each README that it writes.
const SAMPLES: &str = "config/samples";

impl Worlds {
    pub(super) fn sum_up<'f>(
        mut self,
        files: impl Iterator<Item = &'f File> + Clone,
        kustomizations: &[&'f File],
        calls: Calls<'_>,
        worked_on: &[&str],
        join: Join<'_>,
    ) -> Self {
        let printed = self.all.iter().flat_map(|world| printed::appliers(world, &files, &self.recipes));
        self.syncers = self.appliers.iter().cloned().chain(printed).collect();
        let (mut refused, mut beside) = (BTreeSet::new(), Vec::new());
        let short = kustomizations.iter().filter(|file| loses_a_list(file)).map(|file| file.id);
        let short: BTreeSet<SourceId> = short.collect();
        let Neglected { mut left_over, mut passed_over, told } = self.neglected(files.clone(), calls, join);
        passed_over.retain(|folder| {
            let is_worked_on = worked_on.iter().any(|file| is_below(file, folder));
            if is_worked_on {
                left_over.remove(folder);
            }
            !is_worked_on
        });
        (self.left_over, self.told) = (left_over, told);
        for world in &self.all {
            let Rendering { inputs, orders, problems, open, .. } = &world.rendering;
            // What is not found may stand in the list that is lost, and that is told already.
            let is_whole = inputs.is_disjoint(&short);
            let problems = problems.iter().filter(|problem| is_whole || !lacks_an_object(problem));
            let is_among = |folders: &BTreeSet<String>| world.folder.as_ref().is_some_and(|it| folders.contains(it));
            if is_among(&passed_over) || is_among(&self.left_over) {
                let why = match &world.folder {
                    Some(folder) if folder.ends_with(SAMPLES) => "these are samples".to_owned(),
                    _ if world.rendering.name.is_empty() => "nothing here says to build this folder".to_owned(),
                    _ => format!("nothing here says to build `{}`", world.rendering.name),
                };
                beside.extend(problems.map(|problem| of_nobody(problem, &why)));
            } else if self.is_never_built(world, calls) {
                beside.extend(problems.map(|problem| of_nobody(problem, "Argo CD reads this folder file by file")));
            } else {
                let plain = LazyCell::new(|| self.plain_call(world, calls));
                let as_it_counts = |problem: &Problem| {
                    let call = (problem.message == OUTSIDE).then(|| plain.as_ref()).flatten();
                    call.map_or_else(|| problem.clone(), |call| without_option(problem, call, world))
                };
                let is_dropped = |problem: &&Problem| self.is_setting_of_flux(problem, world, kustomizations);
                let (dropped, problems): (Vec<&Problem>, Vec<&Problem>) = problems.partition(is_dropped);
                beside.extend(dropped.into_iter().map(dropped_by_flux));
                let problems: Vec<Problem> = problems.into_iter().map(as_it_counts).collect();
                self.problems.extend(problems);
            }
            self.open.extend(open.iter().cloned());
            if world.is_refused {
                refused.extend(inputs.iter().copied());
            } else {
                self.fates.extend(inputs.difference(orders).map(|id| (*id, Fate::Built)));
            }
        }
        // What others begin with, too, is wrong for them.
        let said: BTreeSet<Span> = self.problems.iter().map(|problem| problem.span).collect();
        self.problems.extend(beside.into_iter().filter(|problem| !said.contains(&problem.span)));
        // What is wrong in a base is so in all that begins with it.
        self.problems.sort_by(|a, b| (a.span, a.kind, &a.message).cmp(&(b.span, b.kind, &b.message)));
        // A build ends at the first of them, and what is behind it often has the same cause.
        self.problems.dedup_by(|later, first| {
            (later.span, later.kind) == (first.span, first.kind) && opening(&later.message) == opening(&first.message)
        });
        // Of the files outside of a kustomization the first one says it all.
        let mut outside = HashSet::default();
        self.problems.retain(|problem| problem.message != OUTSIDE || outside.insert(problem.span.source));
        causes::tell(&mut self.problems, &files);
        self.open.sort_by_key(|open| open.place);
        self.open.dedup();
        let spare = self.spare_components(kustomizations, &refused);
        self.left_over.extend(spare);
        let managed = self.managed(kustomizations);
        self.picking = picking_bases(&managed);
        // Those that leave out something which belongs to what they apply.
        let mut recipes: BTreeSet<SourceId> = BTreeSet::new();
        let parts = if refused.is_empty() { HashSet::default() } else { roots::only_parts(&self.recipes) };
        let left_out: HashSet<&str> =
            self.roots.iter().flat_map(|(_, roots)| &roots.left_out).map(String::as_str).collect();
        let off = roots::switched_off(&self.recipes);
        // What they name in folders below them is left out with them.
        let theirs = left_out.iter().filter_map(|folder| self.recipes.get(*folder)).flat_map(|recipe| &recipe.names);
        let theirs: HashSet<&str> = theirs.map(|(path, _)| path.as_str()).collect();
        let of_patches = roots::folders_of_patches(&self.recipes);
        for file in files.clone() {
            let location = file.source.location();
            let folder = folder_of(location);
            if left_out.contains(folder)
                || off.contains(location)
                || theirs.contains(location) && !refused.contains(&file.id)
            {
                self.fates.entry(file.id).or_insert(Fate::LeftOut);
                continue;
            }
            if (parts.contains(location) || of_patches.contains(folder)) && !self.fates.contains_key(&file.id) {
                self.fates.insert(file.id, Fate::Part);
                continue;
            }
            // What was rendered and is kept beside it is applied by somebody else.
            let is_free = refused.contains(&file.id) || !file.origins.is_empty() || is_kustomization(location);
            let Some(recipe) = managed.get(folder).filter(|_| !is_free && !self.fates.contains_key(&file.id)) else {
                continue;
            };
            let text = recipe.whole_text().unwrap_or("");
            let name = location.rsplit('/').next().unwrap_or(location);
            if text.contains(name) {
                self.fates.insert(file.id, Fate::LeftOut);
                continue;
            }
            if self.only_patches_services(file, recipe.id) {
                self.fates.insert(file.id, Fate::Part);
                continue;
            }
            self.fates.insert(file.id, Fate::Forgotten);
            if file.objects.iter().any(Object::is_analysed) {
                recipes.insert(recipe.id);
            }
            let (start, length) = text.find("resources:").map_or((0, 0), |start| (to_u32(start), 9));
            let message = format!("`{name}` is not named here: this counts if you apply it as well");
            self.forgotten.insert(file.id, Label { span: Span::new(recipe.id, start, start + length), message });
        }
        let worlds = self.all.iter().map(|world| &world.rendering.inputs).chain(&self.far);
        let together = worlds.filter(|files| !files.is_disjoint(&recipes));
        self.beside = together.flatten().copied().collect();
        for file in files.filter(|file| file.problems.iter().any(is_written_twice)) {
            let is_judged = self.is_patch(file) && self.fate(file.id) != Some(Fate::LeftOut);
            if let Some(problems) = is_judged.then(|| duplicates::in_patch(file)).flatten() {
                self.repeating.insert(file.id);
                self.problems.extend(problems);
            }
        }
        self
    }

    /// Whether a file has nothing but Services without a selector, which are called as those that a kustomization builds.
    fn only_patches_services(&self, file: &File, recipe: SourceId) -> bool {
        let is_patch = |object: &Object| {
            let mut built =
                self.built().filter(|it| it.rendering.inputs.contains(&recipe)).flat_map(|it| &it.file.objects);
            matches!(&object.body, Body::Service(service) if service.selector.is_none())
                && built.any(|it| it.kind.value == object.kind.value && it.name() == object.name())
        };
        !file.objects.is_empty() && file.objects.iter().all(is_patch)
    }

    /// Whether a problem is about one of Flux's own settings in the very kustomization that it is told to build.
    fn is_setting_of_flux(&self, problem: &Problem, world: &World, kustomizations: &[&File]) -> bool {
        const SETTINGS: &[&str] = &["dependsOn", "healthChecks", "interval", "prune", "timeout", "wait"];
        let Span { source, start, end } = problem.span;
        let has_it = |file: &&File| {
            let key = || file.whole_text()?.get(start as usize..end as usize);
            file.id == source
                && world.folder.as_deref() == Some(folder_of(file.source.location()))
                && key().is_some_and(|key| SETTINGS.contains(&key))
        };
        problem.kind == ProblemKind::Refused
            && world.folder.as_ref().is_some_and(|it| self.by_flux.contains(it))
            && kustomizations.iter().any(has_it)
    }

    /// Whether a folder with problems is applied without its kustomization, which nobody else is told to build.
    fn is_never_built(&self, world: &World, calls: Calls<'_>) -> bool {
        let folder = world.folder.as_ref().filter(|_| !world.rendering.problems.is_empty());
        folder.is_some_and(|it| self.is_read_as_files(it) && !Called::new(&calls(it), &self.recipes).has(it))
    }

    /// What says to build a folder without options. Beside Flux or Argo CD, which may have them, only a pipeline is known to
    /// do so.
    fn plain_call(&self, world: &World, calls: Calls<'_>) -> Option<Call> {
        let folder = world.folder.as_ref()?;
        let is_run = |call: &Call| {
            up_from(folder)
                .any(|top| call.file.strip_prefix(top).is_some_and(|it| is_pipeline(it.trim_start_matches('/'))))
        };
        let counts = |call: &Call| call.is_plain && (self.orders.is_empty() || is_run(call));
        let builds = |call: &Call| Called::new(std::slice::from_ref(call), &self.recipes).has(folder);
        calls(folder).into_iter().filter(counts).filter(builds).min_by(|one, other| one.file.cmp(&other.file))
    }

    /// Who applies what, as far as that changes what is said.
    fn neglected<'f>(
        &self,
        files: impl Iterator<Item = &'f File> + Clone,
        calls: Calls<'_>,
        join: Join<'_>,
    ) -> Neglected {
        let Some((delivered, roots)) = &self.roots else { return Neglected::default() };
        let orders = files.clone().filter(|file| self.orders.contains(&file.id));
        // What a kustomization applies may be told another path there.
        let built: Vec<String> =
            self.all.iter().flat_map(|world| orders::delivered_by_built(world, &self.recipes)).collect();
        let orders_of = Told {
            recipes: &self.recipes,
            roots,
            delivered: delivered.iter().chain(&built).map(String::as_str).collect(),
            by_flux: &self.by_flux,
            orders: orders.map(|file| file.source.location()).collect(),
            open: &self.meant,
            tops: orders::tops(files.clone()),
            parts: OnceLock::new(),
        };
        let left_over = || if orders_of.orders.is_empty() { BTreeSet::new() } else { orders_of.left_over(calls) };
        let ((mut neglected, mut copied), left_over) =
            both(join, || self.passed_over(&orders_of, delivered, calls), left_over);
        neglected.left_over = left_over.into_iter().map(str::to_owned).collect();
        // Who does not say which folders are meant may mean any.
        if !(neglected.passed_over.is_empty() && neglected.left_over.is_empty()) && has_sets(files) {
            neglected.passed_over.clear();
            neglected.left_over.clear();
        }
        neglected.passed_over.append(&mut copied);
        if !neglected.passed_over.is_empty() {
            // Who begins with a part of one applies that part.
            let others = self.all.iter().filter_map(|world| world.folder.as_ref());
            let others = others.filter(|folder| !neglected.passed_over.contains(*folder));
            let applied = roots::parts_of_all(&self.recipes, others.map(String::as_str));
            let unused = neglected.passed_over.iter().filter(|folder| !applied.contains(folder.as_str()));
            neglected.left_over.extend(unused.cloned());
        }
        neglected
    }

    /// Which of the folders that cannot be built somebody is told to build, and which nobody; and those that are only there to
    /// be copied.
    fn passed_over(
        &self,
        orders_of: &Told<'_>,
        delivered: &[String],
        calls: Calls<'_>,
    ) -> (Neglected, BTreeSet<String>) {
        let beside: BTreeSet<&str> = delivered.iter().map(|folder| folder_of(folder)).collect();
        let (mut neglected, mut copied) = (Neglected::default(), BTreeSet::new());
        let lacks = |world: &&World| world.rendering.problems.iter().any(|it| it.kind == ProblemKind::Missing);
        for world in self.all.iter().filter(|world| world.is_refused || lacks(world)) {
            let Some(folder) = &world.folder else { continue };
            let inputs = &world.rendering.inputs;
            let called = LazyCell::new(|| Called::new(&calls(folder), &self.recipes));
            let is_called = || called.has(folder) && !folder.ends_with(SAMPLES);
            if orders_of.is_to_be_copied(folder) && !delivered.contains(folder) && !is_called() {
                copied.insert(folder.clone());
            } else if delivered.contains(folder) || self.is_written_for_flux(folder) || orders_of.may_be_meant(folder) {
                neglected.told.extend(inputs);
            } else if beside.contains(folder_of(folder)) && !is_called()
                || orders_of.is_applied_in_pieces(folder, inputs.len() < 2)
                || orders_of.is_left_out_above(folder) && !is_called()
                || called.passes_over(folder)
                || (inputs.len() < 2 || is_applied_by_files(folder, &self.recipes, calls))
                    && called.names_only_others(folder)
                || orders_of.leads_elsewhere(folder) && !called.names(folder)
            {
                neglected.passed_over.insert(folder.clone());
            } else if called.names(folder) {
                neglected.told.extend(inputs);
            }
        }
        let folders = self.all.iter().filter_map(|world| world.folder.as_ref());
        let may_be_retired = self.has_order_aside();
        let is_aside = |it: &&String| {
            orders_of.is_unnamed_legacy(it, calls)
                || orders_of.is_switched_off(it, calls)
                || orders_of.is_superseded(it, calls)
                || may_be_retired && self.is_retired(it)
        };
        neglected.passed_over.extend(folders.filter(is_aside).cloned());
        (neglected, copied)
    }

    /// The components that nothing takes in, where others are taken in. Without those they may be for other projects.
    fn spare_components(&self, kustomizations: &[&File], refused: &BTreeSet<SourceId>) -> Vec<String> {
        let is_one =
            |file: &&&File| self.recipes.get(folder_of(file.source.location())).is_some_and(|it| it.is_component);
        let components = kustomizations.iter().filter(is_one);
        let is_taken = |file: &&File| self.fates.contains_key(&file.id) || refused.contains(&file.id);
        let (taken, spare): (Vec<&File>, Vec<&File>) = components.copied().partition(is_taken);
        if taken.is_empty() {
            Vec::new()
        } else {
            spare.iter().map(|file| folder_of(file.source.location()).to_owned()).collect()
        }
    }

    /// The folders whose files are applied by kustomizations, each with its own: those that have one, and those below it of
    /// which it names single files.
    fn managed<'f>(&self, kustomizations: &[&'f File]) -> HashMap<String, &'f File> {
        let mut managed = HashMap::default();
        // One that is refused says what belongs to it, too, where somebody is told to build it.
        let is_applied = |file: &&File| self.fate(file.id) == Some(Fate::Built) || self.told.contains(&file.id);
        for file in kustomizations.iter().copied().filter(is_applied) {
            let folder = folder_of(file.source.location());
            managed.insert(folder.to_owned(), file);
            let names = self.recipes.get(folder).map_or_default(|recipe| recipe.names.as_slice());
            let is_file = |path: &str| !self.recipes.contains_key(path);
            let files = names.iter().filter(|(path, role)| *role == NamedAs::Resource && is_file(path));
            let folders = files.map(|(path, _)| folder_of(path));
            let folders = folders.filter(|inner| !self.recipes.contains_key(*inner) && is_below(inner, folder));
            for inner in folders {
                managed.entry(inner.to_owned()).or_insert(file);
            }
        }
        managed
    }

    /// Whether a place is in a base that nobody is told to apply, and its file in an overlay, too. That one shows what those
    /// who begin with the base have to add, and has its own finding if it does not.
    pub(in crate::lint) fn is_completed_elsewhere(&self, world: &World, place: Span) -> bool {
        let is_offered =
            |it: &World| it.folder.as_ref().is_some_and(|folder| is_base(folder) || is_base(folder_of(folder)));
        let file = world.origin(place).source;
        is_offered(world)
            && self.applier_of(world).is_none()
            && self.built().any(|other| !is_offered(other) && other.rendering.inputs.contains(&file))
    }

    /// Who applies the kustomization in which a file is forgotten.
    pub(in crate::lint) fn is_kept_from(&self, id: SourceId) -> Option<&'static str> {
        let label = self.forgotten.get(&id)?;
        let mut users = self.all.iter().filter(|world| world.rendering.inputs.contains(&label.span.source));
        users.find_map(|world| self.applier_of(world))
    }

    /// Whether a file is in a folder of a base that takes in the folders beside it, and which nobody else is told to apply.
    pub(in crate::lint) fn is_not_picked(&self, file: &File) -> bool {
        let folder = folder_of(file.source.location());
        let is_ordered = |(delivered, _): &(Vec<String>, Roots)| {
            delivered.iter().any(|it| it == folder || is_below(folder, it) && self.is_read_as_files(it))
        };
        self.picking.contains(folder_of(folder))
            && self.fate(file.id).is_none()
            && !self.recipes.contains_key(folder)
            && !self.all.iter().any(|world| world.rendering.inputs.contains(&file.id))
            && !self.roots.as_ref().is_some_and(is_ordered)
    }

    fn applier_of(&self, world: &World) -> Option<&'static str> {
        let folder = world.folder.as_ref()?;
        if self.is_by_flux(world) {
            return Some("Flux");
        }
        self.roots.as_ref().is_some_and(|(delivered, _)| delivered.contains(folder)).then_some("Argo CD")
    }

    /// Whether kustomizations take a file for a patch, and for nothing else.
    fn is_patch(&self, file: &File) -> bool {
        let names = self.recipes.values().flat_map(|recipe| &recipe.names);
        let mut roles = names.filter(|(path, _)| path == file.source.location()).map(|(_, role)| *role).peekable();
        roles.peek().is_some() && roles.all(|role| role == NamedAs::Patch)
    }
}

/// The bases that name single files in three folders or more right below them.
fn picking_bases(managed: &HashMap<String, &File>) -> BTreeSet<String> {
    const SEVERAL: usize = 3;
    let mut parts: BTreeMap<&str, usize> = BTreeMap::new();
    for (folder, recipe) in managed {
        let base = folder_of(recipe.source.location());
        if is_base(base) && folder_of(folder) == base {
            *parts.entry(base).or_default() += 1;
        }
    }
    parts.into_iter().filter(|(_, parts)| *parts >= SEVERAL).map(|(base, _)| base.to_owned()).collect()
}

/// What nobody looks after, and what somebody does.
#[derive(Default)]
struct Neglected {
    /// Folders that nobody applies.
    left_over: BTreeSet<String>,
    /// Those that are refused, and that nobody is told to apply though somebody is for one beside them, or for what is in
    /// them.
    passed_over: BTreeSet<String>,
    /// The files of those that are refused, and that somebody is told to build.
    told: BTreeSet<SourceId>,
}

/// What is wrong in a folder that nobody is told to build.
fn of_nobody(problem: &Problem, why: &str) -> Problem {
    if !problem.kind.ends_build() {
        return problem.clone();
    }
    let message = format!("{}, but {why}", problem.message);
    Problem { kind: ProblemKind::Outside, message, ..problem.clone() }
}

/// Flux writes the kustomization that it begins with anew, with what Kustomize knows of it.
/// Source: `fluxcd/pkg/kustomize`, `Generator.WriteFile`.
fn dropped_by_flux(problem: &Problem) -> Problem {
    let message = format!("{}: Flux drops it before it builds", problem.message);
    Problem { kind: ProblemKind::Outside, message, ..problem.clone() }
}

/// What is wrong with a file outside of the folder where no option lets it pass.
fn without_option(problem: &Problem, call: &Call, world: &World) -> Problem {
    let top = world.folder.as_deref().and_then(|folder| folder.strip_suffix(world.name_in_project()));
    let name = top.and_then(|top| call.file.strip_prefix(top)).unwrap_or(&call.file).trim_start_matches('/');
    let help = format!(
        "name a folder with a kustomization of its own, or move it here if nothing else names it: `{name}` has it built without `--load-restrictor`, and `kubectl apply -k` has no option for it"
    );
    Problem { kind: ProblemKind::Missing, help: Some(help), ..problem.clone() }
}

/// A message up to the first name in it.
fn opening(message: &str) -> &str {
    message.split(['`', ':']).next().unwrap_or(message)
}

/// Whether a kustomization has a list of what belongs to it twice: `kustomize build` takes only the last.
fn loses_a_list(file: &File) -> bool {
    let key = |place: Span| file.source.text.get(place.bytes()).unwrap_or("");
    let is_list = |problem: &Problem| {
        problem.kind == ProblemKind::DuplicateKey && ["resources", "bases", "components"].contains(&key(problem.span))
    };
    file.problems.iter().any(is_list)
}

/// Whether something is wrong only for want of an object.
fn lacks_an_object(problem: &Problem) -> bool {
    let openings = [FINDS_NO, "there is no workload", "there is no ConfigMap", "there is no Secret"];
    openings.iter().any(|opening| problem.message.starts_with(opening))
}
