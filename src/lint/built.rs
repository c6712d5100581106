//! What rules find in what was built, at the places in the files that decided it.

mod budgets;
mod carry;
mod defaults;
pub(super) mod evidence;
pub(super) mod fellows;
mod fitting;
mod help;
mod installs;
mod keys;
mod line;
mod lost_null;
mod merge;
mod offers;
mod plain;
mod released;
mod scripts;
pub(super) mod sent;
mod several;
mod shared;
mod switches;
mod templates;
mod transformed;
mod undecided;
mod variants;
mod versions;

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use super::project::reach::Reported;
use super::project::{Found, Group, RUNS_LAST, Step, run, weigh};
use super::worlds::appliers::{Applier, keep_built, syncs_built, syncs_gathered};
use super::worlds::world::World;
use super::worlds::{Worlds, dropped};
use super::{File, Project, locate};
use crate::cluster::{Beside, Purpose, WorkloadRef, is_for_users, is_kustomization};
use crate::compose::Rendering;
use crate::finding::{Finding, Severity};
use crate::join::{by_parts, in_turn};
use crate::model::Object;
use crate::report::{Built, ObjectName};
use crate::rule;
use crate::rules::RULES;
use crate::source::{SourceId, Span, folder_of};
use carry::Carrier;
use evidence::Evidence;
use fellows::Fellows;
use plain::Plain;
use sent::Sent;
use shared::Shared;
use variants::agreed;

/// A finding in something built, at its place in the files.
pub(super) struct Instance {
    pub(super) found: Found,
    pub(super) object: Option<ObjectName>,
    pub(super) container: Option<String>,
    pub(super) built: Built,
    /// The builds in which its line is for several objects, each with their number.
    reach: Vec<(String, usize)>,
    /// Whether another number of pods may be the end of it.
    goes_with_more_pods: bool,
}

/// What other worlds tell about one.
struct Others<'o, 'e> {
    evidence: &'o Evidence<'e>,
    fellows: Fellows<'o>,
    plain: Plain<'o>,
    sent: &'o Sent<'e>,
    /// The files that refused kustomizations add to it.
    beside_base: &'o (dyn Fn(&World) -> BTreeSet<SourceId> + Sync),
}

