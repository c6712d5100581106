//! What is applied beside a release of a chart: plain objects in the folder of its order, and other releases. That takes
//! findings or their fixes away, and brings none.

use std::cell::LazyCell;

use foldhash::HashSet;

use super::ASK_FOR_BUDGET;
use crate::cluster::{Absent, Cluster};
use crate::finding::Subject;
use crate::lint::project::Found;
use crate::lint::worlds::world::World;
use crate::lint::worlds::{Fate, Worlds};
use crate::lint::{File, Project};
use crate::model::{Body, Object};
use crate::rule::Group;
use crate::source::folder_of;

impl Project<'_> {
    /// Whether what a finding in a release takes for absent is beside that.
    pub(super) fn is_answered_beside(&self, world: &World, built: &Cluster<'_>, (rule, finding): &Found) -> bool {
        let supplies = |absent, other: &Object| built.is_supplied(finding.subject, absent, other);
        let answers = |release: &World| match rule.id {
            "service-selects-nothing" => self.released_beside(release).any(|it| supplies(Absent::Pods, it)),
            _ => each_of_some(self.orders_of(release), |order| {
                self.applied_with(order).any(|it| supplies(Absent::Autoscaler, it))
            }),
        };
        // Values that nobody installs it with stand for all of its releases.
        let by_all = || {
            world.rendering.orders.is_empty()
                && world.rendering.awaits_values
                && each_of_some(self.releases_of(world), answers)
        };
        world.rendering.is_chart
            && ["pdb-blocks-eviction", "service-selects-nothing", "single-replica"].contains(&rule.id)
            && (answers(world) || by_all())
    }

    /// Whether the fix of such a finding may meet something beside any release of the chart: a quota, an autoscaler that leaves
    /// fewer pods than a budget needs, or a canary that gets a budget for the same pods.
    pub(super) fn is_fix_met_beside(&self, world: &World, built: &Cluster<'_>, (rule, finding): &Found) -> bool {
        let has = |is_it: &dyn Fn(&Body) -> bool| self.written_in(self.releases_of(world)).any(|it| is_it(&it.body));
        let names = LazyCell::new(|| {
            self.releases_of(world).flat_map(World::workloads).map(Object::name).collect::<HashSet<_>>()
        });
        let scales_it = |body: &Body| {
            let Body::Autoscaler(autoscaler) = body else { return false };
            let target = autoscaler.target.as_ref().and_then(|target| target.name.known());
            target.is_none_or(|name| names.contains(name.as_str()))
        };
        let is_selected = |other| {
            let mut selectors = built.services().map(|it| it.subject()).chain([finding.subject]);
            selectors.any(|it| built.is_supplied(it, Absent::Pods, other))
        };
        if ASK_FOR_BUDGET.contains(&rule.id) {
            has(&scales_it)
                || self.releases_of(world).flat_map(World::workloads).filter(|it| is_other(world, it)).any(is_selected)
        } else {
            matches!(rule.group, Group::Rollout | Group::Replicas) && has(&limits_pods)
        }
    }

    /// What a chart may be called where it is installed.
    pub(in crate::lint) fn names_of_releases(&self, world: &World) -> Vec<&str> {
        world.rendering.orders.iter().filter_map(|id| self.file(*id)).flat_map(File::names).collect()
    }

    /// Whether each order of a chart has a budget beside it that may guard a workload, whose releases have some names.
    pub(super) fn is_guarded_beside(
        &self,
        world: &World,
        built: &Cluster<'_>,
        workload: Subject,
        releases: &[&str],
    ) -> bool {
        each_of_some(self.orders_of(world), |order| {
            let beside = self.files_in(folder_of(order.source.location()));
            built.may_be_guarded_by(workload, releases, beside.flat_map(|file| &file.objects))
        })
    }

    /// What is written in the folders of the files that order some charts.
    fn written_in<'s>(&'s self, worlds: impl Iterator<Item = &'s World>) -> impl Iterator<Item = &'s Object> {
        let folders: HashSet<&str> = worlds.flat_map(|world| self.folders_of_orders(world)).collect();
        folders.into_iter().flat_map(|folder| self.files_in(folder)).flat_map(|file| &file.objects)
    }

    /// The renderings of a world's chart that somebody orders.
    fn releases_of<'s>(&'s self, world: &'s World) -> impl Iterator<Item = &'s World> {
        let chart =
            |world: &'s World| world.rendering.name.split(" with ").next().filter(|it| *it != ".").unwrap_or("");
        self.charts().filter(move |it| !it.rendering.orders.is_empty() && chart(it) == chart(world))
    }

    /// The workloads of other names that are ordered in the folders of a world's orders.
    fn released_beside<'s>(&'s self, world: &'s World) -> impl Iterator<Item = &'s Object> {
        let folders: HashSet<&str> = self.folders_of_orders(world).collect();
        self.charts()
            .filter(move |other| self.folders_of_orders(other).any(|it| folders.contains(it)))
            .flat_map(World::workloads)
            .filter(move |other| is_other(world, other))
    }

    /// Those objects in the folder of an order that are applied with it, to its namespace.
    fn applied_with<'s>(&'s self, order: &'s File) -> impl Iterator<Item = &'s Object> {
        let text = order.whole_text().filter(|text| text.contains(NAMESPACE));
        let is_there = move |name: &str| text.is_none_or(|text| namespaces_in(text).any(|it| it == name));
        self.files_in(folder_of(order.source.location()))
            .filter(|file| self.fate(file.id) != Some(Fate::LeftOut))
            .flat_map(|file| &file.objects)
            .filter(move |it| it.namespace().is_none_or(is_there))
    }

    fn orders_of<'s>(&'s self, world: &'s World) -> impl Iterator<Item = &'s File> {
        world
            .rendering
            .orders
            .iter()
            .filter(|_| world.rendering.is_chart)
            .filter_map(|id| self.file(*id))
            .filter(|file| file.orders_charts())
    }

    fn folders_of_orders<'s>(&'s self, world: &'s World) -> impl Iterator<Item = &'s str> {
        self.orders_of(world).map(|file| folder_of(file.source.location()))
    }

    fn charts(&self) -> impl Iterator<Item = &World> {
        self.worlds.into_iter().flat_map(Worlds::built).filter(|world| world.rendering.is_chart)
    }
}

