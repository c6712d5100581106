//! The names that Kubernetes knows, mapping by mapping, so that a key which is none of them is a mistake for certain.
//!
//! From the Go types of k8s.io/api v0.37.2 (the newest version of each kind, with what older ones had), sorted.

/// The fields of one mapping.
pub(super) struct Mapping {
    /// The name of its type in `data/api-types.txt`; empty where it has none, or several.
    pub(super) api: &'static str,
    /// All names that the API knows. None: any name may be legal.
    pub(super) legal: &'static [&'static str],
    /// Mappings close by whose fields are written here by mistake, and what to call the place where they belong.
    pub(super) elsewhere: &'static [(&'static Mapping, &'static str)],
    /// Fields that only other kinds have, and why this one does without.
    pub(super) of_others: &'static [(&'static str, &'static str)],
    /// Those without which the API server refuses the object.
    pub(super) required: &'static [&'static str],
}

impl Mapping {
    const fn new(legal: &'static [&'static str], elsewhere: &'static [(&'static Mapping, &'static str)]) -> Self {
        Self { api: "", legal, elsewhere, of_others: &[], required: &[] }
    }

    const fn of(self, api: &'static str) -> Self {
        Self { api, ..self }
    }

    const fn without(self, of_others: &'static [(&'static str, &'static str)]) -> Self {
        Self { of_others, ..self }
    }

    const fn requiring(self, required: &'static [&'static str]) -> Self {
        Self { required, ..self }
    }

    /// Whether the API knows a field of this name here.
    pub(super) fn knows(&self, key: &str) -> bool {
        // Few are as long as another, so to go through all takes less than to compare letters a few times.
        self.legal.is_empty() || self.legal.iter().any(|name| name.len() == key.len() && *name == key)
    }
}

/// What a probe or a hook may do.
pub(crate) const ACTIONS: &[&str] = &["exec", "grpc", "httpGet", "sleep", "tcpSocket"];

const ONLY_DEPLOYMENTS: &str = "only a Deployment has it";
const ONLY_STATEFUL_SETS: &str = "only a StatefulSet has it";
const ONLY_WORKLOADS: &str = "only a workload has it; a patch for one needs its `kind` in `target` instead";
const NEVER_SURGES: &str = "a StatefulSet starts no pod before the old one is gone";

/// A mapping of a custom resource, whose names are its definition's business.
pub(super) static CUSTOM: Mapping = Mapping::new(&[], &[]);
/// An object. Its spec's fields are looked for as well.
pub(super) static OBJECT: Mapping = Mapping::new(
    &["apiVersion", "kind", "metadata", "spec", "status"],
    &[(&LABELLED, "`metadata`")],
)
.requiring(&["metadata", "spec"]);
/// What belongs into metadata.
static LABELLED: Mapping = Mapping::new(&["annotations", "labels", "name", "namespace"], &[])
    .of("ObjectMeta");
/// Where that belongs; a CronJob has it further below.
pub(super) const MAKER: &str = "`spec` of the object that makes the pods";
/// What belongs to the object that makes the pods. Misplaced update settings are the model's, not spelling's, business.
pub(super) static OF_WORKLOAD: Mapping = Mapping::new(
    &["backoffLimit", "completions", "parallelism", "podManagementPolicy", "replicas", "revisionHistoryLimit",
        "selector", "serviceName", "template", "ttlSecondsAfterFinished", "volumeClaimTemplates"],
    &[],
);
/// What the object that makes the pods says about their updates.
pub(super) static OF_UPDATES: Mapping = Mapping::new(
    &["minReadySeconds", "paused", "progressDeadlineSeconds", "strategy", "updateStrategy"],
    &[],
);
/// What stands beside a selector.
static OF_SELECTING: Mapping = Mapping::new(
    &["maxUnavailable", "minAvailable", "replicas", "serviceName", "strategy", "template", "updateStrategy"],
    &[],
);

/// What stands beside that of an affinity or a spreading.
static OF_TERM: Mapping = Mapping::new(&["matchLabelKeys", "maxSkew", "minDomains", "topologyKey", "whenUnsatisfiable"], &[]);

