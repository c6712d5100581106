//! Pod templates and containers.

use super::probe::{is, lifecycle_of, probe_of};
use super::resources::{devices, has_unknown_amount, limits, only_limited, overrun, requests};
use super::selector::{requirements, selector};
use crate::model::decode::{At, Fields, Reader};
use crate::model::fields::{
    AFFINITY, CAPABILITIES, CONTAINER, CONTAINER_PORT, CUSTOM, EMPTY_DIR, ENV_SOURCE, ENV_VAR, LOCAL_REFERENCE,
    NODE_AFFINITY, NODE_SELECTOR, NODE_TERM, OBJECT_META, POD_AFFINITY, POD_AFFINITY_TERM, POD_OS,
    POD_SECURITY_CONTEXT, POD_SPEC, POD_TEMPLATE, READINESS_GATE, RESOURCES, SECURITY_CONTEXT, SPREAD, TOLERATION,
    VOLUME, VOLUME_CLAIM, VOLUME_MOUNT, WEIGHTED_NODE_TERM, WEIGHTED_TERM,
};
use crate::model::selector::Expression;
use crate::model::variables::fill_options;
use crate::model::{
    Affinity, Claim, ConfigVolume, Container, ContainerPort, EnvSource, EnvVar, Field, Labels, Mount, PodSpec,
    PodTemplate, Propagation, Selector, Spanned, SpreadConstraint, Storage, Term, Toleration, Volume, placeholder,
};
use crate::yaml::{Node, Value};

const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED: &str = "preferredDuringSchedulingIgnoredDuringExecution";

/// `template` of a workload's spec.
pub(super) fn template(parent: &Fields<'_, '_>) -> Option<PodTemplate> {
    let fields = parent.fields("template", &POD_TEMPLATE)?;
    let metadata = fields.fields("metadata", &OBJECT_META);
    let labels = |name| metadata.as_ref().map_or_else(Labels::default, |fields| fields.labels(name));
    Some(PodTemplate {
        block: fields.place(),
        labels: labels("labels"),
        annotations: labels("annotations"),
        spec: fields.get("spec").map_or_default(|at| pod_spec(fields.reader(), at)),
    })
}

