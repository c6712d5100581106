//! What a selector that matches nothing was probably meant to match.

mod names;

use self::names::{GENERIC, is_misspelled, is_other_way, is_slip_of_key, says_more};
pub(super) use self::names::{is_slip_for, resembles, without_kind};
use super::exposure::declares;
use super::scope::agreement;
use super::select::{Match, matches, meets};
use crate::cluster::platform::data::{PODLESS_KINDS, holds};
use crate::cluster::{Cluster, Distance, Of, WorkloadRef, budget, service};
use crate::model::{Budget, Expression, Label, Labels, Object, Operator, Selector, Service, is_token, typing_mistakes};

/// A workload that a selector just misses.
pub enum NearMiss<'c> {
    /// It would match, but for the namespace.
    Namespace(WorkloadRef<'c>),
    /// It matches the labels of the workload, which its pods do not have.
    ObjectLabels(WorkloadRef<'c>),
    /// One requirement of several is in the way.
    OneLabel {
        /// The workload.
        workload: WorkloadRef<'c>,
        /// The label in the way.
        key: String,
        /// The value that the pods have; `None` when they have no such label.
        actual: Option<String>,
        /// The label by which the pods have the name that was asked for: `app.kubernetes.io/name` in place of `app`, or
        /// the key without its slip.
        named_by: Option<String>,
        /// The one of `matchExpressions` that asks for the label.
        expression: Option<&'c Expression>,
    },
}

impl<'c> NearMiss<'c> {
    /// The workload.
    pub fn workload(&self) -> WorkloadRef<'c> {
        match self {
            Self::Namespace(workload) | Self::ObjectLabels(workload) | Self::OneLabel { workload, .. } => *workload,
        }
    }
}

/// Whether a label is one that people write, and no program puts on the pod that leads.
fn is_of_the_owner(key: &str) -> bool {
    ["component", "env", "environment", "tier"].contains(&key.trim_start_matches("app.kubernetes.io/"))
}

