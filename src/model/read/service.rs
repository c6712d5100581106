//! Services, and what leads to them.

use super::pod::node_selector_terms;
use super::selector::{plain_selector, selector};
use crate::model::decode::{At, Fields};
use crate::model::fields::{
    CLAIM, CUSTOM, INGRESS, INGRESS_BACKEND, INGRESS_HTTP, INGRESS_PATH, INGRESS_PORT, INGRESS_RULE, INGRESS_SERVICE,
    SERVICE, SERVICE_PORT,
};
use crate::model::{
    ApiService, Backend, Field, Gateway, GatewayReference, Metadata, OldPath, PersistentVolume, PersistentVolumeClaim,
    PortRef, Route, Service, ServiceMonitor, ServicePort, Spanned, placeholder,
};
use crate::yaml::Value;

pub(super) fn service(object: &Fields<'_, '_>) -> Service {
    let spec = object.fields("spec", &SERVICE);
    let text = |name| spec.as_ref().map_or_default(|spec| spec.text(name));
    let has = |name| spec.as_ref().is_some_and(|spec| spec.get(name).is_some());
    let selector = spec.as_ref().and_then(|spec| plain_selector(spec, "selector"));
    let ports = spec.as_ref().map_or_default(|spec| spec.each("ports", &SERVICE_PORT));
    if let Some(spec) = &spec {
        spec.hold(&["healthCheckNodePort"], &["allocateLoadBalancerNodePorts"]);
        for name in ["externalIPs", "loadBalancerSourceRanges"] {
            spec.texts(name);
        }
    }
    Service {
        selector: selector.filter(|selector| !selector.is_empty()),
        ports: ports.iter().map(port).collect(),
        lacks_ports: !has("ports"),
        has_external_ips: has("externalIPs"),
        kind: text("type").unless_empty(),
        balancer_class: text("loadBalancerClass"),
        cluster_ip: text("clusterIP"),
        publish_not_ready: spec.as_ref().map_or_default(|spec| spec.boolean("publishNotReadyAddresses")),
        external_traffic_policy: text("externalTrafficPolicy"),
        internal_traffic_policy: text("internalTrafficPolicy"),
        spec: spec.map(|spec| spec.place()),
    }
}

fn port(fields: &Fields<'_, '_>) -> ServicePort {
    ServicePort {
        place: fields.place(),
        name: fields.filled("name"),
        port: fields.int("port"),
        target: match fields.port("targetPort") {
            // Both mean the same as none. Source: kubernetes `pkg/apis/core/v1/defaults.go`, `SetDefaults_Service`.
            Field::Set(target) if matches!(&target.value, PortRef::Number(0)) => Field::Absent,
            Field::Set(target) if matches!(&target.value, PortRef::Name(name) if name.is_empty()) => Field::Absent,
            target => target,
        },
        node_port: fields.int("nodePort"),
        app_protocol: fields.text("appProtocol").known().map(|it| it.to_ascii_lowercase()),
        protocol: fields.filled("protocol"),
    }
}

pub(super) fn ingress(object: &Fields<'_, '_>, metadata: &Metadata) -> Route {
    let Some(spec) = object.fields("spec", &INGRESS) else {
        return Route::default();
    };
    let (mut backends, mut hosts, mut has_metrics) = (Vec::new(), Vec::new(), false);
    let mut old_path = None;
    let of_rest = |name| spec.fields(name, &INGRESS_BACKEND).and_then(|fields| ingress_backend(&fields));
    let old_default = of_rest("backend");
    let has_old_default = old_default.is_some();
    backends.extend(old_default.into_iter().chain(of_rest("defaultBackend")));
    for rule in spec.each("rules", &INGRESS_RULE) {
        hosts.extend(rule.text("host").known().cloned());
        let paths = rule.fields("http", &INGRESS_HTTP).map(|http| http.each("paths", &INGRESS_PATH));
        for path in paths.unwrap_or_default() {
            has_metrics |= path.get("path").is_some_and(|it| it.node.text().contains("/metrics"));
            let backend = path.fields("backend", &INGRESS_BACKEND);
            old_path = old_path.or_else(|| as_before(&path, backend.as_ref()?));
            backends.extend(backend.as_ref().and_then(ingress_backend));
        }
    }
    let forwarded: Vec<Backend> = backends.iter().flat_map(|it| forwarded(it, metadata)).collect();
    backends.extend(forwarded);
    let class = spec.text("ingressClassName");
    Route { backends, hosts, has_old_default, old_path, has_metrics, class, ..Route::default() }
}

