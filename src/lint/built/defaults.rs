//! Where a project applies a chart with other values, the chart's own values alone are for nobody there.

use std::cell::LazyCell;

use foldhash::{HashMap, HashSet};

use super::installs::{is_installed, takes_defaults};
use super::{Instance, scripts, undecided};
use crate::cluster::{Cluster, Purpose, is_for_users};
use crate::compose::Rendering;
use crate::compose::helm::is_recipe;
use crate::finding::Severity;
use crate::lint::Project;
use crate::lint::project::Found;
use crate::lint::worlds::world::World;
use crate::report::Root;
use crate::source::SourceId;

/// The rule that names a number of pods, and holds with any other.
const NAMES_REPLICAS: &str = "replicas-fight-autoscaler";

/// Makes infos of what is only found with these. Errors stay where somebody may still install it so.
pub(super) fn settle(found: &mut [Instance], worlds: &[&World], project: &Project<'_>) {
    let (file, repositories) = (|id| project.file(id), project.repositories.as_ref().map(|(all, _)| *all));
    let mut by_recipe: HashMap<SourceId, Vec<&Rendering>> = HashMap::default();
    let counts = |it: &&&World| it.rendering.is_chart || Purpose::of(&it.file.source) == Purpose::Use;
    for World { rendering, .. } in worlds.iter().filter(counts) {
        let recipes =
            rendering.templates.iter().filter(|id| file(**id).is_some_and(|it| is_recipe(it.source.location())));
        recipes.for_each(|recipe| by_recipe.entry(*recipe).or_default().push(rendering));
    }
    // Up to which severity findings are for nobody, by the names of the charts.
    let mut idle: HashMap<&str, Severity> = HashMap::default();
    // Those whose numbers of pods may be nobody's.
    let mut uncounted: HashSet<&str> = HashSet::default();
    for (recipe, all) in &by_recipe {
        undecided::settle(found, all, project);
        let goes_by_namespace = |it: &Rendering| {
            !it.orders.is_empty()
                && it.templates.iter().filter_map(|id| file(*id)?.whole_text()).any(counts_by_namespace)
        };
        let is_partial = |it: &&Rendering| it.is_chart && (it.is_uncounted || goes_by_namespace(it));
        let partial: Vec<&str> = all.iter().copied().filter(is_partial).map(|it| &*it.name).collect();
        uncounted.extend(&partial);
        let Some(plain) = all.iter().find(|it| it.is_chart && values_of(&it.name).is_none()) else { continue };
        let is_own = plain.awaits_values && file(*recipe).is_some_and(|recipe| !recipe.is_published);
        uncounted.extend((is_own && !partial.is_empty()).then_some(&*plain.name));
        if let Some((repositories, recipe)) = repositories.zip(file(*recipe)).filter(|_| is_own) {
            let is_unordered =
                |root: &Root| all.iter().any(|it| it.is_chart && it.orders.is_empty() && it.name == root.name);
            let is_open =
                |it: &&mut Instance| it.severity() > Severity::Info && it.built.roots.iter().all(is_unordered);
            for it in found.iter_mut().filter(is_open) {
                scripts::mind(it, recipe, repositories, project);
            }
        }
        let is_scripted =
            LazyCell::new(|| repositories.zip(file(*recipe)).is_some_and(|(all, it)| takes_defaults(&it.source, all)));
        let is_applied = |it: &&Rendering| {
            let is_in_use = |id: &SourceId| file(*id).is_some_and(|it| Purpose::of(&it.source) == Purpose::Use);
            let is_ordered =
                || !it.orders.is_empty() && !it.awaits_values && it.inputs.iter().all(is_in_use) && !*is_scripted;
            let values = values_of(it.name_in_project.as_ref().unwrap_or(&it.name));
            !it.is_chart || !it.is_amended && values.is_some_and(|values| is_for_users(values) || is_ordered())
        };
        let holds_it = |other: &&World| {
            let theirs = &other.rendering.templates;
            !theirs.contains(recipe) && plain.templates.iter().all(|id| id == recipe || theirs.contains(id))
        };
        let holders = || worlds.iter().filter(|_| is_own && plain.templates.len() > 1).copied().filter(holds_it);
        let has_other_values =
            |it: &&Rendering| it.is_amended || values_of(&it.name).is_some() && !it.orders.is_empty();
        // Nobody gets these as they are rendered here.
        idle.extend(
            all.iter().filter(|it| it.is_amended && it.name != plain.name).map(|it| (&*it.name, Severity::Error)),
        );
        if is_own && all.iter().any(is_applied) {
            // Where only its name says that a file is for production, nobody knows which others are installed.
            let is_certain = all.iter().any(|it| is_applied(it) && !it.awaits_values);
            idle.insert(&plain.name, if is_certain { Severity::Error } else { Severity::Warning });
        } else if holders().any(|it| is_deployed(it, project)) && !has_installer(*recipe, project) {
            idle.insert(&plain.name, Severity::Error);
        } else if plain.awaits_values && all.iter().any(has_other_values) || holders().next().is_some() {
            idle.insert(&plain.name, Severity::Warning);
        }
    }
    for it in found {
        let is_idle = |name: &str| {
            idle.get(name).is_some_and(|most| it.severity() <= *most)
                || uncounted.contains(name) && it.goes_with_more_pods
        };
        if it.built.roots.iter().all(|root| is_idle(&root.name)) {
            it.found.1.severity = Some(Severity::Info);
        } else if it.found.0.id == NAMES_REPLICAS && it.built.roots.iter().all(|root| uncounted.contains(&*root.name)) {
            it.found.1.message.push_str("; values that are not known here may have another number");
        }
    }
}

/// Whether an order or a script installs a chart that is for more than trials.
fn is_deployed(world: &World, project: &Project<'_>) -> bool {
    let rendering = &world.rendering;
    Purpose::of(&world.file.source) == Purpose::Use
        && (!rendering.applied_by().is_empty() || rendering.templates.iter().any(|id| has_installer(*id, project)))
}

/// Whether a file is the `Chart.yaml` of a chart that a script installs.
fn has_installer(file: SourceId, project: &Project<'_>) -> bool {
    let recipe = project.file(file).filter(|it| is_recipe(it.source.location()));
    recipe.zip(project.repositories.as_ref()).is_some_and(|(it, (all, _))| is_installed(&it.source, all))
}

/// Whether another number of pods may be the end of a finding.
pub(super) fn goes_with_more_pods(built: &Cluster<'_>, (rule, finding): &Found) -> bool {
    let blocks_always =
        || finding.subject.object().and_then(|id| built.budget_of(id)).is_some_and(|it| it.blocks_always());
    rule.id == "single-replica" || rule.id == "pdb-blocks-eviction" && !blocks_always()
}

/// Whether a template compares its namespace, which is not known here, in the line of its `replicas` or right above.
fn counts_by_namespace(template: &str) -> bool {
    template.match_indices("eq .Release.Namespace").filter_map(|(at, _)| template.split_at_checked(at)).any(
        |(before, behind)| {
            before.lines().next_back().into_iter().chain(behind.lines().take(2)).any(|line| line.contains("replicas:"))
        },
    )
}

/// What the values are called that a chart is rendered with, besides its own.
pub(super) fn values_of(rendering: &str) -> Option<&str> {
    rendering.split_once(" with ").map(|(_, values)| values)
}
