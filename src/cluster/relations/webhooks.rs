//! Admission webhooks whose own pods need them to start.

use foldhash::{HashMap, HashSet};

use super::select::{Match, matches};
use crate::cluster::{Cluster, Distance, Of, WorkloadRef, a_namespace, service};
use crate::model::{
    Body, Field, Label, Labels, Object, Operator, PortRef, Selector, Service, ServicePort, Spanned, Webhook,
    WebhookRule, WorkloadKind,
};

/// A label that each Namespace has. Source: kubernetes `pkg/apis/core/v1/defaults.go`, `SetDefaults_Namespace`.
const NAMESPACE_NAME: &str = "kubernetes.io/metadata.name";

/// The `resources` that match a new pod, and the scheduler's choice of its node.
/// Source: apiserver `pkg/admission/plugin/webhook/predicates/rules/rules.go`, `Matcher`.
const NEW_PODS: &[&str] = &["pods", "pods/*", "*", "*/*"];
const BINDINGS: &[&str] = &["pods/binding", "*/binding"];

/// An admission webhook that the API server asks about the pods that answer it.
pub struct SelfBlocking<'c> {
    /// The webhook.
    pub webhook: &'c Webhook,
    /// Whose pods answer it.
    pub workload: WorkloadRef<'c>,
    /// The namespace of these pods.
    pub namespace: &'c str,
    /// Whether they are made without it, and it is asked when they get a node.
    pub at_binding: bool,
    /// Whether other applications are in that namespace, as in `default`, which would pass with them.
    pub has_neighbours: bool,
    /// A label that tells its pods from theirs.
    pub own_label: Option<(&'c str, &'c str)>,
    /// Whether a chart has printed it, so that each release may be in another namespace.
    pub is_of_chart: bool,
}

impl SelfBlocking<'_> {
    /// How its own pods pass without it.
    pub fn exemption(&self) -> String {
        if let Some((key, value)) = self.own_label.filter(|_| self.has_neighbours && !self.at_binding) {
            let expression = format!("{{key: {key}, operator: NotIn, values: [{value}]}}");
            return format!("leave out its own pods: `{expression}` in `matchExpressions` of `objectSelector`");
        }
        let namespace = if self.is_of_chart { "{{ .Release.Namespace }}" } else { self.namespace };
        let expression = format!("{{key: {NAMESPACE_NAME}, operator: NotIn, values: [{namespace}]}}");
        let how = if self.is_of_chart { ", in the template" } else { "" };
        if self.webhook.namespace_selector.is_some() {
            format!("leave out its own namespace{how}: `{expression}` in `matchExpressions` of `namespaceSelector`")
        } else {
            format!("leave out its own namespace{how}: `namespaceSelector: {{matchExpressions: [{expression}]}}`")
        }
    }
}

/// Whether a Service leads to the webhooks of a controller, which registers them itself.
/// Source: controller-runtime `pkg/webhook/server.go`, `DefaultPort`.
fn is_of_controller(service: Of<'_, Service>) -> bool {
    let is_default =
        |port: &ServicePort| port.port.known() == Some(&443) && port.target_port() == Some(PortRef::Number(9443));
    service.object.name().contains("webhook") && service.traffic_ports().all(is_default)
}