impl Cluster<'_> {
    /// The nearest workload, at most in a neighbouring folder, that a budget's selector just misses. One that another
    /// budget guards is taken care of: it is not what was meant.
    pub fn near_miss<'c>(&'c self, from: &'c Object, selector: &'c Selector) -> Option<NearMiss<'c>> {
        let is_meant = |near: &NearMiss<'_>| {
            let workload = near.workload();
            let free = self.budgets_of(workload).next().is_none();
            free && match near {
                NearMiss::OneLabel { key, named_by, actual, .. } => {
                    let pods = self.template_of(workload).map(|template| &template.labels);
                    let mut wanted = selector.wanted().filter(|(wanted, _)| wanted == key);
                    let is_slip = |actual: &String| {
                        NAMING.contains(&key.as_str())
                            && wanted
                                .any(|(_, wanted)| is_misspelled(wanted, actual) || is_slip_for(from, wanted, actual))
                    };
                    let same_name = NAMING.contains(&key.as_str()) && from.name() == workload.object.name();
                    named_by.is_some()
                        || same_name && actual.is_some()
                        || actual.as_ref().is_some_and(is_slip)
                        || pods.is_some_and(|pods| is_one_application(selector, key, pods))
                            && !selector
                                .value(key)
                                .zip(actual.as_deref())
                                .is_some_and(|values| self.is_for_other_part(from, workload, values))
                }
                NearMiss::ObjectLabels(_) => {
                    workload.is_long_running() || without_kind(from.name()) == workload.object.name()
                }
                NearMiss::Namespace(_) => true,
            }
        };
        // The one that it is called after comes first.
        let own = self.unguarded_eponym(from);
        let mut all = self.near_misses(from, selector).filter(is_meant);
        let first = all.next()?;
        let is_own = |near: &NearMiss<'_>| own.is_some_and(|it| it.is_called_as(near.workload()));
        if own.is_none() || is_own(&first) { Some(first) } else { all.find(is_own).or(Some(first)) }
    }

    /// Whether a budget that wants another value than a workload's pods have may be for pods that an operator or the
    /// program makes: Flink's `taskmanager` beside its `jobmanager`.
    fn is_for_other_part(&self, budget: &Object, workload: WorkloadRef<'_>, (wanted, actual): (&str, &str)) -> bool {
        let (own, its) = (without_kind(budget.name()), without_kind(workload.object.name()));
        let are_called_so =
            wanted.split('-').any(|word| own.contains(word) && !its.contains(word) && !GENERIC.contains(&word));
        let is_maker = |it: &Object| {
            (it.kind.eq_ignore_ascii_case(wanted) || it.name() == own || it.name() == wanted)
                && !holds(&PODLESS_KINDS, &it.kind)
        };
        own != its && !resembles(wanted, actual) && (are_called_so || self.has_custom_resource_near(budget, is_maker))
    }

    /// A budget that guards nothing, or only what another one does, and that was probably meant for a workload.
    pub fn stray_budget_of(&self, workload: WorkloadRef<'_>) -> Option<Of<'_, Budget>> {
        let strays = self.stray_budgets.get_or_init(|| {
            let budgets = self.linked(&self.all.others, budget);
            let is_spare =
                |budget| self.workloads_of_budget(budget).next().is_some_and(|it| self.budgets_of(it).nth(1).is_some());
            let strays = budgets.filter(|it| !it.object.metadata.owned && (self.guards_nothing(*it) || is_spare(*it)));
            let meant = strays.flat_map(|budget| {
                let meant: Vec<WorkloadRef<'_>> = match &budget.body.selector {
                    Some(_) if is_spare(budget) => self.unguarded_eponym(budget.object).into_iter().collect(),
                    Some(selector) if selector.is_empty() => Vec::new(),
                    Some(selector) => {
                        let near = self.near_miss(budget.object, selector).map(|near| near.workload());
                        near.or_else(|| self.namesake_of(budget)).into_iter().collect()
                    }
                    None => self.namesakes_of(budget).collect(),
                };
                meant.into_iter().map(move |workload| (workload.id, budget.id))
            });
            meant.collect()
        });
        let stray = strays.get(&workload.id).map(std::slice::from_ref)?;
        self.linked(stray, budget).next()
    }

    /// The workload near a budget that the budget is called after, if no other one guards it.
    pub fn namesake_of<'c>(&'c self, budget: Of<'c, Budget>) -> Option<WorkloadRef<'c>> {
        let is_plain = budget.selector.as_ref().is_some_and(|selector| selector.expressions.is_empty());
        self.namesakes_of(budget).next().filter(|it| is_plain && self.template_of(*it).is_some())
    }

    fn namesakes_of<'c>(&'c self, budget: Of<'c, Budget>) -> impl Iterator<Item = WorkloadRef<'c>> {
        self.eponyms(budget.object).filter(|it| self.budgets_of(*it).next().is_none())
    }

    /// The workload that a Service was probably meant for. Parts of one application share most labels, and copies of it
    /// share all but the namespace, so that it must be one that no Service sends clients to, and that resembles it
    /// otherwise; or one that has both its name and a label like the one that it asks for.
    pub fn missed_by_service<'c>(&'c self, service: Of<'c, Service>) -> Option<NearMiss<'c>> {
        let selector = service.body.selector.as_ref()?;
        let made_by_operator = self.custom_resource_near(service.object).is_some();
        self.near_misses(service.object, selector).find(|near| {
            let workload = near.workload();
            let alone = workload.is_long_running() && !self.services_of(workload).any(|it| self.carries_traffic(it));
            match near {
                NearMiss::ObjectLabels(_) => workload.is_long_running() && !self.is_helper_for(service, workload),
                NearMiss::Namespace(_) => alone,
                NearMiss::OneLabel { key, actual, named_by, .. } => {
                    let wanted = selector.labels.value(key).unwrap_or("");
                    let same_name = service.object.name() == workload.object.name();
                    let similar = match actual {
                        Some(actual) => resembles(wanted, actual) || is_slip_for(service.object, wanted, actual),
                        None => self.template_of(workload).is_some_and(|template| {
                            let mut values = template.labels.entries.iter().filter_map(|label| label.value.known());
                            values.any(|value| value == wanted)
                        }),
                    };
                    // A second Service for the same pods is as good as the first one, if only a letter is wrong.
                    // Nobody makes the same slip in its name.
                    let is_plural =
                        actual.as_ref().is_some_and(|it| it.trim_end_matches('s') == wanted.trim_end_matches('s'));
                    let is_called_so = service.object.name() == wanted
                        || !is_plural && without_kind(service.object.name()) == without_kind(wanted);
                    let is_slip = actual.as_ref().is_some_and(|actual| {
                        is_misspelled(wanted, actual) || is_slip_for(service.object, wanted, actual)
                    }) && !is_called_so
                        || named_by.is_some();
                    // No operator makes pods for a word that the Service's own name spells otherwise.
                    let is_sure = is_slip && actual.as_ref().is_some_and(|it| is_slip_for(service.object, wanted, it));
                    let is_for_it = same_name
                        || service.object.name() != wanted
                            && is_other_way(service.object.name(), workload.object.name());
                    is_sure
                        || is_for_it && (similar || actual.is_none() && !made_by_operator && is_of_the_owner(key))
                        || (alone || is_slip) && (same_name || similar && !made_by_operator)
                        || alone && !made_by_operator && self.is_written_for(service, workload, actual.is_none())
                }
            }
        })
    }

    /// Whether the pods of a workload are called as a helper of what a Service selects, `shop-migrate` of `shop`, and have
    /// none of its ports.
    fn is_helper_for(&self, service: Of<'_, Service>, workload: WorkloadRef<'_>) -> bool {
        let is_more = |(key, wanted): (&str, &str)| {
            let actual = self.template_of(workload).and_then(|pods| pods.labels.value(key));
            let more =
                actual.filter(|it| !resembles(wanted, it)).and_then(|it| it.strip_prefix(wanted)?.strip_prefix('-'));
            NAMING.contains(&key) && more.is_some_and(|more| !service.object.name().contains(more))
        };
        service.object.name() != workload.object.name()
            && service.selector.iter().flat_map(Selector::wanted).any(is_more)
            && !service.ports.iter().any(|port| self.containers(workload).any(|it| declares(it, port)))
    }

    /// Whether a Service stands beside a workload, leads to its ports, and is called after it, as `shop-svc` is after
    /// `shop-deployment`. `shop-web` is for another part where the pods have another value for its label.
    fn is_written_for(&self, service: Of<'_, Service>, workload: WorkloadRef<'_>, lacks_label: bool) -> bool {
        let (own, its) = (without_kind(service.object.name()), without_kind(workload.object.name()));
        (own == its && !own.is_empty() || lacks_label && says_more(own, its))
            && self.are_side_by_side(service.object, workload.object)
            && !service.ports.is_empty()
            && service.ports.iter().all(|port| self.containers(workload).any(|it| declares(it, port)))
    }

    /// Whether a Service certainly selects no pod of these manifests, and nothing else is known to make some for it.
    pub fn selects_nothing(&self, service: Of<'_, Service>) -> bool {
        let by_itself = service.kind.known().is_some_and(|kind| kind == "ExternalName")
            || service.object.metadata.owned
            || OF_ALL_CLUSTERS.iter().any(|key| service.object.metadata.annotations.value(key) == Some("true"))
                && self.workloads_named(service.object.name()).next().is_none();
        // Those of the control plane: kubeadm and the provider make their pods.
        let of_the_system = service.object.namespace() == Some("kube-system") && !self.names_own_pods(service.id);
        let Some(selector) = service.body.selector.as_ref().filter(|selector| !selector.is_empty()) else {
            return false;
        };
        !by_itself
            && !of_the_system
            && !self.may_lack_pods(service.id)
            && self.selection_is_certain(service.id)
            && self.workloads_of_service(service).next().is_none()
            && !self.may_be_selected_later(service.object, selector)
            // Last, for it looks at all templates.
            && (!self.is_of_an_operator(selector)
                || self.near_misses(service.object, selector).any(|near| matches!(near, NearMiss::ObjectLabels(_))))
    }

    /// Whether a Service or a budget asks for the name of an application that is here, be it with a slip. What others publish
    /// has other names.
    pub(in crate::cluster) fn names_own_pods(&self, id: u32) -> bool {
        let Some(object) = self.object(id) else { return false };
        let (selector, has_pods) = if let Some(body) = service(object) {
            (&body.selector, self.workloads_of_service(Of { id, object, body }).next().is_some())
        } else if let Some(body) = budget(object) {
            (&body.selector, self.workloads_of_budget(Of { id, object, body }).next().is_some())
        } else {
            return false;
        };
        let Some(selector) = selector else { return false };
        selector.wanted().filter(|(key, _)| NAMING.contains(key)).any(|(_, wanted)| {
            let is_slip = |near| {
                let NearMiss::OneLabel { actual: Some(own), .. } = near else { return false };
                is_slip_for(object, wanted, &own) || object.name() == own && is_misspelled(wanted, &own)
            };
            has_pods || self.near_misses(object, selector).any(is_slip)
        })
    }

    /// Whether other workloads are beside an object, and no custom resource whose operator may make more.
    pub fn is_complete_around(&self, object: &Object) -> bool {
        let mut near = self.workload_ids_near_in_any_order(object).filter_map(|id| self.workload(id));
        self.custom_resource_near(object).is_none()
            && near.any(|it| {
                self.distance(it.object, object) <= Distance::Folder && self.share_namespace(it.object, object)
            })
    }

    /// Whether a selector asks for a label of some domain that no template here has: `strimzi.io/cluster`.
    fn is_of_an_operator(&self, selector: &Selector) -> bool {
        let domains = selector.keys().filter_map(|key| {
            let (domain, _) = key.split_once('/')?;
            let common = ["app.kubernetes.io", "helm.sh", "kubernetes.io"].contains(&domain);
            (!common).then_some(key)
        });
        let known = self.label_domains.get_or_init(|| {
            let templates = self.all_workloads().filter_map(|workload| self.template_of(workload));
            let keys = templates.flat_map(|template| template.labels.entries.iter().map(|label| &label.key));
            keys.filter(|key| key.contains('/')).cloned().collect()
        });
        let mut foreign = domains.filter(|key| !known.contains(*key));
        foreign.next().is_some()
    }

    /// The workloads near an object that it may just miss. Among very many, those that are called as it is or by one of
    /// the names that it asks for, and those that are written next to it: to compare each with each would take too long.
    pub(super) fn worth_comparing<'c>(
        &'c self,
        from: &'c Object,
        names: impl Iterator<Item = &'c str>,
    ) -> Vec<WorkloadRef<'c>> {
        const VERY_MANY: usize = 1024;
        const NEXT_TO_IT: usize = 8;
        if self.workload_ids_near_in_any_order(from).nth(VERY_MANY).is_none() {
            return self.workloads_near(from).collect();
        }
        let all = &self.all.workloads;
        let is_before = |&id: &u32| {
            self.object(id).is_some_and(|it| (it.span.source, it.span.start) < (from.span.source, from.span.start))
        };
        let beside = all.iter().skip(all.partition_point(is_before).saturating_sub(NEXT_TO_IT)).take(2 * NEXT_TO_IT);
        let names = names.chain([from.name()]);
        let named = names.flat_map(|name| self.workloads_named(name)).map(|workload| workload.id);
        let mut ids: Vec<u32> = named.chain(beside.copied()).collect();
        ids.sort_unstable();
        ids.dedup();
        let workloads = ids.into_iter().filter_map(|id| self.workload(id));
        workloads.filter(|workload| self.distance(workload.object, from) <= Distance::Near).collect()
    }

    /// All workloads, at most in a neighbouring folder, that a selector just misses; the clearest first.
    pub(super) fn near_misses<'c>(
        &'c self,
        from: &'c Object,
        selector: &'c Selector,
    ) -> impl Iterator<Item = NearMiss<'c>> + 'c {
        let mut near = self.worth_comparing(from, selector.wanted().map(|(_, value)| value));
        // Among lessons a Service is often all that a file is to show.
        if service(from).is_some() {
            near.retain(|workload| self.relations.scope.distance_by_labels(workload.object, from) <= Distance::Near);
        }
        near.sort_by_key(|workload| self.distance(workload.object, from));
        let here = |workload: &WorkloadRef<'c>| {
            agreement(&workload.object.metadata.namespace, &from.metadata.namespace).is_some()
        };
        let (here, elsewhere): (Vec<_>, Vec<_>) = near.into_iter().partition(here);
        let pods = |workload: WorkloadRef<'c>| self.template_of(workload).map(|template| &template.labels);
        let elsewhere = elsewhere
            .into_iter()
            .filter(move |workload| pods(*workload).is_some_and(|labels| matches(selector, labels) == Match::Yes))
            .map(NearMiss::Namespace);
        let by_object: Vec<_> = here
            .iter()
            .filter(|workload| pods(**workload).is_some())
            .filter(|workload| matches(selector, &workload.object.metadata.labels) == Match::Yes)
            .map(|workload| NearMiss::ObjectLabels(*workload))
            .collect();
        let mut by_label: Vec<_> = here.into_iter().filter_map(|it| one_label(it, pods(it)?, selector)).collect();
        // What many share says nothing of which one is meant. A value that holds the one that is wanted does.
        by_label.sort_by_key(|near| {
            let NearMiss::OneLabel { key, actual: Some(actual), .. } = near else { return true };
            !selector.value(key).is_some_and(|wanted| actual.contains(wanted) || wanted.contains(actual))
        });
        elsewhere.chain(by_object).chain(by_label)
    }
}

