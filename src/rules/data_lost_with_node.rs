use crate::cluster::{Cluster, WorkloadRef};
use crate::finding::Finding;
use crate::source::Span;
use crate::words::{kubectl, list};

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads().filter(WorkloadRef::is_stateful) {
        let Some(folder) = cluster.data_on_nodes(workload) else { continue };
        let Some(members) = cluster.replicas_of(workload).lowest.filter(|members| *members >= 2) else { continue };
        if cluster.keeps_only_copies(workload) {
            continue;
        }
        // A budget holds an upgrade at the second member: it is the last guard of the data.
        if !cluster.certainly_without_budget(workload) || cluster.stray_budget_of(workload).is_some() {
            if cluster.is_live(workload.id) {
                out.push(held(workload, folder, &cluster.nodes_of([workload].into_iter())));
            }
            continue;
        }
        out.push(
            Finding::at(
                workload.object.title(),
                format!(
                    "{} keeps the data of each of its {members} pods on one node, and nothing stops an upgrade that replaces all nodes",
                    workload.title()
                ),
            )
            .label("no PodDisruptionBudget")
            .because(folder, "a folder of one node")
            .help(cluster.guard(workload).0)
            .about(workload.subject()),
        );
    }
}

/// Whoever looks at a cluster wants to know which nodes cannot just be replaced, also where a budget stops that half-way.
fn held(workload: WorkloadRef<'_>, folder: Span, nodes: &[String]) -> Finding {
    let nodes = if nodes.is_empty() { String::new() } else { format!(", {}", list(nodes)) };
    Finding::at(
        workload.object.title(),
        format!(
            "{} keeps the data of each pod on its node{nodes}: a pod whose node is replaced never starts again",
            workload.title()
        ),
    )
    .label("its data does not move")
    .because(folder, "a folder of one node")
    .help(format!("copy the data of each member to a new node before its old one goes, or let nodes reboot in place\n  {} get pods -o wide", kubectl(workload.object)))
    .about(workload.subject())
}