impl Project<'_> {
    /// Runs the rules over what was built: all of it, or what comes from some of the files.
    pub(super) fn find_built<'e>(
        &self,
        worlds: &[&World],
        only: Option<&BTreeSet<SourceId>>,
        groups: &[Group],
        reported: &Reported,
        evidence: &Evidence<'e>,
        sent: &Sent<'e>,
    ) -> Vec<Instance> {
        // Overlays often come to the same text, which is then looked at once for all that are applied alike.
        let appliers = self.worlds.map_or(&[][..], |worlds| Applier::unless_usual(&worlds.syncers));
        let keeps = |world: &World| {
            !appliers.is_empty() && world.file.objects.iter().any(|object| keep_built(appliers, world, object))
        };
        let mut by_text: BTreeMap<(u64, [bool; 3]), Vec<&World>> = BTreeMap::new();
        for world in worlds.iter().filter(|world| world.file.objects.iter().any(Object::is_analysed)) {
            let is_beside_flux = self.worlds.is_some_and(|worlds| worlds.is_beside_flux(world));
            let is_left_over = self.worlds.is_some_and(|worlds| self.is_left_over(worlds, world));
            by_text.entry((world.hash, [keeps(world), is_beside_flux, is_left_over])).or_default().push(world);
        }
        let groups_of_alike: Vec<Vec<&World>> = by_text.values().flat_map(|alike| without_copies(alike)).collect();
        (self.listener)(Step::Built(groups_of_alike.len()));
        let above = OnceLock::new();
        let beside_base = |world: &World| -> BTreeSet<SourceId> {
            let above = above.get_or_init(|| self.worlds.map_or_default(Worlds::refused_above));
            let refused = world.folder.as_deref().and_then(|base| above.get(base)).into_iter().flatten();
            refused.flat_map(|refused| &refused.rendering.inputs - &world.rendering.inputs).collect()
        };
        let others = Others {
            evidence,
            fellows: Fellows::new(self.worlds),
            plain: Plain::new(self),
            sent,
            beside_base: &beside_base,
        };
        let judge = |alike: Vec<Vec<&World>>| {
            let judge = |alike: &Vec<&World>| {
                let found = self.judge(alike, only, groups, reported, &others);
                (self.listener)(Step::Done);
                found
            };
            alike.iter().flat_map(judge).collect::<Vec<Instance>>()
        };
        let mut found = by_parts(self.join, groups_of_alike, PART, &judge);
        found.sort_by(|a, b| a.order().cmp(&b.order()).then_with(|| a.rank().cmp(&b.rank())));
        found.dedup_by(|later, first| {
            let same = later.order() == first.order()
                && later.built.annotations.is_empty() == first.built.annotations.is_empty();
            if same {
                variants::heed((&mut first.found.1, &first.built), (&later.found.1, &later.built));
                first.built.roots.append(&mut later.built.roots);
                first.built.files.append(&mut later.built.files);
                first.built.wishes.append(&mut later.built.wishes);
                first.reach.append(&mut later.reach);
                first.built.keys.append(&mut later.built.keys);
                first.found.1.repair = agreed(first.found.1.repair.take(), later.found.1.repair.as_ref());
            }
            same
        });
        leave_one_cause(&mut found);
        several::mind_others(&mut found, |id| self.file(id).is_some_and(File::is_template));
        versions::mind_routes(&mut found, worlds);
        follow_production(&mut found, worlds);
        defaults::settle(&mut found, worlds, self);
        found
    }

    /// Runs the rules over worlds of one text.
    fn judge(
        &self,
        alike: &[&World],
        only: Option<&BTreeSet<SourceId>>,
        groups: &[Group],
        reported: &Reported,
        Others { evidence, fellows, plain, sent, beside_base }: &Others<'_, '_>,
    ) -> Vec<Instance> {
        // Of two environments that are alike, the one that somebody relies on decides.
        let first =
            alike.iter().min_by_key(|world| (Purpose::of(&world.file.source), !is_for_users(world.name_in_project())));
        let Some(first) = first else { return Vec::new() };
        let mut project = Project::new([&first.file], &in_turn);
        project.cluster.share_owner(&self.cluster);
        let input = first.rendering.inputs.first().and_then(|id| self.file(*id));
        if let Some(((repositories, images), file)) = self.repositories.as_ref().zip(input) {
            let (locations, images) = (vec![file.source.location()], Arc::clone(images));
            project.cluster.look_beside(Beside { repositories, locations, images });
        }
        if alike.iter().any(|world| world.may_have_more()) {
            let mut open = alike.iter().flat_map(|world| &world.rendering.open);
            project.cluster.expect_more(open.all(|it| it.only_adds || it.is_data || it.is_inert));
        }
        if first.rendering.is_chart {
            project.cluster.come_from_chart();
        }
        if alike.iter().all(|world| world.rendering.awaits_values) {
            project.cluster.await_values();
        }
        let is_deprecated = |id: &SourceId| self.file(*id).is_some_and(|file| file.is_deprecated);
        if alike.iter().all(|world| world.rendering.inputs.iter().any(is_deprecated)) {
            project.cluster.put_aside(|_| true);
        }
        let is_for_test = |id: &SourceId| self.file(*id).is_some_and(|file| self.tests_chart_with(file));
        let is_tested = |Rendering { is_chart, orders, inputs, .. }: &Rendering| {
            *is_chart && orders.is_empty() && inputs.iter().any(is_for_test)
        };
        if alike.iter().all(|world| is_tested(&world.rendering))
            || alike.iter().all(|world| world.rendering.is_amended || self.is_for_generator(world))
        {
            project.cluster.put_aside(|_| true);
        }
        if let Some(worlds) = self.worlds {
            if alike.iter().all(|world| worlds.is_beside_flux(world)) {
                project.cluster.leave_out_flux();
            }
            if self.is_left_over(worlds, first) {
                project.cluster.put_aside(|_| true);
            }
            let above: Vec<_> = alike.iter().map(|world| beside_base(world)).collect();
            if above.iter().all(|files| !files.is_empty()) {
                let files = above.into_iter().flatten().filter_map(|id| self.file(id));
                project.cluster.expect(&files.flat_map(|file| &file.objects).collect::<Vec<_>>());
            }
            let is_looked_up = alike.iter().all(|world| self.looks_up_scale(world));
            let appliers = Applier::unless_usual(&worlds.syncers);
            let keep = |object: &Object| is_looked_up || alike.iter().all(|world| keep_built(appliers, world, object));
            project.cluster.leave_scales(keep);
            let syncs =
                LazyCell::new(|| alike.iter().flat_map(|it| syncs_built(&worlds.syncers, it)).collect::<Vec<_>>());
            project.cluster.sync_as(appliers.is_empty(), |object| match self.file(first.origin(object.span).source) {
                Some(file) if syncs.is_empty() => syncs_gathered(&worlds.syncers, first, file),
                _ => syncs.clone(),
            });
        }
        let carriers: Vec<Carrier<'_>> = alike.iter().map(|world| Carrier::new(self, world)).collect();
        project.cluster.hear_of_sole(|place| carriers.iter().find_map(|carrier| carrier.forbids_more(place)));
        project
            .cluster
            .hear_origins(|place| self.file(first.origin(place).source).map_or("", |it| it.source.within_project()));
        // What a chart's values decide is anywhere in what it prints.
        if let Some(only) = only.filter(|_| !first.rendering.is_chart) {
            let is_open = |object| carriers.iter().flat_map(|it| it.files(object)).any(|file| only.contains(&file));
            project.cluster.speak_around(is_open);
        }
        let elsewhere = |workload: WorkloadRef<'_>| evidence.on(first, workload);
        let mut instances = Vec::new();
        for (config, group) in groups {
            if !alike.iter().any(|world| world.rendering.inputs.iter().any(|id| group.contains(id))) {
                continue;
            }
            project.cluster.configure(config);
            let recipes =
                alike.iter().flat_map(|world| &world.rendering.inputs).filter_map(|id| self.file(*id)?.oldest);
            project.cluster.promise(recipes.min().filter(|_| !config.names_version));
            let mut found =
                run(&project.cluster, config, |rule| !RUNS_LAST.contains(&rule.id), &elsewhere, &in_turn, &|_| {});
            found.retain_mut(|(rule, finding)| {
                !ASK_FOR_BUDGET.contains(&rule.id)
                    || self.lacks_budget(finding, &project.cluster, alike, fellows, plain)
            });
            for (_, finding) in found.iter_mut().filter(|(rule, _)| rule.id == "rwo-volume-blocks-surge") {
                let help = alike.iter().find_map(|it| fellows.claim_advice(it, &project.cluster, finding.subject));
                finding.help = help.or(finding.help.take());
            }
            for (_, finding) in found.iter_mut().filter(|(rule, finding)| dropped::depends_on_applier(rule, finding)) {
                self.tell_who_applies_built(finding, alike, locate::object_at(&first.file, finding.span));
            }
            for it in found.iter_mut().filter(|(_, finding)| finding.repair.is_some()) {
                let is_met = |world: &&World| {
                    if world.rendering.is_chart {
                        self.is_fix_met_beside(world, &project.cluster, it)
                    } else {
                        fellows.meet_fix(world, &project.cluster, it)
                    }
                };
                if alike.iter().any(is_met) {
                    it.1.repair = None;
                }
            }
            if first.rendering.is_chart {
                // Of two equal keys Helm takes either.
                let repeated = found.iter_mut().filter(|(rule, _)| rule.id == "duplicate-key");
                let repeated = repeated.filter(|(_, finding)| finding.severity == Some(Severity::Warning));
                repeated.for_each(|(_, finding)| finding.severity = Some(Severity::Info));
                let unknown = found.iter_mut().filter(|(rule, _)| rule.id == "misspelled-field");
                unknown.for_each(|(_, finding)| dropped::by_helm(finding));
            }
            let blames_patches = RULES.iter().any(|rule| rule.id == "patch-without-effect" && config.selects(rule));
            // Fixes of a chart are proven by rendering it again.
            let repaired = if first.rendering.is_chart { &[][..] } else { &found };
            let shared: Vec<Shared> =
                carriers.iter().map(|carrier| Shared::new(carrier, &project.cluster, repaired)).collect();
            let places = found.iter().map(|(_, finding)| finding.span);
            let located = locate::locate(places, |_| Some(&first.file), self.fields);
            for (mut found, (_, path, _)) in found.into_iter().zip(located) {
                let container = project.cluster.container_name(found.1.subject);
                let reason = weigh::reason(&project.cluster, found.0, &found.1, &elsewhere);
                // Where only other environments have more pods, this one may have no room for them.
                if reason.is_some() && found.0.id == weigh::SEVERAL && !config.names(found.0) {
                    found.1.repair = None;
                }
                let is_news = |(carrier, _): &(&Carrier<'_>, _)| {
                    !(blames_patches && carrier.is_left_by_patch(&found)
                        || carrier.counts_placeholder(&found)
                        || self.is_answered_beside(carrier.world, &project.cluster, &found)
                        || fellows.answer(carrier.world, &project.cluster, &found)
                        || plain.answer(carrier.world, &project.cluster, &found)
                        || sent.answer(carrier.world, &project.cluster, found.0, found.1.subject))
                };
                let carried = carriers.iter().zip(&shared).filter(is_news).filter_map(|(carrier, shared)| {
                    let mut instance = carrier.carry(&found, container.clone(), &path, shared);
                    instance.goes_with_more_pods = defaults::goes_with_more_pods(&project.cluster, &found);
                    if let Some(reliance) = &reason {
                        weigh::explain(found.0, &mut instance.found.1, reliance);
                    }
                    let is_by_values = || {
                        only.is_none()
                            && group.contains(&instance.found.1.span.source)
                            && reported.has_values_of(&carrier.world.rendering, |id| self.file(id))
                    };
                    (reported.has(&instance.found.1, group) || is_by_values()).then_some(instance)
                });
                instances.extend(carried);
            }
        }
        instances
    }

    /// Says what becomes of a wrong field in worlds that Flux or Argo CD applies, all of them.
    fn tell_who_applies_built(&self, finding: &mut Finding, alike: &[&World], object: Option<&Object>) {
        let Some(worlds) = self.worlds else { return };
        if alike.iter().all(|world| worlds.is_by_flux(world)) {
            return dropped::by_flux(finding, object);
        }
        let syncs: Vec<_> = alike.iter().map(|world| syncs_built(&worlds.syncers, world)).collect();
        if syncs.iter().all(|syncs| !syncs.is_empty()) {
            dropped::by_argo_cd(finding, object, &syncs.concat());
        }
    }

    /// Whether the project has a chart tested with a file of values that is made for that.
    fn tests_chart_with(&self, values: &File) -> bool {
        const SEVERAL: usize = 3;
        let is_called = |file: &File, name: &str| file.source.location().rsplit('/').next() == Some(name);
        let is_called_so = is_called(values, "test-values.yaml") || is_called(values, "testing-values.yaml");
        // By such a file chart-testing tries the chart's own values, too.
        let has_default = || self.files().any(|it| it.is_for_chart_test() && is_called(it, "default-values.yaml"));
        let are_several = || self.files().filter(|file| file.is_only_for_chart_test()).nth(SEVERAL - 1).is_some();
        values.is_for_chart_test() && self.files().any(File::sets_up_chart_tests)
            || values.is_only_for_chart_test() && (is_called_so || are_several() || has_default())
    }

    /// Whether nobody applies a folder, or any of those that release a chart.
    fn is_left_over(&self, worlds: &Worlds, world: &World) -> bool {
        let Rendering { is_chart, orders, templates, .. } = &world.rendering;
        if !is_chart || !worlds.has_left_over() {
            return world.folder.as_deref().is_some_and(|folder| worlds.is_left_over(folder));
        }
        let is_idle =
            |id: &SourceId| self.file(*id).is_some_and(|it| worlds.is_left_over(folder_of(it.source.location())));
        if !orders.is_empty() {
            return orders.iter().all(is_idle);
        }
        let releases = worlds.renderings().filter(|it| it.is_chart && it.templates.is_superset(templates));
        let mut orders = releases.flat_map(|it| &it.orders).peekable();
        let is_published = templates.iter().filter_map(|id| self.file(*id)).any(|file| file.is_published);
        !is_published && orders.peek().is_some() && orders.all(is_idle)
    }

    /// Whether a kustomization builds what a program turns into a chart, by the namespace that it gives to all.
    fn is_for_generator(&self, world: &World) -> bool {
        let is_left_to_helm = |line: &str| line.starts_with("namespace:") && line.contains(".Release.Namespace");
        let files = world.rendering.inputs.iter().filter_map(|id| self.file(*id));
        let mut texts = files.filter(|file| is_kustomization(file.source.location())).filter_map(File::whole_text);
        world.file.source.text.contains(".Release.Namespace") && texts.any(|text| text.lines().any(is_left_to_helm))
    }

    /// Whether a chart asks the cluster how many replicas there are, to write that number.
    fn looks_up_scale(&self, world: &World) -> bool {
        const SCALED: [&str; 3] = ["\"HorizontalPodAutoscaler\"", "\"Deployment\"", "\"StatefulSet\""];
        let asks = |line: &str| line.contains("lookup ") && SCALED.iter().any(|kind| line.contains(kind));
        let mut texts = world.rendering.templates.iter().filter_map(|id| self.file(*id)?.whole_text());
        texts.any(|text| text.contains("lookup ") && text.contains("eplicas") && text.lines().any(asks))
    }
}