/// `spec` of a pod.
pub(super) fn pod_spec(reader: &Reader, at: At<'_>) -> PodSpec {
    let Some(fields) = reader.fields(at, &POD_SPEC) else {
        return PodSpec { block: Some(at.place()), ..PodSpec::default() };
    };
    let lists = ["containers", "initContainers"].into_iter().filter_map(|name| fields.get(name));
    let containers: Vec<_> = lists.flat_map(|list| list.node.items()).collect();
    let others = (&containers[..], "each container says the same itself");
    if let Some(security) = fields.fields_beside("securityContext", &POD_SECURITY_CONTEXT, others) {
        security.hold(&["fsGroup", "runAsGroup", "runAsUser"], &["runAsNonRoot"]);
    }
    fields.hold(
        &["priority"],
        &["automountServiceAccountToken", "enableServiceLinks", "hostIPC", "hostUsers", "setHostnameAsFQDN"],
    );
    fields.each("imagePullSecrets", &LOCAL_REFERENCE);
    let tolerations = fields.each("tolerations", &TOLERATION);
    for toleration in &tolerations {
        toleration.hold(&["tolerationSeconds"], &[]);
        toleration.text("value");
    }
    let affinity = fields.fields("affinity", &AFFINITY);
    let nodes = affinity.as_ref().and_then(|fields| fields.fields("nodeAffinity", &NODE_AFFINITY));
    let volumes = fields.each("volumes", &VOLUME);
    for volume in &volumes {
        for files in ["configMap", "secret"].into_iter().filter_map(|name| volume.fields(name, &CUSTOM)) {
            files.hold(&["defaultMode"], &["optional"]);
        }
        volume.fields("image", &CUSTOM);
        if let Some(limit) = volume.get("emptyDir").and_then(|at| at.node.get("sizeLimit")) {
            volume.reader().quantity(At::entry(&limit));
        }
    }
    let resources = fields.fields("resources", &RESOURCES);
    PodSpec {
        block: Some(fields.place()),
        containers: fields.each("containers", &CONTAINER).iter().map(|fields| container(fields, at.node)).collect(),
        init_containers: fields.each("initContainers", &CONTAINER).iter().map(|it| container(it, at.node)).collect(),
        grace_period: fields.int("terminationGracePeriodSeconds"),
        active_deadline: fields.int("activeDeadlineSeconds"),
        restart_policy: fields.text("restartPolicy"),
        runtime_class: fields.text("runtimeClassName"),
        share_process_namespace: fields.boolean("shareProcessNamespace"),
        host_network: fields.boolean("hostNetwork"),
        host_pid: fields.boolean("hostPID"),
        hostname: fields.filled("hostname"),
        node_name: fields.filled("nodeName"),
        node_selector: fields.labels("nodeSelector"),
        node_terms: nodes.as_ref().map_or_default(node_terms),
        node_wishes: nodes.as_ref().map_or_default(node_wishes),
        affinity: affinity.as_ref().map_or_default(pod_affinity),
        spread: fields.each("topologySpreadConstraints", &SPREAD).iter().map(spread).collect(),
        readiness_gates: fields
            .each("readinessGates", &READINESS_GATE)
            .iter()
            .map(|fields| fields.text("conditionType"))
            .collect(),
        os: fields.fields("os", &POD_OS).map_or_default(|fields| fields.text("name")),
        claims: volumes.iter().filter_map(claim).collect(),
        config_maps: volumes.iter().flat_map(config_volumes).collect(),
        has_open_volumes: fields
            .get("volumes")
            .is_some_and(|at| volumes.is_empty() || volumes.len() != at.node.items().len()),
        service_account: fields.text("serviceAccountName"),
        priority_class: fields.filled("priorityClassName"),
        volumes: volumes.iter().map(volume).collect(),
        device_claims: fields.items("resourceClaims").into_iter().filter_map(device_claim).collect(),
        has_volume_group: security(at.node, "fsGroup").is_some(),
        local_storage: volumes.iter().any(is_local),
        tolerations: tolerations.iter().map(toleration).collect(),
        requests: resources.as_ref().map_or_default(requests),
        only_limited: resources.as_ref().map_or_default(only_limited),
    }
}

fn container(fields: &Fields<'_, '_>, pod: Node<'_>) -> Container {
    let resources = fields.fields("resources", &RESOURCES);
    let others = (&[pod][..], "the pod says the same itself");
    if let Some(security) = fields.fields_beside("securityContext", &SECURITY_CONTEXT, others) {
        security.fields("capabilities", &CAPABILITIES);
        security.hold(
            &["runAsGroup", "runAsUser"],
            &["allowPrivilegeEscalation", "privileged", "readOnlyRootFilesystem", "runAsNonRoot"],
        );
    }
    fields.hold(&[], &["stdin", "stdinOnce", "tty"]);
    let ports = container_ports(fields);
    let name = fields.text("name");
    let image = fields.text("image");
    let env: Vec<EnvVar> = fields.each("env", &ENV_VAR).iter().filter_map(env_var).collect();
    let mut command = fields.words("command").filter(|words| !words.is_empty());
    let mut args = fields.words("args");
    fill_options(command.iter_mut().chain(&mut args).flat_map(|list| &mut list.value), &env);
    Container {
        span: fields.place().span,
        called: name.known().is_none().then(|| stand_in(fields)),
        name,
        image_pattern: if image.is_unknown() { written(fields, "image").map(Box::from) } else { None },
        image,
        command,
        args,
        working_dir: written(fields, "workingDir")
            .filter(|path| !placeholder::in_text(path) && path.starts_with('/'))
            .map(Box::from),
        env,
        env_from: !fields.items("envFrom").is_empty(),
        is_root: is_root(fields, pod),
        lifecycle: lifecycle_of(fields, &ports).map(Box::new),
        readiness: probe_of(fields, "readinessProbe", &ports).map(Box::new),
        liveness: probe_of(fields, "livenessProbe", &ports).map(Box::new),
        startup: probe_of(fields, "startupProbe", &ports).map(Box::new),
        ports,
        restart_policy: fields.text("restartPolicy"),
        pull_policy: fields.text("imagePullPolicy"),
        mounts: mounts(fields),
        volumes: ["volumeMounts", "volumeDevices"].iter().flat_map(|list| named(fields, list, &["name"])).collect(),
        settings: SETTINGS.iter().flat_map(|(list, path)| named(fields, list, path)).collect(),
        config_env: fields.each("envFrom", &CUSTOM).iter().filter_map(config_env).collect(),
        devices: resources.as_ref().map_or_default(devices),
        requests: resources.as_ref().map_or_default(requests),
        limits: resources.as_ref().map_or_default(limits),
        has_unknown_resources: fields.get("resources").is_some_and(|at| has_unknown_amount(at.node)),
        overrun: resources.as_ref().and_then(overrun),
    }
}