impl Cluster<'_> {
    /// The webhooks that pods have to pass which answer them, and which refuse what nobody answers for.
    pub fn self_blocking_webhooks(&self) -> impl Iterator<Item = SelfBlocking<'_>> {
        self.self_blocking(&self.spoken_of.others).filter(|it| !it.webhook.namespace.is_unknown())
    }

    /// Whether Flux installs a chart, whose pods may be in any namespace.
    pub fn has_helm_release(&self) -> bool {
        self.objects().any(|object| object.kind.value == "HelmRelease")
    }

    /// Whether no pod of a workload starts once all are gone, as it has to pass their webhook. A namespace that is only known
    /// later is taken for none that the webhook names.
    pub(in crate::cluster) fn blocks_itself(&self, workload: WorkloadRef<'_>) -> bool {
        let find = || self.self_blocking(&self.all.others).map(|it| it.workload.id).collect();
        self.blocked_by_webhooks.get_or_init(find).contains(&workload.id) && !self.has_running_peer(workload)
    }

    fn self_blocking<'c>(&'c self, among: &'c [u32]) -> impl Iterator<Item = SelfBlocking<'c>> {
        self.linked(among, webhooks).flat_map(move |configuration| {
            // In v1beta1 the default is `Ignore`.
            let refuses = |webhook: &&Webhook| match &webhook.failure_policy {
                Field::Absent => configuration.object.api_version.value.ends_with("/v1"),
                Field::Set(policy) => policy.value == "Fail",
                Field::Unknown(_) => false,
            };
            let webhooks = configuration.body.iter().filter(refuses).filter(|webhook| !webhook.has_conditions);
            webhooks.filter_map(move |webhook| {
                let at_binding = !is_asked_about(webhook, NEW_PODS);
                if at_binding && !is_asked_about_bindings(webhook) {
                    return None;
                }
                let workload = self.answers(configuration, webhook)?;
                let namespace = webhook.namespace.known().map_or("", String::as_str);
                let has_node = self.template_of(workload).is_some_and(|it| !it.spec.node_name.is_absent());
                // Without a release, Helm takes `default`.
                let is_of_chart = self.is_chart && namespace == "default";
                let is_blocked = !(at_binding && has_node)
                    && self.must_pass(webhook, workload, namespace)
                    && !(is_of_chart && may_spare_release(webhook));
                is_blocked.then(|| {
                    let is_other = |it: &WorkloadRef<'_>| {
                        it.id != workload.id
                            && (it.is_replicated() || it.is_per_node() || it.kind == WorkloadKind::CronJob)
                    };
                    let far = self.all_workloads().filter(|it| {
                        it.object.namespace() == Some(namespace) && it.object.name() != workload.object.name()
                    });
                    let others = self.neighbours_of(workload.object).chain(far).filter(is_other);
                    let others: Vec<_> = others.filter_map(|other| self.template_of(other)).collect();
                    let is_own =
                        |(key, value): &(&str, &str)| others.iter().all(|it| it.labels.value(key) != Some(value));
                    let own_label = workload
                        .body
                        .selector
                        .iter()
                        .flat_map(Selector::wanted)
                        .filter(is_own)
                        .min_by_key(|(key, _)| key.ends_with("component"));
                    let has_neighbours =
                        !others.is_empty() || namespace == "default" && !is_of_chart || names_namespaces(webhook);
                    SelfBlocking { webhook, workload, namespace, at_binding, has_neighbours, own_label, is_of_chart }
                })
            })
        })
    }

    /// Whether the API server is all that calls a workload, for admission webhooks or metrics. It hardly ever asks for more than a
    /// server can answer.
    pub fn answers_only_api_server(&self, workload: WorkloadRef<'_>) -> bool {
        let is_asked = |service: Of<'_, Service>| {
            is_of_controller(service)
                || self.serves_metrics_api(service)
                || self.asked_by_webhooks.get_or_init(|| self.find_asked()).contains(&service.id)
        };
        let is_webhook = |service: Of<'_, Service>| {
            self.is_inside(service) && service.traffic_ports().nth(1).is_none() && is_asked(service)
        };
        let mut services = self.services_of(workload).filter(|service| self.carries_traffic(*service)).peekable();
        services.peek().is_some() && services.all(is_webhook)
    }

    /// The Services that webhooks ask.
    fn find_asked(&self) -> HashSet<u32> {
        let webhooks = self.linked(&self.all.others, webhooks);
        webhooks
            .flat_map(|from| from.body.iter().filter_map(move |webhook| Some(self.asked(from, webhook)?.id)))
            .collect()
    }

    /// The workload behind a webhook's Service.
    fn answers<'c>(&'c self, from: Of<'c, Vec<Webhook>>, webhook: &'c Webhook) -> Option<WorkloadRef<'c>> {
        self.workloads_of_service(self.asked(from, webhook)?).find(WorkloadRef::is_long_running)
    }

    /// Whether some webhook asks a Service of this name.
    pub(super) fn has_webhook(&self, service: Of<'_, Service>) -> bool {
        let mut all = self.linked(&self.all.others, webhooks).flat_map(|configuration| configuration.body);
        all.any(|webhook| webhook.service.known().is_some_and(|name| name == service.object.name()))
    }

    /// The Service that a webhook asks.
    fn asked<'c>(&'c self, from: Of<'c, Vec<Webhook>>, webhook: &'c Webhook) -> Option<Of<'c, Service>> {
        if webhook.namespace.is_absent() {
            return None;
        }
        let (name, namespace) = (webhook.service.known()?, webhook.namespace.known());
        let services = self.linked(self.lookup().named(name), service).filter(|service| {
            let there = service.object.namespace().zip(namespace).is_none_or(|(written, asked)| written == asked);
            service.object.name() == name && there && self.distance(service.object, from.object) <= Distance::Near
        });
        services.min_by_key(|service| self.distance(service.object, from.object))
    }

    /// Whether a webhook is certainly asked about a workload's pods.
    fn must_pass(&self, webhook: &Webhook, workload: WorkloadRef<'_>, namespace: &str) -> bool {
        let Some(template) = self.template_of(workload) else { return false };
        let fits = |selector: &Option<Selector>, labels: &Labels| {
            selector.as_ref().is_none_or(|selector| matches(selector, labels) == Match::Yes)
        };
        fits(&webhook.object_selector, &template.labels)
            && (webhook.namespace_selector.as_ref().is_none_or(Selector::is_empty)
                || fits(&webhook.namespace_selector, &self.labels_of_namespace(namespace, workload.object)))
    }

    /// The labels of a Namespace: those of its manifest, if there is one near an object, and its name.
    pub(in crate::cluster) fn labels_of_namespace(&self, name: &str, from: &Object) -> Labels {
        let mut labels = self.namespace_near(name, from).map_or_else(
            || Labels { block: None, entries: Vec::new(), incomplete: true },
            |object| object.metadata.labels.clone(),
        );
        let place = from.span;
        let value = Field::Set(Spanned { value: name.to_owned(), span: place, key: place });
        labels.entries.push(Label { key: NAMESPACE_NAME.to_owned(), value, key_span: place, placeholder: None });
        labels
    }

    /// The manifest of a Namespace, if there is one near an object.
    pub(in crate::cluster) fn namespace_near(&self, name: &str, from: &Object) -> Option<&Object> {
        let named = self.namespaces.get_or_init(|| {
            let mut named: HashMap<String, Vec<u32>> = HashMap::default();
            for namespace in self.linked(&self.all.others, a_namespace) {
                named.entry(namespace.object.name().to_owned()).or_default().push(namespace.id);
            }
            named
        });
        let all = named.get(name).into_iter().flatten().filter_map(|&id| self.object(id));
        let near = all.map(|object| (self.distance(object, from), object));
        near.filter(|(distance, _)| *distance <= Distance::Near).min_by_key(|(distance, _)| *distance).map(|(_, it)| it)
    }
}