/// Rules that ask for a budget, which may be applied by itself.
pub(super) const ASK_FOR_BUDGET: &[&str] = &["missing-pdb", "quorum-pdb-too-loose"];

/// How many texts are looked at until another thread may take over.
const PART: usize = 4;

/// One line of a kustomization, such as a label for all selectors, may be the cause of several findings. Rules that others
/// replace then have nothing to add about it.
fn leave_one_cause(found: &mut Vec<Instance>) {
    let mut causes: BTreeSet<(Span, &str, String)> = BTreeSet::new();
    for Instance { found: (rule, finding), built, .. } in found.iter() {
        for replaced in rule.replaces {
            causes.extend(built.roots.iter().map(|root| (finding.span, *replaced, root.name.clone())));
        }
    }
    if !causes.is_empty() {
        found.retain(|Instance { found: (rule, finding), built, .. }| {
            !built.roots.iter().any(|root| causes.contains(&(finding.span, rule.id, root.name.clone())))
        });
    }
}

/// Worlds of one text, and apart from them those that are put aside or for tests, and share no file with the others.
fn without_copies<'w>(alike: &[&'w World]) -> impl Iterator<Item = Vec<&'w World>> + use<'w> {
    let is_aside = |world: &World| alike.len() > 1 && Purpose::of(&world.file.source) >= Purpose::Aside;
    let in_use = LazyCell::new(|| -> BTreeSet<SourceId> {
        alike.iter().filter(|it| !is_aside(it)).flat_map(|it| &it.rendering.inputs).copied().collect()
    });
    let is_copy = |world: &&World| is_aside(world) && world.rendering.inputs.is_disjoint(&in_use);
    let (copies, others): (Vec<&World>, Vec<&World>) = alike.iter().copied().partition(is_copy);
    [others, copies].into_iter().filter(|group| !group.is_empty())
}

