//! Findings that reach no cluster: whoever applies their folder patches it on the way, so that they are gone.
//!
//! These builds only answer for what is found without them. So a finding keeps its place, with its comments and its entry in a
//! baseline, and no fix comes from a folder that was looked at without its neighbours.

use std::collections::{BTreeMap, BTreeSet};

use super::{Found, Group, Project, RUNS_LAST, run};
use crate::config::Config;
use crate::finding::{Label, Severity};
use crate::join::in_turn;
use crate::lint::locate;
use crate::lint::worlds::delivered::{Delivered, Deliveries};
use crate::lint::worlds::world::World;
use crate::model::{Object, ProblemKind};
use crate::report::{Diagnostic, ObjectName};
use crate::rule::{ALL, Rule};
use crate::rules::RULES;
use crate::source::{Span, folder_of};

/// The rule whose findings come from a build, and not from what it prints.
const UNFOLLOWED: &str = "reference-not-renamed";

/// Makes infos of them, without a fix.
pub(super) fn settle(diagnostics: &mut [Diagnostic], project: &Project<'_>, groups: &[Group]) {
    let Some(worlds) = project.worlds.filter(|worlds| !worlds.appliers.is_empty()) else { return };
    let Some(mut deliveries) = Deliveries::new(project, worlds) else { return };
    let roots: BTreeMap<&str, &str> =
        worlds.built().filter_map(|world| Some((world.rendering.name.as_str(), world.folder.as_deref()?))).collect();
    let folders_of = |diagnostic: &Diagnostic| -> Option<Vec<&str>> {
        if diagnostic.rule.id == UNFOLLOWED {
            let has_it = |world: &&World| unfollowed(world).any(|place| place == diagnostic.finding.span);
            return worlds.built().filter(has_it).map(|world| world.folder.as_deref()).collect();
        }
        let Some(built) = &diagnostic.built else {
            let location = project.file(diagnostic.finding.span.source)?.source.location();
            return Some(worlds.listed_by_flux(folder_of(location)).collect());
        };
        built.roots.iter().map(|root| roots.get(root.name.as_str()).copied()).collect()
    };
    for (config, group) in groups {
        let mut known = BTreeMap::new();
        let counts = |it: &&mut Diagnostic| it.severity > Severity::Info && group.contains(&it.finding.span.source);
        for diagnostic in diagnostics.iter_mut().filter(counts) {
            let Some((folders, object)) = folders_of(diagnostic).zip(diagnostic.object.clone()) else { continue };
            let claim = (diagnostic.rule.id, object);
            let order = |folder| {
                let find = || deliveries.of(folder).map(|it| (it.order, gone(&it, project, config)));
                let (order, gone) = known.entry(folder).or_insert_with(find).as_ref()?;
                gone.contains(&claim).then_some(*order)
            };
            let orders: Option<Vec<Span>> = folders.into_iter().map(order).collect();
            if let Some(&[span, ..]) = orders.as_deref() {
                diagnostic.severity = Severity::Info;
                diagnostic.finding.message.push_str("; Flux or Argo CD changes that on the way to the cluster");
                diagnostic.finding.related.push(Label { span, message: "it is applied with changes".to_owned() });
                diagnostic.finding.help = Some("this matters only where the files are applied as they are".to_owned());
                diagnostic.drop_repair();
            }
        }
    }
}

/// A finding by the objects of the files: an order may rename them, and move the line that decides.
struct Claim {
    rule: &'static Rule,
    is_error: bool,
    within: ObjectName,
    about: ObjectName,
}

/// The rules that have something to say in an object as it is written, and in none of the builds with patches. A patch
/// that brings an error of its own mends nothing.
fn gone(delivered: &Delivered, project: &Project<'_>, config: &Config) -> BTreeSet<(&'static str, ObjectName)> {
    let config = &config.clone().with_all_rules();
    let written = claims(&delivered.written, project, config);
    let known: BTreeSet<_> = written.iter().map(|it| (it.rule.id, it.about.clone())).collect();
    let mut left = BTreeSet::new();
    for Claim { rule, is_error, about, .. } in delivered.patched.iter().flat_map(|world| claims(world, project, config))
    {
        if is_error && !known.contains(&(rule.id, about.clone())) {
            return BTreeSet::new();
        }
        left.extend(rule.replaces.iter().chain([&rule.id]).map(|id| (*id, about.clone())));
    }
    let (mut gone, mut staying) = (BTreeSet::new(), BTreeSet::new());
    for Claim { rule, within, about, .. } in written {
        let stays = [rule.id, ALL].iter().any(|id| left.contains(&(*id, about.clone())));
        if stays { &mut staying } else { &mut gone }.insert((rule.id, within));
    }
    &gone - &staying
}

fn claims(world: &World, project: &Project<'_>, config: &Config) -> Vec<Claim> {
    let mut cluster = Project::new([&world.file], &in_turn).cluster;
    cluster.share_owner(&project.cluster);
    cluster.configure(config);
    let written = |built: &Object| locate::name(project.object_at(world.origin(built.span)).unwrap_or(built));
    let found = run(&cluster, config, |rule| !RUNS_LAST.contains(&rule.id), &|_| None, &in_turn, &|_| {});
    let claim = |(rule, finding): Found| {
        let within = locate::object_at(&world.file, finding.span)?;
        let about = finding.subject.object().and_then(|id| cluster.object(id)).unwrap_or(within);
        let is_error = finding.severity.unwrap_or(rule.severity) == Severity::Error;
        Some(Claim { rule, is_error, within: written(within), about: written(about) })
    };
    let of_build = unfollowed(world).filter_map(|place| {
        let (rule, name) = (RULES.iter().find(|it| it.id == UNFOLLOWED)?, locate::name(project.object_at(place)?));
        Some(Claim { rule, is_error: false, within: name.clone(), about: name })
    });
    found.into_iter().filter_map(claim).chain(of_build).collect()
}

/// The references in the files that a build leaves at an old name.
fn unfollowed(world: &World) -> impl Iterator<Item = Span> {
    world.rendering.problems.iter().filter(|it| it.kind == ProblemKind::Unfollowed).map(|it| it.span)
}