/// Mappings whose fields are looked for right behind them, because requests depend on them.
pub(super) static FOLLOWED: &[&Mapping] = &[
    &DAEMON_SET_STRATEGY, &DEPLOYMENT_STRATEGY, &GRPC, &HANDLER, &INGRESS_BACKEND, &INGRESS_HTTP, &INGRESS_PORT,
    &INGRESS_SERVICE, &NODE_AFFINITY, &NODE_SELECTOR, &POD_AFFINITY, &SCALE_TARGET, &STATEFUL_SET_STRATEGY, &TCP_SOCKET,
];

/// What gets into a map of strings by a slip of indentation, or when the map is written in between: the lists and mappings
/// around it.
pub(super) fn around_strings(map: &str) -> Option<&'static Mapping> {
    match map {
        "annotations" | "labels" => Some(&IN_METADATA),
        "matchLabels" => Some(&IN_MATCH_LABELS),
        "nodeSelector" => Some(&IN_NODE_SELECTOR),
        "selector" => Some(&IN_SELECTOR),
        _ => None,
    }
}

static IN_METADATA: Mapping = Mapping::new(
    &[],
    &[(&BLOCKS_OF_METADATA, "`metadata`"), (&BLOCKS_OF_OBJECT, "the place beside `metadata`")],
);
static IN_MATCH_LABELS: Mapping = Mapping::new(
    &[],
    &[(&BLOCKS_OF_LABEL_SELECTOR, "`selector`"), (&BLOCKS_OF_SELECTING, "`spec`")],
);
static IN_NODE_SELECTOR: Mapping = Mapping::new(
    &[],
    &[(&BLOCKS_OF_CONTAINER, "the container"), (&BLOCKS_OF_POD, "`spec` of the pod"),
        (&BLOCKS_OF_BOTH, "the container, or to `spec` of the pod")],
);
static IN_SELECTOR: Mapping = Mapping::new(&[], &[(&BLOCKS_OF_SELECTING, "`spec`")]);
static BLOCKS_OF_OBJECT: Mapping = Mapping::new(&["spec"], &[]);
static BLOCKS_OF_METADATA: Mapping = Mapping::new(&["annotations", "finalizers", "labels", "ownerReferences"], &[]);
static BLOCKS_OF_LABEL_SELECTOR: Mapping = Mapping::new(&["matchExpressions"], &[]);
static BLOCKS_OF_SELECTING: Mapping = Mapping::new(
    &["ports", "strategy", "template", "updateStrategy", "volumeClaimTemplates"],
    &[],
);
static BLOCKS_OF_CONTAINER: Mapping = Mapping::new(
    &["args", "command", "env", "envFrom", "lifecycle", "livenessProbe", "ports", "readinessProbe", "resources",
        "startupProbe", "volumeDevices", "volumeMounts"],
    &[],
);
static BLOCKS_OF_BOTH: Mapping = Mapping::new(&["securityContext"], &[]);
static BLOCKS_OF_POD: Mapping = Mapping::new(
    &["affinity", "containers", "hostAliases", "imagePullSecrets", "initContainers", "tolerations",
        "topologySpreadConstraints", "volumes"],
    &[],
);

pub(super) static OBJECT_META: Mapping = Mapping::new(
    &["annotations", "clusterName", "creationTimestamp", "deletionGracePeriodSeconds", "deletionTimestamp",
        "finalizers", "generateName", "generation", "labels", "managedFields", "name", "namespace",
        "ownerReferences", "resourceVersion", "selfLink", "uid"],
    &[(&BLOCKS_OF_OBJECT, "the place beside `metadata`")],
)
.of("ObjectMeta");
pub(super) static LABEL_SELECTOR: Mapping = Mapping::new(
    &["matchExpressions", "matchLabels"],
    &[(&OF_SELECTING, "`spec`"), (&OF_TERM, "the place beside `labelSelector`")],
)
.of("LabelSelector");
pub(super) static LABEL_REQUIREMENT: Mapping = Mapping::new(&["key", "operator", "values"], &[])
    .of("LabelSelectorRequirement");
