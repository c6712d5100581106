//! How traffic finds pods.

use super::field::{Field, Spanned};
use super::pod::PortRef;
use super::selector::{Expression, Selector};
use crate::source::Span;

/// A Service.
#[derive(Clone, Debug)]
pub struct Service {
    /// `spec`
    pub spec: Option<Spanned<()>>,
    /// `selector`; `None` when absent or empty: it selects nothing by itself.
    pub selector: Option<Selector>,
    /// `ports`
    pub ports: Vec<ServicePort>,
    /// Whether `ports` is absent.
    pub lacks_ports: bool,
    /// Whether `externalIPs` is written.
    pub has_external_ips: bool,
    /// `type`
    pub kind: Field<String>,
    /// `loadBalancerClass`
    pub balancer_class: Field<String>,
    /// `clusterIP`
    pub cluster_ip: Field<String>,
    /// `publishNotReadyAddresses`
    pub publish_not_ready: Field<bool>,
    /// `externalTrafficPolicy`
    pub external_traffic_policy: Field<String>,
    /// `internalTrafficPolicy`
    pub internal_traffic_policy: Field<String>,
}

impl Service {
    /// Whether a load balancer leads to it from outside.
    pub fn has_balancer(&self) -> bool {
        self.kind.known().is_some_and(|kind| kind == "LoadBalancer")
    }

    /// Whether it is reached from outside, by a load balancer or at the nodes.
    pub fn is_external(&self) -> bool {
        self.has_balancer() || self.kind.known().is_some_and(|kind| kind == "NodePort")
    }
}

/// A port of a Service.
#[derive(Clone, Debug)]
pub struct ServicePort {
    /// The item's place.
    pub place: Spanned<()>,
    /// `name`
    pub name: Field<String>,
    /// `port`
    pub port: Field<i64>,
    /// `targetPort`; the same as `port` when absent.
    pub target: Field<PortRef>,
    /// `nodePort`
    pub node_port: Field<i64>,
    /// `appProtocol`, in small letters.
    pub app_protocol: Option<String>,
    /// `protocol`
    pub protocol: Field<String>,
}

/// An Ingress, an HTTPRoute or the like: client traffic to Services.
#[derive(Clone, Debug, Default)]
pub struct Route {
    /// The Services behind it.
    pub backends: Vec<Backend>,
    /// Whether Traefik or Contour is told to speak TLS with one of them.
    pub speaks_tls: bool,
    /// The hosts that lead to them, where they are written.
    pub hosts: Vec<String>,
    /// Whether the first of them is for whatever no rule is about, and called `backend` as before `networking.k8s.io/v1`.
    pub has_old_default: bool,
    /// The first of its paths that is written as before that version.
    pub old_path: Option<OldPath>,
    /// Whether its kind says that Traefik or Contour serves it.
    pub is_of_proxy: bool,
    /// Whether it has a path `/metrics`.
    pub has_metrics: bool,
    /// `spec.ingressClassName` of an Ingress.
    pub class: Field<String>,
    /// `spec.port.targetPort` of OpenShift's Route: the name of the Service's port, or the number of that of the pods.
    pub pod_port: Field<PortRef>,
    /// `spec.targetType` of a TargetGroupBinding.
    pub target_type: Field<String>,
    /// `spec.parentRefs` of an HTTPRoute or the like, as far as they are Gateways.
    pub gateways: Vec<GatewayReference>,
}

/// A path of an Ingress that `networking.k8s.io/v1` does not take.
#[derive(Copy, Clone, Debug)]
pub struct OldPath {
    /// Where it is written.
    pub place: Span,
    /// Whether its backend has a `serviceName`. If not, it lacks its `pathType`.
    pub has_service_name: bool,
}

/// A Gateway as a route names it.
#[derive(Clone, Debug)]
pub struct GatewayReference {
    /// Its name.
    pub name: Spanned<String>,
    /// Its namespace, if that is not the route's own.
    pub namespace: Option<String>,
}

/// A Gateway of the Gateway API.
#[derive(Clone, Debug)]
pub struct Gateway {
    /// `spec.gatewayClassName`
    pub class: Field<String>,
}

impl Route {
    /// Whether it is for a proxy's own pages and redirects, as far as can be seen.
    pub(crate) fn ends_at_proxy(&self) -> bool {
        self.is_of_proxy && self.backends.is_empty()
    }

    /// Whether it leads nobody to the pods but whoever works on the machine that they run on.
    pub fn is_on_own_machine(&self) -> bool {
        let is_own = |host: &String| host == "localhost" || host.ends_with(".localhost");
        !self.hosts.is_empty() && self.hosts.iter().all(is_own)
    }