fn as_before(path: &Fields<'_, '_>, backend: &Fields<'_, '_>) -> Option<OldPath> {
    let name = backend.get("serviceName").filter(|_| backend.get("service").is_none());
    let lacks_type =
        path.get("pathType").is_none() && path.entries().all(|it| ["backend", "path", "pathType"].contains(&it.key));
    let place = name.map(At::place).or_else(|| lacks_type.then(|| path.place()))?.place();
    Some(OldPath { place, has_service_name: name.is_some() })
}

/// The Services behind a backend that is an action of an Application Load Balancer.
/// Source: aws-load-balancer-controller `docs/guide/ingress/annotations.md`, "actions".
fn forwarded(action: &Backend, metadata: &Metadata) -> impl Iterator<Item = Backend> {
    let is_action = matches!(action.port.known(), Some(PortRef::Name(name)) if name == "use-annotation");
    let key = is_action.then(|| format!("alb.ingress.kubernetes.io/actions.{}", action.service.value));
    key.and_then(|key| metadata.annotations.get(&key)?.value.set()).into_iter().flat_map(|json| {
        let pairs = json.split('"').zip(json.split('"').skip(2));
        let names = pairs.filter(|(key, _)| key.eq_ignore_ascii_case("serviceName"));
        names.filter_map(|(_, name)| backend(Field::Set(json.clone().map(|_| name.to_owned())), None))
    })
}

fn ingress_backend(fields: &Fields<'_, '_>) -> Option<Backend> {
    let Some(service) = fields.fields("service", &INGRESS_SERVICE) else {
        return Some(Backend { port: fields.port("servicePort"), ..backend(fields.text("serviceName"), None)? });
    };
    let port = service.fields("port", &INGRESS_PORT);
    let port = port.map_or(Field::Absent, |port| match (port.int("number"), port.name_of_port()) {
        (Field::Set(number), name) if number.value != 0 || name.is_absent() => Field::Set(number.map(PortRef::Number)),
        (_, Field::Set(name)) => Field::Set(name.map(PortRef::Name)),
        _ => Field::Absent,
    });
    Some(Backend { port, ..backend(service.text("name"), None)? })
}

/// HTTPRoute and its siblings of the Gateway API.
pub(super) fn gateway_route(object: &Fields<'_, '_>) -> Route {
    let Some(spec) = object.fields("spec", &CUSTOM) else { return Route::default() };
    let rules = spec.each("rules", &CUSTOM);
    let references = rules.iter().flat_map(|rule| rule.each("backendRefs", &CUSTOM));
    let backends = references.filter_map(|fields| service_reference(&fields)).collect();
    let gateways = spec.each("parentRefs", &CUSTOM).iter().filter_map(gateway_reference).collect();
    let mut matches = rules.iter().filter_map(|rule| rule.get("matches")).flat_map(|at| at.node.items());
    let has_metrics = matches.any(|it| it.at(&["path", "value"]).is_some_and(|path| path.text().contains("/metrics")));
    Route { backends, has_metrics, hosts: spec.known_texts("hostnames"), gateways, ..Route::default() }
}

/// A reference whose kind is Gateway unless it says something else.
fn gateway_reference(fields: &Fields<'_, '_>) -> Option<GatewayReference> {
    let kind = fields.text("kind");
    let is_gateway = kind.is_absent() || kind.known().is_some_and(|kind| kind == "Gateway");
    let name = if let Field::Set(name) = fields.text("name") { Some(name) } else { None };
    let namespace = fields.text("namespace").known().cloned();
    name.filter(|_| is_gateway).map(|name| GatewayReference { name, namespace })
}

pub(super) fn gateway(object: &Fields<'_, '_>) -> Gateway {
    Gateway { class: object.fields("spec", &CUSTOM).map_or_default(|spec| spec.text("gatewayClassName")) }
}