pub(super) static DEPLOYMENT: Mapping = Mapping::new(
    &["minReadySeconds", "paused", "progressDeadlineSeconds", "replicas", "revisionHistoryLimit", "rollbackTo",
        "selector", "strategy", "template"],
    &[(&POD_TEMPLATE, "`template`"), (&POD_SPEC, "`template.spec`"), (&AFFINITY, "`template.spec.affinity`")],
)
.without(&[
    ("podManagementPolicy", ONLY_STATEFUL_SETS),
    ("serviceName", ONLY_STATEFUL_SETS),
    ("volumeClaimTemplates", ONLY_STATEFUL_SETS),
])
.requiring(&["selector", "template"])
.of("DeploymentSpec");
pub(super) static DEPLOYMENT_STRATEGY: Mapping = Mapping::new(&["rollingUpdate", "type"], &[(&OF_WORKLOAD, "`spec`")])
    .of("DeploymentStrategy");
pub(super) static DEPLOYMENT_ROLLING: Mapping = Mapping::new(
    &["maxSurge", "maxUnavailable"],
    &[(&DEPLOYMENT_STRATEGY, "`strategy`"), (&OF_WORKLOAD, "`spec`")],
)
.without(&[("parallelism", "`maxSurge` and `maxUnavailable` say how many pods are replaced at once"), ("partition", ONLY_STATEFUL_SETS)])
.of("RollingUpdateDeployment");
pub(super) static STATEFUL_SET: Mapping = Mapping::new(
    &["minReadySeconds", "ordinals", "persistentVolumeClaimRetentionPolicy", "podManagementPolicy", "replicas",
        "revisionHistoryLimit", "selector", "serviceName", "template", "updateStrategy", "volumeClaimTemplates"],
    &[(&POD_TEMPLATE, "`template`"), (&POD_SPEC, "`template.spec`"), (&AFFINITY, "`template.spec.affinity`")],
)
.without(&[("maxSurge", NEVER_SURGES), ("paused", ONLY_DEPLOYMENTS), ("progressDeadlineSeconds", ONLY_DEPLOYMENTS)])
.requiring(&["selector", "template"])
.of("StatefulSetSpec");
pub(super) static STATEFUL_SET_STRATEGY: Mapping = Mapping::new(&["rollingUpdate", "type"], &[(&OF_WORKLOAD, "`spec`")])
    .without(&[("maxSurge", NEVER_SURGES)])
    .of("StatefulSetUpdateStrategy");
pub(super) static STATEFUL_SET_ROLLING: Mapping = Mapping::new(
    &["maxUnavailable", "partition"],
    &[(&STATEFUL_SET_STRATEGY, "`updateStrategy`"), (&OF_WORKLOAD, "`spec`")],
)
.without(&[("maxSurge", NEVER_SURGES)])
.of("RollingUpdateStatefulSetStrategy");
pub(super) static DAEMON_SET: Mapping = Mapping::new(
    &["minReadySeconds", "revisionHistoryLimit", "selector", "template", "templateGeneration", "updateStrategy"],
    &[(&POD_TEMPLATE, "`template`"), (&POD_SPEC, "`template.spec`")],
)
.without(&[
    ("paused", ONLY_DEPLOYMENTS),
    ("podManagementPolicy", ONLY_STATEFUL_SETS),
    ("progressDeadlineSeconds", ONLY_DEPLOYMENTS),
    ("replicas", "a DaemonSet runs one pod on each node"),
    ("serviceName", ONLY_STATEFUL_SETS),
    ("volumeClaimTemplates", ONLY_STATEFUL_SETS),
])
.requiring(&["selector", "template"])
.of("DaemonSetSpec");
pub(super) static DAEMON_SET_STRATEGY: Mapping = Mapping::new(&["rollingUpdate", "type"], &[(&OF_WORKLOAD, "`spec`")])
    .of("DaemonSetUpdateStrategy");