fn one_label<'c>(workload: WorkloadRef<'c>, labels: &Labels, selector: &'c Selector) -> Option<NearMiss<'c>> {
    let plain = selector.labels.entries.iter();
    let plain = plain.filter(|label| label.value.known().is_some_and(|value| labels.value(&label.key) != Some(value)));
    let unmet = selector.expressions.iter().filter(|expression| meets(expression, labels) != Match::Yes);
    let mut missed =
        plain.map(|label| (Some(&label.key), None)).chain(unmet.map(|unmet| (unmet.key.known(), Some(unmet))));
    let (Some((Some(key), expression)), None) = (missed.next(), missed.next()) else { return None };
    // One that leaves pods out does so on purpose.
    let asks = |expression: &Expression| {
        meets(expression, labels) == Match::No
            && matches!(expression.operator.known(), Some(Operator::In | Operator::Exists))
    };
    if labels.value(key).is_some_and(|actual| is_token(actual) || selector.value(key).is_some_and(is_token)) {
        return None;
    }
    let actual = labels.value(key).map(str::to_owned);
    let wanted = selector.labels.value(key).filter(|_| actual.is_none() && NAMING.contains(&key.as_str()));
    let named_by = wanted.and_then(|name| NAMING.iter().find(|key| labels.value(key) == Some(name)));
    let misspelled = || {
        let wanted = selector.labels.value(key).filter(|_| actual.is_none())?;
        let is_meant = |own: &&Label| own.value.known().is_some_and(|it| it == wanted) && is_slip_of_key(key, &own.key);
        let own = labels.entries.iter().find(is_meant).filter(|own| selector.labels.get(&own.key).is_none())?;
        Some(own.key.clone())
    };
    let named_by = named_by.map(|key| (*key).to_owned()).or_else(misspelled);
    expression.is_none_or(asks).then(|| NearMiss::OneLabel { workload, key: key.clone(), actual, named_by, expression })
}

