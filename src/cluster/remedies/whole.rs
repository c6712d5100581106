//! What a workload is after a repair: whether two of its pods then run at once that may not, and how bad it is when an
//! update stops all of them.

use crate::cluster::relations::loose::OF_RELEASE;
use crate::cluster::{Cluster, Need, Of, StrategyKind, Twice, WorkloadRef};
use crate::finding::{Severity, Subject};
use crate::model::{
    Amount, Autoscaler, Field, Problem, ProblemKind, REQUIRED, Rolling, Spanned, Strategy, Workload, WorkloadKind,
};
use crate::repair::{Applicability, Change, Repair, Target, Value};
use crate::source::Span;

/// Source: kustomize-controller `docs/spec/v1/kustomizations.md`, "Force".
const FORCE: &str = "kustomize.toolkit.fluxcd.io/force";

impl WorkloadRef<'_> {
    /// Whether Flux deletes it and makes it again where the API server refuses a change.
    pub fn is_made_anew_by_flux(&self) -> bool {
        self.object.metadata.annotations.value(FORCE).is_some_and(|it| it.eq_ignore_ascii_case("enabled"))
    }
}

impl Cluster<'_> {
    /// How bad it is that an update stops all pods of a workload before a new one is ready, however its manifest brings
    /// that about; `None` where nobody calls them.
    pub fn gap_severity(&self, workload: WorkloadRef<'_>, pods: i64) -> Option<Severity> {
        let twice = self.may_run_twice(workload);
        let has_to_be = match &twice {
            Twice::Yes => false,
            Twice::No(obstacle) => pods == 1 || !obstacle.is_of_each_pod(),
            // That is the outage itself.
            Twice::Unknown(obstacle) => !matches!(obstacle.need, Need::Turn),
        };
        let exposed = self.exposure_of(workload).is_some();
        // Several pods with a port are there for somebody. Operators have one, for whoever asks how they are.
        let may_serve = || self.containers(workload).any(|container| self.may_be_exposed(container));
        if !exposed && (!may_serve() || self.elects_leader(workload) || workload.takes_work()) {
            return None;
        }
        // Where only the leader gets Ready, no other update would end.
        let takes_turns = self.elects_leader(workload)
            && self.may_have_one_ready(workload)
            && self.services_of(workload).all(|service| self.is_inside(service))
            || self.has_only_leader_ready(workload);
        let has_to_be =
            has_to_be || self.takes_one_version(workload) && self.strategy_of(workload) == StrategyKind::Recreate;
        Some(match (exposed, pods) {
            _ if has_to_be || takes_turns || self.has_running_peer(workload) || self.has_other_colour(workload) => {
                Severity::Info
            }
            (true, 2..) if matches!(twice, Twice::Yes) => Severity::Error,
            (_, 2..) => Severity::Warning,
            // Who has one pod and says that it stops first mostly knows.
            (true, _) if self.wish_for_several(workload.subject()).is_some() => Severity::Warning,
            _ => Severity::Info,
        })
    }

    /// Whether each update of a workload stops a pod before it starts the next one of that name.
    pub fn replaces_in_place(&self, workload: WorkloadRef<'_>) -> bool {
        workload.is_stateful() && self.strategy_of(workload) != StrategyKind::OnDelete
    }

    /// What takes the only pod of a workload away, as the subject of a sentence. Other kinds start the new pod first, or say
    /// elsewhere that they do not.
    pub fn what_stops_only_pod(&self, workload: WorkloadRef<'_>) -> &'static str {
        if self.replaces_in_place(workload) {
            "each update, and a drained or lost node,"
        } else {
            "a drained or lost node"
        }
    }

    /// Whether something is a bare Pod or a Job: once it exists, the API server refuses nearly any change of its pod.
    pub(crate) fn is_unchangeable(&self, subject: Subject) -> bool {
        let workload = subject.object().and_then(|id| self.workload(id));
        workload.is_some_and(|it| matches!(it.kind, WorkloadKind::Pod | WorkloadKind::Job))
    }

    /// Whether Flux, Argo CD or Helm would apply such a change to what exists, and stop at its refusal.
    pub(crate) fn stalls_delivery(&self, subject: Subject) -> bool {
        const ANEW: &[&str] = &["argocd.argoproj.io/hook", "helm.sh/hook", FORCE];
        let stays = |workload: WorkloadRef<'_>| {
            let metadata = &workload.object.metadata;
            metadata.generate_name.is_absent() && ANEW.iter().all(|key| metadata.annotations.get(key).is_none())
        };
        let is_upgraded = |it: WorkloadRef<'_>| self.is_of_chart(it.object) && it.time_to_live.is_absent();
        let workload = subject.object().and_then(|id| self.workload(id));
        workload.is_some_and(|it| stays(it) && (self.is_delivered() || is_upgraded(it)))
    }

    /// Whether a repair may be offered for what it makes of a workload as a whole: no second pod where there may be but
    /// one, no update that stops all pods where none did, and none that may wait for ever.
    pub(crate) fn bears(&self, repair: &Repair) -> bool {
        let harms = |it: &Change| self.is_misspelled(it) || self.starts_refused_update(it);
        if repair.changes.iter().any(harms) || self.spells_harm(repair) {
            return false;
        }
        let settings: Vec<Setting<'_>> = repair.changes.iter().flat_map(settings).collect();
        let Some(place) = settings.first().map(|setting| setting.base) else { return true };
        // Nobody knows what a release will be called.
        if self.awaits_values && settings.iter().any(|setting| OF_RELEASE.contains(&setting.key)) {
            return false;
        }
        let scales = settings.iter().any(|setting| setting.key.starts_with("minReplica"));
        let workload = if scales { self.workload_scaled_at(place) } else { self.workload_at(place) };
        let Some(workload) = workload else { return true };
        // Most repairs change none of these, and a workload is long.
        if !settings.iter().any(|setting| setting.part(&workload.strategy).is_some()) {
            return true;
        }
        let mut body = workload.body.clone();
        let mut least = None;
        for setting in &settings {
            setting.apply(&mut body, &mut least);
        }
        let after = Of { id: workload.id, object: workload.object, body: &body };
        let replicas = self.replicas_of(workload);
        let pods = replicas.lowest.max(replicas.declared).unwrap_or(1).max(1);
        let pods_after = least.max(body.replicas.known().copied()).unwrap_or(pods).max(1);
        let more = self.at_once(after, pods_after) > self.at_once(workload, pods);
        // One pod that stops first may be meant. Several that all do are an outage.
        let is_new = !self.drops_all(workload, pods) || pods_after > pods;
        let gap = if workload.is_per_node() {
            body.strategy.rolling.as_ref().is_some_and(|it| it.max_unavailable.known() == Some(&Amount::Percent(100)))
        } else {
            self.drops_all(after, pods_after) && is_new
        };
        let gap = gap || self.several_down(after).is_some() && self.several_down(workload).is_none();
        // An update that keeps a pod waits for another one to be there, and to be Ready.
        let keeps_one = self.drops_all(workload, pods) && !self.drops_all(after, pods_after);
        let needs_a_node = || {
            self.keeps_apart(workload).is_some()
                && self.rollout_at(after, pods_after).is_some_and(|it| it.unavailable == 0)
        };
        let has_no_room = || {
            self.may_run_twice(workload).obstacle().is_some()
                || self.is_under_quota(workload)
                || self.may_find_no_node(workload)
                || self.unknown_claim(workload).is_some()
                || self.counts_on_domains(workload)
                || self
                    .places_for(workload)
                    .map_or_else(needs_a_node, |places| places < self.at_once(after, pods_after))
        };
        let is_tight =
            || self.may_find_no_node(workload) || self.is_under_quota(workload) || self.counts_on_domains(workload);
        // The second pod would be evicted with the first, or be held there by a budget.
        let is_crowded = pods_after > pods && self.has_to_share_a_node(workload);
        let stays_pending = pods_after > pods && self.lacks_volumes_for(workload, pods_after);
        let has_no_other_node = || self.may_shun_old_pods(workload) && self.is_kept_on_one_node(workload);
        let waits = keeps_one && (self.may_have_one_ready(workload) || pods == 1 && is_tight() || has_no_other_node())
            || self.has_only_leader_ready(workload) && !self.drops_all(after, pods_after);
        !(gap || more && has_no_room() || waits || is_crowded || stays_pending)
    }

    /// Whether a change makes new pods for which a quota has no room, or which have to pass the webhook of the old ones.
    fn starts_refused_update(&self, change: &Change) -> bool {
        self.updated_by(change).is_some_and(|it| {
            !self.lacks_of(it).is_empty()
                || self.may_outgrow_quota(it)
                || self.blocks_itself(it) && self.drops_all(it, self.replicas_of(it).lowest.unwrap_or(1))
        })
    }

    /// Whether a repair starts an update whose new pod may wait for a volume, and whose old pod for the new one.
    pub(crate) fn starts_waiting_update(&self, repair: &Repair) -> bool {
        repair.changes.iter().filter_map(|change| self.updated_by(change)).any(|it| {
            let may_be_elsewhere = |held| !self.is_kept_on_one_node(it) && self.doubt_about(it, held).is_none();
            self.held_claims(it).any(|held| held.by_pod || may_be_elsewhere(held))
                && self.rollouts_of(it).any(|numbers| numbers.has_to_surge())
        })
    }

    /// The workload whose pods a change replaces.
    pub(super) fn updated_by(&self, change: &Change) -> Option<WorkloadRef<'_>> {
        let place = if let Change::Move { to, .. } = change { to.base } else { change.base() };
        // That lets go of an update that was held.
        let resumes = matches!(change, Change::Remove { at } if at.path == ["paused"]);
        self.workload_at(place)
            .filter(|it| resumes || it.template.as_ref().is_some_and(|pod| pod.block.span.contains(place)))
    }

    /// Whether a change would add a field that is there by a wrong name, or in a wrong place: both would stay.
    fn is_misspelled(&self, change: &Change) -> bool {
        let Change::Set { at, .. } = change else { return false };
        let names = |other: &Change| match other {
            Change::Replace { at: wrong, key, .. } => at.base.contains(wrong.base) && at.path.contains(key),
            _ => false,
        };
        self.misspelled_fields().any(|problem| problem.repair.iter().flat_map(|repair| &repair.changes).any(names))
            || at.path.iter().any(|key| self.has_field_to_move(at.base, key))
    }

    /// Whether it harms that a field counts once it has its right name: more servers on the data of one, a hook that may tidy
    /// up data, a Job that cannot be changed any more.
    fn spells_harm(&self, repair: &Repair) -> bool {
        let [Change::Replace { at, key, .. }] = repair.changes.as_slice() else { return false };
        let Some(workload) = self.workload_at(at.base) else { return false };
        let may_harm = match key.as_str() {
            _ if self.is_unchangeable(workload.subject()) && self.stalls_delivery(workload.subject()) => true,
            "replicas" => self.obstacles(workload).iter().any(|it| matches!(it.need, Need::Folder(_))),
            "lifecycle" | "postStart" | "preStop" => {
                repair.applicability != Applicability::Safe && self.has_data(workload)
            }
            _ => false,
        };
        // Without a required field nothing runs, and an idle one changes nothing.
        let is_dropped = |it: &&Problem| it.kind == ProblemKind::MisspelledField && !it.message.ends_with(REQUIRED);
        may_harm && self.misspelled_fields().filter(is_dropped).any(|it| it.repair.as_ref() == Some(repair))
    }

    /// How many pods there are at most while a workload is updated.
    fn at_once(&self, workload: WorkloadRef<'_>, pods: i64) -> i64 {
        let pods = if workload.is_per_node() { 1 } else { pods };
        pods + self.rollout_at(workload, pods).map_or(0, |numbers| numbers.surge)
    }

    fn drops_all(&self, workload: WorkloadRef<'_>, pods: i64) -> bool {
        self.strategy_of(workload) == StrategyKind::Recreate
            || self.rollout_at(workload, pods).is_some_and(|numbers| numbers.unavailable >= numbers.replicas)
    }

    fn workload_scaled_at(&self, place: Span) -> Option<WorkloadRef<'_>> {
        let holds = |autoscaler: &Of<'_, Autoscaler>| autoscaler.object.span.contains(place);
        self.all_autoscalers().find(holds).and_then(|autoscaler| self.workload_of_autoscaler(autoscaler))
    }

    pub(in crate::cluster) fn workload_at(&self, place: Span) -> Option<WorkloadRef<'_>> {
        self.workload(self.object_at(place)?.id)
    }
}