/// OpenShift's Route.
pub(super) fn openshift_route(object: &Fields<'_, '_>) -> Route {
    let Some(spec) = object.fields("spec", &CUSTOM) else {
        return Route::default();
    };
    let references = spec.fields("to", &CUSTOM).into_iter().chain(spec.each("alternateBackends", &CUSTOM));
    let backends = references.filter_map(|fields| service_reference(&fields)).collect();
    let pod_port = spec.fields("port", &CUSTOM).map_or_default(|port| port.port("targetPort"));
    let hosts = spec.text("host").known().cloned().into_iter().collect();
    Route { backends, hosts, pod_port, ..Route::default() }
}

/// Traefik's IngressRoute and Contour's HTTPProxy, which only differ in where they have their hosts.
pub(super) fn proxy_route(object: &Fields<'_, '_>) -> Route {
    let Some(spec) = object.fields("spec", &CUSTOM) else { return Route::default() };
    let rules = spec.each("routes", &CUSTOM);
    let references: Vec<_> = rules.iter().flat_map(|rule| rule.each("services", &CUSTOM)).collect();
    // `api@internal` is Traefik's own.
    let backends = references.iter().filter_map(service_reference).filter(|it| !it.service.contains('@')).collect();
    let matches = || rules.iter().filter_map(|rule| rule.get("match")?.node.as_str());
    let lists = matches().flat_map(|it| it.split("Host(").skip(1)).filter_map(|it| it.split(')').next());
    let named = lists.flat_map(|list| list.split(',')).map(|host| host.trim_matches([' ', '`', '"']));
    let own = spec.fields("virtualhost", &CUSTOM).and_then(|it| it.text("fqdn").known().cloned());
    let hosts = named.filter(|host| !placeholder::in_text(host)).map(str::to_owned).chain(own).collect();
    let has_tls = |service: &Fields<'_, '_>| {
        let mut told = ["scheme", "protocol"].into_iter().filter_map(|key| service.get(key)?.node.as_str());
        told.any(|it| ["h2", "https", "tls"].contains(&it))
    };
    Route {
        backends,
        speaks_tls: references.iter().any(has_tls),
        hosts,
        is_of_proxy: true,
        has_metrics: matches().any(|it| it.contains("`/metrics")),
        ..Route::default()
    }
}

/// A reference whose kind is Service unless it says something else.
fn service_reference(fields: &Fields<'_, '_>) -> Option<Backend> {
    let kind = fields.text("kind");
    let is_service = kind.is_absent() || kind.known().is_some_and(|kind| kind == "Service");
    if !is_service {
        return None;
    }
    let named = backend(fields.text("name"), fields.text("namespace").known().cloned())?;
    // No client is sent to it.
    let is_idle = fields.int("weight").known() == Some(&0);
    let may_be_other = fields.text("namespace").is_unknown();
    Some(if is_idle || may_be_other { named } else { Backend { port: fields.port("port"), ..named } })
}

/// Istio's VirtualService, as far as its hosts are names of Services.
pub(super) fn virtual_service(object: &Fields<'_, '_>) -> Route {
    let mut backends = Vec::new();
    if let Some(spec) = object.fields("spec", &CUSTOM) {
        let rules = ["http", "tls", "tcp"].into_iter().flat_map(|protocol| spec.each(protocol, &CUSTOM));
        for target in rules.flat_map(|rule| rule.each("route", &CUSTOM)) {
            let host = target.fields("destination", &CUSTOM).map(|fields| fields.text("host"));
            backends.extend(host.and_then(host_backend));
        }
    }
    Route { backends, ..Route::default() }
}

/// The AWS Load Balancer Controller's link from a target group to a Service.
pub(super) fn target_group_binding(object: &Fields<'_, '_>) -> Route {
    let Some(spec) = object.fields("spec", &CUSTOM) else { return Route::default() };
    let service = spec.fields("serviceRef", &CUSTOM).and_then(|fields| backend(fields.text("name"), None));
    Route { backends: service.into_iter().collect(), target_type: spec.text("targetType"), ..Route::default() }
}

