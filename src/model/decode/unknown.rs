//! Keys that the API does not know where they stand, and what was meant by them.

use std::cell::LazyCell;

use super::fit::Fit;
use super::step::Unknown;
use super::wording::Wording;
use super::{At, DROPPED, Fields, REQUIRED, Reader, Schema, slips, wording};
use crate::model::fields::{ACTIONS, CUSTOM, Mapping, around_strings};
use crate::model::placeholder;
use crate::model::read::{Problem, ProblemKind};
use crate::model::spelling::{self, Advice};
use crate::yaml::{Entry, Node, Value};

const TWICE: &str = "it is written where it belongs, too";

impl Reader {
    /// The fields of a mapping, of which one may also have been meant for a mapping inside it, or be said elsewhere.
    pub(in crate::model) fn fields_below<'t>(
        &self,
        at: At<'t>,
        mapping: &'static Mapping,
        inner: Option<(&'static Mapping, &str)>,
        said: Said<'_>,
    ) -> Option<Fields<'_, 't>> {
        if at.node.value() != Value::Mapping {
            match slips::keys_for_items(mapping, at.node).join(":` or `") {
                keys if keys.is_empty() || self.schema == Schema::Custom || at.is_placeholder() => {
                    self.wrong_collection(at, "a mapping");
                }
                keys => self.wrong(at, "a mapping", Wording::only(format!("write `{keys}:` above its items"))),
            }
            return None;
        }
        let lost_label = LazyCell::new(|| behind_empty_selector(at.node));
        let mut misplaced: Vec<(String, Vec<(Entry<'_>, Advice)>)> = Vec::new();
        let mut before = None;
        for entry in at.node.entries() {
            if mapping.knows(entry.key) {
                before = Some(entry);
                continue;
            }
            let advice =
                slips::into_field(mapping, before, &entry).or_else(|| spelling::advice(entry.key, mapping, inner));
            let advice = match advice {
                Some(Advice::Move(place, _))
                    if below(at.node, &place).is_some_and(|it| it.get(entry.key).is_some()) =>
                {
                    Advice::Remove(TWICE)
                }
                Some(Advice::Move(_, (_, "readOnly")))
                    if mapping.knows("emptyDir") && at.node.get("persistentVolumeClaim").is_none() =>
                {
                    Advice::Replace("remove it, or write it where the volume is mounted")
                }
                Some(Advice::Move(_, (home, "selector"))) if home.knows("manualSelector") => {
                    Advice::Remove("each Job gets one of its own")
                }
                Some(Advice::Move(_, (_, "volumes"))) if mapping.knows("image") && has_mounts(entry.value) => {
                    Advice::Replace("write `volumeMounts`: its items say where a volume is mounted")
                }
                Some(Advice::Write("containerPort")) if at.node.get("targetPort").is_some() => {
                    Advice::Replace("write `containerPort` with the number of `targetPort`, in place of both")
                }
                Some(Advice::Write("httpGet")) if entry.key.starts_with("https") => {
                    Advice::Replace("write `httpGet`, and in it `scheme: HTTPS`")
                }
                Some(Advice::Move(_, (_, "sysctls"))) => Advice::Replace(
                    "move it to `securityContext` of the pod, if the kubelet allows these: else the pod does not start",
                ),
                Some(Advice::Move(place, home)) => {
                    if let Some(reason) = said(&entry) {
                        Advice::Drop(reason)
                    } else if home.0.knows("containers") && has_pod_the_same(at.node, &entry) {
                        Advice::Remove(TWICE)
                    } else {
                        let found = (entry, Advice::Move(place.clone(), home));
                        match misplaced.iter_mut().find(|(known, _)| *known == place) {
                            Some((_, entries)) => entries.push(found),
                            None => misplaced.push((place, vec![found])),
                        }
                        continue;
                    }
                }
                Some(Advice::Write("securityContext")) if mapping.knows("image") && is_of_pods(entry.value) => {
                    Advice::Replace("move what it holds to `securityContext` of the pod")
                }
                Some(advice) => advice,
                None if *lost_label == Some(entry.key) => Advice::Replace("indent it below `selector`, which is empty"),
                None if (mapping.api, entry.key) == ("LabelSelector", "labels") && at.node.entries().len() == 1 => {
                    Advice::Write("matchLabels")
                }
                None => continue,
            };
            self.misspelled(at, mapping, &entry, &advice);
        }
        for (place, entries) in misplaced {
            match &entries[..] {
                [(entry, advice)] => self.misspelled(at, mapping, entry, advice),
                // One slip of indentation takes several along.
                several => {
                    let is_idle = several.iter().all(|(entry, advice)| advice.is_idle(mapping, entry.value));
                    let entries: Vec<Entry<'_>> = several.iter().map(|(entry, _)| *entry).collect();
                    let quotes = wording::quotes(several.iter().flat_map(|(entry, advice)| match advice {
                        Advice::Move(_, (home, name)) => Fit::of(entry, (home.api, name), None).unquoted,
                        _ => Vec::new(),
                    }));
                    let is_required = several.iter().any(|(_, advice)| is_missed(advice, mapping, at.node));
                    let loss = if is_required { (ProblemKind::MisspelledField, REQUIRED) } else { loss(is_idle) };
                    self.unknown(at, &entries, format!("move them to {place}{quotes}"), loss);
                }
            }
        }
        Some(Fields { reader: self, at })
    }

    pub(in crate::model) fn misspelled(&self, at: At<'_>, mapping: &Mapping, entry: &Entry<'_>, advice: &Advice) {
        let harm = match advice {
            Advice::Write(name @ ("apiVersion" | "kind")) if at.node.get(name).is_none() => {
                format!("without `{name}`, kubectl refuses the object")
            }
            _ => DROPPED.to_owned(),
        };
        let is_missed = is_missed(advice, mapping, at.node);
        let (kind, loss) = match advice {
            Advice::Drop(_) => (ProblemKind::IdleField, ", and nothing is lost"),
            Advice::Write("targetPort")
                if at.node.get("port").is_some_and(|it| it.value.value() == entry.value.value()) =>
            {
                loss(true)
            }
            _ if is_missed => (ProblemKind::MisspelledField, REQUIRED),
            _ => loss(advice.is_idle(mapping, entry.value) && !has_fields_beside(at.node, mapping, entry)),
        };
        let message = format!("{} has no field `{}`: {harm}{loss}", at.title(), entry.key);
        let (help, repair) = Unknown { entry, mapping, around: at.node, is_missed }.step(advice);
        self.report(kind, entry.key_span, message, help, repair);
    }

    /// Says once what an object has beside its fields that resembles none: mostly settings of a program or a chart.
    pub(in crate::model) fn strange(&self, at: At<'_>, entries: &[Entry<'_>]) {
        // Source: helm `pkg/engine/funcs.go`, `fromYAML`, which never fails.
        let failure = entries.iter().find(|it| it.key == "Error").and_then(|it| it.value.as_str());
        let help = match failure.and_then(|it| it.strip_prefix("error converting YAML to JSON: yaml: ")) {
            Some(why) => format!("mend the text that the chart gives to `fromYaml`, all of which is lost: {why}"),
            None => "remove it, or move it to the file that it is meant for".to_owned(),
        };
        self.unknown(at, entries, help, loss(false));
    }

    /// Says of several fields in one that there are none of these names.
    fn unknown(&self, at: At<'_>, entries: &[Entry<'_>], help: String, (kind, loss): (ProblemKind, &str)) {
        const NAMED: usize = 3;
        let Some(first) = entries.first() else { return };
        let names: Vec<String> = entries.iter().take(NAMED).map(|entry| format!("`{}`", entry.key)).collect();
        let more = if entries.len() > NAMED { ", ..." } else { "" };
        let message = format!("{} has no field {}{more}: {DROPPED}{loss}", at.title(), names.join(", "));
        self.report(kind, first.key_span, message, help, None);
    }