/// A value that a repair gives to a field.
struct Setting<'r> {
    base: Span,
    /// Empty: the field at the base.
    key: &'r str,
    value: &'r Value,
}

/// A field that numbers of pods depend on.
enum Part {
    Replicas,
    /// The fewest that an autoscaler leaves.
    Least,
    Surge,
    Unavailable,
    Partition,
    Kind,
}

/// What a change writes, field by field. To spell or to move a field leaves what its author wanted.
fn settings(change: &Change) -> Vec<Setting<'_>> {
    let mut settings = Vec::new();
    match change {
        Change::Set { at: Target { base, path }, value } => {
            flatten(*base, path.last().map_or("", String::as_str), value, &mut settings);
        }
        Change::Replace { at: Target { base, .. }, key, value: Some(value) } => {
            flatten(*base, key, value, &mut settings);
        }
        _ => {}
    }
    settings
}

fn flatten<'r>(base: Span, key: &'r str, value: &'r Value, settings: &mut Vec<Setting<'r>>) {
    match value {
        Value::Map(entries) => entries.iter().for_each(|(key, value)| flatten(base, key, value, settings)),
        _ => settings.push(Setting { base, key, value }),
    }
}

impl Setting<'_> {
    /// Which of the fields that numbers of pods depend on it is, by its name or by its place.
    fn part(&self, strategy: &Strategy) -> Option<Part> {
        let rolling = strategy.rolling.as_ref();
        let is = |field: Option<Span>| field == Some(self.base);
        Some(match self.key {
            "replicas" => Part::Replicas,
            "minReplicas" | "minReplicaCount" => Part::Least,
            "maxSurge" => Part::Surge,
            "maxUnavailable" => Part::Unavailable,
            "partition" => Part::Partition,
            "type" => Part::Kind,
            "" if is(rolling.and_then(|rolling| rolling.max_surge.value_place())) => Part::Surge,
            "" if is(rolling.and_then(|rolling| rolling.max_unavailable.value_place())) => Part::Unavailable,
            "" if is(rolling.and_then(|rolling| rolling.partition.value_place())) => Part::Partition,
            "" if is(strategy.kind.value_place()) => Part::Kind,
            _ => return None,
        })
    }

    fn apply(&self, body: &mut Workload, least: &mut Option<i64>) {
        let Some(part) = self.part(&body.strategy) else { return };
        let rolling = || Rolling {
            block: self.spanned(()),
            max_surge: Field::Absent,
            max_unavailable: Field::Absent,
            partition: Field::Absent,
        };
        match (part, self.value) {
            (Part::Replicas, Value::Int(count)) => body.replicas = Field::Set(self.spanned(*count)),
            (Part::Least, Value::Int(count)) => *least = Some(*count),
            (Part::Surge, _) => body.strategy.rolling.get_or_insert_with(rolling).max_surge = self.amount(),
            (Part::Unavailable, _) => body.strategy.rolling.get_or_insert_with(rolling).max_unavailable = self.amount(),
            (Part::Partition, _) => body.strategy.rolling.get_or_insert_with(rolling).partition = self.amount(),
            (Part::Kind, Value::Str(name)) => body.strategy.kind = Field::Set(self.spanned(name.clone())),
            (Part::Replicas | Part::Least | Part::Kind, _) => {}
        }
    }

    fn amount(&self) -> Field<Amount> {
        match self.value {
            Value::Int(count) => Field::Set(self.spanned(Amount::Count(*count))),
            Value::Str(text) => match text.strip_suffix('%').and_then(|number| number.parse().ok()) {
                Some(percent) => Field::Set(self.spanned(Amount::Percent(percent))),
                None => Field::Unknown(self.spanned(())),
            },
            _ => Field::Unknown(self.spanned(())),
        }
    }

    fn spanned<T>(&self, value: T) -> Spanned<T> {
        Spanned { value, span: self.base, key: self.base }
    }
}