/// `reviews` or `reviews.default.svc.cluster.local`.
fn host_backend(host: Field<String>) -> Option<Backend> {
    let Field::Set(host) = host else { return None };
    let mut labels = host.value.split('.');
    let (name, namespace, svc) = (labels.next()?.to_owned(), labels.next().map(str::to_owned), labels.next());
    let is_service = namespace.is_none() || svc == Some("svc");
    (is_service && name != "*").then(|| Backend { service: host.map(|_| name), port: Field::Absent, namespace })
}

fn backend(name: Field<String>, namespace: Option<String>) -> Option<Backend> {
    let service: Spanned<String> = match name {
        Field::Set(name) => name,
        Field::Absent | Field::Unknown(_) => return None,
    };
    Some(Backend { service, port: Field::Absent, namespace })
}

pub(super) fn claim(object: &Fields<'_, '_>) -> PersistentVolumeClaim {
    let spec = object.fields("spec", &CLAIM);
    spec.iter().for_each(Fields::hold_amounts);
    PersistentVolumeClaim {
        access_modes: spec.as_ref().map_or_default(|spec| spec.texts("accessModes")),
        storage_class: class_of(object, spec.as_ref()),
        volume: spec.map_or_default(|spec| spec.filled("volumeName")),
    }
}

/// The storage class of a claim or a volume. The old annotation counts before the field.
/// Source: kubernetes `component-helpers/storage/volume/helpers.go`, `GetPersistentVolumeClaimClass`.
pub(super) fn class_of(object: &Fields<'_, '_>, spec: Option<&Fields<'_, '_>>) -> Field<String> {
    let written = spec.map_or_default(|spec| spec.text("storageClassName"));
    let annotated = || {
        let annotations = object.get("metadata")?.node.get("annotations")?.value;
        let entry = annotations.get("volume.beta.kubernetes.io/storage-class")?;
        let Value::Str(class) = entry.value.value() else { return None };
        (!placeholder::in_text(class)).then(|| At::entry(&entry).spanned(class.to_owned()))
    };
    annotated().map_or(written, Field::Set)
}

pub(super) fn volume(object: &Fields<'_, '_>) -> PersistentVolume {
    let spec = object.fields("spec", &CUSTOM);
    let has = |name: &str| spec.as_ref().is_some_and(|spec| spec.get(name).is_some());
    let of_node = has("local") || has("hostPath");
    let driver = spec.as_ref().and_then(|spec| spec.fields("csi", &CUSTOM)).map(|csi| csi.text("driver"));
    let of_network = ["nfs", "cephfs", "glusterfs", "azureFile"].into_iter().any(has)
        || driver.is_some_and(|driver| driver.known().is_some_and(|name| crate::model::never_attaches(name)));
    let affinity = spec.as_ref().and_then(|spec| spec.fields("nodeAffinity", &CUSTOM)?.fields("required", &CUSTOM));
    let claim = spec.as_ref().and_then(|spec| spec.fields("claimRef", &CUSTOM));
    PersistentVolume {
        kept_for: claim.and_then(|it| Some((it.text("name").known()?.clone(), it.text("namespace").known().cloned()))),
        of_node,
        of_network,
        node_terms: affinity.as_ref().map_or_default(node_selector_terms),
        storage_class: class_of(object, spec.as_ref()),
    }
}

pub(super) fn service_monitor(object: &Fields<'_, '_>) -> ServiceMonitor {
    let Some(spec) = object.fields("spec", &CUSTOM) else {
        return ServiceMonitor { selector: None, ports: Vec::new(), targets: Vec::new() };
    };
    let endpoints = spec.each("endpoints", &CUSTOM);
    let ports = endpoints.iter().filter_map(|end| end.text("port").known().cloned()).collect();
    let targets = endpoints.iter().filter_map(|end| end.port("targetPort").known().cloned()).collect();
    ServiceMonitor { selector: selector(&spec, "selector"), ports, targets }
}

pub(super) fn api_service(object: &Fields<'_, '_>) -> ApiService {
    let service = object.fields("spec", &CUSTOM).and_then(|spec| spec.fields("service", &CUSTOM));
    let text = |name| service.as_ref().map_or_default(|service| service.text(name));
    ApiService { service: text("name"), namespace: text("namespace") }
}
