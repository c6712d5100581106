//! Kustomizations that are applied side by side to one namespace: what one lacks may be in another one, as budgets that a
//! platform keeps for all. That takes findings away or changes their help, and brings none.

use std::sync::OnceLock;

use foldhash::HashMap;

use crate::cluster::{Absent, Cluster, MOST_BESIDE, Purpose, are_other_places};
use crate::finding::{Finding, Subject};
use crate::lint::Project;
use crate::lint::project::Found;
use crate::lint::worlds::Worlds;
use crate::lint::worlds::world::World;
use crate::model::{Body, Object};
use crate::rule::Rule;

/// What the findings of rules take for absent.
const ASSUMED: &[(&str, Absent)] = &[
    ("autoscaler-target-missing", Absent::Target),
    ("data-lost-with-node", Absent::Budget),
    ("missing-pdb", Absent::Budget),
    ("pdb-blocks-eviction", Absent::Autoscaler),
    ("pdb-blocks-eviction", Absent::Pods),
    ("pdb-selects-nothing", Absent::Pods),
    ("quorum-pdb-too-loose", Absent::Budget),
    ("selector-volatile-label", Absent::Version),
    ("service-selects-nothing", Absent::Pods),
    ("service-selects-version", Absent::Version),
    ("single-replica", Absent::Autoscaler),
];

/// Those of one rule.
pub(super) fn assumed_by(rule: &Rule) -> impl Iterator<Item = Absent> {
    ASSUMED.iter().filter(|(id, _)| *id == rule.id).map(|(_, absent)| *absent)
}

/// Objects of one kind by their namespaces, each with its world.
type ByNamespace<'w> = HashMap<&'w str, Vec<(&'w World, &'w Object)>>;

/// All that kustomizations build.
pub(in crate::lint) struct Fellows<'w> {
    worlds: Option<&'w Worlds>,
    /// For each kind of absence; made when first asked for.
    objects: [OnceLock<ByNamespace<'w>>; Absent::COUNT],
}

impl<'w> Fellows<'w> {
    pub(in crate::lint) fn new(worlds: Option<&'w Worlds>) -> Self {
        Self { worlds, objects: Default::default() }
    }

    /// Whether another kustomization has what a finding in a world takes for absent.
    pub(super) fn answer(&self, world: &World, cluster: &Cluster<'_>, (rule, finding): &Found) -> bool {
        if rule.id == "object-rejected" {
            return self.worlds.is_some_and(|worlds| worlds.is_completed_elsewhere(world, finding.span));
        }
        assumed_by(rule).any(|absent| {
            self.have(world, cluster, finding.subject, absent, |it| cluster.is_supplied(finding.subject, absent, it))
        })
    }

    /// Whether a kustomization has what a finding in a plain file takes for absent. One with the same workload
    /// takes the file's place.
    pub(in crate::lint) fn answer_plain(&self, project: &Project<'_>, rule: &Rule, finding: &Finding) -> bool {
        let (cluster, subject) = (&project.cluster, finding.subject);
        let Some(file) = cluster.file_of(subject).and_then(|id| project.file(id)) else { return false };
        let is_beside = |other: &World| {
            // As they are written, too: the build may give them a prefix.
            let written = other.rendering.inputs.iter().filter_map(|id| project.file(*id)).flat_map(|it| &it.objects);
            let written = written.filter(|it| matches!(it.body, Body::Workload(_))).map(Object::name);
            !other.rendering.inputs.contains(&file.id)
                && !are_other_places(file.source.within_project(), other.name_in_project())
                && Purpose::of(&other.file.source) <= Purpose::of(&file.source)
                && !workloads(other).chain(written).any(|name| cluster.is_about_one_called(finding, name))
        };
        assumed_by(rule).any(|absent| {
            self.in_namespace(cluster, subject, absent)
                .any(|(other, object)| cluster.is_supplied(subject, absent, object) && is_beside(other))
        })
    }

    /// Whether the fix of a finding would add a budget that another kustomization has, select its pods, or let them pass a
    /// webhook unasked.
    pub(super) fn meet_fix(&self, world: &World, cluster: &Cluster<'_>, (rule, finding): &Found) -> bool {
        let subject = finding.subject;
        match rule.id {
            // Whoever applies two versions of one workload in turn keeps the budgets of both, which together allow no eviction.
            "missing-pdb" => self.in_namespace(cluster, subject, Absent::Budget).any(|(other, object)| {
                cluster.is_supplied(subject, Absent::Budget, object)
                    && world.rendering.inputs.is_disjoint(&other.rendering.inputs)
                    && !are_other_places(world.name_in_project(), other.name_in_project())
            }),
            "spread-counts-drained-nodes" => self
                .have(world, cluster, subject, Absent::Budget, |it| cluster.is_supplied(subject, Absent::Budget, it)),
            "webhook-blocks-itself" => {
                cluster.all_workloads().any(|it| self.have(world, cluster, it.subject(), Absent::Pods, |_| true))
            }
            "pdb-rejected" | "pdb-selects-nothing" => cluster.workloads_concerned(finding).any(|it| {
                [Absent::Budget, Absent::Pods].into_iter().any(|kind| self.may_supply(world, cluster, it, kind))
            }),
            "service-selects-nothing" => {
                cluster.workloads_concerned(finding).any(|it| self.may_supply(world, cluster, it, Absent::Pods))
            }
            "service-selects-version" => self.may_supply(world, cluster, subject, Absent::Version),
            _ => false,
        }
    }

