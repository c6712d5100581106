//! The version of Kubernetes that a text makes a cluster with.

use crate::cluster::Feature;
use crate::policy::Version;

/// How Terraform, Ansible, kubespray, k3s, kubeadm, kOps, Helm and the command lines of clouds are told, in small letters.
/// Cluster Autoscaler has the version of its cluster.
const KEYS: &[&str] = &[
    "\nk8s_version:",
    " k8s_version:",
    "--cluster-version",
    "--kube-version",
    "-kubernetes-version",
    "/cluster-autoscaler:",
    "cluster_version",
    "eks_version",
    "k3s_version",
    "kube_version",
    "kubernetes_version",
    "kubernetesversion",
    "min_master_version",
];

/// Whether a text is the description of a cluster for eksctl, kubeadm or kOps.
pub(in crate::cluster) fn describes_cluster(text: &str) -> bool {
    text.contains("kind: ClusterConfig") || text.contains("apiVersion: kops.k8s.io/")
}

/// A version without `preStop.sleep` that a text asks for.
pub(crate) fn too_old(text: &str) -> Option<Version> {
    let text = text.to_ascii_lowercase();
    let of_eksctl = text.contains("eksctl.io/").then_some("\n  version:");
    // The index of a repository of charts has what their old releases took.
    let of_release = (!text.contains("\nentries:")).then_some(" kubeversion:");
    let places = KEYS.iter().copied().chain(of_eksctl).chain(of_release).flat_map(|key| text.match_indices(key));
    let versions = places.filter_map(|(at, key)| {
        let (before, rest) = text.split_at_checked(at + key.len())?;
        let line = before.rsplit('\n').next().filter(|line| !line.contains('#'))?;
        let value = if line.starts_with("variable ") { rest.split('}').next()?.split_once("default")?.1 } else { rest };
        let value = value.trim_start_matches([' ', '"', '\'', '=', ':']);
        // The default of a shell's variable.
        let value = if value.starts_with("${") { value.split('}').next()?.split_once(":-")?.1 } else { value };
        with_minor(value.trim_start_matches(['"', 'v']).strip_prefix("1.")?)
    });
    let of_eks = text.split("resource \"aws_eks_cluster\"").skip(1).filter_map(|rest| {
        let (_, value) = rest.split("\n}").next()?.split_once("\n  version")?;
        with_minor(value.trim_start_matches([' ', '=', '"']).strip_prefix("1.")?)
    });
    versions.chain(of_eks).find(|version| !Feature::NativeSleep.is_in(*version))
}

/// The version with the number that a text begins with.
pub(crate) fn with_minor(text: &str) -> Option<Version> {
    Some(Version::new(1, text.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()?))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_version_is_found_as_tools_are_told_it() {
        for (text, version) in [
            ("gcloud container clusters create shop --cluster-version \"1.29\"", Some("1.29")),
            ("az aks create -n shop --kubernetes-version 1.28.5", Some("1.28")),
            ("kubeconform -strict -kubernetes-version 1.28.0 deploy", Some("1.28")),
            ("image: registry.k8s.io/autoscaling/cluster-autoscaler:v1.28.2", Some("1.28")),
            ("resource \"aws_eks_cluster\" \"shop\" {\n  version = \"1.29\"\n}\n", Some("1.29")),
            ("resource \"aws_eks_cluster\" \"shop\" {\n}\nmodule \"dns\" {\n  version = \"1.2\"\n}\n", None),
            ("vars:\n  k8s_version: 1.19.15\n", Some("1.19")),
            ("helm:\n  kubeVersion: \"1.27\"\n", Some("1.27")),
            ("helm template web charts/web --kube-version=v1.27.3", Some("1.27")),
            ("apiVersion: v1\nentries:\n  web:\n  - kubeVersion: 1.19.x - 1.21.x\n", None),
            ("ENVTEST_K8S_VERSION: 1.28.0\n", None),
            ("INSTALL_K3S_VERSION=v1.27.4+k3s1 sh install", Some("1.27")),
            ("K3S_VERSION=\"${WANTED:-v1.28.5+k3s1}\"", Some("1.28")),
            ("K3S_VERSION=${WANTED} TOOL=${TOOL:-1.2}", None),
            ("variable \"cluster_version\" {\n  type = string\n  default = \"1.28\"\n}\n", Some("1.28")),
            ("apiVersion: eksctl.io/v1alpha5\nmetadata:\n  version: '1.26'\n", Some("1.26")),
            ("cluster_version = \"1.30\"\n# cluster_version = \"1.29\"\n", None),
            ("cluster_version = var.version\naddon_version = \"1.18\"\n", None),
        ] {
            assert_eq!(super::too_old(text).map(|it| it.to_string()).as_deref(), version, "{text}");
        }
    }
}