/// Nobody wants more pods for tests than for users. Where production has as few on purpose, which is an info there, it is one
/// for all environments that are made of the same files.
fn follow_production(found: &mut [Instance], worlds: &[&World]) {
    let is_warning = |one: &Instance| one.severity() == Severity::Warning;
    let is_for_users = |one: &Instance| one.built.roots.iter().any(|root| is_for_users(&root.name_in_project));
    let about_pods = |one: &&Instance| one.found.0.group == rule::Group::Replicas && one.object.is_some();
    let files = |one: &Instance| -> BTreeSet<SourceId> {
        let its = worlds.iter().filter(|world| one.built.roots.iter().any(|root| root.name == world.rendering.name));
        its.flat_map(|world| world.rendering.inputs.iter().copied()).collect()
    };
    // Releases have names of their own for the only object that a line prints.
    let name = |one: &Instance| {
        if one.built.is_chart && one.reach.is_empty() {
            (Some(one.found.1.span), None)
        } else {
            (None, one.object.clone())
        }
    };
    let wanted = found.iter().filter(about_pods).filter(|one| !is_warning(one) && is_for_users(one));
    let wanted: Vec<_> = wanted.map(|one| (one.found.0.id, name(one), files(one))).collect();
    if wanted.is_empty() {
        return;
    }
    for one in found.iter_mut().filter(|one| is_warning(one) && !is_for_users(one)) {
        let is_wanted = |(rule, object, of): &(&str, _, BTreeSet<SourceId>)| {
            *rule == one.found.0.id && *object == name(one) && !of.is_disjoint(&files(one))
        };
        if wanted.iter().any(is_wanted) {
            one.found.1.severity = Some(Severity::Info);
        }
    }
}