    /// Whether one may have what is absent for a subject, whatever environment it is called after: a canary or a preview has
    /// other names so as to run in the same namespace.
    fn may_supply(&self, world: &World, cluster: &Cluster<'_>, subject: Subject, kind: Absent) -> bool {
        self.in_namespace(cluster, subject, kind).any(|(other, object)| {
            !std::ptr::eq(world, *other) && cluster.is_supplied(subject, kind, object) && !share_workload(world, other)
        })
    }

    /// Whether one has such an object in the namespace of a subject.
    fn have(
        &self,
        world: &World,
        cluster: &Cluster<'_>,
        subject: Subject,
        kind: Absent,
        is_it: impl Fn(&Object) -> bool,
    ) -> bool {
        self.in_namespace(cluster, subject, kind).any(|(other, object)| is_it(object) && are_fellows(world, other))
    }

    /// A workload of another kustomization whose pods a new budget would select as well, such as a canary.
    pub(super) fn selected_too(&self, world: &World, cluster: &Cluster<'_>, subject: Subject) -> Option<&'w Object> {
        let found = self.in_namespace(cluster, subject, Absent::Pods).find(|(other, object)| {
            !std::ptr::eq(world, *other)
                && cluster.is_supplied(subject, Absent::Pods, object)
                && workloads(world).all(|name| name != object.name())
                && !are_other_places(world.name_in_project(), other.name_in_project())
        });
        found.map(|(_, object)| *object)
    }

    /// What to do about a workload's claims, if one of another kustomization holds one of them on its node.
    pub(super) fn claim_advice(&self, world: &World, cluster: &Cluster<'_>, subject: Subject) -> Option<String> {
        self.in_namespace(cluster, subject, Absent::Pods).find_map(|(other, object)| {
            let advice = cluster.claim_advice_beside(subject, object, |claim| has_claim_for_one_node(other, claim));
            advice.filter(|_| are_fellows(world, other))
        })
    }

    /// The objects in the namespace of a subject that may be what is absent, each with its world.
    fn in_namespace(
        &self,
        cluster: &Cluster<'_>,
        subject: Subject,
        absent: Absent,
    ) -> impl Iterator<Item = &(&'w World, &'w Object)> {
        let all = cluster.namespace_of_subject(subject).and_then(|it| self.that_may_be(absent)?.get(it));
        all.into_iter().flatten().take(MOST_BESIDE)
    }

    fn that_may_be(&self, absent: Absent) -> Option<&ByNamespace<'w>> {
        Some(self.objects.get(absent as usize)?.get_or_init(|| {
            let mut found = ByNamespace::default();
            for world in self.worlds.into_iter().flat_map(Worlds::built).filter(|world| !world.rendering.is_chart) {
                let objects = world.file.objects.iter().filter(|object| absent.may_be(object));
                for (namespace, object) in objects.filter_map(|it| Some((it.namespace()?, it))) {
                    found.entry(namespace).or_default().push((world, object));
                }
            }
            found
        }))
    }
}

/// Whether two worlds may be applied together. Those that share a workload or a file take one another's place.
fn are_fellows(one: &World, other: &World) -> bool {
    !share_workload(one, other)
        && one.rendering.inputs.intersection(&other.rendering.inputs).all(|id| one.rendering.orders.contains(id))
        && !are_other_places(one.name_in_project(), other.name_in_project())
        && Purpose::of(&other.file.source) <= Purpose::of(&one.file.source)
}

fn share_workload(one: &World, other: &World) -> bool {
    workloads(one).any(|name| workloads(other).any(|theirs| theirs == name))
}

fn workloads(world: &World) -> impl Iterator<Item = &str> {
    world.workloads().map(Object::name)
}

fn has_claim_for_one_node(world: &World, name: &str) -> bool {
    world.file.objects.iter().filter(|it| it.name() == name).any(|it| match &it.body {
        Body::Claim(claim) => {
            claim.access_modes.iter().all(|mode| mode.known().is_some_and(|it| it == "ReadWriteOnce"))
        }
        _ => false,
    })
}