/// A field in the `securityContext` of a pod.
fn security<'t>(pod: Node<'t>, name: &str) -> Option<Value<'t>> {
    Some(pod.get("securityContext")?.value.get(name)?.value.value())
}

fn is_root(container: &Fields<'_, '_>, pod: Node<'_>) -> Option<bool> {
    let own = container.get("securityContext");
    let said = |name| own.and_then(|at| at.node.get(name)).map(|it| it.value.value()).or_else(|| security(pod, name));
    match said("runAsUser") {
        Some(Value::Int(user)) => Some(user == 0),
        _ => (said("runAsNonRoot")? == Value::Bool(true)).then_some(false),
    }
}

fn toleration(fields: &Fields<'_, '_>) -> Toleration {
    let word = |name| match fields.get(name).map(|at| at.node.value()) {
        Some(Value::Str(text)) => text.to_owned(),
        _ => String::new(),
    };
    let any_value = word("operator") == "Exists";
    Toleration { key: word("key"), any_value, value: word("value"), effect: word("effect") }
}

fn device_claim(at: At<'_>) -> Option<Spanned<String>> {
    at.node.get("resourceClaimTemplateName")?;
    let Value::Str(name) = at.node.get("name")?.value.value() else { return None };
    Some(at.spanned(name.to_owned()))
}

/// The placeholder for a container's name, or its image's name.
fn stand_in(fields: &Fields<'_, '_>) -> Box<str> {
    let image = || written(fields, "image")?.rsplit('/').next()?.split([':', '@']).next();
    written(fields, "name").or_else(image).filter(|name| !name.is_empty()).unwrap_or(Container::UNNAMED).into()
}

/// A text as it stands there, whatever is known of it.
fn written<'t>(fields: &Fields<'_, 't>, name: &str) -> Option<&'t str> {
    fields.get(name)?.node.as_str()
}

fn mounts(fields: &Fields<'_, '_>) -> Vec<Mount> {
    let known = |field| match field {
        Field::Set(Spanned { value, .. }) => Some(value),
        Field::Absent | Field::Unknown(_) => None,
    };
    let mount = |mount: Fields<'_, '_>| {
        let read_only = mount.boolean("readOnly").known() == Some(&true);
        let volume = known(mount.text("name"));
        let by_pod = !mount.filled("subPathExpr").is_absent();
        let sub_path = match mount.filled("subPath") {
            Field::Unknown(_) => written(&mount, "subPath").map(str::to_owned),
            part => known(part),
        };
        let propagation = match known(mount.text("mountPropagation")).as_deref() {
            Some("HostToContainer") => Propagation::HostToContainer,
            Some("Bidirectional") => Propagation::Bidirectional,
            _ => Propagation::None,
        };
        let path = match mount.text("mountPath") {
            Field::Unknown(_) => String::new(),
            path => known(path)?,
        };
        Some(Mount { path, volume, sub_path, read_only, by_pod, propagation })
    };
    let written = fields.each("volumeMounts", &VOLUME_MOUNT);
    // A placeholder for the list may mount any volume anywhere.
    let is_open = fields.get("volumeMounts").is_some_and(|at| at.node.as_str().is_some());
    let any = is_open.then(|| Mount {
        path: String::new(),
        volume: None,
        sub_path: None,
        read_only: false,
        by_pod: false,
        propagation: Propagation::None,
    });
    written.into_iter().filter_map(mount).chain(any).collect()
}