impl Instance {
    fn severity(&self) -> Severity {
        self.found.1.severity.unwrap_or(self.found.0.severity)
    }

    /// By place; equal for what is the same finding in several worlds.
    fn order(&self) -> impl Ord + '_ {
        let (rule, finding) = &self.found;
        (finding.span, rule.id, &finding.message, &self.object, &self.container, &self.built.around)
    }

    /// Which of them speaks for all: the most severe one, as it has the evidence, and of a chart one with values that
    /// somebody has chosen. The numbers of files do not count: in an editor a new one comes last.
    fn rank(&self) -> impl Ord + '_ {
        let related: Vec<_> = self.found.1.related.iter().map(|label| &label.message).collect();
        let is_chosen = self.built.roots.iter().any(|root| defaults::values_of(&root.name).is_some());
        (Reverse((self.severity(), is_chosen)), related, &self.built.roots)
    }
}

/// The amount of a budget in whose place some help writes the other one.
pub(super) fn replaced(help: &str) -> Option<&'static str> {
    help.contains(crate::cluster::FOR_MINIMUM).then_some("minAvailable")
}

/// The field that the first way of some help does without.
fn taken_away(help: &str) -> Option<&str> {
    removed_by(help).or_else(|| replaced(help))
}

/// The field that some help begins by removing.
fn removed_by(help: &str) -> Option<&str> {
    help.strip_prefix("remove `").and_then(|rest| rest.split('`').next())
}

/// Help for a patch or a file of values, in which a field that is left out stays.
fn in_layer(help: &str) -> String {
    help.replacen(" and remove `rollingUpdate`", " and `rollingUpdate: null`", 1)
}

/// How a patch takes away the fields that the first way of some help does without.
pub(super) fn nulls<'f>(help: &str, fields: impl Iterator<Item = &'f str>) -> Option<String> {
    let nulls: Vec<String> =
        fields.map(|field| format!("`{field}: null`")).filter(|null| !help.contains(null)).collect();
    let way = if help.contains(", or ") { " for the first way" } else { "" };
    (!nulls.is_empty()).then(|| nulls.join(" and ") + way)
}
