//! How an update gets past what is in its way, or leaves a pod that answers.

use crate::cluster::{Cluster, Need, Obstacle, RolloutNumbers, ServerSideApplier, StrategyKind, Twice, WorkloadRef};
use crate::model::{Amount, WorkloadKind, kubectl, resource};
use crate::repair::Repair;

/// How an update takes a pod before it starts another one.
const ONE_LESS: &str = "set `maxSurge: 0` and `maxUnavailable: 1`";
/// What that is for, where a second pod might do harm.
const SO_ALONE: &str = ", so that no two of its pods run at once";
/// What it costs a DaemonSet.
const GAP_ON_NODES: &str = ": each node is without its pod for a moment";
/// What is left to say where the old pod has to go first.
const NO_PLACE: &str = "leave it, as long as its anti-affinity and its choice of nodes leave no place for a second pod";

/// Why a strategy alone does not keep two pods apart.
const WITHOUT_FLAGGER: &str = "Flagger starts each version beside its copy, whatever the strategy; only without its \
                               `Canary`, whose deletion stops that copy, ";

/// Who cannot change the type of a strategy by itself.
const ON_SERVER: &str = "with `ServerSideApply=true`, Argo CD";

impl Cluster<'_> {
    /// How an update goes on that waits for a port of a node.
    pub fn free_port(&self, workload: WorkloadRef<'_>, pods: i64) -> (String, Option<Repair>) {
        let stop_first = || Repair::risky("stop the old pod before the new one starts");
        if self.surges_on_nodes(workload) {
            let (numbers, repair) = workload.stop_old_first(stop_first());
            return (format!("set {numbers}{GAP_ON_NODES}"), repair);
        }
        // Its autoscaler counts on more nodes anyway.
        if pods == 1
            && self.most_replicas(workload).is_some_and(|(most, _)| most > 1)
            && !self.is_kept_on_one_node(workload)
        {
            let gap = self.stop_first_advice(workload, "");
            return (format!("keep a node free, or let an autoscaler add one; or put up with a gap: {gap}"), None);
        }
        if pods == 1 && self.needs_more_than_its_port(workload) {
            return (self.stop_first_advice(workload, SO_ALONE), None);
        }
        if pods == 1 {
            // To stop the only pod first would be an outage.
            let gap = self.stop_first_advice(workload, "");
            let help = "let a Service lead to the pod, in place of a port of its node; or put up with a gap";
            return (format!("{help}: {gap}"), None);
        }
        // No strategy starts a pod for which there is no node.
        if self.nodes_with_port_for(workload).is_some_and(|nodes| nodes < pods) {
            return (format!("let its pods run on {pods} nodes or more, or run fewer; then {ONE_LESS}"), None);
        }
        let (numbers, repair) = if self.is_kept_on_one_node(workload) || workload.has_weighted_step() {
            // On one node it brings a gap, which is better than no update.
            let one_by_one = workload.set_rolling(stop_first(), &[("maxSurge", 0), ("maxUnavailable", 1)]);
            (ONE_LESS, one_by_one)
        } else {
            let one_less = Repair::risky("set `maxUnavailable: 1`");
            ("set `maxUnavailable: 1`", workload.set_rolling(one_less, &[("maxUnavailable", 1)]))
        };
        let canary = "use the `canary` strategy with `maxUnavailable: 1`, and without `trafficRouting`";
        let help = if self.strategy_of(workload).keeps_old_pods() { canary } else { numbers };
        (help.to_owned(), repair)
    }

    /// Whether something else than a port of the node speaks against a second pod, for sure or perhaps.
    fn needs_more_than_its_port(&self, workload: WorkloadRef<'_>) -> bool {
        self.obstacles(workload).iter().any(|obstacle| obstacle.port_of_node().is_none())
    }

    /// Whether a workload has one pod, and a second one would do harm.
    pub fn has_to_be_alone(&self, workload: WorkloadRef<'_>) -> bool {
        self.replicas_of(workload).lowest == Some(1)
            && self.may_run_twice(workload).obstacle().is_some_and(|it| it.harms())
    }

    /// What to write for an update that may neither add a pod nor take one. Only `Recreate` waits until the old one is gone.
    pub fn unfreeze_update(&self, workload: WorkloadRef<'_>) -> (String, Option<Repair>) {
        if workload.kind == WorkloadKind::Deployment && self.has_to_be_alone(workload) {
            return (self.advise_recreate(workload, "", SO_ALONE), None);
        }
        let number = self.number_to_raise(workload);
        let help = format!("set `{number}: 1`");
        (help.clone(), workload.set_rolling(Repair::risky(help), &[(number, 1)]))
    }

    /// Which of the two numbers of a rolling update, both 0, is better 1.
    fn number_to_raise(&self, workload: WorkloadRef<'_>) -> &'static str {
        let obstacle = self.may_run_twice(workload).obstacle();
        // That the old pod should stop first is no more than one of the two numbers says.
        match obstacle.filter(|obstacle| !matches!(obstacle.need, Need::Turn)) {
            Some(_) => "maxUnavailable",
            None if self.replicas_of(workload).lowest != Some(1) && self.may_not_surge(workload) => "maxUnavailable",
            None => "maxSurge",
        }
    }

    /// How an update goes on whose pods may not be near one another.
    pub fn apart_advice(&self, workload: WorkloadRef<'_>, pods: i64) -> String {
        if workload.is_per_node() {
            return format!("{ONE_LESS}{GAP_ON_NODES}");
        }
        if pods == 1 && self.may_run_twice(workload).obstacle().is_some() {
            return self.stop_first_advice(workload, SO_ALONE);
        }
        let change = match self.revision_key(workload) {
            Some(key) => format!("add `matchLabelKeys: [{key}]` to the term"),
            None => "move the term to `preferredDuringSchedulingIgnoredDuringExecution`".to_owned(),
        };
        // The term of a running pod keeps new ones away, whatever theirs says.
        if self.strategy_of(workload).keeps_old_pods() {
            return format!(
                "{change}; the old pods keep theirs, so that one update needs spare places, or a gap with `replicas: 0`"
            );
        }
        let gap = if pods == 1 { ", which brings a gap" } else { "" };
        format!("set `maxUnavailable: 1` and `maxSurge: 0`{gap}; to need that for one update only, {change}")
    }

    /// How a Deployment stops its old pods before new ones start, between other words.
    pub(crate) fn advise_recreate(&self, workload: WorkloadRef<'_>, before: &str, after: &str) -> String {
        let is_deployment = workload.kind == WorkloadKind::Deployment;
        let rolling = workload.strategy.rolling.as_ref().filter(|_| is_deployment);
        let remove = if rolling.is_some() { " and remove `rollingUpdate`" } else { "" };
        let hooks = if workload.strategy.has_hooks { " and move its hooks to `recreateParams`" } else { "" };
        let first = if self.relations.flagged.contains(workload.id) { WITHOUT_FLAGGER } else { "" };
        let advice = format!("{before}{first}write `type: Recreate`{remove}{hooks}{after}");
        // A server-side apply takes away what it wrote itself, and leaves the defaults, which nobody owns: `Recreate` forbids
        // them.
        let is_all_written =
            rolling.is_some_and(|rolling| !rolling.max_surge.is_absent() && !rolling.max_unavailable.is_absent());
        if !is_deployment || is_all_written {
            return advice;
        }
        let who = match self.server_side_applier(workload) {
            Some(ServerSideApplier::Flux) => "Flux",
            Some(ServerSideApplier::ArgoCd { .. }) => ON_SERVER,
            // The name of the release, and so that of the object, is not known.
            None if self.is_of_chart(workload.object) && self.syncs_of(workload).is_empty() => {
                return format!(
                    "{advice}; where Helm 4 has installed it, `kubectl patch` has to set the type first, with `rollingUpdate: null`"
                );
            }
            None if self.owner.may_sync_on_server && !self.has_own_sync(workload) => ON_SERVER,
            None if self.is_beside_flux(workload) && !self.has_own_sync(workload) => "Flux, if it applies this,",
            None if self.is_applied_on_server(workload) => "`kubectl apply --server-side`, if it applies this,",
            None => return advice,
        };
        let (kubectl, resource) = (kubectl(workload.object), resource(workload.object));
        let patch = r#"{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}"#;
        let there = if workload.object.namespace().is_some() { "" } else { " this, in its namespace" };
        format!(
            "{advice}; {who} can only change the type after{there}\n  {kubectl} patch {resource} --type merge -p '{patch}'"
        )
    }

    /// How an update lets the old pod go before a new one starts, and what else there is to say.
    pub(super) fn stop_first_advice(&self, workload: WorkloadRef<'_>, after: &str) -> String {
        // `Recreate` would stop all that an autoscaler has started.
        let may_be_many = self.most_replicas(workload).is_some_and(|(most, _)| most > 1)
            && self.obstacles(workload).iter().all(Obstacle::is_of_each_pod);
        let hook = self.containers(workload).filter_map(|it| Some(self.hook_of(it)?.duration.lower.as_secs())).max();
        let stays = hook.min(self.grace_of(workload).map(|grace| grace.duration().as_secs()));
        if let Some(seconds @ 300..) = stays {
            return format!("shorten the hook, by which the old pod stays for {seconds} s, and then {ONE_LESS}{after}");
        }
        match workload.kind {
            WorkloadKind::Deployment | WorkloadKind::DeploymentConfig if !may_be_many => {
                // A rolling update does not wait for the end of the old pod, which still writes.
                let or =
                    if self.sign_of_state(workload).is_some() { String::new() } else { format!(", or {ONE_LESS}") };
                self.advise_recreate(workload, "", &format!("{or}{after}"))
            }
            _ if self.strategy_of(workload).keeps_old_pods() => {
                format!(
                    "use the `canary` strategy without `steps`, `trafficRouting` and what needs a router, and {ONE_LESS}{after}"
                )
            }
            _ => format!("{ONE_LESS}{after}"),
        }
    }

    /// How an update goes on that waits for a device of a node.
    pub fn device_advice(&self, workload: WorkloadRef<'_>, pods: i64) -> String {
        if workload.is_per_node() {
            return format!("{ONE_LESS}{GAP_ON_NODES}");
        }
        // A claim stays on the node of the old pod.
        let is_held = self.held_claims(workload).next().is_some();
        let or = if is_held { "" } else { "; but leave it where one is kept free, or an autoscaler adds a node" };
        if pods == 1 {
            self.stop_first_advice(workload, &format!(", and put up with a gap{or}"))
        } else {
            format!("{ONE_LESS}{or}")
        }
    }

    /// How an update goes on in a full quota, where to `raise` it lets a second pod start.
    pub fn quota_advice(&self, workload: WorkloadRef<'_>, raise: String) -> String {
        let pods = self.replicas_of(workload).lowest;
        if pods == Some(1) && matches!(self.may_run_twice(workload), Twice::No(_)) {
            self.stop_first_advice(workload, SO_ALONE)
        } else if pods > Some(1) && !self.strategy_of(workload).keeps_old_pods() {
            format!("{raise}, or {ONE_LESS}")
        } else {
            raise
        }
    }

    /// How an update that stops all pods first would leave some, if that may be.
    pub fn recreate_advice(&self, workload: WorkloadRef<'_>) -> String {
        let rolling = workload.rolling_type();
        let is_several = self.replicas_of(workload).lowest > Some(1);
        // A pod more may find no room.
        let is_tight = || {
            self.keeps_apart(workload).is_some()
                || self.is_under_quota(workload)
                || self.may_find_no_node(workload)
                || self.uncounted_gpu(workload).is_some()
                || self.listens_on_node(workload)
        };
        let one_by_one = || format!("write `type: {rolling}` and {ONE_LESS}, if two versions may run side by side");
        let obstacle = self.may_run_twice(workload).obstacle();
        let advice = match obstacle.filter(|obstacle| !matches!(obstacle.need, Need::Turn)) {
            _ if self.places_for(workload) == Some(1) => NO_PLACE.to_owned(),
            Some(obstacle) if obstacle.is_of_each_pod() && is_several => one_by_one(),
            None if is_several && is_tight() => one_by_one(),
            Some(obstacle) if is_several => format!("{}, write `type: {rolling}`", obstacle.condition()),
            Some(_) => format!("leave it, unless two pods may run at once: only then `{rolling}` keeps one answering"),
            None => {
                let leads = self.may_have_one_ready(workload).then_some(", and pods that do not lead get Ready, too");
                let mounts = || self.unknown_claim(workload).map(|_| ", and several nodes may mount its claim");
                let has_room =
                    || self.is_under_quota(workload).then_some(", and its ResourceQuota has room for two pods");
                let migrates =
                    || self.migrates(workload).then_some(": the old one then works on the migrated database");
                let fits = || self.may_find_no_node(workload).then_some(", and a node has room for a second pod");
                let more = leads.or_else(mounts).or_else(has_room).or_else(migrates).or_else(fits).unwrap_or("");
                format!("write `type: {rolling}`, if two versions may run side by side{more}")
            }
        };
        let hooks = "; its hooks then belong in `rollingParams`, which has `pre` and `post`, but no `mid`";
        advice + if workload.strategy.has_hooks { hooks } else { "" }
    }

    /// How a bare Pod gives way to a Deployment.
    pub fn controller_advice(&self, pod: WorkloadRef<'_>) -> String {
        const FOR_ONCE: &[&str] =
            &["import", "init", "job", "migrate", "migration", "reset", "restore", "seed", "setup"];
        let step = match self.may_run_twice(pod).obstacle() {
            None => {
                "put its labels, annotations and spec into the template of a Deployment, and delete the Pod once the new one is Ready"
            }
            // By default an update starts the new pod first.
            Some(_) => {
                "put its labels, annotations and spec into the template of a Deployment with `strategy: {type: Recreate}`; delete the Pod first, which an apply leaves running"
            }
        };
        let is_called_for_once = pod.object.name().split('-').any(|word| FOR_ONCE.contains(&word));
        if self.store_in_pod(pod).is_some() {
            after_saving(step)
        } else if is_called_for_once && self.exposure_of(pod).is_none() {
            format!("if it is to run once, make it a Job, as a Deployment would repeat its work; else {step}")
        } else {
            step.to_owned()
        }
    }

    /// How the pods of a controller that elects no leader cease to act at once.
    pub fn election_advice(&self, workload: WorkloadRef<'_>, pods: i64) -> String {
        let elect = if self.is_told_not_to_elect(workload) {
            "switch its leader election on"
        } else {
            "add `--leader-elect`, or the older `--enable-leader-election`, if the program knows it"
        };
        let elect = format!("{elect}, with the right to get, create and update `leases`");
        let is_scaled = self.most_replicas(workload).is_some_and(|(most, _)| most > 1);
        if pods == 1 && !is_scaled {
            return self.advise_recreate(workload, &format!("{elect}, or "), " for its single pod");
        }
        let without = match (is_scaled, self.fewest_for_budgets(workload) > Some(1)) {
            (true, true) => " without its autoscaler and its budget",
            (true, false) => " without its autoscaler",
            (false, true) => " without its budget",
            (false, false) => "",
        };
        let one = format!("{elect}, or run one pod{without}");
        if workload.is_stateful() || self.strategy_of(workload) == StrategyKind::Recreate {
            return one;
        }
        self.advise_recreate(workload, &format!("{one} and "), "")
    }

    /// Whether it may be that only the leader among the pods of a workload is Ready.
    pub(super) fn may_have_one_ready(&self, workload: WorkloadRef<'_>) -> bool {
        let is_probed = self.containers(workload).any(|container| container.readiness.is_some());
        let waits = || self.services_of(workload).any(|service| self.has_to_be_reached_unready(service));
        is_probed && (self.elects_leader(workload) || waits() || self.may_ask_for_lead(workload))
            || self.has_only_leader_ready(workload)
    }

    /// How a rolling update that may stop all pods leaves one: in words, and as a change.
    pub fn keep_one(&self, workload: WorkloadRef<'_>, numbers: &RolloutNumbers) -> (String, Option<Repair>) {
        let alone = numbers.replicas == 1;
        let written = workload.strategy.rolling.as_ref().and_then(|rolling| rolling.max_unavailable.known());
        let one_less = || {
            // Each pod that a full quota refuses makes the ReplicaSet wait longer before it tries again.
            if numbers.surge > 1 && self.is_under_quota(workload) {
                let numbers = [("maxSurge", 0), ("maxUnavailable", 1)];
                return (ONE_LESS.to_owned(), workload.set_rolling(Repair::risky(ONE_LESS), &numbers));
            }
            let words = "set `maxUnavailable: 1`".to_owned();
            let repair = workload.set_rolling(Repair::risky(words.as_str()), &[("maxUnavailable", 1)]);
            (words, repair)
        };
        match self.may_run_twice(workload).obstacle() {
            _ if alone && self.places_for(workload) == Some(1) => (NO_PLACE.to_owned(), None),
            None if alone && workload.strategy.is_in_place_only => {
                let field = self.autoscalers_of(workload).next().map_or("replicas", |it| it.minimum_field().1);
                (format!("if two pods may run at once, set `{field}: 2` and `maxUnavailable: 1`"), None)
            }
            // The update would wait for a second one to be Ready.
            _ if !alone && self.may_have_one_ready(workload) => {
                ("set `maxUnavailable: 1`, if pods that do not lead get Ready, too".to_owned(), None)
            }
            // So far no new pod runs beside an old one.
            _ if !alone && self.may_mind_old_version(workload) => (
                "set `maxUnavailable: 1`, if the old version works beside the new one, and on its data".to_owned(),
                None,
            ),
            None if !alone && (numbers.surge == 0 || self.may_lack_room(workload)) => one_less(),
            // Several pods may still go one by one.
            Some(_) if !alone => one_less(),
            Some(obstacle) if matches!(obstacle.need, Need::Turn) => {
                let room = if self.is_under_quota(workload) { "its ResourceQuota has" } else { "there is" };
                (
                    format!(
                        "set `maxUnavailable: 0` and `maxSurge: 1`, if two pods may run at once, and {room} room for them"
                    ),
                    None,
                )
            }
            Some(obstacle) if matches!(obstacle.need, Need::Folder(_)) && workload.kind == WorkloadKind::Deployment => {
                (self.advise_recreate(workload, "", ": only that waits until the old server has ended"), None)
            }
            Some(_) => {
                let surge = if numbers.surge == 0 { " with `maxSurge: 1`" } else { "" };
                let then = format!("only then `maxUnavailable: 0`{surge} keeps one answering");
                (format!("leave it, unless two pods may run at once: {then}"), None)
            }
            // An old pod has to go before a new one may take its place.
            None if self.keeps_apart(workload).is_some() => {
                let apart =
                    "set `maxUnavailable: 0` and `maxSurge: 1`, if there is always room for a pod apart from the first";
                if alone { (apart.to_owned(), None) } else { one_less() }
            }
            None if alone && self.migrates(workload) => (
                "set `maxUnavailable: 0` and `maxSurge: 1`, if the old version works on the migrated database"
                    .to_owned(),
                None,
            ),
            // Who forbids a pod more may have no room for it, and the update would wait for ever.
            None if numbers.surge == 0 || self.is_under_quota(workload) || self.may_find_no_node(workload) => {
                ("set `maxUnavailable: 0` and `maxSurge: 1`, if there is always room for one more pod".to_owned(), None)
            }
            // Nobody writes that but to have the old pod out of the way.
            None if alone && written == Some(&Amount::Percent(100)) => {
                ("set `maxUnavailable: 0`, if two pods may run at once, and there is room for them".to_owned(), None)
            }
            None => {
                let words = "set `maxUnavailable: 0`";
                // Two of its pods have never had to be ready at once, and no manifest tells all that may be in the way.
                let repair = if alone { Repair::risky(words) } else { Repair::safe(words) };
                (words.to_owned(), workload.set_rolling(repair, &[("maxUnavailable", 0)]))
            }
        }
    }
}

/// A step that replaces the pod which data are in, with what has to come before it.
pub(crate) fn after_saving(step: &str) -> String {
    format!(
        "first save the data outside of the pod, by a dump or a snapshot to load afterwards, for the change deletes them with it; then {step}"
    )
}