/// Where a container names what it takes variables from.
const SETTINGS: [(&str, &[&str]); 4] = [
    ("env", &["valueFrom", "configMapKeyRef", "name"]),
    ("env", &["valueFrom", "secretKeyRef", "name"]),
    ("envFrom", &["configMapRef", "name"]),
    ("envFrom", &["secretRef", "name"]),
];

/// Names that stand in the items of a list, each at the end of some keys.
fn named(fields: &Fields<'_, '_>, list: &str, path: &[&str]) -> Vec<Spanned<String>> {
    let name = |item: Node<'_>| {
        let (last, path) = path.split_last()?;
        let inner = item.at(path)?;
        let entry = inner.get(last)?;
        let Value::Str(name) = entry.value.value() else { return None };
        let is_known = !name.is_empty() && !placeholder::in_text(name);
        is_known.then(|| At::entry(&entry).spanned(name.to_owned()))
    };
    fields.get(list).map_or_default(|at| at.node.items().filter_map(name).collect())
}

fn env_var(fields: &Fields<'_, '_>) -> Option<EnvVar> {
    let name = fields.text("name").known()?.clone();
    let from = fields.fields("valueFrom", &ENV_SOURCE);
    let value = fields.filled("value");
    let source = match &from {
        Some(from) => from.fields("configMapKeyRef", &CUSTOM).and_then(|entry| {
            Some(EnvSource::ConfigMap {
                name: entry.text("name").known()?.clone(),
                key: entry.text("key").known()?.clone(),
            })
        }),
        None if value.is_unknown() => put_together(fields),
        None => None,
    };
    let rivals = from.as_ref().and_then(|from| {
        let mut sources = ENV_SOURCE.legal.iter().copied().filter(|name| from.get(name).is_some());
        Some(Box::new(if value.known().is_some() {
            ["value", "valueFrom"]
        } else {
            [sources.next()?, sources.next()?]
        }))
    });
    let value = if value.is_absent() && from.is_none() { Some(String::new()) } else { value.known().cloned() };
    Some(EnvVar { name, value, source: source.map(Box::new), rivals, place: fields.place().span })
}

/// A value whose only placeholders are the kubelet's own.
fn put_together(fields: &Fields<'_, '_>) -> Option<EnvSource> {
    let Value::Str(text) = fields.get("value")?.node.value() else { return None };
    let is_plain = text.contains("$(") && !placeholder::in_text(&text.replace("$(", "").replace(')', ""));
    is_plain.then(|| EnvSource::Variables(text.to_owned()))
}

fn config_env(source: &Fields<'_, '_>) -> Option<String> {
    // With a prefix the variables have other names.
    let plain = source.filled("prefix").is_absent();
    source.fields("configMapRef", &CUSTOM).filter(|_| plain)?.text("name").known().cloned()
}

/// The ConfigMap of a volume, or those that it projects.
fn config_volumes(volume: &Fields<'_, '_>) -> Vec<ConfigVolume> {
    let Some(projected) = volume.fields("projected", &CUSTOM) else {
        return volume
            .fields("configMap", &CUSTOM)
            .and_then(|map| config_volume(volume, &map, &map))
            .into_iter()
            .collect();
    };
    let maps = projected.each("sources", &CUSTOM);
    maps.iter().filter_map(|source| config_volume(volume, &source.fields("configMap", &CUSTOM)?, &projected)).collect()
}