pub(super) static DAEMON_SET_ROLLING: Mapping = Mapping::new(
    &["maxSurge", "maxUnavailable"],
    &[(&DAEMON_SET_STRATEGY, "`updateStrategy`"), (&OF_WORKLOAD, "`spec`")],
)
.without(&[("partition", ONLY_STATEFUL_SETS)])
.of("RollingUpdateDaemonSet");
pub(super) static REPLICA_SET: Mapping = Mapping::new(
    &["minReadySeconds", "replicas", "selector", "template"],
    &[(&POD_TEMPLATE, "`template`"), (&POD_SPEC, "`template.spec`")],
)
.requiring(&["selector", "template"])
.of("ReplicaSetSpec");
pub(super) static REPLICATION_CONTROLLER: Mapping = Mapping::new(
    &["minReadySeconds", "replicas", "selector", "template"],
    &[(&POD_TEMPLATE, "`template`"), (&POD_SPEC, "`template.spec`")],
)
.requiring(&["template"])
.of("ReplicationControllerSpec");
pub(super) static JOB: Mapping = Mapping::new(
    &["activeDeadlineSeconds", "backoffLimit", "backoffLimitPerIndex", "completionMode", "completions", "managedBy",
        "manualSelector", "maxFailedIndexes", "parallelism", "podFailurePolicy", "podReplacementPolicy",
        "scheduling", "selector", "successPolicy", "suspend", "template", "ttlSecondsAfterFinished"],
    &[(&POD_TEMPLATE, "`template`"), (&POD_SPEC, "`template.spec`")],
)
.requiring(&["template"])
.of("JobSpec");
pub(super) static CRON_JOB: Mapping = Mapping::new(
    &["concurrencyPolicy", "failedJobsHistoryLimit", "jobTemplate", "schedule", "startingDeadlineSeconds",
        "successfulJobsHistoryLimit", "suspend", "timeZone"],
    &[(&JOB_TEMPLATE, "`jobTemplate`"), (&JOB, "`jobTemplate.spec`"), (&POD_SPEC, "`jobTemplate.spec.template.spec`")],
)
.requiring(&["jobTemplate", "schedule"])
.of("CronJobSpec");
pub(super) static JOB_TEMPLATE: Mapping = Mapping::new(
    &["metadata", "spec"],
    &[(&JOB, "its `spec`"), (&POD_SPEC, "`spec.template.spec`")],
)
.requiring(&["spec"])
.of("JobTemplateSpec");
pub(super) static POD_TEMPLATE: Mapping = Mapping::new(
    &["metadata", "spec"],
    &[(&LABELLED, "its `metadata`"), (&POD_SPEC, "its `spec`"), (&CONTAINER, "an item of `spec.containers`")],
)
.requiring(&["spec"])
.of("PodTemplateSpec");
pub(super) static POD_SPEC: Mapping = Mapping::new(
    &["activeDeadlineSeconds", "affinity", "automountServiceAccountToken", "containers", "dnsConfig", "dnsPolicy",
        "enableServiceLinks", "ephemeralContainers", "evictionResponders", "hostAliases", "hostIPC", "hostNetwork",
        "hostPID", "hostUsers", "hostname", "hostnameOverride", "imagePullSecrets", "initContainers", "nodeName",
        "nodeSelector", "os", "overhead", "preemptionPolicy", "priority", "priorityClassName", "readinessGates",
        "resourceClaims", "resources", "restartPolicy", "runtimeClassName", "schedulerName", "schedulingGates",
        "schedulingGroup", "securityContext", "serviceAccount", "serviceAccountName", "setHostnameAsFQDN",
        "shareProcessNamespace", "subdomain", "terminationGracePeriodSeconds", "tolerations",
        "topologySpreadConstraints", "volumes", "workloadRef"],
    &[(&LABELLED, "`metadata`"), (&CONTAINER, "an item of `containers`"), (&LIFECYCLE, "`lifecycle` of a container"),
        (&AFFINITY, "`affinity`"), (&OF_WORKLOAD, MAKER)],
)
.requiring(&["containers"])
.of("PodSpec");
pub(super) static CONTAINER: Mapping = Mapping::new(
    &["args", "command", "env", "envFrom", "image", "imagePullPolicy", "lifecycle", "livenessProbe", "name", "ports",
        "readinessProbe", "resizePolicy", "resources", "restartPolicy", "restartPolicyRules", "securityContext",
        "startupProbe", "stdin", "stdinOnce", "terminationMessagePath", "terminationMessagePolicy", "tty",
        "volumeDevices", "volumeMounts", "workingDir"],
    &[(&LIFECYCLE, "`lifecycle`"), (&POD_SPEC, "`spec` of the pod"),
        (&OF_WORKLOAD, MAKER),
        (&OF_UPDATES, MAKER),
        (&PROBE, "the probe that is meant")],
)
.requiring(&["image", "name"])
.of("Container");
pub(super) static RESOURCES: Mapping = Mapping::new(
    &["claims", "limits", "requests"],
    &[(&CONTAINER, "the container")],
)
.of("ResourceRequirements");
pub(super) static SECURITY_CONTEXT: Mapping = Mapping::new(
    &["allowPrivilegeEscalation", "appArmorProfile", "capabilities", "privileged", "procMount",
        "readOnlyRootFilesystem", "runAsGroup", "runAsNonRoot", "runAsUser", "seLinuxOptions", "seccompProfile",
        "windowsOptions"],
    &[(&CONTAINER, "the container"), (&POD_SECURITY_CONTEXT, "`securityContext` of the pod")],
)
.of("SecurityContext");
pub(super) static CAPABILITIES: Mapping = Mapping::new(&["add", "drop"], &[]).of("Capabilities");
pub(super) static POD_SECURITY_CONTEXT: Mapping = Mapping::new(
    &["appArmorProfile", "fsGroup", "fsGroupChangePolicy", "runAsGroup", "runAsNonRoot", "runAsUser",
        "seLinuxChangePolicy", "seLinuxOptions", "seccompProfile", "supplementalGroups", "supplementalGroupsPolicy",
        "sysctls", "windowsOptions"],
    &[(&POD_SPEC, "`spec` of the pod"), (&SECURITY_CONTEXT, "`securityContext` of a container")],
)
.of("PodSecurityContext");
pub(super) static CONTAINER_PORT: Mapping = Mapping::new(
    &["containerPort", "hostIP", "hostPort", "name", "protocol"],
    &[(&CONTAINER, "the container")],
)
.requiring(&["containerPort"])
.of("ContainerPort");
pub(super) static ENV_VAR: Mapping = Mapping::new(
    &["name", "value", "valueFrom"],
    &[(&ENV_SOURCE, "`valueFrom`"), (&CONTAINER, "the container")],
)
.requiring(&["name"])
.of("EnvVar");
pub(super) static ENV_SOURCE: Mapping = Mapping::new(
    &["configMapKeyRef", "fieldRef", "fileKeyRef", "resourceFieldRef", "secretKeyRef"],
    &[],
)
.of("EnvVarSource");
pub(super) static LIFECYCLE: Mapping = Mapping::new(
    &["postStart", "preStop", "stopSignal"],
    &[(&HANDLER, "`preStop`"), (&CONTAINER, "the container")],
)
.of("Lifecycle");
pub(super) static HANDLER: Mapping = Mapping::new(
    &["exec", "httpGet", "sleep", "tcpSocket"],
    &[(&EXEC, "`exec`"), (&HTTP_GET, "`httpGet`"), (&SLEEP, "`sleep`")],
)
.of("LifecycleHandler");
pub(super) static PROBE: Mapping = Mapping::new(
    &["exec", "failureThreshold", "grpc", "httpGet", "initialDelaySeconds", "periodSeconds", "successThreshold",
        "tcpSocket", "terminationGracePeriodSeconds", "timeoutSeconds"],
    &[(&EXEC, "`exec`"), (&HTTP_GET, "`httpGet`"), (&CONTAINER, "the container")],
)
.of("Probe");
pub(super) static EXEC: Mapping = Mapping::new(&["command"], &[(&PROBE, "the probe beside `exec`")]).of("ExecAction");
pub(super) static HTTP_GET: Mapping = Mapping::new(
    &["host", "httpHeaders", "path", "port", "protocol", "scheme"],
    &[(&PROBE, "the probe beside `httpGet`")],
)
.requiring(&["port"])
.of("HTTPGetAction");
pub(super) static HTTP_HEADER: Mapping = Mapping::new(&["name", "value"], &[]).requiring(&["name"]).of("HTTPHeader");
pub(super) static TCP_SOCKET: Mapping = Mapping::new(&["host", "port"], &[(&PROBE, "the probe beside `tcpSocket`")])
    .without(&[("path", "only `httpGet` has it"), ("scheme", "only `httpGet` has it")])
    .requiring(&["port"])
    .of("TCPSocketAction");