/// Annotations by which Cilium gives a Service the pods of other clusters, too.
const OF_ALL_CLUSTERS: &[&str] = &["service.cilium.io/global", "io.cilium/global-service"];

/// Labels that whole releases share: that they agree says nothing about the application.
const SHARED: &[&str] = &[
    "app.kubernetes.io/instance",
    "app.kubernetes.io/managed-by",
    "app.kubernetes.io/part-of",
    "app.kubernetes.io/version",
    "helm.sh/chart",
    "release",
    "heritage",
    "chart",
    "version",
    "environment",
    "env",
    "tier",
];

/// Labels that name an application.
const NAMING: &[&str] = &["app", "app.kubernetes.io/name", "k8s-app", "name", "run"];

/// Whether pods of which one label differs may still be the application that a selector names: another label tells
/// that they are, or the two values are nearly the same.
fn is_one_application(selector: &Selector, differs: &str, pods: &Labels) -> bool {
    let plain = selector.labels.entries.iter().map(|label| label.key.as_str());
    let expressions = selector.expressions.iter().filter_map(|expression| expression.key.known().map(String::as_str));
    let mut others = plain.chain(expressions).filter(|key| *key != differs);
    let is_naming = |key: &str| NAMING.contains(&key);
    if others.clone().any(is_naming) {
        return true;
    }
    if is_naming(differs) {
        let several = selector.labels.entries.len() + selector.expressions.len() > 1;
        return pods.value(differs).filter(|_| several).is_some_and(|actual| {
            let mut wanted = selector.wanted().filter(|(key, _)| *key == differs);
            wanted.any(|(_, wanted)| {
                wanted.contains(actual) || actual.contains(wanted) || typing_mistakes(wanted, actual) <= 2
            })
        });
    }
    others.any(|key| !SHARED.contains(&key))
}
