use crate::cluster::{Cluster, Even, Floor};
use crate::finding::{Finding, Severity};
use crate::repair::Repair;

pub(super) fn check(cluster: &Cluster, out: &mut Vec<Finding>) {
    for workload in cluster.workloads() {
        let Some(quorum) = cluster.quorum_of(workload) else { continue };
        let members = quorum.members;
        let autoscaler = match cluster.replicas_of(workload).floor {
            Floor::Autoscaler(autoscaler) => Some(autoscaler),
            _ => None,
        };
        // It may start another one, but until then two are too few.
        let varies = autoscaler.is_some_and(|autoscaler| members != 2 || autoscaler.minimum() != Some(2));
        if members < 2 || members % 2 != 0 || varies || quorum.has_observers {
            continue;
        }
        let (place, field) =
            autoscaler.map_or((workload.replicas.place(), "replicas"), |autoscaler| autoscaler.minimum_field());
        let (harm, label) = if members == 2 {
            let end = if quorum.leaves { "a crash" } else { "each restart" };
            (format!("{end} of either stops the group"), "no member may fail".to_owned())
        } else {
            let less = members - 1;
            (format!("{members} tolerate no more failures than {less}"), format!("{} may fail", quorum.tolerates))
        };
        let hidden = cluster.hidden_list_of_members(workload);
        let unless = if hidden.is_some() { ", unless their list has others" } else { "" };
        let finding = Finding::at(
            place.unwrap_or_else(|| workload.head()),
            format!("{} has {members} voting {} members: {harm}{unless}", workload.title(), quorum.system),
        )
        .label(label)
        .about(workload.subject());
        let is_sealed = cluster.starts_sealed(workload);
        let mut finding = if quorum.arbiter {
            finding.help(format!("remove the arbiter: without it {} members vote", members - 1))
        } else {
            let advice = format!("set `{field}: {}`", members + 1);
            let is_apart = cluster.keeps_apart(workload).is_some();
            if let Some(list) = cluster.list_of_members(workload, members) {
                let added = format!("{}-{members}", workload.object.name());
                let then = if cluster.keeps_list_of_members(workload) {
                    "only for a new group: one that runs may not start with another list, and has to be migrated"
                } else {
                    "a group that runs may have to admit it by a command"
                };
                finding
                    .because(list, format!("lists the members, without `{added}`"))
                    .help(format!("{advice}, and add `{added}` to the list of members first; {then}"))
            } else if let Some(list) = hidden {
                finding
                    .because(list, "lists the members")
                    .help(format!("{advice}, and add the new one to the list of members first, unless that has others"))
            } else if let Some(size) = cluster.size_of_group(workload, members) {
                finding
                    .because(size, "says how many they are")
                    .help(format!("{advice}, and tell the members that number"))
            } else if let Some(script) = cluster.loop_over_members(workload) {
                finding
                    .because(script, "may list the members")
                    .help(format!("{advice}, and see that its script counts the new one among the members"))
            } else if is_apart || quorum.admits.is_some() || is_sealed {
                let when = if is_apart { ", once there is a place for it apart from the others" } else { "" };
                let admit = |command| format!(", and admit the new pod by `{command}`, unless it joins by itself");
                finding.help(format!("{advice}{when}{}", quorum.admits.map_or_default(admit)))
            } else if cluster.may_list_members_in_file(workload) {
                finding.help(format!("{advice}; if a mounted file lists the members, add the new one there first"))
            } else {
                let repair = autoscaler.is_none().then(|| Repair::risky(advice.as_str()));
                let repair = repair.and_then(|repair| workload.set_in_spec(repair, field, members + 1));
                finding.help(advice).repair(repair)
            }
        };
        if is_sealed {
            finding.help = finding.help.map(|help| format!("{help}; then unseal it"));
        }
        if !quorum.arbiter && cluster.lacks_volumes_for(workload, members + 1) {
            finding.help = finding.help.map(|help| format!("{help}; first add a PersistentVolume for the new pod"));
        }
        if let Some(budget) = cluster.budget_too_loose_for(workload, members + 1).filter(|_| !quorum.arbiter) {
            let step = format!("make `maxUnavailable: 1` the only amount of {}", budget.title());
            finding.help = finding.help.map(|help| format!("{help}; then {step}, or it lets a majority go"));
        }
        out.push(match quorum.even {
            _ if quorum.needs_all() && hidden.is_none() => finding.severity(Severity::Error),
            Even::Warning => finding,
            Even::Groups | Even::Info => finding.severity(Severity::Info),
        });
    }
}