pub(super) static GRPC: Mapping = Mapping::new(&["mode", "port", "service"], &[(&PROBE, "the probe beside `grpc`")])
    .requiring(&["port"])
    .of("GRPCAction");
pub(super) static SLEEP: Mapping = Mapping::new(&["seconds"], &[]).of("SleepAction");
pub(super) static AFFINITY: Mapping = Mapping::new(
    &["nodeAffinity", "podAffinity", "podAntiAffinity"],
    &[(&POD_SPEC, "`spec` of the pod")],
)
.of("Affinity");
pub(super) static NODE_AFFINITY: Mapping = Mapping::new(
    &["preferredDuringSchedulingIgnoredDuringExecution", "requiredDuringSchedulingIgnoredDuringExecution"],
    &[],
)
.of("NodeAffinity");
pub(super) static NODE_SELECTOR: Mapping = Mapping::new(
    &["nodeSelectorTerms"],
    &[(&NODE_TERM, "an item of `nodeSelectorTerms`")],
)
.of("NodeSelector");
pub(super) static NODE_TERM: Mapping = Mapping::new(&["matchExpressions", "matchFields"], &[]).of("NodeSelectorTerm");
pub(super) static POD_AFFINITY: Mapping = Mapping::new(
    &["preferredDuringSchedulingIgnoredDuringExecution", "requiredDuringSchedulingIgnoredDuringExecution"],
    &[],
)
.of("PodAffinity");
pub(super) static POD_AFFINITY_TERM: Mapping = Mapping::new(
    &["labelSelector", "matchLabelKeys", "mismatchLabelKeys", "namespaceSelector", "namespaces", "topologyKey"],
    &[(&LABEL_SELECTOR, "`labelSelector`")],
)
.requiring(&["topologyKey"])
.of("PodAffinityTerm");
pub(super) static WEIGHTED_NODE_TERM: Mapping = Mapping::new(&["preference", "weight"], &[])
    .of("PreferredSchedulingTerm");