/// How `namespace` and `targetNamespace` end.
const NAMESPACE: &str = "amespace: ";

/// The namespaces that the text of an order names.
fn namespaces_in(order: &str) -> impl Iterator<Item = &str> {
    let values = order.split(NAMESPACE).skip(1).map(|rest| rest.trim_start_matches([' ', '"', '\'']));
    values.filter_map(|value| value.split(|it: char| !it.is_alphanumeric() && it != '-').next())
}

fn is_other(world: &World, workload: &Object) -> bool {
    world.workloads().all(|own| own.name() != workload.name())
}

fn limits_pods(body: &Body) -> bool {
    let is_of_pods = |name: &str| ["pods", "cpu", "memory", "gpu", "-storage"].iter().any(|end| name.ends_with(end));
    matches!(body, Body::Quota(quota) if quota.hard.is_empty() || quota.hard.iter().any(|(name, _)| is_of_pods(name)))
}

/// Whether there are any, and something holds for all of them.
fn each_of_some<T>(all: impl Iterator<Item = T>, holds: impl FnMut(T) -> bool) -> bool {
    let mut all = all.peekable();
    all.peek().is_some() && all.all(holds)
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_namespace_is_a_whole_name() {
        let order = "metadata: {namespace: shop-dev}\nspec:\n  targetNamespace: 'till' # ours\n";
        assert_eq!(super::namespaces_in(order).collect::<Vec<_>>(), ["shop-dev", "till"]);
    }
}