fn webhooks(object: &Object) -> Option<&Vec<Webhook>> {
    if let Body::Webhooks(webhooks) = &object.body { Some(webhooks) } else { None }
}

/// Whether a webhook is only for namespaces that were chosen for it.
fn names_namespaces(webhook: &Webhook) -> bool {
    let none = Labels { block: None, entries: Vec::new(), incomplete: false };
    webhook.namespace_selector.as_ref().is_some_and(|selector| matches(selector, &none) == Match::No)
}

/// Whether a webhook leaves out a namespace by its name, which may be the one that its chart is installed in.
fn may_spare_release(webhook: &Webhook) -> bool {
    const OF_OTHERS: &[&str] =
        &["argocd", "cert-manager", "flux-", "ingress-", "istio-", "kube-", "monitoring", "openshift"];
    let expressions = webhook.namespace_selector.iter().flat_map(|selector| &selector.expressions);
    let left_out = expressions.filter(|it| it.operator.known() == Some(&Operator::NotIn));
    let mut names = left_out.flat_map(|it| &it.values).filter_map(Field::known);
    names.any(|name| !OF_OTHERS.iter().any(|begin| name.starts_with(begin)))
}

/// Whether the API server asks about each pod that gets a node. A Binding does not have the labels of its pod.
fn is_asked_about_bindings(webhook: &Webhook) -> bool {
    is_asked_about(webhook, BINDINGS) && webhook.object_selector.as_ref().is_none_or(Selector::is_empty)
}

fn is_asked_about(webhook: &Webhook, resources: &[&str]) -> bool {
    webhook.rules.iter().any(|rule| is_about_new(rule, resources))
}

/// Whether a rule matches what is to be created in a namespace, by one of the ways to name it.
fn is_about_new(rule: &WebhookRule, resources: &[&str]) -> bool {
    let has = |list: &[Field<String>], wanted: &[&str]| {
        list.iter().filter_map(Field::known).any(|value| wanted.contains(&value.as_str()))
    };
    has(&rule.groups, &["", "*"])
        && has(&rule.versions, &["v1", "*"])
        && has(&rule.operations, &["CREATE", "*"])
        && has(&rule.resources, resources)
        && (rule.scope.is_absent() || has(std::slice::from_ref(&rule.scope), &["Namespaced", "*"]))
}