/// `modes` has `defaultMode`.
fn config_volume(volume: &Fields<'_, '_>, fields: &Fields<'_, '_>, modes: &Fields<'_, '_>) -> Option<ConfigVolume> {
    let item = |item: &Fields<'_, '_>| Some((item.text("key").known()?.clone(), item.text("path").known()?.clone()));
    let items = fields.each("items", &CUSTOM);
    // The mode of the owner, the group or all others; not known is taken to be enough.
    let is_plain = |mode: Field<i64>| matches!(mode, Field::Set(Spanned { value, .. }) if value & 0o111 == 0);
    let default = modes.int("defaultMode");
    let executable =
        !(default.is_absent() || is_plain(default)) || items.iter().any(|item| !item.int("mode").is_absent());
    Some(ConfigVolume {
        volume: volume.text("name").known()?.clone(),
        config_map: fields.text("name").known()?.clone(),
        items: items.iter().filter_map(item).collect(),
        executable,
    })
}

/// A placeholder for the list, or for an item, is a port of which nothing is known.
fn container_ports(fields: &Fields<'_, '_>) -> Vec<ContainerPort> {
    let is_open = |node: Node<'_>| matches!(node.value(), Value::Str(text) if placeholder::is_value(text));
    let open = fields.get("ports").filter(|at| is_open(at.node) || at.node.items().any(is_open));
    let unknown = open.map(|at| ContainerPort {
        span: at.node.span(),
        name: at.unknown(),
        port: at.unknown(),
        host_port: Field::Absent,
        host_ip: Field::Absent,
        protocol: at.unknown(),
    });
    fields.each("ports", &CONTAINER_PORT).iter().map(container_port).chain(unknown).collect()
}

fn container_port(fields: &Fields<'_, '_>) -> ContainerPort {
    ContainerPort {
        span: fields.place().span,
        name: fields.name("name").unless_empty(),
        port: fields.int("containerPort"),
        host_port: fields.int("hostPort").unless_empty(),
        host_ip: fields.text("hostIP"),
        protocol: fields.filled("protocol"),
    }
}

fn node_terms(affinity: &Fields<'_, '_>) -> Vec<Vec<Expression>> {
    affinity.fields(REQUIRED, &NODE_SELECTOR).as_ref().map_or_default(node_selector_terms)
}

fn node_wishes(affinity: &Fields<'_, '_>) -> Vec<(i64, Vec<Expression>)> {
    let wish = |fields: &Fields<'_, '_>| {
        Some((fields.int("weight").or(1)?, node_term(&fields.fields("preference", &NODE_TERM)?)))
    };
    affinity.each(PREFERRED, &WEIGHTED_NODE_TERM).iter().filter_map(wish).collect()
}

/// `nodeSelectorTerms`, of which one has to be met: each a list of requirements.
pub(super) fn node_selector_terms(required: &Fields<'_, '_>) -> Vec<Vec<Expression>> {
    required.each("nodeSelectorTerms", &NODE_TERM).iter().map(node_term).collect()
}

fn node_term(fields: &Fields<'_, '_>) -> Vec<Expression> {
    let mut expressions = requirements(fields, "matchExpressions");
    expressions.extend(requirements(fields, "matchFields"));
    expressions
}

fn pod_affinity(affinity: &Fields<'_, '_>) -> Affinity {
    let anti = affinity.fields("podAntiAffinity", &POD_AFFINITY);
    let with = affinity.fields("podAffinity", &POD_AFFINITY);
    let required = |fields: &Option<Fields<'_, '_>>| match fields {
        Some(fields) => fields.each(REQUIRED, &POD_AFFINITY_TERM).iter().map(term).collect(),
        None => Vec::new(),
    };
    let weighted = |fields: &Fields<'_, '_>| {
        let weight = fields.int("weight").or(1)?;
        Some(Term { weight, ..term(&fields.fields("podAffinityTerm", &POD_AFFINITY_TERM)?) })
    };
    let preferred = |fields: &Option<Fields<'_, '_>>| match fields {
        Some(fields) => fields.each(PREFERRED, &WEIGHTED_TERM).iter().filter_map(weighted).collect(),
        None => Vec::new(),
    };
    let is_empty = |at: At<'_>| at.node.value() == Value::Sequence && at.node.items().len() == 0;
    let asks = |fields: &Fields<'_, '_>| {
        [REQUIRED, PREFERRED].iter().any(|name| fields.get(name).is_some_and(|terms| !is_empty(terms)))
    };
    Affinity {
        anti_required: required(&anti),
        anti_preferred: preferred(&anti),
        with_required: required(&with),
        with_preferred: preferred(&with),
        anti: anti.filter(asks).map(|fields| fields.place()),
    }
}