pub(super) static WEIGHTED_TERM: Mapping = Mapping::new(
    &["podAffinityTerm", "weight"],
    &[(&POD_AFFINITY_TERM, "`podAffinityTerm`")],
)
.of("WeightedPodAffinityTerm");
pub(super) static SPREAD: Mapping = Mapping::new(
    &["labelSelector", "matchLabelKeys", "maxSkew", "minDomains", "nodeAffinityPolicy", "nodeTaintsPolicy",
        "topologyKey", "whenUnsatisfiable"],
    &[(&LABEL_SELECTOR, "`labelSelector`")],
)
.requiring(&["maxSkew", "topologyKey", "whenUnsatisfiable"])
.of("TopologySpreadConstraint");
pub(super) static READINESS_GATE: Mapping = Mapping::new(&["conditionType"], &[]).of("PodReadinessGate");
pub(super) static POD_OS: Mapping = Mapping::new(&["name"], &[]).of("PodOS");
pub(super) static VOLUME: Mapping = Mapping::new(
    &["awsElasticBlockStore", "azureDisk", "azureFile", "cephfs", "cinder", "configMap", "csi", "downwardAPI",
        "emptyDir", "ephemeral", "fc", "flexVolume", "flocker", "gcePersistentDisk", "gitRepo", "glusterfs",
        "hostPath", "image", "iscsi", "name", "nfs", "persistentVolumeClaim", "photonPersistentDisk",
        "portworxVolume", "projected", "quobyte", "rbd", "scaleIO", "secret", "storageos", "vsphereVolume"],
    &[(&VOLUME_CLAIM, "`persistentVolumeClaim`")],
)
.requiring(&["name"])
.of("Volume");
pub(super) static VOLUME_MOUNT: Mapping = Mapping::new(
    &["bindMountOptions", "mountPath", "mountPropagation", "name", "readOnly", "recursiveReadOnly", "subPath", "subPathExpr"],
    &[(&CONTAINER, "the container")],
)
.requiring(&["mountPath", "name"])
.of("VolumeMount");
/// What a pod names in its namespace, such as a Secret.
pub(super) static LOCAL_REFERENCE: Mapping = Mapping::new(&["name"], &[]).of("LocalObjectReference");
pub(super) static TOLERATION: Mapping = Mapping::new(&["effect", "key", "operator", "tolerationSeconds", "value"], &[])
    .of("Toleration");
