//! What an upgrade does to those who need the pods: what is lost for good, who is away, whose requests are cut.

use std::collections::BTreeMap;

use super::{Adviser, duration};
use crate::cluster::Reach;
use crate::simulate::forecast::Item;
use crate::simulate::places::Why;
use crate::simulate::state::{Makes, Time, Workload};
use crate::simulate::table::number;
use crate::simulate::upgrade::Play;
use crate::words::count;

/// Whether clients find nobody behind a workload for a while, or members that vote have no majority.
pub(in crate::simulate) fn is_away(workload: &Workload, id: u32, play: &Play) -> bool {
    let ready = &play.last.workloads[id];
    let is_lost = workload.makes == Makes::Nothing
        || play.last.homeless.contains_key(&id)
        || workload.shuts_itself_out && ready.now == 0;
    // Others may answer for it.
    let is_missed = || workload.services.iter().any(|service| play.last.services[*service].was_away());
    ready.was_away() && !is_lost && (workload.quorum > 1 || is_missed())
}

impl Adviser<'_> {
    /// What is lost for good, or does not come back.
    pub(in crate::simulate) fn lost(&self, play: &Play) -> Vec<Item> {
        let state = &self.model.state;
        let mut lost = Vec::new();
        for (id, workload) in state.workloads.rows() {
            let ready = &play.last.workloads[id];
            let item = |what: String, advice: String, rule| {
                let place = self.place_of(id);
                Item { name: workload.short(), what, advice, rule, place }
            };
            if workload.makes == Makes::Nothing && ready.before > 0 && ready.now == 0 {
                let advice = self.workload(id, |cluster, pod| Some(cluster.controller_advice(pod)));
                lost.push(item("nothing recreates this Pod".to_owned(), advice.unwrap_or_default(), "bare-pod"));
            } else if play.last.failed.contains(&id) {
                let advice = "wait until it has ended, or raise its `backoffLimit`";
                lost.push(item("it is cut off, and may not try again".to_owned(), advice.to_owned(), ""));
            } else if workload.shuts_itself_out && ready.before > 0 && ready.now == 0 {
                let found = self.blocking(id);
                let webhook = found.as_ref().map_or("", |(webhook, _)| webhook.as_str());
                let once = if ready.before == 1 { "its only pod is gone" } else { "all its pods are gone" };
                let what = format!("once {once}, webhook `{webhook}` refuses every new pod, also its own");
                lost.push(item(what, found.map_or_default(|(_, advice)| advice), "webhook-blocks-itself"));
            } else if let Some(homeless) = play.last.homeless.get(&id) {
                let (advice, rule) = self.room_for(id, &homeless.why);
                let is_lost = homeless.why.contains(&Why::Volume) && workload.needs.own_volumes.contains(&Reach::Node);
                let missing = ready.before.saturating_sub(ready.now).max(homeless.pods);
                let all = ready.before.max(missing);
                let pods = if missing == all { count(all, "pod") } else { format!("{missing} of {all} pods") };
                lost.push(if is_lost {
                    item(format!("the data of {pods} stay behind on old nodes"), advice, rule)
                } else {
                    item(format!("no node for {pods}: {}", self.said(id, &homeless.why)), advice, rule)
                });
            }
        }
        lost
    }

    /// Whose clients find nobody for a while, the longest first.
    pub(in crate::simulate) fn away(&self, play: &Play) -> Vec<Item> {
        let state = &self.model.state;
        let mut away: Vec<(Time, Item)> = Vec::new();
        for (id, workload) in state.workloads.rows() {
            let ready = &play.last.workloads[id];
            if !is_away(workload, id, play) {
                continue;
            }
            let longest = ready.longest_away(play.takes);
            let times = ready.away.len() + usize::from(ready.none_since.is_some());
            let often = if times > 1 { format!(", {times} times") } else { String::new() };
            let quorum = self.workload(id, |cluster, found| {
                let quorum = cluster.quorum_of(found).filter(|_| ready.least > 0)?;
                Some((quorum.system, cluster.majority_advice(found)))
            });
            if let Some((system, advice)) = quorum {
                let Workload { quorum, .. } = workload;
                let left = format!("{} of {} members ready", ready.least, ready.before);
                let what = format!("{left}, and {system} needs {quorum}: away for about {}{often}", duration(longest));
                let (name, place) = (workload.short(), self.place_of(id));
                away.push((longest, Item { name, what, advice, rule: "quorum-pdb-too-loose", place }));
                continue;
            }
            let what = format!("{}, away for about {}{often}", count(ready.before, "pod"), duration(longest));
            let is_single = ready.before == 1;
            let advice = self.workload(id, |cluster, workload| {
                Some(if is_single { cluster.company_advice(workload) } else { cluster.guard(workload).0 })
            });
            let place = self.place_of(id);
            let rule = if is_single { "single-replica" } else { "missing-pdb" };
            away.push((
                longest,
                Item { name: workload.short(), what, advice: advice.unwrap_or_default(), rule, place },
            ));
        }
        away.sort_by(|a, b| b.0.cmp(&a.0).then_with(|| a.1.name.cmp(&b.1.name)));
        away.into_iter().map(|(_, item)| item).collect()
    }

    /// The webhook that new pods of a workload have to pass though only they answer it, and how they get past it.
    fn blocking(&self, id: u32) -> Option<(String, String)> {
        self.workload(id, |cluster, workload| {
            let found = cluster.self_blocking_webhooks().find(|found| found.workload.id == workload.id)?;
            Some((found.webhook.name.known().cloned().unwrap_or_default(), found.exemption()))
        })
    }

    /// Whose requests are cut each time a pod moves, as it stops while Services still send to it.
    pub(in crate::simulate) fn cut(&self, play: &Play) -> Vec<Item> {
        let origins = self.model.workloads.iter().enumerate();
        let ids: BTreeMap<(usize, u32), u32> =
            origins.map(|(id, origin)| ((origin.applied, origin.id), number(id))).collect();
        let mut cut: BTreeMap<u32, Item> = BTreeMap::new();
        for (place, applied) in self.applied.iter().enumerate() {
            let cluster = applied.cluster();
            for (container, exposure) in cluster.exposed_containers() {
                let Some(&id) = ids.get(&(place, container.workload.id)) else { continue };
                // Who is away loses them all.
                let workload = &self.model.state.workloads[id];
                let is_gone = play.last.workloads[id].now == 0;
                let is_worse = is_gone || play.last.workloads[id].before == 0 || is_away(workload, id, play);
                if is_worse || exposure.service.is_udp() || cut.contains_key(&id) || !cluster.stops_too_early(container)
                {
                    continue;
                }
                let service = exposure.service.title();
                let what = format!(
                    "container `{}` gets SIGTERM at once, while {service} still sends it requests",
                    container.name()
                );
                let spot = container.hook_place().unwrap_or_else(|| container.title());
                let origin = self.model.workloads.get(id as usize);
                cut.insert(
                    id,
                    Item {
                        name: workload.short(),
                        what,
                        advice: cluster.delay_advice(container),
                        rule: "missing-prestop-delay",
                        place: self.place(origin, spot, container.workload.object),
                    },
                );
            }
        }
        cut.into_values().collect()
    }
}