    /// Whether all its hosts are names that only a machine or a home network knows.
    pub fn is_at_home(&self) -> bool {
        !self.hosts.is_empty() && self.hosts.iter().all(|host| Self::is_known_at_home(host))
    }

    /// The same for one host.
    pub(crate) fn is_known_at_home(host: &str) -> bool {
        let endings = [
            ".local",
            ".localhost",
            ".lan",
            ".home",
            ".home.arpa",
            ".test",
            ".nip.io",
            ".sslip.io",
            ".xip.io",
            ".localtest.me",
            ".lvh.me",
        ];
        host == "localhost" || endings.iter().any(|ending| host.ends_with(ending))
    }
}

/// A Service behind a route.
#[derive(Clone, Debug)]
pub struct Backend {
    /// The Service's name.
    pub service: Spanned<String>,
    /// The port of the Service, where an Ingress or a route of the Gateway API sends clients to one.
    pub port: Field<PortRef>,
    /// The Service's namespace, where the kind has one (`HTTPRoute`).
    pub namespace: Option<String>,
}

/// A ServiceMonitor of the Prometheus operator: whose metrics are collected, through which ports of its Services.
#[derive(Clone, Debug)]
pub struct ServiceMonitor {
    /// `selector`, of Services.
    pub selector: Option<Selector>,
    /// `endpoints[].port`
    pub ports: Vec<String>,
    /// `endpoints[].targetPort`
    pub targets: Vec<PortRef>,
}

/// An APIService.
#[derive(Clone, Debug)]
pub struct ApiService {
    /// `spec.service.name`
    pub service: Field<String>,
    /// `spec.service.namespace`
    pub namespace: Field<String>,
}

/// A PersistentVolumeClaim.
#[derive(Clone, Debug)]
pub struct PersistentVolumeClaim {
    /// `spec.accessModes`
    pub access_modes: Vec<Field<String>>,
    /// `spec.storageClassName`, or the annotation before it.
    pub storage_class: Field<String>,
    /// `spec.volumeName`
    pub volume: Field<String>,
}

/// A PersistentVolume.
#[derive(Clone, Debug)]
pub struct PersistentVolume {
    /// `spec.storageClassName`, or the annotation before it.
    pub storage_class: Field<String>,
    /// Whether it is a folder of a node: `local` or `hostPath`.
    pub of_node: bool,
    /// Whether any node can mount it at any time, whatever its access mode: `nfs` and its like.
    pub of_network: bool,
    /// `spec.claimRef`: the name of the claim that it is kept for, and its namespace.
    pub kept_for: Option<(String, Option<String>)>,
    /// Terms of `nodeAffinity.required`, each a list of requirements: from which nodes it can be reached.
    pub node_terms: Vec<Vec<Expression>>,
}

/// A StorageClass.
#[derive(Clone, Debug)]
pub struct StorageClass {
    /// `provisioner`
    pub provisioner: Field<String>,
}

/// A PriorityClass.
#[derive(Clone, Debug)]
pub struct PriorityClass {
    /// `value`
    pub value: Field<i64>,
}

/// A Namespace; its labels are in the metadata.
#[derive(Clone, Debug)]
pub struct Namespace;

/// Whether a driver mounts a network's file system, and never attaches it. That of CephFS may be told to.
pub(crate) fn never_attaches(driver: &str) -> bool {
    names_file_system(driver) && !driver.contains("cephfs")
}

/// Whether a storage class or a driver is called after a network's file system: `nfs-client`, `efs.csi.aws.com`.
pub(crate) fn names_file_system(name: &str) -> bool {
    const SYSTEMS: &[&str] = &[
        "nfs",
        "nfs4",
        "nfsclient",
        "efs",
        "cfs",
        "fss",
        "fsx",
        "cephfs",
        "azurefile",
        "azureblob",
        "blob",
        "smb",
        "cifs",
        "glusterfs",
        "filestore",
        "gcsfuse",
        "juicefs",
    ];
    const IN_WORDS: &[&str] = &[
        "alicloud-nas",
        "azure-file",
        "ceph-filesystem",
        "file.csi.azure.com",
        "fuseim.pri/ifs",
        "ibmc-file",
        "nasplugin.csi",
    ];
    // GKE's classes for Filestore.
    ["enterprise-rwx", "premium-rwx", "standard-rwx"].contains(&name)
        || name.split(|c: char| !c.is_ascii_alphanumeric()).any(|part| SYSTEMS.contains(&part))
        || IN_WORDS.iter().any(|words| name.contains(words))
}