    /// Reports the fields of what is around a map of strings that have become keys of it, and whether there are any.
    pub(super) fn strays(&self, at: At<'_>) -> bool {
        let mut places: Vec<(String, Vec<String>)> = Vec::new();
        let mut first = None;
        for (entry, place) in at.node.entries().filter_map(|entry| Some((entry, stray(at.name, &entry)?))) {
            first.get_or_insert(entry.key_span);
            let name = format!("`{}`", entry.key);
            match places.iter_mut().find(|(known, _)| *known == place) {
                Some((_, names)) => names.push(name),
                None => places.push((place, vec![name])),
            }
        }
        let Some(span) = first.filter(|_| self.schema == Schema::Kubernetes) else { return first.is_some() };
        let moves: Vec<String> =
            places.iter().map(|(place, names)| format!("move {} to {place}", names.join(", "))).collect();
        let names: Vec<String> = places.into_iter().flat_map(|(_, names)| names).collect();
        let message = format!("{} has {} in it, but takes only strings", at.title(), names.join(", "));
        let related = Some((at.key, "all that is further in belongs to it".to_owned()));
        let help = Some(moves.join(", and "));
        self.add(Problem { kind: ProblemKind::WrongType, span, message, help, related, repair: None });
        true
    }
}

fn has_mounts(list: Node<'_>) -> bool {
    list.items().any(|item| item.get("mountPath").is_some())
}