pub(super) static VOLUME_CLAIM: Mapping = Mapping::new(&["claimName", "readOnly"], &[]).requiring(&["claimName"])
    .of("PersistentVolumeClaimVolumeSource");
pub(super) static EMPTY_DIR: Mapping = Mapping::new(&["medium", "mode", "sizeLimit"], &[]).of("EmptyDirVolumeSource");
pub(super) static SERVICE: Mapping = Mapping::new(
    &["allocateLoadBalancerNodePorts", "clusterIP", "clusterIPs", "externalIPs", "externalName",
        "externalTrafficPolicy", "healthCheckNodePort", "internalTrafficPolicy", "ipFamilies", "ipFamily",
        "ipFamilyPolicy", "loadBalancerClass", "loadBalancerIP", "loadBalancerSourceRanges", "ports",
        "publishNotReadyAddresses", "selector", "sessionAffinity", "sessionAffinityConfig", "topologyKeys",
        "trafficDistribution", "type"],
    &[(&SERVICE_PORT, "an item of `ports`")],
)
.of("ServiceSpec");
pub(super) static SERVICE_PORT: Mapping = Mapping::new(
    &["appProtocol", "name", "nodePort", "port", "protocol", "targetPort"],
    &[(&SERVICE, "`spec`")],
)
.requiring(&["port"])
.of("ServicePort");
pub(super) static BUDGET: Mapping = Mapping::new(
    &["maxUnavailable", "minAvailable", "selector", "unhealthyPodEvictionPolicy"],
    &[(&LABEL_SELECTOR, "`selector`")],
)
.without(&[("replicas", ONLY_WORKLOADS), ("strategy", ONLY_WORKLOADS), ("template", ONLY_WORKLOADS)])
.of("PodDisruptionBudgetSpec");
pub(super) static AUTOSCALER: Mapping = Mapping::new(
    &["behavior", "maxReplicas", "metrics", "minReplicas", "scaleTargetRef", "targetCPUUtilizationPercentage"],
    &[],
)
.requiring(&["maxReplicas", "scaleTargetRef"])
.of("HorizontalPodAutoscalerSpec");
pub(super) static SCALE_TARGET: Mapping = Mapping::new(&["apiVersion", "kind", "name"], &[(&AUTOSCALER, "`spec`")])
    .requiring(&["kind", "name"])
    .of("CrossVersionObjectReference");
pub(super) static CLAIM: Mapping = Mapping::new(
    &["accessModes", "dataSource", "dataSourceRef", "resources", "selector", "storageClassName",
        "volumeAttributesClassName", "volumeMode", "volumeName"],
    &[],
)
.without(&[("volumeBindingMode", "only a StorageClass has it")])
.requiring(&["accessModes", "resources"])
.of("PersistentVolumeClaimSpec");
pub(super) static INGRESS: Mapping = Mapping::new(
    &["backend", "defaultBackend", "ingressClassName", "rules", "tls"],
    &[],
)
.of("IngressSpec");
pub(super) static INGRESS_RULE: Mapping = Mapping::new(&["host", "http"], &[]).of("IngressRule");
pub(super) static INGRESS_HTTP: Mapping = Mapping::new(&["paths"], &[]).of("HTTPIngressRuleValue");
pub(super) static INGRESS_PATH: Mapping = Mapping::new(&["backend", "path", "pathType"], &[]).of("HTTPIngressPath");
pub(super) static INGRESS_BACKEND: Mapping = Mapping::new(&["resource", "service", "serviceName", "servicePort"], &[])
    .of("IngressBackend");
pub(super) static INGRESS_SERVICE: Mapping = Mapping::new(&["name", "port"], &[]).requiring(&["name", "port"])
    .of("IngressServiceBackend");
pub(super) static INGRESS_PORT: Mapping = Mapping::new(&["name", "number"], &[]).of("ServiceBackendPort");