fn term(fields: &Fields<'_, '_>) -> Term {
    let by_selector = selector(fields, "namespaceSelector");
    let everywhere = by_selector.as_ref().is_some_and(Selector::is_empty);
    Term {
        place: fields.place(),
        weight: 0,
        topology_key: fields.text("topologyKey"),
        selector: selector(fields, "labelSelector"),
        other_namespaces: !everywhere && (by_selector.is_some() || !fields.items("namespaces").is_empty()),
        namespace_selector: by_selector.map(Box::new),
        namespaces: fields.known_texts("namespaces"),
        match_label_keys: fields.known_texts("matchLabelKeys"),
        mismatch_label_keys: fields.known_texts("mismatchLabelKeys"),
    }
}

fn spread(fields: &Fields<'_, '_>) -> SpreadConstraint {
    SpreadConstraint {
        place: fields.place(),
        topology_key: fields.text("topologyKey"),
        max_skew: fields.int("maxSkew"),
        when_unsatisfiable: fields.text("whenUnsatisfiable"),
        selector: selector(fields, "labelSelector"),
        min_domains: fields.int("minDomains"),
        node_affinity_policy: fields.text("nodeAffinityPolicy"),
        node_taints_policy: fields.text("nodeTaintsPolicy"),
        label_keys: fields.known_texts("matchLabelKeys"),
    }
}

fn claim(volume: &Fields<'_, '_>) -> Option<Claim> {
    let fields = volume.fields("persistentVolumeClaim", &VOLUME_CLAIM)?;
    Some(Claim { block: fields.place(), name: fields.text("claimName"), read_only: fields.boolean("readOnly") })
}

fn volume(volume: &Fields<'_, '_>) -> Volume {
    let has = |names: &[&str]| names.iter().any(|name| volume.get(name).is_some());
    let brings_secrets = || {
        let driver = volume.get("csi").and_then(|csi| csi.node.get("driver")).map(|entry| entry.value.value());
        matches!(driver, Some(Value::Str(name)) if ["cert-manager", "secret", "spiffe"].iter().any(|it| name.contains(it)))
    };
    let storage = if has_no_source(volume) {
        Storage::Temporary
    } else if has(&["persistentVolumeClaim"]) {
        Storage::Claim
    } else if let Some(folder) = volume.get("hostPath") {
        let path = folder.node.get("path").map(|entry| entry.value.value());
        Storage::HostPath(if let Some(Value::Str(path)) = path { path.to_owned() } else { String::new() })
    } else if has(&["emptyDir", "ephemeral"]) {
        Storage::Temporary
    } else if has(&["configMap", "secret", "projected", "downwardAPI", "image", "gitRepo"]) || brings_secrets() {
        Storage::Files
    } else if has(&["awsElasticBlockStore", "azureDisk", "cinder", "gcePersistentDisk", "vsphereVolume"]) {
        Storage::Disk
    } else {
        Storage::Other
    };
    let mut sources = volume
        .entries()
        .filter(|entry| entry.key != "name" && entry.value.value() != Value::Null && VOLUME.knows(entry.key));
    let rivals = sources
        .next()
        .zip(sources.next())
        .map(|(first, second)| Box::new([first, second].map(|entry| At::entry(&entry).spanned(entry.key.to_owned()))));
    Volume { name: volume.text("name"), place: volume.place(), storage, rivals }
}

/// Whether nothing says what a volume is, which makes it an `emptyDir`.
fn has_no_source(volume: &Fields<'_, '_>) -> bool {
    volume.entries().all(|entry| entry.key == "name" || entry.value.value() == Value::Null)
}

fn is_local(volume: &Fields<'_, '_>) -> bool {
    let on_disk = |fields: Fields<'_, '_>| !is(&fields.text("medium"), "Memory");
    has_no_source(volume)
        || volume.get("hostPath").is_some()
        || volume.fields("emptyDir", &EMPTY_DIR).is_some_and(on_disk)
}