/// Whether a key is only empty because it is indented as far as its own fields.
fn has_fields_beside(node: Node<'_>, mapping: &Mapping, entry: &Entry<'_>) -> bool {
    let next = node.entries().skip_while(|other| other.key != entry.key).nth(1);
    entry.value.value() == Value::Null && next.is_some_and(|next| !mapping.knows(next.key))
}

/// The key that may be the first label of a Service's selector, which has none.
fn behind_empty_selector(mapping: Node<'_>) -> Option<&str> {
    mapping.get("ports")?;
    let mut rest = mapping.entries().skip_while(|it| it.key != "selector" || it.value.value() != Value::Null);
    rest.nth(1).map(|entry| entry.key)
}

/// What is lost with a field that the API does not know.
fn loss(is_idle: bool) -> (ProblemKind, &'static str) {
    if is_idle { (ProblemKind::IdleField, ", and the default is the same") } else { (ProblemKind::MisspelledField, "") }
}

/// Whether the field that a key of a node was meant to be is required, and not written where it belongs.
fn is_missed(advice: &Advice, mapping: &Mapping, node: Node<'_>) -> bool {
    match advice {
        Advice::Write("spec") if node.get("kind").is_some_and(|it| it.value.value() == Value::Str(BUDGET)) => false,
        Advice::Write(name) => mapping.required.contains(name) && node.get(name).is_none(),
        Advice::Move(_, (_, "spec")) if mapping.knows("labels") => {
            node.mapping_above().is_some_and(|above| above.get("spec").is_none())
        }
        Advice::Move(_, (_, "name")) if mapping.knows("apiVersion") && mapping.knows("metadata") => {
            ["name", "generateName"].iter().all(|key| node.at(&["metadata", key]).is_none())
        }
        // A probe or a hook needs an action.
        Advice::Move(_, (_, "command" | "port"))
            if mapping.knows("httpGet") && ACTIONS.iter().all(|action| node.get(action).is_none()) =>
        {
            true
        }
        // Only for places below the node.
        Advice::Move(place, (home, name)) if home.required.contains(name) => {
            let lacks_it = |it: Node<'_>| it.value() == Value::Mapping && it.get(name).is_none();
            let there = place.split('`').nth(1).and_then(|path| below(node, path));
            let is_left_empty = *name == "containers"
                && (mapping.knows("spec") || mapping.knows("template"))
                && there.is_none_or(|it| it.get(name).is_none());
            is_left_empty || there.is_some_and(|there| lacks_it(there) || there.items().any(lacks_it))
        }
        _ => false,
    }
}

/// The kind that is valid without a `spec`.
const BUDGET: &str = "PodDisruptionBudget";

/// Whether a mapping is a container whose pod has a field, too, with the same value.
fn has_pod_the_same(container: Node<'_>, entry: &Entry<'_>) -> bool {
    let pod = container.mapping_above().filter(|pod| pod.get("containers").is_some());
    pod.and_then(|pod| pod.get(entry.key)).is_some_and(|own| {
        own.value.items().len() == entry.value.items().len() && own.value.to_json() == entry.value.to_json()
    })
}

/// Whether a security context has fields that only a pod's has.
fn is_of_pods(context: Node<'_>) -> bool {
    ["fsGroup", "fsGroupChangePolicy", "supplementalGroups", "sysctls"].iter().any(|name| context.get(name).is_some())
}

/// Says of a field who has the same where it belongs, too, if anybody has.
pub(in crate::model) type Said<'s> = &'s dyn Fn(&Entry<'_>) -> Option<&'static str>;

/// What a mapping has at a place below it, named as in "`template.spec`".
fn below<'t>(node: Node<'t>, place: &str) -> Option<Node<'t>> {
    place.trim_matches('`').split('.').try_fold(node, |node, part| Some(node.get(part)?.value))
}

/// Where a field belongs that has become a key of a map of strings; `None` for what is none.
pub(super) fn stray(map: &str, entry: &Entry<'_>) -> Option<String> {
    if matches!(entry.value.value(), Value::Bool(_) | Value::Int(_)) {
        return slips::out_of_selector(map, entry).map(str::to_owned);
    }
    let is_block =
        matches!(entry.value.value(), Value::Mapping | Value::Sequence) && !placeholder::is_braces(entry.value);
    match spelling::advice(entry.key, around_strings(map).filter(|_| is_block)?, None) {
        Some(Advice::Move(place, _)) => Some(place),
        _ => None,
    }
}

impl Fields<'_, '_> {
    /// Reports a field that other kinds have here, and that this one does without for a reason.
    pub(in crate::model) fn has_no(&self, name: &str, reason: &'static str) {
        if let Some(entry) = self.at.node.get(name) {
            self.reader.misspelled(self.at, &CUSTOM, &entry, &Advice::Drop(reason));
        }
    }
}
